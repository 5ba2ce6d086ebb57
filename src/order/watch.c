/* SPDX-License-Identifier: Apache-2.0 */
#include "order/watch.h"

#include "core/rules.h"
#include "order/shown.h"

#include <string.h>

enum {
	HEARD_TRIES = 50,	/* ten seconds: an order that changes something is seen sooner */
	GROUP_IDLE_POLLS = 300, /* a minute in which nothing starts or stops */
	DRAIN_IDLE_POLLS = 50,
	PROBATION_POLLS =
		10, /* two seconds after a restart, in which a broken configuration file usually shows */
};

/* Here and below: a line that is missing for want of memory is seen to be missing. */
static void add(json_t *lines, json_t *line)
{
	(void)json_array_append_new(lines, line);
}

static bool has_text(const json_t *group, const char *key, const char *text)
{
	return strcmp(qd_text_at(group, key), text) == 0;
}

static bool is(const json_t *group, const char *key)
{
	return json_is_true(json_object_get(group, key));
}

/* Once for each thing that is under way. False: it is no news. */
static bool report_change(struct qd_watch *w, const char *name, json_t *line)
{
	const bool news = json_equal(json_object_get(w->reported, name), line) == 0;
	if (news)
		add(w->news, json_incref(line));
	(void)json_object_set_new(w->reported, name, line); /* otherwise it is reported again */
	return news;
}

/* "web: online on beta", and `why` behind it unless that is "". */
static json_t *state_of(const json_t *group, const char *why)
{
	const char *node = qd_text_at(group, "node");
	return json_sprintf("%s: %s%s%s%s%s", qd_text_at(group, "name"), qd_text_at(group, "state"),
			    node[0] != '\0' ? " on " : "", node, why[0] != '\0' ? ": " : "", why);
}

/* ------------------------------------------------ groups */

/* The leader's word on a group lags behind its node's word on the resources. */
static bool is_pending(const struct qd_watch *w, const json_t *group)
{
	const json_t *resources = json_object_get(group, "resources");
	bool pending = is(group, "pending");
	for (size_t i = 0; w->in_place && i < json_array_size(resources); i++) {
		const json_t *r = json_array_get(resources, i);
		pending = pending || qd_shown_is_changing(r) ||
			  (has_text(group, "state", "online") && !has_text(r, "state", "online") &&
			   has_text(group, "told_by", qd_text_at(group, "node")));
	}
	return pending;
}

static bool waits(const json_t *group)
{
	return has_text(group, "state", "online pending") && has_text(group, "reason_code", "waits");
}

static bool is_starting(const json_t *group)
{
	const json_t *resources = json_object_get(group, "resources");
	for (size_t i = 0; i < json_array_size(resources); i++)
		if (has_text(json_array_get(resources, i), "state", "online pending"))
			return true;
	return false;
}

/* A start or a stop may take as long as it is allowed to. One that waits, as for a disk, has no such limit: the pauses
 * between its attempts are idle. */
static void note_progress(struct qd_watch *w, const json_t *group)
{
	if (!qd_shown_is_changing(group))
		return;
	if (!waits(group))
		w->idle_polls = 0;
	else if (is_starting(group) && w->idle_polls > 0)
		w->idle_polls--;
}

/* What it says is newer than the order. */
static bool has_heard(const struct qd_watch *w, const json_t *group)
{
	const json_t *before = qd_shown_find(w->before, qd_text_at(group, "name"));
	const bool starts = w->verb == QD_VERB_GROUP_START || w->verb == QD_VERB_GROUP_ADD;
	if (w->verb == QD_VERB_GROUP_STOP)
		return has_text(group, "wanted", "offline");
	if (starts && !has_text(group, "wanted", "online"))
		return false;
	if (w->in_place)
		return w->is_restarted || qd_shown_differs(group, before, "token") ||
		       qd_shown_differs(group, before, "since_unix_ms");
	const bool is_decided_again = w->verb == QD_VERB_GROUP_MOVE || has_text(before, "state", "failed");
	return !is_decided_again || qd_shown_differs(group, before, "token");
}

/* slow_checks would hide a check that never answers until the trial is over. */
static bool is_slow_on_trial(const struct qd_watch *w, const json_t *group, const json_t *failure)
{
	return QD_RULE(FARM_CHECKS_PROMPT) && w->trial_ms > 0 && has_text(group, "name", w->name) &&
	       json_integer_value(json_object_get(failure, "slow_checks")) > 0;
}

/* The newest failure since the order, where it was to go; NULL: none is known. */
static const json_t *failure_there(const struct qd_watch *w, const json_t *before, const json_t *group)
{
	const json_t *list = json_object_get(group, "failures");
	const json_t *known = json_object_get(before, "failures");
	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *f = json_array_get(list, i);
		bool counts = (w->to != NULL ? has_text(f, "node", w->to)
					     : qd_shown_farm(group) != NULL ||
						       has_text(f, "node", qd_text_at(before, "node")) ==
							       w->in_place) &&
			      (json_integer_value(json_object_get(f, "count")) > 0 ||
			       is_slow_on_trial(w, group, f));
		for (size_t k = 0; counts && k < json_array_size(known); k++)
			counts = json_equal(json_array_get(known, k), f) == 0;
		if (counts)
			return f;
	}
	return NULL;
}

/* It runs somewhere: there, where it was to go? */
static void check_move(struct qd_watch *w, const json_t *group)
{
	const json_t *before = json_array_get(w->before, 0);
	const json_t *f = failure_there(w, before, group);
	const char *node = qd_text_at(group, "node");
	char why[QD_VERB_WHY_MAX] = "";
	if (f != NULL)
		(void)snprintf(why, sizeof(why), ": %s failed on %s: %s", qd_text_at(f, "resource"),
			       qd_text_at(f, "node"), qd_text_at(f, "text"));
	else
		(void)snprintf(
			why, sizeof(why),
			"; no failed start is known: \"quorumctl config history\" shows whether another "
			"move came in between. A change of the leader can also cancel a move: repeat it");
	if (w->to != NULL && strcmp(node, w->to) != 0)
		add(w->complaints,
		    json_sprintf("it did not start on %s, and runs on %s%s", w->to, node, why));
	else if (w->to == NULL && has_text(before, "node", node))
		add(w->complaints,
		    json_sprintf("it started on no other node, and runs on %s again%s", node, why));
}

/* The configuration says the opposite of the order. A new group may be meant to stay offline. */
static bool is_contrary(const struct qd_watch *w, const json_t *group)
{
	const bool runs = w->in_place || w->verb == QD_VERB_GROUP_START || w->verb == QD_VERB_GROUP_MOVE ||
			  (w->verb == QD_VERB_GROUP_ADD && w->agreed);
	return w->verb == QD_VERB_GROUP_STOP ? has_text(group, "wanted", "online")
					     : runs && has_text(group, "wanted", "offline");
}

/* `failure` may be NULL. */
static bool complain_of(struct qd_watch *w, const json_t *group, const json_t *failure)
{
	if (failure != NULL)
		add(w->complaints, json_sprintf("%s/%s has failed: %s", qd_text_at(group, "name"),
						qd_text_at(failure, "resource"),
						is_slow_on_trial(w, group, failure)
							? "a check took longer than check_timeout"
							: qd_text_at(failure, "text")));
	return failure != NULL;
}

/* Complains if so. */
static bool has_failed_since(struct qd_watch *w, const json_t *before, const json_t *group)
{
	return complain_of(w, group, failure_there(w, before, group));
}

/* At the end of a trial, a check that was slow before the order counts, too. NULL: none is. */
static const json_t *still_slow(const struct qd_watch *w, const json_t *group)
{
	const json_t *list = json_object_get(group, "failures");
	for (size_t i = 0; i < json_array_size(list); i++)
		if (is_slow_on_trial(w, group, json_array_get(list, i)))
			return json_array_get(list, i);
	return NULL;
}

/* Complains if a restart will not end well. */
static bool is_thwarted(struct qd_watch *w, const json_t *group)
{
	const char *node = qd_text_at(group, "maintenance");
	if (!has_failed_since(w, json_array_get(w->before, 0), group) && node[0] != '\0' &&
	    is_pending(w, group))
		add(w->complaints, json_sprintf("%s was put into maintenance meanwhile, and may stay down "
						"until \"quorumctl maintenance off %s --group %s\"",
						w->name, node, qd_shown_key(group)));
	return json_array_size(w->complaints) > 0;
}

/* A move has yet to take it from its node. */
static bool is_unmoved(const struct qd_watch *w, const json_t *group)
{
	if (w->verb != QD_VERB_GROUP_MOVE)
		return false;
	const char *from = qd_text_at(json_array_get(w->before, 0), "node");
	return has_text(group, "node", from) && (w->to == NULL || strcmp(w->to, from) != 0);
}

/* A maintenance keeps it from what was ordered. It may have overtaken the order, or have outlasted a reboot. */
static bool is_held(const struct qd_watch *w, const json_t *group)
{
	if (!is(group, "left_alone") || !QD_RULE(ORDER_HELD))
		return false;
	if (w->verb == QD_VERB_GROUP_STOP)
		return !has_text(group, "state", "offline") && !qd_shown_has_failed(group);
	return is_unmoved(w, group) || has_text(group, "state", "offline pending") ||
	       (has_text(group, "state", "online pending") && !is_starting(group));
}

/* The leader's word on a maintenance may arrive before or after the configuration that begins or ends it. */
static bool is_out_of_step(const json_t *group)
{
	return is(group, "left_alone") && has_text(group, "maintenance", "");
}

static void report(struct qd_watch *w, const json_t *group)
{
	if (is_held(w, group)) {
		const char *node = qd_text_at(group, "maintenance");
		const char *what = w->verb == QD_VERB_GROUP_STOP ? "stop"
				   : is_unmoved(w, group)	 ? "move"
								 : "start";
		add(w->complaints,
		    json_sprintf("%s is in maintenance on %s, and does not %s until "
				 "\"quorumctl maintenance off %s --group %s\"",
				 qd_text_at(group, "name"), node, what, node, qd_shown_key(group)));
		return;
	}
	if (is_contrary(w, group)) {
		add(w->complaints, json_sprintf("%sanother order came in between: %s is wanted %s now; "
						"\"quorumctl config history\" shows who gave it",
						w->agreed ? "" : "this node has not applied it, or ",
						qd_text_at(group, "name"), qd_text_at(group, "wanted")));
		return;
	}
	if (!is(group, "good")) {
		add(w->complaints, json_string(qd_text_at(group, "text")));
		return;
	}
	if (is(group, "pending")) {
		add(w->complaints, json_sprintf("%s is not known to have stopped everywhere: %s",
						qd_text_at(group, "name"), qd_text_at(group, "why")));
		return;
	}
	const bool lacks_node = has_text(group, "state", "offline") && has_text(group, "wanted", "online");
	add(w->lines, state_of(group, lacks_node ? qd_text_at(group, "why") : ""));
	if (w->verb == QD_VERB_GROUP_MOVE)
		check_move(w, group);
}

static int64_t probation_polls(const struct qd_watch *w, const json_t *group)
{
	const bool is_tried = QD_RULE(FARM_CHECKS_TRIED) && is(group, "good");
	return PROBATION_POLLS + (is_tried ? w->trial_ms / QD_WATCH_AGAIN_MS : 0);
}

/* Whether an instance without its node is a trouble depends on the others: none is reported before all have settled.
 * `laggard` is a pending one of `passed`, or NULL. */
static bool take_groups(struct qd_watch *w, const json_t *named, const json_t *laggard)
{
	const bool patient = ++w->unheard <= HEARD_TRIES;
	bool settled = (json_array_size(named) > 0 || !patient) && laggard == NULL;
	if (QD_RULE(FARM_STOPS) && w->on_probation && is_thwarted(w, json_array_get(named, 0))) {
		w->result = QD_RESULT_FAILED;
		return true;
	}
	for (size_t i = 0; i < json_array_size(named); i++) {
		const json_t *g = json_array_get(named, i);
		const bool heard = !patient || has_heard(w, g);
		const bool overtaken = w->agreed && is_contrary(w, g);
		w->agreed = w->agreed ||
			    has_text(g, "wanted", w->verb == QD_VERB_GROUP_STOP ? "offline" : "online");
		settled = settled && !is_out_of_step(g) &&
			  (overtaken || (heard && (is_held(w, g) || !is_pending(w, g))));
		if (heard && !overtaken && is(g, "pending"))
			(void)report_change(w, qd_text_at(g, "name"), state_of(g, qd_text_at(g, "why")));
		note_progress(w, g);
	}
	if (!settled && ++w->idle_polls < GROUP_IDLE_POLLS) {
		if (qd_shown_is_changing(json_array_get(named, 0)) && QD_RULE(FARM_TRIAL_WHOLE))
			w->probation_polls = 0; /* another order has restarted it */
		return false;
	}
	if (w->on_probation && w->probation_polls++ < probation_polls(w, json_array_get(named, 0)))
		return false;
	for (size_t i = 0; i < json_array_size(named); i++) {
		const json_t *g = json_array_get(named, i);
		if (!complain_of(w, g, still_slow(w, g)))
			report(w, g);
	}
	if (laggard != NULL)
		add(w->complaints, state_of(laggard, qd_text_at(laggard, "why")));
	w->result = json_array_size(w->complaints) == 0 ? QD_RESULT_DONE : QD_RESULT_FAILED;
	if (json_array_size(named) == 0) {
		add(w->complaints, json_sprintf("%s was removed meanwhile", w->name));
		w->result = QD_RESULT_NOT_FOUND;
	}
	return true;
}

/* ------------------------------------------------ a drain */

static const char *why_left(const json_t *group)
{
	return json_is_string(json_object_get(group, "maintenance"))
		       ? "it is in maintenance, until \"quorumctl maintenance off\""
	       : qd_shown_farm(group) != NULL ? "no other instance of its farm is online"
					      : "no other node can run it now";
}

/* A start or stop is under way, and will end. A group that waits for another one, or is in maintenance, may do so for ever. */
static bool makes_progress(const json_t *group)
{
	const json_t *resources = json_object_get(group, "resources");
	const char *node = qd_text_at(group, "node");
	bool changes = node[0] != '\0' && !has_text(group, "told_by", node); /* its report is on its way */
	for (size_t i = 0; i < json_array_size(resources); i++)
		changes = changes || qd_shown_is_changing(json_array_get(resources, i));
	return changes && qd_shown_is_changing(group) && !waits(group) && !is(group, "left_alone");
}

/* Until nothing is left, or what is left has stayed for a while. */
static bool take_drain(struct qd_watch *w, const json_t *groups)
{
	size_t left = 0;
	bool pending = false, moves = false;
	for (size_t i = 0; i < json_array_size(groups); i++) {
		const json_t *g = json_array_get(groups, i);
		pending = pending || is(g, "pending");
		moves = moves || makes_progress(g);
		left += has_text(g, "node", w->name) ? 1 : 0;
	}
	if (report_change(w, w->name,
			  json_sprintf("%zu group%s on %s", left, left == 1 ? "" : "s", w->name)) ||
	    moves)
		w->idle_polls = 0;
	if ((left > 0 || pending) && ++w->idle_polls < (pending ? GROUP_IDLE_POLLS : DRAIN_IDLE_POLLS))
		return false;
	for (size_t i = 0; i < json_array_size(groups); i++) {
		const json_t *g = json_array_get(groups, i);
		if (has_text(g, "node", w->name))
			add(w->complaints, json_sprintf("%s still runs on %s: %s", qd_text_at(g, "name"),
							w->name, why_left(g)));
	}
	if (left > 0)
		add(w->complaints, json_sprintf("%s is paused; its remaining groups keep running, and move "
						"as soon as another node can run them",
						w->name));
	else
		add(w->lines, json_sprintf("drained: no group runs on %s", w->name));
	w->result = left == 0 ? QD_RESULT_DONE : QD_RESULT_FAILED;
	return true;
}

/* Otherwise each repeat of a change would take one more instance of a dependent farm down. */
static void check_passed(struct qd_watch *w, const json_t *groups)
{
	for (size_t i = 0; w->result == QD_RESULT_DONE && i < json_array_size(w->passed); i++) {
		const json_t *group = qd_shown_find(groups, qd_text_at(json_array_get(w->passed, i), "name"));
		if (qd_shown_has_failed(group)) {
			add(w->complaints, json_string(qd_text_at(group, "text")));
			w->result = QD_RESULT_FAILED;
		}
	}
}

bool qd_watch_take(struct qd_watch *w, const json_t *groups)
{
	if (w->reported == NULL) {
		w->reported = json_object();
		w->news = json_array();
		w->lines = json_array();
		w->complaints = json_array();
	}
	(void)json_array_clear(w->news); /* fails only where there is none */
	if (w->verb == QD_VERB_NODE_PAUSE)
		return take_drain(w, groups);
	const json_t *laggard = NULL;
	for (size_t i = 0; i < json_array_size(w->passed); i++) {
		const json_t *before = json_array_get(w->passed, i);
		const json_t *group = qd_shown_find(groups, qd_text_at(before, "name"));
		if (QD_RULE(FARM_PASSED) && has_failed_since(w, before, group)) {
			w->result = QD_RESULT_FAILED;
			return true;
		}
		if (is(group, "pending") && !is(group, "left_alone")) {
			laggard = group;
			note_progress(w, group);
		}
	}
	json_t *named = qd_shown_named(groups, w->name);
	const bool ended = take_groups(w, named, laggard);
	json_decref(named);
	if (QD_RULE(FARM_DEPENDENT_DOWN) && ended && w->precedes_step)
		check_passed(w, groups);
	return ended;
}

void qd_watch_free(struct qd_watch *w)
{
	json_decref(w->before);
	json_decref(w->news);
	json_decref(w->lines);
	json_decref(w->complaints);
	json_decref(w->reported);
	*w = (struct qd_watch){0};
}
