/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether the restart of quorumd may go on to the next node. Sends no requests and prints nothing. */
#ifndef QD_ORDER_RESTART_CHECK_H
#define QD_ORDER_RESTART_CHECK_H

#include "order/verbs.h"

/* The cluster at one moment: /v1/status and /v1/groups. */
struct qd_sight {
	json_t *status;
	json_t *groups;
};

/* False: `why` says what is still under way. `before` is NULL unless the node `name` is restarting. */
bool qd_restart_is_settled(const struct qd_sight *s, const char *name, const struct qd_sight *before,
			   char why[QD_VERB_WHY_MAX]);

/* False: `why` names a node that has left or has come back unfit, or a group that was interrupted. */
bool qd_restart_is_unharmed(const struct qd_sight *before, const struct qd_sight *after,
			    char why[QD_VERB_WHY_MAX]);

#endif
