/* SPDX-License-Identifier: Apache-2.0 */
/* Input: what quorumctl learns of other machines before a cluster exists. A JSON list of their lists of networks: what is
 * proposed from them is valid, or refused with a message. Anything else is a datagram of a link test, as it is and as the inside of a seal:
 * what opens is sealed and opened again as the same. */
#include "fuzz.h"

#include "net/link_test_wire.h"
#include "tools/quorumctl/network/propose.h"

#include <sodium.h>

#include <stdio.h>

static void try_proposal(const json_t *lists)
{
	static struct qd_proposal p;
	static struct qd_conf_messages messages;
	static char text[QD_PROPOSAL_TEXT_BYTES];
	size_t len = 0;
	memset(&p, 0, sizeof(p));
	for (size_t i = 0; i < json_array_size(lists) && i < QD_PROPOSAL_MACHINES_MAX; i++) {
		struct qd_proposal_machine *m = &p.machines[p.machine_count++];
		(void)snprintf(m->name, sizeof(m->name), "machine%zu", i);
		if (!qd_proposal_take(m, json_array_get(lists, i)))
			return;
	}
	if (qd_proposal_write(&p, text, &len))
		qd_assert(qd_proposal_check(text, len, &messages) == 0 || messages.count > 0);
	qd_assert(len == 0 || (len <= sizeof(text) && text[len - 1] == '\n'));
}

static void try_datagram(const uint8_t *data, size_t size)
{
	enum { MAGIC = sizeof(QD_LINK_TEST_MAGIC) - 1, HEAD = MAGIC + crypto_secretbox_NONCEBYTES };
	static const uint8_t KEY[QD_LINK_TEST_KEY_BYTES] = {1}, OTHER[QD_LINK_TEST_KEY_BYTES] = {2};
	uint8_t plain[QD_NET_WHOLE_MAX - HEAD - crypto_secretbox_MACBYTES] = {0};
	uint8_t packet[QD_NET_WHOLE_MAX] = QD_LINK_TEST_MAGIC;
	struct qd_link_test_message m = {0}, again = {0};
	qd_assert(qd_link_test_open(data, size, KEY, &m) != QD_LINK_TEST_OPENED);
	memcpy(plain, data, size < sizeof(plain) ? size : sizeof(plain));
	qd_assert(crypto_secretbox_easy(packet + HEAD, plain, sizeof(plain), packet + MAGIC, KEY) == 0);
	qd_assert(qd_link_test_open(packet, sizeof(packet), OTHER, &m) == QD_LINK_TEST_OTHER_KEY);
	if (qd_link_test_open(packet, sizeof(packet), KEY, &m) != QD_LINK_TEST_OPENED)
		return;
	qd_assert(m.from - 1 < QD_NODE_ID_MAX && m.to - 1 < QD_NODE_ID_MAX && m.network < QD_LINKS_MAX);
	qd_assert(strlen(m.facts.version) < QD_LINK_TEST_WORD_BYTES &&
		  strlen(m.facts.kernel) < QD_LINK_TEST_WORD_BYTES &&
		  strlen(m.facts.architecture) < QD_LINK_TEST_WORD_BYTES && (int64_t)m.unix_ms >= 0);
	qd_link_test_seal(&m, KEY, packet);
	qd_assert(qd_link_test_open(packet, sizeof(packet), KEY, &again) == QD_LINK_TEST_OPENED);
	qd_assert(memcmp(&m, &again, sizeof(m)) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	qd_assert(sodium_init() >= 0);
	if (size == 0)
		return 0;
	json_t *lists = json_loadb((const char *)data, size, 0, NULL);
	if (json_array_size(lists) > 0)
		try_proposal(lists);
	else
		try_datagram(data, size);
	json_decref(lists);
	return 0;
}
