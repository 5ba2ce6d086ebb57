/* SPDX-License-Identifier: Apache-2.0 */
/* What nodes tell each other of failures, for people. */
#include "unit.h"

#include "control/history.h"
#include "unit/group_table.h"

enum { WEB = 7, MAIL = 8, SERVER = 70, DISK = 71 };

static struct qd_history a, b;
static uint8_t report[QD_REPORT_BYTES_MAX];

static struct qd_failure failure(uint32_t resource, uint32_t node, uint32_t count, int64_t unix_ms)
{
	struct qd_failure f = {
		.group = WEB, .resource = resource, .node = node, .count = count, .unix_ms = unix_ms};
	(void)snprintf(f.text, sizeof(f.text), "exit status %" PRIu32, count);
	return f;
}

static void note(struct qd_history *h, uint32_t resource, uint32_t node, uint32_t count, int64_t unix_ms)
{
	const struct qd_failure f = failure(resource, node, count, unix_ms);
	qd_history_note(h, &f);
}

static void begin(void)
{
	memset(&a, 0, sizeof(a));
	memset(&b, 0, sizeof(b));
}

/* Of `a`, with one group or none. */
static size_t write_report(uint32_t node, const struct qd_group_remote *group, bool with_tail)
{
	const struct qd_report_groups groups = {group, group != NULL ? 1 : 0, with_tail};
	return qd_report_write(&a, node, groups, report, sizeof(report));
}

static void keeps_the_newest_of_each(void)
{
	begin();
	note(&a, SERVER, 1, 1, 100);
	note(&a, SERVER, 1, 2, 200);
	note(&a, SERVER, 2, 1, 150);
	note(&a, DISK, 1, 1, 150);
	UNIT_EQUAL(a.failure_count, 3);
	note(&a, SERVER, 1, 0, 0); /* it was forgotten there */
	UNIT_EQUAL(a.failure_count, 2);
	qd_history_forget(&a, WEB, SERVER);
	UNIT_EQUAL(a.failure_count, 1);
	qd_history_forget(&a, MAIL, 0);
	UNIT_EQUAL(a.failure_count, 1);
	qd_history_forget(&a, WEB, 0);
	UNIT_EQUAL(a.failure_count, 0);
}

static void the_oldest_makes_room(void)
{
	begin();
	for (uint32_t i = 0; i <= QD_FAILURES_MAX; i++)
		note(&a, 1000 + i, 1, 1, 5000 - i);
	UNIT_EQUAL(a.failure_count, QD_FAILURES_MAX);
	for (uint32_t i = 0; i < a.failure_count; i++)
		UNIT_OK(a.failures[i].resource != 1000 + QD_FAILURES_MAX - 1);
}

static struct qd_group_remote there(void)
{
	return (struct qd_group_remote){.id = WEB,
					.is = QD_GROUP_IS_ONLINE,
					.since_unix_ms = 99,
					.culprit = 1,
					.count = 2,
					.resources = {QD_RESOURCE_ONLINE, QD_RESOURCE_FAILED},
					.reason = "server: monitor: exit status 1"};
}

/* Only what happened at the node that reports, in place of what it said before. */
static void reports_what_happened_there(void)
{
	const struct qd_group_remote web = there();
	begin();
	note(&a, SERVER, 1, 3, 100);
	note(&a, SERVER, 2, 4, 100); /* another one told it that */
	note(&b, DISK, 1, 1, 50);
	note(&b, DISK, 2, 1, 50);
	size_t len = write_report(1, &web, false);
	UNIT_OK(len > 0);
	UNIT_OK(qd_report_read(&b, 1, report, len));
	UNIT_EQUAL(b.failure_count, 2);
	UNIT_EQUAL(b.failures[0].node, 2);
	UNIT_EQUAL(b.failures[1].node, 1);
	UNIT_EQUAL(b.failures[1].count, 3);
	UNIT_TEXT(b.failures[1].text, "exit status 3");
	const struct qd_group_remote *found = qd_history_find(&b, WEB, 1);
	UNIT_OK(found != NULL && found->since_unix_ms == 99 && found->resources[1] == QD_RESOURCE_FAILED);
	UNIT_OK(qd_history_find(&b, WEB, 2) == NULL);
	len = write_report(3, NULL, false);
	UNIT_OK(qd_report_read(&b, 1, report, len)); /* it has nothing any more */
	UNIT_OK(qd_history_find(&b, WEB, 1) == NULL);
	UNIT_EQUAL(b.failure_count, 1);
}

static void arrive(struct qd_history *h, uint32_t node, int64_t unix_ms, uint32_t count)
{
	qd_history_arrived(
		h, &(struct qd_start_record){.group = WEB, .node = node, .unix_ms = unix_ms, .count = count});
}

static void start_records_are_kept_in_order(void)
{
	begin();
	arrive(&a, 1, 300, 0);
	arrive(&a, 1, 100, 0);
	arrive(&a, 1, 300, 2); /* more of the first */
	arrive(&a, 3, 150, 0);
	arrive(&b, 1, 200, 0); /* of an earlier quorumd there */
	const size_t len = write_report(1, NULL, false);
	UNIT_OK(qd_report_read(&b, 1, report, len) && qd_report_read(&b, 1, report, len));
	UNIT_EQUAL(b.start_record_count, 3);
	UNIT_OK(b.start_records[0].unix_ms == 100 && b.start_records[1].unix_ms == 200 &&
		b.start_records[2].count == 2);
	for (uint32_t i = 0; i < QD_START_RECORDS_MAX - 1; i++)
		arrive(&b, 2, 1000 + i, 0);
	arrive(&b, 2, 50, 0); /* older than all that there is room for */
	UNIT_EQUAL(b.start_record_count, QD_START_RECORDS_MAX);
	UNIT_EQUAL(b.start_records[0].unix_ms, 300);
}

static void no_clock_changes_the_order(void)
{
	static const uint64_t view = UINT64_C(1) << 40;
	const struct qd_start_record starts[] = {
		{.group = WEB, .node = 1, .unix_ms = 900, .sequence = {view + 1, 500}},
		{.group = WEB,
		 .node = 2,
		 .unix_ms = 20,
		 .sequence = {view + 3, 400}}, /* it entered the view late */
		{.group = MAIL, .node = 2, .unix_ms = 10, .sequence = {view + 1, 600}},
		{.group = WEB, .node = 1, .unix_ms = 800, .sequence = {view + 5, 700}},
		{.group = MAIL,
		 .node = 2,
		 .unix_ms = 5,
		 .sequence = {2 * view + 1, 0},
		 .count = QD_RESOURCES_MAX},
	};
	begin();
	for (size_t i = 0; i < UNIT_COUNT(starts); i++)
		qd_history_arrived(&a, &starts[i]);
	for (uint32_t own = 1; own <= 2; own++) {
		UNIT_OK(qd_starts_read(&b, own, report, qd_starts_write(&a, own, report)));
		UNIT_OK(qd_report_read(&b, 3 - own, report, write_report(3 - own, NULL, false)));
		UNIT_EQUAL(b.start_record_count, UNIT_COUNT(starts));
		for (size_t i = 0; i < UNIT_COUNT(starts); i++)
			UNIT_EQUAL(b.start_records[i].unix_ms, starts[i].unix_ms);
		UNIT_OK(b.start_records[0].count == 0 && b.start_records[4].count == QD_RESOURCES_MAX - 2);
	}
}

static void a_flapping_group_pays_for_itself(void)
{
	begin();
	for (uint32_t i = 1; i < QD_GROUPS_MAX; i++)
		qd_history_arrived(&a, &(struct qd_start_record){.group = i << 10, .node = 1, .unix_ms = i});
	for (uint32_t i = 0; i < 10; i++)
		arrive(&a, 1, 1000 + i, 0);
	arrive(&a, 1, 1000, 0); /* a report brings it again */
	for (uint32_t i = 1; i < QD_GROUPS_MAX; i++)
		UNIT_EQUAL(a.start_records[i - 1].unix_ms, i);
	UNIT_EQUAL(a.start_records[QD_START_RECORDS_MAX - 1].unix_ms, 1009);

	/* But those that were removed go first. */
	static struct group_table table;
	group_table_begin(&table);
	(void)group_table_group(&table, "db");
	(void)group_table_script(&table, "server", "/bin/true", "");
	struct qd_table *t = group_table_make(&table);
	a.table = t;
	for (uint32_t i = 0; i < 3; i++)
		qd_history_arrived(&a, &(struct qd_start_record){
					       .group = qd_group_id("db"), .node = 1, .unix_ms = 2000 + i});
	UNIT_EQUAL(a.start_records[0].unix_ms, 4);
	free(t);
}

static void refuses_what_is_no_report(void)
{
	const struct qd_group_remote web = there();
	begin();
	note(&a, SERVER, 1, 3, 100);
	note(&b, DISK, 1, 1, 50);
	arrive(&a, 1, 100, 2);
	const size_t len = write_report(1, &web, false);
	for (size_t cut = 0; cut < len; cut++) {
		uint8_t *part = malloc(cut + 1); /* an error beyond its end is seen */
		memcpy(part, report, cut);
		UNIT_OK(!qd_report_read(&b, 1, part, cut));
		free(part);
	}
	UNIT_OK(!qd_report_read(&b, 1, report, len + 1));
	report[0] ^= 1; /* of another version */
	UNIT_OK(!qd_report_read(&b, 1, report, len));
	UNIT_EQUAL(b.failure_count, 1);
	UNIT_EQUAL(b.failures[0].resource, DISK);
}

static enum qd_reason_code reason_read(size_t len)
{
	const struct qd_group_remote *web =
		qd_report_read(&b, 1, report, len) ? qd_history_find(&b, WEB, 1) : NULL;
	return web != NULL ? web->reason_code : QD_REASON_COUNT;
}

static void codes_travel_in_the_tail(void)
{
	static const uint8_t tail[] = {0x01, 0x54, 7, 0, 0, 0, QD_TROUBLE_STILL_STOPS, QD_REASON_EVICTED,
				       1,    0,	   0, 0, 1};
	struct qd_group_remote web = there();
	web.reason_code = QD_REASON_EVICTED;
	web.exposed = 1;
	for (uint32_t with_checks = 0; with_checks < 2; with_checks++) {
		begin();
		a.trouble[1] = (struct qd_trouble){QD_TROUBLE_STILL_STOPS, "in other words"};
		a.checks[0] = (struct qd_check_times){.node = with_checks, .count = 1};
		a.lacks_tiebreaker[1] = true;
		const size_t tail_at = write_report(1, &web, false);
		const size_t len = write_report(1, &web, true);
		UNIT_EQUAL(len, tail_at + sizeof(tail));
		UNIT_BYTES(report + tail_at, tail, sizeof(tail));
		UNIT_EQUAL(reason_read(len), QD_REASON_EVICTED);
		UNIT_EQUAL(b.trouble[1].code, QD_TROUBLE_STILL_STOPS);
		UNIT_EQUAL(qd_history_find(&b, WEB, 1)->exposed, 1);
		UNIT_EQUAL(b.checks[0].count, with_checks);
		UNIT_OK(b.lacks_tiebreaker[1]);
		for (size_t cut = tail_at + 1; cut < len; cut++)
			UNIT_OK(!qd_report_read(&b, 1, report, cut));
		report[tail_at + 2] = 2; /* too short for its group */
		UNIT_OK(!qd_report_read(&b, 1, report, len - 5));
		report[tail_at + 2] = 10; /* a later release has added to it, and has more codes */
		UNIT_EQUAL(reason_read(len + 3), QD_REASON_EVICTED);
		report[len - 7] = report[len - 6] = report[len - 5] = UINT8_MAX;
		UNIT_EQUAL(reason_read(len + 3), QD_REASON_NONE);
		UNIT_EQUAL(b.trouble[1].code, QD_TROUBLE_NEEDS_PERSON);
		UNIT_EQUAL(qd_history_find(&b, WEB, 1)->exposed, 0);
	}
}

static void forecasts_travel_in_the_tail(void)
{
	begin();
	a.hang_guards[1] = QD_HANG_GUARD_WATCHDOG;
	a.forecasts = (struct qd_forecasts){
		.leader = 1, .count = 2, .list = {{WEB, 1, 2, QD_WHY_NONE}, {7, 2, 0, QD_WHY_COUNT}}};
	UNIT_OK(qd_report_read(&b, 1, report, write_report(1, NULL, true)));
	UNIT_EQUAL(b.hang_guards[1], QD_HANG_GUARD_WATCHDOG);
	UNIT_EQUAL(b.forecasts.count, 1); /* the second has a reason of a later release */
	UNIT_OK(b.forecasts.list[0].group == WEB && b.forecasts.list[0].from == 1 &&
		b.forecasts.list[0].to == 2);
	unit_case("a member's report leaves them");
	UNIT_OK(qd_report_read(&b, 2, report, write_report(2, NULL, true)));
	UNIT_EQUAL(b.forecasts.count, 1);
	unit_case("that node has gone back to a release without them");
	UNIT_OK(qd_report_read(&b, 1, report, write_report(1, NULL, false)));
	UNIT_EQUAL(b.forecasts.count, 0);
	UNIT_EQUAL(b.hang_guards[1], QD_HANG_GUARD_UNKNOWN);
}

static void older_sentences_give_codes(void)
{
	static const struct {
		const char *reason, *trouble;
		enum qd_reason_code reason_code;
		enum qd_trouble_code trouble_code;
	} cases[] = {
		{"", "", QD_REASON_NONE, QD_TROUBLE_NONE},
		{"disk: waits: no such file", "group a cannot be stopped: b", QD_REASON_WAITS,
		 QD_TROUBLE_NEEDS_PERSON},
		{"data is degraded: it has errors", "group a, which was removed, has not stopped yet",
		 QD_REASON_DEGRADED, QD_TROUBLE_STILL_STOPS},
		{"db: monitor: exit status 1: lock: waits: raid is degraded: ", "", QD_REASON_NONE,
		 QD_TROUBLE_NONE},
	};
	struct qd_group_remote web = there();
	begin();
	for (size_t i = 0; i < UNIT_COUNT(cases); i++) {
		unit_case("%s", cases[i].reason);
		(void)snprintf(web.reason, sizeof(web.reason), "%s", cases[i].reason);
		(void)snprintf(a.trouble[1].text, sizeof(a.trouble[1].text), "%s", cases[i].trouble);
		UNIT_EQUAL(reason_read(write_report(1, &web, false)), cases[i].reason_code);
		UNIT_EQUAL(b.trouble[1].code, cases[i].trouble_code);
	}
}

/* As much as a node can have to say. */
static void the_longest_report_fits(void)
{
	static struct qd_group_remote all[QD_GROUPS_MAX];
	begin();
	for (uint32_t i = 0; i < QD_FAILURES_MAX; i++) {
		struct qd_failure f = failure(1000 + i, 1, 1, i);
		memset(f.text, 'x', sizeof(f.text) - 1);
		qd_history_note(&a, &f);
	}
	for (uint32_t i = 0; i < QD_START_RECORDS_MAX; i++)
		arrive(&a, 1, i, QD_RESOURCES_MAX);
	for (uint32_t i = 0; i < QD_GROUPS_MAX; i++) {
		all[i] = there();
		all[i].id = i + 1;
		struct qd_departure d = {.group = i + 1, .node = 1, .token = 1};
		memset(d.reason.text, 'x', sizeof(d.reason.text) - 1);
		qd_history_departed(&a, &d);
		a.start_records[i].reason = d.reason;
		all[i].count = QD_RESOURCES_MAX;
		memset(all[i].reason, 'x', sizeof(all[i].reason) - 1);
	}
	const size_t len = qd_report_write(&a, 1, (struct qd_report_groups){all, QD_GROUPS_MAX, true}, report,
					   sizeof(report));
	UNIT_OK(len > 0);
	UNIT_OK(qd_report_read(&b, 1, report, len));
	UNIT_EQUAL(b.failure_count, QD_FAILURES_MAX);
	UNIT_BYTES(b.departures, a.departures, sizeof(a.departures));
	UNIT_BYTES(b.start_records, a.start_records, sizeof(a.start_records));
	UNIT_OK(qd_starts_read(&b, 1, report, qd_starts_write(&a, 1, report)));
}

/* The bytes are those of docs/internals/formats/state-store.md: a later release has to read them. */
static void the_file_has_the_starts_of_its_node(void)
{
	static const uint8_t file[] =
		"\x71\x64\x73\x74\x61\x72\x74\x73\x01\x00\x02\x00\x00\x00\x01\x00\x00\x00\x07\x00"
		"\x00\x00\x01\x00\x00\x00\x01\x00\x00\x00\x64\x00\x00\x00\x00\x00\x00\x00\x01\x00"
		"\x00\x00\x02\x00\x00\x00\x03\x00\x00\x00\x04\x00\x00\x00\x05\x00\x00\x00\x06\x00"
		"\x00\x00\x07\x00\x00\x00\x08\x00\x00\x00\x01\x00\x00\x00\x46\x00\x00\x00\x06\x00"
		"\x00\x00\x07\x00\x00\x00\x01\x00\x00\x00\x46\x00\x00\x00\x04\x00\x66\x75\x6c\x6c"
		"\x00\x68\xc4\x19";
	const struct qd_start_record one = {.group = WEB,
					    .node = 2,
					    .from = 1,
					    .cause = QD_START_STOPPED,
					    .unix_ms = 100,
					    .phases_ms = {1, 2, 3, 4, 5, 6, 7, 8},
					    .count = 1,
					    .resources = {{SERVER, 6, 7}},
					    .reason = {{QD_MOVE_REASON_FAILED, SERVER}, "full"}};
	begin();
	qd_history_arrived(&a, &one);
	arrive(&a, 3, 150, 0);
	UNIT_EQUAL(qd_starts_write(&a, 2, report), sizeof(file) - 1);
	UNIT_BYTES(report, file, sizeof(file) - 1);
	for (size_t i = 0; i < sizeof(file) - 1; i++) {
		UNIT_OK(!qd_starts_read(&b, 2, report, i));
		report[i] ^= 1;
		UNIT_OK(!qd_starts_read(&b, 2, report, sizeof(file) - 1));
		report[i] ^= 1;
	}
	UNIT_OK(!qd_starts_read(&b, 2, file, sizeof(file)) && !qd_starts_read(&b, 3, file, sizeof(file) - 1));
	UNIT_EQUAL(b.start_record_count, 0);
	UNIT_OK(qd_starts_read(&b, 2, file, sizeof(file) - 1) && b.start_record_count == 1);
	UNIT_BYTES(&b.start_records[0], &one, sizeof(one));
}

static void times_of_checks_go_with_their_table(void)
{
	begin();
	qd_history_configure(&a, 5);
	qd_history_configure(&b, 5);
	a.checks[9] = (struct qd_check_times){2, 3, 10, 20, 30};
	a.checks[10] = (struct qd_check_times){.node = 3, .count = 1}; /* hearsay */
	b.checks[11] = (struct qd_check_times){.node = 2, .count = 1}; /* what it said before */
	const size_t len = write_report(2, NULL, false);
	UNIT_OK(!qd_report_read(&b, 2, report, len - 1));
	UNIT_OK(qd_report_read(&b, 2, report, len));
	UNIT_OK(memcmp(&b.checks[9], &a.checks[9], sizeof(a.checks[9])) == 0);
	UNIT_EQUAL(b.checks[10].count + b.checks[11].count, 0);
	qd_history_configure(&b, 6);
	UNIT_OK(qd_report_read(&b, 2, report, len));
	UNIT_EQUAL(b.checks[9].count, 0);
	report[len - 18] = 1; /* its place is beyond every table */
	UNIT_OK(!qd_report_read(&b, 2, report, len));
}

static const struct unit_test TESTS[] = {
	{"the leader's forecasts travel in the tail", forecasts_travel_in_the_tail},
	{"no wall clock changes the order of starts", no_clock_changes_the_order},
	{"a flapping group pushes no other one out", a_flapping_group_pays_for_itself},
	{"the file has the starts of its node, and is taken whole or not at all",
	 the_file_has_the_starts_of_its_node},
	{"times of checks are taken from a node with the same table", times_of_checks_go_with_their_table},
	{"of each resource on each node the newest is kept, until it is forgotten", keeps_the_newest_of_each},
	{"when there is no room the oldest goes", the_oldest_makes_room},
	{"a report says what happened at its node, in place of the one before", reports_what_happened_there},
	{"starts of groups are kept once each, the newest ones", start_records_are_kept_in_order},
	{"what is no report changes nothing", refuses_what_is_no_report},
	{"codes travel in a tail, which a later release may extend", codes_travel_in_the_tail},
	{"without a tail, the sentences of an earlier release give the codes", older_sentences_give_codes},
	{"the longest report fits", the_longest_report_fits},
};

int main(void)
{
	return unit_run("t_history", TESTS, UNIT_COUNT(TESTS));
}
