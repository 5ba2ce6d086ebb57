/* SPDX-License-Identifier: Apache-2.0 */
/* Proposals that come to nothing, and those that must not. */
#include "views.h"

static bool somebody_owns(const struct vw *w)
{
	return vw_owner(w) != 0;
}

static bool first_proposes(const struct vw *w)
{
	return w->node[1].core.cluster.state == QD_CLUSTER_PREPARING;
}

static bool first_leads_two(const struct vw *w)
{
	const struct qd_cluster *c = &w->node[1].core.cluster;
	return c->state == QD_CLUSTER_LEADING && c->stored.installed.members == 3;
}

/* The third node dies, and the second one starts again while the first proposes to go on with it. The first has been in a
 * view: it does not wait for all nodes again, as it did when it started. */
static void the_next_one_comes_at_once(void)
{
	struct vw *w = vw_new(3, QD_MODEL_NODE_MAJORITY);
	vw_start_all(w);
	UNIT_OK(vw_until(w, somebody_owns, 10000));
	vw_kill(w, 3);
	UNIT_OK(vw_until(w, first_proposes, 10000));
	vw_kill(w, 2);
	vw_start(w, 2);
	UNIT_OK(vw_until(w, first_leads_two, 2000));
	vw_free(w);
}

/* Others may miss a dead node before the leader does. Its last news say for ever that it is in the view, while those who
 * promise leave it: a proposal that is given up for that may cost them what they run (WORK_INTERRUPTED). */
static void a_death_costs_one_proposal(void)
{
	for (uint32_t nodes = 3; nodes <= VW_NODES_MAX; nodes++) {
		struct vw *w = vw_new(nodes, QD_MODEL_NODE_MAJORITY);
		const struct qd_cluster *leader = &w->node[1].core.cluster;
		vw_start_all(w);
		UNIT_OK(vw_until(w, somebody_owns, 10000));
		vw_run(w, 20000);
		const uint64_t proposals = leader->proposals;
		vw_cut(w, 2, nodes, true);
		vw_run(w, 2000);
		vw_kill(w, nodes);
		vw_run(w, 10000);
		UNIT_EQUAL(leader->stored.installed.members, qd_set_of(nodes) - 1);
		UNIT_EQUAL(leader->proposals, proposals + 1);
		vw_free(w);
	}
}

static const struct unit_test TESTS[] = {
	{"a death that the leader notices last costs one proposal", a_death_costs_one_proposal},
	{"the proposal after one that came to nothing comes at once", the_next_one_comes_at_once},
};

int main(void)
{
	return unit_run("t_cluster_abandoned", TESTS, UNIT_COUNT(TESTS));
}
