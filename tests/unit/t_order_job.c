/* SPDX-License-Identifier: Apache-2.0 */
/* What an order does with answers that are incomplete, as around a change of leader. */
#include "unit.h"

#include "order/job.h"

#include <string.h>

enum { NODES = 3, MOMENT_MS = 800, LONG_MS = 60000 };

static const char *const NAMES[NODES] = {"alpha", "beta", "gamma"};
static const char TEXT[] = "cluster: demo\n"
			   "nodes:\n"
			   "  alpha: {id: 1, addresses: [10.0.0.1]}\n"
			   "  beta: {id: 2, addresses: [10.0.0.2]}\n"
			   "  gamma: {id: 3, addresses: [10.0.0.3]}\n"
			   "groups:\n"
			   "  web:\n"
			   "    mode: farm\n"
			   "    resources:\n"
			   "      server: {script: /old}\n";

/* As beta sees it. */
struct cluster {
	bool is_leaderless;
	bool is_unreported; /* it knows only of its own instance */
	uint32_t failed;    /* a bit for each instance that does not run */
	uint32_t starting;
	bool gamma_stops;     /* as the leader says, who names no node for it */
	const char *stops_on; /* by that node's own report; NULL: it has not arrived */
	const char *gamma;    /* in /v1/status; NULL: a member of this release */
	const char *text;     /* in force; NULL: TEXT */
	int version;
};

static json_t *groups_of(const struct cluster *c)
{
	json_t *list = json_array();
	for (size_t i = 0; i < NODES; i++) {
		const bool is_known = !c->is_unreported || i == 1;
		const bool runs = (c->failed >> i & 1) == 0;
		const char *state = (c->starting >> i & 1) != 0 ? "online pending"
				    : runs			? "online"
								: "failed";
		json_t *group =
			json_pack("{s:s+,s:s,s:s,s:s?,s:o}", "name", "web@", NAMES[i], "farm", "web", "state",
				  is_known ? state : "unknown", "node", is_known && runs ? NAMES[i] : NULL,
				  "left_alone", c->is_unreported ? json_null() : json_false());
		UNIT_EQUAL(json_object_update_new(group,
						  json_pack("{s:b,s:i}", "good", runs, "token", c->version)),
			   0);
		if (c->gamma_stops && i == 2)
			UNIT_EQUAL(json_object_update_new(group, json_pack("{s:s,s:n,s:s?}", "state",
									   "offline pending", "node",
									   "stops_on", c->stops_on)),
				   0);
		UNIT_EQUAL(json_array_append_new(list, group), 0);
	}
	return json_pack("{s:s?,s:o}", "leader", c->is_leaderless ? NULL : "alpha", "groups", list);
}

static json_t *answer(const struct cluster *c, const char *path)
{
	static const char CURRENT[] = "{\"member\":true,\"version\":\"0.4.0\",\"before_0_4\":false}";
	if (strcmp(path, "/v1/groups") == 0)
		return groups_of(c);
	if (strcmp(path, "/v1/config") == 0)
		return json_pack("{s:s,s:s,s:{s:i}}", "text", c->text != NULL ? c->text : TEXT, "digest",
				 "00", "configuration", "version", c->version);
	UNIT_TEXT(path, "/v1/status");
	return json_pack("{s:[o,o,o]}", "nodes", json_loads(CURRENT, 0, NULL), json_loads(CURRENT, 0, NULL),
			 json_loads(c->gamma != NULL ? c->gamma : CURRENT, 0, NULL));
}

/* Answers its reads for that long. True: it wants to change something. */
static bool acts(struct qd_job *j, struct cluster c, uint32_t within_ms)
{
	for (uint32_t ms = 0; ms < within_ms && j->stage != QD_JOB_ENDED && j->request == NULL;
	     ms += j->delay_ms) {
		json_t *document = answer(&c, j->path);
		qd_job_take(j, document, qd_mono_add(j->now, qd_span_ms(j->delay_ms)));
		json_decref(document);
	}
	return j->request != NULL;
}

static bool writes(const struct qd_job *j, const char *text)
{
	return strstr(qd_text_at(j->request, "text"), text) != NULL;
}

static void begin_change(struct qd_job *j)
{
	qd_job_begin(j, QD_VERB_RESOURCE_SET, "web",
		     json_pack("{s:s,s:{s:s}}", "resource", "server", "settings", "script", "/new"));
}

static void outlast_view_change(struct qd_job *j)
{
	UNIT_OK(!acts(j, (struct cluster){.is_leaderless = true, .is_unreported = true}, MOMENT_MS));
	UNIT_OK(!acts(j, (struct cluster){.is_unreported = true}, 10 * MOMENT_MS));
	UNIT_OK(acts(j, (struct cluster){0}, MOMENT_MS));
}

static void a_change_waits(void)
{
	struct qd_job j;
	begin_change(&j);
	outlast_view_change(&j);
	UNIT_OK(writes(&j, "previous_on: [beta, gamma]"));
	qd_job_free(&j);
}

/* How long after the first step the second one comes, if that many changes have ended in the same text. */
static int64_t second_step_ms(int changes)
{
	struct qd_job j;
	json_t *done = json_pack("{s:b}", "done", true);
	begin_change(&j);
	UNIT_OK(acts(&j, (struct cluster){0}, MOMENT_MS));
	json_t *step = json_incref(j.request);
	const struct qd_mono begun = j.now;
	qd_job_take(&j, done, j.now);
	UNIT_OK(acts(&j, (struct cluster){.text = qd_text_at(step, "text"), .version = changes}, LONG_MS));
	UNIT_OK(writes(&j, "previous_on: [gamma]"));
	const int64_t ms = qd_span_to_ms(qd_mono_sub(j.now, begun));
	qd_job_free(&j);
	json_decref(step);
	json_decref(done);
	return ms;
}

/* Its own step, a rollback, and the first step of a repeat, which is about to restart the instance. */
static void a_change_tries_a_step_again(void)
{
	const int64_t trial_ms = second_step_ms(1);
	UNIT_OK(trial_ms > 0);
	UNIT_OK(second_step_ms(3) >= 2 * trial_ms);
}

static void a_restart_waits(void)
{
	struct qd_job j;
	qd_job_begin(&j, QD_VERB_GROUP_RESTART, "web", json_pack("{s:b}", "wait", true));
	outlast_view_change(&j);
	UNIT_TEXT(j.path, "/v1/groups/web@alpha/restart");
	UNIT_EQUAL(json_array_size(j.instances), NODES);
	qd_job_free(&j);
}

static void a_restart_spares_the_last(void)
{
	static const struct {
		const char *name;
		uint32_t failed;
		bool restarts;
	} cases[] = {{"web", 1, true}, {"web", 5, false}, {"web@beta", 5, true}};
	for (size_t i = 0; i < UNIT_COUNT(cases); i++) {
		struct qd_job j;
		unit_case("%s, failed %x", cases[i].name, cases[i].failed);
		qd_job_begin(&j, QD_VERB_GROUP_RESTART, cases[i].name, json_pack("{s:b}", "wait", true));
		UNIT_EQUAL(acts(&j, (struct cluster){.failed = cases[i].failed}, MOMENT_MS),
			   cases[i].restarts);
		UNIT_EQUAL(j.stage == QD_JOB_ENDED && j.result == QD_RESULT_FAILED, !cases[i].restarts);
		qd_job_free(&j);
	}
}

static void a_restart_waits_for_a_second_instance(void)
{
	struct qd_job j;
	qd_job_begin(&j, QD_VERB_GROUP_RESTART, "web", json_pack("{s:b}", "wait", true));
	UNIT_OK(!acts(&j, (struct cluster){.starting = 6}, 10 * MOMENT_MS));
	UNIT_OK(acts(&j, (struct cluster){.starting = 4}, MOMENT_MS));
	UNIT_TEXT(j.path, "/v1/groups/web@alpha/restart");
	qd_job_free(&j);
	unit_case("none comes");
	qd_job_begin(&j, QD_VERB_GROUP_RESTART, "web", json_pack("{s:b}", "wait", true));
	UNIT_OK(!acts(&j, (struct cluster){.starting = 6}, LONG_MS));
	UNIT_OK(j.stage == QD_JOB_ENDED && j.result == QD_RESULT_BUSY);
	qd_job_free(&j);
}

static void a_restart_spares_a_dependent(void)
{
	static const struct {
		const char *name, *others; /* the state of the dependent's other instances */
		enum qd_job_stage stage;
	} cases[] = {{"web", "online", QD_JOB_STEER},
		     {"web", "online pending", QD_JOB_SURVEY},
		     {"web", "failed", QD_JOB_ENDED},
		     {"web@alpha", "failed", QD_JOB_STEER}};
	for (size_t i = 0; i < UNIT_COUNT(cases); i++) {
		struct qd_job j;
		json_t *document = groups_of(&(struct cluster){0});
		unit_case("%s, %s", cases[i].name, cases[i].others);
		for (size_t n = 0; n < NODES; n++) {
			json_t *user = json_pack("{s:s+,s:s,s:s,s:[s+]}", "name", "shop@", NAMES[n], "farm",
						 "shop", "state", n == 0 ? "online" : cases[i].others,
						 "after", "web@", NAMES[n]);
			UNIT_EQUAL(json_array_append_new(json_object_get(document, "groups"), user), 0);
		}
		qd_job_begin(&j, QD_VERB_GROUP_RESTART, cases[i].name, json_pack("{s:b}", "wait", true));
		qd_job_take(&j, document, j.now);
		UNIT_EQUAL(j.stage, cases[i].stage);
		json_decref(document);
		qd_job_free(&j);
	}
}

static void a_maintenance_waits(void)
{
	struct qd_job j;
	qd_job_begin(&j, QD_VERB_MAINTENANCE_ON, "gamma", json_object());
	outlast_view_change(&j);
	UNIT_OK(writes(&j, "maintenance:"));
	qd_job_free(&j);
}

static void a_maintenance_learns_where_a_group_stops(void)
{
	for (size_t i = 1; i < NODES; i++) {
		struct qd_job j;
		unit_case("on %s", NAMES[i]);
		const bool stops_there = i == 2;
		qd_job_begin(&j, QD_VERB_MAINTENANCE_ON, NAMES[i], json_object());
		UNIT_OK(!acts(&j, (struct cluster){.gamma_stops = true}, MOMENT_MS));
		UNIT_EQUAL(j.stage, QD_JOB_SURVEY);
		UNIT_EQUAL(acts(&j, (struct cluster){.gamma_stops = true, .stops_on = "gamma"}, MOMENT_MS),
			   !stops_there);
		UNIT_EQUAL(j.stage == QD_JOB_ENDED && j.result == QD_RESULT_BUSY, stops_there);
		qd_job_free(&j);
	}
}

static void the_wait_ends(void)
{
	for (int is_leaderless = 0; is_leaderless < 2; is_leaderless++) {
		struct qd_job j;
		begin_change(&j);
		UNIT_OK(!acts(&j, (struct cluster){.is_leaderless = is_leaderless, .is_unreported = true},
			      is_leaderless ? 2 * MOMENT_MS : LONG_MS));
		UNIT_EQUAL(j.stage, QD_JOB_ENDED);
		UNIT_EQUAL(j.result, is_leaderless ? QD_RESULT_NO_VIEW : QD_RESULT_FAILED);
		qd_job_free(&j);
	}
}

static void only_an_earlier_release_prevents_steps(void)
{
	static const struct {
		const char *gamma;
		bool has_steps;
	} cases[] = {
		{"{\"member\":true,\"version\":null,\"before_0_4\":false}", true},
		{"{\"member\":false,\"version\":null,\"before_0_4\":true}", true},
		{"{\"member\":true,\"version\":null,\"before_0_4\":true}", false},
		{"{\"member\":true}", false},
	};
	for (size_t i = 0; i < UNIT_COUNT(cases); i++) {
		struct qd_job j;
		unit_case("%s", cases[i].gamma);
		begin_change(&j);
		UNIT_OK(acts(&j, (struct cluster){.gamma = cases[i].gamma}, LONG_MS));
		UNIT_EQUAL(writes(&j, "previous_on"), cases[i].has_steps);
		UNIT_EQUAL(json_array_size(j.lines), !cases[i].has_steps);
		qd_job_free(&j);
	}
}

static const struct unit_test TESTS[] = {
	{"the change of a farm waits until it is known which instances run", a_change_waits},
	{"so does its restart, which leaves none out", a_restart_waits},
	{"so does the beginning of a maintenance", a_maintenance_waits},
	{"... which also waits until it is known where a group stops",
	 a_maintenance_learns_where_a_group_stops},
	{"if that stays unknown, the order fails and changes nothing", the_wait_ends},
	{"after other changes, the last step of a farm's change is tried again", a_change_tries_a_step_again},
	{"a farm's restart spares its last instance, unless that is named", a_restart_spares_the_last},
	{"... and waits while the others start or stop", a_restart_waits_for_a_second_instance},
	{"both hold for a farm that runs after it", a_restart_spares_a_dependent},
	{"a member that has not told its version is not taken for an earlier release",
	 only_an_earlier_release_prevents_steps},
};

int main(void)
{
	return unit_run("t_order_job", TESTS, UNIT_COUNT(TESTS));
}
