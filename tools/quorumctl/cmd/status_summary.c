/* SPDX-License-Identifier: Apache-2.0 */
/* The first part of the status: whether all is well, what runs where, and what the administrator must do. */
#include "tools/quorumctl/ctl.h"
#include "tools/quorumctl/status.h"
#include "tools/quorumctl/property.h"

#include <stdio.h>
#include <string.h>

/* Otherwise the nodes have no addresses, and the quorum disk alone decides. */
static bool has_membership(const json_t *s)
{
	return json_is_object(json_object_get(s, "view"));
}

static void print_health(const json_t *s)
{
	static const enum qd_ctl_colour colours[] = {QD_CTL_GREEN, QD_CTL_YELLOW, QD_CTL_RED, QD_CTL_RED};
	const char *health = qd_prop_text(s, "health");
	const size_t warnings = json_array_size(json_object_get(s, "warnings"));
	(void)printf("%sCluster %s%s, seen from node %s\n", qd_ctl_colour(QD_CTL_BOLD),
		     qd_prop_text(s, "cluster"), qd_ctl_colour(QD_CTL_PLAIN),
		     qd_prop_text(json_object_get(s, "node"), "name"));
	(void)printf("  health   %s%s%s", qd_ctl_colour(colours[qd_ctl_health_status(health)]), health,
		     qd_ctl_colour(QD_CTL_PLAIN));
	if (qd_prop_is(json_array_get(json_object_get(s, "warnings"), 0), "code", "start"))
		(void)printf(": this node has not started yet");
	else if (qd_prop_is(s, "health", "no-quorum"))
		(void)printf(": this node has no quorum");
	else if (qd_prop_is(s, "health", "no-owner"))
		(void)printf(": this node sees no live holder of the quorum disk");
	else if (warnings > 0)
		(void)printf(", %zu warning%s", warnings, warnings == 1 ? "" : "s");
	(void)printf("\n");
}

/* The group of the setting `group`. Its "state" is that on this node: no node knows the state on another. */
static void print_single_group(const json_t *s)
{
	const json_t *group = json_object_get(s, "group");
	const json_t *owner = json_object_get(s, "owner");
	const bool is_elsewhere = json_is_object(owner) && !qd_prop_true(s, "mine");
	const bool failed = qd_prop_true(group, "failed");
	(void)printf("  group    %s: ", qd_prop_text(group, "name"));
	if (is_elsewhere)
		(void)printf("%s %s",
			     json_is_string(json_object_get(group, "node")) ? "owned by" : "not running on",
			     qd_prop_text(owner, "name"));
	if (!is_elsewhere || failed || !qd_prop_is(group, "state", "offline"))
		(void)printf("%s%s%s on %s", is_elsewhere ? "; " : "", qd_prop_text(group, "state"),
			     failed && !qd_prop_is(group, "state", "failed") ? ", failed" : "",
			     qd_prop_text(json_object_get(s, "node"), "name"));
	(void)printf("\n");
}

static void print_warnings(const json_t *s)
{
	const json_t *warnings = json_object_get(s, "warnings");
	for (size_t i = 0; i < json_array_size(warnings); i++)
		(void)printf("  %swarning%s  %s\n", qd_ctl_colour(QD_CTL_YELLOW), qd_ctl_colour(QD_CTL_PLAIN),
			     qd_prop_text(json_array_get(warnings, i), "text"));
}

static void print_action(const json_t *s)
{
	if (json_array_size(json_object_get(s, "warnings")) > 0)
		(void)printf(
			"  action   Attend to each warning above. \"quorumctl why\" explains the state.\n");
	else if (!qd_prop_is(s, "health", "healthy"))
		(void)printf("  action   If this lasts, run \"quorumctl why\" to see what is missing.\n");
	else
		(void)printf("  action   None is needed.\n");
}

static void print_owner(const json_t *s)
{
	const json_t *owner = json_object_get(s, "owner");
	const json_t *hold = json_object_get(s, "hold");
	(void)printf("  %-8s %s%s\n", has_membership(s) ? "leader" : "owner",
		     json_is_object(owner) ? qd_prop_text(owner, "name") : "none",
		     qd_prop_true(s, "mine") ? ", this node" : "");
	if (qd_prop_is(s, "health", "no-owner") && !qd_prop_is(hold, "reason", "none"))
		(void)printf("           %s\n", qd_prop_text(hold, "text"));
}

/* Without a membership no node has a state, and all are in one list. */
static void print_nodes_in_state(const json_t *nodes, const char *state)
{
	const char *separator = "";
	for (size_t i = 0; i < json_array_size(nodes); i++) {
		const json_t *n = json_array_get(nodes, i);
		if (!qd_prop_is(n, "state", state))
			continue;
		(void)printf("%s%s%s%s", separator, qd_prop_text(n, "name"),
			     qd_prop_true(n, "paused") ? " (paused)" : "",
			     json_is_string(json_object_get(n, "unfit")) ? " (unfit)" : "");
		separator = ", ";
	}
}

static void print_nodes(const json_t *s)
{
	const json_t *nodes = json_object_get(s, "nodes");
	(void)printf("  nodes    ");
	for (size_t i = 0; i < json_array_size(nodes); i++) {
		const char *state = qd_prop_text(json_array_get(nodes, i), "state");
		size_t first = 0;
		while (!qd_prop_is(json_array_get(nodes, first), "state", state))
			first++;
		if (first < i)
			continue;
		if (has_membership(s))
			(void)printf("%s%s%s%s: ", i > 0 ? "; " : "",
				     qd_ctl_colour(strcmp(state, "up") == 0 ? QD_CTL_GREEN : QD_CTL_RED),
				     state, qd_ctl_colour(QD_CTL_PLAIN));
		print_nodes_in_state(nodes, state);
	}
	(void)printf("\n");
}

void qd_status_print_summary(const json_t *s)
{
	print_health(s);
	if (json_is_object(json_object_get(s, "group")))
		print_single_group(s);
	qd_status_print_groups(s);
	qd_status_print_standby(s);
	print_warnings(s);
	print_action(s);
	(void)printf("\n");
	print_nodes(s);
	print_owner(s);
	qd_status_print_quorum(s);
}
