/* SPDX-License-Identifier: Apache-2.0 */
/* This node as the leader: it collects the members' reports, and decides where each group runs. */
#include "group/groups_internal.h"

enum {
	DECISIONS_MAX = QD_VIEW_COUNTERS - 1, /* about one group in one view */
	SPREAD_MS = 5000,		      /* a member fetches, checks and applies a new configuration */
};

/* ------------------------------------------------ fencing tokens */

/* Above those of every earlier view, and above every epoch that came before it. 0: this view has no more. */
static uint64_t next_token(struct qd_groups_context *context, struct qd_group_plan *plan)
{
	const uint64_t epoch = context->g->lease.epoch;
	const uint64_t counter = qd_epoch_counter(epoch);
	if (counter % QD_VIEW_COUNTERS != 0 || plan->count == DECISIONS_MAX) {
		context->g->used_up = true;
		return 0;
	}
	plan->count++;
	if (plan->count > context->g->top)
		context->g->top = plan->count;
	/* (counter + leader - 1) * 64 + decision: a view's counter is a multiple of 64. */
	const uint64_t leader = qd_epoch_node(epoch) - 1;
	return counter << 6 | leader << 6 | plan->count;
}

/* ------------------------------------------------ members' reports */

/* The group's owner has given it up. */
static void count_failover(struct qd_groups_context *context, struct qd_group_slot *slot)
{
	struct qd_failovers *failovers = &slot->failovers;
	const int64_t others = (int64_t)qd_set_count(context->g->lease.nodes) - 1;
	const int64_t most =
		slot->failover_threshold == QD_FAILOVERS_BY_NODES ? others : slot->failover_threshold;
	failovers->nodes |= qd_set_of(slot->plan.node);
	if (failovers->count++ == 0)
		failovers->until = qd_mono_add(context->now, slot->failover_period);
	failovers->held = failovers->count > most && QD_RULE(GROUP_FAILOVERS);
	if (failovers->held)
		failovers->until = qd_mono_add(context->now, slot->retry_period);
}

static void note_answer(struct qd_groups_context *context, struct qd_group_plan *plan, uint64_t member,
			const struct qd_group_msg *entry)
{
	const uint64_t before = (plan->report_failure & plan->cleared) | plan->unaware;
	plan->report_failure =
		entry->why == QD_WHY_GAVE_UP ? plan->report_failure | member : plan->report_failure & ~member;
	plan->unaware &= entry->token >= plan->named ? ~member : qd_set_all();
	if ((before & ~((plan->report_failure & plan->cleared) | plan->unaware)) != 0)
		context->g->round_at = context->now; /* it has not heard the reason yet */
}

static void note_report(struct qd_groups_context *context, struct qd_group_slot *slot, uint32_t from,
			const struct qd_group_msg *entry)
{
	struct qd_group_plan *plan = &slot->plan;
	const uint64_t member = qd_set_of(from);
	const enum qd_group_is is = (enum qd_group_is)entry->is;
	const bool active = qd_group_is_active(is);
	const bool online = is == QD_GROUP_IS_ONLINE || is == QD_GROUP_IS_PARTIAL;
	/* The node that was named may have reported "offline" before it received the decision. */
	const bool heard = from != plan->named_node || entry->token >= plan->named || !QD_RULE(GROUP_ECHO);
	if (!heard && (plan->heard || (context->is_overtaken && QD_RULE(GROUP_OVERTAKEN))))
		return; /* it may be older than the report that the decision went by */
	plan->heard = plan->heard || (from == plan->named_node && entry->token >= plan->named);
	plan->reported |= member;
	note_answer(context, plan, member, entry);
	if (qd_group_may_run(is))
		plan->may_run |= member;
	else if (heard)
		plan->may_run &= ~member;
	plan->online = online && heard ? plan->online | member : plan->online & ~member;
	plan->whole = is == QD_GROUP_IS_ONLINE && heard ? plan->whole | member : plan->whole & ~member;
	plan->waits = qd_group_awaits_order(is) && heard ? plan->waits | member : plan->waits & ~member;
	plan->stuck = is == QD_GROUP_IS_STUCK ? plan->stuck | member : plan->stuck & ~member;
	plan->revived =
		plan->revived || (entry->why == QD_WHY_MAINTENANCE && active && (plan->stops & member) != 0);
	plan->stops = qd_group_may_run(is) && !active ? plan->stops | member : plan->stops & ~member;
	/* A node that probes a group in maintenance reports it as starting, with the token that named another node. */
	const bool wins_tie = plan->claimer != 0 && entry->token == plan->claim &&
			      entry->why != QD_WHY_MAINTENANCE && QD_RULE(GROUP_NAMED_CLAIMS);
	if (active && (entry->token > plan->claim || wins_tie)) {
		plan->claim = entry->token;
		plan->claimer = from;
		plan->early = plan->decided == 0 ? is == QD_GROUP_IS_RECOVERING : plan->early;
	}
	/* A report from before the last start may have been overtaken by the report of the failure. */
	const bool gave_up = (entry->why == QD_WHY_GAVE_UP && heard && (plan->cleared & member) == 0) ||
			     (entry->token < plan->named && (plan->gave_up & member) != 0);
	/* What runs goes on, and the best node is not passed over, where a new configuration comes a moment later. */
	const bool late = entry->why == QD_WHY_OTHER && QD_RULE(GROUP_LATE) &&
			  (active || qd_mono_before(context->now, context->g->spread_by));
	const bool maintained = entry->why == QD_WHY_MAINTENANCE;
	const bool able =
		entry->why == QD_WHY_NONE || entry->why == QD_WHY_GAVE_UP || late || (maintained && active);
	if (gave_up)
		qd_ban_heard(slot, entry->token);
	if (gave_up && from == plan->node && (plan->gave_up & member) == 0)
		count_failover(context, slot);
	else if (!gave_up && is == QD_GROUP_IS_OFFLINE && entry->why == QD_WHY_NONE)
		qd_ban_lifted(slot, from);
	plan->shuts_down =
		entry->why == QD_WHY_LEAVES ? plan->shuts_down | member : plan->shuts_down & ~member;
	plan->maintained = maintained ? plan->maintained | member : plan->maintained & ~member;
	plan->other = entry->why == QD_WHY_OTHER && !gave_up ? plan->other | member : plan->other & ~member;
	plan->gave_up = gave_up ? plan->gave_up | member : plan->gave_up & ~member;
	plan->banned = gave_up || !able ? plan->banned | member : plan->banned & ~member;
	/* By this the member tells an order to go on from a new start, until it has taken it. */
	if (from == plan->node && (heard || !qd_group_awaits_order((enum qd_group_is)slot->shown.is)))
		slot->shown.is = entry->is;
}

void qd_scheduler_status(struct qd_groups_context *context, uint32_t from, const struct qd_group_msg *entry)
{
	struct qd_group_slot *slot = qd_groups_find(context->g, entry->group);
	const uint64_t member = qd_set_of(from);
	if (slot == NULL || entry->is >= QD_GROUP_IS_COUNT || entry->why >= QD_WHY_COUNT)
		return;
	struct qd_group_plan *plan = &slot->plan;
	/* The disks may be back by now. The answer to the next plan tells. */
	if (from == context->g->node_id || !context->is_overtaken || !QD_RULE(GROUP_OVERTAKEN))
		qd_evict_reported(plan, member, (enum qd_disk_access)entry->access);
	if (entry->why != QD_WHY_UNREPORTED) {
		note_report(context, slot, from, entry);
		return;
	}
	plan->may_run |= member; /* it is suspended there, or being adopted */
	if (qd_group_is_active((enum qd_group_is)entry->is) &&
	    qd_evict_overrules_resume(context->g, slot, member)) {
		struct qd_group_msg starting = *entry;
		starting.is = QD_GROUP_IS_STARTING; /* it is decided on, and no group relies on it */
		starting.why = QD_WHY_NONE;
		note_report(context, slot, from, &starting);
	}
}

/* ------------------------------------------------ decisions */

void qd_scheduler_survey(struct qd_groups *groups)
{
	groups->unreported = (struct qd_groups_set){{0}};
	memset(groups->loads, 0, sizeof(groups->loads));
	for (uint32_t i = 0; i < groups->count; i++) {
		const struct qd_group_plan *plan = &groups->slots[i].plan;
		if (!qd_set_contains(plan->reported, groups->lease.members))
			qd_groups_set_add(&groups->unreported, i);
		groups->loads[plan->node]++;
	}
}

static void set_owner(struct qd_groups *groups, struct qd_group_plan *plan, uint32_t node)
{
	groups->loads[plan->node]--;
	groups->loads[node]++;
	plan->node = node;
}

/* A node with the group in maintenance reports it as running until it has probed it, but it may run outside the view
 * instead. */
static bool runs_by_lease(const struct qd_group_plan *plan, uint32_t node)
{
	return !qd_set_has(plan->maintained, node) || !QD_RULE(GROUP_PROBED);
}

static bool may_run_outside(const struct qd_groups *groups, const struct qd_group_plan *plan,
			    struct qd_mono now)
{
	return !plan->inside && !qd_mono_reached(now, groups->lease.free_at) && QD_RULE(GROUP_OUTSIDE);
}

/* For a start. A group that asks for it does not wait for a stop there: its node has suspended or killed it, or hangs. */
static bool waits_for_outside(const struct qd_groups *groups, const struct qd_group_slot *slot,
			      struct qd_mono now)
{
	const bool is_challenged = slot->at_challenge && slot->known && slot->wanted &&
				   slot->maintenance == 0 &&
				   qd_mono_reached(now, qd_node_lease_challenged_at(&groups->lease));
	return may_run_outside(groups, &slot->plan, now) && !is_challenged;
}

/* Its former owner may have rejoined the view, and still be stopping it. */
static bool may_open(const struct qd_groups_context *context, const struct qd_group_slot *slot)
{
	const struct qd_group_plan *plan = &slot->plan;
	return !waits_for_outside(context->g, slot, context->now) &&
	       !(context->g->stale && QD_RULE(GROUP_BEHIND)) &&
	       ((plan->may_run & ~qd_set_of(plan->node)) == 0 || !QD_RULE(GROUP_OPENS));
}

static bool decide(struct qd_groups_context *context, struct qd_group_slot *slot, uint32_t node)
{
	struct qd_groups *groups = context->g;
	struct qd_group_plan *plan = &slot->plan;
	const uint64_t token = next_token(context, plan);
	if (token == 0)
		return false;
	plan->early = node != 0 && plan->may_run == 0 && waits_for_outside(context->g, slot, context->now);
	set_owner(groups, plan, node);
	plan->decided = token;
	if (node != 0) {
		plan->named = token;
		plan->named_node = node;
		plan->heard = plan->revived = false;
		qd_ban_named(slot, node);
		qd_colocation_arrives(groups, slot);
		plan->may_run |= qd_set_of(node);
		plan->inside = plan->inside || (runs_by_lease(plan, node) && !plan->early);
		if (plan->moving != 0)
			plan->unaware = groups->lease.members & ~qd_set_of(groups->node_id);
		plan->moving = 0;
		plan->move_reason = (struct qd_move_reason){0};
		plan->left = 0;
		plan->back = 0;
		plan->left_behind = false;
		plan->from = 0;
		plan->online &= ~qd_set_of(node);
		plan->whole &= ~qd_set_of(node);
		plan->waits &= ~qd_set_of(node);
		slot->joined &= ~qd_set_of(node);
	}
	groups->round_at = context->now;
	return true;
}

/* Nothing of it runs at any member. */
static enum qd_group_why begin(struct qd_groups_context *context, struct qd_group_slot *slot)
{
	const struct qd_groups *groups = context->g;
	/* By the former configuration a group might start that an operator has stopped since. */
	if (groups->stale && QD_RULE(GROUP_BEHIND))
		return QD_WHY_BEHIND;
	const bool recovers = slot->recovers && !(groups->lease.awaits && QD_RULE(GROUP_AWAITS));
	/* An operator who stops a group relies on this, too. */
	if (waits_for_outside(groups, slot, context->now) &&
	    !(recovers && slot->plan.target != 0 && slot->maintenance == 0))
		return QD_WHY_OUTSIDE;
	if (!slot->known || !slot->wanted) {
		slot->plan.left = slot->plan.from = slot->plan.back = slot->plan.moving =
			0; /* it begins anew */
		return QD_WHY_NOT_WANTED;
	}
	if (!qd_constraint_all_reported(groups, slot))
		return QD_WHY_UNREPORTED;
	if ((!qd_constraint_is_based(groups, slot, slot->plan.target) || qd_place_lacks_farm(groups, slot)) &&
	    QD_RULE(GROUP_AFTER))
		return QD_WHY_AFTER;
	if (qd_constraint_has_silent_base(groups, slot) && QD_RULE(GROUP_AFTER_SILENT))
		return QD_WHY_AFTER;
	if (qd_constraint_is_used(groups, slot, context->now) && QD_RULE(GROUP_USED))
		return QD_WHY_USED;
	const uint32_t node = slot->plan.target;
	slot->plan.left_behind = node == 0 && qd_colocation_goes_on_without(groups, slot);
	if (node == 0 && qd_place_is_crowded(groups, slot))
		return QD_WHY_APART;
	if (node == 0 && qd_place_alone(groups, slot) != 0)
		return QD_WHY_TOGETHER;
	if (slot->failovers.held && (groups->lease.members & slot->owners & ~slot->plan.gave_up) != 0)
		return QD_WHY_HELD;
	if (node == 0)
		return (groups->lease.members & slot->owners & slot->plan.gave_up) != 0 ? QD_WHY_FAILED
											: QD_WHY_NOBODY;
	/* Its configuration has not come yet; after SPREAD_MS it is no target any more. A node that does not know the group
	 * would decline it, which cannot be told from a start that has ended there. */
	if (qd_set_has(slot->plan.other, node)) {
		context->g->round_at =
			qd_mono_min(groups->round_at, qd_mono_add(context->now, qd_span_ms(QD_RESEND_MS)));
		return QD_WHY_UNREPORTED;
	}
	if (qd_set_has(qd_constraint_used(groups, slot), node) && QD_RULE(GROUP_APART))
		return QD_WHY_ROOM;
	if (qd_colocation_is_divided(groups, slot, node, context->now) && QD_RULE(GROUP_TOGETHER))
		return QD_WHY_TOGETHER;
	slot->shown.is = QD_GROUP_IS_OFFLINE; /* how it ended elsewhere is not its state on that node */
	return decide(context, slot, node) ? QD_WHY_NONE : QD_WHY_MOVES;
}

/* For a group with an owner. True: it still has one. */
static bool goes_on(struct qd_groups_context *context, struct qd_group_slot *slot, enum qd_group_why *why)
{
	struct qd_group_plan *plan = &slot->plan;
	const bool may_stay = slot->known && slot->wanted && !qd_set_has(plan->banned, plan->node);
	const bool spared = may_stay && qd_set_has(plan->online, plan->node) &&
			    qd_constraint_awaits_return(context->g, slot, context->now) &&
			    QD_RULE(GROUP_RETURN_AWAITED);
	/* A leader that is behind could start it nowhere, and its reason may be gone with the next configuration. */
	const bool stays = spared || (may_stay && context->g->stale);
	/* Where it ran it has gone into maintenance meanwhile, and so it has not stopped. */
	const bool maintained = plan->early && slot->maintenance != 0 && slot->maintenance != plan->node;
	const bool reported = qd_constraint_all_reported(context->g, slot);
	const uint32_t best = maintained ? 0 : stays ? plan->node : qd_place_where(context->g, slot);
	/* The other groups' nodes are unknown until all have reported. Until then it leaves only for a reason of its own. */
	const uint32_t next = reported ? best
			      : maintained || (best == 0 && qd_place_must_leave(context->g, slot))
				      ? 0
				      : plan->node;
	const bool based = !reported || spared || qd_constraint_is_based(context->g, slot, plan->node);
	const bool used = qd_constraint_is_used(context->g, slot, context->now) && QD_RULE(GROUP_USED);
	*why = QD_WHY_NONE;
	if (based && next == plan->node) {
		const bool due = reported && qd_set_has(plan->waits, plan->node) &&
				 !(context->g->stale && QD_RULE(GROUP_BEHIND)) &&
				 (!plan->early || may_open(context, slot));
		/* A maintenance may have left them on two nodes. */
		const bool divided = due &&
				     qd_colocation_is_divided(context->g, slot, plan->node, context->now) &&
				     QD_RULE(GROUP_TOGETHER);
		if (due && !divided && (used || !decide(context, slot, plan->node)))
			*why = QD_WHY_USED;
		else if (divided || qd_colocation_is_banned(context->g, slot))
			*why = QD_WHY_TOGETHER;
		return true;
	}
	plan->target = next != plan->node ? next : 0;
	if (based && next != 0 && qd_set_has(qd_constraint_used(context->g, slot), next)) {
		*why = QD_WHY_ROOM; /* it runs on until it can start there */
		return true;
	}
	if (based && next != 0 && !qd_constraint_is_based(context->g, slot, next)) {
		*why = QD_WHY_AFTER; /* likewise */
		return true;
	}
	plan->leaves = true;
	if (used) {
		*why = QD_WHY_USED;
		return true;
	}
	const struct qd_move_reason move_reason = qd_move_reason_of(context->g, slot, next);
	if (!decide(context, slot, 0))
		return true;
	plan->move_reason = move_reason;
	if (move_reason.kind == QD_MOVE_REASON_FAILBACK)
		slot->joined = 0; /* once: its stop may change what it could go back beside */
	if (move_reason.kind == QD_MOVE_REASON_TOGETHER)
		qd_colocation_leaves(context->g, slot);
	if (next == plan->named_node)
		plan->back = next;
	else
		plan->left = qd_set_of(plan->named_node);
	return false;
}

static bool is_reported(const struct qd_groups *groups, const struct qd_group_plan *plan)
{
	return qd_set_contains(plan->reported, groups->lease.members) || !QD_RULE(GROUP_REPORTED);
}

/* A running group stays where it is. Of two copies, the one that was started last wins. */
static void adopt(const struct qd_groups *groups, struct qd_group_slot *slot)
{
	struct qd_group_plan *plan = &slot->plan;
	if (plan->decided != 0 || plan->claimer == 0 || !is_reported(groups, plan))
		return;
	plan->node = plan->named_node = plan->claimer;
	plan->decided = plan->named = plan->claim;
	plan->heard = true;
	if (plan->claim != plan->moved_run)
		plan->moving = 0; /* what this node knew of a move may be from long ago */
	if (qd_set_has(plan->waits, plan->node))
		slot->shown.is = plan->early ? QD_GROUP_IS_RECOVERING : QD_GROUP_IS_WAITING;
	else if (qd_set_has(plan->online, plan->node))
		slot->shown.is =
			qd_set_has(plan->whole, plan->node) ? QD_GROUP_IS_ONLINE : QD_GROUP_IS_PARTIAL;
	plan->inside = runs_by_lease(plan, plan->claimer) && !plan->early;
	plan->from = 0;
}

/* A stuck group is not adopted, but its node may still supervise the rest of it by a decision of an earlier view. */
static void revoke_if_stuck(struct qd_groups_context *context, struct qd_group_slot *slot)
{
	const struct qd_groups *groups = context->g;
	const struct qd_group_plan *plan = &slot->plan;
	if (plan->decided != 0 || plan->stuck == 0 || groups->stale ||
	    !qd_constraint_all_reported(groups, slot))
		return;
	if (!slot->wanted || !qd_constraint_is_based(groups, slot, qd_set_first(plan->stuck)))
		(void)decide(context, slot, 0); /* else in the next view */
}

/* Of a group in maintenance. A node gives up its token when it orders a stop, which a later runner may not find. */
static bool lacks_token(const struct qd_group_slot *slot)
{
	const struct qd_group_plan *plan = &slot->plan;
	return plan->node == 0 || (plan->revived && plan->node == slot->maintenance &&
				   !qd_group_maintenance_ends(slot) && QD_RULE(MAINTENANCE_REVIVED));
}

enum qd_group_why qd_scheduler_decide(struct qd_groups_context *context, struct qd_group_slot *slot)
{
	struct qd_group_plan *plan = &slot->plan;
	enum qd_group_why why = QD_WHY_NONE;
	/* The target is reset only now: groups that are decided earlier plan for their colocated groups, and would
	 * oscillate if this one counted only while it runs. */
	plan->last_target = plan->target;
	plan->target = 0;
	plan->blocked = qd_constraint_is_blocked(context->g, slot);
	/* Another leader may have started it meanwhile. */
	if (qd_mono_reached(context->now, slot->failovers.until) ||
	    (slot->failovers.held && plan->online != 0))
		slot->failovers = (struct qd_failovers){0};
	if (!is_reported(context->g, plan))
		return QD_WHY_UNREPORTED;
	/* A copy that still stops elsewhere is no reason to decide about the one in maintenance. */
	if (qd_constraint_is_left_alone(context->g, slot) ||
	    (plan->node == slot->maintenance && qd_constraint_in_maintenance(context->g, slot) &&
	     QD_RULE(MAINTENANCE_UNDECIDED))) {
		/* Its token is no longer known, so it gets a new one and keeps running. If it turns out not to run,
		 * that is a start, so it waits for nodes outside like any other. A group that is stopping there gets no
		 * token: it would serve as an order to start later. */
		const bool outside =
			!qd_mono_reached(context->now, context->g->lease.free_at) && QD_RULE(GROUP_PROBED);
		const uint64_t able = context->g->lease.members & ~plan->banned & ~plan->stops;
		if (lacks_token(slot) && qd_set_has(able, slot->maintenance) && !outside)
			(void)decide(context, slot, slot->maintenance);
		return QD_WHY_MAINTENANCE;
	}
	if (plan->node != 0 && !qd_set_has(plan->may_run, plan->node)) {
		plan->from = plan->node; /* it has ended there */
		set_owner(context->g, plan, 0);
	}
	if (plan->node != 0 && goes_on(context, slot, &why))
		return why;
	revoke_if_stuck(context, slot);
	if (plan->may_run == 0)
		qd_ban_ended(slot);
	/* Less important ones make room already now. */
	if (slot->known && slot->wanted && !(context->g->stale && QD_RULE(GROUP_BEHIND)) &&
	    qd_constraint_all_reported(context->g, slot) && qd_constraint_will_be_based(context->g, slot))
		plan->target = qd_place_choose(context->g, slot);
	if (plan->may_run != 0)
		return QD_WHY_MOVES;
	return begin(context, slot);
}

/* ------------------------------------------------ sending the plan */

static struct qd_group_msg status_of(const struct qd_group_slot *slot)
{
	return (struct qd_group_msg){
		.group = slot->id,
		.node = (uint8_t)slot->plan.node,
		.is = slot->shown.is,
		.why = slot->shown.why,
		.token = slot->plan.decided,
	};
}

struct qd_group_msg qd_scheduler_entry(const struct qd_groups *groups, const struct qd_group_slot *slot,
				       uint32_t to)
{
	const struct qd_group_plan *plan = &slot->plan;
	struct qd_group_msg entry = status_of(slot);
	qd_move_announce(groups, slot, &entry);
	if (entry.why == QD_WHY_EARLY && to == plan->node)
		return entry; /* part of the decision */
	if (qd_evict_is_decided(plan, to))
		entry.notice = QD_NOTICE_EVICTED;
	else if (qd_set_has(plan->unaware, to))
		entry.notice = QD_NOTICE_BY_HAND;
	else if (qd_set_has(plan->report_failure & plan->cleared, to))
		entry.notice = QD_NOTICE_CLEARED;
	if (entry.notice != QD_NOTICE_NONE)
		entry.why = QD_WHY_NONE;
	return entry;
}

/* The most important group first: a member starts them as it hears of them. */
static bool send_part(struct qd_groups_context *context, uint32_t to)
{
	const struct qd_groups *groups = context->g;
	struct qd_msg *message = qd_groups_send(context, QD_MSG_PLAN, to);
	if (message == NULL)
		return false;
	struct qd_group_msgs *entries = &message->u.groups;
	for (uint32_t i = groups->plan_at; i < groups->count && entries->count < QD_GROUP_MSGS_MAX; i++)
		entries->list[entries->count++] =
			qd_scheduler_entry(groups, &groups->slots[groups->order[i]], to);
	return true;
}

/* Every round; sooner while a node does not answer that it starts what it was named for. */
static void begin_round(struct qd_groups_context *context)
{
	struct qd_groups *groups = context->g;
	if (!qd_mono_reached(context->now, groups->round_at))
		return;
	bool heard = true;
	for (uint32_t i = 0; i < groups->count; i++)
		heard = heard && (groups->slots[i].plan.node == 0 || groups->slots[i].plan.heard);
	groups->round_at = qd_mono_add(context->now, heard ? context->poll : qd_span_ms(QD_RESEND_MS));
	groups->plan_due = groups->plan_left = groups->lease.members & ~qd_set_of(groups->node_id);
	groups->plan_at = 0;
}

static void send_plan(struct qd_groups_context *context)
{
	struct qd_groups *groups = context->g;
	if (groups->plan_at >= groups->count) /* groups were removed meanwhile, or there are none */
		groups->plan_due = 0;
	while (groups->plan_due != 0) {
		for (uint32_t id = qd_set_next(groups->plan_left, 0); id != 0;
		     id = qd_set_next(groups->plan_left, id)) {
			if (!send_part(context, id))
				return;
			groups->plan_left &= ~qd_set_of(id);
		}
		groups->plan_at += QD_GROUP_MSGS_MAX;
		groups->plan_left = groups->plan_due;
		if (groups->plan_at >= groups->count)
			groups->plan_due = 0;
	}
}

/* ------------------------------------------------ ticks */

/* A maintenance is ended by what is shown. A member that has only begun to probe the group must not hide it. */
static enum qd_group_why shown_why(const struct qd_groups *groups, const struct qd_group_slot *slot,
				   enum qd_group_why why)
{
	const struct qd_group_plan *plan = &slot->plan;
	if (plan->node != 0 && plan->early)
		return QD_WHY_EARLY; /* part of the decision */
	if (qd_set_has(groups->lease.silent, plan->node) && slot->maintenance == 0)
		return QD_WHY_UNREPORTED;
	const bool maintained = (plan->node == 0 || plan->node == slot->maintenance) &&
				qd_constraint_in_maintenance(groups, slot);
	return maintained && why != QD_WHY_UNREPORTED && QD_RULE(MAINTENANCE_SHOWN) ? QD_WHY_MAINTENANCE
										    : why;
}

/* This node has accepted a move in the view before, and its target is still there. */
static bool move_goes_on(const struct qd_groups *groups, const struct qd_group_slot *slot)
{
	const struct qd_group_plan *plan = &slot->plan;
	if (plan->moving == 0 || plan->moved_run == 0 || !QD_RULE(GROUP_MOVE_WAITS))
		return false;
	return plan->moving == QD_ANYWHERE ? qd_set_count(groups->lease.members & slot->owners) > 1
					   : qd_set_has(groups->lease.members, plan->moving);
}

static struct qd_group_plan first_plan(const struct qd_groups *groups, const struct qd_group_slot *slot)
{
	struct qd_group_plan plan = {.from = slot->shown.node};
	if (move_goes_on(groups, slot)) {
		plan.moving = slot->plan.moving;
		plan.moved_run = slot->plan.moved_run;
	} else if (QD_RULE(GROUP_MOVE_LASTS)) {
		plan.moving = slot->move_to;
	}
	return plan;
}

static void begin_leading(struct qd_groups_context *context)
{
	struct qd_groups *groups = context->g;
	groups->led = groups->lease.epoch;
	groups->used_up = false;
	groups->top = 0;
	groups->round_at = context->now;
	for (uint32_t i = 0; i < groups->count; i++) {
		groups->slots[i].plan = first_plan(groups, &groups->slots[i]);
		groups->slots[i].status_sent = false;
	}
}

/* Between two views of its own, a leader keeps its lease and follows no other. */
static void forget_moves_if_replaced(struct qd_groups *groups)
{
	if (groups->lease.leased && (groups->lease.leader == 0 || groups->lease.leader == groups->node_id))
		return;
	for (uint32_t i = 0; i < groups->count; i++)
		groups->slots[i].plan.moved_run = 0;
}

void qd_scheduler_prepare(struct qd_groups_context *context, struct qd_group_slot *slot)
{
	const struct qd_group_msg own = qd_group_member_status(context, slot);
	qd_scheduler_status(context, context->g->node_id, &own);
	slot->status_sent = true;
	slot->plan.leaves = false;
	adopt(context->g, slot);
}

void qd_scheduler_place(struct qd_groups_context *context, struct qd_group_slot *slot)
{
	const struct qd_groups *groups = context->g;
	slot->shown.why = (uint8_t)shown_why(groups, slot, qd_scheduler_decide(context, slot));
	slot->shown.node = (uint8_t)slot->plan.node;
	slot->move_to = slot->plan.moving != QD_ANYWHERE ? slot->plan.moving : 0;
	if (slot->plan.node == 0)
		slot->shown.is = slot->plan.stuck != 0 ? QD_GROUP_IS_STUCK : QD_GROUP_IS_OFFLINE;
	const struct qd_group_msg entry = status_of(slot);
	slot->shown = entry;
	slot->current = true;
	slot->shown_config = context->g->shown_config = groups->config;
	context->g->shown_breaks = groups->lease.breaks;
	slot->to_evict = qd_evict_is_decided(&slot->plan, groups->node_id);
	qd_group_member_take(context, slot, &entry, groups->config);
}

void qd_scheduler_tick(struct qd_groups_context *context)
{
	struct qd_groups *groups = context->g;
	if (!groups->lease.leads) {
		groups->led = 0;
		forget_moves_if_replaced(groups);
		groups->spread = groups->config;
		groups->plan_due = 0; /* what is left of it is nobody's plan now */
		return;
	}
	if (groups->spread != groups->config) {
		groups->spread = groups->config;
		groups->round_at = context->now; /* members may wait for it: qd_groups_is_agreed() */
		groups->spread_by = qd_mono_add(context->now, qd_span_ms(SPREAD_MS));
		for (uint32_t i = 0; i < groups->count; i++) /* they may have had this one first */
			groups->slots[i].plan.banned &= ~groups->slots[i].plan.other;
		qd_colocation_forget_moves(groups);
	}
	if (groups->led != groups->lease.epoch)
		begin_leading(context);
	for (uint32_t i = 0; i < groups->count;
	     i++) /* all before any is placed: else their nodes look free */
		qd_scheduler_prepare(context, &groups->slots[i]);
	qd_scheduler_survey(groups);
	for (uint32_t i = 0; i < groups->count; i++)
		qd_scheduler_place(context, &groups->slots[groups->order[i]]);
	begin_round(context);
	send_plan(context);
}

/* ------------------------------------------------ operators */

bool qd_scheduler_is_current(const struct qd_groups *groups)
{
	return groups->lease.leads && groups->led == groups->lease.epoch && !groups->stale;
}

bool qd_scheduler_knows(const struct qd_groups *groups, const struct qd_group_slot *slot, struct qd_mono now)
{
	return qd_scheduler_is_current(groups) && is_reported(groups, &slot->plan) &&
	       slot->maintenance == 0 && !may_run_outside(groups, &slot->plan, now);
}

static enum qd_reply move(struct qd_groups_context *context, struct qd_group_slot *slot, uint32_t to)
{
	if (slot->constrained && qd_colocation_of(context->g, slot).may != 0) /* the others follow */
		slot = qd_groups_find(context->g, qd_colocation_of(context->g, slot).first->id);
	struct qd_group_plan *plan = &slot->plan;
	if (!is_reported(context->g, plan))
		return QD_REPLY_BUSY;
	const uint64_t others = qd_place_others(context->g, slot);
	/* Once stopped, it would start nowhere while a copy from before cannot be stopped. */
	const bool blocked = plan->node != 0 && (plan->stuck & ~qd_set_of(plan->node)) != 0;
	if (plan->node == 0 || others == 0 || blocked || qd_constraint_is_left_alone(context->g, slot))
		return QD_REPLY_NOWHERE;
	if (to != 0 && to != plan->node && !qd_set_has(others, to))
		return QD_REPLY_NO_SUCH_NODE;
	if (to == plan->node)
		return QD_REPLY_DONE;
	plan->moving = to == 0 ? QD_ANYWHERE : to;
	plan->moved_run = plan->named;
	slot->joined = 0; /* it stays where it was wanted */
	return QD_REPLY_DONE;
}

/* Nodes that gave the group up may be chosen again. The chosen one clears its failures. */
static enum qd_reply reset(struct qd_groups_context *context, struct qd_group_slot *slot)
{
	slot->banned_until = QD_MONO_ZERO;
	context->g->round_at = context->now; /* the others hear of it */
	slot->plan.banned &= ~slot->plan.gave_up;
	slot->plan.cleared |= slot->plan.gave_up;
	slot->plan.gave_up = 0;
	slot->plan.pull = QD_PULL_NONE;
	slot->failovers = (struct qd_failovers){0};
	return QD_REPLY_DONE;
}

void qd_scheduler_order(struct qd_groups_context *context, const struct qd_event *ev)
{
	struct qd_actions *out = context->out;
	struct qd_group_slot *slot = qd_groups_find(context->g, ev->u.group_order.group);
	enum qd_reply reply = QD_REPLY_NO_VIEW;
	if (context->g->lease.leads && context->g->led == context->g->lease.epoch)
		reply = slot == NULL		  ? QD_REPLY_NOWHERE
			: ev->u.group_order.reset ? reset(context, slot)
						  : move(context, slot, ev->u.group_order.to);
	qd_assert(out->count < QD_ACTIONS_MAX); /* the step had no other input */
	struct qd_action *action = &out->list[out->count++];
	action->kind = QD_ACTION_REPLY;
	action->u.reply = reply;
}
