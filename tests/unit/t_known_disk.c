/* SPDX-License-Identifier: Apache-2.0 */
/* The quorum disk that a node without networks keeps in mind, and what is said of another one. */
#include "unit.h"

#include "api/render/why.h"
#include "store/known_disk.h"

static const struct qd_known_disk KNOWN = {
	.uuid = {0x1b, 0x4e}, .epoch = UINT64_MAX, .lun = "t10.IET     00010001"};

static void both_ways(void)
{
	struct qd_known_disk read;
	char text[QD_KNOWN_DISK_TEXT];
	const size_t len = qd_known_disk_print(&KNOWN, text);
	UNIT_OK(len == strlen(text) && text[len - 1] == '\n');
	UNIT_OK(qd_known_disk_parse(text, &read));
	UNIT_BYTES(&read, &KNOWN, sizeof(KNOWN));
	for (size_t i = 0; i < len - 1; i++) {
		text[i] ^= 1;
		unit_case("byte %zu", i);
		UNIT_OK(!qd_known_disk_parse(text, &read));
		text[i] ^= 1;
	}
	struct qd_known_disk longest = {.epoch = 0};
	memset(longest.lun, 'x', sizeof(longest.lun) - 1);
	(void)qd_known_disk_print(&longest, text);
	UNIT_OK(qd_known_disk_parse(text, &read));
	UNIT_BYTES(&read, &longest, sizeof(longest));
}

/* Every refusal names the path, the disk where it has an id, and what to do. */
static void says_why(void)
{
	static struct qd_control_snapshot s;
	s.arbiter.path_count = 2;
	s.arbiter.hold = QD_HOLD_WRONG_DISK;
	s.arbiter.disk_uuid[0] = 0xd1;
	s.arbiter.known_disk = KNOWN;
	for (int v = QD_DISK_OK + 1; v < QD_DISK_VERDICT_COUNT; v++) {
		char text[QD_WHY_TEXT_MAX];
		const bool nameless = v == QD_DISK_NOT_QUORUM || v == QD_DISK_NEWER;
		s.arbiter.paths[1].disk = (enum qd_disk_verdict)v;
		qd_why_hold(&s, text, sizeof(text));
		unit_case("%s", text);
		UNIT_OK(strncmp(text, "Path 1 leads to ", 16) == 0);
		UNIT_OK(nameless || strstr(text, "quorum disk d1000000-") != NULL);
		UNIT_OK(strchr(text, ':') != NULL && text[strlen(text) - 1] == '.');
	}
}

static void no_disk_is_no_fault(void)
{
	static struct qd_control_snapshot s;
	char text[QD_WHY_TEXT_MAX];
	s.has_cluster = true;
	s.arbiter.hold = QD_HOLD_NO_PATH;
	qd_why_hold(&s, text, sizeof(text));
	UNIT_TEXT(text, "This node uses no quorum disk.");
	s.arbiter.path_count = 1;
	qd_why_hold(&s, text, sizeof(text));
	UNIT_TEXT(text, qd_hold_reason_text(QD_HOLD_NO_PATH));
}

static const struct unit_test TESTS[] = {
	{"what is kept is read back, and a changed byte is noticed", both_ways},
	{"every refusal says which disk it is and what to do", says_why},
	{"a cluster without a quorum disk reports no failed path", no_disk_is_no_fault},
};

int main(void)
{
	return unit_run("t_known_disk", TESTS, UNIT_COUNT(TESTS));
}
