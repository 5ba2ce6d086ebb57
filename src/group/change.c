/* SPDX-License-Identifier: Apache-2.0 */
/* Valid tables that would run a service twice, or leave it to a script that does not know it, because of what runs now. */
#include "group/groups_internal.h"

/* A quorumd that starts during the maintenance has only the newest texts, which did not start what runs. */
static bool keeps_scripts(const struct qd_table *old, const struct qd_table_group *g,
			  const struct qd_table *fresh)
{
	const struct qd_table_group *next = qd_table_find(fresh, g->id);
	if (next == NULL || (g->kept == 0 && next->kept == 0))
		return true;
	for (uint32_t i = 0; i < g->count; i++) {
		const struct qd_table_resource *x = &qd_table_resources(old)[g->first + i];
		for (uint32_t k = 0; k < next->count; k++) {
			const struct qd_table_resource *y = &qd_table_resources(fresh)[next->first + k];
			if (qd_table_same_text(old, x->name, fresh, y->name) &&
			    !qd_table_same_text(old, x->script, fresh, y->script))
				return false;
		}
	}
	return true;
}

static uint32_t key_of(const struct qd_table_group *g)
{
	return g->farm != 0 ? g->farm : g->name;
}

/* A farm and a group of its name are different groups, and neither waits for the other. */
static bool keeps_mode(const struct qd_table *old, const struct qd_table_group *g,
		       const struct qd_table *fresh)
{
	for (uint32_t i = 0; i < fresh->group_count; i++) {
		const struct qd_table_group *next = &qd_table_groups(fresh)[i];
		if ((next->farm != 0) != (g->farm != 0) &&
		    qd_table_same_text(old, key_of(g), fresh, key_of(next)))
			return false;
	}
	return true;
}

struct qd_objection qd_groups_object(struct qd_groups *g, const struct qd_table *old,
				     const struct qd_table *fresh, struct qd_mono now)
{
	const struct qd_groups_turn t = {.g = g, .now = now};
	for (uint32_t i = 0; i < old->group_count; i++) {
		const struct qd_table_group *group = &qd_table_groups(old)[i];
		const struct qd_group_slot *s = qd_groups_find(g, group->id);
		if (!keeps_scripts(old, group, fresh))
			return (struct qd_objection){QD_OBJECTION_SCRIPT, group};
		if (!keeps_mode(old, group, fresh) && (s == NULL || !qd_plan_has_stopped(&t, s)))
			return (struct qd_objection){QD_OBJECTION_MODE, group};
	}
	return (struct qd_objection){QD_OBJECTION_NONE, NULL};
}

bool qd_groups_begins_maintenance(const struct qd_groups *g, const struct qd_table *table)
{
	for (uint32_t i = 0; i < table->group_count; i++) {
		const struct qd_table_group *next = &qd_table_groups(table)[i];
		const uint32_t at = qd_groups_index(g, next->id);
		const bool was = at < g->count && g->slots[at].kept == next->kept && !g->slots[at].kept_ends;
		if (next->kept != 0 && next->kept_ends == 0 && !was)
			return QD_RULE(KEPT_AGREED);
	}
	return false;
}

/* A member knows it by the leader's plan, since the leader waits, too. */
bool qd_groups_is_agreed(const struct qd_groups *g, uint64_t config)
{
	return g->right.leads ? g->right.agreed : g->planned == config;
}
