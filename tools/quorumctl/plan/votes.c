/* SPDX-License-Identifier: Apache-2.0 */
/* Whether there would be a quorum: the core counts, this says who would be there. */
#include "core/membership/internal.h"
#include "tools/quorumctl/plan/plan.h"

/* The disk or witness is held by a node that stays. */
static bool keeps_tiebreaker(const struct qd_case *c)
{
	return qd_set_has(c->members, c->facts->holder) &&
	       qd_votes_tiebreaker(&c->votes) == qd_votes_tiebreaker(&c->facts->votes);
}

/* Only the node that is asked is known to reach it, or not to. */
static enum qd_case_answer gets_tiebreaker(const struct qd_case *c)
{
	const struct qd_facts *f = c->facts;
	if (keeps_tiebreaker(c) || f->offline)
		return QD_CASE_YES;
	if (qd_votes_tiebreaker(&c->votes) != qd_votes_tiebreaker(&f->votes))
		return QD_CASE_UNKNOWN;
	if (f->reaches && f->holder != 0 && qd_set_has(c->members & f->voters, f->self))
		return QD_CASE_YES;
	return !f->reaches && c->members == qd_set_of(f->self) ? QD_CASE_NO : QD_CASE_UNKNOWN;
}

/* A leader that exists only here is asked for the change: it knows which votes follow. False: it refuses. */
static bool change_votes(struct qd_case *c)
{
	static struct qd_cluster leader; /* too large for the stack */
	static struct qd_actions out;
	const struct qd_facts *f = c->facts;
	const uint8_t body[QD_DIGEST_BYTES] = {0};
	struct qd_cluster_context step = {.c = &leader, .times = &f->config.conf.times, .out = &out};
	memset(&leader, 0, sizeof(leader));
	leader.config.node_id = f->leader;
	leader.config.has_disk = leader.disk.takeable = qd_conf_has_disk(c->conf);
	leader.config.has_witness = qd_conf_has_witness(c->conf);
	leader.state = QD_CLUSTER_LEADING;
	leader.lease = (struct qd_lease){.held = true, .begin_stop = QD_NEVER, .stopped_by = QD_NEVER};
	leader.leader.view.members = f->members;
	leader.stored.has_vote = qd_set_has(f->voters, f->leader);
	for (uint32_t id = qd_set_next(f->voters, 0); id != 0; id = qd_set_next(f->voters, id))
		leader.members[id - 1].has_vote = true;
	leader.stored.header.votes = leader.want.header.votes = f->votes;
	qd_conf_votes(c->conf, &c->votes);
	if (qd_change_request(&step, leader.stored.header.tag, &c->votes, body) != QD_REPLY_DONE)
		return false;
	c->votes = leader.want.header.votes;
	return true;
}

void qd_case_count(struct qd_case *c)
{
	const struct qd_facts *f = c->facts;
	c->members = f->members & c->conf->members & ~(c->kind == QD_CASE_NODE_DIES ? qd_set_of(c->node) : 0);
	const bool regroups = c->kind == QD_CASE_NODE_DIES && c->members != f->members;
	c->members &= regroups ? ~f->unwritable : qd_set_all();
	c->votes = f->votes;
	const bool taken = c->kind != QD_CASE_CONFIG || change_votes(c);
	const uint64_t voters = c->members & f->voters;
	const uint32_t tiebreaker =
		c->members != 0 && !(regroups && f->witness_fails) ? qd_votes_tiebreaker(&c->votes) : 0;
	c->needs_tiebreaker = !qd_votes_quorate(&c->votes, voters, 0);
	if (!taken || !qd_votes_quorate(&c->votes, voters, tiebreaker))
		c->quorum = QD_CASE_NO;
	else
		c->quorum = c->needs_tiebreaker ? gets_tiebreaker(c) : QD_CASE_YES;
	c->may_keep_view = regroups && c->quorum == QD_CASE_NO && c->node != f->leader &&
			   qd_votes_quorate(&c->votes, f->voters & ~qd_set_of(c->node), 0);
	const bool counted = c->needs_tiebreaker ? gets_tiebreaker(c) != QD_CASE_NO : keeps_tiebreaker(c);
	c->votes_present = qd_votes_sum(&c->votes, voters, counted ? tiebreaker : 0);
	/* Nobody gets it before the leases that count on it are over (docs/internals/membership.md section 6), but for
	 * a permit (section 9). */
	const bool extends = f->survivor != 0 && c->members == qd_set_of(f->survivor);
	c->lapses = c->kind == QD_CASE_NODE_DIES && c->quorum != QD_CASE_NO && c->needs_tiebreaker &&
		    !keeps_tiebreaker(c) && !extends;
	c->may_lapse = c->kind == QD_CASE_NODE_DIES && c->quorum != QD_CASE_NO && !c->lapses && !extends &&
		       c->node == f->leader && f->detection_ms > f->lasts_ms;
}
