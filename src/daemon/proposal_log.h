/* SPDX-License-Identifier: Apache-2.0 */
/* A node without quorum proposes views again and again. After the same proposal has failed twice for the same reason, its
 * lines are logged once a minute. The flight recorder has all of them. */
#ifndef QD_DAEMON_PROPOSAL_LOG_H
#define QD_DAEMON_PROPOSAL_LOG_H

#include "base/time.h"
#include "core/trace.h"

struct qd_proposal_log {
	uint64_t nodes;	 /* of the last proposal; 0: a view has formed since */
	uint64_t reason; /* why it was abandoned; 0: it was not */
	struct qd_mono quiet_until;
};

/* For every trace. True: it only repeats what was logged. */
bool qd_proposal_log_repeats(struct qd_proposal_log *log, const struct qd_trace *t, struct qd_mono now);

#endif
