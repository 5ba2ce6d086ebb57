/* SPDX-License-Identifier: Apache-2.0 */
#include "group/change.h"

#include "group/claims.h"
#include "group/groups_internal.h"

static const struct qd_objection NONE = {.kind = QD_OBJECTION_NONE};

static struct qd_objection about(enum qd_objection_kind kind, const struct qd_table *t,
				 const struct qd_table_group *group, uint32_t node)
{
	return (struct qd_objection){.kind = kind,
				     .group = qd_table_text(t, group->name),
				     .key = qd_table_key(t, group),
				     .node = node};
}

static const struct qd_group_slot *slot_of(const struct qd_groups *g, uint32_t id)
{
	const uint32_t at = qd_groups_index(g, id);
	return at < g->count ? &g->slots[at] : NULL;
}

/* What the validating node knows of a group. */
struct knowledge {
	bool complete; /* it knows of every node that may run something of it */
	uint32_t node; /* it belongs there */
	uint64_t may_run, stuck;
};

/* A member has only the leader's last plan. */
static struct knowledge know(const struct qd_groups *g, const struct qd_group_slot *s, struct qd_mono now)
{
	if (s == NULL)
		return (struct knowledge){0};
	if (g->lease.leads)
		return (struct knowledge){qd_scheduler_knows(g, s, now), s->plan.node,
					  s->plan.may_run | (g->lease.members & ~s->plan.reported),
					  s->plan.stuck};
	const enum qd_group_why why = qd_groups_shown_why(g, s);
	const bool unknown = why == QD_WHY_UNREPORTED || why == QD_WHY_MOVES;
	const uint32_t node = s->shown.node;
	return (struct knowledge){.complete = !unknown && why != QD_WHY_OUTSIDE && s->maintenance == 0 &&
					      s->current && !g->stale,
				  .node = node,
				  .may_run = unknown	 ? g->lease.members
					     : node != 0 ? qd_set_of(node)
							 : 0};
}

/* What it runs may still gain resources by a table that it has not seen, and that the change takes for gone. */
static struct qd_objection validate_table(const struct qd_groups *g, const struct qd_proposal *c)
{
	const struct qd_objection o = {.kind = QD_OBJECTION_BEHIND, .transient = true, .node = g->node_id};
	return c->behind && QD_RULE(CHANGE_BEHIND) ? o : NONE;
}

/* ------------------------------------------------ maintenance */

/* Its node has said, by the configuration of the first step, that it runs it by a lease again or not at all. */
static bool is_taken_back(const struct qd_groups *g, const struct qd_table_group *group)
{
	const struct qd_group_slot *s = slot_of(g, group->id);
	if (s == NULL || group->maintenance_ends == 0 || g->stale ||
	    (g->lease.leads && !qd_scheduler_is_current(g)))
		return false;
	const enum qd_group_why why = qd_groups_shown_why(g, s);
	return why != QD_WHY_MAINTENANCE && why != QD_WHY_UNREPORTED;
}

/* The setting `maintenance` is all that keeps others from starting what runs on without quorumd. And a quorumd that
 * starts during the maintenance has only the newest definition, which must be the one that started what runs. */
static struct qd_objection validate_maintenance(const struct qd_groups *g, const struct qd_proposal *c,
						const struct qd_table_group *group)
{
	const struct qd_table_group *next = qd_table_find(c->fresh, group->id);
	const uint32_t node =
		group->maintenance != 0 || next == NULL ? group->maintenance : next->maintenance;
	struct qd_objection o = about(QD_OBJECTION_MAINTENANCE, c->old, group, node);
	if (node == 0)
		return NONE;
	if (next == NULL || next->wanted != group->wanted)
		return o;
	if (!qd_table_same_group(c->old, group, c->fresh, next, false) && QD_RULE(CHANGE_UNCHANGED))
		return o;
	if (group->maintenance == 0 || next->maintenance == node || is_taken_back(g, group) ||
	    !QD_RULE(CHANGE_TAKEN_BACK))
		return NONE;
	if (c->off != node) {
		o.away = !qd_set_has(g->lease.members, node);
		o.transient = group->maintenance_ends != 0 && !o.away;
		return o;
	}
	o.kind = QD_OBJECTION_NOT_OFF;
	o.transient = true; /* the view may not have missed it yet */
	return qd_set_has(g->lease.members, node) && QD_RULE(CHANGE_IS_OFF) ? o : NONE;
}

/* Of `fresh`. Elsewhere it would run without a failover, and nobody would know why. */
static struct qd_objection validate_beginning(const struct qd_groups *g, const struct qd_proposal *c,
					      const struct qd_table_group *group, struct qd_mono now)
{
	const struct qd_table_group *before = qd_table_find(c->old, group->id);
	const struct qd_group_slot *s = slot_of(g, group->id);
	if (group->maintenance == 0 || (before != NULL && before->maintenance == group->maintenance))
		return NONE;
	/* Only that node knows by which definition it runs there. */
	if (qd_set_has(c->unasked, group->maintenance) && QD_RULE(CHANGE_OWNER_HEARD))
		return (struct qd_objection){
			.kind = QD_OBJECTION_UNHEARD, .transient = true, .node = group->maintenance};
	if (before != NULL && know(g, s, now).node == group->maintenance)
		return NONE;
	struct qd_objection o = about(QD_OBJECTION_ELSEWHERE, c->fresh, group, group->maintenance);
	o.transient = s != NULL && s->shown.why == QD_WHY_UNREPORTED;
	return o;
}

/* ------------------------------------------------ what goes to another group */

static uint32_t key_of(const struct qd_table_group *g)
{
	return g->farm != 0 ? g->farm : g->name;
}

/* A farm and a group of its name are different groups, and neither waits for the other. */
static bool keeps_mode(const struct qd_table *old, const struct qd_table_group *g,
		       const struct qd_table *fresh)
{
	for (uint32_t i = 0; i < fresh->group_count; i++) {
		const struct qd_table_group *next = &qd_table_groups(fresh)[i];
		if ((next->farm != 0) != (g->farm != 0) &&
		    qd_table_same_text(old, key_of(g), fresh, key_of(next)))
			return false;
	}
	return true;
}

/* Of resource `i` of a group of table `by`. */
static struct qd_objection find_successor(const struct qd_proposal *c, const struct qd_table *by,
					  const struct qd_table_group *group, uint32_t i)
{
	const struct qd_defined d = {by, group, &qd_table_resources(by)[group->first + i]};
	const struct qd_table_group *successor = qd_claims_successor(&d, c->old, c->fresh);
	if (successor == NULL)
		return NONE;
	struct qd_objection o = about(QD_OBJECTION_SUCCESSOR, by, group, 0);
	o.resource = qd_table_text(by, d.resource->name);
	o.other = qd_table_text(c->fresh, successor->name);
	o.stays = qd_table_find(c->fresh, group->id) != NULL;
	return o;
}

/* Only its own node knows whether a resource that an operator has stopped is down. */
static struct qd_objection validate_successors(const struct qd_groups *g, const struct qd_proposal *c,
					       const struct qd_table_group *group, struct qd_mono now)
{
	const struct qd_group_slot *s = slot_of(g, group->id);
	const struct knowledge k = know(g, s, now);
	if (s != NULL && k.complete && !s->wanted && k.may_run == 0)
		return NONE;
	struct qd_objection o =
		keeps_mode(c->old, group, c->fresh) ? NONE : about(QD_OBJECTION_MODE, c->old, group, 0);
	bool off = false;
	for (uint32_t i = 0; i < group->count && o.kind == QD_OBJECTION_NONE && QD_RULE(CHANGE_SUCCESSOR);
	     i++) {
		off = qd_table_resources(c->old)[group->first + i].rule.off != 0;
		o = off && k.complete ? NONE : find_successor(c, c->old, group, i);
	}
	o.transient = off || group->wanted == 0;
	return o;
}

/* A new resource may be what a node still stops of another group. A group that runs starts it at once, and a new one as soon as
 * that node is a member again. */
static struct qd_objection validate_gains_beside(const struct qd_proposal *c, uint32_t node,
						 uint32_t spared_id)
{
	for (uint32_t i = 0; i < c->fresh->group_count; i++) {
		const struct qd_table_group *group = &qd_table_groups(c->fresh)[i];
		const struct qd_table_resource *r = qd_claims_gained(c->old, c->fresh, group);
		if (r == NULL || group->id == spared_id)
			continue;
		struct qd_objection o = about(QD_OBJECTION_UNKNOWN, c->fresh, group, node);
		o.resource = qd_table_text(c->fresh, r->name);
		o.transient = true;
		return o;
	}
	return NONE;
}

static struct qd_objection validate_gains(const struct qd_proposal *c, uint32_t node)
{
	return validate_gains_beside(c, node, 0);
}

struct qd_objection qd_change_shared(const struct qd_table *old, const struct qd_table *fresh)
{
	for (uint32_t i = 0; i < fresh->group_count && QD_RULE(CHANGE_SHARED); i++) {
		const struct qd_table_group *group = &qd_table_groups(fresh)[i];
		for (uint32_t k = 0; k < group->count; k++) {
			const struct qd_table_resource *r = &qd_table_resources(fresh)[group->first + k];
			const struct qd_table_group *rival = qd_claims_rival(old, fresh, group, r);
			if (rival == NULL)
				continue;
			struct qd_objection o = about(QD_OBJECTION_SHARED, fresh, group, 0);
			o.resource = qd_table_text(fresh, r->name);
			o.other = qd_table_key(fresh, rival);
			return o;
		}
	}
	return NONE;
}

/* ------------------------------------------------ a node that goes */

/* It would lose its lease at once, and nobody would wait for a stop there that takes longer. */
static struct qd_objection validate_nodes(const struct qd_groups *g, const struct qd_proposal *c,
					  const struct qd_table_group *group, struct qd_mono now)
{
	const struct knowledge k = know(g, slot_of(g, group->id), now);
	const uint64_t busy = g->lease.members & g->lease.nodes & ~c->nodes & k.may_run;
	if (busy == 0 || !QD_RULE(CHANGE_NODE))
		return NONE;
	struct qd_objection o = about(QD_OBJECTION_NODE, c->old, group, qd_set_first(busy));
	o.stuck = qd_set_has(k.stuck, o.node);
	o.transient = o.node != k.node && !o.stuck;
	return o;
}

/* Only it knows of groups that were removed. It is heard again soon, or no member any more. */
static struct qd_objection validate_unheard(const struct qd_groups *g, const struct qd_proposal *c)
{
	const uint32_t node = qd_set_first(c->unasked & g->lease.nodes & ~c->nodes);
	const struct qd_objection o = {.kind = QD_OBJECTION_UNHEARD, .transient = true, .node = node};
	return node != 0 && QD_RULE(CHANGE_NODE) ? o : NONE;
}

/* ------------------------------------------------ the leader */

uint64_t qd_change_who_prechecks(const struct qd_node *n, uint64_t paused)
{
	struct qd_node_lease lease;
	qd_node_lease_get(n, &lease);
	const uint64_t others = n->cluster.leader.view.members & ~qd_set_of(n->config.node_id);
	const uint64_t excused = lease.unfit & paused & ~n->cluster.sees_no_symptoms;
	return n->cluster.state == QD_CLUSTER_LEADING ? others & ~excused : 0;
}

bool qd_change_is_validated_by(const struct qd_node *n)
{
	const struct qd_cluster *c = &n->cluster;
	if (c->state != QD_CLUSTER_MEMBER || c->stored.installed.epoch == 0)
		return c->state == QD_CLUSTER_LEADING;
	const uint64_t older = qd_links_lacking(&n->links, QD_FEATURE_VALIDATES);
	return qd_set_has(older, qd_epoch_node(c->stored.installed.epoch)) && QD_RULE(CHANGE_OLDER_LEADER);
}

struct qd_objection qd_change_validate(const struct qd_groups *g, const struct qd_proposal *c,
				       struct qd_mono now)
{
	struct qd_objection o = validate_table(g, c);
	o = o.kind != QD_OBJECTION_NONE ? o : qd_change_shared(c->old, c->fresh);
	for (uint32_t i = 0; i < c->old->group_count && o.kind == QD_OBJECTION_NONE; i++) {
		const struct qd_table_group *group = &qd_table_groups(c->old)[i];
		o = validate_maintenance(g, c, group);
		o = o.kind != QD_OBJECTION_NONE ? o : validate_nodes(g, c, group, now);
		o = o.kind != QD_OBJECTION_NONE ? o : validate_successors(g, c, group, now);
	}
	for (uint32_t i = 0; i < c->fresh->group_count && o.kind == QD_OBJECTION_NONE; i++)
		o = validate_beginning(g, c, &qd_table_groups(c->fresh)[i], now);
	o = o.kind != QD_OBJECTION_NONE ? o : validate_unheard(g, c);
	const bool outside = c->unasked != 0 || (g->lease.leads && !qd_mono_reached(now, g->lease.free_at));
	return o.kind == QD_OBJECTION_NONE && outside && QD_RULE(CHANGE_OUTSIDE) ? validate_gains(c, 0) : o;
}

/* ------------------------------------------------ each node */

/* Until the runner has reported it, the newest table counts. So it does on a node that cannot use the configuration in
 * force: the group is about to run by a table that the leader no longer knows. */
static bool is_handled_by(const struct qd_groups *g, const struct qd_group_slot *s, const struct qd_table *by)
{
	const bool harmless = s->abandoned && s->harmless;
	const bool by_newest = s->definition == 0 || (g->stale && QD_RULE(CHANGE_OUTDATED));
	return (s->definition == by->config || (by_newest && g->config == by->config)) &&
	       qd_group_may_run(s->is) && !harmless;
}

bool qd_change_needs(const struct qd_groups *g, const struct qd_table *by)
{
	for (uint32_t i = 0; i < g->count; i++)
		if (is_handled_by(g, &g->slots[i], by))
			return true;
	return false;
}

static struct qd_objection validate_running(const struct qd_groups *g, const struct qd_proposal *c,
					    const struct qd_table *by, const struct qd_table_group *group,
					    const struct qd_group_slot *s)
{
	const struct qd_table_group *next = qd_table_find(c->fresh, group->id);
	struct qd_objection o = NONE;
	if (qd_set_has(g->lease.nodes & ~c->nodes, g->node_id) && QD_RULE(CHANGE_NODE))
		o = about(QD_OBJECTION_NODE, by, group, g->node_id);
	else if (next != NULL && next->maintenance == g->node_id && s->maintenance != g->node_id &&
		 !qd_table_same_group(by, group, c->fresh, next, false) && QD_RULE(CHANGE_UNCHANGED))
		o = about(QD_OBJECTION_OUTDATED, by, group, g->node_id);
	for (uint32_t i = 0; i < group->count && o.kind == QD_OBJECTION_NONE && QD_RULE(CHANGE_LEFTOVER); i++)
		if ((s->down >> i & 1) == 0 || qd_table_resources(by)[group->first + i].rule.off == 0)
			o = find_successor(c, by, group, i);
	o.node = g->node_id;
	o.stuck = s->is == QD_GROUP_IS_STUCK;
	o.transient = !o.stuck;
	return o;
}

/* Its earlier definition is needed to stop the rest of it, and a quorumd that starts in maintenance lacks that. */
static struct qd_objection validate_abandoned(const struct qd_groups *g, const struct qd_proposal *c,
					      const struct qd_table *by, const struct qd_table_group *group,
					      const struct qd_group_slot *s)
{
	const struct qd_table_group *next = qd_table_find(c->fresh, group->id);
	if (!s->abandoned || s->definition == 0 || s->definition == g->config || next == NULL ||
	    next->maintenance != g->node_id || s->maintenance == g->node_id || !QD_RULE(CHANGE_UNCHANGED))
		return NONE;
	struct qd_objection o = about(QD_OBJECTION_OUTDATED, by, group, g->node_id);
	o.stuck = true;
	return o;
}

/* The runner of an earlier quorumd is still at work, with definitions that this one does not have. */
static bool waits_for_runner(const struct qd_groups *g)
{
	for (uint32_t i = 0; i < g->count && !g->probed; i++)
		if (!qd_group_is_reported(&g->slots[i]))
			return QD_RULE(CHANGE_RESTARTED);
	return false;
}

void qd_change_note_leftover(struct qd_groups *g, const struct qd_event *ev)
{
	const uint32_t id = ev->u.group_is.group;
	const struct qd_group_slot *s = slot_of(g, id);
	uint32_t at = 0;
	while (at < g->leftover_count && g->leftovers[at] != id)
		at++;
	const bool was = at < g->leftover_count;
	const bool earlier = ev->u.group_is.definition != 0 && ev->u.group_is.definition != g->config;
	const bool is = (s == NULL || (earlier && (was || !qd_group_is_reported(s)))) &&
			qd_group_may_run((enum qd_group_is)ev->u.group_is.is) &&
			!(ev->u.group_is.abandoned && ev->u.group_is.harmless);
	if (was && !is)
		g->leftovers[at] = g->leftovers[--g->leftover_count];
	else if (is && !was && at < QD_GROUPS_MAX)
		g->leftovers[g->leftover_count++] = id;
}

/* The leftover may be any resource. Its own group is exempt: it starts nothing before the leftover has stopped, and the
 * change may bring the fix. */
static struct qd_objection validate_leftovers(const struct qd_groups *g, const struct qd_proposal *c)
{
	if (g->leftover_count == 0 || !QD_RULE(CHANGE_INHERITED))
		return NONE;
	struct qd_objection o =
		validate_gains_beside(c, g->node_id, g->leftover_count == 1 ? g->leftovers[0] : 0);
	if (o.kind == QD_OBJECTION_NONE && !qd_set_has(g->lease.nodes & ~c->nodes, g->node_id))
		return NONE;
	o.kind = QD_OBJECTION_UNKNOWN;
	o.stuck = true;
	o.node = g->node_id;
	o.transient = true; /* as far as can be told */
	return o;
}

struct qd_objection qd_change_validate_local(const struct qd_groups *g, const struct qd_proposal *c,
					     const struct qd_table *by)
{
	struct qd_objection o = validate_table(g, c);
	if (o.kind == QD_OBJECTION_NONE && waits_for_runner(g))
		o = validate_gains(c, g->node_id);
	o = o.kind != QD_OBJECTION_NONE ? o : validate_leftovers(g, c);
	for (uint32_t i = 0; i < by->group_count && o.kind == QD_OBJECTION_NONE; i++) {
		const struct qd_table_group *group = &qd_table_groups(by)[i];
		const struct qd_group_slot *s = slot_of(g, group->id);
		if (s != NULL)
			o = is_handled_by(g, s, by) ? validate_running(g, c, by, group, s)
						    : validate_abandoned(g, c, by, group, s);
	}
	return o;
}

/* ------------------------------------------------ a maintenance that begins */

bool qd_groups_begins_maintenance(const struct qd_groups *g, const struct qd_table *table)
{
	for (uint32_t i = 0; i < table->group_count; i++) {
		const struct qd_table_group *next = &qd_table_groups(table)[i];
		const uint32_t at = qd_groups_index(g, next->id);
		const bool was = at < g->count && g->slots[at].maintenance == next->maintenance &&
				 !qd_group_maintenance_ends(&g->slots[at]);
		if (next->maintenance != 0 && next->maintenance_ends == 0 && !was)
			return QD_RULE(MAINTENANCE_AGREED);
	}
	return false;
}

/* A member knows it by the leader's plan, since the leader waits, too. */
bool qd_groups_is_agreed(const struct qd_groups *g, uint64_t config)
{
	return g->lease.leads ? g->lease.agreed : g->planned == config;
}
