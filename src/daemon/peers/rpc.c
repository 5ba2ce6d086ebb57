/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/peers/rpc.h"

#include "base/assert.h"
#include "net/keyfile.h"
#include "quorumd/errors.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { BUSY_RETRY_MS = 20 }; /* while all connections are in use */

struct handler {
	qd_rpc_handler_fn *fn;
	void *context;
};

struct qd_rpc {
	const struct qd_conf *conf;
	const struct qd_node *node;
	struct qd_transfer *transfer;
	struct qd_rpc_call *calls;
	struct handler handlers[QD_RPC_KIND_LIMIT];
};

/* ------------------------------------------------ calling */

void qd_rpc_add(struct qd_rpc *rpc, struct qd_rpc_call *call)
{
	call->rpc = rpc;
	call->next = rpc->calls;
	rpc->calls = call;
}

static void leave_node(struct qd_rpc_call *call)
{
	qd_transfer_cancel(call->rpc->transfer, call->connection);
	call->connection = 0;
	call->node = 0;
	call->link_rank = 0;
	call->due = QD_MONO_ZERO;
}

void qd_rpc_cancel(struct qd_rpc_call *call)
{
	leave_node(call);
	call->open = false;
}

void qd_rpc_fetch(struct qd_rpc_call *call, uint64_t nodes, const uint8_t digest[QD_DIGEST_BYTES])
{
	leave_node(call);
	call->open = true;
	call->left = nodes & ~qd_set_of(call->rpc->conf->node_id);
	call->ends = QD_MONO_ZERO;
	call->question = (struct qd_transfer_question){0};
	memcpy(call->question.digest, digest, QD_DIGEST_BYTES);
}

void qd_rpc_ask(struct qd_rpc_call *call, uint64_t nodes, struct qd_rpc_request request,
		const uint8_t *digest)
{
	static const uint8_t none[QD_DIGEST_BYTES];
	qd_rpc_fetch(call, nodes, digest != NULL ? digest : none);
	call->question.request = true;
	qd_rpc_request_encode(request, call->question.words);
}

void qd_rpc_follow(struct qd_rpc_call *call, uint32_t node, const uint8_t digest[QD_DIGEST_BYTES])
{
	qd_assert(call->open && call->node == 0);
	call->node = node;
	call->asking = (struct qd_transfer_question){0};
	memcpy(call->asking.digest, digest, QD_DIGEST_BYTES);
}

static void deliver(struct qd_rpc_call *call, struct qd_rpc_answer answer)
{
	answer.from = call->node;
	answer.is_payload = !call->asking.request;
	leave_node(call);
	call->answered(call->context, &answer);
}

static void fail(struct qd_rpc_call *call, const char *why)
{
	deliver(call, (struct qd_rpc_answer){.why = why, .was_sent = call->connection != 0});
}

/* The connection is not free before this returns, so the next tick continues the call. */
static void on_done(void *context, const struct qd_transfer_done *done)
{
	const struct qd_rpc *rpc = context;
	struct qd_rpc_call *call = rpc->calls;
	for (; call->connection != done->id; call = call->next)
		qd_assert(call->next != NULL);
	call->connection = 0;
	call->due = QD_MONO_ZERO;
	const bool may_repeat = done->result != QD_TRANSFER_OK && !(call->asking.request && done->asked);
	if (may_repeat && ++call->link_rank < rpc->conf->network_count)
		return;
	deliver(call, (struct qd_rpc_answer){.data = done->body,
					     .len_bytes = done->len_bytes,
					     .why = qd_transfer_result_text(done->result),
					     .was_sent = done->asked});
}

static void connect_to_node(struct qd_rpc_call *call, struct qd_mono now)
{
	const struct qd_conf *conf = call->rpc->conf;
	if (call->link_rank >= conf->network_count) {
		fail(call, qd_transfer_result_text(QD_TRANSFER_UNREACHABLE));
		return;
	}
	const uint32_t link = qd_transfer_link(call->rpc->transfer, conf->network_count, call->link_rank);
	const struct qd_transfer_want want = {
		.peer = call->node,
		.from = conf->nodes[conf->node_id].addresses[link],
		.to = conf->nodes[call->node].addresses[link],
		.question = call->asking,
	};
	call->connection = qd_transfer_fetch(call->rpc->transfer, &want, now);
	call->due = qd_mono_add(now, qd_span_ms(BUSY_RETRY_MS));
}

static void tick_call(struct qd_rpc_call *call, struct qd_mono now)
{
	if (call->ends.ns == 0)
		call->ends = call->limit.ns != 0 ? qd_mono_add(now, call->limit) : QD_NEVER;
	const bool late = qd_mono_reached(now, call->ends);
	if (call->node == 0 && call->left != 0 && !late) {
		call->node = qd_set_first(call->left);
		call->left &= ~qd_set_of(call->node);
		call->asking = call->question;
	}
	if (call->node == 0) {
		call->open = false;
		if (call->ended != NULL)
			call->ended(call->context, now);
	} else if (late) {
		fail(call, qd_transfer_result_text(QD_TRANSFER_TIMEOUT));
	} else if (call->asking.request && !qd_set_has(call->rpc->node->cluster.hears, call->node)) {
		fail(call, "it is not heard any more");
	} else if (call->connection == 0 && qd_mono_reached(now, call->due)) {
		connect_to_node(call, now);
	}
}

void qd_rpc_tick(struct qd_rpc *rpc, struct qd_mono now)
{
	if (qd_mono_reached(now, qd_transfer_deadline(rpc->transfer)))
		qd_transfer_tick(rpc->transfer, now);
	for (struct qd_rpc_call *call = rpc->calls; call != NULL; call = call->next)
		if (call->open)
			tick_call(call, now);
}

struct qd_mono qd_rpc_deadline(const struct qd_rpc *rpc)
{
	struct qd_mono at = qd_transfer_deadline(rpc->transfer);
	for (const struct qd_rpc_call *call = rpc->calls; call != NULL; call = call->next)
		if (call->open)
			at = qd_mono_min(at, call->connection != 0 ? call->ends : call->due);
	return at;
}

uint64_t qd_rpc_heard(const struct qd_rpc *rpc)
{
	return rpc->node->cluster.hears & rpc->conf->members & ~qd_set_of(rpc->conf->node_id);
}

/* ------------------------------------------------ serving */

void qd_rpc_serve(struct qd_rpc *rpc, enum qd_rpc_kind kind, qd_rpc_handler_fn *handler, void *context)
{
	rpc->handlers[kind] = (struct handler){handler, context};
}

void qd_rpc_reply(struct qd_rpc *rpc, uint64_t id, enum qd_reply reply, const char *why)
{
	struct qd_control_reply r = {.reply = reply};
	uint8_t bytes[QD_TRANSFER_ANSWER_MAX];
	(void)snprintf(r.why, sizeof r.why, "%s", why);
	qd_transfer_answer(rpc->transfer, id, bytes, qd_rpc_reply_encode(&r, bytes));
}

void qd_rpc_reply_digest(struct qd_rpc *rpc, uint64_t id, const uint8_t digest[QD_DIGEST_BYTES])
{
	uint8_t bytes[QD_TRANSFER_ANSWER_MAX];
	qd_transfer_answer(rpc->transfer, id, bytes, qd_rpc_digest_encode(digest, bytes));
}

static void on_request(void *context, const struct qd_transfer_asked *asked)
{
	struct qd_rpc *rpc = context;
	struct qd_rpc_incoming in = {
		.id = asked->number, .from = asked->from, .digest = asked->question->digest};
	if (!qd_rpc_request_decode(asked->question->words, &in.request)) {
		qd_rpc_reply(rpc, in.id, QD_REPLY_FAILED, "the two nodes have different versions of quorumd");
		return;
	}
	const struct handler *h = &rpc->handlers[in.request.kind];
	qd_assert(h->fn != NULL);
	h->fn(h->context, &in);
}

/* ------------------------------------------------ the transfer */

struct qd_transfer *qd_rpc_transfer(const struct qd_rpc *rpc)
{
	return rpc->transfer;
}

void qd_rpc_set_keys(struct qd_rpc *rpc, const struct qd_keyfile *keys)
{
	struct qd_transfer_key list[QD_KEYFILE_SLOTS];
	const uint32_t first = qd_keyfile_send_slot(keys); /* the transfer asks with its first key */
	for (uint32_t i = 0; i < keys->count; i++) {
		const uint32_t slot = (first + i) % keys->count;
		list[i].number = keys->slot[slot].number;
		memcpy(list[i].key, keys->slot[slot].key, QD_TRANSFER_KEY_BYTES);
	}
	qd_transfer_set_keys(rpc->transfer, list, keys->count);
	explicit_bzero(list, sizeof list);
}

void qd_rpc_configure(struct qd_rpc *rpc, struct qd_mono now)
{
	const struct qd_conf *conf = rpc->conf;
	struct qd_address local[QD_LINKS_MAX] = {0};
	for (uint32_t l = 0; l < conf->network_count; l++)
		local[l] = conf->nodes[conf->node_id].addresses[l];
	qd_transfer_set_peers(rpc->transfer, conf->members);
	qd_transfer_configure(rpc->transfer, local, now);
}

int qd_rpc_open(struct qd_loop *loop, const struct qd_conf *conf, const struct qd_node *node,
		struct qd_rpc **out, char *why)
{
	const struct qd_transfer_config config = {.node_id = conf->node_id,
						  .port = (uint16_t)conf->heartbeat_port};
	struct qd_rpc *rpc = calloc(1, sizeof *rpc);
	*out = rpc;
	if (rpc != NULL)
		*rpc = (struct qd_rpc){.conf = conf,
				       .node = node,
				       .transfer = qd_transfer_open(loop, &config, on_done, rpc)};
	if (rpc == NULL || rpc->transfer == NULL) {
		(void)snprintf(why, QD_KEYFILE_WHY_MAX, "no memory for connections to other nodes");
		return -QD_ERR_NOMEM;
	}
	qd_transfer_take_requests(rpc->transfer, on_request, rpc);
	qd_rpc_configure(rpc, qd_clock_now());
	struct qd_keyfile keys;
	const int rc = qd_keyfile_read(conf->key_file, &keys, why);
	if (rc == 0)
		qd_rpc_set_keys(rpc, &keys);
	qd_keyfile_wipe(&keys);
	return rc;
}

void qd_rpc_close(struct qd_rpc *rpc)
{
	if (rpc != NULL)
		qd_transfer_close(rpc->transfer);
	free(rpc);
}
