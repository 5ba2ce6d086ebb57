/* SPDX-License-Identifier: Apache-2.0 */
/* The control server's state and its connections. Private to src/control/server.c and src/control/ops.c. */
#ifndef QD_CONTROL_STATE_H
#define QD_CONTROL_STATE_H

#include "base/assert.h"
#include "control/control.h"
#include "control/text.h"
#include "control/wire.h"

struct qd_control_client {
	int fd;	      /* -1: free */
	bool is_root; /* it may give the orders that are root's */
	bool subscribed;
	uint64_t subscribe_id;
	bool polls; /* its question about groups waits for what other nodes say, and what it asks after that waits, too */
	uint64_t refresh_id;
};

/* Each queue has one request under way at a time. So no read waits for an order, or for a read of another kind. */
enum qd_control_queue {
	QD_QUEUE_ORDERS = 0,
	QD_QUEUE_CONFIG,
	QD_QUEUE_HISTORY,
	QD_QUEUE_COLLECT,
	QD_QUEUE_COUNT
};

enum { QD_CONTROL_OPERATIONS_MAX = 48 }; /* in all queues; a third for clients that are not root */

/* What an operator has asked for, until the shell or the core has answered. */
struct qd_control_operation {
	struct qd_control_request request; /* `ask` is QD_ASK_NONE: the place is free */
	uint64_t arrival;		   /* a number that grows */
	struct qd_mono until;		   /* then it has waited too long; QD_NEVER: it is under way */
	struct qd_control_client *client;  /* NULL: it is gone, or it is another node's */
	bool is_roots;
	struct qd_control_remote remote; /* its `reply` is NULL for a client */
	struct qd_control_text text;	 /* of QD_ASK_CHANGE */
	bool is_order;			 /* of a client: `entry` waits for its outcome */
	struct qd_audit_entry entry;
};

/* The newest lines of one source. */
struct qd_control_ring {
	struct qd_control_line *lines; /* the nth that was appended is at n % cap */
	uint64_t cap;
	uint64_t appended_count;
	uint64_t lost; /* the number of the newest line that was pushed out; 0: none */
};

struct qd_control_server {
	int epoll_fd;
	int listen_fd;
	char path[QD_CONF_FILE_MAX];
	struct qd_control_calls calls;
	struct qd_control_client clients[QD_CONTROL_CLIENTS_MAX];
	struct qd_control_operation operations[QD_CONTROL_OPERATIONS_MAX];
	uint64_t arrivals;
	struct qd_control_snapshot snapshot;
	struct qd_control_arbitration arbitration;
	char begun_for[QD_TRACE_TEXT_MAX]; /* an arbitration that is under way, or "" */
	uint64_t log_next;
	struct qd_control_ring own; /* the two share the lines' numbers */
	struct qd_control_ring of_groups;
	struct qd_control_line lines[QD_CONTROL_LOG_RING + QD_CONTROL_GROUP_RING]; /* of both */
	struct qd_control_answer answer;
	uint8_t packet[QD_CONTROL_PACKET_MAX];
};

void qd_control_drop(struct qd_control_server *s, struct qd_control_client *c);

/* s->answer to the client, with a descriptor beside it (-1: none). One that does not read is dropped: it connects again
 * and asks again. */
void qd_control_send(struct qd_control_server *s, struct qd_control_client *c, int fd);

/* The client has gone. What is under way goes on, and what still waits is dropped. */
void qd_control_forget(struct qd_control_server *s, const struct qd_control_client *c);

/* An operator's request; fd: beside it, -1: none. */
void qd_control_operation(struct qd_control_server *s, struct qd_control_client *c,
			  const struct qd_control_request *r, int fd);

#endif
