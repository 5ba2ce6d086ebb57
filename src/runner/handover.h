/* SPDX-License-Identifier: Apache-2.0 */
/* The socket between a runner whose quorumd has ended and the runner of the next quorumd. The new runner sends its
 * request in one packet; the old runner answers in one packet and exits. Each accepts only root and its own user as the
 * peer. Never blocks. */
#ifndef QD_RUNNER_HANDOVER_H
#define QD_RUNNER_HANDOVER_H

#include <stdbool.h>

/* By the name that the runners of this node claim. Each returns a descriptor, or -1. */
int qd_handover_listen(const char *claim);
int qd_handover_accept(int listener);
int qd_handover_connect(const char *claim);

/* The other one is in this process's cgroup, and so finds the same scopes below it. */
bool qd_handover_shares_cgroup(int fd);

#endif
