/* SPDX-License-Identifier: Apache-2.0 */
/* history: when groups came to which node, and where the time went, as a time line. */
#include "tools/quorumctl/api.h"
#include "tools/quorumctl/ctl.h"
#include "tools/quorumctl/groups.h"
#include "quorumd/errors.h"
#include "tools/quorumctl/status.h"
#include "tools/quorumctl/property.h"

#include <stdio.h>
#include <string.h>

enum { COLUMNS = 30 }; /* of the line, which is as long as the start took */

static json_int_t larger(json_int_t a, json_int_t b)
{
	return a > b ? a : b;
}

/* The last thing that has happened. */
static json_int_t length_ms(const json_t *phases, const json_t *resources)
{
	json_int_t ms = 1;
	for (size_t i = 0; i < json_array_size(phases); i++)
		ms = larger(ms, qd_prop_number(json_array_get(phases, i), "ms"));
	for (size_t i = 0; i < json_array_size(resources); i++) {
		ms = larger(ms, qd_prop_number(json_array_get(resources, i), "begun_ms"));
		ms = larger(ms, qd_prop_number(json_array_get(resources, i), "online_ms"));
	}
	return ms;
}

static void print_bar(json_int_t from_ms, json_int_t to_ms, json_int_t all_ms, char mark)
{
	char bar[COLUMNS + 1] = "";
	for (json_int_t i = 0; i < COLUMNS; i++) {
		const bool in = i >= from_ms * (COLUMNS - 1) / all_ms && i <= to_ms * (COLUMNS - 1) / all_ms;
		bar[i] = (char)(in ? mark : '.');
	}
	(void)printf("  %7.2f s  %s  ", (double)from_ms / 1000, bar);
}

static void print_resource(const json_t *r, json_int_t all_ms)
{
	const json_int_t begun_ms = qd_prop_number(r, "begun_ms");
	const bool online = json_is_integer(json_object_get(r, "online_ms"));
	const json_int_t online_ms = online ? qd_prop_number(r, "online_ms") : all_ms;
	print_bar(begun_ms, online_ms, all_ms, '=');
	if (online)
		(void)printf("  %s: %.2f s\n", qd_prop_text(r, "name"),
			     (double)(online_ms - begun_ms) / 1000);
	else
		(void)printf("  %s: not online\n", qd_prop_text(r, "name"));
}

static void print_start(const json_t *start)
{
	const json_t *phases = json_object_get(start, "phases");
	const json_t *resources = json_object_get(start, "resources");
	const json_int_t all_ms = length_ms(phases, resources);
	size_t next = 0;
	qd_status_print_time(qd_prop_number(start, "unix_ms") / 1000);
	(void)printf("  %s to %s: %s\n", qd_prop_text(start, "group"), qd_prop_text(start, "node"),
		     qd_prop_text(start, "reason"));
	/* Each resource stands below the last phase before it; the last phase is what ends them. */
	for (size_t i = 0; i < json_array_size(phases); i++) {
		const json_t *phase = json_array_get(phases, i);
		const json_t *later = json_array_get(phases, i + 1);
		const json_int_t ms = qd_prop_number(phase, "ms");
		const bool last = later == NULL || qd_prop_is(later, "name", "online");
		print_bar(ms, ms, all_ms, '|');
		(void)puts(qd_prop_text(phase, "text"));
		for (; next < json_array_size(resources); next++) {
			const json_t *r = json_array_get(resources, next);
			if (!last && qd_prop_number(r, "begun_ms") >= qd_prop_number(later, "ms"))
				break;
			print_resource(r, all_ms);
		}
	}
	const json_t *newest = json_array_get(phases, json_array_size(phases) - 1);
	if (!qd_prop_is(newest, "name", "online") && !qd_prop_is(newest, "name", "ends"))
		(void)printf(
			"  %9s  %*s  unfinished: it is still starting or waiting, or its node was lost\n",
			"...", COLUMNS, "");
}

/* It is that group, or an instance of that farm. */
static bool is_of(const char *name, const char *group)
{
	const size_t len = strlen(group);
	return strncmp(name, group, len) == 0 && (name[len] == '\0' || name[len] == '@');
}

static void print_all(json_t *list, const char *group, bool json)
{
	for (size_t i = json_array_size(list); group != NULL && i > 0; i--)
		if (!is_of(qd_prop_text(json_array_get(list, i - 1), "group"), group))
			(void)json_array_remove(list, i - 1); /* it is there */
	if (json) {
		qd_api_dump(list);
		return;
	}
	if (json_array_size(list) == 0)
		(void)puts("No reachable node has started a group of \"groups\".");
	for (size_t i = 0; i < json_array_size(list); i++) {
		(void)fputs(i > 0 ? "\n" : "", stdout);
		print_start(json_array_get(list, i));
	}
}

int qd_ctl_history_run(int argc, char **argv)
{
	struct qd_groups_ask a = {.command = "history"};
	const char *group = NULL;
	json_t *answer = NULL, *named = NULL;
	const struct qd_ctl_option options[] = {
		{"--group", NULL, &group}, {"--json", &a.json, NULL}, {"--socket", NULL, &a.socket}};
	int status = qd_ctl_options(argc, argv, options, QD_COUNT(options));
	if (status == 0 && group != NULL) /* a mistyped name would show nothing */
		status = qd_groups_get_named(&a, group, &named);
	json_decref(named);
	if (status == 0)
		status = qd_api_get(a.socket, "/v1/history", &answer);
	if (status == 0)
		print_all(json_object_get(answer, "history"), group, a.json);
	json_decref(answer);
	return status;
}
