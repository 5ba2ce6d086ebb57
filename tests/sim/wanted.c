/* SPDX-License-Identifier: Apache-2.0 */
/* Groups that an operator stops and starts: what every configuration says of that, and what must hold from the moment
 * that a leader says a group is stopped (docs/internals/scheduler.md, rule 8). */
#include "sim/sim.h"

#include <inttypes.h>

void wanted_draw(struct sim *s, struct sim_text *text)
{
	struct sim_groups *c = &s->c.groups;
	const uint32_t group = text->off != 0 ? text->off - 1u : (uint32_t)sim_below(s, c->count);
	c->reasons[group].moved = true;
	text->off = text->off == 0 ? (uint8_t)(group + 1) : 0;
	for (uint32_t i = 0; i < c->count; i++) {
		if (text->off == i + 1)
			continue;
		c->started_by[i] = s->c.facts.bodies;
		c->stopped[i] = false;
	}
}

/* Whoever forces a quorum may go back to before a stop or a maintenance, and is told so. */
void wanted_force(struct sim *s)
{
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		s->c.groups.started_by[i] = s->c.facts.bodies - 1;
		s->c.groups.stopped[i] = false;
		s->c.groups.reasons[i].tended_on = 0;
	}
}

/* ------------------------------------------------ G9 */

void wanted_check_start(struct sim *s, const struct sim_machine *m, uint32_t group)
{
	if (s->c.groups.stopped[group] && !check_clock_lied(s, m))
		sim_fail(s, "G9: node %u starts group %" PRIu32 ", which a person has stopped", m->node_id,
			 group);
}

/* What a leader says is what that person is told. */
void wanted_check_said(struct sim *s, struct sim_machine *m)
{
	struct sim_groups *c = &s->c.groups;
	const uint32_t body = m->reader.applied;
	const uint32_t off = texts_applied(s, m)->off;
	if (!m->groups.lease.leads || body != c->agreed || off == 0 || check_clock_lied(s, m))
		return;
	for (uint32_t i = 0; i < c->count; i++) {
		const struct qd_group_slot *slot = qd_groups_find(&m->groups, c->ids[i]);
		if (slot == NULL || slot->shown.why != QD_WHY_NOT_WANTED || off != i + 1 ||
		    body <= c->started_by[i] || c->stopped[i])
			continue;
		c->stopped[i] = true;
		for (uint32_t k = 0; k < s->o.machines; k++)
			if (supervisor_run(s, &s->machines[k], i) && !check_clock_lied(s, &s->machines[k]))
				sim_fail(s,
					 "G9: node %u says that group %" PRIu32
					 " is stopped, and machine %" PRIu32 " runs it",
					 m->node_id, i, k);
	}
}
