/* SPDX-License-Identifier: Apache-2.0 */
/* Groups on the machines of the simulated world: the lifecycle that quorum-runner has, too, with simulated agents below it.
 * Part of sim/sim.h. */
#ifndef QD_SIM_SUPERVISOR_H
#define QD_SIM_SUPERVISOR_H

#include "group/change.h"
#include "group/stall.h"

enum {
	SIM_GROUPS_MAX = 200,
	SIM_FEW_GROUPS = 4,   /* at most, unless a number was asked for; */
	SIM_MORE_GROUPS = 40, /* in one seed of 32 */
	SIM_RELATED_MAX = 20, /* the instances of a farm and the next four may depend on each other */
	SIM_PARTS_MAX = 9,    /* resources of one */
	SIM_ALL_PARTS = 1674, /* of SIM_GROUPS_MAX groups */
	SIM_FEW_PARTS = 3,
	SIM_FATAL_STATUS = 99, /* of an agent, where a rule names it: the group is given up at once */
	SIM_TABLE_BYTES = 1 << 19,
	SIM_FAILED_MIN_S = 20,
	SIM_FAILED_MAX_S = 120, /* a node that gave one up is not chosen for so long at most */
	SIM_BODIES_MAX = 250,	/* bodies of configurations in one run: one bit each in a store */
};

/* One resource. */
struct sim_part {
	enum qd_resource_do busy;
	uint64_t done_at; /* local; SIM_NEVER: it hangs until it is killed */
	bool fails;
	bool lies; /* and says that it went well */
	bool waits;
	uint64_t again_at; /* local; not started before, since it waited */
	bool hangs;	   /* its checks do */
	bool unforked;	   /* this one */
	bool innocent;	   /* the machine stalled when it began, and there were others to tell that by */
	uint32_t changes;  /* of sim_blame then */
	bool runs;
	bool remnant;	/* of a group that an earlier runner was stopping */
	bool suspended; /* frozen, or taken away; or it hangs in the kernel with SIGKILL pending */
	bool stuck;	/* its process hangs in the kernel: only the machine's end ends it */
};

struct sim_instance {
	uint64_t turn; /* of the last order that was obeyed */
	uint64_t token;
	uint64_t fence;	       /* the token with which its first resource was started */
	enum qd_group_is told; /* QD_GROUP_IS_COUNT: nothing yet */
	uint32_t told_flags;
	uint64_t told_turn, told_definition;
	uint64_t definition;   /* digest of the text that the runner handles it by */
	bool shared;	       /* by that its first resource is the one that texts give from group to group */
	bool token_is_old;     /* it has gained the disk since its last order to start */
	bool armed;	       /* started, and not proved to be harmless */
	bool overdue;	       /* and still so when its lease gave no more time */
	uint64_t harmless_by;  /* local; 0: that is not asked for */
	uint64_t breaks;       /* of its node's right, at its start */
	uint64_t epoch;	       /* of the last lease that it ran by */
	uint64_t maintained_t; /* it was in maintenance last, by this machine's table; 0: never */
	uint64_t removed_t;    /* that did not have it; the same */
	uint64_t offered;      /* that, when the runner of an earlier quorumd handed it on */
	bool inherited;	       /* handed on, and no lease has come since */
	struct qd_action held; /* the newest order, while the runner of an earlier quorumd has the groups */
	struct qd_action queued;  /* the newest order, while there is no runner */
	struct qd_action waiting; /* an order to start, until it has stopped by its former definition */
	uint64_t forced_turn; /* of the last order that was queued while its node had to stop everything */
	struct qd_lifecycle lifecycle;
	struct sim_part parts[SIM_PARTS_MAX];
};

struct sim_blame {
	struct qd_stall stall;
	uint64_t stalled_until; /* local */
	uint64_t probe_at;
	uint32_t changes; /* of what can be checked */
};

struct sim_data_paths {
	struct qd_disk_watch watch; /* of all groups with disks */
	uint64_t report_at;	    /* local */
	bool answers;		    /* to the read that is under way */
	uint64_t silent_until_t;
	uint64_t lost_t; /* they were classified so last; 0: never */
};

/* quorum-runner of one machine. */
struct sim_supervisor {
	bool on;	       /* it has looked at its groups */
	bool alone;	       /* its quorumd is gone: it stops everything, and a later one waits for that */
	bool over;	       /* the end of that was seen */
	bool hurried;	       /* since then */
	bool leased;	       /* a lease was told since it began */
	bool awaits;	       /* alone, it keeps its groups for the next one instead */
	bool gone;	       /* with its spare: the machine is reset at replaced_t */
	uint64_t epoch;	       /* of the lease */
	uint64_t replaced_t;   /* it is dead or hangs until then; 0: it is not */
	struct qd_lease right; /* of its quorumd, when that ended */
	struct qd_action queued_lease;
	uint64_t said_t;     /* its last report comes then: none overtakes another */
	uint64_t begin_stop; /* local */
	uint64_t stopped_by;
	uint64_t next_t; /* true time of the next tick */
	uint64_t dog_t;	 /* true time at which the watchdog resets the machine */
	struct sim_blame blame;
	struct sim_data_paths paths;
	struct sim_instance *list; /* by group */
};

/* What goes from group to group. */
enum sim_thing { SIM_THING_ADDRESS, SIM_THING_DISK, SIM_THING_COUNT };

/* What a configuration says of groups, beyond what all of a run say. */
struct sim_text {
	uint8_t lacks;				  /* 1: the last group; 2: the one before it */
	uint8_t off;				  /* the group that a person has stopped, and 1 */
	uint8_t holders[SIM_THING_COUNT][2];	  /* groups, and 1, whose first resource is that */
	uint8_t kept[SIM_GROUPS_MAX];		  /* as in the table */
	uint8_t maintenance_ends[SIM_GROUPS_MAX]; /* the same */
};

/* Texts on one node, by number. */
struct sim_reader {
	uint32_t in_force; /* quorumd knows it to be in its store */
	uint32_t reads;	   /* while it is busy */
	uint32_t applied;  /* its table is of this one */
	uint32_t held;	   /* it begins a maintenance, and waits until it is agreed */
	bool busy, holds;
	uint32_t used[SIM_BODIES_MAX]; /* digests of those that this process has applied; else 0 */
};

/* By group, a bit for each other one. */
struct sim_constraints {
	bool on;
	uint16_t priority[SIM_RELATED_MAX];
	uint32_t apart[SIM_RELATED_MAX];
	uint32_t together;		   /* these are */
	uint32_t after[SIM_RELATED_MAX];   /* those that are no instances */
	uint32_t after_farm;		   /* these run after the farm, also without --after-farm */
	uint64_t online_t[SIM_GROUPS_MAX]; /* it was online last; 0: never */
};

/* The last order to start a group. */
struct sim_start {
	uint64_t t, incarnation, epoch;
	uint32_t machine, life;
};

/* What has happened to a group in this run that may move it. */
struct sim_moves {
	bool moved, reset; /* by hand; a stop by hand is a move */
	bool removed, maintained;
	uint64_t failed_t; /* the node that started it last gave it up */
	int64_t failover_threshold;
};

/* A move whose source has died, after all others had heard of the stop. */
struct sim_sent {
	uint32_t group, to; /* to 0: there is none */
	bool due;	    /* else the source lives yet */
	uint32_t source;    /* its machine */
	uint64_t token, t;  /* of the decision to stop it */
	uint64_t views;	    /* that were led before the death */
	uint32_t bodies;
};

/* SIM_THING_DISK. */
struct sim_shared_disk {
	uint64_t token, epoch; /* of its last start */
	uint32_t group;
	uint64_t decided_before
		[SIM_GROUPS_MAX]; /* starts up to this token may be refused (docs/internals/scheduler.md, rule 16) */
};

enum sim_edit {
	SIM_EDIT_NONE,
	SIM_EDIT_TAKE,	 /* the group's thing from whoever has it */
	SIM_EDIT_GIVE,	 /* to the group alone */
	SIM_EDIT_SHARE,	 /* to the group as well */
	SIM_EDIT_REMOVE, /* the group */
	SIM_EDIT_ADD,
	SIM_EDIT_RENAME, /* the group takes the place of its twin */
	SIM_EDIT_NODE,	 /* the node is removed */
};

/* What an operator asks for until it is taken. */
struct sim_wish {
	enum sim_edit what, then;
	uint32_t which, then_which;
	uint64_t until_t;
};

/* What all configurations of a run have in common. */
struct sim_groups {
	uint32_t count;	    /* 0: there are none */
	uint32_t instances; /* the first so many are a farm: group 0 on node 1, and so on */
	bool twins;	    /* the last two are one service under two names, and related to no group */
	struct sim_wish wish;
	struct sim_sent sent;
	struct sim_shared_disk disk;
	uint32_t parts[SIM_GROUPS_MAX];
	struct sim_start start[SIM_GROUPS_MAX];
	struct sim_moves reasons[SIM_GROUPS_MAX];
	bool suspends[SIM_GROUPS_MAX];		 /* all its resources can be */
	uint64_t slow_t;			 /* the last slow stop is over by then */
	uint64_t drained;			 /* nodes that ever were */
	bool clock_stood;			 /* of some machine: a group may have run twice */
	uint64_t outage_until_t[SIM_GROUPS_MAX]; /* of what it needs on every machine */
	uint32_t ids[SIM_GROUPS_MAX];
	uint64_t owners[SIM_GROUPS_MAX];
	uint32_t failback[SIM_GROUPS_MAX]; /* as in the table */
	struct sim_constraints relations;
	bool drains; /* a paused node's groups go elsewhere */
	/* what the invariants remember */
	uint64_t token[SIM_GROUPS_MAX];	     /* the highest that was started */
	uint64_t online_t[SIM_GROUPS_MAX];   /* online without a break since then; SIM_NEVER: it is not */
	uint32_t machine[SIM_GROUPS_MAX];    /* where */
	uint64_t failed_t[SIM_GROUPS_MAX];   /* when a node gave it up last */
	uint32_t agreed;		     /* the last configuration that a person was told is in force */
	uint32_t started_by[SIM_GROUPS_MAX]; /* the last in which a person wanted it to run */
	bool stopped[SIM_GROUPS_MAX];	     /* a leader has said so since */
	uint64_t starts;
	uint64_t moves;
};

struct sim;
struct sim_machine;

/* --- supervisor.c, for adoption.c and texts.c */
void supervisor_configure(struct sim *s, struct sim_machine *m, const struct sim_text *old);
void supervisor_settle(struct sim *s, struct sim_machine *m, uint32_t group);
void supervisor_take_asks(struct sim *s, struct sim_machine *m, uint32_t group);
void supervisor_begin_group(struct sim *s, struct sim_machine *m, uint32_t group);
uint32_t supervisor_group_of(const struct sim *s, uint32_t id);
bool supervisor_in_maintenance(const struct sim *s, const struct sim_machine *m, uint32_t group);

/* --- adoption.c: groups that outlive their runner or their quorumd */
void adoption_runner_lost(struct sim *s, struct sim_machine *m);
void adoption_queue(struct sim *s, struct sim_machine *m, const struct qd_action *a);
void adoption_deliver(struct sim *s, struct sim_machine *m, struct qd_action *queued);
void adoption_replace(struct sim *s, struct sim_machine *m); /* at replaced_t */
void adoption_note_epoch(struct sim_supervisor *w, struct sim_instance *work);
void adoption_check_lease(struct sim *s, struct sim_machine *m); /* a later one comes */
void adoption_trap(struct sim *s,
		   struct sim_machine *m); /* a view is in its store, and it does not know that yet */
bool adoption_is_awaited(const struct sim *s, const struct sim_machine *m);
bool adoption_is_blocked(const struct sim *s, struct sim_machine *m); /* by a stuck group that is not taken */
void adoption_hand_over(struct sim *s, struct sim_machine *m);	      /* if that can be now */

/* --- supervisor_table.c */
void supervisor_set_up(struct sim *s);

/* --- texts.c: how a configuration becomes a node's table */
const struct sim_text *texts_in_force(const struct sim *s, const struct sim_machine *m);
const struct sim_text *texts_applied(const struct sim *s, const struct sim_machine *m);
bool texts_has_group(const struct sim *s, const struct sim_text *text, uint32_t group);
void texts_process_starts(struct sim *s, struct sim_machine *m);
void texts_durable(struct sim *s, struct sim_machine *m, uint32_t body); /* before the core hears of it */
void texts_read(struct sim *s, struct sim_machine *m);			 /* SIM_EV_GROUPS */
void texts_stepped(struct sim *s, struct sim_machine *m);
bool texts_are_stale(const struct sim_machine *m);
uint64_t texts_applied_digest(const struct sim_machine *m);
/* By that leader and its members; `old` and `fresh` of the proposal are set here. */
bool texts_are_refused(struct sim *s, struct sim_machine *m, const struct sim_text *fresh,
		       struct qd_proposal p);

/* --- definitions.c: a resource that goes from group to group */
enum sim_thing definitions_thing(const struct sim *s, uint32_t group); /* which it may be given */
bool definitions_has(const struct sim *s, const struct sim_text *text, uint32_t group);
void definitions_resume_starts(struct sim *s, struct sim_machine *m);
void definitions_begin(struct sim *s, struct sim_machine *m,
		       uint32_t group); /* a runner has no earlier one */
/* Its runner takes the newest definition if it can; else the group is stopped for that. */
void definitions_follow(struct sim *s, struct sim_machine *m, uint32_t group);
bool definitions_differ(const struct sim *s, const struct sim_machine *m, uint32_t group);
void definitions_check(struct sim *s, const struct sim_machine *m, uint32_t group); /* G20 */
/* Its first resource starts. False: that is the disk, which refuses the token. */
bool definitions_take_disk(struct sim *s, const struct sim_machine *m, uint32_t group);
void definitions_excuse(struct sim *s, uint32_t group, uint64_t token);

/* --- edits.c: an operator who changes groups and removes nodes */
bool edits_submit(struct sim *s, struct sim_machine *at, const struct sim_text *text);
void edits_poll(struct sim *s, struct sim_machine *at);
void edits_nudge(struct sim *s); /* the answer may be another one now */
void edits_ask_again(struct sim *s);
void edits_check_removal(struct sim *s, const struct sim_machine *leader,
			 uint64_t nodes); /* it lets these stay */

/* --- cluster_fault.c: at a chosen moment, in seeds that have such faults */
void cluster_trap_cut(struct sim *s, struct sim_machine *m);
void cluster_trap_restart(struct sim *s, struct sim_machine *m);

/* --- operator.c */
/* Other groups, asked for there. `off`: as in struct qd_proposal. False: no leader has begun that change. */
bool operator_submit(struct sim *s, struct sim_machine *at, const struct sim_text *text, uint32_t off);
bool operator_remove(struct sim *s, struct sim_machine *at, uint32_t node);
bool operator_restores(const struct sim *s); /* in this seed: all stores, before it forces */

/* --- maintain.c */
void maintain_set_up(struct sim *s);
void maintain_poll(struct sim *s); /* SIM_EV_MAINTAIN */
bool maintain_keeps_any(const struct sim *s, const struct sim_text *text, uint32_t node);

/* --- constraints.c: groups among each other */
void constraints_draw(struct sim *s);
void constraints_fill(const struct sim *s, struct qd_table_group *groups, uint32_t count);
void constraints_note(struct sim *s, uint32_t group); /* it may be online no more */
struct qd_ties constraints_ties(const struct sim *s, uint32_t group);
/* By group: adds those that may be stopped because these stop or start. */
void constraints_spread(const struct sim *s, bool *disturbed);
/* Its start may have to wait for another group, or find no room. */
bool constraints_may_delay(const struct sim *s, uint32_t group, const bool *disturbed);
void constraints_check(struct sim *s, const struct sim_machine *m,
		       uint32_t group); /* some of it starts there */

/* --- suspension.c: watchdogs, slow stops, and what the end of a lease does */
bool suspension_has_watchdog(const struct sim *s, const struct sim_machine *m);
void suspension_draw(struct sim *s, uint32_t group);
uint64_t suspension_stop_time(struct sim *s, const struct qd_resource_rule *rule, uint64_t usual_ns);
/* Others can notice it. */
bool suspension_acts(const struct sim *s, const struct sim_machine *m, uint32_t group, uint32_t part);
/* It may act beside another start. */
bool suspension_excuses(const struct sim *s, const struct sim_machine *m, uint32_t group);
/* A process of it hangs in the kernel there; `for_all`: so that no other node can start it, either. */
bool suspension_is_stuck(const struct sim *s, const struct sim_machine *m, uint32_t group, bool for_all);
void suspension_check_wakes(struct sim *s, const struct sim_machine *m, uint32_t group);
void suspension_check_lapse(struct sim *s, struct sim_machine *m, uint32_t group);
void suspension_check_harmless(struct sim *s, struct sim_machine *m, uint32_t group);
void suspension_check_halt(struct sim *s, const struct sim_machine *m, uint32_t group);

/* --- agents.c: what the lifecycle asks for takes its time, fails, hangs */
void agents_ask(struct sim *s, struct sim_machine *m, uint32_t group, const struct qd_resource_ask *ask);
/* Its time has come: the lifecycle is told. */
void agents_finish(struct sim *s, struct sim_machine *m, uint32_t group, uint32_t part);
void agents_set_runs(struct sim *s, struct sim_machine *m, uint32_t group, uint32_t part, bool runs);
/* False: the runner is not told, and a check finds it. */
bool agents_crash(struct sim *s, struct sim_machine *m, uint32_t group, uint32_t part);
/* --- supervisor.c: G1 */
void supervisor_check_one(struct sim *s, const struct sim_machine *m, uint32_t group);

/* --- blame.c: whose fault a failure is */
void blame_ask(struct sim *s, struct sim_machine *m, uint32_t group, uint32_t part); /* it has begun */
void blame_answer(struct sim *s, struct sim_machine *m, uint32_t group, uint32_t part,
		  struct qd_fault *fault);
bool blame_asks(const struct sim *s, const struct sim_machine *m, uint32_t group); /* its runner does */
void blame_tick(struct sim *s, struct sim_machine *m);
uint64_t blame_deadline(const struct sim *s, const struct sim_machine *m); /* local */

/* --- data_paths.c: data disks that do not answer */
bool data_paths_has_disk(const struct sim *s, uint32_t group);
void data_paths_cut(struct sim *s, struct sim_machine *m, uint64_t span_ns);
void data_paths_pause(struct sim *s, uint64_t span_ns);
void data_paths_tick(struct sim *s, struct sim_machine *m);
uint64_t data_paths_deadline(const struct sim *s, const struct sim_machine *m); /* local */
enum qd_disk_access data_paths_access(const struct sim *s, const struct sim_machine *m, uint32_t group);
void data_paths_delay(struct sim *s, struct sim_machine *m, uint32_t group, uint32_t part); /* after an ask */
bool data_paths_were_lost(const struct sim *s, const struct sim_machine *m, uint32_t group);

/* --- moves.c: why groups move */
void moves_order(struct sim *s, struct qd_event *ev); /* one is drawn */
void moves_note_failed(struct sim *s, const struct sim_machine *m,
		       uint32_t group); /* its quorumd is told so */
void moves_note_table(struct sim *s, struct sim_machine *m, const struct qd_table *table);
void moves_note_queued(struct sim *s, struct sim_machine *m, uint32_t group, const struct qd_action *a);
void moves_check_stop(struct sim *s, const struct sim_machine *m, uint32_t group);
void moves_by_hand(struct sim *s, struct sim_machine *at); /* of some group, to some other node */
bool moves_is_watched(const struct sim *s);		   /* the operator waits to see where it goes */
void moves_note_death(struct sim *s, const struct sim_machine *m);
void moves_check_target(struct sim *s, struct sim_machine *m); /* after a step */
void moves_check_start(struct sim *s, const struct sim_machine *m, uint32_t group);

/* --- wanted.c: groups that a person stops and starts */
void wanted_draw(struct sim *s, struct sim_text *text); /* of the next configuration */
void wanted_force(struct sim *s);
void wanted_check_start(struct sim *s, const struct sim_machine *m, uint32_t group);
void wanted_check_said(struct sim *s, struct sim_machine *m);

#endif
