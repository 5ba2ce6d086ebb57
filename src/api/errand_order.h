/* SPDX-License-Identifier: Apache-2.0 */
/* The console's commands that steer groups and nodes, as orders; and their answers as the lines that the console shows. */
#ifndef QD_API_ERRAND_ORDER_H
#define QD_API_ERRAND_ORDER_H

#include "api/errand.h"
#include "order/job.h"

/* Of one that does not configure. */
enum qd_verb qd_errand_order_verb(const struct qd_errand *c);
/* It waits for what comes of it. NULL: memory is short. */
json_t *qd_errand_order_body(const struct qd_errand *c);

/* Of a job that has ended, as a sealed memfd that the caller closes; -1: there are none. */
int qd_errand_order_lines(const struct qd_job *job);

#endif
