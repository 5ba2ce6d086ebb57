/* SPDX-License-Identifier: Apache-2.0 */
/* Units of systemd: quorum-agent on a bus of its own, with a manager that the test is. */
#include "unit/unit.h"

#include "drv/daemon.h"
#include "drv/systemd_mock.h"
#include "runner/machine/machine.h"

static struct qd_table_resource *begin_unit(const char *unit)
{
	begin();
	mock_begin();
	UNIT_OK(daemon_program("quorum-agent", machine.helper, sizeof machine.helper));
	(void)group_table_group(&table, "web");
	return group_table_agent(&table, "server", QD_AGENT_SYSTEMD, unit, "");
}

static uint64_t go(void)
{
	send_table();
	becomes("web", QD_GROUP_IS_OFFLINE, 0);
	return order(QD_ORDER_GROUP_START, "web", 77);
}

static bool is_alive(void)
{
	const long pid = strtol(text_of("unit.pid"), NULL, 10);
	return UNIT_OK(pid > 1) && kill((pid_t)pid, 0) == 0;
}

static void starts_and_stops(void)
{
	(void)begin_unit("web.service");
	becomes("web", QD_GROUP_IS_ONLINE, go());
	UNIT_OK(is_alive());
	becomes("web", QD_GROUP_IS_OFFLINE, order(QD_ORDER_GROUP_STOP, "web", 0));
	UNIT_OK(!is_alive());
	UNIT_TEXT(text_of("unit.log"), "start stop ");
	end();
}

static void runs_while_it_refreshes(void)
{
	(void)begin_unit("web.service");
	put("unit.refreshes", "");
	becomes("web", QD_GROUP_IS_ONLINE, go());
	UNIT_TEXT(text_of("unit.log"), "start ");
	end();
}

static bool has_restarted(const void *context)
{
	(void)context;
	return strcmp(text_of("unit.log"), "start stop start ") == 0 &&
	       of("web")->group.is == QD_GROUP_IS_ONLINE;
}

static void notices_an_end(void)
{
	begin_unit("web.service")->rule.looks_alive_interval = qd_span_ms(20);
	becomes("web", QD_GROUP_IS_ONLINE, go());
	UNIT_EQUAL(kill((pid_t)strtol(text_of("unit.pid"), NULL, 10), SIGKILL), 0);
	until(has_restarted, NULL, "another start");
	end();
}

static void fails_to_start(void)
{
	(void)begin_unit("web.service");
	put("unit.fails", "");
	becomes("web", QD_GROUP_IS_FAILED, go());
	UNIT_TEXT(of("web")->text, "server: start: exit status 1: web.service: StartUnit: the job ended as "
				   "\"failed\"; see: systemctl status web.service");
	end();
	/* one that is not there */
	(void)begin_unit("other.service");
	becomes("web", QD_GROUP_IS_FAILED, go());
	end();
}

/* The manager says that it is inactive: that is no proof. */
static void finds_what_a_stop_left(void)
{
	(void)begin_unit("web.service");
	becomes("web", QD_GROUP_IS_ONLINE, go());
	put("unit.leaves", "");
	becomes("web", QD_GROUP_IS_OFFLINE, order(QD_ORDER_GROUP_STOP, "web", 0));
	UNIT_OK(!is_alive());
	UNIT_TEXT(text_of("unit.log"), "start stop stop kill ");
	end();
}

static bool has_logged(const void *word)
{
	return strstr(text_of("unit.log"), word) != NULL;
}

static void kills_what_hangs(void)
{
	(void)begin_unit("web.service");
	becomes("web", QD_GROUP_IS_ONLINE, go());
	put("unit.hangs", "");
	const uint64_t stop = order(QD_ORDER_GROUP_STOP, "web", 0);
	until(has_logged, "stop", "a stop that hangs");
	time_passes(GROUP_TABLE_TIMEOUT_MS);
	becomes("web", QD_GROUP_IS_OFFLINE, stop);
	UNIT_OK(!is_alive());
	end();
}

/* Nobody can say whether it has stopped. */
static void is_stuck_without_a_manager(void)
{
	(void)begin_unit("web.service");
	becomes("web", QD_GROUP_IS_ONLINE, go());
	UNIT_EQUAL(kill(mock_manager, SIGSTOP), 0);
	(void)order(QD_ORDER_GROUP_STOP, "web", 0);
	time_passes(GROUP_TABLE_TIMEOUT_MS);
	until(is_stuck, "web", "a group that is stuck");
	UNIT_EQUAL(kill(mock_manager, SIGCONT), 0);
	becomes("web", QD_GROUP_IS_OFFLINE, turn);
	UNIT_OK(!is_alive());
	end();
}

static void counts_processes(void)
{
	struct qd_table_resource *r = begin_unit("web.service");
	r->rule.at_least = 2;
	r->rule.is_alive_interval = qd_span_ms(20);
	r->rule.restart_threshold = 0;
	becomes("web", QD_GROUP_IS_FAILED, go());
	end();
}

static const struct unit_test TESTS[] = {
	{"a unit is started and stopped", starts_and_stops},
	{"a unit that refreshes its extensions is running", runs_while_it_refreshes},
	{"one that ends is started again", notices_an_end},
	{"one that cannot be started has failed", fails_to_start},
	{"it is offline when no process is left, whatever its state", finds_what_a_stop_left},
	{"a stop that hangs is a kill in the end", kills_what_hangs},
	{"without an answer it is stuck, and not offline", is_stuck_without_a_manager},
	{"fewer processes than at_least are a failure", counts_processes},
};

int main(void)
{
	return unit_run("t_agent_systemd", TESTS, UNIT_COUNT(TESTS));
}
