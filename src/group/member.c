/* SPDX-License-Identifier: Apache-2.0 */
/* This node as a member: it accepts the leader's decisions, orders its runner to start and stop groups, and reports
 * their state. */
#include "group/groups_internal.h"

/* False: the next step has room. */
static bool order(struct qd_groups_context *context, struct qd_group_slot *slot, bool run, bool pause)
{
	struct qd_actions *out = context->out;
	if (out->count >= QD_ACTIONS_MAX)
		return false;
	struct qd_action *action = &out->list[out->count++];
	action->kind = run ? QD_ACTION_RUN : QD_ACTION_HALT;
	slot->turn = ++context->g->turn;
	slot->run_turn = run ? slot->turn : slot->run_turn;
	action->u.run.group = slot->id;
	action->u.run.turn = slot->turn;
	action->u.run.token = slot->token;
	action->u.run.early = slot->early;
	action->u.run.pause = pause;
	action->u.run.evict = !run && !pause && slot->to_evict && slot->access == QD_ACCESS_LOST;
	slot->evicted = action->u.run.evict;
	slot->harmless = slot->harmless && !run;
	slot->is_stray = slot->is_stray && !run;
	return true;
}

static void notify_runner(struct qd_groups_context *context, struct qd_group_slot *slot, bool run)
{
	if (!order(context, slot, run, false))
		return;
	if (run || slot->is == QD_GROUP_IS_ONLINE)
		slot->halted_at = run ? QD_MONO_ZERO : context->now;
	slot->pause = QD_PAUSE_NONE;
	slot->ordered = run;
	slot->repeats_order = false;
	slot->status_sent = false;
	if (run)
		slot->is = QD_GROUP_IS_STARTING;
	else if (qd_group_may_run(slot->is))
		slot->is = QD_GROUP_IS_STOPPING;
}

bool qd_group_member_in_maintenance(const struct qd_groups *groups, const struct qd_group_slot *slot)
{
	return slot->known && slot->maintenance == groups->node_id &&
	       (!qd_group_maintenance_ends(slot) || slot->maintenance_end == QD_MAINTENANCE_END_AWAITS_LEASE);
}

/* The runner puts a group under a lease again only by an order to run it. So the end of a maintenance also waits for a
 * group that is stopping or stuck: no watchdog would end that one if quorumd hung. */
static bool awaits_runner(const struct qd_group_slot *slot)
{
	return slot->maintenance_end == QD_MAINTENANCE_END_AWAITS_RUNNER && qd_group_may_run(slot->is) &&
	       QD_RULE(MAINTENANCE_RUNNER);
}

/* It is suspended, its definition is the same, and no other group can have started or stopped because it was away. */
static bool may_outlast_break(const struct qd_groups *groups, const struct qd_group_slot *slot)
{
	return slot->pause == QD_PAUSE_SUSPENDED && slot->harmless && slot->turn != 0 && !slot->constrained &&
	       slot->maintenance == 0 && !groups->stale && groups->lease.last_edit <= slot->breaks;
}

static bool is_sole_owner(const struct qd_groups *groups, const struct qd_group_slot *slot)
{
	return slot->owners == qd_set_of(groups->node_id) && may_outlast_break(groups, slot) &&
	       QD_RULE(RESUME_SOLE_OWNER);
}

/* When it resumes, its disks will show whether another node has had it. */
static bool relies_on_keys(const struct qd_groups *groups, const struct qd_group_slot *slot)
{
	const bool is_online = slot->is == QD_GROUP_IS_ONLINE || slot->is == QD_GROUP_IS_PARTIAL;
	return slot->is_keyed && slot->mine && is_online && may_outlast_break(groups, slot) &&
	       QD_RULE(RESUME_BY_KEYS);
}

/* Another node may be about to take them. Only the leader can rule that out. */
static bool awaits_decision(const struct qd_groups *groups, const struct qd_group_slot *slot)
{
	return slot->breaks != groups->lease.breaks && relies_on_keys(groups, slot) &&
	       QD_RULE(RESUME_DECIDED);
}

/* It is suspended for as long as the lease is away. */
static bool pause_is_due(const struct qd_groups *groups, const struct qd_group_slot *slot)
{
	return slot->mine && slot->ordered && groups->lease.held == (slot->pause == QD_PAUSE_SUSPENDED) &&
	       !qd_adoption_is_pending(groups, slot) && !awaits_decision(groups, slot) &&
	       slot->users_until.ns == 0;
}

bool qd_group_member_is_due(const struct qd_groups *groups, const struct qd_group_slot *slot)
{
	return (slot->ordered != slot->mine || pause_is_due(groups, slot) || qd_evict_is_due(slot)) &&
	       !qd_group_member_in_maintenance(groups, slot);
}

/* In a shutdown it serves on for the groups that run after it. The leader stops those, as for a drain.
 * Returns until when it waits; 0: it does not. */
static struct qd_mono serves_until(const struct qd_groups_context *context, const struct qd_group_slot *slot)
{
	const struct qd_node_lease *lease = &context->g->lease;
	if (!lease->leaves || !QD_RULE(SHUTDOWN_USERS_FIRST))
		return QD_MONO_ZERO;
	const bool has_lease = lease->leased && !lease->ends && !lease->out && !lease->adopting &&
			       slot->breaks == lease->breaks;
	const bool serves = slot->mine && slot->ordered && slot->pause == QD_PAUSE_NONE &&
			    !slot->repeats_order &&
			    (slot->is == QD_GROUP_IS_ONLINE || slot->is == QD_GROUP_IS_PARTIAL);
	const struct qd_mono until =
		slot->users_until.ns != 0
			? slot->users_until
			: qd_mono_add(context->now, qd_span_add(slot->users_span, context->takeover));
	const bool waits = has_lease && serves && qd_mono_before(context->now, until) &&
			   qd_constraint_awaits_users(context->g, slot);
	return waits ? until : QD_MONO_ZERO;
}

static void obey(struct qd_groups_context *context, struct qd_group_slot *slot)
{
	const struct qd_node_lease *lease = &context->g->lease;
	/* A stop that an earlier runner has begun gets no order, and so no lease. */
	const bool stops = slot->is == QD_GROUP_IS_STOPPING && QD_RULE(MAINTENANCE_LEFTOVER);
	const bool has_lease =
		!stops && lease->held && lease->epoch != 0 && slot->owner_known_epoch == lease->epoch;
	if (slot->maintenance_end == QD_MAINTENANCE_END_AWAITS_LEASE &&
	    (has_lease || !qd_group_may_run(slot->is)))
		qd_maintenance_end_move(slot, QD_MAINTENANCE_END_AWAITS_RUNNER);
	if (qd_group_member_in_maintenance(context->g, slot)) {
		slot->breaks = lease->breaks; /* nobody else is given it */
		return;
	}
	/* After a break another node may have had it: what is left of it here never runs again. */
	const bool is_sole = is_sole_owner(context->g, slot);
	if (is_sole)
		slot->breaks = lease->breaks;
	const bool by_keys = relies_on_keys(context->g, slot);
	const bool superseded = lease->superseded_at.ns != 0 &&
				qd_mono_reached(context->now, lease->superseded_at) && !is_sole && !by_keys;
	const bool unbroken =
		((slot->breaks == lease->breaks || by_keys) && !superseded) || !QD_RULE(RESUME_UNBROKEN);
	const bool lasts = qd_adoption_is_pending(context->g, slot) || (slot->suspends && !lease->leased);
	const bool may_wait =
		slot->ordered && lasts && !lease->leaves && !lease->out && QD_RULE(GROUP_SUSPENDS);
	const struct qd_mono users_until = serves_until(context, slot);
	slot->status_sent = slot->status_sent && users_until.ns == slot->users_until.ns;
	slot->users_until = users_until;
	if (!(lease->held || may_wait || users_until.ns != 0) || !unbroken || !slot->known ||
	    (lease->leader == 0 && !QD_RULE(GROUP_STAYS)))
		slot->mine = false;
	/* The order would start what is missing of it, before the leader can say that it is to stop. */
	if (slot->repeats_order && !slot->wanted && QD_RULE(MAINTENANCE_UNWANTED))
		slot->mine = false;
	if (pause_is_due(context->g, slot) && order(context, slot, lease->held, true))
		slot->pause = lease->held ? QD_PAUSE_RESUMES : QD_PAUSE_SUSPENDED;
	if (slot->mine != slot->ordered || (slot->repeats_order && (lease->held || !slot->mine)) ||
	    qd_evict_is_due(slot))
		notify_runner(context, slot, slot->mine);
}

void qd_group_member_take(struct qd_groups_context *context, struct qd_group_slot *slot,
			  const struct qd_group_msg *entry, uint64_t config)
{
	const struct qd_groups *groups = context->g;
	if (entry->token <= slot->token && (QD_RULE(GROUP_TOKEN) || entry->token == 0)) {
		slot->owner_known_epoch = entry->token != 0 ? groups->lease.epoch : slot->owner_known_epoch;
		return;
	}
	const enum qd_group_is assumed = (enum qd_group_is)entry->is;
	/* The entry refers to a start that has since ended, perhaps with an earlier quorumd whose lost store hides the
	 * restart. */
	const bool spent = !qd_group_may_run(slot->is) &&
			   (slot->turn == 0 ? qd_group_is_active(assumed) : qd_group_awaits_order(assumed));
	/* A token for what seemed to run in maintenance has not heeded the constraints, so it starts nothing. */
	const bool is_moot = entry->why == QD_WHY_MAINTENANCE && slot->constrained &&
			     !qd_group_may_run(slot->is) && QD_RULE(MAINTENANCE_MOOT);
	const bool mine = entry->node == groups->node_id && !spent && !is_moot;
	/* A decision that cannot be obeyed is not acknowledged. The leader repeats it, or decides again. */
	const bool able = groups->lease.held && !groups->lease.ends && !groups->lease.leaves &&
			  config == groups->config && slot->known &&
			  !(groups->stale && QD_RULE(GROUP_BEHIND));
	/* A restart in place that waits for the leader is a start, too, and has its own token. */
	const bool goes_on = mine && slot->mine && slot->ordered &&
			     !qd_group_member_in_maintenance(groups, slot) && qd_group_is_active(slot->is);
	const bool may = able && (goes_on ||
				  qd_group_may_run(slot->is) == qd_group_member_in_maintenance(groups, slot));
	/* A late report may make the leader assume that the group is still in maintenance here, and only needs a
	 * token. */
	const bool unwanted = !slot->wanted && !qd_group_may_run(slot->is);
	/* A leader with another table may not know the groups that it serves on for. */
	const bool serves_on =
		slot->users_until.ns != 0 && config != groups->config && QD_RULE(SHUTDOWN_OWN_TABLE);
	if (mine ? !may || unwanted : serves_on)
		return;
	slot->owner_known_epoch = groups->lease.epoch;
	slot->token = entry->token;
	if (slot->token > context->g->newest)
		context->g->newest = slot->token;
	slot->mine = mine;
	slot->breaks = groups->lease.breaks;
	slot->repeats_order =
		slot->repeats_order || (goes_on && (slot->is == QD_GROUP_IS_WAITING || slot->early));
	slot->early = mine && entry->why == QD_WHY_EARLY;
	slot->status_sent = false;
	if (mine)
		slot->banned_until = QD_MONO_ZERO;
	obey(context, slot);
}

void qd_group_member_pause(struct qd_groups_context *context, struct qd_group_slot *slot,
			   const struct qd_event *ev)
{
	const enum qd_group_is is = (enum qd_group_is)ev->u.group_is.is;
	const enum qd_group_pause pause = (enum qd_group_pause)ev->u.group_is.pause;
	slot->status_sent = slot->status_sent && slot->access == (enum qd_disk_access)ev->u.group_is.access;
	slot->access = (enum qd_disk_access)ev->u.group_is.access;
	slot->cannot_execute = ev->u.group_is.cannot_execute;
	if (ev->u.group_is.turn < slot->turn)
		return;
	slot->evicted = ev->u.group_is.evicted;
	slot->yields = ev->u.group_is.yields;
	slot->status_sent =
		slot->status_sent && slot->pause == pause && slot->abandoned == ev->u.group_is.abandoned;
	slot->harmless = ev->u.group_is.harmless;
	slot->abandoned = ev->u.group_is.abandoned;
	if (is == QD_GROUP_IS_STUCK && slot->suspends && !qd_group_member_in_maintenance(context->g, slot))
		slot->mine = false; /* the rest of it stops, so that it can go on elsewhere */
	if (slot->pause == QD_PAUSE_SUSPENDED && !qd_group_is_active(is))
		slot->mine = false; /* the runner stops it instead */
	slot->pause = pause;
	if (slot->harmless && slot->halted_at.ns != 0) {
		slot->stop_took = qd_mono_sub(context->now, slot->halted_at);
		slot->halted_at = QD_MONO_ZERO;
	}
}

/* Its last start is over, and no order since can undo that: the runner need not answer those first. */
static bool has_ended(const struct qd_group_slot *slot, enum qd_group_is is, uint64_t turn)
{
	return slot->run_turn != 0 && turn >= slot->run_turn && slot->maintenance == 0 &&
	       !qd_group_may_run(is);
}

void qd_group_member_state(struct qd_groups_context *context, struct qd_group_slot *slot, enum qd_group_is is,
			   uint64_t turn)
{
	if (turn < slot->turn && !has_ended(slot, is, turn))
		return; /* reported before the last order */
	if (slot->ordered && is == QD_GROUP_IS_FAILED) {
		slot->mine = false;
		slot->banned_until =
			QD_RULE(GROUP_HELD) ? qd_mono_add(context->now, slot->retry_period) : context->now;
	} else if (slot->ordered && is == QD_GROUP_IS_OFFLINE) {
		/* The runner's own deadline came first. */
		slot->mine = false;
		slot->ordered = false;
	} else if (!qd_group_may_run(is) && qd_group_member_in_maintenance(context->g, slot) &&
		   QD_RULE(GROUP_ENDED)) {
		slot->mine = false; /* the leader hears that it has ended here, and may start it elsewhere */
	}
	if (slot->is == QD_GROUP_IS_ONLINE && is == QD_GROUP_IS_STOPPING)
		slot->halted_at = context->now; /* the runner has seen the end of the lease first */
	if (slot->is == QD_GROUP_IS_FAILED && is == QD_GROUP_IS_OFFLINE)
		slot->banned_until = QD_MONO_ZERO; /* its cause is gone: see lifecycle/blame.c */
	const bool under_lease = slot->ordered && turn == slot->run_turn;
	const bool returned = slot->maintenance_end == QD_MAINTENANCE_END_AWAITS_RUNNER &&
			      !slot->repeats_order && (under_lease || !qd_group_may_run(is));
	if (returned)
		qd_maintenance_end_move(slot, QD_MAINTENANCE_END_AWAITS_CHANGE);
	slot->status_sent = slot->status_sent && slot->is == is && !returned;
	slot->is_stray =
		qd_group_may_run(is) &&
		(slot->is_stray || (!qd_group_may_run(slot->is) && !slot->ordered && slot->maintenance == 0));
	slot->is = is;
	context->g->probed = context->g->probed || !qd_group_member_runs(context->g);
}

/* To the others it has ended here, and this node cannot have it. */
static bool is_abandoned(const struct qd_groups *groups, const struct qd_group_slot *slot)
{
	return slot->abandoned && slot->harmless && !slot->mine && !slot->ordered &&
	       !qd_group_member_in_maintenance(groups, slot) && QD_RULE(STUCK_MOVES);
}

struct qd_group_msg qd_group_member_status(const struct qd_groups_context *context,
					   const struct qd_group_slot *slot)
{
	struct qd_group_msg entry = {.group = slot->id,
				     .token = slot->token,
				     .is = (uint8_t)slot->is,
				     .access = (uint8_t)slot->access};
	const bool maintained = qd_group_member_in_maintenance(context->g, slot);
	/* An order that the runner has not received yet counts as begun. */
	if (!maintained && slot->mine && !slot->ordered)
		entry.is = QD_GROUP_IS_STARTING;
	else if (!maintained && !slot->mine && slot->ordered && qd_group_may_run(slot->is))
		entry.is = QD_GROUP_IS_STOPPING;
	/* The leader lets a recovering group go on once no other node can run it (rule 15). */
	const bool is_undecided = awaits_decision(context->g, slot);
	if ((slot->early && entry.is == QD_GROUP_IS_STARTING) || is_undecided)
		entry.is = QD_GROUP_IS_RECOVERING;
	const bool abandoned = is_abandoned(context->g, slot);
	if (abandoned)
		entry.is = QD_GROUP_IS_OFFLINE;
	if (maintained || awaits_runner(slot))
		entry.why = QD_WHY_MAINTENANCE;
	else if (context->g->lease.leaves)
		entry.why = QD_WHY_LEAVES;
	else if (context->g->lease.out || abandoned)
		entry.why = QD_WHY_OUT;
	else if (!slot->known)
		entry.why = QD_WHY_OTHER;
	else if ((slot->mine && slot->pause != QD_PAUSE_NONE && !is_undecided && QD_RULE(RESUME_FIRST)) ||
		 qd_adoption_is_unknown(context->g, slot, context->now))
		entry.why = QD_WHY_UNREPORTED; /* reported again once it serves; no group relies on it */
	else if (qd_mono_before(context->now, slot->banned_until))
		entry.why = QD_WHY_GAVE_UP;
	return entry;
}

/* An overtaken entry is ignored: since then the group may have failed here again, or a node may have joined. */
static void receive(struct qd_group_slot *slot, const struct qd_group_msg *entry, uint64_t epoch,
		    bool same_table)
{
	/* Before a leader's first decision, its entry has no token, or that of an earlier start. */
	const bool of_this_view = slot->token > qd_epoch_counter(epoch) << 6;
	const uint8_t why = slot->shown.node == entry->node ? slot->shown.why : (uint8_t)QD_WHY_NONE;
	slot->shown = *entry;
	slot->shown.target = 0;
	slot->shown.notice = QD_NOTICE_NONE;
	slot->current = same_table && entry->notice == QD_NOTICE_NONE;
	slot->to_evict = entry->notice == QD_NOTICE_EVICTED && entry->token >= slot->token;
	if (entry->notice == QD_NOTICE_EVICTED)
		slot->shown.why = QD_WHY_MOVES;
	if (entry->notice != QD_NOTICE_CLEARED && entry->notice != QD_NOTICE_BY_HAND)
		return;
	slot->shown.why = why;
	if (entry->notice == QD_NOTICE_CLEARED && (entry->token >= slot->token || !of_this_view))
		slot->banned_until = QD_MONO_ZERO;
	if (entry->notice == QD_NOTICE_BY_HAND && entry->token > slot->token)
		slot->joined = 0;
}

/* The runner of an earlier quorumd may still stop a group that this one's table lacks. Without any group it hears nothing of that
 * runner, and has only the end of its lease to go by. */
bool qd_group_member_may_have_leftovers(const struct qd_groups_context *context)
{
	const struct qd_groups *groups = context->g;
	bool unknown = groups->count == 0 && qd_mono_before(context->now, groups->old_lease_end);
	for (uint32_t i = 0; i < groups->count; i++)
		unknown = unknown || !qd_group_is_reported(&groups->slots[i]);
	return unknown && !groups->probed && QD_RULE(CHANGE_EMPTY);
}

/* Every entry is answered, even for a group that this node does not know and so does not run. */
void qd_group_member_plan(struct qd_groups_context *context, const struct qd_msg *message)
{
	struct qd_groups *groups = context->g;
	const struct qd_group_msgs *plan = &message->u.groups;
	if (message->from != groups->lease.leader || plan->epoch != groups->lease.epoch)
		return;
	groups->planned = groups->shown_config = plan->config;
	groups->shown_breaks = groups->lease.breaks;
	struct qd_msg *answer = qd_groups_send(context, QD_MSG_REPORT, message->from);
	for (uint32_t i = 0; i < plan->count && i < QD_GROUP_MSGS_MAX; i++) {
		const struct qd_group_msg *entry = &plan->list[i];
		struct qd_group_slot *slot = qd_groups_find(groups, entry->group);
		struct qd_group_msg report = {
			.group = entry->group, .token = entry->token, .why = QD_WHY_OTHER};
		if (slot != NULL) {
			qd_move_remember(groups, slot, entry);
			slot->shown_config = plan->config;
			receive(slot, entry, plan->epoch, plan->config == groups->config);
			qd_group_member_take(context, slot, entry, plan->config);
			report = qd_group_member_status(context, slot);
			const bool last_resort = report.why == QD_WHY_GAVE_UP &&
						 entry->node == groups->node_id && entry->token > slot->token;
			if (plan->config != groups->config && (report.why == QD_WHY_NONE || last_resort))
				report.why = QD_WHY_OTHER;
			slot->status_sent = answer != NULL;
		} else {
			report.is = qd_group_member_may_have_leftovers(context) ? QD_GROUP_IS_STOPPING
										: QD_GROUP_IS_OFFLINE;
			/* It is declined, also if it comes again after the group has. */
			if (entry->node == groups->node_id && entry->token > groups->newest)
				groups->newest = entry->token;
		}
		if (answer != NULL)
			answer->u.groups.list[answer->u.groups.count++] = report;
	}
}

/* Sends what has changed since the last report. */
static void send_changes(struct qd_groups_context *context)
{
	struct qd_groups *groups = context->g;
	struct qd_msg *message = NULL;
	if (groups->lease.leader == 0 || groups->lease.leader == groups->node_id)
		return;
	/* The first plan of a view may have come before this node was in it. */
	for (uint32_t i = 0; i < groups->count && groups->follows != groups->lease.epoch; i++)
		groups->slots[i].status_sent = false;
	groups->follows = groups->lease.epoch;
	for (uint32_t i = 0; i < groups->count; i++) {
		struct qd_group_slot *slot = &groups->slots[i];
		if (slot->status_sent)
			continue;
		if (message == NULL || message->u.groups.count == QD_GROUP_MSGS_MAX)
			message = qd_groups_send(context, QD_MSG_REPORT, groups->lease.leader);
		if (message == NULL)
			return;
		message->u.groups.list[message->u.groups.count++] = qd_group_member_status(context, slot);
		slot->status_sent = true;
	}
}

void qd_group_member_obey(struct qd_groups_context *context)
{
	for (uint32_t i = 0; i < context->g->count; i++)
		obey(context, &context->g->slots[context->g->order[i]]);
}

/* No plan comes that would replace the last one. */
static void doubt_silent_owner(const struct qd_groups *groups, struct qd_group_slot *slot)
{
	if (groups->lease.leader == 0 && slot->shown.node != 0 &&
	    qd_set_has(groups->lease.silent, slot->shown.node) && slot->shown.why != QD_WHY_MAINTENANCE)
		slot->shown.why = QD_WHY_UNREPORTED;
}

void qd_group_member_tick(struct qd_groups_context *context)
{
	for (uint32_t i = 0; i < context->g->count; i++) {
		struct qd_group_slot *slot = &context->g->slots[context->g->order[i]];
		obey(context, slot);
		doubt_silent_owner(context->g, slot);
		qd_ban_track(slot, context->now);
		qd_ban_review(context->g, slot);
		if (slot->banned_until.ns != 0 && qd_mono_reached(context->now, slot->banned_until)) {
			slot->banned_until = QD_MONO_ZERO;
			slot->status_sent = false;
		}
	}
	send_changes(context);
}

/* A newly configured group is probed, too. But whatever runs of it has no lease of this node, so no lease's deadline
 * applies to it. */
bool qd_group_member_is_running(const struct qd_groups *groups, const struct qd_group_slot *slot)
{
	/* Others know it by the configuration. But an earlier runner may be stopping it, under an old lease. */
	if (qd_group_member_in_maintenance(groups, slot))
		return !groups->probed && slot->is == QD_GROUP_IS_STOPPING &&
		       (!qd_group_is_reported(slot) || qd_group_maintenance_ends(slot));
	if ((slot->harmless && !groups->lease.leased) || is_abandoned(groups, slot))
		return false; /* with a lease its stop is waited for: a file system has its data to write */
	/* One that is stuck keeps no other group from starting here. */
	const bool leftover = groups->lease.leaves || (slot->is != QD_GROUP_IS_STUCK && !groups->probed);
	return slot->mine ||
	       (qd_group_may_run(slot->is) && ((slot->turn != 0 && !slot->is_stray) || leftover));
}

bool qd_group_member_runs(const struct qd_groups *groups)
{
	for (uint32_t i = 0; i < groups->count; i++)
		if (qd_group_member_is_running(groups, &groups->slots[i]))
			return true;
	return false;
}

struct qd_holdup qd_groups_holdup(const struct qd_groups *groups, const struct qd_table *table)
{
	struct qd_holdup holdup = {0};
	struct qd_groups_set here = {0};
	for (uint32_t i = 0; i < groups->count; i++) {
		const struct qd_group_slot *slot = &groups->slots[i];
		if (!qd_group_member_is_running(groups, slot))
			continue;
		if (slot->is == QD_GROUP_IS_STOPPING)
			return (struct qd_holdup){0}; /* it has its own times, maybe of an earlier table */
		if (slot->known)
			qd_groups_set_add(&here, slot->number);
		if (holdup.group == 0 || slot->is == QD_GROUP_IS_STUCK)
			holdup.group = slot->id;
	}
	if (holdup.group != 0)
		holdup.within = qd_table_stop_span(table, &here);
	return holdup;
}
