/* SPDX-License-Identifier: Apache-2.0 */
/* How long an order follows a group that is pending. */
#include "unit.h"

#include "order/watch.h"

enum { MINUTE_POLLS = 60000 / QD_WATCH_AGAIN_MS };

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

static void a_maintenance_holds_a_start(void)
{
	struct qd_watch w = {.verb = QD_VERB_GROUP_START, .name = "db"};
	json_t *groups = json_pack("[{s:s,s:s,s:s,s:s,s:b,s:b,s:[{s:s}]}]", "name", "db", "state",
				   "online pending", "maintenance", "alpha", "wanted", "online", "pending",
				   true, "left_alone", true, "resources", "state", "offline");
	UNIT_OK(qd_watch_take(&w, groups));
	UNIT_EQUAL(w.result, QD_RESULT_FAILED);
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
		  "history\" shows whether another move came in between");
	json_decref(groups);
	qd_watch_free(&w);
}

static const struct unit_test TESTS[] = {
	{"a move that ends elsewhere without a failure points to other orders", a_move_is_overtaken},
	{"a drain waits for a long start, and a minute for a group in which nothing starts", a_drain_ends},
	{"an order ends with the reason after a minute in which a resource only waits", a_wait_ends_it},
	{"a start that a maintenance holds fails at once", a_maintenance_holds_a_start},
	{"a start may take as long as it needs, also after a wait", a_long_start_does_not},
};

int main(void)
{
	return unit_run("t_order_watch", TESTS, UNIT_COUNT(TESTS));
}
