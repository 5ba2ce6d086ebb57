/* SPDX-License-Identifier: Apache-2.0 */
/* The daemon's signals, and the orders that stand for them. */
#include "daemon/orders/restart_refusal.h"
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

/* NULL: this process can hand over. */
static const char *hindrance(const struct qd_shell *s)
{
	if (!s->conf.has_groups || s->runner.fd < 0)
		return "a restart in place needs the setting groups: use systemctl restart quorumd there";
	if (s->shutting_down)
		return "quorumd is shutting down there";
	if (s->node.cluster.prevented)
		return "quorumd was started with --prevent-quorum there, and has not joined yet";
	if (s->reexec.pid == 0)
		return "quorumd does not run under systemd there, so nothing would start it again";
	if (!qd_reexec_is_ready(&s->reexec))
		return "quorum-reexec has ended there: use systemctl kill --kill-whom=main --signal=USR2 "
		       "quorumd";
	return NULL;
}

/* `refusal` NULL: the restart begins. */
static void answer_restart(const struct qd_shell *s, uint64_t request, const char *refusal)
{
	if (request != 0)
		qd_rpc_reply(s->rpc, request, refusal != NULL ? QD_REPLY_FAILED : QD_REPLY_DONE,
			     refusal != NULL ? refusal : "");
	else if (refusal != NULL)
		qd_control_server_refuse(s->control, QD_REPLY_FAILED, "node %s: %s",
					 s->conf.nodes[s->conf.node_id].name, refusal);
	else
		qd_control_server_reply(s->control, QD_REPLY_DONE);
}

void qd_shell_restart_by_order(struct qd_shell *s, uint64_t request)
{
	const char *refusal = hindrance(s);
	if (refusal != NULL)
		answer_restart(s, request, refusal);
	else if (qd_validator_ask(s->validator, QD_VALIDATOR_RESTART, NULL, s->conf.node_id, qd_clock_now()))
		s->restart_request = request;
	else
		answer_restart(s, request,
			       "its files are still being read for an earlier restart: ask again");
}

void qd_shell_poll_restart(struct qd_shell *s)
{
	char why[QD_CONTROL_WHY_MAX];
	struct qd_validation *next = qd_validator_done(s->validator, QD_VALIDATOR_RESTART, s->now);
	if (next == NULL)
		return;
	const struct qd_restart_refusal facts = {.file = s->conf_file,
						 .running = &s->conf,
						 .keys = qd_shell_net_packets(s->net),
						 .store = qd_shell_config_monitor(s->config),
						 .next = next};
	const char *refusal = qd_restart_refusal_text(&facts, why, sizeof why) ? why : hindrance(s);
	qd_keyfile_wipe(&next->keys);
	explicit_bzero(&next->conf.chap, sizeof next->conf.chap);
	answer_restart(s, s->restart_request, refusal);
	if (refusal != NULL) {
		qd_shell_log(QD_LEVEL_ERROR, "the restart is called off: %s", refusal);
		return;
	}
	s->replied_by = qd_mono_add(qd_clock_now(), qd_span_ms(REPLY_MS));
	on_restart(s, SIGUSR2);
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
