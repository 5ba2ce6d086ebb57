/* SPDX-License-Identifier: Apache-2.0 */
/* What a leaving node owes the others. It keeps its vote, the tiebreaker and leadership as long as a lease depends on
 * them, and no longer (docs/internals/membership.md section 8). */
#include "core/membership/internal.h"

static uint64_t others(const struct qd_cluster *c)
{
	return c->set & ~qd_set_of(c->config.node_id);
}

/* The other nodes of the candidate set whose news have `wanted` of the flags in `mask`. */
static uint64_t who_reports(const struct qd_cluster *c, uint32_t mask, uint32_t wanted)
{
	uint64_t found = 0;
	for (uint32_t id = qd_set_next(others(c), 0); id != 0; id = qd_set_next(others(c), id))
		if ((c->members[id - 1].news.flags & mask) == wanted)
			found |= qd_set_of(id);
	return found;
}

static uint64_t who_runs(const struct qd_cluster *c)
{
	return who_reports(c, QD_NEWS_RUNS | QD_NEWS_JOIN_ONLY, QD_NEWS_RUNS);
}

/* The nodes whose votes remain when all that only wait to leave have left. */
static uint64_t who_remains(const struct qd_cluster *c)
{
	return who_reports(c, QD_NEWS_NO_VOTE, 0) &
	       ~who_reports(c, QD_NEWS_LEAVING | QD_NEWS_RUNS, QD_NEWS_LEAVING);
}

/* They have a leader, and prove their quorum, without this node. */
static bool others_go_on(const struct qd_cluster *c)
{
	const struct qd_conf_header *h = &c->stored.header;
	const bool holds = who_reports(c, QD_NEWS_HOLDS, QD_NEWS_HOLDS) != 0;
	return !qd_cluster_makes(c) &&
	       qd_conf_header_quorate(h, who_remains(c), holds ? qd_conf_header_tiebreakers(h) : 0);
}

/* It has begun to take over from a leader that waits for that, and is between two proposals. */
static bool takes_over(const struct qd_cluster *c)
{
	return c->state == QD_CLUSTER_JOINING && c->successor == c->config.node_id;
}

bool qd_leave_is_silent(const struct qd_cluster_context *t)
{
	const struct qd_cluster *c = t->c;
	const struct qd_conf_header *h = &c->stored.header;
	const bool has_part =
		qd_cluster_makes(c) || c->handing || takes_over(c) || qd_tiebreaker_held(c) != 0;
	return has_part && !t->runs && c->state != QD_CLUSTER_LEFT &&
	       qd_votes_of(&h->votes, c->config.node_id) == 0 && QD_RULE(LEAVER_HANDS_OVER);
}

bool qd_leave_awaits_stop(const struct qd_cluster *c)
{
	const struct qd_conf_header *h = &c->stored.header;
	const uint64_t stopping = who_runs(c) & who_reports(c, QD_NEWS_LEAVING, QD_NEWS_LEAVING);
	/* A view without this node would leave it behind the witness. */
	const bool all_leave =
		who_reports(c, QD_NEWS_LEAVING, QD_NEWS_LEAVING) == others(c) && QD_RULE(ALL_LEAVE_TOGETHER);
	return stopping != 0 && (all_leave || !others_go_on(c)) &&
	       qd_conf_header_quorate(h, c->set, qd_conf_header_tiebreakers(h)) && QD_RULE(VOTES_STAY);
}

struct qd_mono qd_leave_listens_until(const struct qd_cluster *c, const struct qd_times *times)
{
	const bool votes = qd_votes_of(&c->stored.header.votes, c->config.node_id) != 0;
	const bool may_follow =
		who_runs(c) != 0 ||
		(c->config.has_groups && who_reports(c, QD_NEWS_LEAVING, 0) != 0 && QD_RULE(ALL_LEAVE_HEARD));
	return c->leaving && votes && may_follow ? qd_mono_add(c->leaving_since, times->poll) : QD_MONO_ZERO;
}

bool qd_leave_is_early(const struct qd_cluster_context *t)
{
	const struct qd_cluster *c = t->c;
	const struct qd_conf_header *h = &c->stored.header;
	if ((c->state == QD_CLUSTER_JOINING && !takes_over(c)) || !QD_RULE(LEAVER_WAITS))
		return false;
	if (qd_mono_before(t->now, qd_leave_listens_until(c, t->times)))
		return true;
	const bool could = who_remains(c) != 0 &&
			   qd_conf_header_quorate(h, who_remains(c), qd_conf_header_tiebreakers(h));
	return !others_go_on(c) && (could || who_runs(c) != 0);
}

bool qd_leave_is_general(const struct qd_cluster *c)
{
	const uint64_t members = c->stored.installed.members & ~qd_set_of(c->config.node_id);
	for (uint32_t id = qd_set_next(members, 0); id != 0; id = qd_set_next(members, id)) {
		const struct qd_member *m = &c->members[id - 1];
		if (!m->left && (!m->news_known || (m->news.flags & QD_NEWS_LEAVING) == 0))
			return false;
	}
	return who_reports(c, QD_NEWS_LEAVING | QD_NEWS_RUNS, QD_NEWS_LEAVING) == others(c);
}

/* A node that is not leaving will propose. One without a vote defers to a node that has one. */
static bool another_proposes(const struct qd_cluster *c)
{
	const uint32_t unable = QD_NEWS_JOIN_ONLY | (c->stored.has_vote ? (uint32_t)QD_NEWS_NO_VOTE : 0u);
	return (who_reports(c, QD_NEWS_LEAVING | unable, 0) & c->stored.header.votes.nodes) != 0;
}

bool qd_leave_may_propose(const struct qd_cluster *c, uint32_t id)
{
	if (id == c->config.node_id && takes_over(c))
		return true;
	const bool runs = (c->flags & QD_NEWS_RUNS) != 0 || who_runs(c) != 0;
	return c->config.has_groups && runs && (c->flags & QD_NEWS_LEAVING) != 0 && !another_proposes(c);
}

bool qd_leave_serves(const struct qd_cluster *c)
{
	return !c->leaving ||
	       (((c->flags & QD_NEWS_RUNS) != 0 || who_runs(c) != 0) && QD_RULE(LEAVER_RENEWS));
}

/* ------------------------------------------------ resigning: leading no more, without a successor in the view */

struct qd_mono qd_resign_at(const struct qd_cluster *c, const struct qd_times *times)
{
	if (qd_mono_is_never(c->removed_since) || !qd_cluster_leads(c) || c->resigns)
		return QD_NEVER;
	const bool alone = c->leader.view.members == qd_set_of(c->config.node_id);
	return alone && !c->leader.change_open ? c->removed_since
					       : qd_mono_add(c->removed_since, times->takeover);
}

void qd_resign_tick(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	const bool removed =
		!qd_change_has_node(&c->stored.header, c->config.node_id) && QD_RULE(REMOVED_RESIGNS);
	if (!removed || !qd_cluster_makes(c))
		c->removed_since = QD_NEVER;
	else if (qd_mono_is_never(c->removed_since))
		c->removed_since = t->now;
	if (qd_mono_reached(t->now, qd_resign_at(c, t->times))) {
		qd_cluster_trace(t, QD_TRACE_RESIGN_REMOVED, c->leader.view.epoch, 0, 0);
		c->resigns = true;
	}
	c->resigns = qd_cluster_makes(c) && ((c->resigns && removed) || c->carrier.successor != 0);
	/* What runs here stops first, in its own time and with a lease. */
	if (!c->resigns || t->runs || !qd_cluster_leads(c))
		return;
	c->resigns = false;
	c->back_until = qd_mono_add(t->now, t->times->takeover);
	qd_lease_end(&c->lease);
	qd_persist_drop_pending(c);
	qd_cluster_move(t, QD_CLUSTER_JOINING);
}
