/* SPDX-License-Identifier: Apache-2.0 */
#include "libquorumd/line.h"

#include <quorumd/quorumd.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

enum {
	FIRST_BYTES = 1 << 15,
	MOST_BYTES = 1 << 24, /* a status with a reason for each of 256 groups on each of 64 nodes */
};

int qd_line_init(struct qd_line *l, const char *path)
{
	*l = (struct qd_line){.address.sun_family = AF_UNIX, .fd = -1};
	const int len = snprintf(l->address.sun_path, sizeof(l->address.sun_path), "%s",
				 path != NULL ? path : QD_CLIENT_SOCKET);
	return len < 0 || (size_t)len >= sizeof(l->address.sun_path) ? -QD_ERR_INVALID : 0;
}

int qd_line_ask(struct qd_line *l, const char *request)
{
	const size_t len = strlen(request);
	l->fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (l->fd < 0)
		return -QD_ERR_IO;
	if (connect(l->fd, (const struct sockaddr *)&l->address, sizeof(l->address)) != 0 ||
	    send(l->fd, request, len, MSG_NOSIGNAL) != (ssize_t)len)
		return -QD_ERR_UNREACHABLE;
	return 0;
}

static int make_room(struct qd_line *l)
{
	if (l->len_bytes < l->cap_bytes)
		return 0;
	if (l->cap_bytes == MOST_BYTES)
		return -QD_ERR_PROTOCOL;
	const size_t cap = l->cap_bytes == 0 ? FIRST_BYTES : 2 * l->cap_bytes;
	char *more = realloc(l->bytes, cap);
	if (more == NULL)
		return -QD_ERR_NOMEM;
	l->bytes = more;
	l->cap_bytes = cap;
	return 0;
}

int qd_line_read(struct qd_line *l)
{
	const int status = make_room(l);
	if (status != 0)
		return status;
	const ssize_t n = recv(l->fd, l->bytes + l->len_bytes, l->cap_bytes - l->len_bytes, MSG_DONTWAIT);
	if (n < 0 && (errno == EAGAIN || errno == EINTR))
		return 0;
	if (n <= 0)
		return -QD_ERR_UNREACHABLE;
	l->len_bytes += (size_t)n;
	return 1;
}

size_t qd_line_body_at(const struct qd_line *l)
{
	const char *end = l->len_bytes > 0 ? memmem(l->bytes, l->len_bytes, "\r\n\r\n", 4) : NULL;
	return end != NULL ? (size_t)(end + 4 - l->bytes) : 0;
}

void qd_line_drop(struct qd_line *l, size_t first_bytes)
{
	l->len_bytes -= first_bytes;
	memmove(l->bytes, l->bytes + first_bytes, l->len_bytes);
}

void qd_line_end(struct qd_line *l)
{
	if (l->fd >= 0)
		(void)close(l->fd); /* nothing to lose; it leaves an epoll set by itself */
	free(l->bytes);
	*l = (struct qd_line){.address = l->address, .fd = -1};
}

int64_t qd_line_now_ms(void)
{
	struct timespec t = {0};
	(void)clock_gettime(CLOCK_MONOTONIC, &t); /* cannot fail for this clock */
	return (int64_t)t.tv_sec * 1000 + t.tv_nsec / 1000000;
}
