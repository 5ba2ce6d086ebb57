/* SPDX-License-Identifier: Apache-2.0 */
/* Constraints between groups, and their invariants (docs/internals/scheduler.md); and what must hold of all groups when
 * the faults are over. */
#include "sim/sim.h"

#include <inttypes.h>
#include <stdio.h>

enum {
	LATE_S = 40,
	RESUME_S = 10,
	PLAN_S = 2,
	MAINTENANCE_END_S = 10, /* for its two changes, once its node is back */
	DRAWN = 4,		/* related groups beside a farm */
};

_Static_assert(SIM_NODES_MAX + DRAWN <= SIM_RELATED_MAX, "a farm has an instance on each node");

/* ------------------------------------------------ configuration */

/* With the instances of a farm, which come first. */
static uint32_t related_count(const struct sim *s)
{
	const uint32_t count = s->c.groups.count - (s->c.groups.twins ? 2 : 0);
	const uint32_t most = s->c.groups.instances + DRAWN;
	return count < most ? count : most;
}

static uint16_t draw_priority(struct sim *s)
{
	static const uint16_t priorities[4] = {1000, QD_PRIORITY_MEDIUM, QD_PRIORITY_MEDIUM, 3000};
	return priorities[sim_below(s, 4)];
}

/* What src/conf allows: a priority and `after`, for all instances alike. The first other group runs after no group, so
 * the farm can run after it without a cycle. */
static void draw_farm(struct sim *s)
{
	struct sim_constraints *r = &s->c.groups.relations;
	const uint32_t first = s->c.groups.instances;
	const uint16_t priority = draw_priority(s);
	const uint32_t base =
		!s->o.c.after_farm && first < related_count(s) && sim_chance(s, 96) ? 1u << first : 0;
	for (uint32_t i = 0; i < first; i++) {
		r->priority[i] = priority;
		r->after[i] = base;
	}
	for (uint32_t i = first; i < related_count(s); i++)
		r->after_farm |= sim_chance(s, 96) ? 1u << i & ~base : 0;
}

void constraints_draw(struct sim *s)
{
	struct sim_constraints *r = &s->c.groups.relations;
	const uint32_t first = s->c.groups.instances;
	const uint32_t count = related_count(s);
	*r = (struct sim_constraints){.on = s->o.c.relations};
	for (uint32_t i = 0; i < SIM_RELATED_MAX; i++)
		r->priority[i] =
			r->on && i >= first && i < first + DRAWN ? draw_priority(s) : QD_PRIORITY_MEDIUM;
	if (!r->on || count < first)
		return;
	r->together = sim_chance(s, 128) ? (uint32_t)sim_below(s, 1u << (count - first)) << first : 0;
	for (uint32_t i = first + 1; i < count; i++)
		for (uint32_t k = first; k < i; k++) {
			const bool together = (r->together >> i & r->together >> k & 1) != 0;
			const uint64_t kind = together ? 2 + sim_below(s, 4) : sim_below(s, 6);
			r->apart[i] |= kind < 2 ? 1u << k : 0;
			r->apart[k] |= kind < 2 ? 1u << i : 0;
			r->after[i] |= kind == 1 || kind == 2 ? 1u << k : 0;
		}
	if (first != 0)
		draw_farm(s);
}

static bool has(uint32_t groups, uint32_t group)
{
	return group < SIM_RELATED_MAX && (groups >> group & 1) != 0;
}

static bool is_apart(const struct sim *s, uint32_t a, uint32_t b)
{
	return a < SIM_RELATED_MAX && has(s->c.groups.relations.apart[a], b);
}

/* The base is no instance. */
static bool is_after(const struct sim *s, uint32_t user, uint32_t base)
{
	return user < SIM_RELATED_MAX && has(s->c.groups.relations.after[user], base);
}

static bool is_together(const struct sim *s, uint32_t a, uint32_t b)
{
	const uint32_t unit = s->c.groups.relations.together;
	return a != b && has(unit, a) && has(unit, b);
}

static bool is_after_instance(const struct sim *s, uint32_t user, uint32_t base)
{
	return base < s->c.groups.instances && user >= s->c.groups.instances &&
	       (s->o.c.after_farm || has(s->c.groups.relations.after_farm, user));
}

/* By a generator of its own: the faults of a seed are the same without these. No name of a class is looked at here. */
static void fill_wishes(const struct sim *s, struct qd_table_group *groups, uint32_t count)
{
	struct qd_rand rand = {s->o.seed};
	uint64_t classes[SIM_GROUPS_MAX];
	const uint64_t all = qd_rand_below(&rand, 4); /* none, one or two */
	for (uint32_t i = s->c.groups.instances; i < count; i++) {
		classes[i] = qd_rand_u64(&rand) & all;
		groups[i].random_seed = (uint32_t)qd_rand_below(&rand, 3);
		for (uint32_t k = s->c.groups.instances; k < i; k++) {
			if ((classes[i] & classes[k]) == 0)
				continue;
			qd_groups_set_add(&groups[i].alike, k);
			qd_groups_set_add(&groups[k].alike, i);
		}
	}
}

/* One side says it. */
void constraints_fill(const struct sim *s, struct qd_table_group *groups, uint32_t count)
{
	const struct sim_constraints *r = &s->c.groups.relations;
	for (uint32_t i = 0; i < count; i++) {
		groups[i].priority = i < SIM_RELATED_MAX ? r->priority[i] : QD_PRIORITY_MEDIUM;
		for (uint32_t k = 0; k < count && k < SIM_RELATED_MAX; k++) {
			if (k < i && is_apart(s, i, k))
				qd_groups_set_add(&groups[i].apart, k);
			if (is_after(s, i, k) || is_after_instance(s, i, k))
				qd_groups_set_add(&groups[i].after, k);
			if (k < i && is_together(s, i, k))
				qd_groups_set_add(&groups[i].together, k);
		}
	}
	if (r->on)
		fill_wishes(s, groups, s->c.groups.twins ? s->c.groups.count - 2 : count);
}

struct qd_ties constraints_ties(const struct sim *s, uint32_t group)
{
	struct qd_ties ties = {0};
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		ties.after = ties.after || is_after(s, group, i) || is_after_instance(s, group, i);
		ties.used = ties.used || is_after(s, i, group) || is_after_instance(s, i, group);
	}
	return ties;
}

static const struct qd_table_group *table_group(const struct sim *s, uint32_t group)
{
	return &qd_table_groups((const struct qd_table *)(const void *)s->room.table[0])[group];
}

/* A stop or a start of `cause` may stop the group. A failback waits while a group of its class is in the way. */
static bool yields_to(const struct sim *s, uint32_t group, uint32_t cause)
{
	return is_after(s, group, cause) || is_apart(s, group, cause) || is_together(s, group, cause) ||
	       (s->c.groups.failback[group] != 0 && qd_groups_set_has(&table_group(s, group)->alike, cause));
}

void constraints_spread(const struct sim *s, bool *disturbed)
{
	const struct sim_groups *c = &s->c.groups;
	bool with_farm = false; /* the instances stop for a group that they run after */
	for (bool grows = true; grows;) {
		grows = false;
		for (uint32_t cause = 0; cause < c->count; cause++)
			for (uint32_t group = 0; disturbed[cause] && group < c->count; group++) {
				const bool yields = yields_to(s, group, cause) ||
						    (with_farm && is_after_instance(s, group, cause));
				const bool stops_farm = yields && group < c->instances;
				grows = grows || (yields && !disturbed[group]) || (stops_farm && !with_farm);
				disturbed[group] = disturbed[group] || yields;
				with_farm = with_farm || stops_farm;
			}
	}
}

bool constraints_may_delay(const struct sim *s, uint32_t group, const bool *disturbed)
{
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		const bool is_base = is_after(s, group, i) ||
				     (is_after_instance(s, group, i) && s->c.groups.relations.after[i] != 0);
		const bool is_user = is_after(s, i, group) || is_after_instance(s, i, group);
		if (((is_base || is_user) && disturbed[i]) || is_apart(s, group, i) ||
		    is_together(s, group, i))
			return true;
	}
	return false;
}

/* ------------------------------------------------ G11, G12 and G13 */

/* By that machine's table. A group that was removed is related to none; one in maintenance goes on whatever happens. */
static bool counts(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct sim_text *text = texts_applied(s, m);
	return texts_has_group(s, text, group) && text->kept[group] == 0;
}

void constraints_note(struct sim *s, uint32_t group)
{
	if (s->c.groups.online_t[group] != SIM_NEVER)
		s->c.groups.relations.online_t[group] = s->t;
}

void constraints_note_step(struct sim *s, const struct sim_machine *m)
{
	for (uint32_t i = 0; m->groups.lease.leads && i < m->groups.count; i++) {
		const struct qd_group_slot *slot = &m->groups.slots[i];
		if (slot->plan.node == 0 || slot->plan.heard)
			continue;
		struct sim_decision *last = &s->c.groups.decision[supervisor_group_of(s, slot->id)];
		if (last->token != slot->plan.named)
			*last = (struct sim_decision){.t = s->t, .token = slot->plan.named};
	}
}

/* A member may accept a decision long after it was made. */
static uint64_t decided_t(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct sim_decision *last = &s->c.groups.decision[group];
	return last->token == m->supervisor.list[group].ordered_token ? last->t : s->c.groups.start[group].t;
}

/* Whoever leads may hear late that the base has failed. That is no reason for a user that was suspended then, and has
 * not heard from a leader since. */
static bool was_online(struct sim *s, uint32_t base, const struct sim_copy *user)
{
	constraints_note(s, base);
	const uint64_t at = s->c.groups.relations.online_t[base];
	return at != 0 && at >= user->resumed_t && s->t - at < LATE_S * SIM_S;
}

static bool runs_on(struct sim *s, const struct sim_machine *m, uint32_t group)
{
	return supervisor_run(s, m, group) && !check_clock_lied(s, m);
}

/* A node that is cut off may still start what the others have removed, or put into maintenance. */
static bool meets(struct sim *s, const struct sim_machine *other, uint32_t related, uint32_t group)
{
	return runs_on(s, other, related) && counts(s, other, group);
}

static void check_together(struct sim *s, const struct sim_machine *m, uint32_t group, uint32_t mate)
{
	for (uint32_t i = 0; i < s->o.machines && !s->failed; i++)
		if (i != m->index && meets(s, &s->machines[i], mate, group) && !check_clock_lied(s, m))
			sim_fail(s,
				 "G13: group %" PRIu32 " starts on machine %" PRIu32 " while group %" PRIu32
				 " is on machine %" PRIu32,
				 group, m->index, mate, i);
}

static void check_used(struct sim *s, const struct sim_machine *m, uint32_t group, uint32_t user)
{
	for (uint32_t i = 0; i < s->o.machines && !s->failed; i++) {
		const struct sim_machine *other = &s->machines[i];
		if (meets(s, other, user, group) && !check_clock_lied(s, m))
			sim_fail(s,
				 "G12: group %" PRIu32 " starts on machine %" PRIu32 " while group %" PRIu32
				 ", which runs after it, runs on machine %" PRIu32,
				 group, m->index, user, other->index);
	}
}

static void check_after_farm(struct sim *s, const struct sim_machine *m, uint32_t group, uint32_t other,
			     bool resumes)
{
	if (check_clock_lied(s, m))
		return;
	if (is_after_instance(s, group, other) && other + 1 == m->node_id &&
	    !was_online(s, other, &m->supervisor.list[group]))
		sim_fail(s, "G12: group %" PRIu32 " starts on machine %" PRIu32 " without its instance",
			 group, m->index);
	else if (is_after_instance(s, other, group) && !resumes && supervisor_run(s, m, other))
		sim_fail(s, "G12: the instance on machine %" PRIu32 " starts under group %" PRIu32, m->index,
			 other);
}

void constraints_check(struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct sim_constraints *r = &s->c.groups.relations;
	const struct sim_copy *instances = m->supervisor.list;
	const uint32_t count = s->o.c.after_farm ? s->c.groups.count : related_count(s);
	if ((!s->o.c.after_farm && (!r->on || group >= count)) || !counts(s, m, group))
		return;
	/* What was missing of it in maintenance starts when that ends; the others have gone on without it. */
	const uint64_t ordered_t = s->c.groups.start[group].t, maintained_t = instances[group].maintained_t;
	const bool is_still_down =
		!instances[group].is_whole && s->c.groups.reasons[group].changed_t < maintained_t;
	const bool is_retried = instances[group].sound_t < ordered_t || is_still_down;
	const bool resumes =
		maintained_t != 0 && (is_retried ? ordered_t : s->t) < maintained_t + RESUME_S * SIM_S;
	for (uint32_t i = 0; i < count && !s->failed; i++) {
		const uint64_t ignored_t = instances[i].maintained_t > instances[i].removed_t
						   ? instances[i].maintained_t
						   : instances[i].removed_t;
		/* Or a start that was decided while that one did not count is still under way, or that one cannot leave. */
		if (!counts(s, m, i) ||
		    (ignored_t != 0 && decided_t(s, m, group) <= ignored_t + PLAN_S * SIM_S &&
		     (s->t - ignored_t < LATE_S * SIM_S || suspension_is_stuck(s, m, i, false))))
			continue;
		check_after_farm(s, m, group, i, resumes);
		/* A restart in place divides nothing that a maintenance has not. */
		if (is_together(s, group, i) && !resumes && (is_retried || maintained_t == 0))
			check_together(s, m, group, i);
		if (is_apart(s, group, i) && supervisor_run(s, m, i))
			sim_fail(s,
				 "G11: group %" PRIu32 " starts beside group %" PRIu32 " on machine %" PRIu32,
				 group, i, m->index);
		else if (is_after(s, i, group) && !resumes)
			check_used(s, m, group, i);
		else if (is_after(s, group, i) && !was_online(s, i, &instances[group]) &&
			 !check_clock_lied(s, m))
			sim_fail(s,
				 "G12: group %" PRIu32 " starts on machine %" PRIu32
				 " without group %" PRIu32,
				 group, m->index, i);
	}
}

/* It is whole there, and has been online for so long that every node knows. */
static bool is_settled(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct sim_copy *copy = &m->supervisor.list[group];
	const uint64_t since = s->c.groups.online_t[group];
	return since != SIM_NEVER && s->t - since > LATE_S * SIM_S &&
	       s->c.groups.machine[group] == m->index && m->process && copy->life == m->life &&
	       copy->is_whole && counts(s, m, group);
}

/* A node that shuts down under a lease stops no group while one that runs after it still serves in its view. What
 * it has not adopted yet has only the old lease, and must stop within that. */
void constraints_check_halt(struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct qd_node_lease *lease = &m->groups.lease;
	if (!lease->leaves || !lease->leased || lease->ends || lease->out || lease->adopting ||
	    !is_settled(s, m, group) ||
	    host_local(s, m) >= qd_mono_add(m->node.cluster.leaving_since, m->node.config.times.takeover).ns)
		return;
	for (uint32_t i = 0; i < s->c.groups.count && !s->failed; i++) {
		const struct sim_machine *other = &s->machines[s->c.groups.machine[i]];
		const bool uses = is_after(s, i, group) || (is_after_instance(s, i, group) && other == m);
		if (uses && is_settled(s, other, i) && counts(s, m, i) &&
		    (other == m || qd_set_has(lease->members & m->node.cluster.hears, other->node_id)))
			sim_fail(s,
				 "G12: machine %" PRIu32 " shuts down group %" PRIu32 " under group %" PRIu32
				 " on machine %" PRIu32,
				 m->index, group, i, other->index);
	}
}

/* ------------------------------------------------ after healing */

/* Who leads, if anybody does. */
static const struct sim_machine *leader(const struct sim *s)
{
	for (uint32_t i = 0; i < s->o.machines; i++)
		if (s->machines[i].process && s->machines[i].groups.lease.leads)
			return &s->machines[i];
	/* Until its first round in a new view it goes on by the lease of the one before. */
	for (uint32_t i = 0; i < s->o.machines; i++) {
		const struct sim_machine *m = &s->machines[i];
		const bool proposes = qd_epoch_node(m->node.cluster.want.promised) == m->node_id;
		if (m->process && m->groups.lease.held && proposes)
			return m;
	}
	return NULL;
}

/* The leader's text: at the end that is the one in force. */
static const struct sim_text *last_text(const struct sim *s)
{
	return texts_in_force(s, leader(s));
}

static uint32_t maintained_on(const struct sim *s, uint32_t group)
{
	return last_text(s)->kept[group];
}

/* Without one that was removed. */
static uint32_t related_now(const struct sim *s)
{
	const uint32_t count = related_count(s);
	return count == 0 || texts_has_group(s, last_text(s), count - 1) ? count : count - 1;
}

/* A process of it hangs in the kernel of a machine that is well, and is not harmless: only a person ends that. */
static bool is_stuck(const struct sim *s, uint32_t group)
{
	for (uint32_t i = 0; i < s->o.machines; i++)
		if (suspension_is_stuck(s, &s->machines[i], group, true))
			return true;
	return false;
}

static bool is_paused(const struct sim *s, const struct qd_node_lease *right, uint32_t machine)
{
	return qd_set_has(right->paused, s->machines[machine].node_id);
}

/* The groups that it is related to, over any number of others. */
static uint32_t kin_of(const struct sim *s, uint32_t group)
{
	const struct sim_constraints *r = &s->c.groups.relations;
	uint32_t all = group < SIM_RELATED_MAX ? 1u << group : 0;
	for (uint32_t step = 0; step <= DRAWN; step++)
		for (uint32_t i = 0; i < related_count(s); i++) {
			if (((r->apart[i] | r->after[i]) & all) != 0)
				all |= 1u << i;
			if ((r->together >> i & 1) != 0 && (r->together & all) != 0)
				all |= r->together;
			if ((all >> i & 1) != 0)
				all |= r->after[i];
		}
	return all;
}

/* How long it must have been online at least, at the end: since healing, or since the last owner of it or its kin came back
 * who stayed out for its losses. */
static uint64_t due_since(const struct sim *s, uint32_t group, uint64_t bound_ns)
{
	uint64_t from = s->c.groups.slow_t > s->o.heal_ns ? s->c.groups.slow_t : s->o.heal_ns;
	uint64_t owners = s->c.groups.owners[group];
	for (uint32_t i = 0; i < related_now(s); i++)
		owners |= (kin_of(s, group) >> i & 1) != 0 ? s->c.groups.owners[i] : 0;
	for (uint32_t k = 0; k < s->o.machines; k++)
		if (qd_set_has(owners, s->machines[k].node_id) && s->c.seen[k].held_t > from)
			from = s->c.seen[k].held_t;
	return from + bound_ns;
}

/* A node that shuts down does so for ever where a group is stuck. */
static uint64_t who_stays(const struct sim *s, const struct sim_machine *leads)
{
	uint64_t leave = 0;
	for (uint32_t i = 0; i < s->o.machines; i++)
		leave |= s->machines[i].groups.lease.leaves ? qd_set_of(s->machines[i].node_id) : 0;
	return leads->groups.lease.members & ~leave;
}

static uint64_t owners_here(const struct sim *s, const struct sim_machine *leads, uint32_t group)
{
	const struct qd_node_lease *right = &leads->groups.lease;
	const bool wanted = last_text(s)->off != group + 1;
	uint64_t stuck = 0;
	for (uint32_t i = 0; i < s->o.machines; i++)
		stuck |= suspension_is_stuck(s, &s->machines[i], group, false)
				 ? qd_set_of(s->machines[i].node_id)
				 : 0;
	uint64_t unserved = 0;
	for (uint32_t i = 0; is_after_instance(s, group, i); i++)
		if (s->c.groups.online_t[i] == SIM_NEVER || last_text(s)->off == i + 1)
			unserved |= qd_set_of(i + 1);
	return wanted ? who_stays(s, leads) & ~stuck & ~unserved & ~right->paused &
				texts_owners(s, last_text(s), group)
		      : 0;
}

/* Also through the groups that it runs after, which stop only when it has. A group runs only after earlier ones. */
static bool depends_on_instance(const struct sim *s, uint32_t group, uint32_t instance)
{
	uint32_t bases = group < SIM_RELATED_MAX ? s->c.groups.relations.after[group] : 0;
	bool depends = is_after_instance(s, group, instance);
	for (uint32_t i = related_count(s); i-- > s->c.groups.instances;)
		if (has(bases, i)) {
			bases |= s->c.groups.relations.after[i];
			depends = depends || is_after_instance(s, i, instance);
		}
	return depends;
}

/* A start or stop of `other` can hold it up. */
static bool is_bound_to(const struct sim *s, uint32_t group, uint32_t other)
{
	const uint32_t kin = kin_of(s, group);
	for (uint32_t i = 0; i < s->c.groups.instances; i++)
		if ((i == group || has(kin, i)) && depends_on_instance(s, other, i))
			return true;
	return other == group || (other < related_now(s) && has(kin, other)) ||
	       is_after_instance(s, group, other);
}

/* It has no owner, or an operator has it; or the same holds of a group that decides where it may run. */
static bool cannot_run(const struct sim *s, const struct sim_machine *leads, uint32_t group)
{
	for (uint32_t i = 0; i < s->c.groups.count; i++)
		if (is_bound_to(s, group, i) &&
		    (maintained_on(s, i) != 0 ||
		     ((i == group || is_together(s, group, i)) && owners_here(s, leads, i) == 0)))
			return true;
	return false;
}

/* It is down, or those that run after it are stopped for its move. */
static bool is_unusable(const struct sim *s, uint32_t base)
{
	const struct qd_groups *plans = &leader(s)->groups;
	const uint32_t i = qd_groups_index(plans, s->c.groups.ids[base]);
	return s->c.groups.online_t[base] == SIM_NEVER ||
	       (i < plans->count && plans->slots[i].shown.why == QD_WHY_USED);
}

/* It runs after a farm whose own base is held up by `other`. */
static bool farm_is_held_by(const struct sim *s, uint32_t group, uint32_t other)
{
	for (uint32_t base = 0; base < related_now(s) && depends_on_instance(s, group, 0); base++)
		if (is_after(s, 0, base) && is_unusable(s, base) && is_bound_to(s, base, other))
			return true;
	return false;
}

/* SIM_EXCUSE_COUNT: it has none. A group that was given up is tried again when the node's time for that is over. */
static enum sim_excuse excuse_of(const struct sim *s, uint32_t group, uint64_t bound_ns)
{
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		if (is_stuck(s, i) && (is_bound_to(s, group, i) || farm_is_held_by(s, group, i)))
			return SIM_EXCUSE_STUCK;
		if (is_bound_to(s, group, i) &&
		    s->c.groups.failed_t[i] + (SIM_FAILED_MAX_S + 10) * SIM_S > s->o.heal_ns)
			return SIM_EXCUSE_BANNED;
	}
	return due_since(s, group, bound_ns) > s->t ? SIM_EXCUSE_LATE : SIM_EXCUSE_COUNT;
}

/* One that others run after, or are together with, is as important as they are. */
static uint32_t importance(const struct sim *s, uint32_t group)
{
	const struct sim_constraints *r = &s->c.groups.relations;
	const uint32_t count = related_now(s);
	uint32_t users = 1u << group;
	uint32_t most = 0;
	for (uint32_t step = 0; step <= DRAWN; step++)
		for (uint32_t i = 0; i < count; i++) {
			const bool together = (r->together >> i & 1) != 0 && (r->together & users) != 0;
			const bool on_farm = is_after_instance(s, i, 0) && has(users, 0);
			users |= (r->after[i] & users) != 0 || together || on_farm ? 1u << i : 0;
		}
	for (uint32_t i = 0; i < count; i++)
		most = (users >> i & 1) != 0 && r->priority[i] > most ? r->priority[i] : most;
	return most;
}

/* Wherever it may run, with those that it is together with, is one that is as important, and apart from it. */
static bool has_no_room(const struct sim *s, uint32_t group, uint64_t may)
{
	const struct sim_groups *c = &s->c.groups;
	const struct sim_constraints *r = &c->relations;
	for (uint32_t i = 0; i < related_now(s); i++)
		if (is_together(s, group, i) && c->online_t[i] != SIM_NEVER)
			may &= qd_set_of(s->machines[c->machine[i]].node_id);
	for (uint32_t i = 0; i < related_now(s) && group < SIM_RELATED_MAX; i++)
		if ((r->apart[group] >> i & 1) != 0 && c->online_t[i] != SIM_NEVER &&
		    importance(s, i) >= importance(s, group))
			may &= ~qd_set_of(s->machines[c->machine[i]].node_id);
	return may == 0;
}

/* One that it runs after is not online. */
static bool has_no_base(const struct sim *s, uint32_t group)
{
	for (uint32_t i = 0; i < related_count(s) && group < SIM_RELATED_MAX; i++)
		if ((s->c.groups.relations.after[group] >> i & 1) != 0 &&
		    s->c.groups.online_t[i] == SIM_NEVER)
			return true;
	return false;
}

static const char *said_why(const struct sim_machine *leads, uint32_t id)
{
	for (uint32_t i = 0; i < leads->groups.count; i++)
		if (leads->groups.slots[i].id == id)
			return qd_group_why_text((enum qd_group_why)leads->groups.slots[i].shown.why);
	return "unknown";
}

/* It stays on its node, even if all of its resources have stopped for good. */
static bool is_partial(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct qd_instance *instance = supervisor_instance(s, m, group);
	return instance != NULL && qd_instance_state(instance) == QD_GROUP_IS_PARTIAL;
}

/* G8 of a farm: no instance is on a drained node while a whole one has been online elsewhere for long. */
static void check_farm_end(struct sim *s, const struct sim_machine *leads)
{
	const struct sim_groups *c = &s->c.groups;
	uint64_t online = 0;
	for (uint32_t i = 0; i < c->instances && texts_has_group(s, last_text(s), i) && c->drains; i++)
		if (c->online_t[i] != SIM_NEVER && c->online_t[i] + LATE_S * SIM_S < s->t &&
		    maintained_on(s, i) == 0 &&
		    (is_paused(s, &leads->groups.lease, i) || status_serves(s, &s->machines[i], i)))
			online |= qd_set_of(i + 1) & who_stays(s, leads);
	for (uint32_t i = c->instances; i < c->count; i++)
		for (uint32_t k = 0; is_after_instance(s, i, 0) && k < s->o.machines; k++)
			if (is_paused(s, &leads->groups.lease, k) &&
			    (supervisor_run(s, &s->machines[k], i) || is_partial(s, &s->machines[k], i) ||
			     suspension_is_stuck(s, &s->machines[k], i, false)))
				online &= ~qd_set_of(s->machines[k].node_id); /* it stays for that group */
	if ((online & leads->groups.lease.paused) != 0 && (online & ~leads->groups.lease.paused) != 0)
		sim_fail(s, "G8: an instance is still on node %" PRIu32 ", which is drained",
			 qd_set_first(online & leads->groups.lease.paused));
}

/* It may move in any hour, and make room by that. */
static bool has_failback(const struct sim *s, uint32_t group)
{
	uint32_t kin = kin_of(s, group);
	for (uint32_t i = 0; i < s->c.groups.instances; i++)
		kin |= depends_on_instance(s, group, i) ? kin_of(s, i) : 0;
	for (uint32_t i = 0; i < related_now(s); i++)
		if (has(kin, i) && s->c.groups.failback[i] != 0)
			return true;
	return s->c.groups.failback[group] != 0;
}

/* One command ends it for all groups of that node, and waits for a stop that may be that of their copy there. */
static bool maintenance_is_stuck(const struct sim *s, uint32_t node)
{
	for (uint32_t i = 0; i < s->c.groups.count; i++)
		for (uint32_t k = 0; k < s->o.machines && maintained_on(s, i) == node; k++)
			if (suspension_is_stuck(s, &s->machines[k], i, false))
				return true;
	return false;
}

/* Every configured node shuts down beside a stuck group, which it does until a person helps. */
static bool all_leave(const struct sim *s)
{
	for (uint32_t k = 0; k < s->o.machines; k++) {
		const struct sim_machine *m = &s->machines[k];
		bool stuck = false;
		for (uint32_t i = 0; i < s->c.groups.count; i++)
			stuck = stuck || suspension_is_stuck(s, m, i, false);
		if (m->powered && qd_set_has(m->groups.lease.nodes, m->node_id) &&
		    !(stuck && m->groups.lease.leaves))
			return false;
	}
	return true;
}

/* Served: G4, G5 and G8. */
static void check_served(struct sim *s, const struct sim_machine *leads, uint32_t group, uint64_t bound_ns)
{
	const struct sim_groups *c = &s->c.groups;
	const uint64_t since = c->online_t[group];
	const uint64_t may = owners_here(s, leads, group);
	const bool stays = since != SIM_NEVER && c->drains &&
			   is_paused(s, &leads->groups.lease, c->machine[group]) &&
			   !has_no_room(s, group, may);
	const bool is_astray = since != SIM_NEVER && !qd_set_has(texts_owners(s, last_text(s), group),
								 s->machines[c->machine[group]].node_id);
	const bool fails_back =
		has_failback(s, group) && c->reasons[group].changed_t + RESUME_S * SIM_S > s->t;
	const bool is_late = since == SIM_NEVER
				     ? !has_no_room(s, group, may) && !has_no_base(s, group) && !fails_back
				     : since > due_since(s, group, bound_ns) && !has_failback(s, group);
	if ((!stays && !is_astray && !is_late) || cannot_run(s, leads, group))
		return;
	const enum sim_excuse excuse = excuse_of(s, group, bound_ns);
	if (excuse != SIM_EXCUSE_COUNT)
		s->cover->excuses[excuse]++;
	else if (is_astray)
		sim_fail(s, "G4: group %" PRIu32 " is still on a node that owns it no more", group);
	else if (stays)
		sim_fail(s, "G8: group %" PRIu32 " is still on a node that is drained", group);
	else
		sim_fail(s, "G5: group %" PRIu32 " is not online for good %" PRIu64 " s after healing: %s",
			 group, bound_ns / SIM_S, said_why(leads, c->ids[group]));
}

/* The leader's. Sets are hexadecimal, bit 0 for the first group or node. */
void constraints_print_plan(const struct sim *s)
{
	const struct sim_constraints *r = &s->c.groups.relations;
	const struct sim_machine *leads = s->c.groups.count > 0 ? leader(s) : NULL;
	for (uint32_t i = 0; leads != NULL && i < leads->groups.count; i++) {
		const struct qd_group_slot *slot = &leads->groups.slots[i];
		const uint32_t group = supervisor_group_of(s, slot->id);
		printf("group %" PRIu32 ": node %" PRIu32 ", target %" PRIu32 ", owners %" PRIx64
		       ", banned %" PRIx64 ", priority %u",
		       group, slot->plan.node, slot->plan.target, slot->owners, slot->plan.banned,
		       slot->priority);
		if (group < related_count(s))
			printf(", after %" PRIx32 ", apart %" PRIx32 ", together %" PRIx32, r->after[group],
			       r->apart[group], has(r->together, group) ? r->together : 0);
		printf(": %s\n", said_why(leads, slot->id));
	}
}

void supervisor_check_end(struct sim *s, uint64_t bound_ns)
{
	const struct sim_groups *c = &s->c.groups;
	const struct sim_machine *m = leader(s);
	if (m == NULL) {
		if (!all_leave(s))
			sim_fail(s, "G5: %" PRIu64 " s after healing nobody leads",
				 (s->t - s->o.heal_ns) / SIM_S);
		return;
	}
	check_farm_end(s, m);
	for (uint32_t i = 0; i < c->count && !s->failed; i++) {
		if (!texts_has_group(s, last_text(s), i))
			continue;
		const uint32_t node = maintained_on(s, i);
		if (!qd_set_has(who_stays(s, m), node) || maintenance_is_stuck(s, node))
			check_served(s, m, i, bound_ns);
		else if (s->c.seen[node - 1].held_t + MAINTENANCE_END_S * SIM_S > s->t)
			s->cover->excuses[SIM_EXCUSE_LATE]++;
		else
			sim_fail(s, "G10: group %" PRIu32 " stays in maintenance", i);
	}
}
