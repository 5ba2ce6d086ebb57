/* SPDX-License-Identifier: Apache-2.0 */
/* A case in sentences, and as a document. They describe what the simulations did; nothing here chooses a node. */
#include "tools/quorumctl/document.h"
#include "group/groups_internal.h"
#include "tools/quorumctl/plan/plan.h"

#include <inttypes.h>
#include <stdarg.h>
#include <string.h>

enum { NAMES_MAX = 4 }; /* of groups in one sentence */

enum relation { APART = 0, AFTER, TOGETHER };

struct words {
	const struct qd_case *c;
	char text[QD_CASE_TEXT_BYTES];
};

__attribute__((format(printf, 2, 3))) static void explain(struct words *w, const char *format, ...)
{
	const size_t at = strlen(w->text);
	va_list args;
	va_start(args, format);
	(void)vsnprintf(w->text + at, sizeof(w->text) - at, format, args); /* cut with very long names */
	va_end(args);
}

static const char *name_of(const struct qd_case *c, uint32_t node)
{
	return (qd_set_has(c->conf->members, node) ? c->conf : &c->facts->config.conf)->nodes[node].name;
}

static void explain_nodes(struct words *w, uint64_t nodes, const char *last)
{
	for (uint32_t id = qd_set_next(nodes, 0); id != 0; id = qd_set_next(nodes, id))
		explain(w, "%s%s",
			id == qd_set_first(nodes)  ? ""
			: id == qd_set_last(nodes) ? last
						   : ", ",
			name_of(w->c, id));
}

static const char *tiebreaker_of(const struct qd_case *c)
{
	return qd_votes_tiebreaker(&c->votes) == QD_TIEBREAKER_DISK ? "quorum disk" : "witness";
}

static json_t *answer_of(enum qd_case_answer answer)
{
	return answer == QD_CASE_UNKNOWN ? json_null() : json_boolean(answer == QD_CASE_YES);
}

/* ------------------------------------------------ the quorum */

static json_t *quorum_of(const struct qd_case *c)
{
	struct words w = {.c = c};
	const char *tiebreaker = tiebreaker_of(c);
	const uint32_t need = qd_votes_need(&c->votes), total = qd_votes_total(&c->votes);
	explain(&w, "%s",
		c->quorum == QD_CASE_YES    ? "The quorum holds: "
		: c->quorum != QD_CASE_NO   ? "Whether the quorum holds is not known here: "
		: c->kind == QD_CASE_CONFIG ? "It would lose the quorum: "
					    : "The quorum is lost: ");
	explain_nodes(&w, c->members, " and ");
	explain(&w, "%s", c->members == 0 ? "no member is left, so the cluster" : "");
	if (c->votes_present > qd_votes_sum(&c->votes, c->members & c->facts->voters, 0))
		explain(&w, ", with the %s,", tiebreaker);
	explain(&w, " would have %" PRIu32 " of %" PRIu32 " votes; %" PRIu32 " %s needed.", c->votes_present,
		total, need, need == 1 ? "is" : "are");
	if (c->quorum == QD_CASE_UNKNOWN && c->kind == QD_CASE_CONFIG) {
		explain(&w, " That needs the %s, which nobody holds yet: \"quorumctl validate\" checks it.",
			tiebreaker);
	} else if (c->quorum == QD_CASE_UNKNOWN && c->facts->holder == 0) {
		explain(&w, " That needs the %s, which nobody holds now: see \"quorumctl status\".",
			tiebreaker);
	} else if (c->quorum == QD_CASE_UNKNOWN) {
		explain(&w, " Only a node itself knows whether it reaches the %s: run this on ", tiebreaker);
		explain_nodes(&w, c->members & ~qd_set_of(c->facts->self), " or ");
		explain(&w, ".");
	}
	return json_pack("{s:o,s:I,s:I,s:I,s:o}", "holds", answer_of(c->quorum), "votes_present",
			 (json_int_t)c->votes_present, "votes_needed", (json_int_t)need, "votes_total",
			 (json_int_t)total, "text", qd_document_text(w.text));
}

/* ------------------------------------------------ one group */

/* NULL: it is removed. */
static const struct qd_group_slot *rules_of(const struct qd_case *c, const struct qd_case_group *g)
{
	const uint32_t i = qd_groups_index(c->rules, g->id);
	return i < c->rules->count ? &c->rules->slots[i] : NULL;
}

static bool is_disturbed(const struct qd_case_group *g)
{
	return g->outcome.node != g->from || g->outcome.stopped;
}

/* Names, between two texts, the groups that are so related to `g` and end on one of `nodes`; 0: that are disturbed, or run
 * nowhere. False: there is none, and nothing was said. */
static bool explain_related(struct words *w, const struct qd_case_group *g, enum relation relation,
			    uint64_t nodes, const char *before, const char *after)
{
	const struct qd_group_slot *s = rules_of(w->c, g);
	uint32_t count = 0;
	for (uint32_t i = 0; s != NULL && s->constrained && i < w->c->count; i++) {
		const struct qd_case_group *other = &w->c->groups[i];
		const struct qd_group_slot *o = rules_of(w->c, other);
		const struct qd_groups_set *set = relation == APART   ? &s->apart
						  : relation == AFTER ? &s->after
								      : &s->together;
		const bool meant = nodes != 0		  ? qd_set_has(nodes, other->outcome.node)
				   : g->outcome.node == 0 ? other->outcome.node == 0
							  : is_disturbed(other) || other->changed;
		if (other == g || o == NULL || !meant || !qd_groups_set_has(set, o->number))
			continue;
		if (count++ < NAMES_MAX)
			explain(w, "%s%s", count == 1 ? before : ", ", other->name);
	}
	explain(w, "%s%s", count > NAMES_MAX ? ", ..." : "", count > 0 ? after : "");
	return count > 0;
}

/* Nodes on which its farm runs in the end, by every simulation. */
static uint64_t farm_of(const struct qd_case *c, const struct qd_case_group *g)
{
	const struct qd_group_slot *s = rules_of(c, g);
	uint64_t nodes = 0;
	for (uint32_t i = 0; s != NULL && s->farm != 0 && i < c->count; i++) {
		const struct qd_group_slot *o = rules_of(c, &c->groups[i]);
		if (o != NULL && o->farm == s->farm && !c->groups[i].nowhere)
			nodes |= c->groups[i].nodes;
	}
	return nodes;
}

static void explain_why_nowhere(struct words *w, const struct qd_case_group *g)
{
	const struct qd_case *c = w->c;
	const struct qd_group_slot *s = rules_of(c, g);
	const enum qd_group_why why = g->outcome.why;
	if (s == NULL) {
		explain(w, "it is removed");
	} else if (why == QD_WHY_MAINTENANCE || (s->maintenance != 0 && c->quorum == QD_CASE_NO)) {
		explain(w,
			"it is in maintenance on %s, and starts nowhere else before \"quorumctl maintenance "
			"off "
			"%s --is-off\"",
			name_of(c, s->maintenance), name_of(c, s->maintenance));
	} else if (c->quorum == QD_CASE_NO) {
		explain(w, "there is no quorum");
	} else if (farm_of(c, g) != 0) {
		explain(w, "its farm runs on ");
		explain_nodes(w, farm_of(c, g), " and ");
	} else if (why == QD_WHY_NOBODY && (s->owners & c->members & c->votes.paused) != 0) {
		explain(w, "its only remaining possible owners are paused (");
		explain_nodes(w, s->owners & c->members & c->votes.paused, ", ");
		explain(w, ")");
	} else if (!(why == QD_WHY_APART &&
		     explain_related(w, g, APART, s->owners, "it must not run on the same node as ",
				     ", and no other node can run it")) &&
		   !(why == QD_WHY_AFTER && explain_related(w, g, AFTER, 0, "it waits for ", "")) &&
		   !(why == QD_WHY_TOGETHER &&
		     explain_related(w, g, TOGETHER, c->members, "it is colocated with ",
				     ", and may not run there"))) {
		explain(w, "%s", qd_group_why_text(why));
	}
}

/* The most important one of those that it is together with in the end; NULL: itself. */
static const char *followed(const struct qd_case *c, const struct qd_case_group *g)
{
	const struct qd_group_slot *s = rules_of(c, g);
	for (uint32_t i = 0; s != NULL && s->constrained && i < c->rules->count; i++) {
		const struct qd_group_slot *first = &c->rules->slots[c->rules->order[i]];
		if (first == s)
			break;
		for (uint32_t k = 0; qd_groups_set_has(&s->together, first->number) && k < c->count; k++)
			if (c->groups[k].id == first->id && c->groups[k].outcome.node == g->outcome.node)
				return c->groups[k].name;
	}
	return NULL;
}

static void explain_why_leaves(struct words *w, const struct qd_case_group *g)
{
	const struct qd_case *c = w->c;
	const struct qd_group_slot *s = rules_of(c, g);
	const char *from = name_of(c, g->from);
	const bool moves = g->outcome.node != g->from;
	if (!qd_set_has(c->members, g->from))
		explain(w, "%s is no longer a member", from);
	else if (c->kind == QD_CASE_GROUP_FAILS && g == &c->groups[c->group])
		explain(w, "it has failed on %s", from);
	else if (c->lapses)
		explain(w, "the lease ends until the %s is taken over: it is suspended, or stopped",
			tiebreaker_of(c));
	else if (s != NULL && !qd_set_has(s->owners, g->from))
		explain(w, "%s is not one of its possible owners", from);
	else if (moves && qd_set_has(c->rules->drained & c->votes.paused, g->from))
		explain(w, "%s is drained", from);
	else if (!explain_related(w, g, APART, qd_set_of(g->from), "it makes room for ", "") &&
		 !(moves && explain_related(w, g, TOGETHER, qd_set_of(g->outcome.node),
					    "it is colocated with ", "")) &&
		 !explain_related(w, g, AFTER, 0, "it runs after ", ""))
		explain(w, "%s",
			moves && s != NULL && s->failback != 0 ? "it fails back"
							       : "other groups move meanwhile");
}

/* In the end another owner runs one of its class, and its own node does not. */
static bool avoids_its_class(const struct qd_case *c, const struct qd_case_group *g,
			     const struct qd_group_slot *s)
{
	uint64_t nodes = 0;
	for (uint32_t i = 0; s->constrained && i < c->count; i++) {
		const struct qd_case_group *other = &c->groups[i];
		const struct qd_group_slot *o = rules_of(c, other);
		if (o != NULL && other->outcome.node != 0 && qd_groups_set_has(&s->alike, o->number))
			nodes |= qd_set_of(other->outcome.node);
	}
	return (nodes & s->owners) != 0 && !qd_set_has(nodes, g->outcome.node);
}

/* Not if the list had ended, and one of its nodes was chosen at random. */
static bool is_by_list(const struct qd_case *c, const struct qd_case_group *g, const struct qd_group_slot *s)
{
	const uint8_t *to = memchr(s->preferred, (int)g->outcome.node, sizeof(s->preferred));
	const bool failed = g->from != 0 && (!qd_set_has(c->members, g->from) ||
					     (c->kind == QD_CASE_GROUP_FAILS && g == &c->groups[c->group]));
	if (to == NULL || !failed || !qd_place_ends_in_random(s, c->conf->members))
		return to != NULL;
	return memchr(s->preferred, (int)g->from, (size_t)(to - s->preferred)) != NULL;
}

static void explain_why_there(struct words *w, const struct qd_case_group *g)
{
	const struct qd_case *c = w->c;
	const struct qd_group_slot *s = rules_of(c, g);
	const uint32_t node = g->outcome.node;
	const uint64_t left = g->from != 0 && !c->lapses ? qd_set_of(g->from) : 0;
	const char *first = followed(c, g);
	if (s == NULL)
		explain(w, "it is removed");
	else if (s->farm != 0)
		explain(w, "a farm runs on each of its possible owners");
	else if (first != NULL)
		explain(w, "it goes where %s is", first);
	else if ((s->owners & c->members & ~c->votes.paused & ~left) == qd_set_of(node))
		explain(w, "no other node can run it");
	else if (avoids_its_class(c, g, s))
		explain(w, "%s runs no other group of its class", name_of(c, node));
	else if (is_by_list(c, g, s))
		explain(w, "%s is its next available preferred owner", name_of(c, node));
	else if (s->random_seed != 0)
		explain(w, "%s is chosen at random among its available owners", name_of(c, node));
	else
		explain(w, "%s has the fewest groups among its available owners", name_of(c, node));
}

static void explain_unknown(struct words *w, const struct qd_case_group *g)
{
	static const char *const texts[QD_DOUBT_COUNT] = {
		[QD_DOUBT_ORDER] = "which starts and stops are done first",
		[QD_DOUBT_GAVE_UP] =
			"whether a node is banned for a group (retry_period), which only that node knows",
		[QD_DOUBT_FAILOVERS] = "how many failovers the leader has counted",
		[QD_DOUBT_PAST] = ("where groups ran last and which nodes have joined since, which the nodes "
				   "do not report"),
		[QD_DOUBT_LAPSE] = "how soon the failure is detected",
	};
	const char *between = ": that depends on ";
	if (g->from != 0 && g->nodes == qd_set_of(g->from) && !g->nowhere) {
		explain(w, "%s stays on %s, perhaps with a stop and a start", g->name,
			name_of(w->c, g->from));
	} else {
		const uint64_t nodes = g->stays && !g->restarts ? g->nodes & ~qd_set_of(g->from) : g->nodes;
		explain(w, "%s ", g->name);
		if (g->stays)
			explain(w, "stays on %s, or stops and ", name_of(w->c, g->from));
		explain(w, "%s", nodes != 0 ? "ends up on " : "runs nowhere");
		explain_nodes(w, nodes, " or ");
		explain(w, "%s", g->nowhere && nodes != 0 ? ", or nowhere" : "");
	}
	for (uint32_t doubt = 0; doubt < QD_DOUBT_COUNT; doubt++) {
		if ((g->doubts >> doubt & 1) == 0)
			continue;
		explain(w, "%s%s", between, texts[doubt]);
		between = "; and on ";
	}
}

static void explain_stays(struct words *w, const struct qd_case_group *g)
{
	const struct qd_case *c = w->c;
	const struct qd_group_slot *s = rules_of(c, g);
	const bool fails = c->kind == QD_CASE_GROUP_FAILS && g == &c->groups[c->group];
	explain(w, "%s stays on %s", g->name, name_of(c, g->from));
	if (s != NULL && s->maintenance != 0)
		explain(w, ": it is in maintenance");
	else if (fails)
		explain(w, ": none of its resources has restart_action: move, so a resource that fails "
			   "permanently stays failed there");
	else if (g->changed)
		explain(w, ": the resources that change, and those that need them, are stopped or started "
			   "there");
}

/* The word for programs. */
static const char *explain_group(struct words *w, const struct qd_case_group *g)
{
	const char *from = g->from != 0 ? name_of(w->c, g->from) : "";
	if (g->doubts != 0) {
		explain_unknown(w, g);
		return "unknown";
	}
	if (g->outcome.node == 0) {
		if (g->from == 0)
			explain(w, "%s does not start: ", g->name);
		else
			explain(w, "%s %s %s and runs nowhere: ", g->name,
				qd_set_has(w->c->members, g->from) ? "stops on" : "is lost with", from);
		explain_why_nowhere(w, g);
		return g->from == 0 ? "offline" : "stops";
	}
	if (g->from == 0) {
		explain(w, "%s starts on %s: ", g->name, name_of(w->c, g->outcome.node));
		explain_why_there(w, g);
		return "starts";
	}
	if (!is_disturbed(g)) {
		explain_stays(w, g);
		return g->changed ? "changes" : "stays";
	}
	if (g->outcome.node == g->from) {
		explain(w, "%s stops and starts again on %s: ", g->name, from);
		explain_why_leaves(w, g);
		return "restarts";
	}
	explain(w, "%s moves from %s to %s: ", g->name, from, name_of(w->c, g->outcome.node));
	explain_why_leaves(w, g);
	explain(w, ", and ");
	explain_why_there(w, g);
	return "moves";
}

/* It is to run, and that it does not is no older than the case. For a farm one instance is enough. */
static bool needs_place(const struct qd_case *c, const struct qd_case_group *g)
{
	const struct qd_group_slot *s = rules_of(c, g);
	const struct qd_table_group *was = qd_table_find(c->facts->config.groups, g->id);
	return s != NULL && s->wanted &&
	       (c->kind == QD_CASE_PLACEMENT || g->from != 0 || was == NULL || was->wanted == 0) &&
	       farm_of(c, g) == 0;
}

static json_t *group_of(const struct qd_case *c, const struct qd_case_group *g, bool certain)
{
	struct words w = {.c = c};
	const char *change = explain_group(&w, g);
	const uint32_t to = g->doubts == 0 ? g->outcome.node : 0;
	json_t *possible = json_array();
	explain(&w, ".");
	/* Here and below: what cannot be appended for want of memory is seen to be missing. */
	for (uint32_t id = qd_set_next(g->nodes, 0); id != 0; id = qd_set_next(g->nodes, id))
		(void)json_array_append_new(possible, json_string(name_of(c, id)));
	if (g->nowhere)
		(void)json_array_append_new(possible, json_null());
	return json_pack("{s:s,s:s,s:s?,s:s?,s:o,s:b,s:o}", "name", g->name, "change", change, "from",
			 g->from != 0 ? name_of(c, g->from) : NULL, "to", to != 0 ? name_of(c, to) : NULL,
			 "possible", possible, "certain", certain && g->doubts == 0, "text",
			 qd_document_text(w.text));
}

/* ------------------------------------------------ all of it */

/* What makes all of it uncertain. */
static json_t *doubts_of(const struct qd_case *c)
{
	const struct qd_facts *f = c->facts;
	json_t *list = json_array();
	if (f->unsettled[0] != '\0')
		qd_document_append(list, "The cluster has not settled: %s. The outcome may differ.",
				   f->unsettled);
	else if (c->unlike)
		qd_document_append(
			list,
			"The scheduler would not place the groups where they run now, as far as this node "
			"knows: see \"quorumctl why\".");
	if (c->endless)
		qd_document_append(list, "The groups did not settle in the simulation.");
	if (c->quorum == QD_CASE_UNKNOWN && c->count > 0)
		qd_document_append(list, "Without the quorum all groups stop instead.");
	if (c->may_keep_view)
		qd_document_append(list, "No new membership can be stored, but the present one may last. "
					 "Then the groups of the other nodes keep running.");
	if (f->config.conf.has_group || c->conf->has_group)
		qd_document_append(
			list, "The script of the setting `group` runs on the leader, and is not part of the "
			      "plan: move it to `groups`.");
	if ((c->conf->members & ~f->config.conf.members) != 0)
		qd_document_append(
			list,
			"New nodes are assumed to be down: groups may move there once they have joined.");
	if ((f->members & ~c->conf->members & qd_set_of(f->leader)) != 0)
		qd_document_append(list,
				   "It removes %s, the leader: \"quorumctl config apply\" refuses that.",
				   name_of(c, f->leader));
	return list;
}

static json_t *notes_of(const struct qd_case *c)
{
	const struct qd_facts *f = c->facts;
	json_t *list = json_array();
	const bool regroups = c->kind == QD_CASE_NODE_DIES && qd_set_has(f->members, c->node);
	const uint64_t dropped = regroups ? f->unwritable & ~qd_set_of(c->node) : 0;
	for (uint32_t id = qd_set_next(dropped, 0); id != 0; id = qd_set_next(dropped, id))
		qd_document_append(list,
				   "The state store of %s cannot be written: the node cannot join a new "
				   "membership, and its "
				   "groups stop.",
				   name_of(c, id));
	if (regroups && f->witness_fails)
		qd_document_append(
			list,
			"The witness cannot write its state store: it cannot vote for a new membership.");
	if (c->may_lapse)
		qd_document_append(
			list,
			"%s is the leader, and its failure is detected after up to %" PRId64
			" ms: the other nodes may have begun to stop all groups by then. Up to %" PRId64
			" ms would be in time: shorten the delays or thresholds of `heartbeat`.",
			name_of(c, f->leader), f->detection_ms, f->lasts_ms);
	return list;
}

static enum qd_case_answer fits(const struct qd_case *c, bool certain)
{
	enum qd_case_answer answer = certain ? QD_CASE_YES : QD_CASE_UNKNOWN;
	if (c->quorum == QD_CASE_NO || (c->kind == QD_CASE_GROUP_FAILS && !qd_case_gives_up(c)))
		return QD_CASE_NO;
	for (uint32_t i = 0; i < c->count; i++) {
		const struct qd_case_group *g = &c->groups[i];
		if (!g->nowhere || !needs_place(c, g))
			continue;
		if (g->nodes == 0 && certain)
			return QD_CASE_NO;
		answer = QD_CASE_UNKNOWN;
	}
	return answer;
}

json_t *qd_case_document(const struct qd_case *c, const char *refusal)
{
	static const char *const kinds[QD_CASE_KIND_COUNT] = {"node-dies", "group-fails", "config",
							      "placement"};
	json_t *doubts = doubts_of(c);
	json_t *groups = json_array();
	json_t *notes = notes_of(c);
	const enum qd_case_answer starts = refusal != NULL ? QD_CASE_NO : qd_case_standby(c, notes);
	const bool certain = json_array_size(doubts) == 0 && c->quorum != QD_CASE_UNKNOWN;
	const enum qd_case_answer places = fits(c, certain);
	for (uint32_t i = 0; i < c->count; i++)
		(void)json_array_append_new(groups, group_of(c, &c->groups[i], certain));
	return json_pack("{s:s,s:o,s:o,s:o,s:o,s:o,s:o,s:o}", "event", kinds[c->kind], "subject",
			 qd_document_text(c->subject), "fits",
			 answer_of(starts == QD_CASE_YES || places == QD_CASE_NO ? places : starts),
			 "refused", refusal != NULL ? qd_document_text(refusal) : json_null(), "quorum",
			 quorum_of(c), "groups", groups, "notes", notes, "doubts", doubts);
}
