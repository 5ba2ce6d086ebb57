/* SPDX-License-Identifier: Apache-2.0 */
/* `mode: farm`: what such a group may say, and its instances. They are made last, so that everything else reads and checks the
 * groups as they are written. */
#include "conf/groups/read.h"

#include <inttypes.h>
#include <string.h>
#include <strings.h>

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

/* ------------------------------------------------ its keys */

bool qd_farm_read(struct qd_group_read *r, const struct qd_group_map *m, struct qd_table_group *g)
{
	static const enum qd_group_key of_one_node[] = {
		QD_KEY_PREFERRED, QD_KEY_RANDOM_SEED, QD_KEY_FAILBACK,		 QD_KEY_CLASSES,
		QD_KEY_APART,	  QD_KEY_TOGETHER,    QD_KEY_FAILOVER_THRESHOLD, QD_KEY_FAILOVER_PERIOD,
		QD_KEY_START_AT};
	const yaml_node_t *node = m->values[QD_KEY_MODE];
	const char *text = node != NULL ? qd_conf_tree_scalar(node) : "failover";
	if (text == NULL || strcasecmp(text, "farm") != 0) {
		if (text == NULL || strcasecmp(text, "failover") != 0)
			qd_group_refuse_value(r, m, QD_KEY_MODE, node);
		return false;
	}
	g->farm = g->name;
	r->farms[g - r->groups].mode = node;
	for (size_t i = 0; i < COUNT(of_one_node); i++)
		if (m->keys[of_one_node[i]] != NULL)
			qd_group_refuse(
				r, m, of_one_node[i], m->keys[of_one_node[i]],
				"chooses a node, and a farm runs on all of its owners; remove this key, "
				"or `mode: farm`");
	return true;
}

/* ------------------------------------------------ its resources */

/* Agents of what one node may have at a time. Of a script nobody knows that. */
struct single {
	const char *agent;
	const char *what;
	const char *fix;
};

#define OWN_GROUP "put it into a group of its own, which this one may run `after`"
#define BALANCED "put it into a group of its own with a load balancer, which asks /ready of each node"

static const struct single singles[] = {
	{"quorumd:disk", "a data disk", OWN_GROUP},
	{"quorumd:filesystem", "a file system on a disk", OWN_GROUP "; a node's own disk is for /etc/fstab"},
	{"quorumd:address", "a floating address", BALANCED},
	{"quorumd:dns", "a name that leads to one node", BALANCED},
	{"heartbeat:Filesystem", "a file system on a disk",
	 OWN_GROUP "; for a network share, set its `fstype`"},
	{"heartbeat:LVM", "a volume group", OWN_GROUP},
	{"heartbeat:LVM-activate", "a volume group", OWN_GROUP},
	{"heartbeat:Raid1", "an array of disks", OWN_GROUP},
	{"heartbeat:mdraid", "an array of disks", OWN_GROUP},
	{"heartbeat:ZFS", "a pool of disks", OWN_GROUP},
	{"heartbeat:IPaddr", "a floating address", BALANCED},
	{"heartbeat:IPaddr2", "a floating address", BALANCED},
	{"heartbeat:IPv6addr", "a floating address", BALANCED},
};

/* Its server keeps those apart who mount it. */
static bool is_share(const char *parameters)
{
	static const char *const shares[] = {"fstype=nfs",  "fstype=nfs4", "fstype=cifs",
					     "fstype=smb3", "fstype=ceph", "fstype=glusterfs"};
	for (const char *p = parameters; *p != '\0'; p += strlen(p) + 1)
		for (size_t i = 0; i < COUNT(shares); i++)
			if (strcmp(p, shares[i]) == 0)
				return true;
	return false;
}

static void check_resource(struct qd_group_read *r, const struct qd_table_group *g,
			   const struct qd_table_resource *of)
{
	const char *agent = r->text + of->agent;
	const struct qd_conf_mark at = {.line = of->line, .column = 1, .file = r->tree->file};
	if (of->kind != QD_AGENT_OCF ||
	    (strcmp(agent, "heartbeat:Filesystem") == 0 && is_share(r->text + of->parameters)))
		return;
	for (size_t i = 0; i < COUNT(singles); i++)
		if (strcmp(agent, singles[i].agent) == 0)
			qd_conf_tree_message(
				r->tree, at,
				"groups.%s: resource %s: expected what all nodes of a farm may have "
				"at once, found %s (ocf:%s); %s",
				r->text + g->name, r->text + of->name, singles[i].what, agent,
				singles[i].fix);
}

/* ------------------------------------------------ its instances */

static void refuse(struct qd_group_read *r, uint32_t group, const char *text)
{
	qd_conf_tree_message(r->tree, qd_conf_tree_mark(r->tree, r->farms[group].mode), "groups.%s.mode: %s",
			     r->text + r->groups[group].name, text);
}

/* Of group `i` as it is written. */
static uint64_t nodes_of(const struct qd_group_read *r, uint32_t i)
{
	return r->groups[i].farm != 0 ? r->groups[i].owners & r->conf->members : 0;
}

/* False: it is too long. */
static bool name_instance(const struct qd_group_read *r, const struct qd_table_group *farm, uint32_t node,
			  char to[QD_CONF_NAME_MAX])
{
	return snprintf(to, QD_CONF_NAME_MAX, "%s@%s", r->text + farm->name, r->conf->nodes[node].name) <
	       QD_CONF_NAME_MAX;
}

/* `ids`: of the *count groups and instances so far, with room for these. */
static void check_names(struct qd_group_read *r, uint32_t i, uint32_t *ids, uint32_t *count)
{
	char name[QD_CONF_NAME_MAX];
	char text[QD_CONF_MESSAGE_BYTES / 2] = "";
	const uint64_t nodes = nodes_of(r, i);
	for (uint32_t id = qd_set_next(nodes, 0); id != 0 && text[0] == '\0'; id = qd_set_next(nodes, id)) {
		if (!name_instance(r, &r->groups[i], id, name))
			(void)snprintf(
				text, sizeof(text),
				"expected at most %d bytes in GROUP@NODE, the name of an instance, found "
				"more for node %s; shorten one of the names",
				QD_CONF_NAME_MAX - 1, r->conf->nodes[id].name);
		ids[*count] = qd_group_id(name);
		for (uint32_t k = 0; k < *count && text[0] == '\0'; k++)
			if (ids[k] == ids[*count])
				(void)snprintf(text, sizeof(text),
					       "its instance %s has the checksum of another name, by which "
					       "nodes identify a group; change the farm's name",
					       name);
		++*count;
	}
	if (text[0] != '\0')
		refuse(r, i, text);
}

/* False after a message. `first`: where each group will begin, and where they end. */
static bool check_all(struct qd_group_read *r, uint32_t *first)
{
	const uint32_t before = r->tree->messages->count;
	uint32_t ids[QD_GROUPS_MAX];
	uint32_t count = 0, last = 0;
	first[0] = 0;
	for (uint32_t i = 0; i < r->group_count; i++) {
		const struct qd_table_group *g = &r->groups[i];
		first[i + 1] = first[i] + (g->farm != 0 ? qd_set_count(nodes_of(r, i)) : 1);
		if (g->farm == 0)
			ids[count++] = g->id;
		else
			last = i;
		/* With its previous resources, which stand before those of the next group. */
		const uint32_t end = i + 1 < r->group_count ? g[1].first : r->resource_count;
		for (uint32_t k = g->first; g->farm != 0 && k < end && !qd_group_enough(r); k++)
			check_resource(r, g, &r->resources[k]);
	}
	if (first[r->group_count] > QD_GROUPS_MAX) {
		char text[QD_CONF_MESSAGE_BYTES / 2];
		(void)snprintf(text, sizeof(text),
			       "expected at most %d groups, with a farm counted once for each of its owners, "
			       "found %" PRIu32 "; name fewer `owners`, or put farms together",
			       QD_GROUPS_MAX, first[r->group_count]);
		refuse(r, last, text);
		return false;
	}
	for (uint32_t i = 0; i < r->group_count && !qd_group_enough(r); i++)
		check_names(r, i, ids, &count);
	return r->tree->messages->count == before;
}

/* A farm in a set becomes all its instances. */
static void renumber(struct qd_groups_set *set, const uint32_t *first, uint32_t count)
{
	struct qd_groups_set fresh = {{0}};
	for (uint32_t i = 0; i < count; i++)
		for (uint32_t k = first[i]; qd_groups_set_has(set, i) && k < first[i + 1]; k++)
			qd_groups_set_add(&fresh, k);
	*set = fresh;
}

/* From place `at` on, which is not before its own. */
static void put_instances(struct qd_group_read *r, uint32_t i, uint32_t at)
{
	const struct qd_table_group farm = r->groups[i];
	const uint64_t nodes = nodes_of(r, i);
	for (uint32_t id = qd_set_next(nodes, 0); id != 0; id = qd_set_next(nodes, id)) {
		char name[QD_CONF_NAME_MAX];
		struct qd_table_group *g = &r->groups[at++];
		(void)name_instance(r, &farm, id, name); /* check_names() has */
		*g = farm;
		g->name = qd_group_text(r, name, strlen(name));
		g->id = qd_group_id(name);
		g->instance = id;
		if (qd_set_has(r->farms[i].previous_on, id)) {
			g->first = r->farms[i].previous[id].first;
			g->count = r->farms[i].previous[id].count;
		}
		g->maintenance = qd_set_has(r->farms[i].maintenance, id) ? (uint8_t)id : 0;
		g->maintenance_ends = qd_set_has(r->farms[i].maintenance_ends, id);
	}
}

void qd_farms_expand(struct qd_group_read *r)
{
	uint32_t first[QD_GROUPS_MAX + 1];
	const uint32_t count = r->group_count;
	const uint32_t before = r->tree->messages->count;
	for (uint32_t i = 0; i < count; i++)
		if (r->groups[i].farm != 0 && nodes_of(r, i) == 0)
			refuse(r, i, "expected `nodes` for it to run on, found none");
	if (r->tree->messages->count != before || !check_all(r, first))
		return;
	for (uint32_t i = count; i-- > 0;) {
		struct qd_table_group *g = &r->groups[i];
		renumber(&g->apart, first, count);
		renumber(&g->after, first, count);
		renumber(&g->together, first, count);
		renumber(&g->alike, first, count);
		if (g->farm != 0)
			put_instances(r, i, first[i]);
		else
			memmove(&r->groups[first[i]], g, sizeof(*g));
	}
	r->group_count = first[count];
}
