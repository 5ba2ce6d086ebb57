/* SPDX-License-Identifier: Apache-2.0 */
/* The socket between a runner whose quorumd is gone and the runner of the next quorumd. The later one sends one packet, its
 * request; the earlier one answers with one, and ends. Each listens only to root and to its own user. Nothing here blocks. */
#ifndef QD_RUNNER_HANDOVER_H
#define QD_RUNNER_HANDOVER_H

#include <stdbool.h>

/* By the name that the runners of this node claim. Each returns a descriptor, or -1. */
int qd_handover_listen(const char *claim);
int qd_handover_accept(int listener);
int qd_handover_connect(const char *claim);

/* The other one is in this process's cgroup, and so finds the same rooms below it. */
bool qd_handover_shares_cgroup(int fd);

#endif
