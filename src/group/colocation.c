/* SPDX-License-Identifier: Apache-2.0 */
/* Colocated groups (`together`). The most important one goes to a node that all may run on, and the others follow. A
 * group that shares no such node with a more important one is left out, and the others do not wait for it. */
#include "group/groups_internal.h"

bool qd_colocation_has(const struct qd_group_slot *s, const struct qd_group_slot *other)
{
	return other->known && qd_groups_set_has(&s->together, other->number);
}

/* Makes the constraint symmetric and transitive. True: something has changed. */
static bool join(struct qd_group_slot *a, struct qd_group_slot *b)
{
	struct qd_groups_set all = a->together;
	bool news = false;
	qd_groups_set_add(&all, a->number);
	qd_groups_set_add(&all, b->number);
	for (uint32_t i = 0; i < sizeof(all.bits) / sizeof(all.bits[0]); i++) {
		all.bits[i] |= b->together.bits[i];
		news = news || all.bits[i] != a->together.bits[i] || all.bits[i] != b->together.bits[i];
	}
	a->together = b->together = all;
	a->constrained = b->constrained = true;
	return news;
}

void qd_colocation_configure(struct qd_groups *g)
{
	bool news = true;
	for (uint32_t step = 0; step < g->count && news; step++) {
		news = false;
		for (uint32_t i = 0; i < g->count; i++)
			for (uint32_t k = 0; g->slots[i].known && k < g->count; k++)
				if (i != k && qd_colocation_has(&g->slots[i], &g->slots[k]))
					news = join(&g->slots[i], &g->slots[k]) || news;
	}
}

/* It is to run, and can as soon as there is a node for it. */
static bool takes_part(const struct qd_groups *g, const struct qd_group_slot *s)
{
	return s->known && s->wanted && !qd_constraint_is_left_alone(g, s) &&
	       qd_constraint_will_be_based(g, s);
}

uint64_t qd_colocation_nodes(const struct qd_groups *g, const struct qd_group_slot *s)
{
	uint64_t nodes = 0;
	for (uint32_t i = qd_related_next(s, 0); i < g->count; i = qd_related_next(s, i + 1))
		if (&g->slots[i] != s && qd_colocation_has(s, &g->slots[i]) && g->slots[i].plan.node != 0)
			nodes |= qd_set_of(g->slots[i].plan.node);
	return nodes;
}

struct qd_colocation qd_colocation_of(const struct qd_groups *g, const struct qd_group_slot *s)
{
	struct qd_colocation colocation = {.first = NULL};
	bool in = false;
	for (uint32_t i = qd_groups_set_next(&s->mates, 0); i < g->count;
	     i = qd_groups_set_next(&s->mates, i + 1)) {
		const struct qd_group_slot *one = &g->slots[g->order[i]];
		if (one != s && !takes_part(g, one))
			continue;
		uint64_t may = qd_place_alone(g, one);
		/* The others have gone on without it: they do not move for another attempt. */
		if (one->plan.left_behind)
			may &= one->joined | qd_colocation_nodes(g, one);
		/* Their move may have moved what is in its way, too: the next one would do the same. */
		if (one->plan.pull == QD_PULL_SPENT && qd_colocation_nodes(g, one) != 0 &&
		    QD_RULE(GROUP_RESTS))
			may &= qd_colocation_nodes(g, one);
		const uint64_t both = colocation.first != NULL ? may & colocation.may : may;
		if (both == 0)
			continue;
		colocation.first = colocation.first != NULL ? colocation.first : one;
		colocation.may = both;
		in = in || one == s;
	}
	colocation.may = in ? colocation.may : 0;
	return colocation;
}

void qd_colocation_leaves(struct qd_groups *g, const struct qd_group_slot *s)
{
	for (uint32_t i = qd_related_next(s, 0); i < g->count; i = qd_related_next(s, i + 1)) {
		struct qd_group_plan *mate = &g->slots[i].plan;
		if (&g->slots[i] != s && qd_colocation_has(s, &g->slots[i]) && mate->node == 0 &&
		    mate->pull == QD_PULL_NONE)
			mate->pull = QD_PULL_MOVING;
	}
}

void qd_colocation_arrives(struct qd_groups *g, struct qd_group_slot *s)
{
	s->plan.pull = QD_PULL_NONE;
	for (uint32_t i = qd_related_next(s, 0); i < g->count; i = qd_related_next(s, i + 1))
		if (qd_colocation_has(s, &g->slots[i]) && g->slots[i].plan.pull == QD_PULL_MOVING)
			g->slots[i].plan.pull = QD_PULL_SPENT;
}

void qd_colocation_forget_moves(struct qd_groups *g)
{
	for (uint32_t i = 0; i < g->count; i++)
		g->slots[i].plan.pull = QD_PULL_NONE;
}

bool qd_colocation_goes_on_without(const struct qd_groups *g, const struct qd_group_slot *s)
{
	/* They still do while they move; not when all of them wait for this one, or have nowhere to go. */
	for (uint32_t i = qd_related_next(s, 0); s->plan.left_behind && i < g->count;
	     i = qd_related_next(s, i + 1))
		if (&g->slots[i] != s && qd_colocation_has(s, &g->slots[i]) && takes_part(g, &g->slots[i]) &&
		    (g->slots[i].plan.node != 0 || qd_place_alone(g, &g->slots[i]) != 0))
			return true;
	return s->constrained && qd_colocation_of(g, s).may == 0 && qd_colocation_nodes(g, s) != 0;
}

bool qd_colocation_is_divided(const struct qd_groups *g, const struct qd_group_slot *s, uint32_t node,
			      struct qd_mono now)
{
	for (uint32_t i = qd_related_next(s, 0); i < g->count; i = qd_related_next(s, i + 1)) {
		const struct qd_group_slot *other = &g->slots[i];
		if (other == s || !qd_colocation_has(s, other) || qd_constraint_is_left_alone(g, other))
			continue;
		const bool outside = !other->plan.inside && !qd_mono_reached(now, g->lease.free_at);
		if (outside || (other->plan.may_run & ~qd_set_of(node)) != 0)
			return true;
	}
	return false;
}

bool qd_colocation_is_banned(const struct qd_groups *g, const struct qd_group_slot *s)
{
	for (uint32_t i = qd_related_next(s, 0); i < g->count; i = qd_related_next(s, i + 1)) {
		const struct qd_group_slot *other = &g->slots[i];
		if (qd_colocation_has(s, other) && !other->plan.left_behind &&
		    (other->plan.gave_up & s->owners & g->lease.members & ~qd_set_of(s->plan.node)) != 0)
			return true;
	}
	return false;
}
