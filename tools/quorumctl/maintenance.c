/* SPDX-License-Identifier: Apache-2.0 */
/* What runs on a node goes on while quorumd is restarted there: the configuration says so, so that nobody starts it
 * elsewhere. It ends in two steps: first the node takes its groups over again, then the others forget that it was so. */
#include "api.h"
#include "ctl.h"
#include "edit.h"
#include "groups.h"
#include "status.h"

#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

enum {
	AGAIN_MS = 200,
	TRIES = 150, /* half a minute until the node has the configuration and cares for its groups */
};

enum step { STEP_ON, STEP_ENDING, STEP_OFF };

static struct qd_edit edit;

/* ------------------------------------------------ the configuration */

static bool changes(const struct qd_table_group *g, const json_t *groups, uint32_t node, enum step step)
{
	const char *group = qd_table_text(edit.changed, g->name);
	const json_t *now = qd_groups_look(groups, group);
	if (step != STEP_ON)
		return g->kept == node && (step == STEP_OFF || g->kept_ends == 0);
	return now != NULL && strcmp(qd_status_text(now, "node"), edit.conf.nodes[node].name) == 0 &&
	       (g->kept != node || g->kept_ends != 0);
}

/* The exit status; *count: groups that it was about. */
static int change(const json_t *groups, const char *name, enum step step, uint32_t *count)
{
	*count = 0;
	const int status = qd_edit_open(&edit, NULL);
	if (status != 0)
		return status;
	const uint32_t node = qd_edit_node(&edit, name);
	if (node == 0)
		return qd_ctl_exit_status(QD_ERR_NOT_FOUND);
	edit.changed = edit.groups != NULL ? malloc(edit.groups->bytes) : NULL;
	if (edit.changed == NULL)
		return edit.groups != NULL ? qd_ctl_exit_status(QD_ERR_NOMEM) : 0;
	memcpy(edit.changed, edit.groups, edit.groups->bytes);
	struct qd_table_group *all = (struct qd_table_group *)(void *)(edit.changed + 1);
	for (uint32_t i = 0; i < edit.changed->group_count; i++) {
		if (!changes(&all[i], groups, node, step))
			continue;
		all[i].kept = step == STEP_OFF ? 0 : (uint8_t)node;
		all[i].kept_ends = step == STEP_ENDING;
		(*count)++;
	}
	edit.fresh = edit.conf;
	return *count > 0 ? qd_edit_apply_fresh(&edit) : 0;
}

/* ------------------------------------------------ on, off */

/* There is a leader, and it has not heard yet what runs where. */
static bool is_early(const json_t *all)
{
	const json_t *groups = json_object_get(all, "groups");
	for (size_t i = 0; i < json_array_size(groups); i++)
		if (json_is_null(json_object_get(json_array_get(groups, i), "left_alone")))
			return json_is_string(json_object_get(all, "leader"));
	return false;
}

/* Options are read: what there is now. *name NULL: the node that was asked. */
static int begin(const struct qd_groups_ask *a, const char **name, json_t **all)
{
	edit.command = a->command;
	edit.socket = a->socket;
	edit.json = a->json;
	edit.quiet = edit.maintains = true;
	edit.yes = true; /* the other one takes it back */
	int status = qd_groups_get(a, all);
	for (int tries = 0; status == 0 && is_early(*all); tries++) {
		json_decref(*all);
		*all = NULL;
		if (tries == TRIES) {
			qd_ctl_complain("%s: not every node has said yet what it runs: see quorumctl why",
					a->command);
			return QD_CTL_DEGRADED;
		}
		(void)poll(NULL, 0, AGAIN_MS); /* a pause; a signal may end it early */
		status = qd_groups_get(a, all);
	}
	if (status == 0 && *name == NULL)
		*name = qd_status_text(*all, "answers");
	return status;
}

/* The node that is asked takes a maintenance only once it is agreed and read: until then it shows the groups as they were. */
static bool shows_maintenance(const json_t *groups, const char *name)
{
	const uint32_t node = qd_edit_node(&edit, name);
	for (uint32_t i = 0; edit.changed != NULL && i < edit.changed->group_count; i++) {
		const struct qd_table_group *g = &qd_table_groups(edit.changed)[i];
		const json_t *shown = qd_groups_look(groups, qd_table_text(edit.changed, g->name));
		if (g->kept == node && strcmp(qd_status_text(shown, "maintenance"), name) != 0)
			return false;
	}
	return true;
}

/* All groups that are in maintenance there are left alone, or none of them is, as the leader has heard. */
static bool is_done(const json_t *groups, const char *name, bool alone)
{
	for (size_t i = 0; i < json_array_size(groups); i++) {
		const json_t *g = json_array_get(groups, i);
		const json_t *is = json_object_get(g, "left_alone"); /* null: not all have said it yet */
		if (strcmp(qd_status_text(g, "maintenance"), name) == 0 &&
		    !(alone ? json_is_true(is) : json_is_false(is)))
			return false;
	}
	return shows_maintenance(groups, name);
}

/* Only then may its quorumd end, or may the others forget that it was so. */
static int wait_for_node(const struct qd_groups_ask *a, const char *said, bool alone)
{
	const char *name = edit.conf.nodes[qd_edit_node(&edit, said)].name;
	for (int tries = 0; tries < TRIES; tries++) {
		json_t *all = NULL;
		const int status = qd_groups_get(a, &all);
		if (status != 0)
			return status;
		const bool done = is_done(json_object_get(all, "groups"), name, alone);
		json_decref(all);
		if (done)
			return 0;
		if (tries == TRIES / 15)
			(void)fprintf(stderr, "waiting for quorumd on %s%s\n", name,
				      alone ? "" : "; where that machine is switched off, use --is-off");
		(void)poll(NULL, 0, AGAIN_MS); /* a pause; a signal may end it early */
	}
	qd_ctl_complain(
		"%s: %s has not answered yet%s", a->command, name,
		alone ? ": do not end quorumd there before \"quorumctl group list\" says that its groups are "
			"in "
			"maintenance"
		      : " that it cares for its groups again, and no other node starts them. Start quorumd "
			"there, and say it again; where that machine is switched off, add --is-off");
	return QD_CTL_DEGRADED;
}

static int run_on(int argc, char **argv)
{
	struct qd_groups_ask a = {.command = "maintenance on"};
	const char *name = NULL;
	json_t *all = NULL;
	uint32_t count = 0;
	const struct qd_ctl_option options[] = {
		{NULL, NULL, &name}, {"--json", &a.json, NULL}, {"--socket", NULL, &a.socket}};
	int status = qd_ctl_options(argc, argv, options, COUNT(options));
	if (status == 0)
		status = begin(&a, &name, &all);
	if (status != 0)
		return status;
	status = change(json_object_get(all, "groups"), name, STEP_ON, &count);
	if (status == 0)
		status = wait_for_node(&a, name, true);
	if (status == 0 && !a.json && count == 0)
		(void)printf("nothing runs on %s that is not in maintenance already\n", name);
	else if (status == 0 && !a.json)
		(void)printf("%u group%s left alone on %s: quorumd may be restarted there. \"quorumctl "
			     "maintenance off %s\" ends it\n",
			     count, count == 1 ? " is" : "s are", name, name);
	json_decref(all);
	qd_edit_close(&edit);
	return status;
}

static int run_off(int argc, char **argv)
{
	struct qd_groups_ask a = {.command = "maintenance off"};
	const char *name = NULL;
	bool is_off = false;
	json_t *all = NULL;
	uint32_t count = 0;
	const struct qd_ctl_option options[] = {{NULL, NULL, &name},
						{"--is-off", &is_off, NULL},
						{"--json", &a.json, NULL},
						{"--socket", NULL, &a.socket}};
	int status = qd_ctl_options(argc, argv, options, COUNT(options));
	if (status == 0)
		status = begin(&a, &name, &all);
	if (status == 0 && !is_off) {
		status = change(NULL, name, STEP_ENDING, &count);
		if (status == 0)
			status = wait_for_node(&a, name, false);
		qd_edit_close(&edit);
	}
	if (status == 0)
		status = change(NULL, name, STEP_OFF, &count);
	if (status == 0 && !a.json && count == 0)
		(void)printf("nothing is in maintenance on %s\n", name);
	else if (status == 0 && !a.json)
		(void)printf("%u group%s cared for again\n", count, count == 1 ? " is" : "s are");
	json_decref(all);
	qd_edit_close(&edit);
	return status;
}

static const struct qd_ctl_command commands[] = {
	{"on", run_on, "[NODE] [--json] [--socket PATH]",
	 "Leave alone what runs on a node, this one if none is named: it runs on while quorumd is restarted "
	 "or upgraded "
	 "there, is not checked, and starts nowhere else, even if the node dies. Where quorumd is away for "
	 "longer than "
	 "maintenance_limit, it is stopped.\n\n"
	 "  --json         the differences as JSON\n" QD_CTL_SOCKET_HELP},
	{"off", run_off, "[NODE] [--is-off] [--json] [--socket PATH]",
	 "Care for it again: it is checked, and stays as it is if it is well.\n\n"
	 "  --is-off       the node will not come back, and its machine is switched off: others take its "
	 "groups. If "
	 "it still runs them, they run twice\n"
	 "  --json         the differences as JSON\n" QD_CTL_SOCKET_HELP},
};

int qd_ctl_maintenance_run(int argc, char **argv)
{
	return qd_ctl_dispatch("quorumctl maintenance", commands, COUNT(commands), argc, argv);
}
