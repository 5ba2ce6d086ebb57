/* SPDX-License-Identifier: Apache-2.0 */
/* The case is played on a model that is set like the cluster: once as it is most likely, then with each thing that is not known
 * in other ways. What differs between them is not promised. */
#include "group/groups_internal.h"
#include "tools/quorumctl/plan/model.h"
#include "tools/quorumctl/property.h"
#include "tools/quorumctl/machine.h"

#include <stdlib.h>

enum {
	RUNS = 16,	    /* for each doubt */
	SLOWEST = 7,	    /* rounds */
	LONG_WAIT = 1000,   /* rounds for the dead, in which all else settles */
	SHORT_WAIT = 32,    /* at most; it ends while others stop and start */
	FIRST_TOKEN = 1,    /* below that of any decision */
	BANNED_MS = 3600000 /* outlasts every simulation */
};

static bool has(uint32_t doubts, enum qd_doubt doubt)
{
	return (doubts >> doubt & 1) != 0;
}

static bool by_chance(struct qd_plan_model *s)
{
	return qd_rand_below(&s->rand, 2) != 0;
}

static uint32_t any_of(struct qd_plan_model *s, uint64_t nodes)
{
	uint32_t id = qd_set_first(nodes);
	for (uint64_t n = qd_rand_below(&s->rand, qd_set_count(nodes)); n > 0; n--)
		id = qd_set_next(nodes, id);
	return id;
}

static struct qd_group_slot *slot_of(const struct qd_plan_model *s, uint32_t node, uint32_t i)
{
	return qd_groups_find(&s->nodes[node]->groups, s->c->groups[i].id);
}

static struct qd_mono far_away(void)
{
	return qd_mono_add(QD_MONO_ZERO, qd_span_ms(BANNED_MS));
}

/* ------------------------------------------------ the cluster as it is */

static bool configure(struct qd_groups *g, const struct qd_conf *conf, const struct qd_table *table)
{
	const bool all = qd_groups_configure(g, table);
	g->config = conf->groups_digest;
	g->stale = false;
	g->drained = 0;
	for (uint32_t id = qd_set_next(conf->members, 0); id != 0; id = qd_set_next(conf->members, id))
		g->drained |= conf->nodes[id].drained ? qd_set_of(id) : 0;
	return all;
}

/* It has been online for so long that every ban is stale. */
static bool is_stable(const struct qd_facts_group *fact)
{
	const json_int_t since_ms = qd_prop_number(fact->shown, "since_unix_ms");
	return fact->node != 0 && since_ms > 0 && since_ms + QD_STABLE_MS <= qd_machine_unix_ms();
}

static void set_node(struct qd_plan_model *s, uint32_t id, const struct qd_groups *configured)
{
	const struct qd_facts *f = s->c->facts;
	struct qd_groups *g = &s->nodes[id]->groups;
	*g = *configured;
	g->node_id = id;
	g->hour = f->hour;
	g->probed = g->seen = true;
	g->able = f->members & ~f->votes.paused;
	g->spread = g->config;
	for (uint32_t i = 0; i < f->config.groups->group_count; i++) {
		struct qd_group_slot *slot = slot_of(s, id, i);
		struct qd_plan_model_instance *w = &s->nodes[id]->instances[i];
		slot->mine = slot->ordered = f->groups[i].node == id;
		slot->is = w->is = w->next = slot->mine ? QD_GROUP_IS_ONLINE : QD_GROUP_IS_OFFLINE;
		slot->token = FIRST_TOKEN;
		slot->access = qd_case_is_doubted(s->c, i, id) ? QD_ACCESS_SHAKY : QD_ACCESS_UNKNOWN;
		slot->banned_until = qd_set_has(f->groups[i].gave_up, id) ? far_away() : QD_MONO_ZERO;
		slot->bans.stale = is_stable(&f->groups[i]) ? qd_set_all() : 0;
	}
}

/* Those that it is together with run without it. */
static bool is_left_behind(const struct qd_plan_model *s, uint32_t i)
{
	const struct qd_facts *f = s->c->facts;
	const struct qd_group_slot *slot = slot_of(s, s->leader, i);
	for (uint32_t k = 0; f->groups[i].node == 0 && slot->wanted && k < f->config.groups->group_count; k++)
		if (qd_groups_set_has(&slot->together, k) && f->groups[k].node != 0)
			return true;
	return false;
}

/* As a leader has it that has led for a while. A new one does not know who was left behind. */
static struct qd_group_plan plan_of(uint32_t node)
{
	if (node == 0)
		return (struct qd_group_plan){0};
	return (struct qd_group_plan){.node = node,
				      .named_node = node,
				      .decided = FIRST_TOKEN,
				      .named = FIRST_TOKEN,
				      .heard = true,
				      .inside = true,
				      .may_run = qd_set_of(node),
				      .online = qd_set_of(node)};
}

/* False: the rules would not leave it so. */
static bool set_model(struct qd_plan_model *s, struct qd_groups *scratch)
{
	const struct qd_facts *f = s->c->facts;
	const uint32_t count = f->config.groups->group_count;
	qd_groups_init(scratch, f->leader);
	(void)configure(scratch, &f->config.conf, f->config.groups); /* one table always has room */
	for (uint32_t id = qd_set_next(s->alive, 0); id != 0; id = qd_set_next(s->alive, id))
		set_node(s, id, scratch);
	qd_plan_model_membership(s, f->leader, &f->votes);
	s->nodes[s->leader]->groups.led = s->nodes[s->leader]->groups.lease.epoch;
	for (uint32_t i = 0; i < count; i++) {
		struct qd_group_slot *slot = slot_of(s, s->leader, i);
		slot->plan = plan_of(f->groups[i].node);
		slot->plan.left_behind = s->c->kind != QD_CASE_PLACEMENT && is_left_behind(s, i);
		slot->joined = s->c->kind == QD_CASE_PLACEMENT ? s->alive : 0;
		if (f->groups[i].held)
			slot->failovers = (struct qd_failovers){.held = true, .until = far_away()};
	}
	if (s->c->kind == QD_CASE_PLACEMENT)
		return true; /* settling is the case itself */
	bool like = qd_plan_model_settle(s);
	for (uint32_t i = 0; i < count; i++) {
		struct qd_group_slot *slot = slot_of(s, s->leader, i);
		slot->plan.left_behind = slot->plan.left_behind && slot->shown.why != QD_WHY_AFTER;
		like = like && slot->plan.node == f->groups[i].node &&
		       (slot->plan.node == 0 || !s->nodes[slot->plan.node]->instances[i].stopped);
	}
	return like;
}

/* ------------------------------------------------ what is not known */

/* On the leader only those nodes can have come unnoticed by which it would not have acted yet. */
static void vary_came(struct qd_plan_model *s, uint32_t i, uint64_t came)
{
	const struct qd_groups *g = &s->nodes[s->leader]->groups;
	struct qd_group_slot *slot = slot_of(s, s->leader, i);
	for (uint32_t id = qd_set_next(s->alive, 0); id != 0; id = qd_set_next(s->alive, id))
		slot_of(s, id, i)->joined = id != s->leader ? came : 0;
	for (uint32_t id = qd_set_next(came, 0); id != 0; id = qd_set_next(came, id)) {
		slot->joined |= qd_set_of(id);
		if (slot->plan.node != 0 ? qd_place_where(g, slot) != slot->plan.node
					 : slot->plan.left_behind && qd_colocation_of(g, slot).may != 0)
			slot->joined &= ~qd_set_of(id);
	}
}

static void vary_past(struct qd_plan_model *s, uint32_t i, uint32_t run)
{
	struct qd_group_slot *slot = slot_of(s, s->leader, i);
	struct qd_group_plan *l = &slot->plan;
	if (l->node == 0 && slot->wanted) {
		const uint32_t last = any_of(s, s->alive);
		l->from = run % 3 == 0 ? last : 0;
		l->left = run % 3 == 1 ? qd_set_of(last) : 0;
		l->back = run % 3 == 2 && slot->constrained ? last : 0;
		l->left_behind = l->left_behind || (is_left_behind(s, i) && by_chance(s));
	}
	vary_came(s, i, run == 0 ? s->alive : s->alive & qd_rand_u64(&s->rand));
}

static void vary_group(struct qd_plan_model *s, uint32_t i, uint32_t doubts, uint32_t run)
{
	const struct qd_facts_group *fact = &s->c->facts->groups[i];
	const uint64_t perhaps = has(doubts, QD_DOUBT_GAVE_UP) ? fact->perhaps : 0;
	for (uint32_t id = qd_set_next(perhaps, 0); id != 0; id = qd_set_next(perhaps, id)) {
		struct qd_group_slot *slot = slot_of(s, id, i);
		struct qd_group_plan *l = &slot_of(s, s->leader, i)->plan;
		const bool banned = run == 0 || (run > 1 && by_chance(s)); /* all, none, some */
		slot->banned_until = banned ? far_away() : QD_MONO_ZERO;
		l->gave_up = banned ? l->gave_up | qd_set_of(id) : l->gave_up & ~qd_set_of(id);
		l->banned = banned ? l->banned | qd_set_of(id) : l->banned & ~qd_set_of(id);
	}
	if (has(doubts, QD_DOUBT_FAILOVERS) && !fact->held && (run == 0 || by_chance(s)))
		slot_of(s, s->leader, i)->failovers = (struct qd_failovers){
			.count = fact->failovers, .held = fact->failed, .until = far_away()};
	if (has(doubts, QD_DOUBT_PAST))
		vary_past(s, i, run);
}

/* Nodes that have come are remembered for every group, also while its configuration makes no use of that. */
static bool minds_came(const struct qd_table *table)
{
	const struct qd_groups_set none = {{0}};
	for (uint32_t i = 0; i < table->group_count; i++) {
		const struct qd_table_group *g = &qd_table_groups(table)[i];
		if (g->failback != 0 || memcmp(&g->together, &none, sizeof(none)) != 0)
			return true;
	}
	return false;
}

static uint32_t doubts_of(const struct qd_case *c)
{
	const struct qd_facts *f = c->facts;
	uint32_t doubts = 1u << QD_DOUBT_ORDER;
	if (f->offline)
		return doubts; /* there is no past */
	for (uint32_t i = 0; i < f->config.groups->group_count; i++) {
		const struct qd_table_group *t = &qd_table_groups(f->config.groups)[i];
		doubts |= f->groups[i].perhaps != 0 ? 1u << QD_DOUBT_GAVE_UP : 0;
		doubts |= f->groups[i].failovers != 0 ? 1u << QD_DOUBT_FAILOVERS : 0;
		doubts |= f->groups[i].node == 0 && t->wanted != 0 ? 1u << QD_DOUBT_PAST : 0;
	}
	if (minds_came(f->config.groups) || minds_came(c->table))
		doubts |= 1u << QD_DOUBT_PAST;
	if (c->may_lapse)
		doubts |= 1u << QD_DOUBT_LAPSE;
	return doubts;
}

/* ------------------------------------------------ it happens */

/* `first`: the wait for the dead is longer than all else. */
static void regroup(struct qd_plan_model *s, bool first)
{
	const struct qd_case *c = s->c;
	const uint32_t leader = c->facts->leader;
	s->free_at = s->round +
		     (first || by_chance(s) ? LONG_WAIT : (uint32_t)qd_rand_below(&s->rand, SHORT_WAIT));
	qd_plan_model_membership(s, qd_set_has(s->alive, leader) ? leader : any_of(s, s->alive), &c->votes);
}

static void node_dies(struct qd_plan_model *s, bool lapses, bool first)
{
	const struct qd_case *c = s->c;
	if (c->members == s->alive)
		return; /* it is down already */
	s->alive = c->members;
	if (lapses || c->quorum == QD_CASE_NO) {
		const bool only_some =
			c->may_lapse && by_chance(s); /* each lease ends at an instant of its own */
		qd_plan_model_membership(s, 0, &c->votes);
		for (uint32_t id = qd_set_next(s->alive, 0); id != 0; id = qd_set_next(s->alive, id))
			s->nodes[id]->groups.lease.held = only_some && by_chance(s);
		for (uint32_t n = 2 + qd_plan_model_delay(s); n > 0; n--)
			(void)qd_plan_model_round(s); /* what has not stopped by then goes on with it */
	}
	if (c->quorum != QD_CASE_NO)
		regroup(s, first);
}

/* One of its resources is new, and so has to be started. */
static bool has_new_resource(const struct qd_case *c, uint32_t i)
{
	const struct qd_table *old = c->facts->config.groups;
	const struct qd_table_group *g = qd_table_find(c->table, c->groups[i].id);
	for (uint32_t k = 0; k < g->count; k++) {
		const struct qd_table_resource *r = &qd_table_resources(c->table)[g->first + k];
		if (r->rule.off == 0 &&
		    qd_table_find_same(old, &qd_table_groups(old)[i], c->table, r) == QD_RESOURCES_MAX)
			return true;
	}
	return false;
}

static bool takes_config(struct qd_plan_model *s, uint32_t node)
{
	const struct qd_case *c = s->c;
	const bool all = configure(&s->nodes[node]->groups, c->conf, c->table);
	for (uint32_t i = 0; i < c->count; i++) {
		if (i >= c->facts->config.groups->group_count)
			qd_plan_model_report(s, node, i, QD_GROUP_IS_STOPPING,
					     QD_GROUP_IS_OFFLINE); /* it is probed */
		if (!c->groups[i].changed || s->nodes[node]->instances[i].is != QD_GROUP_IS_ONLINE ||
		    !(has_new_resource(c, i) || by_chance(s)))
			continue;
		if (qd_table_is_used(c->table, qd_table_find(c->table, c->groups[i].id)))
			qd_plan_model_report(s, node, i, QD_GROUP_IS_WAITING, QD_GROUP_IS_WAITING);
		else
			qd_plan_model_report(s, node, i, QD_GROUP_IS_STARTING, QD_GROUP_IS_ONLINE);
	}
	return all;
}

/* Pauses are in force at once; each node has the groups a moment later. False: there is no room for all. */
static bool config_comes(struct qd_plan_model *s, bool first)
{
	const struct qd_case *c = s->c;
	uint32_t at[QD_NODES_MAX + 1] = {0};
	bool all = true;
	if (c->members != s->alive) {
		s->alive = c->members;
		regroup(s, first);
	}
	for (uint32_t id = qd_set_next(s->alive, 0); id != 0; id = qd_set_next(s->alive, id)) {
		struct qd_groups *g = &s->nodes[id]->groups;
		g->stale = true;
		g->lease.nodes = c->votes.nodes;
		g->lease.paused = c->votes.paused;
		at[id] = qd_plan_model_delay(s);
	}
	for (uint32_t n = 0; n <= s->slowest; n++) {
		(void)qd_plan_model_round(s); /* it is settled afterwards */
		for (uint32_t id = qd_set_next(s->alive, 0); id != 0; id = qd_set_next(s->alive, id))
			all = (at[id] != n || takes_config(s, id)) && all;
	}
	return all;
}

static bool play(struct qd_plan_model *s, uint32_t doubts, uint32_t run)
{
	const struct qd_case *c = s->c;
	const bool first = doubts == 0;
	bool all = true;
	s->slowest = run % 4 == 0 ? 0 : run % 4 == 1 ? 2 : SLOWEST;
	for (uint32_t i = 0; i < c->facts->config.groups->group_count; i++)
		vary_group(s, i, doubts, run);
	if (c->kind == QD_CASE_NODE_DIES)
		node_dies(s, c->lapses || (has(doubts, QD_DOUBT_LAPSE) && run % 3 != 2), first);
	else if (c->kind == QD_CASE_GROUP_FAILS && qd_case_gives_up(c))
		qd_plan_model_report(s, c->groups[c->group].from, c->group, QD_GROUP_IS_STOPPING,
				     QD_GROUP_IS_FAILED);
	else if (c->kind == QD_CASE_CONFIG)
		all = config_comes(s, first);
	else if (c->kind == QD_CASE_PLACEMENT && c->quorum == QD_CASE_NO)
		qd_plan_model_membership(s, 0, &c->votes);
	return qd_plan_model_settle(s) && all;
}

/* ------------------------------------------------ what came of it */

static struct qd_case_outcome outcome_of(const struct qd_plan_model *s, uint32_t i)
{
	const struct qd_group_slot *slot = s->leader != 0 ? slot_of(s, s->leader, i) : NULL;
	struct qd_case_outcome outcome = {.why = slot != NULL ? (enum qd_group_why)slot->shown.why
							      : QD_WHY_NONE};
	for (uint32_t id = qd_set_next(s->alive, 0); id != 0; id = qd_set_next(s->alive, id)) {
		const struct qd_plan_model_instance *w = &s->nodes[id]->instances[i];
		outcome.node = w->is == QD_GROUP_IS_ONLINE ? id : outcome.node;
		outcome.stopped = outcome.stopped || w->stopped;
	}
	return outcome;
}

static void note(struct qd_case *c, const struct qd_plan_model *s, uint32_t doubts)
{
	for (uint32_t i = 0; i < c->count; i++) {
		struct qd_case_group *g = &c->groups[i];
		const struct qd_case_outcome outcome = outcome_of(s, i);
		const bool in_place = outcome.node != 0 && outcome.node == g->from;
		bool *seen = outcome.node == 0 ? &g->nowhere
			     : !in_place       ? NULL
			     : outcome.stopped ? &g->restarts
					       : &g->stays;
		if (seen != NULL ? !*seen : !qd_set_has(g->nodes, outcome.node))
			g->doubts |= doubts;
		if (seen != NULL)
			*seen = true;
		g->nodes |= outcome.node != 0 ? qd_set_of(outcome.node) : 0;
		g->outcome = doubts == 0 ? outcome : g->outcome;
	}
}

static bool differs(const struct qd_case *c, const struct qd_table_group *was)
{
	const struct qd_table *old = c->facts->config.groups;
	const struct qd_table_group *is = qd_table_find(c->table, was->id);
	if (is == NULL || !qd_table_same_group(old, was, c->table, is, false))
		return is != NULL;
	for (uint32_t k = 0; k < is->count; k++) {
		const struct qd_resource_rule *a = &qd_table_resources(old)[was->first + k].rule;
		const struct qd_resource_rule *b = &qd_table_resources(c->table)[is->first + k].rule;
		if (a->off != b->off || a->needs != b->needs)
			return true;
	}
	return false;
}

static void list_groups(struct qd_case *c)
{
	const struct qd_table *old = c->facts->config.groups;
	c->count = 0;
	for (uint32_t i = 0; i < old->group_count; i++) {
		const struct qd_table_group *g = &qd_table_groups(old)[i];
		c->groups[c->count++] = (struct qd_case_group){.id = g->id,
							       .name = qd_table_text(old, g->name),
							       .from = c->facts->groups[i].node,
							       .changed = differs(c, g)};
	}
	for (uint32_t i = 0; i < c->table->group_count; i++) {
		const struct qd_table_group *g = &qd_table_groups(c->table)[i];
		if (qd_table_find(old, g->id) == NULL)
			c->groups[c->count++] =
				(struct qd_case_group){.id = g->id, .name = qd_table_text(c->table, g->name)};
	}
}

/* On a copy of the model, whose nodes are in `copies`. */
static void simulate(struct qd_case *c, const struct qd_plan_model *set, struct qd_plan_model_node *copies,
		     uint32_t doubts)
{
	for (uint32_t run = 0; run < (doubts != 0 ? RUNS : 1); run++) {
		struct qd_plan_model s = *set;
		struct qd_plan_model_node *next = copies;
		for (uint32_t id = qd_set_next(s.alive, 0); id != 0; id = qd_set_next(s.alive, id)) {
			*next = *set->nodes[id];
			s.nodes[id] = next++;
		}
		s.rand = (struct qd_rand){(uint64_t)doubts * RUNS + run};
		c->endless = !play(&s, doubts, run) || c->endless;
		note(c, &s, doubts);
	}
}

bool qd_case_simulate(struct qd_case *c)
{
	static struct qd_groups rules; /* too large for the stack */
	struct qd_plan_model set = {.c = c, .alive = c->facts->members};
	const uint32_t doubts = doubts_of(c);
	struct qd_plan_model_node *all = calloc(2 * (size_t)qd_set_count(set.alive), sizeof(*all));
	struct qd_plan_model_node *copies = all;
	if (all == NULL)
		return false;
	for (uint32_t id = qd_set_next(set.alive, 0); id != 0; id = qd_set_next(set.alive, id))
		set.nodes[id] = copies++;
	list_groups(c);
	c->unlike = !set_model(&set, &rules);
	if (c->kind == QD_CASE_CONFIG) {
		const struct qd_proposal p = {
			.old = c->facts->config.groups, .fresh = c->table, .nodes = c->conf->members};
		c->objection =
			qd_change_validate(&set.nodes[set.leader]->groups, &p, qd_plan_model_time(set.round));
	}
	simulate(c, &set, copies, 0);
	for (uint32_t doubt = 0; doubt < QD_DOUBT_COUNT && !c->endless; doubt++)
		if (has(doubts, (enum qd_doubt)doubt))
			simulate(c, &set, copies, 1u << doubt);
	if (qd_set_count(doubts) > 2 && !c->endless) /* the order varies in all of them */
		simulate(c, &set, copies, doubts);
	free(all);
	qd_groups_init(&rules, c->facts->leader);
	(void)configure(&rules, c->conf, c->table); /* one table always has room */
	c->rules = &rules;
	return true;
}
