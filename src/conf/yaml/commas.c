/* SPDX-License-Identifier: Apache-2.0 */
/* Commas in flow maps. YAML reads {options: ro,nodev} as the value "ro" and a key "nodev" without a value. */
#include "conf/yaml_load.h"

static bool is_plain(const yaml_node_t *node)
{
	return node->type == YAML_SCALAR_NODE && node->data.scalar.style == YAML_PLAIN_SCALAR_STYLE;
}

/* qd_conf_normalize() has given {} to a key that has its colon. The key alone is not quoted: it may be half a password. */
static void check(struct qd_conf_tree *tree, yaml_document_t *document, const yaml_node_pair_t *pair)
{
	const char *key = qd_conf_tree_scalar(yaml_document_get_node(document, pair->key));
	const yaml_node_t *value = yaml_document_get_node(document, pair->value);
	const yaml_node_t *next = yaml_document_get_node(document, pair[1].value);
	if (key != NULL && is_plain(value) && value->data.scalar.length > 0 &&
	    next->start_mark.index == next->end_mark.index && next->start_mark.index > value->end_mark.index)
		(void)qd_conf_tree_fault(tree, qd_conf_tree_mark(tree, value),
					 "%.64s: expected \"key: value\" after the comma, found a key alone; "
					 "in {...} a value with a comma needs quotes",
					 key);
}

void qd_conf_yaml_check_commas(struct qd_conf_tree *tree, yaml_document_t *document)
{
	for (const yaml_node_t *map = document->nodes.start; map < document->nodes.top; map++)
		if (map->type == YAML_MAPPING_NODE && map->data.mapping.style == YAML_FLOW_MAPPING_STYLE)
			for (const yaml_node_pair_t *p = map->data.mapping.pairs.start;
			     map->data.mapping.pairs.top - p > 1; p++)
				check(tree, document, p);
}
