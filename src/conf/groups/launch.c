/* SPDX-License-Identifier: Apache-2.0 */
/* The keys that say how a command is launched: `user`, `group`, `directory`, `environment` and `limits`; and
 * `ocf_instance` for an agent. */
#include "os/launch.h"

#include "conf/groups/read.h"
#include "conf/value.h"

#include <stdio.h>
#include <string.h>

enum { ACCOUNT_MAX = 64 }; /* the name of a user or a group */

/* With what directory services put into such a name. */
static bool is_account(const char *text)
{
	return text[0] != '\0' && text[0] != '-' && strlen(text) <= ACCOUNT_MAX &&
	       text[strspn(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-@$\\")] ==
		       '\0';
}

static void add(struct qd_group_read *r, const char *prefix, const char *name, const char *value)
{
	char line[sizeof QD_LAUNCH_ENVIRONMENT + QD_CONF_NAME_MAX + QD_PARAMETER_MAX];
	(void)snprintf(line, sizeof line, "%s%s=%s", prefix, name, value); /* its parts were measured */
	(void)qd_group_text(r, line, strlen(line));			   /* they follow each other */
}

static void read_scalar(struct qd_group_read *r, const struct qd_group_map *m, enum qd_group_key key)
{
	const char *text = qd_conf_tree_scalar(m->values[key]);
	if (text != NULL && (key == QD_KEY_DIRECTORY ? text[0] == '/' && qd_group_is_text(text) &&
							       strlen(text) < QD_CONF_FILE_MAX
						     : is_account(text)))
		add(r, "", qd_group_key(key)->key, text);
	else
		qd_group_refuse_value(r, m, key, m->values[key]);
}

/* What is wrong with an entry of the map, or NULL. No value is quoted: it may be a password. */
static const char *fault_of(enum qd_group_key key, const char *name, const char *value, bool from_file)
{
	rlim_t limit = 0;
	if (key == QD_KEY_LIMITS && (name == NULL || strchr(name, '=') != NULL || qd_launch_limit(name) < 0))
		return "expected " QD_LAUNCH_LIMIT_NAMES;
	if (key == QD_KEY_LIMITS)
		return value != NULL && strlen(value) < QD_CONF_NAME_MAX &&
				       qd_launch_limit_value(value, &limit)
			       ? NULL
			       : "expected a whole number without a unit, or unlimited";
	if (qd_group_variable_fault(name) != NULL)
		return qd_group_variable_fault(name);
	return value != NULL && (from_file || qd_group_is_text(value)) &&
			       strlen(name) + 1 + strlen(value) <= QD_PARAMETER_MAX
		       ? NULL
		       : "expected a single value without control characters, as long as a parameter at "
			 "most, or {file: PATH}";
}

static bool is_repeated(const struct qd_group_read *r, const yaml_node_pair_t *first,
			const yaml_node_pair_t *p, const char *name)
{
	for (; first < p; first++) {
		const char *other = qd_conf_tree_scalar(yaml_document_get_node(r->document, first->key));
		if (other != NULL && strcmp(other, name) == 0)
			return true;
	}
	return false;
}

static void read_map(struct qd_group_read *r, const struct qd_group_map *m, enum qd_group_key key)
{
	const yaml_node_t *map = m->values[key];
	if (map->type != YAML_MAPPING_NODE || qd_group_map_size(map) > QD_PARAMETERS_MAX) {
		qd_group_refuse_value(r, m, key, map);
		return;
	}
	for (const yaml_node_pair_t *p = map->data.mapping.pairs.start; p < map->data.mapping.pairs.top;
	     p++) {
		const yaml_node_t *at = yaml_document_get_node(r->document, p->key);
		const char *name = qd_conf_tree_scalar(at);
		char file[QD_GROUP_FILE_VALUE_MAX];
		const yaml_node_t *node = yaml_document_get_node(r->document, p->value);
		if (qd_conf_is_unset(node))
			continue;
		const bool from_file = qd_group_file_value(r, node, file) != NULL;
		const char *value = from_file ? file : qd_conf_tree_scalar(node);
		const char *fault = fault_of(key, name, value, from_file);
		if (fault == NULL && is_repeated(r, map->data.mapping.pairs.start, p, name))
			fault = "this name is listed already; remove one";
		if (fault != NULL)
			qd_group_refuse(r, m, key, at, "%s: %s", qd_conf_found(at).text, fault);
		else
			add(r, key == QD_KEY_LIMITS ? QD_LAUNCH_LIMITS : QD_LAUNCH_ENVIRONMENT, name, value);
	}
}

/* The previous resources of a farm have the names of its present ones. */
static void read_instance(struct qd_group_read *r, const struct qd_group_map *m,
			  const struct qd_table_resource *of)
{
	const char *text = qd_conf_tree_scalar(m->values[QD_KEY_OCF_INSTANCE]);
	const struct qd_table_group *g = &r->groups[r->group_count - 1];
	bool good = text != NULL && qd_value_is_name(text, QD_CONF_NAME_MAX - 1);
	for (const struct qd_table_resource *other = r->resources; good && other < of; other++) {
		const uint32_t i = (uint32_t)(other - r->resources);
		good = other->kind != QD_AGENT_OCF || other->launch == 0 ||
		       (i >= g->first && i < g->first + g->count) ||
		       strcmp(r->text + other->launch + strlen(QD_LAUNCH_INSTANCE), text) != 0;
	}
	if (good)
		add(r, "", qd_group_key(QD_KEY_OCF_INSTANCE)->key, text);
	else
		qd_group_refuse_value(r, m, QD_KEY_OCF_INSTANCE, m->values[QD_KEY_OCF_INSTANCE]);
}

void qd_launch_read(struct qd_group_read *r, const struct qd_group_map *m, struct qd_table_resource *to)
{
	const size_t first = r->text_bytes;
	for (enum qd_group_key k = QD_KEY_USER; k <= QD_KEY_LIMITS; k++) {
		if (m->values[k] == NULL || to->kind != QD_AGENT_PROCESS)
			continue;
		if (k < QD_KEY_ENVIRONMENT)
			read_scalar(r, m, k);
		else
			read_map(r, m, k);
	}
	if (m->values[QD_KEY_OCF_INSTANCE] != NULL && to->kind == QD_AGENT_OCF)
		read_instance(r, m, to);
	if (r->text_bytes == first)
		return;
	(void)qd_group_text(r, "", 0);
	to->launch = (uint32_t)first;
}
