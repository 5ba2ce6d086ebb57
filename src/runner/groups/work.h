/* SPDX-License-Identifier: Apache-2.0 */
/* A group instance: one group on this machine. Its lifecycle decides, and the operations of its resources execute.
 * Orders are applied as soon as possible, and reports for quorumd are held until they are sent. The caller manages the
 * lease. */
#ifndef QD_RUNNER_GROUPS_WORK_H
#define QD_RUNNER_GROUPS_WORK_H

#include "group/stall.h"
#include "runner/groups/definition.h"
#include "runner/groups/failures.h"
#include "control/runner_proto.h"
#include "runner/resource/task.h"

/* What all groups share. */
struct qd_work_place {
	struct qd_rooms rooms;
	struct qd_outputs outputs;
	struct qd_stall stall;
	bool calls_others;	    /* a check is half over */
	struct qd_mono lease_ended; /* zero: it has not */
	char cluster[QD_RUNNER_NAME_MAX];
	char node[QD_RUNNER_NAME_MAX];
	char peers[QD_RUNNER_PEERS_MAX];
	char helper[512];		  /* the program quorum-agent */
	char running[QD_RUNNER_FILE_MAX]; /* the folder of runner/groups/work_running.h; "": there is none */
	uint64_t written;		  /* serial of the definition that was written there last */
};

struct qd_work_order {
	bool due;
	bool start; /* else stop */
	bool pause; /* these two mean resume and suspend */
	bool evict; /* of a stop */
	bool early; /* only what is behind its disks */
	uint64_t turn;
	uint64_t token; /* of a start */
};

/* Whether it could start here: standby.c's. Zeros at first. */
struct qd_work_standby {
	bool current;	/* `at` goes by the newest table */
	bool same;	/* no table has changed its resources since `found` */
	bool stands_by; /* this node may run it, and does not */
	bool told;
	struct qd_mono since; /* it stands by */
	struct qd_mono at;    /* the next look is due */
	struct qd_standby_report found;
};

struct qd_work {
	struct qd_work_place *place;
	struct qd_definition *definition;   /* that it works with; NULL: nothing is known of it */
	const struct qd_table_group *group; /* in that */
	bool begun;			    /* the lifecycle has it */
	bool changes;  /* its definition is not the newest one's: what that changes stops, then it gets it */
	bool trusts;   /* it was reset while stuck: the newest texts of its scripts may stop it */
	bool gone;     /* in no table any more, and offline: forgotten when that was told */
	bool was_kept; /* by an earlier table, and it has not begun yet */
	bool adopted;  /* it was left alone until now: whichever start is ordered next is its own */
	bool armed;    /* started, and not yet proved to be harmless: the lease is about it */
	bool unasked;  /* this node is no owner, and nothing of it can run here: its agents are not called */
	bool was_started; /* by the note in state_dir, which is read only where this node is no owner */
	bool saved;	  /* the record has it as it is */
	bool has_noted;	  /* then the folder of runner/groups/work_running.h has */
	uint64_t noted;	  /* the definition of this serial; 0: none */
	uint64_t token;
	uint64_t epoch;		    /* of the last lease that it ran by */
	struct qd_work_order order; /* the newest, until it is obeyed */
	uint64_t due_tasks;	    /* by index: qd_task_turn() has something to do */
	uint64_t suspects;   /* their processes have changed: looked at when nothing is done for them */
	uint64_t timed;	     /* the times of their checks are to be sent */
	struct qd_mono next; /* qd_work_look() is due */
	bool due;	     /* `message` is to be sent */
	struct qd_runner_message message;
	uint32_t unstopped;		    /* the id of the resource whose last stop has failed; 0: none */
	char stop_words[QD_TASK_WORDS_MAX]; /* the reason that it gave */
	struct qd_failures failures;
	struct qd_work_standby standby;
	struct qd_disk_watch disks;
	struct qd_lifecycle ladder;
	struct qd_task tasks[QD_RESOURCES_MAX];
};

/* NULL: there is no memory. `place` is borrowed. qd_work_free() takes NULL, too. */
struct qd_work *qd_work_new(struct qd_work_place *place, uint32_t id);
void qd_work_free(struct qd_work *k);

/* Work with this definition from now on. Where it `changes`, nothing of the group runs, and it has to begin again. */
void qd_work_define(struct qd_work *k, struct qd_definition *d, const struct qd_table_group *group);
/* Look at everything that it has, and stop what runs, but for what is in maintenance. */
void qd_work_begin(struct qd_work *k, struct qd_mono now);
/* Begin anew, or let it rest, where this node has become an owner or is none any more. */
void qd_work_follow_owners(struct qd_work *k, struct qd_mono now);
/* Its lifecycle was restored instead: do what that asks. */
void qd_work_settle(struct qd_work *k, struct qd_mono now);
/* Leave it alone, or care for it again. */
void qd_work_keep(struct qd_work *k, bool kept, struct qd_mono now);

/* While it runs: stop only what this definition changes. False: all of it has to stop. */
bool qd_work_make_room(struct qd_work *k, const struct qd_table *t, const struct qd_table_group *group,
		       struct qd_mono now);
/* And when that is done, go on with it. False: not yet. */
bool qd_work_renew(struct qd_work *k, struct qd_definition *d, const struct qd_table_group *group,
		   struct qd_mono now);

/* It replaces one that was not obeyed yet. */
void qd_work_order(struct qd_work *k, const struct qd_work_order *order);
/* Obey what is due, and do what the time brings; to be called at `next` and after an order. A start waits until it may. */
void qd_work_look(struct qd_work *k, bool may_start, struct qd_mono now);

/* A person fails a resource that is online, or has its failures forgotten; `resource`: qd_group_id() of its name, 0: all. */
void qd_work_fail(struct qd_work *k, uint32_t resource, struct qd_mono now);
void qd_work_reset(struct qd_work *k, uint32_t resource, struct qd_mono now);

/* What a standby probe has found: qd_lifecycle_probed(). */
void qd_work_probed(struct qd_work *k, uint32_t objections, struct qd_mono now);
/* Check at most so many of its resources now, of those that execute something for it. How many are. */
uint32_t qd_work_check_now(struct qd_work *k, uint32_t most, struct qd_mono now);

void qd_work_stop(struct qd_work *k, struct qd_mono now);
void qd_work_suspend(struct qd_work *k, struct qd_mono now);
void qd_work_hurry(struct qd_work *k, struct qd_mono now);

/* Begin or kill for one of its resources. True: a process was started. */
bool qd_work_turn(struct qd_work *k, struct qd_mono now);
/* False: it was none of its processes. */
bool qd_work_exited(struct qd_work *k, pid_t pid, int status, struct qd_mono now);

/* The processes of one of its resources have changed: of the room with this number, or below this guard. */
void qd_work_changed(struct qd_work *k, int watch, pid_t guard, struct qd_mono now);

/* Proved: nothing of it runs. Or it has not begun, and nothing of it was ever started here. */
bool qd_work_is_down(const struct qd_work *k);
/* Nothing more can be done to stop it: all of it is down or stuck. */
static inline bool qd_work_has_tried(const struct qd_work *k)
{
	for (uint32_t i = 0; i < k->ladder.count; i++) {
		const enum qd_resource_state s = k->ladder.resources[i].state;
		if (s != QD_RESOURCE_OFFLINE && s != QD_RESOURCE_FAILED && s != QD_RESOURCE_STUCK)
			return false;
	}
	return true;
}

const char *qd_work_name(const struct qd_work *k);
void qd_work_room(const struct qd_work *k, uint32_t resource, char name[QD_ROOM_NAME_MAX]);
/* One of its resources lives there. */
bool qd_work_has_room(const struct qd_work *k, const char *room);

#endif
