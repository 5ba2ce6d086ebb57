/* SPDX-License-Identifier: Apache-2.0 */
/* Failures that are not the service's own: a node that stalls, what is not installed, a cause outside. */
#include "lifecycle_rig.h"

#include "supervisor/stall.h"
#include "group/table.h"

enum { LIMIT_MS = 30000, STEP_MS = 100, ALL = (1 << RESOURCES) - 1 };

/* ------------------------------------------------ stalls */

static struct qd_stall stall;
static bool begun[RESOURCES];

static void step_check(uint32_t i, bool hangs)
{
	const struct qd_resource *r = &w.lifecycle.resources[i];
	const uint64_t who = qd_stall_who(1, i);
	if (!begun[i])
		qd_stall_begun(&stall, who, w.now);
	begun[i] = hangs && !r->ended;
	if (begun[i])
		return;
	w.fault.blameless = qd_stall_ended(&stall, who, r, qd_span_ms(LIMIT_MS), w.now);
	answer(i, hangs ? QD_DID_BAD : QD_DID_GOOD);
	w.fault.blameless = false;
}

/* For so long the checks of these resources get no answer. The time of the first stop; -1: there was none. */
static int64_t hang(uint32_t resources, int64_t for_ms)
{
	for (int64_t ms = 0; ms < for_ms; ms += STEP_MS) {
		w.now = qd_mono_add(w.now, qd_span_ms(STEP_MS));
		if (qd_stall_calls_others(&stall, 1, &w.lifecycle, w.now))
			(void)qd_lifecycle_check_now(&w.lifecycle, ALL, QD_STALL_OTHERS, w.now);
		qd_lifecycle_poll(&w.lifecycle, w.now);
		take();
		for (uint32_t i = 0; i < RESOURCES; i++)
			if (w.at[i] == QD_DO_CHECK)
				step_check(i, (resources >> i & 1) != 0);
		if (qd_lifecycle_group_state(&w.lifecycle) != QD_GROUP_IS_ONLINE)
			return ms;
	}
	return -1;
}

/* The first `count` are checked at once, the others in an hour. */
static void begin_checks(uint32_t count)
{
	begin_online();
	stall = (struct qd_stall){0};
	for (uint32_t i = 0; i < RESOURCES; i++) {
		begun[i] = false;
		w.lifecycle.rules[i].looks_alive_interval = QD_SPAN_ZERO;
		w.lifecycle.resources[i].looks_alive_at = QD_NEVER;
		w.lifecycle.resources[i].check_at = qd_mono_add(w.now, qd_span_ms(i < count ? 0 : 3600000));
	}
}

static void a_stall_fails_no_service(void)
{
	for (uint32_t count = 1; count <= RESOURCES; count++)
		for (int64_t ms = LIMIT_MS - 1000; ms < 3 * LIMIT_MS; ms += 700) {
			unit_case("%" PRIu32 " checks are due, it lasts %" PRId64 " ms", count, ms);
			begin_checks(count);
			UNIT_EQUAL(hang(ALL, ms), -1);
			UNIT_EQUAL(hang(0, 2 * LIMIT_MS), -1);
			UNIT_EQUAL(w.lifecycle.resources[0].repeats, 0);
		}
}

static void what_hangs_alone_is_found_in_its_time(void)
{
	for (uint32_t count = 1; count <= 2; count++) {
		unit_case("%" PRIu32 " hang, the others answer", count);
		begin_checks(count);
		UNIT_EQUAL(hang((1u << count) - 1, 10 * LIMIT_MS), LIMIT_MS);
	}
}

static void what_hangs_together_is_found_later(void)
{
	begin_checks(RESOURCES);
	UNIT_EQUAL(hang(ALL, 10 * LIMIT_MS), LIMIT_MS + QD_STALL_REPEATS * (LIMIT_MS + 1000));
}

static void a_check_that_cannot_begin_is_repeated(void)
{
	begin_checks(1);
	for (uint32_t i = 0; i <= 300; i++) {
		UNIT_TEXT(w.log, "");
		w.now = qd_lifecycle_deadline(&w.lifecycle);
		qd_lifecycle_poll(&w.lifecycle, w.now);
		take();
		w.fault.blameless = true;
		answer(DISK, QD_DID_BAD);
	}
	UNIT_EQUAL(w.lifecycle.resources[DISK].failure_count, 1);
}

/* ------------------------------------------------ what no retry mends, and what a probe sees */

static uint32_t starts_until_given_up(struct qd_fault fault)
{
	uint32_t starts = 0;
	w.fault = fault;
	qd_lifecycle_start(&w.lifecycle, w.now);
	take();
	for (uint32_t n = 0; n < 100 && qd_lifecycle_group_state(&w.lifecycle) != QD_GROUP_IS_FAILED; n++) {
		starts += w.at[DISK] == QD_DO_START ? 1 : 0;
		if (w.at[DISK] == QD_DO_START)
			answer(DISK, QD_DID_BAD);
		all_obey();
		w.now = qd_mono_add(w.now, qd_span_ms(500));
		qd_lifecycle_poll(&w.lifecycle, w.now);
		take();
	}
	qd_lifecycle_stop(&w.lifecycle, w.now);
	return starts;
}

static void begin_offline(void)
{
	begin();
	all_obey();
}

static bool is_lifted_by(uint32_t objections)
{
	qd_lifecycle_probed(&w.lifecycle, objections, w.now);
	return qd_lifecycle_group_state(&w.lifecycle) == QD_GROUP_IS_OFFLINE;
}

static void what_is_not_installed_has_one_attempt(void)
{
	const struct qd_fault lasting = {.cause = QD_CAUSE_START, .lasting = true};
	begin_offline();
	UNIT_EQUAL(starts_until_given_up(lasting), 1);
	UNIT_OK(!is_lifted_by(QD_PROBE_REFUSES));
	struct qd_resource *other = &w.lifecycle.resources[SERVICE];
	other->waits = true;
	other->next = qd_mono_add(w.now, qd_span_ms(QD_WAIT_MS));
	UNIT_OK(is_lifted_by(0));
	UNIT_OK(qd_mono_before(w.now, other->next)); /* what waits for something else still does */
	unit_case("a rule goes first");
	w.lifecycle.rules[DISK].on_failure.by_cause[QD_CAUSE_START] = QD_REACT_RESTART;
	UNIT_EQUAL(starts_until_given_up(lasting), 3);
}

static void only_a_probe_that_gets_better_lifts_a_ban(void)
{
	begin_offline();
	UNIT_EQUAL(starts_until_given_up((struct qd_fault){.cause = QD_CAUSE_START}), 3);
	UNIT_OK(!is_lifted_by(1) && !is_lifted_by(1) && !is_lifted_by(2));
	UNIT_OK(is_lifted_by(1));
	unit_case("what it found then says nothing of the next failure");
	UNIT_EQUAL(starts_until_given_up((struct qd_fault){.cause = QD_CAUSE_START}), 3);
	pass(60000);
	UNIT_OK(!is_lifted_by(0));
}

static void a_cause_that_comes_back_is_tried_ever_later(void)
{
	const struct qd_fault ping = {.cause = QD_CAUSE_PING};
	begin_offline();
	w.lifecycle.rules[DISK].on_failure.by_cause[QD_CAUSE_PING] = QD_REACT_MOVE;
	UNIT_EQUAL(starts_until_given_up(ping), 1);
	uint32_t lifts = 0;
	for (uint32_t second = 0; second < 3600; second++) {
		pass(1000);
		if (is_lifted_by(0))
			lifts += starts_until_given_up(ping);
	}
	UNIT_EQUAL(lifts, 10);
	unit_case("and after a long time at once again");
	pass(3 * 3600000);
	UNIT_OK(is_lifted_by(0));
	UNIT_EQUAL(starts_until_given_up(ping), 1);
	pass(QD_WAIT_MS);
	UNIT_OK(is_lifted_by(0));
}

/* ------------------------------------------------ who is asked */

static void only_owners_and_former_ones_are_asked(void)
{
	const struct qd_table_group g = {.owners = qd_set_of(1)};
	const struct qd_table_group instance = {.owners = qd_set_all(), .farm = 1, .instance = 1};
	UNIT_OK(qd_table_asks(&g, 1, false));
	UNIT_OK(!qd_table_asks(&g, 2, false));
	UNIT_OK(qd_table_asks(&g, 2, true));
	UNIT_OK(qd_table_asks(&instance, 1, false) && !qd_table_asks(&instance, 2, true));
}

static void the_oldest_checks_are_not_needed(void)
{
	const struct qd_span limit = qd_span_ms(LIMIT_MS);
	const struct qd_mono first = {UINT64_C(1) << 40}, end = qd_mono_add(first, limit);
	const struct qd_resource late = {
		.state = QD_RESOURCE_ONLINE, .busy = QD_DO_CHECK, .ended = true, .busy_by = end};
	for (uint32_t older = 1; older < QD_TABLE_RESOURCES_MAX - 1; older = 2 * older + 1) {
		unit_case("%" PRIu32 " older ones", older);
		stall = (struct qd_stall){0};
		for (uint32_t i = 0; i < older + 2; i++)
			qd_stall_begun(&stall, qd_stall_who(1, i), first);
		for (uint32_t i = 0; i < older; i++)
			qd_stall_drop(&stall, qd_stall_who(1, i));
		UNIT_OK(qd_stall_ended(&stall, qd_stall_who(1, older), &late, limit, end));
	}
}

static const struct unit_test TESTS[] = {
	{"a stall is seen after its oldest checks have ended without an answer",
	 the_oldest_checks_are_not_needed},
	{"a node that stalls fails no service", a_stall_fails_no_service},
	{"what hangs while others answer is found in its time", what_hangs_alone_is_found_in_its_time},
	{"what hangs together is found after three repeats", what_hangs_together_is_found_later},
	{"a check that cannot begin is repeated, 300 times", a_check_that_cannot_begin_is_repeated},
	{"what is not installed has one attempt", what_is_not_installed_has_one_attempt},
	{"only a probe that gets better lifts a ban", only_a_probe_that_gets_better_lifts_a_ban},
	{"a cause that comes back is tried ever later", a_cause_that_comes_back_is_tried_ever_later},
	{"only owners and former ones are asked", only_owners_and_former_ones_are_asked},
};

int main(void)
{
	return unit_run("t_blame", TESTS, UNIT_COUNT(TESTS));
}
