/* SPDX-License-Identifier: Apache-2.0 */
/* Distinguishes a stalled node from a hung service, using the checks of all groups that execute something. The node is
 * stalled while several checks are unanswered and no check that began later is answered. Zero-initialized. Pure. */
#ifndef QD_GROUP_STALL_H
#define QD_GROUP_STALL_H

#include "group/table.h"

enum {
	QD_STALL_REPEATS = 3, /* of one check in a row; services may hang together, too */
	QD_STALL_OTHERS = 2,  /* other resources that are checked early when a check is slow */
	/* Two show a stall, but any number may end unanswered before them. */
	QD_STALL_WATCHED = QD_TABLE_RESOURCES_MAX,
};

struct qd_stall_check {
	uint64_t who; /* 0: none */
	struct qd_mono since;
};

struct qd_stall {
	struct qd_stall_check unanswered[QD_STALL_WATCHED]; /* that no answer has overtaken, oldest first */
	struct qd_mono from, until;			    /* the last stall that is over */
};

static inline uint64_t qd_stall_who(uint32_t group, uint32_t resource)
{
	return (uint64_t)group << 32 | (resource + 1);
}

/* A check of a resource that is online has begun. */
void qd_stall_begun(struct qd_stall *s, uint64_t who, struct qd_mono now);
/* The check has ended; call this before the lifecycle learns of it. `limit`: its check_timeout. True: it timed out, by
 * the node's fault. */
bool qd_stall_ended(struct qd_stall *s, uint64_t who, const struct qd_resource *r, struct qd_span limit,
		    struct qd_mono now);
/* The check has ended without executing anything. */
void qd_stall_drop(struct qd_stall *s, uint64_t who);

/* True, once per check, when half of its time has passed: other resources should then be checked early. */
bool qd_stall_calls_others(struct qd_stall *s, uint32_t group, struct qd_lifecycle *l, struct qd_mono now);
struct qd_mono qd_stall_deadline(const struct qd_lifecycle *l);

#endif
