/* SPDX-License-Identifier: Apache-2.0 */
#include "os/systemd/reexec.h"

#include "os/datagram.h"
#include "os/program.h"

#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdalign.h>
#include <stddef.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <systemd/sd-daemon.h>
#include <unistd.h>

enum {
	STACK_BYTES = 32 * 1024, /* of the child, until its exec */
	NOTIFIED_US = 250000,	 /* for systemd to read a notification; the other nodes are counting */
};

struct launch {
	const char *program;
	const char *conf_file;
	int fd;
};

static int become(void *context)
{
	const struct launch *l = context;
	char file[QD_PROGRAM_BYTES];
	qd_program_find("quorum-reexec", file);
	if ((l->fd == QD_REEXEC_FD ? fcntl(l->fd, F_SETFD, 0) : dup2(l->fd, QD_REEXEC_FD)) >= 0)
		(void)execl(file, file, l->program, "--config", l->conf_file, (char *)NULL);
	_exit(127);
}

struct qd_reexec qd_reexec_start(const char *program, const char *conf_file)
{
	alignas(max_align_t) char stack[STACK_BYTES];
	int fds[2];
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread so far */
	if (getenv("NOTIFY_SOCKET") == NULL)
		return (struct qd_reexec){.fd = -1};
	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, fds) != 0)
		return (struct qd_reexec){.pid = -1, .fd = -1};
	/* A sibling, because systemd sees only its own children exit. */
	const pid_t pid = clone(become, stack + sizeof stack, CLONE_PARENT | SIGCHLD,
				&(struct launch){program, conf_file, fds[0]});
	qd_close(&fds[0]);
	if (pid < 0)
		qd_close(&fds[1]);
	return (struct qd_reexec){.pid = pid, .fd = fds[1]};
}

bool qd_reexec_is_ready(const struct qd_reexec *r)
{
	return r->fd >= 0 && poll(&(struct pollfd){.fd = r->fd}, 1, 0) == 0;
}

bool qd_reexec_hand_over(const struct qd_reexec *r)
{
	sigset_t pending;
	if (!qd_reexec_is_ready(r) || sd_notifyf(0, "MAINPID=%d", (int)r->pid) <= 0)
		return false;
	/* A unit that has begun to stop takes no new main process, and would leave that one running. */
	(void)sd_notify_barrier(0,
				NOTIFIED_US); /* a busy systemd still reads it before it runs another job */
	return sigpending(&pending) == 0 && sigismember(&pending, SIGTERM) == 0 &&
	       send(r->fd, "", 1, MSG_NOSIGNAL) == 1;
}

void qd_reexec_dismiss(struct qd_reexec *r)
{
	qd_close(&r->fd);
}
