/* SPDX-License-Identifier: Apache-2.0 */
/* The durations of a resource's checks while it is online. quorum-runner measures them, and quorumd holds them for
 * display. No decision depends on them. */
#ifndef QD_CONTROL_CHECKS_H
#define QD_CONTROL_CHECKS_H

#include "base/fields.h"
#include "group/table.h"

struct qd_check_times {
	uint32_t node;	/* where */
	uint32_t count; /* 0: there was none */
	uint32_t last_us;
	uint32_t mean_us;
	uint32_t longest_us;
};

/* Where those of a group begin in a list of all, or with group_count where that ends. The instances of a farm share their
 * resources, and not these. What lies beyond QD_TABLE_RESOURCES_MAX is not kept. */
static inline uint32_t qd_checks_first(const struct qd_table *t, uint32_t group)
{
	uint32_t first = 0;
	for (uint32_t i = 0; i < group; i++)
		first += qd_table_groups(t)[i].count;
	return first < QD_TABLE_RESOURCES_MAX ? first : QD_TABLE_RESOURCES_MAX;
}

static inline void qd_field_check_times(struct qd_fields *f, struct qd_check_times *v)
{
	qd_field_u32(f, &v->count);
	qd_field_u32(f, &v->last_us);
	qd_field_u32(f, &v->mean_us);
	qd_field_u32(f, &v->longest_us);
}

#endif
