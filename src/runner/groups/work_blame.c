/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/groups/work_blame.h"

#include "runner/groups/work_report.h"

#include <stdio.h>
#include <string.h>

static bool is_check(const struct qd_resource *r)
{
	return r->busy == QD_DO_LOOKS_ALIVE || r->busy == QD_DO_CHECK;
}

static uint64_t who(const struct qd_work *k, uint32_t i)
{
	return qd_stall_who(k->group->id, i);
}

void qd_work_note_check(struct qd_work *k, uint32_t i, struct qd_mono now)
{
	const struct qd_resource *r = &k->ladder.resources[i];
	if (is_check(r) && r->state == QD_RESOURCE_ONLINE && k->tasks[i].executed)
		qd_stall_begun(&k->place->stall, who(k, i), now);
}

struct qd_fault qd_work_mishap(struct qd_work *k, uint32_t i, struct qd_mono now)
{
	const struct qd_resource *r = &k->ladder.resources[i];
	const struct qd_task *t = &k->tasks[i];
	struct qd_fault mishap = qd_task_mishap(t);
	if (!is_check(r))
		return mishap;
	if (t->executed)
		mishap.blameless =
			qd_stall_ended(&k->place->stall, who(k, i), r, k->ladder.rules[i].check_timeout, now);
	else /* where it ran into its limit, this process itself has stood still */
		qd_stall_drop(&k->place->stall, who(k, i));
	mishap.blameless = mishap.blameless || (t->killed && !t->executed) || qd_task_lacks_processes(t);
	mishap.starved = qd_disk_access_is_troubled(k->disks.access);
	return mishap;
}

void qd_work_explain_repeat(struct qd_work *k, uint32_t i)
{
	char text[QD_RUNNER_TEXT_MAX];
	if (k->ladder.resources[i].repeats == 0) {
		if (k->message.group.culprit == i)
			qd_work_explain(k, QD_RESOURCE_ANY, "%s", "");
		return;
	}
	(void)snprintf(text, sizeof text, "%.63s: its check is repeated: node %.63s %s", resource_name(k, i),
		       k->place->node,
		       qd_disk_access_is_troubled(k->disks.access) ? "waits for the disks"
		       : k->tasks[i].killed			   ? "stalls, and gets no check done"
					    : "can start no process: it is out of tasks or memory");
	if (strcmp(text, k->message.text) != 0)
		qd_work_explain(k, i, "%s", text);
}

uint32_t qd_work_check_now(struct qd_work *k, uint32_t most, struct qd_mono now)
{
	uint64_t executing = 0;
	for (uint32_t i = 0; i < k->ladder.count; i++)
		executing |=
			resource(k, i)->kind != QD_AGENT_PROCESS || resource(k, i)->tests != 0 ? bit(i) : 0;
	const uint32_t count = qd_lifecycle_check_now(&k->ladder, executing, most, now);
	k->next = count > 0 ? now : k->next;
	return count;
}

void qd_work_recheck(struct qd_work *k, const struct qd_table *t, const struct qd_table_group *group,
		     struct qd_mono now)
{
	const struct qd_table_resource *fresh = &qd_table_resources(t)[group->first];
	for (uint32_t i = 0; k->begun && !k->ladder.given_up && i < k->ladder.count; i++)
		if (k->ladder.resources[i].state == QD_RESOURCE_FAILED &&
		    !qd_table_same_checks(k->definition->table, resource(k, i), t, &fresh[i]))
			qd_work_reset(k, resource_id(k, i), now);
}
