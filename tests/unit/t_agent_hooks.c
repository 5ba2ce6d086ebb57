/* SPDX-License-Identifier: Apache-2.0 */
/* Files that take seven words, with real processes. */
#include "unit.h"

#include "unit/supervisor_rig.h"

/* It writes down what it is called for. `WORD.says` is its exit status then. */
static const char HOOKS[] = "#!/bin/sh\n"
			    "D=${0%/*}\n"
			    "[ ! -e $D/$1.slow ] || sleep 0.3\n"
			    "case $1 in *alive) ;; *) echo \"$1\" >>$D/log ;; esac\n"
			    "[ ! -e $D/$1.hangs ] || { rm $D/$1.hangs; sleep 1000; }\n"
			    "[ ! -e $D/$1.says ] || exit $(cat $D/$1.says)\n"
			    "case $1 in\n"
			    "online) : >$D/up ;;\n"
			    "offline) rm -f $D/up ;;\n"
			    "terminate) rm -f $D/up ;;\n"
			    "is-alive) [ -e $D/up ] ;;\n"
			    "*) exit 3 ;;\n"
			    "esac\n";

static struct qd_table_resource *begin_hooks(void)
{
	begin();
	put("hooks", HOOKS);
	UNIT_EQUAL(chmod(path("hooks"), 0755), 0);
	(void)group_table_group(&table, "web");
	return group_table_agent(&table, "server", QD_AGENT_HOOKS, path("hooks"), "");
}

static uint64_t go(void)
{
	send_table();
	becomes("web", QD_GROUP_IS_OFFLINE, 0);
	return order(QD_ORDER_GROUP_START, "web", 77);
}

static void calls_all_in_order(void)
{
	(void)begin_hooks();
	put("close.slow", "");
	becomes("web", QD_GROUP_IS_ONLINE, go());
	becomes("web", QD_GROUP_IS_OFFLINE, order(QD_ORDER_GROUP_STOP, "web", 0));
	UNIT_TEXT(deeds(), "open, online, offline, close");
	end();
}

static void needs_an_open_that_works(void)
{
	(void)begin_hooks();
	put("open.says", "1");
	becomes("web", QD_GROUP_IS_FAILED, go());
	UNIT_OK(strstr(deeds(), "online") == NULL);
	end();
}

static void terminates_what_does_not_stop(void)
{
	(void)begin_hooks();
	becomes("web", QD_GROUP_IS_ONLINE, go());
	put("offline.says", "5");
	becomes("web", QD_GROUP_IS_OFFLINE, order(QD_ORDER_GROUP_STOP, "web", 0));
	UNIT_TEXT(deeds(), "open, online, offline, terminate, close");
	end();
	/* and what hangs */
	(void)begin_hooks();
	becomes("web", QD_GROUP_IS_ONLINE, go());
	put("offline.hangs", "");
	const uint64_t stop = order(QD_ORDER_GROUP_STOP, "web", 0);
	hangs_too_long("offline.hangs");
	becomes("web", QD_GROUP_IS_OFFLINE, stop);
	UNIT_TEXT(deeds(), "open, online, offline, terminate, close");
	end();
}

/* A file that cannot say whether it runs proves no stop. */
static void is_stuck_without_a_proof(void)
{
	(void)begin_hooks();
	becomes("web", QD_GROUP_IS_ONLINE, go());
	put("is-alive.says", "3");
	const uint64_t stop = order(QD_ORDER_GROUP_STOP, "web", 0);
	time_passes(GROUP_TABLE_TIMEOUT_MS);
	until(is_stuck, "web", "a group that is stuck");
	UNIT_EQUAL(unlink(path("is-alive.says")), 0);
	becomes("web", QD_GROUP_IS_OFFLINE, stop);
	end();
}

static bool has_restarted(const void *context)
{
	(void)context;
	return strcmp(deeds(), "open, online, offline, close, open, online") == 0 &&
	       of("web")->group.is == QD_GROUP_IS_ONLINE;
}

/* A quick check that fails is a question to the thorough one, which has the last word. */
static void looks_before_it_checks(void)
{
	begin_hooks()->rule.looks_alive_interval = qd_span_ms(10);
	becomes("web", QD_GROUP_IS_ONLINE, go());
	put("looks-alive.says", "1");
	const struct qd_mono later = qd_mono_add(rig_now(), qd_span_ms(100));
	until(has_come, &later, "some looks");
	UNIT_TEXT(deeds(), "open, online");
	UNIT_EQUAL(unlink(path("up")), 0);
	until(has_restarted, NULL, "another start");
	end();
}

static const struct unit_test TESTS[] = {
	{"hooks are called in their order", calls_all_in_order},
	{"without an open there is no online", needs_an_open_that_works},
	{"what offline does not stop is terminated", terminates_what_does_not_stop},
	{"without the word of is-alive it is stuck, and not offline", is_stuck_without_a_proof},
	{"looks-alive asks is-alive when it fails", looks_before_it_checks},
};

int main(void)
{
	return unit_run("t_agent_hooks", TESTS, UNIT_COUNT(TESTS));
}
