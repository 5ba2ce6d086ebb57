/* SPDX-License-Identifier: Apache-2.0 */
/* Commands that are kept running, with real processes. */
#include "unit.h"

#include "os/guard_watch.h"
#include "unit/supervisor_rig.h"

#include <pthread.h>
#include <sys/prctl.h>

static struct qd_table_resource *add(const char *shell)
{
	const char *const words[] = {"/bin/sh", "-c", shell, "sh", dir, NULL};
	(void)group_table_group(&table, "web");
	return group_table_command(&table, "server", words);
}

static uint64_t go(void)
{
	send_table();
	becomes("web", QD_GROUP_IS_OFFLINE, 0);
	return order(QD_ORDER_GROUP_START, "web", 77);
}

/* A command is online when it has run for a moment, however far it has come. */
static bool has_written(const void *file)
{
	return strchr(text_of(file), '\n') != NULL;
}

static bool is_alive(const char *file)
{
	const long pid = strtol(text_of(file), NULL, 10);
	char program[64]; /* one that has ended has none, however late its parent looks */
	(void)snprintf(program, sizeof program, "/proc/%ld/exe", pid);
	return UNIT_OK(pid > 1) && access(program, F_OK) == 0;
}

static void is_kept_running(void)
{
	begin();
	struct qd_table_resource *r =
		add("trap 'echo stopped >$1/end; exit' INT; echo $$ >$1/pid; "
		    "echo \"$QUORUMD_RESOURCE $QUORUMD_EPOCH\" >$1/who; while :; do sleep 0.05; done");
	r->rule.stop_signal = SIGINT;
	becomes("web", QD_GROUP_IS_ONLINE, go());
	until(has_written, "who", "its first lines");
	UNIT_TEXT(text_of("who"), "server 77\n");
	UNIT_OK(is_alive("pid"));
	becomes("web", QD_GROUP_IS_OFFLINE, order(QD_ORDER_GROUP_STOP, "web", 0));
	UNIT_TEXT(text_of("end"), "stopped\n");
	UNIT_OK(!is_alive("pid"));
	end();
}

static bool is_second(const void *context)
{
	(void)context;
	return strcmp(text_of("starts"), "1\n1\n") == 0 && of("web")->group.is == QD_GROUP_IS_ONLINE;
}

/* With no check due. */
static void is_started_again(void)
{
	begin();
	(void)add("echo 1 >>$1/starts; echo $$ >$1/pid; exec sleep 1000");
	becomes("web", QD_GROUP_IS_ONLINE, go());
	until(has_written, "pid", "its first lines");
	UNIT_EQUAL(kill((pid_t)strtol(text_of("pid"), NULL, 10), SIGKILL), 0);
	until(is_second, NULL, "another start");
	UNIT_TEXT(of("web")->text, "server: monitor: it was ended by signal 9");
	end();
}

static void says_how_it_ended(void)
{
	begin();
	(void)add("echo port in use; exit 3");
	becomes("web", QD_GROUP_IS_FAILED, go());
	UNIT_OK(strstr(of("web")->text, "it has ended, exit status 3: port in use") != NULL);
	end();
	begin();
	(void)add("exit 0");
	becomes("web", QD_GROUP_IS_FAILED, go());
	UNIT_OK(strstr(of("web")->text, "it has ended, exit status 0") != NULL);
	end();
}

static void ends_with(enum qd_output_filter output, const char *expected)
{
	begin();
	struct qd_table_resource *r =
		add("echo up; until [ -e $1/go ]; do sleep 0.02; done; echo no space >&2; exit 3");
	r->rule.restart_threshold = 0;
	r->rule.output = output;
	becomes("web", QD_GROUP_IS_ONLINE, go());
	put("go", "");
	becomes("web", QD_GROUP_IS_FAILED, turn);
	UNIT_TEXT(of("web")->text, expected);
	end();
}

static void says_its_last_line(void)
{
	ends_with(QD_OUTPUT_ALL, "server: monitor: it has ended, exit status 3: no space");
	ends_with(QD_OUTPUT_NONE, "server: monitor: it has ended, exit status 3");
}

static void may_leave_a_daemon(void)
{
	begin();
	(void)add("setsid sh -c 'echo $$ >$0/new; mv $0/new $0/pid; exec sleep 1000' $1 & until [ -e $1/pid "
		  "]; do sleep 0.01; done");
	becomes("web", QD_GROUP_IS_ONLINE, go());
	until(has_written, "pid", "the daemon");
	UNIT_OK(is_alive("pid"));
	becomes("web", QD_GROUP_IS_OFFLINE, order(QD_ORDER_GROUP_STOP, "web", 0));
	UNIT_OK(!is_alive("pid"));
	end();
}

static void is_killed_when_it_does_not_stop(void)
{
	begin();
	(void)add("trap 'echo >$1/asked' TERM; echo $$ >$1/pid; while :; do sleep 0.05; done");
	becomes("web", QD_GROUP_IS_ONLINE, go());
	until(has_written, "pid", "its first line");
	const uint64_t stop = order(QD_ORDER_GROUP_STOP, "web", 0);
	until(has_written, "asked", "SIGTERM");
	UNIT_OK(is_alive("pid"));
	time_passes(GROUP_TABLE_TIMEOUT_MS);
	becomes("web", QD_GROUP_IS_OFFLINE, stop);
	UNIT_OK(!is_alive("pid"));
	end();
}

static void has_too_few_processes(void)
{
	begin();
	struct qd_table_resource *r = add("sleep 1000 & echo $! >$1/worker; wait; exec sleep 1000");
	r->rule.at_least = 2;
	r->rule.looks_alive_interval = qd_span_ms(20);
	r->rule.restart_threshold = 0;
	const uint64_t start = go();
	stands_at = rig_now(); /* no check is due before the shell has its second process */
	until(has_written, "worker", "a second process");
	stands_at = QD_MONO_ZERO;
	becomes("web", QD_GROUP_IS_ONLINE, start);
	const struct qd_mono later = qd_mono_add(rig_now(), qd_span_ms(100));
	until(has_come, &later, "some looks");
	UNIT_EQUAL(of("web")->group.is, QD_GROUP_IS_ONLINE);
	UNIT_EQUAL(kill((pid_t)strtol(text_of("worker"), NULL, 10), SIGKILL), 0);
	becomes("web", QD_GROUP_IS_FAILED, turn);
	UNIT_TEXT(of("web")->text, "server: monitor: processes: 1, fewer than at_least");
	end();
}

static bool end_is_judged(const void *context)
{
	const struct qd_instance *k = supervisor->list[0];
	return is_second(context) || (k->operations[0].main_process == QD_MAIN_ENDED && k->suspects == 0 &&
				      k->operations[0].phase == QD_OPERATION_IDLE);
}

static void has_crashed_beside_its_child(void)
{
	begin();
	(void)add("sleep 1000 & echo $! >>$1/children; echo 1 >>$1/starts; echo $$ >$1/pid; exec sleep 1000");
	becomes("web", QD_GROUP_IS_ONLINE, go());
	until(has_written, "pid", "its first lines");
	UNIT_EQUAL(kill((pid_t)strtol(text_of("pid"), NULL, 10), SIGKILL), 0);
	until(end_is_judged, NULL, "its exit status");
	if (UNIT_OK(of("web")->text[0] != '\0'))
		until(is_second, NULL, "another start");
	UNIT_TEXT(of("web")->text, "server: monitor: it was ended by signal 9");
	UNIT_OK(!is_alive("children"));
	end();
}

static void has_exited_beside_its_child(void)
{
	begin();
	(void)add("trap 'exit 200' USR1; sleep 1000 & echo $! >>$1/children; echo 1 >>$1/starts; "
		  "echo $$ >$1/pid; wait");
	becomes("web", QD_GROUP_IS_ONLINE, go());
	until(has_written, "pid", "its first lines");
	UNIT_EQUAL(kill((pid_t)strtol(text_of("pid"), NULL, 10), SIGUSR1), 0);
	until(end_is_judged, NULL, "its exit status");
	if (UNIT_OK(of("web")->text[0] != '\0'))
		until(is_second, NULL, "another start");
	UNIT_TEXT(of("web")->text, "server: monitor: it has ended, exit status 200");
	UNIT_OK(!is_alive("children"));
	end();
}

static bool first_process_has_ended(const void *context)
{
	(void)context;
	return supervisor->list[0]->operations[0].main_process != QD_MAIN_RUNS;
}

static void its_daemon_has_crashed(void)
{
	begin();
	if (machine.scopes.cgroups.folder[0] == '\0') { /* then the first process alone counts */
		end();
		return;
	}
	(void)add("echo 1 >>$1/starts; (sh -c 'sleep 1000 & echo $! >>$1/children; echo $$ >$1/pid; exec "
		  "sleep 1000' - $1 &)");
	becomes("web", QD_GROUP_IS_ONLINE, go());
	until(first_process_has_ended, NULL, "the guard's report");
	until(has_written, "pid", "its first lines");
	UNIT_EQUAL(kill((pid_t)strtol(text_of("pid"), NULL, 10), SIGKILL), 0);
	until(is_second, NULL, "another start");
	UNIT_TEXT(of("web")->text, "server: monitor: it was ended by signal 9");
	UNIT_OK(!is_alive("children"));
	end();
}

/* As pam_systemd does it, and its parent ends. */
static void add_one_that_leaves(const char *trap)
{
	char shell[200], procs[QD_CGROUP_PATH_MAX];
	const char *folder = machine.scopes.cgroups.folder;
	(void)snprintf(procs, sizeof procs, "%.*s/cgroup.procs", (int)(strrchr(folder, '/') - folder),
		       folder);
	put("procs", procs);
	(void)snprintf(shell, sizeof shell,
		       "sh -c 'trap \"%s\" TERM; echo $$ >$(cat $0/procs); echo $$ >$0/pid; "
		       "while :; do sleep 0.05; done' $1 &",
		       trap);
	struct qd_table_resource *r = add(shell);
	r->rule.at_least = 1;
	r->rule.suspend_by = QD_SUSPEND_FREEZE;
	becomes("web", QD_GROUP_IS_ONLINE, go());
	until(has_written, "pid", "a process in another cgroup");
}

static bool is_frozen(const void *scope)
{
	return qd_scope_is_frozen(&machine.scopes, scope);
}

static void is_followed_out_of_its_cgroup(void)
{
	begin();
	if (machine.scopes.cgroups.folder[0] == '\0') { /* then nothing can leave one */
		end();
		return;
	}
	add_one_that_leaves("echo >$0/asked");
	const uint64_t stop = order(QD_ORDER_GROUP_STOP, "web", 0);
	until(has_written, "asked", "SIGTERM");
	UNIT_EQUAL(of("web")->group.is, QD_GROUP_IS_STOPPING);
	time_passes(GROUP_TABLE_TIMEOUT_MS);
	becomes("web", QD_GROUP_IS_OFFLINE, stop);
	UNIT_OK(!is_alive("pid"));
	end();

	begin();
	add_one_that_leaves("exit");
	const pid_t pid = (pid_t)strtol(text_of("pid"), NULL, 10);
	UNIT_OK(!qd_cgroups_have(&machine.scopes.cgroups, pid));
	UNIT_OK(qd_scope_freeze(&machine.scopes, "web:server", true));
	until(is_frozen, "web:server", "a frozen cgroup");
	UNIT_OK(qd_cgroups_have(&machine.scopes.cgroups, pid));
	becomes("web", QD_GROUP_IS_OFFLINE, order(QD_ORDER_GROUP_STOP, "web", 0));
	end();
}

static bool is_back(const void *pid)
{
	return qd_cgroups_have(&machine.scopes.cgroups, *(const pid_t *)pid);
}

static void is_moved_back_before_the_lease_ends(void)
{
	begin();
	if (machine.scopes.cgroups.folder[0] == '\0') {
		end();
		return;
	}
	add_one_that_leaves("exit");
	const pid_t pid = (pid_t)strtol(text_of("pid"), NULL, 10);
	const struct qd_mono ends = qd_mono_add(supervisor->lease.begin_stop, qd_span_ms(1));
	qd_supervisor_lease(supervisor, ends, qd_mono_add(ends, qd_span_ms(3000)));
	stands_at = qd_mono_add(ends, qd_span_ms(-501));
	turn_once();
	UNIT_OK(!is_back(&pid));
	UNIT_OK(qd_mono_reached(qd_mono_add(ends, qd_span_ms(-500)), qd_supervisor_deadline(supervisor)));
	stands_at = qd_mono_add(ends, qd_span_ms(-500));
	turn_once();
	UNIT_OK(is_back(&pid));
	UNIT_OK(!qd_scope_is_freezing(&machine.scopes, "web:server"));
	end();
}

static void starts_after_a_change_that_was_taken_back(void)
{
	begin();
	struct qd_table_resource *r =
		add("trap 'echo >$1/asked' TERM; echo $$ >$1/pid; until [ -e $1/ends ]; do sleep 0.05; done");
	becomes("web", QD_GROUP_IS_ONLINE, go());
	until(has_written, "pid", "its first line");
	const uint32_t agent = r->agent;
	r->agent = group_table_text(&table, "/bin/bash");
	send_table();
	until(has_written, "asked", "SIGTERM");
	const uint64_t stop = order(QD_ORDER_GROUP_STOP, "web", 0);
	r->agent = agent;
	send_table();
	put("ends", "");
	becomes("web", QD_GROUP_IS_OFFLINE, stop);
	UNIT_EQUAL(unlink(path("ends")), 0);
	becomes("web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 78));
	end();
}

/* In every new process: a guard's child gets no processor while the file "slow" exists. */
static void hold_launch(void)
{
	char name[QD_GUARD_NAME_BYTES] = "";
	if (prctl(PR_GET_NAME, name) != 0 || strcmp(name, QD_GUARD_PROGRAM) != 0 || !is_there("slow"))
		return;
	put("held", "\n");
	while (is_there("slow"))
		(void)poll(NULL, 0, 10);
}

static void is_launched_late(void)
{
	begin();
	if (machine.scopes.cgroups.folder[0] == '\0') {
		end();
		unit_skip("no cgroups here");
		return;
	}
	UNIT_EQUAL(pthread_atfork(NULL, NULL, hold_launch), 0);
	put("slow", "");
	(void)add("exec sleep 1000");
	const uint64_t start = go();
	until(has_written, "held", "the guard's child");
	time_passes(300);
	for (int i = 0; i < 3; i++)
		turn_once();
	UNIT_EQUAL(of("web")->group.is, QD_GROUP_IS_STARTING);
	UNIT_EQUAL(unlink(path("slow")), 0);
	becomes("web", QD_GROUP_IS_ONLINE, start);
	becomes("web", QD_GROUP_IS_OFFLINE, order(QD_ORDER_GROUP_STOP, "web", 0));
	end();
}

static void again_elsewhere(void)
{
	for (scopes = OLD_CGROUPS; scopes <= GUARDS; scopes++) {
		unit_case("rooms of kind %d", (int)scopes);
		is_kept_running();
		is_started_again();
		says_how_it_ended();
		may_leave_a_daemon();
		is_killed_when_it_does_not_stop();
		has_too_few_processes();
		has_crashed_beside_its_child();
		has_exited_beside_its_child();
		is_followed_out_of_its_cgroup();
	}
	scopes = CGROUPS;
}

static const struct unit_test TESTS[] = {
	{"its last line is the reason, unless `output` leaves it out", says_its_last_line},
	{"a command is started, kept, and stopped by its signal", is_kept_running},
	{"one that ends is started again at once", is_started_again},
	{"one that ends right after its start has failed, and says how", says_how_it_ended},
	{"one that ends and leaves a daemon behind runs", may_leave_a_daemon},
	{"what its signal does not stop is killed", is_killed_when_it_does_not_stop},
	{"fewer processes than at_least are a failure", has_too_few_processes},
	{"one that is killed has crashed, though its child lives", has_crashed_beside_its_child},
	{"and so has one that exits with an error", has_exited_beside_its_child},
	{"and so has one whose daemon is killed", its_daemon_has_crashed},
	{"a descendant that leaves the cgroup is stopped, killed and frozen", is_followed_out_of_its_cgroup},
	{"it is moved back shortly before the lease ends", is_moved_back_before_the_lease_ends},
	{"a change is taken back while the group stops: it can be started again",
	 starts_after_a_change_that_was_taken_back},
	{"one that a stop signal would not reach yet is not online", is_launched_late},
	{"all that on an older kernel, and without cgroups", again_elsewhere},
};

int main(void)
{
	return unit_run("t_agent_process", TESTS, UNIT_COUNT(TESTS));
}
