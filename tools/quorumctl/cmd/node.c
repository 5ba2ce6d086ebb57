/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/quorumctl/api.h"
#include "tools/quorumctl/columns.h"
#include "tools/quorumctl/ctl.h"
#include "tools/quorumctl/lookup.h"
#include "tools/quorumctl/order.h"
#include "conf/value.h"
#include "tools/quorumctl/property.h"

#include <stdio.h>

static struct qd_edit edit;

/* ------------------------------------------------ list */

/* The quorum-api of a release before 0.4.0 tells only the version of its own node, and elsewhere. */
static void complete_versions(const json_t *status)
{
	const json_t *list = json_object_get(status, "nodes");
	for (size_t i = 0; i < json_array_size(list); i++) {
		json_t *n = json_array_get(list, i);
		json_t *own = qd_prop_true(n, "self") ? json_object_get(status, "version") : NULL;
		if (json_object_get(n, "version") == NULL)
			(void)json_object_set(n, "version",
					      own != NULL ? own : json_null()); /* else it is unknown */
	}
}

static void print_node(struct qd_columns *c, const json_t *n)
{
	qd_columns_add(c, QD_CTL_PLAIN, "%3lld ", qd_prop_number(n, "id"));
	qd_columns_add(c, QD_CTL_PLAIN, "%s", qd_prop_text(n, "name"));
	qd_columns_add(c, QD_CTL_PLAIN, "%s", qd_prop_text(n, "state"));
	const char *version = json_string_value(json_object_get(n, "version"));
	qd_columns_add(c, QD_CTL_PLAIN, "%s",
		       version != NULL			? version
		       : qd_prop_is(n, "state", "down") ? "-"
							: "unknown");
	const bool has_votes = json_is_string(json_object_get(n, "state"));
	const char *const marks[][2] = {{"paused", "paused"}, {"owner", "leader"}, {"self", "this node"}};
	if (has_votes)
		qd_columns_add(c, QD_CTL_PLAIN, "weight %lld, vote %lld", qd_prop_number(n, "weight"),
			       qd_prop_number(n, "vote"));
	else
		qd_columns_add(c, QD_CTL_PLAIN, "%s", "");
	const char *separator = has_votes ? ", " : "";
	for (size_t i = 0; i < QD_COUNT(marks); i++) {
		if (!qd_prop_true(n, marks[i][0]))
			continue;
		qd_columns_append(c, separator, marks[i][1]);
		separator = ", ";
	}
}

static int run_list(int argc, char **argv)
{
	bool json = false;
	json_t *s = NULL;
	const int status = qd_api_show(argc, argv, "/v1/status", &json, &s);
	if (status != 0)
		return status;
	complete_versions(s);
	const json_t *list = json_object_get(s, "nodes");
	if (json)
		qd_api_dump(list);
	struct qd_columns columns = QD_COLUMNS(4, 20, 8, 0, 0);
	for (size_t i = 0; !json && i < json_array_size(list); i++)
		print_node(&columns, json_array_get(list, i));
	json_decref(s);
	return qd_columns_print(&columns);
}

/* ------------------------------------------------ add, remove */

enum { ADD_PLACES = 2 + QD_LINKS_MAX };

static int take_addresses(json_t *list, const char *const *texts)
{
	for (; *texts != NULL; texts++) {
		struct qd_address address;
		char text[QD_ADDRESS_TEXT_MAX];
		if (qd_lookup_address("node add", *texts, &address) != 0)
			return QD_CTL_USAGE;
		qd_address_format(&address, text, sizeof(text));
		if (json_array_append_new(list, json_string(text)) != 0)
			return qd_ctl_exit_status(QD_ERR_NOMEM);
	}
	return 0;
}

static int add(const char *name, const char *id_text, const char *const *addresses, const char *weight_text)
{
	uint64_t id = 0;
	uint64_t weight = 1;
	if (name == NULL || id_text == NULL || !qd_value_decimal(id_text, QD_NODE_ID_MAX, &id) ||
	    id < QD_NODE_ID_MIN)
		return QD_CTL_MISUSE(
			"node add: expected a name, an id from 1 to 64 and addresses; see --help");
	if (weight_text != NULL && !qd_value_decimal(weight_text, QD_WEIGHT_MAX, &weight))
		return QD_CTL_MISUSE("node add: --weight: expected a number from 0 to 15, found \"%s\"",
				     weight_text);
	if (!qd_value_is_name(name, QD_CONF_NAME_MAX - 1))
		return QD_CTL_MISUSE(
			"node add: expected a name of 1 to 63 letters, digits, '.', '_' or '-', found \"%s\"",
			name);
	json_t *list = json_array();
	int status = take_addresses(list, addresses);
	if (status == 0)
		status = qd_ctl_order_confirmed(&edit, QD_VERB_NODE_ADD, name,
						json_pack("{s:I,s:O,s:I}", "id", (json_int_t)id, "addresses",
							  list, "weight", (json_int_t)weight));
	json_decref(list);
	return status;
}

static int run_add(int argc, char **argv)
{
	const char *plain[ADD_PLACES + 1] = {NULL};
	const char *weight = NULL;
	struct qd_ctl_option options[ADD_PLACES + 4] = {{"--yes", &edit.yes, NULL},
							{"--json", &edit.json, NULL},
							{"--socket", NULL, &edit.socket},
							{"--weight", NULL, &weight}};
	for (size_t i = 0; i < ADD_PLACES; i++)
		options[4 + i] = (struct qd_ctl_option){NULL, NULL, &plain[i]};
	int status = qd_ctl_options(argc, argv, options, QD_COUNT(options));
	edit.command = "node add";
	if (status == 0)
		status = add(plain[0], plain[1], plain + 2, weight);
	qd_edit_close(&edit);
	return status;
}

static int run_remove(int argc, char **argv)
{
	const char *name = NULL;
	const struct qd_ctl_option options[] = {{NULL, NULL, &name},
						{"--yes", &edit.yes, NULL},
						{"--json", &edit.json, NULL},
						{"--socket", NULL, &edit.socket}};
	int status = qd_ctl_options(argc, argv, options, QD_COUNT(options));
	edit.command = "node remove";
	if (status == 0 && name == NULL)
		status = QD_CTL_MISUSE("node remove: expected the name or id of a node");
	if (status == 0)
		status = qd_ctl_order_confirmed(&edit, QD_VERB_NODE_REMOVE, name, json_object());
	if (status == 0 && !edit.json)
		(void)printf("%s still has the cluster key%s, and could decrypt and send with it. Unless its "
			     "files are destroyed, change the key: quorumctl(8), CHANGING THE KEY%s\n",
			     name, edit.conf.path_count > 0 ? " and the secrets of the quorum disk" : "",
			     edit.conf.path_count > 0 ? "; and the CHAP secrets: on the target, then in each "
							"node's secret_file, restarting one node at a time"
						      : "");
	qd_edit_close(&edit);
	return status;
}

#define EDIT_HELP                                                                                            \
	"  --yes          do not ask\n"                                                                      \
	"  --json         the differences as JSON\n" QD_CTL_SOCKET_HELP                                      \
	"\nExit status: as quorumctl config "                                                                \
	"apply.\n"

static const struct qd_ctl_command commands[] = {
	{"list", run_list, "[--json] [--socket PATH]",
	 "List the nodes of the configuration: id, name, state, running version, weight, present vote.\n\n"
	 "  --json         as JSON, with the links to each\n" QD_CTL_SOCKET_HELP},
	{"add", run_add, "NAME ID ADDRESS ... [--weight N] [--yes] [--json] [--socket PATH]",
	 "Add a node to the configuration: one address on each network, in the order of the networks.\n"
	 "A host name is resolved once, and its address is stored. Then copy the key file and the output of\n"
	 "quorumctl config show --for NAME to the node, and start quorumd there.\n\n"
	 "  --weight N     its votes, 0 to 15 (default 1)\n" EDIT_HELP},
	{"remove", run_remove, "NODE [--yes] [--json] [--socket PATH]",
	 "Remove a node from the configuration. Stop quorumd there first, so that it hands over its "
	 "vote.\n\n" EDIT_HELP},
	{"restart", qd_ctl_node_restart_run, "[NODE] [--json] [--socket PATH]",
	 "Restart quorumd on this or another node, as after an upgrade. Its groups keep running.\n"
	 "Waits until the node is a member again, and checks that no group was disturbed.\n\n"
	 "  --json         the node and its new version as JSON\n" QD_CTL_SOCKET_HELP
	 "\nExit status: 0 done, 1 refused or trouble, 2 no quorum, 66 no such node, 77 only for root.\n"},
	{"pause", qd_ctl_pause_run, "NODE [--drain] [--json] [--socket PATH]",
	 "Pause a node: it gets no new groups, but keeps its vote and the groups that it runs.\n"
	 "The pause survives restarts, until the node is resumed.\n\n"
	 "  --drain        also move its groups to members that are not paused, and wait for that\n"
	 "  --json         the differences as JSON\n" QD_CTL_SOCKET_HELP "\n"
	 "Exit status: as quorumctl config apply; 1 the node is paused, but not all of its groups\n"
	 "could be moved.\n"},
	{"resume", qd_ctl_resume_run, "NODE [--json] [--socket PATH]",
	 "Resume a paused node.\n"
	 "A node that is unfit because it has dropped out too often is fit again at once.\n\n"
	 "  --json         the differences as JSON\n" QD_CTL_SOCKET_HELP "\nExit status: as quorumctl config "
	 "apply.\n"},
};

int qd_ctl_node_run(int argc, char **argv)
{
	return qd_ctl_dispatch("quorumctl node", commands, QD_COUNT(commands), argc, argv);
}
