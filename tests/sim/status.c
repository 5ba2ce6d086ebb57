/* SPDX-License-Identifier: Apache-2.0 */
/* True: did a node with a quorum show the opposite of what a service does, for longer than a check interval and T? G25
 * of docs/internals/testing.md. */
#include "sim/sim.h"

#include <inttypes.h>

enum { LOOK_S = 4 };

bool status_serves(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	for (uint32_t i = 0; i < s->c.groups.parts[group]; i++) {
		const struct sim_scope *scope = &m->supervisor.list[group].scopes[i];
		if (scope->is_frozen || (scope->checks_hang && !s->healed) ||
		    (scope->stray.since_t == 0 && /* a maintenance may have adopted one */
		     scope->services[0].state != SIM_SERVICE_WORKS &&
		     scope->services[1].state != SIM_SERVICE_WORKS))
			return false;
	}
	return m->powered;
}

/* The machine that the node's word is untrue of; NULL: none. */
static const struct sim_machine *belied_by(const struct sim *s, struct sim_machine *m, uint32_t group)
{
	const struct qd_group_slot *slot = qd_groups_find(&m->groups, s->c.groups.ids[group]);
	if (slot == NULL || !slot->known || slot->maintenance != 0)
		return NULL;
	const enum qd_group_why why = qd_groups_shown_why(&m->groups, slot);
	if (why == QD_WHY_UNREPORTED || why == QD_WHY_OUTSIDE || why == QD_WHY_MAINTENANCE)
		return NULL;
	if (slot->shown.node != 0 && slot->shown.is == QD_GROUP_IS_ONLINE) {
		const struct sim_machine *owner = &s->machines[slot->shown.node - 1];
		return status_serves(s, owner, group) ? NULL : owner;
	}
	for (uint32_t i = 0; i < s->o.machines && slot->shown.is == QD_GROUP_IS_OFFLINE; i++)
		if (qd_set_has(m->groups.lease.members, s->machines[i].node_id) &&
		    s->machines[i].supervisor.list[group].is_whole &&
		    status_serves(s, &s->machines[i], group))
			return &s->machines[i];
	return NULL;
}

/* A service that hangs is found only by a thorough check, and a dead node by the slowest heartbeat. An interval varies by a tenth. */
static uint64_t limit_ns(const struct sim *s, const struct sim_machine *owner, uint32_t group)
{
	struct qd_span interval = s->room.rules[group][0].looks_alive_interval;
	for (uint32_t i = 0; i < s->c.groups.parts[group]; i++)
		if (owner->supervisor.list[group].scopes[i].checks_hang)
			interval = s->room.rules[group][i].is_alive_interval;
	const uint64_t check_ns = (uint64_t)interval.ns / 10 * 11, detection_ns = cluster_detection_ns(&s->o);
	return (check_ns > detection_ns ? check_ns : detection_ns) + (uint64_t)s->o.times_later.takeover.ns +
	       LOOK_S * SIM_S;
}

/* Since then: no other view could be stored. */
static bool has_bad_store(const struct sim *s, uint64_t since_t)
{
	for (uint32_t i = 0; i < s->o.machines; i++)
		if (s->machines[i].process && s->c.stores[i].stuck_until > since_t)
			return true;
	return false;
}

/* A probe in maintenance has found a process that cannot be killed, or the start of a dead runner before its exec. */
static bool hangs_unchecked(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	for (uint32_t i = 0; i < s->c.groups.parts[group]; i++)
		if (m->supervisor.list[group].scopes[i].is_stuck && !agents_has_tests(s, group, i))
			return true;
	for (uint32_t i = 0; i < m->supervisor.task_count && m->supervisor.holder != NULL; i++) {
		const struct sim_task *task = &m->supervisor.tasks[i];
		if (task->group == group && task->state == SIM_TASK_BEFORE_EXEC &&
		    task->parent != m->supervisor.holder->number &&
		    m->supervisor.list[group].maintained_t != 0)
			return true;
	}
	return false;
}

static void check_group(struct sim *s, struct sim_machine *m, uint32_t group)
{
	uint64_t *since_t = &m->supervisor.list[group].untrue_t;
	const struct sim_machine *owner = belied_by(s, m, group);
	*since_t = owner == NULL ? 0 : *since_t != 0 ? *since_t : s->t;
	if (owner != NULL && s->c.groups.reasons[group].changed_t > *since_t) /* true between two looks */
		*since_t = s->c.groups.reasons[group].changed_t;
	if (owner != NULL && !owner->powered &&
	    owner->down_t > *since_t) /* another fact, with its own limit */
		*since_t = owner->down_t;
	if (owner == NULL || s->t - *since_t <= limit_ns(s, owner, group))
		return;
	if (owner->supervisor.reset_t != 0)
		s->cover->excuses[SIM_EXCUSE_UNSUPERVISED]++;
	else if (m->groups.lease.leader != 0 && s->machines[m->groups.lease.leader - 1].groups.lease.leaves)
		s->cover->excuses[SIM_EXCUSE_LEADER_LEAVES]++;
	else if (has_bad_store(s, *since_t))
		s->cover->excuses[SIM_EXCUSE_STORE_HANGS]++;
	else if (hangs_unchecked(s, owner, group))
		s->cover->excuses[SIM_EXCUSE_HANGS_UNSEEN]++;
	else if (blame_hinders_checks(s, owner, group, *since_t))
		s->cover->excuses[SIM_EXCUSE_UNCHECKED]++;
	else
		sim_fail(s,
			 "G25: for %" PRIu64 " s node %u has shown the opposite of what group %" PRIu32
			 " does on machine %u: %s",
			 (s->t - *since_t) / SIM_S, m->node_id, group, owner->index,
			 qd_group_is_name((enum qd_group_is)qd_groups_find(&m->groups, s->c.groups.ids[group])
						  ->shown.is));
	*since_t = 0;
}

/* In maintenance its runner shows a resource as online of which nothing is left. */
static bool misses_end(const struct sim *s, const struct sim_machine *m, uint32_t group, uint32_t part)
{
	const struct qd_instance *instance = supervisor_instance(s, m, group);
	const struct sim_scope *scope = &m->supervisor.list[group].scopes[part];
	return instance != NULL && supervisor_awake_holder(m) == m->supervisor.own &&
	       instance->lifecycle.maintenance == QD_MAINTENANCE_ON && instance->lifecycle.wanted &&
	       !instance->lifecycle.given_up && instance->report.states[part] == QD_RESOURCE_ONLINE &&
	       scope->services[0].state == SIM_SERVICE_NONE && scope->services[1].state == SIM_SERVICE_NONE &&
	       scope->stray.since_t == 0 && scope->call_count == 0;
}

static void check_maintenance(struct sim *s, struct sim_machine *m, uint32_t group)
{
	for (uint32_t i = 0; i < s->c.groups.parts[group]; i++) {
		uint64_t *since_t = &m->supervisor.list[group].scopes[i].untrue_t;
		*since_t = !misses_end(s, m, group, i) ? 0 : *since_t != 0 ? *since_t : s->t;
		if (*since_t == 0 || s->t - *since_t <= limit_ns(s, m, group))
			continue;
		if (blame_hinders_checks(s, m, group, *since_t))
			s->cover->excuses[SIM_EXCUSE_UNCHECKED]++;
		else
			sim_fail(s,
				 "G25: machine %u shows group %" PRIu32
				 " as online, which has ended in maintenance",
				 m->index, group);
		*since_t = 0;
	}
}

void status_check(struct sim *s)
{
	sim_push(s, s->t + LOOK_S * SIM_S, SIM_EV_LOOK, 0, SIM_LOOK_STATUS, 0);
	for (uint32_t i = 0; i < s->o.machines; i++) {
		struct sim_machine *m = &s->machines[i];
		uint64_t until = 0;
		const bool answers = m->process && host_runs(s, m, &until) && m->groups.lease.held;
		for (uint32_t group = 0; group < s->c.groups.count; group++) {
			if (m->powered)
				check_maintenance(s, m, group);
			if (answers)
				check_group(s, m, group);
			else
				m->supervisor.list[group].untrue_t = 0;
		}
	}
}
