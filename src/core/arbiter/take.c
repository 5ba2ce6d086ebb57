/* SPDX-License-Identifier: Apache-2.0 */
/* TAKING: register, preempt (or reserve), verify, preempt the other keys, read all records, write the own
 * one, one full round, announce. Each step after the last (arbitration.md section 3). */
#include "core/arbiter/internal.h"

static bool preempts_itself(const struct qd_arb_context *t)
{
	return !t->a->taking.by_reserve && qd_key_node(t->a->taking.target) == t->config->node_id;
}

/* A retry is normally immediate, because the observation has changed. Repeated failures are paced. */
static void note_failure(struct qd_arb_context *t)
{
	if (++t->a->take_failures > 2)
		t->a->take_after = qd_mono_add(t->now, t->times->poll);
}

/* Nothing was sent that could have made this node the holder: poll again. */
static void back_to_standby(struct qd_arb_context *t)
{
	struct qd_arbiter *a = t->a;
	qd_assert(!a->taking.exposed);
	note_failure(t);
	qd_watch_enter(t);
}

static void give_up(struct qd_arb_context *t, enum qd_step at, enum qd_outcome why)
{
	qd_arb_trace(t, QD_TRACE_TAKE_FAILED, at, why, 0);
	if (!t->a->taking.exposed) {
		back_to_standby(t);
		return;
	}
	note_failure(t);
	qd_leave_retire(t);
}

static void ask_holder(struct qd_arb_context *t)
{
	qd_batch_begin(t, QD_STEP_TAKEN, t->a->taking.path, qd_arb_timeout_span(t, t->a->taking.path));
	qd_batch_ask(t, QD_ROLE_RESERVATION);
	qd_batch_ask(t, QD_ROLE_KEYS);
	qd_batch_ask(t, QD_ROLE_RECORDS);
}

static void preempt_holder(struct qd_arb_context *t)
{
	struct qd_taking *k = &t->a->taking;
	k->exposed = true;
	if (qd_mono_is_never(k->preempted_at))
		k->preempted_at = t->now;
	t->a->stats.preempts++;
	if (!k->by_reserve && !k->left_unreserved) {
		/* The key that is C old, not the one that holds now: a swap inside the target, no window. */
		qd_batch_preempt(t, QD_STEP_PREEMPT, k->path, k->target);
		return;
	}
	qd_batch_begin(t, QD_STEP_PREEMPT, k->path, qd_arb_timeout_span(t, k->path));
	qd_batch_out(t, &(struct qd_pr_out_args){
				.action = QD_PR_RESERVE,
				.type = QD_PR_TYPE_WRITE_EXCLUSIVE,
				.key = t->a->paths[k->path].key,
			});
}

static void register_key(struct qd_arb_context *t)
{
	struct qd_taking *k = &t->a->taking;
	if (!k->by_reserve && qd_key_node(k->target) == t->config->node_id) {
		/* LIO keeps the registration of an initiator over sessions and restarts of this process: then the
		 * reservation follows the new key, and this command is the preempt. */
		k->exposed = true;
		k->preempted_at = t->now;
	}
	qd_batch_register_fresh(t, QD_STEP_TAKE_REGISTER, k->path);
}

void qd_take_begin(struct qd_arb_context *t, const struct qd_taking *plan)
{
	struct qd_arbiter *a = t->a;
	a->taking = *plan;
	qd_arb_move(t, QD_ARB_TAKING);
	if (qd_key_is_none(a->paths[plan->path].key))
		register_key(t);
	else
		preempt_holder(t);
}

/* What to do with an answer other than GOOD. A unit attention means that the command was not executed: again. */
static void not_good(struct qd_arb_context *t, const struct qd_batch *b,
		     void (*again)(struct qd_arb_context *))
{
	struct qd_taking *k = &t->a->taking;
	const enum qd_outcome o = qd_batch_worst(b);
	const bool retry = qd_outcome_is_unit_attention(o) || o == QD_OUTCOME_BUSY;

	if (retry && k->retries < QD_RETRIES_MAX && qd_path_ready(t->a, k->path)) {
		k->retries++;
		again(t);
		return;
	}
	give_up(t, b->step, o);
}

static void registered(struct qd_arb_context *t, const struct qd_batch *b)
{
	struct qd_taking *k = &t->a->taking;
	const enum qd_outcome o = b->outcome[QD_ROLE_OUT];
	if (o == QD_OUTCOME_UNSUPPORTED && k->retries < QD_RETRIES_MAX) {
		k->retries++; /* APTPL refused: qd_batch_learn() noted it */
		register_key(t);
		return;
	}
	if (o != QD_OUTCOME_GOOD) {
		not_good(t, b, register_key);
		return;
	}
	k->registered = true;
	if (k->exposed)
		ask_holder(t);
	else
		preempt_holder(t);
}

static void holder_preempted(struct qd_arb_context *t, const struct qd_batch *b)
{
	struct qd_taking *k = &t->a->taking;
	const enum qd_outcome o = b->outcome[QD_ROLE_OUT];
	if (o == QD_OUTCOME_GOOD) {
		k->preempted = !k->by_reserve;
		if (k->preempted && !preempts_itself(t) && QD_RULE(TIEBREAKER_TAKEN))
			t->a->taken_from = qd_key_node(k->target);
		ask_holder(t);
		return;
	}
	if (k->left_unreserved) {
		not_good(t, b, preempt_holder);
		return;
	}
	const bool refused = o == QD_OUTCOME_UNSUPPORTED && !k->by_reserve;
	if ((refused || o == QD_OUTCOME_BUSY) && k->retries < QD_RETRIES_MAX) {
		k->retries++; /* PREEMPT AND ABORT refused: PREEMPT; busy: once more */
		preempt_holder(t);
		return;
	}
	if (o == QD_OUTCOME_CONFLICT && !k->by_reserve && !QD_RULE(PREEMPT_SEEN_KEY)) {
		ask_holder(t); /* mutant: whichever key holds now is preempted next */
		return;
	}
	if (qd_outcome_not_executed(o) || o == QD_OUTCOME_CONFLICT) {
		/* Another node was faster, the defender has renewed, or a unit attention reports a change: poll
		 * again. */
		qd_arb_trace(t, QD_TRACE_TAKE_CONFLICT, b->step, 0, 0);
		k->exposed = false;
		if (k->by_reserve)
			t->a->reserve_failures++;
		back_to_standby(t);
		return;
	}
	give_up(t, b->step, o);
}

static void back_out(struct qd_arb_context *t)
{
	t->a->reserve_failures++;
	qd_batch_begin(t, QD_STEP_BACK_OUT, t->a->taking.path, qd_arb_timeout_span(t, t->a->taking.path));
	qd_batch_out(t, &(struct qd_pr_out_args){
				.action = QD_PR_RELEASE,
				.type = QD_PR_TYPE_WRITE_EXCLUSIVE,
				.key = t->a->paths[t->a->taking.path].key,
			});
}

/* Case 3: an unreserved disk that changed between the last poll and the RESERVE had an owner. */
static bool reserve_is_stale(struct qd_arb_context *t, const struct qd_batch *b)
{
	const struct qd_arbiter *a = t->a;
	const struct qd_taking *k = &a->taking;
	if (!k->by_reserve || k->rechecked || !QD_RULE(UNRESERVED_RECHECK))
		return false;
	if (k->released) {
		if (a->newest.state == QD_RECORD_RELEASED && a->newest.epoch == k->released_epoch)
			return false;
		qd_arb_trace(t, QD_TRACE_TAKE_RECORD, 0, 0, 0);
		return true;
	}
	/* Case 20: a target that does not count this node's key does not count a renewal, which is recorded then. */
	const uint32_t moved = b->reservation.generation - k->generation;
	const bool by_own_key =
		moved == (k->registered ? 1 : 0) || (moved == 0 && QD_RULE(OWN_KEY_UNCOUNTED));
	if (by_own_key && a->observation.known && !qd_watch_was_taken(a))
		return false;
	qd_arb_trace(t, QD_TRACE_TAKE_CHANGED, k->generation, b->reservation.generation, 0);
	return true;
}

static void read_records(struct qd_arb_context *t)
{
	qd_batch_begin(t, QD_STEP_TAKE_RECORDS, t->a->taking.path, qd_arb_timeout_span(t, t->a->taking.path));
	qd_batch_ask(t, QD_ROLE_RECORDS);
}

/* Preempts the next key that no path of this process has: the loser's, those left by earlier takeovers, and those of
 * this node's earlier sessions. A live challenger among them finds out when it preempts. */
static void clean(struct qd_arb_context *t)
{
	struct qd_arbiter *a = t->a;
	if (a->keys_next < a->keys_count && QD_RULE(PREEMPT_OTHER_KEYS)) {
		qd_batch_preempt(t, QD_STEP_CLEAN, a->taking.path, a->keys[a->keys_next++]);
		return;
	}
	const bool all = a->keys_count < QD_KEYS_READ_MAX || !QD_RULE(PREEMPT_OTHER_KEYS) ||
			 a->taking.retries++ >= QD_RETRIES_MAX;
	if (!all) {
		ask_holder(t); /* the list was full: there may be more */
		return;
	}
	a->taking.compares = true;
	a->comparing.undecided = 0; /* now there is a reservation to be seen */
	a->comparing.next_at = t->now;
}

/* Case 20: the preempt has removed the holder without taking its place. Any lease since the observation has a record. */
static bool reserve_after_preempt(struct qd_arb_context *t, const struct qd_batch *b)
{
	struct qd_taking *k = &t->a->taking;
	if (b->reservation.held || !b->key_is_listed || !k->preempted || !k->lapsed || k->left_unreserved ||
	    qd_watch_was_taken(t->a) || !QD_RULE(RESERVE_AFTER_PREEMPT))
		return false;
	qd_arb_trace(t, QD_TRACE_LEFT_UNRESERVED, k->target.value, 0, 0);
	k->left_unreserved = true;
	preempt_holder(t);
	return true;
}

static void holder_known(struct qd_arb_context *t, const struct qd_batch *b)
{
	struct qd_arbiter *a = t->a;
	struct qd_taking *k = &a->taking;
	const struct qd_pr_reservation *r = &b->reservation;
	const struct qd_key mine = a->paths[k->path].key;

	if (!qd_batch_all_good(b)) {
		not_good(t, b, ask_holder);
		return;
	}
	if (reserve_after_preempt(t, b))
		return;
	const bool holder = r->held && qd_key_equal(r->holder, mine) && r->type == QD_PR_TYPE_WRITE_EXCLUSIVE;
	if (!holder && !QD_RULE(PREEMPT_SEEN_KEY) && !k->by_reserve && r->held &&
	    k->retries < QD_RETRIES_MAX) {
		k->retries++;
		k->target = r->holder;
		preempt_holder(t); /* mutant */
		return;
	}
	if (!holder && QD_RULE(VERIFY_HOLDER)) {
		if (!k->by_reserve && r->held && qd_key_equal(r->holder, k->target) &&
		    k->retries < QD_RETRIES_MAX) {
			k->retries++; /* registering did not carry the reservation along: now preempt */
			preempt_holder(t);
			return;
		}
		qd_arb_trace(t, QD_TRACE_TAKE_NOT_HOLDER, r->holder.value, mine.value, 0);
		qd_leave_retire(t);
		return;
	}
	if (reserve_is_stale(t, b)) {
		back_out(t);
		return;
	}
	if (!k->by_reserve && qd_watch_was_taken(a)) { /* the key that was preempted had come back */
		qd_arb_trace(t, QD_TRACE_TAKE_RECORD, 0, 0, 0);
		qd_leave_retire(t);
		return;
	}
	k->rechecked = true;
	clean(t);
}

static void cleaned(struct qd_arb_context *t, const struct qd_batch *b)
{
	const enum qd_outcome o = b->outcome[QD_ROLE_OUT];
	qd_arb_trace(t, QD_TRACE_CLEANED, b->rest_key.value, o, 0);
	if (o == QD_OUTCOME_GOOD) {
		clean(t);
	} else if (o == QD_OUTCOME_CONFLICT || qd_outcome_not_executed(o)) {
		/* The key is gone, or a unit attention: what is registered and who holds is asked again. */
		if (t->a->taking.retries++ >= QD_RETRIES_MAX)
			give_up(t, b->step, o);
		else
			ask_holder(t);
	} else {
		give_up(t, b->step, o);
	}
}

static void write_record(struct qd_arb_context *t)
{
	struct qd_arbiter *a = t->a;
	struct qd_taking *k = &a->taking;
	const uint64_t counter = QD_RULE(EPOCH_ABOVE_ALL) ? a->max_counter : qd_epoch_counter(a->mine.epoch);
	const uint64_t least = t->node->gate.least;
	k->epoch = qd_epoch_make(counter + 1 < least ? least : counter + 1, t->config->node_id);
	if (k->released && t->config->has_cluster)
		a->inherited_end = qd_mono_add(t->now, qd_arb_wait(t->node));
	qd_batch_begin(t, QD_STEP_TAKE_WRITE, k->path, qd_arb_timeout_span(t, k->path));
	qd_batch_write(t, QD_RECORD_TAKEN, k->epoch, 0, 0);
}

static void last_round(struct qd_arb_context *t)
{
	const struct qd_taking *k = &t->a->taking;
	qd_batch_round(t, QD_STEP_LAST_ROUND, k->path, t->a->paths[k->path].key);
}

/* A target that has forgotten its last seconds shows an earlier key than that of the recorded owner, whose leases still run. */
static uint32_t owner_before(const struct qd_taking *k)
{
	if (k->by_reserve)
		return k->recorded;
	return k->recorded == qd_key_node(k->target) || !QD_RULE(TIEBREAKER_RECORDED) ? qd_key_node(k->target)
										      : 0;
}

static void announce(struct qd_arb_context *t, struct qd_mono round_start)
{
	struct qd_arbiter *a = t->a;
	const struct qd_taking *k = &a->taking;
	a->own = (struct qd_owning){
		.epoch = k->epoch,
		.path = k->path,
		.start_at = k->start_at,
		.earlier_end = k->released ? QD_MONO_ZERO : k->start_at,
		.preempted_node = preempts_itself(t) && a->taken_from != 0 ? a->taken_from : owner_before(k),
		.generation = a->observation.generation,
		.listed_after = a->observation.holder,
		.scrub = true, /* once at the beginning: what others left registered */
	};
	a->max_counter =
		qd_epoch_counter(k->epoch) > a->max_counter ? qd_epoch_counter(k->epoch) : a->max_counter;
	a->stats.takeovers++;
	a->take_failures = 0;
	a->taken_from = 0;
	qd_defend_enter(t, round_start);
}

/* What this round read is the record that was written: it is durable, readable and this disk's. */
static bool record_read_back(const struct qd_arbiter *a)
{
	return a->mine.epoch == a->taking.epoch && a->mine.state == QD_RECORD_TAKEN;
}

static void round_done(struct qd_arb_context *t, const struct qd_batch *b)
{
	struct qd_arbiter *a = t->a;
	const struct qd_taking *k = &a->taking;
	if (!qd_batch_all_good(b)) {
		not_good(t, b, ask_holder);
		return;
	}
	const struct qd_pr_reservation *r = &b->reservation;
	const bool holder =
		r->held && qd_key_equal(r->holder, b->key) && r->type == QD_PR_TYPE_WRITE_EXCLUSIVE;
	if ((!holder && QD_RULE(VERIFY_HOLDER)) ||
	    (a->newest.epoch > k->epoch && QD_RULE(RECORD_NEWER_STOPS)) ||
	    (!record_read_back(a) && QD_RULE(RECORD_BEFORE_ANNOUNCE))) {
		/* SIMPLE commands may change places: a contradiction means "ask again", here with all checks. */
		if (a->taking.retries++ < QD_RETRIES_MAX && a->newest.epoch <= k->epoch) {
			ask_holder(t);
			return;
		}
		qd_arb_trace(t, QD_TRACE_TAKE_NOT_HOLDER, r->holder.value, b->key.value, 0);
		qd_leave_retire(t);
		return;
	}
	qd_watch_observed(t, b);
	/* The own epoch is on the disk, and on any that follows it: a copy without it is older. */
	qd_disk_note(t);
	announce(t, QD_RULE(TAKEOVER_LEASE) ? b->started : t->now);
}

static struct qd_mono expires_at(const struct qd_node *n)
{
	const struct qd_taking *k = &n->arbiter.taking;
	return QD_RULE(TAKEOVER_EXPIRES) ? qd_mono_add(k->preempted_at, n->config.times.begin_stop)
					 : QD_NEVER;
}

static bool expired(struct qd_arb_context *t, enum qd_step at)
{
	if (!qd_mono_reached(t->now, expires_at(t->node)))
		return false;
	qd_arb_trace(t, QD_TRACE_TAKE_EXPIRED, at,
		     (uint64_t)qd_mono_sub(t->now, t->a->taking.preempted_at).ns, 0);
	qd_leave_retire(t);
	return true;
}

static void recorded(struct qd_arb_context *t, const struct qd_batch *b)
{
	if (QD_RULE(LAST_ROUND))
		last_round(t);
	else
		announce(t, b->started);
}

void qd_take_done(struct qd_arb_context *t, const struct qd_batch *b)
{
	if (expired(t, b->step))
		return;
	if (!qd_path_ready(t->a, b->path)) {
		give_up(t, b->step, QD_OUTCOME_UNKNOWN);
		return;
	}
	if (b->step == QD_STEP_TAKE_REGISTER) {
		registered(t, b);
	} else if (b->step == QD_STEP_PREEMPT) {
		holder_preempted(t, b);
	} else if (b->step == QD_STEP_TAKEN) {
		holder_known(t, b);
	} else if (b->step == QD_STEP_CLEAN) {
		cleaned(t, b);
	} else if (b->step == QD_STEP_TAKE_RECORDS) {
		if (!qd_batch_all_good(b))
			not_good(t, b, read_records);
		else if (QD_RULE(RECORD_BEFORE_ANNOUNCE))
			write_record(t);
		else
			last_round(t);
	} else if (b->step == QD_STEP_TAKE_WRITE) {
		if (!qd_batch_all_good(b))
			not_good(t, b, ask_holder);
		else
			recorded(t, b);
	} else if (b->step == QD_STEP_LAST_ROUND) {
		round_done(t, b);
	} else {
		qd_assert(b->step == QD_STEP_BACK_OUT);
		qd_leave_retire(t);
	}
}

void qd_take_tick(struct qd_arb_context *t)
{
	struct qd_taking *k = &t->a->taking;
	if (expired(t, t->a->batch.step) || !k->compares || !qd_batch_idle(t->a))
		return;
	if (!qd_path_ready(t->a, k->path)) {
		give_up(t, QD_STEP_COMPARE, QD_OUTCOME_UNKNOWN);
	} else if (qd_compare_is_due(t, k->path) && QD_RULE(PATHS_BEFORE_TAKE)) {
		(void)qd_compare_tick(t, k->path); /* or after its pause */
	} else {
		k->compares = false;
		read_records(t);
	}
}

struct qd_mono qd_take_deadline(const struct qd_node *n)
{
	return expires_at(n);
}
