/* SPDX-License-Identifier: Apache-2.0 */
/* Which resources may run on this machine: an empty file for each, from before its start until its stop is proved, in a folder of
 * this boot below run_dir. By it a runner that got no record knows where a check that cannot be carried out proves nothing. */
#ifndef QD_RUNNER_WORK_RUNNING_H
#define QD_RUNNER_WORK_RUNNING_H

#include "runner/work.h"

/* The task of a resource that this process has done nothing for yet, with what an earlier one has noted. */
void qd_work_init_task(struct qd_work *k, uint32_t resource);
/* After anything that its task was asked or has answered, and so before a start is executed. */
void qd_work_note_running(struct qd_work *k, uint32_t resource);

#endif
