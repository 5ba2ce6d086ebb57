/* SPDX-License-Identifier: Apache-2.0 */
/* Declarations private to the files of the supervisor. Pure. */
#ifndef QD_SUPERVISOR_SUPERVISOR_INTERNAL_H
#define QD_SUPERVISOR_SUPERVISOR_INTERNAL_H

#include "supervisor/instance_internal.h"
#include "supervisor/supervisor.h"

/* --- supervisor.c. NULL: there is no room. */
struct qd_instance *qd_supervisor_add(struct qd_supervisor *supervisor, uint32_t id);

/* --- lease.c */
void qd_supervisor_poll_lease(struct qd_supervisor *supervisor, struct qd_mono now);
struct qd_mono qd_supervisor_lease_deadline(const struct qd_supervisor *supervisor);
/* The lease is over, and its suspension or stop has not begun: it waits for groups that run after it. */
bool qd_supervisor_holds_back(const struct qd_supervisor *supervisor, const struct qd_instance *instance);

/* --- adoption.c */
/* Goes on from the record. The groups that it takes over have begun afterwards. */
void qd_supervisor_restore(struct qd_supervisor *supervisor, const struct qd_record *record,
			   struct qd_mono now);
/* Groups that an earlier runner has started by another definition are stopped by that: the newest one would not find
 * them. Before any group begins that no record has restored. */
void qd_supervisor_inherit(struct qd_supervisor *supervisor, struct qd_mono now);
/* A group runs or is suspended under a token, or is on its way down; and a later runner could go on with it. */
bool qd_supervisor_awaits_adoption(const struct qd_supervisor *supervisor);

#endif
