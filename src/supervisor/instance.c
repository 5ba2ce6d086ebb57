/* SPDX-License-Identifier: Apache-2.0 */
/* Between an instance's lifecycle and its operations; and its orders. */
#include "group/ocf_status.h"
#include "supervisor/agent.h"
#include "supervisor/instance_internal.h"
#include "supervisor/unreadable.h"

enum {
	CLEARED_MS = 10000,  /* about a takeover */
	SLOW_PROBE_MS = 200, /* a quicker one is made again at the start, which it hardly delays */
};

static struct qd_subject subject_of(struct qd_instance *instance, uint32_t i)
{
	const struct qd_resource *resource = &instance->lifecycle.resources[i];
	return (struct qd_subject){.scope = qd_instance_scope(instance, i),
				   .instance = instance,
				   .index = i,
				   .online = resource->state == QD_RESOURCE_ONLINE,
				   .suspended = resource->suspension == QD_SUSPENSION_PROVED,
				   .observed = resource->state == QD_RESOURCE_ONLINE &&
					       qd_instance_in_maintenance(instance)};
}

/* ------------------------------------------------ requests and answers */

static void take_ask(struct qd_instance *instance, const struct qd_resource_ask *ask, struct qd_mono now)
{
	struct qd_operation *op = &instance->operations[ask->resource];
	const struct qd_resource *resource = &instance->lifecycle.resources[ask->resource];
	instance->due_operations |= bit(ask->resource);
	if (ask->what == QD_DO_START)
		op->token = instance->token;
	if (ask->what == QD_DO_END)
		qd_operation_kill(op, QD_KILL_SCOPE);
	else if (ask->what == QD_DO_CANCEL)
		qd_operation_kill(op, resource->recalled ? QD_KILL_CALL_UNAWAITED : QD_KILL_CALL);
	else
		qd_operation_ask(op, ask->what);
	if (ask->what == QD_DO_END && resource->state == QD_RESOURCE_STOPPING &&
	    resource->stop_phase > QD_STOP_POLITE && !instance->lifecycle.hurried)
		qd_machine_tell(instance, QD_TELL_STOP_FORCED, ask->resource, now);
}

static void take_asks(struct qd_instance *instance, struct qd_mono now)
{
	for (uint32_t i = 0; i < instance->lifecycle.ask_count; i++)
		take_ask(instance, &instance->lifecycle.asks[i], now);
	instance->lifecycle.ask_count = 0;
}

/* Its checks time out sooner than the prober can notice a silence. Has a disk answered in the second half of that time?
 * What has hung up to an earlier silence is explained by that. */
static bool may_wait_for_disks(const struct qd_instance *instance, const struct qd_operation *op,
			       struct qd_mono now)
{
	if (!qd_mono_reached(now, op->hangs_since))
		return false;
	const struct qd_mono since = qd_mono_max(
		op->hangs_since, QD_RULE(HANG_AFTER_SILENCE) ? instance->disks.missed_at : QD_MONO_ZERO);
	const struct qd_mono middle = qd_mono_add(since, qd_span_div(qd_mono_sub(now, since), 2));
	return qd_disk_watch_may_be_silent(&instance->disks, middle) && QD_RULE(HANG_AWAITS_PROBER);
}

/* Without a standby probe no other node would be known to be better off. */
static bool lacks(const struct qd_instance *instance, uint32_t i, struct qd_fault fault)
{
	const struct qd_scope scope = qd_instance_scope(instance, i);
	return fault.status == QD_OCF_LACKS && qd_agent_is_own(&scope) &&
	       scope.resource->rule.standby_interval.ns > 0;
}

/* Adds what the machine knows of the cause of a failure. The lifecycle has not had the answer yet. */
static struct qd_fault fault_of(struct qd_instance *instance, uint32_t i, struct qd_mono now)
{
	const struct qd_resource *resource = &instance->lifecycle.resources[i];
	struct qd_operation *op = &instance->operations[i];
	struct qd_stall *stall = &instance->env->stall;
	const uint64_t who = qd_stall_who(instance->report.id, i);
	struct qd_fault fault = qd_operation_fault(op);
	const bool is_short =
		qd_disk_access_is_troubled(instance->env->memory.access) && QD_RULE(MEMORY_EXCUSES);
	if (resource->busy == QD_DO_START)
		fault.starved = is_short || qd_disk_watch_is_unsettled(&instance->disks);
	fault.lacking = lacks(instance, i, fault);
	if (op->has_spawned || op->outcome == QD_OPERATION_NOT_BEGUN)
		op->cannot_execute = op->outcome == QD_OPERATION_NOT_BEGUN ||
				     (op->outcome == QD_OPERATION_NOT_EXECUTED && qd_operation_may_run(op));
	if (resource->busy == QD_DO_SUSPEND)
		fault.blameless = op->outcome == QD_OPERATION_NOT_BEGUN ||
				  op->outcome == QD_OPERATION_KILLED ||
				  (qd_instance_is_disk(instance, i) && fault.status != QD_OCF_NOT_RUNNING);
	if (!qd_resource_do_is_check(resource->busy))
		return fault;
	const bool unforked = resource->state == QD_RESOURCE_ONLINE && QD_RULE(CHECK_UNFORKED) &&
			      qd_operation_lacks_processes(op, instance->env->machine);
	/* One that could not be carried out shows nothing about a stall. */
	const bool was_aborted = op->outcome == QD_OPERATION_NOT_EXECUTED || (unforked && !resource->ended);
	if (op->has_spawned && !was_aborted) {
		fault.blameless =
			qd_stall_ended(stall, who, resource, instance->lifecycle.rules[i].check_timeout, now);
	} else {
		qd_stall_drop(stall, who);
		fault.blameless = op->outcome == QD_OPERATION_KILLED; /* the runner itself has stood still */
	}
	fault.blameless = fault.blameless || unforked;
	op->cannot_execute = op->cannot_execute || unforked;
	fault.starved = is_short || qd_disk_access_is_troubled(instance->disks.access) ||
			may_wait_for_disks(instance, op, now) ||
			(instance->surroundings.lacking != 0 && qd_step_is_test(op->step));
	return fault;
}

static void note_exposure(struct qd_instance *instance, uint32_t i)
{
	instance->lifecycle.resources[i].exposed = instance->operations[i].exposure == QD_EXPOSURE_FOUND;
}

static void answer(struct qd_instance *instance, uint32_t i, struct qd_mono now)
{
	struct qd_operation *op = &instance->operations[i];
	const struct qd_resource before = instance->lifecycle.resources[i];
	if (before.state == QD_RESOURCE_ONLINE && qd_operation_time(op, now))
		instance->timed |= bit(i);
	enum qd_resource_did did = qd_operation_take(op);
	if (before.state != QD_RESOURCE_ONLINE && before.stop_step == QD_STEP_RECHECK &&
	    qd_operation_may_run(op))
		did = op->did = QD_DID_GOOD; /* whatever else was wrong with it */
	op->fault = fault_of(instance, i, now);
	op->fault.unreadable = qd_unreadable_answer(instance, i, op->fault, now);
	/* The node has held it up, so the next check may be the first to wait for a disk. */
	if (op->fault.blameless)
		op->hangs_since = QD_NEVER;
	note_exposure(instance, i);
	if (before.state == QD_RESOURCE_STARTING || before.state == QD_RESOURCE_ONLINE)
		qd_surroundings_answer(&instance->surroundings, i, op->fault.lacking,
				       instance->env->probe.limit, now);
	qd_lifecycle_done(&instance->lifecycle, i, did, op->fault, now);
	qd_instance_explain_answer(instance, i, &before, now);
	take_asks(instance, now);
}

/* A fork takes its time. So what is frozen comes first, and what is behind a fenced disk last: the group is harmless
 * without that, and a file system has all that there is to write by then. */
static void order_suspension(struct qd_instance *instance)
{
	uint64_t agents = 0, fenced = 0;
	bool freezes = false, unproved = false;
	for (uint32_t i = 0; i < instance->lifecycle.count; i++) {
		const struct qd_operation *op = &instance->operations[i];
		const enum qd_suspend_by by = instance->lifecycle.rules[i].suspend_by;
		if (op->what != QD_DO_SUSPEND || op->phase == QD_OPERATION_IDLE)
			continue;
		const uint64_t asked =
			op->phase == QD_OPERATION_ASKED && op->kill == QD_KILL_NOTHING ? bit(i) : 0;
		agents |= by == QD_SUSPEND_AGENT ? asked : 0;
		fenced |= by == QD_SUSPEND_FENCE ? asked : 0;
		freezes = freezes || (by == QD_SUSPEND_FREEZE && asked != 0);
		unproved = unproved || by != QD_SUSPEND_FENCE;
	}
	instance->due_operations |= agents | fenced;
	instance->due_operations &= ~((freezes ? agents : 0) | (unproved ? fenced : 0));
}

static struct qd_mono deadline_of(const struct qd_instance *instance, struct qd_mono now)
{
	const struct qd_lifecycle *lifecycle = &instance->lifecycle;
	struct qd_mono at = qd_mono_min(qd_lifecycle_deadline(lifecycle), qd_stall_deadline(lifecycle));
	for (uint32_t i = 0; i < lifecycle->count; i++) {
		if ((instance->suspects & bit(i)) != 0 && instance->operations[i].phase == QD_OPERATION_IDLE)
			return now;
		at = qd_mono_min(at, instance->operations[i].poll_at);
	}
	at = qd_mono_min(at, qd_surroundings_deadline(&instance->surroundings, now));
	at = qd_mono_min(at, instance->pending_at);
	return qd_mono_min(at, qd_disk_watch_deadline(&instance->disks));
}

void qd_instance_settle(struct qd_instance *instance, struct qd_mono now)
{
	instance->is_saved = false;
	take_asks(instance, now);
	for (bool answered = true; answered;) {
		answered = false;
		for (uint32_t i = 0; i < instance->lifecycle.count; i++) {
			if (instance->operations[i].phase != QD_OPERATION_DONE)
				continue;
			answer(instance, i, now);
			answered = true;
		}
	}
	qd_instance_note_running(instance);
	order_suspension(instance);
	qd_instance_explain_pending(instance, now);
	instance->next = deadline_of(instance, now);
	qd_instance_update_report(instance, now);
}

bool qd_instance_step(struct qd_instance *instance, struct qd_mono now)
{
	qd_assert(instance->due_operations != 0);
	const uint32_t i = (uint32_t)__builtin_ctzll(instance->due_operations);
	const struct qd_subject subject = subject_of(instance, i);
	struct qd_operation *op = &instance->operations[i];
	instance->due_operations &= ~bit(i);
	const bool spawned = qd_operation_step(op, &subject, now);
	note_exposure(instance, i);
	if (subject.online && qd_resource_do_is_check(instance->lifecycle.resources[i].busy) &&
	    op->has_spawned)
		qd_stall_begun(&instance->env->stall, qd_stall_who(instance->report.id, i), now);
	qd_instance_settle(instance, now);
	return spawned;
}

/* ------------------------------------------------ processes */

bool qd_instance_exited(struct qd_instance *instance, int32_t pid, struct qd_exit exit, struct qd_mono now)
{
	for (uint32_t i = 0; i < instance->lifecycle.count; i++) {
		struct qd_operation *op = &instance->operations[i];
		if (op->child.pid == pid) {
			const struct qd_subject subject = subject_of(instance, i);
			const bool is_agent = op->step == QD_CALL_MAIN;
			qd_operation_exited(op, &subject, exit, now);
			if (is_agent)
				qd_instance_explain_exit(instance, i, now);
			qd_instance_settle(instance, now);
			return true;
		}
		if (op->straggler_pid == pid) {
			qd_operation_straggler_exited(op);
			instance->due_operations |= qd_operation_is_due(op) ? bit(i) : 0;
			qd_instance_settle(instance, now);
			return true;
		}
		if (op->starter_pid == pid) {
			qd_operation_starter_exited(op, exit);
			qd_instance_changed(instance, -1, pid, now);
			instance->due_operations |= op->kill != QD_KILL_NOTHING ? bit(i) : 0;
		}
	}
	return false;
}

void qd_instance_changed(struct qd_instance *instance, int32_t watch, int32_t guard_pid, struct qd_mono now)
{
	for (uint32_t i = 0; i < instance->lifecycle.count; i++) {
		const struct qd_operation *op = &instance->operations[i];
		const bool meant =
			(watch >= 0 && op->watch == watch) || (guard_pid > 0 && op->starter_pid == guard_pid);
		if (op->has_processes && meant) {
			instance->suspects |= bit(i);
			instance->next = now;
		}
	}
}

void qd_instance_leave(const struct qd_instance *instance)
{
	for (uint32_t i = 0; i < instance->lifecycle.count; i++) {
		const struct qd_operation *op = &instance->operations[i];
		const struct qd_scope scope = qd_instance_scope(instance, i);
		if (op->child.pid != 0 &&
		    (qd_resource_do_is_check(op->what) ||
		     (op->what == QD_DO_START && qd_machine_exec_state(&op->child) == QD_EXEC_PENDING)))
			qd_machine_kill_call(&scope, op->child.pid);
	}
}

/* A resource that has lost its processes, or was thawed, is checked at once, and not when its next check is due. */
static void check_suspects(struct qd_instance *instance, struct qd_mono now)
{
	for (uint32_t i = 0; i < instance->lifecycle.count && instance->suspects != 0; i++) {
		if ((instance->suspects & bit(i)) == 0 || instance->operations[i].phase != QD_OPERATION_IDLE)
			continue;
		const struct qd_subject subject = subject_of(instance, i);
		instance->suspects &= ~bit(i);
		if (subject.online && qd_operation_has_died(&instance->operations[i], &subject))
			instance->lifecycle.resources[i].check_at = now;
		if (subject.suspended)
			instance->lifecycle.resources[i].looks_alive_at = now;
	}
}

uint32_t qd_instance_check_now(struct qd_instance *instance, uint32_t most, struct qd_mono now)
{
	uint64_t executing = 0;
	for (uint32_t i = 0; i < instance->lifecycle.count; i++) {
		const struct qd_table_resource *resource = qd_instance_resource(instance, i);
		executing |= !qd_agent_is_command(resource) || resource->tests != 0 ? bit(i) : 0;
	}
	const uint32_t count = qd_lifecycle_check_now(&instance->lifecycle, executing, most, now);
	instance->next = count > 0 ? now : instance->next;
	return count;
}

/* ------------------------------------------------ quorumd's orders */

static void recheck(struct qd_instance *instance, struct qd_mono now)
{
	uint64_t resources = 0;
	for (uint32_t i = 0; i < instance->lifecycle.count; i++) {
		if (!qd_agent_is_rechecked(instance->definition->table, qd_instance_resource(instance, i)))
			continue;
		resources |= bit(i);
		instance->operations[i].token = 0; /* what it finds was started with none */
	}
	qd_lifecycle_recheck(&instance->lifecycle, resources, now);
	take_asks(instance, now);
}

/* What maintenance has left alone runs on, under the token of this order. */
static void claim(struct qd_instance *instance)
{
	if (instance->lifecycle.wanted)
		instance->token = instance->order.token;
	for (uint32_t i = 0; i < instance->lifecycle.count; i++)
		if (instance->operations[i].token == 0)
			instance->operations[i].token = instance->token;
	instance->is_unclaimed = false;
}

static void start(struct qd_instance *instance, struct qd_mono now)
{
	struct qd_lifecycle *lifecycle = &instance->lifecycle;
	if (instance->is_unclaimed)
		claim(instance);
	instance->is_unasked = false;
	instance->armed = true;
	const bool same_token = instance->order.token == instance->token;
	if (lifecycle->wanted && !lifecycle->given_up && !lifecycle->early && same_token) {
		qd_lifecycle_confirm(lifecycle, now);
		return;
	}
	const bool goes_on = qd_group_awaits_order(qd_lifecycle_group_state(lifecycle));
	if (!same_token && !goes_on) { /* what was started with another token is not this start's */
		qd_lifecycle_stop(lifecycle, now);
		take_asks(instance, now);
	}
	if (qd_instance_is_down(instance) && qd_mono_reached(now, instance->cleared_until) &&
	    !qd_instance_in_maintenance(instance) && QD_RULE(STRAY_AT_START))
		recheck(instance, now);
	instance->cleared_until = QD_MONO_ZERO;
	instance->token = instance->order.token;
	if (!goes_on)
		qd_instance_clear_reason(instance, now);
	if (instance->order.kind == QD_GROUP_ORDER_RECOVER)
		qd_lifecycle_recover(lifecycle, now);
	else
		qd_lifecycle_start(lifecycle, now);
}

/* After a break the leader has decided anew. A group that awaits an order gets its token with that. */
static void resume(struct qd_instance *instance, struct qd_mono now)
{
	if (!qd_group_awaits_order(qd_instance_state(instance)) && !instance->is_unclaimed)
		instance->token = instance->order.token;
	instance->armed = true;
	qd_lifecycle_resume(&instance->lifecycle, now);
}

static void evict(struct qd_instance *instance, struct qd_mono now)
{
	const bool has_no_memory = qd_instance_has_no_memory(instance);
	const bool is_unreadable = qd_unreadable_resource(instance) != QD_RESOURCE_ANY;
	const bool hurries = has_no_memory || (is_unreadable && qd_unreadable_needs_reset(instance));
	if (!has_no_memory && !is_unreadable && instance->disks.access != QD_ACCESS_LOST &&
	    (instance->surroundings.lacking != 0 || instance->env->memory.access != QD_ACCESS_UNKNOWN)) {
		qd_lifecycle_stop(&instance->lifecycle, now); /* with its disks it can stop in order */
		return;
	}
	qd_instance_explain_eviction(instance, now);
	qd_lifecycle_evict(&instance->lifecycle, now);
	if (hurries) { /* a polite stop would only use up its time */
		take_asks(instance, now);
		qd_lifecycle_hurry(&instance->lifecycle, now);
	}
}

/* Of an instance that has begun. */
static void execute(struct qd_instance *instance, struct qd_mono now)
{
	switch (instance->order.kind) {
	case QD_GROUP_ORDER_START:
	case QD_GROUP_ORDER_RECOVER:
		start(instance, now);
		return;
	case QD_GROUP_ORDER_STOP:
		qd_lifecycle_stop(&instance->lifecycle, now);
		return;
	case QD_GROUP_ORDER_EVICT:
		evict(instance, now);
		return;
	case QD_GROUP_ORDER_SUSPEND:
		qd_lifecycle_suspend(&instance->lifecycle, now);
		return;
	case QD_GROUP_ORDER_RESUME:
		if (instance->lifecycle.suspended)
			resume(instance, now);
		return;
	case QD_GROUP_ORDER_NONE:
	case QD_GROUP_ORDER_COUNT:
		break;
	}
	QD_UNREACHABLE("order to a group");
}

/* A start waits for a lease and for the newest definition. */
static void obey(struct qd_instance *instance, enum qd_obeys obeys, struct qd_mono now)
{
	const enum qd_group_order_kind kind = instance->order.kind;
	const bool starts = kind == QD_GROUP_ORDER_START || kind == QD_GROUP_ORDER_RECOVER;
	if (instance->age == QD_INSTANCE_REMOVED) {
		if (starts)
			qd_instance_explain(instance, QD_REASON_NOT_CONFIGURED, QD_RESOURCE_ANY, now);
	} else if (starts && qd_instance_is_outdated(instance) &&
		   qd_instance_state(instance) == QD_GROUP_IS_STUCK) {
		/* It is answered by that: quorumd believes no report from before its order. */
	} else if (!qd_instance_has_begun(instance) || (starts && qd_instance_is_outdated(instance)) ||
		   ((starts || kind == QD_GROUP_ORDER_RESUME) && obeys != QD_OBEYS_ALL) ||
		   obeys == QD_OBEYS_NOTHING ||
		   (kind == QD_GROUP_ORDER_STOP && qd_lifecycle_awaits_recall(&instance->lifecycle))) {
		return;
	} else {
		execute(instance, now);
	}
	instance->order.kind = QD_GROUP_ORDER_NONE;
	instance->turn = instance->order.turn;
	instance->report_is_due = true;
}

void qd_instance_poll(struct qd_instance *instance, enum qd_obeys obeys, struct qd_mono now)
{
	for (uint32_t i = 0; i < instance->lifecycle.count; i++) {
		if (!qd_mono_reached(now, instance->operations[i].poll_at))
			continue;
		const struct qd_subject subject = subject_of(instance, i);
		qd_operation_poll(&instance->operations[i], &subject, now);
	}
	check_suspects(instance, now);
	qd_disk_watch_expire(&instance->disks, now);
	qd_instance_update_access(instance, now);
	if (qd_stall_calls_others(&instance->env->stall, instance->report.id, &instance->lifecycle, now))
		instance->env->check_is_half_over = true;
	if (qd_instance_has_begun(instance))
		qd_lifecycle_poll(&instance->lifecycle, now);
	take_asks(instance, now);
	if (instance->order.kind != QD_GROUP_ORDER_NONE)
		obey(instance, obeys, now);
	qd_instance_settle(instance, now);
}

/* ------------------------------------------------ the supervisor's orders */

void qd_instance_stop(struct qd_instance *instance, struct qd_mono now)
{
	if (qd_instance_has_begun(instance))
		qd_lifecycle_stop(&instance->lifecycle, now);
	qd_instance_settle(instance, now);
}

void qd_instance_suspend(struct qd_instance *instance, struct qd_mono now)
{
	if (qd_instance_has_begun(instance))
		qd_lifecycle_suspend(&instance->lifecycle, now);
	qd_instance_settle(instance, now);
}

void qd_instance_hurry(struct qd_instance *instance, struct qd_mono now)
{
	if (qd_instance_has_begun(instance))
		qd_lifecycle_hurry(&instance->lifecycle, now);
	qd_instance_settle(instance, now);
}

void qd_instance_set_maintenance(struct qd_instance *instance, bool on, struct qd_mono now)
{
	if (!qd_instance_has_begun(instance) || qd_instance_in_maintenance(instance) == on)
		return;
	qd_machine_tell(instance, on ? QD_TELL_MAINTENANCE_BEGINS : QD_TELL_MAINTENANCE_ENDS, QD_RESOURCE_ANY,
			now);
	instance->armed = instance->armed && !on; /* the next start is */
	instance->is_unclaimed = true;
	if (instance->report.reason == QD_REASON_AILING)
		qd_instance_clear_reason(instance, now);
	qd_lifecycle_set_maintenance(&instance->lifecycle, on, now);
	for (uint32_t i = 0; i < instance->lifecycle.count; i++) {
		instance->operations[i].was_left_alone = true;
		/* An agent that cannot be called proves no stop. */
		const bool is_open = instance->lifecycle.resources[i].stop_step == QD_STEP_ADOPT ||
				     instance->operations[i].presence == QD_PRESENCE_UNSTARTED;
		if (is_open && QD_RULE(MAINTENANCE_UNPROVED))
			instance->operations[i].presence = QD_PRESENCE_SEEN;
	}
	qd_instance_settle(instance, now);
}

/* A group that an operator has stopped runs nowhere else, and may have been started here for a repair. */
void qd_instance_found_copy(struct qd_instance *instance, struct qd_mono now)
{
	instance->cleared_until = QD_MONO_ZERO;
	if (!qd_instance_has_begun(instance) || !qd_instance_is_down(instance) ||
	    instance->age != QD_INSTANCE_CURRENT || instance->group->wanted == 0 || instance->is_unasked ||
	    qd_instance_in_maintenance(instance) || !QD_RULE(STRAY_STANDBY))
		return;
	recheck(instance, now);
	qd_instance_settle(instance, now);
}

void qd_instance_cleared(struct qd_instance *instance, struct qd_mono begun_at, struct qd_span took)
{
	if (took.ns < qd_span_ms(SLOW_PROBE_MS).ns)
		return;
	instance->cleared_until =
		QD_RULE(STRAY_ANSWER_ENDS) ? qd_mono_add(begun_at, qd_span_ms(CLEARED_MS)) : QD_NEVER;
}

void qd_instance_probed(struct qd_instance *instance, uint32_t objections, struct qd_mono now)
{
	const bool was_banned = instance->report.is == QD_GROUP_IS_FAILED;
	if (!qd_instance_has_begun(instance) || !qd_instance_is_down(instance))
		return;
	qd_surroundings_probed(&instance->surroundings, objections != QD_PROBE_REFUSES,
			       instance->env->probe.limit, now);
	qd_lifecycle_probed(&instance->lifecycle, objections, now);
	if (was_banned && !instance->lifecycle.given_up)
		qd_machine_tell(instance, QD_TELL_BAN_LIFTED, QD_RESOURCE_ANY, now);
	qd_instance_settle(instance, now);
}

void qd_instance_link_changed(struct qd_instance *instance, struct qd_mono now)
{
	qd_surroundings_changed(&instance->surroundings, now);
	qd_instance_update_access(instance, now);
}

/* ------------------------------------------------ an operator's orders */

static bool is_meant(const struct qd_instance *instance, uint32_t i, uint32_t resource_id)
{
	return resource_id == 0 || qd_instance_resource_id(instance, i) == resource_id;
}

void qd_instance_fail(struct qd_instance *instance, uint32_t resource_id, struct qd_mono now)
{
	for (uint32_t i = 0; i < instance->lifecycle.count && !qd_instance_in_maintenance(instance); i++) {
		if (!is_meant(instance, i, resource_id) ||
		    instance->lifecycle.resources[i].state != QD_RESOURCE_ONLINE)
			continue;
		qd_lifecycle_ended(&instance->lifecycle, i, now);
		qd_instance_explain(instance, QD_REASON_FAILED_BY_ORDER, i, now);
		qd_instance_settle(instance, now);
	}
}

void qd_instance_restart(struct qd_instance *instance, uint32_t resource_id, struct qd_mono now)
{
	uint64_t meant = 0;
	for (uint32_t i = 0; i < instance->lifecycle.count; i++)
		meant |= is_meant(instance, i, resource_id) ? bit(i) : 0;
	qd_lifecycle_restart(&instance->lifecycle, meant, now);
	qd_instance_settle(instance, now);
}

void qd_instance_reset(struct qd_instance *instance, uint32_t resource_id, struct qd_mono now)
{
	if (qd_instance_is_outdated(instance))
		instance->age = qd_instance_state(instance) == QD_GROUP_IS_STUCK ? QD_INSTANCE_TRUSTING
										 : QD_INSTANCE_OUTDATED;
	if (resource_id == 0)
		qd_machine_tell(instance, QD_TELL_FAILURES_CLEARED, QD_RESOURCE_ANY, now);
	for (uint32_t i = 0; i < instance->lifecycle.count; i++) {
		if (!is_meant(instance, i, resource_id))
			continue;
		qd_machine_tell(instance, QD_TELL_FAILURES_CLEARED, i, now);
		if (instance->report.culprit == i)
			qd_instance_clear_reason(instance, now);
		instance->operations[i].checks = (struct qd_check_durations){0};
		instance->timed |= bit(i);
		qd_lifecycle_reset(&instance->lifecycle, i, now);
		qd_instance_settle(instance, now);
	}
}
