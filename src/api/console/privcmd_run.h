/* SPDX-License-Identifier: Apache-2.0 */
/* Runs the check or the plan for a privileged command that carries a configuration text. Both execute the agents that
 * the text names, so they run in a child. A supervising process kills all that remains of that child when it exits,
 * after QD_PRIVCMD_LIMIT_S, and when quorum-api ends. It changes nothing. If an order is to follow, a successful check
 * prints the text's cluster configuration and nothing else. */
#ifndef QD_API_CONSOLE_PRIVCMD_RUN_H
#define QD_API_CONSOLE_PRIVCMD_RUN_H

#include "api/console/privcmd.h"

#include <signal.h>

struct qd_privcmd_run {
	pid_t pid; /* the caller collects it */
	int output;
};

/* text: its standard input, which stays the caller's. SIGCHLD and SIGTERM are blocked. False: errno. */
bool qd_privcmd_run_begin(struct qd_privcmd_run *r, const struct qd_privcmd *c, int text, const char *socket);

/* It has ended so: fills outcome, status and why. What it printed, as a sealed memfd that the caller closes; -1: nothing. */
int qd_privcmd_run_end(struct qd_privcmd_run *r, const siginfo_t *info, struct qd_privcmd_result *result);

/* Ends and collects it. */
void qd_privcmd_run_abandon(struct qd_privcmd_run *r);

#endif
