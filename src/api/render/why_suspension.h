/* SPDX-License-Identifier: Apache-2.0 */
/* Explains what happens to a group when this node's lease ends. */
#ifndef QD_API_RENDER_WHY_SUSPENSION_H
#define QD_API_RENDER_WHY_SUSPENSION_H

#include "control/control.h"
#include "control/groups.h"

/* The name of a resource for which group i is stopped then; NULL: it is suspended. */
const char *qd_why_stopped_for(const struct qd_control_groups *g, uint32_t i);

/* Its last stop here took longer than the lease would leave, and nothing resets this machine. False: nothing is written. */
bool qd_why_could_run_twice(const struct qd_control_snapshot *s, const struct qd_control_groups *g,
			    uint32_t i, char *to, size_t cap_bytes);

#endif
