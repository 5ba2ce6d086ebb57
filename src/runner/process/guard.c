/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/process/guard.h"

#include "os/program.h"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

/* As a copy of the runner it does the same, but holds that one's memory, and pidof(1) takes it for one. */
static void become_program(pid_t child)
{
	char program[QD_PROGRAM_BYTES], id[16];
	qd_program_find(QD_GUARD_PROGRAM, program);
	(void)snprintf(id, sizeof id, "%d", (int)child);
	(void)execve(program, (char *const[]){program, id, NULL}, (char *const[]){NULL});
}

static _Noreturn void guard(const char *name, int reports, const struct qd_process_start *start)
{
	struct qd_process_start below = *start;
	sigset_t all;
	(void)sigfillset(&all);
	(void)sigprocmask(SIG_SETMASK, &all, NULL); /* cannot fail with these arguments */
	if (prctl(PR_SET_NAME, name != NULL ? name : QD_GUARD_PROGRAM) != 0 ||
	    (name == NULL && !qd_process_enter(start->cgroup_fd)) || !qd_process_adopt() || setsid() < 0)
		_exit(QD_GUARD_NOT_STARTED);
	below.cgroup_fd = 0;
	const pid_t child = qd_process_spawn(&below);
	/* What is printed goes on to be the processes' own, and the pipe ends with them. */
	(void)dup2(reports, STDIN_FILENO);
	(void)syscall(SYS_close_range, 1u, ~0u, 0u);
	if (name == NULL && child > 0)
		become_program(child);
	qd_guard_watch(child, name == NULL, start->leaves_nothing);
}

pid_t qd_guard_spawn(const char *name, int reports, const struct qd_process_start *start)
{
	const pid_t pid = fork();
	if (pid == 0)
		guard(name, reports, start);
	return pid;
}

bool qd_guard_is(pid_t pid, int *status)
{
	char path[32], name[QD_GUARD_NAME_BYTES + 1] = "";
	(void)snprintf(path, sizeof path, "/proc/%d/comm", (int)pid);
	const int fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd >= 0) {
		(void)!read(fd, name, sizeof name - 1); /* what did not come stays zeros */
		(void)close(fd);			/* read-only: nothing can be lost */
	}
	const char *rest = name + strlen(QD_GUARD_PROGRAM);
	const bool is = strncmp(name, QD_GUARD_PROGRAM, strlen(QD_GUARD_PROGRAM)) == 0 &&
			(*rest == '\n' || *rest == '-' || *rest == '+');
	*status = 0;
	if (is && *rest == '-')
		*status = W_EXITCODE(0, (int)strtol(rest + 1, NULL, 10));
	else if (is && *rest == '+')
		*status = W_EXITCODE((int)strtol(rest + 1, NULL, 16), 0);
	return is;
}
