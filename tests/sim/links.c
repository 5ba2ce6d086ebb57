/* SPDX-License-Identifier: Apache-2.0 */
/* The network of the groups' addresses, which is not that of the cluster: a cable is pulled, or its switch restarts. */
#include "sim/sim.h"
#include "supervisor/unreadable.h"

#include <inttypes.h>

enum {
	LACK_MAX_S = 40,
	PROBE_MAX_S = 15,   /* behind those of other groups */
	SKEW_MAX_MS = 2000, /* between the ports of a switch that restarts */
	HEARSAY_S = 30,	    /* so long a leader may go by what a node has said */
};

static bool is_address(const struct sim *s, uint32_t group, uint32_t part)
{
	return s->room.rules[group][part].suspend_by == QD_SUSPEND_AGENT;
}

static bool has_address(const struct sim *s, uint32_t group)
{
	for (uint32_t i = 0; i < s->c.groups.parts[group]; i++)
		if (is_address(s, group, i))
			return true;
	return false;
}

bool links_lack(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	return s->t < m->supervisor.link.until_t && has_address(s, group);
}

static void cut(struct sim *s, struct sim_machine *m, uint64_t span_ns, bool is_alone)
{
	struct sim_link *link = &m->supervisor.link;
	struct qd_machine *runner = m->powered ? supervisor_awake_holder(m) : NULL;
	const uint64_t until_t = s->t + span_ns < s->o.heal_ns ? s->t + span_ns : s->o.heal_ns;
	*link = (struct sim_link){.since_t = s->t, .until_t = until_t, .is_alone = is_alone};
	s->c.groups.slow_t = until_t > s->c.groups.slow_t ? until_t : s->c.groups.slow_t;
	s->c.groups.lacked_t = until_t > s->c.groups.lacked_t ? until_t : s->c.groups.lacked_t;
	for (uint32_t i = 0; i < s->c.groups.count; i++)
		m->supervisor.list[i].link_told_in = 0;
	for (uint32_t i = 0; runner != NULL && i < runner->supervisor.count; i++) {
		struct qd_instance *instance = runner->supervisor.list[i];
		if (!qd_instance_has_begun(instance) || !has_address(s, instance->group->line))
			continue;
		if (instance->surroundings.standby == QD_STANDBY_ABLE)
			m->supervisor.list[instance->group->line].link_told_in = runner->number;
		qd_instance_link_changed(instance, (struct qd_mono){host_local(s, m)});
	}
	if (runner == NULL)
		return;
	runner->turn_t = s->t;
	m->supervisor.blame.probe_at = host_local(s, m) + sim_between(s, 1, PROBE_MAX_S) * SIM_S;
	supervisor_replan(s, m);
}

/* One at a time, so that each has its own verdict. */
static void draw(struct sim *s, struct sim_machine *m, uint32_t group)
{
	if (!fault_on(s, SIM_FAULT_LINK_LACKS) || s->t < s->c.groups.lacked_t + HEARSAY_S * SIM_S ||
	    !sim_chance(s, 24))
		return;
	fault_count(s, SIM_FAULT_LINK_LACKS, m->index, group);
	const uint64_t span_ns = sim_between(s, 1, LACK_MAX_S) * SIM_S;
	const bool is_alone = sim_chance(s, 128);
	for (uint32_t i = 0; i < s->o.machines; i++)
		if (i == m->index || !is_alone)
			cut(s, &s->machines[i], span_ns + sim_below(s, SKEW_MAX_MS) * SIM_MS, is_alone);
}

bool links_refuse(struct sim *s, struct sim_machine *m, const struct sim_task *task)
{
	const bool checks = qd_resource_do_is_check(task->call.what) && task->call.online;
	if (!is_address(s, task->group, task->part) || (!checks && task->call.what != QD_DO_START))
		return false;
	if (checks)
		draw(s, m, task->group);
	const struct sim_scope *scope = &m->supervisor.list[task->group].scopes[task->part];
	return links_lack(s, m, task->group) && (!checks || processes_exist(&scope->services[task->shared]));
}

static bool uses_link(const struct sim *s, const struct qd_instance *instance)
{
	const enum qd_group_is is = qd_instance_state(instance);
	for (uint32_t i = 0; i < instance->lifecycle.count; i++)
		if (is_address(s, instance->group->line, i) &&
		    instance->lifecycle.resources[i].state == QD_RESOURCE_ONLINE)
			return true;
	return is != QD_GROUP_IS_ONLINE && is != QD_GROUP_IS_PARTIAL;
}

/* G32: a group does not leave for a link that it does not use, nor for a node that has had none within a lease. */
void links_check_report(struct sim *s, struct sim_machine *m, const struct qd_instance *instance)
{
	if (!qd_instance_has_begun(instance) || !has_address(s, instance->group->line))
		return;
	const uint32_t group = instance->group->line;
	const struct qd_runner_group *report = &instance->report;
	if (report->fitness == QD_ACCESS_LOST && report->access != QD_ACCESS_LOST &&
	    !qd_instance_has_no_memory(instance) && qd_unreadable_resource(instance) == QD_RESOURCE_ANY &&
	    !uses_link(s, instance))
		sim_fail(s, "G32: machine %u lacks a link for group %" PRIu32 ", which has no address up",
			 m->index, group);
	uint32_t *told_in = &m->supervisor.list[group].link_told_in;
	*told_in = instance->surroundings.standby != QD_STANDBY_UNKNOWN ? *told_in : 0;
	if (report->fitness != QD_ACCESS_STEADY ||
	    (instance->lifecycle.wanted && !instance->lifecycle.given_up))
		return;
	const struct sim_link *link = &m->supervisor.link;
	const uint64_t lease_ns = (uint64_t)s->o.times.begin_stop.ns;
	const bool was_long = link->until_t > link->since_t + lease_ns / 100 * 51;
	const bool is_recent = *told_in == instance->env->machine->number && was_long &&
			       m->halted_until < link->since_t && s->t < link->until_t + lease_ns / 100 * 99;
	if (is_recent || (instance->surroundings.standby == QD_STANDBY_UNKNOWN && links_lack(s, m, group)))
		sim_fail(s, "G32: machine %u offers itself for group %" PRIu32 ", and has had no link",
			 m->index, group);
}

/* Its link has been away for a lease, and not with its switch, or that of another machine has come back first. One
 * that stood still, died or was started meanwhile may have told something else. */
bool links_were_lost(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct sim_link *link = &m->supervisor.link;
	const uint64_t lease_ns = (uint64_t)s->o.times.begin_stop.ns / 100 * 99;
	if (link->since_t == 0 || !has_address(s, group) || s->t > link->until_t + HEARSAY_S * SIM_S ||
	    s->t < link->since_t + lease_ns)
		return false;
	bool is_unequal = link->is_alone;
	for (uint32_t i = 0; i < s->o.machines; i++) {
		const struct sim_supervisor *other = &s->machines[i].supervisor;
		const bool is_dead_member = !s->machines[i].powered &&
					    qd_set_has(m->groups.lease.members, s->machines[i].node_id);
		is_unequal = is_unequal || is_dead_member || other->link.since_t != link->since_t ||
			     other->restarted_t + HEARSAY_S * SIM_S > link->since_t ||
			     other->leaseless_t + HEARSAY_S * SIM_S > link->since_t ||
			     s->machines[i].halted_until + SIM_S > link->since_t ||
			     s->machines[i].process_halted_until + SIM_S > link->since_t ||
			     (other->link.until_t < link->until_t && other->link.until_t <= s->t &&
			      link->until_t >= link->since_t + lease_ns);
	}
	return is_unequal;
}
