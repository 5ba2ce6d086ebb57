/* SPDX-License-Identifier: Apache-2.0 */
/* Ensures that all nodes count the same tiebreaker: a node counts only the one that its leaders held. Names prove
 * nothing, because storage can show each node a different disk at one address, and copies share an identity. The proof
 * is what the holder leaves there: the tag of every view, and its live key or lock (docs/internals/membership.md
 * section 6). */
#include "core/membership/internal.h"

static bool has_others(const struct qd_cluster *c, const struct qd_view *v)
{
	return (v->members & ~qd_set_of(c->config.node_id)) != 0;
}

/* A node tracks one tiebreaker. During a change that is the old rule's, which still decides. */
uint32_t qd_voter_watched(const struct qd_conf_header *h)
{
	const uint32_t old = h->has_old && QD_RULE(VOTER_GOES) ? qd_votes_tiebreaker(&h->old) : 0;
	return old != 0 ? old : qd_votes_tiebreaker(&h->votes);
}

/* An old rule that does not count this disk or witness decides as well. */
static bool comes_in(const struct qd_conf_header *h, uint32_t tiebreaker)
{
	const uint32_t asked = QD_RULE(VOTER_GOES) ? tiebreaker : qd_votes_tiebreaker(&h->votes);
	return h->has_old && (qd_votes_tiebreaker(&h->old) & asked) == 0;
}

/* The one that both rules count; 0: none. */
static uint32_t settled(const struct qd_conf_header *h)
{
	const uint32_t tiebreaker = qd_votes_tiebreaker(&h->votes);
	return h->has_old ? tiebreaker & qd_votes_tiebreaker(&h->old) : tiebreaker;
}

/* One has this view's tag, whatever the model was meanwhile. */
static bool has_voted(const struct qd_cluster *c, uint32_t tiebreaker)
{
	return qd_cluster_leads(c) && (c->leader.voted & tiebreaker) != 0;
}

/* None has voted yet, so it takes the one that it finds. */
static bool is_first(const struct qd_cluster *c)
{
	return qd_cluster_leads(c) &&
	       (c->voter.first || (c->stored.voter_epoch == QD_VOTER_SOME && !QD_RULE(VOTER_FIRST)));
}

/* The disk or witness that votes has the tag of this view, or a newer one. A node that was in newer views overrides
 * this node's knowledge. */
static uint64_t least_epoch(const struct qd_cluster *c, uint32_t tiebreaker)
{
	const uint64_t elsewhere = qd_cluster_makes(c) ? c->leader.elsewhere : 0;
	const uint64_t set = c->leader.view.members;
	const struct qd_conf_header *h = qd_tiebreaker_proposes(c) ? &c->leader.header : &c->stored.header;
	const bool all = qd_set_contains(set, h->votes.nodes | (h->has_old ? h->old.nodes : 0));
	const bool enough = qd_conf_header_quorate(h, set, 0);
	if (has_voted(c, tiebreaker))
		return c->leader.view.epoch;
	/* Whichever the last leader has found is the one; it may have ended the change unheard. */
	const bool led = h->tag.epoch != 0 && qd_epoch_node(h->tag.epoch) == c->config.node_id;
	if (comes_in(h, tiebreaker))
		return led || all || enough || !QD_RULE(VOTER_COMES) ? 0 : h->tag.epoch;
	if (is_first(c))
		return 0;
	/* An unused one is adopted like any other, unless a change under way leaves not even all nodes enough for that. */
	const bool any = c->stored.voter_epoch == QD_VOTER_SOME && h->has_old && all && !enough;
	const uint64_t stored = any ? 0 : c->stored.voter_epoch;
	return elsewhere > stored ? elsewhere : stored;
}

static struct qd_tag tag_of(const struct qd_cluster *c, uint32_t tiebreaker)
{
	return (tiebreaker & QD_TIEBREAKER_DISK) != 0 ? c->disk.header.tag : c->witness.tag;
}

/* That a leader was seen there is not enough: until that one has adopted it, it may be led back to the former one. */
static bool has_followed(const struct qd_cluster *c, uint32_t tiebreaker)
{
	return tag_of(c, tiebreaker).epoch >= least_epoch(c, tiebreaker) || !QD_RULE(VOTER_FOLLOWED);
}

/* A change that brings a disk or witness in is done when that has its tag: what was known of another one is of no use. */
static bool is_new(const struct qd_cluster *c)
{
	return c->voter.tiebreaker != qd_voter_watched(&c->stored.header);
}

/* The former one has this view's tag, or its lock. */
static bool epoch_is_used(const struct qd_cluster *c)
{
	const uint64_t epoch = c->leader.view.epoch;
	return c->stored.voter_epoch == epoch || (c->witness.twice_epoch == epoch && QD_RULE(VOTER_TWICE));
}

uint32_t qd_voter_other(const struct qd_cluster *c)
{
	return c->stored.other_voter && QD_RULE(VOTER_SEEN) ? qd_voter_watched(&c->stored.header) : 0;
}

uint32_t qd_voter_unadopted(const struct qd_cluster *c)
{
	uint32_t mask = 0;
	const bool adopted = c->voter.adopted != 0 && c->voter.adopted == c->leader.view.epoch;
	const uint32_t other = qd_voter_other(c);
	if (adopted && !epoch_is_used(c)) /* that was one, and not whichever answers next */
		return 0;
	if (c->disk.held && c->disk.slots_known &&
	    (other == QD_TIEBREAKER_DISK || !has_followed(c, QD_TIEBREAKER_DISK)))
		mask |= QD_TIEBREAKER_DISK;
	if (c->witness.epoch != 0 &&
	    (other == QD_TIEBREAKER_WITNESS || !has_followed(c, QD_TIEBREAKER_WITNESS)))
		mask |= QD_TIEBREAKER_WITNESS;
	return mask;
}

bool qd_voter_is_refused(struct qd_cluster_context *t)
{
	const struct qd_leader *l = &t->c->leader;
	/* A lock of an earlier epoch says nothing of the witness that answers now. */
	const uint32_t held = QD_RULE(VOTER_ASKED) ? qd_tiebreaker_held(t->c) : UINT32_MAX;
	const uint32_t unadopted = qd_voter_unadopted(t->c) & held & qd_conf_header_tiebreakers(&l->header);
	if (qd_conf_header_quorate(&l->header, l->voting,
				   qd_conf_header_tiebreakers(&l->header) & ~unadopted))
		return false;
	qd_cluster_trace(t, QD_TRACE_STRANGE_VOTER, unadopted, least_epoch(t->c, unadopted),
			 tag_of(t->c, unadopted).epoch);
	return true;
}

/* ------------------------------------------------ the leader's side */

static struct qd_mono adopt_at(const struct qd_cluster *c, const struct qd_times *times)
{
	if (qd_mono_is_never(c->voter.unadopted) || !c->lease.held)
		return QD_NEVER;
	return QD_RULE(VOTER_ADOPTED) ? qd_mono_add(c->voter.unadopted, qd_span_mul(times->takeover, 2))
				      : c->voter.unadopted;
}

/* A witness that asks to be confirmed has lost what it was granted, or is another one than the one that voted: it gets
 * a tag below this view's, which is required of the voting one from then on. So it votes only once it is adopted. */
bool qd_voter_confirms_below(const struct qd_cluster *c)
{
	return c->want.voter_epoch != 0 && !is_first(c) && QD_RULE(VOTER_CONFIRMED);
}

bool qd_voter_is_unsure(const struct qd_cluster *c)
{
	return c->voter.tiebreaker == QD_TIEBREAKER_WITNESS && c->witness.verdict == QD_WITNESS_UNCONFIRMED &&
	       qd_voter_confirms_below(c) && c->stored.voter_epoch != c->leader.view.epoch;
}

bool qd_voter_needs_epoch(const struct qd_cluster *c)
{
	return qd_cluster_leads(c) && !qd_mono_is_never(c->voter.unadopted) && !c->leader.change_open &&
	       !c->leaving && !c->handing && epoch_is_used(c);
}

/* A view that is quorate without it makes another disk, or witness, the one that votes: by a tag that the former one cannot
 * have, and after every member had the time to see that it is another one. */
static void leader_tick(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	const uint32_t counted = qd_voter_watched(&c->stored.header);
	c->leader.voted |= qd_tiebreaker_counted(c);
	if (qd_voter_is_unsure(c))
		c->want.voter_epoch = c->leader.view.epoch;
	const uint32_t unadopted = qd_voter_unadopted(c) & counted;
	if (unadopted == 0) {
		c->voter.unadopted = QD_NEVER;
		if ((qd_tiebreaker_counted(c) & counted) != 0 &&
		    c->stored.header.tag.epoch == c->leader.view.epoch) {
			c->want.voter_epoch = c->leader.view.epoch;
			c->want.other_voter = c->voter.first = false;
		}
		return;
	}
	if (qd_mono_is_never(c->voter.unadopted)) {
		c->voter.unadopted = t->now;
		qd_cluster_trace(t, QD_TRACE_STRANGE_VOTER, unadopted, least_epoch(c, unadopted),
				 tag_of(c, unadopted).epoch);
	}
	if (!qd_mono_reached(t->now, adopt_at(c, t->times)) || !qd_cluster_lease_runs(c, t->now) ||
	    epoch_is_used(c))
		return;
	c->voter.adopted = c->leader.view.epoch;
	qd_cluster_trace(t, QD_TRACE_ADOPT_VOTER, unadopted, c->leader.view.epoch, 0);
}

/* ------------------------------------------------ the members' side */

/* The leader's own key, of the start that the view names or a later one, and it is being renewed. */
static bool sees_on_disk(const struct qd_cluster *c, uint32_t leader, struct qd_mono now)
{
	const uint32_t mask = QD_INCARNATION_KEY_MASK;
	const uint64_t named = c->stored.installed.incarnation[leader - 1];
	const uint32_t ahead = (c->disk.holder_incarnation - (uint32_t)(named & mask)) & mask;
	return c->disk.reachable && c->disk.holder == leader && qd_mono_before(now, c->disk.renewals_until) &&
	       ahead <= mask / 2;
}

static bool sees(const struct qd_cluster *c, uint32_t tiebreaker, uint32_t leader, struct qd_mono now)
{
	if (tiebreaker == QD_TIEBREAKER_DISK)
		return sees_on_disk(c, leader, now);
	return c->witness.answered && c->witness.holder == leader &&
	       c->witness.shown_epoch == c->stored.installed.epoch;
}

static bool can_poll(const struct qd_cluster *c, uint32_t tiebreaker)
{
	return tiebreaker == QD_TIEBREAKER_DISK ? c->disk.reachable : c->witness.answered;
}

static struct qd_mono other_at(const struct qd_cluster *c, const struct qd_times *times)
{
	return qd_mono_is_never(c->voter.missed)
		       ? QD_NEVER
		       : qd_mono_add(qd_mono_add(c->voter.missed, times->challenge), times->renew);
}

static bool has_other(const struct qd_cluster *c)
{
	return c->stored.other_voter && c->want.other_voter && c->state == QD_CLUSTER_MEMBER;
}

/* Its leader shall not count on this node to go on with the disk, or witness. */
static void send_other(struct qd_cluster_context *t, uint32_t leader)
{
	struct qd_cluster *c = t->c;
	if (!has_other(c) || !qd_mono_reached(t->now, c->voter.send_at))
		return;
	struct qd_msg *m = qd_cluster_send(t, QD_MSG_LEAD, leader);
	if (m == NULL)
		return;
	m->u.epoch = c->stored.installed.epoch;
	c->voter.send_at = qd_mono_add(t->now, t->times->renew);
}

void qd_voter_heard(struct qd_cluster_context *t, const struct qd_msg *m)
{
	struct qd_cluster *c = t->c;
	if (qd_cluster_leads(c) && m->u.epoch == c->leader.view.epoch &&
	    qd_set_has(c->leader.view.members, m->from))
		c->members[m->from - 1].other_until = qd_mono_add(t->now, t->times->challenge);
}

static void member_tick(struct qd_cluster_context *t, uint32_t tiebreaker)
{
	struct qd_cluster *c = t->c;
	const uint64_t epoch = c->stored.installed.epoch;
	const uint32_t leader = qd_view_leader(&c->stored.installed);
	const struct qd_member *m = &c->members[leader - 1];
	const bool holds = c->state == QD_CLUSTER_MEMBER && m->news_known && m->news.leading == epoch &&
			   (m->news.flags & QD_NEWS_HOLDS) != 0;
	if (!holds)
		c->voter.leader_holds = QD_NEVER;
	else if (qd_mono_is_never(c->voter.leader_holds))
		c->voter.leader_holds = t->now;
	/* Durable before its leader may adopt another one: what does not answer this node meanwhile cannot be
	 * compared. */
	const struct qd_span patience = qd_span_mul(t->times->takeover, QD_RULE(VOTER_STORED) ? 1 : 3);
	if (holds && c->lease.held &&
	    qd_mono_reached(c->lease.start, qd_mono_add(c->voter.leader_holds, patience)))
		c->want.voter_epoch = epoch;
	if (sees(c, tiebreaker, leader, t->now)) {
		c->voter.missed = QD_NEVER;
		if (c->want.other_voter)
			qd_cluster_trace(t, QD_TRACE_SAME_VOTER, tiebreaker, leader, 0);
		c->want.other_voter = false;
		return;
	}
	send_other(t, leader);
	if (!holds || !can_poll(c, tiebreaker))
		c->voter.missed = QD_NEVER;
	else if (qd_mono_is_never(c->voter.missed))
		c->voter.missed = t->now;
	if (c->want.other_voter || !qd_mono_reached(t->now, other_at(c, t->times)))
		return;
	c->want.other_voter = true;
	qd_cluster_trace(t, QD_TRACE_OTHER_VOTER, tiebreaker, leader, 0);
}

/* From a lease of the installed view: where that needs the disk or witness, this has its tag; else others may know by now
 * of one that has any. */
static void learn(struct qd_cluster *c)
{
	const struct qd_view *v = &c->stored.installed;
	if (!c->lease.held || c->lease_epoch != v->epoch || c->want.voter_epoch >= v->epoch)
		return;
	/* Proved by these votes, not by those before a change. */
	if (qd_mono_before(c->voter.tag_since, c->lease.start) &&
	    !qd_conf_header_quorate(&c->stored.header, v->members,
				    qd_conf_header_tiebreakers(&c->stored.header) & ~c->voter.tiebreaker)) {
		c->want.voter_epoch = v->epoch;
	} else if (c->want.voter_epoch == 0 && has_others(c, v)) {
		c->want.voter_epoch = QD_VOTER_SOME;
		c->voter.first = qd_cluster_leads(c);
	}
}

/* Durable with the header that changes the model. What comes in gets the tag of the view in which that is done: one
 * that has voted at an earlier time is no better than any other. */
static void follow_model(struct qd_cluster *c)
{
	const struct qd_conf_header *next = &c->want.header;
	const bool shared = has_others(c, &c->want.installed);
	if (qd_voter_watched(next) != qd_voter_watched(&c->stored.header)) {
		c->want.voter_epoch = qd_voter_watched(next) != 0 && shared ? QD_VOTER_SOME : 0;
		c->want.other_voter = c->voter.first = false;
	}
	if (settled(next) == 0 || settled(next) == settled(&c->stored.header) || !shared)
		return;
	c->voter.first = qd_cluster_leads(c) && !has_voted(c, settled(next));
	const bool proposed = qd_view_leader(&c->want.installed) == c->config.node_id &&
			      c->want.installed.epoch != c->stored.installed.epoch;
	if (!proposed && QD_RULE(VOTER_AGAIN))
		c->want.voter_epoch = next->tag.epoch;
}

/* With dynamic votes, nodes can have adopted another tiebreaker, or forced their quorum, without this one. So what it knew
 * before it had no vote does not identify the tiebreaker. Durable with the header by which the two can be quorate again. */
static void follow_votes(struct qd_cluster *c)
{
	const struct qd_votes *before = &c->stored.header.votes;
	const struct qd_conf_header *next = &c->want.header;
	const uint32_t self = c->config.node_id;
	const bool voted = qd_votes_of_tiebreaker(before) != 0 && !qd_set_has(before->out, self);
	const bool votes = qd_votes_of_tiebreaker(&next->votes) != 0 && !qd_set_has(next->votes.out, self);
	if (!voted && votes && qd_votes_tiebreaker(before) == qd_votes_tiebreaker(&next->votes) &&
	    qd_view_leader(&c->want.installed) != self && QD_RULE(VOTER_RETURNS))
		c->want.voter_epoch = next->tag.epoch;
}

void qd_voter_tick(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	const uint32_t tiebreaker = qd_voter_watched(&c->stored.header);
	const uint32_t leader = qd_view_leader(&c->stored.installed);
	const uint32_t next = qd_voter_watched(&c->want.header);
	follow_model(c);
	follow_votes(c);
	if (qd_tag_compare(c->voter.tag, c->stored.header.tag) != 0) {
		c->voter.tag = c->stored.header.tag;
		c->voter.tag_since = t->now;
	}
	if (is_new(c)) {
		c->voter = (struct qd_voter_watch){.missed = QD_NEVER,
						   .leader_holds = QD_NEVER,
						   .unadopted = QD_NEVER,
						   .tiebreaker = tiebreaker,
						   .first = c->voter.first,
						   .tag = c->voter.tag,
						   .tag_since = c->voter.tag_since};
		return;
	}
	if (next != tiebreaker) { /* nothing more is learnt of the one that goes */
		c->voter.unadopted = c->voter.missed = c->voter.leader_holds = QD_NEVER;
		return;
	}
	if (tiebreaker != 0)
		learn(c);
	/* Another node has led, or may: it may have found one. */
	if (leader != c->config.node_id ||
	    (qd_cluster_makes(c) && c->leader.elsewhere >= c->want.voter_epoch && c->leader.elsewhere != 0))
		c->voter.first = false;
	if (qd_cluster_leads(c))
		leader_tick(t);
	else
		c->voter.unadopted = QD_NEVER;
	if (tiebreaker != 0 && leader != 0 && leader != c->config.node_id)
		member_tick(t, tiebreaker);
	else
		c->voter.missed = c->voter.leader_holds = QD_NEVER;
}

struct qd_mono qd_voter_deadline(const struct qd_cluster *c, const struct qd_times *times)
{
	const struct qd_mono adopt =
		epoch_is_used(c) || c->voter.adopted == c->leader.view.epoch ? QD_NEVER : adopt_at(c, times);
	const struct qd_mono send_at = has_other(c) ? c->voter.send_at : QD_NEVER;
	return qd_mono_min(qd_mono_min(adopt, send_at), c->want.other_voter ? QD_NEVER : other_at(c, times));
}
