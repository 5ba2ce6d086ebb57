/* SPDX-License-Identifier: Apache-2.0 */
/* Constraints between groups. Everything follows from owners, targets and the members' reports. The more important
 * group is decided first and the others yield, so no two groups displace each other. */
#include "group/groups_internal.h"

static bool is_known(const struct qd_group_slot *s)
{
	return s->known && s->number < QD_GROUPS_MAX;
}

static bool is_apart(const struct qd_group_slot *s, const struct qd_group_slot *other)
{
	return is_known(other) && qd_groups_set_has(&s->apart, other->number);
}

static bool is_alike(const struct qd_group_slot *s, const struct qd_group_slot *other)
{
	return is_known(other) && qd_groups_set_has(&s->alike, other->number);
}

/* It runs only while the other one is online. */
static bool is_after(const struct qd_group_slot *s, const struct qd_group_slot *other)
{
	return is_known(other) && qd_groups_set_has(&s->after, other->number);
}

/* Of two that are as important, the one that others run after, and then the one that stands first in the configuration. */
static bool comes_before(const struct qd_group_slot *a, const struct qd_group_slot *b)
{
	if (is_known(a) != is_known(b))
		return is_known(a);
	if (a->priority != b->priority)
		return a->priority > b->priority;
	return a->level != b->level ? a->level < b->level : a->number < b->number;
}

static void put_in_order(struct qd_groups *g)
{
	for (uint32_t i = 0; i < g->count; i++) {
		uint32_t at = i;
		for (; at > 0 && comes_before(&g->slots[i], &g->slots[g->order[at - 1]]); at--)
			g->order[at] = g->order[at - 1];
		g->order[at] = (uint16_t)i;
	}
}

/* One that others run after, or are together with, is as important as they are. False: nothing had to be changed. */
static bool lift(struct qd_group_slot *s, struct qd_group_slot *other)
{
	const bool after = is_after(s, other);
	const bool lifts = (after || qd_colocation_has(s, other)) && other->priority < s->priority;
	const bool deeper = after && s->level <= other->level;
	other->priority = lifts ? s->priority : other->priority;
	s->level = deeper ? other->level + 1 : s->level;
	s->constrained = s->constrained || after;
	other->constrained = other->constrained || after;
	return lifts || deeper;
}

/* A chain has at most as many steps as there are groups. */
static void lift_all(struct qd_groups *g)
{
	uint16_t slot_of[QD_GROUPS_MAX] = {0}; /* by number; 1 + the index, or 0 */
	for (uint32_t i = 0; i < g->count; i++)
		if (is_known(&g->slots[i]))
			slot_of[g->slots[i].number] = (uint16_t)(i + 1);
	bool changed = true;
	for (uint32_t step = 0; step < g->count && changed; step++) {
		changed = false;
		for (uint32_t i = 0; i < g->count; i++) {
			struct qd_group_slot *s = &g->slots[i];
			struct qd_groups_set others = s->after;
			for (size_t n = 0; n < sizeof(others.bits) / sizeof(others.bits[0]); n++)
				others.bits[n] |= s->together.bits[n];
			for (uint32_t k = qd_groups_set_next(&others, 0); is_known(s) && k < QD_GROUPS_MAX;
			     k = qd_groups_set_next(&others, k + 1))
				changed = (slot_of[k] != 0 && lift(s, &g->slots[slot_of[k] - 1])) || changed;
		}
	}
}

/* Groups that are together go as one, and so each has the classes of all. */
static void share_classes(struct qd_groups *g)
{
	for (uint32_t i = 0; i < g->count; i++) {
		struct qd_group_slot *s = &g->slots[i];
		for (uint32_t k = 0; is_known(s) && k < g->count; k++) {
			const struct qd_group_slot *mate = &g->slots[k];
			if (k != i && !qd_colocation_has(s, mate))
				continue;
			for (size_t n = 0; n < sizeof(s->alike.bits) / sizeof(s->alike.bits[0]); n++) {
				s->alike.bits[n] =
					(s->alike.bits[n] | mate->alike.bits[n]) & ~s->together.bits[n];
				s->constrained = s->constrained || s->alike.bits[n] != 0;
			}
		}
	}
}

static bool is_constrained(const struct qd_group_slot *s, const struct qd_group_slot *other)
{
	return is_apart(s, other) || is_after(s, other) || (is_known(other) && is_after(other, s)) ||
	       qd_colocation_has(s, other);
}

static void index_relations(const struct qd_groups *g, struct qd_group_slot *s)
{
	s->related = s->classmates = s->mates = (struct qd_groups_set){{0}};
	for (uint32_t i = 0; i < g->count; i++) {
		const struct qd_group_slot *ranked = &g->slots[g->order[i]];
		if (s->constrained && is_constrained(s, ranked))
			qd_groups_set_add(&s->related, g->order[i]);
		if (s->constrained && is_alike(s, ranked))
			qd_groups_set_add(&s->classmates, g->order[i]);
		if (ranked == s || qd_colocation_has(s, ranked))
			qd_groups_set_add(&s->mates, i);
	}
}

void qd_constraint_configure(struct qd_groups *g)
{
	for (uint32_t i = 0; i < g->count; i++) {
		g->slots[i].constrained = false;
		g->slots[i].level = 0;
	}
	for (uint32_t i = 0; i < g->count; i++) {
		struct qd_group_slot *s = &g->slots[i];
		for (uint32_t k = 0; is_known(s) && k < g->count; k++)
			if (is_apart(s, &g->slots[k])) {
				qd_groups_set_add(&g->slots[k].apart, s->number);
				s->constrained = g->slots[k].constrained = true;
			}
	}
	qd_colocation_configure(g);
	share_classes(g);
	lift_all(g);
	put_in_order(g);
	for (uint32_t i = 0; i < g->count; i++)
		index_relations(g, &g->slots[i]);
}

bool qd_constraint_all_reported(const struct qd_groups *g, const struct qd_group_slot *s)
{
	for (size_t n = 0; n < sizeof(g->unreported.bits) / sizeof(g->unreported.bits[0]); n++)
		if ((g->unreported.bits[n] & (s->related.bits[n] | s->classmates.bits[n])) != 0)
			return false;
	return true;
}

bool qd_constraint_in_maintenance(const struct qd_groups *g, const struct qd_group_slot *s)
{
	const struct qd_group_plan *l = &s->plan;
	if (!s->known || s->maintenance == 0 || !QD_RULE(GROUP_MAINTENANCE))
		return false;
	return !qd_set_has(g->lease.members, s->maintenance) ||
	       (qd_set_has(l->may_run, s->maintenance) && qd_set_has(l->maintained, s->maintenance));
}

bool qd_constraint_is_left_alone(const struct qd_groups *g, const struct qd_group_slot *s)
{
	return qd_constraint_in_maintenance(g, s) && (s->plan.may_run & ~qd_set_of(s->maintenance)) == 0;
}

uint32_t qd_constraint_missing_base(const struct qd_groups *g, const struct qd_group_slot *s, uint32_t node)
{
	for (uint32_t i = qd_related_next(s, 0); i < g->count; i = qd_related_next(s, i + 1)) {
		const struct qd_group_plan *base = &g->slots[i].plan;
		if (g->slots[i].farm != 0 &&
		    !(qd_set_has(g->slots[i].owners, node) && QD_RULE(GROUP_AFTER_FARM)))
			continue;
		if (is_after(s, &g->slots[i]) && !qd_constraint_is_left_alone(g, &g->slots[i]) &&
		    (base->node == 0 || !qd_set_has(base->online, base->node) || base->leaves))
			return g->slots[i].id;
	}
	return 0;
}

bool qd_constraint_is_based(const struct qd_groups *g, const struct qd_group_slot *s, uint32_t node)
{
	return qd_constraint_missing_base(g, s, node) == 0;
}

bool qd_constraint_has_silent_base(const struct qd_groups *g, const struct qd_group_slot *s)
{
	for (uint32_t i = qd_related_next(s, 0); g->lease.silent != 0 && i < g->count;
	     i = qd_related_next(s, i + 1)) {
		const struct qd_group_slot *base = &g->slots[i];
		if (is_after(s, base) && base->farm == 0 && !qd_constraint_is_left_alone(g, base) &&
		    qd_set_has(g->lease.silent, base->plan.node))
			return true;
	}
	return false;
}

/* It may run outside the view, and nothing of it begins here yet. After two views in a row its last node is unknown. */
static bool is_missed(const struct qd_groups *g, const struct qd_group_slot *s)
{
	return s->wanted && s->farm == 0 && !qd_set_has(g->lease.members, s->plan.from) &&
	       (s->shown.why == QD_WHY_OUTSIDE || s->shown.why == QD_WHY_AFTER);
}

bool qd_constraint_awaits_return(const struct qd_groups *g, const struct qd_group_slot *s, struct qd_mono now)
{
	if (qd_mono_reached(now, g->lease.expires_at))
		return false;
	for (uint32_t i = qd_related_next(s, 0); i < g->count; i = qd_related_next(s, i + 1))
		if (comes_before(&g->slots[i], s) && is_missed(g, &g->slots[i]))
			return true;
	return false;
}

/* A dependent group on its node cannot be stopped, or waits for one that cannot. So it neither starts nor stops until a
 * person helps. */
static bool is_jammed(const struct qd_groups *g, const struct qd_group_slot *instance)
{
	const struct qd_group_slot *bases[QD_GROUPS_MAX + 1];
	struct qd_groups_set seen = {{0}};
	uint32_t count = 0;
	bases[count++] = instance;
	for (uint32_t next = 0; next < count; next++) {
		const struct qd_group_slot *base = bases[next];
		const uint64_t nodes = base == instance ? instance->owners : qd_set_all();
		for (uint32_t i = qd_related_next(base, 0); i < g->count; i = qd_related_next(base, i + 1)) {
			const struct qd_group_slot *user = &g->slots[i];
			if (!is_after(user, base) || qd_groups_set_has(&seen, i))
				continue;
			if ((user->plan.stuck & nodes) != 0)
				return true;
			if ((user->plan.may_run & nodes) == 0 || qd_constraint_is_left_alone(g, user))
				continue;
			qd_groups_set_add(&seen, i);
			bases[count++] = user;
		}
	}
	return false;
}

/* An instance that has not been reported counts: a new leader must not stop the groups that run after it. */
static bool is_expected(const struct qd_groups *g, const struct qd_group_slot *instance)
{
	const struct qd_group_plan *l = &instance->plan;
	if (!qd_set_contains(l->reported, g->lease.members) || instance->shown.why == QD_WHY_UNREPORTED ||
	    qd_constraint_is_left_alone(g, instance))
		return true;
	const bool serves = l->online != 0 && instance->shown.why != QD_WHY_USED;
	return l->stuck == 0 && (l->node != 0 || l->target != 0) && (serves || !is_jammed(g, instance));
}

/* The nodes of one farm that it runs after. Adds the slots of that farm to `seen`. */
static uint64_t served_by(const struct qd_groups *g, const struct qd_group_slot *s, uint32_t farm,
			  struct qd_groups_set *seen)
{
	uint64_t nodes = 0;
	for (uint32_t i = qd_related_next(s, 0); i < g->count; i = qd_related_next(s, i + 1)) {
		if (g->slots[i].farm != farm)
			continue;
		qd_groups_set_add(seen, i);
		nodes |= is_expected(g, &g->slots[i]) ? g->slots[i].owners : 0;
	}
	return nodes;
}

uint64_t qd_constraint_served(const struct qd_groups *g, const struct qd_group_slot *s)
{
	struct qd_groups_set seen = {{0}};
	uint64_t nodes = qd_set_all();
	for (uint32_t i = qd_related_next(s, 0); i < g->count; i = qd_related_next(s, i + 1))
		if (g->slots[i].farm != 0 && is_after(s, &g->slots[i]) && !qd_groups_set_has(&seen, i))
			nodes &= served_by(g, s, g->slots[i].farm, &seen);
	return nodes;
}

bool qd_constraint_serves(const struct qd_groups *g, const struct qd_group_slot *s)
{
	for (uint32_t i = qd_related_next(s, 0); i < g->count; i = qd_related_next(s, i + 1)) {
		const struct qd_group_slot *user = &g->slots[i];
		const uint64_t nodes = user->plan.may_run | (g->lease.members & ~user->plan.reported);
		if (is_after(user, s) && !qd_constraint_is_left_alone(g, user) && (nodes & s->owners) != 0)
			return true;
	}
	return false;
}

/* Nothing of this changes while groups move: else those that are together would go to and fro. */
static bool is_hopeless(const struct qd_group_slot *s, const struct qd_group_slot *base)
{
	const enum qd_group_why why = (enum qd_group_why)base->shown.why;
	const bool nowhere = why == QD_WHY_NOBODY || qd_group_is_given_up(why) || why == QD_WHY_APART ||
			     (why == QD_WHY_AFTER && base->plan.target == 0);
	return !base->wanted ||
	       (base->plan.node == 0 && (base->plan.left_behind || (nowhere && !qd_colocation_has(s, base))));
}

bool qd_constraint_will_be_based(const struct qd_groups *g, const struct qd_group_slot *s)
{
	for (uint32_t i = qd_related_next(s, 0); i < g->count; i = qd_related_next(s, i + 1))
		if (is_after(s, &g->slots[i]) && !qd_constraint_is_left_alone(g, &g->slots[i]) &&
		    g->slots[i].farm == 0 && is_hopeless(s, &g->slots[i]))
			return false;
	return true;
}

bool qd_constraint_is_blocked(const struct qd_groups *g, const struct qd_group_slot *s)
{
	for (uint32_t i = qd_related_next(s, 0); i < g->count; i = qd_related_next(s, i + 1)) {
		const struct qd_group_slot *base = &g->slots[i];
		/* The wait for nodes outside the view, which every restart repeats, hides any other reason. */
		const bool waits = base->shown.why == QD_WHY_AFTER ||
				   (base->shown.why == QD_WHY_OUTSIDE && base->farm == 0);
		const bool waits_in_vain = waits && base->plan.target == 0;
		const bool has_no_node = base->shown.why == QD_WHY_APART ||
					 (base->shown.why == QD_WHY_NOBODY && qd_colocation_has(s, base));
		const bool is_stuck = base->plan.stuck != 0 && QD_RULE(GROUP_STUCK_BLOCKS);
		if (!is_after(s, base) || base->plan.node != 0 ||
		    !(has_no_node || is_stuck || waits_in_vain || base->plan.blocked))
			continue;
		/* It does not go where an instance is not expected, and needs no other than that of its node. */
		if (base->farm == 0 || is_expected(g, base) || !QD_RULE(GROUP_FARM_ELSEWHERE))
			return true;
	}
	return false;
}

bool qd_constraint_is_used(const struct qd_groups *g, const struct qd_group_slot *s, struct qd_mono now)
{
	if (s->farm != 0)
		return qd_constraint_serves(g, s) && QD_RULE(GROUP_FARM_USED);
	for (uint32_t i = qd_related_next(s, 0); i < g->count; i = qd_related_next(s, i + 1)) {
		const struct qd_group_slot *user = &g->slots[i];
		if (!is_known(user) || !is_after(user, s) || qd_constraint_is_left_alone(g, user))
			continue;
		if (user->plan.may_run != 0 ||
		    (!user->plan.inside && !qd_mono_reached(now, g->lease.free_at)))
			return true;
	}
	return false;
}

/* By the leader's last plan. A new leader's first one may not know yet, and none follows a node's end if all leave. */
static bool is_shown_elsewhere(const struct qd_groups *g, const struct qd_group_slot *s)
{
	if (s->shown.is == QD_GROUP_IS_STUCK)
		return false;
	if (s->shown.node != 0)
		return qd_set_has(g->lease.running, s->shown.node);
	return (s->shown.why == QD_WHY_MOVES || s->shown.why == QD_WHY_UNREPORTED) &&
	       (g->lease.running & s->owners) != 0;
}

bool qd_constraint_awaits_users(const struct qd_groups *g, const struct qd_group_slot *s)
{
	for (uint32_t i = qd_related_next(s, 0); i < g->count; i = qd_related_next(s, i + 1)) {
		const struct qd_group_slot *user = &g->slots[i];
		if (!is_known(user) || !is_after(user, s) || user->maintenance != 0)
			continue;
		if ((user->is != QD_GROUP_IS_STUCK && qd_group_member_is_running(g, user)) ||
		    (s->farm == 0 && is_shown_elsewhere(g, user)))
			return true;
	}
	return false;
}

static uint64_t node_set(uint32_t node)
{
	return node != 0 ? qd_set_of(node) : 0;
}

/* A group in maintenance yields to no other group. */
static uint64_t maintained_at(const struct qd_group_slot *s)
{
	return s->plan.may_run & s->plan.maintained;
}

static uint64_t banned_by(const struct qd_group_slot *s, const struct qd_group_slot *other)
{
	if (!is_apart(s, other))
		return 0;
	if (!comes_before(other, s))
		return maintained_at(other);
	return maintained_at(other) | node_set(other->plan.node) |
	       (other->plan.blocked ? 0 : node_set(other->plan.target));
}

uint64_t qd_constraint_excluded(const struct qd_groups *g, const struct qd_group_slot *s)
{
	uint64_t nodes = 0;
	for (uint32_t i = qd_related_next(s, 0); i < g->count; i = qd_related_next(s, i + 1))
		nodes |= banned_by(s, &g->slots[i]);
	return nodes;
}

uint32_t qd_constraint_rival(const struct qd_groups *g, const struct qd_group_slot *s, uint32_t node)
{
	for (uint32_t i = qd_related_next(s, 0); i < g->count; i = qd_related_next(s, i + 1))
		if (qd_set_has(banned_by(s, &g->slots[i]), node))
			return g->slots[i].id;
	return 0;
}

uint64_t qd_constraint_taken(const struct qd_groups *g, const struct qd_group_slot *s)
{
	uint64_t nodes = 0;
	for (uint32_t i = qd_related_next(s, 0); i < g->count; i = qd_related_next(s, i + 1)) {
		const struct qd_group_slot *other = &g->slots[i];
		if (!is_apart(s, other))
			continue;
		nodes |= other->plan.stuck;
		if (other->priority >= s->priority)
			nodes |= node_set(other->plan.node);
	}
	return nodes;
}

uint64_t qd_constraint_used(const struct qd_groups *g, const struct qd_group_slot *s)
{
	uint64_t nodes = 0;
	for (uint32_t i = qd_related_next(s, 0); i < g->count; i = qd_related_next(s, i + 1))
		if (is_apart(s, &g->slots[i]))
			nodes |= g->slots[i].plan.may_run | node_set(g->slots[i].plan.node);
	return nodes;
}

uint64_t qd_constraint_occupied(const struct qd_groups *g, const struct qd_group_slot *s)
{
	uint64_t nodes = 0;
	for (uint32_t i = qd_related_next(s, 0); i < g->count; i = qd_related_next(s, i + 1)) {
		const struct qd_group_plan *other = &g->slots[i].plan;
		if (is_apart(s, &g->slots[i]))
			nodes |= (other->may_run & node_set(other->named_node)) | node_set(other->node);
	}
	return nodes;
}

uint64_t qd_constraint_expected(const struct qd_groups *g, const struct qd_group_slot *s)
{
	uint64_t nodes = 0;
	for (uint32_t i = qd_related_next(s, 0); i < g->count; i = qd_related_next(s, i + 1))
		if (is_apart(s, &g->slots[i]) && g->slots[i].wanted)
			nodes |= qd_colocation_nodes(g, &g->slots[i]);
	return nodes;
}

uint64_t qd_constraint_alike(const struct qd_groups *g, const struct qd_group_slot *s)
{
	uint64_t nodes = 0;
	for (uint32_t i = qd_groups_set_next(&s->classmates, 0);
	     i < g->count && !qd_set_contains(nodes, g->lease.members & s->owners);
	     i = qd_groups_set_next(&s->classmates, i + 1)) {
		const struct qd_group_slot *other = &g->slots[i];
		/* Of two groups that need a node, only one considers the other. Otherwise both would change their
		 * targets for ever. */
		const bool goes = other->plan.target != 0 && comes_before(other, s);
		nodes |= node_set(goes ? other->plan.target : other->plan.node);
	}
	return nodes;
}
