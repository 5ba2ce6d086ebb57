/* SPDX-License-Identifier: Apache-2.0 */
/* The steps in which a farm changes, from every mixture of versions and failures. */
#include "unit.h"

#include "conf/groups.h"
#include "order/draft.h"

#include <string.h>

enum { NODES = 4, VERSIONS = 3, MIXTURES = 81 /* VERSIONS to the power of NODES */, TEXT_BYTES = 2048 };

#define HEAD                                                                                                 \
	"cluster: demo\nnodes:\n"                                                                            \
	"  a: {id: 1, addresses: [10.0.0.1]}\n  b: {id: 2, addresses: [10.0.0.2]}\n"                         \
	"  c: {id: 3, addresses: [10.0.0.3]}\n  d: {id: 4, addresses: [10.0.0.4]}\n"

static const char *const INSTANCES[NODES] = {"web@a", "web@b", "web@c", "web@d"};

struct farm {
	char text[TEXT_BYTES];
	char versions[NODES + 1]; /* the instance's script is "/" and this */
	uint32_t failed;	  /* a bit for each instance */
	uint32_t absent;
};

static void take_text(struct farm *f, const char *text)
{
	static struct qd_conf conf;
	static struct qd_conf_messages messages;
	const struct qd_conf_text whole = {"f", text, strlen(text)};
	struct qd_table *t = NULL;
	UNIT_EQUAL(qd_conf_parse_agreed(&whole, &conf, &messages), 0);
	UNIT_EQUAL(qd_conf_groups(&whole, &conf, &t, &messages), 0);
	if (t == NULL)
		return;
	for (size_t i = 0; i < NODES; i++)
		f->versions[i] =
			qd_table_text(t, qd_table_resources(t)[qd_table_groups(t)[i].first].agent)[1];
	(void)snprintf(f->text, sizeof(f->text), "%s", text);
	free(t);
}

static struct farm farm_of(const char versions[NODES], uint32_t failed)
{
	struct farm f = {.failed = failed};
	char text[TEXT_BYTES];
	(void)snprintf(text, sizeof(text),
		       HEAD "groups:\n  web:\n    mode: farm\n    script: /%c\n    previous_on: [a, 3, d]\n"
			    "    previous_resources:\n"
			    "    - web: {script: /%c}\n    - web: {script: /%c}\n    - web: {script: /%c}\n",
		       versions[1], versions[0], versions[2], versions[3]);
	take_text(&f, text);
	return f;
}

/* A step of "resource set", which is put in force unless it is refused. The caller frees it. */
static struct qd_draft *step(struct farm *f, const char *script, const struct qd_draft *before)
{
	struct qd_draft *d = calloc(1, sizeof(*d));
	json_t *shown = json_array();
	if (d == NULL)
		abort();
	for (size_t i = 0; i < NODES; i++) {
		const bool has_failed = (f->failed >> i & 1) != 0, is_absent = (f->absent >> i & 1) != 0;
		json_t *one =
			json_pack("{s:s,s:s,s:s?}", "name", INSTANCES[i], "state",
				  has_failed  ? "failed"
				  : is_absent ? "offline"
					      : "online",
				  "node", has_failed || is_absent ? NULL : INSTANCES[i] + strlen("web@"));
		UNIT_EQUAL(json_array_append_new(shown, one), 0);
	}
	d->verb = QD_VERB_RESOURCE_SET;
	d->name = "web";
	d->body = json_pack("{s:s,s:{s:s}}", "resource", "web", "settings", "script", script);
	d->shown = shown;
	d->rolls = true;
	d->continued = before != NULL ? before->rolling : NULL;
	if (qd_draft_make(d, f->text, strlen(f->text)))
		take_text(f, d->splice.text);
	json_decref(d->body);
	json_decref(shown);
	return d;
}

static bool awaits(const struct qd_draft *d, size_t instance)
{
	for (size_t i = 0; i < json_array_size(d->awaited); i++)
		if (strcmp(qd_text_at(json_array_get(d->awaited, i), "name"), INSTANCES[instance]) == 0)
			return true;
	return false;
}

/* An instance that a step waits for comes back. */
static void roll_out(struct farm f)
{
	struct qd_draft *d = NULL;
	for (size_t steps = 0; steps <= NODES && (d == NULL || json_array_size(d->rolling) > 0); steps++) {
		const struct farm was = f;
		struct qd_draft *next = step(&f, "/2", d);
		uint32_t interrupted = 0;
		qd_draft_free(d);
		d = next;
		UNIT_EQUAL(d->result, QD_RESULT_DONE);
		for (size_t i = 0; i < NODES; i++) {
			const bool changes = f.versions[i] != was.versions[i];
			UNIT_OK(!changes || (f.versions[i] == '2' && awaits(d, i)));
			interrupted += changes && (was.failed >> i & 1) == 0 ? 1 : 0;
			f.failed &= awaits(d, i) ? ~(1U << i) : ~0U;
		}
		UNIT_OK(interrupted <= (was.failed == 0 ? 1 : 0));
	}
	qd_draft_free(d);
	UNIT_TEXT(f.versions, "2222");
	UNIT_OK(strstr(f.text, "previous") == NULL);
}

static void one_instance_at_a_time(void)
{
	static const uint32_t failures[] = {0, 1, 2, 8, 6, 14, 15};
	for (uint32_t mixture = 0; mixture < MIXTURES; mixture++) {
		char versions[NODES + 1] = "";
		for (uint32_t i = 0, rest = mixture; i < NODES; i++, rest /= VERSIONS)
			versions[i] = (char)('0' + rest % VERSIONS);
		for (size_t i = 0; i < UNIT_COUNT(failures); i++) {
			unit_case("versions %s, failed %x", versions, failures[i]);
			roll_out(farm_of(versions, failures[i]));
		}
	}
}

static void one_order_at_a_time(void)
{
	static const char *const scripts[] = {"/1", "/2"}; /* repeated, corrected */
	for (size_t i = 0; i < UNIT_COUNT(scripts); i++) {
		struct farm f = farm_of("0000", 0);
		struct qd_draft *first = step(&f, "/1", NULL), *second = step(&f, scripts[i], NULL);
		struct qd_draft *of_first = step(&f, "/1", first), *of_second = step(&f, scripts[i], second);
		unit_case("%s", scripts[i]);
		UNIT_TEXT(f.versions, i == 0 ? "1100" : "2200");
		UNIT_TEXT(
			i == 0 ? of_second->why : of_first->why,
			"web was changed by another order meanwhile, so this one stops and that one goes on");
		qd_draft_free(first);
		qd_draft_free(second);
		qd_draft_free(of_first);
		qd_draft_free(of_second);
	}
}

static void a_maintenance_interrupts(void)
{
	struct farm f = farm_of("0000", 0);
	struct qd_draft *first = step(&f, "/1", NULL);
	char text[2 * TEXT_BYTES];
	(void)snprintf(text, sizeof(text), "%s    maintenance: d\n", f.text);
	take_text(&f, text);
	struct qd_draft *second = step(&f, "/1", first);
	UNIT_TEXT(second->why,
		  "web@d is in maintenance on d: \"quorumctl maintenance off d --group web\" first, "
		  "and then repeat this command: the farm is half changed");
	UNIT_TEXT(f.versions, "1000");
	qd_draft_free(first);
	qd_draft_free(second);
}

/* The first step of "config apply" waits for `expected`, or is refused with that reason. `shown` is taken over. */
static void check_first_step(const char *old, const char *fresh, json_t *shown, const char *expected,
			     bool with_trials)
{
	struct qd_draft *d = calloc(1, sizeof(*d));
	char found[TEXT_BYTES] = "";
	if (d == NULL)
		abort();
	d->verb = QD_VERB_CONFIG_APPLY;
	d->body = json_pack("{s:s}", "text", fresh);
	d->shown = shown;
	d->rolls = true;
	if (!qd_draft_make(d, old, strlen(old)))
		(void)snprintf(found, sizeof(found), "%s", d->why);
	for (size_t i = 0; i < json_array_size(d->awaited); i++) {
		const json_t *entry = json_array_get(d->awaited, i);
		const int trial_ms = (int)json_integer_value(json_object_get(entry, "trial_ms"));
		(void)snprintf(found + strlen(found), sizeof(found) - strlen(found), "%s%s", i > 0 ? " " : "",
			       qd_text_at(entry, "name"));
		if (with_trials && trial_ms != 0)
			(void)snprintf(found + strlen(found), sizeof(found) - strlen(found), " for %d ms",
				       trial_ms);
	}
	UNIT_TEXT(found, expected);
	json_decref(d->body);
	json_decref(shown);
	qd_draft_free(d);
}

static void begins_with(const char *old, const char *fresh, json_t *shown, const char *expected)
{
	check_first_step(old, fresh, shown, expected, false);
}

#define FARM(name, keys) "  " name ": {mode: farm, " keys "}\n"

/* Farms x and y on a and b. y@b is in that state, and has failed before. */
static json_t *two_farms(const char *state)
{
	return json_pack("[{s:s,s:s,s:s},{s:s,s:s,s:s},{s:s,s:s,s:s},{s:s,s:s,s:s,s:[{s:i,s:i}]}]", "name",
			 "x@a", "node", "a", "state", "online", "name", "x@b", "node", "b", "state", "online",
			 "name", "y@a", "node", "a", "state", "online", "name", "y@b", "node", "b", "state",
			 state, "failures", "count", 1, "unix_ms", 1);
}

static void farms_share_a_node(void)
{
	begins_with(HEAD "groups:\n" FARM("x", "owners: [a, b], script: /0")
			    FARM("y", "owners: [a, b], script: /0"),
		    HEAD "groups:\n" FARM("x", "owners: [a, b], script: /1")
			    FARM("y", "owners: [a, b], script: /1"),
		    two_farms("online"), "x@b y@b");
}

static void a_new_instance_goes_first(void)
{
	begins_with(HEAD "groups:\n" FARM("x", "owners: [a, b], script: /0"),
		    HEAD "groups:\n" FARM("x", "owners: [b, c], script: /1"), two_farms("online"), "x@c");
}

static void a_retrying_instance_goes_first(void)
{
	begins_with(
		HEAD "groups:\n" FARM(
			"y",
			"owners: [a, b], script: /1, previous_on: a, previous_resources: {y: {script: /0}}"),
		HEAD "groups:\n" FARM("y", "owners: [a, b], script: /0"), two_farms("online pending"), "y@b");
}

/* An entry of /v1/groups. `after` is an instance, or NULL. */
static json_t *instance(const char *name, const char *state, const char *after)
{
	const bool runs = strcmp(state, "failed") != 0 && strcmp(state, "offline") != 0;
	return json_pack("{s:s,s:s#,s:s,s:s?,s:[s*]}", "name", name, "farm", name, 1, "state", state, "node",
			 runs ? name + 2 : NULL, "after", after);
}

#define ON_TWO(keys) HEAD "groups:\n" FARM("x", "owners: [a, b], " keys)
#define STOPPED_AT_A ON_TWO("script: /1, previous_on: b, previous_resources: {x: {script: /0}}")

static void a_repeat_spreads_no_failure(void)
{
	static const char *const states[] = {"online", "partial online", "online pending", "offline"};
	for (size_t i = 0; i < UNIT_COUNT(states); i++) {
		unit_case("%s", states[i]);
		begins_with(
			STOPPED_AT_A, ON_TWO("script: /1"),
			json_pack("[o,o]", instance("x@a", "failed", NULL), instance("x@b", states[i], NULL)),
			"x@a");
	}
}

static void a_failed_dependent_goes_first(void)
{
	begins_with(ON_TWO("script: /0"), ON_TWO("script: /1"),
		    json_pack("[o,o,o,o,o,o,o]", instance("z@a", "online", "y@a"),
			      instance("z@b", "failed", "y@b"), instance("w@a", "failed", NULL),
			      instance("y@a", "online", "x@a"), instance("y@b", "online", "x@b"),
			      instance("x@a", "online", NULL), instance("x@b", "online", NULL)),
		    "x@b");
}

#define CHAIN(base, top)                                                                                     \
	ON_TWO("resources: {base: {script: /0, wanted: " base                                                \
	       "}, top: {script: /0, needs: base, wanted: " top "}}")

static void a_start_has_steps_if_something_runs(void)
{
	begins_with(CHAIN("online", "offline"), CHAIN("online", "online"), two_farms("online"), "x@a");
	begins_with(CHAIN("offline", "online"), CHAIN("online", "online"), two_farms("online"), "");
}

#define CHECKED(port, keys) ON_TWO("script: /0, check_tcp: '127.0.0.1:" port "'" keys)
#define SELDOM(interval) ON_TWO("script: /1, looks_alive_interval: 0s, is_alive_interval: " interval)
#define PAIR(port, script)                                                                                   \
	ON_TWO("resources: {p: {script: /0, check_tcp: '127.0.0.1:" port "'}, q: {script: " script "}}")

static void a_change_is_tried_on_one(void)
{
	static const struct {
		const char *what, *old, *fresh, *state_of_b, *expected;
	} cases[] = {
		{"new", ON_TWO("script: /0"), CHECKED("1", ""), "online", "x@a for 30000 ms"},
		{"changed", CHECKED("1", ""), CHECKED("2", ", check_timeout: 9s"), "online",
		 "x@a for 9000 ms"},
		{"a start waits for it", CHECKED("1", ""), CHECKED("2", ""), "online pending", "x@b"},
		{"a restart proves it", CHECKED("1", ""), CHECKED("2", ", parameters: {A: b}"), "online",
		 "x@a for 5500 ms"},
		{"beside a restart", PAIR("1", "/0"), PAIR("2", "/1"), "online", "x@a for 30000 ms"},
		{"no quick checks", ON_TWO("script: /0"), SELDOM("10s"), "online", "x@a for 11000 ms"},
		{"rare checks", ON_TWO("script: /0"), SELDOM("1h"), "online", "x@a for 66000 ms"},
		{"no checks", ON_TWO("script: /0"), SELDOM("0s"), "online", "x@a"},
		{"a failed one is first", ON_TWO("script: /0"), ON_TWO("script: /1"), "failed",
		 "x@b for 5500 ms"},
		{"a repeat", STOPPED_AT_A, ON_TWO("script: /1"), "online", "x@a for 5500 ms"},
		{"removed", CHECKED("1", ""), ON_TWO("script: /0"), "online", ""},
		{"the same", CHECKED("1", ""), CHECKED("1", ", check_timeout: 9s"), "online", ""},
		{"never run", CHECKED("1", ""), CHECKED("2", ", is_alive_interval: 0s"), "online", ""},
	};
	for (size_t i = 0; i < UNIT_COUNT(cases); i++) {
		unit_case("%s", cases[i].what);
		check_first_step(cases[i].old, cases[i].fresh,
				 json_pack("[o,o]", instance("x@a", "online", NULL),
					   instance("x@b", cases[i].state_of_b, NULL)),
				 cases[i].expected, true);
	}
}

#define STEP(held)                                                                                           \
	HEAD "groups:\n" FARM("x", "owners: [a, b, c], script: /1, previous_on: " held                       \
				   ", previous_resources: {x: {script: /0}}")

static void a_written_step_restarts_one(void)
{
	static const char old[] = HEAD "groups:\n" FARM("x", "owners: [a, b, c], script: /0");
	json_t *shown = json_pack("[o,o,o]", instance("x@a", "online", NULL), instance("x@b", "online", NULL),
				  instance("x@c", "online", NULL));
	begins_with(old, STEP("[a, c]"), json_incref(shown), "x@b");
	begins_with(old, STEP("c"), shown,
		    "groups.x: 2 instances would restart together; remove previous_on and previous_resources "
		    "from the text, and they restart in turn");
}

static void an_absent_instance_goes_last(void)
{
	struct farm f = farm_of("0000", 0);
	f.absent = ~1U;
	struct qd_draft *first = step(&f, "/1", NULL);
	UNIT_TEXT(f.versions, "1000");
	struct qd_draft *second = step(&f, "/1", first);
	UNIT_TEXT(f.versions, "1111");
	UNIT_EQUAL(json_array_size(second->awaited) + json_array_size(second->rolling), 0);
	qd_draft_free(first);
	qd_draft_free(second);
}

static const struct unit_test TESTS[] = {
	{"a resource starts in steps, unless nothing of its farm runs", a_start_has_steps_if_something_runs},
	{"a repeated change reaches no other instance while the first has failed",
	 a_repeat_spreads_no_failure},
	{"a change begins where a farm that runs after it has failed", a_failed_dependent_goes_first},
	{"absent instances get a change when it has worked on the only one that runs",
	 an_absent_instance_goes_last},
	{"a maintenance that begins between two steps stops the change", a_maintenance_interrupts},
	{"a change is tried on one instance first, until its checks have run", a_change_is_tried_on_one},
	{"the farms of one change begin on the same node", farms_share_a_node},
	{"a new instance gets a change before a running one", a_new_instance_goes_first},
	{"so does one that still tries to start", a_retrying_instance_goes_first},
	{"a step restarts one running instance at most, and none while another has failed",
	 one_instance_at_a_time},
	{"a text that is a step already may restart only one instance", a_written_step_restarts_one},
	{"of two orders for one farm, only one goes on", one_order_at_a_time},
};

int main(void)
{
	return unit_run("t_order_rollout", TESTS, UNIT_COUNT(TESTS));
}
