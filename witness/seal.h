/* SPDX-License-Identifier: Apache-2.0 */
/* Opens requests and seals answers for any of the witness's clusters. It works like src/net/packet, but derives the
 * keys for each packet, so that a cluster needs memory only for its cluster key, not for a table of derived keys. */
#ifndef QD_WITNESS_SEAL_H
#define QD_WITNESS_SEAL_H

#include "codec/wire.h"
#include "net/keyfile.h"

enum {
	QD_SEAL_REQUEST_BYTES = QD_WIRE_ENVELOPE_BYTES + QD_WIRE_WITNESS_REQUEST_BYTES + QD_WIRE_MAC_BYTES,
	QD_SEAL_ANSWER_BYTES = QD_WIRE_ENVELOPE_BYTES + QD_WIRE_WITNESS_ANSWER_BYTES + QD_WIRE_MAC_BYTES,
	QD_SEAL_PREFIX_BYTES = 16,
};

/* Of every nonce of this process. */
struct qd_seal {
	uint8_t prefix[QD_SEAL_PREFIX_BYTES];
	uint64_t sealed;
};

enum qd_seal_verdict {
	QD_SEAL_OK = 0,
	QD_SEAL_KEY,	   /* sealed with a key that the file does not have */
	QD_SEAL_FORGED,	   /* not sealed with it, or changed on the way */
	QD_SEAL_MALFORMED, /* sealed, and yet no request of the node that sealed it */
	QD_SEAL_VERDICT_COUNT,
};

/* Draws the prefix. 0 or a negative errno. */
int qd_seal_init(struct qd_seal *seal);

/* A packet of QD_SEAL_REQUEST_BYTES with its envelope decoded. */
enum qd_seal_verdict qd_seal_open(const struct qd_keyfile *keys, const struct qd_wire_envelope *e,
				  const uint8_t *packet, struct qd_witness_request *out);

void qd_seal_answer(struct qd_seal *seal, const struct qd_keyfile *keys, uint32_t node,
		    const struct qd_witness_answer *answer, uint8_t to[QD_SEAL_ANSWER_BYTES]);

#endif
