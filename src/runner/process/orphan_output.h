/* SPDX-License-Identifier: Apache-2.0 */
/* Recovers the output pipes of a resource's processes after the runner that read them has ended. The processes also
 * hold these pipes open for reading. They therefore get no SIGPIPE and lose no output that fits in a pipe, and these
 * pipes can be distinguished from their own. */
#ifndef QD_RUNNER_PROCESS_ORPHAN_OUTPUT_H
#define QD_RUNNER_PROCESS_ORPHAN_OUTPUT_H

#include "runner/process/cgroup.h"
#include "runner/process/output.h"

/* Read them from now on. */
void qd_orphan_output_find(struct qd_outputs *o, const struct qd_cgroups *cgroups, const char *cgroup,
			   const struct qd_output_source *source);

#endif
