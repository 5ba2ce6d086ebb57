/* SPDX-License-Identifier: Apache-2.0 */
/* Groups that an earlier quorumd started, and that its runner handed on, continue under their tokens if no other node
 * can have been given them since (docs/internals/scheduler.md, "Adoption"). Until that is known they have only the old
 * lease. */
#include "group/groups_internal.h"

static void move(struct qd_group_slot *s, enum qd_adoption to)
{
	enum { INHERITED = 1 << QD_ADOPTION_UNBROKEN | 1 << QD_ADOPTION_OLD_LEASE };
	static const uint8_t allowed[QD_ADOPTION_COUNT] = {
		[QD_ADOPTION_UNREPORTED] = 1 << QD_ADOPTION_NONE,
		[QD_ADOPTION_NONE] = INHERITED,
		[QD_ADOPTION_UNBROKEN] = INHERITED,
		[QD_ADOPTION_OLD_LEASE] = INHERITED,
	};
	qd_assert((allowed[s->adoption] >> to & 1) != 0);
	s->adoption = to;
}

bool qd_adoption_is_ahead(const struct qd_groups *g)
{
	for (uint32_t i = 0; i < g->count && !g->probed; i++)
		if (!qd_group_is_reported(&g->slots[i]))
			return QD_RULE(ADOPT_LATER);
	return false;
}

void qd_adoption_offered(struct qd_groups *g, struct qd_group_slot *s, const struct qd_event *ev)
{
	const uint64_t token = ev->u.group_is.token;
	if (!qd_group_is_reported(s)) {
		move(s, QD_ADOPTION_NONE);
		s->status_sent = false;
	}
	if (ev->u.group_is.epoch == 0 || s->turn != 0 || s->ordered)
		return;
	if (s->maintenance_end == QD_MAINTENANCE_END_AWAITS_RUNNER) /* it is under a lease */
		qd_maintenance_end_move(s, QD_MAINTENANCE_END_AWAITS_CHANGE);
	/* Breaks are counted from the view that this start began with. The earlier one may have seen one before that. It may
	 * also have accepted a later view, which did not reach the store. */
	const uint64_t epoch = ev->u.group_is.epoch;
	const bool continues =
		(epoch >= g->first_epoch && epoch <= g->first_promise) || !QD_RULE(ADOPT_EPOCH);
	/* A stop, whenever it begins, keeps its own time. One that is under way becomes this quorumd's, by an order. */
	const bool unbroken = continues && g->lease.adopting && QD_RULE(ADOPT_STOPS);
	move(s, unbroken ? QD_ADOPTION_UNBROKEN : QD_ADOPTION_OLD_LEASE);
	s->repeats_order = s->repeats_order || (unbroken && s->is == QD_GROUP_IS_STOPPING);
	if (!qd_group_is_active(s->is))
		return;
	s->ordered = s->offered = true;
	s->mine = continues && token >= s->token;
	s->status_sent = false;
	if (!s->mine)
		return;
	s->breaks = 0;
	s->early = s->is == QD_GROUP_IS_RECOVERING;
	s->token = token;
	g->newest = token > g->newest ? token : g->newest;
}

/* Without groups it asks no earlier runner, and says after the old lease that nothing runs here. */
void qd_adoption_tick(struct qd_groups *g, struct qd_mono now)
{
	if (g->count == 0 && qd_mono_reached(now, g->old_lease_end) && QD_RULE(ADOPT_IN_TIME))
		g->first_promise = 0;
}

bool qd_adoption_is_unknown(const struct qd_groups *g, const struct qd_group_slot *s, struct qd_mono now)
{
	return g->lease.adopting && !qd_group_is_reported(s) && qd_mono_before(now, g->old_lease_end);
}

bool qd_adoption_is_pending(const struct qd_groups *g, const struct qd_group_slot *s)
{
	return g->lease.adopting && s->mine && s->turn == 0;
}

static bool goes_on(const struct qd_groups *g, const struct qd_group_slot *s)
{
	const bool stops =
		s->adoption == QD_ADOPTION_UNBROKEN && qd_group_may_run(s->is) && g->lease.breaks == 0;
	return stops || (qd_adoption_is_pending(g, s) && s->breaks == g->lease.breaks);
}

bool qd_adoption_waits(const struct qd_groups *g)
{
	for (uint32_t i = 0; i < g->count && g->lease.adopting; i++)
		if (goes_on(g, &g->slots[i]))
			return true;
	return false;
}

/* The runner ends what an old lease counts for, also where the machine has slept through that one. */
static bool old_lease_counts(const struct qd_groups *g)
{
	for (uint32_t i = 0; i < g->count; i++) {
		const struct qd_group_slot *s = &g->slots[i];
		const bool acts =
			qd_group_member_is_running(g, s) && !s->harmless && s->is != QD_GROUP_IS_STUCK;
		if (!qd_group_is_reported(s) || (s->adoption != QD_ADOPTION_NONE && acts && !goes_on(g, s)))
			return true;
	}
	return false;
}

bool qd_adoption_is_due(const struct qd_groups *g, struct qd_mono now)
{
	if (!g->lease.adopting || !g->lease.leased)
		return false;
	/* What is left by then is late or never had a lease. It keeps only its own group from starting. */
	if (qd_mono_reached(now, g->old_lease_end) && !old_lease_counts(g) && QD_RULE(ADOPT_ENDS))
		return true;
	/* After a late stop the node is of use again before all that was left has ended: what it starts needs its leases. */
	for (uint32_t i = 0; i < g->count && g->lease.held; i++)
		if (g->slots[i].mine && g->slots[i].turn != 0)
			return true;
	for (uint32_t i = 0; i < g->count; i++)
		if (!goes_on(g, &g->slots[i]) && qd_group_member_is_running(g, &g->slots[i]) &&
		    QD_RULE(ADOPT_LAST))
			return false;
	return qd_adoption_waits(g);
}
