/* SPDX-License-Identifier: Apache-2.0 */
/* What its groups show of this node's fitness, and its reset for a stop that is stuck (docs/internals/scheduler.md,
 * rule 26). */
#include "group/groups_internal.h"

static uint64_t others_for(const struct qd_groups *g, const struct qd_group_slot *s)
{
	return g->lease.members & s->owners & ~g->lease.paused & ~qd_set_of(g->node_id);
}

/* Nothing but the end of this machine lets another node start it. */
static bool is_blocked(const struct qd_group_slot *s)
{
	return s->is == QD_GROUP_IS_STUCK && !(s->abandoned && s->harmless);
}

/* It works, or is on its way up or down, and a reset would end that without a stop. */
static bool is_at_work(const struct qd_group_slot *s)
{
	return qd_group_may_run(s->is) && s->is != QD_GROUP_IS_STUCK && !(s->abandoned && s->harmless);
}

static bool is_ailing(const struct qd_group_slot *s)
{
	return is_blocked(s) || s->cannot_execute;
}

/* `needs_reset`: the groups that it would be for. */
static enum qd_reset_bar find_bar(const struct qd_groups *g,
				  bool (*needs_reset)(const struct qd_group_slot *))
{
	bool helps = false, repeats = false, has_resident = false;
	for (uint32_t i = 0; i < g->count; i++) {
		const struct qd_group_slot *s = &g->slots[i];
		const bool could_go = s->known && s->wanted && others_for(g, s) != 0;
		const bool is_kept = s->kept_epoch != 0 && s->kept_epoch == g->lease.epoch;
		if (s->maintenance == g->node_id && QD_RULE(RESET_SPARES_WORK))
			return QD_RESET_BAR_RESIDENT;
		helps = helps || (needs_reset(s) && could_go && s->maintenance == 0);
		repeats = repeats || (needs_reset(s) && s->was_stuck_elsewhere);
		has_resident = has_resident ||
			       (is_at_work(s) && s->wanted && ((s->farm == 0 && !could_go) || is_kept));
	}
	if (!helps || g->stale)
		return QD_RESET_BAR_USELESS;
	if (!g->lease.may_reset)
		return QD_RESET_BAR_NO_WATCHDOG;
	if (repeats && QD_RULE(RESET_ONCE))
		return QD_RESET_BAR_REPEATS;
	if (has_resident && QD_RULE(RESET_SPARES_WORK))
		return QD_RESET_BAR_RESIDENT;
	return g->lease.is_dispensable && g->lease.held ? QD_RESET_BAR_NONE : QD_RESET_BAR_OTHERS;
}

/* A group that hangs wherever it goes would have one machine reset after the other. */
static void note_stuck_elsewhere(const struct qd_groups *g, struct qd_group_slot *s, struct qd_mono now)
{
	if (s->shown.is == QD_GROUP_IS_STUCK && !qd_group_may_run(s->is) &&
	    (g->lease.stuck & ~qd_set_of(g->node_id)) != 0)
		s->was_stuck_elsewhere = true;
	else if (s->bans.online && qd_mono_reached(now, s->bans.stable_at))
		s->was_stuck_elsewhere = false;
}

/* Some group is on its way down, here or elsewhere. */
static bool has_stop(const struct qd_groups *g)
{
	for (uint32_t i = 0; i < g->count; i++)
		if (g->slots[i].shown.why == QD_WHY_MOVES && g->slots[i].shown.is != QD_GROUP_IS_STUCK)
			return true;
	return false;
}

/* The drain has had its time, and goes no further. */
static bool drain_rests(const struct qd_groups *g, struct qd_mono now)
{
	return qd_mono_reached(now, g->drained_by) && !has_stop(g);
}

/* Their relations leave them no other node. */
static void note_kept(struct qd_groups *g)
{
	for (uint32_t i = 0; i < g->count && QD_RULE(RESET_CALLED_OFF); i++)
		if (g->slots[i].mine && g->slots[i].is == QD_GROUP_IS_ONLINE &&
		    g->slots[i].shown.why == QD_WHY_NONE && g->slots[i].farm == 0)
			g->slots[i].kept_epoch = g->lease.epoch;
}

/* Where the system disk fails, any stop may hang on a page of its program, for all of its stop_timeout. */
static bool awaits_drain(const struct qd_groups *g, struct qd_mono now)
{
	if (qd_set_has(g->lease.unwritable, g->node_id) && qd_mono_reached(now, g->drained_by) &&
	    QD_RULE(RESET_BOUNDED))
		return false;
	/* A group that the stuck one runs after would wait for ever. */
	const bool skips_bases = drain_rests(g, now) && QD_RULE(RESET_WITH_BASE);
	for (uint32_t i = 0; i < g->count; i++)
		if (is_at_work(&g->slots[i]) && !(skips_bases && g->slots[i].shown.why == QD_WHY_USED))
			return QD_RULE(RESET_DRAINED);
	return false;
}

static void order_reset(struct qd_groups_context *context)
{
	struct qd_groups *g = context->g;
	if (awaits_drain(g, context->now) || context->out->count >= QD_ACTIONS_MAX)
		return;
	context->out->list[context->out->count++].kind = QD_ACTION_RESET_NOW;
	g->reset_at = qd_mono_add(context->now, context->takeover); /* should it fail */
}

void qd_group_unfit_tick(struct qd_groups_context *context)
{
	struct qd_groups *g = context->g;
	bool blocks = false, stays = false;
	g->symptoms = 0;
	for (uint32_t i = 0; i < g->count; i++) {
		struct qd_group_slot *s = &g->slots[i];
		note_stuck_elsewhere(g, s, context->now);
		s->kept_epoch = g->reset_at.ns != 0 ? s->kept_epoch : 0;
		g->symptoms |= s->cannot_execute ? QD_NEWS_NO_EXEC : 0u;
		g->symptoms |= s->is == QD_GROUP_IS_STUCK ? QD_NEWS_STOP_STUCK : 0u;
		blocks = blocks || is_blocked(s);
		stays = stays || (s->cannot_execute && s->access == QD_ACCESS_LOST && is_at_work(s));
	}
	g->is_stranded = stays && !blocks; /* a reset needs the tiebreaker on another node */
	if (g->drained_by.ns != 0 && drain_rests(g, context->now))
		note_kept(g);
	g->reset_bar = blocks ? find_bar(g, is_blocked) : QD_RESET_BAR_USELESS;
	if (!blocks)
		g->reset_at = QD_MONO_ZERO;
	else if (g->reset_at.ns == 0)
		g->reset_at = qd_mono_add(context->now, context->takeover);
	if (g->reset_bar != QD_RESET_BAR_NONE || !qd_mono_reached(context->now, g->reset_at) ||
	    !QD_RULE(RESET_STUCK)) {
		g->drained_by = QD_MONO_ZERO;
		return;
	}
	if (g->drained_by.ns == 0)
		g->drained_by = qd_mono_add(context->now, qd_span_div(context->takeover, 2));
	g->symptoms |= QD_NEWS_JOIN_ONLY;
	if (qd_set_has(g->lease.doomed, g->node_id)) /* the others have been told */
		order_reset(context);
}

struct qd_relief qd_group_unfit_relief(const struct qd_groups *g)
{
	const struct qd_node_lease *lease = &g->lease;
	return (struct qd_relief){
		.takers = lease->members & ~lease->paused & ~lease->disabled & ~qd_set_of(g->node_id),
		.resets = lease->is_dispensable && find_bar(g, is_ailing) == QD_RESET_BAR_NONE};
}
