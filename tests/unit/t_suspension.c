/* SPDX-License-Identifier: Apache-2.0 */
/* One group at the end of its lease: what is suspended, resumed or killed, and when it counts as harmless. */
#include "unit.h"

#include "conf/groups/suspension.h"
#include "group/groups_internal.h"
#include "lifecycle_rig.h"

static void begin_suspendable(void)
{
	begin_online();
	w.lifecycle.rules[DISK].suspend_by = w.lifecycle.rules[FILES].suspend_by = QD_SUSPEND_FENCE;
	w.lifecycle.rules[ADDRESS].suspend_by = QD_SUSPEND_AGENT;
	w.lifecycle.rules[SERVICE].suspend_by = QD_SUSPEND_FREEZE;
	qd_lifecycle_tie(&w.lifecycle, (struct qd_ties){.disks = 1 << DISK});
}

static void call(void (*order)(struct qd_lifecycle *, struct qd_mono))
{
	w.log[0] = '\0';
	order(&w.lifecycle, w.now);
	take();
}

static void begin_suspended(void)
{
	begin_suspendable();
	call(qd_lifecycle_suspend);
	all_obey();
}

static void jump(int64_t ms)
{
	w.now = qd_mono_add(w.now, qd_span_ms(ms));
	qd_lifecycle_poll(&w.lifecycle, w.now);
	take();
}

static void harmless_by_proof(void)
{
	begin_suspendable();
	call(qd_lifecycle_suspend);
	UNIT_TEXT(w.log, "suspend0 suspend1 suspend2 suspend3");
	answer(SERVICE, QD_DID_GOOD);
	UNIT_OK(!qd_lifecycle_is_harmless(&w.lifecycle));
	answer(ADDRESS, QD_DID_GOOD);
	UNIT_OK(qd_lifecycle_is_harmless(&w.lifecycle)); /* the disk may not answer */
	UNIT_EQUAL(qd_lifecycle_pause(&w.lifecycle), QD_PAUSE_SUSPENDED);
}

/* Whether the check that is due now begins, with so much of the lease left. */
static bool checks_with(int64_t left_ms)
{
	const struct qd_mono end = qd_mono_add(w.now, qd_span_ms(left_ms));
	w.lifecycle.resources[ADDRESS].check_at = w.now;
	qd_lifecycle_defer_checks(&w.lifecycle, end, qd_mono_add(end, qd_span_ms(3000)), w.now);
	jump(0);
	return w.lifecycle.resources[ADDRESS].busy == QD_DO_CHECK;
}

static void no_check_at_the_last_moment(void)
{
	begin_suspendable();
	UNIT_OK(checks_with(501));
	begin_suspendable();
	UNIT_OK(!checks_with(500));
	jump(500); /* it was renewed after all */
	UNIT_EQUAL(w.lifecycle.resources[ADDRESS].busy, QD_DO_CHECK);
}

static void resumes_in_order(void)
{
	begin_suspended();
	call(qd_lifecycle_resume);
	UNIT_TEXT(w.log, "resume0 resume2");
	UNIT_OK(!qd_lifecycle_is_harmless(&w.lifecycle));
	UNIT_EQUAL(qd_lifecycle_pause(&w.lifecycle), QD_PAUSE_RESUMES);
	all_obey();
	UNIT_TEXT(w.log, "resume0 resume2 resume1 resume3");
	UNIT_EQUAL(qd_lifecycle_pause(&w.lifecycle), QD_PAUSE_NONE);
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_ONLINE);
}

static void a_restart_waits_after_a_resume(void)
{
	for (int after = 0; after <= 1; after++) {
		begin_suspendable();
		qd_lifecycle_tie(&w.lifecycle, (struct qd_ties){.after = after});
		qd_lifecycle_ended(&w.lifecycle, SERVICE, w.now);
		take();
		all_obey();
		call(qd_lifecycle_suspend);
		all_obey();
		call(qd_lifecycle_resume);
		all_obey();
		pass(60000);
		UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle),
			   after ? QD_GROUP_IS_WAITING : QD_GROUP_IS_ONLINE);
		UNIT_EQUAL(w.runs[SERVICE], !after);
		call(qd_lifecycle_start);
		all_obey();
		UNIT_OK(w.runs[SERVICE]);
	}
}

static void no_thaw_without_the_disk(void)
{
	begin_suspended();
	call(qd_lifecycle_resume);
	answer(DISK, QD_DID_BAD);
	all_obey();
	UNIT_OK(strstr(w.log, "resume3") == NULL);
	UNIT_OK(strstr(w.log, "end3 stop3") != NULL);
	UNIT_EQUAL(w.lifecycle.resources[DISK].failure_count, 0);
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_ONLINE);
}

static void a_stop_kills_first(void)
{
	begin_suspended();
	call(qd_lifecycle_stop);
	UNIT_TEXT(w.log, "end0 end1 end2 end3 stop3");
	UNIT_OK(qd_lifecycle_is_harmless(&w.lifecycle));
	call(qd_lifecycle_resume);
	all_obey();
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_OFFLINE);
}

static void a_stop_lets_it_finish(void)
{
	begin_suspendable();
	call(qd_lifecycle_suspend);
	call(qd_lifecycle_stop);
	UNIT_TEXT(w.log, "end0"); /* a disk's only looks, and may hang */
	answer(ADDRESS, QD_DID_GOOD);
	answer(SERVICE, QD_DID_GOOD);
	UNIT_TEXT(w.log, "end0 end2 end3 stop3");
	UNIT_OK(qd_lifecycle_is_harmless(&w.lifecycle));

	begin_suspendable();
	call(qd_lifecycle_suspend);
	call(qd_lifecycle_stop);
	call(qd_lifecycle_hurry);
	UNIT_OK(strstr(w.log, "end3") != NULL);
}

static void the_address_stops_last(void)
{
	for (int hurries = 0; hurries < 2; hurries++) {
		begin_suspendable();
		w.lifecycle.rules[SERVICE].needs = 1u << FILES;
		w.lifecycle.rules[ADDRESS].stops_last = 1;
		call(qd_lifecycle_stop);
		UNIT_TEXT(w.log, "stop3");
		if (hurries) {
			call(qd_lifecycle_hurry);
		} else {
			obey(SERVICE);
			obey(SERVICE);
		}
		UNIT_OK(strstr(w.log, "stop2") != NULL);
	}
}

static void an_ignored_check_gives_way(void)
{
	begin_suspendable();
	qd_lifecycle_set_maintenance(&w.lifecycle, true, w.now);
	take();
	qd_lifecycle_set_maintenance(&w.lifecycle, false, w.now);
	take();
	call(qd_lifecycle_suspend);
	UNIT_TEXT(w.log, "cancel0 cancel1 cancel2 cancel3");
}

static void a_check_gives_way(void)
{
	begin_suspendable();
	jump(70000);
	call(qd_lifecycle_suspend);
	UNIT_TEXT(w.log, "cancel0 cancel1 cancel2 cancel3");
	UNIT_OK(qd_lifecycle_awaits_recall(&w.lifecycle)); /* a stop now would skip the suspension */
	for (uint32_t i = 0; i < RESOURCES; i++)
		answer(i, QD_DID_BAD);
	UNIT_OK(!qd_lifecycle_awaits_recall(&w.lifecycle));
	all_obey();
	UNIT_OK(qd_lifecycle_is_harmless(&w.lifecycle));
	UNIT_EQUAL(w.lifecycle.resources[SERVICE].failure_count, 0);
}

static void a_script_stops_the_group(void)
{
	begin_suspendable();
	w.lifecycle.rules[SERVICE].suspend_by = QD_SUSPEND_NEVER;
	call(qd_lifecycle_suspend);
	UNIT_TEXT(w.log, "stop3");
	obey(SERVICE);
	obey(SERVICE);
	UNIT_OK(!qd_lifecycle_is_harmless(&w.lifecycle));
	obey(ADDRESS);
	obey(ADDRESS);
	UNIT_OK(qd_lifecycle_is_harmless(&w.lifecycle));
	call(qd_lifecycle_hurry);
	UNIT_TEXT(w.log, ""); /* the unmount takes its time */
}

static void a_failed_suspension_stops_it(void)
{
	begin_suspendable();
	call(qd_lifecycle_suspend);
	answer(ADDRESS, QD_DID_GOOD);
	answer(SERVICE, QD_DID_BAD);
	UNIT_OK(!qd_lifecycle_is_harmless(&w.lifecycle));
	UNIT_OK(strstr(w.log, " end3") == NULL && strstr(w.log, "stop3") != NULL);
	all_obey();
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_OFFLINE);
}

static void not_for_ever(void)
{
	begin_suspended();
	pass(QD_SUSPENDED_MAX_MS - 1);
	UNIT_EQUAL(qd_lifecycle_pause(&w.lifecycle), QD_PAUSE_SUSPENDED);
	pass(1);
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_OFFLINE);
}

/* Its stop never ends, nor that of the file system below it. */
static bool is_abandoned_with(enum qd_suspend_by service)
{
	begin_suspendable();
	w.lifecycle.rules[SERVICE].suspend_by = service;
	call(qd_lifecycle_stop);
	jump(60000);
	jump(QD_KILLING_MS);
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_STUCK);
	while (w.at[ADDRESS] != QD_DO_NONE)
		obey(ADDRESS);
	UNIT_OK(!qd_lifecycle_is_abandoned(&w.lifecycle));
	jump(60000);
	jump(QD_KILLING_MS);
	return qd_lifecycle_is_abandoned(&w.lifecycle);
}

static void stuck_and_harmless(void)
{
	UNIT_OK(is_abandoned_with(QD_SUSPEND_FREEZE));
	UNIT_OK(!is_abandoned_with(QD_SUSPEND_NEVER));
}

/* It was started outside of its room, where SIGKILL does not reach it. */
static void stuck_and_alive(void)
{
	begin_suspendable();
	call(qd_lifecycle_stop);
	for (uint32_t i = 0; i < 200; i++) {
		if (w.at[SERVICE] != QD_DO_NONE)
			answer(SERVICE, QD_DID_GOOD);
		jump(1000);
	}
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_STUCK);
	UNIT_EQUAL(w.lifecycle.resources[ADDRESS].busy, QD_DO_NONE);
	UNIT_OK(!qd_lifecycle_is_harmless(&w.lifecycle));
}

static void by_type(void)
{
	static const struct {
		const char *agent;
		uint64_t needs;
		enum qd_agent kind;
		enum qd_on_quorum_loss wish;
		enum qd_suspend_by by;
	} rows[] = {
		{"quorumd:disk", 0, QD_AGENT_OCF, QD_ON_LOSS_AUTO, QD_SUSPEND_FENCE},
		{"heartbeat:LVM-activate", 1, QD_AGENT_OCF, QD_ON_LOSS_AUTO, QD_SUSPEND_FENCE},
		{"quorumd:filesystem", 2, QD_AGENT_OCF, QD_ON_LOSS_AUTO, QD_SUSPEND_FENCE},
		{"heartbeat:Filesystem", 4, QD_AGENT_OCF, QD_ON_LOSS_AUTO, QD_SUSPEND_NEVER},
		{"quorumd:filesystem", 0, QD_AGENT_OCF, QD_ON_LOSS_AUTO, QD_SUSPEND_NEVER},
		{"quorumd:filesystem", 1, QD_AGENT_OCF, QD_ON_LOSS_STOP, QD_SUSPEND_NEVER},
		{"quorumd:address", 0, QD_AGENT_OCF, QD_ON_LOSS_AUTO, QD_SUSPEND_AGENT},
		{"heartbeat:pgsql", 4, QD_AGENT_OCF, QD_ON_LOSS_AUTO, QD_SUSPEND_NEVER},
		{"heartbeat:pgsql", 4, QD_AGENT_OCF, QD_ON_LOSS_SUSPEND, QD_SUSPEND_FREEZE},
		{"/etc/web", 0, QD_AGENT_SCRIPT, QD_ON_LOSS_AUTO, QD_SUSPEND_NEVER},
		{"/usr/bin/web", 0, QD_AGENT_PROCESS, QD_ON_LOSS_AUTO, QD_SUSPEND_FREEZE},
		{"/usr/bin/web", 0, QD_AGENT_PROCESS, QD_ON_LOSS_STOP, QD_SUSPEND_NEVER},
		{"/usr/bin/docker", 0, QD_AGENT_PROCESS, QD_ON_LOSS_AUTO, QD_SUSPEND_NEVER},
		{"nginx.service", 0, QD_AGENT_SYSTEMD, QD_ON_LOSS_AUTO, QD_SUSPEND_AGENT},
		{"srv.mount", 0, QD_AGENT_SYSTEMD, QD_ON_LOSS_SUSPEND, QD_SUSPEND_NEVER},
		{"heartbeat:IPaddr2", 0, QD_AGENT_OCF, QD_ON_LOSS_AUTO, QD_SUSPEND_AGENT},
	};
	struct qd_table_resource resources[UNIT_COUNT(rows)];
	char text[1024] = "";
	uint32_t at = 1;
	for (uint32_t i = 0; i < UNIT_COUNT(rows); i++) {
		resources[i] = (struct qd_table_resource){
			.agent = at,
			.kind = rows[i].kind,
			.rule = {.needs = rows[i].needs, .on_quorum_loss = rows[i].wish}};
		at += (uint32_t)snprintf(text + at, sizeof text - at, "%s", rows[i].agent) + 1;
	}
	qd_suspension_choose(resources, UNIT_COUNT(rows), text);
	for (uint32_t i = 0; i < UNIT_COUNT(rows); i++) {
		unit_case("row %u, %s", i, rows[i].agent);
		UNIT_EQUAL(resources[i].rule.suspend_by, rows[i].by);
	}
}

static void address_in_another_namespace(void)
{
	static const char text[] = "\0heartbeat:IPaddr2\0ip=10.0.0.7\0network_namespace=blue\0";
	struct qd_table_resource address = {.agent = 1, .kind = QD_AGENT_OCF, .parameters = 19};
	qd_suspension_choose(&address, 1, text);
	UNIT_EQUAL(address.rule.suspend_by, QD_SUSPEND_NEVER);
}

/* No other group may start on the strength of one that does not serve yet. */
static void unreported_until_it_has_resumed(void)
{
	static struct qd_groups g = {.node_id = 1};
	const struct qd_groups_context t = {.g = &g};
	struct qd_group_slot s = {.known = true, .mine = true, .ordered = true, .is = QD_GROUP_IS_ONLINE};
	UNIT_EQUAL(qd_group_member_status(&t, &s).why, QD_WHY_NONE);
	s.pause = QD_PAUSE_SUSPENDED;
	UNIT_EQUAL(qd_group_member_status(&t, &s).why, QD_WHY_UNREPORTED);
	s.pause = QD_PAUSE_RESUMES;
	UNIT_EQUAL(qd_group_member_status(&t, &s).why, QD_WHY_UNREPORTED);
}

static const struct unit_test TESTS[] = {
	{"a check from a maintenance does not hold a suspension up", an_ignored_check_gives_way},
	{"a group is not reported as online before it has resumed", unreported_until_it_has_resumed},
	{"an address in another network namespace cannot be suspended", address_in_another_namespace},
	{"no check begins in the last moments of a lease", no_check_at_the_last_moment},
	{"a group is harmless when all that no disk fences is proved to be suspended", harmless_by_proof},
	{"it resumes in the order of its start", resumes_in_order},
	{"a group that runs after another one, and has resumed, starts nothing unasked",
	 a_restart_waits_after_a_resume},
	{"what needs a disk that has another key is killed, not thawed, and starts again without a failure",
	 no_thaw_without_the_disk},
	{"a stop kills what is suspended, and no resume undoes it", a_stop_kills_first},
	{"a stop lets a suspension finish, while there is time", a_stop_lets_it_finish},
	{"an address stops after the services that stop with it, while there is time",
	 the_address_stops_last},
	{"a check that is under way gives way, and is no failure", a_check_gives_way},
	{"one resource that cannot be suspended stops the group; only the disks take their time",
	 a_script_stops_the_group},
	{"a suspension that fails is followed by a stop in order", a_failed_suspension_stops_it},
	{"a suspension ends with a stop after its limit", not_for_ever},
	{"nobody waits for a stuck stop of which only killed processes and fenced disks are left",
	 stuck_and_harmless},
	{"what its check finds running after SIGKILL is not harmless", stuck_and_alive},
	{"type, needs and on_quorum_loss say how a resource is suspended", by_type},
};

int main(void)
{
	return unit_run("t_suspension", TESTS, UNIT_COUNT(TESTS));
}
