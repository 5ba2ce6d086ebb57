/* SPDX-License-Identifier: Apache-2.0 */
#include "core/force.h"

#include "core/cluster_internal.h"

/* A store that is restored twice is the same both times. Only the clock differs, and the quorum disk if it can be read. */
#define CLOCK_ZERO_S UINT64_C(1700000000)
/* 1024 views a second, or one owner of the disk in 256 s. Tokens stay below 2^53, exact in JSON, for 60 years. */
#define COUNTERS_A_SECOND (UINT64_C(1) << 16)
/* A clock that leads beyond this is wrong. Keys of data disks have room for twice as much. */
#define CLOCK_COUNTER_MAX (UINT64_C(1) << 49)

static uint64_t higher(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

/* What the time from since_s to unix_s adds to a counter; 0: the clock cannot be believed. */
static uint64_t elapsed(uint64_t counter, uint64_t since_s, uint64_t unix_s)
{
	const uint64_t room_s =
		counter < CLOCK_COUNTER_MAX ? (CLOCK_COUNTER_MAX - counter) / COUNTERS_A_SECOND : 0;
	if (unix_s <= since_s || unix_s - since_s > room_s || !QD_RULE(FORCE_CLOCK))
		return 0;
	return (unix_s - since_s) * COUNTERS_A_SECOND;
}

uint64_t qd_force_counter(const struct qd_cluster *c, uint64_t unix_s)
{
	const struct qd_head *head = &c->kept.head;
	const bool sees_disk = c->disk.looked && c->disk.owners != 0 && QD_RULE(FORCE_DISK);
	const uint64_t by_disk = sees_disk ? (c->disk.owners + 1) * QD_OWNER_COUNTERS + QD_FORCE_COUNTERS : 0;
	const bool again = head->forced_by != 0 && head->forced_unix_s > CLOCK_ZERO_S;
	const uint64_t since = elapsed(c->max_counter, again ? head->forced_unix_s : CLOCK_ZERO_S, unix_s);
	/* Without a disk the views since the last force cannot have outrun the clock. A step of their own for each force would
	 * put counters months ahead of it, where a force from an older backup does not reach them. */
	const bool in_step = again && since != 0 && !c->config.has_disk && QD_RULE(FORCE_IN_STEP);
	const uint64_t by_clock = QD_FORCE_COUNTERS + elapsed(0, CLOCK_ZERO_S, unix_s);
	const uint64_t by_store = c->max_counter + since + (in_step ? 0 : QD_FORCE_COUNTERS);
	return higher(by_store, higher(by_clock, by_disk));
}
