/* SPDX-License-Identifier: Apache-2.0 */
/* quorumctl cluster stop and cluster start: the whole site. */
#include "order/stop_check.h"
#include "os/loop.h"
#include "os/print.h"
#include "tools/quorumctl/api.h"
#include "tools/quorumctl/groups.h"
#include "tools/quorumctl/order.h"
#include "tools/quorumctl/property.h"

#include <poll.h>
#include <stdio.h>

enum { AGAIN_MS = 100, END_MS = 60000 };

static struct qd_edit edit;

/* Without a quorum they may be those of an outdated configuration. The exit status, after a message. */
static int get_groups(const struct qd_groups_ask *a, json_t **all)
{
	json_t *s = NULL;
	int status = qd_api_get(a->socket, "/v1/status", &s);
	if (status == 0 && !qd_prop_true(json_object_get(s, "quorum"), "quorate")) {
		qd_ctl_complain("%s: there is no quorum: quorumctl why says what is missing", a->command);
		status = QD_CTL_NO_OWNER;
	}
	json_decref(s);
	return status != 0 ? status : qd_groups_get(a, all);
}

/* If every group is stopped already, the order has no difference to ask about, and quorumd stops all the same. */
static int confirm_idle(const json_t *groups)
{
	for (size_t i = 0; i < json_array_size(groups); i++)
		if (qd_prop_is(json_array_get(groups, i), "wanted", "online"))
			return 0;
	if (!edit.json)
		(void)puts("All groups are stopped already. This stops quorumd on all nodes.");
	(void)fflush(stdout); /* before a refusal, also in a pipe */
	edit.yes = edit.quiet = qd_ctl_confirmed(&edit);
	return edit.yes ? 0 : QD_CTL_USAGE;
}

static bool is_any_stopped_with_cluster(const json_t *groups)
{
	for (size_t i = 0; i < json_array_size(groups); i++)
		if (qd_prop_true(json_array_get(groups, i), "stopped_with_cluster"))
			return true;
	return false;
}

/* For each of `groups` that the order has concerned, also after one has failed. The exit status, after a message. */
static int wait_for(const struct qd_groups_ask *a, enum qd_verb verb, const json_t *groups)
{
	int worst = 0;
	bool is_applied = false; /* once this node has shown the order, the opposite is from another one */
	for (size_t i = 0; i < json_array_size(groups) && worst != QD_CTL_UNREACHABLE; i++) {
		const json_t *g = json_array_get(groups, i);
		if (verb == QD_VERB_GROUP_START && !qd_prop_true(g, "stopped_with_cluster"))
			continue;
		const char *name = qd_prop_text(g, "name");
		struct qd_watch w = {.verb = verb,
				     .name = name,
				     .before = qd_shown_named(groups, name),
				     .agreed = is_applied};
		const int status = qd_groups_wait(a, &w, NULL);
		is_applied = is_applied ||
			     qd_prop_is(g, "wanted", verb == QD_VERB_GROUP_STOP ? "online" : "offline");
		worst = status != 0 ? status : worst;
	}
	return worst;
}

static int await_own_end(const struct qd_groups_ask *a)
{
	const struct qd_mono until = qd_mono_add(qd_clock_now(), qd_span_ms(END_MS));
	char why[QD_CTL_COMPLAINT_BYTES];
	for (json_t *s = NULL; (s = qd_api_try(a->socket, "/v1/status", why)) != NULL;) {
		json_decref(s);
		if (qd_mono_reached(qd_clock_now(), until)) {
			qd_ctl_complain("%s: quorumd still runs here after a minute: see its journal",
					a->command);
			return QD_CTL_DEGRADED;
		}
		(void)poll(NULL, 0, AGAIN_MS); /* a pause; a signal may end it early */
	}
	return 0;
}

/* Without a pause between them, so that they keep their votes. This node passes the orders on, and so goes last. */
static int stop_daemons(const struct qd_groups_ask *a, const json_t *nodes)
{
	int status = 0;
	for (size_t i = 0; status == 0 && i < 2 * json_array_size(nodes); i++) {
		const json_t *node = json_array_get(nodes, i % json_array_size(nodes));
		const char *name = qd_prop_text(node, "name");
		if (qd_prop_true(node, "self") == (i < json_array_size(nodes)))
			continue;
		const bool is_down = qd_prop_is(node, "state", "down");
		status = qd_stop_needs_order(node) ? qd_ctl_node_order(a, name, "stop") : 0;
		char warning[QD_VERB_WHY_MAX];
		const bool warns = status == 0 && qd_stop_warns(nodes, node, warning);
		if (warns && a->json)
			qd_print(stderr, "warning: %s %s", name, warning);
		else if (warns)
			qd_print(stdout, "%s: quorumd stops; it %s", name, warning);
		else if (status == 0 && !a->json)
			qd_print(stdout,
				 is_down ? "%s: is down, and cannot start the cluster alone"
					 : "%s: quorumd stops",
				 name);
	}
	return status != 0 ? status : await_own_end(a);
}

int qd_ctl_cluster_stop_run(int argc, char **argv)
{
	struct qd_groups_ask a = {.command = "cluster stop"};
	json_t *all = NULL, *s = NULL;
	const struct qd_ctl_option options[] = {
		{"--yes", &edit.yes, NULL}, {"--json", &a.json, NULL}, {"--socket", NULL, &a.socket}};
	int status = qd_ctl_options(argc, argv, options, QD_COUNT(options));
	edit.command = a.command;
	edit.socket = a.socket;
	edit.json = a.json;
	if (status == 0)
		status = get_groups(&a, &all);
	if (status == 0)
		status = confirm_idle(json_object_get(all, "groups"));
	if (status == 0)
		status = qd_ctl_order_confirmed(&edit, QD_VERB_CLUSTER_STOP, "", json_object());
	qd_edit_close(&edit);
	if (status == 0)
		status = wait_for(&a, QD_VERB_GROUP_STOP, json_object_get(all, "groups"));
	if (status == 0)
		status = qd_api_get(a.socket, "/v1/status", &s);
	if (status == 0)
		status = stop_daemons(&a, json_object_get(s, "nodes"));
	if (status == 0 && !a.json)
		(void)puts("The machines can be shut down in any order. When quorumd runs again, "
			   "\"quorumctl cluster start\" starts the groups.");
	json_decref(all);
	json_decref(s);
	return status;
}

int qd_ctl_cluster_start_run(int argc, char **argv)
{
	struct qd_groups_ask a = {.command = "cluster start"};
	json_t *all = NULL;
	const struct qd_ctl_option options[] = {{"--json", &a.json, NULL}, {"--socket", NULL, &a.socket}};
	int status = qd_ctl_options(argc, argv, options, QD_COUNT(options));
	edit.command = a.command;
	edit.socket = a.socket;
	edit.json = a.json;
	if (status == 0)
		status = get_groups(&a, &all);
	if (status == 0 && !a.json && !is_any_stopped_with_cluster(json_object_get(all, "groups")))
		(void)puts("No group is stopped with the cluster, so none is started.");
	if (status == 0)
		status = qd_ctl_order(&edit, QD_VERB_CLUSTER_START, "", json_object());
	if (status == 0)
		status = wait_for(&a, QD_VERB_GROUP_START, json_object_get(all, "groups"));
	json_decref(all);
	return status;
}
