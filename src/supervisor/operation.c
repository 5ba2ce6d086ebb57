/* SPDX-License-Identifier: Apache-2.0 */
#include "supervisor/operation.h"

#include "core/rules.h"
#include "group/ocf_status.h"
#include "supervisor/agent.h"

#include <errno.h>
#include <string.h>

enum {
	LEFTOVER_MS = 2000, /* what a stop left behind has this long to end by itself */
	CHECK_LEFT_MS = 50, /* as long as the processes of a check itself may take to go */
	STAYS_MS = 200,	    /* a command that ends sooner was not started */
	FREEZING_MS =
		30, /* a process that is not frozen by then sleeps in the kernel, and freezes when it wakes */
	DYING_MS = 100,	   /* a call that has not ended so long after SIGKILL sleeps in the kernel */
	POLL_FIRST_MS = 1, /* then ever slower */
	POLL_LAST_MS = 100,
};

/* ------------------------------------------------ states */

static void move(struct qd_operation *op, enum qd_operation_phase to)
{
	enum {
		IDLE = 1 << QD_OPERATION_IDLE,
		ASKED = 1 << QD_OPERATION_ASKED,
		QUEUED = 1 << QD_OPERATION_QUEUED,
		RUNNING = 1 << QD_OPERATION_RUNNING,
		LEAVING = 1 << QD_OPERATION_LEAVING,
		FREEZING = 1 << QD_OPERATION_FREEZING,
		DONE = 1 << QD_OPERATION_DONE,
	};
	static const uint16_t allowed[QD_OPERATION_PHASE_COUNT] = {
		[QD_OPERATION_IDLE] = ASKED,
		[QD_OPERATION_ASKED] = QUEUED | RUNNING | LEAVING | FREEZING | DONE,
		[QD_OPERATION_QUEUED] = ASKED | DONE,
		[QD_OPERATION_RUNNING] = RUNNING | LEAVING | DONE,
		[QD_OPERATION_LEAVING] = RUNNING | DONE,
		[QD_OPERATION_FREEZING] = DONE,
		[QD_OPERATION_DONE] = IDLE,
	};
	qd_assert((allowed[op->phase] >> to & 1) != 0);
	op->phase = to;
}

static bool is_killed(const struct qd_operation *op)
{
	return op->outcome == QD_OPERATION_KILLED;
}

static void set_outcome(struct qd_operation *op, enum qd_operation_outcome outcome)
{
	if (!is_killed(op))
		op->outcome = outcome;
}

static void finish(struct qd_operation *op, enum qd_resource_did did)
{
	move(op, QD_OPERATION_DONE);
	op->did = did;
	op->poll_at = QD_NEVER;
}

static void fail(struct qd_operation *op, enum qd_operation_outcome outcome)
{
	set_outcome(op, outcome);
	finish(op, QD_DID_BAD);
}

static void poll_again(struct qd_operation *op, struct qd_mono now)
{
	op->poll_at = qd_mono_add(now, op->pause);
	op->pause = qd_span_mul(op->pause, 2);
	if (op->pause.ns > qd_span_ms(POLL_LAST_MS).ns)
		op->pause = qd_span_ms(POLL_LAST_MS);
}

static void poll_soon(struct qd_operation *op, struct qd_mono now)
{
	op->pause = qd_span_ms(POLL_FIRST_MS);
	poll_again(op, now);
}

void qd_operation_init(struct qd_operation *op, bool is_noted)
{
	*op = (struct qd_operation){.poll_at = QD_NEVER,
				    .leave_by = QD_NEVER,
				    .hangs_since = QD_NEVER,
				    .unreadable_at = QD_NEVER,
				    .watch = -1,
				    .presence = is_noted ? QD_PRESENCE_NOTED : QD_PRESENCE_NONE,
				    .is_noted = is_noted};
}

bool qd_operation_may_run(const struct qd_operation *op)
{
	return op->presence == QD_PRESENCE_SEEN ||
	       (op->presence == QD_PRESENCE_NOTED && QD_RULE(GROUP_UNCHECKED));
}

void qd_operation_ask(struct qd_operation *op, enum qd_resource_do what)
{
	qd_assert(what != QD_DO_NONE && what != QD_DO_END && what != QD_DO_CANCEL);
	move(op, QD_OPERATION_ASKED);
	op->what = what;
	op->step = QD_CALL_MAIN;
	op->outcome = QD_OPERATION_ANSWERED;
	op->exit = (struct qd_exit){0};
	op->has_spawned = false;
	op->begun_at = QD_NEVER;
	op->line.test = QD_CAUSE_COUNT;
	op->line.text[0] = '\0';
	if (what == QD_DO_STOP) {
		op->stop_count++;
	} else if (what == QD_DO_START) {
		op->presence = QD_PRESENCE_SEEN;
		op->exposure = QD_EXPOSURE_UNSEEN;
		op->stop_count = 0;
		op->stop_exit = (struct qd_exit){0};
		op->stop_line[0] = '\0';
	}
}

void qd_operation_kill(struct qd_operation *op, enum qd_operation_kill what)
{
	op->kill = what > op->kill ? what : op->kill;
	if (what == QD_KILL_SCOPE)
		op->stop_count |= 1; /* the next stop is forced */
	if (op->phase != QD_OPERATION_IDLE)
		op->outcome = QD_OPERATION_KILLED;
	if (op->phase == QD_OPERATION_ASKED || op->phase == QD_OPERATION_QUEUED ||
	    op->phase == QD_OPERATION_FREEZING)
		finish(op, QD_DID_BAD);
}

static bool start_awaits_tests(const struct qd_operation *op)
{
	return op->phase == QD_OPERATION_RUNNING && op->what == QD_DO_START && qd_step_is_test(op->step) &&
	       op->outcome == QD_OPERATION_ANSWERED;
}

void qd_operation_change_tests(struct qd_operation *op)
{
	if (start_awaits_tests(op) && op->kill == QD_KILL_NOTHING)
		op->kill = QD_KILL_OLD_TESTS;
}

bool qd_operation_is_due(const struct qd_operation *op)
{
	return op->kill != QD_KILL_NOTHING || op->phase == QD_OPERATION_ASKED;
}

enum qd_resource_did qd_operation_take(struct qd_operation *op)
{
	move(op, QD_OPERATION_IDLE);
	if (op->did == QD_DID_STOPPED)
		op->stop_count = 0;
	const bool hangs = qd_resource_do_is_check(op->what) && is_killed(op);
	op->hangs_since = hangs ? qd_mono_min(op->hangs_since, op->begun_at) : QD_NEVER;
	return op->did;
}

/* ------------------------------------------------ the resource's processes */

/* The call is the command itself. */
static bool launches_command(const struct qd_operation *op, const struct qd_subject *subject)
{
	return op->what == QD_DO_START && op->step == QD_CALL_MAIN &&
	       qd_agent_is_command(subject->scope.resource);
}

static void watch(struct qd_operation *op, const struct qd_scope *scope, int32_t starter_pid)
{
	op->starter_pid = starter_pid;
	op->main_process = QD_MAIN_UNKNOWN;
	op->watch = qd_machine_watch(scope);
	op->has_processes = !qd_machine_is_empty(scope);
}

/* A command's guard tells of a crash also to a later runner, and after the first process has left a daemon. */
static bool has_crashed(struct qd_operation *op, const struct qd_scope *scope)
{
	const bool unknown = op->main_process == QD_MAIN_UNKNOWN ||
			     (op->main_process == QD_MAIN_ENDED && qd_exit_is_good(op->main_exit));
	if (unknown && qd_agent_is_command(scope->resource)) {
		op->main_exit = qd_machine_main_exit(scope);
		op->main_process = qd_exit_is_good(op->main_exit) ? op->main_process : QD_MAIN_ENDED;
	}
	return op->main_process == QD_MAIN_ENDED && !qd_exit_is_good(op->main_exit) && QD_RULE(GROUP_CRASH);
}

static bool uses_too_much(struct qd_operation *op, const struct qd_scope *scope)
{
	const struct qd_resource_rule *rule = &scope->resource->rule;
	if (rule->max_tasks == 0 && rule->max_memory_mib == 0)
		return false;
	const struct qd_usage usage = qd_machine_usage(scope);
	const bool tasks = rule->max_tasks != 0 && usage.tasks > rule->max_tasks;
	if (!tasks && (rule->max_memory_mib == 0 || usage.memory_mib <= rule->max_memory_mib))
		return false;
	set_outcome(op, tasks ? QD_OPERATION_MANY_TASKS : QD_OPERATION_MUCH_MEMORY);
	op->found = tasks ? usage.tasks : usage.memory_mib;
	return true;
}

/* Of a resource that runs: whether it has the processes that it should, and they use no more than they may. */
static enum qd_resource_did judge_processes(struct qd_operation *op, const struct qd_subject *subject)
{
	const struct qd_scope *scope = &subject->scope;
	const uint32_t least = qd_agent_is_unit(scope->resource) ? 0 : scope->resource->rule.at_least;
	if (has_crashed(op, scope) && subject->online) {
		set_outcome(op, QD_OPERATION_COMMAND_ENDED);
		return QD_DID_BAD;
	}
	op->found = least > 0 ? qd_machine_count(scope) : 0;
	if (op->found < least) {
		set_outcome(op, QD_OPERATION_FEW_PROCESSES);
		return QD_DID_BAD;
	}
	return subject->online && op->what == QD_DO_LOOKS_ALIVE && uses_too_much(op, scope) ? QD_DID_BAD
											    : QD_DID_GOOD;
}

static void adopt_manual_start(struct qd_operation *op, const struct qd_subject *subject, struct qd_mono now)
{
	const bool seeks = op->was_left_alone && QD_RULE(MAINTENANCE_BY_HAND);
	const bool is_only_copy = seeks && qd_machine_is_empty(&subject->scope);
	op->was_left_alone = false;
	op->found = seeks ? (uint64_t)qd_machine_take_manual_start(&subject->scope) : 0;
	if (op->found == 0)
		return;
	if (is_only_copy) /* a second one ends with the first */
		watch(op, &subject->scope, 0);
	qd_machine_tell(subject->instance, QD_TELL_MANUAL_START, subject->index, now);
}

bool qd_operation_has_died(struct qd_operation *op, const struct qd_subject *subject)
{
	const bool crashed = has_crashed(op, &subject->scope);
	if (!op->has_processes || (!crashed && !qd_machine_is_empty(&subject->scope)))
		return false;
	op->has_processes = false;
	if (!qd_agent_is_command(subject->scope.resource))
		op->main_process = QD_MAIN_GONE;
	return true;
}

void qd_operation_starter_exited(struct qd_operation *op, struct qd_exit exit)
{
	if (op->main_process != QD_MAIN_RUNS)
		return; /* its guard has told already */
	op->main_process = QD_MAIN_ENDED;
	op->main_exit = exit;
	/* It will never pass its tests. One that ended well may have left a daemon. */
	if (op->phase == QD_OPERATION_RUNNING && op->what == QD_DO_START && op->step == QD_CALL_TESTS &&
	    !qd_exit_is_good(exit)) {
		op->kill = QD_KILL_SCOPE;
		set_outcome(op, QD_OPERATION_COMMAND_ENDED);
	}
}

void qd_operation_straggler_exited(struct qd_operation *op)
{
	op->straggler_pid = 0;
	if (op->phase == QD_OPERATION_QUEUED)
		move(op, QD_OPERATION_ASKED);
}

/* ------------------------------------------------ whether freezing is enough */

static bool is_inspected(const struct qd_table_resource *resource)
{
	const enum qd_suspend_by by = resource->rule.suspend_by;
	return resource->rule.on_quorum_loss == QD_ON_LOSS_AUTO &&
	       (by == QD_SUSPEND_FREEZE || (by == QD_SUSPEND_AGENT && qd_agent_is_unit(resource)));
}

/* With the first check after a start, and with each thorough one. */
static bool inspects(const struct qd_operation *op, const struct qd_subject *subject)
{
	const bool is_due = op->what == QD_DO_CHECK ||
			    (op->what == QD_DO_LOOKS_ALIVE && op->exposure == QD_EXPOSURE_UNSEEN);
	return is_due && subject->online && !subject->observed && is_inspected(subject->scope.resource);
}

static void set_exposure(struct qd_operation *op, const struct qd_subject *subject, bool found,
			 struct qd_mono now)
{
	if (found && op->exposure != QD_EXPOSURE_FOUND)
		qd_machine_tell(subject->instance, QD_TELL_EXPOSED, subject->index, now);
	op->exposure = found ? QD_EXPOSURE_FOUND : QD_EXPOSURE_NONE;
}

/* A unit's processes are for its agent to see. True: it is exposed. */
static bool inspect_scope(struct qd_operation *op, const struct qd_subject *subject, struct qd_mono now)
{
	if (!is_inspected(subject->scope.resource) || qd_agent_is_unit(subject->scope.resource))
		return false;
	set_exposure(op, subject, qd_machine_is_exposed(&subject->scope, op->line.text), now);
	return op->exposure == QD_EXPOSURE_FOUND;
}

/* ------------------------------------------------ the steps of an operation */

static bool is_forced(const struct qd_operation *op)
{
	return op->what == QD_DO_STOP && op->stop_count % 2 == 0;
}

/* The stop of quorumd's own address does no more than that, and its agent may be on a disk that has failed. */
static bool withdraws(const struct qd_operation *op, const struct qd_scope *scope)
{
	const bool is_address =
		scope->resource->kind == QD_AGENT_OCF && scope->resource->rule.suspend_by == QD_SUSPEND_AGENT;
	return is_address && (op->what == QD_DO_SUSPEND ||
			      (is_forced(op) && qd_agent_is_own(scope) && QD_RULE(ADDRESS_UNEXECUTED)));
}

/* True: a process was started. Otherwise the operation is done. */
static bool spawn(struct qd_operation *op, const struct qd_subject *subject, enum qd_agent_step step,
		  struct qd_mono now)
{
	const struct qd_call call = {.what = op->what,
				     .step = step,
				     .token = op->token,
				     .forced = is_forced(op),
				     .inspects = inspects(op, subject) &&
						 qd_agent_is_unit(subject->scope.resource),
				     .withdraws = withdraws(op, &subject->scope),
				     .online = subject->online && !subject->observed,
				     .has_run = op->presence == QD_PRESENCE_SEEN};
	op->step = step;
	op->problem = qd_machine_spawn(&subject->scope, &call, &op->child);
	if (op->problem != 0) {
		fail(op, QD_OPERATION_NOT_BEGUN);
		return false;
	}
	move(op, QD_OPERATION_RUNNING);
	op->has_spawned = true;
	op->exec = QD_EXEC_DONE;
	op->leave_by = QD_NEVER;
	op->poll_at = launches_command(op, subject) ? qd_mono_add(now, qd_span_ms(STAYS_MS)) : QD_NEVER;
	op->pause = qd_span_ms(POLL_FIRST_MS);
	return true;
}

/* Returns its pid. */
static int32_t release_child(struct qd_operation *op, const struct qd_scope *scope)
{
	const int32_t pid = op->child.pid;
	qd_machine_release(scope->machine, &op->child, &op->line);
	op->child = (struct qd_child){0};
	return pid;
}

/* Its call was killed. The answer does not wait for the end of that any longer. */
static void abandon_call(struct qd_operation *op, const struct qd_scope *scope)
{
	op->straggler_pid = release_child(op, scope);
	op->straggler_does = op->what;
	finish(op, QD_DID_BAD);
}

static enum qd_agent_step first_step_of_start(const struct qd_table_resource *resource)
{
	return qd_agent_has_hooks(resource) ? QD_CALL_OPEN : QD_CALL_MAIN;
}

/* The step that follows one with this result; QD_CALL_COUNT: none. */
static enum qd_agent_step next_step(const struct qd_operation *op, const struct qd_subject *subject,
				    enum qd_resource_did did)
{
	const struct qd_table_resource *resource = subject->scope.resource;
	const bool has_tests = resource->tests != 0 &&
			       (op->what == QD_DO_START || (op->what == QD_DO_CHECK && subject->online));
	const bool closes =
		qd_agent_has_hooks(resource) && op->presence == QD_PRESENCE_SEEN && !subject->online;
	if (is_killed(op))
		return QD_CALL_COUNT;
	if (op->step == QD_CALL_AWAITED && did == QD_DID_GOOD)
		return first_step_of_start(resource);
	if (op->step == QD_CALL_OPEN && did == QD_DID_GOOD)
		return QD_CALL_MAIN;
	if (op->step == QD_CALL_MAIN && did == QD_DID_GOOD && has_tests)
		return QD_CALL_TESTS;
	return op->step == QD_CALL_MAIN && did == QD_DID_STOPPED && closes ? QD_CALL_CLOSE : QD_CALL_COUNT;
}

static void end_step(struct qd_operation *op, const struct qd_subject *subject, enum qd_resource_did did,
		     struct qd_mono now)
{
	const enum qd_agent_step next = next_step(op, subject, did);
	const bool never_began = op->step == QD_CALL_AWAITED && next == QD_CALL_COUNT;
	/* Before the close, which is not tried again if it fails. */
	if (never_began || (did == QD_DID_STOPPED && !subject->online))
		op->presence = QD_PRESENCE_NONE;
	else if (next == QD_CALL_TESTS) /* it runs */
		op->presence = QD_PRESENCE_SEEN;
	if (next == QD_CALL_COUNT)
		finish(op, never_began ? QD_DID_BAD : did);
	else
		(void)spawn(op, subject, next, now); /* it is running, or done */
}

static void poll_leaving(struct qd_operation *op, const struct qd_subject *subject, struct qd_mono now)
{
	const bool late = qd_mono_reached(now, op->leave_by);
	if (qd_machine_is_empty(&subject->scope)) {
		/* A scope is empty a moment before the exit status is there. */
		if (op->what == QD_DO_CHECK && op->main_process == QD_MAIN_RUNS && !late)
			poll_again(op, now);
		else
			end_step(op, subject, op->did, now);
		return;
	}
	if (late && op->what != QD_DO_STOP) {
		fail(op, QD_OPERATION_PROCESSES_LEFT);
		return;
	}
	if (late)
		qd_machine_kill(&subject->scope, 0);
	poll_again(op, now);
}

/* The result counts once the scope is empty. */
static void leave(struct qd_operation *op, const struct qd_subject *subject, enum qd_resource_did did,
		  struct qd_mono now)
{
	const bool stops = op->what == QD_DO_STOP;
	move(op, QD_OPERATION_LEAVING);
	op->did = did;
	op->pause = qd_span_ms(POLL_FIRST_MS);
	if (is_killed(op))
		op->leave_by = now;
	else if (stops && qd_agent_is_command(subject->scope.resource))
		op->leave_by = QD_NEVER; /* they are the resource, and have all the time that it has */
	else
		op->leave_by = qd_mono_add(now, qd_span_ms(stops ? LEFTOVER_MS : CHECK_LEFT_MS));
	poll_leaving(op, subject, now);
}

/* Its agent has nothing to undo, and would hang where the start did. In maintenance an operator may have started it. */
static bool is_unstarted(const struct qd_operation *op)
{
	return op->presence == QD_PRESENCE_UNSTARTED && !op->was_left_alone;
}

/* A command is its processes. */
static void stop_or_check_command(struct qd_operation *op, const struct qd_subject *subject,
				  struct qd_mono now)
{
	if (!subject->observed)
		adopt_manual_start(op, subject, now);
	const bool empty = qd_machine_is_empty(&subject->scope);
	if (subject->observed && (empty || has_crashed(op, &subject->scope)) &&
	    qd_machine_has_manual_start(&subject->scope)) {
		end_step(op, subject, QD_DID_GOOD, now);
		return;
	}
	if (empty)
		set_outcome(op, QD_OPERATION_COMMAND_ENDED);
	if (op->what == QD_DO_STOP) {
		if (!empty)
			qd_machine_signal(&subject->scope, subject->scope.resource->rule.stop_signal);
		leave(op, subject, QD_DID_GOOD, now);
	} else if (op->what == QD_DO_CHECK && empty && op->main_process == QD_MAIN_RUNS && subject->online) {
		leave(op, subject, QD_DID_STOPPED, now);
	} else {
		end_step(op, subject, empty ? QD_DID_STOPPED : judge_processes(op, subject), now);
	}
}

static void freeze(struct qd_operation *op, const struct qd_scope *scope, struct qd_mono now)
{
	if (qd_machine_is_empty(scope)) { /* then freezing proves nothing */
		fail(op, QD_OPERATION_COMMAND_ENDED);
	} else if (!qd_machine_freeze(scope, true)) {
		fail(op, QD_OPERATION_NOT_FROZEN);
	} else {
		move(op, QD_OPERATION_FREEZING);
		op->watch = qd_machine_watch(scope); /* for a thaw; an earlier runner may have started it */
		op->has_processes = true;
		op->leave_by = qd_mono_add(now, qd_span_ms(FREEZING_MS));
		poll_soon(op, now);
	}
}

/* True: a process was started. */
static bool suspend_or_resume(struct qd_operation *op, const struct qd_subject *subject, struct qd_mono now)
{
	const struct qd_scope *scope = &subject->scope;
	const bool freezes =
		op->what == QD_DO_SUSPEND && scope->resource->rule.suspend_by == QD_SUSPEND_FREEZE;
	/* No check may have run since the maintenance. */
	if (freezes && qd_agent_is_command(scope->resource) && QD_RULE(MAINTENANCE_BEFORE_FREEZE))
		adopt_manual_start(op, subject, now);
	if (freezes && subject->suspended)
		finish(op, qd_machine_is_freezing(scope) ? QD_DID_GOOD : QD_DID_BAD);
	else if (freezes)
		freeze(op, scope, now);
	else if (op->what == QD_DO_RESUME && qd_machine_is_freezing(scope))
		finish(op, qd_machine_freeze(scope, false) ? QD_DID_GOOD : QD_DID_BAD);
	else if (qd_agent_is_own(scope) || scope->resource->rule.suspend_by == QD_SUSPEND_AGENT)
		return spawn(op, subject, QD_CALL_MAIN, now);
	else
		finish(op, QD_DID_GOOD);
	return false;
}

/* True: a process was started. */
static bool begin_start(struct qd_operation *op, const struct qd_subject *subject, struct qd_mono now)
{
	const struct qd_table_resource *resource = subject->scope.resource;
	return spawn(op, subject,
		     qd_agent_awaits_tests(&resource->rule) ? QD_CALL_AWAITED : first_step_of_start(resource),
		     now);
}

/* True: a process was started. */
static bool begin(struct qd_operation *op, const struct qd_subject *subject, struct qd_mono now)
{
	const struct qd_scope *scope = &subject->scope;
	op->begun_at = now;
	if (op->what == QD_DO_START && !qd_agent_is_command(scope->resource))
		op->was_left_alone = false; /* it counts as stopped */
	if (op->what == QD_DO_SUSPEND || op->what == QD_DO_RESUME)
		return suspend_or_resume(op, subject, now);
	if (subject->observed && qd_machine_is_freezing(scope)) { /* by the operator */
		finish(op, QD_DID_BAD);
		return false;
	}
	if (qd_machine_is_freezing(scope)) { /* by an earlier runner, or the freeze was called off */
		if (QD_RULE(SUSPENDED_KILLED))
			qd_machine_kill(scope, 0);
		else
			(void)qd_machine_freeze(scope, false); /* its stop follows either way */
	}
	if (op->what == QD_DO_START)
		return begin_start(op, subject, now);
	/* What cannot be killed is harmless only if it would be when frozen. */
	if (inspects(op, subject) || (op->what == QD_DO_STOP && op->exposure != QD_EXPOSURE_FOUND))
		(void)inspect_scope(op, subject, now); /* the lifecycle goes by `exposure` */
	if (op->straggler_pid != 0 && subject->online && qd_resource_do_is_check(op->what)) {
		move(op, QD_OPERATION_QUEUED); /* it would only go to sleep beside that one */
		op->has_spawned = true;
	} else if (op->what == QD_DO_LOOKS_ALIVE && !qd_agent_has_hooks(scope->resource) &&
		   !qd_machine_is_empty(scope)) {
		if (!op->has_processes) /* an earlier runner has started it */
			op->watch = qd_machine_watch(scope);
		op->has_processes = true;
		finish(op, judge_processes(op, subject));
	} else if (op->what == QD_DO_CHECK && subject->online && uses_too_much(op, scope)) {
		finish(op, QD_DID_BAD); /* before the agent, for which it may have left no room */
	} else if (qd_agent_is_command(scope->resource)) {
		stop_or_check_command(op, subject, now);
	} else if (is_unstarted(op)) {
		leave(op, subject, op->what == QD_DO_STOP ? QD_DID_GOOD : QD_DID_STOPPED, now);
	} else {
		return spawn(op, subject, QD_CALL_MAIN, now);
	}
	return false;
}

/* Of a call that is about to be killed. It is halted first, or it could reach its program between the look and SIGKILL. */
static void note_unstarted(struct qd_operation *op, const struct qd_scope *scope)
{
	if (op->what == QD_DO_START && op->step == first_step_of_start(scope->resource) &&
	    !qd_agent_is_command(scope->resource) && QD_RULE(UNEXECUTED_START) && qd_machine_halt(scope) &&
	    qd_machine_exec_state(&op->child) == QD_EXEC_PENDING)
		op->presence = QD_PRESENCE_UNSTARTED;
}

static void send_kill(struct qd_operation *op, const struct qd_subject *subject, struct qd_mono now)
{
	const enum qd_operation_kill what = op->kill;
	const bool has_call = op->phase == QD_OPERATION_RUNNING;
	op->kill = QD_KILL_NOTHING;
	if (has_call && op->exec == QD_EXEC_DONE) /* its end would look like an exec */
		op->exec = qd_machine_exec_state(&op->child);
	if (has_call && what == QD_KILL_SCOPE)
		note_unstarted(op, &subject->scope);
	if (what == QD_KILL_SCOPE || (has_call && launches_command(op, subject))) {
		qd_machine_kill(&subject->scope, op->child.pid);
		if (has_call ||
		    op->phase == QD_OPERATION_LEAVING) { /* a process may have entered meanwhile */
			op->leave_by = has_call ? qd_mono_add(now, qd_span_ms(DYING_MS)) : now;
			poll_soon(op, now);
		}
	} else if (has_call) {
		qd_machine_kill_call(&subject->scope, op->child.pid);
		op->poll_at = op->leave_by = qd_mono_add(now, qd_span_ms(DYING_MS));
		if (what == QD_KILL_CALL_UNAWAITED)
			abandon_call(op, &subject->scope);
	} else if (what == QD_KILL_CALL_UNAWAITED && op->phase == QD_OPERATION_LEAVING) {
		finish(op, QD_DID_BAD);
	}
}

/* True: a process was started. */
static bool replace_tests(struct qd_operation *op, const struct qd_subject *subject, struct qd_mono now)
{
	op->kill = QD_KILL_NOTHING;
	if (!start_awaits_tests(op))
		return false;
	qd_machine_kill_call(&subject->scope, op->child.pid);
	(void)release_child(op, &subject->scope); /* its end tells nothing */
	op->line = (struct qd_last_line){.test = QD_CAUSE_COUNT};
	if (op->step == QD_CALL_AWAITED)
		return begin_start(op, subject, now);
	op->step = QD_CALL_MAIN;
	end_step(op, subject, QD_DID_GOOD, now);
	return op->phase == QD_OPERATION_RUNNING;
}

bool qd_operation_step(struct qd_operation *op, const struct qd_subject *subject, struct qd_mono now)
{
	if (op->kill == QD_KILL_OLD_TESTS && replace_tests(op, subject, now))
		return true;
	if (op->kill != QD_KILL_NOTHING)
		send_kill(op, subject, now);
	return op->phase == QD_OPERATION_ASKED && begin(op, subject, now);
}

/* The command has not ended. */
static void poll_launch(struct qd_operation *op, const struct qd_subject *subject, struct qd_mono now)
{
	const bool has_executed =
		qd_machine_exec_state(&op->child) == QD_EXEC_DONE || !QD_RULE(START_AT_EXEC);
	if (!has_executed || qd_machine_count(&subject->scope) == 0) { /* then its end is about to be told */
		poll_again(op, now);
		return;
	}
	watch(op, &subject->scope, release_child(op, &subject->scope));
	op->main_process = QD_MAIN_RUNS;
	if (!op->has_processes)
		set_outcome(op, QD_OPERATION_COMMAND_ENDED);
	end_step(op, subject, op->has_processes ? QD_DID_GOOD : QD_DID_BAD, now);
}

/* Only now is the look exact: no process can open or start anything more. */
static void end_freeze(struct qd_operation *op, const struct qd_subject *subject, struct qd_mono now)
{
	if (!inspect_scope(op, subject, now) || !QD_RULE(SUSPEND_SEEN)) {
		finish(op, QD_DID_GOOD);
		return;
	}
	(void)qd_machine_freeze(&subject->scope, false); /* else its stop begins with SIGKILL */
	fail(op, QD_OPERATION_EXPOSED);
}

void qd_operation_poll(struct qd_operation *op, const struct qd_subject *subject, struct qd_mono now)
{
	if (!qd_mono_reached(now, op->poll_at))
		return;
	if (op->phase == QD_OPERATION_FREEZING) {
		if (qd_machine_is_frozen(&subject->scope) || qd_mono_reached(now, op->leave_by))
			end_freeze(op, subject, now);
		else
			poll_again(op, now);
	} else if (op->phase == QD_OPERATION_LEAVING) {
		poll_leaving(op, subject, now);
	} else if (!is_killed(op) && launches_command(op, subject)) {
		poll_launch(op, subject, now);
	} else if (op->what != QD_DO_STOP && qd_mono_reached(now, op->leave_by)) {
		if (QD_RULE(DEADLINE_ANSWERS))
			abandon_call(op, &subject->scope);
		else
			op->poll_at = QD_NEVER;
	} else { /* a stop is over only when no process is left */
		qd_machine_kill(&subject->scope, op->child.pid);
		poll_again(op, now);
	}
}

/* ------------------------------------------------ the end of a call */

/* What cannot be executed here, or refuses its parameters, has started nothing; and what was not started does not run.
 * Otherwise a mistyped name would leave a resource that nobody can ever prove to be stopped. */
static enum qd_resource_did judge_refusal(struct qd_operation *op)
{
	if (op->what == QD_DO_START)
		op->presence = QD_PRESENCE_NONE;
	return op->what == QD_DO_CHECK && !qd_operation_may_run(op) ? QD_DID_STOPPED : QD_DID_BAD;
}

static enum qd_resource_did judge_exit(struct qd_operation *op, const struct qd_scope *scope, bool executed)
{
	if (op->step == QD_CALL_CLOSE)
		return QD_DID_STOPPED; /* that was proved before it */
	if (qd_step_is_test(op->step))
		return qd_exit_is_good(op->exit) && op->outcome != QD_OPERATION_COMMAND_ENDED ? QD_DID_GOOD
											      : QD_DID_BAD;
	if (op->exit.signal != 0)
		return QD_DID_BAD;
	op->agent_is_missing = !executed;
	if (!executed || qd_agent_refuses(scope->resource, op->exit.status)) {
		set_outcome(op, executed ? QD_OPERATION_REFUSED : QD_OPERATION_NOT_EXECUTED);
		return qd_agent_is_unit(scope->resource) ? QD_DID_BAD : judge_refusal(op);
	}
	return op->outcome == QD_OPERATION_COMMAND_ENDED ? QD_DID_BAD
							 : qd_agent_result(scope, op->what, op->exit.status);
}

/* A stop is repeated. An attempt that fails in silence, or is killed before it prints, does not erase a reason. */
static void note_stop(struct qd_operation *op)
{
	const bool has_reason = !qd_exit_is_good(op->stop_exit);
	const bool has_line = op->line.text[0] != '\0';
	if (!qd_exit_is_good(op->exit) && (is_killed(op) ? has_reason || !has_line : has_reason && !has_line))
		return;
	op->stop_exit = op->exit;
	memcpy(op->stop_line, op->line.text, sizeof op->stop_line);
}

static void note_inspection(struct qd_operation *op, const struct qd_subject *subject, struct qd_mono now)
{
	const bool found = op->exit.status == QD_OCF_EXPOSED;
	if (found || (inspects(op, subject) && qd_exit_is_good(op->exit)))
		set_exposure(op, subject, found, now);
	if (found)
		op->exit.status = 0; /* it runs */
}

void qd_operation_exited(struct qd_operation *op, const struct qd_subject *subject, struct qd_exit exit,
			 struct qd_mono now)
{
	const struct qd_scope *scope = &subject->scope;
	qd_assert(op->phase == QD_OPERATION_RUNNING);
	const enum qd_exec exec = qd_machine_exec_state(&op->child);
	const bool executed = exec != QD_EXEC_FAILED && exec != QD_EXEC_UNREADABLE;
	op->exec = executed ? op->exec : exec;
	const int32_t pid = release_child(op, scope);
	op->exit = exit;
	if (op->what == QD_DO_START && op->step == QD_CALL_MAIN)
		watch(op, scope, pid);
	else if (qd_resource_do_is_check(op->what) || qd_step_is_test(op->step))
		qd_machine_kill_rest(scope, pid); /* what a check leaves is no part of the resource */
	if (launches_command(op, subject) && !op->has_processes)
		set_outcome(op, QD_OPERATION_COMMAND_ENDED);
	if (op->what == QD_DO_STOP)
		note_stop(op);
	if (op->what == QD_DO_STOP && withdraws(op, scope) && qd_exit_is_good(exit)) {
		op->presence = QD_PRESENCE_UNSTARTED; /* by the kernel's list */
		op->was_left_alone = false;
	}
	if (op->step == QD_CALL_MAIN && qd_agent_is_unit(scope->resource))
		note_inspection(op, subject, now);
	enum qd_resource_did did = judge_exit(op, scope, executed);
	if (did == QD_DID_STOPPED)
		op->line.text[0] = '\0'; /* that says all */
	if (op->what == QD_DO_CHECK && op->step == QD_CALL_MAIN && did == QD_DID_GOOD) {
		op->presence = QD_PRESENCE_SEEN;
		did = judge_processes(op, subject);
	}
	/* What has not been told to stop keeps its time for that: the agent may come back. */
	const bool untold = !executed && !qd_agent_is_unit(scope->resource) && qd_operation_may_run(op);
	if ((op->what == QD_DO_STOP && !untold) || did == QD_DID_STOPPED)
		leave(op, subject, did, now);
	else
		end_step(op, subject, did, now);
}

/* ------------------------------------------------ its result */

bool qd_operation_time(struct qd_operation *op, struct qd_mono now)
{
	struct qd_check_durations *checks = &op->checks;
	if (!qd_mono_reached(now, op->begun_at) ||
	    (op->what != QD_DO_CHECK && (op->what != QD_DO_LOOKS_ALIVE || !op->has_spawned)))
		return false;
	const uint64_t took_us = (uint64_t)qd_mono_sub(now, op->begun_at).ns / 1000;
	if (checks->count == UINT32_MAX)
		*checks = (struct qd_check_durations){0};
	checks->last_us = took_us < UINT32_MAX ? (uint32_t)took_us : UINT32_MAX;
	checks->longest_us = checks->last_us > checks->longest_us ? checks->last_us : checks->longest_us;
	checks->sum_us += checks->last_us;
	checks->count++;
	return true;
}

struct qd_fault qd_operation_fault(const struct qd_operation *op)
{
	const enum qd_cause cause = op->what == QD_DO_START ? QD_CAUSE_START : QD_CAUSE_MONITOR;
	const bool command_ended = op->outcome == QD_OPERATION_COMMAND_ENDED;
	if (qd_step_is_test(op->step) && !command_ended)
		return (struct qd_fault){.cause = op->line.test != QD_CAUSE_COUNT ? op->line.test : cause};
	const struct qd_exit exit =
		command_ended && op->main_process == QD_MAIN_ENDED ? op->main_exit : op->exit;
	return (struct qd_fault){
		.cause = cause,
		.status = is_killed(op) ? 0 : exit.status,
		.lasting = op->what == QD_DO_START &&
			   (op->outcome == QD_OPERATION_REFUSED || op->outcome == QD_OPERATION_NOT_EXECUTED)};
}

bool qd_operation_lacks_processes(const struct qd_operation *op, struct qd_machine *machine)
{
	if (op->outcome == QD_OPERATION_NOT_BEGUN)
		return op->problem == EAGAIN || op->problem == ENOMEM;
	return op->did == QD_DID_BAD && op->has_spawned && !is_killed(op) && !qd_machine_can_fork(machine);
}
