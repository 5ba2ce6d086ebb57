/* SPDX-License-Identifier: Apache-2.0 */
/* OCF agents: those of Debian's resource-agents, in a network namespace, and one that the test writes. */
#include "unit/unit.h"

#include "runner/machine/machine.h"
#include "unit/supervisor_rig.h"

#include <sched.h>

static struct qd_table_resource *begin_agent(const char *agent, const char *parameter)
{
	begin();
	(void)group_table_group(&table, "web");
	return group_table_agent(&table, "server", QD_AGENT_OCF, agent, parameter);
}

static uint64_t go(void)
{
	send_table();
	becomes("web", QD_GROUP_IS_OFFLINE, 0);
	return order(QD_ORDER_GROUP_START, "web", 77);
}

static bool is_installed(void)
{
	if (access("/usr/lib/ocf/resource.d/heartbeat/IPaddr2", X_OK) == 0)
		return true;
	unit_skip("resource-agents is not installed");
	return false;
}

/* In this namespace. */
static bool shell(const char *command)
{
	int status = -1;
	const pid_t pid = fork();
	if (pid == 0) {
		(void)execl("/bin/sh", "sh", "-c", command, NULL);
		_exit(127);
	}
	return pid > 0 && waitpid(pid, &status, 0) == pid && status == 0;
}

static bool has_address(void)
{
	return shell("ip -o address show dev lo | grep -q ' 10.9.8.7/32 '");
}

static bool has_restarted(const void *context)
{
	(void)context;
	return of("web")->group.culprit == 0 && of("web")->group.is == QD_GROUP_IS_ONLINE;
}

static void keeps_an_address(void)
{
	if (!is_installed())
		return;
	struct qd_table_resource *r = begin_agent("heartbeat:IPaddr2", "ip=10.9.8.7");
	r->parameters = group_table_text(&table, "ip=10.9.8.7");
	(void)group_table_text(&table, "nic=lo");
	(void)group_table_text(&table, "cidr_netmask=32");
	(void)group_table_text(&table, "");
	r->rule.is_alive_interval = qd_span_ms(100);
	becomes("web", QD_GROUP_IS_ONLINE, go());
	UNIT_OK(has_address());
	UNIT_OK(shell("ip address del 10.9.8.7/32 dev lo"));
	until(has_restarted, NULL, "another start");
	UNIT_OK(strstr(of("web")->text, "server: monitor: exit status 7") != NULL);
	UNIT_OK(has_address());
	becomes("web", QD_GROUP_IS_OFFLINE, order(QD_ORDER_GROUP_STOP, "web", 0));
	UNIT_OK(!has_address());
	end();
}

/* It writes down how it is called, and exits with what the file says. */
static const char AGENT[] =
	"#!/bin/sh\n"
	"D=${OCF_ROOT}; R=$OCF_RESKEY_CRM_meta_interval\n"
	"[ $1 != monitor ] || [ $R != 0 ] || R=probe\n"
	"echo \"$1 $OCF_RESKEY_colour $OCF_RESOURCE_INSTANCE $OCF_CHECK_LEVEL $R\" >>$D/calls\n"
	"[ ! -e $D/$1.says ] || exit $(cat $D/$1.says)\n"
	"case $1 in start) : >$D/up ;; stop) rm -f $D/up ;; monitor) [ -e $D/up ] || exit 7 ;; esac\n";

static struct qd_table_resource *begin_own(void)
{
	struct qd_table_resource *r = begin_agent("own:agent", "colour=dark red");
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread */
	UNIT_EQUAL(setenv("OCF_ROOT", dir, 1), 0);
	UNIT_EQUAL(mkdir(path("resource.d"), 0755), 0);
	UNIT_EQUAL(mkdir(path("resource.d/own"), 0755), 0);
	put("resource.d/own/agent", AGENT);
	UNIT_EQUAL(chmod(path("resource.d/own/agent"), 0755), 0);
	return r;
}

static void end_own(void)
{
	end();
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread */
	UNIT_EQUAL(unsetenv("OCF_ROOT"), 0);
}

static bool was_checked(const void *context)
{
	return strstr(text_of("calls"), context) != NULL;
}

static void calls_by_the_standard(void)
{
	struct qd_table_resource *r = begin_own();
	r->rule.is_alive_interval = qd_span_ms(30);
	r->rule.looks_alive_interval = qd_span_ms(20);
	r->rule.check_depth = 10;
	becomes("web", QD_GROUP_IS_ONLINE, go());
	UNIT_TEXT(text_of("calls"), "monitor dark red server@web 0 probe\nstart dark red server@web 0 0\n");
	until(was_checked, "monitor dark red server@web 10 30\n", "a thorough check");
	until(was_checked, "monitor dark red server@web 0 20\n", "a quick check");
	becomes("web", QD_GROUP_IS_OFFLINE, order(QD_ORDER_GROUP_STOP, "web", 0));
	UNIT_OK(strstr(text_of("calls"),
		       "stop dark red server@web 0 0\nmonitor dark red server@web 0 probe\n") != NULL);
	end_own();
}

/* 8: it runs, promoted. 9: that has failed. 1: nobody knows, and so it is not offline. */
static void understands_its_words(void)
{
	begin_own()->rule.is_alive_interval = qd_span_ms(20);
	becomes("web", QD_GROUP_IS_ONLINE, go());
	put("monitor.says", "8");
	const struct qd_mono later = qd_mono_add(rig_now(), qd_span_ms(150));
	until(has_come, &later, "some checks");
	UNIT_EQUAL(of("web")->group.is, QD_GROUP_IS_ONLINE);
	put("monitor.says", "9");
	until(was_checked, "stop", "the stop of what has failed");
	UNIT_TEXT(of("web")->text, "server: monitor: exit status 9");
	UNIT_EQUAL(unlink(path("monitor.says")), 0);
	end_own();
}

static void is_not_offline_by_an_error(void)
{
	(void)begin_own();
	becomes("web", QD_GROUP_IS_ONLINE, go());
	put("monitor.says", "1");
	const uint64_t stop = order(QD_ORDER_GROUP_STOP, "web", 0);
	time_passes(GROUP_TABLE_TIMEOUT_MS);
	until(is_stuck, "web", "a group that is stuck");
	UNIT_EQUAL(unlink(path("monitor.says")), 0);
	becomes("web", QD_GROUP_IS_OFFLINE, stop);
	end_own();
}

static const struct unit_test TESTS[] = {
	{"IPaddr2 keeps an address", keeps_an_address},
	{"an agent is called as the standard says", calls_by_the_standard},
	{"its exit statuses are understood", understands_its_words},
	{"without the word that it does not run it is stuck", is_not_offline_by_an_error},
};

int main(void)
{
	if (unshare(CLONE_NEWNET) != 0 || !shell("ip link set lo up")) {
		(void)printf("no network namespace\nt_agent_ocf: 0 passed, 0 failed, 1 skipped\n");
		return 0;
	}
	return unit_run("t_agent_ocf", TESTS, UNIT_COUNT(TESTS));
}
