/* SPDX-License-Identifier: Apache-2.0 */
#include "conf/group_write.h"
#include "tools/quorumctl/api.h"
#include "tools/quorumctl/document.h"
#include "tools/quorumctl/edit.h"
#include "tools/quorumctl/columns.h"
#include "tools/quorumctl/ctl.h"
#include "tools/quorumctl/groups.h"
#include "tools/quorumctl/cmd/resource_order.h"
#include "tools/quorumctl/status.h"
#include "tools/quorumctl/property.h"

#include <stdint.h>
#include <stdio.h>
#include <string.h>

#define WIDTHS 28, 15, 0

static void print_needs(struct qd_columns *c, const json_t *r)
{
	const json_t *needs = json_object_get(r, "needs");
	for (size_t i = 0; i < json_array_size(needs); i++)
		qd_columns_append(c, i == 0 ? ", needs " : ", ", json_string_value(json_array_get(needs, i)));
}

static void print_resource(struct qd_columns *c, const json_t *r)
{
	const char *reason = json_string_value(json_object_get(r, "reason"));
	qd_columns_add(c, QD_CTL_PLAIN, "%s/%s", qd_prop_text(r, "group"), qd_prop_text(r, "name"));
	qd_columns_add(c, QD_CTL_PLAIN, "%s", qd_prop_text(r, "state"));
	qd_columns_add(c, QD_CTL_PLAIN, "%s %s", qd_prop_text(r, "type"), qd_prop_text(r, "agent"));
	print_needs(c, r);
	if (reason != NULL)
		qd_columns_append(c, ": ", reason);
}

static int print_resources(const json_t *list)
{
	struct qd_columns columns = QD_COLUMNS(WIDTHS);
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
		    strcmp(node, qd_prop_text(g, "told_by")) != 0)
			(void)printf("%s: %s has reported no details: the states shown are those on %s.\n",
				     qd_prop_text(g, "name"), node, qd_prop_text(g, "told_by"));
	}
}

static int run_list(int argc, char **argv)
{
	struct qd_groups_ask a = {.command = "resource list"};
	const char *name = NULL;
	json_t *all = NULL;
	const struct qd_ctl_option options[] = {
		{NULL, NULL, &name}, {"--json", &a.json, NULL}, {"--socket", NULL, &a.socket}};
	int status = qd_ctl_options(argc, argv, options, QD_COUNT(options));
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
		     qd_prop_text(c, "node"), qd_prop_number(c, "count"),
		     (double)qd_prop_number(c, "last_us") / 1000, (double)qd_prop_number(c, "mean_us") / 1000,
		     (double)qd_prop_number(c, "longest_us") / 1000);
}

static void note_setting(void *context, const char *key, const char *old, const char *value)
{
	(void)old;
	(void)json_object_set_new(context, key, qd_document_text(value)); /* a missing one is seen */
}

/* From the configuration, into the map `settings`. The exit status. */
static int read_settings(const struct qd_groups_ask *a, const json_t *group, const char *resource,
			 json_t *settings)
{
	static struct qd_edit config;
	config.command = a->command;
	config.socket = a->socket;
	const int status = qd_edit_open(&config, NULL);
	if (status == 0)
		qd_resource_settings(&(struct qd_conf_full){&config.conf, config.groups}, qd_shown_key(group),
				     resource, note_setting, settings);
	qd_edit_close(&config);
	return status;
}

static int show(const struct qd_groups_ask *a, const json_t *all, const char *name)
{
	const json_t *group = NULL;
	const json_t *found = qd_groups_resource(a, json_object_get(all, "groups"), name, &group);
	if (found == NULL)
		return qd_ctl_exit_status(QD_ERR_NOT_FOUND);
	json_t *list = resources_of(json_object_get(all, "groups"), group);
	const json_t *r = qd_shown_find(list, qd_prop_text(found, "name"));
	json_t *settings = json_object();
	int status = 0;
	(void)read_settings(a, group, qd_prop_text(found, "name"),
			    settings); /* it has said why; the state still counts */
	if (a->json) {
		json_t *whole = json_deep_copy(r);
		(void)json_object_set(whole, "settings", settings); /* a missing one is seen */
		qd_api_dump(whole);
		json_decref(whole);
	} else {
		struct qd_columns columns = QD_COLUMNS(WIDTHS);
		print_resource(&columns, r);
		status = qd_columns_print(&columns);
		print_checks(json_object_get(r, "checks"));
		qd_status_print_failures(json_object_get(r, "failures"), "  ", SIZE_MAX);
		print_where(json_object_get(all, "groups"), group);
		for (void *i = json_object_iter(settings); i != NULL; i = json_object_iter_next(settings, i))
			(void)printf("  %s: %s\n", json_object_iter_key(i),
				     json_string_value(json_object_iter_value(i)));
	}
	json_decref(settings);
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
	int status = qd_ctl_options(argc, argv, options, QD_COUNT(options));
	if (status == 0 && name == NULL)
		status = QD_CTL_MISUSE(
			"resource show: expected GROUP/RESOURCE: quorumctl resource list shows them");
	if (status == 0)
		status = qd_groups_get(&a, &all);
	if (status == 0)
		status = show(&a, all, name);
	json_decref(all);
	return status;
}

#define ORDER_HELP                                                                                           \
	"  RESOURCE       GROUP/RESOURCE, or its name if that is unique\n"                                   \
	"  --no-wait      do not wait until it is done; --wait is the default\n"                             \
	"  --json         the resulting state of the resource, as JSON\n" QD_CTL_SOCKET_HELP "\n"            \
	"Exit status: 0 done, 1 failed, 2 no quorum, 66 no such resource, 77 only for root.\n"

#define SETTING_HELP                                                                                         \
	"  KEY=VALUE      a setting of quorumd.yaml(5), or a parameter of an OCF agent:\n"                   \
	"                 type=ocf:quorumd:address ip=10.1.0.100 needs=disk,files stop_timeout=5m\n"         \
	"                 environment.NAME=VALUE parameters.NAME=VALUE parameters.NAME.file=PATH\n"
#define CHANGE_HELP                                                                                          \
	"  --yes          do not ask\n"                                                                      \
	"  --no-wait      do not wait for what it starts\n"                                                  \
	"  --json         the differences as JSON\n" QD_CTL_SOCKET_HELP "\n"                                 \
	"Exit status: 0 done, 1 failed, 2 no quorum, 64 not confirmed, 66 no such group or resource,\n"      \
	"77 refused, 78 it is not valid.\n"

static const struct qd_ctl_command commands[] = {
	{"list", run_list, "[GROUP] [--json] [--socket PATH]",
	 "List the resources of all groups, or of one: state, type, what each needs, and what "
	 "is "
	 "wrong.\n\n"
	 "  --json         as JSON\n" QD_CTL_SOCKET_HELP},
	{"show", run_show, "GROUP/RESOURCE [--json] [--socket PATH]",
	 "Show one resource: its state, checks, failures on every node, parameters and time limits.\n\n"
	 "  --json         as JSON\n" QD_CTL_SOCKET_HELP},
	{"add", qd_resource_add_run, "GROUP/NAME KEY=VALUE ... [--yes] [--no-wait] [--json] [--socket PATH]",
	 "Add a resource to a group. Shows the effects and asks first.\n\n" SETTING_HELP CHANGE_HELP},
	{"set", qd_resource_set_run, "RESOURCE KEY=VALUE ... [--yes] [--no-wait] [--json] [--socket PATH]",
	 "Change settings of a resource. KEY= removes one. Shows what would restart, and asks first.\n"
	 "The group's check_tcp and check_http follow a new ip.\n\n" SETTING_HELP CHANGE_HELP},
	{"remove", qd_resource_remove_run, "RESOURCE [--yes] [--no-wait] [--json] [--socket PATH]",
	 "Stop a resource that no other one needs, and delete it. Shows the effects and asks "
	 "first.\n\n" CHANGE_HELP},
	{"start", qd_ctl_resource_start, "RESOURCE [--no-wait] [--json] [--socket PATH]",
	 "Start a resource that was stopped by hand.\n\n" ORDER_HELP},
	{"stop", qd_ctl_resource_stop, "RESOURCE [--no-wait] [--json] [--socket PATH]",
	 "Stop one resource, after the resources that need it. The rest of its group keeps running.\n"
	 "It stays stopped, also after restarts and moves of the group, until it is "
	 "started.\n\n" ORDER_HELP},
	{"restart", qd_resource_restart_run, "RESOURCE [--no-wait] [--json] [--socket PATH]",
	 "Stop a resource and those that need it, and start them again on the same node.\n"
	 "Groups that run after its group restart, too.\n"
	 "That counts as no failure. With --json it prints the whole group.\n\n" ORDER_HELP},
	{"fail", qd_ctl_resource_fail, "RESOURCE [--no-wait] [--json] [--socket PATH]",
	 "Simulate a failed check of a resource. Its restart policy applies: it restarts in place, "
	 "or its\n"
	 "group moves. The reason is recorded as \"failed by hand\".\n\n" ORDER_HELP},
	{"reset", qd_ctl_resource_reset, "RESOURCE [--json] [--socket PATH]",
	 "Clear a resource's failures and check statistics on every node. If its failures kept it "
	 "stopped,\n"
	 "it is started.\n\n"
	 "  RESOURCE       GROUP/RESOURCE, or its name if that is unique\n"
	 "  --json         the resulting state of the resource, as JSON\n" QD_CTL_SOCKET_HELP},
};

int qd_ctl_resource_run(int argc, char **argv)
{
	return qd_ctl_dispatch("quorumctl resource", commands, QD_COUNT(commands), argc, argv);
}
