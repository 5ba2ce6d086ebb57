/* SPDX-License-Identifier: Apache-2.0 */
/* The daemon's signals, and the orders that stand for them. */
#include "daemon/shell_state.h"

#include <signal.h>
#include <string.h>
#include <systemd/sd-daemon.h>

enum { REPLY_MS = 100 }; /* for the reply to an order that ends this process */

static void on_terminate(void *context, int number)
{
	struct qd_shell *s = context;
	(void)number;
	if (s->shutting_down)
		return;
	s->shutting_down = true;
	s->restarts = false; /* it may have been waiting */
	s->shutdown_at = qd_clock_now();
	qd_reexec_dismiss(&s->reexec);
	qd_shell_notify_stopping(s);
	qd_shell_post(s, &(struct qd_event){.kind = QD_EVENT_SHUTDOWN});
}

static void on_hangup(void *context, int number)
{
	struct qd_shell *s = context;
	(void)number;
	s->now = qd_clock_now();
	(void)sd_notifyf(0, "RELOADING=1\nMONOTONIC_USEC=%llu", (unsigned long long)(s->now.ns / 1000));
	s->reload_is_due = true;
}

static void on_dump(void *context, int number)
{
	(void)number;
	qd_shell_dump_steps(context);
}

static void on_restart(void *context, int number)
{
	struct qd_shell *s = context;
	(void)number;
	if (s->shutting_down || s->restarts)
		return;
	s->restart = (struct qd_restart){.asked = qd_clock_now()};
	s->restarts = s->conf.has_groups && s->runner.fd >= 0;
	if (s->restarts)
		qd_shell_log(QD_LEVEL_NOTICE,
			     "quorumd ends, to be started again: the groups are left to the next start");
	else
		qd_shell_log(QD_LEVEL_ERROR,
			     "SIGUSR2 is ignored: there are no groups to be left running; restart quorumd");
}

struct qd_control_reply qd_shell_restart_by_order(struct qd_shell *s)
{
	if (!s->conf.has_groups || s->runner.fd < 0)
		return (struct qd_control_reply){
			QD_REPLY_FAILED,
			"a restart in place needs the setting groups: use systemctl restart quorumd there"};
	if (s->shutting_down)
		return (struct qd_control_reply){QD_REPLY_FAILED, "quorumd is shutting down there"};
	if (s->node.cluster.prevented)
		return (struct qd_control_reply){
			QD_REPLY_FAILED,
			"quorumd was started with --prevent-quorum there, and has not joined yet"};
	if (s->reexec.pid == 0)
		return (struct qd_control_reply){
			QD_REPLY_FAILED,
			"quorumd does not run under systemd there, so nothing would start it again"};
	if (!qd_reexec_is_ready(&s->reexec))
		return (struct qd_control_reply){QD_REPLY_FAILED,
						 "quorum-reexec has ended there: use systemctl kill "
						 "--kill-whom=main --signal=USR2 quorumd"};
	s->restart_awaits_file = s->reload_is_due = true;
	s->replied_by = qd_mono_add(qd_clock_now(), qd_span_ms(REPLY_MS));
	return (struct qd_control_reply){.reply = QD_REPLY_DONE};
}

/* The next start must find this node's state store, and take it for its own. False, after a message. */
static bool is_same_node(const struct qd_shell *s, const struct qd_validation *file)
{
	const struct qd_conf *next = &file->conf;
	if (file->next_keys_why[0] != '\0')
		qd_shell_log(QD_LEVEL_ERROR, "key_file: %s", file->next_keys_why);
	else if (s->net != NULL && memcmp(file->next_cluster, qd_shell_net_packets(s->net)->cluster,
					  sizeof file->next_cluster) != 0)
		qd_shell_log(QD_LEVEL_ERROR, "key_file: \"%s\" does not have this cluster's key",
			     next->key_file);
	else if (strcmp(next->state_dir, s->conf.state_dir) != 0)
		qd_shell_log(QD_LEVEL_ERROR, "state_dir: expected %s, found %s: stop quorumd to move it",
			     s->conf.state_dir, next->state_dir);
	else
		return true;
	return false;
}

/* A next start that fails would take the groups with it. */
void qd_shell_restart_if_usable(struct qd_shell *s, const struct qd_validation *file)
{
	s->restart_awaits_file = false;
	if (file->status == 0 && is_same_node(s, file)) {
		on_restart(s, SIGUSR2);
		return;
	}
	for (uint32_t i = 0; file->status != 0 && i < file->messages.count && i < QD_CONF_MESSAGES_MAX; i++)
		qd_shell_log(QD_LEVEL_ERROR, "%s", file->messages.text[i]);
	qd_shell_log(QD_LEVEL_ERROR, "the restart is called off: correct %s, and order it again",
		     s->conf_file);
}

struct qd_control_reply qd_shell_stop_by_order(struct qd_shell *s)
{
	s->stops_at = qd_mono_add(qd_clock_now(), qd_span_ms(REPLY_MS));
	return (struct qd_control_reply){.reply = QD_REPLY_DONE};
}

struct qd_mono qd_shell_poll_stop(struct qd_shell *s)
{
	if (s->stops_at.ns != 0 && qd_mono_reached(qd_clock_now(), s->stops_at))
		on_terminate(s, SIGTERM);
	return s->stops_at.ns != 0 && !s->shutting_down ? s->stops_at : QD_NEVER;
}

static struct {
	int number;
	struct qd_signal signal;
} watched[] = {
	{SIGTERM, {.fn = on_terminate}}, {SIGUSR2, {.fn = on_restart}}, {SIGINT, {.fn = on_terminate}},
	{SIGHUP, {.fn = on_hangup}},	 {SIGUSR1, {.fn = on_dump}},
};

int qd_shell_watch_signals(struct qd_shell *s)
{
	int rc = 0;
	for (size_t i = 0; i < sizeof watched / sizeof watched[0] && rc == 0; i++) {
		watched[i].signal.context = s;
		rc = qd_signal_add(&s->loop, &watched[i].signal, watched[i].number);
	}
	return rc;
}

void qd_shell_unwatch_signals(void)
{
	for (size_t i = 0; i < sizeof watched / sizeof watched[0]; i++)
		qd_signal_remove(&watched[i].signal);
}
