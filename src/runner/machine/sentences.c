/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/machine/sentences.h"

#include "runner/machine/machine.h"
#include "supervisor/agent.h"
#include "supervisor/unreadable.h"

#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#define NO_MEMORY "has run out of memory"
#define UNREADABLE "cannot read programs from its disk"

/* A sentence that grows; what does not fit is cut off. */
struct sentence {
	char *text;
	size_t len;
};

static void add(struct sentence *s, const char *format, ...) __attribute__((format(printf, 2, 3)));

static void add(struct sentence *s, const char *format, ...)
{
	va_list args;
	va_start(args, format);
	(void)vsnprintf(s->text + s->len, QD_RUNNER_TEXT_MAX - s->len, format, args);
	va_end(args);
	s->len += strlen(s->text + s->len);
}

static void add_line(struct sentence *s, const char *line)
{
	if (line[0] != '\0')
		add(s, ": %s", line);
}

static void add_exit(struct sentence *s, struct qd_exit end)
{
	if (end.signal == 0)
		add(s, "exit status %d", end.status);
	else
		add(s, "ended by signal %d", end.signal);
}

static double seconds(struct qd_span span)
{
	return (double)qd_span_to_ms(span) / 1000;
}

/* ------------------------------------------------ how an operation has gone */

static void add_end_of_command(struct sentence *s, const struct qd_operation *op)
{
	const struct qd_exit end = op->main_process == QD_MAIN_ENDED ? op->main_exit : op->exit;
	if (op->main_process != QD_MAIN_ENDED && op->what != QD_DO_START) {
		add(s, "no process of it is left");
		return;
	}
	add(s, end.signal == 0 ? "it has ended, " : "it was ");
	add_exit(s, end);
}

static void add_answer(struct sentence *s, const struct qd_operation *op)
{
	if (op->step == QD_CALL_AWAITED) {
		add(s, "%s", op->line.text);
	} else if (op->step == QD_CALL_TESTS) {
		add(s, "it runs and does not answer: %s", op->line.text);
	} else {
		add_exit(s, op->exit);
		add_line(s, op->line.text);
	}
}

static void add_outcome(struct sentence *s, const struct qd_operation *op)
{
	switch (op->outcome) {
	case QD_OPERATION_ANSWERED:
	case QD_OPERATION_NOT_EXECUTED:
	case QD_OPERATION_REFUSED:
	case QD_OPERATION_KILLED:
		add_answer(s, op);
		return;
	case QD_OPERATION_NOT_BEGUN:
	case QD_OPERATION_NOT_FROZEN:
		add(s, "cannot begin: %s",
		    strerrordesc_np(op->outcome == QD_OPERATION_NOT_BEGUN ? op->problem : ENOTSUP));
		return;
	case QD_OPERATION_EXPOSED:
		add(s, "%s", op->line.text);
		return;
	case QD_OPERATION_COMMAND_ENDED:
		add_end_of_command(s, op);
		return;
	case QD_OPERATION_FEW_PROCESSES:
		add(s, "processes: %" PRIu64 ", fewer than at_least", op->found);
		return;
	case QD_OPERATION_MANY_TASKS:
	case QD_OPERATION_MUCH_MEMORY:
		add(s, "it uses %" PRIu64 ", more than %s", op->found,
		    op->outcome == QD_OPERATION_MANY_TASKS ? "max_tasks" : "max_memory_mib");
		return;
	case QD_OPERATION_PROCESSES_LEFT:
		add(s, "it says that nothing runs, but processes are left");
		return;
	case QD_OPERATION_OUTCOME_COUNT:
		break;
	}
	QD_UNREACHABLE("outcome of an operation");
}

/* ------------------------------------------------ reasons */

/* Its agent says that it is stopped, and the cluster has not done that. */
static bool was_stopped_by_others(const struct qd_operation *op)
{
	return op->what != QD_DO_START && op->did == QD_DID_STOPPED && op->outcome != QD_OPERATION_KILLED &&
	       op->outcome != QD_OPERATION_COMMAND_ENDED;
}

static void add_failure(struct sentence *s, const struct qd_instance *instance, uint32_t i)
{
	const struct qd_operation *op = &instance->operations[i];
	const struct qd_table_resource *resource = qd_instance_resource(instance, i);
	const bool starts = op->what == QD_DO_START;
	add(s, "%s", starts ? "start" : op->what == QD_DO_RESUME ? "resume" : "monitor");
	if (op->outcome == QD_OPERATION_KILLED) {
		add(s, " took longer than %g s",
		    seconds(starts ? resource->rule.start_timeout : resource->rule.check_timeout));
		if (op->step != QD_CALL_MAIN || !qd_agent_is_command(resource))
			add_line(s, op->line.text);
		return;
	}
	add(s, ": ");
	add_outcome(s, op);
	if (op->outcome == QD_OPERATION_COMMAND_ENDED) {
		char line[QD_LINE_MAX];
		qd_outputs_command_line(&instance->env->machine->outputs, qd_instance_name(instance),
					qd_table_text(instance->definition->table, resource->name), line,
					sizeof line);
		add_line(s, line);
	}
	if (was_stopped_by_others(op))
		add(s, ", not stopped by the cluster");
}

static void add_unproved_stop(struct sentence *s, const struct qd_operation *op)
{
	const bool stop_failed = !qd_exit_is_good(op->stop_exit);
	if (!stop_failed && op->did == QD_DID_GOOD) {
		add(s, "was stopped, and monitor says that it runs");
		return;
	}
	add(s, "not proved to be stopped, %s: ", stop_failed ? "stop" : "monitor");
	if (!stop_failed)
		add_outcome(s, op);
	else if (op->stop_line[0] != '\0')
		add(s, "%s", op->stop_line);
	else
		add_exit(s, op->stop_exit);
	if (stop_failed && op->what == QD_DO_CHECK && op->did == QD_DID_BAD && op->line.text[0] != '\0' &&
	    strcmp(op->line.text, op->stop_line) != 0) {
		add(s, "; monitor: ");
		add_outcome(s, op);
	}
}

static void add_wait(struct sentence *s, const struct qd_operation *op)
{
	add(s, "waits: ");
	if (op->line.text[0] != '\0')
		add(s, "%s", op->line.text);
	else if (op->did == QD_DID_WAITS)
		add(s, "its start says that no node could start it now");
	else
		add_outcome(s, op);
}

/* Neither the time so far nor anything else that would make it a new line of the log each time. */
static void add_pending(struct sentence *s, const struct qd_instance *instance, uint32_t i)
{
	const struct qd_operation *op = &instance->operations[i];
	const struct qd_table_resource *resource = qd_instance_resource(instance, i);
	const bool starts = op->what == QD_DO_START;
	char line[QD_LINE_MAX];
	qd_child_line(instance->env->machine, &op->child, line);
	if (op->step == QD_CALL_TESTS)
		add(s, "runs, and its start waits for a check");
	else if (op->child.pid != 0 && qd_machine_exec_state(&op->child) == QD_EXEC_PENDING)
		add(s, "its %s waits for its program to load", starts ? "start" : "stop");
	else if (op->phase == QD_OPERATION_LEAVING)
		add(s, "its stop waits for its processes to end");
	else
		add(s, "its %s has not returned", starts ? "start" : "stop");
	add(s, ", for up to %g s",
	    seconds(starts ? resource->rule.start_timeout : resource->rule.stop_timeout));
	if (line[0] == '\0' && qd_agent_is_command(resource))
		qd_outputs_command_line(&instance->env->machine->outputs, qd_instance_name(instance),
					qd_table_text(instance->definition->table, resource->name), line,
					sizeof line);
	add_line(s, line);
}

static const char *why_repeated(const struct qd_instance *instance, const struct qd_operation *op)
{
	if (qd_disk_access_is_troubled(instance->env->memory.access))
		return NO_MEMORY;
	if (op->fault.unreadable && !qd_disk_access_is_troubled(instance->disks.access))
		return qd_unreadable_can_leave(instance) ? UNREADABLE
							 : UNREADABLE
			       "; if the service does not work, only the power switch helps";
	if (instance->surroundings.lacking != 0 && !op->fault.blameless)
		return "lacks a link or the bus";
	if (qd_disk_access_is_troubled(instance->disks.access) || !op->fault.blameless)
		return "waits for the disks";
	return op->outcome == QD_OPERATION_KILLED ? "stalls, and gets no check done"
						  : "can start no process: it is out of tasks or memory";
}

static void add_repeated(struct sentence *s, const struct qd_instance *instance,
			 const struct qd_operation *op)
{
	const time_t since = ((const struct qd_shown_instance *)instance)->unknown_since;
	char text[sizeof "23:59:59 UTC"] = "";
	struct tm parts;
	if (op->fault.lacking) {
		add(s, "its check is repeated: %s", op->line.text);
		return;
	}
	if (gmtime_r(&since, &parts) != NULL)
		(void)strftime(text, sizeof text, "%T UTC", &parts);
	add(s, "unknown since %s, and its check is repeated: node %s %s", text, instance->env->machine->node,
	    why_repeated(instance, op));
}

const char *qd_node_ailment(const struct qd_instance *instance)
{
	if (qd_instance_has_no_memory(instance))
		return NO_MEMORY;
	if (instance->disks.access == QD_ACCESS_LOST) /* its programs may be on those */
		return NULL;
	return qd_unreadable_resource(instance) != QD_RESOURCE_ANY ? UNREADABLE : NULL;
}

/* What follows the name of resource `i`. */
static void add_reason(struct sentence *s, const struct qd_instance *instance, uint32_t i)
{
	const struct qd_operation *op = &instance->operations[i];
	const struct qd_resource_rule *rule = &instance->lifecycle.rules[i];
	switch (instance->report.reason) {
	case QD_REASON_FAILED:
		add_failure(s, instance, i);
		if (was_stopped_by_others(op))
			add(s, " (\"quorumctl group stop %s\" does that)",
			    qd_table_key(instance->definition->table, instance->group));
		return;
	case QD_REASON_FAILED_BY_ORDER:
		add(s, "failed by hand");
		return;
	case QD_REASON_WAITS:
		add_wait(s, op);
		return;
	case QD_REASON_DEGRADED:
		add(s, "is degraded: %s", op->line.text);
		return;
	case QD_REASON_SLOW_CHECK:
		add(s, "monitor took longer than %g s, %" PRIu32 " of %" PRIu32 " in a row that may",
		    seconds(rule->check_timeout), instance->lifecycle.resources[i].slow, rule->slow_checks);
		return;
	case QD_REASON_CHECK_REPEATED:
		add_repeated(s, instance, op);
		return;
	case QD_REASON_NOT_SUSPENDED:
		add(s, "cannot be suspended, so the group is stopped: ");
		add_outcome(s, op);
		return;
	case QD_REASON_NOT_STOPPED:
		add_unproved_stop(s, op);
		return;
	case QD_REASON_UNKILLABLE:
		add(s, "its processes cannot be ended");
		return;
	case QD_REASON_DISKS_LOST:
		add(s, QD_DISKS_SILENT "; the group moves if another owner reads them");
		return;
	case QD_REASON_EVICTED:
		if (qd_node_ailment(instance) != NULL)
			add(s, "node %s %s: the group is evicted", instance->env->machine->node,
			    qd_node_ailment(instance));
		else
			add(s, QD_DISKS_SILENT ", and another owner reads them: the group is evicted");
		return;
	case QD_REASON_NO_MEMORY:
		add(s, "node %s " NO_MEMORY "; the group moves if another owner has some",
		    instance->env->machine->node);
		return;
	case QD_REASON_PENDING:
		add_pending(s, instance, i);
		return;
	case QD_REASON_AILING:
		add_failure(s, instance, i);
		return;
	case QD_REASON_NONE:
	case QD_REASON_NOT_CONFIGURED:
	case QD_REASON_COUNT:
		break;
	}
	QD_UNREACHABLE("reason about a resource");
}

void qd_reason_sentence(const struct qd_instance *instance, char to[QD_RUNNER_TEXT_MAX])
{
	const struct qd_runner_group *report = &instance->report;
	struct sentence s = {.text = to};
	to[0] = '\0';
	if (report->reason == QD_REASON_NOT_CONFIGURED)
		add(&s, "not started: it is not in the configuration");
	if (report->culprit == QD_RESOURCE_ANY)
		return;
	add(&s, "%s%s ",
	    qd_table_text(instance->definition->table, qd_instance_resource(instance, report->culprit)->name),
	    report->reason == QD_REASON_DEGRADED ? "" : ":");
	add_reason(&s, instance, report->culprit);
}

void qd_failure_sentence(const struct qd_instance *instance, char to[QD_RUNNER_TEXT_MAX])
{
	to[0] = '\0';
	add_failure(&(struct sentence){.text = to}, instance, instance->report.culprit);
}
