/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/quorumctl/api.h"
#include "tools/quorumctl/columns.h"
#include "tools/quorumctl/ctl.h"
#include "tools/quorumctl/lookup.h"
#include "tools/quorumctl/order.h"
#include "tools/quorumctl/status.h"
#include "conf/value.h"

#include <stdio.h>

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

static struct qd_edit edit;

/* ------------------------------------------------ list */

static void print_node(struct qd_columns *c, const json_t *n)
{
	qd_columns_add(c, QD_CTL_PLAIN, "%3lld ", (long long)qd_status_number(n, "id"));
	qd_columns_add(c, QD_CTL_PLAIN, "%s", qd_status_text(n, "name"));
	qd_columns_add(c, QD_CTL_PLAIN, "%s", qd_status_text(n, "state"));
	const bool has_votes = json_is_string(json_object_get(n, "state"));
	const char *const marks[][2] = {{"paused", "paused"}, {"owner", "leads"}, {"self", "this node"}};
	if (has_votes)
		qd_columns_add(c, QD_CTL_PLAIN, "weight %lld, vote %lld",
			       (long long)qd_status_number(n, "weight"),
			       (long long)qd_status_number(n, "vote"));
	else
		qd_columns_add(c, QD_CTL_PLAIN, "%s", "");
	const char *separator = has_votes ? ", " : "";
	for (size_t i = 0; i < COUNT(marks); i++) {
		if (!json_is_true(json_object_get(n, marks[i][0])))
			continue;
		qd_columns_append(c, separator, marks[i][1]);
		separator = ", ";
	}
}

static int run_list(int argc, char **argv)
{
	static const unsigned widths[] = {4, 20, 8, 0};
	struct qd_columns columns;
	bool json = false;
	json_t *s = NULL;
	const int status = qd_api_show(argc, argv, "/v1/status", &json, &s);
	if (status != 0)
		return status;
	const json_t *list = json_object_get(s, "nodes");
	if (json)
		qd_api_dump(list);
	qd_columns_init(&columns, widths, COUNT(widths));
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
	    id < QD_NODE_ID_MIN) {
		qd_ctl_complain("node add: expected a name, an id from 1 to 64 and addresses; see --help");
		return QD_CTL_USAGE;
	}
	if (weight_text != NULL && !qd_value_decimal(weight_text, QD_WEIGHT_MAX, &weight)) {
		qd_ctl_complain("node add: --weight: expected a number from 0 to 15, found \"%s\"",
				weight_text);
		return QD_CTL_USAGE;
	}
	if (!qd_value_is_name(name, QD_CONF_NAME_MAX - 1)) {
		qd_ctl_complain(
			"node add: expected a name of 1 to 63 letters, digits, '.', '_' or '-', found \"%s\"",
			name);
		return QD_CTL_USAGE;
	}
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
	int status = qd_ctl_options(argc, argv, options, COUNT(options));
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
	int status = qd_ctl_options(argc, argv, options, COUNT(options));
	edit.command = "node remove";
	if (status == 0 && name == NULL) {
		qd_ctl_complain("node remove: expected a name or an id of the configuration");
		status = QD_CTL_USAGE;
	}
	if (status == 0)
		status = qd_ctl_order_confirmed(&edit, QD_VERB_NODE_REMOVE, name, json_object());
	if (status == 0 && !edit.json)
		(void)printf("%s still has the cluster's key%s, and could decrypt and send with it. Unless "
			     "its files are "
			     "destroyed, change the key: quorumctl(8), CHANGING THE KEY%s\n",
			     name, edit.conf.path_count > 0 ? " and the secrets of the quorum disk" : "",
			     edit.conf.path_count > 0
				     ? "; and the CHAP secrets: on the target, then in each node's "
				       "secret_file, one node after the other with a restart"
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
	 "List the nodes of the configuration: id, name, state, weight, present vote.\n\n"
	 "  --json         as JSON, with the links to each\n" QD_CTL_SOCKET_HELP},
	{"add", run_add, "NAME ID ADDRESS ... [--weight N] [--yes] [--json] [--socket PATH]",
	 "Add a node to the configuration: one address on each network, in the order of the networks.\n"
	 "A host name in its place is looked up once, and its address is written.\n"
	 "Then bring the key file and what quorumctl config show --for NAME prints to it, and start quorumd "
	 "there.\n\n"
	 "  --weight N     its votes, 0 to 15 (default 1)\n" EDIT_HELP},
	{"remove", run_remove, "NODE [--yes] [--json] [--socket PATH]",
	 "Take a node out of the configuration. Stop quorumd there first: then it hands its vote "
	 "over.\n\n" EDIT_HELP},
	{"pause", qd_ctl_pause_run, "NODE [--drain] [--json] [--socket PATH]",
	 "Keep a node from starting anything: it stays a member and votes. It lasts, over restarts, "
	 "until "
	 "it is\nresumed. What runs there goes on.\n\n"
	 "  --drain        have what runs there go to members that are not paused, and wait for it\n"
	 "  --json         the differences as JSON\n" QD_CTL_SOCKET_HELP
	 "\nExit status: as quorumctl config apply; "
	 "1 it is\npaused, but not all that runs there could go elsewhere.\n"},
	{"resume", qd_ctl_resume_run, "NODE [--json] [--socket PATH]",
	 "End a pause.\n\n"
	 "  --json         the differences as JSON\n" QD_CTL_SOCKET_HELP "\nExit status: as quorumctl config "
	 "apply.\n"},
};

int qd_ctl_node_run(int argc, char **argv)
{
	return qd_ctl_dispatch("quorumctl node", commands, COUNT(commands), argc, argv);
}
