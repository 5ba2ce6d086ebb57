/* SPDX-License-Identifier: Apache-2.0 */
/* What the processes of one resource use, against max_tasks and max_memory_mib. It is counted in /proc, since the unit's control
 * group holds processes of its own and so can give no controller to those below it. */
#ifndef QD_RUNNER_PROCESS_USAGE_H
#define QD_RUNNER_PROCESS_USAGE_H

#include "group/ladder.h"
#include "runner/process/room.h"

struct qd_excess {
	const char *key; /* whose limit is passed; NULL: none is */
	uint64_t found;
};

struct qd_excess qd_usage_excess(const struct qd_rooms *rooms, const char *room,
				 const struct qd_resource_rule *rule);

#endif
