/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/adoption_log.h"

#include <inttypes.h>
#include <stdio.h>

void qd_adoption_log(struct qd_groups *g, const struct qd_table *table,
		     const struct qd_shell_groups_config *to)
{
	for (uint32_t i = 0; i < g->count; i++) {
		struct qd_group_slot *s = &g->slots[i];
		if (!s->offered || (s->mine && !g->lease.held))
			continue;
		s->offered = false;
		const struct qd_table_group *group = qd_table_find(table, s->id);
		char text[QD_TRACE_TEXT_MAX];
		if (group == NULL)
			continue;
		const char *name = qd_table_text(table, group->name);
		if (s->mine)
			(void)snprintf(text, sizeof text, "group %s: adopted here, token %" PRIu64, name,
				       s->token);
		else
			(void)snprintf(
				text, sizeof text,
				"group %s: not adopted: its lease has ended, or another node may have had it",
				name);
		to->log_fn(to->context, s->mine ? QD_LEVEL_NOTICE : QD_LEVEL_WARNING, text);
	}
}
