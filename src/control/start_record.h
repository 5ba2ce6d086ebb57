/* SPDX-License-Identifier: Apache-2.0 */
/* A record of the failover log: one start of a group on a node, and the duration of each phase that led to it. That
 * node measures it on its own clock, and `quorumctl history` shows it. No decision depends on it. */
#ifndef QD_CONTROL_START_RECORD_H
#define QD_CONTROL_START_RECORD_H

#include "base/fields.h"
#include "group/groups.h"

#define QD_START_NOT_REACHED UINT32_MAX /* in place of milliseconds: it has not happened */

enum qd_start_cause {
	QD_START_FIRST = 0, /* it ran nowhere, as far as that node knows */
	QD_START_STOPPED,   /* `from` has stopped it */
	QD_START_LOST,	    /* `from` has fallen out of the view with it */
	QD_START_CAUSE_COUNT,
};

enum { QD_REASON_TEXT_MAX = 128 };

/* Why a node has stopped a group. */
struct qd_reason {
	struct qd_move_reason move_reason;
	char text[QD_REASON_TEXT_MAX]; /* of QD_MOVE_REASON_FAILED: what the resource said; "": not known */
};

/* The end of a group on a node, as the leader or that node knows it. */
struct qd_departure {
	uint32_t group; /* 0: free */
	uint32_t node;
	uint64_t token; /* of the last decision that named that node */
	struct qd_reason reason;
};

/* In the order in which they come. */
enum qd_start_phase {
	QD_START_HEARD = 0, /* `from`, for the last time */
	QD_START_MISSED,
	QD_START_QUORUM, /* in a view without it */
	QD_START_LEAVES, /* or: it is to stop there */
	QD_START_RECOVERS,
	QD_START_STARTS,
	QD_START_ONLINE,
	QD_START_ENDS, /* before it was online */
	QD_START_PHASE_COUNT,
};

struct qd_start_resource {
	uint32_t id; /* qd_group_id() of its name */
	uint32_t begun_ms;
	uint32_t online_ms;
};

/* The place of a start among all others, without a wall clock. Zeros: an earlier release has recorded it. */
struct qd_start_sequence {
	uint64_t token;	  /* orders the starts of one group, and those of different views */
	uint64_t view_ms; /* since its node entered that view, as all members do at about the same time */
};

struct qd_start_record {
	uint32_t group;
	uint32_t node;
	uint32_t from; /* 0: QD_START_FIRST */
	enum qd_start_cause cause;
	int64_t unix_ms; /* of its first phase, from which all others count */
	struct qd_start_sequence sequence;
	uint32_t phases_ms[QD_START_PHASE_COUNT];
	uint32_t count;
	struct qd_start_resource resources[QD_RESOURCES_MAX]; /* as they have begun */
	struct qd_reason reason;			      /* of QD_START_STOPPED */
	/* Only in the quorumd that measures it; zeros elsewhere. */
	uint32_t asks;	/* 1: others are being asked for the reason */
	uint64_t token; /* of this start ... */
	uint64_t
		from_token; /* ... and the last one seen that named `from`: its departure lies between them */
};

/* In a report. */
enum {
	QD_REASON_BYTES_MAX = 10 + QD_REASON_TEXT_MAX,
	QD_DEPARTURE_BYTES_MAX = 16 + QD_REASON_BYTES_MAX,
	QD_START_RECORD_BYTES_MAX =
		24 + 4 * QD_START_PHASE_COUNT + 12 * QD_RESOURCES_MAX + QD_REASON_BYTES_MAX,
};

static inline void qd_field_reason(struct qd_fields *f, struct qd_reason *v)
{
	v->move_reason.kind = (enum qd_move_reason_kind)qd_field_below(f, (uint32_t)v->move_reason.kind,
								       QD_MOVE_REASON_COUNT);
	qd_field_u32(f, &v->move_reason.other);
	qd_field_text(f, v->text, sizeof(v->text));
}

static inline void qd_field_departure(struct qd_fields *f, struct qd_departure *v)
{
	qd_field_u32(f, &v->group);
	v->node = qd_field_below(f, v->node, QD_NODES_MAX + 1);
	qd_field_u64(f, &v->token);
	qd_field_reason(f, &v->reason);
	f->invalid = f->invalid || v->group == 0;
}

#endif
