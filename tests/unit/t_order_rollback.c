/* SPDX-License-Identifier: Apache-2.0 */
/* Which configuration of a history a rollback restores. */
#include "unit.h"

#include "conf/groups.h"
#include "order/rollback.h"

#include <string.h>

enum { TEXT_BYTES = 1024 };

#define WEB(script) "  web: {mode: farm, script: /" script "}\n"
#define STEP(script, held, old)                                                                              \
	"  web: {mode: farm, script: /" script ", previous_on: [" held                                       \
	"], previous_resources: {web: {script: /" old "}}}\n"
#define DB(settings) "  db: {script: /db" settings "}\n"
/* The groups of each configuration, newest first. */
#define STEPS_BACK(...) steps_back((const char *const[]){__VA_ARGS__, NULL})

/* The caller frees it. */
static struct qd_table *parse(const char *groups, struct qd_conf *conf)
{
	static struct qd_conf_messages messages;
	char text[TEXT_BYTES];
	(void)snprintf(
		text, sizeof(text),
		"cluster: demo\nnodes:\n  a: {id: 1, addresses: [10.0.0.1]}\n"
		"  b: {id: 2, addresses: [10.0.0.2]}\n  c: {id: 3, addresses: [10.0.0.3]}\ngroups:\n%s",
		groups);
	const struct qd_conf_text whole = {"f", text, strlen(text)};
	struct qd_table *t = NULL;
	if (qd_conf_parse_agreed(&whole, conf, &messages) != 0 ||
	    qd_conf_groups(&whole, conf, &t, &messages) != 0)
		abort();
	return t;
}

/* 0: the history has none to restore. */
static size_t steps_back(const char *const *history)
{
	static struct qd_conf conf, earlier;
	struct qd_table *in_force = parse(history[0], &conf);
	struct qd_rollback r = {.in_force = {&conf, in_force}};
	bool is_found = false;
	while (!is_found && history[r.skipped + 1] != NULL) {
		struct qd_table *t = parse(history[r.skipped + 1], &earlier);
		is_found = qd_rollback_ends_at(&r, &(struct qd_conf_full){&earlier, t});
		free(t);
	}
	free(in_force);
	return is_found ? r.skipped + 1 : 0;
}

static void the_last_change(void)
{
	UNIT_EQUAL(STEPS_BACK(DB("3"), DB("2"), DB("1")), 1);
	UNIT_EQUAL(STEPS_BACK(DB("2") "# a comment\n", DB("2"), DB("1")), 1);
	UNIT_EQUAL(STEPS_BACK(DB("2, parameters: {maintenance: x}"), DB("2"), DB("1")), 1);
}

static void no_maintenance(void)
{
	UNIT_EQUAL(STEPS_BACK(DB("2"), DB("2, maintenance: ending a"), DB("2, maintenance: a"), DB("2"),
			      DB("1")),
		   4);
	UNIT_EQUAL(STEPS_BACK(DB("1, maintenance: a"), DB("1")), 0);
}

static void all_steps(void)
{
	UNIT_EQUAL(STEPS_BACK(WEB("2"), STEP("2", "c", "1"), STEP("2", "b, c", "1"), WEB("1"), WEB("0")), 3);
	UNIT_EQUAL(STEPS_BACK(STEP("2", "c", "1"), STEP("2", "b, c", "1"), WEB("1"), WEB("0")), 2);
	UNIT_EQUAL(STEPS_BACK(STEP("3", "b, c", "1"), STEP("2", "b, c", "1"), WEB("1"), WEB("0")), 2);
	UNIT_EQUAL(
		STEPS_BACK(STEP("2", "b, c", "1"), STEP("3", "b, c", "1"), STEP("2", "b, c", "1"), WEB("1")),
		3);
}

static void another_change_beside_a_step(void)
{
	UNIT_EQUAL(STEPS_BACK(STEP("2", "c", "1") DB("2"), STEP("2", "c", "1") DB("1"), WEB("1") DB("1")), 1);
}

static void undone_already(void)
{
	UNIT_EQUAL(STEPS_BACK(WEB("1") DB("2"), STEP("2", "b, c", "1") DB("2"), WEB("1") DB("2"),
			      WEB("1") DB("1")),
		   2);
}

static void undone_beside_another_farm(void)
{
#define MX "  mx: {mode: farm, script: /2, previous_on: [c], previous_resources: {mx: {script: /1}}}\n"
	UNIT_EQUAL(STEPS_BACK(MX WEB("1") DB("2"), MX STEP("2", "b, c", "1") DB("2"), MX WEB("1") DB("2"),
			      MX WEB("1") DB("1")),
		   2);
}

static const struct unit_test TESTS[] = {
	{"a rollback undoes the last change, also of a comment", the_last_change},
	{"it skips the beginning and the end of a maintenance", no_maintenance},
	{"all steps of a farm's change are one, with their corrections", all_steps},
	{"a change beside a half changed farm is undone alone", another_change_beside_a_step},
	{"after the rollback of a farm's failed change there is nothing to undo", undone_already},
	{"also while another farm is half changed", undone_beside_another_farm},
};

int main(void)
{
	return unit_run("t_order_rollback", TESTS, UNIT_COUNT(TESTS));
}
