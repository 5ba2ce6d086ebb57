/* SPDX-License-Identifier: Apache-2.0 */
#include "base/assert.h"
#include "conf/groups/read.h"
#include "conf/scripts.h"
#include "conf/value.h"
#include "conf/yaml_load.h"
#include "quorumd/errors.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* ------------------------------------------------ one group */

/* A node of `nodes`, 0 after a message, or where that would be the second one. */
static uint32_t read_node(struct qd_group_read *r, const struct qd_group_map *m, enum qd_group_key key,
			  const yaml_node_t *node, uint64_t already)
{
	const char *text = qd_conf_tree_scalar(node);
	const uint32_t id = text != NULL ? qd_conf_node_find(r->conf, text) : 0;
	if (id == 0 && text != NULL && text[0] != '\0' && r->tree->partial)
		return 0; /* it may be one that was refused */
	if (id == 0) {
		char known[QD_CONF_KNOWN_MAX];
		qd_conf_known_nodes(r->conf, known);
		qd_group_refuse(r, m, key, node, "expected a name or an id of nodes, found %s; there is%s",
				qd_conf_found(node).text, known);
	} else if (qd_set_has(already, id)) {
		qd_group_refuse(r, m, key, node, "%s is listed already; remove one", r->conf->nodes[id].name);
		return 0;
	}
	return id;
}

static void read_owners(struct qd_group_read *r, const struct qd_group_map *m, struct qd_table_group *g)
{
	const yaml_node_t *owners = m->values[QD_KEY_OWNERS];
	const yaml_node_t *preferred = m->values[QD_KEY_PREFERRED];
	const uint32_t before = r->tree->messages->count;
	if (owners != NULL && qd_group_entry(r, owners, 0) == NULL)
		qd_group_refuse_value(r, m, QD_KEY_OWNERS, owners);
	for (size_t i = 0; qd_group_entry(r, owners, i) != NULL && !qd_group_enough(r); i++) {
		const uint32_t id = read_node(r, m, QD_KEY_OWNERS, qd_group_entry(r, owners, i), g->owners);
		g->owners |= id != 0 ? qd_set_of(id) : 0;
	}
	if (owners == NULL)
		g->owners = qd_set_all(); /* also of nodes that are added later */
	if (preferred != NULL &&
	    (preferred->type == YAML_MAPPING_NODE || qd_group_entry(r, preferred, QD_OWNERS_MAX) != NULL)) {
		qd_group_refuse_value(r, m, QD_KEY_PREFERRED, preferred);
		return;
	}
	uint64_t there = 0;
	uint32_t count = 0;
	for (size_t i = 0; qd_group_entry(r, preferred, i) != NULL; i++) {
		const yaml_node_t *at = qd_group_entry(r, preferred, i);
		const uint32_t id = read_node(r, m, QD_KEY_PREFERRED, at, there);
		if (id == 0)
			continue;
		if (!qd_set_has(g->owners, id) && r->tree->messages->count == before)
			qd_group_refuse(r, m, QD_KEY_PREFERRED, at,
					"%s is not among the owners; add it there, or remove it here",
					r->conf->nodes[id].name);
		there |= qd_set_of(id);
		g->preferred[count++] = (uint8_t)id;
	}
}

static void read_wanted(struct qd_group_read *r, const struct qd_group_map *m, struct qd_table_group *g)
{
	const yaml_node_t *node = m->values[QD_KEY_WANTED];
	const char *text = node != NULL ? qd_conf_tree_scalar(node) : "online";
	g->wanted = text != NULL && strcasecmp(text, "online") == 0;
	g->with_cluster = text != NULL && strcasecmp(text, QD_WANTED_WITH_CLUSTER) == 0;
	if (g->wanted == 0 && g->with_cluster == 0 && (text == NULL || strcasecmp(text, "offline") != 0))
		qd_group_refuse_value(r, m, QD_KEY_WANTED, node);
}

static void read_priority(struct qd_group_read *r, const struct qd_group_map *m, struct qd_table_group *g)
{
	const yaml_node_t *node = m->values[QD_KEY_PRIORITY];
	const char *text = node != NULL ? qd_conf_tree_scalar(node) : "medium";
	uint64_t number = 0;
	for (uint32_t l = 0; text != NULL && l < QD_GROUP_LEVEL_COUNT; l++)
		if (strcasecmp(text, qd_group_levels[l].word) == 0)
			number = qd_group_levels[l].priority;
	if (text != NULL && strcmp(text, "0") == 0)
		qd_group_refuse(r, m, QD_KEY_PRIORITY, node,
				"expected 1 or more, found 0; a group that is started only by hand has "
				"`wanted: offline`");
	else if (number == 0 && (text == NULL || !qd_value_decimal(text, QD_PRIORITY_MAX, &number)))
		qd_group_refuse_value(r, m, QD_KEY_PRIORITY, node);
	g->priority = (uint16_t)number;
}

static void read_classes(struct qd_group_read *r, const struct qd_group_map *m, struct qd_table_group *g)
{
	const yaml_node_t *list = m->values[QD_KEY_CLASSES];
	const char *names[QD_CLASSES_MAX];
	size_t count = 0;
	if (list != NULL &&
	    (list->type == YAML_MAPPING_NODE || qd_group_entry(r, list, QD_CLASSES_MAX) != NULL)) {
		qd_group_refuse_value(r, m, QD_KEY_CLASSES, list);
		return;
	}
	for (size_t i = 0; i < QD_CLASSES_MAX && qd_group_entry(r, list, i) != NULL; i++) {
		const yaml_node_t *at = qd_group_entry(r, list, i);
		const char *name = qd_conf_tree_scalar(at);
		if (name == NULL || !qd_value_is_name(name, QD_CONF_NAME_MAX - 1)) {
			qd_group_refuse_value(r, m, QD_KEY_CLASSES, at);
			continue;
		}
		for (size_t k = 0; k < count; k++)
			if (strcmp(names[k], name) == 0)
				qd_group_refuse(r, m, QD_KEY_CLASSES, at, "%s is listed already; remove one",
						name);
		const uint32_t offset = qd_group_text(r, name, strlen(name));
		g->classes = count == 0 ? offset : g->classes;
		names[count++] = name;
	}
	if (count > 0)
		(void)qd_group_text(r, "", 0); /* ends the list */
}

static void read_random_seed(struct qd_group_read *r, const struct qd_group_map *m, struct qd_table_group *g)
{
	int64_t number = 0;
	if (m->keys[QD_KEY_RANDOM_SEED] != NULL && qd_group_number(r, m, QD_KEY_RANDOM_SEED, &number))
		g->random_seed = (uint32_t)number;
}

/* One or two digits. */
static bool read_hour(const char **text, uint32_t *hour)
{
	const char *at = *text;
	*hour = 0;
	for (; at < *text + 2 && *at >= '0' && *at <= '9'; at++)
		*hour = *hour * 10 + (uint32_t)(*at - '0');
	const bool found = at != *text;
	*text = at;
	return found;
}

/* never, immediately, or FROM-TO: hours, the second one not included. */
static bool is_failback(const char *text, uint32_t *hours)
{
	uint32_t from = 0, to = 0;
	*hours = strcasecmp(text, "immediately") == 0 ? QD_ALL_HOURS : 0;
	if (*hours != 0 || strcasecmp(text, "never") == 0)
		return true;
	if (!read_hour(&text, &from) || *text++ != '-' || !read_hour(&text, &to) || *text != '\0' ||
	    from > 23 || to > 24 || from == to % 24)
		return false;
	for (uint32_t h = from; h != to % 24; h = (h + 1) % 24)
		*hours |= 1u << h;
	return true;
}

static void read_failback(struct qd_group_read *r, const struct qd_group_map *m, struct qd_table_group *g)
{
	const yaml_node_t *node = m->values[QD_KEY_FAILBACK];
	const char *text = node != NULL ? qd_conf_tree_scalar(node) : "never";
	if (text == NULL || !is_failback(text, &g->failback))
		qd_group_refuse_value(r, m, QD_KEY_FAILBACK, node);
	else if (g->failback != 0 && g->preferred[0] == 0)
		qd_group_refuse(r, m, QD_KEY_FAILBACK, node,
				"there is no node to fail back to; set preferred_owners");
}

/* NODE, or "ending NODE" while that one takes the group over again. 0 after a message. */
static uint32_t read_maintenance_node(struct qd_group_read *r, const struct qd_group_map *m,
				      const yaml_node_t *node, bool *ends)
{
	static const char ending[] = "ending ";
	const char *text = qd_conf_tree_scalar(node);
	*ends = text != NULL && strncmp(text, ending, sizeof(ending) - 1) == 0;
	if (*ends)
		text += sizeof(ending) - 1;
	const uint32_t id = text != NULL ? qd_conf_node_find(r->conf, text) : 0;
	if (id == 0)
		qd_group_refuse_value(r, m, QD_KEY_MAINTENANCE, node);
	return id;
}

static void read_maintenance(struct qd_group_read *r, const struct qd_group_map *m, struct qd_table_group *g)
{
	const yaml_node_t *node = m->values[QD_KEY_MAINTENANCE];
	bool ends = false;
	g->maintenance = node != NULL ? (uint8_t)read_maintenance_node(r, m, node, &ends) : 0;
	g->maintenance_ends = ends;
}

static void read_farm_maintenance(struct qd_group_read *r, const struct qd_group_map *m,
				  const struct qd_table_group *g)
{
	const yaml_node_t *list = m->values[QD_KEY_MAINTENANCE];
	struct qd_group_farm *farm = &r->farms[g - r->groups];
	if (list != NULL && qd_group_entry(r, list, 0) == NULL)
		qd_group_refuse_value(r, m, QD_KEY_MAINTENANCE, list);
	for (size_t i = 0; qd_group_entry(r, list, i) != NULL && !qd_group_enough(r); i++) {
		const yaml_node_t *at = qd_group_entry(r, list, i);
		bool ends = false;
		const uint32_t id = read_maintenance_node(r, m, at, &ends);
		if (id == 0)
			continue;
		if (!qd_set_has(g->owners & ~farm->maintenance, id))
			qd_group_refuse(r, m, QD_KEY_MAINTENANCE, at, "%s %s", r->conf->nodes[id].name,
					qd_set_has(farm->maintenance, id)
						? "is listed already; remove one"
						: "is not among the owners; end its maintenance first");
		farm->maintenance |= qd_set_of(id);
		farm->maintenance_ends |= ends ? qd_set_of(id) : 0;
	}
}

/* What stands beside `resources` and is of one of them. */
static void refuse_beside(struct qd_group_read *r, const struct qd_group_map *m)
{
	for (enum qd_group_key k = QD_KEY_TYPE; k < QD_KEY_COUNT; k++)
		if (m->keys[k] != NULL)
			qd_group_refuse(r, m, k, m->keys[k],
					"is a setting of a resource; write it below the resource's name in "
					"`resources`");
}

/* `key` is "groups" or "resources", below `path`. False after a message. */
static bool is_map_of_names(struct qd_group_read *r, const char *path, const char *key,
			    const yaml_node_t *map, size_t count_max)
{
	const size_t count = qd_group_map_size(map);
	struct qd_conf_found shown = qd_conf_found(map);
	if (count > 0 && count <= count_max)
		return true;
	if (map->type == YAML_MAPPING_NODE)
		(void)snprintf(shown.text, sizeof(shown.text), "%zu", count);
	qd_conf_tree_message(
		r->tree, qd_conf_tree_mark(r->tree, map),
		"%s%s%s: expected a map of 1 to %zu names to %s, found %s%s", path,
		path[0] != '\0' ? "." : "", key, count_max, key, shown.text,
		map->type == YAML_SEQUENCE_NODE ? "; write \"NAME:\" in place of \"- name: NAME\"" : "");
	return false;
}

static void read_resources(struct qd_group_read *r, const struct qd_group_map *group, enum qd_group_key of,
			   const yaml_node_t *map)
{
	const uint32_t first = r->resource_count;
	if (!is_map_of_names(r, group->path, qd_group_key(of)->key, map, QD_RESOURCES_MAX))
		return;
	for (const yaml_node_pair_t *p = map->data.mapping.pairs.start;
	     p < map->data.mapping.pairs.top && !qd_group_enough(r); p++) {
		const yaml_node_t *key = yaml_document_get_node(r->document, p->key);
		const char *name = qd_conf_tree_scalar(key);
		struct qd_group_map m = {0};
		if (name == NULL || !qd_value_is_name(name, QD_CONF_NAME_MAX - 1)) {
			qd_group_refuse(
				r, group, of, key,
				"expected a name of 1 to 63 letters, digits, '.', '_' or '-', found %s",
				qd_conf_found(key).text);
			continue;
		}
		(void)snprintf(m.path, sizeof(m.path), "%.71s.%.18s.%.63s", group->path,
			       qd_group_key(of)->key, name);
		uint32_t i = first;
		while (i < r->resource_count && strcmp(r->text + r->resources[i].name, name) != 0)
			i++;
		if (i < r->resource_count)
			qd_group_refuse(r, &m, QD_KEY_COUNT, key,
					"this name is on line %" PRIu32 " already; remove one",
					r->resources[i].line);
		else {
			(void)qd_group_read_map(r, &m, yaml_document_get_node(r->document, p->value),
						QD_KEY_TYPE);
			qd_resource_read(r, &m, name, (uint32_t)key->start_mark.line + 1);
		}
	}
}

/* One map for all nodes of previous_on, or a list with one for each. `places` in that list are by node. They are read in
 * the order of the ids, so that the order in the text does not change the digest. */
static void read_previous_resources(struct qd_group_read *r, const struct qd_group_map *m,
				    const struct qd_table_group *g, const size_t *places)
{
	const yaml_node_t *value = m->values[QD_KEY_PREVIOUS_RESOURCES];
	const bool is_list = value->type == YAML_SEQUENCE_NODE;
	struct qd_group_farm *farm = &r->farms[g - r->groups];
	const size_t count = qd_set_count(farm->previous_on);
	struct qd_table_group previous = *g;
	if (is_list &&
	    (qd_group_entry(r, value, count - 1) == NULL || qd_group_entry(r, value, count) != NULL)) {
		qd_group_refuse(r, m, QD_KEY_PREVIOUS_RESOURCES, value,
				"expected as many entries as previous_on has (%zu), found %td", count,
				value->data.sequence.items.top - value->data.sequence.items.start);
		return;
	}
	for (uint32_t id = qd_set_first(farm->previous_on); id != 0;
	     id = qd_set_next(farm->previous_on, id)) {
		if (is_list || id == qd_set_first(farm->previous_on)) {
			previous.first = r->resource_count;
			read_resources(r, m, QD_KEY_PREVIOUS_RESOURCES,
				       is_list ? qd_group_entry(r, value, places[id]) : value);
			previous.count = r->resource_count - previous.first;
			if (previous.count > 0)
				qd_resource_needs(r, &previous);
		}
		farm->previous[id].first = previous.first;
		farm->previous[id].count = previous.count;
	}
}

static void read_previous(struct qd_group_read *r, const struct qd_group_map *m,
			  const struct qd_table_group *g)
{
	const yaml_node_t *list = m->values[QD_KEY_PREVIOUS_ON];
	const enum qd_group_key given = list != NULL ? QD_KEY_PREVIOUS_ON : QD_KEY_PREVIOUS_RESOURCES;
	struct qd_group_farm *farm = &r->farms[g - r->groups];
	size_t places[QD_NODES_MAX + 1] = {0};
	if (m->keys[given] == NULL)
		return;
	if (g->farm == 0 || list == NULL || m->keys[QD_KEY_PREVIOUS_RESOURCES] == NULL) {
		qd_group_refuse(r, m, given, m->keys[given],
				"expected a farm with previous_on and previous_resources; remove this key");
		return;
	}
	for (size_t i = 0; i == 0 || qd_group_entry(r, list, i) != NULL; i++) {
		const yaml_node_t *at = qd_group_entry(r, list, i);
		const char *text = at != NULL ? qd_conf_tree_scalar(at) : NULL;
		const uint32_t id = text != NULL ? qd_conf_node_find(r->conf, text) : 0;
		const uint64_t unlisted = g->owners & r->conf->members & ~farm->previous_on;
		if (id == 0 || !qd_set_has(unlisted, id) || unlisted == qd_set_of(id)) {
			qd_group_refuse_value(r, m, QD_KEY_PREVIOUS_ON, at != NULL ? at : list);
			return;
		}
		farm->previous_on |= qd_set_of(id);
		places[id] = i;
	}
	read_previous_resources(r, m, g, places);
}

/* False: another group has the name, or the number that follows from it. */
static bool is_unique(struct qd_group_read *r, const struct qd_group_map *m, const yaml_node_t *key,
		      const char *name)
{
	for (uint32_t i = 0; i < r->group_count; i++) {
		const struct qd_table_group *g = &r->groups[i];
		const char *other = r->text + g->name;
		if (strcmp(other, name) == 0)
			qd_group_refuse(r, m, QD_KEY_COUNT, key,
					"this name is on line %" PRIu32 " already; remove one", g->line);
		else if (g->id == qd_group_id(name))
			qd_group_refuse(r, m, QD_KEY_COUNT, key,
					"this name and %s on line %" PRIu32
					" have the same checksum, by which nodes identify a group; change "
					"one of them",
					other, g->line);
		else
			continue;
		return false;
	}
	return true;
}

static void read_failover(struct qd_group_read *r, const struct qd_group_map *m, struct qd_table_group *g)
{
	int64_t number = 0;
	g->failover_threshold = QD_FAILOVERS_BY_NODES;
	if (m->keys[QD_KEY_FAILOVER_THRESHOLD] != NULL &&
	    qd_group_number(r, m, QD_KEY_FAILOVER_THRESHOLD, &number))
		g->failover_threshold = number;
	if (qd_group_number(r, m, QD_KEY_FAILOVER_PERIOD, &number))
		g->failover_period = qd_span_ms(number);
	if (qd_group_number(r, m, QD_KEY_RETRY_PERIOD, &number))
		g->retry_period = qd_span_ms(number);
}

static void read_group(struct qd_group_read *r, const yaml_node_t *key, const yaml_node_t *value)
{
	struct qd_group_map m = {0};
	const char *name = qd_conf_tree_scalar(key);
	if (name == NULL || !qd_value_is_name(name, QD_CONF_NAME_MAX - 1)) {
		qd_conf_tree_message(
			r->tree, qd_conf_tree_mark(r->tree, key),
			"groups: expected a group name of 1 to 63 letters, digits, '.', '_' or '-', found %s",
			qd_conf_found(key).text);
		return;
	}
	(void)snprintf(m.path, sizeof(m.path), "groups.%s", name);
	if (!is_unique(r, &m, key, name) || !qd_group_read_map(r, &m, value, QD_KEY_OWNERS))
		return;
	struct qd_table_group *g = &r->groups[r->group_count++];
	g->name = qd_group_text(r, name, strlen(name));
	g->id = qd_group_id(name);
	g->first = r->resource_count;
	g->line = (uint32_t)key->start_mark.line + 1;
	const bool farm = qd_farm_read(r, &m, g);
	read_owners(r, &m, g);
	read_wanted(r, &m, g);
	read_failback(r, &m, g);
	qd_start_at_read(r, &m, g);
	read_priority(r, &m, g);
	read_classes(r, &m, g);
	read_random_seed(r, &m, g);
	if (farm)
		read_farm_maintenance(r, &m, g);
	else
		read_maintenance(r, &m, g);
	read_failover(r, &m, g);
	if (m.keys[QD_KEY_RESOURCES] != NULL) {
		refuse_beside(r, &m);
		read_resources(r, &m, QD_KEY_RESOURCES, m.values[QD_KEY_RESOURCES]);
	} else {
		qd_resource_read(r, &m, name, g->line);
	}
	g->count = r->resource_count - g->first;
	read_previous(r, &m, g);
}

/* ------------------------------------------------ all groups */

static size_t count_previous(const struct qd_group_read *r, const yaml_node_t *value)
{
	size_t count = qd_group_map_size(value);
	for (size_t i = 0; qd_group_entry(r, value, i) != NULL; i++)
		count += qd_group_map_size(qd_group_entry(r, value, i));
	return count;
}

/* As many as there can be, with what is refused. */
static size_t count_resources(const struct qd_group_read *r, const yaml_node_t *groups)
{
	size_t count = 0;
	for (const yaml_node_pair_t *p = groups->data.mapping.pairs.start; p < groups->data.mapping.pairs.top;
	     p++) {
		const yaml_node_t *group = yaml_document_get_node(r->document, p->value);
		size_t most = 1;
		for (size_t i = 0; i < qd_group_map_size(group); i++) {
			const yaml_node_pair_t *pair = &group->data.mapping.pairs.start[i];
			const char *key = qd_conf_tree_scalar(yaml_document_get_node(r->document, pair->key));
			const size_t size =
				qd_group_map_size(yaml_document_get_node(r->document, pair->value));
			if (key != NULL && strcmp(key, "resources") == 0 && size > most)
				most = size;
			if (key != NULL && strcmp(key, "previous_resources") == 0)
				count += count_previous(r, yaml_document_get_node(r->document, pair->value));
		}
		count += most < QD_RESOURCES_MAX ? most : QD_RESOURCES_MAX;
	}
	return count;
}

/* The arrays of *r, in one piece, which the caller frees. NULL after a message, or for want of memory. */
static void *make_room(struct qd_group_read *r, const yaml_node_t *groups)
{
	const size_t count = count_resources(r, groups);
	const size_t group_count = qd_group_map_size(groups);
	if (count > QD_TABLE_RESOURCES_MAX) {
		qd_conf_tree_message(r->tree, qd_conf_tree_mark(r->tree, groups),
				     "groups: expected at most %d resources in all groups, found %zu",
				     QD_TABLE_RESOURCES_MAX, count);
		return NULL;
	}
	char *room = calloc(1, QD_GROUPS_MAX * sizeof(*r->groups) + group_count * sizeof(*r->farms) +
				       count * (sizeof(*r->resources) + sizeof(*r->needs)));
	r->no_memory = room == NULL;
	if (room == NULL)
		return NULL;
	r->resource_room = (uint32_t)count;
	r->groups = (struct qd_table_group *)(void *)room;
	r->farms = (struct qd_group_farm *)(void *)(r->groups + QD_GROUPS_MAX);
	r->resources = (struct qd_table_resource *)(void *)(r->farms + group_count);
	r->needs = (struct qd_group_needs *)(void *)(r->resources + count);
	return room;
}

/* False after a message, or for want of memory. */
static bool read_all(struct qd_group_read *r, const yaml_node_t *groups)
{
	const uint32_t before = r->tree->messages->count;
	for (const yaml_node_pair_t *p = groups->data.mapping.pairs.start;
	     p < groups->data.mapping.pairs.top && !qd_group_enough(r); p++)
		read_group(r, yaml_document_get_node(r->document, p->key),
			   yaml_document_get_node(r->document, p->value));
	for (uint32_t i = 0; i < r->group_count && !qd_group_enough(r); i++)
		qd_resource_needs(r, &r->groups[i]);
	if (r->tree->messages->count == before)
		qd_relations_read(r, groups);
	if (r->tree->messages->count == before && !r->too_long && !r->no_memory)
		qd_disks_check(r);
	if (r->tree->messages->count == before && !r->too_long && !r->no_memory)
		qd_farms_expand(r);
	if (r->too_long)
		qd_conf_tree_message(
			r->tree, qd_conf_tree_mark(r->tree, groups),
			"groups: expected less than %d bytes of names, files and parameters, found more",
			QD_TABLE_TEXT_MAX);
	return !r->no_memory && r->tree->messages->count == before;
}

static struct qd_table *put_together(const struct qd_group_read *r)
{
	const size_t bytes = qd_table_bytes(r->group_count, r->resource_count, (uint32_t)r->text_bytes);
	struct qd_table *t = calloc(1, bytes);
	if (t == NULL)
		return NULL;
	t->version = QD_TABLE_VERSION;
	t->bytes = (uint32_t)bytes;
	t->group_count = r->group_count;
	t->resource_count = r->resource_count;
	t->text_bytes = (uint32_t)r->text_bytes;
	t->scripts = r->scripts;
	char *to = (char *)(t + 1);
	if (r->group_count > 0) {
		memcpy(to, r->groups, r->group_count * sizeof(*r->groups));
		to += r->group_count * sizeof(*r->groups);
		memcpy(to, r->resources, r->resource_count * sizeof(*r->resources));
		to += r->resource_count * sizeof(*r->resources);
	}
	memcpy(to, r->text, r->text_bytes);
	qd_assert(qd_table_check(t, bytes));
	qd_conf_groups_claim(t);
	return t;
}

int qd_groups_read(struct qd_conf_tree *tree, const struct qd_conf *conf, yaml_document_t *document,
		   const yaml_node_t *groups, struct qd_table **out)
{
	struct qd_group_read r = {.tree = tree, .conf = conf, .document = document};
	void *room = NULL;
	(void)qd_group_text(&r, "", 0); /* offset 0 is no text */
	qd_scripts_read(&r, tree->scripts);
	bool good = !r.no_memory;
	if (good && groups != NULL) {
		room = is_map_of_names(&r, "", "groups", groups, QD_GROUPS_MAX) ? make_room(&r, groups)
										: NULL;
		good = room != NULL && read_all(&r, groups);
	}
	good = good && !r.scripts_refused;
	*out = good ? put_together(&r) : NULL;
	if (*out != NULL && !qd_start_at_check(&r, *out)) {
		free(*out);
		*out = NULL;
		good = false;
	}
	free(room);
	free(r.text);
	if (*out != NULL)
		return 0;
	return good || r.no_memory ? -QD_ERR_NOMEM : -QD_ERR_CONFIG;
}

/* The value of a key at the top, or NULL. */
static const yaml_node_t *find_value(yaml_document_t *document, const char *name)
{
	const yaml_node_t *root = yaml_document_get_root_node(document);
	for (size_t i = 0; root != NULL && i < qd_group_map_size(root); i++) {
		const yaml_node_pair_t *p = &root->data.mapping.pairs.start[i];
		const char *key = qd_conf_tree_scalar(yaml_document_get_node(document, p->key));
		const yaml_node_t *value = yaml_document_get_node(document, p->value);
		if (key != NULL && strcmp(key, name) == 0 && !qd_conf_is_unset(value))
			return value;
	}
	return NULL;
}

int qd_conf_groups(const struct qd_conf_text *text, const struct qd_conf *conf, struct qd_table **out,
		   struct qd_conf_messages *messages)
{
	struct qd_conf_tree tree = {.file = text->name, .messages = messages};
	yaml_document_t document;
	*out = NULL;
	if (!conf->has_groups && conf->scripts_digest == 0)
		return qd_groups_read(&tree, conf, NULL, NULL, out);
	int status = qd_conf_yaml_load(&tree, text, &document);
	if (status != 0)
		return status;
	tree.scripts = find_value(&document, "scripts");
	status = qd_groups_read(&tree, conf, &document, find_value(&document, "groups"), out);
	yaml_document_delete(&document);
	return status;
}
