/* SPDX-License-Identifier: Apache-2.0 */
/* node pause and node resume: what a paused node runs can be moved away from it. */
#include "api.h"
#include "ctl.h"
#include "edit.h"
#include "groups.h"
#include "status.h"

#include <poll.h>
#include <stdio.h>
#include <string.h>

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

static struct qd_edit edit;

enum {
	DRAIN_TRIES = 50, /* while a change of votes is under way no leader hands over */
	DRAIN_AGAIN_MS = 200,
};

static int set_paused(const char *name, bool paused, bool drained)
{
	const int status = qd_edit_open(&edit, NULL);
	if (status != 0)
		return status;
	const uint32_t id = qd_edit_node(&edit, name);
	if (id == 0)
		return qd_ctl_exit_status(QD_ERR_NOT_FOUND);
	const struct qd_conf_node *now = &edit.conf.nodes[id];
	const bool drains = drained && edit.conf.has_groups; /* else one request does it */
	if (now->paused == paused && (now->drained || !drains)) {
		if (!edit.json)
			(void)printf("node %s is %s already\n", now->name, paused ? "paused" : "not paused");
		return 0;
	}
	edit.fresh = edit.conf;
	edit.fresh.nodes[id].paused = paused;
	edit.fresh.nodes[id].drained = drains;
	return qd_edit_apply_fresh(&edit);
}

/* Whether the node leads the view, as the asked one knows it. */
static int find_leader(const char *name, bool *leads)
{
	json_t *s = NULL;
	long http = 0;
	if (qd_api_ask(edit.socket, "/v1/status", NULL, &s, &http) != 0)
		return QD_CTL_UNREACHABLE;
	const json_t *leader = json_object_get(json_object_get(s, "view"), "leader");
	const int status = http == 200 ? 0 : qd_api_complain(s, http);
	*leads = json_integer_value(json_object_get(leader, "id")) ==
		 (json_int_t)qd_conf_node_find(&edit.conf, name);
	json_decref(s);
	return status;
}

/* One request to hand over to whoever may run things. *again: it was not the time for it. */
static int ask_handover(bool *again)
{
	json_t *answer = NULL;
	long http = 0;
	*again = false;
	if (qd_api_ask(edit.socket, "/v1/handover", "{\"to\": null}", &answer, &http) != 0)
		return QD_CTL_UNREACHABLE;
	const char *reply = json_string_value(json_object_get(answer, "reply"));
	const char *text = json_string_value(json_object_get(answer, "text"));
	int status = QD_CTL_DEGRADED;
	if (reply == NULL)
		status = qd_api_complain(answer, http);
	else if (json_is_true(json_object_get(answer, "done")))
		status = 0;
	else if (strcmp(reply, "busy") == 0 || strcmp(reply, "not-owner") == 0)
		*again = true;
	else if (strcmp(reply, "no-such-node") == 0)
		qd_ctl_complain("node pause: it is paused, but not drained: no other member may take over "
				"what it runs; what runs there goes on");
	else
		qd_ctl_complain("node pause: it is paused, but not drained: %s", text != NULL ? text : reply);
	json_decref(answer);
	return status;
}

/* Without groups only the leader runs things. When it has handed over, everything of it has stopped. */
static int hand_over(const char *name)
{
	int status = 0;
	for (int i = 0; i < DRAIN_TRIES; i++) {
		bool again = false;
		bool leads = false;
		status = find_leader(name, &leads);
		if (status == 0 && leads)
			status = ask_handover(&again);
		if (!again) {
			if (status == 0 && !edit.json)
				(void)puts("drained: nothing of the group runs there");
			return status;
		}
		(void)poll(NULL, 0, DRAIN_AGAIN_MS); /* a pause; a signal may end it early */
	}
	qd_ctl_complain("node pause: it is paused, but not drained: another change or hand-over is under "
			"way: ask again");
	return status;
}

/* ------------------------------------------------ its groups */

/* What belongs to the node, or still runs there. *moves: something is on its way. */
static size_t left_there(const json_t *groups, const char *node, json_t *left, bool *moves)
{
	*moves = false;
	(void)json_array_clear(left);
	for (size_t i = 0; i < json_array_size(groups); i++) {
		json_t *g = json_array_get(groups, i);
		*moves = *moves || json_is_true(json_object_get(g, "pending"));
		if (strcmp(qd_status_text(g, "node"), node) == 0)
			(void)json_array_append(left, g);
	}
	return json_array_size(left);
}

static void complain_left(const char *node, const json_t *left)
{
	for (size_t i = 0; i < json_array_size(left); i++) {
		const json_t *g = json_array_get(left, i);
		qd_ctl_complain("node pause: %s still runs on %s: %s", qd_status_text(g, "name"), node,
				json_is_string(json_object_get(g, "maintenance"))
					? "it is in maintenance, until \"quorumctl maintenance off\""
				: json_is_string(json_object_get(g, "farm"))
					? "no other instance of its farm is online"
					: "no other node may have it now");
	}
	qd_ctl_complain(
		"node pause: %s is paused; what is left there goes on, and leaves as soon as another node "
		"may have it",
		node);
}

/* Until nothing is left, or what is left has stayed for a while. */
static int drain_groups(const char *node)
{
	const struct qd_groups_ask ask = {.command = "node pause", .socket = edit.socket};
	json_t *left = json_array();
	size_t count = SIZE_MAX;
	int status = 0;
	for (int rests = 0; status == 0 && rests < DRAIN_TRIES; rests++) {
		json_t *all = NULL;
		bool moves = false;
		status = qd_groups_get(&ask, &all);
		if (status != 0)
			break;
		const size_t now = left_there(json_object_get(all, "groups"), node, left, &moves);
		if (!edit.json && now != count)
			(void)fprintf(stderr, "%zu group%s on %s\n", now, now == 1 ? "" : "s", node);
		rests = moves || now != count ? 0 : rests;
		count = now;
		json_decref(all);
		if (count == 0 && !moves)
			break;
		(void)poll(NULL, 0, DRAIN_AGAIN_MS); /* a pause; a signal may end it early */
	}
	if (status == 0 && count > 0) {
		complain_left(node, left);
		status = QD_CTL_DEGRADED;
	} else if (status == 0 && !edit.json) {
		(void)printf("drained: no group runs on %s\n", node);
	}
	json_decref(left);
	return status;
}

static int drain(const char *name)
{
	const uint32_t id = qd_edit_node(&edit, name);
	return edit.conf.has_groups ? drain_groups(edit.conf.nodes[id].name) : hand_over(name);
}

int qd_ctl_pause_run(int argc, char **argv)
{
	bool wants_drain = false;
	const char *name = NULL;
	const struct qd_ctl_option options[] = {{NULL, NULL, &name},
						{"--drain", &wants_drain, NULL},
						{"--json", &edit.json, NULL},
						{"--socket", NULL, &edit.socket}};
	int status = qd_ctl_options(argc, argv, options, COUNT(options));
	edit.command = "node pause";
	edit.yes = true; /* it loses nothing, and resume takes it back */
	if (status == 0 && name == NULL) {
		qd_ctl_complain("node pause: expected a name or an id of the configuration");
		status = QD_CTL_USAGE;
	}
	if (status == 0)
		status = set_paused(name, true, wants_drain);
	if (status == 0 && wants_drain)
		status = drain(name);
	qd_edit_close(&edit);
	return status;
}

int qd_ctl_resume_run(int argc, char **argv)
{
	const char *name = NULL;
	const struct qd_ctl_option options[] = {
		{NULL, NULL, &name}, {"--json", &edit.json, NULL}, {"--socket", NULL, &edit.socket}};
	int status = qd_ctl_options(argc, argv, options, COUNT(options));
	edit.command = "node resume";
	edit.yes = true;
	if (status == 0 && name == NULL) {
		qd_ctl_complain("node resume: expected a name or an id of the configuration");
		status = QD_CTL_USAGE;
	}
	if (status == 0)
		status = set_paused(name, false, false);
	qd_edit_close(&edit);
	return status;
}
