/* SPDX-License-Identifier: Apache-2.0 */
/* Sends a request to another node over the transfer connections, trying each network in turn until one accepts it. */
#ifndef QD_DAEMON_PEERS_PEER_REQUEST_H
#define QD_DAEMON_PEERS_PEER_REQUEST_H

#include "net/transfer.h"
#include "conf/conf.h"

struct qd_peer_request {
	uint64_t fetch; /* 0: none */
	uint32_t peer;
	uint32_t link; /* by rank: 0 is the one with the lowest metric */
	struct qd_transfer_question question;
};

/* Over the network `link`. False: there is none, or no fetch can begin. */
bool qd_peer_request_send(struct qd_peer_request *w, const struct qd_conf *conf, struct qd_transfer *transfer,
			  qd_transfer_done_fn *done, void *context);

#endif
