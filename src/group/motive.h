/* SPDX-License-Identifier: Apache-2.0 */
/* The reason why a group left a node that remained a member. Informational: no decision depends on it. Pure. */
#ifndef QD_GROUP_MOTIVE_H
#define QD_GROUP_MOTIVE_H

#include <stdint.h>

/* The numbers are in reports and in state_dir: new ones go to the end. */
enum qd_motive_kind {
	QD_MOTIVE_UNKNOWN = 0,
	QD_MOTIVE_FAILED, /* `other`: the resource; 0: not known */
	QD_MOTIVE_BY_HAND,
	QD_MOTIVE_FAILBACK, /* `other`: the node that it was to go to */
	QD_MOTIVE_DRAIN,
	QD_MOTIVE_SHUTDOWN,
	QD_MOTIVE_OWNERS,   /* the configuration has taken that node from them */
	QD_MOTIVE_ROOM,	    /* `other`: the group that it must not run beside */
	QD_MOTIVE_TOGETHER, /* `other`: the group that it follows; 0: none in particular */
	QD_MOTIVE_AFTER,    /* `other`: the group that it runs after */
	QD_MOTIVE_COUNT,
};

struct qd_motive {
	enum qd_motive_kind kind;
	uint32_t other; /* an id */
};

#endif
