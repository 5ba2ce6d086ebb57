/* SPDX-License-Identifier: Apache-2.0 */
/* What the text of a configuration says of groups, and how it takes effect on a node, as in src/daemon/shell_cluster.c: the one
 * in the node's own store is read, which takes its time, and then applied. No other way leads to a node's table. */
#include "sim/sim.h"

#include "base/crc32c.h"

#include <string.h>

enum { READ_MAX_MS = 800, UNUSABLE_AGAIN_MS = 1000 };

const struct sim_text *texts_in_force(const struct sim *s, const struct sim_machine *m)
{
	return &s->room.texts[m->reader.in_force];
}

const struct sim_text *texts_applied(const struct sim *s, const struct sim_machine *m)
{
	return &s->room.texts[m->reader.applied];
}

bool texts_has_group(const struct sim *s, const struct sim_text *text, uint32_t group)
{
	const uint32_t from_end = s->c.groups.count - 1 - group;
	return from_end > 1 || (text->lacks >> from_end & 1) == 0;
}

static uint32_t former_owner(const struct sim_text *text, uint32_t group)
{
	return text->narrowed == group + 1 ? text->former_owner : 0;
}

uint64_t texts_owners(const struct sim *s, const struct sim_text *text, uint32_t group)
{
	const uint32_t former = former_owner(text, group);
	return s->c.groups.owners[group] & ~(former != 0 ? qd_set_of(former) : 0);
}

uint32_t texts_first_preferred(const struct sim *s, const struct sim_text *text, uint32_t group)
{
	const struct qd_table *table = supervisor_table_of(s, text);
	if (group >= table->group_count)
		return 0;
	const uint8_t *preferred = qd_table_groups(table)[group].preferred;
	return preferred[preferred[0] == former_owner(text, group) ? 1 : 0];
}

/* No group has more than two preferred owners. */
static void drop_owner(const struct sim *s, const struct sim_text *text, struct qd_table_group *group)
{
	const bool keeps_both =
		group->preferred[0] != text->former_owner && group->preferred[1] != text->former_owner;
	group->owners = texts_owners(s, text, group->line);
	group->preferred[0] = (uint8_t)texts_first_preferred(s, text, group->line);
	group->preferred[1] = keeps_both ? group->preferred[1] : 0;
}

/* As qd_groups_digest(): the same groups have the same one, in whichever configuration. */
static uint32_t texts_digest(const struct sim_text *text)
{
	return qd_crc32c(0, text, sizeof(*text)) | 1;
}

uint64_t texts_applied_digest(const struct sim_machine *m)
{
	return m->reader.used[m->reader.applied];
}

/* The last one takes its place, and no relation names either. */
static void drop_first_twin(const struct sim *s, struct qd_table *t)
{
	struct qd_table_group *twin = (struct qd_table_group *)(void *)(t + 1) + s->c.groups.count - 2;
	t->group_count--;
	t->bytes -= (uint32_t)sizeof(*twin);
	memmove(twin, twin + 1, t->bytes - (size_t)((char *)twin - (char *)t));
}

/* Valid until the next one in that place. */
static const struct qd_table *table_of(struct sim *s, const struct sim_text *text, uint32_t place)
{
	const struct qd_table *base = supervisor_table_of(s, text);
	struct qd_table *t = memcpy(s->room.made[place], base, base->bytes);
	struct qd_table_group *groups = (struct qd_table_group *)(void *)(t + 1);
	struct qd_table_resource *resources = (void *)(groups + t->group_count);
	t->config = texts_digest(text);
	for (uint32_t i = 0; i < t->group_count; i++) {
		groups[i].wanted = text->off != i + 1;
		groups[i].maintenance = text->kept[i];
		groups[i].maintenance_ends = text->maintenance_ends[i];
		if (text->narrowed == i + 1)
			drop_owner(s, text, &groups[i]);
		if (definitions_has(s, text, i)) {
			const uint32_t thing = definitions_thing(s, i);
			resources[groups[i].first].parameters = supervisor_shared_parameters();
			resources[groups[i].first].claims[0] = thing << 1 | QD_CLAIM_NETWORK;
		}
	}
	if ((text->lacks & 2) != 0)
		drop_first_twin(s, t);
	return t;
}

/* ------------------------------------------------ on a node */

static void look_in(struct sim *s, const struct sim_machine *m, uint64_t ms)
{
	sim_push(s, s->t + ms * SIM_MS, SIM_EV_GROUPS, m->index, 0, m->life);
}

static void begin_reading(struct sim *s, struct sim_machine *m)
{
	m->reader.busy = true;
	m->reader.reads = m->reader.in_force;
	look_in(s, m, sim_between(s, 1, sim_chance(s, 128) ? 20 : READ_MAX_MS));
}

static bool changes_group(const struct sim *s, const struct sim_text *old, const struct sim_text *text,
			  uint32_t group)
{
	return (old->off == group + 1) != (text->off == group + 1) ||
	       former_owner(old, group) != former_owner(text, group) ||
	       texts_has_group(s, old, group) != texts_has_group(s, text, group) ||
	       definitions_has(s, old, group) != definitions_has(s, text, group);
}

void texts_send_table(struct sim *s, struct sim_machine *m)
{
	if (!m->node.retires)
		supervisor_send_table(s, m, table_of(s, texts_applied(s, m), 0));
}

static void configure(struct sim *s, struct sim_machine *m, uint32_t body)
{
	const struct sim_text *text = &s->room.texts[body];
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		if (texts_applied(s, m)->kept[i] != 0)
			m->supervisor.list[i].maintained_t = s->t;
		if (!texts_has_group(s, texts_applied(s, m), i))
			m->supervisor.list[i].removed_t = s->t;
		if (changes_group(s, texts_applied(s, m), text, i)) {
			spared_note_order(s, i);
			edits_note_change(s, m, i);
		}
		maintain_note_text(s, m, text, i);
		/* A node that becomes an owner again takes the group for a new one. */
		for (uint32_t k = 0; former_owner(texts_applied(s, m), i) == m->node_id && k < SIM_PARTS_MAX;
		     k++)
			m->supervisor.list[i].scopes[k].waits_in = 0;
		const struct qd_group_slot *slot = qd_groups_find(&m->groups, s->c.groups.ids[i]);
		if (slot != NULL && !definitions_has(s, texts_applied(s, m), i))
			definitions_excuse(s, i, slot->plan.decided);
	}
	m->reader.applied = body;
	m->reader.used[body] = texts_digest(text);
	edits_nudge(s);
	sim_log_add(s, SIM_LOG_OPERATOR, m->index, 5, body, 0, 0);
	const struct qd_table *table = table_of(s, text, 0);
	moves_note_table(s, m, table);
	const bool all = qd_groups_configure(&m->groups, table);
	qd_assert(all);
	texts_send_table(s, m);
}

/* It is read once more, as if it had just come. */
void texts_process_starts(struct sim *s, struct sim_machine *m)
{
	m->reader.in_force = store_text_number(s->c.stores[m->index].durable.header.digest);
	m->reader.holds = false;
	memset(m->reader.used, 0, sizeof(m->reader.used));
	configure(s, m, m->reader.in_force);
	begin_reading(s, m);
}

void texts_durable(struct sim *s, struct sim_machine *m, uint32_t body)
{
	const bool is_new = body != m->reader.in_force;
	m->reader.in_force = body;
	if (is_new && !m->reader.busy)
		begin_reading(s, m);
}

static bool has_newer(const struct sim_machine *m)
{
	return m->reader.busy || m->node.cluster.condition.bad_config;
}

bool texts_are_stale(const struct sim_machine *m)
{
	return has_newer(m) || m->reader.holds;
}

static void apply(struct sim *s, struct sim_machine *m, uint32_t body)
{
	m->reader.holds = false;
	configure(s, m, body);
}

/* As qd_shell_groups_offer(). */
static void offer(struct sim *s, struct sim_machine *m, uint32_t body)
{
	struct sim_reader *r = &m->reader;
	uint32_t *last = r->holds ? &r->held : &r->applied;
	const struct sim_text *text = &s->room.texts[body];
	if (memcmp(&s->room.texts[*last], text, sizeof(*text)) == 0) {
		r->used[body] = r->used[*last];
		*last = body;
	} else if (qd_groups_begins_maintenance(&m->groups, table_of(s, text, 0))) {
		r->holds = true;
		r->held = body;
	} else {
		apply(s, m, body);
	}
}

void texts_stepped(struct sim *s, struct sim_machine *m)
{
	const struct sim_reader *r = &m->reader;
	if (r->holds && !has_newer(m) &&
	    qd_groups_is_agreed(&m->groups, texts_digest(&s->room.texts[r->held])))
		apply(s, m, r->held);
}

void texts_read(struct sim *s, struct sim_machine *m)
{
	struct sim_reader *r = &m->reader;
	if (m->node.cluster.condition.bad_config) { /* it goes on with what it had */
		r->reads = r->in_force;
		look_in(s, m, UNUSABLE_AGAIN_MS);
		return;
	}
	offer(s, m, r->reads);
	r->busy = false;
	if (r->reads != r->in_force)
		begin_reading(s, m);
	host_step(s, m, &(struct qd_event){.kind = QD_EVENT_TIMEOUT});
}

/* ------------------------------------------------ changes */

static bool is_needed(const struct sim_machine *m, uint64_t digest)
{
	const struct qd_table by = {.config = digest};
	return digest != texts_applied_digest(m) && qd_change_needs(&m->groups, &by);
}

/* As qd_shell_groups_validate(). */
static bool objects(struct sim *s, const struct sim_machine *m, struct qd_proposal p, bool leads)
{
	const struct sim_reader *r = &m->reader;
	const uint32_t old = m->node.cluster.condition.bad_config ? r->in_force
			     : r->holds				  ? r->held
								  : r->applied;
	p.behind = (r->busy || r->holds) && !m->node.cluster.condition.bad_config;
	p.old = table_of(s, &s->room.texts[old], 0);
	struct qd_objection o = {.kind = QD_OBJECTION_NONE};
	if (leads)
		o = qd_change_validate(&m->groups, &p, (struct qd_mono){host_local(s, m)});
	for (uint32_t body = 0; body < s->c.facts.bodies && o.kind == QD_OBJECTION_NONE; body++)
		if (body == r->applied || (r->used[body] != 0 && is_needed(m, r->used[body])))
			o = qd_change_validate_local(&m->groups, &p, table_of(s, &s->room.texts[body], 2));
	s->cover->objections[o.kind]++;
	return o.kind != QD_OBJECTION_NONE;
}

/* As src/daemon/orders/operator.c and orders/precheck.c. */
bool texts_are_refused(struct sim *s, struct sim_machine *m, const struct sim_text *fresh,
		       struct qd_proposal p)
{
	const struct qd_cluster *c = &m->node.cluster;
	if (c->state != QD_CLUSTER_LEADING)
		return false; /* the core refuses */
	const uint64_t others = c->leader.view.members & ~qd_set_of(m->node_id);
	p.fresh = table_of(s, fresh, 1);
	p.unasked = others & ~c->hears;
	for (uint32_t id = qd_set_first(others & c->hears); id != 0;
	     id = qd_set_next(others & c->hears, id)) {
		const struct sim_machine *member = &s->machines[id - 1];
		if (!member->process || objects(s, member, p, false))
			return true;
	}
	if (objects(s, m, p, true))
		return true;
	edits_check_removal(s, m, p.nodes);
	return false;
}
