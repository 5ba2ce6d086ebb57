/* SPDX-License-Identifier: Apache-2.0 */
/* The system disk of a machine, or of all, fails or hangs: no program is loaded and the store takes no write, while the
 * services work on. With --sick-disk that is the only fault, and D5 of docs/internals/testing.md judges it. */
#include "sim/sim.h"

#include <inttypes.h>

enum {
	SICK_MAX_S = 60,
	ONE_SEED_IN = 11, /* prime to the other choices by seed */
	NOT_EXECUTED = 127,
	DOWN_MAX_S = 30,
	LEFT_BY_S = 80, /* a thorough check, its repetitions, and a reset */
};

bool system_disk_is_sick(const struct sim *s, const struct sim_machine *m)
{
	return s->t < m->supervisor.system_disk.until_t;
}

/* Bit 0 of `kind`: it hangs. Bits 1 and 2: neither, for all machines. Returns whether it is all. */
static bool strike(struct sim *s, const struct sim_machine *victim, uint64_t kind, uint64_t until_t)
{
	const bool hangs = kind % 2 != 0, all = kind / 2 % 4 == 0;
	for (uint32_t i = 0; i < s->o.machines; i++) {
		struct sim_machine *m = &s->machines[i];
		if ((m != victim && !all) || !m->powered)
			continue;
		m->supervisor.system_disk = (struct sim_system_disk){until_t, hangs};
		store_fail(s, m, until_t, hangs);
	}
	s->c.groups.lacked_t = until_t > s->c.groups.lacked_t ? until_t : s->c.groups.lacked_t;
	s->c.groups.slow_t = until_t > s->c.groups.slow_t ? until_t : s->c.groups.slow_t;
	return all;
}

static void draw(struct sim *s, const struct sim_machine *m, uint32_t group)
{
	if (s->o.seed % ONE_SEED_IN != 0 || !fault_on(s, SIM_FAULT_SYSTEM_DISK) ||
	    s->t < s->c.groups.lacked_t || sim_below(s, 16 * s->c.groups.count) != 0)
		return;
	fault_count(s, SIM_FAULT_SYSTEM_DISK, m->index, group);
	const uint64_t until_t = s->t + sim_between(s, 1, SICK_MAX_S) * SIM_S;
	(void)strike(s, m, sim_below(s, 8), until_t < s->o.heal_ns ? until_t : s->o.heal_ns);
}

bool system_disk_stops(struct sim *s, struct sim_machine *m, struct sim_task *task)
{
	if (qd_resource_do_is_check(task->call.what) && task->call.online)
		draw(s, m, task->group);
	if (!system_disk_is_sick(s, m) || task->call.withdraws)
		return false;
	m->supervisor.blame.hindered_t = s->t;
	m->supervisor.blame.changes++;
	if (task->call.what == QD_DO_SUSPEND || task->call.what == QD_DO_RESUME)
		suspension_has_failed(m, task->group);
	if (m->supervisor.system_disk.hangs) {
		task->at = host_local(s, m) + (m->supervisor.system_disk.until_t - s->t) + SIM_MS;
	} else {
		task->exec = QD_EXEC_UNREADABLE;
		task->exit.status = NOT_EXECUTED;
	}
	return true;
}

/* ------------------------------------------------ --sick-disk */

void system_disk_strike(struct sim *s, const struct sim_machine *victim, bool *disturbed)
{
	const bool all = strike(s, victim, s->o.seed / 4, s->o.end_ns + SIM_S);
	for (uint32_t g = 0; g < s->c.groups.count; g++) {
		bool *orphaned = &s->c.facts.death.orphaned[g];
		*orphaned =
			*orphaned && !all && (s->c.groups.suspends[g] || suspension_has_watchdog(s, victim));
		disturbed[g] = disturbed[g] && !all;
		s->c.facts.death.served_t[g] = s->t;
	}
}

static bool executes_checks(const struct sim *s, uint32_t group)
{
	for (uint32_t i = 0; i < s->c.groups.parts[group]; i++)
		if (agents_kind(s, group, i) != QD_AGENT_PROCESS || agents_has_tests(s, group, i))
			return true;
	return false;
}

/* A group without another owner bars the reset. */
static bool may_reset(const struct sim *s, const struct sim_machine *victim)
{
	for (uint32_t g = 0; g < s->c.groups.count; g++)
		if (s->c.groups.owners[g] == qd_set_of(victim->node_id))
			return false;
	return true;
}

void system_disk_check(struct sim *s, uint32_t group)
{
	struct sim_death *d = &s->c.facts.death;
	const struct sim_machine *victim = &s->machines[d->machine];
	for (uint32_t i = 0; i < s->o.machines; i++)
		if (status_serves(s, &s->machines[i], group))
			d->served_t[group] = s->t;
	if (s->t > d->served_t[group] + DOWN_MAX_S * SIM_S)
		sim_fail(s, "D5: group %" PRIu32 " has worked nowhere for %d s", group, DOWN_MAX_S);
	if (s->t > d->t + LEFT_BY_S * SIM_S && d->orphaned[group] && executes_checks(s, group) &&
	    system_disk_is_sick(s, victim) && status_serves(s, victim, group) &&
	    (s->c.groups.suspends[group] || may_reset(s, victim)))
		sim_fail(s, "D5: group %" PRIu32 " stays on node %u, which cannot check it", group,
			 victim->node_id);
}
