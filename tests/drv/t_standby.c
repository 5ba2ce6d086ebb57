/* SPDX-License-Identifier: Apache-2.0 */
/* Whether a group could start here: real standby probes on real files and agents, and on a bus whose manager the test is. */
#include "os/loop.h"
#include "unit/unit.h"

#include "drv/daemon.h"
#include "drv/systemd_mock.h"
#include "runner/standby.h"

static struct qd_standby_queue turns;
static struct qd_standby_report found; /* the newest that was told */

/* validate-all does what the file `does` says. */
static const char AGENT[] = "#!/bin/sh\ncd \"$OCF_ROOT\"\n"
			    "case $1 in\n"
			    "validate-all) echo $$ >asked; . ./does ;;\n"
			    "start) touch up ;;\n"
			    "stop) rm -f up ;;\n"
			    "monitor) [ -e up ] || exit 7 ;;\n"
			    "esac\n";

/* The loop of quorum-runner; the standby probe's end is not the rig's to collect. */
static void go_on(void)
{
	siginfo_t info = {0};
	int status = 0;
	if (waitid(P_ALL, 0, &info, WEXITED | WNOHANG | WNOWAIT) == 0 && info.si_pid > 0 &&
	    waitpid(info.si_pid, &status, 0) > 0 &&
	    !qd_standby_exited(&turns, supervisor, info.si_pid, rig_now()))
		(void)qd_machine_exited(&machine, info.si_pid, status, rig_now());
	qd_machine_collect(&machine, rig_now());
	qd_supervisor_poll(supervisor, rig_now());
	if (!qd_supervisor_is_due(supervisor))
		qd_standby_step(&turns, supervisor, rig_now());
	qd_machine_work(&machine, rig_now());
	qd_standby_poll(&turns, supervisor, rig_now());
	for (const struct qd_runner_message *m; (m = qd_machine_next_message(&machine)) != NULL;
	     qd_machine_sent(&machine, rig_now()))
		hear(m);
	for (const struct qd_runner_message *m; (m = qd_standby_next(&turns, supervisor)) != NULL;
	     qd_standby_reported(&turns, supervisor))
		found = m->standby;
	(void)poll(NULL, 0, 1);
}

static void await(bool (*holds)(const void *), const void *context, const char *what)
{
	const struct qd_mono by = qd_mono_add(qd_clock_now(), qd_span_ms(LIMIT_MS));
	while (!holds(context) && !qd_mono_reached(qd_clock_now(), by))
		go_on();
	(void)unit_check(holds(context), __FILE__, __LINE__, "waited in vain for %s: %d, %s", what,
			 (int)found.is.could, found.text);
}

static bool is_found(const void *context)
{
	const struct qd_standby_report *wanted = context;
	return found.is.could == wanted->is.could && strstr(found.text, wanted->text) != NULL &&
	       (found.is.boots != 0) == (wanted->is.boots != 0) && turns.pid == 0;
}

static void finds_boot(enum qd_readiness could, const char *words, bool boots)
{
	struct qd_standby_report wanted = {.is = {.could = could, .boots = boots}};
	(void)snprintf(wanted.text, sizeof(wanted.text), "%s", words);
	if (turns.pid == 0)
		time_passes(60000);
	await(is_found, &wanted, words);
}

static void finds(enum qd_readiness could, const char *words)
{
	finds_boot(could, words, false);
}

static void put_program(const char *name, const char *text, mode_t mode)
{
	put(name, text);
	UNIT_EQUAL(chmod(path(name), mode), 0);
}

static void begin_web(void)
{
	begin();
	qd_standby_init(&turns);
	found = (struct qd_standby_report){0};
	table.node = 1;
	group_table_group(&table, "web")->owners = 3;
	UNIT_OK(mkdir(path("resource.d"), 0755) == 0 && mkdir(path("resource.d/own"), 0755) == 0);
	put_program("resource.d/own/agent", AGENT, 0755);
	put("does", "");
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread */
	UNIT_EQUAL(setenv("OCF_ROOT", dir, 1), 0);
}

static struct qd_table_resource *add(const char *name, enum qd_agent kind, const char *agent)
{
	struct qd_table_resource *r = group_table_agent(&table, name, kind, agent, "");
	r->rule.standby_interval = qd_span_ms(60000);
	r->rule.check_timeout = qd_span_ms(600000);
	return r;
}

static bool is_home(const void *context)
{
	(void)context;
	return turns.pid == 0;
}

static void end_web(void)
{
	qd_supervisor_end(supervisor, rig_now());
	await(is_home, NULL, "the end of the scout");
	end();
}

/* ------------------------------------------------ files */

static void looks_at_files(void)
{
	begin_web();
	(void)add("server", QD_AGENT_PROCESS, path("web"));
	send_table();
	finds(QD_READINESS_NO, "/web cannot be run: No such file or directory");
	UNIT_EQUAL(found.is.resource, qd_group_id("server"));
	put_program("web", "#!/bin/sh\ntouch $0.ran\n", 0644);
	finds(QD_READINESS_NO, "/web cannot be run: Permission denied");
	UNIT_EQUAL(chmod(path("web"), 0777), 0);
	finds(QD_READINESS_NO, "chmod go-w");
	UNIT_EQUAL(chmod(path("web"), 0755), 0);
	finds(QD_READINESS_YES, "");
	UNIT_OK(!is_there("web.ran"));
	put("web", "#! /no/perl -w\n");
	finds(QD_READINESS_NO, "its interpreter /no/perl cannot be run");
	table.resources[0].rule.standby_interval = QD_SPAN_ZERO;
	send_table();
	finds(QD_READINESS_PERHAPS, "standby_interval is 0s");
	table.resources[0].rule.off = 1;
	send_table();
	finds(QD_READINESS_YES, "");
	table.groups[0].owners = 2;
	send_table();
	finds(QD_READINESS_UNKNOWN, "");
	end_web();
}

static void knows_what_a_mount_may_bring(void)
{
	begin_web();
	UNIT_EQUAL(mkdir(path("mnt"), 0755), 0);
	(void)add("files", QD_AGENT_SCRIPT, script);
	(void)add("server", QD_AGENT_PROCESS, path("mnt/bin/web"));
	(void)add("database", QD_AGENT_OCF, "own:agent");
	send_table();
	finds(QD_READINESS_PERHAPS, "/mnt/bin/web is not there, and may come with a mount");
	put("mnt/other", "");
	finds(QD_READINESS_NO, "/mnt/bin/web cannot be run");
	UNIT_EQUAL(mkdir(path("mnt/bin"), 0755), 0);
	put_program("mnt/bin/web", "", 0755);
	put("does", "echo no data; exit 5");
	finds(QD_READINESS_PERHAPS, "validate-all: exit status 5: no data");
	put("does", "echo \"Setup problem: couldn't find command: /usr/bin/no-such\"; exit 5");
	finds(QD_READINESS_NO, "/usr/bin/no-such");
	UNIT_EQUAL(found.is.resource, qd_group_id("database"));
	end_web();
}

/* ------------------------------------------------ agents */

static bool is_asked(const void *context)
{
	(void)context;
	return strtol(text_of("asked"), NULL, 10) > 1;
}

static bool has_ended(const void *file)
{
	return kill((pid_t)strtol(text_of(file), NULL, 10), 0) != 0;
}

static void asks_agents(void)
{
	begin_web();
	(void)add("server", QD_AGENT_OCF, "own:agent");
	put("does", "echo ocf-exit-reason:level $OCF_CHECK_LEVEL; echo more; exit 6");
	send_table();
	finds(QD_READINESS_NO, "validate-all: exit status 6: level 10");
	put("does", "setsid sleep 1000 & echo $! >left; exit 3");
	finds(QD_READINESS_YES, "");
	UNIT_OK(has_ended("left"));
	put("does", "yes");
	finds(QD_READINESS_NO, "validate-all prints more than 1024 KiB");
	end_web();
}

static void hangs(void)
{
	put("does", "sleep 1000");
	put("asked", "");
	time_passes(60000);
	await(is_asked, NULL, "an agent that hangs");
}

static void waits_for_no_agent(void)
{
	begin_web();
	(void)add("server", QD_AGENT_OCF, "own:agent");
	send_table();
	finds(QD_READINESS_YES, "");
	hangs();
	struct wanted w = {"web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 77)};
	await(is_so, &w, "the start");
	await(has_ended, "asked", "the end of the agent");
	UNIT_EQUAL(found.is.could, QD_READINESS_UNKNOWN);
	put("asked", "");
	w = (struct wanted){"web", QD_GROUP_IS_OFFLINE, order(QD_ORDER_GROUP_STOP, "web", 0)};
	await(is_so, &w, "the stop");
	await(is_asked, NULL, "the next look");
	UNIT_EQUAL(kill(turns.pid, SIGSTOP), 0);
	time_passes(700000);
	go_on();
	UNIT_OK(found.is.could == QD_READINESS_NO && strstr(found.text, "the standby probe hangs") != NULL);
	UNIT_EQUAL(kill(turns.pid, SIGCONT), 0);
	await(has_ended, "asked", "the end of the agent");
	end_web();
}

/* ------------------------------------------------ units */

/* What `quorumctl validate config` prints of a file with that unit. */
static bool validate_says(const char *words)
{
	char program[512], file[256];
	int status = 0;
	put("quorumd.yaml",
	    "cluster: demo\nnode: a\nkey_file: /no/key\nnodes:\n  a: {id: 1, addresses: [127.0.0.1]}\n"
	    "  b: {id: 2, addresses: [127.0.0.2]}\nstate_dir: /no/state\nrun_dir: /no/run\n"
	    "groups: {web: {type: \"systemd:web\"}}\n");
	(void)snprintf(file, sizeof(file), "%s", path("quorumd.yaml"));
	UNIT_OK(daemon_program("quorumctl", program, sizeof(program)));
	const pid_t pid = fork();
	if (pid == 0) {
		(void)dup2(creat(path("said"), 0600), STDOUT_FILENO);
		(void)execl(program, program, "validate", "config", "--config", file, "--socket",
			    path("no.sock"), NULL);
		_exit(127);
	}
	return waitpid(pid, &status, 0) == pid && strstr(text_of("said"), words) != NULL;
}

static void stops_a_stray_copy(void)
{
	begin_web();
	table.groups[0].wanted = 1;
	(void)add("files", QD_AGENT_SCRIPT, script);
	(void)add("server", QD_AGENT_SCRIPT, script);
	send_table();
	finds(QD_READINESS_YES, "");
	put("web.server.up", "");
	time_passes(60000);
	await(is_gone, "web.server.up", "the stop on a standby");
	const struct wanted down = {"web", QD_GROUP_IS_OFFLINE, 0};
	await(is_so, &down, "its proof");
	put("web.server.up", "");
	const struct wanted up = {"web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 77)};
	await(is_so, &up, "the start");
	UNIT_TEXT(deeds(), "stop server, start files, start server");
	UNIT_TEXT(text_of("web.server.up"), "alpha 77 \n");
	end_web();
}

static void looks_at_units(void)
{
	begin_web();
	mock_begin();
	UNIT_OK(daemon_program("quorum-agent", machine.helper, sizeof machine.helper));
	(void)add("server", QD_AGENT_SYSTEMD, "web.service");
	put("unit.load", "not-found");
	send_table();
	finds(QD_READINESS_NO, "systemd has no unit web.service");
	put("unit.load", "masked");
	finds(QD_READINESS_NO, "systemctl unmask web.service");
	put("unit.load", "loaded");
	finds(QD_READINESS_YES, "");
	UNIT_OK(validate_says("web.service is there, and not enabled"));
	put("unit.enabled", "");
	finds_boot(QD_READINESS_YES, "", true);
	UNIT_OK(validate_says("web.service is enabled: systemd starts it at boot"));
	UNIT_TEXT(text_of("unit.log"), "");
	/* Also where it runs. */
	const struct wanted w = {"web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 77)};
	await(is_so, &w, "the start");
	finds_boot(QD_READINESS_UNKNOWN, "", true);
	UNIT_EQUAL(unlink(path("unit.enabled")), 0);
	finds(QD_READINESS_UNKNOWN, "");
	end_web();
}

static const struct unit_test TESTS[] = {
	{"a program has to be there, root's alone, and with its interpreter; it is not run", looks_at_files},
	{"what may come with a mount is no no", knows_what_a_mount_may_bring},
	{"an agent's validate-all counts, and neither its flood nor its children stay", asks_agents},
	{"a start does not wait for an agent that hangs, and ends it", waits_for_no_agent},
	{"a copy that somebody has started is stopped, on a standby and before a start", stops_a_stray_copy},
	{"a unit has to be loaded, and one that is enabled is told of", looks_at_units},
};

int main(void)
{
	return unit_run("t_standby", TESTS, UNIT_COUNT(TESTS));
}
