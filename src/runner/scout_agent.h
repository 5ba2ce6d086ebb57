/* SPDX-License-Identifier: Apache-2.0 */
/* A scout asks an OCF agent for validate-all, and waits. */
#ifndef QD_RUNNER_SCOUT_AGENT_H
#define QD_RUNNER_SCOUT_AGENT_H

#include "control/standby.h"
#include "runner/agent.h"

/* False: why. Nothing of the agent is left afterwards, also when SIGTERM has come meanwhile, which then ends this process. */
bool qd_scout_validate(const struct qd_agent_call *call, const char *file, struct qd_span limit,
		       char why[QD_STANDBY_TEXT_MAX]);

#endif
