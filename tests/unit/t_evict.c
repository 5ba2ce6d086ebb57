/* SPDX-License-Identifier: Apache-2.0 */
/* Data disks that do not answer: how access to them is judged, and what an eviction does to a group. */
#include "unit.h"

#include "group/disk_access.h"
#include "lifecycle_rig.h"

/* ------------------------------------------------ access */

/* One report a second at the default times, '+' or '-'; '.': none comes. The access after each, as ?, S, s, L. */
static void judged(const char *reports, const char *expected)
{
	char seen[64];
	const struct qd_probe_times times = {qd_span_ms(1000), qd_span_ms(6000)};
	struct qd_mono now = qd_mono_add(QD_MONO_ZERO, qd_span_ms(1000));
	size_t i = 0;
	struct qd_disk_watch watch = {0};
	for (; reports[i] != '\0'; i++, now = qd_mono_add(now, times.interval)) {
		if (reports[i] == '.')
			qd_disk_watch_expire(&watch, now);
		else
			qd_disk_watch_report(&watch, &times, reports[i] == '+', now);
		seen[i] = "?SsL"[watch.access];
	}
	seen[i] = '\0';
	UNIT_TEXT(seen, expected);
}

static void by_silence(void)
{
	judged("+++++++--+--+-------", "??????SSSSSSSSSsssLL");
	judged("-------", "???sssL");
}

static void steady_after_a_whole_limit(void)
{
	judged("-------+++++++", "???sssLssssssS");
	judged("+++++++---+++++++", "??????SSSsssssssS");
}

static void without_reports(void)
{
	judged("+...+--+++++++", "?????????????S"); /* the answer in the first report may be old */
	judged("+++++++....", "??????SSS??");
	judged("+++++++.........-+", "??????SSS?????????");
}

/* ------------------------------------------------ the group */

static void begin_on_disks(enum qd_suspend_by service)
{
	begin_online();
	w.lifecycle.rules[DISK].suspend_by = w.lifecycle.rules[FILES].suspend_by = QD_SUSPEND_FENCE;
	w.lifecycle.rules[ADDRESS].suspend_by = QD_SUSPEND_AGENT;
	w.lifecycle.rules[SERVICE].suspend_by = service;
}

static void evict(void)
{
	w.log[0] = '\0';
	qd_lifecycle_evict(&w.lifecycle, w.now);
	take();
}

static void jump(int64_t ms)
{
	w.now = qd_mono_add(w.now, qd_span_ms(ms));
	qd_lifecycle_poll(&w.lifecycle, w.now);
	take();
}

static void suspended_then_killed(void)
{
	begin_on_disks(QD_SUSPEND_FREEZE);
	evict();
	UNIT_TEXT(w.log, "suspend2 suspend3");
	answer(SERVICE, QD_DID_GOOD);
	UNIT_OK(!qd_lifecycle_is_abandoned(&w.lifecycle));
	answer(ADDRESS, QD_DID_GOOD);
	UNIT_OK(qd_lifecycle_is_abandoned(&w.lifecycle));
	UNIT_OK(strstr(w.log, "end3 stop3") != NULL);
	all_obey();
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_OFFLINE);
	UNIT_OK(!w.lifecycle.evicted);
}

static void hanging_checks_give_way(void)
{
	begin_on_disks(QD_SUSPEND_FREEZE);
	jump(70000);
	evict();
	answer(ADDRESS, QD_DID_BAD);
	answer(SERVICE, QD_DID_BAD);
	answer(ADDRESS, QD_DID_GOOD);
	answer(SERVICE, QD_DID_GOOD);
	UNIT_OK(qd_lifecycle_is_abandoned(&w.lifecycle)); /* those of disk and file system still hang */
	UNIT_EQUAL(w.lifecycle.resources[SERVICE].failure_count, 0);
}

static void a_hanging_stop_is_killed(void)
{
	begin_on_disks(QD_SUSPEND_FREEZE);
	qd_lifecycle_stop(&w.lifecycle, w.now);
	take();
	evict();
	UNIT_TEXT(w.log, "end3");
	UNIT_OK(!qd_lifecycle_is_abandoned(&w.lifecycle));
	jump(QD_KILLING_MS);
	obey(ADDRESS);
	obey(ADDRESS);
	UNIT_OK(qd_lifecycle_is_abandoned(&w.lifecycle));
}

/* The first SIGKILL has met a check, so it has not shown that processes are left. */
static void a_later_kill_is_judged_in_a_second(void)
{
	begin_on_disks(QD_SUSPEND_FREEZE);
	jump(70000);
	qd_lifecycle_hurry(&w.lifecycle, w.now);
	take();
	answer(SERVICE, QD_DID_BAD);
	answer(ADDRESS, QD_DID_BAD);
	UNIT_EQUAL(w.at[SERVICE], QD_DO_STOP);
	jump(QD_KILLING_MS);
	UNIT_EQUAL(w.lifecycle.resources[SERVICE].state, QD_RESOURCE_STUCK);
	UNIT_OK(w.lifecycle.resources[SERVICE].stop_phase != QD_STOP_UNKILLABLE);
	UNIT_OK(qd_mono_reached(qd_mono_add(w.now, qd_span_ms(QD_KILLING_MS)),
				qd_lifecycle_deadline(&w.lifecycle)));
	jump(QD_KILLING_MS);
	UNIT_OK(w.lifecycle.resources[SERVICE].stop_phase == QD_STOP_UNKILLABLE);
}

static void a_script_is_waited_for(void)
{
	begin_on_disks(QD_SUSPEND_NEVER);
	evict();
	answer(ADDRESS, QD_DID_GOOD);
	jump(30000);
	UNIT_OK(strstr(w.log, "stop3") != NULL && strstr(w.log, "end3") == NULL);
	UNIT_OK(!qd_lifecycle_is_abandoned(&w.lifecycle));
	obey(SERVICE);
	obey(SERVICE);
	UNIT_OK(qd_lifecycle_is_abandoned(&w.lifecycle));
}

static void checks_are_repeated(void)
{
	begin_on_disks(QD_SUSPEND_FREEZE);
	w.fault.starved = true;
	jump(70000);
	for (uint32_t i = 0; i < RESOURCES; i++)
		answer(i, QD_DID_BAD);
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_ONLINE);
	jump(1000);
	answer(SERVICE, QD_DID_STOPPED);
	UNIT_EQUAL(w.lifecycle.resources[SERVICE].failure_count, 1);
}

static void begin_without_disks(void)
{
	begin();
	all_obey();
	qd_lifecycle_start(&w.lifecycle, w.now);
	take();
	obey(ADDRESS);
	w.fault = (struct qd_fault){.cause = QD_CAUSE_START, .starved = true};
}

static void start_fails(uint32_t i)
{
	UNIT_EQUAL(w.at[i], QD_DO_START);
	answer(i, QD_DID_BAD);
	all_obey();
	jump(QD_WAIT_MS);
}

static void a_start_waits_for_the_disks(void)
{
	begin_without_disks();
	for (int i = 0; i < 3600 * 1000 / QD_WAIT_MS; i++)
		start_fails(DISK);
	obey(DISK);
	w.fault.lasting = true; /* as a file system says of a device that has no name yet */
	start_fails(FILES);
	all_obey();
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_ONLINE);
	UNIT_EQUAL(w.lifecycle.resources[DISK].failure_count, 0);
	UNIT_EQUAL(w.lifecycle.resources[FILES].failure_count, 0);
}

static void a_start_fails_beside_steady_disks(void)
{
	begin_without_disks();
	start_fails(DISK);
	w.fault.starved = false;
	for (int i = 0; i < 3; i++)
		start_fails(DISK);
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_FAILED);

	begin_without_disks();
	w.lifecycle.rules[DISK].on_failure.by_cause[QD_CAUSE_START] = QD_REACT_MOVE;
	start_fails(DISK);
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_FAILED);
}

/* Without a prober nothing would move a group that waits. */
static void unsettled_only_while_probed(void)
{
	const struct qd_probe_times times = {qd_span_ms(1000), qd_span_ms(6000)};
	struct qd_mono now = qd_mono_add(QD_MONO_ZERO, times.interval);
	struct qd_disk_watch watch = {0};
	UNIT_OK(!qd_disk_watch_is_unsettled(&watch));
	qd_disk_watch_report(&watch, &times, false, now);
	UNIT_OK(qd_disk_watch_is_unsettled(&watch));
	now = qd_disk_watch_deadline(&watch);
	qd_disk_watch_expire(&watch, now);
	UNIT_OK(!qd_disk_watch_is_unsettled(&watch));
	for (int i = 0; i <= 7; i++, now = qd_mono_add(now, times.interval)) {
		qd_disk_watch_report(&watch, &times, true, now);
		UNIT_OK(qd_disk_watch_is_unsettled(&watch) == (i < 7));
	}
}

static const struct unit_test TESTS[] = {
	{"a start waits for an hour for its disks, and uses up no restart", a_start_waits_for_the_disks},
	{"a start fails as usual once the disks are steady, or where a rule says so",
	 a_start_fails_beside_steady_disks},
	{"disks are unsettled until they are steady, and only while they are probed",
	 unsettled_only_while_probed},
	{"what outlives a later SIGKILL is known a second after it", a_later_kill_is_judged_in_a_second},
	{"access is shaky after half of the limit without an answer, and lost after all of it", by_silence},
	{"it is steady only a whole limit after the first answer", steady_after_a_whole_limit},
	{"a prober that says nothing has seen nothing", without_reports},
	{"an evicted group is suspended, then killed, and nobody waits for its file system",
	 suspended_then_killed},
	{"checks that hang on the disks do not hold an eviction up", hanging_checks_give_way},
	{"a stop that hangs already is killed", a_hanging_stop_is_killed},
	{"what cannot be suspended has its time to stop, and is waited for", a_script_is_waited_for},
	{"a check that waits for the disks is repeated; a service that has ended has failed",
	 checks_are_repeated},
};

int main(void)
{
	return unit_run("t_evict", TESTS, UNIT_COUNT(TESTS));
}
