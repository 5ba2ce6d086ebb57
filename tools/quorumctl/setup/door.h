/* SPDX-License-Identifier: Apache-2.0 */
/* The listener of an invitation. Connections wait concurrently until their greeting is complete, so that a client
 * without the token cannot delay one that has it. */
#ifndef QD_QUORUMCTL_SETUP_DOOR_H
#define QD_QUORUMCTL_SETUP_DOOR_H

#include "tools/quorumctl/setup/channel.h"

enum { QD_DOOR_CALLERS = 32 }; /* twice the nodes of a cluster; one more, and the oldest goes */

struct qd_door_caller {
	int fd; /* -1: none */
	struct qd_address from;
	size_t len_bytes;
	uint8_t greeting[QD_CHANNEL_GREETING_BYTES];
};

struct qd_door {
	int fd;
	uint32_t next;
	struct qd_door_caller callers[QD_DOOR_CALLERS];
};

/* 0 or an errno. Ended by qd_door_close() in any case. */
int qd_door_open(struct qd_door *d, const struct qd_address *address, uint16_t port);
void qd_door_close(struct qd_door *d);

/* The next whole greeting, right or wrong; out->fd is the caller's to close. False: `limit` has come. */
bool qd_door_next(struct qd_door *d, struct qd_mono limit, struct qd_door_caller *out);

#endif
