/* SPDX-License-Identifier: Apache-2.0 */
/* Input: our key, then READ RESERVATION data, then READ KEYS data, as a target sends them. Whatever it says: only keys of our
 * cluster's earlier starts are ever named for removal, and a disk is ours only when nobody else is on it. */
#include "fuzz.h"

#include "base/bytes.h"
#include "agents/disk/classify.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static struct qd_key keys[64];
	struct qd_disk_observation s = {.keys = keys};
	struct qd_pr_keys k;
	struct qd_key own;
	enum { KEY_BYTES = 8, HELD_BYTES = 24 };
	if (size < KEY_BYTES + HELD_BYTES)
		return 0;
	struct qd_reader r = qd_reader_make(data, KEY_BYTES);
	if (!qd_disk_key("fuzz", qd_read_be(&r, KEY_BYTES) >> 8, &own) ||
	    !qd_pr_reservation_decode(data + KEY_BYTES, HELD_BYTES, &s.held) ||
	    !qd_pr_keys_decode(data + KEY_BYTES + HELD_BYTES, size - KEY_BYTES - HELD_BYTES, keys, 64, &k))
		return 0;
	s.key_count = k.count;
	const struct qd_disk_classified j = qd_disk_classify_keys(&s, own);
	const bool same = qd_disk_key_tag(j.key) == qd_disk_key_tag(own);
	QD_ERGO(j.what == QD_DISK_LOWER, same && j.key.value < own.value);
	QD_ERGO(j.what == QD_DISK_HIGHER, same && j.key.value > own.value);
	QD_ERGO(j.what == QD_DISK_STRANGE, !same);
	for (uint32_t i = 0; i < k.count; i++)
		QD_ERGO(j.what == QD_DISK_OURS, qd_key_equal(keys[i], own));
	QD_ERGO(j.what == QD_DISK_OURS,
		qd_key_equal(s.held.holder, own) && s.held.type == QD_PR_TYPE_WRITE_EXCLUSIVE_RO);
	return 0;
}
