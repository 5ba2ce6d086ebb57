/* SPDX-License-Identifier: Apache-2.0 */
/* Read-only queries of a lifecycle. */
#include "base/assert.h"
#include "group/lifecycle/internal.h"

const char *qd_resource_state_name(enum qd_resource_state state)
{
	static const char *const names[QD_RESOURCE_STATE_COUNT] = {
		"offline", "online pending", "online", "offline pending", "failed", "stuck"};
	qd_assert((unsigned)state < QD_RESOURCE_STATE_COUNT);
	return names[state];
}

const char *qd_group_is_name(enum qd_group_is is)
{
	static const char *const names[QD_GROUP_IS_COUNT] = {
		"offline", "online pending", "online",	       "partial online", "offline pending",
		"failed",  "stuck",	     "online pending", "online pending"};
	qd_assert((unsigned)is < QD_GROUP_IS_COUNT);
	return names[is];
}

/* The resources that an operator has stopped, with `failed` also those that were given up, and their dependents. */
static uint64_t staying_down(const struct qd_lifecycle *l, bool failed)
{
	uint64_t off = 0;
	uint64_t before = 1;
	while (off != before) {
		before = off;
		for (uint32_t i = 0; i < l->count; i++)
			if (l->rules[i].off != 0 || (failed && l->resources[i].given_up) ||
			    (l->rules[i].needs & off) != 0)
				off |= bit(i);
	}
	return off;
}

/* Otherwise an order would stop the groups that run after this one for nothing. */
static bool has_start_ahead(const struct qd_lifecycle *l)
{
	const uint64_t down = staying_down(l, true);
	for (uint32_t i = 0; i < l->count; i++)
		if (l->resources[i].state != QD_RESOURCE_ONLINE && (down & bit(i)) == 0)
			return true;
	return l->held != 0;
}

static struct qd_mono due(const struct qd_lifecycle *l, uint32_t i)
{
	const struct qd_resource *r = &l->resources[i];
	const bool stopping = r->state == QD_RESOURCE_STOPPING || r->state == QD_RESOURCE_STUCK;
	struct qd_mono at = l->suspended ? l->suspended_until : stopping ? r->stop_by : QD_NEVER;
	if (qd_lifecycle_is_probing(l)) /* also a stop that is overdue waits for the probes of the others */
		return r->busy != QD_DO_NONE && !r->ended ? r->busy_by : QD_NEVER;
	if (r->busy != QD_DO_NONE)
		return r->ended && !awaits_kill(r) ? at : qd_mono_min(at, r->busy_by);
	if (l->suspended || (r->state == QD_RESOURCE_ONLINE && r->suspension != QD_SUSPENSION_NONE))
		return qd_mono_min(at, qd_suspension_watch_at(l, i));
	if (r->state == QD_RESOURCE_ONLINE)
		return qd_mono_min(r->looks_alive_at, r->check_at);
	const bool waits = stopping ? r->stop_step != QD_STEP_STOP || !is_needed(l, i)
				    : r->state == QD_RESOURCE_OFFLINE && may_start(l, i);
	return waits ? qd_mono_min(at, r->next) : at;
}

struct qd_mono qd_lifecycle_deadline(const struct qd_lifecycle *l)
{
	struct qd_mono at = QD_NEVER;
	for (uint32_t i = 0; i < l->count; i++)
		if (!qd_lifecycle_in_maintenance(l) || is_observed(l, i))
			at = qd_mono_min(at, due(l, i));
	return at;
}

enum qd_group_is qd_lifecycle_group_state(const struct qd_lifecycle *l)
{
	uint32_t in[QD_RESOURCE_STATE_COUNT] = {0};
	for (uint32_t i = 0; i < l->count; i++)
		in[l->resources[i].state]++;
	if (in[QD_RESOURCE_STUCK] > 0)
		return QD_GROUP_IS_STUCK;
	const uint32_t down = in[QD_RESOURCE_OFFLINE] + in[QD_RESOURCE_FAILED];
	if (!l->wanted || l->given_up) {
		if (down < l->count)
			return QD_GROUP_IS_STOPPING;
		return l->given_up ? QD_GROUP_IS_FAILED : QD_GROUP_IS_OFFLINE;
	}
	if (qd_lifecycle_in_maintenance(l) && qd_lifecycle_is_probing(l) && down == l->count)
		return QD_GROUP_IS_STOPPING; /* it does not run, but an operator may start it at any time */
	if (l->early)
		return QD_GROUP_IS_RECOVERING;
	if (in[QD_RESOURCE_ONLINE] == l->count)
		return QD_GROUP_IS_ONLINE;
	/* The probes may find all of it running, and the order would then start it anew. */
	const bool waits = needs_order(l) && !qd_lifecycle_is_probing(l) && has_start_ahead(l);
	const enum qd_group_is starts = waits ? QD_GROUP_IS_WAITING : QD_GROUP_IS_STARTING;
	if (l->held != 0)
		return starts;
	const uint64_t off = staying_down(l, false);
	bool whole = true;
	for (uint32_t i = 0; i < l->count; i++) {
		const enum qd_resource_state state = l->resources[i].state;
		if (state != QD_RESOURCE_ONLINE && state != QD_RESOURCE_FAILED &&
		    (state != QD_RESOURCE_OFFLINE || is_wanted(l, i)))
			return starts;
		whole = whole && (state == QD_RESOURCE_ONLINE || (off & bit(i)) != 0);
	}
	return whole ? QD_GROUP_IS_ONLINE : QD_GROUP_IS_PARTIAL;
}
