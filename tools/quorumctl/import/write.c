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

struct operations {
	int64_t start_ms, stop_ms, check_ms;
	int64_t shortest_ms, longest_ms; /* intervals of monitors; 0: there is none */
	int32_t depth;
	bool stops; /* after a failed monitor */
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

static void write_duration(struct qd_yaml *y, const char *key, int64_t ms)
{
	qd_yaml_add(y, INDENT "%s: %" PRId64 "%s\n", key, ms % 1000 == 0 ? ms / 1000 : ms,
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

static void read_monitor(struct qd_cib *c, struct qd_xml *op, int64_t interval_ms, struct operations *o)
{
	const int32_t depth =
		qd_cib_score(c, op, qd_cib_value(c, op, "instance_attributes", "OCF_CHECK_LEVEL", "0"));
	o->depth = depth > o->depth ? depth : o->depth;
	o->longest_ms = interval_ms > o->longest_ms ? interval_ms : o->longest_ms;
	if (interval_ms != 0 && (o->shortest_ms == 0 || interval_ms < o->shortest_ms))
		o->shortest_ms = interval_ms;
}

static void read_operation(struct qd_cib *c, struct qd_xml *op, struct operations *o)
{
	const char *name = qd_xml_get(op, "name", "");
	const char *role = qd_xml_get(op, "role", "Started");
	if (!qd_cib_is_among(name, "start stop monitor") ||
	    !qd_cib_is_true(option_of(c, op, "enabled", "true"))) {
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
	const char *usual = qd_cib_is_among(name, "stop") ? "block" : "restart";
	const char *on_fail = option_of(c, op, "on-fail", usual);
	if (qd_cib_is_among(name, "start")) {
		o->start_ms = timeout_ms;
	} else if (qd_cib_is_among(name, "stop")) {
		o->stop_ms = timeout_ms;
	} else {
		o->check_ms = timeout_ms > o->check_ms ? timeout_ms : o->check_ms;
		read_monitor(c, op, interval_ms, o);
	}
	if (qd_cib_is_among(name, "monitor") && qd_cib_is_among(on_fail, "stop"))
		o->stops = true;
	else if (!qd_cib_is_among(on_fail, usual))
		qd_cib_report(c, qd_cib_is_among(on_fail, "fence") ? QD_CIB_FENCING : QD_CIB_DIFFERS, op,
			      "on-fail=%s is not imported", on_fail);
}

static void write_operations(struct qd_cib *c, struct qd_yaml *y, const struct qd_cib_resource *r)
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
	const struct operations *o = own.check_ms != 0 || own.longest_ms != 0 ? &own : &inherited;
	write_duration(y, "start_timeout", own.start_ms != 0 ? own.start_ms : usual_ms);
	write_duration(y, "stop_timeout", own.stop_ms != 0 ? own.stop_ms : usual_ms);
	write_duration(y, "check_timeout", o->check_ms != 0 ? o->check_ms : usual_ms);
	if (o->longest_ms != 0) {
		write_duration(y, "looks_alive_interval",
			       o->shortest_ms < o->longest_ms ? o->shortest_ms : 0);
		write_duration(y, "is_alive_interval", o->longest_ms);
	} else {
		qd_cib_report(c, QD_CIB_DIFFERS, r->xml,
			      "it has no recurring monitor, but quorumd will check it");
	}
	if (o->depth != 0)
		qd_yaml_add(y, INDENT "check_depth: %d\n", o->depth);
	if (o->stops)
		qd_yaml_add(y, INDENT "on_failure: {monitor: stop}\n");
}

static void write_restarts(struct qd_cib *c, struct qd_yaml *y, const struct qd_cib_resource *r)
{
	const char *threshold = qd_cib_inherited(c, r, "migration-threshold", NULL);
	const int64_t period_ms =
		qd_cib_duration_ms(c, r->xml, qd_cib_inherited(c, r, "failure-timeout", "0"));
	if (threshold != NULL) {
		int32_t restarts = qd_cib_score(c, r->xml, threshold) - 1;
		if (restarts < 0 || restarts > QD_RESTARTS_MAX) {
			restarts = QD_RESTARTS_MAX;
			qd_cib_report(c, QD_CIB_DIFFERS, r->xml,
				      "migration-threshold=%s: it moves after %d restarts", threshold,
				      restarts);
		}
		qd_yaml_add(y, INDENT "restart_threshold: %d\n", restarts);
	}
	if (period_ms != 0)
		write_duration(y, "restart_period", period_ms);
}

/* `written`: the names so far. One too many is enough for the result to be refused. */
static void write_parameter(struct qd_cib *c, struct qd_yaml *y, const struct qd_cib_resource *r,
			    struct qd_xml *pair, json_t *written)
{
	const struct qd_cib_group *g = &c->groups[r->group];
	const char *name = qd_xml_get(pair, "name", qd_xml_get(qd_cib_resolve(c, pair), "name", ""));
	if (json_object_get(written, name) != NULL || json_object_size(written) > QD_PARAMETERS_MAX)
		return;
	const char *value = qd_cib_value(c, g->xml, "instance_attributes", name, NULL);
	value = qd_cib_parameter(c, r, name, qd_cib_value(c, g->inner, "instance_attributes", name, value));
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
	struct qd_xml *const sources[] = {r->xml, r->template, c->groups[r->group].inner,
					  c->groups[r->group].xml};
	json_t *written = json_object();
	for (size_t i = 0; ocf && i < QD_COUNT(sources); i++) {
		QD_XML_EACH (entry, sources[i], "instance_attributes") {
			struct qd_xml *set = qd_cib_resolve(c, entry);
			QD_XML_EACH (pair, set, "nvpair")
				write_parameter(c, y, r, pair, written);
		}
	}
	json_decref(written);
}

static void write_resources(struct qd_cib *c, struct qd_yaml *y, const struct qd_cib_group *g)
{
	char disk[QD_CONF_NAME_MAX] = "disk";
	const char *needs = NULL;
	qd_yaml_add(y, "    resources:\n");
	if (g->disks[0] != '\0') {
		for (uint32_t n = 2; qd_xml_find(&c->document, disk) != NULL; n++)
			(void)snprintf(disk, sizeof(disk), "disk%u", n);
		write_text(y, "      ", disk, ":\n" INDENT "type: \"ocf:quorumd:disk\"\n");
		write_text(y, INDENT "parameters:\n" INDENT "  device: ", g->disks, "\n");
		needs = disk;
	}
	for (uint32_t i = 0; i < g->count; i++) {
		const struct qd_cib_resource *r = &c->resources[g->first + i];
		const char *name = qd_xml_get(r->xml, "id", "");
		write_text(y, "      ", name, ":\n");
		write_agent(c, y, r);
		if (needs != NULL)
			write_text(y, INDENT "needs: ", needs, "\n");
		if (r->stopped)
			qd_yaml_add(y, INDENT "wanted: offline\n");
		write_operations(c, y, r);
		write_restarts(c, y, r);
		needs = g->ordered ? name : needs;
	}
}

/* ------------------------------------------------ groups */

static void write_relation(const struct qd_cib *c, struct qd_yaml *y, const char *opening,
			   const struct qd_groups_set *set)
{
	uint32_t count = 0;
	for (uint32_t i = 0; i < c->group_count; i++)
		if (qd_groups_set_has(set, i))
			write_text(y, count++ == 0 ? opening : ", ", c->groups[i].name, "");
	if (count > 0)
		qd_yaml_add(y, "]\n");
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
	if (g->stopped)
		qd_yaml_add(y, "    wanted: offline\n");
	if (g->priority != QD_PRIORITY_MEDIUM)
		qd_yaml_add(y, "    priority: %d\n", g->priority);
	write_relation(c, y, "    together: [", &g->with);
	write_relation(c, y, "    apart: [", &g->apart);
	write_relation(c, y, "    after: [", &g->after);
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
		write_group(c, y, &c->groups[i]);
}
