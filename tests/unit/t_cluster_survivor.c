/* SPDX-License-Identifier: Apache-2.0 */
/* The survivor of two keeps its lease (docs/internals/membership.md section 9). Node 1 leads; the last node holds its
 * permit. */
#include "views.h"

#include "core/arbiter/internal.h"

enum { W_MS = 9000, T_MS = 10000 };

static const enum qd_model MODELS[] = {QD_MODEL_NODE_AND_DISK, QD_MODEL_NODE_AND_WITNESS};

static struct qd_cluster *cluster(struct vw *w, uint32_t id)
{
	return &w->node[id].core.cluster;
}

static uint32_t shown_survivor(const struct vw *w, uint32_t id)
{
	static struct qd_cluster_status status;
	qd_cluster_status_get(&w->node[id].core, &status);
	return status.survivor;
}

static struct vw *pair(enum qd_model model)
{
	struct vw *w = vw_settled(2, model, true);
	vw_serve(w, 2);
	UNIT_OK(shown_survivor(w, 1) == 2 && shown_survivor(w, 2) == 2);
	return w;
}

static bool is_free_alone(const struct vw *w, uint32_t id)
{
	const struct qd_cluster *c = &w->node[id].core.cluster;
	return w->node[id].up && c->leader.view.members == qd_set_of(id) && qd_leader_owns(c, w->now) &&
	       qd_mono_reached(w->now, c->leader.free_at);
}

static bool first_is_free(const struct vw *w)
{
	return is_free_alone(w, 1);
}

static bool second_is_free(const struct vw *w)
{
	return is_free_alone(w, 2);
}

static bool has_extended(const struct vw *w)
{
	return w->node[2].core.cluster.survivor.extended.ns != 0;
}

static bool has_renewed(const struct vw *w)
{
	const struct qd_cluster *c = &w->node[1].core.cluster;
	return qd_mono_max(c->disk.start, c->witness.start).ns + UINT64_C(5000000) > w->now.ns;
}

/* The process stands still, and its clock does not. */
static void stall(struct vw *w, uint32_t id, bool stalls)
{
	w->node[id].up = !stalls;
}

/* Node 1 is cut off from node 2 and stands still until that one has extended its lease. */
static void part_and_stall(struct vw *w)
{
	UNIT_OK(vw_until(w, has_renewed, 4000));
	vw_run(w, 20);
	vw_cut(w, 1, 2, true);
	stall(w, 1, true);
	UNIT_OK(vw_until(w, has_extended, 4000));
}

static void first_waits_for_second(struct vw *w)
{
	UNIT_OK(vw_until(w, first_is_free, 40000));
	UNIT_OK(qd_mono_reached(w->now, cluster(w, 2)->lease.stopped_by));
}

/* ------------------------------------------------ one death */

static void outlives_its_leader(void)
{
	for (uint32_t i = 0; i < 2 * 12; i++) {
		unit_case("%s, %u ms", qd_model_name(MODELS[i % 2]), i / 2 * 251);
		struct vw *w = pair(MODELS[i % 2]);
		vw_run(w, (int64_t)(i / 2) * 251);
		vw_kill(w, 1);
		UNIT_OK(vw_until(w, second_is_free, T_MS));
		vw_run(w, 30000);
		UNIT_OK(w->node[2].serves && !w->node[2].lapsed);
		vw_free(w);
	}
}

static bool second_proposes(const struct vw *w)
{
	return w->node[2].core.cluster.state != QD_CLUSTER_LEADING;
}

/* Node 2 only answers heartbeats: once node 1 is dead, nothing but its renewals makes it think. */
static void holder_asks_at_once(void)
{
	for (uint32_t i = 0; i < 2 * 6; i++) {
		unit_case("%s, %u ms", qd_model_name(MODELS[i % 2]), i / 2 * 503);
		struct vw *w = pair(MODELS[i % 2]);
		vw_event(w, 1, &(struct qd_event){.kind = QD_EVENT_HANDOVER, .u.handover.to = 2});
		vw_run(w, 30000 + (int64_t)(i / 2) * 503);
		UNIT_EQUAL(vw_leader(w), 2);
		vw_kill(w, 1);
		UNIT_OK(vw_until(w, second_proposes, T_MS));
		vw_run(w, 100);
		UNIT_OK(!second_proposes(w) && !w->node[2].lapsed);
		vw_free(w);
	}
}

static void living_leader_is_not_delayed(void)
{
	for (uint32_t i = 0; i < 2 * 6; i++) {
		unit_case("%s, %u ms", qd_model_name(MODELS[i % 2]), i / 2 * 503);
		struct vw *w = pair(MODELS[i % 2]);
		vw_run(w, (int64_t)(i / 2) * 503);
		vw_cut(w, 1, 2, true);
		UNIT_OK(vw_until(w, first_is_free, W_MS + 10));
		UNIT_OK(!has_extended(w) && w->node[2].lapsed);
		vw_free(w);
	}
}

/* ------------------------------------------------ the leader was not dead */

static void stalled_leader_waits(void)
{
	for (uint32_t i = 0; i < 2; i++) {
		struct vw *w = pair(MODELS[i]);
		part_and_stall(w);
		stall(w, 1, false);
		first_waits_for_second(w);
		vw_free(w);
	}
}

/* The target changes under the running cluster. Either the note and the renewal count as one, or the note not at all. */
static void note_is_found_among_the_keys(void)
{
	for (uint32_t i = 0; i < 2; i++) {
		struct vw *w = pair(QD_MODEL_NODE_AND_DISK);
		part_and_stall(w);
		w->disk.skips_replaced = i == 0;
		w->disk.generation -= i;
		stall(w, 1, false);
		first_waits_for_second(w);
		vw_free(w);
	}
}

/* The leader renews once more, and stands still again before it has read the keys. */
static void note_outlasts_a_renewal(void)
{
	struct vw *w = pair(QD_MODEL_NODE_AND_DISK);
	w->disk.skips_others = true;
	part_and_stall(w);
	const struct qd_key before = w->disk.key[1];
	stall(w, 1, false);
	for (int ms = 0; ms < 100 && qd_key_equal(w->disk.key[1], before); ms++)
		vw_run(w, 1);
	stall(w, 1, true);
	vw_run(w, 1200);
	UNIT_OK(qd_key_equal(w->node[2].core.arbiter.observation.holder, w->disk.key[1]));
	UNIT_OK(!qd_key_equal(w->disk.key[1], before) && !qd_key_is_none(w->disk.key[2]));
	stall(w, 1, false);
	first_waits_for_second(w);
	vw_free(w);
}

static void none_while_renewals_are_not_counted(void)
{
	struct vw *w = pair(QD_MODEL_NODE_AND_DISK);
	w->disk.skips_replaced = true;
	vw_run(w, 4000);
	UNIT_OK(shown_survivor(w, 1) == 0 && shown_survivor(w, 2) == 0);
	w->disk.skips_replaced = false;
	vw_run(w, 40000);
	UNIT_OK(shown_survivor(w, 1) == 2 && shown_survivor(w, 2) == 2);
	w->disk.skips_replaced = true;
	vw_run(w, 4000);
	vw_kill(w, 1);
	UNIT_OK(vw_until(w, second_is_free, T_MS));
	UNIT_OK(!has_extended(w));
	vw_free(w);
}

/* The member is slow to notice, so that the next start of the leader has the tiebreaker first. */
static void restarted_leader_waits(void)
{
	for (uint32_t i = 0; i < 2; i++) {
		struct vw *w = pair(MODELS[i]);
		cluster(w, 2)->back_until = qd_mono_add(w->now, qd_span_ms(60000));
		vw_cut(w, 1, 2, true);
		vw_kill(w, 1);
		vw_start(w, 1);
		first_waits_for_second(w);
		UNIT_OK(has_extended(w));
		vw_free(w);
	}
}

static bool first_has_promises(const struct vw *w)
{
	return w->node[1].core.cluster.state == QD_CLUSTER_INSTALLING;
}

/* The member's runner outlives its quorumd, by the extended lease. The next start promises a view, and is cut off again. */
static void restarted_member_is_waited_for(void)
{
	for (uint32_t i = 0; i < 2; i++) {
		struct vw *w = pair(MODELS[i]);
		part_and_stall(w);
		const struct qd_mono stopped_by = cluster(w, 2)->lease.stopped_by;
		vw_kill(w, 2);
		vw_start(w, 2);
		stall(w, 1, false);
		vw_cut(w, 1, 2, false);
		UNIT_OK(vw_until(w, first_has_promises, 3000));
		UNIT_EQUAL(cluster(w, 1)->leader.view.members, 3);
		vw_cut(w, 1, 2, true);
		UNIT_OK(vw_until(w, first_is_free, 40000));
		UNIT_OK(qd_mono_reached(w->now, stopped_by));
		vw_free(w);
	}
}

static void revocation_lasts(void)
{
	struct vw *w = pair(QD_MODEL_NODE_AND_DISK);
	const struct qd_key last = {cluster(w, 2)->survivor.held.permit.mark};
	UNIT_OK(qd_permit_covers(last, w->disk.key[1]));
	vw_cut(w, 1, 2, true);
	UNIT_OK(vw_until(w, first_is_free, T_MS));
	UNIT_OK(w->disk.holder == 1 && !qd_permit_covers(last, w->disk.key[1]));
	vw_free(w);
}

static void other_paths_forget_covered_keys(void)
{
	static struct qd_node n;
	const struct qd_key still = qd_key_make(1, 1, 1, 2);
	n.config = (struct qd_node_config){.node_id = 1, .cluster_tag = 1, .path_count = 2};
	n.arbiter.incarnation = 1;
	n.arbiter.renewal = 20;
	n.arbiter.paths[0].key = qd_key_make(1, 1, 1, 20);
	n.arbiter.paths[1].key = still;
	struct qd_arb_context t = {.node = &n, .a = &n.arbiter, .config = &n.config};
	qd_revoke_tick(&t);
	UNIT_OK(n.arbiter.renewal == 20 && qd_key_equal(n.arbiter.paths[1].key, still));
	n.gate.revoke = qd_key_make(1, 1, 1, 28);
	qd_revoke_tick(&t);
	UNIT_OK(!qd_permit_covers(n.gate.revoke, qd_arb_fresh_key(&t)));
	UNIT_OK(qd_key_is_none(n.arbiter.paths[1].key) && !qd_key_is_none(n.arbiter.paths[0].key));
}

/* Node 3 has no vote, and may be of a release that knows no permits. */
static void third_node_is_told(void)
{
	struct vw *w = pair(QD_MODEL_NODE_AND_DISK);
	struct qd_cluster *c = cluster(w, 1);
	c->state = QD_CLUSTER_PROMISED;
	c->promise.view.members = qd_set_of(1) | qd_set_of(3);
	struct qd_cluster_context t = {
		.c = c, .times = &w->times, .now = w->now, .out = &w->out, .gate = &w->node[1].core.gate};
	qd_survivor_tick(&t);
	const struct qd_mono given = cluster(w, 2)->survivor.held.since;
	UNIT_OK(qd_mono_reached(c->until[1], qd_mono_add(given, qd_span_ms((int64_t)3 * W_MS))));
	vw_free(w);
}

/* ------------------------------------------------ what extends nothing */

static void lapses_unextended(struct vw *w)
{
	cluster(w, 2)->back_until = qd_mono_add(w->now, qd_span_ms(60000));
	vw_run(w, 7000);
	UNIT_OK(!has_extended(w) && w->node[2].lapsed);
	vw_free(w);
}

static struct vw *orphan(enum qd_model model)
{
	struct vw *w = pair(model);
	vw_kill(w, 1);
	vw_run(w, 10);
	return w;
}

/* As with a leader of a release that knows none. */
static void not_without_a_permit(void)
{
	for (uint32_t i = 0; i < 2; i++) {
		struct vw *w = orphan(MODELS[i]);
		const uint32_t generation = w->disk.generation;
		cluster(w, 2)->survivor.held = (struct qd_permit_held){0};
		vw_run(w, 4900);
		UNIT_EQUAL(w->disk.generation, generation);
		lapses_unextended(w);
	}
}

static void not_by_a_revoked_key(void)
{
	struct vw *w = pair(QD_MODEL_NODE_AND_DISK);
	UNIT_OK(vw_until(w, has_renewed, 4000));
	vw_kill(w, 1);
	w->disk.key[1].value += (uint64_t)2 * QD_PERMIT_RENEWALS;
	lapses_unextended(w);
}

static void not_after_a_lost_session(void)
{
	struct vw *w = pair(QD_MODEL_NODE_AND_DISK);
	UNIT_OK(vw_until(w, has_renewed, 4000));
	vw_run(w, 1500);
	vw_kill(w, 1);
	vw_event(w, 2, &(struct qd_event){.kind = QD_EVENT_SESSION_LOST, .u.path = 0});
	lapses_unextended(w);
}

static void not_by_another_lock_or_witness(void)
{
	struct vw *w = orphan(QD_MODEL_NODE_AND_WITNESS);
	w->tenant.record.epoch += 64;
	lapses_unextended(w);
	w = orphan(QD_MODEL_NODE_AND_WITNESS);
	cluster(w, 2)->survivor.held.permit.mark++;
	lapses_unextended(w);
}

static void not_after_a_promise(void)
{
	struct vw *w = orphan(QD_MODEL_NODE_AND_DISK);
	struct qd_cluster *c = cluster(w, 2);
	c->want.promised = qd_epoch_make(qd_epoch_counter(c->stored.promised) + 64, 1);
	lapses_unextended(w);
}

static void not_after_other_votes(void)
{
	struct vw *w = orphan(QD_MODEL_NODE_AND_DISK);
	struct qd_cluster *c = cluster(w, 2);
	c->want.header.votes.weight[0] = c->stored.header.votes.weight[0] = 3;
	lapses_unextended(w);
}

static void not_for_ever(void)
{
	for (uint32_t i = 0; i < 2; i++) {
		struct vw *w = orphan(MODELS[i]);
		const struct qd_mono died = w->now;
		cluster(w, 2)->back_until = qd_mono_add(w->now, qd_span_ms(60000));
		vw_run(w, 17000);
		UNIT_OK(!w->node[2].lapsed);
		vw_run(w, 20000);
		UNIT_OK(qd_mono_before(cluster(w, 2)->lease.stopped_by,
				       qd_mono_add(died, qd_span_ms((int64_t)3 * W_MS))));
		vw_free(w);
	}
}

/* The leader comes back, hears the member, and forgets the first note. */
static void every_silence_has_its_note(void)
{
	struct vw *w = pair(QD_MODEL_NODE_AND_DISK);
	part_and_stall(w);
	vw_cut(w, 1, 2, false);
	stall(w, 1, false);
	vw_run(w, 30000);
	UNIT_OK(vw_leader(w) == 1 && !w->node[2].lapsed);
	cluster(w, 2)->survivor.extended = QD_MONO_ZERO;
	part_and_stall(w);
	stall(w, 1, false);
	first_waits_for_second(w);
	vw_free(w);
}

/* ------------------------------------------------ who gets one, and how it travels */

static void only_where_every_quorum_needs_the_giver(void)
{
	struct qd_votes v = {.model = QD_MODEL_NODE_AND_DISK, .nodes = 3, .weight = {1, 1}};
	UNIT_EQUAL(qd_survivor_tiebreaker(&v, 1, 2), QD_TIEBREAKER_DISK);
	v.nodes = 7;
	v.weight[2] = 1;
	UNIT_EQUAL(qd_survivor_tiebreaker(&v, 1, 2), 0);
	v.out = qd_set_of(3);
	UNIT_EQUAL(qd_survivor_tiebreaker(&v, 1, 2), QD_TIEBREAKER_DISK);
	UNIT_EQUAL(qd_survivor_tiebreaker(&v, 3, 2), 0); /* node 1 could go on without the giver */
	v.tiebreaker_out = true;
	UNIT_EQUAL(qd_survivor_tiebreaker(&v, 1, 2), 0);
	v = (struct qd_votes){.model = QD_MODEL_DISK_ONLY, .nodes = 3, .weight = {1, 1}};
	UNIT_EQUAL(qd_survivor_tiebreaker(&v, 1, 2), 0);
}

static void times_are_rounded_against_the_member(void)
{
	struct qd_permit permit = {0};
	qd_permit_set_times(&permit, qd_span_us(3500001), qd_span_us(8982999));
	UNIT_EQUAL(permit.overdue_ms, 3501);
	UNIT_EQUAL(permit.stopped_ms, 8982);
}

static void status_promises_no_more(void)
{
	struct vw *w = pair(QD_MODEL_NODE_AND_DISK);
	vw_event(w, 2, &(struct qd_event){.kind = QD_EVENT_SESSION_LOST, .u.path = 0});
	UNIT_EQUAL(shown_survivor(w, 2), 0);
	vw_run(w, 5000);
	UNIT_EQUAL(shown_survivor(w, 2), 2);
	w->node[2].older = true;
	vw_kill(w, 2);
	vw_start(w, 2);
	vw_run(w, 60000);
	UNIT_OK(vw_leader(w) == 1 && cluster(w, 1)->survivor.given.to == 2);
	UNIT_EQUAL(shown_survivor(w, 1), 0);
	vw_free(w);
}

/* Both nodes have quorum without the disk, so it is taken long after the view has begun. */
static void promises_nothing_as_it_takes_the_disk(void)
{
	for (int late_ms = 0; late_ms < 1000; late_ms += 250) {
		struct vw *w = pair(QD_MODEL_NODE_AND_DISK);
		unit_case("the member starts %d ms later", late_ms);
		vw_kill(w, 1);
		vw_kill(w, 2);
		vw_start(w, 1);
		vw_run(w, late_ms);
		vw_start(w, 2);
		bool kept = true;
		for (int ms = 0; ms < 40000; ms += 50) {
			vw_run(w, 50);
			kept = kept && (shown_survivor(w, 1) == 0 || shown_survivor(w, 2) == 2);
		}
		UNIT_OK(kept && shown_survivor(w, 1) == 2);
		vw_free(w);
	}
}

/* A member whose clock has stood takes its permit for younger than it is. */
static void frozen_member_is_waited_for(void)
{
	for (uint32_t i = 0; i < 2; i++) {
		struct vw *w = pair(MODELS[i]);
		vw_cut(w, 1, 2, true);
		cluster(w, 2)->back_until = qd_mono_add(w->now, qd_span_ms(60000));
		vw_kill(w, 1);
		vw_start(w, 1);
		cluster(w, 1)->back_until = qd_mono_add(w->now, qd_span_ms((int64_t)3 * W_MS));
		vw_run(w, 100);
		struct qd_permit_held *held = &cluster(w, 2)->survivor.held;
		held->since = qd_mono_add(held->since, qd_span_ms((int64_t)3 * W_MS));
		first_waits_for_second(w);
		UNIT_OK(has_extended(w));
		vw_free(w);
	}
}

static const struct unit_test TESTS[] = {
	{"a note that the generation does not show is found among the keys", note_is_found_among_the_keys},
	{"a note stays when the leader renews again", note_outlasts_a_renewal},
	{"no permit is used while the target does not count renewals", none_while_renewals_are_not_counted},
	{"the member outlives its leader, at any moment", outlives_its_leader},
	{"a holder whose member has died makes its view at once", holder_asks_at_once},
	{"a leader that lives is not delayed", living_leader_is_not_delayed},
	{"a leader that stood still waits for the extended lease", stalled_leader_waits},
	{"so does its next start", restarted_leader_waits},
	{"also for that of a member that has restarted since", restarted_member_is_waited_for},
	{"a view without the member has a key that no permit covers", revocation_lasts},
	{"nor does another path keep one", other_paths_forget_covered_keys},
	{"a third node that proposes is told the worst", third_node_is_told},
	{"nothing is extended without a permit", not_without_a_permit},
	{"nor by a key that it does not cover", not_by_a_revoked_key},
	{"nor after a lost session", not_after_a_lost_session},
	{"nor by another lock, or another witness", not_by_another_lock_or_witness},
	{"nor after a promise", not_after_a_promise},
	{"nor after a change of votes", not_after_other_votes},
	{"nor for ever", not_for_ever},
	{"every silence has a note of its own", every_silence_has_its_note},
	{"a permit is given only where every other quorum needs its giver",
	 only_where_every_quorum_needs_the_giver},
	{"its times are rounded against the member", times_are_rounded_against_the_member},
	{"the status names no survivor that could not use its permit", status_promises_no_more},
	{"nor one that has not seen its leader on the disk yet", promises_nothing_as_it_takes_the_disk},
	{"a permit that outlives its time is waited for, too", frozen_member_is_waited_for},
};

int main(void)
{
	return unit_run("t_cluster_survivor", TESTS, UNIT_COUNT(TESTS));
}
