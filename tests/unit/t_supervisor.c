/* SPDX-License-Identifier: Apache-2.0 */
/* Groups of scripts on this machine, with real processes. */
#include "unit.h"

#include "unit/supervisor_web.h"

#define NOT_STOPPED                                                                                          \
	"server: monitor: exit status 7, not stopped by the cluster (\"quorumctl group stop web\" does "     \
	"that)"

static void starts_and_stops_in_order(void)
{
	begin_online();
	UNIT_TEXT(deeds(), "start disk, start server");
	UNIT_TEXT(text_of("web.disk.up"), "alpha 77 red\n");
	UNIT_TEXT(text_of("web.server.up"), "alpha 77 \n");
	UNIT_EQUAL(of("web")->group.count, 2);
	UNIT_EQUAL(of("web")->group.states[1], QD_RESOURCE_ONLINE);
	becomes("web", QD_GROUP_IS_OFFLINE, order(QD_ORDER_GROUP_STOP, "web", 0));
	UNIT_TEXT(deeds(), "start disk, start server, stop server, stop disk");
	end();
}

static bool has_restarted(const void *context)
{
	(void)context;
	return strcmp(deeds(), "start disk, start server, stop server, start server") == 0 &&
	       of("web")->group.is == QD_GROUP_IS_ONLINE;
}

static void restarts_in_place(void)
{
	begin();
	add_group("web", "");
	table.resources[1].rule.is_alive_interval = qd_span_ms(20);
	send_table();
	becomes("web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 77));
	UNIT_EQUAL(unlink(path("web.server.up")), 0);
	until(has_restarted, NULL, "another start");
	UNIT_TEXT(of("web")->text, NOT_STOPPED);
	UNIT_EQUAL(of("web")->group.culprit, 1);
	end();
}

static void gives_up(void)
{
	begin();
	add_group("web", "");
	put("web.server.start.fails", "");
	send_table();
	becomes("web", QD_GROUP_IS_FAILED, order(QD_ORDER_GROUP_START, "web", 77));
	UNIT_TEXT(of("web")->text, "server: start: exit status 5");
	UNIT_EQUAL(of("web")->group.culprit, 1);
	UNIT_EQUAL(of("web")->group.states[1], QD_RESOURCE_FAILED);
	UNIT_TEXT(deeds(), "start disk, start server, stop server, start server, stop server, stop disk");
	/* A newer start is another chance. */
	UNIT_EQUAL(unlink(path("web.server.start.fails")), 0);
	becomes("web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 78));
	UNIT_TEXT(of("web")->text, "");
	end();
}

static void kills_what_hangs(void)
{
	begin();
	add_group("web", "");
	put("web.server.start.hangs", "");
	put("web.disk.stop.hangs", "");
	send_table();
	const uint64_t start = order(QD_ORDER_GROUP_START, "web", 77);
	hangs_too_long("web.server.start.hangs");
	becomes("web", QD_GROUP_IS_ONLINE, start);
	UNIT_TEXT(of("web")->text, "server: start took longer than 20 s");
	const uint64_t stop = order(QD_ORDER_GROUP_STOP, "web", 0);
	hangs_too_long("web.disk.stop.hangs");
	becomes("web", QD_GROUP_IS_OFFLINE, stop);
	end();
}

static bool is_alive(const char *file)
{
	const long pid = strtol(text_of(file), NULL, 10);
	return UNIT_OK(pid > 1) && kill((pid_t)pid, 0) == 0;
}

/* Each has a daemon that left its session, lost its parent, and does not care for SIGTERM. */
static void finds_daemons(void)
{
	begin();
	add_group("web", "");
	add_group("mail", "");
	put("web.server.forks", "");
	put("mail.server.forks", "");
	send_table();
	const uint64_t web = order(QD_ORDER_GROUP_START, "web", 77);
	const uint64_t mail = order(QD_ORDER_GROUP_START, "mail", 78);
	becomes("web", QD_GROUP_IS_ONLINE, web);
	becomes("mail", QD_GROUP_IS_ONLINE, mail);
	UNIT_OK(is_alive("web.server.pid") && is_alive("mail.server.pid"));
	becomes("web", QD_GROUP_IS_OFFLINE, order(QD_ORDER_GROUP_STOP, "web", 0));
	UNIT_OK(!is_alive("web.server.pid") && is_alive("mail.server.pid"));
	UNIT_EQUAL(of("mail")->group.is, QD_GROUP_IS_ONLINE);
	end();
	UNIT_OK(!is_there("mail.server.pid"));
}

static void lease_ends(void)
{
	begin();
	add_group("web", "");
	add_group("mail", "");
	send_table();
	UNIT_TEXT(deeds(), "");
	const uint64_t web = order(QD_ORDER_GROUP_START, "web", 77);
	const uint64_t mail = order(QD_ORDER_GROUP_START, "mail", 78);
	becomes("web", QD_GROUP_IS_ONLINE, web);
	becomes("mail", QD_GROUP_IS_ONLINE, mail);
	UNIT_OK(!qd_supervisor_is_urgent(supervisor));
	supervisor->lease = (struct qd_window){rig_now(), qd_mono_add(rig_now(), qd_span_ms(LIMIT_MS))};
	qd_supervisor_poll(supervisor, rig_now());
	UNIT_OK(qd_supervisor_is_urgent(supervisor));
	becomes("web", QD_GROUP_IS_OFFLINE, web);
	becomes("mail", QD_GROUP_IS_OFFLINE, mail);
	UNIT_OK(!stop_failed && !qd_supervisor_is_urgent(supervisor));
	/* A start waits for the next one, or is called off. */
	(void)order(QD_ORDER_GROUP_START, "mail", 80);
	const uint64_t start = order(QD_ORDER_GROUP_START, "web", 79);
	becomes("mail", QD_GROUP_IS_OFFLINE, order(QD_ORDER_GROUP_STOP, "mail", 0));
	UNIT_EQUAL(of("web")->turn, web);
	lease(2 * LIMIT_MS, 3 * LIMIT_MS);
	becomes("web", QD_GROUP_IS_ONLINE, start);
	UNIT_EQUAL(of("mail")->group.is, QD_GROUP_IS_OFFLINE);
	end();
}

static bool has_failed(const void *context)
{
	(void)context;
	return stop_failed;
}

static void lease_ends_in_vain(void)
{
	begin_online();
	put("web.server.stop.fails", "");
	supervisor->lease = (struct qd_window){rig_now(), qd_mono_add(rig_now(), qd_span_ms(300))};
	until(has_failed, NULL, "the report that it has not stopped");
	UNIT_OK(of("web")->group.is != QD_GROUP_IS_OFFLINE);
	UNIT_OK(strstr(machine.overdue, "web") != NULL);
	/* It is tried on and on. */
	UNIT_EQUAL(unlink(path("web.server.stop.fails")), 0);
	becomes("web", QD_GROUP_IS_OFFLINE, 1);
	end();
}

/* Time passes only while no script runs, so a slow machine costs none of the last second. */
static bool is_down_in_own_time(const void *context)
{
	const struct qd_instance *k = supervisor->list[0];
	(void)context;
	if (of("web")->group.is == QD_GROUP_IS_OFFLINE)
		return true;
	if (k->operations[0].phase == QD_OPERATION_IDLE && k->operations[1].phase == QD_OPERATION_IDLE)
		stands_at = qd_mono_max(stands_at, qd_supervisor_deadline(supervisor));
	else if (k->operations[0].phase == QD_OPERATION_LEAVING ||
		 k->operations[1].phase == QD_OPERATION_LEAVING)
		stands_at = qd_mono_add(stands_at, qd_span_ms(1));
	return false;
}

/* The stop hangs, and the lease ends before its own time to stop does. */
static void lease_hurries(void)
{
	begin_online();
	put("web.server.stop.hangs", "");
	supervisor->lease = (struct qd_window){rig_now(), qd_mono_add(rig_now(), qd_span_ms(15000))};
	until(is_gone, "web.server.stop.hangs", "a stop that hangs");
	stands_at = supervisor->kill_at;
	until(is_down_in_own_time, NULL, "the end of the group");
	UNIT_OK(!stop_failed);
	end();
}

static void sleeps_through_its_lease(void)
{
	begin_online();
	const struct qd_mono now = rig_now();
	supervisor->lease = (struct qd_window){{now.ns - 40000000000u}, {now.ns - 20000000000u}};
	becomes("web", QD_GROUP_IS_OFFLINE, 1);
	UNIT_OK(!stop_failed);
	UNIT_TEXT(deeds(), "start disk, start server, stop server, stop disk");
	end();
}

static void table_changes(void)
{
	begin();
	add_group("web", "COLOUR=red");
	add_group("mail", "COLOUR=red");
	add_group("old", "COLOUR=red");
	send_table();
	const uint64_t web = order(QD_ORDER_GROUP_START, "web", 77);
	const uint64_t mail = order(QD_ORDER_GROUP_START, "mail", 77);
	const uint64_t old = order(QD_ORDER_GROUP_START, "old", 77);
	becomes("web", QD_GROUP_IS_ONLINE, web);
	becomes("mail", QD_GROUP_IS_ONLINE, mail);
	becomes("old", QD_GROUP_IS_ONLINE, old);
	group_table_begin(&table);
	add_group("new", "");
	add_group("mail", "COLOUR=blue");
	add_group("web", "COLOUR=red");
	table.resources[5].rule.check_timeout = qd_span_ms(3000);
	told_count = 0;
	send_table();
	becomes("old", QD_GROUP_IS_OFFLINE, old);
	becomes("new", QD_GROUP_IS_OFFLINE, 0);
	becomes("mail", QD_GROUP_IS_ONLINE, mail);
	becomes("web", QD_GROUP_IS_ONLINE, web);
	UNIT_EQUAL(supervisor->count, 3);
	UNIT_OK(is_there("web.disk.up") && !is_there("old.disk.up"));
	UNIT_TEXT(text_of("mail.disk.up"), "alpha 77 blue\n");
	UNIT_TEXT(text_of("web.disk.up"), "alpha 77 red\n");
	end();
}

static void resource_changes(void)
{
	begin_online();
	group_table_begin(&table);
	(void)group_table_group(&table, "web");
	(void)group_table_script(&table, "disk", script, "COLOUR=red");
	(void)group_table_script(&table, "address", script, "");
	(void)group_table_script(&table, "server", script, "COLOUR=blue");
	told_count = 0;
	send_table();
	becomes("web", QD_GROUP_IS_STARTING, 1);
	becomes("web", QD_GROUP_IS_ONLINE, 1);
	UNIT_TEXT(deeds(), "start disk, start server, stop server, start address, start server");
	UNIT_TEXT(text_of("web.server.up"), "alpha 77 blue\n");
	/* Another order in the table, and one less: nobody is touched that stays. */
	group_table_begin(&table);
	(void)group_table_group(&table, "web");
	(void)group_table_script(&table, "server", script, "COLOUR=blue");
	(void)group_table_script(&table, "disk", script, "COLOUR=red");
	table.resources[0].rule.needs = 2;
	table.resources[1].rule.needs = 0;
	told_count = 0;
	send_table();
	becomes("web", QD_GROUP_IS_STARTING, 1);
	becomes("web", QD_GROUP_IS_ONLINE, 1);
	UNIT_TEXT(deeds(), "start disk, start server, stop server, start address, start server, stop server, "
			   "stop address, start server");
	end();
}

/* A start is obeyed with the definition that was sent before it, whatever still runs by the one before. */
static void start_follows_the_table(void)
{
	begin_online();
	group_table_begin(&table);
	add_group("web", "COLOUR=blue");
	send_table();
	becomes("web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 78));
	UNIT_TEXT(text_of("web.disk.up"), "alpha 78 blue\n");
	UNIT_TEXT(deeds(), "start disk, start server, stop server, stop disk, start disk, start server");
	/* And what was started under another token is no part of a start. */
	becomes("web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 79));
	UNIT_TEXT(text_of("web.server.up"), "alpha 79 \n");
	end();
}

static void finds_what_runs(void)
{
	begin();
	add_group("web", "");
	put("web.disk.up", "of an earlier time");
	send_table();
	becomes("web", QD_GROUP_IS_OFFLINE, 0);
	UNIT_TEXT(deeds(), "stop disk");
	end();
}

static bool is_at_work(const void *context)
{
	return !qd_instance_is_down(supervisor->list[0]) != (context != NULL);
}

/* quorumd does not read for a while: it is told how things are then, and not what they were. */
static void tells_the_newest(void)
{
	begin();
	add_group("web", "");
	send_table();
	becomes("web", QD_GROUP_IS_OFFLINE, 0);
	deaf = true;
	const uint64_t start = order(QD_ORDER_GROUP_START, "web", 77);
	until(is_at_work, NULL, "the start");
	const uint64_t stop = order(QD_ORDER_GROUP_STOP, "web", 0);
	until(is_at_work, "not", "the end");
	UNIT_EQUAL(of("web")->turn, 0);
	UNIT_OK(start < stop);
	deaf = false;
	turn_once();
	UNIT_EQUAL(of("web")->turn, stop);
	UNIT_EQUAL(of("web")->group.is, QD_GROUP_IS_OFFLINE);
	UNIT_OK(qd_machine_next_message(&machine) == NULL);
	end();
}

/* Monitor is not asked while a process of the resource lives. */
static void looks_at_processes(void)
{
	begin();
	add_group("web", "");
	table.resources[1].rule.looks_alive_interval = qd_span_ms(5);
	put("web.server.forks", "");
	send_table();
	becomes("web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 77));
	const size_t len = strlen(text_of("log"));
	const struct qd_mono later = qd_mono_add(rig_now(), qd_span_ms(100));
	until(has_come, &later, "a while with some looks");
	UNIT_EQUAL(strlen(text_of("log")), len);
	/* It ends, and so somebody has to be asked. */
	UNIT_EQUAL(unlink(path("web.server.up")), 0);
	UNIT_EQUAL(kill(-(pid_t)strtol(text_of("web.server.pid"), NULL, 10), SIGKILL), 0);
	until(has_restarted, NULL, "another start");
	end();
}

static void begin_slow_check(void)
{
	begin();
	add_group("web", "");
	table.resources[1].rule.is_alive_interval = qd_span_ms(20);
	table.resources[1].rule.slow_checks = 1;
	put("web.server.forks", "");
	send_table();
	becomes("web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 77));
	put("web.server.monitor.hangs", "");
	until(is_gone, "web.server.monitor.hangs", "a check that hangs");
}

static bool says(const void *text)
{
	return strcmp(of("web")->text, text) == 0;
}

static void survives_a_slow_check(void)
{
	begin_slow_check();
	time_passes(GROUP_TABLE_TIMEOUT_MS);
	until(says, "server: monitor took longer than 20 s, 1 of 1 in a row that may", "word of it");
	until(says, "", "its end");
	UNIT_EQUAL(of("web")->group.is, QD_GROUP_IS_ONLINE);
	UNIT_OK(is_alive("web.server.pid"));
	UNIT_TEXT(deeds(), "start disk, start server");
	end();
}

static void stops_during_a_check(void)
{
	begin_slow_check();
	becomes("web", QD_GROUP_IS_OFFLINE, order(QD_ORDER_GROUP_STOP, "web", 0));
	UNIT_TEXT(text_of("web.server.lived"), "yes\n");
	end();
}

/* With no check due for an hour. */
static void notices_an_end(void)
{
	begin();
	add_group("web", "");
	table.resources[1].rule.is_alive_interval = qd_span_ms(3600000);
	put("web.server.forks", "");
	send_table();
	becomes("web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 77));
	UNIT_EQUAL(kill(-(pid_t)strtol(text_of("web.server.pid"), NULL, 10), SIGKILL), 0);
	until(has_restarted, NULL, "another start");
	UNIT_TEXT(of("web")->text, NOT_STOPPED);
	end();
}

static bool is_checked_again(const void *context)
{
	(void)context;
	return is_there("web.server.left");
}

static bool has_left_nothing(const void *context)
{
	const long pid = strtol(text_of("web.server.left"), NULL, 10);
	(void)context;
	return pid > 1 && kill((pid_t)pid, 0) != 0;
}

/* Or they pile up, and the resource seems to live. */
static void tidies_up_after_checks(void)
{
	begin();
	add_group("web", "");
	table.resources[1].rule.is_alive_interval = qd_span_ms(3600000);
	table.resources[1].rule.looks_alive_interval = qd_span_ms(20);
	put("web.server.monitor.leaves", "");
	send_table();
	becomes("web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 77));
	UNIT_EQUAL(unlink(path("web.server.left")), 0);
	until(is_checked_again, NULL, "another check");
	UNIT_EQUAL(unlink(path("web.server.monitor.leaves")), 0);
	until(has_left_nothing, NULL, "the end of what the check has left");
	UNIT_EQUAL(of("web")->group.is, QD_GROUP_IS_ONLINE);
	end();
}

static bool is_lived_in(const void *scope)
{
	return !qd_scope_is_empty(&machine.scopes, scope);
}

static void tidies_up(void)
{
	static const char *const SLEEP[] = {"/bin/sleep", "1000", NULL};
	static const char *const NOTHING[] = {NULL};
	const struct qd_process_start how = {.argv = SLEEP, .variables = NOTHING, .output_fd = -1};
	if (!begin_in_cgroups())
		return;
	const pid_t pid = qd_scope_spawn(&machine.scopes, "old:server", &how);
	int status = 0;
	UNIT_OK(pid > 0);
	until(is_lived_in, "old:server", "a process of the old group");
	add_group("web", "");
	send_table();
	UNIT_OK(waitpid(pid, &status, 0) == pid && WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL);
	end();
}

static void knows_no_such_group(void)
{
	begin();
	becomes("web", QD_GROUP_IS_OFFLINE, order(QD_ORDER_GROUP_STOP, "web", 0));
	becomes("web", QD_GROUP_IS_OFFLINE, order(QD_ORDER_GROUP_START, "web", 77));
	UNIT_TEXT(of("web")->text, "not started: it is not in the configuration");
	UNIT_EQUAL(supervisor->count, 0);
	end();
}

static void refuses_what_is_no_table(void)
{
	static const uint8_t NONE[4096];
	enum { SEALS = F_SEAL_WRITE | F_SEAL_SHRINK | F_SEAL_GROW | F_SEAL_SEAL };
	char why[128] = "";
	begin_online();
	struct qd_table *t = group_table_make(&table);
	const int fds[] = {-1, sealed(NONE, sizeof NONE, SEALS), sealed(t, t->bytes - 8, SEALS),
			   sealed(t, t->bytes, SEALS & ~F_SEAL_WRITE),
			   sealed(t, t->bytes, SEALS & ~F_SEAL_SHRINK)};
	for (size_t i = 0; i < UNIT_COUNT(fds); i++) {
		unit_case("table %zu", i);
		UNIT_OK(!qd_machine_table(&machine, fds[i], rig_now(), why, sizeof why));
		UNIT_OK(why[0] != '\0');
		if (fds[i] >= 0)
			(void)close(fds[i]);
	}
	free(t);
	turn_once();
	UNIT_EQUAL(of("web")->group.is, QD_GROUP_IS_ONLINE);
	end();
}

/* What depends on how processes are told apart: as on older kernels, which have no cgroup.kill, and without cgroups. */
/* As pam_systemd does for su(1). */
static void finds_daemons_in_sessions(void)
{
	char procs[QD_CGROUP_PATH_MAX];
	if (!begin_in_cgroups())
		return;
	add_group("web", "");
	put("web.server.forks", "");
	send_table();
	becomes("web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 77));
	(void)snprintf(procs, sizeof procs, "%s/../cgroup.procs", machine.scopes.cgroups.folder);
	const int fd = open(procs, O_WRONLY | O_CLOEXEC);
	UNIT_OK(dprintf(fd, "%s", text_of("web.server.pid")) > 0);
	(void)close(fd);
	qd_instance_hurry(supervisor->list[0], rig_now());
	becomes("web", QD_GROUP_IS_OFFLINE, turn);
	UNIT_OK(!is_alive("web.server.pid"));
	end();
}

static void again_elsewhere(void)
{
	for (scopes = OLD_CGROUPS; scopes <= GUARDS; scopes++) {
		unit_case("rooms of kind %d", (int)scopes);
		starts_and_stops_in_order();
		kills_what_hangs();
		finds_daemons();
		lease_ends();
		notices_an_end();
	}
	scopes = CGROUPS;
}

static const struct unit_test TESTS[] = {
	{"resources start in their order, and stop in the reverse", starts_and_stops_in_order},
	{"one that ended is started again in place", restarts_in_place},
	{"a group whose start keeps failing is given up, and says why", gives_up},
	{"a start and a stop that hang are killed", kills_what_hangs},
	{"a daemon that escaped is found and killed, and no other group's", finds_daemons},
	{"so is one that was moved to another cgroup", finds_daemons_in_sessions},
	{"the end of the lease stops all, and nothing starts until there is a newer one", lease_ends},
	{"what did not stop in time is reported, and stopped later", lease_ends_in_vain},
	{"what hangs when the lease is over is killed in time", lease_hurries},
	{"a machine that slept through its time to stop has it again", sleeps_through_its_lease},
	{"a new table touches the groups that it changes, and no others", table_changes},
	{"and of a group only the resources that it changes, and what needs them", resource_changes},
	{"a start waits for the newest definition, and for what an earlier start left",
	 start_follows_the_table},
	{"quorumd is told how a group is now, however long it did not read", tells_the_newest},
	{"a quick check looks at processes first", looks_at_processes},
	{"a check that takes too long is ended, and not the service", survives_a_slow_check},
	{"a stop during a check is still a stop", stops_during_a_check},
	{"a service that ends is noticed at once", notices_an_end},
	{"what ran before this process is stopped", finds_what_runs},
	{"what an earlier process left of groups that are gone is killed", tidies_up},
	{"what a check leaves behind is ended with it", tidies_up_after_checks},
	{"an order to a group that is not there is answered", knows_no_such_group},
	{"what is no table changes nothing", refuses_what_is_no_table},
	{"all that on an older kernel, and without cgroups", again_elsewhere},
};

int main(void)
{
	return unit_run("t_supervisor", TESTS, UNIT_COUNT(TESTS));
}
