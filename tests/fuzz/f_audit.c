/* SPDX-License-Identifier: Apache-2.0 */
/* Input: the audit log of another node, or state_dir/orders, with a right checksum. What is refused changes nothing; what was
 * accepted is written and read again as the same. */
#include "fuzz.h"

#include "control/audit.h"

enum { CRC_BYTES = 4 };

static struct qd_audit first, second;
static uint8_t bytes[QD_AUDIT_BYTES_MAX], again[QD_AUDIT_BYTES_MAX];

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	if (size > sizeof bytes - CRC_BYTES)
		return 0;
	struct qd_writer w = qd_writer_make(bytes, sizeof bytes);
	qd_write_copy(&w, data, size);
	qd_write_le(&w, CRC_BYTES, qd_crc32c(0, data, size));
	first.count = second.count = 0;
	if (!qd_audit_merge(&first, bytes, w.at, NULL, NULL)) {
		qd_assert(first.count == 0);
		return 0;
	}
	const size_t len = qd_audit_encode(&first, bytes);
	qd_assert(qd_audit_merge(&second, bytes, len, NULL, NULL));
	qd_assert(qd_audit_encode(&second, again) == len && memcmp(bytes, again, len) == 0);
	return 0;
}
