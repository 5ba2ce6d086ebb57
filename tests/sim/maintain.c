/* SPDX-License-Identifier: Apache-2.0 */
/* An operator puts a group into maintenance where it runs, and takes it out again, as quorumctl does: what runs goes on
 * while quorumd is restarted, or gone. */
#include "sim/sim.h"

static uint8_t *field(struct sim *s, uint32_t variant, uint32_t group, bool ends)
{
	struct qd_table *t = (struct qd_table *)(void *)s->room.table[variant];
	struct qd_table_group *g = &((struct qd_table_group *)(void *)(t + 1))[group];
	return ends ? &g->kept_ends : &g->kept;
}

uint32_t maintained_on(const struct sim *s, uint32_t group)
{
	const struct qd_table *t = (const struct qd_table *)(const void *)s->room.table[0];
	return qd_table_groups(t)[group].kept;
}

static void set(struct sim *s, uint32_t group, uint32_t node, bool ends)
{
	const uint32_t count = s->c.groups.count;
	s->cover->maintained[node == 0] += ends ? 0 : 1;
	s->c.groups.reasons[group].changed = true;
	if (group < SIM_RELATED_MAX)
		s->c.groups.relations.kept_t[group] = s->t;
	for (uint32_t v = 0; v < 2; v++) {
		if (group >= count - v)
			continue;
		*field(s, v, group, false) = (uint8_t)node;
		*field(s, v, group, true) = ends;
	}
	works_spread(s);
}

static struct sim_machine *machine_of(struct sim *s, uint32_t node)
{
	for (uint32_t i = 0; i < s->o.machines; i++)
		if (s->machines[i].node_id == node && i < s->o.nodes)
			return &s->machines[i];
	return NULL;
}

/* The leader has heard that the node cares for the group again: it says another reason, or none. */
static bool cares_again(const struct sim *s, uint32_t group, uint32_t node)
{
	for (uint32_t i = 0; i < s->o.machines; i++) {
		const struct sim_machine *m = &s->machines[i];
		const struct qd_groups *g = &m->groups;
		if (!m->process || !g->right.leads || g->led != g->right.epoch ||
		    m->works.version != s->c.groups.version || !qd_set_has(g->right.members, node))
			continue;
		for (uint32_t k = 0; k < g->count; k++)
			if (g->slots[k].id == s->c.groups.ids[group])
				return qd_set_has(g->slots[k].lead.said, node) &&
				       !qd_set_has(g->slots[k].lead.keeps, node);
	}
	return false;
}

/* The next thing that the operator does about this group. */
static void attend(struct sim *s, uint32_t group)
{
	struct sim_groups *c = &s->c.groups;
	const uint32_t node = maintained_on(s, group);
	struct sim_machine *m = node != 0 ? machine_of(s, node) : NULL;
	if (node == 0) {
		const uint32_t at = c->machine[group];
		if (!s->healed && c->online_t[group] != SIM_NEVER && at < s->o.nodes &&
		    s->machines[at].process)
			set(s, group, s->machines[at].node_id, false);
		return;
	}
	qd_assert(m != NULL);
	const bool ends = *field(s, 0, group, true) != 0;
	if (m->dead && !m->powered)
		set(s, group, 0, false); /* a person says that it is off */
	else if (!ends && m->process && !m->dead)
		set(s, group, node, true);
	else if (ends && cares_again(s, group, node))
		set(s, group, 0, false);
}

void maintain(struct sim *s)
{
	attend(s, (uint32_t)sim_below(s, s->c.groups.count));
}

void maintain_end(struct sim *s)
{
	for (uint32_t i = 0; i < s->c.groups.count; i++)
		if (maintained_on(s, i) != 0)
			attend(s, i);
}
