/* SPDX-License-Identifier: Apache-2.0 */
/* A restart of quorumd in place stops nothing. Whole clusters are searched by the simulator (--one-restart). */
#include "views.h"

#include "group/groups_internal.h"

/* ------------------------------------------------ views */

static struct qd_cluster *cluster(struct vw *w, uint32_t id)
{
	return &w->node[id].core.cluster;
}

static void restart(struct vw *w, uint32_t id)
{
	vw_kill(w, id);
	vw_run(w, 100);
	vw_start(w, id);
	qd_node_hurries(&w->node[id].core);
}

static bool node_2_has_promised(const struct vw *w)
{
	return w->node[2].core.cluster.state == QD_CLUSTER_PROMISED;
}

static bool node_2_installs(const struct vw *w)
{
	return w->node[2].core.cluster.install.open;
}

static bool node_1_installs(const struct vw *w)
{
	return w->node[1].core.cluster.state == QD_CLUSTER_INSTALLING;
}

static void no_view_leaves_it_out(void)
{
	struct vw *w = vw_settled(4, QD_MODEL_NODE_MAJORITY, true);
	for (uint32_t turn = 0; turn < 12; turn++) {
		const uint64_t views = cluster(w, 1)->views;
		restart(w, 2 + turn % 3);
		vw_run(w, 3070);
		UNIT_EQUAL(cluster(w, 1)->views, views + 1);
		UNIT_EQUAL(cluster(w, 1)->stored.installed.members, 15);
	}
	vw_free(w);
}

static void it_is_back_before_the_next_heartbeat(void)
{
	struct vw *w = vw_settled(5, QD_MODEL_NODE_MAJORITY, true);
	for (uint32_t id = 5; id >= 1; id--) {
		unit_case("node %" PRIu32, id);
		restart(w, id);
		vw_run(w, 250);
		UNIT_OK(cluster(w, id)->lease.held);
		UNIT_EQUAL(cluster(w, id)->stored.installed.members, 31);
	}
	vw_free(w);
}

/* Nodes 3 and 4 take most of R/3 to hear each other, and so do nodes 4 and 5 right after. */
static void each_restart_has_its_grace(void)
{
	struct vw *w = vw_settled(5, QD_MODEL_NODE_MAJORITY, true);
	const uint64_t views = cluster(w, 1)->views;
	vw_cut(w, 3, 4, true);
	restart(w, 3);
	vw_run(w, 600);
	vw_cut(w, 4, 5, true);
	restart(w, 4);
	vw_cut(w, 3, 4, false);
	vw_run(w, 400);
	vw_cut(w, 4, 5, false);
	vw_run(w, 2000);
	UNIT_EQUAL(cluster(w, 1)->views, views + 1);
	UNIT_EQUAL(cluster(w, 1)->stored.installed.members, 31);
	vw_free(w);
}

static void it_keeps_its_vote(void)
{
	struct vw *w = vw_settled(3, QD_MODEL_NODE_MAJORITY, true);
	vw_cut(w, 2, 3, true); /* the leader hears it first */
	restart(w, 3);
	vw_run(w, 700);
	const struct qd_conf_header header = cluster(w, 1)->stored.header;
	vw_event(w, 1,
		 &(struct qd_event){.kind = QD_EVENT_CHANGE,
				    .u.change = {.from = header.tag, .votes = &header.votes, .digest = {1}}});
	UNIT_OK(w->node[1].replied && w->node[1].reply == QD_REPLY_BUSY);
	vw_cut(w, 2, 3, false);
	vw_run(w, 2000);
	UNIT_EQUAL(cluster(w, 1)->stored.header.votes.out, 0);
	vw_kill(w, 1);
	vw_run(w, 6000);
	UNIT_EQUAL(vw_leader(w), 2);
	vw_free(w);
}

static void a_missed_view_is_no_break_for_its_member(void)
{
	struct vw *w = vw_settled(3, QD_MODEL_NODE_MAJORITY, true);
	const uint64_t epoch = w->node[2].disk.installed.epoch;
	restart(w, 3);
	UNIT_OK(vw_until(w, node_1_installs, 2000));
	restart(w, 2);
	UNIT_OK(w->node[2].disk.installed.epoch == epoch && cluster(w, 1)->stored.installed.epoch > epoch);
	vw_run(w, 3000);
	UNIT_OK(cluster(w, 2)->lease.held);
	UNIT_EQUAL(cluster(w, 2)->continuity.breaks, 0);
	unit_case("but a view without it before that one is");
	vw_isolate(w, 2, true);
	vw_run(w, 20000);
	vw_isolate(w, 2, false);
	UNIT_OK(vw_until(w, node_1_installs, 20000));
	restart(w, 2);
	vw_run(w, 5000);
	UNIT_OK(cluster(w, 2)->lease.held);
	UNIT_EQUAL(cluster(w, 2)->continuity.breaks, 1);
	vw_free(w);
}

static void the_runner_learns_of_a_view_before_the_store(void)
{
	struct vw *w = vw_settled(3, QD_MODEL_NODE_MAJORITY, true);
	const struct qd_node *n = &w->node[2].core;
	const uint64_t epoch = n->cluster.lease_epoch;
	restart(w, 3);
	UNIT_OK(vw_until(w, node_2_installs, 2000));
	UNIT_OK(n->cluster.lease_epoch == epoch && w->node[2].disk.installed.epoch == epoch);
	UNIT_EQUAL(n->notified_epoch, n->cluster.install.epoch);
	vw_run(w, 3000);
	unit_case("not of one that follows a break");
	const uint64_t unbroken = n->notified_epoch;
	restart(w, 3);
	UNIT_OK(vw_until(w, node_1_installs, 2000));
	cluster(w, 1)->continuity.before[2 - 1] = unbroken + 1;
	UNIT_OK(vw_until(w, node_2_installs, 2000));
	UNIT_OK(n->cluster.lease.held);
	UNIT_EQUAL(n->notified_epoch, unbroken);
	vw_free(w);
}

static void a_late_member_is_asked_at_once(void)
{
	struct vw *w = vw_settled(3, QD_MODEL_NODE_MAJORITY, true);
	restart(w, 3);
	UNIT_OK(vw_until(w, node_1_installs, 2000));
	vw_cut(w, 1, 2, true);
	vw_run(w, 20);
	vw_cut(w, 1, 2, false);
	const uint64_t round = cluster(w, 1)->leader.round;
	vw_run(w, 2 * QD_RESEND_MS);
	UNIT_EQUAL(cluster(w, 1)->leader.round, round);
	UNIT_EQUAL(cluster(w, 2)->lease_epoch, cluster(w, 1)->leader.view.epoch);
	vw_free(w);
}

static void a_view_change_is_completed_first(void)
{
	struct vw *w = vw_settled(3, QD_MODEL_NODE_MAJORITY, true);
	const struct qd_node *n = &w->node[2].core;
	restart(w, 3);
	UNIT_OK(vw_until(w, node_2_has_promised, 2000));
	const struct qd_mono asked = w->now;
	UNIT_EQUAL(qd_mono_sub(qd_node_restart_at(n, asked), asked).ns, w->times.poll.ns);
	vw_run(w, 100);
	UNIT_EQUAL(qd_node_restart_at(n, asked).ns, asked.ns);
	vw_free(w);
}

static void another_restart_is_completed_first(void)
{
	struct vw *w = vw_settled(4, QD_MODEL_NODE_MAJORITY, true);
	const struct qd_node *n = &w->node[2].core;
	vw_kill(w, 4);
	restart(w, 3);
	vw_run(w, 50);
	const struct qd_mono asked = w->now;
	UNIT_EQUAL(qd_mono_sub(qd_node_restart_at(n, asked), asked).ns, w->times.poll.ns);
	vw_start(w, 4);
	vw_run(w, 800);
	UNIT_EQUAL(qd_node_restart_at(n, asked).ns, asked.ns);
	vw_free(w);
}

/* ------------------------------------------------ groups */

enum { BASE = 1, USER = 2, TOKEN = 4097, EPOCH = 4096, OLD_LEASE_END = 9000 };

static struct qd_groups groups;
static struct qd_actions out;
static struct qd_groups_context context = {.g = &groups, .out = &out};

static void report(uint32_t group, enum qd_group_is is, uint64_t epoch)
{
	qd_groups_report(
		&context,
		&(struct qd_event){.u.group_is = {.group = group, .is = is, .token = TOKEN, .epoch = epoch}});
}

/* Node 1 has restarted, and leads nodes 1 and 2. Its runner has reported nothing yet. */
static void lead(bool together)
{
	struct {
		struct qd_table head;
		struct qd_table_group groups[2];
	} table = {{.group_count = 2},
		   {{.id = BASE, .wanted = 1, .owners = 3}, {.id = USER, .wanted = 1, .owners = 3}}};
	qd_groups_set_add(together ? &table.groups[1].together : &table.groups[1].after, 0);
	qd_groups_init(&groups, 1);
	UNIT_OK(qd_groups_configure(&groups, &table.head));
	groups.first_epoch = groups.first_promise = EPOCH;
	groups.old_lease_end.ns = OLD_LEASE_END;
	groups.lease = (struct qd_node_lease){.epoch = 2 * EPOCH,
					      .members = 3,
					      .leader = 1,
					      .leased = true,
					      .leads = true,
					      .adopting = true};
	context.now.ns = 1000;
	context.poll = qd_span_ms(1000);
	out.count = out.send_count = 0;
	qd_scheduler_tick(&context);
}

/* USER is online on node 2. Returns its owner after the leader's next decisions. */
static uint32_t owner_of_user(void)
{
	qd_scheduler_status(&context, 2, &(struct qd_group_msg){.group = BASE});
	qd_scheduler_status(&context, 2,
			    &(struct qd_group_msg){.group = USER, .is = QD_GROUP_IS_ONLINE, .token = TOKEN});
	qd_scheduler_tick(&context);
	return groups.slots[1].plan.node;
}

static void an_unreported_group_is_not_down(void)
{
	lead(false);
	report(USER, QD_GROUP_IS_OFFLINE, 0);
	UNIT_EQUAL(owner_of_user(), 2);
	report(BASE, QD_GROUP_IS_ONLINE, EPOCH);
	UNIT_EQUAL(owner_of_user(), 2);
	unit_case("a runner that never reports is waited for until the old lease is over");
	lead(false);
	report(USER, QD_GROUP_IS_OFFLINE, 0);
	context.now.ns = OLD_LEASE_END;
	UNIT_EQUAL(owner_of_user(), 0);
	UNIT_EQUAL(groups.slots[0].shown.why, QD_WHY_MOVES);
	unit_case("on a paused node, a colocated group that is unknown displaces none");
	lead(true);
	groups.lease.paused = qd_set_of(2);
	report(USER, QD_GROUP_IS_OFFLINE, 0);
	UNIT_EQUAL(owner_of_user(), 2);
}

/* Node 2, the only owner of BASE, is off. Node 1 has restarted, and must wait for it again. */
static void a_group_that_cannot_start_displaces_none(void)
{
	enum { RIVAL = 3 };
	struct {
		struct qd_table head;
		struct qd_table_group groups[3];
	} table = {{.group_count = 3},
		   {{.id = BASE, .wanted = 1, .owners = 2, .priority = 2000},
		    {.id = USER, .wanted = 1, .owners = 3, .priority = 2000},
		    {.id = RIVAL, .wanted = 1, .owners = 1, .priority = 1000}}};
	qd_groups_set_add(&table.groups[1].after, 0);
	qd_groups_set_add(&table.groups[1].apart, 2);
	qd_groups_init(&groups, 1);
	UNIT_OK(qd_groups_configure(&groups, &table.head));
	groups.first_epoch = groups.first_promise = EPOCH;
	groups.lease = (struct qd_node_lease){.epoch = EPOCH + EPOCH,
					      .members = 1,
					      .leader = 1,
					      .leased = true,
					      .leads = true,
					      .adopting = true,
					      .free_at = {OLD_LEASE_END}};
	context.now.ns = 1000;
	out.count = out.send_count = 0;
	report(BASE, QD_GROUP_IS_OFFLINE, 0);
	report(USER, QD_GROUP_IS_OFFLINE, 0);
	report(RIVAL, QD_GROUP_IS_ONLINE, EPOCH);
	qd_scheduler_tick(&context);
	UNIT_EQUAL(groups.slots[0].shown.why, QD_WHY_OUTSIDE);
	UNIT_EQUAL(groups.slots[2].plan.node, 1);
}

static void only_a_break_causes_a_failback(void)
{
	for (uint64_t breaks = 0; breaks <= 1; breaks++) {
		lead(false);
		groups.lease.breaks = breaks;
		qd_place_note(&groups);
		UNIT_EQUAL(groups.slots[0].joined, breaks != 0 ? qd_set_of(1) : 0);
	}
}

static void a_view_that_missed_the_store_is_adopted(void)
{
	for (uint64_t promised = EPOCH; promised <= EPOCH + 1; promised++) {
		lead(false);
		groups.first_promise = promised;
		report(BASE, QD_GROUP_IS_ONLINE, EPOCH + 1);
		UNIT_EQUAL(groups.slots[0].mine, promised > EPOCH);
	}
}

static void a_stop_holds_up_no_adoption(void)
{
	for (int ordered = 0; ordered <= 1; ordered++) {
		unit_case(ordered ? "the leader orders it before the first lease" : "it is under way");
		lead(false);
		report(BASE, QD_GROUP_IS_ONLINE, EPOCH);
		report(USER, ordered ? QD_GROUP_IS_ONLINE : QD_GROUP_IS_STOPPING, EPOCH);
		qd_group_member_take(&context, &groups.slots[1],
				     &(struct qd_group_msg){.group = USER, .token = 2 * TOKEN},
				     groups.config);
		UNIT_OK(groups.slots[1].is == QD_GROUP_IS_STOPPING && groups.slots[1].turn != 0);
		UNIT_OK(qd_adoption_is_due(&groups, context.now));
		groups.lease.breaks = 1;
		UNIT_OK(!qd_adoption_is_due(&groups, context.now));
	}
}

static void a_change_is_completed_first(void)
{
	struct vw *w = vw_settled(3, QD_MODEL_NODE_MAJORITY, false);
	const struct qd_node *n = &w->node[2].core;
	struct qd_restart asked = {.asked = n->now};
	qd_groups_init(&groups, 2);
	groups.count = 1;
	groups.config = 2;
	groups.lease.held = true;
	groups.slots[0] = (struct qd_group_slot){.id = BASE, .is = QD_GROUP_IS_STARTING, .definition = 1};
	UNIT_OK(qd_mono_is_never(qd_groups_restart_at(&groups, n, &asked)));
	UNIT_EQUAL(asked.group, BASE);
	vw_run(w, 5000);
	unit_case("its stop is stuck");
	groups.slots[0].is = QD_GROUP_IS_STUCK;
	UNIT_EQUAL(qd_groups_restart_at(&groups, n, &asked).ns, n->now.ns);
	unit_case("the runner has the new definition");
	groups.slots[0] = (struct qd_group_slot){.id = BASE, .is = QD_GROUP_IS_STARTING, .definition = 2};
	UNIT_EQUAL(qd_groups_restart_at(&groups, n, &asked).ns, n->now.ns);
	unit_case("a newer table is about to come");
	groups.stale = true;
	UNIT_EQUAL(qd_mono_sub(qd_groups_restart_at(&groups, n, &asked), n->now).ns, w->times.poll.ns);
	vw_free(w);
}

static const struct unit_test TESTS[] = {
	{"the change of a group is completed before a restart in place", a_change_is_completed_first},
	{"no view leaves out a node that restarts", no_view_leaves_it_out},
	{"a node that restarts is back before the next heartbeat", it_is_back_before_the_next_heartbeat},
	{"each restart has its own grace", each_restart_has_its_grace},
	{"a member that restarts keeps its vote", it_keeps_its_vote},
	{"a view is no break for a member that has missed it", a_missed_view_is_no_break_for_its_member},
	{"the runner learns of a view before the store has it", the_runner_learns_of_a_view_before_the_store},
	{"a member that installs late does not wait for the next round", a_late_member_is_asked_at_once},
	{"a restart that is asked for waits for a view change", a_view_change_is_completed_first},
	{"... and for the view that readmits another node", another_restart_is_completed_first},
	{"a group that is being adopted is unknown, not down", an_unreported_group_is_not_down},
	{"a group whose base has no node displaces none", a_group_that_cannot_start_displaces_none},
	{"a restart without a break causes no failback", only_a_break_causes_a_failback},
	{"a group is adopted under a view that did not reach the store",
	 a_view_that_missed_the_store_is_adopted},
	{"a group that stops keeps no other from being adopted", a_stop_holds_up_no_adoption},
};

int main(void)
{
	return unit_run("t_restart", TESTS, UNIT_COUNT(TESTS));
}
