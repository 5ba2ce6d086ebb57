/* SPDX-License-Identifier: Apache-2.0 */
/* The watchdog keepalive. It feeds this machine's watchdog while everything that was started here is proved to be
 * stopped or has a lease that lasts long enough. If the watchdog fails to reset the machine, it asks the kernel to.
 *
 * A dedicated thread feeds the watchdog, so a slow driver and a busy runner do not delay each other. A runner that
 * hangs accepts no newer lease, and the machine is reset when the last lease ends. */
#ifndef QD_RUNNER_FEEDER_H
#define QD_RUNNER_FEEDER_H

#include "core/lease.h"
#include "runner/holder.h"

#include <pthread.h>

/* By what it may be fed. */
struct qd_feeding {
	/* All that was started here has stopped by then; QD_NEVER: there was no lease. */
	struct qd_mono stopped_by;
	/* From here on nothing runs, and nothing can start; QD_NEVER: something may run. */
	struct qd_mono free_at;
};

bool qd_feeding_allows(const struct qd_feeding *f, struct qd_span timeout, struct qd_mono now);
/* Until the next time, or the next look whether it may be. */
struct qd_span qd_feeding_pause(const struct qd_feeding *f, struct qd_span timeout, struct qd_mono now);

struct qd_feeder {
	/* Where the kernel is asked for a reset (os/watchdog.h). "": this machine is never reset, and the log says so. */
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
void qd_feeder_init(struct qd_feeder *f);

/* Feed this one from now on, which is copied, instead of the one before. -1: none. */
void qd_feeder_device(struct qd_feeder *f, int fd, struct qd_span timeout);
/* It feeds the one that `fd` is of. */
bool qd_feeder_has(const struct qd_feeder *f, int fd);
void qd_feeder_feed(struct qd_feeder *f, const struct qd_feeding *by);

/* A child has ended; true: it was the holder, and one that was killed is there again. */
bool qd_feeder_exited(struct qd_feeder *f, pid_t pid, int status);

/* What must have stopped may still run: reset this machine, or say what would have been done. */
void qd_feeder_reset(struct qd_feeder *f, const char *why, struct qd_mono now);
/* It can be, and was not. */
bool qd_feeder_can_reset(const struct qd_feeder *f);

void qd_feeder_look(struct qd_feeder *f, struct qd_mono now);
struct qd_mono qd_feeder_deadline(const struct qd_feeder *f);

/* Nothing runs here, and this process ends: the watchdog is let go. */
void qd_feeder_end(struct qd_feeder *f);
/* The next runner feeds it, and this process ends: it stays open until then, and as it is. */
void qd_feeder_leave(struct qd_feeder *f);

#endif
