/* SPDX-License-Identifier: Apache-2.0 */
/* Tags, such as !vault. libyaml keeps the text behind one, which is seldom the value that was meant. */
#include "conf/yaml_load.h"

#include <string.h>

static bool is_known(const yaml_node_t *node)
{
	static const char *const known[] = {
		YAML_STR_TAG,  YAML_INT_TAG, YAML_FLOAT_TAG, YAML_BOOL_TAG,
		YAML_NULL_TAG, YAML_SEQ_TAG, YAML_MAP_TAG,   "tag:yaml.org,2002:merge"};
	for (size_t i = 0; i < sizeof(known) / sizeof(known[0]); i++)
		if (strcmp((const char *)node->tag, known[i]) == 0)
			return true;
	return false;
}

/* The tag itself is not quoted: it may be a password that begins with "!". */
static void check(struct qd_conf_tree *tree, const char *key, const yaml_node_t *node)
{
	if (is_known(node))
		return;
	(void)qd_conf_tree_fault(
		tree, qd_conf_tree_mark(tree, node), "%.64s: expected a plain value, found %s", key,
		strcmp((const char *)node->tag, "!vault") == 0
			? "one that Ansible has encrypted (!vault); decrypt it, or name a secret file"
			: "a YAML tag; a value that begins with ! needs quotes");
}

void qd_conf_yaml_check_tags(struct qd_conf_tree *tree, yaml_document_t *document)
{
	for (const yaml_node_t *map = document->nodes.start; map < document->nodes.top; map++) {
		if (map == document->nodes.start)
			check(tree, "the whole text", map);
		if (map->type == YAML_SEQUENCE_NODE)
			for (const yaml_node_item_t *i = map->data.sequence.items.start;
			     i < map->data.sequence.items.top; i++)
				check(tree, "an entry of a list", yaml_document_get_node(document, *i));
		if (map->type != YAML_MAPPING_NODE)
			continue;
		for (const yaml_node_pair_t *p = map->data.mapping.pairs.start;
		     p < map->data.mapping.pairs.top; p++) {
			const yaml_node_t *key = yaml_document_get_node(document, p->key);
			const char *name = qd_conf_tree_scalar(key);
			check(tree, "a key", key);
			check(tree, name != NULL ? name : "a key",
			      yaml_document_get_node(document, p->value));
		}
	}
}
