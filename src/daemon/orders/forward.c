/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/orders/forward.h"

#include "base/assert.h"
#include "conf/cluster_conf.h"
#include "daemon/peers/peer_request.h"
#include "control/wire.h"
#include "quorumd/errors.h"

#include <stdlib.h>
#include <string.h>

struct qd_forward {
	struct qd_forward_config config;
	struct qd_peer_request out; /* the request of an operator of this node, to the leader */
	/* of another node's operator, here */
	uint64_t number; /* of the connection that waits; 0: none */
	struct qd_forward_request words;
	struct qd_peer_request text; /* the new configuration, from who asks */
};

/* ------------------------------------------------ words and replies */

/* Of what nodes say to each other: those of an earlier release understand it. */
enum { FORWARD_VERSION = 5 };

static void version(struct qd_fields *f)
{
	f->invalid = f->invalid || qd_field_number(f, FORWARD_VERSION, 2) != FORWARD_VERSION;
}

static void walk_words(struct qd_fields *f, struct qd_forward_request *w)
{
	version(f);
	qd_field_u32(f, &w->ask);
	qd_field_u32(f, &w->to);
	qd_wire_tag(f, &w->from);
	qd_field_u32(f, &w->group); /* zeros from an earlier release, which does not look for them either */
	qd_field_bool(f, &w->reset);
}

/* What the leader's control server is busy with during that request. QD_ASK_NONE: it is not for the leader. */
static enum qd_control_ask control_ask_of(uint32_t word)
{
	return word == QD_HANDOVER_WORD	     ? QD_ASK_HANDOVER
	       : word == QD_CHANGE_WORD	     ? QD_ASK_CHANGE
	       : word == QD_GROUP_WORD	     ? QD_ASK_GROUP
	       : word == QD_GROUP_ORDER_WORD ? QD_ASK_GROUP_ORDER
					     : QD_ASK_NONE;
}

bool qd_forward_request_decode(const uint8_t from[QD_TRANSFER_WORDS], struct qd_forward_request *w)
{
	struct qd_fields f = qd_fields_reading(from, QD_TRANSFER_WORDS);
	*w = (struct qd_forward_request){0};
	walk_words(&f, w);
	return !f.invalid && !f.r.failed &&
	       (control_ask_of(w->ask) != QD_ASK_NONE ||
		(w->ask >= QD_PRECHECK_REQUEST && w->ask <= QD_AUDIT_REQUEST));
}

void qd_forward_request_encode(struct qd_forward_request request, uint8_t to[QD_TRANSFER_WORDS])
{
	struct qd_fields f = qd_fields_writing(to, QD_TRANSFER_WORDS);
	walk_words(&f, &request);
	qd_assert(qd_fields_written(&f) > 0);
}

void qd_forward_kind(uint32_t word, uint8_t to[QD_TRANSFER_WORDS])
{
	qd_forward_request_encode((struct qd_forward_request){.ask = word}, to);
}

void qd_forward_resource(enum qd_forward_kind word, uint32_t group, uint32_t resource, bool reset,
			 struct qd_transfer_question *out)
{
	const struct qd_forward_request w = {.ask = word, .to = resource, .group = group, .reset = reset};
	qd_forward_request_encode(w, out->words);
	out->request = true;
}

static void walk_reply(struct qd_fields *f, struct qd_control_reply *r)
{
	version(f);
	qd_wire_reply(f, r);
}

size_t qd_forward_reply_encode(const struct qd_control_reply *reply, uint8_t to[QD_TRANSFER_ANSWER_MAX])
{
	struct qd_control_reply copy = *reply;
	struct qd_fields f = qd_fields_writing(to, QD_TRANSFER_ANSWER_MAX);
	walk_reply(&f, &copy);
	return qd_fields_written(&f);
}

bool qd_forward_reply_decode(const uint8_t *data, size_t len_bytes, struct qd_control_reply *out)
{
	struct qd_fields f = qd_fields_reading(data, len_bytes);
	*out = (struct qd_control_reply){0};
	walk_reply(&f, out);
	return qd_fields_read_all(&f);
}

/* After a good reply the digest. */
static void walk_report(struct qd_fields *f, uint8_t digest[QD_DIGEST_BYTES])
{
	struct qd_control_reply reply = {.reply = QD_REPLY_DONE};
	walk_reply(f, &reply);
	f->invalid = f->invalid || reply.reply != QD_REPLY_DONE;
	qd_field_bytes(f, digest, QD_DIGEST_BYTES);
}

bool qd_forward_report_decode(const uint8_t *data, size_t len_bytes, uint8_t digest[QD_DIGEST_BYTES])
{
	struct qd_fields f = qd_fields_reading(data, len_bytes);
	walk_report(&f, digest);
	return qd_fields_read_all(&f);
}

/* ------------------------------------------------ ways */

static const char *name_of(const struct qd_forward *f, uint32_t id)
{
	return f->config.conf->nodes[id].name;
}

static bool go(struct qd_forward *f, struct qd_peer_request *w, qd_transfer_done_fn *done)
{
	return qd_peer_request_send(w, f->config.conf, f->config.transfer, done, f);
}

/* ------------------------------------------------ this node's operator */

static void give_up(struct qd_forward *f, const char *why, bool asked)
{
	const uint32_t peer = f->out.peer;
	f->out = (struct qd_peer_request){0};
	if (asked)
		qd_control_server_refuse(f->config.control, QD_REPLY_FAILED,
					 "node %s, which led, was asked and has not answered: %s; what was "
					 "asked may be done all the same: look before you ask again",
					 name_of(f, peer), why);
	else
		qd_control_server_refuse(f->config.control, QD_REPLY_FAILED,
					 "node %s, which leads, cannot be asked: %s", name_of(f, peer), why);
}

/* With the name of who answers, where there is something to say. */
static void pass_on(struct qd_forward *f, const struct qd_control_reply *r)
{
	const uint32_t peer = f->out.peer;
	f->out = (struct qd_peer_request){0};
	if (r->why[0] == '\0')
		qd_control_server_reply(f->config.control, r->reply);
	else if (r->reply == QD_REPLY_NOWHERE ||
		 r->reply == QD_REPLY_NO_SUCH_NODE) /* about others than itself */
		qd_control_server_refuse(f->config.control, r->reply, "%s", r->why);
	else
		qd_control_server_refuse(f->config.control, r->reply, "node %s, which leads: %s",
					 name_of(f, peer), r->why);
}

static void on_answer(void *context, const struct qd_transfer_done *done)
{
	struct qd_forward *f = context;
	struct qd_control_reply reply;
	if (done->id != f->out.fetch)
		return;
	if (done->result != QD_TRANSFER_OK && !done->asked) {
		f->out.link++;
		if (!go(f, &f->out, on_answer))
			give_up(f, qd_transfer_result_text(done->result), false);
		return;
	}
	if (done->result != QD_TRANSFER_OK)
		give_up(f, qd_transfer_result_text(done->result), true);
	else if (!qd_forward_reply_decode(done->body, done->len_bytes, &reply))
		give_up(f, "it speaks another version of quorumd", true);
	else
		pass_on(f, &reply);
}

/* The leader of the view, when that is another node; 0. */
static uint32_t leader_elsewhere(const struct qd_forward *f)
{
	const struct qd_cluster *c = &f->config.node->cluster;
	const struct qd_view *v = &c->stored.installed;
	return c->state == QD_CLUSTER_MEMBER && v->epoch != 0 ? qd_epoch_node(v->epoch) : 0;
}

static bool ask_leader(struct qd_forward *f, const struct qd_forward_request *words, const uint8_t *digest)
{
	const uint32_t leader = leader_elsewhere(f);
	/* What another node asked for is answered here, whatever this node has become. */
	if (leader == 0 || f->number != 0)
		return false;
	f->out = (struct qd_peer_request){.peer = leader, .question = {.request = true}};
	qd_forward_request_encode(*words, f->out.question.words);
	if (digest != NULL)
		memcpy(f->out.question.digest, digest, QD_DIGEST_BYTES);
	if (!go(f, &f->out, on_answer))
		give_up(f, "other transfers are under way: ask again", false);
	return true;
}

bool qd_forward_change(struct qd_forward *f, struct qd_tag from, uint32_t off,
		       const uint8_t digest[QD_DIGEST_BYTES])
{
	return ask_leader(f, &(struct qd_forward_request){.ask = QD_CHANGE_WORD, .from = from, .to = off},
			  digest);
}

bool qd_forward_handover(struct qd_forward *f, uint32_t to)
{
	return ask_leader(f, &(struct qd_forward_request){.ask = QD_HANDOVER_WORD, .to = to}, NULL);
}

bool qd_forward_group(struct qd_forward *f)
{
	return ask_leader(f, &(struct qd_forward_request){.ask = QD_GROUP_WORD}, NULL);
}

bool qd_forward_group_order(struct qd_forward *f, uint32_t group, bool reset, uint32_t to)
{
	return ask_leader(f,
			  &(struct qd_forward_request){
				  .ask = QD_GROUP_ORDER_WORD, .group = group, .reset = reset, .to = to},
			  NULL);
}

/* ------------------------------------------------ another node's operator */

static void answer(struct qd_forward *f, uint64_t number, const struct qd_control_reply *reply)
{
	uint8_t bytes[QD_TRANSFER_ANSWER_MAX];
	const size_t len = qd_forward_reply_encode(reply, bytes);
	qd_assert(len > 0);
	qd_transfer_answer(f->config.transfer, number, bytes, len);
}

static void on_reply(void *context, const struct qd_control_reply *reply)
{
	struct qd_forward *f = context;
	const uint64_t number = f->number;
	f->number = 0;
	answer(f, number, reply);
}

static void on_text(void *context, const struct qd_transfer_done *done)
{
	struct qd_forward *f = context;
	if (done->id != f->text.fetch)
		return;
	f->text.fetch = 0;
	if (done->result == QD_TRANSFER_OK && done->len_bytes > 0 &&
	    done->len_bytes <= QD_CLUSTER_CONF_BYTES_MAX) {
		qd_operator_change(f->config.operator, f->words.from, f->words.to, (const char *)done->body,
				   done->len_bytes);
		return;
	}
	f->text.link++;
	if (done->result == QD_TRANSFER_OK || !go(f, &f->text, on_text))
		qd_control_server_refuse(f->config.control, QD_REPLY_FAILED,
					 "the new configuration cannot be fetched from node %s: %s",
					 name_of(f, f->text.peer), qd_transfer_result_text(done->result));
}

static void begin(struct qd_forward *f, const struct qd_transfer_asked *asked)
{
	if (f->words.ask == QD_HANDOVER_WORD) {
		f->config.handover(f->config.context, f->words.to);
		return;
	}
	if (f->words.ask == QD_GROUP_WORD) {
		f->config.group(f->config.context);
		return;
	}
	if (f->words.ask == QD_GROUP_ORDER_WORD) {
		f->config.group_order(f->config.context, f->words.group, f->words.reset, f->words.to);
		return;
	}
	f->text = (struct qd_peer_request){.peer = asked->from};
	memcpy(f->text.question.digest, asked->question->digest, QD_DIGEST_BYTES);
	if (!go(f, &f->text, on_text))
		qd_control_server_refuse(f->config.control, QD_REPLY_BUSY,
					 "other transfers are under way: ask again");
}

static void answer_document(const struct qd_forward *f, const struct qd_transfer_asked *asked,
			    const struct qd_forward_request *w)
{
	uint8_t digest[QD_DIGEST_BYTES];
	uint8_t bytes[QD_TRANSFER_ANSWER_MAX];
	struct qd_fields fields = qd_fields_writing(bytes, sizeof(bytes));
	if (w->ask == QD_REPORT_REQUEST)
		f->config.report(f->config.context, w->to, digest);
	else if (w->ask == QD_AUDIT_REQUEST)
		qd_audit_sync_asked(f->config.audit, asked->from, asked->question->digest, digest);
	else
		f->config.output(f->config.context, w->group, w->to, digest);
	walk_report(&fields, digest);
	qd_transfer_answer(f->config.transfer, asked->number, bytes, qd_fields_written(&fields));
}

static void on_asked(void *context, const struct qd_transfer_asked *asked)
{
	struct qd_forward *f = context;
	struct qd_control_reply reply = {.reply = QD_REPLY_FAILED};
	struct qd_forward_request words;
	if (!qd_forward_request_decode(asked->question->words, &words)) {
		(void)snprintf(reply.why, sizeof(reply.why),
			       "the two nodes have different versions of quorumd");
	} else if (words.ask == QD_PRECHECK_REQUEST) {
		qd_precheck_asked(f->config.precheck, asked);
		return;
	} else if (words.ask == QD_REPORT_REQUEST || words.ask == QD_OUTPUT_REQUEST ||
		   words.ask == QD_AUDIT_REQUEST) {
		answer_document(f, asked, &words);
		return;
	} else if (words.ask == QD_RESOURCE_REQUEST) {
		f->config.resource_order(f->config.context, words.group, words.to, words.reset, &reply);
	} else if (f->config.node->cluster.state != QD_CLUSTER_LEADING) {
		reply.reply = QD_REPLY_NO_VIEW;
	} else if (!qd_control_server_take(f->config.control, control_ask_of(words.ask), on_reply, f)) {
		reply.reply = QD_REPLY_BUSY;
		(void)snprintf(reply.why, sizeof(reply.why),
			       "another operator's request is under way: ask again when it is done");
	} else {
		f->number = asked->number;
		f->words = words;
		begin(f, asked);
		return;
	}
	answer(f, asked->number, &reply);
}

/* ------------------------------------------------ from outside */

void qd_forward_tick(struct qd_forward *f)
{
	if (f->out.fetch == 0 || qd_set_has(f->config.node->cluster.hears, f->out.peer))
		return;
	qd_transfer_cancel(f->config.transfer, f->out.fetch);
	give_up(f, "it is not heard any more", true);
}

int qd_forward_open(const struct qd_forward_config *config, struct qd_forward **out)
{
	struct qd_forward *f = calloc(1, sizeof(*f));
	*out = f;
	if (f == NULL)
		return -QD_ERR_NOMEM;
	f->config = *config;
	qd_transfer_take_requests(config->transfer, on_asked, f);
	return 0;
}

void qd_forward_close(struct qd_forward *f)
{
	if (f == NULL)
		return;
	qd_transfer_take_requests(f->config.transfer, NULL, NULL);
	free(f);
}
