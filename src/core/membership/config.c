/* SPDX-License-Identifier: Apache-2.0 */
/* Configuration changes, dynamic votes, hand-over and leaving (docs/internals/membership.md sections 7 and 8). */
#include "core/membership/internal.h"
#include "core/node.h"

enum {
	QD_LEAVING_POLL_MS = 500, /* between two checks for leaving members */
};

/* ------------------------------------------------ one change at a time */

/* A member's process has ended since it joined this view. Its successor answers only in the next one, so no change can
 * be done before that, and nothing is known of its vote. */
static bool awaits_view(const struct qd_cluster *c)
{
	const struct qd_view *v = &c->leader.view;
	for (uint32_t id = qd_set_next(v->members, 0); id != 0; id = qd_set_next(v->members, id))
		if (v->incarnation[id - 1] != qd_cluster_incarnation(c, id))
			return QD_RULE(VOTES_AWAIT_VIEW);
	return false;
}

static bool may_begin(const struct qd_cluster *c, struct qd_mono now)
{
	const bool leads = qd_leader_owns_any(c, now) && !c->handing;
	const bool settled = qd_tag_compare(c->want.header.tag, c->stored.header.tag) == 0;
	return leads && settled && !awaits_view(c) &&
	       (!QD_RULE(ONE_CHANGE) || (!c->leader.change_open && !c->stored.header.has_old));
}

void qd_change_begin(struct qd_cluster_context *t, const struct qd_votes *votes, const uint8_t *digest)
{
	struct qd_cluster *c = t->c;
	struct qd_conf_header *h = &c->want.header;
	h->tag.version++;
	if (!qd_votes_equal(votes, &h->votes)) {
		h->old = h->votes;
		h->has_old = QD_RULE(OLD_AND_NEW);
	}
	h->votes = *votes; /* including `dynamic` and `low`, which do not affect counting */
	if (digest != NULL)
		memcpy(h->digest, digest, QD_DIGEST_BYTES);
	c->leader.change_open = true;
	c->leader.change_resend_at = t->now;
	qd_cluster_trace(t, QD_TRACE_CHANGE, h->tag.epoch, h->tag.version, qd_votes_total(&h->votes));
}

bool qd_change_is_open(const struct qd_cluster *c)
{
	return qd_cluster_leads(c) && c->leader.change_open;
}

/* Members whose votes count, by their last answers. */
static uint64_t who_votes(const struct qd_cluster *c)
{
	uint64_t voting = 0;
	for (uint32_t id = qd_set_next(c->leader.view.members, 0); id != 0;
	     id = qd_set_next(c->leader.view.members, id))
		if (id == c->config.node_id ? c->stored.has_vote : c->members[id - 1].has_vote)
			voting |= qd_set_of(id);
	return voting;
}

/* A member without a vote gets one, and a new tiebreaker is adopted, only by a view that is quorate without them. */
static bool could_go_on(const struct qd_cluster *c, const struct qd_votes *votes)
{
	const uint32_t mask = qd_tiebreaker_held(c) | qd_tiebreaker_gettable(c);
	if (!QD_RULE(CHANGE_VOTERS))
		return qd_votes_quorate(votes, c->leader.view.members, mask);
	return qd_votes_quorate(votes, who_votes(c),
				mask & ~qd_voter_unadopted(c) & ~qd_tiebreaker_doubted(c));
}

enum qd_reply qd_change_request(struct qd_cluster_context *t, struct qd_tag from,
				const struct qd_votes *votes, const uint8_t digest[QD_DIGEST_BYTES])
{
	struct qd_cluster *c = t->c;
	if (!qd_cluster_leads(c) || !qd_cluster_lease_runs(c, t->now))
		return QD_REPLY_NO_VIEW;
	if (!may_begin(c, t->now))
		return QD_REPLY_BUSY;
	if (qd_tag_compare(from, c->stored.header.tag) != 0)
		return QD_REPLY_STALE;
	struct qd_votes next = *votes;
	next.out = c->stored.header.votes.out & votes->nodes;
	next.tiebreaker_out =
		votes->model == c->stored.header.votes.model && c->stored.header.votes.tiebreaker_out;
	if (!votes->dynamic) { /* else a node that is out would never vote again */
		next.out = 0;
		next.tiebreaker_out = false;
	}
	if (qd_votes_check(&next) != QD_VOTES_OK)
		return QD_REPLY_INVALID;
	next = qd_votes_dynamic(&next, c->leader.view.members & votes->nodes, qd_votes_tiebreaker(&next));
	if (!could_go_on(c, &next))
		return QD_REPLY_WOULD_LOSE;
	qd_change_begin(t, &next, digest);
	c->leader.change_operator = true;
	return QD_REPLY_DONE;
}

/* All members have the change, and so have the tiebreakers that make them quorate. Every later quorum then includes a
 * voter that knows it. */
static bool is_everywhere(const struct qd_cluster *c)
{
	const struct qd_leader *l = &c->leader;
	const struct qd_conf_header *h = &c->stored.header;
	uint64_t have = qd_set_of(c->config.node_id);
	uint64_t voting = c->stored.has_vote ? have : 0;
	for (uint32_t id = qd_set_next(l->view.members, 0); id != 0; id = qd_set_next(l->view.members, id)) {
		const struct qd_member *m = &c->members[id - 1];
		if (id == c->config.node_id || qd_tag_compare(m->tag, h->tag) != 0)
			continue;
		have |= qd_set_of(id);
		voting |= m->has_vote ? qd_set_of(id) : 0;
	}
	if (have != l->view.members && QD_RULE(DONE_EVERYWHERE))
		return false;
	/* A tiebreaker that is held gets it, too, before it is done. */
	const uint32_t held = qd_tiebreaker_held(c) & ~qd_voter_unadopted(c) & qd_conf_header_tiebreakers(h);
	const uint32_t tagged = qd_tiebreaker_tagged(c, h) & qd_conf_header_tiebreakers(h);
	if (held != tagged && QD_RULE(DONE_EVERYWHERE))
		return false;
	/* A node that takes the disk waits from its last renewal. That must cover the leases that the old votes gave
	 * without it. */
	const bool behind =
		h->has_old && qd_mono_before(c->disk.start, c->lease.start) && QD_RULE(CHANGE_RENEWED);
	return qd_conf_header_quorate(h, voting, behind ? tagged & ~(uint32_t)QD_TIEBREAKER_DISK : tagged) ||
	       !QD_RULE(DONE_EVERYWHERE);
}

static void notify_operator(struct qd_cluster_context *t, enum qd_reply reply)
{
	if (t->out->count >= QD_ACTIONS_MAX)
		return;
	struct qd_action *action = &t->out->list[t->out->count++];
	action->kind = QD_ACTION_REPLY;
	action->u.reply = reply;
	qd_cluster_trace(t, QD_TRACE_OPERATOR, reply, 0, 0);
	t->c->leader.change_operator = false;
}

static void spread(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	struct qd_leader *l = &c->leader;
	if (qd_tag_compare(c->stored.header.tag, c->want.header.tag) != 0 ||
	    !qd_mono_reached(t->now, l->change_resend_at))
		return;
	for (uint32_t id = qd_set_next(l->view.members, 0); id != 0; id = qd_set_next(l->view.members, id)) {
		if (id == c->config.node_id ||
		    qd_tag_compare(c->members[id - 1].tag, c->stored.header.tag) == 0)
			continue;
		struct qd_msg *m = qd_cluster_send(t, QD_MSG_CHANGE, id);
		if (m == NULL)
			return;
		m->u.change.epoch = l->view.epoch;
		m->u.change.header = c->stored.header;
		qd_cluster_ages_out(c, t->now, &m->u.change.ages);
	}
	l->change_resend_at = qd_mono_add(t->now, qd_span_ms(QD_RESEND_MS));
}

static void close_change(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	struct qd_leader *l = &c->leader;
	qd_cluster_trace(t, QD_TRACE_CHANGED, c->stored.header.tag.epoch, c->stored.header.tag.version,
			 c->stored.header.has_old);
	if (c->stored.header.has_old) {
		/* Done under both rules: from here on the new one alone counts. */
		c->want.header.has_old = false;
		memset(&c->want.header.old, 0, sizeof(c->want.header.old));
		c->want.header.tag.version++;
		l->change_resend_at = t->now;
		return;
	}
	l->change_open = false;
	l->stable_since = t->now;
	if (l->change_operator)
		notify_operator(t, QD_REPLY_DONE);
}

static bool can_be_successor(const struct qd_cluster *c, uint32_t id)
{
	const struct qd_member *m = &c->members[id - 1];
	const uint32_t unable = QD_NEWS_LEAVING | QD_NEWS_JOIN_ONLY | QD_NEWS_STUCK | QD_NEWS_HELD |
				QD_NEWS_NO_VOTE | QD_NEWS_UNWRITABLE; /* it might never have its turn */
	return qd_set_has(c->leader.view.members & c->stored.header.votes.nodes, id) &&
	       id != c->config.node_id && m->heard && m->news_known && (m->news.flags & unable) == 0 &&
	       m->news.promised <= c->leader.view.epoch; /* else it follows no more */
}

static uint32_t successor_among(const struct qd_cluster *c, uint64_t nodes)
{
	for (uint32_t id = qd_set_next(nodes, 0); id != 0; id = qd_set_next(nodes, id))
		if (can_be_successor(c, id))
			return id;
	return 0;
}

static uint64_t who_is_fit(const struct qd_cluster *c)
{
	return c->leader.view.members & ~qd_unfit_flagged(c, c->leader.view.members, QD_NEWS_UNFIT);
}

/* An operator may overrule a symptom, but not a configuration that the node cannot use. */
static uint64_t who_may_run(const struct qd_cluster *c)
{
	const uint64_t members = c->leader.view.members & ~c->stored.header.votes.paused;
	return members & ~qd_unfit_flagged(c, members, QD_NEWS_BAD_CONFIG);
}

/* One that may also run this node's work; an unfit one last. */
static uint32_t free_successor(const struct qd_cluster *c)
{
	const uint32_t successor = successor_among(c, who_may_run(c) & who_is_fit(c));
	return successor != 0 ? successor : successor_among(c, who_may_run(c));
}

/* A paused leader still decides about groups. */
static uint32_t fit_successor(const struct qd_cluster *c)
{
	const uint32_t successor = successor_among(c, who_may_run(c) & who_is_fit(c));
	return successor != 0 || !c->config.has_groups ? successor : successor_among(c, who_is_fit(c));
}

/* A paused or unfit successor is better than none, because it inherits the knowledge of leases. */
static uint32_t any_successor(const struct qd_cluster *c)
{
	const uint32_t successor = fit_successor(c) != 0 ? fit_successor(c) : free_successor(c);
	return successor != 0 ? successor : successor_among(c, c->leader.view.members);
}

/* ------------------------------------------------ dynamic votes */

/* The disk or the witness works, whether this node holds it already or still waits for it. */
static uint32_t healthy_voters(const struct qd_cluster *c)
{
	const bool witness = c->witness.answered && c->witness.verdict != QD_WITNESS_UNCONFIRMED &&
			     c->witness.verdict != QD_WITNESS_STORE;
	return qd_tiebreaker_held(c) | (c->disk.reachable ? QD_TIEBREAKER_DISK : 0u) |
	       (witness ? QD_TIEBREAKER_WITNESS : 0u);
}

/* A leader that leaves hands over first, with its vote. But its stop may never end, so during that it keeps no vote that
 * the others would need. */
static bool leader_keeps_vote(const struct qd_cluster *c, uint64_t others)
{
	if (any_successor(c) == 0)
		return false;
	if ((c->flags & QD_NEWS_RUNS) == 0 || !QD_RULE(LEAVER_NOT_NEEDED))
		return true;
	const struct qd_votes with_it = qd_votes_dynamic(
		&c->stored.header.votes, others | qd_set_of(c->config.node_id), healthy_voters(c));
	return qd_votes_quorate(&with_it, others, healthy_voters(c));
}

static uint64_t who_stays(const struct qd_cluster *c)
{
	const uint64_t self = who_votes(c) & qd_set_of(c->config.node_id);
	uint64_t others = who_votes(c) & ~self;
	for (uint32_t id = qd_set_next(others, 0); id != 0; id = qd_set_next(others, id))
		if ((c->members[id - 1].news.flags & QD_NEWS_LEAVING) != 0)
			others &= ~qd_set_of(id);
	return !c->leaving || leader_keeps_vote(c, others) ? others | self : others;
}

static bool somebody_leaves(const struct qd_cluster *c)
{
	const uint64_t leaving = c->leader.view.members & ~who_stays(c);
	for (uint32_t id = qd_set_next(leaving, 0); id != 0; id = qd_set_next(leaving, id))
		if (qd_votes_of(&c->stored.header.votes, id) != 0)
			return true;
	return false;
}

static struct qd_mono dynamic_at(const struct qd_cluster *c, const struct qd_times *times)
{
	if (!c->stored.header.votes.dynamic || !qd_cluster_leads(c) || c->leader.change_open)
		return QD_NEVER;
	/* The disk keeps its vote for a node that comes with a carrier. */
	if (qd_carrier_is_cut(c) && (qd_conf_header_tiebreakers(&c->stored.header) & QD_TIEBREAKER_DISK) != 0)
		return QD_NEVER;
	if (somebody_leaves(c) && qd_mono_is_never(c->leader.leaving_poll))
		return QD_MONO_ZERO;
	return somebody_leaves(c) ? c->leader.leaving_poll
				  : qd_mono_add(c->leader.stable_since, times->takeover);
}

/* The majorities of both the old and the new votes are present, as every change requires. A member that is not
 * heard does not count: a change that waited for it would depend on it, or on this leader, for ever. */
static bool can_be_done(const struct qd_cluster *c, const struct qd_votes *next)
{
	return (qd_conf_header_quorate(&c->stored.header, who_votes(c) & c->hears, qd_tiebreaker_held(c)) &&
		qd_votes_quorate(next, who_stays(c) & c->hears, qd_tiebreaker_held(c))) ||
	       !QD_RULE(DOOMED_CHANGE);
}

/* A member could not store a change, so it would drop out and stop its work. */
static bool has_unwritable(const struct qd_cluster *c)
{
	const uint64_t members = c->leader.view.members & c->hears;
	for (uint32_t id = qd_set_next(members, 0); id != 0; id = qd_set_next(members, id)) {
		if ((qd_cluster_flags(c, id) & (QD_NEWS_UNWRITABLE | QD_NEWS_LEAVING)) == QD_NEWS_UNWRITABLE)
			return QD_RULE(VOTES_SPARE_STORE);
	}
	return false;
}

/* All may be shut down together. Then every vote is to stay, so that no node is needed more than another afterwards. */
static void listen_for_others(struct qd_cluster_context *t)
{
	struct qd_leader *l = &t->c->leader;
	const bool listens = t->c->config.has_groups && QD_RULE(ALL_LEAVE_HEARD);
	if (!somebody_leaves(t->c))
		l->leaving_poll = QD_NEVER;
	else if (qd_mono_is_never(l->leaving_poll))
		l->leaving_poll = listens ? qd_mono_add(t->now, t->times->poll) : t->now;
}

static void dynamic_tick(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	listen_for_others(t);
	if (!qd_mono_reached(t->now, dynamic_at(c, t->times)) || !may_begin(c, t->now))
		return;
	const struct qd_votes next =
		qd_votes_dynamic(&c->stored.header.votes, who_stays(c), healthy_voters(c));
	c->leader.stable_since = t->now; /* reconsidered after another T */
	c->leader.leaving_poll = qd_mono_add(t->now, qd_span_ms(QD_LEAVING_POLL_MS));
	if (qd_votes_equal(&next, &c->stored.header.votes) ||
	    !qd_votes_quorate(&next, who_stays(c), qd_tiebreaker_held(c)) || !can_be_done(c, &next) ||
	    has_unwritable(c))
		return;
	qd_change_begin(t, &next, NULL);
}

void qd_change_tick(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	if (!qd_cluster_leads(c)) {
		if (c->leader.change_operator)
			notify_operator(t, QD_REPLY_FAILED); /* the change may still have taken effect */
		return;
	}
	if (c->leader.change_open) {
		spread(t);
		if (qd_tag_compare(c->stored.header.tag, c->want.header.tag) == 0 && is_everywhere(c))
			close_change(t);
		return;
	}
	dynamic_tick(t);
}

struct qd_mono qd_change_deadline(const struct qd_cluster *c, const struct qd_times *times)
{
	if (!qd_cluster_leads(c))
		return c->leader.change_operator ? QD_MONO_ZERO : QD_NEVER;
	if (c->leader.change_open)
		return qd_tag_compare(c->stored.header.tag, c->want.header.tag) == 0
			       ? c->leader.change_resend_at
			       : QD_NEVER;
	const bool settled = qd_tag_compare(c->want.header.tag, c->stored.header.tag) == 0;
	const bool may = c->lease.held && c->lease_epoch == c->leader.view.epoch && !c->handing && settled &&
			 !c->stored.header.has_old && !awaits_view(c);
	return may ? dynamic_at(c, times) : QD_NEVER;
}

/* ------------------------------------------------ forced quorum */

/* Success is reported only when the force is durable, because the other nodes are started after that, and may only
 * join. Failure is reported only when it can no longer become durable, because the operator then starts the others to
 * decide for themselves. A failed write may have landed; the next successful write settles that. */
static void forcing_tick(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	if (!c->forcing)
		return;
	const bool durable = c->stored.header.forced_by == c->config.node_id &&
			     qd_tag_compare(c->stored.header.tag, c->forcing_tag) >= 0;
	const bool proposing = c->leader.forced && qd_cluster_makes(c);
	const bool writing = c->persist_open || !qd_mono_is_never(c->persist_after) ||
			     qd_tag_compare(c->want.header.tag, c->forcing_tag) >= 0;
	if (!durable && (proposing || (writing && QD_RULE(FORCE_FAILED))))
		return;
	c->forcing = false;
	notify_operator(t, durable ? QD_REPLY_DONE : QD_REPLY_FAILED);
}

/* ------------------------------------------------ handing over, leaving in order */

/* No lease is renewed until the successor has the disk, so that period begins with a fresh round. */
static bool needs_round(const struct qd_cluster *c)
{
	return c->handing && c->config.has_groups && qd_cluster_leads(c) && c->disk.held &&
	       !qd_conf_header_quorate(&c->stored.header, c->leader.view.members, 0);
}

static void begin_handover(struct qd_cluster_context *t, uint32_t successor)
{
	struct qd_cluster *c = t->c;
	c->successor = successor;
	c->handing_to = successor;
	c->handing = true;
	c->handing_since = t->now;
	c->lead_resend_at = needs_round(c) ? qd_mono_add(t->now, qd_span_div(t->times->poll, 4)) : t->now;
	if (needs_round(c))
		t->gate->round_from = t->now;
	qd_cluster_trace(t, QD_TRACE_HAND_OVER, successor, c->leader.view.epoch, 0);
}

enum qd_reply qd_handover_to(struct qd_cluster_context *t, uint32_t to)
{
	struct qd_cluster *c = t->c;
	if (!qd_leader_owns(c, t->now))
		return QD_REPLY_NOT_OWNER;
	if (c->handing || c->leader.change_open)
		return QD_REPLY_BUSY;
	const uint32_t successor = to != 0 ? to : free_successor(c);
	if (successor == 0 || !can_be_successor(c, successor) || !qd_set_has(who_may_run(c), successor))
		return QD_REPLY_NO_SUCH_NODE;
	begin_handover(t, successor);
	c->handing_operator = true;
	return QD_REPLY_DONE;
}

static void end_handover(struct qd_cluster_context *t, enum qd_reply reply)
{
	struct qd_cluster *c = t->c;
	c->handing = false;
	c->hand_after = qd_mono_add(t->now, t->times->takeover);
	if (c->successor != c->config.node_id)
		c->successor = 0;
	if (c->handing_operator)
		notify_operator(t, reply);
	c->handing_operator = false;
}

/* In a ring, so that a group that fails is tried on all. */
static uint32_t next_successor(const struct qd_cluster *c)
{
	const uint64_t members = c->leader.view.members;
	for (uint32_t id = qd_set_next(members, c->config.node_id); id != 0; id = qd_set_next(members, id))
		if (can_be_successor(c, id) && qd_set_has(who_may_run(c), id))
			return id;
	return free_successor(c);
}

/* The successor of a leader that is unfit; 0: it stays. A hand-over is a new view. That would cost a member whose store
 * fails its groups, and the single group would stop. A store without memory may hang at its next write. */
static uint32_t relieved_by(const struct qd_cluster_context *t)
{
	const struct qd_cluster *c = t->c;
	const bool is_harmless = (c->config.has_groups || !t->runs) && !has_unwritable(c) &&
				 qd_proposer_view_fits(c, &c->leader.view);
	if (!is_harmless || (c->unfit.is_stranded && QD_RULE(STRANDED_LEADS)) || !QD_RULE(UNFIT_HANDS_OVER))
		return 0;
	if (c->condition.bad_config) /* it starts nothing */
		return fit_successor(c) != 0 ? fit_successor(c) : free_successor(c);
	/* An older release does not tell whether it has the same symptom. */
	return qd_unfit_agreed(c, qd_set_of(c->config.node_id), c->unfit.causes & QD_NEWS_OF_SYMPTOMS) != 0
		       ? fit_successor(c)
		       : 0;
}

/* The successor that this leader should yield to; 0: none. It yields if it was removed, cannot run the group, is unfit,
 * or is paused and runs nothing. */
static uint32_t gives_way_to(const struct qd_cluster_context *t)
{
	const struct qd_cluster *c = t->c;
	const uint32_t self = c->config.node_id;
	if (!qd_leader_owns(c, t->now) || c->leader.change_open || c->hand_after.ns != 0)
		return 0;
	if (!qd_change_has_node(&c->stored.header, self))
		return any_successor(c);
	if (t->gives_up)
		return next_successor(c);
	if ((c->flags & QD_NEWS_UNFIT) != 0 && relieved_by(t) != 0)
		return relieved_by(t);
	const bool idle = !t->acts && !c->config.has_groups;
	return qd_change_is_paused(&c->stored.header, self) && idle ? free_successor(c) : 0;
}

static void handover_tick(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	if (qd_mono_reached(t->now, c->hand_after))
		c->hand_after = QD_MONO_ZERO;
	if (!c->handing && gives_way_to(t) != 0)
		begin_handover(t, gives_way_to(t));
	if (!c->handing)
		return;
	if (c->state == QD_CLUSTER_MEMBER) {
		end_handover(t, qd_view_leader(&c->stored.installed) == c->handing_to ? QD_REPLY_DONE
										      : QD_REPLY_FAILED);
		return;
	}
	const bool patience = qd_mono_before(t->now, qd_mono_add(c->handing_since, t->times->takeover));
	if (t->runs && !c->config.has_groups)
		return; /* it stops first; the runner has its own time limit */
	if (!patience || c->state == QD_CLUSTER_JOINING) {
		end_handover(t, patience ? QD_REPLY_FAILED : QD_REPLY_SUCCESSOR_SILENT);
		return;
	}
	if (needs_round(c))
		t->gate->round_from = c->handing_since;
	if (!qd_cluster_leads(c) || !qd_mono_reached(t->now, c->lead_resend_at))
		return;
	struct qd_msg *m = qd_cluster_send(t, QD_MSG_LEAD, c->handing_to);
	if (m == NULL)
		return;
	m->u.epoch = c->leader.view.epoch;
	c->lead_resend_at = qd_mono_add(t->now, qd_span_ms(QD_RESEND_MS));
}

/* A leaving leader hands over first, so that its successor gets its knowledge of leases. */
static bool hands_over_first(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	if (!qd_leader_owns_any(c, t->now) ||
	    (!c->awaits_stop && qd_mono_reached(t->now, qd_mono_add(c->leaving_since, t->times->takeover))))
		return false;
	if (c->handing || any_successor(c) == 0)
		return c->handing;
	/* Amid a change of votes the members would not agree on who still belongs to the successor's set. */
	if (!c->leader.change_open && qd_mono_reached(t->now, qd_leave_listens_until(c, t->times)))
		begin_handover(t, any_successor(c));
	return true;
}

/* This node's vote is gone, or no node could take it over. No change of votes is left half done. */
static bool vote_is_gone(const struct qd_cluster *c)
{
	const struct qd_conf_header *h = &c->stored.header;
	const uint64_t self = qd_set_of(c->config.node_id);
	const bool alone = qd_cluster_leads(c) && c->leader.view.members == self && c->set == self;
	const bool gone = alone || qd_leave_is_general(c) || qd_votes_of(&h->votes, c->config.node_id) == 0 ||
			  !h->votes.dynamic;
	return (gone && !h->has_old) || c->state == QD_CLUSTER_JOINING;
}

static struct qd_mono patience_end(const struct qd_cluster *c, const struct qd_times *times)
{
	return qd_mono_add(c->leaving_since, times->takeover);
}

void qd_leaving_tick(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	/* However long the stop has taken, the others have T from its end. */
	if (c->ran && !t->runs) {
		c->leaving_since = c->leaving ? t->now : c->leaving_since;
		c->handing_since = c->handing && !c->config.has_groups ? t->now : c->handing_since;
	}
	c->ran = t->runs;
	const bool awaited = c->awaits_stop;
	c->awaits_stop = c->leaving && qd_leave_awaits_stop(c);
	if (awaited && !c->awaits_stop)
		c->leaving_since = t->now;
	forcing_tick(t);
	handover_tick(t);
	if (!c->leaving || c->state == QD_CLUSTER_LEFT || t->runs || hands_over_first(t) || c->awaits_stop)
		return;
	if ((!vote_is_gone(c) || qd_leave_is_early(t)) && !qd_mono_reached(t->now, patience_end(c, t->times)))
		return;
	const uint64_t others = c->hears & ~qd_set_of(c->config.node_id);
	qd_cluster_trace(t, QD_TRACE_LEFT, c->stored.installed.epoch, 0, 0);
	for (uint32_t id = qd_set_next(others, 0); id != 0; id = qd_set_next(others, id)) {
		struct qd_msg *m = qd_cluster_send(t, QD_MSG_LEASE_ENDED, id);
		if (m == NULL)
			break; /* W is waited instead */
		m->u.ended.epoch = c->want.promised;
		qd_cluster_ages_out(c, t->now, &m->u.ended.ages);
	}
	qd_lease_end(&c->lease);
	qd_cluster_move(t, QD_CLUSTER_LEFT);
	t->gate->take = false;
	t->gate->give_up = true;
	t->gate->successor = 0;
}
