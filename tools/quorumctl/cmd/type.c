/* SPDX-License-Identifier: Apache-2.0 */
/* What can run a resource on this machine. It asks no daemon. */
#include "tools/quorumctl/api.h"
#include "conf/groups.h"
#include "tools/quorumctl/ctl.h"
#include "tools/quorumctl/document.h"
#include "os/print.h"
#include "ocf/meta.h"

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

static const struct {
	const char *name;
	const char *summary;
	const char *text;
} own[] = {
	{"script", "an executable of yours that takes start, stop and monitor",
	 "script: /path/to/it\nIts parameters are variables of its environment; see quorumd-groups(7)."},
	{"hooks", "an executable of yours that takes seven words, from open to close",
	 "script: /path/to/it\nIt is called with open, online, looks-alive, is-alive, offline, terminate and "
	 "close; see "
	 "quorumd-groups(7)."},
	{"process", "a program that is kept running",
	 "command: /path/to/program --with arguments\nstop_signal: TERM\nat_least: 1\nIts parameters are "
	 "variables "
	 "of its environment."},
	{"systemd:UNIT", "a unit of systemd, which has to be disabled",
	 "type: systemd:nginx\nSuch as systemctl list-unit-files shows."},
};

/* ------------------------------------------------ list */

enum { NAME_WIDTH = 24 };

static json_t *entry(const char *type, const char *summary)
{
	return json_pack("{s:o, s:s}", "type", qd_document_text(type), "summary", summary);
}

static void add_agent(void *list, const char *agent)
{
	char type[QD_OCF_FILE_MAX];
	const char *unfit = qd_ocf_unfit(agent);
	(void)snprintf(type, sizeof(type), "ocf:%s", agent);
	json_t *one = entry(type, "");
	(void)json_object_set_new(one, "usable", json_boolean(unfit == NULL)); /* missing ones are seen */
	(void)json_array_append_new(list, one);
}

static int is_visible(const struct dirent *d)
{
	return d->d_name[0] != '.';
}

/* Types that the administrator has made. */
static void add_own(json_t *list)
{
	struct dirent **found = NULL;
	const int count = scandir(qd_conf_types_folder(), &found, is_visible, alphasort);
	for (int i = 0; i < count; i++) {
		char type[sizeof(found[i]->d_name) + 8];
		(void)snprintf(type, sizeof(type), "hooks:%s", found[i]->d_name);
		free(found[i]);
		json_t *one = entry(type, "");
		(void)json_object_set_new(one, "usable", json_true()); /* missing ones are seen */
		(void)json_array_append_new(list, one);
	}
	free((void *)found);
}

static int run_list(int argc, char **argv)
{
	bool json = false;
	const struct qd_ctl_option options[] = {{"--json", &json, NULL}};
	const int status = qd_ctl_options(argc, argv, options, COUNT(options));
	if (status != 0)
		return status;
	json_t *list = json_array();
	for (size_t i = 0; i < COUNT(own); i++) {
		json_t *one = entry(own[i].name, own[i].summary);
		(void)json_object_set_new(one, "usable", json_true()); /* as above */
		(void)json_array_append_new(list, one);
	}
	add_own(list);
	const uint32_t agents = qd_ocf_list(add_agent, list);
	if (json)
		qd_api_dump(list);
	for (size_t i = 0; !json && i < json_array_size(list); i++) {
		const json_t *one = json_array_get(list, i);
		const char *summary = json_string_value(json_object_get(one, "summary"));
		if (json_is_true(json_object_get(one, "usable")))
			(void)printf("%-*s%s\n", summary[0] != '\0' ? 16 : 0,
				     json_string_value(json_object_get(one, "type")), summary);
	}
	if (!json && agents == 0)
		(void)printf("No OCF agents are installed here: apt install resource-agents\n");
	json_decref(list);
	return 0;
}

/* ------------------------------------------------ show */

static json_t *parameters_of(const struct qd_ocf *o)
{
	json_t *list = json_array();
	for (uint32_t i = 0; i < o->parameter_count; i++) {
		const struct qd_ocf_parameter *p = &o->parameters[i];
		(void)json_array_append_new(list, /* missing ones are seen */
					    json_pack("{s:s, s:s, s:b, s:s, s:s, s:s}", "name", p->name,
						      "type", p->type, "required", (int)p->required,
						      "default", p->fallback, "summary", p->summary, "text",
						      p->text));
	}
	return list;
}

static json_t *depths_of(const struct qd_ocf *o)
{
	json_t *list = json_array();
	for (uint32_t i = 0; i < o->action_count; i++)
		if (strcmp(o->actions[i].name, "monitor") == 0 && o->actions[i].depth[0] != '\0')
			(void)json_array_append_new(list, json_string(o->actions[i].depth)); /* as above */
	return list;
}

/* An agent's words, with their line breaks and no other control. */
static void print_lines(const char *text)
{
	while (*text != '\0') {
		const size_t len = strcspn(text, "\n");
		qd_print_text(stdout, text, len);
		text += len;
		if (*text == '\n')
			(void)fputc(*text++, stdout);
	}
}

static void print_agent(const struct qd_ocf *o, const char *type)
{
	(void)printf("%s: ", type);
	print_lines(o->summary);
	(void)printf("\n\n");
	print_lines(o->text);
	(void)printf("\n\nParameters:\n");
	for (uint32_t i = 0; i < o->parameter_count; i++) {
		const struct qd_ocf_parameter *p = &o->parameters[i];
		(void)printf("  ");
		print_lines(p->name);
		(void)printf("%*s ", strlen(p->name) < NAME_WIDTH ? NAME_WIDTH - (int)strlen(p->name) : 0,
			     "");
		print_lines(p->summary);
		if (p->required)
			qd_print(stdout, " (required)");
		else if (p->fallback[0] != '\0')
			qd_print(stdout, " (default: %s)", p->fallback);
		else
			(void)printf("\n");
	}
	for (uint32_t i = 0; i < o->action_count; i++)
		if (strcmp(o->actions[i].name, "monitor") == 0 && o->actions[i].depth[0] != '\0')
			qd_print(stdout, "check_depth: %s", o->actions[i].depth);
}

static int show_agent(const char *type, bool json)
{
	char why[QD_OCF_WHY_MAX];
	const char *agent = type + strlen("ocf:");
	const char *unfit =
		qd_ocf_is_name(agent) ? qd_ocf_unfit(agent) : "its name is not ocf:PROVIDER:AGENT";
	struct qd_ocf *o = unfit == NULL ? qd_ocf_ask(agent, why) : NULL;
	if (o == NULL) {
		qd_ctl_complain("%s: %s; quorumctl type list shows what there is", type,
				unfit != NULL ? unfit : why);
		return qd_ctl_exit_status(QD_ERR_NOT_FOUND);
	}
	if (json) {
		json_t *all =
			json_pack("{s:s, s:s, s:s, s:o, s:o}", "type", type, "summary", o->summary, "text",
				  o->text, "parameters", parameters_of(o), "check_depths", depths_of(o));
		/* Descriptions keep their lines, so they are not written out: only JSON's own escapes reach a terminal. */
		if (json_dumpf(all, stdout, JSON_INDENT(2) | JSON_ENSURE_ASCII) == 0)
			(void)fputc('\n', stdout);
		json_decref(all);
	} else {
		print_agent(o, type);
	}
	qd_ocf_free(o);
	return 0;
}

static int run_show(int argc, char **argv)
{
	bool json = false;
	const char *type = NULL;
	const struct qd_ctl_option options[] = {{NULL, NULL, &type}, {"--json", &json, NULL}};
	const int status = qd_ctl_options(argc, argv, options, COUNT(options));
	if (status != 0)
		return status;
	if (type != NULL && strncmp(type, "ocf:", 4) == 0)
		return show_agent(type, json);
	for (size_t i = 0; type != NULL && i < COUNT(own); i++) {
		if (strncmp(type, own[i].name, strcspn(own[i].name, ":")) != 0)
			continue;
		json_t *one = entry(own[i].name, own[i].summary);
		(void)json_object_set_new(one, "text", json_string(own[i].text)); /* missing ones are seen */
		if (json)
			qd_api_dump(one);
		else
			(void)printf("%s: %s\n\n%s\n", own[i].name, own[i].summary, own[i].text);
		json_decref(one);
		return 0;
	}
	qd_ctl_complain(
		"type show: expected a type, such as ocf:heartbeat:IPaddr2: quorumctl type list shows them");
	return QD_CTL_USAGE;
}

static const struct qd_ctl_command commands[] = {
	{"list", run_list, "[--json]",
	 "List what can run a resource on this machine: what quorumd has itself, and installed OCF "
	 "agents.\n\n"
	 "  --json         as JSON, with those that only Pacemaker can use\n"},
	{"show", run_show, "TYPE [--json]",
	 "Show what a type does, its parameters, and for check_depth which checks it has.\n\n"
	 "  --json         as JSON\n"},
};

int qd_ctl_type_run(int argc, char **argv)
{
	return qd_ctl_dispatch("quorumctl type", commands, COUNT(commands), argc, argv);
}
