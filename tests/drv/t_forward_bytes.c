/* SPDX-License-Identifier: Apache-2.0 */
/* The bytes of requests between nodes and of their answers. Released programs send and expect exactly these. */
#include "unit/unit.h"

#include "daemon/peers/rpc_wire.h"

static const struct {
	enum qd_rpc_kind kind;
	uint8_t number;
} KINDS[] = {
	{QD_RPC_HANDOVER, 4},	   {QD_RPC_CHANGE, 5},	   {QD_RPC_GROUP, 9},	 {QD_RPC_GROUP_ORDER, 11},
	{QD_RPC_PRECHECK, 64},	   {QD_RPC_RESOURCE, 65},  {QD_RPC_REPORT, 66},	 {QD_RPC_OUTPUT, 67},
	{QD_RPC_AUDIT, 68},	   {QD_RPC_DISKS, 69},	   {QD_RPC_RESTART, 70}, {QD_RPC_VERSION, 71},
	{QD_RPC_NODE_RESTART, 72}, {QD_RPC_NODE_STOP, 73},
};

static void unknown_requests(void)
{
	struct qd_rpc_request r;
	for (unsigned number = 0; number <= UINT8_MAX; number++) {
		const uint8_t bytes[QD_TRANSFER_WORDS] = {5, 0, (uint8_t)number};
		bool known = false;
		for (size_t i = 0; i < UNIT_COUNT(KINDS); i++)
			known = known || KINDS[i].number == number;
		unit_case("number %u", number);
		UNIT_EQUAL(qd_rpc_request_decode(bytes, &r), known);
	}
	UNIT_OK(!qd_rpc_request_decode((const uint8_t[QD_TRANSFER_WORDS]){5, 0, 4, 1}, &r));
	UNIT_OK(!qd_rpc_request_decode((const uint8_t[QD_TRANSFER_WORDS]){6, 0, 4}, &r));
}

static void requests(void)
{
	for (size_t i = 0; i < UNIT_COUNT(KINDS); i++) {
		const struct qd_rpc_request request = {.kind = KINDS[i].kind,
						       .to = 0x1112,
						       .from = {.epoch = 0x2122, .version = 0x3132},
						       .group = 0x4142,
						       .reset = true};
		const uint8_t expected[QD_TRANSFER_WORDS] = {
			[0] = 5, [2] = KINDS[i].number, [6] = 0x12, 0x11,    [10] = 0x22, 0x21, [18] = 0x32,
			0x31,	 [26] = 0x42,		0x41,	    [30] = 1};
		uint8_t bytes[QD_TRANSFER_WORDS] = {0};
		uint8_t again[QD_TRANSFER_WORDS] = {0};
		struct qd_rpc_request read;
		unit_case("number %u", (unsigned)KINDS[i].number);
		qd_rpc_request_encode(request, bytes);
		UNIT_BYTES(bytes, expected, sizeof expected);
		UNIT_OK(qd_rpc_request_decode(expected, &read));
		qd_rpc_request_encode(read, again);
		UNIT_BYTES(again, expected, sizeof expected);
	}
}

static void answers(void)
{
	/* The index is the number on the wire. */
	static const enum qd_reply replies[] = {
		QD_REPLY_DONE,	QD_REPLY_NOT_OWNER, QD_REPLY_NO_SUCH_NODE, QD_REPLY_SUCCESSOR_SILENT,
		QD_REPLY_BUSY,	QD_REPLY_FAILED,    QD_REPLY_NO_VIEW,	   QD_REPLY_WOULD_LOSE,
		QD_REPLY_STALE, QD_REPLY_INVALID,   QD_REPLY_ALIVE,	   QD_REPLY_NOWHERE};
	UNIT_EQUAL(UNIT_COUNT(replies), QD_REPLY_COUNT);
	for (size_t i = 0; i < UNIT_COUNT(replies); i++) {
		const uint8_t expected[] = {5, 0, (uint8_t)i, 0, 0, 0, 2, 0, 'n', 'o'};
		uint8_t bytes[QD_TRANSFER_ANSWER_MAX];
		struct qd_control_reply reply = {.reply = replies[i], .why = "no"};
		unit_case("number %zu", i);
		UNIT_EQUAL(qd_rpc_reply_encode(&reply, bytes), sizeof expected);
		UNIT_BYTES(bytes, expected, sizeof expected);
		UNIT_OK(qd_rpc_reply_decode(expected, sizeof expected, &reply));
		UNIT_EQUAL(reply.reply, replies[i]);
	}
}

static void digests(void)
{
	const uint8_t digest[QD_DIGEST_BYTES] = {0xd1, [QD_DIGEST_BYTES - 1] = 0xd2};
	uint8_t expected[8 + QD_DIGEST_BYTES] = {5, [8] = 0xd1, [7 + QD_DIGEST_BYTES] = 0xd2};
	uint8_t bytes[QD_TRANSFER_ANSWER_MAX];
	UNIT_EQUAL(qd_rpc_digest_encode(digest, bytes), sizeof expected);
	UNIT_BYTES(bytes, expected, sizeof expected);
	UNIT_OK(qd_rpc_digest_decode(expected, sizeof expected, bytes));
	UNIT_BYTES(bytes, digest, sizeof digest);
	expected[2] = QD_REPLY_FAILED;
	UNIT_OK(!qd_rpc_digest_decode(expected, sizeof expected, bytes));
}

static const struct unit_test TESTS[] = {
	{"a request of an unknown kind or version is refused", unknown_requests},
	{"each kind of request has its released number and layout", requests},
	{"each answer has its released number and layout", answers},
	{"an answer with a digest has its released layout", digests},
};

int main(void)
{
	return unit_run("t_forward_bytes", TESTS, UNIT_COUNT(TESTS));
}
