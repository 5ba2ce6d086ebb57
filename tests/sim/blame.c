/* SPDX-License-Identifier: Apache-2.0 */
/* Failures that are not a service's own: machines that stall or cannot fork, and causes that all machines share. Besides checks
 * that really hang. And that nobody is blamed for them (G18), and that a failure has its reaction (G7). */
#include "sim/sim.h"

#include "group/ocf_status.h"

#include <inttypes.h>

enum { STALL_PAUSE_S = 10, PROBE_S = 5, NO_FORKS_MAX_MS = 3000, CANNOT_FORK = 2 };

static bool preempts(struct sim *s, const struct sim_machine *m, enum sim_fault f, uint32_t group)
{
	if (!fault_on(s, f) || !sim_chance(s, f == SIM_FAULT_CAUSE_OUTSIDE ? 8 : 1))
		return false;
	fault_count(s, f, m->index, group);
	return true;
}

/* ------------------------------------------------ programs that are missing, for one group or on one machine */

uint64_t blame_outage_until_t(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const uint64_t shared_t = s->c.groups.outage_until_t[group],
		       own_t = m->supervisor.blame.outage_until_t;
	return shared_t > own_t ? shared_t : own_t;
}

bool blame_has_outage(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	return !s->healed && s->t < blame_outage_until_t(s, m, group);
}

void blame_draw_outage(struct sim *s, struct sim_machine *m, uint32_t group)
{
	if (!preempts(s, m, SIM_FAULT_CAUSE_OUTSIDE, group))
		return;
	if (sim_chance(s, 96))
		m->supervisor.blame.outage_until_t = s->t + sim_between(s, 2, 90) * SIM_S;
	else
		s->c.groups.outage_until_t[group] = s->t + sim_between(s, 2, 40) * SIM_S;
}

static bool awaits_unban(const struct sim *s, const struct qd_instance *instance)
{
	return instance->report.is == QD_GROUP_IS_FAILED &&
	       (instance->lifecycle.blame.objections > 0 ||
		blame_has_outage(s, instance->env->machine->host, instance->group->line));
}

static bool refuses(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	return blame_has_outage(s, m, group) || links_lack(s, m, group);
}

/* The others would find nothing new. */
static bool awaits_probe(const struct sim *s, const struct sim_machine *m, const struct qd_instance *instance)
{
	if (!qd_instance_has_begun(instance) || !qd_instance_is_down(instance) ||
	    instance->order.kind != QD_GROUP_ORDER_NONE)
		return false;
	const enum qd_standby_answer known = instance->surroundings.standby;
	const bool counts = sim_faults_has(&s->o.faults, SIM_FAULT_LINK_LACKS) || s->o.c.sick_disk ||
			    s->c.groups.lacked_t != 0 || instance->disks.access != QD_ACCESS_UNKNOWN;
	const bool is_outdated =
		counts && instance->age == QD_INSTANCE_CURRENT &&
		known != (refuses(s, m, instance->group->line) ? QD_STANDBY_UNABLE : QD_STANDBY_ABLE);
	return is_outdated || known == QD_STANDBY_UNABLE || awaits_unban(s, instance) ||
	       strays_exist(s, m, instance->group->line);
}

/* The standby probe. */
void blame_tick(struct sim *s, struct sim_machine *m)
{
	struct qd_machine *runner = supervisor_awake_holder(m);
	const struct qd_mono now = {host_local(s, m)};
	if (runner == NULL || now.ns < m->supervisor.blame.probe_at)
		return;
	m->supervisor.blame.probe_at = now.ns + PROBE_S * SIM_S;
	for (uint32_t i = 0; i < runner->supervisor.count; i++) {
		struct qd_instance *instance = runner->supervisor.list[i];
		if (!awaits_probe(s, m, instance))
			continue;
		qd_instance_probed(instance, refuses(s, m, instance->group->line) ? QD_PROBE_REFUSES : 0,
				   now);
		if (strays_exist(s, m, instance->group->line))
			strays_probe(s, m, instance, now);
		runner->turn_t = s->t;
	}
}

uint64_t blame_deadline(const struct sim *s, const struct sim_machine *m)
{
	const struct qd_machine *runner = supervisor_awake_holder(m);
	for (uint32_t i = 0; runner != NULL && i < runner->supervisor.count; i++)
		if (awaits_probe(s, m, runner->supervisor.list[i]))
			return m->supervisor.blame.probe_at;
	return SIM_NEVER;
}

/* ------------------------------------------------ machines that stall or cannot fork */

static bool lacks_processes(const struct sim *s, const struct sim_machine *m)
{
	return host_local(s, m) < m->supervisor.blame.no_forks_until;
}

bool qd_machine_can_fork(struct qd_machine *machine)
{
	return !lacks_processes(machine->sim, machine->host);
}

/* Else its shell is forked, and can fork no further. */
bool blame_refuses_fork(struct sim *s, struct sim_machine *m, uint32_t group, const struct qd_call *call)
{
	struct sim_blame *blame = &m->supervisor.blame;
	if (call->online && qd_resource_do_is_check(call->what) &&
	    preempts(s, m, SIM_FAULT_FORK_FAILS, group))
		blame->no_forks_until = host_local(s, m) + sim_between(s, 100, NO_FORKS_MAX_MS) * SIM_MS;
	if (!lacks_processes(s, m))
		return false;
	blame->changes++;
	blame->hindered_t = s->t;
	if (qd_resource_do_is_check(call->what) && sim_chance(s, 128))
		return false;
	if (call->what == QD_DO_SUSPEND)
		suspension_has_failed(m, group);
	return true;
}

static bool executes_checks(const struct qd_instance *instance, uint32_t i)
{
	const struct qd_table_resource *resource = qd_instance_resource(instance, i);
	return resource->kind != QD_AGENT_PROCESS || resource->tests != 0;
}

/* Another resource can be checked there. */
static bool has_company(const struct sim *s, const struct sim_machine *m, uint32_t group, uint32_t part)
{
	const struct qd_supervisor *supervisor = &m->supervisor.holder->supervisor;
	for (uint32_t i = 0; i < supervisor->count; i++) {
		const struct qd_instance *instance = supervisor->list[i];
		const struct qd_lifecycle *lifecycle = &instance->lifecycle;
		if (!qd_instance_has_begun(instance) || qd_instance_in_maintenance(instance) ||
		    lifecycle->suspended || data_paths_are_silent(s, m, instance->group->line) ||
		    blame_has_outage(s, m, instance->group->line))
			continue;
		for (uint32_t k = 0; k < lifecycle->count; k++)
			if ((instance->group->line != group || k != part) && executes_checks(instance, k) &&
			    lifecycle->resources[k].state == QD_RESOURCE_ONLINE &&
			    lifecycle->resources[k].repeats == 0)
				return true;
	}
	return false;
}

/* Now and then all services of the machine do, at once. */
static void hang(struct sim *s, struct sim_machine *m, const struct sim_task *check)
{
	const bool all = sim_chance(s, 64);
	m->supervisor.list[check->group].scopes[check->part].checks_hang = true;
	for (uint32_t i = 0; all && i < s->c.groups.count; i++)
		for (uint32_t k = 0; k < s->c.groups.parts[i]; k++) {
			struct sim_scope *scope = &m->supervisor.list[i].scopes[k];
			if (scope->services[0].state == SIM_SERVICE_WORKS &&
			    (agents_kind(s, i, k) != QD_AGENT_PROCESS || agents_has_tests(s, i, k)))
				scope->checks_hang = true;
		}
}

static void hinder_check(struct sim *s, struct sim_machine *m, struct sim_task *task)
{
	struct sim_blame *blame = &m->supervisor.blame;
	struct sim_scope *scope = &m->supervisor.list[task->group].scopes[task->part];
	const struct qd_instance *instance = supervisor_instance(s, m, task->group);
	const uint64_t now = host_local(s, m);
	if (now > blame->stalled_until + STALL_PAUSE_S * SIM_S &&
	    preempts(s, m, SIM_FAULT_CHECKS_STALL, task->group))
		blame->stalled_until = now + sim_between(s, 500, 4000) * SIM_MS;
	if (preempts(s, m, SIM_FAULT_CHECK_HANGS, task->group))
		hang(s, m, task);
	if (scope->checks_hang && !s->healed) {
		task->at = SIM_NEVER;
		if (task->part % 2 == 0) /* on a disk that no prober reads */
			task->sleeps_until =
				now + (s->o.heal_ns - s->t < 40 * SIM_S ? s->o.heal_ns - s->t : 40 * SIM_S);
	} else if (now < blame->stalled_until) {
		task->at += blame->stalled_until - now;
		blame->hindered_t = s->t;
	}
	const bool goes_on = scope->was_stalled && qd_step_is_test(task->call.step); /* within one timeout */
	scope->was_stalled = !scope->checks_hang && (now < blame->stalled_until || goes_on);
	scope->is_innocent = scope->was_stalled && task->sleeps_until == 0 &&
			     m->supervisor.memory.until_t + SIM_S < s->t && instance != NULL &&
			     instance->lifecycle.resources[task->part].repeats < QD_STALL_REPEATS &&
			     has_company(s, m, task->group, task->part);
	scope->changes = blame->changes;
}

/* A check in maintenance stalls with its machine, like any other. */
static void hinder_observation(const struct sim *s, struct sim_machine *m, struct sim_task *task)
{
	struct sim_blame *blame = &m->supervisor.blame;
	const uint64_t now = host_local(s, m);
	if (now >= blame->stalled_until ||
	    m->supervisor.list[task->group].scopes[task->part].state != QD_RESOURCE_ONLINE)
		return;
	task->at += blame->stalled_until - now;
	blame->hindered_t = s->t;
}

void blame_execute(struct sim *s, struct sim_machine *m, struct sim_task *task)
{
	if (!qd_resource_do_is_check(task->call.what) || task->sleeps_until != 0)
		m->supervisor.blame.changes++;
	if (!qd_resource_do_is_check(task->call.what))
		return;
	if (lacks_processes(s, m) && m->supervisor.blame.no_forks_until > task->at + 20 * SIM_MS)
		task->exit.status = CANNOT_FORK;
	else if (task->call.online)
		hinder_check(s, m, task);
	else
		hinder_observation(s, m, task);
}

bool blame_hinders_checks(const struct sim *s, const struct sim_machine *m, uint32_t group, uint64_t since_t)
{
	return m->supervisor.blame.hindered_t >= since_t || m->halted_until >= since_t ||
	       (m->supervisor.memory.until_t >= since_t && !m->supervisor.memory.is_of_cgroup) ||
	       data_paths_were_lost(s, m, group);
}

/* ------------------------------------------------ G7 and G18 */

static void check_failure(struct sim *s, struct sim_machine *m, const struct qd_instance *instance,
			  uint32_t part)
{
	const uint32_t group = instance->group->line;
	const struct qd_operation *op = &instance->operations[part];
	struct sim_copy *copy = &m->supervisor.list[group];
	const struct sim_scope *scope = &copy->scopes[part];
	const bool stood = m->halted_until + STALL_PAUSE_S * SIM_S >= s->t && m->halted_until != 0;
	suspension_note_crash(s, m, group);
	memory_check_failure(s, instance, part);
	if (op->what == QD_DO_START && qd_operation_fault(op).status == SIM_FATAL_STATUS &&
	    s->room.rules[group][part].on_failure.statuses[0] != 0 && !instance->lifecycle.given_up)
		sim_fail(s, "G7: machine %u keeps group %" PRIu32 " after a status whose rule is move",
			 m->index, group);
	if (op->outcome == QD_OPERATION_NOT_EXECUTED && op->what == QD_DO_START &&
	    !instance->lifecycle.given_up &&
	    instance->lifecycle.rules[part].restart_action == QD_RESTART_AND_MOVE &&
	    instance->lifecycle.rules[part].on_failure.statuses[0] == 0)
		sim_fail(s, "G7: machine %u tries group %" PRIu32 " again, which is not installed", m->index,
			 group);
	if (op->what == QD_DO_START && op->outcome == QD_OPERATION_KILLED && !scope->was_started &&
	    !instance->lifecycle.given_up && qd_set_count(qd_table_owners(instance->group)) > 1 &&
	    instance->group->failover_threshold != 0 &&
	    instance->lifecycle.rules[part].restart_action == QD_RESTART_AND_MOVE &&
	    instance->lifecycle.rules[part].on_failure.statuses[0] == 0)
		sim_fail(s, "G7: machine %u tries group %" PRIu32 " again, whose first start has timed out",
			 m->index, group);
	if (qd_operation_fault(op).status == QD_OCF_LACKS && instance->lifecycle.resources[part].broken &&
	    s->room.rules[group][part].on_failure.statuses[0] == 0)
		sim_fail(s, "G18: machine %u has no link, and blames group %" PRIu32, m->index, group);
	if (op->outcome != QD_OPERATION_KILLED || (!scope->was_stalled && !stood))
		return;
	copy->blamed_t = s->t;
	/* Unless the others have come, gone or been left alone meanwhile, or the runner itself has stood. */
	if (op->what == QD_DO_CHECK && scope->is_innocent && scope->changes == m->supervisor.blame.changes &&
	    has_company(s, m, group, part) && !stood)
		sim_fail(s, "G18: machine %u stalls, and blames group %" PRIu32, m->index, group);
}

/* G7: a group is not left without an owner while this node has attempts for it. */
void blame_note_step(struct sim *s, const struct sim_machine *m)
{
	for (uint32_t i = 0; i < m->groups.count; i++) {
		const struct qd_group_slot *slot = &m->groups.slots[i];
		if (slot->yields && slot->banned_until.ns != 0 && slot->is == QD_GROUP_IS_FAILED &&
		    !slot->ordered && slot->shown.why == QD_WHY_FAILED)
			sim_fail(s,
				 "G7: node %u gives group %" PRIu32
				 " up after one timeout, and nobody else has it",
				 m->node_id, supervisor_group_of(s, slot->id));
	}
}

void blame_check_reason(struct qd_machine *runner, const struct qd_instance *instance, uint32_t part,
			struct qd_mono now)
{
	struct sim_scope *scope = &runner->host->supervisor.list[instance->group->line].scopes[part];
	const bool waits = instance->report.reason == QD_REASON_WAITS;
	if (instance->report.reason == QD_REASON_FAILED ||
	    (waits && qd_resource_do_is_check(instance->operations[part].what)))
		check_failure(runner->sim, runner->host, instance, part);
	if (waits) {
		scope->waits_in = runner->number;
		scope->start_again_at = now.ns + QD_WAIT_MS * SIM_MS;
	}
}
