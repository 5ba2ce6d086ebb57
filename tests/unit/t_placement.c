/* SPDX-License-Identifier: Apache-2.0 */
/* Where a group goes: the table of preferred owners, what moves it, and what does not. */
#include "unit.h"

#include "group/groups_internal.h"

#define NODES(...) ((const uint8_t[]){__VA_ARGS__, 0})

static struct qd_groups groups;

static uint64_t set(const uint8_t *ids)
{
	uint64_t all = 0;
	for (; *ids != 0; ids++)
		all |= qd_set_of(*ids);
	return all;
}

static uint32_t choice(struct qd_group_slot *s)
{
	qd_scheduler_survey(&groups);
	return qd_place_choose(&groups, s);
}

/* One group that any node may run, and three more on node 3. */
static struct qd_group_slot *begin(const uint8_t *listed, const uint8_t *here)
{
	memset(&groups, 0, sizeof(groups));
	groups.count = 4;
	groups.node_id = 3;
	groups.lease.members = set(here);
	for (uint32_t i = 0; i < groups.count; i++) {
		groups.slots[i].known = groups.slots[i].wanted = true;
		groups.slots[i].owners = qd_set_all();
		groups.slots[i].plan.node = i == 0 ? 0 : 3;
	}
	for (uint32_t i = 0; listed != NULL && listed[i] != 0; i++)
		groups.slots[0].preferred[i] = listed[i];
	return &groups.slots[0];
}

static void preferred_owners(void)
{
	/* Where the reference says "random", the best of the list comes first, then who has the fewest groups. */
	static const struct {
		const char *what;
		uint8_t listed[4], here[5];
		uint32_t from, goes;
	} rows[] = {
		{"all listed, it begins: the highest that is here", {2, 1, 3}, {1, 2, 3}, 0, 2},
		{"all listed, it begins: the highest is not here", {2, 1, 3}, {1, 3}, 0, 1},
		{"all listed, failed on the first: the next", {2, 1, 3}, {1, 2, 3}, 2, 1},
		{"all listed, failed on the second: the next", {2, 1, 3}, {1, 2, 3}, 1, 3},
		{"all listed, failed on the last: round to the first", {2, 1, 3}, {1, 2, 3}, 3, 2},
		{"all listed, the next is not here: the one after it", {2, 1, 3}, {2, 3}, 2, 3},
		{"some listed, it begins: the highest that is here", {3, 1}, {1, 2, 3, 4}, 0, 3},
		{"some listed, none is here: who has the fewest", {1}, {2, 3}, 0, 2},
		{"some listed, failed on the first: the next", {3, 1}, {1, 2, 3, 4}, 3, 1},
		{"some listed, failed on one that is not: the highest", {3, 1}, {1, 3}, 2, 3},
		{"none listed: who has the fewest", {0}, {3, 4}, 0, 4},
		{"none listed, after a failure: who has the fewest", {0}, {3, 4}, 2, 4},
		{"nobody is here", {1}, {0}, 0, 0},
	};
	for (size_t i = 0; i < UNIT_COUNT(rows); i++) {
		struct qd_group_slot *s = begin(rows[i].listed, rows[i].here);
		s->plan.from = rows[i].from;
		/* The node where it failed too often does not start it. */
		s->plan.banned = rows[i].from != 0 ? qd_set_of(rows[i].from) : 0;
		unit_check(choice(s) == rows[i].goes, __FILE__, __LINE__, "%s", rows[i].what);
	}
}

/* The reference's table. "Random" is every one of those nodes by some seed, and no other one by any. */
static void preferred_owners_with_lots(void)
{
	static const struct {
		const char *what;
		uint8_t listed[5], here[5];
		uint32_t from; /* 0: a person moves it to the best one */
		uint8_t goes[5];
	} rows[] = {
		{"all listed, moved: the highest", {2, 1, 4, 3}, {1, 2, 3, 4}, 0, {2}},
		{"all listed, moved: the highest that is up", {2, 1, 4, 3}, {3, 4}, 0, {4}},
		{"all listed, failed: the next", {2, 1, 4, 3}, {1, 2, 3, 4}, 1, {4}},
		{"all listed, failed on the last: the first", {2, 1, 4, 3}, {1, 2, 3, 4}, 3, {2}},
		{"some listed, moved: the highest that is up", {3, 1}, {1, 2, 4}, 0, {1}},
		{"some listed, moved, none is up: random", {3, 1}, {2, 4}, 0, {2, 4}},
		{"some listed, failed: the next", {3, 1}, {1, 2, 3, 4}, 3, {1}},
		{"some listed, failed on the last: random", {3, 1}, {1, 2, 3, 4}, 1, {2, 3, 4}},
		{"some listed, failed on one that is not: random", {3, 1}, {1, 2, 3, 4}, 2, {1, 3, 4}},
		{"none listed, moved: random", {0}, {1, 2, 3, 4}, 0, {1, 2, 3, 4}},
		{"none listed, failed: random", {0}, {1, 2, 3, 4}, 2, {1, 3, 4}},
		{"nobody is here", {0}, {0}, 0, {0}},
	};
	for (size_t i = 0; i < UNIT_COUNT(rows); i++) {
		struct qd_group_slot *s = begin(rows[i].listed, rows[i].here);
		uint64_t seen = 0;
		groups.lease.nodes = set(NODES(1, 2, 3, 4));
		s->plan.from = rows[i].from;
		s->plan.banned = rows[i].from != 0 ? qd_set_of(rows[i].from) : 0;
		for (s->random_seed = 1; s->random_seed <= 64; s->random_seed++)
			seen |= set(NODES((uint8_t)choice(s)));
		unit_case("%s", rows[i].what);
		UNIT_EQUAL(seen, set(rows[i].goes));
	}
}

/* Of one seed: groups spread evenly, and so do those of a node that is gone, while the others draw what they drew. */
static void lots_are_fair(void)
{
	struct qd_group_slot *s = begin(NULL, NODES(1, 2, 3, 4));
	uint32_t count[5] = {0}, successors[5] = {0};
	s->random_seed = 1;
	for (s->id = 1; s->id <= 12000; s->id++) {
		groups.lease.members = set(NODES(1, 2, 3, 4));
		const uint32_t node = choice(s);
		groups.lease.members = set(NODES(2, 3, 4));
		const uint32_t then = choice(s);
		count[node]++;
		successors[then] += node == 1 ? 1 : 0;
		UNIT_OK(node == 1 || then == node);
	}
	for (uint32_t id = 2; id <= 4; id++)
		UNIT_OK(count[id] > 2800 && count[id] < 3200 && successors[id] > 880 &&
			successors[id] < 1120);
}

static bool stays(const struct qd_group_slot *s)
{
	return qd_place_where(&groups, s) == s->plan.node;
}

static void operators(void)
{
	struct qd_group_slot *s = begin(NODES(1, 2), NODES(1, 2, 3));
	s->plan.node = 1;
	UNIT_OK(stays(s));
	s->plan.moving = 3;
	UNIT_OK(!stays(s));
	UNIT_EQUAL(choice(s), 3);
	s->plan.moving = QD_ANYWHERE;
	UNIT_OK(!stays(s));
	s->plan.left = qd_set_of(1);
	UNIT_EQUAL(choice(s), 2);
	groups.lease.members = set(NODES(1));
	UNIT_OK(stays(s));
}

/* A paused node keeps what it runs; a drained one only what nobody else may have. */
static void drained(void)
{
	struct qd_group_slot *s = begin(NULL, NODES(1, 2));
	s->plan.node = 1;
	groups.lease.paused = set(NODES(1));
	UNIT_OK(stays(s));
	groups.drained = set(NODES(1));
	UNIT_OK(!stays(s));
	UNIT_EQUAL(choice(s), 2);
	groups.lease.paused = set(NODES(1, 2));
	UNIT_OK(stays(s));
	groups.lease.paused = 0;
	UNIT_OK(stays(s));
}

static void failback(void)
{
	struct qd_group_slot *s = begin(NODES(1, 2), NODES(2, 3));
	s->plan.node = 3;
	s->shown.is = QD_GROUP_IS_ONLINE;
	s->failback = 1u << 22 | 1u << 23;
	groups.hour = 22;
	groups.lease.breaks = 1; /* it has been away */
	qd_place_note(&groups);
	UNIT_EQUAL(s->joined, set(NODES(3))); /* who comes knows nothing of the others */
	s->joined = 0;
	UNIT_OK(stays(s));
	groups.lease.members = set(NODES(1, 2, 3));
	qd_place_note(&groups);
	UNIT_EQUAL(s->joined, set(NODES(1)));
	UNIT_OK(!stays(s));
	groups.hour = 21;
	UNIT_OK(stays(s));
	groups.hour = 23;
	UNIT_OK(!stays(s));
	s->shown.is = QD_GROUP_IS_STARTING; /* a start that is under way is not cancelled */
	UNIT_OK(stays(s));
	s->shown.is = QD_GROUP_IS_ONLINE;
	s->plan.banned = set(NODES(1)); /* it failed there */
	UNIT_OK(stays(s));
	s->plan.banned = 0;
	s->failback = 0;
	UNIT_OK(stays(s));
	s->failback = QD_ALL_HOURS;
	s->plan.node = 1;
	UNIT_OK(stays(s));
}

static void a_move_by_hand_lasts(void)
{
	struct qd_group_slot *s = begin(NODES(1, 2, 3), NODES(1, 2, 3));
	s->plan.node = 3;
	s->shown.is = QD_GROUP_IS_ONLINE;
	s->failback = QD_ALL_HOURS;
	s->joined = set(NODES(2));
	UNIT_OK(stays(s));
	unit_case("the node that it was moved from returns");
	s->joined = set(NODES(1));
	UNIT_EQUAL(qd_place_where(&groups, s), 1);
	unit_case("that one is down");
	s->joined = set(NODES(2));
	groups.lease.members = set(NODES(2, 3));
	UNIT_EQUAL(qd_place_where(&groups, s), 2);
}

/* The first group and the second one must not share a node. Of three nodes, the second one is on node 3. */
static void apart(void)
{
	struct qd_group_slot *s = begin(NULL, NODES(1, 3));
	struct qd_group_slot *other = &groups.slots[1];
	for (uint32_t i = 0; i < groups.count; i++)
		groups.slots[i].number = i;
	qd_groups_set_add(&other->apart, 0);
	qd_constraint_configure(&groups);
	unit_case("a free node is better");
	UNIT_EQUAL(choice(s), 1);
	unit_case("of two that are as important, the one that runs stays");
	groups.lease.members = set(NODES(3));
	UNIT_EQUAL(choice(s), 0);
	UNIT_OK(qd_place_is_crowded(&groups, s) && stays(other));
	unit_case("a more important one goes there, and the other one makes room");
	s->priority = 1;
	qd_constraint_configure(&groups);
	UNIT_EQUAL(choice(s), 3);
	s->plan.target = 3;
	UNIT_OK(!stays(other));
	unit_case("not where the other one cannot be stopped");
	s->plan.target = 0;
	other->plan.stuck = set(NODES(3));
	UNIT_EQUAL(choice(s), 0);
	unit_case("nobody makes room for a way back");
	other->plan.stuck = 0;
	groups.lease.members = set(NODES(1, 3));
	s->preferred[0] = 3;
	s->failback = QD_ALL_HOURS;
	s->joined = set(NODES(3));
	s->shown.is = QD_GROUP_IS_ONLINE;
	s->plan.node = 1;
	UNIT_OK(stays(s) && stays(other));
	other->plan.node = 0;
	UNIT_OK(!stays(s));
	unit_case("its preferred owner only looks whether the other one runs");
	s->plan.node = 0;
	other->plan.may_run = set(NODES(3));
	UNIT_EQUAL(choice(s), 3);
	unit_case("the other one ran there, and still stops");
	other->plan.named_node = 3;
	UNIT_EQUAL(choice(s), 1);
}

static void doubted(void)
{
	struct qd_group_slot *s = begin(NODES(1, 2), NODES(1, 2));
	qd_evict_reported(&s->plan, qd_set_of(1), QD_ACCESS_SHAKY);
	UNIT_EQUAL(choice(s), 2);
	qd_evict_reported(&s->plan, qd_set_of(2), QD_ACCESS_SHAKY);
	UNIT_EQUAL(choice(s), 1);
}

static void unfit(void)
{
	struct qd_group_slot *s = begin(NODES(1, 2), NODES(1, 2));
	groups.lease.unfit = set(NODES(1));
	UNIT_EQUAL(choice(s), 2);
	s->owners = set(NODES(1));
	UNIT_EQUAL(choice(s), 1);
}

static const struct unit_test TESTS[] = {
	{"a move by hand is not undone by the reboot of another node", a_move_by_hand_lasts},
	{"an unfit node gets a group only if no other may have it", unfit},
	{"a node whose probe says no is tried only if all say so", doubted},
	{"the table of preferred owners", preferred_owners},
	{"the same with random_seed", preferred_owners_with_lots},
	{"lots are fair", lots_are_fair},
	{"an operator moves a group", operators},
	{"a paused node, and one that is drained", drained},
	{"two groups that must not share a node", apart},
	{"a group goes back in its hours, and only to who has come", failback},
};

int main(void)
{
	return unit_run("t_place", TESTS, UNIT_COUNT(TESTS));
}
