/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/shell.h"

#include "daemon/peers/versions.h"
#include "os/owned_file.h"
#include "quorumd/errors.h"
#include "daemon/instance_lock.h"
#include "daemon/shell_state.h"
#include "version/version.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <systemd/sd-daemon.h>

enum {
	OPEN_AGAIN_MS = 1000,
	EVENTS_PER_STEP = 256, /* then the descriptors are polled again */
};

/* ------------------------------------------------ the runner's messages */

static void on_runner_message(void *context, const struct qd_runner_message *m)
{
	struct qd_shell *s = context;
	if (m->kind == QD_RUNNER_NOTE) { /* the runner has written it to its own standard error already */
		qd_control_server_log(s->control, qd_clock_now(), m->level, m->text);
		return;
	}
	if (m->kind == QD_RUNNER_GROUP_LINE) /* likewise */
		qd_control_server_log_group(s->control, qd_clock_now(), m->level, m->text);
	struct qd_event ev = {.kind = QD_EVENT_GROUP};
	if (m->kind == QD_RUNNER_GROUP && s->groups != NULL && qd_shell_groups_reported(s->groups, m, &ev))
		qd_shell_post(s, &ev);
	if (m->kind == QD_RUNNER_FAILURE && s->groups != NULL)
		qd_shell_groups_failed(s->groups, &m->failure);
	if (m->kind == QD_RUNNER_CHECKS && s->groups != NULL)
		qd_shell_groups_checked(s->groups, &m->checks);
	if (m->kind == QD_RUNNER_STANDBY)
		qd_shell_standby_reported(s, &m->standby);
	if (m->kind != QD_RUNNER_REPORT)
		return;
	ev.u.group.report = m->report;
	ev.u.group.turn = m->turn;
	qd_shell_post(s, &ev);
}

static bool has_room(void *context)
{
	const struct qd_shell *s = context;
	return s->queue_count < QD_SHELL_QUEUE / 2;
}

static void on_runner_lost(void *context)
{
	struct qd_shell *s = context;
	qd_shell_log(QD_LEVEL_ERROR, "quorum-runner is gone: what it started may run on; restart quorumd");
	s->runner_lost = true;
	struct qd_event ev = {.kind = QD_EVENT_GROUP};
	ev.u.group.report = QD_REPORT_RUNNER_LOST;
	qd_shell_post(s, &ev);
	qd_shell_watchdog_alone(s);
}

/* ------------------------------------------------ the loop */

/* An event from the state store, another node or the witness. */
static bool next_of_cluster(struct qd_shell *s, struct qd_event *ev)
{
	char why[QD_STATE_WHY_MAX];
	if (!qd_shell_config_next(s->config, ev, why))
		return qd_shell_net_next(s->net, s->now, ev);
	if (why[0] != '\0')
		qd_shell_log(ev->u.persisted.result != QD_PERSIST_FAILED ? QD_LEVEL_WARNING : QD_LEVEL_ERROR,
			     "%s", why);
	qd_shell_apply(s);
	return true;
}

static void flush(struct qd_shell *s)
{
	if (s->paths != NULL) {
		qd_paths_flush(s->paths);
		qd_paths_seek(s->paths, s->now);
	}
	if (s->net != NULL)
		qd_shell_net_flush(s->net);
}

/* Events come before a deadline that has passed meanwhile: after a pause of this process, the answers that wait in the
 * sockets are handled first. */
static bool next_event(struct qd_shell *s, struct qd_event *ev)
{
	if (qd_shell_take_posted(s, ev) || (s->net != NULL && next_of_cluster(s, ev)) ||
	    (s->paths != NULL && qd_paths_next(s->paths, ev)))
		return true;
	if (!qd_mono_reached(s->now, qd_shell_step_deadline(s)))
		return false;
	ev->kind = QD_EVENT_TIMEOUT;
	return true;
}

/* Another owner's stamps are excluded if this node holds the reservation, or if all other nodes have stopped. */
static bool may_stamp(const struct qd_control_snapshot *snapshot, struct qd_mono now)
{
	return !snapshot->has_cluster || snapshot->arbiter.state == QD_ARB_OWNER ||
	       qd_mono_reached(now, snapshot->views.free_at);
}

static void stamp(struct qd_shell *s)
{
	struct qd_superblock superblock;
	struct qd_disk_capacity capacity;
	const struct qd_control_snapshot *snapshot = qd_shell_snapshot(s);
	const uint32_t path = snapshot->arbiter.renewing_path;
	if (s->conf.stamp_interval.ns == 0 || s->paths == NULL)
		return;
	if (!may_stamp(snapshot, s->now) || !qd_paths_disk(s->paths, path, &superblock, &capacity)) {
		qd_stamper_put_off(&s->stamper, s->now);
		return;
	}
	qd_stamper_run(&s->stamper, qd_paths_session(s->paths, path), superblock.data_lba, &capacity, s->now);
	qd_paths_flush(
		s->paths); /* before the core's step: a node that has been preempted does not know it yet */
}

/* False: errno. */
static bool make_run_dir(const struct qd_shell *s)
{
	if (mkdir(s->conf.run_dir, 0755) != 0 && errno != EEXIST)
		return false;
	(void)chmod(s->conf.run_dir, 0755); /* whatever the umask: quorum-api and its clients pass through */
	return true;
}

/* Without its socket, a load balancer takes this node's services for dead. */
static void repair_run_dir(struct qd_shell *s)
{
	enum { INTERVAL_MS = 2000 };
	if (!qd_mono_reached(s->now, s->repair_at))
		return;
	s->repair_at = qd_mono_add(s->now, qd_span_ms(INTERVAL_MS));
	if ((access(s->conf.run_dir, F_OK) != 0 && !make_run_dir(s)) || !qd_control_server_repair(s->control))
		return;
	qd_shell_log(QD_LEVEL_WARNING, "%s was removed, and is made again", s->conf.control_socket);
	(void)unlink(s->conf.api_socket); /* quorum-api restarts, and gives the socket to its user */
}

static void serve(struct qd_shell *s)
{
	bool stepped = false, reconfigured = false;
	s->now = qd_clock_now(); /* after the descriptors were read, so that no answer is newer than this */
	stamp(s);
	if (s->net != NULL) {
		qd_shell_net_tick(s->net, s->now);
		qd_shell_log_stray(s);
		qd_rpc_tick(s->rpc, s->now);
		qd_shell_reports_tick(s);
		qd_control_networks_tick(s->networks, s->now);
		reconfigured = qd_shell_apply(s);
	}
	qd_shell_reload(s);
	qd_shell_poll_restart(s);
	qd_shell_watchdog_tick(s);
	repair_run_dir(s);
	for (int i = 0; i < EVENTS_PER_STEP && !s->off; i++) {
		struct qd_event ev = {0};
		if (!next_event(s, &ev)) {
			flush(s); /* may report a lost path */
			if (!next_event(s, &ev))
				break;
		}
		qd_shell_step(s, &ev);
		stepped = true;
	}
	flush(s);
	if (s->net != NULL) { /* after the events, which an order may have waited for */
		qd_precheck_tick(s->precheck, s->now);
		qd_operator_tick(s->operator, s->now);
		qd_forward_tick(s->forward);
		qd_audit_sync_tick(s->audit, s->now);
		qd_versions_tick(s->versions, s->now);
		qd_shell_note_witness(s);
		const struct qd_store_monitor *monitor = qd_shell_config_monitor(s->config);
		if (monitor->has_probed)
			qd_shell_show_exposed(s, monitor->exposed);
	}
	if (reconfigured)
		qd_shell_show(s);
	else if (stepped)
		qd_shell_show_changes(s);
	qd_control_server_tick(s->control, s->now);
}

static struct qd_mono cluster_deadline(const struct qd_shell *s)
{
	struct qd_mono at = qd_mono_min(qd_shell_net_deadline(s->net), qd_rpc_deadline(s->rpc));
	at = qd_mono_min(at, qd_store_monitor_deadline(qd_shell_config_monitor(s->config)));
	at = qd_mono_min(at, qd_control_networks_deadline(s->networks));
	at = qd_mono_min(at, qd_operator_deadline(s->operator));
	at = qd_mono_min(at, qd_shell_reports_deadline(s));
	at = qd_mono_min(at, qd_versions_deadline(s->versions));
	return qd_mono_min(at, qd_audit_sync_deadline(s->audit));
}

/* A node that has lost its runner must not pass for a standby. It stays only while something that it started may
 * still run, which is the core's concern, or while a group is in maintenance on it. */
static bool is_useless(const struct qd_shell *s)
{
	return s->runner_lost && !s->shutting_down && (s->conf.has_group || s->conf.has_groups) &&
	       (s->groups == NULL || !qd_shell_groups_in_maintenance(s->groups)) &&
	       (!s->runner.started || (s->queue_count == 0 && qd_group_is_stopped(&s->node.group)));
}

static int give_up(void)
{
	qd_shell_log(QD_LEVEL_ERROR,
		     "nothing that it has started runs here: quorumd ends, to be started again");
	return -QD_ERR_IO;
}

/* The status is a failure, so that systemd starts the next quorumd unless it has a new main process. */
static int leave_groups(const struct qd_shell *s)
{
	if (s->replied_by.ns != 0 && !qd_reexec_hand_over(&s->reexec))
		qd_shell_log(QD_LEVEL_WARNING,
			     "quorum-reexec does not take over: the restart is left to systemd");
	return -QD_ERR_IO;
}

int qd_shell_run(struct qd_shell *s)
{
	if (s->off) /* ended before it had begun */
		return 0;
	if (qd_shell_open_store(s) != 0 || (s->net != NULL && qd_shell_begin(s) != 0))
		return -QD_ERR_NOMEM;
	qd_shell_flush_files(s, &s->conf);
	qd_shell_notify_role(s);
	for (;;) {
		serve(s);
		if (s->off)
			return 0;
		const struct qd_mono restart_at =
			s->restarts ? qd_mono_max(qd_shell_groups_restart_at(s->groups, &s->restart),
						  s->replied_by)
				    : QD_NEVER;
		if (s->restarts && qd_mono_reached(qd_clock_now(), restart_at))
			return leave_groups(s);
		if (is_useless(s))
			return give_up();
		if (s->shutting_down && s->node.arbiter.state == QD_ARB_RESET &&
		    !qd_shell_watchdog_resets(s)) {
			/* No reset will come, so waiting would never end. The runner keeps trying to stop the group. */
			qd_shell_log(QD_LEVEL_ERROR,
				     "ended without proof that the group is stopped: stop what is left of it "
				     "by hand before it runs elsewhere");
			return -QD_ERR_REFUSED;
		}
		struct qd_mono wake =
			qd_mono_min(qd_shell_step_deadline(s), qd_stamper_deadline(&s->stamper));
		if (s->shutting_down && s->groups != NULL)
			wake = qd_mono_min(wake, qd_shell_groups_holdup(s->groups, s->shutdown_at, s->now));
		wake = qd_mono_min(wake, qd_mono_min(qd_validator_deadline(s->validator),
						     qd_shell_watchdog_deadline(s)));
		wake = qd_mono_min(wake, qd_mono_min(restart_at, qd_control_server_deadline(s->control)));
		wake = qd_mono_min(wake, qd_shell_poll_stop(s));
		if (s->net != NULL)
			wake = qd_mono_min(wake, cluster_deadline(s));
		if (s->queue_count > 0)
			wake = s->now;
		int rc = qd_loop_arm(&s->loop, qd_mono_min(wake, qd_shell_notify_tick(s)));
		if (rc == 0)
			rc = qd_loop_step(&s->loop);
		if (rc < 0) {
			qd_shell_log(QD_LEVEL_ERROR, "the event loop fails: %s", strerrordesc_np(-rc));
			return -QD_ERR_IO;
		}
	}
}

/* ------------------------------------------------ opening and closing */

static int open_runner(struct qd_shell *s, const char *program)
{
	char why[512];
	s->runner.on_message = on_runner_message;
	s->runner.on_lost = on_runner_lost;
	s->runner.has_room = has_room;
	s->runner.context = s;
	qd_instance_lock_name("quorum-runner", &s->conf, s->runner.lock_name);
	if (program[0] == '\0')
		return 0;
	int rc = qd_runner_start(&s->runner, program, why, sizeof why);
	if (rc == 0 || !(s->conf.has_group || s->conf.has_groups)) {
		if (rc != 0)
			qd_shell_log(QD_LEVEL_WARNING, "no quorum-runner and so no quorum-api: %s", why);
		return 0;
	}
	qd_shell_log(QD_LEVEL_ERROR, "%s", why);
	return rc;
}

/* The parts that need the node's files. */
static int open_node(struct qd_shell *s)
{
	int rc = qd_shell_watchdog_open(s);
	if (rc == 0 && s->conf.chap.unread)
		rc = qd_shell_read_secrets(s);
	if (rc == 0 && s->conf.has_cluster)
		rc = qd_shell_open_cluster(s);
	if (rc == 0 && s->conf.has_cluster)
		rc = qd_shell_open_operator(s);
	if (rc == 0 && s->conf.has_cluster)
		rc = qd_control_networks_open(&s->loop, &s->conf, qd_shell_interfaces_changed, s,
					      &s->networks);
	if (rc == 0)
		rc = qd_shell_open_node(s);
	if (rc == 0 && s->conf.has_cluster)
		rc = qd_shell_open_groups(s);
	return rc == 0 && s->conf.path_count > 0 ? qd_shell_open_paths(s) : rc;
}

static void close_node(struct qd_shell *s)
{
	qd_paths_close(s->paths);
	qd_shell_net_close(s->net);
	qd_control_networks_close(s->networks);
	qd_audit_sync_detach(s->audit);
	qd_shell_config_close(s->config);
	qd_rpc_close(s->rpc);
	qd_shell_groups_close(s->groups);
	free(s->cluster);
	free(s->operator);
	free(s->forward);
	free(s->precheck);
	free(s->versions);
	free(s->orders);
	free(s->reports);
	free(s->standby);
	free(s->output);
	s->paths = NULL;
	s->net = NULL;
	s->networks = NULL;
	s->config = NULL;
	s->rpc = NULL;
	s->groups = NULL;
	s->cluster = NULL;
	s->operator= NULL;
	s->forward = NULL;
	s->precheck = NULL;
	s->versions = NULL;
	s->orders = NULL;
	s->reports = NULL;
	s->standby = NULL;
	s->output = NULL;
	if (s->control != NULL)
		qd_control_server_groups(s->control); /* no client must wait for reports that will not come */
}

/* Clients are answered meanwhile. */
static void wait_to_retry(struct qd_shell *s)
{
	const struct qd_mono again = qd_mono_add(qd_clock_now(), qd_span_ms(OPEN_AGAIN_MS));
	for (s->now = qd_clock_now(); !s->shutting_down && qd_mono_before(s->now, again);
	     s->now = qd_clock_now()) {
		if (qd_loop_arm(&s->loop, qd_mono_min(again, qd_shell_notify_tick(s))) < 0 ||
		    qd_loop_step(&s->loop) < 0)
			return;
		s->queue_count = 0; /* the runner's events, with no core to take them */
	}
}

/* A missing key or secret, or a full state_dir, makes the start wait. No other node hears of this start before its
 * state is durable. Whatever an earlier start left running is stopped, because nobody can renew its lease. */
static int open_node_or_wait(struct qd_shell *s)
{
	const struct qd_order stop = {.kind = QD_ORDER_STOP, .stopped_by = QD_NEVER};
	int rc = open_node(s);
	if (rc == -QD_ERR_IO && s->conf.has_group)
		qd_runner_order(&s->runner, &stop);
	if (rc == -QD_ERR_IO && s->conf.has_groups)
		qd_shell_stop_leftovers(s);
	while (rc == -QD_ERR_IO) {
		close_node(s);
		s->node.config.times = s->conf.times; /* all that there is to show */
		qd_shell_show(s);
		(void)sd_notifyf(0, "STATUS=waits: %s", s->awaits);
		wait_to_retry(s);
		s->off = s->shutting_down;
		if (s->off)
			return 0;
		if (s->restarts)
			return -QD_ERR_IO;
		if (is_useless(s))
			return give_up();
		rc = open_node(s);
	}
	if (rc == 0 && s->awaits[0] != '\0')
		qd_shell_log(QD_LEVEL_NOTICE, "the start continues: what it waited for is available");
	s->awaits[0] = '\0';
	s->queue_count = 0; /* the runner's events, with no core to take them */
	return rc;
}

static int open_all(struct qd_shell *s, const struct qd_shell_options *options)
{
	char exposed[QD_CONTROL_WHY_MAX];
	if (!make_run_dir(s)) {
		qd_shell_log(QD_LEVEL_ERROR, "%s: %s", s->conf.run_dir, strerrordesc_np(errno));
		return -QD_ERR_IO;
	}
	int rc = open_runner(s, options->runner_program);
	if (rc == 0 && qd_loop_open(&s->loop) != 0)
		rc = -QD_ERR_NOMEM;
	if (rc == 0)
		rc = qd_shell_open_step(s);
	if (rc == 0 && qd_validator_open(&s->loop, s->conf_file, s->conf.key_file, &s->validator) != 0) {
		qd_shell_log(QD_LEVEL_ERROR, "no thread or no memory to read configurations");
		rc = -QD_ERR_NOMEM;
	}
	if (rc == 0)
		rc = qd_shell_open_control(s);
	if (rc == 0 && (qd_shell_watch_signals(s) < 0 || qd_runner_watch(&s->runner, &s->loop) < 0))
		rc = -QD_ERR_IO;
	if (rc != 0)
		return rc;
	qd_runner_configure(&s->runner, &s->conf, s->api_program);
	rc = open_node_or_wait(s);
	if (rc != 0 || s->off)
		return rc;
	(void)qd_owned_folder_check(s->conf.state_dir, exposed, sizeof exposed); /* the text says it */
	qd_shell_show_exposed(s, exposed);
	qd_shell_show(s);
	qd_shell_log(QD_LEVEL_NOTICE,
		     "quorumd %s: cluster %s, node %s (id %u), incarnation %llu, renew %lld ms, %u path%s",
		     qd_version, s->conf.cluster, s->conf.nodes[s->conf.node_id].name, s->conf.node_id,
		     (unsigned long long)s->node.config.incarnation,
		     (long long)qd_span_to_ms(s->conf.times.renew), s->node.config.path_count,
		     s->node.config.path_count == 1 ? "" : "s");
	return 0;
}

int qd_shell_open(const struct qd_shell_options *options, struct qd_shell **out)
{
	*out = NULL;
	struct qd_shell *s = calloc(1, sizeof *s);
	if (s == NULL)
		return -QD_ERR_NOMEM;
	s->conf = *options->conf;
	s->conf_file = options->conf_file;
	s->api_program = options->api_program;
	s->join_only = options->join_only;
	s->reexec = options->reexec;
	s->runner.fd = -1;
	s->now = qd_clock_now();
	const int rc =
		qd_shell_watchdog_init(s) && qd_shell_open_show(s) ? open_all(s, options) : -QD_ERR_NOMEM;
	if (rc != 0) {
		qd_shell_close(s);
		return rc;
	}
	*out = s;
	return 0;
}

void qd_shell_close(struct qd_shell *s)
{
	if (s == NULL)
		return;
	close_node(s);
	if (s->restarts)
		qd_runner_detach(&s->runner);
	qd_runner_close(&s->runner);
	qd_shell_watchdog_close(s);
	qd_validator_close(s->validator);
	qd_shell_close_store(s);
	qd_io_remove(&s->control_io);
	qd_shell_unwatch_signals();
	qd_shell_log_attach(NULL, NULL);
	if (s->control != NULL)
		qd_control_server_close(s->control);
	free(s->audit);
	free(s->show);
	qd_shell_close_step(s);
	qd_loop_close(&s->loop);
	explicit_bzero(&s->conf.chap, sizeof s->conf.chap);
	free(s);
}
