/* SPDX-License-Identifier: Apache-2.0 */
/* Sends and receives one packet on a Unix socket, together with file descriptors. No call blocks. */
#ifndef QD_OS_DATAGRAM_H
#define QD_OS_DATAGRAM_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

enum { QD_DATAGRAM_FDS_MAX = 4 }; /* the watchdog, the pipe to quorum-hold, the secrets, the table */

struct qd_datagram {
	uint8_t *data; /* borrowed */
	size_t len_bytes;
	uint32_t fd_count;
	int fds[QD_DATAGRAM_FDS_MAX];
};

/* The descriptors are copied. False: errno. */
bool qd_datagram_send(int socket_fd, const struct qd_datagram *p);
/* Into p->data; returns as recv(2) does, with `flags`. The descriptors are the caller's. */
ssize_t qd_datagram_receive(int socket_fd, struct qd_datagram *p, size_t cap_bytes, int flags);
/* Of one that was received. */
void qd_datagram_close(struct qd_datagram *p);

/* For a descriptor whose closing can lose nothing. It becomes -1, which is legal, too. */
void qd_close(int *fd);

#endif
