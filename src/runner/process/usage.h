/* SPDX-License-Identifier: Apache-2.0 */
/* Measures the usage of one resource's processes against max_tasks and max_memory_mib. It counts in /proc, because the
 * unit's cgroup contains processes itself and therefore cannot enable a controller for its children. */
#ifndef QD_RUNNER_PROCESS_USAGE_H
#define QD_RUNNER_PROCESS_USAGE_H

#include "group/lifecycle.h"
#include "runner/process/scope.h"

struct qd_excess {
	const char *key; /* whose limit is passed; NULL: none is */
	uint64_t found;
};

struct qd_excess qd_usage_excess(const struct qd_scopes *scopes, const char *scope,
				 const struct qd_resource_rule *rule);

#endif
