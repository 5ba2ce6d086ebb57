/* SPDX-License-Identifier: Apache-2.0 */
#include "net/link_test_wire.h"

#include "base/bytes.h"

#include <sodium.h>
#include <string.h>

enum {
	MAGIC_BYTES = sizeof(QD_LINK_TEST_MAGIC) - 1,
	HEAD_BYTES = MAGIC_BYTES + crypto_secretbox_NONCEBYTES,
	PLAIN_BYTES = QD_NET_WHOLE_MAX - HEAD_BYTES - crypto_secretbox_MACBYTES,
};

_Static_assert(QD_LINK_TEST_KEY_BYTES == crypto_secretbox_KEYBYTES, "libsodium's");

void qd_link_test_seal(const struct qd_link_test_message *m, const uint8_t key[QD_LINK_TEST_KEY_BYTES],
		       uint8_t packet[QD_NET_WHOLE_MAX])
{
	uint8_t plain[PLAIN_BYTES] = {0};
	const uint64_t numbers[] = {m->kind,	m->from,   m->to,      m->network,
				    m->session, m->number, m->sent_ns, m->unix_ms};
	struct qd_writer w = qd_writer_make(plain, sizeof(plain));
	for (size_t i = 0; i < sizeof(numbers) / sizeof(numbers[0]); i++)
		qd_write_le(&w, 8, numbers[i]);
	qd_write_copy(&w, (const uint8_t *)m->facts.version, QD_LINK_TEST_WORD_BYTES);
	qd_write_copy(&w, (const uint8_t *)m->facts.kernel, QD_LINK_TEST_WORD_BYTES);
	qd_write_copy(&w, (const uint8_t *)m->facts.architecture, QD_LINK_TEST_WORD_BYTES);
	qd_write_copy(&w, m->facts.configuration, QD_DIGEST_BYTES);
	qd_assert(!w.failed);
	memcpy(packet, QD_LINK_TEST_MAGIC, MAGIC_BYTES);
	randombytes_buf(packet + MAGIC_BYTES, crypto_secretbox_NONCEBYTES);
	(void)crypto_secretbox_easy(packet + HEAD_BYTES, plain, sizeof(plain), packet + MAGIC_BYTES,
				    key); /* always 0 */
}

static void read_word(struct qd_reader *in, char to[QD_LINK_TEST_WORD_BYTES])
{
	qd_read_copy(in, (uint8_t *)to, QD_LINK_TEST_WORD_BYTES);
	to[QD_LINK_TEST_WORD_BYTES - 1] = '\0';
}

static bool is_id(uint64_t id)
{
	return id > 0 && id <= QD_NODES_MAX;
}

enum qd_link_test_opened qd_link_test_open(const uint8_t *packet, size_t len_bytes,
					   const uint8_t key[QD_LINK_TEST_KEY_BYTES],
					   struct qd_link_test_message *m)
{
	uint8_t plain[PLAIN_BYTES] = {0};
	uint64_t *const numbers[] = {&m->kind,	  &m->from,   &m->to,	   &m->network,
				     &m->session, &m->number, &m->sent_ns, &m->unix_ms};
	if (len_bytes != QD_NET_WHOLE_MAX || memcmp(packet, QD_LINK_TEST_MAGIC, MAGIC_BYTES) != 0)
		return QD_LINK_TEST_FOREIGN;
	if (crypto_secretbox_open_easy(plain, packet + HEAD_BYTES, QD_NET_WHOLE_MAX - HEAD_BYTES,
				       packet + MAGIC_BYTES, key) != 0)
		return QD_LINK_TEST_OTHER_KEY;
	struct qd_reader in = qd_reader_make(plain, sizeof(plain));
	for (size_t i = 0; i < sizeof(numbers) / sizeof(numbers[0]); i++)
		*numbers[i] = qd_read_le(&in, 8);
	read_word(&in, m->facts.version);
	read_word(&in, m->facts.kernel);
	read_word(&in, m->facts.architecture);
	qd_read_copy(&in, m->facts.configuration, QD_DIGEST_BYTES);
	return is_id(m->from) && is_id(m->to) && m->network < QD_LINKS_MAX && m->unix_ms <= INT64_MAX
		       ? QD_LINK_TEST_OPENED
		       : QD_LINK_TEST_FOREIGN;
}

void qd_link_test_derive(struct qd_link_test_keys *to, const struct qd_keyfile *keys)
{
	*to = (struct qd_link_test_keys){.count = keys->count, .send = qd_keyfile_send_slot(keys)};
	for (uint32_t i = 0; i < keys->count; i++)
		(void)crypto_kdf_derive_from_key(to->key[i], sizeof(to->key[i]), 0, QD_LINK_TEST_MAGIC,
						 keys->slot[i].key); /* it knows this length */
}

enum qd_link_test_opened qd_link_test_open_any(const struct qd_net_received *in,
					       const struct qd_link_test_keys *keys,
					       struct qd_link_test_message *m)
{
	enum qd_link_test_opened is = QD_LINK_TEST_OTHER_KEY;
	for (uint32_t i = 0; i < keys->count && is == QD_LINK_TEST_OTHER_KEY; i++)
		is = qd_link_test_open(in->data, in->len_bytes, keys->key[i], m);
	return is;
}

bool qd_link_test_answer_ping(const struct qd_link_test_message *m, uint32_t link, uint32_t self,
			      const struct qd_link_test_keys *keys, struct qd_net *net)
{
	if (m->kind != QD_LINK_TEST_PING || m->to != self || m->network != link)
		return false;
	uint8_t packet[QD_NET_WHOLE_MAX];
	const struct qd_link_test_message answer = {.kind = QD_LINK_TEST_ANSWER,
						    .from = self,
						    .to = m->from,
						    .network = link,
						    .session = m->session,
						    .number = m->number,
						    .sent_ns = m->sent_ns};
	qd_link_test_seal(&answer, keys->key[keys->send], packet);
	(void)qd_net_send(net, (uint32_t)m->from, 1u << link, packet,
			  sizeof(packet)); /* lost, as on the way */
	return true;
}
