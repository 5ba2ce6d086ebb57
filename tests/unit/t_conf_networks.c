/* SPDX-License-Identifier: Apache-2.0 */
/* The key `networks`: what is refused, what its roles forbid, its being written anew, and the order of its metrics. */
#include "unit.h"

#include "conf/networks.h"
#include "quorumd/errors.h"

static struct qd_conf conf;
static struct qd_conf other;
static struct qd_conf_messages messages;

#define OWN "cluster: demo\nnode: a\nkey_file: /etc/k\n"
#define ONE OWN "nodes: {a: {id: 1, addresses: [10.1.0.1]}}\n"
#define NETWORKS(text) ONE "networks: {" text "}\n"
#define SERVICE(ip) "groups: {web: {type: 'ocf:quorumd:address', parameters: {ip: '" ip "'}}}\n"
#define SAN "san: {subnet: 10.3.0.0/24, role: storage}"
#define PUBLIC "public: {subnet: [10.1.0.0/24, 'fd00:1::/64'], role: both}"

static int parse(const char *yaml, struct qd_conf *to)
{
	return qd_conf_parse("f", yaml, strlen(yaml), to, &messages);
}

static void refuses(const char *yaml, const char *message)
{
	unit_case("%s", message);
	UNIT_EQUAL(-parse(yaml, &conf), QD_ERR_CONFIG);
	UNIT_EQUAL(messages.count, 1);
	if (!UNIT_OK(strstr(messages.text[0], message) != NULL))
		(void)printf("found: %s\n", messages.text[0]);
}

static void refuses_wrong_entries(void)
{
	refuses(NETWORKS("a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q"),
		"f:5:11: networks: expected a map of 1 to 16 names");
	refuses(NETWORKS("a b: {}"), "networks: expected a name of 1 to 31");
	refuses(NETWORKS("x: 10.1.0.0/24"), "networks.x: expected a map like");
	refuses(NETWORKS("x: {role: both}"),
		"networks.x.subnet: expected a subnet like 10.1.0.0/24, found nothing");
	refuses(NETWORKS("x: {subnet: []}"), "networks.x.subnet: expected a subnet like");
	refuses(NETWORKS("x: {subnet: 10.1.0.0}"), "f:5:24: networks.x.subnet: expected a subnet like");
	refuses(NETWORKS("x: {subnet: 10.1.0.0/33}"), "found \"10.1.0.0/33\"");
	refuses(NETWORKS("x: {subnet: 10.1.0.1/24}"), "expected the first address of the subnet");
	refuses(NETWORKS("x: {subnet: [1.0.0.0/8, 2.0.0.0/8, 3.0.0.0/8, 4.0.0.0/8, 5.0.0.0/8]}"),
		"at most 4");
	refuses(NETWORKS("x: {subnet: 1.0.0.0/8, role: public}"), "x.role: expected cluster, client, both");
	refuses(NETWORKS("x: {subnet: 1.0.0.0/8, metric: 0}"), "x.metric: expected a number from 1 to 65535");
	refuses(NETWORKS("x: {subnet: 1.0.0.0/8, carries: 'a b'}"), "x.carries: expected a name");
	refuses(NETWORKS("x: {subnet: 1.0.0.0/8, metrik: 1}"), "unknown key \"metrik\"");
	refuses(NETWORKS("x: {subnet: 1.0.0.0/8, subnet: 2.0.0.0/8}"), "is on line 5 already");
	refuses(NETWORKS(SAN ", san: {subnet: 1.0.0.0/8}"), "networks.san: this name is on line 5");
	refuses(NETWORKS(SAN ", x: {subnet: 10.2.0.0/15}"), "10.2.0.0/15 overlaps san on line 5");
	refuses(OWN "nodes: {a: 1}\nquorum_disk: {device: /dev/disk/by-id/x}\nnetworks: {" SAN "}\n",
		"networks: needs nodes with addresses");
}

static void says_where_quotes_are_missing(void)
{
	refuses(OWN "nodes: {a: {id: 1, addresses: [::1]}}\n", "needs quotes here, as in [\"::1\"]");
	refuses(OWN "nodes:\n  a:\n    id: 1\n    addresses: [fd00::1, ::2]\n", "needs quotes here");
	refuses(OWN "nodes: {a: {id: 1, addresses: [fd00::]}}\n", "needs quotes here");
	refuses(ONE "witness: {addresses: [[::1]:3343]}\n", "needs quotes here");
	UNIT_EQUAL(parse(OWN "nodes: {a: {id: 1, addresses: [\"::1\"]}}\n", &conf), 0);
}

static void roles_bind_addresses(void)
{
	refuses(NETWORKS("x: {subnet: 10.1.0.0/24, role: storage}"),
		"networks.x.role: expected cluster or both, because node a has 10.1.0.1 there");
	refuses(NETWORKS("x: {subnet: 10.1.0.0/24, role: client}"), "found client");
	refuses(NETWORKS(SAN) SERVICE("10.3.0.7/24"), "f:6:1: groups.web.parameters.ip: expected an address "
						      "of a network for clients, found 10.3.0.7 of "
						      "san, whose role is storage");
	refuses(ONE SERVICE("10.1.0.7") "networks: {x: {subnet: 10.1.0.0/24, role: cluster}}\n",
		"is cluster");
	refuses(NETWORKS(PUBLIC) SERVICE("10.9.0.7"), "10.9.0.7, which is in none of `networks`");
	refuses(NETWORKS(PUBLIC ", x: {subnet: 10.9.0.0/24}") SERVICE("10.9.0.7"), "whose role is not given");
	UNIT_EQUAL(parse(NETWORKS(PUBLIC ", " SAN) SERVICE("fd00:1::7"), &conf), 0);
	UNIT_EQUAL(parse(NETWORKS(SAN) SERVICE("10.9.0.7"), &conf), 0);
	UNIT_EQUAL(parse(NETWORKS("x: {subnet: 10.1.0.0/24, metric: 5}") SERVICE("10.1.0.7"), &conf), 0);
}

static void a_node_keeps_its_address(void)
{
	static const char yaml[] =
		"cluster: demo\nnodes: {a: {id: 1, addresses: [10.1.0.1]}}\n" SERVICE("10.1.0.1");
	const struct qd_conf_text body = {"f", yaml, sizeof(yaml) - 1};
	refuses(ONE SERVICE("10.1.0.1/24"),
		"f:5:1: groups.web.parameters.ip: 10.1.0.1 is the address of node a");
	refuses(OWN SERVICE("fd00:0::1") "nodes: {a: {id: 1, addresses: ['fd01::1', 'fd00::1']}}\n",
		"fd00::1 is the address of node a");
	refuses(ONE "groups: {web: {type: 'ocf:heartbeat:IPaddr2', parameters: {ip: 10.1.0.1}}}\n",
		"is the address of node a");
	UNIT_EQUAL(-qd_conf_parse_cluster(&body, &conf, &messages), QD_ERR_CONFIG);
	/* What is in force must be read to be mended. */
	UNIT_EQUAL(qd_conf_parse_agreed(&body, &conf, &messages), 0);
	UNIT_OK(strstr(messages.warning[0], "is the address of node a") != NULL);
}

static void a_service_address_is_one(void)
{
	static const char yaml[] =
		"cluster: demo\nnodes: {a: {id: 1, addresses: [10.1.0.1]}}\n" SERVICE("10.1.0.300");
	const struct qd_conf_text body = {"f", yaml, sizeof(yaml) - 1};
	refuses(ONE SERVICE("10.1.0.300"), "f:5:1: groups.web.parameters.ip: expected an IP address");
	refuses(ONE SERVICE("10.1.0.30/33"), "found \"10.1.0.30/33\"");
	refuses(ONE SERVICE("fd00:::7"), "found \"fd00:::7\"");
	refuses(ONE SERVICE("www.example.com"), "found \"www.example.com\"");
	UNIT_EQUAL(parse(ONE SERVICE("10.1.0.30/255.255.255.0"), &conf), 0);
	UNIT_EQUAL(qd_conf_parse_agreed(&body, &conf, &messages), 0);
	UNIT_OK(strstr(messages.warning[0], "expected an IP address") != NULL);
}

static void a_padded_address_is_what_the_agent_sets(void)
{
	static const char yaml[] = "cluster: demo\nnodes: {a: {id: 1, addresses: [10.1.0.1]}}\n"
				   "networks: {" SAN "}\n" SERVICE("10.3.0.010");
	refuses(ONE SERVICE("10.1.0.010"), "f:5:1: groups.web.parameters.ip: expected numbers without "
					   "leading zeros, which make them octal, found \"10.1.0.010\"");
	refuses(ONE SERVICE("010.1.0.30"), "octal");
	refuses(ONE SERVICE("10.1.0.30/024"), "octal");
	refuses(ONE SERVICE("fd00::7/064"), "octal");
	UNIT_EQUAL(parse(ONE SERVICE("fd00::0010/64"), &conf), 0);
	UNIT_EQUAL(parse(ONE SERVICE("10.001.000.100"), &conf), 0);
	unit_case("the checks of an address see every spelling");
	refuses(ONE SERVICE("10.001.000.001"), "10.1.0.1 is the address of node a");
	refuses(ONE SERVICE("0xa.1.0.1"), "10.1.0.1 is the address of node a");
	UNIT_EQUAL(parse(NETWORKS(SAN) SERVICE("10.3.0.007"), &conf), 0);
	UNIT_OK(strstr(messages.warning[0], "found 10.3.0.7 of san") != NULL);
	unit_case("a stored configuration opens");
	UNIT_EQUAL(qd_conf_parse_agreed(&(struct qd_conf_text){"f", yaml, strlen(yaml)}, &conf, &messages),
		   0);
	UNIT_EQUAL(messages.warning_count, 2);
}

static void is_written_as_it_was_read(void)
{
	static struct qd_conf_changes changes;
	char text[1024];
	UNIT_EQUAL(parse(NETWORKS(PUBLIC ", b: {carries: [x, y], metric: 7, subnet: 10.4.0.0/16}"), &conf),
		   0);
	UNIT_TEXT(qd_conf_newer_key(&conf), "networks"); /* held back until every node reads it */
	const struct qd_conf_text body = {
		"b", text, qd_cluster_conf_write(&(struct qd_conf_full){&conf, NULL}, text, sizeof(text))};
	UNIT_EQUAL(qd_conf_parse_cluster(&body, &other, &messages), 0);
	UNIT_OK(other.networks.count == 2 &&
		memcmp(&other.networks, &conf.networks, sizeof(conf.networks)) == 0);
	UNIT_EQUAL(parse(ONE, &other), 0);
	UNIT_TEXT(qd_conf_newer_key(&other), "");
	qd_conf_diff(&other, &conf, &changes);
	UNIT_OK(changes.count == 1 && changes.list[0].live);
}

static const char *ranked(const struct qd_networks *found, uint32_t nth)
{
	uint32_t metrics[QD_LINKS_MAX];
	for (uint32_t k = 0; k < conf.network_count; k++)
		metrics[k] = qd_conf_network_of_link(&conf, found, k).metric;
	return found->list[qd_networks_rank(metrics, conf.network_count, nth)].name;
}

/* The reference's example: five networks as they are found, and with the metrics that its administrator sets. */
static void metrics_order_the_worked_example(void)
{
#define FIVE OWN "nodes: {a: {id: 1, addresses: [10.0.0.1, 10.0.1.1, 10.0.2.1, 10.0.3.1, 10.0.4.1]}}\n"
	static struct qd_networks found = {.count = 5,
					   .list = {{.name = "iSCSI", .metric = 1000},
						    {.name = "Backup", .metric = 1100},
						    {.name = "Host", .metric = 10000},
						    {.name = "CSV", .metric = 1200},
						    {.name = "LM", .metric = 1300}}};
	static const char *const before[] = {"iSCSI", "Backup", "CSV", "LM", "Host"};
	static const char *const after[] = {"CSV", "LM", "Backup", "iSCSI", "Host"};
	UNIT_EQUAL(parse(FIVE, &conf), 0);
	for (uint32_t k = 0; k < found.count; k++)
		found.list[k].address = conf.nodes[1].addresses[k];
	for (uint32_t nth = 0; nth < found.count; nth++)
		UNIT_TEXT(ranked(&found, nth), before[nth]);
	UNIT_EQUAL(
		parse(FIVE
		      "networks:\n  iSCSI: {subnet: 10.0.0.0/24, metric: 1100}\n"
		      "  Backup: {subnet: 10.0.1.0/24, metric: 1000}\n"
		      "  CSV: {subnet: 10.0.3.0/24, metric: 800}\n  LM: {subnet: 10.0.4.0/24, metric: 900}\n",
		      &conf),
		0);
	for (uint32_t nth = 0; nth < found.count; nth++)
		UNIT_TEXT(ranked(&found, nth), after[nth]);
	const uint32_t ties[] = {0, 7, 0, 7};
	const uint32_t order[] = {1, 3, 0, 2};
	for (uint32_t nth = 0; nth < 4; nth++)
		UNIT_EQUAL(qd_networks_rank(ties, 4, nth), order[nth]);
}

static const struct unit_test TESTS[] = {
	{"wrong entries are refused, with their place", refuses_wrong_entries},
	{"an IPv6 address without quotes is named as that", says_where_quotes_are_missing},
	{"roles say where nodes and services may have addresses", roles_bind_addresses},
	{"no service gets the address of a node", a_node_keeps_its_address},
	{"a service address that is none is refused, unless it is in force", a_service_address_is_one},
	{"an address with leading zeros is checked as its agent reads it",
	 a_padded_address_is_what_the_agent_sets},
	{"it is written as it was read, and is a newer key", is_written_as_it_was_read},
	{"metrics order the networks of the worked example", metrics_order_the_worked_example},
};

int main(void)
{
	return unit_run("t_conf_networks", TESTS, UNIT_COUNT(TESTS));
}
