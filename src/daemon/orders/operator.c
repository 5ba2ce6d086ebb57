/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/orders/operator.h"

#include "base/assert.h"
#include "conf/cluster_conf.h"
#include "daemon/orders/overtaken.h"
#include "quorumd/errors.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct qd_operator {
	struct qd_operator_config config;
	uint64_t turn;
	enum qd_config_job_kind open;			   /* NONE: no job is under way */
	struct qd_config_job waiting[QD_CONFIG_JOB_COUNT]; /* for the store's thread, by kind */
	struct qd_tag from;
	struct qd_votes votes;		 /* QD_EVENT_CHANGE points to them */
	uint8_t digest[QD_DIGEST_BYTES]; /* of the text that is read, */
	char read_text[QD_CLUSTER_CONF_BYTES_MAX];
	size_t len_bytes; /* and the new one */
	char text[QD_CLUSTER_CONF_BYTES_MAX];
	bool validating;  /* the validator has the new text */
	bool prechecking; /* the members are checking it */
	char newer[QD_CONF_KEY_MAX];
	struct qd_proposal proposal; /* the validator owns its table */
	/* the history as it was read last, after so many writes to the store */
	bool has_history;
	uint64_t history_writes;
	uint32_t history_count;
	struct qd_config_entry history[QD_CONFIGS_HISTORY];
	/* the change that the core has */
	bool changing;
	uint8_t change[QD_DIGEST_BYTES];
	uint8_t base[QD_DIGEST_BYTES]; /* the text that it replaces */
	uint64_t change_epoch;	       /* of the view that it was begun in */
	bool overtaken;		       /* a new view came in between: waits for it to show what is in force */
	struct qd_mono overtaken_until;
	/* a forced quorum, which waits for a reading of the witness and the disk, or for WITNESS_MS */
	bool forcing;
	uint64_t force_unix_s;
	struct qd_mono force_since;
};

enum {
	OVERTAKEN_TAKEOVERS = 2, /* the new view, and one more in case it comes to nothing */
	WITNESS_MS = 2000,
};

struct qd_operator *qd_operator_open(const struct qd_operator_config *config)
{
	struct qd_operator *o = calloc(1, sizeof *o);
	if (o != NULL)
		o->config = *config;
	return o;
}

static void begin_next(struct qd_operator *o)
{
	for (size_t i = 0; i < QD_CONFIG_JOB_COUNT && o->open == QD_CONFIG_JOB_NONE; i++) {
		struct qd_config_job *job = &o->waiting[i];
		if (job->kind == QD_CONFIG_JOB_NONE)
			continue;
		qd_assert(qd_state_config_idle(o->config.store));
		job->turn = ++o->turn;
		o->open = job->kind;
		qd_state_config_async(o->config.store, job);
		job->kind = QD_CONFIG_JOB_NONE;
	}
}

/* The control server has one request of each kind under way. */
static void begin(struct qd_operator *o, const struct qd_config_job *job)
{
	o->waiting[job->kind] = *job;
	begin_next(o);
}

/* ------------------------------------------------ change */

/* It is the same witness if one of its addresses stays. */
static bool same_witness(const struct qd_conf *a, const struct qd_conf *b)
{
	if (!qd_conf_has_witness(a) || a->witness_share[0] != '\0' || b->witness_share[0] != '\0')
		return strcmp(a->witness_share, b->witness_share) == 0;
	for (uint32_t i = 0; i < a->witness_count; i++)
		for (uint32_t k = 0; k < b->witness_count; k++)
			if (strcmp(a->witness[i].text, b->witness[k].text) == 0)
				return true;
	return false;
}

/* A node that misses the change would ask the old one, and get its vote. */
static bool keeps_witness(struct qd_operator *o, const struct qd_conf *fresh)
{
	const struct qd_conf_header *head = &o->config.node->cluster.stored.header;
	if ((qd_conf_header_tiebreakers(head) & QD_TIEBREAKER_WITNESS) == 0 ||
	    same_witness(o->config.conf, fresh))
		return true;
	qd_control_server_refuse(
		o->config.control, QD_REPLY_INVALID,
		"the witness cannot become another one while its vote counts, for then there "
		"would be two: first quorum set --model node_majority, then this change, "
		"then the model again");
	return false;
}

/* The text fits this node's settings, and describes a cluster with networks. False: the order is refused. */
static bool is_valid(struct qd_operator *o, const struct qd_validation *r)
{
	const struct qd_conf *conf = o->config.conf;
	const struct qd_conf *fresh = &r->conf;
	const bool read = r->status != -QD_ERR_TIMEOUT; /* else `conf` is not there yet */
	if (r->status != 0 && read && fresh->members != 0 && !qd_set_has(fresh->members, conf->node_id))
		qd_control_server_refuse(
			o->config.control, QD_REPLY_INVALID,
			"node %s leads, and the new configuration has none of that id: stop quorumd there "
			"first, or let another node lead (quorumctl handover), then ask again on one that "
			"stays",
			conf->nodes[conf->node_id].name);
	else if (r->status != 0)
		qd_control_server_refuse(o->config.control, QD_REPLY_INVALID, "%s", r->messages.text[0]);
	else if (!fresh->has_cluster)
		qd_control_server_refuse(
			o->config.control, QD_REPLY_INVALID,
			"the nodes have no addresses in it: a cluster cannot be turned into one "
			"that has none; stop it first");
	return r->status == 0 && fresh->has_cluster;
}

void qd_operator_change(struct qd_operator *o, struct qd_tag from, uint32_t off, const char *text,
			size_t len_bytes)
{
	qd_assert(len_bytes > 0 && len_bytes <= QD_CLUSTER_CONF_BYTES_MAX);
	memcpy(o->text, text, len_bytes);
	o->len_bytes = len_bytes;
	o->from = from;
	o->proposal = (struct qd_proposal){.off = off};
	const struct qd_conf_text body = {
		.name = "new configuration", .text = o->text, .len_bytes = len_bytes};
	o->validating = qd_validator_ask(o->config.validator, QD_VALIDATOR_CHANGE, &body,
					 o->config.conf->node_id, qd_clock_now());
	if (!o->validating)
		qd_control_server_refuse(o->config.control, QD_REPLY_BUSY,
					 "the previous configuration is still being validated: ask again");
}

static void refuse_text(struct qd_operator *o, const char *why)
{
	const struct qd_conf *conf = o->config.conf;
	const char *advice = o->config.node->cluster.state == QD_CLUSTER_LEADING
				     ? ". To drain that node, stop quorumd there, then ask on another one"
				     : ". To drain that node, ask on another one";
	const bool is_unfit = qd_shell_config_monitor(o->config.texts)->health == QD_STORE_UNWRITABLE;
	qd_control_server_refuse(o->config.control, QD_REPLY_FAILED,
				 "node %s cannot store it: %s; nothing is changed%s",
				 conf->nodes[conf->node_id].name, why, is_unfit ? advice : "");
}

/* A store that hangs would keep every other order waiting. */
static bool may_store(struct qd_operator *o)
{
	const struct qd_store_monitor *m = qd_shell_config_monitor(o->config.texts);
	if (m->overdue)
		refuse_text(o, m->why);
	return !m->overdue;
}

/* A text that another change has overtaken seems to undo that one, so an objection to it means nothing. */
static void refuse_change(struct qd_operator *o, const struct qd_control_reply *r)
{
	if (qd_tag_compare(o->from, o->config.node->cluster.stored.header.tag) < 0)
		qd_control_server_reply(o->config.control, QD_REPLY_STALE);
	else
		qd_control_server_refuse(o->config.control, r->reply, "%s", r->why);
}

/* The leader checks the change against what runs, or a member in place of an older leader.
 * A transient objection refuses it only with `last`. */
static bool is_compatible(struct qd_operator *o, bool last)
{
	struct qd_control_reply r = {.reply = QD_REPLY_DONE};
	if (qd_change_is_validated_by(o->config.node))
		o->config.validate_change(o->config.context, &o->proposal, true, &r);
	if (r.reply == QD_REPLY_DONE || (r.reply == QD_REPLY_BUSY && !last))
		return true;
	refuse_change(o, &r);
	return false;
}

static void validated(struct qd_operator *o, struct qd_validation *r)
{
	struct qd_config_job job = {.kind = QD_CONFIG_JOB_PUT, .text = o->text, .text_bytes = o->len_bytes};
	o->validating = false;
	o->proposal.fresh = r->groups;
	o->proposal.nodes = r->conf.members;
	if (is_valid(o, r) && keeps_witness(o, &r->conf) &&
	    is_compatible(o, o->config.node->cluster.state != QD_CLUSTER_LEADING) && may_store(o)) {
		qd_conf_votes(&r->conf, &o->votes);
		(void)snprintf(o->newer, sizeof(o->newer), "%s", qd_conf_newer_key(&r->conf));
		begin(o, &job);
	}
	explicit_bzero(&r->conf.chap, sizeof(r->conf.chap));
}

/* The text is durable here. The leader begins the precheck; another member forwards the order. */
static void text_stored(struct qd_operator *o, const struct qd_config_result *r)
{
	if (!qd_shell_config_take(o->config.texts, r->digest, (const uint8_t *)o->text, o->len_bytes)) {
		qd_control_server_refuse(o->config.control, QD_REPLY_BUSY,
					 "other configurations are on their way: ask again");
		return;
	}
	const struct qd_rpc_request order = {.kind = QD_RPC_CHANGE, .from = o->from, .to = o->proposal.off};
	if (qd_forward_order(o->config.forward, order, r->digest))
		return;
	memcpy(o->change, r->digest, sizeof(o->change));
	o->prechecking = true;
	qd_precheck_begin(o->config.precheck, r->digest, o->newer, o->votes.paused);
}

/* The core decides, and its reply goes to the client. */
static void prechecked(struct qd_operator *o, const struct qd_control_reply *r)
{
	struct qd_event ev = {.kind = QD_EVENT_CHANGE};
	o->prechecking = false;
	if (r->reply != QD_REPLY_DONE) {
		refuse_change(o, r);
		return;
	}
	o->proposal.unasked = qd_precheck_unheard(o->config.precheck);
	if (!is_compatible(o, true)) /* what runs may have changed during the precheck */
		return;
	ev.u.change.from = o->from;
	ev.u.change.votes = &o->votes;
	memcpy(ev.u.change.digest, o->change, sizeof(ev.u.change.digest));
	o->change_epoch = o->config.node->cluster.stored.installed.epoch;
	memcpy(o->base, o->config.node->cluster.stored.header.digest, sizeof(o->base));
	o->changing = true;
	o->config.post(o->config.context, &ev);
}

static void refuse_force(struct qd_operator *o)
{
	const uint32_t id = o->config.node->cluster.force_alive;
	const bool named = qd_set_has(o->config.conf->members, id);
	char number[16];
	(void)snprintf(number, sizeof(number), "%" PRIu32, id);
	qd_control_server_refuse(
		o->config.control, QD_REPLY_ALIVE,
		"node %s lives: the disk, the witness or its own packets show it, and both would run. Fix "
		"the networks between the nodes; or switch that node off, wait %.0f s, and ask again",
		named ? o->config.conf->nodes[id].name : number,
		(double)o->config.node->config.times.takeover.ns / 1e9);
}

bool qd_operator_replied(struct qd_operator *o, enum qd_reply reply, struct qd_mono now)
{
	if (reply == QD_REPLY_ALIVE) {
		refuse_force(o);
		return true;
	}
	const bool overtaken = o->changing && reply == QD_REPLY_FAILED;
	o->changing = false;
	if (!overtaken)
		return false;
	struct qd_span limit = QD_SPAN_ZERO;
	for (uint32_t i = 0; i < OVERTAKEN_TAKEOVERS; i++)
		limit = qd_span_add(limit, o->config.node->config.times.takeover);
	o->overtaken = true;
	o->overtaken_until = qd_mono_add(now, limit);
	return true;
}

static void tick_overtaken(struct qd_operator *o, struct qd_mono now)
{
	const struct qd_cluster *c = &o->config.node->cluster;
	const enum qd_overtaken is = qd_overtaken_classify(c, o->change_epoch, o->base, o->change);
	if (is == QD_OVERTAKEN_UNKNOWN && qd_mono_before(now, o->overtaken_until))
		return;
	o->overtaken = false;
	if (is == QD_OVERTAKEN_DONE)
		qd_control_server_reply(o->config.control, QD_REPLY_DONE);
	else if (is == QD_OVERTAKEN_DROPPED)
		qd_control_server_refuse(o->config.control, QD_REPLY_BUSY,
					 "the membership changed before the change was stored: ask again");
	else
		qd_control_server_leave_open(
			o->config.control,
			"the membership changed meanwhile, and %s: quorumctl config history says "
			"whether the change is in force; ask again if it is not",
			is == QD_OVERTAKEN_OTHER ? "another configuration is in force now"
						 : "it is not yet known which configuration is in force");
}

struct qd_mono qd_operator_deadline(const struct qd_operator *o)
{
	const struct qd_mono witness_until = qd_mono_add(o->force_since, qd_span_ms(WITNESS_MS));
	return qd_mono_min(o->overtaken ? o->overtaken_until : QD_NEVER,
			   o->forcing ? witness_until : QD_NEVER);
}

void qd_operator_force(struct qd_operator *o, uint64_t unix_s)
{
	o->forcing = true;
	o->force_unix_s = unix_s;
	o->force_since = qd_clock_now();
	qd_shell_witness_poll(o->config.witness);
}

static void tick_force(struct qd_operator *o, struct qd_mono now)
{
	struct qd_event ev = {.kind = QD_EVENT_FORCE, .u.force = {.unix_s = o->force_unix_s}};
	const struct qd_cluster *c = &o->config.node->cluster;
	const bool witness_known = qd_shell_witness_holder(o->config.witness, o->force_since, now,
							   &ev.u.force.holder, &ev.u.force.renewed);
	const bool disk_known = !c->config.has_disk || c->disk.records_known;
	if (!(witness_known && disk_known) && qd_mono_before(now, qd_operator_deadline(o)))
		return;
	o->forcing = false;
	o->config.post(o->config.context, &ev);
}

/* ------------------------------------------------ reading */

static const struct qd_conf_header *header_of(const struct qd_operator *o)
{
	return &o->config.node->cluster.stored.header;
}

static void reply_text(struct qd_operator *o, size_t len_bytes)
{
	struct qd_control_config config = {
		.tag = header_of(o)->tag,
		.in_force = memcmp(o->digest, header_of(o)->digest, QD_DIGEST_BYTES) == 0,
	};
	memcpy(config.digest, o->digest, sizeof(config.digest));
	qd_control_server_config(o->config.control, &config, o->read_text, len_bytes);
}

/* The text in force comes from memory, so that it can be read while the state store hangs. */
void qd_operator_get_config(struct qd_operator *o, const uint8_t digest[QD_DIGEST_BYTES])
{
	static const uint8_t in_force[QD_DIGEST_BYTES];
	size_t len_bytes = 0;
	memcpy(o->digest, memcmp(digest, in_force, QD_DIGEST_BYTES) == 0 ? header_of(o)->digest : digest,
	       QD_DIGEST_BYTES);
	if (memcmp(o->digest, header_of(o)->digest, QD_DIGEST_BYTES) == 0 &&
	    qd_shell_config_give(o->config.texts, o->digest, (uint8_t *)o->read_text, &len_bytes)) {
		reply_text(o, len_bytes);
		return;
	}
	struct qd_config_job job = {
		.kind = QD_CONFIG_JOB_GET, .to = o->read_text, .cap_bytes = QD_CLUSTER_CONF_BYTES_MAX};
	memcpy(job.digest, o->digest, sizeof(job.digest));
	begin(o, &job);
}

void qd_operator_history(struct qd_operator *o)
{
	struct qd_config_job job = {.kind = QD_CONFIG_JOB_HISTORY};
	const uint64_t writes = qd_shell_config_writes(o->config.texts);
	if (o->has_history && o->history_writes == writes) {
		qd_control_server_history(o->config.control, o->history, o->history_count);
		return;
	}
	o->has_history = false;
	o->history_writes = writes;
	begin(o, &job);
}

static void history_read(struct qd_operator *o, const struct qd_config_result *r)
{
	o->has_history = true;
	o->history_count = r->count;
	memcpy(o->history, r->history, sizeof(o->history));
	qd_control_server_history(o->config.control, o->history, o->history_count);
}

static void take_result(struct qd_operator *o, enum qd_config_job_kind kind, const struct qd_config_result *r)
{
	if (r->status != 0 && kind == QD_CONFIG_JOB_PUT) {
		refuse_text(o, r->why);
		return;
	}
	if (r->status != 0) {
		struct qd_control_reply refusal = {.reply = QD_REPLY_FAILED};
		(void)snprintf(refusal.why, sizeof refusal.why, "%.*s", (int)sizeof refusal.why - 1, r->why);
		qd_control_server_answer(o->config.control,
					 kind == QD_CONFIG_JOB_GET ? QD_ASK_CONFIG : QD_ASK_HISTORY,
					 &refusal);
		return;
	}
	switch (kind) {
	case QD_CONFIG_JOB_PUT:
		text_stored(o, r);
		return;
	case QD_CONFIG_JOB_GET:
		reply_text(o, r->body_bytes);
		return;
	case QD_CONFIG_JOB_HISTORY:
		history_read(o, r);
		return;
	case QD_CONFIG_JOB_NONE:
	case QD_CONFIG_JOB_COUNT:
		break;
	}
	QD_UNREACHABLE("a job that was not begun");
}

void qd_operator_tick(struct qd_operator *o, struct qd_mono now)
{
	if (o->overtaken)
		tick_overtaken(o, now);
	if (o->forcing)
		tick_force(o, now);
	struct qd_validation *read = qd_validator_done(o->config.validator, QD_VALIDATOR_CHANGE, now);
	if (read != NULL && o->validating)
		validated(o, read);
	const struct qd_control_reply *verdict = qd_precheck_result(o->config.precheck);
	if (o->prechecking && verdict != NULL)
		prechecked(o, verdict);
	const struct qd_config_result *r = qd_state_config_done(o->config.store);
	if (r == NULL)
		return;
	qd_assert(r->turn == o->turn);
	take_result(o, o->open, r);
	o->open = QD_CONFIG_JOB_NONE;
	begin_next(o);
}
