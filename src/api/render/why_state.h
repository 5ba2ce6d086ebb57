/* SPDX-License-Identifier: Apache-2.0 */
/* Declarations private to src/api/render/why*.c. */
#ifndef QD_API_RENDER_WHY_STATE_H
#define QD_API_RENDER_WHY_STATE_H

#include "api/render/why.h"
#include "base/assert.h"

/* One more sentence. */
__attribute__((format(printf, 2, 3))) void qd_why_add(struct qd_why *w, const char *format, ...);

/* With networks: how it is, and what would change it (why_votes.c). `missing`: configured nodes that take no part. */
void qd_why_quorate(const struct qd_control_snapshot *s, struct qd_why *w);
void qd_why_would_lose(const struct qd_control_snapshot *s, struct qd_why *w);
void qd_why_survivor(const struct qd_control_snapshot *s, struct qd_why *w); /* why_survivor.c */
void qd_why_not_quorate(const struct qd_control_snapshot *s, struct qd_why *w);
void qd_why_would_gain(const struct qd_control_snapshot *s, uint64_t missing, struct qd_why *w);

/* why_store.c: up to four sentences. */
void qd_why_add_stores(const struct qd_control_snapshot *s, struct qd_why *w);

#endif
