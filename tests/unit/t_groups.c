/* SPDX-License-Identifier: Apache-2.0 */
/* What a node's groups do between its steps. What runs where is searched by the simulator (--groups). */
#include "views.h"

#include "group/change.h"
#include "group/groups_internal.h"

/* With many members a plan takes more packets than one step has. Who leads no more before it is all said has nothing due:
 * else its timer came again at once, until it led again. */
static void half_a_plan_is_dropped(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct vw *w = vw_new(3, QD_MODEL_NODE_MAJORITY);
	vw_start_all(w);
	vw_run(w, 20000);
	struct qd_node *n = &w->node[2].core;
	UNIT_OK(vw_owner(w) != 2);
	qd_groups_init(&g, 2);
	qd_node_has_groups(n);
	g.plan_due = g.plan_left = 1;
	const struct qd_event ev = {.kind = QD_EVENT_TIMEOUT, .now = n->now};
	qd_groups_step(&g, n, &ev, &out);
	UNIT_OK(!g.lease.leads);
	UNIT_OK(qd_mono_before(n->now, qd_groups_deadline(&g, n)));
	vw_free(w);
}

/* ------------------------------------------------ a new configuration */

enum { GROUP = 5, BEST = 2 };

static void say(struct qd_groups_context *t, uint32_t from, enum qd_group_is is, enum qd_group_why why)
{
	const struct qd_group_msg word = {
		.group = GROUP, .is = (uint8_t)is, .why = (uint8_t)why, .token = t->g->slots[0].plan.decided};
	qd_scheduler_status(t, from, &word);
	t->out->count = t->out->send_count = 0;
	qd_scheduler_tick(t);
}

/* Node 1 leads, and has just got another one; the others say nothing yet. */
static void begin_leading(struct qd_groups_context *t)
{
	struct qd_groups *g = t->g;
	qd_groups_init(g, 1);
	g->count = 1;
	g->slots[0] = (struct qd_group_slot){
		.id = GROUP, .known = true, .wanted = true, .owners = 7, .preferred = {BEST}};
	g->config = 1;
	qd_scheduler_tick(t);
	g->lease = (struct qd_node_lease){.epoch = qd_epoch_make(QD_VIEW_COUNTERS, 1),
					  .members = 7,
					  .leader = 1,
					  .held = true,
					  .leads = true};
	g->config = 2;
	qd_scheduler_tick(t);
	say(t, 3, QD_GROUP_IS_OFFLINE, QD_WHY_NONE);
}

static void waits_for_a_late_member(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .poll = qd_span_ms(1000), .out = &out};
	const struct qd_group_plan *lead = &g.slots[0].plan;
	unit_case("it starts there as soon as it can");
	begin_leading(&t);
	/* One that does not know the group repeats each number that it hears. */
	for (int answers = 0; answers < 100; answers++)
		say(&t, BEST, QD_GROUP_IS_OFFLINE, QD_WHY_OTHER);
	UNIT_EQUAL(lead->decided, 0);
	UNIT_OK(qd_mono_before(g.round_at, qd_mono_add(t.now, t.poll)));
	say(&t, BEST, QD_GROUP_IS_OFFLINE, QD_WHY_NONE);
	UNIT_EQUAL(lead->node, BEST);
	say(&t, BEST, QD_GROUP_IS_ONLINE, QD_WHY_NONE);
	unit_case("what runs goes on, however long the next one takes");
	t.now = qd_mono_add(t.now, qd_span_ms(60000));
	say(&t, BEST, QD_GROUP_IS_ONLINE, QD_WHY_OTHER);
	UNIT_EQUAL(lead->node, BEST);
	unit_case("a node that does not get it is not waited for");
	begin_leading(&t);
	say(&t, BEST, QD_GROUP_IS_OFFLINE, QD_WHY_OTHER);
	UNIT_EQUAL(lead->node, 0);
	t.now = qd_mono_add(t.now, qd_span_ms(6000));
	say(&t, BEST, QD_GROUP_IS_OFFLINE, QD_WHY_OTHER);
	UNIT_OK(lead->node != 0 && lead->node != BEST);
	unit_case("a node that has it before the leader is not passed over");
	begin_leading(&t);
	g.slots[0].wanted = false;
	t.now = qd_mono_add(t.now, qd_span_ms(6000));
	say(&t, BEST, QD_GROUP_IS_OFFLINE, QD_WHY_OTHER);
	g.slots[0].wanted = true;
	g.config++;
	qd_scheduler_tick(&t);
	say(&t, BEST, QD_GROUP_IS_OFFLINE, QD_WHY_NONE);
	UNIT_EQUAL(lead->node, BEST);
}

static void an_overtaken_word_forgives_nothing(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .poll = qd_span_ms(1000), .out = &out};
	begin_leading(&t);
	g.slots[0].owners = qd_set_of(BEST);
	say(&t, BEST, QD_GROUP_IS_OFFLINE, QD_WHY_NONE);
	UNIT_EQUAL(g.slots[0].plan.node, BEST);
	say(&t, BEST, QD_GROUP_IS_FAILED, QD_WHY_GAVE_UP);
	qd_scheduler_status(&t, BEST, &(struct qd_group_msg){.group = GROUP, .is = QD_GROUP_IS_OFFLINE});
	qd_scheduler_tick(&t);
	UNIT_EQUAL(g.slots[0].plan.node, 0);
	say(&t, BEST, QD_GROUP_IS_FAILED, QD_WHY_NONE);
	UNIT_EQUAL(g.slots[0].plan.node, BEST);
}

static void waits_for_the_newest(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .poll = qd_span_ms(1000), .out = &out};
	begin_leading(&t);
	g.stale = true;
	say(&t, BEST, QD_GROUP_IS_OFFLINE, QD_WHY_NONE);
	UNIT_EQUAL(g.slots[0].plan.node, 0);
	g.stale = false;
	say(&t, BEST, QD_GROUP_IS_OFFLINE, QD_WHY_NONE);
	UNIT_EQUAL(g.slots[0].plan.node, BEST);
	unit_case("nor is it stopped for a move");
	g.stale = true;
	g.slots[0].plan.moving = QD_ANYWHERE;
	say(&t, BEST, QD_GROUP_IS_ONLINE, QD_WHY_NONE);
	UNIT_EQUAL(g.slots[0].plan.node, BEST);
}

/* ------------------------------------------------ motives */

/* GROUP and a less important one run on BEST. */
static struct qd_group_slot *two_on_one_node(struct qd_groups *g)
{
	qd_groups_init(g, 1);
	g->count = 2;
	g->lease = (struct qd_node_lease){.members = 7, .nodes = 7};
	for (uint32_t i = 0; i < 2; i++)
		g->slots[i] = (struct qd_group_slot){
			.id = GROUP + i,
			.number = i,
			.known = true,
			.wanted = true,
			.owners = 7,
			.plan = {.node = BEST, .online = qd_set_of(BEST), .may_run = qd_set_of(BEST)}};
	return &g->slots[1];
}

static bool leaves_for(struct qd_groups *g, const struct qd_group_slot *s, enum qd_move_reason_kind kind,
		       uint32_t other)
{
	qd_constraint_configure(g);
	const struct qd_move_reason m = qd_move_reason_of(g, s, qd_place_where(g, s));
	return m.kind == kind && m.other == other;
}

/* The others are in tests/cli/history.bats. */
static void names_the_group_that_it_stops_for(void)
{
	static struct qd_groups g;
	struct qd_group_slot *s = two_on_one_node(&g);
	qd_groups_set_add(&s->after, 0);
	g.slots[0].plan.leaves = true;
	UNIT_OK(leaves_for(&g, s, QD_MOVE_REASON_AFTER, GROUP));
	unit_case("it follows");
	s = two_on_one_node(&g);
	qd_groups_set_add(&s->together, 0);
	g.slots[0].plan = (struct qd_group_plan){.target = 3};
	UNIT_OK(leaves_for(&g, s, QD_MOVE_REASON_TOGETHER, GROUP));
	unit_case("the first one goes for another");
	s = two_on_one_node(&g);
	qd_groups_set_add(&s->together, 0);
	s->plan.banned = s->plan.gave_up = qd_set_of(BEST);
	UNIT_OK(leaves_for(&g, &g.slots[0], QD_MOVE_REASON_TOGETHER, 0));
	UNIT_OK(leaves_for(&g, s, QD_MOVE_REASON_FAILED, 0));
	unit_case("a node that does not start it for another reason");
	s->plan.gave_up = 0;
	UNIT_OK(leaves_for(&g, s, QD_MOVE_REASON_UNKNOWN, 0));
}

/* ------------------------------------------------ maintenance */

/* It gets its number while the runner still looks whether it runs. */
static void ended_in_maintenance(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .poll = qd_span_ms(1000), .out = &out};
	struct qd_group_slot *s = &g.slots[0];
	begin_leading(&t);
	s->maintenance = 1;
	qd_group_member_state(&t, s, QD_GROUP_IS_STARTING, 0);
	say(&t, BEST, QD_GROUP_IS_OFFLINE, QD_WHY_NONE);
	UNIT_OK(s->mine);
	qd_group_member_state(&t, s, QD_GROUP_IS_OFFLINE, 0);
	s->maintenance = 0;
	qd_group_member_obey(&t);
	UNIT_OK(!s->ordered);
	unit_case("it may have run outside of the view all the time");
	g.lease.free_at = qd_mono_add(t.now, qd_span_ms(9000));
	say(&t, BEST, QD_GROUP_IS_OFFLINE, QD_WHY_NONE);
	UNIT_EQUAL(s->shown.why, QD_WHY_OUTSIDE);
}

static void a_member_speaks_first(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .poll = qd_span_ms(1000), .out = &out};
	qd_groups_init(&g, 2);
	g.count = 1;
	g.slots[0] = (struct qd_group_slot){.id = GROUP, .known = true};
	for (uint64_t view = 1; view <= 2; view++) {
		g.lease = (struct qd_node_lease){
			.epoch = qd_epoch_make(view * QD_VIEW_COUNTERS, 1), .members = 3, .leader = 1};
		qd_group_member_tick(&t);
		qd_group_member_tick(&t);
		UNIT_EQUAL(out.send_count, view);
	}
}

static void what_is_stopped_by_hand_is_not_taken(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .poll = qd_span_ms(1000), .out = &out};
	const struct qd_group_msg word = {.group = GROUP, .node = 1, .token = 4097};
	begin_leading(&t);
	for (int wanted = 0; wanted <= 1; wanted++) {
		g.slots[0].wanted = wanted != 0;
		qd_group_member_take(&t, &g.slots[0], &word, g.config);
		UNIT_EQUAL(g.slots[0].ordered, wanted);
	}
}

/* The leader takes the answer for "it does not run here", and names another node. */
static void what_was_declined_stays_so(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	static struct qd_msg plan = {
		.from = 1, .u.groups = {.count = 1, .list = {{.group = GROUP, .node = 2, .token = 4097}}}};
	static const struct {
		struct qd_table head;
		struct qd_table_group group;
	} table = {{.group_count = 1}, {.id = GROUP, .wanted = 1}};
	struct qd_groups_context t = {.g = &g, .now = {1000}, .poll = qd_span_ms(1000), .out = &out};
	qd_groups_init(&g, 2);
	g.lease = (struct qd_node_lease){.members = 3, .leader = 1, .held = true};
	qd_group_member_plan(&t, &plan);
	UNIT_OK(qd_groups_configure(&g, &table.head));
	qd_group_member_state(&t, &g.slots[0], QD_GROUP_IS_OFFLINE, 0);
	qd_group_member_plan(&t, &plan);
	UNIT_OK(!g.slots[0].ordered);
	plan.u.groups.list[0].token++;
	qd_group_member_plan(&t, &plan);
	UNIT_OK(g.slots[0].ordered);
}

static void recovery_waits_for_who_comes_back(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .poll = qd_span_ms(1000), .out = &out};
	struct qd_group_slot *s = &g.slots[0];
	begin_leading(&t);
	s->recovers = true;
	g.lease.free_at = qd_mono_add(t.now, qd_span_ms(4000));
	g.lease.awaits = true;
	say(&t, BEST, QD_GROUP_IS_OFFLINE, QD_WHY_NONE);
	UNIT_EQUAL(s->shown.why, QD_WHY_OUTSIDE);
	g.lease.awaits = false;
	say(&t, BEST, QD_GROUP_IS_OFFLINE, QD_WHY_NONE);
	UNIT_EQUAL(s->shown.why, QD_WHY_EARLY);
}

static void recovery_gives_way_to_maintenance(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .poll = qd_span_ms(1000), .out = &out};
	struct qd_group_slot *s = &g.slots[0];
	for (uint32_t kept = 0; kept <= 4; kept += 4) { /* node 4 is outside */
		begin_leading(&t);
		s->recovers = true;
		g.lease.free_at = qd_mono_add(t.now, qd_span_ms(4000));
		say(&t, BEST, QD_GROUP_IS_OFFLINE, QD_WHY_NONE);
		say(&t, BEST, QD_GROUP_IS_RECOVERING, QD_WHY_NONE);
		UNIT_EQUAL(s->shown.why, QD_WHY_EARLY);
		s->maintenance = kept;
		t.now = g.lease.free_at;
		say(&t, BEST, QD_GROUP_IS_RECOVERING, QD_WHY_NONE);
		UNIT_OK(!s->plan.early);
		UNIT_EQUAL(s->plan.node, kept == 0 ? BEST : 0);
	}
}

/* Only node 2 owns those after the first. The last one is the least important. */
static void lead_groups(struct qd_groups_context *t, uint16_t count, uint64_t owners_of_first)
{
	begin_leading(t);
	t->g->count = count;
	for (uint16_t i = 0; i < count; i++)
		t->g->slots[i] = (struct qd_group_slot){.id = i + 1u,
							.number = i,
							.known = true,
							.wanted = true,
							.owners = i == 0 ? owners_of_first : qd_set_of(2),
							.priority = i + 1 == count ? 1000 : 3000};
}

/* Once their relations are set. */
static void report_all_offline(struct qd_groups_context *t)
{
	qd_constraint_configure(t->g);
	for (uint32_t i = 0; i < t->g->count; i++)
		for (uint32_t from = 2; from <= 3; from++)
			qd_scheduler_status(t, from, &(struct qd_group_msg){.group = i + 1});
}

/* The first group has no owner, and the second and third run after it in a chain. The fourth is apart from the third. */
static void who_waits_in_vain_displaces_nobody(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .poll = qd_span_ms(1000), .out = &out};
	lead_groups(&t, 4, qd_set_of(4));
	qd_groups_set_add(&g.slots[1].after, 0);
	qd_groups_set_add(&g.slots[2].after, 1);
	qd_groups_set_add(&g.slots[3].apart, 2);
	report_all_offline(&t);
	out.count = out.send_count = 0;
	qd_scheduler_tick(&t);
	UNIT_EQUAL(g.slots[2].shown.why, QD_WHY_AFTER);
	UNIT_EQUAL(g.slots[3].plan.node, 2);
}

/* The first group is stuck on node 3. The second runs after it, and is apart from the third. Both need node 2. */
static void a_stuck_base_displaces_nobody(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .poll = qd_span_ms(1000), .out = &out};
	lead_groups(&t, 3, qd_set_of(2) | qd_set_of(3));
	qd_groups_set_add(&g.slots[1].after, 0);
	qd_groups_set_add(&g.slots[2].apart, 1);
	report_all_offline(&t);
	qd_scheduler_status(&t, 3, &(struct qd_group_msg){.group = 1, .is = QD_GROUP_IS_STUCK});
	out.count = out.send_count = 0;
	qd_scheduler_tick(&t);
	UNIT_EQUAL(g.slots[1].shown.why, QD_WHY_AFTER);
	UNIT_EQUAL(g.slots[2].plan.node, 2);
}

/* Node 4 had the first group, and has left the view. The second one is online on node 2, the only other owner of both. */
static void lose_the_first(struct qd_groups_context *t, bool apart)
{
	struct qd_groups *g = t->g;
	const struct qd_group_msg online = {.group = 2, .is = QD_GROUP_IS_ONLINE, .token = 7};
	begin_leading(t);
	g->count = 2;
	for (uint16_t i = 0; i < g->count; i++)
		g->slots[i] = (struct qd_group_slot){.id = i + 1u,
						     .number = i,
						     .known = true,
						     .wanted = true,
						     .owners = qd_set_of(2) | qd_set_of(4),
						     .priority = i == 0 ? 3000 : 1000};
	qd_groups_set_add(apart ? &g->slots[1].apart : &g->slots[1].after, 0);
	qd_constraint_configure(g);
	g->slots[0].plan.from = 4;
	g->lease.expires_at = qd_mono_add(t->now, qd_span_ms(2000));
	g->lease.free_at = qd_mono_add(t->now, qd_span_ms(5000));
	for (uint32_t i = 0; i < g->count; i++)
		for (uint32_t from = 2; from <= 3; from++)
			qd_scheduler_status(t, from, &(struct qd_group_msg){.group = i + 1});
	qd_scheduler_status(t, 2, &online);
}

static uint32_t second_node_at(struct qd_groups_context *t, struct qd_mono now)
{
	t->now = now;
	t->out->count = t->out->send_count = 0;
	qd_scheduler_tick(t);
	return t->g->slots[1].plan.node;
}

static void nothing_stops_for_what_may_return(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .poll = qd_span_ms(1000), .out = &out};
	for (int apart = 0; apart <= 1; apart++) {
		unit_case(apart ? "it has to make room" : "it runs after that one");
		lose_the_first(&t, apart != 0);
		UNIT_EQUAL(second_node_at(&t, t.now), 2);
		UNIT_EQUAL(second_node_at(&t, (struct qd_mono){g.lease.expires_at.ns - 1}), 2);
		UNIT_EQUAL(second_node_at(&t, g.lease.expires_at), 0);
	}
	unit_case("that one is recovered early");
	lose_the_first(&t, false);
	g.slots[0].recovers = true;
	UNIT_EQUAL(second_node_at(&t, t.now), 0);
	unit_case("an operator has stopped that one");
	lose_the_first(&t, false);
	g.slots[0].wanted = false;
	UNIT_EQUAL(second_node_at(&t, t.now), 0);
	unit_case("that one has ended on a member");
	lose_the_first(&t, false);
	g.slots[0].plan.from = 3;
	UNIT_EQUAL(second_node_at(&t, t.now), 0);
}

/* The first group is online on node 2, by its last report. The second one runs after it, on node 3. */
static void a_silent_base_is_not_built_on(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .poll = qd_span_ms(1000), .out = &out};
	begin_leading(&t);
	g.count = 2;
	for (uint16_t i = 0; i < g.count; i++)
		g.slots[i] = (struct qd_group_slot){.id = i + 1u,
						    .number = i,
						    .known = true,
						    .wanted = true,
						    .owners = qd_set_of(i + 2u)};
	qd_groups_set_add(&g.slots[1].after, 0);
	report_all_offline(&t);
	qd_scheduler_status(&t, 2, &(struct qd_group_msg){.group = 1, .is = QD_GROUP_IS_ONLINE, .token = 7});
	g.lease.silent = qd_set_of(2);
	UNIT_EQUAL(second_node_at(&t, t.now), 0);
	g.lease.silent = 0;
	UNIT_EQUAL(second_node_at(&t, t.now), 3);
}

/* The second group waits for the first, which starts on node 1. It is apart from the third. */
static void a_target_does_not_follow_the_load(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .poll = qd_span_ms(1000), .out = &out};
	begin_leading(&t);
	g.count = 3;
	for (uint16_t i = 0; i < g.count; i++)
		g.slots[i] = (struct qd_group_slot){.id = i + 1u,
						    .number = i,
						    .known = true,
						    .wanted = i != 2,
						    .owners = i == 0 ? 1 : 6,
						    .priority = i == 2 ? 1000 : 3000};
	qd_groups_set_add(&g.slots[1].after, 0);
	qd_groups_set_add(&g.slots[2].apart, 1);
	report_all_offline(&t);
	out.count = out.send_count = 0;
	qd_scheduler_tick(&t);
	UNIT_EQUAL(g.slots[1].plan.target, 2);
	unit_case("that node has become the busier one");
	g.slots[0].owners = 2;
	g.slots[0].plan.node = 2;
	g.slots[0].plan.may_run = 2;
	out.count = out.send_count = 0;
	qd_scheduler_tick(&t);
	UNIT_EQUAL(g.slots[1].plan.target, 2);
}

/* ------------------------------------------------ a farm */

/* Its instances are on nodes 2 and 3: that one says how its own is, and the other one that it runs none of it. */
static void instance_is(struct qd_groups_context *t, uint32_t node, enum qd_group_is is)
{
	const struct qd_group_slot *s = &t->g->slots[node - 2];
	qd_scheduler_status(t, 5 - node, &(struct qd_group_msg){.group = s->id, .token = s->plan.decided});
	qd_scheduler_status(
		t, node, &(struct qd_group_msg){.group = s->id, .is = (uint8_t)is, .token = s->plan.decided});
	t->out->count = t->out->send_count = 0;
	qd_scheduler_tick(t);
}

static void a_drain_waits_for_a_whole_instance(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .poll = qd_span_ms(1000), .out = &out};
	static const enum qd_group_is partly[] = {QD_GROUP_IS_STARTING, QD_GROUP_IS_PARTIAL,
						  QD_GROUP_IS_STUCK};
	begin_leading(&t);
	g.count = 2;
	for (uint16_t i = 0; i < g.count; i++) {
		g.slots[i] = (struct qd_group_slot){
			.id = i + 1u, .known = true, .wanted = true, .owners = qd_set_of(i + 2u), .farm = 1};
		g.order[i] = i;
	}
	instance_is(&t, 2, QD_GROUP_IS_OFFLINE);
	instance_is(&t, 3, QD_GROUP_IS_OFFLINE);
	instance_is(&t, 2, QD_GROUP_IS_ONLINE);
	g.drained = g.lease.paused = qd_set_of(2);
	for (uint32_t i = 0; i < UNIT_COUNT(partly); i++) {
		unit_case("beside one that is %s", qd_group_is_name(partly[i]));
		instance_is(&t, 3, partly[i]);
		UNIT_EQUAL(g.slots[0].plan.node, 2);
	}
	unit_case("whatever people are shown of it");
	instance_is(&t, 3, QD_GROUP_IS_PARTIAL);
	g.slots[1].shown.is = QD_GROUP_IS_ONLINE;
	qd_scheduler_tick(&t);
	UNIT_EQUAL(g.slots[0].plan.node, 2);
	unit_case("beside one that is drained, too");
	g.drained = g.lease.paused = qd_set_of(2) | qd_set_of(3);
	instance_is(&t, 3, QD_GROUP_IS_ONLINE);
	UNIT_OK(g.slots[0].plan.node == 2 && g.slots[1].plan.node == 3);
	unit_case("beside a whole one that stays");
	g.drained = g.lease.paused = qd_set_of(2);
	instance_is(&t, 3, QD_GROUP_IS_ONLINE);
	UNIT_OK(g.slots[0].plan.node == 0 && g.slots[1].plan.node == 3);
	unit_case("beside one that is told to stop, and has not answered yet");
	g.drained = g.lease.paused = qd_set_of(3);
	qd_scheduler_tick(&t);
	UNIT_EQUAL(g.slots[1].plan.node, 3);
}

static void maintenance_waits_until_it_is_agreed(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	static struct {
		struct qd_table head;
		struct qd_table_group group;
	} next = {.head = {.group_count = 1, .config = 3}, .group = {.id = GROUP, .maintenance = BEST}};
	struct qd_groups_context t = {.g = &g, .now = {1000}, .poll = qd_span_ms(1000), .out = &out};
	begin_leading(&t);
	UNIT_OK(qd_groups_begins_maintenance(&g, &next.head));
	UNIT_OK(!qd_groups_is_agreed(&g, 3));
	g.lease.agreed = true;
	UNIT_OK(qd_groups_is_agreed(&g, 3));
	unit_case("a member waits for a plan by that table");
	g.lease = (struct qd_node_lease){.epoch = g.lease.epoch, .members = 7, .leader = 3, .held = true};
	struct qd_msg plan = {.from = 3, .u.groups = {.epoch = g.lease.epoch, .config = 2}};
	qd_group_member_plan(&t, &plan);
	UNIT_OK(!qd_groups_is_agreed(&g, 3));
	plan.u.groups.config = 3;
	qd_group_member_plan(&t, &plan);
	UNIT_OK(qd_groups_is_agreed(&g, 3));
	unit_case("one that goes on or ends does not wait; one that begins again does");
	g.slots[0].maintenance = BEST;
	UNIT_OK(!qd_groups_begins_maintenance(&g, &next.head));
	g.slots[0].maintenance_end = QD_MAINTENANCE_END_AWAITS_CHANGE;
	UNIT_OK(qd_groups_begins_maintenance(&g, &next.head));
	next.group.maintenance_ends = 1;
	UNIT_OK(!qd_groups_begins_maintenance(&g, &next.head));
}

static void maintenance_outlasts_a_stop_without_lease(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .poll = qd_span_ms(1000), .out = &out};
	struct qd_group_slot *s = &g.slots[0];
	static struct {
		struct qd_table head;
		struct qd_table_group group;
	} next = {.head = {.group_count = 1, .config = 2},
		  .group = {.id = GROUP, .wanted = 1, .owners = 7, .maintenance = 1}};
	for (int waits = 0; waits <= 1; waits++) {
		unit_case(waits ? "it ends after quorumd has started" : "quorumd starts while it ends");
		begin_leading(&t);
		qd_group_member_state(&t, s, QD_GROUP_IS_STOPPING, 0);
		for (int ends = !waits; ends <= 1; ends++) {
			next.group.maintenance_ends = (uint8_t)ends;
			UNIT_OK(qd_groups_configure(&g, &next.head));
		}
		say(&t, BEST, QD_GROUP_IS_OFFLINE, QD_WHY_NONE);
		say(&t, BEST, QD_GROUP_IS_OFFLINE, QD_WHY_NONE);
		UNIT_EQUAL(s->shown.why, QD_WHY_MAINTENANCE);
		UNIT_OK(!s->ordered);
		qd_group_member_state(&t, s, QD_GROUP_IS_OFFLINE, 0);
		qd_group_member_obey(&t);
		say(&t, BEST, QD_GROUP_IS_OFFLINE, QD_WHY_NONE);
		UNIT_EQUAL(s->shown.why, QD_WHY_NONE);
	}
}

static void maintenance_is_shown_while_others_look(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .poll = qd_span_ms(1000), .out = &out};
	struct qd_group_slot *s = &g.slots[0];
	begin_leading(&t);
	s->maintenance = 4; /* outside */
	s->maintenance_end = QD_MAINTENANCE_END_AWAITS_CHANGE;
	say(&t, BEST, QD_GROUP_IS_STOPPING, QD_WHY_NONE);
	UNIT_EQUAL(s->shown.why, QD_WHY_MAINTENANCE);
}

/* Node 3 only probes, and repeats the token that named node 2. */
static void a_probe_is_not_taken_for_the_owner(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .poll = qd_span_ms(1000), .out = &out};
	const struct qd_group_msg probes = {
		.group = GROUP, .is = QD_GROUP_IS_STARTING, .why = QD_WHY_MAINTENANCE, .token = 7};
	const struct qd_group_msg runs = {.group = GROUP, .is = QD_GROUP_IS_ONLINE, .token = 7};
	begin_leading(&t);
	qd_scheduler_status(&t, 3, &probes);
	qd_scheduler_status(&t, BEST, &runs);
	qd_scheduler_status(&t, 3, &probes);
	out.count = out.send_count = 0;
	qd_scheduler_tick(&t);
	UNIT_EQUAL(g.slots[0].shown.node, BEST);
}

static void a_probe_attracts_no_group(void)
{
	enum { FAILBACK, DRAIN, BY_HAND, REASON_COUNT };
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .poll = qd_span_ms(1000), .out = &out};
	struct qd_group_slot *s = &g.slots[0];
	for (int reason = 0; reason < REASON_COUNT; reason++) {
		unit_case("reason %d", reason);
		begin_leading(&t);
		s->owners = qd_set_of(BEST) | qd_set_of(3);
		s->maintenance = BEST;
		say(&t, BEST, QD_GROUP_IS_OFFLINE, QD_WHY_MAINTENANCE);
		say(&t, 3, QD_GROUP_IS_ONLINE, QD_WHY_NONE);
		const uint64_t decided = s->plan.decided;
		s->joined = qd_set_of(BEST);
		s->failback = reason == FAILBACK ? QD_ALL_HOURS : 0;
		g.drained = g.lease.paused = reason == DRAIN ? qd_set_of(3) : 0;
		s->plan.moving = reason == BY_HAND ? QD_ANYWHERE : 0;
		say(&t, BEST, QD_GROUP_IS_STARTING, QD_WHY_MAINTENANCE);
		UNIT_EQUAL(s->plan.node, 3);
		UNIT_EQUAL(s->plan.decided, decided);
		s->maintenance = 0;
		say(&t, BEST, QD_GROUP_IS_OFFLINE, QD_WHY_NONE);
		UNIT_EQUAL(s->plan.target, BEST);
	}
}

static void a_revived_group_gets_one_token(void)
{
	static const enum qd_group_is states[] = {QD_GROUP_IS_STOPPING, QD_GROUP_IS_STUCK};
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .poll = qd_span_ms(1000), .out = &out};
	const struct qd_group_plan *plan = &g.slots[0].plan;
	for (size_t i = 0; i < UNIT_COUNT(states); i++) {
		unit_case("it was %s", qd_group_is_name(states[i]));
		begin_leading(&t);
		say(&t, BEST, QD_GROUP_IS_OFFLINE, QD_WHY_NONE);
		say(&t, BEST, QD_GROUP_IS_ONLINE, QD_WHY_NONE);
		const uint64_t before = plan->decided;
		g.slots[0].maintenance = BEST;
		say(&t, BEST, QD_GROUP_IS_ONLINE, QD_WHY_MAINTENANCE);
		say(&t, BEST, states[i], QD_WHY_MAINTENANCE);
		UNIT_EQUAL(plan->decided, before);
		for (int reports = 0; reports < 3; reports++)
			say(&t, BEST, QD_GROUP_IS_ONLINE, QD_WHY_MAINTENANCE);
		UNIT_EQUAL(plan->node, BEST);
		UNIT_EQUAL(plan->decided, before + 1);
	}
}

static void maintenance_keeps_its_decision(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .poll = qd_span_ms(1000), .out = &out};
	struct qd_group_slot *s = &g.slots[0];
	begin_leading(&t);
	say(&t, BEST, QD_GROUP_IS_OFFLINE, QD_WHY_NONE);
	say(&t, BEST, QD_GROUP_IS_ONLINE, QD_WHY_NONE);
	UNIT_EQUAL(s->plan.node, BEST);
	const uint64_t decided = s->plan.decided;
	s->maintenance = BEST;
	s->wanted = false;
	s->plan.maintained = qd_set_of(BEST);
	s->plan.may_run |= qd_set_of(1);
	UNIT_EQUAL(qd_scheduler_decide(&t, s), QD_WHY_MAINTENANCE);
	UNIT_EQUAL(s->plan.decided, decided);
}

static void hear_plan(struct qd_groups_context *t, uint64_t config, enum qd_group_why why)
{
	const struct qd_msg plan = {
		.from = 3,
		.u.groups = {.epoch = t->g->lease.epoch,
			     .config = config,
			     .count = 1,
			     .list = {{.group = GROUP, .node = BEST, .why = (uint8_t)why}}}};
	t->out->count = t->out->send_count = 0;
	qd_group_member_plan(t, &plan);
}

static void a_removed_group_is_not_shown_as_online(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .poll = qd_span_ms(1000), .out = &out};
	begin_leading(&t);
	g.lease.leads = false;
	g.lease.leader = 3;
	hear_plan(&t, g.config, QD_WHY_NONE);
	g.stale = true;
	UNIT_EQUAL(qd_groups_shown_why(&g, &g.slots[0]), QD_WHY_NONE);
	const struct qd_msg without = {.from = 3,
				       .u.groups = {.epoch = g.lease.epoch,
						    .config = g.config + 1,
						    .count = 1,
						    .list = {{.group = GROUP + 1}}}};
	qd_group_member_plan(&t, &without);
	UNIT_EQUAL(qd_groups_shown_why(&g, &g.slots[0]), QD_WHY_UNREPORTED);
	hear_plan(&t, g.config + 1, QD_WHY_NONE);
	UNIT_EQUAL(qd_groups_shown_why(&g, &g.slots[0]), QD_WHY_NONE);
	unit_case("it is the leader's table that is outdated");
	g.stale = false;
	hear_plan(&t, g.config, QD_WHY_NONE);
	qd_group_member_plan(&t, &without);
	UNIT_EQUAL(qd_groups_shown_why(&g, &g.slots[0]), QD_WHY_UNREPORTED);
}

static void hear_online(struct qd_groups_context *t, uint64_t config)
{
	const struct qd_msg said = {.kind = QD_MSG_REPORT,
				    .from = BEST,
				    .u.groups = {.epoch = t->g->led,
						 .config = config,
						 .count = 1,
						 .list = {{.group = GROUP,
							   .is = QD_GROUP_IS_ONLINE,
							   .token = t->g->slots[0].plan.decided}}}};
	t->out->count = t->out->send_count = 0;
	qd_groups_tick(t, &(struct qd_event){.kind = QD_EVENT_MESSAGE, .u.message.message = &said}, true);
}

static void maintenance_ends_by_current_words(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	static const struct {
		struct qd_table head;
		struct qd_table_group group;
	} ending = {
		.head = {.group_count = 1, .config = 3},
		.group = {.id = GROUP, .wanted = 1, .owners = 7, .maintenance = BEST, .maintenance_ends = 1}};
	struct qd_groups_context t = {.g = &g, .now = {1000}, .poll = qd_span_ms(1000), .out = &out};
	const struct qd_group_slot *s = &g.slots[0];
	unit_case("the leader waits for an answer by the table that ends it");
	begin_leading(&t);
	say(&t, BEST, QD_GROUP_IS_OFFLINE, QD_WHY_NONE);
	hear_online(&t, 2);
	UNIT_OK(qd_groups_configure(&g, &ending.head));
	hear_online(&t, 2);
	UNIT_EQUAL(qd_groups_shown_why(&g, s), QD_WHY_MAINTENANCE);
	hear_online(&t, 3);
	UNIT_EQUAL(qd_groups_shown_why(&g, s), QD_WHY_NONE);
	unit_case("a member shows only a plan by that table, and only while it is the newest");
	begin_leading(&t);
	g.lease = (struct qd_node_lease){.epoch = g.lease.epoch, .members = 7, .leader = 3};
	hear_plan(&t, 2, QD_WHY_NONE);
	UNIT_OK(qd_groups_configure(&g, &ending.head));
	UNIT_EQUAL(qd_groups_shown_why(&g, s), QD_WHY_UNREPORTED);
	hear_plan(&t, 2, QD_WHY_NONE);
	UNIT_EQUAL(qd_groups_shown_why(&g, s), QD_WHY_UNREPORTED);
	hear_plan(&t, 3, QD_WHY_NONE);
	UNIT_EQUAL(qd_groups_shown_why(&g, s), QD_WHY_NONE);
	g.stale = true;
	UNIT_EQUAL(qd_groups_shown_why(&g, s), QD_WHY_UNREPORTED);
}

/* Status warns by this time that a group could run twice. */
static void a_stop_is_timed_whoever_begins_it(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .poll = qd_span_ms(1000), .out = &out};
	struct qd_group_slot *s = &g.slots[0];
	for (int runner_first = 0; runner_first <= 1; runner_first++) {
		struct qd_event said = {.u.group_is = {.group = GROUP, .is = QD_GROUP_IS_STOPPING}};
		qd_groups_init(&g, 1);
		g.count = 1;
		*s = (struct qd_group_slot){
			.id = GROUP, .known = true, .mine = true, .ordered = true, .is = QD_GROUP_IS_ONLINE};
		t.now.ns = 1000;
		if (runner_first)
			qd_groups_report(&t, &said);
		qd_group_member_obey(&t);
		t.now = qd_mono_add(t.now, qd_span_ms(5000));
		said.u.group_is.is = QD_GROUP_IS_OFFLINE;
		said.u.group_is.harmless = true;
		said.u.group_is.turn = s->turn;
		qd_groups_report(&t, &said);
		UNIT_EQUAL(qd_span_to_ms(s->stop_took), 5000);
	}
}

/* It ran on node 3, which led, and was sent to node 1 when that died; it would prefer node 2. */
static void a_move_outlasts_its_source(void)
{
	static struct qd_groups g, source;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .out = &out};
	for (uint32_t runs = 0; runs < 2; runs++) {
		unit_case("runs %u", runs);
		qd_groups_init(&g, 1);
		g.count = 1;
		g.slots[0] = (struct qd_group_slot){
			.id = GROUP, .known = true, .wanted = true, .owners = 7, .preferred = {BEST}};
		g.lease = (struct qd_node_lease){
			.epoch = qd_epoch_make(QD_VIEW_COUNTERS, 3), .members = 7, .leader = 3, .held = true};
		source = g;
		source.slots[0].move_to = 1;
		struct qd_msg m = {.from = 3, .u.groups = {.epoch = g.lease.epoch, .count = 1}};
		m.u.groups.list[0] = (struct qd_group_msg){.group = GROUP, .why = QD_WHY_MOVES, .token = 9};
		qd_move_announce(&source, &source.slots[0], &m.u.groups.list[0]);
		qd_group_member_plan(&t, &m);
		UNIT_EQUAL(g.slots[0].shown.is, QD_GROUP_IS_OFFLINE);
		g.lease = (struct qd_node_lease){.epoch = qd_epoch_make(UINT64_C(2) * QD_VIEW_COUNTERS, 1),
						 .members = 3,
						 .leader = 1,
						 .held = true,
						 .leads = true};
		qd_scheduler_tick(&t);
		/* What runs by then was placed by a later leader, and stays. */
		const struct qd_group_msg word = {.group = GROUP,
						  .is = runs != 0 ? QD_GROUP_IS_ONLINE : QD_GROUP_IS_OFFLINE,
						  .token = 10};
		qd_scheduler_status(&t, BEST, &word);
		qd_scheduler_tick(&t);
		UNIT_EQUAL(g.slots[0].plan.node, runs != 0 ? BEST : 1);
		UNIT_EQUAL(g.slots[0].move_to, 0);
		out.count = out.send_count = 0;
	}
}

/* The members report the first group as online on node BEST, and the second as stopping there. */
static void report_base_and_user(struct qd_groups_context *t, uint64_t token)
{
	qd_scheduler_tick(t);
	for (uint32_t id = qd_set_next(t->g->lease.members, 1); id != 0;
	     id = qd_set_next(t->g->lease.members, id)) {
		const struct qd_group_msg base = {.group = GROUP,
						  .is = id == BEST ? QD_GROUP_IS_ONLINE : QD_GROUP_IS_OFFLINE,
						  .token = id == BEST ? token : 0};
		const struct qd_group_msg user = {
			.group = GROUP + 1, .is = id == BEST ? QD_GROUP_IS_STOPPING : QD_GROUP_IS_OFFLINE};
		qd_scheduler_status(t, id, &base);
		qd_scheduler_status(t, id, &user);
	}
	t->out->count = t->out->send_count = 0;
	qd_scheduler_tick(t);
	t->out->count = t->out->send_count = 0;
}

static void a_move_that_waits_outlasts_the_view(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	static const struct {
		const char *name;
		uint64_t members, token;
		uint32_t to, leader_between;
		bool leased_between, moves;
	} CASES[] = {
		{"another node has gone", 3, 10, 1, 0, true, true},
		{"so it has, and any target will do", 3, 10, 0, 0, true, true},
		{"the target has gone", 3, 10, 3, 0, true, false},
		{"the group has started anew", 7, 11, 1, 0, true, false},
		{"another node has led in between", 7, 10, 1, 3, true, false},
		{"this node has had no lease in between", 7, 10, 1, 0, false, false},
	};
	struct qd_groups_context t = {.g = &g, .now = {1000}, .out = &out};
	for (uint32_t i = 0; i < UNIT_COUNT(CASES); i++) {
		unit_case("%s", CASES[i].name);
		begin_leading(&t);
		g.count = 2;
		g.slots[1] = (struct qd_group_slot){
			.id = GROUP + 1, .number = 1, .known = true, .wanted = true, .owners = 7};
		qd_groups_set_add(&g.slots[1].after, 0);
		qd_constraint_configure(&g);
		report_base_and_user(&t, 10);
		qd_scheduler_order(&t,
				   &(struct qd_event){.kind = QD_EVENT_GROUP_ORDER,
						      .u.group_order = {.group = GROUP, .to = CASES[i].to}});
		report_base_and_user(&t, 10);
		UNIT_EQUAL(g.slots[0].shown.why, QD_WHY_USED);
		struct qd_node_lease next = g.lease;
		next.epoch = qd_epoch_make(UINT64_C(2) * QD_VIEW_COUNTERS, 1);
		next.members = CASES[i].members;
		g.lease = (struct qd_node_lease){.leader = CASES[i].leader_between,
						 .leased = CASES[i].leased_between};
		qd_scheduler_tick(&t);
		g.lease = next;
		report_base_and_user(&t, CASES[i].token);
		UNIT_EQUAL(g.slots[0].plan.node, BEST);
		UNIT_EQUAL(g.slots[0].plan.leaves, CASES[i].moves);
		UNIT_EQUAL(g.slots[0].plan.moving != 0, CASES[i].moves);
	}
}

static void no_move_beside_a_stuck_copy(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .out = &out};
	const struct qd_event ev = {.kind = QD_EVENT_GROUP_ORDER, .u.group_order = {.group = GROUP, .to = 1}};
	begin_leading(&t);
	say(&t, BEST, QD_GROUP_IS_OFFLINE, QD_WHY_NONE);
	say(&t, BEST, QD_GROUP_IS_ONLINE, QD_WHY_NONE);
	for (uint32_t stuck = 2; stuck-- > 0;) {
		say(&t, 3, stuck != 0 ? QD_GROUP_IS_STUCK : QD_GROUP_IS_OFFLINE, QD_WHY_NONE);
		qd_scheduler_order(&t, &ev);
		UNIT_EQUAL(out.list[out.count - 1].u.reply, stuck != 0 ? QD_REPLY_NOWHERE : QD_REPLY_DONE);
	}
}

static void no_token_during_a_stop(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .out = &out};
	const struct qd_group_msg stops = {.group = GROUP, .is = QD_GROUP_IS_STOPPING};
	begin_leading(&t);
	qd_scheduler_status(&t, BEST, &stops);
	g.slots[0].maintenance = BEST;
	g.slots[0].plan.maintained = qd_set_of(BEST); /* as a new table does */
	qd_scheduler_tick(&t);
	UNIT_EQUAL(g.slots[0].plan.decided, 0);
	say(&t, BEST, QD_GROUP_IS_ONLINE, QD_WHY_MAINTENANCE);
	UNIT_EQUAL(g.slots[0].plan.node, BEST);
}

static void a_move_waits_for_the_reports(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .out = &out};
	const struct qd_event ev = {.kind = QD_EVENT_GROUP_ORDER, .u.group_order = {.group = GROUP, .to = 1}};
	const struct qd_group_msg runs = {.group = GROUP, .is = QD_GROUP_IS_ONLINE, .token = 10};
	begin_leading(&t);
	qd_scheduler_order(&t, &ev);
	UNIT_EQUAL(out.list[out.count - 1].u.reply, QD_REPLY_BUSY);
	qd_scheduler_status(&t, BEST, &runs);
	qd_scheduler_tick(&t);
	qd_scheduler_order(&t, &ev);
	UNIT_EQUAL(out.list[out.count - 1].u.reply, QD_REPLY_DONE);
}

static void the_rest_of_a_stuck_group_is_stopped(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .out = &out};
	begin_leading(&t);
	say(&t, BEST, QD_GROUP_IS_STUCK, QD_WHY_NONE);
	UNIT_EQUAL(g.slots[0].shown.token, 0);
	g.slots[0].wanted = false;
	say(&t, BEST, QD_GROUP_IS_STUCK, QD_WHY_NONE);
	UNIT_OK(g.slots[0].shown.token != 0 && g.slots[0].shown.node == 0);
}

static void a_stopped_group_leaves_maintenance_by_a_stop(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .out = &out};
	for (int wanted = 0; wanted < 2; wanted++) {
		begin_leading(&t);
		g.slots[0] = (struct qd_group_slot){.id = GROUP,
						    .known = true,
						    .wanted = wanted != 0,
						    .mine = true,
						    .repeats_order = true,
						    .is = QD_GROUP_IS_STARTING};
		out.count = 0;
		qd_group_member_obey(&t);
		UNIT_OK(out.count == 1 && out.list[0].kind == (wanted != 0 ? QD_ACTION_RUN : QD_ACTION_HALT));
	}
}

static void a_silent_owner_is_doubted(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .poll = qd_span_ms(1000), .out = &out};
	begin_leading(&t);
	say(&t, BEST, QD_GROUP_IS_OFFLINE, QD_WHY_NONE);
	say(&t, BEST, QD_GROUP_IS_ONLINE, QD_WHY_NONE);
	UNIT_EQUAL(qd_groups_shown_why(&g, &g.slots[0]), QD_WHY_NONE);
	g.lease.silent = qd_set_of(BEST);
	qd_scheduler_tick(&t);
	UNIT_EQUAL(qd_groups_shown_why(&g, &g.slots[0]), QD_WHY_UNREPORTED);
	unit_case("without a view");
	g.slots[0].shown.why = QD_WHY_NONE;
	g.lease = (struct qd_node_lease){.held = true, .silent = qd_set_of(3)};
	qd_group_member_tick(&t);
	UNIT_EQUAL(qd_groups_shown_why(&g, &g.slots[0]), QD_WHY_NONE);
	g.lease.silent = qd_set_of(BEST);
	qd_group_member_tick(&t);
	UNIT_EQUAL(qd_groups_shown_why(&g, &g.slots[0]), QD_WHY_UNREPORTED);
}

/* The second group runs after the first, and together with it. The third is apart from the second. */
static void a_base_without_owner_blocks(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .poll = qd_span_ms(1000), .out = &out};
	lead_groups(&t, 3, qd_set_of(4));
	qd_groups_set_add(&g.slots[1].after, 0);
	qd_groups_set_add(&g.slots[1].together, 0);
	qd_groups_set_add(&g.slots[2].apart, 1);
	report_all_offline(&t);
	out.count = out.send_count = 0;
	qd_scheduler_tick(&t);
	UNIT_EQUAL(g.slots[0].shown.why, QD_WHY_NOBODY);
	UNIT_EQUAL(g.slots[2].plan.node, 2);
}

/* USER runs beside the instance on node 2, and LAST runs after USER, on node 1. */
static void no_wait_for_a_jammed_instance(void)
{
	enum { INSTANCE, USER, LAST, OTHER, COUNT };
	static struct qd_groups g;
	qd_groups_init(&g, 1);
	g.count = COUNT;
	g.lease.members = 3;
	for (uint32_t i = 0; i < COUNT; i++)
		g.slots[i] = (struct qd_group_slot){
			.id = i + 1, .known = true, .number = i, .owners = 3, .plan.reported = 3};
	struct qd_group_slot *instance = &g.slots[INSTANCE];
	instance->farm = 1;
	instance->owners = instance->plan.may_run = g.slots[USER].plan.may_run = qd_set_of(2);
	instance->plan.node = 2;
	qd_groups_set_add(&g.slots[USER].after, INSTANCE);
	qd_groups_set_add(&g.slots[OTHER].after, INSTANCE);
	qd_groups_set_add(&g.slots[LAST].after, USER);
	qd_constraint_configure(&g);
	g.slots[LAST].plan.may_run = qd_set_of(1);
	unit_case("it waits for its restart");
	instance->shown.why = QD_WHY_USED;
	UNIT_EQUAL(qd_constraint_served(&g, &g.slots[OTHER]), qd_set_of(2));
	g.slots[LAST].plan.stuck = qd_set_of(1);
	UNIT_EQUAL(qd_constraint_served(&g, &g.slots[OTHER]), 0);
	unit_case("it waits for its stop");
	instance->plan.online = qd_set_of(2);
	UNIT_EQUAL(qd_constraint_served(&g, &g.slots[OTHER]), 0);
	unit_case("it stays online");
	instance->shown.why = QD_WHY_NONE;
	UNIT_EQUAL(qd_constraint_served(&g, &g.slots[OTHER]), qd_set_of(2));
}

static void a_member_falls_silent(void)
{
	struct vw *w = vw_settled(3, QD_MODEL_NODE_MAJORITY, false);
	const uint32_t leader = vw_leader(w), lost = leader % 3 + 1;
	struct qd_node *n = &w->node[leader].core;
	struct qd_mono *confirmed_at = &n->cluster.members[lost - 1].confirmed_at;
	struct qd_node_lease lease;
	confirmed_at->ns = n->now.ns - (uint64_t)n->config.times.takeover.ns + 1;
	qd_node_lease_get(n, &lease);
	UNIT_EQUAL(lease.silent, 0);
	confirmed_at->ns--;
	qd_node_lease_get(n, &lease);
	UNIT_EQUAL(lease.silent, qd_set_of(lost));
	vw_free(w);
}

/* Its table may lack a group that runs after this one. */
static void no_restart_by_an_old_table(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &g, .now = {1000}, .poll = qd_span_ms(1000), .out = &out};
	begin_leading(&t);
	say(&t, BEST, QD_GROUP_IS_OFFLINE, QD_WHY_NONE);
	say(&t, BEST, QD_GROUP_IS_ONLINE, QD_WHY_NONE);
	const uint64_t token = g.slots[0].plan.decided;
	g.stale = true;
	say(&t, BEST, QD_GROUP_IS_WAITING, QD_WHY_NONE);
	UNIT_EQUAL(g.slots[0].plan.decided, token);
	g.stale = false;
	qd_scheduler_tick(&t);
	UNIT_EQUAL(g.slots[0].plan.decided, token + 1);
}

/* Node 2 was named, and its refusal from before it had the configuration comes late. */
static void an_overtaken_refusal(void)
{
	static struct qd_groups g = {.node_id = 1, .count = 1};
	const struct qd_group_msg refusal = {.group = 7, .why = QD_WHY_OTHER};
	for (int is_overtaken = 0; is_overtaken <= 1; is_overtaken++) {
		g.slots[0] =
			(struct qd_group_slot){.id = 7, .plan = {.node = 2, .named_node = 2, .named = 65}};
		qd_scheduler_status(&(struct qd_groups_context){.g = &g, .is_overtaken = is_overtaken}, 2,
				    &refusal);
		UNIT_EQUAL(g.slots[0].plan.banned, is_overtaken ? 0 : qd_set_of(2));
	}
}

static const struct unit_test TESTS[] = {
	{"a refusal that a later packet has overtaken bans no node", an_overtaken_refusal},
	{"a leader that is behind allows no restart in place", no_restart_by_an_old_table},
	{"a member that has confirmed nothing for T is silent", a_member_falls_silent},
	{"no group waits for an instance that a stuck group holds up", no_wait_for_a_jammed_instance},
	{"a silent owner's group is not shown as online", a_silent_owner_is_doubted},
	{"a group whose colocated base has no owner displaces none", a_base_without_owner_blocks},
	{"the target of a move outlasts its source and its leader", a_move_outlasts_its_source},
	{"a new leader stops the rest of a stuck group when it must not run",
	 the_rest_of_a_stuck_group_is_stopped},
	{"a group in maintenance gets no token while it stops", no_token_during_a_stop},
	{"a move that waits for a dependent group outlasts the view", a_move_that_waits_outlasts_the_view},
	{"a group whose base is stuck displaces no other", a_stuck_base_displaces_nobody},
	{"a move is to be repeated while a member has not reported", a_move_waits_for_the_reports},
	{"what runs is not moved while an earlier copy is stuck", no_move_beside_a_stuck_copy},
	{"a stop is timed, whether quorumd or its runner begins it", a_stop_is_timed_whoever_begins_it},
	{"a maintenance ends only by words that know of its end", maintenance_ends_by_current_words},
	{"a maintenance does not end during a stop that has no lease",
	 maintenance_outlasts_a_stop_without_lease},
	{"a node that only looks at a group does not hide its maintenance",
	 maintenance_is_shown_while_others_look},
	{"a copy that stops elsewhere decides nothing about a maintenance", maintenance_keeps_its_decision},
	{"maintenance takes effect only when it is agreed", maintenance_waits_until_it_is_agreed},
	{"a stop for the sake of another group names it", names_the_group_that_it_stops_for},
	{"a recovery goes on after the wait, unless the group is in maintenance elsewhere",
	 recovery_gives_way_to_maintenance},
	{"no disk is taken early while a node is coming back", recovery_waits_for_who_comes_back},
	{"a start of a group that was not known yet is not taken later", what_was_declined_stays_so},
	{"a member starts nothing that a person has stopped", what_is_stopped_by_hand_is_not_taken},
	{"in a new view a member says once, unasked, what it runs", a_member_speaks_first},
	{"nothing starts by a configuration that was replaced", waits_for_the_newest},
	{"what has ended in maintenance needs a new decision", ended_in_maintenance},
	{"a new configuration moves nothing, and the best node has time to get it", waits_for_a_late_member},
	{"a packet from before a failure does not end the wait after it", an_overtaken_word_forgives_nothing},
	{"what is left of a plan is not due when its leader leads no more", half_a_plan_is_dropped},
	{"a group that waits for one without an owner displaces no other",
	 who_waits_in_vain_displaces_nobody},
	{"no group stops for one whose node has left the view and may still have its lease",
	 nothing_stops_for_what_may_return},
	{"no group starts after one whose node is silent", a_silent_base_is_not_built_on},
	{"of two copies with one token, the one in maintenance loses", a_probe_is_not_taken_for_the_owner},
	{"no group moves to a node that probes it in maintenance", a_probe_attracts_no_group},
	{"what is found running in maintenance after a stop gets a new token",
	 a_revived_group_gets_one_token},
	{"a group that others make room for keeps its target", a_target_does_not_follow_the_load},
	{"a node that is behind does not show a removed group as online",
	 a_removed_group_is_not_shown_as_online},
	{"the end of a maintenance starts nothing that a person has stopped",
	 a_stopped_group_leaves_maintenance_by_a_stop},
	{"a drain stops a farm's instance only beside a whole one", a_drain_waits_for_a_whole_instance},
};

int main(void)
{
	return unit_run("t_groups", TESTS, UNIT_COUNT(TESTS));
}
