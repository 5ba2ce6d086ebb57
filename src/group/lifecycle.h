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

enum {
	QD_RESOURCES_MAX = 64,			      /* of one group: a mask names them */
	QD_LIFECYCLE_ASKS_MAX = 4 * QD_RESOURCES_MAX, /* of one call: cancel, kill, kill in a hurry, stop */
	QD_RESTARTS_MAX = 15, /* a failure more than that is remembered of each resource */
	QD_WAIT_MS = 5000,    /* at least, from the end of a start that waits to the next one */
	QD_KILLING_MS =
		1000, /* at least, from the first SIGKILL until it counts as stuck; in a hurry no more */
	QD_SUSPENDED_MAX_MS = 10 * 60 * 1000, /* then no client waits for it any more: it is stopped */
	QD_EXIT_WAITS =
		160, /* of a start: it cannot be now, and no other node could either. Free in OCF and LSB. */
};

/* Which of the lines that a resource prints are kept. */
enum qd_output_filter {
	QD_OUTPUT_ALL = 0,
	QD_OUTPUT_WARNINGS, /* and errors */
	QD_OUTPUT_NONE,
	QD_OUTPUT_COUNT,
};

enum qd_restart_action {
	QD_RESTART_NONE = 0, /* it stays failed, and with it what needs it; the rest of the group goes on */
	QD_RESTART_HERE,     /* the same beyond the threshold */
	QD_RESTART_AND_MOVE, /* beyond the threshold the group is given up on this node */
	QD_RESTART_ACTION_COUNT,
};

/* What the configuration wishes for a resource when the node's lease ends. */
enum qd_on_quorum_loss {
	QD_ON_LOSS_AUTO = 0,
	QD_ON_LOSS_SUSPEND, /* its processes are all there is to it */
	QD_ON_LOSS_STOP,
	QD_ON_LOSS_COUNT,
};

/* How it is made harmless then, without being stopped. */
enum qd_suspend_by {
	QD_SUSPEND_NEVER = 0,
	QD_SUSPEND_FREEZE, /* its processes are frozen */
	QD_SUSPEND_AGENT,  /* its agent takes away what others could notice */
	QD_SUSPEND_FENCE,  /* nothing has to be done: the next owner fences its disks */
	QD_SUSPEND_COUNT,
};

/* The numbers of one resource, by the names that the configuration has for them. */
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
	uint32_t slow_checks; /* so many checks in a row may run into their limit without being a failure */
	enum qd_restart_action restart_action;
	uint32_t at_least;  /* processes; with fewer a check says that it has failed */
	uint32_t max_tasks; /* threads of all its processes; with more a check says so, too. 0: any number */
	uint32_t max_memory_mib;       /* the same of their private memory */
	uint32_t stop_signal;	       /* of what is stopped by one; 0: SIGTERM */
	struct qd_span check_file_age; /* of a file that is a sign of life */
	uint32_t check_depth;	       /* of thorough checks, where an agent has several */
	uint32_t off;		       /* 1: a person has stopped it, and it stays down */
	uint32_t behind; /* 1: nothing but disks that fence can notice it; all that it needs is so, too */
	struct qd_span terminate_timeout; /* of the forced stop, where that is more than QD_KILLING_MS */
	struct qd_reactions on_failure;
	enum qd_output_filter output;
	struct qd_span standby_interval; /* of the looks where it does not run; 0: none */
	enum qd_on_quorum_loss on_quorum_loss;
	enum qd_suspend_by suspend_by; /* follows from that, its type and what it needs */
	uint32_t
		stops_last; /* 1: an address that needs nothing: services say goodbye to their clients through it */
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

/* What is asked for a resource. One at a time is under way, but for CANCEL and END, which end the one that is. */
enum qd_resource_do {
	QD_DO_NONE = 0,
	QD_DO_START,
	QD_DO_STOP,	   /* and see to it that nothing is left behind; may be asked for what does not run */
	QD_DO_LOOKS_ALIVE, /* the quick check */
	QD_DO_CHECK,	   /* the thorough one; after a stop the proof that it has stopped */
	QD_DO_CANCEL, /* kill the check that is under way, which is its answer, and not what it looks at */
	QD_DO_END, /* kill what is under way for it, and whatever runs of it; the answer is that of what was under way,
		      * none when nothing was */
	QD_DO_SUSPEND, /* GOOD: it is proved to be harmless. BAD: it goes on, and can be stopped in order */
	QD_DO_RESUME,
	QD_DO_COUNT,
};

enum qd_resource_did {
	QD_DID_GOOD = 0, /* started; stopped; a check: it runs */
	QD_DID_BAD,	 /* failed; a check: nobody knows */
	QD_DID_STOPPED,	 /* of a check alone: it does not run, and no process of it is left */
	QD_DID_WAITS,	 /* of a start alone: it cannot be now, and no other node could either */
	QD_DID_COUNT,
};

struct qd_resource_ask {
	uint32_t resource;
	enum qd_resource_do what;
};

/* Of a resource that is ONLINE, and on its way down from there. */
enum qd_suspension {
	QD_SUSPENSION_NONE = 0,
	QD_SUSPENSION_PARTIAL, /* it is being suspended or resumed */
	QD_SUSPENSION_PROVED,
};

struct qd_resource {
	enum qd_resource_state state;
	enum qd_suspension suspension;
	bool recalled; /* the check under way gave way to a suspension or maintenance: its answer says nothing */
	enum qd_resource_do busy; /* under way; QD_DO_NONE */
	bool ended;		  /* that was killed */
	bool broken;		  /* it has failed: cleaned up first, then started again */
	bool verify;		  /* STOPPING: the next thing is the proof */
	bool killed;		  /* STOPPING: its time is over */
	bool unending; /* STUCK: what is under way has not ended with SIGKILL, so processes are left in its room */
	bool discarded;	  /* STOPPING: it was suspended, and is killed */
	bool lingers;	  /* STOPPING: its forced stop has a time of its own, which a hurry ends */
	bool adopts;	  /* STOPPING: the first look at what may run in maintenance: then it stays */
	bool given_up;	  /* not started again, until the group is started anew, or it is reset */
	bool waits;	  /* for what no node can change: started again and again, which is no failure */
	uint32_t slow;	  /* checks in a row that took too long */
	uint32_t repeats; /* checks in a row that the node did not get done */
	struct qd_mono compared; /* busy_by of the last check for which others were checked early */
	uint32_t failure_count;
	struct qd_mono failures[QD_RESTARTS_MAX + 1]; /* the newest last */
	struct qd_mono busy_by;			      /* what is under way takes too long from here on */
	struct qd_mono next;			      /* another start, stop, or proof, not before this */
	struct qd_mono looks_alive_at;
	struct qd_mono check_at;
	struct qd_mono stop_by; /* STOPPING: killed from here on, STUCK after terminate_timeout */
};

/* What the cluster has to know of the group here. */
enum qd_group_is {
	QD_GROUP_IS_OFFLINE = 0, /* proved: nothing of it runs */
	QD_GROUP_IS_STARTING,
	QD_GROUP_IS_ONLINE,  /* but for what a person has stopped of it, and what needs that */
	QD_GROUP_IS_PARTIAL, /* some of it is online, the rest has failed for good */
	QD_GROUP_IS_STOPPING,
	QD_GROUP_IS_FAILED,	/* offline, and given up here */
	QD_GROUP_IS_STUCK,	/* something of it cannot be stopped */
	QD_GROUP_IS_WAITING,	/* something failed, and starts again when no other group uses this one */
	QD_GROUP_IS_RECOVERING, /* only what is behind its disks may start: the rest may still run elsewhere */
	QD_GROUP_IS_COUNT,
};

/* Whether what is online of a group serves. */
enum qd_group_pause {
	QD_PAUSE_NONE = 0,
	QD_PAUSE_SUSPENDED, /* or on its way there; until it is resumed or stopped */
	QD_PAUSE_RESUMES,
	QD_PAUSE_COUNT,
};

/* It is started in part, and goes on by another order. */
static inline bool qd_group_awaits_order(enum qd_group_is is)
{
	return is == QD_GROUP_IS_WAITING || is == QD_GROUP_IS_RECOVERING;
}

#define QD_PROBE_REFUSES UINT32_MAX

/* Why a group was given up here, as far as a probe can see it. */
struct qd_blame {
	enum qd_cause cause;
	uint32_t objections;	/* the most that a probe has had since */
	uint32_t lifts;		/* of its ban, in a row */
	struct qd_mono lift_at; /* the next one not before this */
};

/* Its place in the order of groups. */
struct qd_ties {
	bool used;  /* others run only while it is online: once it was, each start is asked for */
	bool after; /* it runs only while others are: after a suspension its next start is asked for */
};

struct qd_lifecycle {
	uint32_t count;
	struct qd_resource_rule rules[QD_RESOURCES_MAX];
	struct qd_resource resources[QD_RESOURCES_MAX];
	bool wanted;
	bool maintenance; /* in maintenance: nothing is done for it */
	bool adopts;	  /* not all of it was looked at yet, and what runs shall stay */
	bool unconfirmed; /* maintenance has ended, and no order has said since that the group belongs here */
	bool ordered;	  /* a start was */
	struct qd_ties ties;
	bool resumed;	  /* since the last order to start: what it runs after may have ended meanwhile */
	bool open;	  /* a start that has to be asked for is granted, until it is online again */
	bool needs_token; /* it has gained a disk since its last order to start */
	bool early;	  /* only what is behind a disk starts */
	uint64_t held;	  /* resources that stay down until there are others, qd_lifecycle_renew() */
	bool hurried;	  /* until all is down, nobody is asked politely, and nothing starts */
	bool given_up;	  /* here: `culprit` failed too often */
	bool suspended;	  /* what is online is held harmless: nothing is started, stopped or checked */
	bool evicted;	  /* until all is down: it has lost its disks, and cannot stop in order */
	struct qd_mono suspended_until;
	uint32_t culprit;
	struct qd_blame blame;
	struct qd_rand rand; /* checks do not all come at once */
	uint32_t ask_count;
	struct qd_resource_ask asks[QD_LIFECYCLE_ASKS_MAX]; /* of the last call, in order */
};

/* Everything may run, until a check of each resource has said otherwise: what does is stopped. */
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
/* Leave it alone from now on, or care for it again: then everything that runs is checked first, and nothing starts before
 * qd_lifecycle_confirm() or a start. Another node may have the group by then. */
void qd_lifecycle_set_maintenance(struct qd_lifecycle *l, bool kept, struct qd_mono now);
/* What runs of it goes on under a token. Where others use the group, what is missing still waits for a start. */
void qd_lifecycle_confirm(struct qd_lifecycle *l, struct qd_mono now);

/* Other resources are to come: these of the present ones stop for that, with what needs them. The rest goes on. */
void qd_lifecycle_hold(struct qd_lifecycle *l, uint64_t resources, struct qd_mono now);
bool qd_lifecycle_has_room(const struct qd_lifecycle *l); /* they are down */
/* `l` goes on with other resources than `old`, whose held ones are down: with each as that one of the old ones that `from`
 * says; QD_RESOURCES_MAX: it is new, and may run until a check has said otherwise. */
void qd_lifecycle_renew(struct qd_lifecycle *l, const struct qd_lifecycle *old,
			const struct qd_resource_rule *rules, const uint32_t *from, uint32_t count,
			struct qd_mono now);

/* After qd_lifecycle_renew(): a new one is a disk, which may carry a later token of another group. It is WAITING for a start. */
void qd_lifecycle_gain_disk(struct qd_lifecycle *l);

void qd_lifecycle_tie(struct qd_lifecycle *l, struct qd_ties ties);

/* Bring it online; one that is WAITING goes on. Failures that led to its being given up are forgotten; others count on. */
void qd_lifecycle_start(struct qd_lifecycle *l, struct qd_mono now);
/* The same for what is behind a disk; qd_lifecycle_start() goes on from there. */
void qd_lifecycle_recover(struct qd_lifecycle *l, struct qd_mono now);
/* What is suspended is killed: it never runs again. */
void qd_lifecycle_stop(struct qd_lifecycle *l, struct qd_mono now);
/* The lease is over. A group that is at rest, and of which all that runs can be, is suspended; any other one is stopped, and
 * so is one whose suspension fails or lasts QD_SUSPENDED_MAX_MS. */
void qd_lifecycle_suspend(struct qd_lifecycle *l, struct qd_mono now);
/* There is a lease again, and nobody else was given the group. One that was stopped meanwhile stays so. */
void qd_lifecycle_resume(struct qd_lifecycle *l, struct qd_mono now);
/* Its disks are lost, and another node is to have it. What can be suspended is, and is then killed; the rest is stopped. */
void qd_lifecycle_evict(struct qd_lifecycle *l, struct qd_mono now);
/* The last moments of this lease begin then; QD_NEVER: it has none. A lease that is renewed never gets so short. */
struct qd_mono qd_lifecycle_quiet_at(struct qd_mono begin_stop, struct qd_mono stopped_by);
/* No check begins in them: while its process enters a cgroup, the kernel lets nobody freeze or fork. */
void qd_lifecycle_defer_checks(struct qd_lifecycle *l, struct qd_mono begin_stop, struct qd_mono stopped_by,
			       struct qd_mono now);
/* The time to stop is nearly over: what still runs is killed, and stopped for what it leaves behind. What is behind a
 * fenced disk keeps its own time. */
void qd_lifecycle_hurry(struct qd_lifecycle *l, struct qd_mono now);

/* What was asked for a resource is over. `fault` counts where that is a failure. */
void qd_lifecycle_done(struct qd_lifecycle *l, uint32_t resource, enum qd_resource_did did,
		       struct qd_fault fault, struct qd_mono now);
/* It was noticed to have ended by itself: as a check that failed. */
void qd_lifecycle_ended(struct qd_lifecycle *l, uint32_t resource, struct qd_mono now);
/* A person fails it, or forgets its failures. */
void qd_lifecycle_fail(struct qd_lifecycle *l, uint32_t resource, struct qd_mono now);
void qd_lifecycle_reset(struct qd_lifecycle *l, uint32_t resource, struct qd_mono now);

/* Of a group that is FAILED: so many things may speak against its start; QD_PROBE_REFUSES: one does, or the check that has
 * failed still does. With fewer than before the cause is gone, and it is OFFLINE. */
void qd_lifecycle_probed(struct qd_lifecycle *l, uint32_t objections, struct qd_mono now);
/* At most so many of these resources are checked at the next look. How many are. */
uint32_t qd_lifecycle_check_now(struct qd_lifecycle *l, uint64_t resources, uint32_t most,
				struct qd_mono now);

/* Time has passed; to be called at qd_lifecycle_deadline(), late is legal. Every call empties `asks` first. */
void qd_lifecycle_poll(struct qd_lifecycle *l, struct qd_mono now);
struct qd_mono qd_lifecycle_deadline(const struct qd_lifecycle *l);

/* A suspension changes nothing of this. */
enum qd_group_is qd_lifecycle_group_state(const struct qd_lifecycle *l);
/* Another node may start the group, and that stays so until it is started or resumed here. */
bool qd_lifecycle_is_harmless(const struct qd_lifecycle *l);
/* It is harmless, and evicted, or stuck after all was tried that can be: nobody has to wait for it. */
bool qd_lifecycle_is_abandoned(const struct qd_lifecycle *l);
enum qd_group_pause qd_lifecycle_pause(const struct qd_lifecycle *l);

const char *qd_resource_state_name(enum qd_resource_state state);
const char *qd_group_is_name(enum qd_group_is is);

#endif
