/* SPDX-License-Identifier: Apache-2.0 */
/* Rules of location constraints. quorumd has none, so each is evaluated once, with the nodes' permanent attributes. */
#include "tools/quorumctl/import/cib.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* The attribute of an ocf:pacemaker:ping, with c->answering of its hosts; NULL: none has that name. */
static const char *ping_attribute(struct qd_cib *c, struct qd_xml *user, const char *name)
{
	for (struct qd_xml *e = c->configuration; e < c->configuration + c->configuration->size; e++) {
		const struct qd_cib_resource r =
			qd_xml_is(e, "primitive") ? qd_cib_primitive(c, e) : (struct qd_cib_resource){0};
		if (r.xml == NULL || !qd_cib_is_ping(&r) ||
		    strcmp(qd_cib_parameter(c, &r, "name", "pingd"), name) != 0)
			continue;
		uint32_t count = 0;
		for (const char *host = qd_cib_parameter(c, &r, "host_list", "");
		     *host != '\0' && count <= QD_CIB_HOSTS_MAX; host++)
			count += *host != ' ' && (host[1] == ' ' || host[1] == '\0');
		if (count > QD_CIB_HOSTS_MAX)
			qd_cib_report(c, QD_CIB_REFUSED, e,
				      "host_list: expected at most %d hosts, found more", QD_CIB_HOSTS_MAX);
		if (c->ping != NULL && c->ping != e)
			qd_cib_report(c, QD_CIB_REFUSED, user,
				      "its rule tests two ping resources; leave one");
		c->ping = e;
		c->ping_hosts = count;
		count = count < c->answering ? count : c->answering;
		(void)snprintf(c->ping_value, sizeof(c->ping_value), "%lld",
			       (long long)count *
				       qd_cib_score(c, e, qd_cib_parameter(c, &r, "multiplier", "1")));
		return c->ping_value;
	}
	return NULL;
}

static const char *attribute_of(struct qd_cib *c, struct qd_xml *e, uint32_t node, const char *name)
{
	if (strcmp(name, "#uname") == 0)
		return c->nodes[node].name;
	if (strcmp(name, "#id") == 0)
		return qd_xml_get(c->nodes[node].xml, "id", NULL);
	if (strcmp(name, "#kind") == 0)
		return "cluster";
	for (uint32_t id = 1; id <= c->node_count; id++)
		if (qd_cib_value(c, c->nodes[id].xml, "instance_attributes", name, NULL) != NULL)
			return qd_cib_value(c, c->nodes[node].xml, "instance_attributes", name, NULL);
	const char *pings = ping_attribute(c, e, name);
	if (pings == NULL)
		qd_cib_report(c, QD_CIB_REFUSED, e, "expected a permanent attribute of a node, found \"%s\"",
			      name);
	return pings;
}

static bool parse_number(const char *text, bool whole, long double *out)
{
	char *end = NULL;
	errno = 0;
	*out = whole ? (long double)strtoll(text, &end, 10) : (long double)strtod(text, &end);
	return end != text && errno == 0;
}

/* As in Pacemaker, what is no number is compared as a text. */
static int compare(const char *type, const char *a, const char *b)
{
	const bool whole = strcmp(type, "integer") == 0;
	long double x = 0, y = 0;
	if (strcmp(type, "string") == 0 || !parse_number(a, whole, &x) || !parse_number(b, whole, &y))
		return strcasecmp(a, b);
	return (x > y) - (x < y);
}

static bool expression_holds(struct qd_cib *c, struct qd_xml *e, uint32_t node)
{
	const char *actual = attribute_of(c, e, node, qd_xml_get(e, "attribute", ""));
	const char *operation = qd_xml_get(e, "operation", ""), *value = qd_xml_get(e, "value", "");
	const bool fraction = strchr(value, '.') != NULL || (actual != NULL && strchr(actual, '.') != NULL);
	const char *type = qd_xml_get(e, "type",
				      qd_cib_is_among(operation, "eq ne") ? "string"
				      : fraction			  ? "number"
									  : "integer");
	const char *source = qd_xml_get(e, "value-source", "literal");
	if (!qd_cib_is_among(type, "string integer number") || strcmp(source, "literal") != 0 ||
	    !qd_cib_is_among(operation, "defined not_defined eq ne lt lte gt gte"))
		qd_cib_report(
			c, QD_CIB_REFUSED, e,
			"expected a comparison with a literal text or number, found \"%s\" with a %s %s",
			operation, source, type);
	if (actual == NULL)
		return qd_cib_is_among(operation, "not_defined ne");
	const int order = compare(type, actual, value);
	return qd_cib_is_among(operation, order < 0   ? "defined ne lt lte"
					  : order > 0 ? "defined ne gt gte"
						      : "defined eq lte gte");
}

/* Its children have been evaluated. */
static bool rule_holds(const struct qd_cib *c, struct qd_xml *rule)
{
	const bool any = qd_cib_is_among(qd_xml_get(rule, "boolean-op", "and"), "or");
	QD_XML_EACH (part, rule, NULL)
		if (c->holds[part - c->document.elements] == any)
			return any;
	return !any || rule->size == 1;
}

bool qd_cib_rule_score(struct qd_cib *c, struct qd_xml *rule, uint32_t node, int32_t *score)
{
	bool *holds = &c->holds[rule - c->document.elements];
	for (uint32_t i = rule->size; i-- > 0;) {
		struct qd_xml *e = rule + i;
		if (qd_xml_is(e, "expression"))
			holds[i] = expression_holds(c, e, node);
		else if (qd_xml_is(e, "rule") && qd_xml_get(e, "id-ref", NULL) == NULL)
			holds[i] = rule_holds(c, e);
		else
			qd_cib_report(c, QD_CIB_REFUSED, e,
				      "only expressions on node attributes can be imported");
	}
	const char *attribute = qd_xml_get(rule, "score-attribute", NULL);
	const char *text =
		attribute != NULL ? attribute_of(c, rule, node, attribute) : qd_xml_get(rule, "score", "");
	*score = text != NULL ? qd_cib_score(c, rule, text) : -QD_CIB_INFINITY;
	return holds[0];
}
