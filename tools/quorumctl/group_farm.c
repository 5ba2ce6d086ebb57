/* SPDX-License-Identifier: Apache-2.0 */
/* A farm as a whole, for the orders about groups. */
#include "api.h"
#include "conf/conf.h"
#include "ctl.h"
#include "groups.h"
#include "status.h"

#include <string.h>

int qd_farm_get(const struct qd_groups_ask *a, const char *farm, json_t **out)
{
	char path[2 * QD_CONF_NAME_MAX];
	long http = 0;
	(void)snprintf(path, sizeof(path), "/v1/groups/%s", farm);
	if (qd_api_ask(a->socket, path, NULL, out, &http) != 0)
		return QD_CTL_UNREACHABLE;
	if (http == 200)
		return 0;
	const int status = qd_api_complain(*out, http);
	json_decref(*out);
	*out = NULL;
	return status;
}

/* Whether an instance without its node is a trouble depends on the others: none is judged before all are at rest. */
static int await_all(const struct qd_groups_ask *a, const json_t *instances, const char *wanted)
{
	const bool tried = wanted == NULL || strcmp(wanted, "online") == 0;
	int status = 0;
	for (size_t i = 0; status == 0 && i < json_array_size(instances); i++) {
		const json_t *before = json_array_get(instances, i);
		const bool failed = strcmp(qd_status_text(before, "state"), "failed") == 0;
		const struct qd_groups_goal goal = {
			.name = qd_status_text(before, "name"),
			.wanted = wanted,
			.token = tried && failed ? qd_status_number(before, "token") : -1};
		json_t *now = NULL;
		status = qd_groups_await(a, &goal, &now);
		json_decref(now);
	}
	return status;
}

int qd_farm_wait(const struct qd_groups_ask *a, const json_t *instances, const char *wanted, json_t **out)
{
	const char *farm = qd_groups_farm(json_array_get(instances, 0));
	int worst = a->no_wait ? 0 : await_all(a, instances, wanted);
	if (worst != 0)
		return worst;
	for (size_t i = 0; !a->no_wait && i < json_array_size(instances); i++) {
		const struct qd_groups_goal goal = {
			.name = qd_status_text(json_array_get(instances, i), "name"), .token = -1};
		json_t *now = NULL;
		const int status = qd_groups_wait(a, &goal, &now);
		worst = worst != 0 ? worst : status;
		json_decref(now);
	}
	if (a->no_wait && !a->json)
		(void)printf("%s: asked for; \"quorumctl group show %s\" says what comes of it\n", farm,
			     farm);
	const int status = a->json ? qd_farm_get(a, farm, out) : 0;
	return worst != 0 ? worst : status;
}

int qd_farm_refuse_instance(const struct qd_groups_ask *a, const char *instance)
{
	const int len = (int)strcspn(instance, "@");
	qd_ctl_complain(
		"%s: %s is an instance, and this holds for its whole farm: name %.*s. To take one node "
		"out: \"quorumctl node pause %s --drain\", or \"quorumctl group owners %.*s --possible "
		"NODE,...\"",
		a->command, instance, len, instance, instance + len + 1, len, instance);
	return QD_CTL_DEGRADED;
}
