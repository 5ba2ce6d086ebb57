/* SPDX-License-Identifier: Apache-2.0 */
/* Every function takes over the values that it is given, and returns NULL if one of them is NULL. */
#include "tools/quorumctl/json_schema.h"

#include "base/assert.h"
#include "conf/defaults.h"

#include <string.h>

enum { DESCRIPTION_BYTES = 2048, EXPECTED_BYTES = 160 };

#define NAME "^(?!\\.\\.?$)[A-Za-z0-9._][A-Za-z0-9._-]{0,62}$"
#define SPAN "^[0-9]+(ms|s|m|h)$"

static json_t *with(json_t *map, const char *key, json_t *value)
{
	if (json_object_set_new(map, key, value) == 0)
		return map;
	json_decref(map);
	return NULL;
}

static json_t *plus(json_t *list, const char *word)
{
	if (json_array_append_new(list, json_string(word)) == 0)
		return list;
	json_decref(list);
	return NULL;
}

/* ------------------------------------------------ types */

static json_t *either(json_t *a, json_t *b)
{
	return json_pack("{s:[o,o]}", "anyOf", a, b);
}

static json_t *optional(json_t *type)
{
	return either(type, json_pack("{s:s}", "$ref", "#/definitions/unset"));
}

/* quorumd reads every scalar as text, whatever YAML takes it for. */
static json_t *scalar(void)
{
	return json_pack("{s:[s,s,s]}", "type", "string", "number", "boolean");
}

static json_t *matching(const char *pattern)
{
	return json_pack("{s:s,s:s}", "type", "string", "pattern", pattern);
}

static json_t *name(void)
{
	return with(scalar(), "pattern", json_string(NAME));
}

static json_t *number(json_int_t min, json_int_t max)
{
	return json_pack("{s:[s,s],s:I,s:I,s:s}", "type", "integer", "string", "minimum", min, "maximum", max,
			 "pattern", "^[0-9]+$");
}

static json_t *one_of(json_t *words)
{
	return json_pack("{s:o}", "enum", words);
}

static json_t *switches(void)
{
	return json_pack("[s,s,s,s,s,s,b,b,i,i]", "on", "off", "yes", "no", "true", "false", 1, 0, 1, 0);
}

static json_t *list_of(json_t *item, json_int_t max)
{
	return json_pack("{s:s,s:o,s:i,s:I}", "type", "array", "items", item, "minItems", 1, "maxItems", max);
}

static json_t *one_or_more(void)
{
	return either(scalar(), json_pack("{s:s,s:o}", "type", "array", "items", scalar()));
}

static json_t *map_of(json_t *value)
{
	return json_pack("{s:s,s:{s:s},s:o}", "type", "object", "propertyNames", "pattern", NAME,
			 "additionalProperties", value);
}

static json_t *record(json_t *properties)
{
	return json_pack("{s:[s,s],s:o,s:b}", "type", "object", "null", "properties", properties,
			 "additionalProperties", 0);
}

/* `help` is mdoc; its macros are left out. */
static json_t *described(json_t *type, const char *help, const char *expected)
{
	char text[DESCRIPTION_BYTES] = "";
	struct qd_yaml y = {.to = text, .cap_bytes = sizeof(text)};
	for (const char *at = help, *line = help;
	     *at != '\0' && strncmp(at, ".Bl", 3) != 0 && strncmp(at, ".Sm", 3) != 0;
	     at += strspn(at, " \n")) {
		const size_t len = strcspn(at, " \n");
		const bool first = at == help || at[-1] == '\n';
		line = first ? at : line;
		const bool macro = *line == '.';
		const bool joins = y.at == 0 || (macro && len == 1 && strchr(".,:;", *at) != NULL);
		if (macro && len == 1 && strchr("1578", *at) != NULL)
			qd_yaml_add(&y, "(%c)", *at);
		else if (!(macro && first))
			qd_yaml_add(&y, "%s%.*s", joins ? "" : " ", (int)len, at);
		at += len;
	}
	while (y.at > 0 && text[y.at - 1] != '.') /* the sentence that leads to a list */
		y.at--;
	qd_yaml_add(&y, "%sValue: %s.", y.at > 0 ? " " : "", expected);
	qd_assert(!y.full);
	return with(type, "description", json_string(text));
}

/* ------------------------------------------------ groups */

static json_t *resources(void)
{
	return map_of(json_pack("{s:s}", "$ref", "#/definitions/resource"));
}

static json_t *group_type(enum qd_group_key k)
{
	const struct qd_group_key_rule *rule = qd_group_key(k);
	if (rule->value == QD_VALUE_SPAN)
		return matching(SPAN);
	if (rule->value == QD_VALUE_NUMBER)
		return number(rule->min, rule->max);
	if (rule->value != QD_VALUE_OTHER && rule->value != QD_VALUE_SIGNAL) {
		json_t *words = json_array();
		for (int64_t i = rule->min; i <= rule->max; i++)
			words = plus(words, qd_group_key_value_name(k, i));
		return one_of(words);
	}
	if (k == QD_KEY_MODE)
		return one_of(json_pack("[s,s]", "failover", "farm"));
	if (k == QD_KEY_RESOURCES)
		return resources();
	if (k == QD_KEY_PREVIOUS_RESOURCES)
		return either(resources(), list_of(resources(), QD_NODES_MAX));
	if (k == QD_KEY_PARAMETERS || k == QD_KEY_ENVIRONMENT)
		return map_of(either(scalar(), record(json_pack("{s:o}", "file", matching("^/")))));
	if (k == QD_KEY_LIMITS || k == QD_KEY_ON_FAILURE)
		return map_of(optional(scalar()));
	return strstr(rule->expected, "a list") != NULL ? one_or_more() : scalar();
}

static json_t *settings(enum qd_group_key first, bool of_defaults)
{
	json_t *all = json_object();
	for (enum qd_group_key k = first; k < QD_KEY_COUNT; k++) {
		const struct qd_group_key_rule *rule = qd_group_key(k);
		char expected[EXPECTED_BYTES];
		if (json_object_get(all, rule->key) != NULL || (of_defaults && !qd_defaults_allow(k)))
			continue;
		qd_group_key_expected(k, expected, sizeof(expected));
		json_t *type = group_type(k == QD_KEY_WANTED ? QD_KEY_RESOURCE_WANTED : k);
		all = with(all, rule->key, described(optional(type), rule->help, expected));
	}
	return record(all);
}

/* ------------------------------------------------ the file */

static json_t *node(void)
{
	json_t *map = record(json_pack("{s:o,s:o,s:o,s:o,s:o}", "id", number(QD_NODE_ID_MIN, QD_NODE_ID_MAX),
				       "addresses", optional(list_of(scalar(), QD_LINKS_MAX)), "weight",
				       optional(number(0, QD_WEIGHT_MAX)), "site", optional(name()), "paused",
				       optional(one_of(plus(switches(), "drain")))));
	return either(number(QD_NODE_ID_MIN, QD_NODE_ID_MAX), with(map, "required", json_pack("[s]", "id")));
}

static json_t *network(void)
{
	json_t *roles = json_pack("[s,s,s,s,s]", "cluster", "client", "both", "storage", "none");
	json_t *map = record(json_pack("{s:o,s:o,s:o,s:o}", "subnet", one_or_more(), "role",
				       optional(one_of(roles)), "metric", optional(number(1, UINT16_MAX)),
				       "carries", optional(one_or_more())));
	return with(map, "required", json_pack("[s]", "subnet"));
}

static json_t *choices(enum qd_conf_type type)
{
	json_t *words = json_array();
	for (uint32_t i = 0; qd_conf_schema_choice(type, i) != NULL; i++)
		words = plus(words, qd_conf_schema_choice(type, i));
	return one_of(words);
}

static json_t *key_type(const struct qd_conf_key *key)
{
	switch (key->type) {
	case QD_CONF_TYPE_NAME:
	case QD_CONF_TYPE_NODE:
		return name();
	case QD_CONF_TYPE_NODES:
		return map_of(node());
	case QD_CONF_TYPE_URLS:
		return list_of(matching("^iscsi://"), key->max);
	case QD_CONF_TYPE_WITNESS:
		return list_of(scalar(), key->max);
	case QD_CONF_TYPE_IQN:
		return matching("^(iqn|eui|naa)\\.");
	case QD_CONF_TYPE_TEXT:
	case QD_CONF_TYPE_HEX:
		return scalar();
	case QD_CONF_TYPE_MODE:
		return with(scalar(), "pattern", json_string("^(0o|0*)[67][0-7]{2}$"));
	case QD_CONF_TYPE_FILE:
		return matching("^/");
	case QD_CONF_TYPE_SPAN:
		return matching(SPAN);
	case QD_CONF_TYPE_DIGEST:
	case QD_CONF_TYPE_LEVEL:
	case QD_CONF_TYPE_MODEL:
	case QD_CONF_TYPE_WATCHDOG:
		return choices(key->type);
	case QD_CONF_TYPE_NUMBER:
		return number(key->min, key->max);
	case QD_CONF_TYPE_SWITCH:
		return one_of(switches());
	case QD_CONF_TYPE_GROUPS:
		return map_of(settings(QD_KEY_OWNERS, false));
	case QD_CONF_TYPE_DEFAULTS:
		return settings(QD_KEY_TYPE, true);
	case QD_CONF_TYPE_SCRIPTS:
		return map_of(matching("^#!"));
	case QD_CONF_TYPE_NETWORKS:
		return map_of(network());
	case QD_CONF_TYPE_COUNT:
		break;
	}
	QD_UNREACHABLE("type of a key");
}

/* `map` is borrowed. */
static bool add_key(json_t *map, const struct qd_conf_key *key)
{
	char expected[EXPECTED_BYTES];
	const char *word = key->key;
	for (size_t len = strcspn(word, "."); word[len] == '.'; word += len + 1, len = strcspn(word, ".")) {
		json_t *properties = json_object_get(map, "properties");
		if (json_object_getn(properties, word, len) == NULL &&
		    json_object_setn_new(properties, word, len, record(json_object())) != 0)
			return false;
		map = json_object_getn(properties, word, len);
	}
	qd_conf_schema_expected(key, expected, sizeof(expected));
	json_t *type = (key->flags & QD_CONF_REQUIRED) != 0 ? key_type(key) : optional(key_type(key));
	return json_object_set_new(json_object_get(map, "properties"), word,
				   described(type, key->help, expected)) == 0;
}

/* No key is required, so that it fits a template and a cluster configuration as well as a whole file. */
json_t *qd_json_schema_make(void)
{
	size_t count = 0;
	const struct qd_conf_key *keys = qd_conf_schema(&count);
	json_t *root = json_pack("{s:s,s:s,s:s,s:b,s:{},s:{s:{s:[n,{}]},s:o}}", "$schema",
				 "http://json-schema.org/draft-07/schema#", "title", "quorumd.yaml", "type",
				 "object", "additionalProperties", 0, "properties", "definitions", "unset",
				 "enum", "resource", settings(QD_KEY_TYPE, false));
	for (size_t i = 0; i < count; i++) {
		if (!add_key(root, &keys[i])) {
			json_decref(root);
			return NULL;
		}
	}
	return root;
}
