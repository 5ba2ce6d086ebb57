/* SPDX-License-Identifier: Apache-2.0 */
/* Adapts the single script of `group:` to a lifecycle with one resource. The lifecycle chooses the next call and judges
 * its result. The adapter executes the call, translates quorumd's orders and reports, and enforces the deadline of a
 * stop. docs/internals/architecture.md says why the script is not in the supervisor's table. */
#ifndef QD_RUNNER_GROUP_SCRIPT_H
#define QD_RUNNER_GROUP_SCRIPT_H

#include "os/process.h"
#include "supervisor/window.h"
#include "runner/outbox.h"
#include "runner/watchdog_keepalive.h"

/* All of it is borrowed from the runner. */
struct qd_group_script_env {
	const struct qd_runner_config *config;
	struct qd_outbox *outbox;
	struct qd_keepalive *keepalive;
	struct qd_process_choice processes; /* the runner's descendants that belong to the script */
	bool (*is_alone)(void *context);    /* no earlier runner can call the script any more */
	void *context;
	int output_fd;
};

enum qd_group_script_state {
	QD_GROUP_SCRIPT_IDLE = 0,
	QD_GROUP_SCRIPT_STARTED,  /* from the order to start, also after a failure */
	QD_GROUP_SCRIPT_STOPPING, /* by an order, at the end of the lease, or because the runner ends */
	QD_GROUP_SCRIPT_OVERDUE,  /* the deadline has passed, and the stop is repeated until it is verified */
};

struct qd_group_script {
	struct qd_group_script_env env;
	struct qd_lifecycle lifecycle;
	enum qd_group_script_state state;
	bool verified;	/* this runner has verified a stop */
	bool ending;	/* the runner ends */
	uint64_t epoch; /* of the last start; 0: this runner has not started the script */
	uint64_t turn;	/* of the order that the next report answers; 0: a stop without an order */

	struct qd_window lease;
	struct qd_mono order_by;     /* the deadline of the order to stop */
	struct qd_mono kill_at;	     /* STOPPING: all processes of the script are killed */
	bool killed;		     /* that has happened */
	struct qd_mono linger_until; /* OVERDUE: the runner does not exit before this; QD_NEVER: it may */

	pid_t pid; /* of the call under way; 0: none */
	struct qd_mono called_at;
	struct qd_mono drain_by; /* what a stop has left behind is killed; QD_NEVER: nothing is awaited */
	struct qd_mono next;	 /* the next attempt to call the script, or to find its processes gone */
};

void qd_group_script_init(struct qd_group_script *a, const struct qd_group_script_env *env);

/* QD_ORDER_START, QD_ORDER_LEASE and QD_ORDER_STOP. They start no process: qd_group_script_poll() has to follow. */
void qd_group_script_start(struct qd_group_script *a, const struct qd_order *o, bool quitting,
			   struct qd_mono now);
void qd_group_script_lease(struct qd_group_script *a, const struct qd_order *o, struct qd_mono now);
void qd_group_script_stop(struct qd_group_script *a, const struct qd_order *o, struct qd_mono now);
/* The runner ends: stop what it has started. qd_group_script_poll() has to follow, too. */
void qd_group_script_end(struct qd_group_script *a, struct qd_mono now);

void qd_group_script_poll(struct qd_group_script *a, struct qd_mono now);
struct qd_mono qd_group_script_deadline(const struct qd_group_script *a);
/* A child that nobody else claims has exited: a call, or an orphan of one. */
void qd_group_script_exited(struct qd_group_script *a, pid_t pid, int status, struct qd_mono now);

/* Something that this runner has started may run. */
static inline bool qd_group_script_runs(const struct qd_group_script *a)
{
	return a->state != QD_GROUP_SCRIPT_IDLE && a->epoch != 0;
}

/* A runner that ends has no reason to wait. */
static inline bool qd_group_script_is_over(const struct qd_group_script *a)
{
	return a->state == QD_GROUP_SCRIPT_IDLE ||
	       (a->state == QD_GROUP_SCRIPT_OVERDUE && qd_mono_is_never(a->linger_until));
}

#endif
