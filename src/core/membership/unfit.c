/* SPDX-License-Identifier: Apache-2.0 */
/* A node that sends heartbeats and cannot do its duty is unfit. It finds that out itself, and says it in its news. It
 * keeps its vote, leads last, and is chosen last for groups (docs/internals/membership.md section 8). */
#include "core/membership/internal.h"

enum {
	FALLS_BY_CHANCE = 3,
	QUIET_TAKEOVERS = 30, /* without a fall: the earlier ones are forgotten */
	FLAPS_MIN_S = 10,
	FLAPS_MAX_S = 600,
};

/* ------------------------------------------------ what the news say */

uint64_t qd_unfit_flagged(const struct qd_cluster *c, uint64_t among, uint32_t flags)
{
	uint64_t found = 0;
	for (uint32_t id = qd_set_next(among, 0); id != 0; id = qd_set_next(among, id))
		found |= (qd_cluster_flags(c, id) & flags) != 0 ? qd_set_of(id) : 0;
	return found;
}

uint64_t qd_unfit_agreed(const struct qd_cluster *c, uint64_t among, uint32_t flags)
{
	uint32_t unknown = (c->set & c->older) != 0 ? QD_NEWS_OF_CONDITION : 0;
	unknown |= c->sees_no_symptoms != 0 && QD_RULE(SYMPTOMS_AGREED) ? QD_NEWS_OF_SYMPTOMS : 0;
	return qd_unfit_flagged(c, among, flags & ~unknown);
}

/* The nodes that one of `among` hears. */
static uint64_t heard_by(const struct qd_cluster *c, uint64_t among)
{
	uint64_t heard = 0;
	among &= c->hears & ~qd_set_of(c->config.node_id);
	for (uint32_t id = qd_set_next(among, 0); id != 0; id = qd_set_next(among, id))
		heard |= c->members[id - 1].news_known ? c->members[id - 1].news.hears : 0;
	return heard;
}

/* The nodes that this one hears, and that say the same of it. */
static uint64_t in_touch(const struct qd_cluster *c)
{
	const uint32_t self = c->config.node_id;
	uint64_t found = qd_set_of(self);
	for (uint32_t id = qd_set_next(c->hears, 0); id != 0; id = qd_set_next(c->hears, id))
		if (c->members[id - 1].news_known && qd_set_has(c->members[id - 1].news.hears, self))
			found |= qd_set_of(id);
	return found;
}

uint64_t qd_unfit_left_out(const struct qd_cluster *c, uint64_t lossy)
{
	const uint32_t self = c->config.node_id;
	const uint64_t sound = c->set & c->hears & ~lossy;
	uint64_t out = c->set != 0 ? lossy & ~c->set : 0;
	for (uint32_t id = qd_set_next(sound, 0); id != 0; id = qd_set_next(sound, id))
		if (id != self && c->members[id - 1].news_known && c->members[id - 1].news.set != 0)
			out |= lossy & ~c->members[id - 1].news.set;
	return qd_set_has(lossy, self) || !QD_RULE(LOSSY_STAYS_OUT) ? 0 : out;
}

/* That node leads only because all its members are paused, and runs nothing, whereas this node could. Pauses made while
 * this node stayed out are not known here. */
static bool leads_in_vain(const struct qd_cluster *c, uint32_t id)
{
	const struct qd_conf_header *h = &c->stored.header;
	return !c->config.has_groups && qd_change_is_paused(h, id) &&
	       !qd_change_is_paused(h, c->config.node_id) && qd_change_has_node(h, c->config.node_id) &&
	       (c->members[id - 1].news.flags & QD_NEWS_RUNS) == 0;
}

/* The leader of a view that exists without this node; 0: none is heard. One that has admitted this node may still
 * announce its previous view. */
static uint32_t leader_without(const struct qd_cluster *c)
{
	const bool inside = c->state == QD_CLUSTER_MEMBER || c->state == QD_CLUSTER_PROMISED;
	const uint64_t own = inside ? c->stored.installed.epoch : 0;
	const uint32_t follows = qd_tiebreaker_successor(c);
	for (uint32_t id = qd_set_next(c->hears, 0); id != 0; id = qd_set_next(c->hears, id))
		if (id != c->config.node_id && id != follows && c->members[id - 1].news_known &&
		    c->members[id - 1].news.leading != 0 && c->members[id - 1].news.leading != own)
			return id;
	return 0;
}

/* ------------------------------------------------ its own causes */

void qd_unfit_fell(struct qd_cluster_context *t)
{
	struct qd_unfit *u = &t->c->unfit;
	const struct qd_span quiet = qd_span_mul(t->times->takeover, QUIET_TAKEOVERS);
	if (qd_mono_reached(t->now, qd_mono_add(u->last_fall, quiet)))
		u->falls = 0;
	u->falls++;
	u->last_fall = t->now;
	if (u->falls <= FALLS_BY_CHANCE)
		return;
	int64_t lasts_s = FLAPS_MIN_S;
	for (uint32_t i = FALLS_BY_CHANCE + 1; i < u->falls && lasts_s < FLAPS_MAX_S; i++)
		lasts_s *= 2;
	u->flaps_until =
		qd_mono_add(t->now, qd_span_ms((lasts_s < FLAPS_MAX_S ? lasts_s : FLAPS_MAX_S) * 1000));
}

/* Falls that it has shared with all others are not its fault. */
static bool flaps(const struct qd_cluster_context *t)
{
	const struct qd_cluster *c = t->c;
	return qd_mono_before(t->now, c->unfit.flaps_until) &&
	       ((c->unfit.causes & QD_NEWS_FLAPS) != 0 || leader_without(c) != 0);
}

/* One lossy link has two ends, and blames neither. */
static bool is_lossy(const struct qd_cluster *c)
{
	return c->losses.clean == 0 &&
	       ((c->unfit.causes & QD_NEWS_LOSSY) != 0 || qd_set_count(c->losses.lossy) >= 2);
}

static void trace_changes(struct qd_cluster_context *t, uint32_t before)
{
	const struct qd_unfit *u = &t->c->unfit;
	const uint32_t fresh = u->causes & ~before;
	if ((fresh & QD_NEWS_LOSSY) != 0)
		qd_cluster_trace(t, QD_TRACE_LOSSY, 0, 0, 0);
	if ((fresh & QD_NEWS_FLAPS) != 0)
		qd_cluster_trace(t, QD_TRACE_HELD, u->falls,
				 (uint64_t)qd_span_to_ms(qd_mono_sub(u->flaps_until, t->now)) / 1000, 0);
	if ((fresh & QD_NEWS_NO_EXEC) != 0)
		qd_cluster_trace(t, QD_TRACE_NO_EXEC, 0, 0, 0);
	if ((fresh & QD_NEWS_STOP_STUCK) != 0)
		qd_cluster_trace(t, QD_TRACE_STOP_STUCK, 0, 0, 0);
	if ((fresh & QD_NEWS_JOIN_ONLY) != 0)
		qd_cluster_trace(t, QD_TRACE_DOOMED, 0, 0, 0);
	if (u->causes == 0 && before != 0)
		qd_cluster_trace(t, QD_TRACE_FIT, 0, 0, 0);
}

void qd_unfit_tick(struct qd_cluster_context *t)
{
	struct qd_unfit *u = &t->c->unfit;
	const uint32_t before = u->causes;
	if (qd_change_is_paused(&t->c->stored.header,
				t->c->config.node_id)) { /* an operator has taken over */
		u->falls = 0;
		u->flaps_until = QD_MONO_ZERO;
	}
	u->causes = u->of_groups | (is_lossy(t->c) ? QD_NEWS_LOSSY : 0u) | (flaps(t) ? QD_NEWS_FLAPS : 0u);
	trace_changes(t, before);
}

struct qd_mono qd_unfit_deadline(const struct qd_cluster *c)
{
	return (c->unfit.causes & QD_NEWS_FLAPS) != 0 ? c->unfit.flaps_until : QD_NEVER;
}

/* The others have gone on without it: qd_unfit_left_out(). */
static bool stays_out(const struct qd_cluster *c)
{
	const uint32_t leader = leader_without(c);
	return leader != 0 && !qd_set_has(c->members[leader - 1].news.set, c->config.node_id) &&
	       (qd_cluster_flags(c, leader) & QD_NEWS_LOSSY) == 0 && !leads_in_vain(c, leader) &&
	       QD_RULE(LOSSY_STAYS_OUT);
}

/* The members that a node with sound links would be in touch with. One that none of its peers hears, or that was last
 * heard leaving, is gone. A node without a peer cannot tell. */
static uint64_t within_reach(const struct qd_cluster *c)
{
	const uint64_t members = c->stored.installed.members, peers = in_touch(c);
	if (qd_set_count(peers) == 1 || !QD_RULE(LOSSY_FORGETS_GONE))
		return members;
	const uint64_t unheard = members & ~c->hears;
	return members & ~(unheard & ~heard_by(c, peers)) & ~qd_unfit_flagged(c, unheard, QD_NEWS_LEAVING);
}

/* A link can go down before there is a history. Then the end without a whole link takes the blame. */
static bool is_suspect(const struct qd_cluster *c)
{
	return c->losses.whole == 0 && qd_set_count(c->stored.installed.members) > 2 &&
	       c->state != QD_CLUSTER_LEFT && (c->flags & QD_NEWS_JOINING) == 0 &&
	       !qd_set_contains(in_touch(c), within_reach(c)) && QD_RULE(LOSSY_SUSPECTED);
}

uint32_t qd_unfit_flags(const struct qd_cluster *c)
{
	if ((c->unfit.causes & QD_NEWS_FLAPS) != 0 && !QD_RULE(FLAPS_KEEPS_VOTE) && leader_without(c) != 0)
		return c->unfit.causes | QD_NEWS_HELD;
	if ((c->unfit.causes & QD_NEWS_LOSSY) != 0)
		return c->unfit.causes | (stays_out(c) ? QD_NEWS_HELD : 0u);
	return c->unfit.causes | (is_suspect(c) ? QD_NEWS_LOSSY : 0u);
}

/* ------------------------------------------------ what it must not do */

/* The others may not have had its news yet. */
bool qd_unfit_would_exclude(const struct qd_cluster *c)
{
	if (qd_unfit_agreed(c, qd_set_of(c->config.node_id), QD_NEWS_LOSSY) == 0)
		return false;
	const uint64_t sound =
		c->set & ~qd_unfit_flagged(c, c->set, QD_NEWS_LOSSY | QD_NEWS_JOIN_ONLY | QD_NEWS_LEAVING);
	return (heard_by(c, sound) & c->stored.installed.members & ~in_touch(c)) != 0 &&
	       QD_RULE(LOSSY_EXCLUDES_NOBODY);
}

bool qd_unfit_is_dispensable(const struct qd_cluster *c)
{
	const uint64_t members = c->stored.installed.members;
	const uint64_t others = members & ~qd_set_of(c->config.node_id);
	const uint32_t unable = QD_NEWS_NO_VOTE | QD_NEWS_UNWRITABLE | QD_NEWS_STUCK | QD_NEWS_LEAVING |
				QD_NEWS_JOIN_ONLY | QD_NEWS_LOSSY;
	const uint64_t voters = others & ~qd_unfit_flagged(c, others, unable);
	/* One that this node holds is known to work, but not that another node reaches it. */
	const bool is_held = qd_unfit_flagged(c, voters, QD_NEWS_HOLDS) != 0 ||
			     (qd_tiebreaker_counted(c) != 0 && (c->flags & QD_NEWS_UNWRITABLE) != 0);
	const uint32_t tiebreakers = is_held ? qd_conf_header_tiebreakers(&c->stored.header) : 0;
	/* One that has just dropped out of the view would see itself alone, too, when it returns. */
	const uint64_t outside = QD_RULE(RESET_HEARS_ALL) ? c->hears & ~members : 0;
	const bool is_alone =
		c->sees_no_symptoms == 0 &&
		qd_unfit_flagged(c, outside, QD_NEWS_STOP_STUCK | QD_NEWS_NO_EXEC) == 0 &&
		qd_unfit_flagged(c, others, QD_NEWS_STOP_STUCK | QD_NEWS_NO_EXEC | QD_NEWS_JOIN_ONLY) == 0;
	return c->set == members && !c->handing && !c->leaving && (is_alone || !QD_RULE(RESET_ALONE)) &&
	       (qd_conf_header_quorate(&c->stored.header, voters, tiebreakers) ||
		!QD_RULE(RESET_KEEPS_QUORUM));
}
