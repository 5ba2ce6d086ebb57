/* SPDX-License-Identifier: Apache-2.0 */
/* What the runner adds to os/process.h for a call of an agent: the note that its group was started, and its secrets. */
#ifndef QD_RUNNER_PROCESS_PROCESS_H
#define QD_RUNNER_PROCESS_PROCESS_H

#include "os/process.h"
#include "runner/process/started.h"

/* For qd_process_start.prepare. The context is the struct qd_started to note; NULL: the call starts no group. */
const char *const *qd_process_prepare_agent(const struct qd_process_start *start,
					    char why[QD_SCRIPT_COPY_WHY_MAX]);

#endif
