/* SPDX-License-Identifier: Apache-2.0 */
/* Marker files for what may be running on this machine, for a runner that receives no record. They are in a per-boot
 * folder below run_dir, from before a start until the stop is proved. GROUP:RESOURCE is an empty file; while it exists,
 * a check that cannot be executed does not prove that the resource has stopped. GROUP.table is the definition that the
 * group must be stopped with. */
#ifndef QD_RUNNER_GROUPS_WORK_RUNNING_H
#define QD_RUNNER_GROUPS_WORK_RUNNING_H

#include "runner/groups/work.h"

/* The task of a resource that this process has done nothing for yet, with what an earlier one has noted. */
void qd_work_init_task(struct qd_work *k, uint32_t resource);
/* After anything that its tasks were asked or have answered, and so before a start is executed. */
void qd_work_note_running(struct qd_work *k);

/* `fn` for each group that has a definition there, with the file of that. */
typedef void qd_work_noted_fn(void *context, const char *group, const char *file);
void qd_work_each_noted(const struct qd_work_place *place, qd_work_noted_fn *fn, void *context);

#endif
