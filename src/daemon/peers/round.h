/* SPDX-License-Identifier: Apache-2.0 */
/* Sends the same request to several nodes in turn over the transfer connections. Only nodes that are heard are asked; a
 * node that does not answer in time, or is no longer heard, is skipped. Makes no decisions and does not allocate. */
#ifndef QD_DAEMON_PEERS_ROUND_H
#define QD_DAEMON_PEERS_ROUND_H

#include "core/node.h"
#include "daemon/peers/peer_request.h"

struct qd_round_config {
	const struct qd_conf *conf; /* all borrowed for as long as it is used */
	const struct qd_node *node;
	struct qd_transfer *transfer;
	struct qd_span limit; /* for all of them together */
	/* What node `from` answered; `body` NULL: nothing. True: with `next`, which was filled, it is asked once more. */
	bool (*answered)(void *context, uint32_t from, const uint8_t *body, size_t len_bytes,
			 struct qd_transfer_question *next);
	void (*ended)(void *context); /* once; may begin anew */
	void *context;
};

struct qd_round {
	struct qd_round_config config;
	bool open;
	uint64_t left; /* to be asked */
	struct qd_mono ends;
	struct qd_mono again;	    /* all connections are taken: tried again then */
	struct qd_peer_request way; /* peer 0: nobody is being asked */
	struct qd_transfer_question question;
};

/* None is under way. Of `nodes` those that are heard; with nobody to ask it has ended on return. */
void qd_round_begin(struct qd_round *r, uint64_t nodes, const struct qd_transfer_question *question,
		    struct qd_mono now);

/* Every turn. */
void qd_round_tick(struct qd_round *r, struct qd_mono now);
struct qd_mono qd_round_deadline(const struct qd_round *r);

#endif
