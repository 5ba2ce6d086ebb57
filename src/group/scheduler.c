/* SPDX-License-Identifier: Apache-2.0 */
/* This node as the leader: it collects the members' reports, and decides where each group runs. */
#include "group/groups_internal.h"

enum {
	DECISIONS_MAX = QD_VIEW_COUNTERS - 1, /* about one group in one view */
	SPREAD_MS = 5000,		      /* a member fetches, checks and applies a new configuration */
};

/* ------------------------------------------------ fencing tokens */

/* Above those of every earlier view, and above every epoch that came before it. 0: this view has no more. */
static uint64_t next_token(struct qd_groups_context *t, struct qd_group_plan *l)
{
	const uint64_t epoch = t->g->lease.epoch;
	const uint64_t counter = qd_epoch_counter(epoch);
	if (counter % QD_VIEW_COUNTERS != 0 || l->count == DECISIONS_MAX) {
		t->g->used_up = true;
		return 0;
	}
	l->count++;
	if (l->count > t->g->top)
		t->g->top = l->count;
	/* (counter + leader - 1) * 64 + decision: a view's counter is a multiple of 64. */
	const uint64_t leader = qd_epoch_node(epoch) - 1;
	return counter << 6 | leader << 6 | l->count;
}

/* ------------------------------------------------ members' reports */

/* The group's owner has given it up. */
static void count_failover(struct qd_groups_context *t, struct qd_group_slot *s)
{
	struct qd_failovers *f = &s->failovers;
	const int64_t others = (int64_t)qd_set_count(t->g->lease.nodes) - 1;
	const int64_t most = s->failover_threshold == QD_FAILOVERS_BY_NODES ? others : s->failover_threshold;
	f->nodes |= qd_set_of(s->plan.node);
	if (f->count++ == 0)
		f->until = qd_mono_add(t->now, s->failover_period);
	f->held = f->count > most && QD_RULE(GROUP_FAILOVERS);
	if (f->held)
		f->until = qd_mono_add(t->now, s->retry_period);
}

static void note_answer(struct qd_groups_context *t, struct qd_group_plan *l, uint64_t member,
			const struct qd_group_msg *entry)
{
	const uint64_t before = (l->report_failure & l->cleared) | l->unaware;
	l->report_failure =
		entry->why == QD_WHY_GAVE_UP ? l->report_failure | member : l->report_failure & ~member;
	l->unaware &= entry->token >= l->named ? ~member : qd_set_all();
	if ((before & ~((l->report_failure & l->cleared) | l->unaware)) != 0)
		t->g->round_at = t->now; /* it has not heard the reason yet */
}

void qd_scheduler_status(struct qd_groups_context *t, uint32_t from, const struct qd_group_msg *entry)
{
	struct qd_group_slot *s = qd_groups_find(t->g, entry->group);
	const uint64_t member = qd_set_of(from);
	if (s == NULL || entry->is >= QD_GROUP_IS_COUNT || entry->why >= QD_WHY_COUNT)
		return;
	struct qd_group_plan *l = &s->plan;
	qd_evict_reported(l, member, (enum qd_disk_access)entry->access);
	if (entry->why == QD_WHY_UNREPORTED) { /* it is suspended there, or being adopted */
		l->may_run |= member;
		return;
	}
	const enum qd_group_is is = (enum qd_group_is)entry->is;
	const bool active = qd_group_is_active(is);
	const bool online = is == QD_GROUP_IS_ONLINE || is == QD_GROUP_IS_PARTIAL;
	/* The node that was named may have reported "offline" before it received the decision. */
	const bool heard = from != l->named_node || entry->token >= l->named || !QD_RULE(GROUP_ECHO);
	if (!heard && l->heard)
		return; /* overtaken by a later one */
	l->heard = l->heard || (from == l->named_node && entry->token >= l->named);
	l->reported |= member;
	note_answer(t, l, member, entry);
	if (qd_group_may_run(is))
		l->may_run |= member;
	else if (heard)
		l->may_run &= ~member;
	l->online = online && heard ? l->online | member : l->online & ~member;
	l->whole = is == QD_GROUP_IS_ONLINE && heard ? l->whole | member : l->whole & ~member;
	l->waits = qd_group_awaits_order(is) && heard ? l->waits | member : l->waits & ~member;
	l->stuck = is == QD_GROUP_IS_STUCK ? l->stuck | member : l->stuck & ~member;
	if (active && entry->token > l->claim) {
		l->claim = entry->token;
		l->claimer = from;
		l->early = l->decided == 0 ? is == QD_GROUP_IS_RECOVERING : l->early;
	}
	/* A report from before the last start may have been overtaken by the report of the failure. */
	const bool gave_up = (entry->why == QD_WHY_GAVE_UP && heard && (l->cleared & member) == 0) ||
			     (entry->token < l->named && (l->gave_up & member) != 0);
	/* What runs goes on, and the best node is not passed over, where a new configuration comes a moment later. */
	const bool late = entry->why == QD_WHY_OTHER && QD_RULE(GROUP_LATE) &&
			  (active || qd_mono_before(t->now, t->g->spread_by));
	const bool maintained = entry->why == QD_WHY_MAINTENANCE;
	const bool able =
		entry->why == QD_WHY_NONE || entry->why == QD_WHY_GAVE_UP || late || (maintained && active);
	if (gave_up)
		qd_ban_heard(s, entry->token);
	if (gave_up && from == l->node && (l->gave_up & member) == 0)
		count_failover(t, s);
	else if (!gave_up && is == QD_GROUP_IS_OFFLINE && entry->why == QD_WHY_NONE)
		qd_ban_lifted(s, from);
	l->shuts_down = entry->why == QD_WHY_LEAVES ? l->shuts_down | member : l->shuts_down & ~member;
	l->maintained = maintained ? l->maintained | member : l->maintained & ~member;
	l->other = entry->why == QD_WHY_OTHER && !gave_up ? l->other | member : l->other & ~member;
	l->gave_up = gave_up ? l->gave_up | member : l->gave_up & ~member;
	l->banned = gave_up || !able ? l->banned | member : l->banned & ~member;
	/* By this the member tells an order to go on from a new start, until it has taken it. */
	if (from == l->node && (heard || !qd_group_awaits_order((enum qd_group_is)s->shown.is)))
		s->shown.is = entry->is;
}

/* ------------------------------------------------ decisions */

/* A node with the group in maintenance reports it as running until it has probed it, but it may run outside the view
 * instead. */
static bool runs_by_lease(const struct qd_group_plan *l, uint32_t node)
{
	return !qd_set_has(l->maintained, node) || !QD_RULE(GROUP_PROBED);
}

static bool may_run_outside(const struct qd_groups *g, const struct qd_group_plan *l, struct qd_mono now)
{
	return !l->inside && !qd_mono_reached(now, g->lease.free_at) && QD_RULE(GROUP_OUTSIDE);
}

/* Its former owner may have rejoined the view, and still be stopping it. */
static bool may_open(const struct qd_groups_context *t, const struct qd_group_plan *l)
{
	return !may_run_outside(t->g, l, t->now) && !(t->g->stale && QD_RULE(GROUP_BEHIND)) &&
	       ((l->may_run & ~qd_set_of(l->node)) == 0 || !QD_RULE(GROUP_OPENS));
}

static bool decide(struct qd_groups_context *t, struct qd_group_slot *s, uint32_t node)
{
	struct qd_groups *g = t->g;
	struct qd_group_plan *l = &s->plan;
	const uint64_t token = next_token(t, l);
	if (token == 0)
		return false;
	l->early = node != 0 && l->may_run == 0 && may_run_outside(t->g, l, t->now);
	l->node = node;
	l->decided = token;
	if (node != 0) {
		l->named = token;
		l->named_node = node;
		l->heard = false;
		qd_ban_named(s, node);
		qd_colocation_arrives(g, s);
		l->may_run |= qd_set_of(node);
		l->inside = l->inside || (runs_by_lease(l, node) && !l->early);
		if (l->moving != 0)
			l->unaware = g->lease.members & ~qd_set_of(g->node_id);
		l->moving = 0;
		l->move_reason = (struct qd_move_reason){0};
		l->left = 0;
		l->back = 0;
		l->left_behind = false;
		l->from = 0;
		l->online &= ~qd_set_of(node);
		l->whole &= ~qd_set_of(node);
		l->waits &= ~qd_set_of(node);
		s->came &= ~qd_set_of(node);
	}
	g->round_at = t->now;
	return true;
}

/* Nothing of it runs at any member. */
static enum qd_group_why begin(struct qd_groups_context *t, struct qd_group_slot *s)
{
	const struct qd_groups *g = t->g;
	/* By the former configuration a group might start that an operator has stopped since. */
	if (g->stale && QD_RULE(GROUP_BEHIND))
		return QD_WHY_BEHIND;
	const bool recovers = s->recovers && !(g->lease.awaits && QD_RULE(GROUP_AWAITS));
	/* An operator who stops a group relies on this, too. */
	if (may_run_outside(g, &s->plan, t->now) && !(recovers && s->plan.target != 0 && s->maintenance == 0))
		return QD_WHY_OUTSIDE;
	if (!s->known || !s->wanted) {
		s->plan.left = s->plan.from = s->plan.back = s->plan.moving = 0; /* it begins anew */
		return QD_WHY_NOT_WANTED;
	}
	if (!qd_constraint_all_reported(g, s))
		return QD_WHY_UNREPORTED;
	if ((!qd_constraint_is_based(g, s, s->plan.target) || qd_place_lacks_farm(g, s)) &&
	    QD_RULE(GROUP_AFTER))
		return QD_WHY_AFTER;
	if (qd_constraint_is_used(g, s, t->now) && QD_RULE(GROUP_USED))
		return QD_WHY_USED;
	const uint32_t node = s->plan.target;
	s->plan.left_behind = node == 0 && qd_colocation_goes_on_without(g, s);
	if (node == 0 && qd_place_is_crowded(g, s))
		return QD_WHY_APART;
	if (node == 0 && qd_place_alone(g, s) != 0)
		return QD_WHY_TOGETHER;
	if (s->failovers.held && (g->lease.members & s->owners & ~s->plan.gave_up) != 0)
		return QD_WHY_HELD;
	if (node == 0)
		return (g->lease.members & s->owners & s->plan.gave_up) != 0 ? QD_WHY_FAILED : QD_WHY_NOBODY;
	/* Its configuration has not come yet; after SPREAD_MS it is no target any more. A node that does not know the group
	 * would decline it, which cannot be told from a start that has ended there. */
	if (qd_set_has(s->plan.other, node)) {
		t->g->round_at = qd_mono_min(g->round_at, qd_mono_add(t->now, qd_span_ms(QD_RESEND_MS)));
		return QD_WHY_UNREPORTED;
	}
	if (qd_set_has(qd_constraint_used(g, s), node) && QD_RULE(GROUP_APART))
		return QD_WHY_ROOM;
	if (qd_colocation_is_divided(g, s, node, t->now) && QD_RULE(GROUP_TOGETHER))
		return QD_WHY_TOGETHER;
	return decide(t, s, node) ? QD_WHY_NONE : QD_WHY_MOVES;
}

/* For a group with an owner. True: it still has one. */
static bool goes_on(struct qd_groups_context *t, struct qd_group_slot *s, enum qd_group_why *why)
{
	struct qd_group_plan *l = &s->plan;
	/* A leader that is behind could start it nowhere, and its reason may be gone with the next configuration. */
	const bool stays = t->g->stale && s->known && s->wanted && !qd_set_has(l->banned, l->node);
	/* Where it ran it has gone into maintenance meanwhile, and so it has not stopped. */
	const bool maintained = l->early && s->maintenance != 0 && s->maintenance != l->node;
	const bool reported = qd_constraint_all_reported(t->g, s);
	const uint32_t best = maintained ? 0 : stays ? l->node : qd_place_where(t->g, s);
	/* The other groups' nodes are unknown until all have reported. Until then it leaves only for a reason of its own. */
	const uint32_t next = reported							  ? best
			      : maintained || (best == 0 && qd_place_must_leave(t->g, s)) ? 0
											  : l->node;
	const bool based = !reported || qd_constraint_is_based(t->g, s, l->node);
	const bool used = qd_constraint_is_used(t->g, s, t->now) && QD_RULE(GROUP_USED);
	*why = QD_WHY_NONE;
	if (based && next == l->node) {
		const bool due = reported && qd_set_has(l->waits, l->node) && (!l->early || may_open(t, l));
		/* A maintenance may have left them on two nodes. */
		const bool divided =
			due && qd_colocation_is_divided(t->g, s, l->node, t->now) && QD_RULE(GROUP_TOGETHER);
		if (due && !divided && (used || !decide(t, s, l->node)))
			*why = QD_WHY_USED;
		else if (divided || qd_colocation_is_banned(t->g, s))
			*why = QD_WHY_TOGETHER;
		return true;
	}
	l->target = next != l->node ? next : 0;
	if (based && next != 0 && qd_set_has(qd_constraint_used(t->g, s), next)) {
		*why = QD_WHY_ROOM; /* it runs on until it can start there */
		return true;
	}
	if (based && next != 0 && !qd_constraint_is_based(t->g, s, next)) {
		*why = QD_WHY_AFTER; /* likewise */
		return true;
	}
	l->leaves = true;
	if (used) {
		*why = QD_WHY_USED;
		return true;
	}
	const struct qd_move_reason move_reason = qd_move_reason_of(t->g, s, next);
	if (!decide(t, s, 0))
		return true;
	l->move_reason = move_reason;
	if (move_reason.kind == QD_MOVE_REASON_FAILBACK)
		s->came = 0; /* once: its stop may change what it could go back beside */
	if (move_reason.kind == QD_MOVE_REASON_TOGETHER)
		qd_colocation_leaves(t->g, s);
	if (next == l->named_node)
		l->back = next;
	else
		l->left = qd_set_of(l->named_node);
	return false;
}

static bool is_reported(const struct qd_groups *g, const struct qd_group_plan *l)
{
	return qd_set_contains(l->reported, g->lease.members) || !QD_RULE(GROUP_REPORTED);
}

/* A running group stays where it is. Of two copies, the one that was started last wins. */
static void adopt(const struct qd_groups *g, struct qd_group_slot *s)
{
	struct qd_group_plan *l = &s->plan;
	if (l->decided != 0 || l->claimer == 0 || !is_reported(g, l))
		return;
	l->node = l->named_node = l->claimer;
	l->decided = l->named = l->claim;
	l->heard = true;
	l->moving = 0; /* what this node knew of a move may be from long ago */
	if (qd_set_has(l->waits, l->node))
		s->shown.is = l->early ? QD_GROUP_IS_RECOVERING : QD_GROUP_IS_WAITING;
	else if (qd_set_has(l->online, l->node))
		s->shown.is = qd_set_has(l->whole, l->node) ? QD_GROUP_IS_ONLINE : QD_GROUP_IS_PARTIAL;
	l->inside = runs_by_lease(l, l->claimer) && !l->early;
	l->from = 0;
}

static enum qd_group_why tick(struct qd_groups_context *t, struct qd_group_slot *s)
{
	struct qd_group_plan *l = &s->plan;
	enum qd_group_why why = QD_WHY_NONE;
	/* The target is reset only now: groups that are decided earlier plan for their colocated groups, and would
	 * oscillate if this one counted only while it runs. */
	l->target = 0;
	l->blocked = qd_constraint_is_blocked(t->g, s);
	/* Another leader may have started it meanwhile. */
	if (qd_mono_reached(t->now, s->failovers.until) || (s->failovers.held && l->online != 0))
		s->failovers = (struct qd_failovers){0};
	if (!is_reported(t->g, l))
		return QD_WHY_UNREPORTED;
	if (qd_constraint_is_left_alone(t->g, s)) {
		/* Its token is no longer known, so it gets a new one and keeps running. If it turns out not to run,
		 * that is a start, so it waits for nodes outside like any other. A group that is stopping there gets no
		 * token. */
		const bool outside = !qd_mono_reached(t->now, t->g->lease.free_at) && QD_RULE(GROUP_PROBED);
		if (l->node == 0 && qd_set_has(t->g->lease.members & ~l->banned, s->maintenance) && !outside)
			(void)decide(t, s, s->maintenance);
		return QD_WHY_MAINTENANCE;
	}
	if (l->node != 0 && !qd_set_has(l->may_run, l->node)) {
		l->from = l->node; /* it has ended there */
		l->node = 0;
	}
	if (l->node != 0 && goes_on(t, s, &why))
		return why;
	if (l->may_run == 0)
		qd_ban_ended(s);
	/* Less important ones make room already now. */
	if (s->known && s->wanted && !(t->g->stale && QD_RULE(GROUP_BEHIND)) &&
	    qd_constraint_all_reported(t->g, s) && qd_constraint_will_be_based(t->g, s))
		l->target = qd_place_choose(t->g, s);
	if (l->may_run != 0)
		return QD_WHY_MOVES;
	return begin(t, s);
}

/* ------------------------------------------------ sending the plan */

static struct qd_group_msg status_of(const struct qd_group_slot *s)
{
	return (struct qd_group_msg){
		.group = s->id,
		.node = (uint8_t)s->plan.node,
		.is = s->shown.is,
		.why = s->shown.why,
		.token = s->plan.decided,
	};
}

static struct qd_group_msg status_for(const struct qd_groups *g, const struct qd_group_slot *s, uint32_t to)
{
	const struct qd_group_plan *l = &s->plan;
	struct qd_group_msg entry = status_of(s);
	qd_move_announce(g, s, &entry);
	if (entry.why == QD_WHY_EARLY && to == l->node)
		return entry; /* part of the decision */
	if (qd_evict_is_decided(l, to))
		entry.notice = QD_NOTICE_EVICTED;
	else if (qd_set_has(l->unaware, to))
		entry.notice = QD_NOTICE_BY_HAND;
	else if (qd_set_has(l->report_failure & l->cleared, to))
		entry.notice = QD_NOTICE_CLEARED;
	if (entry.notice != QD_NOTICE_NONE)
		entry.why = QD_WHY_NONE;
	return entry;
}

/* The most important group first: a member starts them as it hears of them. */
static bool send_part(struct qd_groups_context *t, uint32_t to)
{
	const struct qd_groups *g = t->g;
	struct qd_msg *m = qd_groups_send(t, QD_MSG_PLAN, to);
	if (m == NULL)
		return false;
	struct qd_group_msgs *entries = &m->u.groups;
	for (uint32_t i = g->plan_at; i < g->count && entries->count < QD_GROUP_MSGS_MAX; i++)
		entries->list[entries->count++] = status_for(g, &g->slots[g->order[i]], to);
	return true;
}

/* Every round; sooner while a node does not answer that it starts what it was named for. */
static void begin_round(struct qd_groups_context *t)
{
	struct qd_groups *g = t->g;
	if (!qd_mono_reached(t->now, g->round_at))
		return;
	bool heard = true;
	for (uint32_t i = 0; i < g->count; i++)
		heard = heard && (g->slots[i].plan.node == 0 || g->slots[i].plan.heard);
	g->round_at = qd_mono_add(t->now, heard ? t->poll : qd_span_ms(QD_RESEND_MS));
	g->plan_due = g->plan_left = g->lease.members & ~qd_set_of(g->node_id);
	g->plan_at = 0;
}

static void send_plan(struct qd_groups_context *t)
{
	struct qd_groups *g = t->g;
	if (g->plan_at >= g->count) /* groups were removed meanwhile, or there are none */
		g->plan_due = 0;
	while (g->plan_due != 0) {
		for (uint32_t id = qd_set_next(g->plan_left, 0); id != 0;
		     id = qd_set_next(g->plan_left, id)) {
			if (!send_part(t, id))
				return;
			g->plan_left &= ~qd_set_of(id);
		}
		g->plan_at += QD_GROUP_MSGS_MAX;
		g->plan_left = g->plan_due;
		if (g->plan_at >= g->count)
			g->plan_due = 0;
	}
}

/* ------------------------------------------------ ticks */

/* A maintenance is ended by what is shown. A member that has only begun to probe the group must not hide it. */
static enum qd_group_why shown_why(const struct qd_groups *g, const struct qd_group_slot *s,
				   enum qd_group_why why)
{
	const struct qd_group_plan *l = &s->plan;
	if (l->node != 0 && l->early)
		return QD_WHY_EARLY; /* part of the decision */
	const bool maintained =
		(l->node == 0 || l->node == s->maintenance) && qd_constraint_in_maintenance(g, s);
	return maintained && why != QD_WHY_UNREPORTED && QD_RULE(MAINTENANCE_SHOWN) ? QD_WHY_MAINTENANCE
										    : why;
}

static void begin_leading(struct qd_groups_context *t)
{
	struct qd_groups *g = t->g;
	g->led = g->lease.epoch;
	g->used_up = false;
	g->top = 0;
	g->round_at = t->now;
	for (uint32_t i = 0; i < g->count; i++) {
		struct qd_group_slot *s = &g->slots[i];
		s->plan = (struct qd_group_plan){.from = s->shown.node,
						 .moving = QD_RULE(GROUP_MOVE_LASTS) ? s->move_to : 0};
		s->status_sent = false;
	}
}

void qd_scheduler_tick(struct qd_groups_context *t)
{
	struct qd_groups *g = t->g;
	if (!g->lease.leads) {
		g->led = 0;
		g->spread = g->config;
		g->plan_due = 0; /* what is left of it is nobody's plan now */
		return;
	}
	if (g->spread != g->config) {
		g->spread = g->config;
		g->round_at = t->now; /* members may wait for it: qd_groups_is_agreed() */
		g->spread_by = qd_mono_add(t->now, qd_span_ms(SPREAD_MS));
		for (uint32_t i = 0; i < g->count; i++) /* they may have had this one first */
			g->slots[i].plan.banned &= ~g->slots[i].plan.other;
		qd_colocation_forget_moves(g);
	}
	if (g->led != g->lease.epoch)
		begin_leading(t);
	for (uint32_t i = 0; i < g->count; i++) {
		const struct qd_group_msg own = qd_group_member_status(t, &g->slots[i]);
		qd_scheduler_status(t, g->node_id, &own);
		g->slots[i].status_sent = true;
		g->slots[i].plan.leaves = false;
		adopt(g, &g->slots[i]); /* all before any is placed: else their nodes look free */
	}
	for (uint32_t i = 0; i < g->count; i++) {
		struct qd_group_slot *s = &g->slots[g->order[i]];
		s->shown.why = (uint8_t)shown_why(g, s, tick(t, s));
		s->shown.node = (uint8_t)s->plan.node;
		s->move_to = s->plan.moving != QD_ANYWHERE ? s->plan.moving : 0;
		if (s->plan.node == 0)
			s->shown.is = s->plan.stuck != 0 ? QD_GROUP_IS_STUCK : QD_GROUP_IS_OFFLINE;
		const struct qd_group_msg entry = status_of(s);
		s->shown = entry;
		s->current = true;
		s->to_evict = qd_evict_is_decided(&s->plan, g->node_id);
		qd_group_member_take(t, s, &entry, g->config);
	}
	begin_round(t);
	send_plan(t);
}

/* ------------------------------------------------ operators */

bool qd_scheduler_is_current(const struct qd_groups *g)
{
	return g->lease.leads && g->led == g->lease.epoch && !g->stale;
}

bool qd_scheduler_knows(const struct qd_groups *g, const struct qd_group_slot *s, struct qd_mono now)
{
	return qd_scheduler_is_current(g) && is_reported(g, &s->plan) && s->maintenance == 0 &&
	       !may_run_outside(g, &s->plan, now);
}

static enum qd_reply move(struct qd_groups_context *t, struct qd_group_slot *s, uint32_t to)
{
	if (s->constrained && qd_colocation_of(t->g, s).may != 0) /* the others follow */
		s = qd_groups_find(t->g, qd_colocation_of(t->g, s).first->id);
	struct qd_group_plan *l = &s->plan;
	const uint64_t others = qd_place_others(t->g, s);
	/* Once stopped, it would start nowhere while a copy from before cannot be stopped. */
	const bool blocked = l->node != 0 && (l->stuck & ~qd_set_of(l->node)) != 0;
	if (l->node == 0 || others == 0 || blocked || qd_constraint_is_left_alone(t->g, s))
		return QD_REPLY_NOWHERE;
	if (to != 0 && to != l->node && !qd_set_has(others, to))
		return QD_REPLY_NO_SUCH_NODE;
	if (to == l->node)
		return QD_REPLY_DONE;
	l->moving = to == 0 ? QD_ANYWHERE : to;
	s->came = 0; /* it stays where it was wanted */
	return QD_REPLY_DONE;
}

/* Nodes that gave the group up may be chosen again. The chosen one clears its failures. */
static enum qd_reply reset(struct qd_groups_context *t, struct qd_group_slot *s)
{
	s->banned_until = QD_MONO_ZERO;
	t->g->round_at = t->now; /* the others hear of it */
	s->plan.banned &= ~s->plan.gave_up;
	s->plan.cleared |= s->plan.gave_up;
	s->plan.gave_up = 0;
	s->plan.pull = QD_PULL_NONE;
	s->failovers = (struct qd_failovers){0};
	return QD_REPLY_DONE;
}

void qd_scheduler_order(struct qd_groups_context *t, const struct qd_event *ev)
{
	struct qd_actions *out = t->out;
	struct qd_group_slot *s = qd_groups_find(t->g, ev->u.group_order.group);
	enum qd_reply reply = QD_REPLY_NO_VIEW;
	if (t->g->lease.leads && t->g->led == t->g->lease.epoch)
		reply = s == NULL		  ? QD_REPLY_NOWHERE
			: ev->u.group_order.reset ? reset(t, s)
						  : move(t, s, ev->u.group_order.to);
	qd_assert(out->count < QD_ACTIONS_MAX); /* the step had no other input */
	struct qd_action *a = &out->list[out->count++];
	a->kind = QD_ACTION_REPLY;
	a->u.reply = reply;
}
