/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/proposal_log.h"

#include "core/cluster.h"

enum { QUIET_MS = 60000 };

static bool is_proposing(uint64_t state)
{
	return state == QD_CLUSTER_JOINING || state == QD_CLUSTER_PREPARING ||
	       state == QD_CLUSTER_GETTING_TIEBREAKER;
}

bool qd_proposal_log_repeats(struct qd_proposal_log *log, const struct qd_trace *t, struct qd_mono now)
{
	if (t->code == QD_TRACE_PREPARE && t->b != log->nodes)
		*log = (struct qd_proposal_log){.nodes = t->b};
	else if (t->code == QD_TRACE_CLUSTER && !is_proposing(t->b))
		*log = (struct qd_proposal_log){0};
	const bool is_quiet = qd_mono_before(now, log->quiet_until);
	if (t->code != QD_TRACE_ABANDON)
		return is_quiet && (t->code == QD_TRACE_PREPARE || t->code == QD_TRACE_CLUSTER);
	if (is_quiet && t->b == log->reason)
		return true;
	log->quiet_until = t->b == log->reason ? qd_mono_add(now, qd_span_ms(QUIET_MS)) : QD_MONO_ZERO;
	log->reason = t->b;
	return false;
}
