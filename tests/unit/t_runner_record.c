/* SPDX-License-Identifier: Apache-2.0 */
/* The record between runners, and its tail, which earlier releases neither send nor read. */
#include "unit.h"

#include "base/fields.h"
#include "supervisor/record.h"

#include <string.h>

enum {
	GROUP_COUNT = 2,
	VERSION_1_BYTES = 48 + GROUP_COUNT * 119, /* as 5ee3d4fb writes it */
	TAIL_BYTES = 4 + GROUP_COUNT * 8,
};

static struct qd_record sent, got;
static uint8_t bytes[QD_RECORD_BYTES_MAX];

static size_t encode(bool has_tail)
{
	sent = (struct qd_record){.complete = true, .has_tail = has_tail, .count = GROUP_COUNT};
	sent.groups[0] = (struct qd_record_group){.id = 7, .token = 4097, .since_unix_ms = 1798000000000};
	sent.groups[1] = (struct qd_record_group){.id = 9, .token = 4098, .since_unix_ms = 1798000000001};
	return qd_record_encode(&sent, bytes, sizeof bytes);
}

static void is_as_released_without_a_tail(void)
{
	UNIT_EQUAL(encode(false), VERSION_1_BYTES);
	UNIT_OK(qd_record_decode_packet(bytes, VERSION_1_BYTES, &got));
	UNIT_EQUAL(got.groups[1].token, 4098);
	UNIT_EQUAL(got.groups[1].since_unix_ms, 0);
}

static void has_times_in_its_tail(void)
{
	UNIT_EQUAL(encode(true), VERSION_1_BYTES + TAIL_BYTES);
	UNIT_OK(qd_record_decode_packet(bytes, VERSION_1_BYTES + TAIL_BYTES, &got));
	UNIT_EQUAL(got.groups[0].since_unix_ms, 1798000000000);
	UNIT_EQUAL(got.groups[1].since_unix_ms, 1798000000001);
}

static void skips_what_a_later_release_adds(void)
{
	const size_t len = encode(true);
	uint32_t tail_bytes = TAIL_BYTES - 4 + 3;
	struct qd_fields length = qd_fields_writing(bytes + VERSION_1_BYTES, 4);
	qd_field_u32(&length, &tail_bytes);
	memset(bytes + len, 0xff, 3);
	UNIT_OK(qd_record_decode_packet(bytes, len + 3, &got));
	UNIT_EQUAL(got.groups[1].since_unix_ms, 1798000000001);
}

static void refuses_a_tail_of_another_length(void)
{
	const size_t len = encode(true);
	for (size_t cut = VERSION_1_BYTES + 1; cut < len; cut++)
		UNIT_OK(!qd_record_decode_packet(bytes, cut, &got));
	UNIT_OK(!qd_record_decode_packet(bytes, len + 1, &got));
}

static const struct unit_test TESTS[] = {
	{"without a tail it is the released record", is_as_released_without_a_tail},
	{"the tail says since when each group is as it is", has_times_in_its_tail},
	{"what a later release adds to the tail is skipped", skips_what_a_later_release_adds},
	{"a tail that is cut, or longer than it says, is refused", refuses_a_tail_of_another_length},
};

int main(void)
{
	return unit_run("t_runner_record", TESTS, UNIT_COUNT(TESTS));
}
