/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/quorumctl/network/network.h"

#include "tools/quorumctl/api.h"
#include "conf/networks.h"
#include "store/start.h"
#include "control/networks.h"
#include "tools/quorumctl/document.h"
#include "tools/quorumctl/edit.h"
#include "tools/quorumctl/status.h"

#include <jansson.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

enum { LIMIT_MS = 5000, NOT_CONFIGURED = -1 };

static void on_interfaces(void *context, const struct qd_interfaces *now)
{
	*(struct qd_interfaces *)context = *now;
}

int qd_ctl_interfaces_read(struct qd_interfaces *out)
{
	struct qd_loop loop = {0};
	struct qd_interfaces_watch *watch = NULL;
	int rc = qd_loop_open(&loop);
	if (rc == 0)
		rc = qd_interfaces_open(&watch, &loop, on_interfaces, out);
	const struct qd_mono limit = qd_mono_add(qd_clock_now(), qd_span_ms(LIMIT_MS));
	while (rc == 0 && qd_interfaces_list(watch) == NULL) {
		if (qd_mono_reached(qd_clock_now(), limit))
			rc = -ETIMEDOUT;
		if (rc == 0)
			rc = qd_loop_arm(&loop, qd_mono_min(limit, qd_interfaces_deadline(watch)));
		if (rc == 0)
			rc = qd_loop_step(&loop);
		qd_interfaces_tick(watch, qd_clock_now());
	}
	qd_interfaces_close(watch);
	qd_loop_close(&loop);
	return rc;
}

int qd_ctl_interfaces_need(const char *command, struct qd_interfaces *out)
{
	const int rc = qd_ctl_interfaces_read(out);
	if (rc != 0)
		qd_ctl_complain("%s: the kernel does not list its interfaces: %s", command,
				strerrordesc_np(-rc));
	return rc != 0 ? qd_ctl_exit_status(QD_ERR_IO) : 0;
}

/* The number of the configured network that has this address here. */
static int number_of(const struct qd_conf *conf, const struct qd_network *n)
{
	const struct qd_conf_node *self = &conf->nodes[conf->node_id];
	for (uint32_t i = 0; i < self->address_count; i++) {
		if (qd_address_equal(&self->addresses[i], &n->address))
			return (int)i;
	}
	return NOT_CONFIGURED;
}

void qd_ctl_networks_find(const struct qd_conf *conf, const struct qd_interfaces *interfaces,
			  const struct qd_iscsi_routes *iscsi, int family, struct qd_networks *out)
{
	struct qd_networks_config config = qd_control_networks_config(conf);
	config.family = family;
	qd_networks_make(interfaces, &config, out);
	for (struct qd_network *n = out->list; n < out->list + out->count; n++) {
		if (n->role == QD_NETWORK_CLUSTER && number_of(conf, n) == NOT_CONFIGURED &&
		    qd_iscsi_route_over(iscsi, n->interface) != NULL)
			n->role = QD_NETWORK_STORAGE;
		qd_conf_network_overlay(conf, n);
	}
}

bool qd_ctl_same_subnet(void *context, uint32_t network, const struct qd_address *own,
			const struct qd_address *other)
{
	(void)network;
	return qd_networks_same_subnet(context, own, other);
}

/* The other nodes on a configured network: who is near, whose heartbeats are the same_subnet ones. */
static json_t *peers_of(const struct qd_conf *conf, int number, struct qd_networks *networks)
{
	json_t *list = json_array();
	const uint64_t peers = number >= 0 ? conf->members & ~qd_set_of(conf->node_id) : 0;
	for (uint32_t id = qd_set_next(peers, 0); id != 0; id = qd_set_next(peers, id)) {
		const bool near = qd_conf_is_near(conf, id, (uint32_t)number, qd_ctl_same_subnet, networks);
		(void)json_array_append_new(list, json_pack("{s:s,s:s}", "node", conf->nodes[id].name,
							    "subnet", near ? "same" : "cross"));
	}
	return list;
}

static json_t *network_of(const struct qd_conf *conf, const struct qd_network *n,
			  struct qd_networks *networks, const struct qd_iscsi_routes *iscsi)
{
	char address[QD_ADDRESS_TEXT_MAX];
	char prefix[QD_ADDRESS_TEXT_MAX];
	const int number = number_of(conf, n);
	qd_address_format(&n->address, address, sizeof(address));
	qd_address_format(&n->prefix, prefix, sizeof(prefix));
	return json_pack(
		"{s:o,s:s,s:s,s:s,s:s,s:i,s:s,s:i,s:b,s:b,s:b,s:b,s:o}", "network",
		number == NOT_CONFIGURED ? json_null() : json_integer(number), "name", n->name, "interface",
		n->interface, "address", address, "prefix", prefix, "prefix_bits", (int)n->prefix_bits,
		"role", qd_network_role_name(n->role), "metric", (int)n->metric, "up", n->up, "redundant",
		n->redundant, "iscsi", qd_iscsi_route_over(iscsi, n->interface) != NULL, "configured",
		qd_conf_network_with(conf, &n->address) != NULL, "peers", peers_of(conf, number, networks));
}

static void add_family(const struct qd_interfaces *interfaces, const struct qd_conf *conf,
		       const struct qd_iscsi_routes *iscsi, int family, json_t *list)
{
	static struct qd_networks networks;
	qd_ctl_networks_find(conf, interfaces, iscsi, family, &networks);
	for (uint32_t i = 0; i < networks.count; i++)
		(void)json_array_append_new(list, network_of(conf, &networks.list[i], &networks,
							     iscsi)); /* a missing one is seen */
}

static void print_network(const json_t *n)
{
	const json_t *number = json_object_get(n, "network");
	const bool configured_name = json_is_true(json_object_get(n, "configured"));
	char configured[16] = "-";
	if (json_is_integer(number))
		(void)snprintf(configured, sizeof(configured), "%lld", (long long)json_integer_value(number));
	(void)printf("%-3s %-16s %-8s metric %-6lld %s/%lld%s%s%s%s%s\n", configured,
		     json_string_value(json_object_get(n, "name")),
		     json_string_value(json_object_get(n, "role")),
		     (long long)json_integer_value(json_object_get(n, "metric")),
		     json_string_value(json_object_get(n, "address")),
		     (long long)json_integer_value(json_object_get(n, "prefix_bits")),
		     configured_name ? " on " : "", configured_name ? qd_status_text(n, "interface") : "",
		     json_is_true(json_object_get(n, "iscsi")) ? ", iSCSI" : "",
		     json_is_true(json_object_get(n, "up")) ? "" : ", down",
		     json_is_true(json_object_get(n, "redundant")) ? ", redundant" : "");
	const json_t *peers = json_object_get(n, "peers");
	for (size_t i = 0; i < json_array_size(peers); i++) {
		const json_t *p = json_array_get(peers, i);
		(void)printf("      to %s: %s subnet\n", json_string_value(json_object_get(p, "node")),
			     json_string_value(json_object_get(p, "subnet")));
	}
}

int qd_ctl_conf_load(const char *file, bool draft, struct qd_conf *conf)
{
	static struct qd_conf_messages messages;
	struct qd_conf_origin origin = {0};
	const int rc =
		draft ? qd_conf_load(file, conf, &messages) : qd_conf_start(file, conf, &origin, &messages);
	explicit_bzero(&conf->chap, sizeof(conf->chap));
	if (rc == 0)
		free(origin.body.text);
	else
		qd_conf_messages_print(&messages, stderr);
	return qd_ctl_exit_status(rc);
}

/* The configuration in force. Without one the networks are listed as they are found, which is how a cluster begins. */
static int ask(const char *socket, bool json, struct qd_conf *conf)
{
	static struct qd_edit e = {.command = "the configuration"};
	char why[QD_CTL_COMPLAINT_BYTES];
	json_t *s = qd_api_try(socket, "/v1/status", why);
	const json_int_t id = qd_status_number(json_object_get(s, "node"), "id");
	const bool answers = s != NULL;
	const bool has_cluster = json_is_object(json_object_get(s, "quorum"));
	json_decref(s);
	if (!answers && socket != NULL) {
		qd_ctl_complain("network list: %s", why);
		return QD_CTL_UNREACHABLE;
	}
	if (!answers && !json)
		(void)fputs("no quorumd answers: these are as this machine finds them\n", stderr);
	if (!has_cluster || id < QD_NODE_ID_MIN || id > QD_NODE_ID_MAX)
		return 0;
	e.socket = socket;
	if (qd_edit_open(&e, NULL) == 0) {
		*conf = e.conf;
		conf->node_id = (uint32_t)id;
	} else {
		(void)fputs("without it, these are as this machine finds them\n", stderr);
	}
	qd_edit_close(&e);
	return 0;
}

static int run_list(int argc, char **argv)
{
	static struct qd_conf conf;
	static struct qd_interfaces interfaces;
	static struct qd_iscsi_routes iscsi;
	bool json = false;
	const char *file = NULL, *socket = NULL;
	const struct qd_ctl_option options[] = {
		{"--json", &json, NULL}, {"--config", NULL, &file}, {"--socket", NULL, &socket}};
	int status = qd_ctl_options(argc, argv, options, COUNT(options));
	if (status == 0)
		status = file != NULL ? qd_ctl_conf_load(file, true, &conf) : ask(socket, json, &conf);
	if (status == 0)
		status = qd_ctl_interfaces_need("network list", &interfaces);
	if (status != 0)
		return status;
	qd_iscsi_routes_find(&conf, &iscsi);
	json_t *list = json_array();
	if (file == NULL || conf.ipv6 || !conf.has_cluster)
		add_family(&interfaces, &conf, &iscsi, AF_INET6, list);
	if (file == NULL || !conf.ipv6)
		add_family(&interfaces, &conf, &iscsi, AF_INET, list);
	if (!qd_document_clean(list)) { /* an interface may have any name */
		json_decref(list);
		qd_ctl_complain("network list: out of memory");
		return qd_ctl_exit_status(QD_ERR_NOMEM);
	}
	if (json && json_dumpf(list, stdout, JSON_INDENT(2)) == 0)
		(void)fputc('\n', stdout);
	for (size_t i = 0; !json && i < json_array_size(list); i++)
		print_network(json_array_get(list, i));
	json_decref(list);
	return 0;
}

#define EDIT_HELP                                                                                            \
	"  --yes          do not ask\n"                                                                      \
	"  --json         the differences as JSON\n" QD_CTL_SOCKET_HELP                                      \
	"\nExit status: as quorumctl config "                                                                \
	"apply;\n"                                                                                           \
	"66 no such network.\n"

static const struct qd_ctl_command commands[] = {
	{"list", run_list, "[--config FILE] [--json] [--socket PATH]",
	 "List this machine's networks as the cluster sees them: number in the configuration, name, role\n"
	 "(cluster, client, both, storage, none), metric (lower is better), address; and whether the other\n"
	 "nodes are in the same subnet: then heartbeat.same_subnet_* count, else "
	 "heartbeat.cross_subnet_*.\n\n"
	 "  --config FILE  by this configuration, not by the one in force\n"
	 "  --json         as JSON\n" QD_CTL_SOCKET_HELP},
	{"propose", qd_ctl_network_propose_run, "NAME=FILE ... [--json]",
	 "Propose addresses for a new cluster: print the keys nodes and networks, to be read and pasted.\n"
	 "Each FILE holds what quorumctl network list printed as JSON on the machine NAME.\n\n"
	 "  --json         as JSON\n"
	 "\nExit status: 0, 1 the machines share no subnet, 74 a FILE cannot be read, 78 it is no such "
	 "list,\nor its addresses make no valid configuration.\n"},
	{"set", qd_ctl_network_set_run, "NAME KEY=VALUE ... [--yes] [--json] [--socket PATH]",
	 "Give a network a role or a metric: one of quorumctl network list, or a new one with its subnet.\n"
	 "KEY= without a value takes that key away.\n\n"
	 "  subnet=10.1.0.0/24,fd00:1::/64\n"
	 "  role=cluster|client|both|storage|none\n"
	 "  metric=800     1 to 65535; transfers and quorumctl network pick take the lowest\n"
	 "  carries=backup heavy uses, for quorumctl validate\n" EDIT_HELP},
	{"forget", qd_ctl_network_forget_run, "NAME [--yes] [--json] [--socket PATH]",
	 "Take a network out of the key networks: it is as each machine finds it again. No link "
	 "goes.\n\n" EDIT_HELP},
	{"pick", qd_ctl_network_pick_run, "bulk|secondary [NODE] [--config FILE] [--json] [--socket PATH]",
	 "Print an address for heavy traffic between nodes: that of NODE, or this node's. Of the networks\n"
	 "that work now, bulk is the one with the lowest metric, secondary the next (or the same, if "
	 "alone).\n\n"
	 "  --config FILE  this machine's file (default /etc/quorumd/quorumd.yaml)\n"
	 "  --json         as JSON, with the network's name and this node's address there\n"
	 "  --socket PATH  quorum-api's socket (default: $QUORUMD_SOCKET, or that of the file)\n"
	 "\nExit status: 0, 1 no network works, 3 the daemon cannot be reached, 66 no such node.\n"},
};

int qd_ctl_network_run(int argc, char **argv)
{
	return qd_ctl_dispatch("quorumctl network", commands, COUNT(commands), argc, argv);
}
