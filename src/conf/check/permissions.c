/* SPDX-License-Identifier: Apache-2.0 */
#include "conf/check/permissions.h"

#include "os/launch.h"
#include "os/owned_file.h"
#include "conf/groups.h"
#include "conf/tree.h"
#include "quorumd/errors.h"

int qd_conf_check_permissions(const char *file, const struct qd_conf *conf, struct qd_conf_messages *messages)
{
	struct qd_conf_tree tree = {.file = file, .messages = messages};
	const struct qd_conf_mark nowhere = {0};
	char why[QD_CONF_MESSAGE_BYTES];
	if (!qd_owned_file_check(file, why, sizeof(why)))
		qd_conf_tree_message(&tree, nowhere, "%s", why);
	if (conf->has_group && !qd_owned_file_check(conf->group_script, why, sizeof(why)))
		qd_conf_tree_message(&tree, nowhere, "group.script: %s", why);
	if (conf->alerts.script[0] != '\0' && !qd_owned_file_check(conf->alerts.script, why, sizeof(why)))
		qd_conf_tree_message(&tree, nowhere, "alerts.script: %s", why);
	return messages->count == 0 ? 0 : -QD_ERR_CONFIG;
}

int qd_conf_check_scripts(const char *name, const struct qd_table *groups, struct qd_conf_messages *messages)
{
	struct qd_conf_tree tree = {.file = name, .messages = messages};
	bool good = true;
	char why[QD_CONF_MESSAGE_BYTES];
	char path[QD_GROUP_PATH_MAX];
	char file[QD_CONF_FILE_MAX];
	const char *key = NULL;
	for (uint32_t i = 0; i < groups->resource_count; i++) {
		if (!qd_conf_groups_file(groups, i, file, &key) ||
		    qd_launch_is_unprivileged(qd_table_text(groups, qd_table_resources(groups)[i].launch)) ||
		    qd_owned_file_check(file, why, sizeof(why)))
			continue;
		good = false;
		qd_conf_groups_path(groups, i, path);
		qd_conf_tree_message(&tree, (struct qd_conf_mark){0}, "%s.%s: %s", path, key, why);
	}
	return good ? 0 : -QD_ERR_CONFIG;
}
