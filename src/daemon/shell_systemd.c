/* SPDX-License-Identifier: Apache-2.0 */
/* Notifies systemd that commands are answered and the loop runs, of this node's role, and of how long a shutdown may take. */
#include "daemon/shell_state.h"

#include <systemd/sd-daemon.h>

enum {
	LEAVE_S = 60, /* beyond the resources' own time to stop: leadership, vote and disk are handed over */
	KEEPALIVES_PER_PERIOD = 4,
	API_S = 10, /* then the start is complete without it: systemd would stop the groups at its own limit */
};

/* `systemctl start` returns at this, and the next command may be quorumctl. quorum-api subscribes once it has its socket. */
static struct qd_mono notify_ready(const struct qd_shell *s)
{
	static struct qd_mono due; /* a process starts once */
	if (due.ns == 0)
		due = qd_mono_add(s->now, qd_span_ms(API_S * 1000LL));
	if (due.ns == QD_NEVER.ns)
		return due;
	const bool lacks_api = !s->shutting_down && s->api_program[0] != '\0' && s->runner.fd >= 0 &&
			       !qd_control_server_has_subscriber(s->control);
	if (lacks_api && qd_mono_before(s->now, due))
		return due;
	if (lacks_api)
		qd_shell_log(QD_LEVEL_WARNING,
			     "quorum-api has not connected within %d s: no command is answered until it does",
			     API_S);
	(void)sd_notify(0, "READY=1"); /* without systemd there is nobody to tell */
	due = QD_NEVER;
	return due;
}

static struct qd_mono notify_alive(const struct qd_shell *s)
{
	static struct qd_mono due; /* a process has one such watchdog */
	uint64_t period_us = 0;
	if (qd_mono_before(s->now, due))
		return due;
	due = QD_NEVER;
	if (sd_watchdog_enabled(0, &period_us) > 0) {
		(void)sd_notify(0, "WATCHDOG=1"); /* if it is lost, the next one is still in time */
		due = qd_mono_add(s->now, qd_span_ms((int64_t)(period_us / 1000 / KEEPALIVES_PER_PERIOD)));
	}
	return due;
}

struct qd_mono qd_shell_notify_tick(const struct qd_shell *s)
{
	return qd_mono_min(notify_ready(s), notify_alive(s));
}

void qd_shell_notify_role(const struct qd_shell *s)
{
	if (s->mine)
		(void)sd_notifyf(0, "STATUS=%s, epoch %llu", s->net != NULL ? "leader" : "disk holder",
				 (unsigned long long)s->epoch);
	else
		(void)sd_notifyf(0, "STATUS=%s", s->net != NULL ? "not the leader" : "standing by");
}

void qd_shell_notify_stopping(const struct qd_shell *s)
{
	const struct qd_table *t = s->groups != NULL ? qd_shell_groups_table(s->groups) : NULL;
	/* Long enough for qd_shell_groups_holdup() to log before systemd acts. */
	const struct qd_span groups =
		t != NULL ? qd_span_add(qd_table_stop_span(t, NULL), s->conf.times.takeover) : QD_SPAN_ZERO;
	const struct qd_span longest = groups.ns > s->conf.stop_timeout.ns ? groups : s->conf.stop_timeout;
	const long long limit_us = longest.ns / 1000 + LEAVE_S * 1000000LL;
	(void)notify_ready(s); /* systemd takes an exit before READY for a failure, and restarts quorumd */
	(void)sd_notifyf(
		0, "STOPPING=1\nEXTEND_TIMEOUT_USEC=%lld\nSTATUS=stopping the group and releasing the disk",
		limit_us);
}
