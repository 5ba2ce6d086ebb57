/* SPDX-License-Identifier: Apache-2.0 */
#include "quorumd/errors.h"
#include "scsi/find.h"
#include "store/known_disk.h"
#include "store/identity.h"
#include "daemon/shell_state.h"

#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <systemd/sd-daemon.h>

static void on_terminate(void *context, int number)
{
	struct qd_shell *s = context;
	(void)number;
	if (s->shutting_down)
		return;
	s->shutting_down = true;
	s->shutdown_at = qd_clock_now();
	qd_shell_notify_stopping(s);
	qd_shell_post(s, &(struct qd_event){.kind = QD_EVENT_SHUTDOWN});
}

static void log_changes(struct qd_shell *s, const struct qd_conf_changes *changes)
{
	for (uint32_t i = 0; i < changes->count; i++)
		qd_shell_log_format(s, changes->list[i].live ? QD_LEVEL_NOTICE : QD_LEVEL_WARNING,
				    "reload: %s: %s", changes->list[i].key,
				    changes->list[i].live
					    ? "changed"
					    : "changes at the next restart only; the old value stays");
	if (changes->count == 0)
		qd_shell_log_format(s, QD_LEVEL_NOTICE, "reload: nothing changed");
}

void qd_shell_log_times(struct qd_shell *s)
{
	struct qd_event ev = {.kind = QD_EVENT_TIMES};
	ev.u.times = s->conf.times;
	if (memcmp(&s->conf.times, &s->node.config.times, sizeof s->conf.times) != 0)
		qd_shell_post(s, &ev);
	ev = (struct qd_event){.kind = QD_EVENT_LIMITS};
	ev.u.limits.start = s->conf.start_timeout;
	ev.u.limits.stop = s->conf.stop_timeout;
	qd_shell_post(s, &ev);
	qd_runner_configure(&s->runner, &s->conf, s->api_program);
	qd_shell_watchdog_times(s);
}

/* The keys are short; the configuration is read by a thread. */
static void on_hangup(void *context, int number)
{
	struct qd_shell *s = context;
	(void)number;
	s->now = qd_clock_now();
	(void)sd_notifyf(0, "RELOADING=1\nMONOTONIC_USEC=%llu", (unsigned long long)(s->now.ns / 1000));
	qd_shell_rekey(s);
	if (s->config != NULL && s->unapplied[0] != '\0') /* what was wrong with this machine may be mended */
		qd_shell_config_read_again(s->config);
	if (!qd_validator_ask(s->validator, QD_VALIDATOR_RELOAD, NULL, s->conf.node_id, s->now))
		qd_shell_log_format(s, QD_LEVEL_WARNING,
				    "reload: one is under way: ask again when it is done");
}

void qd_shell_reload(struct qd_shell *s)
{
	static struct qd_conf_changes changes;
	struct qd_validation *r = qd_validator_done(s->validator, QD_VALIDATOR_RELOAD, s->now);
	if (r == NULL)
		return;
	if (r->status != 0) {
		for (uint32_t i = 0; i < r->messages.count && i < QD_CONF_MESSAGES_MAX; i++)
			qd_shell_log_format(s, QD_LEVEL_ERROR, "reload: %s", r->messages.text[i]);
		qd_shell_log_format(s, QD_LEVEL_ERROR, "reload: nothing is changed");
	} else {
		/* The cluster's keys come from the store alone: a reload may have read them before or after a change. */
		if (s->config != NULL)
			qd_conf_copy_shared(&r->conf, &s->conf);
		qd_conf_diff(&s->conf, &r->conf, &changes);
		log_changes(s, &changes);
		qd_conf_apply_live(&s->conf, &r->conf);
		qd_shell_log_times(s);
	}
	explicit_bzero(&r->conf.chap, sizeof r->conf.chap);
	(void)sd_notify(0, "READY=1");
}

static void on_user(void *context, int number)
{
	struct qd_shell *s = context;
	char file[QD_CONF_FILE_MAX + 32];
	(void)number;
	(void)snprintf(file, sizeof file, "%s/recorder.log", s->conf.run_dir);
	int rc = qd_recorder_dump(s->recorder, file);
	qd_shell_log_format(s, rc == 0 ? QD_LEVEL_NOTICE : QD_LEVEL_ERROR, "flight recorder: %s %s", file,
			    rc == 0 ? "written" : "cannot be written");
	qd_shell_log_format(s, QD_LEVEL_NOTICE,
			    "%llu steps, mean %llu ns, longest %llu ns; latest timeout %llu us late",
			    (unsigned long long)s->steps,
			    (unsigned long long)(s->steps > 0 ? s->step_ns_sum / s->steps : 0),
			    (unsigned long long)s->step_ns_max, (unsigned long long)s->late_ns_max / 1000);
}

static void on_restart(void *context, int number)
{
	struct qd_shell *s = context;
	(void)number;
	if (s->shutting_down)
		return;
	s->restarts = s->conf.has_groups && s->runner.fd >= 0;
	if (s->restarts)
		qd_shell_log_format(
			s, QD_LEVEL_NOTICE,
			"quorumd ends, to be started again: the groups are left to the next start");
	else
		qd_shell_log_format(
			s, QD_LEVEL_ERROR,
			"SIGUSR2 is ignored: there are no groups to be left running; restart quorumd");
}

int qd_shell_watch_signals(struct qd_shell *s)
{
	s->term = (struct qd_signal){.fn = on_terminate, .context = s};
	s->interrupt = (struct qd_signal){.fn = on_terminate, .context = s};
	s->hangup = (struct qd_signal){.fn = on_hangup, .context = s};
	s->user = (struct qd_signal){.fn = on_user, .context = s};
	s->restart = (struct qd_signal){.fn = on_restart, .context = s};
	int rc = qd_signal_add(&s->loop, &s->term, SIGTERM);
	if (rc == 0)
		rc = qd_signal_add(&s->loop, &s->restart, SIGUSR2);
	if (rc == 0)
		rc = qd_signal_add(&s->loop, &s->interrupt, SIGINT);
	if (rc == 0)
		rc = qd_signal_add(&s->loop, &s->hangup, SIGHUP);
	return rc == 0 ? qd_signal_add(&s->loop, &s->user, SIGUSR1) : rc;
}

int qd_shell_read_secrets(struct qd_shell *s)
{
	char why[QD_CONF_MESSAGE_BYTES];
	struct qd_conf_chap *chap = &s->conf.chap;
	int rc = qd_conf_secret_read(chap->secret_file, chap->secret, why);
	if (rc == 0 && chap->mutual_secret_file[0] != '\0')
		rc = qd_conf_secret_read(chap->mutual_secret_file, chap->mutual_secret, why);
	if (rc != 0)
		qd_shell_miss(s, why);
	chap->unread = rc != 0;
	return rc;
}

static int fill_target(struct qd_shell *s, uint32_t path, struct qd_iscsi_target *t)
{
	const struct qd_conf_path *c = &s->conf.paths[path];
	const struct qd_conf_chap *chap = &s->conf.chap;
	*t = (struct qd_iscsi_target){
		.port = c->port,
		.lun = c->lun,
		.isid = s->conf.node_id * 256 + path,
		.header_digest = s->conf.header_digest == QD_CONF_DIGEST_CRC32C ? QD_ISCSI_DIGEST_PREFER
										: QD_ISCSI_DIGEST_NONE,
		.data_digest = s->conf.data_digest == QD_CONF_DIGEST_CRC32C,
	};
	(void)snprintf(t->device, sizeof t->device, "%s", s->conf.device);
	(void)snprintf(t->host, sizeof t->host, "%s", c->host);
	(void)snprintf(t->target, sizeof t->target, "%s", c->target);
	if (!qd_conf_initiator(&s->conf, path, t->initiator)) {
		qd_shell_log_format(s, QD_LEVEL_ERROR, "path %u: the initiator name is too long", path);
		return -QD_ERR_CONFIG;
	}
	if (chap->user[0] != '\0') {
		(void)snprintf(t->user, sizeof t->user, "%s", chap->user);
		(void)snprintf(t->secret, sizeof t->secret, "%s", chap->secret);
		(void)snprintf(t->target_user, sizeof t->target_user, "%s", chap->mutual_user);
		(void)snprintf(t->target_secret, sizeof t->target_secret, "%s", chap->mutual_secret);
	}
	return 0;
}

static uint32_t highest_member(uint64_t members)
{
	uint32_t id = 0;
	for (uint32_t i = QD_NODE_ID_MIN; i <= QD_NODE_ID_MAX; i++)
		if ((members >> (i - 1) & 1u) != 0)
			id = i;
	return id;
}

/* With views nodes are added while this one runs: up to here their records are seen without a restart. */
static uint32_t records_read(const struct qd_shell *s)
{
	const uint32_t highest = highest_member(s->conf.members);
	return s->conf.has_cluster && highest < QD_SHELL_RECORDS_LEAST ? QD_SHELL_RECORDS_LEAST : highest;
}

int qd_shell_open_paths(struct qd_shell *s)
{
	struct qd_iscsi_target targets[QD_PATHS_MAX];
	int rc = 0;
	for (uint32_t p = 0; p < s->node.config.path_count && rc == 0; p++)
		rc = fill_target(s, p, &targets[p]);
	if (rc == 0) {
		struct qd_paths_config config = {
			.loop = &s->loop,
			.count = s->node.config.path_count,
			.targets = targets,
			.record_count = records_read(s),
			.cluster_tag = qd_cluster_tag(s->conf.cluster),
			.store = s->config != NULL ? qd_shell_config_take : NULL,
			.load = s->config != NULL ? qd_shell_config_give : NULL,
			.text_context = s->config,
		};
		_Static_assert(sizeof config.cluster == sizeof s->conf.cluster, "both as on the disk");
		memcpy(config.cluster, s->conf.cluster, sizeof config.cluster);
		rc = qd_paths_open(&config, &s->paths);
	}
	explicit_bzero(targets, sizeof targets);
	return rc;
}

/* Of a device those that the kernel has now; one for a device that comes later. */
static uint32_t count_paths(const struct qd_conf *conf)
{
	struct qd_disk_found found;
	char why[QD_DISK_WHY_MAX];
	if (conf->device[0] == '\0' || !qd_disk_find(conf->device, &found, why))
		return conf->path_count;
	return found.path_count < QD_PATHS_MAX ? found.path_count : QD_PATHS_MAX;
}

int qd_shell_open_node(struct qd_shell *s)
{
	char why[QD_STORE_WHY_MAX];
	struct qd_node_config c = {
		.node_id = s->conf.node_id,
		.members = s->conf.members,
		.cluster_tag = qd_cluster_tag(s->conf.cluster),
		.path_count = count_paths(&s->conf),
		.times = s->conf.times,
		.start_limit = s->conf.start_timeout,
		.stop_limit = s->conf.stop_timeout,
		.has_group = s->conf.has_group,
	};
	memcpy(c.named_disk, s->conf.disk_id, sizeof c.named_disk);
	int rc = qd_identity_read(&s->conf, c.machine_id, c.boot_id, why, sizeof why);
	if (rc == 0) {
		(void)snprintf(s->store.dir, sizeof s->store.dir, "%s", s->conf.state_dir);
		s->store.node_id = c.node_id;
		memcpy(s->store.machine_id, c.machine_id, sizeof c.machine_id);
		const bool doubtful = s->conf.has_cluster && !s->first_state.has_vote;
		rc = qd_store_open(&s->store, doubtful, &c.incarnation, why);
	}
	if (s->conf.has_cluster)
		qd_known_disk_forget(s->conf.state_dir);
	else if (rc == 0)
		rc = qd_known_disk_read(s->conf.state_dir, &c.known_disk, why);
	if (rc != 0) {
		qd_shell_miss(s, why);
		return rc;
	}
	if (s->conf.has_cluster)
		rc = qd_shell_fill_cluster(s, &c);
	if (rc != 0)
		return rc;
	s->now = qd_clock_now();
	c.seed = s->now.ns ^ c.incarnation << 32 ^ c.node_id;
	qd_node_init(&s->node, &c, s->now);
	qd_stamper_init(&s->stamper, s->conf.stamp_interval, c.node_id);
	return 0;
}
