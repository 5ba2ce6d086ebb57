/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/quorumctl/api.h"
#include "tools/quorumctl/ctl.h"
#include "tools/quorumctl/groups.h"
#include "tools/quorumctl/order.h"
#include "tools/quorumctl/property.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static struct qd_edit edit;

static int run_show(int argc, char **argv)
{
	struct qd_groups_ask a = {.command = "group show"};
	const char *name = NULL;
	const int status = qd_groups_options(argc, argv, &a, &name);
	return status == 0 ? qd_groups_show(&a, name) : status;
}

/* ------------------------------------------------ orders */

static void print_requested(const char *name)
{
	(void)printf("%s: requested; \"quorumctl group show %s\" shows the result\n", name, name);
}

int qd_groups_steer(const struct qd_groups_ask *a, enum qd_verb verb, const char *name, json_t *body)
{
	json_t *named = NULL, *shown = NULL;
	int status = qd_groups_get_named(a, name, &named);
	const bool exists = status == 0, farm = exists && qd_groups_is_farm(named, name);
	json_decref(named);
	edit.command = a->command;
	edit.socket = a->socket;
	edit.json = a->json;
	if (json_object_set_new(body, "wait", json_boolean(!a->no_wait)) != 0 && body != NULL)
		status = qd_ctl_exit_status(QD_ERR_NOMEM);
	if (status == 0)
		status = qd_ctl_order_steer(&edit, verb, name, json_incref(body));
	json_decref(body);
	if (status == 0 && a->no_wait && !a->json)
		print_requested(name);
	if (a->json && exists && status <= QD_CTL_DEGRADED &&
	    qd_groups_show_one(a, name, farm, &shown) == 0 && shown != NULL)
		qd_api_dump(shown);
	json_decref(shown);
	return status;
}

/* What comes of an order that was taken: waited for, unless it is not to be. `named` is from before it. */
static int follow(const struct qd_groups_ask *a, enum qd_verb verb, const char *name, json_t *named)
{
	const bool farm = qd_groups_is_farm(named, name);
	json_t *shown = NULL;
	int status = 0;
	if (!a->no_wait)
		status = qd_groups_wait(
			a, &(struct qd_watch){.verb = verb, .name = name, .before = json_incref(named)},
			farm ? NULL : &shown);
	else if (!a->json)
		print_requested(name);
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
		status = follow(a, verb, name, named);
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

/* `to` NULL: to any other node. */
static int move(const struct qd_groups_ask *a, const char *name, const char *to)
{
	json_t *s = NULL;
	int status = to != NULL ? qd_api_get(a->socket, "/v1/status", &s) : 0;
	const json_t *node = s != NULL ? qd_groups_need_node(a, json_object_get(s, "nodes"), to) : NULL;
	if (s != NULL && node == NULL)
		status = qd_ctl_exit_status(QD_ERR_NOT_FOUND);
	if (status == 0)
		status = qd_groups_steer(a, QD_VERB_GROUP_MOVE, name,
					 json_pack("{s:O?}", "to", json_object_get(node, "name")));
	json_decref(s);
	return status;
}

static int run_move(int argc, char **argv)
{
	struct qd_groups_ask a = {.command = "group move"};
	const char *name = NULL, *to = NULL;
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
	return status != 0 ? status : move(&a, name, to);
}

/* ------------------------------------------------ reset */

static int run_reset(int argc, char **argv)
{
	struct qd_groups_ask a = {.command = "group reset"};
	const char *name = NULL;
	const int status = qd_groups_options(argc, argv, &a, &name);
	return status != 0 ? status : qd_groups_steer(&a, QD_VERB_GROUP_RESET, name, json_object());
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
