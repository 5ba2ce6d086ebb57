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
	enum qd_config_job_kind open; /* NONE: no job is under way */
	struct qd_tag from;
	struct qd_votes votes; /* QD_EVENT_CHANGE points to them */
	uint8_t digest[QD_DIGEST_BYTES];
	size_t len_bytes;
	char *text;	  /* QD_CLUSTER_CONF_BYTES_MAX */
	bool validating;  /* the new text is read */
	bool prechecking; /* members look at it */
	char newer[QD_CONF_KEY_MAX];
	struct qd_proposal proposal; /* its table is the judge's */
	/* the history as it was read last, after so many writes to the store */
	bool has_history;
	uint64_t history_writes;
	uint32_t history_count;
	struct qd_config_entry history[QD_CONFIGS_HISTORY];
	/* the change that the core has */
	bool changing;
	uint8_t change[QD_DIGEST_BYTES];
	uint64_t change_epoch; /* of the view that it was begun in */
	bool overtaken;	       /* a new view came in between: what is in force is looked at until */
	struct qd_mono overtaken_until;
	/* a quorum to be forced, once the witness has said who holds it and the disk was read, or they have had their time */
	bool forcing;
	uint64_t force_unix_s;
	struct qd_mono force_since;
};

enum {
	OVERTAKEN_TAKEOVERS = 2, /* the new view, and one more in case it comes to nothing */
	WITNESS_MS = 2000,
};

int qd_operator_open(const struct qd_operator_config *config, struct qd_operator **out)
{
	struct qd_operator *o = calloc(1, sizeof(*o));
	*out = NULL;
	if (o == NULL)
		return -QD_ERR_NOMEM;
	o->config = *config;
	o->text = malloc(QD_CLUSTER_CONF_BYTES_MAX);
	if (o->text == NULL) {
		free(o);
		return -QD_ERR_NOMEM;
	}
	*out = o;
	return 0;
}

void qd_operator_close(struct qd_operator *o)
{
	if (o == NULL)
		return;
	free(o->text);
	free(o);
}

static void begin(struct qd_operator *o, struct qd_config_job *job)
{
	qd_assert(o->open == QD_CONFIG_JOB_NONE && qd_state_config_idle(o->config.store));
	job->turn = ++o->turn;
	o->open = job->kind;
	qd_state_config_async(o->config.store, job);
}

/* ------------------------------------------------ change */

/* One address that stays, and it is the same one. */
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
	const struct qd_conf_header *head = &o->config.node->cluster.stored.head;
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

/* The text goes with this machine's own keys, and is of a cluster. False: refused, with the reason. */
static bool is_good(struct qd_operator *o, const struct qd_validation *r)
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
					 "the one before is still being read: ask again");
}

static void refuse_text(struct qd_operator *o, const char *why)
{
	const struct qd_conf *conf = o->config.conf;
	qd_control_server_refuse(o->config.control, QD_REPLY_FAILED,
				 "node %s cannot store it: %s; nothing is changed",
				 conf->nodes[conf->node_id].name, why);
}

/* A store that hangs would keep every other order waiting. */
static bool may_store(struct qd_operator *o)
{
	const struct qd_store_monitor *m = qd_shell_config_monitor(o->config.texts);
	if (m->overdue)
		refuse_text(o, m->why);
	return !m->overdue;
}

/* Other nodes hand it on, or the core refuses. `last`: else what ends by itself is no reason yet. */
static bool may_follow(struct qd_operator *o, bool last)
{
	struct qd_control_reply r = {.reply = QD_REPLY_DONE};
	if (qd_change_is_validated_by(o->config.node))
		o->config.validate_change(o->config.context, &o->proposal, true, &r);
	if (r.reply == QD_REPLY_DONE || (r.reply == QD_REPLY_BUSY && !last))
		return true;
	qd_control_server_refuse(o->config.control, r.reply, "%s", r.why);
	return false;
}

static void validated(struct qd_operator *o, struct qd_validation *r)
{
	struct qd_config_job job = {.kind = QD_CONFIG_JOB_PUT, .text = o->text, .text_bytes = o->len_bytes};
	o->validating = false;
	o->proposal.fresh = r->groups;
	o->proposal.nodes = r->conf.members;
	if (is_good(o, r) && keeps_witness(o, &r->conf) &&
	    may_follow(o, o->config.node->cluster.state != QD_CLUSTER_LEADING) && may_store(o)) {
		qd_conf_votes(&r->conf, &o->votes);
		(void)snprintf(o->newer, sizeof(o->newer), "%s", qd_conf_newer_key(&r->conf));
		begin(o, &job);
	}
	explicit_bzero(&r->conf.chap, sizeof(r->conf.chap));
}

/* It is durable here. Who leads lets the members look at it; another node asks who leads. */
static void put_done(struct qd_operator *o, const struct qd_config_result *r)
{
	if (!qd_shell_config_take(o->config.texts, r->digest, (const uint8_t *)o->text, o->len_bytes)) {
		qd_control_server_refuse(o->config.control, QD_REPLY_BUSY,
					 "other configurations are on their way: ask again");
		return;
	}
	if (o->config.forward(o->config.context, o->from, o->proposal.off, r->digest))
		return;
	memcpy(o->change, r->digest, sizeof(o->change));
	o->prechecking = true;
	qd_precheck_begin(o->config.precheck, r->digest, o->newer);
}

/* The core has its say, and its reply goes to who asked. */
static void prechecked(struct qd_operator *o, const struct qd_control_reply *r)
{
	struct qd_event ev = {.kind = QD_EVENT_CHANGE};
	o->prechecking = false;
	if (r->reply != QD_REPLY_DONE) {
		qd_control_server_refuse(o->config.control, r->reply, "%s", r->why);
		return;
	}
	o->proposal.unasked = qd_precheck_unheard(o->config.precheck);
	if (!may_follow(o, true)) /* what runs may have changed while the members looked */
		return;
	ev.u.change.from = o->from;
	ev.u.change.votes = &o->votes;
	memcpy(ev.u.change.body, o->change, sizeof(ev.u.change.body));
	o->change_epoch = o->config.node->cluster.stored.installed.epoch;
	o->changing = true;
	o->config.post(o->config.context, &ev);
}

static void refuse_beside(struct qd_operator *o)
{
	const uint32_t id = o->config.node->cluster.force_alive;
	const bool named = qd_set_has(o->config.conf->members, id);
	char number[16];
	(void)snprintf(number, sizeof(number), "%" PRIu32, id);
	qd_control_server_refuse(
		o->config.control, QD_REPLY_ALIVE,
		"node %s lives: the disk, the witness or its own packets show it, and both would run. Mend "
		"the "
		"networks between the nodes; or switch that node off, wait %.0f s, and ask again",
		named ? o->config.conf->nodes[id].name : number,
		(double)o->config.node->config.times.takeover.ns / 1e9);
}

bool qd_operator_replied(struct qd_operator *o, enum qd_reply reply, struct qd_mono now)
{
	if (reply == QD_REPLY_ALIVE) {
		refuse_beside(o);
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
	const enum qd_overtaken is = qd_overtaken_classify(c, o->change_epoch, o->change);
	if (is == QD_OVERTAKEN_UNKNOWN && qd_mono_before(now, o->overtaken_until))
		return;
	o->overtaken = false;
	if (is == QD_OVERTAKEN_DONE)
		qd_control_server_reply(o->config.control, QD_REPLY_DONE);
	else
		qd_control_server_refuse(o->config.control, QD_REPLY_FAILED,
					 "a new view came in between, and %s: quorumctl config history says "
					 "whether the change "
					 "is in force; ask again if it is not",
					 is == QD_OVERTAKEN_OTHER ? "another configuration is in force in it"
								  : "none has shown yet what is in force");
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
	const bool disk_known = !c->config.has_disk || c->disk.looked;
	if (!(witness_known && disk_known) && qd_mono_before(now, qd_operator_deadline(o)))
		return;
	o->forcing = false;
	o->config.post(o->config.context, &ev);
}

/* ------------------------------------------------ reading */

static const struct qd_conf_header *header_of(const struct qd_operator *o)
{
	return &o->config.node->cluster.stored.head;
}

static void give_text(struct qd_operator *o, size_t len_bytes)
{
	struct qd_control_config config = {
		.tag = header_of(o)->tag,
		.in_force = memcmp(o->digest, header_of(o)->body, QD_DIGEST_BYTES) == 0,
	};
	memcpy(config.digest, o->digest, sizeof(config.digest));
	qd_control_server_config(o->config.control, &config, o->text, len_bytes);
}

/* Anybody may read, and while the store is waited for every order is answered "busy": so the one in force comes from memory. */
void qd_operator_get_config(struct qd_operator *o, const uint8_t digest[QD_DIGEST_BYTES])
{
	static const uint8_t in_force[QD_DIGEST_BYTES];
	size_t len_bytes = 0;
	memcpy(o->digest, memcmp(digest, in_force, QD_DIGEST_BYTES) == 0 ? header_of(o)->body : digest,
	       QD_DIGEST_BYTES);
	if (memcmp(o->digest, header_of(o)->body, QD_DIGEST_BYTES) == 0 &&
	    qd_shell_config_give(o->config.texts, o->digest, (uint8_t *)o->text, &len_bytes)) {
		give_text(o, len_bytes);
		return;
	}
	struct qd_config_job job = {
		.kind = QD_CONFIG_JOB_GET, .to = o->text, .cap_bytes = QD_CLUSTER_CONF_BYTES_MAX};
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

static void history_done(struct qd_operator *o, const struct qd_config_result *r)
{
	o->has_history = true;
	o->history_count = r->count;
	memcpy(o->history, r->history, sizeof(o->history));
	qd_control_server_history(o->config.control, o->history, o->history_count);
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
	struct qd_control_reply reply;
	if (o->prechecking && qd_precheck_done(o->config.precheck, &reply))
		prechecked(o, &reply);
	const struct qd_config_result *r = qd_state_config_done(o->config.store);
	if (r == NULL)
		return;
	qd_assert(r->turn == o->turn);
	const enum qd_config_job_kind kind = o->open;
	o->open = QD_CONFIG_JOB_NONE;
	if (r->status != 0 && kind == QD_CONFIG_JOB_PUT) {
		refuse_text(o, r->why);
		return;
	}
	if (r->status != 0) {
		qd_control_server_refuse(o->config.control, QD_REPLY_FAILED, "%s", r->why);
		return;
	}
	switch (kind) {
	case QD_CONFIG_JOB_PUT:
		put_done(o, r);
		return;
	case QD_CONFIG_JOB_GET:
		give_text(o, r->body_bytes);
		return;
	case QD_CONFIG_JOB_HISTORY:
		history_done(o, r);
		return;
	case QD_CONFIG_JOB_NONE:
	case QD_CONFIG_JOB_COUNT:
		break;
	}
	QD_UNREACHABLE("a job that was not begun");
}
