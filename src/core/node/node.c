/* SPDX-License-Identifier: Apache-2.0 */
#include "core/node.h"
#include "core/arbiter/internal.h"

#include <stddef.h>

static struct qd_arb_context context_of(struct qd_node *n, struct qd_actions *out)
{
	return (struct qd_arb_context){
		.node = n,
		.a = &n->arbiter,
		.config = &n->config,
		.times = &n->config.times,
		.now = n->now,
		.out = out,
	};
}

/* When something is due, the exchanges of the links apart. */
static struct qd_mono due_but_links(const struct qd_node *n)
{
	const struct qd_mono d = qd_mono_min(qd_arb_deadline(n), qd_group_deadline(&n->group));
	if (!n->config.has_cluster)
		return d;
	return qd_mono_min(qd_mono_min(d, qd_cluster_deadline(&n->cluster, &n->config.times)),
			   qd_acting_deadline(n));
}

void qd_node_init(struct qd_node *n, const struct qd_node_config *config, struct qd_mono now)
{
	qd_assert((config->path_count >= 1 || config->has_cluster) && config->path_count <= QD_PATHS_MAX);
	qd_assert(config->node_id >= QD_NODE_ID_MIN && config->node_id <= QD_NODE_ID_MAX);
	qd_assert((config->members >> (config->node_id - 1) & 1u) != 0);
	qd_assert(config->cluster_tag != 0 && config->incarnation != 0);
	qd_assert(qd_times_check(&config->times).verdict == QD_TIMES_OK);

	memset(n, 0, sizeof(*n));
	n->config = *config;
	n->now = now;
	n->gate.take = n->gate.bids = !config->has_cluster;
	qd_arb_init(n, now);
	if (config->has_cluster) {
		qd_links_init(&n->links, &config->links, now);
		qd_cluster_init(&n->cluster, &config->cluster, now);
		n->cluster.config.peers = config->links.peers;
	}
	n->leftovers = config->has_group &&
		       (config->has_cluster ? QD_RULE(LEFTOVERS_RUN) : QD_RULE(LEFTOVERS_FIRST));
	if (n->leftovers)
		n->group.state = QD_GROUP_ONLINE; /* until a stop proves otherwise */
	n->due = due_but_links(n);
}

/* ------------------------------------------------ views */

static struct qd_cluster_context cluster_context(struct qd_arb_context *t)
{
	return (struct qd_cluster_context){
		.c = &t->node->cluster,
		.times = t->times,
		.now = t->now,
		.out = t->out,
		.gate = &t->node->gate,
		.runs = !qd_group_is_stopped(&t->node->group),
		.acts = t->config->has_group ? !qd_group_is_stopped(&t->node->group)
					     : t->node->announced != 0,
		.gives_up = t->node->group.moves,
		.must_reset = t->a->state == QD_ARB_RESET,
		.late = t->late,
	};
}

/* What the arbiter knows of the disk, for the views. */
static void show_disk(struct qd_node *n)
{
	const struct qd_arbiter *a = &n->arbiter;
	const struct qd_observation *s = &a->observation;
	const bool owner = a->state == QD_ARB_OWNER && qd_lease_runs(&n->lease, n->now);
	n->cluster.disk = (struct qd_disk_voter){
		.held = owner,
		.epoch = owner ? a->own.epoch : 0,
		.start = owner ? n->lease.start : QD_MONO_ZERO,
		.earlier_end = owner ? a->own.earlier_end : QD_MONO_ZERO,
		.before = a->own.preempted_node,
		.slots_known = owner && a->own.slots_known,
		.header = a->own.slots,
		.holder = s->known && s->held && !qd_watch_holder_released(a) ? qd_key_node(s->holder) : 0,
		.holder_incarnation = s->known && s->held ? qd_key_incarnation(s->holder) : 0,
		.renewals_until =
			s->known && s->held ? qd_mono_add(s->since, qd_arb_challenge_span(n)) : QD_MONO_ZERO,
		.takeable = (a->takeable && qd_path_ready(a, a->poll_path)) || a->state == QD_ARB_TAKING,
		/* A node that waits for its reset no longer polls, so its last observation says nothing about its
		 * leader. */
		.reachable = a->state != QD_ARB_RESET && qd_path_ready(a, owner ? a->own.path : a->poll_path),
		.replacement = owner ? a->own.replacement : (struct qd_replacement){0},
		.replaced = a->replaced,
		.records_known = a->records_known,
		.owners = a->max_counter,
		.answered = owner ? a->own.answered : QD_MONO_ZERO,
	};
	qd_evidence_show(n, &n->cluster.disk.evidence);
}

/* Exchanges and news use no part of the union, so it is not copied. */
static void send_packets(struct qd_arb_context *t, const struct qd_link_sends *sends)
{
	for (uint32_t i = 0; i < sends->count; i++) {
		if (t->out->send_count >= QD_SENDS_MAX || t->out->count >= QD_ACTIONS_MAX)
			return; /* as if it were lost */
		struct qd_msg *m = &t->out->sends[t->out->send_count];
		memcpy(m, &sends->list[i].msg, offsetof(struct qd_msg, news));
		qd_news_copy(&m->news, &t->node->cluster.news);
		m->news.flags &= qd_links_flags(&t->node->links, m->to);
		struct qd_action *action = qd_arb_act(t, QD_ACTION_SEND);
		action->u.send.index = t->out->send_count++;
		action->u.send.to = m->to;
		action->u.send.links = sends->list[i].links;
		action->u.send.copies = qd_links_copies(&t->node->links, m, action->u.send.links);
		t->packet_count++;
	}
}

/* Updates the heard nodes and their losses after a packet or a timeout. True: they have changed. */
static bool notify_heard(struct qd_arb_context *t, struct qd_cluster_context *ct)
{
	struct qd_node *n = t->node;
	const uint64_t heard = qd_links_heard(&n->links);
	const uint64_t before = n->cluster.hears & ~qd_set_of(n->config.node_id);
	bool changed = memcmp(&n->cluster.losses, &n->links.losses, sizeof(n->links.losses)) != 0;
	n->cluster.losses = n->links.losses;
	for (uint32_t id = qd_set_next(heard | before, 0); id != 0; id = qd_set_next(heard | before, id))
		if (qd_cluster_heard(ct, id, qd_set_has(heard, id), n->links.peers[id - 1].incarnation))
			changed = true;
	return changed;
}

static void receive(struct qd_arb_context *t, const struct qd_msg *m, uint32_t link)
{
	struct qd_node *n = t->node;
	struct qd_link_sends sends;
	sends.count = 0;
	const enum qd_link_verdict verdict = qd_links_receive(&n->links, m, link, t->now, &sends);
	struct qd_cluster_context ct = cluster_context(t);
	bool has_input = verdict == QD_LINK_RESTART;
	if (verdict == QD_LINK_RESTART)
		qd_cluster_restarted(&ct, m->from, m->from_incarnation);
	has_input = notify_heard(t, &ct) || has_input;
	send_packets(t, &sends);
	if (verdict != QD_LINK_DROP && qd_msg_is_for_groups(m->kind)) {
		const struct qd_view *v = &n->cluster.stored.installed;
		n->for_groups =
			qd_set_has(v->members, m->from) && v->incarnation[m->from - 1] == m->from_incarnation;
	} else if (verdict != QD_LINK_DROP && m->kind > QD_MSG_NEWS) {
		qd_cluster_message(&ct, m);
		has_input = true;
	} else if (verdict != QD_LINK_DROP && qd_links_newest(&n->links, m)) {
		/* News describe a state, so overtaken ones are ignored. */
		has_input = qd_cluster_news(&ct, m->from, &m->news) || has_input;
	}
	t->has_input = has_input;
}

void qd_node_address(struct qd_node *n, struct qd_actions *out)
{
	for (uint32_t i = 0; i < out->count; i++) {
		struct qd_action *a = &out->list[i];
		if (a->kind != QD_ACTION_SEND || a->u.send.links != 0)
			continue;
		struct qd_msg *m = &out->sends[a->u.send.index];
		if (!qd_links_address(&n->links, m)) {
			a->kind = QD_ACTION_NONE;
			continue;
		}
		a->u.send.links = qd_links_to(&n->links, a->u.send.to);
		a->u.send.copies = qd_links_copies(&n->links, m, a->u.send.links);
	}
}

void qd_node_next_view(struct qd_node *n)
{
	n->cluster.leader.used_up = true;
	n->rests_until = QD_MONO_ZERO;
}

void qd_node_has_groups(struct qd_node *n)
{
	n->rests_until = QD_MONO_ZERO;
	n->retires = !n->cluster.config.has_groups && !n->leftovers && !qd_group_is_stopped(&n->group);
	if (n->retires)
		return;
	/* The members of its last view may run groups on leases that only a view with this node renews. */
	if (!n->cluster.config.has_groups && QD_RULE(RESTART_CALLS))
		qd_links_call(&n->links, n->cluster.stored.installed.members, n->now);
	n->config.has_group = true;
	n->config.stop_limit = QD_SPAN_ZERO; /* each of their resources has its own */
	n->cluster.config.has_groups = true;
	n->group.again_at = QD_MONO_ZERO;
	n->group.moves = false;
}

void qd_node_runs(struct qd_node *n, bool runs)
{
	struct qd_group *g = &n->group;
	n->adopting = n->adopting && runs;
	if (runs != qd_group_is_stopped(g) || n->arbiter.state == QD_ARB_RESET ||
	    (g->state == QD_GROUP_UNKNOWN && !QD_RULE(LATE_STOP_RETURNS)))
		return;
	g->state = runs ? QD_GROUP_ONLINE : QD_GROUP_OFFLINE;
	n->rests_until = QD_MONO_ZERO;
}

void qd_node_has_symptoms(struct qd_node *n, uint32_t flags, bool is_stranded)
{
	if (flags == n->cluster.unfit.of_groups && is_stranded == n->cluster.unfit.is_stranded)
		return;
	n->cluster.unfit.of_groups = flags;
	n->cluster.unfit.is_stranded = is_stranded;
	n->rests_until = n->due = QD_MONO_ZERO;
}

void qd_node_takes_over(struct qd_node *n)
{
	n->cluster.continuity.took_over = true;
}

void qd_node_hurries(struct qd_node *n)
{
	n->cluster.continuity.gathers = n->cluster.continuity.gathers || QD_RULE(ADOPT_NO_WAIT);
	n->rests_until = QD_MONO_ZERO;
}

struct qd_mono qd_node_restart_at(const struct qd_node *n, struct qd_mono asked)
{
	const bool installs =
		n->cluster.state == QD_CLUSTER_PROMISED || n->cluster.state == QD_CLUSTER_INSTALLING;
	const bool readmits = qd_continuity_restarted(&n->cluster) != 0 && QD_RULE(RESTART_IN_TURN);
	const bool lease_is_due = n->cluster.config.has_groups &&
				  n->notified_epoch != qd_continuity_reach(&n->cluster) &&
				  n->cluster.lease.held;
	const bool adopts = (n->adopting || lease_is_due) && QD_RULE(RESTART_ADOPTED);
	return installs || readmits || adopts ? qd_mono_add(asked, n->config.times.poll) : asked;
}

void qd_node_may_inherit(struct qd_node *n)
{
	if (!qd_group_is_stopped(&n->group) || n->arbiter.state == QD_ARB_RESET)
		return;
	n->adopting = true;
	n->group.state = QD_GROUP_STOPPING;
	n->group.stopped_by = QD_NEVER;
	n->notified_start = QD_MONO_ZERO; /* the runner replaces its lease by the one that it inherits */
	n->rests_until = QD_MONO_ZERO;
}

void qd_node_adopt(struct qd_node *n)
{
	if (n->group.state == QD_GROUP_UNKNOWN)
		return;
	n->adopting = n->leftovers = false;
	n->group.state = QD_GROUP_ONLINE;
	n->rests_until = QD_MONO_ZERO;
}

static void tick_links(struct qd_arb_context *t, struct qd_link_sends *sends)
{
	struct qd_cluster_context ct = cluster_context(t);
	sends->count = 0;
	qd_links_tick(&t->node->links, t->now, sends);
	t->has_input = notify_heard(t, &ct) || t->has_input;
}

static void tick_views(struct qd_arb_context *t, const struct qd_link_sends *sends)
{
	struct qd_node *n = t->node;
	show_disk(n);
	n->cluster.older = qd_links_lacking(&n->links, QD_FEATURE_CONDITION);
	n->cluster.sees_no_symptoms = qd_links_lacking(&n->links, QD_FEATURE_SYMPTOMS);
	struct qd_cluster_context ct = cluster_context(t);
	qd_cluster_tick(&ct);
	send_packets(t, sends);
	/* Once the views are left, the arbiter has nothing to stay for. */
	if (n->cluster.state == QD_CLUSTER_LEFT && n->cluster.leaving)
		qd_arb_shutdown(t);
}

static void operator_asks(struct qd_arb_context *t, const struct qd_event *ev)
{
	struct qd_cluster_context ct = cluster_context(t);
	enum qd_reply reply;
	if (ev->kind == QD_EVENT_FORCE) {
		reply = qd_force_request(&ct, ev);
		if (reply == QD_REPLY_DONE)
			return; /* answered when it is durable */
	} else {
		reply = qd_change_request(&ct, ev->u.change.from, ev->u.change.votes, ev->u.change.digest);
		if (reply == QD_REPLY_DONE)
			return; /* answered when it is done everywhere */
	}
	qd_cluster_trace(&ct, QD_TRACE_OPERATOR, reply, 0, 0);
	qd_arb_act(t, QD_ACTION_REPLY)->u.reply = reply;
}

static void leave(struct qd_arb_context *t)
{
	struct qd_cluster *c = &t->node->cluster;
	if (c->leaving)
		return;
	c->leaving = true;
	c->leaving_since = t->now;
	qd_arb_trace(t, QD_TRACE_SHUTDOWN, 0, 0, 0);
}

static void hand_over(struct qd_arb_context *t, uint32_t to)
{
	struct qd_cluster_context ct = cluster_context(t);
	const enum qd_reply reply = qd_handover_to(&ct, to);
	if (reply != QD_REPLY_DONE) /* DONE: reported when the successor leads */
		qd_arb_reply(t, reply);
}

static void take_links(struct qd_arb_context *t, const struct qd_links_config *links)
{
	struct qd_node *n = t->node;
	qd_links_configure(&n->links, links, t->now);
	n->config.links = *links;
	n->config.members = links->peers | qd_set_of(n->config.node_id);
	n->cluster.config.detection = qd_links_detection(links);
}

static void take_cluster_event(struct qd_arb_context *t, const struct qd_event *ev)
{
	struct qd_cluster_context ct = cluster_context(t);
	if (!t->config->has_cluster)
		return;
	if (ev->kind == QD_EVENT_MESSAGE)
		receive(t, ev->u.message.message, ev->u.message.link);
	else if (ev->kind == QD_EVENT_PERSISTED)
		qd_persist_over(&ct, ev->u.persisted.turn, ev->u.persisted.result);
	else if (ev->kind == QD_EVENT_WITNESS)
		qd_tiebreaker_witness(&ct, &ev->u.witness);
	else if (ev->kind == QD_EVENT_LINKS)
		take_links(t, ev->u.links);
	else
		operator_asks(t, ev);
}

static void take_times(struct qd_arb_context *t, const struct qd_times *times)
{
	qd_assert(qd_times_check(times).verdict == QD_TIMES_OK);
	/* The running lease keeps the deadlines that it was given: the next good round uses the new ones. */
	t->a->next_times = *times;
	t->a->times_pending = true;
}

static void take_event(struct qd_arb_context *t, const struct qd_event *ev)
{
	switch (ev->kind) {
	case QD_EVENT_TIMEOUT:
		break;
	case QD_EVENT_DONE:
		qd_arb_done(t, &ev->u.answer);
		break;
	case QD_EVENT_SESSION_LOST:
		qd_arb_session_lost(t, ev->u.path);
		break;
	case QD_EVENT_PATH_ADDED:
		qd_path_add(t);
		break;
	case QD_EVENT_GROUP:
		qd_group_reported(t, ev->u.group.report, ev->u.group.turn);
		break;
	case QD_EVENT_STORED:
		qd_leave_stored(t, ev->u.stored.incarnation, ev->u.stored.ok);
		break;
	case QD_EVENT_DISK_KNOWN:
		qd_disk_noted(t, ev->u.disk_known.ok);
		break;
	case QD_EVENT_HANDOVER:
		if (t->config->has_cluster)
			hand_over(t, ev->u.handover.to);
		else
			qd_handover_request(t, ev->u.handover.to);
		break;
	case QD_EVENT_SHUTDOWN:
		if (t->config->has_cluster)
			leave(t);
		else
			qd_arb_shutdown(t);
		break;
	case QD_EVENT_TIMES:
		take_times(t, &ev->u.times);
		break;
	case QD_EVENT_LIMITS:
		qd_group_limit(t, ev->u.limits.start, ev->u.limits.stop);
		break;
	case QD_EVENT_CONDITION:
		t->node->cluster.condition = ev->u.condition;
		break;
	case QD_EVENT_GROUP_IS:
	case QD_EVENT_GROUP_ORDER:
		break; /* group/groups.c */
	case QD_EVENT_MESSAGE:
	case QD_EVENT_PERSISTED:
	case QD_EVENT_WITNESS:
	case QD_EVENT_LINKS:
	case QD_EVENT_CHANGE:
	case QD_EVENT_FORCE:
		take_cluster_event(t, ev);
		break;
	case QD_EVENT_KIND_COUNT:
		QD_UNREACHABLE("event kind");
	}
}

/* ------------------------------------------------ a step */

static void tick(struct qd_arb_context *t, const struct qd_link_sends *sends)
{
	if (t->config->has_cluster)
		tick_views(t, sends);
	qd_group_tick(t);
	qd_group_stop_leftovers(t);
	if (t->config->has_cluster)
		qd_acting_tick(t);
	qd_arb_after(t);
	qd_node_address(t->node, t->out);
	qd_node_check(t->node);
}

/* Nothing came of this step but packets of the links. */
static bool is_silent(const struct qd_arb_context *t)
{
	return t->out->count == t->packet_count && t->out->trace_count == 0;
}

/* If a step had no new input, nothing due, no output and no new deadline, further ticks find the same until time or an
 * event changes something. Two in three steps are such heartbeats. */
static void settle(struct qd_arb_context *t)
{
	struct qd_node *n = t->node;
	const struct qd_mono due = due_but_links(n);
	const bool rests = n->config.has_cluster && !t->has_input && !t->late && is_silent(t) &&
			   due.ns == n->due.ns && qd_mono_before(t->now, due);
	n->due = due;
	n->rests_until = rests ? qd_mono_min(due, qd_cluster_rests_until(&n->cluster, t->times, t->now))
			       : QD_MONO_ZERO;
}

static bool may_rest(const struct qd_arb_context *t)
{
	return qd_mono_before(t->now, t->node->rests_until) && !t->has_input && !t->late && is_silent(t);
}

void qd_node_step(struct qd_node *n, const struct qd_event *ev, struct qd_actions *out)
{
	qd_assert(ev->now.ns >= n->now.ns);
	out->count = 0;
	out->trace_count = 0;
	out->send_count = 0;
	struct qd_arb_context t = context_of(n, out);
	struct qd_link_sends sends;
	sends.count = 0;
	t.now = ev->now;
	t.idle = ev->kind == QD_EVENT_TIMEOUT;
	t.has_input = ev->kind != QD_EVENT_TIMEOUT && ev->kind != QD_EVENT_GROUP_IS;
	n->for_groups = false;

	qd_arb_before(&t); /* reads the old deadline, so before n->now moves */
	n->now = ev->now;
	if (n->config.has_cluster) {
		struct qd_cluster_context ct = cluster_context(&t);
		qd_cluster_before(&ct);
	}
	take_event(&t, ev);
	qd_arb_timeout(&t);
	if (n->config.has_cluster)
		tick_links(&t, &sends);
	if (may_rest(&t)) {
		send_packets(&t, &sends);
		return;
	}
	tick(&t, &sends);
	settle(&t);
}

struct qd_mono qd_node_deadline(const struct qd_node *n)
{
	return n->config.has_cluster ? qd_mono_min(n->due, qd_links_deadline(&n->links)) : n->due;
}
