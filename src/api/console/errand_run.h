/* SPDX-License-Identifier: Apache-2.0 */
/* The part of a command with a text that runs the agents which that names, in a child: the check, or the plan. It is below a
 * process that ends all that is left of it: after its end, after QD_ERRAND_LIMIT_S, and with quorum-api. It changes nothing.
 * Where an order is to follow, a check that passes prints the cluster's part of the text, and nothing else. */
#ifndef QD_API_CONSOLE_ERRAND_RUN_H
#define QD_API_CONSOLE_ERRAND_RUN_H

#include "api/console/errand.h"

#include <signal.h>

struct qd_errand_run {
	pid_t pid; /* the caller collects it */
	int output;
};

/* text: its standard input, which stays the caller's. SIGCHLD and SIGTERM are blocked. False: errno. */
bool qd_errand_run_begin(struct qd_errand_run *r, const struct qd_errand *c, int text, const char *socket);

/* It has ended so: fills outcome, status and why. What it printed, as a sealed memfd that the caller closes; -1: nothing. */
int qd_errand_run_end(struct qd_errand_run *r, const siginfo_t *info, struct qd_errand_result *result);

/* Ends and collects it. */
void qd_errand_run_abandon(struct qd_errand_run *r);

#endif
