/* SPDX-License-Identifier: Apache-2.0 */
/* The counter of a forced view: above all that this node may not know of, for counters make the fencing tokens
 * (docs/explanation/quorum.md, "Forced quorum"). */
#ifndef QD_CORE_MEMBERSHIP_FORCE_H
#define QD_CORE_MEMBERSHIP_FORCE_H

#include "core/cluster.h"

/* `unix_s` is the wall clock of the node; any value is legal. Not yet rounded for groups. */
uint64_t qd_force_counter(const struct qd_cluster *c, uint64_t unix_s);

#endif
