/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps `quorum-disk probe` running for the data disks of all groups that this node may run, and passes its reports to
 * those groups. The prober is a separate process because a read from a lost disk cannot be cancelled. */
#ifndef QD_RUNNER_PROBER_H
#define QD_RUNNER_PROBER_H

#include "runner/machine/machine.h"

struct qd_prober {
	struct qd_probe_times times;
	struct qd_definition *definition; /* whose disks it reads; NULL: there was no table */
	pid_t pid;			  /* 0: none runs */
	int fd;				  /* its reports; -1 */
	int ready_fd;			  /* readable when there is one; -1: no prober was needed yet */
	struct qd_mono next;		  /* it is started; QD_NEVER */
	struct qd_span pause;		  /* before the next start, if this one ends */
};

void qd_prober_init(struct qd_prober *p);
void qd_prober_close(struct qd_prober *p);

void qd_prober_configure(struct qd_prober *p, const struct qd_probe_times *times, struct qd_mono now);
/* Follow the newest table, and start it at `next`. */
void qd_prober_step(struct qd_prober *p, const struct qd_supervisor *w, struct qd_mono now);
/* When ready_fd is readable. */
void qd_prober_read(struct qd_prober *p, const struct qd_supervisor *w, struct qd_mono now);
/* A child has ended; true: it was this one. */
bool qd_prober_exited(struct qd_prober *p, pid_t pid, int status, struct qd_mono now);

#endif
