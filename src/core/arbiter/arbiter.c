/* SPDX-License-Identifier: Apache-2.0 */
#include "core/arbiter/internal.h"

struct qd_action *qd_arb_act(struct qd_arb_context *t, enum qd_action_kind kind)
{
	qd_assert(t->out->count < QD_ACTIONS_MAX);
	struct qd_action *action = &t->out->list[t->out->count++];
	action->kind = kind;
	return action;
}

void qd_arb_trace(struct qd_arb_context *t, enum qd_trace_code code, uint64_t a, uint64_t b, uint64_t c)
{
	/* An excess trace is dropped, because no decision depends on it. */
	if (t->out->trace_count < QD_TRACES_MAX)
		t->out->traces[t->out->trace_count++] =
			(struct qd_trace){.code = code, .a = a, .b = b, .c = c};
}

/* Which states may follow which (the diagram in arbiter.h). */
static const uint32_t allowed[QD_ARB_STATE_COUNT] = {
	[QD_ARB_STANDBY] =
		1u << QD_ARB_TAKING | 1u << QD_ARB_RETIRING | 1u << QD_ARB_REFUSED | 1u << QD_ARB_OFF |
		1u << QD_ARB_RESET, /* RESET from here and TAKING: with views a group may run without the disk */
	[QD_ARB_TAKING] = 1u << QD_ARB_STANDBY | 1u << QD_ARB_OWNER | 1u << QD_ARB_RETIRING |
			  1u << QD_ARB_REFUSED | 1u << QD_ARB_RESET,
	[QD_ARB_OWNER] =
		1u << QD_ARB_STOPPING | 1u << QD_ARB_RELEASING | 1u << QD_ARB_RETIRING | 1u << QD_ARB_RESET,
	[QD_ARB_STOPPING] = 1u << QD_ARB_RELEASING | 1u << QD_ARB_RETIRING | 1u << QD_ARB_RESET,
	[QD_ARB_RELEASING] = 1u << QD_ARB_RETIRING | 1u << QD_ARB_RESET,
	[QD_ARB_RETIRING] =
		1u << QD_ARB_STANDBY | 1u << QD_ARB_OFF | 1u << QD_ARB_REFUSED | 1u << QD_ARB_RESET,
	[QD_ARB_REFUSED] = 1u << QD_ARB_OFF | 1u << QD_ARB_RESET,
	[QD_ARB_RESET] = 1u << QD_ARB_RETIRING | 1u << QD_ARB_STANDBY,
	[QD_ARB_OFF] = 0,
};

void qd_arb_move(struct qd_arb_context *t, enum qd_arbiter_state to)
{
	struct qd_arbiter *a = t->a;
	qd_assert((allowed[a->state] >> to & 1u) != 0);
	qd_arb_trace(t, QD_TRACE_STATE, a->state, to, a->incarnation);
	a->state = to;
}

bool qd_arb_renewals_left(const struct qd_arbiter *a)
{
	/* The owner reserves enough renewals for the stop of its group. A future owner needs more, to own for a
	 * while. */
	const uint32_t spare = a->state == QD_ARB_OWNER ? QD_RENEWALS_TO_STOP : 2 * QD_RENEWALS_TO_STOP;
	return a->renewal < QD_RENEWAL_MAX - spare;
}

struct qd_key qd_arb_fresh_key(struct qd_arb_context *t)
{
	qd_assert(t->a->renewal < QD_RENEWAL_MAX);
	t->a->renewal++;
	return qd_key_make(t->config->cluster_tag, t->config->node_id, t->a->incarnation, t->a->renewal);
}

bool qd_arb_key_is_mine(const struct qd_arb_context *t, struct qd_key key)
{
	return qd_key_tag(key) == t->config->cluster_tag && qd_key_node(key) == t->config->node_id &&
	       qd_key_incarnation(key) == (t->a->incarnation & QD_INCARNATION_KEY_MASK) &&
	       qd_key_renewal(key) != 0 && qd_key_renewal(key) <= t->a->renewal;
}

bool qd_arb_is_member(const struct qd_arb_context *t, uint32_t node_id)
{
	return node_id >= QD_NODE_ID_MIN && node_id <= QD_NODE_ID_MAX &&
	       (t->config->members >> (node_id - 1) & 1u) != 0;
}

static struct qd_span longer(struct qd_span own, uint64_t recorded_ns)
{
	if (QD_RULE(RECORD_TIMES) && recorded_ns > (uint64_t)own.ns)
		own.ns = (int64_t)recorded_ns; /* the codec refuses more than an hour */
	return own;
}

struct qd_span qd_arb_challenge_span(const struct qd_node *n)
{
	return longer(n->config.times.challenge, n->arbiter.newest.challenge_ns);
}

struct qd_span qd_arb_wait(const struct qd_node *n)
{
	return longer(n->config.times.wait, n->arbiter.newest.wait_ns);
}

bool qd_arb_times_tick(struct qd_arb_context *t)
{
	struct qd_arbiter *a = t->a;
	if (!a->times_pending || (a->state != QD_ARB_OWNER && a->state != QD_ARB_STANDBY))
		return false;
	const struct qd_times *before = &t->node->config.times;
	const bool longer_ones =
		t->config->has_cluster && (a->next_times.wait.ns > before->wait.ns ||
					   a->next_times.challenge.ns > before->challenge.ns);
	if (longer_ones && qd_change_is_open(&t->node->cluster) && QD_RULE(TIMES_EVERYWHERE))
		return false;
	/* An owner whose lease would grow first makes it known; rounds that begin later may use it. */
	const bool known = a->mine.challenge_ns >= (uint64_t)a->next_times.challenge.ns &&
			   a->mine.wait_ns >= (uint64_t)a->next_times.wait.ns;
	if (a->state == QD_ARB_OWNER && !known && QD_RULE(RECORD_TIMES)) {
		qd_batch_begin(t, QD_STEP_WRITE_TIMES, a->own.path, qd_arb_timeout_span(t, a->own.path));
		qd_batch_write_times(t, &a->next_times);
		return true;
	}
	if (longer_ones) {
		qd_tiebreaker_times_grew(&t->node->cluster);
		qd_leader_times_grew(&t->node->cluster);
	}
	if (a->next_times.poll.ns > before->poll.ns)
		t->node->cluster.steady_at = QD_NEVER;
	t->node->config.times = a->next_times;
	a->times_pending = false;
	qd_arb_trace(t, QD_TRACE_TIMES, (uint64_t)t->times->renew.ns, 0, 0);
	return false;
}

void qd_arb_announce(struct qd_arb_context *t, bool mine)
{
	if (t->config->has_cluster)
		return; /* there the lease is announced, not the disk */
	struct qd_action *action = qd_arb_act(t, QD_ACTION_OWNER);
	action->u.owner.mine = mine;
	action->u.owner.epoch = mine ? t->a->own.epoch : 0;
}

bool qd_arb_disk_is_free(const struct qd_arb_context *t)
{
	if (!t->config->has_cluster)
		return !t->config->has_group || qd_group_is_stopped(&t->node->group) ||
		       !QD_RULE(RELEASE_AFTER_STOP);
	/* No node waits for a group whose stop is late, so that group must not keep the disk from others. */
	const struct qd_cluster *c = &t->node->cluster;
	const bool late = c->config.has_groups && t->node->group.state == QD_GROUP_UNKNOWN &&
			  qd_mono_reached(t->now, c->until[c->config.node_id - 1]);
	const bool runs = !qd_group_is_stopped(&t->node->group) && !late;
	return qd_tiebreaker_disk_is_free(c, t->now, t->times, runs);
}

void qd_arb_reply(struct qd_arb_context *t, enum qd_reply reply)
{
	qd_arb_trace(t, QD_TRACE_REPLY, reply, 0, 0);
	qd_arb_act(t, QD_ACTION_REPLY)->u.reply = reply;
}

void qd_arb_init(struct qd_node *n, struct qd_mono now)
{
	const struct qd_node_config *c = &n->config;
	struct qd_arbiter *a = &n->arbiter;

	memset(a, 0, sizeof(*a));
	a->state = QD_ARB_STANDBY;
	a->hold = QD_HOLD_NO_PATH;
	a->incarnation = c->incarnation;
	a->rand.state = c->seed;
	a->known = c->known_disk;
	a->disk_is_stored = !qd_uuid_is_none(a->known.uuid);
	for (uint32_t id = QD_NODE_ID_MIN; id <= QD_NODE_ID_MAX; id++)
		if ((c->members >> (id - 1) & 1u) != 0)
			a->member_top = id;
	/* With views, nodes can be added at run time, so the driver reads at least so many records. */
	if (c->has_cluster && a->member_top < QD_RECORDS_LEAST)
		a->member_top = QD_RECORDS_LEAST;
	a->next_poll = now;
	a->taking.preempted_at = QD_NEVER;
	for (uint32_t i = 0; i < QD_PATHS_MAX; i++)
		a->paths[i].retry_at = i < c->path_count ? now : QD_NEVER;
}

/* After a late step the disk is polled once more before any action, as in the TILT mode of Redis Sentinel. */
static void notice_late(struct qd_arb_context *t)
{
	/* What was due before the last step already could only become possible with it. */
	const struct qd_mono due = qd_mono_max(qd_node_deadline(t->node), t->node->now);
	if (qd_mono_is_never(due) || !qd_mono_before(due, t->now))
		return;
	const struct qd_span late = qd_mono_sub(t->now, due);
	if (late.ns <= t->times->slack.ns)
		return;
	t->a->observe = true;
	t->late = true;
	t->a->stats.late_steps++;
	qd_arb_trace(t, QD_TRACE_LATE_STEP, (uint64_t)late.ns, 0, 0);
}

/* An expired lease ends before any event is handled. */
static void check_lease(struct qd_arb_context *t)
{
	if (t->a->state != QD_ARB_OWNER || !QD_RULE(LEASE_STOP))
		return;
	const struct qd_lease *l = &t->node->lease;
	if (qd_lease_runs(l, t->now))
		return;
	qd_arb_trace(t, QD_TRACE_LEASE_OVER, (uint64_t)qd_mono_sub(t->now, l->start).ns, 0, 0);
	qd_leave_stop(t);
}

static void tick(struct qd_arb_context *t)
{
	switch (t->a->state) {
	case QD_ARB_STANDBY:
		qd_watch_tick(t);
		break;
	case QD_ARB_TAKING:
		qd_take_tick(t);
		break;
	case QD_ARB_OWNER:
		qd_defend_tick(t);
		break;
	case QD_ARB_STOPPING:
	case QD_ARB_RELEASING:
	case QD_ARB_RETIRING:
		qd_leave_tick(t);
		break;
	case QD_ARB_REFUSED:
		if (t->a->shutdown && !t->node->leftovers) {
			qd_arb_move(t, QD_ARB_OFF);
			(void)qd_arb_act(t, QD_ACTION_OFF);
		}
		break;
	case QD_ARB_RESET: /* what must have stopped may still run: until the reset, or the proof of the stop */
	case QD_ARB_OFF:
	case QD_ARB_STATE_COUNT:
		break;
	}
}

void qd_arb_before(struct qd_arb_context *t)
{
	notice_late(t);
	check_lease(t);
}

void qd_arb_after(struct qd_arb_context *t)
{
	/* A new state must get its tick in the same step. The loop ends, because no cycle of the diagram is possible
	 * without an external answer. */
	for (int i = 0; i < QD_ARB_STATE_COUNT; i++) {
		const enum qd_arbiter_state before = t->a->state;
		tick(t);
		if (t->a->state == before)
			break;
	}
	if (t->a->state != QD_ARB_OFF && t->a->state != QD_ARB_RESET && t->a->state != QD_ARB_REFUSED)
		qd_path_tick(t);
}

void qd_arb_shutdown(struct qd_arb_context *t)
{
	if (!t->a->shutdown)
		qd_arb_trace(t, QD_TRACE_SHUTDOWN, 0, 0, 0);
	t->a->shutdown = true;
	t->a->successor_mode = false;
}

struct qd_mono qd_arb_deadline(const struct qd_node *n)
{
	const struct qd_arbiter *a = &n->arbiter;
	struct qd_mono d = qd_path_deadline(a);

	if (!qd_batch_idle(a))
		d = qd_mono_min(d, a->batch.deadline);
	if (qd_mono_before(n->now, a->comparing.next_at))
		d = qd_mono_min(d, a->comparing.next_at);
	if (a->comparing.undecided != 0 && qd_mono_before(n->now, a->comparing.again_at))
		d = qd_mono_min(d, a->comparing.again_at);
	switch (a->state) {
	case QD_ARB_STANDBY:
		return qd_mono_min(d, qd_watch_deadline(n));
	case QD_ARB_TAKING:
		return qd_mono_min(d, qd_take_deadline(n));
	case QD_ARB_OWNER:
		return qd_mono_min(d, qd_defend_deadline(n));
	case QD_ARB_STOPPING:
	case QD_ARB_RELEASING:
	case QD_ARB_RETIRING:
		return qd_mono_min(d, qd_leave_deadline(a));
	case QD_ARB_REFUSED:
	case QD_ARB_RESET:
	case QD_ARB_OFF:
		return QD_NEVER;
	case QD_ARB_STATE_COUNT:
		break;
	}
	QD_UNREACHABLE("arbiter state");
}

void qd_arbiter_status_get(const struct qd_node *n, struct qd_arbiter_status *out)
{
	const struct qd_arbiter *a = &n->arbiter;
	const bool owner = a->state == QD_ARB_OWNER;
	*out = (struct qd_arbiter_status){
		.state = a->state,
		.hold = a->hold,
		.incarnation = a->incarnation,
		.epoch = owner ? a->own.epoch : 0,
		.owner_node = a->observation.known && a->observation.held && !qd_watch_holder_released(a)
				      ? qd_key_node(a->observation.holder)
				      : 0,
		.owner_epoch = a->newest.epoch,
		.owner_record = a->newest.state,
		.observation = a->observation,
		.aptpl = a->aptpl,
		.preempt_and_abort = !a->no_abort,
		.capabilities_known = a->caps_known,
		.successor = a->newest.state == QD_RECORD_TAKEN ? a->newest.successor : 0,
		.path_count = n->config.path_count,
		.renewing_path = owner ? a->own.path : a->poll_path,
		.stats = a->stats,
	};
	memcpy(out->paths, a->paths, sizeof(out->paths));
	memcpy(out->other_machine_id, a->other_machine_id, sizeof(out->other_machine_id));
	memcpy(out->other_boot_id, a->other_boot_id, sizeof(out->other_boot_id));
	memcpy(out->disk_uuid, a->seen_uuid, sizeof(out->disk_uuid));
	memcpy(out->disk_successor, a->seen_successor, sizeof(out->disk_successor));
	out->known_disk = a->known;
	if (owner && a->own.path < n->config.path_count)
		out->key = a->paths[a->own.path].key;
}
