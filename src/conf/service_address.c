/* SPDX-License-Identifier: Apache-2.0 */
#include "conf/service_address.h"

#include "conf/groups.h"
#include "conf/networks.h"
#include "conf/tree.h"
#include "ocf/ip.h"

#include <string.h>

const char *qd_conf_parameter(const struct qd_table *t, uint32_t i, const char *name)
{
	return qd_table_parameter(t, &qd_table_resources(t)[i], name);
}

bool qd_conf_service_address(const struct qd_table *t, uint32_t i, struct qd_address *out)
{
	const struct qd_table_resource *r = &qd_table_resources(t)[i];
	const char *agent = qd_table_text(t, r->agent);
	const char *ip = qd_conf_parameter(t, i, "ip");
	char text[QD_ADDRESS_TEXT_MAX];
	if (r->kind != QD_AGENT_OCF || ip == NULL ||
	    (strcmp(agent, "quorumd:address") != 0 && strcmp(agent, "heartbeat:IPaddr2") != 0))
		return false;
	(void)snprintf(text, sizeof(text), "%.*s", (int)strcspn(ip, "/"), ip);
	struct qd_ip parsed;
	if (!qd_ip_parse(text, &parsed) || parsed.family != AF_INET)
		return qd_address_parse(text, out);
	*out = (struct qd_address){.family =
					   AF_INET}; /* the agents take more spellings, such as 10.001.0.7 */
	memcpy(out->bytes, parsed.bytes, qd_ip_size(&parsed));
	return true;
}

const char *qd_conf_service_interface(const struct qd_table *t, uint32_t i)
{
	const char *name = qd_conf_parameter(t, i, "interface");
	return name != NULL ? name : qd_conf_parameter(t, i, "nic");
}

uint32_t qd_conf_node_with(const struct qd_conf *conf, const struct qd_address *a)
{
	for (uint32_t id = qd_set_next(conf->members, 0); id != 0; id = qd_set_next(conf->members, id))
		for (uint32_t k = 0; k < conf->nodes[id].address_count; k++)
			if (qd_address_same_prefix(a, &conf->nodes[id].addresses[k], qd_address_bits(a)))
				return id;
	return 0;
}

uint32_t qd_conf_resource_with(const struct qd_table *t, const struct qd_address *a)
{
	struct qd_address moved;
	for (uint32_t i = 0; i < t->resource_count; i++)
		if (qd_conf_service_address(t, i, &moved) &&
		    qd_address_same_prefix(a, &moved, qd_address_bits(a)))
			return i;
	return t->resource_count;
}

static bool is_for_clients(const struct qd_conf_network *n)
{
	return n->has_role != 0 && qd_network_role_has_clients((enum qd_network_role)n->role);
}

/* Only roles that are written count: those that are found differ from machine to machine. */
void qd_conf_service_addresses_check(struct qd_conf_tree *tree, const struct qd_table *groups)
{
	const struct qd_conf *conf = tree->conf;
	bool named = false; /* the clients' networks are */
	for (uint32_t k = 0; k < conf->networks.count; k++)
		named = named || is_for_clients(&conf->networks.list[k]);
	for (uint32_t i = 0; i < groups->resource_count; i++) {
		const struct qd_conf_mark at = {qd_table_resources(groups)[i].line, 1, tree->file};
		char path[QD_GROUP_PATH_MAX];
		char text[QD_ADDRESS_TEXT_MAX];
		struct qd_address a;
		if (!qd_conf_service_address(groups, i, &a))
			continue;
		const struct qd_conf_network *n = qd_conf_network_with(conf, &a);
		qd_conf_groups_path(groups, i, path);
		qd_address_format(&a, text, sizeof(text));
		const uint32_t id = qd_conf_node_with(conf, &a);
		/* Earlier releases took the other spellings of IPv4 on a network of any role. */
		const char *ip = qd_conf_parameter(groups, i, "ip");
		const bool is_canonical = a.family != AF_INET || strncmp(ip, text, strcspn(ip, "/")) == 0;
		if (id != 0)
			(void)qd_conf_tree_fault(
				tree, at,
				"%s.parameters.ip: %s is the address of node %s, which would lose it; give "
				"the service and the node each their own",
				path, text, conf->nodes[id].name);
		else if (n == NULL && named)
			(is_canonical ? qd_conf_tree_message : qd_conf_tree_warning)(
				tree, at,
				"%s.parameters.ip: expected an address of a network for clients, "
				"found %s, which is in none of `networks`; add its subnet there "
				"with role: client",
				path, text);
		else if (n != NULL && !is_for_clients(n) && (named || n->has_role != 0))
			(is_canonical ? qd_conf_tree_message : qd_conf_tree_warning)(
				tree, at,
				"%s.parameters.ip: expected an address of a network for clients, "
				"found %s of %s, whose role is %s; take another one, or give that "
				"network the role client or both",
				path, text, n->name,
				n->has_role != 0 ? qd_network_role_name((enum qd_network_role)n->role)
						 : "not given");
	}
}
