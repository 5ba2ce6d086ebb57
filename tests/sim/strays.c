/* SPDX-License-Identifier: Apache-2.0 */
/* Copies of a service that somebody starts where its group does not run, and G30 of docs/internals/testing.md. They are
 * no process of any scope, and only their agent sees and stops them. */
#include "sim/sim.h"

#include <inttypes.h>

enum {
	PROBES_MAX = 3,	 /* standby probes that may see one copy before the runner looks */
	PROBE_MS = 1000, /* as it is reported */
	CLEARED_S = 10,	 /* so long the answer of a probe serves for a start */
};

static bool can_stray(const struct sim *s, uint32_t group, uint32_t part)
{
	return !agents_leave_processes(s, group, part) && !(part == 0 && data_paths_has_disk(s, group));
}

static void start_stray(struct sim *s, struct sim_machine *m, uint32_t group)
{
	const uint32_t part = (uint32_t)sim_below(s, s->c.groups.parts[group]);
	const struct qd_instance *instance = m->powered ? supervisor_instance(s, m, group) : NULL;
	if (instance == NULL || !qd_instance_has_begun(instance) || !qd_instance_is_down(instance) ||
	    instance->is_unasked || !can_stray(s, group, part))
		return;
	fault_count(s, SIM_FAULT_STRAY_COPY, m->index, group);
	m->supervisor.list[group].scopes[part].stray = (struct sim_stray){.since_t = s->t};
	supervisor_replan(s, m);
}

void strays_draw(struct sim *s, uint32_t group)
{
	if (fault_on(s, SIM_FAULT_STRAY_COPY) && sim_chance(s, 64))
		start_stray(s, &s->machines[sim_below(s, s->o.machines)], group);
}

bool strays_exist(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	for (uint32_t k = 0; k < s->c.groups.parts[group]; k++)
		if (m->supervisor.list[group].scopes[k].stray.since_t != 0)
			return true;
	return false;
}

/* The standby probe. */
void strays_probe(struct sim *s, struct sim_machine *m, struct qd_instance *instance, struct qd_mono now)
{
	const uint32_t group = instance->group->line;
	if (instance->age != QD_INSTANCE_CURRENT || instance->group->wanted == 0 || instance->is_unasked ||
	    qd_instance_in_maintenance(instance))
		return;
	for (uint32_t k = 0; k < s->c.groups.parts[group]; k++) {
		struct sim_stray *stray = &m->supervisor.list[group].scopes[k].stray;
		if (stray->since_t != 0 && ++stray->probes > PROBES_MAX)
			sim_fail(s, "G30: machine %u leaves a stray copy of group %" PRIu32 " alone",
				 m->index, group);
	}
	qd_instance_found_copy(instance, now);
}

/* As src/daemon/shell_groups.c: a takeover has a standby probe made. */
void strays_note_step(struct sim *s, struct sim_machine *m)
{
	for (uint32_t i = 0; i < m->groups.count; i++) {
		const struct qd_group_slot *slot = &m->groups.slots[i];
		if (!qd_groups_awaits_takeover(&m->groups, slot))
			continue;
		const uint32_t group = supervisor_group_of(s, slot->id);
		struct sim_copy *copy = &m->supervisor.list[group];
		struct qd_machine *runner = supervisor_awake_holder(m);
		struct qd_instance *instance =
			runner != NULL ? qd_supervisor_find(&runner->supervisor, slot->id) : NULL;
		if (instance == NULL || !qd_instance_has_begun(instance) || !qd_instance_is_down(instance) ||
		    copy->cleared_epoch == m->groups.lease.epoch || strays_exist(s, m, group))
			continue;
		copy->cleared_epoch = m->groups.lease.epoch;
		copy->cleared_until = host_local(s, m) + CLEARED_S * SIM_S;
		qd_instance_cleared(instance, (struct qd_mono){host_local(s, m)}, qd_span_ms(PROBE_MS));
	}
}

void strays_note_order(const struct qd_machine *runner, uint32_t group)
{
	const struct qd_instance *instance = supervisor_instance(runner->sim, runner->host, group);
	const bool begins =
		instance != NULL && qd_instance_has_begun(instance) && qd_instance_is_down(instance) &&
		!qd_instance_in_maintenance(instance) && instance->age == QD_INSTANCE_CURRENT &&
		host_local(runner->sim, runner->host) >= runner->host->supervisor.list[group].cleared_until;
	for (uint32_t k = 0; begins && k < runner->sim->c.groups.parts[group]; k++) {
		struct sim_stray *stray = &runner->host->supervisor.list[group].scopes[k].stray;
		stray->owed_by = stray->since_t != 0 ? runner->number : 0;
	}
}

void strays_note_check(struct sim_stray *stray)
{
	stray->probes = 0;
	stray->owed_by = 0;
}

/* G30: nothing but a disk starts beside a stray copy that the runner has not asked about, or has found. */
void strays_check_start(struct sim *s, struct sim_machine *m, const struct sim_task *start)
{
	const struct qd_instance *instance = supervisor_instance(s, m, start->group);
	struct sim_scope *scopes = m->supervisor.list[start->group].scopes;
	if (start->part == 0 && data_paths_has_disk(s, start->group))
		return;
	for (uint32_t k = 0; k < s->c.groups.parts[start->group]; k++) {
		const bool is_found = instance != NULL && instance->lifecycle.resources[k].may_be_stray;
		if (scopes[k].stray.since_t != 0 && (scopes[k].stray.owed_by == start->parent || is_found))
			sim_fail(s, "G30: machine %u starts group %" PRIu32 " beside a stray copy", m->index,
				 start->group);
	}
	scopes[start->part].stray = (struct sim_stray){0}; /* its agent takes it for its own */
}
