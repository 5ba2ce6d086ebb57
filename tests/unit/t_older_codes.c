/* SPDX-License-Identifier: Apache-2.0 */
/* The codes that quorumctl derives from the sentences in /v1/groups of a release before 0.4.0. */
#include "unit.h"

#include "tools/quorumctl/older.h"

/* "null" and "missing" are told apart: the keys are promised. */
static const char *text_of(const json_t *group, const char *key)
{
	const json_t *value = json_object_get(group, key);
	return value == NULL ? "missing" : json_is_null(value) ? "null" : json_string_value(value);
}

static void derives_codes(void)
{
	static const struct {
		const char *reason, *why, *reason_code, *given_up;
	} cases[] = {
		{NULL, NULL, "null", "null"},
		{"", "", "null", "null"},
		{"disk: waits: no path to the LUN", NULL, "waits", "null"},
		{"mirror is degraded: one leg is missing", NULL, "degraded", "null"},
		{"db: waits: the replica is degraded: slow", NULL, "waits", "null"},
		{"db: its start said: waits: nothing", NULL, "null", "null"},
		{NULL, "it failed on every node that may run it", "null", "everywhere"},
		{NULL, "it failed more often than failover_threshold allows", "null", "too-often"},
		{NULL, "a node is still stopping or probing it", "null", "null"},
	};
	json_t *groups = json_array();
	for (size_t i = 0; i < UNIT_COUNT(cases); i++)
		UNIT_EQUAL(json_array_append_new(groups, json_pack("{s:s?,s:s?}", "reason", cases[i].reason,
								   "why", cases[i].why)),
			   0);
	qd_older_add_codes(groups);
	for (size_t i = 0; i < UNIT_COUNT(cases); i++) {
		const json_t *group = json_array_get(groups, i);
		UNIT_TEXT(text_of(group, "reason_code"), cases[i].reason_code);
		UNIT_TEXT(text_of(group, "given_up"), cases[i].given_up);
		UNIT_TEXT(text_of(group, "reason"), cases[i].reason != NULL ? cases[i].reason : "null");
	}
	json_decref(groups);
}

static void expect_unchanged(const char *text)
{
	json_t *groups = json_loads(text, 0, NULL);
	json_t *before = json_deep_copy(groups);
	qd_older_add_codes(groups);
	UNIT_OK(json_equal(groups, before));
	json_decref(groups);
	json_decref(before);
}

static void keeps_given_codes(void)
{
	expect_unchanged(
		"[{\"reason\":\"db: waits: x\",\"reason_code\":\"failed\",\"given_up\":\"too-often\"}]");
	expect_unchanged("[{\"reason\":\"db: waits: x\",\"reason_code\":null,\"given_up\":null,"
			 "\"why\":\"it failed on every node that may run it\"}]");
}

static void ignores_other_documents(void)
{
	qd_older_add_codes(NULL);
	expect_unchanged("[]");
	expect_unchanged("[1,null,\"db\"]");
	expect_unchanged("{\"reason\":\"db: waits: x\"}");
}

static const struct unit_test TESTS[] = {
	{"each group gets both keys, by the sentences of the earlier releases", derives_codes},
	{"the codes of a current release stay, also where they are null", keeps_given_codes},
	{"what is no list of groups stays as it is", ignores_other_documents},
};

int main(void)
{
	return unit_run("t_older_codes", TESTS, UNIT_COUNT(TESTS));
}
