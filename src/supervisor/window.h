/* SPDX-License-Identifier: Apache-2.0 */
/* The stop window: the time that a lease leaves for stopping, from begin_stop to stopped_by. Pure. */
#ifndef QD_SUPERVISOR_WINDOW_H
#define QD_SUPERVISOR_WINDOW_H

#include "base/time.h"

struct qd_window {
	struct qd_mono begin_stop; /* QD_NEVER: there was no lease */
	struct qd_mono stopped_by;
};

enum {
	QD_KILL_PART = 3, /* SIGKILL when this part of the time between begin_stop and stopped_by is left, */
	QD_KILL_MAX_MS = 1000, /* but no more than this: it is for dying and for the last monitor */
};

/* False: the lease is not newer, and changes nothing. A stop that has begun goes on, with the time of the newer lease. */
static inline bool qd_window_renew(struct qd_window *lease, struct qd_mono begin_stop,
				   struct qd_mono stopped_by)
{
	const bool newer =
		qd_mono_is_never(lease->begin_stop) || qd_mono_before(lease->begin_stop, begin_stop);
	if (newer)
		*lease = (struct qd_window){.begin_stop = begin_stop, .stopped_by = stopped_by};
	return newer;
}

static inline long long qd_window_left_ms(const struct qd_window *lease, struct qd_mono now)
{
	return qd_mono_reached(now, lease->stopped_by) ? 0
						       : qd_span_to_ms(qd_mono_sub(lease->stopped_by, now));
}

/* When the rest is killed, if all must have stopped by `by`, which is no later than the lease's end: so much earlier that
 * dying and a last monitor fit in between. */
static inline struct qd_mono qd_window_kill_at(const struct qd_window *lease, struct qd_mono by,
					       struct qd_mono now)
{
	struct qd_span margin = qd_span_ms(QD_KILL_MAX_MS);
	if (qd_mono_is_never(by))
		return QD_NEVER;
	struct qd_span whole = qd_mono_reached(now, by) ? QD_SPAN_ZERO : qd_mono_sub(by, now);
	if (!qd_mono_is_never(lease->stopped_by) && qd_mono_before(lease->begin_stop, lease->stopped_by)) {
		const struct qd_span window = qd_mono_sub(lease->stopped_by, lease->begin_stop);
		whole = window.ns < whole.ns ? window : whole;
	}
	if (qd_span_div(whole, QD_KILL_PART).ns < margin.ns)
		margin = qd_span_div(whole, QD_KILL_PART);
	return qd_mono_add(by, (struct qd_span){-margin.ns});
}

/* Until then a group waits for those that run after it. It has as long again before SIGKILL. */
static inline struct qd_mono qd_window_users_until(const struct qd_window *lease)
{
	if (qd_mono_is_never(lease->stopped_by) || !qd_mono_before(lease->begin_stop, lease->stopped_by))
		return lease->begin_stop;
	return qd_mono_add(lease->begin_stop,
			   qd_span_div(qd_mono_sub(lease->stopped_by, lease->begin_stop), QD_KILL_PART));
}

/* This machine slept through its whole time to stop: it has as much again, counted from its waking, because a stop that
 * is tried is better than a reset that a watchdog would have made long ago. Until it is done only the disk protects
 * (docs/internals/arbitration.md case 12). The core reckons the same way. */
static inline void qd_window_after_sleep(struct qd_window *lease, struct qd_mono now)
{
	if (qd_mono_before(now, lease->stopped_by) || !qd_mono_before(lease->begin_stop, lease->stopped_by))
		return;
	const struct qd_span window = qd_mono_sub(lease->stopped_by, lease->begin_stop);
	lease->begin_stop = now;
	lease->stopped_by = qd_mono_add(now, window);
}

#endif
