/* SPDX-License-Identifier: Apache-2.0 */
#include "base/assert.h"
#include "conf/defaults.h"
#include "conf/tree.h"
#include "conf/group_write.h"
#include "conf/networks.h"
#include "conf/scripts.h"

#include <inttypes.h>
#include <string.h>

static void add_node(struct qd_yaml *t, const struct qd_conf_node *n, uint32_t id)
{
	if (n->address_count == 0 && n->weight == 1 && n->site[0] == '\0' && !n->paused) {
		qd_yaml_add(t, "%" PRIu32, id);
		return;
	}
	qd_yaml_add(t, "{id: %" PRIu32, id);
	for (uint32_t k = 0; k < n->address_count; k++) {
		char address[QD_ADDRESS_TEXT_MAX];
		qd_address_format(&n->addresses[k], address, sizeof(address));
		qd_yaml_add(t, k == 0 ? ", addresses: [" : ", ");
		qd_yaml_quoted(t, address);
	}
	if (n->address_count > 0)
		qd_yaml_add(t, "]");
	if (n->weight != 1)
		qd_yaml_add(t, ", weight: %" PRIu32, n->weight);
	if (n->site[0] != '\0')
		qd_yaml_add(t, ", site: ");
	qd_yaml_name(t, n->site);
	if (n->paused)
		qd_yaml_add(t, n->drained ? ", paused: drain" : ", paused: on");
	qd_yaml_add(t, "}");
}

static uint32_t list_count(const struct qd_conf_key *key, const struct qd_conf *conf)
{
	return key->type == QD_CONF_TYPE_URLS ? (conf->device[0] != '\0' ? 0 : conf->path_count)
					      : conf->witness_count;
}

static void add_element(struct qd_yaml *t, const struct qd_conf_key *key, const struct qd_conf *conf,
			uint32_t i)
{
	qd_yaml_quoted(t, key->type == QD_CONF_TYPE_URLS ? conf->paths[i].url : conf->witness[i].text);
}

static void add_list(struct qd_yaml *t, const struct qd_conf_key *key, const struct qd_conf *conf)
{
	const uint32_t count = list_count(key, conf);
	for (uint32_t i = 0; i < count; i++) {
		qd_yaml_add(t, i == 0 ? "[" : ", ");
		add_element(t, key, conf, i);
	}
	if (count > 0)
		qd_yaml_add(t, "]");
}

static void add_scalar(struct qd_yaml *t, const struct qd_conf_key *key, const struct qd_conf *conf)
{
	const char *field = (const char *)conf + key->offset;
	uint32_t number = 0;
	char span[32];
	char id[QD_UUID_TEXT];
	switch (key->type) {
	case QD_CONF_TYPE_NAME:
		qd_yaml_name(t, field);
		return;
	case QD_CONF_TYPE_IQN:
	case QD_CONF_TYPE_TEXT:
	case QD_CONF_TYPE_FILE:
		if (field[0] != '\0')
			qd_yaml_quoted(t, field);
		return;
	case QD_CONF_TYPE_NODE:
		memcpy(&number, field, sizeof(number));
		qd_yaml_name(t, conf->nodes[number].name);
		return;
	case QD_CONF_TYPE_SPAN:
		qd_conf_schema_span(qd_span_to_ms(*(const struct qd_span *)(const void *)field), span,
				    sizeof(span));
		qd_yaml_add(t, "%s", span);
		return;
	case QD_CONF_TYPE_DIGEST:
	case QD_CONF_TYPE_LEVEL:
	case QD_CONF_TYPE_MODEL:
	case QD_CONF_TYPE_WATCHDOG:
		memcpy(&number, field, sizeof(number));
		qd_yaml_add(t, "%s", qd_conf_schema_choice(key->type, number));
		return;
	case QD_CONF_TYPE_NUMBER:
		memcpy(&number, field, sizeof(number));
		qd_yaml_add(t, "%" PRIu32, number);
		return;
	case QD_CONF_TYPE_SWITCH:
		qd_yaml_add(t, "%s", *(const bool *)(const void *)field ? "on" : "off");
		return;
	case QD_CONF_TYPE_URLS:
	case QD_CONF_TYPE_WITNESS:
		add_list(t, key, conf);
		return;
	case QD_CONF_TYPE_HEX: /* the others are never written */
		qd_uuid_text(conf->disk_id, id);
		qd_yaml_add(t, "%s", conf->has_disk_id ? id : "");
		return;
	case QD_CONF_TYPE_MODE:
		memcpy(&number, field, sizeof(number));
		qd_yaml_add(t, "%04" PRIo32, number);
		return;
	case QD_CONF_TYPE_NODES:
	case QD_CONF_TYPE_NETWORKS:
	case QD_CONF_TYPE_GROUPS:
	case QD_CONF_TYPE_SCRIPTS:
	case QD_CONF_TYPE_DEFAULTS:
	case QD_CONF_TYPE_COUNT:
		break; /* of nodes there are many */
	}
	QD_UNREACHABLE("type of one field");
}

static void write_nodes(struct qd_yaml *t, const struct qd_conf *conf)
{
	qd_yaml_add(t, "nodes:\n");
	for (uint32_t id = qd_set_next(conf->members, 0); id != 0; id = qd_set_next(conf->members, id)) {
		qd_yaml_add(t, "  %s: ", conf->nodes[id].name);
		add_node(t, &conf->nodes[id], id);
		qd_yaml_add(t, "\n");
	}
}

static void write_key(struct qd_yaml *t, const struct qd_conf_key *key, const struct qd_conf *conf,
		      int indent)
{
	const char *dot = strrchr(key->key, '.');
	const char *name = dot != NULL ? dot + 1 : key->key;
	if (key->type == QD_CONF_TYPE_NODES) {
		write_nodes(t, conf);
		return;
	}
	qd_yaml_add(t, "%*s%s:", indent, "", name);
	if (key->type != QD_CONF_TYPE_URLS && key->type != QD_CONF_TYPE_WITNESS) {
		qd_yaml_add(t, " ");
		add_scalar(t, key, conf);
		qd_yaml_add(t, "\n");
		return;
	}
	qd_yaml_add(t, "\n");
	for (uint32_t i = 0; i < list_count(key, conf); i++) {
		qd_yaml_add(t, "%*s  - ", indent, "");
		add_element(t, key, conf, i);
		qd_yaml_add(t, "\n");
	}
}

/* The names of the maps that the key is in, without those that the key before was in, too. The indent of the key. */
static int write_sections(struct qd_yaml *t, const char *key, const char *before)
{
	int indent = 0;
	const char *name = key;
	for (const char *dot = strchr(key, '.'); dot != NULL; dot = strchr(name, '.')) {
		if (strncmp(key, before, (size_t)(dot - key) + 1) != 0)
			qd_yaml_add(t, "%*s%.*s:\n", indent, "", (int)(dot - name), name);
		name = dot + 1;
		indent += 2;
	}
	return indent;
}

/* own NULL: without a machine's keys. */
static size_t write_keys(const struct qd_conf_full *cluster, const struct qd_conf *own, char *to,
			 size_t cap_bytes)
{
	struct qd_yaml t = {.cap_bytes = cap_bytes};
	t.to = to;
	size_t count = 0;
	const struct qd_conf_key *schema = qd_conf_schema(&count);
	const char *before = "";
	for (size_t i = 0; i < count; i++) {
		const struct qd_conf *conf = (schema[i].flags & QD_CONF_LOCAL) != 0 ? own : cluster->conf;
		/* A test pretends things of the one machine that it runs on. */
		if (conf == NULL || (conf->given >> i & 1) == 0 || qd_conf_is_for_tests(&schema[i]))
			continue;
		const int indent = write_sections(&t, schema[i].key, before);
		if (schema[i].type == QD_CONF_TYPE_GROUPS)
			qd_groups_write(&t, cluster);
		else if (schema[i].type == QD_CONF_TYPE_NETWORKS)
			qd_conf_networks_write(&t, conf);
		else if (schema[i].type == QD_CONF_TYPE_DEFAULTS)
			qd_defaults_write(&t, conf);
		else if (schema[i].type == QD_CONF_TYPE_SCRIPTS)
			qd_scripts_write(&t, cluster->groups);
		else
			write_key(&t, &schema[i], conf, indent);
		before = schema[i].key;
	}
	return t.full ? 0 : t.at;
}

size_t qd_cluster_conf_write(const struct qd_conf_full *cluster, char *to, size_t cap_bytes)
{
	return write_keys(cluster, NULL, to, cap_bytes);
}

size_t qd_conf_file_write(const struct qd_conf_full *cluster, const struct qd_conf *like, uint32_t id,
			  char *to, size_t cap_bytes)
{
	static struct qd_conf own; /* too large for a stack; the program that writes files has one thread */
	own = *like;
	own.node_id = id;
	memcpy(own.nodes, cluster->conf->nodes, sizeof(own.nodes));
	qd_conf_mark_given(&own, "node");
	return write_keys(cluster, &own, to, cap_bytes);
}

/* ------------------------------------------------ differences */

static uint32_t compare_nodes(const struct qd_conf *old, const struct qd_conf *fresh,
			      qd_conf_difference_fn *fn, void *context)
{
	uint32_t count = 0;
	/* By id: a node that changes its name is another one, and both are shown. */
	for (uint32_t id = QD_NODE_ID_MIN; id <= QD_NODE_ID_MAX; id++) {
		const struct qd_conf_node *a = &old->nodes[id];
		const struct qd_conf_node *b = &fresh->nodes[id];
		char before[QD_CONF_VALUE_MAX] = "";
		char after[QD_CONF_VALUE_MAX] = "";
		char key[QD_CONF_NAME_MAX + 8];
		struct qd_yaml x = {.to = before, .cap_bytes = sizeof(before)};
		struct qd_yaml y = {.to = after, .cap_bytes = sizeof(after)};
		if (a->name[0] != '\0')
			add_node(&x, a, id);
		if (b->name[0] != '\0')
			add_node(&y, b, id);
		if (strcmp(a->name, b->name) == 0 && strcmp(before, after) == 0)
			continue;
		if (a->name[0] != '\0' && strcmp(a->name, b->name) != 0) {
			(void)snprintf(key, sizeof(key), "nodes.%s", a->name);
			fn(context, key, before, "");
			count++;
			before[0] = '\0';
		}
		if (b->name[0] == '\0')
			continue;
		(void)snprintf(key, sizeof(key), "nodes.%s", b->name);
		fn(context, key, before, after);
		count++;
	}
	return count;
}

uint32_t qd_cluster_conf_compare(const struct qd_conf_full *old, const struct qd_conf_full *fresh,
				 qd_conf_difference_fn *fn, void *context)
{
	size_t keys = 0;
	uint32_t count = 0;
	const struct qd_conf_key *schema = qd_conf_schema(&keys);
	for (size_t i = 0; i < keys; i++) {
		char before[QD_CONF_VALUE_MAX] = "";
		char after[QD_CONF_VALUE_MAX] = "";
		struct qd_yaml x = {.to = before, .cap_bytes = sizeof(before)};
		struct qd_yaml y = {.to = after, .cap_bytes = sizeof(after)};
		if ((schema[i].flags & QD_CONF_LOCAL) != 0)
			continue;
		if (schema[i].type == QD_CONF_TYPE_GROUPS) {
			count += qd_groups_compare(old, fresh, fn, context);
			continue;
		}
		if (schema[i].type == QD_CONF_TYPE_SCRIPTS) {
			count += qd_scripts_compare(old->groups, fresh->groups, fn, context);
			continue;
		}
		if (schema[i].type == QD_CONF_TYPE_DEFAULTS) {
			count += qd_defaults_compare(old->conf, fresh->conf, fn, context);
			continue;
		}
		if (schema[i].type == QD_CONF_TYPE_NODES) {
			count += compare_nodes(old->conf, fresh->conf, fn, context);
			continue;
		}
		if (schema[i].type == QD_CONF_TYPE_NETWORKS) {
			count += qd_conf_networks_compare(old->conf, fresh->conf, fn, context);
			continue;
		}
		add_scalar(&x, &schema[i], old->conf);
		add_scalar(&y, &schema[i], fresh->conf);
		if (strcmp(before, after) == 0)
			continue;
		fn(context, schema[i].key, before, after);
		count++;
	}
	return count;
}

void qd_conf_mark_given(struct qd_conf *conf, const char *key)
{
	conf->given |= UINT64_C(1) << qd_conf_tree_index(key);
}

void qd_cluster_conf_name(struct qd_tag tag, char to[QD_CLUSTER_CONF_NAME_MAX])
{
	(void)snprintf(to, QD_CLUSTER_CONF_NAME_MAX, "configuration (%" PRIu64 ".%" PRIu64 ")", tag.epoch,
		       tag.version);
}
