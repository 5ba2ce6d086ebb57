/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/quorumctl/api.h"
#include "tools/quorumctl/ctl.h"
#include "tools/quorumctl/groups.h"
#include "tools/quorumctl/property.h"

#include <stdio.h>

static json_t *kept_out_text(const json_t *failover, const char *node)
{
	if (qd_prop_is(failover, "kept_out_by", "reservations"))
		return json_sprintf("If %s hangs, the reservations of the group's disks keep it out.", node);
	if (qd_prop_is(failover, "kept_out_by", "watchdog"))
		return json_sprintf("If %s hangs, its watchdog resets it.", node);
	if (qd_prop_is(failover, "kept_out_by", "nothing"))
		return json_sprintf("If %s hangs, nothing keeps it out: it has no watchdog.", node);
	return NULL;
}

/* NULL is not appended. */
static void explain_group(const json_t *group, json_t *sentences)
{
	const json_t *failover = json_object_get(group, "failover");
	const char *node = qd_text_at(group, "node"), *why = qd_text_at(group, "why");
	if (qd_text_at(group, "text")[0] != '\0')
		(void)json_array_append(sentences, json_object_get(group, "text"));
	else
		(void)json_array_append_new(
			sentences, json_sprintf("Group %s is %s%s%s%s%s.", qd_prop_text(group, "name"),
						qd_prop_text(group, "state"), node[0] != '\0' ? " on " : "",
						node, why[0] != '\0' ? ": " : "", why));
	(void)json_array_append(sentences, json_object_get(failover, "text"));
	(void)json_array_append_new(sentences, kept_out_text(failover, node));
}

/* With quorum, the group's sentences replace those of the cluster. Without, they follow the cause. */
static int explain_named(const struct qd_groups_ask *a, const char *name, json_t *why)
{
	json_t *named = NULL;
	json_t *sentences = json_object_get(why, "sentences");
	const int status = qd_groups_get_named(a, name, &named);
	if (qd_prop_true(why, "quorate"))
		(void)json_array_clear(sentences); /* it is an array */
	for (size_t i = 0; i < json_array_size(named); i++)
		explain_group(json_array_get(named, i), sentences);
	json_decref(named);
	return status;
}

static void print_why(const json_t *why, bool json)
{
	const json_t *list = json_object_get(why, "sentences");
	if (json)
		qd_api_dump(why);
	for (size_t i = 0; !json && i < json_array_size(list); i++)
		(void)puts(json_string_value(json_array_get(list, i)));
}

int qd_ctl_why_run(int argc, char **argv)
{
	struct qd_groups_ask a = {.command = "why"};
	const char *name = NULL;
	json_t *why = NULL;
	const struct qd_ctl_option options[] = {
		{NULL, NULL, &name}, {"--json", &a.json, NULL}, {"--socket", NULL, &a.socket}};
	int status = qd_ctl_options(argc, argv, options, QD_COUNT(options));
	if (status == 0)
		status = qd_api_get(a.socket, "/v1/why", &why);
	if (status == 0 && name != NULL)
		status = explain_named(&a, name, why);
	if (status == 0) {
		print_why(why, a.json);
		status = qd_prop_true(why, "quorate") ? 0 : QD_CTL_NO_OWNER;
	}
	json_decref(why);
	return status;
}
