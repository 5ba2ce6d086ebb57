/* SPDX-License-Identifier: Apache-2.0 */
/* Identifies the requests that are orders, and formats them for the audit log. Pure. */
#ifndef QD_CONTROL_ORDER_TEXT_H
#define QD_CONTROL_ORDER_TEXT_H

#include "control/control.h"

/* As one would type it to quorumctl; r->order, where that is not "". `s` has the names of the nodes. False: it only reads. */
bool qd_order_text(const struct qd_control_request *r, const struct qd_control_snapshot *s,
		   char to[QD_AUDIT_ORDER_MAX]);

#endif
