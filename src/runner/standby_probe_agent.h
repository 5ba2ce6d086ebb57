/* SPDX-License-Identifier: Apache-2.0 */
/* Runs an OCF agent's validate-all action, or quorum-check, for a standby probe, and waits for the result. */
#ifndef QD_RUNNER_STANDBY_PROBE_AGENT_H
#define QD_RUNNER_STANDBY_PROBE_AGENT_H

#include "control/standby.h"
#include "runner/machine/agent.h"

/* False: why. Nothing of the agent is left afterwards, also when SIGTERM has come meanwhile, which then ends this process. */
bool qd_standby_probe_validate(const struct qd_agent_call *call, const char *file, struct qd_span limit,
			       char why[QD_STANDBY_TEXT_MAX]);
/* The same of the resource's checks of that sort, without a reason. */
bool qd_standby_probe_check(const struct qd_agent_call *call, enum qd_cause sort, struct qd_span limit);
/* Its thorough check says that it runs. */
bool qd_standby_probe_runs(const struct qd_agent_call *call, struct qd_span limit);

#endif
