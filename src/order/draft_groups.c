/* SPDX-License-Identifier: Apache-2.0 */
/* Orders about the settings `groups` and `scripts`. */
#include "conf/group_keys.h"
#include "conf/groups.h"
#include "conf/scripts.h"
#include "conf/value.h"
#include "order/draft.h"
#include "order/shown.h"

#include <string.h>

static const struct qd_table_group *group_at(const struct qd_draft *d, uint32_t i)
{
	return &qd_table_groups(d->groups)[i];
}

static const char *text_of(const struct qd_draft *d, uint32_t offset)
{
	return qd_table_text(d->groups, offset);
}

static const char *key_of(const struct qd_draft *d, const struct qd_table_group *g)
{
	return qd_table_key(d->groups, g);
}

/* The place behind a group, or behind the instances of a farm, which has one entry in the text. */
static uint32_t next_entry(const struct qd_draft *d, uint32_t i)
{
	const uint32_t farm = group_at(d, i)->farm;
	for (i++; farm != 0 && i < d->groups->group_count && group_at(d, i)->farm == farm; i++)
		;
	return i;
}

bool qd_draft_find_group(struct qd_draft *d)
{
	d->result = qd_shown_entry(&d->conf, d->groups, d->name, &d->group, d->why);
	return d->result == QD_RESULT_DONE;
}

bool qd_draft_find_resource(struct qd_draft *d, const char *name, uint32_t *index)
{
	const struct qd_table_resource *all = &qd_table_resources(d->groups)[d->group->first];
	struct qd_guess guess = {.given = name};
	for (*index = 0; *index < d->group->count; ++*index) {
		if (strcmp(text_of(d, all[*index].name), name) == 0)
			return true;
		qd_guess_try(&guess, text_of(d, all[*index].name));
	}
	qd_guess_refuse(&guess, "resource", d->why);
	d->result = QD_RESULT_NOT_FOUND;
	return false;
}

/* ------------------------------------------------ start, stop */

static bool set_wanted(struct qd_draft *d, const char *const *path, bool is_online)
{
	if (is_online == (d->verb == QD_VERB_GROUP_START))
		return true;
	return is_online ? qd_draft_leave_usual(d, path, "offline", "online")
			 : qd_draft_restore_usual(d, path, "online");
}

static bool set_resource(struct qd_draft *d, uint32_t i)
{
	const struct qd_table_resource *all = &qd_table_resources(d->groups)[d->group->first];
	const uint64_t needs = qd_table_needs(d->groups, d->group, i);
	for (uint32_t k = 0; d->verb == QD_VERB_GROUP_START && k < d->group->count; k++)
		if (k != i && (needs >> k & 1) != 0 && all[k].rule.off != 0)
			return qd_draft_refuse(d, QD_RESULT_FAILED,
					       "%s needs %s, which is stopped by hand: run \"quorumctl "
					       "resource start %s/%s\" first",
					       d->resource, text_of(d, all[k].name), d->name,
					       text_of(d, all[k].name));
	return set_wanted(d, QD_PATH("groups", d->name, "resources", d->resource, "wanted"),
			  all[i].rule.off == 0);
}

bool qd_draft_wanted(struct qd_draft *d)
{
	const char *name = json_string_value(json_object_get(d->body, "resource"));
	uint32_t i = 0;
	if (!qd_draft_find_group(d) || (name != NULL && !qd_draft_find_resource(d, name, &i)))
		return false;
	const struct qd_table_resource *all = &qd_table_resources(d->groups)[d->group->first];
	/* The only resource of its group, and not stopped alone: the group is meant. */
	d->resource = d->group->count == 1 && all[0].rule.off == 0 ? NULL : name;
	if (d->resource != NULL)
		return set_resource(d, i) && qd_draft_spread_wanted(d);
	if (d->group->with_cluster != 0 && d->verb == QD_VERB_GROUP_STOP) /* it stays so at a cluster start */
		return qd_draft_set_text(d, QD_PATH("groups", d->name, "wanted"), "offline");
	return set_wanted(d, QD_PATH("groups", d->name, "wanted"), d->group->wanted != 0);
}

bool qd_draft_all_wanted(struct qd_draft *d)
{
	bool good = true;
	for (uint32_t i = 0; good && i < d->groups->group_count; i = next_entry(d, i)) {
		const struct qd_table_group *g = group_at(d, i);
		if (d->verb == QD_VERB_CLUSTER_STOP && g->wanted != 0)
			good = qd_draft_leave_usual(d, QD_PATH("groups", key_of(d, g), "wanted"),
						    QD_WANTED_WITH_CLUSTER, "online");
		else if (d->verb == QD_VERB_CLUSTER_START && g->with_cluster != 0)
			good = qd_draft_restore_usual(d, QD_PATH("groups", key_of(d, g), "wanted"), "online");
	}
	return good;
}

/* ------------------------------------------------ owners */

struct ids {
	uint8_t list[QD_NODES_MAX + 1]; /* 0 ends them */
	uint32_t count;
	uint64_t set;
};

static bool read_ids(struct qd_draft *d, const json_t *names, struct ids *out)
{
	for (size_t i = 0; i < json_array_size(names); i++) {
		const uint32_t id = qd_draft_node(d, json_string_value(json_array_get(names, i)));
		if (id == 0)
			return false;
		if (qd_set_has(out->set, id))
			return qd_draft_refuse(d, QD_RESULT_USAGE, "expected each node once, found %s twice",
					       d->conf.nodes[id].name);
		out->set |= qd_set_of(id);
		out->list[out->count++] = (uint8_t)id;
	}
	return true;
}

static bool set_ids(struct qd_draft *d, const char *key, const struct ids *ids)
{
	json_t *names = json_array();
	for (uint32_t i = 0; i < ids->count; i++)
		(void)json_array_append_new(
			names, json_string(d->conf.nodes[ids->list[i]].name)); /* counted below */
	const bool good = json_array_size(names) == ids->count
				  ? qd_draft_set_list(d, QD_PATH("groups", d->name, key), names)
				  : qd_draft_refuse(d, QD_RESULT_FAILED, "out of memory");
	json_decref(names);
	return good;
}

static bool check_owners(struct qd_draft *d, const uint8_t *preferred, uint64_t owners)
{
	if (d->group->farm != 0 && preferred[0] != 0)
		return qd_draft_refuse(
			d, QD_RESULT_INVALID,
			"%s is a farm and has no preferred owners: use --possible to choose its nodes",
			d->name);
	if (d->group->failback != 0 && preferred[0] == 0)
		return qd_draft_refuse(
			d, QD_RESULT_INVALID,
			"%s has failback, which needs a preferred owner: remove the setting failback first",
			d->name);
	for (uint32_t i = 0; i < QD_OWNERS_MAX && preferred[i] != 0; i++)
		if (!qd_set_has(owners, preferred[i]))
			return qd_draft_refuse(
				d, QD_RESULT_INVALID,
				"preferred owner %s is not a possible owner of %s: give both lists",
				d->conf.nodes[preferred[i]].name, d->name);
	return true;
}

bool qd_draft_owners(struct qd_draft *d)
{
	const json_t *preferred = json_object_get(d->body, "preferred_owners");
	const json_t *possible = json_object_get(d->body, "owners");
	struct ids first = {0}, all = {0};
	if (!qd_draft_find_group(d) || !read_ids(d, preferred, &first) || !read_ids(d, possible, &all))
		return false;
	if (json_is_array(possible) && all.count == 0)
		return qd_draft_refuse(d, QD_RESULT_USAGE,
				       "owners: expected a node, or null for all, found none");
	if (first.count > QD_OWNERS_MAX)
		return qd_draft_refuse(d, QD_RESULT_USAGE, "expected at most %d preferred owners, found %u",
				       QD_OWNERS_MAX, first.count);
	const uint8_t *list = preferred != NULL ? first.list : d->group->preferred;
	const uint64_t owners = possible == NULL ? d->group->owners : all.set != 0 ? all.set : qd_set_all();
	return check_owners(d, list, owners) &&
	       (owners == d->group->owners ||
		(qd_draft_need_no_rollout(d, d->name) && set_ids(d, "owners", &all))) &&
	       (memcmp(list, d->group->preferred, QD_OWNERS_MAX) == 0 ||
		set_ids(d, "preferred_owners", &first));
}

/* A new list of what stands at a key, be it a list or one value. */
static json_t *list_at(const struct qd_draft *d, const char *const *path)
{
	json_t *value = qd_splice_get(&d->splice, path);
	return json_is_array(value) ? json_copy(value)
	       : value != NULL	    ? json_pack("[O]", value)
				    : json_array();
}

/* Into `values`: the list at a group's key without d->node, whose name may follow a word; then with `added`, unless that is
 * NULL. False: out of memory. */
static bool replace_node(const struct qd_draft *d, const char *const path[3], const char *added,
			 json_t *values)
{
	json_t *list = list_at(d, path);
	size_t i = 0;
	for (; i < json_array_size(list); i++) {
		const char *text = json_string_value(json_array_get(list, i));
		if (qd_conf_node_find(&d->conf, strchr(text, ' ') != NULL ? strchr(text, ' ') + 1 : text) ==
		    d->node)
			break;
	}
	const bool there = json_array_remove(list, i) == 0;
	bool good =
		list != NULL && (added == NULL || json_array_insert_new(list, i, json_string(added)) == 0);
	if (good && (there || added != NULL))
		good = json_object_set(values, path[1], qd_draft_as_list(d, path, list)) == 0;
	json_decref(list);
	return good;
}

/* `values` is taken over; `whole`: memory was enough for it. */
static bool set_groups(struct qd_draft *d, const char *key, json_t *values, bool whole)
{
	const bool good = whole ? qd_draft_set_groups(d, key, values)
				: qd_draft_refuse(d, QD_RESULT_FAILED, "out of memory");
	json_decref(values);
	return good;
}

static bool forget_in(struct qd_draft *d, const char *key)
{
	json_t *values = json_object();
	bool whole = true;
	for (uint32_t i = 0; whole && i < d->groups->group_count; i = next_entry(d, i))
		whole = replace_node(d, QD_PATH("groups", key_of(d, group_at(d, i)), key), NULL, values);
	return set_groups(d, key, values, whole);
}

/* Where there is nowhere to go back to. */
static bool forget_failback(struct qd_draft *d)
{
	json_t *values = json_object();
	bool whole = true;
	for (uint32_t i = 0; whole && i < d->groups->group_count; i++) {
		const struct qd_table_group *g = group_at(d, i);
		if (g->failback != 0 && g->preferred[0] == d->node && g->preferred[1] == 0)
			whole = json_object_set(values, key_of(d, g), json_null()) == 0;
	}
	return set_groups(d, "failback", values, whole);
}

bool qd_draft_forget_owner(struct qd_draft *d)
{
	for (uint32_t i = 0; i < d->groups->group_count; i++)
		if (group_at(d, i)->maintenance == d->node)
			return qd_draft_refuse(d, QD_RESULT_REFUSED,
					       "the node has groups in maintenance: run \"quorumctl "
					       "maintenance off %s\" first",
					       d->conf.nodes[d->node].name);
	for (uint32_t i = 0; i < d->groups->group_count; i++)
		if (group_at(d, i)->instance == d->node &&
		    !qd_draft_need_no_rollout(d, key_of(d, group_at(d, i))))
			return false;
	for (uint32_t i = 0; i < d->groups->group_count; i = next_entry(d, i))
		if (group_at(d, i)->owners == qd_set_of(d->node))
			return qd_draft_refuse(d, QD_RESULT_REFUSED,
					       "groups.%s.owners names no other node: give the group another "
					       "possible owner first",
					       key_of(d, group_at(d, i)));
	return forget_in(d, "owners") && forget_in(d, "preferred_owners") && forget_failback(d);
}

/* ------------------------------------------------ maintenance */

static bool is_concerned(const struct qd_draft *d, const struct qd_table_group *g)
{
	const char *only = json_string_value(json_object_get(d->body, "group"));
	if (only != NULL && strcmp(only, key_of(d, g)) != 0)
		return false;
	/* The second step leaves alone what was put into maintenance again since the first. */
	if (d->verb == QD_VERB_MAINTENANCE_OFF)
		return g->maintenance == d->node && (d->at_once || d->ending == (g->maintenance_ends == 0));
	const json_t *now = qd_shown_find(d->shown, text_of(d, g->name));
	return strcmp(qd_text_at(now, "node"), d->conf.nodes[d->node].name) == 0 &&
	       (g->maintenance != d->node || g->maintenance_ends != 0);
}

bool qd_draft_maintenance(struct qd_draft *d)
{
	char text[QD_CONF_NAME_MAX + 8];
	const char *only = json_string_value(json_object_get(d->body, "group"));
	d->node = qd_draft_node(d, d->name);
	if (d->node == 0)
		return false;
	d->result =
		only != NULL ? qd_shown_entry(&d->conf, d->groups, only, &d->group, d->why) : QD_RESULT_DONE;
	if (d->result != QD_RESULT_DONE)
		return false;
	(void)snprintf(text, sizeof(text), "%s%s", d->ending ? "ending " : "", d->conf.nodes[d->node].name);
	const char *value = d->verb == QD_VERB_MAINTENANCE_ON || d->ending ? text : NULL;
	json_t *values = json_object();
	bool whole = true;
	for (uint32_t i = 0; whole && i < d->groups->group_count; i++) {
		const struct qd_table_group *g = group_at(d, i);
		if (!is_concerned(d, g))
			continue;
		d->count++;
		whole = g->farm != 0
				? replace_node(d, QD_PATH("groups", key_of(d, g), "maintenance"), value,
					       values)
				: json_object_set_new(values, key_of(d, g),
						      value != NULL ? json_string(value) : json_null()) == 0;
	}
	return set_groups(d, "maintenance", values, whole);
}

/* ------------------------------------------------ scripts, and new groups */

/* `replaces`: also one that the cluster has with another text. */
static bool put_scripts(struct qd_draft *d, bool replaces)
{
	json_t *scripts = json_object_get(d->body, "scripts");
	if (json_object_size(scripts) > QD_SCRIPTS_MAX)
		return qd_draft_refuse(d, QD_RESULT_USAGE, "scripts: expected at most %d, found %zu",
				       QD_SCRIPTS_MAX, json_object_size(scripts));
	for (void *i = json_object_iter(scripts); i != NULL; i = json_object_iter_next(scripts, i)) {
		const char *name = json_object_iter_key(i);
		const char *text = json_string_value(json_object_iter_value(i));
		const char *wrong = !qd_scripts_is_name(name) ? "expected the name of a file"
				    : text == NULL	      ? "expected a string"
							      : qd_scripts_refuse(text);
		if (wrong != NULL)
			return qd_draft_refuse(d, QD_RESULT_INVALID, "scripts.%.64s: %s", name, wrong);
		const uint32_t at = qd_scripts_find(d->groups, name);
		if (!replaces && at != 0 && strcmp(qd_script_text(text_of(d, at)), text) != 0)
			return qd_draft_refuse(d, QD_RESULT_REFUSED,
					       "the cluster has a different script named %s: rename the "
					       "file, or replace the script with quorumctl script push",
					       name);
		if (!qd_draft_set_text(d, QD_PATH("scripts", name), text))
			return false;
	}
	return true;
}

bool qd_draft_script_push(struct qd_draft *d)
{
	return put_scripts(d, true);
}

bool qd_draft_script_remove(struct qd_draft *d)
{
	const json_t *names = json_object_get(d->body, "names");
	for (size_t i = 0; i < json_array_size(names); i++) {
		const char *name = json_string_value(json_array_get(names, i));
		const uint32_t at = qd_scripts_find(d->groups, name);
		if (at == 0)
			return qd_draft_refuse(d, QD_RESULT_NOT_FOUND,
					       "there is no script \"%s\" in the configuration: quorumctl "
					       "script list shows them",
					       name);
		for (uint32_t k = 0; k < d->groups->resource_count; k++) {
			char path[QD_GROUP_PATH_MAX];
			if (qd_table_resources(d->groups)[k].script != at)
				continue;
			qd_conf_groups_path(d->groups, k, path);
			return qd_draft_refuse(d, QD_RESULT_REFUSED, "%s uses %s: change that resource first",
					       path, name);
		}
		if (!qd_draft_set(d, QD_PATH("scripts", name), NULL))
			return false;
	}
	return true;
}

bool qd_draft_group_add(struct qd_draft *d)
{
	if (qd_splice_get(&d->splice, QD_PATH("groups", d->name)) != NULL)
		return qd_draft_refuse(d, QD_RESULT_REFUSED,
				       "there is a group %s already: use quorumctl config apply to change it",
				       d->name);
	return qd_draft_set(d, QD_PATH("groups", d->name), json_object_get(d->body, "group")) &&
	       put_scripts(d, false);
}

bool qd_draft_group_remove(struct qd_draft *d)
{
	if (!qd_draft_find_group(d))
		return false;
	static const char *const keys[] = {"after", "together", "apart"};
	for (uint32_t i = 0; i < d->groups->group_count; i = next_entry(d, i)) {
		for (size_t k = 0; k < sizeof(keys) / sizeof(keys[0]); k++) {
			json_t *list = list_at(d, QD_PATH("groups", key_of(d, group_at(d, i)), keys[k]));
			bool named = false;
			for (size_t n = 0; json_is_string(json_array_get(list, n)); n++)
				named = named ||
					strcmp(json_string_value(json_array_get(list, n)), d->name) == 0;
			json_decref(list);
			if (named)
				return qd_draft_refuse(d, QD_RESULT_REFUSED,
						       "groups.%s.%s names %s: change that first, with "
						       "quorumctl config edit",
						       key_of(d, group_at(d, i)), keys[k], d->name);
		}
	}
	return qd_draft_set(d, QD_PATH("groups", d->name), NULL);
}
