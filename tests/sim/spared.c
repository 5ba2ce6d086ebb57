/* SPDX-License-Identifier: Apache-2.0 */
/* Spared: was a healthy copy ended although nobody ordered it, and no other copy was or could have been started? G6 of
 * docs/internals/testing.md. It is asked once for each time that a copy was online, when a runner first signals or
 * stops some of it. A reason holds for its own group or node, and for REASON_S. */
#include "sim/sim.h"

#include <inttypes.h>

enum {
	REASON_S = 30,
	PENDING_S = 300, /* at most, behind the slow stops of others */
	STALL_S = 10,
};

static bool is_within(const struct sim *s, uint64_t t, uint64_t span_s)
{
	return t != 0 && s->t < t + span_s * SIM_S;
}

/* ------------------------------------------------ what has happened */

void spared_note_order(struct sim *s, uint32_t group)
{
	s->c.groups.reasons[group].ordered_t = s->t;
}

void spared_note_step(struct sim *s, struct sim_machine *m)
{
	const struct qd_node_lease *lease = &m->groups.lease;
	const uint64_t drained = (m->groups.drained & lease->paused) | lease->doomed;
	for (uint32_t id = qd_set_first(drained); id != 0 && id <= s->o.machines;
	     id = qd_set_next(drained, id))
		s->machines[id - 1].supervisor.leaves_t = s->t;
	s->c.groups.drained |= drained;
	memory_note_step(s, m);
	if (lease->leaves || m->node.retires)
		m->supervisor.leaves_t = s->t;
	if (!lease->held || lease->out)
		m->supervisor.leaseless_t = s->t;
}

void spared_note_view(struct sim *s, uint64_t members)
{
	for (uint32_t i = 0; i < s->o.machines; i++) {
		uint64_t *until_t = &s->machines[i].supervisor.outside_until_t;
		if (!qd_set_has(members, s->machines[i].node_id))
			*until_t = SIM_NEVER;
		else if (*until_t == SIM_NEVER)
			*until_t = s->t;
	}
}

void spared_note_online(struct sim *s, struct sim_machine *m, const struct qd_instance *instance)
{
	const uint32_t group = instance->group->line;
	struct sim_copy *copy = &m->supervisor.list[group];
	bool works = false;
	if (copy->lapsed_t != 0 && instance->armed && host_local(s, m) >= m->supervisor.begin_stop)
		return; /* its lease is over, and it waits for those that run after it */
	for (uint32_t i = 0; i < instance->lifecycle.count; i++) {
		const struct qd_resource *resource = &instance->lifecycle.resources[i];
		const bool shared = qd_instance_resource(instance, i)->claims[0] != 0;
		if (resource->state != QD_RESOURCE_FAILED &&
		    (resource->state != QD_RESOURCE_ONLINE
			     ? resource->state != QD_RESOURCE_OFFLINE
			     : copy->scopes[i].services[shared].state != SIM_SERVICE_WORKS ||
				       resource->suspension != QD_SUSPENSION_NONE))
			return;
		works = works || resource->state == QD_RESOURCE_ONLINE;
	}
	if (!works) /* it is "partial online", and no stop would end it */
		return;
	if (!copy->is_whole)
		s->c.groups.reasons[group].changed_t = s->t;
	if (!copy->is_whole || copy->lapsed_t != 0)
		copy->sound_t = s->t;
	copy->is_whole = true;
	copy->is_unsuspended = copy->was_interrupted = false;
	copy->lapsed_t = 0;
}

void spared_note_loss(struct sim *s, struct sim_machine *m, uint32_t group)
{
	m->supervisor.list[group].is_whole = false;
	s->c.groups.reasons[group].changed_t = s->t;
}

void spared_note_crash(struct sim *s, struct sim_machine *m, uint32_t group)
{
	suspension_note_crash(s, m, group);
	s->cover->stops[SIM_STOP_UNHEALTHY] += m->supervisor.list[group].is_whole ? 1 : 0;
	spared_note_loss(s, m, group);
}

/* ------------------------------------------------ reasons */

static bool is_unhealthy(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	for (uint32_t i = 0; i < s->c.groups.parts[group]; i++)
		if (m->supervisor.list[group].scopes[i].checks_hang)
			return true;
	return data_paths_were_lost(s, m, group) || links_were_lost(s, m, group) || memory_was_out(s, m) ||
	       is_within(s, blame_outage_until_t(s, m, group), 1) ||
	       is_within(s, m->supervisor.system_disk.until_t, REASON_S);
}

/* An order waits for the slow stops of others. */
static bool is_pending(const struct sim *s, uint64_t t)
{
	return is_within(s, t, REASON_S) ||
	       (is_within(s, s->c.groups.slow_t, REASON_S) && is_within(s, t, PENDING_S));
}

static bool is_ordered(struct sim *s, const struct sim_machine *m, uint32_t group)
{
	if (is_pending(s, s->c.groups.reasons[group].ordered_t))
		return true;
	for (uint32_t i = 0; i < s->o.machines; i++) {
		const struct sim_text *text = texts_applied(s, &s->machines[i]);
		const struct qd_group_slot *slot =
			qd_groups_find(&s->machines[i].groups, s->c.groups.ids[group]);
		if (!s->machines[i].process)
			continue;
		if (text->off == group + 1 || !texts_has_group(s, text, group) ||
		    !qd_set_has(texts_owners(s, text, group), m->node_id) ||
		    definitions_has(s, text, group) != m->supervisor.list[group].has_shared)
			return true;
		if (slot != NULL && slot->move_to != 0 && s->c.groups.reasons[group].ordered_t != 0)
			return true;
	}
	return false;
}

/* By the table of any node: those with and without the last group prefer other owners. */
static bool fails_back(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const uint64_t before_t = s->t > REASON_S * SIM_S ? s->t - REASON_S * SIM_S : 0;
	const uint32_t hours = 1u << supervisor_hour(s->t) | 1u << supervisor_hour(before_t);
	const uint32_t allowed = s->c.groups.failback[group];
	if ((allowed & hours) == 0 && (allowed == 0 || !is_within(s, s->c.groups.slow_t, REASON_S)))
		return false;
	for (uint32_t i = 0; i < s->o.machines; i++) {
		const uint32_t best = texts_first_preferred(s, texts_applied(s, &s->machines[i]), group);
		if (best != 0 && best != m->node_id)
			return true;
	}
	return false;
}

static bool is_without_lease(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct qd_lease *lease = &m->node.cluster.lease;
	const bool has_just_ended =
		lease->held && host_local(s, m) >= lease->begin_stop.ns; /* before a step */
	return m->supervisor.list[group].lapsed_t != 0 || has_just_ended ||
	       is_within(s, m->supervisor.leaseless_t, STALL_S);
}

/* SIM_STOP_COUNT: it has none of its own. */
static enum sim_stop_reason own_reason(struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct sim_copy *copy = &m->supervisor.list[group];
	const uint64_t outside_until_t = m->supervisor.outside_until_t;
	if (is_unhealthy(s, m, group))
		return SIM_STOP_UNHEALTHY;
	if (is_ordered(s, m, group))
		return SIM_STOP_ORDERED;
	if (is_pending(s, m->supervisor.leaves_t))
		return SIM_STOP_NODE_LEAVES;
	if (outside_until_t >= copy->sound_t &&
	    (outside_until_t == SIM_NEVER || is_within(s, outside_until_t, REASON_S) ||
	     (copy->lapsed_t != 0 && outside_until_t >= copy->lapsed_t)))
		return SIM_STOP_OUTSIDE;
	if (is_without_lease(s, m, group) && (!s->c.groups.suspends[group] || copy->is_unsuspended))
		return SIM_STOP_NO_LEASE;
	return fails_back(s, m, group) ? SIM_STOP_FAILBACK : SIM_STOP_COUNT;
}

/* It is down, has just begun or ended, or has a reason to end. */
static bool is_disturbed(struct sim *s, uint32_t group)
{
	bool runs = false;
	for (uint32_t i = 0; i < s->o.machines; i++) {
		const struct sim_machine *m = &s->machines[i];
		if (!m->powered || !m->supervisor.list[group].is_whole)
			continue;
		if (own_reason(s, m, group) != SIM_STOP_COUNT || is_without_lease(s, m, group) || !m->process)
			return true;
		runs = true;
	}
	return !runs || s->c.groups.online_t[group] == SIM_NEVER ||
	       is_pending(s, s->c.groups.reasons[group].changed_t);
}

/* Its relations have not counted meanwhile. */
static bool has_left_maintenance(const struct sim *s, uint32_t group)
{
	for (uint32_t i = 0; i < s->o.machines; i++) {
		const struct sim_machine *m = &s->machines[i];
		if (m->process && texts_applied(s, m)->maintenance_ends[group] != 0)
			return true;
	}
	return false;
}

static bool follows_another(struct sim *s, uint32_t group)
{
	bool disturbed[SIM_GROUPS_MAX] = {false};
	for (uint32_t i = 0; i < s->c.groups.count && (s->o.c.relations || s->o.c.after_farm); i++)
		disturbed[i] = i != group && (is_disturbed(s, i) || has_left_maintenance(s, i) ||
					      has_left_maintenance(s, group));
	constraints_spread(s, disturbed);
	const struct qd_table_group *groups = qd_table_groups(supervisor_all_groups(s));
	/* What runs after a farm depends on the instance beside it. */
	for (uint32_t node = 0; node < s->c.groups.instances; node++)
		for (uint32_t i = 0; disturbed[node] && i < s->c.groups.count; i++)
			if (s->machines[node].supervisor.list[i].is_whole &&
			    qd_groups_set_has(&groups[i].after, node))
				disturbed[i] = true;
	constraints_spread(s, disturbed);
	return disturbed[group];
}

/* SIM_EXCUSE_COUNT: there is none. */
static enum sim_excuse excuse_of(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct sim_copy *copy = &m->supervisor.list[group];
	const bool misses_maintenance = m->process && m->supervisor.holder != m->supervisor.own &&
					texts_applied(s, m)->kept[group] == m->node_id;
	if (copy->was_interrupted || misses_maintenance)
		return SIM_EXCUSE_INTERRUPTED;
	if (is_within(s, copy->blamed_t, STALL_S))
		return SIM_EXCUSE_STALL_ALONE;
	const struct qd_instance *instance = supervisor_instance(s, m, group);
	if (!m->process && instance != NULL && instance->is_unclaimed) /* it has no token to go on with */
		return SIM_EXCUSE_NOT_ADOPTED;
	if (!is_without_lease(s, m, group))
		return SIM_EXCUSE_COUNT;
	/* A runner keeps the groups of an earlier quorumd to the end of their lease. */
	const bool was_orphaned = copy->lapsed_t != 0 && m->supervisor.restarted_t != 0 &&
				  m->supervisor.restarted_t + STALL_S * SIM_S > copy->lapsed_t;
	if (copy->life != m->life || was_orphaned || copy->breaks == UINT64_MAX ||
	    is_within(s, m->supervisor.restarted_t, STALL_S))
		return SIM_EXCUSE_NOT_ADOPTED;
	return SIM_EXCUSE_NOT_RESUMED;
}

void spared_check(struct sim *s, struct sim_machine *m, uint32_t group)
{
	if (!m->supervisor.list[group].is_whole)
		return;
	enum sim_stop_reason reason = own_reason(s, m, group);
	if (reason == SIM_STOP_COUNT && follows_another(s, group))
		reason = SIM_STOP_RELATED;
	const enum sim_excuse excuse = excuse_of(s, m, group);
	if (reason != SIM_STOP_COUNT)
		s->cover->stops[reason]++;
	else if (excuse != SIM_EXCUSE_COUNT)
		s->cover->excuses[excuse]++;
	else
		sim_fail(s, "G6: node %u stops group %" PRIu32 " without a reason", m->node_id, group);
	spared_note_loss(s, m, group);
}
