/* SPDX-License-Identifier: Apache-2.0 */
/* What a person orders about single resources: that one fails, or that its failures are forgotten. */
#include "runner/groups/work.h"
#include "runner/groups/work_report.h"

static bool is_resource(const struct qd_work *k, uint32_t i, uint32_t id)
{
	return id == 0 || resource_id(k, i) == id;
}

void qd_work_fail(struct qd_work *k, uint32_t resource, struct qd_mono now)
{
	for (uint32_t i = 0; i < k->ladder.count; i++) {
		if (!is_resource(k, i, resource) || k->ladder.maintenance ||
		    k->ladder.resources[i].state != QD_RESOURCE_ONLINE)
			continue;
		qd_lifecycle_fail(&k->ladder, i, now);
		qd_work_explain(k, i, "%s: failed by hand", resource_name(k, i));
		qd_failures_add(&k->failures, resource_id(k, i), "failed by hand");
		qd_work_settle(k, now);
	}
}

void qd_work_reset(struct qd_work *k, uint32_t resource, struct qd_mono now)
{
	qd_failures_forget(&k->failures, resource);
	for (uint32_t i = 0; i < k->ladder.count; i++) {
		if (!is_resource(k, i, resource))
			continue;
		if (k->message.group.culprit == i)
			qd_work_explain(k, QD_RESOURCE_ANY, "%s", "");
		qd_task_forget_times(&k->tasks[i]);
		k->timed |= bit(i);
		qd_lifecycle_reset(&k->ladder, i, now);
		qd_work_settle(k, now);
	}
}
