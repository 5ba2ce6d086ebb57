/* SPDX-License-Identifier: Apache-2.0 */
/* Forced quorum: when it is refused, and the epoch of its view.
 * Backups differ from each other, but one that is restored twice is the same both times. So a forced
 * counter is the clock's plus whole steps of QD_FORCE_COUNTERS. Store and quorum disk only choose the number of steps.
 * If their counters were added, a force from a newer backup would lead the clock by an amount that a later force from
 * an older one does not know. */
#include "core/membership/force.h"

#include "core/membership/internal.h"

#define CLOCK_ZERO_S UINT64_C(1700000000)
/* 1024 views a second, or one owner of the disk in 256 s. */
#define COUNTERS_A_SECOND (UINT64_C(1) << 16)
#define HALF_STEP (QD_FORCE_COUNTERS / 2)
/* Tokens are 64 times the counter and stay below 2^53, exact in JSON. A clock beyond this, in 63 years, is wrong. */
#define CLOCK_COUNTER_MAX ((UINT64_C(1) << 47) - 8 * QD_FORCE_COUNTERS)

static uint64_t higher(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

/* 0: the clock cannot be believed. */
static uint64_t clock_counter(uint64_t unix_s)
{
	const uint64_t room_s = (CLOCK_COUNTER_MAX - QD_FORCE_COUNTERS) / COUNTERS_A_SECOND;
	if (unix_s <= CLOCK_ZERO_S || unix_s - CLOCK_ZERO_S > room_s || !QD_RULE(FORCE_CLOCK))
		return 0;
	return QD_FORCE_COUNTERS + (unix_s - CLOCK_ZERO_S) * COUNTERS_A_SECOND;
}

/* The highest counter that the store and the quorum disk account for. */
static uint64_t known_counter(const struct qd_cluster *c)
{
	const bool sees_disk = c->disk.records_known && c->disk.owners != 0 && QD_RULE(FORCE_DISK);
	return higher(c->max_counter, sees_disk ? (c->disk.owners + 1) * QD_OWNER_COUNTERS : 0);
}

/* How far to lead the clock, after a force at the clock counter `then`: by the steps of that force. They are read from the tag,
 * for a promise may stem from a later force whose time this node never stored. */
static uint64_t lead_after(const struct qd_cluster *c, uint64_t then)
{
	const uint64_t reached =
		QD_RULE(FORCE_BY_TAG) ? qd_epoch_counter(c->stored.header.tag.epoch) : c->max_counter;
	const uint64_t ahead = reached > then ? reached - then : 0;
	const uint64_t steps = (ahead + HALF_STEP) / QD_FORCE_COUNTERS;
	/* Owners of a disk can outrun the clock, views alone cannot. A step for each force would put counters months ahead of
	 * it, where without a disk a force from an older backup does not reach them. */
	const bool in_step = !c->config.has_disk && QD_RULE(FORCE_IN_STEP);
	return (QD_RULE(FORCE_WHOLE_STEPS) ? steps * QD_FORCE_COUNTERS : ahead) +
	       (in_step ? 0 : QD_FORCE_COUNTERS);
}

uint64_t qd_force_counter(const struct qd_cluster *c, uint64_t unix_s)
{
	const struct qd_conf_header *header = &c->stored.header;
	const uint64_t known = known_counter(c);
	const uint64_t now = clock_counter(unix_s);
	if (now == 0)
		return known + QD_FORCE_COUNTERS;
	const uint64_t then = header->forced_by != 0 ? clock_counter(header->forced_unix_s) : 0;
	const uint64_t lead = then != 0 ? lead_after(c, then) : 0;
	const uint64_t counter = now + (lead <= CLOCK_COUNTER_MAX - now ? lead : 0);
	const bool advanced = now > then;
	if (advanced && !c->config.has_disk && counter >= known + COUNTERS_A_SECOND / 2)
		return counter;
	/* Room for what the lost nodes did unseen. Half a step, so that a few owners more or less do not change the result. */
	const uint64_t least = known + (advanced ? HALF_STEP : QD_FORCE_COUNTERS);
	const uint64_t missing = least > counter ? least - counter : 0;
	return counter + (missing + QD_FORCE_COUNTERS - 1) / QD_FORCE_COUNTERS * QD_FORCE_COUNTERS;
}

/* No node can prove that the others are off. But a node that leads or holds the tiebreaker is evidently on. 0: none is
 * known. */
static uint32_t who_lives(const struct qd_cluster_context *t, const struct qd_event *ev)
{
	const struct qd_cluster *c = t->c;
	const uint32_t self = c->config.node_id;
	for (uint32_t id = qd_set_next(c->hears, 0); id != 0; id = qd_set_next(c->hears, id))
		if (id != self && c->members[id - 1].news_known && c->members[id - 1].news.leading != 0)
			return id;
	if (c->disk.holder != 0 && c->disk.holder != self && qd_mono_before(t->now, c->disk.renewals_until))
		return c->disk.holder;
	const struct qd_mono renewed_until = qd_mono_add(ev->u.force.renewed, t->times->takeover);
	return ev->u.force.holder != self && qd_mono_before(t->now, renewed_until) ? ev->u.force.holder : 0;
}

enum qd_reply qd_force_request(struct qd_cluster_context *t, const struct qd_event *ev)
{
	struct qd_cluster *c = t->c;
	const uint64_t self = qd_set_of(c->config.node_id);
	if (c->state == QD_CLUSTER_LEFT || c->leaving)
		return QD_REPLY_BUSY;
	if (c->lease.held || c->state == QD_CLUSTER_LEADING || c->state == QD_CLUSTER_MEMBER)
		return QD_REPLY_BUSY; /* there is a quorum */
	c->force_alive = who_lives(t, ev);
	if (c->force_alive != 0 && QD_RULE(FORCE_ALIVE))
		return QD_REPLY_ALIVE;
	c->max_counter = qd_cluster_round(c, qd_force_counter(c, ev->u.force.unix_s));
	const uint64_t epoch = qd_epoch_make(c->max_counter, c->config.node_id);
	struct qd_leader *l = &c->leader;
	const uint64_t round = l->round;
	*l = (struct qd_leader){.since = t->now, .free_at = QD_NEVER, .round = round};
	l->view.epoch = epoch;
	l->view.members = self;
	l->view.incarnation[c->config.node_id - 1] = c->config.incarnation;
	l->forced = true;
	l->before = UINT64_MAX; /* the views in between are unknown */
	l->promised_by = self;
	l->voting = self;
	qd_persist_drop_pending(c);
	l->header = c->stored.header;
	struct qd_votes *v = &l->header.votes;
	if (v->model == QD_MODEL_DISK_ONLY)
		v->model = QD_MODEL_NODE_MAJORITY; /* the disk alone voted, and it cannot be had */
	v->nodes |= self;
	if (v->weight[c->config.node_id - 1] == 0)
		v->weight[c->config.node_id - 1] = 1;
	v->dynamic = true; /* votes come back with their nodes */
	v->out = v->nodes & ~self;
	v->tiebreaker_out = true;
	l->header.has_old = false;
	memset(&l->header.old, 0, sizeof(l->header.old));
	l->header.tag.version++;
	l->header.forced_by = c->config.node_id;
	l->header.forced_unix_s = ev->u.force.unix_s;
	c->want.promised = epoch;
	c->want.has_vote = true;
	c->vote_is_new = true; /* also if another machine has replaced this one: that is off, too */
	c->promise.open = false;
	c->install.open = false;
	c->forcing = true;
	c->forcing_tag = (struct qd_tag){.epoch = epoch, .version = l->header.tag.version};
	qd_cluster_trace(t, QD_TRACE_FORCED, epoch, l->header.tag.version, 0);
	if (c->state != QD_CLUSTER_INSTALLING)
		qd_cluster_move(t, QD_CLUSTER_INSTALLING);
	return QD_REPLY_DONE;
}
