/* SPDX-License-Identifier: Apache-2.0 */
/* Formats and parses the line that `cluster invite` prints and `cluster join` takes: where the inviting node listens,
 * and the token. No I/O. */
#ifndef QD_QUORUMCTL_SETUP_INVITATION_H
#define QD_QUORUMCTL_SETUP_INVITATION_H

#include "net/address.h"

enum {
	QD_INVITATION_TOKEN_BYTES =
		24, /* random: nothing is to be gained by guessing, so nobody is locked out */
	QD_INVITATION_LINE_BYTES = 256, /* the longest has 142 */
};

struct qd_invitation {
	struct qd_address address;
	uint16_t port;
	uint8_t token[QD_INVITATION_TOKEN_BYTES];
};

/* "quorumctl cluster join ADDRESS PORT TOKEN" */
void qd_invitation_print(const struct qd_invitation *in, char to[QD_INVITATION_LINE_BYTES]);

/* That line, or its last three words. NULL; or what is wrong (a static text: it never quotes the token), and *out is zeros. */
const char *qd_invitation_parse(const char *line, struct qd_invitation *out);

/* Where an invitation waits, unless another port is named. */
static inline uint32_t qd_invitation_port(uint32_t heartbeat_port)
{
	return heartbeat_port < UINT16_MAX ? heartbeat_port + 1 : UINT16_MAX - 1;
}

#endif
