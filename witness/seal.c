/* SPDX-License-Identifier: Apache-2.0 */
#include "witness/seal.h"

#include "base/bytes.h"
#include "net/packet.h"

#include <errno.h>
#include <sodium.h>

int qd_seal_init(struct qd_seal *seal)
{
	*seal = (struct qd_seal){.sealed = 0};
	if (sodium_init() < 0)
		return -EIO;
	randombytes_buf(seal->prefix, sizeof seal->prefix);
	return 0;
}

enum qd_seal_verdict qd_seal_open(const struct qd_keyfile *keys, const struct qd_wire_envelope *e,
				  const uint8_t *packet, struct qd_witness_request *out)
{
	uint8_t key[QD_KEYFILE_KEY_BYTES], text[QD_WIRE_WITNESS_REQUEST_BYTES];
	unsigned long long len = 0;
	uint32_t slot = 0;
	while (slot < keys->count && keys->slot[slot].number != e->key)
		slot++;
	if (slot == keys->count)
		return QD_SEAL_KEY;
	qd_packet_derive(key, e->from, QD_PACKET_WITNESS, keys->slot[slot].key);
	const int rc =
		crypto_aead_xchacha20poly1305_ietf_decrypt(text, &len, NULL, packet + QD_WIRE_ENVELOPE_BYTES,
							   QD_SEAL_REQUEST_BYTES - QD_WIRE_ENVELOPE_BYTES,
							   packet, QD_WIRE_ENVELOPE_BYTES, e->nonce, key);
	sodium_memzero(key, sizeof key);
	if (rc != 0)
		return QD_SEAL_FORGED;
	const bool good = qd_wire_witness_request_decode(text, (size_t)len, out) && out->node == e->from;
	return good ? QD_SEAL_OK : QD_SEAL_MALFORMED;
}

void qd_seal_answer(struct qd_seal *seal, const struct qd_keyfile *keys, uint32_t node,
		    const struct qd_witness_answer *answer, uint8_t to[QD_SEAL_ANSWER_BYTES])
{
	const struct qd_keyfile_slot *slot = &keys->slot[qd_keyfile_send_slot(keys)];
	struct qd_wire_envelope e = {.format = QD_WIRE_VERSION,
				     .traffic = QD_WIRE_WITNESS_ANSWER,
				     .from = QD_PACKET_WITNESS,
				     .to = node,
				     .key = slot->number};
	uint8_t key[QD_KEYFILE_KEY_BYTES];
	uint8_t *const text = to + QD_WIRE_ENVELOPE_BYTES;
	unsigned long long len = 0;
	/* Prefix and counter: no two packets of any processes have the same nonce, whatever key they are sealed with. */
	struct qd_writer nonce = qd_writer_make(e.nonce, sizeof e.nonce);
	qd_assert(seal->sealed < UINT64_MAX);
	qd_write_copy(&nonce, seal->prefix, sizeof seal->prefix);
	qd_write_le(&nonce, sizeof seal->sealed, seal->sealed++);
	qd_assert(!nonce.failed && nonce.at == sizeof e.nonce);
	memcpy(e.cluster, keys->cluster, sizeof e.cluster);
	qd_wire_envelope_encode(&e, to);
	qd_wire_witness_answer_encode(answer, text);
	qd_packet_derive(key, QD_PACKET_WITNESS, node, slot->key);
	(void)crypto_aead_xchacha20poly1305_ietf_encrypt(text, &len, text, QD_WIRE_WITNESS_ANSWER_BYTES, to,
							 QD_WIRE_ENVELOPE_BYTES, NULL, e.nonce,
							 key); /* always 0 */
	sodium_memzero(key, sizeof key);
	qd_assert(QD_WIRE_ENVELOPE_BYTES + len == QD_SEAL_ANSWER_BYTES);
}
