/* SPDX-License-Identifier: Apache-2.0 */
/* What an instance reports: the states of its group and resources, their reason, and the access to its disks. */
#include "group/ocf_status.h"
#include "supervisor/instance_internal.h"
#include "supervisor/unreadable.h"

enum { PENDING_MS = 3000 };

/* ------------------------------------------------ reasons */

void qd_instance_explain(struct qd_instance *instance, enum qd_reason_code code, uint32_t culprit,
			 struct qd_mono now)
{
	instance->report.reason = code;
	instance->report.culprit = culprit;
	instance->report_is_due = true;
	qd_machine_tell(instance, QD_TELL_REASON, culprit, now);
}

void qd_instance_clear_reason(struct qd_instance *instance, struct qd_mono now)
{
	qd_instance_explain(instance, QD_REASON_NONE, QD_RESOURCE_ANY, now);
}

static void explain_stuck(struct qd_instance *instance, uint32_t i, struct qd_mono now)
{
	const struct qd_operation *op = &instance->operations[i];
	const bool in_progress = op->phase == QD_OPERATION_RUNNING || op->phase == QD_OPERATION_LEAVING;
	qd_instance_explain(instance,
			    in_progress && qd_exit_is_good(op->stop_exit) ? QD_REASON_UNKILLABLE
									  : QD_REASON_NOT_STOPPED,
			    i, now);
}

static void tell_of_answer(struct qd_instance *instance, uint32_t i, const struct qd_resource *before,
			   struct qd_mono now)
{
	const struct qd_resource *after = &instance->lifecycle.resources[i];
	const enum qd_resource_did did = instance->operations[i].did;
	const bool first_probe = before->state == QD_RESOURCE_STOPPING && before->busy == QD_DO_CHECK &&
				 (before->stop_step == QD_STEP_RECHECK ||
				  (before->stop_step == QD_STEP_PROVE && qd_mono_is_never(before->stop_by)));
	if (first_probe && did == QD_DID_GOOD && !qd_instance_in_maintenance(instance))
		qd_machine_tell(instance, QD_TELL_FOUND_RUNNING, i, now);
	if (did == QD_DID_STOPPED && before->state != QD_RESOURCE_STARTING &&
	    before->state != QD_RESOURCE_ONLINE)
		qd_machine_tell(instance, QD_TELL_STOPPED, i, now);
	const bool is_disk = qd_instance_is_disk(instance, i);
	if (before->busy == QD_DO_SUSPEND && before->suspension == QD_SUSPENSION_PROVED &&
	    did != QD_DID_GOOD && !instance->operations[i].fault.blameless)
		qd_machine_tell(instance, is_disk ? QD_TELL_DISKS_TAKEN : QD_TELL_THAWED, i, now);
	if (before->busy == QD_DO_RESUME && is_disk && before->state == QD_RESOURCE_ONLINE &&
	    after->state != QD_RESOURCE_ONLINE)
		qd_machine_tell(instance, QD_TELL_DISKS_NOT_HELD, i, now);
	if (after->slow + after->repeats != before->slow + before->repeats)
		qd_machine_tell(instance, QD_TELL_SLOW_CHECKS, i, now);
}

void qd_instance_explain_answer(struct qd_instance *instance, uint32_t i, const struct qd_resource *before,
				struct qd_mono now)
{
	const struct qd_resource *after = &instance->lifecycle.resources[i];
	const bool online = after->state == QD_RESOURCE_ONLINE;
	const bool was_up = before->state == QD_RESOURCE_STARTING || before->state == QD_RESOURCE_ONLINE;
	const bool is_culprit = instance->report.culprit == i;
	const enum qd_resource_do answered = before->ended ? QD_DO_NONE : before->busy;
	tell_of_answer(instance, i, before, now);
	if (answered == QD_DO_SUSPEND && instance->operations[i].did != QD_DID_GOOD &&
	    after->suspension == QD_SUSPENSION_NONE)
		qd_instance_explain(instance, QD_REASON_NOT_SUSPENDED, i, now);
	else if (after->broken && !before->broken)
		qd_instance_explain(instance, QD_REASON_FAILED, i, now);
	else if (after->is_ailing && before->busy == QD_DO_CHECK &&
		 !instance->operations[i].fault.blameless &&
		 (is_culprit || instance->report.reason != QD_REASON_AILING))
		qd_instance_explain(instance, QD_REASON_AILING, i, now);
	else if (online && after->slow > before->slow)
		qd_instance_explain(instance, QD_REASON_SLOW_CHECK, i, now);
	else if (online && after->repeats > before->repeats)
		qd_instance_explain(instance, QD_REASON_CHECK_REPEATED, i, now);
	else if (answered == QD_DO_CHECK && after->state == QD_RESOURCE_STUCK && is_culprit &&
		 instance->report.reason == QD_REASON_UNKILLABLE)
		explain_stuck(instance, i,
			      now); /* they could be killed: a call was in progress as its time ran out */
	else if (was_up && after->waits)
		qd_instance_explain(instance, QD_REASON_WAITS, i, now);
	else if ((online && after->slow < before->slow) ||
		 (is_culprit &&
		  ((online && after->repeats < before->repeats) || (before->waits && !after->waits) ||
		   (before->is_ailing && !after->is_ailing))))
		qd_instance_clear_reason(instance, now);
}

/* The resource whose start or stop is in progress for the longest time; QD_RESOURCE_ANY: none. */
static uint32_t longest_pending(const struct qd_instance *instance)
{
	uint32_t found = QD_RESOURCE_ANY;
	struct qd_mono since = QD_NEVER;
	for (uint32_t i = 0; i < instance->lifecycle.count; i++) {
		const struct qd_operation *op = &instance->operations[i];
		if ((op->what == QD_DO_START || op->what == QD_DO_STOP) && op->phase != QD_OPERATION_IDLE &&
		    qd_mono_before(op->begun_at, since)) {
			since = op->begun_at;
			found = i;
		}
	}
	return found;
}

/* Any other reason says more. */
void qd_instance_explain_pending(struct qd_instance *instance, struct qd_mono now)
{
	const struct qd_span pause = qd_span_ms(PENDING_MS);
	const uint32_t i = longest_pending(instance);
	if (instance->report.reason == QD_REASON_PENDING && instance->report.culprit != i)
		qd_instance_clear_reason(instance, now);
	const enum qd_reason_code reason = instance->report.reason;
	if (i == QD_RESOURCE_ANY || (reason != QD_REASON_NONE && reason != QD_REASON_PENDING)) {
		instance->pending_at = QD_NEVER;
		return;
	}
	if (reason == QD_REASON_NONE)
		instance->pending_at = qd_mono_add(instance->operations[i].begun_at, pause);
	if (!qd_mono_reached(now, instance->pending_at))
		return;
	instance->pending_at = qd_mono_add(now, pause);
	qd_instance_explain(instance, QD_REASON_PENDING, i, now);
}

/* Of several resources that are degraded, the first one is reported; and one that does not run goes before them. */
void qd_instance_explain_exit(struct qd_instance *instance, uint32_t i, struct qd_mono now)
{
	const struct qd_operation *op = &instance->operations[i];
	const struct qd_resource *resources = instance->lifecycle.resources;
	const bool was_degraded = instance->report.reason == QD_REASON_DEGRADED;
	const uint32_t other = instance->report.culprit;
	if (!qd_resource_do_is_check(op->what) || op->exit.signal != 0 ||
	    qd_instance_resource(instance, i)->kind != QD_AGENT_OCF ||
	    resources[i].state != QD_RESOURCE_ONLINE)
		return;
	if (other != i && other < instance->lifecycle.count &&
	    (was_degraded || resources[other].state != QD_RESOURCE_ONLINE))
		return;
	if (op->exit.status == QD_OCF_DEGRADED)
		qd_instance_explain(instance, QD_REASON_DEGRADED, i, now);
	else if (was_degraded)
		qd_instance_clear_reason(instance, now);
}

/* ------------------------------------------------ disks */

const char *qd_probed_disks(const struct qd_table *table, const struct qd_table_resource *resource)
{
	return resource->rule.standby_interval.ns == 0 || resource->rule.off != 0
		       ? NULL
		       : qd_table_disks(table, resource);
}

/* The first resource with disks; QD_RESOURCE_ANY: there is none. */
static uint32_t disk_resource(const struct qd_instance *instance)
{
	for (uint32_t i = 0; i < instance->lifecycle.count; i++)
		if (qd_probed_disks(instance->definition->table, qd_instance_resource(instance, i)) != NULL)
			return i;
	return QD_RESOURCE_ANY;
}

/* The resources whose agents will be asked again. In a group at rest, one that is down stays so. */
static uint64_t still_asked(const struct qd_instance *instance)
{
	const struct qd_lifecycle *lifecycle = &instance->lifecycle;
	const enum qd_group_is is = qd_instance_state(instance);
	const bool rests = is == QD_GROUP_IS_ONLINE || is == QD_GROUP_IS_PARTIAL;
	uint64_t asked = 0;
	for (uint32_t i = 0; i < lifecycle->count; i++)
		asked |= !rests || lifecycle->resources[i].state == QD_RESOURCE_ONLINE ? bit(i) : 0;
	return asked;
}

static void update_fitness(struct qd_instance *instance, struct qd_mono now)
{
	const struct qd_lifecycle *lifecycle = &instance->lifecycle;
	struct qd_surroundings *surroundings = &instance->surroundings;
	const bool is_meant = lifecycle->wanted && !lifecycle->given_up;
	if (!is_meant || lifecycle->suspended || qd_instance_in_maintenance(instance))
		surroundings->lacking = 0; /* no agent is asked */
	if (surroundings->lacking != 0 && QD_RULE(LACK_ENDS))
		surroundings->lacking &= still_asked(instance);
	if (is_meant || instance->age != QD_INSTANCE_CURRENT)
		surroundings->standby = QD_STANDBY_UNKNOWN;
	const bool has_disks =
		surroundings->standby == QD_STANDBY_ABLE && disk_resource(instance) != QD_RESOURCE_ANY;
	enum qd_disk_access fitness =
		qd_surroundings_access(surroundings, instance->disks.access, has_disks, now);
	/* It may lack what the owner lacks. */
	if (fitness == QD_ACCESS_STEADY && !is_meant && surroundings->standby == QD_STANDBY_UNKNOWN &&
	    QD_RULE(LACK_UNPROBED))
		fitness = QD_ACCESS_UNKNOWN;
	if (qd_instance_has_no_memory(instance) || qd_unreadable_leaves(instance, now))
		fitness = QD_ACCESS_LOST;
	else if (instance->env->memory.access == QD_ACCESS_SHAKY && fitness != QD_ACCESS_LOST)
		fitness = QD_ACCESS_SHAKY;
	instance->report_is_due = instance->report_is_due || fitness != instance->report.fitness;
	instance->report.fitness = fitness;
}

void qd_instance_update_access(struct qd_instance *instance, struct qd_mono now)
{
	update_fitness(instance, now);
	const enum qd_disk_access before = instance->report.access;
	const enum qd_reason_code reason = instance->report.reason;
	if (instance->disks.access == before)
		return;
	instance->report.access = instance->disks.access;
	instance->report_is_due = true;
	if (instance->disks.access == QD_ACCESS_LOST) {
		const uint32_t i = disk_resource(instance);
		/* A start that waits has named the disk that is missing. */
		if (i != QD_RESOURCE_ANY && instance->lifecycle.wanted && reason != QD_REASON_WAITS)
			qd_instance_explain(instance, QD_REASON_DISKS_LOST, i, now);
		qd_machine_tell(instance, QD_TELL_DISKS_LOST, QD_RESOURCE_ANY, now);
	} else if (before == QD_ACCESS_LOST) {
		qd_machine_tell(instance, QD_TELL_DISKS_BACK, QD_RESOURCE_ANY, now);
		if (instance->lifecycle.wanted &&
		    (reason == QD_REASON_DISKS_LOST || reason == QD_REASON_EVICTED))
			qd_instance_clear_reason(instance, now);
	}
}

void qd_instance_disks_report(struct qd_instance *instance, const struct qd_probe_times *times, bool answered,
			      struct qd_mono now)
{
	qd_disk_watch_report(&instance->disks, times, answered, now);
	instance->next = qd_mono_min(instance->next, qd_disk_watch_deadline(&instance->disks));
	qd_instance_update_access(instance, now);
}

void qd_instance_memory_changed(struct qd_instance *instance, struct qd_mono now)
{
	if (!qd_instance_has_begun(instance))
		return;
	const enum qd_reason_code reason = instance->report.reason;
	if (qd_instance_has_no_memory(instance) && instance->lifecycle.wanted && reason == QD_REASON_NONE)
		qd_instance_explain(instance, QD_REASON_NO_MEMORY, 0, now);
	else if (!qd_instance_has_no_memory(instance) && reason == QD_REASON_NO_MEMORY)
		qd_instance_clear_reason(instance, now);
	qd_instance_update_report(instance, now);
}

void qd_instance_explain_eviction(struct qd_instance *instance, struct qd_mono now)
{
	uint32_t i = qd_instance_has_no_memory(instance) ? 0 : qd_unreadable_resource(instance);
	i = i != QD_RESOURCE_ANY ? i : disk_resource(instance);
	if (i != QD_RESOURCE_ANY && !instance->lifecycle.evicted)
		qd_instance_explain(instance, QD_REASON_EVICTED, i, now);
}

/* ------------------------------------------------ states */

/* A command that was sent to a disk may land although its process has had SIGKILL. */
static bool may_take_disk(const struct qd_instance *instance)
{
	for (uint32_t i = 0; i < instance->lifecycle.count; i++)
		if (instance->operations[i].straggler_pid != 0 &&
		    instance->operations[i].straggler_does == QD_DO_START &&
		    instance->lifecycle.rules[i].suspend_by == QD_SUSPEND_FENCE)
			return true;
	return false;
}

static void update_pause(struct qd_instance *instance, struct qd_mono now)
{
	struct qd_runner_group *report = &instance->report;
	const struct qd_lifecycle *lifecycle = &instance->lifecycle;
	const bool begun = qd_instance_has_begun(instance);
	const enum qd_group_pause pause = begun ? qd_lifecycle_pause(lifecycle) : QD_PAUSE_NONE;
	const bool harmless = begun ? qd_lifecycle_is_harmless(lifecycle) && !may_take_disk(instance)
				    : instance->group == NULL;
	const bool abandoned = begun && qd_lifecycle_is_abandoned(lifecycle) && !may_take_disk(instance);
	if (abandoned && !report->abandoned)
		qd_machine_tell(instance, QD_TELL_ABANDONED, QD_RESOURCE_ANY, now);
	if (pause == QD_PAUSE_SUSPENDED && harmless && !report->harmless)
		qd_machine_tell(instance, QD_TELL_SUSPENDED, QD_RESOURCE_ANY, now);
	if (pause == QD_PAUSE_NONE && report->pause != QD_PAUSE_NONE)
		qd_machine_tell(instance, QD_TELL_PAUSE_ENDS, QD_RESOURCE_ANY, now);
	if (pause != report->pause || harmless != report->harmless || abandoned != report->abandoned ||
	    lifecycle->evicted != report->evicted)
		instance->report_is_due = true;
	report->yields = lifecycle->yields; /* it changes with the state */
	report->evicted = lifecycle->evicted;
	report->abandoned = abandoned;
	report->pause = pause;
	report->harmless = harmless;
	instance->armed = instance->armed && !harmless;
}

static enum qd_resource_state shown_state(const struct qd_instance *instance, uint32_t i)
{
	const struct qd_resource *resource = &instance->lifecycle.resources[i];
	return resource->is_ailing && resource->state == QD_RESOURCE_ONLINE ? QD_RESOURCE_FAILED
									    : resource->state;
}

/* For one that is down no further call would show that the machine has recovered. */
static bool suffers(const struct qd_instance *instance, uint32_t i)
{
	const enum qd_resource_state state = instance->lifecycle.resources[i].state;
	return instance->operations[i].cannot_execute && state != QD_RESOURCE_OFFLINE &&
	       state != QD_RESOURCE_FAILED && !qd_instance_in_maintenance(instance);
}

void qd_instance_update_report(struct qd_instance *instance, struct qd_mono now)
{
	struct qd_runner_group *report = &instance->report;
	const bool begun = qd_instance_has_begun(instance);
	const bool known = instance->group != NULL;
	const enum qd_group_is is = !begun && known ? QD_GROUP_IS_STOPPING : qd_instance_state(instance);
	const uint32_t count = known ? instance->group->count : 0;
	const uint64_t definition = known ? instance->definition->table->config : 0;
	uint32_t exposed = 0;
	bool cannot_execute = begun && qd_instance_has_no_memory(instance);
	for (uint32_t i = 0; i < count; i++) {
		const enum qd_resource_state state = begun ? shown_state(instance, i) : QD_RESOURCE_STOPPING;
		cannot_execute = cannot_execute || (begun && suffers(instance, i));
		if (exposed == 0 && state == QD_RESOURCE_ONLINE && instance->lifecycle.resources[i].exposed)
			exposed = i + 1;
		if (i < report->count && report->states[i] == (uint8_t)state)
			continue;
		report->states[i] = (uint8_t)state;
		instance->report_is_due = true;
		if (state == QD_RESOURCE_STUCK)
			explain_stuck(instance, i, now);
	}
	const bool changed = is != report->is;
	if (changed || count != report->count || definition != report->definition ||
	    exposed != report->exposed || cannot_execute != report->cannot_execute)
		instance->report_is_due = true;
	report->cannot_execute = cannot_execute;
	report->exposed = exposed;
	report->definition = definition;
	report->count = count;
	report->is = is;
	if (changed)
		qd_machine_tell(instance, QD_TELL_STATE, QD_RESOURCE_ANY, now);
	update_pause(instance, now);
	update_fitness(instance, now);
}
