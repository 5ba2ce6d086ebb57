/* SPDX-License-Identifier: Apache-2.0 */
/* The one socket of quorum-api has two processes behind it: root's connections are served by this one, as root, and
 * everybody else's by its child, which has no rights. So whatever becomes of the child, it does not answer root, and has
 * no more of root's orders than api/errand_gate.h lets through. It reads nothing that comes over a connection. */
#ifndef QD_API_DOOR_H
#define QD_API_DOOR_H

#include "api/server.h"

struct qd_door; /* opaque */

/* listen_fd: a listening socket, taken over. child: the arguments of the child, borrowed while it is open; the child finds
 * its connections at QD_DOOR_FD, and errands_fd (borrowed, too; -1: none) at QD_DOOR_ERRANDS_FD. 0 or a negative error. */
enum { QD_DOOR_FD = 3, QD_DOOR_ERRANDS_FD = 4 };
int qd_door_open(sd_event *event, int listen_fd, int errands_fd, char *const *child, struct qd_http *http,
		 struct qd_door **out);
void qd_door_close(struct qd_door *d); /* takes NULL */

/* The child's side: what comes at QD_DOOR_FD is served by `http`; the loop ends with the parent. 0 or a negative error. */
int qd_door_follow(sd_event *event, struct qd_http *http);

#endif
