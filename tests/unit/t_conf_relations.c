/* SPDX-License-Identifier: Apache-2.0 */
/* What groups are to each other, as the configuration says it. */
#include "unit.h"

#include "conf/groups.h"
#include "quorumd/errors.h"

#define HEAD "cluster: demo\nnode: alpha\nkey_file: /k\nnodes:\n  alpha: {id: 1, addresses: [10.0.0.1]}\n"

static struct qd_conf conf;
static struct qd_conf_messages messages;

static int parse(const char *groups, struct qd_table **table)
{
	char yaml[4096];
	(void)snprintf(yaml, sizeof(yaml), "%s%s", HEAD, groups);
	const struct qd_conf_text text = {"f", yaml, strlen(yaml)};
	*table = NULL;
	const int status = qd_conf_parse("f", yaml, strlen(yaml), &conf, &messages);
	return status != 0 ? status : qd_conf_groups(&text, &conf, table, &messages);
}

static void takes_priorities(void)
{
	struct qd_table *t = NULL;
	UNIT_EQUAL(parse("groups:\n  a: {script: /a, priority: HIGH}\n  b: {script: /b, priority: low}\n"
			 "  c: {script: /c}\n  d: {script: /d, priority: 17}\n",
			 &t),
		   0);
	static const uint32_t expected[] = {3000, 1000, 2000, 17};
	for (uint32_t i = 0; t != NULL && i < 4; i++)
		UNIT_EQUAL(qd_table_groups(t)[i].priority, expected[i]);
	free(t);
}

static void takes_groups_that_are_apart(void)
{
	struct qd_table *t = NULL;
	UNIT_EQUAL(parse("groups:\n  a: {script: /a, apart: [c, b]}\n  b: {script: /b, apart: c}\n"
			 "  c: {script: /c}\n",
			 &t),
		   0);
	for (uint32_t i = 0; t != NULL && i < 3; i++) {
		UNIT_EQUAL(qd_groups_set_has(&qd_table_groups(t)[i].apart, 0), 0);
		UNIT_EQUAL(qd_groups_set_has(&qd_table_groups(t)[i].apart, 1), i == 0);
		UNIT_EQUAL(qd_groups_set_has(&qd_table_groups(t)[i].apart, 2), i < 2);
	}
	free(t);
}

static void refuses(const char *groups, const char *message)
{
	struct qd_table *t = NULL;
	unit_case("%.100s", groups);
	UNIT_EQUAL(-parse(groups, &t), QD_ERR_CONFIG);
	UNIT_TEXT(messages.text[0], message);
	free(t);
}

static void refuses_what_names_no_other_group(void)
{
	refuses("groups:\n  a: {script: /a, priority: urgent}\n",
		"f:7:29: groups.a.priority: expected high, medium, low, or a number from 1 to 9999, found "
		"\"urgent\"");
	refuses("groups:\n  a: {script: /a, priority: 0}\n",
		"f:7:29: groups.a.priority: expected 1 or more, found 0; a group that is started only by "
		"hand has `wanted: offline`");
	refuses("groups:\n  a: {script: /a, apart: [b, d]}\n  b: {script: /b}\n  c: {script: /c}\n",
		"f:7:30: groups.a.apart: expected the name of another group, found \"d\"; there is b, c");
	refuses("groups:\n  a: {script: /a, apart: a}\n",
		"f:7:26: groups.a.apart: expected the name of another group, found \"a\"; there is none");
	refuses("groups:\n  a: {script: /a, apart: [b, b]}\n  b: {script: /b}\n",
		"f:7:30: groups.a.apart: b is listed already; remove one");
	refuses("groups:\n  a: {script: /a, apart: {b: 1}}\n  b: {script: /b}\n",
		"f:7:26: groups.a.apart: expected a list of names of other groups, found a map");
	refuses("groups:\n  a:\n    resources:\n      r: {script: /a, apart: b}\n  b: {script: /b}\n",
		"f:9:23: groups.a.resources.r.apart: is a setting of the group; write it beside `resources`");
}

static void refuses_classes_and_seeds(void)
{
#define CLASSES "groups.a.anti_affinity_class_names: "
#define NAMES "expected a list of at most 8 names of 1 to 63 letters, digits, '.', '_' or '-', found "
	refuses("groups:\n  a: {script: /a, anti_affinity_class_names: [x, 'y z']}\n",
		"f:7:50: " CLASSES NAMES "\"y z\"");
	refuses("groups:\n  a: {script: /a, anti_affinity_class_names: {x: 1}}\n",
		"f:7:46: " CLASSES NAMES "a map");
	refuses("groups:\n  a: {script: /a, anti_affinity_class_names: [a, b, c, d, e, f, g, h, i]}\n",
		"f:7:46: " CLASSES NAMES "a list");
	refuses("groups:\n  a: {script: /a, anti_affinity_class_names: [x, x]}\n",
		"f:7:50: " CLASSES "x is listed already; remove one");
	refuses("groups:\n  a: {script: /a, random_seed: 0}\n",
		"f:7:32: groups.a.random_seed: expected a number from 1 to 4294967295, found \"0\"");
	refuses("groups:\n  a: {script: /a, random_seed: 4294967296}\n",
		"f:7:32: groups.a.random_seed: expected a number from 1 to 4294967295, found \"4294967296\"");
}

static void refuses_circles(void)
{
	refuses("groups:\n  a: {script: /a, after: [b]}\n  b: {script: /b, after: a}\n",
		"f:7:26: groups.a.after: expected an order, found a cycle: a after b after a; remove one of "
		"these");
	/* what only waits for the circle is not in it */
	refuses("groups:\n  x: {script: /x, after: b}\n  c: {script: /c, after: d}\n  b: {script: /b, after: "
		"[e, "
		"c]}\n  d: {script: /d, after: b}\n  e: {script: /e}\n",
		"f:8:26: groups.c.after: expected an order, found a cycle: c after d after b after c; remove "
		"one of these");
	struct qd_table *t = NULL;
	UNIT_EQUAL(
		parse("groups:\n  a: {script: /a, after: [b, c]}\n  b: {script: /b, after: c}\n  c: {script: "
		      "/c}\n",
		      &t),
		0);
	for (uint32_t i = 0; t != NULL && i < 3; i++)
		UNIT_EQUAL(qd_table_is_used(t, &qd_table_groups(t)[i]), i > 0);
	free(t);
}

static void refuses_contradictions(void)
{
	refuses("groups:\n  a: {script: /a, together: b}\n  b: {script: /b, together: c}\n  c: {script: /c, "
		"apart: a}\n",
		"f:9:26: groups.c.apart: a must also be together with it; remove one of these");
}

static void names_the_obstacle_to_a_start_at_the_challenge(void)
{
#define DB "groups:\n  db:\n    start_at: challenge\n    resources:\n"
#define DISK "      disk: {type: 'ocf:quorumd:disk', parameters: {wwid: naa.1}}\n"
#define SERVER "      server: {command: /s, needs: disk}\n"
#define BECAUSE "f:8:15: groups.db.start_at: expected wait, because "
	refuses(DB "      server: {command: /s}\n",
		BECAUSE "the group has no ocf:quorumd:disk; remove this key, or add a disk that each "
			"resource other than an address needs");
	refuses(DB DISK SERVER "      indirect: {command: /i, needs: server}\n"
			       "      ip: {type: 'ocf:quorumd:address', parameters: {ip: 10.0.0.9}}\n"
			       "      spare: {command: /p, wanted: offline}\n"
			       "      cache: {command: /c}\n",
		BECAUSE "cache does not need an ocf:quorumd:disk; remove this key, or name a disk in its "
			"`needs`");
	refuses(DB DISK SERVER "    after: web\n  idle: {script: /i}\n  web: {script: /w}\n",
		BECAUSE "groups.db.after names web; remove this key, or that constraint");
	refuses(DB DISK SERVER "  web: {script: /w, after: db}\n",
		BECAUSE "groups.web.after names db; remove this key, or that constraint");
	refuses(DB DISK SERVER "  web: {script: /w, apart: db}\n",
		BECAUSE "groups.web.apart names db; remove this key, or that constraint");
	refuses(DB DISK SERVER "  web: {script: /w, together: db}\n",
		BECAUSE "groups.web.together names db; remove this key, or that constraint");
	refuses(DB DISK SERVER "  web: {script: /w, mode: farm, after: db}\n",
		BECAUSE "groups.web.after names db; remove this key, or that constraint");
}

static const struct unit_test TESTS[] = {
	{"what is no class, or no seed, is refused", refuses_classes_and_seeds},
	{"a priority is a word or a number", takes_priorities},
	{"groups that must not share a node", takes_groups_that_are_apart},
	{"groups that wait for each other are refused", refuses_circles},
	{"groups that are together are not apart", refuses_contradictions},
	{"what keeps a group from starting at the challenge is named",
	 names_the_obstacle_to_a_start_at_the_challenge},
	{"what names no other group is refused, with the place and the mend",
	 refuses_what_names_no_other_group},
};

int main(void)
{
	return unit_run("t_conf_relations", TESTS, UNIT_COUNT(TESTS));
}
