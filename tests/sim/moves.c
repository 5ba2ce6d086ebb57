/* SPDX-License-Identifier: Apache-2.0 */
/* Why groups move: an operator who moves and resets them; and that nothing else starts what keeps failing
 * (G7). */
#include "sim/sim.h"

#include <inttypes.h>

enum { DIES_WITHIN_MS = 60, WATCHED_S = 20 };

static void fill_order(struct sim *s, struct qd_event *ev, uint32_t group, bool reset, uint32_t to)
{
	struct sim_moves *v = &s->c.groups.reasons[group];
	ev->kind = QD_EVENT_GROUP_ORDER;
	ev->u.group_order.group = s->c.groups.ids[group];
	ev->u.group_order.reset = reset;
	ev->u.group_order.to = to;
	v->reset = v->reset || reset;
	v->moved = v->moved || !reset;
	if (!reset)
		spared_note_order(s, group);
	s->c.groups.sent = (struct sim_sent){0};
}

void moves_order(struct sim *s, struct qd_event *ev)
{
	const uint32_t group = (uint32_t)sim_below(s, s->c.groups.count);
	const bool reset = sim_chance(s, 64);
	fill_order(s, ev, group, reset, (uint32_t)sim_below(s, s->o.nodes + 1));
}

void moves_by_hand(struct sim *s, struct sim_machine *at)
{
	struct qd_event ev = {0};
	if (!operator_may_ask(s, at, false))
		return;
	const uint32_t group = (uint32_t)sim_below(s, s->c.groups.count);
	const struct qd_group_slot *slot = qd_groups_find(&at->groups, s->c.groups.ids[group]);
	const uint32_t from = slot != NULL ? slot->shown.node : 0;
	fill_order(s, &ev, group, false, (from + (uint32_t)sim_below(s, s->o.nodes - 1)) % s->o.nodes + 1);
	host_step(s, at, &ev);
}

static bool is_related(const struct sim *s, uint32_t group)
{
	const struct sim_constraints *r = &s->c.groups.relations;
	if (s->o.c.after_farm)
		return true;
	return group < SIM_RELATED_MAX &&
	       (r->apart[group] != 0 || (r->together >> group & 1) != 0 || constraints_ties(s, group).after ||
		constraints_ties(s, group).used);
}

/* It was never removed, and depends on no other one. */
static bool is_plain(const struct sim *s, uint32_t group)
{
	return !is_related(s, group) && !s->c.groups.reasons[group].removed && !s->c.groups.clock_stood;
}

/* ------------------------------------------------ G24 */

/* The node that stops a group for a move dies of it. */
void moves_trap(struct sim *s, const struct sim_machine *m, uint32_t group)
{
	struct sim_groups *c = &s->c.groups;
	const uint32_t leader = m->groups.lease.leader;
	if (leader == 0 || moves_is_watched(s) || is_related(s, group) || !fault_on(s, SIM_FAULT_CRASH))
		return;
	const struct qd_group_slot *slot = qd_groups_find(&s->machines[leader - 1].groups, c->ids[group]);
	if (slot == NULL || slot->move_to == 0 || slot->plan.node != 0 || !sim_chance(s, 192))
		return;
	c->sent = (struct sim_sent){.group = group,
				    .to = slot->move_to,
				    .source = m->index,
				    .token = slot->plan.decided,
				    .t = s->t};
	fault_count(s, SIM_FAULT_CRASH, m->index, 0);
	sim_push(s, s->t + sim_between(s, 1, DIES_WITHIN_MS) * SIM_MS, SIM_EV_CRASH, m->index, 0, 0);
}

bool moves_is_watched(const struct sim *s)
{
	return s->c.groups.sent.to != 0 && s->t < s->c.groups.sent.t + WATCHED_S * SIM_S;
}

void moves_note_death(struct sim *s, const struct sim_machine *m)
{
	struct sim_sent *sent = &s->c.groups.sent;
	if (sent->to == 0 || sent->due || sent->source != m->index)
		return;
	for (uint32_t i = 0; i < s->o.machines && sent->to != 0; i++) {
		struct sim_machine *other = &s->machines[i];
		const struct qd_group_slot *slot =
			qd_groups_find(&other->groups, s->c.groups.ids[sent->group]);
		const bool heard = other->process && slot != NULL && slot->shown.token == sent->token &&
				   slot->shown.is == QD_GROUP_IS_OFFLINE &&
				   other->groups.lease.epoch == m->groups.lease.epoch &&
				   qd_set_has(other->groups.lease.members, sent->to);
		sent->to = (other == m ? slot != NULL && slot->shown.token == sent->token : heard) ? sent->to
												   : 0;
	}
	sent->due = sent->to != 0;
	sent->views = s->cover->views;
	sent->bodies = s->c.facts.bodies;
}

/* The first decision of the next view names the target, if that can have it. */
void moves_check_target(struct sim *s, struct sim_machine *m)
{
	const struct sim_sent sent = s->c.groups.sent;
	const struct qd_node_lease *right = &m->groups.lease;
	if (!sent.due || !right->leads)
		return;
	const struct qd_group_slot *slot = qd_groups_find(&m->groups, s->c.groups.ids[sent.group]);
	if (slot != NULL && slot->plan.node == 0)
		return;
	s->c.groups.sent = (struct sim_sent){0};
	if (slot == NULL || s->cover->views > sent.views + 1 || m->down_t >= sent.t ||
	    s->c.facts.bodies != sent.bodies || slot->plan.claimer != 0 || slot->maintenance != 0 ||
	    !slot->wanted ||
	    !qd_set_has(right->members & slot->owners & ~right->paused & ~slot->plan.banned &
				~slot->plan.lost,
			sent.to))
		return;
	s->cover->moves_orphaned++;
	if (slot->plan.node != sent.to)
		sim_fail(s, "G24: group %" PRIu32 " was sent to node %" PRIu32 ", and goes to node %" PRIu32,
			 sent.group, sent.to, slot->plan.node);
}

/* ------------------------------------------------ G7 */

void moves_note_failed(struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct sim_start *start = &s->c.groups.start[group];
	if (start->machine == m->index && start->life == m->life)
		s->c.groups.reasons[group].failed_t = s->t;
}

/* It may be a correction. */
void moves_note_table(struct sim *s, struct sim_machine *m, const struct qd_table *table)
{
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		const struct qd_group_slot *slot = qd_groups_find(&m->groups, s->c.groups.ids[i]);
		const struct qd_table_group *g = qd_table_find(table, s->c.groups.ids[i]);
		if (slot != NULL && g != NULL &&
		    (slot->digest != qd_table_start_digest(table, g) ||
		     !qd_set_has(slot->owners, m->node_id) != !qd_set_has(qd_table_owners(g), m->node_id)))
			s->c.groups.reasons[i].reset = true;
	}
}

void moves_check_start(struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct sim_start *last = &s->c.groups.start[group];
	const struct sim_moves *v = &s->c.groups.reasons[group];
	if (v->failed_t <= last->t || s->t - v->failed_t >= (SIM_FAILED_MIN_S - 1) * SIM_S || v->reset ||
	    !is_plain(s, group))
		return;
	/* The decision that numbers what is in maintenance may be taken only after that has failed. */
	if (m->supervisor.list[group].maintained_t + SIM_S > last->t)
		return;
	if (last->machine == m->index && last->life == m->life)
		sim_fail(s, "G7: node %u starts group %" PRIu32 ", which it has just given up", m->node_id,
			 group);
	else if (v->failover_threshold == 0 && last->epoch == m->groups.lease.epoch && !v->moved &&
		 s->c.groups.failback[group] == 0 && s->c.groups.drained == 0)
		sim_fail(s, "G7: group %" PRIu32 " fails over, which its threshold forbids", group);
}
