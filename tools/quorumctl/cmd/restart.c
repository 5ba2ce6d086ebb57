/* SPDX-License-Identifier: Apache-2.0 */
/* quorumctl group restart and resource restart. */
#include "tools/quorumctl/api.h"
#include "tools/quorumctl/groups.h"
#include "tools/quorumctl/property.h"

#include <stdio.h>

static int print_dependents(const struct qd_groups_ask *a, const json_t *base)
{
	json_t *all = NULL;
	const int status = qd_groups_get(a, &all);
	json_t *dependents = qd_shown_dependents(json_object_get(all, "groups"), base);
	for (size_t i = 0; i < json_array_size(dependents) && qd_shown_is_online(base); i++) {
		const json_t *g = json_array_get(dependents, i);
		if (json_is_string(json_object_get(g, "node")))
			(void)fprintf(stderr, "%s restarts, too: it runs after %s\n", qd_prop_text(g, "name"),
				      qd_prop_text(base, "name"));
	}
	json_decref(dependents);
	json_decref(all);
	return status;
}

/* `resource` NULL: the whole group. */
static int restart(const struct qd_groups_ask *a, const char *name, const char *resource)
{
	json_t *named = NULL;
	int status = qd_groups_get_named(a, name, &named);
	if (status == 0 && resource != NULL &&
	    qd_groups_need(a, json_object_get(json_array_get(named, 0), "resources"), "resource", resource) ==
		    NULL)
		status = qd_ctl_exit_status(QD_ERR_NOT_FOUND);
	for (size_t i = 0; status == 0 && i < json_array_size(named); i++)
		status = print_dependents(a, json_array_get(named, i));
	json_decref(named);
	return status != 0 ? status
			   : qd_groups_steer(a, QD_VERB_GROUP_RESTART, name,
					     json_pack("{s:s*}", "resource", resource));
}

int qd_groups_restart_run(int argc, char **argv)
{
	struct qd_groups_ask a = {.command = "group restart"};
	const char *name = NULL;
	const int status = qd_groups_options(argc, argv, &a, &name);
	return status != 0 ? status : restart(&a, name, NULL);
}

int qd_resource_restart_run(int argc, char **argv)
{
	struct qd_groups_ask a = {.command = "resource restart"};
	struct qd_resource_name found = {0};
	const char *name = NULL;
	int status = qd_groups_options(argc, argv, &a, &name);
	if (status == 0)
		status = qd_resource_name_read(&a, name, &found);
	return status != 0 ? status : restart(&a, found.group, found.resource);
}
