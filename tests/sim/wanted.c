/* SPDX-License-Identifier: Apache-2.0 */
/* Groups that a person stops and starts: what every configuration says of that, and what must hold from the moment that a
 * leader says a group is stopped (docs/GROUPS.md, rule 7). */
#include "sim/sim.h"

#include <inttypes.h>
#include <string.h>

void wanted_ask(struct sim *s, uint32_t from, uint32_t body, bool about_groups)
{
	struct sim_groups *c = &s->c.groups;
	c->off[body] = c->off[from];
	if (c->count == 0 || !about_groups)
		return;
	const uint32_t group = (uint32_t)sim_below(s, c->count);
	c->reasons[group].moved = true;
	c->off[body] = c->off[from] == 0 ? (uint8_t)(group + 1) : 0;
	for (uint32_t i = 0; i < c->count; i++) {
		if (c->off[body] == i + 1)
			continue;
		c->started_by[i] = body;
		c->stopped[i] = false;
	}
}

/* Whoever forces a quorum may go back to before a stop, and is told so. */
void wanted_force(struct sim *s)
{
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		s->c.groups.started_by[i] = s->c.facts.bodies - 1;
		s->c.groups.stopped[i] = false;
	}
}

bool wanted_behind(const struct sim *s, const struct sim_machine *m)
{
	return m->node.cluster.condition.bad_config ||
	       m->works.body != store_body_number(s->c.stores[m->index].durable.head.body);
}

void wanted_configure(struct sim *s, struct sim_machine *m)
{
	struct sim_groups *c = &s->c.groups;
	_Alignas(8) uint8_t copy[SIM_TABLE_BYTES];
	struct qd_table *t = (struct qd_table *)(void *)copy;
	struct qd_table_group *groups = (struct qd_table_group *)(void *)(t + 1);
	m->works.variant = c->variant;
	m->works.version = c->version;
	m->works.body = store_body_number(s->c.stores[m->index].durable.head.body);
	const struct qd_table *now = (const struct qd_table *)(const void *)s->room.table[c->variant];
	memcpy(copy, now, now->bytes);
	t->config += 2ull * c->off[m->works.body];
	for (uint32_t i = 0; i < t->group_count; i++)
		groups[i].wanted = c->off[m->works.body] != i + 1;
	(void)qd_groups_configure(&m->groups, t);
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
	const uint32_t body = m->works.body;
	if (!m->groups.right.leads || body != c->agreed || c->off[body] == 0 || check_clock_lied(s, m))
		return;
	for (uint32_t i = 0; i < c->count; i++) {
		const struct qd_group_slot *slot = qd_groups_find(&m->groups, c->ids[i]);
		if (slot == NULL || slot->shown.why != QD_WHY_NOT_WANTED || c->off[body] != i + 1 ||
		    body <= c->started_by[i] || c->stopped[i])
			continue;
		c->stopped[i] = true;
		for (uint32_t k = 0; k < s->o.machines; k++)
			if (works_run(s, &s->machines[k], i) && !check_clock_lied(s, &s->machines[k]))
				sim_fail(s,
					 "G9: node %u says that group %" PRIu32
					 " is stopped, and machine %" PRIu32 " runs it",
					 m->node_id, i, k);
	}
}
