/* SPDX-License-Identifier: Apache-2.0 */
/* Groups that keep each other from running: which ones. */
#include "api/render/why.h"

#include <stdio.h>
#include <string.h>

bool qd_why_is_apart(const struct qd_table *t, uint32_t a, uint32_t b)
{
	const struct qd_table_group *groups = qd_table_groups(t);
	return qd_groups_set_has(&groups[a].apart, b) || qd_groups_set_has(&groups[b].apart, a);
}

bool qd_why_is_after(const struct qd_table *t, uint32_t a, uint32_t b)
{
	return qd_groups_set_has(&qd_table_groups(t)[a].after, b);
}

/* Whoever is together with one of them is together with all. */
struct qd_groups_set qd_why_together_with(const struct qd_table *t, uint32_t a)
{
	const struct qd_table_group *groups = qd_table_groups(t);
	struct qd_groups_set all = {{0}};
	uint32_t found[QD_GROUPS_MAX] = {a};
	uint32_t count = 1;
	for (uint32_t n = 0; n < count; n++)
		for (uint32_t k = 0; k < t->group_count; k++) {
			if (k == a || qd_groups_set_has(&all, k) ||
			    (!qd_groups_set_has(&groups[found[n]].together, k) &&
			     !qd_groups_set_has(&groups[k].together, found[n])))
				continue;
			qd_groups_set_add(&all, k);
			found[count++] = k;
		}
	return all;
}

static bool is_together(const struct qd_table *t, uint32_t a, uint32_t b)
{
	const struct qd_groups_set all = qd_why_together_with(t, a);
	return qd_groups_set_has(&all, b);
}

static bool is_online(const struct qd_control_groups *g, uint32_t i)
{
	const enum qd_group_is is = qd_control_group_state(g, i);
	return is == QD_GROUP_IS_ONLINE || is == QD_GROUP_IS_PARTIAL;
}

static bool is_somewhere(const struct qd_control_groups *g, uint32_t i)
{
	return qd_control_group_node(g, i) != 0 || qd_control_group_state(g, i) == QD_GROUP_IS_STUCK;
}

/* One that is stuck may be on any. */
static bool is_on_one_of(const struct qd_control_groups *g, uint32_t i, uint64_t nodes)
{
	const uint32_t node = qd_control_group_node(g, i);
	return node != 0 ? qd_set_has(nodes, node) : is_somewhere(g, i);
}

/* An instance of a farm matters only to the groups on its own node. */
static uint64_t served_nodes(const struct qd_table *t, uint32_t base)
{
	const struct qd_table_group *g = &qd_table_groups(t)[base];
	return g->farm != 0 ? qd_table_owners(g) : qd_set_all();
}

static bool may_serve(const struct qd_table *t, uint32_t base, uint32_t user)
{
	return (served_nodes(t, base) & qd_table_owners(&qd_table_groups(t)[user])) != 0;
}

/* The base has a node, or another instance of its farm has one that the user may run on. */
static bool is_coming(const struct qd_control_groups *g, uint32_t base, uint32_t user)
{
	const struct qd_table *t = qd_control_groups_table(g);
	const uint32_t farm = qd_table_groups(t)[base].farm;
	for (uint32_t k = 0; farm != 0 && k < g->count; k++)
		if (qd_table_groups(t)[k].farm == farm && may_serve(t, k, user) &&
		    qd_control_group_node(g, k) != 0)
			return true;
	return qd_control_group_node(g, base) != 0;
}

/* Group k keeps group i from running. */
static bool is_in_the_way(const struct qd_control_groups *g, uint32_t i, uint32_t k)
{
	const struct qd_table *t = qd_control_groups_table(g);
	switch (g->list[i].why) {
	case QD_WHY_APART:
	case QD_WHY_ROOM:
		return qd_why_is_apart(t, i, k) &&
		       is_on_one_of(g, k, qd_table_owners(&qd_table_groups(t)[i]));
	case QD_WHY_TOGETHER:
		return k != i && is_together(t, i, k) && is_somewhere(g, k);
	case QD_WHY_AFTER:
		return qd_why_is_after(t, i, k) && !is_online(g, k) && may_serve(t, k, i);
	case QD_WHY_USED:
		return qd_why_is_after(t, k, i) && is_on_one_of(g, k, served_nodes(t, i));
	case QD_WHY_NONE:
	case QD_WHY_GAVE_UP:
	case QD_WHY_LEAVES:
	case QD_WHY_OTHER:
	case QD_WHY_OUT:
	case QD_WHY_MAINTENANCE:
	case QD_WHY_UNREPORTED:
	case QD_WHY_BEHIND:
	case QD_WHY_EARLY:
	case QD_WHY_OUTSIDE:
	case QD_WHY_NOT_WANTED:
	case QD_WHY_NOBODY:
	case QD_WHY_FAILED:
	case QD_WHY_HELD:
	case QD_WHY_MOVES:
	case QD_WHY_COUNT:
		break;
	}
	return false;
}

bool qd_why_waits_in_vain(const struct qd_control_groups *g, uint32_t i)
{
	for (uint32_t k = 0; k < g->count && g->list[i].why == QD_WHY_AFTER; k++)
		if (is_in_the_way(g, i, k) && !is_coming(g, k, i))
			return true;
	return g->list[i].why == QD_WHY_APART || g->list[i].why == QD_WHY_TOGETHER;
}

/* It runs, and not on a node where one of those has failed that it is together with. False: nobody knows which. */
static bool name_culprit(const struct qd_control_snapshot *s, const struct qd_control_groups *g, uint32_t i,
			 char *to, size_t cap_bytes)
{
	const struct qd_table *t = qd_control_groups_table(g);
	const struct qd_failure *failures = qd_control_groups_failures(g);
	for (uint32_t n = 0; n < g->failure_count; n++)
		for (uint32_t k = 0; k < g->count; k++) {
			if (g->list[k].id != failures[n].group || failures[n].node == g->list[i].node ||
			    failures[n].count == 0 || (k != i && !is_together(t, i, k)))
				continue;
			(void)snprintf(to, cap_bytes, "%s keeps it away from %s",
				       qd_table_text(t, qd_table_groups(t)[k].name),
				       qd_why_name(s, failures[n].node));
			return true;
		}
	return false;
}

/* The node whose report says that it is not down there; 0: none is known. */
static uint32_t stops_on(const struct qd_control_groups *g, uint32_t i)
{
	const struct qd_control_group *state = &g->list[i];
	const bool is_down_here = state->here == QD_GROUP_IS_OFFLINE || state->here == QD_GROUP_IS_FAILED;
	return state->told_by != g->node_id || !is_down_here ? state->told_by : 0;
}

void qd_why_group_short(const struct qd_control_snapshot *s, const struct qd_control_groups *g, uint32_t i,
			char *to, size_t cap_bytes)
{
	const enum qd_group_why why = g->list[i].why;
	const struct qd_table *t = qd_control_groups_table(g);
	char names[QD_WHY_TEXT_MAX / 4] = "";
	for (uint32_t k = 0; k < g->count; k++) {
		const size_t at = strlen(names);
		if (is_in_the_way(g, i, k)) /* with very many it is cut */
			(void)snprintf(names + at, sizeof(names) - at, "%s%s", at > 0 ? ", " : "",
				       qd_table_text(t, qd_table_groups(t)[k].name));
	}
	if (why == QD_WHY_TOGETHER && g->list[i].node != 0) {
		if (!name_culprit(s, g, i, to, cap_bytes))
			(void)snprintf(to, cap_bytes, "a group that is colocated with it failed elsewhere");
		return;
	}
	const uint32_t node = qd_table_groups(t)[i].instance;
	if (why == QD_WHY_NOBODY && node != 0)
		(void)snprintf(to, cap_bytes, "%s %s", qd_why_name(s, node),
			       !qd_set_has(s->views.members, node)		? "is not a member"
			       : qd_set_has(s->views.header.votes.paused, node) ? "is paused"
										: "starts nothing now");
	else if (why == QD_WHY_MOVES && stops_on(g, i) != 0)
		(void)snprintf(to, cap_bytes, "it has not stopped on %s yet", qd_why_name(s, stops_on(g, i)));
	else if (names[0] == '\0')
		(void)snprintf(to, cap_bytes, "%s", qd_group_why_text(why));
	else if (why == QD_WHY_TOGETHER)
		(void)snprintf(to, cap_bytes, "it cannot run on the same node as %s", names);
	else if (why == QD_WHY_APART || why == QD_WHY_AFTER)
		(void)snprintf(to, cap_bytes, "%s %s",
			       why == QD_WHY_APART ? "it must run apart from" : "waits for", names);
	else
		(void)snprintf(to, cap_bytes, "%s has to stop first", names);
}
