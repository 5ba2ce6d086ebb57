/* SPDX-License-Identifier: Apache-2.0 */
/* A farm changes instance by instance. Each step is a configuration, in which `previous_on` lists the nodes that keep
 * `previous_resources`. So a rollout that has stopped outlasts every restart, and shows in the text.
 *
 * Every step is made in the same way: from the text of the finished change, by holding instances back. */
#include "order/draft.h"

#include "conf/group_keys.h"
#include "conf/groups.h"
#include "order/shown.h"

#include <string.h>

#define ON "previous_on"
#define RESOURCES "previous_resources"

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

/* The fresh resources of `like` would restart something of it. */
static bool restarts(const struct qd_draft *d, const struct qd_table_group *instance,
		     const struct qd_table_group *like)
{
	const struct qd_table_group *old = qd_table_find(d->groups, instance->id);
	struct qd_table_group fresh = *instance;
	fresh.first = like->first;
	fresh.count = like->count;
	return old != NULL && old->wanted != 0 && fresh.wanted != 0 &&
	       !qd_table_same_group(d->groups, old, d->fresh_groups, &fresh, false);
}

static const json_t *shown_of(const struct qd_draft *d, const struct qd_table_group *instance)
{
	return qd_shown_find(d->shown, qd_table_text(d->fresh_groups, instance->name));
}

static bool has_node(const json_t *shown)
{
	return json_is_string(json_object_get(shown, "node"));
}

/* It has failed, or is between a stop and a start. On a paused node nothing would start it. */
static bool is_down(const struct qd_draft *d, const struct qd_table_group *instance)
{
	const json_t *shown = shown_of(d, instance);
	const char *state = qd_text_at(shown, "state");
	const bool is_between = !has_node(shown) && json_is_true(json_object_get(shown, "pending"));
	return (is_between || strcmp(state, "failed") == 0 || strcmp(state, "stuck") == 0) &&
	       !d->fresh.nodes[instance->instance].paused;
}

/* The instance with the highest value is missed least: it is not online, or has failed last. */
static int64_t frailty(const json_t *shown)
{
	const json_t *failures = json_object_get(shown, "failures");
	int64_t newest = 0;
	for (size_t i = 0; i < json_array_size(failures); i++) {
		const json_t *failure = json_array_get(failures, i);
		const int64_t unix_ms = json_integer_value(json_object_get(failure, "unix_ms"));
		if (json_integer_value(json_object_get(failure, "count")) > 0 && unix_ms > newest)
			newest = unix_ms;
	}
	return strcmp(qd_text_at(shown, "state"), "online") == 0 ? newest : INT64_MAX;
}

/* Sets of nodes. An instance that cannot start now is in none: it changes at once. */
struct survey {
	uint64_t running;  /* and to be restarted */
	uint64_t down;	   /* and to be started with the change */
	uint64_t done;	   /* they have the change already, and should run */
	uint32_t frailest; /* of `running` */
};

static struct survey survey(const struct qd_draft *d, const struct qd_table_group *first)
{
	const struct qd_table_group *current = qd_conf_groups_current(d->fresh_groups, first);
	struct survey s = {0};
	int64_t highest = -1;
	for (const struct qd_table_group *g = first; g < end_of(d->fresh_groups, first); g++) {
		const json_t *shown = shown_of(d, g);
		if (!has_node(shown) && !is_down(d, g))
			continue;
		if (!restarts(d, g, current)) {
			s.done |= g->maintenance == 0 ? qd_set_of(g->instance) : 0;
		} else if (is_down(d, g)) {
			s.down |= qd_set_of(g->instance);
		} else {
			s.running |= qd_set_of(g->instance);
			if (frailty(shown) > highest) {
				highest = frailty(shown);
				s.frailest = g->instance;
			}
		}
	}
	return s;
}

/* ------------------------------------------------ steps */

static bool await(struct qd_draft *d, const char *farm, uint64_t nodes, bool is_restarted)
{
	for (uint32_t id = qd_set_next(nodes, 0); id != 0; id = qd_set_next(nodes, id)) {
		json_t *entry = json_pack("{s:s++,s:b}", "name", farm, "@", d->fresh.nodes[id].name,
					  "restarts", is_restarted);
		if (json_array_append_new(d->awaited, entry) != 0)
			return qd_draft_refuse(d, QD_RESULT_FAILED, "out of memory");
	}
	return true;
}

/* One running instance restarts, and only after those that are down are back, and those that are done have been
 * seen to work. A whole text that has `previous_on` is taken as it is written. */
static bool step(struct qd_draft *d, const struct qd_splice *in_force, const struct qd_table_group *first)
{
	const char *farm = qd_table_key(d->fresh_groups, first);
	uint32_t changed = 0, interrupted = 0;
	for (const struct qd_table_group *g = first; g < end_of(d->fresh_groups, first); g++) {
		changed += restarts(d, g, g) ? 1 : 0;
		interrupted += restarts(d, g, g) && has_node(shown_of(d, g)) ? 1 : 0;
	}
	if (changed == 0)
		return true;
	if (d->verb == QD_VERB_CONFIG_APPLY && held_nodes(&d->splice, farm) != NULL)
		return interrupted <= 1 ||
		       qd_draft_refuse(d, QD_RESULT_FAILED,
				       "groups.%s: %u instances would restart together; remove " ON
				       " and " RESOURCES " from the text, and they restart in turn",
				       farm, interrupted);
	const struct survey s = survey(d, first);
	const uint64_t unproven = d->continued == NULL && s.running != 0 ? s.done : 0;
	const uint64_t next = (s.down | unproven) != 0 || s.running == 0 ? s.down : qd_set_of(s.frailest);
	const uint64_t held = s.running & ~next;
	return await(d, farm, next, true) && await(d, farm, unproven, false) && release_all(d, farm) &&
	       (held == 0 || hold(d, in_force, farm, held));
}

bool qd_draft_changes_farm(const struct qd_draft *d)
{
	const struct qd_table *t = d->fresh_groups;
	for (uint32_t i = 0; d->changed && i < t->group_count; i++)
		if (qd_table_groups(t)[i].farm != 0 &&
		    restarts(d, &qd_table_groups(t)[i], &qd_table_groups(t)[i]))
			return true;
	return false;
}

bool qd_draft_rollout_step(struct qd_draft *d, const char *text, size_t len_bytes)
{
	struct qd_splice in_force = {0}, whole = d->splice;
	bool good = qd_splice_open(&in_force, text, len_bytes);
	d->splice = (struct qd_splice){0}; /* a whole text has had no outline */
	good = qd_splice_open(&d->splice, whole.text, whole.outline.len_bytes) && good;
	good = good || qd_draft_refuse(d, QD_RESULT_FAILED, "out of memory");
	const struct qd_table_group *end = qd_table_groups(d->fresh_groups) + d->fresh_groups->group_count;
	for (const struct qd_table_group *g = qd_table_groups(d->fresh_groups); good && g < end;
	     g = end_of(d->fresh_groups, g))
		good = g->farm == 0 || step(d, &in_force, g);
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

bool qd_draft_continue_rollout(struct qd_draft *d)
{
	for (size_t i = 0; i < json_array_size(d->continued); i++) {
		const json_t *left = json_array_get(d->continued, i);
		const char *farm = qd_text_at(left, "farm");
		json_t *found = progress_of(&d->splice, farm);
		const bool is_own = json_equal(found, left) != 0;
		json_decref(found);
		if (!is_own)
			return qd_draft_refuse(d, QD_RESULT_FAILED,
					       "%s was changed by another order meanwhile, so this one stops",
					       farm);
		if (!release_all(d, farm))
			return false;
	}
	return true;
}
