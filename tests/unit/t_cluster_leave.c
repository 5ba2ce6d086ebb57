/* SPDX-License-Identifier: Apache-2.0 */
/* Who leaves gives its vote away and disturbs nobody (docs/internals/membership.md section 8). */
#include "views.h"

enum { SLOW_STOP_MS = 45000 };

/* Calls `run` for every model, with and without dynamic votes. */
static void in_every_model(uint32_t nodes, void (*run)(struct vw *w, uint32_t variant), uint32_t variants)
{
	for (enum qd_model model = 0; model < QD_MODEL_COUNT; model++)
		for (uint32_t i = 0; i < 2 * unit_runs(variants); i++) {
			unit_case("%u nodes, %s, dynamic %u, variant %u", nodes, qd_model_name(model), i % 2,
				  i / 2);
			struct vw *w = vw_settled(nodes, model, i % 2 != 0);
			run(w, i / 2);
			vw_free(w);
		}
}

static bool needs_both(const struct vw *w)
{
	const struct qd_votes *v = &w->node[1].disk.header.votes;
	return w->nodes == 2 && v->model == QD_MODEL_NODE_MAJORITY && !v->dynamic;
}

static void serve_everywhere(struct vw *w)
{
	for (uint32_t id = 1; id <= w->nodes; id++)
		vw_serve(w, id);
}

static void nobody_lapsed(const struct vw *w)
{
	for (uint32_t id = 1; id <= w->nodes; id++)
		UNIT_OK(!w->node[id].lapsed);
}

/* ------------------------------------------------ one after the other */

/* The variant says who begins, and where between two rounds on the disk. */
static void reboot_each(struct vw *w, uint32_t variant)
{
	if (needs_both(w))
		return;
	serve_everywhere(w);
	for (uint32_t i = 0; i < 2 * w->nodes; i++) {
		const uint32_t id = (variant + i) % w->nodes + 1;
		w->node[id].stop_ms = i % 3 == 1 ? SLOW_STOP_MS : VW_STOP_MS;
		vw_run(w, variant * 370);
		vw_shut_down(w, id);
		vw_run(w, w->node[id].stop_ms + 3000);
		UNIT_OK(w->node[id].off);
		vw_run(w, 20000);
		vw_start(w, id);
		vw_run(w, 30000);
		vw_serve(w, id);
	}
	nobody_lapsed(w);
}

static void reboots_disturb_nobody(void)
{
	in_every_model(2, reboot_each, 8);
	in_every_model(3, reboot_each, 3);
}

static void hand_over(struct vw *w, uint32_t variant)
{
	const uint32_t successor = vw_leader(w) % w->nodes + 1;
	serve_everywhere(w);
	vw_run(w, variant * 370);
	vw_event(w, vw_leader(w), &(struct qd_event){.kind = QD_EVENT_HANDOVER, .u.handover.to = successor});
	vw_run(w, 20000);
	UNIT_EQUAL(vw_leader(w), successor);
	nobody_lapsed(w);
}

static void a_handover_disturbs_nobody(void)
{
	in_every_model(3, hand_over, 8);
}

static bool disk_is_released(const struct vw *w)
{
	return w->disk.holder != 0 && w->disk.records[w->disk.holder - 1].state == QD_RECORD_RELEASED;
}

static bool third_is_free(const struct vw *w)
{
	return qd_leader_is_free(&w->node[3].core.cluster, w->now);
}

/* Node 3 knows nothing of the leases that the leader gave since it was cut off. */
static void the_successor_dies(void)
{
	struct vw *w = vw_settled(3, QD_MODEL_DISK_ONLY, true);
	vw_isolate(w, 3, true);
	vw_run(w, 30000);
	const uint32_t leader = vw_leader(w);
	UNIT_OK(leader == 1 || leader == 2);
	vw_serve(w, leader);
	vw_event(w, leader, &(struct qd_event){.kind = QD_EVENT_HANDOVER});
	UNIT_OK(vw_until(w, disk_is_released, 1000));
	vw_kill(w, 3 - leader);
	const struct qd_mono stopped_by = w->node[leader].core.cluster.lease.stopped_by;
	vw_kill(w, leader);
	UNIT_OK(vw_until(w, third_is_free, 30000));
	UNIT_OK(qd_mono_reached(w->now, stopped_by));
	vw_free(w);
}

/* ------------------------------------------------ all at once */

/* Into every step of a hand-over, and after it. */
static const int64_t APART_MS[] = {0, 1, 2, 3, 4, 5, 6, 7, 8, 10, 12, 130, 255, 260, 400};

/* The variant says who is slow, and how far apart the signals come. */
static void shut_down_all(struct vw *w, uint32_t variant)
{
	const uint32_t slow = variant % w->nodes + 1;
	w->node[slow].stop_ms = SLOW_STOP_MS;
	vw_serve(w, slow);
	vw_run(w, 1000);
	for (uint32_t id = 1; id <= w->nodes; id++) {
		vw_shut_down(w, id);
		vw_run(w, APART_MS[variant / w->nodes]);
	}
	/* The holder keeps the disk for W more, and ends with its next round. */
	vw_run(w, SLOW_STOP_MS + 1000 + qd_span_to_ms(qd_span_add(w->times.wait, w->times.renew)));
	nobody_lapsed(w);
	for (uint32_t id = 1; id <= w->nodes; id++)
		UNIT_OK(w->node[id].off);
}

static void votes_stay_for_the_last_stop(void)
{
	for (uint32_t nodes = 2; nodes <= 4; nodes++)
		in_every_model(nodes, shut_down_all, (uint32_t)UNIT_COUNT(APART_MS) * nodes);
}

static void the_last_one_keeps_its_witness(void)
{
	struct vw *w = vw_settled(2, QD_MODEL_NODE_AND_WITNESS, false);
	const uint32_t leader = vw_leader(w);
	vw_serve(w, leader);
	w->node[leader].stop_ms = SLOW_STOP_MS;
	vw_kill(w, 3 - leader);
	vw_run(w, 20000);
	vw_shut_down(w, leader);
	vw_run(w, SLOW_STOP_MS + 1000);
	UNIT_OK(w->node[leader].off);
	nobody_lapsed(w);
	vw_free(w);
}

static void the_leader_dies_meanwhile(void)
{
	struct vw *w = vw_settled(3, QD_MODEL_NODE_MAJORITY, true);
	UNIT_EQUAL(vw_leader(w), 1);
	vw_serve(w, 3);
	w->node[3].stop_ms = SLOW_STOP_MS;
	for (uint32_t id = 1; id <= 3; id++)
		vw_shut_down(w, id);
	vw_run(w, 5000);
	vw_kill(w, 1);
	vw_run(w, SLOW_STOP_MS);
	UNIT_OK(w->node[2].off && w->node[3].off);
	nobody_lapsed(w);
	vw_free(w);
}

static void no_vote_for_the_dead(void)
{
	struct vw *w = vw_settled(2, QD_MODEL_NODE_MAJORITY, true);
	vw_run(w, 30000);
	const uint32_t voter = qd_votes_of(&w->node[1].core.cluster.stored.header.votes, 1) != 0 ? 1 : 2;
	if (vw_leader(w) != voter)
		vw_event(w, 3 - voter, &(struct qd_event){.kind = QD_EVENT_HANDOVER, .u.handover.to = voter});
	vw_run(w, 30000);
	vw_kill(w, 3 - voter);
	/* No view without the dead node is made, as while the sets of others do not agree. */
	w->node[voter].core.cluster.back_until = qd_mono_add(w->now, qd_span_ms(30000));
	vw_run(w, 7000);
	vw_shut_down(w, voter);
	vw_run(w, 30000);
	vw_start(w, voter);
	vw_run(w, 30000);
	UNIT_EQUAL(vw_leader(w), voter);
	vw_free(w);
}

/* The stop of the leader never ends, and it is killed. Of three, node 2 is shut down, too. */
static void a_stuck_leader_is_not_needed(void)
{
	for (uint32_t i = 0; i < 3; i++) {
		const uint32_t last = i == 0 ? 2 : 3;
		unit_case("%u nodes, variant %u", last, i);
		struct vw *w = vw_settled(last, QD_MODEL_NODE_MAJORITY, true);
		vw_run(w, 30000);
		UNIT_EQUAL(vw_leader(w), 1);
		serve_everywhere(w);
		w->node[1].sticks = true;
		vw_shut_down(w, 1);
		vw_run(w, i == 2 ? 2000 : 0);
		if (last == 3)
			vw_shut_down(w, 2);
		vw_run(w, 20000);
		nobody_lapsed(w);
		vw_kill(w, 1);
		vw_run(w, 30000);
		UNIT_EQUAL(vw_leader(w), last);
		UNIT_OK(!w->node[last].lapsed);
		vw_free(w);
	}
}

/* Node 1 has lost its view and cannot end. Node 2 comes back, but may only join, or has no vote. */
static void the_others_cannot_propose(void)
{
	for (uint32_t i = 0; i < 2; i++) {
		unit_case("%s", i == 0 ? "prevent quorum" : "no vote");
		struct vw *w = vw_settled(2, QD_MODEL_NODE_AND_WITNESS, false);
		vw_serve(w, 1);
		w->node[1].sticks = true;
		vw_kill(w, 2);
		vw_cut(w, 0, 1, true);
		vw_run(w, 30000);
		vw_shut_down(w, 1);
		w->node[2].prevent = i == 0;
		w->node[2].disk.has_vote = i == 0;
		vw_start(w, 2);
		vw_run(w, 30000);
		vw_cut(w, 0, 1, false);
		vw_run(w, 30000);
		UNIT_OK(!w->node[1].off && vw_leader(w) != 0);
		UNIT_OK(qd_cluster_lease_runs(&w->node[2].core.cluster, w->now));
		vw_free(w);
	}
}

/* It counts itself, so node 1 must, or their sets never agree. */
static void a_leaver_has_missed_a_change(void)
{
	struct vw *w = vw_settled(3, QD_MODEL_NODE_MAJORITY, true);
	vw_shut_down(w, 3);
	vw_run(w, 30000);
	struct qd_cluster *c = &w->node[1].core.cluster;
	UNIT_EQUAL(qd_votes_of(&c->stored.header.votes, 3), 0);
	c->state = QD_CLUSTER_JOINING;
	c->members[2] = (struct qd_member){.heard = true, .news_known = true};
	c->members[2].news.flags = QD_NEWS_LEAVING;
	c->members[2].news.tag = c->stored.header.tag;
	UNIT_OK(!qd_regroup_usable(c, 3));
	c->members[2].news.tag.version--;
	UNIT_OK(qd_regroup_usable(c, 3));
	c->members[2].news.tag.version += 2; /* or node 1 has missed one */
	UNIT_OK(qd_regroup_usable(c, 3));
	vw_free(w);
}

static bool second_has_taken(const struct vw *w)
{
	return w->disk.holder == 2 && w->disk.records[1].state == QD_RECORD_TAKEN;
}

/* Whoever takes the disk from node 2 waits by its record, also for the leases that node 1 has given. */
static void a_successor_with_shorter_times(void)
{
	struct vw *w = vw_settled(2, QD_MODEL_NODE_AND_DISK, false);
	w->node[2].core.config.times = qd_times_from_renew(qd_span_ms(1000), QD_SPAN_ZERO);
	vw_event(w, 1, &(struct qd_event){.kind = QD_EVENT_HANDOVER});
	UNIT_OK(vw_until(w, second_has_taken, 30000));
	UNIT_EQUAL(w->disk.records[1].wait_ns, w->times.wait.ns);
	vw_free(w);
}

/* ------------------------------------------------ after all were shut down */

/* The variant says who is first, by how much, where groups run and how long their stop takes, and who boots. */
static void either_boots(struct vw *w, uint32_t variant)
{
	const uint32_t first = variant % 2 + 1, serves = variant / 2 % 3, boots = variant / 6 % 2 + 1;
	if (w->votes.model == QD_MODEL_NODE_MAJORITY)
		return;
	if (serves != 0) {
		vw_serve(w, serves);
		w->node[serves].stop_ms = variant / 12 % 2 == 0 ? SLOW_STOP_MS : VW_STOP_MS;
	}
	vw_run(w, 3000);
	vw_shut_down(w, first);
	vw_run(w, variant / 24 * 800);
	vw_shut_down(w, 3 - first);
	vw_run(w, SLOW_STOP_MS + 3000);
	UNIT_OK(w->node[1].off && w->node[2].off);
	vw_run(w, 60000);
	vw_start(w, boots);
	vw_run(w, 40000);
	UNIT_EQUAL(vw_leader(w), boots);
}

static void either_of_two_is_enough(void)
{
	in_every_model(2, either_boots, 48);
}

static const struct unit_test TESTS[] = {
	{"after both were shut down together, either is enough with the tiebreaker", either_of_two_is_enough},
	{"a node that leaves, and has missed the end of its vote, still counts",
	 a_leaver_has_missed_a_change},
	{"a successor with shorter times records the longer wait", a_successor_with_shorter_times},
	{"a leader that leaves gives its vote to no node that it does not hear", no_vote_for_the_dead},
	{"a leader whose last stop never ends takes no needed vote with it", a_stuck_leader_is_not_needed},
	{"a reboot of any node disturbs no group of another one, in every model", reboots_disturb_nobody},
	{"nor does a hand-over of leadership", a_handover_disturbs_nobody},
	{"a disk that was released for an heir that dies is waited for by the others", the_successor_dies},
	{"when all shut down, votes stay until the last stop is done", votes_stay_for_the_last_stop},
	{"the last node renews the witness while it stops", the_last_one_keeps_its_witness},
	{"where all leave and the leader dies, one of them leads", the_leader_dies_meanwhile},
	{"a node that cannot end leads where those who stay cannot propose", the_others_cannot_propose},
};

int main(void)
{
	return unit_run("t_cluster_leave", TESTS, UNIT_COUNT(TESTS));
}
