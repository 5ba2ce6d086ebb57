/* SPDX-License-Identifier: Apache-2.0 */
/* Retains previous group tables while the runner may still stop a resource by one of them, so that a configuration
 * change cannot give that resource to another group. Makes no decisions. */
#ifndef QD_DAEMON_DEFINITIONS_H
#define QD_DAEMON_DEFINITIONS_H

#include "group/change.h"

struct qd_definitions {
	uint32_t count;
	struct qd_table *list[QD_GROUPS_MAX +
			      1]; /* one for each group, and the last, of which a report may be on its way */
};

/* `replaced` is taken over, and may be NULL; those before it that nothing needs are freed. */
void qd_definitions_add(struct qd_definitions *d, const struct qd_groups *g, struct qd_table *replaced);
void qd_definitions_close(struct qd_definitions *d);
/* NULL: none has that `config`. */
const struct qd_table *qd_definitions_find(const struct qd_definitions *d, uint64_t config);

/* qd_change_validate_local() by each of them. */
struct qd_objection qd_definitions_validate(const struct qd_definitions *d, const struct qd_groups *g,
					    const struct qd_proposal *c);

#endif
