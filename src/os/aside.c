/* SPDX-License-Identifier: Apache-2.0 */
#include "os/aside.h"

#include "base/assert.h"
#include "os/datagram.h"
#include "os/loop.h"
#include "os/process.h"

#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

enum { ANSWER_FD = 3, PAUSE_MS = 10 * QD_ASIDE_MS };

/* Of a child that took too long: its pipe, which ends with it, and when the next may begin. */
static int overdue_fd = -1;
static struct qd_mono next_at;

static bool is_readable(int fd, int limit_ms)
{
	return poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, limit_ms) > 0;
}

static _Noreturn void answer_parent(int fd, qd_aside_fn *fn, const void *question, void *answer,
				    size_t answer_bytes)
{
	if (dup2(fd, ANSWER_FD) < 0 || syscall(SYS_close_range, ANSWER_FD + 1u, ~0u, 0u) != 0)
		_exit(1);
	fn(question, answer);
	_exit(write(ANSWER_FD, answer, answer_bytes) != (ssize_t)answer_bytes);
}

bool qd_aside_ask(qd_aside_fn *fn, const void *question, void *answer, size_t answer_bytes)
{
	char received[_POSIX_PIPE_BUF];
	int fds[2];
	qd_assert(answer_bytes > 0 && answer_bytes <= sizeof received);
	if (overdue_fd >= 0 && !(qd_mono_reached(qd_clock_now(), next_at) && is_readable(overdue_fd, 0)))
		return false;
	qd_close(&overdue_fd);
	if (pipe2(fds, O_CLOEXEC) != 0)
		return false;
	const pid_t pid = fork();
	if (pid == 0)
		answer_parent(fds[1], fn, question, answer, answer_bytes);
	qd_close(&fds[1]);
	if (pid > 0) /* as good as the machine lets it: a busy processor is not to look like a slow disk */
		(void)qd_process_prioritize(pid, QD_PRIORITY_USUAL);
	if (pid > 0 && !is_readable(fds[0], QD_ASIDE_MS)) {
		(void)kill(pid, SIGKILL); /* it is our child and not collected: it exists */
		overdue_fd = fds[0];
		next_at = qd_mono_add(qd_clock_now(), qd_span_ms(PAUSE_MS));
		return false;
	}
	const bool answered = read(fds[0], received, answer_bytes) == (ssize_t)answer_bytes;
	qd_close(&fds[0]);
	if (pid > 0)
		(void)waitpid(pid, NULL, 0); /* it is exiting */
	if (answered)
		memcpy(answer, received, answer_bytes);
	return answered;
}
