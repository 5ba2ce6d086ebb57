/* SPDX-License-Identifier: Apache-2.0 */
/* Tracks failures of the state store and reports only changes, because a store that stays full fails again every
 * second. Pure. */
#ifndef QD_STORE_KEPT_TROUBLE_H
#define QD_STORE_KEPT_TROUBLE_H

#include "store/bodies.h"

enum qd_kept_news {
	QD_KEPT_NEWS_NONE = 0, /* as before: nothing to say */
	QD_KEPT_NEWS_TROUBLE,  /* another reason than last */
	QD_KEPT_NEWS_WELL,     /* it can be written again */
	QD_KEPT_NEWS_COUNT,
};

struct qd_kept_trouble {
	bool failing;
	char why[QD_BODIES_WHY_MAX]; /* as said last; "": nothing */
};

/* A write has ended. `why`: what to say about it, or "". */
enum qd_kept_news qd_kept_trouble_note(struct qd_kept_trouble *t, bool ok, const char why[QD_BODIES_WHY_MAX]);

#endif
