/* SPDX-License-Identifier: Apache-2.0 */
#include "api.h"
#include "ctl.h"
#include "edit.h"
#include "groups.h"
#include "status.h"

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
static int look_all(const struct qd_groups_ask *a, const char *name, json_t **named)
{
	json_t *all = NULL;
	int status = qd_groups_get(a, &all);
	*named = qd_groups_named(json_object_get(all, "groups"), name);
	if (status == 0 && json_array_size(*named) == 0) {
		(void)qd_groups_need(a, json_object_get(all, "groups"), "group", name);
		status = qd_ctl_exit_status(QD_ERR_NOT_FOUND);
	}
	json_decref(all);
	return status;
}

/* The first of those. */
static int look(const struct qd_groups_ask *a, const char *name, json_t **group)
{
	json_t *named = NULL;
	const int status = look_all(a, name, &named);
	*group = json_incref(json_array_get(named, 0));
	json_decref(named);
	return status;
}

int qd_groups_order(const struct qd_groups_ask *a, const char *name, const char *verb, const char *body,
		    bool *refused)
{
	char path[2 * QD_CONF_NAME_MAX];
	json_t *answer = NULL;
	long http = 0;
	int status = QD_CTL_DEGRADED;
	*refused = false;
	edit.command = a->command;
	edit.socket = a->socket;
	(void)snprintf(path, sizeof(path), "/v1/groups/%s/%s", name, verb);
	if (qd_edit_ask_leader(&edit, path, body, &answer, &http) != 0)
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
		*refused = strcmp(reply, "nowhere") == 0 || strcmp(reply, "no-such-node") == 0;
		if (!*refused)
			qd_ctl_complain("%s: %s", edit.command, qd_status_text(answer, "text"));
	}
	json_decref(answer);
	return status;
}

/* What comes of it: waited for, unless it is not to be. */
static int follow(const struct qd_groups_ask *a, const struct qd_groups_goal *goal, json_t **group)
{
	if (!a->no_wait)
		return qd_groups_wait(a, goal, group);
	if (!a->json)
		(void)printf("%s: asked for; \"quorumctl group show %s\" says what comes of it\n", goal->name,
			     goal->name);
	return a->json ? look(a, goal->name, group) : 0;
}

static int finish(const struct qd_groups_ask *a, int status, json_t *group)
{
	if (a->json && group != NULL)
		qd_api_dump(group);
	json_decref(group);
	qd_edit_close(&edit);
	return status;
}

static bool has_failed(const json_t *group)
{
	return strcmp(qd_status_text(group, "state"), "failed") == 0;
}

/* ------------------------------------------------ start, stop */

static struct qd_table_group *find_changed(struct qd_table *t, const char *name)
{
	for (uint32_t i = 0; i < t->group_count; i++) {
		if (strcmp(qd_table_key(t, &qd_table_groups(t)[i]), name) == 0)
			return (struct qd_table_group *)(void *)(t + 1) + i;
	}
	return NULL;
}

/* There is none: which one was meant? */
static int complain_unknown(const struct qd_groups_ask *a, const struct qd_table *t, const char *name)
{
	const struct qd_table_group *instance = qd_table_find(t, qd_group_id(name));
	if (instance != NULL && strcmp(qd_table_text(t, instance->name), name) == 0)
		return qd_farm_refuse_instance(a, name);
	json_t *list = json_array();
	for (uint32_t i = 0; i < t->group_count; i++)
		(void)json_array_append_new(
			list, json_pack("{s:s}", "name",
					qd_table_key(t, &qd_table_groups(t)[i]))); /* one less to be meant */
	(void)qd_groups_need(a, list, "group", name);
	json_decref(list);
	return qd_ctl_exit_status(QD_ERR_NOT_FOUND);
}

int qd_groups_edit(const struct qd_groups_ask *a, struct qd_edit *e, const char *name,
		   struct qd_table_group **group)
{
	int status = need_name(a, name);
	if (status == 0)
		status = qd_edit_open(e, NULL);
	if (status != 0)
		return status;
	e->changed = malloc(e->groups->bytes);
	if (e->changed == NULL)
		return qd_ctl_exit_status(QD_ERR_NOMEM);
	memcpy(e->changed, e->groups, e->groups->bytes);
	*group = find_changed(e->changed, name);
	return *group != NULL ? 0 : complain_unknown(a, e->groups, name);
}

/* Of one group, or of each instance, up to the first that it does not work for. As qd_groups_order(). */
static int reset_all(const struct qd_groups_ask *a, const json_t *named, bool *refused)
{
	int status = 0;
	for (size_t i = 0; status == 0 && i < json_array_size(named); i++)
		status = qd_groups_order(a, qd_status_text(json_array_get(named, i), "name"), "reset", "{}",
					 refused);
	return status;
}

/* It is a key of the configuration, so that it outlives every restart. */
static int set_wanted(const struct qd_groups_ask *a, const char *name, const json_t *named, bool online)
{
	struct qd_table_group *group = NULL;
	const int status = qd_groups_edit(a, &edit, name, &group);
	bool refused = false;
	if (status != 0 || group == NULL)
		return status;
	/* Who asks for a start wants it tried, also where it failed before. */
	const int forgotten = online ? reset_all(a, named, &refused) : 0;
	if (forgotten != 0 && !refused)
		return forgotten;
	if ((group->wanted != 0) == online)
		return 0;
	group->wanted = online ? 1 : 0;
	edit.fresh = edit.conf;
	return qd_edit_apply_fresh(&edit);
}

int qd_groups_want(const struct qd_groups_ask *a, const char *name, bool online)
{
	json_t *all = NULL;
	json_t *group = NULL;
	int status = qd_groups_get(a, &all);
	if (status != 0)
		return status;
	edit.command = a->command;
	edit.socket = a->socket;
	edit.yes = true; /* the other one takes it back */
	edit.quiet = a->json;
	json_t *named = qd_groups_named(json_object_get(all, "groups"), name);
	const json_t *before = json_array_get(named, 0);
	const struct qd_groups_goal goal = {
		.name = name,
		.wanted = online ? "online" : "offline",
		.token = online && has_failed(before) ? qd_status_number(before, "token") : -1};
	json_decref(all);
	status = set_wanted(a, name, named, online);
	if (status == 0)
		status = qd_groups_is_farm(named, name) ? qd_farm_wait(a, named, goal.wanted, &group)
							: follow(a, &goal, &group);
	json_decref(named);
	return finish(a, status, group);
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

struct move {
	const char *name;
	const char *to; /* NULL: any other node */
	const char *from;
	const json_t *group;
	const json_t *nodes;
};

static bool is_in(const json_t *names, const char *name)
{
	for (size_t i = 0; i < json_array_size(names); i++)
		if (strcmp(json_string_value(json_array_get(names, i)), name) == 0)
			return true;
	return false;
}

/* What keeps a node from taking it; the words follow its name. */
static const char *hindrance(const struct move *m, const json_t *node)
{
	if (!is_in(json_object_get(m->group, "owners"), qd_status_text(node, "name")))
		return "is none of its owners";
	if (strcmp(qd_status_text(node, "state"), "up") != 0)
		return "is not up";
	if (json_is_true(json_object_get(node, "paused")))
		return "is paused";
	if (json_array_size(json_object_get(m->group, "apart")) > 0)
		return "runs a group that must not run beside it, gave it up, or has not the newest "
		       "configuration";
	return "gave it up (\"quorumctl group reset\" lets it try again), or has not the newest "
	       "configuration";
}

/* Nobody, or not that one, may have it: why. */
static void complain_refused(const struct move *m)
{
	char text[2048] = "";
	const char *kept = json_string_value(json_object_get(m->group, "maintenance"));
	if (kept != NULL) {
		qd_ctl_complain(
			"group move: %s is in maintenance on %s: \"quorumctl maintenance off %s\" first",
			m->name, kept, kept);
		return;
	}
	if (m->from == NULL) {
		qd_ctl_complain("group move: %s runs nowhere. %s", m->name, qd_status_text(m->group, "text"));
		return;
	}
	for (size_t i = 0; i < json_array_size(m->nodes); i++) {
		const json_t *node = json_array_get(m->nodes, i);
		const char *name = qd_status_text(node, "name");
		const size_t at = strlen(text);
		if (strcmp(name, m->to != NULL ? m->to : name) == 0 && strcmp(name, m->from) != 0)
			(void)snprintf(text + at, sizeof(text) - at, "%s%s %s", at > 0 ? "; " : "", name,
				       hindrance(m, node));
	}
	qd_ctl_complain("group move: %s stays on %s: %s", m->name, m->from,
			text[0] != '\0' ? text : "there is no other node");
}

static bool has_failure(const json_t *group, const json_t *failure)
{
	const json_t *list = json_object_get(group, "failures");
	for (size_t i = 0; i < json_array_size(list); i++)
		if (json_equal(json_array_get(list, i), failure))
			return true;
	return false;
}

/* The newest failure since the order, where it was to go, as the end of a sentence; "": none is known. */
static void say_failure(const struct move *m, const json_t *group, char *to, size_t cap_bytes)
{
	const json_t *list = json_object_get(group, "failures");
	to[0] = '\0';
	for (size_t i = 0; i < json_array_size(list) && to[0] == '\0'; i++) {
		const json_t *f = json_array_get(list, i);
		const char *node = qd_status_text(f, "node");
		const bool there = m->to != NULL ? strcmp(node, m->to) == 0 : strcmp(node, m->from) != 0;
		if (there && qd_status_number(f, "count") > 0 && !has_failure(m->group, f))
			(void)snprintf(to, cap_bytes, ": %s failed on %s: %s", qd_status_text(f, "resource"),
				       node, qd_status_text(f, "text"));
	}
}

/* It runs somewhere: there, where it was to go? */
static int judge(const struct move *m, const json_t *group)
{
	const char *node = qd_status_text(group, "node");
	char why[1024];
	say_failure(m, group, why, sizeof(why));
	if (m->to != NULL && strcmp(node, m->to) != 0)
		qd_ctl_complain("group move: it did not start on %s, and runs on %s%s", m->to, node, why);
	else if (m->to == NULL && strcmp(node, m->from) == 0)
		qd_ctl_complain("group move: it started on no other node, and runs on %s again%s", node, why);
	else
		return 0;
	return QD_CTL_DEGRADED;
}

static int move(const struct qd_groups_ask *a, const struct move *m, json_t **group)
{
	const struct qd_groups_goal goal = {.name = m->name, .token = qd_status_number(m->group, "token")};
	bool refused = false;
	json_t *request = json_pack("{s:s?}", "to", m->to);
	char *body = request != NULL ? json_dumps(request, JSON_COMPACT) : NULL;
	json_decref(request);
	if (body == NULL)
		return qd_ctl_exit_status(QD_ERR_NOMEM);
	int status = qd_groups_order(a, m->name, "move", body, &refused);
	free(body);
	if (refused)
		complain_refused(m);
	if (status == 0)
		status = follow(a, &goal, group);
	return status == 0 && !a->no_wait ? judge(m, *group) : status;
}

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

static int find_and_move(const struct qd_groups_ask *a, struct move *m, const json_t *before, json_t **group)
{
	json_t *s = NULL;
	long http = 0;
	if (qd_api_ask(a->socket, "/v1/status", NULL, &s, &http) != 0)
		return QD_CTL_UNREACHABLE;
	int status = 0;
	m->group = before;
	m->from = json_string_value(json_object_get(before, "node"));
	m->nodes = json_object_get(s, "nodes");
	const json_t *node = m->to != NULL ? find_node(a, m->nodes, m->to) : NULL;
	if (m->to != NULL && node == NULL) {
		status = qd_ctl_exit_status(QD_ERR_NOT_FOUND);
	} else if (node != NULL && m->from != NULL && strcmp(m->from, qd_status_text(node, "name")) == 0) {
		if (!a->json)
			(void)printf("%s: on %s already\n", m->name, m->from);
		*group = json_deep_copy(before);
	} else {
		m->to = node != NULL ? qd_status_text(node, "name") : NULL;
		status = move(a, m, group);
	}
	json_decref(s);
	return status;
}

static int run_move(int argc, char **argv)
{
	struct qd_groups_ask a = {.command = "group move"};
	struct move m = {0};
	json_t *before = NULL;
	json_t *group = NULL;
	const struct qd_ctl_option options[] = {{NULL, NULL, &m.name},	      {NULL, NULL, &m.to},
						{"--to", NULL, &m.to},	      {"--json", &a.json, NULL},
						{"--wait", &a.wait, NULL},    {"--no-wait", &a.no_wait, NULL},
						{"--socket", NULL, &a.socket}};
	int status = qd_ctl_options(argc, argv, options, COUNT(options));
	if (status == 0)
		status = need_name(&a, m.name);
	json_t *only = status == 0 ? qd_groups_only(&a) : NULL;
	const bool hands_over =
		only != NULL && m.name != NULL && strcmp(qd_status_text(only, "name"), m.name) == 0;
	json_decref(only);
	if (hands_over)
		return qd_ctl_hand_over(a.socket, m.to);
	if (status == 0)
		status = look(&a, m.name, &before);
	if (qd_groups_farm(before) != NULL) {
		qd_ctl_complain("group move: %s is a farm: it runs on each of its owners, so there is "
				"nowhere to move it to. "
				"To take a node out: \"quorumctl node pause NODE --drain\"",
				qd_groups_farm(before));
		status = QD_CTL_DEGRADED;
	}
	edit.command = a.command;
	edit.socket = a.socket;
	if (status == 0)
		status = find_and_move(&a, &m, before, &group);
	json_decref(before);
	return finish(&a, status, group);
}

/* ------------------------------------------------ reset */

static int run_reset(int argc, char **argv)
{
	struct qd_groups_ask a = {.command = "group reset"};
	const char *name = NULL;
	json_t *named = NULL;
	json_t *group = NULL;
	bool refused = false;
	int status = read_options(argc, argv, &a, &name);
	if (status == 0)
		status = look_all(&a, name, &named);
	const json_t *before = json_array_get(named, 0);
	edit.command = a.command;
	edit.socket = a.socket;
	const struct qd_groups_goal goal = {
		.name = name, .token = has_failed(before) ? qd_status_number(before, "token") : -1};
	if (status == 0)
		status = reset_all(&a, named, &refused);
	if (refused)
		qd_ctl_complain("group reset: the leader has another configuration just now: ask again");
	if (status == 0)
		status = qd_groups_is_farm(named, name) ? qd_farm_wait(&a, named, NULL, &group)
							: follow(&a, &goal, &group);
	json_decref(named);
	return finish(&a, status, group);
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
