/* SPDX-License-Identifier: Apache-2.0 */
/* Translates the console's privileged commands into orders, and their results into the lines that the console shows. */
#ifndef QD_API_CONSOLE_ERRAND_ORDER_H
#define QD_API_CONSOLE_ERRAND_ORDER_H

#include "api/console/errand.h"
#include "order/job.h"

/* QD_VERB_NONE: it is none. */
enum qd_verb qd_errand_order_verb(const struct qd_errand *c);
/* It waits for what comes of it. `text`: of one that has a text, the cluster's part as a sealed memfd. NULL: memory is short. */
json_t *qd_errand_order_body(const struct qd_errand *c, int text);

/* Of a job that has ended: as quorumctl would exit. */
uint32_t qd_errand_order_status(const struct qd_job *job);

/* Of a job that has ended, as a sealed memfd that the caller closes; -1: there are none. */
int qd_errand_order_lines(const struct qd_job *job);

#endif
