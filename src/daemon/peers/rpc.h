/* SPDX-License-Identifier: Apache-2.0 */
/* Requests between nodes, over the TCP transfer: the only way in which the daemon asks another node and waits for its
 * answer. A call asks a set of nodes, one after the other, and tries each node's networks in the order of their metrics.
 *
 * - A request may have an effect, so it is never sent twice. Its answer may take long, so it fails as soon as the node is
 *   no longer heard.
 * - A fetch of a payload has no effect, so it is tried on the next network after any failure. The transfer limits its time.
 * - While all connections are in use, a call waits for one.
 *
 * No callback runs within the function that begins a call. Makes no decisions. qd_rpc_open() allocates everything. */
#ifndef QD_DAEMON_PEERS_RPC_H
#define QD_DAEMON_PEERS_RPC_H

#include "conf/conf.h"
#include "core/node.h"
#include "daemon/peers/rpc_wire.h"
#include "net/keyfile.h"

struct qd_rpc;

/* Borrows conf and node. 0, or an error and why[QD_KEYFILE_WHY_MAX]. The caller closes it in both cases. */
int qd_rpc_open(struct qd_loop *loop, const struct qd_conf *conf, const struct qd_node *node,
		struct qd_rpc **out, char *why);
void qd_rpc_close(struct qd_rpc *rpc); /* takes NULL; calls end without a callback */

void qd_rpc_configure(struct qd_rpc *rpc, struct qd_mono now); /* nodes or addresses have changed */
void qd_rpc_set_keys(struct qd_rpc *rpc, const struct qd_keyfile *keys);

void qd_rpc_tick(struct qd_rpc *rpc, struct qd_mono now);
struct qd_mono qd_rpc_deadline(const struct qd_rpc *rpc);

/* For the payloads that this node serves, and the metrics. Borrowed. */
struct qd_transfer *qd_rpc_transfer(const struct qd_rpc *rpc);
/* The other nodes that this node hears. */
uint64_t qd_rpc_heard(const struct qd_rpc *rpc);

/* ------------------------------------------------ calling */

/* Borrowed until the callback returns. */
struct qd_rpc_answer {
	uint32_t from;
	bool is_payload;     /* of a fetch */
	const uint8_t *data; /* NULL: there is no answer */
	size_t len_bytes;
	const char *why; /* there is none */
	bool was_sent;	 /* the node may have executed the request, even without an answer */
};

struct qd_rpc_call {
	struct qd_span limit; /* for all nodes together; 0: none */
	/* Once for each node, but not for those whose turn would come after the limit. */
	void (*answered)(void *context, const struct qd_rpc_answer *answer);
	void (*ended)(void *context, struct qd_mono now); /* after the last node; may be NULL */
	void *context;
	/* Read-only: */
	bool open;
	/* Private: */
	struct qd_rpc *rpc;
	struct qd_rpc_call *next;
	struct qd_transfer_question question; /* for every node */
	uint64_t left;			      /* nodes that are still to be asked */
	struct qd_mono ends;		      /* 0: the first tick sets it */
	struct qd_mono due;		      /* without a connection: when the call continues */
	uint32_t node;			      /* that is being asked; 0: none */
	struct qd_transfer_question asking;
	uint32_t link_rank;
	uint64_t connection; /* the transfer's id; 0: none */
};

/* Once, before the call is used. It must not move afterwards. */
void qd_rpc_add(struct qd_rpc *rpc, struct qd_rpc_call *call);

/* Begin the call, and cancel what it was doing. This node is never asked. A request's digest may be NULL. */
void qd_rpc_ask(struct qd_rpc_call *call, uint64_t nodes, struct qd_rpc_request request,
		const uint8_t *digest);
void qd_rpc_fetch(struct qd_rpc_call *call, uint64_t nodes, const uint8_t digest[QD_DIGEST_BYTES]);
/* From within answered(): fetch that payload from the same node before the next one is asked. */
void qd_rpc_follow(struct qd_rpc_call *call, uint32_t node, const uint8_t digest[QD_DIGEST_BYTES]);
void qd_rpc_cancel(struct qd_rpc_call *call); /* no callback follows */

/* ------------------------------------------------ serving */

/* Borrowed until the handler returns. */
struct qd_rpc_incoming {
	uint64_t id; /* for the reply; never 0 */
	uint32_t from;
	struct qd_rpc_request request;
	const uint8_t *digest;
};
typedef void qd_rpc_handler_fn(void *context, const struct qd_rpc_incoming *in);

/* Every kind needs a handler before the loop runs. */
void qd_rpc_serve(struct qd_rpc *rpc, enum qd_rpc_kind kind, qd_rpc_handler_fn *handler, void *context);

/* Each request gets one of these, from within its handler or later. It is dropped if the caller has gone. */
void qd_rpc_reply(struct qd_rpc *rpc, uint64_t id, enum qd_reply reply, const char *why);
void qd_rpc_reply_digest(struct qd_rpc *rpc, uint64_t id, const uint8_t digest[QD_DIGEST_BYTES]);

#endif
