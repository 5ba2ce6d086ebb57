/* SPDX-License-Identifier: Apache-2.0 */
/* The state of the groups as clients and other nodes are told it. */
#include "daemon/shell_groups_state.h"

#include <stdio.h>
#include <string.h>

/* A suspended group does not serve. Nodes of earlier releases understand these states, too. */
static void show_suspended(const struct qd_shell_groups *g, const struct qd_group_slot *s,
			   struct qd_control_group *to)
{
	const bool resumes = s->pause == QD_PAUSE_RESUMES;
	to->suspended = resumes ? 0 : 1;
	to->here = resumes ? QD_GROUP_IS_STARTING : QD_GROUP_IS_STOPPING;
	to->is = to->node == g->groups.node_id ? to->here : to->is;
	for (uint32_t i = 0; i < QD_RESOURCES_MAX; i++)
		if (to->resources[i] == QD_RESOURCE_ONLINE)
			to->resources[i] = resumes ? QD_RESOURCE_STARTING : QD_RESOURCE_STOPPING;
}

enum qd_reason_code qd_shell_groups_show_one(const struct qd_shell_groups *g, struct qd_mono now, uint32_t id,
					     struct qd_control_group *to)
{
	*to = (struct qd_control_group){.id = id, .culprit = UINT32_MAX, .told_by = g->groups.node_id};
	const uint32_t at = qd_groups_index(&g->groups, id);
	if (at == g->groups.count)
		return QD_REASON_NONE;
	const struct qd_group_slot *s = &g->groups.slots[at];
	const struct qd_group_reported_state *t = &g->reported[at];
	to->node = s->shown.node;
	to->is = s->shown.is < QD_GROUP_IS_COUNT ? (enum qd_group_is)s->shown.is : QD_GROUP_IS_OFFLINE;
	to->why = qd_groups_shown_why(&g->groups, s);
	to->token = s->mine ? s->token : s->shown.token; /* a new leader has not heard of it yet */
	to->here = s->is;
	to->stop_took = s->stop_took;
	/* Without a membership nobody reports on other nodes. The moment between two memberships does not count. */
	if (g->groups.lease.leader == 0 && (!g->groups.lease.held || s->shown.why == QD_WHY_UNREPORTED)) {
		to->node = qd_shell_groups_is_down(s->is) ? 0 : g->groups.node_id;
		to->is = s->is;
		to->why = QD_WHY_UNREPORTED;
	}
	if (qd_mono_before(now, s->banned_until))
		to->held_for = qd_mono_sub(s->banned_until, now);
	/* A group goes on where it is while the leader names no node, as after a restart of quorumd. */
	const bool is_here =
		to->node == g->groups.node_id || (to->node == 0 && !qd_shell_groups_is_down(s->is));
	to->since_unix_ms = is_here ? t->here_ms : t->seen_ms;
	to->culprit = t->culprit;
	memcpy(to->reason, t->reason, sizeof to->reason);
	memcpy(to->resources, t->resources, sizeof to->resources);
	if (s->pause != QD_PAUSE_NONE && !qd_shell_groups_is_down(s->is))
		show_suspended(g, s, to);
	return t->reason_code;
}

/* The leader names no node for a group that stops where it was: that node's own report does. 0: none has. */
static uint32_t stops_on(const struct qd_shell_groups *g, const struct qd_control_group *shown)
{
	const uint64_t others = g->groups.lease.members & ~qd_set_of(g->groups.node_id);
	if ((shown->why != QD_WHY_MOVES && shown->is != QD_GROUP_IS_STUCK) ||
	    !qd_shell_groups_is_down(shown->here))
		return 0;
	uint32_t id = qd_set_first(others);
	while (id != 0 && qd_history_find(&g->history, shown->id, id) == NULL)
		id = qd_set_next(others, id);
	return id;
}

/* Adds the report of the node that runs the group, unless its configuration has other resources. */
static void show_remote(const struct qd_shell_groups *g, uint32_t count, struct qd_control_group *to,
			uint8_t *reason_code)
{
	const uint32_t node = to->node != 0 ? to->node : stops_on(g, to);
	const struct qd_group_remote *t =
		node != g->groups.node_id ? qd_history_find(&g->history, to->id, node) : NULL;
	if (t == NULL || t->count != count)
		return;
	to->since_unix_ms = t->is == to->is ? t->since_unix_ms : to->since_unix_ms;
	to->told_by = t->node;
	*reason_code = (uint8_t)t->reason_code;
	to->culprit = t->culprit;
	memcpy(to->reason, t->reason, sizeof to->reason);
	memcpy(to->resources, t->resources, sizeof to->resources);
}

void qd_shell_groups_forecast(struct qd_shell_groups *g, struct qd_mono now, enum qd_hang_guard guard)
{
	static struct qd_groups scratch; /* too large for the stack */
	struct qd_forecasts *all = &g->history.forecasts;
	g->history.hang_guards[g->groups.node_id] = (uint8_t)guard;
	if (!g->groups.lease.leads && all->leader != g->groups.node_id)
		return;
	all->leader = g->groups.node_id;
	all->count = qd_forecast_all(&g->groups, now, &scratch, all->list);
}

/* One of another leader, or for another node, is outdated. */
static void show_forecast(const struct qd_shell_groups *g, const struct qd_control_group *shown,
			  struct qd_control_group_codes *to)
{
	const struct qd_forecasts *all = &g->history.forecasts;
	to->hang_guard = g->history.hang_guards[shown->node];
	for (uint32_t i = 0; all->leader == g->groups.lease.leader && i < all->count; i++)
		if (all->list[i].group == shown->id && all->list[i].from == shown->node &&
		    (all->list[i].to == 0 || qd_set_has(g->groups.lease.members, all->list[i].to))) {
			to->next = all->list[i].to;
			to->why_none = all->list[i].why;
		}
}

/* As in struct qd_runner_group. */
static uint32_t exposed_on(const struct qd_shell_groups *g, const struct qd_table_group *group, uint32_t node)
{
	const uint32_t at = qd_groups_index(&g->groups, group->id);
	const struct qd_group_remote *remote = qd_history_find(&g->history, group->id, node);
	const uint32_t exposed = node == g->groups.node_id && at < g->groups.count ? g->reported[at].exposed
				 : remote != NULL				   ? remote->exposed
										   : 0;
	return exposed <= group->count ? exposed : 0;
}

/* In the copy of the table that people are shown, what was seen of a resource replaces what its type promises. */
static void show_exposed(const struct qd_shell_groups *g, const struct qd_control_groups *shown,
			 struct qd_table *copy)
{
	struct qd_table_group *groups = (void *)(copy + 1);
	struct qd_table_resource *resources = (void *)(groups + copy->group_count);
	for (uint32_t i = 0; i < copy->group_count; i++) {
		const uint32_t exposed = exposed_on(g, &groups[i], shown->list[i].told_by);
		if (exposed != 0)
			resources[groups[i].first + exposed - 1].rule.suspend_by = QD_SUSPEND_NEVER;
	}
}

size_t qd_shell_groups_report(const struct qd_shell_groups *g, bool with_tail, uint8_t *to, size_t cap_bytes)
{
	static struct qd_group_remote there[QD_GROUPS_MAX]; /* too large for the stack */
	uint32_t count = 0;
	for (uint32_t i = 0; g->table != NULL && i < g->table->group_count; i++) {
		const struct qd_table_group *group = &qd_table_groups(g->table)[i];
		struct qd_control_group own;
		const enum qd_reason_code reason_code =
			qd_shell_groups_show_one(g, QD_MONO_ZERO, group->id, &own);
		if (qd_shell_groups_is_down(own.here))
			continue;
		struct qd_group_remote *t = &there[count++];
		*t = (struct qd_group_remote){
			.id = group->id,
			.is = own.here,
			.since_unix_ms = own.since_unix_ms,
			.culprit = own.culprit < group->count ? own.culprit : UINT32_MAX,
			.count = group->count,
			.reason_code = reason_code,
			.exposed = exposed_on(g, group, g->groups.node_id),
		};
		memcpy(t->resources, own.resources, sizeof t->resources);
		memcpy(t->reason, own.reason, sizeof t->reason);
	}
	return qd_report_write(&g->history, g->groups.node_id,
			       (struct qd_report_groups){there, count, with_tail}, to, cap_bytes);
}

uint32_t qd_shell_groups_node(const struct qd_shell_groups *g, uint32_t id)
{
	struct qd_control_group shown;
	(void)qd_shell_groups_show_one(g, QD_MONO_ZERO, id, &shown);
	return shown.node != 0 || qd_shell_groups_is_down(shown.here) ? shown.node : g->groups.node_id;
}

/* Shows the first trouble that needs an administrator, or else the first transient one. */
static enum qd_trouble_code show_trouble(const struct qd_shell_groups *g, struct qd_control_groups *shown)
{
	const uint64_t here = g->groups.lease.members | qd_set_of(g->groups.node_id);
	enum qd_trouble_code code = QD_TROUBLE_NONE;
	for (uint32_t id = qd_set_next(here, 0); id != 0 && code != QD_TROUBLE_NEEDS_PERSON;
	     id = qd_set_next(here, id)) {
		const struct qd_trouble *trouble = &g->history.trouble[id];
		if (trouble->code == QD_TROUBLE_NONE || trouble->code == code)
			continue;
		code = trouble->code;
		(void)snprintf(shown->trouble, sizeof shown->trouble, "On %s %s.",
			       g->config.conf->nodes[id].name, trouble->text);
	}
	return code;
}

size_t qd_shell_groups_show(const struct qd_shell_groups *g, struct qd_mono now, void *to, size_t cap_bytes)
{
	struct qd_control_groups *shown = to;
	if (g->table == NULL)
		return 0;
	const size_t table_at = qd_control_codes_end(g->table->group_count);
	const size_t failures_at = (table_at + g->table->bytes + 7) / 8 * 8;
	const size_t failure_bytes = g->history.failure_count * sizeof g->history.failures[0];
	const size_t start_record_bytes = g->history.start_record_count * sizeof g->history.start_records[0];
	const size_t checks_at = failures_at + failure_bytes + start_record_bytes;
	const uint32_t check_count = qd_checks_first(g->table, g->table->group_count);
	const size_t all_bytes = checks_at + check_count * sizeof g->history.checks[0];
	if (cap_bytes < all_bytes)
		return all_bytes;
	*shown = (struct qd_control_groups){
		.node_id = g->config.conf->node_id,
		.leader = g->groups.lease.leader,
		.count = g->table->group_count,
		.table_at = (uint32_t)table_at,
		.failures_at = (uint32_t)failures_at,
		.failure_count = g->history.failure_count,
		.start_record_count = g->history.start_record_count,
		.check_count = check_count,
	};
	struct qd_control_codes *codes = (void *)((char *)to + qd_control_codes_at(shown->count));
	const uint64_t unheard = ~g->config.node->cluster.hears & ~qd_set_of(g->groups.node_id);
	codes->trouble = (uint8_t)show_trouble(g, shown);
	for (uint32_t i = 0; i < g->table->group_count; i++) {
		const struct qd_table_group *group = &qd_table_groups(g->table)[i];
		codes->list[i] = (struct qd_control_group_codes){
			.reason = (uint8_t)qd_shell_groups_show_one(g, now, group->id, &shown->list[i])};
		show_remote(g, group->count, &shown->list[i], &codes->list[i].reason);
		codes->list[i].is_unheard = qd_set_has(unheard, shown->list[i].node);
		show_forecast(g, &shown->list[i], &codes->list[i]);
	}
	memcpy((char *)to + table_at, g->table, g->table->bytes);
	show_exposed(g, shown, (void *)((char *)to + table_at));
	memcpy((char *)to + failures_at, g->history.failures, failure_bytes);
	memcpy((char *)to + failures_at + failure_bytes, g->history.start_records, start_record_bytes);
	memcpy((char *)to + checks_at, g->history.checks, all_bytes - checks_at);
	return all_bytes;
}
