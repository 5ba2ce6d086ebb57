/* SPDX-License-Identifier: Apache-2.0 */
#include "core/node_lease.h"

#include "core/membership/internal.h"
#include "core/node.h"

static uint64_t find_running(const struct qd_cluster *c)
{
	const uint64_t others = c->hears & ~qd_set_of(c->config.node_id);
	uint64_t running = 0;
	for (uint32_t id = qd_set_first(others); id != 0; id = qd_set_next(others, id)) {
		const struct qd_member *m = &c->members[id - 1];
		running |= !m->left && (m->news.flags & QD_NEWS_RUNS) != 0 ? qd_set_of(id) : 0;
	}
	return running;
}

void qd_node_lease_of_views(const struct qd_cluster *c, struct qd_mono now, bool stops,
			    struct qd_node_lease *out)
{
	const struct qd_view *v = &c->stored.installed;
	const bool follows = c->state == QD_CLUSTER_MEMBER && c->want.promised == v->epoch;
	const bool active = follows || c->state == QD_CLUSTER_LEADING;
	const uint64_t unfit =
		active ? qd_unfit_flagged(c, v->members, QD_NEWS_UNFIT | QD_NEWS_JOIN_ONLY) : 0;
	const uint64_t stuck = qd_unfit_flagged(c, unfit, QD_NEWS_STOP_STUCK);
	const uint64_t disabled = qd_unfit_flagged(c, unfit, QD_NEWS_UNWRITABLE | QD_NEWS_NO_EXEC);
	*out = (struct qd_node_lease){
		.epoch = active ? v->epoch : 0,
		.members = active ? v->members : 0,
		.nodes = c->stored.header.votes.nodes,
		.paused = c->stored.header.votes.paused,
		.unfit = unfit,
		.disabled = disabled,
		.stuck = stuck | qd_unfit_flagged(c, unfit, QD_NEWS_JOIN_ONLY),
		.doomed = qd_unfit_flagged(c, stuck, QD_NEWS_JOIN_ONLY),
		.leader = active ? qd_view_leader(v) : 0,
		.breaks = c->continuity.breaks,
		.last_edit = c->continuity.last_edit,
		.superseded_at = qd_continuity_superseded_at(c),
		.leased = qd_cluster_lease_runs(c, now) && !c->interrupted,
		.held = qd_cluster_lease_runs(c, now) && !stops && !c->interrupted,
		.leads = qd_leader_owns_any(c, now),
		.agreed = qd_leader_owns_any(c, now) && !c->leader.change_open,
		.awaits = qd_leader_owns_any(c, now) && qd_continuity_awaits(c, now),
		.leaves = c->leaving,
		.may_reset = c->condition.resets_when_stuck,
		.is_dispensable =
			qd_set_has(stuck | disabled, c->config.node_id) && qd_unfit_is_dispensable(c),
		.unwritable = qd_unfit_flagged(c, unfit, QD_NEWS_UNWRITABLE),
		.free_at = qd_leader_owns_any(c, now) ? c->leader.free_at : QD_NEVER,
	};
}

/* A survivor may keep its lease without a view. A leader keeps a view with a lost member while no other one is possible. */
static uint64_t find_silent(const struct qd_node *n, const struct qd_node_lease *lease)
{
	const struct qd_cluster *c = &n->cluster;
	const uint64_t self = qd_set_of(c->config.node_id);
	/* One that has restarted has not installed the view any more. */
	const bool is_settled =
		qd_mono_reached(n->now, qd_mono_add(c->view_since, n->config.times.takeover)) &&
		QD_RULE(GROUP_RESTARTED_SILENT);
	const uint64_t others =
		(is_settled ? lease->members : c->leader.installed_by & lease->members) & ~self;
	uint64_t silent = 0;
	if (lease->leader == 0)
		return ~c->hears & ~self;
	for (uint32_t id = qd_set_first(lease->leads ? others : 0); id != 0; id = qd_set_next(others, id))
		if (qd_mono_reached(n->now,
				    qd_mono_add(c->members[id - 1].confirmed_at, n->config.times.takeover)))
			silent |= qd_set_of(id);
	return silent;
}

/* By this node's times, so it holds only once no lease runs by shorter ones. */
static struct qd_span stop_time(const struct qd_node *n, struct qd_mono free_at)
{
	const struct qd_span most =
		qd_span_mul(n->config.times.poll, QD_RULE(CHALLENGE_REACHED) ? 2 : 4); /* T >= C + R */
	const struct qd_mono steady_at = n->cluster.steady_at;
	if (qd_mono_is_never(free_at) || !QD_RULE(CHALLENGE_STEADY))
		return most;
	if (!qd_mono_before(steady_at, free_at))
		return QD_SPAN_ZERO;
	const struct qd_span steady = qd_mono_sub(free_at, steady_at);
	return steady.ns < most.ns ? steady : most;
}

/* The wait for nodes outside is their lease, and then their time to stop. */
static struct qd_mono expiry(const struct qd_times *times, struct qd_mono free_at)
{
	const uint64_t stop_ns = (uint64_t)(times->stopped.ns - times->begin_stop.ns);
	if (qd_mono_is_never(free_at))
		return free_at;
	return (struct qd_mono){free_at.ns > stop_ns ? free_at.ns - stop_ns : 0};
}

void qd_node_lease_get(const struct qd_node *n, struct qd_node_lease *out)
{
	const enum qd_group_state state = n->group.state;
	qd_node_lease_of_views(&n->cluster, n->now,
			       state == QD_GROUP_STOPPING || state == QD_GROUP_UNKNOWN || n->leftovers, out);
	out->silent = n->config.has_cluster ? find_silent(n, out) : 0;
	out->running = n->config.has_cluster ? find_running(&n->cluster) : 0;
	out->stop_time = stop_time(n, out->free_at);
	out->expires_at = expiry(&n->config.times, out->free_at);
	out->adopting = n->adopting;
	out->out = n->arbiter.state == QD_ARB_RESET;
	out->ends = !qd_cluster_lease_runs(&n->cluster,
					   qd_mono_add(n->now, qd_span_div(n->config.times.poll, 2)));
}
