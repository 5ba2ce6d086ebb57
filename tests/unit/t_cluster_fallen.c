/* SPDX-License-Identifier: Apache-2.0 */
/* A member that is heard, and has lost its leader's view (docs/internals/membership.md section 3). */
#include "views.h"

static bool is_readmitted(const struct vw *w)
{
	const struct qd_cluster *c = &w->node[2].core.cluster;
	return vw_leader(w) == 1 && c->state == QD_CLUSTER_MEMBER &&
	       c->stored.installed.epoch == w->node[1].core.cluster.leader.view.epoch;
}

/* Node 2 has missed the INSTALL, promised a higher epoch since, and has no vote with which to propose. The leader has the
 * disk, and so needs no answer. */
static void one_that_never_installed_is_readmitted(void)
{
	struct vw *w = vw_settled(2, QD_MODEL_DISK_ONLY, false);
	struct qd_cluster *leader = &w->node[1].core.cluster, *member = &w->node[2].core.cluster;
	const uint64_t counter = qd_epoch_counter(leader->leader.view.epoch);
	const uint64_t higher = qd_epoch_make(counter + QD_VIEW_COUNTERS, 2);
	leader->leader.installed_by &= ~qd_set_of(2);
	member->stored.installed.epoch = qd_epoch_make(counter - 1, 1);
	member->stored.promised = higher;
	member->stored.has_vote = false;
	member->want = w->node[2].disk = member->stored;
	member->state = QD_CLUSTER_JOINING;
	UNIT_OK(vw_until(w, is_readmitted, 30000));
	UNIT_OK(leader->leader.view.epoch > higher);
	vw_free(w);
}

static const struct unit_test TESTS[] = {
	{"a member that promised higher before it installed the view gets a new one",
	 one_that_never_installed_is_readmitted},
};

int main(void)
{
	return unit_run("t_cluster_fallen", TESTS, UNIT_COUNT(TESTS));
}
