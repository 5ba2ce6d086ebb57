/* SPDX-License-Identifier: Apache-2.0 */
/* The result of a standby probe: whether one node could start one group now. quorum-runner probes, and quorumd holds
 * the result for display. Placement hears of a "no" with the group's report. */
#ifndef QD_CONTROL_STANDBY_H
#define QD_CONTROL_STANDBY_H

#include "base/fields.h"

enum { QD_STANDBY_TEXT_MAX = 224 }; /* a path and its fix */

/* The reason of a node's QD_READINESS_PERHAPS while it is banned for the group; `quorumctl plan` knows it by these words. */
#define QD_STANDBY_BANNED "it is banned for the group, and gets it again only when no other node is left"

/* The later, the worse. */
enum qd_readiness {
	QD_READINESS_UNKNOWN = 0, /* it has not probed, or runs the group */
	QD_READINESS_YES,
	QD_READINESS_PERHAPS, /* nothing speaks against it, and something cannot be told before a start */
	QD_READINESS_NO,
	QD_READINESS_COUNT,
};

struct qd_standby {
	uint32_t group;	   /* qd_group_id() of the names: a change of the configuration moves none of them */
	uint32_t resource; /* that the reason is about; 0: there is none */
	uint32_t boots;	   /* the first resource whose unit systemd starts at boot there; 0: none */
	enum qd_readiness could;
};

/* With its reason. */
struct qd_standby_report {
	struct qd_standby is;
	char text[QD_STANDBY_TEXT_MAX];
};

static inline void qd_field_standby(struct qd_fields *f, struct qd_standby *v)
{
	qd_field_u32(f, &v->group);
	qd_field_u32(f, &v->resource);
	qd_field_u32(f, &v->boots);
	v->could = (enum qd_readiness)qd_field_below(f, (uint32_t)v->could, QD_READINESS_COUNT);
}

#endif
