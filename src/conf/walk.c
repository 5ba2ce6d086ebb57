/* SPDX-License-Identifier: Apache-2.0 */
/* Walks the YAML document along the schema. Every key must be known, unique and of the right type; otherwise a message
 * gives its position. Checks that involve several settings are in conf.c. */
#include "base/assert.h"
#include "conf/defaults.h"
#include "conf/tree.h"
#include "conf/value.h"
#include "conf/yaml_load.h"

#include <string.h>

enum {
	SECTIONS_MAX = 16, /* maps of the schema that can be waiting: quorum_disk, chap, times, group, ... */
	SUGGEST_DISTANCE = 3, /* more edits than this is another word */
};

/* A map of the file whose keys all begin with `prefix`. */
struct section {
	yaml_node_t *map;
	size_t line;		      /* of its key */
	char prefix[QD_CONF_KEY_MAX]; /* "", or "times." */
};

struct walk {
	struct qd_conf_tree *tree;
	yaml_document_t *document;
	size_t lines
		[QD_CONF_CHANGES_MAX]; /* by schema index: where the key stands in this text; 0: not yet */
	struct section waiting[SECTIONS_MAX];
	size_t waiting_count;
};

static struct qd_conf_mark mark_of(const struct walk *w, const yaml_node_t *node)
{
	return qd_conf_tree_mark(w->tree, node);
}

static void refuse_value(struct walk *w, const struct qd_conf_key *key, const yaml_node_t *node)
{
	char expected[160];
	qd_conf_schema_expected(key, expected, sizeof(expected));
	const bool list = key->type == QD_CONF_TYPE_URLS || key->type == QD_CONF_TYPE_WITNESS;
	qd_conf_tree_message(w->tree, mark_of(w, node), "%s: expected %s, found %s%s", key->key, expected,
			     qd_conf_found(node).text, list ? qd_conf_tree_unlisted(node) : "");
}

static void take_url(struct walk *w, const yaml_node_t *node)
{
	struct qd_conf *conf = w->tree->conf;
	const char *text = qd_conf_tree_scalar(node);
	const char *why = "is not a text";
	struct qd_conf_path path;
	if (text == NULL || qd_conf_url_parse(text, &path, &why) != 0) {
		qd_conf_tree_message(w->tree, mark_of(w, node),
				     "quorum_disk.paths: expected an iSCSI URL, found %s, which %s",
				     qd_conf_found(node).text, why);
		return;
	}
	for (uint32_t i = 0; i < conf->path_count; i++) {
		if (strcmp(conf->paths[i].url, path.url) == 0) {
			qd_conf_tree_message(w->tree, mark_of(w, node),
					     "quorum_disk.paths: %s is on line %zu already; a second path "
					     "needs its own portal",
					     path.url, w->tree->path_marks[i].line);
			return;
		}
	}
	w->tree->path_marks[conf->path_count] = mark_of(w, node);
	conf->paths[conf->path_count++] = path;
}

/* As a witness's address is given to programs: an IPv6 address alone needs no brackets. */
static const char *parse_witness(const char *text, struct qd_conf_portal *portal, bool *loose)
{
	char bracketed[QD_ADDRESS_TEXT_MAX + 2];
	struct qd_address a;
	if (text == NULL)
		return "is not a text";
	if (!qd_address_parse(text, &a) || a.family != AF_INET6)
		return qd_conf_portal_parse(text, QD_CONF_PORT, portal);
	_Static_assert(QD_CONF_PORT == 3343, "the text below");
	if (strcmp(strrchr(text, ':'), ":3343") == 0)
		return "is an address, or one with a port; write [address]:port, or the address in brackets";
	*loose = true;
	(void)snprintf(bracketed, sizeof(bracketed), "[%s]", text);
	return qd_conf_portal_parse(bracketed, QD_CONF_PORT, portal);
}

static void take_portal(struct walk *w, const yaml_node_t *node)
{
	struct qd_conf *conf = w->tree->conf;
	const char *text = qd_conf_tree_scalar(node);
	struct qd_conf_portal portal;
	const char *why = parse_witness(text, &portal, &conf->loose);
	if (why != NULL) {
		qd_conf_tree_message(w->tree, mark_of(w, node),
				     "witness.addresses: expected host:port, found %s, which %s",
				     qd_conf_found(node).text, why);
		return;
	}
	for (uint32_t i = 0; i < conf->witness_count; i++) {
		if (strcmp(conf->witness[i].text, portal.text) == 0) {
			qd_conf_tree_message(w->tree, mark_of(w, node),
					     "witness.addresses: %s is listed already; remove one",
					     portal.text);
			return;
		}
	}
	conf->witness[conf->witness_count++] = portal;
}

/* False: it is no list of 1 to key->max entries. */
static bool take_list(struct walk *w, const struct qd_conf_key *key, const yaml_node_t *node,
		      void (*take)(struct walk *, const yaml_node_t *))
{
	const yaml_node_item_t *start = node->data.sequence.items.start;
	if (node->type != YAML_SEQUENCE_NODE || node->data.sequence.items.top == start ||
	    node->data.sequence.items.top - start > key->max)
		return false;
	for (const yaml_node_item_t *i = start; i < node->data.sequence.items.top; i++)
		take(w, yaml_document_get_node(w->document, *i));
	return true;
}

/* A node's name or id; resolved when `nodes` is known. */
static bool take_reference(struct walk *w, const struct qd_conf_key *key, const char *text)
{
	char *to = key->offset == offsetof(struct qd_conf, node_id) ? w->tree->node : w->tree->low;
	_Static_assert(sizeof(w->tree->node) == sizeof(w->tree->low), "one limit");
	if (text == NULL || !qd_value_is_name(text, sizeof(w->tree->node) - 1))
		return false;
	(void)snprintf(to, sizeof(w->tree->node), "%s", text);
	return true;
}

static void take_value(struct walk *w, const struct qd_conf_key *key, const yaml_node_t *node)
{
	const char *text = qd_conf_tree_scalar(node);
	bool good = true;
	if (key->type == QD_CONF_TYPE_NODES)
		good = qd_conf_nodes_take(w->tree, w->document, node);
	else if (key->type == QD_CONF_TYPE_NETWORKS)
		good = qd_conf_networks_take(w->tree, w->document, node);
	else if (key->type == QD_CONF_TYPE_DEFAULTS)
		qd_defaults_read(w->tree, w->document, node);
	else if (key->type == QD_CONF_TYPE_URLS)
		good = take_list(w, key, node, take_url);
	else if (key->type == QD_CONF_TYPE_WITNESS)
		good = take_list(w, key, node, take_portal);
	else if (key->type == QD_CONF_TYPE_GROUPS)
		w->tree->groups = node; /* read when `nodes` is known */
	else if (key->type == QD_CONF_TYPE_SCRIPTS)
		w->tree->scripts = node; /* with the groups */
	else if (key->type == QD_CONF_TYPE_NODE)
		good = take_reference(w, key, text);
	else
		good = text != NULL && qd_conf_assign(key, text, w->tree->conf);
	if (!good)
		refuse_value(w, key, node);
}

/* Whether the present text is to be asked for the key. */
static bool take_part(struct walk *w, const struct qd_conf_key *key, const yaml_node_t *node)
{
	const bool own = (key->flags & QD_CONF_LOCAL) != 0;
	switch (w->tree->part) {
	case QD_CONF_WHOLE:
		return true;
	case QD_CONF_OWN:
		return own;
	case QD_CONF_CLUSTER:
		if (own)
			qd_conf_tree_message(w->tree, mark_of(w, node),
					     "%s: is a node setting; set it in that node's own file",
					     key->key);
		return !own;
	}
	QD_UNREACHABLE("part of a configuration");
}

/* The component of a schema key that follows prefix; its length, 0 when the key is elsewhere. */
static size_t component(const char *key, const char *prefix, const char **from)
{
	size_t skip = strlen(prefix);
	if (strncmp(key, prefix, skip) != 0)
		return 0;
	*from = key + skip;
	return strcspn(*from, ".");
}

static void refuse_unknown(struct walk *w, const char *prefix, const char *name, const yaml_node_t *node)
{
	if (w->tree->messages->count >= QD_CONF_MESSAGES_MAX) {
		w->tree->messages->count++; /* nobody reads a proposal that is not kept */
		return;
	}
	size_t count = 0;
	const struct qd_conf_key *schema = qd_conf_schema(&count);
	char best[QD_CONF_KEY_MAX] = "";
	char known[QD_CONF_MESSAGE_BYTES / 2] = "";
	/* Of a short word half may be wrong. */
	const size_t half = strlen(name) / 2;
	size_t best_distance = half < SUGGEST_DISTANCE ? half : SUGGEST_DISTANCE;
	size_t at = 0;
	for (size_t i = 0; i < count; i++) {
		const char *from = "";
		char candidate[QD_CONF_KEY_MAX];
		size_t len = component(schema[i].key, prefix, &from);
		(void)snprintf(candidate, sizeof(candidate), "%.*s", (int)len, from);
		if (len == 0 || strstr(known, candidate) != NULL)
			continue;
		at += (size_t)snprintf(known + at, sizeof(known) - at, "%s%s", at > 0 ? ", " : "", candidate);
		qd_assert(at < sizeof(known));
		size_t distance = qd_value_distance(name, candidate);
		if (distance <= best_distance) { /* of equals the later: nodez is nodes */
			best_distance = distance;
			(void)snprintf(best, sizeof(best), "%s", candidate);
		}
	}
	if (best[0] != '\0')
		qd_conf_tree_message(w->tree, mark_of(w, node), "%s%.40s: unknown key; did you mean \"%s\"?",
				     prefix, name, best);
	else
		qd_conf_tree_message(w->tree, mark_of(w, node), "%s%.40s: unknown key; expected one of %s",
				     prefix, name, known);
}

static void refuse_again(struct walk *w, const char *prefix, const char *name, const yaml_node_t *node,
			 size_t line)
{
	qd_conf_tree_message(w->tree, mark_of(w, node), "%s%s: this key is on line %zu already; remove one",
			     prefix, name, line);
}

static void wait_section(struct walk *w, const char *prefix, const char *name, const yaml_node_t *key_node,
			 yaml_node_t *node)
{
	struct section s = {.map = node, .line = mark_of(w, key_node).line};
	(void)snprintf(s.prefix, sizeof(s.prefix), "%.30s%.16s.", prefix, name);
	for (size_t i = 0; i < w->waiting_count; i++) {
		if (strcmp(w->waiting[i].prefix, s.prefix) == 0) {
			refuse_again(w, prefix, name, key_node, w->waiting[i].line);
			return;
		}
	}
	if (node->type != YAML_MAPPING_NODE) {
		qd_conf_tree_message(w->tree, mark_of(w, node),
				     "%s%s: expected a map of its keys, each \"key: value\" with a colon and "
				     "a space, found %s",
				     prefix, name, qd_conf_found(node).text);
		return;
	}
	/* Cannot overflow: no section is there twice, and the schema has fewer. */
	qd_assert(w->waiting_count < SECTIONS_MAX);
	w->waiting[w->waiting_count++] = s;
}

static void take_pair(struct walk *w, const struct section *section, const char *name, yaml_node_t *key_node,
		      yaml_node_t *value)
{
	size_t count = 0;
	const struct qd_conf_key *schema = qd_conf_schema(&count);
	for (size_t i = 0; i < count; i++) {
		const char *from = "";
		size_t len = component(schema[i].key, section->prefix, &from);
		if (len == 0 || len != strlen(name) || strncmp(from, name, len) != 0)
			continue;
		if (from[len] == '.') {
			wait_section(w, section->prefix, name, key_node, value);
			return;
		}
		if (w->lines[i] != 0) {
			refuse_again(w, section->prefix, name, key_node, w->lines[i]);
			return;
		}
		w->lines[i] = mark_of(w, key_node).line;
		if (qd_conf_is_unset(value) && (schema[i].flags & QD_CONF_REQUIRED) == 0) {
			w->tree->conf->newer_syntax |= w->tree->part != QD_CONF_OWN;
			return;
		}
		if (!take_part(w, &schema[i], key_node))
			return;
		w->tree->marks[i] = mark_of(w, value);
		w->tree->conf->given |= UINT64_C(1) << i;
		take_value(w, &schema[i], value);
		return;
	}
	refuse_unknown(w, section->prefix, name, key_node);
}

static void take_section(struct walk *w, const struct section *section)
{
	const yaml_node_t *map = section->map;
	for (const yaml_node_pair_t *p = map->data.mapping.pairs.start; p < map->data.mapping.pairs.top;
	     p++) {
		yaml_node_t *key_node = yaml_document_get_node(w->document, p->key);
		yaml_node_t *value = yaml_document_get_node(w->document, p->value);
		const char *name = qd_conf_tree_scalar(key_node);
		if (name == NULL) {
			qd_conf_tree_message(w->tree, mark_of(w, key_node),
					     "%s: expected a key that is a plain word",
					     section->prefix[0] != '\0' ? section->prefix : "top level");
			continue;
		}
		take_pair(w, section, name, key_node, value);
	}
}

void qd_conf_tree_defaults(struct qd_conf_tree *tree)
{
	size_t count = 0;
	const struct qd_conf_key *schema = qd_conf_schema(&count);
	for (size_t i = 0; i < count; i++) {
		if (schema[i].fallback != NULL)
			qd_assert(qd_conf_assign(&schema[i], schema[i].fallback, tree->conf));
	}
}

void qd_conf_tree_missing(struct qd_conf_tree *tree)
{
	size_t count = 0;
	const struct qd_conf_key *schema = qd_conf_schema(&count);
	for (size_t i = 0; i < count; i++) {
		char expected[160];
		const bool own = (schema[i].flags & QD_CONF_LOCAL) != 0;
		if ((schema[i].flags & QD_CONF_REQUIRED) == 0 || tree->marks[i].line != 0 ||
		    !(own ? tree->has_own : tree->has_cluster_part))
			continue;
		qd_conf_schema_expected(&schema[i], expected, sizeof(expected));
		qd_conf_tree_message(tree, (struct qd_conf_mark){0},
				     "%s: expected %s, found nothing: this key is required", schema[i].key,
				     expected);
	}
}

void qd_conf_tree_walk(struct qd_conf_tree *tree, yaml_document_t *document)
{
	struct walk w = {.tree = tree, .document = document};
	yaml_node_t *root = yaml_document_get_root_node(document);
	if (root == NULL || root->type != YAML_MAPPING_NODE) {
		tree->broken = true;
		qd_conf_tree_message(
			tree, (struct qd_conf_mark){1, 1, tree->file}, "expected a map of keys, found %s",
			root == NULL ? "an empty file"
				     : "none: write each as \"key: value\", with a colon and a space");
		return;
	}
	qd_conf_yaml_check_tags(tree, document);
	qd_conf_yaml_check_commas(tree, document);
	w.waiting[w.waiting_count++] = (struct section){.map = root};
	for (size_t i = 0; i < w.waiting_count; i++) {
		struct section section = w.waiting[i];
		take_section(&w, &section);
	}
}
