/* SPDX-License-Identifier: Apache-2.0 */
/* When an array pauses, no node may be STEADY while another one is LOST. So STEADY ends half a limit before LOST begins, and
 * comes back only a whole limit after the first answer: nodes do not log in again at the same moment. */
#include "group/disk_access.h"

#include "core/rules.h"

void qd_disk_watch_expire(struct qd_disk_watch *w, struct qd_mono now)
{
	/* A prober, or a machine, that has stood still has not seen the disks being silent. */
	if (qd_mono_reached(now, qd_disk_watch_deadline(w)))
		*w = (struct qd_disk_watch){.reported_at = w->reported_at};
}

static void note_answer(struct qd_disk_watch *w, struct qd_span limit, struct qd_mono now)
{
	w->answered_at = now;
	if (w->steady_at.ns == 0)
		w->steady_at = qd_mono_add(now, limit);
	if (qd_mono_reached(now, w->steady_at) || !QD_RULE(PROBE_STEADY))
		w->access = QD_ACCESS_STEADY;
	else if (w->access == QD_ACCESS_LOST)
		w->access = QD_ACCESS_SHAKY;
}

void qd_disk_watch_report(struct qd_disk_watch *w, const struct qd_probe_times *times, bool answered,
			  struct qd_mono now)
{
	const struct qd_span half = qd_span_div(times->limit, 2);
	qd_disk_watch_expire(w, now);
	const bool was_stalled = w->stale_at.ns == 0 && w->reported_at.ns != 0;
	if (w->stale_at.ns == 0)
		w->answered_at = now;
	w->stale_at = QD_RULE(PROBE_FRESH) ? qd_mono_add(now, half) : QD_NEVER;
	w->answered_after = answered ? w->reported_at : w->answered_after;
	w->missed_at = answered ? w->missed_at : now;
	w->reported_at = now;
	if (was_stalled) /* its answer may be from before a pause that still lasts */
		return;
	if (answered) {
		note_answer(w, times->limit, now);
		return;
	}
	/* A report that comes a little early counts as its round. */
	const struct qd_span silence =
		qd_span_add(qd_mono_sub(now, w->answered_at), qd_span_div(times->interval, 2));
	if (silence.ns < half.ns)
		return;
	w->steady_at = QD_MONO_ZERO;
	w->access = silence.ns < times->limit.ns ? QD_ACCESS_SHAKY : QD_ACCESS_LOST;
}
