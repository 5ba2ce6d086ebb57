/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/shell.h"

#include "os/owned_file.h"
#include "quorumd/errors.h"
#include "daemon/shell_log.h"
#include "daemon/shell_state.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/stat.h>
#include <systemd/sd-daemon.h>

enum {
	OPEN_AGAIN_MS = 1000,
};

void qd_shell_post(struct qd_shell *s, const struct qd_event *ev)
{
	qd_assert(s->queue_count < QD_SHELL_QUEUE);
	s->queue[(s->queue_first + s->queue_count) % QD_SHELL_QUEUE] = *ev;
	s->queue_count++;
}

static bool take_posted(struct qd_shell *s, struct qd_event *ev)
{
	if (s->queue_count == 0)
		return false;
	*ev = s->queue[s->queue_first];
	s->queue_first = (s->queue_first + 1) % QD_SHELL_QUEUE;
	s->queue_count--;
	return true;
}

/* ------------------------------------------------ what the runner tells */

static void on_runner_message(void *context, const struct qd_runner_message *m)
{
	struct qd_shell *s = context;
	if (m->kind == QD_RUNNER_NOTE) { /* the runner has written it to its own standard error already */
		qd_control_server_log(s->control, qd_clock_now(), m->level, m->text);
		return;
	}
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
	qd_shell_log_format(s, QD_LEVEL_ERROR,
			    "quorum-runner is gone: what it started may run on; restart quorumd");
	s->runner_lost = true;
	struct qd_event ev = {.kind = QD_EVENT_GROUP};
	ev.u.group.report = QD_REPORT_RUNNER_LOST;
	qd_shell_post(s, &ev);
	qd_shell_watchdog_alone(s);
}

/* ------------------------------------------------ turns */

/* Packets of the sender of this one that the core has dropped as old. */
static uint64_t dropped_as_old(const struct qd_shell *s, const struct qd_event *ev)
{
	return ev->kind == QD_EVENT_MESSAGE ? s->node.links.peers[ev->u.message.message->from - 1].stale : 0;
}

static void step(struct qd_shell *s, struct qd_event *ev)
{
	const uint64_t dropped = dropped_as_old(s, ev);
	ev->now = s->now;
	const struct qd_mono begun = qd_clock_now();
	if (s->groups != NULL)
		qd_shell_groups_step(s->groups, qd_shell_is_stale(s), ev, &s->out);
	else
		qd_node_step(&s->node, ev, &s->out);
	const uint64_t ns = (uint64_t)qd_mono_sub(qd_clock_now(), begun).ns;
	s->steps++;
	s->step_ns_sum += ns;
	s->step_ns_max = ns > s->step_ns_max ? ns : s->step_ns_max;
	if (ev->kind == QD_EVENT_MESSAGE)
		qd_replays_note(&s->replays, &s->node.links, ev->u.message.message, ev->u.message.link,
				dropped_as_old(s, ev) > dropped);
	qd_shell_traces(s);
	if (ev->kind == QD_EVENT_GROUP_ORDER)
		qd_shell_explain_order(s, ev);
	qd_shell_actions(s);
}

/* What other nodes, the witness and the own store said. */
static bool next_of_cluster(struct qd_shell *s, struct qd_event *ev)
{
	char why[QD_STATE_WHY_MAX];
	if (!qd_shell_config_next(s->config, ev, why))
		return qd_shell_net_next(s->net, s->now, ev);
	if (why[0] != '\0')
		qd_shell_log_format(
			s, ev->u.kept.result != QD_PERSIST_FAILED ? QD_LEVEL_WARNING : QD_LEVEL_ERROR, "%s",
			why);
	qd_shell_apply(s);
	return true;
}

static void flush(struct qd_shell *s)
{
	if (s->paths != NULL)
		qd_paths_flush(s->paths);
	if (s->net != NULL)
		qd_shell_net_flush(s->net);
}

static struct qd_mono deadline_of(const struct qd_shell *s)
{
	return s->groups != NULL ? qd_shell_groups_deadline(s->groups) : qd_node_deadline(&s->node);
}

/* What the runner and the paths said comes before a deadline that may have passed meanwhile: after a pause of this
 * process the answers that wait in the sockets are looked at first. */
static bool next_event(struct qd_shell *s, struct qd_event *ev)
{
	if (take_posted(s, ev) || (s->net != NULL && next_of_cluster(s, ev)) ||
	    (s->paths != NULL && qd_paths_next(s->paths, ev)))
		return true;
	const struct qd_mono deadline = deadline_of(s);
	if (!qd_mono_reached(s->now, deadline))
		return false;
	const uint64_t late = s->now.ns - deadline.ns;
	if (s->steps > 0 && late > s->late_ns_max)
		s->late_ns_max = late;
	ev->kind = QD_EVENT_TIMEOUT;
	return true;
}

/* Two things keep another owner's stamps away: the disk's reservation, or that all others have stopped. */
static bool may_stamp(const struct qd_shell *s)
{
	return !s->snapshot.has_cluster || s->snapshot.arbiter.state == QD_ARB_OWNER ||
	       qd_mono_reached(s->now, s->snapshot.views.free_at);
}

static void stamp(struct qd_shell *s)
{
	struct qd_superblock superblock;
	struct qd_disk_capacity capacity;
	const uint32_t path = s->snapshot.arbiter.renewing_path;
	if (s->conf.stamp_interval.ns == 0 || s->paths == NULL)
		return;
	if (!may_stamp(s) || !qd_paths_disk(s->paths, path, &superblock, &capacity)) {
		qd_stamper_put_off(&s->stamper, s->now);
		return;
	}
	qd_stamper_run(&s->stamper, qd_paths_session(s->paths, path), superblock.data_lba, &capacity, s->now);
	qd_paths_flush(
		s->paths); /* before the core has its say: this is the write of a node that does not know yet */
}

static void serve(struct qd_shell *s)
{
	bool stepped = false;
	s->now = qd_clock_now(); /* after the descriptors were read: no answer is older than it says */
	stamp(s);
	if (s->net != NULL) {
		qd_shell_net_tick(s->net, s->now);
		qd_shell_log_stray(s);
		qd_shell_config_tick(s->config, s->now);
		qd_forward_tick(s->forward);
		qd_shell_tick_rounds(s);
		qd_control_networks_tick(s->networks, s->now);
		qd_shell_apply(s);
	}
	qd_shell_reload(s);
	qd_shell_watchdog_tick(s);
	for (int i = 0; i < QD_SHELL_EVENTS_PER_STEP && !s->off; i++) {
		struct qd_event ev = {0};
		if (!next_event(s, &ev)) {
			flush(s); /* may bring a loss */
			if (!next_event(s, &ev))
				break;
		}
		step(s, &ev);
		stepped = true;
	}
	flush(s);
	if (s->net != NULL) { /* after the answers: an operator's request may have waited for one */
		qd_precheck_tick(s->precheck, s->now);
		qd_operator_tick(s->operator, s->now);
		qd_audit_sync_tick(s->audit, s->now);
		qd_shell_complain(s);
	}
	if (stepped)
		qd_shell_show_changes(s);
}

/* Of what belongs to neither packets nor texts. */
static struct qd_mono cluster_deadline(const struct qd_shell *s)
{
	const struct qd_mono at =
		qd_mono_min(qd_control_networks_deadline(s->networks), qd_operator_deadline(s->operator));
	return qd_mono_min(at, qd_mono_min(qd_shell_rounds_deadline(s), qd_audit_sync_deadline(s->audit)));
}

/* A node that can start nothing must not pass for one that stands by. Where something that it has started may run, the core
 * has its say; what is in maintenance is a person's. */
static bool is_useless(const struct qd_shell *s)
{
	return s->runner_lost && !s->shutting_down && (s->conf.has_group || s->conf.has_groups) &&
	       (s->groups == NULL || !qd_shell_groups_in_maintenance(s->groups)) &&
	       (!s->runner.started || (s->queue_count == 0 && qd_group_is_stopped(&s->node.group)));
}

static int give_up(struct qd_shell *s)
{
	qd_shell_log_format(s, QD_LEVEL_ERROR,
			    "nothing that it has started runs here: quorumd ends, to be started again");
	return -QD_ERR_IO;
}

int qd_shell_run(struct qd_shell *s)
{
	if (s->off) /* ended before it had begun */
		return 0;
	if (s->net != NULL && qd_shell_begin(s) != 0)
		return -QD_ERR_NOMEM;
	(void)sd_notify(0, "READY=1\nSTATUS=standing by");
	for (;;) {
		serve(s);
		if (s->off)
			return 0;
		if (s->restarts)
			return -QD_ERR_IO;
		if (is_useless(s))
			return give_up(s);
		if (s->shutting_down && s->node.arbiter.state == QD_ARB_RESET &&
		    qd_mono_is_never(s->watchdog.reset_at)) {
			/* No reset comes, so waiting would be for ever. The runner goes on trying to stop. */
			qd_shell_log_format(
				s, QD_LEVEL_ERROR,
				"ended without proof that the group is stopped: stop what is left of it "
				"by hand "
				"before it runs elsewhere");
			return -QD_ERR_REFUSED;
		}
		struct qd_mono wake = qd_mono_min(deadline_of(s), qd_stamper_deadline(&s->stamper));
		if (s->shutting_down && s->groups != NULL)
			wake = qd_mono_min(wake, qd_shell_groups_holdup(s->groups, s->shutdown_at, s->now));
		wake = qd_mono_min(wake, qd_mono_min(qd_validator_deadline(s->validator),
						     qd_shell_watchdog_deadline(s)));
		if (s->net != NULL)
			wake = qd_mono_min(qd_mono_min(wake, cluster_deadline(s)),
					   qd_mono_min(qd_shell_net_deadline(s->net),
						       qd_shell_config_deadline(s->config)));
		if (s->queue_count > 0)
			wake = s->now;
		int rc = qd_loop_arm(&s->loop, qd_mono_min(wake, qd_shell_notify_alive(s)));
		if (rc == 0)
			rc = qd_loop_step(&s->loop);
		if (rc < 0) {
			qd_shell_log_format(s, QD_LEVEL_ERROR, "the event loop fails: %s",
					    strerrordesc_np(-rc));
			return -QD_ERR_IO;
		}
	}
}

static void on_interfaces(void *context)
{
	qd_shell_interfaces_changed(context);
}

/* ------------------------------------------------ opening and closing */

static int open_runner(struct qd_shell *s, const char *program)
{
	char why[512];
	s->runner.on_message = on_runner_message;
	s->runner.on_lost = on_runner_lost;
	s->runner.has_room = has_room;
	s->runner.context = s;
	qd_instance_lock_name("quorum-runner", &s->conf, s->runner.claim);
	if (program[0] == '\0')
		return 0;
	int rc = qd_runner_start(&s->runner, program, why, sizeof why);
	if (rc == 0 || !(s->conf.has_group || s->conf.has_groups)) {
		if (rc != 0)
			qd_shell_log_format(s, QD_LEVEL_WARNING, "no quorum-runner and so no quorum-api: %s",
					    why);
		return 0;
	}
	qd_shell_log_format(s, QD_LEVEL_ERROR, "%s", why);
	return rc;
}

static void on_validated(void *context, int fd, uint32_t events)
{
	const struct qd_shell *s = context;
	(void)fd;
	(void)events;
	qd_validator_drain(s->validator); /* the turn asks what is done */
}

static int open_validator(struct qd_shell *s)
{
	const int rc = qd_validator_open(s->conf_file, &s->validator);
	if (rc != 0) {
		qd_shell_log_format(s, QD_LEVEL_ERROR, "no thread or no memory to read configurations");
		return rc;
	}
	s->validator_io = (struct qd_io){.fn = on_validated, .context = s};
	return qd_io_add(&s->loop, &s->validator_io, qd_validator_fd(s->validator), EPOLLIN) < 0 ? -QD_ERR_IO
												 : 0;
}

/* Before anything of the node is touched. */
static int claim_node(struct qd_shell *s)
{
	char why[QD_INSTANCE_LOCK_WHY_MAX];
	const int rc = qd_instance_lock_take(&s->instance_lock, &s->conf, why);
	if (why[0] != '\0')
		qd_shell_log_format(s, rc == 0 ? QD_LEVEL_WARNING : QD_LEVEL_ERROR, "%s", why);
	return rc;
}

/* What needs the node's files. */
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
		rc = qd_control_networks_open(&s->loop, &s->conf, on_interfaces, s, &s->networks);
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
	qd_forward_close(s->forward);
	qd_audit_sync_detach(s->audit);
	qd_shell_config_close(s->config);
	qd_operator_close(s->operator);
	qd_precheck_close(s->precheck);
	qd_shell_close_reports(s);
	qd_shell_groups_close(s->groups);
	s->groups = NULL;
	s->precheck = NULL;
	s->paths = NULL;
	s->net = NULL;
	s->networks = NULL;
	s->forward = NULL;
	s->config = NULL;
	s->operator= NULL;
}

/* Clients are answered meanwhile. */
static void rest(struct qd_shell *s)
{
	const struct qd_mono again = qd_mono_add(qd_clock_now(), qd_span_ms(OPEN_AGAIN_MS));
	for (s->now = qd_clock_now(); !s->shutting_down && qd_mono_before(s->now, again);
	     s->now = qd_clock_now()) {
		if (qd_loop_arm(&s->loop, qd_mono_min(again, qd_shell_notify_alive(s))) < 0 ||
		    qd_loop_step(&s->loop) < 0)
			return;
		s->queue_count = 0; /* of the runner, to nobody */
	}
}

/* A key or secret that is not there yet, no room in the state folder: that ends nothing. Nobody has heard of this start before all
 * that it must keep is durable; what an earlier one left running is stopped, for nobody can say whether it still may. */
static int open_node_in_time(struct qd_shell *s)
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
		(void)sd_notifyf(0, "READY=1\nSTATUS=waits: %s", s->awaits);
		rest(s);
		s->off = s->shutting_down;
		if (s->off)
			return 0;
		if (s->restarts)
			return -QD_ERR_IO;
		if (is_useless(s))
			return give_up(s);
		rc = open_node(s);
	}
	if (rc == 0 && s->awaits[0] != '\0')
		qd_shell_log_format(s, QD_LEVEL_NOTICE,
				    "the start continues: what it waited for is available");
	s->awaits[0] = '\0';
	s->queue_count = 0; /* of the runner, to nobody */
	return rc;
}

static int open_all(struct qd_shell *s, const struct qd_shell_options *options)
{
	char exposed[QD_CONTROL_WHY_MAX];
	const int claimed = claim_node(s);
	if (claimed != 0)
		return claimed;
	if (mkdir(s->conf.run_dir, 0755) != 0 && errno != EEXIST) {
		qd_shell_log_format(s, QD_LEVEL_ERROR, "%s: %s", s->conf.run_dir, strerrordesc_np(errno));
		return -QD_ERR_IO;
	}
	(void)chmod(s->conf.run_dir, 0755); /* whatever the umask: quorum-api and its clients pass through */
	int rc = open_runner(s, options->runner_program);
	if (rc == 0 && qd_loop_open(&s->loop) != 0)
		rc = -QD_ERR_NOMEM;
	if (rc == 0)
		rc = qd_recorder_open(&s->recorder);
	if (rc == 0)
		rc = open_validator(s);
	if (rc == 0)
		rc = qd_shell_open_control(s);
	if (rc == 0 && (qd_shell_watch_signals(s) < 0 || qd_runner_watch(&s->runner, &s->loop) < 0))
		rc = -QD_ERR_IO;
	if (rc != 0)
		return rc;
	qd_runner_configure(&s->runner, &s->conf, s->api_program);
	rc = open_node_in_time(s);
	if (rc != 0 || s->off)
		return rc;
	(void)qd_owned_folder_check(s->conf.state_dir, exposed, sizeof exposed); /* the text says it */
	qd_shell_show_exposed(s, exposed);
	qd_shell_show(s);
	qd_shell_log_format(
		s, QD_LEVEL_NOTICE,
		"quorumd %s: cluster %s, node %s (id %u), incarnation %llu, renew %lld ms, %u path%s",
		QD_VERSION, s->conf.cluster, s->conf.nodes[s->conf.node_id].name, s->conf.node_id,
		(unsigned long long)s->node.config.incarnation, (long long)qd_span_to_ms(s->conf.times.renew),
		s->node.config.path_count, s->node.config.path_count == 1 ? "" : "s");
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
	s->instance_lock = (struct qd_instance_lock){.name = -1, .state = -1};
	s->runner.fd = -1;
	s->now = qd_clock_now();
	qd_shell_log_level(s->conf.log_level);
	qd_shell_watchdog_init(s);
	int rc = open_all(s, options);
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
	qd_io_remove(&s->validator_io);
	qd_validator_close(s->validator);
	qd_io_remove(&s->control_io);
	qd_signal_remove(&s->term);
	qd_signal_remove(&s->interrupt);
	qd_signal_remove(&s->hangup);
	qd_signal_remove(&s->user);
	qd_signal_remove(&s->restart);
	if (s->control != NULL)
		qd_control_server_close(s->control);
	qd_audit_sync_close(s->audit);
	qd_recorder_close(s->recorder);
	qd_loop_close(&s->loop);
	explicit_bzero(&s->conf.chap, sizeof s->conf.chap);
	qd_instance_lock_release(&s->instance_lock);
	free(s);
}
