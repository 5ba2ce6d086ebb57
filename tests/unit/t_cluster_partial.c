/* SPDX-License-Identifier: Apache-2.0 */
/* A node that one member does not hear stays outside, also while the view has no leader
 * (docs/internals/membership.md section 2). */
#include "views.h"

static void hand_over(struct vw *w, uint32_t to)
{
	vw_event(w, vw_leader(w), &(struct qd_event){.kind = QD_EVENT_HANDOVER, .u.handover.to = to});
	vw_run(w, 30000);
}

static void expect_members(const struct vw *w, uint32_t last)
{
	const uint64_t members = (qd_set_of(last + 1) - 1) & ~qd_set_of(1);
	for (uint32_t id = 2; id <= last; id++) {
		const struct qd_cluster *c = &w->node[id].core.cluster;
		UNIT_EQUAL(c->stored.installed.members, members);
		UNIT_OK(qd_cluster_lease_runs(c, w->now));
	}
}

/* The last node leads. Node 1, whose id would win a tie, is heard by all but `deaf`. */
static struct vw *with_first_outside(uint32_t nodes, uint32_t deaf)
{
	struct vw *w = vw_settled(nodes, QD_MODEL_NODE_MAJORITY, false);
	hand_over(w, nodes);
	vw_isolate(w, 1, true);
	vw_run(w, 30000);
	for (uint32_t id = 2; id <= nodes; id++)
		vw_cut(w, 1, id, id == deaf);
	vw_run(w, 30000);
	UNIT_EQUAL(vw_leader(w), nodes);
	expect_members(w, nodes);
	return w;
}

static void a_hand_over_displaces_nobody(void)
{
	struct vw *w = with_first_outside(3, 3);
	for (uint32_t to = 2; to <= 3; to++) {
		hand_over(w, to);
		UNIT_EQUAL(vw_leader(w), to);
		expect_members(w, 3);
	}
	vw_free(w);
}

static void a_dead_leader_displaces_nobody(void)
{
	struct vw *w = with_first_outside(5, 4);
	vw_kill(w, 5);
	vw_run(w, 30000);
	expect_members(w, 4);
	vw_free(w);
}

static void a_leaving_leader_displaces_nobody(void)
{
	struct vw *w = with_first_outside(5, 4);
	vw_shut_down(w, 5);
	vw_run(w, 30000);
	expect_members(w, 4);
	vw_free(w);
}

static void beside_an_older_release_the_ids_decide(void)
{
	struct vw *w = with_first_outside(3, 3);
	w->node[3].older = true;
	vw_run(w, 3000);
	hand_over(w, 2);
	hand_over(w, 3);
	UNIT_EQUAL(w->node[2].core.cluster.stored.installed.members, qd_set_of(1) | qd_set_of(2));
	vw_free(w);
}

static const struct unit_test TESTS[] = {
	{"the members stay through a hand-over", a_hand_over_displaces_nobody},
	{"the other members stay when the leader dies", a_dead_leader_displaces_nobody},
	{"the other members stay when the leader shuts down", a_leaving_leader_displaces_nobody},
	{"beside an older release, sets are ranked as it ranks them", beside_an_older_release_the_ids_decide},
};

int main(void)
{
	return unit_run("t_cluster_partial", TESTS, UNIT_COUNT(TESTS));
}
