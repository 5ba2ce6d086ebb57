/* SPDX-License-Identifier: Apache-2.0 */
/* quorum-runner with groups, told by quorumd's end of the socket: the table and its orders on their way, the lease, the end
 * of quorumd. What the runner does with them has its own tests (tests/unit/t_supervisor.c). */
#include "daemon/shell_runner.h"
#include "drv/daemon.h"
#include "drv/rig.h"
#include "unit/group_table.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

static struct qd_loop loop;
static struct qd_runner_link runner;
static struct qd_runner_message told; /* the newest of a group */
static struct qd_runner_message report;
static bool ready, lost;
static char folder[128];

static void on_message(void *context, const struct qd_runner_message *m)
{
	(void)context;
	ready = ready || m->kind == QD_RUNNER_READY;
	if (m->kind == QD_RUNNER_GROUP)
		told = *m;
	if (m->kind == QD_RUNNER_REPORT)
		report = *m;
}

static void on_lost(void *context)
{
	(void)context;
	lost = true;
}

/* Something has come. */
static bool turn_once(struct qd_mono end)
{
	return !qd_mono_reached(qd_clock_now(), end) && qd_loop_arm(&loop, end) == 0 &&
	       qd_loop_step(&loop) == 0;
}

static bool reports(enum qd_group_report what, uint64_t turn)
{
	const struct qd_mono end = rig_deadline(RIG_LIMIT_MS);
	while ((report.kind != QD_RUNNER_REPORT || report.turn != turn) && turn_once(end))
		;
	return report.report == what && report.turn == turn;
}

static bool becomes(enum qd_group_is is, uint64_t turn)
{
	const struct qd_mono end = rig_deadline(RIG_LIMIT_MS);
	while ((told.group.is != is || told.turn != turn || told.kind != QD_RUNNER_GROUP) && turn_once(end))
		;
	if (told.group.is != is || told.turn != turn)
		printf("it is %s by order %llu: %s\n", qd_group_is_name(told.group.is),
		       (unsigned long long)told.turn, told.text);
	return told.group.is == is && told.turn == turn;
}

static bool begin(void)
{
	char program[512], name[160], why[256] = "";
	static unsigned made;
	struct qd_order config = {.kind = QD_ORDER_CONFIG};
	struct group_table *t = calloc(1, sizeof *t);
	(void)snprintf(folder, sizeof folder, "%s/groups%u", rig.dir, made++);
	(void)snprintf(name, sizeof name, "%s/script", folder);
	FILE *f = mkdir(folder, 0700) == 0 ? fopen(name, "w") : NULL;
	if (f == NULL || t == NULL)
		return false;
	/* Each has a daemon; called for the group of one script it is the resource "-". */
	(void)fputs("#!/bin/sh\nF=${0%/*}/${QUORUMD_RESOURCE--}\n"
		    "case $1 in\n"
		    "start) setsid sleep 1000 & echo $! >$F ;;\n"
		    "stop) [ ! -e $F ] || kill $(cat $F); rm -f $F ;;\n"
		    "monitor) [ -e $F ] && kill -0 $(cat $F) || exit 7 ;;\n"
		    "esac\n",
		    f);
	if (fclose(f) != 0 || chmod(name, 0755) != 0 ||
	    !daemon_program("quorum-runner", program, sizeof program))
		return false;
	ready = false;
	lost = false;
	told = (struct qd_runner_message){0};
	report = (struct qd_runner_message){0};
	runner = (struct qd_runner_link){.on_message = on_message, .on_lost = on_lost};
	if (qd_loop_open(&loop) != 0 || qd_runner_start(&runner, program, why, sizeof why) != 0 ||
	    qd_runner_watch(&runner, &loop) != 0)
		return false;
	(void)snprintf(config.config.node, sizeof config.config.node, "alpha");
	(void)snprintf(config.config.group, sizeof config.config.group, "one");
	(void)snprintf(config.config.script, sizeof config.config.script, "%s", name);
	config.config.start_timeout = qd_span_ms(RIG_LIMIT_MS);
	config.config.stop_timeout = qd_span_ms(RIG_LIMIT_MS);
	config.config.monitor_interval = qd_span_ms(RIG_LIMIT_MS);
	config.config.monitor_timeout = qd_span_ms(RIG_LIMIT_MS);
	config.config.log_level = QD_LEVEL_WARNING;
	qd_runner_order(&runner, &config);
	group_table_begin(t);
	(void)group_table_group(t, "web");
	(void)group_table_script(t, "disk", name, "");
	struct qd_table_resource *server = group_table_script(t, "server", name, "");
	char test[200];
	(void)snprintf(test, sizeof test, "file=%s", name);
	server->tests = group_table_text(t, test); /* the runner finds quorum-check beside itself */
	(void)group_table_text(t, "");
	server->rule.check_file_age = qd_span_ms(RIG_LIMIT_MS);
	struct qd_table *table = group_table_make(t);
	qd_runner_table(&runner, table);
	free(table);
	free(t);
	return becomes(QD_GROUP_IS_OFFLINE, 0) && ready;
}

static void end(void)
{
	int status = -1;
	qd_runner_close(&runner);
	CHECK(waitpid(runner.pid, &status, 0) == runner.pid && status == 0);
	qd_loop_close(&loop);
}

static void order(enum qd_order_kind kind, uint64_t turn, int64_t begin_ms, int64_t by_ms)
{
	const struct qd_order o = {.kind = kind,
				   .group = qd_group_id("web"),
				   .turn = turn,
				   .epoch = 77,
				   .begin_stop = rig_deadline(begin_ms),
				   .stopped_by = rig_deadline(by_ms)};
	qd_runner_order(&runner, &o);
}

static bool runs(const char *resource)
{
	char name[160];
	(void)snprintf(name, sizeof name, "%s/%s", folder, resource);
	return access(name, F_OK) == 0;
}

static void orders_are_obeyed(void)
{
	NEED(begin());
	order(QD_ORDER_LEASE, 0, RIG_LIMIT_MS, 2 * RIG_LIMIT_MS);
	order(QD_ORDER_GROUP_START, 1, RIG_LIMIT_MS, 2 * RIG_LIMIT_MS);
	CHECK(becomes(QD_GROUP_IS_ONLINE, 1) && runs("disk") && runs("server"));
	CHECK(told.group.count == 2 && told.group.states[1] == QD_RESOURCE_ONLINE);
	order(QD_ORDER_GROUP_STOP, 2, 0, 0);
	CHECK(becomes(QD_GROUP_IS_OFFLINE, 2) && !runs("disk") && !runs("server"));
	CHECK(!lost);
	end();
}

static void the_lease_ends(void)
{
	NEED(begin());
	order(QD_ORDER_GROUP_START, 1, 1000, RIG_LIMIT_MS);
	CHECK(becomes(QD_GROUP_IS_ONLINE, 1));
	CHECK(becomes(QD_GROUP_IS_OFFLINE, 1) && !runs("disk"));
	end();
}

static void quorumd_ends(void)
{
	for (int killed = 0; killed < 2; killed++) {
		NEED(begin());
		order(QD_ORDER_GROUP_START, 1, RIG_LIMIT_MS, 2 * RIG_LIMIT_MS);
		CHECK(becomes(QD_GROUP_IS_ONLINE, 1));
		if (killed)
			(void)shutdown(runner.fd, SHUT_RDWR); /* and no QUIT can follow */
		end();
		CHECK(!runs("disk") && !runs("server"));
	}
}

static bool daemon_lives(const char *resource)
{
	char name[160];
	int pid = 0;
	(void)snprintf(name, sizeof name, "%s/%s", folder, resource);
	FILE *f = fopen(name, "r");
	const bool read = f != NULL && fscanf(f, "%d", &pid) == 1; /* NOLINT(cert-err34-c) */
	if (f != NULL)
		(void)fclose(f);
	return read && kill(pid, 0) == 0;
}

/* The one group of a script, which ends every process that is left, ends none of theirs. */
static void beside_a_script(void)
{
	NEED(begin());
	order(QD_ORDER_START, 1, RIG_LIMIT_MS, 2 * RIG_LIMIT_MS);
	order(QD_ORDER_GROUP_START, 2, RIG_LIMIT_MS, 2 * RIG_LIMIT_MS);
	CHECK(reports(QD_REPORT_STARTED, 1) && becomes(QD_GROUP_IS_ONLINE, 2));
	CHECK(daemon_lives("-") && daemon_lives("disk") && daemon_lives("server"));
	order(QD_ORDER_STOP, 3, RIG_LIMIT_MS, 2 * RIG_LIMIT_MS);
	CHECK(reports(QD_REPORT_STOPPED, 3));
	CHECK(!runs("-") && daemon_lives("disk") && daemon_lives("server"));
	order(QD_ORDER_START, 4, RIG_LIMIT_MS, 2 * RIG_LIMIT_MS);
	CHECK(reports(QD_REPORT_STARTED, 4));
	order(QD_ORDER_GROUP_STOP, 5, 0, 0);
	CHECK(becomes(QD_GROUP_IS_OFFLINE, 5) && daemon_lives("-"));
	end();
	CHECK(!runs("-"));
}

int main(int argc, char **argv)
{
	static const struct rig_test tests[] = {
		{"a table and orders reach the runner, and it tells what came of them", orders_are_obeyed},
		{"the one group of a script and those of a table leave each other alone", beside_a_script},
		{"without a newer lease everything stops", the_lease_ends},
		{"without quorumd everything stops, and the runner ends", quorumd_ends},
	};
	return rig_main("t_runner_groups", tests, sizeof tests / sizeof tests[0], argc, argv);
}
