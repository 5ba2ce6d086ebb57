/* SPDX-License-Identifier: Apache-2.0 */
/* This node as a member: it accepts the leader's decisions, orders its runner to start and stop groups, and reports
 * their state. */
#include "group/groups_internal.h"

/* False: the next step has room. */
static bool order(struct qd_groups_context *t, struct qd_group_slot *s, bool run, bool pause)
{
	struct qd_actions *out = t->out;
	if (out->count >= QD_ACTIONS_MAX)
		return false;
	struct qd_action *a = &out->list[out->count++];
	a->kind = run ? QD_ACTION_RUN : QD_ACTION_HALT;
	s->turn = ++t->g->turn;
	s->run_turn = run ? s->turn : s->run_turn;
	a->u.run.group = s->id;
	a->u.run.turn = s->turn;
	a->u.run.token = s->token;
	a->u.run.early = s->early;
	a->u.run.pause = pause;
	a->u.run.evict = !run && !pause && s->to_evict && s->access == QD_ACCESS_LOST;
	s->evicted = a->u.run.evict;
	s->harmless = s->harmless && !run;
	return true;
}

static void notify_runner(struct qd_groups_context *t, struct qd_group_slot *s, bool run)
{
	if (!order(t, s, run, false))
		return;
	if (run || s->is == QD_GROUP_IS_ONLINE)
		s->halted_at = run ? QD_MONO_ZERO : t->now;
	s->pause = QD_PAUSE_NONE;
	s->ordered = run;
	s->again = false;
	s->status_sent = false;
	if (run)
		s->is = QD_GROUP_IS_STARTING;
	else if (qd_group_may_run(s->is))
		s->is = QD_GROUP_IS_STOPPING;
}

bool qd_group_member_in_maintenance(const struct qd_groups *g, const struct qd_group_slot *s)
{
	return s->known && s->maintenance == g->node_id &&
	       (!qd_group_maintenance_ends(s) || s->maintenance_end == QD_MAINTENANCE_END_AWAITS_LEASE);
}

/* The runner puts a group under a lease again only by an order to run it. So the end of a maintenance also waits for a
 * group that is stopping or stuck: no watchdog would end that one if quorumd hung. */
static bool awaits_runner(const struct qd_group_slot *s)
{
	return s->maintenance_end == QD_MAINTENANCE_END_AWAITS_RUNNER && qd_group_may_run(s->is) &&
	       QD_RULE(MAINTENANCE_RUNNER);
}

/* It is suspended for as long as the lease is away. */
static bool pause_is_due(const struct qd_groups *g, const struct qd_group_slot *s)
{
	return s->mine && s->ordered && g->lease.held == (s->pause == QD_PAUSE_SUSPENDED) &&
	       !qd_adoption_is_pending(g, s);
}

bool qd_group_member_is_due(const struct qd_groups *g, const struct qd_group_slot *s)
{
	return (s->ordered != s->mine || pause_is_due(g, s) || qd_evict_is_due(s)) &&
	       !qd_group_member_in_maintenance(g, s);
}

static void obey(struct qd_groups_context *t, struct qd_group_slot *s)
{
	const struct qd_node_lease *r = &t->g->lease;
	/* A stop that an earlier runner has begun gets no order, and so no lease. */
	const bool stops = s->is == QD_GROUP_IS_STOPPING && QD_RULE(MAINTENANCE_LEFTOVER);
	const bool has_lease = !stops && r->held && r->epoch != 0 && s->sure == r->epoch;
	if (s->maintenance_end == QD_MAINTENANCE_END_AWAITS_LEASE && (has_lease || !qd_group_may_run(s->is)))
		qd_maintenance_end_move(s, QD_MAINTENANCE_END_AWAITS_RUNNER);
	if (qd_group_member_in_maintenance(t->g, s)) {
		s->breaks = r->breaks; /* nobody else is given it */
		return;
	}
	/* After a break another node may have had it: what is left of it here never runs again. */
	const bool unbroken = s->breaks == r->breaks || !QD_RULE(RESUME_UNBROKEN);
	const bool lasts = qd_adoption_is_pending(t->g, s) || (s->suspends && !r->leased);
	const bool may_wait = s->ordered && lasts && !r->leaves && !r->out && QD_RULE(GROUP_SUSPENDS);
	if (!(r->held || may_wait) || !unbroken || !s->known || (r->leader == 0 && !QD_RULE(GROUP_STAYS)))
		s->mine = false;
	if (pause_is_due(t->g, s) && order(t, s, r->held, true))
		s->pause = r->held ? QD_PAUSE_RESUMES : QD_PAUSE_SUSPENDED;
	if (s->mine != s->ordered || (s->again && (r->held || !s->mine)) || qd_evict_is_due(s))
		notify_runner(t, s, s->mine);
}

void qd_group_member_take(struct qd_groups_context *t, struct qd_group_slot *s,
			  const struct qd_group_msg *entry, uint64_t config)
{
	const struct qd_groups *g = t->g;
	if (entry->token <= s->token && (QD_RULE(GROUP_TOKEN) || entry->token == 0)) {
		s->sure = entry->token != 0 ? g->lease.epoch : s->sure;
		return;
	}
	const enum qd_group_is assumed = (enum qd_group_is)entry->is;
	/* The entry refers to a start that has since ended, perhaps with an earlier quorumd whose lost store hides the
	 * restart. */
	const bool spent = !qd_group_may_run(s->is) &&
			   (s->turn == 0 ? qd_group_is_active(assumed) : qd_group_awaits_order(assumed));
	const bool mine = entry->node == g->node_id && !spent;
	/* A decision that cannot be obeyed is not acknowledged. The leader repeats it, or decides again. */
	const bool able = g->lease.held && !g->lease.ends && !g->lease.leaves && config == g->config &&
			  s->known && !(g->stale && QD_RULE(GROUP_BEHIND));
	/* A restart in place that waits for the leader is a start, too, and has its own token. */
	const bool goes_on = mine && s->mine && s->ordered && !qd_group_member_in_maintenance(g, s) &&
			     qd_group_is_active(s->is);
	const bool may = able && (goes_on || qd_group_may_run(s->is) == qd_group_member_in_maintenance(g, s));
	/* A late report may make the leader assume that the group is still in maintenance here, and only needs a
	 * token. */
	const bool unwanted = !s->wanted && !qd_group_may_run(s->is);
	if (mine && (!may || unwanted))
		return;
	s->sure = g->lease.epoch;
	s->token = entry->token;
	if (s->token > t->g->newest)
		t->g->newest = s->token;
	s->mine = mine;
	s->breaks = g->lease.breaks;
	s->again = s->again || (goes_on && (s->is == QD_GROUP_IS_WAITING || s->early));
	s->early = mine && entry->why == QD_WHY_EARLY;
	s->status_sent = false;
	if (mine)
		s->banned_until = QD_MONO_ZERO;
	obey(t, s);
}

void qd_group_member_pause(struct qd_groups_context *t, struct qd_group_slot *s, const struct qd_event *ev)
{
	const enum qd_group_is is = (enum qd_group_is)ev->u.group_is.is;
	const enum qd_group_pause pause = (enum qd_group_pause)ev->u.group_is.pause;
	s->status_sent = s->status_sent && s->access == (enum qd_disk_access)ev->u.group_is.access;
	s->access = (enum qd_disk_access)ev->u.group_is.access;
	if (ev->u.group_is.turn < s->turn)
		return;
	s->evicted = ev->u.group_is.evicted;
	s->status_sent = s->status_sent && s->pause == pause && s->abandoned == ev->u.group_is.abandoned;
	s->harmless = ev->u.group_is.harmless;
	s->abandoned = ev->u.group_is.abandoned;
	if (is == QD_GROUP_IS_STUCK && s->suspends && !qd_group_member_in_maintenance(t->g, s))
		s->mine = false; /* the rest of it stops, so that it can go on elsewhere */
	if (s->pause == QD_PAUSE_SUSPENDED && !qd_group_is_active(is))
		s->mine = false; /* the runner stops it instead */
	s->pause = pause;
	if (s->harmless && s->halted_at.ns != 0) {
		s->stop_took = qd_mono_sub(t->now, s->halted_at);
		s->halted_at = QD_MONO_ZERO;
	}
}

/* Its last start is over, and no order since can undo that: the runner need not answer those first. */
static bool has_ended(const struct qd_group_slot *s, enum qd_group_is is, uint64_t turn)
{
	return s->run_turn != 0 && turn >= s->run_turn && s->maintenance == 0 && !qd_group_may_run(is);
}

void qd_group_member_state(struct qd_groups_context *t, struct qd_group_slot *s, enum qd_group_is is,
			   uint64_t turn)
{
	if (turn < s->turn && !has_ended(s, is, turn))
		return; /* reported before the last order */
	if (s->ordered && is == QD_GROUP_IS_FAILED) {
		s->mine = false;
		s->banned_until = QD_RULE(GROUP_HELD) ? qd_mono_add(t->now, s->retry_period) : t->now;
	} else if (s->ordered && is == QD_GROUP_IS_OFFLINE) {
		/* The runner's own deadline came first. */
		s->mine = false;
		s->ordered = false;
	} else if (!qd_group_may_run(is) && qd_group_member_in_maintenance(t->g, s) && QD_RULE(GROUP_ENDED)) {
		s->mine = false; /* the leader hears that it has ended here, and may start it elsewhere */
	}
	if (s->is == QD_GROUP_IS_ONLINE && is == QD_GROUP_IS_STOPPING)
		s->halted_at = t->now; /* the runner has seen the end of the lease first */
	if (s->is == QD_GROUP_IS_FAILED && is == QD_GROUP_IS_OFFLINE)
		s->banned_until = QD_MONO_ZERO; /* its cause is gone: see lifecycle_blame.c */
	const bool under_lease = s->ordered && turn == s->run_turn;
	const bool returned = s->maintenance_end == QD_MAINTENANCE_END_AWAITS_RUNNER && !s->again &&
			      (under_lease || !qd_group_may_run(is));
	if (returned)
		qd_maintenance_end_move(s, QD_MAINTENANCE_END_AWAITS_CHANGE);
	s->status_sent = s->status_sent && s->is == is && !returned;
	s->is = is;
	t->g->probed = t->g->probed || !qd_group_member_runs(t->g);
}

/* To the others it has ended here, and this node cannot have it. */
static bool is_abandoned(const struct qd_groups *g, const struct qd_group_slot *s)
{
	return s->abandoned && s->harmless && !s->mine && !s->ordered &&
	       !qd_group_member_in_maintenance(g, s) && QD_RULE(STUCK_MOVES);
}

struct qd_group_msg qd_group_member_status(const struct qd_groups_context *t, const struct qd_group_slot *s)
{
	struct qd_group_msg entry = {
		.group = s->id, .token = s->token, .is = (uint8_t)s->is, .access = (uint8_t)s->access};
	const bool maintained = qd_group_member_in_maintenance(t->g, s);
	/* An order that the runner has not received yet counts as begun. */
	if (!maintained && s->mine && !s->ordered)
		entry.is = QD_GROUP_IS_STARTING;
	else if (!maintained && !s->mine && s->ordered && qd_group_may_run(s->is))
		entry.is = QD_GROUP_IS_STOPPING;
	if (s->early && entry.is == QD_GROUP_IS_STARTING)
		entry.is = QD_GROUP_IS_RECOVERING;
	const bool abandoned = is_abandoned(t->g, s);
	if (abandoned)
		entry.is = QD_GROUP_IS_OFFLINE;
	if (maintained || awaits_runner(s))
		entry.why = QD_WHY_MAINTENANCE;
	else if (t->g->lease.leaves)
		entry.why = QD_WHY_LEAVES;
	else if (t->g->lease.out || abandoned)
		entry.why = QD_WHY_OUT;
	else if (!s->known)
		entry.why = QD_WHY_OTHER;
	else if (s->mine && s->pause != QD_PAUSE_NONE && QD_RULE(RESUME_FIRST))
		entry.why = QD_WHY_UNREPORTED; /* reported again once it serves; no group relies on it */
	else if (qd_adoption_is_unknown(t->g, s, t->now))
		entry.why = QD_WHY_UNREPORTED;
	else if (qd_mono_before(t->now, s->banned_until))
		entry.why = QD_WHY_GAVE_UP;
	return entry;
}

/* An overtaken entry is ignored: since then the group may have failed here again, or a node may have joined. */
static void receive(struct qd_group_slot *s, const struct qd_group_msg *entry, uint64_t epoch,
		    bool same_table)
{
	/* Before a leader's first decision, its entry has no token, or that of an earlier start. */
	const bool of_this_view = s->token > qd_epoch_counter(epoch) << 6;
	const uint8_t why = s->shown.node == entry->node ? s->shown.why : (uint8_t)QD_WHY_NONE;
	s->shown = *entry;
	s->shown.target = 0;
	s->shown.notice = QD_NOTICE_NONE;
	s->current = same_table && entry->notice == QD_NOTICE_NONE;
	s->to_evict = entry->notice == QD_NOTICE_EVICTED && entry->token >= s->token;
	if (entry->notice == QD_NOTICE_EVICTED)
		s->shown.why = QD_WHY_MOVES;
	if (entry->notice != QD_NOTICE_CLEARED && entry->notice != QD_NOTICE_BY_HAND)
		return;
	s->shown.why = why;
	if (entry->notice == QD_NOTICE_CLEARED && (entry->token >= s->token || !of_this_view))
		s->banned_until = QD_MONO_ZERO;
	if (entry->notice == QD_NOTICE_BY_HAND && entry->token > s->token)
		s->came = 0;
}

/* The runner of an earlier quorumd may still stop a group that this one's table lacks. Without any group it hears nothing of that
 * runner, and has only the end of its lease to go by. */
bool qd_group_member_may_have_leftovers(const struct qd_groups_context *t)
{
	const struct qd_groups *g = t->g;
	bool unknown = g->count == 0 && qd_mono_before(t->now, g->old_lease_end);
	for (uint32_t i = 0; i < g->count; i++)
		unknown = unknown || !qd_group_is_reported(&g->slots[i]);
	return unknown && !g->probed && QD_RULE(CHANGE_EMPTY);
}

/* Every entry is answered, even for a group that this node does not know and so does not run. */
void qd_group_member_plan(struct qd_groups_context *t, const struct qd_msg *m)
{
	struct qd_groups *g = t->g;
	const struct qd_group_msgs *plan = &m->u.groups;
	if (m->from != g->lease.leader || plan->epoch != g->lease.epoch)
		return;
	g->planned = plan->config;
	struct qd_msg *answer = qd_groups_send(t, QD_MSG_REPORT, m->from);
	for (uint32_t i = 0; i < plan->count && i < QD_GROUP_MSGS_MAX; i++) {
		const struct qd_group_msg *entry = &plan->list[i];
		struct qd_group_slot *s = qd_groups_find(g, entry->group);
		struct qd_group_msg report = {
			.group = entry->group, .token = entry->token, .why = QD_WHY_OTHER};
		if (s != NULL) {
			qd_move_remember(g, s, entry);
			receive(s, entry, plan->epoch, plan->config == g->config);
			qd_group_member_take(t, s, entry, plan->config);
			report = qd_group_member_status(t, s);
			const bool last_resort = report.why == QD_WHY_GAVE_UP && entry->node == g->node_id &&
						 entry->token > s->token;
			if (plan->config != g->config && (report.why == QD_WHY_NONE || last_resort))
				report.why = QD_WHY_OTHER;
			s->status_sent = answer != NULL;
		} else {
			report.is = qd_group_member_may_have_leftovers(t) ? QD_GROUP_IS_STOPPING
									  : QD_GROUP_IS_OFFLINE;
			/* It is declined, also if it comes again after the group has. */
			if (entry->node == g->node_id && entry->token > g->newest)
				g->newest = entry->token;
		}
		if (answer != NULL)
			answer->u.groups.list[answer->u.groups.count++] = report;
	}
}

/* Sends what has changed since the last report. */
static void send_changes(struct qd_groups_context *t)
{
	struct qd_groups *g = t->g;
	struct qd_msg *m = NULL;
	if (g->lease.leader == 0 || g->lease.leader == g->node_id)
		return;
	/* The first plan of a view may have come before this node was in it. */
	for (uint32_t i = 0; i < g->count && g->follows != g->lease.epoch; i++)
		g->slots[i].status_sent = false;
	g->follows = g->lease.epoch;
	for (uint32_t i = 0; i < g->count; i++) {
		struct qd_group_slot *s = &g->slots[i];
		if (s->status_sent)
			continue;
		if (m == NULL || m->u.groups.count == QD_GROUP_MSGS_MAX)
			m = qd_groups_send(t, QD_MSG_REPORT, g->lease.leader);
		if (m == NULL)
			return;
		m->u.groups.list[m->u.groups.count++] = qd_group_member_status(t, s);
		s->status_sent = true;
	}
}

void qd_group_member_obey(struct qd_groups_context *t)
{
	for (uint32_t i = 0; i < t->g->count; i++)
		obey(t, &t->g->slots[t->g->order[i]]);
}

void qd_group_member_tick(struct qd_groups_context *t)
{
	for (uint32_t i = 0; i < t->g->count; i++) {
		struct qd_group_slot *s = &t->g->slots[t->g->order[i]];
		obey(t, s);
		qd_ban_track(s, t->now);
		if (s->banned_until.ns != 0 && qd_mono_reached(t->now, s->banned_until)) {
			s->banned_until = QD_MONO_ZERO;
			s->status_sent = false;
		}
	}
	send_changes(t);
}

/* A newly configured group is probed, too. But whatever runs of it has no lease of this node, so no lease's deadline
 * applies to it. */
bool qd_group_member_is_running(const struct qd_groups *g, const struct qd_group_slot *s)
{
	/* Others know it by the configuration. But an earlier runner may be stopping it, under an old lease. */
	if (qd_group_member_in_maintenance(g, s))
		return !g->probed && s->is == QD_GROUP_IS_STOPPING &&
		       (!qd_group_is_reported(s) || qd_group_maintenance_ends(s));
	if ((s->harmless && !g->lease.leased) || is_abandoned(g, s))
		return false; /* with a lease its stop is waited for: a file system has its data to write */
	/* One that is stuck keeps no other group from starting here. */
	const bool leftover = g->lease.leaves || (s->is != QD_GROUP_IS_STUCK && !g->probed);
	return s->mine || (qd_group_may_run(s->is) && (s->turn != 0 || leftover));
}

bool qd_group_member_runs(const struct qd_groups *g)
{
	for (uint32_t i = 0; i < g->count; i++)
		if (qd_group_member_is_running(g, &g->slots[i]))
			return true;
	return false;
}

struct qd_holdup qd_groups_holdup(const struct qd_groups *g, const struct qd_table *table)
{
	struct qd_holdup h = {0};
	struct qd_groups_set here = {0};
	for (uint32_t i = 0; i < g->count; i++) {
		const struct qd_group_slot *s = &g->slots[i];
		if (!qd_group_member_is_running(g, s))
			continue;
		if (s->is == QD_GROUP_IS_STOPPING)
			return (struct qd_holdup){0}; /* it has its own times, maybe of an earlier table */
		if (s->known)
			qd_groups_set_add(&here, s->number);
		if (h.group == 0 || s->is == QD_GROUP_IS_STUCK)
			h.group = s->id;
	}
	if (h.group != 0)
		h.within = qd_table_stop_span(table, &here);
	return h;
}
