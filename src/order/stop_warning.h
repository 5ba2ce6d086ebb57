/* SPDX-License-Identifier: Apache-2.0 */
/* Decides what "cluster stop" must say about the next start. Sends no requests and prints nothing. */
#ifndef QD_ORDER_STOP_WARNING_H
#define QD_ORDER_STOP_WARNING_H

#include "order/verbs.h"

/* `nodes` is the list in /v1/status, and `node` one of them. True: `text` says what follows its name in a warning. */
bool qd_stop_warns(const json_t *nodes, const json_t *node, char text[QD_VERB_WHY_MAX]);

#endif
