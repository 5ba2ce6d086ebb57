/* SPDX-License-Identifier: Apache-2.0 */
/* Declarations private to the files of the membership state machine, and to the explorer. Pure.
 *
 * As in the arbiter, no pending intentions are stored: after every event, qd_cluster_tick() examines the whole state
 * and the time, and does what is due. A message that depends on durable state is sent only once `stored` has that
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
/* Before the event: ends an expired lease. */
void qd_cluster_before(struct qd_cluster_context *t);
/* From the links: node `id` is heard, or no longer; of which incarnation. False: that was known. */
bool qd_cluster_heard(struct qd_cluster_context *t, uint32_t id, bool heard, uint64_t incarnation);
/* Node `id` has a new session. Promises and installs of its earlier sessions no longer count. */
void qd_cluster_restarted(struct qd_cluster_context *t, uint32_t id, uint64_t incarnation);
/* Its news, from a packet that is new. False: the same as before. */
bool qd_cluster_news(struct qd_cluster_context *t, uint32_t id, const struct qd_news *news);
/* A message that is new, of a node that is heard or not. */
void qd_cluster_message(struct qd_cluster_context *t, const struct qd_msg *m);
void qd_cluster_tick(struct qd_cluster_context *t);
struct qd_mono qd_cluster_deadline(const struct qd_cluster *c, const struct qd_times *times);
/* When time alone may change the result of a tick, apart from qd_cluster_deadline(). */
struct qd_mono qd_cluster_rests_until(const struct qd_cluster *c, const struct qd_times *times,
				      struct qd_mono now);
void qd_cluster_check(const struct qd_cluster *c, struct qd_mono now);

/* ---- the state store (membership/persist.c) ---- */
void qd_persist_tick(struct qd_cluster_context *t);
/* Drops a view or configuration that is neither durable nor acknowledged yet, because its text may never arrive. */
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
/* Renews the lease from `start`. It is added to the ages, too, because other nodes that know of it may be lost. */
void qd_cluster_renew(struct qd_cluster_context *t, uint64_t epoch, struct qd_mono start);
/* This node has lost its view, and joins again. */
void qd_cluster_lose(struct qd_cluster_context *t);
bool qd_cluster_leads(const struct qd_cluster *c);
/* This node proposes or leads a view. */
bool qd_cluster_makes(const struct qd_cluster *c);
/* It hears all members of its view, which so goes on proving quorum, even if a store hangs. */
bool qd_cluster_view_works(const struct qd_cluster *c);
bool qd_cluster_lease_runs(const struct qd_cluster *c, struct qd_mono now);
/* The state store hangs, or its last write has failed. */
static inline bool qd_cluster_is_stuck(const struct qd_cluster *c, struct qd_mono now)
{
	return (c->persist_open &&
		qd_mono_reached(now, qd_mono_add(c->persist_since, qd_span_ms(QD_PERSIST_STUCK_MS)))) ||
	       !qd_mono_is_never(c->persist_after);
}

/* The lowest valid view counter that is at least `least`. */
static inline uint64_t qd_cluster_round(const struct qd_cluster *c, uint64_t least)
{
	const uint64_t step = c->config.has_groups ? QD_VIEW_COUNTERS : 1;
	return (least + step - 1) / step * step;
}

static inline uint32_t qd_view_leader(const struct qd_view *v)
{
	return v->epoch == 0 ? 0 : qd_epoch_node(v->epoch);
}

/* The flags of a node that is heard, or of this one. */
static inline uint32_t qd_cluster_flags(const struct qd_cluster *c, uint32_t id)
{
	return id == c->config.node_id ? c->flags : c->members[id - 1].news.flags;
}

/* --- membership/unfit.c: a node that sends heartbeats and cannot do its duty ---------------------------------------- */
/* Before its flags are needed. */
void qd_unfit_tick(struct qd_cluster_context *t);
struct qd_mono qd_unfit_deadline(const struct qd_cluster *c);
/* It has lost a view. */
void qd_unfit_fell(struct qd_cluster_context *t);
/* What its news say of all this, with QD_NEWS_HELD. */
uint32_t qd_unfit_flags(const struct qd_cluster *c);
/* Those of `among` that have one of these flags. They are heard, or this node. */
uint64_t qd_unfit_flagged(const struct qd_cluster *c, uint64_t among, uint32_t flags);
/* The same as far as all nodes know these flags, so that all come to one result. */
uint64_t qd_unfit_agreed(const struct qd_cluster *c, uint64_t among, uint32_t flags);
/* Those of `lossy` that this node or another sound one has left out of its candidate set. They stay out: their news come
 * too seldom for sets to agree, and meanwhile no lease is renewed. */
uint64_t qd_unfit_left_out(const struct qd_cluster *c, uint64_t lossy);
/* It is lossy, and its candidate set lacks a member that another node of that set hears. */
bool qd_unfit_would_exclude(const struct qd_cluster *c);
/* The other members could go on if this machine were reset, and none of them has a stuck stop, too. */
bool qd_unfit_is_dispensable(const struct qd_cluster *c);

/* --- membership/regroup.c: making views -------------------------------------------------------------------------- */
void qd_regroup_tick(struct qd_cluster_context *t);
void qd_regroup_message(struct qd_cluster_context *t, const struct qd_msg *m);
/* Sends INSTALL of this node's view to `nodes`, and sets the time of the next attempt. */
void qd_regroup_send_install(struct qd_cluster_context *t, uint64_t nodes,
			     const struct qd_conf_header *header);
struct qd_mono qd_regroup_deadline(const struct qd_cluster *c, const struct qd_times *times);

/* --- membership/proposer.c: candidate sets, and the order of proposers
 * ------------------------------------------------------ */
void qd_regroup_candidate(struct qd_cluster_context *t); /* own candidate set from what is heard */
bool qd_regroup_usable(const struct qd_cluster *c, uint32_t id);
/* All configured nodes are present, so there is no reason to wait. */
bool qd_proposer_all_are_here(const struct qd_cluster *c);
/* The view has exactly the nodes and incarnations of the candidate set. */
bool qd_proposer_view_fits(const struct qd_cluster *c, const struct qd_view *v);
/* A new view is due. For a member whose leader has stopped leading, that is from leaderless_at() on. */
bool qd_proposer_is_due(const struct qd_cluster *c, const struct qd_times *times, struct qd_mono now);
struct qd_mono qd_proposer_leaderless_at(const struct qd_cluster *c, const struct qd_times *times);
struct qd_mono qd_proposer_fallen_at(const struct qd_cluster *c, const struct qd_times *times);
bool qd_proposer_may_propose(const struct qd_cluster *c);		 /* this node, sooner or later */
bool qd_proposer_could_propose(const struct qd_cluster *c, uint32_t id); /* any node */
/* This node's rank among the proposers (0: first; QD_NODES_MAX: never), and when it may propose. */
uint32_t qd_proposer_rank(const struct qd_cluster *c);
struct qd_mono qd_proposer_at(const struct qd_cluster *c);
/* All nodes of the candidate set report the same set and the same incarnations. */
bool qd_proposer_sets_agree(const struct qd_cluster *c);
/* As far as this node can tell. */
bool qd_proposer_could_be_quorate(const struct qd_cluster *c);
bool qd_proposer_is_awaited_in_vain(const struct qd_cluster *c);

/* --- membership/leader.c: leading, proof of quorum ------------------------------------------------------------------ */
void qd_leader_begin(struct qd_cluster_context *t);
/* Of the running round. False: this step has no room. */
bool qd_leader_send_proof(struct qd_cluster_context *t, uint32_t id);
void qd_leader_tick(struct qd_cluster_context *t);
/* A member without a vote, in a view that is quorate without it. */
bool qd_leader_gives_vote(const struct qd_cluster *c, uint32_t id);
void qd_leader_message(struct qd_cluster_context *t, const struct qd_msg *m);
struct qd_mono qd_leader_deadline(const struct qd_cluster *c, const struct qd_times *times);
/* The newest instant since which a quorate set has answered, not counting the tiebreakers in `without`. MONO_ZERO:
 * none. */
struct qd_mono qd_leader_proof(const struct qd_cluster *c, uint32_t without);
/* This node leads with a lease of its view. */
bool qd_leader_owns(const struct qd_cluster *c, struct qd_mono now);
/* The same, also while it leaves. */
bool qd_leader_owns_any(const struct qd_cluster *c, struct qd_mono now);
/* As qd_leader_owns(), and unfenced work may start: all nodes outside the view have stopped, and no member runs
 * anything. */
bool qd_leader_is_free(const struct qd_cluster *c, struct qd_mono now);
/* When all nodes outside the view have stopped; QD_NEVER: not known. */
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
/* C or W has grown, so renewals that announced the shorter times no longer count. */
void qd_tiebreaker_times_grew(struct qd_cluster *c);
void qd_leader_times_grew(struct qd_cluster *c);
/* A leader gives leases that leave so much time to stop. */
void qd_cluster_saw_proof(struct qd_cluster_context *t, uint64_t stop_ns);
/* Masks of tiebreakers: those that this node holds; the held ones with the tag of `header`; the held ones with a tag of
 * this node's view, which count in its proofs; and those that seem available. */
uint32_t qd_tiebreaker_held(const struct qd_cluster *c);
uint32_t qd_tiebreaker_tagged(const struct qd_cluster *c, const struct qd_conf_header *header);
uint32_t qd_tiebreaker_counted(const struct qd_cluster *c);
uint32_t qd_tiebreaker_gettable(const struct qd_cluster *c);
/* For a leader: the witness, if it has not granted the requested lock. It may need to be confirmed first. */
uint32_t qd_tiebreaker_doubted(const struct qd_cluster *c);
/* The lowest counter of a view that the disk may vote for under this ownership; 0: it is not held. */
uint64_t qd_tiebreaker_least_counter(const struct qd_cluster *c);
/* The proposal's counter is below that. */
bool qd_tiebreaker_is_below(const struct qd_cluster *c);
/* The disk is held, but was not renewed since this proposal's epoch was chosen. */
bool qd_tiebreaker_is_stale(const struct qd_cluster *c);
/* Before votes are counted: adopts the disk's configuration if it is newer than those of all promises. */
void qd_tiebreaker_adopt(struct qd_cluster_context *t);
/* The held tiebreakers whose configuration was read, and the newest of their tags. */
uint32_t qd_tiebreaker_read(const struct qd_cluster *c);
struct qd_tag qd_tiebreaker_tag(const struct qd_cluster *c);
/* This node leads, and the witness refuses its epoch: a new view may get the lock. */
bool qd_tiebreaker_needs_epoch(const struct qd_cluster *c);
/* The node that leads or is about to, by this node's promise; 0: none, or this node. */
uint32_t qd_tiebreaker_successor(const struct qd_cluster *c);
/* No lease depends on the disk any more, so it may be released. */
bool qd_tiebreaker_disk_is_free(const struct qd_cluster *c, struct qd_mono now, const struct qd_times *times,
				bool runs);

/* This node is proposing a view, which may need the tiebreaker. */
bool qd_tiebreaker_proposes(const struct qd_cluster *c);
/* This node holds the witness's lock, whether or not it counts. */
bool qd_tiebreaker_has_witness(const struct qd_cluster *c);
/* The next leader has received all that this node knows of leases. */
bool qd_tiebreaker_successor_knows(const struct qd_cluster *c);
/* No lease that may still run depends on that tiebreaker. */
bool qd_tiebreaker_is_uncounted(const struct qd_cluster *c, uint32_t tiebreaker, struct qd_mono now,
				const struct qd_times *times, bool runs);

/* --- membership/witness.c: requests ------------------------------------------------------------------------------ */
void qd_ask_tick(struct qd_cluster_context *t);
/* When the next request is due, or the outstanding one times out. */
struct qd_mono qd_ask_at(const struct qd_cluster *c, const struct qd_times *times, struct qd_mono now);

/* --- membership/voter.c: one disk, or witness, for all -------------------------------------------------------------- */
void qd_voter_tick(struct qd_cluster_context *t);
uint32_t qd_voter_watched(const struct qd_conf_header *h);
uint32_t qd_voter_other(const struct qd_cluster *c); /* the mask, if it is not the voting one; else 0 */
/* Held tiebreakers that are not, or not yet, the one that votes. */
uint32_t qd_voter_unadopted(const struct qd_cluster *c);
/* As proposer: the tiebreaker that is needed and held is not the voting one. */
bool qd_voter_is_refused(struct qd_cluster_context *t);
/* The tiebreaker can be replaced only once per view, so this leader needs a new view. */
bool qd_voter_needs_epoch(const struct qd_cluster *c);
/* Another witness has voted before, or this one has lost its store. Confirming it must not make it the voting one. */
bool qd_voter_confirms_below(const struct qd_cluster *c);
/* That fact is not stored yet, so the witness must not be confirmed yet. */
bool qd_voter_is_unsure(const struct qd_cluster *c);
/* LEAD from a member: it reaches another disk, or witness. */
void qd_voter_heard(struct qd_cluster_context *t, const struct qd_msg *m);
struct qd_mono qd_voter_deadline(const struct qd_cluster *c, const struct qd_times *times);

/* --- membership/survivor.c: the survivor of two keeps its lease ---------------------------------------------------- */
void qd_survivor_begin(struct qd_cluster_context *t);
void qd_survivor_tick(struct qd_cluster_context *t);
struct qd_mono qd_survivor_deadline(const struct qd_cluster *c, const struct qd_times *times);
/* The node that is known to hold a usable permit; 0: none. */
uint32_t qd_survivor_of(const struct qd_cluster *c);
/* The witness has answered the outstanding request. */
void qd_survivor_witness(struct qd_cluster_context *t, enum qd_witness_ask asked,
			 const struct qd_witness_answer *a);
/* As leader: a member has answered; `asked`: when that round began, ZERO: not known. */
void qd_survivor_answer(struct qd_cluster_context *t, uint32_t from, uint64_t round, struct qd_mono asked);
/* As proposer that has the tiebreaker. False: the view has to wait for a renewal that no permit covers. */
bool qd_survivor_revoke(struct qd_cluster_context *t);
/* As member: it has answered its leader; it is given a permit; it polls the witness early. */
void qd_survivor_answered(struct qd_cluster_context *t);
void qd_survivor_permit(struct qd_cluster_context *t, const struct qd_permit *permit);
struct qd_mono qd_survivor_poll_at(const struct qd_cluster *c, const struct qd_times *times);

/* --- membership/replacement.c: replaced nodes and earlier clusters
 * ---------------------------------------------------------- */
enum {
	QD_OWNER_COUNTERS = 1 << 24, /* view counters per owner of the disk: more than it can use */
};
/* In the first tick: detects a new cluster, whose disk may have been used before. */
void qd_replacement_begin(struct qd_cluster_context *t);
void qd_replacement_note(struct qd_cluster_context *t);
/* The replacement that the disk must record before a node gets its vote; and whether it is recorded, or the disk is not
 * held. */
struct qd_replacement qd_replacement_next(const struct qd_cluster *c);
bool qd_replacement_is_announced(const struct qd_cluster *c, uint32_t id);

/* --- membership/leave.c: what a leaving node owes the others ---------------------------------------------------- */
/* This node is leaving but does not announce it yet: without a vote it would be in no candidate set, and could not hand
 * over. */
bool qd_leave_is_silent(const struct qd_cluster_context *t);
/* Another leaving node is still stopping, under a lease that needs this node. */
bool qd_leave_awaits_stop(const struct qd_cluster *c);
/* The others still need this node, or it has not had time to hear which other nodes are leaving. */
bool qd_leave_is_early(const struct qd_cluster_context *t);
struct qd_mono qd_leave_listens_until(const struct qd_cluster *c, const struct qd_times *times);
/* All nodes are leaving and nothing runs elsewhere, so no node can take over a vote. */
bool qd_leave_is_general(const struct qd_cluster *c);
/* A leaving node may propose if it has begun to take over, or if all nodes are leaving and groups are still
 * stopping. */
bool qd_leave_may_propose(const struct qd_cluster *c, uint32_t id);
/* As leader: this node is not leaving, or work still runs under its leases. */
bool qd_leave_serves(const struct qd_cluster *c);
void qd_resign_tick(struct qd_cluster_context *t);
struct qd_mono qd_resign_at(const struct qd_cluster *c, const struct qd_times *times);

/* --- membership/carrier.c: a holder without carrier ----------------------------------------------------------------- */
void qd_carrier_tick(struct qd_cluster_context *t);
struct qd_mono qd_carrier_deadline(const struct qd_cluster *c, const struct qd_times *times);
/* This node has no carrier, and hears no other node. */
bool qd_carrier_is_cut(const struct qd_cluster *c);
/* This node renews the witness's lock once more, yields it, and requests it again with its next view. */
bool qd_carrier_offers(const struct qd_cluster *c);
/* The lock has come from another node, whose last renewal keeps it until `lapses` unless it was yielded. */
void qd_carrier_locked(struct qd_cluster_context *t, uint32_t from, struct qd_mono lapses);

/* --- membership/config.c: configuration changes, hand-over, leaving
 * ------------------------------------------------------ */
/* The node is configured, by the votes or by the old ones while they count. */
static inline bool qd_change_has_node(const struct qd_conf_header *h, uint32_t id)
{
	return qd_set_has(h->votes.nodes | (h->has_old ? h->old.nodes : 0), id);
}
/* A paused node votes, and leads if no other node can, but starts nothing. */
static inline bool qd_change_is_paused(const struct qd_conf_header *h, uint32_t id)
{
	return qd_set_has(h->votes.paused, id);
}
enum qd_reply qd_change_request(struct qd_cluster_context *t, struct qd_tag from,
				const struct qd_votes *votes, const uint8_t digest[QD_DIGEST_BYTES]);
void qd_change_tick(struct qd_cluster_context *t);
void qd_change_begin(struct qd_cluster_context *t, const struct qd_votes *votes, const uint8_t *digest);
/* Hand leadership, and what runs, over to a member; 0: to any. DONE: begun, and an action reports the result. */
enum qd_reply qd_handover_to(struct qd_cluster_context *t, uint32_t to);
void qd_leaving_tick(struct qd_cluster_context *t);
struct qd_mono qd_change_deadline(const struct qd_cluster *c, const struct qd_times *times);

/* --- membership/force.c */

enum qd_reply qd_force_request(struct qd_cluster_context *t, const struct qd_event *ev);

/* --- membership/continuity.c */
/* This node installs another one's view, or its own. */
void qd_continuity_install(struct qd_cluster_context *t, uint64_t epoch, uint64_t before,
			   const struct qd_conf_header *header);
void qd_continuity_lead(struct qd_cluster_context *t);
/* The newest view up to which the work under this node's lease has had no break. */
uint64_t qd_continuity_reach(const struct qd_cluster *c);
/* Called at the start of a step, when a node is heard again, and in each tick. */
void qd_continuity_before(struct qd_cluster_context *t);
void qd_continuity_heard(struct qd_cluster_context *t);
void qd_continuity_tick(struct qd_cluster_context *t);
/* Until then a proposer with the tiebreaker waits for the other members of its last view; ZERO: it does not. */
struct qd_mono qd_continuity_gathers_until(const struct qd_cluster *c);
/* From then on, what this node has suspended is known to be reassigned; ZERO: that is not known. */
struct qd_mono qd_continuity_superseded_at(const struct qd_cluster *c);
/* The members of the installed view that are known to have restarted since, perhaps this node. */
uint64_t qd_continuity_restarted(const struct qd_cluster *c);
/* For a leader: a node outside its view is alive, and may still run work. */
bool qd_continuity_awaits(const struct qd_cluster *c, struct qd_mono now);

#endif
