/* SPDX-License-Identifier: Apache-2.0 */
/* Declarations private to src/api/render/why*.c. */
#ifndef QD_API_RENDER_WHY_STATE_H
#define QD_API_RENDER_WHY_STATE_H

#include "api/render/why.h"
#include "base/assert.h"

/* One more sentence. */
__attribute__((format(printf, 2, 3))) void qd_why_add(struct qd_why *w, const char *format, ...);

/* The nodes of `set` whose heartbeats carry the flag, one of QD_NEWS_. */
uint64_t qd_why_flagged(const struct qd_control_snapshot *s, uint64_t set, uint32_t flag);

static inline double qd_why_seconds(struct qd_span span)
{
	return (double)span.ns / 1e9;
}

/* With networks: how it is, and what would change it (why_votes.c). `missing`: configured nodes that take no part. */
void qd_why_quorate(const struct qd_control_snapshot *s, struct qd_why *w);
uint64_t qd_why_needed_nodes(const struct qd_control_snapshot *s); /* the quorum ends with any one of them */
/* Why the others have no quorum without one of those: "the witness does not answer node alpha". */
void qd_why_needed_cause(const struct qd_control_snapshot *s, uint32_t id, char *to, size_t cap_bytes);
void qd_why_would_lose(const struct qd_control_snapshot *s, struct qd_why *w);
void qd_why_not_quorate(const struct qd_control_snapshot *s, struct qd_why *w);
void qd_why_would_gain(const struct qd_control_snapshot *s, uint64_t missing, struct qd_why *w);

/* why_store.c: up to four sentences. */
void qd_why_add_stores(const struct qd_control_snapshot *s, struct qd_why *w);

#endif
