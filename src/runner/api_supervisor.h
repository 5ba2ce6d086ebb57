/* SPDX-License-Identifier: Apache-2.0 */
/* The API supervisor: starts quorum-api, and restarts it with an increasing delay when it exits. quorum-api belongs to
 * no group: it outlives a lost quorumd, and only an orderly shutdown ends it. */
#ifndef QD_RUNNER_API_SUPERVISOR_H
#define QD_RUNNER_API_SUPERVISOR_H

#include "control/runner_proto.h"

#include <sys/types.h>

struct qd_api_supervisor {
	struct qd_runner_config config;
	pid_t pid; /* 0: not running */
	bool wanted;
	bool ending;
	struct qd_mono started_at;
	struct qd_mono next; /* start it, or, while ending, kill it; QD_NEVER: nothing to do */
	struct qd_span pause;
};

/* Take the configuration; a running quorum-api is started again when what it was told has changed. */
void qd_api_supervisor_configure(struct qd_api_supervisor *k, const struct qd_runner_config *config,
				 struct qd_mono now);

/* Do what is due. */
void qd_api_supervisor_poll(struct qd_api_supervisor *k, struct qd_mono now);

/* A child has ended; true: it was this one. `is_orphan`: this runner has lost its quorumd. */
bool qd_api_supervisor_exited(struct qd_api_supervisor *k, pid_t pid, int status, bool is_orphan,
			      struct qd_mono now);

/* SIGTERM, a second later SIGKILL; not started again. */
void qd_api_supervisor_end(struct qd_api_supervisor *k, struct qd_mono now);

#endif
