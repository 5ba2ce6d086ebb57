/* SPDX-License-Identifier: Apache-2.0 */
/* Tracks one node that sends requests to the witness: which of its requests are new, which incarnation is its latest,
 * and whether two machines use its id. Pure: the simulator links it too. */
#ifndef QD_WITNESS_PEER_H
#define QD_WITNESS_PEER_H

#include "base/time.h"
#include "codec/witness_msg.h"

enum {
	QD_WITNESS_PEER_QUIET_S = 12, /* a node that lives asks each 10 s at least */
	QD_WITNESS_PEER_ALIVE_S = 30, /* for a start at another address */
};

struct qd_witness_peer {
	uint64_t incarnation;
	uint64_t id;	 /* of its last request */
	uint64_t source; /* a number of the address that it came from; 0: none yet */
	struct qd_mono heard;
};

enum qd_witness_peer_verdict {
	QD_WITNESS_PEER_FRESH, /* new, and now remembered */
	QD_WITNESS_PEER_STALE, /* replayed, or overtaken, or of a start that says too low a number */
	QD_WITNESS_PEER_TWIN, /* another start of that node, from another address, while the one that is known lives: two
				* machines have one id. Else the later start would be taken for the only one, and what
				* the earlier one holds would be lost to it */
	QD_WITNESS_PEER_VERDICT_COUNT
};

/* A request that is authentic and of this start of the witness. */
enum qd_witness_peer_verdict qd_witness_peer_classify(struct qd_witness_peer *p,
						      const struct qd_witness_request *q, uint64_t source,
						      struct qd_mono now);

/*
 * What a start of `node` must be above to be taken for the latest; 0: it is not told, because an earlier start may still
 * live. It goes out with QD_WITNESS_SESSION, and changes nothing here: a replay learns what its sender cannot read.
 * `started`: when this witness began to answer; `record`: what it keeps of the cluster.
 */
uint64_t qd_witness_peer_latest(const struct qd_witness_peer *p, const struct qd_witness_record *record,
				uint32_t node, struct qd_mono started, struct qd_mono now);

#endif
