/* SPDX-License-Identifier: Apache-2.0 */
/* What runs on a node goes on while quorumd is restarted there: the configuration says so, so that nobody starts it
 * elsewhere. It ends in two steps: first the node takes its groups over again, then the others forget that it was so. */
#include "os/print.h"
#include "tools/quorumctl/ctl.h"
#include "tools/quorumctl/groups.h"
#include "tools/quorumctl/order.h"

#include <poll.h>
#include <string.h>

enum { REPORT_TRIES = 150, LEADERLESS_TRIES = 5 }; /* half a minute, and a second */

static struct qd_edit edit = {.quiet = true};

/* At most one of `node` and `all`. Without any of the three, the node that is asked. */
struct scope {
	const char *node;
	const char *group;
	bool all;
	bool is_off;
};

static int order_node(enum qd_verb verb, const char *node, const struct scope *s)
{
	return qd_ctl_order(
		&edit, verb, node,
		json_pack("{s:o*,s:s*}", "is_off", s->is_off ? json_true() : NULL, "group", s->group));
}

/* On each node that runs one of the groups, or has one in maintenance. A node that cannot end its maintenance does not keep
 * the others in theirs. */
static int order_their_nodes(enum qd_verb verb, const json_t *groups, const struct scope *s)
{
	const char *key = verb == QD_VERB_MAINTENANCE_ON ? "node" : "maintenance";
	const char *what = s->group != NULL ? s->group : "no group";
	json_t *done = json_object();
	int status = 0;
	for (size_t i = 0; (status == 0 || verb == QD_VERB_MAINTENANCE_OFF) && i < json_array_size(groups);
	     i++) {
		const char *node = qd_text_at(json_array_get(groups, i), key);
		if (node[0] == '\0' || json_object_get(done, node) != NULL)
			continue;
		(void)json_object_set_new(done, node, json_true()); /* else that node gets the order again */
		const int own = order_node(verb, node, s);
		status = status != 0 ? status : own;
	}
	const bool found = json_object_size(done) > 0;
	json_decref(done);
	if (found)
		return status;
	if (verb == QD_VERB_MAINTENANCE_OFF) {
		qd_print(stderr, "%s is %sin maintenance", what, s->group != NULL ? "not " : "");
		return 0;
	}
	const char *trouble = s->group != NULL ? qd_text_at(json_array_get(groups, 0), "text") : "";
	if (trouble[0] != '\0')
		qd_ctl_complain("%s: nothing is put into maintenance. %s", edit.command, trouble);
	else
		qd_ctl_complain("%s: %s runs%s, so nothing is put into maintenance", edit.command, what,
				s->group != NULL ? " nowhere" : "");
	return QD_CTL_DEGRADED;
}

/* NULL: it is known where every group runs. */
static const char *unreported(const json_t *groups)
{
	for (size_t i = 0; i < json_array_size(groups); i++)
		if (qd_shown_is_unreported(json_array_get(groups, i)))
			return qd_text_at(json_array_get(groups, i), "name");
	return NULL;
}

/* Replaces `all` until it names the node of every group that runs. The exit status, after a message. */
static int await_reports(const struct qd_groups_ask *a, json_t **all)
{
	for (uint32_t tries = 0, leaderless = 0;; tries++) {
		const char *group = unreported(json_object_get(*all, "groups"));
		if (group == NULL)
			return 0;
		if (json_is_null(json_object_get(*all, "leader")) && ++leaderless > LEADERLESS_TRIES) {
			qd_ctl_complain("%s: no node leads, so nothing can be changed: see \"quorumctl why\"",
					a->command);
			return QD_CTL_NO_OWNER;
		}
		if (tries == REPORT_TRIES) {
			qd_ctl_complain("%s: " QD_UNREPORTED_FORMAT, a->command, group);
			return QD_CTL_DEGRADED;
		}
		(void)poll(NULL, 0, QD_WATCH_AGAIN_MS); /* a pause; a signal may end it early */
		json_decref(*all);
		*all = NULL;
		const int status = qd_groups_get(a, all);
		if (status != 0)
			return status;
	}
}

/* It belongs to no node, and would start elsewhere outside of the maintenance. The exit status, after a message. */
static int need_none_stopping(const json_t *groups)
{
	for (size_t i = 0; i < json_array_size(groups); i++) {
		const json_t *g = json_array_get(groups, i);
		const char *node = qd_text_at(g, "stops_on");
		if (node[0] == '\0' || strcmp(qd_text_at(g, "state"), "offline pending") != 0)
			continue;
		qd_ctl_complain("%s: " QD_STILL_STOPPING_FORMAT, edit.command, qd_text_at(g, "name"), node);
		return qd_result_codes(QD_RESULT_BUSY)->exit_status;
	}
	return 0;
}

/* With --all or --group. `all` is /v1/groups, and may be replaced. */
static int order_groups(const struct qd_groups_ask *a, enum qd_verb verb, json_t **all, const struct scope *s)
{
	int status = verb == QD_VERB_MAINTENANCE_ON ? await_reports(a, all) : 0;
	if (status != 0)
		return status;
	const json_t *groups = json_object_get(*all, "groups");
	json_t *named = NULL;
	if (!s->all) {
		status = qd_groups_need_named(a, groups, s->group, &named);
		groups = named;
	}
	if (status == 0 && verb == QD_VERB_MAINTENANCE_ON)
		status = need_none_stopping(groups);
	if (status == 0)
		status = order_their_nodes(verb, groups, s);
	json_decref(named);
	return status;
}

static int order(enum qd_verb verb, const struct scope *s)
{
	const struct qd_groups_ask a = {.command = qd_verb_name(verb), .socket = edit.socket};
	json_t *found = NULL;
	edit.command = a.command;
	if (s->all && (s->node != NULL || s->group != NULL))
		return QD_CTL_MISUSE("%s: --all takes neither a node nor --group", a.command);
	if (s->is_off && s->node == NULL && (s->all || s->group != NULL))
		return QD_CTL_MISUSE("%s: --is-off needs the node that is off: \"quorumctl maintenance off "
				     "NODE --is-off\"",
				     a.command);
	if (s->node != NULL)
		return order_node(verb, s->node, s);
	int status = qd_groups_get(&a, &found);
	if (status == 0 && (s->all || s->group != NULL))
		status = order_groups(&a, verb, &found, s);
	else if (status == 0)
		status = order_node(verb, qd_text_at(found, "answers"), s);
	json_decref(found);
	return status;
}

static int run(int argc, char **argv, enum qd_verb verb)
{
	struct scope s = {0};
	const struct qd_ctl_option options[] = {{NULL, NULL, &s.node},
						{"--group", NULL, &s.group},
						{"--all", &s.all, NULL},
						{"--json", &edit.json, NULL},
						{"--socket", NULL, &edit.socket},
						{"--is-off", &s.is_off, NULL}};
	const int status = qd_ctl_options(argc, argv, options,
					  QD_COUNT(options) - (verb == QD_VERB_MAINTENANCE_ON ? 1 : 0));
	return status != 0 ? status : order(verb, &s);
}

static int run_on(int argc, char **argv)
{
	return run(argc, argv, QD_VERB_MAINTENANCE_ON);
}

static int run_off(int argc, char **argv)
{
	return run(argc, argv, QD_VERB_MAINTENANCE_OFF);
}

#define SCOPE_HELP                                                                                           \
	"  --group GROUP  only this group or farm, wherever it runs\n"                                       \
	"  --all          the groups of all nodes\n"

static const struct qd_ctl_command commands[] = {
	{"on", run_on, "[NODE | --all] [--group GROUP] [--json] [--socket PATH]",
	 "Put a node's groups into maintenance. Without NODE it is this node. They keep running while "
	 "quorumd is\n"
	 "restarted or upgraded there. Their checks only report, and they start nowhere else, even if\nthe "
	 "node fails. "
	 "If quorumd is down for longer than maintenance_limit, they are stopped.\n\n" SCOPE_HELP
	 "  --json         the differences as JSON\n" QD_CTL_SOCKET_HELP},
	{"off", run_off, "[NODE | --all] [--group GROUP] [--is-off] [--json] [--socket PATH]",
	 "End maintenance: all resources are checked, and the healthy ones keep running.\n\n" SCOPE_HELP
	 "  --is-off       confirm that the node is powered off: other nodes start its groups.\n"
	 "                 If it still runs them, they run twice\n"
	 "  --json         the differences as JSON\n" QD_CTL_SOCKET_HELP},
};

int qd_ctl_maintenance_run(int argc, char **argv)
{
	return qd_ctl_dispatch("quorumctl maintenance", commands, QD_COUNT(commands), argc, argv);
}
