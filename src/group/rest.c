/* SPDX-License-Identifier: Apache-2.0 */
/* Most steps of a node concern no group. Once a tick has changed nothing, further ticks are skipped until an event, the
 * lease or the time gives them something new. The behaviour is the same without this (sim --every-step). */
#include "group/groups_internal.h"

#include <string.h>

static uint64_t digest_of(const void *first, const void *end)
{
	uint64_t digest = 0;
	for (const uint8_t *at = first; at < (const uint8_t *)end; at += sizeof(uint64_t)) {
		uint64_t word;
		memcpy(&word, at, sizeof(word));
		word = (word ^ word >> 32) * 0x9e3779b97f4a7c15u;
		digest = (digest << 7 | digest >> 57) + word;
	}
	return digest;
}

/* Of all that a tick may write. */
static uint64_t state_digest(const struct qd_groups *g)
{
	uint64_t digest = digest_of(&g->config, &g->leftover_count);
	for (uint32_t i = 0; i < g->count; i++)
		digest = digest * 3 + digest_of(&g->slots[i].joined, &g->slots[i] + 1);
	return digest;
}

static struct qd_mono if_later(struct qd_mono at, struct qd_mono now)
{
	return qd_mono_before(now, at) ? at : QD_NEVER;
}

/* Every time that a tick compares with the clock. */
static struct qd_mono next_time(const struct qd_groups *g, struct qd_mono now)
{
	struct qd_mono at = qd_mono_min(g->lease.leads ? g->round_at : QD_NEVER, if_later(g->spread_by, now));
	at = qd_mono_min(at, qd_mono_min(if_later(g->lease.free_at, now), if_later(g->old_lease_end, now)));
	for (uint32_t i = 0; i < g->count; i++) {
		const struct qd_group_slot *slot = &g->slots[i];
		at = qd_mono_min(at, if_later(slot->banned_until, now));
		at = qd_mono_min(at, if_later(slot->failovers.until, now));
		at = qd_mono_min(at, if_later(slot->bans.stable_at, now));
	}
	return at;
}

static bool concerns_groups(const struct qd_event *ev)
{
	if (ev->kind != QD_EVENT_MESSAGE)
		return ev->kind == QD_EVENT_GROUP_IS || ev->kind == QD_EVENT_GROUP_ORDER;
	return ev->u.message.message->kind == QD_MSG_PLAN || ev->u.message.message->kind == QD_MSG_REPORT;
}

bool qd_groups_may_rest(const struct qd_groups *g, const struct qd_event *ev)
{
	const struct qd_groups_rest *rest = &g->rest;
	return qd_mono_before(ev->now, rest->until) && !concerns_groups(ev) && g->drained == rest->drained &&
	       g->hour == rest->hour && g->stale == rest->stale &&
	       memcmp(&g->lease, &rest->lease, sizeof(g->lease)) == 0;
}

void qd_groups_settle(struct qd_groups *g, const struct qd_event *ev)
{
	struct qd_groups_rest *rest = &g->rest;
	const uint64_t digest = state_digest(g);
	/* An input may have undone what the tick has changed. */
	const bool rests = digest == rest->digest && qd_mono_before(ev->now, g->next) &&
			   (!concerns_groups(ev) || qd_mono_before(ev->now, rest->until));
	rest->until = rests ? next_time(g, ev->now) : QD_MONO_ZERO;
	rest->digest = digest;
	rest->drained = g->drained;
	rest->hour = g->hour;
	rest->stale = g->stale;
	memcpy(&rest->lease, &g->lease, sizeof(g->lease));
}
