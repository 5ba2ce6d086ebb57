/* SPDX-License-Identifier: Apache-2.0 */
/* The failures of one group's resources since they were last cleared, and which of them are not yet reported to
 * quorumd. Restarts are counted in group/lifecycle/lifecycle.c. */
#ifndef QD_RUNNER_MACHINE_FAILURES_H
#define QD_RUNNER_MACHINE_FAILURES_H

#include "control/failure.h"

#include <stdbool.h>

struct qd_failure_entry;

struct qd_failures {
	struct qd_failure_entry *first;
};

/* It failed now; `text` says how. Without memory nothing is counted. */
void qd_failures_add(struct qd_failures *l, uint32_t resource, const char *text);
/* Its first check has found the group running. */
void qd_failures_found_running(struct qd_failures *l);
/* Checks in a row that took too long; 0: none does any more. */
void qd_failures_slow(struct qd_failures *l, uint32_t resource, uint32_t slow);
/* 0: of all resources. */
void qd_failures_forget(struct qd_failures *l, uint32_t resource);

/* What quorumd has to be told next, without the group's id; NULL: nothing. It stays so until qd_failures_reported(). */
const struct qd_failure *qd_failures_next(const struct qd_failures *l);
void qd_failures_reported(struct qd_failures *l);

void qd_failures_free(struct qd_failures *l);

#endif
