/* SPDX-License-Identifier: Apache-2.0 */
/* The leader of a view: proof rounds, its own and the members' leases, and when unfenced work may start
 * (docs/internals/membership.md sections 4 and 5). proposer.c chooses the leader. */
#include "core/membership/internal.h"

enum { PROOFS_PER_ROUND = 8 }; /* at most, to one member */

static struct qd_mono round_start(const struct qd_leader *l, uint64_t round)
{
	const bool known = round != 0 && round <= l->round && round + QD_ROUNDS_KEPT > l->round;
	return known ? l->round_start[round % QD_ROUNDS_KEPT] : QD_MONO_ZERO;
}

void qd_leader_begin(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	struct qd_leader *l = &c->leader;
	qd_cluster_move(t, QD_CLUSTER_LEADING);
	qd_cluster_trace(t, QD_TRACE_LEADING, l->view.epoch, l->view.members, l->installed_by);
	c->wait = QD_WAIT_NONE;
	c->views++;
	c->view_since = t->now;
	l->stable_since = t->now;
	l->leaving_poll = t->now;
	l->next_round = t->now;
	l->since = t->now;
	for (uint32_t id = qd_set_next(l->view.members, 0); id != 0; id = qd_set_next(l->view.members, id)) {
		struct qd_member *m = &c->members[id - 1];
		m->answered = 0;
		m->tag = (struct qd_tag){0};
		m->runs = true; /* until it says otherwise under this epoch */
		m->has_vote = qd_set_has(l->voting, id);
	}
	l->change_open = c->stored.header.has_old;
	l->change_resend_at = t->now;
}

/* The nodes that have answered a round that started at `from` or later. The leader counts as answering its own
 * rounds. */
static uint64_t answered_since(const struct qd_cluster *c, struct qd_mono from)
{
	const struct qd_leader *l = &c->leader;
	uint64_t set = 0;
	for (uint32_t id = qd_set_next(l->view.members, 0); id != 0; id = qd_set_next(l->view.members, id)) {
		const bool self = id == c->config.node_id;
		const bool vote = self ? c->stored.has_vote : c->members[id - 1].has_vote;
		const struct qd_mono at = round_start(l, self ? l->round : c->members[id - 1].answered);
		if (at.ns != 0 && qd_mono_reached(at, from) && (vote || !QD_RULE(NO_VOTE_WHEN_NEW)))
			set |= qd_set_of(id);
	}
	return set;
}

static uint32_t tiebreakers_since(const struct qd_cluster *c, struct qd_mono from, uint32_t tagged)
{
	uint32_t mask = 0;
	if ((tagged & QD_TIEBREAKER_DISK) != 0 && qd_mono_reached(c->disk.start, from))
		mask |= QD_TIEBREAKER_DISK;
	if ((tagged & QD_TIEBREAKER_WITNESS) != 0 && qd_mono_reached(c->witness.start, from))
		mask |= QD_TIEBREAKER_WITNESS;
	return mask;
}

struct qd_mono qd_leader_proof(const struct qd_cluster *c, uint32_t without)
{
	const struct qd_leader *l = &c->leader;
	const uint32_t tagged = qd_tiebreaker_counted(c) & ~without;
	struct qd_mono candidates[QD_ROUNDS_KEPT + 2];
	uint32_t count = 0;
	struct qd_mono best = QD_MONO_ZERO;
	for (uint64_t r = l->round; r != 0 && r + QD_ROUNDS_KEPT > l->round && count < QD_ROUNDS_KEPT; r--)
		candidates[count++] = round_start(l, r);
	if ((tagged & QD_TIEBREAKER_DISK) != 0)
		candidates[count++] = c->disk.start;
	if ((tagged & QD_TIEBREAKER_WITNESS) != 0)
		candidates[count++] = c->witness.start;
	for (uint32_t i = 0; i < count; i++) {
		const struct qd_mono from = candidates[i];
		if (from.ns == 0 || !qd_mono_before(best, from))
			continue;
		if (qd_conf_header_quorate(&c->stored.header, answered_since(c, from),
					   tiebreakers_since(c, from, tagged)))
			best = from;
	}
	return best;
}

/* The tiebreaker renewed others, too, before it was this node's. */
static struct qd_mono tiebreaker_end(const struct qd_cluster *c, const struct qd_times *times)
{
	const struct qd_leader *l = &c->leader;
	struct qd_mono at = QD_MONO_ZERO;
	const uint32_t tagged = qd_tiebreaker_counted(c);
	const bool holder_is_member = c->disk.before != 0 && qd_set_has(l->view.members, c->disk.before);
	if ((tagged & QD_TIEBREAKER_DISK) != 0 && !holder_is_member)
		at = qd_mono_max(at, c->disk.earlier_end);
	if ((tagged & QD_TIEBREAKER_WITNESS) != 0 && c->witness.others.ns != 0)
		at = qd_mono_max(at, qd_mono_add(c->witness.others, times->wait));
	return at;
}

/* The tiebreaker's wait is added to the ages, so that it outlasts the tiebreaker's vote, this view and this leader. */
static void remember_tiebreaker(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	const struct qd_conf_header *h = &c->stored.header;
	const struct qd_mono end = tiebreaker_end(c, t->times);
	const uint64_t all = c->config.peers | h->votes.nodes | (h->has_old ? h->old.nodes : 0);
	const uint64_t outside = all & ~c->leader.view.members;
	if (!qd_mono_before(t->now, end) || !QD_RULE(TIEBREAKER_AGES))
		return;
	for (uint32_t id = qd_set_next(outside, 0); id != 0; id = qd_set_next(outside, id))
		qd_cluster_granted(c, id, end);
}

struct qd_mono qd_leader_free_at(const struct qd_cluster *c, const struct qd_times *times)
{
	struct qd_mono at = tiebreaker_end(c, times);
	for (uint32_t id = 1; id <= QD_NODES_MAX; id++)
		if (!qd_set_has(c->leader.view.members, id))
			at = qd_mono_max(at, c->until[id - 1]);
	return QD_RULE(WAIT_FOR_DEAD) ? at : QD_MONO_ZERO;
}

bool qd_leader_owns_any(const struct qd_cluster *c, struct qd_mono now)
{
	return qd_cluster_leads(c) && qd_cluster_lease_runs(c, now) && c->lease_epoch == c->leader.view.epoch;
}

bool qd_leader_owns(const struct qd_cluster *c, struct qd_mono now)
{
	return qd_leader_owns_any(c, now) && !c->leaving && !c->handing;
}

/* No member says that something may still run there. */
static bool nobody_runs(const struct qd_cluster *c)
{
	const uint64_t others = c->leader.view.members & ~qd_set_of(c->config.node_id);
	if (!QD_RULE(RUNS_STOPS_START))
		return true;
	for (uint32_t id = qd_set_next(others, 0); id != 0; id = qd_set_next(others, id))
		if (c->members[id - 1].runs)
			return false;
	return true;
}

bool qd_leader_is_free(const struct qd_cluster *c, struct qd_mono now)
{
	return qd_leader_owns(c, now) && qd_mono_reached(now, c->leader.free_at) && nobody_runs(c);
}

/* A round with shorter times proves no lease with longer ones, because the nodes that answered wait by the times of
 * that round. The current lease is unchanged. */
void qd_leader_times_grew(struct qd_cluster *c)
{
	if (QD_RULE(ROUNDS_GROW))
		memset(c->leader.round_start, 0, sizeof(c->leader.round_start));
}

static uint64_t shorter_ns(struct qd_span span, struct qd_mono from, struct qd_mono to)
{
	const uint64_t held_ns = (uint64_t)qd_mono_sub(to, from).ns, now_ns = (uint64_t)span.ns;
	return held_ns < now_ns && QD_RULE(ROUNDS_GROW) ? held_ns : now_ns;
}

bool qd_leader_gives_vote(const struct qd_cluster *c, uint32_t id)
{
	const uint64_t others = c->leader.view.members & ~qd_set_of(id);
	return !c->members[id - 1].has_vote &&
	       qd_conf_header_quorate(&c->stored.header, answered_since(c, c->lease.start) & others,
				      tiebreakers_since(c, c->lease.start, qd_tiebreaker_counted(c)));
}

static bool send_proved(struct qd_cluster_context *t, uint32_t id)
{
	struct qd_cluster *c = t->c;
	struct qd_member *m = &c->members[id - 1];
	struct qd_msg *msg = qd_cluster_send(t, QD_MSG_PROVED, id);
	if (msg == NULL)
		return false;
	msg->u.proved = (struct qd_proved){
		.epoch = c->leader.view.epoch,
		.round = m->answered,
		.age_ns = (uint64_t)qd_mono_sub(t->now, c->lease.start).ns,
		.begin_stop_ns = shorter_ns(t->times->begin_stop, c->lease.start, c->lease.begin_stop),
		.stopped_ns = shorter_ns(t->times->stopped, c->lease.start, c->lease.stopped_by),
		.take_vote = qd_leader_gives_vote(c, id) && qd_replacement_is_announced(c, id),
	};
	c->given = qd_mono_max(c->given, c->lease.start);
	/* The member's lease begins no later than the arrival of this answer. */
	if (QD_RULE(GRANTED_ECHO))
		qd_cluster_granted(c, id,
				   qd_mono_add(m->answer_at[m->answered % QD_ROUNDS_KEPT], t->times->wait));
	return true;
}

/* The lease follows the proof. Members get PROVED when the lease advances, and when they have answered. */
static void renew_lease(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	struct qd_leader *l = &c->leader;
	struct qd_mono start = qd_leader_proof(c, 0);
	if (!QD_RULE(PROOF_FROM_START) && start.ns != 0)
		start = t->now; /* mutant: from the answers, not from the asking */
	if (start.ns == 0 || (c->lease.held && !qd_mono_before(c->lease.start, start)))
		return;
	/* A proof whose lease would already be over is useless. */
	if (qd_mono_reached(t->now, qd_mono_add(start, t->times->begin_stop)))
		return;
	if (c->interrupted)
		return; /* what runs stops by the lease that it has */
	if (!c->lease.held || c->lease_epoch != l->view.epoch)
		qd_cluster_trace(t, QD_TRACE_RIGHT, l->view.epoch, (uint64_t)qd_mono_sub(t->now, start).ns,
				 0);
	qd_cluster_renew(t, l->view.epoch, start);
	qd_cluster_saw_proof(t, (uint64_t)qd_mono_sub(c->lease.stopped_by, c->lease.begin_stop).ns);
	for (uint32_t id = qd_set_next(l->view.members, 0); id != 0; id = qd_set_next(l->view.members, id))
		if (id != c->config.node_id && c->members[id - 1].answered != 0)
			(void)send_proved(t, id); /* no room: the next round sends it */
}

void qd_leader_message(struct qd_cluster_context *t, const struct qd_msg *m)
{
	struct qd_cluster *c = t->c;
	struct qd_leader *l = &c->leader;
	const struct qd_answer_proof *a = &m->u.answer;
	if (!qd_cluster_leads(c) || a->epoch != l->view.epoch || !qd_set_has(l->view.members, m->from) ||
	    l->view.incarnation[m->from - 1] != m->from_incarnation || a->round > l->round)
		return;
	/* An answer implies that the member has installed the view. */
	struct qd_member *x = &c->members[m->from - 1];
	l->installed_by |= qd_set_of(m->from);
	x->confirmed_at = t->now;
	/* Its store has taken the change. The news that say so are paced, and may come after a view without it. */
	if (qd_tag_compare(a->tag, x->tag) > 0 && QD_RULE(STORED_NOT_STUCK))
		x->news.flags &= ~(uint32_t)QD_NEWS_STUCK;
	x->tag = a->tag;
	x->runs = a->runs;
	x->has_vote = a->has_vote;
	qd_survivor_answer(t, m->from, a->round, round_start(l, a->round));
	if (a->round == 0 || a->round < x->answered)
		return;
	if (a->round > x->answered) /* of a repeat, the first time counts */
		x->answer_at[a->round % QD_ROUNDS_KEPT] = t->now;
	x->answered = a->round;
	const struct qd_mono before = c->lease.start;
	renew_lease(t);
	if (c->lease.held && c->lease_epoch == l->view.epoch && before.ns == c->lease.start.ns)
		(void)send_proved(t, m->from);
}

bool qd_leader_send_proof(struct qd_cluster_context *t, uint32_t id)
{
	struct qd_msg *m = qd_cluster_send(t, QD_MSG_PROOF, id);
	if (m == NULL)
		return false;
	m->u.proof.epoch = t->c->leader.view.epoch;
	m->u.proof.round = t->c->leader.round;
	m->u.proof.wait_ns = (uint64_t)t->times->wait.ns;
	return true;
}

/* Members that have not answered this round, and those whose link may have lost PROVED. */
static uint64_t who_may_miss_round(const struct qd_cluster *c)
{
	const struct qd_leader *l = &c->leader;
	const uint64_t others = l->view.members & l->installed_by & ~qd_set_of(c->config.node_id);
	uint64_t found = others & ~c->losses.clean;
	for (uint32_t id = qd_set_next(others, 0); id != 0; id = qd_set_next(others, id))
		found |= c->members[id - 1].answered != l->round ? qd_set_of(id) : 0;
	return QD_RULE(PROOF_REPEATED) ? found : 0;
}

static void send_proofs(struct qd_cluster_context *t, uint64_t nodes)
{
	t->c->leader.repeat_at = qd_mono_add(t->now, qd_span_div(t->times->poll, PROOFS_PER_ROUND));
	for (uint32_t id = qd_set_next(nodes, 0); id != 0; id = qd_set_next(nodes, id))
		if (!qd_leader_send_proof(t, id))
			return;
}

static void begin_round(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	struct qd_leader *l = &c->leader;
	const struct qd_span period = t->times->poll;
	while (qd_mono_reached(t->now, l->next_round))
		l->next_round = qd_mono_add(l->next_round, period);
	l->round++;
	l->round_start[l->round % QD_ROUNDS_KEPT] = t->now;
	send_proofs(t, l->view.members & ~qd_set_of(c->config.node_id));
}

/* Repeats INSTALL to the members that have not confirmed it. */
static void remind(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	struct qd_leader *l = &c->leader;
	const uint64_t missing = l->view.members & ~l->installed_by & ~qd_set_of(c->config.node_id);
	if (missing != 0 && qd_mono_reached(t->now, l->resend_at))
		qd_regroup_send_install(t, missing, &c->stored.header);
}

void qd_leader_tick(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	struct qd_leader *l = &c->leader;
	qd_assert(qd_cluster_leads(c));
	if (c->want.promised != l->view.epoch && QD_RULE(PROMISE_BINDS)) {
		qd_cluster_lose(t);
		return;
	}
	/* A view without a proof for the duration of a lease is lost. */
	if (!c->lease.held && qd_mono_reached(t->now, qd_mono_add(l->since, t->times->begin_stop))) {
		qd_cluster_lose(t);
		return;
	}
	if (qd_mono_reached(t->now, l->next_round))
		begin_round(t);
	else if (qd_mono_reached(t->now, l->repeat_at) && who_may_miss_round(c) != 0)
		send_proofs(t, who_may_miss_round(c));
	renew_lease(t);
	remind(t);
	remember_tiebreaker(t);
	l->free_at =
		c->lease.held && c->lease_epoch == l->view.epoch ? qd_leader_free_at(c, t->times) : QD_NEVER;
}

struct qd_mono qd_leader_deadline(const struct qd_cluster *c, const struct qd_times *times)
{
	const struct qd_leader *l = &c->leader;
	struct qd_mono d = qd_mono_min(l->next_round, who_may_miss_round(c) != 0 ? l->repeat_at : QD_NEVER);
	if (!c->lease.held)
		d = qd_mono_min(d, qd_mono_add(l->since, times->begin_stop));
	if ((l->view.members & ~l->installed_by & ~qd_set_of(c->config.node_id)) != 0)
		d = qd_mono_min(d, l->resend_at);
	return d;
}
