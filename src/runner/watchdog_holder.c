/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/watchdog_holder.h"

#include "os/program.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>

static void close_pipe(const struct qd_holder *h)
{
	(void)close(h->pipe[0]); /* nobody waits for what is in it */
	(void)close(h->pipe[1]);
}

/* A pipe has room for the one byte, and has it when it is taken back. */
static void mark(const struct qd_holder *h)
{
	char byte = 0;
	if (h->runs)
		(void)!write(h->pipe[1], &byte, 1);
	else
		(void)!read(h->pipe[0], &byte, 1);
}

int qd_holder_begin(struct qd_holder *h, int watchdog_fd, struct qd_span timeout)
{
	char timeout_ms[24];
	(void)snprintf(timeout_ms, sizeof timeout_ms, "%lld", (long long)qd_span_to_ms(timeout));
	if (pipe2(h->pipe, O_CLOEXEC | O_NONBLOCK) != 0)
		return errno;
	mark(h);
	const struct qd_program program = {
		.name = "quorum-hold",
		.word = timeout_ms,
		.fds = {[QD_HOLDER_PIPE_FD] = h->pipe[0], [QD_HOLDER_WATCHDOG_FD] = watchdog_fd},
		.fds_count = 2,
		.has_own_session = true};
	const int problem = qd_program_start(&program, &h->pid);
	if (problem != 0)
		close_pipe(h);
	return problem;
}

void qd_holder_notify(struct qd_holder *h, bool runs)
{
	const bool changes = runs != h->runs;
	h->runs = runs;
	if (changes && h->pid != 0)
		mark(h);
}

void qd_holder_forget(struct qd_holder *h)
{
	close_pipe(h);
	h->pid = 0;
}

void qd_holder_end(struct qd_holder *h)
{
	if (h->pid == 0)
		return;
	(void)kill(h->pid, SIGKILL);	/* it is our child and not collected: it exists */
	(void)waitpid(h->pid, NULL, 0); /* it waits for nothing that could hold it */
	qd_holder_forget(h);
}

void qd_holder_dismiss(int pipe_fd)
{
	static const char bytes[QD_HOLDER_DISMISSED_BYTES] = {0};
	(void)!write(pipe_fd, bytes, sizeof bytes); /* it fails when that one is gone already */
}
