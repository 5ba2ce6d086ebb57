/* SPDX-License-Identifier: Apache-2.0 */
/* The listener of an invitation. Connections wait concurrently until their greeting is complete, so that a client
 * without the token cannot delay one that has it. */
#ifndef QD_QUORUMCTL_SETUP_LISTENER_H
#define QD_QUORUMCTL_SETUP_LISTENER_H

#include "tools/quorumctl/setup/channel.h"

enum { QD_JOIN_LISTENER_CALLERS = 32 }; /* twice the nodes of a cluster; one more, and the oldest goes */

struct qd_join_listener_caller {
	int fd; /* -1: none */
	struct qd_address from;
	size_t len_bytes;
	uint8_t greeting[QD_CHANNEL_GREETING_BYTES];
};

struct qd_join_listener {
	int fd;
	uint32_t next;
	struct qd_join_listener_caller callers[QD_JOIN_LISTENER_CALLERS];
};

/* 0 or an errno. Ended by qd_join_listener_close() in any case. */
int qd_join_listener_open(struct qd_join_listener *d, const struct qd_address *address, uint16_t port);
void qd_join_listener_close(struct qd_join_listener *d);

/* The next whole greeting, right or wrong; out->fd is the caller's to close. False: `limit` has come. */
bool qd_join_listener_next(struct qd_join_listener *d, struct qd_mono limit,
			   struct qd_join_listener_caller *out);

#endif
