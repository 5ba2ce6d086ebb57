/* SPDX-License-Identifier: Apache-2.0 */
/* Where a leader sends groups after failures, and that they come to rest. Node 1 leads and owns nothing. */
#include "unit.h"

#include "group/groups_internal.h"

enum { GROUPS = 5, A = 2, B = 3, C = 4, HOUR_MS = 3600000, ROUND_MS = 10, ROUNDS = 400, QUIET = 12 };

/* One group at one member. */
struct copy {
	enum qd_group_is is;
	uint64_t token;
	bool mine;
	bool broken; /* every start fails */
	bool banned;
	uint32_t starts;
};

static struct {
	struct qd_groups g;
	struct qd_actions out;
	struct qd_mono now;
	struct qd_rand rand;
	uint64_t views;
	struct copy at[C + 1][GROUPS];
	struct {
		struct qd_table head;
		struct qd_table_group groups[GROUPS];
	} table;
} w;

static void view(uint64_t owners)
{
	w.g.lease = (struct qd_node_lease){.epoch = qd_epoch_make(++w.views * QD_VIEW_COUNTERS, 1),
					   .members = 1 | owners,
					   .nodes = 15,
					   .leader = 1,
					   .held = true,
					   .leads = true};
}

static uint64_t up_to(uint32_t node)
{
	return (qd_set_of(node) << 1) - 2;
}

static void describe(uint32_t count)
{
	memset(&w.at, 0, sizeof(w.at));
	memset(&w.table, 0, sizeof(w.table));
	w.table.head.group_count = count;
	for (uint32_t i = 0; i < count; i++)
		w.table.groups[i] = (struct qd_table_group){.id = i + 1,
							    .wanted = 1,
							    .owners = up_to(C),
							    .preferred = {A, B, C},
							    .priority = QD_PRIORITY_MEDIUM,
							    .retry_period = qd_span_ms(HOUR_MS),
							    .failover_period = qd_span_ms(HOUR_MS),
							    .failover_threshold = 100};
}

static void configure(uint64_t members)
{
	qd_groups_init(&w.g, 1);
	UNIT_OK(qd_groups_configure(&w.g, &w.table.head));
	for (uint32_t i = 0; i < w.g.count; i++)
		w.g.slots[i].is = QD_GROUP_IS_OFFLINE;
	view(members);
}

/* It takes the newest decision, or gets on with the last one. True: either. */
static bool work(struct copy *c, const struct qd_group_plan *l, uint32_t node)
{
	if (l->decided > c->token) {
		const bool was_mine = c->mine;
		c->token = l->decided;
		c->mine = l->node == node;
		c->banned = c->banned && !c->mine;
		c->starts += c->mine && !was_mine ? 1 : 0;
		c->is = c->mine ? QD_GROUP_IS_STARTING : was_mine ? QD_GROUP_IS_STOPPING : c->is;
	} else if (c->mine && c->broken) {
		c->is = QD_GROUP_IS_FAILED;
		c->banned = true;
		c->mine = false;
	} else if (c->is == QD_GROUP_IS_STARTING || c->is == QD_GROUP_IS_STOPPING) {
		c->is = c->mine ? QD_GROUP_IS_ONLINE : QD_GROUP_IS_OFFLINE;
	} else {
		return false;
	}
	return true;
}

/* Each member is late in one round of two. */
static bool one_round(void)
{
	const struct qd_event ev = {.kind = QD_EVENT_TIMEOUT};
	struct qd_groups_context t = {.g = &w.g, .now = w.now, .out = &w.out};
	const uint64_t members = w.g.lease.members;
	bool busy = false;
	w.out.count = w.out.send_count = 0;
	qd_groups_tick(&t, &ev, true);
	for (uint32_t id = qd_set_next(members, 1); id != 0; id = qd_set_next(members, id))
		for (uint32_t i = 0; i < w.g.count; i++) {
			struct copy *c = &w.at[id][i], next = *c;
			const bool works = work(&next, &w.g.slots[i].plan, id);
			busy = busy || works;
			*c = qd_rand_below(&w.rand, 2) == 0 ? next : *c;
			qd_scheduler_status(
				&t, id,
				&(struct qd_group_msg){.group = i + 1,
						       .token = c->token,
						       .is = (uint8_t)c->is,
						       .why = c->banned ? QD_WHY_GAVE_UP : QD_WHY_NONE});
		}
	w.now = qd_mono_add(w.now, qd_span_ms(ROUND_MS));
	return busy;
}

static bool rests(void)
{
	uint32_t quiet = 0;
	for (uint32_t i = 0; i < ROUNDS * GROUPS && quiet < QUIET; i++)
		quiet = one_round() ? 0 : quiet + 1;
	return quiet == QUIET && !w.g.used_up;
}

static uint32_t node_of(uint32_t group)
{
	UNIT_OK(rests());
	return w.g.slots[group].shown.node;
}

/* ------------------------------------------------ bans */

static void fails_on_a_and_runs_on_b(int64_t threshold)
{
	describe(1);
	w.table.groups[0].failover_threshold = threshold;
	configure(up_to(B));
	w.at[A][0].broken = true;
	UNIT_EQUAL(node_of(0), B);
}

static void a_banned_node_is_the_last_resort(void)
{
	fails_on_a_and_runs_on_b(1);
	w.at[A][0].broken = false;
	view(up_to(A));
	UNIT_EQUAL(node_of(0), A);
	unit_case("not while there is another one");
	fails_on_a_and_runs_on_b(1);
	w.at[A][0].broken = false;
	view(qd_set_of(A) | qd_set_of(C));
	UNIT_EQUAL(node_of(0), C);
	unit_case("nor for a drain");
	fails_on_a_and_runs_on_b(1);
	w.g.drained = w.g.lease.paused = qd_set_of(B);
	UNIT_EQUAL(node_of(0), B);
	UNIT_EQUAL(w.at[B][0].starts, 1);
}

static void it_is_tried_once(void)
{
	fails_on_a_and_runs_on_b(100);
	for (uint32_t views = 0; views < 3; views++) {
		view(up_to(A));
		UNIT_EQUAL(node_of(0), 0);
		UNIT_EQUAL(w.at[A][0].starts, 2);
		UNIT_EQUAL(w.g.slots[0].shown.why, QD_WHY_FAILED);
	}
}

static void what_has_just_failed_everywhere_stays_down(void)
{
	unit_case("its only owner fails while it is away");
	describe(1);
	configure(up_to(A));
	UNIT_EQUAL(node_of(0), A);
	view(0);
	UNIT_EQUAL(node_of(0), 0);
	w.at[A][0] = (struct copy){.is = QD_GROUP_IS_FAILED, .token = w.at[A][0].token, .banned = true};
	view(up_to(A));
	UNIT_EQUAL(node_of(0), 0);
	unit_case("one after the other");
	fails_on_a_and_runs_on_b(100);
	w.at[A][0].broken = false;
	w.at[B][0].broken = true;
	UNIT_EQUAL(node_of(0), 0);
	unit_case("also when the last one dies");
	view(up_to(A));
	UNIT_EQUAL(node_of(0), 0);
	for (int64_t threshold = 1; threshold <= 2; threshold++) {
		unit_case("after a stable time, with failover_threshold %" PRId64, threshold);
		fails_on_a_and_runs_on_b(threshold);
		w.now = qd_mono_add(w.now, qd_span_ms(QD_STABLE_MS));
		UNIT_EQUAL(node_of(0), B);
		w.at[A][0].broken = false;
		w.at[B][0].broken = true;
		UNIT_EQUAL(node_of(0), threshold == 1 ? 0 : A);
	}
}

static void cause_goes(uint32_t node)
{
	w.at[node][0] = (struct copy){.token = w.at[node][0].token};
}

static void it_goes_on_when_the_cause_is_gone(void)
{
	fails_on_a_and_runs_on_b(1);
	w.at[B][0].broken = true;
	UNIT_EQUAL(node_of(0), 0);
	unit_case("the end of one node's retry_period is not that");
	w.at[A][0].banned = w.at[A][0].broken = false;
	UNIT_EQUAL(node_of(0), 0);
	unit_case("a node's word is, also in a later view");
	view(up_to(B));
	cause_goes(B);
	UNIT_OK(node_of(0) != 0);
	unit_case("but not while it runs elsewhere");
	fails_on_a_and_runs_on_b(1);
	cause_goes(A);
	UNIT_EQUAL(node_of(0), B);
	w.at[B][0].broken = true;
	UNIT_EQUAL(node_of(0), 0);
}

static void a_member_lifts_its_ban(void)
{
	describe(1);
	configure(up_to(B));
	struct qd_groups_context t = {.g = &w.g, .now = w.now, .out = &w.out};
	struct qd_group_slot *s = &w.g.slots[0];
	s->ordered = true;
	qd_group_member_state(&t, s, QD_GROUP_IS_FAILED, 0);
	qd_group_member_obey(&t);
	qd_group_member_state(&t, s, QD_GROUP_IS_FAILED, s->turn);
	UNIT_EQUAL(qd_group_member_status(&t, s).why, QD_WHY_GAVE_UP);
	qd_group_member_state(&t, s, QD_GROUP_IS_OFFLINE, s->turn);
	UNIT_EQUAL(qd_group_member_status(&t, s).why, QD_WHY_NONE);
}

static void a_correction_ends_the_bans(void)
{
	static struct {
		struct qd_table head;
		struct qd_table_group group;
		struct qd_table_resource resource;
		char text[8];
	} t = {{.group_count = 1, .resource_count = 1}, {.id = 1, .count = 1}, .text = "\0a\0b"};
	const struct qd_mono later = qd_mono_add(w.now, qd_span_ms(HOUR_MS));
	struct qd_group_slot *s = &w.g.slots[0];
	qd_groups_init(&w.g, A);
	UNIT_OK(qd_groups_configure(&w.g, &t.head));
	for (uint32_t step = 0; step < 4; step++) {
		unit_case("step %" PRIu32, step);
		s->banned_until = later;
		s->failovers.held = true;
		s->shown.node = step == 3 ? B : 0;
		t.group.priority++;
		t.resource.agent = step == 0 ? 0 : step == 3 ? 3 : 1;
		t.resource.rule.start_timeout.ns += step == 2 ? 1 : 0;
		UNIT_OK(qd_groups_configure(&w.g, &t.head));
		const bool lasts = step == 0 || step == 3;
		UNIT_EQUAL(s->banned_until.ns, lasts ? later.ns : 0);
		UNIT_EQUAL(s->failovers.held, lasts);
	}
}

/* ------------------------------------------------ relations */

/* The relations that seed 26986 of the simulator once drew. */
static void a_unit_moves_once_for_what_has_no_room(void)
{
	enum { DB, APP, CACHE, WEB };
	struct qd_table_group *g = w.table.groups;
	describe(4);
	g[APP].priority = 1000;
	qd_groups_set_add(&g[APP].after, DB);
	qd_groups_set_add(&g[APP].apart, DB);
	qd_groups_set_add(&g[CACHE].after, APP);
	qd_groups_set_add(&g[CACHE].apart, APP);
	qd_groups_set_add(&g[WEB].after, APP);
	qd_groups_set_add(&g[WEB].after, CACHE);
	qd_groups_set_add(&g[WEB].apart, CACHE);
	qd_groups_set_add(&g[WEB].together, DB);
	configure(up_to(B));
	UNIT_OK(node_of(DB) != 0 && node_of(APP) != 0 && node_of(CACHE) != 0);
	UNIT_EQUAL(node_of(WEB), 0);
	UNIT_OK(w.at[A][DB].starts + w.at[B][DB].starts <= 2);
	unit_case("with a third node all run");
	view(up_to(C));
	UNIT_OK(node_of(WEB) != 0);
}

static void draw_relations(void)
{
	struct qd_table_group *g = w.table.groups;
	const uint32_t count = 3 + (uint32_t)qd_rand_below(&w.rand, GROUPS - 2);
	const uint64_t together = qd_rand_u64(&w.rand);
	describe(count);
	for (uint32_t i = 0; i < count; i++) {
		g[i].priority = (uint16_t)(1000 * (1 + qd_rand_below(&w.rand, 3)));
		g[i].owners &= qd_rand_below(&w.rand, 4) == 0 ? qd_rand_u64(&w.rand) : qd_set_all();
		w.at[A + qd_rand_below(&w.rand, 3)][i].broken = qd_rand_below(&w.rand, 6) == 0;
		for (uint32_t k = 0; k < i; k++) {
			if ((together >> i & together >> k & 1) != 0)
				qd_groups_set_add(&g[i].together, k);
			else if (qd_rand_below(&w.rand, 2) == 0)
				qd_groups_set_add(&g[i].apart, k);
			if (qd_rand_below(&w.rand, 3) == 0)
				qd_groups_set_add(&g[i].after, k);
		}
	}
}

static void any_relations_come_to_rest(void)
{
	for (uint64_t seed = 1; seed <= 4000; seed++) {
		unit_case("seed %" PRIu64, seed);
		w.rand = (struct qd_rand){seed};
		draw_relations();
		configure(up_to(C));
		UNIT_OK(rests());
		for (uint32_t node = C; node > A; node--) {
			view(up_to(node - 1));
			UNIT_OK(rests());
		}
	}
}

static void a_late_plan_lifts_no_ban(void)
{
	struct qd_group_slot s = {.token = 3, .shown = {.token = 1, .node = A, .is = QD_GROUP_IS_STARTING}};
	qd_ban_track(&s, w.now);
	qd_ban_ended(&s);
	UNIT_EQUAL(s.bans.stale, 0);
}

/* The node that it prefers will not have it once it has stopped. */
static void a_failback_is_tried_once(void)
{
	describe(1);
	w.table.groups[0].failback = QD_ALL_HOURS;
	configure(qd_set_of(B));
	UNIT_EQUAL(node_of(0), B);
	view(up_to(B));
	for (uint32_t i = 0; i < ROUNDS && w.at[B][0].mine; i++)
		(void)one_round();
	UNIT_OK(!w.at[B][0].mine);
	w.g.slots[0].owners = qd_set_of(B);
	UNIT_EQUAL(node_of(0), B);
	w.g.slots[0].owners = up_to(B);
	UNIT_EQUAL(node_of(0), B);
}

static void a_failure_is_not_shown_for_the_next_node(void)
{
	const struct qd_event ev = {.kind = QD_EVENT_TIMEOUT};
	describe(1);
	configure(up_to(B));
	UNIT_EQUAL(node_of(0), A);
	w.at[A][0].broken = true;
	for (uint32_t i = 0; i < ROUNDS && !w.at[A][0].banned; i++)
		(void)one_round();
	qd_groups_tick(&(struct qd_groups_context){.g = &w.g, .now = w.now, .out = &w.out}, &ev, true);
	UNIT_EQUAL(w.g.slots[0].shown.node, B);
	UNIT_EQUAL(w.g.slots[0].shown.is, QD_GROUP_IS_OFFLINE);
}

static const struct unit_test TESTS[] = {
	{"a failure is not shown for the next node", a_failure_is_not_shown_for_the_next_node},
	{"a plan that was overtaken lifts no ban", a_late_plan_lifts_no_ban},
	{"a failback that ends where it began is not repeated", a_failback_is_tried_once},
	{"when no other node is left, one that gave the group up is tried", a_banned_node_is_the_last_resort},
	{"a banned node is tried once", it_is_tried_once},
	{"what has just failed everywhere stays down", what_has_just_failed_everywhere_stays_down},
	{"a failed group goes on when a node says that the cause is gone", it_goes_on_when_the_cause_is_gone},
	{"a member lifts its ban when its runner says so", a_member_lifts_its_ban},
	{"another definition ends the bans of a group that is nowhere", a_correction_ends_the_bans},
	{"groups move once for one that two nodes have no room for", a_unit_moves_once_for_what_has_no_room},
	{"any relations come to rest on any nodes", any_relations_come_to_rest},
};

int main(void)
{
	return unit_run("t_bans", TESTS, UNIT_COUNT(TESTS));
}
