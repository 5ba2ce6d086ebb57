/* SPDX-License-Identifier: Apache-2.0 */
#include "groups.h"

#include "api.h"
#include "conf/value.h"
#include "ctl.h"
#include "status.h"

#include <poll.h>
#include <stdio.h>
#include <string.h>

enum {
	AGAIN_MS = 200,
	HEARD_TRIES = 50, /* ten seconds: an order that changes something is seen sooner */
	TRIES = 300,	  /* a minute in which nothing starts or stops */
	TOLD_MAX = 640,
};

int qd_groups_get(const struct qd_groups_ask *a, json_t **out)
{
	long http = 0;
	if (qd_api_ask(a->socket, "/v1/groups", NULL, out, &http) != 0)
		return QD_CTL_UNREACHABLE;
	if (http == 200)
		return 0;
	const int status = qd_api_complain(*out, http);
	json_decref(*out);
	*out = NULL;
	return status;
}

json_t *qd_groups_only(const struct qd_groups_ask *a)
{
	json_t *s = NULL;
	long http = 0;
	if (qd_api_ask(a->socket, "/v1/status", NULL, &s, &http) != 0)
		return NULL;
	const json_t *g = json_object_get(s, "group");
	const char *node = json_string_value(json_object_get(g, "node"));
	const bool mine = json_is_true(json_object_get(s, "mine"));
	const bool heard = mine || json_is_object(json_object_get(s, "view"));
	const char *state = !heard ? "unknown" : node != NULL ? "online" : qd_status_text(g, "state");
	json_t *only = NULL;
	if (json_is_object(g))
		only = json_pack("{s:s,s:s,s:s?,s:b}", "name", qd_status_text(g, "name"), "state", state,
				 "node", node, "good", node != NULL);
	json_decref(s);
	return only;
}

const json_t *qd_groups_look(const json_t *list, const char *name)
{
	for (size_t i = 0; i < json_array_size(list); i++)
		if (strcmp(qd_status_text(json_array_get(list, i), "name"), name) == 0)
			return json_array_get(list, i);
	return NULL;
}

json_t *qd_groups_named(const json_t *list, const char *name)
{
	json_t *found = json_array();
	for (size_t i = 0; i < json_array_size(list); i++) {
		json_t *g = json_array_get(list, i);
		const char *farm = qd_groups_farm(g);
		if (strcmp(qd_status_text(g, "name"), name) == 0 || (farm != NULL && strcmp(farm, name) == 0))
			(void)json_array_append(found, g); /* a missing one is seen */
	}
	return found;
}

const char *qd_groups_farm(const json_t *group)
{
	return json_string_value(json_object_get(group, "farm"));
}

bool qd_groups_is_farm(const json_t *named, const char *name)
{
	const char *farm = qd_groups_farm(json_array_get(named, 0));
	return farm != NULL && strcmp(farm, name) == 0;
}

const json_t *qd_groups_need(const struct qd_groups_ask *a, const json_t *list, const char *what,
			     const char *name)
{
	const json_t *found = qd_groups_look(list, name);
	const char *meant = NULL;
	size_t least = SIZE_MAX;
	if (found != NULL)
		return found;
	for (size_t i = 0; i < json_array_size(list); i++) {
		const char *own = qd_status_text(json_array_get(list, i), "name");
		const char *farm = qd_groups_farm(json_array_get(list, i));
		if (farm != NULL && strcmp(farm, name) == 0) {
			qd_ctl_complain("%s: %s is a farm: name one of its instances, such as %s", a->command,
					name, own);
			return NULL;
		}
		const char *other = farm != NULL && strchr(name, '@') == NULL ? farm : own;
		const size_t edits = qd_value_distance(name, other);
		if (2 * edits <= strlen(other) && edits < least) {
			least = edits;
			meant = other;
		}
	}
	json_t *only = json_array_size(list) == 0 ? qd_groups_only(a) : NULL;
	if (only != NULL)
		qd_ctl_complain("%s: the key `group` allows only list and move; write it as groups: {%s: "
				"{script: ...}}",
				a->command, qd_status_text(only, "name"));
	else if (meant != NULL)
		qd_ctl_complain("%s: there is no %s \"%s\"; did you mean \"%s\"?", a->command, what, name,
				meant);
	else
		qd_ctl_complain("%s: there is no %s \"%s\": quorumctl %s list shows %s", a->command, what,
				name, what, json_array_size(list) > 0 ? "them" : "that there is none");
	json_decref(only);
	return NULL;
}

/* "web/address, mail/address" */
static void list_places(const json_t *groups, const char *name, char *to, size_t cap_bytes)
{
	to[0] = '\0';
	for (size_t i = 0; i < json_array_size(groups); i++) {
		const json_t *group = json_array_get(groups, i);
		const size_t at = strlen(to);
		if (qd_groups_look(json_object_get(group, "resources"), name) != NULL)
			(void)snprintf(to + at, cap_bytes - at, "%s%s/%s", at > 0 ? ", " : "",
				       qd_status_text(group, "name"), name); /* cut with very many */
	}
}

static const json_t *find_anywhere(const struct qd_groups_ask *a, const json_t *groups, const char *name,
				   const json_t **group)
{
	const json_t *found = NULL;
	json_t *all = json_array();
	size_t count = 0;
	for (size_t i = 0; i < json_array_size(groups); i++) {
		json_t *resources = json_object_get(json_array_get(groups, i), "resources");
		const json_t *r = qd_groups_look(resources, name);
		(void)json_array_extend(all, resources); /* less to be meant */
		if (r == NULL)
			continue;
		found = r;
		*group = json_array_get(groups, i);
		count++;
	}
	if (count == 0)
		(void)qd_groups_need(a, all, "resource", name);
	json_decref(all);
	if (count <= 1)
		return found;
	char places[TOLD_MAX];
	list_places(groups, name, places, sizeof(places));
	qd_ctl_complain("%s: several groups have a resource \"%s\": say which one: %s", a->command, name,
			places);
	return NULL;
}

const json_t *qd_groups_resource(const struct qd_groups_ask *a, const json_t *groups, const char *name,
				 const json_t **group)
{
	char group_name[160];
	const char *slash = strchr(name, '/');
	if (slash == NULL)
		return find_anywhere(a, groups, name, group);
	(void)snprintf(group_name, sizeof(group_name), "%.*s", (int)(slash - name), name);
	*group = qd_groups_need(a, groups, "group", group_name);
	return *group != NULL ? qd_groups_need(a, json_object_get(*group, "resources"), "resource", slash + 1)
			      : NULL;
}

void qd_groups_print_state(const json_t *group, FILE *to)
{
	const char *node = json_string_value(json_object_get(group, "node"));
	(void)fprintf(to, "%s%s%s", qd_status_text(group, "state"), node != NULL ? " on " : "",
		      node != NULL ? node : "");
}

/* ------------------------------------------------ waiting */

/* The group is there, and what it says is newer than the order. */
static bool has_heard(const struct qd_groups_goal *goal, const json_t *group)
{
	return (goal->wanted == NULL || strcmp(qd_status_text(group, "wanted"), goal->wanted) == 0) &&
	       (goal->token < 0 || qd_status_number(group, "token") != goal->token);
}

/* Once for each thing that is under way. */
static void tell(const struct qd_groups_goal *goal, const json_t *group, char told[TOLD_MAX])
{
	const char *why = qd_status_text(group, "why");
	const char *node = json_string_value(json_object_get(group, "node"));
	char text[TOLD_MAX];
	(void)snprintf(text, sizeof(text), "%s%s%s%s%s", qd_status_text(group, "state"),
		       node != NULL ? " on " : "", node != NULL ? node : "", why[0] != '\0' ? ": " : "", why);
	if (strcmp(text, told) == 0)
		return;
	memcpy(told, text, sizeof(text));
	(void)fprintf(stderr, "%s: %s\n", goal->name, text);
}

static int report(const struct qd_groups_ask *a, const struct qd_groups_goal *goal, const json_t *group)
{
	if (!json_is_true(json_object_get(group, "good"))) {
		qd_ctl_complain("%s: %s", a->command, qd_status_text(group, "text"));
		return QD_CTL_DEGRADED;
	}
	if (json_is_true(json_object_get(group, "pending"))) {
		qd_ctl_complain("%s: %s is not known to have stopped everywhere: %s", a->command, goal->name,
				qd_status_text(group, "why"));
		return QD_CTL_DEGRADED;
	}
	if (a->json)
		return 0;
	(void)printf("%s: ", goal->name);
	qd_groups_print_state(group, stdout);
	if (strcmp(qd_status_text(group, "state"), "offline") == 0 &&
	    strcmp(qd_status_text(group, "wanted"), "online") == 0)
		(void)printf(": %s", qd_status_text(group, "why")); /* an instance without its node */
	(void)printf("\n");
	return 0;
}

int qd_groups_await(const struct qd_groups_ask *a, const struct qd_groups_goal *goal, json_t **out)
{
	char told[TOLD_MAX] = "";
	int unheard = 0;
	*out = NULL;
	for (int tries = 0; tries < TRIES; tries++) {
		json_t *all = NULL;
		json_decref(*out);
		*out = NULL;
		const int status = qd_groups_get(a, &all);
		if (status != 0)
			return status;
		const json_t *list = json_object_get(all, "groups");
		const json_t *group = qd_groups_look(list, goal->name);
		const bool heard = (group != NULL && has_heard(goal, group)) || ++unheard > HEARD_TRIES;
		if (group == NULL && heard) /* it was removed meanwhile */
			(void)qd_groups_need(a, list, "group", goal->name);
		*out = json_deep_copy(group);
		json_decref(all);
		if (*out == NULL && heard)
			return qd_ctl_exit_status(QD_ERR_NOT_FOUND);
		const bool pending = json_is_true(json_object_get(*out, "pending"));
		if (heard && !pending)
			break;
		if (heard && pending)
			tell(goal, *out, told);
		if (strstr(qd_status_text(*out, "state"), "pending") != NULL)
			tries = 0;	       /* for as long as it is allowed to */
		(void)poll(NULL, 0, AGAIN_MS); /* a pause; a signal may end it early */
	}
	return 0;
}

int qd_groups_wait(const struct qd_groups_ask *a, const struct qd_groups_goal *goal, json_t **out)
{
	const int status = qd_groups_await(a, goal, out);
	return status != 0 ? status : report(a, goal, *out);
}
