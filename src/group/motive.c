/* SPDX-License-Identifier: Apache-2.0 */
/* The leader's reason for a stop that it has decided on: the cases of qd_place_where(), in its order. Changes nothing. */
#include "group/groups_internal.h"

/* It cannot stay, whatever those do that it is together with. */
static struct qd_motive of_its_own(const struct qd_groups *g, const struct qd_group_slot *s)
{
	const struct qd_group_lead *l = &s->lead;
	if (qd_set_has(l->gave_up | l->lost, l->node))
		return (struct qd_motive){QD_MOTIVE_FAILED, 0};
	if (qd_set_has(l->shuts_down, l->node))
		return (struct qd_motive){QD_MOTIVE_SHUTDOWN, 0};
	if (!qd_set_has(s->owners, l->node))
		return (struct qd_motive){QD_MOTIVE_OWNERS, 0};
	const uint32_t rival = qd_relate_rival(g, s, l->node);
	return (struct qd_motive){rival != 0 ? QD_MOTIVE_ROOM : QD_MOTIVE_UNKNOWN, rival};
}

struct qd_motive qd_motive_of(const struct qd_groups *g, const struct qd_group_slot *s, uint32_t next)
{
	const struct qd_group_lead *l = &s->lead;
	if (!s->known || !s->wanted || (l->early && s->kept != 0 && s->kept != l->node))
		return (struct qd_motive){QD_MOTIVE_UNKNOWN, 0};
	if (next == l->node)
		return (struct qd_motive){QD_MOTIVE_AFTER, qd_relate_missing_base(g, s)};
	if (!qd_set_has(qd_place_alone(g, s), l->node))
		return of_its_own(g, s);
	if (s->related) {
		const struct qd_unit unit = qd_unit_of(g, s);
		if (unit.first != s || !qd_set_has(unit.may, l->node))
			return (struct qd_motive){QD_MOTIVE_TOGETHER,
						  unit.first != s && unit.may != 0 ? unit.first->id : 0};
	}
	if (qd_place_is_moved(g, s))
		return (struct qd_motive){QD_MOTIVE_BY_HAND, 0};
	if (qd_set_has(g->drained & g->right.paused, l->node))
		return (struct qd_motive){QD_MOTIVE_DRAIN, 0};
	return (struct qd_motive){QD_MOTIVE_FAILBACK, next};
}
