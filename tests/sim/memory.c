/* SPDX-License-Identifier: Apache-2.0 */
/* A machine, or all, runs out of memory that no kill frees: every program takes seconds to load. Or only a cgroup with a
 * limit of its own does, which is none of the cluster's business. */
#include "sim/sim.h"

#include <inttypes.h>

enum {
	SHORT_MAX_S = 40,
	SKEW_MAX_MS = 1000, /* between machines that run out together */
	LOAD_MAX_MS = 8000,
	HEARSAY_S = 30, /* so long a leader may go by what a node has said */
	TOTAL_KIB = 1 << 20,
};

static bool is_out(const struct sim *s, const struct sim_machine *m)
{
	return s->t < m->supervisor.memory.until_t && !m->supervisor.memory.is_of_cgroup;
}

struct qd_span qd_machine_memory_stall(struct qd_machine *machine)
{
	const struct sim_memory *memory = &machine->host->supervisor.memory;
	const uint64_t t = machine->sim->t < memory->until_t ? machine->sim->t : memory->until_t;
	return (struct qd_span){(int64_t)(memory->earlier_ns + (t - memory->since_t) / 10 * 9)};
}

struct qd_memory qd_machine_memory(struct qd_machine *machine)
{
	return (struct qd_memory){TOTAL_KIB, is_out(machine->sim, machine->host) ? 0 : TOTAL_KIB / 2};
}

static void begin(struct sim *s, struct sim_machine *m, struct sim_memory memory)
{
	struct sim_groups *c = &s->c.groups;
	const struct sim_memory *last = &m->supervisor.memory;
	memory.until_t += qd_rand_below(&c->memory_rand, SKEW_MAX_MS) * SIM_MS;
	memory.until_t = memory.until_t < s->o.heal_ns ? memory.until_t : s->o.heal_ns;
	memory.earlier_ns = last->earlier_ns + (last->until_t - last->since_t) / 10 * 9;
	m->supervisor.memory = memory;
	c->slow_t = memory.until_t > c->slow_t ? memory.until_t : c->slow_t;
	c->lacked_t = memory.until_t > c->lacked_t ? memory.until_t : c->lacked_t;
}

/* One at a time, so that each has its own verdict. */
static void draw(struct sim *s, struct sim_machine *m, uint32_t group)
{
	struct qd_rand *rand = &s->c.groups.memory_rand;
	if (!fault_on(s, SIM_FAULT_MEMORY_OUT) || s->t < s->c.groups.lacked_t + HEARSAY_S * SIM_S)
		return;
	rand->state = rand->state != 0 ? rand->state : s->o.seed;
	if (qd_rand_below(rand, 24 * s->c.groups.count) != 0)
		return;
	fault_count(s, SIM_FAULT_MEMORY_OUT, m->index, group);
	const uint64_t kind = qd_rand_below(rand, 4);
	const struct sim_memory memory = {.since_t = s->t,
					  .until_t = s->t + (1 + qd_rand_below(rand, SHORT_MAX_S)) * SIM_S,
					  .is_alone = kind != 0,
					  .is_of_cgroup = kind == 1};
	for (uint32_t i = 0; i < s->o.machines; i++)
		if (i == m->index || !memory.is_alone)
			begin(s, &s->machines[i], memory);
}

void memory_execute(struct sim *s, struct sim_machine *m, struct sim_task *task)
{
	if (qd_resource_do_is_check(task->call.what) && task->call.online)
		draw(s, m, task->group);
	if (!is_out(s, m) || task->call.withdraws || task->call.what == QD_DO_SUSPEND ||
	    task->at == SIM_NEVER || task->exit.status != 0)
		return;
	const uint64_t left_ns = m->supervisor.memory.until_t - s->t;
	const uint64_t load_ns = qd_rand_below(&s->c.groups.memory_rand, LOAD_MAX_MS) * SIM_MS;
	task->at += load_ns < left_ns ? load_ns : left_ns;
	m->supervisor.blame.hindered_t = s->t;
	m->supervisor.blame.changes++;
	m->supervisor.list[task->group].scopes[task->part].was_stalled = true;
}

/* It has been out of memory for so many half leases, and its runner has been there to see it. */
static bool is_evident(const struct sim *s, const struct qd_machine *runner, uint64_t halves)
{
	const struct sim_machine *m = runner->host;
	const uint64_t from_t = m->supervisor.memory.since_t;
	return is_out(s, m) && s->t > from_t + (uint64_t)s->o.times.begin_stop.ns / 2 * halves &&
	       runner->wakes_t + HEARSAY_S * SIM_S < from_t && m->halted_until < from_t &&
	       m->process_halted_until < from_t && m->supervisor.leaseless_t + HEARSAY_S * SIM_S < from_t &&
	       m->supervisor.restarted_t + HEARSAY_S * SIM_S < from_t;
}

/* G34 */
void memory_check_turn(struct sim *s, const struct qd_machine *runner)
{
	const struct qd_supervisor *supervisor = &runner->supervisor;
	for (uint32_t i = 0; i < supervisor->count && is_evident(s, runner, 5); i++) {
		const struct qd_instance *instance = supervisor->list[i];
		if (!qd_instance_has_begun(instance))
			continue;
		if (instance->report.fitness != QD_ACCESS_LOST)
			sim_fail(s, "G34: machine %u has no memory, and keeps group %" PRIu32,
				 runner->host->index, instance->group->line);
	}
}

void memory_check_failure(struct sim *s, const struct qd_instance *instance, uint32_t part)
{
	const struct qd_machine *runner = instance->env->machine;
	const struct qd_operation *op = &instance->operations[part];
	if (op->what == QD_DO_CHECK && op->outcome == QD_OPERATION_KILLED && is_evident(s, runner, 3))
		sim_fail(s, "G18: machine %u has no memory, and blames group %" PRIu32, runner->host->index,
			 instance->group->line);
}

/* A leader has a group stopped on a node without memory, and has not had the last word of each member. */
void memory_note_step(struct sim *s, struct sim_machine *leader)
{
	for (uint32_t i = 0; leader->groups.lease.leads && s->t < s->c.groups.lacked_t + HEARSAY_S * SIM_S &&
			     i < leader->groups.count;
	     i++) {
		const struct qd_group_slot *known = &leader->groups.slots[i];
		for (uint32_t k = 0; known->plan.node == 0 && (known->plan.may_run & known->plan.lost) != 0 &&
				     k < s->o.machines;
		     k++) {
			const struct qd_group_slot *own = qd_groups_find(&s->machines[k].groups, known->id);
			const uint32_t id = s->machines[k].node_id;
			if (own != NULL &&
			    (qd_set_has(known->plan.lost, id) != (own->access == QD_ACCESS_LOST) ||
			     qd_set_has(known->plan.reads, id) != (own->access == QD_ACCESS_STEADY)))
				s->c.groups.misinformed_t = s->t;
		}
	}
}

/* For a lease, and not together with all others, unless one of those has stood still or was started meanwhile. */
bool memory_was_out(const struct sim *s, const struct sim_machine *m)
{
	const struct sim_memory *memory = &m->supervisor.memory;
	const uint64_t lease_ns = (uint64_t)s->o.times.begin_stop.ns;
	/* Its first look can count up to half a lease of which half was short. */
	const uint64_t least_ns = lease_ns / 100 * 70;
	if (memory->since_t == 0 || memory->is_of_cgroup || s->t > memory->until_t + HEARSAY_S * SIM_S ||
	    s->t < memory->since_t + least_ns || memory->until_t < memory->since_t + least_ns)
		return false;
	bool is_unequal = memory->is_alone || s->c.groups.misinformed_t >= memory->since_t;
	for (uint32_t i = 0; i < s->o.machines; i++) {
		const struct sim_machine *other = &s->machines[i];
		is_unequal = is_unequal || other->supervisor.memory.since_t != memory->since_t ||
			     other->supervisor.restarted_t + HEARSAY_S * SIM_S > memory->since_t ||
			     other->supervisor.leaseless_t + HEARSAY_S * SIM_S > memory->since_t ||
			     other->supervisor.holder == NULL ||
			     other->supervisor.holder->wakes_t > memory->since_t ||
			     other->halted_until + SIM_S > memory->since_t ||
			     other->process_halted_until + SIM_S > memory->since_t;
	}
	return is_unequal;
}
