/* SPDX-License-Identifier: Apache-2.0 */
/* How the types of resources differ, and what the exit statuses of their agents mean. Pure. */
#ifndef QD_SUPERVISOR_AGENT_H
#define QD_SUPERVISOR_AGENT_H

#include "supervisor/machine.h"

/* What is executed for its start is the resource itself: started when it stays, stopped by a signal, and checked by
 * looking at its processes. */
static inline bool qd_agent_is_command(const struct qd_table_resource *resource)
{
	return resource->kind == QD_AGENT_PROCESS;
}

/* What it starts is systemd's child, and not in the resource's scope. */
static inline bool qd_agent_is_unit(const struct qd_table_resource *resource)
{
	return resource->kind == QD_AGENT_SYSTEMD;
}

/* It is opened and closed, and its quick check is always executed. */
static inline bool qd_agent_has_hooks(const struct qd_table_resource *resource)
{
	return resource->kind == QD_AGENT_HOOKS;
}

/* It is one of quorumd's programs. These know the actions `suspend` and `resume`, and nothing that they start leaves its
 * cgroup. */
bool qd_agent_is_own(const struct qd_scope *scope);
/* Somebody else can start it, and its check would show that. Not so for a command, which is what the runner has forked,
 * nor for a reservation. */
bool qd_agent_is_rechecked(const struct qd_table *table, const struct qd_table_resource *resource);
/* There is something to do at QD_CALL_AWAITED. */
bool qd_agent_awaits_tests(const struct qd_resource_rule *rule);

/* The status says that the agent cannot work here, or not with these parameters. */
bool qd_agent_refuses(const struct qd_table_resource *resource, uint8_t status);
/* QD_DID_STOPPED is not to be believed while a process is left. */
enum qd_resource_did qd_agent_result(const struct qd_scope *scope, enum qd_resource_do what, uint8_t status);

/* Of a script's monitor. Only status 1 depends on `is_ocf`. */
enum qd_resource_did qd_script_result(uint8_t status, bool is_ocf);

#endif
