/* SPDX-License-Identifier: Apache-2.0 */
/* Fails or restarts resources by order, and clears their failures by order or after their checks were changed. */
#include "runner/groups/instance.h"
#include "runner/groups/instance_report.h"

static bool is_resource(const struct qd_instance *k, uint32_t i, uint32_t id)
{
	return id == 0 || resource_id(k, i) == id;
}

void qd_instance_fail(struct qd_instance *k, uint32_t resource, struct qd_mono now)
{
	for (uint32_t i = 0; i < k->lifecycle.count; i++) {
		if (!is_resource(k, i, resource) || qd_lifecycle_in_maintenance(&k->lifecycle) ||
		    k->lifecycle.resources[i].state != QD_RESOURCE_ONLINE)
			continue;
		qd_lifecycle_ended(&k->lifecycle, i, now);
		qd_instance_explain(k, i, "%s: failed by hand", resource_name(k, i));
		qd_failures_add(&k->failures, resource_id(k, i), "failed by hand");
		qd_instance_settle(k, now);
	}
}

void qd_instance_restart(struct qd_instance *k, uint32_t resource, struct qd_mono now)
{
	uint64_t chosen = 0;
	for (uint32_t i = 0; i < k->lifecycle.count; i++)
		chosen |= is_resource(k, i, resource) ? bit(i) : 0;
	qd_lifecycle_restart(&k->lifecycle, chosen, now);
	qd_instance_settle(k, now);
}

void qd_instance_reset(struct qd_instance *k, uint32_t resource, struct qd_mono now)
{
	qd_failures_forget(&k->failures, resource);
	for (uint32_t i = 0; i < k->lifecycle.count; i++) {
		if (!is_resource(k, i, resource))
			continue;
		if (k->message.group.culprit == i)
			qd_instance_explain(k, QD_RESOURCE_ANY, "%s", "");
		qd_operation_forget_times(&k->operations[i]);
		k->timed |= bit(i);
		qd_lifecycle_reset(&k->lifecycle, i, now);
		qd_instance_settle(k, now);
	}
}

void qd_instance_recheck(struct qd_instance *k, const struct qd_table *t, const struct qd_table_group *group,
			 struct qd_mono now)
{
	const struct qd_table_resource *fresh = &qd_table_resources(t)[group->first];
	for (uint32_t i = 0; k->begun && !k->lifecycle.given_up && i < k->lifecycle.count; i++)
		if (k->lifecycle.resources[i].state == QD_RESOURCE_FAILED &&
		    !qd_table_same_checks(k->definition->table, resource(k, i), t, &fresh[i]))
			qd_instance_reset(k, resource_id(k, i), now);
}
