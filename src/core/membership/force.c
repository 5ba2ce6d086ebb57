/* SPDX-License-Identifier: Apache-2.0 */
/* Backups differ from each other, and one that is restored twice is the same both times. So a forced counter is that of the
 * clock plus whole steps of QD_FORCE_COUNTERS. Store and quorum disk only choose how many: were their counters added, a force
 * from a newer backup would lead the clock by an amount that a later force from an older one does not know. */
#include "core/membership/force.h"

#include "core/membership/internal.h"

#define CLOCK_ZERO_S UINT64_C(1700000000)
/* 1024 views a second, or one owner of the disk in 256 s. */
#define COUNTERS_A_SECOND (UINT64_C(1) << 16)
#define HALF_STEP (QD_FORCE_COUNTERS / 2)
/* Tokens are 64 times the counter and stay below 2^53, exact in JSON. A clock beyond this, in 63 years, is wrong. */
#define CLOCK_COUNTER_MAX ((UINT64_C(1) << 47) - 8 * QD_FORCE_COUNTERS)

static uint64_t higher(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

/* 0: the clock cannot be believed. */
static uint64_t clock_counter(uint64_t unix_s)
{
	const uint64_t room_s = (CLOCK_COUNTER_MAX - QD_FORCE_COUNTERS) / COUNTERS_A_SECOND;
	if (unix_s <= CLOCK_ZERO_S || unix_s - CLOCK_ZERO_S > room_s || !QD_RULE(FORCE_CLOCK))
		return 0;
	return QD_FORCE_COUNTERS + (unix_s - CLOCK_ZERO_S) * COUNTERS_A_SECOND;
}

/* The highest counter that the store and the quorum disk account for. */
static uint64_t known_counter(const struct qd_cluster *c)
{
	const bool sees_disk = c->disk.looked && c->disk.owners != 0 && QD_RULE(FORCE_DISK);
	return higher(c->max_counter, sees_disk ? (c->disk.owners + 1) * QD_OWNER_COUNTERS : 0);
}

/* How far to lead the clock, after a force at the clock counter `then`: by the steps of that force. They are read from the tag,
 * for a promise may stem from a later force whose time this node never stored. */
static uint64_t lead_after(const struct qd_cluster *c, uint64_t then)
{
	const uint64_t reached =
		QD_RULE(FORCE_BY_TAG) ? qd_epoch_counter(c->stored.head.tag.epoch) : c->max_counter;
	const uint64_t ahead = reached > then ? reached - then : 0;
	const uint64_t steps = (ahead + HALF_STEP) / QD_FORCE_COUNTERS;
	/* Owners of a disk can outrun the clock, views alone cannot. A step for each force would put counters months ahead of
	 * it, where without a disk a force from an older backup does not reach them. */
	const bool in_step = !c->config.has_disk && QD_RULE(FORCE_IN_STEP);
	return (QD_RULE(FORCE_WHOLE_STEPS) ? steps * QD_FORCE_COUNTERS : ahead) +
	       (in_step ? 0 : QD_FORCE_COUNTERS);
}

uint64_t qd_force_counter(const struct qd_cluster *c, uint64_t unix_s)
{
	const struct qd_conf_header *head = &c->stored.head;
	const uint64_t known = known_counter(c);
	const uint64_t now = clock_counter(unix_s);
	if (now == 0)
		return known + QD_FORCE_COUNTERS;
	const uint64_t then = head->forced_by != 0 ? clock_counter(head->forced_unix_s) : 0;
	const uint64_t lead = then != 0 ? lead_after(c, then) : 0;
	const uint64_t counter = now + (lead <= CLOCK_COUNTER_MAX - now ? lead : 0);
	const bool advanced = now > then;
	if (advanced && !c->config.has_disk && counter >= known + COUNTERS_A_SECOND / 2)
		return counter;
	/* Room for what the lost nodes did unseen. Half a step, so that a few owners more or less do not change the result. */
	const uint64_t least = known + (advanced ? HALF_STEP : QD_FORCE_COUNTERS);
	const uint64_t missing = least > counter ? least - counter : 0;
	return counter + (missing + QD_FORCE_COUNTERS - 1) / QD_FORCE_COUNTERS * QD_FORCE_COUNTERS;
}
