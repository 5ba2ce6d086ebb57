/* SPDX-License-Identifier: Apache-2.0 */
/* The beginning and the end of a maintenance are no changes to undo, and all steps of a farm's change are one. If these
 * end where they began, that is the last change, and there is nothing to undo. */
#include "order/rollback.h"

#include "conf/groups.h"
#include "core/rules.h"

#include <fnmatch.h>
#include <string.h>

/* How an earlier configuration differs from the one in force. */
struct distance {
	uint32_t maintenances;
	bool is_mid_rollout; /* a farm was changing, and that has gone on since */
};

static void note_distance(void *context, const char *key, const char *old, const char *fresh)
{
	struct distance *d = context;
	(void)fresh;
	if (fnmatch("*.parameters.*", key, 0) == 0)
		return;
	d->maintenances += fnmatch("groups.*.maintenance", key, 0) == 0 ? 1 : 0;
	if (fnmatch("groups.*.previous_on", key, 0) == 0 && old != NULL && old[0] == '[')
		d->is_mid_rollout = true;
}

static bool is_held_back(const struct qd_table *t, const struct qd_table_group *instance)
{
	return instance->first != qd_conf_groups_current(t, instance)->first;
}

/* A farm was half changed then, and that change has been corrected since. */
static bool is_corrected_since(const struct qd_table *earlier, const struct qd_table *in_force)
{
	for (uint32_t i = 0; i < earlier->group_count; i++) {
		const struct qd_table_group *g = &qd_table_groups(earlier)[i];
		const struct qd_table_group *changed = qd_conf_groups_current(earlier, g);
		const struct qd_table_group *now = qd_table_find(in_force, changed->id);
		if (is_held_back(earlier, g) && now != NULL &&
		    !qd_table_same_group(earlier, changed, in_force, now, false))
			return true;
	}
	return false;
}

static bool is_half_changed(const struct qd_table *t, const char *farm)
{
	for (uint32_t i = 0; i < t->group_count; i++) {
		const struct qd_table_group *g = &qd_table_groups(t)[i];
		if (is_held_back(t, g) && strcmp(qd_table_key(t, g), farm) == 0)
			return true;
	}
	return false;
}

/* A farm was half changed then, and is no longer. */
static bool is_whole_since(const struct qd_table *earlier, const struct qd_table *in_force)
{
	for (uint32_t i = 0; i < earlier->group_count; i++) {
		const struct qd_table_group *g = &qd_table_groups(earlier)[i];
		if (is_held_back(earlier, g) && !is_half_changed(in_force, qd_table_key(earlier, g)))
			return true;
	}
	return false;
}

bool qd_rollback_ends_at(struct qd_rollback *r, const struct qd_conf_full *earlier)
{
	struct distance d = {.is_mid_rollout = is_corrected_since(earlier->groups, r->in_force.groups)};
	const uint32_t count = qd_cluster_conf_compare(earlier, &r->in_force, note_distance, &d);
	const bool is_change = count > d.maintenances || (count == 0 && r->skipped == 0);
	const bool is_undone = r->has_rolled && QD_RULE(ROLLBACK_ONCE);
	if (!(d.is_mid_rollout && QD_RULE(ROLLBACK_WHOLE)) && (is_change || is_undone))
		return true;
	r->has_rolled = r->has_rolled || is_whole_since(earlier->groups, r->in_force.groups);
	r->skipped++;
	return false;
}
