/* SPDX-License-Identifier: Apache-2.0 */
/* Support for replacing the whole cluster configuration: what the new text must not introduce, and the effects that its
 * differences alone do not show. */
#ifndef QD_ORDER_APPLY_H
#define QD_ORDER_APPLY_H

#include "group/table.h"
#include "order/splice.h"
#include "order/verbs.h"

#include <stdio.h>

#define QD_APPLY_SAME "nothing differs: nothing is changed"

/* A file that was saved during a maintenance would begin it again, and nobody would wait until the node has taken it. True:
 * `why` names the key. */
bool qd_apply_begins_maintenance(const struct qd_table *old, const struct qd_table *fresh,
				 char why[QD_VERB_WHY_MAX]);

/* Gives each group of an earlier text, which `groups` lists, the maintenance that is in force. False: as qd_splice_set(). */
bool qd_apply_keep_maintenance(struct qd_splice *earlier, const struct qd_table *groups,
			       const struct qd_splice *in_force);

/* The resources whose script gets another text, in one line; nothing where there are none. */
void qd_apply_print_restarts(FILE *to, const struct qd_table *old, const struct qd_table *fresh);

/* What the daemons have read, and use only when they start: a line for each. */
void qd_apply_print_later(FILE *to, const struct qd_conf *old, const struct qd_conf *fresh);

#endif
