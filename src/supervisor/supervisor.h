/* SPDX-License-Identifier: Apache-2.0 */
/* The supervisor of all groups on one machine. It tracks which definition each group instance uses, which instance may
 * begin an operation next, and the lease, whose end suspends or stops them all. quorum-runner and the simulator both
 * run it, and it sees the machine only through machine.h. Pure. */
#ifndef QD_SUPERVISOR_SUPERVISOR_H
#define QD_SUPERVISOR_SUPERVISOR_H

#include "supervisor/instance.h"
#include "supervisor/record.h"

enum {
	QD_INSTANCES_MAX = 2 * QD_GROUPS_MAX, /* those of a table, while those of the one before still stop */
	QD_LOCK_AGAIN_MS = 100,		      /* between two looks at the instance lock */
};

/*   SERVING --quorumd is gone--> ORPHANED --nothing to adopt--> ENDING --another runner has come--> RELIEVED
 *      +------------------------------------------------------------^
 */
enum qd_supervisor_phase {
	QD_SUPERVISOR_SERVING = 0,
	QD_SUPERVISOR_ORPHANED, /* the groups run on by their lease, for the runner of the next quorumd */
	QD_SUPERVISOR_ENDING,	/* everything is stopped, but for groups in maintenance */
	QD_SUPERVISOR_RELIEVED, /* those are another runner's now */
};

/* In this order; a newer lease begins again. */
enum qd_lease_phase {
	QD_LEASE_RUNS = 0,
	QD_LEASE_CLOSES,  /* in its last R/6: processes are gathered for a freeze */
	QD_LEASE_OVER,	  /* groups are suspended or stopped */
	QD_LEASE_HURRIED, /* what is not harmless is killed */
	QD_LEASE_OVERDUE, /* and that was not enough */
};

/* How the processes that an earlier runner has left can be found; the machine says so. */
enum qd_succession {
	QD_SUCCESSION_NONE = 0,
	QD_SUCCESSION_BY_PROBE,	 /* enough for groups in maintenance */
	QD_SUCCESSION_BY_RECORD, /* groups can be adopted */
};

struct qd_supervisor {
	struct qd_instance_env env;
	enum qd_supervisor_phase phase;
	enum qd_succession succession;
	struct qd_definition *newest; /* NULL: there was no table */
	uint32_t count;
	struct qd_instance *list[QD_INSTANCES_MAX];
	bool has_lock;		/* no other runner starts and stops for this node: the instances have begun */
	bool has_swept;		/* what an earlier runner has left is taken care of */
	bool lacks_room;	/* for a group of the newest table */
	struct qd_mono lock_at; /* the next look at the instance lock */
	uint32_t step_cursor;	/* whose turn it was to begin something, */
	uint32_t report_cursor; /* and to be reported */

	struct qd_window lease;
	enum qd_lease_phase lease_phase;
	struct qd_mono users_until; /* QD_LEASE_OVER: qd_window_users_until() */
	uint64_t epoch;		    /* of the newest lease */
	struct qd_mono kill_at;
	struct qd_mono maintenance_until; /* ENDING: then what is in maintenance is stopped, too */
};

/* ------------------------------------------------ supervisor.c */

/* `supervisor` must not move afterwards. */
void qd_supervisor_init(struct qd_supervisor *supervisor, struct qd_machine *machine);
void qd_supervisor_close(struct qd_supervisor *supervisor);

/* NULL: there is none. */
struct qd_instance *qd_supervisor_find(const struct qd_supervisor *supervisor, uint32_t id);

/* It is time for another attempt to take the instance lock. */
bool qd_supervisor_wants_lock(struct qd_supervisor *supervisor, struct qd_mono now);
/* This runner has the lock. `record`: of the runner before; NULL: there is none. */
void qd_supervisor_begin(struct qd_supervisor *supervisor, const struct qd_record *record,
			 struct qd_mono now);

/* The groups from now on. Takes over the caller's use of `definition`. */
void qd_supervisor_table(struct qd_supervisor *supervisor, struct qd_definition *definition,
			 struct qd_mono now);
/* It replaces an order that was not obeyed yet. False: it is lost, for want of room. */
bool qd_supervisor_order(struct qd_supervisor *supervisor, uint32_t group, const struct qd_group_order *order,
			 struct qd_mono now);
/* quorumd is gone. */
void qd_supervisor_orphan(struct qd_supervisor *supervisor, struct qd_mono now);
/* Stops all, for good. */
void qd_supervisor_end(struct qd_supervisor *supervisor, struct qd_mono now);

/* Does what the time brings, the lease first; to be called at qd_supervisor_deadline(), late is legal. */
void qd_supervisor_poll(struct qd_supervisor *supervisor, struct qd_mono now);
struct qd_mono qd_supervisor_deadline(const struct qd_supervisor *supervisor);

/* qd_supervisor_step() has something to do. */
bool qd_supervisor_is_due(const struct qd_supervisor *supervisor);
/* Begins or kills for one resource, of each group in turn. The record has to be saved first. True: a process was
 * started. */
bool qd_supervisor_step(struct qd_supervisor *supervisor, struct qd_mono now);

/* A child has ended; false: it was no call. */
bool qd_supervisor_exited(struct qd_supervisor *supervisor, int32_t pid, struct qd_exit exit,
			  struct qd_mono now);
/* Processes have come or gone: in the scope with this number, or below this guard. */
void qd_supervisor_changed(struct qd_supervisor *supervisor, int32_t watch, int32_t guard_pid,
			   struct qd_mono now);

/* The next one whose report is due; NULL: none. It stays due until qd_supervisor_reported(), which may free it. */
struct qd_instance *qd_supervisor_next_report(struct qd_supervisor *supervisor);
void qd_supervisor_reported(struct qd_supervisor *supervisor, struct qd_mono now);

/* ENDING, and a group in maintenance goes on. */
bool qd_supervisor_keeps_maintenance(const struct qd_supervisor *supervisor);
/* Then: all else is down or stuck, and it is time to see whether another runner has come for the lock. */
bool qd_supervisor_may_pass_lock(struct qd_supervisor *supervisor, struct qd_mono now);
/* It has: what is stuck is that one's to stop. */
void qd_supervisor_relieve(struct qd_supervisor *supervisor);
/* ENDING or RELIEVED: nothing more can be done. *good: all is proved to be offline. */
bool qd_supervisor_is_over(const struct qd_supervisor *supervisor, bool *good);

/* ------------------------------------------------ lease.c */

void qd_supervisor_lease(struct qd_supervisor *supervisor, struct qd_mono begin_stop,
			 struct qd_mono stopped_by);
/* What has come with that. */
void qd_supervisor_relief(struct qd_supervisor *supervisor, struct qd_relief relief, struct qd_mono now);
/* How many groups the lease applies to. */
uint32_t qd_supervisor_armed_count(const struct qd_supervisor *supervisor);
/* There are some, and the lease is over or in its last R/6. */
bool qd_supervisor_is_urgent(const struct qd_supervisor *supervisor);

/* ------------------------------------------------ adoption.c */

/* Brings the lease and the groups of `record` up to date. True: it has changed. */
bool qd_supervisor_save(struct qd_supervisor *supervisor, struct qd_record *record);
/* What this runner can take over from that of an earlier quorumd: ids and digests. */
void qd_supervisor_request(const struct qd_supervisor *supervisor, struct qd_record *request);

/* ORPHANED: stops what the request leaves out. `record` is up to date. True: it has become the answer, after which this
 * runner does nothing more. */
bool qd_supervisor_answer(struct qd_supervisor *supervisor, const struct qd_record *request,
			  struct qd_record *record, struct qd_mono now);

#endif
