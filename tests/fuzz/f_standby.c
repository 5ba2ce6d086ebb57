/* SPDX-License-Identifier: Apache-2.0 */
/* Input: what another node says before its report. What was accepted is whole, is found again, and is written as the same bytes. */
#include "fuzz.h"

#include "control/standbys.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static struct qd_standbys s;
	static uint8_t again[QD_STANDBYS_BYTES_MAX];
	const size_t taken = qd_standbys_read(&s, 2, data, size);
	qd_assert(taken <= size && qd_standbys_check(&s) == (taken > 0));
	if (taken == 0) {
		qd_assert(s.node == 0 && s.count == 0);
		return 0;
	}
	for (uint32_t i = 0; i < s.count; i++)
		qd_assert(qd_standbys_find(&s, s.list[i].is.group) == &s.list[i]);
	qd_assert(qd_standbys_write(&s, again) == taken && memcmp(again, data, taken) == 0);
	return 0;
}
