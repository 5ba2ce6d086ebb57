/* SPDX-License-Identifier: Apache-2.0 */
/* Failures that are not a service's own: machines that stall or cannot fork, and causes that all machines share. Besides checks
 * that really hang. And that nobody is blamed for them, or asked without need (G4, G18). */
#include "sim/sim.h"

#include <inttypes.h>

enum { STALL_PAUSE_S = 10, PROBE_S = 5 };

static bool is_check(enum qd_resource_do what)
{
	return what == QD_DO_LOOKS_ALIVE || what == QD_DO_CHECK;
}

static bool preempts(struct sim *s, const struct sim_machine *m, enum sim_fault f, uint32_t group)
{
	if (!fault_on(s, f) || !sim_chance(s, f == SIM_FAULT_CAUSE_OUTSIDE ? 8 : 1))
		return false;
	fault_count(s, f, m->index, group);
	return true;
}

static bool has_outage(const struct sim *s, uint32_t group)
{
	return !s->healed && s->t < s->c.groups.outage_until_t[group];
}

/* Another resource can be checked there. */
static bool has_company(const struct sim *s, const struct sim_machine *m, const struct qd_resource *self)
{
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		const struct qd_lifecycle *l = &m->supervisor.list[i].lifecycle;
		const bool silent = data_paths_has_disk(s, i) && s->t < m->supervisor.paths.silent_until_t;
		for (uint32_t k = 0;
		     k < l->count && !qd_lifecycle_in_maintenance(l) && !l->suspended && !silent; k++)
			if (&l->resources[k] != self && l->resources[k].state == QD_RESOURCE_ONLINE &&
			    l->resources[k].repeats == 0)
				return true;
	}
	return false;
}

static void begin_check(struct sim *s, struct sim_machine *m, uint32_t group, uint32_t part)
{
	struct sim_blame *b = &m->supervisor.blame;
	struct sim_part *p = &m->supervisor.list[group].parts[part];
	const uint64_t now = host_local(s, m);
	if (preempts(s, m, SIM_FAULT_FORK_FAILS, group)) {
		p->unforked = true;
		b->changes++;
		return;
	}
	if (now > b->stalled_until + STALL_PAUSE_S * SIM_S && preempts(s, m, SIM_FAULT_CHECKS_STALL, group))
		b->stalled_until = now + sim_between(s, 500, 4000) * SIM_MS;
	p->hangs = p->hangs || preempts(s, m, SIM_FAULT_CHECK_HANGS, group);
	if (p->hangs && !s->healed)
		p->done_at = SIM_NEVER;
	else if (now < b->stalled_until)
		p->done_at += b->stalled_until - now;
	p->innocent = !p->hangs && now < b->stalled_until &&
		      has_company(s, m, &m->supervisor.list[group].lifecycle.resources[part]);
	p->changes = b->changes;
	qd_stall_begun(&b->stall, qd_stall_who(group, part), (struct qd_mono){now});
}

void blame_ask(struct sim *s, struct sim_machine *m, uint32_t group, uint32_t part)
{
	struct sim_groups *c = &s->c.groups;
	struct sim_part *p = &m->supervisor.list[group].parts[part];
	if (!qd_set_has(c->owners[group], m->node_id))
		sim_fail(s, "G4: node %u is asked about group %" PRIu32 ", which it does not own", m->node_id,
			 group);
	p->unforked = p->innocent = false;
	if (!is_check(p->busy)) {
		m->supervisor.blame.changes++;
		p->hangs = false;
	} else if (m->supervisor.list[group].lifecycle.resources[part].state == QD_RESOURCE_ONLINE) {
		begin_check(s, m, group, part);
	}
	if (p->busy == QD_DO_START && preempts(s, m, SIM_FAULT_CAUSE_OUTSIDE, group))
		c->outage_until_t[group] = s->t + sim_between(s, 2, 40) * SIM_S;
	p->fails = p->fails || (p->busy == QD_DO_START && has_outage(s, group));
}

void blame_answer(struct sim *s, struct sim_machine *m, uint32_t group, uint32_t part, struct qd_fault *fault)
{
	struct sim_blame *b = &m->supervisor.blame;
	const struct qd_lifecycle *l = &m->supervisor.list[group].lifecycle;
	const struct qd_resource *r = &l->resources[part];
	const struct sim_part *p = &m->supervisor.list[group].parts[part];
	const struct qd_mono now = {host_local(s, m)};
	if (r->busy == QD_DO_START && has_outage(s, group)) {
		fault->lasting = group % 2 == 0;
		fault->cause = fault->lasting ? QD_CAUSE_START : QD_CAUSE_PING;
	}
	if (!is_check(r->busy))
		return;
	fault->blameless = p->unforked || qd_stall_ended(&b->stall, qd_stall_who(group, part), r,
							 l->rules[part].check_timeout, now);
	const bool late =
		r->busy == QD_DO_CHECK && r->state == QD_RESOURCE_ONLINE && r->ended && !r->recalled;
	/* Unless the others have come, gone or been left alone meanwhile, or the runner itself has stood. */
	if (late && p->innocent && !fault->blameless && r->repeats < QD_STALL_REPEATS &&
	    p->changes == b->changes && has_company(s, m, r) &&
	    m->halted_until + STALL_PAUSE_S * SIM_S < s->t)
		sim_fail(s, "G18: machine %u stalls, and blames group %" PRIu32, m->index, group);
}

static bool awaits_probe(const struct sim *s, const struct qd_lifecycle *l, uint32_t group)
{
	return qd_lifecycle_group_state(l) == QD_GROUP_IS_FAILED &&
	       (l->blame.objections > 0 || has_outage(s, group));
}

void blame_tick(struct sim *s, struct sim_machine *m)
{
	struct sim_blame *b = &m->supervisor.blame;
	const struct qd_mono now = {host_local(s, m)};
	const bool probes = now.ns >= b->probe_at;
	uint32_t others = 0;
	b->probe_at = probes ? now.ns + PROBE_S * SIM_S : b->probe_at;
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		struct qd_lifecycle *l = &m->supervisor.list[i].lifecycle;
		others = qd_stall_calls_others(&b->stall, i, l, now) ? QD_STALL_OTHERS : others;
		if (!probes || !awaits_probe(s, l, i))
			continue;
		qd_lifecycle_probed(l, has_outage(s, i) ? QD_PROBE_REFUSES : 0, now);
		s->c.groups.reasons[i].reset = s->c.groups.reasons[i].reset || !l->given_up;
	}
	for (uint32_t i = 0; i < s->c.groups.count; i++)
		others -= qd_lifecycle_check_now(&m->supervisor.list[i].lifecycle, UINT64_MAX, others, now);
}

uint64_t blame_deadline(const struct sim *s, const struct sim_machine *m)
{
	uint64_t at = SIM_NEVER;
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		const struct qd_lifecycle *l = &m->supervisor.list[i].lifecycle;
		const uint64_t due =
			awaits_probe(s, l, i) ? m->supervisor.blame.probe_at : qd_stall_deadline(l).ns;
		at = due < at ? due : at;
	}
	return at;
}

bool blame_asks(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct qd_table *all = (const struct qd_table *)(const void *)s->room.table[0];
	return qd_table_asks(&qd_table_groups(all)[group], m->node_id, false); /* owners never change here */
}
