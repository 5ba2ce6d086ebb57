/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses how each resource is made harmless when its node's lease ends, from its type, its dependencies and
 * `on_quorum_loss`. */
#ifndef QD_CONF_GROUPS_SUSPENSION_H
#define QD_CONF_GROUPS_SUSPENSION_H

#include "group/table.h"

/* Sets `rule.suspend_by` of the resources of one group. `text` is that of their table. */
void qd_suspension_choose(struct qd_table_resource *resources, uint32_t count, const char *text);

#endif
