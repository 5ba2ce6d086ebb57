/* SPDX-License-Identifier: Apache-2.0 */
/* What quorumd tells its runner to do with one group. Pure. */
#ifndef QD_SUPERVISOR_ORDER_H
#define QD_SUPERVISOR_ORDER_H

#include "core/action.h"

/* The numbers are in the record. */
enum qd_group_order_kind {
	QD_GROUP_ORDER_NONE = 0,
	QD_GROUP_ORDER_STOP,
	QD_GROUP_ORDER_START,
	QD_GROUP_ORDER_RECOVER, /* a start of what is behind its disks */
	QD_GROUP_ORDER_SUSPEND,
	QD_GROUP_ORDER_RESUME,
	QD_GROUP_ORDER_EVICT, /* recorded as a stop */
	QD_GROUP_ORDER_COUNT,
};

struct qd_group_order {
	enum qd_group_order_kind kind;
	uint64_t turn;
	uint64_t token; /* of a start, or of a resumption */
};

/* Of a QD_ACTION_RUN or QD_ACTION_HALT. */
static inline struct qd_group_order qd_group_order_of(const struct qd_action *action)
{
	const bool runs = action->kind == QD_ACTION_RUN;
	struct qd_group_order made = {.turn = action->u.run.turn, .token = action->u.run.token};
	if (action->u.run.pause)
		made.kind = runs ? QD_GROUP_ORDER_RESUME : QD_GROUP_ORDER_SUSPEND;
	else if (runs)
		made.kind = action->u.run.early ? QD_GROUP_ORDER_RECOVER : QD_GROUP_ORDER_START;
	else
		made.kind = action->u.run.evict ? QD_GROUP_ORDER_EVICT : QD_GROUP_ORDER_STOP;
	return made;
}

#endif
