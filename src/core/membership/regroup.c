/* SPDX-License-Identifier: Apache-2.0 */
/* View changes: promises and installs, on both sides (docs/internals/membership.md section 3). proposer.c chooses
 * the leader. */
#include "core/membership/internal.h"

enum {
	QD_PROPOSE_PACE_MS = 100,   /* after a failed proposal; random, up to twice that */
	QD_PROPOSAL_PATIENCE_R = 2, /* in R: then a proposal is abandoned */
};

/* ------------------------------------------------ the proposer's side */

static void prepare(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	struct qd_leader *l = &c->leader;
	const uint64_t round = l->round;
	const uint64_t least = qd_tiebreaker_least_counter(c);
	c->max_counter = qd_cluster_round(c, c->max_counter + 1 < least ? least : c->max_counter + 1);
	const uint64_t epoch = qd_epoch_make(c->max_counter, c->config.node_id);
	/* An operator who waits for a change in the previous view is told that its outcome is unknown
	 * (qd_change_tick()). */
	const bool asked = l->change_operator && QD_RULE(CHANGE_ANSWERED);
	*l = (struct qd_leader){
		.since = t->now, .free_at = QD_NEVER, .round = round, .change_operator = asked};
	l->invited = c->successor == c->config.node_id;
	l->view.epoch = epoch;
	l->view.members = c->set;
	for (uint32_t id = qd_set_next(c->set, 0); id != 0; id = qd_set_next(c->set, id))
		l->view.incarnation[id - 1] = qd_cluster_incarnation(c, id);
	qd_persist_drop_pending(c);
	l->header = c->stored.header;
	l->before = c->stored.installed.epoch;
	if (c->witness.verdict == QD_WITNESS_OLD_EPOCH)
		c->witness.verdict = QD_WITNESS_OK; /* said of an epoch below this one */
	c->want.promised = epoch;
	c->promise.open = false;
	c->successor = 0;
	c->proposals++;
	qd_cluster_trace(t, QD_TRACE_PREPARE, epoch, c->set, 0);
	qd_cluster_move(t, QD_CLUSTER_PREPARING);
	c->wait = QD_WAIT_PROMISES;
}

static void abandon(struct qd_cluster_context *t, enum qd_cluster_wait why)
{
	struct qd_cluster *c = t->c;
	qd_cluster_trace(t, QD_TRACE_ABANDON, c->leader.view.epoch, why, 0);
	qd_cluster_move(t, QD_CLUSTER_JOINING);
	c->wait = why;
	const int64_t pace = QD_PROPOSE_PACE_MS + (int64_t)qd_rand_below(&c->rand, QD_PROPOSE_PACE_MS);
	c->leader.resend_at = qd_mono_add(t->now, qd_span_ms(pace));
}

static void ask_promises(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	struct qd_leader *l = &c->leader;
	if (c->stored.promised != l->view.epoch)
		return; /* to itself first, durably */
	if (!qd_set_has(l->promised_by, c->config.node_id)) {
		l->promised_by |= qd_set_of(c->config.node_id);
		if (qd_tag_compare(c->stored.header.tag, l->header.tag) > 0) {
			l->header = c->stored.header; /* what was under way came through with the promise */
			l->header_from = 0;
		}
		if (c->stored.has_vote || !QD_RULE(NO_VOTE_WHEN_NEW))
			l->voting |= qd_set_of(c->config.node_id);
		l->resend_at = t->now;
	}
	if (!qd_mono_reached(t->now, l->resend_at))
		return;
	const uint64_t missing = l->view.members & ~l->promised_by;
	for (uint32_t id = qd_set_next(missing, 0); id != 0; id = qd_set_next(missing, id)) {
		struct qd_msg *m = qd_cluster_send(t, QD_MSG_PREPARE, id);
		if (m == NULL)
			return;
		m->u.prepare = l->view;
	}
	l->resend_at = qd_mono_add(t->now, qd_span_ms(QD_RESEND_MS));
}

/* The set has too few votes by a configuration that is newer than this node's. News show only that it exists, so the
 * same set would fail again, and each attempt costs an epoch. */
static void fall_short(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	c->short_set = c->leader.view.members;
	/* A node that this configuration has removed has no reason to take the disk again soon. */
	const bool removed = !qd_change_has_node(&c->leader.header, c->config.node_id) && c->disk.held;
	c->short_until =
		qd_mono_add(t->now, removed ? qd_span_mul(t->times->takeover, 2) : c->config.detection);
	abandon(t, QD_WAIT_VOTES);
}

/* All have promised: whose configuration is newest, and do the votes suffice? */
static void count_votes(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	struct qd_leader *l = &c->leader;
	qd_tiebreaker_adopt(t);
	const uint32_t could = qd_conf_header_tiebreakers(&l->header);
	if (qd_conf_header_quorate(&l->header, l->voting, 0)) {
		qd_cluster_move(t, QD_CLUSTER_INSTALLING);
		c->wait = QD_WAIT_INSTALL;
	} else if (qd_conf_header_quorate(&l->header, l->voting, could)) {
		qd_cluster_move(t, QD_CLUSTER_GETTING_TIEBREAKER);
	} else {
		fall_short(t);
	}
}

static void promised(struct qd_cluster_context *t, uint32_t from, const struct qd_promise *p)
{
	struct qd_cluster *c = t->c;
	struct qd_leader *l = &c->leader;
	qd_cluster_saw_epoch(c, p->promised);
	if (c->state != QD_CLUSTER_PREPARING || p->epoch != l->view.epoch ||
	    !qd_set_has(l->view.members, from))
		return;
	if (p->refusal != QD_REFUSAL_NONE) {
		c->refusals++;
		qd_cluster_trace(t, QD_TRACE_REFUSED, from, p->refusal, p->promised);
		if (p->refusal == QD_REFUSAL_PROMISED || p->refusal == QD_REFUSAL_STUCK)
			abandon(t, QD_WAIT_PROMISES);
		return; /* another set: its news will tell, or it comes to this one */
	}
	if (qd_set_has(l->promised_by, from))
		return;
	l->promised_by |= qd_set_of(from);
	if (p->has_vote || !QD_RULE(NO_VOTE_WHEN_NEW))
		l->voting |= qd_set_of(from);
	c->members[from - 1].runs = p->runs;
	qd_cluster_ages_in(t, &p->ages);
	if (p->installed > l->before)
		l->before = p->installed;
	if (p->installed > l->elsewhere && p->installed > c->stored.installed.epoch &&
	    qd_proposer_could_propose(c, from)) {
		l->elsewhere = p->installed;
		l->elsewhere_at = from;
	}
	if (qd_tag_compare(p->header.tag, l->header.tag) > 0 && QD_RULE(NEWEST_TAG)) {
		l->header = p->header;
		l->header_from = from;
	}
}

void qd_regroup_send_install(struct qd_cluster_context *t, uint64_t nodes,
			     const struct qd_conf_header *header)
{
	struct qd_cluster *c = t->c;
	struct qd_leader *l = &c->leader;

	for (uint32_t id = qd_set_next(nodes, 0); id != 0; id = qd_set_next(nodes, id)) {
		struct qd_msg *m = qd_cluster_send(t, QD_MSG_INSTALL, id);
		if (m == NULL)
			return;
		m->u.install.view = l->view;
		m->u.install.before = c->continuity.before[id - 1];
		m->u.install.header = *header;
		qd_cluster_ages_out(c, t->now, &m->u.install.ages);
	}
	l->resend_at = qd_mono_add(t->now, qd_span_ms(QD_RESEND_MS));
}

static void ask_installs(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	struct qd_leader *l = &c->leader;
	if (c->stored.installed.epoch != l->view.epoch) {
		/* This node installs first. The content is unchanged but gets this epoch, so that its tag supersedes
		 * all older ones. */
		l->header.tag.epoch = l->view.epoch;
		qd_continuity_lead(t);
		c->want.installed = l->view;
		c->want.header = l->header;
		return;
	}
	if (!qd_set_has(l->installed_by, c->config.node_id)) {
		l->installed_by |= qd_set_of(c->config.node_id);
		l->resend_at = t->now;
	}
	if (qd_mono_reached(t->now, l->resend_at))
		qd_regroup_send_install(t, l->view.members & ~l->installed_by, &l->header);
}

static void installed(struct qd_cluster_context *t, uint32_t from, const struct qd_installed *i)
{
	struct qd_cluster *c = t->c;
	struct qd_leader *l = &c->leader;
	qd_cluster_saw_epoch(c, i->promised);
	const bool at_it = c->state == QD_CLUSTER_INSTALLING || c->state == QD_CLUSTER_LEADING;
	if (!at_it || i->epoch != l->view.epoch || !qd_set_has(l->view.members, from))
		return;
	if (i->refusal != QD_REFUSAL_NONE) {
		c->refusals++;
		qd_cluster_trace(t, QD_TRACE_REFUSED, from, i->refusal, i->promised);
		if (c->state == QD_CLUSTER_INSTALLING)
			abandon(t, QD_WAIT_INSTALL);
		return;
	}
	/* It has ignored the running round. Adopted groups wait for its first lease, within the old one. */
	if (c->state == QD_CLUSTER_LEADING && c->config.has_groups && l->round != 0 &&
	    !qd_set_has(l->installed_by, from))
		(void)qd_leader_send_proof(t, from); /* no room: the next round asks it */
	l->installed_by |= qd_set_of(from);
	c->members[from - 1].confirmed_at = t->now;
}

/* Nodes that have promised wait for a proposal until this node withdraws it. */
static void withdraw(struct qd_cluster *c)
{
	c->max_counter++;
	c->want.promised = qd_epoch_make(c->max_counter, c->config.node_id);
}

/* Lets the other nodes propose first, because they may be able to get the tiebreaker. */
static void stand_back(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	const uint64_t others = c->set & ~qd_set_of(c->config.node_id);
	if (others != 0) {
		c->back_until =
			qd_mono_add(t->now, qd_span_mul(c->config.detection, qd_set_count(others) + 1));
		withdraw(c);
	}
	abandon(t, c->wait);
}

/* A needed tiebreaker does not answer this node. */
static bool tiebreaker_is_silent(const struct qd_cluster *c)
{
	const uint32_t needed = qd_conf_header_tiebreakers(&c->leader.header) & ~qd_tiebreaker_held(c);
	const bool disk = (needed & QD_TIEBREAKER_DISK) != 0 && !c->disk.reachable;
	const bool witness = (needed & QD_TIEBREAKER_WITNESS) != 0 && !c->witness.answered;
	return disk || witness;
}

/* Waits until the tiebreaker is held and its configuration is read, then installs. */
static void got_tiebreaker(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	struct qd_leader *l = &c->leader;
	const struct qd_tag tag = qd_tiebreaker_tag(c);
	qd_tiebreaker_adopt(t);
	const bool late = qd_mono_reached(t->now, qd_mono_add(l->since, qd_span_mul(t->times->takeover, 2)));
	if (late ||
	    (tiebreaker_is_silent(c) && qd_mono_reached(t->now, qd_mono_add(l->since, t->times->renew)))) {
		stand_back(t);
		return;
	}
	if (tag.epoch >= l->view.epoch) {
		qd_cluster_saw_epoch(c, tag.epoch); /* this epoch was used before: above it */
		abandon(t, c->wait);
		return;
	}
	if (!qd_conf_header_quorate(&l->header, l->voting, qd_conf_header_tiebreakers(&l->header))) {
		fall_short(t); /* by the newer configuration of the disk */
		return;
	}
	if (qd_voter_is_refused(t)) {
		/* A node that was in a newer view knows better which tiebreaker votes, so it is asked to propose. */
		struct qd_msg *m =
			l->elsewhere_at != 0 ? qd_cluster_send(t, QD_MSG_LEAD, l->elsewhere_at) : NULL;
		if (m != NULL)
			m->u.epoch = l->view.epoch;
		stand_back(t);
		return;
	}
	if (!qd_conf_header_quorate(&l->header, l->voting, qd_tiebreaker_read(c)) ||
	    qd_tiebreaker_is_below(c) || qd_tiebreaker_is_stale(c) || !qd_survivor_revoke(t) ||
	    qd_mono_before(t->now, qd_continuity_gathers_until(c)))
		return;
	if (tag.epoch > l->before)
		l->before = tag.epoch;
	qd_cluster_move(t, QD_CLUSTER_INSTALLING);
	c->wait = QD_WAIT_INSTALL;
	l->since = t->now;
}

static void tick_proposing(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	struct qd_leader *l = &c->leader;
	const struct qd_span patience = qd_span_mul(t->times->renew, QD_PROPOSAL_PATIENCE_R);
	const bool waits_for_tiebreaker = c->state == QD_CLUSTER_GETTING_TIEBREAKER;
	if (c->want.promised != l->view.epoch || (!l->forced && !qd_proposer_view_fits(c, &l->view))) {
		abandon(t, QD_WAIT_NEWS);
		c->successor = l->invited ? c->config.node_id : c->successor;
		return;
	}
	if (!waits_for_tiebreaker && qd_mono_reached(t->now, qd_mono_add(l->since, patience))) {
		abandon(t, c->wait);
		return;
	}
	if (c->state == QD_CLUSTER_PREPARING) {
		ask_promises(t);
		const uint64_t missing = l->view.members & ~l->promised_by;
		const bool self = qd_set_has(l->promised_by, c->config.node_id);
		if (missing == 0 ||
		    (!QD_RULE(ALL_PROMISE) && self && qd_conf_header_quorate(&l->header, l->promised_by, 0)))
			count_votes(t);
	}
	if (c->state == QD_CLUSTER_GETTING_TIEBREAKER)
		got_tiebreaker(t);
	if (c->state == QD_CLUSTER_INSTALLING) {
		ask_installs(t);
		if (c->stored.installed.epoch == l->view.epoch &&
		    qd_conf_header_quorate(&c->stored.header, l->installed_by & l->voting,
					   qd_tiebreaker_tagged(c, &c->stored.header)))
			qd_leader_begin(t);
	}
}

/* ------------------------------------------------ the others' side */

static void answer_promise(struct qd_cluster_context *t, uint32_t to, uint64_t epoch, enum qd_refusal refusal)
{
	const struct qd_cluster *c = t->c;
	struct qd_msg *m = qd_cluster_send(t, QD_MSG_PROMISE, to);
	if (m == NULL)
		return; /* it asks again */
	m->u.promise = (struct qd_promise){
		.epoch = epoch,
		.refusal = refusal,
		.promised = c->want.promised,
		.has_vote = c->stored.has_vote,
		.runs = t->runs,
		.installed = c->stored.installed.epoch,
	};
	if (refusal != QD_REFUSAL_NONE)
		return;
	m->u.promise.header = c->stored.header;
	qd_cluster_ages_out(c, t->now, &m->u.promise.ages);
	t->c->promise_sent = epoch;
}

static enum qd_refusal validate_prepare(const struct qd_cluster_context *t, const struct qd_view *v)
{
	const struct qd_cluster *c = t->c;
	if (v->incarnation[c->config.node_id - 1] != c->config.incarnation)
		return QD_REFUSAL_INCARNATION;
	if (qd_cluster_is_stuck(c, t->now))
		return QD_REFUSAL_STUCK;
	if (v->epoch <= c->want.promised)
		return QD_REFUSAL_PROMISED;
	return v->members == c->set || !QD_RULE(SETS_AGREE) ? QD_REFUSAL_NONE : QD_REFUSAL_SET;
}

static bool is_the_same(const struct qd_view *a, const struct qd_view *b)
{
	return a->epoch == b->epoch && a->members == b->members &&
	       memcmp(a->incarnation, b->incarnation, sizeof(a->incarnation)) == 0;
}

static void asked_to_promise(struct qd_cluster_context *t, uint32_t from, const struct qd_view *v)
{
	struct qd_cluster *c = t->c;
	qd_cluster_saw_epoch(c, v->epoch);
	if (qd_view_leader(v) != from || !qd_set_has(v->members, c->config.node_id))
		return;
	if (c->promise.to == from && is_the_same(&c->promise.view, v) && v->epoch == c->want.promised) {
		/* a repeat: answered once the promise is durable */
		if (c->stored.promised == v->epoch)
			answer_promise(t, from, v->epoch, QD_REFUSAL_NONE);
		return;
	}
	const enum qd_refusal refusal = validate_prepare(t, v);
	if (refusal != QD_REFUSAL_NONE) {
		answer_promise(t, from, v->epoch, refusal);
		return;
	}
	qd_persist_drop_pending(c);
	c->want.promised = v->epoch;
	c->promise.open = true;
	c->promise.to = from;
	c->promise.view = *v;
	c->successor = 0;
	qd_cluster_trace(t, QD_TRACE_PROMISE, v->epoch, v->members, 0);
	if (c->state != QD_CLUSTER_PROMISED)
		qd_cluster_move(t, QD_CLUSTER_PROMISED);
	c->wait = QD_WAIT_TURN;
}

static enum qd_refusal validate_install(const struct qd_cluster_context *t, const struct qd_install *i)
{
	const struct qd_cluster *c = t->c;
	if (i->view.epoch < c->want.promised && QD_RULE(PROMISE_BINDS))
		return QD_REFUSAL_PROMISED;
	if (qd_tag_compare(i->header.tag, c->want.header.tag) < 0 && QD_RULE(TAG_RISES))
		return QD_REFUSAL_TAG;
	return qd_cluster_is_stuck(c, t->now) ? QD_REFUSAL_STUCK : QD_REFUSAL_NONE;
}

static void answer_install(struct qd_cluster_context *t, uint32_t to, uint64_t epoch, enum qd_refusal refusal)
{
	const struct qd_cluster *c = t->c;
	struct qd_msg *m = qd_cluster_send(t, QD_MSG_INSTALLED, to);
	if (m != NULL)
		m->u.installed = (struct qd_installed){.epoch = epoch,
						       .refusal = refusal,
						       .promised = c->want.promised,
						       .has_vote = c->stored.has_vote};
}

static void asked_to_install(struct qd_cluster_context *t, uint32_t from, const struct qd_install *i)
{
	struct qd_cluster *c = t->c;
	qd_cluster_saw_epoch(c, i->view.epoch);
	if (qd_view_leader(&i->view) != from || !qd_set_has(i->view.members, c->config.node_id))
		return;
	const bool mine = i->view.incarnation[c->config.node_id - 1] == c->config.incarnation;
	if (!mine && QD_RULE(INCARNATIONS_COUNT)) {
		answer_install(t, from, i->view.epoch, QD_REFUSAL_INCARNATION);
		return;
	}
	if (c->stored.installed.epoch == i->view.epoch && c->want.promised == i->view.epoch) {
		qd_cluster_ages_in(t, &i->ages);
		answer_install(t, from, i->view.epoch, QD_REFUSAL_NONE);
		return;
	}
	if (c->install.open && c->install.epoch == i->view.epoch)
		return; /* on its way to the disk */
	const enum qd_refusal refusal = validate_install(t, i);
	if (refusal != QD_REFUSAL_NONE) {
		answer_install(t, from, i->view.epoch, refusal);
		return;
	}
	qd_cluster_ages_in(t, &i->ages);
	if (i->view.epoch > c->want.promised)
		c->want.promised = i->view.epoch;
	qd_continuity_install(t, i->view.epoch, i->before, &i->header);
	c->want.installed = i->view;
	c->want.header = i->header;
	c->install.open = true;
	c->install.to = from;
	c->install.epoch = i->view.epoch;
	if (c->state != QD_CLUSTER_PROMISED)
		qd_cluster_move(t, QD_CLUSTER_PROMISED);
	c->promise.to = from;
	c->promise.open = false;
	c->promise.view = i->view;
}

/* The message is from the incarnation that this proposal or view names. */
static bool is_named(const struct qd_cluster *c, const struct qd_msg *m)
{
	return c->leader.view.incarnation[m->from - 1] == m->from_incarnation;
}

/* By its leader, or by a proposer that cannot have the disk or witness which votes. */
static bool is_asked_to_lead(const struct qd_cluster *c, const struct qd_msg *m)
{
	if (c->state == QD_CLUSTER_MEMBER)
		return m->u.epoch == c->stored.installed.epoch &&
		       qd_view_leader(&c->stored.installed) == m->from;
	return c->state == QD_CLUSTER_PROMISED && m->u.epoch == c->promise.view.epoch &&
	       c->promise.to == m->from;
}

void qd_regroup_message(struct qd_cluster_context *t, const struct qd_msg *m)
{
	struct qd_cluster *c = t->c;
	if (m->kind == QD_MSG_PREPARE)
		asked_to_promise(t, m->from, &m->u.prepare);
	else if (m->kind == QD_MSG_PROMISE && is_named(c, m))
		promised(t, m->from, &m->u.promise);
	else if (m->kind == QD_MSG_INSTALL)
		asked_to_install(t, m->from, &m->u.install);
	else if (m->kind == QD_MSG_INSTALLED && is_named(c, m))
		installed(t, m->from, &m->u.installed);
	else if (m->kind == QD_MSG_LEAD && is_asked_to_lead(c, m))
		c->successor = c->config.node_id;
	else if (m->kind == QD_MSG_LEAD)
		qd_voter_heard(t, m);
}

/* Answers the promises and installs that have become durable. */
static void answer_durable(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	if (c->promise.open && c->stored.promised == c->promise.view.epoch) {
		c->promise.open = false;
		answer_promise(t, c->promise.to, c->promise.view.epoch, QD_REFUSAL_NONE);
	}
	if (c->install.open && c->want.installed.epoch != c->install.epoch)
		c->install.open = false;
	if (c->install.open && c->stored.installed.epoch == c->install.epoch) {
		c->install.open = false;
		answer_install(t, c->install.to, c->install.epoch, QD_REFUSAL_NONE);
		if (c->state == QD_CLUSTER_PROMISED && c->want.promised == c->install.epoch) {
			qd_cluster_move(t, QD_CLUSTER_MEMBER);
			qd_cluster_trace(t, QD_TRACE_MEMBER, c->install.epoch, c->stored.installed.members,
					 0);
			/* Every leader numbers its rounds for itself: those of the view before are not of this one. */
			memset(c->answer_round, 0, sizeof(c->answer_round));
			c->proof_at = t->now;
			c->view_since = t->now;
			c->views++;
			c->wait = QD_WAIT_NONE;
		}
	}
}

static void explain_wait(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	if (c->prevented)
		c->wait = QD_WAIT_JOIN_ONLY;
	else if ((c->flags & QD_NEWS_STUCK) != 0)
		c->wait = QD_WAIT_STORE;
	else if ((c->flags & QD_NEWS_HELD) != 0)
		c->wait = QD_WAIT_HELD;
	else if (!qd_proposer_could_be_quorate(c))
		c->wait = QD_WAIT_VOTES;
	else if ((c->flags & QD_NEWS_JOINING) != 0 && !qd_proposer_all_are_here(c))
		c->wait = QD_WAIT_JOIN;
	else if (qd_proposer_rank(c) != 0)
		c->wait = QD_WAIT_TURN;
	else
		c->wait = QD_WAIT_NEWS;
}

void qd_regroup_tick(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	answer_durable(t);
	if (c->state == QD_CLUSTER_PREPARING || c->state == QD_CLUSTER_GETTING_TIEBREAKER ||
	    c->state == QD_CLUSTER_INSTALLING) {
		tick_proposing(t);
		return;
	}
	if (c->state == QD_CLUSTER_LEFT)
		return;
	if (c->state == QD_CLUSTER_JOINING)
		explain_wait(t);
	/* The proposers' delays count from when any node could propose. Otherwise all would propose at once if the sets
	 * agree late. */
	if (!qd_proposer_is_due(c, t->times, t->now) || !qd_proposer_sets_agree(c)) {
		c->due_since = QD_NEVER;
		return;
	}
	if (qd_mono_is_never(c->due_since))
		c->due_since = t->now;
	if (qd_proposer_is_awaited_in_vain(c))
		withdraw(c);
	if (t->late || qd_cluster_is_stuck(c, t->now) || !qd_mono_reached(t->now, qd_proposer_at(c)) ||
	    !qd_proposer_could_be_quorate(c))
		return;
	prepare(t);
	tick_proposing(t);
}

struct qd_mono qd_regroup_deadline(const struct qd_cluster *c, const struct qd_times *times)
{
	const struct qd_leader *l = &c->leader;
	struct qd_mono d = QD_NEVER;
	switch (c->state) {
	case QD_CLUSTER_PREPARING:
	case QD_CLUSTER_INSTALLING:
		d = qd_mono_add(l->since, qd_span_mul(times->renew, QD_PROPOSAL_PATIENCE_R));
		if (c->state == QD_CLUSTER_INSTALLING ? qd_set_has(l->installed_by, c->config.node_id)
						      : qd_set_has(l->promised_by, c->config.node_id))
			d = qd_mono_min(d, l->resend_at);
		return d;
	case QD_CLUSTER_JOINING:
	case QD_CLUSTER_PROMISED:
	case QD_CLUSTER_MEMBER:
	case QD_CLUSTER_LEADING: {
		if (c->set == 0)
			return QD_NEVER; /* in nobody's set, not even its own */
		/* This node's time to propose. After that, only news can change anything. */
		d = qd_mono_is_never(c->due_since) ? qd_proposer_leaderless_at(c, times) : qd_proposer_at(c);
		const bool ready =
			!qd_mono_is_never(d) && qd_proposer_sets_agree(c) && qd_proposer_could_be_quorate(c);
		return ready ? d : QD_NEVER;
	}
	case QD_CLUSTER_GETTING_TIEBREAKER:
		if (qd_tiebreaker_is_below(c))
			return QD_MONO_ZERO;
		d = qd_mono_add(l->since, qd_span_mul(times->takeover, 2));
		return tiebreaker_is_silent(c) ? qd_mono_min(d, qd_mono_add(l->since, times->renew)) : d;
	case QD_CLUSTER_LEFT:
	case QD_CLUSTER_STATE_COUNT:
		break;
	}
	return d;
}
