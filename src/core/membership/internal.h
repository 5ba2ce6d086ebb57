/* SPDX-License-Identifier: Apache-2.0 */
/* Declarations private to the files of the membership state machine, and to the explorer. Pure.
 *
 * As in the arbiter, no pending intentions are stored: after every event, qd_cluster_tick() examines the whole state
 * and the time, and does what is due. A message that depends on durable state is sent only once `kept` shows that
 * state. */
#ifndef QD_CORE_MEMBERSHIP_INTERNAL_H
#define QD_CORE_MEMBERSHIP_INTERNAL_H

#include "codec/qdisk.h"
#include "core/action.h"
#include "core/cluster.h"
#include "core/event.h"
#include "core/rules.h"

#include <string.h>

struct qd_gate;

struct qd_cluster_context {
	struct qd_cluster *c;
	const struct qd_times *times;
	struct qd_mono now;
	struct qd_actions *out;
	struct qd_gate *gate; /* what the arbiter shall do */
	bool runs;	      /* something of the group may run here */
	bool acts;	      /* the same; without a group: it was announced that this node owns */
	bool gives_up;	      /* the group has failed here too often */
	bool must_reset;      /* it has not stopped in time, and nothing but a reset ends that */
	bool late;	      /* this step ran late: observe, do not act */
};

/* --- cluster.c ----------------------------------------------------------------------------------------------- */
void qd_cluster_init(struct qd_cluster *c, const struct qd_cluster_config *config, struct qd_mono now);
/* Before the event: a lease that is over is over. */
void qd_cluster_before(struct qd_cluster_context *t);
/* From the links: node `id` is heard, or no longer; of which incarnation. False: that was known. */
bool qd_cluster_heard(struct qd_cluster_context *t, uint32_t id, bool heard, uint64_t incarnation);
/* It began a new session: whatever an earlier one promised or installed does not count for this one. */
void qd_cluster_restarted(struct qd_cluster_context *t, uint32_t id, uint64_t incarnation);
/* Its news, from a packet that is new. False: the same as before. */
bool qd_cluster_news(struct qd_cluster_context *t, uint32_t id, const struct qd_news *news);
/* A message that is new, of a node that is heard or not. */
void qd_cluster_message(struct qd_cluster_context *t, const struct qd_msg *m);
void qd_cluster_tick(struct qd_cluster_context *t);
struct qd_mono qd_cluster_deadline(const struct qd_cluster *c, const struct qd_times *times);
/* When time alone may change what thinking finds, as far as qd_cluster_deadline() does not say so. */
struct qd_mono qd_cluster_rests_until(const struct qd_cluster *c, const struct qd_times *times,
				      struct qd_mono now);
void qd_cluster_check(const struct qd_cluster *c, struct qd_mono now);

/* ---- the own store (membership/persist.c) ---- */
void qd_persist_tick(struct qd_cluster_context *t);
/* A view or a configuration that is not durable yet, and not answered, is given up: its text may never come. */
void qd_persist_drop_pending(struct qd_cluster *c);
void qd_persist_over(struct qd_cluster_context *t, uint64_t turn, enum qd_persist_result result);
struct qd_mono qd_persist_deadline(const struct qd_cluster *c);

void qd_cluster_move(struct qd_cluster_context *t, enum qd_cluster_state to);
void qd_cluster_trace(struct qd_cluster_context *t, enum qd_trace_code code, uint64_t a, uint64_t b,
		      uint64_t c);
/* A message to fill, NULL when this step has no room left: what is due stays due. */
struct qd_msg *qd_cluster_send(struct qd_cluster_context *t, enum qd_msg_kind kind, uint32_t to);
void qd_cluster_saw_epoch(struct qd_cluster *c, uint64_t epoch);
uint64_t qd_cluster_incarnation(const struct qd_cluster *c, uint32_t id);
void qd_cluster_ages_out(const struct qd_cluster *c, struct qd_mono now, struct qd_ages *ages);
void qd_cluster_ages_in(struct qd_cluster_context *t, const struct qd_ages *ages);
/* Something may run on node `id` until then. */
void qd_cluster_granted(struct qd_cluster *c, uint32_t id, struct qd_mono until);
/* The lease runs from `start`: remembered among the ages, too, because who knows of it may be gone. */
void qd_cluster_renew(struct qd_cluster_context *t, uint64_t epoch, struct qd_mono start);
/* What this node has lost its view for; it joins again. */
void qd_cluster_lose(struct qd_cluster_context *t);
bool qd_cluster_leads(const struct qd_cluster *c);
/* It makes a view of its own, or leads it. */
bool qd_cluster_makes(const struct qd_cluster *c);
bool qd_cluster_lease_runs(const struct qd_cluster *c, struct qd_mono now);
/* Members of `view` whose dynamic or configured vote may count. */
static inline bool qd_cluster_is_stuck(const struct qd_cluster *c, struct qd_mono now)
{
	return (c->persist_open &&
		qd_mono_reached(now, qd_mono_add(c->persist_since, qd_span_ms(QD_PERSIST_STUCK_MS)))) ||
	       !qd_mono_is_never(c->persist_after);
}

/* The counter of a view that may be `least` or higher. */
static inline uint64_t qd_cluster_round(const struct qd_cluster *c, uint64_t least)
{
	const uint64_t step = c->config.has_groups ? QD_VIEW_COUNTERS : 1;
	return (least + step - 1) / step * step;
}

static inline uint32_t qd_view_leader(const struct qd_view *v)
{
	return v->epoch == 0 ? 0 : qd_epoch_node(v->epoch);
}

/* --- membership/regroup.c: making views -------------------------------------------------------------------------- */
void qd_regroup_tick(struct qd_cluster_context *t);
void qd_regroup_message(struct qd_cluster_context *t, const struct qd_msg *m);
struct qd_mono qd_regroup_deadline(const struct qd_cluster *c, const struct qd_times *times);

/* --- membership/proposer.c: candidate sets, and whose turn it is ------------------------------------------------------ */
void qd_regroup_candidate(struct qd_cluster_context *t); /* own candidate set from what is heard */
bool qd_regroup_usable(const struct qd_cluster *c, uint32_t id);
/* Everybody who is configured is here: nobody can be missed by not waiting. */
bool qd_proposer_all_are_here(const struct qd_cluster *c);
/* A view other than the installed one is due; of a member whose leader leads nothing, from leaderless_at() on. */
bool qd_proposer_is_due(const struct qd_cluster *c, const struct qd_times *times, struct qd_mono now);
struct qd_mono qd_proposer_leaderless_at(const struct qd_cluster *c, const struct qd_times *times);
struct qd_mono qd_proposer_fallen_at(const struct qd_cluster *c, const struct qd_times *times);
bool qd_proposer_may_propose(const struct qd_cluster *c); /* this node, at some time, as things are */
bool qd_proposer_could_propose(const struct qd_cluster *c, uint32_t id); /* the same for any one */
/* This node's place in the order of those who may propose; 0: at once. QD_NODES_MAX: never. And when that is. */
uint32_t qd_proposer_rank(const struct qd_cluster *c);
struct qd_mono qd_proposer_at(const struct qd_cluster *c);
/* The newest news of every member of M name M as its candidate set, and the same incarnations. */
bool qd_proposer_sets_agree(const struct qd_cluster *c);
/* As far as this node can tell. */
bool qd_proposer_could_be_quorate(const struct qd_cluster *c);
bool qd_proposer_is_awaited_in_vain(const struct qd_cluster *c);

/* --- membership/leader.c: leading, proof of quorum ------------------------------------------------------------------ */
void qd_leader_begin(struct qd_cluster_context *t);
void qd_leader_tick(struct qd_cluster_context *t);
/* A member without a vote, in a view that is quorate without it. */
bool qd_leader_gives_vote(const struct qd_cluster *c, uint32_t id);
void qd_leader_message(struct qd_cluster_context *t, const struct qd_msg *m);
struct qd_mono qd_leader_deadline(const struct qd_cluster *c, const struct qd_times *times);
/* The newest instant from which on a quorate set, tiebreakers of the mask `without` left out, has answered;
 * MONO_ZERO: none. */
struct qd_mono qd_leader_proof(const struct qd_cluster *c, uint32_t without);
/* This node leads with a lease of its view. */
bool qd_leader_owns(const struct qd_cluster *c, struct qd_mono now);
/* The same, also while it leaves. */
bool qd_leader_owns_any(const struct qd_cluster *c, struct qd_mono now);
/* And what no disk fences may start: everybody outside the view has stopped, and no member runs anything. */
bool qd_leader_is_free(const struct qd_cluster *c, struct qd_mono now);
/* When that comes, as far as those outside are concerned; QD_NEVER: not known. */
struct qd_mono qd_leader_free_at(const struct qd_cluster *c, const struct qd_times *times);

/* --- membership/member.c: following ------------------------------------------------------------------------------- */
void qd_member_message(struct qd_cluster_context *t, const struct qd_msg *m);
void qd_member_tick(struct qd_cluster_context *t);
struct qd_mono qd_member_deadline(const struct qd_cluster *c, const struct qd_times *times);

/* This node leads, and a change of the configuration has not reached all members yet. */
bool qd_change_is_open(const struct qd_cluster *c);

/* --- membership/tiebreaker.c: the disk and the witness as voters -------------------------------------------------------- */
void qd_tiebreaker_tick(struct qd_cluster_context *t);
void qd_tiebreaker_witness(struct qd_cluster_context *t, const struct qd_witness_answer *answer);
struct qd_mono qd_tiebreaker_deadline(const struct qd_cluster *c, const struct qd_times *times);
struct qd_mono qd_tiebreaker_rests_until(const struct qd_cluster *c, const struct qd_times *times,
					 struct qd_mono now);
/* C or W became longer: what was told of the shorter ones counts no more. */
void qd_tiebreaker_times_grew(struct qd_cluster *c);
void qd_leader_times_grew(struct qd_cluster *c);
/* Masks of tiebreakers that this node holds: all; those that have the tag of `head`; those that have had a tag of this
 * node's view, and so count in its proofs; those that could be had, as far as is known. */
uint32_t qd_tiebreaker_held(const struct qd_cluster *c);
uint32_t qd_tiebreaker_tagged(const struct qd_cluster *c, const struct qd_conf_header *head);
uint32_t qd_tiebreaker_counted(const struct qd_cluster *c);
uint32_t qd_tiebreaker_gettable(const struct qd_cluster *c);
/* Of a leader: the witness, if it is asked for its lock and has not granted it. It may have to be confirmed first. */
uint32_t qd_tiebreaker_doubted(const struct qd_cluster *c);
/* The lowest counter of a view that the disk may vote for under this ownership; 0: it is not held. */
uint64_t qd_tiebreaker_least_counter(const struct qd_cluster *c);
/* This proposal is below that. */
bool qd_tiebreaker_is_below(const struct qd_cluster *c);
/* The disk is held, but by no round that began after this proposal's epoch was chosen. */
bool qd_tiebreaker_is_stale(const struct qd_cluster *c);
/* Before votes are counted: what the disk knows better than all who promised. */
void qd_tiebreaker_adopt(struct qd_cluster_context *t);
/* Held, and its configuration was read; and the newest tag of those. */
uint32_t qd_tiebreaker_read(const struct qd_cluster *c);
struct qd_tag qd_tiebreaker_tag(const struct qd_cluster *c);
/* This node leads, and the witness refuses its epoch: the next view may have it. */
bool qd_tiebreaker_needs_epoch(const struct qd_cluster *c);
/* Who leads, or is about to, by this node's promise; 0: nobody, or itself. */
uint32_t qd_tiebreaker_successor(const struct qd_cluster *c);
/* Nothing counts on the disk any more: it may be released. */
bool qd_tiebreaker_disk_is_free(const struct qd_cluster *c, struct qd_mono now, const struct qd_times *times,
				bool runs);

/* Its view is being made, and may need the disk or witness. */
bool qd_tiebreaker_proposes(const struct qd_cluster *c);
/* The witness's lock is this node's, whatever it counts for. */
bool qd_tiebreaker_has_witness(const struct qd_cluster *c);
/* The next leader has all that this node knows of leases. */
bool qd_tiebreaker_successor_knows(const struct qd_cluster *c);
/* No lease that may still run needs it. */
bool qd_tiebreaker_is_uncounted(const struct qd_cluster *c, uint32_t tiebreaker, struct qd_mono now,
				const struct qd_times *times, bool runs);

/* --- membership/witness.c: it is asked ------------------------------------------------------------------------------ */
void qd_ask_tick(struct qd_cluster_context *t);
/* When the next question is due, or the one under way is given up. */
struct qd_mono qd_ask_at(const struct qd_cluster *c, const struct qd_times *times, struct qd_mono now);

/* --- membership/voter.c: one disk, or witness, for all -------------------------------------------------------------- */
void qd_voter_tick(struct qd_cluster_context *t);
uint32_t qd_voter_watched(const struct qd_conf_header *h);
uint32_t qd_voter_other(const struct qd_cluster *c); /* was seen not to be the one that votes; 0: none */
/* Held tiebreakers that are not, or not yet, the one that votes. */
uint32_t qd_voter_strange(const struct qd_cluster *c);
/* As proposer: the one that is needed and held is not the one that votes. */
bool qd_voter_is_refused(struct qd_cluster_context *t);
/* A voter can be exchanged once a view: this leader needs the next one for it. */
bool qd_voter_needs_epoch(const struct qd_cluster *c);
/* Another witness has voted, or this one before it lost its store: its confirmation does not make it the one that votes. */
bool qd_voter_confirms_below(const struct qd_cluster *c);
/* That is not kept yet: the witness is not confirmed before. */
bool qd_voter_is_unsure(const struct qd_cluster *c);
/* LEAD from a member: it reaches another disk, or witness. */
void qd_voter_heard(struct qd_cluster_context *t, const struct qd_msg *m);
struct qd_mono qd_voter_deadline(const struct qd_cluster *c, const struct qd_times *times);

/* --- membership/survivor.c: the survivor of two keeps its lease ---------------------------------------------------- */
void qd_survivor_begin(struct qd_cluster_context *t);
void qd_survivor_tick(struct qd_cluster_context *t);
struct qd_mono qd_survivor_deadline(const struct qd_cluster *c, const struct qd_times *times);
/* Who holds a permit that can be used, as far as this node knows; 0: nobody. */
uint32_t qd_survivor_of(const struct qd_cluster *c);
/* The witness has answered the question that was under way. */
void qd_survivor_witness(struct qd_cluster_context *t, enum qd_witness_ask asked,
			 const struct qd_witness_answer *a);
/* As leader: a member has answered; `asked`: when that round began, ZERO: not known. */
void qd_survivor_answer(struct qd_cluster_context *t, uint32_t from, uint64_t round, struct qd_mono asked);
/* As proposer that has the tiebreaker. False: the view has to wait for a renewal that no permit covers. */
bool qd_survivor_revoke(struct qd_cluster_context *t);
/* As member: it has answered its leader; it is given a permit; it polls the witness early. */
void qd_survivor_answered(struct qd_cluster_context *t);
void qd_survivor_permit(struct qd_cluster_context *t, const struct qd_proved *proved);
struct qd_mono qd_survivor_poll_at(const struct qd_cluster *c, const struct qd_times *times);

/* --- membership/replacement.c: who was here before, by the disk ---------------------------------------------------------- */
enum {
	QD_OWNER_COUNTERS =
		1 << 24, /* counters of views for one owner of the disk: more than it can ever use */
};
/* The first turn: is this a new cluster, on a disk that may have been used? */
void qd_replacement_begin(struct qd_cluster_context *t);
void qd_replacement_note(struct qd_cluster_context *t);
/* What the disk should be told before that node gets a vote; and whether it was, or is not held. */
struct qd_replacement qd_replacement_next(const struct qd_cluster *c);
bool qd_replacement_is_announced(const struct qd_cluster *c, uint32_t id);

/* --- membership/leave.c: what is owed to the others before going ---------------------------------------------------- */
/* It leaves and does not say so yet: without a vote it would be in nobody's set, and could hand nothing over. */
bool qd_leave_is_silent(const struct qd_cluster_context *t);
/* Another node that leaves still stops something, by a lease that needs this one. */
bool qd_leave_awaits_stop(const struct qd_cluster *c);
/* The others cannot do without this node yet, or it has not had the time to hear who else leaves. */
bool qd_leave_is_early(const struct qd_cluster_context *t);
struct qd_mono qd_leave_listens_until(const struct qd_cluster *c, const struct qd_times *times);
/* Everybody leaves, and nothing runs elsewhere: nobody is there to take a vote. */
bool qd_leave_is_general(const struct qd_cluster *c);
/* Although it leaves: it has begun to take over; or everybody leaves, and groups still stop. */
bool qd_leave_may_propose(const struct qd_cluster *c, uint32_t id);
/* As leader: it does not leave, or something still runs by its leases. */
bool qd_leave_serves(const struct qd_cluster *c);
void qd_resign_tick(struct qd_cluster_context *t);
struct qd_mono qd_resign_at(const struct qd_cluster *c, const struct qd_times *times);

/* --- membership/carrier.c: a holder without carrier ----------------------------------------------------------------- */
void qd_carrier_tick(struct qd_cluster_context *t);
struct qd_mono qd_carrier_deadline(const struct qd_cluster *c, const struct qd_times *times);
/* It has no carrier, and hears nobody. */
bool qd_carrier_is_cut(const struct qd_cluster *c);
/* It renews the witness's lock once more, yields it, and asks for it again with its next view. */
bool qd_carrier_offers(const struct qd_cluster *c);
/* The lock has come from another node, whose last renewal keeps it until `lapses` unless it was yielded. */
void qd_carrier_locked(struct qd_cluster_context *t, uint32_t from, struct qd_mono lapses);

/* --- membership/config.c: changes of the head, force, leaving ------------------------------------------------------ */
/* The node is configured, by the votes or by the old ones while they count. */
static inline bool qd_change_has_node(const struct qd_conf_header *h, uint32_t id)
{
	return qd_set_has(h->votes.nodes | (h->has_old ? h->old.nodes : 0), id);
}
/* It votes and leads where nobody else can, but starts nothing. */
static inline bool qd_change_is_paused(const struct qd_conf_header *h, uint32_t id)
{
	return qd_set_has(h->votes.paused, id);
}
enum qd_reply qd_change_request(struct qd_cluster_context *t, struct qd_tag from,
				const struct qd_votes *votes, const uint8_t body[QD_DIGEST_BYTES]);
void qd_change_tick(struct qd_cluster_context *t);
void qd_change_begin(struct qd_cluster_context *t, const struct qd_votes *votes, const uint8_t *body);
enum qd_reply qd_force_request(struct qd_cluster_context *t, const struct qd_event *ev);
/* Hand leadership, and what runs, over to a member; 0: to any. DONE: begun, the end is told by an action. */
enum qd_reply qd_handover_to(struct qd_cluster_context *t, uint32_t to);
void qd_leaving_tick(struct qd_cluster_context *t);
struct qd_mono qd_change_deadline(const struct qd_cluster *c, const struct qd_times *times);

/* --- membership/continuity.c */
/* This node installs another one's view, or its own. */
void qd_continuity_install(struct qd_cluster_context *t, uint64_t before);
void qd_continuity_lead(struct qd_cluster_context *t);
/* First of all in a step; when another node is heard anew; with each turn. */
void qd_continuity_before(struct qd_cluster_context *t);
void qd_continuity_heard(struct qd_cluster_context *t);
void qd_continuity_tick(struct qd_cluster_context *t);
/* Of a leader: a node outside its view lives, and something may still run there. */
bool qd_continuity_awaits(const struct qd_cluster *c, struct qd_mono now);
void qd_continuity_restarted(struct qd_cluster_context *t, uint32_t id);
/* No view of the present set is proposed before then. */
struct qd_mono qd_continuity_grace_end(const struct qd_cluster *c);

#endif
