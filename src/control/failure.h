/* SPDX-License-Identifier: Apache-2.0 */
/* The failure count of a resource on one node, with the time and message of the last failure. quorum-runner counts on
 * that node, and quorumd holds the count for display. No decision depends on it. */
#ifndef QD_CONTROL_FAILURE_H
#define QD_CONTROL_FAILURE_H

#include "base/fields.h"

enum { QD_FAILURE_TEXT_MAX = 256 };

struct qd_failure {
	uint32_t group;	   /* qd_group_id() of the names: a change of the configuration moves neither */
	uint32_t resource; /* as above */
	uint32_t node;	   /* where */
	uint32_t count;	   /* until a person forgets them */
	uint32_t slow;	   /* checks in a row that run into their limit, now */
	uint32_t unused;   /* no byte between the members: they are compared as one */
	int64_t unix_ms;   /* the last one, by that machine's clock; 0: there was none */
	char text[QD_FAILURE_TEXT_MAX];
};

/* An entry without a resource and a count is no failure: the first check on that node has found the group running.
 * Earlier releases drop it. */
static inline bool qd_failure_is_found_running(const struct qd_failure *f)
{
	return f->resource == 0 && f->unix_ms != 0;
}

static inline bool qd_failure_is_empty(const struct qd_failure *f)
{
	return f->count == 0 && f->slow == 0 && !qd_failure_is_found_running(f);
}

static inline void qd_field_failure(struct qd_fields *f, struct qd_failure *v)
{
	qd_field_u32(f, &v->group);
	qd_field_u32(f, &v->resource);
	qd_field_u32(f, &v->count);
	qd_field_u32(f, &v->slow);
	qd_field_i64(f, &v->unix_ms);
	qd_field_text(f, v->text, sizeof(v->text));
}

#endif
