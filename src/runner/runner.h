/* SPDX-License-Identifier: Apache-2.0 */
/* The runner's main state. It passes orders, time and exited children to its parts: the supervisor of `groups`, the
 * adapter for `group`, the watchdog keepalive, the probes and the API supervisor. It reads no clock and no descriptor:
 * main.c does. */
#ifndef QD_RUNNER_RUNNER_H
#define QD_RUNNER_RUNNER_H

#include "runner/group_script.h"
#include "runner/api_supervisor.h"
#include "runner/machine/machine.h"
#include "runner/path_processes.h"
#include "runner/prober.h"
#include "runner/standby.h"

struct qd_runner {
	struct qd_runner_config config;
	bool configured;
	int lock_fd;		/* of config.lock_name; negative: none */
	bool has_instance_lock; /* no earlier runner of this node can start or stop anything any more */
	bool waits;		/* for an earlier runner, and has logged that */
	bool lost;		/* quorumd is gone */
	bool quitting;
	/* Calls qd_supervisor_begin(), with the record of the runner before if there is one. */
	void (*begin_supervisor)(void *context, struct qd_mono now);
	void *context;

	struct qd_group_script script;
	struct qd_api_supervisor api_supervisor;
	struct qd_machine machine;
	struct qd_standby_queue standby;
	struct qd_path_processes paths;
	struct qd_prober prober;
	struct qd_keepalive keepalive;
	struct qd_outbox outbox;
};

/* `output_fd` gets what the script of `group` prints. `r` must not move afterwards. */
void qd_runner_init(struct qd_runner *r, int output_fd);

/* Every call begins by looking at the deadlines as of `now`, before anything else. */
void qd_runner_poll(struct qd_runner *r, struct qd_mono now);
/* `fd` came with it (the caller closes it), -1: none. */
void qd_runner_order(struct qd_runner *r, const struct qd_order *order, int fd, struct qd_mono now);
/* Begin some of what is due, where qd_runner_has_work(): after deadlines, ends and orders. */
bool qd_runner_has_work(const struct qd_runner *r);
void qd_runner_work(struct qd_runner *r, struct qd_mono now);
void qd_runner_exited(struct qd_runner *r, pid_t pid, int status, struct qd_mono now);
void qd_runner_lost(struct qd_runner *r, struct qd_mono now);

/* When qd_runner_poll() must be called next; QD_NEVER: not by the clock. */
struct qd_mono qd_runner_deadline(const struct qd_runner *r);

/* It was told to end, or lost quorumd, and has done what it can. *good: everything is known to be stopped. */
bool qd_runner_is_over(const struct qd_runner *r, bool *good);

/* Something that was started here may run. */
bool qd_runner_runs(const struct qd_runner *r);
/* Tell the keepalive by what the watchdog may be fed. */
void qd_runner_feed(struct qd_runner *r);

#endif
