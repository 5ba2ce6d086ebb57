/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the epoch counter for a forced quorum. Fencing tokens are derived from counters, so it must exceed all
 * earlier ones, including those that this node may not know of (docs/how-to/recover-without-quorum.md). */
#ifndef QD_CORE_MEMBERSHIP_FORCE_H
#define QD_CORE_MEMBERSHIP_FORCE_H

#include "core/cluster.h"

/* `unix_s` is the wall clock of the node; any value is legal. Not yet rounded for groups. */
uint64_t qd_force_counter(const struct qd_cluster *c, uint64_t unix_s);

#endif
