/* SPDX-License-Identifier: Apache-2.0 */
/* The programs that are executed for the simulated resources: they take their time, fail, hang, and leave things
 * running. */
#include "sim/sim.h"

#include "group/ocf_status.h"

#include <inttypes.h>

enum { FAILS = 1, NOT_EXECUTED = 127, QUICK_END_MS = 150 };

/* ------------------------------------------------ kinds */

/* Without a draw, and the same for twins. */
static uint64_t variant_of(const struct sim *s, uint32_t group, uint32_t part)
{
	return s->o.seed / 2 + s->c.groups.parts[group] + part;
}

/* Disks, file systems and addresses have quorumd's own agents. */
enum qd_agent agents_kind(const struct sim *s, uint32_t group, uint32_t part)
{
	const enum qd_suspend_by by = s->room.rules[group][part].suspend_by;
	if (by == QD_SUSPEND_AGENT || by == QD_SUSPEND_FENCE)
		return QD_AGENT_OCF;
	return variant_of(s, group, part) % 2 == 0 ? QD_AGENT_PROCESS : QD_AGENT_SCRIPT;
}

bool agents_has_tests(const struct sim *s, uint32_t group, uint32_t part)
{
	return agents_kind(s, group, part) != QD_AGENT_OCF && variant_of(s, group, part) / 2 % 2 == 0;
}

/* A script that cannot be suspended has its work done elsewhere. */
bool agents_leave_processes(const struct sim *s, uint32_t group, uint32_t part)
{
	return agents_kind(s, group, part) == QD_AGENT_PROCESS ||
	       s->room.rules[group][part].suspend_by == QD_SUSPEND_FREEZE;
}

/* ------------------------------------------------ before the exec */

static struct sim_scope *scope_of(struct sim_machine *m, const struct sim_task *task)
{
	return &m->supervisor.list[task->group].scopes[task->part];
}

static void sleep_until(struct sim_task *task, uint64_t at)
{
	task->sleeps_until = at > task->sleeps_until ? at : task->sleeps_until;
	task->at = at > task->at ? at : task->at;
}

static bool happens(struct sim *s, const struct sim_machine *m, enum sim_fault fault, uint32_t group,
		    uint32_t chance)
{
	if (!fault_on(s, fault) || !sim_chance(s, chance))
		return false;
	fault_count(s, fault, m->index, group);
	return true;
}

/* A start writes its note to state_dir, and a command's file may be on its group's disk. */
static void hold_start(struct sim *s, struct sim_machine *m, struct sim_task *task)
{
	const uint64_t store_t = s->c.stores[m->index].stuck_until;
	const struct sim_scope *scope = scope_of(m, task);
	if (scope->waits_in == task->parent && host_local(s, m) < scope->start_again_at)
		sim_fail(s, "G11: machine %u starts group %" PRIu32 " again too soon", m->index, task->group);
	once_check_armed(s, m, task->group, task->part);
	strays_check_start(s, m, task);
	if (store_hangs(s, m))
		sleep_until(task, host_local(s, m) + (store_t - s->t));
	if (agents_kind(s, task->group, task->part) == QD_AGENT_PROCESS)
		sleep_until(task, data_paths_wakes_at(s, m, task->group, task->part));
	if (happens(s, m, SIM_FAULT_START_FAILS, task->group, 3))
		task->at = SIM_NEVER;
}

/* What has held up a start before its exec would hold up the stop for good. */
static void check_stop_is_needed(struct sim *s, struct sim_machine *m, const struct sim_task *task)
{
	struct sim_scope *scope = scope_of(m, task);
	const struct qd_instance *instance = supervisor_instance(s, m, task->group);
	if (task->call.what == QD_DO_STOP && scope->unexecuted_in == task->parent && instance != NULL &&
	    !instance->operations[task->part].was_left_alone)
		sim_fail(s,
			 "G5: group %" PRIu32 " waits on machine %u for the stop of what was never executed",
			 task->group, m->index);
	scope->unexecuted_in = 0;
}

void agents_forked(struct sim *s, struct sim_machine *m, struct sim_task *task)
{
	check_stop_is_needed(s, m, task);
	task->at = host_local(s, m) + sim_between(s, 200, 3000) * 1000;
	if (!qd_set_has(s->c.groups.owners[task->group], m->node_id))
		sim_fail(s, "G4: node %u is asked about group %" PRIu32 ", which it does not own", m->node_id,
			 task->group);
	if (task->call.what == QD_DO_START && task->call.step == QD_CALL_MAIN)
		hold_start(s, m, task);
}

/* ------------------------------------------------ the program */

static uint64_t time_of(struct sim *s, const struct qd_call *call)
{
	if (call->what == QD_DO_START && call->step == QD_CALL_MAIN)
		return sim_between(s, 20, 600) * SIM_MS;
	return call->what == QD_DO_STOP ? sim_between(s, 10, 300) * SIM_MS : sim_between(s, 1, 30) * SIM_MS;
}

/* In an outage of its group. One with added checks fails those instead. */
static bool lacks_program(const struct sim *s, const struct sim_machine *m, struct sim_task *task)
{
	if (!blame_has_outage(s, m, task->group) || agents_has_tests(s, task->group, task->part) ||
	    task->call.withdraws)
		return false;
	task->exec = QD_EXEC_FAILED;
	task->exit.status = NOT_EXECUTED;
	task->at = host_local(s, m);
	return true;
}

/* Some of it runs from its first moment on. */
static void start(struct sim *s, struct sim_machine *m, struct sim_task *task)
{
	const bool is_command = agents_kind(s, task->group, task->part) == QD_AGENT_PROCESS;
	m->supervisor.was_started[task->group] = true;
	blame_draw_outage(s, m, task->group);
	if (lacks_program(s, m, task))
		return;
	if (task->shared && !definitions_take_disk(s, m, task->group, task->call.token)) {
		task->exit.status = FAILS;
		return;
	}
	const struct sim_service *service = &scope_of(m, task)->services[task->shared];
	if (service->is_by_hand && processes_exist(service))
		sim_fail(s, "G1: machine %u starts group %" PRIu32 " beside what an operator has started",
			 m->index, task->group);
	task->has_effect = true;
	processes_begin_service(s, m, task);
	suspension_draw_exposure(s, m, task->group, task->part);
	scope_of(m, task)->has_left = fault_on(s, SIM_FAULT_STOP_FAILS) && sim_chance(s, 16);
	if (!is_command && happens(s, m, SIM_FAULT_START_WAITS, task->group, 64)) {
		task->exit.status = QD_EXIT_WAITS;
	} else if (happens(s, m, SIM_FAULT_START_FAILS, task->group, 24)) {
		task->exit.status = sim_chance(s, 128) ? SIM_FATAL_STATUS : FAILS;
		if (is_command)
			processes_end_later(m, task,
					    host_local(s, m) + sim_between(s, 1, QUICK_END_MS) * SIM_MS);
		else if (sim_chance(s, 64))
			task->at = SIM_NEVER;
	}
}

/* What is stuck gets its whole time again from the runner of a later quorumd. */
static uint64_t stop_time(struct sim *s, struct sim_machine *m, uint32_t group, uint32_t part,
			  uint64_t usual_ns)
{
	const struct qd_resource_rule *rule = &s->room.rules[group][part];
	const struct qd_instance *instance = supervisor_instance(s, m, group);
	const uint64_t late_t = s->t + (uint64_t)rule->stop_timeout.ns;
	if (m->supervisor.list[group].scopes[part].is_stuck && instance != NULL &&
	    instance->lifecycle.resources[part].stop_phase <= QD_STOP_POLITE && late_t > s->c.groups.slow_t)
		s->c.groups.slow_t = late_t;
	return suspension_stop_time(s, rule, usual_ns);
}

uint64_t agents_stops_at(struct sim *s, struct sim_machine *m, uint32_t group, uint32_t part)
{
	const uint64_t at = host_local(s, m) + stop_time(s, m, group, part, sim_between(s, 1, 300) * SIM_MS);
	const uint64_t wakes_at = data_paths_wakes_at(s, m, group, part);
	return happens(s, m, SIM_FAULT_STOP_FAILS, group, 24) ? SIM_NEVER : at > wakes_at ? at : wakes_at;
}

static void stop(struct sim *s, struct sim_machine *m, struct sim_task *task)
{
	const struct sim_scope *scope = scope_of(m, task);
	const uint64_t now = host_local(s, m);
	if (scope->services[task->shared].state != SIM_SERVICE_NONE)
		task->at = now + stop_time(s, m, task->group, task->part, task->at - now);
	if (scope->is_stuck && !agents_leave_processes(s, task->group, task->part))
		sleep_until(task, SIM_NEVER);
	task->has_effect = !happens(s, m, SIM_FAULT_STOP_FAILS, task->group, 24);
	if (task->has_effect)
		return;
	task->exit.status = sim_chance(s, 128) && !task->call.withdraws ? 0 : FAILS; /* an agent may lie */
	task->at = sim_chance(s, 64) ? SIM_NEVER : task->at;
}

/* G33: an address does not stay because its agent is missing. */
static void check_address_stop(struct sim *s, struct sim_machine *m, const struct sim_task *task)
{
	if (s->room.rules[task->group][task->part].suspend_by == QD_SUSPEND_AGENT && task->call.forced &&
	    processes_exist(&scope_of(m, task)->services[task->shared]))
		sim_fail(s, "G33: machine %u keeps an address of group %" PRIu32 ", whose agent is missing",
			 m->index, task->group);
}

void agents_execute(struct sim *s, struct sim_machine *m, struct sim_task *task)
{
	const enum qd_resource_do what = qd_step_is_test(task->call.step) ? QD_DO_CHECK : task->call.what;
	task->at = host_local(s, m) + time_of(s, &task->call);
	if (what == QD_DO_STOP && scope_of(m, task)->services[task->shared].state != SIM_SERVICE_NONE)
		spared_check(s, m, task->group);
	if (links_refuse(s, m, task)) {
		task->exit.status = QD_OCF_LACKS;
	} else if (what == QD_DO_START) {
		start(s, m, task);
	} else if (lacks_program(s, m, task)) {
		suspension_has_failed(m, task->group);
		check_address_stop(s, m, task);
		return;
	} else if (what == QD_DO_STOP) {
		stop(s, m, task);
	} else if (what == QD_DO_SUSPEND) {
		task->has_effect = !fault_on(s, SIM_FAULT_STOP_FAILS) || !sim_chance(s, 8);
		if (!task->has_effect)
			suspension_has_failed(m, task->group);
	}
	sleep_until(task, data_paths_wakes_at(s, m, task->group, task->part));
	blame_execute(s, m, task);
	memory_execute(s, m, task);
}

static uint8_t answer_check(const struct sim *s, const struct sim_machine *m, struct sim_task *task,
			    const struct sim_service *service)
{
	if (!qd_step_is_test(task->call.step))
		return processes_exist(service) ? 0 : QD_OCF_NOT_RUNNING;
	if (task->call.what == QD_DO_START && blame_has_outage(s, m, task->group))
		task->failed_test = QD_CAUSE_PING;
	else if (service->state != SIM_SERVICE_WORKS)
		task->failed_test = QD_CAUSE_TCP;
	return task->failed_test != QD_CAUSE_COUNT ? 1 : 0;
}

void agents_finish(struct sim *s, struct sim_machine *m, struct sim_task *task)
{
	struct sim_service *service = &scope_of(m, task)->services[task->shared];
	const enum qd_resource_do what = qd_step_is_test(task->call.step) ? QD_DO_CHECK : task->call.what;
	const bool withdraws = s->room.rules[task->group][task->part].suspend_by == QD_SUSPEND_AGENT;
	if (task->exit.status != 0)
		return;
	if (qd_resource_do_is_check(what)) {
		const bool is_stray =
			scope_of(m, task)->stray.since_t != 0 && !qd_step_is_test(task->call.step);
		task->exit.status = is_stray ? 0 : answer_check(s, m, task, service);
	} else if (what == QD_DO_STOP && task->has_effect) {
		scope_of(m, task)->stray = (struct sim_stray){0};
		processes_end_service(s, m, task->group, task->part, task->shared, (struct qd_exit){0});
	} else if ((what == QD_DO_SUSPEND || what == QD_DO_RESUME) && task->part == 0 &&
		   data_paths_has_disk(s, task->group) && once_is_superseded(s, m, task->group, 0)) {
		task->exit.status = what == QD_DO_SUSPEND ? QD_OCF_NOT_RUNNING : FAILS;
	} else if (what == QD_DO_SUSPEND && !task->has_effect) {
		task->exit.status = FAILS;
	} else if (what == QD_DO_SUSPEND && withdraws && service->state == SIM_SERVICE_WORKS) {
		service->state = SIM_SERVICE_WITHDRAWN;
	} else if (what == QD_DO_RESUME && service->state == SIM_SERVICE_WITHDRAWN) {
		service->state = SIM_SERVICE_WORKS;
		once_check_wakes(s, m, task->group, task->part);
	}
}
