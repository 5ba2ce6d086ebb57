/* SPDX-License-Identifier: Apache-2.0 */
/* The membership as shown in status reports. Decides nothing. */
#include "core/arbiter/internal.h"

static uint32_t tiebreaker_holder(const struct qd_node *n)
{
	const struct qd_cluster *c = &n->cluster;
	const uint32_t tiebreakers = qd_conf_header_tiebreakers(&c->stored.header);
	if (qd_tiebreaker_held(c) != 0)
		return c->config.node_id;
	if (tiebreakers == 0)
		return 0;
	/* The node whose news claim it, else what the tiebreaker shows here. */
	for (uint32_t id = qd_set_next(c->hears, 0); id != 0; id = qd_set_next(c->hears, id))
		if (c->members[id - 1].news_known && (c->members[id - 1].news.flags & QD_NEWS_HOLDS) != 0)
			return id;
	return (tiebreakers & QD_TIEBREAKER_DISK) != 0 ? c->disk.holder : c->witness.holder;
}

/* A member stores that the tiebreaker has voted only some time after its leader has announced that. */
static bool voter_is_unused(const struct qd_cluster *c, uint32_t leader)
{
	if (leader == 0 || c->want.voter_epoch != QD_VOTER_SOME)
		return false;
	const struct qd_member *m = &c->members[leader - 1];
	return leader == c->config.node_id || !m->news_known || (m->news.flags & QD_NEWS_HOLDS) == 0;
}

static void show_nodes(const struct qd_cluster *c, struct qd_cluster_status *out)
{
	for (uint32_t id = 1; id <= QD_NODES_MAX; id++) {
		const bool self = id == c->config.node_id;
		const struct qd_member *m = &c->members[id - 1];
		out->incarnation[id - 1] = qd_cluster_incarnation(c, id);
		if (!self && !m->news_known)
			continue;
		out->news_flags[id - 1] = self ? c->news.flags : m->news.flags;
		out->tags[id - 1] = self ? c->stored.header.tag : m->news.tag;
	}
}

/* Of the nodes in `present`, without those whose votes do not count. */
static void show_votes(const struct qd_cluster *c, uint64_t present, struct qd_cluster_status *out)
{
	const struct qd_conf_header *h = &c->stored.header;
	uint64_t set = 0;
	for (uint32_t id = qd_set_next(present, 0); id != 0; id = qd_set_next(present, id))
		set |= (out->news_flags[id - 1] & QD_NEWS_NO_VOTE) == 0 ? qd_set_of(id) : 0;
	const uint32_t tiebreakers = qd_set_has(present, out->tiebreaker_holder)
					     ? qd_conf_header_tiebreakers(h) & ~qd_voter_unadopted(c)
					     : 0;
	const struct qd_votes *votes = qd_conf_header_short(h, set, tiebreakers);
	out->votes_present = qd_votes_sum(votes, set, tiebreakers);
	out->votes_needed = qd_votes_need(votes);
	out->votes_total = qd_votes_total(votes);
}

/* A permit is of use to a node that knows what it is, and notices the death before it expires. */
static uint32_t survivor(const struct qd_node *n, uint64_t astray)
{
	const struct qd_cluster *c = &n->cluster;
	const uint32_t id = qd_survivor_of(c);
	const struct qd_span lasts = qd_span_mul(n->config.times.stopped, QD_PERMIT_WAITS);
	if (id == 0 || qd_set_has(astray, id) || c->config.detection.ns > lasts.ns)
		return 0;
	/* The member may have restarted for this view, or the tiebreaker was taken or restarted since: it has to
	 * see a renewal first. */
	const struct qd_mono taken = qd_mono_max(c->disk.evidence.disturbed, c->survivor.witness_overdue);
	const struct qd_mono begun = qd_mono_max(c->view_since, taken);
	const struct qd_span seen = qd_span_add(n->config.times.renew, n->config.times.poll);
	if (id != c->config.node_id && qd_mono_before(n->now, qd_mono_add(begun, seen)))
		return 0;
	return id == c->config.node_id || (n->links.peers[id - 1].features & QD_FEATURE_PERMITS) != 0 ? id
												      : 0;
}

void qd_cluster_status_get(const struct qd_node *n, struct qd_cluster_status *out)
{
	const struct qd_cluster *c = &n->cluster;
	const struct qd_conf_header *h = &c->stored.header;
	const bool active = c->state == QD_CLUSTER_MEMBER || c->state == QD_CLUSTER_LEADING;
	const struct qd_view *v = &c->stored.installed;

	memset(out, 0, sizeof(*out));
	out->state = c->state;
	out->wait = c->wait;
	out->leader = active ? qd_view_leader(v) : 0;
	out->epoch = active ? v->epoch : 0;
	out->members = active ? v->members : 0;
	out->header = *h;
	out->hears = c->hears;
	out->set = c->set;
	out->quorate = active && qd_cluster_lease_runs(c, n->now);
	out->tiebreaker_holder = tiebreaker_holder(n);
	out->lease_start = c->lease.held ? c->lease.start : QD_NEVER;
	out->begin_stop = c->lease.held ? c->lease.begin_stop : QD_NEVER;
	out->free_at = qd_cluster_leads(c) ? c->leader.free_at : QD_NEVER;
	out->witness_answered = c->witness.answered;
	out->witness_verdict = c->witness.verdict;
	out->witness_tag = c->witness.tag;
	out->other_voter = c->stored.other_voter || qd_voter_unadopted(c) != 0;
	out->voter_unused = voter_is_unused(c, out->leader);
	for (uint32_t id = qd_set_next(out->members, 0); id != 0 && qd_cluster_leads(c);
	     id = qd_set_next(out->members, id))
		out->others |= qd_mono_before(n->now, c->members[id - 1].other_until) ? qd_set_of(id) : 0;
	out->survivor = active ? survivor(n, out->others) : 0;
	out->leaving = c->leaving;
	out->views = c->views;
	out->falls = c->unfit.falls;
	if (qd_mono_before(n->now, c->unfit.flaps_until))
		out->flaps_s =
			1 + (uint32_t)(qd_span_to_ms(qd_mono_sub(c->unfit.flaps_until, n->now)) / 1000);
	show_nodes(c, out);
	show_votes(c, active ? v->members : c->set, out);
}
