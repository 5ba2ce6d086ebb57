/* SPDX-License-Identifier: Apache-2.0 */
/* With views: what may run here, and what is announced. The group runs on the leader, inside its lease, once no other
 * node can run it any more (docs/internals/membership.md section 5). */
#include "core/arbiter/internal.h"

static bool owns(const struct qd_node *n)
{
	return qd_leader_owns(&n->cluster, n->now);
}

/* What ran here when it was paused goes on; nothing is begun. */
static bool may_begin(const struct qd_node *n)
{
	return !qd_change_is_paused(&n->cluster.stored.header, n->config.node_id) || !QD_RULE(PAUSED_STARTS);
}

static void announce(struct qd_arb_context *t)
{
	struct qd_node *n = t->node;
	const struct qd_cluster *c = &n->cluster;
	uint64_t epoch = owns(n) && (n->announced != 0 || may_begin(n)) ? c->leader.view.epoch : 0;
	/* Between two views of its own it owns on by the lease of the first. */
	if (epoch == 0 && qd_cluster_makes(c) && qd_cluster_lease_runs(c, n->now) && !c->leaving &&
	    !c->handing)
		epoch = n->announced;
	if (epoch == n->announced)
		return;
	n->announced = epoch;
	struct qd_action *action = qd_arb_act(t, QD_ACTION_OWNER);
	action->u.owner.mine = epoch != 0;
	action->u.owner.epoch = epoch;
}

static void notify_lease(struct qd_arb_context *t)
{
	struct qd_node *n = t->node;
	const struct qd_lease *lease = &n->cluster.lease;
	/* The next quorumd adopts by this epoch, so the runner learns of a view before the store has it. */
	const uint64_t epoch = qd_continuity_reach(&n->cluster);
	const bool new_view = n->cluster.config.has_groups && epoch != n->notified_epoch;
	if (!lease->held || (lease->start.ns == n->notified_start.ns && !new_view))
		return;
	/* What an earlier quorumd has left ends by the lease that it had, unless it is adopted. */
	if (n->adopting ? QD_RULE(ADOPT_OLD_LEASE) : n->leftovers && QD_RULE(LEFTOVER_OLD_LEASE))
		return;
	n->notified_start = lease->start;
	n->notified_epoch = epoch;
	struct qd_action *action = qd_arb_act(t, QD_ACTION_LEASE);
	action->u.group.epoch = epoch;
	action->u.group.turn = n->group.turn;
	action->u.group.begin_stop = lease->begin_stop;
	action->u.group.stopped_by = lease->stopped_by;
}

/* Another one leads, or this one goes: it stops in its own time, inside its lease. */
static bool stops_in_order(const struct qd_node *n)
{
	const struct qd_cluster *c = &n->cluster;
	const bool lost = (c->state == QD_CLUSTER_MEMBER || c->handing) && !c->config.has_groups;
	return lost || c->leaving || c->resigns || c->interrupted || n->retires;
}

static void must_stop(struct qd_arb_context *t)
{
	const struct qd_cluster *c = &t->node->cluster;
	const struct qd_group *g = &t->node->group;
	if (qd_group_is_stopped(g) || g->state == QD_GROUP_UNKNOWN)
		return;
	if (!qd_cluster_lease_runs(c, t->now)) {
		/* What runs before any lease belongs to an earlier start, and has no deadline here. */
		qd_group_stop(t,
			      c->lease.start.ns == 0 ? QD_NEVER : qd_lease_stop_deadline(&c->lease, t->now));
		return;
	}
	const bool active = g->state == QD_GROUP_STARTING || g->state == QD_GROUP_ONLINE;
	if (active && stops_in_order(t->node))
		qd_group_stop_planned(t);
}

static bool may_start(const struct qd_arb_context *t)
{
	const struct qd_cluster *c = &t->node->cluster;
	const struct qd_group *g = &t->node->group;
	return g->state == QD_GROUP_OFFLINE && !g->failed && !t->late && !c->config.has_groups &&
	       !t->node->retires && !c->resigns && may_begin(t->node) && qd_leader_is_free(c, t->now);
}

/* The lease is back and no node outside waits for this one, so a stop in progress has its own time again. A stop that
 * is already late does not block the new lease. Work of an earlier quorumd keeps its old deadline. */
static void carry_on(struct qd_arb_context *t)
{
	struct qd_cluster *c = &t->node->cluster;
	struct qd_group *g = &t->node->group;
	const bool late = g->state == QD_GROUP_UNKNOWN && t->a->state != QD_ARB_RESET;
	const bool hurries = g->state == QD_GROUP_STOPPING && !qd_mono_is_never(g->stopped_by) &&
			     !(t->node->adopting && QD_RULE(ADOPT_DEADLINE));
	/* A group that is stuck would keep it stopping for ever. */
	const bool needless = g->state == QD_GROUP_STOPPING && !t->node->leftovers && !t->node->adopting &&
			      !stops_in_order(t->node);
	c->interrupted = c->interrupted && !late;
	if (c->config.has_groups && (late || hurries || needless) && qd_cluster_lease_runs(c, t->now) &&
	    !c->interrupted && QD_RULE(LATE_STOP_RETURNS))
		g->state = QD_GROUP_ONLINE;
}

void qd_acting_tick(struct qd_arb_context *t)
{
	notify_lease(t);
	if (t->config->has_group) {
		carry_on(t);
		if (!t->node->leftovers)
			must_stop(t);
		if (may_start(t))
			qd_group_start(t, t->node->cluster.leader.view.epoch);
	}
	announce(t);
}

struct qd_mono qd_acting_deadline(const struct qd_node *n)
{
	const struct qd_cluster *c = &n->cluster;
	const bool waits = n->config.has_group && !c->config.has_groups &&
			   n->group.state == QD_GROUP_OFFLINE && owns(n) &&
			   !qd_mono_is_never(c->leader.free_at) && qd_mono_before(n->now, c->leader.free_at);
	return waits ? c->leader.free_at : QD_NEVER;
}
