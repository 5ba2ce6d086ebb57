/* SPDX-License-Identifier: Apache-2.0 */
/* The leader's reason for a stop that it has decided on: the cases of qd_place_where(), in its order. Changes nothing. */
#include "group/groups_internal.h"

/* The group cannot stay, regardless of its colocated groups. */
static struct qd_move_reason of_its_own(const struct qd_groups *g, const struct qd_group_slot *s)
{
	const struct qd_group_plan *l = &s->plan;
	if (qd_set_has(l->gave_up | l->lost, l->node))
		return (struct qd_move_reason){QD_MOVE_REASON_FAILED, 0};
	if (qd_set_has(l->shuts_down, l->node))
		return (struct qd_move_reason){QD_MOVE_REASON_SHUTDOWN, 0};
	if (!qd_set_has(s->owners, l->node))
		return (struct qd_move_reason){QD_MOVE_REASON_OWNERS, 0};
	const uint32_t base = qd_constraint_missing_base(g, s, l->node);
	if (base != 0 && !qd_set_has(qd_constraint_served(g, s), l->node))
		return (struct qd_move_reason){QD_MOVE_REASON_AFTER, base};
	const uint32_t rival = qd_constraint_rival(g, s, l->node);
	return (struct qd_move_reason){rival != 0 ? QD_MOVE_REASON_ROOM : QD_MOVE_REASON_UNKNOWN, rival};
}

struct qd_move_reason qd_move_reason_of(const struct qd_groups *g, const struct qd_group_slot *s,
					uint32_t next)
{
	const struct qd_group_plan *l = &s->plan;
	if (!s->known || !s->wanted || (l->early && s->maintenance != 0 && s->maintenance != l->node))
		return (struct qd_move_reason){QD_MOVE_REASON_UNKNOWN, 0};
	if (next == l->node)
		return (struct qd_move_reason){QD_MOVE_REASON_AFTER,
					       qd_constraint_missing_base(g, s, l->node)};
	if (!qd_set_has(qd_place_alone(g, s), l->node))
		return of_its_own(g, s);
	if (s->constrained) {
		const struct qd_colocation colocation = qd_colocation_of(g, s);
		if (colocation.first != s || !qd_set_has(colocation.may, l->node))
			return (struct qd_move_reason){
				QD_MOVE_REASON_TOGETHER,
				colocation.first != s && colocation.may != 0 ? colocation.first->id : 0};
	}
	if (qd_place_is_moved(g, s))
		return (struct qd_move_reason){QD_MOVE_REASON_BY_HAND, 0};
	if (qd_set_has(qd_groups_drained(g), l->node))
		return (struct qd_move_reason){QD_MOVE_REASON_DRAIN, 0};
	return (struct qd_move_reason){QD_MOVE_REASON_FAILBACK, next};
}
