/* SPDX-License-Identifier: Apache-2.0 */
/* Schedules the standby probes, which repeatedly test whether this node could start a group, and reports their results
 * to quorumd. One probe runs at a time, and no start or stop ever waits for it. */
#ifndef QD_RUNNER_STANDBY_H
#define QD_RUNNER_STANDBY_H

#include "runner/standby_probe.h"
#include "runner/machine/machine.h"

struct qd_standby_queue {
	struct qd_standby_probe_result *result; /* NULL: there was no standby probe yet */
	pid_t pid;				/* 0: no probe runs */
	uint32_t group; /* that is probed; 0: the probe was cancelled, and only its end is awaited */
	bool ready;	/* it is time for the next one */
	struct qd_mono sent_at;
	struct qd_mono rest_until;
	struct qd_mono next;	  /* qd_standby_poll() is due */
	struct mnl_socket *links; /* NULL: their changes are not heard */
	int links_fd;		  /* readable: qd_standby_links_changed() is due; -1 */
	struct qd_runner_message message;
};

void qd_standby_init(struct qd_standby_queue *s);
void qd_standby_watch_links(struct qd_standby_queue *s);
/* Groups with an address are probed again. */
void qd_standby_links_changed(struct qd_standby_queue *s, const struct qd_supervisor *w, struct qd_mono now);

/* After all that happens, the calls below, too. It never starts a process. */
void qd_standby_poll(struct qd_standby_queue *s, const struct qd_supervisor *w, struct qd_mono now);
/* No group has anything to begin: send a standby probe, if it is time for one. */
void qd_standby_step(struct qd_standby_queue *s, const struct qd_supervisor *w, struct qd_mono now);
/* QD_ORDER_GROUP_PROBE */
void qd_standby_expect(struct qd_standby_queue *s, const struct qd_supervisor *w, uint32_t group,
		       struct qd_mono now);
/* Before an order. A probe that still validates the agents has already asked whether the group runs here, and a start need
 * not ask again. */
void qd_standby_take_answer(const struct qd_standby_queue *s, const struct qd_supervisor *w);
/* False: it was not the standby probe. */
bool qd_standby_exited(struct qd_standby_queue *s, const struct qd_supervisor *w, pid_t pid,
		       struct qd_mono now);

/* What quorumd has to be told next; NULL: nothing. It stays due until qd_standby_reported(). */
const struct qd_runner_message *qd_standby_next(struct qd_standby_queue *s, const struct qd_supervisor *w);
void qd_standby_reported(const struct qd_standby_queue *s, const struct qd_supervisor *w);

#endif
