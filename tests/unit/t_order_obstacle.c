/* SPDX-License-Identifier: Apache-2.0 */
/* What an order is said to wait for. */
#include "unit.h"

#include "order/obstacle.h"

#define UNCONFIRMED "has not confirmed that it supervises its groups again"

static void obstacles(void)
{
	static const struct {
		const char *path, *state, *code;
		const char *why; /* "": none */
	} cases[] = {
		{"/v1/nodes/b/maintenance/off", "down", "node", ""},
		{"/v1/nodes/a/maintenance/off", "down", "maintenance", ""},
		{"/v1/nodes/b/pause", "down", "maintenance", ""},
		{"/v1/nodes/b/maintenance/off", "down", "maintenance", "b is down, and " UNCONFIRMED},
		{"/v1/nodes/2/maintenance/off", "up", "maintenance", "b " UNCONFIRMED},
		{"/v1/config/apply", "up", "configuration", "its text"},
	};
	for (size_t i = 0; i < UNIT_COUNT(cases); i++) {
		char why[QD_VERB_WHY_MAX] = "";
		json_t *status =
			json_pack("{s:[{s:i,s:s},{s:i,s:s,s:s}],s:[{s:s,s:s,s:s}]}", "nodes", "id", 1, "name",
				  "a", "id", 2, "name", "b", "state", cases[i].state, "warnings", "code",
				  cases[i].code, "about", "b", "text", "its text");
		unit_case("%zu", i);
		UNIT_EQUAL(qd_obstacle_find(status, cases[i].path, why), cases[i].why[0] != '\0');
		UNIT_TEXT(why, cases[i].why);
		json_decref(status);
	}
}

static const struct unit_test TESTS[] = {
	{"a configuration delays any order, and a maintenance only its own end", obstacles},
};

int main(void)
{
	return unit_run("t_order_obstacle", TESTS, UNIT_COUNT(TESTS));
}
