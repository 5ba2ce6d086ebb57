/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/runner.h"

#include "base/assert.h"
#include "os/process_lock.h"
#include "runner/process/log.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

/* The script of `group` owns every descendant of the runner that no other part owns. */
static enum qd_process_chosen choose(const void *context, pid_t child, const char *name)
{
	const struct qd_runner *r = context;
	const bool helps = child == r->api_supervisor.pid || child == r->keepalive.holder.pid ||
			   child == r->standby.pid || child == r->prober.pid ||
			   qd_path_processes_has(&r->paths, child);
	return helps || qd_machine_has(&r->machine, child, name) ? QD_PROCESS_SPARED : QD_PROCESS_MEANT;
}

/* The runner of a killed quorumd may still be stopping groups when the next runner starts. The two must not start and stop
 * against each other, so the later one waits for the instance lock. */
static bool is_alone(void *context)
{
	struct qd_runner *r = context;
	pid_t holder = 0;
	if (r->has_instance_lock || r->config.lock_name[0] == '\0')
		return true;
	r->lock_fd = qd_process_lock_take(r->config.lock_name, &holder);
	if (r->lock_fd == -EADDRINUSE) {
		if (!r->waits && r->config.script[0] == '\0')
			qd_outbox_note(&r->outbox, QD_LEVEL_NOTICE,
				       "quorum-runner of an earlier start, process %d, still has groups: it "
				       "hands them over, or stops them",
				       (int)holder);
		else if (!r->waits)
			qd_outbox_note(&r->outbox, QD_LEVEL_WARNING,
				       "quorum-runner of an earlier start, process %d, still stops %s: it is "
				       "waited for",
				       (int)holder, r->config.group);
		r->waits = true;
		return false;
	}
	if (r->lock_fd < 0)
		qd_outbox_note(&r->outbox, QD_LEVEL_WARNING,
			       "a second quorum-runner of this node is not noticed: %s",
			       strerrordesc_np(-r->lock_fd));
	r->has_instance_lock = true;
	return true;
}

void qd_runner_init(struct qd_runner *r, int output_fd)
{
	const struct qd_group_script_env env = {
		.config = &r->config,
		.outbox = &r->outbox,
		.keepalive = &r->keepalive,
		.processes = {.choose = choose, .context = r},
		.is_alone = is_alone,
		.context = r,
		.output_fd = output_fd,
	};
	*r = (struct qd_runner){.lock_fd = -1, .api_supervisor = {.next = QD_NEVER}};
	qd_group_script_init(&r->script, &env);
	qd_machine_init(&r->machine);
	qd_standby_init(&r->standby);
	qd_prober_init(&r->prober);
	qd_keepalive_init(&r->keepalive);
}

static void begin_supervisor(struct qd_runner *r, struct qd_mono now)
{
	char name[64];
	const uint32_t tag =
		r->config.lock_name[0] != '\0' ? qd_group_id(r->config.lock_name) : (uint32_t)getpid();
	(void)snprintf(name, sizeof(name), QD_SCOPES_PREFIX "%08" PRIx32, tag);
	qd_machine_open(&r->machine, name);
	qd_standby_watch_links(&r->standby);
	r->begin_supervisor(r->context, now);
}

/* Another quorum-runner asks for the instance lock, and finds the groups in maintenance by itself. Their output must keep
 * its reader, so this process stays until they have closed it. */
static void poll_next_runner(struct qd_runner *r, struct qd_mono now)
{
	if (!qd_supervisor_may_pass_lock(&r->machine.supervisor, now) || r->lock_fd < 0 ||
	    !qd_process_lock_is_wanted(r->lock_fd))
		return;
	(void)close(r->lock_fd);
	r->lock_fd = -1;
	qd_supervisor_relieve(&r->machine.supervisor);
	qd_log_line(QD_LEVEL_NOTICE, "another quorum-runner takes over the groups in maintenance");
}

static void poll_supervisor(struct qd_runner *r, struct qd_mono now)
{
	poll_next_runner(r, now);
	qd_supervisor_poll(&r->machine.supervisor, now);
	if (r->machine.reset_is_due)
		qd_keepalive_reset_machine(&r->keepalive, r->machine.overdue, now);
	r->machine.reset_is_due = false;
}

void qd_runner_poll(struct qd_runner *r, struct qd_mono now)
{
	qd_group_script_poll(&r->script, now);
	if (qd_supervisor_wants_lock(&r->machine.supervisor, now) && is_alone(r))
		begin_supervisor(r, now);
	poll_supervisor(r, now);
	qd_api_supervisor_poll(&r->api_supervisor, now);
	qd_prober_step(&r->prober, &r->machine.supervisor, now);
}

bool qd_runner_has_work(const struct qd_runner *r)
{
	return qd_supervisor_is_due(&r->machine.supervisor) || r->standby.ready;
}

void qd_runner_work(struct qd_runner *r, struct qd_mono now)
{
	qd_runner_poll(r, now);
	qd_runner_feed(r); /* before there is a process */
	if (!qd_supervisor_is_due(&r->machine.supervisor))
		qd_standby_step(&r->standby, &r->machine.supervisor, now);
	qd_machine_work(&r->machine, now);
}

void qd_runner_exited(struct qd_runner *r, pid_t pid, int status, struct qd_mono now)
{
	qd_runner_poll(r, now);
	if (qd_api_supervisor_exited(&r->api_supervisor, pid, status, r->lost, now) ||
	    qd_keepalive_exited(&r->keepalive, pid, status) ||
	    qd_standby_exited(&r->standby, &r->machine.supervisor, pid, now) ||
	    qd_prober_exited(&r->prober, pid, status, now) || qd_path_processes_exited(&r->paths, pid))
		return;
	if (pid == r->script.pid || !qd_machine_exited(&r->machine, pid, status, now))
		qd_group_script_exited(&r->script, pid, status, now);
}

static void take_table(struct qd_runner *r, int fd, struct qd_mono now)
{
	char why[128] = "";
	if (!qd_machine_table(&r->machine, fd, now, why, sizeof(why)))
		qd_outbox_note(&r->outbox, QD_LEVEL_ERROR,
			       "the groups stay as they were: the new table is refused, %s", why);
}

static void quit(struct qd_runner *r, struct qd_mono now)
{
	if (r->quitting)
		return;
	r->quitting = true;
	qd_group_script_end(&r->script, now);
	qd_supervisor_end(&r->machine.supervisor, now);
	qd_api_supervisor_end(&r->api_supervisor, now);
}

void qd_runner_order(struct qd_runner *r, const struct qd_order *order, int fd, struct qd_mono now)
{
	qd_runner_poll(r, now);
	switch (order->kind) {
	case QD_ORDER_CONFIG:
		r->config = order->config;
		memcpy(r->machine.cluster, order->config.cluster, sizeof(r->machine.cluster));
		memcpy(r->machine.node, order->config.node, sizeof(r->machine.node));
		memcpy(r->machine.peers, order->config.peers, sizeof(r->machine.peers));
		memcpy(r->machine.running, order->config.running, sizeof(r->machine.running));
		qd_log_set_level(order->config.log_level);
		qd_outputs_set_folder(&r->machine.outputs, order->config.output);
		(void)snprintf(r->keepalive.trigger, sizeof(r->keepalive.trigger), "%s", order->config.reset);
		qd_api_supervisor_configure(&r->api_supervisor, &order->config, now);
		r->machine.supervisor.env.probe = order->config.probe;
		qd_prober_configure(&r->prober, &order->config.probe, now);
		if (!r->configured)
			qd_outbox_put(&r->outbox, &(struct qd_runner_message){.kind = QD_RUNNER_READY});
		r->configured = true;
		break;
	case QD_ORDER_START:
		qd_group_script_start(&r->script, order, r->quitting, now);
		qd_runner_feed(r); /* before there is a process */
		break;
	case QD_ORDER_STOP:
		qd_group_script_stop(&r->script, order, now);
		break;
	case QD_ORDER_LEASE:
		qd_group_script_lease(&r->script, order, now);
		qd_supervisor_lease(&r->machine.supervisor, order->begin_stop, order->stopped_by);
		qd_supervisor_relief(&r->machine.supervisor, order->relief, now);
		r->machine.supervisor.epoch = order->epoch;
		break;
	case QD_ORDER_QUIT:
		quit(r, now);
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
	case QD_ORDER_RESOURCE_FAIL:
	case QD_ORDER_RESOURCE_RESET:
	case QD_ORDER_RESOURCE_RESTART:
		qd_standby_take_answer(&r->standby, &r->machine.supervisor);
		qd_machine_order(&r->machine, order, now);
		break;
	case QD_ORDER_GROUP_PROBE:
		qd_standby_expect(&r->standby, &r->machine.supervisor, order->group, now);
		break;
	case QD_ORDER_WATCHDOG:
		qd_keepalive_device(&r->keepalive, fd, order->watchdog);
		break;
	case QD_ORDER_PATH:
		qd_path_processes_start(&r->paths, fd);
		break;
	case QD_ORDER_NONE:
	case QD_ORDER_KIND_COUNT:
		QD_UNREACHABLE("kind of order");
	}
	qd_runner_poll(r, now);
}

void qd_runner_lost(struct qd_runner *r, struct qd_mono now)
{
	qd_runner_poll(r, now);
	if (r->lost)
		return;
	r->lost = true;
	qd_supervisor_orphan(&r->machine.supervisor, now);
	if (r->machine.supervisor.phase == QD_SUPERVISOR_ORPHANED)
		return;
	if (r->script.state == QD_GROUP_SCRIPT_STARTED || r->script.state == QD_GROUP_SCRIPT_STOPPING)
		qd_log_line(QD_LEVEL_WARNING, "quorumd is gone: what was started is stopped");
	else if (qd_supervisor_armed_count(&r->machine.supervisor) > 0)
		qd_log_line(QD_LEVEL_WARNING, "quorumd is gone: the groups that it started are stopped");
	else if (!qd_supervisor_keeps_maintenance(&r->machine.supervisor))
		qd_log_line(QD_LEVEL_NOTICE, "quorumd has ended, and nothing that it started runs");
	qd_group_script_end(&r->script, now);
	qd_runner_poll(r, now);
}

/* While the lease runs and no group starts or stops, checks that are due within one turn share a wake-up. */
static struct qd_mono supervisor_deadline(const struct qd_supervisor *supervisor)
{
	const struct qd_mono at = qd_supervisor_deadline(supervisor);
	const struct qd_mono late = qd_mono_add(at, qd_span_ms(QD_MACHINE_TURN_MS));
	bool is_at_rest = !qd_mono_reached(late, supervisor->lease.begin_stop);
	for (uint32_t i = 0; i < supervisor->count && is_at_rest; i++) {
		const enum qd_group_is is = supervisor->list[i]->report.is;
		is_at_rest = is == QD_GROUP_IS_ONLINE || is == QD_GROUP_IS_OFFLINE;
	}
	return is_at_rest ? late : at;
}

struct qd_mono qd_runner_deadline(const struct qd_runner *r)
{
	struct qd_mono at =
		qd_mono_min(qd_mono_min(qd_group_script_deadline(&r->script), r->api_supervisor.next),
			    supervisor_deadline(&r->machine.supervisor));
	return qd_mono_min(at, qd_mono_min(r->standby.next, r->prober.next));
}

bool qd_runner_runs(const struct qd_runner *r)
{
	return qd_group_script_runs(&r->script) || qd_supervisor_armed_count(&r->machine.supervisor) > 0;
}

static struct qd_mono over_at(const struct qd_window *lease)
{
	return qd_mono_is_never(lease->begin_stop) ? QD_MONO_ZERO : lease->begin_stop;
}

void qd_runner_feed(struct qd_runner *r)
{
	const struct qd_window *a = &r->script.lease;
	const struct qd_window *b = &r->machine.supervisor.lease;
	const struct qd_feeding by = {
		.stopped_by = qd_mono_min(a->stopped_by, b->stopped_by),
		.free_at = qd_runner_runs(r) ? QD_NEVER : qd_mono_max(over_at(a), over_at(b)),
	};
	qd_keepalive_set_limits(&r->keepalive, &by);
}

bool qd_runner_is_over(const struct qd_runner *r, bool *good)
{
	const bool supervisor_is_over = qd_supervisor_is_over(&r->machine.supervisor, good);
	*good = *good && r->script.state == QD_GROUP_SCRIPT_IDLE;
	if (!r->lost && !r->quitting)
		return false;
	const bool reads_output = r->machine.supervisor.phase == QD_SUPERVISOR_RELIEVED &&
				  qd_outputs_have_writer(&r->machine.outputs);
	return supervisor_is_over && !reads_output && qd_group_script_is_over(&r->script) &&
	       (!r->quitting || r->api_supervisor.pid == 0);
}
