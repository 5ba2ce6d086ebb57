/* SPDX-License-Identifier: Apache-2.0 */
/* A command that is kept running. */
#include "os/launch.h"
#include "runner/resource/agent.h"

#include <string.h>

static bool prepare(const struct qd_agent_call *call, struct qd_command *to)
{
	uint32_t count = 0;
	to->arguments[count++] = qd_table_text(call->table, call->resource->agent);
	for (const char *w = qd_table_text(call->table, call->resource->words); *w != '\0';
	     w += strlen(w) + 1) {
		if (count == QD_COMMAND_ARGUMENTS_MAX)
			return false;
		to->arguments[count++] = w + 1;
	}
	to->arguments[count] = NULL;
	bool good = qd_command_usual(to, call, "");
	const size_t len = strlen(QD_LAUNCH_ENVIRONMENT);
	for (const char *s = qd_table_text(call->table, call->resource->launch); *s != '\0';
	     s += strlen(s) + 1)
		good = good && (strncmp(s, QD_LAUNCH_ENVIRONMENT, len) != 0 || qd_command_set(to, s + len));
	return good;
}

/* One that ends well may have left a daemon, which is looked for. */
static enum qd_resource_did classify(const struct qd_agent_call *call, int exit_status)
{
	(void)call;
	return exit_status == 0 ? QD_DID_GOOD : QD_DID_BAD;
}

const struct qd_agent_kind qd_agent_process = {.prepare = prepare, .classify = classify, .stays = true};
