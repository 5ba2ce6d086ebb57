/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/quorumctl/api.h"
#include "tools/quorumctl/columns.h"
#include "tools/quorumctl/ctl.h"
#include "tools/quorumctl/groups.h"
#include "tools/quorumctl/cmd/resource_order.h"
#include "tools/quorumctl/status.h"

#include <stdint.h>
#include <stdio.h>
#include <string.h>

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

static const unsigned widths[] = {28, 15, 0};

static void print_needs(struct qd_columns *c, const json_t *r)
{
	const json_t *needs = json_object_get(r, "needs");
	for (size_t i = 0; i < json_array_size(needs); i++)
		qd_columns_append(c, i == 0 ? ", needs " : ", ", json_string_value(json_array_get(needs, i)));
}

static void print_resource(struct qd_columns *c, const json_t *r)
{
	const char *reason = json_string_value(json_object_get(r, "reason"));
	qd_columns_add(c, QD_CTL_PLAIN, "%s/%s", qd_status_text(r, "group"), qd_status_text(r, "name"));
	qd_columns_add(c, QD_CTL_PLAIN, "%s", qd_status_text(r, "state"));
	qd_columns_add(c, QD_CTL_PLAIN, "%s %s", qd_status_text(r, "type"), qd_status_text(r, "agent"));
	print_needs(c, r);
	if (reason != NULL)
		qd_columns_append(c, ": ", reason);
}

static int print_resources(const json_t *list)
{
	struct qd_columns columns;
	qd_columns_init(&columns, widths, COUNT(widths));
	for (size_t i = 0; i < json_array_size(list); i++)
		print_resource(&columns, json_array_get(list, i));
	return qd_columns_print(&columns);
}

/* Those of one group, or of all: each with its group's name. */
static json_t *resources_of(const json_t *groups, const json_t *only)
{
	json_t *list = json_array();
	for (size_t i = 0; i < json_array_size(groups); i++) {
		const json_t *group = json_array_get(groups, i);
		const json_t *resources = json_object_get(group, "resources");
		for (size_t k = 0; (only == NULL || only == group) && k < json_array_size(resources); k++) {
			json_t *one = json_pack("{s:O}", "group", json_object_get(group, "name"));
			(void)json_object_update(one,
						 json_array_get(resources, k)); /* missing ones are seen */
			(void)json_array_append_new(list, one);			/* as above */
		}
	}
	return list;
}

/* A node of an earlier release does not tell others. */
static void print_where(const json_t *groups, const json_t *only)
{
	for (size_t i = 0; i < json_array_size(groups); i++) {
		const json_t *g = json_array_get(groups, i);
		const char *node = json_string_value(json_object_get(g, "node"));
		if ((only == NULL || only == g) && node != NULL &&
		    strcmp(node, qd_status_text(g, "told_by")) != 0)
			(void)printf("%s: %s has not said more of it: states are those on %s.\n",
				     qd_status_text(g, "name"), node, qd_status_text(g, "told_by"));
	}
}

static int run_list(int argc, char **argv)
{
	struct qd_groups_ask a = {.command = "resource list"};
	const char *name = NULL;
	json_t *all = NULL;
	const struct qd_ctl_option options[] = {
		{NULL, NULL, &name}, {"--json", &a.json, NULL}, {"--socket", NULL, &a.socket}};
	int status = qd_ctl_options(argc, argv, options, COUNT(options));
	if (status == 0)
		status = qd_groups_get(&a, &all);
	if (status != 0)
		return status;
	const json_t *groups = json_object_get(all, "groups");
	json_t *named =
		name != NULL ? qd_shown_named(groups, name) : json_copy(json_object_get(all, "groups"));
	const bool known = name == NULL || json_array_size(named) > 0 ||
			   qd_groups_need(&a, groups, "group", name) != NULL;
	json_t *list = known ? resources_of(named, NULL) : NULL;
	if (list == NULL)
		status = qd_ctl_exit_status(QD_ERR_NOT_FOUND);
	else if (a.json)
		qd_api_dump(list);
	else
		status = print_resources(list);
	if (!a.json && json_array_size(list) > 0)
		print_where(named, NULL);
	json_decref(named);
	json_decref(list);
	json_decref(all);
	return status;
}

static void print_checks(const json_t *c)
{
	if (!json_is_object(c))
		return;
	(void)printf("  checks on %s: %lld, last %.1f ms, mean %.1f ms, longest %.1f ms\n",
		     qd_status_text(c, "node"), (long long)qd_status_number(c, "count"),
		     (double)qd_status_number(c, "last_us") / 1000,
		     (double)qd_status_number(c, "mean_us") / 1000,
		     (double)qd_status_number(c, "longest_us") / 1000);
}

static int show(const struct qd_groups_ask *a, const json_t *all, const char *name)
{
	const json_t *group = NULL;
	const json_t *found = qd_groups_resource(a, json_object_get(all, "groups"), name, &group);
	if (found == NULL)
		return qd_ctl_exit_status(QD_ERR_NOT_FOUND);
	json_t *list = resources_of(json_object_get(all, "groups"), group);
	const json_t *r = qd_shown_find(list, qd_status_text(found, "name"));
	int status = 0;
	if (a->json) {
		qd_api_dump(r);
	} else {
		struct qd_columns columns;
		qd_columns_init(&columns, widths, COUNT(widths));
		print_resource(&columns, r);
		status = qd_columns_print(&columns);
		print_checks(json_object_get(r, "checks"));
		qd_status_print_failures(json_object_get(r, "failures"), "  ", SIZE_MAX);
		print_where(json_object_get(all, "groups"), group);
	}
	json_decref(list);
	return status;
}

static int run_show(int argc, char **argv)
{
	struct qd_groups_ask a = {.command = "resource show"};
	const char *name = NULL;
	json_t *all = NULL;
	const struct qd_ctl_option options[] = {
		{NULL, NULL, &name}, {"--json", &a.json, NULL}, {"--socket", NULL, &a.socket}};
	int status = qd_ctl_options(argc, argv, options, COUNT(options));
	if (status == 0 && name == NULL) {
		qd_ctl_complain("resource show: expected GROUP/RESOURCE: quorumctl resource list shows them");
		status = QD_CTL_USAGE;
	}
	if (status == 0)
		status = qd_groups_get(&a, &all);
	if (status == 0)
		status = show(&a, all, name);
	json_decref(all);
	return status;
}

#define ORDER_HELP                                                                                           \
	"  RESOURCE       GROUP/RESOURCE, or its name alone where only one group has it\n"                   \
	"  --no-wait      do not wait until it is done; --wait is the default\n"                             \
	"  --json         the resource as it is then, as JSON\n" QD_CTL_SOCKET_HELP                          \
	"\nExit status: 0 done, 1 it did not work, 2 no quorum, 66 no such resource, 77 only for root.\n"

static const struct qd_ctl_command commands[] = {
	{"list", run_list, "[GROUP] [--json] [--socket PATH]",
	 "List the resources of all groups, or of one: state, type, what each needs, and what "
	 "is "
	 "wrong.\n\n"
	 "  --json         as JSON\n" QD_CTL_SOCKET_HELP},
	{"show", run_show, "GROUP/RESOURCE [--json] [--socket PATH]",
	 "Show one resource: its state, how long its checks take, and its failures on every node.\n\n"
	 "  --json         as JSON\n" QD_CTL_SOCKET_HELP},
	{"start", qd_ctl_resource_start, "RESOURCE [--no-wait] [--json] [--socket PATH]",
	 "Have a resource run again that was stopped by hand.\n\n" ORDER_HELP},
	{"stop", qd_ctl_resource_stop, "RESOURCE [--no-wait] [--json] [--socket PATH]",
	 "Stop one resource, and before it what needs it; the rest of its group runs on. It stays so over "
	 "restarts and\nmoves of the group, until it is started.\n\n" ORDER_HELP},
	{"fail", qd_ctl_resource_fail, "RESOURCE [--no-wait] [--json] [--socket PATH]",
	 "Have a resource fail, as if its check had just said so. For a drill: it is started again in "
	 "place, or its\ngroup moves, and the reason says \"failed by hand\".\n\n" ORDER_HELP},
	{"reset", qd_ctl_resource_reset, "RESOURCE [--json] [--socket PATH]",
	 "Forget the failures of a resource and the times of its checks, on every node. One that stayed down "
	 "for "
	 "its\nfailures is started.\n\n"
	 "  RESOURCE       GROUP/RESOURCE, or its name alone where only one group has it\n"
	 "  --json         the resource as it is then, as JSON\n" QD_CTL_SOCKET_HELP},
};

int qd_ctl_resource_run(int argc, char **argv)
{
	return qd_ctl_dispatch("quorumctl resource", commands, COUNT(commands), argc, argv);
}
