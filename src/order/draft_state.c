/* SPDX-License-Identifier: Apache-2.0 */
/* Carries what operators have stopped, paused or put into maintenance over into a whole new text. For a node, group or
 * resource that exists already, the text's own word on that does not count. */
#include "conf/group_keys.h"
#include "conf/groups.h"
#include "order/draft.h"

#include <string.h>

static bool keep_pauses(struct qd_draft *d)
{
	const uint64_t both = d->conf.members & d->fresh.members;
	for (uint32_t id = qd_set_next(both, 0); id != 0; id = qd_set_next(both, id)) {
		const struct qd_conf_node *was = &d->conf.nodes[id], *is = &d->fresh.nodes[id];
		if ((was->paused != is->paused || was->drained != is->drained) &&
		    !qd_draft_set_text(d, QD_PATH("nodes", is->name, "paused"),
				       was->drained  ? "drain"
				       : was->paused ? "on"
						     : "off"))
			return false;
	}
	return true;
}

static bool keep_resources(struct qd_draft *d, const struct qd_table_group *was,
			   const struct qd_table_group *is)
{
	const char *group = qd_table_key(d->groups, was);
	for (uint32_t i = 0; i < was->count; i++) {
		const struct qd_table_resource *old = &qd_table_resources(d->groups)[was->first + i];
		const char *name = qd_table_text(d->groups, old->name);
		for (uint32_t k = 0; k < is->count; k++) {
			const struct qd_table_resource *fresh =
				&qd_table_resources(d->fresh_groups)[is->first + k];
			if (old->rule.off == fresh->rule.off ||
			    strcmp(name, qd_table_text(d->fresh_groups, fresh->name)) != 0)
				continue;
			if (!qd_draft_expand_group(d, group) ||
			    !qd_draft_set_text(d, QD_PATH("groups", group, "resources", name, "wanted"),
					       old->rule.off != 0 ? "offline" : "online"))
				return false;
		}
	}
	return true;
}

static const struct qd_table_group *find_entry(const struct qd_table *t, const char *key)
{
	for (uint32_t i = 0; i < t->group_count; i++)
		if (strcmp(qd_table_key(t, &qd_table_groups(t)[i]), key) == 0)
			return qd_conf_groups_current(t, &qd_table_groups(t)[i]);
	return NULL;
}

bool qd_draft_keep_state(struct qd_draft *d, const struct qd_splice *in_force)
{
	json_t *wanted = json_object(), *maintenance = json_object();
	bool good = keep_pauses(d);
	int rc = 0;
	for (uint32_t i = 0; good && i < d->groups->group_count; i++) {
		const struct qd_table_group *was = &qd_table_groups(d->groups)[i];
		const char *key = qd_table_key(d->groups, was);
		const struct qd_table_group *is = find_entry(d->fresh_groups, key);
		if (is == NULL || was != qd_conf_groups_current(d->groups, was))
			continue;
		json_t *node = qd_splice_get(in_force, QD_PATH("groups", key, "maintenance"));
		rc |= json_object_set(maintenance, key, node != NULL ? node : json_null());
		if (was->wanted != is->wanted || was->with_cluster != is->with_cluster)
			rc |= json_object_set_new(wanted, key, json_string(qd_group_wanted_word(was)));
		good = keep_resources(d, was, is);
	}
	good = good && (rc == 0 || qd_draft_refuse(d, QD_RESULT_FAILED, "out of memory")) &&
	       qd_draft_set_groups(d, "wanted", wanted) && qd_draft_set_groups(d, "maintenance", maintenance);
	json_decref(wanted);
	json_decref(maintenance);
	return good;
}
