/* SPDX-License-Identifier: Apache-2.0 */
/* `mode: farm`: what is refused, the instances that are made, and that it is written as it was read. */
#include "unit.h"

#include "conf/cluster_conf.h"
#include "conf/groups.h"
#include "quorumd/errors.h"

#define HEAD                                                                                                 \
	"cluster: demo\nnodes:\n  alpha: {id: 1, addresses: [10.0.0.1]}\n"                                   \
	"  beta: {id: 2, addresses: [10.0.0.2]}\n  gamma: {id: 5, addresses: [10.0.0.3]}\n"

enum { TEXT_BYTES = 16384 };

static struct qd_conf conf;
static struct qd_conf_messages messages;
static struct qd_table *table;

static int parse_body(const char *yaml)
{
	const struct qd_conf_text text = {"f", yaml, strlen(yaml)};
	free(table);
	table = NULL;
	const int status = qd_conf_parse_cluster(&text, &conf, &messages);
	return status != 0 ? status : qd_conf_groups(&text, &conf, &table, &messages);
}

static int parse(const char *groups)
{
	static char yaml[2 * TEXT_BYTES];
	(void)snprintf(yaml, sizeof(yaml), "%sgroups:\n%s", HEAD, groups);
	return parse_body(yaml);
}

static void takes(const char *groups)
{
	if (parse(groups) == 0)
		return;
	(void)printf("FAIL %s\n%s", messages.text[0], groups);
	exit(EXIT_FAILURE);
}

static void refuses(const char *groups, const char *message)
{
	unit_case("%.100s", groups);
	UNIT_EQUAL(-parse(groups), QD_ERR_CONFIG);
	UNIT_TEXT(messages.text[0], message);
}

static void refuses_keys(void)
{
	refuses("  a: {script: /a, mode: all}\n",
		"f:7:25: groups.a.mode: expected failover or farm, found \"all\"");
	refuses("  a: {script: /a, mode: farm, preferred_owners: beta}\n",
		"f:7:31: groups.a.preferred_owners: chooses a node, and a farm runs on all of its owners; "
		"remove this key, or `mode: farm`");
	refuses("  a: {script: /a, mode: farm, owners: alpha}\n  b: {script: /b, after: a, owners: beta}\n",
		"f:8:26: groups.b.after: expected a farm that shares an owner with this group, found a; "
		"change `owners`");
	refuses("  a: {script: /a, mode: farm, owners: alpha, maintenance: [beta]}\n",
		"f:7:60: groups.a.maintenance: beta is not among the owners; end its maintenance first");
	refuses("  a: {script: /a, mode: farm, maintenance: [beta, ending 2]}\n",
		"f:7:51: groups.a.maintenance: beta is listed already; remove one");
	refuses("  a: {script: /a, maintenance: [beta]}\n",
		"f:7:32: groups.a.maintenance: expected a name or an id of `nodes`, or ending and that; of a "
		"farm a list of these, found a list");
}

static void refuses_what_one_node_may_have(void)
{
	refuses("  a:\n    mode: farm\n    resources:\n      s: {script: /s}\n"
		"      d: {type: 'ocf:quorumd:disk', parameters: {wwid: x}}\n",
		"f:11:1: groups.a: resource d: expected what all nodes of a farm may have at once, found a "
		"data disk (ocf:quorumd:disk); put it into a group of its own, which this one may run "
		"`after`");
	static const char *const agents[] = {"quorumd:filesystem", "quorumd:address", "quorumd:dns",
					     "heartbeat:IPaddr2", "heartbeat:Filesystem"};
	for (size_t i = 0; i < UNIT_COUNT(agents); i++) {
		char text[256];
		(void)snprintf(text, sizeof(text),
			       "  a: {mode: farm, type: 'ocf:%s', parameters: {fstype: xfs}}\n", agents[i]);
		unit_case("%s", agents[i]);
		UNIT_EQUAL(-parse(text), QD_ERR_CONFIG);
		UNIT_OK(strstr(messages.text[0], "f:7:1: groups.a: resource a: expected what all nodes") !=
			NULL);
	}
	takes("  a: {mode: farm, type: 'ocf:heartbeat:Filesystem', parameters: {fstype: nfs4}}\n");
}

static void keeps_the_limits(void)
{
	static char text[TEXT_BYTES];
	size_t len = (size_t)snprintf(text, sizeof(text), "  one: {script: /s}\n");
	for (uint32_t i = 0; i < 85; i++)
		len += (size_t)snprintf(text + len, sizeof(text) - len, "  g%u: {script: /s, mode: farm}\n",
					i);
	takes(text);
	UNIT_EQUAL(table->group_count, QD_GROUPS_MAX);
	(void)snprintf(text + len, sizeof(text) - len, "  two: {script: /s}\n");
	refuses(text,
		"f:92:27: groups.g84.mode: expected at most 256 groups, with a farm counted once for each "
		"of its owners, found 257; name fewer `owners`, or put farms together");
	(void)snprintf(text, sizeof(text), "  %058d: {script: /s, mode: farm, owners: beta}\n", 0);
	takes(text);
	(void)snprintf(text, sizeof(text), "  %058d: {script: /s, mode: farm}\n", 0);
	UNIT_EQUAL(-parse(text), QD_ERR_CONFIG);
	UNIT_OK(strstr(messages.text[0], "found more for node alpha; shorten one of the names") != NULL);
}

static const char mixed[] =
	"  db: {script: /d, apart: tape}\n"
	"  web: {script: /w, mode: farm, after: [db, tape], maintenance: [alpha, ending gamma]}\n"
	"  tape: {script: /t}\n"
	"  dns: {script: /n, mode: farm, owners: [gamma, beta]}\n";

static void makes_an_instance_for_each_owner(void)
{
	static const char *const names[] = {"db",   "web@alpha", "web@beta", "web@gamma",
					    "tape", "dns@beta",	 "dns@gamma"};
	static const uint32_t nodes[] = {0, 1, 2, 5, 0, 2, 5};
	takes(mixed);
	const struct qd_table_group *g = qd_table_groups(table);
	UNIT_EQUAL(table->group_count, UNIT_COUNT(names));
	UNIT_EQUAL(table->resource_count, 4);
	for (uint32_t i = 0; i < table->group_count && i < UNIT_COUNT(names); i++) {
		unit_case("%s", names[i]);
		UNIT_TEXT(qd_table_text(table, g[i].name), names[i]);
		UNIT_EQUAL(g[i].id, qd_group_id(names[i]));
		UNIT_OK(qd_table_owners(&g[i]) == (nodes[i] != 0 ? qd_set_of(nodes[i]) : qd_set_all()));
		UNIT_EQUAL(g[i].after.bits[0], i >= 1 && i <= 3 ? 0x11 : 0);
		UNIT_EQUAL(g[i].apart.bits[0], i == 0 ? 0x10 : 0);
		UNIT_EQUAL(g[i].maintenance, i == 1 || i == 3 ? nodes[i] : 0);
		UNIT_EQUAL(g[i].maintenance_ends, i == 3);
	}
}

static void is_written_as_one_group(void)
{
	static char text[TEXT_BYTES];
	takes(mixed);
	const uint64_t digest = conf.groups_digest;
	text[qd_cluster_conf_write(&(struct qd_conf_full){&conf, table}, text, sizeof(text) - 1)] = '\0';
	UNIT_TEXT(strstr(text, "groups:"),
		  "groups:\n  db:\n    apart: [tape]\n    script: \"/d\"\n"
		  "  web:\n    mode: farm\n    after: [db, tape]\n    maintenance: [alpha, ending gamma]\n   "
		  " script: \"/w\"\n"
		  "  tape:\n    script: \"/t\"\n"
		  "  dns:\n    owners: [beta, gamma]\n    mode: farm\n    script: \"/n\"\n");
	UNIT_EQUAL(parse_body(text), 0);
	UNIT_OK(conf.groups_digest == digest);
}

static void keeps_previous_resources(void)
{
	static const struct {
		const char *keys, *scripts[3];
	} cases[] = {
		{"previous_on: [beta, 5], previous_resources: {s: {script: /1}}", {"/3", "/1", "/1"}},
		{"previous_on: alpha, previous_resources: {s: {script: /1}}", {"/1", "/3", "/3"}},
		{"previous_on: [gamma, alpha], previous_resources: [{s: {script: /1}}, {s: {script: /2}}]",
		 {"/2", "/3", "/1"}},
	};
	static char text[TEXT_BYTES];
	for (size_t i = 0; i < UNIT_COUNT(cases); i++) {
		unit_case("%s", cases[i].keys);
		(void)snprintf(text, sizeof(text),
			       "  a: {mode: farm, script: /3, maintenance: [alpha], %s}\n", cases[i].keys);
		takes(text);
		text[qd_cluster_conf_write(&(struct qd_conf_full){&conf, table}, text, sizeof(text) - 1)] =
			'\0';
		UNIT_OK(strstr(text, "\n    script: \"/3\"\n") != NULL);
		takes(strstr(text, "  a:\n"));
		UNIT_EQUAL(qd_table_groups(table)[0].maintenance, 1);
		for (size_t k = 0; k < 3; k++)
			UNIT_TEXT(qd_table_text(
					  table,
					  qd_table_resources(table)[qd_table_groups(table)[k].first].agent),
				  cases[i].scripts[k]);
	}
}

static void refuses_resources_of_no_instance(void)
{
#define FARM "  a: {mode: farm, script: /a, previous_resources: [{s: {script: /s}}],\n      previous_on: "
#define EXPECTED                                                                                             \
	"groups.a.previous_on: expected a list of names or ids of `owners`, each once, and not all of them"
	refuses(FARM "[1, 2, 5]}\n", "f:8:27: " EXPECTED ", found \"5\"");
	refuses(FARM "[1, 1]}\n", "f:8:24: " EXPECTED ", found \"1\"");
	refuses(FARM "[1, 2]}\n", "f:7:51: groups.a.previous_resources: expected as many entries as "
				  "previous_on has (2), found 1");
}

static void after_a_farm_names_its_instances(void)
{
	static char text[TEXT_BYTES];
	takes("  a: {script: /a, after: [b, c]}\n  b: {script: /b, mode: farm}\n  c: {script: /c}\n");
	UNIT_EQUAL(qd_table_groups(table)[0].after.bits[0], 0x1e);
	text[qd_cluster_conf_write(&(struct qd_conf_full){&conf, table}, text, sizeof(text) - 1)] = '\0';
	UNIT_OK(strstr(text, "    after: [b, c]\n") != NULL);
}

/* Nodes compare it. These are what a build without the key makes. */
static void other_groups_keep_their_digest(void)
{
	takes("  a: {script: /a, mode: failover}\n");
	UNIT_OK(conf.groups_digest == UINT64_C(0xd4fe4f98dbe0abaa));
	takes("  a: {script: /a, random_seed: 7}\n");
	UNIT_OK(conf.groups_digest == UINT64_C(0xdf7c89e66006c3f9));
}

static const struct unit_test TESTS[] = {
	{"keys that make no sense of a farm are refused", refuses_keys},
	{"so is what only one node may have", refuses_what_one_node_may_have},
	{"instances count as groups, and their names as names", keeps_the_limits},
	{"there is an instance for each owner, and relations follow", makes_an_instance_for_each_owner},
	{"a farm is written as one group", is_written_as_one_group},
	{"any node may keep previous resources, each its own", keeps_previous_resources},
	{"previous_on and previous_resources must fit", refuses_resources_of_no_instance},
	{"after a farm names all its instances, and is written as one name",
	 after_a_farm_names_its_instances},
	{"configurations without a farm keep their digest", other_groups_keep_their_digest},
};

int main(void)
{
	const int status = unit_run("t_conf_farm", TESTS, UNIT_COUNT(TESTS));
	free(table);
	return status;
}
