/* SPDX-License-Identifier: Apache-2.0 */
/* quorumctl group list and group show. */
#include "tools/quorumctl/api.h"
#include "tools/quorumctl/columns.h"
#include "tools/quorumctl/ctl.h"
#include "tools/quorumctl/groups.h"
#include "quorumd/errors.h"
#include "tools/quorumctl/status.h"
#include "tools/quorumctl/property.h"

#include <stdint.h>
#include <string.h>

static void print_names(const json_t *list)
{
	for (size_t i = 0; i < json_array_size(list); i++)
		(void)printf("%s%s", i > 0 ? ", " : "", json_string_value(json_array_get(list, i)));
}

static void print_group(struct qd_columns *c, const json_t *g)
{
	const bool good = qd_prop_true(g, "good");
	qd_columns_add(c, QD_CTL_PLAIN, "%s", qd_prop_text(g, "name"));
	qd_columns_add(c, good ? QD_CTL_GREEN : QD_CTL_RED, "%s", qd_prop_text(g, "state"));
	qd_columns_add(c, QD_CTL_PLAIN, "%s", qd_prop_text(g, "node"));
	qd_columns_add(c, QD_CTL_PLAIN, "%s", qd_prop_text(g, "why"));
}

static int print_groups(const json_t *list)
{
	struct qd_columns columns = QD_COLUMNS(20, 15, 11, 0);
	for (size_t i = 0; i < json_array_size(list); i++)
		print_group(&columns, json_array_get(list, i));
	return qd_columns_print(&columns);
}

int qd_groups_list_run(int argc, char **argv)
{
	struct qd_groups_ask a = {.command = "group list"};
	json_t *all = NULL;
	const char *name = NULL;
	const struct qd_ctl_option options[] = {
		{NULL, NULL, &name}, {"--json", &a.json, NULL}, {"--socket", NULL, &a.socket}};
	int status = qd_ctl_options(argc, argv, options, QD_COUNT(options));
	if (status == 0)
		status = qd_groups_get(&a, &all);
	json_t *list = json_object_get(all, "groups");
	if (status == 0 && json_array_size(list) == 0)
		(void)json_array_append_new(list, qd_groups_only(&a)); /* NULL is not appended */
	json_t *shown = name != NULL ? qd_shown_named(list, name) : json_incref(list);
	if (status == 0 && name != NULL && json_array_size(shown) == 0 &&
	    qd_groups_need(&a, list, "group", name) == NULL)
		status = qd_ctl_exit_status(QD_ERR_NOT_FOUND);
	if (status == 0 && a.json)
		qd_api_dump(shown);
	else if (status == 0)
		status = print_groups(shown);
	json_decref(shown);
	json_decref(all);
	return status;
}

static void print_resources(const json_t *g, const char *indent)
{
	const json_t *list = json_object_get(g, "resources");
	struct qd_columns columns = QD_COLUMNS(0, 20, 15, 0);
	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *r = json_array_get(list, i);
		const json_t *needs = json_object_get(r, "needs");
		qd_columns_add(&columns, QD_CTL_PLAIN, "%sresource", indent);
		qd_columns_add(&columns, QD_CTL_PLAIN, "%s", qd_prop_text(r, "name"));
		qd_columns_add(&columns, QD_CTL_PLAIN, "%s", qd_prop_text(r, "state"));
		qd_columns_add(&columns, QD_CTL_PLAIN, "%s", qd_prop_text(r, "type"));
		for (size_t k = 0; k < json_array_size(needs); k++)
			qd_columns_append(&columns, k == 0 ? ", needs " : ", ",
					  json_string_value(json_array_get(needs, k)));
	}
	(void)qd_columns_print(&columns); /* it has complained, and the rest is still of use */
}

/* With what the node says where it is, and what went wrong on any. */
static void print_remote(const json_t *all, const json_t *g)
{
	const char *culprit = json_string_value(json_object_get(g, "culprit"));
	const char *reason = json_string_value(json_object_get(g, "reason"));
	(void)printf("  here     %s on %s", qd_prop_text(g, "here"), qd_prop_text(all, "answers"));
	if (qd_prop_number(g, "held_ms") > 0)
		(void)printf(", which is banned for %.0f s", qd_prop_seconds(g, "held_ms"));
	(void)printf("\n");
	if (culprit != NULL || reason != NULL)
		(void)printf("  reason   %s on %s\n", reason != NULL ? reason : culprit,
			     qd_prop_text(g, "told_by"));
	print_resources(g, "  ");
	qd_status_print_failures(json_object_get(g, "failures"), "  failure  ", SIZE_MAX);
}

static void print_related(const char *word, const json_t *names)
{
	if (json_array_size(names) == 0)
		return;
	(void)printf("\n  %-8s ", word);
	print_names(names);
}

/* Ends the line before. */
static void print_keys(const json_t *all, const json_t *g)
{
	const json_t *preferred = json_object_get(g, "preferred_owners");
	(void)printf("\n  wanted   %s, priority %lld\n  owners   ", qd_prop_text(g, "wanted"),
		     qd_prop_number(g, "priority"));
	print_names(json_object_get(g, "owners"));
	(void)printf("%s", json_array_size(preferred) > 0 ? "; preferred " : "");
	print_names(preferred);
	if (qd_prop_number(g, "random_seed") > 0)
		(void)printf("; chosen at random, seed %lld", qd_prop_number(g, "random_seed"));
	print_related("classes", json_object_get(g, "anti_affinity_class_names"));
	print_related("apart", json_object_get(g, "apart"));
	print_related("after", json_object_get(g, "after"));
	print_related("together", json_object_get(g, "together"));
	(void)printf("\n  on quorum loss: %s", qd_prop_text(g, "on_quorum_loss"));
	if (qd_prop_is(g, "start_at", "challenge"))
		(void)printf("; the next owner starts at the challenge");
	(void)printf("\n  leader   %s\n", qd_prop_text(all, "leader"));
}

static void print_whole(const json_t *all, const json_t *g)
{
	const char *text = qd_prop_text(g, "text");
	const char *node = qd_text_at(g, "node");
	(void)printf("  group    %s: %s%s%s", qd_prop_text(g, "name"), qd_prop_text(g, "state"),
		     node[0] != '\0' ? " on " : "", node);
	if (qd_prop_number(g, "token") > 0)
		(void)printf(", token %lld", qd_prop_number(g, "token"));
	qd_status_print_since(g);
	print_keys(all, g);
	print_remote(all, g);
	if (text[0] != '\0')
		(void)printf("  %s\n", text);
	if (json_is_object(json_object_get(g, "failover")))
		(void)printf("  %s\n", qd_prop_text(json_object_get(g, "failover"), "text"));
}

static void print_instance(const json_t *g)
{
	const char *text = qd_prop_text(g, "text");
	const char *why = text[0] == '\0' ? qd_prop_text(g, "why") : ""; /* the text has it */
	(void)printf("  instance %s: %s", qd_prop_text(g, "name"), qd_prop_text(g, "state"));
	qd_status_print_since(g);
	(void)printf("%s%s\n", why[0] != '\0' ? ": " : "", why);
	if (qd_prop_is(g, "node", qd_prop_text(g, "told_by")))
		print_resources(g, "    ");
	qd_status_print_failures(json_object_get(g, "failures"), "    failure  ", SIZE_MAX);
	if (text[0] != '\0')
		(void)printf("    %s\n", text);
}

static void print_farm(const json_t *farm)
{
	const json_t *instances = json_object_get(farm, "instances");
	const json_t *first = json_array_get(instances, 0);
	size_t online = 0;
	for (size_t i = 0; i < json_array_size(instances); i++)
		online += qd_prop_is(json_array_get(instances, i), "state", "online") ? 1 : 0;
	(void)printf("  farm     %s: %zu of %zu online", qd_prop_text(farm, "name"), online,
		     json_array_size(instances));
	print_keys(farm, first);
	for (size_t i = 0; i < json_array_size(instances); i++)
		print_instance(json_array_get(instances, i));
}

static int show_farm(const struct qd_groups_ask *a, const char *name)
{
	json_t *farm = NULL;
	const int status = qd_groups_show_one(a, name, true, &farm);
	if (status == 0 && a->json)
		qd_api_dump(farm);
	else if (status == 0)
		print_farm(farm);
	json_decref(farm);
	return status;
}

int qd_groups_show(const struct qd_groups_ask *a, const char *name)
{
	json_t *all = NULL;
	int status = qd_groups_get(a, &all);
	if (status != 0)
		return status;
	json_t *named = qd_shown_named(json_object_get(all, "groups"), name);
	if (qd_groups_is_farm(named, name))
		status = show_farm(a, name);
	else if (qd_groups_need(a, json_object_get(all, "groups"), "group", name) == NULL)
		status = qd_ctl_exit_status(QD_ERR_NOT_FOUND);
	else if (a->json)
		qd_api_dump(json_array_get(named, 0));
	else
		print_whole(all, json_array_get(named, 0));
	json_decref(named);
	json_decref(all);
	return status;
}
