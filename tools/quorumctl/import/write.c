/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the YAML. Parameters and operations go there straight from the CIB. */
#include "conf/groups.h"
#include "conf/value.h"
#include "tools/quorumctl/ctl.h"
#include "tools/quorumctl/import/cib.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <inttypes.h>
#include <string.h>

#define INDENT "        " /* of a resource's settings */

static const int64_t FOR_EVER_MS = INT64_C(720) * 3600 * 1000; /* the longest period */

struct operations {
	int64_t start_ms, stop_ms, check_ms;
	int64_t shortest_ms, longest_ms; /* intervals of monitors; 0: there is none */
	int32_t depth;			 /* of the most frequent monitor */
	bool stops;			 /* when that one fails */
};

/* In quotes unless every reader of YAML takes it for a text. */
static void write_text(struct qd_yaml *y, const char *before, const char *text, const char *after)
{
	qd_yaml_add(y, "%s", before);
	if (isalpha((unsigned char)text[0]) != 0 && qd_value_is_name(text, QD_CONF_NAME_MAX - 1) &&
	    !qd_cib_is_among(text, "null true false yes no on off y n"))
		qd_yaml_add(y, "%s", text);
	else
		qd_yaml_quoted(y, text);
	qd_yaml_add(y, "%s", after);
}

/* `key` has its indentation. */
static void write_duration(struct qd_yaml *y, const char *key, int64_t ms)
{
	if (ms == FOR_EVER_MS)
		qd_yaml_add(y, "%s: 720h\n", key);
	else
		qd_yaml_add(y, "%s: %" PRId64 "%s\n", key, ms % 1000 == 0 ? ms / 1000 : ms,
			    ms % 1000 == 0 ? "s" : "ms");
}

/* ------------------------------------------------ nodes */

static void write_node(struct qd_cib *c, struct qd_yaml *y, uint32_t id)
{
	const struct qd_cib_node *node = &c->nodes[id];
	uint32_t count = 0;
	write_text(y, "  ", node->name, "");
	qd_yaml_add(y, ": {id: %u, addresses: [", id);
	for (uint32_t ring = 0; ring < QD_CIB_RINGS_MAX; ring++) {
		struct in6_addr parsed;
		const char *address = node->addresses[ring];
		if (address == NULL && (count > 0 || ring + 1 < QD_CIB_RINGS_MAX))
			continue;
		qd_yaml_add(y, "%s", count++ > 0 ? ", " : "");
		if (address != NULL &&
		    inet_pton(strchr(address, ':') != NULL ? AF_INET6 : AF_INET, address, &parsed) == 1) {
			qd_yaml_quoted(y, address);
			continue;
		}
		qd_yaml_add(y, "198.18.%u.%u", count, id); /* reserved for tests by RFC 2544 */
		qd_cib_report(c, QD_CIB_DIFFERS, c->configuration,
			      "node %s: expected an IP address from --corosync, found %s; replace the "
			      "placeholder 198.18.%u.%u",
			      node->name, address != NULL ? address : "none", count, id);
	}
	qd_yaml_add(y, "]");
	if (node->votes != NULL)
		qd_yaml_add(y, ", weight: %d", qd_cib_score(c, c->configuration, node->votes));
	if (node->paused != NULL)
		qd_yaml_add(y, ", paused: %s", node->paused);
	qd_yaml_add(y, "}\n");
}

/* ------------------------------------------------ resources */

static const char *option_of(struct qd_cib *c, struct qd_xml *op, const char *name, const char *fallback)
{
	return qd_xml_get(op, name,
			  qd_cib_meta(c, op, name, qd_cib_meta(c, c->operation_defaults, name, fallback)));
}

/* Only the thorough check calls the agent of a running service, so it stands for the most frequent monitor. */
static void read_monitor(struct qd_cib *c, struct qd_xml *op, int64_t interval_ms, bool stops,
			 struct operations *o)
{
	const int32_t depth =
		qd_cib_score(c, op, qd_cib_value(c, op, "instance_attributes", "OCF_CHECK_LEVEL", "0"));
	o->longest_ms = interval_ms > o->longest_ms ? interval_ms : o->longest_ms;
	if (interval_ms != 0 && (o->shortest_ms == 0 || interval_ms < o->shortest_ms)) {
		o->shortest_ms = interval_ms;
		o->depth = depth;
		o->stops = stops;
	}
}

/* `op` NULL: that action has none, so only op_defaults applies. */
static void check_on_fail(struct qd_cib *c, struct qd_xml *op, const char *action)
{
	const char *usual = qd_cib_is_among(action, "stop") ? "block" : "restart";
	const char *on_fail = option_of(c, op, "on-fail", usual);
	if (!qd_cib_is_among(on_fail, usual))
		qd_cib_report(c, qd_cib_is_among(on_fail, "fence") ? QD_CIB_FENCING : QD_CIB_DIFFERS,
			      op != NULL ? op : c->operation_defaults, "on-fail=%s is not imported for a %s",
			      on_fail, action);
}

static void read_operation(struct qd_cib *c, struct qd_xml *op, struct operations *o)
{
	const char *name = qd_xml_get(op, "name", "");
	const char *role = qd_xml_get(op, "role", "Started");
	if (!qd_cib_is_among(name, "start stop monitor") ||
	    !qd_cib_boolean(c, op, option_of(c, op, "enabled", "true"))) {
		qd_xml_skip(op); /* it is never called */
		return;
	}
	if (!qd_cib_is_among(role, "Started")) {
		qd_cib_report(c, QD_CIB_DIFFERS, op, "an operation for the role %s is not imported", role);
		qd_xml_skip(op);
		return;
	}
	const int64_t timeout_ms = qd_cib_duration_ms(c, op, option_of(c, op, "timeout", "20s"));
	const int64_t interval_ms = qd_cib_duration_ms(c, op, qd_xml_get(op, "interval", "0"));
	const bool stops = qd_cib_is_among(name, "monitor") && interval_ms != 0 &&
			   qd_cib_is_among(option_of(c, op, "on-fail", ""), "stop");
	if (qd_cib_is_among(name, "start")) {
		o->start_ms = timeout_ms;
	} else if (qd_cib_is_among(name, "stop")) {
		o->stop_ms = timeout_ms;
	} else {
		o->check_ms = timeout_ms > o->check_ms ? timeout_ms : o->check_ms;
		read_monitor(c, op, interval_ms, stops, o);
	}
	if (!stops)
		check_on_fail(c, op, name);
}

/* Returns whether a failed monitor only stops it. */
static bool write_operations(struct qd_cib *c, struct qd_yaml *y, const struct qd_cib_resource *r)
{
	const int64_t usual_ms = qd_cib_duration_ms(c, r->xml, option_of(c, NULL, "timeout", "20s"));
	struct operations inherited = {0}, own = {0};
	struct qd_xml *list = qd_cib_resolve(c, qd_xml_next(r->template, "operations", NULL));
	QD_XML_EACH (op, list, "op")
		read_operation(c, op, &inherited);
	own.start_ms = inherited.start_ms;
	own.stop_ms = inherited.stop_ms;
	list = qd_cib_resolve(c, qd_xml_next(r->xml, "operations", NULL));
	QD_XML_EACH (op, list, "op")
		read_operation(c, op, &own);
	if (own.start_ms == 0)
		check_on_fail(c, NULL, "start");
	if (own.stop_ms == 0)
		check_on_fail(c, NULL, "stop");
	const struct operations *o = own.check_ms != 0 || own.longest_ms != 0 ? &own : &inherited;
	write_duration(y, INDENT "start_timeout", own.start_ms != 0 ? own.start_ms : usual_ms);
	write_duration(y, INDENT "stop_timeout", own.stop_ms != 0 ? own.stop_ms : usual_ms);
	write_duration(y, INDENT "check_timeout", o->check_ms != 0 ? o->check_ms : usual_ms);
	if (o->longest_ms != 0) {
		write_duration(y, INDENT "looks_alive_interval", 0);
		write_duration(y, INDENT "is_alive_interval", o->shortest_ms);
	} else {
		qd_cib_report(c, QD_CIB_DIFFERS, r->xml,
			      "it has no recurring monitor, but quorumd will check it");
	}
	if (o->shortest_ms < o->longest_ms)
		qd_cib_report(
			c, QD_CIB_DIFFERS, r->xml,
			"only its most frequent monitor is imported; check_depth makes that one deeper");
	if (o->depth != 0)
		qd_yaml_add(y, INDENT "check_depth: %d\n", o->depth);
	return o->stops;
}

/* How long Pacemaker remembers a failure. */
static int64_t failure_ms(struct qd_cib *c, const struct qd_cib_resource *r)
{
	const int64_t ms = qd_cib_duration_ms(c, r->xml, qd_cib_inherited(c, r, "failure-timeout", "0"));
	return ms == 0 || ms > FOR_EVER_MS ? FOR_EVER_MS : ms;
}

/* Without a threshold it restarts in place for ever: so many restarts do not fit into a second. */
static void write_restarts(struct qd_cib *c, struct qd_yaml *y, const struct qd_cib_resource *r)
{
	const int32_t threshold = qd_cib_score(c, r->xml, qd_cib_inherited(c, r, "migration-threshold", "0"));
	const bool is_limited = threshold > 0 && threshold < QD_CIB_INFINITY;
	if (is_limited && threshold - 1 > QD_RESTARTS_MAX)
		qd_cib_report(c, QD_CIB_DIFFERS, r->xml, "migration-threshold=%d: it moves after %d restarts",
			      threshold, QD_RESTARTS_MAX);
	qd_yaml_add(y, INDENT "restart_threshold: %d\n",
		    is_limited && threshold <= QD_RESTARTS_MAX ? threshold - 1 : QD_RESTARTS_MAX);
	write_duration(y, INDENT "restart_period", is_limited ? failure_ms(c, r) : 1000);
}

static void write_ping(struct qd_cib *c, struct qd_yaml *y, const struct qd_cib_group *g)
{
	const struct qd_cib_resource ping = qd_cib_primitive(c, g->ping);
	const char *list = qd_cib_parameter(c, &ping, "host_list", "");
	uint32_t count = 0;
	qd_yaml_add(y, INDENT "check_ping: [");
	for (list += strspn(list, " "); *list != '\0' && count < g->pings; list += strspn(list, " ")) {
		char host[QD_CONF_FILE_MAX];
		(void)snprintf(host, sizeof(host), "%.*s", (int)strcspn(list, " "), list);
		write_text(y, count++ > 0 ? ", " : "", host, "");
		list += strcspn(list, " ");
	}
	qd_yaml_add(y, "]\n");
	if (*list != '\0')
		qd_cib_report(c, QD_CIB_DIFFERS, g->ping,
			      "every host of check_ping must answer, so %s gets only the first %u of "
			      "host_list, and fails if one of those is down",
			      g->name, count);
}

static void write_reactions(struct qd_cib *c, struct qd_yaml *y, bool stops, bool pings)
{
	const char *const rules[] = {
		qd_cib_boolean(c, c->properties, qd_cib_property(c, "start-failure-is-fatal", "true"))
			? "start: move"
			: NULL,
		stops ? "monitor: stop" : NULL, pings ? "check_ping: move" : NULL};
	uint32_t count = 0;
	for (size_t i = 0; i < QD_COUNT(rules); i++)
		if (rules[i] != NULL)
			qd_yaml_add(y, "%s%s", count++ == 0 ? INDENT "on_failure: {" : ", ", rules[i]);
	if (count > 0)
		qd_yaml_add(y, "}\n");
}

/* `written`: the names so far. One too many is enough for the result to be refused. */
static void write_parameter(struct qd_cib *c, struct qd_yaml *y, const struct qd_cib_resource *r,
			    struct qd_xml *pair, json_t *written)
{
	const char *name = qd_xml_get(pair, "name", qd_xml_get(qd_cib_resolve(c, pair), "name", ""));
	if (json_object_get(written, name) != NULL || json_object_size(written) > QD_PARAMETERS_MAX)
		return;
	const char *value = qd_cib_parameter(c, r, name, NULL);
	/* That agent gets the name from quorumd, and refuses the parameter. */
	if (value == NULL || (qd_cib_is_disk(r) && strcmp(name, "cluster") == 0))
		return;
	if (strcmp(value, "lrm://") == 0)
		qd_cib_report(c, QD_CIB_REFUSED, pair,
			      "%s is kept by cibsecret; remove it here, and add it as {file: PATH}", name);
	if (json_object_size(written) == 0)
		qd_yaml_add(y, INDENT "parameters:\n");
	c->no_memory = json_object_set_new(written, name, json_true()) != 0 || c->no_memory;
	write_text(y, INDENT "  ", name, ": ");
	write_text(y, "", value, "\n");
}

static void write_agent(struct qd_cib *c, struct qd_yaml *y, const struct qd_cib_resource *r)
{
	char type[2 * QD_CONF_FILE_MAX]; /* one that is cut is too long to be valid */
	const char *name = qd_cib_agent(r, "type");
	const bool ocf = qd_cib_is_among(qd_cib_agent(r, "class"), "ocf");
	const char *slash = ocf ? NULL : strrchr(name, '/'); /* an init script may be a path */
	(void)snprintf(type, sizeof(type), "%s%s:%s", ocf ? "ocf:" : "systemd",
		       ocf ? qd_cib_agent(r, "provider") : "", slash != NULL ? slash + 1 : name);
	write_text(y, INDENT "type: ", type, "\n");
	if (ocf && qd_cib_is_among(qd_cib_agent(r, "provider"), "heartbeat") &&
	    qd_cib_is_among(name, "apache mysql nginx pgsql tomcat")) /* each is nothing but its processes */
		qd_yaml_add(y, INDENT "on_quorum_loss: suspend\n");
	if (ocf && !qd_cib_is_among(qd_cib_agent(r, "provider"), "quorumd"))
		write_text(y, INDENT "ocf_instance: ", qd_xml_get(r->xml, "id", ""), "\n");
	json_t *written = json_object();
	for (size_t i = 0; ocf && i < QD_COUNT(r->sources); i++) {
		QD_XML_EACH (entry, r->sources[i], "instance_attributes") {
			struct qd_xml *set = qd_cib_resolve(c, entry);
			QD_XML_EACH (pair, set, "nvpair")
				write_parameter(c, y, r, pair, written);
		}
	}
	json_decref(written);
}

static const char *name_of(const struct qd_cib *c, uint32_t resource)
{
	return qd_xml_get(c->resources[resource].xml, "id", "");
}

/* Of resource `i` of `g`: the one before it, or the ends of the groups that `g` has joined, or else the disk. */
static void write_needs(const struct qd_cib *c, struct qd_yaml *y, const struct qd_cib_group *g, uint32_t i,
			const char *disk)
{
	const char *names[QD_RESOURCES_MAX] = {disk};
	uint32_t count = 0;
	if (g->ordered && i > 0)
		names[count++] = name_of(c, g->first + i - 1);
	for (const struct qd_cib_group *base = c->groups;
	     base < c->groups + c->group_count && !(g->ordered && i > 0); base++)
		if (base->home == g->home && qd_groups_set_has(&g->after, (uint32_t)(base - c->groups)))
			for (uint32_t k = base->ordered ? base->count - 1 : 0;
			     k < base->count && count < QD_RESOURCES_MAX; k++)
				names[count++] = name_of(c, base->first + k);
	count += count == 0 && disk != NULL;
	for (uint32_t k = 0; k < count; k++)
		write_text(y,
			   k > 0       ? ", "
			   : count > 1 ? INDENT "needs: ["
				       : INDENT "needs: ",
			   names[k],
			   k + 1 < count ? ""
			   : count > 1	 ? "]\n"
					 : "\n");
}

/* `disk` NULL: its home has none. `stopped`: its home is not, though this part of it is. */
static void write_part(struct qd_cib *c, struct qd_yaml *y, const struct qd_cib_group *g, const char *disk,
		       bool stopped)
{
	for (uint32_t i = 0; i < g->count; i++) {
		const struct qd_cib_resource *r = &c->resources[g->first + i];
		const bool pings = i == 0 && g->ping != NULL;
		write_text(y, "      ", name_of(c, g->first + i), ":\n");
		write_agent(c, y, r);
		write_needs(c, y, g, i, disk);
		if (r->stopped || stopped)
			qd_yaml_add(y, INDENT "wanted: offline\n");
		const bool stops = write_operations(c, y, r);
		if (pings)
			write_ping(c, y, g);
		write_restarts(c, y, r);
		write_reactions(c, y, stops, pings);
	}
}

static bool is_stopped(const struct qd_cib *c, uint32_t home)
{
	for (uint32_t i = 0; i < c->group_count; i++)
		if (c->groups[i].home == home && !c->groups[i].stopped)
			return false;
	return true;
}

static void write_resources(struct qd_cib *c, struct qd_yaml *y, const struct qd_cib_group *g)
{
	char disk[QD_CONF_NAME_MAX] = "disk";
	const bool has_disks = g->disks[0] != '\0', stopped = is_stopped(c, g->home);
	qd_yaml_add(y, "    resources:\n");
	if (has_disks) {
		for (uint32_t n = 2; qd_xml_find(&c->document, disk) != NULL; n++)
			(void)snprintf(disk, sizeof(disk), "disk%u", n);
		write_text(y, "      ", disk, ":\n" INDENT "type: \"ocf:quorumd:disk\"\n");
		write_text(y, INDENT "parameters:\n" INDENT "  device: ", g->disks, "\n");
	}
	write_part(c, y, g, has_disks ? disk : NULL, g->stopped && !stopped);
	for (const struct qd_cib_group *part = c->groups; part < c->groups + c->group_count; part++)
		if (part != g && part->home == g->home)
			write_part(c, y, part, has_disks ? disk : NULL, part->stopped && !stopped);
}

/* ------------------------------------------------ groups */

static void write_relation(const struct qd_cib *c, struct qd_yaml *y, const char *opening, uint32_t home,
			   size_t relation)
{
	const struct qd_groups_set set = qd_cib_joined(c, home, relation);
	uint32_t count = 0;
	for (uint32_t i = 0; i < c->group_count; i++)
		if (qd_groups_set_has(&set, i))
			write_text(y, count++ == 0 ? opening : ", ", c->groups[i].name, "");
	if (count > 0)
		qd_yaml_add(y, "]\n");
}

/* Pacemaker sets no limit to failovers, and a node stays banned as long as it remembers the failure. */
static void write_bans(struct qd_cib *c, struct qd_yaml *y, const struct qd_cib_group *g)
{
	int64_t least_ms = FOR_EVER_MS, most_ms = 0;
	for (const struct qd_cib_resource *r = c->resources; r < c->resources + c->resource_count; r++) {
		if (c->groups[r->group].home != g->home)
			continue;
		const int64_t ms = failure_ms(c, r);
		least_ms = ms < least_ms ? ms : least_ms;
		most_ms = ms > most_ms ? ms : most_ms;
	}
	if (least_ms < most_ms)
		qd_cib_report(c, QD_CIB_DIFFERS, g->xml,
			      "a ban ends with the shortest failure-timeout of its resources, whichever has "
			      "failed");
	if (!g->farm)
		qd_yaml_add(y, "    failover_threshold: 1000\n");
	write_duration(y, "    retry_period", least_ms);
	if (g->failback && least_ms < FOR_EVER_MS)
		qd_cib_report(c, QD_CIB_DIFFERS, g->xml,
			      "it does not move back when its failure-timeout is over, only when a preferred "
			      "owner returns");
}

static void write_group(struct qd_cib *c, struct qd_yaml *y, const struct qd_cib_group *g)
{
	const uint64_t owners = qd_set_count(g->owners) < c->node_count ? g->owners : 0;
	write_text(y, "  ", g->name, g->farm ? ":\n    mode: farm\n" : ":\n");
	for (uint32_t id = qd_set_next(owners, 0); id != 0; id = qd_set_next(owners, id))
		write_text(y, id == qd_set_first(owners) ? "    owners: [" : ", ", c->nodes[id].name,
			   id == qd_set_last(owners) ? "]\n" : "");
	for (const uint8_t *id = g->preferred; *id != 0; id++)
		write_text(y, id == g->preferred ? "    preferred_owners: [" : ", ", c->nodes[*id].name,
			   id[1] == 0 ? "]\n" : "");
	if (g->failback)
		qd_yaml_add(y, "    failback: immediately\n");
	if (is_stopped(c, g->home))
		qd_yaml_add(y, "    wanted: offline\n");
	if (g->priority != QD_PRIORITY_MEDIUM)
		qd_yaml_add(y, "    priority: %d\n", g->priority);
	write_relation(c, y, "    together: [", g->home, offsetof(struct qd_cib_group, with));
	write_relation(c, y, "    apart: [", g->home, offsetof(struct qd_cib_group, apart));
	write_relation(c, y, "    after: [", g->home, offsetof(struct qd_cib_group, after));
	write_bans(c, y, g);
	write_resources(c, y, g);
}

void qd_cib_write(struct qd_cib *c, struct qd_yaml *y)
{
	const char *name = qd_cib_property(c, "cluster-name", c->name);
	if (name == NULL)
		qd_cib_report(c, QD_CIB_DIFFERS, c->configuration,
			      "the cluster has no name, and is called \"imported\"");
	write_text(y, "cluster: ", name != NULL ? name : "imported", "\nnodes:\n");
	for (uint32_t id = 1; id <= c->node_count; id++)
		write_node(c, y, id);
	if (c->group_count > 0)
		qd_yaml_add(y, "groups:\n");
	for (uint32_t i = 0; i < c->group_count && !y->full; i++)
		if (c->groups[i].home == i)
			write_group(c, y, &c->groups[i]);
}
