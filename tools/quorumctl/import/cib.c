/* SPDX-License-Identifier: Apache-2.0 */
/* Findings, and the values of a CIB: scores, durations and sets of name-value pairs. */
#include "tools/quorumctl/import/cib.h"

#include "tools/quorumctl/ctl.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

enum { TEXT_BYTES = 1024 };

void qd_cib_report_at(struct qd_cib *c, enum qd_cib_finding kind, const char *file, uint32_t line,
		      const char *format, ...)
{
	static const char *const kinds[QD_CIB_FINDING_COUNT] = {"differs", "less fenced", "refused"};
	char text[2 * TEXT_BYTES];
	const int at = snprintf(text, sizeof(text), "%.255s:%u: %s: ", file, line, kinds[kind]);
	va_list args;
	va_start(args, format);
	(void)vsnprintf(text + at, sizeof(text) - (size_t)at, format, args); /* cut with very long names */
	va_end(args);
	for (char *p = text; *p != '\0'; p++) /* it goes to a terminal, and into a comment */
		if (*p < ' ' || *p > '~')
			*p = '?';
	c->refused = c->refused || kind == QD_CIB_REFUSED;
	if (json_object_set_new(c->findings, text,
				json_pack("{s:s,s:s}", "kind", kinds[kind], "text", text)) != 0)
		c->no_memory = true;
}

void qd_cib_report(struct qd_cib *c, enum qd_cib_finding kind, struct qd_xml *e, const char *format, ...)
{
	char text[TEXT_BYTES];
	va_list args;
	va_start(args, format);
	(void)vsnprintf(text, sizeof(text), format, args); /* cut with very long names */
	va_end(args);
	const char *id = qd_xml_get(e, "uname", qd_xml_get(e, "id", ""));
	qd_cib_report_at(c, kind, c->file, e->line, "%.64s%s%.128s: %s", e->name, id[0] != '\0' ? " " : "",
			 id, text);
}

bool qd_cib_is_among(const char *word, const char *words)
{
	while (*words != '\0') {
		const size_t len = strcspn(words, " ");
		if (strncasecmp(word, words, len) == 0 && word[len] == '\0')
			return true;
		words += len + strspn(words + len, " ");
	}
	return false;
}

bool qd_cib_boolean(struct qd_cib *c, struct qd_xml *e, const char *text)
{
	const bool is_true = qd_cib_is_among(text, "true on yes y 1");
	if (!is_true && !qd_cib_is_among(text, QD_CIB_FALSE) && text[0] != '\0')
		qd_cib_report(c, QD_CIB_REFUSED, e, "expected true or false, found \"%s\"", text);
	return is_true;
}

static int32_t clamp(long long score)
{
	return score > QD_CIB_INFINITY	  ? QD_CIB_INFINITY
	       : score < -QD_CIB_INFINITY ? -QD_CIB_INFINITY
					  : (int32_t)score;
}

int32_t qd_cib_score(struct qd_cib *c, struct qd_xml *e, const char *text)
{
	char *end = NULL;
	if (qd_cib_is_among(text, "INFINITY +INFINITY -INFINITY"))
		return text[0] == '-' ? -QD_CIB_INFINITY : QD_CIB_INFINITY;
	const long long score = strtoll(text, &end, 10);
	if (end == text || (*end != '\0' && *end != '.'))
		qd_cib_report(c, QD_CIB_REFUSED, e, "expected a number or INFINITY, found \"%s\"", text);
	return clamp(score);
}

int32_t qd_cib_score_add(int32_t a, int32_t b)
{
	if (a == -QD_CIB_INFINITY || b == -QD_CIB_INFINITY)
		return -QD_CIB_INFINITY;
	return a == QD_CIB_INFINITY || b == QD_CIB_INFINITY ? QD_CIB_INFINITY : clamp((long long)a + b);
}

int64_t qd_cib_duration_ms(struct qd_cib *c, struct qd_xml *e, const char *text)
{
	static const struct {
		const char *names;
		int64_t ms;
	} units[] = {{"ms msec", 1}, {"s sec", 1000}, {"m min", 60000}, {"h hr", 3600000}};
	const char *digits = strncmp(text, "PT", 2) == 0 ? text + 2 : text; /* ISO 8601, with one unit */
	char *end = NULL;
	const long long number = strtoll(digits, &end, 10);
	for (size_t i = 0; end != digits && number >= 0 && number <= INT32_MAX && i < QD_COUNT(units); i++)
		if (qd_cib_is_among(*end != '\0' ? end + strspn(end, " ") : "s", units[i].names))
			return number * units[i].ms;
	qd_cib_report(c, QD_CIB_REFUSED, e, "expected a duration such as 20s, found \"%s\"", text);
	return 0;
}

struct qd_xml *qd_cib_resolve(struct qd_cib *c, struct qd_xml *e)
{
	const char *id = qd_xml_get(e, "id-ref", NULL);
	if (id == NULL)
		return e;
	struct qd_xml *target = qd_xml_find(&c->document, id);
	if (qd_xml_is(target, e->name))
		return target;
	qd_cib_report(c, QD_CIB_REFUSED, e, "id-ref: expected the id of such an element, found \"%s\"", id);
	return e;
}

static const char *value_in(struct qd_cib *c, struct qd_xml *set, const char *name)
{
	const char *first = NULL;
	QD_XML_EACH (entry, set, "nvpair") {
		struct qd_xml *pair = qd_cib_resolve(c, entry);
		if (strcmp(qd_xml_get(entry, "name", qd_xml_get(pair, "name", "")), name) != 0)
			continue;
		const char *value = qd_xml_get(pair, "value", "#default");
		if (first == NULL && strcmp(value, "#default") != 0)
			first = value;
	}
	return first;
}

const char *qd_cib_value(struct qd_cib *c, struct qd_xml *e, const char *sets, const char *name,
			 const char *fallback)
{
	int32_t best = INT32_MIN;
	QD_XML_EACH (entry, e, sets) {
		struct qd_xml *set = qd_cib_resolve(c, entry);
		const char *value = value_in(c, set, name);
		int32_t score = qd_cib_score(c, set, qd_xml_get(set, "score", "0"));
		if (strcmp(qd_xml_get(set, "id", ""), "cib-bootstrap-options") == 0)
			score = INT32_MAX;
		if (value != NULL && qd_xml_next(set, "rule", NULL) != NULL)
			qd_cib_report(c, QD_CIB_REFUSED, set, "%s depends on a rule", name);
		if (value != NULL && score == best && strcmp(value, fallback) != 0)
			qd_cib_report(c, QD_CIB_DIFFERS, set,
				      "%s is also in an earlier set, whose value is taken; Pacemaker may "
				      "take this one: remove one",
				      name);
		if (value != NULL && score > best) {
			best = score;
			fallback = value;
		}
	}
	return fallback;
}

const char *qd_cib_meta(struct qd_cib *c, struct qd_xml *e, const char *name, const char *fallback)
{
	return qd_cib_value(c, e, "meta_attributes", name, fallback);
}

const char *qd_cib_property(struct qd_cib *c, const char *name, const char *fallback)
{
	return qd_cib_value(c, c->properties, "cluster_property_set", name, fallback);
}

const char *qd_cib_agent(const struct qd_cib_resource *r, const char *attribute)
{
	return qd_xml_get(r->xml, attribute, qd_xml_get(r->template, attribute, ""));
}

const char *qd_cib_parameter(struct qd_cib *c, const struct qd_cib_resource *r, const char *name,
			     const char *fallback)
{
	for (size_t i = QD_COUNT(r->sources); i-- > 0;)
		fallback = qd_cib_value(c, r->sources[i], "instance_attributes", name, fallback);
	return fallback;
}

const char *qd_cib_inherited(struct qd_cib *c, const struct qd_cib_resource *r, const char *name,
			     const char *fallback)
{
	const struct qd_cib_group *g = &c->groups[r->group];
	struct qd_xml *const weakest_first[] = {c->resource_defaults, g->xml, g->inner, r->template, r->xml};
	for (size_t i = 0; i < QD_COUNT(weakest_first); i++)
		fallback = qd_cib_meta(c, weakest_first[i], name, fallback);
	return fallback;
}
