/* SPDX-License-Identifier: Apache-2.0 */
/* Reads from the status what an order waits for while it has no answer. Sends no requests and prints nothing. */
#ifndef QD_ORDER_OBSTACLE_H
#define QD_ORDER_OBSTACLE_H

#include "order/verbs.h"

/* `status` is /v1/status, and the order was posted to `path`. False: it shows no obstacle. */
bool qd_obstacle_find(const json_t *status, const char *path, char why[QD_VERB_WHY_MAX]);

#endif
