/* SPDX-License-Identifier: Apache-2.0 */
/* Orders from quorumctl's side: sent to their route, and their answer printed. quorum-api carries them out (order/job.h). */
#ifndef QD_QUORUMCTL_ORDER_H
#define QD_QUORUMCTL_ORDER_H

#include "edit.h"
#include "order/verbs.h"

/* Asks at the terminal, unless --yes was given. False: after a message. */
bool qd_ctl_confirmed(const struct qd_edit *e);

/* `body` is taken over. All return the exit status, after a message. */

/* One that its reverse takes back: nobody is asked. Of `e` only the options are used. */
int qd_ctl_order(const struct qd_edit *e, enum qd_verb verb, const char *name, json_t *body);

/* One that changes no configuration. With --json it prints nothing but progress and errors. */
int qd_ctl_order_steer(const struct qd_edit *e, enum qd_verb verb, const char *name, json_t *body);

/* What it would change is shown, and confirmed first. Opens `e` unless it is open; the caller closes it. */
int qd_ctl_order_confirmed(struct qd_edit *e, enum qd_verb verb, const char *name, json_t *body);

/* Replaces the whole cluster configuration by `text`, which e->fresh is parsed from: shows, asks, sends and reports. */
int qd_ctl_order_apply(struct qd_edit *e, const char *text, size_t len_bytes);

/* Only prints the differences of such a text. Returns their number. */
uint32_t qd_ctl_order_diff(struct qd_edit *e, const char *text, size_t len_bytes);

/* Replaces such a text, and e->fresh, by one that keeps what operators have stopped, paused or put into maintenance. It is
 * drafted here, so that it works during an upgrade. The exit status. */
int qd_ctl_order_keep_state(struct qd_edit *e, char **text, size_t *len_bytes);

/* "a,b" as a new list; NULL: it is no UTF-8. */
json_t *qd_ctl_split(const char *text);

#endif
