/* SPDX-License-Identifier: Apache-2.0 */
/* A node that gave a group up is banned for it. The ban is a preference: if no other node is left, a banned one is
 * tried once, provided that the group has worked elsewhere since. So a group that fails everywhere still comes to rest.
 * member.c sets the ban, for `retry_period`. */
#include "group/groups_internal.h"

void qd_ban_track(struct qd_group_slot *s, struct qd_mono now)
{
	struct qd_bans *b = &s->bans;
	const uint32_t node = s->shown.node;
	const enum qd_group_is is = (enum qd_group_is)s->shown.is;
	if (node != 0 && s->shown.token < s->token)
		return; /* a later decision has overtaken that plan */
	/* All nodes were tried, including those whose attempt this node has not seen. */
	if (qd_group_is_given_up((enum qd_group_why)s->shown.why))
		*b = (struct qd_bans){0};
	if (node != 0 && node != b->last)
		b->last = 0;
	if (node == 0 || is != QD_GROUP_IS_ONLINE)
		b->online = false;
	if (node == 0)
		return;
	if (qd_group_is_active(is) && s->shown.why != QD_WHY_MAINTENANCE) /* that may be only a probe */
		b->last = node;
	if (is == QD_GROUP_IS_ONLINE && !b->online) {
		b->online = true;
		b->stable_at = qd_mono_add(now, qd_span_ms(QD_STABLE_MS));
	}
	if (b->online && qd_mono_reached(now, b->stable_at))
		b->stale = qd_set_all();
	b->stale &= ~qd_set_of(node);
}

void qd_ban_review(const struct qd_groups *g, struct qd_group_slot *s)
{
	const uint64_t others = g->lease.members & s->owners & ~g->lease.paused & ~qd_set_of(g->node_id);
	const bool is_last = (g->lease.members != 0 && others == 0) ||
			     qd_group_is_given_up((enum qd_group_why)s->shown.why);
	if (!s->yields || s->is != QD_GROUP_IS_FAILED || s->ordered || !is_last ||
	    !QD_RULE(FIRST_TIMEOUT_RETURNS))
		return;
	s->banned_until = QD_MONO_ZERO;
	s->is = QD_GROUP_IS_OFFLINE; /* as when the cause is gone: the leader forgets the failover */
	s->status_sent = false;
}

void qd_ban_ended(struct qd_group_slot *s)
{
	struct qd_bans *b = &s->bans;
	/* One that is gone may have given it up first, and come back. */
	if (b->last != 0 && !qd_set_has(s->plan.gave_up, b->last))
		b->stale = qd_set_all() & ~qd_set_of(b->last);
	b->last = 0;
}

uint64_t qd_ban_last_resort(const struct qd_group_slot *s)
{
	const struct qd_group_plan *l = &s->plan;
	if (l->node != 0 || !QD_RULE(GROUP_LAST_RESORT))
		return 0;
	return l->gave_up & ~l->shuts_down & (QD_RULE(GROUP_ONE_TRY) ? s->bans.stale : qd_set_all());
}

void qd_ban_named(struct qd_group_slot *s, uint32_t node)
{
	struct qd_group_plan *l = &s->plan;
	const uint64_t member = qd_set_of(node);
	l->banned &= ~(l->gave_up & member);
	l->gave_up &= ~member;
	l->cleared &= ~member;
	s->failovers.nodes &= ~member;
}

void qd_ban_heard(struct qd_group_slot *s, uint64_t token)
{
	if (token > s->token && token > s->plan.decided) /* it was tried while this node was away */
		s->bans = (struct qd_bans){0};
}

void qd_ban_lifted(struct qd_group_slot *s, uint32_t node)
{
	struct qd_failovers *f = &s->failovers;
	if (!qd_set_has(f->nodes, node))
		return;
	f->nodes &= ~qd_set_of(node);
	f->lifted |= qd_set_of(node);
	/* While it runs elsewhere, what that node's probe has found may be the group's own doing. */
	if (s->plan.may_run == 0 && QD_RULE(GROUP_CAUSE_GONE))
		*f = (struct qd_failovers){0};
}

void qd_ban_redefined(struct qd_group_slot *s, uint64_t digest)
{
	/* One that has a node keeps its bans: the change shall not move it. */
	if (digest != s->digest && s->shown.node == 0 && QD_RULE(GROUP_REDEFINED)) {
		s->banned_until = QD_MONO_ZERO;
		s->failovers = (struct qd_failovers){0};
		s->plan.pull = QD_PULL_NONE;
	}
	s->digest = digest;
}
