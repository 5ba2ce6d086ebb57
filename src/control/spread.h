/* SPDX-License-Identifier: Apache-2.0 */
/* How far the current cluster configuration has propagated to the nodes, for display. Part of control/control.h. */
#ifndef QD_CONTROL_SPREAD_H
#define QD_CONTROL_SPREAD_H

#include "base/time.h"
#include "codec/conf_header.h"

enum { QD_CONTROL_SPREAD_WHY_MAX = 320 };

struct qd_control_spread {
	struct qd_mono since;	/* the configuration in force has been durable here; 0: since the start */
	struct qd_tag text_tag; /* who has an older one needs its text, too */
	uint64_t asked;		/* nodes that came here for that text */
	uint32_t port;		/* for that: TCP */
	/* The last change was refused, because a member could not be asked: which, and why; "": no such trouble. */
	char unasked[QD_CONTROL_SPREAD_WHY_MAX];
	char why[QD_CONTROL_SPREAD_WHY_MAX]; /* this node does not get a newer one: why; "": it knows of none */
};

#endif
