/* SPDX-License-Identifier: Apache-2.0 */
/* Decides which nodes "cluster stop" orders, and what it says about the next start. Sends no requests and prints nothing. */
#ifndef QD_ORDER_STOP_CHECK_H
#define QD_ORDER_STOP_CHECK_H

#include "order/verbs.h"

/* `node` is one of /v1/status. One that is leaving may have ended already. */
bool qd_stop_needs_order(const json_t *node);

/* `nodes` is the list in /v1/status, and `node` one of them. True: `text` says what follows its name in a warning. */
bool qd_stop_warns(const json_t *nodes, const json_t *node, char text[QD_VERB_WHY_MAX]);

#endif
