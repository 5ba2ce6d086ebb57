/* SPDX-License-Identifier: Apache-2.0 */
/* How a stop is proved when an earlier runner has ended without handing over, or an agent is gone. */
#include "unit.h"

#include "unit/supervisor_rig.h"

static void use_boot(const char *name)
{
	(void)snprintf(machine.running, sizeof machine.running, "%s/%s", dir, name);
}

static bool has_no_call(const void *context)
{
	(void)context;
	return supervisor->list[0]->operations[0].phase == QD_OPERATION_IDLE;
}

static void restart(const char *boot)
{
	until(has_no_call, NULL, "the end of the last call");
	qd_machine_close(&machine);
	use_boot(boot);
	qd_machine_open(&machine, strrchr(dir, '/') + 1);
	qd_supervisor_begin(supervisor, NULL, rig_now());
	told_count = 0;
	lease(LIMIT_MS, 2 * LIMIT_MS);
	send_table();
}

static void start_with(const char *parameter)
{
	use_boot("first");
	(void)group_table_group(&table, "web");
	(void)group_table_script(&table, "server", script, parameter);
	send_table();
	becomes("web", QD_GROUP_IS_OFFLINE, 0);
	becomes("web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 77));
}

static void move(const char *from, const char *to)
{
	char old[sizeof path_text];
	(void)snprintf(old, sizeof old, "%s", path(from));
	UNIT_EQUAL(rename(old, path(to)), 0);
}

static bool is_checked(const void *context)
{
	(void)context;
	const enum qd_resource_did did = supervisor->list[0]->operations[0].did;
	return did == QD_DID_BAD || did == QD_DID_STOPPED;
}

static bool is_offline_in_time(const void *context)
{
	(void)context;
	time_passes(100);
	return of("web")->group.is == QD_GROUP_IS_OFFLINE;
}

/* However often it restarts, until the file is back. */
static void needs_for_its_stop(const char *file)
{
	move(file, "aside");
	for (int i = 0; i < 2; i++) {
		restart("first");
		until(is_checked, NULL, "its check");
		UNIT_EQUAL(supervisor->list[0]->operations[0].did, QD_DID_BAD);
		UNIT_OK(of("web")->group.is != QD_GROUP_IS_OFFLINE);
	}
	move("aside", file);
	until(is_offline_in_time, NULL, "its stop");
	UNIT_OK(!is_there("web.server.up"));
	end();
}

static void without_its_agent(void)
{
	begin();
	start_with("");
	needs_for_its_stop("script");
}

static void is_offline_without_its_agent(const char *boot)
{
	move("script", "aside");
	restart(boot);
	becomes("web", QD_GROUP_IS_OFFLINE, 0);
}

static void after_its_stop(void)
{
	begin();
	start_with("");
	becomes("web", QD_GROUP_IS_OFFLINE, order(QD_ORDER_GROUP_STOP, "web", 0));
	is_offline_without_its_agent("first");
	end();
}

static void after_a_boot(void)
{
	begin();
	start_with("");
	is_offline_without_its_agent("second");
	becomes("web", QD_GROUP_IS_FAILED, order(QD_ORDER_GROUP_START, "web", 78));
	restart("second"); /* a start that was not executed has started nothing */
	becomes("web", QD_GROUP_IS_OFFLINE, 0);
	end();
}

/* The next runner is never told of the first script. */
static void stops_by_its_first_definition(const char *group)
{
	char other[sizeof path_text];
	begin();
	start_with("");
	put("other", "#!/bin/sh\nexit 7\n");
	(void)snprintf(other, sizeof other, "%s", path("other"));
	UNIT_EQUAL(chmod(other, 0755), 0);
	group_table_begin(&table);
	(void)group_table_group(&table, group);
	(void)group_table_script(&table, "server", other, "COLOUR=blue");
	put("web.server.stop.fails", "");
	restart("first");
	until(is_checked, NULL, "its check");
	restart("first");
	UNIT_EQUAL(unlink(path("web.server.stop.fails")), 0);
	if (UNIT_OK(qd_supervisor_find(supervisor, qd_group_id("web")) != NULL))
		until(is_offline_in_time, NULL, "its stop");
	UNIT_OK(!is_there("web.server.up"));
	UNIT_OK(!is_there("first/web.table") && !is_there("first/web:server"));
	end();
}

static void after_a_change(void)
{
	stops_by_its_first_definition("web");
	stops_by_its_first_definition("mail");
}

static bool has_restarted(const void *context)
{
	(void)context;
	return is_there("web.server.lived") && is_there("web.server.up") &&
	       of("web")->group.is == QD_GROUP_IS_ONLINE;
}

/* Within its stop_timeout, and its process is not killed before its stop. */
static void a_script_that_was_moved(void)
{
	char moved[sizeof path_text];
	begin();
	put("web.server.forks", "");
	start_with("");
	move("script", "moved");
	(void)snprintf(moved, sizeof moved, "%s", path("moved"));
	group_table_begin(&table);
	(void)group_table_group(&table, "web");
	(void)group_table_script(&table, "server", moved, "");
	send_table();
	until(has_restarted, NULL, "a stop and a start by the new path");
	end();
}

static void send_script(const char *file, enum qd_restart_action action)
{
	group_table_begin(&table);
	(void)group_table_group(&table, "web");
	struct qd_table_resource *r = group_table_script(&table, "server", file, "");
	r->rule.restart_action = action;
	r->rule.restart_threshold = 0;
	send_table();
}

static void a_path_that_was_mistyped(void)
{
	for (enum qd_restart_action action = QD_RESTART_NONE; action <= QD_RESTART_HERE; action++) {
		begin();
		start_with("");
		send_script("/no/such/script", action);
		becomes("web", QD_GROUP_IS_PARTIAL, turn);
		send_script(script, action);
		becomes("web", QD_GROUP_IS_ONLINE, turn);
		UNIT_OK(is_there("web.server.up"));
		end();
	}
}

static void the_rest_of_a_stuck_group_stops(void)
{
	static struct qd_record record;
	begin();
	(void)group_table_group(&table, "web");
	(void)group_table_script(&table, "disk", script, "");
	(void)group_table_script(&table, "server", script, "");
	send_table();
	becomes("web", QD_GROUP_IS_OFFLINE, 0);
	becomes("web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 77));
	(void)qd_supervisor_save(supervisor, &record);
	record.groups[0].turn = 0;
	record.groups[0].lifecycle.online = 1;
	record.groups[0].lifecycle.stuck = 2;
	qd_machine_close(&machine);
	qd_machine_open(&machine, strrchr(dir, '/') + 1);
	told_count = 0;
	send_table();
	qd_supervisor_begin(supervisor, &record, rig_now());
	becomes("web", QD_GROUP_IS_OFFLINE, 0);
	UNIT_TEXT(deeds(), "start disk, start server, stop server, stop disk");
	end();
}

static void a_hand_over_during_a_suspension(void)
{
	static struct qd_record request, record;
	begin();
	(void)group_table_group(&table, "web");
	group_table_command(&table, "server", (const char *const[]){"/bin/sleep", "1000", NULL})
		->rule.suspend_by = QD_SUSPEND_FREEZE;
	send_table();
	becomes("web", QD_GROUP_IS_OFFLINE, 0);
	becomes("web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 77));
	struct qd_instance *web = supervisor->list[0];
	qd_instance_suspend(web, rig_now());
	UNIT_OK(web->lifecycle.suspended && web->armed);
	UNIT_OK(!qd_supervisor_answer(supervisor, &request, &record, rig_now()));
	UNIT_OK(web->lifecycle.wanted);
	end();
}

static bool is_restarting(const void *context)
{
	(void)context;
	return supervisor->list[0]->lifecycle.resources[0].state != QD_RESOURCE_ONLINE;
}

static void a_check_without_its_agent(void)
{
	struct qd_stall *stall = &supervisor->env.stall;
	begin();
	(void)group_table_group(&table, "web");
	group_table_script(&table, "server", script, "")->rule.is_alive_interval = qd_span_ms(3600000);
	send_table();
	becomes("web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 77));
	until(has_no_call, NULL, "the end of the last call");
	qd_stall_begun(stall, qd_stall_who(1, 0), QD_MONO_ZERO);
	move("script", "aside");
	UNIT_EQUAL(qd_instance_check_now(supervisor->list[0], 1, rig_now()), 1);
	until(is_restarting, NULL, "its failure");
	UNIT_OK(supervisor->list[0]->lifecycle.resources[0].broken);
	UNIT_EQUAL(stall->unanswered[0].who, qd_stall_who(1, 0));
	move("aside", "script");
	end();
}

static const struct unit_test TESTS[] = {
	{"a check that was not executed ends no stall", a_check_without_its_agent},
	{"a hand-over does not turn a suspension into a stop", a_hand_over_during_a_suspension},
	{"the rest of a stuck group stops when the next quorumd gets it", the_rest_of_a_stuck_group_stops},
	{"a group that was changed or removed meanwhile is stopped as it was started", after_a_change},
	{"a script that was moved is stopped by its new path at once", a_script_that_was_moved},
	{"a resource that was given up for a mistyped path starts by the right one",
	 a_path_that_was_mistyped},
	{"what was started is not proved to be stopped while its agent is missing", without_its_agent},
	{"what was proved to be stopped needs no agent", after_its_stop},
	{"nor does what was not started since the boot", after_a_boot},
};

int main(void)
{
	return unit_run("t_supervisor_restart", TESTS, UNIT_COUNT(TESTS));
}
