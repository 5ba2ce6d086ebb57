/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/runner.h"

#include "base/assert.h"
#include "os/process_lock.h"
#include "runner/process/log.h"
#include "runner/process/process.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
	LEFTOVER_MS = 2000,  /* what a stop that succeeded left behind has this long to end by itself */
	DRAIN_POLL_MS = 10,  /* looks at it this often */
	STOP_AGAIN_MS = 100, /* between two stops */
	STUCK_AGAIN_MS = 1000,
	KILL_ROUND_MS = 50, /* one round of killing may hold the loop this long */
};

const char *qd_runner_phase_name(enum qd_runner_phase phase)
{
	static const char *const names[] = {"idle",	"starting",  "online",	"dirty", "stopping",
					    "draining", "verifying", "pausing", "stuck"};
	qd_assert((unsigned int)phase < QD_PHASE_COUNT);
	return names[phase];
}

void qd_runner_init(struct qd_runner *r, int output_fd)
{
	*r = (struct qd_runner){
		.output_fd = output_fd,
		.claim_fd = -1,
		.lease = {.begin_stop = QD_NEVER, .stopped_by = QD_NEVER},
		.order_by = QD_NEVER,
		.kill_at = QD_NEVER,
		.next = QD_NEVER,
		.script_by = QD_NEVER,
		.api_supervisor = {.next = QD_NEVER},
	};
	qd_supervisor_init(&r->supervisor);
	qd_standby_init(&r->standby);
	qd_prober_init(&r->prober);
	qd_keepalive_init(&r->keepalive);
}

static bool may_run(const struct qd_runner *r)
{
	return r->phase == QD_PHASE_STARTING || r->phase == QD_PHASE_ONLINE || r->phase == QD_PHASE_DIRTY;
}

static bool is_stopping(const struct qd_runner *r)
{
	return r->phase == QD_PHASE_STOPPING || r->phase == QD_PHASE_DRAINING ||
	       r->phase == QD_PHASE_VERIFYING || r->phase == QD_PHASE_PAUSING;
}

static struct qd_mono stopped_by(const struct qd_runner *r)
{
	return qd_mono_min(r->order_by, qd_lease_reset_at(r->lease.begin_stop, r->lease.stopped_by));
}

static void set_kill_at(struct qd_runner *r, struct qd_mono now)
{
	r->kill_at = qd_window_kill_at(&r->lease, stopped_by(r), now);
}

/* Whose processes are the script's: all but quorum-api, quorum-hold, a standby probe, the prober and those of the table's resources. */
static enum qd_process_chosen choose(const void *context, pid_t child, const char *name)
{
	const struct qd_runner *r = context;
	const bool helps = child == r->api_supervisor.pid || child == r->keepalive.holder.pid ||
			   child == r->standby.pid || child == r->prober.pid;
	return helps || qd_supervisor_has(&r->supervisor, child, name) ? QD_PROCESS_SPARED : QD_PROCESS_MEANT;
}

static int count_left(const struct qd_runner *r)
{
	return qd_process_count(&(struct qd_process_choice){.choose = choose, .context = r});
}

static int kill_left(const struct qd_runner *r, struct qd_mono until)
{
	return qd_process_kill_all(&(struct qd_process_choice){.choose = choose, .context = r}, until);
}

static void run_stop(struct qd_runner *r, struct qd_mono now)
{
	r->phase = QD_PHASE_STOPPING;
	r->next = QD_NEVER;
	if (r->config.script[0] == '\0' || !qd_runner_is_alone(r) ||
	    !qd_runner_script(r, QD_SCRIPT_STOP, now)) {
		r->phase = QD_PHASE_PAUSING;
		r->next = qd_mono_add(now, qd_span_ms(STOP_AGAIN_MS));
	}
}

static void begin_stopping(struct qd_runner *r, uint64_t turn, struct qd_mono order_by, struct qd_mono now)
{
	r->stop_turn = turn;
	r->order_by = order_by;
	r->killed = false;
	set_kill_at(r, now);
	if (r->script_pid == 0) {
		run_stop(r, now);
		return;
	}
	/* Whatever it was about to do is over; its end is waited for, then the stop begins. */
	r->phase = QD_PHASE_STOPPING;
	r->next = QD_NEVER;
	r->script_stale = true;
	qd_process_kill_group(r->script_pid);
}

static void finish_stopped(struct qd_runner *r)
{
	r->phase = QD_PHASE_IDLE;
	r->verified = true;
	r->order_by = QD_NEVER;
	r->kill_at = QD_NEVER;
	r->next = QD_NEVER;
	qd_runner_notify(r, QD_REPORT_STOPPED, r->stop_turn,
			 "%s is stopped: nothing of it runs, monitor says so", r->config.group);
}

static void get_stuck(struct qd_runner *r, struct qd_mono now)
{
	int left = kill_left(r, qd_mono_add(now, qd_span_ms(KILL_ROUND_MS)));
	r->phase = QD_PHASE_STUCK;
	r->next = qd_mono_add(now, qd_span_ms(STUCK_AGAIN_MS));
	r->kill_at = QD_NEVER;
	char why[160];
	(void)snprintf(why, sizeof(why), "%.60s is not proved to be stopped in time, %d processes are left",
		       r->config.group, left);
	qd_runner_notify(r, QD_REPORT_STOP_FAILED, r->stop_turn, "%s", why);
	if (r->epoch != 0)
		qd_keepalive_reset(&r->keepalive, why, now);
	else /* of an earlier start: who mends its script must not find the machine in a loop of resets */
		qd_log_line(QD_LEVEL_ERROR, "%s: it was not started since, so this machine is not reset",
			    why);
}

static void verify(struct qd_runner *r, struct qd_mono now)
{
	r->phase = QD_PHASE_VERIFYING;
	r->next = QD_NEVER;
	if (!qd_runner_script(r, QD_SCRIPT_MONITOR, now)) {
		r->phase = QD_PHASE_PAUSING;
		r->next = qd_mono_add(now, qd_span_ms(STOP_AGAIN_MS));
	}
}

/* SIGKILL to the script that runs and to all that the group ever left behind. */
static void kill_all(struct qd_runner *r, struct qd_mono now)
{
	int left = kill_left(r, qd_mono_add(now, qd_span_ms(KILL_ROUND_MS)));
	qd_runner_note(r, QD_LEVEL_WARNING, "SIGKILL to what still ran of %s, %d processes are left",
		       r->config.group, left);
}

/* The stop script is done; what it left behind may still be ending. */
static void drain(struct qd_runner *r, struct qd_mono now)
{
	int count = count_left(r);
	if (count == 0) {
		verify(r, now);
		return;
	}
	if (r->phase != QD_PHASE_DRAINING) {
		r->phase = QD_PHASE_DRAINING;
		r->script_by = qd_mono_add(now, qd_span_ms(LEFTOVER_MS));
	} else if (qd_mono_reached(now, r->script_by)) {
		kill_all(r, now);
		r->script_by = qd_mono_add(now, qd_span_ms(STOP_AGAIN_MS));
	}
	r->next = qd_mono_add(now, qd_span_ms(DRAIN_POLL_MS));
}

static void poll_stopping(struct qd_runner *r, struct qd_mono now)
{
	if (qd_mono_reached(now, stopped_by(r))) {
		get_stuck(r, now);
		return;
	}
	if (!r->killed && qd_mono_reached(now, r->kill_at)) {
		r->killed = true;
		kill_all(r, now);
	}
	if (!qd_mono_reached(now, r->next))
		return;
	if (r->phase == QD_PHASE_DRAINING)
		drain(r, now);
	else if (r->phase == QD_PHASE_PAUSING && r->script_pid == 0)
		run_stop(r, now);
}

static void poll_script(struct qd_runner *r, struct qd_mono now)
{
	if (r->script_pid == 0 || r->script_timed_out || !qd_mono_reached(now, r->script_by))
		return;
	r->script_timed_out = true;
	qd_runner_note(r, QD_LEVEL_WARNING, "%s %s takes too long: SIGKILL", r->config.script,
		       qd_script_action_name(r->script_action));
	qd_process_kill_group(r->script_pid);
}

static void poll_due(struct qd_runner *r, struct qd_mono now)
{
	if (r->phase == QD_PHASE_ONLINE && r->script_pid == 0 && qd_mono_reached(now, r->next)) {
		r->next = QD_NEVER;
		if (!qd_runner_script(r, QD_SCRIPT_MONITOR, now))
			r->next = qd_mono_add(now, r->config.monitor_interval);
	}
	if (r->phase == QD_PHASE_STUCK && qd_mono_reached(now, r->next)) {
		r->next = qd_mono_add(now, qd_span_ms(STUCK_AGAIN_MS));
		if (r->script_pid != 0)
			return;
		(void)kill_left(r, now); /* again in a second, however many are left */
		if (qd_runner_is_alone(r))
			(void)qd_runner_script(r, QD_SCRIPT_STOP, now); /* likewise */
	}
}

static void begin_supervisor(struct qd_runner *r, struct qd_mono now)
{
	char name[64];
	const uint32_t tag = r->config.claim[0] != '\0' ? qd_group_id(r->config.claim) : (uint32_t)getpid();
	(void)snprintf(name, sizeof(name), QD_SCOPES_PREFIX "%08" PRIx32, tag);
	qd_supervisor_begin(&r->supervisor, name, now);
}

/* Another quorum-runner asks for this one's place, and finds what is in maintenance by itself. Who prints must not lose its
 * reader: this process stays until nobody does any more. */
static void poll_successor(struct qd_runner *r, struct qd_mono now)
{
	if (!qd_supervisor_in_maintenance(&r->supervisor) || !qd_supervisor_give(&r->supervisor, now) ||
	    r->claim_fd < 0 || !qd_process_lock_is_wanted(r->claim_fd))
		return;
	(void)close(r->claim_fd);
	r->claim_fd = -1;
	r->supervisor.relieved = true;
	qd_log_line(QD_LEVEL_NOTICE, "another quorum-runner cares for what is in maintenance");
}

static void poll_supervisor(struct qd_runner *r, struct qd_mono now)
{
	poll_successor(r, now);
	const bool had_failed = r->supervisor.failed;
	qd_supervisor_poll(&r->supervisor, now);
	if (r->supervisor.failed && !had_failed)
		qd_keepalive_reset(&r->keepalive, r->supervisor.failure.text, now);
}

void qd_runner_poll(struct qd_runner *r, struct qd_mono now)
{
	if (may_run(r) && qd_mono_reached(now, r->lease.begin_stop)) {
		qd_runner_note(r, QD_LEVEL_WARNING,
			       "the lease is over and no newer one came: %s is stopped, %lld ms left",
			       r->config.group,
			       qd_mono_reached(now, r->lease.stopped_by)
				       ? 0LL
				       : (long long)qd_span_to_ms(qd_mono_sub(r->lease.stopped_by, now)));
		qd_window_after_sleep(&r->lease, now);
		begin_stopping(r, 0, QD_NEVER, now);
	}
	if (is_stopping(r))
		poll_stopping(r, now);
	poll_script(r, now);
	poll_due(r, now);
	if (qd_supervisor_wait(&r->supervisor, now) && qd_runner_is_alone(r))
		begin_supervisor(r, now);
	poll_supervisor(r, now);
	qd_api_supervisor_poll(&r->api_supervisor, now);
	qd_prober_step(&r->prober, &r->supervisor, now);
}

bool qd_runner_has_work(const struct qd_runner *r)
{
	return qd_supervisor_is_due(&r->supervisor) || r->standby.ready;
}

void qd_runner_work(struct qd_runner *r, struct qd_mono now)
{
	qd_runner_poll(r, now);
	qd_runner_feed(r); /* before there is a process */
	if (!qd_supervisor_is_due(&r->supervisor))
		qd_standby_step(&r->standby, &r->supervisor, now);
	qd_supervisor_step(&r->supervisor, now);
}

/* What a monitor that ended said. */
static enum qd_resource_did says(const struct qd_runner *r, int status, bool timed_out)
{
	return timed_out || !WIFEXITED(status) ? QD_DID_BAD
					       : qd_script_result(r->config.script, WEXITSTATUS(status));
}

static void describe(int status, bool timed_out, char to[64])
{
	if (timed_out)
		(void)snprintf(to, 64, "took too long");
	else if (WIFEXITED(status))
		(void)snprintf(to, 64, "exit status %d", WEXITSTATUS(status));
	else
		(void)snprintf(to, 64, "ended by signal %d", WTERMSIG(status));
}

static void start_ended(struct qd_runner *r, bool good, const char *how, struct qd_mono now)
{
	if (good) {
		r->phase = QD_PHASE_ONLINE;
		r->next = qd_mono_add(now, r->config.monitor_interval);
		qd_runner_notify(r, QD_REPORT_STARTED, r->start_turn, "%s is started under epoch %" PRIu64,
				 r->config.group, r->epoch);
		return;
	}
	r->phase = QD_PHASE_DIRTY;
	r->next = QD_NEVER;
	qd_runner_notify(r, QD_REPORT_START_FAILED, r->start_turn, "start of %s failed: %s", r->config.group,
			 how);
}

static void monitor_ended(struct qd_runner *r, enum qd_resource_did what, const char *how, struct qd_mono now)
{
	if (r->phase == QD_PHASE_ONLINE && what == QD_DID_GOOD) {
		r->next = qd_mono_add(now, r->config.monitor_interval);
	} else if (r->phase == QD_PHASE_ONLINE) {
		r->phase = QD_PHASE_DIRTY;
		r->next = QD_NEVER;
		qd_runner_notify(r, QD_REPORT_MONITOR_FAILED, r->start_turn, "monitor of %s failed: %s",
				 r->config.group, how);
	} else if (r->phase == QD_PHASE_STUCK && what == QD_DID_STOPPED && count_left(r) == 0) {
		finish_stopped(r);
	} else if (r->phase == QD_PHASE_VERIFYING) {
		if (what == QD_DID_STOPPED && count_left(r) == 0) {
			finish_stopped(r);
			return;
		}
		qd_runner_note(r, QD_LEVEL_WARNING, "stop of %s is not verified: monitor says %s",
			       r->config.group, what == QD_DID_GOOD ? "that it runs" : how);
		r->phase = QD_PHASE_PAUSING;
		r->next = qd_mono_add(now, qd_span_ms(STOP_AGAIN_MS));
	}
}

static void script_ended(struct qd_runner *r, int status, struct qd_mono now)
{
	enum qd_script_action action = r->script_action;
	bool timed_out = r->script_timed_out;
	bool stale = r->script_stale;
	bool good = !timed_out && WIFEXITED(status) && WEXITSTATUS(status) == 0;
	char how[64];
	describe(status, timed_out, how);
	r->script_pid = 0;
	r->script_action = QD_SCRIPT_NONE;
	r->script_by = QD_NEVER;
	r->script_stale = false;
	if (stale) {
		if (r->phase == QD_PHASE_STOPPING)
			run_stop(r, now);
	} else if (action == QD_SCRIPT_START && r->phase == QD_PHASE_STARTING) {
		start_ended(r, good, how, now);
	} else if (action == QD_SCRIPT_MONITOR) {
		monitor_ended(r, says(r, status, timed_out), how, now);
	} else if (action == QD_SCRIPT_STOP && r->phase == QD_PHASE_STOPPING) {
		if (!good)
			qd_runner_note(r, QD_LEVEL_WARNING, "stop of %s: %s", r->config.group, how);
		drain(r, now);
	} else if (action == QD_SCRIPT_STOP && r->phase == QD_PHASE_STUCK) {
		(void)qd_runner_script(r, QD_SCRIPT_MONITOR, now); /* else after the next stop */
	}
}

void qd_runner_exited(struct qd_runner *r, pid_t pid, int status, struct qd_mono now)
{
	qd_runner_poll(r, now);
	if (qd_api_supervisor_exited(&r->api_supervisor, pid, status, now) ||
	    qd_keepalive_exited(&r->keepalive, pid, status) ||
	    qd_standby_exited(&r->standby, &r->supervisor, pid, now) ||
	    qd_prober_exited(&r->prober, pid, status, now))
		return;
	if (r->script_pid != 0 && pid == r->script_pid)
		script_ended(r, status, now);
	else if (!qd_supervisor_exited(&r->supervisor, pid, status, now) && r->phase == QD_PHASE_DRAINING)
		drain(r, now); /* an orphan that we inherited */
}

static void take_start(struct qd_runner *r, const struct qd_order *o, struct qd_mono now)
{
	if (r->phase != QD_PHASE_IDLE || r->config.script[0] == '\0' || r->quitting ||
	    !qd_runner_is_alone(r)) {
		qd_runner_notify(r, QD_REPORT_START_FAILED, o->turn, "start is refused: %s",
				 r->phase != QD_PHASE_IDLE     ? qd_runner_phase_name(r->phase)
				 : r->config.script[0] == '\0' ? "there is no script"
							       : "an earlier start is still being stopped");
		return;
	}
	r->epoch = o->epoch;
	r->start_turn = o->turn;
	r->lease.begin_stop = o->begin_stop;
	r->lease.stopped_by = o->stopped_by;
	r->order_by = QD_NEVER;
	r->verified = false;
	r->phase = QD_PHASE_DIRTY;
	qd_runner_feed(r); /* before there is a process */
	if (qd_mono_reached(now, r->lease.begin_stop))
		qd_runner_notify(r, QD_REPORT_START_FAILED, o->turn,
				 "start is refused: its lease is over already");
	else if (!qd_runner_script(r, QD_SCRIPT_START, now))
		qd_runner_notify(r, QD_REPORT_START_FAILED, o->turn, "start of %s failed", r->config.group);
	else
		r->phase = QD_PHASE_STARTING;
}

static void take_lease(struct qd_runner *r, const struct qd_order *o, struct qd_mono now)
{
	/* An older one changes nothing. What has begun to stop goes on stopping, with the time that the newer gives. */
	if (qd_mono_is_never(r->lease.begin_stop) || qd_mono_before(r->lease.begin_stop, o->begin_stop)) {
		r->lease.begin_stop = o->begin_stop;
		r->lease.stopped_by = o->stopped_by;
		if (is_stopping(r))
			set_kill_at(r, now);
	}
}

static void take_stop(struct qd_runner *r, const struct qd_order *o, struct qd_mono now)
{
	if (r->phase == QD_PHASE_IDLE && (r->verified || r->config.script[0] == '\0')) {
		r->stop_turn = o->turn;
		qd_runner_notify(r, QD_REPORT_STOPPED, o->turn, "nothing of %s runs",
				 r->config.group[0] != '\0' ? r->config.group : "a group");
	} else if (is_stopping(r)) {
		r->stop_turn = o->turn;
		r->order_by = qd_mono_min(r->order_by, o->stopped_by);
		set_kill_at(r, now);
	} else {
		if (r->phase == QD_PHASE_IDLE)
			r->lease.stopped_by = QD_NEVER; /* of a start long ago */
		begin_stopping(r, o->turn, o->stopped_by, now);
	}
}

static void take_table(struct qd_runner *r, int fd, struct qd_mono now)
{
	char why[128] = "";
	if (!qd_supervisor_table(&r->supervisor, fd, now, why, sizeof(why)))
		qd_runner_note(r, QD_LEVEL_ERROR,
			       "the groups stay as they were: the new table is refused, %s", why);
}

void qd_runner_order(struct qd_runner *r, const struct qd_order *order, int fd, struct qd_mono now)
{
	qd_runner_poll(r, now);
	switch (order->kind) {
	case QD_ORDER_CONFIG:
		qd_runner_limit(r, &order->config);
		r->config = order->config;
		memcpy(r->supervisor.place.cluster, order->config.cluster,
		       sizeof(r->supervisor.place.cluster));
		memcpy(r->supervisor.place.node, order->config.node, sizeof(r->supervisor.place.node));
		memcpy(r->supervisor.place.peers, order->config.peers, sizeof(r->supervisor.place.peers));
		memcpy(r->supervisor.place.running, order->config.running,
		       sizeof(r->supervisor.place.running));
		qd_log_set_level(order->config.log_level);
		qd_outputs_set_folder(&r->supervisor.place.outputs, order->config.output);
		(void)snprintf(r->keepalive.trigger, sizeof(r->keepalive.trigger), "%s", order->config.reset);
		qd_api_supervisor_configure(&r->api_supervisor, &order->config, now);
		qd_prober_configure(&r->prober, &order->config.probe, now);
		if (!r->configured)
			r->queue[r->queue_count++] = (struct qd_runner_message){.kind = QD_RUNNER_READY};
		r->configured = true;
		break;
	case QD_ORDER_START:
		take_start(r, order, now);
		break;
	case QD_ORDER_STOP:
		take_stop(r, order, now);
		break;
	case QD_ORDER_LEASE:
		take_lease(r, order, now);
		qd_supervisor_lease(&r->supervisor, order->begin_stop, order->stopped_by);
		break;
	case QD_ORDER_QUIT:
		qd_runner_quit(r, now);
		break;
	case QD_ORDER_TABLE:
		take_table(r, fd, now);
		break;
	case QD_ORDER_GROUP_START:
	case QD_ORDER_GROUP_RECOVER:
	case QD_ORDER_GROUP_STOP:
	case QD_ORDER_GROUP_SUSPEND:
	case QD_ORDER_GROUP_RESUME:
	case QD_ORDER_GROUP_EVICT:
		qd_supervisor_order(&r->supervisor, order, now);
		break;
	case QD_ORDER_RESOURCE_FAIL:
	case QD_ORDER_RESOURCE_RESET:
		qd_supervisor_order_resource(&r->supervisor, order, now);
		break;
	case QD_ORDER_WATCHDOG:
		qd_keepalive_device(&r->keepalive, fd, order->watchdog);
		break;
	case QD_ORDER_NONE:
	case QD_ORDER_KIND_COUNT:
		QD_UNREACHABLE("kind of order");
	}
	qd_runner_poll(r, now);
}

/* Nobody waits for it any more: stop within the script's own time, and the lease's. */
static void stop_alone(struct qd_runner *r, struct qd_mono now)
{
	if (may_run(r))
		begin_stopping(r, 0, qd_mono_add(now, qd_span_mul(r->config.stop_timeout, 2)), now);
}

void qd_runner_lost(struct qd_runner *r, struct qd_mono now)
{
	qd_runner_poll(r, now);
	if (r->lost)
		return;
	r->lost = true;
	if (r->adoptable && qd_supervisor_await_adoption(&r->supervisor))
		return;
	qd_supervisor_end(&r->supervisor, now);
	if (may_run(r) || is_stopping(r))
		qd_log_line(QD_LEVEL_WARNING, "quorumd is gone: what was started is stopped (%s)",
			    qd_runner_phase_name(r->phase));
	else if (qd_supervisor_run(&r->supervisor))
		qd_log_line(QD_LEVEL_WARNING, "quorumd is gone: the groups that it started are stopped");
	else if (!qd_supervisor_in_maintenance(&r->supervisor))
		qd_log_line(QD_LEVEL_NOTICE, "quorumd has ended, and nothing that it started runs");
	stop_alone(r, now);
	qd_runner_poll(r, now);
}

void qd_runner_quit(struct qd_runner *r, struct qd_mono now)
{
	qd_runner_poll(r, now);
	if (r->quitting)
		return;
	r->quitting = true;
	stop_alone(r, now);
	qd_supervisor_end(&r->supervisor, now);
	qd_api_supervisor_end(&r->api_supervisor, now);
	qd_runner_poll(r, now);
}

struct qd_mono qd_runner_deadline(const struct qd_runner *r)
{
	struct qd_mono at = qd_mono_min(qd_mono_min(r->next, r->api_supervisor.next),
					qd_supervisor_deadline(&r->supervisor));
	at = qd_mono_min(at, qd_mono_min(r->standby.next, r->prober.next));
	if (may_run(r))
		at = qd_mono_min(at, r->lease.begin_stop);
	if (is_stopping(r))
		at = qd_mono_min(at, qd_mono_min(stopped_by(r), r->killed ? QD_NEVER : r->kill_at));
	if (r->script_pid != 0 && !r->script_timed_out)
		at = qd_mono_min(at, r->script_by);
	return at;
}

bool qd_runner_runs(const struct qd_runner *r)
{
	return (r->phase != QD_PHASE_IDLE && r->epoch != 0) || qd_supervisor_run(&r->supervisor);
}

static struct qd_mono over_at(const struct qd_window *lease)
{
	return qd_mono_is_never(lease->begin_stop) ? QD_MONO_ZERO : lease->begin_stop;
}

void qd_runner_feed(struct qd_runner *r)
{
	const struct qd_window *a = &r->lease;
	const struct qd_window *b = &r->supervisor.lease;
	const struct qd_feeding by = {
		.stopped_by = qd_mono_min(a->stopped_by, b->stopped_by),
		.free_at = qd_runner_runs(r) ? QD_NEVER : qd_mono_max(over_at(a), over_at(b)),
	};
	qd_keepalive_feed(&r->keepalive, &by);
}

bool qd_runner_is_over(const struct qd_runner *r, bool *good)
{
	const bool supervisor_is_over = qd_supervisor_is_over(&r->supervisor, good);
	*good = *good && r->phase == QD_PHASE_IDLE;
	if (!r->lost && !r->quitting)
		return false;
	return supervisor_is_over && (r->phase == QD_PHASE_IDLE || r->phase == QD_PHASE_STUCK) &&
	       (!r->quitting || r->api_supervisor.pid == 0);
}
