/* SPDX-License-Identifier: Apache-2.0 */
/* What a new configuration would stop, start, restart, move or delete, in sentences, before it is confirmed. */
#ifndef QD_QUORUMCTL_EFFECTS_H
#define QD_QUORUMCTL_EFFECTS_H

#include "edit.h"

/* `e` is open, and e->fresh with `groups` is the new one. Prints nothing where neither has groups. */
void qd_effects_print(const struct qd_edit *e, const struct qd_table *groups);

#endif
