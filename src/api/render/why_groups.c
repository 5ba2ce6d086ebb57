/* SPDX-License-Identifier: Apache-2.0 */
/* Why a group does not run as it should, and what to do. */
#include "api/render/why.h"
#include "api/render/why_state.h"
#include "api/render/why_store.h"

#include "base/assert.h"
#include "conf/groups.h"
#include "os/loop.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

/* What is said of one group. */
struct about {
	const struct qd_control_snapshot *s;
	const struct qd_control_groups *groups;
	const struct qd_control_group *state;
	const struct qd_table_group *group;
	const char *name;
	char *to;
	size_t cap_bytes;
};

static uint32_t index_of(const struct about *a)
{
	return (uint32_t)(a->state - a->groups->list);
}

__attribute__((format(printf, 2, 3))) static void explain(const struct about *a, const char *format, ...)
{
	const size_t at = strlen(a->to);
	va_list args;
	va_start(args, format);
	(void)vsnprintf(a->to + at, a->cap_bytes - at, format, args); /* cut with very many names */
	va_end(args);
}

/* An instance whose node is away or paused, of a farm that is online elsewhere: nothing is wrong with the farm. */
static bool is_spared(const struct qd_control_groups *g, uint32_t i)
{
	const struct qd_table_group *all = qd_table_groups(qd_control_groups_table(g));
	if (all[i].farm == 0 || g->list[i].why != QD_WHY_NOBODY ||
	    qd_control_group_state(g, i) != QD_GROUP_IS_OFFLINE)
		return false;
	for (uint32_t k = 0; k < g->count; k++)
		if (all[k].farm == all[i].farm && qd_control_group_state(g, k) == QD_GROUP_IS_ONLINE)
			return true;
	return false;
}

bool qd_why_group_is_good(const struct qd_control_groups *g, uint32_t i)
{
	const enum qd_group_is is = qd_control_group_state(g, i);
	const bool wanted = qd_control_group_definition(g, i)->wanted != 0;
	return wanted ? (is == QD_GROUP_IS_ONLINE && !qd_control_group_is_unheard(g, i)) || is_spared(g, i)
		      : is != QD_GROUP_IS_STUCK;
}

bool qd_why_group_is_pending(const struct qd_control_groups *g, uint32_t i)
{
	const struct qd_control_group *state = &g->list[i];
	const bool wanted = qd_control_group_definition(g, i)->wanted != 0;
	switch (qd_control_group_state(g, i)) {
	case QD_GROUP_IS_STARTING:
	case QD_GROUP_IS_WAITING:
	case QD_GROUP_IS_RECOVERING:
	case QD_GROUP_IS_STOPPING:
		return true;
	case QD_GROUP_IS_ONLINE:
	case QD_GROUP_IS_PARTIAL:
		return (!wanted && state->why != QD_WHY_MAINTENANCE) || state->why == QD_WHY_ROOM ||
		       state->why == QD_WHY_USED || qd_control_group_is_unheard(g, i);
	case QD_GROUP_IS_OFFLINE:
		/* What is not wanted may run still: the leader says when it knows. */
		return state->why != (wanted ? QD_WHY_NOBODY : QD_WHY_NOT_WANTED) &&
		       state->why != QD_WHY_MAINTENANCE && !qd_why_waits_in_vain(g, i);
	case QD_GROUP_IS_FAILED:
		return wanted && !qd_group_is_given_up(state->why);
	case QD_GROUP_IS_STUCK:
		return false;
	case QD_GROUP_IS_COUNT:
		break;
	}
	QD_UNREACHABLE("state of a group");
}

const char *qd_why_group_culprit(const struct qd_control_groups *g, uint32_t i)
{
	const struct qd_table *t = qd_control_groups_table(g);
	const uint32_t culprit = g->list[i].culprit;
	if (culprit == UINT32_MAX)
		return "";
	return qd_table_text(t, qd_table_resources(t)[qd_table_groups(t)[i].first + culprit].name);
}

/* What the runner of `node` said last; 0: of whichever is known. It begins with the resource. */
static void explain_reason(const struct about *a, uint32_t node)
{
	const char *culprit = qd_why_group_culprit(a->groups, index_of(a));
	const char *reason = a->state->reason;
	if (node != 0 && node != a->state->told_by)
		explain(a, "; \"quorumctl group show %s\" there says more", a->name);
	else if (culprit[0] != '\0' || reason[0] != '\0')
		explain(a, "; %s", reason[0] != '\0' ? reason : culprit);
}

static const struct qd_failure *newest_failure(const struct about *a, uint32_t node)
{
	const struct qd_failure *found = NULL;
	for (uint32_t i = 0; i < a->groups->failure_count; i++) {
		const struct qd_failure *f = &qd_control_groups_failures(a->groups)[i];
		if (f->group == a->group->id && f->node == node && f->count > 0 &&
		    (found == NULL || f->unix_ms > found->unix_ms))
			found = f;
	}
	return found;
}

/* The last words of each node where it failed. */
static void explain_failures(const struct about *a)
{
	enum { SAID_MAX = 3 }; /* the status has all */
	uint32_t count = 0;
	for (uint32_t id = qd_set_next(a->s->members, 0); id != 0; id = qd_set_next(a->s->members, id)) {
		const struct qd_failure *f = newest_failure(a, id);
		if (f == NULL || count++ >= SAID_MAX)
			continue;
		const char *name =
			qd_why_resource_name(qd_control_groups_table(a->groups), a->group, f->resource);
		explain(a, "; on %s %s: %s", qd_why_name(a->s, id),
			name != NULL ? name : "a resource that was removed", f->text);
	}
	if (count == 0)
		explain_reason(a, 0);
}

static void explain_paused(const struct about *a)
{
	const struct qd_cluster_status *v = &a->s->views;
	const uint64_t paused = a->group->owners & a->s->members & v->members & v->header.votes.paused;
	for (uint32_t id = qd_set_next(paused, 0); id != 0; id = qd_set_next(paused, id))
		explain(a, " Node %s is paused: \"quorumctl node resume %s\".", qd_why_name(a->s, id),
			qd_why_name(a->s, id));
}

/* Each of those that might run it, with what keeps it. */
static void explain_nobody(const struct about *a)
{
	const struct qd_cluster_status *v = &a->s->views;
	const uint64_t owners = a->group->owners & a->s->members;
	const uint64_t away = owners & ~v->members;
	const uint64_t rest = owners & v->members & ~v->header.votes.paused;
	explain(a, "Group %s runs nowhere: no possible owner is available.", a->name);
	if (away != 0)
		explain(a, " %s %s not up: start quorumd there.", qd_why_subject(a->s, away).text,
			qd_set_count(away) == 1 ? "is" : "are");
	explain_paused(a);
	if (rest != 0)
		explain(a, " %s %s nothing now: \"quorumctl status\" there says why.",
			qd_why_subject(a->s, rest).text, qd_set_count(rest) == 1 ? "starts" : "start");
	if ((a->s->members & ~owners) != 0)
		explain(a, " groups.%s.owners rules out the other nodes.", a->name);
}

/* The same of an instance. False: its node is not what keeps it. */
static bool explain_without_node(const struct about *a)
{
	const struct qd_cluster_status *v = &a->s->views;
	const uint32_t id = a->group->instance;
	const bool away = !qd_set_has(v->members, id);
	if (id == 0 || (a->state->why != QD_WHY_NOBODY && (a->state->why != QD_WHY_OUTSIDE || !away)))
		return false;
	const char *node = qd_why_name(a->s, id);
	if (away)
		explain(a, "Group %s waits for its node: start quorumd on %s.", a->name, node);
	else if (qd_set_has(v->header.votes.paused, id))
		explain(a, "Group %s waits for its node, which is paused: \"quorumctl node resume %s\".",
			a->name, node);
	else
		explain(a,
			"Group %s waits for its node, which starts nothing now: \"quorumctl status\" on %s "
			"says why.",
			a->name, node);
	return true;
}

static void explain_maintenance(const struct about *a)
{
	const char *node = qd_why_name(a->s, a->group->maintenance);
	if (qd_set_has(a->s->views.members, a->group->maintenance))
		explain(a,
			"Group %s is in maintenance on %s, and does not start until \"quorumctl maintenance "
			"off %s --group %s\".",
			a->name, node, node, qd_table_key(qd_control_groups_table(a->groups), a->group));
	else
		explain(a,
			"Group %s is in maintenance on %s, which is not a member: it may run there, and "
			"starts nowhere else. Start quorumd on it; if that machine is off, \"quorumctl "
			"maintenance off %s --is-off\".",
			a->name, node, node);
}

static void explain_nowhere(const struct about *a)
{
	char why[QD_WHY_TEXT_MAX / 2];
	switch (a->state->why) {
	case QD_WHY_FAILED:
	case QD_WHY_HELD:
		explain(a, "Group %s failed %s", a->name,
			a->state->why == QD_WHY_HELD ? "more often than failover_threshold allows"
			: a->group->farm != 0	     ? "on its node"
						     : "on every node that may run it");
		explain_failures(a);
		explain(a, ". Fix the cause, then \"quorumctl group reset %s\".", a->name);
		explain_paused(a);
		return;
	case QD_WHY_NOBODY:
		explain_nobody(a);
		return;
	case QD_WHY_EARLY:
	case QD_WHY_OUTSIDE:
		explain(a,
			"Group %s waits: %s. It starts automatically as soon as that node must have stopped "
			"it.",
			a->name, qd_group_why_text(a->state->why));
		return;
	case QD_WHY_MAINTENANCE:
		explain_maintenance(a);
		return;
	case QD_WHY_BEHIND:
		explain(a, "Group %s waits: %s. If that lasts, \"quorumctl status\" on %s says why.", a->name,
			qd_group_why_text(a->state->why), qd_why_name(a->s, a->groups->leader));
		return;
	case QD_WHY_TOGETHER:
	case QD_WHY_APART:
		qd_why_group_short(a->s, a->groups, index_of(a), why, sizeof(why));
		explain(a,
			"Group %s runs nowhere: %s, and there is no other node for it. It starts by itself "
			"when there is one.",
			a->name, why);
		return;
	case QD_WHY_AFTER:
		qd_why_group_short(a->s, a->groups, index_of(a), why, sizeof(why));
		explain(a, "Group %s %s, and then starts by itself.", a->name, why);
		return;
	case QD_WHY_ROOM:
	case QD_WHY_USED:
		qd_why_group_short(a->s, a->groups, index_of(a), why, sizeof(why));
		explain(a, "Group %s waits: %s. Then it starts by itself.", a->name, why);
		return;
	case QD_WHY_UNREPORTED:
	case QD_WHY_MOVES:
		qd_why_group_short(a->s, a->groups, index_of(a), why, sizeof(why));
		explain(a, "Group %s waits: %s", a->name, why);
		if (qd_control_group_reason(a->groups, index_of(a)) == QD_REASON_PENDING)
			explain_reason(a, 0);
		explain(a, ". Then it starts by itself.");
		return;
	case QD_WHY_NONE:
	case QD_WHY_NOT_WANTED:
	case QD_WHY_GAVE_UP:
	case QD_WHY_LEAVES:
	case QD_WHY_OTHER:
	case QD_WHY_OUT:
		explain(a, "Group %s waits for the leader to choose its node.", a->name);
		return;
	case QD_WHY_COUNT:
		break;
	}
	QD_UNREACHABLE("reason of a group");
}

/* After a restart of quorumd, what has ended in maintenance looks like a stop. */
static bool is_left_unrepaired(const struct about *a, enum qd_group_is is)
{
	return is == QD_GROUP_IS_PARTIAL
		       ? a->group->maintenance != 0
		       : is == QD_GROUP_IS_STOPPING && a->state->why == QD_WHY_MAINTENANCE &&
				 a->group->wanted != 0;
}

static void explain_state(const struct about *a, enum qd_group_is is, uint32_t node)
{
	const bool here = a->state->here == QD_GROUP_IS_STUCK;
	const bool is_told = is == QD_GROUP_IS_STUCK && a->state->told_by != a->groups->node_id;
	const char *where = node != 0 ? qd_why_name(a->s, node)
			    : here    ? "this node"
			    : is_told ? qd_why_name(a->s, a->state->told_by)
				      : "the node where it ran";
	if (is_left_unrepaired(a, is)) {
		explain(a, "Group %s is in maintenance on %s, and nothing repairs it", a->name, where);
		explain_reason(a, node);
		explain(a, ". When your work is done, \"quorumctl maintenance off %s --group %s\".", where,
			qd_table_key(qd_control_groups_table(a->groups), a->group));
		return;
	}
	switch (is) {
	case QD_GROUP_IS_RECOVERING:
		explain(a, "Group %s recovers its disks on %s", a->name, where);
		if (node == a->state->told_by &&
		    qd_control_group_reason(a->groups, index_of(a)) == QD_REASON_WAITS)
			explain_reason(a, node);
		explain(a, ". Its other resources start when it must have stopped elsewhere.");
		return;
	case QD_GROUP_IS_WAITING:
		explain(a, "Group %s starts again on %s, when the order among the groups allows it.", a->name,
			where);
		return;
	case QD_GROUP_IS_STARTING:
	case QD_GROUP_IS_OFFLINE:
		explain(a, "Group %s starts on %s", a->name, where);
		if (node == a->state->told_by && a->state->reason[0] != '\0')
			explain_reason(a, node); /* it is started again, or waits for something */
		explain(a, ".");
		return;
	case QD_GROUP_IS_PARTIAL:
		if (a->group->count == 1)
			explain(a, "Group %s stays on %s, and does not run", a->name, where);
		else
			explain(a, "Group %s runs on %s, but not all of it", a->name, where);
		explain_reason(a, node);
		explain(a, ". Fix the cause, then \"quorumctl group reset %s\".", a->name);
		return;
	case QD_GROUP_IS_STOPPING:
		explain(a, "Group %s stops on %s.", a->name, where);
		return;
	case QD_GROUP_IS_FAILED:
		explain(a, "Group %s failed on %s", a->name, where);
		explain_reason(a, node);
		explain(a, ". The leader looks for another node.");
		return;
	case QD_GROUP_IS_STUCK:
		explain(a, "Group %s cannot be stopped on %s, and so starts nowhere else", a->name, where);
		if (node != 0 || here || is_told)
			explain_reason(a, node);
		else
			explain(a, "; \"quorumctl status\" names it");
		explain(a, ". The stop is retried every second: repair it, or end by hand what is left.");
		return;
	case QD_GROUP_IS_ONLINE:
	case QD_GROUP_IS_COUNT:
		break;
	}
	QD_UNREACHABLE("a group that runs as it should");
}

/* Resources that a person has stopped. */
static void explain_stopped(const struct about *a)
{
	const struct qd_table *t = qd_control_groups_table(a->groups);
	for (uint32_t k = 0; k < a->group->count; k++) {
		const struct qd_table_resource *r = &qd_table_resources(t)[a->group->first + k];
		const char *name = qd_table_text(t, r->name);
		if (r->rule.off != 0)
			explain(a, "%s%s is stopped by hand: \"quorumctl resource start %s/%s\" starts it.",
				a->to[0] != '\0' ? " " : "", name, qd_table_key(t, a->group), name);
	}
}

bool qd_why_found_running(const struct qd_control_snapshot *s, const struct qd_control_groups *g, uint32_t i,
			  char *to, size_t cap_bytes)
{
	const char *name = qd_control_group_name(g, i);
	const size_t at = strlen(to);
	uint64_t nodes = 0;
	for (uint32_t k = 0; k < g->failure_count; k++) {
		const struct qd_failure *f = &qd_control_groups_failures(g)[k];
		if (f->group == g->list[i].id && qd_failure_is_found_running(f) &&
		    qd_set_has(s->members, f->node))
			nodes |= qd_set_of(f->node);
	}
	if (nodes == 0 || qd_control_group_definition(g, i)->farm != 0)
		return false;
	(void)snprintf(
		to + at, cap_bytes - at,
		"%sGroup %s was found running on %.159s without an order, and may have run on two nodes at "
		"once. "
		"Check its data and that nothing starts it at boot, then \"quorumctl group reset %s\".",
		at > 0 ? " " : "", name, qd_why_names(s, nodes).text, name);
	return true;
}

bool qd_why_group_is_degraded(const struct qd_control_groups *g, uint32_t i)
{
	return qd_control_group_state(g, i) == QD_GROUP_IS_ONLINE &&
	       g->list[i].told_by == qd_control_group_node(g, i) &&
	       qd_control_group_reason(g, i) == QD_REASON_DEGRADED;
}

bool qd_why_group_is_unchecked(const struct qd_control_groups *g, uint32_t i)
{
	const enum qd_reason_code reason = qd_control_group_reason(g, i);
	return qd_control_group_state(g, i) == QD_GROUP_IS_ONLINE &&
	       g->list[i].told_by == qd_control_group_node(g, i) &&
	       (reason == QD_REASON_SLOW_CHECK || reason == QD_REASON_CHECK_REPEATED ||
		reason == QD_REASON_NO_MEMORY);
}

/* The instance with the lowest id changes first. */
bool qd_why_group_is_outdated(const struct qd_control_groups *g, uint32_t i)
{
	const struct qd_table_group *group = qd_control_group_definition(g, i);
	return group->first != qd_conf_groups_current(qd_control_groups_table(g), group)->first;
}

static void explain_unheard(const struct about *a, enum qd_group_is is, uint32_t node)
{
	char cause[QD_WHY_TEXT_MAX / 2] = "";
	const bool waits = a->s->views.quorate && qd_why_stores(a->s, QD_STORE_UNWRITABLE) != 0 &&
			   qd_set_has(qd_why_needed_nodes(a->s), node);
	if (waits)
		qd_why_needed_cause(a->s, node, cause, sizeof(cause));
	explain(a, "Group %s was last %s on %s, which is not heard%s%s.", a->name, qd_group_is_name(is),
		qd_why_name(a->s, node), waits ? ". It cannot move: " : "", cause);
}

bool qd_why_group(const struct qd_control_snapshot *s, const struct qd_control_groups *g, uint32_t i,
		  char *to, size_t cap_bytes)
{
	const struct qd_table *t = qd_control_groups_table(g);
	const struct qd_table_group *group = &qd_table_groups(t)[i];
	const struct about a = {.s = s,
				.groups = g,
				.state = &g->list[i],
				.group = group,
				.name = qd_table_text(t, group->name),
				.to = to,
				.cap_bytes = cap_bytes};
	const uint32_t node = qd_control_group_node(g, i);
	const enum qd_group_is is = qd_control_group_state(g, i);
	to[0] = '\0';
	const bool good = qd_why_group_is_good(g, i);
	if (a.state->suspended != 0)
		explain(&a,
			"Group %s is suspended here, because there is no quorum. It resumes when quorum "
			"returns, unless another node was given the group meanwhile.",
			a.name);
	else if (!good && qd_control_group_is_unheard(g, i))
		explain_unheard(&a, is, node);
	else if (!good && (node != 0 || is == QD_GROUP_IS_STUCK))
		explain_state(&a, is, node);
	else if (!good && !s->views.quorate)
		explain(&a, "Group %s does not run here: there is no quorum.", a.name);
	else if (!good && !explain_without_node(&a))
		explain_nowhere(&a);
	else if (qd_why_group_is_degraded(g, i))
		explain(&a, "Group %s runs, but %s.", a.name, a.state->reason);
	else if (qd_why_group_is_unchecked(g, i))
		explain(&a, "Group %s may not work on %s%s; %s.", a.name, qd_why_name(s, node),
			qd_control_group_reason(g, i) == QD_REASON_NO_MEMORY ? ""
									     : ", for a check has no result",
			a.state->reason);
	else if (group->with_cluster != 0)
		explain(&a, "Group %s was stopped with the cluster. \"quorumctl cluster start\" starts it.",
			a.name);
	else if (qd_why_group_is_outdated(g, i))
		explain(&a,
			"Group %s has the previous settings of its farm. If their change has stopped, "
			"repeat it, correct it or set it back with \"quorumctl resource set\".",
			a.name);
	if (qd_control_group_shown(g, i) == QD_GROUP_IS_PARTIAL)
		explain_stopped(&a);
	(void)qd_why_found_running(s, g, i, to, cap_bytes); /* `to` tells */
	return to[0] != '\0';
}

/* The name of a farm means this node's instance. */
static bool is_meant(const struct qd_control_groups *g, uint32_t i, const char *name)
{
	const struct qd_table *t = qd_control_groups_table(g);
	const struct qd_table_group *group = &qd_table_groups(t)[i];
	return strcmp(qd_control_group_name(g, i), name) == 0 ||
	       (group->instance == g->node_id && strcmp(qd_table_key(t, group), name) == 0);
}

bool qd_why_is_ready(const struct qd_control_snapshot *s, const struct qd_control_groups *g,
		     const char *group)
{
	/* A quorumd that wakes from a pause answers before it has heard that its runner has stopped everything. */
	const struct qd_mono until = s->has_cluster ? s->views.begin_stop : s->lease.begin_stop;
	if (qd_mono_is_never(until) || qd_mono_reached(qd_clock_now(), until))
		return false;
	for (uint32_t i = 0; g != NULL && i < g->count; i++)
		if (is_meant(g, i, group))
			return g->list[i].here == QD_GROUP_IS_ONLINE &&
			       qd_control_group_shown(g, i) != QD_GROUP_IS_PARTIAL;
	return s->has_group && strcmp(s->group_name, group) == 0 && qd_why_is_online(s);
}
