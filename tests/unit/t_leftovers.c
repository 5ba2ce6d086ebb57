/* SPDX-License-Identifier: Apache-2.0 */
/* Without networks: what an earlier start left running is stopped before anything is taken
 * (docs/internals/arbitration.md case 18). */
#include "fixture.h"

enum {
	STOP_MS = 30000, /* of what was left: longer than any wait for the disk */
	SOON_MS = 500,	 /* a look, a preempt, a round */
};

static struct fx *left(void)
{
	struct fx *fx = fx_new(&(struct fx_options){.nodes_count = 1, .leftovers = true});
	fx->nodes[0].stop_ms = STOP_MS;
	return fx;
}

static void takes_nothing_before(void)
{
	struct fx *fx = left();
	UNIT_OK(fx_run(fx, STOP_MS - 1000));
	UNIT_EQUAL(fx_state(fx, 1), QD_ARB_STANDBY);
	UNIT_EQUAL(fx_core(fx, 1)->arbiter.hold, QD_HOLD_LEFTOVERS);
	UNIT_EQUAL(fx_core(fx, 1)->arbiter.stats.preempts, 0);
	UNIT_OK(fx_until_group(fx, 1, false, 2000));
	UNIT_OK(fx_until(fx, 1, QD_ARB_OWNER, SOON_MS));
	UNIT_OK(fx_until_group(fx, 1, true, SOON_MS));
}

static void answers_no_offer(void)
{
	struct fx *fx = fx_owned(&(struct fx_options){.nodes_count = 2});
	struct fx_node *successor = &fx->nodes[1];
	fx_kill(fx, 2);
	fx_start(fx, 2, 9);
	successor->core.leftovers = true;
	successor->core.group.state = QD_GROUP_ONLINE;
	successor->stop_ms = STOP_MS;
	UNIT_OK(fx_run(fx, SOON_MS));
	fx_handover(fx, 1, 2);
	UNIT_OK(fx_run(fx, STOP_MS - 2000));
	UNIT_EQUAL(fx->nodes[0].reply, QD_REPLY_SUCCESSOR_SILENT);
	UNIT_EQUAL(fx_state(fx, 1), QD_ARB_OWNER);
	UNIT_OK(fx->nodes[0].group_runs);
}

static void a_failed_stop_resets(void)
{
	struct fx *fx = left();
	fx->nodes[0].stop_ms = 100;
	fx->nodes[0].way = FX_RUNNER_STOP_FAILS;
	UNIT_OK(fx_run(fx, SOON_MS));
	UNIT_OK(fx->nodes[0].reset);
	UNIT_EQUAL(fx_state(fx, 1), QD_ARB_RESET);
}

static void ends_after_the_stop(void)
{
	struct fx *fx = left();
	UNIT_OK(fx_run(fx, SOON_MS));
	fx_shutdown(fx, 1);
	UNIT_OK(fx_run(fx, STOP_MS - 1000));
	UNIT_OK(!fx->nodes[0].off);
	UNIT_OK(fx_run(fx, 2000));
	UNIT_OK(fx->nodes[0].off);
}

static const struct unit_test TESTS[] = {
	{"nothing is taken before all is stopped, and then at once", takes_nothing_before},
	{"an offer of the disk is not answered before all is stopped", answers_no_offer},
	{"what cannot be stopped resets the machine", a_failed_stop_resets},
	{"a node that is told to end stops first what was left", ends_after_the_stop},
};

int main(void)
{
	return unit_run("t_leftovers", TESTS, UNIT_COUNT(TESTS));
}
