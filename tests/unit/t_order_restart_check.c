/* SPDX-License-Identifier: Apache-2.0 */
/* What stops "cluster restart" after the restart of node a. */
#include "unit.h"

#include "order/restart_check.h"

#include <string.h>

/* Both are JSON with ' for ". */
static json_t *merged(const char *usual, const char *other)
{
	char text[512];
	(void)snprintf(text, sizeof(text), "{%s%s%s}", usual, other != NULL ? "," : "",
		       other != NULL ? other : "");
	for (char *at = text; (at = strchr(at, '\'')) != NULL;)
		*at = '"';
	json_t *value = json_loads(text, 0, NULL);
	UNIT_OK(value != NULL);
	return value;
}

static struct qd_sight sight(const char *a, const char *b, const char *group)
{
	return (struct qd_sight){
		json_pack("{s:{s:b},s:[o,o]}", "quorum", "quorate", true, "nodes",
			  merged("'name':'a','member':true,'has_vote':true,'version':'1','incarnation':2", a),
			  merged("'name':'b','member':true,'incarnation':1", b)),
		json_pack("{s:[o]}", "groups",
			  merged("'name':'db','state':'online','node':'a','token':1,'since_unix_ms':10",
				 group))};
}

#define PARTIAL "'state':'partial online'"
#define FAILED_AT(ms) "'failures':[{'count':1,'unix_ms':" #ms "}]"
#define INTERRUPTED "group db did not keep running on a"

static void verdicts(void)
{
	static const struct {
		const char *why; /* "": it goes on */
		bool waits;
		const char *a, *b, *group, *old_group;
	} cases[] = {
		{.why = ""},
		{"a has not joined again", true, .a = "'rejoining':true"},
		{"a is unfit now (flaps)", .a = "'unfit':'flaps'"},
		{"b is leaving", true, .b = "'state':'leaving'"},
		{"b is down", true, .b = "'state':'down'"},
		{"b misses heartbeats", true, .b = "'links':[{'up':true,'missed':1},{'up':false}]"},
		{"", .b = "'links':[{'up':true,'missed':3},{'up':true,'missed':0}]"},
		{"b is no longer a member", .b = "'state':'down','member':false"},
		{"group db is unknown", true, .group = "'state':'unknown'", .old_group = PARTIAL},
		{"", .group = PARTIAL, .old_group = PARTIAL},
		{"", .group = "'state':'offline pending','pending':true,'left_alone':true",
		 .old_group = PARTIAL ",'left_alone':true"},
		{"", .old_group = PARTIAL},
		{INTERRUPTED, .group = PARTIAL},
		{INTERRUPTED, .group = PARTIAL ",'node':'b'", .old_group = PARTIAL},
		{INTERRUPTED, .group = "'token':2"},
		{"", .group = "'token':2,'left_alone':true"},
		{INTERRUPTED, .group = FAILED_AT(11)},
		{"", .group = FAILED_AT(9)},
		{"", .group = FAILED_AT(11), .old_group = FAILED_AT(11)},
	};
	for (size_t i = 0; i < UNIT_COUNT(cases); i++) {
		const struct qd_sight before = sight("'incarnation':1", NULL, cases[i].old_group);
		const struct qd_sight after = sight(cases[i].a, cases[i].b, cases[i].group);
		char why[QD_VERB_WHY_MAX] = "";
		unit_case("%zu", i);
		UNIT_EQUAL(qd_restart_is_settled(&after, "a", &before, why), !cases[i].waits);
		if (!cases[i].waits)
			UNIT_EQUAL(qd_restart_is_unharmed(&before, &after, why), cases[i].why[0] == '\0');
		UNIT_TEXT(why, cases[i].why);
		json_decref(before.status);
		json_decref(before.groups);
		json_decref(after.status);
		json_decref(after.groups);
	}
}

static enum qd_restart_step step(struct qd_restart_wait *w, int64_t at_ms, bool is_answered, const char *why)
{
	const struct qd_sight s = {.groups = is_answered ? json_null() : NULL};
	return qd_restart_wait_step(w, &s, why, qd_mono_add(QD_MONO_ZERO, qd_span_ms(at_ms)));
}

static void reports(void)
{
	struct qd_restart_wait w;
	qd_restart_wait_begin(&w, false, QD_MONO_ZERO);
	UNIT_EQUAL(step(&w, 2999, true, "one"), QD_RESTART_WAIT);
	UNIT_EQUAL(step(&w, 3000, true, "one"), QD_RESTART_REPORT);
	UNIT_EQUAL(step(&w, 5999, true, "two"), QD_RESTART_WAIT);
	UNIT_EQUAL(step(&w, 6000, true, "two"), QD_RESTART_REPORT);
	UNIT_EQUAL(step(&w, 59999, true, "two"), QD_RESTART_WAIT);
	UNIT_EQUAL(step(&w, 60000, true, "two"), QD_RESTART_GIVE_UP);
}

static void silence(void)
{
	for (int is_ordered = 0; is_ordered <= 1; is_ordered++) {
		struct qd_restart_wait w;
		qd_restart_wait_begin(&w, is_ordered, QD_MONO_ZERO);
		UNIT_EQUAL(step(&w, 1000, true, "one"), QD_RESTART_WAIT);
		UNIT_EQUAL(step(&w, 5999, false, "gone"), QD_RESTART_REPORT);
		UNIT_EQUAL(step(&w, 6000, false, "gone"), is_ordered ? QD_RESTART_WAIT : QD_RESTART_GIVE_UP);
		UNIT_EQUAL(step(&w, 60000, false, "gone"), QD_RESTART_GIVE_UP);
	}
}

static const struct unit_test TESTS[] = {
	{"a restart waits for what is under way, and stops at what has gone wrong since it began", verdicts},
	{"a wait of up to a minute reports each lasting reason once", reports},
	{"only after the order does it wait long for a quorumd that does not answer", silence},
};

int main(void)
{
	return unit_run("t_order_restart_check", TESTS, UNIT_COUNT(TESTS));
}
