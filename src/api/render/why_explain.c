/* SPDX-License-Identifier: Apache-2.0 */
/* The sentences of "quorumctl why" about quorum, in their order. */
#include "api/render/why_state.h"
#include "control/stranger.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* ------------------------------------------------ without networks: the quorum disk alone */

static void explain_disk(const struct qd_control_snapshot *s, struct qd_why *w)
{
	char hold[QD_WHY_TEXT_MAX];
	const bool stops_first = qd_why_leftovers(s, hold, sizeof(hold));
	const struct qd_arbiter_status *a = &s->arbiter;
	w->quorate = qd_why_has_owner(s);
	if (s->mine) {
		qd_why_add(w,
			   "This node holds the quorum disk under epoch %" PRIu64
			   ". The nodes have no addresses, so the disk alone decides.",
			   s->epoch);
		qd_why_add(w,
			   "Its last lease renewal at the disk began %.1f s ago. It loses its lease if none "
			   "succeeds in the next %.1f s.",
			   qd_why_seconds(qd_mono_sub(s->now, s->lease.start)),
			   qd_why_seconds(qd_mono_sub(s->lease.begin_stop, s->now)));
		return;
	}
	if (w->quorate) {
		qd_why_add(w,
			   "Node %s holds the quorum disk: its last renewal was %.1f s ago. The nodes have "
			   "no addresses, so the disk alone decides.",
			   qd_why_name(s, a->owner_node),
			   qd_why_seconds(qd_mono_sub(s->now, a->observation.since)));
		qd_why_add(w, "This node takes the disk over when that node has not renewed it for %.1f s.",
			   qd_why_seconds(s->times.challenge));
		return;
	}
	qd_why_add(w, "No node holds the quorum disk, as far as this node sees. The nodes have no addresses, "
		      "so the disk alone decides.");
	if (stops_first && (a->hold == QD_HOLD_NONE || a->hold == QD_HOLD_LEFTOVERS))
		return; /* said below */
	qd_why_hold(s, hold, sizeof(hold));
	qd_why_add(w, "%s", a->hold == QD_HOLD_NONE ? "This node is about to take it." : hold);
}

/* ------------------------------------------------ both with networks */

/* "Node a is TEXT", or "Nodes a and b are TEXT"; nothing for the empty set. */
static void explain_nodes(const struct qd_control_snapshot *s, uint64_t set, const char *text,
			  struct qd_why *w)
{
	if (set != 0)
		qd_why_add(w, "%s %s %s", qd_why_subject(s, set).text, qd_set_count(set) == 1 ? "is" : "are",
			   text);
}

static void explain_missing(const struct qd_control_snapshot *s, uint64_t missing, struct qd_why *w)
{
	char text[64] = "not heard.";
	uint32_t links = 0;
	for (uint32_t id = qd_set_next(missing, 0); id != 0; id = qd_set_next(missing, id))
		links = qd_why_links(s, id) > links ? qd_why_links(s, id) : links;
	if (links > 1)
		(void)snprintf(text, sizeof(text), "not heard on any of %" PRIu32 " networks.", links);
	explain_nodes(s, missing & ~s->views.hears, text, w);
}

/* Nodes that are heard and yet take no part: why. */
static void explain_apart(const struct qd_control_snapshot *s, uint64_t apart, struct qd_why *w)
{
	static const struct {
		uint32_t flag;
		const char *text;
	} table[] = {
		{QD_NEWS_LEAVING, "shutting down."},
		{QD_NEWS_UNWRITABLE, "stuck: the state store there cannot be written."},
		{QD_NEWS_STUCK,
		 "stuck: the newest configuration is not stored there (\"quorumctl why\" there says why)."},
		{QD_NEWS_HELD,
		 "staying out after losing too many packets: check the networks and the load there."},
	};
	uint64_t rest = apart & s->views.hears & ~qd_set_of(s->node_id);
	for (size_t i = 0; i < sizeof(table) / sizeof(table[0]); i++) {
		const uint64_t some = qd_why_flagged(s, rest, table[i].flag);
		explain_nodes(s, some, table[i].text, w);
		rest &= ~some;
	}
	if (qd_why_is_stuck(s)) /* it is this node that is apart */
		return;
	explain_nodes(s, rest,
		      qd_set_contains(s->views.set, rest)
			      ? "heard and joining."
			      : "heard here, but not in both directions by all other nodes. All members must "
				"hear one another: check the networks between them.",
		      w);
}

/* Nodes whose votes were taken away by dynamic votes. */
static void explain_voteless(const struct qd_control_snapshot *s, uint64_t missing, struct qd_why *w)
{
	const struct qd_votes *v = &s->views.header.votes;
	uint64_t out = 0;
	for (uint32_t id = 1; id <= QD_NODES_MAX; id++)
		out |= qd_votes_of(v, id) == 0 && v->weight[id - 1] > 0 ? qd_set_of(id) : 0;
	const bool one = qd_set_count(out & missing) == 1;
	if ((out & missing) != 0)
		qd_why_add(w,
			   "%s %s no vote at present: the votes follow the membership (dynamic votes), and "
			   "come back with %s.",
			   qd_why_subject(s, out & missing).text, one ? "has" : "have", one ? "it" : "them");
	if (v->model == QD_MODEL_DISK_ONLY || (out & s->views.members) == 0)
		return;
	const uint64_t spare =
		qd_votes_dynamic(v, s->views.members, v->tiebreaker_out ? 0 : qd_votes_tiebreaker(v)).out;
	explain_nodes(s, out & s->views.members & spare,
		      "here without a vote at present: an even number of votes could tie.", w);
	explain_nodes(s, out & s->views.members & ~spare,
		      "here without a vote at present: the votes have not followed yet.", w);
}

static void explain_paused(const struct qd_control_snapshot *s, struct qd_why *w)
{
	const uint64_t paused = s->views.header.votes.paused;
	const uint64_t others = paused & ~qd_set_of(s->node_id);
	if (qd_set_has(paused, s->node_id))
		qd_why_add(w,
			   "This node is paused: it votes, and starts nothing until \"quorumctl node resume "
			   "%s\".",
			   qd_why_name(s, s->node_id));
	explain_nodes(s, others,
		      qd_set_count(others) > 1
			      ? "paused: they vote, and start nothing until \"quorumctl node resume\"."
			      : "paused: it votes, and starts nothing until \"quorumctl node resume\".",
		      w);
	if (s->views.quorate && qd_set_contains(paused, s->views.members))
		qd_why_add(w, "All members are paused: nothing is started anywhere.");
}

static void explain_summary(const struct qd_control_snapshot *s, struct qd_why *w)
{
	const struct qd_conf_header *h = &s->views.header;
	if (h->has_old)
		qd_why_add(w,
			   "A change of the votes is under way: until it is done, the old votes need their "
			   "majority, too (%" PRIu32 " of %" PRIu32 ").",
			   qd_votes_need(&h->old), qd_votes_total(&h->old));
	if (qd_why_is_forced(s))
		qd_why_add(w,
			   "The quorum was forced by an operator on node %s. Changes that only the lost "
			   "nodes had are not in this configuration.",
			   qd_why_name(s, h->forced_by));
	else if (h->forced_by != 0)
		qd_why_add(w,
			   "The quorum was once forced by an operator on node %s; that is over, but changes "
			   "that only the lost nodes had were lost.",
			   qd_why_name(s, h->forced_by));
}

/* What the leader's failure would do to the others' groups, where they need the tiebreaker that it holds. */
static void explain_survivor(const struct qd_control_snapshot *s, struct qd_why *w)
{
	const struct qd_cluster_status *v = &s->views;
	const uint32_t tiebreaker = qd_conf_header_tiebreakers(&v->header);
	if (!s->has_groups || v->leader == 0 || v->tiebreaker_holder != v->leader)
		return;
	const uint64_t left = v->members & ~qd_set_of(v->leader);
	if (left == 0 || qd_conf_header_quorate(&v->header, left, 0) ||
	    qd_set_has(qd_why_needed_nodes(s), v->leader))
		return;
	const char *name = qd_why_tiebreaker(tiebreaker);
	if (v->survivor != 0)
		qd_why_add(w, "If %s dies, %s keeps its lease until it has the %s: its groups keep running.",
			   qd_why_name(s, v->leader), qd_why_name(s, v->survivor), name);
	else
		qd_why_add(
			w,
			"If %s dies, the other groups are suspended or stopped until its %s is taken over.",
			qd_why_name(s, v->leader), name);
}

/* Adds the sentence that `write` has, if it has one. */
static bool explain_with(bool (*write)(const struct qd_control_snapshot *, char *, size_t),
			 const struct qd_control_snapshot *s, struct qd_why *w)
{
	char text[QD_WHY_TEXT_MAX];
	const bool has = write(s, text, sizeof(text));
	if (has)
		qd_why_add(w, "%s", text);
	return has;
}

void qd_why_explain(const struct qd_control_snapshot *s, struct qd_why *out)
{
	memset(out, 0, sizeof(*out));
	if (explain_with(qd_why_awaits, s, out))
		return;
	if (!s->has_cluster) {
		explain_disk(s, out);
		explain_with(qd_why_leftovers, s, out);
		explain_with(qd_control_stranger, s, out);
		return;
	}
	const struct qd_cluster_status *v = &s->views;
	const uint64_t here = v->quorate ? v->members : v->set;
	const uint64_t missing = s->members & ~here & ~qd_set_of(s->node_id);
	out->quorate = v->quorate;
	if (v->quorate)
		qd_why_quorate(s, out);
	else
		qd_why_not_quorate(s, out);
	explain_missing(s, missing, out);
	explain_apart(s, missing, out);
	explain_voteless(s, missing, out);
	explain_paused(s, out);
	explain_with(qd_why_leftovers, s, out);
	explain_with(qd_why_config, s, out);
	qd_why_add_stores(s, out);
	explain_with(qd_control_stranger, s, out);
	explain_summary(s, out);
	if (!v->quorate) {
		qd_why_would_gain(s, missing, out);
		return;
	}
	qd_why_would_lose(s, out);
	explain_survivor(s, out);
}
