/* SPDX-License-Identifier: Apache-2.0 */
#include "control/order_text.h"

#include <inttypes.h>
#include <stdio.h>

enum { TARGET_BYTES = QD_CONF_NAME_MAX + 8 };

static void target_text(uint32_t id, const struct qd_control_snapshot *s, char to[TARGET_BYTES])
{
	to[0] = '\0';
	if (id != 0 && id <= QD_NODE_ID_MAX && s->node_names[id][0] != '\0')
		(void)snprintf(to, TARGET_BYTES, " --to %.63s", s->node_names[id]);
	else if (id != 0)
		(void)snprintf(to, TARGET_BYTES, " --to %" PRIu32, id);
}

bool qd_order_text(const struct qd_control_request *r, const struct qd_control_snapshot *s,
		   char to[QD_AUDIT_ORDER_MAX])
{
	char target[TARGET_BYTES];
	target_text(r->to, s, target);
	if (r->ask == QD_ASK_HANDOVER)
		(void)snprintf(to, QD_AUDIT_ORDER_MAX, "handover%s", target);
	else if (r->ask == QD_ASK_CHANGE)
		(void)snprintf(to, QD_AUDIT_ORDER_MAX, "config apply");
	else if (r->ask == QD_ASK_FORCE)
		(void)snprintf(to, QD_AUDIT_ORDER_MAX, "quorum force");
	else if (r->ask == QD_ASK_GROUP_ORDER)
		(void)snprintf(to, QD_AUDIT_ORDER_MAX, "group %s %s%s", r->reset ? "reset" : "move", r->group,
			       target);
	else if (r->ask == QD_ASK_RESOURCE_ORDER)
		(void)snprintf(to, QD_AUDIT_ORDER_MAX, "resource %s %s/%s", r->reset ? "reset" : "fail",
			       r->group, r->resource);
	else if (r->ask == QD_ASK_NODE_STOP || (r->ask == QD_ASK_RESTART && r->group[0] == '\0'))
		(void)snprintf(to, QD_AUDIT_ORDER_MAX, "node %s%s",
			       r->ask == QD_ASK_RESTART ? "restart" : "stop",
			       target + strnlen(target, strlen(" --to")));
	else if (r->ask == QD_ASK_RESTART && r->resource[0] != '\0')
		(void)snprintf(to, QD_AUDIT_ORDER_MAX, "resource restart %s/%s", r->group, r->resource);
	else if (r->ask == QD_ASK_RESTART)
		(void)snprintf(to, QD_AUDIT_ORDER_MAX, "group restart %s", r->group);
	else if (r->ask != QD_ASK_RECORD)
		return false;
	if (r->order[0] != '\0' || r->ask == QD_ASK_RECORD)
		memcpy(to, r->order, QD_AUDIT_ORDER_MAX);
	return true;
}
