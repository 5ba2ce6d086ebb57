/* SPDX-License-Identifier: Apache-2.0 */
/* What a person orders about single resources, with real processes. */
#include "supervisor_rig.h"

/* disk, and server that needs it. */
static void add_group(void)
{
	(void)group_table_group(&table, "web");
	(void)group_table_script(&table, "disk", script, "");
	(void)group_table_script(&table, "server", script, "");
}

static void order_resource(enum qd_order_kind kind, const char *resource)
{
	const struct qd_order o = {.kind = kind,
				   .group = qd_group_id("web"),
				   .resource = resource != NULL ? qd_group_id(resource) : 0};
	qd_machine_order(&machine, &o, rig_now());
}

static void begin_online(void)
{
	begin();
	add_group();
	send_table();
	becomes("web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 77));
	UNIT_EQUAL(unlink(path("log")), 0);
}

static bool did(const void *context)
{
	return strcmp(deeds(), context) == 0;
}

/* A table with other wishes is all it takes. */
static void stops_one_by_hand(void)
{
	begin_online();
	table.resources[0].rule.off = 1;
	send_table();
	until(did, "stop server, stop disk", "the stop of what needs it first");
	becomes("web", QD_GROUP_IS_ONLINE, turn);
	UNIT_EQUAL(of("web")->group.states[0], QD_RESOURCE_OFFLINE);
	table.resources[0].rule.off = 0;
	send_table();
	until(did, "stop server, stop disk, start disk, start server", "the start");
	becomes("web", QD_GROUP_IS_ONLINE, turn);
	end();
}

static void fails_by_hand(void)
{
	begin_online();
	order_resource(QD_ORDER_RESOURCE_FAIL, "disk");
	until(did, "stop server, stop disk, start disk, start server", "a restart in place");
	becomes("web", QD_GROUP_IS_ONLINE, turn);
	UNIT_TEXT(of("web")->text, "disk: failed by hand");
	order_resource(QD_ORDER_RESOURCE_RESET, "disk");
	turn_once();
	UNIT_TEXT(of("web")->text, "");
	order_resource(QD_ORDER_RESOURCE_FAIL, "disk"); /* the first one again */
	becomes("web", QD_GROUP_IS_STARTING, turn);
	becomes("web", QD_GROUP_IS_ONLINE, turn);
	order_resource(QD_ORDER_RESOURCE_FAIL, "disk");
	becomes("web", QD_GROUP_IS_FAILED, turn);
	order_resource(QD_ORDER_RESOURCE_FAIL, "disk"); /* what is down cannot fail */
	order_resource(QD_ORDER_RESOURCE_FAIL, "dusk");
	becomes("web", QD_GROUP_IS_FAILED, turn);
	end();
}

/* More often than failures would be tolerated. */
static void restarts_by_hand(void)
{
	begin_online();
	for (int i = 0; i < 3; i++) {
		order_resource(QD_ORDER_RESOURCE_RESTART, i == 0 ? NULL : "disk");
		becomes("web", QD_GROUP_IS_STARTING, turn);
		becomes("web", QD_GROUP_IS_ONLINE, turn);
		UNIT_TEXT(deeds(), "stop server, stop disk, start disk, start server");
		UNIT_TEXT(of("web")->text, "");
		UNIT_EQUAL(unlink(path("log")), 0);
	}
	order_resource(QD_ORDER_RESOURCE_RESTART, "server");
	until(did, "stop server, start server", "a restart of one");
	end();
}

struct wanted_failure {
	const char *text;
	uint32_t count;
	uint32_t slow;
};

static bool is_told(const void *context)
{
	const struct wanted_failure *w = context;
	return failure.count == w->count && failure.slow == w->slow && strcmp(failure.text, w->text) == 0;
}

static void tells(const char *text, uint32_t count, uint32_t slow)
{
	const struct wanted_failure w = {.text = text, .count = count, .slow = slow};
	if (!until(is_told, &w, text))
		(void)printf("%" PRIu32 " times, %" PRIu32 " slow: %s\n", failure.count, failure.slow,
			     failure.text);
	UNIT_EQUAL(failure.group, qd_group_id("web"));
	UNIT_EQUAL(failure.resource, qd_group_id("server"));
}

/* How often, with the last words; a restart that was good forgets none, a person does. */
static void counts_failures(void)
{
	begin();
	add_group();
	failure = (struct qd_failure){0};
	put("web.server.start.fails", "looking\nno space left\n");
	send_table();
	becomes("web", QD_GROUP_IS_FAILED, order(QD_ORDER_GROUP_START, "web", 77));
	tells("start: exit status 5: no space left", 2, 0);
	UNIT_OK(failure.unix_ms > 0);
	UNIT_EQUAL(unlink(path("web.server.start.fails")), 0);
	becomes("web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 78));
	order_resource(QD_ORDER_RESOURCE_FAIL, "server");
	tells("failed by hand", 3, 0);
	order_resource(QD_ORDER_RESOURCE_RESET, NULL);
	tells("", 0, 0);
	end();
}

/* While it lasts. */
static void tells_of_slow_checks(void)
{
	begin();
	add_group();
	failure = (struct qd_failure){0};
	table.resources[1].rule.is_alive_interval = qd_span_ms(50);
	table.resources[1].rule.slow_checks = 5;
	send_table();
	becomes("web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 77));
	put("web.server.monitor.hangs", "");
	hangs_too_long("web.server.monitor.hangs");
	tells("", 0, 1);
	tells("", 0, 0);
	UNIT_EQUAL(of("web")->group.is, QD_GROUP_IS_ONLINE);
	end();
}

/* As mkdir() does in a cgroup, while a process that gets no processor has the kernel's lock. */
static void block(void *calls, struct qd_mono now)
{
	(void)now;
	++*(uint32_t *)calls;
	(void)poll(NULL, 0, QD_MACHINE_TURN_MS);
}

static void a_blocked_call_ends_the_turn(void)
{
	uint32_t calls = 0;
	begin();
	(void)group_table_group(&table, "web");
	(void)group_table_script(&table, "server", script, "");
	(void)group_table_group(&table, "mail");
	(void)group_table_script(&table, "server", script, "");
	send_table();
	machine.save = block;
	machine.save_context = &calls;
	qd_machine_work(&machine, rig_now());
	UNIT_EQUAL(calls, 1);
	UNIT_OK(qd_supervisor_is_due(supervisor));
	machine.save = NULL;
	becomes("web", QD_GROUP_IS_OFFLINE, 0);
	becomes("mail", QD_GROUP_IS_OFFLINE, 0);
	end();
}

/* The stop script must not find the service at work: another node may have the group by then. */
static void suspends_before_it_stops(void)
{
	if (!begin_in_cgroups())
		return;
	(void)group_table_group(&table, "web");
	struct qd_resource_rule *rule = &group_table_script(&table, "server", script, "")->rule;
	rule->suspend_by = QD_SUSPEND_FREEZE;
	rule->is_alive_interval = qd_span_ms(1000);
	put("web.server.forks", "");
	send_table();
	becomes("web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 77));
	put("web.server.monitor.hangs", "");
	time_passes(1000);
	until(is_gone, "web.server.monitor.hangs", "a check that hangs");
	(void)order(QD_ORDER_GROUP_SUSPEND, "web", 77);
	qd_supervisor_poll(supervisor, rig_now());
	const uint64_t stop = order(QD_ORDER_GROUP_STOP, "web", 77);
	qd_supervisor_poll(supervisor, rig_now());
	UNIT_OK(supervisor->list[0]->lifecycle.suspended);
	becomes("web", QD_GROUP_IS_OFFLINE, stop);
	end();
}

static bool has_ended_or_repeats(const void *group)
{
	return of(group)->group.is == QD_GROUP_IS_OFFLINE ||
	       supervisor->list[0]->operations[0].stop_count > 4;
}

static void address_stops_without_its_agent(void)
{
	const char *agent = "resource.d/quorumd/address";
	begin();
	(void)group_table_group(&table, "web");
	group_table_agent(&table, "address", QD_AGENT_OCF, "quorumd:address", "ip=192.0.2.77")
		->rule.suspend_by = QD_SUSPEND_AGENT;
	UNIT_EQUAL(setenv("OCF_ROOT", dir, 1), 0);
	UNIT_OK(mkdir(path("resource.d"), 0755) == 0 && mkdir(path("resource.d/quorumd"), 0755) == 0);
	put(agent, "#!/bin/sh\ncase $1 in start) : >$0.up ;; monitor) [ -e $0.up ] || exit 7 ;; esac\n");
	UNIT_EQUAL(chmod(path(agent), 0755), 0);
	send_table();
	becomes("web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 77));
	UNIT_EQUAL(unlink(path(agent)), 0); /* as if its disk had failed */
	const uint64_t stop = order(QD_ORDER_GROUP_STOP, "web", 77);
	until(has_ended_or_repeats, "web", "the end of the stop");
	UNIT_OK(of("web")->group.is == QD_GROUP_IS_OFFLINE && of("web")->turn == stop);
	put(agent, "#!/bin/sh\n[ $1 = stop ] || exit 7\n");
	UNIT_EQUAL(chmod(path(agent), 0755), 0);
	end();
	UNIT_EQUAL(unsetenv("OCF_ROOT"), 0);
}

static const struct unit_test TESTS[] = {
	{"a stop waits for the suspension of what was being checked", suspends_before_it_stops},
	{"an address is stopped although its agent cannot be executed", address_stops_without_its_agent},
	{"a call that the kernel has blocked ends the turn", a_blocked_call_ends_the_turn},
	{"failures are counted, with the last words, until a person forgets them", counts_failures},
	{"checks that only are slow are told while they are", tells_of_slow_checks},
	{"one that is stopped by hand stops with what needs it, and starts again", stops_one_by_hand},
	{"one that fails by hand is started again, and then its group is given up", fails_by_hand},
	{"a restart by hand keeps the order, and is no failure", restarts_by_hand},
};

int main(void)
{
	return unit_run("t_supervisor_resources", TESTS, UNIT_COUNT(TESTS));
}
