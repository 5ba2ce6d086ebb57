/* SPDX-License-Identifier: Apache-2.0 */
/* Passes quorumd's orders and the ends of processes to the supervisor, and its reports to quorumd. */
#include "runner/machine/machine.h"

#include "os/loop.h"
#include "runner/machine/definition.h"
#include "runner/process/log.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

enum {
	STARTS_PER_TURN = 4, /* a fork takes up to a millisecond, and orders and deadlines wait */
	STEPS_PER_TURN = 64, /* killing is faster */
};

void qd_machine_init(struct qd_machine *machine)
{
	*machine = (struct qd_machine){.outputs = {.epoll_fd = -1}};
	qd_supervisor_init(&machine->supervisor, machine);
	qd_scopes_init(&machine->scopes);
}

void qd_machine_open(struct qd_machine *machine, const char *name)
{
	char why[QD_RUNNER_TEXT_MAX] = "";
	if (!qd_scopes_open(&machine->scopes, name, why, sizeof why))
		qd_log_line(QD_LEVEL_ERROR, "no group can run here: %s", why);
	else if (why[0] != '\0')
		qd_log_line(QD_LEVEL_NOTICE, "%s: processes are watched one by one", why);
	(void)qd_outputs_open(&machine->outputs); /* without it they print to where this process does */
	if (machine->scopes.cgroups.folder[0] != '\0')
		machine->supervisor.succession = QD_SUCCESSION_BY_PROBE;
}

void qd_machine_close(struct qd_machine *machine)
{
	qd_supervisor_close(&machine->supervisor);
	qd_outputs_close(&machine->outputs);
	qd_scopes_close(&machine->scopes);
	(void)qd_exposure_end(&machine->exposure); /* nobody asks */
	qd_machine_init(machine);
}

struct qd_instance *qd_machine_new_instance(struct qd_machine *machine)
{
	struct qd_shown_instance *shown = calloc(1, sizeof *shown);
	(void)machine;
	/* cppcheck-suppress memleak ; qd_shown() finds it again */
	return shown != NULL ? &shown->instance : NULL;
}

void qd_machine_free_instance(struct qd_machine *machine, struct qd_instance *instance)
{
	(void)machine;
	qd_failures_free(&qd_shown(instance)->failures);
	free(qd_shown(instance));
}

/* ------------------------------------------------ orders */

bool qd_machine_table(struct qd_machine *machine, int fd, struct qd_mono now, char *why, size_t why_cap)
{
	struct qd_definition *definition = qd_definition_take(fd, why, why_cap);
	if (definition != NULL)
		qd_supervisor_table(&machine->supervisor, definition, now);
	return definition != NULL;
}

static void order_resource(struct qd_instance *instance, const struct qd_order *order, struct qd_mono now)
{
	if (instance == NULL || !qd_instance_has_begun(instance)) /* there is nothing to fail or to forget */
		return;
	if (order->kind == QD_ORDER_RESOURCE_FAIL)
		qd_instance_fail(instance, order->resource, now);
	else if (order->kind == QD_ORDER_RESOURCE_RESTART)
		qd_instance_restart(instance, order->resource, now);
	else
		qd_instance_reset(instance, order->resource, now);
}

void qd_machine_order(struct qd_machine *machine, const struct qd_order *order, struct qd_mono now)
{
	struct qd_group_order to_group = {QD_GROUP_ORDER_NONE, order->turn, order->epoch};
	for (enum qd_group_order_kind kind = QD_GROUP_ORDER_STOP; kind < QD_GROUP_ORDER_COUNT; kind++)
		to_group.kind = qd_order_kind_of(kind) == order->kind ? kind : to_group.kind;
	if (to_group.kind == QD_GROUP_ORDER_NONE) {
		order_resource(qd_supervisor_find(&machine->supervisor, order->group), order, now);
		return;
	}
	if (order->begin_stop.ns != 0)
		qd_supervisor_lease(&machine->supervisor, order->begin_stop, order->stopped_by);
	if (!qd_supervisor_order(&machine->supervisor, order->group, &to_group, now))
		qd_log_line(QD_LEVEL_ERROR,
			    "an order to group %08x is lost: too many groups, or out of memory",
			    order->group);
}

/* ------------------------------------------------ processes */

void qd_machine_work(struct qd_machine *machine, struct qd_mono now)
{
	/* Forks and cgroups wait for locks that any starved process may hold: several such waits in a row look like a
	 * hang. */
	const struct qd_mono end = qd_mono_add(qd_clock_now(), qd_span_ms(QD_MACHINE_TURN_MS));
	uint32_t starts = 0;
	for (uint32_t i = 0; i < STEPS_PER_TURN && qd_supervisor_is_due(&machine->supervisor); i++) {
		if (machine->save != NULL)
			machine->save(machine->save_context, now);
		starts += qd_supervisor_step(&machine->supervisor, now) ? 1 : 0;
		if (starts == STARTS_PER_TURN || qd_mono_reached(qd_clock_now(), end))
			return;
	}
}

bool qd_machine_has(const struct qd_machine *machine, pid_t child, const char *process_name)
{
	const struct qd_supervisor *supervisor = &machine->supervisor;
	if (qd_scopes_have(&machine->scopes, child, process_name))
		return true;
	for (uint32_t i = 0; i < supervisor->count; i++) /* it may not have entered its scope yet */
		for (uint32_t r = 0; r < supervisor->list[i]->lifecycle.count; r++)
			if (supervisor->list[i]->operations[r].child.pid == child)
				return true;
	return false;
}

struct qd_exit qd_exit_of(int status)
{
	if (WIFEXITED(status))
		return (struct qd_exit){.status = (uint8_t)WEXITSTATUS(status)};
	return (struct qd_exit){.signal = (uint8_t)WTERMSIG(status)};
}

static void collect_reports(struct qd_machine *machine, struct qd_mono now)
{
	int status = 0;
	for (pid_t pid = qd_scopes_collect(&machine->scopes, &status); pid > 0;
	     pid = qd_scopes_collect(&machine->scopes, &status))
		(void)qd_supervisor_exited(&machine->supervisor, pid, qd_exit_of(status),
					   now); /* a call or not */
}

bool qd_machine_exited(struct qd_machine *machine, pid_t pid, int status, struct qd_mono now)
{
	/* A guard reports its call's status, and may end with that of a daemon. */
	collect_reports(machine, now);
	if (!qd_scopes_overrule(&machine->scopes, status))
		return qd_supervisor_exited(&machine->supervisor, pid, qd_exit_of(status), now);
	qd_supervisor_changed(&machine->supervisor, -1, pid, now);
	return true;
}

void qd_machine_collect(struct qd_machine *machine, struct qd_mono now)
{
	collect_reports(machine, now);
	for (int watch = qd_scopes_changed(&machine->scopes); watch >= 0;
	     watch = qd_scopes_changed(&machine->scopes))
		qd_supervisor_changed(&machine->supervisor, watch, 0, now);
}

/* ------------------------------------------------ what quorumd is told */

static bool take_failure(struct qd_runner_message *message, struct qd_instance *instance)
{
	const struct qd_failure *failure = qd_failures_next(&qd_shown(instance)->failures);
	if (failure == NULL)
		return false;
	*message = (struct qd_runner_message){.kind = QD_RUNNER_FAILURE, .failure = *failure};
	message->failure.group = instance->report.id;
	return true;
}

static bool take_check_times(struct qd_runner_message *message, struct qd_instance *instance)
{
	const uint32_t i =
		instance->timed != 0 ? (uint32_t)__builtin_ctzll(instance->timed) : QD_RESOURCES_MAX;
	if (i >= instance->lifecycle.count) {
		instance->timed = 0; /* of another definition */
		return false;
	}
	const struct qd_check_durations *checks = &instance->operations[i].checks;
	const struct qd_check_times times = {
		.count = checks->count,
		.last_us = checks->last_us,
		.mean_us = checks->count > 0 ? (uint32_t)(checks->sum_us / checks->count) : 0,
		.longest_us = checks->longest_us};
	*message = (struct qd_runner_message){
		.kind = QD_RUNNER_CHECKS,
		.checks = {instance->report.id, qd_instance_resource_id(instance, i), times}};
	return true;
}

static bool take_any(struct qd_machine *machine,
		     bool (*take)(struct qd_runner_message *, struct qd_instance *))
{
	for (uint32_t i = 0; i < machine->supervisor.count; i++) {
		machine->sender = machine->supervisor.list[i];
		if (take(&machine->message, machine->sender))
			return true;
	}
	return false;
}

/* What the core waits for comes first. */
const struct qd_runner_message *qd_machine_next_message(struct qd_machine *machine)
{
	struct qd_runner_message *message = &machine->message;
	if (machine->overdue_is_due) {
		*message = (struct qd_runner_message){
			.kind = QD_RUNNER_REPORT, .report = QD_REPORT_STOP_FAILED, .level = QD_LEVEL_ERROR};
		memcpy(message->text, machine->overdue, sizeof message->text);
		return message;
	}
	struct qd_instance *instance = qd_supervisor_next_report(&machine->supervisor);
	if (instance == NULL)
		return take_any(machine, take_failure) || take_any(machine, take_check_times) ? message
											      : NULL;
	*message = (struct qd_runner_message){.kind = QD_RUNNER_GROUP,
					      .level = QD_LEVEL_NOTICE,
					      .turn = instance->turn,
					      .group = instance->report};
	memcpy(message->text, qd_shown(instance)->reason, sizeof message->text);
	return message;
}

void qd_machine_sent(struct qd_machine *machine, struct qd_mono now)
{
	if (machine->message.kind == QD_RUNNER_REPORT)
		machine->overdue_is_due = false;
	else if (machine->message.kind == QD_RUNNER_GROUP)
		qd_supervisor_reported(&machine->supervisor, now);
	else if (machine->message.kind == QD_RUNNER_FAILURE)
		qd_failures_reported(&qd_shown(machine->sender)->failures);
	else
		machine->sender->timed &= machine->sender->timed - 1;
}
