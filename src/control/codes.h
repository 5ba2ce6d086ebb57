/* SPDX-License-Identifier: Apache-2.0 */
/* The codes that travel beside the sentences about groups. Programs go by the codes. Releases before 0.4.0 send the
 * sentences alone, and only the decoders of their messages may ask here what one means. Pure. */
#ifndef QD_CONTROL_CODES_H
#define QD_CONTROL_CODES_H

#include "group/reason.h"

/* What is wrong on a node, apart from the states of its groups. The numbers are in reports between nodes. */
enum qd_trouble_code {
	QD_TROUBLE_NONE = 0,
	QD_TROUBLE_NEEDS_PERSON, /* something cannot be stopped, or nobody knows what runs */
	QD_TROUBLE_STILL_STOPS,	 /* a group that was removed; it passes by itself */
	QD_TROUBLE_COUNT,
};

/* As `reason_code` in JSON; NULL for QD_REASON_NONE. */
const char *qd_codes_reason_name(enum qd_reason_code code);

/* QD_REASON_WAITS, QD_REASON_DEGRADED or QD_REASON_NONE: no program needs to tell the others apart. */
enum qd_reason_code qd_codes_older_reason(const char *sentence);
enum qd_trouble_code qd_codes_older_trouble(const char *sentence);

#endif
