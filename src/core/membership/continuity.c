/* SPDX-License-Identifier: Apache-2.0 */
/* Whether what a node ran under its last view may go on, or resume, under the next one: only if no view in between can have given
 * it to another node (docs/internals/membership.md section 4). */
#include "core/membership/internal.h"

enum { GRACE_PART = 4 }; /* of R/3: a node that has stopped hearing a restarted member hears it again */

/* If another view was led since this node's last one, its leader may have waited for this node and start its work at
 * any moment. So the new lease does not continue that work. */
void qd_continuity_install(struct qd_cluster_context *t, uint64_t epoch, uint64_t before)
{
	struct qd_cluster *c = t->c;
	if (before <= c->stored.installed.epoch || !QD_RULE(WORK_INTERRUPTED))
		return;
	c->continuity.breaks++;
	c->continuity.last_break = epoch;
	/* What an earlier start has left is stopped with or without a lease. If it is stuck, this node must still prove quorum
	 * for the others when it leads. */
	if (!t->runs || (c->lease.start.ns == 0 && QD_RULE(LEFTOVER_PROVES)) || c->interrupted)
		return;
	c->interrupted = true;
	qd_cluster_trace(t, QD_TRACE_INTERRUPTED, c->stored.installed.epoch, before, 0);
}

void qd_continuity_lead(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	struct qd_continuity *k = &c->continuity;
	struct qd_leader *l = &c->leader;
	if (k->own_view == l->view.epoch)
		return; /* on its way to the store */
	qd_continuity_install(t, l->view.epoch, l->before);
	/* If this node has led the previous view, it knows whose work that one cannot have reassigned: nobody's before it
	 * took over, and never that of a member which did not install it, because it waited for that member's report. */
	const bool follows_own = c->config.has_groups && k->own_view == l->before;
	const bool quiet = !k->took_over || !QD_RULE(QUIET_VIEWS);
	for (uint32_t id = 1; id <= QD_NODES_MAX; id++)
		if (!follows_own || !(quiet || qd_set_has(c->stored.installed.members, id)))
			k->before[id - 1] = l->before;
	k->own_view = l->view.epoch;
	k->took_over = false;
}

uint64_t qd_continuity_reach(const struct qd_cluster *c)
{
	const bool unbroken = c->continuity.last_break <= c->lease_epoch || !QD_RULE(ADOPT_EPOCH);
	return c->config.has_groups && unbroken ? c->want.installed.epoch : c->lease_epoch;
}

void qd_continuity_before(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	if (qd_cluster_leads(c) && qd_mono_reached(t->now, c->leader.free_at))
		c->continuity.took_over = true;
}

/* Links come back one by one. A view of the first ones would take over what the others have suspended. */
void qd_continuity_heard(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	const bool lapsed = c->state == QD_CLUSTER_JOINING && c->lease.start.ns != 0 && !c->lease.held;
	if (!c->config.has_groups || !lapsed || c->continuity.gathers || !QD_RULE(RETURN_TOGETHER))
		return;
	c->continuity.gathers = true;
	c->joining_since = qd_mono_add(t->now, qd_span_div(c->config.detection, 2));
}

/* It is heard and wants to be a member, or its next process has begun an exchange. */
static bool is_alive(const struct qd_cluster *c, uint32_t id)
{
	const struct qd_member *m = &c->members[id - 1];
	return m->restarts || (m->heard && (!m->news_known || qd_regroup_usable(c, id)));
}

/* By this node's own exchanges, or by the news of another. */
static bool has_restarted(const struct qd_cluster *c, uint32_t id)
{
	const uint64_t installed = c->stored.installed.incarnation[id - 1];
	for (uint32_t by = qd_set_next(c->hears, 0); by != 0; by = qd_set_next(c->hears, by)) {
		const struct qd_member *m = &c->members[by - 1];
		if (m->news_known && qd_set_has(m->news.hears, id) && m->news.incarnation[id - 1] > installed)
			return true;
	}
	return qd_cluster_incarnation(c, id) > installed;
}

uint64_t qd_continuity_restarted(const struct qd_cluster *c)
{
	const uint64_t members = c->stored.installed.members;
	uint64_t restarted = 0;
	for (uint32_t id = qd_set_next(members, 0); id != 0; id = qd_set_next(members, id))
		restarted |= has_restarted(c, id) ? qd_set_of(id) : 0;
	return restarted;
}

/* Until all nodes hear a restarted one, the best set may lack it, or a member that has not heard it yet. Once any node
 * installs a view of that set, the node left out has a break. The first sign is that another node stops hearing it, and
 * the last node hears it by its next heartbeat. No grace applies once a member is missed, because the others' leases
 * may be running out. */
static void time_grace(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	struct qd_continuity *k = &c->continuity;
	const uint64_t members = c->stored.installed.members;
	const uint64_t lacking = members & ~c->set;
	k->grace_end = QD_MONO_ZERO;
	if (lacking == 0 || !c->config.has_groups || !QD_RULE(RESTART_GRACE)) {
		k->grace_start = QD_MONO_ZERO;
		k->graced = 0;
		return;
	}
	const uint64_t restarted = qd_continuity_restarted(c);
	if (k->grace_start.ns == 0 || ((restarted & ~k->graced) != 0 && QD_RULE(RESTART_GRACE_EACH)))
		k->grace_start = t->now;
	k->graced |= restarted;
	for (uint32_t id = qd_set_next(lacking, 0); id != 0; id = qd_set_next(lacking, id))
		if (!is_alive(c, id))
			return;
	k->grace_end =
		qd_mono_add(k->grace_start, qd_span_div(t->times->poll, restarted != 0 ? 1 : GRACE_PART));
}

void qd_continuity_tick(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	const uint64_t members = c->stored.installed.members;
	if (c->continuity.gathers && qd_set_contains(c->set, members))
		c->joining_since = qd_mono_min(c->joining_since, t->now);
	c->continuity.gathers = c->continuity.gathers && !c->lease.held;
	time_grace(t);
}

/* The members hear a restarted node one after the other, and may make a view without it meanwhile. */
bool qd_continuity_awaits(const struct qd_cluster *c, struct qd_mono now)
{
	const uint64_t outside = c->stored.header.votes.nodes & ~c->leader.view.members;
	for (uint32_t id = qd_set_next(outside, 0); id != 0; id = qd_set_next(outside, id)) {
		const struct qd_member *m = &c->members[id - 1];
		if ((m->heard || m->restarts) && qd_mono_before(now, c->until[id - 1]))
			return true;
	}
	return false;
}
