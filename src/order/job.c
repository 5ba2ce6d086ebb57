/* SPDX-License-Identifier: Apache-2.0 */
#include "order/job.h"

#include "base/assert.h"
#include "base/text.h"
#include "core/rules.h"
#include "order/shown.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

enum {
	AGAIN_MS = 100,
	AGAIN_MAX_MS = 1000, /* retries get slower: each is a line of the audit log */
	PATIENCE_MS =
		20000, /* for all retries; a changed resource waits for the lease of a node that has left */
	HANDOVER_TRIES = 50,
	SURVEY_TRIES = 150,    /* half a minute */
	LEADERLESS_TRIES = 10, /* a second, as between two memberships */
	MAINTENANCE_TRIES =
		150, /* half a minute until the node has the configuration and supervises its groups */
};

static bool has(const struct qd_job *j, const char *key)
{
	return json_is_true(json_object_get(j->body, key));
}

static bool is_maintenance(const struct qd_job *j)
{
	return j->verb == QD_VERB_MAINTENANCE_ON || j->verb == QD_VERB_MAINTENANCE_OFF;
}

static bool is_at_once(const struct qd_job *j)
{
	return has(j, "is_off") || has(j, "dry_run");
}

/* NULL: the order is about a whole group. */
static const char *resource_named(const struct qd_job *j)
{
	return j->draft != NULL ? j->draft->resource
				: json_string_value(json_object_get(j->body, "resource"));
}

/* The one that the draft is about. */
static const char *node_of(const struct qd_job *j)
{
	return j->draft->conf.nodes[j->draft->node].name;
}

/* Of the configuration that the draft is made of. */
static json_int_t version_of(const struct qd_job *j)
{
	return json_integer_value(json_object_get(json_object_get(j->config, "configuration"), "version"));
}

/* ------------------------------------------------ the end */

static json_t *clean(const char *text)
{
	char fit[2 * QD_VERB_WHY_MAX];
	(void)qd_text_copy(text, strlen(text), fit, sizeof(fit));
	return json_string(fit);
}

static json_t *messages_of(const struct qd_draft *d)
{
	json_t *list = json_array();
	for (uint32_t i = 0; i < d->messages.count && i < QD_CONF_MESSAGES_MAX; i++)
		(void)json_array_append_new(list, clean(d->messages.text[i])); /* a missing one is seen */
	return list;
}

/* `reasons` is taken over: the first is its text. */
static void end_with(struct qd_job *j, enum qd_result result, json_t *reasons)
{
	const struct qd_draft *d = j->draft;
	const bool dry = has(j, "dry_run");
	const bool shows = d != NULL && d->result == QD_RESULT_DONE && (dry || j->changed);
	json_t *differences = j->differences != NULL ? j->differences : shows ? d->differences : NULL;
	const char *text = json_string_value(json_array_get(reasons, 0));
	j->stage = QD_JOB_ENDED;
	j->result = result;
	j->is_on_record = j->is_on_record || dry;
	j->answer = json_pack("{s:s,s:s,s:b,s:b,s:o,s:O,s:o,s:o*}", "reply", qd_result_codes(result)->name,
			      "text", text != NULL ? text : qd_result_codes(result)->name, "done",
			      result == QD_RESULT_DONE, "changed", j->changed, "differences",
			      differences != NULL ? json_incref(differences) : json_array(), "lines",
			      j->lines, "reasons", reasons, "draft",
			      dry && shows ? json_pack("{s:s,s:s}", "from", qd_text_at(j->config, "digest"),
						       "text", d->splice.text)
					   : NULL);
}

__attribute__((format(printf, 3, 4))) static void fail(struct qd_job *j, enum qd_result result,
						       const char *format, ...)
{
	char why[QD_VERB_WHY_MAX];
	va_list args;
	va_start(args, format);
	(void)vsnprintf(why, sizeof(why), format, args); /* a cut one is still one */
	va_end(args);
	end_with(j, result, json_pack("[o]", clean(why)));
}

/* `line` is taken over; NULL: there is nothing to say. */
static void succeed(struct qd_job *j, json_t *line)
{
	(void)json_array_append_new(j->lines, line); /* a missing one is seen */
	end_with(j, QD_RESULT_DONE, json_array());
}

/* ------------------------------------------------ requests */

static void get(struct qd_job *j, enum qd_job_stage stage, const char *path)
{
	j->waits = stage == j->stage || stage == QD_JOB_LEADER || stage == QD_JOB_HANDOVER ? j->waits : 0;
	j->stage = stage;
	(void)snprintf(j->path, sizeof(j->path), "%s", path);
	json_decref(j->request);
	j->request = NULL;
}

/* `request` is taken over. */
static void post(struct qd_job *j, enum qd_job_stage stage, const char *path, json_t *request)
{
	get(j, stage, path);
	j->request = request;
	if (request == NULL)
		fail(j, QD_RESULT_FAILED, "out of memory");
}

static void post_group(struct qd_job *j, const char *route, const char *group, json_t *request)
{
	char path[QD_VERB_PATH_MAX];
	(void)snprintf(path, sizeof(path), "/v1/groups/%s/%s", group, route);
	post(j, strcmp(route, "reset") == 0 ? QD_JOB_RESET : QD_JOB_STEER, path, request);
}

static void start_over(struct qd_job *j)
{
	if (is_maintenance(j) || j->rollout == QD_ROLLOUT_POSSIBLE || (has(j, "wait") && j->groups == NULL))
		get(j, QD_JOB_SURVEY, "/v1/groups");
	else
		get(j, QD_JOB_DRAFT, "/v1/config");
}

/* For the next step of an order that has several. */
static void renew_patience(struct qd_job *j)
{
	j->patient_until = QD_MONO_ZERO;
	j->tries = j->leaderless = 0;
}

/* quorumd has not done it. Where that may pass, the same request is made again. */
static void take_refusal(struct qd_job *j, const json_t *document)
{
	const enum qd_result result = qd_result_find(qd_text_at(document, "reply"));
	const bool may_pass =
		result == QD_RESULT_BUSY || result == QD_RESULT_STALE || result == QD_RESULT_NO_VIEW;
	if (j->patient_until.ns == 0)
		j->patient_until = qd_mono_add(j->now, qd_span_ms(PATIENCE_MS));
	const bool repeats = may_pass && qd_mono_before(j->now, j->patient_until);
	j->tries += result == QD_RESULT_BUSY && j->tries * AGAIN_MS < AGAIN_MAX_MS;
	j->delay_ms = result == QD_RESULT_BUSY ? j->tries * AGAIN_MS : AGAIN_MS;
	if (result == QD_RESULT_NO_VIEW && (++j->leaderless > LEADERLESS_TRIES || !repeats))
		get(j, QD_JOB_NO_LEADER, "/v1/status");
	else if (result == QD_RESULT_STALE && repeats)
		start_over(j);
	else if (result == QD_RESULT_STALE)
		fail(j, result, "other changes kept overtaking this one: try again");
	else if (!repeats)
		fail(j, result == QD_RESULT_INVALID ? QD_RESULT_FAILED : result, "%s",
		     qd_text_at(document, "text"));
}

static void take_no_leader(struct qd_job *j, json_t *status)
{
	fail(j, QD_RESULT_NO_VIEW, "%s",
	     json_is_true(json_object_get(json_object_get(status, "quorum"), "quorate"))
		     ? "the membership is changing: try again"
		     : "there is no quorum, so nothing can be changed: quorumctl why says what is missing");
}

/* ------------------------------------------------ what comes of it */

/* `group` is borrowed. */
static void keep_watching(struct qd_job *j, const json_t *group)
{
	if (j->passed == NULL)
		j->passed = json_array();
	(void)json_array_append_new(j->passed, json_deep_copy(group)); /* a missing one is not watched */
}

/* They restart with that instance. */
static void watch_dependents(struct qd_job *j, const char *name)
{
	const json_t *groups = json_object_get(j->groups, "groups"), *base = qd_shown_find(groups, name);
	json_t *dependents = qd_shown_farm(base) != NULL ? qd_shown_dependents(groups, base) : NULL;
	for (size_t i = 0; i < json_array_size(dependents); i++)
		keep_watching(j, json_array_get(dependents, i));
	json_decref(dependents);
}

static void watch(struct qd_job *j, const char *name)
{
	const bool restarts = j->verb == QD_VERB_GROUP_RESTART || j->rolling != NULL;
	if (j->rolling == NULL && (!has(j, "wait") || (resource_named(j) != NULL && !restarts))) {
		succeed(j, NULL);
		return;
	}
	if (restarts)
		watch_dependents(j, name);
	qd_watch_free(&j->watch);
	j->watch = (struct qd_watch){
		.verb = j->verb,
		.name = name,
		.in_place = restarts,
		.is_restarted = json_is_false(json_object_get(json_array_get(j->instances, 0), "restarts")),
		.on_probation = restarts,
		.trial_ms = json_integer_value(json_object_get(json_array_get(j->instances, 0), "trial_ms")),
		.passed = j->passed,
		.precedes_step = json_array_size(j->rolling) > 0 && json_array_size(j->instances) == 1,
		.to = json_string_value(json_object_get(j->body, "to")),
		.before = qd_shown_named(json_object_get(j->groups, "groups"), name)};
	get(j, QD_JOB_WATCH, "/v1/groups");
}

static const char *steered(const struct qd_job *j)
{
	return j->instances != NULL ? qd_text_at(json_array_get(j->instances, 0), "name") : j->name;
}

/* The instances before have come back. */
static void roll_on(struct qd_job *j)
{
	renew_patience(j);
	if (j->rolling != NULL && json_array_size(j->instances) > 0)
		watch(j, steered(j));
	else if (json_array_size(j->instances) > 0 || json_array_size(j->rolling) > 0)
		get(j, QD_JOB_SURVEY, "/v1/groups");
	else
		succeed(j, NULL);
}

static void take_watch(struct qd_job *j, json_t *document)
{
	j->delay_ms = QD_WATCH_AGAIN_MS;
	if (!qd_watch_take(&j->watch, json_object_get(document, "groups")))
		return;
	(void)json_array_extend(j->lines, j->watch.lines); /* missing ones are seen */
	if (j->watch.result != QD_RESULT_DONE && json_array_size(j->rolling) > 0)
		(void)json_array_append_new(
			j->watch.complaints,
			json_sprintf("the change stops at %s, and the remaining instances run as before: "
				     "correct the setting, or set it back. \"quorumctl config rollback\" "
				     "undoes only the last change",
				     steered(j)));
	if (j->watch.result != QD_RESULT_DONE || j->instances == NULL) {
		end_with(j, j->watch.result, json_incref(j->watch.complaints));
		return;
	}
	keep_watching(j, qd_shown_find(json_object_get(document, "groups"), steered(j)));
	j->watch.name = NULL;
	(void)json_array_remove(j->instances, 0); /* it is there */
	roll_on(j);
}

/* Without groups only the leader runs things. When it has handed over, everything of it has stopped. */
static void take_leader(struct qd_job *j, json_t *status)
{
	const json_t *leader = json_object_get(json_object_get(status, "view"), "leader");
	if (json_integer_value(json_object_get(leader, "id")) == (json_int_t)j->draft->node)
		post(j, QD_JOB_HANDOVER, "/v1/handover", json_pack("{s:n}", "to"));
	else
		succeed(j, json_string("drained: the group no longer runs on that node"));
}

static void take_handover(struct qd_job *j, json_t *document)
{
	const char *reply = qd_text_at(document, "reply");
	const bool passes = strcmp(reply, "busy") == 0 || strcmp(reply, "not-owner") == 0;
	if (strcmp(reply, "done") == 0) {
		succeed(j, json_string("drained: the group no longer runs on that node"));
	} else if (passes &&
		   ++j->waits <
			   HANDOVER_TRIES) { /* while a change of votes is under way no leader hands over */
		get(j, QD_JOB_LEADER, "/v1/status");
		j->delay_ms = QD_WATCH_AGAIN_MS;
	} else {
		fail(j, QD_RESULT_FAILED, "the node is paused, but not drained: %s",
		     passes ? "another change or hand-over is under way: try again"
		     : strcmp(reply, "no-such-node") == 0
			     ? "no other member can take over the group, so it keeps running there"
			     : qd_text_at(document, "text"));
	}
}

/* ------------------------------------------------ maintenance */

/* The order is about that group: it names none, or this one or its farm. */
static bool concerns(const struct qd_job *j, const json_t *group)
{
	const char *only = json_string_value(json_object_get(j->body, "group"));
	return only == NULL || strcmp(only, qd_shown_key(group)) == 0;
}

/* All groups that are in maintenance there are unsupervised, or none of them is, as the leader has heard. The node that is asked
 * takes a maintenance only once it is agreed and read: until then it shows the groups as they were. */
static bool has_taken(const struct qd_job *j, const json_t *groups)
{
	const struct qd_table *t = j->draft->changed ? j->draft->fresh_groups : j->draft->groups;
	for (size_t i = 0; i < json_array_size(groups); i++) {
		const json_t *g = json_array_get(groups, i);
		const json_t *alone = json_object_get(g, "left_alone"); /* null: not all have said it yet */
		if (strcmp(qd_text_at(g, "maintenance"), node_of(j)) == 0 && concerns(j, g) &&
		    !(j->ending ? json_is_false(alone) : json_is_true(alone)))
			return false;
	}
	for (uint32_t i = 0; i < t->group_count; i++) {
		const struct qd_table_group *g = &qd_table_groups(t)[i];
		const json_t *shown = qd_shown_find(groups, qd_table_text(t, g->name));
		if (g->maintenance == j->draft->node &&
		    strcmp(qd_text_at(shown, "maintenance"), node_of(j)) != 0)
			return false;
	}
	return true;
}

/* A group in this state that has not ended on the node, and belongs to none: it cannot be put into maintenance. NULL: there is none. */
static const char *leftover(const struct qd_job *j, const char *state)
{
	const json_t *groups = json_object_get(j->groups, "groups");
	for (size_t i = 0; j->verb == QD_VERB_MAINTENANCE_ON && i < json_array_size(groups); i++) {
		const json_t *g = json_array_get(groups, i);
		if (strcmp(qd_text_at(g, "stops_on"), node_of(j)) == 0 && concerns(j, g) &&
		    strcmp(qd_text_at(g, "state"), state) == 0)
			return qd_text_at(g, "name");
	}
	return NULL;
}

/* The order has found one of its groups in maintenance on the node. */
static bool is_maintained(const struct qd_job *j)
{
	const json_t *groups = json_object_get(j->groups, "groups");
	for (size_t i = 0; i < json_array_size(groups); i++) {
		const json_t *g = json_array_get(groups, i);
		if (strcmp(qd_text_at(g, "maintenance"), node_of(j)) == 0 && concerns(j, g))
			return true;
	}
	return false;
}

static json_t *print_maintenance(const struct qd_job *j)
{
	const uint32_t count = j->draft->count;
	const char *are = count == 1 ? " is" : "s are";
	const char *only = json_string_value(json_object_get(j->body, "group"));
	if (only != NULL && count > 0 && j->verb == QD_VERB_MAINTENANCE_ON)
		return json_sprintf(
			"%s is in maintenance on %s. \"quorumctl maintenance off --group %s\" ends it", only,
			node_of(j), only);
	if (only != NULL && count == 0)
		return json_sprintf(j->verb == QD_VERB_MAINTENANCE_OFF ? "%s is not in maintenance on %s"
								       : "%s is in maintenance on %s already",
				    only, node_of(j));
	if (has(j, "is_off") && count > 0)
		return json_sprintf("%u group%s no longer in maintenance on %s", count, are, node_of(j));
	if (j->verb == QD_VERB_MAINTENANCE_OFF)
		return count == 0 ? json_sprintf("nothing is in maintenance on %s", node_of(j))
				  : json_sprintf("%u group%s supervised again on %s", count, are, node_of(j));
	if (count == 0)
		return json_sprintf("nothing %sruns on %s that is not in maintenance already",
				    leftover(j, "stuck") != NULL ? "else " : "", node_of(j));
	return json_sprintf("%u group%s in maintenance on %s: quorumd may be restarted there. \"quorumctl "
			    "maintenance off %s\" ends it",
			    count, are, node_of(j), node_of(j));
}

/* A maintenance also holds a start or stop that is under way. */
static void print_unfinished(struct qd_job *j, const json_t *groups)
{
	for (size_t i = 0; i < json_array_size(groups); i++) {
		const json_t *g = json_array_get(groups, i);
		if (strcmp(qd_text_at(g, "maintenance"), node_of(j)) == 0 && qd_shown_is_changing(g))
			(void)json_array_append_new(
				j->lines,
				json_sprintf("%s is %s: nothing more of it starts until the maintenance ends",
					     qd_text_at(g, "name"), qd_text_at(g, "state"))); /* seen */
	}
}

static void draft_step(struct qd_job *j, bool is_first)
{
	j->ending = is_first;
	renew_patience(j);
	get(j, QD_JOB_DRAFT, "/v1/config");
}

/* Only when the node has taken it may its quorumd end, or may the others forget that it was so. */
static void take_maintenance(struct qd_job *j, json_t *document)
{
	if (!has_taken(j, json_object_get(document, "groups"))) {
		j->delay_ms = QD_WATCH_AGAIN_MS;
		if (++j->waits < MAINTENANCE_TRIES)
			return;
		j->is_on_record = false;
		if (j->ending)
			fail(j, QD_RESULT_FAILED,
			     "%s has not confirmed yet that it supervises its groups again, so no other node "
			     "starts them. Start quorumd there and repeat this command; if that machine is "
			     "powered off, run \"quorumctl maintenance off %s --is-off\"",
			     node_of(j), node_of(j));
		else
			fail(j, QD_RESULT_FAILED,
			     "%s has not confirmed yet: do not stop quorumd there until \"quorumctl group "
			     "list\" shows its groups in maintenance",
			     node_of(j));
	} else if (j->ending) {
		draft_step(j, false);
	} else if (json_is_string(json_object_get(j->body, "group")) && j->draft->count == 0 &&
		   !is_maintained(j)) {
		fail(j, QD_RESULT_FAILED, "nothing is changed: %s does not run on %s",
		     qd_text_at(j->body, "group"), node_of(j));
	} else {
		const char *stuck = leftover(j, "stuck");
		print_unfinished(j, json_object_get(document, "groups"));
		if (stuck != NULL)
			(void)json_array_append_new(
				j->lines,
				json_sprintf("%s cannot be stopped on %s, and is not put into maintenance",
					     stuck, node_of(j))); /* seen */
		succeed(j, print_maintenance(j));
	}
}

/* ------------------------------------------------ the change */

/* The configuration says what was ordered. */
static void follow(struct qd_job *j)
{
	const bool pauses = j->verb == QD_VERB_NODE_PAUSE;
	if (pauses && !j->changed)
		(void)json_array_append_new(j->lines,
					    json_sprintf("node %s is paused already", node_of(j))); /* seen */
	if (j->verb == QD_VERB_NODE_RESUME && j->ending)
		draft_step(j, false);
	else if (j->verb == QD_VERB_NODE_RESUME && !j->changed)
		get(j, QD_JOB_FLAPS, "/v1/status");
	else if (j->verb == QD_VERB_MAINTENANCE_ON || j->ending)
		get(j, QD_JOB_MAINTENANCE, "/v1/groups");
	else if (j->verb == QD_VERB_MAINTENANCE_OFF)
		succeed(j, print_maintenance(j));
	else if (has(j, "drain") && !j->draft->conf.has_groups)
		get(j, QD_JOB_LEADER, "/v1/status");
	else if (!pauses || has(j, "drain"))
		watch(j, pauses ? node_of(j) : j->name);
	else
		succeed(j, NULL);
}

/* A node forgets how often it has dropped out when it is paused. */
static void take_flaps(struct qd_job *j, json_t *document)
{
	const json_t *node = qd_shown_find(json_object_get(document, "nodes"), node_of(j));
	const bool flaps = strcmp(qd_text_at(node, "unfit"), "flaps") == 0;
	(void)json_array_append_new(
		j->lines, json_sprintf(flaps ? "node %s is paused and resumed, so that it counts as fit again"
					     : "node %s is not paused",
				       node_of(j))); /* seen */
	if (flaps)
		draft_step(j, true);
	else
		watch(j, j->name);
}

/* The draft is in force. It may be a step of a rollout. */
static void follow_draft(struct qd_job *j)
{
	if (j->rolling == NULL && json_array_size(j->draft->awaited) == 0) {
		follow(j);
		return;
	}
	if (j->rolling == NULL)
		j->differences = json_incref(j->draft->differences);
	json_decref(j->rolling);
	json_decref(j->instances);
	j->rolling = json_incref(j->draft->rolling);
	j->instances = json_incref(j->draft->awaited);
	j->step_version = j->draft->changed ? version_of(j) + 1 : 0;
	roll_on(j);
}

static void take_change(struct qd_job *j, json_t *document)
{
	if (!json_is_true(json_object_get(document, "done"))) {
		take_refusal(j, document);
		return;
	}
	j->changed = true;
	follow_draft(j);
}

static json_t *resource_of(const struct qd_job *j)
{
	return json_pack("{s:s*}", "resource", resource_named(j));
}

/* The next reset, or what follows the last. */
static void proceed(struct qd_job *j)
{
	const struct qd_draft *d = j->draft;
	if (json_array_size(j->resets) > 0)
		post_group(j, "reset", json_string_value(json_array_get(j->resets, 0)), resource_of(j));
	else if (d == NULL)
		watch(j, j->name);
	else if (d->changed)
		post(j, QD_JOB_CHANGE, "/v1/config",
		     json_pack("{s:O,s:o*,s:s}", "from", json_object_get(j->config, "configuration"),
			       "is_off", has(j, "is_off") ? json_integer(d->node) : NULL, "text",
			       d->splice.text));
	else
		follow_draft(j);
}

static void take_reset(struct qd_job *j, json_t *document)
{
	const char *reply = qd_text_at(document, "reply");
	/* A node that does not know the group yet has nothing to forget. */
	const bool unknown =
		j->draft != NULL && (strcmp(reply, "nowhere") == 0 || strcmp(reply, "invalid") == 0);
	if (!json_is_true(json_object_get(document, "done")) && !unknown) {
		take_refusal(j, document);
		return;
	}
	(void)json_array_remove(j->resets, 0); /* it is there */
	proceed(j);
}

/* Who asks for a start wants it tried, also where it failed before. */
static json_t *instances_of(const struct qd_draft *d)
{
	json_t *names = json_array();
	for (uint32_t i = 0; i < d->groups->group_count; i++) {
		const struct qd_table_group *g = &qd_table_groups(d->groups)[i];
		if (strcmp(qd_table_key(d->groups, g), d->name) == 0)
			(void)json_array_append_new(
				names, json_string(qd_table_text(d->groups, g->name))); /* seen */
	}
	return names;
}

static bool make_draft(struct qd_job *j)
{
	const json_t *text = json_object_get(j->config, "text");
	qd_draft_free(j->draft);
	struct qd_draft *d = j->draft = calloc(1, sizeof(*d));
	if (d == NULL) {
		fail(j, QD_RESULT_FAILED, "out of memory");
		return false;
	}
	d->verb = j->verb;
	d->name = j->name;
	d->body = j->body;
	d->shown = json_object_get(j->groups, "groups");
	d->ending = j->ending;
	d->at_once = is_at_once(j);
	d->rolls = j->rollout == QD_ROLLOUT_POSSIBLE;
	d->continued = j->rolling;
	d->is_interleaved = j->step_version != 0 && j->step_version != version_of(j);
	if (qd_draft_make(d, qd_text_at(j->config, "text"), json_string_length(text)))
		return true;
	j->is_on_record = false;
	if (d->messages.count > 0)
		end_with(j, d->result, messages_of(d));
	else
		fail(j, d->result, "%s", d->why);
	return false;
}

static void take_config(struct qd_job *j, json_t *document)
{
	const json_t *from = j->changed || j->rolling != NULL ? NULL : json_object_get(j->body, "from");
	if (json_object_get(document, "reply") != NULL) {
		take_refusal(j, document);
		return;
	}
	if (from != NULL && json_equal(from, json_object_get(document, "digest")) == 0) {
		fail(j, QD_RESULT_STALE, "the configuration was changed meanwhile: review it and try again");
		return;
	}
	json_decref(j->config);
	j->config = json_incref(document);
	if (!make_draft(j))
		return;
	const char *stopping = leftover(j, "offline pending");
	if (stopping != NULL) {
		fail(j, QD_RESULT_BUSY, QD_STILL_STOPPING_FORMAT, stopping, node_of(j));
		return;
	}
	if (j->verb == QD_VERB_GROUP_START && j->resets == NULL)
		j->resets = instances_of(j->draft);
	if (has(j, "dry_run"))
		succeed(j, NULL);
	else if (j->rollout == QD_ROLLOUT_UNASKED && qd_draft_changes_farm(j->draft))
		get(j, QD_JOB_VERSIONS, "/v1/status");
	else
		proceed(j);
}

/* The quorum-api of an earlier release leaves the key out. */
static void take_versions(struct qd_job *j, json_t *status)
{
	const json_t *nodes = json_object_get(status, "nodes");
	j->rollout = QD_ROLLOUT_POSSIBLE;
	for (size_t i = 0; i < json_array_size(nodes); i++) {
		const json_t *node = json_array_get(nodes, i);
		if (json_is_true(json_object_get(node, "member")) &&
		    !json_is_false(json_object_get(node, "before_0_4")))
			j->rollout = QD_ROLLOUT_IMPOSSIBLE;
	}
	if (j->rollout == QD_ROLLOUT_IMPOSSIBLE)
		(void)json_array_append_new(j->lines,
					    json_string("the instances of a farm change together, because a "
							"member runs a release before 0.4.0")); /* seen */
	start_over(j);
}

/* ------------------------------------------------ move, reset, restart, fail */

static void take_steer(struct qd_job *j, json_t *document)
{
	if (json_is_true(json_object_get(document, "done")))
		watch(j, steered(j));
	else
		take_refusal(j, document);
}

/* Those that run. If none does, the last one: its refusal says why. */
static json_t *running_of(const json_t *named)
{
	json_t *names = json_array();
	for (size_t i = 0; i < json_array_size(named); i++) {
		const json_t *g = json_array_get(named, i);
		if (json_is_string(json_object_get(g, "node")) ||
		    (json_array_size(names) == 0 && i + 1 == json_array_size(named)))
			(void)json_array_append_new(names,
						    json_pack("{s:s,s:b}", "name", qd_text_at(g, "name"),
							      "restarts", true)); /* seen */
	}
	return names;
}

/* Of a farm: the only instance that runs, and another one. Both are NULL if there is no such pair. */
struct last {
	const json_t *runs, *other;
};

static struct last as_last(const json_t *groups, const json_t *instance, bool (*is_other)(const json_t *))
{
	const json_t *other = NULL;
	for (size_t i = json_array_size(groups); i-- > 0;) {
		const json_t *g = json_array_get(groups, i);
		if (strcmp(qd_shown_key(g), qd_shown_key(instance)) != 0)
			continue;
		if (qd_shown_is_online(g) != (g == instance))
			return (struct last){0};
		other = is_other(g) ? g : other;
	}
	return (struct last){other != NULL ? instance : NULL, other};
}

/* Among the instance that restarts next, and the groups that stop with it. */
static struct last find_last(const struct qd_job *j, bool (*is_other)(const json_t *))
{
	const json_t *groups = json_object_get(j->groups, "groups"),
		     *base = qd_shown_find(groups, steered(j));
	json_t *dependents = qd_shown_dependents(groups, base);
	struct last last = as_last(groups, base, is_other);
	for (size_t i = 0; last.runs == NULL && i < json_array_size(dependents); i++)
		last = as_last(groups, json_array_get(dependents, i), is_other);
	json_decref(dependents);
	return last;
}

/* True: the order waits or has failed. What has failed one instance may keep the last from starting again. */
static bool spares_last(struct qd_job *j)
{
	const struct last failed = find_last(j, qd_shown_has_failed);
	const struct last changing = find_last(j, qd_shown_is_changing);
	if (failed.runs != NULL)
		fail(j, QD_RESULT_FAILED,
		     "only %s runs, and %s has failed: first fix the cause and run \"quorumctl group reset "
		     "%s\", or name the instance to restart it anyway",
		     qd_text_at(failed.runs, "name"), qd_text_at(failed.other, "name"),
		     qd_shown_key(failed.other));
	else if (changing.runs == NULL)
		return false;
	else if (++j->waits < SURVEY_TRIES)
		j->delay_ms = QD_WATCH_AGAIN_MS;
	else
		fail(j, QD_RESULT_BUSY,
		     "only %s runs, and %s is still starting or stopping: try again later, or name the "
		     "instance to restart it anyway",
		     qd_text_at(changing.runs, "name"), qd_text_at(changing.other, "name"));
	return true;
}

static void restart(struct qd_job *j, const json_t *named)
{
	if (j->instances == NULL)
		j->instances = running_of(named);
	const char *farm = qd_shown_farm(json_array_get(named, 0));
	const bool is_whole_farm = farm != NULL && strcmp(farm, j->name) == 0;
	if (json_array_size(j->instances) == 0)
		fail(j, QD_RESULT_FAILED, "out of memory");
	else if (is_whole_farm && !has(j, "wait"))
		fail(j, QD_RESULT_USAGE,
		     "with --no-wait the whole farm would be down at once: name one instance");
	else if (!(QD_RULE(FARM_LAST_SPARED) && is_whole_farm && spares_last(j)))
		post_group(j, "restart", steered(j), resource_of(j));
}

static void steer(struct qd_job *j, const json_t *named)
{
	const json_t *first = json_array_get(named, 0);
	json_t *to = json_object_get(j->body, "to");
	if (first == NULL) {
		fail(j, QD_RESULT_NOT_FOUND, "there is no group \"%s\": quorumctl group list shows them",
		     j->name);
	} else if (j->verb == QD_VERB_GROUP_RESET) {
		j->resets = json_array();
		for (size_t i = 0; i < json_array_size(named); i++)
			(void)json_array_append(j->resets,
						json_object_get(json_array_get(named, i), "name")); /* seen */
		proceed(j);
	} else if (j->verb == QD_VERB_GROUP_RESTART) {
		restart(j, named);
	} else if (j->verb == QD_VERB_RESOURCE_FAIL) {
		post_group(j, "fail", j->name, resource_of(j));
	} else if (qd_shown_farm(first) != NULL) {
		fail(j, QD_RESULT_FAILED, QD_FARM_STAYS_FORMAT, qd_shown_farm(first));
	} else if (json_is_string(to) && json_equal(to, json_object_get(first, "node")) != 0) {
		succeed(j, json_sprintf("%s: on %s already", j->name, json_string_value(to)));
	} else {
		post_group(j, "move", j->name, json_pack("{s:O?}", "to", to));
	}
}

/* ------------------------------------------------ the whole */

/* What the order does depends on whether that group runs. */
static bool goes_by(const struct qd_job *j, const json_t *group)
{
	const char *farm = qd_shown_farm(group);
	if (j->verb == QD_VERB_GROUP_RESTART)
		return farm != NULL && strcmp(farm, j->name) == 0;
	return is_maintenance(j) || (farm != NULL && j->rollout == QD_ROLLOUT_POSSIBLE);
}

/* The leader says that a group stops; only the report of its node says where, and that may arrive later. */
static bool may_stop_there(const struct qd_job *j, const json_t *group)
{
	return j->verb == QD_VERB_MAINTENANCE_ON && concerns(j, group) &&
	       strcmp(qd_text_at(group, "state"), "offline pending") == 0 &&
	       json_is_null(json_object_get(group, "node")) &&
	       json_is_null(json_object_get(group, "stops_on"));
}

/* The first group that the order has to wait for; NULL: there is none. */
static const char *unreported(const struct qd_job *j, const json_t *groups)
{
	for (size_t i = 0; i < json_array_size(groups); i++) {
		const json_t *g = json_array_get(groups, i);
		if ((qd_shown_is_unreported(g) && goes_by(j, g)) || may_stop_there(j, g))
			return qd_text_at(g, "name");
	}
	return NULL;
}

static void await_report(struct qd_job *j, const char *group, bool has_leader)
{
	j->delay_ms = has_leader ? QD_WATCH_AGAIN_MS : AGAIN_MS;
	if (!has_leader && ++j->leaderless > LEADERLESS_TRIES)
		get(j, QD_JOB_NO_LEADER, "/v1/status");
	else if (++j->waits >= SURVEY_TRIES)
		fail(j, QD_RESULT_FAILED, QD_UNREPORTED_FORMAT, group);
}

static void take_survey(struct qd_job *j, json_t *document)
{
	const char *group = unreported(j, json_object_get(document, "groups"));
	const bool has_leader = json_is_string(json_object_get(document, "leader"));
	/* The end of a maintenance that does not exist needs no quorum. */
	const bool needs_leader = j->verb != QD_VERB_MAINTENANCE_OFF && !has(j, "dry_run");
	if (group != NULL && (has_leader || needs_leader)) {
		await_report(j, group, has_leader);
		return;
	}
	json_decref(j->groups);
	j->groups = json_incref(document);
	if (qd_verb_route(j->verb) != NULL) {
		get(j, QD_JOB_DRAFT, "/v1/config");
		return;
	}
	json_t *named = qd_shown_named(json_object_get(document, "groups"), j->name);
	steer(j, named);
	json_decref(named);
}

void qd_job_begin(struct qd_job *j, enum qd_verb verb, const char *name, json_t *body)
{
	char why[QD_VERB_WHY_MAX];
	*j = (struct qd_job){.verb = verb, .body = body, .lines = json_array()};
	const enum qd_result result = qd_verb_check(verb, name, body, why);
	(void)snprintf(j->name, sizeof(j->name), "%s", name);
	j->ending = verb == QD_VERB_MAINTENANCE_OFF && !is_at_once(j);
	if (result != QD_RESULT_DONE)
		fail(j, result, "%s", why);
	else if (qd_verb_route(verb) == NULL)
		get(j, QD_JOB_SURVEY, "/v1/groups");
	else
		start_over(j);
}

void qd_job_take(struct qd_job *j, json_t *document, struct qd_mono now)
{
	static void (*const takes[QD_JOB_STAGE_COUNT])(struct qd_job *, json_t *) = {
		[QD_JOB_SURVEY] = take_survey, [QD_JOB_DRAFT] = take_config,
		[QD_JOB_RESET] = take_reset,   [QD_JOB_STEER] = take_steer,
		[QD_JOB_CHANGE] = take_change, [QD_JOB_MAINTENANCE] = take_maintenance,
		[QD_JOB_LEADER] = take_leader, [QD_JOB_HANDOVER] = take_handover,
		[QD_JOB_WATCH] = take_watch,   [QD_JOB_NO_LEADER] = take_no_leader,
		[QD_JOB_FLAPS] = take_flaps,   [QD_JOB_VERSIONS] = take_versions,
	};
	const json_t *error = json_object_get(document, "error");
	const char *code = qd_text_at(error, "code");
	qd_assert(j->stage != QD_JOB_ENDED);
	j->delay_ms = 0;
	j->now = now;
	if (j->request != NULL && j->stage != QD_JOB_RESET)
		j->is_on_record = true;
	if (document == NULL)
		fail(j, QD_RESULT_FAILED, "out of memory");
	else if (error == NULL)
		takes[j->stage](j, document);
	else if (strcmp(code, "timeout") == 0 && j->request == NULL)
		fail(j, QD_RESULT_UNREACHABLE, "%s", qd_text_at(error, "text"));
	else
		fail(j, strcmp(code, "no-such-node") == 0 ? QD_RESULT_NOT_FOUND : qd_result_find(code), "%s",
		     qd_text_at(error, "text"));
}

void qd_job_free(struct qd_job *j)
{
	json_decref(j->request);
	json_decref(j->answer);
	json_decref(j->body);
	json_decref(j->groups);
	json_decref(j->config);
	json_decref(j->resets);
	json_decref(j->instances);
	json_decref(j->rolling);
	json_decref(j->differences);
	json_decref(j->passed);
	json_decref(j->lines);
	qd_draft_free(j->draft);
	qd_watch_free(&j->watch);
	*j = (struct qd_job){0};
}
