/* SPDX-License-Identifier: Apache-2.0 */
/* The packets between quorumd and quorum-runner change only together with their number. */
#include "unit.h"

#include "control/runner_proto.h"

/* Of each kind, all fields empty. Who changes these raises QD_RUNNER_VERSION, here and in tests/cli/runner.py. */
enum { VERSION = 19 };
static const size_t ORDER_BYTES[] = {38, 170, 38, 38, 50, 38, 38, 42, 42, 46,
				     46, 46,  42, 42, 42, 42, 38, 46, 42};
static const size_t MESSAGE_BYTES[] = {24, 24, 24, 24, 112, 50, 48, 42, 32, 24};

static void layout_is_that_of_its_number(void)
{
	uint8_t packet[QD_RUNNER_PACKET_MAX];
	UNIT_EQUAL(QD_RUNNER_VERSION, VERSION);
	UNIT_EQUAL(QD_ORDER_KIND_COUNT, UNIT_COUNT(ORDER_BYTES));
	UNIT_EQUAL(QD_RUNNER_NOTIFY_COUNT, UNIT_COUNT(MESSAGE_BYTES));
	for (uint32_t i = 0; i < UNIT_COUNT(ORDER_BYTES); i++) {
		const struct qd_order o = {.kind = (enum qd_order_kind)i};
		unit_case("order %u", i);
		UNIT_EQUAL(qd_order_encode(&o, packet, sizeof(packet)), ORDER_BYTES[i]);
	}
	for (uint32_t i = 0; i < UNIT_COUNT(MESSAGE_BYTES); i++) {
		const struct qd_runner_message m = {.kind = (enum qd_runner_notify)i,
						    .group.culprit = QD_RESOURCE_ANY};
		unit_case("message %u", i);
		UNIT_EQUAL(qd_runner_message_encode(&m, packet, sizeof(packet)), MESSAGE_BYTES[i]);
	}
}

static void no_other_is_misread(void)
{
	uint8_t packet[QD_RUNNER_PACKET_MAX] = {0};
	struct qd_order o = {.kind = QD_ORDER_CONFIG};
	const size_t len = qd_order_encode(&o, packet, sizeof(packet));
	UNIT_OK(qd_order_decode(packet, len, &o));
	unit_case("with one empty text less, or one more");
	UNIT_OK(!qd_order_decode(packet, len - 2, &o) && !qd_order_decode(packet, len + 2, &o));
	unit_case("number 9 stood for several layouts");
	packet[0] = 9;
	UNIT_OK(!qd_order_decode(packet, len, &o));
}

/* The simulator hands reports over as they are, so it would not miss a field that the packet lacks. */
static void every_field_of_a_report_arrives(void)
{
	/* Without names, so that the compiler asks for each new field. */
	static const struct qd_runner_group sent = {1,
						    QD_GROUP_IS_ONLINE,
						    QD_PAUSE_SUSPENDED,
						    true,
						    true,
						    true,
						    true,
						    true,
						    QD_ACCESS_LOST,
						    QD_ACCESS_LOST,
						    2,
						    3,
						    4,
						    5,
						    QD_REASON_FAILED,
						    1,
						    1,
						    2,
						    {QD_RESOURCE_ONLINE, QD_RESOURCE_FAILED}};
	static struct qd_runner_message m = {.kind = QD_RUNNER_GROUP}, received;
	uint8_t packet[QD_RUNNER_PACKET_MAX];
	m.group = sent;
	UNIT_OK(qd_runner_message_decode(packet, qd_runner_message_encode(&m, packet, sizeof(packet)),
					 &received));
	/* NOLINTNEXTLINE(bugprone-suspicious-memory-comparison): both began as zeros */
	UNIT_EQUAL(memcmp(&received.group, &sent, sizeof sent), 0);
}

static const struct unit_test TESTS[] = {
	{"every field of a group's report arrives", every_field_of_a_report_arrives},
	{"the packets have the lengths of their number", layout_is_that_of_its_number},
	{"a packet of another number or length is refused", no_other_is_misread},
};

int main(void)
{
	return unit_run("t_runner_proto", TESTS, UNIT_COUNT(TESTS));
}
