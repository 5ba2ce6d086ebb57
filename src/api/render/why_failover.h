/* SPDX-License-Identifier: Apache-2.0 */
/* What becomes of a group if its node fails: the one answer that every display takes. It joins the leader's forecast,
 * the votes and the standby probe. */
#ifndef QD_API_RENDER_WHY_FAILOVER_H
#define QD_API_RENDER_WHY_FAILOVER_H

#include "control/control.h"

enum qd_failover_answer {
	QD_FAILOVER_UNKNOWN = 0, /* also: it has no node, or is an instance of a farm */
	QD_FAILOVER_POSSIBLE,
	QD_FAILOVER_NO_QUORUM,
	QD_FAILOVER_MAINTENANCE,
	QD_FAILOVER_ONLY_OWNER,
	QD_FAILOVER_NO_OWNER,
	QD_FAILOVER_FAILED,
	QD_FAILOVER_RELATIONS,
	QD_FAILOVER_STANDBY_UNABLE,
	QD_FAILOVER_ANSWER_COUNT,
};

struct qd_failover {
	enum qd_failover_answer answer;
	uint32_t from;
	uint32_t to;		 /* with QD_FAILOVER_POSSIBLE and QD_FAILOVER_STANDBY_UNABLE; else 0 */
	const char *kept_out_by; /* "reservations", "watchdog" or "nothing"; NULL: not known */
};

struct qd_failover qd_why_failover(const struct qd_control_snapshot *s, const struct qd_control_groups *g,
				   uint32_t i);

static inline bool qd_failover_is_none(enum qd_failover_answer answer)
{
	return answer > QD_FAILOVER_POSSIBLE;
}

/* The code of a reason why it has none; NULL for the other answers. */
const char *qd_failover_code(enum qd_failover_answer answer);

/* As one sentence. False: the answer is not known, and `to` is empty. */
bool qd_why_failover_text(const struct qd_control_snapshot *s, const struct qd_control_groups *g, uint32_t i,
			  char *to, size_t cap_bytes);

#endif
