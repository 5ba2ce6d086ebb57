/* SPDX-License-Identifier: Apache-2.0 */
/* Groups that outlive their runner or their quorumd: what the next runner goes on with, and what the next quorumd adopts. */
#include "views.h"

#include "group/groups_internal.h"
#include "group/lifecycle_state.h"
#include "group/liveness.h"
#include "lifecycle_rig.h"

/* ------------------------------------------------ the next runner */

static void replace_runner(void)
{
	struct qd_resource_rule rules[RESOURCES];
	struct qd_lifecycle_state state;
	memcpy(rules, w.lifecycle.rules, sizeof rules);
	qd_lifecycle_save(&w.lifecycle, &state);
	memset(w.at, 0, sizeof w.at);
	w.log[0] = '\0';
	qd_lifecycle_restore(&w.lifecycle, rules, RESOURCES, &state, (struct qd_ties){0}, w.now);
	take();
}

static void online_stays(void)
{
	begin_online();
	replace_runner();
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_ONLINE);
	all_obey();
	UNIT_TEXT(w.log, "");
	unit_case("what has crashed meanwhile is found at once");
	w.runs[SERVICE] = false;
	replace_runner();
	all_obey();
	pass(1000);
	UNIT_TEXT(w.log, "stop3 start3");
}

static void unsettled_is_stopped(void)
{
	begin_online();
	qd_lifecycle_stop(&w.lifecycle, w.now);
	take();
	replace_runner();
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_STOPPING);
	all_obey();
	UNIT_OK(!w.runs[SERVICE] && !w.runs[DISK]);
	unit_case("a start is made anew");
	qd_lifecycle_start(&w.lifecycle, w.now);
	take();
	replace_runner();
	UNIT_TEXT(w.log, "stop0 stop2");
	all_obey();
	pass(1);
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_ONLINE);
}

static void begin_suspending(void)
{
	begin_online();
	for (uint32_t i = 0; i < RESOURCES; i++)
		w.lifecycle.rules[i].suspend_by = QD_SUSPEND_FREEZE;
	qd_lifecycle_suspend(&w.lifecycle, w.now);
	take();
}

static void a_suspension_ends_before_the_hand_over(void)
{
	begin_suspending();
	qd_lifecycle_stop(&w.lifecycle, w.now);
	for (uint32_t i = 0; i < RESOURCES; i++) {
		UNIT_OK(!qd_lifecycle_is_settled(&w.lifecycle));
		qd_lifecycle_done(&w.lifecycle, i, QD_DID_GOOD, (struct qd_fault){0}, w.now);
	}
	UNIT_OK(qd_lifecycle_is_settled(&w.lifecycle) && qd_lifecycle_is_harmless(&w.lifecycle));
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_STOPPING);
	unit_case("that of an eviction is not waited for");
	begin_online();
	w.lifecycle.rules[SERVICE].suspend_by = QD_SUSPEND_FREEZE;
	qd_lifecycle_evict(&w.lifecycle, w.now);
	UNIT_EQUAL(w.lifecycle.resources[SERVICE].busy, QD_DO_SUSPEND);
	UNIT_OK(qd_lifecycle_is_settled(&w.lifecycle));
}

static void maintenance_holds_up_no_hand_over(void)
{
	begin_online();
	w.lifecycle.resources[SERVICE].state = QD_RESOURCE_STOPPING; /* it has failed to resume */
	w.lifecycle.resources[SERVICE].suspension = QD_SUSPENSION_PARTIAL;
	UNIT_OK(!qd_lifecycle_is_settled(&w.lifecycle));
	qd_lifecycle_set_maintenance(&w.lifecycle, true, w.now);
	UNIT_OK(qd_lifecycle_is_settled(&w.lifecycle));
}

static void the_wait_for_an_order_stays(void)
{
	struct qd_lifecycle_state state;
	begin_online();
	w.lifecycle.open = true;
	qd_lifecycle_gain_disk(&w.lifecycle);
	qd_lifecycle_save(&w.lifecycle, &state);
	UNIT_OK(!state.open);
}

static void a_limit_that_passed_in_maintenance_is_no_failure(void)
{
	begin_online();
	const struct qd_resource *r = &w.lifecycle.resources[SERVICE];
	w.lifecycle.resources[SERVICE].check_at = w.now;
	qd_lifecycle_poll(&w.lifecycle, w.now);
	UNIT_EQUAL(r->busy, QD_DO_CHECK);
	qd_lifecycle_set_maintenance(&w.lifecycle, true, w.now);
	const struct qd_mono late = r->busy_by;
	qd_lifecycle_set_maintenance(&w.lifecycle, false, late);
	qd_lifecycle_done(&w.lifecycle, SERVICE, QD_DID_BAD, (struct qd_fault){.cause = QD_CAUSE_MONITOR},
			  late);
	UNIT_EQUAL(r->state, QD_RESOURCE_ONLINE);
	UNIT_EQUAL(r->busy, QD_DO_CHECK);
}

static void suspended_stays(void)
{
	begin_suspending();
	all_obey();
	replace_runner();
	UNIT_OK(qd_lifecycle_is_harmless(&w.lifecycle));
	UNIT_TEXT(w.log, "suspend0 suspend1 suspend2 suspend3"); /* somebody may have thawed it meanwhile */
	all_obey();
	UNIT_OK(qd_lifecycle_is_harmless(&w.lifecycle));
	UNIT_EQUAL(qd_lifecycle_pause(&w.lifecycle), QD_PAUSE_SUSPENDED);
	unit_case("half suspended, it is killed");
	begin_suspending();
	replace_runner();
	UNIT_OK(!qd_lifecycle_is_harmless(&w.lifecycle) && strstr(w.log, "end3 stop3") != NULL);
	all_obey();
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_OFFLINE);
}

static void silence_is_counted_in_waits(void)
{
	struct qd_liveness l = {0};
	for (int i = 0; i < 3 * QD_LIVENESS_WAITS; i++)
		UNIT_OK(!qd_liveness_waited(&l, i % QD_LIVENESS_WAITS == QD_LIVENESS_WAITS - 1));
	for (int i = 1; i <= QD_LIVENESS_WAITS; i++)
		UNIT_EQUAL(qd_liveness_waited(&l, false), i == QD_LIVENESS_WAITS);
	UNIT_EQUAL(qd_span_to_ms(qd_liveness_limit(qd_span_ms(3000))), 1500);
	UNIT_EQUAL(qd_span_to_ms(qd_liveness_limit(qd_span_ms(300))), QD_LIVENESS_LEAST_MS);
	UNIT_EQUAL(qd_span_to_ms(qd_liveness_limit(qd_span_ms(60000))), QD_LIVENESS_MOST_MS);
}

/* ------------------------------------------------ the next quorumd */

enum { WEB = 1, OTHER = 2, TOKEN = 4097 };

static struct qd_groups groups;
static struct qd_actions out;

/* Node 2 has a right, and has not heard yet what an earlier start has left. */
static struct qd_node *restarted(struct vw *v)
{
	struct qd_node *n = &v->node[2].core;
	qd_groups_init(&groups, 2);
	groups.count = 2;
	for (uint16_t i = 0; i < 2; i++) {
		groups.slots[i] = (struct qd_group_slot){.id = i == 0 ? WEB : OTHER,
							 .known = true,
							 .wanted = true,
							 .is = QD_GROUP_IS_STOPPING};
		groups.order[i] = i;
	}
	n->group.state = QD_GROUP_STOPPING;
	n->group.stopped_by = QD_NEVER;
	n->notified_start = n->rests_until = QD_MONO_ZERO;
	n->cluster.continuity.breaks = 0;
	return n;
}

static uint32_t count(enum qd_action_kind kind)
{
	uint32_t found = 0;
	for (uint32_t i = 0; i < out.count; i++)
		found += out.list[i].kind == kind ? 1 : 0;
	return found;
}

static void report(struct qd_node *n, uint32_t group, enum qd_group_is is, uint64_t epoch)
{
	const struct qd_event ev = {
		.kind = QD_EVENT_GROUP_IS,
		.now = n->now,
		.u.group_is = {.group = group, .is = is, .token = TOKEN, .epoch = epoch},
	};
	qd_groups_step(&groups, n, &ev, &out);
}

static void adopted_when_all_else_is_down(void)
{
	struct vw *v = vw_settled(3, QD_MODEL_NODE_MAJORITY, true);
	struct qd_node *n = restarted(v);
	report(n, WEB, QD_GROUP_IS_ONLINE, n->cluster.stored.installed.epoch);
	UNIT_OK(groups.slots[0].mine && groups.lease.leased && !groups.lease.held);
	UNIT_EQUAL(count(QD_ACTION_LEASE) + count(QD_ACTION_HALT), 0);
	report(n, OTHER, QD_GROUP_IS_OFFLINE, 0);
	UNIT_OK(groups.lease.held && groups.slots[0].token == TOKEN);
	UNIT_EQUAL(count(QD_ACTION_RUN) + count(QD_ACTION_HALT), 0);
	UNIT_OK(qd_mono_reached(n->now, qd_groups_deadline(&groups, n)));
	qd_groups_step(&groups, n, &(struct qd_event){.kind = QD_EVENT_TIMEOUT, .now = n->now}, &out);
	UNIT_EQUAL(count(QD_ACTION_LEASE), 1);
	vw_free(v);
}

static void not_adopted_in_doubt(void)
{
	struct vw *v = vw_settled(3, QD_MODEL_NODE_MAJORITY, true);
	struct qd_node *n = restarted(v);
	const uint64_t epoch = n->cluster.stored.installed.epoch;
	unit_case("the earlier start has installed another view since its last lease");
	report(n, WEB, QD_GROUP_IS_ONLINE, epoch - 1);
	UNIT_OK(!groups.slots[0].mine && count(QD_ACTION_HALT) == 1);
	unit_case("a view was led without this node");
	n = restarted(v);
	n->cluster.continuity.breaks = 1;
	report(n, OTHER, QD_GROUP_IS_OFFLINE, 0);
	report(n, WEB, QD_GROUP_IS_ONLINE, epoch);
	UNIT_OK(!groups.slots[0].mine && !groups.lease.held);
	UNIT_OK(count(QD_ACTION_HALT) == 1 && count(QD_ACTION_LEASE) == 0);
	vw_free(v);
}

/* Of the last step, and of the next one. */
static uint32_t leases_by_next_step(struct qd_node *n)
{
	const uint32_t at_once = count(QD_ACTION_LEASE);
	qd_groups_step(&groups, n, &(struct qd_event){.kind = QD_EVENT_TIMEOUT, .now = n->now}, &out);
	return at_once + count(QD_ACTION_LEASE);
}

/* Node 2 begins without groups, and then gets two. */
static struct qd_node *given_first_groups(struct vw *v, uint32_t breaks)
{
	struct qd_node *n = restarted(v);
	out.count = groups.count = 0;
	UNIT_EQUAL(leases_by_next_step(n), 1);
	out.count = 0;
	groups.count = 2;
	n->cluster.continuity.breaks = breaks;
	return n;
}

static void the_terms_hold_after_a_start_without_groups(void)
{
	struct vw *v = vw_settled(3, QD_MODEL_NODE_MAJORITY, true);
	struct qd_node *n = given_first_groups(v, 1);
	const uint64_t epoch = n->cluster.stored.installed.epoch;
	unit_case("a renewal before the first report would reach what the runner has inherited");
	n->notified_start = n->rests_until = QD_MONO_ZERO;
	UNIT_EQUAL(leases_by_next_step(n), 0);
	unit_case("after a break, nothing starts beside the inherited stop");
	report(n, OTHER, QD_GROUP_IS_OFFLINE, 0);
	report(n, WEB, QD_GROUP_IS_STOPPING, epoch);
	UNIT_EQUAL(leases_by_next_step(n), 0);
	UNIT_OK(!groups.lease.held);
	const struct qd_event stopped = {
		.kind = QD_EVENT_GROUP_IS,
		.now = n->now,
		.u.group_is = {.group = WEB, .is = QD_GROUP_IS_OFFLINE, .turn = groups.slots[0].turn},
	};
	qd_groups_step(&groups, n, &stopped, &out);
	UNIT_EQUAL(leases_by_next_step(n), 1);
	UNIT_OK(groups.lease.held);
	unit_case("without a break, the lease replaces the inherited one at once");
	n = given_first_groups(v, 0);
	report(n, OTHER, QD_GROUP_IS_OFFLINE, 0);
	report(n, WEB, QD_GROUP_IS_STOPPING, epoch);
	UNIT_EQUAL(leases_by_next_step(n), 1);
	UNIT_OK(groups.lease.held);
	vw_free(v);
}

static void first_groups_hold_up_for_w(void)
{
	struct vw *v = vw_settled(3, QD_MODEL_NODE_MAJORITY, true);
	struct qd_node *n = given_first_groups(v, 0);
	report(n, WEB, QD_GROUP_IS_OFFLINE, 0);
	report(n, OTHER, QD_GROUP_IS_STOPPING, 0);
	UNIT_EQUAL(leases_by_next_step(n), 0);
	UNIT_OK(!groups.lease.held);
	groups.old_lease_end = n->now;
	UNIT_EQUAL(leases_by_next_step(n), 0);
	UNIT_EQUAL(leases_by_next_step(n), 1);
	UNIT_OK(groups.lease.held);
	vw_free(v);
}

static void a_node_that_works_inherits_nothing(void)
{
	struct vw *v = vw_settled(3, QD_MODEL_NODE_MAJORITY, true);
	struct qd_node *n = restarted(v);
	report(n, WEB, QD_GROUP_IS_ONLINE, n->cluster.stored.installed.epoch);
	report(n, OTHER, QD_GROUP_IS_OFFLINE, 0);
	UNIT_EQUAL(leases_by_next_step(n), 1);
	qd_node_may_inherit(n);
	UNIT_OK(!n->adopting);
	UNIT_EQUAL(n->group.state, QD_GROUP_ONLINE);
	vw_free(v);
}

static void without_groups_for_w_it_adopts_nothing(void)
{
	struct vw *v = vw_settled(3, QD_MODEL_NODE_MAJORITY, true);
	for (int is_late = 0; is_late < 2; is_late++) {
		struct qd_node *n = given_first_groups(v, 0);
		groups.count = 0;
		groups.old_lease_end = qd_mono_add(n->now, qd_span_ms(is_late ? 0 : 1));
		UNIT_EQUAL(leases_by_next_step(n), 0);
		groups.count = 2;
		report(n, WEB, QD_GROUP_IS_ONLINE, n->cluster.stored.installed.epoch);
		UNIT_EQUAL(groups.slots[0].mine, !is_late);
		UNIT_EQUAL(count(QD_ACTION_HALT), is_late);
	}
	vw_free(v);
}

static void leftovers_hold_up_for_w(void)
{
	struct vw *v = vw_settled(3, QD_MODEL_NODE_MAJORITY, true);
	struct qd_node *n = restarted(v);
	report(n, WEB, QD_GROUP_IS_OFFLINE, 0);
	report(n, OTHER, QD_GROUP_IS_STOPPING, 0);
	UNIT_OK(groups.lease.leased && !groups.lease.held);
	UNIT_EQUAL(qd_mono_sub(groups.old_lease_end, n->now).ns, n->config.times.wait.ns);
	groups.old_lease_end = n->now;
	report(n, OTHER, QD_GROUP_IS_STOPPING, 0);
	UNIT_OK(groups.lease.held);
	vw_free(v);
}

static void a_new_start_gets_its_leases(void)
{
	struct vw *v = vw_settled(3, QD_MODEL_NODE_MAJORITY, true);
	struct qd_node *n = restarted(v);
	report(n, OTHER, QD_GROUP_IS_STOPPING, 0);
	UNIT_OK(n->adopting);
	n->group.state = QD_GROUP_ONLINE; /* as after a stop that was late */
	groups.slots[0].mine = groups.slots[0].ordered = true;
	groups.slots[0].turn = ++groups.turn;
	for (int steps = 0; steps < 2; steps++)
		qd_groups_step(&groups, n, &(struct qd_event){.kind = QD_EVENT_TIMEOUT, .now = n->now}, &out);
	UNIT_EQUAL(count(QD_ACTION_LEASE), 1);
	vw_free(v);
}

static void a_stop_without_reason_ends(void)
{
	struct vw *v = vw_settled(3, QD_MODEL_NODE_MAJORITY, true);
	struct qd_node *n = restarted(v);
	report(n, WEB, QD_GROUP_IS_OFFLINE, 0);
	report(n, OTHER, QD_GROUP_IS_OFFLINE, 0);
	groups.slots[0].is = QD_GROUP_IS_STUCK;
	groups.slots[0].turn = 1;
	n->group.state = QD_GROUP_STOPPING;
	n->rests_until = QD_MONO_ZERO;
	report(n, OTHER, QD_GROUP_IS_OFFLINE, 0);
	UNIT_OK(groups.lease.held);
	vw_free(v);
}

static void nothing_starts_before_the_lease_is_seen(void)
{
	begin_online();
	qd_lifecycle_ended(&w.lifecycle, SERVICE, w.now);
	take();
	all_obey();
	replace_runner();
	UNIT_EQUAL(w.at[SERVICE], QD_DO_NONE);
	all_obey();
	pass(1);
	UNIT_OK(w.runs[SERVICE]);
}

static void leftovers_keep_their_deadline(void)
{
	struct vw *v = vw_settled(3, QD_MODEL_NODE_MAJORITY, true);
	struct qd_node *n = restarted(v);
	n->group.stopped_by = qd_mono_add(n->now, qd_span_ms(2000));
	report(n, WEB, QD_GROUP_IS_STOPPING, n->cluster.stored.installed.epoch - 1);
	UNIT_OK(groups.lease.leased && !groups.lease.held);
	vw_free(v);
}

static void a_stop_overtakes_a_freeze(void)
{
	begin_online();
	w.lifecycle.resources[SERVICE].check_at = w.now;
	qd_lifecycle_poll(&w.lifecycle, w.now);
	take();
	for (uint32_t i = 0; i < RESOURCES; i++)
		w.lifecycle.rules[i].suspend_by = QD_SUSPEND_FREEZE;
	qd_lifecycle_suspend(&w.lifecycle, w.now);
	take();
	UNIT_OK(strstr(w.log, "cancel3") != NULL && strstr(w.log, "suspend3") == NULL);
	qd_lifecycle_stop(&w.lifecycle, w.now);
	take();
	UNIT_OK(strstr(w.log, "end3") != NULL);
}

static const struct unit_test TESTS[] = {
	{"a stop kills what still waits for its freeze", a_stop_overtakes_a_freeze},
	{"a new right gives a leftover no more time", leftovers_keep_their_deadline},
	{"a stuck group keeps no node stopping that has no reason to", a_stop_without_reason_ends},
	{"a runner that takes over starts nothing in that step", nothing_starts_before_the_lease_is_seen},
	{"what is left holds up the other groups until its lease is surely over", leftovers_hold_up_for_w},
	{"what is started beside a leftover that is late gets its leases", a_new_start_gets_its_leases},
	{"what is online stays so under the next runner", online_stays},
	{"what was starting or stopping is stopped", unsettled_is_stopped},
	{"a group in maintenance holds up no hand-over", maintenance_holds_up_no_hand_over},
	{"a related group that waits for an order still does under the next runner",
	 the_wait_for_an_order_stays},
	{"a check whose limit has passed in maintenance is repeated",
	 a_limit_that_passed_in_maintenance_is_no_failure},
	{"what is suspended stays so", suspended_stays},
	{"a stopping group is handed over once it is suspended", a_suspension_ends_before_the_hand_over},
	{"a runner hangs after eight silent waits in a row", silence_is_counted_in_waits},
	{"a group is adopted, and gets the new lease, when all else is down", adopted_when_all_else_is_down},
	{"a group that another node may have had is stopped by its old lease", not_adopted_in_doubt},
	{"also by a quorumd that began without groups", the_terms_hold_after_a_start_without_groups},
	{"a quorumd that had no groups for W adopts nothing", without_groups_for_w_it_adopts_nothing},
	{"the probes of its first groups hold the lease up until W", first_groups_hold_up_for_w},
	{"a node on which something runs inherits nothing more", a_node_that_works_inherits_nothing},
};

int main(void)
{
	return unit_run("t_adoption", TESTS, UNIT_COUNT(TESTS));
}
