/* SPDX-License-Identifier: Apache-2.0 */
/* Input: what one quorum-runner tells the next. What was accepted is written as the same bytes, and a lifecycle goes on from it. */
#include "fuzz.h"

#include "supervisor/record.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static struct qd_record record;
	static uint8_t again[QD_RECORD_BYTES_MAX];
	static struct qd_lifecycle lifecycle;
	static const struct qd_resource_rule rules[3] = {{.needs = 0}, {.needs = 1}, {.needs = 3}};
	(void)qd_record_decode_packet(data, size, &record); /* it must only not crash */
	const size_t taken = qd_record_decode(data, size, &record);
	if (taken == 0)
		return 0;
	qd_assert(qd_record_encode(&record, again, sizeof again) == taken && memcmp(again, data, taken) == 0);
	for (uint32_t i = 0; i < record.count; i++) {
		qd_lifecycle_restore(&lifecycle, rules, 3, &record.groups[i].lifecycle, (struct qd_ties){0},
				     (struct qd_mono){1});
		qd_assert(qd_lifecycle_group_state(&lifecycle) < QD_GROUP_IS_COUNT);
	}
	return 0;
}
