/* SPDX-License-Identifier: Apache-2.0 */
/* Every primitive, group and clone at the top of <resources> becomes one group. */
#include "ocf/meta.h"
#include "tools/quorumctl/ctl.h"
#include "tools/quorumctl/import/cib.h"

#include <string.h>

/* The group or clone that `e` is in; NULL: there is none. */
static struct qd_xml *collective_of(const struct qd_xml *e)
{
	return e != NULL && e->parent != NULL && qd_cib_is_among(e->parent->name, "group clone master")
		       ? e->parent
		       : NULL;
}

struct qd_cib_resource qd_cib_primitive(struct qd_cib *c, struct qd_xml *e)
{
	const char *id = qd_xml_get(e, "template", NULL);
	struct qd_xml *template = id != NULL ? qd_xml_find(&c->document, id) : NULL;
	if (id != NULL && !qd_xml_is(template, "template"))
		qd_cib_report(c, QD_CIB_REFUSED, e, "expected the id of a template, found \"%s\"", id);
	struct qd_xml *parent = collective_of(e);
	return (struct qd_cib_resource){
		.xml = e, .template = template, .sources = {e, template, parent, collective_of(parent)}};
}

bool qd_cib_is_ping(const struct qd_cib_resource *r)
{
	return strcmp(qd_cib_agent(r, "provider"), "pacemaker") == 0 &&
	       strcmp(qd_cib_agent(r, "type"), "ping") == 0;
}

static void check_agent(struct qd_cib *c, const struct qd_cib_resource *r)
{
	char agent[QD_OCF_FILE_MAX];
	const char *class = qd_cib_agent(r, "class");
	(void)snprintf(agent, sizeof(agent), "%s:%s", qd_cib_agent(r, "provider"), qd_cib_agent(r, "type"));
	if (qd_cib_is_among(class, "lsb service"))
		qd_cib_report(c, QD_CIB_DIFFERS, r->xml, "class %s becomes the systemd unit of the same name",
			      class);
	else if (!qd_cib_is_among(class, "ocf systemd"))
		qd_cib_report(c, QD_CIB_REFUSED, r->xml,
			      "class: expected ocf, systemd, service, lsb or stonith, found \"%s\"", class);
	else if (qd_ocf_unfit(agent) != NULL)
		qd_cib_report(c, QD_CIB_REFUSED, r->xml, "ocf:%s: %s", agent, qd_ocf_unfit(agent));
	if (qd_cib_is_among(qd_cib_parameter(c, r, "fstype", ""), "gfs gfs2 ocfs2"))
		qd_cib_report(c, QD_CIB_REFUSED, r->xml, "quorumd supports no cluster file systems");
	if (qd_cib_inherited(c, r, "remote-node", NULL) != NULL)
		qd_cib_report(c, QD_CIB_REFUSED, r->xml, "remote-node: quorumd has no guest nodes");
}

/* The rules that test its attribute become checks, which have times of their own. */
static void read_ping(struct qd_cib *c, const struct qd_cib_resource *r)
{
	static const struct {
		const char *name, *usual;
	} parameters[] = {{"dampen", "5s 5"},
			  {"attempts", "3"},
			  {"timeout", ""},
			  {"options", ""},
			  {"failure_score", "0"}};
	for (size_t i = 0; i < QD_COUNT(parameters); i++) {
		const char *value = qd_cib_parameter(c, r, parameters[i].name, "");
		if (value[0] != '\0' && !qd_cib_is_among(value, parameters[i].usual))
			qd_cib_report(
				c, QD_CIB_DIFFERS, r->xml,
				"%s is not imported: check_ping fails after 5 seconds without an answer",
				parameters[i].name);
	}
	if (r->stopped)
		qd_cib_report(c, QD_CIB_DIFFERS, r->xml,
			      "it is stopped, but the groups that test its attribute will run where their "
			      "pings are answered");
	qd_xml_skip(r->xml);
	qd_xml_skip(r->template);
}

static void read_primitive(struct qd_cib *c, struct qd_cib_group *g, struct qd_xml *e)
{
	struct qd_cib_resource r = qd_cib_primitive(c, e);
	r.group = c->group_count;
	r.stopped = qd_cib_is_among(qd_cib_inherited(c, &r, "target-role", ""), "Stopped");
	if (strcmp(qd_cib_agent(&r, "class"), "stonith") == 0) {
		if (r.stopped && qd_xml_is(g->inner, "group"))
			qd_cib_report(
				c, QD_CIB_DIFFERS, e,
				"it is stopped, but that keeps no later member of its group from starting");
		return;
	}
	if (qd_cib_is_ping(&r)) {
		read_ping(c, &r);
		return;
	}
	if (c->resource_count == QD_TABLE_RESOURCES_MAX || g->count == QD_RESOURCES_MAX) {
		qd_cib_report(c, QD_CIB_REFUSED, g->xml,
			      "expected at most %d resources in a group and %d in all, found more",
			      QD_RESOURCES_MAX, QD_TABLE_RESOURCES_MAX);
		return;
	}
	/* Even without an order, each member is placed with the one before it. */
	r.stopped = r.stopped || (!g->ordered && g->count > 0 && c->resources[c->resource_count - 1].stopped);
	check_agent(c, &r);
	const char *managed = qd_cib_inherited(c, &r, "is-managed", "default");
	if (qd_cib_boolean(c, e, qd_cib_inherited(c, &r, "maintenance", "")) ||
	    !(qd_cib_is_among(managed, "default") || qd_cib_boolean(c, e, managed)))
		qd_cib_report(c, QD_CIB_DIFFERS, e, "it is unmanaged, but quorumd will start and stop it");
	g->stickiness = qd_cib_score_add(
		g->stickiness, qd_cib_score(c, e, qd_cib_inherited(c, &r, "resource-stickiness", "0")));
	const int32_t priority = qd_cib_score(c, e, qd_cib_inherited(c, &r, "priority", "0"));
	g->priority = g->count == 0 || priority > g->priority ? priority : g->priority;
	g->stopped = g->count == 0 ? r.stopped : g->stopped;
	c->resources[c->resource_count++] = r;
	g->count++;
}

static void check_clone(struct qd_cib *c, struct qd_xml *e)
{
	if (qd_xml_is(e, "master") || qd_cib_boolean(c, e, qd_cib_meta(c, e, "promotable", "")))
		qd_cib_report(c, QD_CIB_REFUSED, e, "quorumd has no promotable clones");
	if (qd_cib_boolean(c, e, qd_cib_meta(c, e, "globally-unique", "")) ||
	    qd_cib_score(c, e, qd_cib_meta(c, e, "clone-node-max", "1")) != 1)
		qd_cib_report(
			c, QD_CIB_REFUSED, e,
			"globally-unique, clone-node-max: a farm has one identical instance on each node");
	if (qd_cib_boolean(c, e, qd_cib_meta(c, e, "notify", "")))
		qd_cib_report(c, QD_CIB_DIFFERS, e, "notify: its agents get no notifications");
}

static bool is_disabled(struct qd_cib *c, struct qd_xml *e)
{
	return qd_cib_is_among(qd_cib_meta(c, e, "target-role", ""), "Stopped");
}

static void read_group(struct qd_cib *c, struct qd_xml *e)
{
	struct qd_cib_group *g = &c->groups[c->group_count];
	struct qd_xml *inner = qd_xml_next(e, "group", NULL);
	*g = (struct qd_cib_group){.name = qd_xml_get(e, "id", ""),
				   .xml = e,
				   .inner = inner != NULL ? inner : e,
				   .first = c->resource_count,
				   .home = c->group_count,
				   .farm = qd_cib_is_among(e->name, "clone master")};
	if (qd_xml_is(g->inner, "group")) {
		g->ordered = qd_cib_boolean(c, g->inner, qd_cib_meta(c, g->inner, "ordered", "true"));
		if (!qd_cib_boolean(c, g->inner, qd_cib_meta(c, g->inner, "collocated", "true")))
			qd_cib_report(c, QD_CIB_REFUSED, g->inner, "collocated: a group runs on one node");
	}
	if (qd_xml_is(e, "primitive"))
		read_primitive(c, g, e);
	QD_XML_EACH (primitive, g->inner, "primitive")
		read_primitive(c, g, primitive);
	if (g->count == 0) { /* only fence devices or a ping */
		qd_xml_skip(e);
		return;
	}
	if (g->farm)
		check_clone(c, e);
	/* So that `group start` starts a group that was stopped as a whole. */
	bool all = true;
	for (uint32_t i = g->first; i < c->resource_count; i++)
		all = all && c->resources[i].stopped;
	for (uint32_t i = g->first; all && i < c->resource_count; i++)
		c->resources[i].stopped = false;
	if (!g->stopped && (is_disabled(c, e) || is_disabled(c, g->inner))) {
		g->stopped = true;
		qd_cib_report(c, QD_CIB_DIFFERS, e,
			      "it is written as stopped; Pacemaker may run members that have their own "
			      "target-role");
	}
	if (!g->ordered && g->count > 1)
		qd_cib_report(c, QD_CIB_DIFFERS, g->inner,
			      "it is not ordered, so a member keeps running when an earlier one is stopped");
	c->group_count++;
}

void qd_cib_read_resources(struct qd_cib *c)
{
	struct qd_xml *resources = qd_xml_next(c->configuration, "resources", NULL);
	QD_XML_EACH (e, resources, NULL) {
		if (qd_xml_is(e, "template"))
			continue;
		if (!qd_cib_is_among(e->name, "primitive group clone master"))
			qd_cib_report(c, QD_CIB_REFUSED, e, "quorumd has no such kind of resource");
		else if (c->group_count == QD_GROUPS_MAX)
			qd_cib_report(c, QD_CIB_REFUSED, resources, "expected at most %d groups, found more",
				      QD_GROUPS_MAX);
		else
			read_group(c, e);
	}
}
