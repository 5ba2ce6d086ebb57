/* SPDX-License-Identifier: Apache-2.0 */
#include "unit.h"

#include "conf/conf.h"
#include "conf/yaml_load.h"
#include "quorumd/errors.h"

static struct qd_conf conf;
static struct qd_conf_messages messages;
static char big[QD_CONF_TEXT_BYTES];

static const char GOOD[] = "cluster: demo\n"
			   "node: alpha\n"
			   "nodes:\n"
			   "  alpha: 1\n"
			   "  beta: 2\n"
			   "quorum_disk:\n"
			   "  paths:\n"
			   "    - iscsi://10.0.0.1/iqn.2003-01.org.example:d/0\n"
			   "times:\n"
			   "  renew: 3s\n";

static int parse(const char *text, size_t len_bytes)
{
	return qd_conf_parse("f", text, len_bytes, &conf, &messages);
}

static void refuses(const char *text, size_t len_bytes, const char *message)
{
	UNIT_EQUAL(-parse(text, len_bytes), QD_ERR_CONFIG);
	UNIT_EQUAL(messages.count, 1);
	UNIT_TEXT(messages.text[0], message);
}

/* GOOD with one part written otherwise. */
static size_t with(const char *part, const char *other)
{
	const char *at = strstr(GOOD, part);
	UNIT_OK(at != NULL);
	return (size_t)snprintf(big, sizeof(big), "%.*s%s%s", (int)(at - GOOD), GOOD, other,
				at + strlen(part));
}

static void names_the_line_and_the_mend(void)
{
	static const struct {
		const char *part;
		const char *other;
		const char *message;
	} cases[] = {
		{"  beta", "\tbeta", "f:5:1: found a tab before the first word; indent with spaces"},
		{"3s\n", "3s\n\tchallenge: 7s\n",
		 "f:11:1: found a tab before the first word; indent with spaces"},
		{"cluster: ", "cluster ",
		 "f:1:1: expected \"key: value\", found no colon with a space behind it; write both"},
		{"node: ", "node:",
		 "f:2:1: expected \"key: value\", found no colon with a space behind it; write both"},
		{"cluster: ", "cluster:\xc2\xa0",
		 "f:1:1: found a no-break space, as word processors write it; write a plain one"},
		{"node: ", "node:\xc2\xa0",
		 "f:2:1: found a no-break space, as word processors write it; write a plain one"},
		{"nodes:", "nodes",
		 "f:3:1: expected \"key: value\", found no colon with a space behind it; write both"},
		{"beta: 2", "beta 2\n\n# of the disk",
		 "f:5:3: expected \"key: value\", found no colon with a space behind it; write both"},
		{"node: alpha", "node: alpha: 1",
		 "f:2:12: found a second colon with a space behind it; put the value in quotes"},
		{"node: alpha", "  node: alpha",
		 "f:2:3: this key is indented deeper than the one above, which has a value already; begin "
		 "both in the same column"},
		{"  beta", " beta",
		 "f:5:2: this line begins in another column than the keys above it; indent it as they are"},
		{"alpha\n", "\"alpha\n", "f:2:7: the quote that is opened here is not closed"},
		{"alpha\n", "\"C:\\web\"\n",
		 "f:2:10: found a backslash in \"...\"; write the text in '...' instead"},
		{"paths:\n    -", "paths: -",
		 "f:7:10: found a list behind its key; begin it on the next line"},
		{"alpha\n", "*alpha\n", "f:2:7: a value that begins with * needs quotes"},
		{"alpha\n", "@alpha\n", "f:2:7: what begins with @, ` or % needs quotes"},
		{"alpha\n", "[alpha\n",
		 "f:2:7: the [ that is opened here is not closed, or a comma is missing behind an entry"},
		{"times:\n", "---\ntimes:\n",
		 "f:10:1: expected one YAML document, found a second behind a line \"---\""},
	};
	for (size_t i = 0; i < UNIT_COUNT(cases); i++) {
		unit_case("%s", cases[i].other);
		refuses(big, with(cases[i].part, cases[i].other), cases[i].message);
	}
}

static void names_the_line_of_a_wrong_letter(void)
{
	refuses(big, with("node:", "# f\xc3\xbcr f\xfcr\nnode:"),
		"f:2:8: expected UTF-8, found the byte 0xfc, a letter of Latin-1 or another code page; save "
		"the file as UTF-8");
	refuses(big, with("alpha", "al\x1b[1mpha"),
		"f:2:9: expected text, found the control character 0x1b; remove it");
	/* longer than it needs to be, half of a pair, beyond the last one, cut off */
	static const char *const wrong[] = {"\xc0\xaf", "\xed\xa0\x80", "\xf4\x90\x80\x80", "\xe2\x82"};
	for (size_t i = 0; i < UNIT_COUNT(wrong); i++) {
		UNIT_EQUAL(-parse(wrong[i], strlen(wrong[i])), QD_ERR_CONFIG);
		UNIT_OK(strstr(messages.text[0], "f:1:1: expected UTF-8, found the byte 0x") != NULL);
	}
	UNIT_EQUAL(parse(big, with("node:", "# \xe2\x82\xac \xf0\x9f\x98\x80 \xc3\xbc\nnode:")), 0);
}

/* `head`, then `part` as often as it fits, up to `count` times. */
static size_t many(const char *head, const char *part, size_t count)
{
	const size_t len = strlen(part);
	size_t at = strlen(head);
	memcpy(big, head, at);
	for (; count > 0 && at + len < sizeof(big); count--, at += len)
		memcpy(big + at, part, len);
	return at;
}

static void refuses_what_is_too_much(void)
{
	refuses(big, many("", "[", SIZE_MAX),
		"f:1:17: expected at most 16 levels of maps and lists in each other, found more");
	refuses(big, many(GOOD, "- ", SIZE_MAX),
		"f:11:33: times: expected at most 16 levels of maps and lists in each other, found more");
	refuses(big, many("nodes: ", "{a: ", SIZE_MAX),
		"f:1:68: nodes: expected at most 16 levels of maps and lists in each other, found more");
	refuses(big, many(GOOD, "keep: 1\n", SIZE_MAX),
		"f:50001:1: keep: expected at most 50000 keys and entries of lists in the whole text, found "
		"more");
	refuses(big, many("nodes:\n", "- &a\n", SIZE_MAX),
		"f:202:3: nodes: expected at most 200 anchors (&name), found more");
	refuses(big, many("", "%TAG !a! x\n", SIZE_MAX),
		"f:11:1: expected at most 10 lines that begin with %, found more");
	memset(big, '#', sizeof(big));
	refuses(big, sizeof(big), "f: expected less than 1048576 bytes, found more; shorten comments");
	UNIT_EQUAL(parse(big, many(GOOD, "# a comment\n", SIZE_MAX)), 0);
}

/* Each message costs the same, however many there are, and no more than the first are kept. */
static void counts_what_it_does_not_keep(void)
{
	UNIT_EQUAL(-parse(big, many(GOOD, "keep: 1\n", 9000)), QD_ERR_CONFIG);
	UNIT_EQUAL(messages.count, 9000);
	UNIT_TEXT(
		messages.text[0],
		"f:11:1: keep: unknown key; expected one of cluster, node, nodes, networks, "
		"key_file, heartbeat, quorum, witness, quorum_disk, times, group, defaults, "
		"groups, maintenance_limit, scripts, watchdog, watchdog_device, reset_when_stuck, state_dir, "
		"run_dir, api, alerts, console, log, test");
	UNIT_EQUAL(-parse(big, many(GOOD, "times: {renew: 3s}\n", 3000)), QD_ERR_CONFIG);
	UNIT_EQUAL(messages.count, 3000);
	UNIT_TEXT(messages.text[0], "f:11:1: times: this key is on line 9 already; remove one");
}

static void reads_what_windows_saves(void)
{
	static const char text[] = "a: \xc3\xa9\xe2\x82\xac\xf0\x9f\x98\x80\n";
	static const unsigned char little[] = "\xff\xfe"
					      "a\0:\0 \0\xe9\0\xac\x20\x3d\xd8\x00\xde\n";
	static const unsigned char big_end[] = "\xfe\xff\0a\0:\0 \0\xe9\x20\xac\xd8\x3d\xde\x00\0\n";
	static const unsigned char marked[] = "\xef\xbb\xbf"
					      "a: \xc3\xa9\xe2\x82\xac\xf0\x9f\x98\x80\n";
	const struct {
		const unsigned char *bytes;
		size_t len;
	} files[] = {
		{little, sizeof(little)}, /* its last zero is the compiler's */
		{little + 2, sizeof(little) - 2},   {big_end, sizeof(big_end) - 1},
		{big_end + 2, sizeof(big_end) - 3}, {marked, sizeof(marked) - 1},
		{marked + 3, sizeof(marked) - 4},
	};
	for (size_t i = 0; i < UNIT_COUNT(files); i++) {
		char to[64] = "";
		unit_case("file %zu", i);
		UNIT_EQUAL(qd_conf_decode(files[i].bytes, files[i].len, to), strlen(text));
		to[strlen(text)] = '\0';
		UNIT_TEXT(to, text);
	}
	char to[8];
	UNIT_EQUAL(qd_conf_decode((const unsigned char *)"", 0, to), 0);
	/* half of a pair stays visible as what it is */
	UNIT_EQUAL(qd_conf_decode((const unsigned char *)"\xff\xfe\x3d\xd8", 4, to), 3);
	UNIT_EQUAL(-parse(to, 3), QD_ERR_CONFIG);
}

static void refuses_tags(void)
{
	refuses(big, with("demo", "!vault demo"),
		"f:1:10: cluster: expected a plain value, found one that Ansible has encrypted (!vault); "
		"decrypt it, or name a secret file");
	refuses(big, with("3s", "!!binary 3s"),
		"f:10:10: renew: expected a plain value, found a YAML tag; a value that begins with ! needs "
		"quotes");
	UNIT_EQUAL(parse(big, with("demo", "!!str demo")), 0);
	unit_case("a stored configuration opens");
	const char *stored = "cluster: !x demo\nnodes: {alpha: {id: 1, addresses: [10.0.0.1]}}\n";
	UNIT_EQUAL(
		qd_conf_parse_agreed(&(struct qd_conf_text){"f", stored, strlen(stored)}, &conf, &messages),
		0);
	UNIT_OK(messages.warning_count > 0 && strstr(messages.warning[0], "found a YAML tag") != NULL);
}

static struct qd_conf_text with_parameters(const char *map)
{
	const int len = snprintf(big, sizeof(big),
				 "cluster: demo\nnodes: {alpha: {id: 1, addresses: [10.0.0.1]}}\n"
				 "groups: {web: {command: /bin/true, parameters: %s}}\n",
				 map);
	return (struct qd_conf_text){"f", big, (size_t)len};
}

static void refuses_a_value_that_a_comma_cuts(void)
{
	static const char *const cut[] = {"{V: ro,nodev}", "{V: ro, nodev }", "{V: ro,nodev,noexec, W: 1}"};
	static const char *const whole[] = {"{V: 'ro,nodev'}", "{V: ro,W: 1,}", "{V: ro, W: ''}",
					    "{V: ro, W: {}}",  "{V}",		"{V: ro, W: !!str }"};
	for (size_t i = 0; i < UNIT_COUNT(cut); i++) {
		const struct qd_conf_text text = with_parameters(cut[i]);
		unit_case("%s", cut[i]);
		UNIT_EQUAL(-qd_conf_parse_cluster(&text, &conf, &messages), QD_ERR_CONFIG);
		UNIT_EQUAL(messages.count, 1);
		UNIT_TEXT(messages.text[0],
			  "f:3:52: V: expected \"key: value\" after the comma, found a key alone; "
			  "in {...} a value with a comma needs quotes");
		UNIT_EQUAL(qd_conf_parse_agreed(&text, &conf, &messages), 0);
		UNIT_OK(messages.warning_count > 0 && strstr(messages.warning[0], "needs quotes") != NULL);
	}
	for (size_t i = 0; i < UNIT_COUNT(whole); i++) {
		const struct qd_conf_text text = with_parameters(whole[i]);
		unit_case("%s", whole[i]);
		UNIT_EQUAL(qd_conf_parse_cluster(&text, &conf, &messages), 0);
	}
}

static const struct unit_test TESTS[] = {
	{"a value that a comma cuts is refused, and is a warning in a stored configuration",
	 refuses_a_value_that_a_comma_cuts},
	{"a tag that changes a value is refused, and is a warning in a stored configuration", refuses_tags},
	{"what is no YAML: the line and the mend, in words of this program", names_the_line_and_the_mend},
	{"a letter of another code page: its line and column", names_the_line_of_a_wrong_letter},
	{"more than anybody writes is refused, with the limit", refuses_what_is_too_much},
	{"thousands of mistakes are counted, the first are kept", counts_what_it_does_not_keep},
	{"UTF-16 and byte-order marks", reads_what_windows_saves},
};

int main(void)
{
	return unit_run("t_conf_yaml", TESTS, UNIT_COUNT(TESTS));
}
