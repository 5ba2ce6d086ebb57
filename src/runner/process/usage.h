/* SPDX-License-Identifier: Apache-2.0 */
/* Measures the usage of one resource's processes, for max_tasks and max_memory_mib. It counts in /proc, because the
 * unit's cgroup contains processes itself and therefore cannot enable a controller for its children. */
#ifndef QD_RUNNER_PROCESS_USAGE_H
#define QD_RUNNER_PROCESS_USAGE_H

#include "runner/process/scope.h"
#include "supervisor/machine.h"

struct qd_usage qd_usage_of(const struct qd_scopes *scopes, const char *scope);

#endif
