/* SPDX-License-Identifier: Apache-2.0 */
/* An order changes the line that it is about and no other byte, however the text is written; its reverse brings the text back. */
#include "unit.h"

#include "conf/yaml_write.h"
#include "order/draft.h"

enum { TEXT_BYTES = 1 << 17 };

static const char TYPED[] = "# The shop, größer als früher\n"
			    "---\n"
			    "cluster: demo   # never rename\n"
			    "\n"
			    "nodes:\n"
			    "    alpha: {id: 1, addresses: ['10.0.0.1']}  # left rack\n"
			    "    beta:\n"
			    "        id: 2\n"
			    "        addresses: [10.0.0.2]\n"
			    "    # on loan\n"
			    "    gamma: { id: 3, addresses: [10.0.0.3], paused: off, weight: 2 }\n"
			    "groups:\n"
			    "    web:\n"
			    "        owners:\n"
			    "        - alpha   # fast\n"
			    "        # slow\n"
			    "        - beta\n"
			    "        preferred_owners: beta\n"
			    "        resources:\n"
			    "            ip: &ip {script: /ip}\n"
			    "            server:\n"
			    "                script: /server\n"
			    "                # needs: ip\n"
			    "\n"
			    "    db:\n"
			    "        wanted: 'online'   # ask Ann\n"
			    "        script: /db\n"
			    "    mail: &mail\n"
			    "        script: /mail   # theirs\n"
			    "    news: *mail\n"
			    "    cache: {mode: farm, script: /cache}\n"
			    "    proxy: {resources: {ip: *ip, daemon: {script: /proxy}}}\n"
			    "scripts:\n"
			    "    old: |\n"
			    "        #!/bin/sh\n"
			    "        exit 0\n"
			    "# the end\n";

struct step {
	enum qd_verb verb;
	const char *name;
	const char *body;
};

static char why[QD_VERB_WHY_MAX];

/* In place. `shown`: the list of /v1/groups, or NULL. */
static enum qd_result order(char text[TEXT_BYTES], struct step s, const char *shown)
{
	struct qd_draft *d = calloc(1, sizeof(*d));
	json_t *groups = json_loads(shown != NULL ? shown : "[]", 0, NULL);
	if (d == NULL)
		exit(EXIT_FAILURE);
	d->verb = s.verb;
	d->name = s.name;
	d->body = json_loads(s.body != NULL ? s.body : "{}", 0, NULL);
	d->shown = groups;
	d->at_once = true;
	enum qd_result result = qd_verb_check(s.verb, s.name, d->body, why);
	if (result == QD_RESULT_DONE) {
		if (qd_draft_make(d, text, strlen(text)))
			(void)snprintf(text, TEXT_BYTES, "%s", d->splice.text);
		result = d->result;
		memcpy(why, d->why, sizeof(why));
	}
	json_decref(d->body);
	json_decref(groups);
	qd_draft_free(d);
	return result;
}

static void done(char text[TEXT_BYTES], struct step s, const char *shown)
{
	if (!UNIT_EQUAL(order(text, s, shown), QD_RESULT_DONE))
		(void)printf("%s\n", why);
}

/* The first one. */
static void replace(char text[TEXT_BYTES], const char *old, const char *fresh)
{
	char *at = strstr(text, old);
	if (at == NULL) {
		UNIT_TEXT(text, old);
		return;
	}
	memmove(at + strlen(fresh), at + strlen(old), strlen(at + strlen(old)) + 1);
	memcpy(at, fresh, strlen(fresh));
}

struct change {
	struct step order, reverse;
	const char *old, *fresh; /* the one piece of the text that differs */
	const char *shown;
};

/* As an editor saves it. */
static void save(const char *text, const char *line_break, const char *mark, char to[TEXT_BYTES])
{
	size_t at = (size_t)snprintf(to, TEXT_BYTES, "%s", mark);
	for (; *text != '\0'; text++)
		at += (size_t)snprintf(to + at, TEXT_BYTES - at, "%.*s", *text == '\n' ? 2 : 1,
				       *text == '\n' ? line_break : text);
}

static void changes(const char *typed, const struct change *list, size_t count)
{
	static char plain[TEXT_BYTES], before[TEXT_BYTES], text[TEXT_BYTES], expected[TEXT_BYTES];
	for (size_t i = 0; i < 2 * count; i++) {
		const struct change *c = &list[i / 2];
		const char *line_break = i % 2 == 0 ? "\n" : "\r\n";
		const char *mark = i % 2 == 1 && typed[0] == '#' ? "\xef\xbb\xbf" : "";
		unit_case("%s %s %s%s", qd_verb_name(c->order.verb), c->order.name,
			  c->order.body != NULL ? c->order.body : "", i % 2 == 0 ? "" : ", CRLF");
		(void)snprintf(plain, sizeof(plain), "%s", typed);
		replace(plain, c->old, c->fresh);
		save(plain, line_break, mark, expected);
		save(typed, line_break, mark, before);
		save(typed, line_break, mark, text);
		done(text, c->order, c->shown);
		UNIT_TEXT(text, expected);
		if (c->reverse.verb == QD_VERB_NONE)
			continue;
		done(text, c->reverse, NULL);
		UNIT_TEXT(text, before);
	}
}

#define STOP(name, body)                                                                                     \
	{QD_VERB_GROUP_STOP, name, body},                                                                    \
	{                                                                                                    \
		QD_VERB_GROUP_START, name, body                                                              \
	}
#define PAUSE(name, body)                                                                                    \
	{QD_VERB_NODE_PAUSE, name, body},                                                                    \
	{                                                                                                    \
		QD_VERB_NODE_RESUME, name, NULL                                                              \
	}
#define MAINTAIN                                                                                             \
	{QD_VERB_MAINTENANCE_ON, "beta", NULL},                                                              \
	{                                                                                                    \
		QD_VERB_MAINTENANCE_OFF, "beta", NULL                                                        \
	}
#define ON_BETA(group) "[{\"name\": \"" group "\", \"node\": \"beta\"}]"

static void steer(void)
{
	static const struct change list[] = {
		{STOP("web", NULL), "# needs: ip\n", "# needs: ip\n        wanted: offline\n", NULL},
		{STOP("db", NULL), "'online'", "'offline'", NULL},
		{STOP("db", "{\"resource\": \"db\"}"), "'online'", "'offline'", NULL},
		{STOP("cache", NULL), "/cache}", "/cache, wanted: offline}", NULL},
		{STOP("web", "{\"resource\": \"server\"}"), "/server\n",
		 "/server\n                wanted: offline\n", NULL},
		{PAUSE("alpha", NULL), "1']}", "1'], paused: on}", NULL},
		{PAUSE("2", "{\"drain\": true}"), "2]\n", "2]\n        paused: drain\n", NULL},
		{PAUSE("gamma", NULL), "paused: off", "paused: on", NULL},
		{MAINTAIN, "/db\n", "/db\n        maintenance: beta\n", ON_BETA("db")},
		{MAINTAIN, "/cache}", "/cache, maintenance: [beta]}", ON_BETA("cache@beta")},
	};
	changes(TYPED, list, UNIT_COUNT(list));
}

static void configure(void)
{
	static const struct change list[] = {
		{{QD_VERB_GROUP_OWNERS, "web", "{\"preferred_owners\": [\"alpha\"]}"},
		 {QD_VERB_GROUP_OWNERS, "web", "{\"preferred_owners\": [\"beta\"]}"},
		 "preferred_owners: beta",
		 "preferred_owners: alpha",
		 NULL},
		{{QD_VERB_GROUP_OWNERS, "web", "{\"owners\": [\"alpha\", \"beta\", \"3\"]}"},
		 {QD_VERB_GROUP_OWNERS, "web", "{\"owners\": [\"alpha\", \"beta\"]}"},
		 "- beta\n",
		 "- beta\n        - gamma\n",
		 NULL},
		{{QD_VERB_GROUP_OWNERS, "db", "{\"owners\": [\"beta\"]}"},
		 {QD_VERB_GROUP_OWNERS, "db", "{\"owners\": null}"},
		 "/db\n",
		 "/db\n        owners: [beta]\n",
		 NULL},
		{{QD_VERB_NODE_ADD, "delta", "{\"id\": 4, \"addresses\": [\"10.0.0.4\"], \"weight\": 1}"},
		 {QD_VERB_NODE_REMOVE, "delta", NULL},
		 "2 }\n",
		 "2 }\n    delta: {id: 4, addresses: [10.0.0.4]}\n",
		 NULL},
		{{QD_VERB_QUORUM_SET, "", "{\"weights\": {\"alpha\": 3}}"},
		 {QD_VERB_QUORUM_SET, "", "{\"weights\": {\"alpha\": 1}}"},
		 "1']}",
		 "1'], weight: 3}",
		 NULL},
		{{QD_VERB_QUORUM_SET, "", "{\"lower_priority_node\": \"2\"}"},
		 {QD_VERB_QUORUM_SET, "", "{\"lower_priority_node\": null}"},
		 "exit 0\n",
		 "exit 0\nquorum:\n    lower_priority_node: beta\n",
		 NULL},
		{{QD_VERB_NETWORK_SET, "lan", "{\"subnet\": \"10.0.0.0/24\", \"metric\": 5}"},
		 {QD_VERB_NETWORK_FORGET, "lan", NULL},
		 "exit 0\n",
		 "exit 0\nnetworks:\n    lan:\n        subnet: 10.0.0.0/24\n        metric: 5\n",
		 NULL},
		{{QD_VERB_SCRIPT_PUSH, "", "{\"scripts\": {\"new\": \"#!/bin/sh\\n\\n  a: b\\n\"}}"},
		 {QD_VERB_SCRIPT_REMOVE, "", "{\"names\": [\"new\"]}"},
		 "exit 0\n",
		 "exit 0\n    new: |\n        #!/bin/sh\n\n          a: b\n",
		 NULL},
		{{QD_VERB_SCRIPT_PUSH, "", "{\"scripts\": {\"old\": \"#!/bin/sh\\nexit 1\\n\"}}"},
		 {QD_VERB_SCRIPT_PUSH, "", "{\"scripts\": {\"old\": \"#!/bin/sh\\nexit 0\\n\"}}"},
		 "exit 0",
		 "exit 1",
		 NULL},
		{{QD_VERB_GROUP_ADD, "new", "{\"group\": {\"command\": [\"/bin/x\", \"#1: {a}\"]}}"},
		 {QD_VERB_NONE, "", NULL},
		 "/proxy}}}\n",
		 "/proxy}}}\n    new: {command: [/bin/x, \"#1: {a}\"]}\n",
		 NULL},
	};
	changes(TYPED, list, UNIT_COUNT(list));
}

static void remove_a_node(void)
{
	static char text[TEXT_BYTES], expected[TEXT_BYTES];
	memcpy(text, TYPED, sizeof(TYPED));
	memcpy(expected, TYPED, sizeof(TYPED));
	replace(text, "owners: beta\n", "owners: 2\n        failback: immediately\n");
	replace(expected, "    beta:\n        id: 2\n        addresses: [10.0.0.2]\n", "");
	replace(expected, "        # slow\n        - beta\n        preferred_owners: beta\n", "");
	done(text, (struct step){QD_VERB_NODE_REMOVE, "beta", NULL}, NULL);
	UNIT_TEXT(text, expected);
	UNIT_EQUAL(order(text, (struct step){QD_VERB_NODE_REMOVE, "alpha", NULL}, NULL), QD_RESULT_REFUSED);
	UNIT_TEXT(why, "groups.web.owners names no other node: give the group another possible owner first");
}

static void change_one_of_those_that_share(void)
{
	static const struct change list[] = {
		{STOP("news", NULL), "*mail", "&copy-of-mail-1 {script: /mail, wanted: offline}", NULL},
		{STOP("mail", NULL), "&mail\n        script: /mail   # theirs\n    news: *mail",
		 "&copy-of-mail-1\n        script: /mail   # theirs\n        wanted: offline\n    news: "
		 "&mail {script: /mail}",
		 NULL},
		{STOP("proxy", "{\"resource\": \"ip\"}"), "*ip",
		 "&copy-of-ip-1 {script: /ip, wanted: offline}", NULL},
	};
	changes(TYPED, list, UNIT_COUNT(list));
}

static void maintain_several(void)
{
	static const char shown[] =
		"[{\"name\": \"web\", \"node\": \"beta\"}, {\"name\": \"db\", \"node\": \"beta\"}, "
		"{\"name\": \"news\", \"node\": \"beta\"}, {\"name\": \"mail\", \"node\": \"alpha\"}]";
	static char text[TEXT_BYTES], expected[TEXT_BYTES];
	memcpy(text, TYPED, sizeof(TYPED));
	memcpy(expected, TYPED, sizeof(TYPED));
	replace(expected, "# needs: ip\n", "# needs: ip\n        maintenance: beta\n");
	replace(expected, "/db\n", "/db\n        maintenance: beta\n");
	replace(expected, "*mail", "&copy-of-mail-1 {script: /mail, maintenance: beta}");
	done(text, (struct step){QD_VERB_MAINTENANCE_ON, "beta", NULL}, shown);
	UNIT_TEXT(text, expected);
	done(text, (struct step){QD_VERB_MAINTENANCE_OFF, "beta", NULL}, NULL);
	UNIT_TEXT(text, TYPED);
}

static void write_json(void)
{
	static const char typed[] = "{\n"
				    "  \"cluster\": \"demo\",\n"
				    "  \"nodes\": {\"alpha\":{\"id\":1,\"addresses\":[\"10.0.0.1\"]}},\n"
				    "  \"groups\": {\n"
				    "    \"web\": {\n"
				    "      \"script\": \"/web\"\n"
				    "    }\n"
				    "  }\n"
				    "}";
	static const struct change list[] = {
		{STOP("web", NULL), "      \"script", "      \"wanted\": \"offline\",\n      \"script", NULL},
		{PAUSE("alpha", NULL), "1\"]}", "1\"], \"paused\": \"on\"}", NULL},
		{{QD_VERB_SCRIPT_PUSH, "", "{\"scripts\": {\"s\": \"#!/bin/sh\\n\"}}"},
		 {QD_VERB_SCRIPT_REMOVE, "", "{\"names\": [\"s\"]}"},
		 "  }\n}",
		 "  },\n  \"scripts\": {\"s\": \"#!/bin/sh\\n\"}\n}",
		 NULL},
	};
	changes(typed, list, UNIT_COUNT(list));
}

#define HEAD "cluster: demo\nnodes:\n  beta: {id: 2, addresses: [10.0.0.2]}\n"

static void keep_the_end(void)
{
	static const struct change unended[] = {
		{STOP("web", NULL), "/web", "/web\n    wanted: offline", NULL}};
	/* Another line break would become a part of that script. */
	static const struct change block[] = {
		{{QD_VERB_SCRIPT_PUSH, "", "{\"scripts\": {\"b\": \"#!/bin/b\\n\"}}"},
		 {QD_VERB_SCRIPT_REMOVE, "", "{\"names\": [\"b\"]}"},
		 "  a: |",
		 "  b: \"#!/bin/b\\n\"\n  a: |",
		 NULL}};
	changes(HEAD "groups:\n  web:\n    script: /web", unended, 1);
	changes(HEAD "scripts:\n  a: |\n    #!/bin/a", block, 1);
}

/* Also where it stands just as an order would have added it. */
static void keep_what_was_typed(void)
{
	static const char typed[] =
		"cluster: demo\nnodes:\n"
		"  a: {id: 1, addresses: [10.0.0.1], paused: off}\n"
		"  c: {id: 3, addresses: [10.0.0.3], weight:  1}\n"
		"groups:\n"
		"  web:\n    script: /web\n    wanted: online\n"
		"  db:\n    script: /db\n    wanted: 'online'\n"
		"  old:\n    script: /old\n    # until May\n    wanted: offline\n"
		"  half: {\"script\": /half, wanted: 'online'}\n"
		"  json: {\n    \"wanted\": \"online\",\n    \"script\": \"/json\"\n  }\n";
	static const struct change list[] = {
		{STOP("web", NULL), "wanted: online", "wanted: offline  # was online", NULL},
		{STOP("db", NULL), "'online'", "'offline'", NULL},
		{STOP("half", NULL), "'online'}", "'offline'}", NULL},
		{STOP("json", NULL), "\"online\"", " \"offline\"", NULL},
		{{QD_VERB_GROUP_START, "old", NULL},
		 {QD_VERB_GROUP_STOP, "old", NULL},
		 "offline",
		 "online",
		 NULL},
		{PAUSE("a", "{\"drain\": true}"), "paused: off", "paused:  drain", NULL},
		{{QD_VERB_QUORUM_SET, "", "{\"weights\": {\"c\": 2}}"},
		 {QD_VERB_QUORUM_SET, "", "{\"weights\": {\"c\": 1}}"},
		 "weight:  1",
		 "weight:   2",
		 NULL},
	};
	changes(typed, list, UNIT_COUNT(list));
}

static void keep_what_was_typed_and_is_shared(void)
{
	static const char typed[] =
		HEAD "groups:\n  a: &g\n    script: /a\n    wanted: online\n  b: *g\n  c: *g\n";
	static const char *const turns[] = {"abc", "acb", "bac", "bca", "cab", "cba"};
	static char text[TEXT_BYTES];
	for (size_t i = 0; i < UNIT_COUNT(turns) * UNIT_COUNT(turns); i++) {
		const char *stops = turns[i / UNIT_COUNT(turns)], *starts = turns[i % UNIT_COUNT(turns)];
		unit_case("stop %s, start %s", stops, starts);
		memcpy(text, typed, sizeof(typed));
		for (size_t k = 0; k < 3; k++)
			done(text, (struct step){QD_VERB_GROUP_STOP, (char[]){stops[k], 0}, NULL}, NULL);
		for (size_t k = 0; k < 3; k++)
			done(text, (struct step){QD_VERB_GROUP_START, (char[]){starts[k], 0}, NULL}, NULL);
		UNIT_TEXT(text, typed);
	}
}

#define QUOTED "{w: {script: /w}, x: {command: /a, environment: {K: \"007\", L: 'no', M: 7, N: no}"
#define SHARED "{resources: " QUOTED "}}"

/* Without them, other readers of YAML take these texts for numbers and switches. */
static void keep_the_quotes_of_a_copy(void)
{
	static const struct change aliased[] = {
		{STOP("b", NULL), "*g", "&copy-of-g-1 " SHARED ", wanted: offline}", NULL},
		{STOP("a", NULL), "&g " SHARED "}\n  b: *g",
		 "&copy-of-g-1 " SHARED ", wanted: offline}\n  b: &g " SHARED "}", NULL},
	};
	static const struct change merged[] = {
		{{QD_VERB_GROUP_STOP, "b", "{\"resource\": \"x\"}"},
		 {QD_VERB_NONE, "", NULL},
		 "{<<: *g}",
		 "{<<: *g, resources: " QUOTED ", wanted: offline}}}",
		 NULL},
	};
	static const struct change block[] = {
		{STOP("b", NULL), "*g", "&copy-of-g-1 {script: \"/a\", wanted: offline}", NULL},
	};
	changes(HEAD "groups:\n  a: &g " SHARED "}\n  b: *g\n", aliased, UNIT_COUNT(aliased));
	changes(HEAD "groups:\n  a: &g " SHARED "}\n  b: {<<: *g}\n", merged, UNIT_COUNT(merged));
	changes(HEAD "groups:\n  a: &g\n    script: |-\n      /a\n  b: *g\n", block, UNIT_COUNT(block));
}

#define THREE HEAD "  a: {id: 1, addresses: [10.0.0.1]}\n  c: {id: 3, addresses: [10.0.0.3]}\n"
#define OWNERS(name, list) {QD_VERB_GROUP_OWNERS, name, "{\"owners\": [" list "]}"}
#define NO_REVERSE {QD_VERB_NONE, "", NULL}

static void keep_the_comments_around(void)
{
	static const char typed[] = THREE "quorum:\n"
					  "  # model: disk\n"
					  "  lower_priority_node: a\n"
					  "groups:\n"
					  "  web:\n"
					  "    script: /web\n"
					  "    owners: [a,  # fast\n"
					  "             beta,  # slow\n"
					  "             c]  # on loan\n"
					  "  db: {script: /db, owners: [\n"
					  "      \"a\",\n"
					  "      \"c\"\n"
					  "    ]}\n"
					  "  mail: {script: /mail, owners: [ a,c ]}\n"
					  "  news: {owners: [a]\n    # theirs\n    , script: /news}\n"
					  "scripts:\n"
					  "  s: |  # by Ann\n"
					  "    #!/bin/a\n";
	static const struct change list[] = {
		{{QD_VERB_QUORUM_SET, "", "{\"lower_priority_node\": null}"},
		 NO_REVERSE,
		 "quorum:\n  # model: disk\n  lower_priority_node: a\n",
		 "  # model: disk\n",
		 NULL},
		{OWNERS("web", "\"a\", \"c\""), NO_REVERSE, "             beta,  # slow\n", "", NULL},
		{OWNERS("web", "\"a\", \"beta\""), NO_REVERSE, ",  # slow\n             c]",
		 "  # slow\n             ]", NULL},
		{OWNERS("db", "\"a\", \"beta\", \"c\""), OWNERS("db", "\"a\", \"c\""), "\"a\",\n",
		 "\"a\",\n      \"beta\",\n", NULL},
		{OWNERS("db", "\"a\""), OWNERS("db", "\"a\", \"c\""), ",\n      \"c\"", "", NULL},
		{{QD_VERB_GROUP_OWNERS, "news", "{\"owners\": null}"},
		 NO_REVERSE,
		 "owners: [a]\n    # theirs\n    ,",
		 "\n    # theirs\n    ",
		 NULL},
		{OWNERS("mail", "\"a\", \"beta\""), OWNERS("mail", "\"a\", \"c\""), "a,c", "a,beta", NULL},
		{{QD_VERB_SCRIPT_PUSH, "", "{\"scripts\": {\"s\": \"#!/bin/b\\n\"}}"},
		 {QD_VERB_SCRIPT_PUSH, "", "{\"scripts\": {\"s\": \"#!/bin/a\\n\"}}"},
		 "/bin/a",
		 "/bin/b",
		 NULL},
	};
	changes(typed, list, UNIT_COUNT(list));
}

/* As after a part was pasted from another system. */
static void keep_mixed_line_breaks(void)
{
	static const char typed[] = HEAD "groups:\r\n  web:\r\n    script: /web\r\n";
	static char text[TEXT_BYTES];
	memcpy(text, typed, sizeof(typed));
	done(text, (struct step){QD_VERB_GROUP_STOP, "web", NULL}, NULL);
	UNIT_TEXT(text, HEAD "groups:\r\n  web:\r\n    script: /web\r\n    wanted: offline\r\n");
	done(text, (struct step){QD_VERB_GROUP_START, "web", NULL}, NULL);
	UNIT_TEXT(text, typed);
}

static size_t allocations;

static void *count_allocation(size_t bytes)
{
	allocations++;
	return malloc(bytes);
}

/* Jansson's allocations for a maintenance of each `step`th group, its end, and the removal of a node. */
static size_t work_for(const char *first, const char *others, int groups, int step)
{
	static char typed[TEXT_BYTES], text[TEXT_BYTES], shown[TEXT_BYTES];
	struct qd_yaml y = {.to = typed, .cap_bytes = sizeof(typed)};
	struct qd_yaml list = {.to = shown, .cap_bytes = sizeof(shown)};
	qd_yaml_add(&y, THREE "groups:\n");
	for (int i = 0; i < groups; i++)
		qd_yaml_add(&y, "  g%d: %s\n", i, i == 0 ? first : others);
	for (int i = 0; i < groups; i += step)
		qd_yaml_add(&list, "%c{\"name\": \"g%d%s\", \"node\": \"beta\"}", i == 0 ? '[' : ',', i,
			    strstr(first, "farm") != NULL ? "@beta" : "");
	qd_yaml_add(&list, "]");
	memcpy(text, typed, sizeof(text));
	allocations = 0;
	json_set_alloc_funcs(count_allocation, free);
	done(text, (struct step){QD_VERB_MAINTENANCE_ON, "beta", NULL}, shown);
	UNIT_OK(strstr(text, "maintenance") != NULL);
	done(text, (struct step){QD_VERB_MAINTENANCE_OFF, "beta", NULL}, NULL);
	UNIT_TEXT(text, typed);
	done(text, (struct step){QD_VERB_NODE_REMOVE, "c", NULL}, NULL);
	json_set_alloc_funcs(malloc, free);
	return allocations;
}

/* quorum-api answers nobody meanwhile. */
static void work_in_proportion(void)
{
	static const char *const kinds[][2] = {
		{"&g {script: /g, owners: [beta, c]}", "*g"},
		{"{script: /g, owners: &o [beta, c]}", "{script: /g, owners: *o}"},
		{"{mode: farm, script: /g, owners: [beta, c]}",
		 "{mode: farm, script: /g, owners: [beta, c]}"},
	};
	for (size_t i = 0; i < 2 * UNIT_COUNT(kinds); i++) {
		const char *const *kind = kinds[i / 2];
		const int step = 1 + (int)(i % 2);
		unit_case("%s, each %d", kind[0], step);
		UNIT_OK(work_for(kind[0], kind[1], 48, step) <= 4 * work_for(kind[0], kind[1], 12, step));
	}
}

/* In any order, and although it would not fit if it were written out. */
static void stop_and_start_many_aliases(void)
{
	enum { GROUPS = 199, STOPPED = 6 };
	static const char *const names[STOPPED] = {"g7", "g0", "g1", "g198", "g2", "g3"};
	static const size_t starts[STOPPED] = {2, 5, 1, 0, 4, 3};
	static char typed[TEXT_BYTES], text[TEXT_BYTES];
	struct qd_yaml y = {.to = typed, .cap_bytes = sizeof(typed)};
	qd_yaml_add(&y,
		    HEAD "groups:\n  g0: &g\n    resources:\n      r0: &r {script: /r, parameters: {p: v");
	for (int i = 1; i < (int)unit_runs(32); i++)
		qd_yaml_add(&y, ", p%d: v", i);
	qd_yaml_add(&y, "}}\n");
	for (int i = 1; i < 8; i++)
		qd_yaml_add(&y, "      r%d: *r\n", i);
	for (int i = 1; i < GROUPS; i++)
		qd_yaml_add(&y, "  g%d: *g\n", i);
	memcpy(text, typed, sizeof(text));
	for (size_t i = 0; i < STOPPED; i++)
		done(text,
		     (struct step){QD_VERB_GROUP_STOP, names[i],
				   i % 2 == 1 ? "{\"resource\": \"r0\"}" : NULL},
		     NULL);
	UNIT_OK(strlen(text) < 2 * strlen(typed));
	for (size_t i = 0; i < STOPPED; i++)
		done(text,
		     (struct step){QD_VERB_GROUP_START, names[starts[i]],
				   starts[i] % 2 == 1 ? "{\"resource\": \"r0\"}" : NULL},
		     NULL);
	UNIT_TEXT(text, typed);
}

static void name_the_reason(void)
{
	static const struct {
		struct step order;
		enum qd_result result;
		const char *why;
	} list[] = {
		{{QD_VERB_GROUP_STOP, "wep", NULL},
		 QD_RESULT_NOT_FOUND,
		 "there is no group \"wep\"; did you mean \"web\"?"},
		{{QD_VERB_GROUP_STOP, "cache@beta", NULL}, QD_RESULT_FAILED, "cache@beta is an instance"},
		{{QD_VERB_GROUP_STOP, "a b", NULL}, QD_RESULT_NOT_FOUND, "expected a name"},
		{{QD_VERB_GROUP_STOP, "web", "{\"resource\": \"\"}"},
		 QD_RESULT_NOT_FOUND,
		 "there is no resource"},
		{{QD_VERB_GROUP_STOP, "web", "{\"resourse\": \"ip\"}"},
		 QD_RESULT_USAGE,
		 "resourse: unknown key"},
		{{QD_VERB_GROUP_STOP, "web", "{\"resource\": 1}"},
		 QD_RESULT_USAGE,
		 "resource: expected a string, found a whole number"},
		{{QD_VERB_GROUP_STOP, "web", "[]"}, QD_RESULT_USAGE, "expected a JSON map"},
		{{QD_VERB_GROUP_OWNERS, "web", "{\"owners\": []}"},
		 QD_RESULT_USAGE,
		 "owners: expected a node"},
		{{QD_VERB_GROUP_OWNERS, "web", "{\"owners\": [\"alpha\"]}"},
		 QD_RESULT_INVALID,
		 "preferred owner beta is not a possible owner"},
		{{QD_VERB_GROUP_ADD, "cache", "{\"group\": {}}"},
		 QD_RESULT_REFUSED,
		 "there is a group cache already"},
		{{QD_VERB_GROUP_ADD, "x", "{\"group\": {\"scrip\": \"/x\"}}"},
		 QD_RESULT_INVALID,
		 "groups.x: unknown key"},
		{{QD_VERB_NODE_ADD, "x", "{\"id\": 65, \"addresses\": []}"},
		 QD_RESULT_USAGE,
		 "id: expected 1 to 64"},
		{{QD_VERB_NODE_ADD, "x", "{\"id\": 5}"},
		 QD_RESULT_USAGE,
		 "addresses: expected a list of strings, found nothing"},
		{{QD_VERB_QUORUM_SET, "", "{\"model\": \"a\\ncluster: b\"}"},
		 QD_RESULT_INVALID,
		 "quorum.model: expected"},
		{{QD_VERB_SCRIPT_REMOVE, "", "{\"names\": [\"none\"]}"},
		 QD_RESULT_NOT_FOUND,
		 "there is no script \"none\""},
	};
	static char text[TEXT_BYTES];
	for (size_t i = 0; i < UNIT_COUNT(list); i++) {
		unit_case("%s", list[i].why);
		memcpy(text, TYPED, sizeof(TYPED));
		UNIT_EQUAL(order(text, list[i].order, NULL), list[i].result);
		if (strstr(why, list[i].why) == NULL)
			UNIT_TEXT(why, list[i].why);
	}
}

#define CHECKED(ip)                                                                                          \
	"cluster: demo\nnodes: {alpha: {id: 1, addresses: [10.0.0.1]}}\ngroups:\n  web:\n"                   \
	"    type: ocf:quorumd:address\n    parameters: {ip: " ip "}\n"                                      \
	"    check_tcp: [\"" ip ":80\", \"10.0.0.70:80\"]\n    check_http:\n"                                \
	"    - \"http://user:secret@" ip ":8080/\"\n    - \"http://" ip "?to=a@b\"\n"                        \
	"    - \"http://10.0.0.7:secret@proxy/\"\n    - \"http://proxy/a@10.0.0.7/\"\n"

static void follow_an_address(void)
{
	static char text[TEXT_BYTES] = CHECKED("10.0.0.7");
	const struct step set = {QD_VERB_RESOURCE_SET, "web",
				 "{\"resource\": \"web\", \"settings\": {\"ip\": \"10.0.0.8\"}}"};
	UNIT_EQUAL(order(text, set, NULL), QD_RESULT_DONE);
	UNIT_TEXT(text, CHECKED("10.0.0.8"));
}

static const struct unit_test TESTS[] = {
	{"the host of a check follows a changed address", follow_an_address},
	{"a refusal names its reason", name_the_reason},
	{"start, stop, pause, drain and maintenance change one line", steer},
	{"owners, nodes, votes, networks, scripts and new groups change their own lines", configure},
	{"a node that goes is no owner any more", remove_a_node},
	{"of those that share an anchor only the one changes", change_one_of_those_that_share},
	{"maintenance changes a line of each group on the node", maintain_several},
	{"JSON stays JSON", write_json},
	{"a text without a last line break keeps its meaning", keep_the_end},
	{"a key that was typed stays", keep_what_was_typed},
	{"a key that was typed stays in all that share it", keep_what_was_typed_and_is_shared},
	{"a copy of what is shared keeps its quotes", keep_the_quotes_of_a_copy},
	{"comments in a list, above a last key and beside a script stay", keep_the_comments_around},
	{"a new line ends as the one before it", keep_mixed_line_breaks},
	{"the work grows as the number of groups, not as its square", work_in_proportion},
	{"many aliases come together again", stop_and_start_many_aliases},
};

int main(void)
{
	return unit_run("t_order_text", TESTS, UNIT_COUNT(TESTS));
}
