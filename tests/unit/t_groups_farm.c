/* SPDX-License-Identifier: Apache-2.0 */
/* The leader's plan for groups before and after a farm that has an instance on a dead node. */
#include "unit.h"

#include "group/groups_internal.h"

enum { NODES = 3, LEADER = 4 };		  /* the leader owns no group */
enum { BASE = NODES, USER, MATE, COUNT }; /* the slots after the farm's */

static struct qd_groups g;
static struct qd_actions out;
static struct qd_groups_context t = {.g = &g, .now = {1000}, .out = &out};

/* The farm runs after BASE, USER after the farm, and MATE after USER. MATE is apart from USER, and together with BASE.
 * Node 3 is dead, so USER has only node 1, and the other two belong on node 2. */
static void configure(void)
{
	qd_groups_init(&g, LEADER);
	g.count = COUNT;
	for (uint32_t i = 0; i < COUNT; i++)
		g.slots[i] = (struct qd_group_slot){
			.id = i + 1, .number = i, .known = true, .wanted = true, .owners = 7};
	for (uint32_t i = 0; i < NODES; i++) {
		g.slots[i].farm = 1;
		g.slots[i].owners = qd_set_of(i + 1);
		qd_groups_set_add(&g.slots[i].after, BASE);
		qd_groups_set_add(&g.slots[USER].after, i);
	}
	g.slots[USER].owners = qd_set_of(1) | qd_set_of(3);
	qd_groups_set_add(&g.slots[MATE].after, USER);
	qd_groups_set_add(&g.slots[MATE].apart, USER);
	qd_groups_set_add(&g.slots[MATE].together, BASE);
	qd_constraint_configure(&g);
	t.poll = qd_span_ms(1000);
}

/* Nodes 1 and 2 obey at once. Returns the number of starts. */
static uint32_t play(uint32_t rounds)
{
	uint64_t started[COUNT] = {0};
	uint32_t starts = 0;
	for (uint32_t round = 0; round < rounds; round++) {
		for (uint32_t i = 0; i < COUNT; i++) {
			const struct qd_group_plan *plan = &g.slots[i].plan;
			starts += plan->named != started[i] ? 1 : 0;
			started[i] = plan->named;
			for (uint32_t node = 1; node < NODES; node++) {
				const struct qd_group_msg report = {
					.group = g.slots[i].id,
					.is = plan->node == node ? QD_GROUP_IS_ONLINE : QD_GROUP_IS_OFFLINE,
					.token = plan->decided};
				qd_scheduler_status(&t, node, &report);
			}
		}
		out.count = out.send_count = 0;
		qd_scheduler_tick(&t);
	}
	return starts;
}

static void a_dead_instance_blocks_nobody(void)
{
	static const uint32_t expected[COUNT] = {1, 2, 0, [BASE] = 2, [USER] = 1, [MATE] = 2};
	configure();
	g.lease = (struct qd_node_lease){.epoch = qd_epoch_make(QD_VIEW_COUNTERS, LEADER),
					 .members = qd_set_of(1) | qd_set_of(2) | qd_set_of(LEADER),
					 .leader = LEADER,
					 .held = true,
					 .leads = true};
	UNIT_OK(play(40) <= 2 * COUNT);
	for (uint32_t i = 0; i < COUNT; i++)
		UNIT_EQUAL(g.slots[i].plan.node, expected[i]);
}

static const struct unit_test TESTS[] = {
	{"an instance on a dead node blocks no group, so the plan comes to rest",
	 a_dead_instance_blocks_nobody},
};

int main(void)
{
	return unit_run("t_groups_farm", TESTS, UNIT_COUNT(TESTS));
}
