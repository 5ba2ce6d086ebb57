/* SPDX-License-Identifier: Apache-2.0 */
/* Candidate sets, when a new view is due, and who proposes it and so becomes the leader
 * (docs/internals/membership.md sections 2 and 3). */
#include "core/membership/internal.h"

/* ------------------------------------------------ candidate set */

bool qd_regroup_usable(const struct qd_cluster *c, uint32_t id)
{
	const uint32_t out = QD_NEWS_STUCK | QD_NEWS_HELD;
	const bool self = id == c->config.node_id;
	const uint32_t flags = self ? c->flags : c->members[id - 1].news.flags;
	if (!self && (!c->members[id - 1].heard || !c->members[id - 1].news_known))
		return false;
	if ((flags & out) != 0)
		return false;
	/* A leaving node stays usable until it has left. For nodes other than its leader that is only until its vote is
	 * removed, which it learns only as a member. A leader that cannot leave yet keeps maintaining its view. */
	if (!self && c->members[id - 1].left)
		return false;
	const struct qd_conf_header *h = &c->stored.header;
	const bool follows = qd_cluster_leads(c) && qd_set_has(c->leader.view.members, id);
	const uint64_t leading = self ? c->news.leading : c->members[id - 1].news.leading;
	/* A group that is stuck keeps any node for ever: all must count it alike, or no view is made meanwhile. */
	const bool stays = (leading != 0 || c->config.has_groups) && (flags & QD_NEWS_RUNS) != 0;
	/* By another configuration it may have a vote and count itself. Without a view the two never come to the same one. */
	const int age = self ? 0 : qd_tag_compare(c->members[id - 1].news.tag, h->tag);
	const bool differs = age < 0 ? QD_RULE(LEAVER_UNAWARE) : age > 0 && QD_RULE(LEAVER_AHEAD);
	const bool may_vote = differs && !qd_cluster_leads(c) && c->state != QD_CLUSTER_MEMBER;
	return (flags & QD_NEWS_LEAVING) == 0 || qd_votes_of(&h->votes, id) != 0 || follows || stays ||
	       may_vote || (h->has_old && qd_votes_of(&h->old, id) != 0);
}

/* The highest epoch that one of them leads; 0: none does. */
static uint64_t epoch_led(const struct qd_cluster *c, uint64_t among)
{
	uint64_t best = qd_set_has(among, c->config.node_id) ? c->news.leading : 0;
	for (uint32_t id = qd_set_next(among, 0); id != 0; id = qd_set_next(among, id))
		if (id != c->config.node_id && c->members[id - 1].news_known &&
		    c->members[id - 1].news.leading > best)
			best = c->members[id - 1].news.leading;
	return best;
}

static uint32_t leader_heard(const struct qd_cluster *c, uint64_t among)
{
	const uint64_t best = epoch_led(c, among);
	return best == 0 ? 0 : qd_epoch_node(best);
}

/* The view whose members are not to be displaced. Between two leaders it is the one whose lease still runs here.
 * Releases without symptoms go by the ids then, and all nodes must come to one set. */
static uint64_t epoch_served(const struct qd_cluster *c, uint64_t among)
{
	const uint64_t led = epoch_led(c, among);
	const bool by_lease = led == 0 && c->lease.held && c->sees_no_symptoms == 0 && QD_RULE(MEMBERS_STAY);
	return by_lease ? c->lease_epoch : led;
}

/* The nodes that have installed the view of that epoch, or a later one. Their claim to be in it is not used: a dead
 * node's last news claim that for ever, and a node that promises the next view drops the claim, so a proposal would
 * overturn its own set. */
static uint64_t members_heard(const struct qd_cluster *c, uint64_t among, uint64_t epoch)
{
	uint64_t found = 0;
	for (uint32_t id = qd_set_next(among, 0); id != 0 && epoch != 0; id = qd_set_next(among, id)) {
		const struct qd_news *n = id == c->config.node_id ? &c->news : &c->members[id - 1].news;
		const bool restarted = (n->flags & QD_NEWS_JOINING) != 0;
		found |= n->tag.epoch >= epoch && !restarted ? qd_set_of(id) : 0;
	}
	return found;
}

static uint32_t holder_heard(const struct qd_cluster *c, uint64_t among)
{
	for (uint32_t id = qd_set_next(among, 0); id != 0; id = qd_set_next(among, id)) {
		const bool self = id == c->config.node_id;
		if (((self ? c->flags : c->members[id - 1].news.flags) & QD_NEWS_HOLDS) != 0)
			return id;
	}
	return 0;
}

/* Uses the newest configuration heard of, so that nodes with different ones choose the same sets. The set of voters
 * suffices to order sets; votes are counted once the promises have delivered the whole header. */
static struct qd_votes newest_voters(const struct qd_cluster *c, uint64_t among)
{
	struct qd_tag newest = c->stored.header.tag;
	struct qd_votes votes = {.model = QD_MODEL_NODE_MAJORITY, .nodes = c->own_voters};
	for (uint32_t id = qd_set_next(among, 0); id != 0; id = qd_set_next(among, id)) {
		const struct qd_news *n = &c->members[id - 1].news;
		if (id == c->config.node_id || qd_tag_compare(n->tag, newest) <= 0)
			continue;
		newest = n->tag;
		votes.nodes = n->voters;
	}
	memset(votes.weight, 1, sizeof(votes.weight));
	return votes;
}

/* By its vote, a lossy node in `set` has taken the place of a sound one that has none. */
static bool displaces(const struct qd_hearing *h, uint32_t self, const struct qd_candidate_order *order,
		      uint64_t set)
{
	if ((set & order->lossy) == 0 || (h->usable & ~set & ~order->votes->nodes) == 0 ||
	    !QD_RULE(LOSSY_DISPLACES_NOBODY))
		return false;
	struct qd_hearing sound = *h;
	sound.usable &= ~order->lossy;
	return qd_set_count(qd_candidate(&sound, self, order)) > qd_set_count(set & ~order->lossy);
}

void qd_regroup_candidate(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	const uint32_t self = c->config.node_id;
	struct qd_hearing h = {0};
	for (uint32_t id = qd_set_next(c->hears, 0); id != 0; id = qd_set_next(c->hears, id)) {
		if (!qd_regroup_usable(c, id))
			continue;
		h.usable |= qd_set_of(id);
		if (id == self) {
			h.hears[id - 1] = c->hears;
			continue;
		}
		const struct qd_news *n = &c->members[id - 1].news;
		for (uint32_t of = qd_set_next(n->hears, 0); of != 0; of = qd_set_next(n->hears, of))
			if (qd_set_has(c->hears, of) &&
			    n->incarnation[of - 1] == qd_cluster_incarnation(c, of))
				h.hears[id - 1] |= qd_set_of(of);
	}
	const struct qd_votes votes = newest_voters(c, h.usable);
	const uint64_t lossy = QD_RULE(LOSSY_LEFT_OUT) ? qd_unfit_agreed(c, h.usable, QD_NEWS_LOSSY) : 0;
	const uint32_t leader = leader_heard(c, h.usable), holder = holder_heard(c, h.usable);
	const struct qd_candidate_order order = {
		.votes = &votes,
		.leader = qd_set_has(lossy, leader) ? 0 : leader,
		.holder = qd_set_has(lossy, holder) ? 0 : holder,
		.together = members_heard(c, h.usable, epoch_served(c, h.usable)),
		.lossy = lossy,
	};
	uint64_t out = qd_unfit_left_out(c, lossy);
	h.usable &= ~out;
	c->set = qd_candidate(&h, self, &order);
	if (displaces(&h, self, &order, c->set)) {
		out = lossy;
		h.usable &= ~out;
		c->set = qd_candidate(&h, self, &order);
	}
	if (out == 0 || 2 * qd_set_count(c->set & votes.nodes) > qd_set_count(votes.nodes))
		return;
	h.usable |= out; /* their votes are needed */
	c->set = qd_candidate(&h, self, &order);
}

/* ------------------------------------------------ whether a view is due, and who proposes it */

bool qd_proposer_view_fits(const struct qd_cluster *c, const struct qd_view *v)
{
	if (c->set != v->members)
		return false;
	for (uint32_t id = qd_set_next(v->members, 0); id != 0; id = qd_set_next(v->members, id))
		if (v->incarnation[id - 1] != qd_cluster_incarnation(c, id))
			return false;
	return true;
}

/* When a member that is still heard counts as having lost this leader's view; perhaps no other node can readmit it. Its
 * news may lag behind its answers, and a member with a higher promise may try its own proposal first. QD_NEVER: there
 * is none. */
struct qd_mono qd_proposer_fallen_at(const struct qd_cluster *c, const struct qd_times *times)
{
	const struct qd_leader *l = &c->leader;
	const struct qd_span behind = qd_span_div(c->config.detection, 2);
	struct qd_mono at = QD_NEVER;
	if (!qd_cluster_leads(c) || !QD_RULE(FALLEN_MEMBER))
		return at;
	const uint64_t others = l->view.members & ~qd_set_of(c->config.node_id);
	for (uint32_t id = qd_set_next(others, 0); id != 0; id = qd_set_next(others, id)) {
		const struct qd_member *m = &c->members[id - 1];
		const bool same = m->news.promised == l->view.epoch;
		if (!m->news_known || m->news.promised < l->view.epoch || m->news.installed == l->view.epoch)
			continue;
		if (qd_set_has(l->installed_by, id))
			at = qd_mono_min(at, qd_mono_add(m->confirmed_at, same ? behind : times->takeover));
		else if (!same && QD_RULE(FALLEN_UNINSTALLED)) /* it refuses every INSTALL */
			at = qd_mono_min(at, qd_mono_add(c->view_since, times->takeover));
	}
	return at;
}

/* A view whose leader says for a while that it leads nothing. */
struct qd_mono qd_proposer_leaderless_at(const struct qd_cluster *c, const struct qd_times *times)
{
	return c->state == QD_CLUSTER_MEMBER && leader_heard(c, c->set) == 0
		       ? qd_mono_add(c->view_since, times->renew)
		       : QD_NEVER;
}

bool qd_proposer_all_are_here(const struct qd_cluster *c)
{
	return qd_set_contains(c->set, c->stored.header.votes.nodes);
}

/* A node in the set has a store that remembers which epochs were used. */
static bool votes_are_here(const struct qd_cluster *c)
{
	for (uint32_t id = qd_set_next(c->set, 0); id != 0; id = qd_set_next(c->set, id))
		if ((qd_cluster_flags(c, id) & (QD_NEWS_NO_VOTE | QD_NEWS_JOIN_ONLY)) == 0 &&
		    qd_change_has_node(&c->stored.header, id))
			return true;
	return false;
}

bool qd_proposer_could_propose(const struct qd_cluster *c, uint32_t id)
{
	const struct qd_news *n = id == c->config.node_id ? &c->news : &c->members[id - 1].news;
	const uint32_t flags = qd_cluster_flags(c, id);
	if ((flags & QD_NEWS_JOIN_ONLY) != 0 ||
	    ((flags & QD_NEWS_LEAVING) != 0 && !qd_leave_may_propose(c, id)))
		return n->leading != 0; /* a leader on its way out still takes care of its view */
	/* A removed node may be a member, but does not propose. A newer configuration may have added it again. */
	const bool knows_better = id != c->config.node_id && qd_tag_compare(n->tag, c->stored.header.tag) > 0;
	if (!qd_change_has_node(&c->stored.header, id) && !knows_better)
		return false;
	/* A leader with the disk has epochs that only the disk's owner can use, and readmits members that dropped
	 * out. */
	const bool knows = (flags & QD_NEWS_HOLDS) != 0 && n->leading != 0;
	if ((flags & QD_NEWS_NO_VOTE) != 0 && votes_are_here(c) && !knows)
		return false; /* it may not know which epochs it has used before */
	return (flags & QD_NEWS_JOINING) == 0 || qd_proposer_all_are_here(c);
}

bool qd_proposer_is_due(const struct qd_cluster *c, const struct qd_times *times, struct qd_mono now)
{
	switch (c->state) {
	case QD_CLUSTER_JOINING:
		return c->set != 0;
	case QD_CLUSTER_MEMBER:
	case QD_CLUSTER_LEADING:
		return c->set != 0 && (!qd_proposer_view_fits(c, &c->stored.installed) ||
				       c->successor == c->config.node_id || qd_tiebreaker_needs_epoch(c) ||
				       (c->state == QD_CLUSTER_LEADING && c->leader.used_up) ||
				       qd_mono_reached(now, qd_proposer_fallen_at(c, times)) ||
				       qd_mono_reached(now, qd_proposer_leaderless_at(c, times)));
	case QD_CLUSTER_PROMISED: {
		/* No other node proposes while the promised proposer is still working. One that has learnt of its
		 * removal has stopped. One that has begun to leave finishes or withdraws, unless it has restarted since. */
		const struct qd_member *m = &c->members[c->promise.to - 1];
		const bool is_same_start = c->promise.view.incarnation[c->promise.to - 1] ==
					   qd_cluster_incarnation(c, c->promise.to);
		const bool leaves =
			is_same_start &&
			(m->news.flags & (QD_NEWS_LEAVING | QD_NEWS_JOIN_ONLY)) == QD_NEWS_LEAVING;
		/* News from before its proposal may arrive after it. */
		const bool lags = m->news.promised < c->promise.view.epoch && is_same_start;
		const bool at_it =
			qd_set_has(c->set, c->promise.to) && m->news_known &&
			(m->news.promised == c->promise.view.epoch || lags) &&
			(leaves || qd_proposer_could_propose(c, c->promise.to) || !QD_RULE(PROMISED_WAITS));
		return c->set != 0 && !at_it;
	}
	case QD_CLUSTER_PREPARING:
	case QD_CLUSTER_GETTING_TIEBREAKER:
	case QD_CLUSTER_INSTALLING:
	case QD_CLUSTER_LEFT:
	case QD_CLUSTER_STATE_COUNT:
		break;
	}
	return false;
}

bool qd_proposer_may_propose(const struct qd_cluster *c)
{
	return qd_set_has(c->set, c->config.node_id) && qd_proposer_could_propose(c, c->config.node_id);
}

/* All of the set must come to one order, or each would wait for the other. */
static bool is_unfit(const struct qd_cluster *c, uint32_t id)
{
	return qd_unfit_agreed(c, qd_set_of(id), QD_NEWS_UNFIT & ~(uint32_t)QD_NEWS_UNWRITABLE) != 0 &&
	       QD_RULE(UNFIT_LAST);
}

/* The holder of the tiebreaker comes first, then lower ids. Paused nodes come after all others, and unfit ones
 * last. */
static bool comes_first(const struct qd_cluster *c, uint32_t id, uint32_t holder)
{
	const uint32_t self = c->config.node_id;
	const bool paused = qd_change_is_paused(&c->stored.header, self);
	if (!qd_proposer_could_propose(c, id))
		return false;
	if (is_unfit(c, self) != is_unfit(c, id))
		return is_unfit(c, self);
	if (paused != qd_change_is_paused(&c->stored.header, id))
		return paused;
	return id == holder || (self != holder && id < self);
}

uint32_t qd_proposer_rank(const struct qd_cluster *c)
{
	const uint32_t self = c->config.node_id;
	const uint32_t leader = leader_heard(c, c->set);
	const uint32_t holder = holder_heard(c, c->set);
	uint32_t rank = 0;
	if (!qd_proposer_could_propose(c, self))
		return QD_NODES_MAX;
	if (c->handing)
		return QD_NODES_MAX; /* it waits for its successor */
	if (qd_unfit_would_exclude(c))
		return QD_NODES_MAX;
	if (self == leader || self == c->successor)
		return 0;
	rank += leader != 0;
	for (uint32_t id = qd_set_next(c->set, 0); id != 0; id = qd_set_next(c->set, id))
		rank += id != leader && id != self && comes_first(c, id, holder);
	return rank;
}

bool qd_proposer_sets_agree(const struct qd_cluster *c)
{
	if (!QD_RULE(SETS_AGREE))
		return true;
	for (uint32_t id = qd_set_next(c->set, 0); id != 0; id = qd_set_next(c->set, id)) {
		const struct qd_news *n = &c->members[id - 1].news;
		if (id == c->config.node_id)
			continue;
		if (n->set != c->set || !c->members[id - 1].news_known)
			return false;
		for (uint32_t of = qd_set_next(c->set, 0); of != 0; of = qd_set_next(c->set, of))
			if (n->incarnation[of - 1] != qd_cluster_incarnation(c, of))
				return false;
	}
	return true;
}

/* A newer configuration than this node's is known to a member: then its votes count, and this node cannot tell. */
static bool knows_newest(const struct qd_cluster *c)
{
	for (uint32_t id = qd_set_next(c->set, 0); id != 0; id = qd_set_next(c->set, id))
		if (id != c->config.node_id && c->members[id - 1].news_known &&
		    qd_tag_compare(c->members[id - 1].news.tag, c->stored.header.tag) > 0)
			return false;
	return true;
}

/* The nodes of the set whose votes would count, by their news. */
static uint64_t who_counts(const struct qd_cluster *c)
{
	uint64_t set = c->set;
	for (uint32_t id = qd_set_next(c->set, 0); id != 0; id = qd_set_next(c->set, id))
		if ((qd_cluster_flags(c, id) & QD_NEWS_NO_VOTE) != 0 && QD_RULE(NO_VOTE_WHEN_NEW) &&
		    QD_RULE(DOOMED_SET))
			set &= ~qd_set_of(id);
	return set;
}

/* A node that promises gives up a view that may still work. It must not do so for a view that too few nodes could
 * store. */
static uint64_t who_could_store(const struct qd_cluster *c)
{
	uint64_t set = c->set;
	for (uint32_t id = qd_set_next(c->set, 0); id != 0; id = qd_set_next(c->set, id))
		if ((qd_cluster_flags(c, id) & QD_NEWS_UNWRITABLE) != 0 && QD_RULE(DOOMED_STORE))
			set &= ~qd_set_of(id);
	return set;
}

/* A view that works is not given up for a tiebreaker that does not answer. */
static uint32_t tiebreakers_to_try(const struct qd_cluster *c)
{
	const bool view_works = qd_cluster_view_works(c) && QD_RULE(WORKING_VIEW_KEPT);
	const uint32_t answering = (c->disk.reachable ? QD_TIEBREAKER_DISK : 0u) |
				   (c->witness.answered ? QD_TIEBREAKER_WITNESS : 0u);
	return view_works ? qd_tiebreaker_gettable(c) & answering : qd_tiebreaker_gettable(c);
}

bool qd_proposer_could_be_quorate(const struct qd_cluster *c)
{
	const uint32_t tiebreakers = qd_tiebreaker_held(c) | tiebreakers_to_try(c);
	const uint64_t able = who_could_store(c);
	if (!knows_newest(c)) /* a leader can count them */
		return able == c->set || leader_heard(c, c->set) == 0;
	return qd_conf_header_quorate(&c->stored.header, who_counts(c) & able, tiebreakers);
}

/* A node still waits for this node's last proposal, but this node can make no other. That node might succeed, with a
 * tiebreaker that is unavailable here. */
bool qd_proposer_is_awaited_in_vain(const struct qd_cluster *c)
{
	const uint64_t epoch = c->leader.view.epoch;
	const uint64_t others = c->set & ~qd_set_of(c->config.node_id);
	if (c->state != QD_CLUSTER_JOINING || c->want.promised != epoch || !QD_RULE(PROMISE_FREED))
		return false;
	for (uint32_t id = qd_set_next(others, 0); id != 0; id = qd_set_next(others, id)) {
		const struct qd_news *n = &c->members[id - 1].news;
		if (n->promised == epoch && n->installed != epoch && !qd_set_has(c->leader.installed_by, id))
			return !qd_proposer_could_be_quorate(c) ||
			       (c->leaving && !qd_proposer_may_propose(c));
	}
	return false;
}

struct qd_mono qd_proposer_at(const struct qd_cluster *c)
{
	const uint32_t rank = qd_mono_is_never(c->due_since) ? QD_NODES_MAX : qd_proposer_rank(c);
	if (rank >= QD_NODES_MAX)
		return QD_NEVER;
	const struct qd_mono at = qd_mono_add(c->due_since, qd_span_mul(c->config.detection, rank));
	const struct qd_mono short_until = c->set == c->short_set ? c->short_until : QD_MONO_ZERO;
	const struct qd_mono paced = qd_mono_max(c->leader.resend_at, c->back_until);
	const struct qd_mono gathered =
		qd_cluster_view_works(c) ? qd_continuity_gathers_until(c) : QD_MONO_ZERO;
	const struct qd_mono waited =
		qd_mono_max(qd_mono_max(c->first_poll, c->continuity.grace_end), gathered);
	return qd_mono_max(qd_mono_max(at, short_until), qd_mono_max(paced, waited));
}
