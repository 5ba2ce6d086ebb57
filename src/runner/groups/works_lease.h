/* SPDX-License-Identifier: Apache-2.0 */
/* Enforces the end of the lease on a runner's groups: they are suspended or stopped, then killed, then reported. */
#ifndef QD_RUNNER_GROUPS_WORKS_LEASE_H
#define QD_RUNNER_GROUPS_WORKS_LEASE_H

#include "runner/groups/works.h"

void qd_works_lease_look(struct qd_works *w, struct qd_mono now);
struct qd_mono qd_works_lease_deadline(const struct qd_works *w);

#endif
