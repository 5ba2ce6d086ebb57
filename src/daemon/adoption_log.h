/* SPDX-License-Identifier: Apache-2.0 */
/* Logs one line for each group that a previous quorumd started, once it is decided whether the group is adopted. */
#ifndef QD_DAEMON_ADOPTION_LOG_H
#define QD_DAEMON_ADOPTION_LOG_H

#include "daemon/shell_groups.h"

/* After a step. */
void qd_adoption_log(struct qd_groups *g, const struct qd_table *table,
		     const struct qd_shell_groups_config *to);

#endif
