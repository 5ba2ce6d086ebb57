/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/group_script.h"

#include "runner/process/log.h"
#include "runner/machine/agent.h"
#include "supervisor/agent.h"

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>

enum {
	LEFTOVER_MS = 2000, /* what a stop left behind has this long to exit by itself */
	DRAIN_POLL_MS = 10,
	AGAIN_MS = 100,	    /* between two attempts to execute a stop, or to kill what it left behind */
	KILL_ROUND_MS = 50, /* one round of killing may block the loop this long */
	LINGER_MS = 1000,   /* a runner that ends gives the stop after the deadline this long */
};

/* No rule limits a call, because the limit is per call and follows a reload: see limit_call(). Nothing is
 * restarted, because quorumd decides that. */
static const struct qd_resource_rule rule = {
	.start_timeout = {INT64_MAX / 2},
	.stop_timeout = {INT64_MAX / 2},
	.check_timeout = {INT64_MAX / 2},
	.restart_action = QD_RESTART_NONE,
};

void qd_group_script_init(struct qd_group_script *a, const struct qd_group_script_env *env)
{
	*a = (struct qd_group_script){
		.env = *env,
		.lease = {.begin_stop = QD_NEVER, .stopped_by = QD_NEVER},
		.order_by = QD_NEVER,
		.linger_until = QD_NEVER,
		.drain_by = QD_NEVER,
	};
	qd_lifecycle_rest(&a->lifecycle, &rule, 1);
}

/* ------------------------------------------------ processes */

static void kill_call(const struct qd_group_script *a)
{
	if (a->pid == 0)
		return;
	(void)kill(a->pid, SIGKILL); /* it may not have made its group yet */
	qd_process_kill_group(a->pid);
}

static int kill_processes(const struct qd_group_script *a, struct qd_mono now)
{
	return qd_process_kill_all(&a->env.processes, qd_mono_add(now, qd_span_ms(KILL_ROUND_MS)));
}

static void kill_and_note(const struct qd_group_script *a, struct qd_mono now)
{
	qd_outbox_note(a->env.outbox, QD_LEVEL_WARNING,
		       "SIGKILL to what still ran of %s, %d processes are left", a->env.config->group,
		       kill_processes(a, now));
}

static bool spawn(struct qd_group_script *a, const char *action, struct qd_mono now)
{
	const struct qd_runner_config *c = a->env.config;
	char group[QD_RUNNER_NAME_MAX + 32], node[QD_RUNNER_NAME_MAX + 32], epoch[64];
	(void)snprintf(group, sizeof(group), "QUORUMD_GROUP=%s", c->group);
	(void)snprintf(node, sizeof(node), "QUORUMD_NODE=%s", c->node);
	(void)snprintf(epoch, sizeof(epoch), "QUORUMD_EPOCH=%" PRIu64, a->epoch);
	const char *argv[] = {c->script, action, NULL};
	const char *variables[] = {QD_AGENT_PATH, "LANG=C", group, node, epoch, NULL};
	const pid_t pid = qd_process_spawn(&(struct qd_process_start){
		.argv = argv, .variables = variables, .output_fd = a->env.output_fd});
	if (pid < 0) {
		qd_outbox_note(a->env.outbox, QD_LEVEL_ERROR, "%s %s cannot be started: %s", c->script,
			       action, strerrordesc_np(errno));
		return false;
	}
	a->pid = pid;
	a->called_at = now;
	return true;
}

/* ------------------------------------------------ between the lifecycle and the script */

/* Gives the lifecycle the result of its call, and reports to quorumd what follows from it. */
static void answer(struct qd_group_script *a, enum qd_resource_did did, const char *how, struct qd_mono now)
{
	const char *group = a->env.config->group;
	struct qd_outbox *outbox = a->env.outbox;
	struct qd_resource *r = &a->lifecycle.resources[0];
	const enum qd_resource_state was = r->state;
	const bool verifies = r->busy == QD_DO_CHECK && r->stop_step != QD_STEP_STOP;
	qd_lifecycle_done(&a->lifecycle, 0, did, (struct qd_fault){0}, now);
	if (r->state == QD_RESOURCE_ONLINE) {
		r->check_at = qd_mono_add(now, a->env.config->monitor_interval);
		if (was == QD_RESOURCE_STARTING)
			qd_outbox_report(outbox, QD_REPORT_STARTED, a->turn,
					 "%s is started under epoch %" PRIu64, group, a->epoch);
	} else if (was == QD_RESOURCE_STARTING) {
		qd_outbox_report(outbox, QD_REPORT_START_FAILED, a->turn, "start of %s failed: %s", group,
				 how);
	} else if (was == QD_RESOURCE_ONLINE) {
		qd_outbox_report(outbox, QD_REPORT_MONITOR_FAILED, a->turn, "monitor of %s failed: %s", group,
				 how);
	} else if (r->state == QD_RESOURCE_OFFLINE) {
		a->state = QD_GROUP_SCRIPT_IDLE;
		a->verified = true;
		qd_outbox_report(outbox, QD_REPORT_STOPPED, a->turn,
				 "%s is stopped: nothing of it runs, monitor says so", group);
	} else if (verifies && a->state == QD_GROUP_SCRIPT_STOPPING) {
		qd_outbox_note(outbox, QD_LEVEL_WARNING, "stop of %s is not verified: monitor says %s", group,
			       did == QD_DID_GOOD ? "that it runs" : how);
	}
}

/* The lifecycle waits for a call that has no process. After a failure, the stop waits for quorumd's order. */
static bool is_due(const struct qd_group_script *a)
{
	const enum qd_resource_do what = a->lifecycle.resources[0].busy;
	return a->pid == 0 && what != QD_DO_NONE &&
	       (what != QD_DO_STOP || a->state != QD_GROUP_SCRIPT_STARTED);
}

/* A stop is complete when the processes that it left behind have exited, too. */
static void drain(struct qd_group_script *a, struct qd_mono now)
{
	if (a->state == QD_GROUP_SCRIPT_OVERDUE || qd_process_count(&a->env.processes) == 0) {
		a->drain_by = QD_NEVER;
		answer(a, QD_DID_GOOD, "", now);
		return;
	}
	if (qd_mono_reached(now, a->drain_by)) {
		kill_and_note(a, now);
		a->drain_by = qd_mono_add(now, qd_span_ms(AGAIN_MS));
	}
	a->next = qd_mono_add(now, qd_span_ms(DRAIN_POLL_MS));
}

static void call(struct qd_group_script *a, struct qd_mono now)
{
	const struct qd_runner_config *c = a->env.config;
	const enum qd_resource_do what = a->lifecycle.resources[0].busy;
	const bool may = what != QD_DO_STOP || (c->script[0] != '\0' && a->env.is_alone(a->env.context));
	if (may && what == QD_DO_STOP && a->state == QD_GROUP_SCRIPT_OVERDUE)
		(void)qd_process_kill_all(&a->env.processes, now); /* again before the next stop */
	if (may && spawn(a, qd_agent_action(what), now))
		return;
	if (what == QD_DO_START)
		answer(a, QD_DID_BAD, "no process could be started", now);
	else
		a->next = qd_mono_add(now, a->state == QD_GROUP_SCRIPT_STARTED ? c->monitor_interval
									       : qd_span_ms(AGAIN_MS));
}

/* By the present configuration, counted from the beginning of the call. */
static void limit_call(struct qd_group_script *a)
{
	const struct qd_runner_config *c = a->env.config;
	struct qd_resource *r = &a->lifecycle.resources[0];
	const struct qd_span limit = r->busy == QD_DO_START  ? c->start_timeout
				     : r->busy == QD_DO_STOP ? c->stop_timeout
							     : c->monitor_timeout;
	if (!r->ended)
		r->busy_by = a->pid != 0 ? qd_mono_add(a->called_at, limit) : QD_NEVER;
}

/* ------------------------------------------------ the deadline of a stop */

static struct qd_mono stopped_by(const struct qd_group_script *a)
{
	return qd_mono_min(a->order_by, qd_lease_reset_at(a->lease.begin_stop, a->lease.stopped_by));
}

/* Whatever the lifecycle knew, the script may run, and `stop` is the next call. The caller has killed the call
 * under way, whose end is not awaited. */
static void demand_stop(struct qd_group_script *a, enum qd_resource_state state, struct qd_mono now)
{
	a->pid = 0;
	a->drain_by = QD_NEVER;
	a->next = QD_MONO_ZERO;
	a->lifecycle.resources[0] = (struct qd_resource){.state = state, .stop_by = QD_NEVER};
	qd_lifecycle_stop(&a->lifecycle, now);
}

static void begin_stopping(struct qd_group_script *a, uint64_t turn, struct qd_mono order_by,
			   struct qd_mono now)
{
	kill_call(a);
	if (a->state == QD_GROUP_SCRIPT_STARTED && a->pid != 0)
		qd_lifecycle_stop(&a->lifecycle, now); /* it waits for the end of that call */
	else
		demand_stop(a, QD_RESOURCE_STOPPING, now);
	a->state = QD_GROUP_SCRIPT_STOPPING;
	a->turn = turn;
	a->order_by = order_by;
	a->kill_at = qd_window_kill_at(&a->lease, stopped_by(a), now);
	a->killed = false;
}

/* The kill may hit a stop that had no time, because this runner was held up. So another stop follows at once. */
static void miss_deadline(struct qd_group_script *a, struct qd_mono now)
{
	char why[160];
	kill_call(a);
	(void)snprintf(why, sizeof(why), "%.60s is not proved to be stopped in time, %d processes are left",
		       a->env.config->group, kill_processes(a, now));
	a->state = QD_GROUP_SCRIPT_OVERDUE;
	a->linger_until = qd_mono_add(now, qd_span_ms(LINGER_MS));
	demand_stop(a, QD_RESOURCE_STUCK, now);
	qd_outbox_report(a->env.outbox, QD_REPORT_STOP_FAILED, a->turn, "%s", why);
	if (a->epoch != 0)
		qd_keepalive_reset_machine(a->env.keepalive, why, now);
	else /* a broken script must not keep the machine in a loop of resets */
		qd_log_line(QD_LEVEL_ERROR, "%s: it was not started since, so this machine is not reset",
			    why);
}

static void enforce_deadlines(struct qd_group_script *a, struct qd_mono now)
{
	if (a->state == QD_GROUP_SCRIPT_STARTED && qd_mono_reached(now, a->lease.begin_stop)) {
		qd_outbox_note(a->env.outbox, QD_LEVEL_WARNING,
			       "the lease is over and no newer one came: %s is stopped, %lld ms left",
			       a->env.config->group, qd_window_left_ms(&a->lease, now));
		qd_window_after_sleep(&a->lease, now);
		begin_stopping(a, 0, QD_NEVER, now);
	}
	if (a->state == QD_GROUP_SCRIPT_STOPPING && qd_mono_reached(now, stopped_by(a)))
		miss_deadline(a, now);
	if (a->state == QD_GROUP_SCRIPT_STOPPING && !a->killed && qd_mono_reached(now, a->kill_at)) {
		a->killed = true;
		kill_and_note(a, now);
	}
	if (qd_mono_reached(now, a->linger_until)) {
		a->linger_until = QD_NEVER;
		if (a->state == QD_GROUP_SCRIPT_OVERDUE &&
		    a->ending) /* it must not meet the next runner's start */
			kill_call(a);
	}
}

/* ------------------------------------------------ events */

void qd_group_script_poll(struct qd_group_script *a, struct qd_mono now)
{
	const struct qd_runner_config *c = a->env.config;
	const struct qd_resource *r = &a->lifecycle.resources[0];
	enforce_deadlines(a, now);
	const bool was_ended = r->ended;
	limit_call(a);
	qd_lifecycle_poll(&a->lifecycle, now);
	if (r->ended && !was_ended) {
		qd_outbox_note(a->env.outbox, QD_LEVEL_WARNING, "%s %s takes too long: SIGKILL", c->script,
			       qd_agent_action(r->busy));
		kill_call(a);
	}
	if (!qd_mono_is_never(a->drain_by) && qd_mono_reached(now, a->next))
		drain(a, now);
	if (is_due(a) && qd_mono_is_never(a->drain_by) && qd_mono_reached(now, a->next))
		call(a, now);
	limit_call(a);
}

struct qd_mono qd_group_script_deadline(const struct qd_group_script *a)
{
	struct qd_mono at = qd_mono_min(qd_lifecycle_deadline(&a->lifecycle), a->linger_until);
	if (is_due(a))
		at = qd_mono_min(at, a->next);
	if (a->state == QD_GROUP_SCRIPT_STARTED)
		at = qd_mono_min(at, a->lease.begin_stop);
	if (a->state == QD_GROUP_SCRIPT_STOPPING)
		at = qd_mono_min(at, qd_mono_min(stopped_by(a), a->killed ? QD_NEVER : a->kill_at));
	return at;
}

static void call_exited(struct qd_group_script *a, int status, struct qd_mono now)
{
	const struct qd_resource *r = &a->lifecycle.resources[0];
	const bool tells = !r->ended && WIFEXITED(status);
	enum qd_resource_did did = tells && WEXITSTATUS(status) == 0 ? QD_DID_GOOD : QD_DID_BAD;
	char how[64] = "took too long";
	if (!r->ended)
		(void)snprintf(how, sizeof(how), "%s %d", tells ? "exit status" : "ended by signal",
			       tells ? WEXITSTATUS(status) : WTERMSIG(status));
	a->pid = 0;
	if (r->busy == QD_DO_STOP) {
		if (did != QD_DID_GOOD && a->state == QD_GROUP_SCRIPT_STOPPING)
			qd_outbox_note(a->env.outbox, QD_LEVEL_WARNING, "stop of %s: %s",
				       a->env.config->group, how);
		a->drain_by = qd_mono_add(now, qd_span_ms(LEFTOVER_MS));
		return;
	}
	if (r->busy == QD_DO_CHECK && tells)
		did = qd_script_result((uint8_t)WEXITSTATUS(status),
				       WEXITSTATUS(status) == 1 && qd_script_is_ocf(a->env.config->script));
	if (did == QD_DID_STOPPED && r->stop_step != QD_STEP_STOP && qd_process_count(&a->env.processes) != 0)
		did = QD_DID_BAD;
	answer(a, did, how, now);
}

void qd_group_script_exited(struct qd_group_script *a, pid_t pid, int status, struct qd_mono now)
{
	if (pid == a->pid)
		call_exited(a, status, now);
	if (!qd_mono_is_never(a->drain_by))
		a->next = now;
	qd_group_script_poll(a, now);
}

void qd_group_script_start(struct qd_group_script *a, const struct qd_order *o, bool quitting,
			   struct qd_mono now)
{
	const bool has_script = a->env.config->script[0] != '\0';
	if (a->state != QD_GROUP_SCRIPT_IDLE || !has_script || quitting || !a->env.is_alone(a->env.context)) {
		qd_outbox_report(a->env.outbox, QD_REPORT_START_FAILED, o->turn, "start is refused: %s",
				 has_script ? "an earlier start is not stopped yet" : "there is no script");
		return;
	}
	a->state = QD_GROUP_SCRIPT_STARTED;
	a->epoch = o->epoch;
	a->turn = o->turn;
	a->lease = (struct qd_window){.begin_stop = o->begin_stop, .stopped_by = o->stopped_by};
	if (qd_mono_reached(now, a->lease.begin_stop))
		qd_outbox_report(a->env.outbox, QD_REPORT_START_FAILED, o->turn,
				 "start is refused: its lease is over already");
	else
		qd_lifecycle_start(&a->lifecycle, now);
}

void qd_group_script_lease(struct qd_group_script *a, const struct qd_order *o, struct qd_mono now)
{
	if (qd_window_renew(&a->lease, o->begin_stop, o->stopped_by) && a->state == QD_GROUP_SCRIPT_STOPPING)
		a->kill_at = qd_window_kill_at(&a->lease, stopped_by(a), now);
}

void qd_group_script_stop(struct qd_group_script *a, const struct qd_order *o, struct qd_mono now)
{
	const struct qd_runner_config *c = a->env.config;
	if (a->state == QD_GROUP_SCRIPT_IDLE && (a->verified || c->script[0] == '\0')) {
		qd_outbox_report(a->env.outbox, QD_REPORT_STOPPED, o->turn, "nothing of %s runs",
				 c->group[0] != '\0' ? c->group : "a group");
	} else if (a->state == QD_GROUP_SCRIPT_STOPPING) {
		a->turn = o->turn;
		a->order_by = qd_mono_min(a->order_by, o->stopped_by);
		a->kill_at = qd_window_kill_at(&a->lease, stopped_by(a), now);
	} else {
		if (a->state == QD_GROUP_SCRIPT_IDLE) /* no lease covers what an earlier runner has started */
			a->lease.stopped_by = QD_NEVER;
		begin_stopping(a, o->turn, o->stopped_by, now);
	}
}

void qd_group_script_end(struct qd_group_script *a, struct qd_mono now)
{
	a->ending = true;
	if (a->state == QD_GROUP_SCRIPT_STARTED)
		begin_stopping(a, 0, qd_mono_add(now, qd_span_mul(a->env.config->stop_timeout, 2)), now);
}
