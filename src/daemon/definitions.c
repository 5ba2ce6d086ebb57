/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/definitions.h"

#include <stdlib.h>

const struct qd_table *qd_definitions_find(const struct qd_definitions *d, uint64_t config)
{
	for (uint32_t i = 0; i < d->count; i++)
		if (d->list[i]->config == config)
			return d->list[i];
	return NULL;
}

void qd_definitions_add(struct qd_definitions *d, const struct qd_groups *g, struct qd_table *replaced)
{
	const uint32_t before = d->count;
	if (replaced == NULL)
		return;
	d->count = 0;
	for (uint32_t i = 0; i < before; i++) {
		struct qd_table *t = d->list[i];
		if (qd_change_needs(g, t) && qd_definitions_find(d, t->config) == NULL)
			d->list[d->count++] = t;
		else
			free(t);
	}
	qd_assert(d->count <= QD_GROUPS_MAX);
	d->list[d->count++] = replaced;
}

void qd_definitions_close(struct qd_definitions *d)
{
	for (uint32_t i = 0; i < d->count; i++)
		free(d->list[i]);
	d->count = 0;
}

struct qd_objection qd_definitions_validate(const struct qd_definitions *d, const struct qd_groups *g,
					    const struct qd_proposal *c)
{
	struct qd_objection o = {.kind = QD_OBJECTION_NONE};
	for (uint32_t i = 0; i < d->count && o.kind == QD_OBJECTION_NONE; i++)
		o = qd_change_validate_local(g, c, d->list[i]);
	return o;
}
