/* SPDX-License-Identifier: Apache-2.0 */
/* The runner's main state. It supervises the single group of a script (when the script is called, and with what)
 * alongside the groups of a table (supervisor.h), and enforces the lease's deadline independently of quorumd. It reads no
 * clock and no descriptor: main.c passes in the time, orders and child exits. It starts and ends processes, and queues
 * its reports. */
#ifndef QD_RUNNER_RUNNER_H
#define QD_RUNNER_RUNNER_H

#include "runner/watchdog_keepalive.h"
#include "runner/api_supervisor.h"
#include "runner/prober.h"
#include "control/runner_proto.h"
#include "runner/standby.h"
#include "runner/groups/window.h"
#include "runner/groups/supervisor.h"

#include <sys/types.h>

/*
 *                 exit 0            not 0, timeout
 *  IDLE -> STARTING ------> ONLINE -------------> DIRTY
 *   ^          | not 0, timeout --------------------^
 *   |          |  stop ordered, lease over, quorumd lost, quit: from any of the three
 *   |          v
 *   |      STOPPING -> DRAINING -> VERIFYING --+
 *   |          ^        (leftovers)            | still runs, or nobody knows: pause, then again
 *   |          +-------------------------------+
 *   +-- nothing is left and monitor says "does not run"
 *       stopped_by has come first: STUCK, which is stopped again every second until that is proved
 */
enum qd_runner_phase {
	QD_PHASE_IDLE = 0,
	QD_PHASE_STARTING,
	QD_PHASE_ONLINE,
	QD_PHASE_DIRTY, /* something of it may run; waits for the order to stop */
	QD_PHASE_STOPPING,
	QD_PHASE_DRAINING,
	QD_PHASE_VERIFYING,
	QD_PHASE_PAUSING, /* before another stop */
	QD_PHASE_STUCK,
	QD_PHASE_COUNT,
};

enum qd_script_action {
	QD_SCRIPT_NONE = 0,
	QD_SCRIPT_START,
	QD_SCRIPT_STOP,
	QD_SCRIPT_MONITOR,
	QD_SCRIPT_COUNT,
};

enum {
	QD_RUNNER_QUEUE_MAX = 32, /* messages that quorumd has not taken; notes give way to reports */
};

struct qd_runner {
	struct qd_runner_config config;
	bool configured;
	enum qd_runner_phase phase;
	int claim_fd;	/* of config.claim; negative: none */
	bool alone;	/* no earlier runner of this node can call the script any more */
	bool waits;	/* for one; that was said */
	bool verified;	/* IDLE: this process has seen the group stopped */
	bool lost;	/* quorumd is gone */
	bool adoptable; /* then the groups are kept for the next one: succession.h */
	bool quitting;	/* by order or by signal */
	uint64_t epoch;
	uint64_t start_turn;
	uint64_t stop_turn; /* 0: by itself */
	struct qd_window lease;
	struct qd_mono order_by; /* of the order to stop */
	struct qd_mono kill_at;	 /* while stopping: SIGKILL to all that still runs */
	bool killed;
	struct qd_mono next; /* ONLINE: monitor; DRAINING: kill; PAUSING: stop; STUCK: kill again */

	pid_t script_pid; /* 0: none runs */
	enum qd_script_action script_action;
	struct qd_mono script_by;
	bool script_timed_out;
	bool script_stale; /* its result does not count: another action waits for its end */

	int output_fd; /* what scripts write to */
	struct qd_api_supervisor api_supervisor;
	struct qd_supervisor supervisor;
	struct qd_standby_queue standby;
	struct qd_prober prober;
	struct qd_keepalive keepalive;

	uint32_t queue_count;
	struct qd_runner_message queue[QD_RUNNER_QUEUE_MAX];
};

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
void qd_runner_quit(struct qd_runner *r, struct qd_mono now);

/* When qd_runner_poll() must be called next; QD_NEVER: not by the clock. */
struct qd_mono qd_runner_deadline(const struct qd_runner *r);

/* It was told to end, or lost quorumd, and has done what it can. *good: everything is known to be stopped. */
bool qd_runner_is_over(const struct qd_runner *r, bool *good);

/* Something that was started here may run. */
bool qd_runner_runs(const struct qd_runner *r);
/* Tell the keepalive by what the watchdog may be fed. */
void qd_runner_feed(struct qd_runner *r);

const char *qd_runner_phase_name(enum qd_runner_phase phase);

/* A message for quorumd, with a line in the log. */
void qd_runner_notify(struct qd_runner *r, enum qd_group_report report, uint64_t turn, const char *format,
		      ...) __attribute__((format(printf, 4, 5)));
void qd_runner_note(struct qd_runner *r, enum qd_trace_level level, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* After quorumd was killed its runner goes on until the group is stopped, while the next start has a runner already: two of
 * them would start and stop against each other, so the later one calls no script before the earlier one has ended. */
bool qd_runner_is_alone(struct qd_runner *r);

/* Start the script with an action. False: it could not be started (noted). */
bool qd_runner_script(struct qd_runner *r, enum qd_script_action action, struct qd_mono now);
/* The script under way has the time of the new configuration, from its beginning on. */
void qd_runner_limit(struct qd_runner *r, const struct qd_runner_config *config);
const char *qd_script_action_name(enum qd_script_action action);

#endif
