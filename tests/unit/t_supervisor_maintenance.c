/* SPDX-License-Identifier: Apache-2.0 */
/* Groups in maintenance on this machine, with real processes. */
#include "unit.h"

#include "unit/supervisor_web.h"

static bool has_begun_again(const void *context)
{
	(void)context;
	return strcmp(deeds(), "stop server, start server") == 0 && of("web")->group.is == QD_GROUP_IS_ONLINE;
}

/* quorumd is gone: a group in maintenance runs on, unnoticed failures and the end of the lease included, until its time is
 * over. */
static void keeps_in_maintenance(void)
{
	begin_online();
	table.node = table.groups[0].maintenance = 3;
	table.maintenance_min = 1;
	send_table();
	supervisor->lease = (struct qd_window){rig_now(), qd_mono_add(rig_now(), qd_span_ms(LIMIT_MS))};
	qd_supervisor_end(supervisor, rig_now());
	UNIT_OK(qd_supervisor_keeps_maintenance(supervisor) && qd_supervisor_armed_count(supervisor) == 0);
	bool good = false;
	turn_once();
	UNIT_OK(!qd_supervisor_is_over(supervisor, &good));
	UNIT_TEXT(deeds(), "start disk, start server");
	supervisor->maintenance_until = rig_now();
	until(are_over, NULL, "the end of what was in maintenance for too long");
	UNIT_TEXT(deeds(), "start disk, start server, stop server, stop disk");
	end();
}

static bool server_is_checked(const void *context)
{
	(void)context;
	return supervisor->list[0]->lifecycle.resources[1].busy == QD_DO_NONE;
}

/* The next process leaves it alone, and takes it over without a word to its agents. */
static void finds_maintenance(void)
{
	begin();
	add_group("web", "");
	add_group("mail", "");
	table.node = table.groups[0].maintenance = table.groups[1].maintenance = 3;
	put("web.disk.up", "of an earlier time");
	put("web.server.up", "of an earlier time");
	send_table();
	becomes("web", QD_GROUP_IS_ONLINE, 0);
	becomes("mail", QD_GROUP_IS_STOPPING, 0);
	table.groups[0].maintenance = table.groups[1].maintenance = 0;
	send_table();
	becomes("web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 78));
	becomes("mail", QD_GROUP_IS_OFFLINE, 0);
	UNIT_TEXT(deeds(), "");
	until(server_is_checked, NULL, "the check at the end of maintenance");
	UNIT_EQUAL(unlink(path("web.server.up")), 0);
	supervisor->list[0]->next = supervisor->list[0]->lifecycle.resources[1].check_at = rig_now();
	until(has_begun_again, NULL, "a start of what has ended");
	UNIT_OK(strncmp(text_of("web.server.up"), "alpha 78", 8) == 0);
	end();
}

static void ends_maintenance_early(void)
{
	for (int turns = 0; turns < 12; turns++) {
		unit_case("after %d turns", turns);
		begin();
		add_group("web", "");
		table.node = table.groups[0].maintenance = 3;
		put("web.disk.up", "of an earlier time");
		put("web.server.up", "of an earlier time");
		send_table();
		for (int i = 0; i < turns; i++)
			turn_once();
		table.groups[0].maintenance = 0;
		send_table();
		becomes("web", QD_GROUP_IS_ONLINE, 0);
		becomes("web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 78));
		UNIT_TEXT(deeds(), "");
		end();
	}
}

static bool has_no_call(const void *context)
{
	const struct qd_instance *instance = context;
	for (uint32_t i = 0; i < instance->lifecycle.count; i++)
		if (instance->operations[i].child.pid != 0)
			return false;
	return true;
}

static void ends_maintenance_before_the_handover(void)
{
	begin();
	supervisor->has_swept = false;
	add_group("web", "");
	table.node = table.groups[0].maintenance = 3;
	put("web.disk.up", "of an earlier time");
	put("web.server.up", "of an earlier time");
	send_table();
	table.groups[0].maintenance_ends = 1;
	send_table();
	turn_once();
	UNIT_OK(of("web")->group.is != QD_GROUP_IS_OFFLINE);
	until(has_no_call, supervisor->list[0],
	      "the end of its probes"); /* a runner never begins beside one */
	supervisor->has_swept = true;
	qd_instance_begin(supervisor->list[0], rig_now());
	becomes("web", QD_GROUP_IS_ONLINE, 0);
	UNIT_OK(!qd_instance_in_maintenance(supervisor->list[0]));
	becomes("web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 78));
	UNIT_TEXT(deeds(), "");
	end();
}

/* Outside of every room, as from a shell. */
static pid_t start_by_hand(const char *program, const char *seconds)
{
	int started[2];
	char byte = 0;
	UNIT_EQUAL(pipe2(started, O_CLOEXEC), 0);
	const pid_t pid = fork();
	if (pid == 0) {
		(void)setpgid(0, 0);
		(void)execlp(program, program, seconds, (char *)NULL);
		_exit(127);
	}
	UNIT_EQUAL(close(started[1]), 0);
	UNIT_EQUAL(read(started[0], &byte, 1), 0);
	UNIT_EQUAL(close(started[0]), 0);
	return pid;
}

static bool has_command_line(const void *pid)
{
	char name[32], byte = 0;
	(void)snprintf(name, sizeof name, "/proc/%d/cmdline", (int)*(const pid_t *)pid);
	const int fd = open(name, O_RDONLY | O_CLOEXEC);
	const bool has = read(fd, &byte, 1) == 1;
	return close(fd) == 0 && has;
}

static bool exists(const void *name)
{
	return is_there(name);
}

/* Again and again: it may be just starting a process. */
static bool server_is_killed(const void *context)
{
	(void)context;
	qd_scope_signal(&machine.scopes, "web:server", SIGKILL);
	return qd_scope_is_empty(&machine.scopes, "web:server");
}

static bool server_runs(const void *context)
{
	(void)context;
	return !qd_scope_is_empty(&machine.scopes, "web:server") && of("web")->group.is == QD_GROUP_IS_ONLINE;
}

/* The command ends during the maintenance, and a person starts it again, or something else. */
static void restart_in_maintenance(const char *first_line, bool same)
{
	char seconds[32], program[256] = "/bin/sleep", text[128];
	(void)snprintf(seconds, sizeof seconds, "1000.%d", (int)getpid());
	begin();
	if (machine.scopes.cgroups.folder[0] == '\0') { /* then nothing can be adopted */
		end();
		return;
	}
	if (first_line != NULL) {
		(void)snprintf(text, sizeof text, "%s\necho >\"$0.up\"\nsleep \"$1\"\nexit\n", first_line);
		put("a-server-script-with-a-long-name", text);
		(void)snprintf(program, sizeof program, "%s", path("a-server-script-with-a-long-name"));
		UNIT_EQUAL(chmod(program, 0755), 0);
	}
	(void)group_table_group(&table, "web");
	(void)group_table_command(&table, "server", (const char *const[]){program, seconds, NULL});
	send_table();
	becomes("web", QD_GROUP_IS_OFFLINE, 0);
	becomes("web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 77));
	table.node = table.groups[0].maintenance = 3;
	send_table();
	until(server_is_killed, NULL, "the end of the command");
	(void)unlink(path("a-server-script-with-a-long-name.up")); /* if it is one */
	const pid_t pid = start_by_hand(program, same ? seconds : "1000");
	until(has_command_line, &pid, "its command line");
	if (first_line != NULL)
		until(exists, "a-server-script-with-a-long-name.up", "its first command");
	table.groups[0].maintenance = 0;
	send_table();
	(void)order(QD_ORDER_GROUP_START, "web", 78);
	until(server_runs, NULL, "a process of the command");
	const bool adopted = qd_cgroups_have(&machine.scopes.cgroups, pid);
	UNIT_EQUAL(adopted, same);
	UNIT_EQUAL(supervisor->list[0]->lifecycle.resources[0].failure_count, same ? 0 : 1);
	UNIT_OK(adopted || kill(-pid, SIGKILL) == 0);
	end(); /* waits for the end of the adopted one */
}

static bool is_harmless(const void *context)
{
	(void)context;
	return supervisor->list[0]->report.harmless;
}

static bool is_idle(const void *context)
{
	(void)context;
	return supervisor->list[0]->operations[0].phase == QD_OPERATION_IDLE;
}

/* The lease ends before the first check after the maintenance. */
static void freezes_a_second_copy_by_hand(void)
{
	char seconds[32];
	(void)snprintf(seconds, sizeof seconds, "1000.%d", (int)getpid());
	begin();
	if (machine.scopes.cgroups.folder[0] == '\0') {
		unit_skip("no cgroup can be made");
		end();
		return;
	}
	(void)group_table_group(&table, "web");
	group_table_command(&table, "server", (const char *const[]){"/bin/sleep", seconds, NULL})
		->rule.suspend_by = QD_SUSPEND_FREEZE;
	send_table();
	becomes("web", QD_GROUP_IS_OFFLINE, 0);
	becomes("web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 77));
	qd_instance_set_maintenance(supervisor->list[0], true, rig_now());
	const pid_t pid = start_by_hand("/bin/sleep", seconds);
	until(has_command_line, &pid, "its command line");
	until(is_idle, NULL, "the end of its check");
	qd_instance_set_maintenance(supervisor->list[0], false, rig_now());
	qd_instance_suspend(supervisor->list[0], rig_now());
	until(is_harmless, NULL, "the freeze");
	const bool adopted = qd_cgroups_have(&machine.scopes.cgroups, pid);
	(void)kill(-pid, SIGKILL); /* whatever the result */
	end();
	UNIT_OK(adopted);
}

static bool first_is_checked(const void *context)
{
	(void)context;
	const enum qd_resource_did did = supervisor->list[0]->operations[0].did;
	return did == QD_DID_BAD || did == QD_DID_STOPPED;
}

static void adopts_a_start_by_hand(void)
{
	restart_in_maintenance(NULL, true);
	restart_in_maintenance(NULL, false);
	restart_in_maintenance("#!/bin/sh -e", true);
	restart_in_maintenance("#!/usr/bin/env sh", true);
}

static void an_agent_that_is_gone_proves_no_stop(void)
{
	begin();
	(void)group_table_group(&table, "web");
	(void)group_table_script(&table, "server", "/no/such/agent", "");
	table.node = table.groups[0].maintenance = 3;
	send_table();
	until(first_is_checked, NULL, "its check");
	UNIT_EQUAL(supervisor->list[0]->operations[0].did, QD_DID_BAD);
	UNIT_OK(of("web")->group.is != QD_GROUP_IS_OFFLINE && of("web")->group.is != QD_GROUP_IS_FAILED);
	qd_machine_close(&machine);
	UNIT_EQUAL(nftw(dir, take_away, 8, FTW_DEPTH | FTW_PHYS), 0);
}

static bool has_probed(const void *context)
{
	(void)context;
	return !qd_lifecycle_is_probing(&supervisor->list[0]->lifecycle);
}

static void an_agent_that_is_gone_hides_no_start_by_hand(void)
{
	begin();
	add_group("web", "");
	table.node = table.groups[0].maintenance = 3;
	put("web.disk.up", "of an earlier time");
	send_table();
	until(has_probed, NULL, "the probes at the beginning");
	UNIT_EQUAL(supervisor->list[0]->lifecycle.resources[1].state, QD_RESOURCE_OFFLINE);
	put("web.server.up", "by hand");
	UNIT_EQUAL(chmod(script, 0644), 0);
	table.groups[0].maintenance = 0;
	send_table();
	until(has_probed, NULL, "the probe at the end");
	UNIT_OK(supervisor->list[0]->lifecycle.resources[1].state != QD_RESOURCE_OFFLINE);
	UNIT_EQUAL(chmod(script, 0755), 0);
	end();
}

/* The runner is replaced between the end of the maintenance and quorumd's order. */
static void the_next_runner_waits_for_the_order(void)
{
	static struct qd_record record;
	begin();
	add_group("web", "");
	table.node = table.groups[0].maintenance = 3;
	put("web.disk.up", "of an earlier time");
	send_table();
	until(has_probed, NULL, "the probes at the beginning");
	table.groups[0].maintenance = 0;
	send_table();
	until(has_probed, NULL, "the probe at the end");
	(void)qd_supervisor_save(supervisor, &record);
	qd_machine_close(&machine);
	qd_machine_open(&machine, strrchr(dir, '/') + 1);
	send_table();
	qd_supervisor_begin(supervisor, &record, rig_now());
	until(has_probed, NULL, "the probes of the next runner");
	UNIT_OK(qd_lifecycle_is_unconfirmed(&supervisor->list[0]->lifecycle));
	lease(LIMIT_MS, 2 * LIMIT_MS);
	becomes("web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 78));
	UNIT_TEXT(deeds(), "start server");
	end();
}

static void finds_rooms_below_another_cgroup(void)
{
	struct qd_cgroups first, next;
	char why[QD_CGROUP_PATH_MAX], name[32];
	begin();
	first = machine.scopes.cgroups;
	(void)snprintf(name, sizeof name, "earlier-%d", (int)getpid());
	if (first.folder[0] != '\0') {
		const pid_t pid = start_by_hand("sleep", "1000");
		UNIT_OK(qd_scope_take(&machine.scopes, name, pid));
		UNIT_OK(qd_cgroups_open(&next, name, why, sizeof why));
		UNIT_OK(strncmp(next.folder, first.folder, strlen(first.folder)) == 0);
		UNIT_OK(kill(pid, SIGKILL) == 0 && waitpid(pid, NULL, 0) == pid);
		UNIT_OK(qd_cgroups_open(&next, name, why, sizeof why));
		UNIT_OK(strncmp(next.folder, first.folder, strlen(first.folder)) != 0);
		qd_cgroups_close(&next);
	}
	end();
}

static const struct unit_test TESTS[] = {
	{"a command that was started by hand is frozen with its group", freezes_a_second_copy_by_hand},
	{"a command that has ended is started again, one that was started by hand is adopted",
	 adopts_a_start_by_hand},
	{"an agent that cannot be called proves no stop", an_agent_that_is_gone_proves_no_stop},
	{"nor at the end of a maintenance", an_agent_that_is_gone_hides_no_start_by_hand},
	{"after a maintenance, also the next runner starts nothing without an order",
	 the_next_runner_waits_for_the_order},
	{"processes are found that a runner in another cgroup has left", finds_rooms_below_another_cgroup},
	{"a table that comes while an earlier runner has the groups calls none offline, and stops none",
	 ends_maintenance_before_the_handover},
	{"in maintenance a group runs on without quorumd, for a while", keeps_in_maintenance},
	{"the next process finds what is in maintenance, and takes it over", finds_maintenance},
	{"maintenance that ends before everything was looked at stops nothing", ends_maintenance_early},
};

int main(void)
{
	return unit_run("t_supervisor_maintenance", TESTS, UNIT_COUNT(TESTS));
}
