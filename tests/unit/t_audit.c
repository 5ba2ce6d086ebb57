/* SPDX-License-Identifier: Apache-2.0 */
/* The audit log: what is kept of it, and how two nodes come to have the same. */
#include "unit.h"

#include "control/audit.h"

static struct qd_audit a, b;
static uint8_t bytes[QD_AUDIT_BYTES_MAX], again[QD_AUDIT_BYTES_MAX];

static struct qd_audit_entry entry(uint64_t serial, uint32_t node, uint32_t uid,
				   enum qd_audit_outcome outcome)
{
	return (struct qd_audit_entry){.serial = serial,
				       .node_id = node,
				       .author = {.via = QD_AUTHOR_SOCKET, .user.uid = uid},
				       .outcome = outcome};
}

static bool put(struct qd_audit *log, struct qd_audit_entry e)
{
	return qd_audit_put(log, &e);
}

static struct qd_audit_entry change(uint64_t serial, uint64_t from, uint8_t text,
				    enum qd_audit_outcome outcome)
{
	struct qd_audit_entry e = entry(serial, 1, 0, outcome);
	e.is_change = true;
	e.from = (struct qd_tag){.epoch = 64, .version = from};
	e.digest[0] = text;
	return e;
}

static void damaged_bytes_change_nothing(void)
{
	a.count = b.count = 0;
	UNIT_OK(put(&a, entry(5, 1, 0, QD_AUDIT_DONE)) && put(&a, entry(6, 2, 7, QD_AUDIT_REFUSED)));
	const size_t len = qd_audit_encode(&a, bytes);
	for (size_t at = 0; at < len; at++) {
		UNIT_OK(!qd_audit_merge(&b, bytes, at, NULL, NULL));
		bytes[at] ^= 1;
		UNIT_OK(!qd_audit_merge(&b, bytes, len, NULL, NULL));
		bytes[at] ^= 1;
	}
	UNIT_EQUAL(b.count, 0);
	UNIT_OK(qd_audit_merge(&b, bytes, len, NULL, NULL));
	UNIT_EQUAL(b.count, 2);
}

static void the_longest_log_fits(void)
{
	a.count = b.count = 0;
	for (uint32_t i = 0; i < 3 * QD_AUDIT_MAX; i++) {
		struct qd_audit_entry e =
			entry(i + 1, 1, i % 3, i % 3 == 2 ? QD_AUDIT_REFUSED : QD_AUDIT_DONE);
		e.is_change = i % 3 == 0;
		memset(e.node, 'n', sizeof e.node - 1);
		memset(e.order, 'o', sizeof e.order - 1);
		memset(e.why, 'w', sizeof e.why - 1);
		memset(e.author.user.name, 'u', sizeof e.author.user.name - 1);
		memset(e.author.login.name, 'l', sizeof e.author.login.name - 1);
		memset(e.author.address, 'a', sizeof e.author.address - 1);
		UNIT_OK(put(&a, e));
	}
	UNIT_EQUAL(a.count, QD_AUDIT_MAX);
	UNIT_OK(qd_audit_merge(&b, bytes, qd_audit_encode(&a, bytes), NULL, NULL));
	UNIT_EQUAL(b.count, QD_AUDIT_MAX);
}

static void a_flood_pushes_nothing_else_out(void)
{
	a.count = 0;
	UNIT_OK(put(&a, change(1, 1, 9, QD_AUDIT_DONE)) && put(&a, entry(2, 1, 0, QD_AUDIT_REFUSED)));
	for (uint32_t i = 0; i < 1000; i++)
		UNIT_OK(put(&a, entry(10 + i, 1, 54321, QD_AUDIT_REFUSED)));
	UNIT_EQUAL(a.count, 2 + QD_AUDIT_OTHERS_MAX);
	UNIT_OK(a.list[0].serial == 1 && a.list[1].serial == 2);
	UNIT_OK(!put(&a, entry(10, 1, 54321, QD_AUDIT_REFUSED))); /* too old to be news again */
	for (uint32_t i = 0; i < 1000; i++)
		UNIT_OK(put(&a, entry(2000 + i, 1, 0, QD_AUDIT_DONE)));
	UNIT_EQUAL(a.list[0].serial, 1);
}

static void an_outcome_stays_and_a_slow_clock_loses_nothing(void)
{
	a.count = 0;
	UNIT_OK(put(&a, entry(1000, 1, 0, QD_AUDIT_UNANSWERED)) && put(&a, entry(1000, 1, 0, QD_AUDIT_DONE)));
	UNIT_OK(!put(&a, entry(1000, 1, 0, QD_AUDIT_UNANSWERED)));
	UNIT_OK(a.count == 1 && a.list[0].outcome == QD_AUDIT_DONE);
	UNIT_EQUAL(qd_audit_serial(&a, 7), 1001);
	UNIT_EQUAL(qd_audit_serial(&a, 2000), 2000);
}

static void two_that_merge_each_other_are_equal(void)
{
	uint64_t seed = 1;
	a.count = b.count = 0;
	for (uint32_t i = 0; i < 1500; i++) {
		const uint32_t node = 1 + (uint32_t)(unit_random(&seed) % 2);
		struct qd_audit_entry e = entry(1 + unit_random(&seed) % 1000000, node, i % 2,
						(enum qd_audit_outcome)(unit_random(&seed) % 3));
		e.is_change = i % 5 == 0;
		(void)put(node == 1 ? &a : &b, e);
	}
	const size_t of_a = qd_audit_encode(&a, bytes);
	const size_t of_b = qd_audit_encode(&b, again);
	UNIT_OK(qd_audit_merge(&b, bytes, of_a, NULL, NULL) && qd_audit_merge(&a, again, of_b, NULL, NULL));
	const size_t len = qd_audit_encode(&a, bytes);
	UNIT_EQUAL(qd_audit_encode(&b, again), len);
	UNIT_BYTES(bytes, again, len);
}

static void a_text_that_comes_back_has_its_own_author(void)
{
	const struct qd_config_entry history[] = {{.tag = {64, 1}, .digest = {1}},
						  {.tag = {64, 2}, .digest = {2}},
						  {.tag = {64, 4}, .digest = {1}},
						  {.tag = {64, 5}, .digest = {2}}};
	a.count = 0;
	UNIT_OK(put(&a, change(1, 1, 2, QD_AUDIT_DONE)) && put(&a, change(2, 3, 1, QD_AUDIT_DONE)) &&
		put(&a, change(3, 3, 1, QD_AUDIT_UNANSWERED)) && put(&a, change(4, 4, 2, QD_AUDIT_REFUSED)));
	UNIT_OK(qd_audit_find_change(&a, history, 0) == NULL);
	UNIT_OK(qd_audit_find_change(&a, history, 1) == &a.list[0]);
	UNIT_OK(qd_audit_find_change(&a, history, 2) == &a.list[1]);
	UNIT_OK(qd_audit_find_change(&a, history, 3) == NULL);
}

static void words(void)
{
	char text[QD_AUTHOR_TEXT_MAX];
	struct qd_audit_entry e = entry(1, 1, 54321, QD_AUDIT_UNANSWERED);
	qd_author_text(&e.author, text);
	UNIT_TEXT(text, "uid 54321");
	qd_author_text(&(struct qd_author){QD_AUTHOR_SOCKET, {0, "root"}, true, {1000, "ann"}, ""}, text);
	UNIT_TEXT(text, "root (uid 0, logged in as ann, uid 1000)");
	qd_audit_end(&e, false, "node beta cannot use it: new configuration:12:3: a.b: found \"hunter2\"");
	UNIT_TEXT(e.why, "node beta cannot use it: new configuration:12: this line is not accepted");
	qd_audit_end(&e, false, "no such configuration: ask again");
	UNIT_TEXT(e.why, "no such configuration: ask again");
}

static const struct unit_test TESTS[] = {
	{"damaged bytes change nothing", damaged_bytes_change_nothing},
	{"the longest log fits", the_longest_log_fits},
	{"a flood of one class pushes nothing of another out", a_flood_pushes_nothing_else_out},
	{"an outcome stays, and a slow clock loses nothing", an_outcome_stays_and_a_slow_clock_loses_nothing},
	{"two logs that merge each other are equal", two_that_merge_each_other_are_equal},
	{"a text that comes back has its own author, or none", a_text_that_comes_back_has_its_own_author},
	{"authors in words; a refused line is not quoted", words},
};

int main(void)
{
	return unit_run("t_audit", TESTS, UNIT_COUNT(TESTS));
}
