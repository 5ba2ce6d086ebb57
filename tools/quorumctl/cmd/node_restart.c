/* SPDX-License-Identifier: Apache-2.0 */
/* quorumctl node restart and cluster restart: quorumd restarts in place, and each node is checked before the next. */
#include "order/restart_check.h"
#include "os/loop.h"
#include "os/print.h"
#include "tools/quorumctl/api.h"
#include "tools/quorumctl/groups.h"
#include "tools/quorumctl/property.h"

#include <poll.h>
#include <stdio.h>
#include <string.h>

enum { AGAIN_MS = 200 };
_Static_assert((int)QD_VERB_WHY_MAX >= (int)QD_CTL_COMPLAINT_BYTES, "one text takes both kinds of reason");

static void forget(struct qd_sight *s)
{
	json_decref(s->status);
	json_decref(s->groups);
	*s = (struct qd_sight){0};
}

/* False: it has not within the limit, and `why` says what is in the way. */
static bool settle(const char *socket, const char *name, const struct qd_sight *before, struct qd_sight *s,
		   char why[QD_VERB_WHY_MAX])
{
	struct qd_restart_wait wait;
	qd_restart_wait_begin(&wait, before != NULL, qd_clock_now());
	for (;;) {
		forget(s);
		s->status = qd_api_try(socket, "/v1/status", why);
		s->groups = s->status != NULL ? qd_api_try(socket, "/v1/groups", why) : NULL;
		if (s->groups != NULL && qd_restart_is_settled(s, name, before, why))
			return true;
		const enum qd_restart_step step = qd_restart_wait_step(&wait, s, why, qd_clock_now());
		if (step == QD_RESTART_GIVE_UP)
			return false;
		if (step == QD_RESTART_REPORT)
			qd_ctl_complain("still waiting: %s", why);
		(void)poll(NULL, 0, AGAIN_MS); /* a pause; a signal may end it early */
	}
}

int qd_ctl_node_order(const struct qd_groups_ask *a, const char *name, const char *what)
{
	char path[QD_VERB_PATH_MAX];
	json_t *answer = NULL;
	long http = 0;
	(void)snprintf(path, sizeof(path), "/v1/nodes/%.63s/%s", name, what);
	if (qd_api_ask(a->socket, path, "{}", &answer, &http) != 0)
		return QD_CTL_UNREACHABLE;
	int status = 0;
	if (json_object_get(answer, "reply") == NULL) {
		status = qd_api_complain(answer, http);
	} else if (!qd_prop_true(answer, "done")) {
		qd_ctl_complain("%s: %s", a->command, qd_prop_text(answer, "text"));
		status = QD_CTL_DEGRADED;
	}
	json_decref(answer);
	return status;
}

/* If the last look `s` got no answer, `why` is a whole message, and "quorumctl why" would get none either. */
static int complain(const struct qd_groups_ask *a, const char *name, const char *what,
		    const struct qd_sight *s, const char *why)
{
	(void)fflush(stdout); /* main() checks for write errors */
	qd_ctl_complain("%s: %s %s: %s%s", a->command, name, what, why,
			s->groups != NULL ? ". See \"quorumctl why\"" : "");
	return QD_CTL_DEGRADED;
}

/* `last` is the cluster after the node before, and then after this one. Appends {"name", "version"} to `done`.
 * The exit status, after a message. */
static int restart(const struct qd_groups_ask *a, const char *name, struct qd_sight *last, json_t *done)
{
	struct qd_sight before = {0};
	char why[QD_VERB_WHY_MAX];
	const bool may_begin =
		settle(a->socket, name, NULL, &before, why) && qd_restart_is_unharmed(last, &before, why);
	int status = may_begin ? 0 : complain(a, name, "is not restarted", &before, why);
	if (status == 0)
		status = qd_ctl_node_order(a, name, "restart");
	if (status == 0)
		qd_print(stderr, "%s: quorumd restarts", name);
	if (status == 0 && !settle(a->socket, name, &before, last, why))
		status = complain(a, name, "is not back in order after a minute", last, why);
	if (status == 0 && !qd_restart_is_unharmed(&before, last, why))
		status = complain(a, name, "has restarted, with trouble", last, why);
	const char *version =
		qd_text_at(qd_shown_find(json_object_get(last->status, "nodes"), name), "version");
	if (status == 0)
		(void)json_array_append_new(
			done, json_pack("{s:s,s:s}", "name", name, "version", version)); /* seen */
	if (status == 0 && !a->json)
		qd_print(stdout, "%s: restarted, version %s; no group was disturbed", name, version);
	(void)fflush(stdout); /* as above */
	forget(&before);
	return status;
}

/* Before the first restart. A node tells its version from 0.4.0 on, and since then it knows this order. */
static int check(const struct qd_groups_ask *a, const json_t *status, const json_t *node)
{
	const char *name = qd_prop_text(node, "name");
	if (!qd_prop_true(json_object_get(status, "quorum"), "quorate")) {
		qd_ctl_complain("%s: there is no quorum: quorumctl why says what is missing", a->command);
		return QD_CTL_NO_OWNER;
	}
	if (qd_prop_is(node, "state", "down"))
		qd_ctl_complain("%s: %s is down: start quorumd there first", a->command, name);
	else if (!json_is_string(json_object_get(node, "version")))
		qd_ctl_complain("%s: %s has not told its version. A release before 0.4.0 cannot be asked: "
				"restart it in maintenance, as the manual's page on upgrades says",
				a->command, name);
	else
		return 0;
	return QD_CTL_DEGRADED;
}

/* The leader goes last. */
static int restart_all(const struct qd_groups_ask *a, const json_t *status, const json_t *nodes)
{
	const json_t *leader = json_object_get(json_object_get(status, "view"), "leader");
	json_t *done = json_array();
	struct qd_sight last = {.status = json_deep_copy(status)};
	int result = 0;
	for (size_t i = 0; result == 0 && i < json_array_size(nodes); i++)
		result = check(a, status, json_array_get(nodes, i));
	for (size_t i = 0; result == 0 && i < 2 * json_array_size(nodes); i++) {
		const json_t *node = json_array_get(nodes, i % json_array_size(nodes));
		if (qd_shown_differs(node, leader, "id") == (i < json_array_size(nodes)))
			result = restart(a, qd_prop_text(node, "name"), &last, done);
	}
	if (a->json)
		qd_api_dump(done);
	json_decref(done);
	forget(&last);
	return result;
}

static const json_t *find_node(const struct qd_groups_ask *a, const json_t *nodes, const char *name)
{
	for (size_t i = 0; name == NULL && i < json_array_size(nodes); i++)
		if (qd_prop_true(json_array_get(nodes, i), "self"))
			return json_array_get(nodes, i);
	return qd_groups_need_node(a, nodes, name != NULL ? name : "");
}

int qd_ctl_node_restart_run(int argc, char **argv)
{
	struct qd_groups_ask a = {.command = "node restart"};
	const char *name = NULL;
	json_t *s = NULL;
	const struct qd_ctl_option options[] = {
		{NULL, NULL, &name}, {"--json", &a.json, NULL}, {"--socket", NULL, &a.socket}};
	int status = qd_ctl_options(argc, argv, options, QD_COUNT(options));
	if (status == 0)
		status = qd_api_get(a.socket, "/v1/status", &s);
	if (status != 0)
		return status;
	const json_t *node = find_node(&a, json_object_get(s, "nodes"), name);
	json_t *nodes = node != NULL ? json_pack("[o]", json_deep_copy(node)) : NULL;
	status = nodes != NULL ? restart_all(&a, s, nodes) : qd_ctl_exit_status(QD_ERR_NOT_FOUND);
	json_decref(nodes);
	json_decref(s);
	return status;
}

int qd_ctl_cluster_restart_run(int argc, char **argv)
{
	struct qd_groups_ask a = {.command = "cluster restart"};
	json_t *s = NULL;
	const struct qd_ctl_option options[] = {{"--json", &a.json, NULL}, {"--socket", NULL, &a.socket}};
	int status = qd_ctl_options(argc, argv, options, QD_COUNT(options));
	if (status == 0)
		status = qd_api_get(a.socket, "/v1/status", &s);
	if (status == 0)
		status = restart_all(&a, s, json_object_get(s, "nodes"));
	json_decref(s);
	return status;
}
