/* SPDX-License-Identifier: Apache-2.0 */
/* Adopts a command that an administrator started manually during maintenance, and that is therefore in none of the
 * runner's cgroups. Otherwise it would be started a second time, and would keep running when its group moves. */
#ifndef QD_RUNNER_PROCESS_MANUAL_START_H
#define QD_RUNNER_PROCESS_MANUAL_START_H

#include "group/table.h"
#include "runner/process/scope.h"

/* Moves into the scope the processes that have the program's name and the arguments of `r`, with their descendants. They must be of
 * root or of its `user`, in this network namespace, and in no scope of any runner. The id of one of them; 0: there is none. */
pid_t qd_manual_start_adopt(const struct qd_scopes *scopes, const char *scope, const struct qd_table *table,
			    const struct qd_table_resource *r);
/* There is such a process. It stays where it is. */
bool qd_manual_start_exists(const struct qd_table *table, const struct qd_table_resource *r);

#endif
