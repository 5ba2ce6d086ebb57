/* SPDX-License-Identifier: Apache-2.0 */
/* Which node a group goes to, and when it leaves the one where it runs: by order, drain or failback. */
#include "base/rand.h"
#include "group/groups_internal.h"

/* A node that has it in maintenance probes it after each start of its runner, and takes no order to start it. */
static uint64_t probing(const struct qd_group_plan *plan)
{
	const bool runs_elsewhere = (plan->may_run & ~plan->maintained) != 0;
	return runs_elsewhere && QD_RULE(MAINTENANCE_NO_TARGET) ? plan->maintained : 0;
}

/* The nodes that could have the group if there were no constraints. */
static uint64_t candidates(const struct qd_groups *g, const struct qd_group_slot *s, uint64_t pardoned)
{
	const uint64_t owners = QD_RULE(GROUP_OWNERS) ? s->owners : qd_set_all();
	const uint64_t banned = (s->plan.banned & ~pardoned) | probing(&s->plan);
	return s->failovers.held ? 0
				 : g->lease.members & owners & ~g->lease.paused & ~g->lease.doomed & ~banned;
}

uint64_t qd_place_alone(const struct qd_groups *g, const struct qd_group_slot *s)
{
	const uint64_t here = s->plan.node != 0 ? qd_set_of(s->plan.node) : 0;
	const uint64_t banned = qd_constraint_excluded(g, s) | ~qd_constraint_served(g, s);
	const uint64_t stays = here & s->owners & ~s->plan.banned;
	const uint64_t open = ~qd_constraint_taken(g, s) & ~banned;
	const uint64_t may = (candidates(g, s, 0) & open) | (stays & ~banned);
	return may != 0 ? qd_evict_filter(&s->plan, may) : candidates(g, s, qd_ban_last_resort(s)) & open;
}

static struct qd_colocation colocation_of(const struct qd_groups *g, const struct qd_group_slot *s)
{
	return s->constrained ? qd_colocation_of(g, s) : (struct qd_colocation){qd_place_alone(g, s), s};
}

bool qd_place_lacks_farm(const struct qd_groups *g, const struct qd_group_slot *s)
{
	const uint64_t nodes = candidates(g, s, qd_ban_last_resort(s));
	return nodes != 0 && (nodes & qd_constraint_served(g, s)) == 0;
}

bool qd_place_is_crowded(const struct qd_groups *g, const struct qd_group_slot *s)
{
	return candidates(g, s, qd_ban_last_resort(s)) != 0 && qd_place_alone(g, s) == 0;
}

uint64_t qd_place_others(const struct qd_groups *g, const struct qd_group_slot *s)
{
	return colocation_of(g, s).may & ~(s->plan.node != 0 ? qd_set_of(s->plan.node) : 0);
}

/* The node's rank among the preferred owners; their count if it is not one of them. */
static uint32_t rank_of(const struct qd_group_slot *s, uint32_t node)
{
	uint32_t i = 0;
	while (i < QD_OWNERS_MAX && s->preferred[i] != 0 && s->preferred[i] != node)
		i++;
	return i;
}

/* The first of the preferred ones from that rank on. 0: none of them may have it. */
static uint32_t listed(const struct qd_group_slot *s, uint64_t may, uint32_t from)
{
	for (uint32_t i = from; i < QD_OWNERS_MAX && s->preferred[i] != 0; i++)
		if (qd_set_has(may, s->preferred[i]))
			return s->preferred[i];
	return 0;
}

static uint32_t idlest(const struct qd_groups *g, uint64_t may)
{
	uint32_t best = qd_set_first(may);
	for (uint32_t id = qd_set_next(may, best); id != 0; id = qd_set_next(may, id))
		best = g->loads[id] < g->loads[best] ? id : best;
	return best;
}

/* Each node draws a number, and the highest wins. So every leader, at every step, and `quorumctl plan` choose the same
 * node, and a node that joins or leaves does not affect the order of the others. */
static uint32_t drawn(const struct qd_group_slot *s, uint64_t may)
{
	struct qd_rand of_group = {(uint64_t)s->random_seed << 32 | s->id};
	const uint64_t first = qd_rand_u64(&of_group);
	uint64_t highest = 0;
	uint32_t best = 0;
	for (uint32_t id = qd_set_next(may, 0); id != 0; id = qd_set_next(may, id)) {
		struct qd_rand of_node = {first + id};
		const uint64_t lot = qd_rand_u64(&of_node);
		if (lot >= highest) {
			highest = lot;
			best = id;
		}
	}
	return best;
}

bool qd_place_ends_in_random(const struct qd_group_slot *s, uint64_t nodes)
{
	uint64_t unlisted = s->owners & nodes;
	for (uint32_t i = 0; i < QD_OWNERS_MAX && s->preferred[i] != 0; i++)
		unlisted &= ~qd_set_of(s->preferred[i]);
	return s->random_seed != 0 && unlisted != 0;
}

/* Where the first one is, or goes. 0: that is not known yet. */
static uint32_t follow(const struct qd_colocation *colocation)
{
	const struct qd_group_plan *first = &colocation->first->plan;
	if (first->node != 0 && qd_set_has(colocation->may, first->node))
		return first->node;
	return qd_set_has(colocation->may, first->target) ? first->target : 0;
}

static uint64_t rather_not(uint64_t may, uint64_t nodes)
{
	return (may & ~nodes) != 0 ? may & ~nodes : may;
}

/* It is apart from some group, or one that goes with it is. */
static bool may_displace(const struct qd_groups *g, const struct qd_group_slot *s)
{
	for (uint32_t i = qd_groups_set_next(&s->mates, 0); i < g->count;
	     i = qd_groups_set_next(&s->mates, i + 1))
		if (qd_groups_set_next(&g->slots[g->order[i]].apart, 0) < QD_GROUPS_MAX)
			return true;
	return false;
}

static uint32_t choose(const struct qd_groups *g, const struct qd_group_slot *s, uint64_t left)
{
	const struct qd_group_plan *l = &s->plan;
	const struct qd_colocation colocation = colocation_of(g, s);
	uint64_t may = colocation.may;
	if (may != 0 && colocation.first != s)
		return follow(&colocation);
	if (l->moving != 0 && l->moving != QD_ANYWHERE && qd_set_has(may, l->moving))
		return l->moving;
	if (qd_set_has(may, l->back))
		return l->back;
	may = rather_not(rather_not(may, left), l->doubted);
	may = rather_not(may, QD_RULE(PLACE_FIT) ? g->lease.unfit : 0);
	if ((l->may_run & l->lost) != 0 || (left & l->lost) != 0)
		may = rather_not(may, ~l->reads);
	if (qd_set_has(l->gave_up, l->from)) /* each owner has its turn before one has a second */
		may = rather_not(may, s->failovers.lifted);
	/* Avoid displacing other groups. */
	may = rather_not(rather_not(may, qd_constraint_occupied(g, s)), qd_constraint_expected(g, s));
	may = rather_not(may, qd_constraint_alike(g, s));
	/* After a failure the next one of the list, so that it does not come back to where it has just failed. */
	const uint32_t next = l->from != 0 ? listed(s, may, rank_of(s, l->from) + 1) : 0;
	const bool ends = l->from != 0 && qd_place_ends_in_random(s, g->lease.nodes);
	const uint32_t first = next != 0 || ends ? next : listed(s, may, 0);
	if (first != 0 || s->random_seed != 0)
		return first != 0 ? first : drawn(s, may);
	/* Groups that make room for it change the loads. Following those, it would displace them again and again. */
	const bool stays = qd_set_has(may, l->last_target) && may_displace(g, s);
	return stays ? l->last_target : idlest(g, may);
}

uint32_t qd_place_choose(const struct qd_groups *g, const struct qd_group_slot *s)
{
	return choose(g, s, s->plan.left);
}

/* The best owner has joined, and failback is allowed at this hour. A failback displaces no group. */
static bool failback_is_due(const struct qd_groups *g, const struct qd_group_slot *s, uint64_t others)
{
	if (s->shown.is != QD_GROUP_IS_ONLINE || (s->failback >> g->hour & 1) == 0 ||
	    (others & s->joined) == 0)
		return false;
	/* Not to one of its class, even if one is beside it now: that one may run after it, and stop for the move, which
	 * would end the reason for it, again and again. */
	const uint64_t taken = qd_constraint_used(g, s) | qd_constraint_expected(g, s) |
			       qd_constraint_alike(g, s) | s->plan.doubted | g->lease.unfit;
	const uint32_t better = listed(s, others & s->joined & ~taken, 0);
	if (better == 0 || rank_of(s, better) >= rank_of(s, s->plan.node))
		return false;
	/* It has stayed away from a still better one that was there all along: by an operator's will, unless another group
	 * can be the reason. That reason may end when the other group stops for this move. */
	const bool avoids_groups = may_displace(g, s) || qd_groups_set_next(&s->alike, 0) < QD_GROUPS_MAX;
	return better == listed(s, others & ~taken, 0) || avoids_groups || !QD_RULE(FAILBACK_BEST);
}

/* Another instance of its farm is online, on a node that is not drained. */
static bool farm_goes_on(const struct qd_groups *g, const struct qd_group_slot *s)
{
	const uint64_t drained = qd_groups_drained(g);
	for (uint32_t i = 0; i < g->count; i++) {
		const struct qd_group_slot *other = &g->slots[i];
		const uint64_t up = QD_RULE(GROUP_FARM_WHOLE) ? other->plan.whole : other->plan.online;
		if (other->known && other->farm == s->farm && qd_set_has(up & ~drained, other->plan.node))
			return true;
	}
	return false;
}

static bool is_moved(const struct qd_group_plan *l, uint64_t others)
{
	return l->moving == QD_ANYWHERE ? others != 0 : l->moving != l->node && qd_set_has(others, l->moving);
}

bool qd_place_is_moved(const struct qd_groups *g, const struct qd_group_slot *s)
{
	return is_moved(&s->plan, qd_place_others(g, s));
}

bool qd_place_must_leave(const struct qd_groups *g, const struct qd_group_slot *s)
{
	return !s->known || !s->wanted || !qd_set_has(qd_place_alone(g, s), s->plan.node);
}

uint32_t qd_place_where(const struct qd_groups *g, const struct qd_group_slot *s)
{
	const struct qd_group_plan *l = &s->plan;
	const uint64_t here = qd_set_of(l->node);
	const struct qd_colocation colocation = colocation_of(g, s);
	if (!s->known || !s->wanted || (colocation.may & here) == 0)
		return 0;
	if (colocation.first != s) /* it stays until that one knows where to */
		return follow(&colocation) != 0 ? follow(&colocation) : l->node;
	const uint64_t others = colocation.may & ~here;
	const bool drains = (qd_groups_drained(g) & here) != 0;
	if (drains && s->farm != 0 && !qd_constraint_serves(g, s) &&
	    (farm_goes_on(g, s) || !QD_RULE(GROUP_FARM_LAST)))
		return 0;
	const bool drained = drains && others != 0;
	return is_moved(l, others) || drained || failback_is_due(g, s, others) ? choose(g, s, here) : l->node;
}

void qd_place_note(struct qd_groups *g)
{
	const uint64_t able = g->lease.members & ~g->lease.paused;
	if (g->lease.members == 0 || able == g->able)
		return;
	/* A node that has just joined does not know which others are new. Without a break it has not been away itself: only
	 * its quorumd has restarted. */
	const uint64_t self = g->lease.breaks != 0 ? qd_set_of(g->node_id) : 0;
	const uint64_t joined = able & (g->seen ? ~g->able : self);
	for (uint32_t i = 0; i < g->count; i++)
		g->slots[i].joined |= joined;
	qd_colocation_forget_moves(g);
	g->able = able;
	g->seen = true;
}
