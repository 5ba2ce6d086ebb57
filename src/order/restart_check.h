/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether the restart of quorumd may go on to the next node. Sends no requests and prints nothing. */
#ifndef QD_ORDER_RESTART_CHECK_H
#define QD_ORDER_RESTART_CHECK_H

#include "base/time.h"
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

/* The wait for a settled cluster, before or after the restart of one node. */
struct qd_restart_wait {
	bool is_ordered; /* the quorumd that is asked may be the one that restarts */
	struct qd_mono began;
	struct qd_mono answered_at;
	struct qd_mono reported_at;
	char reported[QD_VERB_WHY_MAX];
};

enum qd_restart_step {
	QD_RESTART_GIVE_UP = 0,
	QD_RESTART_WAIT,
	QD_RESTART_REPORT, /* and wait */
	QD_RESTART_STEP_COUNT,
};

void qd_restart_wait_begin(struct qd_restart_wait *w, bool is_ordered, struct qd_mono now);

/* After a look `s` at a cluster that has not settled because of `why`. `s` has no groups if quorumd did not answer. */
enum qd_restart_step qd_restart_wait_step(struct qd_restart_wait *w, const struct qd_sight *s,
					  const char *why, struct qd_mono now);

#endif
