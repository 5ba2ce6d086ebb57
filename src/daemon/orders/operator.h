/* SPDX-License-Identifier: Apache-2.0 */
/* Executes administrators' requests about the cluster configuration. A new text is validated, made durable on this node
 * and passed to the core; previous texts and the history are read from the state store. Every request is answered at
 * the control server, or by the core. Itself it refuses an invalid text, the removal of the leader and the swap of a
 * voting witness. Handles one order and one read of each kind at a time, like the control server;
 * qd_operator_open() allocates everything. */
#ifndef QD_DAEMON_ORDERS_OPERATOR_H
#define QD_DAEMON_ORDERS_OPERATOR_H

#include "core/event.h"
#include "control/control.h"
#include "daemon/orders/forward.h"
#include "daemon/orders/precheck.h"
#include "daemon/orders/validator.h"
#include "daemon/peers/shell_config.h"
#include "store/state_store.h"
#include "daemon/peers/shell_witness.h"

/* All borrowed for the life of the operator. */
struct qd_operator_config {
	struct qd_validator *validator; /* a new text must fit this node's settings */
	struct qd_precheck *precheck;	/* and with those of the members */
	const struct qd_conf *conf;	/* the present one */
	const struct qd_node *node;
	struct qd_control_server *control;
	struct qd_shell_witness *witness;
	struct qd_state_store *store;  /* no other part gives it jobs about texts */
	struct qd_shell_config *texts; /* at hand, to be served to others and written to the quorum disk */
	struct qd_forward *forward;
	qd_validate_change_fn *validate_change;
	void (*post)(void *context, const struct qd_event *ev); /* to the core; what it points to stays */
	void *context;
};

struct qd_operator;

/* NULL: no memory. The caller frees it after qd_state_close(), whose thread may use its memory. */
struct qd_operator *qd_operator_open(const struct qd_operator_config *config);

/* The calls of struct qd_control_calls. */
void qd_operator_change(struct qd_operator *o, struct qd_tag from, uint32_t off, const char *text,
			size_t len_bytes);
void qd_operator_force(struct qd_operator *o, uint64_t unix_s);
void qd_operator_get_config(struct qd_operator *o, const uint8_t digest[QD_DIGEST_BYTES]);
void qd_operator_history(struct qd_operator *o);

/* The core's reply to an order. True: this module answers the client instead, either with more details, or, if a new
 * view overtook the change, once it is known which configuration is in force. */
bool qd_operator_replied(struct qd_operator *o, enum qd_reply reply, struct qd_mono now);

/* Every step of the loop, and at _deadline() at the latest. */
void qd_operator_tick(struct qd_operator *o, struct qd_mono now);
struct qd_mono qd_operator_deadline(const struct qd_operator *o);

#endif
