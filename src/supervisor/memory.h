/* SPDX-License-Identifier: Apache-2.0 */
/* Whether this node has run out of memory: its processes wait for memory half of the time, and next to none is left.
 * Then no kill has helped, and every program crawls (docs/internals/scheduler.md, rule 19). Pure. */
#ifndef QD_SUPERVISOR_MEMORY_H
#define QD_SUPERVISOR_MEMORY_H

#include "group/disk_access.h"
#include "supervisor/machine.h"

/* Zeros at first. */
struct qd_memory_watch {
	/* UNKNOWN: it has enough. SHAKY: it is short of it, or was. LOST: that has added up to the limit. */
	enum qd_disk_access access;
	struct qd_span
		shortage;     /* rises with the time that it is short, up to the limit, and falls otherwise */
	struct qd_span stall; /* qd_machine_memory_stall() of the last look */
	struct qd_mono looked_at;
};

/* Looks at the machine, at most once in an interval. True: `access` has changed. */
bool qd_memory_watch_poll(struct qd_memory_watch *w, struct qd_machine *machine,
			  const struct qd_probe_times *times, struct qd_mono now);

/* A node with enough memory is looked at only when its runner wakes anyway, as for each lease. */
static inline struct qd_mono qd_memory_watch_deadline(const struct qd_memory_watch *w,
						      const struct qd_probe_times *times)
{
	return w->shortage.ns > 0 ? qd_mono_add(w->looked_at, times->interval) : QD_NEVER;
}

#endif
