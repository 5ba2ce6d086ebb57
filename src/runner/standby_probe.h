/* SPDX-License-Identifier: Apache-2.0 */
/* The standby probe of one group that does not run on this node: checks that its files and units exist, that its
 * agents accept it, and that none of its resources runs. The probe is a separate process, so a hang or a flood of output
 * delays nothing else. It starts no resource and changes nothing. */
#ifndef QD_RUNNER_STANDBY_PROBE_H
#define QD_RUNNER_STANDBY_PROBE_H

#include "control/standby.h"
#include "runner/machine/agent.h"

#include <stdatomic.h>
#include <sys/types.h>

/* In memory that the standby probe shares with who sent it. */
struct qd_standby_probe_result {
	_Atomic int64_t allowed_ns; /* since it was sent: it hangs when it is not further by then */
	_Atomic uint32_t resource;  /* that is probed: qd_group_id() of its name */
	_Atomic int64_t
		cleared_ns; /* since it was sent: when it had asked all resources, and none ran; 0: not yet */
	_Atomic bool done;  /* the rest is written */
	struct qd_span cost; /* of the processor's time, with all that it has started */
	struct qd_standby_report found;
	uint32_t objections; /* for qd_lifecycle_probed() */
	bool found_copy;     /* a resource runs here */
};

struct qd_standby_probe_request {
	struct qd_agent_call call; /* who asks, and the table */
	const struct qd_table_group *group;
	bool stands_by; /* else only whether a unit starts at boot */
	bool seeks_copy;
	enum qd_cause failed; /* the group was given up here for that; a check is asked again */
	uint32_t culprit;     /* of this resource, by its index */
	struct qd_standby_probe_result *result;
};

/* Its id, or -1 (errno). SIGTERM ends it with all that it has started, and so does the end of this process. */
pid_t qd_standby_probe_start(const struct qd_standby_probe_request *request);

#endif
