/* SPDX-License-Identifier: Apache-2.0 */
/* What went wrong with a group is known where it happened. When somebody looks here, the other nodes are asked for what is new;
 * one of an earlier release does not know the question, and what it knows is missing. Which groups they could start is
 * also for metrics and alerts, which ask nobody: so one node after the other is asked anyway. */
#include "base/assert.h"
#include "daemon/shell_state.h"
#include "quorumd/errors.h"

#include <stdlib.h>
#include <string.h>

enum {
	ROUND_MS = 500,	   /* people wait for it */
	FRESH_MS = 100,	   /* who looks again so soon sees the same */
	SILENT_MS = 10000, /* a node that did not answer holds up nobody for so long */
	TURN_MS = 2000,	   /* between two questions that nobody has asked for */
	/* A part that the asker reads. Programs that do not know it neither set it nor look for it. */
	WITH_STANDBY = 1,
};

static bool on_answered(void *context, uint32_t from, const uint8_t *body, size_t len_bytes,
			struct qd_transfer_question *next)
{
	struct qd_shell *s = context;
	struct qd_shell_reports *r = &s->reports;
	uint8_t digest[QD_DIGEST_BYTES];
	if (r->fetching) {
		r->fetching = false;
		/* One that was replaced meanwhile is asked for again at the next look. */
		const size_t at = body != NULL ? qd_shell_standby_read(s, from, body, len_bytes) : 0;
		qd_shell_standby_asked(s, from, body != NULL);
		if (body == NULL ||
		    !qd_report_read(qd_shell_groups_history(s->groups), from, body + at, len_bytes - at))
			memset(r->digests[from], 0, QD_DIGEST_BYTES);
		return false;
	}
	if (body == NULL || !qd_forward_report_decode(body, len_bytes, digest)) {
		qd_shell_standby_asked(s, from, false);
		if (r->unasked) /* nobody has waited */
			return false;
		r->silent |= qd_set_of(from);
		r->silent_until = qd_mono_add(qd_clock_now(), qd_span_ms(SILENT_MS));
		return false;
	}
	if (memcmp(digest, r->digests[from], QD_DIGEST_BYTES) == 0) {
		qd_shell_standby_asked(s, from, true);
		return false;
	}
	memcpy(r->digests[from], digest, QD_DIGEST_BYTES);
	memcpy(next->digest, digest, QD_DIGEST_BYTES);
	r->fetching = true;
	return true;
}

static void ask(struct qd_shell *s, uint64_t nodes, bool unasked, struct qd_mono now)
{
	struct qd_shell_reports *r = &s->reports;
	struct qd_transfer_question question = {0};
	if (qd_mono_reached(now, r->silent_until))
		r->silent = 0;
	r->unasked = unasked;
	r->wanted = false;
	qd_forward_resource(QD_REPORT_REQUEST, 0, WITH_STANDBY, false, &question);
	qd_round_begin(&r->round, unasked ? nodes : nodes & ~r->silent, &question, now);
}

static void on_ended(void *context)
{
	struct qd_shell *s = context;
	qd_history_asked(qd_shell_groups_history(s->groups));
	if (s->reports.unasked) {
		if (s->reports.wanted)
			ask(s, qd_set_all(), false, qd_clock_now());
		return;
	}
	s->reports.fresh_until = qd_mono_add(qd_clock_now(), qd_span_ms(FRESH_MS));
	qd_control_server_groups(s->control);
}

/* Or had: the last one that was removed may still stop somewhere. */
static bool has_groups(const struct qd_shell *s)
{
	return s->groups != NULL && (s->conf.has_groups || qd_shell_groups_table(s->groups) != NULL);
}

bool qd_shell_refresh_groups(void *context)
{
	struct qd_shell *s = context;
	struct qd_shell_reports *r = &s->reports;
	const struct qd_mono now = qd_clock_now();
	if (!has_groups(s) || !qd_mono_reached(now, r->fresh_until))
		return false;
	if (r->round.open)
		r->wanted = true;
	else
		ask(s, qd_set_all(), false, now);
	return r->round.open;
}

/* A group has come here: its alert waits for the answers. */
static bool seeks_reason(const struct qd_shell *s)
{
	return s->groups != NULL && !s->reports.round.open && qd_shell_groups_history(s->groups)->to_ask != 0;
}

static void ask_for_reason(struct qd_shell *s)
{
	struct qd_history *h = qd_shell_groups_history(s->groups);
	const uint64_t nodes = h->to_ask;
	h->to_ask = 0;
	ask(s, nodes, true, s->now);
}

static void take_turn(struct qd_shell *s)
{
	struct qd_shell_reports *r = &s->reports;
	const uint64_t others = s->node.cluster.hears & s->conf.members & ~qd_set_of(s->conf.node_id);
	if (!has_groups(s) || r->round.open || !qd_mono_reached(s->now, r->turn_at))
		return;
	const uint32_t next = qd_set_next(others, r->turn);
	r->turn = next != 0 ? next : qd_set_first(others);
	r->turn_at = qd_mono_add(s->now, qd_span_ms(TURN_MS));
	if (r->turn != 0)
		ask(s, qd_set_of(r->turn), true, s->now);
}

void qd_shell_report(void *context, uint32_t parts, uint8_t digest[QD_DIGEST_BYTES])
{
	struct qd_shell *s = context;
	const size_t at = (parts & WITH_STANDBY) != 0 ? qd_shell_standby_write(s, s->reports.own) : 0;
	const size_t len = qd_shell_groups_report(s->groups, s->reports.own + at, QD_REPORT_BYTES_MAX);
	qd_assert(len > 0);
	qd_transfer_put(qd_shell_config_transfer(s->config), QD_TRANSFER_REPORT, s->reports.own, at + len,
			digest);
}

void qd_shell_tick_rounds(struct qd_shell *s)
{
	qd_round_tick(&s->orders, s->now);
	qd_round_tick(&s->reports.round, s->now);
	qd_round_tick(&s->output.round, s->now);
	qd_shell_standby_tick(s);
	if (seeks_reason(s))
		ask_for_reason(s);
	take_turn(s);
}

struct qd_mono qd_shell_rounds_deadline(const struct qd_shell *s)
{
	const struct qd_shell_reports *r = &s->reports;
	if (seeks_reason(s))
		return QD_MONO_ZERO;
	const struct qd_mono reports =
		r->round.open || !has_groups(s) ? qd_round_deadline(&r->round) : r->turn_at;
	return qd_mono_min(qd_round_deadline(&s->orders),
			   qd_mono_min(reports, qd_round_deadline(&s->output.round)));
}

int qd_shell_open_reports(struct qd_shell *s)
{
	s->reports.round.config = (struct qd_round_config){
		.conf = &s->conf,
		.node = &s->node,
		.transfer = qd_shell_config_transfer(s->config),
		.limit = qd_span_ms(ROUND_MS),
		.answered = on_answered,
		.ended = on_ended,
		.context = s,
	};
	s->reports.own = malloc(QD_STANDBYS_BYTES_MAX + QD_REPORT_BYTES_MAX);
	return s->reports.own != NULL ? 0 : -QD_ERR_NOMEM;
}

void qd_shell_close_reports(struct qd_shell *s)
{
	free(s->reports.own);
	s->reports.own = NULL;
	s->reports.round.open = false;
	s->orders.open = false;
	s->output.round.open = false;
	free(s->output.text);
	s->output.text = NULL;
	if (s->control != NULL)
		qd_control_server_groups(s->control); /* nobody waits for an end that does not come */
}
