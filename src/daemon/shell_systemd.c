/* SPDX-License-Identifier: Apache-2.0 */
/* What systemd is told of time: that the loop turns, with quorum or without; and how long an end in order may take. */
#include "daemon/shell_state.h"

#include <systemd/sd-daemon.h>

enum {
	LEAVE_S = 60, /* beyond the resources' own time to stop: leadership, vote and disk are handed over */
	SIGNS_A_PERIOD = 4,
};

struct qd_mono qd_shell_notify_alive(struct qd_shell *s)
{
	uint64_t period_us = 0;
	if (qd_mono_before(s->now, s->alive_at))
		return s->alive_at;
	s->alive_at = QD_NEVER;
	if (sd_watchdog_enabled(0, &period_us) > 0) {
		(void)sd_notify(0, "WATCHDOG=1"); /* more follow in time */
		s->alive_at = qd_mono_add(s->now, qd_span_ms((int64_t)(period_us / 1000 / SIGNS_A_PERIOD)));
	}
	return s->alive_at;
}

void qd_shell_notify_stopping(const struct qd_shell *s)
{
	const struct qd_table *t = s->groups != NULL ? qd_shell_groups_table(s->groups) : NULL;
	/* qd_shell_groups_holdup() speaks before systemd acts. */
	const struct qd_span groups =
		t != NULL ? qd_span_add(qd_table_stop_span(t, NULL), s->conf.times.takeover) : QD_SPAN_ZERO;
	const struct qd_span longest = groups.ns > s->conf.stop_timeout.ns ? groups : s->conf.stop_timeout;
	const long long limit_us = longest.ns / 1000 + LEAVE_S * 1000000LL;
	(void)sd_notifyf(
		0, "STOPPING=1\nEXTEND_TIMEOUT_USEC=%lld\nSTATUS=stopping the group and releasing the disk",
		limit_us);
}
