/* SPDX-License-Identifier: Apache-2.0 */
#include "supervisor/unreadable.h"

#include "supervisor/agent.h"

/* By then each node has probed its store, and has told the others if that fails. */
enum { FAILS_MS = 7000, HANGS_MS = 10000 };

bool qd_unreadable_answer(struct qd_instance *instance, uint32_t i, struct qd_fault fault, struct qd_mono now)
{
	const struct qd_resource *resource = &instance->lifecycle.resources[i];
	struct qd_operation *op = &instance->operations[i];
	const bool is_online = resource->state == QD_RESOURCE_ONLINE;
	const bool hangs = op->exec == QD_EXEC_PENDING && op->outcome == QD_OPERATION_KILLED;
	if (!op->has_spawned || (hangs && !qd_mono_reached(now, resource->busy_by))) /* it was called off */
		return false;
	if ((!hangs && op->exec != QD_EXEC_UNREADABLE) || op->what == QD_DO_START ||
	    !qd_operation_may_run(op)) {
		op->unreadable_at = QD_NEVER;
		return false;
	}
	const struct qd_span wait = qd_span_ms(!QD_RULE(UNREADABLE_LASTS) ? 0 : hangs ? HANGS_MS : FAILS_MS);
	/* A stall of the whole node has its own patience. */
	op->unreadable_at = fault.blameless ? qd_mono_add(qd_mono_add(now, wait),
							  instance->lifecycle.rules[i].check_timeout)
					    : qd_mono_min(op->unreadable_at, qd_mono_add(op->begun_at, wait));
	/* An unfit leader hands over, for which every member needs its store. */
	op->cannot_execute = qd_mono_reached(now, op->unreadable_at);
	/* Without a standby probe no other node would be known to be better off. */
	return instance->lifecycle.rules[i].standby_interval.ns > 0 && is_online &&
	       qd_resource_do_is_check(op->what) && op->main_process != QD_MAIN_GONE &&
	       QD_RULE(UNREADABLE_EXCUSES);
}

static bool is_up(const struct qd_instance *instance, uint32_t i)
{
	const enum qd_resource_state state = instance->lifecycle.resources[i].state;
	return state != QD_RESOURCE_OFFLINE && state != QD_RESOURCE_FAILED;
}

static bool is_unreadable(const struct qd_instance *instance, uint32_t i)
{
	return !qd_mono_is_never(instance->operations[i].unreadable_at) && is_up(instance, i) &&
	       instance->lifecycle.resources[i].state != QD_RESOURCE_STARTING &&
	       !qd_instance_in_maintenance(instance);
}

uint32_t qd_unreadable_resource(const struct qd_instance *instance)
{
	for (uint32_t i = 0; i < instance->lifecycle.count; i++)
		if (is_unreadable(instance, i))
			return i;
	return QD_RESOURCE_ANY;
}

static bool is_needed(const struct qd_instance *instance, uint32_t i)
{
	for (uint32_t k = 0; k < instance->lifecycle.count; k++)
		if (is_up(instance, k) && (instance->lifecycle.rules[k].needs >> i & 1) != 0)
			return true;
	return false;
}

/* The freezer, netlink and another node's reservation need no program. Nor does the stop of a command or an address,
 * but it waits for other stops. */
static bool needs_agent(const struct qd_instance *instance, uint32_t i)
{
	const struct qd_scope scope = qd_instance_scope(instance, i);
	const struct qd_resource *resource = &instance->lifecycle.resources[i];
	const enum qd_suspend_by by = scope.resource->rule.suspend_by;
	if (!is_up(instance, i) || by == QD_SUSPEND_FENCE)
		return false;
	if (qd_agent_is_unit(scope.resource))
		return true;
	const bool suspends =
		by != QD_SUSPEND_NEVER && !resource->exposed &&
		(resource->state == QD_RESOURCE_ONLINE || resource->suspension != QD_SUSPENSION_NONE);
	const bool stops =
		qd_agent_is_command(scope.resource) || (by == QD_SUSPEND_AGENT && qd_agent_is_own(&scope));
	return !suspends && (!stops || is_needed(instance, i));
}

bool qd_unreadable_needs_reset(const struct qd_instance *instance)
{
	for (uint32_t i = 0; i < instance->lifecycle.count; i++)
		if (needs_agent(instance, i))
			return true;
	return false;
}

bool qd_unreadable_can_leave(const struct qd_instance *instance)
{
	const struct qd_relief *relief = &instance->env->relief;
	return ((qd_table_owners(instance->group) & relief->takers) != 0 || !QD_RULE(UNREADABLE_TAKER)) &&
	       (relief->resets || !qd_unreadable_needs_reset(instance) || !QD_RULE(UNREADABLE_RESET));
}

bool qd_unreadable_leaves(const struct qd_instance *instance, struct qd_mono now)
{
	for (uint32_t i = 0; i < instance->lifecycle.count; i++)
		if (is_unreadable(instance, i) &&
		    (instance->lifecycle.resources[i].state != QD_RESOURCE_ONLINE ||
		     qd_mono_reached(now, instance->operations[i].unreadable_at)))
			return qd_unreadable_can_leave(instance) && QD_RULE(UNREADABLE_EVICTS);
	return false;
}
