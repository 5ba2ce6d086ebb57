/* SPDX-License-Identifier: Apache-2.0 */
/* What the end of quorumd has to wait for. */
#include "unit.h"

#include "group/groups_internal.h"
#include "group_table.h"

static struct qd_groups groups;

/* Node 1 leads 1 and 2, and both have said that nothing of it runs. */
static struct qd_group_slot *lead(const struct qd_table *t)
{
	qd_groups_init(&groups, 1);
	UNIT_OK(qd_groups_configure(&groups, t));
	groups.lease.leads = true;
	groups.lease.epoch = groups.led = 7;
	groups.lease.members = groups.slots[0].plan.reported = qd_set_of(1) | qd_set_of(2);
	return &groups.slots[0];
}

/* The name of who holds the node up, and for how many stops of a resource. */
static void holds_up(const struct qd_table *t, const char *name, int64_t stops)
{
	const struct qd_holdup h = qd_groups_holdup(&groups, t);
	UNIT_EQUAL(h.group, name != NULL ? qd_group_id(name) : 0);
	UNIT_EQUAL(qd_span_to_ms(h.within), stops * (GROUP_TABLE_TIMEOUT_MS + 1000));
}

static void is(const char *name, enum qd_group_is state)
{
	struct qd_group_slot *s = qd_groups_find(&groups, qd_group_id(name));
	qd_assert(s != NULL);
	s->is = state;
}

static void a_shutdown_waits_for_what_is_here(void)
{
	static struct group_table t;
	static const char *const names[] = {"db", "app", "front", "beside"};
	group_table_begin(&t);
	for (uint32_t i = 0; i < UNIT_COUNT(names); i++) {
		struct qd_table_group *g = group_table_group(&t, names[i]);
		group_table_script(&t, "one", "/a", "")->rule.terminate_timeout = qd_span_ms(1000);
		if (i == 1 || i == 2)
			qd_groups_set_add(&g->after, i - 1);
	}
	group_table_script(&t, "two", "/a", "")->rule.terminate_timeout = qd_span_ms(1000);
	struct qd_table *table = group_table_make(&t);
	(void)lead(table);
	groups.lease.leaves = true;
	for (uint32_t i = 0; i < UNIT_COUNT(names); i++)
		is(names[i], QD_GROUP_IS_OFFLINE);
	holds_up(table, NULL, 0);
	is("beside", QD_GROUP_IS_STUCK);
	holds_up(table, "beside", 2);
	is("db", QD_GROUP_IS_ONLINE); /* the two that run after it are elsewhere */
	holds_up(table, "beside", 3);
	is("db", QD_GROUP_IS_STOPPING);
	holds_up(table, NULL, 0);
	is("db", QD_GROUP_IS_ONLINE);
	is("beside", QD_GROUP_IS_OFFLINE);
	holds_up(table, "db", 3);
	free(table);
}

/* quorumd wakes after its lease and orders the stop, before it reads that the runner has done so by itself. */
static void an_end_overtaken_by_a_stop_counts(void)
{
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &groups, .now = {1000}, .poll = qd_span_ms(1000), .out = &out};
	struct qd_group_slot *s = &groups.slots[0];
	qd_groups_init(&groups, 1);
	groups.count = 1;
	groups.turn = 6;
	groups.lease = (struct qd_node_lease){.leader = 1, .held = true, .leased = true};
	*s = (struct qd_group_slot){.id = 1, .known = true, .mine = true};
	qd_group_member_obey(&t);
	const uint64_t started = s->turn;
	groups.lease = (struct qd_node_lease){0};
	qd_group_member_obey(&t);
	UNIT_OK(!s->ordered && s->turn > started);
	qd_group_member_state(&t, s, QD_GROUP_IS_OFFLINE, started - 1);
	UNIT_OK(qd_group_member_runs(&groups));
	qd_group_member_state(&t, s, QD_GROUP_IS_ONLINE, started);
	UNIT_EQUAL(s->is, QD_GROUP_IS_STOPPING);
	qd_group_member_state(&t, s, QD_GROUP_IS_OFFLINE, started);
	UNIT_OK(!qd_group_member_runs(&groups));
}

/* Node 2 runs db, and shuts down. The leader shows app, which runs after db, on node 1. */
struct shutdown {
	struct qd_groups_context context;
	struct qd_group_slot *db, *app;
};

static struct shutdown shut_down(void)
{
	static struct group_table t;
	static struct qd_actions out;
	group_table_begin(&t);
	(void)group_table_group(&t, "db");
	(void)group_table_script(&t, "one", "/a", "");
	qd_groups_set_add(&group_table_group(&t, "app")->after, 0);
	group_table_script(&t, "one", "/a", "")->rule.terminate_timeout = qd_span_ms(1000);
	struct qd_table *table = group_table_make(&t);
	qd_groups_init(&groups, 2);
	UNIT_OK(qd_groups_configure(&groups, table));
	free(table);
	const struct shutdown s = {{.g = &groups, .now = {1000}, .takeover = qd_span_ms(10000), .out = &out},
				   qd_groups_find(&groups, qd_group_id("db")),
				   qd_groups_find(&groups, qd_group_id("app"))};
	qd_assert(s.db != NULL && s.app != NULL);
	out.count = 0;
	groups.lease =
		(struct qd_node_lease){.running = qd_set_of(1), .leader = 1, .leased = true, .leaves = true};
	s.db->mine = s.db->ordered = s.db->status_sent = true;
	s.db->is = QD_GROUP_IS_ONLINE;
	s.app->is = QD_GROUP_IS_OFFLINE;
	s.app->shown = (struct qd_group_msg){.node = 1, .is = QD_GROUP_IS_ONLINE};
	return s;
}

static bool serves(struct shutdown *s)
{
	qd_group_member_obey(&s->context);
	UNIT_OK(!qd_group_member_is_due(&groups, s->db));
	return s->db->ordered;
}

static void a_shutdown_stops_dependents_first(void)
{
	struct shutdown s = shut_down();
	UNIT_OK(serves(&s) && !s.db->status_sent);
	const struct qd_group_msg report = qd_group_member_status(&s.context, s.db);
	UNIT_OK(report.is == QD_GROUP_IS_ONLINE && report.why == QD_WHY_LEAVES);
	UNIT_EQUAL(s.context.out->count, 0);
	s.app->shown = (struct qd_group_msg){.why = QD_WHY_UNREPORTED};
	UNIT_OK(serves(&s));
	s.app->shown = (struct qd_group_msg){.why = QD_WHY_MOVES};
	UNIT_OK(serves(&s));
	s.app->shown = (struct qd_group_msg){.why = QD_WHY_AFTER};
	UNIT_OK(!serves(&s));
}

static void a_shutdown_does_not_wait_in_vain(void)
{
	unit_case("longer than the dependent's limits, and T");
	struct shutdown s = shut_down();
	UNIT_OK(serves(&s));
	s.context.now = qd_mono_add(s.context.now, qd_span_ms(GROUP_TABLE_TIMEOUT_MS + 1000 + 9999));
	UNIT_OK(serves(&s));
	s.context.now = qd_mono_add(s.context.now, qd_span_ms(1));
	UNIT_OK(!serves(&s));
	unit_case("for a stuck one");
	s = shut_down();
	s.app->shown = (struct qd_group_msg){.is = QD_GROUP_IS_STUCK, .why = QD_WHY_MOVES};
	UNIT_OK(!serves(&s));
	unit_case("for one in maintenance");
	s = shut_down();
	s.app->maintenance = 1;
	UNIT_OK(!serves(&s));
	unit_case("for one on a node that has ended, or is not heard");
	s = shut_down();
	groups.lease.running = 0;
	UNIT_OK(!serves(&s));
	s = shut_down();
	groups.lease.running = 0;
	s.app->shown = (struct qd_group_msg){.why = QD_WHY_MOVES};
	UNIT_OK(!serves(&s));
	unit_case("beyond the lease");
	s = shut_down();
	UNIT_OK(serves(&s));
	groups.lease.ends = true;
	UNIT_OK(!serves(&s));
}

static void another_table_ends_no_wait(void)
{
	for (uint64_t differs = 0; differs <= 1; differs++) {
		unit_case("the leader has %s table", differs ? "another" : "the same");
		struct shutdown s = shut_down();
		const struct qd_group_msg stop = {.group = s.db->id, .token = 4097};
		s.app->is = QD_GROUP_IS_STOPPING;
		s.app->shown = (struct qd_group_msg){0};
		s.app->turn = 1;
		UNIT_OK(serves(&s));
		qd_group_member_take(&s.context, s.db, &stop, groups.config + differs);
		UNIT_EQUAL(serves(&s), differs);
		s.app->is = QD_GROUP_IS_OFFLINE;
		UNIT_OK(!serves(&s));
	}
}

static const struct unit_test TESTS[] = {
	{"a leader with another table does not end a shutdown's wait", another_table_ends_no_wait},
	{"a shutdown stops a group after those that run after it", a_shutdown_stops_dependents_first},
	{"a shutdown does not wait for a dependent group in vain", a_shutdown_does_not_wait_in_vain},
	{"a shutdown waits for the times of what is here, and of what runs after that",
	 a_shutdown_waits_for_what_is_here},
	{"the end of the last start counts, though a stop was ordered since",
	 an_end_overtaken_by_a_stop_counts},
};

int main(void)
{
	return unit_run("t_groups_stop", TESTS, UNIT_COUNT(TESTS));
}
