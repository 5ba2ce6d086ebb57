/* SPDX-License-Identifier: Apache-2.0 */
/* Sends one request to quorum-api's socket, and buffers the response as it arrives. Never blocks. */
#ifndef QD_LIBQUORUMD_LINE_H
#define QD_LIBQUORUMD_LINE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/un.h>

struct qd_line {
	struct sockaddr_un address;
	int fd; /* -1: not connected */
	char *bytes;
	size_t len_bytes;
	size_t cap_bytes;
};

/* path NULL: QD_CLIENT_SOCKET. 0, -QD_ERR_INVALID (it is too long). */
int qd_line_init(struct qd_line *l, const char *path);
/* Connects, and sends it. 0, -QD_ERR_IO, -QD_ERR_UNREACHABLE. */
int qd_line_ask(struct qd_line *l, const char *request);
/* 1: more has come; 0: nothing now; -QD_ERR_UNREACHABLE: its end; -QD_ERR_PROTOCOL: too much; -QD_ERR_NOMEM. */
int qd_line_read(struct qd_line *l);
/* Where the body begins; 0: the header has not ended yet. */
size_t qd_line_body_at(const struct qd_line *l);
void qd_line_drop(struct qd_line *l, size_t first_bytes);
/* Frees all; it may be asked again. */
void qd_line_end(struct qd_line *l);

/* Of CLOCK_MONOTONIC, for limits. */
int64_t qd_line_now_ms(void);

#endif
