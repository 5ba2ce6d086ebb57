/* SPDX-License-Identifier: Apache-2.0 */
/* quorumctl log and events: the lines of the daemon's log, and the output of resources. */
#include "tools/quorumctl/api.h"
#include "conf/conf.h"
#include "tools/quorumctl/ctl.h"
#include "tools/quorumctl/groups.h"
#include "quorumd/errors.h"
#include "tools/quorumctl/property.h"
#include "tools/quorumctl/machine.h"

#include <errno.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct lines {
	const char *socket;
	const char *least;    /* "notice": what is below is passed over */
	const char *group;    /* only lines about it; NULL: all */
	bool has_output;      /* what resources printed is shown, too */
	const char *resource; /* what this one printed, and nothing else */
	json_t *output;	      /* of the group or the resource, in the order of time */
	size_t printed;	      /* so many lines of that */
	bool json;
	bool follow;
	json_int_t next;
	json_int_t first; /* of the last batch: what is missing before it was said, or not asked for */
};

enum { WAIT_S = 15 }; /* for new lines, in one request; quorum-api allows 20 */

/* What one resource printed on any node, or all of a group. The exit status after a message. */
static int get_output(struct lines *l, const char *command, const char *group, const char *resource)
{
	char path[3 * QD_CONF_NAME_MAX];
	long http = 0;
	(void)snprintf(path, sizeof(path), "/v1/groups/%s/output%s%s", group,
		       resource != NULL ? "?resource=" : "", resource != NULL ? resource : "");
	if (qd_api_ask(l->socket, path, NULL, &l->output, &http) != 0)
		return QD_CTL_UNREACHABLE;
	if (http == 200)
		return 0;
	if (http == 403 && resource == NULL) {
		qd_ctl_complain("%s: only root may read the output of the resources of %s", command, group);
		return 0;
	}
	if (json_object_get(l->output, "reply") == NULL)
		return qd_api_complain(l->output, http);
	qd_ctl_complain("%s: %s", command, qd_prop_text(l->output, "text"));
	return QD_CTL_DEGRADED;
}

/* There are such ones: a mistyped name would show nothing. */
static int check_names(struct lines *l, const char *command)
{
	const struct qd_groups_ask a = {.command = command, .socket = l->socket};
	const json_t *group = NULL;
	const json_t *r = NULL;
	json_t *all = NULL;
	if (l->group == NULL && l->resource == NULL)
		return 0;
	int status = qd_groups_get(&a, &all);
	const json_t *groups = json_object_get(all, "groups");
	if (status == 0 && l->resource != NULL)
		r = qd_groups_resource(&a, groups, l->resource, &group);
	else if (status == 0)
		group = qd_groups_need(&a, groups, "group", l->group);
	if (status == 0 && (group == NULL || (l->resource != NULL && r == NULL)))
		status = qd_ctl_exit_status(QD_ERR_NOT_FOUND);
	if (status == 0 && l->has_output && l->next == 0)
		status = get_output(l, command, qd_prop_text(group, "name"),
				    r != NULL ? qd_prop_text(r, "name") : NULL);
	json_decref(all);
	return status;
}

static int read_options(struct lines *l, int argc, char **argv)
{
	const char *since = NULL;
	const struct qd_ctl_option options[] = {
		{"--since", NULL, &since},	{"--group", NULL, &l->group},
		{"--follow", &l->follow, NULL}, {"--json", &l->json, NULL},
		{"--socket", NULL, &l->socket}, {"--resource", NULL, &l->resource}};
	const size_t count = QD_COUNT(options) - (l->has_output ? 0 : 1);
	const int status = qd_ctl_options(argc, argv, options, count);
	if (status != 0)
		return status;
	if (l->resource != NULL && (since != NULL || l->follow || l->group != NULL))
		return QD_CTL_MISUSE("%s: --resource can be combined only with --json", argv[0]);
	char *end = NULL;
	errno = 0;
	l->next = since != NULL ? strtoll(since, &end, 10) : 0;
	if (since == NULL || (errno == 0 && l->next >= 0 && end != since && *end == '\0'))
		return check_names(l, argv[0]);
	return QD_CTL_MISUSE("%s: --since: expected a line number, found \"%s\"", argv[0], since);
}

/* "group web: started here", or from the runner "group web is online" */
static bool is_about(const char *text, const char *group)
{
	static const char before[] = "group ";
	const size_t len = strlen(group);
	const char *at = strstr(text, before);
	if (at == text && strncmp(at + strlen(before), group, len) == 0 && at[strlen(before) + len] == ' ')
		return true;
	while (at != NULL &&
	       (strncmp(at + strlen(before), group, len) != 0 || at[strlen(before) + len] != ':'))
		at = strstr(at + 1, before);
	return at != NULL;
}

static void print_time(json_int_t unix_ms)
{
	char when[QD_MACHINE_TIME_BYTES];
	(void)printf("%s.%03d ", qd_machine_local_time(unix_ms / 1000, when), (int)(unix_ms % 1000));
}

static void print_json(const json_t *line)
{
	if (json_dumpf(line, stdout, JSON_COMPACT) == 0)
		(void)fputc('\n', stdout);
}

static void print_line(const json_t *line, bool json)
{
	const char *level = json_string_value(json_object_get(line, "level"));
	const char *text = json_string_value(json_object_get(line, "text"));
	if (json) {
		print_json(line);
		return;
	}
	print_time(qd_prop_number(line, "unix_ms"));
	(void)printf("%-7s %s\n", level != NULL ? level : "?", text != NULL ? text : "");
}

/* What was printed before that instant, and not shown yet. */
static void print_output(struct lines *l, json_int_t before_ms)
{
	const json_t *lines = json_object_get(l->output, "lines");
	for (; l->printed < json_array_size(lines); l->printed++) {
		const json_t *line = json_array_get(lines, l->printed);
		const json_int_t unix_ms = qd_prop_number(line, "unix_ms");
		if (unix_ms >= before_ms)
			return;
		if (l->json) {
			print_json(line);
			continue;
		}
		const char *level = json_string_value(json_object_get(line, "level"));
		print_time(unix_ms);
		(void)printf("printed %s on %s", qd_prop_text(line, "resource"), qd_prop_text(line, "node"));
		if (level != NULL && strcmp(level, "notice") != 0)
			(void)printf(" (%s)", level);
		(void)printf(": %s\n", qd_prop_text(line, "text"));
	}
}

/* One batch from l->next on. 0: there was nothing new; 1: there was; negative: the exit status, negated. */
static int print_batch(struct lines *l, int wait_s)
{
	char path[96];
	json_t *batch = NULL;
	(void)snprintf(path, sizeof(path), "/v1/log?since=%lld&least=%s&wait=%d", (long long)l->next,
		       l->least, wait_s);
	const int status = qd_api_get(l->socket, path, &batch);
	if (status != 0)
		return -status;
	const json_t *lines = json_object_get(batch, "lines");
	json_int_t first = qd_prop_number(batch, "first");
	/* The runner's lines and the daemon's are pushed out apart, so there may be lines before `first`. */
	const bool some_kept =
		json_array_size(lines) > 0 && qd_prop_number(json_array_get(lines, 0), "number") < first;
	if (l->next > 0 && first > l->next && first > l->first)
		qd_ctl_complain("%slines %lld to %lld are no longer kept", some_kept ? "some of the " : "",
				(long long)l->next, (long long)first - 1);
	l->first = first;
	for (size_t i = 0; i < json_array_size(lines); i++) {
		const json_t *line = json_array_get(lines, i);
		if (l->group != NULL && !is_about(qd_prop_text(line, "text"), l->group))
			continue;
		print_output(l, qd_prop_number(line, "unix_ms"));
		print_line(line, l->json);
	}
	bool any = json_array_size(lines) > 0;
	l->next = qd_prop_number(batch, "next");
	json_decref(batch);
	return any ? 1 : 0;
}

static int print_all(struct lines *l)
{
	int wait_s = 0;
	for (;;) {
		int got = print_batch(l, wait_s);
		if (got < 0)
			return -got;
		if (got > 0 && wait_s == 0)
			continue;
		print_output(l, INT64_MAX);
		if (!l->follow || fflush(stdout) != 0)
			return 0;
		wait_s = WAIT_S;
	}
}

static void print_resource(struct lines *l)
{
	const json_t *nodes = json_object_get(l->output, "not_kept");
	print_output(l, INT64_MAX);
	for (size_t i = 0; i < json_array_size(nodes); i++)
		qd_ctl_complain("log: %s keeps no output of resources, because its run_dir is not on a "
				"tmpfs: see \"journalctl -u quorumd\" there, or quorumd's standard error",
				json_string_value(json_array_get(nodes, i)));
}

static int run(struct lines *l, int argc, char **argv)
{
	int status = read_options(l, argc, argv);
	if (status == 0 && l->resource != NULL)
		print_resource(l);
	else if (status == 0)
		status = print_all(l);
	json_decref(l->output);
	return status;
}

int qd_ctl_log_run(int argc, char **argv)
{
	return run(&(struct lines){.least = "debug", .has_output = true}, argc, argv);
}

/* Only changes of state, warnings and errors. */
int qd_ctl_events_run(int argc, char **argv)
{
	return run(&(struct lines){.least = "notice"}, argc, argv);
}
