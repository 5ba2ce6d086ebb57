/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/quorumctl/api.h"
#include "tools/quorumctl/ctl.h"
#include "tools/quorumctl/groups.h"
#include "tools/quorumctl/order.h"
#include "tools/quorumctl/property.h"

#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { TRIES = 10, AGAIN_MS = 100 };

static struct qd_edit edit;

static int run_show(int argc, char **argv)
{
	struct qd_groups_ask a = {.command = "group show"};
	const char *name = NULL;
	const int status = qd_groups_options(argc, argv, &a, &name);
	return status == 0 ? qd_groups_show(&a, name) : status;
}

/* ------------------------------------------------ orders */

/* Repeats the request during a change of the membership: for a second while there is no leader, and for five while the
 * leader is busy. */
static int ask_leader(const struct qd_groups_ask *a, const char *path, const char *body, json_t **answer,
		      long *http)
{
	int rc = qd_api_ask(a->socket, path, body, answer, http);
	for (int tries = 1; rc == 0 && tries <= TRIES; tries++) {
		const bool busy = qd_prop_is(*answer, "reply", "busy");
		if (!busy && !qd_prop_is(*answer, "reply", "no-view"))
			break;
		json_decref(*answer);
		*answer = NULL;
		(void)poll(NULL, 0,
			   busy ? tries * AGAIN_MS : AGAIN_MS); /* a pause; a signal may end it early */
		rc = qd_api_ask(a->socket, path, body, answer, http);
	}
	return rc;
}

/* The request goes to the leader by itself: there is none, or there was none just then. */
static void complain_no_leader(const struct qd_groups_ask *a)
{
	json_t *s = NULL;
	long http = 0;
	if (qd_api_ask(a->socket, "/v1/status", NULL, &s, &http) != 0)
		return;
	if (qd_prop_true(json_object_get(s, "quorum"), "quorate"))
		qd_ctl_complain("%s: the membership is changing: try again", a->command);
	else
		qd_ctl_complain(
			"%s: there is no quorum, so nothing can be changed: quorumctl why says what is "
			"missing",
			a->command);
	json_decref(s);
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
	(void)snprintf(path, sizeof(path), "/v1/groups/%s/%s", name, verb);
	const int rc = ask_leader(a, path, text, &answer, &http);
	free(text);
	if (rc != 0)
		return QD_CTL_UNREACHABLE;
	const char *reply = json_string_value(json_object_get(answer, "reply"));
	if (reply == NULL) {
		status = qd_api_complain(answer, http);
	} else if (qd_prop_true(answer, "done")) {
		status = 0;
	} else if (strcmp(reply, "no-view") == 0) {
		complain_no_leader(a);
		status = QD_CTL_NO_OWNER;
	} else {
		qd_ctl_complain("%s: %s", a->command, qd_prop_text(answer, "text"));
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
		(void)printf("%s: requested; \"quorumctl group show %s\" shows the result\n", name, name);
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
	const int status = qd_groups_options(argc, argv, &a, &name);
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
		(void)snprintf(id, sizeof(id), "%lld", qd_prop_number(node, "id"));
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
	int status = qd_ctl_options(argc, argv, options, QD_COUNT(options));
	if (status == 0)
		status = qd_groups_need_name(&a, name);
	json_t *only = status == 0 ? qd_groups_only(&a) : NULL;
	const bool hands_over = only != NULL && name != NULL && qd_prop_is(only, "name", name);
	json_decref(only);
	if (hands_over)
		return qd_ctl_hand_over(a.socket, to);
	if (status == 0)
		status = qd_groups_get_named(&a, name, &named);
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
	int status = qd_groups_options(argc, argv, &a, &name);
	if (status == 0)
		status = qd_groups_get_named(&a, name, &named);
	for (size_t i = 0; status == 0 && i < json_array_size(named); i++)
		status = qd_groups_order(&a, qd_prop_text(json_array_get(named, i), "name"), "reset",
					 json_object());
	if (status == 0)
		status = follow(&a, QD_VERB_GROUP_RESET, name, named, NULL);
	json_decref(named);
	return status;
}

#define WAIT_HELP                                                                                            \
	"  --no-wait      do not wait until it is done; --wait is the default\n"                             \
	"  --json         the resulting state of the group, as JSON\n" QD_CTL_SOCKET_HELP "\n"               \
	"Exit status: 0 done, 1 failed, 2 no quorum, 66 no such group or node, 77 only for "                 \
	"root.\n"

static const struct qd_ctl_command commands[] = {
	{"list", qd_groups_list_run, "[GROUP] [--json] [--socket PATH]",
	 "List the groups, or one: name, state, node, and why a group does not run.\n"
	 "A farm has a line for each node, GROUP@NODE.\n\n"
	 "  --json         as JSON\n" QD_CTL_SOCKET_HELP},
	{"show", run_show, "GROUP [--json] [--socket PATH]",
	 "Show one group: its node, possible owners, constraints and resources, and their failures on all "
	 "nodes.\n"
	 "For a farm, shows each instance.\n\n"
	 "  --json         as JSON\n" QD_CTL_SOCKET_HELP},
	{"add", qd_groups_add_run,
	 "[NAME] [--address IP] [--disk DEVICE [--directory PATH]] [--unit UNIT | --command LINE | --script "
	 "FILE] "
	 "[--user USER] [--at-least N] [--check-tcp ADDRESS] [--yes] [--no-wait] [--json] [--socket PATH]",
	 "Add a group: a service, with an address and a shared disk that move with it.\n"
	 "If none of the three is given, asks at a terminal. Waits until the group runs.\n\n"
	 "  --address IP   the service address\n"
	 "  --disk DEVICE  a shared disk, by its name in /dev/disk/by-id\n"
	 "  --directory PATH     the mount point of the file system on that disk\n"
	 "  --unit UNIT    the service is this systemd unit, which must be disabled on every node\n"
	 "  --command LINE the service is this command, which is kept running\n"
	 "  --script FILE  this script starts, stops and checks the service; every node gets it\n"
	 "  --user USER    the command runs as this user (default root)\n"
	 "  --at-least N   the check fails with fewer than N processes\n"
	 "  --check-tcp ADDRESS  the check fails if nothing answers at this address:port\n"
	 "  --yes          do not ask before the change\n"
	 "  --no-wait      do not wait until it runs\n"
	 "  --json         nodes and group as JSON\n" QD_CTL_SOCKET_HELP
	 "\nExit status: 0, 1 it does not run, 2 no quorum, 74 FILE cannot be read, 77 the name is taken,\n"
	 "78 it is not valid.\n"},
	{"remove", qd_groups_remove_run, "GROUP [--yes] [--no-wait] [--json] [--socket PATH]",
	 "Stop a group and delete it from the configuration. Shows the effects and asks first.\n"
	 "Its data stays, and quorumctl config rollback brings it back.\n\n"
	 "  --yes          do not ask\n"
	 "  --no-wait      do not wait while it stops\n"
	 "  --json         the differences as JSON\n" QD_CTL_SOCKET_HELP "\n"
	 "Exit status: 0 done, 1 failed, 2 no quorum, 64 not confirmed, 66 no such group,\n"
	 "77 another group names it.\n"},
	{"start", run_start, "GROUP [--no-wait] [--json] [--socket PATH]",
	 "Start a group on the best possible owner, or a farm on all of them. The choice survives restarts.\n"
	 "Earlier failures of the group are cleared.\n\n" WAIT_HELP},
	{"stop", run_stop, "GROUP [--no-wait] [--json] [--socket PATH]",
	 "Stop a group: it stays stopped, also after restarts, until it is started.\n\n" WAIT_HELP},
	{"restart", qd_groups_restart_run, "GROUP [--no-wait] [--json] [--socket PATH]",
	 "Stop a group and start it again on the same node. That counts as no failure.\n"
	 "Groups that run after it restart, too. The instances of a farm restart one after the other,\n"
	 "unless one fails within two seconds.\n\n" WAIT_HELP},
	{"move", run_move, "GROUP [[--to] NODE] [--no-wait] [--json] [--socket PATH]",
	 "Stop a group where it runs and start it on another node.\n\n"
	 "  --to NODE      the target (default: the best other node)\n" WAIT_HELP},
	{"reset", run_reset, "GROUP [--no-wait] [--json] [--socket PATH]",
	 "Clear the failures of a group: nodes that were banned may run it again.\n\n" WAIT_HELP},
	{"owners", qd_groups_owners_run,
	 "GROUP [NODE,...] [--possible NODE,...] [--yes] [--json] [--socket PATH]",
	 "Show or set where a group may run. NODE,... lists its preferred owners, the best first (or: "
	 "none).\n\n"
	 "  --possible NODE,...  its possible owners (or: all); the group leaves any other node\n"
	 "  --yes          do not ask for confirmation\n"
	 "  --json         as JSON\n" QD_CTL_SOCKET_HELP "\n"
	 "Exit status: 0, 2 no quorum, 66 no such group or node, 77 only for root, 78 the lists conflict.\n"},
};

int qd_ctl_group_run(int argc, char **argv)
{
	return qd_ctl_dispatch("quorumctl group", commands, QD_COUNT(commands), argc, argv);
}
