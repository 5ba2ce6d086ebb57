/* SPDX-License-Identifier: Apache-2.0 */
/* An operator puts what runs on a node into maintenance, and takes it out again, as tools/quorumctl/cmd/maintenance.c does: by changes
 * of the configuration, asked for at any node, and by what that node shows. */
#include "sim/sim.h"

#include <string.h>

enum { AGAIN_MS = 500 }; /* between two looks of one who waits */

enum step { STEP_ON, STEP_ENDING, STEP_OFF };

bool maintain_keeps_any(const struct sim *s, const struct sim_text *text, uint32_t node)
{
	return memchr(text->kept, (int)node, s->c.groups.count) != NULL;
}

static bool has_begun_to_end(const struct sim *s, const struct sim_text *text, uint32_t node)
{
	for (uint32_t i = 0; i < s->c.groups.count; i++)
		if (text->kept[i] == node && text->maintenance_ends[i] == 0)
			return false;
	return true;
}

/* The leader's last plan about it, as that node shows it; NULL: there is none. */
static const struct qd_group_msg *shown_at(const struct sim *s, struct sim_machine *at, uint32_t group)
{
	const struct qd_group_slot *slot = qd_groups_find(&at->groups, s->c.groups.ids[group]);
	const bool told =
		slot != NULL && slot->known && (at->groups.lease.leader != 0 || at->groups.lease.held);
	return told && qd_groups_shown_why(&at->groups, slot) != QD_WHY_UNREPORTED ? &slot->shown : NULL;
}

static bool is_about(const struct sim *s, struct sim_machine *at, uint32_t group, uint32_t node,
		     enum step step)
{
	const struct sim_text *text = texts_in_force(s, at);
	const struct qd_group_msg *word = shown_at(s, at, group);
	if (step != STEP_ON)
		return text->kept[group] == node;
	return word != NULL && word->node == node && texts_has_group(s, text, group);
}

static void change(struct sim *s, struct sim_machine *at, uint32_t node, enum step step, bool is_off)
{
	struct sim_groups *c = &s->c.groups;
	struct sim_text text = *texts_in_force(s, at);
	for (uint32_t i = 0; i < c->count; i++) {
		if (!is_about(s, at, i, node, step))
			continue;
		text.kept[i] = step == STEP_OFF ? 0 : (uint8_t)node;
		text.maintenance_ends[i] = step == STEP_ENDING;
	}
	if (memcmp(&text, texts_in_force(s, at), sizeof(text)) == 0 ||
	    !operator_submit(s, at, &text, is_off ? node : 0))
		return;
	s->cover->maintained[step == STEP_OFF] += step != STEP_ENDING ? 1 : 0;
	for (uint32_t i = 0; i < c->count; i++)
		c->reasons[i].maintained = c->reasons[i].maintained || text.kept[i] != 0;
}

/* None of its groups is shown as left alone any more. */
static bool cares_again(const struct sim *s, struct sim_machine *at, uint32_t node)
{
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		const struct qd_group_msg *word = shown_at(s, at, i);
		const bool shown = texts_applied(s, at)->kept[i] == node;
		if (shown ? word == NULL || word->why == QD_WHY_MAINTENANCE
			  : texts_in_force(s, at)->kept[i] == node)
			return false;
	}
	return true;
}

/* The next step of `maintenance off`; with --is-off where the machine is. */
static void end(struct sim *s, struct sim_machine *at, uint32_t node)
{
	const bool ends = has_begun_to_end(s, texts_in_force(s, at), node);
	if (!s->machines[node - 1].powered || (ends && cares_again(s, at, node)))
		change(s, at, node, STEP_OFF, !s->machines[node - 1].powered);
	else if (!ends)
		change(s, at, node, STEP_ENDING, false);
}

/* The last step without the wait for it, or with --is-off of a node that the leader knows to live. */
static void end_rashly(struct sim *s, struct sim_machine *at, uint32_t node)
{
	const bool seen = at->groups.lease.leads && qd_set_has(at->groups.lease.members, node);
	const uint32_t bodies = s->c.facts.bodies;
	change(s, at, node, STEP_OFF, seen && sim_chance(s, 192));
	if (s->c.facts.bodies != bodies && sim_chance(s, 192))
		cluster_trap_cut(s, &s->machines[node - 1]); /* before it has heard of that */
}

/* A file from earlier is applied again. What a person has stopped since stays so. */
static void apply_earlier(struct sim *s, struct sim_machine *at)
{
	struct sim_text text = s->room.texts[sim_below(s, s->c.facts.bodies)];
	text.off = texts_in_force(s, at)->off;
	(void)edits_submit(s, at, &text);
}

static void begin_or_end(struct sim *s, struct sim_machine *at)
{
	const uint32_t node = (uint32_t)sim_below(s, s->o.nodes) + 1;
	const bool keeps = maintain_keeps_any(s, texts_in_force(s, at), node);
	if (keeps && sim_chance(s, qd_set_has(at->groups.lease.members, node) ? 64 : 192))
		end_rashly(s, at, node);
	else if (keeps && sim_chance(s, 224))
		end(s, at, node);
	else if (sim_chance(s, 128))
		change(s, at, node, STEP_ON, false);
}

/* ------------------------------------------------ work by hand */

static bool leaves_alone(const struct sim_text *text, uint32_t group, uint32_t node)
{
	return text->kept[group] == node && text->maintenance_ends[group] == 0;
}

/* A node that comes back with a lost store does not know of the maintenance, and its status says so. */
void maintain_note_text(struct sim *s, const struct sim_machine *m, const struct sim_text *text,
			uint32_t group)
{
	struct sim_moves *moves = &s->c.groups.reasons[group];
	if (!leaves_alone(text, group, moves->tended_on) && m->node_id == moves->tended_on)
		moves->tended_on = 0;
}

static void look_at_groups(struct sim *s, const struct sim_machine *m)
{
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		const struct qd_instance *instance = supervisor_instance(s, m, i);
		if (instance == NULL || !qd_instance_in_maintenance(instance) ||
		    !m->supervisor.list[i].is_meant || qd_instance_state(instance) != QD_GROUP_IS_ONLINE)
			continue;
		s->c.groups.reasons[i].tended_on = m->node_id;
		s->c.groups.reasons[i].tended_from = m->reader.applied;
	}
}

/* The operator has had it there, and has asked for no end of that since: it is still theirs after a reboot. */
static bool is_tended(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct sim_moves *moves = &s->c.groups.reasons[group];
	bool tended = moves->tended_on == m->node_id;
	for (uint32_t body = moves->tended_from; tended && body < s->c.facts.bodies; body++)
		tended = leaves_alone(&s->room.texts[body], group, m->node_id);
	return tended;
}

/* It is down, and what it needs has not failed for good. */
static bool may_start(const struct qd_instance *instance, const struct sim_scope *scope, uint32_t part)
{
	const uint64_t needs = qd_table_needs(instance->definition->table, instance->group, part);
	for (uint32_t i = 0; i < instance->lifecycle.count; i++)
		if ((needs >> i & 1) != 0 && instance->lifecycle.resources[i].given_up)
			return false;
	return scope->services[0].state == SIM_SERVICE_NONE && scope->services[1].state == SIM_SERVICE_NONE;
}

static bool is_failing(const struct qd_instance *instance)
{
	return instance != NULL && instance->lifecycle.given_up && !qd_instance_is_down(instance);
}

/* In a maintenance that has not begun to end, the operator stops a resource, or starts one. */
static void work_by_hand(struct sim *s, struct sim_machine *m)
{
	const uint32_t group = (uint32_t)sim_below(s, s->c.groups.count);
	const uint32_t part = (uint32_t)sim_below(s, s->c.groups.parts[group]);
	const struct qd_instance *instance = supervisor_instance(s, m, group);
	const struct sim_scope *scope = &m->supervisor.list[group].scopes[part];
	if (instance == NULL || !qd_instance_in_maintenance(instance) || qd_instance_is_outdated(instance) ||
	    scope->call_count > 0 || instance->lifecycle.early ||
	    instance->operations[part].phase != QD_OPERATION_IDLE)
		return;
	const bool runs_here =
		instance->lifecycle.maintenance == QD_MAINTENANCE_ON &&
		(m->supervisor.list[group].is_meant || (s->o.c.maintenance && is_failing(instance)));
	if (!runs_here && !is_tended(s, m, group))
		return;
	if (processes_crash(s, m, group, part))
		spared_note_crash(s, m, group);
	else if (may_start(instance, scope, part))
		processes_start_by_hand(s, m, group, part,
					qd_instance_resource(instance, part)->claims[0] != 0);
	supervisor_replan(s, m);
}

/* ------------------------------------------------ --maintenance */

/* The operator steps in when a group fails, and removes programs while at work. */
static void work_more(struct sim *s, struct sim_machine *at)
{
	for (uint32_t i = 0; i < s->c.groups.count && at->process; i++) {
		const struct qd_instance *instance = supervisor_instance(s, at, i);
		const bool is_kept = instance != NULL && qd_instance_in_maintenance(instance);
		if (is_kept)
			work_by_hand(s, at);
		if (is_kept && sim_chance(s, 64))
			blame_draw_outage(s, at, i);
		if (!is_kept && is_failing(instance))
			change(s, at, at->node_id, STEP_ON, false);
	}
	if (at->process && sim_chance(s, 32))
		begin_or_end(s, at);
}

void maintain_trap(struct sim *s, struct sim_machine *m, uint32_t group)
{
	const struct qd_instance *instance = s->o.c.maintenance ? supervisor_instance(s, m, group) : NULL;
	if (instance == NULL || !instance->is_unclaimed || qd_instance_in_maintenance(instance) ||
	    !fault_on(s, SIM_FAULT_RUNNER_LOST) || !sim_chance(s, 64))
		return;
	fault_count(s, SIM_FAULT_RUNNER_LOST, m->index, 0);
	adoption_runner_lost(s, m);
}

/* ------------------------------------------------ time */

/* In more than half of the seeds in which texts change. */
void maintain_set_up(struct sim *s)
{
	if (fault_on(s, SIM_FAULT_CHANGE_TEXT) &&
	    (s->o.c.maintenance || s->c.groups.twins || sim_chance(s, 128)))
		sim_push(s, AGAIN_MS * SIM_MS, SIM_EV_LOOK, 0, SIM_LOOK_MAINTENANCE, 0);
}

void maintain_poll(struct sim *s)
{
	struct sim_machine *at = &s->machines[sim_below(s, s->o.machines)];
	sim_push(s, s->t + AGAIN_MS * SIM_MS, SIM_EV_LOOK, 0, SIM_LOOK_MAINTENANCE, 0);
	for (uint32_t node = 1; node <= s->o.nodes && at->process; node++) {
		const struct sim_text *text = texts_in_force(s, at);
		if (maintain_keeps_any(s, text, node) && (s->healed || has_begun_to_end(s, text, node)))
			end(s, at, node);
	}
	if (s->healed || !at->process || moves_is_watched(s))
		return;
	edits_trap(s);
	if (!at->process)
		return;
	look_at_groups(s, at);
	if (sim_chance(s, 64))
		work_by_hand(s, at);
	if (s->o.seed % 2 == 1 && at->groups.lease.leads && fault_on(s, SIM_FAULT_CRASH) && sim_chance(s, 32))
		moves_by_hand(s, at);
	if (at->process)
		edits_poll(s, at);
	if (s->o.c.maintenance)
		work_more(s, at);
	if (!at->process || !sim_chance(s, 16))
		return;
	if (sim_chance(s, 32))
		apply_earlier(s, at);
	else
		begin_or_end(s, at);
}
