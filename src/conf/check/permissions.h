/* SPDX-License-Identifier: Apache-2.0 */
/* Checks that only root can write the files that determine what runs as root: the configuration, the group's script and
 * the alert script. */
#ifndef QD_CONF_CHECK_PERMISSIONS_H
#define QD_CONF_CHECK_PERMISSIONS_H

#include "conf/conf.h"
#include "group/table.h"

/* Of a configuration that is valid. 0, or -QD_ERR_CONFIG and a message for each file that others may write. */
int qd_conf_check_permissions(const char *file, const struct qd_conf *conf,
			      struct qd_conf_messages *messages);

/* The same of the scripts of groups. `name` is what messages call the configuration. */
int qd_conf_check_scripts(const char *name, const struct qd_table *groups, struct qd_conf_messages *messages);

#endif
