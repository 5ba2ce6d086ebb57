/* SPDX-License-Identifier: Apache-2.0 */
/* Groups in the simulated world. Part of sim/sim.h. */
#ifndef QD_SIM_SUPERVISOR_H
#define QD_SIM_SUPERVISOR_H

#include "group/change.h"
#include "sim/judge.h"
#include "sim/processes.h"
#include "sim/runners.h"

enum {
	SIM_GROUPS_MAX = 200,
	SIM_FEW_GROUPS = 4,   /* at most, unless a number was asked for; */
	SIM_MORE_GROUPS = 40, /* in one seed of 32 */
	SIM_RELATED_MAX = 20, /* the instances of a farm and the next four may depend on each other */
	SIM_PARTS_MAX = 9,    /* resources of one */
	SIM_ALL_PARTS = 1674, /* of SIM_GROUPS_MAX groups */
	SIM_FEW_PARTS = 3,
	SIM_TASKS_MAX = 4 * SIM_ALL_PARTS, /* of one machine */
	SIM_FATAL_STATUS = 99, /* of an agent, where a rule names it: the group is given up at once */
	SIM_TABLE_BYTES = 1 << 19,
	SIM_FAILED_MIN_S = 20,
	SIM_FAILED_MAX_S = 120, /* a node that gave one up is not chosen for so long at most */
	SIM_BODIES_MAX = 250,	/* bodies of configurations in one run: one bit each in a store */
};

/* One group on one machine. */
struct sim_copy {
	struct sim_scope scopes[SIM_PARTS_MAX];
	struct qd_definition *noted; /* qd_machine_note_definition() */

	/* as the runner with the lock had it last */
	bool is_armed;	      /* started, and not proved to be harmless */
	bool is_overdue;      /* and still so when its lease gave no more time */
	bool is_challenged;   /* and still so when another node could start it at the challenge */
	uint64_t stuck_by;    /* local; the end of that time, if its runner has left it stuck; else 0 */
	bool is_meant;	      /* to serve */
	bool has_shared;      /* its first resource is the one that goes from group to group */
	uint64_t gained_with; /* the token that it had when that became so, while it ran; 0: none */

	/* what the checks remember */
	uint32_t life;		/* of the quorumd that has ordered or adopted it last */
	uint64_t ordered_token; /* of the last order to start it */
	uint64_t ordered_turn;
	uint64_t token;		/* that a resource was started with last, */
	uint64_t fence;		/* and its first one */
	uint64_t breaks;	/* of its node's lease, at its start */
	uint64_t thaw_at;	/* local; of a thaw by somebody else, or of the check after it; 0: none */
	uint64_t cleared_epoch; /* of the last takeover that has had a standby probe made, */
	uint64_t cleared_until; /* local; and the end of that answer */
	uint32_t thawed_part;
	uint32_t thawed_under; /* that runner */
	uint64_t harmless_by;  /* local; 0: that is not asked for */
	uint64_t taken_t;  /* since then its suspended disk could show its runner a takeover; 0: it cannot */
	bool is_suspended; /* as its quorumd has it; and the configuration when that began: */
	uint64_t lapsed_version;
	uint8_t lapsed_digest[QD_DIGEST_BYTES];
	bool is_inherited;     /* handed on, and no lease has come since */
	bool is_whole;	       /* online, and nothing of it was ended since */
	bool is_unsuspended;   /* since then it had to be suspended, and could not be */
	bool was_interrupted;  /* since then a runner has found it in a change that it could not go on with */
	uint64_t lapsed_t;     /* since then its lease has ended; 0: it has not. These are all 0 for never: */
	uint64_t resumed_t;    /* it was told to resume, and no start was ordered since */
	uint64_t sound_t;      /* it has become online, or was resumed */
	uint64_t blamed_t;     /* it has failed by a check that its machine has held up */
	uint64_t disks_lost_t; /* its runner has said that they are lost, or are back */
	uint32_t
		link_told_in; /* the runner that had probed it when its link went, and has not run it since */
	uint64_t untrue_t;    /* since then this node shows the opposite of what the group does */
	uint64_t maintained_t; /* it was in maintenance last, by this machine's table */
	uint64_t removed_t;    /* that did not have it */
};

struct sim_blame {
	uint64_t stalled_until; /* local, as the next two */
	uint64_t no_forks_until;
	uint64_t probe_at;
	uint64_t outage_until_t; /* all its programs are missing */
	uint64_t hindered_t;	 /* a check was held up, or not forked */
	uint32_t changes;	 /* of what can be checked */
};

struct sim_data_paths {
	uint64_t report_at; /* local */
	bool answers;	    /* to the read that is under way */
	uint64_t silent_until_t;
	uint64_t stutters_until_t; /* they answer single reads, between short pauses */
	uint64_t stalled_until_t;  /* the prober has not reported, or not for long enough */
};

/* The last time that a machine had no carrier for its addresses. */
struct sim_link {
	uint64_t since_t; /* 0: never */
	uint64_t until_t;
	bool is_alone;
};

/* The last time that processes of a machine waited for memory. */
struct sim_memory {
	uint64_t since_t; /* 0: never */
	uint64_t until_t;
	uint64_t earlier_ns; /* that they have waited before */
	bool is_alone;
	bool is_of_cgroup; /* the machine itself has enough */
};

/* The last time that a machine could load no program. */
struct sim_system_disk {
	uint64_t until_t; /* 0: never */
	bool hangs;
};

/* The groups of one machine. All but the end of it is cleared when that goes down. */
struct sim_supervisor {
	struct qd_machine *holder; /* of the instance lock, or of the answer that passes it on; NULL: none */
	struct qd_machine *own;	   /* the runner of the quorumd that runs; NULL: none */
	struct sim_copy *list;	   /* by group */
	struct sim_task *tasks;
	uint32_t task_count;
	int32_t last_pid;
	uint64_t last_serial; /* of a definition */
	uint32_t first_report, report_count;
	uint64_t next_t;  /* of the next tick */
	uint64_t reset_t; /* the runner is gone with its spare, and the machine is reset then; 0: it is not */
	struct sim_blame blame;
	struct sim_data_paths paths;
	struct sim_link link;
	struct sim_memory memory;
	struct sim_system_disk system_disk;

	/* the holder's lease */
	uint64_t epoch;
	uint64_t begin_stop; /* local */
	uint64_t overdue_at; /* local; SIM_NEVER: nothing is armed */

	struct qd_lease right; /* of its quorumd, when that ended */
	uint64_t restarted_t;  /* that was then */
	uint64_t leaves_t;     /* its node was drained, shut down or removed last */
	uint64_t leaseless_t;  /* its quorumd was without a lease last */

	bool was_started[SIM_GROUPS_MAX]; /* in state_dir */
	uint64_t outlasts_until_t;	  /* its lease is longer than a node that has restarted waits */
	uint64_t outside_until_t;	  /* of a view; SIM_NEVER: of the newest one */
};

/* What goes from group to group. */
enum sim_thing { SIM_THING_ADDRESS, SIM_THING_DISK, SIM_THING_COUNT };

/* What a configuration says of groups, beyond what all of a run say. */
struct sim_text {
	uint8_t lacks;				  /* 1: the last group; 2: the one before it */
	uint8_t off;				  /* the group that a person has stopped, and 1 */
	uint8_t narrowed;			  /* the group that has an owner less, and 1; */
	uint8_t former_owner;			  /* that node */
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

/* The last decision for a node that was not accepted in the step in which it was made. */
struct sim_decision {
	uint64_t t, token;
};

/* The newest start of a group that has done anything. */
struct sim_worked {
	uint64_t token;
	uint32_t machine;
};

/* What has happened to a group in this run that may move it. */
struct sim_moves {
	uint64_t ordered_t; /* an operator has moved, restarted or changed it last; 0: never */
	uint64_t changed_t; /* a copy of it has become online, or has ended, last */
	bool moved, reset;  /* by hand; a stop by hand is a move */
	bool removed, maintained;
	uint32_t
		tended_on; /* the node on which an operator has seen it online in this maintenance; 0: none */
	uint32_t tended_from; /* the text of that moment */
	uint64_t failed_t;    /* the node that started it last gave it up */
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
	SIM_EDIT_OWNERS, /* the group loses the owner that has it; all others get theirs back */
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
	struct sim_decision decision[SIM_GROUPS_MAX];
	struct sim_worked worked[SIM_GROUPS_MAX];
	struct sim_worked part_worked[SIM_GROUPS_MAX][SIM_PARTS_MAX]; /* of a disk: its key */
	struct sim_moves reasons[SIM_GROUPS_MAX];
	bool suspends[SIM_GROUPS_MAX]; /* all its resources can be */
	uint64_t slow_t;	       /* the last slow stop is over by then */
	uint64_t lacked_t;	       /* the last loss of a link, or of memory, is over by then */
	uint64_t misinformed_t;	       /* a leader has evicted a group by an outdated report */
	struct qd_rand memory_rand;    /* a stream of its own, so that the other faults keep their draws */
	uint64_t drained;	       /* nodes that ever were */
	uint64_t reset_t;	       /* the last reset for a stop that was stuck; 0: none */
	bool clock_stood;	       /* of some machine: a group may have run twice */
	uint64_t outage_until_t[SIM_GROUPS_MAX]; /* of what it needs on every machine */
	uint32_t ids[SIM_GROUPS_MAX];
	uint64_t owners[SIM_GROUPS_MAX];   /* of the first text; no other one has more */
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

/* --- supervisor.c */
uint32_t supervisor_group_of(const struct sim *s, uint32_t id);
void supervisor_clear(struct sim *s, struct sim_machine *m); /* nothing runs */
void supervisor_send_table(struct sim *s, struct sim_machine *m, const struct qd_table *table);
/* Before the runner with the lock saves its record. */
void supervisor_observe(const struct qd_machine *runner);
/* False: its socket is full. */
bool supervisor_report(struct qd_machine *runner, const struct qd_instance *instance);
/* The runner with the lock; NULL: there is none, or it is being replaced. */
struct qd_machine *supervisor_awake_holder(const struct sim_machine *m);
uint32_t supervisor_hour(uint64_t t);

/* --- notes.c */
struct qd_definition *notes_new_definition(struct sim_machine *m, const struct qd_table *table);
void notes_free_all(void);

/* --- supervisor_table.c */
void supervisor_set_up(struct sim *s);
const struct qd_table *supervisor_all_groups(const struct sim *s);
/* That which a text's table is made of. */
const struct qd_table *supervisor_table_of(const struct sim *s, const struct sim_text *text);
/* The parameters of a resource that goes from group to group. */
uint32_t supervisor_shared_parameters(void);

/* --- texts.c: how a configuration becomes a node's table */
const struct sim_text *texts_in_force(const struct sim *s, const struct sim_machine *m);
const struct sim_text *texts_applied(const struct sim *s, const struct sim_machine *m);
bool texts_has_group(const struct sim *s, const struct sim_text *text, uint32_t group);
uint64_t texts_owners(const struct sim *s, const struct sim_text *text, uint32_t group);
uint32_t texts_first_preferred(const struct sim *s, const struct sim_text *text,
			       uint32_t group); /* 0: none */
void texts_process_starts(struct sim *s, struct sim_machine *m);
void texts_durable(struct sim *s, struct sim_machine *m, uint32_t body); /* before the core hears of it */
void texts_read(struct sim *s, struct sim_machine *m);			 /* SIM_EV_GROUPS */
void texts_send_table(struct sim *s, struct sim_machine *m);
void texts_stepped(struct sim *s, struct sim_machine *m);
bool texts_are_stale(const struct sim_machine *m);
uint64_t texts_applied_digest(const struct sim_machine *m);
/* By that leader and its members; `old` and `fresh` of the proposal are set here. */
bool texts_are_refused(struct sim *s, struct sim_machine *m, const struct sim_text *fresh,
		       struct qd_proposal p);

/* --- definitions.c: a resource that goes from group to group */
enum sim_thing definitions_thing(const struct sim *s, uint32_t group); /* which it may be given */
bool definitions_has(const struct sim *s, const struct sim_text *text, uint32_t group);
/* It runs what its node's table has taken from it. */
bool definitions_differ(const struct sim *s, const struct sim_machine *m, uint32_t group);
void definitions_observe(struct sim_machine *m, const struct qd_instance *instance);
void definitions_note_adopted(struct sim *s, struct sim_machine *m, uint32_t group);
void definitions_check(struct sim *s, const struct sim_machine *m, uint32_t group); /* G20 */
void definitions_check_maintenance(const struct qd_machine *runner);		    /* G22; it begins */
/* The resource starts. False: it is the disk, which refuses the token. */
bool definitions_take_disk(struct sim *s, const struct sim_machine *m, uint32_t group, uint64_t token);
void definitions_excuse(struct sim *s, uint32_t group, uint64_t token);

/* --- edits.c: an operator who changes groups and removes nodes */
bool edits_submit(struct sim *s, struct sim_machine *at, const struct sim_text *text);
void edits_poll(struct sim *s, struct sim_machine *at);
void edits_trap(struct sim *s);
/* The machine applies a change of the group. Its quorumd or runner may end before that is carried out. */
void edits_note_change(struct sim *s, const struct sim_machine *m, uint32_t group);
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
void maintain_poll(struct sim *s); /* SIM_EV_LOOK */
/* A runner has reported the group: it may die between the end of a maintenance and its next order. */
void maintain_trap(struct sim *s, struct sim_machine *m, uint32_t group);
void maintain_note_text(struct sim *s, const struct sim_machine *m, const struct sim_text *text,
			uint32_t group);
bool maintain_keeps_any(const struct sim *s, const struct sim_text *text, uint32_t node);

/* --- constraints.c: groups among each other */
void constraints_draw(struct sim *s);
void constraints_print_plan(const struct sim *s);
void constraints_fill(const struct sim *s, struct qd_table_group *groups, uint32_t count);
void constraints_note(struct sim *s, uint32_t group); /* it may be online no more */
void constraints_check_halt(struct sim *s, const struct sim_machine *m, uint32_t group);
void constraints_note_step(struct sim *s, const struct sim_machine *m);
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
/* A process of it hangs in the kernel there; `for_all`: so that no other node can start it, either. */
bool suspension_is_stuck(const struct sim *s, const struct sim_machine *m, uint32_t group, bool for_all);
void suspension_draw_exposure(struct sim *s, struct sim_machine *m, uint32_t group, uint32_t part);
void suspension_note_freeze(const struct qd_machine *runner, uint32_t group, uint32_t part);
void suspension_note_lapse(const struct qd_instance *instance, struct qd_mono now);
/* A suspension has failed, or cannot be expected any more. */
void suspension_note_crash(const struct sim *s, struct sim_machine *m, uint32_t group);
void suspension_has_failed(struct sim_machine *m, uint32_t group);
void suspension_excuse_delay(struct sim_machine *m, uint32_t group);
/* A runner is about to obey it. */
void suspension_note_order(struct sim *s, struct sim_machine *m, uint32_t group,
			   enum qd_group_order_kind kind);
void suspension_note_step(struct sim *s, struct sim_machine *m);
void suspension_tick(struct sim *s, struct sim_machine *m);
uint64_t suspension_deadline(const struct sim *s, const struct sim_machine *m); /* local */
void suspension_check_hurry(struct sim *s, const struct qd_instance *instance);
void suspension_check_halt(struct sim *s, const struct sim_machine *m, uint32_t group);

/* --- blame.c: whose fault a failure is */
uint64_t blame_outage_until_t(const struct sim *s, const struct sim_machine *m, uint32_t group);
bool blame_has_outage(const struct sim *s, const struct sim_machine *m, uint32_t group);
void blame_draw_outage(struct sim *s, struct sim_machine *m, uint32_t group); /* at a start */
bool blame_refuses_fork(struct sim *s, struct sim_machine *m, uint32_t group, const struct qd_call *call);
void blame_execute(struct sim *s, struct sim_machine *m, struct sim_task *task);
/* Its machine has held up checks since then. */
bool blame_hinders_checks(const struct sim *s, const struct sim_machine *m, uint32_t group, uint64_t since_t);
void blame_check_reason(struct qd_machine *runner, const struct qd_instance *instance, uint32_t part,
			struct qd_mono now);
void blame_note_step(struct sim *s, const struct sim_machine *m);
void blame_tick(struct sim *s, struct sim_machine *m);
uint64_t blame_deadline(const struct sim *s, const struct sim_machine *m); /* local */

/* --- strays.c: copies that somebody else starts */
void strays_draw(struct sim *s, uint32_t group); /* its start is ordered */
bool strays_exist(const struct sim *s, const struct sim_machine *m, uint32_t group);
void strays_probe(struct sim *s, struct sim_machine *m, struct qd_instance *instance, struct qd_mono now);
void strays_note_step(struct sim *s, struct sim_machine *m);		 /* of its quorumd */
void strays_note_order(const struct qd_machine *runner, uint32_t group); /* it is about to obey a start */
void strays_note_check(struct sim_stray *stray);
void strays_check_start(struct sim *s, struct sim_machine *m, const struct sim_task *start);

/* --- challenge.c: groups with `start_at: challenge` */
bool challenge_is_asked(const struct sim *s);
/* It is such a group, and was not harmless there a slack after the end of its lease. */
bool challenge_is_past(const struct sim *s, const struct sim_machine *m, uint32_t group);
void challenge_check_turn(struct sim *s, const struct qd_machine *runner);
bool suspension_is_keyed(const struct sim *s, uint32_t group);

/* --- memory.c: machines that run out of it */
void memory_execute(struct sim *s, struct sim_machine *m, struct sim_task *task);
void memory_check_turn(struct sim *s, const struct qd_machine *runner);
void memory_check_failure(struct sim *s, const struct qd_instance *instance, uint32_t part);
void memory_note_step(struct sim *s, struct sim_machine *leader);
bool memory_was_out(const struct sim *s, const struct sim_machine *m);

/* --- system_disk.c */
bool system_disk_is_sick(const struct sim *s, const struct sim_machine *m);
/* At its exec. True: that has failed, or the task waits. */
bool system_disk_stops(struct sim *s, struct sim_machine *m, struct sim_task *task);
/* `disturbed`: by group, those that may stop. */
void system_disk_strike(struct sim *s, const struct sim_machine *victim, bool *disturbed);
void system_disk_check(struct sim *s, uint32_t group);

/* --- links.c: no carrier for the groups' addresses */
bool links_lack(const struct sim *s, const struct sim_machine *m, uint32_t group);
bool links_refuse(struct sim *s, struct sim_machine *m, const struct sim_task *task);
void links_check_report(struct sim *s, struct sim_machine *m, const struct qd_instance *instance); /* G32 */
bool links_were_lost(const struct sim *s, const struct sim_machine *m, uint32_t group);

/* --- data_paths.c: data disks that do not answer */
bool data_paths_has_disk(const struct sim *s, uint32_t group);
void data_paths_cut(struct sim *s, struct sim_machine *m, uint64_t span_ns);
void data_paths_pause(struct sim *s, uint64_t span_ns);
void data_paths_stall_prober(struct sim *s, struct sim_machine *m, uint64_t span_ns);
void data_paths_tick(struct sim *s, struct sim_machine *m);
uint64_t data_paths_deadline(const struct sim *s, const struct sim_machine *m); /* local */
bool data_paths_are_silent(const struct sim *s, const struct sim_machine *m, uint32_t group);
/* Local; until then the resource's processes sleep on the disks. 0: they do not. */
uint64_t data_paths_wakes_at(const struct sim *s, const struct sim_machine *m, uint32_t group, uint32_t part);
bool data_paths_were_lost(const struct sim *s, const struct sim_machine *m, uint32_t group);

/* --- moves.c: why groups move */
void moves_order(struct sim *s, struct qd_event *ev); /* one is drawn */
void moves_note_failed(struct sim *s, const struct sim_machine *m,
		       uint32_t group); /* its quorumd is told so */
void moves_note_table(struct sim *s, struct sim_machine *m, const struct qd_table *table);
void moves_trap(struct sim *s, const struct sim_machine *m, uint32_t group); /* its stop is ordered */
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
