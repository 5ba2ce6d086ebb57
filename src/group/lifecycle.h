/* SPDX-License-Identifier: Apache-2.0 */
/* The lifecycle of one group on this node: the order in which its resources start and stop, when they are checked,
 * which are restarted in place, and when the group has failed on this node. It knows nothing of nodes, leases or
 * processes: quorum-runner and the simulator execute its requests and report the results. Pure. */
#ifndef QD_GROUP_LIFECYCLE_H
#define QD_GROUP_LIFECYCLE_H

#include "base/rand.h"
#include "base/time.h"
#include "group/reaction.h"

#include <stdbool.h>
#include <stdint.h>

/* Of one group: a mask names them. The simulator's long runs are built with fewer. */
#ifndef QD_RESOURCES_MAX
#define QD_RESOURCES_MAX 64
#endif

enum {
	QD_LIFECYCLE_ASKS_MAX = 4 * QD_RESOURCES_MAX, /* of one call: cancel, kill, kill in a hurry, stop */
	QD_RESTARTS_MAX = 15,		      /* one more failure than this is remembered per resource */
	QD_WAIT_MS = 5000,		      /* the least pause before a waiting start is repeated */
	QD_KILLING_MS = 1000,		      /* least time from SIGKILL to stuck; in a hurry, the most */
	QD_SUSPENDED_MAX_MS = 10 * 60 * 1000, /* then the group is stopped: no client waits so long */
	/* Exit status of a start that is impossible now, on any node. Unused in OCF and LSB. */
	QD_EXIT_WAITS = 160,
};

/* Which output lines of a resource are logged. */
enum qd_output_filter {
	QD_OUTPUT_ALL = 0,
	QD_OUTPUT_WARNINGS, /* and errors */
	QD_OUTPUT_NONE,
	QD_OUTPUT_COUNT,
};

enum qd_restart_action {
	QD_RESTART_NONE = 0, /* it stays failed, and with it what needs it; the rest of the group goes on */
	QD_RESTART_HERE,     /* restarted up to the threshold; then as above */
	QD_RESTART_AND_MOVE, /* beyond the threshold the group is given up on this node */
	QD_RESTART_ACTION_COUNT,
};

/* The configured reaction of a resource to the end of the node's lease. */
enum qd_on_quorum_loss {
	QD_ON_LOSS_AUTO = 0,
	QD_ON_LOSS_SUSPEND, /* it consists only of its processes */
	QD_ON_LOSS_STOP,
	QD_ON_LOSS_COUNT,
};

/* How a resource is then made harmless without a stop. */
enum qd_suspend_by {
	QD_SUSPEND_NEVER = 0,
	QD_SUSPEND_FREEZE, /* its processes are frozen */
	QD_SUSPEND_AGENT,  /* its agent removes its visible effects */
	QD_SUSPEND_FENCE,  /* nothing has to be done: the next owner fences its disks */
	QD_SUSPEND_COUNT,
};

/* The numeric settings of one resource, by their names in the configuration. */
struct qd_resource_rule {
	uint64_t needs; /* resources that must be online before it, bit by index; without a cycle */
	struct qd_span start_timeout;
	struct qd_span stop_timeout;
	struct qd_span check_timeout;
	struct qd_span looks_alive_interval; /* of the quick check; 0: none */
	struct qd_span is_alive_interval;    /* of the thorough one; 0: none */
	struct qd_span restart_delay;
	struct qd_span restart_period;
	uint32_t restart_threshold; /* 0..QD_RESTARTS_MAX starts after a failure within the period */
	uint32_t slow_checks;	    /* checks in a row that may time out without a failure */
	enum qd_restart_action restart_action;
	uint32_t at_least;	 /* processes; with fewer, a check fails */
	uint32_t max_tasks;	 /* threads of all its processes; with more, a check fails; 0: no limit */
	uint32_t max_memory_mib; /* likewise for their private memory */
	uint32_t stop_signal;	 /* 0: SIGTERM */
	struct qd_span check_file_age;	  /* of a file that is a sign of life */
	uint32_t check_depth;		  /* of thorough checks, where an agent has several */
	uint32_t off;			  /* 1: an operator has stopped it, and it stays down */
	uint32_t behind;		  /* 1: it, and all that it needs, affects only fenced disks */
	struct qd_span terminate_timeout; /* of the forced stop, where that is more than QD_KILLING_MS */
	struct qd_reactions on_failure;
	enum qd_output_filter output;
	struct qd_span standby_interval; /* of the standby probe; 0: none */
	enum qd_on_quorum_loss on_quorum_loss;
	enum qd_suspend_by suspend_by; /* follows from that, its type and what it needs */
	uint32_t stops_last;	       /* 1: an address without needs, which services use while they stop */
};

/*
 *                    start              GOOD                        check fails, it ends
 *   OFFLINE -----------------> STARTING ------> ONLINE -------------------------------+
 *      ^                           | fails, takes too long, is not wanted any more     |
 *      | stopped, and             v                                                    |
 *      +----------------------- STOPPING <---------------------------------------------+
 *      | a check says so           | not within stop_timeout, and terminate_timeout
 *      |                           v
 *      +------------------------ STUCK: tried again every second
 *   A start that waits is cleaned up like one that fails; it counts no failure, and the group stays.
 *   FAILED is OFFLINE that is not started again: the threshold was passed, or `on_failure` says so.
 */
enum qd_resource_state {
	QD_RESOURCE_OFFLINE = 0,
	QD_RESOURCE_STARTING,
	QD_RESOURCE_ONLINE,
	QD_RESOURCE_STOPPING, /* also what nobody has looked at since this process began */
	QD_RESOURCE_FAILED,
	QD_RESOURCE_STUCK,
	QD_RESOURCE_STATE_COUNT,
};

/* An operation on a resource. One is in progress at a time, except that CANCEL and END abort it. */
enum qd_resource_do {
	QD_DO_NONE = 0,
	QD_DO_START,
	QD_DO_STOP,	   /* and leave nothing behind; also allowed if it does not run */
	QD_DO_LOOKS_ALIVE, /* the quick check */
	QD_DO_CHECK,	   /* the thorough one; after a stop the proof that it has stopped */
	QD_DO_CANCEL,	   /* kill the check in progress, but not the resource; the check answers */
	QD_DO_END,	   /* kill the resource and its operation; only that operation answers */
	QD_DO_SUSPEND,	   /* GOOD: proved harmless. BAD: it still runs; of a disk: another node has it */
	QD_DO_RESUME,
	QD_DO_COUNT,
};

static inline bool qd_resource_do_is_check(enum qd_resource_do what)
{
	return what == QD_DO_LOOKS_ALIVE || what == QD_DO_CHECK;
}

enum qd_resource_did {
	QD_DID_GOOD = 0, /* started; stopped; a check: it runs */
	QD_DID_BAD,	 /* failed; a check: the state is unknown */
	QD_DID_STOPPED,	 /* of a check alone: it does not run, and no process of it is left */
	QD_DID_WAITS,	 /* of a start only: impossible now, on any node */
	QD_DID_COUNT,
};

struct qd_resource_ask {
	uint32_t resource;
	enum qd_resource_do what;
};

/* Applies to a resource that is ONLINE, or stopping from there. */
enum qd_suspension {
	QD_SUSPENSION_NONE = 0,
	QD_SUSPENSION_PARTIAL, /* it is being suspended or resumed */
	QD_SUSPENSION_PROVED,
};

/* How much force a resource that is STOPPING or STUCK has met. Each phase but the first ends at `stop_by`.
 *
 *   PENDING --> POLITE --> PATIENT --> FORCED <--> UNKILLABLE
 *                  +---------------------^
 */
enum qd_stop_phase {
	QD_STOP_PENDING = 0, /* a suspension is still in progress, or nothing was done yet */
	QD_STOP_POLITE,	     /* within stop_timeout */
	QD_STOP_PATIENT,     /* killed; the forced stop has terminate_timeout, which a hurry ends */
	QD_STOP_FORCED,	     /* killed; the forced stop has the least time */
	QD_STOP_UNKILLABLE,  /* its stop has survived SIGKILL, so its scope has processes */
	QD_STOP_PHASE_COUNT,
};

/* What such a resource is asked next. A stop and its proof alternate. */
enum qd_stop_step {
	QD_STEP_STOP = 0,
	QD_STEP_PROVE,	 /* a check; if the resource runs, it is stopped */
	QD_STEP_ADOPT,	 /* a check; if the resource runs, it stays: maintenance has left it alone */
	QD_STEP_RECHECK, /* a check of what was proved to be stopped; only a clear yes has it stopped again */
};

struct qd_resource {
	enum qd_stop_phase stop_phase;
	enum qd_stop_step stop_step;
	enum qd_resource_state state;
	enum qd_suspension suspension;
	bool exposed;		  /* it was seen that freezing does not make it harmless */
	bool may_be_stray;	  /* from a recheck until it is down: no service starts */
	bool is_tried;		  /* it was online here, or a start of it has timed out */
	bool is_ailing;		  /* ONLINE in maintenance, and its last thorough check has failed */
	bool recalled;		  /* its check is ignored, as after a suspension or maintenance */
	enum qd_resource_do busy; /* under way; QD_DO_NONE */
	bool ended;		  /* that operation was killed */
	bool broken;		  /* it has failed: cleaned up first, then started again */
	bool given_up;		  /* not started again, until the group is started anew, or it is reset */
	bool waits;		  /* for a cause outside the cluster; its starts repeat without a failure */
	uint32_t slow;		  /* checks in a row that took too long */
	uint32_t repeats;	  /* checks in a row that the node failed to complete */
	struct qd_mono compared;  /* busy_by of the last check for which others were checked early */
	uint32_t failure_count;
	struct qd_mono failures[QD_RESTARTS_MAX + 1]; /* the newest last */
	struct qd_mono busy_by;			      /* the operation's deadline */
	struct qd_mono next;			      /* another start, stop, or proof, not before this */
	struct qd_mono looks_alive_at;
	struct qd_mono check_at;
	struct qd_mono stop_by; /* STOPPING: killed from here on, STUCK after terminate_timeout */
};

/* The group's state on this node, as the scheduler needs it. */
enum qd_group_is {
	QD_GROUP_IS_OFFLINE = 0, /* proved: nothing of it runs */
	QD_GROUP_IS_STARTING,
	QD_GROUP_IS_ONLINE,  /* except resources that an operator has stopped, and their dependents */
	QD_GROUP_IS_PARTIAL, /* some of it is online, the rest has failed for good */
	QD_GROUP_IS_STOPPING,
	QD_GROUP_IS_FAILED,	/* offline, and given up here */
	QD_GROUP_IS_STUCK,	/* something of it cannot be stopped */
	QD_GROUP_IS_WAITING,	/* something failed, and starts again when no other group uses this one */
	QD_GROUP_IS_RECOVERING, /* only what is behind its disks may start: the rest may still run elsewhere */
	QD_GROUP_IS_COUNT,
};

/* Whether the online resources of a group are suspended. */
enum qd_group_pause {
	QD_PAUSE_NONE = 0,
	QD_PAUSE_SUSPENDED, /* or being suspended; until it is resumed or stopped */
	QD_PAUSE_RESUMES,
	QD_PAUSE_COUNT,
};

/* The group is partly started, and needs another order to continue. */
static inline bool qd_group_awaits_order(enum qd_group_is is)
{
	return is == QD_GROUP_IS_WAITING || is == QD_GROUP_IS_RECOVERING;
}

#define QD_PROBE_REFUSES UINT32_MAX

/* Why a group was given up here, as far as a probe can see it. */
struct qd_blame {
	enum qd_cause cause;
	uint32_t objections;	/* the most that a probe has found since */
	uint32_t lifts;		/* of its ban, in a row */
	struct qd_mono lift_at; /* the next one not before this */
};

/* What ties the group to other groups and nodes. */
struct qd_ties {
	uint64_t disks; /* its resources that hold reservations, a bit each */
	bool used;	/* others run after it: once it was online, each start needs an order */
	bool after;	/* it runs after others: after a suspension, a start needs an order */
	bool moves;	/* it may fail over to another node */
};

/* lifecycle/lifecycle.c has the table of transitions. While resources are probed, nothing is started or stopped. */
enum qd_maintenance {
	QD_MAINTENANCE_NONE = 0,
	QD_MAINTENANCE_ON,	    /* nothing is done for the group, and its checks only observe */
	QD_MAINTENANCE_PROBING,	    /* on, and it is not known yet what runs */
	QD_MAINTENANCE_REPROBING,   /* over; an operator may have started what was down */
	QD_MAINTENANCE_CONFIRMED,   /* the same, and an order has said that the group belongs here */
	QD_MAINTENANCE_UNCONFIRMED, /* over and probed; nothing starts before such an order */
	QD_MAINTENANCE_COUNT,
};

struct qd_lifecycle {
	uint32_t count;
	struct qd_resource_rule rules[QD_RESOURCES_MAX];
	struct qd_resource resources[QD_RESOURCES_MAX];
	bool wanted;
	enum qd_maintenance maintenance;
	bool ordered; /* a start was ordered */
	struct qd_ties ties;
	bool resumed;	  /* since the last order to start: what it runs after may have ended meanwhile */
	bool open;	  /* an order allows starts, until the group is online again */
	bool needs_token; /* it has gained a disk since its last order to start */
	bool early;	  /* only what is behind a disk starts */
	uint64_t held;	  /* resources that stay down until qd_lifecycle_renew() */
	bool hurried;	  /* until all is down: stops are forced, and nothing starts */
	bool given_up;	  /* here: `culprit` failed too often */
	bool yields;	/* or only its first start timed out, and it goes on here if no other node takes it */
	bool suspended; /* what is online is held harmless: nothing is started, stopped or checked */
	bool evicted;	/* until all is down: it has lost its disks, and cannot stop in order */
	struct qd_mono suspended_until;
	uint32_t culprit;
	struct qd_blame blame;
	struct qd_rand rand; /* spreads the checks over time */
	uint32_t ask_count;
	struct qd_resource_ask asks[QD_LIFECYCLE_ASKS_MAX]; /* of the last call, in order */
};

static inline bool qd_lifecycle_in_maintenance(const struct qd_lifecycle *l)
{
	return l->maintenance == QD_MAINTENANCE_ON || l->maintenance == QD_MAINTENANCE_PROBING;
}

/* In or after a maintenance: not all resources are probed yet, and those that run shall stay. */
static inline bool qd_lifecycle_is_probing(const struct qd_lifecycle *l)
{
	return l->maintenance == QD_MAINTENANCE_PROBING || l->maintenance == QD_MAINTENANCE_REPROBING ||
	       l->maintenance == QD_MAINTENANCE_CONFIRMED;
}

static inline bool qd_lifecycle_is_unconfirmed(const struct qd_lifecycle *l)
{
	return l->maintenance == QD_MAINTENANCE_REPROBING || l->maintenance == QD_MAINTENANCE_UNCONFIRMED;
}

/* Every resource counts as possibly running until it is checked. Those that run are stopped. */
void qd_lifecycle_init(struct qd_lifecycle *l, const struct qd_resource_rule *rules, uint32_t count,
		       uint64_t seed, struct qd_mono now);

/* Nothing is checked, and so nothing is stopped: see qd_table_asks(). */
static inline void qd_lifecycle_rest(struct qd_lifecycle *l, const struct qd_resource_rule *rules,
				     uint32_t count)
{
	qd_lifecycle_init(l, rules, count, 0, QD_MONO_ZERO);
	l->ask_count = 0;
	for (uint32_t i = 0; i < count; i++)
		l->resources[i] = (struct qd_resource){.state = QD_RESOURCE_OFFLINE};
}

/* As qd_lifecycle_init(), for one in maintenance: what runs is left alone. */
void qd_lifecycle_adopt(struct qd_lifecycle *l, const struct qd_resource_rule *rules, uint32_t count,
			uint64_t seed, struct qd_mono now);
/* Begins or ends maintenance. At the end, everything that runs is checked first. Nothing starts before
 * qd_lifecycle_confirm() or a start, because another node may own the group by then. */
void qd_lifecycle_set_maintenance(struct qd_lifecycle *l, bool on, struct qd_mono now);
/* The running resources continue under a token. If other groups depend on this one, missing resources still wait for a
 * start. */
void qd_lifecycle_confirm(struct qd_lifecycle *l, struct qd_mono now);

/* Prepares a change of resources: these stop, with their dependents. The others continue. */
void qd_lifecycle_hold(struct qd_lifecycle *l, uint64_t resources, struct qd_mono now);
bool qd_lifecycle_has_room(const struct qd_lifecycle *l); /* they are down */
/* `l` continues `old`, whose held resources are down, with a new list of resources. from[i] is the old index of
 * resource i. QD_RESOURCES_MAX: it is new, and counts as possibly running until it is checked. */
void qd_lifecycle_renew(struct qd_lifecycle *l, const struct qd_lifecycle *old,
			const struct qd_resource_rule *rules, const uint32_t *from, uint32_t count,
			struct qd_mono now);

/* After qd_lifecycle_renew(): a new resource is a disk, which may carry another group's later token. The group is
 * WAITING for a start. */
void qd_lifecycle_gain_disk(struct qd_lifecycle *l);

void qd_lifecycle_tie(struct qd_lifecycle *l, struct qd_ties ties);

/* Somebody else may have started these resources, which are down. They are checked, and those that run are stopped before
 * anything starts. */
void qd_lifecycle_recheck(struct qd_lifecycle *l, uint64_t resources, struct qd_mono now);

/* Starts the group, or continues one that is WAITING. Clears only the failures for which it was given up. */
void qd_lifecycle_start(struct qd_lifecycle *l, struct qd_mono now);
/* The same for what is behind a disk; qd_lifecycle_start() goes on from there. */
void qd_lifecycle_recover(struct qd_lifecycle *l, struct qd_mono now);
/* What is suspended is killed: it never runs again. */
void qd_lifecycle_stop(struct qd_lifecycle *l, struct qd_mono now);
/* The lease is over. A group is suspended if nothing is starting or stopping, and all that runs can be suspended.
 * Otherwise it is stopped, and also if the suspension fails or lasts QD_SUSPENDED_MAX_MS. */
void qd_lifecycle_suspend(struct qd_lifecycle *l, struct qd_mono now);
/* A check that was called off still keeps one of its resources from being suspended. */
bool qd_lifecycle_awaits_recall(const struct qd_lifecycle *l);
/* There is a lease again, and no other node was given the group. One that was stopped meanwhile stays so. */
void qd_lifecycle_resume(struct qd_lifecycle *l, struct qd_mono now);
/* Its disks are lost, and another node is to have it. What can be suspended is, and is then killed; the rest is stopped. */
void qd_lifecycle_evict(struct qd_lifecycle *l, struct qd_mono now);
/* When the last phase of the lease begins; QD_NEVER: there is none. A lease that is being renewed never reaches it. */
struct qd_mono qd_lifecycle_quiet_at(struct qd_mono begin_stop, struct qd_mono stopped_by);
/* No check begins in that phase: while a process enters a cgroup, the kernel blocks freezing and forking. */
void qd_lifecycle_defer_checks(struct qd_lifecycle *l, struct qd_mono begin_stop, struct qd_mono stopped_by,
			       struct qd_mono now);
void qd_lifecycle_defer_checks_until(struct qd_lifecycle *l, struct qd_mono at);
/* The time to stop is nearly over: what still runs is killed, and stopped for what it leaves behind. What is behind a
 * fenced disk keeps its own time. */
void qd_lifecycle_hurry(struct qd_lifecycle *l, struct qd_mono now);

/* A resource's operation has completed. `fault` applies if it has failed. */
void qd_lifecycle_done(struct qd_lifecycle *l, uint32_t resource, enum qd_resource_did did,
		       struct qd_fault fault, struct qd_mono now);
/* The resource has ended by itself, or an operator fails it. This counts as a failed check. */
void qd_lifecycle_ended(struct qd_lifecycle *l, uint32_t resource, struct qd_mono now);
/* These stop after their dependents, and all start again. No failure is counted. Ignored in maintenance or suspension. */
void qd_lifecycle_restart(struct qd_lifecycle *l, uint64_t resources, struct qd_mono now);
/* An operator clears the resource's failures. */
void qd_lifecycle_reset(struct qd_lifecycle *l, uint32_t resource, struct qd_mono now);

/* For a FAILED group: the probe found so many possible obstacles to a start. QD_PROBE_REFUSES: a certain one, or the
 * failed check still fails. With fewer than before, the cause is gone and the group becomes OFFLINE. */
void qd_lifecycle_probed(struct qd_lifecycle *l, uint32_t objections, struct qd_mono now);
/* These resources have other checks. The next poll runs them; one of the old kind that is under way is cancelled. */
void qd_lifecycle_check_anew(struct qd_lifecycle *l, uint64_t resources, struct qd_mono now);
/* Schedules a check of at most `most` of these resources for the next poll. Returns how many. */
uint32_t qd_lifecycle_check_now(struct qd_lifecycle *l, uint64_t resources, uint32_t most,
				struct qd_mono now);

/* Time has passed; to be called at qd_lifecycle_deadline(), late is legal. Every call empties `asks` first. */
void qd_lifecycle_poll(struct qd_lifecycle *l, struct qd_mono now);
struct qd_mono qd_lifecycle_deadline(const struct qd_lifecycle *l);

/* A suspension does not affect the result. */
enum qd_group_is qd_lifecycle_group_state(const struct qd_lifecycle *l);
/* Another node may start the group, and that stays so until it is started or resumed here. */
bool qd_lifecycle_is_harmless(const struct qd_lifecycle *l);
/* The group is harmless, and is evicted or stuck after every attempt. No node has to wait for it. */
bool qd_lifecycle_is_abandoned(const struct qd_lifecycle *l);
enum qd_group_pause qd_lifecycle_pause(const struct qd_lifecycle *l);

const char *qd_resource_state_name(enum qd_resource_state state);
const char *qd_group_is_name(enum qd_group_is is);

#endif
