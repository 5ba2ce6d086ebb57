/* SPDX-License-Identifier: Apache-2.0 */
/* The watchdog keepalive. It feeds this machine's watchdog while everything that was started here is proved to be
 * stopped or has a lease that lasts long enough. If the watchdog fails to reset the machine, it asks the kernel to.
 *
 * A dedicated thread feeds the watchdog, so a slow driver and a busy runner do not delay each other. A runner that
 * hangs accepts no newer lease, and the machine is reset when the last lease ends. */
#ifndef QD_RUNNER_WATCHDOG_KEEPALIVE_H
#define QD_RUNNER_WATCHDOG_KEEPALIVE_H

#include "core/lease.h"
#include "runner/watchdog_holder.h"

#include <pthread.h>

/* By what it may be fed. */
struct qd_feeding {
	/* All that was started here has stopped by then; QD_NEVER: there was no lease. */
	struct qd_mono stopped_by;
	/* From here on nothing runs, and nothing can start; QD_NEVER: something may run. */
	struct qd_mono free_at;
};

bool qd_feeding_allows(const struct qd_feeding *f, struct qd_span timeout, struct qd_mono now);
/* The time until the next attempt to feed it. */
struct qd_span qd_feeding_pause(const struct qd_feeding *f, struct qd_span timeout, struct qd_mono now);

struct qd_keepalive {
	/* Where the kernel is asked for a reset (os/watchdog/watchdog.h). "": this machine is never reset, and the log says so. */
	char trigger[256];
	struct qd_holder holder; /* its process is a child of this one */
	int fd;			 /* -1: there is no watchdog */
	struct qd_span timeout;
	bool resets;
	/* private */
	int end_fd;
	pthread_t thread;
	bool asked;		 /* the kernel, in vain */
	struct qd_mono reset_at; /* QD_NEVER: the kernel is not to be asked */
	/* what the thread goes by */
	_Atomic uint64_t stopped_by_ns;
	_Atomic uint64_t free_at_ns;
};

/* Nothing runs, and there is no watchdog. */
void qd_keepalive_init(struct qd_keepalive *f);

/* Feed this one from now on, which is copied, instead of the one before. -1: none. */
void qd_keepalive_device(struct qd_keepalive *f, int fd, struct qd_span timeout);
/* It feeds the one that `fd` is of. */
bool qd_keepalive_has(const struct qd_keepalive *f, int fd);
void qd_keepalive_set_limits(struct qd_keepalive *f, const struct qd_feeding *by);

/* A child has ended; true: it was the holder, and one that was killed is there again. */
bool qd_keepalive_exited(struct qd_keepalive *f, pid_t pid, int status);

/* What must have stopped may still run: reset this machine, or say what would have been done. */
void qd_keepalive_reset_machine(struct qd_keepalive *f, const char *why, struct qd_mono now);
/* It can be, and was not. */
bool qd_keepalive_can_reset(const struct qd_keepalive *f);

void qd_keepalive_poll(struct qd_keepalive *f, struct qd_mono now);
struct qd_mono qd_keepalive_deadline(const struct qd_keepalive *f);

/* Nothing runs here, and this process ends: the watchdog is let go. */
void qd_keepalive_end(struct qd_keepalive *f);
/* The next runner feeds it, and this process ends: it stays open until then, and as it is. */
void qd_keepalive_leave(struct qd_keepalive *f);

#endif
