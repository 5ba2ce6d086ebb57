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
	struct qd_actions *out;
};

/* What a later leader has to know is kept by the members. It is told to each in place of the reason, by values that no
 * leader gives as one, until that member has answered. */
enum qd_group_news {
	QD_NEWS_CLEARED = QD_WHY_GAVE_UP, /* that member may have it again */
	QD_NEWS_BY_HAND = QD_WHY_LEAVES,  /* it stays there, whoever has come before */
	QD_NEWS_EVICTED = QD_WHY_OUT,	  /* only to a member that has said QD_ACCESS_LOST, and so knows it */
};

static inline bool qd_group_may_run(enum qd_group_is is)
{
	return is != QD_GROUP_IS_OFFLINE && is != QD_GROUP_IS_FAILED;
}

/* It was started, and nobody stops it. */
static inline bool qd_group_is_active(enum qd_group_is is)
{
	return is == QD_GROUP_IS_STARTING || is == QD_GROUP_IS_ONLINE || is == QD_GROUP_IS_PARTIAL ||
	       qd_group_awaits_order(is);
}

/* A message to fill, NULL when this step has no room left: what is due stays due. */
struct qd_msg *qd_groups_send(struct qd_groups_context *t, enum qd_msg_kind kind, uint32_t to);

/* --- groups.c: the parts of a step; the lease is looked at between the first and the last, which has the second in it.
 * `good`: a message is of a member that is what this node takes it for. */
void qd_groups_report(struct qd_groups_context *t, const struct qd_event *ev);
void qd_groups_receive(struct qd_groups_context *t, const struct qd_event *ev, bool good);
void qd_groups_tick(struct qd_groups_context *t, const struct qd_event *ev, bool good);

/* --- member.c: this node as a member */
/* The lease has changed: what follows from that comes first. */
void qd_group_member_obey(struct qd_groups_context *t);
void qd_group_member_tick(struct qd_groups_context *t);
/* The leader's word; its own, too. */
void qd_group_member_take(struct qd_groups_context *t, struct qd_group_slot *s,
			  const struct qd_group_msg *word, uint64_t config);
void qd_group_member_plan(struct qd_groups_context *t, const struct qd_msg *m);
/* The runner's word: whether it serves and is harmless, and then its state. */
void qd_group_member_pause(struct qd_groups_context *t, struct qd_group_slot *s, const struct qd_event *ev);
void qd_group_member_state(struct qd_groups_context *t, struct qd_group_slot *s, enum qd_group_is is,
			   uint64_t turn);
/* The runner has to be told something about it. */
bool qd_group_member_is_due(const struct qd_groups *g, const struct qd_group_slot *s);
struct qd_group_msg qd_group_member_status(const struct qd_groups_context *t, const struct qd_group_slot *s);
bool qd_group_member_is_running(const struct qd_groups *g, const struct qd_group_slot *s);
bool qd_group_member_may_have_leftovers(const struct qd_groups_context *t);
bool qd_group_member_runs(const struct qd_groups *g); /* any of them */
/* In maintenance here: it runs by no lease, and no order is given about it. */
bool qd_group_member_in_maintenance(const struct qd_groups *g, const struct qd_group_slot *s);

/* --- adoption.c: what an earlier quorumd has started here */
/* The runner has told how it is, and perhaps that it has taken it over. */
void qd_adoption_offered(struct qd_groups *g, struct qd_group_slot *s, const struct qd_event *ev);
/* It may go on, and gets no order until this start has a lease. */
bool qd_adoption_is_pending(const struct qd_groups *g, const struct qd_group_slot *s);
/* Something needs the next lease of this start. */
bool qd_adoption_waits(const struct qd_groups *g);
/* It has one, and nothing else is left that an old lease counts for. */
bool qd_adoption_is_due(const struct qd_groups *g, struct qd_mono now);

/* --- placement.c: where a group goes */
/* Where it may be, whatever those do that it is together with: also where it is, if it may stay. */
uint64_t qd_place_alone(const struct qd_groups *g, const struct qd_group_slot *s);
/* 0: nobody may have it. */
uint32_t qd_place_choose(const struct qd_groups *g, const struct qd_group_slot *s);
/* After a failure its list does not begin again: lots are drawn. `nodes`: all that are configured. */
bool qd_place_ends_in_random(const struct qd_group_slot *s, uint64_t nodes);
/* It could run, were it not for the groups that it must not run beside. */
bool qd_place_is_crowded(const struct qd_groups *g, const struct qd_group_slot *s);
/* It belongs to a node: that one while it stays there, or another one that is better; 0: it leaves, wherever it goes. */
uint32_t qd_place_where(const struct qd_groups *g, const struct qd_group_slot *s);
/* An operator wants it elsewhere, and it may go there. */
bool qd_place_is_moved(const struct qd_groups *g, const struct qd_group_slot *s);
/* Who else may have it. */
uint64_t qd_place_others(const struct qd_groups *g, const struct qd_group_slot *s);
/* Who has come since the last look, on every node: any of them may lead later. */
void qd_place_note(struct qd_groups *g);

/* --- ban.c: nodes that gave a group up */
/* After every word of the leader, on every node. */
void qd_ban_track(struct qd_group_slot *s, struct qd_mono now);
/* The leader knows that it runs at no member. */
void qd_ban_ended(struct qd_group_slot *s);
/* Banned members that may have it where nobody else may. */
uint64_t qd_ban_last_resort(const struct qd_group_slot *s);
/* That node begins anew, and may give it up anew. */
void qd_ban_named(struct qd_group_slot *s, uint32_t node);
/* A member has taken that decision. */
void qd_ban_heard(struct qd_group_slot *s, uint64_t token);
/* That member says that nothing of it has failed there. */
void qd_ban_lifted(struct qd_group_slot *s, uint32_t node);
/* A table has come. What failed everywhere by another definition is tried again. */
void qd_ban_redefined(struct qd_group_slot *s, uint64_t digest);

/* --- move.c: the node that a person has named for a group outlasts the view, and its leader */
/* Into a word that names no node. */
void qd_move_encode(const struct qd_groups *g, const struct qd_group_slot *s, struct qd_group_msg *word);
/* Out of any word of the leader, which is left as it was without. */
void qd_move_decode(const struct qd_groups *g, struct qd_group_slot *s, struct qd_group_msg *word);

/* --- evict.c: nodes that have lost its data disks */
void qd_evict_reported(struct qd_group_plan *l, uint64_t member, enum qd_disk_access access);
/* Of the nodes that may have it: without those, if one of the others reads the disks. */
uint64_t qd_evict_filter(const struct qd_group_plan *l, uint64_t may);
/* The leader: that node is not to try an orderly stop. */
bool qd_evict_is_decided(const struct qd_group_plan *l, uint32_t node);
/* A member: its runner has to be told. */
bool qd_evict_is_due(const struct qd_group_slot *s);

/* --- constraints.c: groups among each other */
/* Each relation is known to both sides, and who goes first. */
void qd_constraint_configure(struct qd_groups *g);
/* Every member has said what it runs of those that it is related to. */
bool qd_constraint_all_reported(const struct qd_groups *g, const struct qd_group_slot *s);
/* Where it must not be, nor stay: a more important one is there, or comes. */
uint64_t qd_constraint_banned(const struct qd_groups *g, const struct qd_group_slot *s);
/* Id of one by which that node is among them; 0: it is not. */
uint32_t qd_constraint_rival(const struct qd_groups *g, const struct qd_group_slot *s, uint32_t node);
/* Where it cannot go besides: one that does not make room for it is there. */
uint64_t qd_constraint_taken(const struct qd_groups *g, const struct qd_group_slot *s);
/* Where one still is, or may be, that it must not run beside. */
uint64_t qd_constraint_used(const struct qd_groups *g, const struct qd_group_slot *s);
/* Of those, where it was started. Others only look whether it runs, as each node does at a new group and at its own start. */
uint64_t qd_constraint_occupied(const struct qd_groups *g, const struct qd_group_slot *s);
/* Where such a one is to join those that it is together with. */
uint64_t qd_constraint_expected(const struct qd_groups *g, const struct qd_group_slot *s);
/* Where one is, or a more important one goes, that has a class of it, or of those that it is together with. */
uint64_t qd_constraint_alike(const struct qd_groups *g, const struct qd_group_slot *s);

/* In maintenance on a node that runs it, or is not here to say that it does not. */
bool qd_constraint_in_maintenance(const struct qd_groups *g, const struct qd_group_slot *s);
/* And no other member may run it: it goes on, whatever happens to others. */
bool qd_constraint_is_left_alone(const struct qd_groups *g, const struct qd_group_slot *s);
/* All that it runs after is online, and stays so. */
bool qd_constraint_is_based(const struct qd_groups *g, const struct qd_group_slot *s);
/* Id of one by which that is not so; 0: it is. */
uint32_t qd_constraint_missing_base(const struct qd_groups *g, const struct qd_group_slot *s);
/* Or will be. */
bool qd_constraint_will_be_based(const struct qd_groups *g, const struct qd_group_slot *s);
/* One that it runs after has no node, and none to go to. */
bool qd_constraint_is_blocked(const struct qd_groups *g, const struct qd_group_slot *s);
/* One that runs after it may run still, here or outside. */
bool qd_constraint_is_used(const struct qd_groups *g, const struct qd_group_slot *s, struct qd_mono now);

/* --- colocation.c: groups that are together */
struct qd_colocation {
	uint64_t may;			   /* nodes where it may be with them; 0: it is left out */
	const struct qd_group_slot *first; /* the others go where this one goes */
};
struct qd_colocation qd_colocation_of(const struct qd_groups *g, const struct qd_group_slot *s);
void qd_colocation_configure(struct qd_groups *g);
bool qd_colocation_has(const struct qd_group_slot *s, const struct qd_group_slot *other);
/* It is stopped for the sake of those that it is together with; it is started. */
void qd_colocation_leaves(struct qd_groups *g, const struct qd_group_slot *s);
void qd_colocation_arrives(struct qd_groups *g, struct qd_group_slot *s);
/* Other nodes, or another configuration: all may move once more. */
void qd_colocation_forget_moves(struct qd_groups *g);
/* It is left out, and others run. */
bool qd_colocation_goes_on_without(const struct qd_groups *g, const struct qd_group_slot *s);
/* On that node it would not be with all of those that run, or may run. */
bool qd_colocation_is_divided(const struct qd_groups *g, const struct qd_group_slot *s, uint32_t node,
			      struct qd_mono now);
/* Where the others are that belong together with it. */
uint64_t qd_colocation_place(const struct qd_groups *g, const struct qd_group_slot *s);
/* One of them failed on another node that it may have. */
bool qd_colocation_is_banned(const struct qd_groups *g, const struct qd_group_slot *s);

/* --- move_reason.c: why it is to stop at the node that it belongs to; `next` as of qd_place_where() */
struct qd_move_reason qd_move_reason_of(const struct qd_groups *g, const struct qd_group_slot *s,
					uint32_t next);

/* --- scheduler.c: this node as the leader */
void qd_scheduler_tick(struct qd_groups_context *t);
void qd_scheduler_status(struct qd_groups_context *t, uint32_t from, const struct qd_group_msg *word);
void qd_scheduler_order(struct qd_groups_context *t, const struct qd_event *ev);
/* This node leads, and by the configuration in force. */
bool qd_scheduler_is_current(const struct qd_groups *g);
/* And it knows of every node that may run something of it. */
bool qd_scheduler_knows(const struct qd_groups *g, const struct qd_group_slot *s, struct qd_mono now);

#endif
