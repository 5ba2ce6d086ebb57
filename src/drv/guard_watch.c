/* SPDX-License-Identifier: Apache-2.0 */
#include "drv/guard_watch.h"

#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

static int wait_for(pid_t child)
{
	int status = QD_GUARD_NOT_STARTED << 8;
	for (pid_t ended = 0; ended >= 0 && ended != child;)
		ended = wait(&status);
	return status;
}

static bool has_children(void)
{
	pid_t ended = 1;
	while (ended > 0)
		ended = waitpid(-1, NULL, WNOHANG);
	return ended == 0;
}

static _Noreturn void end_as(int status)
{
	if (WIFSIGNALED(status)) {
		sigset_t one;
		(void)sigemptyset(&one);
		(void)sigaddset(&one, WTERMSIG(status));
		(void)prctl(PR_SET_DUMPABLE, 0); /* nothing here has crashed */
		(void)sigaction(WTERMSIG(status), &(struct sigaction){.sa_handler = SIG_DFL}, NULL);
		(void)kill(getpid(), WTERMSIG(status));
		(void)sigprocmask(SIG_UNBLOCK, &one, NULL); /* none of them can fail with these arguments */
	}
	_exit(WIFEXITED(status) ? WEXITSTATUS(status) : QD_GUARD_NOT_STARTED);
}

_Noreturn void qd_guard_watch(pid_t child, bool in_cgroup, bool leaves_nothing)
{
	const struct qd_guard_report report = {.guard = getpid(), .status = wait_for(child)};
	if (leaves_nothing && child > 1)
		(void)kill(-child, SIGKILL); /* fails when all of it is gone */
	if (in_cgroup && WIFSIGNALED(report.status)) {
		char name[QD_GUARD_NAME_BYTES];
		(void)snprintf(name, sizeof name, QD_GUARD_PROGRAM "-%d", WTERMSIG(report.status) % 100);
		(void)prctl(PR_SET_NAME, name); /* cannot fail with these arguments */
	}
	if (!in_cgroup || has_children()) {
		/* There is room for thousands. It fails when that runner has gone. */
		(void)!write(STDIN_FILENO, &report, sizeof report);
		(void)kill(getppid(), SIGCHLD);
	}
	while (wait(NULL) > 0)
		;
	end_as(in_cgroup ? report.status : QD_GUARD_GOES << 8);
}
