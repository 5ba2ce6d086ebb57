/* SPDX-License-Identifier: Apache-2.0 */
/* Forwards administrators' requests to the leader, which alone changes the configuration, hands over and moves groups.
 * A request made on another member goes to the leader over the transfer connections, and the reply comes back; the
 * leader fetches the text of a new configuration from the requesting node. Handles one request at a time in each
 * direction, like the control server. Makes no decisions. Allocates when it is opened. */
#ifndef QD_DAEMON_ORDERS_FORWARD_H
#define QD_DAEMON_ORDERS_FORWARD_H

#include "net/transfer.h"
#include "daemon/orders/audit_sync.h"
#include "daemon/orders/precheck.h"
#include "daemon/orders/operator.h"

/* The kinds of request between nodes. The numbers are on the wire and released: never change or reuse one. A node
 * that does not know a number answers that the versions differ. */
enum qd_forward_kind {
	QD_HANDOVER_WORD = 4,
	QD_CHANGE_WORD = 5, /* the request's digest is that of the new configuration */
	QD_GROUP_WORD = 9,
	QD_GROUP_ORDER_WORD = 11,
	QD_PRECHECK_REQUEST = 64, /* from the leader: could this node use that configuration? */
	QD_RESOURCE_REQUEST = 65, /* an order about one resource there */
	QD_REPORT_REQUEST = 66,	  /* by which digest can what that node knows of its groups be fetched? */
	QD_OUTPUT_REQUEST = 67,	  /* the same of what a resource there, or all of a group, printed */
	QD_AUDIT_REQUEST = 68,	  /* the asker's audit log has this digest: which has that node's? */
};

struct qd_forward_request {
	uint32_t ask; /* enum qd_forward_kind */
	uint32_t to;  /* a node; of QD_RESOURCE_REQUEST the resource's id; of QD_REPORT_REQUEST its parts */
	struct qd_tag from;
	uint32_t group; /* id */
	bool reset;
};

/* All borrowed for as long as it is open. */
struct qd_forward_config {
	const struct qd_conf *conf; /* names and addresses; may change between calls */
	const struct qd_node *node;
	struct qd_control_server *control;
	struct qd_transfer *transfer;
	struct qd_operator *operator;
	struct qd_precheck *precheck;
	struct qd_audit_sync *audit;
	/* Of this node; answered at the control server. */
	void (*handover)(void *context, uint32_t to);
	void (*group)(void *context);
	void (*group_order)(void *context, uint32_t group, bool reset, uint32_t to);
	/* Done at once, on whichever node it is asked of. */
	void (*resource_order)(void *context, uint32_t group, uint32_t resource, bool reset,
			       struct qd_control_reply *reply);
	/* What this node knows of its groups goes into the transfer: the digest. */
	void (*report)(void *context, uint32_t parts, uint8_t digest[QD_DIGEST_BYTES]);
	/* The same of what its resources printed. */
	void (*output)(void *context, uint32_t group, uint32_t resource, uint8_t digest[QD_DIGEST_BYTES]);
	void *context;
};

struct qd_forward;

/* 0 or -QD_ERR_NOMEM. */
int qd_forward_open(const struct qd_forward_config *config, struct qd_forward **out);
void qd_forward_close(struct qd_forward *f); /* before the transfer; takes NULL */

/* The control server's request is another node's to do: it is sent there, and answered. False: it is this node's, or
 * nobody leads. The text with that digest is one that the transfer serves. */
bool qd_forward_change(struct qd_forward *f, struct qd_tag from, uint32_t off,
		       const uint8_t digest[QD_DIGEST_BYTES]);
bool qd_forward_handover(struct qd_forward *f, uint32_t to);
bool qd_forward_group(struct qd_forward *f);
bool qd_forward_group_order(struct qd_forward *f, uint32_t group, bool reset, uint32_t to);

/* Every turn: whoever was asked may be heard no more. */
void qd_forward_tick(struct qd_forward *f);

/* The question to a node about a resource of its, 0: all of the group, by their ids. */
void qd_forward_resource(enum qd_forward_kind word, uint32_t group, uint32_t resource, bool reset,
			 struct qd_transfer_question *out);

/* The words of a request that has nothing but its kind. */
void qd_forward_kind(uint32_t word, uint8_t to[QD_TRANSFER_WORDS]);

/* The bytes of requests and answers. A decoder returns false for what is malformed or unknown. */
void qd_forward_request_encode(struct qd_forward_request request, uint8_t to[QD_TRANSFER_WORDS]);
bool qd_forward_request_decode(const uint8_t from[QD_TRANSFER_WORDS], struct qd_forward_request *w);
size_t qd_forward_reply_encode(const struct qd_control_reply *reply, uint8_t to[QD_TRANSFER_ANSWER_MAX]);
bool qd_forward_report_decode(const uint8_t *data, size_t len_bytes, uint8_t digest[QD_DIGEST_BYTES]);
bool qd_forward_reply_decode(const uint8_t *data, size_t len_bytes, struct qd_control_reply *out);

#endif
