/* SPDX-License-Identifier: Apache-2.0 */
/* Orders about the settings `nodes`, `quorum` and `networks`. */
#include "conf/networks.h"
#include "order/draft.h"

#include <string.h>

/* ------------------------------------------------ nodes */

bool qd_draft_pause(struct qd_draft *d)
{
	d->node = qd_draft_node(d, d->name);
	if (d->node == 0)
		return false;
	const struct qd_conf_node *n = &d->conf.nodes[d->node];
	const char *const *path = QD_PATH("nodes", n->name, "paused");
	/* Without groups a hand-over drains it. */
	const bool drains = json_is_true(json_object_get(d->body, "drain")) && d->conf.has_groups;
	if (d->verb == QD_VERB_NODE_RESUME && !d->ending)
		return !n->paused || qd_draft_restore_usual(d, path, "off");
	if (!n->paused)
		return qd_draft_leave_usual(d, path, drains ? "drain" : "on", "off");
	return n->drained || !drains || qd_draft_set_text(d, path, "drain");
}

bool qd_draft_node_add(struct qd_draft *d)
{
	const json_int_t id = json_integer_value(json_object_get(d->body, "id"));
	json_t *addresses = json_object_get(d->body, "addresses");
	json_t *weight = json_object_get(d->body, "weight");
	if (id < QD_NODE_ID_MIN || id > QD_NODE_ID_MAX)
		return qd_draft_refuse(d, QD_RESULT_USAGE, "id: expected 1 to 64, found %lld", (long long)id);
	if (d->conf.nodes[id].name[0] != '\0')
		return qd_draft_refuse(d, QD_RESULT_USAGE,
				       "id %lld belongs to node %s: give the new node an unused id",
				       (long long)id, d->conf.nodes[id].name);
	if (qd_splice_get(&d->splice, QD_PATH("nodes", d->name)) != NULL)
		return qd_draft_refuse(d, QD_RESULT_USAGE, "there is a node %s already, with id %u", d->name,
				       qd_conf_node_find(&d->conf, d->name));
	if (json_array_size(addresses) != d->conf.network_count)
		return qd_draft_refuse(
			d, QD_RESULT_USAGE,
			"expected %u addresses, one on each network as the other nodes have, found %zu",
			d->conf.network_count, json_array_size(addresses));
	json_t *node = json_pack("{s:I,s:O,s:O*}", "id", id, "addresses", addresses, "weight",
				 json_integer_value(weight) != 1 ? weight : NULL);
	const bool good = node != NULL ? qd_draft_set(d, QD_PATH("nodes", d->name), node)
				       : qd_draft_refuse(d, QD_RESULT_FAILED, "out of memory");
	json_decref(node);
	return good;
}

bool qd_draft_node_remove(struct qd_draft *d)
{
	d->node = qd_draft_node(d, d->name);
	if (d->node == 0)
		return false;
	if (d->conf.low == d->node)
		return qd_draft_refuse(d, QD_RESULT_REFUSED,
				       "quorum.lower_priority_node names node %s: run \"quorumctl quorum set "
				       "--lower-priority none\" first",
				       d->name);
	return qd_draft_forget_owner(d) &&
	       qd_draft_set(d, QD_PATH("nodes", d->conf.nodes[d->node].name), NULL);
}

/* ------------------------------------------------ quorum */

static bool set_weight(struct qd_draft *d, const struct qd_conf_node *n, json_int_t weight)
{
	const char *const *path = QD_PATH("nodes", n->name, "weight");
	char text[sizeof("-9223372036854775808")];
	(void)snprintf(text, sizeof(text), "%lld", (long long)weight);
	if (weight == (json_int_t)n->weight)
		return true;
	if (weight == 1)
		return qd_draft_restore_usual(d, path, text);
	return n->weight == 1 ? qd_draft_leave_usual(d, path, text, "1") : qd_draft_set_text(d, path, text);
}

static bool set_weights(struct qd_draft *d, json_t *weights)
{
	uint64_t seen = 0;
	for (void *i = json_object_iter(weights); i != NULL; i = json_object_iter_next(weights, i)) {
		json_t *weight = json_object_iter_value(i);
		const uint32_t id = qd_draft_node(d, json_object_iter_key(i));
		const struct qd_conf_node *n = &d->conf.nodes[id];
		if (id == 0)
			return false;
		if (!json_is_integer(weight) || qd_set_has(seen, id))
			return qd_draft_refuse(d, QD_RESULT_USAGE,
					       "weights.%s: expected one number from 0 to 15", n->name);
		seen |= qd_set_of(id);
		if (!set_weight(d, n, json_integer_value(weight)))
			return false;
	}
	return true;
}

static bool set_low(struct qd_draft *d, const json_t *low)
{
	const char *const *path = QD_PATH("quorum", "lower_priority_node");
	if (json_is_null(low))
		return qd_draft_set(d, path, NULL);
	const uint32_t id = qd_draft_node(d, json_string_value(low));
	return id != 0 && (id == d->conf.low || qd_draft_set_text(d, path, d->conf.nodes[id].name));
}

bool qd_draft_quorum(struct qd_draft *d)
{
	json_t *model = json_object_get(d->body, "model");
	const json_t *dynamic = json_object_get(d->body, "dynamic");
	const json_t *low = json_object_get(d->body, "lower_priority_node");
	return (model == NULL || qd_draft_set(d, QD_PATH("quorum", "model"), model)) &&
	       (dynamic == NULL ||
		qd_draft_set_text(d, QD_PATH("quorum", "dynamic"), json_is_true(dynamic) ? "on" : "off")) &&
	       (low == NULL || set_low(d, low)) && set_weights(d, json_object_get(d->body, "weights"));
}

/* ------------------------------------------------ networks */

static bool add_network(struct qd_draft *d, const char *const *keys)
{
	if (d->conf.networks.count == QD_CONF_NETWORKS_MAX)
		return qd_draft_refuse(
			d, QD_RESULT_REFUSED,
			"the limit of %d networks is reached: remove one with quorumctl network forget",
			QD_CONF_NETWORKS_MAX);
	if (json_object_get(d->body, "subnet") == NULL)
		return qd_draft_refuse(
			d, QD_RESULT_NOT_FOUND,
			"there is no network \"%s\": quorumctl network list shows them; a new one "
			"needs subnet=",
			d->name);
	json_t *network = json_object();
	bool good = true;
	for (; good && *keys != NULL; keys++) {
		json_t *value = json_object_get(d->body, *keys);
		good = value == NULL || json_is_null(value) || json_object_set(network, *keys, value) == 0;
	}
	good = good ? qd_draft_set(d, QD_PATH("networks", d->name), network)
		    : qd_draft_refuse(d, QD_RESULT_FAILED, "out of memory");
	json_decref(network);
	return good;
}

bool qd_draft_network_set(struct qd_draft *d)
{
	static const char *const keys[QD_NETWORK_KEY_COUNT + 1] = {"subnet", "role", "metric", "carries"};
	bool good = true;
	if (qd_conf_network_named(&d->conf, d->name) == NULL)
		return add_network(d, keys);
	for (size_t i = 0; good && keys[i] != NULL; i++) {
		json_t *value = json_object_get(d->body, keys[i]);
		const char *const *path = QD_PATH("networks", d->name, keys[i]);
		good = value == NULL || (json_is_array(value) ? qd_draft_set_list(d, path, value)
							      : qd_draft_set(d, path, value));
	}
	return good;
}

bool qd_draft_network_forget(struct qd_draft *d)
{
	if (qd_conf_network_named(&d->conf, d->name) == NULL)
		return qd_draft_refuse(d, QD_RESULT_NOT_FOUND,
				       "the setting `networks` has no \"%s\": see quorumctl config show",
				       d->name);
	return qd_draft_set(d, QD_PATH("networks", d->name), NULL);
}
