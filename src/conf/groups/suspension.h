/* SPDX-License-Identifier: Apache-2.0 */
/* How each resource is made harmless when its node's lease ends: by its type, by what it needs, and by `on_quorum_loss`. */
#ifndef QD_CONF_GROUPS_SUSPENSION_H
#define QD_CONF_GROUPS_SUSPENSION_H

#include "group/table.h"

/* Sets `rule.suspend_by` of the resources of one group. `text` is that of their table. */
void qd_suspension_choose(struct qd_table_resource *resources, uint32_t count, const char *text);

#endif
