/* SPDX-License-Identifier: Apache-2.0 */
/* The group that most tests of works run. */
#ifndef QD_TESTS_SUPERVISOR_WEB_H
#define QD_TESTS_SUPERVISOR_WEB_H

#include "unit/supervisor_rig.h"

/* One group: a disk, and a service that needs it. */
static inline void add_group(const char *name, const char *parameter)
{
	(void)group_table_group(&table, name);
	(void)group_table_script(&table, "disk", script, parameter);
	(void)group_table_script(&table, "server", script, "");
}

static inline void begin_online(void)
{
	begin();
	add_group("web", "COLOUR=red");
	send_table();
	becomes("web", QD_GROUP_IS_OFFLINE, 0);
	becomes("web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 77));
}

#endif
