/* SPDX-License-Identifier: Apache-2.0 */
/* Machines as they are installed, and what the end of a lease does to their groups: which machine has a watchdog, which service
 * is slow to stop, what of a group others can notice; and G15 to G17 of docs/internals/testing.md. */
#include "sim/sim.h"

#include <inttypes.h>

enum {
	SLOW_STOP_MAX_S = 60,
	HARMLESS_MS = 100, /* from the end of the lease */
};

/* ------------------------------------------------ what a seed draws */

bool suspension_has_watchdog(const struct sim *s, const struct sim_machine *m)
{
	return s->o.seed % 4 == 0 || (s->o.seed % 4 == 1 && m->index % 2 == 0);
}

void suspension_draw(struct sim *s, uint32_t group)
{
	struct sim_groups *c = &s->c.groups;
	struct qd_resource_rule *rules = s->room.rules[group];
	const uint32_t last = c->parts[group] - 1;
	const bool has_disk = last > 0 && group >= c->instances && sim_chance(s, 128);
	c->suspends[group] = true;
	for (uint32_t i = 0; i <= last; i++) {
		if (rules[i].behind != 0 || (i == 0 && has_disk))
			rules[i].suspend_by = QD_SUSPEND_FENCE;
		else if (!sim_chance(s, 64))
			rules[i].suspend_by = sim_chance(s, 64) ? QD_SUSPEND_AGENT : QD_SUSPEND_FREEZE;
		rules[i].stops_last = rules[i].suspend_by == QD_SUSPEND_AGENT && rules[i].needs == 0;
		c->suspends[group] = c->suspends[group] && rules[i].suspend_by != QD_SUSPEND_NEVER;
	}
	if (sim_chance(s, 64))
		rules[sim_below(s, last + 1)].stop_timeout =
			qd_span_ms((SLOW_STOP_MAX_S + 1) * INT64_C(1000));
}

uint64_t suspension_stop_time(struct sim *s, const struct qd_resource_rule *rule, uint64_t usual_ns)
{
	if (qd_span_to_ms(rule->stop_timeout) < SLOW_STOP_MAX_S * 1000 || (s->healed && !s->o.c.one_restart))
		return usual_ns;
	s->c.groups.slow_t = s->t + (uint64_t)rule->stop_timeout.ns; /* it may hang */
	return sim_between(s, 1, sim_chance(s, 192) ? 8 : SLOW_STOP_MAX_S) * SIM_S;
}

/* ------------------------------------------------ what others notice */

bool suspension_acts(const struct sim *s, const struct sim_machine *m, uint32_t group, uint32_t part)
{
	const struct sim_part *p = &m->supervisor.list[group].parts[part];
	if (s->room.rules[group][part].suspend_by != QD_SUSPEND_FENCE)
		return p->runs && !p->suspended;
	const struct qd_lifecycle *l = &m->supervisor.list[group].lifecycle;
	const bool rests =
		p->remnant && (qd_lifecycle_in_maintenance(l) ||
			       qd_lifecycle_is_unconfirmed(l)); /* a maintenance wakes nothing up */
	return p->runs && (p->busy == QD_DO_START || (l->wanted && !l->given_up && !l->suspended && !rests));
}

/* Nothing ends it there, which docs/explanation/failure-modes.md says. */
bool suspension_excuses(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct sim_supervisor *w = &m->supervisor;
	const struct sim_instance *work = &w->list[group];
	const bool overdue = work->overdue || (w->leased && host_local(s, m) >= w->stopped_by && work->armed);
	return overdue && !suspension_has_watchdog(s, m);
}

bool suspension_is_stuck(const struct sim *s, const struct sim_machine *m, uint32_t group, bool for_all)
{
	for (uint32_t k = 0; m->powered && k < s->c.groups.parts[group]; k++)
		if (m->supervisor.list[group].parts[k].stuck &&
		    (!for_all || !s->c.groups.suspends[group] ||
		     s->room.rules[group][k].suspend_by == QD_SUSPEND_AGENT))
			return true;
	return false;
}

/* ------------------------------------------------ invariants */

/* G15: what was suspended acts again only if nobody has started the group since. */
void suspension_check_wakes(struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct sim_groups *c = &s->c.groups;
	const struct sim_instance *work = &m->supervisor.list[group];
	if (c->start[group].machine != m->index && c->token[group] > work->token && !c->clock_stood)
		sim_fail(s,
			 "G15: machine %u resumes group %" PRIu32 " of token %" PRIu64
			 " after a start with %" PRIu64,
			 m->index, group, work->token, c->token[group]);
}

/* G16: an online group that can be suspended is, at the end of its lease, unless an agent has failed at that. */
void suspension_check_lapse(struct sim *s, struct sim_machine *m, uint32_t group)
{
	struct sim_instance *work = &m->supervisor.list[group];
	const uint64_t now = host_local(s, m);
	const bool rests = work->lifecycle.wanted && !qd_lifecycle_in_maintenance(&work->lifecycle) &&
			   work->lifecycle.held == 0 &&
			   qd_lifecycle_group_state(&work->lifecycle) == QD_GROUP_IS_ONLINE;
	if (work->harmless_by == 0 && rests && s->c.groups.suspends[group])
		work->harmless_by = now + HARMLESS_MS * SIM_MS;
}

void suspension_check_harmless(struct sim *s, struct sim_machine *m, uint32_t group)
{
	struct sim_instance *work = &m->supervisor.list[group];
	if (work->harmless_by == 0 || host_local(s, m) < work->harmless_by)
		return;
	const bool stood = m->halted_until + SIM_S > s->t;
	work->harmless_by = 0;
	if (!stood && supervisor_run(s, m, group))
		sim_fail(s, "G16: group %" PRIu32 " acts on machine %u %d ms after the end of its lease",
			 group, m->index, HARMLESS_MS);
}

/* G17: the end of a lease alone stops no group that can be suspended. */
void suspension_check_halt(struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct qd_node_lease *right = &m->groups.lease;
	const struct sim_instance *work = &m->supervisor.list[group];
	const bool alone = !right->held && !right->leaves && !right->out && right->breaks == work->breaks;
	if (alone && s->c.groups.suspends[group] && texts_has_group(s, texts_applied(s, m), group) &&
	    qd_lifecycle_group_state(&work->lifecycle) == QD_GROUP_IS_ONLINE &&
	    m->node.cluster.state == QD_CLUSTER_JOINING)
		sim_fail(s, "G17: node %u stops group %" PRIu32 ", which it could suspend", m->node_id,
			 group);
}
