/* SPDX-License-Identifier: Apache-2.0 */
/* What the supervisor tells: it is logged, counted and put into words here. */
#include "os/loop.h"
#include "runner/machine/sentences.h"
#include "runner/process/log.h"
#include "runner/process/orphan_output.h"
#include "runner/process/secrets.h"
#include "supervisor/agent.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* ------------------------------------------------ of a resource */

static void count_failure(struct qd_instance *instance, uint32_t i)
{
	struct qd_failures *failures = &qd_shown(instance)->failures;
	if (instance->report.reason == QD_REASON_FAILED) {
		char text[QD_RUNNER_TEXT_MAX];
		qd_failure_sentence(instance, text);
		qd_failures_add(failures, qd_instance_resource_id(instance, i), text);
	} else if (instance->report.reason == QD_REASON_FAILED_BY_ORDER) {
		qd_failures_add(failures, qd_instance_resource_id(instance, i), "failed by hand");
	} else if (instance->report.reason == QD_REASON_EVICTED &&
		   instance->lifecycle.resources[i].state == QD_RESOURCE_ONLINE) {
		/* A start that waits has lost nothing. */
		char text[QD_RUNNER_TEXT_MAX] = QD_DISKS_SILENT;
		const char *ailment = qd_node_ailment(instance);
		if (ailment != NULL)
			(void)snprintf(text, sizeof text, "its node %s", ailment);
		qd_failures_add(failures, qd_instance_resource_id(instance, i), text);
	}
}

static void note_unknown(struct qd_instance *instance, uint32_t i, struct qd_mono now)
{
	const struct qd_mono begun = qd_mono_min(instance->operations[i].begun_at, now);
	time_t *since = &qd_shown(instance)->unknown_since;
	*since = *since != 0 ? *since
			     : ((time_t)qd_clock_unix_ms() - qd_span_to_ms(qd_mono_sub(now, begun))) / 1000;
}

static void take_reason(struct qd_instance *instance, uint32_t i, struct qd_mono now)
{
	char text[QD_RUNNER_TEXT_MAX];
	char *shown = qd_shown(instance)->reason;
	const char *group = qd_instance_name(instance);
	const enum qd_reason_code code = instance->report.reason;
	const bool lasts = code == QD_REASON_WAITS || code == QD_REASON_DEGRADED ||
			   code == QD_REASON_CHECK_REPEATED || code == QD_REASON_AILING;
	if (code == QD_REASON_CHECK_REPEATED)
		note_unknown(instance, i, now);
	else
		qd_shown(instance)->unknown_since = 0;
	qd_reason_sentence(instance, text);
	if (code == QD_REASON_PENDING && shown[0] == '\0') /* its later lines are in the log anyway */
		qd_log_group(QD_LEVEL_NOTICE, group, "%s: %s", group, text);
	else if (code != QD_REASON_NONE && code != QD_REASON_PENDING && !(lasts && strcmp(text, shown) == 0))
		qd_log_group(QD_LEVEL_WARNING, group, "%s: %s", group, text);
	memcpy(shown, text, sizeof text);
	count_failure(instance, i);
}

/* Its processes may still print, and what they print may have a secret. */
static void find_output(const struct qd_scope *scope)
{
	char name[QD_SCOPE_NAME_MAX];
	const struct qd_output_source source = {
		.group = qd_table_text(scope->table, scope->group->name),
		.resource = qd_table_text(scope->table, scope->resource->name),
		.is_command = qd_agent_is_command(scope->resource),
		.filter = scope->resource->rule.output,
	};
	qd_secrets_recall(qd_table_text(scope->table, scope->resource->parameters));
	qd_secrets_recall(qd_table_text(scope->table, scope->resource->launch));
	qd_orphan_output_find(&scope->machine->outputs, &scope->machine->scopes.cgroups,
			      qd_scope_name(scope, name), &source);
}

static void tell_of_resource(struct qd_instance *instance, enum qd_tell notice, uint32_t i)
{
	const struct qd_scope scope = qd_instance_scope(instance, i);
	const struct qd_resource *resource = &instance->lifecycle.resources[i];
	struct qd_failures *failures = &qd_shown(instance)->failures;
	const char *group = qd_instance_name(instance);
	const char *name = qd_table_text(scope.table, scope.resource->name);
	if (notice == QD_TELL_FOUND_RUNNING) {
		/* It may have run beside the owner's copy, and after its stop nothing else would tell. */
		qd_log_group(QD_LEVEL_WARNING, group, "%s: %s: found running: it is stopped first", group,
			     name);
		if (instance->operations[i].token ==
		    0) /* else the runner before this one has handed it over */
			qd_failures_found_running(failures);
	} else if (notice == QD_TELL_STOP_FORCED) {
		qd_log_group(QD_LEVEL_WARNING, group, "%s: %s: stop took longer than %g s: SIGKILL", group,
			     name, (double)qd_span_to_ms(scope.resource->rule.stop_timeout) / 1000);
	} else if (notice == QD_TELL_STOPPED && qd_agent_is_command(scope.resource)) {
		qd_outputs_release(&scope.machine->outputs, group, name);
	} else if (notice == QD_TELL_SLOW_CHECKS) {
		qd_failures_slow(failures, qd_group_id(name), resource->slow + resource->repeats);
	} else if (notice == QD_TELL_FAILURES_CLEARED) {
		qd_failures_forget(failures, qd_group_id(name));
	} else if (notice == QD_TELL_MANUAL_START) {
		qd_log_group(QD_LEVEL_NOTICE, group,
			     "%s:%s: process %" PRIu64
			     " was started by hand during the maintenance: it is adopted",
			     group, name, instance->operations[i].found);
	} else if (notice == QD_TELL_EXPOSED) {
		qd_log_group(QD_LEVEL_NOTICE, group,
			     "%s: %s: on quorum loss it is stopped, not suspended: %s", group, name,
			     instance->operations[i].line.text);
	} else if (notice == QD_TELL_THAWED) {
		qd_log_group(QD_LEVEL_WARNING, group, "%s: %s: it has not stayed suspended: SIGKILL", group,
			     name);
	} else if (notice == QD_TELL_DISKS_TAKEN) {
		qd_log_group(QD_LEVEL_NOTICE, group,
			     "%s: %s: another node has taken it over: what is suspended gets SIGKILL", group,
			     name);
	} else if (notice == QD_TELL_DISKS_NOT_HELD) {
		qd_log_group(QD_LEVEL_WARNING, group,
			     "%s: %s: this node's key is not confirmed: what needs it gets SIGKILL, and "
			     "starts again",
			     group, name);
	} else if (notice == QD_TELL_INHERITED) {
		find_output(&scope);
	}
}

/* ------------------------------------------------ of a group */

/* What follows the group's name in the log. */
static const struct line {
	enum qd_trace_level level;
	const char *text;
} lines[QD_TELL_COUNT] = {
	[QD_TELL_ABANDONED] = {QD_LEVEL_WARNING,
			       ": what is left of it is harmless: another node may start it"},
	[QD_TELL_MAINTENANCE_BEGINS] = {QD_LEVEL_NOTICE, " is in maintenance: it is left alone"},
	[QD_TELL_MAINTENANCE_ENDS] = {QD_LEVEL_NOTICE, " is supervised again"},
	[QD_TELL_MAINTENANCE_UNATTENDED] = {QD_LEVEL_NOTICE,
					    " is in maintenance: it runs on without quorumd"},
	[QD_TELL_MAINTENANCE_EXPIRED] =
		{QD_LEVEL_WARNING,
		 ": maintenance_limit is over, and quorumd has not come back: it is stopped"},
	[QD_TELL_MAINTENANCE_UNTRACEABLE] =
		{QD_LEVEL_WARNING, ": without cgroups the next runner cannot find it: it is stopped"},
	[QD_TELL_BAN_LIFTED] = {QD_LEVEL_NOTICE,
				": the cause of its failure is gone: it may start here again"},
	[QD_TELL_EARLIER_DEFINITION] = {QD_LEVEL_WARNING,
					" was started by an earlier definition, and is stopped by that"},
	[QD_TELL_NOT_TAKEN] = {QD_LEVEL_WARNING,
			       ": the next quorumd has another definition of it: it is stopped"},
};

static void log_suspended(const struct qd_supervisor *supervisor, const char *group)
{
	if (supervisor->lease_phase < QD_LEASE_OVER) /* by an order */
		qd_log_group(QD_LEVEL_WARNING, group, "%s is suspended", group);
	else
		qd_log_group(
			QD_LEVEL_WARNING, group, "%s is suspended, %lld ms after the end of the lease", group,
			(long long)qd_span_to_ms(qd_mono_sub(qd_clock_now(), supervisor->lease.begin_stop)));
}

static void tell_of_disks(struct qd_instance *instance, struct qd_mono now)
{
	struct qd_instance_standby *standby = &qd_shown(instance)->standby;
	const char *group = qd_instance_name(instance);
	const enum qd_disk_access access = instance->report.access;
	if (access == QD_ACCESS_LOST && instance->report.reason != QD_REASON_DISKS_LOST)
		qd_log_group(QD_LEVEL_WARNING, group, "%s: " QD_DISKS_SILENT, group);
	else if (access != QD_ACCESS_LOST && access != QD_ACCESS_UNKNOWN)
		qd_log_group(QD_LEVEL_NOTICE, group, "%s: the disks answer again", group);
	if (!qd_mono_is_never(standby->at)) /* status says whether it could start here */
		standby->at = now;
}

static void tell_of_group(struct qd_instance *instance, enum qd_tell notice, struct qd_mono now)
{
	struct qd_shown_instance *shown = qd_shown(instance);
	const char *group = qd_instance_name(instance);
	const bool wanted = instance->lifecycle.wanted;
	if (lines[notice].text != NULL) {
		qd_log_group(lines[notice].level, group, "%s%s", group, lines[notice].text);
	} else if (notice == QD_TELL_STATE) {
		instance->report.since_unix_ms = (int64_t)qd_clock_unix_ms();
		if (qd_instance_has_begun(instance))
			qd_log_group(QD_LEVEL_NOTICE, group, "%s is %s", group,
				     qd_group_is_name(instance->report.is));
	} else if (notice == QD_TELL_ADOPTED) {
		if (instance->report.since_unix_ms == 0) /* the record of an earlier release does not say */
			instance->report.since_unix_ms = (int64_t)qd_clock_unix_ms();
		if (wanted)
			qd_log_group(QD_LEVEL_NOTICE, group, "%s is adopted, token %" PRIu64, group,
				     instance->token);
	} else if (notice == QD_TELL_SUSPENDED) {
		log_suspended(&instance->env->machine->supervisor, group);
	} else if (notice == QD_TELL_PAUSE_ENDS) {
		qd_log_group(QD_LEVEL_NOTICE, group, "%s %s", group,
			     wanted ? "is resumed" : "is not resumed: what is frozen gets SIGKILL");
	} else if (notice == QD_TELL_DISKS_LOST || notice == QD_TELL_DISKS_BACK) {
		tell_of_disks(instance, now);
	} else if (notice == QD_TELL_TABLE) {
		shown->standby.current = false;
		shown->standby.same = shown->standby.same && instance->age == QD_INSTANCE_CURRENT;
	} else if (notice == QD_TELL_FAILURES_CLEARED) {
		qd_failures_forget(&shown->failures, 0);
	}
}

void qd_machine_tell(struct qd_instance *instance, enum qd_tell notice, uint32_t resource, struct qd_mono now)
{
	if (notice == QD_TELL_REASON)
		take_reason(instance, resource, now);
	else if (resource != QD_RESOURCE_ANY)
		tell_of_resource(instance, notice, resource);
	else
		tell_of_group(instance, notice, now);
}

/* ------------------------------------------------ of the lease */

void qd_machine_lease_ended(struct qd_machine *machine, struct qd_mono now)
{
	qd_log_line(
		QD_LEVEL_WARNING,
		"the lease is over and no newer one came: %u groups are suspended or stopped, %lld ms left",
		qd_supervisor_armed_count(&machine->supervisor),
		qd_window_left_ms(&machine->supervisor.lease, now));
}

/* "web, mail: 2 groups are not proved ..." */
void qd_machine_lease_overdue(struct qd_machine *machine)
{
	const struct qd_supervisor *supervisor = &machine->supervisor;
	const size_t cap = sizeof machine->overdue;
	size_t len = 0;
	for (uint32_t i = 0; i < supervisor->count; i++)
		if (supervisor->list[i]->armed && len < cap / 2)
			len += (size_t)snprintf(machine->overdue + len, cap - len, "%s%s",
						len > 0 ? ", " : "", qd_instance_name(supervisor->list[i]));
	(void)snprintf(machine->overdue + len, cap - len, ": %u groups are not proved to be stopped in time",
		       qd_supervisor_armed_count(supervisor));
	machine->reset_is_due = machine->overdue_is_due = true;
	qd_log_line(QD_LEVEL_ERROR, "%s", machine->overdue);
}
