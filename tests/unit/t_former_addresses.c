/* SPDX-License-Identifier: Apache-2.0 */
/* Nodes that a change of addresses has cut off. */
#include "unit.h"

#include "daemon/peers/former_addresses.h"

#include <string.h>

enum {
	NEAR_MS = 600,
	FAR_MS = 6000,
	TICK_MS = 100,
	TURNS_MAX = 3,
	LEASE_MS = 7000,
	TAKEOVER_MS = 10000,
	MINUTE_MS = 60000
};

#define NODE(id, addresses) "  n" #id ": {id: " #id ", addresses: [" addresses "]}\n"
#define PAIR(first, second) "cluster: demo\nnodes:\n" NODE(1, first) NODE(2, second)
#define FOUR(first, second) PAIR(first, second) NODE(3, "10.0.0.3") NODE(4, "10.0.0.4")

struct node {
	struct qd_conf old, running;
	struct qd_former_addresses former;
	struct qd_mono now;
};

static void parse(const char *text, uint32_t id, struct qd_conf *to)
{
	static struct qd_conf_messages messages;
	UNIT_EQUAL(qd_conf_parse_agreed(&(struct qd_conf_text){"f", text, strlen(text)}, to, &messages), 0);
	to->node_id = id;
}

static void change(struct node *n, uint32_t id, const char *old, const char *fresh)
{
	static struct qd_conf parsed;
	memset(n, 0, sizeof(*n));
	parse(old, id, &n->old);
	n->running = n->old;
	parse(fresh, id, &parsed);
	qd_former_addresses_apply(&n->former, &n->running, &parsed, n->now);
}

/* True: it has changed its addresses, and the time ends there. */
static bool pass(struct node *n, uint32_t for_ms, uint64_t heard, bool is_in_view, int64_t detection_ms)
{
	bool changed = false;
	for (uint32_t ms = 0; ms < for_ms && !changed; ms += TICK_MS) {
		n->now = qd_mono_add(n->now, qd_span_ms(TICK_MS));
		changed = qd_former_addresses_tick(
			&n->former, &n->running,
			(struct qd_reach){heard, is_in_view, qd_span_ms(detection_ms)}, n->now);
	}
	return changed;
}

static bool is_back(const struct node *n)
{
	bool same = n->former.in_use && n->running.network_count == n->old.network_count;
	for (uint32_t id = qd_set_first(n->old.members); id != 0; id = qd_set_next(n->old.members, id)) {
		same = same && n->running.nodes[id].address_count == n->old.nodes[id].address_count;
		for (uint32_t l = 0; l < n->old.network_count; l++)
			same = same && qd_address_equal(&n->running.nodes[id].addresses[l],
							&n->old.nodes[id].addresses[l]);
	}
	return same;
}

/* Links within a subnet are given up sooner, so the former addresses have the shorter detection time. */
static void two_meet_in_the_first_turn(void)
{
	static struct node n[2];
	for (uint32_t i = 0; i < 2; i++)
		change(&n[i], i + 1, PAIR("10.0.0.1", "10.0.0.2"), PAIR("10.7.0.1", "10.0.0.2"));
	for (uint32_t ms = 0; ms < TURNS_MAX * FAR_MS + NEAR_MS; ms += TICK_MS) {
		const bool meet = is_back(&n[0]) && is_back(&n[1]);
		for (uint32_t i = 0; i < 2; i++)
			(void)pass(&n[i], TICK_MS, meet ? qd_set_of(2 - i) : 0, meet,
				   is_back(&n[i]) ? NEAR_MS : FAR_MS);
	}
	UNIT_OK(is_back(&n[0]) && is_back(&n[1]));
}

static void half_of_the_nodes_need_a_view(void)
{
	static struct node n;
	for (int keeps_view = 0; keeps_view < 2; keeps_view++) {
		change(&n, 1, FOUR("10.0.0.1", "10.0.0.2"), FOUR("10.7.0.1", "10.7.0.2"));
		UNIT_OK(!pass(&n, LEASE_MS, qd_set_of(2), true, NEAR_MS));
		UNIT_EQUAL(pass(&n, MINUTE_MS, qd_set_of(2), keeps_view, NEAR_MS), !keeps_view);
		UNIT_EQUAL(is_back(&n), !keeps_view);
	}
	UNIT_OK(!pass(&n, MINUTE_MS, 0, false, NEAR_MS)); /* the new ones have worked */
}

static void survivors_have_time_for_their_view(void)
{
	static struct node n;
	change(&n, 3, FOUR("10.0.0.1", "10.0.0.2"), FOUR("10.7.0.1", "10.7.0.2"));
	UNIT_OK(!pass(&n, NEAR_MS, qd_set_of(1) | qd_set_of(2) | qd_set_of(4), true, NEAR_MS));
	UNIT_OK(!pass(&n, TAKEOVER_MS, qd_set_of(4), false, NEAR_MS));
	UNIT_OK(!pass(&n, MINUTE_MS, qd_set_of(4), true, NEAR_MS));
}

static void an_only_node_is_not_cut_off(void)
{
	static struct node n;
	change(&n, 1, "cluster: demo\nnodes:\n" NODE(1, "10.0.0.1"),
	       "cluster: demo\nnodes:\n" NODE(1, "10.7.0.1"));
	UNIT_OK(!pass(&n, MINUTE_MS, 0, true, 0));
}

static void a_dropped_network_is_tried(void)
{
	static struct node n;
	change(&n, 1, PAIR("10.0.0.1, 10.1.0.1", "10.0.0.2, 10.1.0.2"), PAIR("10.0.0.1", "10.0.0.2"));
	UNIT_OK(pass(&n, MINUTE_MS, 0, false, NEAR_MS));
	UNIT_OK(is_back(&n));
	UNIT_OK(pass(&n, MINUTE_MS, 0, false, NEAR_MS));
	UNIT_EQUAL(n.running.network_count, 1);
	change(&n, 1, PAIR("10.0.0.1", "10.0.0.2"), PAIR("10.0.0.1, 10.1.0.1", "10.0.0.2, 10.1.0.2"));
	UNIT_OK(!pass(&n, MINUTE_MS, 0, false, NEAR_MS));
}

static const struct unit_test TESTS[] = {
	{"two meet at their former addresses as soon as the slower one tries those",
	 two_meet_in_the_first_turn},
	{"two of four that hear each other keep their new addresses only with a view",
	 half_of_the_nodes_need_a_view},
	{"the survivors of a failure keep their addresses while they wait for the tiebreaker",
	 survivors_have_time_for_their_view},
	{"a cluster of one node keeps its new address", an_only_node_is_not_cut_off},
	{"a network that was dropped is tried again; one that was added is kept", a_dropped_network_is_tried},
};

int main(void)
{
	return unit_run("t_former_addresses", TESTS, UNIT_COUNT(TESTS));
}
