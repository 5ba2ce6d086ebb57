/* SPDX-License-Identifier: Apache-2.0 */
/* Groups as text: written anew they are the same, and what differs is named by key. */
#include "unit.h"

#include "conf/cluster_conf.h"
#include "conf/groups.h"
#include "conf/check/permissions.h"
#include "store/start.h"
#include "quorumd/errors.h"

#include <sys/stat.h>

#define HEAD                                                                                                 \
	"cluster: demo\nnodes:\n  alpha: {id: 1, addresses: [\"10.0.0.1\"]}\n"                               \
	"  beta: {id: 2, addresses: [\"10.0.0.2\"]}\n  gamma: {id: 5, addresses: [\"10.0.0.5\"]}\n"

/* One configuration with its groups. */
struct side {
	struct qd_conf conf;
	struct qd_table *groups;
	struct qd_conf_full full;
};

static struct side a, b;
static struct qd_conf_messages messages;

static bool take(struct side *s, const char *body, size_t len_bytes)
{
	const struct qd_conf_text text = {"b", body, len_bytes};
	free(s->groups);
	s->groups = NULL;
	int rc = qd_conf_parse_cluster(&text, &s->conf, &messages);
	if (rc == 0)
		rc = qd_conf_groups(&text, &s->conf, &s->groups, &messages);
	s->full = (struct qd_conf_full){&s->conf, s->groups};
	if (!UNIT_EQUAL(-rc, 0))
		(void)printf("%s\n%.*s\n", messages.text[0], (int)len_bytes, body);
	return rc == 0;
}

static void take_text(struct side *s, const char *groups)
{
	char body[4096];
	(void)snprintf(body, sizeof(body), "%s%s", HEAD, groups);
	if (!take(s, body, strlen(body)))
		exit(EXIT_FAILURE);
}

static void writes(const char *groups, const char *expected)
{
	char text[4096];
	unit_case("%.100s", groups);
	take_text(&a, groups);
	const size_t len = qd_cluster_conf_write(&a.full, text, sizeof(text));
	UNIT_OK(len > strlen(HEAD));
	text[len] = '\0';
	UNIT_TEXT(text + strlen(HEAD), expected);
	/* and reads it as the same */
	(void)take(&b, text, len);
	UNIT_EQUAL(b.conf.groups_digest, a.conf.groups_digest);
}

static void writes_what_is_not_usual(void)
{
	writes("groups: {db: {script: /d, start_timeout: 180s, needs: [], parameters: {}}}\n",
	       "groups:\n  db:\n    script: \"/d\"\n");
	writes("groups: {db: {script: '/d \"e\"', owners: [5, alpha], preferred_owners: [5, 1], wanted: "
	       "offline, "
	       "failback: 9-5, maintenance: 1, retry_period: 120m, parameters: {ip: 10.0.0.7, text: "
	       "\"a\\tb\\n\\u2028\\\\\"}, "
	       "start_timeout: "
	       "1500ms, stop_timeout: 24h, check_timeout: 10ms, looks_alive_interval: 0s, is_alive_interval: "
	       "0s, "
	       "slow_checks: 2, restart_action: restart, restart_threshold: 0, restart_period: 1s, "
	       "restart_delay: "
	       "0ms}}\n",
	       "groups:\n  db:\n    owners: [alpha, gamma]\n    preferred_owners: [gamma, alpha]\n    "
	       "wanted: "
	       "offline\n    failback: 9-5\n    maintenance: alpha\n    retry_period: 2h\n    script: \"/d "
	       "\\\"e\\\"\"\n    "
	       "parameters:\n      ip: "
	       "\"10.0.0.7\"\n      text: \"a\\u0009b\\n\\u2028\\\\\"\n    start_timeout: 1500ms\n    "
	       "stop_timeout: 24h\n    check_timeout: 10ms\n    looks_alive_interval: 0s\n    "
	       "is_alive_interval: 0s\n    slow_checks: 2\n    restart_action: restart\n    "
	       "restart_threshold: "
	       "0\n    restart_period: 1s\n    restart_delay: 0s\n");
	writes("groups: {web: {resources: {s: {script: /s, needs: [b, a]}, a: {script: /a}, b: {script: "
	       "/b}}}, db: "
	       "{resources: {db: {script: /d}}}}\n",
	       "groups:\n  web:\n    resources:\n      s:\n        script: \"/s\"\n        needs: [a, b]\n   "
	       "   "
	       "a:\n        script: \"/a\"\n      b:\n        script: \"/b\"\n  db:\n    script: \"/d\"\n");
}

static void writes_relations(void)
{
	writes("groups: {a: {script: /a, priority: 3000, apart: [d, b]}, b: {script: /b, priority: 7, after: "
	       "d}, d: "
	       "{script: /d, priority: medium, together: b}}\n",
	       "groups:\n  a:\n    priority: high\n    apart: [b, d]\n    script: \"/a\"\n  b:\n    "
	       "priority: 7\n    after: [d]\n    script: \"/b\"\n  d:\n    together: [b]\n    script: "
	       "\"/d\"\n");
}

static void writes_classes_and_seeds(void)
{
	writes("groups: {a: {script: /a, anti_affinity_class_names: [y, x], random_seed: 4294967295}, b: "
	       "{script: /b, anti_affinity_class_names: []}}\n",
	       "groups:\n  a:\n    random_seed: 4294967295\n    anti_affinity_class_names: [\"y\", \"x\"]\n  "
	       "  script: \"/a\"\n  b:\n    script: \"/b\"\n");
	unit_case("each of them is a change, and without them the digest is the one that nodes know");
	take_text(&a, "groups: {a: {script: /a}}\n");
	UNIT_EQUAL(a.conf.groups_digest, UINT64_C(0xd4fe4f98dbe0abaa));
	take_text(&b, "groups: {a: {script: /a, max_tasks: 1}}\n");
	UNIT_OK(a.conf.groups_digest != b.conf.groups_digest);
	take_text(&b, "groups: {a: {script: /a, on_quorum_loss: stop}}\n");
	UNIT_OK(a.conf.groups_digest != b.conf.groups_digest);
	take_text(&b, "groups: {a: {script: /a, random_seed: 1}}\n");
	UNIT_OK(a.conf.groups_digest != b.conf.groups_digest);
	take_text(&b, "groups: {a: {script: /a, anti_affinity_class_names: x}}\n");
	UNIT_OK(a.conf.groups_digest != b.conf.groups_digest);
}

static void writes_commands(void)
{
	writes("groups: {a: {command: /bin/a -x 7, stop_signal: INT, at_least: 2}, b: {type: process, "
	       "command: "
	       "[/b, 'c d', '']}}\n",
	       "groups:\n  a:\n    command: [\"/bin/a\", \"-x\", \"7\"]\n    stop_signal: INT\n    at_least: "
	       "2\n"
	       "  b:\n    command: [\"/b\", \"c d\", \"\"]\n");
}

static void writes_hooks(void)
{
	writes("groups: {a: {type: hooks, script: /a}, b: {type: hooks:shop}}\n",
	       "groups:\n  a:\n    type: hooks\n    script: \"/a\"\n  b:\n    type: hooks\n"
	       "    script: \"/etc/quorumd/types/shop\"\n");
}

static void writes_checks(void)
{
	writes("groups: {a: {script: /a, check_file: /b, check_file_age: 5s, check_http: [http://c/d], "
	       "check_tcp: "
	       "['[::1]:80', 'e:81']}}\n",
	       "groups:\n  a:\n    script: \"/a\"\n    check_tcp: [\"[::1]:80\", \"e:81\"]\n"
	       "    check_http: [\"http://c/d\"]\n    check_file: [\"/b\"]\n    check_file_age: 5s\n");
	writes("groups: {a: {script: /a, output: none, terminate_timeout: 5m, check_ping: '::1', "
	       "on_failure: {99: stop, check_ping: wait, 6: move, start: restart}}}\n",
	       "groups:\n  a:\n    script: \"/a\"\n    terminate_timeout: 5m\n    check_ping: [\"::1\"]\n"
	       "    on_failure: {start: restart, check_ping: wait, 6: move, 99: stop}\n    output: none\n");
}

/* Where a resource alone is offline, the word does not become the group's. */
static void writes_what_is_stopped_by_hand(void)
{
	writes("groups: {a: {resources: {b: {script: /b, wanted: online}, c: {script: /c, wanted: "
	       "offline}}}}\n",
	       "groups:\n  a:\n    resources:\n      b:\n        script: \"/b\"\n      c:\n        script: "
	       "\"/c\"\n        wanted: offline\n");
	writes("groups: {a: {resources: {a: {script: /a, wanted: offline}}}}\n",
	       "groups:\n  a:\n    resources:\n      a:\n        script: \"/a\"\n        wanted: offline\n");
}

static void writes_units(void)
{
	writes("groups: {a: {type: systemd:a.b}, b: {type: systemd:c@1.socket}, d: {type: "
	       "ocf:heartbeat:IPaddr2, check_depth: 10, parameters: {ip: 10.0.0.7}}}\n",
	       "groups:\n  a:\n    type: systemd:a.b.service\n  b:\n    type: systemd:c@1.socket\n"
	       "  d:\n    type: ocf:heartbeat:IPaddr2\n    parameters:\n      ip: \"10.0.0.7\"\n    "
	       "check_depth: 10\n");
}

/* The file keeps its words where it can be cut by lines; in braces it is written anew. */
static void are_a_part_of_the_body(void)
{
	static const struct {
		const char *whole;
		const char *end;
		bool verbatim;
	} cases[] = {
		{"node: alpha\n" HEAD "key_file: /k\ngroups:\n  # one\n  db: {script: /d} # d\n",
		 "groups:\n  # one\n  db: {script: /d} # d\n", true},
		{"{cluster: demo, node: alpha, key_file: /k, nodes: {alpha: {id: 1, addresses: [10.0.0.1]}}, "
		 "groups: "
		 "{db: {script: /d, owners: alpha}}}\n",
		 "groups:\n  db:\n    owners: [alpha]\n    script: \"/d\"\n", false},
	};
	for (size_t i = 0; i < UNIT_COUNT(cases); i++) {
		const struct qd_conf_text text = {"f", cases[i].whole, strlen(cases[i].whole)};
		const size_t len = strlen(cases[i].end);
		struct qd_cluster_conf body;
		UNIT_EQUAL(qd_cluster_conf_split(&text, &body, &messages), 0);
		UNIT_EQUAL(body.verbatim, cases[i].verbatim);
		UNIT_OK(body.len_bytes > len);
		UNIT_BYTES(body.text + body.len_bytes - len, cases[i].end, len);
		free(body.text);
	}
}

static void are_in_the_file_of_another_node(void)
{
	static struct qd_conf own;
	static const char mine[] = "node: alpha\nkey_file: /k\n";
	char text[4096];
	const struct qd_conf_text like = {"f", mine, strlen(mine)};
	UNIT_EQUAL(qd_conf_parse_own(&like, &own, &messages), 0);
	take_text(&a, "groups: {db: {script: /d}}\n");
	const size_t len = qd_conf_file_write(&a.full, &own, 5, text, sizeof(text));
	UNIT_EQUAL(qd_conf_parse("g", text, len, &b.conf, &messages), 0);
	UNIT_EQUAL(b.conf.node_id, 5);
	UNIT_EQUAL(b.conf.groups_digest, a.conf.groups_digest);
}

/* As quorumd has them when it starts: with the body that was kept, or cut out of the file; or without any. */
static void are_those_of_the_start(void)
{
	static char body[] = HEAD "groups: {db: {script: /d}}\n";
	struct qd_conf_origin origin = {.stored = true, .body = {.text = body, .len_bytes = strlen(body)}};
	struct qd_table *groups = NULL;
	take_text(&a, "groups: {db: {script: /d}}\n");
	UNIT_EQUAL(qd_conf_start_groups(&origin, &a.conf, &groups, &messages), 0);
	UNIT_EQUAL(groups->bytes, a.groups->bytes);
	UNIT_BYTES(groups, a.groups, groups->bytes);
	free(groups);
	origin = (struct qd_conf_origin){0};
	take_text(&a, "");
	UNIT_EQUAL(qd_conf_start_groups(&origin, &a.conf, &groups, &messages), 0);
	UNIT_EQUAL(groups->group_count, 0);
	free(groups);
}

/* ------------------------------------------------ differences */

struct said {
	char text[4096];
	size_t len;
};

static void note(void *context, const char *key, const char *old, const char *fresh)
{
	struct said *s = context;
	s->len += (size_t)snprintf(s->text + s->len, sizeof(s->text) - s->len, "%s: %s -> %s\n", key, old,
				   fresh);
}

static void differ(const char *old, const char *fresh, const char *expected)
{
	static struct qd_conf_changes changes;
	struct said said = {.len = 0};
	unit_case("%.100s", fresh);
	/* Else their defaults would change with the first group. */
	static const char DELAYS[] = "heartbeat: {same_subnet_delay: 1s, cross_subnet_delay: 1s}\n";
	char text[1024];
	(void)snprintf(text, sizeof text, "%s%s", DELAYS, old);
	take_text(&a, text);
	(void)snprintf(text, sizeof text, "%s%s", DELAYS, fresh);
	take_text(&b, text);
	const uint32_t count = qd_cluster_conf_compare(&a.full, &b.full, note, &said);
	UNIT_TEXT(said.text, expected);
	qd_conf_diff(&a.conf, &b.conf, &changes);
	UNIT_EQUAL(changes.count, count > 0 ? 1 : 0);
	if (count == 0)
		return;
	UNIT_TEXT(changes.list[0].key, "groups");
	UNIT_OK(changes.list[0].live);
	qd_conf_apply_live(&a.conf, &b.conf);
	UNIT_EQUAL(a.conf.has_groups, b.conf.has_groups);
	qd_conf_diff(&a.conf, &b.conf, &changes);
	UNIT_EQUAL(changes.count, 0);
}

static void are_compared_key_by_key(void)
{
	differ("groups: {db: {script: /d, owners: [1, 2]}}\n",
	       "# c\n\ngroups:\n  db:\n    owners: [beta, alpha]\n    script: /d\n", "");
	differ("", "groups: {db: {script: /d, wanted: online, parameters: {a: 1}}}\n",
	       "groups.db.script:  -> \"/d\"\ngroups.db.parameters.a:  -> 1\n");
	differ("groups: {db: {script: /d, wanted: offline}}\n", "",
	       "groups.db.wanted: offline -> \ngroups.db.script: \"/d\" -> \n");
	differ("groups: {db: {script: /d, parameters: {a: 1, b: 2}}}\n",
	       "groups: {db: {script: /e, owners: 1, retry_period: 5m, restart_action: none, parameters: {b: "
	       "3, c: "
	       "4}}}\n",
	       "groups.db.owners: all -> [alpha]\ngroups.db.retry_period: 1h -> 5m\n"
	       "groups.db.script: \"/d\" -> \"/e\"\ngroups.db.restart_action: move -> none\n"
	       "groups.db.parameters.a: 1 -> \ngroups.db.parameters.b: 2 -> 3\ngroups.db.parameters.c:  -> "
	       "4\n");
	differ("groups: {w: {resources: {a: {script: /a}, b: {script: /b, needs: a}}}, x: {script: /x}}\n",
	       "groups: {w: {resources: {c: {script: /c}, b: {script: /b, needs: c}}}, x: {script: /x}}\n",
	       "groups.w.resources.a.script: \"/a\" -> \ngroups.w.resources.b.needs: [a] -> [c]\n"
	       "groups.w.resources.c.script:  -> \"/c\"\n");
}

static void run_scripts_that_only_root_writes(void)
{
	char path[QD_GROUP_PATH_MAX];
	char file[] = "/tmp/t_conf_groups_XXXXXX";
	char groups[256];
	const int fd = mkstemp(file);
	UNIT_OK(fd >= 0 && fchmod(fd, 0777) == 0);
	(void)close(fd);
	(void)snprintf(groups, sizeof(groups),
		       "groups: {x: {script: /bin/true}, w: {resources: {a: {script: /bin/true}, b: {script: "
		       "%s}}}}\n",
		       file);
	take_text(&a, groups);
	qd_conf_groups_path(a.groups, 0, path);
	UNIT_TEXT(path, "groups.x");
	qd_conf_groups_path(a.groups, 2, path);
	UNIT_TEXT(path, "groups.w.resources.b");
	messages = (struct qd_conf_messages){0};
	UNIT_EQUAL(-qd_conf_check_scripts("f", a.groups, &messages), QD_ERR_CONFIG);
	UNIT_EQUAL(messages.count, 1);
	UNIT_OK(strstr(messages.text[0], "f: groups.w.resources.b.script: ") == messages.text[0]);
	(void)unlink(file);
}

/* ------------------------------------------------ any */

static size_t add(char *to, size_t cap, size_t at, const char *text)
{
	return at + (size_t)snprintf(to + at, cap - at, "%s", text);
}

/* Groups of any shape, from a seed. */
static void make_groups(uint64_t *seed, char *to, size_t cap)
{
	static const char *const group_keys[] = {", owners: [1, gamma]", ", wanted: offline",
						 ", retry_period: 90s",
						 ", owners: beta, preferred_owners: [beta]"};
	static const char *const keys[] = {
		", start_timeout: 7s",	  ", restart_action: none",
		", restart_threshold: 9", ", parameters: {a: 'x y', B_1: \"\\\"\\n\"}",
		", type: script",	  ", looks_alive_interval: 0s"};
	size_t at = add(to, cap, 0, HEAD "groups:\n");
	const int count = 1 + (int)(unit_random(seed) % 5);
	for (int i = 0; i < count; i++) {
		char part[64];
		(void)snprintf(part, sizeof(part), "  g%d: {", i);
		at = add(to, cap, at, part);
		const int resources = (int)(unit_random(seed) % 5);
		if (resources == 0)
			at = add(to, cap, at, "script: /g");
		else
			at = add(to, cap, at, "resources: {");
		for (int k = 0; k < resources; k++) {
			(void)snprintf(part, sizeof(part), "r%d: {script: /%d", k, k);
			at = add(to, cap, at, part);
			if (k > 0 && unit_random(seed) % 2 == 0) {
				(void)snprintf(part, sizeof(part), ", needs: r%d",
					       (int)(unit_random(seed) % (uint64_t)k));
				at = add(to, cap, at, part);
			}
			at = add(to, cap, at,
				 unit_random(seed) % 2 == 0 ? ""
							    : keys[unit_random(seed) % UNIT_COUNT(keys)]);
			at = add(to, cap, at, k + 1 < resources ? "}, " : "}}");
		}
		at = add(to, cap, at,
			 unit_random(seed) % 2 == 0 ? ""
						    : group_keys[unit_random(seed) % UNIT_COUNT(group_keys)]);
		at = add(to, cap, at, "}\n");
	}
}

static void go_round(void)
{
	static char text[8192], canon[8192], twice[8192];
	for (uint64_t n = 1; n <= unit_runs(2000); n++) {
		uint64_t seed = n;
		struct said said = {.len = 0};
		unit_case("seed %" PRIu64, n);
		make_groups(&seed, text, sizeof(text));
		if (!take(&a, text, strlen(text)))
			return;
		const size_t len = qd_cluster_conf_write(&a.full, canon, sizeof(canon));
		if (!take(&b, canon, len))
			return;
		UNIT_EQUAL(a.conf.groups_digest, b.conf.groups_digest);
		UNIT_EQUAL(qd_cluster_conf_compare(&a.full, &b.full, note, &said), 0);
		UNIT_EQUAL(qd_cluster_conf_write(&b.full, twice, sizeof(twice)), len);
		UNIT_BYTES(twice, canon, len);
	}
}

static const struct unit_test TESTS[] = {
	{"classes and seeds are written", writes_classes_and_seeds},
	{"what is not usual is written", writes_what_is_not_usual},
	{"a command is written as a list of words", writes_commands},
	{"what groups are to each other", writes_relations},
	{"a unit is written with its suffix", writes_units},
	{"checks are written as lists", writes_checks},
	{"a resource that is stopped by hand stays one", writes_what_is_stopped_by_hand},
	{"a file of seven hooks is written with its path", writes_hooks},
	{"groups are a part of the body", are_a_part_of_the_body},
	{"groups are in the file of another node", are_in_the_file_of_another_node},
	{"the start has the groups of what it begins with", are_those_of_the_start},
	{"groups are compared key by key", are_compared_key_by_key},
	{"a script that others may write is refused", run_scripts_that_only_root_writes},
	{"groups of any shape go round", go_round},
};

int main(void)
{
	const int status = unit_run("t_conf_groups_write", TESTS, UNIT_COUNT(TESTS));
	free(a.groups);
	free(b.groups);
	return status;
}
