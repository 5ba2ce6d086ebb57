/* SPDX-License-Identifier: Apache-2.0 */
/* The state store: promises and installs are durable before they are sent (docs/internals/membership.md section 1). */
#include "core/membership/internal.h"

enum {
	QD_PERSIST_RETRY_MS = 1000,
	QD_TEXT_DOUBLINGS = 6, /* of that pace, while a text cannot be had */
};

static bool is_equal(const struct qd_state *a, const struct qd_state *b)
{
	return a->promised == b->promised && a->installed.epoch == b->installed.epoch &&
	       a->installed.members == b->installed.members &&
	       qd_tag_compare(a->header.tag, b->header.tag) == 0 && a->has_vote == b->has_vote &&
	       a->voter_epoch == b->voter_epoch && a->other_voter == b->other_voter;
}

/* A write is also due after a failed one, even without a change: only a successful write shows that the store works. */
static bool is_due(const struct qd_cluster *c)
{
	return !is_equal(&c->stored, &c->want) || !qd_mono_is_never(c->persist_after);
}

/* The node that has the missing text is gone. A promise needs no text, so the others need not wait for this node's next
 * attempt. */
static bool is_text_nobodys(const struct qd_cluster *c)
{
	return c->text_from != 0 && !qd_set_has(c->hears, c->text_from) && !qd_cluster_makes(c) &&
	       QD_RULE(TEXT_GONE);
}

void qd_persist_tick(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	if (c->persist_open || !is_due(c) || t->out->count >= QD_ACTIONS_MAX)
		return;
	if (!qd_mono_is_never(c->persist_after) && qd_mono_before(t->now, c->persist_after) &&
	    !is_text_nobodys(c))
		return;
	qd_assert(c->want.promised >= c->stored.promised);
	qd_assert(qd_tag_compare(c->want.header.tag, c->stored.header.tag) >= 0 || !QD_RULE(TAG_RISES));
	c->persist_open = true;
	c->persist_since = t->now;
	/* As if it had failed already: the others make their view without waiting for a store that hangs. */
	if ((c->flags & QD_NEWS_UNWRITABLE) != 0 && QD_RULE(STUCK_AT_ONCE))
		c->persist_after = t->now;
	c->persisting = c->want;
	t->out->persist = c->want;
	struct qd_action *action = &t->out->list[t->out->count++];
	action->kind = QD_ACTION_PERSIST;
	action->u.persist.turn = ++c->persist_turn;
	/* The text comes from the leader or, for this node's own view, from the node that promised with this header. */
	const uint32_t leader = qd_view_leader(&c->want.installed);
	c->persist_from = leader == c->config.node_id ? c->leader.header_from : leader;
	action->u.persist.from = c->persist_from;
	if (!QD_RULE(PROMISE_DURABLE)) /* mutant: a pending write counts as stored */
		c->stored = c->persisting;
}

/* The node that has the text is gone. The next leader sends the configuration again; meanwhile the promise alone can be
 * stored. Attempts for a text that stays unavailable back off. */
static void miss_text(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	const uint32_t doublings = c->text_misses < QD_TEXT_DOUBLINGS ? c->text_misses : QD_TEXT_DOUBLINGS;
	c->text_misses++;
	c->text_from = c->persist_from;
	c->persist_after = qd_mono_add(t->now, qd_span_ms((int64_t)QD_PERSIST_RETRY_MS << doublings));
	if (!qd_cluster_makes(c) && QD_RULE(PERSIST_GIVES_UP))
		qd_persist_drop_pending(c);
}

/* Reverts to the stored header, and to what is known of its tiebreaker. */
static void want_stored_header(struct qd_cluster *c)
{
	if (qd_voter_watched(&c->want.header) != qd_voter_watched(&c->stored.header)) {
		c->want.voter_epoch = c->stored.voter_epoch;
		c->want.other_voter = c->stored.other_voter;
	}
	c->want.header = c->stored.header;
}

void qd_persist_over(struct qd_cluster_context *t, uint64_t turn, enum qd_persist_result result)
{
	struct qd_cluster *c = t->c;
	if (!c->persist_open || turn != c->persist_turn)
		return;
	c->persist_open = false;
	c->text_from = 0;
	switch (result) {
	case QD_PERSIST_FAILED:
		qd_cluster_trace(t, QD_TRACE_KEEP_FAILED, c->persisting.promised, 0, 0);
		c->persist_after = qd_mono_add(t->now, qd_span_ms(QD_PERSIST_RETRY_MS));
		return;
	case QD_PERSIST_NO_TEXT:
		qd_cluster_trace(t, QD_TRACE_NO_TEXT, c->persisting.header.tag.epoch,
				 c->persisting.header.tag.version, 0);
		miss_text(t);
		return;
	case QD_PERSIST_DURABLE:
		break;
	}
	if (qd_tag_compare(c->persisting.header.tag, c->stored.header.tag) > 0)
		c->text_misses = 0;
	c->persist_after = QD_NEVER;
	c->stored = c->persisting;
	/* What was given up meanwhile may have become durable all the same. */
	if (qd_tag_compare(c->stored.header.tag, c->want.header.tag) > 0)
		want_stored_header(c);
	if (c->stored.installed.epoch > c->want.installed.epoch)
		c->want.installed = c->stored.installed;
}

void qd_persist_drop_pending(struct qd_cluster *c)
{
	want_stored_header(c);
	c->want.installed = c->stored.installed;
	c->install.open = false;
	c->change_to = 0;
}

struct qd_mono qd_persist_deadline(const struct qd_cluster *c)
{
	struct qd_mono d = QD_NEVER;
	if (c->persist_open && (c->flags & QD_NEWS_STUCK) == 0)
		d = qd_mono_min(c->persist_after,
				qd_mono_add(c->persist_since, qd_span_ms(QD_PERSIST_STUCK_MS)));
	if (!c->persist_open && is_due(c))
		d = qd_mono_is_never(c->persist_after) ? QD_MONO_ZERO : c->persist_after;
	return d;
}
