/* SPDX-License-Identifier: Apache-2.0 */
#include "control/codes.h"

#include "base/assert.h"

#include <string.h>

const char *qd_codes_reason_name(enum qd_reason_code code)
{
	static const char *const names[] = {
		[QD_REASON_FAILED] = "failed",
		[QD_REASON_FAILED_BY_ORDER] = "failed-by-order",
		[QD_REASON_WAITS] = "waits",
		[QD_REASON_DEGRADED] = "degraded",
		[QD_REASON_SLOW_CHECK] = "slow-check",
		[QD_REASON_CHECK_REPEATED] = "check-repeated",
		[QD_REASON_NOT_SUSPENDED] = "not-suspended",
		[QD_REASON_NOT_STOPPED] = "not-stopped",
		[QD_REASON_UNKILLABLE] = "unkillable",
		[QD_REASON_DISKS_LOST] = "disks-lost",
		[QD_REASON_EVICTED] = "evicted",
		[QD_REASON_NOT_CONFIGURED] = "not-configured",
		[QD_REASON_PENDING] = "pending",
		[QD_REASON_AILING] = "fails-in-maintenance",
		[QD_REASON_NO_MEMORY] = "no-memory",
	};
	_Static_assert(sizeof names / sizeof names[0] == QD_REASON_COUNT,
		       "each code has a name, here and in docs/reference/openapi.yaml");
	qd_assert((unsigned int)code < QD_REASON_COUNT);
	return names[code];
}

/* The words here and below are those of the earlier releases, whatever this one says. */
enum qd_reason_code qd_codes_older_reason(const char *sentence)
{
	static const char waits[] = ": waits: ", degraded[] = " is degraded: ";
	const char *after_name = sentence + strcspn(sentence, ": ");
	if (strncmp(after_name, waits, strlen(waits)) == 0)
		return QD_REASON_WAITS;
	return strncmp(after_name, degraded, strlen(degraded)) == 0 ? QD_REASON_DEGRADED : QD_REASON_NONE;
}

enum qd_trouble_code qd_codes_older_trouble(const char *sentence)
{
	if (sentence[0] == '\0')
		return QD_TROUBLE_NONE;
	return strstr(sentence, ", which was removed, has not stopped yet") != NULL ? QD_TROUBLE_STILL_STOPS
										    : QD_TROUBLE_NEEDS_PERSON;
}
