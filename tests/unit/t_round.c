/* SPDX-License-Identifier: Apache-2.0 */
#include "unit.h"

#include "daemon/peers/round.h"

struct seen {
	uint32_t answered_count;
	uint32_t ended_count;
};

static bool on_answered(void *context, uint32_t from, const uint8_t *body, size_t len_bytes,
			struct qd_transfer_question *next)
{
	struct seen *seen = context;
	(void)body;
	(void)len_bytes;
	(void)next;
	UNIT_OK(from != 0);
	seen->answered_count++;
	return false;
}

static void on_ended(void *context)
{
	struct seen *seen = context;
	seen->ended_count++;
}

/* One node has answered, and the time is over before the next one is asked. */
static void ends_between_two_nodes(void)
{
	static struct qd_node node;
	static struct qd_conf conf;
	struct seen seen = {0};
	node.cluster.hears = conf.members = 6;
	struct qd_round round = {
		.config = {.conf = &conf,
			   .node = &node,
			   .answered = on_answered,
			   .ended = on_ended,
			   .context = &seen},
		.open = true,
		.left = 4,
		.ends = {1000},
	};
	qd_round_tick(&round, (struct qd_mono){1000});
	UNIT_EQUAL(seen.answered_count, 0);
	UNIT_EQUAL(seen.ended_count, 1);
	UNIT_OK(!round.open);
}

static const struct unit_test TESTS[] = {
	{"a round that is over between two nodes ends, and nobody is said to be silent",
	 ends_between_two_nodes},
};

int main(void)
{
	return unit_run("t_round", TESTS, UNIT_COUNT(TESTS));
}
