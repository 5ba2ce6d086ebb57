/* SPDX-License-Identifier: Apache-2.0 */
/* Orders from quorumctl's side: sent to their route, and their answer printed. quorum-api carries them out (order/job.h). */
#ifndef QD_QUORUMCTL_ORDER_H
#define QD_QUORUMCTL_ORDER_H

#include "edit.h"
#include "order/verbs.h"

/* `body` is taken over. Both return the exit status, after a message. */

/* One that its reverse takes back: nobody is asked. Of `e` only the options are used. */
int qd_ctl_order(const struct qd_edit *e, enum qd_verb verb, const char *name, json_t *body);

/* What it would change is shown, and confirmed first. Opens `e` unless it is open; the caller closes it. */
int qd_ctl_order_confirmed(struct qd_edit *e, enum qd_verb verb, const char *name, json_t *body);

/* One that has been confirmed; e->fresh is what it makes. Here `body` is borrowed. */
int qd_ctl_order_send(const struct qd_edit *e, enum qd_verb verb, const char *name, json_t *body);

/* "a,b" as a new list; NULL: it is no UTF-8. */
json_t *qd_ctl_split(const char *text);

#endif
