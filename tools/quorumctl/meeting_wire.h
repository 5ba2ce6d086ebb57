/* SPDX-License-Identifier: Apache-2.0 */
/* The datagrams of a meeting (meeting.h), each as long as the daemon's longest: QD_MEETING_MAGIC, a nonce, and sealed: eight
 * numbers, the facts, zeros. Sends nothing. */
#ifndef QD_QUORUMCTL_MEETING_WIRE_H
#define QD_QUORUMCTL_MEETING_WIRE_H

#include "drv/net_udp.h"
#include "meeting.h"

/* Also the context of their keys. */
#define QD_MEETING_MAGIC "qdmeet01"

enum { QD_MEETING_KEY_BYTES = 32 };

enum qd_meeting_kind { QD_MEETING_GREETING = 0, QD_MEETING_PROBE, QD_MEETING_ANSWER, QD_MEETING_DONE };

/* An answer repeats session, number and sent_ns of its probe. */
struct qd_meeting_message {
	uint64_t kind, from, to, network, session, number, sent_ns, unix_ms;
	struct qd_meeting_facts facts;
};

enum qd_meeting_opened {
	QD_MEETING_FOREIGN = 0, /* none of a meeting, or its numbers are impossible */
	QD_MEETING_OTHER_KEY,
	QD_MEETING_OPENED,
};

void qd_meeting_seal(const struct qd_meeting_message *m, const uint8_t key[QD_MEETING_KEY_BYTES],
		     uint8_t packet[QD_NET_WHOLE_MAX]);

/* Of an opened one, `from` and `to` are ids of nodes, `network` is a link, unix_ms is not negative as a signed number, and the
 * words of the facts end. */
enum qd_meeting_opened qd_meeting_open(const uint8_t *packet, size_t len_bytes,
				       const uint8_t key[QD_MEETING_KEY_BYTES], struct qd_meeting_message *m);

#endif
