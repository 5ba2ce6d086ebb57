/* SPDX-License-Identifier: Apache-2.0 */
/* Whether a node could take over a group, according to its standby probe, as data and as sentences. Sends no requests
 * and makes no decisions. */
#ifndef QD_API_RENDER_WHY_STANDBY_H
#define QD_API_RENDER_WHY_STANDBY_H

#include "control/control.h"

/* Of one node and one group. The texts are borrowed from the groups. */
struct qd_why_standby {
	enum qd_readiness could;
	const char *resource; /* "": none in particular */
	const char *reason;   /* "": it could, or nobody knows */
	const char *boots;    /* a unit of the group that systemd starts at boot there; "": none */
};

/* The owners of group i, but for the one that has it and those that shut down. A paused node gets no group, so only its
 * "no" is news. */
uint64_t qd_why_standby_nodes(const struct qd_control_snapshot *s, const struct qd_control_groups *g,
			      uint32_t i);

/* Of any other node than those it is not known. */
struct qd_why_standby qd_why_standby(const struct qd_control_snapshot *s, const struct qd_control_groups *g,
				     uint32_t i, uint32_t node);

/* "unknown", "yes", "perhaps", "no" */
const char *qd_why_readiness_name(enum qd_readiness could);

/* Only of groups that are wanted does it matter. */
bool qd_why_standby_matters(const struct qd_control_groups *g, uint32_t i);

/* The sentence of QD_READINESS_NO and of QD_READINESS_PERHAPS, and that of `boots`. */
void qd_why_standby_text(const char *node, const char *group, const struct qd_why_standby *is, char *to,
			 size_t cap_bytes);
void qd_why_boots_text(const char *node, const char *group, const struct qd_why_standby *is, char *to,
		       size_t cap_bytes);

#endif
