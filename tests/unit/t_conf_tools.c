/* SPDX-License-Identifier: Apache-2.0 */
/* YAML as tools write it means what the plain form means, also after an order; a stored text keeps its meaning. */
#include "unit.h"

#include "conf/group_write.h"
#include "conf/groups.h"
#include "order/draft.h"

#define HEAD "cluster: d\nnodes: {a: {id: 1, addresses: [10.0.0.1]}, b: {id: 2, addresses: [10.0.0.2]}}\n"
#define GROUPS(text) HEAD "groups:\n" text "\n"
#define ONE(keys) GROUPS("  g: {command: /c, " keys "}")

enum { TEXT_BYTES = 4096 };

static struct qd_conf conf;
static struct qd_conf_messages messages;
static char rewritten[TEXT_BYTES]; /* by the last call of normalized() */

static struct qd_conf_text text_of(const char *text)
{
	return (struct qd_conf_text){"f", text, strlen(text)};
}

static const char *normalized(const char *text, enum qd_conf_source source)
{
	const struct qd_conf_text in = text_of(text);
	size_t len = 0;
	char *made = qd_conf_normalize(&in, source, &len);
	(void)snprintf(rewritten, sizeof(rewritten), "%s", made != NULL ? made : "");
	free(made);
	return rewritten;
}

static uint64_t meaning(const char *text, char to[TEXT_BYTES])
{
	const struct qd_conf_text in = text_of(text);
	struct qd_table *groups = NULL;
	to[0] = '\0';
	if (qd_conf_parse_cluster(&in, &conf, &messages) == 0 &&
	    qd_conf_groups(&in, &conf, &groups, &messages) == 0)
		to[qd_cluster_conf_write(&(struct qd_conf_full){&conf, groups}, to, TEXT_BYTES)] = '\0';
	UNIT_TEXT(messages.text[0], "");
	free(groups);
	return conf.groups_digest;
}

static void means(const char *text, const char *plain)
{
	char a[TEXT_BYTES], b[TEXT_BYTES];
	unit_case("%s", plain + strlen(HEAD));
	const uint64_t digest = meaning(normalized(text, QD_CONF_SUBMITTED), a);
	UNIT_EQUAL(meaning(plain, b) == digest, true);
	UNIT_TEXT(a, b);
}

static void refuses(const char *text, const char *words)
{
	const struct qd_conf_text in = text_of(normalized(text, QD_CONF_SUBMITTED));
	UNIT_EQUAL(qd_conf_parse_cluster(&in, &conf, &messages) != 0, true);
	if (strstr(messages.text[0], words) == NULL)
		UNIT_TEXT(messages.text[0], words);
}

static void refuse_mistakes(void)
{
	refuses("cluster:", "f:1:10: cluster: expected a name");
	refuses(HEAD "tims: null", "f:3:1: tims: unknown key");
	refuses(ONE("usr: ~"), "unknown key \"usr\"");
	refuses(ONE("user: ~, user: x"), "on line 4 already");
	refuses(GROUPS("  g:"), "groups.g: expected `script");
	refuses(ONE("<<: x"), "f:4:20: <<: expected a map");
	refuses(ONE("<<: {}, <<: {}"), "found a second");
	refuses(ONE("<<: {user: a}, user: b, user: c"), "already");
	refuses(GROUPS("  g: &g {<<: *g}"), "merges itself");
	refuses(HEAD "defaults: {on_quorum_loss: suspend}", "f:3:12: defaults.on_quorum_loss: expected");
	refuses(HEAD "defaults: {stop_timeout: 5}", "defaults.stop_timeout: expected a duration");
}

static void warn_if_stored(void)
{
	static const char *const cases[][2] = {
		{ONE("check_tcp: '10.0.0.256:80'"),
		 "check_tcp: expected an IP address or a host name, found \"10.0.0.256\""},
		{ONE("check_tcp: '[fd00:::1]:80'"), "found \"fd00:::1\""},
		{ONE("check_ping: 10.0.1"), "check_ping: expected an IP"},
		{ONE("check_http: 'http://u:p@a..b/'"), "found \"a..b\""},
		{ONE("check_http: 'http://a:80800/'"), "expected a port"},
		{HEAD "witness: {addresses: [10.0.0.300]}", "witness.addresses: expected an IP"},
		{HEAD "quorum_disk: {paths: ['iscsi://1.2.3/iqn.a/0']}", "quorum_disk.paths: expected an IP"},
		{GROUPS("  g: {type: 'ocf:heartbeat:IPaddr2', parameters: {ip: 1.2.3.999}}"),
		 "ip: expected an IP"},
		{GROUPS("  g: {type: 'ocf:quorumd:address', parameters: {ip: 224.0.0.1}}"), "unicast"},
		{GROUPS("  ..: {command: /c}"), "part of a URL"},
		{GROUPS("  g: {resources: {.: {command: /c}}}"), "part of a URL"},
	};
	for (size_t i = 0; i < UNIT_COUNT(cases); i++) {
		const struct qd_conf_text in = text_of(cases[i][0]);
		refuses(cases[i][0], cases[i][1]);
		UNIT_EQUAL(qd_conf_parse_agreed(&in, &conf, &messages), 0);
		UNIT_EQUAL(strstr(messages.warning[0], cases[i][1]) != NULL, true);
	}
	const struct qd_conf_text own = text_of("node: a\napi: {mode: 432}");
	UNIT_EQUAL(qd_conf_parse_own(&own, &conf, &messages), 0);
	UNIT_EQUAL(conf.api_mode, 0430);
}

static void rewrite(void)
{
	static const char *const cases[][3] = {
		{"ä: ~ # ö\r\nb:\r\nc: &c\r\n", "ä: {} # ö\r\nb: {}\r\nc: &c {}\r\n",
		 "ä: \"~\" # ö\r\nb: \"\"\r\nc: &c \"\"\r\n"},
		{"{\"a\":null, b: , c: !!null ''}", "{\"a\":{}, b: {} , c: {}}",
		 "{\"a\":\"null\", b: \"\" , c: \"\"}"},
		{"a:\n b: >\n  x\n  y\n\n c: 1", "a:\n b: >-\n  x\n  y\n\n c: 1",
		 "a:\n b: \"x y\\n\"\n c: 1"},
		{"\xef\xbb\xbfx: ~", "\xef\xbb\xbfx: {}", "\xef\xbb\xbfx: \"~\""},
		{"null: [null]\na: 'null'\nb: !!str ~\nc: >+\n x\nd: |\n e: ~\n", NULL, NULL},
		{"a: ~\nb: [", NULL, NULL},
		{"a: &x #\xc2\x85 >\n  y>", "a: &x #\xc2\x85 >-\n  y>", "a: &x #\xc2\x85 \"y>\"\n"},
		{"a: &x #\u2028 >\n  y>", "a: &x #\u2028 >-\n  y>", "a: &x #\u2028 \"y>\"\n"},
		{"? a: {}\nb: 1", NULL, NULL},
		{"? a:\nb: 1", "? a: {}\nb: 1", "? a: \"\"\nb: 1"},
		{"[a]:\n{b: []}:", "[a]: {}\n{b: []}: {}", "[a]: \"\"\n{b: []}: \"\""},
	};
	for (size_t i = 0; i < UNIT_COUNT(cases); i++) {
		UNIT_TEXT(normalized(cases[i][0], QD_CONF_SUBMITTED), cases[i][cases[i][1] != NULL ? 1 : 0]);
		UNIT_TEXT(normalized(cases[i][0], QD_CONF_STORED), cases[i][cases[i][2] != NULL ? 2 : 0]);
	}
	means(ONE("environment: {A: 'null'}"), ONE("environment: {A: null}")); /* the second is stored */
}

static void read_forms(void)
{
	char text[TEXT_BYTES];
	means(HEAD "groups:\nscripts: ~\ntimes: {renew: null}\nwitness: {}\ndefaults: {output: ~}\n", HEAD);
	means(ONE("after: ~, owners: {}, resources: ~, parameters: {A: ~}, limits: {core: ~}, on_failure: "
		  "{1: ~}"),
	      ONE(""));
	means(GROUPS("  g:\n    command: >\n      /c\n      -x"), GROUPS("  g: {command: [/c, -x]}"));
	means(GROUPS("  g: {command: \"/c -x\\n\"}"), GROUPS("  g: {command: [/c, -x]}"));
	means(ONE("group: ~, <<: [{<<: {user: a}}, {user: b, group: b, command: /b}]"), ONE("user: a"));
	(void)meaning(HEAD "times: {renew: {}}", text);
	UNIT_TEXT(qd_conf_newer_key(&conf), "null, {} or <<");
}

static void note(void *context, const char *key, const char *old, const char *fresh)
{
	qd_yaml_add(context, "%s=%s%s ", key, old, fresh);
}

static void apply_defaults(void)
{
	char a[TEXT_BYTES], b[TEXT_BYTES];
	struct qd_table *groups = NULL;
	const struct qd_conf_text in =
		text_of(ONE("stop_timeout: 3m") "defaults: {stop_timeout: 9s, output: none}");
	const uint64_t digest = meaning(ONE("output: none"), a);
	UNIT_EQUAL(meaning(in.text, a) == digest, true);
	UNIT_EQUAL(meaning(a, b) == digest, true);
	UNIT_EQUAL(strstr(b, "defaults:\n  stop_timeout: 9s\n  output: none\n") != NULL, true);
	UNIT_EQUAL(qd_conf_groups(&in, &conf, &groups, &messages), 0);
	qd_resource_settings(&(struct qd_conf_full){&conf, groups}, "g", "g", note,
			     &(struct qd_yaml){.to = a, .cap_bytes = sizeof(a)});
	UNIT_EQUAL(strstr(a, "output=none") != NULL, true);
	free(groups);
}

/* `body` is taken over. */
static void orders(const char *text, enum qd_verb verb, const char *name, json_t *body, const char *plain)
{
	struct qd_draft *d = calloc(1, sizeof(*d));
	if (d == NULL)
		exit(EXIT_FAILURE);
	d->verb = verb;
	d->name = name;
	d->body = body;
	if (qd_draft_make(d, text, strlen(text))) {
		means(d->splice.text, plain);
		UNIT_TEXT(normalized(d->splice.text, QD_CONF_SUBMITTED), d->splice.text);
	} else {
		UNIT_TEXT(d->why, plain);
	}
	json_decref(body);
	qd_draft_free(d);
}

static json_t *setting(const char *resource, const char *key, const char *value)
{
	return json_pack("{s:s,s:{s:s?}}", "resource", resource, "settings", key, value);
}

#define KEYS "command: /c, environment: {A: 1, B: 2}"
#define TWO(g, h) GROUPS("  g: {" g "}\n  h: {" h "}")

static void edit_merged(void)
{
	static const char text[] = GROUPS("  g: &g {" KEYS "}\n  h:\n    <<: *g");
	orders(text, QD_VERB_GROUP_STOP, "g", json_object(), TWO(KEYS ", wanted: offline", KEYS));
	orders(text, QD_VERB_GROUP_STOP, "h", json_object(), TWO(KEYS, KEYS ", wanted: offline"));
	orders(text, QD_VERB_GROUP_REMOVE, "g", json_object(), GROUPS("  h: {" KEYS "}"));
	orders(text, QD_VERB_RESOURCE_SET, "h", setting("h", "environment.A", "null"),
	       TWO(KEYS, "command: /c, environment: {A: 'null', B: 2}"));
	orders(text, QD_VERB_RESOURCE_SET, "h", setting("h", "environment.A", NULL),
	       TWO(KEYS, "command: /c, environment: {B: 2}"));
	orders(text, QD_VERB_RESOURCE_SET, "h", setting("h", "environment", NULL), TWO(KEYS, "command: /c"));
	orders(text, QD_VERB_RESOURCE_ADD, "h", setting("r", "command", "/r"),
	       TWO(KEYS, "resources: {h: {" KEYS "}, r: {command: /r}}"));
	orders(ONE("<<: {wanted: offline}"), QD_VERB_GROUP_START, "g", json_object(), ONE(""));
	orders(TWO(KEYS ", <<: &o {preferred_owners: b}", KEYS ", <<: *o, owners: {}"), QD_VERB_NODE_REMOVE,
	       "b", json_object(),
	       "cluster: d\nnodes: {a: {id: 1, addresses: [10.0.0.1]}}\ngroups: {g: {" KEYS "}, h: {" KEYS
	       "}}");
}

static void edit_unset(void)
{
	static const char text[] = ONE("wanted: {}, resources: {}, environment: {}");
	orders(text, QD_VERB_GROUP_STOP, "g", json_object(), ONE("wanted: offline"));
	orders(text, QD_VERB_RESOURCE_SET, "g", setting("g", "environment.A", "1"),
	       ONE("environment: {A: 1}"));
	orders(text, QD_VERB_RESOURCE_ADD, "g", setting("r", "command", "/r"),
	       GROUPS("  g: {resources: {g: {command: /c}, r: {command: /r}}}"));
	orders(HEAD "groups: {}\n", QD_VERB_GROUP_ADD, "g",
	       json_pack("{s:{s:s,s:n}}", "group", "command", "/c", "user"), ONE(""));
	for (int keeps = 0; keeps < 2; keeps++)
		orders(ONE("wanted: offline"), QD_VERB_CONFIG_APPLY, "",
		       json_pack("{s:s,s:b}", "text", ONE("wanted: ~, user: null"), "keep_state", keeps),
		       keeps != 0 ? ONE("wanted: offline") : ONE(""));
}

static const struct unit_test TESTS[] = {
	{"nulls and merge keys hide no mistake", refuse_mistakes},
	{"unusable names and addresses are refused, and are warnings once stored", warn_if_stored},
	{"only nulls and folded scalars are rewritten", rewrite},
	{"nulls, folded scalars and merge keys mean what the plain form means", read_forms},
	{"defaults apply, are written and are shown", apply_defaults},
	{"an order changes only one of the groups that share keys", edit_merged},
	{"an order takes {} for an absent key", edit_unset},
};

int main(void)
{
	return unit_run("t_conf_tools", TESTS, UNIT_COUNT(TESTS));
}
