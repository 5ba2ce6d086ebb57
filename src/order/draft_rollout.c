/* SPDX-License-Identifier: Apache-2.0 */
/* A farm changes instance by instance. Each step is a configuration, in which `previous_on` lists the nodes that keep
 * `previous_resources`. So a rollout that has stopped outlasts every restart, and shows in the text.
 *
 * Every step is made in the same way: from the text of the finished change, by holding instances back. */
#include "order/draft.h"

#include "conf/group_keys.h"
#include "conf/groups.h"
#include "core/rules.h"
#include "order/shown.h"

#include <string.h>

#define ON "previous_on"
#define RESOURCES "previous_resources"

enum { INTERVAL_MAX_MS = 60000 }; /* a rollout does not wait for a check that is rarer */

/* ------------------------------------------------ the text */

static json_t *held_nodes(const struct qd_splice *text, const char *farm)
{
	return qd_splice_get(text, QD_PATH("groups", farm, ON));
}

/* A new value for `resources`, also of a farm that is one resource. */
static json_t *current_resources(const struct qd_splice *text, const char *farm)
{
	json_t *group = qd_splice_get(text, QD_PATH("groups", farm));
	json_t *found = json_object_get(group, "resources");
	if (json_object_size(found) > 0)
		return json_deep_copy(found);
	json_t *only = json_deep_copy(group);
	for (enum qd_group_key k = QD_KEY_OWNERS; k < QD_KEY_TYPE; k++)
		(void)json_object_del(only, qd_group_key(k)->key); /* most are not there */
	return json_pack("{s:o}", farm, only);
}

/* Likewise, of what that node has now. */
static json_t *resources_on(const struct qd_draft *d, const struct qd_splice *in_force, const char *farm,
			    uint32_t node)
{
	const json_t *nodes = held_nodes(in_force, farm);
	const json_t *previous = qd_splice_get(in_force, QD_PATH("groups", farm, RESOURCES));
	for (size_t i = 0; i == 0 || i < json_array_size(nodes); i++) {
		const char *name = json_string_value(json_is_array(nodes) ? json_array_get(nodes, i) : nodes);
		if (name != NULL && qd_conf_node_find(&d->conf, name) == node)
			return json_deep_copy(json_is_array(previous) ? json_array_get(previous, i)
								      : previous);
	}
	return current_resources(in_force, farm);
}

/* By this a rollout sees whether another order has taken its farm over. A new value. */
static json_t *progress_of(const struct qd_splice *text, const char *farm)
{
	return json_pack("{s:s,s:o,s:o}", "farm", farm, "resources", current_resources(text, farm), ON,
			 json_deep_copy(held_nodes(text, farm)));
}

static bool release_all(struct qd_draft *d, const char *farm)
{
	return held_nodes(&d->splice, farm) == NULL ||
	       (qd_draft_set(d, QD_PATH("groups", farm, RESOURCES), NULL) &&
		qd_draft_set(d, QD_PATH("groups", farm, ON), NULL));
}

/* These nodes keep what they have. */
static bool hold(struct qd_draft *d, const struct qd_splice *in_force, const char *farm, uint64_t held)
{
	json_t *nodes = json_array(), *each = json_array();
	bool good = true, are_alike = true;
	for (uint32_t id = qd_set_next(held, 0); good && id != 0; id = qd_set_next(held, id)) {
		json_t *resources = resources_on(d, in_force, farm, id);
		good = json_array_append_new(each, resources) == 0 &&
		       json_array_append_new(nodes, json_string(d->fresh.nodes[id].name)) == 0;
		are_alike = good && are_alike && json_equal(json_array_get(each, 0), resources) != 0;
	}
	good = (good || qd_draft_refuse(d, QD_RESULT_FAILED, "out of memory")) &&
	       qd_draft_set(d, QD_PATH("groups", farm, ON), nodes) &&
	       qd_draft_set(d, QD_PATH("groups", farm, RESOURCES),
			    are_alike ? json_array_get(each, 0) : each);
	json_decref(each);
	json_decref(nodes);
	return good && (json_array_append_new(d->rolling, progress_of(&d->splice, farm)) == 0 ||
			qd_draft_refuse(d, QD_RESULT_FAILED, "out of memory"));
}

/* ------------------------------------------------ instances */

/* Behind the last instance of the farm that begins at `first`. */
static const struct qd_table_group *end_of(const struct qd_table *t, const struct qd_table_group *first)
{
	const struct qd_table_group *g = first + 1;
	while (g < qd_table_groups(t) + t->group_count && g->farm != 0 && g->farm == first->farm)
		g++;
	return g;
}

/* One that was stopped by hand, beside one that its failure could take down. Both groups have the same resources. */
static bool starts_resource(const struct qd_draft *d, const struct qd_table_group *old,
			    const struct qd_table_group *fresh)
{
	const struct qd_table_resource *was = &qd_table_resources(d->groups)[old->first];
	const struct qd_table_resource *is = &qd_table_resources(d->fresh_groups)[fresh->first];
	bool starts = false, runs = false;
	for (uint32_t i = 0; i < old->count; i++) {
		starts = starts || (was[i].rule.off != 0 && is[i].rule.off == 0);
		runs = runs || (was[i].rule.off == 0 && was[i].rule.needs == 0);
	}
	return starts && runs && old->maintenance == 0;
}

/* The fresh resources of `like` would start or restart something of it. */
static bool restarts(const struct qd_draft *d, const struct qd_table_group *instance,
		     const struct qd_table_group *like)
{
	const struct qd_table_group *old = qd_table_find(d->groups, instance->id);
	struct qd_table_group fresh = *instance;
	fresh.first = like->first;
	fresh.count = like->count;
	return old != NULL && old->wanted != 0 && fresh.wanted != 0 &&
	       (!qd_table_same_group(d->groups, old, d->fresh_groups, &fresh, false) ||
		starts_resource(d, old, &fresh));
}

static int64_t longer(int64_t a, int64_t b)
{
	return a > b ? a : b;
}

/* The longest check_timeout among the resources that go on with other checks from `like`. 0: none does. */
static int64_t other_checks_ms(const struct qd_draft *d, const struct qd_table_group *instance,
			       const struct qd_table_group *like)
{
	const struct qd_table_group *old = qd_table_find(d->groups, instance->id);
	int64_t most = 0;
	if (old == NULL || old->wanted == 0 || instance->wanted == 0)
		return 0;
	for (uint32_t i = 0; i < like->count; i++) {
		const struct qd_table_resource *is = &qd_table_resources(d->fresh_groups)[like->first + i];
		const uint32_t was = qd_table_find_same(d->groups, old, d->fresh_groups, is);
		if (was != QD_RESOURCES_MAX && is->rule.off == 0 && is->rule.is_alive_interval.ns != 0 &&
		    *qd_table_text(d->fresh_groups, is->tests) != '\0' &&
		    !qd_table_same_checks(d->groups, &qd_table_resources(d->groups)[old->first + was],
					  d->fresh_groups, is))
			most = longer(most, qd_span_to_ms(is->rule.check_timeout));
	}
	return most;
}

/* From a start of these resources until each has had a check. Intervals vary by a tenth. */
static int64_t first_checks_ms(const struct qd_table *t, const struct qd_table_group *group)
{
	int64_t most = 0;
	for (uint32_t i = 0; i < group->count && QD_RULE(FARM_RESTART_TRIED); i++) {
		const struct qd_resource_rule *rule = &qd_table_resources(t)[group->first + i].rule;
		const int64_t quick = qd_span_to_ms(rule->looks_alive_interval),
			      thorough = qd_span_to_ms(rule->is_alive_interval);
		const int64_t own = quick == 0 || (thorough != 0 && thorough < quick) ? thorough : quick;
		if (rule->off == 0)
			most = longer(most, own < INTERVAL_MAX_MS ? own : INTERVAL_MAX_MS);
	}
	return most + most / 10;
}

/* The fresh resources of `like` could take it down. */
static bool endangers(const struct qd_draft *d, const struct qd_table_group *instance,
		      const struct qd_table_group *like)
{
	return restarts(d, instance, like) ||
	       (QD_RULE(FARM_CHECKS_IN_TURN) && other_checks_ms(d, instance, like) > 0);
}

static const json_t *shown_of(const struct qd_draft *d, const struct qd_table_group *instance)
{
	return qd_shown_find(d->shown, qd_table_text(d->fresh_groups, instance->name));
}

static bool has_node(const json_t *shown)
{
	return json_is_string(json_object_get(shown, "node"));
}

/* It has failed, or is between a stop and a start. */
static bool is_down(const json_t *shown)
{
	const bool is_between = !has_node(shown) && json_is_true(json_object_get(shown, "pending"));
	return is_between || qd_shown_has_failed(shown);
}

static bool is_retrying(const json_t *shown)
{
	return qd_shown_is_changing(shown) && qd_shown_failed_unix_ms(shown) != 0;
}

/* The instance with the highest value is missed least: it or a dependent farm's does not serve, or has failed last. */
static int64_t frailty(const struct qd_draft *d, const json_t *shown)
{
	json_t *dependents = qd_shown_dependents(d->shown, shown);
	int64_t most = qd_shown_is_changing(shown) ? INT64_MAX : qd_shown_failed_unix_ms(shown);
	for (size_t i = 0; i < json_array_size(dependents); i++) {
		const json_t *g = json_array_get(dependents, i);
		const int64_t own = qd_shown_has_failed(g) ? INT64_MAX : qd_shown_failed_unix_ms(g);
		most = qd_shown_farm(g) != NULL && own > most ? own : most;
	}
	json_decref(dependents);
	return most;
}

/* A farm's instances, as sets of nodes. */
struct survey {
	uint64_t running;  /* the change restarts them, or gives them other checks */
	uint64_t down;	   /* it starts them: they have failed, or are new */
	uint64_t absent;   /* it concerns them, but they cannot start now */
	uint64_t done;	   /* they have it already, and should run */
	uint64_t retrying; /* of `running`: they start or stop after a failure */
	uint64_t frailest; /* one of `running` */
	int64_t frailty;
	uint64_t checked;	 /* of `running`: they only get other checks */
	uint64_t changing;	 /* of `running`: they start or stop */
	int64_t other_checks_ms; /* in which they answer */
	int64_t first_checks_ms; /* in which a service that does not last after its start is found */
};

/* A whole text that has `previous_on` is a step already. */
static bool is_as_written(const struct qd_draft *d, const char *farm)
{
	return d->verb == QD_VERB_CONFIG_APPLY && held_nodes(&d->splice, farm) != NULL;
}

static struct survey survey(const struct qd_draft *d, const struct qd_table_group *first)
{
	const struct qd_table_group *current = qd_conf_groups_current(d->fresh_groups, first);
	const bool as_written = is_as_written(d, qd_table_key(d->fresh_groups, first));
	struct survey s = {.first_checks_ms = first_checks_ms(d->fresh_groups, current)};
	for (const struct qd_table_group *g = first; g < end_of(d->fresh_groups, first); g++) {
		const json_t *shown = shown_of(d, g);
		const uint64_t node = qd_set_of(g->instance);
		const bool is_new = qd_table_find(d->groups, g->id) == NULL;
		if (!is_new && !endangers(d, g, as_written ? g : current))
			s.done |= g->maintenance == 0 && (has_node(shown) || is_down(shown)) ? node : 0;
		else if (is_new || is_down(shown))
			s.down |= node;
		else if (!has_node(shown))
			s.absent |= node;
		else
			s.running |= node;
		if ((s.running & node) == 0)
			continue;
		const int64_t own = frailty(d, shown);
		s.checked |= restarts(d, g, as_written ? g : current) ? 0 : node;
		s.other_checks_ms =
			longer(s.other_checks_ms, other_checks_ms(d, g, as_written ? g : current));
		s.changing |= qd_shown_is_changing(shown) ? node : 0;
		s.retrying |= is_retrying(shown) ? node : 0;
		if (s.frailest == 0 || (QD_RULE(FARM_FRAILEST_FIRST) && own > s.frailty)) {
			s.frailest = node;
			s.frailty = own;
		}
	}
	return s;
}

/* The first instance of the next farm that the change endangers. `before` NULL: of the first. NULL: there is none. */
static const struct qd_table_group *next_farm(const struct qd_draft *d, const struct qd_table_group *before)
{
	const struct qd_table *t = d->fresh_groups;
	for (const struct qd_table_group *first = before != NULL ? end_of(t, before) : qd_table_groups(t);
	     first < qd_table_groups(t) + t->group_count; first = end_of(t, first))
		for (const struct qd_table_group *g = first; first->farm != 0 && g < end_of(t, first); g++)
			if (endangers(d, g, g))
				return first;
	return NULL;
}

/* ------------------------------------------------ steps */

/* They run side by side, so only the first of them is watched for `trial`. */
static bool await(struct qd_draft *d, const char *farm, uint64_t nodes, bool is_restarted, int64_t trial)
{
	for (uint32_t id = qd_set_next(nodes, 0); id != 0; id = qd_set_next(nodes, id)) {
		json_t *entry = json_pack("{s:s++,s:b,s:I}", "name", farm, "@", d->fresh.nodes[id].name,
					  "restarts", is_restarted, "trial_ms", (json_int_t)trial);
		if (json_array_append_new(d->awaited, entry) != 0)
			return qd_draft_refuse(d, QD_RESULT_FAILED, "out of memory");
		trial = 0;
	}
	return true;
}

/* Those that do not serve, so that the change takes nothing from them. */
static uint64_t ailing(const struct survey *s)
{
	return s->down == 0 && s->retrying != 0 ? qd_set_of(qd_set_first(s->retrying)) : s->down;
}

/* Another order may have given them the change, and this one has not seen them work since. */
static uint64_t unproven(const struct qd_draft *d, const struct survey *s)
{
	const bool has_more = ((s->running | s->absent) & ~ailing(s)) != 0;
	const bool is_own = d->continued != NULL && !(d->is_interleaved && QD_RULE(FARM_PROVEN_AGAIN));
	return QD_RULE(FARM_PROVEN) && !is_own && has_more ? s->done : 0;
}

/* What the farms of a step have in common, because one may run after another. */
struct turn {
	uint64_t nodes; /* with ailing instances, or else the one whose instances restart */
	bool waits;	/* for ailing or unproven instances */
};

static struct turn choose_turn(const struct qd_draft *d)
{
	struct survey frailest = {0};
	struct turn t = {0};
	for (const struct qd_table_group *g = next_farm(d, NULL); g != NULL; g = next_farm(d, g)) {
		const struct survey s = survey(d, g);
		t.nodes |= ailing(&s);
		t.waits = t.waits || (ailing(&s) | unproven(d, &s)) != 0;
		if (frailest.frailest == 0 || s.frailty > frailest.frailty)
			frailest = s;
	}
	t.nodes = t.nodes != 0 ? t.nodes : frailest.frailest;
	return t;
}

/* The instances that change in this step. A farm cannot wait as a whole: `resources` needs one instance. */
static uint64_t choose_instances(const struct survey *s, struct turn t)
{
	const uint64_t due = s->running & t.nodes;
	if (!QD_RULE(FARM_IN_TURN))
		return s->down | s->running;
	if (!QD_RULE(FARM_FAILED_FIRST) && s->down != 0)
		return s->down | s->frailest;
	if (ailing(s) != 0 || (s->done != 0 && (t.waits || due == 0)))
		return ailing(s);
	return due != 0 ? qd_set_of(qd_set_first(due)) : s->frailest;
}

/* The leader would refuse only the step that reaches that instance. */
static bool need_no_maintenance(struct qd_draft *d, const struct qd_table_group *first)
{
	for (const struct qd_table_group *g = first; g < end_of(d->fresh_groups, first); g++) {
		if (g->maintenance == 0 || !restarts(d, g, g))
			continue;
		const char *node = d->fresh.nodes[g->maintenance].name;
		return qd_draft_refuse(
			d, QD_RESULT_FAILED,
			"%s is in maintenance on %s: \"quorumctl maintenance off %s --group %s\" first%s",
			qd_table_text(d->fresh_groups, g->name), node, node, qd_table_key(d->fresh_groups, g),
			d->continued != NULL ? ", and then repeat this command: the farm is half changed"
					     : "");
	}
	return true;
}

/* In that time these instances fail, if the change makes them. One that has to start passes its checks by that. */
static int64_t trial_ms(const struct survey *s, uint64_t tried)
{
	const bool only_checks = s->running != 0 && s->running == s->checked;
	return longer(only_checks ? 0 : s->first_checks_ms,
		      (tried & ~s->down & ~s->changing) != 0 ? s->other_checks_ms : 0);
}

static bool step(struct qd_draft *d, const struct qd_splice *in_force, const struct qd_table_group *first,
		 struct turn t)
{
	const char *farm = qd_table_key(d->fresh_groups, first);
	const struct survey s = survey(d, first);
	if (QD_RULE(FARM_AS_WRITTEN) && is_as_written(d, farm) && qd_set_count(s.running & ~s.checked) > 1)
		return qd_draft_refuse(d, QD_RESULT_FAILED,
				       "groups.%s: %u instances would restart together; remove " ON
				       " and " RESOURCES " from the text, and they restart in turn",
				       farm, qd_set_count(s.running & ~s.checked));
	if (is_as_written(d, farm))
		return await(d, farm, s.down | (s.running & ~s.checked), true, 0);
	const uint64_t next = choose_instances(&s, t);
	const bool is_last = (s.running | next | unproven(d, &s)) == 0;
	const uint64_t later = QD_RULE(FARM_ABSENT_LAST) ? s.running | s.absent : s.running;
	const uint64_t held = is_last ? 0 : later & ~next;
	/* The first instance that an order sees with the change shows whether it lasts. */
	const bool is_first = held != 0 && (s.done == 0 || unproven(d, &s) != 0);
	const int64_t trial = is_first ? trial_ms(&s, next | unproven(d, &s)) : 0;
	const uint64_t started = next & ~s.checked;
	return await(d, farm, started, true, trial) &&
	       await(d, farm, next & s.checked, false, started == 0 ? trial : 0) &&
	       await(d, farm, unproven(d, &s), false, next == 0 ? trial : 0) && release_all(d, farm) &&
	       (held == 0 || hold(d, in_force, farm, held));
}

bool qd_draft_changes_farm(const struct qd_draft *d)
{
	return d->changed && next_farm(d, NULL) != NULL;
}

bool qd_draft_need_no_rollout(struct qd_draft *d, const char *group)
{
	return held_nodes(&d->splice, group) == NULL ||
	       qd_draft_refuse(d, QD_RESULT_FAILED,
			       "%s is half changed: first finish that change or set it back, with "
			       "\"quorumctl resource set\" or \"quorumctl config edit\"; see " ON
			       " in quorumd-groups(7)",
			       group);
}

bool qd_draft_rollout_step(struct qd_draft *d, const char *text, size_t len_bytes)
{
	struct qd_splice in_force = {0}, whole = d->splice;
	bool good = qd_splice_open(&in_force, text, len_bytes);
	d->splice = (struct qd_splice){0}; /* a whole text has had no outline */
	good = qd_splice_open(&d->splice, whole.text, whole.outline.len_bytes) && good;
	good = good || qd_draft_refuse(d, QD_RESULT_FAILED, "out of memory");
	const struct turn t = good ? choose_turn(d) : (struct turn){0};
	for (const struct qd_table_group *g = next_farm(d, NULL); good && g != NULL; g = next_farm(d, g))
		good = need_no_maintenance(d, g) && step(d, &in_force, g, t);
	d->changed = good && (d->splice.outline.len_bytes != len_bytes ||
			      memcmp(d->splice.text, text, len_bytes) != 0);
	qd_splice_close(&whole);
	qd_splice_close(&in_force);
	return good;
}

bool qd_draft_resume_rollout(struct qd_draft *d)
{
	return release_all(d, d->name);
}

/* `resources` may lack it. */
static bool mark_stopped(json_t *resources, const char *name)
{
	json_t *resource = json_object_get(resources, name);
	return resource == NULL || json_object_set_new(resource, "wanted", json_string("offline")) == 0;
}

bool qd_draft_spread_wanted(struct qd_draft *d)
{
	if (held_nodes(&d->splice, d->name) == NULL)
		return true;
	json_t *previous = json_deep_copy(qd_splice_get(&d->splice, QD_PATH("groups", d->name, RESOURCES)));
	json_t *current = current_resources(&d->splice, d->name);
	bool good = previous != NULL && mark_stopped(current, d->resource), is_only_difference = true;
	for (size_t i = 0; good && (i == 0 || i < json_array_size(previous)); i++) {
		json_t *resources = json_is_array(previous) ? json_array_get(previous, i) : previous;
		good = mark_stopped(resources, d->resource);
		is_only_difference = is_only_difference && json_equal(resources, current) != 0;
	}
	if (!good)
		good = qd_draft_refuse(d, QD_RESULT_FAILED, "out of memory");
	else if (is_only_difference)
		good = release_all(d, d->name);
	else if (d->verb == QD_VERB_GROUP_STOP)
		good = qd_draft_set(d, QD_PATH("groups", d->name, RESOURCES), previous);
	else
		good = qd_draft_need_no_rollout(d, d->name);
	json_decref(current);
	json_decref(previous);
	return good;
}

bool qd_draft_continue_rollout(struct qd_draft *d)
{
	for (size_t i = 0; i < json_array_size(d->continued); i++) {
		const json_t *left = json_array_get(d->continued, i);
		const char *farm = qd_text_at(left, "farm");
		json_t *found = progress_of(&d->splice, farm);
		const bool is_own = json_equal(found, left) != 0;
		json_decref(found);
		if (QD_RULE(FARM_ONE_ORDER) && !is_own)
			return qd_draft_refuse(d, QD_RESULT_FAILED,
					       "%s was changed by another order meanwhile, so this one stops "
					       "and that one goes on",
					       farm);
		if (!release_all(d, farm))
			return false;
	}
	return true;
}
