/* SPDX-License-Identifier: Apache-2.0 */
/* Parses the setting `groups` (the groups, their resources, and where they may run) into the group table that quorumd
 * and quorum-runner use. It allocates, so it is not for a real-time path. */
#ifndef QD_CONF_GROUPS_H
#define QD_CONF_GROUPS_H

#include "conf/conf.h"
#include "group/table.h"

/* `type: hooks:NAME` is an executable there. */
const char *qd_conf_types_folder(void);

enum {
	QD_PARAMETERS_MAX = 64,	 /* of one resource */
	QD_PARAMETER_MAX = 8192, /* "name=value", without its NUL */
	QD_GROUP_PATH_MAX = 2 * QD_CONF_NAME_MAX + 32,
};

/* `text` is one that `conf` was read from, and the one with the cluster's keys: the machine's whole file, or the cluster configuration. *out,
 * which the caller frees, passes qd_table_check(); its `config` is 0. Without the key it has no group. 0, -QD_ERR_NOMEM, or
 * -QD_ERR_CONFIG and what is added to *messages. */
int qd_conf_groups(const struct qd_conf_text *text, const struct qd_conf *conf, struct qd_table **out,
		   struct qd_conf_messages *messages);

/* The first instance of that one's farm that is not in `previous_on`; a group of no farm itself. */
const struct qd_table_group *qd_conf_groups_current(const struct qd_table *groups,
						    const struct qd_table_group *g);

/* What the configuration calls resource `i` of the table: "groups.web.resources.server", or "groups.web" where the group is
 * that one resource. */
void qd_conf_groups_path(const struct qd_table *groups, uint32_t i, char to[QD_GROUP_PATH_MAX]);

/* The file that is executed for resource `i`, and the key that names it. False: none is, or it is one of `scripts`. */
bool qd_conf_groups_file(const struct qd_table *groups, uint32_t i, char file[QD_CONF_FILE_MAX],
			 const char **key);

/* Fills the `claims` of its resources. */
void qd_conf_groups_claim(struct qd_table *table);
/* By what mount(8) finds that `device`, as lsblk(8) names the column; NULL: it is a path or a share. `value` may be NULL. */
const char *qd_conf_device_tag(const char *device, const char **value);
/* The `device` of a file system is no share, folder or memory. */
bool qd_conf_is_block_device(const char *device);
/* The GROUP of /dev/GROUP/VOLUME, or of /dev/mapper/GROUP-VOLUME, where a name's own hyphens are doubled. "": it is not in /dev. */
void qd_conf_volume_group_of(const char *device, char *to, size_t cap_bytes);

/* What a table needs of this node before a runner gets it. */
void qd_conf_groups_sign(struct qd_table *table, const struct qd_conf *conf);

#endif
