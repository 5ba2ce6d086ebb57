/* SPDX-License-Identifier: Apache-2.0 */
/* What systemd says of a unit that is not to be touched: asked over the system bus, and waited for. */
#ifndef QD_OS_SYSTEMD_UNIT_H
#define QD_OS_SYSTEMD_UNIT_H

#include "base/time.h"

#include <stdbool.h>

enum { QD_UNIT_WHY_MAX = 400 };

struct qd_unit_seen {
	bool answered;
	bool loaded;		   /* it is there, and may be started */
	bool boots;		   /* it is enabled: systemd starts it at boot, whatever the cluster says */
	char why[QD_UNIT_WHY_MAX]; /* it is not loaded, with the mend */
};

/* `limit`: for each of its few questions. */
void qd_unit_look(const char *unit, struct qd_span limit, struct qd_unit_seen *out);

#endif
