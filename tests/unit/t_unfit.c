/* SPDX-License-Identifier: Apache-2.0 */
/* What an unfit node does, and what it must not do (docs/internals/membership.md section 8, scheduler.md rule 26). */
#include "core/membership/internal.h"
#include "views.h"

#include "group/change.h"
#include "group/groups_internal.h"

enum { TAKEOVER_MS = 10000 };

static struct qd_groups groups;
static struct qd_actions actions;

/* ------------------------------------------------ the reset */

/* Node 1 of three has a watchdog, and cannot stop the first of two groups. The second is down. */
static void begin_stuck(void)
{
	qd_groups_init(&groups, 1);
	groups.count = 2;
	groups.lease =
		(struct qd_node_lease){.members = 7, .held = true, .may_reset = true, .is_dispensable = true};
	for (uint32_t i = 0; i < groups.count; i++)
		groups.slots[i] =
			(struct qd_group_slot){.known = true,
					       .wanted = true,
					       .owners = 7,
					       .is = i == 0 ? QD_GROUP_IS_STUCK : QD_GROUP_IS_OFFLINE};
}

/* True: it resets the machine. The node's news follow its symptoms at once. */
static bool resets_at(int64_t ms)
{
	struct qd_groups_context context = {.g = &groups,
					    .now = qd_mono_add(QD_MONO_ZERO, qd_span_ms(ms)),
					    .takeover = qd_span_ms(TAKEOVER_MS),
					    .out = &actions};
	actions.count = 0;
	qd_group_unfit_tick(&context);
	groups.lease.doomed = (groups.symptoms & QD_NEWS_JOIN_ONLY) != 0 ? qd_set_of(1) : 0;
	qd_group_unfit_tick(&context);
	return actions.count > 0 && actions.list[0].kind == QD_ACTION_RESET_NOW;
}

static void reset_comes_last(void)
{
	begin_stuck();
	groups.slots[1].is = QD_GROUP_IS_ONLINE;
	UNIT_OK(!resets_at(1000) && !resets_at(TAKEOVER_MS));
	UNIT_EQUAL(groups.symptoms, QD_NEWS_STOP_STUCK);
	UNIT_OK(!resets_at(1000 + TAKEOVER_MS));
	UNIT_EQUAL(groups.lease.doomed, qd_set_of(1));
	groups.slots[1].is = QD_GROUP_IS_OFFLINE;
	UNIT_OK(resets_at(2000 + TAKEOVER_MS));
}

static void drain_waits_for_no_base(void)
{
	begin_stuck();
	groups.slots[1].is = QD_GROUP_IS_ONLINE;
	groups.slots[1].shown.why = QD_WHY_USED;
	groups.slots[groups.count++].shown.why = QD_WHY_MOVES; /* another user, on another node */
	UNIT_OK(!resets_at(1000) && !resets_at(2 * TAKEOVER_MS) && !resets_at(9 * TAKEOVER_MS));
	groups.slots[2].shown.why = QD_WHY_AFTER;
	UNIT_OK(resets_at(10 * TAKEOVER_MS));
}

static void drain_ends_for_a_group_that_stays(void)
{
	begin_stuck();
	groups.lease.epoch = 64;
	groups.slots[1].is = QD_GROUP_IS_ONLINE;
	groups.slots[1].mine = true;
	UNIT_OK(!resets_at(1000) && !resets_at(2 * TAKEOVER_MS) && groups.lease.doomed != 0);
	UNIT_OK(!resets_at(3 * TAKEOVER_MS) && !resets_at(9 * TAKEOVER_MS) && groups.lease.doomed == 0);
	UNIT_EQUAL(groups.reset_bar, QD_RESET_BAR_RESIDENT);
	groups.slots[1].is = QD_GROUP_IS_OFFLINE;
	UNIT_OK(resets_at(10 * TAKEOVER_MS));
}

static void drain_is_bounded_without_a_store(void)
{
	for (int fails = 0; fails <= 1; fails++) {
		unit_case("the store %s", fails ? "fails" : "works");
		begin_stuck();
		groups.slots[1].is = QD_GROUP_IS_STOPPING;
		groups.lease.unwritable = fails ? qd_set_of(groups.node_id) : 0;
		groups.lease.is_dispensable = false;
		UNIT_OK(!resets_at(1000) && !resets_at(3 * TAKEOVER_MS));
		groups.lease.is_dispensable = true;
		UNIT_OK(!resets_at(4 * TAKEOVER_MS) && !resets_at(4 * TAKEOVER_MS + TAKEOVER_MS / 2 - 1));
		UNIT_EQUAL(resets_at(4 * TAKEOVER_MS + TAKEOVER_MS / 2), fails);
	}
}

static void expect_bar(enum qd_reset_bar bar)
{
	UNIT_OK(!resets_at(1000) && !resets_at(100 * TAKEOVER_MS));
	UNIT_EQUAL(groups.lease.doomed, 0);
	UNIT_EQUAL(groups.reset_bar, bar);
}

static void reset_is_barred(void)
{
	begin_stuck();
	groups.slots[0].owners = qd_set_of(1);
	expect_bar(QD_RESET_BAR_USELESS);

	begin_stuck();
	groups.lease.may_reset = false;
	expect_bar(QD_RESET_BAR_NO_WATCHDOG);

	begin_stuck();
	groups.slots[1].is = QD_GROUP_IS_ONLINE;
	groups.slots[1].owners = qd_set_of(1);
	expect_bar(QD_RESET_BAR_RESIDENT);

	begin_stuck();
	groups.slots[1].maintenance = 1;
	expect_bar(QD_RESET_BAR_RESIDENT);

	begin_stuck();
	groups.lease.is_dispensable = false;
	expect_bar(QD_RESET_BAR_OTHERS);
}

static void one_reset_for_a_group(void)
{
	begin_stuck();
	groups.slots[0].is = QD_GROUP_IS_OFFLINE;
	groups.slots[0].shown.is = QD_GROUP_IS_STUCK;
	groups.lease.stuck = qd_set_of(2);
	UNIT_OK(!resets_at(500));
	groups.lease.stuck = qd_set_of(1);
	groups.slots[0].is = QD_GROUP_IS_STUCK;
	expect_bar(QD_RESET_BAR_REPEATS);
}

/* ------------------------------------------------ among other nodes */

static void set_symptoms(struct vw *w, uint32_t id, uint32_t flags)
{
	qd_node_has_symptoms(&w->node[id].core, flags, false);
	vw_event(w, id, &(struct qd_event){.kind = QD_EVENT_TIMEOUT});
	vw_run(w, 5000);
}

static bool is_dispensable(const struct vw *w, uint32_t id)
{
	struct qd_node_lease lease;
	qd_node_lease_get(&w->node[id].core, &lease);
	return lease.is_dispensable;
}

static void others_must_do_without_it(void)
{
	struct vw *w = vw_settled(3, QD_MODEL_NODE_MAJORITY, false);
	set_symptoms(w, 1, QD_NEWS_STOP_STUCK);
	UNIT_EQUAL(vw_leader(w), 2);
	UNIT_OK(is_dispensable(w, 1));
	set_symptoms(w, 3, QD_NEWS_STOP_STUCK);
	UNIT_OK(!is_dispensable(w, 1) && !is_dispensable(w, 3));
	vw_kill(w, 3);
	vw_run(w, 30000);
	UNIT_OK(vw_leader(w) != 0);
	UNIT_OK(!is_dispensable(w, 1));
	vw_free(w);
}

static void same_symptom_outside_the_view(void)
{
	struct vw *w = vw_settled(5, QD_MODEL_NODE_MAJORITY, false);
	w->node[5].store_hangs = true;
	set_symptoms(w, 1, QD_NEWS_STOP_STUCK);
	vw_run(w, 30000);
	UNIT_EQUAL(w->node[1].core.cluster.stored.installed.members, 15);
	UNIT_OK(is_dispensable(w, 1));
	set_symptoms(w, 5, QD_NEWS_STOP_STUCK);
	UNIT_OK(!is_dispensable(w, 1));
	vw_free(w);
}

static void leader_keeps_what_cannot_leave(void)
{
	begin_stuck();
	groups.slots[0].is = QD_GROUP_IS_ONLINE;
	groups.slots[0].cannot_execute = true;
	UNIT_OK(!resets_at(1000) && !groups.is_stranded);
	groups.slots[0].access = QD_ACCESS_LOST;
	UNIT_OK(!resets_at(2000) && groups.is_stranded);
	groups.slots[1].is = QD_GROUP_IS_STUCK;
	UNIT_OK(!resets_at(3000) && !groups.is_stranded);

	struct vw *w = vw_settled(3, QD_MODEL_NODE_MAJORITY, false);
	vw_serve(w, 1);
	w->node[1].store_hangs = true;
	qd_node_has_symptoms(&w->node[1].core, QD_NEWS_NO_EXEC, true);
	vw_run(w, 30000);
	UNIT_OK(!w->node[1].lapsed);
	UNIT_EQUAL(vw_leader(w), 1);
	w->node[1].store_hangs = false;
	set_symptoms(w, 1, QD_NEWS_NO_EXEC);
	UNIT_EQUAL(vw_leader(w), 2);
	vw_free(w);
}

/* That node could neither rank the others by their symptoms, nor tell of its own. */
static void beside_an_older_release(void)
{
	struct vw *w = vw_settled(3, QD_MODEL_NODE_MAJORITY, false);
	vw_kill(w, 3);
	w->node[3].older = true;
	vw_start(w, 3);
	vw_run(w, 30000);
	set_symptoms(w, 1, QD_NEWS_STOP_STUCK);
	UNIT_EQUAL(vw_leader(w), 1);
	UNIT_OK(!is_dispensable(w, 1));
	vw_free(w);
}

static void has_no_say_in_its_pause(void)
{
	struct vw *w = vw_settled(3, QD_MODEL_NODE_MAJORITY, false);
	UNIT_EQUAL(qd_change_who_prechecks(&w->node[1].core, qd_set_of(3)), 6);
	set_symptoms(w, 3, QD_NEWS_NO_EXEC);
	UNIT_EQUAL(qd_change_who_prechecks(&w->node[1].core, 0), 6);
	UNIT_EQUAL(qd_change_who_prechecks(&w->node[1].core, qd_set_of(3)), 2);
	vw_free(w);
}

static void store_and_witness_hang(void)
{
	for (uint32_t id = 1; id <= 2; id++) {
		unit_case("the store of node %u", id);
		struct vw *w = vw_settled(2, QD_MODEL_NODE_AND_WITNESS, true);
		vw_serve(w, 1);
		vw_serve(w, 2);
		w->node[id].store_hangs = true;
		vw_cut(w, 1, 0, true);
		vw_cut(w, 2, 0, true);
		vw_run(w, 120000);
		UNIT_OK(!w->node[1].lapsed && !w->node[2].lapsed);
		vw_free(w);
	}
}

static bool witness_answers(const struct vw *w)
{
	return w->node[1].core.cluster.witness.answered;
}

static void witness_returns_first(void)
{
	struct vw *w = vw_settled(2, QD_MODEL_NODE_AND_WITNESS, true);
	const struct qd_cluster *leader = &w->node[1].core.cluster;
	vw_cut(w, 1, 0, true);
	vw_cut(w, 2, 0, true);
	w->node[2].store_hangs = true;
	w->node[2].core.cluster.want.voter_epoch++; /* something to store */
	vw_run(w, 30000);
	UNIT_OK((leader->members[1].news.flags & QD_NEWS_STUCK) != 0);
	vw_cut(w, 1, 0, false);
	UNIT_OK(vw_until(w, witness_answers, 10000));
	vw_run(w, 500);
	UNIT_EQUAL(leader->stored.installed.members, 3);
	vw_run(w, 20000);
	UNIT_EQUAL(leader->stored.installed.members, 1);
	vw_free(w);
}

static void answer_overtakes_news(void)
{
	struct vw *w = vw_settled(2, QD_MODEL_NODE_AND_WITNESS, true);
	struct qd_cluster *leader = &w->node[1].core.cluster;
	struct qd_cluster_context t = {.c = leader, .now = leader->members[1].confirmed_at};
	struct qd_msg answer = {.from = 2,
				.from_incarnation = leader->leader.view.incarnation[1],
				.u.answer = {.epoch = leader->leader.view.epoch,
					     .tag = leader->members[1].tag,
					     .has_vote = true}};
	leader->members[1].news.flags |= QD_NEWS_STUCK;
	qd_leader_message(&t, &answer);
	UNIT_OK(!qd_regroup_usable(leader, 2));
	answer.u.answer.tag.version++;
	qd_leader_message(&t, &answer);
	UNIT_OK(qd_regroup_usable(leader, 2));
	vw_free(w);
}

static bool has_node_3(const struct vw *w)
{
	const uint32_t leader = vw_leader(w);
	return leader != 0 && qd_set_has(w->node[leader].core.cluster.stored.installed.members, 3) &&
	       w->node[3].core.cluster.stored.installed.epoch ==
		       w->node[leader].core.cluster.stored.installed.epoch;
}

/* Node 2 shuts down or dies while node 3 is cut off. */
static void returns_to_fewer(uint32_t nodes, bool dies, int64_t cut_ms)
{
	unit_case("%u nodes, one %s, a cut of %d ms", nodes, dies ? "dies" : "leaves", (int)cut_ms);
	struct vw *w = vw_settled(nodes, QD_MODEL_NODE_MAJORITY, true);
	if (!dies) {
		vw_serve(w, 2);
		w->node[2].stop_ms = 2000;
		vw_shut_down(w, 2);
		vw_run(w, 1000);
	}
	vw_isolate(w, 3, true);
	if (dies)
		vw_kill(w, 2);
	vw_run(w, cut_ms);
	vw_isolate(w, 3, false);
	UNIT_OK(vw_until(w, has_node_3, 2000));
	vw_free(w);
}

static void gone_member_blames_nobody(void)
{
	for (int64_t cut_ms = 4000; cut_ms <= 6000; cut_ms += 200) {
		returns_to_fewer(3, false, cut_ms);
		returns_to_fewer(5, false, cut_ms);
		returns_to_fewer(5, true, cut_ms);
	}
}

static const struct unit_test TESTS[] = {
	{"a node that was cut off is not held out for a member that has gone meanwhile",
	 gone_member_blames_nobody},
	{"no reset while a node outside the view has a stuck stop, too", same_symptom_outside_the_view},
	{"a leader without memory leads on while a group of it cannot leave", leader_keeps_what_cannot_leave},
	{"a reset does not wait for a group that the stuck one runs after", drain_waits_for_no_base},
	{"the drain for a reset ends if a group has no room elsewhere", drain_ends_for_a_group_that_stays},
	{"a member that has stored a change is not stuck, whatever its last news were",
	 answer_overtakes_news},
	{"a store that hung with the witness gets time to return with it", witness_returns_first},
	{"a machine is reset for a stuck stop after T, when its other groups have left", reset_comes_last},
	{"without a store it waits T/2 for them, from the beginning of the drain",
	 drain_is_bounded_without_a_store},
	{"it is not even drained where a reset would not help, or would do harm", reset_is_barred},
	{"a group that is stuck on its next node, too, resets no second machine", one_reset_for_a_group},
	{"no reset beside a node with the same symptom, or one that needs the vote",
	 others_must_do_without_it},
	{"symptoms change nothing while a node does not know them", beside_an_older_release},
	{"an unfit node cannot refuse its own pause", has_no_say_in_its_pause},
	{"a pair goes on while one store and the witness hang", store_and_witness_hang},
};

int main(void)
{
	return unit_run("t_unfit", TESTS, UNIT_COUNT(TESTS));
}
