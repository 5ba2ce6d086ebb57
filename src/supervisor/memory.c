/* SPDX-License-Identifier: Apache-2.0 */
/* As with disks: when all nodes run out together, none may be STEADY while another one is LOST. So the first short
 * interval counts against a node, and it recovers as slowly as it has fallen. */
#include "supervisor/memory.h"

#include "core/rules.h"

enum { LEAST_PART = 32 }; /* of the memory */

/* The stall alone may be that of a cgroup with a limit of its own. */
static bool is_short(struct qd_machine *machine, struct qd_span stalled, struct qd_span passed)
{
	if (stalled.ns < passed.ns / 2)
		return false;
	const struct qd_memory memory = qd_machine_memory(machine);
	return memory.available_kib < memory.total_kib / LEAST_PART || !QD_RULE(MEMORY_ALL_USED);
}

static enum qd_disk_access access_of(const struct qd_memory_watch *w, struct qd_span limit)
{
	const bool stays_lost = w->access == QD_ACCESS_LOST && w->shortage.ns > limit.ns / 4 * 3;
	if (w->shortage.ns == 0)
		return QD_ACCESS_UNKNOWN;
	if (w->shortage.ns >= limit.ns || stays_lost || !QD_RULE(MEMORY_LASTS))
		return QD_ACCESS_LOST;
	return QD_RULE(MEMORY_SHAKY) ? QD_ACCESS_SHAKY : QD_ACCESS_UNKNOWN;
}

bool qd_memory_watch_poll(struct qd_memory_watch *w, struct qd_machine *machine,
			  const struct qd_probe_times *times, struct qd_mono now)
{
	if (times->limit.ns == 0 || qd_mono_before(now, qd_mono_add(w->looked_at, times->interval)))
		return false;
	const enum qd_disk_access before = w->access;
	const struct qd_span stall = qd_machine_memory_stall(machine);
	const struct qd_span passed = qd_mono_sub(now, w->looked_at);
	/* One look is no verdict, however late it comes. The first one sees no stall, and goes by what is left. */
	const bool is_first = w->looked_at.ns == 0;
	const int64_t most = is_first ? times->interval.ns : times->limit.ns / 2;
	const int64_t step = passed.ns < most ? passed.ns : most;
	const bool rises =
		is_short(machine, is_first ? passed : (struct qd_span){stall.ns - w->stall.ns}, passed);
	const int64_t shortage = w->shortage.ns + (rises ? step : -step);
	w->shortage.ns = shortage < 0 ? 0 : shortage < times->limit.ns ? shortage : times->limit.ns;
	w->stall = stall;
	w->looked_at = now;
	w->access = access_of(w, times->limit);
	return w->access != before;
}
