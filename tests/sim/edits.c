/* SPDX-License-Identifier: Apache-2.0 */
/* An operator who edits which groups and nodes there are, which nodes own a group, and which group has the address or
 * the disk of definitions.c. It asks at any moment, and again while it is refused: so a change is taken at the first
 * moment at which the leader allows it. */
#include "sim/sim.h"

#include <inttypes.h>

enum { PATIENCE_S = 15, AT_ONCE_MS = 4, SOON_MS = 40 };

static uint32_t any_machine(struct sim *s)
{
	return (uint32_t)sim_below(s, s->o.machines);
}

bool edits_submit(struct sim *s, struct sim_machine *at, const struct sim_text *text)
{
	const struct sim_text now = *texts_in_force(s, at);
	if (!operator_submit(s, at, text, 0))
		return false;
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		struct sim_moves *v = &s->c.groups.reasons[i];
		v->maintained = v->maintained || text->kept[i] != 0;
		v->removed = v->removed || !texts_has_group(s, text, i);
		v->moved = v->moved || definitions_has(s, text, i) != definitions_has(s, &now, i) ||
			   text->narrowed == i + 1;
	}
	return true;
}

/* ------------------------------------------------ edits */

static void set_present(const struct sim *s, struct sim_text *text, uint32_t group, bool present)
{
	const uint32_t bit = 1u << (s->c.groups.count - 1 - group);
	text->lacks = (uint8_t)(present ? text->lacks & ~bit : text->lacks | bit);
	if (!present)
		text->kept[group] = text->maintenance_ends[group] = 0;
}

static uint32_t twin_of(const struct sim *s, uint32_t group)
{
	return 2 * s->c.groups.count - 3 - group;
}

/* The node where it was online last. A group keeps at least one owner. */
static bool edit_owners(const struct sim *s, struct sim_text *text, uint32_t group)
{
	const struct sim_groups *c = &s->c.groups;
	const struct sim_text old = *text;
	const bool narrows = old.narrowed != group + 1 && c->machine[group] < s->o.machines &&
			     qd_set_count(c->owners[group]) > 1;
	text->narrowed = narrows ? (uint8_t)(group + 1) : 0;
	text->former_owner = narrows ? (uint8_t)s->machines[c->machine[group]].node_id : 0;
	return text->narrowed != old.narrowed;
}

/* False: the text is that way already. */
static bool edit(const struct sim *s, struct sim_text *text, enum sim_edit what, uint32_t group)
{
	if (what == SIM_EDIT_OWNERS)
		return edit_owners(s, text, group);
	uint8_t *holders = text->holders[definitions_thing(s, group)];
	const bool present = texts_has_group(s, text, group);
	if (what == SIM_EDIT_TAKE) {
		const bool had = (holders[0] | holders[1]) != 0;
		holders[0] = holders[1] = 0;
		return had;
	}
	if (what == SIM_EDIT_REMOVE || what == SIM_EDIT_ADD) {
		set_present(s, text, group, what == SIM_EDIT_ADD);
		return present != (what == SIM_EDIT_ADD);
	}
	const bool had = definitions_has(s, text, group);
	holders[1] = what == SIM_EDIT_SHARE ? holders[0] : 0;
	holders[0] = (uint8_t)(group + 1);
	if (what == SIM_EDIT_RENAME) {
		set_present(s, text, twin_of(s, group), false);
		set_present(s, text, group, true);
	}
	return !had;
}

/* ------------------------------------------------ wishes */

static void wish(struct sim *s, enum sim_edit what, uint32_t which)
{
	s->c.groups.wish =
		(struct sim_wish){.what = what, .which = which, .until_t = s->t + PATIENCE_S * SIM_S};
}

static void wish_after(struct sim *s, enum sim_edit first, uint32_t of, enum sim_edit what, uint32_t which)
{
	wish(s, first, of);
	s->c.groups.wish.then = what;
	s->c.groups.wish.then_which = which;
}

/* In one text, or in two that follow each other as fast as they may. */
static void wish_rename(struct sim *s, const struct sim_text *text)
{
	const uint32_t last = s->c.groups.count - 1;
	const uint32_t fresh = texts_has_group(s, text, last) ? last - 1 : last;
	if (sim_chance(s, 160))
		wish_after(s, SIM_EDIT_REMOVE, twin_of(s, fresh), SIM_EDIT_RENAME, fresh);
	else
		wish(s, SIM_EDIT_RENAME, fresh);
}

static void wish_give(struct sim *s)
{
	const struct sim_groups *c = &s->c.groups;
	const uint32_t group = c->instances + (uint32_t)sim_below(s, c->count - c->instances);
	if (sim_chance(s, 160))
		wish_after(s, SIM_EDIT_TAKE, group, SIM_EDIT_GIVE, group);
	else
		wish(s, sim_chance(s, 48) ? SIM_EDIT_SHARE : SIM_EDIT_GIVE, group);
}

static bool is_stuck(const struct sim *s, const struct sim_machine *m)
{
	for (uint32_t i = 0; i < s->c.groups.count; i++)
		if (suspension_is_stuck(s, m, i, false))
			return true;
	return false;
}

static void draw_wish(struct sim *s, const struct sim_machine *at)
{
	const struct sim_groups *c = &s->c.groups;
	const struct sim_text *text = texts_in_force(s, at);
	const uint32_t last = c->count - 1;
	if (fault_on(s, SIM_FAULT_CHANGE_NODES) && sim_chance(s, 2) && is_stuck(s, at))
		wish(s, SIM_EDIT_NODE, at->node_id);
	else if (c->twins && sim_chance(s, 24))
		wish_rename(s, text);
	else if (s->o.seed % 2 == 0 && c->count > c->instances && sim_chance(s, c->twins ? 8 : 32))
		wish_give(s);
	else if (last > 0 && sim_chance(s, 2))
		wish(s, texts_has_group(s, text, last) ? SIM_EDIT_REMOVE : SIM_EDIT_ADD, last);
	else if (s->o.seed % 3 != 2 && c->count > c->instances && sim_chance(s, 6))
		wish(s, SIM_EDIT_OWNERS, c->instances + (uint32_t)sim_below(s, c->count - c->instances));
}

/* The node that still stops what was taken from a group is lost to the others, or its quorumd or runner ends. */
void edits_trap(struct sim *s)
{
	struct sim_machine *m = &s->machines[any_machine(s)];
	bool stops = false;
	for (uint32_t i = 0; i < s->c.groups.count && m->process; i++)
		stops = stops || definitions_differ(s, m, i) ||
			(m->supervisor.list[i].is_armed && !texts_has_group(s, texts_applied(s, m), i));
	if (!stops || !sim_chance(s, 64))
		return;
	if (sim_chance(s, 64))
		cluster_trap_cut(s, m);
	else
		adoption_trap_change(s, m);
}

void edits_note_change(struct sim *s, const struct sim_machine *m, uint32_t group)
{
	if (m->supervisor.list[group].is_armed && !s->healed && sim_chance(s, 48))
		sim_push(s, s->t + sim_between(s, 1, SOON_MS) * SIM_MS, SIM_EV_LOOK, m->index,
			 SIM_LOOK_CHANGED, 0);
}

static void ask(struct sim *s, struct sim_machine *at)
{
	const struct sim_wish w = s->c.groups.wish;
	struct sim_text text = *texts_in_force(s, at);
	const bool done = w.what == SIM_EDIT_NODE
				  ? operator_remove(s, at, w.which)
				  : !edit(s, &text, w.what, w.which) || edits_submit(s, at, &text);
	s->cover->renamed += done && w.what == SIM_EDIT_RENAME;
	if (done)
		wish(s, w.then, w.then_which);
	else if (w.what == SIM_EDIT_GIVE && at->groups.lease.leads && sim_chance(s, 32))
		moves_by_hand(s, at); /* on its way a group is down everywhere */
	else
		edits_trap(s);
}

static bool has_wish(const struct sim *s)
{
	return s->c.groups.wish.what != SIM_EDIT_NONE && s->t < s->c.groups.wish.until_t && !s->healed;
}

void edits_poll(struct sim *s, struct sim_machine *at)
{
	if (!has_wish(s))
		draw_wish(s, at);
	if (has_wish(s))
		ask(s, at);
}

void edits_nudge(struct sim *s)
{
	if (has_wish(s))
		sim_push(s, s->t + sim_below(s, (sim_chance(s, 128) ? AT_ONCE_MS : SOON_MS) * SIM_MS),
			 SIM_EV_LOOK, 0, SIM_LOOK_EDIT, 0);
}

void edits_ask_again(struct sim *s)
{
	struct sim_machine *at = &s->machines[any_machine(s)];
	if (has_wish(s) && at->process)
		ask(s, at);
}

/* ------------------------------------------------ G23 */

void edits_check_removal(struct sim *s, const struct sim_machine *leader, uint64_t nodes)
{
	const struct qd_cluster *c = &leader->node.cluster;
	const uint64_t gone = c->leader.view.members & c->stored.header.votes.nodes & ~nodes;
	for (uint32_t id = qd_set_first(gone); id != 0; id = qd_set_next(gone, id)) {
		const struct sim_machine *m = &s->machines[id - 1];
		if (!m->process || c->leader.view.incarnation[id - 1] != m->config.incarnation)
			continue;
		for (uint32_t i = 0; i < s->c.groups.count; i++)
			for (uint32_t k = 0; k < s->c.groups.parts[i]; k++)
				if (once_acts(s, m, i, k) && texts_has_group(s, texts_applied(s, m), i))
					sim_fail(s,
						 "G23: node %" PRIu32 " is removed while group %" PRIu32
						 " acts there",
						 id, i);
	}
}
