/* SPDX-License-Identifier: Apache-2.0 */
/* Calls between three nodes on two loopback networks. Node 1 calls. */
#include "unit/unit.h"

#include "daemon/peers/rpc.h"
#include "drv/rig.h"
#include "net/keyfile.h"

enum { NODES = 3, NETWORKS = 2, ANSWERS_MAX = 8, PATIENCE_MS = 30000 };

static const struct qd_rpc_request REQUEST = {.kind = QD_RPC_REPORT};
static char key_file[64];
static struct qd_loop loop;
static struct qd_node core; /* of all nodes: whom they hear */

static struct peer {
	struct qd_conf conf;
	struct qd_rpc *rpc;
	bool mute;
	uint32_t request_count;
	uint8_t digest[QD_DIGEST_BYTES]; /* of the payload that it serves */
} peers[NODES + 1];

static struct {
	struct qd_rpc_call call;
	struct qd_rpc_answer answers[ANSWERS_MAX];
	uint32_t answer_count;
	uint32_t ended_count;
	bool follows;
} seen;

static void on_request(void *context, const struct qd_rpc_incoming *in)
{
	struct peer *p = context;
	p->request_count++;
	if (!p->mute)
		qd_rpc_reply_digest(p->rpc, in->id, p->digest);
}

static void on_answer(void *context, const struct qd_rpc_answer *a)
{
	uint8_t digest[QD_DIGEST_BYTES];
	if (UNIT_OK(seen.answer_count < ANSWERS_MAX))
		seen.answers[seen.answer_count++] = *a;
	if (seen.follows && !a->is_payload && UNIT_OK(qd_rpc_digest_decode(a->data, a->len_bytes, digest)))
		qd_rpc_follow(context, a->from, digest);
}

static void on_ended(void *context, struct qd_mono now)
{
	(void)context;
	(void)now;
	seen.ended_count++;
}

static void open_peer(uint32_t id, uint16_t port)
{
	char text[QD_KEYFILE_WHY_MAX];
	struct peer *p = &peers[id];
	memset(p, 0, sizeof *p);
	p->conf.node_id = id;
	p->conf.members = core.cluster.hears;
	p->conf.network_count = NETWORKS;
	p->conf.heartbeat_port = port;
	memcpy(p->conf.key_file, key_file, sizeof key_file);
	for (uint32_t node = 1; node <= NODES; node++)
		for (uint32_t l = 0; l < NETWORKS; l++) {
			(void)snprintf(text, sizeof text, "127.0.%u.%u", l, node);
			UNIT_OK(qd_address_parse(text, &p->conf.nodes[node].addresses[l]));
		}
	UNIT_EQUAL(qd_rpc_open(&loop, &p->conf, &core, &p->rpc, text), 0);
	qd_transfer_put(qd_rpc_transfer(p->rpc), QD_TRANSFER_REPORT, "abc", id, p->digest);
	qd_rpc_serve(p->rpc, QD_RPC_REPORT, on_request, p);
}

static void begin(void)
{
	const uint16_t port = rig_free_port();
	core.cluster.hears = qd_set_of(1) | qd_set_of(2) | qd_set_of(3);
	for (uint32_t id = 1; id <= NODES; id++) {
		qd_rpc_close(peers[id].rpc);
		open_peer(id, port);
	}
	memset(&seen, 0, sizeof seen);
	seen.call = (struct qd_rpc_call){.answered = on_answer, .ended = on_ended, .context = &seen.call};
	qd_rpc_add(peers[1].rpc, &seen.call);
}

/* Only the caller is ticked, and only at its deadline: a call that forgets to set one never ends. */
static void run_until(const uint32_t *counter, uint32_t value)
{
	const struct qd_mono until = qd_mono_add(qd_clock_now(), qd_span_ms(PATIENCE_MS));
	while (*counter < value && UNIT_OK(qd_mono_before(qd_clock_now(), until))) {
		const struct qd_mono due = qd_rpc_deadline(peers[1].rpc);
		if (qd_mono_reached(qd_clock_now(), due))
			qd_rpc_tick(peers[1].rpc, qd_clock_now());
		else
			UNIT_OK(qd_loop_arm(&loop, qd_mono_min(due, until)) == 0 && qd_loop_step(&loop) == 0);
	}
}

static void asks_each_node_and_follows(void)
{
	begin();
	seen.follows = true;
	qd_rpc_ask(&seen.call, core.cluster.hears, REQUEST, NULL);
	run_until(&seen.ended_count, 1);
	UNIT_EQUAL(seen.answer_count, 4);
	for (uint32_t i = 0; i < 4; i++) {
		UNIT_EQUAL(seen.answers[i].from, 2 + i / 2);
		UNIT_EQUAL(seen.answers[i].is_payload, i % 2);
	}
	UNIT_EQUAL(seen.answers[3].len_bytes, 3);
	UNIT_OK(!seen.call.open && peers[1].request_count == 0);
}

static void tries_the_next_network(void)
{
	begin();
	peers[2].conf.nodes[2].addresses[0] = (struct qd_address){0};
	peers[3].conf.network_count = 0;
	qd_rpc_configure(peers[2].rpc, qd_clock_now());
	qd_rpc_configure(peers[3].rpc, qd_clock_now());
	qd_rpc_ask(&seen.call, core.cluster.hears, REQUEST, NULL);
	run_until(&seen.ended_count, 1);
	UNIT_EQUAL(seen.answer_count, 2);
	UNIT_OK(seen.answers[0].data != NULL);
	UNIT_OK(seen.answers[1].data == NULL && !seen.answers[1].was_sent);
}

static void repeats_only_a_fetch(void)
{
	begin();
	const struct qd_transfer_counters *served = qd_transfer_count(qd_rpc_transfer(peers[2].rpc));
	qd_transfer_take_requests(qd_rpc_transfer(peers[2].rpc), NULL,
				  NULL); /* each fails after it was sent */
	qd_rpc_ask(&seen.call, qd_set_of(2), REQUEST, NULL);
	run_until(&seen.ended_count, 1);
	UNIT_OK(seen.answers[0].data == NULL && seen.answers[0].was_sent);
	UNIT_EQUAL(served->absent, 1);
	qd_rpc_fetch(&seen.call, qd_set_of(2), peers[3].digest);
	run_until(&seen.ended_count, 2);
	UNIT_OK(seen.answer_count == 2 && seen.answers[1].data == NULL);
	UNIT_EQUAL(served->absent, 1 + NETWORKS);
}

static void fails_when_not_heard(void)
{
	begin();
	peers[2].mute = true;
	qd_rpc_ask(&seen.call, core.cluster.hears, REQUEST, NULL);
	run_until(&peers[2].request_count, 1);
	core.cluster.hears = qd_set_of(1);
	qd_rpc_tick(peers[1].rpc, qd_clock_now());
	run_until(&seen.ended_count, 1);
	UNIT_EQUAL(seen.answer_count, 2);
	UNIT_OK(seen.answers[0].data == NULL && seen.answers[0].was_sent);
	UNIT_OK(seen.answers[1].data == NULL && !seen.answers[1].was_sent);
	qd_rpc_fetch(&seen.call, qd_set_of(2), peers[2].digest);
	run_until(&seen.ended_count, 2);
	UNIT_EQUAL(seen.answers[2].len_bytes, 2);
}

static void ends_at_the_limit(void)
{
	for (int mute = 0; mute < 2; mute++) {
		begin();
		peers[2].mute = mute != 0;
		seen.call.limit = qd_span_ms(PATIENCE_MS);
		qd_rpc_ask(&seen.call, core.cluster.hears, REQUEST, NULL);
		run_until(mute != 0 ? &peers[2].request_count : &seen.answer_count, 1);
		for (int tick = 0; tick < 2; tick++)
			qd_rpc_tick(peers[1].rpc, qd_mono_add(qd_clock_now(), seen.call.limit));
		UNIT_OK(seen.answer_count == 1 && seen.ended_count == 1 && !seen.call.open);
		UNIT_EQUAL(seen.answers[0].data == NULL, mute);
	}
}

static void waits_for_a_connection(void)
{
	static struct qd_rpc_call others[QD_TRANSFER_FETCHES];
	begin();
	peers[2].mute = true;
	for (uint32_t i = 0; i < QD_TRANSFER_FETCHES; i++) {
		others[i] = (struct qd_rpc_call){.answered = on_answer};
		qd_rpc_add(peers[1].rpc, &others[i]);
		qd_rpc_ask(&others[i], qd_set_of(2), REQUEST, NULL);
	}
	run_until(&peers[2].request_count, QD_TRANSFER_FETCHES);
	qd_rpc_ask(&seen.call, qd_set_of(3), REQUEST, NULL);
	qd_rpc_tick(peers[1].rpc, qd_clock_now());
	UNIT_EQUAL(seen.answer_count, 0);
	qd_rpc_cancel(&others[0]);
	run_until(&seen.ended_count, 1);
	UNIT_OK(seen.answer_count == 1 && seen.answers[0].from == 3 && seen.answers[0].data != NULL);
}

static const struct unit_test TESTS[] = {
	{"a call asks the other nodes in turn, and fetches what they name", asks_each_node_and_follows},
	{"a node is tried on every network", tries_the_next_network},
	{"a fetch is repeated on the next network, a request that was sent is not", repeats_only_a_fetch},
	{"a request fails when its node is not heard, a fetch does not", fails_when_not_heard},
	{"at the limit only the node that is being asked has failed", ends_at_the_limit},
	{"a call waits while all connections are in use", waits_for_a_connection},
};

int main(void)
{
	char folder[] = "/tmp/t_rpc.XXXXXX";
	char why[QD_KEYFILE_WHY_MAX];
	struct qd_keyfile keys;
	if (mkdtemp(folder) == NULL || qd_loop_open(&loop) != 0 || qd_keyfile_make(&keys) != 0)
		return 1;
	(void)snprintf(key_file, sizeof key_file, "%s/key", folder);
	const int failed = qd_keyfile_create(key_file, &keys, why) == 0
				   ? unit_run("t_rpc", TESTS, UNIT_COUNT(TESTS))
				   : 1;
	for (uint32_t id = 1; id <= NODES; id++)
		qd_rpc_close(peers[id].rpc);
	qd_loop_close(&loop);
	return unlink(key_file) == 0 && rmdir(folder) == 0 ? failed : 1;
}
