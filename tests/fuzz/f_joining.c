/* SPDX-License-Identifier: Apache-2.0 */
/* Input: a byte that says what follows, and an invitation's line, a join bundle, or what comes over a channel. What was accepted is
 * written and read again as the same; a join bundle has no file that others may write; without the token nothing is answered. */
#include "fuzz.h"

#include "os/loop.h"
#include "tools/quorumctl/setup/channel.h"
#include "tools/quorumctl/setup/bundle.h"

#include <sodium.h>

#include <stdlib.h>
#include <unistd.h>

enum kind {
	LINE = 0,
	BUNDLE,
	BUNDLE_MENDED, /* a file's "text" becomes its length, checksum and base64 */
	GREETING,
	FRAME,
	FRAME_SEALED,
	KIND_COUNT,
};

enum { STREAM_BYTES = 4096 }; /* fits into a socket that nobody reads yet */

static void try_line(const uint8_t *data, size_t size)
{
	static const struct qd_invitation NOTHING;
	struct qd_invitation in, again;
	char line[QD_INVITATION_LINE_BYTES];
	char *text = strndup((const char *)data, size);
	qd_assert(text != NULL);
	const bool good = qd_invitation_parse(text, &in) == NULL;
	free(text);
	if (!good) {
		qd_assert(in.port == 0 && memcmp(in.token, NOTHING.token, sizeof in.token) == 0);
		return;
	}
	qd_invitation_print(&in, line);
	qd_assert(qd_invitation_parse(line, &again) == NULL && qd_address_equal(&in.address, &again.address));
	qd_assert(in.port != 0 && in.port == again.port &&
		  memcmp(in.token, again.token, sizeof in.token) == 0);
}

static void mend(json_t *file)
{
	static struct qd_bundle one;
	const json_t *text = json_object_get(file, "text");
	if (!json_is_string(text))
		return;
	const struct qd_conf_text bytes = {"", json_string_value(text), json_string_length(text)};
	qd_assert(qd_bundle_begin(&one, &bytes, 0600));
	json_t *list = qd_bundle_pack(&one);
	qd_assert(json_object_update_missing(file, json_array_get(list, 0)) == 0);
	json_decref(list);
	qd_bundle_wipe(&one);
}

static void check_bundle(const struct qd_bundle *p, const struct qd_conf *conf)
{
	static struct qd_bundle again;
	static struct qd_conf ignored;
	char why[QD_BUNDLE_WHY_BYTES];
	json_t *list = qd_bundle_pack(p);
	qd_assert(qd_bundle_unpack(list, &again, &ignored, why) && again.count == p->count);
	for (uint32_t i = 0; i < p->count; i++) {
		const struct qd_bundle_file *f = &p->files[i];
		qd_assert(f->path[0] == (i == 0 ? '\0' : '/') && (f->mode & ~0755u) == 0);
		qd_assert(strcmp(f->path, conf->key_file) != 0 || (f->mode & ~0600u) == 0);
		qd_assert(again.files[i].len_bytes == f->len_bytes &&
			  memcmp(again.files[i].bytes, f->bytes, f->len_bytes) == 0);
	}
	json_decref(list);
	qd_bundle_wipe(&again);
}

static void try_bundle(const uint8_t *data, size_t size, bool mended)
{
	static struct qd_bundle p;
	static struct qd_conf conf;
	char why[QD_BUNDLE_WHY_BYTES] = "";
	json_t *list = json_loadb((const char *)data, size, 0, NULL);
	for (size_t i = 0; mended && i < json_array_size(list); i++)
		mend(json_array_get(list, i));
	if (qd_bundle_unpack(list, &p, &conf, why))
		check_bundle(&p, &conf);
	else
		qd_assert(why[0] != '\0');
	qd_bundle_wipe(&p);
	json_decref(list);
}

/* The first document of a way whose key is zeros. */
static size_t seal(const uint8_t *data, size_t size, uint8_t *frame)
{
	static const uint8_t ZEROS[QD_CHANNEL_KEY_BYTES];
	for (size_t i = 0; i < 4; i++)
		frame[i] = (uint8_t)(size >> 8 * i);
	qd_assert(crypto_aead_chacha20poly1305_ietf_encrypt(frame + 4, NULL, data, size, NULL, 0, NULL, ZEROS,
							    ZEROS) == 0);
	return 4 + size + crypto_aead_chacha20poly1305_IETF_ABYTES;
}

static void try_channel(const uint8_t *data, size_t size, enum kind kind)
{
	static const uint8_t TOKEN[QD_INVITATION_TOKEN_BYTES] = {1};
	uint8_t bytes[2 * STREAM_BYTES] = {0};
	json_t *document = NULL;
	int ends[2];
	size = size < STREAM_BYTES ? size : STREAM_BYTES;
	memcpy(bytes, data, size);
	qd_assert(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends) == 0);
	struct qd_channel c = {.fd = ends[0], .limit = qd_mono_add(qd_clock_now(), qd_span_ms(60000))};
	if (kind == GREETING) {
		qd_assert(qd_channel_welcome(&c, TOKEN, bytes) != 0 && read(ends[1], bytes, 1) < 0);
	} else {
		size = kind == FRAME_SEALED ? seal(data, size, bytes) : size;
		/* Twice: the second one is a replay. */
		for (int i = 0; i < 2; i++)
			qd_assert(write(ends[1], bytes, size) == (ssize_t)size);
		qd_assert(shutdown(ends[1], SHUT_WR) == 0);
		const bool opened = qd_channel_receive(&c, QD_CHANNEL_SHORT_BYTES, &document) == 0;
		qd_assert(opened ? json_is_object(document) && kind == FRAME_SEALED : document == NULL);
		json_decref(document);
		qd_assert(qd_channel_receive(&c, QD_CHANNEL_SHORT_BYTES, &document) != 0);
	}
	qd_channel_close(&c);
	qd_assert(close(ends[1]) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	qd_assert(sodium_init() >= 0);
	if (size == 0)
		return 0;
	const enum kind kind = (enum kind)(data[0] % KIND_COUNT);
	if (kind == LINE)
		try_line(data + 1, size - 1);
	else if (kind == BUNDLE || kind == BUNDLE_MENDED)
		try_bundle(data + 1, size - 1, kind == BUNDLE_MENDED);
	else
		try_channel(data + 1, size - 1, kind);
	return 0;
}
