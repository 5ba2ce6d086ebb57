/* SPDX-License-Identifier: Apache-2.0 */
/* A farm changes instance by instance. Each step is a configuration, in which `previous_on` lists the nodes that keep
 * `previous_resources`. So a rollout that has stopped outlasts every restart, and shows in the text. */
#include "order/draft.h"

#include "conf/group_keys.h"
#include "order/shown.h"

#include <string.h>

#define ON "previous_on"
#define RESOURCES "previous_resources"

static bool is_same_farm(const struct qd_table_group *a, const struct qd_table_group *b)
{
	return a->farm != 0 && a->farm == b->farm;
}

/* Behind the last instance of the farm that begins at `first`. */
static const struct qd_table_group *end_of(const struct qd_table *t, const struct qd_table_group *first)
{
	const struct qd_table_group *g = first + 1;
	while (g < qd_table_groups(t) + t->group_count && is_same_farm(g, first))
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

static bool runs(const struct qd_draft *d, const struct qd_table_group *instance)
{
	const json_t *shown = qd_shown_find(d->shown, qd_table_text(d->fresh_groups, instance->name));
	return json_is_string(json_object_get(shown, "node"));
}

static bool has_previous(const struct qd_splice *text, const char *farm)
{
	return qd_splice_get(text, QD_PATH("groups", farm, ON)) != NULL;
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

/* As the value of `resources`, also of a farm that is one resource. */
static json_t *resources_of(const struct qd_splice *text, const char *farm)
{
	json_t *group = qd_splice_get(text, QD_PATH("groups", farm));
	json_t *found = json_object_get(group, has_previous(text, farm) ? RESOURCES : "resources");
	if (found != NULL && json_object_size(found) > 0)
		return json_deep_copy(found);
	json_t *only = json_deep_copy(group);
	for (enum qd_group_key k = QD_KEY_OWNERS; k < QD_KEY_TYPE; k++)
		(void)json_object_del(only, qd_group_key(k)->key); /* most are not there */
	return json_pack("{s:o}", farm, only);
}

/* `nodes` is borrowed. With none, the rollout is over. */
static bool hold(struct qd_draft *d, const char *farm, json_t *nodes)
{
	if (json_array_size(nodes) > 0)
		return qd_draft_set(d, QD_PATH("groups", farm, ON), nodes);
	return qd_draft_set(d, QD_PATH("groups", farm, RESOURCES), NULL) &&
	       qd_draft_set(d, QD_PATH("groups", farm, ON), NULL);
}

static bool is_listed(const json_t *nodes, const char *node)
{
	for (size_t i = 0; i < json_array_size(nodes); i++)
		if (json_is_string(json_array_get(nodes, i)) &&
		    strcmp(json_string_value(json_array_get(nodes, i)), node) == 0)
			return true;
	return json_is_string(nodes) && strcmp(json_string_value(nodes), node) == 0;
}

/* The first instance that runs changes now, and those that do not run. After a rollout has stopped, those come first that it
 * had changed. A text that has `previous_on` is taken as it is written. */
static bool begin(struct qd_draft *d, const struct qd_splice *in_force, const struct qd_table_group *first)
{
	const char *farm = qd_table_key(d->fresh_groups, first);
	const json_t *held = qd_splice_get(in_force, QD_PATH("groups", farm, ON));
	const struct qd_table_group *end = end_of(d->fresh_groups, first);
	bool changes = false;
	for (const struct qd_table_group *g = first; g < end; g++)
		changes = changes || restarts(d, g, g);
	if (!changes || (d->verb == QD_VERB_CONFIG_APPLY && has_previous(&d->splice, farm)))
		return true;
	json_t *nodes = json_array(), *watched = json_array();
	for (const struct qd_table_group *g = first; g < end; g++) {
		const char *node = d->fresh.nodes[g->instance].name;
		const bool was_changed = held != NULL && !is_listed(held, node);
		if (!was_changed && !(restarts(d, g, first) && runs(d, g)))
			continue;
		const bool now = was_changed || json_array_size(watched) == 0;
		(void)json_array_append_new(
			now ? watched : nodes,
			json_string(now ? qd_table_text(d->fresh_groups, g->name) : node));
	}
	const bool rolls = json_array_size(nodes) > 0;
	json_t *resources = rolls ? resources_of(in_force, farm) : NULL;
	const bool good = hold(d, farm, nodes) &&
			  (!rolls || qd_draft_set(d, QD_PATH("groups", farm, RESOURCES), resources));
	if (rolls) {
		(void)json_array_extend(d->changing, watched); /* one that is missing is not waited for */
		(void)json_array_append_new(d->rolling, json_string(farm));
	}
	json_decref(resources);
	json_decref(watched);
	json_decref(nodes);
	return good;
}

bool qd_draft_begin_rollout(struct qd_draft *d, const char *text, size_t len_bytes)
{
	struct qd_splice in_force = {0}, whole = d->splice;
	bool good = qd_splice_open(&in_force, text, len_bytes);
	d->splice = (struct qd_splice){0}; /* a whole text has had no outline */
	good = qd_splice_open(&d->splice, whole.text, whole.outline.len_bytes) && good;
	good = good || qd_draft_refuse(d, QD_RESULT_FAILED, "out of memory");
	const struct qd_table_group *end = qd_table_groups(d->fresh_groups) + d->fresh_groups->group_count;
	for (const struct qd_table_group *g = qd_table_groups(d->fresh_groups); good && g < end;
	     g = end_of(d->fresh_groups, g))
		good = g->farm == 0 || begin(d, &in_force, g);
	qd_splice_close(&whole);
	qd_splice_close(&in_force);
	return good;
}

bool qd_draft_continue_rollout(struct qd_draft *d)
{
	bool good = true;
	for (size_t i = 0; good && i < json_array_size(d->continued); i++) {
		const char *farm = json_string_value(json_array_get(d->continued, i));
		json_t *nodes = json_deep_copy(qd_splice_get(&d->splice, QD_PATH("groups", farm, ON)));
		const char *node = json_string_value(json_array_get(nodes, 0));
		if (node == NULL) {
			good = qd_draft_refuse(d, QD_RESULT_FAILED,
					       "%s was changed by another order meanwhile, so this one stops",
					       farm);
		} else {
			(void)json_array_append_new(d->changing,
						    json_sprintf("%s@%s", farm, node)); /* as above */
			(void)json_array_remove(nodes, 0);				/* it is there */
			good = hold(d, farm, nodes);
		}
		if (json_array_size(nodes) > 0)
			(void)json_array_append(d->rolling, json_array_get(d->continued, i));
		json_decref(nodes);
	}
	return good;
}
