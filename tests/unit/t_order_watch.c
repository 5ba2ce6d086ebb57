/* SPDX-License-Identifier: Apache-2.0 */
/* How long an order follows a group that is pending. */
#include "unit.h"

#include "order/watch.h"

#include <string.h>

enum { SECOND_POLLS = 1000 / QD_WATCH_AGAIN_MS, MINUTE_POLLS = 60 * SECOND_POLLS };

#define WAITS "disk: waits: /dev/disk/by-id/wwn-0x1: No such file or directory"

/* True: it has ended within so many documents. */
static bool follows(struct qd_watch *w, const char *reason, const char *resource_state, uint32_t polls)
{
	bool ended = false;
	json_t *groups = json_pack("[{s:s,s:s,s:s,s:s,s:s,s:b,s:b,s:s,s:s?,s:s,s:[{s:s}]}]", "name", "db",
				   "told_by", "alpha", "state", "online pending", "node", "alpha", "wanted",
				   "online", "pending", true, "good", false, "reason", reason, "reason_code",
				   reason[0] != '\0' ? "waits" : NULL, "text", reason, "resources", "state",
				   resource_state);
	for (uint32_t i = 0; i < polls && !ended; i++)
		ended = qd_watch_take(w, groups);
	json_decref(groups);
	return ended;
}

static void a_wait_ends_it(void)
{
	struct qd_watch w = {.verb = QD_VERB_GROUP_START, .name = "db"};
	UNIT_OK(!follows(&w, WAITS, "offline", MINUTE_POLLS / 2));
	UNIT_OK(!follows(&w, WAITS, "online pending", 1));
	UNIT_OK(follows(&w, WAITS, "offline", MINUTE_POLLS / 2));
	UNIT_EQUAL(w.result, QD_RESULT_FAILED);
	UNIT_TEXT(json_string_value(json_array_get(w.complaints, 0)), WAITS);
	qd_watch_free(&w);
}

static void a_long_start_does_not(void)
{
	struct qd_watch w = {.verb = QD_VERB_GROUP_START, .name = "db"};
	UNIT_OK(!follows(&w, "", "offline", 2 * MINUTE_POLLS));
	UNIT_OK(!follows(&w, WAITS, "offline", MINUTE_POLLS / 2));
	UNIT_OK(!follows(&w, WAITS, "online pending", 15 * MINUTE_POLLS));
	qd_watch_free(&w);
}

static void a_drain_ends(void)
{
	struct qd_watch w = {.verb = QD_VERB_NODE_PAUSE, .name = "beta"};
	UNIT_OK(!follows(&w, "", "online pending", 15 * MINUTE_POLLS));
	UNIT_OK(!follows(&w, "", "offline", MINUTE_POLLS / 2));
	UNIT_OK(follows(&w, "", "offline", MINUTE_POLLS / 2));
	UNIT_EQUAL(w.result, QD_RESULT_DONE);
	qd_watch_free(&w);
}

static void a_maintenance_holds_an_order(void)
{
	static const struct {
		const char *state;
		enum qd_verb verb;
		enum qd_result result;
	} cases[] = {
		{"online pending", QD_VERB_GROUP_START, QD_RESULT_FAILED},
		{"online pending", QD_VERB_RESOURCE_SET, QD_RESULT_FAILED},
		{"offline pending", QD_VERB_NONE, QD_RESULT_FAILED},
		{"online", QD_VERB_GROUP_START, QD_RESULT_DONE},
		{"online", QD_VERB_GROUP_STOP, QD_RESULT_FAILED},
		{"partial online", QD_VERB_GROUP_STOP, QD_RESULT_FAILED},
		{"offline pending", QD_VERB_GROUP_STOP, QD_RESULT_FAILED},
		{"offline", QD_VERB_GROUP_STOP, QD_RESULT_DONE},
	};
	for (size_t i = 0; i < UNIT_COUNT(cases); i++) {
		struct qd_watch w = {.verb = cases[i].verb, .name = "db"};
		const bool is_pending = strstr(cases[i].state, "pending") != NULL;
		json_t *groups = json_pack("[{s:s,s:s,s:s,s:s,s:b,s:b,s:b}]", "name", "db", "state",
					   cases[i].state, "maintenance", "alpha", "wanted",
					   w.verb == QD_VERB_GROUP_STOP ? "offline" : "online", "pending",
					   is_pending, "good", !is_pending, "left_alone", true);
		unit_case("verb %d, %s", (int)w.verb, cases[i].state);
		UNIT_OK(qd_watch_take(&w, groups));
		UNIT_EQUAL(w.result, cases[i].result);
		json_decref(groups);
		qd_watch_free(&w);
	}
}

static void a_maintenance_is_awaited(void)
{
	struct qd_watch w = {.verb = QD_VERB_GROUP_STOP, .name = "db"};
	json_t *groups = json_pack("[{s:s,s:s,s:s,s:b,s:b}]", "name", "db", "state", "online", "wanted",
				   "offline", "good", true, "left_alone", true);
	bool ended = false;
	for (uint32_t i = 0; i < MINUTE_POLLS / 2 && !ended; i++)
		ended = qd_watch_take(&w, groups);
	UNIT_OK(!ended);
	UNIT_EQUAL(json_object_set_new(json_array_get(groups, 0), "maintenance", json_string("alpha")), 0);
	UNIT_OK(qd_watch_take(&w, groups));
	UNIT_TEXT(json_string_value(json_array_get(w.complaints, 0)),
		  "db is in maintenance on alpha, and does not stop until \"quorumctl maintenance off alpha "
		  "--group db\"");
	json_decref(groups);
	qd_watch_free(&w);
}

static json_t *web_on(const char *node, int token)
{
	return json_pack("[{s:s,s:s,s:s,s:s,s:b,s:i}]", "name", "web", "state", "online", "node", node,
			 "wanted", "online", "good", true, "token", token);
}

static void a_move_is_overtaken(void)
{
	struct qd_watch w = {
		.verb = QD_VERB_GROUP_MOVE, .name = "web", .to = "beta", .before = web_on("alpha", 1)};
	json_t *groups = web_on("gamma", 3);
	UNIT_OK(qd_watch_take(&w, groups));
	UNIT_EQUAL(w.result, QD_RESULT_FAILED);
	UNIT_TEXT(json_string_value(json_array_get(w.complaints, 0)),
		  "it did not start on beta, and runs on gamma; no failed start is known: \"quorumctl config "
		  "history\" shows whether another move came in between. A change of the leader can also "
		  "cancel a move: repeat it");
	json_decref(groups);
	qd_watch_free(&w);
}

static void a_maintenance_holds_a_move(void)
{
	static const struct {
		const char *to, *node;
		bool is_held;
	} cases[] = {{"beta", "alpha", true},
		     {NULL, "alpha", true},
		     {"beta", "beta", false},
		     {NULL, "beta", false}};
	for (size_t i = 0; i < UNIT_COUNT(cases); i++) {
		struct qd_watch w = {.verb = QD_VERB_GROUP_MOVE,
				     .name = "web",
				     .to = cases[i].to,
				     .before = web_on("alpha", 1)};
		json_t *groups = web_on(cases[i].node, 3);
		unit_case("case %zu", i);
		UNIT_EQUAL(json_object_update_new(
				   json_array_get(groups, 0),
				   json_pack("{s:s,s:b}", "maintenance", cases[i].node, "left_alone", true)),
			   0);
		UNIT_OK(qd_watch_take(&w, groups));
		UNIT_EQUAL(w.result, cases[i].is_held ? QD_RESULT_FAILED : QD_RESULT_DONE);
		if (cases[i].is_held)
			UNIT_TEXT(json_string_value(json_array_get(w.complaints, 0)),
				  "web is in maintenance on alpha, and does not move until \"quorumctl "
				  "maintenance "
				  "off alpha --group web\"");
		json_decref(groups);
		qd_watch_free(&w);
	}
}

/* An entry of /v1/groups. `failures` is how often it has failed. */
static json_t *instance(const char *name, const char *state, int token, int failures)
{
	return json_pack("{s:s,s:s,s:s,s:s,s:b,s:i,s:s,s:[{s:i,s:s,s:s}]}", "name", name, "farm", "web",
			 "state", state, "wanted", "online", "good", strcmp(state, "online") == 0, "token",
			 token, "text", name, "failures", "count", failures, "resource", "server", "text",
			 "exit 1");
}

/* A step of a change has restarted web@b, after web@a. web@a was `earlier` then, and both are as given a second later. */
static enum qd_result step_ends(json_t *earlier, json_t *a, json_t *b)
{
	json_t *passed = json_pack("[o]", earlier);
	json_t *first = json_pack("[O,o]", earlier, instance("web@b", "online", 2, 0));
	json_t *later = json_pack("[o,o]", a, b);
	struct qd_watch w = {.verb = QD_VERB_RESOURCE_SET,
			     .name = "web@b",
			     .before = json_pack("[o]", instance("web@b", "online", 1, 0)),
			     .in_place = true,
			     .on_probation = true,
			     .passed = passed,
			     .precedes_step = true};
	bool ended = false;
	for (uint32_t i = 0; i < MINUTE_POLLS && !ended; i++)
		ended = qd_watch_take(&w, i < SECOND_POLLS ? first : later);
	UNIT_OK(ended);
	const enum qd_result result = w.result;
	qd_watch_free(&w);
	json_decref(passed);
	json_decref(first);
	json_decref(later);
	return result;
}

static void a_failure_stops_a_change(void)
{
	static const struct {
		const char *what, *state_of_a;
		int earlier_failures, failures_of_a, failures_of_b;
		enum qd_result result;
	} cases[] = {
		{"nothing fails", "online", 0, 0, 0, QD_RESULT_DONE},
		{"an old failure is over", "online", 1, 1, 0, QD_RESULT_DONE},
		{"the changed instance fails, and is back", "online", 0, 0, 1, QD_RESULT_FAILED},
		{"the one before fails, and is back", "online", 0, 1, 0, QD_RESULT_FAILED},
		{"an old failure lasts", "failed", 1, 1, 0, QD_RESULT_FAILED},
	};
	for (size_t i = 0; i < UNIT_COUNT(cases); i++) {
		unit_case("%s", cases[i].what);
		UNIT_EQUAL(step_ends(instance("web@a", cases[i].state_of_a, 1, cases[i].earlier_failures),
				     instance("web@a", cases[i].state_of_a, 1, cases[i].failures_of_a),
				     instance("web@b", "online", 2, cases[i].failures_of_b)),
			   cases[i].result);
	}
}

static struct qd_watch trial_of(json_t *before, int64_t trial_ms)
{
	return (struct qd_watch){.verb = QD_VERB_RESOURCE_SET,
				 .name = "web@a",
				 .before = json_incref(before),
				 .in_place = true,
				 .is_restarted = true,
				 .on_probation = true,
				 .trial_ms = trial_ms};
}

static void a_check_may_time_out(void)
{
	enum { TIMEOUT_S = 30 };
	for (int failures = 0; failures <= 1; failures++) {
		json_t *first = json_pack("[o]", instance("web@a", "online", 1, 0));
		json_t *later = json_pack("[o]", instance("web@a", "online", 1, failures));
		struct qd_watch w = trial_of(first, (int64_t)TIMEOUT_S * 1000);
		bool ended = false;
		unit_case("%d failures", failures);
		for (uint32_t i = 0; i < MINUTE_POLLS && !ended; i++)
			ended = qd_watch_take(&w, i < (TIMEOUT_S + 1) * SECOND_POLLS ? first : later);
		UNIT_OK(ended);
		UNIT_EQUAL(w.result, failures == 0 ? QD_RESULT_DONE : QD_RESULT_FAILED);
		qd_watch_free(&w);
		json_decref(first);
		json_decref(later);
	}
}

static void a_slow_check_stops_a_trial(void)
{
	json_t *first = json_pack("[o]", instance("web@a", "online", 1, 0)), *later = json_deep_copy(first);
	json_t *entry = json_array_get(json_object_get(json_array_get(later, 0), "failures"), 0);
	struct qd_watch w = trial_of(first, 5000);
	bool ended = false;
	UNIT_EQUAL(json_object_set_new(entry, "slow_checks", json_integer(1)), 0);
	for (uint32_t i = 0; i < MINUTE_POLLS && !ended; i++)
		ended = qd_watch_take(&w, i < 5 * SECOND_POLLS ? first : later);
	UNIT_EQUAL(w.result, QD_RESULT_FAILED);
	UNIT_TEXT(json_string_value(json_array_get(w.complaints, 0)),
		  "web@a/server has failed: a check took longer than check_timeout");
	qd_watch_free(&w);
	json_decref(first);
	json_decref(later);
}

static void a_restart_renews_a_trial(void)
{
	enum { TRIAL_S = 5 };
	json_t *online = json_pack("[o]", instance("web@a", "online", 1, 0));
	json_t *starting = json_pack("[o]", instance("web@a", "online pending", 1, 0));
	struct qd_watch w = trial_of(online, (int64_t)TRIAL_S * 1000);
	uint32_t polls = 0;
	UNIT_EQUAL(json_object_set(json_array_get(starting, 0), "pending", json_true()), 0);
	for (uint32_t i = 0; i < TRIAL_S * SECOND_POLLS; i++)
		UNIT_OK(!qd_watch_take(&w, online));
	UNIT_OK(!qd_watch_take(&w, starting));
	while (polls < MINUTE_POLLS && !qd_watch_take(&w, online))
		polls++;
	UNIT_EQUAL(polls, (TRIAL_S + 2) * SECOND_POLLS);
	UNIT_EQUAL(w.result, QD_RESULT_DONE);
	qd_watch_free(&w);
	json_decref(online);
	json_decref(starting);
}

static const struct unit_test TESTS[] = {
	{"a trial begins again when another order restarts its instance", a_restart_renews_a_trial},
	{"a check that is only slow stops a trial", a_slow_check_stops_a_trial},
	{"the trial of a new check outlasts its timeout", a_check_may_time_out},
	{"a failure stops the change of a farm, even if a restart has mended it", a_failure_stops_a_change},
	{"a move that ends elsewhere without a failure points to other orders", a_move_is_overtaken},
	{"a move that a maintenance holds on its old node says so", a_maintenance_holds_a_move},
	{"a drain waits for a long start, and a minute for a group in which nothing starts", a_drain_ends},
	{"an order ends with the reason after a minute in which a resource only waits", a_wait_ends_it},
	{"an order that a maintenance holds fails at once", a_maintenance_holds_an_order},
	{"... but only when this node's configuration has that maintenance", a_maintenance_is_awaited},
	{"a start may take as long as it needs, also after a wait", a_long_start_does_not},
};

int main(void)
{
	return unit_run("t_order_watch", TESTS, UNIT_COUNT(TESTS));
}
