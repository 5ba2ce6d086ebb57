/* SPDX-License-Identifier: Apache-2.0 */
/* Forwards orders to the leader, which alone changes the configuration, hands over and moves groups. An order given on
 * another member goes to the leader, and the reply comes back; the leader fetches the text of a new configuration from
 * that member. There it waits in the control server's queue. Makes no decisions. Allocates
 * when it is opened. */
#ifndef QD_DAEMON_ORDERS_FORWARD_H
#define QD_DAEMON_ORDERS_FORWARD_H

#include "daemon/peers/rpc.h"

/* All borrowed for as long as it is open. */
struct qd_forward_config {
	const struct qd_conf *conf; /* may change between calls */
	const struct qd_node *node;
	struct qd_control_server *control;
	struct qd_rpc *rpc;
	/* Executes another node's order, and answers at the control server. Only a change has a text. */
	void (*execute)(void *context, const struct qd_rpc_request *order, const char *text,
			size_t len_bytes);
	void *context;
};

struct qd_forward;

/* NULL: no memory. The caller frees it. */
struct qd_forward *qd_forward_open(const struct qd_forward_config *config);

/* Sends the control server's order to the leader, and answers it later. False: this node is to execute it, because no other
 * node leads, or f is NULL. `digest` is NULL, or with a change that of a text which the transfer serves. */
bool qd_forward_order(struct qd_forward *f, struct qd_rpc_request order, const uint8_t *digest);

/* Before each qd_control_server_tick(). */
void qd_forward_tick(const struct qd_forward *f);

#endif
