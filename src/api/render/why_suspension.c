/* SPDX-License-Identifier: Apache-2.0 */
#include "api/render/why_suspension.h"

#include <stdio.h>

const char *qd_why_stopped_for(const struct qd_control_groups *g, uint32_t i)
{
	const struct qd_table *t = qd_control_groups_table(g);
	const struct qd_table_resource *r = qd_table_unsuspendable(t, &qd_table_groups(t)[i]);
	return r != NULL ? qd_table_text(t, r->name) : NULL;
}

bool qd_why_could_run_twice(const struct qd_control_snapshot *s, const struct qd_control_groups *g,
			    uint32_t i, char *to, size_t cap_bytes)
{
	const struct qd_table *t = qd_control_groups_table(g);
	const struct qd_table_group *group = &qd_table_groups(t)[i];
	const char *resource = qd_why_stopped_for(g, i);
	const int64_t took_ms = qd_span_to_ms(g->list[i].stop_took);
	const int64_t left_ms = qd_span_to_ms(s->times.stopped) - qd_span_to_ms(s->times.begin_stop);
	if (resource == NULL || took_ms <= left_ms || s->reset.by != QD_RESET_BY_NOTHING ||
	    group->farm != 0 || !qd_set_has(qd_table_owners(group), g->node_id))
		return false;
	(void)snprintf(to, cap_bytes,
		       "Group %s could run twice: its last stop here took %.1f s, a node that loses quorum "
		       "has %.1f s, and no watchdog ends it then. Set \"watchdog: required\", or "
		       "\"on_quorum_loss: suspend\" on %s if it consists only of processes.",
		       qd_table_text(t, group->name), (double)took_ms / 1000, (double)left_ms / 1000,
		       resource);
	return true;
}
