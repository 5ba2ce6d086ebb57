/* SPDX-License-Identifier: Apache-2.0 */
/* Tracks the incarnation that this process presents to the witness. If a node's state store was restored from a backup,
 * or created while the clock was wrong, the node starts below its previous incarnation. The witness answers only the
 * latest incarnation that it knows, so the number is raised for the witness, as it is for the quorum disk. The
 * incarnation that is used elsewhere does not change. Pure. */
#ifndef QD_CORE_WITNESS_CALLER_H
#define QD_CORE_WITNESS_CALLER_H

#include "codec/witness_msg.h"

struct qd_witness_caller {
	uint64_t own;	      /* incarnation of this start, as the node's questions say it */
	uint64_t incarnation; /* as it asks */
	bool known;  /* it was answered as the latest start: who is above it then is another machine */
	bool silent; /* a question that named the witness's session was not answered, or not yet */
};

void qd_witness_caller_init(struct qd_witness_caller *c, uint64_t incarnation);

/* A question of this node, on its way out. */
void qd_witness_caller_ask(struct qd_witness_caller *c, struct qd_witness_request *request);

/* An answer, on its way in. False: it is to an earlier number, and nobody's any more. *raised: it was taken for an earlier
 * start; the number is higher now, is to be made durable, and the same question may be asked at once. */
bool qd_witness_caller_answered(struct qd_witness_caller *c, struct qd_witness_answer *answer, bool *raised);

#endif
