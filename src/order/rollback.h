/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the configuration before the last change: the one that a rollback restores by default. */
#ifndef QD_ORDER_ROLLBACK_H
#define QD_ORDER_ROLLBACK_H

#include "conf/cluster_conf.h"

/* A walk back through the history. The caller sets `in_force`, and the rest to zero. */
struct qd_rollback {
	struct qd_conf_full in_force;
	size_t skipped;	 /* earlier configurations that were not the one */
	bool has_rolled; /* one of them was a step of a farm's change that has ended since */
};

/* Takes the earlier configurations, newest first. True: it is this one. */
bool qd_rollback_ends_at(struct qd_rollback *r, const struct qd_conf_full *earlier);

#endif
