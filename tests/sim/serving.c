/* SPDX-License-Identifier: Apache-2.0 */
/* Machines that live and could not serve, and what their drivers tell the core of that; and a shutdown of all. */
#include "sim/sim.h"

static struct qd_condition condition_of(const struct sim *s, const struct sim_machine *m)
{
	const struct sim_seen *seen = &s->c.seen[m->index];
	return (struct qd_condition){.no_carrier = !s->healed && s->t < seen->no_carrier_until,
				     .bad_config = !s->healed && s->t < seen->bad_config_until,
				     .resets_when_stuck = s->o.c.groups && suspension_has_watchdog(s, m)};
}

/* The kernel takes a moment to say it. */
static void tell_at(struct sim *s, uint32_t machine, uint64_t t)
{
	sim_push(s, t + sim_between(s, 1, 200) * SIM_MS, SIM_EV_CONDITION, machine, 0, 0);
}

void serving_process_starts(struct sim *s, const struct sim_machine *m)
{
	const struct qd_condition now = condition_of(s, m);
	if (now.no_carrier || now.bad_config || now.resets_when_stuck)
		tell_at(s, m->index, s->t);
}

static void tell(struct sim *s, struct sim_machine *m)
{
	uint64_t until;
	if (!m->powered || !m->process)
		return;
	if (!host_runs(s, m, &until)) {
		tell_at(s, m->index, until);
		return;
	}
	struct qd_event ev = {.kind = QD_EVENT_CONDITION, .u.condition = condition_of(s, m)};
	host_step(s, m, &ev);
}

void serving_handle(struct sim *s, struct sim_machine *m, const struct sim_event *e)
{
	if (e->kind == SIM_EV_CONDITION)
		tell(s, m);
	else if (!s->healed)
		fault_machine(s, m, SIM_FAULT_SHUTDOWN);
}

static void unplug(struct sim *s, uint32_t i, uint64_t until)
{
	for (uint32_t k = 0; k < s->o.machines; k++) {
		net_cut(s, i, k, s->o.c.nets, until);
		net_cut(s, k, i, s->o.c.nets, until);
	}
	s->c.seen[i].no_carrier_until = until;
	tell_at(s, i, s->t);
	tell_at(s, i, until);
}

/* Its cable alone; the switch of all; or the direct cable to a node that loses power. */
static void lose_carrier(struct sim *s, const struct sim_machine *m, uint64_t until)
{
	const uint64_t how = sim_below(s, 4);
	unplug(s, m->index, until);
	for (uint32_t i = 0; i < s->o.machines; i++) {
		if (i != m->index && how == 0)
			unplug(s, i, until);
		else if (i != m->index && how == 1 && s->o.machines == 2)
			host_crash(s, &s->machines[i], sim_between(s, 1, 30) * SIM_S);
	}
}

void serving_fault(struct sim *s, struct sim_machine *m, enum sim_fault f)
{
	const uint64_t until = fault_end(s, 2 * fault_duration(s));
	if (f == SIM_FAULT_NO_CARRIER) {
		lose_carrier(s, m, until);
	} else if (f == SIM_FAULT_BAD_CONFIG) {
		s->c.seen[m->index].bad_config_until = until;
		tell_at(s, m->index, s->t);
		tell_at(s, m->index, until);
	} else {
		const uint64_t within_ns = sim_chance(s, 128) ? 5 * SIM_MS : 2 * SIM_S;
		for (uint32_t i = 0; i < s->o.machines; i++)
			sim_push(s, s->t + sim_below(s, within_ns), SIM_EV_SHUT_DOWN, i, 0, 0);
	}
}
