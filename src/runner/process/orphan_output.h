/* SPDX-License-Identifier: Apache-2.0 */
/* The pipes that the processes of a resource print to, after the runner that read them has gone. They have them open for
 * reading, too: so they get no SIGPIPE, lose nothing that fits a pipe, and these are told from pipes of their own. */
#ifndef QD_RUNNER_PROCESS_ORPHAN_OUTPUT_H
#define QD_RUNNER_PROCESS_ORPHAN_OUTPUT_H

#include "runner/process/cgroup.h"
#include "runner/process/output.h"

/* Read them from now on. */
void qd_orphan_output_find(struct qd_outputs *o, const struct qd_cgroups *cgroups, const char *cgroup,
			   const struct qd_output_source *source);

#endif
