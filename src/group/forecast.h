/* SPDX-License-Identifier: Apache-2.0 */
/* Where each group would go if its node died now. The leader's scheduler decides that on a copy of its state, in which
 * every start and stop succeeds at once. Votes are not counted here. Pure. */
#ifndef QD_GROUP_FORECAST_H
#define QD_GROUP_FORECAST_H

#include "group/groups.h"

struct qd_forecast {
	uint32_t group; /* id */
	uint8_t from;	/* the node that has it */
	uint8_t to;	/* 0: none, or not known */
	uint8_t why;	/* enum qd_group_why: why none; QD_WHY_NONE: it is not known */
};

/* One entry for each wanted group that has a node, except instances of farms. Returns their number: 0 unless this node
 * leads. `scratch` is overwritten. */
uint32_t qd_forecast_all(const struct qd_groups *g, struct qd_mono now, struct qd_groups *scratch,
			 struct qd_forecast out[QD_GROUPS_MAX]);

#endif
