/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the members of a cgroup and all their descendants, including those that were moved out of it, as pam_systemd
 * does for su(1). */
#ifndef QD_RUNNER_PROCESS_DESCENDANTS_H
#define QD_RUNNER_PROCESS_DESCENDANTS_H

#include "runner/process/cgroup.h"

/* `fn` for each child of one process. False: some may be missing. */
bool qd_children_each(pid_t pid, qd_process_fn *fn, void *context);
/* `fn` for each of them but a guard. */
void qd_descendants_each(const struct qd_cgroups *c, const char *cgroup, qd_process_fn *fn, void *context);
/* A signal to each of them, once. */
void qd_descendants_signal(const struct qd_cgroups *c, const char *cgroup, int signal);
/* Move those back that have left it. False: one is still outside, or that cannot be told. */
bool qd_descendants_gather(const struct qd_cgroups *c, const char *cgroup);

#endif
