/* SPDX-License-Identifier: Apache-2.0 */
#include "group/groups_internal.h"

const char *qd_group_why_text(enum qd_group_why why)
{
	static const char *const texts[QD_WHY_COUNT] = {
		"",
		"it failed there too often",
		"the node is shutting down",
		"the node has another configuration",
		"the node has to be reset",
		"it is in maintenance",
		"not every node has reported its groups yet",
		"the leader does not use the newest configuration yet",
		"a node that is not a member may still run it",
		"its wanted state is offline",
		"no possible owner is available",
		"it failed on every node that may run it",
		"a node is still stopping or probing it",
		"it must run apart from another group",
		"other groups must stop first",
		"waits for another group",
		"groups that run after it have not stopped yet",
		"it cannot run where its colocated groups are",
		"it failed more often than failover_threshold allows",
		"its disks are taken over, but its former owner may still run the rest",
	};
	qd_assert((unsigned)why < QD_WHY_COUNT);
	return texts[why];
}

enum qd_group_why qd_groups_shown_why(const struct qd_groups *g, const struct qd_group_slot *s)
{
	const bool outdated = s->maintenance != 0 && s->shown.why != QD_WHY_MAINTENANCE &&
			      (g->stale || (qd_group_maintenance_ends(s) && !s->current)) &&
			      QD_RULE(MAINTENANCE_CURRENT);
	/* The leader has another table, newer or older, without it, and so says nothing of it. */
	const bool is_dropped = s->shown_config != g->shown_config && QD_RULE(GROUP_UNPLANNED);
	/* A leader without a runner sends no plan. */
	const bool is_void = g->lease.leader != 0 && g->shown_breaks != g->lease.breaks &&
			     s->shown.why != QD_WHY_MAINTENANCE && QD_RULE(GROUP_PLAN_VOID);
	if (s->shown.group == 0 || outdated || is_dropped || is_void)
		return QD_WHY_UNREPORTED;
	return s->shown.why < QD_WHY_COUNT ? (enum qd_group_why)s->shown.why : QD_WHY_NONE;
}

bool qd_groups_awaits_takeover(const struct qd_groups *g, const struct qd_group_slot *s)
{
	return s->shown.node != 0 ? qd_set_has(g->lease.silent, s->shown.node)
				  : s->shown.why == QD_WHY_OUTSIDE;
}

/* ------------------------------------------------ which groups there are */

void qd_groups_init(struct qd_groups *g, uint32_t node_id)
{
	memset(g, 0, sizeof(*g));
	g->node_id = node_id;
}

/* The group's index, or where it would be inserted. */
static uint32_t index_of(const struct qd_groups *g, uint32_t id)
{
	uint32_t from = 0, to = g->count;
	while (from < to) {
		const uint32_t middle = from + (to - from) / 2;
		if (g->slots[middle].id < id)
			from = middle + 1;
		else
			to = middle;
	}
	return from;
}

uint32_t qd_groups_index(const struct qd_groups *g, uint32_t id)
{
	const uint32_t at = index_of(g, id);
	return at < g->count && g->slots[at].id == id ? at : g->count;
}

struct qd_group_slot *qd_groups_find(struct qd_groups *g, uint32_t id)
{
	const uint32_t at = qd_groups_index(g, id);
	return at < g->count ? &g->slots[at] : NULL;
}

static struct qd_group_slot *add(struct qd_groups *g, uint32_t id)
{
	const uint32_t at = index_of(g, id);
	struct qd_group_slot *s = &g->slots[at];
	if (at < g->count && s->id == id)
		return s;
	if (g->count == QD_GROUPS_MAX)
		return NULL;
	memmove(s + 1, s, (g->count - at) * sizeof(*s));
	g->count++;
	/* Until the runner has probed the group, it may be running. */
	*s = (struct qd_group_slot){.id = id, .token = g->newest, .is = QD_GROUP_IS_STOPPING};
	s->plan.count = g->top; /* it may have been here before, in this view */
	return s;
}

/* Drops the groups that are no longer configured, once they are offline. */
static void forget(struct qd_groups *g)
{
	uint32_t kept = 0;
	for (uint32_t i = 0; i < g->count; i++) {
		const struct qd_group_slot *s = &g->slots[i];
		if (!s->known && !s->ordered && !qd_group_may_run(s->is))
			continue;
		if (kept != i)
			g->slots[kept] = *s;
		kept++;
	}
	g->count = kept;
}

void qd_maintenance_end_move(struct qd_group_slot *s, enum qd_maintenance_end to)
{
	enum {
		NONE = 1 << QD_MAINTENANCE_END_NONE,
		LEASE = 1 << QD_MAINTENANCE_END_AWAITS_LEASE,
		RUNNER = 1 << QD_MAINTENANCE_END_AWAITS_RUNNER,
		CHANGE = 1 << QD_MAINTENANCE_END_AWAITS_CHANGE,
	};
	/* A new table may skip states, but a group that is supervised again is left alone only by a new maintenance. */
	static const uint8_t allowed[QD_MAINTENANCE_END_COUNT] = {
		[QD_MAINTENANCE_END_NONE] = LEASE | RUNNER | CHANGE,
		[QD_MAINTENANCE_END_AWAITS_LEASE] = NONE | RUNNER | CHANGE,
		[QD_MAINTENANCE_END_AWAITS_RUNNER] = NONE | CHANGE,
		[QD_MAINTENANCE_END_AWAITS_CHANGE] = NONE | RUNNER,
	};
	qd_assert(to == s->maintenance_end || (allowed[s->maintenance_end] >> to & 1) != 0);
	s->maintenance_end = to;
}

static enum qd_maintenance_end next_maintenance_end(const struct qd_groups *g, const struct qd_group_slot *s,
						    const struct qd_table_group *group)
{
	if (group->maintenance_ends == 0)
		return QD_MAINTENANCE_END_NONE;
	if (group->maintenance != g->node_id)
		return QD_MAINTENANCE_END_AWAITS_CHANGE;
	if (qd_group_member_in_maintenance(g, s))
		return QD_MAINTENANCE_END_AWAITS_LEASE;
	/* An earlier quorumd may have left it at the end of its maintenance. */
	const bool leftover =
		s->turn == 0 && !s->ordered && qd_group_may_run(s->is) && QD_RULE(MAINTENANCE_LEFTOVER);
	return leftover || s->maintenance_end == QD_MAINTENANCE_END_AWAITS_RUNNER
		       ? QD_MAINTENANCE_END_AWAITS_RUNNER
		       : QD_MAINTENANCE_END_AWAITS_CHANGE;
}

static void configure_maintenance(const struct qd_groups *g, struct qd_group_slot *s,
				  const struct qd_table_group *group)
{
	const bool was_ending = qd_group_maintenance_ends(s);
	if (qd_group_member_in_maintenance(g, s) &&
	    (group->maintenance != g->node_id || group->maintenance_ends != 0))
		s->repeats_order = true;
	s->current = s->current && was_ending && s->maintenance == group->maintenance;
	if (!was_ending && group->maintenance_ends != 0 && QD_RULE(MAINTENANCE_CURRENT))
		s->plan.maintained |= qd_set_of(group->maintenance); /* until it answers by this table */
	qd_maintenance_end_move(s, next_maintenance_end(g, s, group));
	s->maintenance = group->maintenance;
}

bool qd_groups_configure(struct qd_groups *g, const struct qd_table *table)
{
	const struct qd_table_group *groups = qd_table_groups(table);
	struct qd_span users_spans[QD_GROUPS_MAX];
	bool all = true;
	qd_table_users_spans(table, users_spans);
	for (uint32_t i = 0; i < g->count; i++)
		g->slots[i].known = qd_table_find(table, g->slots[i].id) != NULL;
	forget(g);
	for (uint32_t i = 0; i < table->group_count; i++) {
		struct qd_group_slot *s = add(g, groups[i].id);
		if (s == NULL) {
			all = false;
			continue;
		}
		s->known = true;
		qd_ban_redefined(s, qd_table_start_digest(table, &groups[i]));
		if (QD_RULE(GROUP_ABOVE_ALL)) /* it may have a disk now that carries another group's token */
			s->plan.count = g->top;
		s->wanted = groups[i].wanted != 0;
		s->suspends = qd_table_unsuspendable(table, &groups[i]) == NULL;
		s->recovers = qd_table_recovers(table, &groups[i]);
		s->is_keyed = qd_table_is_keyed(table, &groups[i]);
		s->at_challenge = qd_table_starts_at_challenge(table, &groups[i]);
		s->owners = qd_table_owners(&groups[i]);
		s->farm = groups[i].farm;
		s->retry_period = groups[i].retry_period;
		s->users_span = users_spans[i];
		s->failover_period = groups[i].failover_period;
		s->failover_threshold = groups[i].failover_threshold;
		s->failback = groups[i].failback;
		s->number = i;
		s->priority = groups[i].priority;
		s->apart = groups[i].apart;
		s->after = groups[i].after;
		s->together = groups[i].together;
		s->alike = groups[i].alike;
		s->random_seed = groups[i].random_seed;
		configure_maintenance(g, s, &groups[i]);
		memcpy(s->preferred, groups[i].preferred, sizeof(s->preferred));
		s->status_sent = false;
	}
	qd_constraint_configure(g);
	g->config = all ? table->config : 0;
	g->next = g->rest.until = QD_MONO_ZERO;
	return all;
}

/* ------------------------------------------------ a step */

struct qd_msg *qd_groups_send(struct qd_groups_context *t, enum qd_msg_kind kind, uint32_t to)
{
	struct qd_actions *out = t->out;
	if (out->send_count >= QD_SENDS_MAX || out->count >= QD_ACTIONS_MAX)
		return NULL;
	struct qd_msg *m = &out->sends[out->send_count];
	m->kind = kind;
	m->to = to;
	m->u.groups.epoch = t->g->lease.epoch;
	m->u.groups.config = t->g->config;
	m->u.groups.count = 0;
	struct qd_action *a = &out->list[out->count++];
	a->kind = QD_ACTION_SEND;
	a->u.send.index = out->send_count++;
	a->u.send.to = to;
	a->u.send.links = 0; /* qd_node_address() */
	return m;
}

void qd_groups_report(struct qd_groups_context *t, const struct qd_event *ev)
{
	struct qd_group_slot *s = qd_groups_find(t->g, ev->u.group_is.group);
	if (s == NULL || ev->u.group_is.is >= QD_GROUP_IS_COUNT || ev->u.group_is.pause >= QD_PAUSE_COUNT ||
	    ev->u.group_is.access >= QD_ACCESS_COUNT)
		return;
	s->definition = ev->u.group_is.definition;
	s->down = ev->u.group_is.down;
	qd_group_member_pause(t, s, ev);
	qd_group_member_state(t, s, (enum qd_group_is)ev->u.group_is.is, ev->u.group_is.turn);
	qd_adoption_offered(t->g, s, ev);
}

/* A member with another table may still begin the maintenance that ends by this one. */
static struct qd_group_msg status_by_table(struct qd_groups *g, const struct qd_msg *m, uint32_t i)
{
	struct qd_group_msg entry = m->u.groups.list[i];
	const struct qd_group_slot *s = qd_groups_find(g, entry.group);
	if (s != NULL && s->maintenance == m->from && qd_group_maintenance_ends(s) &&
	    m->u.groups.config != g->config && entry.why != QD_WHY_UNREPORTED &&
	    qd_group_may_run((enum qd_group_is)entry.is) &&
	    qd_set_has(s->plan.maintained | ~s->plan.reported, m->from) && QD_RULE(MAINTENANCE_CURRENT))
		entry.why = QD_WHY_MAINTENANCE;
	return entry;
}

void qd_groups_receive(struct qd_groups_context *t, const struct qd_event *ev, bool good)
{
	struct qd_groups *g = t->g;
	if (ev->kind == QD_EVENT_GROUP_ORDER) {
		qd_scheduler_order(t, ev);
	} else if (ev->kind == QD_EVENT_MESSAGE && good) {
		const struct qd_msg *m = ev->u.message.message;
		if (m->kind == QD_MSG_PLAN)
			qd_group_member_plan(t, m);
		for (uint32_t i = 0; m->kind == QD_MSG_REPORT && g->lease.leads &&
				     g->led == m->u.groups.epoch && i < m->u.groups.count;
		     i++) {
			const struct qd_group_msg entry = status_by_table(g, m, i);
			qd_scheduler_status(t, m->from, &entry);
		}
	}
}

void qd_groups_tick(struct qd_groups_context *t, const struct qd_event *ev, bool good)
{
	qd_place_note(t->g);
	qd_group_member_obey(t);
	qd_groups_receive(t, ev, good);
	qd_scheduler_tick(t);
	qd_group_member_tick(t);
	qd_group_unfit_tick(t);
}
