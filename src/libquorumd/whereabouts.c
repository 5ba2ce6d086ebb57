/* SPDX-License-Identifier: Apache-2.0 */
/* One question about one group. */
#include "libquorumd/line.h"
#include "libquorumd/ownership.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>

/* Nothing else may get into the request. */
static bool is_name(const char *text)
{
	const size_t len = strspn(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-@");
	return len > 0 && len < QD_CLIENT_NAME_MAX && text[len] == '\0';
}

/* HTTP/1.0: the end of the connection is that of the answer. */
static int read_all(struct qd_line *line, int limit_ms)
{
	const int64_t end = qd_line_now_ms() + limit_ms;
	for (;;) {
		const int status = qd_line_read(line);
		if (status < 0)
			return status == -QD_ERR_UNREACHABLE && qd_line_body_at(line) > 0 ? 0 : status;
		const int64_t left = limit_ms < 0 ? -1 : end - qd_line_now_ms();
		if (limit_ms >= 0 && left <= 0)
			return -QD_ERR_TIMEOUT;
		if (poll(&(struct pollfd){.fd = line->fd, .events = POLLIN}, 1, (int)left) < 0 &&
		    errno != EINTR)
			return -QD_ERR_IO;
	}
}

int qd_group_get(const char *path, const char *group, int limit_ms, struct qd_whereabouts *out)
{
	char request[2 * QD_CLIENT_NAME_MAX];
	struct qd_line line;
	*out = (struct qd_whereabouts){0};
	if (!is_name(group) || qd_line_init(&line, path) != 0)
		return -QD_ERR_INVALID;
	(void)snprintf(request, sizeof(request), "GET /v1/groups/%s HTTP/1.0\r\n\r\n", group); /* it fits */
	int status = qd_line_ask(&line, request);
	if (status == 0)
		status = read_all(&line, limit_ms);
	if (status == 0) {
		qd_line_drop(&line, qd_line_body_at(&line));
		status = qd_whereabouts_parse(line.bytes, line.len_bytes, out);
	}
	qd_line_end(&line);
	return status;
}
