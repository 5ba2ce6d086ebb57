/* SPDX-License-Identifier: Apache-2.0 */
/* A node's lease, renewed on the quorum disk or by a proof of quorum:
 * how long it may act after its last successful renewal
 * (docs/explanation/fencing-and-timing.md). Counted from the sending of that renewal's REGISTER, stopping begins after
 * C - slack and is complete after W - drift. A read alone does not renew the lease. Pure. */
#ifndef QD_CORE_LEASE_H
#define QD_CORE_LEASE_H

#include "core/times.h"

struct qd_lease {
	bool held;
	struct qd_mono start; /* when the last good round's REGISTER was sent */
	struct qd_mono begin_stop;
	struct qd_mono stopped_by;
};

/* Renew from `start` (the instant before the command was sent). An older start than the present one changes nothing. */
void qd_lease_renew(struct qd_lease *l, const struct qd_times *t, struct qd_mono start);
void qd_lease_end(struct qd_lease *l);

/* It is held and stopping need not have begun. */
bool qd_lease_runs(const struct qd_lease *l, struct qd_mono now);

enum {
	QD_RESET_PART = 10,    /* of the time to stop is left for the reset itself, */
	QD_RESET_MAX_MS = 100, /* but no more than this: a kernel does it at once, on a busy machine, too */
};

/* When this machine is reset if something still runs: the reset, too, is over by `stopped_by`. */
struct qd_mono qd_lease_reset_at(struct qd_mono begin_stop, struct qd_mono stopped_by);

/* When the kernel is asked for a reset that begins now: if the watchdog, which is not fed any more, has not done it, or when
 * there is no time left to wait for that. ZERO: there is no watchdog. */
struct qd_mono qd_lease_ask_kernel_at(struct qd_mono stopped_by, struct qd_span watchdog, struct qd_mono now);

/* Whether a watchdog of that timeout may be fed now: if it is never fed again, it resets the machine before `stopped_by`,
 * when everything here has stopped. */
bool qd_lease_feeds(struct qd_mono stopped_by, struct qd_span watchdog, struct qd_mono now);

#endif
