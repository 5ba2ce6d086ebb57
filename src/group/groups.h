/* SPDX-License-Identifier: Apache-2.0 */
/* The scheduler: decides which group runs on which node (docs/internals/scheduler.md). The leader decides for every
 * group; members report their local state, and have their runner start and stop groups. Both sides repeat their
 * messages until they agree, so a lost message needs no rollback and a new leader needs no history. The scheduler knows
 * a group by its id, and sees membership and votes only through `struct qd_node_lease`. Pure. */
#ifndef QD_GROUP_GROUPS_H
#define QD_GROUP_GROUPS_H

#include "core/node.h"
#include "core/node_lease.h"
#include "group/disk_access.h"
#include "group/move_reason.h"
#include "group/table.h"

/* Why a group is not online, or moves. */
enum qd_group_why {
	QD_WHY_NONE = 0,
	/* from a member: why it does not start the group */
	QD_WHY_GAVE_UP,	    /* it failed there too often */
	QD_WHY_LEAVES,	    /* the node is shutting down */
	QD_WHY_OTHER,	    /* it does not know the group, or has another table than the leader */
	QD_WHY_OUT,	    /* its machine has to be reset first */
	QD_WHY_MAINTENANCE, /* it runs, or may run, on a node in maintenance */
	/* from the leader: why the group has no owner */
	QD_WHY_UNREPORTED, /* not every member has reported yet */
	QD_WHY_BEHIND,	   /* the leader does not have the newest configuration yet */
	QD_WHY_OUTSIDE,	   /* a node outside the view may still run it */
	QD_WHY_NOT_WANTED, /* by the configuration */
	QD_WHY_NOBODY,	   /* no possible owner is a member */
	QD_WHY_FAILED,	   /* it failed on all possible owners */
	QD_WHY_MOVES,	   /* a node is still stopping or probing it */
	QD_WHY_APART,	   /* every possible owner runs a group that is `apart` from it */
	QD_WHY_ROOM,	   /* other groups must first stop on its target; it may still run elsewhere */
	QD_WHY_AFTER,	   /* one that it runs after is not online */
	QD_WHY_USED,	   /* its dependent groups stop first */
	/* It cannot join its colocated groups. If it runs: it is there because one of them failed elsewhere. */
	QD_WHY_TOGETHER,
	QD_WHY_HELD,  /* it failed over too often */
	QD_WHY_EARLY, /* it has an owner, but only what is behind its disks starts */
	QD_WHY_COUNT,
};

/* The group has no owner until retry_period is over, or an operator clears its failures. */
static inline bool qd_group_is_given_up(enum qd_group_why why)
{
	return why == QD_WHY_FAILED || why == QD_WHY_HELD;
}

/* Whether its colocated groups have moved for a group that runs nowhere. They do so only once. */
enum qd_pull {
	QD_PULL_NONE = 0,
	QD_PULL_MOVING,
	QD_PULL_SPENT,
};

/* A leader's knowledge of a group, all of it learnt under its epoch. */
struct qd_group_plan {
	uint64_t reported;	 /* members that have reported */
	uint64_t may_run;	 /* members at which something of it may run */
	uint64_t stops;		 /* those that are stopping it */
	uint64_t stuck;		 /* those that cannot stop it */
	uint64_t banned;	 /* members that do not start it */
	uint64_t gave_up;	 /* because it failed there */
	uint64_t other;		 /* because they have another configuration */
	uint64_t maintained;	 /* members that have it in maintenance */
	uint64_t online;	 /* members where it is online, fully or partly */
	uint64_t whole;		 /* those where it is fully online */
	uint64_t waits;		 /* members where it is partly started, and needs a new decision */
	uint64_t cleared;	 /* an operator has cleared their bans; until they are chosen again */
	uint64_t report_failure; /* members whose last report was that they gave it up */
	uint64_t reads;		 /* members whose access to its data disks is steady */
	uint64_t lost;		 /* and those that have lost them */
	uint64_t doubted;	 /* members whose disks are not steady, or whose standby probe has said no */
	uint64_t unaware;	 /* members that have not acknowledged the last manual move */
	uint64_t claim;		 /* the highest token under which a member runs it ... */
	uint32_t claimer;	 /* ... and which one */
	bool early;		 /* that start, or a later decision, covers only what is behind its disks */
	uint32_t node;		 /* its owner; 0: none */
	uint32_t target;	 /* its next owner, once less important groups have left that node */
	uint32_t last_target;	 /* of the tick before */
	bool blocked;		 /* a group that it runs after has no node: it displaces no group */
	bool leaves;		 /* it stops as soon as its dependent groups have stopped */
	bool left_behind;	 /* its colocated groups run without it */
	bool revived;		 /* it was stopping, and has been found running in maintenance since */
	enum qd_pull pull;
	uint32_t back;	  /* its owner until a group that it runs after stopped */
	uint64_t decided; /* token of the last decision; 0: none yet */
	uint64_t named;	  /* token of the last one that named a node ... */
	uint32_t named_node;
	bool heard;	    /* that node has accepted it */
	uint32_t count;	    /* of decisions */
	bool inside;	    /* it has run on a member, so it runs on no node outside */
	uint32_t moving;    /* the target of a manual move, or QD_ANYWHERE */
	uint64_t moved_run; /* the token under which it ran when this node accepted that move */
	uint64_t left;	    /* members that the leader has moved it away from */
	uint32_t from;	    /* it failed on or with that node; 0: a fresh start */
	/* for people */
	uint64_t shuts_down;		   /* members that are shutting down */
	struct qd_move_reason move_reason; /* Of the last stop, until the next decision that names a node. */
};

/* The failovers that this node has counted as leader, over all its views. */
struct qd_failovers {
	uint32_t count;
	bool held;	      /* too many: the group starts nowhere */
	struct qd_mono until; /* then all this is forgotten */
	uint64_t nodes;	      /* that gave it up */
	uint64_t lifted;      /* those that have since reported the cause as gone */
};

enum { QD_STABLE_MS = 60000 }; /* online for so long: earlier failures were not the group's own */

/* What every node remembers from the leader's plans, because any of them may lead later. */
struct qd_bans {
	uint64_t stale; /* the group has worked elsewhere since these nodes' last attempts */
	uint32_t last;	/* it runs there, or the result of that run is not known yet */
	bool online;
	struct qd_mono stable_at;
};

#define QD_ANYWHERE UINT32_MAX

/* How far the end of a maintenance has come. Only the node of the maintenance passes the two middle states.
 *
 *   NONE -> AWAITS_LEASE -> AWAITS_RUNNER -> AWAITS_CHANGE -> NONE
 */
enum qd_maintenance_end {
	QD_MAINTENANCE_END_NONE = 0,	  /* there is no maintenance, or it goes on */
	QD_MAINTENANCE_END_AWAITS_LEASE,  /* the group is left alone until this node has a lease for it */
	QD_MAINTENANCE_END_AWAITS_RUNNER, /* until the runner has it under that lease, or has stopped it */
	QD_MAINTENANCE_END_AWAITS_CHANGE, /* until the second change drops the setting */
	QD_MAINTENANCE_END_COUNT,
};

/* What the runner has reported of an earlier quorumd's work. Every state but the first follows a report. */
enum qd_adoption {
	QD_ADOPTION_UNREPORTED = 0,
	QD_ADOPTION_NONE, /* nothing was handed on */
	QD_ADOPTION_UNBROKEN, /* it runs or stops under an earlier lease, which had no break when this quorumd began */
	QD_ADOPTION_OLD_LEASE, /* it has only that lease, and ends by it */
	QD_ADOPTION_COUNT,
};

/* Why this machine is not reset for a stop that is stuck. */
enum qd_reset_bar {
	QD_RESET_BAR_USELESS = 0, /* nothing is stuck, or no other node would start it */
	QD_RESET_BAR_NONE,
	QD_RESET_BAR_NO_WATCHDOG, /* or its settings say so */
	QD_RESET_BAR_REPEATS,	  /* that group was stuck on its last node, too */
	QD_RESET_BAR_RESIDENT,	  /* another group is in maintenance here, or has no other node */
	QD_RESET_BAR_OTHERS,	  /* the other nodes need this one, or have the same symptom */
};

struct qd_group_slot {
	uint32_t id;
	bool known; /* it is configured; else the slot remains until it is offline */
	/* by the configuration */
	bool wanted;
	bool suspends;	   /* all of it can be suspended */
	bool recovers;	   /* something of it is behind a disk */
	bool is_keyed;	   /* qd_table_is_keyed() */
	bool at_challenge; /* qd_table_starts_at_challenge() */
	uint64_t owners;
	uint8_t preferred[QD_OWNERS_MAX];
	struct qd_span retry_period;
	struct qd_span users_span; /* qd_table_users_spans() */
	struct qd_span failover_period;
	int64_t failover_threshold;
	uint64_t digest;   /* qd_table_start_digest() */
	uint32_t failback; /* a bit for each hour of the day that allows a failback */
	uint32_t number;   /* its index in the table, used in sets; QD_GROUPS_MAX: none */
	uint32_t priority;
	bool constrained;		 /* it has a constraint with another group */
	struct qd_groups_set apart;	 /* symmetric */
	struct qd_groups_set after;	 /* it runs only while these are online */
	struct qd_groups_set together;	 /* symmetric and transitive; includes itself */
	struct qd_groups_set alike;	 /* groups that share a class with it; symmetric */
	struct qd_groups_set related;	 /* indices in `slots` of all that it has a constraint with ... */
	struct qd_groups_set classmates; /* ... and of `alike`, which may be hundreds */
	struct qd_groups_set mates;	 /* indices in `order` of itself and its colocated groups */
	uint32_t random_seed;		 /* 0: the node with the fewest groups gets it */
	uint32_t farm;			 /* equal for all instances of a farm; 0: no farm */
	uint32_t level;			 /* the length of its longest chain of `after` */
	uint64_t joined;      /* nodes that have joined or were resumed, and may cause a failback */
	uint32_t maintenance; /* the node on which it is in maintenance; 0: none */
	enum qd_maintenance_end maintenance_end;
	bool repeats_order;	    /* the order to the runner is repeated, as after maintenance */
	uint64_t owner_known_epoch; /* the epoch of the last plan that named its owner, or none */
	/* at this node */
	enum qd_group_is is;
	uint64_t definition;	    /* `config` of the runner's table for it; 0: not reported */
	uint64_t down;		    /* resources of that definition reported as down, a bit each */
	uint64_t token;		    /* of the newest accepted decision */
	bool mine;		    /* it named this node */
	bool early;		    /* only for what is behind its disks */
	bool ordered;		    /* the runner was ordered to run it */
	uint64_t turn;		    /* of that order */
	uint64_t run_turn;	    /* of the last order to run or resume; 0: none */
	enum qd_group_pause pause;  /* by that order, or by the runner's report since */
	bool harmless;		    /* the runner reports that another node may start it */
	bool abandoned;		    /* the runner reports that no node has to wait for its stop */
	enum qd_disk_access access; /* as the runner reports */
	bool is_stray;		    /* what may run of it has come without an order, and so under no lease */
	bool yields;		    /* the runner reports that it has attempts left for a failed group */
	bool cannot_execute;	    /* the runner reports that of a program that it needs */
	uint64_t kept_epoch;	  /* in that view it has stayed here during a drain for a reset; 0: in none */
	bool was_stuck_elsewhere; /* and has not been online for QD_STABLE_MS since */
	bool to_evict;		  /* by the leader's last plan */
	bool evicted;		  /* the runner was ordered to evict it, and has not finished */
	uint64_t breaks;	  /* of the lease, when the decision was accepted */
	struct qd_mono halted_at; /* when its stop began, until it is harmless; else 0 */
	struct qd_span stop_took; /* how long that took the last time; for reports */
	enum qd_adoption adoption;
	bool offered;		    /* an earlier quorumd has started it; for the log, which clears it */
	struct qd_mono users_until; /* a shutdown waits so long for its dependent groups; else 0 */
	struct qd_mono banned_until;
	bool status_sent;	   /* `is` and `token` were sent to the leader */
	struct qd_group_msg shown; /* the leader's last plan for it, for reports */
	uint32_t move_to;	   /* by that plan, the target of a manual move; 0: none */
	uint64_t move_token;	   /* of the plan that named the target */
	bool current;		   /* that plan's reason is based on this node's table */
	uint64_t shown_config;	   /* of the leader's table for that plan */
	struct qd_group_plan plan;
	struct qd_failovers failovers;
	struct qd_bans bans;
};

/* What the last tick has seen and left, so that the next ones can be skipped. */
struct qd_groups_rest {
	struct qd_mono until; /* 0: the next tick is not skipped */
	uint64_t digest;
	struct qd_node_lease lease;
	uint64_t drained;
	uint32_t hour;
	bool stale;
};

struct qd_groups {
	uint32_t node_id;
	struct qd_groups_rest rest;
	uint64_t planned;      /* of the leader's table, if a plan has come in this step; else 0 */
	uint64_t config;       /* of the table */
	uint64_t shown_config; /* of the leader's table for the last plan */
	uint64_t drained;      /* nodes whose groups move away while they are paused */
	uint32_t hour;	       /* of the day, as this machine's clock shows it */
	bool stale;	       /* the configuration in force is newer than the table */
	uint64_t able;	       /* members of the last view that were not paused */
	bool seen;	       /* this node has been in a view */
	uint32_t count;
	uint64_t turn;		/* of the last order to the runner */
	bool probed;		/* nothing of an earlier start runs: the runner has probed every group */
	uint64_t first_epoch;	/* of the view that this node had installed when it began */
	uint64_t first_promise; /* the epoch that it had promised then; 0: nothing is adopted any more */
	struct qd_mono old_lease_end; /* W from then: no lease of an earlier start lasts longer */
	bool stepped;		      /* the two fields above are set */
	uint64_t newest; /* the newest accepted token of any group; a new group takes no older one */
	struct qd_node_lease lease; /* as of the last step */
	uint64_t led;		    /* epoch of everything in `plan`; 0: this node does not lead */
	uint64_t follows;	    /* the view that `status_sent` refers to */
	bool used_up;		    /* this view has no tokens left */
	uint32_t top;		    /* the most decisions about one group in this view */
	uint64_t spread;	    /* the configuration that members are to have ... */
	struct qd_mono spread_by;   /* ... and until when members with another one are waited for */
	uint64_t plan_due;	    /* members that get the whole plan ... */
	uint32_t plan_at;	    /* ... whose next part begins at this group ... */
	uint64_t plan_left;	    /* ... and is still to be sent to these */
	struct qd_mono round_at;
	uint32_t symptoms; /* for qd_node_has_symptoms() */
	bool is_stranded;  /* likewise */
	enum qd_reset_bar reset_bar;
	struct qd_mono reset_at;   /* from then on, if nothing bars it; 0: no stop is stuck */
	struct qd_mono drained_by; /* the drain for that has had its time; 0: there is none */
	uint64_t shown_breaks;	   /* of the lease, at the last plan */
	/* Ids of groups that are stopping here under a definition from before this start, which only the runner has. */
	uint32_t leftover_count;
	uint32_t leftovers[QD_GROUPS_MAX];
	struct qd_groups_set unreported;	   /* slots that a member has not reported, as of this tick */
	uint16_t loads[QD_NODES_MAX + 1];	   /* by node, during a tick: how many groups it owns */
	struct qd_mono next;			   /* something is due */
	uint16_t order[QD_GROUPS_MAX];		   /* slots, the most important first */
	struct qd_group_slot slots[QD_GROUPS_MAX]; /* by id */
};

/* No groups; nothing is known of what runs here. */
void qd_groups_init(struct qd_groups *g, uint32_t node_id);

/* Applies a new table from the next step on. Removed groups are stopped first, and keep their slots until then. False:
 * not all new groups fit yet; try again. */
bool qd_groups_configure(struct qd_groups *g, const struct qd_table *table);

/* Steps the node, and then its groups. Groups are inactive before qd_node_has_groups(). */
void qd_groups_step(struct qd_groups *g, struct qd_node *n, const struct qd_event *ev,
		    struct qd_actions *out);
struct qd_mono qd_groups_deadline(const struct qd_groups *g, const struct qd_node *n);

/* A restart of quorumd in place that was asked for. */
struct qd_restart {
	struct qd_mono asked;
	uint32_t group; /* it waits for the change of this one; 0: none */
};

/* When quorumd ends for it; QD_NEVER: not known yet. The next runner could not go on with a change, so that is completed
 * first, unless its stop is stuck. Then qd_node_restart_at() applies. */
struct qd_mono qd_groups_restart_at(const struct qd_groups *g, const struct qd_node *n,
				    struct qd_restart *restart);

/* What delays a node's shutdown while none of its groups is stopping. */
struct qd_holdup {
	uint32_t group;	       /* a group that is stuck or waits for its dependents; 0: none */
	struct qd_span within; /* the time that all remaining stops may take */
};
struct qd_holdup qd_groups_holdup(const struct qd_groups *g, const struct qd_table *table);

/* NULL: there is none. */
struct qd_group_slot *qd_groups_find(struct qd_groups *g, uint32_t id);
/* The index in `slots`, valid until the next qd_groups_configure(); `count`: there is none. */
uint32_t qd_groups_index(const struct qd_groups *g, uint32_t id);

/* The leader's reason, as this node shows it. The second step of `maintenance off` relies on it: a reason from before the first
 * one is QD_WHY_UNREPORTED. */
enum qd_group_why qd_groups_shown_why(const struct qd_groups *g, const struct qd_group_slot *s);

/* Its owner is missed, or its lease is waited for: there is time to prepare a start. */
bool qd_groups_awaits_takeover(const struct qd_groups *g, const struct qd_group_slot *s);

const char *qd_group_why_text(enum qd_group_why why);

#endif
