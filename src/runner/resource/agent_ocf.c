/* SPDX-License-Identifier: Apache-2.0 */
/* An OCF resource agent, called as its standard (OCF resource agent API 1.1) says. */
#include "ocf/action.h"
#include "ocf/meta.h"
#include "runner/resource/agent.h"

#include <inttypes.h>
#include <string.h>

/* What concerns this call, by the names that Pacemaker gave them. */
static bool add_call(const struct qd_agent_call *call, struct qd_command *to)
{
	const struct qd_resource_rule *r = &call->resource->rule;
	const bool thorough = call->what == QD_DO_CHECK && call->online;
	const bool checks = call->what == QD_DO_CHECK || call->what == QD_DO_LOOKS_ALIVE;
	const struct qd_span interval = !call->online || !checks ? QD_SPAN_ZERO
					: thorough		 ? r->is_alive_interval
								 : r->looks_alive_interval;
	const struct qd_span limit = call->what == QD_DO_START	? r->start_timeout
				     : call->what == QD_DO_STOP ? r->stop_timeout
								: r->check_timeout;
	return qd_command_format(to, "OCF_RESKEY_CRM_meta_name=%s", qd_agent_action(call->what)) &&
	       qd_command_format(to, "OCF_RESKEY_CRM_meta_interval=%" PRId64, qd_span_to_ms(interval)) &&
	       qd_command_format(to, "OCF_RESKEY_CRM_meta_timeout=%" PRId64, qd_span_to_ms(limit)) &&
	       qd_command_format(to, "OCF_CHECK_LEVEL=%" PRIu32, thorough ? r->check_depth : 0) &&
	       (!thorough || qd_command_set(to, "QUORUMD_THOROUGH=1"));
}

static bool prepare(const struct qd_agent_call *call, struct qd_command *to)
{
	const char *agent = qd_table_text(call->table, call->resource->agent);
	char file[QD_OCF_FILE_MAX];
	qd_ocf_file(agent, file);
	to->arguments[0] = qd_command_text(to, "%s", file);
	to->arguments[1] = qd_agent_action(call->what);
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

static enum qd_resource_did classify(const struct qd_agent_call *call, int exit_status)
{
	const bool checks = call->what == QD_DO_LOOKS_ALIVE || call->what == QD_DO_CHECK;
	if (call->what == QD_DO_START)
		return qd_start_result(exit_status);
	if (checks && exit_status == QD_OCF_NOT_RUNNING)
		return QD_DID_STOPPED;
	const bool runs = exit_status == QD_OCF_RUNNING_PROMOTED || exit_status == QD_OCF_DEGRADED;
	return exit_status == QD_OCF_SUCCESS || (checks && runs) ? QD_DID_GOOD : QD_DID_BAD;
}

static bool refuses(int exit_status)
{
	return exit_status == QD_OCF_ARGS || exit_status == QD_OCF_INSTALLED ||
	       exit_status == QD_OCF_CONFIGURED;
}

const struct qd_agent_kind qd_agent_ocf = {.prepare = prepare, .classify = classify, .refuses = refuses};
