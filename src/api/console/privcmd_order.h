/* SPDX-License-Identifier: Apache-2.0 */
/* Translates the console's privileged commands into orders, and their results into the lines that the console shows. */
#ifndef QD_API_CONSOLE_PRIVCMD_ORDER_H
#define QD_API_CONSOLE_PRIVCMD_ORDER_H

#include "api/console/privcmd.h"
#include "order/job.h"

/* QD_VERB_NONE: it is none. */
enum qd_verb qd_privcmd_order_verb(const struct qd_privcmd *c);
/* It waits for what comes of it. `text`: of one that has a text, the cluster's part as a sealed memfd. NULL: memory is short. */
json_t *qd_privcmd_order_body(const struct qd_privcmd *c, int text);

/* Of a job that has ended: as quorumctl would exit. */
uint32_t qd_privcmd_order_status(const struct qd_job *job);

/* Of a job that has ended, as a sealed memfd that the caller closes; -1: there are none. */
int qd_privcmd_order_lines(const struct qd_job *job);

#endif
