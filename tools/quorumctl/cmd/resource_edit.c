/* SPDX-License-Identifier: Apache-2.0 */
/* quorumctl resource add, set and remove, and group remove: changes that are shown, confirmed, and then followed. */
#include "tools/quorumctl/api.h"
#include "tools/quorumctl/groups.h"
#include "tools/quorumctl/order.h"
#include "tools/quorumctl/property.h"

#include <poll.h>
#include <stdio.h>
#include <string.h>

enum {
	SETTINGS_MAX = 64,
	QUIET_POLLS = 5, /* a second: each node applies a change just after it has stored it */
};

static struct qd_edit edit;

/* `words` gets `count` plain arguments at most. */
static int read_options(int argc, char **argv, struct qd_groups_ask *a, const char **words, size_t count)
{
	enum { NAMED = 4 };
	struct qd_ctl_option options[NAMED + 1 + SETTINGS_MAX] = {{"--yes", &edit.yes, NULL},
								  {"--no-wait", &a->no_wait, NULL},
								  {"--json", &a->json, NULL},
								  {"--socket", NULL, &a->socket}};
	for (size_t i = 0; i < count; i++)
		options[NAMED + i].value = &words[i];
	const int status = qd_ctl_options(argc, argv, options, NAMED + count);
	edit.command = a->command;
	edit.socket = a->socket;
	edit.json = a->json;
	return status != 0 ? status : qd_groups_need_name(a, words[0]);
}

/* KEY=VALUE; KEY= removes; SETTING.NAME.file=PATH is a secret. */
static int read_setting(const char *word, json_t *settings)
{
	static const char SECRET[] = ".file";
	size_t len = strcspn(word, "=");
	if (len == 0 || word[len] == '\0')
		return QD_CTL_MISUSE("%s: expected KEY=VALUE, found \"%s\"; see --help", edit.command, word);
	const char *text = word + len + 1, *dot = memrchr(word, '.', len);
	const bool is_secret = dot != NULL && dot != strchr(word, '.') &&
			       dot + strlen(SECRET) == word + len &&
			       strncmp(dot, SECRET, strlen(SECRET)) == 0;
	const bool is_list = strchr(text, ',') != NULL && (strncmp(word, "needs=", len + 1) == 0 ||
							   strncmp(word, "check_tcp=", len + 1) == 0 ||
							   strncmp(word, "check_ping=", len + 1) == 0);
	len -= is_secret ? strlen(SECRET) : 0;
	if (json_object_getn(settings, word, len) != NULL)
		return QD_CTL_MISUSE("%s: expected each setting once, found %.*s twice", edit.command,
				     (int)len, word);
	json_t *value = text[0] == '\0' ? json_null()
			: is_secret	? json_pack("{s:s}", "file", text)
			: is_list	? qd_ctl_split(text)
					: json_string(text);
	if (json_object_setn_new(settings, word, len, value) != 0)
		return QD_CTL_MISUSE("%s: expected UTF-8 text in every argument", edit.command);
	return 0;
}

/* The change starts a resource of this running group, anew or for the first time. */
static bool starts_something(const json_t *shown)
{
	const uint32_t id = qd_group_id(qd_prop_text(shown, "name"));
	const struct qd_table_group *was = qd_table_find(edit.groups, id);
	const struct qd_table_group *is = edit.changed != NULL ? qd_table_find(edit.changed, id) : NULL;
	for (uint32_t i = 0; was != NULL && is != NULL && is->wanted != 0 && i < is->count; i++) {
		const struct qd_table_resource *r = &qd_table_resources(edit.changed)[is->first + i];
		if (r->rule.off == 0 &&
		    qd_table_find_same(edit.groups, was, edit.changed, r) == QD_RESOURCES_MAX)
			return true;
	}
	return false;
}

/* In a half changed farm some instances do not restart, and the order has waited for the others. */
static bool starts_on_all(const json_t *named)
{
	for (size_t i = 0; i < json_array_size(named); i++)
		if (!starts_something(json_array_get(named, i)))
			return false;
	return true;
}

/* `settings` is borrowed, and may be NULL. */
static int change(const struct qd_groups_ask *a, enum qd_verb verb, const struct qd_resource_name *name,
		  json_t *settings)
{
	json_t *before = NULL;
	int status = qd_groups_get_named(a, name->group, &before);
	if (status == 0)
		status = qd_ctl_order_confirmed(
			&edit, verb, name->group,
			json_pack("{s:s,s:O*}", "resource", name->resource, "settings", settings));
	if (status == 0 && !a->no_wait && starts_on_all(before))
		status = qd_groups_wait(a,
					&(struct qd_watch){.name = name->group,
							   .before = json_incref(before),
							   .in_place = true},
					NULL);
	json_decref(before);
	qd_edit_close(&edit);
	return status;
}

static int run(int argc, char **argv, enum qd_verb verb)
{
	struct qd_groups_ask a = {.command = qd_verb_name(verb)};
	struct qd_resource_name name = {0};
	const char *words[1 + SETTINGS_MAX + 1] = {NULL};
	const bool removes = verb == QD_VERB_RESOURCE_REMOVE;
	int status = read_options(argc, argv, &a, words, removes ? 1 : 1 + SETTINGS_MAX);
	if (status != 0 || words[0] == NULL)
		return status;
	if (!removes && (words[1] == NULL || (verb == QD_VERB_RESOURCE_ADD && strchr(words[0], '/') == NULL)))
		return QD_CTL_MISUSE("%s: expected GROUP/RESOURCE and at least one KEY=VALUE; see --help",
				     a.command);
	json_t *settings = removes ? NULL : json_object();
	for (size_t i = 1; status == 0 && words[i] != NULL; i++)
		status = read_setting(words[i], settings);
	if (status == 0)
		status = qd_resource_name_read(&a, words[0], &name);
	if (status == 0)
		status = change(&a, verb, &name, settings);
	json_decref(settings);
	return status;
}

int qd_resource_add_run(int argc, char **argv)
{
	return run(argc, argv, QD_VERB_RESOURCE_ADD);
}

int qd_resource_set_run(int argc, char **argv)
{
	return run(argc, argv, QD_VERB_RESOURCE_SET);
}

int qd_resource_remove_run(int argc, char **argv)
{
	return run(argc, argv, QD_VERB_RESOURCE_REMOVE);
}

/* ------------------------------------------------ a whole group */

static const char *find_warning(const json_t *status, const char *code)
{
	const json_t *warnings = json_object_get(status, "warnings");
	for (size_t i = 0; i < json_array_size(warnings); i++)
		if (qd_prop_is(json_array_get(warnings, i), "code", code))
			return qd_prop_text(json_array_get(warnings, i), "text");
	return NULL;
}

/* Only the status still knows of it. A stuck group, also another one, hides those that are stopping. */
static int await_end(const struct qd_groups_ask *a)
{
	int status = 0;
	bool said = false;
	for (int quiet = 0; status == 0 && quiet < QUIET_POLLS; quiet++) {
		json_t *s = NULL;
		(void)poll(NULL, 0, QD_WATCH_AGAIN_MS); /* a pause; a signal may end it early */
		status = qd_api_get(a->socket, "/v1/status", &s);
		const char *stops = find_warning(s, "removed"), *stuck = find_warning(s, "stuck");
		if (stops != NULL && !said)
			(void)fprintf(stderr, "%s\n", stops);
		said = said || stops != NULL;
		quiet = stops != NULL ? 0 : quiet;
		if (stuck != NULL) {
			qd_ctl_complain("%s: it is removed, but not known to have stopped. %s", a->command,
					stuck);
			status = QD_CTL_DEGRADED;
		}
		json_decref(s);
	}
	return status;
}

int qd_groups_remove_run(int argc, char **argv)
{
	struct qd_groups_ask a = {.command = "group remove"};
	const char *name = NULL;
	int status = read_options(argc, argv, &a, &name, 1);
	if (status == 0)
		status = qd_ctl_order_confirmed(&edit, QD_VERB_GROUP_REMOVE, name, json_object());
	qd_edit_close(&edit);
	return status != 0 || a.no_wait ? status : await_end(&a);
}
