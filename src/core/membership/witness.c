/* SPDX-License-Identifier: Apache-2.0 */
/* Requests to the witness: which, when, and what the answers mean (docs/internals/membership.md section 6). */
#include "core/membership/internal.h"

enum {
	QD_WITNESS_PACE_MS = 500, /* after a refusal or silence, at most */
};

/* How long the lock lasts after a renewal: as long as a lease that depends on it. The next holder may have shorter
 * times than this node, and waits by those. */
static struct qd_span lock_lasts(const struct qd_times *times)
{
	const bool longer = times->wait.ns > times->challenge.ns;
	return longer && QD_RULE(LOCK_LASTS) ? times->wait : times->challenge;
}

void qd_tiebreaker_times_grew(struct qd_cluster *c)
{
	/* A renewal that told the witness of shorter times proves nothing for longer ones. */
	if (!QD_RULE(LOCK_GROWS))
		return;
	c->witness.asked_id = 0;
	c->witness.start = QD_MONO_ZERO;
}

/* Notes an epoch that is locked at two witnesses: a node that polls the first would still find the lock of a view whose
 * leader now holds the second. */
static void note_lock(struct qd_witness_voter *w, uint64_t epoch)
{
	if (w->session == 0)
		return; /* the witness ignores a request without its session */
	if (w->locked_epoch == epoch && w->locked_session != w->session)
		w->twice_epoch = epoch;
	w->locked_epoch = epoch;
	w->locked_session = w->session;
}

static void ask(struct qd_cluster_context *t, enum qd_witness_ask what, const struct qd_conf_header *header)
{
	struct qd_cluster *c = t->c;
	struct qd_witness_voter *w = &c->witness;
	if (t->out->count >= QD_ACTIONS_MAX)
		return;
	w->asked_id = ++w->next_id;
	w->asked = what;
	w->asked_at = t->now;
	if (what == QD_WITNESS_SHOW)
		w->shown_at = t->now;
	if (what == QD_WITNESS_LOCK || what == QD_WITNESS_CONFIRM)
		note_lock(w, c->leader.view.epoch);
	/* Nothing may depend on the lock once its release is sent: another node may hold it before the answer
	 * arrives. */
	w->released = what == QD_WITNESS_RELEASE || what == QD_WITNESS_YIELD ||
		      (w->released && what != QD_WITNESS_LOCK);
	struct qd_action *action = &t->out->list[t->out->count++];
	action->kind = QD_ACTION_WITNESS;
	action->u.witness = (struct qd_witness_request){
		.ask = what,
		.session = w->session,
		.id = w->asked_id,
		.node = c->config.node_id,
		.incarnation = c->config.incarnation,
		.epoch = what == QD_WITNESS_RELEASE ? w->epoch : c->leader.view.epoch,
		.challenge_ns = (uint64_t)lock_lasts(t->times).ns,
	};
	if (header == NULL)
		return;
	action->u.witness.tag = header->tag;
	memcpy(action->u.witness.digest, header->digest, QD_DIGEST_BYTES);
	if (what == QD_WITNESS_CONFIRM && qd_voter_confirms_below(c))
		action->u.witness.tag.epoch--;
}

static struct qd_mono pace_end(const struct qd_cluster_context *t)
{
	const struct qd_span pace = qd_span_ms(QD_WITNESS_PACE_MS);
	return qd_mono_add(t->now, pace.ns < t->times->poll.ns ? pace : t->times->poll);
}

/* As soon as the lock can be had, if that comes before the pace: when its holder's last renewal, of which the answer tells,
 * is old enough by the witness's clock, too. */
static struct qd_mono free_by_then(const struct qd_cluster_context *t, const struct qd_witness_answer *a)
{
	const struct qd_span lasts = lock_lasts(t->times);
	const struct qd_mono renewed = {a->age_ns < t->now.ns ? t->now.ns - a->age_ns : 0};
	const struct qd_mono at = qd_mono_add(qd_mono_add(renewed, lasts), qd_span_div(lasts, 250));
	return qd_mono_before(t->now, at) ? qd_mono_min(at, pace_end(t)) : pace_end(t);
}

/* A new or untrusted witness is confirmed by a leader that does not need it. */
static bool must_confirm(const struct qd_cluster *c, struct qd_mono now)
{
	/* Quorum was proved without the witness, by rounds that began after it asked for confirmation. So any node that
	 * led with its earlier store has lost that view. */
	return qd_cluster_leads(c) && c->witness.verdict == QD_WITNESS_UNCONFIRMED &&
	       !c->leader.change_open && !qd_voter_is_unsure(c) && qd_cluster_lease_runs(c, now) &&
	       qd_mono_before(c->witness.unconfirmed_at, qd_leader_proof(c, QD_TIEBREAKER_WITNESS));
}

/* What to ask next; false: nothing. */
static bool due_ask(const struct qd_cluster *c, const struct qd_times *times, struct qd_mono now,
		    enum qd_witness_ask *what)
{
	const struct qd_witness_voter *w = &c->witness;
	const bool counts = (qd_conf_header_tiebreakers(&c->stored.header) & QD_TIEBREAKER_WITNESS) != 0;
	const bool counts_there =
		(qd_conf_header_tiebreakers(&c->leader.header) & QD_TIEBREAKER_WITNESS) != 0;
	const bool leads = qd_cluster_leads(c);
	const bool wanted =
		(leads && counts && qd_leave_serves(c)) || (qd_tiebreaker_proposes(c) && counts_there);
	if (qd_carrier_offers(c) || c->carrier.declines) {
		const bool renewed =
			c->carrier.declines || qd_mono_reached(c->lease.start, c->carrier.offered);
		*what = renewed ? QD_WITNESS_YIELD : QD_WITNESS_PUT;
		return qd_tiebreaker_has_witness(c);
	}
	const bool watches = (c->state == QD_CLUSTER_MEMBER && counts && !c->leaving) ||
			     !qd_mono_is_never(qd_survivor_poll_at(c, times));
	if (!wanted && !qd_tiebreaker_has_witness(c) && watches) {
		*what = QD_WITNESS_SHOW;
		return true;
	}
	if (!wanted) {
		const bool runs = (c->flags & QD_NEWS_RUNS) != 0 ||
				  (c->lease.held && qd_mono_before(now, c->lease.stopped_by));
		const bool uncounted =
			qd_tiebreaker_is_uncounted(c, QD_TIEBREAKER_WITNESS, now, times, runs) &&
			!qd_tiebreaker_successor_knows(c);
		*what = uncounted ? QD_WITNESS_RELEASE : QD_WITNESS_YIELD;
		return qd_tiebreaker_has_witness(c) && c->state != QD_CLUSTER_PREPARING &&
		       (uncounted || qd_tiebreaker_successor_knows(c));
	}
	*what = must_confirm(c, now) ? QD_WITNESS_CONFIRM : QD_WITNESS_LOCK;
	if (w->epoch != c->leader.view.epoch || w->released)
		return true;
	const bool installed = c->stored.installed.epoch == c->leader.view.epoch;
	*what = QD_WITNESS_PUT;
	if (installed && qd_tag_compare(w->tag, c->stored.header.tag) < 0 &&
	    (qd_voter_unadopted(c) & QD_TIEBREAKER_WITNESS) == 0)
		return true;
	*what = QD_WITNESS_RENEW;
	return true;
}

struct qd_mono qd_ask_at(const struct qd_cluster *c, const struct qd_times *times, struct qd_mono now)
{
	const struct qd_witness_voter *w = &c->witness;
	enum qd_witness_ask what;
	if (!c->config.has_witness)
		return QD_NEVER;
	const bool due = due_ask(c, times, now, &what);
	/* An unanswered request is repeated after a poll interval. A member's SHOW delays no other request. */
	if (w->asked_id != 0 && (w->asked != QD_WITNESS_SHOW || !due || what == QD_WITNESS_SHOW))
		return qd_mono_add(w->asked_at, times->poll);
	if (!due)
		return QD_NEVER;
	if (what == QD_WITNESS_SHOW)
		return qd_mono_min(qd_mono_add(w->shown_at, times->renew), qd_survivor_poll_at(c, times));
	if (what == QD_WITNESS_RENEW)
		return qd_mono_max(qd_mono_add(w->start, times->renew), w->ask_after);
	return w->ask_after;
}

/* A proposer names the newest configuration of the promises. */
static const struct qd_conf_header *header_for(const struct qd_cluster *c, enum qd_witness_ask what)
{
	if (what == QD_WITNESS_PUT || what == QD_WITNESS_CONFIRM)
		return &c->stored.header;
	const bool proposes = what == QD_WITNESS_LOCK && c->state == QD_CLUSTER_GETTING_TIEBREAKER;
	return proposes && QD_RULE(PARTITION_IN_TIME) ? &c->leader.header : NULL;
}

void qd_ask_tick(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	struct qd_witness_voter *w = &c->witness;
	enum qd_witness_ask what;
	if (!c->config.has_witness || !qd_mono_reached(t->now, qd_ask_at(c, t->times, t->now)))
		return;
	if (w->asked_id != 0 && w->asked == QD_WITNESS_SHOW &&
	    qd_mono_before(t->now, qd_mono_add(w->asked_at, t->times->poll))) {
		w->asked_id = 0;
	} else if (w->asked_id != 0) {
		w->asked_id = 0;
		w->answered = false;
		/* So long without an answer that nothing can count on it any more: another may hold it. */
		if (qd_mono_reached(t->now, qd_mono_add(w->start, t->times->takeover)))
			w->epoch = 0;
		if (!w->silence_logged)
			qd_cluster_trace(t, QD_TRACE_WITNESS_SILENT, w->asked, 0, 0);
		w->silence_logged = true; /* until it answers */
	}
	if (due_ask(c, t->times, t->now, &what) &&
	    (what != QD_WITNESS_RENEW || qd_mono_reached(t->now, qd_mono_add(w->start, t->times->renew))))
		ask(t, what, header_for(c, what));
}

/* It has seen a configuration that none of us has: the votes might be others. */
static void heed_newer(struct qd_cluster_context *t, const struct qd_witness_answer *a)
{
	struct qd_cluster *c = t->c;
	if (qd_tag_compare(a->tag, c->leader.header.tag) <= 0 || c->state != QD_CLUSTER_GETTING_TIEBREAKER ||
	    !QD_RULE(PARTITION_IN_TIME))
		return;
	if (c->wait != QD_WAIT_NEWER)
		qd_cluster_trace(t, QD_TRACE_NEWER, a->tag.epoch, a->tag.version, 0);
	c->wait = QD_WAIT_NEWER;
	c->witness.tag = a->tag;
	c->witness.epoch = 0;
	c->witness.ask_after = pace_end(t);
	qd_cluster_saw_epoch(c, a->tag.epoch);
}

/* `id` may have led with the witness until `renewed`. If it has promised to this node, it has passed on what it knows of
 * leases; otherwise it is waited for. */
static void note_holder(struct qd_cluster_context *t, uint32_t id, struct qd_mono renewed)
{
	if (renewed.ns != 0 && qd_set_has(~qd_set_of(t->c->config.node_id), id))
		qd_cluster_granted(t->c, id, qd_mono_add(renewed, t->times->wait));
}

static void locked(struct qd_cluster_context *t, const struct qd_witness_answer *a)
{
	struct qd_cluster *c = t->c;
	struct qd_witness_voter *w = &c->witness;
	const bool held = qd_tiebreaker_has_witness(c);
	w->released = false;
	w->epoch = c->leader.view.epoch;
	w->start = w->asked_at;
	w->tag = a->tag;
	memcpy(w->digest, a->digest, QD_DIGEST_BYTES);
	qd_cluster_saw_epoch(c, a->tag.epoch);
	const struct qd_mono renewed = {a->age_ns < t->now.ns ? t->now.ns - a->age_ns : 0};
	w->others = a->last == 0 ? renewed : QD_MONO_ZERO;
	note_holder(t, a->last, renewed);
	/* The last holder may never have led, and have promised before it learnt of the holder before it. */
	if (a->tag.epoch != 0 && QD_RULE(WITNESS_LEADER))
		note_holder(t, qd_epoch_node(a->tag.epoch), renewed);
	heed_newer(t, a); /* a witness of an earlier version grants it all the same */
	if (!held && a->last != 0 && a->last != c->config.node_id)
		qd_carrier_locked(t, a->last, qd_mono_add(renewed, lock_lasts(t->times)));
}

/* A member's SHOW only checks whether its witness is the leader's. */
static void shown(struct qd_cluster_context *t, const struct qd_witness_answer *a)
{
	struct qd_witness_voter *w = &t->c->witness;
	/* One that has granted nothing yet is another one than the leader's. One that cannot read its store says nothing. */
	w->answered = a->verdict == QD_WITNESS_OK || a->verdict == QD_WITNESS_UNCONFIRMED;
	w->silence_logged = false;
	w->last_answer = t->now;
	w->holder = a->holder;
	w->shown_epoch = a->verdict == QD_WITNESS_OK ? a->epoch : 0;
	w->tag = a->tag;
}

void qd_tiebreaker_witness(struct qd_cluster_context *t, const struct qd_witness_answer *a)
{
	struct qd_cluster *c = t->c;
	struct qd_witness_voter *w = &c->witness;
	if (a->id != w->asked_id || a->id == 0 || a->incarnation != c->config.incarnation)
		return; /* of an abandoned request */
	w->session = a->session;
	const enum qd_witness_ask what = w->asked;
	w->asked_id = 0;
	qd_survivor_witness(t, what, a);
	if (what == QD_WITNESS_SHOW) {
		shown(t, a);
		return;
	}
	if (w->verdict != a->verdict || !w->answered)
		qd_cluster_trace(t, QD_TRACE_WITNESS, what, a->verdict, a->holder);
	if (a->verdict == QD_WITNESS_UNCONFIRMED && w->verdict != QD_WITNESS_UNCONFIRMED)
		w->unconfirmed_at = t->now;
	w->verdict = a->verdict;
	w->answered = true;
	w->silence_logged = false;
	w->last_answer = t->now;
	w->holder = a->holder;
	w->granted = a->epoch;
	w->installed = a->tag.epoch;
	qd_cluster_saw_epoch(c, a->epoch);
	if (a->verdict == QD_WITNESS_SESSION)
		return; /* it restarted, or was never met: the same again, addressed to it */
	if (a->verdict != QD_WITNESS_OK) {
		w->ask_after = a->verdict == QD_WITNESS_HELD ? free_by_then(t, a) : pace_end(t);
		/* An unconfirmed witness has lost its grants. It counts again once it is confirmed and locked. */
		if (a->verdict == QD_WITNESS_NOT_HOLDER || a->verdict == QD_WITNESS_OLD_EPOCH ||
		    a->verdict == QD_WITNESS_UNCONFIRMED || what == QD_WITNESS_RELEASE ||
		    what == QD_WITNESS_YIELD)
			w->epoch = 0;
		if (what == QD_WITNESS_LOCK && a->verdict == QD_WITNESS_OLD_TAG)
			heed_newer(t, a);
		return;
	}
	switch (what) {
	case QD_WITNESS_LOCK:
		locked(t, a);
		break;
	case QD_WITNESS_PUT:
	case QD_WITNESS_RENEW: /* a copy of the witness may have this lock, and an older tag */
		if (what == QD_WITNESS_PUT || QD_RULE(VOTER_RENEWED))
			w->tag = a->tag;
		w->start = qd_mono_max(w->start, w->asked_at);
		break;
	case QD_WITNESS_RELEASE:
	case QD_WITNESS_YIELD:
		w->epoch = 0;
		break;
	case QD_WITNESS_CONFIRM:
	case QD_WITNESS_SHOW:
		w->tag = a->tag;
		break;
	case QD_WITNESS_ASK_COUNT:
		QD_UNREACHABLE("witness ask");
	}
}
