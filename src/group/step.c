/* SPDX-License-Identifier: Apache-2.0 */
/* A step of the node, and then of its groups. */
#include "group/groups_internal.h"

#include <string.h>

/* This layer executes the order to stop everything: without a lease, every group here is suspended or stopped. */
static void take_stop(struct qd_actions *out)
{
	for (uint32_t i = 0; i < out->count; i++)
		if (out->list[i].kind == QD_ACTION_GROUP_STOP)
			out->list[i].kind = QD_ACTION_NONE;
}

/* LEASE_ENDED says that everything here has stopped. Without it the others wait W. */
static void withhold_lease_ended(struct qd_actions *out)
{
	for (uint32_t i = 0; i < out->count; i++) {
		struct qd_action *a = &out->list[i];
		if (a->kind == QD_ACTION_SEND && out->sends[a->u.send.index].kind == QD_MSG_LEASE_ENDED)
			a->kind = QD_ACTION_NONE;
	}
}

/* A stuck group that an earlier quorumd has left counts as running for no lease of this one. */
static bool has_harmful_leftover(const struct qd_groups *g)
{
	for (uint32_t i = 0; i < g->count; i++) {
		const struct qd_group_slot *s = &g->slots[i];
		if (s->is == QD_GROUP_IS_STUCK && !s->harmless && !qd_group_member_in_maintenance(g, s))
			return QD_RULE(LEAVES_STUCK);
	}
	return false;
}

/* This node leads, and has disks taken before the time of those outside is over. */
static bool is_recovering(const struct qd_groups *g)
{
	for (uint32_t i = 0; g->lease.leads && i < g->count; i++)
		if (g->slots[i].plan.early || (g->slots[i].at_challenge && g->slots[i].plan.count != 0 &&
					       g->slots[i].plan.node != 0 && QD_RULE(CHALLENGE_BREAKS)))
			return true;
	return false;
}

static struct qd_mono if_later(struct qd_mono at, struct qd_mono now)
{
	return qd_mono_before(now, at) ? at : QD_NEVER;
}

static struct qd_mono next_of(const struct qd_groups *g, struct qd_mono now)
{
	struct qd_mono at = g->lease.leads ? g->round_at : QD_NEVER;
	const struct qd_mono challenged_at = qd_node_lease_challenged_at(&g->lease);
	if (g->plan_due != 0)
		return QD_MONO_ZERO;
	if (qd_mono_before(now, g->lease.superseded_at))
		at = qd_mono_min(at, g->lease.superseded_at);
	if (qd_mono_before(now, g->reset_at))
		at = qd_mono_min(at, g->reset_at);
	if (qd_set_has(g->lease.unwritable, g->node_id) && qd_mono_before(now, g->drained_by))
		at = qd_mono_min(at, g->drained_by);
	if (g->lease.adopting && qd_mono_before(now, g->old_lease_end))
		at = qd_mono_min(at, g->old_lease_end);
	for (uint32_t i = 0; i < g->count; i++) {
		const struct qd_group_slot *s = &g->slots[i];
		const bool heard = s->status_sent || g->lease.leader == 0 || g->lease.leader == g->node_id;
		if (!heard || qd_group_member_is_due(g, s))
			return QD_MONO_ZERO;
		if (s->banned_until.ns != 0)
			at = qd_mono_min(at, s->banned_until);
		at = qd_mono_min(at, if_later(s->users_until, now));
		const bool outside = s->shown.why == QD_WHY_OUTSIDE || s->shown.why == QD_WHY_USED ||
				     s->shown.why == QD_WHY_TOGETHER || s->shown.why == QD_WHY_EARLY;
		if (g->lease.leads && outside && qd_mono_before(now, g->lease.free_at))
			at = qd_mono_min(at, g->lease.free_at);
		if (g->lease.leads && outside && s->at_challenge && qd_mono_before(now, challenged_at))
			at = qd_mono_min(at, challenged_at);
		if (s->plan.node != 0 && g->lease.leads && qd_constraint_awaits_return(g, s, now))
			at = qd_mono_min(at, g->lease.expires_at);
	}
	return at;
}

/* ------------------------------------------------ ticks that would change nothing */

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

/* Every time that a tick compares with the clock. */
static struct qd_mono next_time(const struct qd_groups *g, struct qd_mono now)
{
	struct qd_mono at = qd_mono_min(g->lease.leads ? g->round_at : QD_NEVER, if_later(g->spread_by, now));
	at = qd_mono_min(at, qd_mono_min(if_later(g->lease.free_at, now), if_later(g->old_lease_end, now)));
	at = qd_mono_min(at, qd_mono_min(if_later(g->lease.superseded_at, now), if_later(g->reset_at, now)));
	at = qd_mono_min(at, qd_mono_min(if_later(g->drained_by, now), if_later(g->lease.expires_at, now)));
	for (uint32_t i = 0; i < g->count; i++) {
		const struct qd_group_slot *slot = &g->slots[i];
		if (slot->at_challenge)
			at = qd_mono_min(at, if_later(qd_node_lease_challenged_at(&g->lease), now));
		at = qd_mono_min(at, if_later(slot->banned_until, now));
		at = qd_mono_min(at, if_later(slot->users_until, now));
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

/* Most steps of a node concern no group. Once a tick has changed nothing, further ticks are skipped until an event, the
 * lease or the time gives them something new. The behaviour is the same without this (sim --every-step). */
static bool may_rest(const struct qd_groups *g, const struct qd_event *ev)
{
	const struct qd_groups_rest *rest = &g->rest;
	/* NOLINTNEXTLINE(bugprone-suspicious-memory-comparison): other padding costs one tick too many */
	const bool same_lease = memcmp(&g->lease, &rest->lease, sizeof(g->lease)) == 0;
	return qd_mono_before(ev->now, rest->until) && !concerns_groups(ev) && g->drained == rest->drained &&
	       g->hour == rest->hour && g->stale == rest->stale && same_lease;
}

/* After every tick. */
static void settle(struct qd_groups *g, const struct qd_event *ev)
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

/* ------------------------------------------------ the step */

static void add_relief(const struct qd_groups *g, struct qd_actions *out)
{
	for (uint32_t i = 0; i < out->count; i++)
		if (out->list[i].kind == QD_ACTION_LEASE)
			out->list[i].u.group.relief = qd_group_unfit_relief(g);
}

void qd_groups_step(struct qd_groups *g, struct qd_node *n, const struct qd_event *ev, struct qd_actions *out)
{
	struct qd_groups_context t = {.g = g,
				      .now = ev->now,
				      .poll = n->config.times.poll,
				      .takeover = n->config.times.takeover,
				      .out = out};
	g->planned = 0;
	if (!g->stepped) {
		g->stepped = true;
		g->first_epoch = n->cluster.stored.installed.epoch;
		g->first_promise = n->cluster.stored.promised;
		g->old_lease_end = qd_mono_add(t.now, n->config.times.wait);
		n->adopting = n->cluster.config.has_groups;
	}
	qd_adoption_tick(g, t.now);
	if (!n->cluster.config.has_groups) {
		qd_node_step(n, ev, out);
		qd_node_lease_get(n, &g->lease);
		/* A leader's plan is answered with "no groups", but not while the single group runs, which may now be
		 * one of them. */
		qd_groups_receive(&t, ev, n->for_groups && qd_group_is_stopped(&n->group));
		qd_node_address(n, out);
		if (n->retires)
			qd_node_has_groups(n);
		return;
	}
	if (!n->adopting && qd_adoption_is_ahead(g)) {
		qd_node_may_inherit(n);
		qd_node_lease_get(n, &g->lease);
	}
	/* The report of a stop is handled before the deadline of that stop. */
	if (ev->kind == QD_EVENT_GROUP_IS)
		qd_groups_report(&t, ev);
	if (ev->kind == QD_EVENT_GROUP_IS && qd_adoption_waits(g))
		qd_node_hurries(n);
	qd_node_runs(n, qd_group_member_runs(g));
	qd_node_step(n, ev, out);
	take_stop(out);
	if ((g->count == 0 && qd_group_member_may_have_leftovers(&t) && QD_RULE(LEAVES_EMPTY)) ||
	    (n->cluster.leaving && has_harmful_leftover(g)))
		withhold_lease_ended(out);
	qd_node_lease_get(n, &g->lease);
	const bool adopts = qd_adoption_is_due(g, t.now);
	if (adopts) {
		g->probed = true;
		qd_node_adopt(n);
		qd_node_lease_get(n, &g->lease);
	}
	const bool rests = !adopts && may_rest(g, ev);
	t.is_overtaken = n->for_groups && !qd_links_newest(&n->links, ev->u.message.message);
	if (!rests)
		qd_groups_tick(&t, ev, n->for_groups);
	qd_node_has_symptoms(n, g->symptoms, g->is_stranded);
	add_relief(g, out);
	if (is_recovering(g))
		qd_node_takes_over(n);
	if (g->used_up && g->lease.leads)
		qd_node_next_view(n);
	qd_node_address(n, out);
	if (rests)
		return;
	g->next = adopts && !n->adopting ? QD_MONO_ZERO : next_of(g, t.now);
	settle(g, ev);
}

struct qd_mono qd_groups_deadline(const struct qd_groups *g, const struct qd_node *n)
{
	if (!n->cluster.config.has_groups)
		return qd_node_deadline(n);
	/* The node has not heard yet that something runs, or that nothing does any more. */
	const bool knows = qd_group_member_runs(g) != qd_group_is_stopped(&n->group);
	return knows || n->arbiter.state == QD_ARB_RESET ? qd_mono_min(g->next, qd_node_deadline(n))
							 : QD_MONO_ZERO;
}

static uint32_t changing_group(const struct qd_groups *g)
{
	for (uint32_t i = 0; i < g->count && g->lease.held && QD_RULE(RESTART_CHANGED); i++) {
		const struct qd_group_slot *s = &g->slots[i];
		if (s->definition != 0 && s->definition != g->config && qd_group_may_run(s->is) &&
		    s->is != QD_GROUP_IS_STUCK && !s->abandoned && !qd_group_member_in_maintenance(g, s))
			return s->id;
	}
	return 0;
}

struct qd_mono qd_groups_restart_at(const struct qd_groups *g, const struct qd_node *n,
				    struct qd_restart *restart)
{
	if (restart->group != 0)
		restart->asked = n->now;
	restart->group = changing_group(g);
	if (restart->group != 0)
		return QD_NEVER;
	/* Its table may be about to change one. */
	return g->stale ? qd_mono_add(restart->asked, n->config.times.poll)
			: qd_node_restart_at(n, restart->asked);
}
