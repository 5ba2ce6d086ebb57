/* SPDX-License-Identifier: Apache-2.0 */
/* A question to another node over the transfer's connections: over one network after the other, until one takes it. */
#ifndef QD_DAEMON_PEERS_WAY_H
#define QD_DAEMON_PEERS_WAY_H

#include "net/transfer.h"
#include "conf/conf.h"

struct qd_way {
	uint64_t fetch; /* 0: none */
	uint32_t peer;
	uint32_t link; /* by rank: 0 is the one with the lowest metric */
	struct qd_transfer_question question;
};

/* Over the network `link`. False: there is none, or no fetch can begin. */
bool qd_way_go(struct qd_way *w, const struct qd_conf *conf, struct qd_transfer *transfer,
	       qd_transfer_done_fn *done, void *context);

#endif
