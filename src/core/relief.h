/* SPDX-License-Identifier: Apache-2.0 */
/* How the groups of a node could leave it if its system disk failed. quorumd sends this to its runner with each lease. */
#ifndef QD_CORE_RELIEF_H
#define QD_CORE_RELIEF_H

#include <stdbool.h>
#include <stdint.h>

struct qd_relief {
	uint64_t takers; /* the other members that are not paused, and show no such symptom */
	bool resets;	 /* a stop that is stuck would end in a reset */
};

#endif
