/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/quorumctl/cmd/resource_order.h"

#include "order/shown.h"
#include "tools/quorumctl/api.h"
#include "tools/quorumctl/groups.h"
#include "tools/quorumctl/order.h"
#include "tools/quorumctl/property.h"

#include <poll.h>
#include <stdio.h>
#include <string.h>

enum {
	AGAIN_MS = 200,
	TRIES = 50,	   /* ten seconds in which nothing starts or stops */
	NOTICE_TRIES = 30, /* three seconds */
	TEXT_BYTES = 640,
};

static struct qd_edit edit;

/* What is to become of a resource, with names of its own: documents come and go. */
struct goal {
	char group[QD_CONF_NAME_MAX];
	char resource[QD_CONF_NAME_MAX];
	bool online;
};

/* ------------------------------------------------ waiting */

/* Once for each thing that is under way. */
static void print_result(const struct goal *g, const json_t *group, const json_t *r,
			 char reported[TEXT_BYTES])
{
	char text[TEXT_BYTES];
	(void)snprintf(text, sizeof(text), "%s on %s", qd_prop_text(r, "state"), qd_prop_text(group, "node"));
	if (strcmp(text, reported) == 0)
		return;
	memcpy(reported, text, sizeof(text));
	(void)fprintf(stderr, "%s/%s: %s\n", g->group, g->resource, text);
}

/* How it ended, in a line; the exit status. */
static int report(const struct qd_groups_ask *a, const struct goal *g, const json_t *group, const json_t *r)
{
	const char *node = json_string_value(json_object_get(group, "node"));
	const char *state = qd_prop_text(r, "state");
	const char *reason = json_string_value(json_object_get(r, "reason"));
	const bool online = strcmp(state, "online") == 0;
	const bool down = strcmp(state, "offline") == 0 || strcmp(state, "failed") == 0;
	if (node != NULL && (g->online ? !online : !down)) {
		qd_ctl_complain("%s: %s/%s is %s on %s%s%s", a->command, g->group, g->resource, state, node,
				reason != NULL ? ": " : "", reason != NULL ? reason : "");
		return QD_CTL_DEGRADED;
	}
	if (a->json)
		return 0;
	if (node == NULL)
		(void)printf("%s/%s: %s; its group is %s\n", g->group, g->resource,
			     g->online ? "starts with its group" : "stays down, by hand",
			     qd_prop_text(group, "state"));
	else
		(void)printf("%s/%s: %s%s%s\n", g->group, g->resource, g->online ? "online on " : "offline",
			     g->online ? node : "", g->online ? "" : ", by hand");
	return 0;
}

enum progress {
	UNDER_WAY,
	SETTLED,
	ELSEWHERE, /* this node does not know, or nobody waits */
};

static enum progress poll_status(const struct goal *g, const json_t *group, const json_t *r)
{
	const char *node = json_string_value(json_object_get(group, "node"));
	const char *state = qd_prop_text(r, "state");
	if (!qd_prop_is(r, "wanted", g->online ? "online" : "offline"))
		return UNDER_WAY; /* the node that is asked has the old configuration */
	if (node == NULL)
		return qd_prop_true(group, "pending") ? UNDER_WAY : SETTLED;
	if (!qd_prop_is(group, "told_by", node))
		return ELSEWHERE;
	const bool done =
		strcmp(state, g->online ? "online" : "offline") == 0 || strcmp(state, "failed") == 0;
	return done ? SETTLED : UNDER_WAY;
}

static void print_asked(const struct qd_groups_ask *a, const struct goal *g, const char *node)
{
	if (!a->json)
		(void)printf("%s/%s: requested; \"quorumctl resource show %s/%s\"%s%s shows the result\n",
			     g->group, g->resource, g->group, g->resource, node[0] != '\0' ? " on " : "",
			     node);
}

/* Until it is as it is wanted, or will not be by itself. */
static int follow(const struct qd_groups_ask *a, const struct goal *g, json_t **shown)
{
	char reported[TEXT_BYTES] = "";
	for (int tries = 0;; tries++) {
		json_t *all = NULL;
		int status = qd_groups_get(a, &all);
		if (status != 0)
			return status;
		const json_t *group = qd_shown_find(json_object_get(all, "groups"), g->group);
		const json_t *r = qd_shown_find(json_object_get(group, "resources"), g->resource);
		const bool pending = qd_shown_is_changing(r);
		const enum progress p = a->no_wait ? ELSEWHERE : poll_status(g, group, r);
		if (p == UNDER_WAY && tries < TRIES) {
			if (pending)
				print_result(g, group, r, reported);
			tries = pending ? 0 : tries; /* for as long as it is allowed to */
			json_decref(all);
			(void)poll(NULL, 0, AGAIN_MS); /* a pause; a signal may end it early */
			continue;
		}
		if (p != ELSEWHERE)
			status = report(a, g, group, r);
		else
			print_asked(a, g, a->no_wait ? "" : qd_prop_text(group, "node"));
		*shown = json_deep_copy(r);
		json_decref(all);
		return status;
	}
}

/* ------------------------------------------------ start, stop */

/* The only resource of its group, and not stopped alone: the group is meant. */
static bool is_group(const json_t *group, const json_t *r)
{
	return json_array_size(json_object_get(group, "resources")) == 1 && qd_prop_is(r, "wanted", "online");
}

/* What is known of it before an order. */
struct found {
	bool whole;	  /* it is its group */
	json_int_t token; /* of the group */
};

static int find(const struct qd_groups_ask *a, const char *name, struct goal *g, struct found *found)
{
	json_t *all = NULL;
	const json_t *group = NULL;
	int status = qd_groups_get(a, &all);
	const json_t *r =
		status == 0 ? qd_groups_resource(a, json_object_get(all, "groups"), name, &group) : NULL;
	if (status == 0 && r == NULL)
		status = qd_ctl_exit_status(QD_ERR_NOT_FOUND);
	const char *maintenance = r != NULL ? json_string_value(json_object_get(group, "maintenance")) : NULL;
	if (maintenance != NULL) {
		qd_ctl_complain("%s: %s is in maintenance on %s: run \"quorumctl maintenance off %s --group "
				"%s\" first",
				a->command, qd_prop_text(group, "name"), maintenance, maintenance,
				qd_shown_key(group));
		status = QD_CTL_DEGRADED;
	}
	(void)snprintf(g->group, sizeof(g->group), "%s", qd_prop_text(group, "name"));
	(void)snprintf(g->resource, sizeof(g->resource), "%s", qd_prop_text(r, "name"));
	*found = (struct found){.whole = r != NULL && is_group(group, r),
				.token = qd_prop_number(group, "token")};
	json_decref(all);
	return status;
}

static int order(const struct qd_groups_ask *a, const struct goal *g, enum qd_verb verb)
{
	edit.command = a->command;
	edit.socket = a->socket;
	return qd_ctl_order_steer(&edit, verb, g->group, json_pack("{s:s}", "resource", g->resource));
}

/* The resource in each group that an order is about: one, or the instances of a farm, which share its key `wanted`. */
struct goals {
	struct goal list[QD_NODES_MAX];
	size_t count;
	struct found found;
	char key[QD_CONF_NAME_MAX]; /* of the group, or the farm */
};

static int find_all(const struct qd_groups_ask *a, const char *name, struct goals *g)
{
	json_t *all = NULL;
	const char *slash = strchr(name, '/');
	int status = qd_groups_get(a, &all);
	(void)snprintf(g->key, sizeof(g->key), "%.*s", (int)strcspn(name, "/"), name);
	json_t *named = qd_shown_named(json_object_get(all, "groups"), g->key);
	const bool farm = slash != NULL && qd_groups_is_farm(named, g->key);
	while (status == 0 && farm && g->count < json_array_size(named) && g->count < QD_NODES_MAX) {
		char one[4 * QD_CONF_NAME_MAX]; /* what is cut is no name */
		(void)snprintf(one, sizeof(one), "%s%s",
			       qd_prop_text(json_array_get(named, g->count), "name"), slash);
		status = find(a, one, &g->list[g->count++], &g->found);
	}
	json_decref(named);
	json_decref(all);
	if (status != 0 || farm)
		return status;
	status = find(a, name, &g->list[g->count++], &g->found);
	memcpy(g->key, g->list[0].group, sizeof(g->key));
	return status;
}

/* With --json the resource; of a farm the whole farm. */
static int follow_all(const struct qd_groups_ask *a, const struct goals *g)
{
	json_t *shown = NULL;
	int worst = 0;
	for (size_t i = 0; i < g->count; i++) {
		json_decref(shown);
		shown = NULL;
		const int status = follow(a, &g->list[i], &shown);
		worst = worst != 0 ? worst : status;
	}
	if (a->json && strcmp(g->key, g->list[0].group) != 0) {
		json_decref(shown);
		shown = NULL;
		const int status = qd_groups_show_one(a, g->key, true, &shown);
		worst = worst != 0 ? worst : status;
	}
	if (a->json && shown != NULL)
		qd_api_dump(shown);
	json_decref(shown);
	return worst;
}

static int run_wanted(int argc, char **argv, bool online)
{
	struct qd_groups_ask a = {.command = online ? "resource start" : "resource stop"};
	struct goals goals = {0};
	const char *name = NULL;
	int status = qd_groups_options(argc, argv, &a, &name);
	if (status == 0)
		status = find_all(&a, name, &goals);
	if (status != 0)
		return status;
	if (goals.found.whole)
		return qd_groups_want(&a, goals.key, online);
	edit.command = a.command;
	edit.socket = a.socket;
	edit.quiet = a.json;
	for (size_t i = 0; i < goals.count; i++)
		goals.list[i].online = online;
	status = qd_ctl_order(&edit, online ? QD_VERB_GROUP_START : QD_VERB_GROUP_STOP, goals.key,
			      json_pack("{s:s}", "resource", goals.list[0].resource));
	if (status == 0)
		status = follow_all(&a, &goals);
	return status;
}

int qd_ctl_resource_start(int argc, char **argv)
{
	return run_wanted(argc, argv, true);
}

int qd_ctl_resource_stop(int argc, char **argv)
{
	return run_wanted(argc, argv, false);
}

/* ------------------------------------------------ fail, reset */

/* Until the node that is asked has heard of it: something of the group starts or stops, or it goes elsewhere. */
static int notice(const struct qd_groups_ask *a, const struct goal *g, json_int_t token)
{
	bool seen = false;
	for (int tries = 0; tries < NOTICE_TRIES && !seen; tries++) {
		json_t *all = NULL;
		const int status = qd_groups_get(a, &all);
		if (status != 0)
			return status;
		const json_t *group = qd_shown_find(json_object_get(all, "groups"), g->group);
		seen = qd_prop_true(group, "pending") || !qd_prop_true(group, "good") ||
		       qd_prop_number(group, "token") != token;
		json_decref(all);
		if (!seen)
			(void)poll(NULL, 0, AGAIN_MS / 2); /* a pause; a signal may end it early */
	}
	return 0;
}

int qd_ctl_resource_fail(int argc, char **argv)
{
	struct qd_groups_ask a = {.command = "resource fail"};
	struct goal goal = {.online = true};
	const char *name = NULL;
	json_t *group = NULL;
	struct found found = {0};
	int status = qd_groups_options(argc, argv, &a, &name);
	if (status == 0)
		status = find(&a, name, &goal, &found);
	if (status == 0)
		status = order(&a, &goal, QD_VERB_RESOURCE_FAIL);
	if (status != 0)
		return status;
	if (a.no_wait) {
		print_asked(&a, &goal, "");
		return 0;
	}
	status = notice(&a, &goal, found.token);
	if (status == 0)
		status = qd_groups_wait(&a, &(struct qd_watch){.name = goal.group}, &group);
	if (a.json && group != NULL)
		qd_api_dump(group);
	json_decref(group);
	return status;
}

static int dump_now(const struct qd_groups_ask *a, const struct goal *g)
{
	json_t *all = NULL;
	const int status = qd_groups_get(a, &all);
	const json_t *group = qd_shown_find(json_object_get(all, "groups"), g->group);
	if (status == 0)
		qd_api_dump(qd_shown_find(json_object_get(group, "resources"), g->resource));
	json_decref(all);
	return status;
}

int qd_ctl_resource_reset(int argc, char **argv)
{
	struct qd_groups_ask a = {.command = "resource reset"};
	struct goal goal = {.online = true};
	struct found found = {0};
	const char *name = NULL;
	int status = qd_groups_options(argc, argv, &a, &name);
	if (status == 0)
		status = find(&a, name, &goal, &found);
	if (status == 0)
		status = order(&a, &goal, QD_VERB_GROUP_RESET);
	if (status == 0 && a.json)
		return dump_now(&a, &goal);
	if (status == 0)
		(void)printf("%s/%s: its failures are cleared\n", goal.group, goal.resource);
	return status;
}
