/* SPDX-License-Identifier: Apache-2.0 */
/* Lets groups outlive the runner that started them (docs/internals/scheduler.md, "Adoption"). The runner writes a
 * record of its groups before it acts. The record reaches the next runner through quorum-spare if this runner dies or
 * hangs, or on the request of the next quorumd's runner if quorumd has ended. The lease is passed on with it, and is
 * not extended. */
#ifndef QD_RUNNER_ADOPTION_H
#define QD_RUNNER_ADOPTION_H

#include "supervisor/record.h"
#include "runner/runner.h"
#include "runner/spare.h"

struct qd_adoption {
	struct qd_runner *runner;
	int table_fd; /* of the newest table; -1: there was none */
	struct qd_mono begun_at;

	struct qd_record own;
	bool changed; /* what lies beside it in the mailbox */
	struct qd_spare spare;
	struct qd_mono spare_at; /* one is started, not before this */
	bool spare_missed;	 /* that was said */

	struct qd_record other;	     /* the request of the next runner, or the record of the one before */
	struct qd_datagram received; /* with that record */
	bool has_other;
	int listener;
	int peer;
	bool has_asked;
	bool said_lost;
	uint32_t connects; /* to the instance lock, by a runner that requests nothing */
	struct qd_mono poll_at;
	uint8_t bytes[QD_RECORD_BYTES_MAX + QD_RUNNER_PACKET_MAX];
};

/* `r` is borrowed, and was just made. */
void qd_adoption_init(struct qd_adoption *s, struct qd_runner *r, struct qd_mono now);
/* This process was quorum-spare: go on where the runner before has ended. False: it cannot (said). */
bool qd_adoption_replace(struct qd_adoption *s, struct qd_mono now);

/* qd_runner_order(), and its record: afterwards the order may be taken from the socket. */
void qd_adoption_order(struct qd_adoption *s, const struct qd_order *order, int fd, struct qd_mono now);
/* A child has ended; true: it was quorum-spare. */
bool qd_adoption_exited(struct qd_adoption *s, pid_t pid, int status, struct qd_mono now);

/* After everything that happens, before quorumd is told of it. True: the next runner has the groups, and this process has to
 * end without another act. */
bool qd_adoption_poll(struct qd_adoption *s, struct qd_mono now);
struct qd_mono qd_adoption_deadline(const struct qd_adoption *s);

/* The runner before has left it groups, which it has not begun to care for yet: it must not end. */
bool qd_adoption_inherits(const struct qd_adoption *s);

/* This process ends in order: nobody takes its place. */
void qd_adoption_end(struct qd_adoption *s);

#endif
