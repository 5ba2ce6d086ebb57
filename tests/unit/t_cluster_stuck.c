/* SPDX-License-Identifier: Apache-2.0 */
/* A node that cannot stop what it runs, and that nothing resets, costs the others no quorum. */
#include "views.h"

static bool somebody_owns(const struct vw *w)
{
	return vw_owner(w) != 0;
}

static bool third_has_no_right(const struct vw *w)
{
	return !qd_cluster_lease_runs(&w->node[3].core.cluster, w->now);
}

static bool third_has_a_new_right(const struct vw *w)
{
	const struct qd_cluster *c = &w->node[3].core.cluster;
	return c->stored.installed.members == 5 && c->lease_epoch == c->stored.installed.epoch &&
	       !third_has_no_right(w);
}

static struct vw *first_owns(void)
{
	struct vw *w = vw_new(3, QD_MODEL_NODE_MAJORITY);
	vw_start_all(w);
	UNIT_OK(vw_until(w, somebody_owns, 10000));
	UNIT_EQUAL(vw_owner(w), 1);
	w->node[1].sticks = true;
	return w;
}

/* The first one is back, with its vote, and would be next. */
static void second_dies(struct vw *w)
{
	vw_run(w, 30000);
	UNIT_EQUAL(w->node[2].core.cluster.state, QD_CLUSTER_LEADING);
	vw_kill(w, 2);
	UNIT_OK(vw_until(w, third_has_a_new_right, 10000));
	UNIT_OK(!vw_until(w, third_has_no_right, 60000));
	UNIT_EQUAL(vw_owner(w), 0); /* the first one says that it may still run there */
	vw_free(w);
}

static void by_its_own_right(void)
{
	struct vw *w = first_owns();
	vw_isolate(w, 1, true);
	vw_run(w, 15000);
	UNIT_EQUAL(w->node[1].core.arbiter.state, QD_ARB_RESET);
	vw_isolate(w, 1, false);
	second_dies(w);
}

static void left_by_an_earlier_start(void)
{
	struct vw *w = first_owns();
	vw_kill(w, 1);
	vw_run(w, 15000);
	vw_start(w, 1);
	second_dies(w);
}

static bool first_owns_again(const struct vw *w)
{
	return vw_owner(w) == 1;
}

static void back_after_the_proof(void)
{
	struct vw *w = first_owns();
	vw_isolate(w, 1, true);
	vw_run(w, 15000);
	UNIT_EQUAL(w->node[1].core.arbiter.state, QD_ARB_RESET);
	w->node[1].sticks = w->node[1].runs = false;
	vw_event(w, 1, &(struct qd_event){.kind = QD_EVENT_GROUP, .u.group.report = QD_REPORT_STOPPED});
	vw_isolate(w, 1, false);
	vw_run(w, 30000);
	vw_kill(w, 2);
	UNIT_OK(vw_until(w, first_owns_again, 20000));
	vw_free(w);
}

static bool first_has_a_lease(const struct vw *w)
{
	return qd_cluster_lease_runs(&w->node[1].core.cluster, w->now);
}

static void a_leftover_gets_no_lease(void)
{
	struct vw *w = first_owns();
	vw_kill(w, 1);
	vw_start(w, 1);
	UNIT_OK(vw_until(w, first_has_a_lease, 5000));
	vw_run(w, 3000);
	UNIT_EQUAL(w->node[1].leases, 0);
	w->node[1].sticks = false;
	vw_event(w, 1, &(struct qd_event){.kind = QD_EVENT_GROUP, .u.group.report = QD_REPORT_STOPPED});
	UNIT_EQUAL(w->node[1].leases, 1);
	vw_free(w);
}

static const struct unit_test TESTS[] = {
	{"a node whose late stop is proved is of use again", back_after_the_proof},
	{"a node that has not stopped in time leaves the lead to others", by_its_own_right},
	{"one with a leftover of an earlier start proves quorum when it leads", left_by_an_earlier_start},
	{"the runner gets no lease before a leftover has stopped", a_leftover_gets_no_lease},
};

int main(void)
{
	return unit_run("t_cluster_stuck", TESTS, UNIT_COUNT(TESTS));
}
