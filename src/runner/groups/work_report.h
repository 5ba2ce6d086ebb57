/* SPDX-License-Identifier: Apache-2.0 */
/* Reports the states of a group instance, and the reason for them, to quorumd and the log. Used by work.c and
 * works_record.c. */
#ifndef QD_RUNNER_GROUPS_WORK_REPORT_H
#define QD_RUNNER_GROUPS_WORK_REPORT_H

#include "runner/groups/work.h"

#define UNENDED "its processes cannot be ended"

static inline uint64_t bit(uint32_t i)
{
	return UINT64_C(1) << i;
}

static inline const struct qd_table_resource *resource(const struct qd_work *k, uint32_t i)
{
	return &qd_table_resources(k->definition->table)[k->group->first + i];
}

static inline const char *resource_name(const struct qd_work *k, uint32_t i)
{
	return qd_table_text(k->definition->table, resource(k, i)->name);
}

static inline uint32_t resource_id(const struct qd_work *k, uint32_t i)
{
	return qd_group_id(resource_name(k, i));
}

/* The newest reason stays until the next start. */
void qd_work_explain(struct qd_work *k, uint32_t culprit, const char *format, ...)
	__attribute__((format(printf, 3, 4)));
void qd_work_explain_failure(struct qd_work *k, uint32_t i);
void qd_work_explain_wait(struct qd_work *k, uint32_t i);
void qd_work_explain_slowness(struct qd_work *k, uint32_t i);
void qd_work_explain_suspension(struct qd_work *k, uint32_t i);
void qd_work_explain_stuck(struct qd_work *k, uint32_t i);
/* Its agent has ended: why a stop has failed is kept, and that it is degraded is told. */
void qd_work_hear_agent(struct qd_work *k, uint32_t i, int status);

void qd_work_compare(struct qd_work *k);

#endif
