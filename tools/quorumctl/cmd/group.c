/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/quorumctl/api.h"
#include "tools/quorumctl/ctl.h"
#include "tools/quorumctl/groups.h"
#include "tools/quorumctl/order.h"
#include "tools/quorumctl/status.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

static struct qd_edit edit;

static int need_name(const struct qd_groups_ask *a, const char *name)
{
	if (name != NULL)
		return 0;
	qd_ctl_complain("%s: expected the name of a group: quorumctl group list shows them", a->command);
	return QD_CTL_USAGE;
}

/* Options of a subcommand about one group. */
static int read_options(int argc, char **argv, struct qd_groups_ask *a, const char **name)
{
	const struct qd_ctl_option options[] = {{NULL, NULL, name},
						{"--json", &a->json, NULL},
						{"--wait", &a->wait, NULL},
						{"--no-wait", &a->no_wait, NULL},
						{"--socket", NULL, &a->socket}};
	const int status = qd_ctl_options(argc, argv, options, COUNT(options));
	return status == 0 ? need_name(a, *name) : status;
}

static int run_show(int argc, char **argv)
{
	struct qd_groups_ask a = {.command = "group show"};
	const char *name = NULL;
	const int status = read_options(argc, argv, &a, &name);
	return status == 0 ? qd_groups_show(&a, name) : status;
}

/* ------------------------------------------------ orders */

/* A group, or the instances of a farm, as they are before an order: 0, or the exit status after a message. */
static int poll_all(const struct qd_groups_ask *a, const char *name, json_t **named)
{
	json_t *all = NULL;
	int status = qd_groups_get(a, &all);
	*named = qd_shown_named(json_object_get(all, "groups"), name);
	if (status == 0 && json_array_size(*named) == 0) {
		(void)qd_groups_need(a, json_object_get(all, "groups"), "group", name);
		status = qd_ctl_exit_status(QD_ERR_NOT_FOUND);
	}
	json_decref(all);
	return status;
}

int qd_groups_order(const struct qd_groups_ask *a, const char *name, const char *verb, json_t *body)
{
	char path[2 * QD_CONF_NAME_MAX];
	char *text = body != NULL ? json_dumps(body, JSON_COMPACT) : NULL;
	json_t *answer = NULL;
	long http = 0;
	int status = QD_CTL_DEGRADED;
	json_decref(body);
	if (text == NULL)
		return qd_ctl_exit_status(QD_ERR_NOMEM);
	edit.command = a->command;
	edit.socket = a->socket;
	(void)snprintf(path, sizeof(path), "/v1/groups/%s/%s", name, verb);
	const int rc = qd_edit_ask_leader(&edit, path, text, &answer, &http);
	free(text);
	if (rc != 0)
		return QD_CTL_UNREACHABLE;
	const char *reply = json_string_value(json_object_get(answer, "reply"));
	if (reply == NULL) {
		status = qd_api_complain(answer, http);
	} else if (json_is_true(json_object_get(answer, "done"))) {
		status = 0;
	} else if (strcmp(reply, "no-view") == 0) {
		qd_edit_complain_no_view(&edit);
		status = QD_CTL_NO_OWNER;
	} else {
		qd_ctl_complain("%s: %s", edit.command, qd_status_text(answer, "text"));
	}
	json_decref(answer);
	return status;
}

/* What comes of an order that was taken: waited for, unless it is not to be. `named` is from before it. */
static int follow(const struct qd_groups_ask *a, enum qd_verb verb, const char *name, json_t *named,
		  const char *to)
{
	const bool farm = qd_groups_is_farm(named, name);
	json_t *shown = NULL;
	int status = 0;
	if (!a->no_wait)
		status = qd_groups_wait(
			a,
			&(struct qd_watch){
				.verb = verb, .name = name, .to = to, .before = json_incref(named)},
			farm ? NULL : &shown);
	else if (!a->json)
		(void)printf("%s: asked for; \"quorumctl group show %s\" says what comes of it\n", name,
			     name);
	if (a->json && (a->no_wait || farm) && status != QD_CTL_UNREACHABLE) {
		const int showing = qd_groups_show_one(a, name, farm, &shown);
		status = status != 0 ? status : showing;
	}
	if (a->json && shown != NULL)
		qd_api_dump(shown);
	json_decref(shown);
	return status;
}

/* ------------------------------------------------ start, stop */

int qd_groups_want(const struct qd_groups_ask *a, const char *name, bool online)
{
	const enum qd_verb verb = online ? QD_VERB_GROUP_START : QD_VERB_GROUP_STOP;
	json_t *all = NULL;
	int status = qd_groups_get(a, &all);
	json_t *named = qd_shown_named(json_object_get(all, "groups"), name);
	json_decref(all);
	edit.command = a->command;
	edit.socket = a->socket;
	edit.quiet = a->json;
	if (status == 0)
		status = qd_ctl_order(&edit, verb, name, json_object());
	qd_edit_close(&edit);
	if (status == 0)
		status = follow(a, verb, name, named, NULL);
	json_decref(named);
	return status;
}

static int run_wanted(int argc, char **argv, bool online)
{
	struct qd_groups_ask a = {.command = online ? "group start" : "group stop"};
	const char *name = NULL;
	const int status = read_options(argc, argv, &a, &name);
	return status == 0 ? qd_groups_want(&a, name, online) : status;
}

static int run_start(int argc, char **argv)
{
	return run_wanted(argc, argv, true);
}

static int run_stop(int argc, char **argv)
{
	return run_wanted(argc, argv, false);
}

/* ------------------------------------------------ move */

/* The node by its name or its id. */
static const json_t *find_node(const struct qd_groups_ask *a, const json_t *nodes, const char *text)
{
	char id[16];
	for (size_t i = 0; i < json_array_size(nodes); i++) {
		const json_t *node = json_array_get(nodes, i);
		(void)snprintf(id, sizeof(id), "%lld", (long long)qd_status_number(node, "id"));
		if (strcmp(id, text) == 0)
			return node;
	}
	return qd_groups_need(a, nodes, "node", text);
}

/* `to` NULL: to any other node. */
static int move(const struct qd_groups_ask *a, const char *name, json_t *named, const char *to)
{
	const json_t *before = json_array_get(named, 0);
	json_t *s = NULL;
	long http = 0;
	if (qd_shown_farm(before) != NULL) {
		qd_ctl_complain("group move: " QD_FARM_STAYS_FORMAT, qd_shown_farm(before));
		return QD_CTL_DEGRADED;
	}
	if (qd_api_ask(a->socket, "/v1/status", NULL, &s, &http) != 0)
		return QD_CTL_UNREACHABLE;
	const json_t *node = to != NULL ? find_node(a, json_object_get(s, "nodes"), to) : NULL;
	const char *target = json_string_value(json_object_get(node, "name"));
	int status = 0;
	if (to != NULL && node == NULL) {
		status = qd_ctl_exit_status(QD_ERR_NOT_FOUND);
	} else if (target == NULL || strcmp(qd_text_at(before, "node"), target) != 0) {
		status = qd_groups_order(a, name, "move", json_pack("{s:s?}", "to", target));
		status = status != 0 ? status : follow(a, QD_VERB_GROUP_MOVE, name, named, target);
	} else if (a->json) {
		qd_api_dump(before);
	} else {
		(void)printf("%s: on %s already\n", name, target);
	}
	json_decref(s);
	return status;
}

static int run_move(int argc, char **argv)
{
	struct qd_groups_ask a = {.command = "group move"};
	const char *name = NULL, *to = NULL;
	json_t *named = NULL;
	const struct qd_ctl_option options[] = {{NULL, NULL, &name},	      {NULL, NULL, &to},
						{"--to", NULL, &to},	      {"--json", &a.json, NULL},
						{"--wait", &a.wait, NULL},    {"--no-wait", &a.no_wait, NULL},
						{"--socket", NULL, &a.socket}};
	int status = qd_ctl_options(argc, argv, options, COUNT(options));
	if (status == 0)
		status = need_name(&a, name);
	json_t *only = status == 0 ? qd_groups_only(&a) : NULL;
	const bool hands_over =
		only != NULL && name != NULL && strcmp(qd_status_text(only, "name"), name) == 0;
	json_decref(only);
	if (hands_over)
		return qd_ctl_hand_over(a.socket, to);
	if (status == 0)
		status = poll_all(&a, name, &named);
	if (status == 0)
		status = move(&a, name, named, to);
	json_decref(named);
	return status;
}

/* ------------------------------------------------ reset */

static int run_reset(int argc, char **argv)
{
	struct qd_groups_ask a = {.command = "group reset"};
	const char *name = NULL;
	json_t *named = NULL;
	int status = read_options(argc, argv, &a, &name);
	if (status == 0)
		status = poll_all(&a, name, &named);
	for (size_t i = 0; status == 0 && i < json_array_size(named); i++)
		status = qd_groups_order(&a, qd_status_text(json_array_get(named, i), "name"), "reset",
					 json_object());
	if (status == 0)
		status = follow(&a, QD_VERB_GROUP_RESET, name, named, NULL);
	json_decref(named);
	return status;
}

#define WAIT_HELP                                                                                            \
	"  --no-wait      do not wait until it is done; --wait is the default\n"                             \
	"  --json         the group as it is then, as JSON\n" QD_CTL_SOCKET_HELP                             \
	"\nExit status: 0 done, 1 it did not work, 2 no quorum, 66 no such group or node, 77 only for "      \
	"root.\n"

static const struct qd_ctl_command commands[] = {
	{"list", qd_groups_list_run, "[GROUP] [--json] [--socket PATH]",
	 "List the groups, or one: name, state, the node that each belongs to, and why one is nowhere.\nA "
	 "farm has a line for each node, GROUP@NODE.\n\n"
	 "  --json         as JSON\n" QD_CTL_SOCKET_HELP},
	{"show", run_show, "GROUP [--json] [--socket PATH]",
	 "Show one group: where it runs, where it may, what keeps it, its resources, and how often, when "
	 "last "
	 "and with which words they failed on any node.\nOf a farm, each of its instances.\n\n"
	 "  --json         as JSON\n" QD_CTL_SOCKET_HELP},
	{"add", qd_groups_add_run,
	 "[NAME] [--address IP] [--disk DEVICE [--directory PATH]] [--unit UNIT | --command LINE | --script "
	 "FILE] "
	 "[--at-least N] [--check-tcp ADDRESS] [--yes] [--no-wait] [--json] [--socket PATH]",
	 "Add a group: a service, with an address and a shared disk that move with it.\n"
	 "Without any of the three it asks, at a terminal. Says which nodes have it, and waits until it "
	 "runs.\n\n"
	 "  --address IP   where clients find it\n"
	 "  --disk DEVICE  a shared disk, by its name in /dev/disk/by-id\n"
	 "  --directory PATH     where the file system that fills that disk is mounted\n"
	 "  --unit UNIT    the service is this systemd unit, which must be disabled on every node\n"
	 "  --command LINE it is this program with its arguments, kept running\n"
	 "  --script FILE  it is started, stopped and checked by this script, which every node gets\n"
	 "  --at-least N   it has failed with fewer processes\n"
	 "  --check-tcp ADDRESS  it has failed when nothing answers at this address:port\n"
	 "  --yes          do not ask before the change\n"
	 "  --no-wait      do not wait until it runs\n"
	 "  --json         nodes and group as JSON\n" QD_CTL_SOCKET_HELP
	 "\nExit status: 0, 1 it does not run, 2 no quorum, 74 FILE cannot be read, 77 the name is taken,\n"
	 "78 it is not valid.\n"},
	{"start", run_start, "GROUP [--no-wait] [--json] [--socket PATH]",
	 "Have a group run, on the best node that may have it, a farm on all: from now on, over "
	 "restarts.\nWhere it failed "
	 "before, it is tried again.\n\n" WAIT_HELP},
	{"stop", run_stop, "GROUP [--no-wait] [--json] [--socket PATH]",
	 "Stop a group: it stays so over restarts, until it is started.\n\n" WAIT_HELP},
	{"move", run_move, "GROUP [[--to] NODE] [--no-wait] [--json] [--socket PATH]",
	 "Stop a group where it runs and start it on another node.\n\n"
	 "  --to NODE      on this one; else on the best other one\n" WAIT_HELP},
	{"reset", run_reset, "GROUP [--no-wait] [--json] [--socket PATH]",
	 "Forget that a group failed: nodes that gave it up may have it again.\n\n" WAIT_HELP},
	{"owners", qd_groups_owners_run,
	 "GROUP [NODE,...] [--possible NODE,...] [--yes] [--json] [--socket PATH]",
	 "Show or set where a group may run: the nodes that it prefers, the best first, or none.\n\n"
	 "  --possible NODE,...  only these may run it (or: all); it leaves any other one\n"
	 "  --yes          do not ask before that\n"
	 "  --json         as JSON\n" QD_CTL_SOCKET_HELP
	 "\nExit status: 0, 2 no quorum, 66 no such group or node, 77 only for root, 78 the lists do not "
	 "fit.\n"},
};

int qd_ctl_group_run(int argc, char **argv)
{
	return qd_ctl_dispatch("quorumctl group", commands, COUNT(commands), argc, argv);
}
