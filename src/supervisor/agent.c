/* SPDX-License-Identifier: Apache-2.0 */
#include "supervisor/agent.h"

#include "group/ocf_status.h"

enum {
	SHELL_FALSE = 1,     /* of test, pgrep and kill -0; of an OCF agent, any error */
	LSB_NOT_RUNNING = 3, /* of an init script */
	HOOK_IS_MISSING = 3,
};

bool qd_agent_is_own(const struct qd_scope *scope)
{
	const char *agent = qd_table_text(scope->table, scope->resource->agent);
	const char *own = "quorumd:";
	for (; *own != '\0' && *agent == *own; own++)
		agent++;
	return qd_agent_is_unit(scope->resource) || (scope->resource->kind == QD_AGENT_OCF && *own == '\0');
}

bool qd_agent_is_rechecked(const struct qd_table *table, const struct qd_table_resource *resource)
{
	return resource->rule.standby_interval.ns > 0 && !qd_agent_is_command(resource) &&
	       qd_table_disks(table, resource) == NULL;
}

bool qd_agent_awaits_tests(const struct qd_resource_rule *rule)
{
	for (enum qd_cause cause = QD_CAUSE_TCP; cause < QD_CAUSE_COUNT; cause++)
		if (rule->on_failure.by_cause[cause] == QD_REACT_WAIT)
			return true;
	return false;
}

bool qd_agent_refuses(const struct qd_table_resource *resource, uint8_t status)
{
	return resource->kind == QD_AGENT_OCF &&
	       (status == QD_OCF_ARGS || status == QD_OCF_INSTALLED || status == QD_OCF_CONFIGURED);
}

static enum qd_resource_did plain_result(uint8_t status)
{
	return status == 0 ? QD_DID_GOOD : QD_DID_BAD;
}

static enum qd_resource_did start_result(uint8_t status)
{
	return status == QD_EXIT_WAITS ? QD_DID_WAITS : plain_result(status);
}

enum qd_resource_did qd_script_result(uint8_t status, bool is_ocf)
{
	if ((status == SHELL_FALSE && !is_ocf) || status == LSB_NOT_RUNNING || status == QD_OCF_NOT_RUNNING)
		return QD_DID_STOPPED;
	return plain_result(status);
}

static enum qd_resource_did script_result(const struct qd_scope *scope, enum qd_resource_do what,
					  uint8_t status)
{
	if (what == QD_DO_START)
		return start_result(status);
	if (what == QD_DO_STOP)
		return plain_result(status);
	return qd_script_result(status, status == SHELL_FALSE && qd_machine_script_is_ocf(scope));
}

/* Only is-alive proves anything, and so no file can do without it. */
static enum qd_resource_did hook_result(enum qd_resource_do what, uint8_t status)
{
	if (what == QD_DO_CHECK)
		return status == SHELL_FALSE || status == QD_OCF_NOT_RUNNING ? QD_DID_STOPPED
									     : plain_result(status);
	if (status == HOOK_IS_MISSING)
		return QD_DID_GOOD;
	return what == QD_DO_START ? start_result(status) : plain_result(status);
}

static enum qd_resource_did ocf_result(enum qd_resource_do what, uint8_t status)
{
	if (what == QD_DO_START)
		return start_result(status);
	if (qd_resource_do_is_check(what) && status == QD_OCF_NOT_RUNNING)
		return QD_DID_STOPPED;
	const bool runs = status == QD_OCF_RUNNING_PROMOTED || status == QD_OCF_DEGRADED;
	return qd_resource_do_is_check(what) && runs ? QD_DID_GOOD : plain_result(status);
}

static enum qd_resource_did unit_result(enum qd_resource_do what, uint8_t status)
{
	if (status == QD_OCF_NOT_RUNNING && qd_resource_do_is_check(what))
		return QD_DID_STOPPED;
	return status == QD_OCF_NOT_RUNNING && what == QD_DO_STOP ? QD_DID_GOOD : plain_result(status);
}

enum qd_resource_did qd_agent_result(const struct qd_scope *scope, enum qd_resource_do what, uint8_t status)
{
	switch ((enum qd_agent)scope->resource->kind) {
	case QD_AGENT_SCRIPT:
		return script_result(scope, what, status);
	case QD_AGENT_HOOKS:
		return hook_result(what, status);
	case QD_AGENT_OCF:
		return ocf_result(what, status);
	case QD_AGENT_SYSTEMD:
		return unit_result(what, status);
	case QD_AGENT_PROCESS: /* one that ends well may have left a daemon */
		return plain_result(status);
	case QD_AGENT_COUNT:
		break;
	}
	QD_UNREACHABLE("type of a resource");
}
