/* SPDX-License-Identifier: Apache-2.0 */
/* A group table with a count of its users. It outlives its successor while a group that it has started still runs,
 * because that group is stopped by it. Pure. */
#ifndef QD_SUPERVISOR_DEFINITION_H
#define QD_SUPERVISOR_DEFINITION_H

#include "supervisor/machine.h"

struct qd_definition {
	const struct qd_table *table; /* never changes */
	uint64_t serial;	      /* no other one of this runner has it; never 0 */
	uint32_t user_count;
};

static inline void qd_definition_hold(struct qd_definition *definition)
{
	definition->user_count++;
}

/* NULL is allowed. */
static inline void qd_definition_drop(struct qd_definition *definition)
{
	if (definition != NULL && --definition->user_count == 0)
		qd_machine_free_definition(definition);
}

#endif
