/* SPDX-License-Identifier: Apache-2.0 */
#include "os/guard_watch.h"

#include "os/posix/read_file.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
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

/* 0: it has none or several, or the kernel does not tell. */
static pid_t only_child(void)
{
	char text[32] = "", *end = NULL;
	(void)qd_file_read_line("/proc/thread-self/children", text, sizeof text); /* "" names no child */
	const long child = strtol(text, &end, 10);
	return strcmp(end, " ") == 0 ? (pid_t)child : 0;
}

/* A process that ends well and leaves one other has made that the main one. How the last of them ends. */
static int wait_for_daemon(pid_t first)
{
	int status = 0;
	for (pid_t child = first; status == 0 && child != 0; child = only_child())
		status = wait_for(child);
	return status;
}

static void send_report(int status, bool in_cgroup, bool stays)
{
	const struct qd_guard_report report = {.guard = getpid(), .status = status};
	if (in_cgroup && status != 0) {
		char name[QD_GUARD_NAME_BYTES];
		if (WIFSIGNALED(status))
			(void)snprintf(name, sizeof name, QD_GUARD_PROGRAM "-%d", WTERMSIG(status) % 100);
		else
			(void)snprintf(name, sizeof name, QD_GUARD_PROGRAM "+%02x",
				       (unsigned)WEXITSTATUS(status));
		(void)prctl(PR_SET_NAME, name); /* cannot fail with these arguments */
	}
	if (stays) {
		/* There is room for thousands. It fails when that runner has gone. */
		(void)!write(STDIN_FILENO, &report, sizeof report);
		(void)kill(getppid(), SIGCHLD);
	}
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
	int status = wait_for(child);
	if (leaves_nothing && child > 1)
		(void)kill(-child, SIGKILL); /* fails when all of it is gone */
	const bool stays = !in_cgroup || has_children();
	/* Before the report makes the resource online: from then on the daemon's crash must be seen. */
	const pid_t main_process = in_cgroup && status == 0 ? only_child() : 0;
	send_report(status, in_cgroup, stays);
	const int daemons = wait_for_daemon(main_process);
	if (daemons != 0) {
		status = daemons;
		send_report(status, true, has_children());
	}
	while (wait(NULL) > 0)
		;
	end_as(in_cgroup ? status : QD_GUARD_GOES << 8);
}
