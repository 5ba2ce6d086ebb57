/* SPDX-License-Identifier: Apache-2.0 */
/* Location, colocation and order constraints, as scores and relations of groups. */
#include "group/groups_internal.h"
#include "tools/quorumctl/import/cib.h"

/* What one side of a constraint names. Fence devices are not among it. */
struct operand {
	struct qd_groups_set groups;
	uint32_t lowest, highest; /* of its resources, counted from 1 */
};

enum relation { WITH = 0, APART, AFTER };

struct constraint {
	struct qd_cib *c;
	struct qd_xml *xml;
	enum relation relation;
	bool reversed; /* it orders stops */
};

static bool is_only_ping(struct qd_cib *c, struct qd_xml *top)
{
	bool found = false;
	for (struct qd_xml *e = top; e < top + top->size; e++) {
		if (!qd_xml_is(e, "primitive"))
			continue;
		const struct qd_cib_resource r = qd_cib_primitive(c, e);
		if (!qd_cib_is_ping(&r))
			return false;
		found = true;
	}
	return found;
}

static void add_resource(const struct constraint *k, struct operand *to, const char *id)
{
	struct qd_cib *c = k->c;
	struct qd_xml *e = qd_xml_find(&c->document, id);
	if (e == NULL || !qd_cib_is_among(e->name, "primitive group clone master bundle template")) {
		qd_cib_report(c, QD_CIB_DIFFERS, k->xml, "\"%s\" is no resource, and is left out", id);
		return;
	}
	if (is_only_ping(c, e))
		qd_cib_report(c, QD_CIB_DIFFERS, k->xml, "%s becomes a check on every node, and is left out",
			      id);
	for (uint32_t i = 0; i < c->resource_count; i++) {
		const struct qd_cib_resource *r = &c->resources[i];
		const struct qd_cib_group *g = &c->groups[r->group];
		if (e != r->xml && e != r->template && e != g->xml && e != g->inner)
			continue;
		if (e != g->xml && e != g->inner && g->count > 1)
			qd_cib_report(c, QD_CIB_DIFFERS, k->xml, "it applies to the whole group of %s", id);
		else if (e != g->xml && g->farm)
			qd_cib_report(c, QD_CIB_DIFFERS, k->xml,
				      "it applies to the clone of %s; Pacemaker may ignore it", id);
		qd_groups_set_add(&to->groups, r->group);
		to->lowest = to->lowest == 0 || i < to->lowest ? i + 1 : to->lowest;
		to->highest = i >= to->highest ? i + 1 : to->highest;
	}
}

/* The attribute names a resource, a template or a tag. */
static void add_reference(const struct constraint *k, struct operand *to, struct qd_xml *e,
			  const char *attribute)
{
	const char *id = qd_xml_get(e, attribute, "");
	struct qd_xml *tag = qd_xml_find(&k->c->document, id);
	if (!qd_xml_is(tag, "tag"))
		add_resource(k, to, id);
	QD_XML_EACH (member, tag, "obj_ref")
		add_resource(k, to, qd_xml_get(member, "id", ""));
}

/* Refuses an attribute that is not the default. */
static void expect(const struct constraint *k, struct qd_xml *e, const char *attribute, const char *usual)
{
	const char *value = qd_xml_get(e, attribute, usual);
	if (!qd_cib_is_among(value, usual))
		qd_cib_report(k->c, QD_CIB_REFUSED, e, "%s: expected %s, found \"%s\"", attribute, usual,
			      value);
}

/* ------------------------------------------------ location */

static void add_score(struct qd_cib *c, const struct operand *o, uint32_t node, int32_t score)
{
	for (uint32_t i = 0; i < c->group_count; i++) {
		if (!qd_groups_set_has(&o->groups, i))
			continue;
		c->groups[i].scores[node] = qd_cib_score_add(c->groups[i].scores[node], score);
		c->groups[i].located |= qd_set_of(node);
	}
}

/* What the rule adds for the node, if so many hosts of a ping answer. */
static int32_t score_with(struct qd_cib *c, struct qd_xml *rule, uint32_t node, uint32_t answering)
{
	int32_t score = 0;
	c->answering = answering;
	return qd_cib_rule_score(c, rule, node, &score) ? score : 0;
}

/* The fewest answers with which the rule adds more than with none; 0: it never does, or is refused. */
static uint8_t least_answers(struct qd_cib *c, struct qd_xml *rule, uint32_t node)
{
	int32_t before = score_with(c, rule, node, 0);
	uint8_t least = 0;
	for (uint32_t answering = 1; answering <= c->ping_hosts; answering++) {
		const int32_t score = score_with(c, rule, node, answering);
		if (score < before) {
			qd_cib_report(c, QD_CIB_REFUSED, rule, "it prefers a node with fewer pings answered");
			return 0;
		}
		if (score > before && least == 0)
			least = (uint8_t)answering;
		before = score;
	}
	return least < QD_CIB_PINGS_MAX ? least : QD_CIB_PINGS_MAX;
}

/* The scores are those with all pings answered. A rule that says less without them becomes a check. */
static void read_rule(struct qd_cib *c, const struct operand *o, struct qd_xml *rule, uint32_t node)
{
	int32_t score = 0;
	c->ping = NULL;
	c->answering = UINT32_MAX;
	if (qd_cib_rule_score(c, rule, node, &score))
		add_score(c, o, node, score);
	if (c->ping == NULL)
		return;
	const uint8_t least = least_answers(c, rule, node);
	const bool bans = least > 0 && score_with(c, rule, node, 0) == -QD_CIB_INFINITY;
	if (bans)
		qd_cib_report(c, QD_CIB_DIFFERS, rule,
			      "it becomes check_ping, which forbids no start: the group may start on a node "
			      "whose pings are not answered, "
			      "and then leaves it only after start_timeout");
	for (uint32_t i = qd_groups_set_next(&o->groups, 0); i < QD_GROUPS_MAX;
	     i = qd_groups_set_next(&o->groups, i + 1)) {
		struct qd_cib_group *g = &c->groups[i];
		g->tests_ping = true;
		if (least == 0)
			continue;
		if (g->ping != NULL && g->ping != c->ping)
			qd_cib_report(c, QD_CIB_REFUSED, rule, "%s depends on two ping resources; leave one",
				      g->name);
		g->ping = c->ping;
		if (bans && least > g->pings_required[node])
			g->pings_required[node] = least;
		if (!bans && (g->pings_preferred[node] == 0 || least < g->pings_preferred[node]))
			g->pings_preferred[node] = least;
	}
}

static void read_location(const struct constraint *k)
{
	struct qd_cib *c = k->c;
	struct operand o = {0};
	if (qd_xml_get(k->xml, "rsc-pattern", NULL) != NULL)
		qd_cib_report(c, QD_CIB_REFUSED, k->xml, "rsc-pattern: name the resources instead");
	if (qd_xml_get(k->xml, "rsc", NULL) != NULL)
		add_reference(k, &o, k->xml, "rsc");
	QD_XML_EACH (set, k->xml, "resource_set")
		QD_XML_EACH (member, set, "resource_ref")
			add_reference(k, &o, member, "id");
	if (o.lowest == 0) {
		qd_xml_skip(k->xml);
		return;
	}
	expect(k, k->xml, "role", "Started");
	const char *name = qd_xml_get(k->xml, "node", NULL);
	const int32_t score = qd_cib_score(c, k->xml, qd_xml_get(k->xml, "score", "0"));
	if (name != NULL && qd_cib_find_node(c, name) != 0)
		add_score(c, &o, qd_cib_find_node(c, name), score);
	else if (name != NULL)
		qd_cib_report(c, QD_CIB_DIFFERS, k->xml, "\"%s\" is no node, and is left out", name);
	QD_XML_EACH (entry, k->xml, "rule") {
		struct qd_xml *rule = qd_cib_resolve(c, entry);
		expect(k, rule, "role", "Started");
		for (uint32_t node = 1; node <= c->node_count; node++)
			read_rule(c, &o, rule, node);
	}
}

/* ------------------------------------------------ colocation and order */

static void relate_groups(const struct constraint *k, struct qd_cib_group *g, uint32_t primary)
{
	const bool to_farm = k->c->groups[primary].farm;
	if (k->relation == AFTER)
		qd_groups_set_add(&g->after, primary);
	else if (k->relation == APART && (g->farm || to_farm))
		qd_cib_report(k->c, QD_CIB_REFUSED, k->xml, "a farm cannot be kept apart from a group");
	else if (g->farm && !to_farm)
		qd_cib_report(k->c, QD_CIB_REFUSED, k->xml, "a farm cannot follow a group");
	else
		qd_groups_set_add(k->relation == WITH ? &g->with : &g->apart, primary);
}

static void relate(const struct constraint *k, const struct operand *a, const struct operand *b)
{
	const struct operand *dependent = k->reversed ? b : a, *primary = k->reversed ? a : b;
	for (uint32_t i = qd_groups_set_next(&dependent->groups, 0); i < QD_GROUPS_MAX;
	     i = qd_groups_set_next(&dependent->groups, i + 1)) {
		struct qd_cib_group *g = &k->c->groups[i];
		const bool chained = g->ordered && primary->highest < dependent->lowest;
		for (uint32_t n = qd_groups_set_next(&primary->groups, 0); n < QD_GROUPS_MAX;
		     n = qd_groups_set_next(&primary->groups, n + 1)) {
			if (n != i)
				relate_groups(k, g, n);
			else if (k->relation == APART || (k->relation == AFTER && !chained))
				qd_cib_report(k->c, QD_CIB_REFUSED, k->xml,
					      "it asks for another order or placement within %s than that "
					      "group has",
					      g->name);
		}
	}
}

/* The members that the sets before and behind a set are related to. */
struct ends {
	struct operand front, back;
};

/* In a sequential set, each depends on the one before. Only its ends are kept apart from other sets. */
static struct ends read_set(const struct constraint *k, struct qd_xml *set)
{
	struct operand all = {0}, first = {0}, previous = {0};
	const bool sequential = qd_cib_boolean(k->c, set, qd_xml_get(set, "sequential", "true"));
	expect(k, set, "require-all", "true");
	expect(k, set, "ordering", "group");
	expect(k, set, "role", "Started");
	expect(k, set, "action", "start");
	QD_XML_EACH (member, set, "resource_ref") {
		struct operand one = {0};
		add_reference(k, &one, member, "id");
		if (sequential)
			relate(k, &one, k->relation == APART ? &all : &previous);
		add_reference(k, &all, member, "id");
		first = first.lowest != 0 ? first : one;
		previous = one.lowest != 0 ? one : previous;
	}
	return sequential && k->relation == APART ? (struct ends){previous, first} : (struct ends){all, all};
}

static bool is_plural(const struct qd_cib *c, const struct operand *o)
{
	return o->lowest != 0 && c->resources[o->lowest - 1].group != c->resources[o->highest - 1].group;
}

/* `optional`: what the constraint is, if it is not mandatory. */
static void read_operands(const struct constraint *k, const char *dependent, const char *primary,
			  const char *optional)
{
	struct operand a = {0}, b = {0};
	const bool has_sets = qd_xml_next(k->xml, "resource_set", NULL) != NULL;
	if (!has_sets) {
		add_reference(k, &a, k->xml, dependent);
		add_reference(k, &b, k->xml, primary);
	}
	if (optional != NULL) {
		if (has_sets || a.lowest != 0)
			qd_cib_report(k->c, QD_CIB_DIFFERS, k->xml, "%s is not imported", optional);
		qd_xml_skip(k->xml);
		return;
	}
	if (a.lowest != 0 && b.lowest == 0)
		qd_cib_report(k->c, QD_CIB_DIFFERS, k->xml, "it is left out, because %s becomes no group",
			      qd_xml_get(k->xml, primary, ""));
	if (k->relation != AFTER && is_plural(k->c, &a) && is_plural(k->c, &b))
		qd_cib_report(k->c, QD_CIB_DIFFERS, k->xml,
			      "it applies to every pair of the resources on its two sides");
	relate(k, &a, &b);
	QD_XML_EACH (set, k->xml, "resource_set") {
		const struct ends ends = read_set(k, set);
		b = ends.front;
		/* A set starts after the one before it, but is placed with the one behind it. */
		relate(k, k->relation == AFTER ? &b : &a, k->relation == AFTER ? &a : &b);
		a = b.lowest != 0 ? ends.back : a;
	}
}

static void read_colocation(struct constraint *k)
{
	const int32_t score = qd_cib_score(k->c, k->xml, qd_xml_get(k->xml, "score", "0"));
	const bool mandatory = score == QD_CIB_INFINITY || score == -QD_CIB_INFINITY;
	k->relation = score > 0 ? WITH : APART;
	expect(k, k->xml, "rsc-role", "Started");
	expect(k, k->xml, "with-rsc-role", "Started");
	expect(k, k->xml, "node-attribute", "#uname");
	QD_XML_EACH (set, k->xml, "resource_set")
		expect(k, set, "score", qd_xml_get(k->xml, "score", "0"));
	read_operands(k, "rsc", "with-rsc", mandatory ? NULL : "a colocation with a finite score");
}

static void read_order(struct constraint *k)
{
	const bool scored = qd_cib_score(k->c, k->xml, qd_xml_get(k->xml, "score", "1")) != 0;
	const char *kind = qd_xml_get(k->xml, "kind", scored ? "Mandatory" : "Optional");
	const bool mandatory = !qd_cib_is_among(kind, "Optional Serialize");
	k->relation = AFTER;
	k->reversed = qd_cib_is_among(qd_xml_get(k->xml, "first-action", ""), "stop");
	QD_XML_EACH (set, k->xml, "resource_set")
		expect(k, set, "kind", kind);
	if (mandatory) {
		expect(k, k->xml, "first-action", k->reversed ? "stop" : "start");
		expect(k, k->xml, "then-action", k->reversed ? "stop" : "start");
		if (!qd_cib_boolean(k->c, k->xml, qd_xml_get(k->xml, "symmetrical", "true")))
			qd_cib_report(k->c, QD_CIB_DIFFERS, k->xml,
				      "symmetrical: `after` orders both starts and stops");
		else if (k->reversed)
			qd_cib_report(k->c, QD_CIB_DIFFERS, k->xml,
				      "first-action: with `after`, %s also does not start without %s",
				      qd_xml_get(k->xml, "first", ""), qd_xml_get(k->xml, "then", ""));
	}
	read_operands(k, "then", "first", mandatory ? NULL : "an optional or serializing order");
}

void qd_cib_read_constraints(struct qd_cib *c)
{
	struct qd_xml *constraints = qd_xml_next(c->configuration, "constraints", NULL);
	qd_xml_skip(qd_xml_next(c->configuration, "tags", NULL));
	QD_XML_EACH (e, constraints, NULL) {
		struct constraint k = {.c = c, .xml = e};
		if (qd_xml_is(e, "rsc_location"))
			read_location(&k);
		else if (qd_xml_is(e, "rsc_colocation"))
			read_colocation(&k);
		else if (qd_xml_is(e, "rsc_order"))
			read_order(&k);
		else
			qd_cib_report(c, QD_CIB_REFUSED, e,
				      "expected a location, colocation or order constraint");
	}
}
