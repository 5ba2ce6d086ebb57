/* SPDX-License-Identifier: Apache-2.0 */
/* Whether what a node runs may go on, or resume, after it has been away. */
#include "unit.h"

#include "core/membership/internal.h"
#include "core/node_lease.h"
#include "views.h"

static bool all_have_a_right(const struct vw *w)
{
	for (uint32_t id = 1; id <= 3; id++) {
		const struct qd_cluster *c = &w->node[id].core.cluster;
		if (c->stored.installed.members != 7 || !c->lease.held ||
		    c->lease_epoch != c->stored.installed.epoch)
			return false;
	}
	return true;
}

static bool third_is_left_out(const struct vw *w)
{
	const struct qd_cluster *c = &w->node[1].core.cluster;
	return c->stored.installed.members == 3 && c->lease_epoch == c->stored.installed.epoch;
}

static struct vw *three_with_groups(void)
{
	struct vw *w = vw_new(3, QD_MODEL_NODE_MAJORITY);
	w->delay = qd_span_ms(650);
	vw_start_all(w);
	for (uint32_t id = 1; id <= 3; id++)
		qd_node_has_groups(&w->node[id].core);
	UNIT_OK(vw_until(w, all_have_a_right, 20000));
	vw_run(w, 15000);
	return w;
}

/* Breaks that the third node counts when it comes back so long after the others have made a view without it. */
static uint64_t breaks_after(int64_t ms, bool recovers)
{
	struct vw *w = three_with_groups();
	const uint64_t before = w->node[3].core.cluster.continuity.breaks;
	vw_isolate(w, 3, true);
	UNIT_OK(vw_until(w, third_is_left_out, 6000));
	if (recovers)
		qd_node_takes_over(&w->node[1].core);
	vw_run(w, ms);
	vw_isolate(w, 3, false);
	UNIT_OK(vw_until(w, all_have_a_right, 20000));
	const uint64_t breaks = w->node[3].core.cluster.continuity.breaks - before;
	vw_free(w);
	return breaks;
}

static void back_in_time(void)
{
	UNIT_EQUAL(breaks_after(2500, false), 0);
}

static void back_too_late(void)
{
	UNIT_EQUAL(breaks_after(7000, false), 1);
	UNIT_EQUAL(breaks_after(500, true), 1);
}

/* Views of the first two, which hear each other so long before they hear the third one. */
static bool third_is_left_out_after(int64_t ms)
{
	struct vw *w = three_with_groups();
	vw_isolate(w, 1, true);
	vw_isolate(w, 2, true);
	vw_run(w, 30000);
	vw_cut(w, 1, 2, false);
	const bool left_out = vw_until(w, third_is_left_out, ms);
	vw_free(w);
	return left_out;
}

static void the_first_wait_for_the_last(void)
{
	UNIT_OK(!third_is_left_out_after(1700));
	UNIT_OK(third_is_left_out_after(4000));
}

static bool awaits(const struct vw *w)
{
	struct qd_node_lease right;
	qd_node_lease_get(&w->node[1].core, &right);
	return right.awaits;
}

static void a_restarted_node_is_awaited(void)
{
	struct vw *w = three_with_groups();
	uint32_t left_out = 0;
	for (int64_t phase_ms = 0; phase_ms < 650; phase_ms += 50) {
		vw_run(w, 10000 + phase_ms);
		vw_kill(w, 3);
		vw_start(w, 3);
		qd_node_has_groups(&w->node[3].core);
		for (int ms = 0; ms < 3500; ms++) {
			vw_cut(w, 1, 3, ms < 1800); /* for longer than the grace */
			vw_run(w, 1);
			const bool without = third_is_left_out(w) && vw_leader(w) == 1 &&
					     qd_cluster_leads(&w->node[1].core.cluster);
			left_out += without ? 1 : 0;
			UNIT_OK(!without || awaits(w));
		}
		UNIT_OK(all_have_a_right(w) && !awaits(w));
	}
	UNIT_OK(left_out > 0);
	unit_case("a dead one only until the leader has missed it, too");
	vw_kill(w, 3);
	vw_run(w, 4000);
	UNIT_OK(third_is_left_out(w) && !awaits(w));
	vw_free(w);
}

/* Whether a break across so many changes counts as an edit. The digest is the same afterwards. */
static bool is_edit(uint64_t changes)
{
	static struct qd_cluster c;
	c = (struct qd_cluster){0};
	struct qd_conf_header header = c.stored.header;
	header.tag.version += changes;
	qd_continuity_install(&(struct qd_cluster_context){.c = &c}, 128, 64, &header);
	UNIT_EQUAL(c.continuity.breaks, 1);
	return c.continuity.last_edit == 1;
}

static void a_change_that_was_taken_back(void)
{
	UNIT_OK(!is_edit(1));
	UNIT_OK(is_edit(2));
}

static bool has_leader(const struct vw *w)
{
	return vw_leader(w) != 0;
}

static bool reaches_witness(const struct vw *w)
{
	return w->node[1].core.cluster.witness.answered;
}

/* For 30 s they have reached neither each other nor the witness. */
static struct vw *pair_without_switch(void)
{
	struct vw *w = vw_settled(2, QD_MODEL_NODE_AND_WITNESS, false);
	for (uint32_t id = 1; id <= 2; id++)
		vw_cut(w, id, 0, true);
	vw_cut(w, 1, 2, true);
	vw_run(w, 30000);
	return w;
}

static void the_witness_comes_back_first(void)
{
	struct vw *w = pair_without_switch();
	vw_cut(w, 1, 0, false);
	UNIT_OK(vw_until(w, reaches_witness, 5000));
	UNIT_OK(!vw_until(w, has_leader, 1500));
	UNIT_OK(vw_until(w, has_leader, 4000));
	vw_free(w);
}

static bool first_has_lock(const struct vw *w)
{
	return w->node[1].core.cluster.witness.epoch != 0;
}

static bool second_sees_lock(const struct vw *w)
{
	const struct qd_cluster *c = &w->node[2].core.cluster;
	return c->witness.answered && c->witness.granted > c->stored.installed.epoch;
}

static bool second_is_superseded(const struct vw *w)
{
	return qd_continuity_superseded_at(&w->node[2].core.cluster).ns != 0;
}

/* A switch comes back, and both reach the witness before they hear each other. */
static void a_lock_is_no_takeover(void)
{
	struct vw *w = pair_without_switch();
	vw_cut(w, 1, 0, false);
	UNIT_OK(vw_until(w, first_has_lock, 5000));
	vw_cut(w, 2, 0, false);
	UNIT_OK(vw_until(w, second_sees_lock, 5000));
	UNIT_OK(!has_leader(w));
	UNIT_OK(!second_is_superseded(w));
	UNIT_OK(vw_until(w, has_leader, 4000));
	UNIT_OK(vw_until(w, second_is_superseded, 5000));
	vw_free(w);
}

static const struct unit_test TESTS[] = {
	{"a text that may have been changed and changed back counts as changed",
	 a_change_that_was_taken_back},
	{"a node that gets the witness back waits a moment for the other one", the_witness_comes_back_first},
	{"the witness shows a takeover by its tag, not by its lock", a_lock_is_no_takeover},
	{"a view that has taken nothing over does not count for who comes back", back_in_time},
	{"one that has waited for the dead, or has taken a disk, does", back_too_late},
	{"after a loss of quorum the first nodes wait a moment for the others, and no longer",
	 the_first_wait_for_the_last},
	{"a view that is made while a restarted node joins awaits it", a_restarted_node_is_awaited},
};

int main(void)
{
	return unit_run("t_continuity", TESTS, UNIT_COUNT(TESTS));
}
