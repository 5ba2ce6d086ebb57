/* SPDX-License-Identifier: Apache-2.0 */
#include "os/log_sink.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

/* O_NONBLOCK on standard error itself would count for all who share it, services included. -1: it is no pipe or terminal,
 * or cannot be opened. */
static int open_own(void)
{
	struct stat st;
	if (fstat(STDERR_FILENO, &st) != 0 || !(S_ISFIFO(st.st_mode) || S_ISCHR(st.st_mode)))
		return -1;
	return open("/proc/self/fd/2", O_WRONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
}

bool qd_log_sink_write(const char *line, size_t len_bytes)
{
	ssize_t n = send(STDERR_FILENO, line, len_bytes, MSG_DONTWAIT | MSG_NOSIGNAL);
	if (n >= 0 || errno != ENOTSOCK)
		return n == (ssize_t)len_bytes;
	/* poll() alone is not enough: another process may take the room before the write. */
	const int own = open_own();
	struct pollfd p = {.fd = own >= 0 ? own : STDERR_FILENO, .events = POLLOUT};
	n = own >= 0 || poll(&p, 1, 0) == 1 ? write(p.fd, line, len_bytes) : -1;
	if (own >= 0)
		(void)close(own); /* nothing is buffered here */
	return n == (ssize_t)len_bytes;
}

void qd_log_sink_detach(void)
{
	const int own = open_own();
	if (own < 0)
		return;
	(void)dup2(own, STDERR_FILENO); /* else it stays as it was */
	(void)close(own);		/* nothing was written */
}
