/* SPDX-License-Identifier: Apache-2.0 */
/* Two nodes that a change of addresses has cut off from each other. */
#include "unit.h"

#include "daemon/peers/former_addresses.h"

#include <string.h>

enum { NEAR_MS = 600, FAR_MS = 6000, TICK_MS = 100, TURNS_MAX = 3 };

#define NODES(first)                                                                                         \
	"cluster: demo\nnodes:\n  a: {id: 1, addresses: [" first "]}\n  b: {id: 2, addresses: [10.0.0.2]}\n"

static void parse(const char *text, uint32_t node, struct qd_conf *to)
{
	static struct qd_conf_messages messages;
	UNIT_EQUAL(qd_conf_parse_agreed(&(struct qd_conf_text){"f", text, strlen(text)}, to, &messages), 0);
	to->node_id = node;
}

/* Links within a subnet are given up sooner, so the former addresses have the shorter detection time. */
static void they_meet_in_the_first_turn(void)
{
	static struct qd_conf running[2], fresh;
	static struct qd_former_addresses former[2];
	struct qd_mono now = qd_mono_add(QD_MONO_ZERO, qd_span_ms(TICK_MS));
	for (uint32_t i = 0; i < 2; i++) {
		parse(NODES("10.0.0.1"), i + 1, &running[i]);
		parse(NODES("10.7.0.1"), i + 1, &fresh);
		qd_former_addresses_apply(&former[i], &running[i], &fresh, now);
	}
	for (uint32_t ms = 0; ms < TURNS_MAX * FAR_MS + NEAR_MS; ms += TICK_MS) {
		const bool hear = former[0].in_use && former[1].in_use;
		now = qd_mono_add(now, qd_span_ms(TICK_MS));
		for (uint32_t i = 0; i < 2; i++)
			(void)qd_former_addresses_tick(&former[i], &running[i], hear,
						       qd_span_ms(former[i].in_use ? NEAR_MS : FAR_MS), now);
	}
	UNIT_OK(former[0].in_use && former[1].in_use);
	UNIT_OK(qd_address_equal(&running[0].nodes[1].addresses[0], &running[1].nodes[1].addresses[0]));
	UNIT_OK(!qd_address_equal(&running[0].nodes[1].addresses[0], &fresh.nodes[1].addresses[0]));
}

static const struct unit_test TESTS[] = {
	{"they meet at their former addresses as soon as the slower one tries those",
	 they_meet_in_the_first_turn},
};

int main(void)
{
	return unit_run("t_former_addresses", TESTS, UNIT_COUNT(TESTS));
}
