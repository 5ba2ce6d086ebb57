/* SPDX-License-Identifier: Apache-2.0 */
/* When a standby counts as able after its link has changed. */
#include "unit.h"

#include "supervisor/surroundings.h"

enum { LIMIT_MS = 6000 };

static struct qd_mono at(int64_t ms)
{
	return qd_mono_add(QD_MONO_ZERO, qd_span_ms(ms));
}

static void late_probe_proves_nothing_yet(void)
{
	for (int64_t late_ms = 100; late_ms <= LIMIT_MS; late_ms += LIMIT_MS - 100) {
		struct qd_surroundings s = {0};
		unit_case("the probe comes after %d ms", (int)late_ms);
		qd_surroundings_probed(&s, true, qd_span_ms(LIMIT_MS), at(1000));
		qd_surroundings_changed(&s, at(10000));
		qd_surroundings_probed(&s, true, qd_span_ms(LIMIT_MS), at(10000 + late_ms));
		UNIT_EQUAL(qd_surroundings_access(&s, QD_ACCESS_UNKNOWN, false, at(10000 + late_ms)),
			   late_ms == LIMIT_MS ? QD_ACCESS_SHAKY : QD_ACCESS_STEADY);
		UNIT_EQUAL(
			qd_surroundings_access(&s, QD_ACCESS_UNKNOWN, false, at(10000 + late_ms + LIMIT_MS)),
			QD_ACCESS_STEADY);
	}
}

static const struct unit_test TESTS[] = {
	{"a late probe may have missed an outage, so the node is steady only a lease later",
	 late_probe_proves_nothing_yet},
};

int main(void)
{
	return unit_run("t_surroundings", TESTS, UNIT_COUNT(TESTS));
}
