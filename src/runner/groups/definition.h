/* SPDX-License-Identifier: Apache-2.0 */
/* A reference-counted group table, as received from quorumd. It lives while it is in use, because a group is stopped
 * with the definition that it was started with. */
#ifndef QD_RUNNER_GROUPS_DEFINITION_H
#define QD_RUNNER_GROUPS_DEFINITION_H

#include "group/lifecycle.h"
#include "group/table.h"

struct qd_definition {
	const struct qd_table *table; /* never changes: its memory is sealed */
	void *memory;		      /* the same, to be given back */
	uint64_t serial;	      /* no other one of this process has it; never 0 */
	uint32_t user_count;
};

/* Of a sealed memfd, which the caller closes; with one user. NULL: it is none (why). */
struct qd_definition *qd_definition_take(int fd, char *why, size_t why_cap);
/* To a new file; false: errno. */
bool qd_definition_write(const struct qd_definition *d, const char *file);
/* As qd_definition_take(), of such a file. */
struct qd_definition *qd_definition_read(const char *file, char *why, size_t why_cap);
void qd_definition_hold(struct qd_definition *d);
/* With its last user it goes; NULL is nobody. */
void qd_definition_drop(struct qd_definition *d);

#endif
