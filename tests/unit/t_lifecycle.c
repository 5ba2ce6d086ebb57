/* SPDX-License-Identifier: Apache-2.0 */
/* The order and the lifecycle of one group, with agents that do what the test says. */
#include "unit.h"

#include "unit/lifecycle_rig.h"

static void looks_first(void)
{
	begin();
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_STOPPING);
	all_obey();
	UNIT_TEXT(w.log, "");
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_OFFLINE);
}

static void leftovers_are_stopped(void)
{
	begin();
	w.runs[FILES] = w.runs[SERVICE] = true;
	all_obey();
	UNIT_TEXT(w.log, "stop3 stop1");
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_OFFLINE);
}

/* In maintenance nothing but checks is asked of an agent, whatever happens; afterwards all are checked, and repaired. */
static void left_alone(void)
{
	begin_online();
	qd_lifecycle_set_maintenance(&w.lifecycle, true, w.now);
	take();
	w.runs[FILES] = false;
	qd_lifecycle_ended(&w.lifecycle, FILES, w.now);
	take();
	all_obey();
	pass(600000);
	qd_lifecycle_stop(&w.lifecycle, w.now);
	take();
	qd_lifecycle_hurry(&w.lifecycle, w.now);
	take();
	all_obey();
	UNIT_TEXT(w.log, "");
	qd_lifecycle_set_maintenance(&w.lifecycle, false, w.now);
	take();
	all_obey();
	pass(60000);
	UNIT_TEXT(w.log, "stop3 stop1"); /* another node may have it by now */
	qd_lifecycle_confirm(&w.lifecycle, w.now);
	take();
	all_obey();
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_ONLINE);
	UNIT_TEXT(w.log, "stop3 stop1 start1 start3");
}

static void other_checks_run_at_once(void)
{
	for (int is_under_way = 0; is_under_way <= 1; is_under_way++) {
		begin_online();
		if (is_under_way != 0) {
			w.lifecycle.resources[SERVICE].check_at = w.now;
			qd_lifecycle_poll(&w.lifecycle, w.now);
			take();
		}
		qd_lifecycle_check_anew(&w.lifecycle, 1 << SERVICE, w.now);
		take();
		UNIT_TEXT(w.log, is_under_way != 0 ? "cancel3" : "");
		if (is_under_way != 0)
			answer(SERVICE, QD_DID_GOOD);
		qd_lifecycle_poll(&w.lifecycle, w.now);
		take();
		UNIT_EQUAL(w.lifecycle.resources[SERVICE].state, QD_RESOURCE_ONLINE);
		UNIT_EQUAL(w.lifecycle.resources[SERVICE].busy, QD_DO_CHECK);
		UNIT_EQUAL(w.lifecycle.resources[ADDRESS].busy, QD_DO_NONE);
	}
}

static void checks_only_observe(void)
{
	begin_online();
	qd_lifecycle_set_maintenance(&w.lifecycle, true, w.now);
	take();
	all_obey();
	w.runs[SERVICE] = false;
	pass(10000);
	UNIT_OK(w.lifecycle.resources[SERVICE].is_ailing && !w.lifecycle.resources[FILES].is_ailing);
	w.runs[SERVICE] = true;
	pass(10000);
	UNIT_OK(!w.lifecycle.resources[SERVICE].is_ailing);
	UNIT_TEXT(w.log, "");
}

/* quorumd starts in a maintenance, and finds only the address, or nothing. Then a person starts the rest. */
static void started_by_hand_later(void)
{
	for (int address = 0; address <= 1; address++) {
		const struct qd_resource_rule rules[RESOURCES] = {rule(0), rule(0), rule(0), rule(0)};
		memset(&w, 0, sizeof(w));
		w.runs[ADDRESS] = address != 0;
		qd_lifecycle_adopt(&w.lifecycle, rules, RESOURCES, 1, w.now);
		take();
		all_obey();
		UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle),
			   address != 0 ? QD_GROUP_IS_STARTING : QD_GROUP_IS_STOPPING);
		w.runs[DISK] = w.runs[ADDRESS] = w.runs[SERVICE] = true;
		qd_lifecycle_set_maintenance(&w.lifecycle, false, w.now);
		take();
		all_obey();
		qd_lifecycle_confirm(&w.lifecycle, w.now);
		take();
		all_obey();
		UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_ONLINE);
		UNIT_TEXT(w.log, "start1");
	}
}

/* The service has failed, and its stop hangs through a maintenance. The address is down, and looked at again after that. */
static void no_deadline_stays_behind(void)
{
	begin();
	all_obey();
	qd_lifecycle_start(&w.lifecycle, w.now);
	take();
	all_obey();
	qd_lifecycle_ended(&w.lifecycle, SERVICE, w.now);
	qd_lifecycle_set_maintenance(&w.lifecycle, true, w.now);
	w.lifecycle.resources[ADDRESS] = (struct qd_resource){.state = QD_RESOURCE_OFFLINE};
	w.now = qd_mono_add(w.now, qd_span_ms(600000));
	qd_lifecycle_set_maintenance(&w.lifecycle, false, w.now);
	UNIT_OK(qd_lifecycle_is_probing(&w.lifecycle) &&
		qd_mono_before(w.now, qd_lifecycle_deadline(&w.lifecycle)));
}

static void starts_in_order(void)
{
	begin();
	all_obey();
	qd_lifecycle_start(&w.lifecycle, w.now);
	take();
	UNIT_TEXT(w.log, "start0 start2"); /* side by side */
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_STARTING);
	obey(ADDRESS);
	UNIT_TEXT(w.log, "start0 start2");
	all_obey();
	UNIT_TEXT(w.log, "start0 start2 start1 start3");
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_ONLINE);
}

static void stops_in_reverse(void)
{
	begin_online();
	qd_lifecycle_stop(&w.lifecycle, w.now);
	take();
	UNIT_TEXT(w.log, "stop3");
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_STOPPING);
	all_obey();
	UNIT_TEXT(w.log, "stop3 stop1 stop2 stop0");
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_OFFLINE);
}

static void a_hole_is_mended(void)
{
	begin_online();
	w.runs[ADDRESS] = false;
	pass(6000);
	UNIT_TEXT(w.log, "stop3 stop2 start2 start3");
	UNIT_EQUAL(w.lifecycle.resources[ADDRESS].failure_count, 1);
	UNIT_EQUAL(w.lifecycle.resources[SERVICE].failure_count, 0);
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_ONLINE);
}

static void too_many_failures_give_it_up(void)
{
	begin_online();
	for (int i = 0; i < 3; i++) {
		UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_ONLINE);
		w.runs[SERVICE] = false;
		pass(90000); /* every start was good */
	}
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_FAILED);
	UNIT_EQUAL(w.lifecycle.culprit, SERVICE);
	for (uint32_t i = 0; i < RESOURCES; i++)
		UNIT_OK(!w.runs[i]);
	UNIT_TEXT(w.log, "stop3 start3 stop3 start3 stop3 stop1 stop2 stop0");
	pass(4000000); /* not by itself */
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_FAILED);
	qd_lifecycle_start(&w.lifecycle, w.now);
	take();
	all_obey();
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_ONLINE);
}

/* Another machine has the address: it is tried as long as that is so, not too often, and nothing counts as a failure. */
static void waiting_is_no_failure(void)
{
	begin();
	all_obey();
	qd_lifecycle_start(&w.lifecycle, w.now);
	take();
	obey(DISK);
	obey(FILES);
	for (int i = 0; i < 100; i++) {
		UNIT_EQUAL(w.at[ADDRESS], QD_DO_START);
		answer(ADDRESS, QD_DID_WAITS);
		w.log[0] = '\0';
		all_obey(); /* the stop, and the proof */
		const struct qd_mono since = w.now;
		UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_STARTING);
		while (w.at[ADDRESS] != QD_DO_START) {
			w.now = qd_lifecycle_deadline(&w.lifecycle);
			qd_lifecycle_poll(&w.lifecycle, w.now);
			take();
			for (uint32_t k = 0; k < RESOURCES; k++)
				if (w.at[k] != QD_DO_NONE && k != ADDRESS)
					obey(k);
		}
		UNIT_EQUAL(qd_span_to_ms(qd_mono_sub(w.now, since)), QD_WAIT_MS);
	}
	UNIT_EQUAL(w.lifecycle.resources[ADDRESS].failure_count, 0);
	UNIT_OK(w.runs[DISK] && w.runs[FILES] && !w.runs[SERVICE]);
	all_obey(); /* it is free */
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_ONLINE);
	UNIT_OK(!w.lifecycle.resources[ADDRESS].waits);
}

static void old_failures_are_forgotten(void)
{
	begin_online();
	for (int i = 0; i < 9; i++) {
		w.runs[SERVICE] = false;
		pass(460000);
	}
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_ONLINE);
}

static void what_needs_nothing_of_it_goes_on(void)
{
	begin_online();
	w.lifecycle.rules[SERVICE].restart_action = QD_RESTART_HERE;
	w.lifecycle.rules[SERVICE].restart_threshold = 0;
	w.runs[SERVICE] = false;
	pass(10000);
	UNIT_TEXT(w.log, "stop3");
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_PARTIAL);
	qd_lifecycle_reset(&w.lifecycle, SERVICE, w.now);
	take();
	all_obey();
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_ONLINE);
}

static void off(uint32_t i, bool is_off)
{
	w.lifecycle.rules[i].off = is_off ? 1 : 0;
	qd_lifecycle_poll(&w.lifecycle, w.now);
	take();
}

/* What needs it stops first. It is no failure, outlives a stop and a start of the group, and ends it with the wish. */
static void what_a_person_stops_stays_down(void)
{
	begin_online();
	off(FILES, true);
	UNIT_TEXT(w.log, "stop3");
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_STARTING);
	all_obey();
	pass(100000);
	UNIT_TEXT(w.log, "stop3 stop1");
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_ONLINE);
	for (uint32_t i = 0; i < RESOURCES; i++)
		UNIT_EQUAL(w.lifecycle.resources[i].failure_count, 0);
	w.log[0] = '\0';
	qd_lifecycle_stop(&w.lifecycle, w.now);
	take();
	all_obey();
	qd_lifecycle_start(&w.lifecycle, w.now);
	take();
	all_obey();
	UNIT_TEXT(w.log, "stop0 stop2 start0 start2");
	w.log[0] = '\0';
	off(FILES, false);
	all_obey();
	UNIT_TEXT(w.log, "start1 start3");
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_ONLINE);
}

/* Another one that failed for good is seen all the same. */
static void a_failure_beside_it_is_told(void)
{
	begin_online();
	w.lifecycle.rules[ADDRESS].restart_action = QD_RESTART_HERE;
	w.lifecycle.rules[ADDRESS].restart_threshold = 0;
	off(SERVICE, true);
	all_obey();
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_ONLINE);
	w.runs[ADDRESS] = false;
	pass(10000);
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_PARTIAL);
}

static void a_start_that_hangs_is_ended(void)
{
	begin();
	all_obey();
	qd_lifecycle_start(&w.lifecycle, w.now);
	take();
	w.now = qd_lifecycle_deadline(&w.lifecycle);
	UNIT_EQUAL(qd_span_to_ms(qd_mono_sub(w.now, QD_MONO_ZERO)), 61000);
	qd_lifecycle_poll(&w.lifecycle, w.now);
	take();
	UNIT_TEXT(w.log, "start0 start2 end0 end2");
	w.log[0] = '\0';
	answer(DISK, QD_DID_BAD);
	UNIT_TEXT(w.log, "stop0");
	answer(ADDRESS, QD_DID_GOOD); /* it was ended: whatever it says, it is stopped first */
	UNIT_TEXT(w.log, "stop0 stop2");
}

static void a_stop_that_hangs_is_killed(void)
{
	begin_online();
	qd_lifecycle_stop(&w.lifecycle, w.now);
	take();
	w.now = qd_mono_add(w.now, qd_span_ms(60000));
	qd_lifecycle_poll(&w.lifecycle, w.now);
	take();
	UNIT_TEXT(w.log, "stop3 end3");
	w.runs[SERVICE] = false;
	answer(SERVICE, QD_DID_BAD);
	all_obey();
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_OFFLINE);
}

/* Its process hangs in the kernel. */
static void what_cannot_be_stopped_is_stuck(void)
{
	begin_online();
	qd_lifecycle_stop(&w.lifecycle, w.now);
	take();
	for (int i = 0; i < 400 && qd_lifecycle_group_state(&w.lifecycle) != QD_GROUP_IS_STUCK; i++) {
		w.now = qd_mono_max(w.now, qd_lifecycle_deadline(&w.lifecycle));
		qd_lifecycle_poll(&w.lifecycle, w.now);
		take();
		if (w.at[SERVICE] != QD_DO_NONE)
			answer(SERVICE, QD_DID_BAD);
	}
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_STUCK);
	UNIT_OK(w.runs[FILES]); /* it still uses them */
	w.log[0] = '\0';
	pass(5000); /* now it ends */
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_OFFLINE);
}

static void in_a_hurry_all_are_killed(void)
{
	begin_online();
	qd_lifecycle_hurry(&w.lifecycle, w.now);
	take();
	UNIT_TEXT(w.log, "end0 end1 end2 end3 stop3");
	all_obey();
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_OFFLINE);
}

static void slow_checks_are_no_failure(void)
{
	begin_online();
	w.lifecycle.rules[SERVICE].slow_checks = 2;
	for (int i = 0; i < 3; i++) {
		while (w.at[SERVICE] != QD_DO_CHECK) {
			w.now = qd_mono_max(w.now, qd_lifecycle_deadline(&w.lifecycle));
			qd_lifecycle_poll(&w.lifecycle, w.now);
			take();
			for (uint32_t k = 0; k < RESOURCES; k++)
				if (w.at[k] != QD_DO_NONE && w.at[k] != QD_DO_CHECK)
					obey(k);
			if (w.at[SERVICE] != QD_DO_CHECK)
				all_obey();
		}
		UNIT_TEXT(w.log, "");
		w.now = qd_mono_add(w.now, qd_span_ms(30000));
		qd_lifecycle_poll(&w.lifecycle, w.now);
		take();
		UNIT_TEXT(w.log, "cancel3"); /* the check alone */
		w.log[0] = '\0';
		answer(SERVICE, QD_DID_BAD);
	}
	UNIT_TEXT(w.log, "stop3"); /* the third in a row */
}

/* ------------------------------------------------ agents that do as they like */

static uint64_t seed;

static void check_order(void)
{
	for (uint32_t i = 0; i < w.lifecycle.count; i++) {
		const struct qd_resource *r = &w.lifecycle.resources[i];
		for (uint32_t k = 0; k < w.lifecycle.count; k++) {
			if ((w.lifecycle.rules[i].needs >> k & 1) == 0)
				continue;
			/* What is being started, or runs as it should, has what it needs. */
			const enum qd_resource_state s = w.lifecycle.resources[k].state;
			UNIT_OK(r->state != QD_RESOURCE_STARTING || s == QD_RESOURCE_ONLINE);
			UNIT_OK(r->state != QD_RESOURCE_ONLINE || s == QD_RESOURCE_ONLINE);
			/* What somebody may still use is not taken away, unless time is over. */
			const bool used = r->state != QD_RESOURCE_OFFLINE && r->state != QD_RESOURCE_FAILED;
			UNIT_OK(!used || w.at[k] != QD_DO_STOP || w.lifecycle.hurried);
		}
		const bool down = r->state == QD_RESOURCE_OFFLINE || r->state == QD_RESOURCE_FAILED;
		UNIT_OK(!down || !w.runs[i]);
	}
}

static void random_agent(uint32_t i)
{
	const uint64_t draw = unit_random(&seed) % 100;
	const enum qd_resource_do what = w.at[i];
	if (what == QD_DO_START)
		w.runs[i] = draw < 95; /* it may fail and run all the same */
	if (what == QD_DO_STOP && draw < 80)
		w.runs[i] = false;
	if (what == QD_DO_CHECK)
		answer(i, !w.runs[i] ? QD_DID_STOPPED : draw < 97 ? QD_DID_GOOD : QD_DID_BAD);
	else
		answer(i, draw < 90 ? QD_DID_GOOD : QD_DID_BAD);
}

static void random_order(void)
{
	const uint64_t draw = unit_random(&seed) % 100;
	const uint32_t one = (uint32_t)(unit_random(&seed) % w.lifecycle.count);
	if (draw >= 7 && draw < 9) /* a person stops it, or starts it again */
		w.lifecycle.rules[one].off ^= 1;
	if (draw < 3)
		qd_lifecycle_start(&w.lifecycle, w.now);
	else if (draw < 5)
		qd_lifecycle_stop(&w.lifecycle, w.now);
	else if (draw < 6)
		qd_lifecycle_hurry(&w.lifecycle, w.now);
	else if (draw < 7)
		qd_lifecycle_reset(&w.lifecycle, one, w.now);
	else if (draw < 11 && draw >= 9)
		qd_lifecycle_ended(&w.lifecycle, one, w.now);
	else if (draw == 11)
		qd_lifecycle_restart(&w.lifecycle, unit_random(&seed), w.now);
	else
		qd_lifecycle_poll(&w.lifecycle, w.now);
	take();
}

static void random_walk(void)
{
	for (uint32_t i = 0; i < w.lifecycle.count; i++)
		if (w.lifecycle.resources[i].state == QD_RESOURCE_ONLINE && unit_random(&seed) % 200 == 0)
			w.runs[i] = false; /* it dies */
	for (int step = 0; step < 2000; step++) {
		const uint32_t i = (uint32_t)(unit_random(&seed) % w.lifecycle.count);
		if (w.at[i] != QD_DO_NONE && unit_random(&seed) % 2 == 0)
			random_agent(i);
		else
			random_order();
		w.now = qd_mono_add(w.now, qd_span_ms((int64_t)(unit_random(&seed) % 700)));
		w.log[0] = '\0';
		check_order();
	}
}

static void any_agents_keep_the_order(void)
{
	for (uint32_t run = 0; run < unit_runs(400); run++) {
		struct qd_resource_rule rules[12];
		const uint32_t count = 1 + run % 12;
		seed = run + 1;
		unit_case("seed %" PRIu32, run + 1);
		for (uint32_t i = 0; i < count; i++) {
			rules[i] = rule(unit_random(&seed) & unit_random(&seed) & ((1u << i) - 1));
			rules[i].terminate_timeout = qd_span_ms(run % 5 == 0 ? 20000 : 0);
			rules[i].on_failure.by_cause[QD_CAUSE_MONITOR] =
				(uint8_t)(run % 5 == 0 ? (run / 5 + i) % QD_REACT_COUNT : 0);
		}
		memset(&w, 0, sizeof(w));
		qd_lifecycle_init(&w.lifecycle, rules, count, seed, w.now);
		take();
		random_walk();
		/* Agents that work bring it where it is wanted. */
		qd_lifecycle_stop(&w.lifecycle, w.now);
		take();
		all_obey();
		pass(200000);
		UNIT_OK(qd_lifecycle_group_state(&w.lifecycle) == QD_GROUP_IS_OFFLINE ||
			w.lifecycle.given_up);
		qd_lifecycle_start(&w.lifecycle, w.now);
		take();
		all_obey();
		pass(200000);
		if (!UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_ONLINE))
			return;
	}
}

/* The address gets another value: who needs it is stopped for that, and nobody else. */
static void only_what_changes_stops(void)
{
	static struct qd_lifecycle old;
	static const uint32_t from[RESOURCES] = {DISK, FILES, QD_RESOURCES_MAX, SERVICE};
	begin_online();
	qd_lifecycle_hold(&w.lifecycle, 1u << ADDRESS, w.now);
	take();
	UNIT_OK(!qd_lifecycle_has_room(&w.lifecycle));
	all_obey();
	UNIT_OK(qd_lifecycle_has_room(&w.lifecycle));
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_STARTING);
	pass(100000);
	UNIT_TEXT(w.log, "stop3 stop2");
	old = w.lifecycle;
	qd_lifecycle_renew(&w.lifecycle, &old, old.rules, from, RESOURCES, w.now);
	take();
	all_obey();
	UNIT_TEXT(w.log, "stop3 stop2 start2 start3");
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_ONLINE);
}

static void a_new_disk_waits_for_a_token(void)
{
	static struct qd_lifecycle old;
	static const uint32_t from[RESOURCES] = {QD_RESOURCES_MAX, FILES, ADDRESS, SERVICE};
	begin_online();
	qd_lifecycle_hold(&w.lifecycle, 1u << DISK, w.now);
	take();
	all_obey();
	old = w.lifecycle;
	qd_lifecycle_renew(&w.lifecycle, &old, old.rules, from, RESOURCES, w.now);
	qd_lifecycle_gain_disk(&w.lifecycle);
	take();
	pass(100000);
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_WAITING);
	UNIT_TEXT(w.log, "stop3 stop1 stop0");
	qd_lifecycle_start(&w.lifecycle, w.now);
	take();
	all_obey();
	UNIT_TEXT(w.log, "stop3 stop1 stop0 start0 start1 start3");
}

static void what_others_run_after_asks_first(void)
{
	begin_online();
	qd_lifecycle_tie(&w.lifecycle, (struct qd_ties){.used = true});
	qd_lifecycle_ended(&w.lifecycle, FILES, w.now);
	take();
	pass(100000);
	UNIT_TEXT(w.log, "stop3 stop1");
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_WAITING);
	qd_lifecycle_start(&w.lifecycle, w.now);
	take();
	all_obey();
	UNIT_TEXT(w.log, "stop3 stop1 start1 start3");
}

static void what_stays_down_asks_for_no_order(void)
{
	begin_online();
	qd_lifecycle_tie(&w.lifecycle, (struct qd_ties){.used = true});
	w.lifecycle.rules[FILES].restart_action = QD_RESTART_NONE;
	qd_lifecycle_ended(&w.lifecycle, FILES, w.now);
	take();
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_STARTING);
	all_obey();
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_PARTIAL);
}

static void started_by_hand_beside_a_failure(void)
{
	begin();
	all_obey();
	w.lifecycle.rules[DISK].restart_threshold = 0;
	qd_lifecycle_start(&w.lifecycle, w.now);
	take();
	qd_lifecycle_set_maintenance(&w.lifecycle, true, w.now);
	take();
	w.runs[SERVICE] = true;
	answer(DISK, QD_DID_BAD);
	UNIT_OK(w.lifecycle.given_up);
	qd_lifecycle_set_maintenance(&w.lifecycle, false, w.now);
	take();
	all_obey();
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_FAILED);
	UNIT_OK(!w.runs[SERVICE]);
}

static void probes_ask_for_no_order(void)
{
	begin_online();
	qd_lifecycle_tie(&w.lifecycle, (struct qd_ties){.used = true});
	qd_lifecycle_set_maintenance(&w.lifecycle, true, w.now);
	w.lifecycle.resources[SERVICE] = (struct qd_resource){.state = QD_RESOURCE_OFFLINE};
	w.runs[SERVICE] = false;
	qd_lifecycle_set_maintenance(&w.lifecycle, false, w.now);
	take();
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_STARTING);
	all_obey();
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_WAITING);
}

static void a_hurried_stop_waits_for_no_probe(void)
{
	begin_online();
	qd_lifecycle_hurry(&w.lifecycle, w.now);
	take();
	qd_lifecycle_set_maintenance(&w.lifecycle, true, w.now);
	take();
	all_obey();
	w.runs[SERVICE] = true;
	w.lifecycle.resources[SERVICE] = (struct qd_resource){.state = QD_RESOURCE_OFFLINE};
	qd_lifecycle_set_maintenance(&w.lifecycle, false, w.now);
	take();
	UNIT_EQUAL(w.at[SERVICE], QD_DO_CHECK);
	UNIT_OK(!qd_lifecycle_is_probing(&w.lifecycle));
	pass(10000);
	all_obey();
	UNIT_OK(!w.runs[SERVICE]);
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_OFFLINE);
}

static const struct unit_test TESTS[] = {
	{"other checks run at once, in place of one that is under way", other_checks_run_at_once},
	{"in maintenance checks go on, and only observe", checks_only_observe},
	{"a resource that stays down asks for no order", what_stays_down_asks_for_no_order},
	{"after the end of the lease, a stop waits for no probe", a_hurried_stop_waits_for_no_probe},
	{"what an operator has started beside a failed start is stopped", started_by_hand_beside_a_failure},
	{"a group asks for no order until its probes have found something missing", probes_ask_for_no_order},
	{"a stop that is overdue after a maintenance does not make the runner spin",
	 no_deadline_stays_behind},
	{"a disk that is new to a group waits for a new token", a_new_disk_waits_for_a_token},
	{"in maintenance it is left alone, and then repaired", left_alone},
	{"what is found stopped in maintenance is looked for again at its end", started_by_hand_later},
	{"after the start of the process each resource is looked at", looks_first},
	{"what runs then is stopped, in order", leftovers_are_stopped},
	{"resources start when what they need is online, others side by side", starts_in_order},
	{"they stop in reverse", stops_in_reverse},
	{"what fails in the middle is started again with what needs it", a_hole_is_mended},
	{"good starts clear no failures: the group is given up", too_many_failures_give_it_up},
	{"a start that waits is tried again every 5 s, and is no failure", waiting_is_no_failure},
	{"failures are forgotten after their period", old_failures_are_forgotten},
	{"without a move the rest of the group goes on", what_needs_nothing_of_it_goes_on},
	{"what a person stops stays down with what needs it, and is no failure",
	 what_a_person_stops_stays_down},
	{"what fails beside it is told all the same", a_failure_beside_it_is_told},
	{"a start that takes too long is ended, and cleaned up", a_start_that_hangs_is_ended},
	{"a stop that takes too long is killed", a_stop_that_hangs_is_killed},
	{"what cannot be stopped is stuck, until it has stopped", what_cannot_be_stopped_is_stuck},
	{"in a hurry everything is killed at once", in_a_hurry_all_are_killed},
	{"checks that only are slow are tolerated as often as asked for", slow_checks_are_no_failure},
	{"for another resource only what it replaces stops, and what needs that", only_what_changes_stops},
	{"what others run after starts again when it is told to", what_others_run_after_asks_first},
	{"whatever agents do, nothing lacks what it needs", any_agents_keep_the_order},
};

int main(void)
{
	return unit_run("t_ladder", TESTS, UNIT_COUNT(TESTS));
}
