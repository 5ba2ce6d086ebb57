/* SPDX-License-Identifier: Apache-2.0 */
/* What a node remembers of others' rights, message by message (docs/internals/membership.md sections 5, 7 and 8): rules
 * that only a chain of a dozen rare events shows in a whole cluster (tests/data/model-mutants.tsv has both chains). */
#include "core/node_lease.h"
#include "views.h"

static bool somebody_owns(const struct vw *w)
{
	return vw_owner(w) != 0;
}

/* Three nodes, the first leads, and nothing is under way that matters. */
static struct vw *three(void)
{
	struct vw *w = vw_new(3, QD_MODEL_NODE_MAJORITY);
	vw_start_all(w);
	UNIT_OK(vw_until(w, somebody_owns, 5000));
	vw_run(w, 20000);
	UNIT_EQUAL(vw_owner(w), 1);
	return w;
}

/* A message reaches node 2, whatever its links think of it. */
static void tell(struct vw *w, const struct qd_msg *m, bool runs)
{
	struct qd_node *n = &w->node[2].core;
	w->out.count = 0;
	w->out.send_count = 0;
	w->out.trace_count = 0;
	struct qd_cluster_context t = {
		.c = &n->cluster,
		.times = &n->config.times,
		.now = w->now,
		.out = &w->out,
		.gate = &n->gate,
		.runs = runs,
	};
	qd_cluster_message(&t, m);
}

static struct qd_msg farewell(uint64_t promised)
{
	struct qd_msg m = {.kind = QD_MSG_LEASE_ENDED, .from = 1, .to = 2, .from_incarnation = 1};
	m.u.ended.epoch = promised;
	return m;
}

/* Node 1 left, came back, and leads again: its farewell of before comes late. */
static void late_farewell(void)
{
	struct vw *w = three();
	struct qd_cluster *c = &w->node[2].core.cluster;
	UNIT_OK(qd_mono_before(w->now, c->until[0]));
	const struct qd_msg late = farewell(c->stored.promised - 64);
	tell(w, &late, false);
	UNIT_OK(qd_mono_before(w->now, c->until[0]));
	UNIT_OK(c->members[0].left); /* no view waits for its promise */
	const struct qd_msg present = farewell(c->stored.promised);
	tell(w, &present, false);
	UNIT_EQUAL(c->until[0].ns, 0);
	UNIT_OK(c->members[0].left);
	vw_free(w);
}

/* It also hands over what its sender knows of third nodes, late or not. */
static void farewell_with_ages(void)
{
	struct vw *w = three();
	struct qd_cluster *c = &w->node[2].core.cluster;
	struct qd_msg late = farewell(c->stored.promised - 64);
	late.u.ended.ages.known = qd_set_of(3);
	late.u.ended.ages.left_ns[2] = UINT64_C(7000000000);
	tell(w, &late, false);
	UNIT_EQUAL(c->until[2].ns, w->now.ns + 7000000000);
	vw_free(w);
}

/* Who takes a change may have all votes by it, and be alone in the next moment. */
static void change_taken(void)
{
	struct vw *w = three();
	struct qd_cluster *c = &w->node[2].core.cluster;
	struct qd_msg m = {.kind = QD_MSG_CHANGE, .from = 1, .to = 2};
	m.from_incarnation = c->stored.installed.incarnation[0];
	m.u.change.epoch = c->stored.installed.epoch;
	m.u.change.header = c->stored.header;
	m.u.change.header.tag.version++;
	m.u.change.ages.known = qd_set_of(3);
	m.u.change.ages.left_ns[2] = UINT64_C(7000000000);
	/* The leader asked for proof some time ago. */
	w->now = qd_mono_add(w->now, qd_span_ms(300));
	tell(w, &m, false);
	UNIT_EQUAL(c->want.header.tag.version, m.u.change.header.tag.version);
	UNIT_EQUAL(c->until[0].ns, qd_mono_add(w->now, w->times.wait).ns);
	UNIT_EQUAL(c->until[2].ns, w->now.ns + 7000000000);
	vw_free(w);
}

/* Node 3 takes node 2 into a view; `before` is the newest one that was led before it. */
static struct qd_msg install(const struct qd_cluster *c, uint64_t before)
{
	struct qd_msg m = {.kind = QD_MSG_INSTALL, .from = 3, .to = 2};
	struct qd_view *v = &m.u.install.view;
	v->epoch = qd_epoch_make(qd_epoch_counter(c->stored.promised) + 2, 3);
	v->members = qd_set_of(2) | qd_set_of(3);
	v->incarnation[1] = c->config.incarnation;
	v->incarnation[2] = c->members[2].incarnation;
	m.from_incarnation = c->members[2].incarnation;
	m.u.install.before = before;
	m.u.install.header = c->stored.header;
	m.u.install.header.tag.epoch = v->epoch;
	return m;
}

/* What runs on node 2 does so by the right of the view that it has: one that was led in between may start it elsewhere. */
static void interrupted(void)
{
	struct vw *w = three();
	struct qd_cluster *c = &w->node[2].core.cluster;
	const uint64_t own = c->stored.installed.epoch;
	const struct qd_msg next = install(c, own);
	tell(w, &next, true);
	UNIT_OK(!c->interrupted);
	vw_free(w);
	w = three();
	c = &w->node[2].core.cluster;
	const struct qd_msg later = install(c, own + 64);
	tell(w, &later, false);
	UNIT_OK(!c->interrupted);
	vw_free(w);
	w = three();
	c = &w->node[2].core.cluster;
	tell(w, &later, true);
	UNIT_OK(c->interrupted);
	/* And no right of the new view, as long as it runs. */
	c->stored.installed = later.u.install.view;
	c->want.promised = c->stored.promised = later.u.install.view.epoch;
	c->state = QD_CLUSTER_MEMBER;
	c->answer_round[1] = 1;
	c->answer_sent[1] = w->now;
	const struct qd_mono before = c->lease.start;
	struct qd_msg m = {
		.kind = QD_MSG_PROVED, .from = 3, .to = 2, .from_incarnation = later.from_incarnation};
	m.u.proved.epoch = later.u.install.view.epoch;
	m.u.proved.round = 1;
	m.u.proved.begin_stop_ns = (uint64_t)w->times.begin_stop.ns;
	m.u.proved.stopped_ns = (uint64_t)w->times.stopped.ns;
	tell(w, &m, true);
	UNIT_EQUAL(c->lease.start.ns, before.ns);
	vw_free(w);
}

/* Node 2 owns the disk by its fifth takeover, and shall propose: no view of an earlier owner may be above. */
static void owners_views_rise(void)
{
	struct vw *w = three();
	struct qd_node *n = &w->node[2].core;
	struct qd_cluster *c = &n->cluster;
	w->out.count = 0;
	w->out.send_count = 0;
	w->out.trace_count = 0;
	struct qd_cluster_context t = {
		.c = c,
		.times = &n->config.times,
		.now = w->now,
		.out = &w->out,
		.gate = &n->gate,
	};
	c->disk.held = true;
	c->disk.epoch = qd_epoch_make(5, 2);
	c->successor = 2;
	qd_regroup_tick(&t);
	UNIT_EQUAL(c->state, QD_CLUSTER_PREPARING);
	UNIT_EQUAL(qd_epoch_counter(c->want.promised), UINT64_C(5) << 24);
	/* It took the disk after it had proposed: the proposal is too low. */
	c->state = QD_CLUSTER_GETTING_TIEBREAKER;
	UNIT_OK(!qd_tiebreaker_is_below(c));
	c->disk.epoch = qd_epoch_make(6, 2);
	UNIT_OK(qd_tiebreaker_is_below(c));
	vw_free(w);
}

/* Of deaths of the leader at 25 instants of its rounds and exchanges: after how many a member's right begins to stop. */
static uint32_t lapses(uint32_t nodes, struct qd_span delay)
{
	uint32_t count = 0;
	for (int64_t phase_ms = 0; phase_ms < 13000; phase_ms += 530) {
		struct vw *w = vw_new(nodes, QD_MODEL_NODE_MAJORITY);
		bool lapsed = false;
		w->delay = delay;
		vw_start_all(w);
		vw_run(w, 15000 + phase_ms);
		vw_kill(w, vw_owner(w));
		for (int step = 0; step < 400; step++) {
			vw_run(w, 20);
			for (uint32_t id = 1; id <= nodes; id++)
				lapsed =
					lapsed || (w->node[id].up &&
						   !qd_cluster_lease_runs(&w->node[id].core.cluster, w->now));
		}
		count += lapsed;
		vw_free(w);
	}
	return count;
}

static void rights_outlast_the_leader(void)
{
	const struct qd_times times = qd_times_from_renew(qd_span_ms(3000), QD_SPAN_ZERO);
	const struct qd_span delay = qd_span_div(qd_times_detection(&times), 5 + 1);
	UNIT_EQUAL(lapses(3, delay), 0);
	UNIT_EQUAL(lapses(5, delay), 0);
	UNIT_OK(lapses(3, qd_span_ms(1000)) > 0);
}

/* The repeat of a round and its PROVED are both held up, for longer than the member remembers its answers. */
static void late_round(void)
{
	struct vw *w = three();
	struct qd_cluster *c = &w->node[2].core.cluster;
	const struct qd_mono before = c->lease.start;
	const uint64_t round = w->node[1].core.cluster.leader.round - QD_ROUNDS_KEPT - 1;
	struct qd_msg m = {.kind = QD_MSG_PROOF,
			   .from = 1,
			   .to = 2,
			   .from_incarnation = c->stored.installed.incarnation[0]};
	m.u.proof.epoch = c->stored.installed.epoch;
	m.u.proof.round = round;
	w->now = qd_mono_add(w->now, qd_span_ms(1));
	tell(w, &m, false);
	UNIT_EQUAL(w->out.send_count, 1);
	m.kind = QD_MSG_PROVED;
	m.u.proved = (struct qd_proved){.epoch = c->stored.installed.epoch,
					.round = round,
					.begin_stop_ns = (uint64_t)w->times.begin_stop.ns,
					.stopped_ns = (uint64_t)w->times.stopped.ns};
	tell(w, &m, false);
	UNIT_EQUAL(c->lease.start.ns, before.ns);
	vw_free(w);
}

/* Node 3 dies; before that, the leader may have got a longer R than that node's lease has. */
static void challenge_needs_steady_times(void)
{
	for (int has_grown = 0; has_grown <= 1; has_grown++) {
		struct vw *w = vw_settled(3, QD_MODEL_NODE_MAJORITY, false);
		struct qd_node *leader = &w->node[1].core;
		struct qd_node_lease lease;
		vw_kill(w, 3);
		if (has_grown)
			leader->cluster.steady_at = QD_NEVER;
		vw_run(w, 5000);
		qd_node_lease_get(leader, &lease);
		UNIT_OK(lease.members == 3 && !qd_mono_is_never(lease.free_at));
		UNIT_EQUAL(qd_span_to_ms(qd_mono_sub(lease.free_at, qd_node_lease_challenged_at(&lease))),
			   has_grown ? 0 : 2000);
		vw_free(w);
	}
}

static const struct unit_test TESTS[] = {
	{"a start at the challenge needs times that have not grown", challenge_needs_steady_times},
	{"a round that was answered long ago gives no lease", late_round},
	{"members keep their rights where a dead leader is noticed in time", rights_outlast_the_leader},
	{"a late farewell clears nothing that came with later promises", late_farewell},
	{"a farewell hands over what its sender knows of others", farewell_with_ages},
	{"what runs is not carried on over a view that was led in between", interrupted},
	{"with the disk a view is above those of its earlier owners", owners_views_rise},
	{"taking a change is an answer to its leader, and hands over what it knows", change_taken},
};

int main(void)
{
	return unit_run("t_cluster_ages", TESTS, UNIT_COUNT(TESTS));
}
