/* SPDX-License-Identifier: Apache-2.0 */
/* A guard process: the parent and subreaper of a resource's processes. Orphans below it become its children, so
 * everything that was started stays below it, in any cgroup. It exits when the last of them has ended. */
#ifndef QD_RUNNER_PROCESS_GUARD_H
#define QD_RUNNER_PROCESS_GUARD_H

#include "os/guard_watch.h"
#include "runner/process/process.h"

/* Where there are no cgroups its `name` tells scopes apart; it writes a report to the pipe `reports`, and sends SIGCHLD. With
 * `start->cgroup_fd`, `name` is NULL: it lives in that cgroup, which is not empty before it has gone, ends as its process has
 * ended, and reports only when others outlive that. Its id, or -1 (errno). */
pid_t qd_guard_spawn(const char *name, int reports, const struct qd_process_start *start);

/* Whether this member of a cgroup is a guard. *status: how its process has failed, as waitpid() has it, or 0; so a later
 * runner learns of it. */
bool qd_guard_is(pid_t pid, int *status);

#endif
