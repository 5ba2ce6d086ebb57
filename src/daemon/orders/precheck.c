/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/orders/precheck.h"

#include "conf/cluster_conf.h"
#include "group/change.h"
#include "quorumd/errors.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { UNASKED_FOR_MS = 600000 }; /* later, the node may be reachable again without anybody having tried */

struct qd_precheck {
	struct qd_precheck_config config;
	/* The leader's end: */
	struct qd_rpc_call call;
	uint64_t unheard;
	char newer[QD_CONF_KEY_MAX];
	char unasked[QD_CONTROL_SPREAD_WHY_MAX];
	struct qd_mono unasked_at;
	struct qd_control_reply result;
	/* The member's end: */
	uint64_t id; /* of the request; 0: none */
	uint8_t digest[QD_DIGEST_BYTES];
	struct qd_rpc_call fetch;
	bool validating;
	bool storing; /* the text is valid, and the state store has not answered yet */
};

/* ------------------------------------------------ the leader's end */

__attribute__((format(printf, 3, 4))) static void refuse(struct qd_precheck *p, enum qd_reply reply,
							 const char *format, ...)
{
	va_list args;
	va_start(args, format);
	(void)vsnprintf(p->result.why, sizeof p->result.why, format, args); /* only the advice may be cut */
	va_end(args);
	p->result.reply = reply;
	qd_rpc_cancel(&p->call);
}

static void on_answer(void *context, const struct qd_rpc_answer *a)
{
	struct qd_precheck *p = context;
	struct qd_control_reply r;
	const char *name = p->config.conf->nodes[a->from].name;
	if (a->data == NULL) {
		(void)snprintf(p->unasked, sizeof p->unasked,
			       "node %s cannot be asked whether it can use a new one: %s", name, a->why);
		p->unasked_at = qd_clock_now();
		refuse(p, QD_REPLY_FAILED,
		       "node %s cannot be asked whether it can use the new configuration: %s; nothing is "
		       "changed. If that node has just failed, try again",
		       name, a->why);
		return;
	}
	/* FAILED is the reply of a release that has no precheck. */
	const bool older = !qd_rpc_reply_decode(a->data, a->len_bytes, &r) || r.reply == QD_REPLY_FAILED;
	if (older && p->newer[0] != '\0')
		refuse(p, QD_REPLY_INVALID,
		       "node %s has an older quorumd, which does not know %s and could not start again: "
		       "install the newer one there first",
		       name, p->newer);
	else if (!older && r.reply != QD_REPLY_DONE)
		refuse(p, r.reply, "node %s cannot use it: %s", name, r.why);
}

static void on_all_agreed(void *context, struct qd_mono now)
{
	struct qd_precheck *p = context;
	(void)now;
	p->unasked[0] = '\0';
	p->result = (struct qd_control_reply){.reply = QD_REPLY_DONE};
}

void qd_precheck_begin(struct qd_precheck *p, const uint8_t digest[QD_DIGEST_BYTES], const char *newer,
		       uint64_t paused)
{
	const uint64_t others = qd_change_who_prechecks(p->config.node, paused);
	p->unheard = others & ~qd_rpc_heard(p->config.rpc);
	(void)snprintf(p->newer, sizeof p->newer, "%s", newer);
	qd_rpc_ask(&p->call, others & ~p->unheard, (struct qd_rpc_request){.kind = QD_RPC_PRECHECK}, digest);
}

const struct qd_control_reply *qd_precheck_result(const struct qd_precheck *p)
{
	return p->call.open ? NULL : &p->result;
}

uint64_t qd_precheck_unheard(const struct qd_precheck *p)
{
	return p->unheard;
}

const char *qd_precheck_unasked(const struct qd_precheck *p, struct qd_mono now)
{
	const struct qd_mono until = qd_mono_add(p->unasked_at, qd_span_ms(UNASKED_FOR_MS));
	return qd_mono_before(now, until) ? p->unasked : "";
}

/* ------------------------------------------------ the member's end */

static void answer(struct qd_precheck *p, enum qd_reply reply, const char *why)
{
	qd_rpc_reply(p->config.rpc, p->id, reply, why);
	p->id = 0;
	p->validating = false;
	p->storing = false;
}

static void on_text(void *context, const struct qd_rpc_answer *a)
{
	struct qd_precheck *p = context;
	const struct qd_conf_text text = {
		.name = "new configuration", .text = (const char *)a->data, .len_bytes = a->len_bytes};
	/* The text is kept for the change itself, which may close the address that it came from. */
	if (!qd_shell_config_take(p->config.texts, p->digest, a->data, a->len_bytes)) {
		answer(p, QD_REPLY_BUSY, "it cannot fetch the text from the leader");
		return;
	}
	p->validating = qd_validator_ask(p->config.validator, QD_VALIDATOR_PRECHECK, &text,
					 p->config.conf->node_id, qd_clock_now());
	if (p->validating)
		qd_store_monitor_stage(p->config.store, text.text, text.len_bytes);
	else
		answer(p, QD_REPLY_BUSY, "it is still validating another one: ask again");
}

static void on_request(void *context, const struct qd_rpc_incoming *in)
{
	struct qd_precheck *p = context;
	if (p->id != 0) /* of a former leader, whose connection is gone */
		answer(p, QD_REPLY_BUSY, "another leader asks");
	p->id = in->id;
	memcpy(p->digest, in->digest, QD_DIGEST_BYTES);
	qd_rpc_fetch(&p->fetch, qd_set_of(in->from), in->digest);
}

/* Not FAILED: the leader takes that for a release without a precheck. */
static void answer_stored(struct qd_precheck *p)
{
	const struct qd_store_monitor *m = p->config.store;
	char why[QD_CONTROL_WHY_MAX];
	(void)snprintf(why, sizeof(why), "its state store cannot be written: %.400s; nothing is changed",
		       m->staging_why);
	if (m->staging == QD_STAGING_DONE)
		answer(p, QD_REPLY_DONE, "");
	else
		answer(p, QD_REPLY_INVALID, why);
}

static void answer_validated(struct qd_precheck *p, const struct qd_validation *r)
{
	static const struct qd_table no_groups = {.version = QD_TABLE_VERSION};
	/* A node that it removes need not be able to use it. */
	const bool removed = r->status != -QD_ERR_TIMEOUT && r->conf.members != 0 &&
			     !qd_set_has(r->conf.members, p->config.conf->node_id);
	struct qd_control_reply reply;
	if (!removed && r->status != 0) {
		answer(p, QD_REPLY_INVALID, r->messages.text[0]);
		return;
	}
	const struct qd_proposal proposal = {.fresh = removed ? &no_groups : r->groups,
					     .nodes = r->conf.members};
	p->config.validate_change(p->config.context, &proposal, false, &reply);
	if (reply.reply == QD_REPLY_DONE && !removed)
		p->storing = true;
	else /* not FAILED, as above */
		answer(p, reply.reply == QD_REPLY_FAILED ? QD_REPLY_INVALID : reply.reply, reply.why);
}

void qd_precheck_tick(struct qd_precheck *p, struct qd_mono now)
{
	struct qd_validation *r = qd_validator_done(p->config.validator, QD_VALIDATOR_PRECHECK, now);
	if (r != NULL) {
		if (p->validating)
			answer_validated(p, r);
		explicit_bzero(&r->conf.chap, sizeof r->conf.chap);
	}
	if (p->storing && p->config.store->staging != QD_STAGING_BUSY)
		answer_stored(p);
}

struct qd_precheck *qd_precheck_open(const struct qd_precheck_config *config)
{
	struct qd_precheck *p = malloc(sizeof *p);
	if (p == NULL)
		return NULL;
	*p = (struct qd_precheck){.config = *config,
				  .call = {.answered = on_answer, .ended = on_all_agreed, .context = p},
				  .fetch = {.answered = on_text, .context = p}};
	qd_rpc_add(config->rpc, &p->call);
	qd_rpc_add(config->rpc, &p->fetch);
	qd_rpc_serve(config->rpc, QD_RPC_PRECHECK, on_request, p);
	return p;
}
