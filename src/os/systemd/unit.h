/* SPDX-License-Identifier: Apache-2.0 */
/* Queries the state of a systemd unit over the system bus and waits for the answer. It does not change the
 * unit. */
#ifndef QD_OS_SYSTEMD_UNIT_H
#define QD_OS_SYSTEMD_UNIT_H

#include "base/time.h"

#include <stdbool.h>

enum { QD_UNIT_WHY_MAX = 400 };

struct qd_unit_seen {
	bool answered;
	bool loaded;		   /* it is there, and may be started */
	bool boots;		   /* it is enabled: systemd starts it at boot, whatever the cluster says */
	char why[QD_UNIT_WHY_MAX]; /* it is not loaded, with the fix */
};

/* `limit`: for each of its few questions. */
void qd_unit_query(const char *unit, struct qd_span limit, struct qd_unit_seen *out);

#endif
