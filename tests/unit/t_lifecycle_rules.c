/* SPDX-License-Identifier: Apache-2.0 */
/* What `on_failure` and `terminate_timeout` change in the lifecycle. */
#include "unit.h"

#include "unit/lifecycle_rig.h"

static void jump(int64_t ms)
{
	w.now = qd_mono_add(w.now, qd_span_ms(ms));
	qd_lifecycle_poll(&w.lifecycle, w.now);
	take();
}

static void check_fails(uint32_t i, enum qd_cause cause, uint8_t status)
{
	w.lifecycle.resources[i].check_at = w.now;
	jump(0);
	w.fault = (struct qd_fault){.cause = cause, .status = status};
	answer(i, QD_DID_BAD);
	all_obey();
}

static void begin_with(enum qd_cause cause, enum qd_reaction reaction)
{
	begin_online();
	w.lifecycle.rules[FILES].on_failure.by_cause[cause] = (uint8_t)reaction;
}

static void a_rule_is_of_its_cause_alone(void)
{
	begin_with(QD_CAUSE_PING, QD_REACT_MOVE);
	check_fails(FILES, QD_CAUSE_TCP, 0);
	pass(1000);
	UNIT_TEXT(w.log, "stop3 stop1 start1 start3");
	check_fails(FILES, QD_CAUSE_PING, 0);
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_FAILED);
	UNIT_EQUAL(w.lifecycle.culprit, FILES);
}

static void stop_leaves_it_failed(void)
{
	begin_with(QD_CAUSE_MONITOR, QD_REACT_STOP);
	check_fails(FILES, QD_CAUSE_MONITOR, 0);
	pass(600000);
	UNIT_TEXT(w.log, "stop3 stop1");
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_PARTIAL);
	qd_lifecycle_reset(&w.lifecycle, FILES, w.now);
	take();
	all_obey();
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_ONLINE);
}

static void wait_counts_nothing(void)
{
	begin_with(QD_CAUSE_PING, QD_REACT_WAIT);
	for (int i = 0; i < 5; i++) { /* more than its threshold */
		w.log[0] = '\0';
		check_fails(FILES, QD_CAUSE_PING, 0);
		pass(QD_WAIT_MS - 1);
		UNIT_TEXT(w.log, "stop3 stop1");
		UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_STARTING);
		pass(1);
		UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_ONLINE);
	}
	UNIT_EQUAL(w.lifecycle.resources[FILES].failure_count, 0);
}

static void a_status_goes_first(void)
{
	begin();
	w.lifecycle.rules[DISK].on_failure = (struct qd_reactions){
		.by_cause[QD_CAUSE_START] = QD_REACT_WAIT, .statuses = {99}, .by_status = {QD_REACT_MOVE}};
	all_obey();
	qd_lifecycle_start(&w.lifecycle, w.now);
	take();
	w.fault = (struct qd_fault){.cause = QD_CAUSE_START, .status = 98};
	answer(DISK, QD_DID_BAD);
	all_obey();
	jump(QD_WAIT_MS);
	UNIT_EQUAL(w.at[DISK], QD_DO_START);
	w.fault.status = 99;
	answer(DISK, QD_DID_BAD);
	all_obey();
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_FAILED);
}

/* Its stop was killed, and the next one is under way. */
static void begin_forced_stop(void)
{
	begin_online();
	w.lifecycle.rules[SERVICE].terminate_timeout = qd_span_ms(300000);
	qd_lifecycle_stop(&w.lifecycle, w.now);
	take();
	jump(60000);
	answer(SERVICE, QD_DID_BAD);
	answer(SERVICE, QD_DID_GOOD); /* the check: it runs */
	jump(100);
	UNIT_TEXT(w.log, "stop3 end3 stop3");
	w.log[0] = '\0';
}

static void a_forced_stop_has_its_time(void)
{
	begin_forced_stop();
	jump(300000 - 101);
	UNIT_TEXT(w.log, "");
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_STOPPING);
	jump(1);
	UNIT_TEXT(w.log, "end3");
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_STUCK);
}

static void the_lease_does_not_wait(void)
{
	begin_forced_stop();
	qd_lifecycle_hurry(&w.lifecycle, w.now);
	take();
	UNIT_TEXT(w.log, "end0 end1 end2 end3");
	jump(QD_KILLING_MS);
	UNIT_EQUAL(w.lifecycle.resources[SERVICE].state, QD_RESOURCE_STUCK);
	UNIT_OK(strstr(w.log, "stop") != NULL); /* what it needs is stopped all the same */
}

static const struct unit_test TESTS[] = {
	{"move gives the group up at once, and only for its own cause", a_rule_is_of_its_cause_alone},
	{"stop leaves a resource failed until it is reset", stop_leaves_it_failed},
	{"wait tries again after 5 s, and counts no failure", wait_counts_nothing},
	{"the rule of an exit status goes before that of its cause", a_status_goes_first},
	{"a forced stop is stuck after terminate_timeout", a_forced_stop_has_its_time},
	{"in a hurry a forced stop is killed, whatever time it has", the_lease_does_not_wait},
};

int main(void)
{
	return unit_run("t_ladder_rules", TESTS, UNIT_COUNT(TESTS));
}
