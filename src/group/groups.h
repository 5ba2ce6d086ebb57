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

/* Why a group is not online, or goes. */
enum qd_group_why {
	QD_WHY_NONE = 0,
	/* a member: it does not start it */
	QD_WHY_GAVE_UP,	    /* it failed there too often */
	QD_WHY_LEAVES,	    /* the node is shutting down */
	QD_WHY_OTHER,	    /* it does not know this group, or other groups than the leader */
	QD_WHY_OUT,	    /* its machine has to be reset first */
	QD_WHY_MAINTENANCE, /* in maintenance: it runs on a node, or may, and is left alone */
	/* the leader: it is nowhere */
	QD_WHY_UNREPORTED, /* not every member has said yet what it runs */
	QD_WHY_BEHIND,	   /* the leader does not have the newest configuration yet */
	QD_WHY_OUTSIDE,	   /* a node that is not here may still run it */
	QD_WHY_NOT_WANTED, /* by the configuration */
	QD_WHY_NOBODY,	   /* no node that may run it is here */
	QD_WHY_FAILED,	   /* all of those gave it up */
	QD_WHY_MOVES,	   /* it stops where it was */
	QD_WHY_APART,	   /* wherever it may run is one that it must not run beside */
	QD_WHY_ROOM,	   /* others stop first where it goes; it may run elsewhere meanwhile */
	QD_WHY_AFTER,	   /* one that it runs after is not online */
	QD_WHY_USED,	   /* those that run after it stop first */
	QD_WHY_TOGETHER, /* not where the others are; of one that runs: it is there because one of them failed elsewhere */
	QD_WHY_HELD,  /* it failed over too often */
	QD_WHY_EARLY, /* of one that belongs to a node: only what is behind its disks starts there */
	QD_WHY_COUNT,
};

/* It is nowhere until retry_period is over, or a person resets it. */
static inline bool qd_group_is_given_up(enum qd_group_why why)
{
	return why == QD_WHY_FAILED || why == QD_WHY_HELD;
}

/* Whether those that a group is together with have moved while it ran nowhere. They do that once for it. */
enum qd_pull {
	QD_PULL_NONE = 0,
	QD_PULL_MOVING,
	QD_PULL_SPENT,
};

/* A leader's knowledge of a group, all of it learnt under its epoch. */
struct qd_group_plan {
	uint64_t reported;    /* members that have said it */
	uint64_t may_run;     /* members at which something of it may run */
	uint64_t stuck;	      /* those of them that cannot stop it */
	uint64_t banned;      /* members that do not start it */
	uint64_t gave_up;     /* because it failed there */
	uint64_t other;	      /* because they have another configuration */
	uint64_t maintained;  /* they leave it alone */
	uint64_t online;      /* all of it is, there, or all that has not failed for good */
	uint64_t whole;	      /* those of them at which nothing has */
	uint64_t waits;	      /* it is started in part there, and goes on by a new decision */
	uint64_t cleared;     /* an operator has reset that; it holds until they are named again */
	uint64_t said_failed; /* members whose last word was that they gave it up */
	uint64_t reads;	      /* members whose access to its data disks is steady */
	uint64_t lost;	      /* and those that have lost them */
	uint64_t unaware; /* members that have not answered the last decision, which a person has asked for */
	uint64_t claim;	  /* the highest token under which a member runs it ... */
	uint32_t claimer; /* ... and which one */
	bool early;	  /* that start, or the one decided since, is only of what is behind its disks */
	uint32_t node;	  /* it belongs there; 0: nowhere */
	uint32_t target;  /* it goes there as soon as there is room: less important ones make it */
	bool blocked;	  /* one that it runs after has no place: nobody makes room */
	bool leaves;	  /* as soon as those that run after it have stopped */
	bool left_behind; /* those that it is to be together with have gone on without it */
	enum qd_pull pull;
	uint32_t back;	  /* it ran there until one stopped that it runs after */
	uint64_t decided; /* number of that decision; 0: none yet */
	uint64_t named;	  /* number of the last one that named a node ... */
	uint32_t named_node;
	bool heard;	 /* that one has taken it */
	uint32_t count;	 /* of decisions */
	bool inside;	 /* it has run at a member, so at nobody outside */
	uint32_t moving; /* an operator wants it elsewhere: at this node; QD_ANYWHERE */
	uint64_t left;	 /* members that it was moved away from by hand */
	uint32_t from;	 /* it failed there, or with that node; 0: it begins anew */
	/* for people */
	uint64_t shuts_down; /* members that have said so */
	struct qd_move_reason
		move_reason; /* of the last stop that was decided, until the next decision that names a node */
};

/* What this node has counted while it led, over all its views. */
struct qd_failovers {
	uint32_t count;
	bool held;	      /* they were too many: it starts nowhere */
	struct qd_mono until; /* then all this is forgotten */
	uint64_t nodes;	      /* that gave it up */
	uint64_t lifted;      /* and have said since that the cause is gone */
};

enum { QD_STABLE_MS = 60000 }; /* online for so long: earlier failures were not the group's own */

/* What every node keeps of the leader's words: any of them may lead later. */
struct qd_bans {
	uint64_t stale; /* nodes since whose last attempt the group has been well elsewhere */
	uint32_t last;	/* it runs there, or it is not known yet how it has ended there */
	bool online;
	struct qd_mono stable_at;
};

#define QD_ANYWHERE UINT32_MAX

struct qd_group_slot {
	uint32_t id;
	bool known; /* the configuration has it; else it is here until it is offline */
	/* by the configuration */
	bool wanted;
	bool suspends; /* all of it can be suspended */
	bool recovers; /* something of it is behind a disk */
	uint64_t owners;
	uint8_t preferred[QD_OWNERS_MAX];
	struct qd_span retry_period;
	struct qd_span failover_period;
	int64_t failover_threshold;
	uint64_t digest;   /* qd_table_start_digest() */
	uint32_t failback; /* hours of the day, a bit each, in which it goes back to a better owner */
	uint32_t number;   /* its place in the table, by which others name it; QD_GROUPS_MAX: it has none */
	uint32_t priority;
	bool related;		       /* to any other group */
	struct qd_groups_set apart;    /* the other one says the same */
	struct qd_groups_set after;    /* it runs only while these are online */
	struct qd_groups_set together; /* all of them say the same, and name themselves, too */
	struct qd_groups_set alike;    /* of one class with it; they say the same */
	uint32_t random_seed;	       /* 0: who has the fewest groups gets it */
	uint32_t farm;		       /* the same number for all instances of one; 0: it is none */
	uint32_t level;		       /* longest way from one to the next of those */
	uint64_t came;		       /* nodes since it was decided about last */
	uint32_t maintenance;  /* in maintenance on this node: left alone, with or without a lease; 0: none */
	bool maintenance_ends; /* that node takes it over again; the others wait until it has */
	bool again;	       /* the runner is told anew whether it runs: it was left alone until now */
	bool waits;	       /* that node is this one, and does not know yet by which right it runs */
	bool returns;	       /* the same, and its runner has not answered the order that takes it back */
	uint64_t sure;	       /* epoch under which it was told last where the group belongs */
	/* at this node */
	enum qd_group_is is;
	uint64_t definition; /* `config` of the table by which the runner handles it; 0: it has not said so */
	uint64_t down;	     /* resources of that definition that it has said are not running, a bit each */
	uint64_t token;	     /* of the newest decision that was taken */
	bool mine;	     /* it named this node */
	bool early;	     /* for what is behind its disks alone */
	bool ordered;	     /* the runner was told to run it */
	uint64_t turn;	     /* of that order */
	uint64_t run_turn;   /* of the last order to run or resume; 0: none */
	enum qd_group_pause pause;  /* by that order, or by the runner's word since */
	bool harmless;		    /* by the runner's word: another node may start it */
	bool abandoned;		    /* the same: it is stuck, and nobody has to wait for that */
	enum qd_disk_access access; /* the same */
	bool to_evict;		    /* by the leader's last word */
	bool evicted;		    /* the runner was told so, and has not said otherwise since */
	uint64_t breaks;	    /* of the lease, when it was named */
	struct qd_mono halted_at;   /* while it was online, and it is not harmless yet; 0 */
	struct qd_span stop_took;   /* from there until it was, the last time; for people */
	bool reported;		    /* the runner has said how it is */
	bool inherited;		    /* with a lease that an earlier quorumd has given */
	bool covered;		    /* it has left it stopping, under a lease that nobody has seen end */
	bool offered;		    /* an earlier quorumd has started it; for the log, which clears it */
	struct qd_mono banned_until;
	bool told;		   /* the leader knows `is` and `token`, unless it was lost */
	struct qd_group_msg shown; /* the leader's last word about it, for people */
	uint32_t move_to;	   /* by that word it stops to go to this node, as a person wants; 0 */
	uint64_t move_token;	   /* of the word that has said so */
	bool current;		   /* its reason is by the table that this node has */
	struct qd_group_plan plan;
	struct qd_failovers failovers;
	struct qd_bans bans;
};

struct qd_groups {
	uint32_t node_id;
	uint64_t config;  /* of the table */
	uint64_t planned; /* of the leader's table, if a plan has come in this step; else 0 */
	uint64_t drained; /* nodes whose groups go elsewhere while they are paused */
	uint32_t hour;	  /* of the day, as this machine's clock shows it */
	bool stale;	  /* a newer configuration is in force than the one that these groups are of */
	uint64_t able;	  /* members of the last view that were not paused */
	bool seen;	  /* there was one */
	uint32_t count;
	uint64_t turn;	      /* of the last order to the runner */
	bool probed;	      /* nothing of an earlier start runs: the runner has looked at every group */
	uint64_t first_epoch; /* of the view that this node had installed when it began */
	struct qd_mono old_lease_end; /* W from then: no lease of an earlier start lasts longer */
	bool stepped;		      /* that is known */
	uint64_t newest; /* decision about any group that was taken: one that comes anew takes no older one */
	struct qd_node_lease lease; /* as it was looked at last */
	uint64_t led;		    /* epoch of everything in `plan`; 0: this node does not lead */
	uint64_t follows;	    /* the view whose leader `told` is about */
	bool used_up;		    /* it needs the numbers of another one */
	uint32_t top;		    /* the most decisions about one group in this view */
	uint64_t spread;	    /* the configuration that members are to have ... */
	struct qd_mono spread_by;   /* ... which those that have another one are waited for until then */
	uint64_t plan_due;	    /* members that are to hear the whole plan ... */
	uint32_t plan_at;	    /* ... which is said from this group on ... */
	uint64_t plan_left;	    /* ... to these */
	struct qd_mono round_at;
	/* Ids of groups that stop here by a definition from before this start, which only the runner has. */
	uint32_t leftover_count;
	uint32_t leftovers[QD_GROUPS_MAX];
	struct qd_mono next;			   /* something is due */
	uint16_t order[QD_GROUPS_MAX];		   /* slots, the most important first */
	struct qd_group_slot slots[QD_GROUPS_MAX]; /* by id */
};

/* No groups; nothing is known of what runs here. */
void qd_groups_init(struct qd_groups *g, uint32_t node_id);

/* These are the groups from now on. Those that go are stopped first; while they do, there may be no room for all new ones:
 * false, then try again. The next step looks at them. */
bool qd_groups_configure(struct qd_groups *g, const struct qd_table *table);

/* A step of the node, and what follows from it for its groups. Nothing comes of it before qd_node_has_groups(). */
void qd_groups_step(struct qd_groups *g, struct qd_node *n, const struct qd_event *ev,
		    struct qd_actions *out);
struct qd_mono qd_groups_deadline(const struct qd_groups *g, const struct qd_node *n);

/* What keeps a node from leaving while none of its groups is on its way down any more. */
struct qd_holdup {
	uint32_t group;	       /* id of one that is stuck, or waits for those that run after it; 0: none */
	struct qd_span within; /* all that still runs here should have stopped */
};
struct qd_holdup qd_groups_holdup(const struct qd_groups *g, const struct qd_table *table);

/* NULL: there is none. */
struct qd_group_slot *qd_groups_find(struct qd_groups *g, uint32_t id);
/* In slots, until the next qd_groups_configure(); count: there is none. */
uint32_t qd_groups_index(const struct qd_groups *g, uint32_t id);

/* The leader's reason, as this node shows it. The second step of `maintenance off` relies on it: a reason from before the first
 * one is QD_WHY_UNREPORTED. */
enum qd_group_why qd_groups_shown_why(const struct qd_groups *g, const struct qd_group_slot *s);

const char *qd_group_why_text(enum qd_group_why why);

#endif
