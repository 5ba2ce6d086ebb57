/* SPDX-License-Identifier: Apache-2.0 */
#include "api/render/why_state.h"
#include "api/render/why_store.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { WITNESS_ASKED_MS = 10000 }; /* a node that does not lead asks it this often */

/* What votes beside the nodes and is held by one of `set`. */
static uint32_t tiebreakers_of(const struct qd_control_snapshot *s, uint64_t set)
{
	return qd_set_has(set, s->views.tiebreaker_holder) ? qd_conf_header_tiebreakers(&s->views.header) : 0;
}

/* "alpha (2 votes)" would be too long for many: names, and their votes together. */
static struct qd_why_names who_is(const struct qd_control_snapshot *s, uint64_t set)
{
	if (set == 0)
		return (struct qd_why_names){"this node, which cannot join a membership,"};
	if (set == qd_set_of(s->node_id))
		return (struct qd_why_names){"this node alone"};
	return qd_why_names(s, set);
}

/* The storage shows the nodes different disks, or addresses lead to different witnesses. */
static void explain_other_voter(const struct qd_control_snapshot *s, struct qd_why *w)
{
	const struct qd_cluster_status *v = &s->views;
	const char *what = qd_why_tiebreaker(qd_votes_tiebreaker(&v->header.votes));
	const bool disk = (qd_votes_tiebreaker(&v->header.votes) & QD_TIEBREAKER_DISK) != 0;
	char who[QD_WHY_TEXT_MAX / 4] = "its last leaders held";
	if (v->tiebreaker_holder != 0 && v->tiebreaker_holder != s->node_id)
		(void)snprintf(who, sizeof(who), "node %s holds", s->node_names[v->tiebreaker_holder]);
	qd_why_add(
		w,
		"The %s that this node reaches is not the one that %s, so it has no vote here. Compare %s on "
		"both, and give all nodes the same one; a membership that has quorum without it adopts a new "
		"one automatically.",
		what, who, disk ? "\"quorumctl disk check\"" : "\"quorumctl witness status\"");
}

static void explain_tiebreaker(const struct qd_control_snapshot *s, struct qd_why *w)
{
	const struct qd_cluster_status *v = &s->views;
	const struct qd_votes *votes = &v->header.votes;
	const uint32_t tiebreaker = qd_votes_tiebreaker(votes);
	if (tiebreaker == 0)
		return;
	if (qd_votes_of_tiebreaker(votes) == 0)
		qd_why_add(w, "The %s has no vote at present: %s.", qd_why_tiebreaker(tiebreaker),
			   qd_votes_dynamic(votes, v->members, tiebreaker).tiebreaker_out
				   ? "without it the number of votes is odd, so that no two halves can tie"
				   : "it gets one once it has answered the leader for a while");
	else if (v->other_voter)
		explain_other_voter(s, w);
	else if (v->tiebreaker_holder == 0)
		qd_why_add(w, "The %s has a vote, and nobody is known to hold it.",
			   qd_why_tiebreaker(tiebreaker));
	else
		qd_why_add(w, "The %s has a vote, and node %s holds it.", qd_why_tiebreaker(tiebreaker),
			   qd_why_name(s, v->tiebreaker_holder));
}

static void explain_store(const struct qd_control_snapshot *s, struct qd_why *w)
{
	if (s->store_why[0] != '\0')
		qd_why_add(w,
			   "This node's state store cannot be written, so the node cannot join a new "
			   "membership: %s.",
			   s->store_why);
	else if (s->spread.why[0] == '\0') /* else that is said, in its place */
		qd_why_add(w, "This node's state store does not answer, so the node cannot vote: check the "
			      "disk that state_dir is on.");
}

/* Who is here with a store that does not remember enough for its vote to count. */
static uint64_t without_store(const struct qd_control_snapshot *s)
{
	return qd_why_flagged(s, s->views.set, QD_NEWS_NO_VOTE);
}

static uint64_t unheard(const struct qd_control_snapshot *s)
{
	return s->views.members & ~s->views.hears & ~qd_set_of(s->node_id);
}

/* Who could promise no new view. */
static uint64_t unable(const struct qd_control_snapshot *s)
{
	return qd_why_stores(s, QD_STORE_UNWRITABLE) | qd_why_flagged(s, s->views.members, QD_NEWS_STUCK) |
	       unheard(s);
}

/* ------------------------------------------------ quorate */

void qd_why_quorate(const struct qd_control_snapshot *s, struct qd_why *w)
{
	const struct qd_cluster_status *v = &s->views;
	qd_why_add(w, "Quorate: %s %s %" PRIu32 " of %" PRIu32 " votes; %" PRIu32 " %s needed.",
		   who_is(s, v->members).text, qd_set_count(v->members) == 1 ? "has" : "have",
		   v->votes_present, v->votes_total, v->votes_needed, v->votes_needed == 1 ? "is" : "are");
	if (v->leader == s->node_id)
		qd_why_add(w, "This node leads, under epoch %" PRIu64 ".", v->epoch);
	else
		qd_why_add(w, "Node %s leads, under epoch %" PRIu64 ".", qd_why_name(s, v->leader), v->epoch);
	qd_why_add(w,
		   "The last lease renewal began %.1f s ago. Without another one, this node begins to stop "
		   "its groups in %.1f s.",
		   qd_why_seconds(qd_mono_sub(s->now, v->lease_start)),
		   qd_why_seconds(qd_mono_sub(v->begin_stop, s->now)));
	explain_tiebreaker(s, w);
	if (qd_why_is_stuck(s)) /* the others go on without it soon */
		explain_store(s, w);
}

/* Members without any one of which `voters` have no quorum under that header. */
static uint64_t needed_of(const struct qd_control_snapshot *s, const struct qd_conf_header *h,
			  uint64_t voters, uint32_t tiebreakers)
{
	const struct qd_cluster_status *v = &s->views;
	const bool itself = v->other_voter && v->leader != s->node_id;
	const uint64_t others = v->others | (itself ? qd_set_of(s->node_id) : 0) |
				qd_why_flagged(s, v->members, QD_CONTROL_NO_TIEBREAKER);
	uint64_t needed = 0;
	for (uint32_t id = qd_set_next(v->members, 0); id != 0; id = qd_set_next(v->members, id)) {
		/* Whoever is left can take the disk or the witness over, if it reaches the same one. */
		const uint64_t left = voters & ~qd_set_of(id);
		if (!qd_conf_header_quorate(h, left, (left & ~others) != 0 ? tiebreakers : 0))
			needed |= qd_set_of(id);
	}
	return needed;
}

bool qd_why_votes_lag(const struct qd_control_snapshot *s, char *to, size_t cap_bytes)
{
	const struct qd_cluster_status *v = &s->views;
	const uint32_t tiebreaker = qd_votes_tiebreaker(&v->header.votes);
	if (!v->quorate)
		return false;
	const struct qd_conf_header whole = {
		.votes = qd_votes_dynamic(&v->header.votes, v->members, tiebreaker)};
	const uint64_t needed = needed_of(s, &v->header, v->members & ~without_store(s),
					  qd_conf_header_tiebreakers(&v->header));
	if (needed == 0 || needed_of(s, &whole, v->members, tiebreaker) != 0)
		return false;
	(void)snprintf(
		to, cap_bytes,
		"Not all votes count at present: the quorum is lost when %s%s fails. Votes follow %.0f s "
		"after nodes have come or gone%s%s%s.",
		qd_set_count(needed) == 1 ? "" : "one of ", qd_why_names(s, needed).text,
		qd_why_seconds(s->times.takeover), tiebreaker != 0 ? ", if the " : "",
		tiebreaker != 0 ? qd_why_tiebreaker(tiebreaker) : "", tiebreaker != 0 ? " answers" : "");
	return true;
}

bool qd_why_voter_unused(const struct qd_control_snapshot *s, char *to, size_t cap_bytes)
{
	const struct qd_cluster_status *v = &s->views;
	const uint32_t tiebreaker = qd_conf_header_tiebreakers(&v->header);
	const uint64_t voters = v->members & ~without_store(s);
	if (!v->quorate || !v->voter_unused || tiebreaker == 0 ||
	    qd_conf_header_quorate(&v->header, voters & ~qd_set_of(v->leader), 0))
		return false;
	(void)snprintf(to, cap_bytes,
		       "The %s has not voted yet: the quorum is lost when node %s fails. This ends when that "
		       "node holds it, about %.0f s after its start.",
		       qd_why_tiebreaker(tiebreaker), qd_why_name(s, v->leader),
		       qd_why_seconds(s->times.takeover));
	return true;
}

uint64_t qd_why_needed_nodes(const struct qd_control_snapshot *s)
{
	const struct qd_cluster_status *v = &s->views;
	return needed_of(s, &v->header, v->members & ~without_store(s) & ~unable(s),
			 qd_why_witness_store(s) == NULL ? tiebreakers_of(s, v->members) : 0);
}

void qd_why_needed_cause(const struct qd_control_snapshot *s, uint32_t id, char *to, size_t cap_bytes)
{
	const uint64_t left = s->views.members & ~qd_set_of(id);
	const uint64_t stores = qd_why_stores(s, QD_STORE_UNWRITABLE) & left;
	const uint64_t cut_off = qd_why_flagged(s, left, QD_CONTROL_NO_TIEBREAKER);
	const uint32_t tiebreaker = qd_conf_header_tiebreakers(&s->views.header);
	if ((unheard(s) & left) != 0)
		(void)snprintf(to, cap_bytes, "this node does not hear %s",
			       qd_why_names(s, unheard(s) & left).text);
	else if (stores != 0)
		(void)snprintf(to, cap_bytes, "the state store of %s cannot be written",
			       qd_why_names(s, stores).text);
	else if (cut_off != 0 && tiebreaker != 0)
		(void)snprintf(to, cap_bytes, "the %s does not answer %s", qd_why_tiebreaker(tiebreaker),
			       qd_why_names(s, cut_off).text);
	else if (qd_why_witness_store(s) != NULL)
		(void)snprintf(to, cap_bytes, "the witness cannot write its store");
	else
		(void)snprintf(to, cap_bytes, "the other nodes have no quorum without that one");
}

void qd_why_would_lose(const struct qd_control_snapshot *s, struct qd_why *w)
{
	const struct qd_cluster_status *v = &s->views;
	const uint32_t tiebreakers = tiebreakers_of(s, v->members);
	const uint64_t needed = qd_why_needed_nodes(s);
	const bool tiebreaker_needed = tiebreakers != 0 && !qd_conf_header_quorate(&v->header, v->members, 0);
	if (needed == 0 && !tiebreaker_needed) {
		qd_why_add(w, "The quorum survives the failure of any one node%s%s.",
			   tiebreakers != 0 ? ", and that of the " : "",
			   tiebreakers != 0 ? qd_why_tiebreaker(tiebreakers) : "");
		return;
	}
	if (needed == 0)
		qd_why_add(w, "The quorum survives the failure of any one node, but not that of the %s.",
			   qd_why_tiebreaker(tiebreakers));
	else
		qd_why_add(w, "The quorum is lost when %s%s fails%s%s.",
			   qd_set_count(needed) == 1 ? "" : "one of ", qd_why_names(s, needed).text,
			   tiebreaker_needed ? ", or the " : "",
			   tiebreaker_needed ? qd_why_tiebreaker(tiebreakers) : "");
}

/* ------------------------------------------------ not quorate */

/* Who is here with a vote that counts. */
static uint64_t counted(const struct qd_control_snapshot *s)
{
	return s->views.set & ~without_store(s) & ~qd_why_stores(s, QD_STORE_UNWRITABLE);
}

static bool has_enough(const struct qd_control_snapshot *s)
{
	return qd_conf_header_quorate(&s->views.header, counted(s), tiebreakers_of(s, counted(s)));
}

/* A node that cannot be heard, and lives all the same: it holds the disk or the witness. 0: none is known of. */
static uint32_t who_lives(const struct qd_control_snapshot *s, const char **what)
{
	const struct qd_observation *disk = &s->arbiter.observation;
	const struct qd_control_witness *w = &s->witness;
	const struct qd_span asked = qd_span_ms(WITNESS_ASKED_MS);
	*what = "quorum disk";
	if (disk->known && disk->held && s->arbiter.owner_node != s->node_id &&
	    qd_mono_before(s->now, qd_mono_add(disk->since, s->times.challenge)))
		return s->arbiter.owner_node;
	*what = "witness";
	if (w->holder != s->node_id && w->renewed.ns != 0 &&
	    qd_mono_before(s->now, qd_mono_add(w->renewed, qd_span_add(s->times.takeover, asked))))
		return w->holder;
	return 0;
}

/* The last way out, and never beside somebody who goes on. */
static void explain_force(const struct qd_control_snapshot *s, struct qd_why *w)
{
	const char *what = "";
	const uint32_t id = who_lives(s, &what);
	if (id != 0)
		qd_why_add(w,
			   "Node %s is alive, because it holds the %s: repair the networks between the "
			   "nodes. The quorum must not be forced here while it does.",
			   qd_why_name(s, id), what);
	else
		qd_why_add(w, "If the missing nodes will not come back: make sure that those nodes are off, "
			      "then \"quorumctl quorum force\" on one node.");
}

static bool is_removed(const struct qd_control_snapshot *s)
{
	const struct qd_conf_header *h = &s->views.header;
	return !qd_set_has(h->votes.nodes | (h->has_old ? h->old.nodes : 0), s->node_id);
}

/* A node without the newest configuration: which one has it. By its news, or else it led the epoch of that one. */
static void explain_newer(const struct qd_control_snapshot *s, struct qd_why *w)
{
	const struct qd_cluster_status *v = &s->views;
	const uint32_t led = v->witness_tag.epoch == 0 ? 0 : qd_epoch_node(v->witness_tag.epoch);
	char such[QD_WHY_TEXT_MAX / 4] = "";
	uint64_t have = 0;
	for (uint32_t id = qd_set_next(s->members, 0); id != 0; id = qd_set_next(s->members, id))
		have |= qd_tag_compare(v->tags[id - 1], v->witness_tag) >= 0 ? qd_set_of(id) : 0;
	if (have != 0)
		(void)snprintf(such, sizeof(such), ", as %.79s when last heard", qd_why_names(s, have).text);
	else if (led == s->node_id)
		(void)snprintf(
			such, sizeof(such),
			" (this node led that epoch: its state store is not the one that it had then)");
	else if (qd_set_has(s->members, led))
		(void)snprintf(such, sizeof(such), ", such as node %s, which led that epoch",
			       qd_why_name(s, led));
	const char *what = "";
	qd_why_add(w,
		   "The witness knows configuration %" PRIu64 ".%" PRIu64
		   ", and the newest one here is %" PRIu64 ".%" PRIu64 ": start a node that has it%s.%s",
		   v->witness_tag.epoch, v->witness_tag.version, v->header.tag.epoch, v->header.tag.version,
		   such,
		   who_lives(s, &what) != 0 ? "" : " Only if all such nodes are lost, force the quorum.");
	qd_why_add(w, "If this node was removed while it was off, \"quorumctl node add\" on another node "
		      "adds it again.");
}

static void explain_making(const struct qd_control_snapshot *s, struct qd_why *w)
{
	const bool all = qd_set_contains(s->views.hears | qd_set_of(s->node_id), s->members);
	const uint64_t heard = all ? 0 : s->views.hears & s->members;
	for (uint32_t id = qd_set_next(heard, 0); id != 0; id = qd_set_next(heard, id)) {
		if (qd_tag_compare(s->views.tags[id - 1], s->views.header.tag) <= 0)
			continue;
		qd_why_add(w,
			   "Node %s knows a later membership, in which the votes may differ: run \"quorumctl "
			   "why\" there.",
			   qd_why_name(s, id));
		return;
	}
	qd_why_add(w, "A new membership is forming: %s. This takes some seconds at most%s.",
		   qd_cluster_wait_text(s->views.wait),
		   all ? ""
		       : ", unless the others are in one with a node that is not heard here: then check the "
			 "network to that node");
}

static void explain_witness(const struct qd_control_snapshot *s, struct qd_why *w)
{
	const struct qd_cluster_status *v = &s->views;
	if (v->witness_answered && v->witness_verdict == QD_WITNESS_HELD)
		qd_why_add(w, "The witness's vote is needed, and another node has renewed it recently. If "
			      "that node is alive, check the networks between the nodes.");
	else
		qd_why_add(w, "The witness's vote is needed, and %s (%s). Check %s.",
			   v->witness_answered ? "it refuses it" : "it does not answer",
			   v->witness_answered ? qd_witness_verdict_name(v->witness_verdict)
					       : "is it reachable from here?",
			   s->witness.kind == QD_CONTROL_WITNESS_SHARE ? "the share"
								       : "quorum-witnessd there");
}

static void explain_wait(const struct qd_control_snapshot *s, struct qd_why *w)
{
	const struct qd_cluster_status *v = &s->views;
	if (qd_why_is_stuck(s)) { /* before whatever it waits for: the others will not wait for it */
		explain_store(s, w);
		return;
	}
	switch (v->wait) {
	case QD_WAIT_NONE:
	case QD_WAIT_VOTES:
		return;
	case QD_WAIT_JOIN:
	case QD_WAIT_NEWS:
	case QD_WAIT_TURN:
	case QD_WAIT_PROMISES:
	case QD_WAIT_INSTALL:
		if (s->arbiter.state == QD_ARB_RESET)
			qd_why_add(w, "This node forms no membership, because something here did not stop in "
				      "time. If that is so on all nodes, restart quorumd on one of them.");
		/* None comes of votes that do not count. */
		else if (without_store(s) == 0 ||
			 qd_conf_header_quorate(&v->header, counted(s),
						qd_conf_header_tiebreakers(&v->header)))
			explain_making(s, w);
		return;
	case QD_WAIT_DISK:
		qd_why_add(w, "The quorum disk's vote is needed. %s",
			   s->arbiter.hold == QD_HOLD_NONE ? "It is being taken."
							   : qd_hold_reason_text(s->arbiter.hold));
		return;
	case QD_WAIT_OTHER_VOTER:
		explain_other_voter(s, w);
		return;
	case QD_WAIT_WITNESS:
		explain_witness(s, w);
		return;
	case QD_WAIT_NEWER:
		explain_newer(s, w);
		return;
	case QD_WAIT_JOIN_ONLY:
		qd_why_add(w, "This node was started with prevented quorum: it may only join an existing "
			      "membership. Start it again without that to change it.");
		return;
	case QD_WAIT_STORE:
		explain_store(s, w);
		return;
	case QD_WAIT_HELD:
		qd_why_add(w, "This node stays out, because all its links lose packets: check its cables and "
			      "switch ports.");
		return;
	case QD_WAIT_COUNT:
		break;
	}
	QD_UNREACHABLE("what is waited for");
}

static void explain_no_vote(const struct qd_control_snapshot *s, struct qd_why *w)
{
	const uint64_t set = without_store(s);
	const uint64_t others = set & ~qd_set_of(s->node_id);
	const bool several = qd_set_count(others) > 1;
	if (set != others)
		qd_why_add(
			w,
			"This node's state store is new, or not provably its own, so its vote does not count "
			"until a membership that has quorum without it admits it. For a new cluster, run "
			"\"quorumctl cluster create\" on each node once.");
	if (others == 0)
		return;
	qd_why_add(w,
		   "The state store of %s is new, or not provably its own, so %s not count until a "
		   "membership that has quorum without %s admits %s.",
		   qd_why_names(s, others).text, several ? "these votes do" : "that vote does",
		   several ? "them" : "it", several ? "them" : "it");
}

/* The votes suffice, and there is no lease all the same: what is missing. */
static const char *missing_lease(const struct qd_control_snapshot *s)
{
	const struct qd_cluster_status *v = &s->views;
	if (!has_enough(s))
		return "";
	if (v->state == QD_CLUSTER_LEADING || v->state == QD_CLUSTER_MEMBER)
		return " The votes suffice, but their leader has not proved yet that it has them.";
	return " The votes suffice, but the nodes have not agreed on a membership yet.";
}

void qd_why_not_quorate(const struct qd_control_snapshot *s, struct qd_why *w)
{
	const struct qd_cluster_status *v = &s->views;
	if (is_removed(s)) {
		qd_why_add(w,
			   "Not quorate: this node was removed from the cluster by configuration %" PRIu64
			   ".%" PRIu64 ". \"quorumctl node add\" on another node adds it again.",
			   v->header.tag.epoch, v->header.tag.version);
		return;
	}
	if (v->state == QD_CLUSTER_LEFT || v->leaving) {
		qd_why_add(w, "This node %s the cluster in an orderly shutdown: it does not vote.",
			   v->leaving && v->state != QD_CLUSTER_LEFT ? "is leaving" : "has left");
		return;
	}
	const uint32_t tiebreakers = tiebreakers_of(s, counted(s));
	const struct qd_votes *votes = qd_conf_header_short(&v->header, counted(s), tiebreakers);
	const uint32_t needed = qd_votes_need(votes);
	qd_why_add(w, "Not quorate: %s %s %" PRIu32 " of %" PRIu32 " votes; %" PRIu32 " %s needed.%s",
		   who_is(s, v->set).text, qd_set_count(v->set) <= 1 ? "has" : "have",
		   qd_votes_sum(votes, counted(s), tiebreakers), qd_votes_total(votes), needed,
		   needed == 1 ? "is" : "are", missing_lease(s));
	explain_tiebreaker(s, w);
	explain_no_vote(s, w);
	explain_wait(s, w);
}

/* Of the missing ones: who alone would be enough, together with who is here. */
static uint64_t enough_alone(const struct qd_control_snapshot *s, uint64_t missing, uint32_t tiebreakers)
{
	uint64_t enough = 0;
	for (uint32_t id = qd_set_next(missing, 0); id != 0; id = qd_set_next(missing, id)) {
		if (qd_conf_header_quorate(&s->views.header, counted(s) | qd_set_of(id), tiebreakers))
			enough |= qd_set_of(id);
	}
	return enough;
}

/* How many of the missing ones are enough at best: those of most votes first. 0: not even all. */
static uint32_t how_many(const struct qd_control_snapshot *s, uint64_t missing, uint32_t tiebreakers)
{
	uint64_t set = counted(s);
	uint32_t count = 0;
	while (missing != 0) {
		uint32_t best = qd_set_first(missing);
		for (uint32_t id = qd_set_next(missing, 0); id != 0; id = qd_set_next(missing, id)) {
			if (qd_votes_of(&s->views.header.votes, id) >
			    qd_votes_of(&s->views.header.votes, best))
				best = id;
		}
		set |= qd_set_of(best);
		missing &= ~qd_set_of(best);
		count++;
		if (qd_conf_header_quorate(&s->views.header, set, tiebreakers))
			return count;
	}
	return 0;
}

/* False: there is nothing to say, not even all of them would be enough. */
static bool explain_gain(const struct qd_control_snapshot *s, uint64_t missing, bool with_tiebreaker,
			 struct qd_why *w)
{
	const uint32_t tiebreaker = qd_conf_header_tiebreakers(&s->views.header);
	const uint32_t tiebreakers = with_tiebreaker ? tiebreaker : tiebreakers_of(s, s->views.set);
	const uint64_t alone = enough_alone(s, missing, tiebreakers);
	const char *which = with_tiebreaker ? qd_why_tiebreaker(tiebreaker) : "";
	const char *and_tiebreaker = with_tiebreaker ? ", with the vote of the " : "";
	if (alone != 0) {
		qd_why_add(w, "It becomes quorate when %s%s is heard%s%s.",
			   qd_set_count(alone) == 1 ? "" : "one of ", qd_why_names(s, alone).text,
			   and_tiebreaker, which);
		return true;
	}
	const uint32_t count = how_many(s, missing, tiebreakers);
	if (count > 0)
		qd_why_add(w, "It becomes quorate when %" PRIu32 " of the missing nodes are heard%s%s.",
			   count, and_tiebreaker, which);
	return count > 0;
}

/* What would give it the votes that it needs. True: if nothing of that comes, the quorum can be forced. */
static bool explain_gains(const struct qd_control_snapshot *s, uint64_t missing, struct qd_why *w)
{
	const struct qd_cluster_status *v = &s->views;
	const uint32_t tiebreaker = qd_conf_header_tiebreakers(&v->header);
	const bool without = tiebreaker != 0 && tiebreakers_of(s, v->set) == 0;
	if (v->state == QD_CLUSTER_LEFT || v->leaving || has_enough(s) || is_removed(s))
		return false;
	if (qd_why_is_stuck(s)) { /* nothing else would help, nor could it be forced here */
		qd_why_add(w, "It takes part again as soon as %s.",
			   s->spread.why[0] != '\0' ? "it gets that configuration"
						    : "its state store can be written");
		return false;
	}
	if (qd_conf_header_quorate(&v->header, v->set & ~without_store(s), tiebreaker) &&
	    (v->set & unable(s)) != 0) {
		qd_why_add(
			w,
			"It forms a new membership as soon as enough of those state stores can be written.");
		return false;
	}
	const char *what = "";
	if (!qd_conf_header_quorate(&v->header, v->header.votes.nodes & ~without_store(s), tiebreaker) &&
	    who_lives(s, &what) == 0) {
		qd_why_add(w, "Too few votes are left to admit those nodes. If no other node of the cluster "
			      "is running anywhere: \"quorumctl quorum force\" on one node; the others then "
			      "get their votes back.");
		return false;
	}
	if (without && qd_conf_header_quorate(&v->header, counted(s), tiebreaker))
		qd_why_add(w, "It becomes quorate when it gets the vote of the %s.",
			   qd_why_tiebreaker(tiebreaker));
	if (!explain_gain(s, missing, false, w) && without &&
	    !qd_conf_header_quorate(&v->header, counted(s), tiebreaker))
		(void)explain_gain(s, missing, true,
				   w); /* not even all of them: then the force below is what is left */
	return true;
}

/* Of 127.0.0.0/8 an interface has one address, and the machine all. */
static void explain_addresses(const struct qd_control_snapshot *s, struct qd_why *w)
{
	for (uint32_t i = 0; i < s->network_count; i++) {
		const struct qd_control_network *n = &s->networks[i];
		if (!n->used || n->name[0] != '\0' || strncmp(n->address, "127.", 4) == 0)
			continue;
		qd_why_add(w,
			   "This node's address %s is on no interface here. If the configuration is wrong: "
			   "\"Change an address\" in how-to/networks.md.",
			   n->address);
		return;
	}
}

void qd_why_would_gain(const struct qd_control_snapshot *s, uint64_t missing, struct qd_why *w)
{
	explain_addresses(s, w);
	if (explain_gains(s, missing, w))
		explain_force(s, w);
}

bool qd_why_short(const struct qd_control_snapshot *s, char *to, size_t cap_bytes)
{
	const uint64_t missing = s->members & ~s->views.set & ~qd_set_of(s->node_id);
	struct qd_why w = {0};
	size_t at = 0;
	if (!s->has_cluster || s->views.quorate)
		return false;
	(void)explain_gains(s, missing, &w);
	to[0] = '\0';
	for (uint32_t i = 0; i < w.count && at < cap_bytes; i++)
		at += (size_t)snprintf(to + at, cap_bytes - at, "%s%s", i == 0 ? "" : " ", w.text[i]);
	return w.count > 0;
}
