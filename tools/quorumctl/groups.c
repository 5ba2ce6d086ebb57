/* SPDX-License-Identifier: Apache-2.0 */
#include "groups.h"

#include "api.h"
#include "ctl.h"
#include "os/print.h"
#include "older.h"
#include "property.h"

#include <poll.h>
#include <stdio.h>
#include <string.h>

enum { TEXT_BYTES = 640 };

int qd_groups_get(const struct qd_groups_ask *a, json_t **out)
{
	const int status = qd_api_get(a->socket, "/v1/groups", out);
	if (status == 0)
		qd_older_add_codes(json_object_get(*out, "groups"));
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
	const bool mine = qd_prop_true(s, "mine");
	const bool heard = mine || json_is_object(json_object_get(s, "view"));
	const char *state = !heard ? "unknown" : node != NULL ? "online" : qd_prop_text(g, "state");
	json_t *only = NULL;
	if (json_is_object(g))
		only = json_pack("{s:s,s:s,s:s?,s:b}", "name", qd_prop_text(g, "name"), "state", state,
				 "node", node, "good", node != NULL);
	json_decref(s);
	return only;
}

bool qd_groups_is_farm(const json_t *named, const char *name)
{
	const char *farm = qd_shown_farm(json_array_get(named, 0));
	return farm != NULL && strcmp(farm, name) == 0;
}

const json_t *qd_groups_need(const struct qd_groups_ask *a, const json_t *list, const char *what,
			     const char *name)
{
	const json_t *found = qd_shown_find(list, name);
	struct qd_guess guess = {.given = name};
	char why[QD_VERB_WHY_MAX];
	if (found != NULL)
		return found;
	for (size_t i = 0; i < json_array_size(list); i++) {
		const char *own = qd_prop_text(json_array_get(list, i), "name");
		const char *farm = qd_shown_farm(json_array_get(list, i));
		if (farm != NULL && strcmp(farm, name) == 0) {
			qd_ctl_complain("%s: %s is a farm: name one of its instances, such as %s", a->command,
					name, own);
			return NULL;
		}
		qd_guess_try(&guess, farm != NULL && strchr(name, '@') == NULL ? farm : own);
	}
	json_t *only = json_array_size(list) == 0 ? qd_groups_only(a) : NULL;
	qd_guess_refuse(&guess, what, why);
	if (only != NULL)
		qd_ctl_complain("%s: " QD_ONE_GROUP_FORMAT, a->command, qd_prop_text(only, "name"));
	else
		qd_ctl_complain("%s: %s", a->command, why);
	json_decref(only);
	return NULL;
}

const json_t *qd_groups_need_node(const struct qd_groups_ask *a, const json_t *nodes, const char *text)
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

int qd_groups_need_named(const struct qd_groups_ask *a, const json_t *groups, const char *name,
			 json_t **named)
{
	*named = qd_shown_named(groups, name);
	if (json_array_size(*named) > 0)
		return 0;
	(void)qd_groups_need(a, groups, "group", name);
	return qd_ctl_exit_status(QD_ERR_NOT_FOUND);
}

int qd_groups_get_named(const struct qd_groups_ask *a, const char *name, json_t **named)
{
	json_t *all = NULL;
	int status = qd_groups_get(a, &all);
	*named = NULL;
	if (status == 0)
		status = qd_groups_need_named(a, json_object_get(all, "groups"), name, named);
	json_decref(all);
	return status;
}

/* "web/address, mail/address" */
static void list_places(const json_t *groups, const char *name, char *to, size_t cap_bytes)
{
	to[0] = '\0';
	for (size_t i = 0; i < json_array_size(groups); i++) {
		const json_t *group = json_array_get(groups, i);
		const size_t at = strlen(to);
		if (qd_shown_find(json_object_get(group, "resources"), name) != NULL)
			(void)snprintf(to + at, cap_bytes - at, "%s%s/%s", at > 0 ? ", " : "",
				       qd_prop_text(group, "name"), name); /* cut with very many */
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
		const json_t *r = qd_shown_find(resources, name);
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
	char places[TEXT_BYTES];
	list_places(groups, name, places, sizeof(places));
	qd_ctl_complain("%s: several groups have a resource \"%s\": name one of them: %s", a->command, name,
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

int qd_resource_name_read(const struct qd_groups_ask *a, const char *text, struct qd_resource_name *out)
{
	const char *slash = strchr(text, '/');
	const json_t *group = NULL;
	json_t *all = NULL;
	int status = slash == NULL ? qd_groups_get(a, &all) : 0;
	if (status == 0 && slash == NULL &&
	    find_anywhere(a, json_object_get(all, "groups"), text, &group) == NULL)
		status = qd_ctl_exit_status(QD_ERR_NOT_FOUND);
	const char *first = slash != NULL ? text : qd_text_at(group, "name");
	(void)snprintf(out->group, sizeof(out->group), "%.*s", (int)strcspn(first, "/"), first);
	(void)snprintf(out->resource, sizeof(out->resource), "%s", slash != NULL ? slash + 1 : text);
	json_decref(all);
	return status;
}

/* ------------------------------------------------ options */

int qd_groups_need_name(const struct qd_groups_ask *a, const char *name)
{
	if (name != NULL)
		return 0;
	if (strncmp(a->command, "group", strlen("group")) == 0)
		return QD_CTL_MISUSE("%s: expected the name of a group: quorumctl group list shows them",
				     a->command);
	return QD_CTL_MISUSE("%s: expected GROUP/RESOURCE: quorumctl resource list shows them", a->command);
}

int qd_groups_options(int argc, char **argv, struct qd_groups_ask *a, const char **name)
{
	const struct qd_ctl_option options[] = {{NULL, NULL, name},
						{"--json", &a->json, NULL},
						{"--wait", &a->wait, NULL},
						{"--no-wait", &a->no_wait, NULL},
						{"--socket", NULL, &a->socket}};
	const int status = qd_ctl_options(argc, argv, options, QD_COUNT(options));
	return status == 0 ? qd_groups_need_name(a, *name) : status;
}

/* ------------------------------------------------ waiting */

int qd_groups_show_one(const struct qd_groups_ask *a, const char *name, bool farm, json_t **out)
{
	char path[2 * QD_CONF_NAME_MAX];
	json_t *all = NULL;
	*out = NULL;
	(void)snprintf(path, sizeof(path), "/v1/groups%s%s", farm ? "/" : "", farm ? name : "");
	const int status = qd_api_get(a->socket, path, &all);
	if (status == 0)
		*out = json_deep_copy(farm ? all : qd_shown_find(json_object_get(all, "groups"), name));
	json_decref(all);
	return status;
}

static void print_lines(FILE *to, const json_t *lines)
{
	for (size_t i = 0; i < json_array_size(lines); i++)
		qd_print(to, "%s", json_string_value(json_array_get(lines, i)));
}

int qd_groups_wait(const struct qd_groups_ask *a, struct qd_watch *w, json_t **out)
{
	json_t *all = NULL;
	int status = 0;
	for (bool ended = false; status == 0 && !ended;) {
		(void)poll(NULL, 0,
			   all != NULL ? QD_WATCH_AGAIN_MS : 0); /* a pause; a signal may end it early */
		json_decref(all);
		status = qd_groups_get(a, &all);
		ended = status == 0 && qd_watch_take(w, json_object_get(all, "groups"));
		if (status == 0 && !(a->json && w->verb == QD_VERB_NODE_PAUSE))
			print_lines(stderr, w->news);
	}
	if (!a->json)
		print_lines(stdout, w->lines);
	(void)fflush(stdout); /* main() checks for write errors */
	for (size_t i = 0; i < json_array_size(w->complaints); i++)
		qd_ctl_complain("%s: %s", a->command, json_string_value(json_array_get(w->complaints, i)));
	if (out != NULL)
		*out = json_deep_copy(qd_shown_find(json_object_get(all, "groups"), w->name));
	status = status != 0 ? status : qd_result_codes(w->result)->exit_status;
	json_decref(all);
	qd_watch_free(w);
	return status;
}
