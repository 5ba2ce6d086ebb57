/* SPDX-License-Identifier: Apache-2.0 */
/* A group whose node has lost its data disks while another owner reads them is evicted: it could not stop in order there, so
 * it is made harmless and goes on at the other one. Where no owner reads them, the array is away and nothing moves.
 * A runner reports a carrier or bus that it lacks in the same way (supervisor/surroundings.h). */
#include "group/groups_internal.h"

void qd_evict_reported(struct qd_group_plan *l, uint64_t member, enum qd_disk_access access)
{
	l->reads = access == QD_ACCESS_STEADY ? l->reads | member : l->reads & ~member;
	l->lost = access == QD_ACCESS_LOST ? l->lost | member : l->lost & ~member;
	const bool doubted = qd_disk_access_is_troubled(access) && QD_RULE(PLACE_UNDOUBTED);
	l->doubted = doubted ? l->doubted | member : l->doubted & ~member;
}

uint64_t qd_evict_filter(const struct qd_group_plan *l, uint64_t may)
{
	const bool readable = (may & l->reads) != 0 || (!QD_RULE(EVICT_FOR_READER) && (may & ~l->lost) != 0);
	return readable && QD_RULE(EVICTS) ? may & ~l->lost : may;
}

bool qd_evict_is_decided(const struct qd_group_plan *l, uint32_t node)
{
	return l->node == 0 && qd_set_has(l->may_run & l->lost, node) && qd_set_has(l->reads, l->target);
}

bool qd_evict_overrules_resume(const struct qd_groups *g, const struct qd_group_slot *s, uint64_t member)
{
	const uint64_t others = s->owners & g->lease.members & ~g->lease.paused & ~s->plan.banned;
	return (s->plan.lost & member) != 0 && (others & s->plan.reads) != 0 && QD_RULE(EVICT_RESUMING);
}

bool qd_evict_is_due(const struct qd_group_slot *s)
{
	return s->to_evict && !s->evicted && s->access == QD_ACCESS_LOST && !s->mine && !s->ordered &&
	       qd_group_may_run(s->is);
}
