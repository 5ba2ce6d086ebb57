/* SPDX-License-Identifier: Apache-2.0 */
/* Enforces the end of the lease on a runner's groups: they are suspended or stopped, then killed, then reported. */
#ifndef QD_RUNNER_GROUPS_SUPERVISOR_LEASE_H
#define QD_RUNNER_GROUPS_SUPERVISOR_LEASE_H

#include "runner/groups/supervisor.h"

void qd_supervisor_lease_poll(struct qd_supervisor *w, struct qd_mono now);
struct qd_mono qd_supervisor_lease_deadline(const struct qd_supervisor *w);

#endif
