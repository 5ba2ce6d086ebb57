/* SPDX-License-Identifier: Apache-2.0 */
/* Input: a report of another node, and the same bytes as state_dir/starts, with a right checksum. What is refused changes nothing;
 * the starts that were accepted are written and read again as the same. */
#include "fuzz.h"

#include "base/crc32c.h"
#include "control/history.h"

enum { NODE = 2, CRC_BYTES = 4 };

static struct qd_history h, again;
static const struct qd_history NOTHING;
static uint8_t file[QD_STARTS_BYTES_MAX];

static void check(bool accepted)
{
	if (!accepted) {
		qd_assert(memcmp((const uint8_t *)&h, (const uint8_t *)&NOTHING, sizeof h) == 0);
		return;
	}
	qd_assert(h.trouble[NODE].code < QD_TROUBLE_COUNT);
	for (uint32_t i = 0; i < QD_GROUPS_MAX; i++)
		qd_assert(h.groups[i].reason_code < QD_REASON_COUNT);
	again.start_record_count = 0;
	qd_assert(qd_starts_read(&again, NODE, file, qd_starts_write(&h, NODE, file)));
	qd_assert(again.start_record_count == h.start_record_count);
	for (uint32_t i = 0; i < h.start_record_count; i++)
		qd_assert(again.start_records[i].unix_ms == h.start_records[i].unix_ms &&
			  h.start_records[i].token == 0 && h.start_records[i].from <= QD_NODES_MAX &&
			  h.start_records[i].count <= QD_RESOURCES_MAX);
	h = NOTHING;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	check(qd_report_read(&h, NODE, data, size));
	if (size > sizeof file - CRC_BYTES)
		return 0;
	struct qd_writer w = qd_writer_make(file, sizeof file);
	qd_write_copy(&w, data, size);
	qd_write_le(&w, CRC_BYTES, qd_crc32c(0, data, size));
	check(qd_starts_read(&h, NODE, file, w.at));
	return 0;
}
