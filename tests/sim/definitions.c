/* SPDX-License-Identifier: Apache-2.0 */
/* One resource, such as an address, that an operator gives to a group, takes from it, or gives to a second one, whenever it
 * pleases. A group that gains it starts it in place; one that loses it is stopped, by the definition that it was started with. */
#include "sim/sim.h"

#include <inttypes.h>

bool definitions_has(const struct sim_text *text, uint32_t group)
{
	return text->holders[0] == group + 1 || text->holders[1] == group + 1;
}

void definitions_give(struct sim *s, struct sim_machine *m)
{
	struct sim_groups *c = &s->c.groups;
	const struct sim_text now = *texts_in_force(s, m);
	struct sim_text text = now;
	const uint32_t group = (uint32_t)sim_below(s, c->count);
	const struct qd_resource_rule *rule = &s->room.rules[group][0];
	if (group < c->instances || rule->behind != 0 || rule->suspend_by == QD_SUSPEND_FENCE)
		return; /* a disk has tokens for that */
	const bool takes = (now.holders[0] | now.holders[1]) != 0 && sim_chance(s, 128);
	text.holders[1] = !takes && sim_chance(s, 32) ? now.holders[0] : 0;
	text.holders[0] = takes ? 0 : (uint8_t)(group + 1);
	if (!operator_submit(s, m, &text, 0))
		return;
	for (uint32_t i = 0; i < c->count; i++)
		c->reasons[i].moved =
			c->reasons[i].moved || definitions_has(&text, i) != definitions_has(&now, i);
}

static bool is_wanted(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct sim_text *text = texts_applied(s, m);
	return definitions_has(text, group) && texts_has_group(s, text, group);
}

bool definitions_differ(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	return m->works.list[group].shared && !is_wanted(s, m, group);
}

void definitions_follow(struct sim *s, struct sim_machine *m, uint32_t group)
{
	struct sim_work *w = &m->works.list[group];
	const enum qd_group_is is = qd_ladder_is(&w->ladder);
	const bool down = is == QD_GROUP_IS_OFFLINE || is == QD_GROUP_IS_FAILED;
	if (m->works.alone || m->works.replaced_t != 0)
		return;
	if (!down && (definitions_differ(s, m, group) || !texts_has_group(s, texts_applied(s, m), group)))
		return;
	w->definition = texts_digest(texts_applied(s, m));
	/* Only what is to run starts it. */
	const bool starts =
		w->ladder.wanted && !w->ladder.kept && !w->ladder.suspended && !w->ladder.given_up;
	const bool shared = is_wanted(s, m, group) && (w->shared || starts || down);
	const bool gains = shared && !w->shared;
	w->shared = shared;
	if (gains)
		definitions_check(s, m, group);
}

static bool runs(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	return m->works.list[group].shared && m->powered && suspension_acts(s, m, group, 0) &&
	       !suspension_excuses(s, m, group) && !check_clock_lied(s, m);
}

void definitions_check(struct sim *s, const struct sim_machine *m, uint32_t group)
{
	if (!runs(s, m, group))
		return;
	for (uint32_t i = 0; i < s->o.machines; i++)
		for (uint32_t other = 0; other < s->c.groups.count && !s->failed; other++)
			if (other != group && runs(s, &s->machines[i], other))
				sim_fail(s,
					 "G20: one resource runs in group %" PRIu32 " on machine %" PRIu32
					 " and in group %" PRIu32 " on machine %u",
					 other, i, group, m->index);
}
