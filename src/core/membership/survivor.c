/* SPDX-License-Identifier: Apache-2.0 */
/* The survivor of two keeps its lease: permits, their use and their revocation (docs/internals/membership.md
 * section 9). tiebreaker.c decides which of the two survives. */
#include "core/membership/internal.h"
#include "core/node.h"

enum {
	NS_PER_MS = 1000000,
	SILENT_ROUNDS = 2, /* of the leader's proof rounds are missing: it may be dead */
	POLLS_A_ROUND = 4, /* of the witness from then on */
};

void qd_permit_set_times(struct qd_permit *permit, struct qd_span overdue, struct qd_span stopped)
{
	permit->overdue_ms = (uint32_t)((overdue.ns + NS_PER_MS - 1) / NS_PER_MS);
	permit->stopped_ms = (uint32_t)(stopped.ns / NS_PER_MS);
}

uint32_t qd_survivor_tiebreaker(const struct qd_votes *v, uint32_t leader, uint32_t member)
{
	const uint32_t tiebreaker = qd_votes_tiebreaker(v);
	const uint64_t without = v->nodes & ~qd_set_of(member);
	const bool needs_both = !qd_votes_quorate(v, without, 0) &&
				!qd_votes_quorate(v, without & ~qd_set_of(leader), tiebreaker);
	const bool can_survive = qd_votes_quorate(v, qd_set_of(member), tiebreaker);
	return can_survive && (needs_both || !QD_RULE(PERMIT_OF_TWO)) ? tiebreaker : 0;
}

/* During a change the old votes decide, too. */
static const struct qd_votes *earlier_votes(const struct qd_conf_header *h)
{
	return h->has_old ? &h->old : &h->votes;
}

/* By then a living holder has renewed. */
static struct qd_span overdue_span(const struct qd_times *times)
{
	return qd_span_add(times->renew, qd_span_div(times->poll, 2));
}

/* ------------------------------------------------ the leader's side */

static void note_given(struct qd_cluster_context *t, uint32_t to, uint32_t tiebreaker)
{
	struct qd_permits_given *g = &t->c->survivor.given;
	const struct qd_span overdue = overdue_span(t->times);
	const struct qd_span lasts = qd_span_mul(t->times->wait, QD_PERMIT_WAITS);
	if (g->to == 0)
		*g = (struct qd_permits_given){.to = to,
					       .tiebreaker = tiebreaker,
					       .epoch = t->c->stored.installed.epoch,
					       .overdue = overdue};
	g->overdue = overdue.ns < g->overdue.ns ? overdue : g->overdue;
	g->wait = t->times->wait.ns > g->wait.ns ? t->times->wait : g->wait;
	g->expires = qd_mono_max(g->expires, qd_mono_add(t->now, lasts));
}

/* An earlier start may have given permits in the view that it led last. */
void qd_survivor_begin(struct qd_cluster_context *t)
{
	const struct qd_cluster *c = t->c;
	const uint32_t self = c->config.node_id;
	const uint64_t others = c->stored.installed.members & ~qd_set_of(self);
	if (qd_view_leader(&c->stored.installed) != self || !QD_RULE(PERMIT_RESTART))
		return;
	for (uint32_t id = qd_set_next(others, 0); id != 0; id = qd_set_next(others, id)) {
		const uint32_t tiebreaker =
			qd_survivor_tiebreaker(earlier_votes(&c->stored.header), self, id);
		if (tiebreaker != 0)
			note_given(t, id, tiebreaker);
	}
}

/* What a permit names of the tiebreaker; 0: none can be given. A share has no session, and no clock of its own. */
static uint64_t mark_of(const struct qd_cluster *c, uint32_t tiebreaker)
{
	const struct qd_key newest = c->disk.evidence.newest_key;
	if ((qd_tiebreaker_counted(c) & tiebreaker) == 0)
		return 0;
	if (tiebreaker == QD_TIEBREAKER_WITNESS)
		return c->survivor.renewal_session;
	const bool room =
		!qd_key_is_none(newest) && qd_key_renewal(newest) < QD_RENEWAL_MAX - 2 * QD_PERMIT_RENEWALS;
	return room ? newest.value + QD_PERMIT_RENEWALS : 0;
}

static void give(struct qd_cluster_context *t, uint32_t to, uint64_t round)
{
	struct qd_cluster *c = t->c;
	struct qd_permits_given *g = &c->survivor.given;
	const uint32_t tiebreaker = qd_survivor_tiebreaker(&c->stored.header.votes, c->config.node_id, to);
	struct qd_permit permit = {
		.epoch = c->leader.view.epoch, .round = round, .mark = mark_of(c, tiebreaker)};
	qd_permit_set_times(&permit, overdue_span(t->times), t->times->stopped);
	/* Ages cannot express a longer time. */
	const bool fits_ages = qd_span_to_ms(t->times->wait) * (QD_PERMIT_WAITS + 1) <= QD_TAKEOVER_MAX_MS;
	const bool same =
		g->to == 0 || (g->to == to && g->tiebreaker == tiebreaker && g->epoch == permit.epoch);
	if (!c->config.has_groups || c->stored.header.has_old || permit.mark == 0 || !fits_ages || !same)
		return;
	struct qd_msg *m = qd_cluster_send(t, QD_MSG_PERMIT, to);
	if (m == NULL)
		return; /* the next round gives one */
	m->u.permit = permit;
	note_given(t, to, tiebreaker);
	if (tiebreaker == QD_TIEBREAKER_DISK)
		g->last_key = (struct qd_key){permit.mark};
}

void qd_survivor_answer(struct qd_cluster_context *t, uint32_t from, uint64_t round, struct qd_mono asked)
{
	struct qd_permits_given *g = &t->c->survivor.given;
	if (round > t->c->members[from - 1].answered)
		give(t, from, round);
	if (g->to != from)
		return;
	/* What it has extended before it answered began before now. */
	qd_cluster_granted(t->c, from, qd_mono_add(t->now, g->wait));
	g->heard = qd_mono_max(g->heard, asked);
}

/* The witness's own clock says how long it has gone without a renewal: this node's may have stood still. */
static void note_renewal(struct qd_cluster_context *t, const struct qd_witness_answer *a)
{
	struct qd_survivor *s = &t->c->survivor;
	const bool same = a->session == s->renewal_session && a->start_ns >= s->renewal_clock_ns;
	if (!same || a->start_ns - s->renewal_clock_ns >= (uint64_t)s->given.overdue.ns)
		s->witness_overdue = t->now;
	s->renewal_session = a->session;
	s->renewal_clock_ns = a->start_ns;
	s->renewal_epoch = a->epoch;
}

/* This node makes a view without the member, and needs the tiebreaker for it. */
static bool must_revoke(const struct qd_cluster *c)
{
	const struct qd_permits_given *g = &c->survivor.given;
	return g->to != 0 && c->state == QD_CLUSTER_GETTING_TIEBREAKER &&
	       !qd_set_has(c->leader.view.members, g->to) && (qd_tiebreaker_held(c) & g->tiebreaker) != 0 &&
	       c->config.has_groups;
}

bool qd_survivor_revoke(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	struct qd_permits_given *g = &c->survivor.given;
	if (!must_revoke(c))
		return true;
	const bool disk = g->tiebreaker == QD_TIEBREAKER_DISK;
	const bool covered = disk ? qd_permit_covers(g->last_key, c->disk.evidence.key)
				  : c->survivor.renewal_epoch <= g->epoch;
	if (covered && QD_RULE(PERMIT_REVOKED))
		return false;
	const struct qd_mono suspect = disk ? c->disk.evidence.disturbed : c->survivor.witness_overdue;
	/* A permit expires by its holder's clock, which may have stood still. */
	const struct qd_mono last_use = QD_RULE(PERMIT_OUTLIVES) ? t->now : qd_mono_min(t->now, g->expires);
	const struct qd_mono until = qd_mono_add(last_use, g->wait);
	const bool used = qd_mono_reached(suspect, g->heard) || !QD_RULE(PERMIT_UNUSED);
	if (used && qd_mono_before(t->now, until) && QD_RULE(PERMIT_WAIT)) {
		qd_cluster_granted(c, g->to, until);
		qd_cluster_trace(t, QD_TRACE_PERMIT_USED, g->to, (uint64_t)qd_mono_sub(until, t->now).ns, 0);
	}
	*g = (struct qd_permits_given){0};
	return true;
}

static void given_tick(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	struct qd_permits_given *g = &c->survivor.given;
	t->gate->revoke = must_revoke(c) && QD_RULE(PERMIT_REVOKED) ? g->last_key : (struct qd_key){0};
	if (g->to == 0)
		return;
	/* A third node that goes on without the member knows of no permits: it is sent the worst case. */
	if (c->state == QD_CLUSTER_PROMISED && !qd_set_has(c->promise.view.members, g->to) &&
	    c->config.has_groups && QD_RULE(PERMIT_AGES))
		qd_cluster_granted(c, g->to, qd_mono_add(g->expires, g->wait));
	/* A later start of the member does not know how far the earlier one has extended its lease. */
	const struct qd_view *v = &c->stored.installed;
	if (v->epoch != g->epoch && qd_set_has(v->members, g->to) && QD_RULE(PERMIT_LAST_USE))
		qd_cluster_granted(c, g->to, qd_mono_add(t->now, g->wait));
	/* The member has given them up for a later view, or for other votes; or that view has seen to them. */
	const uint32_t tiebreaker =
		qd_survivor_tiebreaker(earlier_votes(&c->stored.header), c->config.node_id, g->to);
	if (v->epoch != g->epoch || tiebreaker != g->tiebreaker || c->members[g->to - 1].left)
		*g = (struct qd_permits_given){0};
}

/* ------------------------------------------------ the member's side */

void qd_survivor_answered(struct qd_cluster_context *t)
{
	t->c->survivor.held.answered = t->now;
}

static uint32_t tiebreaker_here(const struct qd_cluster *c, uint64_t epoch)
{
	const struct qd_conf_header *h = &c->want.header;
	return h->has_old ? 0 : qd_survivor_tiebreaker(&h->votes, qd_epoch_node(epoch), c->config.node_id);
}

void qd_survivor_permit(struct qd_cluster_context *t, const struct qd_permit *permit)
{
	struct qd_cluster *c = t->c;
	struct qd_permit_held *h = &c->survivor.held;
	const uint64_t at = permit->round % QD_ROUNDS_KEPT;
	/* One that comes late may be from before the last change of votes. */
	if (permit->round == 0 || c->answer_round[at] != permit->round || permit->mark == 0 ||
	    qd_mono_before(c->answer_sent[at], c->voter.tag_since) ||
	    (h->permit.epoch == permit->epoch && permit->round <= h->permit.round))
		return;
	h->permit = *permit;
	h->tiebreaker = tiebreaker_here(c, permit->epoch);
	h->since = c->answer_sent[at];
}

/* Its leader forgets it once this node has promised another one a view, installed any, or taken other votes. */
static bool is_valid(const struct qd_cluster *c, struct qd_mono now)
{
	const struct qd_permit_held *h = &c->survivor.held;
	const uint64_t epoch = h->permit.epoch;
	if (epoch == 0 || h->tiebreaker == 0 || c->lease_epoch != epoch || !qd_cluster_lease_runs(c, now))
		return false;
	const bool follows =
		c->want.installed.epoch == epoch &&
		(c->want.promised == epoch || qd_epoch_node(c->want.promised) == c->config.node_id);
	return (follows || !QD_RULE(PERMIT_ENDS)) &&
	       (tiebreaker_here(c, epoch) == h->tiebreaker || !QD_RULE(PERMIT_VOTES));
}

/* The tiebreaker has shown, no earlier than `start`, that the leader has not revoked the permit. */
static void extend(struct qd_cluster_context *t, struct qd_mono start)
{
	struct qd_cluster *c = t->c;
	const struct qd_permit_held *h = &c->survivor.held;
	const struct qd_span stopped = qd_span_ms(h->permit.stopped_ms);
	const struct qd_mono expires = qd_mono_add(h->since, qd_span_mul(stopped, QD_PERMIT_WAITS));
	if (!qd_mono_before(c->lease.start, start) || stopped.ns <= t->times->begin_stop.ns ||
	    (qd_mono_reached(start, expires) && QD_RULE(PERMIT_EXPIRES)) || !QD_RULE(PERMIT_EXTENDS))
		return;
	if (c->survivor.extended.ns != c->lease.start.ns)
		qd_cluster_trace(t, QD_TRACE_LEASE_EXTENDED, qd_epoch_node(h->permit.epoch), h->tiebreaker,
				 0);
	qd_cluster_renew(t, h->permit.epoch, start);
	c->lease.stopped_by = qd_mono_min(c->lease.stopped_by, qd_mono_add(start, stopped));
	c->survivor.extended = start;
}

static struct qd_mono silent_at(const struct qd_cluster *c, const struct qd_times *times)
{
	return qd_mono_add(c->survivor.held.answered, qd_span_mul(times->poll, SILENT_ROUNDS));
}

/* A target that restarts may go back to a key that was revoked, and a copy of the disk keeps one for ever. */
static bool disk_shows_permit(const struct qd_cluster *c)
{
	const struct qd_permit_held *h = &c->survivor.held;
	const struct qd_disk_evidence *e = &c->disk.evidence;
	const bool covered = qd_permit_covers((struct qd_key){h->permit.mark}, e->key);
	return h->permit.epoch != 0 && h->tiebreaker == QD_TIEBREAKER_DISK && !c->disk.held &&
	       (covered || !QD_RULE(PERMIT_KEY)) &&
	       (qd_mono_reached(h->since, e->watched) || !QD_RULE(PERMIT_WATCHED));
}

/* The leader checks only for notes since the last answer that it has. */
static bool has_note(const struct qd_cluster *c)
{
	const struct qd_mono sent = c->disk.evidence.note_sent;
	return sent.ns != 0 &&
	       (qd_mono_before(c->survivor.held.answered, sent) || !QD_RULE(PERMIT_NOTE_FRESH));
}

/* A note makes a living leader wait longer: only when it is silent on the disk, too. */
static struct qd_mono note_at(const struct qd_cluster *c, const struct qd_times *times)
{
	if (!disk_shows_permit(c) || has_note(c))
		return QD_NEVER;
	return qd_mono_max(silent_at(c, times), qd_mono_add(c->disk.evidence.key_seen, overdue_span(times)));
}

static void held_tick(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	struct qd_permit_held *h = &c->survivor.held;
	if (!is_valid(c, t->now))
		*h = (struct qd_permit_held){.answered = h->answered};
	h->wants_note = qd_mono_reached(t->now, note_at(c, t->times));
	t->gate->note_after = h->wants_note ? h->answered : QD_MONO_ZERO;
	if (disk_shows_permit(c) && (QD_RULE(PERMIT_NOTE) ? has_note(c) : h->wants_note))
		extend(t, c->disk.evidence.polled);
}

struct qd_mono qd_survivor_poll_at(const struct qd_cluster *c, const struct qd_times *times)
{
	const struct qd_permit_held *h = &c->survivor.held;
	if (h->permit.epoch == 0 || h->tiebreaker != QD_TIEBREAKER_WITNESS)
		return QD_NEVER;
	const struct qd_mono next = qd_mono_add(c->witness.shown_at, qd_span_div(times->poll, POLLS_A_ROUND));
	return qd_mono_max(silent_at(c, times), next);
}

/* A refused LOCK returns the same information as SHOW. */
static bool witness_shows_permit(const struct qd_cluster *c, const struct qd_witness_answer *a)
{
	const struct qd_permit *p = &c->survivor.held.permit;
	const uint32_t leader = qd_epoch_node(p->epoch);
	const bool unchanged = a->session == p->mark && a->epoch == p->epoch && a->holder == leader;
	return (a->verdict == QD_WITNESS_OK || a->verdict == QD_WITNESS_HELD) &&
	       ((unchanged && a->last == leader) || !QD_RULE(PERMIT_LOCK)) &&
	       (a->age_ns >= (uint64_t)p->overdue_ms * NS_PER_MS || !QD_RULE(PERMIT_OVERDUE));
}

/* ------------------------------------------------ both */

void qd_survivor_witness(struct qd_cluster_context *t, enum qd_witness_ask asked,
			 const struct qd_witness_answer *a)
{
	const struct qd_cluster *c = t->c;
	const bool renews = asked == QD_WITNESS_LOCK || asked == QD_WITNESS_RENEW || asked == QD_WITNESS_PUT;
	if (renews && a->verdict == QD_WITNESS_OK)
		note_renewal(t, a);
	else if (is_valid(c, t->now) && c->survivor.held.tiebreaker == QD_TIEBREAKER_WITNESS &&
		 witness_shows_permit(c, a))
		extend(t, c->witness.asked_at);
}

uint32_t qd_survivor_of(const struct qd_cluster *c)
{
	const struct qd_survivor *s = &c->survivor;
	if (qd_cluster_leads(c))
		return mark_of(c, s->given.tiebreaker) != 0 ? s->given.to : 0;
	const bool witness = s->held.tiebreaker == QD_TIEBREAKER_WITNESS && c->witness.answered &&
			     c->witness.session == s->held.permit.mark;
	return witness || (disk_shows_permit(c) && c->disk.reachable) ? c->config.node_id : 0;
}

void qd_survivor_tick(struct qd_cluster_context *t)
{
	given_tick(t);
	held_tick(t);
}

struct qd_mono qd_survivor_deadline(const struct qd_cluster *c, const struct qd_times *times)
{
	return c->survivor.held.wants_note ? QD_NEVER : note_at(c, times);
}
