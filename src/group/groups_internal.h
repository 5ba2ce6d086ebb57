/* SPDX-License-Identifier: Apache-2.0 */
/* Declarations private to the two sides of the scheduler (groups.h): leader and member. Pure. */
#ifndef QD_GROUP_GROUPS_INTERNAL_H
#define QD_GROUP_GROUPS_INTERNAL_H

#include "core/rules.h"
#include "group/groups.h"

#include <string.h>

struct qd_groups_context {
	struct qd_groups *g;
	struct qd_mono now;
	struct qd_span poll; /* between two rounds */
	struct qd_span takeover;
	struct qd_actions *out;
	bool is_overtaken; /* the event is a message, and a later one of its sender has arrived before it */
};

static inline bool qd_group_may_run(enum qd_group_is is)
{
	return is != QD_GROUP_IS_OFFLINE && is != QD_GROUP_IS_FAILED;
}

/* The group was started, and is not being stopped. */
static inline bool qd_group_is_active(enum qd_group_is is)
{
	return is == QD_GROUP_IS_STARTING || is == QD_GROUP_IS_ONLINE || is == QD_GROUP_IS_PARTIAL ||
	       qd_group_awaits_order(is);
}

static inline bool qd_group_is_reported(const struct qd_group_slot *s)
{
	return s->adoption != QD_ADOPTION_UNREPORTED;
}

static inline bool qd_group_maintenance_ends(const struct qd_group_slot *s)
{
	return s->maintenance_end != QD_MAINTENANCE_END_NONE;
}

/* The first element that is not below `from`; QD_GROUPS_MAX: none. */
static inline uint32_t qd_groups_set_next(const struct qd_groups_set *set, uint32_t from)
{
	for (; from < QD_GROUPS_MAX; from = (from / 64 + 1) * 64) {
		const uint64_t rest = set->bits[from / 64] >> from % 64;
		if (rest != 0)
			return from + (uint32_t)__builtin_ctzll(rest);
	}
	return QD_GROUPS_MAX;
}

/* Iterates over the slots that the group has a constraint with, so that a tick does not compare all groups with all. */
static inline uint32_t qd_related_next(const struct qd_group_slot *s, uint32_t from)
{
	return s->constrained ? qd_groups_set_next(&s->related, from) : QD_GROUPS_MAX;
}

/* Nodes that keep a group only while no other one may have it. */
static inline uint64_t qd_groups_drained(const struct qd_groups *g)
{
	return (g->drained & g->lease.paused) | g->lease.doomed;
}

/* A message to fill, NULL when this step has no room left: what is due stays due. */
struct qd_msg *qd_groups_send(struct qd_groups_context *t, enum qd_msg_kind kind, uint32_t to);

/* --- groups.c: the parts of a step. The lease is read after the first; the last calls the second. `good`: the message
 * comes from a member's expected incarnation. */
void qd_groups_report(struct qd_groups_context *t, const struct qd_event *ev);
void qd_groups_receive(struct qd_groups_context *t, const struct qd_event *ev, bool good);
void qd_groups_tick(struct qd_groups_context *t, const struct qd_event *ev, bool good);

/* Asserts that the table of transitions allows it. */
void qd_maintenance_end_move(struct qd_group_slot *s, enum qd_maintenance_end to);

/* --- member.c: this node as a member */
/* Applies a change of the lease, before anything else. */
void qd_group_member_obey(struct qd_groups_context *t);
void qd_group_member_tick(struct qd_groups_context *t);
/* Takes a decision of the leader, which may be this node. */
void qd_group_member_take(struct qd_groups_context *t, struct qd_group_slot *s,
			  const struct qd_group_msg *entry, uint64_t config);
void qd_group_member_plan(struct qd_groups_context *t, const struct qd_msg *m);
/* Take the runner's report: first whether the group is suspended and harmless, then its state. */
void qd_group_member_pause(struct qd_groups_context *t, struct qd_group_slot *s, const struct qd_event *ev);
void qd_group_member_state(struct qd_groups_context *t, struct qd_group_slot *s, enum qd_group_is is,
			   uint64_t turn);
/* An order to the runner is due. */
bool qd_group_member_is_due(const struct qd_groups *g, const struct qd_group_slot *s);
struct qd_group_msg qd_group_member_status(const struct qd_groups_context *t, const struct qd_group_slot *s);
bool qd_group_member_is_running(const struct qd_groups *g, const struct qd_group_slot *s);
bool qd_group_member_may_have_leftovers(const struct qd_groups_context *t);
bool qd_group_member_runs(const struct qd_groups *g); /* any of them */
/* In maintenance here: the group needs no lease, and gets no orders. */
bool qd_group_member_in_maintenance(const struct qd_groups *g, const struct qd_group_slot *s);

/* --- adoption.c: what an earlier quorumd has started here */
/* The runner has its first groups, and has yet to say what it has inherited of them. */
bool qd_adoption_is_ahead(const struct qd_groups *g);
/* The runner has reported the group's state, and perhaps that it has adopted the group. */
void qd_adoption_offered(struct qd_groups *g, struct qd_group_slot *s, const struct qd_event *ev);
/* At the beginning of each step. */
void qd_adoption_tick(struct qd_groups *g, struct qd_mono now);
/* The runner has not reported the group yet, and may still hand it on as running. */
bool qd_adoption_is_unknown(const struct qd_groups *g, const struct qd_group_slot *s, struct qd_mono now);
/* The group may continue, and gets no order until this start has a lease. */
bool qd_adoption_is_pending(const struct qd_groups *g, const struct qd_group_slot *s);
/* A group waits for the next lease of this start. */
bool qd_adoption_waits(const struct qd_groups *g);
/* This start has a lease, and nothing else depends on an old lease. */
bool qd_adoption_is_due(const struct qd_groups *g, struct qd_mono now);

/* --- placement.c: where a group goes */
/* The nodes that may have the group, ignoring colocation. Includes its owner, if it may stay. */
uint64_t qd_place_alone(const struct qd_groups *g, const struct qd_group_slot *s);
/* The next owner; 0: none. */
uint32_t qd_place_choose(const struct qd_groups *g, const struct qd_group_slot *s);
/* After a failure the preferred owners do not wrap around: a node is drawn at random. `nodes`: all configured nodes. */
bool qd_place_ends_in_random(const struct qd_group_slot *s, uint64_t nodes);
/* Every node that could have the group lacks an instance of a farm that it runs after. */
bool qd_place_lacks_farm(const struct qd_groups *g, const struct qd_group_slot *s);
/* Only `apart` constraints keep the group from running. */
bool qd_place_is_crowded(const struct qd_groups *g, const struct qd_group_slot *s);
/* For a group with an owner: that node if the group stays, or a better one. 0: it must leave in any case. */
uint32_t qd_place_where(const struct qd_groups *g, const struct qd_group_slot *s);
/* It may not stay with its owner, wherever its colocated groups are. */
bool qd_place_must_leave(const struct qd_groups *g, const struct qd_group_slot *s);
/* An operator has ordered a move, and the target is allowed. */
bool qd_place_is_moved(const struct qd_groups *g, const struct qd_group_slot *s);
/* The nodes other than its owner that may have the group. */
uint64_t qd_place_others(const struct qd_groups *g, const struct qd_group_slot *s);
/* Notes the nodes that have joined since the last step. Runs on every node, because any may lead later. */
void qd_place_note(struct qd_groups *g);

/* --- ban.c: nodes that gave a group up */
/* Runs on every node, after every plan. */
void qd_ban_track(struct qd_group_slot *s, struct qd_mono now);
/* As member: a ban for one timed-out start lasts only while another node can try. */
void qd_ban_review(const struct qd_groups *g, struct qd_group_slot *s);
/* The leader knows that the group runs on no member. */
void qd_ban_ended(struct qd_group_slot *s);
/* Banned members that may get the group if no other node may. */
uint64_t qd_ban_last_resort(const struct qd_group_slot *s);
/* The node was chosen: its ban ends, and it may give the group up again. */
void qd_ban_named(struct qd_group_slot *s, uint32_t node);
/* A member has accepted that decision. */
void qd_ban_heard(struct qd_group_slot *s, uint64_t token);
/* The member reports no failure of the group. */
void qd_ban_lifted(struct qd_group_slot *s, uint32_t node);
/* A new table: a group that failed everywhere under another definition is tried again. */
void qd_ban_redefined(struct qd_group_slot *s, uint64_t digest);

/* --- move.c: the target of a manual move outlasts the view and its leader */
/* Adds the target to a plan entry that names no node. */
void qd_move_announce(const struct qd_groups *g, const struct qd_group_slot *s, struct qd_group_msg *entry);
/* Takes the target from any plan entry, or that there is none. */
void qd_move_remember(const struct qd_groups *g, struct qd_group_slot *s, const struct qd_group_msg *entry);

/* --- evict.c: nodes that have lost its data disks */
void qd_evict_reported(struct qd_group_plan *l, uint64_t member, enum qd_disk_access access);
/* Removes those nodes from `may`, if one of the remaining nodes can read the disks. */
uint64_t qd_evict_filter(const struct qd_group_plan *l, uint64_t may);
/* As leader: that node must not try an orderly stop. */
bool qd_evict_is_decided(const struct qd_group_plan *l, uint32_t node);
/* As leader: that member has lost the group's disks, and another one could run it. A resume there would hang. */
bool qd_evict_overrules_resume(const struct qd_groups *g, const struct qd_group_slot *s, uint64_t member);
/* As member: the runner must be ordered to evict the group. */
bool qd_evict_is_due(const struct qd_group_slot *s);

/* --- unfit.c: this node's symptoms, and its reset */
void qd_group_unfit_tick(struct qd_groups_context *t);
struct qd_relief qd_group_unfit_relief(const struct qd_groups *g);

/* --- constraints.c: rules between groups */
/* Makes the constraints symmetric, and orders the groups by importance. */
void qd_constraint_configure(struct qd_groups *g);
/* Every member has reported all groups that this one has a constraint with. */
bool qd_constraint_all_reported(const struct qd_groups *g, const struct qd_group_slot *s);
/* Nodes that the group must avoid or leave, because a more important `apart` group is or goes there. */
uint64_t qd_constraint_excluded(const struct qd_groups *g, const struct qd_group_slot *s);
/* The id of a group that bans that node; 0: none. */
uint32_t qd_constraint_rival(const struct qd_groups *g, const struct qd_group_slot *s, uint32_t node);
/* Further nodes that it cannot go to, because an `apart` group there does not yield. */
uint64_t qd_constraint_taken(const struct qd_groups *g, const struct qd_group_slot *s);
/* Nodes on which an `apart` group runs or may run. */
uint64_t qd_constraint_used(const struct qd_groups *g, const struct qd_group_slot *s);
/* Those of them where that group was started. The others only probe it, as every node does for a new group and at its
 * own start. */
uint64_t qd_constraint_occupied(const struct qd_groups *g, const struct qd_group_slot *s);
/* Nodes on which an `apart` group is to join its colocated groups. */
uint64_t qd_constraint_expected(const struct qd_groups *g, const struct qd_group_slot *s);
/* Nodes that have a group, or get a more important one, that shares a class with this group or its colocated groups. */
uint64_t qd_constraint_alike(const struct qd_groups *g, const struct qd_group_slot *s);

/* In maintenance on a node that runs the group, or that is absent and cannot deny it. */
bool qd_constraint_in_maintenance(const struct qd_groups *g, const struct qd_group_slot *s);
/* In maintenance, and no other member may run it: it continues whatever happens to other groups. */
bool qd_constraint_is_left_alone(const struct qd_groups *g, const struct qd_group_slot *s);
/* All groups that it runs after are online, and stay online. Of a farm only the instance on `node` counts. */
bool qd_constraint_is_based(const struct qd_groups *g, const struct qd_group_slot *s, uint32_t node);
/* A group that it runs after is on a member that has not answered for T, and so has no lease. */
bool qd_constraint_has_silent_base(const struct qd_groups *g, const struct qd_group_slot *s);
/* The id of one that is not; 0: none. */
uint32_t qd_constraint_missing_base(const struct qd_groups *g, const struct qd_group_slot *s, uint32_t node);
/* A group that it may have to stop for is on a node outside the view, whose lease may still run. */
bool qd_constraint_awaits_return(const struct qd_groups *g, const struct qd_group_slot *s,
				 struct qd_mono now);
/* Nodes on which every farm that it runs after has an instance that runs, or can be expected to. */
uint64_t qd_constraint_served(const struct qd_groups *g, const struct qd_group_slot *s);
/* A dependent group may run on the node of this instance. */
bool qd_constraint_serves(const struct qd_groups *g, const struct qd_group_slot *s);
/* The other groups that it runs after are online, or can be expected to be. */
bool qd_constraint_will_be_based(const struct qd_groups *g, const struct qd_group_slot *s);
/* A group that it runs after has neither an owner nor a target. */
bool qd_constraint_is_blocked(const struct qd_groups *g, const struct qd_group_slot *s);
/* A dependent group may still run, on a member or outside the view. */
bool qd_constraint_is_used(const struct qd_groups *g, const struct qd_group_slot *s, struct qd_mono now);
/* As a member knows it: a group that runs after this one has not stopped yet, and can be expected to. */
bool qd_constraint_awaits_users(const struct qd_groups *g, const struct qd_group_slot *s);

/* --- colocation.c: groups that are together */
struct qd_colocation {
	uint64_t may; /* nodes that may have it with its colocated groups; 0: it is left out */
	const struct qd_group_slot *first; /* the others follow this group */
};
struct qd_colocation qd_colocation_of(const struct qd_groups *g, const struct qd_group_slot *s);
void qd_colocation_configure(struct qd_groups *g);
bool qd_colocation_has(const struct qd_group_slot *s, const struct qd_group_slot *other);
/* The group is stopped for the sake of its colocated groups; the group is started. */
void qd_colocation_leaves(struct qd_groups *g, const struct qd_group_slot *s);
void qd_colocation_arrives(struct qd_groups *g, struct qd_group_slot *s);
/* After a change of nodes or configuration, all groups may move once more. */
void qd_colocation_forget_moves(struct qd_groups *g);
/* The group is left out, and colocated groups run. */
bool qd_colocation_goes_on_without(const struct qd_groups *g, const struct qd_group_slot *s);
/* On that node the group would be separated from a colocated group that runs or may run. */
bool qd_colocation_is_divided(const struct qd_groups *g, const struct qd_group_slot *s, uint32_t node,
			      struct qd_mono now);
/* The owners of its colocated groups. */
uint64_t qd_colocation_nodes(const struct qd_groups *g, const struct qd_group_slot *s);
/* One of its colocated groups has failed on another of its possible owners. */
bool qd_colocation_is_banned(const struct qd_groups *g, const struct qd_group_slot *s);

/* --- move_reason.c: why a group stops on its owner; `next` is the result of qd_place_where() */
struct qd_move_reason qd_move_reason_of(const struct qd_groups *g, const struct qd_group_slot *s,
					uint32_t next);

/* --- scheduler.c: this node as the leader */
/* Before the decisions of a tick: sums up the groups, so that no decision has to look at all of them. */
void qd_scheduler_survey(struct qd_groups *groups);
/* About one group, after all more important ones. Returns what it waits for. */
enum qd_group_why qd_scheduler_decide(struct qd_groups_context *context, struct qd_group_slot *slot);
/* The two parts of a tick, for one group: it takes this node's own report; it decides, shows and obeys. */
void qd_scheduler_prepare(struct qd_groups_context *context, struct qd_group_slot *slot);
void qd_scheduler_place(struct qd_groups_context *context, struct qd_group_slot *slot);
/* What the plan says of the group to that member. */
struct qd_group_msg qd_scheduler_entry(const struct qd_groups *groups, const struct qd_group_slot *slot,
				       uint32_t to);
void qd_scheduler_tick(struct qd_groups_context *t);
void qd_scheduler_status(struct qd_groups_context *t, uint32_t from, const struct qd_group_msg *entry);
void qd_scheduler_order(struct qd_groups_context *t, const struct qd_event *ev);
/* This node leads, with the table of the configuration in force. */
bool qd_scheduler_is_current(const struct qd_groups *g);
/* As above, and it knows every node that may run a part of the group. */
bool qd_scheduler_knows(const struct qd_groups *g, const struct qd_group_slot *s, struct qd_mono now);

#endif
