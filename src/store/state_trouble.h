/* SPDX-License-Identifier: Apache-2.0 */
/* Tracks failures of the state store and reports only changes, because a store that stays full fails again every
 * second. Pure. */
#ifndef QD_STORE_STATE_TROUBLE_H
#define QD_STORE_STATE_TROUBLE_H

#include "store/configs.h"

enum qd_state_change {
	QD_STATE_CHANGE_NONE = 0, /* as before: nothing to say */
	QD_STATE_CHANGE_TROUBLE,  /* another reason than last */
	QD_STATE_CHANGE_WELL,	  /* it can be written again */
	QD_STATE_CHANGE_COUNT,
};

struct qd_state_trouble {
	bool failing;
	char why[QD_CONFIGS_WHY_MAX]; /* as said last; "": nothing */
};

/* A write has ended. `why`: what to say about it, or "". */
enum qd_state_change qd_state_trouble_note(struct qd_state_trouble *t, bool ok,
					   const char why[QD_CONFIGS_WHY_MAX]);

#endif
