/* SPDX-License-Identifier: Apache-2.0 */
/* Once: did two copies of a group work at one time, or an older token after a newer? G1 to G4, G15 and G27 of
 * docs/internals/testing.md. */
#include "sim/sim.h"

#include <inttypes.h>

/* What is behind a fenced disk harms nobody by being there. It counts while it is meant to serve, and
 * the disk also while its start takes it. */
bool once_acts(const struct sim *s, const struct sim_machine *m, uint32_t group, uint32_t part)
{
	const struct sim_copy *copy = &m->supervisor.list[group];
	const struct sim_scope *scope = &copy->scopes[part];
	const enum qd_suspend_by by = s->room.rules[group][part].suspend_by;
	const bool is_held = scope->is_frozen || scope->thawed_t != 0; /* G28 asks for that one */
	for (int shared = 0; shared < 2; shared++) {
		const enum sim_service_state state = scope->services[shared].state;
		if (!processes_exist(&scope->services[shared]))
			continue;
		if (by == QD_SUSPEND_FENCE ? (part == 0 && scope->start_count > 0) || copy->is_meant
		    : by == QD_SUSPEND_FREEZE
			    ? state != SIM_SERVICE_DYING && (!is_held || scope->services[shared].is_exposed)
			    : state != SIM_SERVICE_DYING || scope->is_stuck)
			return true;
	}
	return false;
}

static bool acts(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	for (uint32_t i = 0; m->powered && i < s->c.groups.parts[group]; i++)
		if (once_acts(s, m, group, i))
			return true;
	return false;
}

bool once_is_late(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct sim_copy *copy = &m->supervisor.list[group];
	const uint64_t now = host_local(s, m);
	const bool is_overdue = copy->is_overdue || (copy->is_armed && now >= m->supervisor.overdue_at) ||
				(copy->stuck_by != 0 && now >= copy->stuck_by);
	return is_overdue && !suspension_has_watchdog(s, m);
}

bool supervisor_run(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	return acts(s, m, group) && !once_is_late(s, m, group);
}

/* ------------------------------------------------ G1, G2 and G15 */

/* Beside an earlier start runs only what is behind the disk that has fenced that one. */
static bool has_fenced(const struct sim *s, const struct sim_machine *m, const struct sim_machine *old,
		       uint32_t group)
{
	const struct sim_copy *copy = &m->supervisor.list[group];
	for (uint32_t i = 0; i < s->c.groups.parts[group]; i++)
		if (s->room.rules[group][i].behind == 0 && (processes_exist(&copy->scopes[i].services[0]) ||
							    processes_exist(&copy->scopes[i].services[1])))
			return false;
	return copy->fence > old->supervisor.list[group].fence;
}

/* Its own clock has stood, or that of the leader that gave it. */
static bool lease_may_be_wrong(const struct sim *s, const struct sim_machine *m)
{
	const uint64_t epoch = m->supervisor.epoch;
	return check_clock_lied(s, m) ||
	       (epoch != 0 && s->machines[qd_epoch_node(epoch) - 1].lied_until > s->t);
}

static enum sim_excuse lease_excuse(const struct sim *s, const struct sim_machine *a,
				    const struct sim_machine *b)
{
	const bool outlasts = a->supervisor.outlasts_until_t > s->t || b->supervisor.outlasts_until_t > s->t;
	return outlasts ? SIM_EXCUSE_TIMES_SHORTENED : SIM_EXCUSE_CLOCK_STOOD;
}

static void check_pair(struct sim *s, const struct sim_machine *m, const struct sim_machine *other,
		       uint32_t group)
{
	const struct sim_machine *late = once_is_late(s, other, group) ? other : m;
	if (!acts(s, other, group) || has_fenced(s, m, other, group) || has_fenced(s, other, m, group))
		return;
	if (once_is_late(s, late, group))
		s->cover->excuses[late->supervisor.reset_t != 0 ? SIM_EXCUSE_RUNNER_GONE
								: SIM_EXCUSE_LATE_STOP]++;
	else if (challenge_is_past(s, other, group) || challenge_is_past(s, m, group))
		s->cover->excuses[SIM_EXCUSE_AT_CHALLENGE]++;
	else if (lease_may_be_wrong(s, other) || lease_may_be_wrong(s, m))
		s->cover->excuses[lease_excuse(s, m, other)]++;
	else
		sim_fail(s,
			 "G1: group %" PRIu32 " runs on machines %u (token %" PRIu64
			 ") and %u (token %" PRIu64 ")",
			 group, other->index, other->supervisor.list[group].token, m->index,
			 m->supervisor.list[group].token);
}

static void check_alone(struct sim *s, const struct sim_machine *m, uint32_t group)
{
	definitions_check(s, m, group);
	for (uint32_t i = 0; i < s->o.machines; i++)
		if (i != m->index)
			check_pair(s, m, &s->machines[i], group);
}

/* What is behind a disk is refused by that, or is fenced. */
static void check_token(struct sim *s, const struct sim_machine *m, uint32_t group, uint32_t part,
			uint64_t token, const char *verb)
{
	struct sim_worked *last = &s->c.groups.worked[group];
	if (s->room.rules[group][part].suspend_by == QD_SUSPEND_FENCE)
		return;
	if (token >= last->token)
		*last = (struct sim_worked){.token = token, .machine = m->index};
	else if (lease_may_be_wrong(s, m) || lease_may_be_wrong(s, &s->machines[last->machine]))
		s->cover->excuses[lease_excuse(s, m, &s->machines[last->machine])]++;
	else if (once_is_late(s, m, group))
		s->cover->excuses[SIM_EXCUSE_LATE_STOP]++;
	else if (challenge_is_past(s, m, group))
		s->cover->excuses[SIM_EXCUSE_AT_CHALLENGE]++;
	else
		sim_fail(s,
			 "G15: machine %u %s group %" PRIu32 " of token %" PRIu64
			 " after machine %u with %" PRIu64,
			 m->index, verb, group, token, last->machine, last->token);
}

void once_check_start(struct sim *s, const struct sim_machine *m, uint32_t group, uint32_t part,
		      uint64_t token)
{
	struct sim_copy *copy = &m->supervisor.list[group];
	/* What is behind a disk may have been forked for the recovery that came before this start. */
	if (token > copy->token || s->room.rules[group][part].behind == 0)
		copy->token = token;
	copy->fence = part == 0 ? token : copy->fence;
	if (token >= s->c.groups.part_worked[group][part].token)
		s->c.groups.part_worked[group][part] =
			(struct sim_worked){.token = token, .machine = m->index};
	check_alone(s, m, group);
	check_token(s, m, group, part, copy->token, "starts");
	if (!once_is_late(s, m, group)) /* else it was forked before its machine stood still */
		constraints_check(s, m, group);
}

bool once_is_superseded(const struct sim *s, const struct sim_machine *m, uint32_t group, uint32_t part)
{
	const struct sim_worked *last = &s->c.groups.part_worked[group][part];
	return last->token != 0 && last->machine != m->index;
}

/* A new token does not cover processes that have missed the work of another copy. */
void once_check_wakes(struct sim *s, const struct sim_machine *m, uint32_t group, uint32_t part)
{
	const struct sim_copy *copy = &m->supervisor.list[group];
	const struct sim_service *services = copy->scopes[part].services;
	if (!once_acts(s, m, group, part))
		return;
	const bool is_outdated = s->room.rules[group][part].suspend_by == QD_SUSPEND_FREEZE &&
				 once_is_superseded(s, m, group, part);
	check_token(s, m, group, part,
		    is_outdated ? services[processes_exist(&services[1])].token : copy->token, "resumes");
	check_alone(s, m, group);
}

/* It has no token. */
void once_check_manual_start(struct sim *s, const struct sim_machine *m, uint32_t group, uint32_t part)
{
	s->c.groups.part_worked[group][part].machine = m->index;
	if (once_acts(s, m, group, part))
		check_alone(s, m, group);
}

/* ------------------------------------------------ G27 */

void once_check_report(struct sim *s, const struct sim_machine *m, const struct qd_instance *instance)
{
	if (!qd_instance_has_begun(instance) || (!instance->report.harmless && !instance->report.abandoned))
		return;
	if (qd_instance_in_maintenance(instance) && !qd_instance_is_down(instance))
		return; /* no other node gets it, and nothing is probed until the maintenance ends */
	const uint32_t group = instance->group->line;
	for (uint32_t i = 0; i < s->c.groups.parts[group]; i++)
		if (once_acts(s, m, group, i))
			sim_fail(s,
				 "G27: machine %u calls group %" PRIu32 " harmless while resource %" PRIu32
				 " acts",
				 m->index, group, i);
}

/* A start that is under way when a maintenance begins goes on. */
void once_check_armed(struct sim *s, const struct sim_machine *m, uint32_t group, uint32_t part)
{
	const struct qd_instance *instance = supervisor_instance(s, m, group);
	if (!instance->armed && !(instance->is_unclaimed && m->supervisor.list[group].scopes[part].was_armed))
		sim_fail(s, "G27: machine %u starts group %" PRIu32 " outside of its lease", m->index, group);
}

/* ------------------------------------------------ G3 and G4 */

static struct sim_start start_of(const struct sim *s, const struct sim_machine *m)
{
	return (struct sim_start){s->t, m->node.cluster.config.incarnation, m->groups.lease.epoch, m->index,
				  m->life};
}

static void check_new_start(struct sim *s, const struct sim_machine *m, uint32_t group, uint64_t token)
{
	struct sim_groups *c = &s->c.groups;
	const struct sim_start *last = &c->start[group];
	const struct sim_start start = start_of(s, m);
	/* To the others a restart in place: the node is back with an old store under the very incarnation that it had; or the
	 * group came out of maintenance between two leases. */
	const bool in_place = token == c->token[group] && start.machine == last->machine &&
			      start.incarnation == last->incarnation &&
			      (start.life != last->life || c->reasons[group].maintained);
	if (!in_place)
		moves_check_start(s, m, group);
	c->start[group] = start;
	if (token <= c->token[group] && !in_place && !check_clock_lied(s, m))
		sim_fail(s, "G3: node %u starts group %" PRIu32 " with token %" PRIu64 " after %" PRIu64,
			 m->node_id, group, token, c->token[group]);
	if (!qd_set_has(c->owners[group], m->node_id))
		sim_fail(s, "G4: node %u starts group %" PRIu32 ", which it does not own", m->node_id, group);
	wanted_check_start(s, m, group);
	c->starts++;
	s->cover->groups_started++;
}

/* The last order with this token was a start, and the runner has not said that it has ended since. */
static bool goes_on(const struct sim *s, struct sim_machine *m, uint32_t group, uint64_t token)
{
	const struct sim_copy *copy = &m->supervisor.list[group];
	const struct qd_instance *instance = supervisor_instance(s, m, group);
	if (token == copy->ordered_token && copy->life == m->life &&
	    (instance == NULL || instance->turn < copy->ordered_turn))
		return true;
	/* Where a clock stood, perhaps beside a later start. */
	return instance != NULL && instance->lifecycle.wanted &&
	       (token == s->c.groups.token[group] || (s->c.groups.clock_stood && token == instance->token));
}

void once_check_order(struct sim *s, struct sim_machine *m, uint32_t group,
		      const struct qd_group_order *start)
{
	struct sim_copy *copy = &m->supervisor.list[group];
	const struct qd_instance *instance = supervisor_instance(s, m, group);
	uint64_t *highest = &s->c.groups.token[group];
	if (!goes_on(s, m, group, start->token))
		check_new_start(s, m, group, start->token);
	/* While it recovers, who is outside may still start it, all but its disk. */
	if (start->kind == QD_GROUP_ORDER_START && start->token > *highest)
		*highest = start->token;
	if (instance != NULL && instance->is_unclaimed) /* what an operator has started is this start's */
		copy->token = start->token;
	copy->ordered_token = start->token;
	copy->ordered_turn = start->turn;
}

/* After a break it may have a new token, which the leader has decided as that of a start. */
void once_note_resumption(struct sim *s, struct sim_machine *m, uint32_t group, uint64_t token)
{
	struct sim_copy *copy = &m->supervisor.list[group];
	uint64_t *highest = &s->c.groups.token[group];
	if (copy->breaks == m->groups.lease.breaks)
		return;
	if (token < *highest && !check_clock_lied(s, m))
		sim_fail(s, "G3: node %u resumes group %" PRIu32 " with token %" PRIu64 " after %" PRIu64,
			 m->node_id, group, token, *highest);
	if (token <= copy->ordered_token)
		return;
	*highest = token > *highest ? token : *highest;
	copy->token = copy->ordered_token = token;
	s->c.groups.start[group] = start_of(s, m);
}
