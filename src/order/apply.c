/* SPDX-License-Identifier: Apache-2.0 */
#include "order/apply.h"

#include "conf/groups.h"
#include "conf/scripts.h"

#include <string.h>

bool qd_apply_begins_maintenance(const struct qd_table *old, const struct qd_table *fresh,
				 char why[QD_VERB_WHY_MAX])
{
	for (uint32_t i = 0; i < fresh->group_count; i++) {
		const struct qd_table_group *g = &qd_table_groups(fresh)[i];
		const struct qd_table_group *was = qd_table_find(old, g->id);
		if (g->maintenance == 0 || (was != NULL && was->maintenance != 0))
			continue;
		(void)snprintf(
			why, QD_VERB_WHY_MAX,
			"groups.%s.maintenance: remove this setting; \"quorumctl maintenance on\" sets it",
			qd_table_key(fresh, g));
		return true;
	}
	return false;
}

bool qd_apply_keep_maintenance(struct qd_splice *earlier, const struct qd_table *groups,
			       const struct qd_splice *in_force)
{
	for (uint32_t i = 0; i < groups->group_count; i++) {
		const char *const *path =
			QD_PATH("groups", qd_table_key(groups, &qd_table_groups(groups)[i]), "maintenance");
		json_t *nodes = qd_splice_get(in_force, path);
		if ((nodes != NULL || qd_splice_get(earlier, path) != NULL) &&
		    !qd_splice_set(earlier, path, nodes))
			return false;
	}
	return true;
}

void qd_apply_print_restarts(FILE *to, const struct qd_table *old, const struct qd_table *fresh)
{
	uint32_t count = 0;
	for (uint32_t i = 0; i < old->group_count; i++) {
		const struct qd_table_group *g = &qd_table_groups(old)[i];
		for (uint32_t k = 0; k < g->count && qd_table_find(fresh, g->id) != NULL; k++) {
			const struct qd_table_resource *r = &qd_table_resources(old)[g->first + k];
			const char *id = qd_table_text(old, r->script);
			const uint32_t now = r->script != 0 ? qd_scripts_find(fresh, qd_script_name(id)) : 0;
			if (now != 0 && !qd_table_same_text(old, r->script, fresh, now))
				(void)fprintf(
					to, "%s %s/%s",
					count++ == 0 ? "  these resources restart, with those that need them:"
						     : ",",
					qd_table_text(old, g->name), qd_table_text(old, r->name));
		}
	}
	if (count > 0)
		(void)fputc('\n', to);
}

void qd_apply_print_later(FILE *to, const struct qd_conf *old, const struct qd_conf *fresh)
{
	static struct qd_conf_changes changes;
	qd_conf_diff(old, fresh, &changes);
	for (uint32_t i = 0; i < changes.count; i++)
		if (!changes.list[i].live &&
		    !(fresh->has_groups && strncmp(changes.list[i].key, "group.", 6) == 0))
			(void)fprintf(to,
				      "%s: takes effect at each node's next start: restart quorumd on one "
				      "node at a time\n",
				      changes.list[i].key);
	if (old->heartbeat_port != fresh->heartbeat_port)
		(void)fputs(
			"nodes with different ports cannot communicate: restart quorumd on all nodes now\n",
			to);
}
