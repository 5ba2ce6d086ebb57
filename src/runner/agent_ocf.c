/* SPDX-License-Identifier: Apache-2.0 */
/* An OCF resource agent, called as its standard (OCF resource agent API 1.1) says. */
#include "ocf/meta.h"
#include "runner/agent.h"

#include <inttypes.h>
#include <string.h>

/* Its exit statuses. */
enum {
	SUCCESS = 0,
	ERR_ARGS = 2,
	ERR_INSTALLED = 5,
	ERR_CONFIGURED = 6,
	NOT_RUNNING = 7,
	RUNNING_PROMOTED = 8,
	FAILED_PROMOTED = 9,
};

/* What concerns this call, by the names that Pacemaker gave them. */
static bool add_call(const struct qd_agent_call *call, struct qd_command *to)
{
	const struct qd_resource_rule *r = &call->resource->rule;
	const bool thorough = call->what == QD_DO_CHECK && call->online;
	const bool checks = call->what == QD_DO_CHECK || call->what == QD_DO_LOOK;
	const struct qd_span interval = !call->online || !checks ? QD_SPAN_ZERO
					: thorough		 ? r->is_alive_interval
								 : r->looks_alive_interval;
	const struct qd_span limit = call->what == QD_DO_START	? r->start_timeout
				     : call->what == QD_DO_STOP ? r->stop_timeout
								: r->check_timeout;
	return qd_command_format(to, "OCF_RESKEY_CRM_meta_name=%s", qd_agent_word(call->what)) &&
	       qd_command_format(to, "OCF_RESKEY_CRM_meta_interval=%" PRId64, qd_span_to_ms(interval)) &&
	       qd_command_format(to, "OCF_RESKEY_CRM_meta_timeout=%" PRId64, qd_span_to_ms(limit)) &&
	       qd_command_format(to, "OCF_CHECK_LEVEL=%" PRIu32, thorough ? r->check_depth : 0);
}

static bool prepare(const struct qd_agent_call *call, struct qd_command *to)
{
	const char *agent = qd_table_text(call->table, call->resource->agent);
	char file[QD_OCF_FILE_MAX];
	qd_ocf_file(agent, file);
	to->arguments[0] = qd_command_text(to, "%s", file);
	to->arguments[1] = qd_agent_word(call->what);
	to->arguments[2] = NULL;
	/* Agents name files after the instance, so no two groups may share one; '@' is in no name that a person gives. */
	return to->arguments[0] != NULL && qd_command_usual(to, call, "OCF_RESKEY_") &&
	       qd_command_format(to, "OCF_ROOT=%.*s", (int)(strstr(file, "/resource.d/") - file), file) &&
	       qd_command_format(to, "OCF_RA_VERSION_MAJOR=1") &&
	       qd_command_format(to, "OCF_RA_VERSION_MINOR=1") &&
	       qd_command_format(to, "OCF_RESOURCE_INSTANCE=%s@%s",
				 qd_table_text(call->table, call->resource->name), call->group) &&
	       qd_command_format(to, "OCF_RESOURCE_PROVIDER=%.*s", (int)strcspn(agent, ":"), agent) &&
	       qd_command_format(to, "OCF_RESOURCE_TYPE=%s", strchr(agent, ':') + 1) && add_call(call, to);
}

static enum qd_resource_did judge(const struct qd_agent_call *call, int exit_status)
{
	const bool checks = call->what == QD_DO_LOOK || call->what == QD_DO_CHECK;
	if (call->what == QD_DO_START)
		return qd_start_says(exit_status);
	switch (exit_status) {
	case SUCCESS:
	case RUNNING_PROMOTED:
		return exit_status == SUCCESS || checks ? QD_DID_GOOD : QD_DID_BAD;
	case NOT_RUNNING:
		return checks ? QD_DID_STOPPED : QD_DID_BAD;
	case FAILED_PROMOTED:
	default:
		return QD_DID_BAD;
	}
}

static bool refuses(int exit_status)
{
	return exit_status == ERR_ARGS || exit_status == ERR_INSTALLED || exit_status == ERR_CONFIGURED;
}

const struct qd_agent_kind qd_agent_ocf = {.prepare = prepare, .judge = judge, .refuses = refuses};
