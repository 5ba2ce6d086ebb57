/* SPDX-License-Identifier: Apache-2.0 */
/* The guard of a command that leaves a daemon, with real processes. */
#include "unit.h"

#include "os/guard_watch.h"

#include <fcntl.h>
#include <sys/prctl.h>

/* The daemon has a worker. Each process lives until the test closes `life`; the daemon's id goes to `ids`. */
static _Noreturn void run_command(int ids, int life)
{
	char byte;
	if (fork() != 0)
		_exit(0);
	const pid_t self = getpid();
	if (fork() != 0 && write(ids, &self, sizeof self) != sizeof self)
		_exit(1);
	_exit((int)read(life, &byte, 1));
}

static _Noreturn void run_guard(int reports, int ids, int life)
{
	if (prctl(PR_SET_CHILD_SUBREAPER, 1) != 0 || dup2(reports, STDIN_FILENO) < 0 || raise(SIGSTOP) != 0)
		_exit(1);
	const pid_t child = fork();
	if (child == 0)
		run_command(ids, life);
	qd_guard_watch(child, true, false);
}

static bool has_stopped(pid_t guard)
{
	int status = 0;
	return waitpid(guard, &status, WUNTRACED) == guard && WIFSTOPPED(status);
}

static void sees_a_crash_right_after_its_report(void)
{
	int reports[2] = {-1, -1}, ids[2] = {-1, -1}, life[2] = {-1, -1}, status = 0;
	pid_t main_process = 0;
	if (!UNIT_OK(pipe(reports) == 0 && pipe(ids) == 0 && pipe(life) == 0))
		return;
	(void)fflush(NULL);
	const pid_t guard = fork();
	if (guard == 0) {
		(void)close(life[1]);
		run_guard(reports[1], ids[1], life[0]);
	}
	if (!UNIT_OK(guard > 0 && has_stopped(guard)))
		return;
	/* The kernel stops the guard as it writes its report. */
	UNIT_OK(fcntl(reports[0], F_SETOWN, guard) == 0 && fcntl(reports[0], F_SETSIG, SIGSTOP) == 0 &&
		fcntl(reports[0], F_SETFL, O_ASYNC) == 0);
	UNIT_OK(kill(guard, SIGCONT) == 0 && has_stopped(guard));
	UNIT_EQUAL(fcntl(reports[0], F_SETFL, 0), 0);
	if (UNIT_OK(read(ids[0], &main_process, sizeof main_process) == sizeof main_process)) {
		char stat[32], state = 'R';
		(void)snprintf(stat, sizeof stat, "/proc/%d/stat", (int)main_process);
		UNIT_EQUAL(kill(main_process, SIGKILL), 0);
		/* By then its worker is the guard's child. */
		for (FILE *f; state != 'Z' && (f = fopen(stat, "re")) != NULL; (void)fclose(f))
			state = fscanf(f, "%*s (%*[^)]) %c", &state) == 1 ? state : 'Z';
	}
	UNIT_EQUAL(close(life[1]), 0);
	UNIT_OK(kill(guard, SIGCONT) == 0 && waitpid(guard, &status, 0) == guard);
	UNIT_OK(WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL);
}

static const struct unit_test TESTS[] = {
	{"a daemon that is killed right after the guard's report has crashed",
	 sees_a_crash_right_after_its_report},
};

int main(void)
{
	return unit_run("t_guard_watch", TESTS, UNIT_COUNT(TESTS));
}
