/* SPDX-License-Identifier: Apache-2.0 */
/* Classifies this node's access to the data disks of one group, from the prober's reports and the time between them
 * (docs/internals/scheduler.md, "Lost data disks"). Pure. */
#ifndef QD_GROUP_DISK_ACCESS_H
#define QD_GROUP_DISK_ACCESS_H

#include "base/time.h"

#include <stdbool.h>

/* The numbers are in packets. */
enum qd_disk_access {
	QD_ACCESS_UNKNOWN = 0, /* it has no disks, they are not probed, or not for long enough */
	QD_ACCESS_STEADY,      /* they have answered throughout the last `limit` */
	QD_ACCESS_SHAKY,       /* silent for half of that, now or within the last `limit` */
	QD_ACCESS_LOST,	       /* too few have answered for all of it */
	QD_ACCESS_COUNT,
};

struct qd_probe_times {
	struct qd_span interval; /* between two reports */
	struct qd_span limit;	 /* at least four of those */
};

/* Zeros at first. */
struct qd_disk_watch {
	enum qd_disk_access access;
	struct qd_mono stale_at;    /* without another report, access is unknown from then on; 0: it is */
	struct qd_mono answered_at; /* the last answer, or the first report */
	struct qd_mono reported_at;
	struct qd_mono answered_after; /* the report before that of the last answer */
	struct qd_mono missed_at;      /* the last report without an answer */
	struct qd_mono steady_at;      /* 0: at the next answer plus `limit` */
};

/* `answered`: enough disks have answered since the last report. */
void qd_disk_watch_report(struct qd_disk_watch *w, const struct qd_probe_times *times, bool answered,
			  struct qd_mono now);
/* To be called at qd_disk_watch_deadline(), late is legal. */
void qd_disk_watch_expire(struct qd_disk_watch *w, struct qd_mono now);

static inline struct qd_mono qd_disk_watch_deadline(const struct qd_disk_watch *w)
{
	return w->stale_at.ns != 0 ? w->stale_at : QD_NEVER;
}

/* A check that hangs or fails now may be waiting for the disks. */
static inline bool qd_disk_access_is_troubled(enum qd_disk_access access)
{
	return access == QD_ACCESS_SHAKY || access == QD_ACCESS_LOST;
}

/* They are probed, and no answer is known to have come after `since`. */
static inline bool qd_disk_watch_may_be_silent(const struct qd_disk_watch *w, struct qd_mono since)
{
	return w->stale_at.ns != 0 && qd_mono_before(w->answered_after, since);
}

/* A start that fails now may have come before the disks: they are probed, and have not answered for a whole limit yet. */
static inline bool qd_disk_watch_is_unsettled(const struct qd_disk_watch *w)
{
	return w->stale_at.ns != 0 && w->access != QD_ACCESS_STEADY;
}

#endif
