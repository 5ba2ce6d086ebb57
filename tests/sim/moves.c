/* SPDX-License-Identifier: Apache-2.0 */
/* Why groups move: an operator who moves and resets them; and that nothing else stops what runs (G6), or starts what keeps
 * failing (G7). */
#include "sim/sim.h"

#include <inttypes.h>

void moves_order(struct sim *s, struct qd_event *ev)
{
	const uint32_t group = (uint32_t)sim_below(s, s->c.groups.count);
	struct sim_moves *v = &s->c.groups.reasons[group];
	ev->kind = QD_EVENT_GROUP_ORDER;
	ev->u.group_order.group = s->c.groups.ids[group];
	ev->u.group_order.reset = sim_chance(s, 64);
	ev->u.group_order.to = (uint32_t)sim_below(s, s->o.nodes + 1);
	v->reset = v->reset || ev->u.group_order.reset;
	v->moved = v->moved || !ev->u.group_order.reset;
}

/* It was never removed, and depends on no other one. */
static bool is_plain(const struct sim *s, uint32_t group)
{
	const struct sim_relations *r = &s->c.groups.relations;
	const bool related =
		group < SIM_RELATED_MAX && (r->apart[group] != 0 || r->after[group] != 0 ||
					    (r->together >> group & 1) != 0 || relations_ties(s, group).used);
	return !related && !s->c.groups.reasons[group].removed && !s->c.groups.clock_stood;
}

void moves_check_stop(struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct sim_groups *c = &s->c.groups;
	const struct sim_moves *v = &c->reasons[group];
	const struct qd_right *right = &m->groups.right;
	if (qd_ladder_is(&m->works.list[group].ladder) != QD_GROUP_IS_ONLINE || !is_plain(s, group) ||
	    !right->held || right->leaves || right->out)
		return;
	/* Its lease had ended, and the others went on without this node; a runner that was away hears of it only now. */
	if (m->works.list[group].ladder.suspended && m->works.list[group].breaks != right->breaks)
		return;
	if (!v->moved && c->failback[group] == 0 && !qd_set_has(c->drained, m->node_id) &&
	    !data_paths_were_lost(s, m, group))
		sim_fail(s, "G6: node %u stops group %" PRIu32 " without a reason", m->node_id, group);
}

void moves_note_failed(struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct sim_start *start = &s->c.groups.start[group];
	if (start->machine == m->index && start->life == m->life)
		s->c.groups.reasons[group].failed_t = s->t;
}

void moves_check_start(struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct sim_start *last = &s->c.groups.start[group];
	const struct sim_moves *v = &s->c.groups.reasons[group];
	if (v->failed_t <= last->t || s->t - v->failed_t >= (SIM_FAILED_MIN_S - 1) * SIM_S || v->reset ||
	    !is_plain(s, group))
		return;
	/* The decision that numbers what is in maintenance may be taken only after that has failed. */
	if (m->works.list[group].kept_t > last->t)
		return;
	if (last->machine == m->index && last->life == m->life)
		sim_fail(s, "G7: node %u starts group %" PRIu32 ", which it has just given up", m->node_id,
			 group);
	else if (v->failover_threshold == 0 && last->epoch == m->groups.right.epoch && !v->moved &&
		 s->c.groups.failback[group] == 0 && s->c.groups.drained == 0)
		sim_fail(s, "G7: group %" PRIu32 " fails over, which its threshold forbids", group);
}
