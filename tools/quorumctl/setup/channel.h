/* SPDX-License-Identifier: Apache-2.0 */
/* JSON documents between two who know an invitation's token, over a stream socket that does not block. No daemon speaks it.
 *
 *   guest -> host   MAGIC, a fresh public key, and the MAC of both by the token; a wrong one gets no byte
 *   host -> guest   a fresh public key
 *   both ways       four bytes of length, and a document sealed by ChaCha20-Poly1305 with its number as the nonce
 *
 * Each way's key is the token's MAC of what crypto_kx makes of the fresh keys: who learns the token afterwards cannot open
 * a recorded exchange. A greeting may be a replay; only a document that opens proves who is there.
 *
 * Functions block, and return 0 or an errno: ETIMEDOUT, ECONNRESET (the other end has gone), EBADMSG (not its bytes), EINTR. */
#ifndef QD_QUORUMCTL_SETUP_CHANNEL_H
#define QD_QUORUMCTL_SETUP_CHANNEL_H

#include "base/time.h"
#include "tools/quorumctl/setup/invitation.h"

#include <jansson.h>

enum {
	QD_CHANNEL_KEY_BYTES = 32,
	QD_CHANNEL_GREETING_BYTES = 8 + 2 * QD_CHANNEL_KEY_BYTES,
	QD_CHANNEL_SHORT_BYTES = 1 << 16, /* of any document but the parcel */
};

struct qd_channel_way {
	uint8_t key[QD_CHANNEL_KEY_BYTES];
	uint64_t count;
};

struct qd_channel {
	int fd;		      /* set by the caller, closed by qd_channel_close() */
	struct qd_mono limit; /* of every wait; set by the caller */
	struct qd_channel_way out;
	struct qd_channel_way in;
};

/* The guest's beginning, on a connected socket. */
int qd_channel_greet(struct qd_channel *c, const uint8_t token[QD_INVITATION_TOKEN_BYTES]);

/* The host's, with the greeting that it has read. */
int qd_channel_welcome(struct qd_channel *c, const uint8_t token[QD_INVITATION_TOKEN_BYTES],
		       const uint8_t greeting[QD_CHANNEL_GREETING_BYTES]);

/* Releases the document; NULL: ENOMEM. */
int qd_channel_send(struct qd_channel *c, json_t *document);

/* *out is a map, which the caller releases; NULL with an error. */
int qd_channel_receive(struct qd_channel *c, size_t cap_bytes, json_t **out);

/* Until the socket is ready for these events of poll(2). */
int qd_channel_wait(const struct qd_channel *c, short events);

void qd_channel_close(struct qd_channel *c);

#endif
