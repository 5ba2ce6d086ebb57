/* SPDX-License-Identifier: Apache-2.0 */
/* Whether the next quorumd could take this one's place. A start that fails or waits takes the node's groups with it.
 * No I/O: the validator and the store's probe have looked at the machine. */
#ifndef QD_DAEMON_ORDERS_RESTART_REFUSAL_H
#define QD_DAEMON_ORDERS_RESTART_REFUSAL_H

#include "daemon/orders/validator.h"
#include "net/packet.h"
#include "store/monitor.h"

struct qd_restart_refusal {
	const char *file; /* the node's own */
	const struct qd_conf *running;
	const struct qd_packet *keys;
	const struct qd_store_monitor *store;
	const struct qd_validation *next; /* of QD_VALIDATOR_RESTART */
};

/* False: nothing is in the way, and `to` is untouched. */
bool qd_restart_refusal_text(const struct qd_restart_refusal *r, char *to, size_t cap_bytes);

#endif
