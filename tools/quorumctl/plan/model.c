/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/quorumctl/plan/model.h"

#include "codec/qdisk.h"
#include "group/groups_internal.h"
#include "tools/quorumctl/ctl.h"

enum {
	ROUND_US = 100,	   /* so that all rounds together are shorter than any time of a configuration */
	ROUNDS_MAX = 8000, /* 256 groups, one after the other, each stopped and started at the slowest */
	WHOLE_ROUNDS = 32, /* enough for all but long chains */
	QUIET_ROUNDS = 3,  /* a decision goes to a member, and its answer comes back and is processed */
};

struct qd_mono qd_plan_model_time(uint32_t round)
{
	return qd_mono_add(QD_MONO_ZERO, qd_span_us((int64_t)round * ROUND_US));
}

uint32_t qd_plan_model_delay(struct qd_plan_model *s)
{
	return (uint32_t)qd_rand_below(&s->rand, s->slowest + 1);
}

static struct qd_groups_context context_of(struct qd_plan_model *s, uint32_t node, struct qd_actions *out)
{
	out->count = out->send_count = 0;
	return (struct qd_groups_context){
		.g = &s->nodes[node]->groups, .now = qd_plan_model_time(s->round), .out = out};
}

void qd_plan_model_membership(struct qd_plan_model *s, uint32_t leader, const struct qd_votes *votes)
{
	s->leader = leader;
	s->views++;
	for (uint32_t id = qd_set_next(s->alive, 0); id != 0; id = qd_set_next(s->alive, id))
		s->nodes[id]->groups.lease = (struct qd_node_lease){
			.epoch = leader != 0 ? qd_epoch_make(s->views * QD_VIEW_COUNTERS, leader) : 0,
			.members = leader != 0 ? s->alive : 0,
			.nodes = votes->nodes,
			.paused = votes->paused,
			.leader = leader,
			.held = leader != 0,
			.breaks = s->nodes[id]->groups.lease.breaks,
			.leads = id == leader,
			.free_at = id == leader ? qd_plan_model_time(s->free_at) : QD_NEVER,
		};
}

/* ------------------------------------------------ runners */

static void report(struct qd_plan_model *s, uint32_t node, uint32_t i)
{
	const struct qd_plan_model_instance *w = &s->nodes[node]->instances[i];
	struct qd_groups_context t = {.g = &s->nodes[node]->groups, .now = qd_plan_model_time(s->round)};
	const struct qd_event ev = {
		.kind = QD_EVENT_GROUP_IS,
		.u.group_is = {.group = s->c->groups[i].id, .is = (uint32_t)w->is, .turn = w->turn},
	};
	qd_groups_report(&t, &ev);
}

void qd_plan_model_report(struct qd_plan_model *s, uint32_t node, uint32_t i, enum qd_group_is is,
			  enum qd_group_is next)
{
	struct qd_plan_model_instance *w = &s->nodes[node]->instances[i];
	w->stopped = w->stopped || (is == QD_GROUP_IS_STOPPING && qd_group_is_active(w->is));
	w->is = is;
	w->next = next;
	w->due = next != is ? s->round + 1 + qd_plan_model_delay(s) : 0;
	report(s, node, i);
}

static void obey(struct qd_plan_model *s, uint32_t node, const struct qd_action *a)
{
	uint32_t i = 0;
	while (i < s->c->count && s->c->groups[i].id != a->u.run.group)
		i++;
	qd_assert(i < s->c->count);
	struct qd_plan_model_instance *w = &s->nodes[node]->instances[i];
	const enum qd_group_is up = a->u.run.early ? QD_GROUP_IS_RECOVERING : QD_GROUP_IS_ONLINE;
	const enum qd_group_is down =
		w->next == QD_GROUP_IS_FAILED ? QD_GROUP_IS_FAILED : QD_GROUP_IS_OFFLINE;
	w->turn = a->u.run.turn;
	if (a->kind == QD_ACTION_RUN)
		qd_plan_model_report(s, node, i, w->is == up ? up : QD_GROUP_IS_STARTING, up);
	else
		qd_plan_model_report(s, node, i, qd_group_may_run(w->is) ? QD_GROUP_IS_STOPPING : down, down);
}

/* True: something is under way, or was until now. */
static bool advance_instance(struct qd_plan_model *s, uint32_t node, uint32_t i)
{
	const struct qd_plan_model_instance *w = &s->nodes[node]->instances[i];
	const bool busy = w->due != 0;
	if (busy && w->due <= s->round)
		qd_plan_model_report(s, node, i, w->next, w->next);
	return busy;
}

/* ------------------------------------------------ steps and messages */

static void carry_out(struct qd_plan_model *s, uint32_t node, const struct qd_actions *out)
{
	for (uint32_t i = 0; i < out->count; i++)
		if (out->list[i].kind == QD_ACTION_RUN || out->list[i].kind == QD_ACTION_HALT)
			obey(s, node, &out->list[i]);
}

static void receive(struct qd_plan_model *s, uint32_t from, struct qd_msg *m, struct qd_actions *out)
{
	struct qd_groups_context t = context_of(s, m->to, out);
	const struct qd_event ev = {.kind = QD_EVENT_MESSAGE, .u.message.message = m};
	m->from = from;
	qd_groups_receive(&t, &ev, true);
	carry_out(s, m->to, out);
}

static void deliver(struct qd_plan_model *s, uint32_t node, struct qd_actions *sent)
{
	static struct qd_actions answered, unanswered; /* too large for the stack */
	carry_out(s, node, sent);
	for (uint32_t i = 0; i < sent->send_count; i++) {
		receive(s, node, &sent->sends[i], &answered);
		for (uint32_t k = 0; k < answered.send_count; k++)
			receive(s, sent->sends[i].to, &answered.sends[k], &unanswered);
	}
}

static void step(struct qd_plan_model *s, uint32_t node)
{
	static struct qd_actions sent; /* too large for the stack */
	const struct qd_event ev = {.kind = QD_EVENT_TIMEOUT};
	struct qd_groups_context t = context_of(s, node, &sent);
	qd_groups_tick(&t, &ev, true);
	deliver(s, node, &sent);
}

/* It changes with whatever the leader decides or waits for. */
static uint64_t add_to_digest(uint64_t sum, const struct qd_group_slot *slot)
{
	const uint64_t parts[] = {slot->shown.token,	  slot->shown.why,    slot->shown.is,
				  slot->plan.target,	  slot->plan.may_run, slot->plan.reported,
				  slot->plan.left_behind, slot->plan.blocked, slot->plan.banned};
	for (size_t k = 0; k < QD_COUNT(parts); k++)
		sum = (sum ^ parts[k]) * UINT64_C(0x100000001b3); /* FNV's prime */
	return sum;
}

static uint64_t decisions_digest(const struct qd_plan_model *s)
{
	const struct qd_groups *g = s->leader != 0 ? &s->nodes[s->leader]->groups : NULL;
	uint64_t sum = 0;
	for (uint32_t i = 0; g != NULL && i < g->count; i++)
		sum = add_to_digest(sum, &g->slots[i]);
	return sum;
}

bool qd_plan_model_round(struct qd_plan_model *s)
{
	const uint64_t before = decisions_digest(s);
	bool busy = false;
	s->round++;
	for (uint32_t id = qd_set_next(s->alive, 0); id != 0; id = qd_set_next(s->alive, id)) {
		for (uint32_t i = 0; i < s->c->count; i++)
			busy = advance_instance(s, id, i) || busy;
		if (id != s->leader)
			step(s, id);
	}
	if (s->leader == 0)
		return busy;
	struct qd_groups *g = &s->nodes[s->leader]->groups;
	g->round_at = QD_MONO_ZERO;
	step(s, s->leader);
	/* One step has no room for all messages; no new round begins before they are sent. */
	for (uint32_t i = 0; g->plan_due != 0 && i < QD_NODES_MAX; i++) {
		g->round_at = QD_NEVER;
		step(s, s->leader);
	}
	return busy || decisions_digest(s) != before;
}

/* ------------------------------------------------ rounds of the groups that change */

/* The leader's step for one group, with its members' answers. */
static void step_group(struct qd_plan_model *s, struct qd_group_slot *slot)
{
	static struct qd_actions sent; /* too large for the stack */
	struct qd_groups_context t = context_of(s, s->leader, &sent);
	qd_scheduler_prepare(&t, slot);
	qd_scheduler_place(&t, slot);
	const uint64_t members = s->alive & ~qd_set_of(s->leader);
	for (uint32_t id = qd_set_next(members, 0); id != 0; id = qd_set_next(members, id)) {
		struct qd_msg *plan = qd_groups_send(&t, QD_MSG_PLAN, id);
		if (plan != NULL) /* else a whole round sends it */
			plan->u.groups.list[plan->u.groups.count++] = qd_scheduler_entry(t.g, slot, id);
	}
	deliver(s, s->leader, &sent);
}

/* By the index of a slot of the leader. */
struct places {
	uint16_t rank[QD_GROUPS_MAX];
	uint16_t in_case[QD_GROUPS_MAX];
};

/* Steps the groups of these ranks. Returns those that are busy or have changed, with their related groups. */
static struct qd_groups_set round_of(struct qd_plan_model *s, const struct places *places,
				     const struct qd_groups_set *ranks)
{
	struct qd_groups *g = &s->nodes[s->leader]->groups;
	struct qd_groups_set next = {{0}};
	s->round++;
	for (uint32_t rank = qd_groups_set_next(ranks, 0); rank < g->count;
	     rank = qd_groups_set_next(ranks, rank + 1)) {
		struct qd_group_slot *slot = &g->slots[g->order[rank]];
		const uint64_t before = add_to_digest(0, slot);
		bool busy = false;
		for (uint32_t id = qd_set_next(s->alive, 0); id != 0; id = qd_set_next(s->alive, id))
			busy = advance_instance(s, id, places->in_case[g->order[rank]]) || busy;
		step_group(s, slot);
		const bool changed = add_to_digest(0, slot) != before;
		if (busy || changed)
			qd_groups_set_add(&next, rank);
		for (uint32_t i = qd_related_next(slot, 0); changed && i < g->count;
		     i = qd_related_next(slot, i + 1))
			qd_groups_set_add(&next, places->rank[i]);
	}
	return next;
}

/* A chain of `after` takes as many rounds as it has groups, and in each only a few of them change. This follows the changes
 * until they die down, or the wait for the dead ends. Whole rounds find what it has missed. */
static void follow_changes(struct qd_plan_model *s)
{
	const struct qd_groups *g = &s->nodes[s->leader]->groups;
	struct places places = {{0}, {0}};
	struct qd_groups_set ranks = {{0}};
	for (uint32_t rank = 0; rank < g->count; rank++) {
		places.rank[g->order[rank]] = (uint16_t)rank;
		qd_groups_set_add(&ranks, rank);
	}
	for (uint32_t i = 0; i < s->c->count; i++)
		if (qd_groups_index(g, s->c->groups[i].id) < g->count)
			places.in_case[qd_groups_index(g, s->c->groups[i].id)] = (uint16_t)i;
	while (qd_groups_set_next(&ranks, 0) < g->count && s->round + 1 != s->free_at &&
	       s->round < ROUNDS_MAX)
		ranks = round_of(s, &places, &ranks);
}

bool qd_plan_model_settle(struct qd_plan_model *s)
{
	uint32_t quiet = 0;
	for (uint32_t whole = 1; s->round < ROUNDS_MAX; whole++) {
		if (whole > WHOLE_ROUNDS && quiet == 0 && s->leader != 0)
			follow_changes(s);
		quiet = qd_plan_model_round(s) ? 0 : quiet + 1;
		if (quiet < QUIET_ROUNDS)
			continue;
		if (s->round > s->free_at)
			return s->leader == 0 || !s->nodes[s->leader]->groups.used_up;
		s->round = s->free_at; /* nothing happens until then */
		quiet = 0;
	}
	return false;
}
