/* SPDX-License-Identifier: Apache-2.0 */
/* Input: a packet between quorumd and quorum-api, quorumd and quorum-runner, or the two processes of quorum-api; its first byte says which. What was accepted
 * is written again as the same bytes. */
#include "fuzz.h"

#include "api/console/privcmd.h"
#include "control/wire.h"
#include "control/runner_proto.h"

enum {
	FUZZ_REQUEST = 0,
	FUZZ_ANSWER,
	FUZZ_ORDER,
	FUZZ_REPORT,
	FUZZ_COMMAND,
	FUZZ_RESULT,
	FUZZ_BODY,
	FUZZ_WHICH
};

static uint8_t again[QD_CONTROL_PACKET_MAX];

static void request(const uint8_t *data, size_t size)
{
	struct qd_control_request r;
	if (!qd_control_request_decode(data, size, &r))
		return;
	qd_assert(r.ask > QD_ASK_NONE && r.ask < QD_ASK_COUNT);
	qd_assert(qd_control_request_encode(&r, again, sizeof again) == size &&
		  memcmp(again, data, size) == 0);
}

static void answer(const uint8_t *data, size_t size)
{
	static struct qd_control_answer a;
	if (size > sizeof again || !qd_control_answer_decode(data, size, &a))
		return;
	qd_assert(a.kind > QD_ANSWER_NONE && a.kind < QD_ANSWER_COUNT);
	qd_assert(qd_control_answer_encode(&a, again, sizeof again) == size &&
		  memcmp(again, data, size) == 0);
}

static void order(const uint8_t *data, size_t size)
{
	struct qd_order o;
	if (!qd_order_decode(data, size, &o))
		return;
	qd_assert(o.kind > QD_ORDER_NONE && o.kind < QD_ORDER_KIND_COUNT);
	qd_assert(qd_order_encode(&o, again, sizeof again) == size && memcmp(again, data, size) == 0);
}

static void report(const uint8_t *data, size_t size)
{
	struct qd_runner_message m;
	if (!qd_runner_message_decode(data, size, &m))
		return;
	qd_assert(m.kind > QD_RUNNER_NOTIFY_NONE && m.kind < QD_RUNNER_NOTIFY_COUNT);
	qd_assert(qd_runner_message_encode(&m, again, sizeof again) == size &&
		  memcmp(again, data, size) == 0);
}

static void command(const uint8_t *data, size_t size)
{
	struct qd_privcmd c;
	if (!qd_privcmd_decode(data, size, &c))
		return;
	qd_assert(qd_privcmd_encode(&c, again) == size && memcmp(again, data, size) == 0);
}

static void result(const uint8_t *data, size_t size)
{
	struct qd_privcmd_result r;
	if (qd_privcmd_result_decode(data, size, &r))
		qd_assert(qd_privcmd_result_encode(&r, again) == size && memcmp(again, data, size) == 0);
}

/* A verb and the JSON that the page sends with it: what the one process takes, the other does not refuse as a packet. */
static void body(const uint8_t *data, size_t size)
{
	struct qd_privcmd c;
	if (size == 0)
		return;
	json_t *document = json_loadb((const char *)data + 1, size - 1, 0, NULL);
	if (qd_privcmd_read((enum qd_privcmd_verb)(data[0] % QD_PRIVCMD_COUNT), document, &c) == NULL)
		qd_assert(qd_privcmd_decode(again, qd_privcmd_encode(&c, again), &c));
	json_decref(document);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static void (*const kinds[FUZZ_WHICH])(const uint8_t *, size_t) = {
		[FUZZ_REQUEST] = request, [FUZZ_ANSWER] = answer,   [FUZZ_ORDER] = order,
		[FUZZ_REPORT] = report,	  [FUZZ_COMMAND] = command, [FUZZ_RESULT] = result,
		[FUZZ_BODY] = body,
	};
	if (size > 0)
		kinds[data[0] % FUZZ_WHICH](data + 1, size - 1);
	return 0;
}
