/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/orders/precheck.h"

#include "base/assert.h"
#include "os/loop.h"
#include "conf/cluster_conf.h"
#include "daemon/orders/forward.h"
#include "daemon/peers/peer_request.h"
#include "quorumd/errors.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { UNASKED_FOR_MS = 600000 }; /* the way may be open again, and nobody has tried since */

struct qd_precheck {
	struct qd_precheck_config config;
	/* the leader's end */
	bool open;
	bool done;
	uint64_t unheard; /* members that are not asked */
	uint64_t left;	  /* who is still to be asked */
	char newer[QD_CONF_KEY_MAX];
	char unasked[QD_CONTROL_SPREAD_WHY_MAX]; /* why the last change got no further than this */
	struct qd_mono unasked_at;
	struct qd_peer_request out;
	struct qd_control_reply reply;
	/* the member's end */
	uint64_t number; /* of the connection that waits; 0: none */
	bool validating;
	bool storing; /* it is good, and the store has not answered yet */
	struct qd_peer_request text;
};

int qd_precheck_open(const struct qd_precheck_config *config, struct qd_precheck **out)
{
	struct qd_precheck *l = calloc(1, sizeof(*l));
	*out = l;
	if (l == NULL)
		return -QD_ERR_NOMEM;
	l->config = *config;
	return 0;
}

void qd_precheck_close(struct qd_precheck *l)
{
	free(l);
}

/* ------------------------------------------------ the leader's end */

static const char *name_of(const struct qd_precheck *l, uint32_t id)
{
	return l->config.conf->nodes[id].name;
}

__attribute__((format(printf, 3, 4))) static void finish(struct qd_precheck *l, enum qd_reply reply,
							 const char *format, ...)
{
	va_list args;
	va_start(args, format);
	(void)vsnprintf(l->reply.why, sizeof(l->reply.why), format,
			args); /* what is cut off is the mend's end */
	va_end(args);
	l->reply.reply = reply;
	l->out = (struct qd_peer_request){0};
	l->done = true;
}

static void cannot_ask(struct qd_precheck *l, const char *why)
{
	(void)snprintf(l->unasked, sizeof(l->unasked),
		       "node %s cannot be asked whether it can use a new one: %s", name_of(l, l->out.peer),
		       why);
	l->unasked_at = qd_clock_now();
	finish(l, QD_REPLY_FAILED, "node %s cannot be asked whether it can use it: %s; nothing is changed",
	       name_of(l, l->out.peer), why);
}

static void ask_next(struct qd_precheck *l);

static void on_answer(void *context, const struct qd_transfer_done *done)
{
	struct qd_precheck *l = context;
	struct qd_control_reply r;
	const char *name = name_of(l, done->peer);
	if (!l->open || l->done || done->id != l->out.fetch)
		return;
	if (done->result != QD_TRANSFER_OK) {
		l->out.link++;
		if (done->asked ||
		    !qd_peer_request_send(&l->out, l->config.conf, l->config.transfer, on_answer, l))
			cannot_ask(l, qd_transfer_result_text(done->result));
		return;
	}
	/* FAILED: a released program, which cannot look. */
	const bool older =
		!qd_forward_reply_decode(done->body, done->len_bytes, &r) || r.reply == QD_REPLY_FAILED;
	if (older && l->newer[0] != '\0')
		finish(l, QD_REPLY_INVALID,
		       "node %s has an older quorumd, which does not know %s and could not start again: "
		       "install "
		       "the newer one there first",
		       name, l->newer);
	else if (!older && r.reply != QD_REPLY_DONE)
		finish(l, r.reply, "node %s cannot use it: %s", name, r.why);
	else
		ask_next(l);
}

static void ask_next(struct qd_precheck *l)
{
	const uint32_t id = qd_set_first(l->left);
	const struct qd_transfer_question question = l->out.question;
	if (id == 0) {
		l->unasked[0] = '\0';
		finish(l, QD_REPLY_DONE, "%s", "");
		return;
	}
	l->left &= ~qd_set_of(id);
	l->out = (struct qd_peer_request){.peer = id, .question = question};
	if (!qd_peer_request_send(&l->out, l->config.conf, l->config.transfer, on_answer, l))
		cannot_ask(l, "other transfers are under way: ask again");
}

void qd_precheck_begin(struct qd_precheck *l, const uint8_t digest[QD_DIGEST_BYTES], const char *newer)
{
	const struct qd_cluster *c = &l->config.node->cluster;
	const bool leads = c->state == QD_CLUSTER_LEADING;
	l->open = true;
	l->done = false;
	l->left = leads ? c->lead.view.members & c->hears & l->config.conf->members &
				  ~qd_set_of(c->config.node_id)
			: 0;
	l->unheard = leads ? c->lead.view.members & ~l->left & ~qd_set_of(c->config.node_id) : 0;
	(void)snprintf(l->newer, sizeof(l->newer), "%s", newer);
	l->out = (struct qd_peer_request){.question = {.request = true}};
	memcpy(l->out.question.digest, digest, QD_DIGEST_BYTES);
	qd_forward_kind(QD_PRECHECK_REQUEST, l->out.question.words);
	ask_next(l);
}

uint64_t qd_precheck_unheard(const struct qd_precheck *l)
{
	return l->unheard;
}

const char *qd_precheck_unasked(const struct qd_precheck *l, struct qd_mono now)
{
	const struct qd_mono until = qd_mono_add(l->unasked_at, qd_span_ms(UNASKED_FOR_MS));
	return qd_mono_before(now, until) ? l->unasked : "";
}

bool qd_precheck_done(struct qd_precheck *l, struct qd_control_reply *reply)
{
	if (!l->open || !l->done)
		return false;
	l->open = false;
	*reply = l->reply;
	return true;
}

/* ------------------------------------------------ the member's end */

static void answer(struct qd_precheck *l, enum qd_reply reply, const char *why)
{
	struct qd_control_reply r = {.reply = reply};
	uint8_t bytes[QD_TRANSFER_ANSWER_MAX];
	(void)snprintf(r.why, sizeof(r.why), "%s", why);
	const size_t len = qd_forward_reply_encode(&r, bytes);
	qd_assert(len > 0);
	qd_transfer_answer(l->config.transfer, l->number, bytes, len);
	l->number = 0;
	l->validating = false;
	l->storing = false;
	l->text = (struct qd_peer_request){0};
}

static void on_text(void *context, const struct qd_transfer_done *done)
{
	struct qd_precheck *l = context;
	if (l->number == 0 || done->id != l->text.fetch)
		return;
	l->text.fetch = 0;
	if (done->result == QD_TRANSFER_OK && done->len_bytes > 0 &&
	    done->len_bytes <= QD_CLUSTER_CONF_BYTES_MAX) {
		const struct qd_conf_text body = {.name = "new configuration",
						  .text = (const char *)done->body,
						  .len_bytes = done->len_bytes};
		l->validating = qd_validator_ask(l->config.validator, QD_VALIDATOR_PRECHECK, &body,
						 l->config.conf->node_id, qd_clock_now());
		if (l->validating)
			qd_store_monitor_stage(l->config.store, body.text, body.len_bytes);
		else
			answer(l, QD_REPLY_BUSY, "it still reads another one: ask again");
		return;
	}
	l->text.link++;
	if (done->result == QD_TRANSFER_OK ||
	    !qd_peer_request_send(&l->text, l->config.conf, l->config.transfer, on_text, l))
		answer(l, QD_REPLY_BUSY, "it cannot fetch the text from the leader");
}

void qd_precheck_asked(struct qd_precheck *l, const struct qd_transfer_asked *asked)
{
	if (l->number != 0) /* of a leader that asks no more: its connection is gone */
		answer(l, QD_REPLY_BUSY, "another leader asks");
	l->number = asked->number;
	l->text = (struct qd_peer_request){.peer = asked->from};
	memcpy(l->text.question.digest, asked->question->digest, QD_DIGEST_BYTES);
	if (!qd_peer_request_send(&l->text, l->config.conf, l->config.transfer, on_text, l))
		answer(l, QD_REPLY_BUSY, "other transfers are under way there: ask again");
}

/* Not FAILED: to the leader that is a program which cannot look. */
static void answer_stored(struct qd_precheck *l)
{
	const struct qd_store_monitor *m = l->config.store;
	char why[QD_CONTROL_WHY_MAX];
	(void)snprintf(why, sizeof(why), "its store does not take it: %.400s; nothing is changed",
		       m->staging_why);
	if (m->staging == QD_STAGING_DONE)
		answer(l, QD_REPLY_DONE, "");
	else
		answer(l, QD_REPLY_INVALID, why);
}

static void answer_validated(struct qd_precheck *l, const struct qd_validation *r)
{
	static const struct qd_table no_groups = {.version = QD_TABLE_VERSION};
	/* Who is removed by it need not be able to use it. */
	const bool removed = r->status != -QD_ERR_TIMEOUT && r->conf.members != 0 &&
			     !qd_set_has(r->conf.members, l->config.conf->node_id);
	struct qd_control_reply reply;
	if (!removed && r->status != 0) {
		answer(l, QD_REPLY_INVALID, r->messages.text[0]);
		return;
	}
	const struct qd_proposal p = {.fresh = removed ? &no_groups : r->groups, .nodes = r->conf.members};
	l->config.validate_change(l->config.context, &p, false, &reply);
	if (reply.reply == QD_REPLY_DONE && !removed)
		l->storing = true;
	else /* not FAILED, as above */
		answer(l, reply.reply == QD_REPLY_FAILED ? QD_REPLY_INVALID : reply.reply, reply.why);
}

void qd_precheck_tick(struct qd_precheck *l, struct qd_mono now)
{
	struct qd_validation *r = qd_validator_done(l->config.validator, QD_VALIDATOR_PRECHECK, now);
	if (r != NULL) {
		if (l->number != 0 && l->validating)
			answer_validated(l, r);
		explicit_bzero(&r->conf.chap, sizeof(r->conf.chap));
	}
	if (l->storing && l->config.store->staging != QD_STAGING_BUSY)
		answer_stored(l);
	if (!l->open || l->done || l->out.fetch == 0 ||
	    qd_set_has(l->config.node->cluster.hears, l->out.peer))
		return;
	qd_transfer_cancel(l->config.transfer, l->out.fetch);
	cannot_ask(l, "it is not heard any more");
}
