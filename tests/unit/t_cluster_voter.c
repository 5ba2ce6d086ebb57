/* SPDX-License-Identifier: Apache-2.0 */
/* Which disk, or witness, votes (docs/internals/membership.md section 6): what a copy that follows the first one byte
 * for byte, or a twin at the same address, shows to a node. */
#include "views.h"

static bool somebody_owns(const struct vw *w)
{
	return vw_owner(w) != 0;
}

/* Two nodes and a witness; node 1 leads and holds it, and node 2 has looked at it. */
static struct vw *settled(void)
{
	struct vw *w = vw_new(2, QD_MODEL_NODE_AND_WITNESS);
	vw_start_all(w);
	UNIT_OK(vw_until(w, somebody_owns, 10000));
	vw_run(w, 30000);
	UNIT_EQUAL(vw_owner(w), 1);
	return w;
}

static void tick(struct vw *w, uint32_t id)
{
	struct qd_node *n = &w->node[id].core;
	w->out.count = w->out.send_count = w->out.trace_count = 0;
	struct qd_cluster_context t = {
		.c = &n->cluster,
		.times = &n->config.times,
		.now = w->now,
		.out = &w->out,
		.gate = &n->gate,
	};
	qd_voter_tick(&t);
	n->cluster.stored = n->cluster.want; /* durable at once */
}

static void members_learn_which_one_votes(void)
{
	struct vw *w = settled();
	for (uint32_t id = 1; id <= 2; id++) {
		const struct qd_cluster *c = &w->node[id].core.cluster;
		unit_case("node %u", id);
		UNIT_EQUAL(c->stored.voter_epoch, c->stored.installed.epoch);
		UNIT_OK(!c->stored.other_voter);
		UNIT_EQUAL(w->node[id].disk.voter_epoch, c->stored.installed.epoch);
	}
	vw_free(w);
}

/* It has every tag, and nobody has locked it. */
static void a_copy_has_no_vote(void)
{
	struct vw *w = settled();
	struct qd_cluster *c = &w->node[2].core.cluster;
	const struct qd_span patience = qd_span_add(w->times.challenge, w->times.renew);
	c->witness.holder = 0;
	c->witness.shown_epoch = 0;
	tick(w, 2);
	w->now = qd_mono_add(w->now, qd_span_sub(patience, qd_span_ms(1)));
	tick(w, 2);
	UNIT_OK(!c->stored.other_voter);
	UNIT_OK(qd_tiebreaker_gettable(c) != 0);
	w->now = qd_mono_add(w->now, qd_span_ms(1));
	tick(w, 2);
	UNIT_OK(c->stored.other_voter);
	UNIT_EQUAL(qd_tiebreaker_gettable(c), 0);
	/* The storage is put right. */
	c->witness.holder = 1;
	c->witness.shown_epoch = c->stored.installed.epoch;
	tick(w, 2);
	UNIT_OK(!c->stored.other_voter);
	UNIT_OK(qd_tiebreaker_gettable(c) != 0);
	vw_free(w);
}

/* The leader's own went to another place, and came back empty: it votes when all had the time to look. */
static void another_one_is_taken_in(void)
{
	struct vw *w = settled();
	struct qd_cluster *c = &w->node[1].core.cluster;
	c->witness.tag = (struct qd_tag){.epoch = 0};
	c->stored.voter_epoch = c->want.voter_epoch = QD_VOTER_SOME + 1; /* of an earlier view */
	tick(w, 1);
	UNIT_EQUAL(qd_voter_unadopted(c), QD_TIEBREAKER_WITNESS);
	UNIT_EQUAL(qd_tiebreaker_counted(c), 0);
	const struct qd_span wait = qd_span_mul(w->times.takeover, 2);
	const struct qd_mono at = qd_mono_add(w->now, wait);
	c->lease.begin_stop = c->lease.stopped_by = qd_mono_add(at, w->times.wait); /* renewed all the time */
	w->now = qd_mono_add(w->now, qd_span_sub(wait, qd_span_ms(1)));
	tick(w, 1);
	UNIT_EQUAL(qd_voter_unadopted(c), QD_TIEBREAKER_WITNESS);
	w->now = at;
	tick(w, 1);
	UNIT_EQUAL(qd_voter_unadopted(c), 0);
	vw_free(w);
}

static bool both_are_in(const struct vw *w)
{
	return w->node[2].core.cluster.state == QD_CLUSTER_MEMBER;
}

/* Node 2 cannot look at its witness, its leader adopts another one, and node 2 restarts at once: its store must know. */
static void a_member_knows_before_the_adoption(void)
{
	struct vw *w = settled();
	vw_kill(w, 2);
	vw_cut(w, 2, 0, true);
	vw_start(w, 2);
	UNIT_OK(vw_until(w, both_are_in, 30000));
	vw_run(w, 2 * qd_span_to_ms(w->times.takeover) - qd_span_to_ms(w->times.begin_stop));
	UNIT_EQUAL(w->node[2].disk.voter_epoch, w->node[1].disk.installed.epoch);
	vw_free(w);
}

/* Node 2 saw node 1's lock at a witness that node 1 has not adopted: node 1 may be back at the former one. */
static void observing_gives_no_vote(void)
{
	struct vw *w = settled();
	struct qd_cluster *c = &w->node[2].core.cluster;
	c->witness.epoch = c->stored.installed.epoch + 64; /* locked by node 2 */
	c->witness.tag = (struct qd_tag){.epoch = 0};
	UNIT_EQUAL(qd_voter_unadopted(c), QD_TIEBREAKER_WITNESS);
	vw_free(w);
}

static bool is_confirmed(const struct vw *w)
{
	return w->tenant.record.confirmed && w->tenant.record.holder == 1;
}

static bool is_counted(const struct vw *w)
{
	return qd_tiebreaker_counted(&w->node[1].core.cluster) != 0;
}

/* An empty store: this one's, or that of another witness which the leader reaches now. */
static void a_confirmed_one_waits(void)
{
	struct vw *w = settled();
	const struct qd_witness_record empty = {.confirmed = false};
	UNIT_OK(is_counted(w));
	qd_tenant_init(&w->tenant, &empty, w->now);
	UNIT_OK(vw_until(w, is_confirmed, 20000));
	const struct qd_mono from = w->now;
	UNIT_OK(vw_until(w, is_counted, 60000));
	UNIT_OK(qd_mono_reached(w->now, qd_mono_add(from, qd_span_mul(w->times.takeover, 2))));
	UNIT_EQUAL(vw_owner(w), 1);
	vw_free(w);
}

static void lock_at(struct vw *w, uint64_t session)
{
	struct qd_node *n = &w->node[1].core;
	struct qd_cluster_context t = {
		.c = &n->cluster, .times = &n->config.times, .now = w->now, .out = &w->out};
	w->out.count = w->out.send_count = w->out.trace_count = 0;
	n->cluster.witness.session = session;
	n->cluster.witness.epoch = n->cluster.witness.asked_id = 0;
	n->cluster.witness.ask_after = w->now;
	qd_ask_tick(&t);
	UNIT_EQUAL(w->out.list[0].u.witness.ask, QD_WITNESS_LOCK);
}

/* The former one may show the lock of this view to the others for ever: the next view goes without it. */
static void two_locks_take_two_views(void)
{
	struct vw *w = settled();
	struct qd_cluster *c = &w->node[1].core.cluster;
	c->stored.voter_epoch = QD_VOTER_SOME + 1; /* its tag was not written */
	c->voter.unadopted = w->now;
	lock_at(w, 77);
	UNIT_OK(!qd_voter_needs_epoch(c));
	lock_at(w, 78);
	UNIT_OK(qd_voter_needs_epoch(c));
	vw_free(w);
}

/* Node 3 dies as node 1 proposes. Without it the witness is needed, which only node 2 reaches. */
static void frees_who_promised(void)
{
	struct vw *w = vw_new(3, QD_MODEL_NODE_AND_WITNESS);
	w->votes.dynamic = false;
	vw_start_all(w);
	vw_run(w, 20000);
	UNIT_EQUAL(vw_owner(w), 1);
	struct qd_cluster *c = &w->node[1].core.cluster;
	c->want.other_voter = c->stored.other_voter = true;
	c->successor = 1;
	vw_kill(w, 3);
	vw_run(w, 60000);
	UNIT_EQUAL(vw_owner(w), 2);
	vw_free(w);
}

/* Node 2 has the first half of a change from the witness to a disk. Cut off, it holds an unused one of each. */
static void a_change_takes_no_other_one(void)
{
	struct vw *w = settled();
	struct qd_cluster *c = &w->node[2].core.cluster;
	struct qd_conf_header *h = &c->want.header;
	h->old = h->votes;
	h->has_old = true;
	h->votes.model = QD_MODEL_NODE_AND_DISK;
	h->tag.version++;
	tick(w, 2);
	tick(w, 2);
	c->state = QD_CLUSTER_GETTING_TIEBREAKER;
	c->leader.header = *h;
	c->leader.view.members = qd_set_of(2);
	c->disk = (struct qd_disk_voter){.held = true, .slots_known = true};
	c->witness = (struct qd_witness_voter){.epoch = 1, .tag = {.epoch = 1}};
	UNIT_EQUAL(qd_voter_unadopted(c), QD_TIEBREAKER_DISK | QD_TIEBREAKER_WITNESS);
	c->leader.header.votes.nodes = qd_set_of(2); /* who is removed by it may not know that */
	UNIT_EQUAL(qd_voter_unadopted(c), QD_TIEBREAKER_DISK | QD_TIEBREAKER_WITNESS);
	c->disk.header.tag = c->witness.tag = h->tag;
	UNIT_EQUAL(qd_voter_unadopted(c), 0);
	c->stored.other_voter = true;
	UNIT_EQUAL(qd_voter_unadopted(c), QD_TIEBREAKER_WITNESS);
	vw_free(w);
}

static void a_dropped_change_forgets_nothing(void)
{
	struct vw *w = settled();
	struct qd_cluster *c = &w->node[2].core.cluster;
	const struct qd_state before = c->stored;
	c->want.header.votes.model = QD_MODEL_NODE_MAJORITY;
	tick(w, 2);
	c->stored = before; /* it was not written yet */
	qd_persist_drop_pending(c);
	UNIT_EQUAL(c->want.voter_epoch, before.installed.epoch);
	vw_free(w);
}

static bool second_owns(const struct vw *w)
{
	return vw_owner(w) == 2;
}

/* Node 1 has led for a moment with a witness of its own. Node 2 leads next, and reaches an unused one. */
static void a_second_leader_adopts(void)
{
	struct vw *w = vw_new(2, QD_MODEL_NODE_AND_WITNESS);
	const struct qd_cluster *c = &w->node[2].core.cluster;
	struct qd_event ev = {.kind = QD_EVENT_HANDOVER, .u.handover.to = 2};
	vw_cut(w, 0, 1, true);
	vw_start_all(w);
	UNIT_OK(vw_until(w, somebody_owns, 10000));
	vw_event(w, 1, &ev);
	UNIT_OK(vw_until(w, second_owns, 10000));
	vw_run(w, 15000);
	UNIT_EQUAL(qd_tiebreaker_counted(c), 0);
	vw_run(w, 15000);
	UNIT_EQUAL(qd_tiebreaker_counted(c), QD_TIEBREAKER_WITNESS);
	unit_case("the next one that answers is not adopted with it");
	w->node[2].core.cluster.witness.tag.epoch--;
	UNIT_EQUAL(qd_voter_unadopted(c), QD_TIEBREAKER_WITNESS);
	vw_free(w);
}

/* The model was changed to a disk. Node 2 is cut off before one that voted at an earlier time. */
static void an_earlier_one_has_no_vote(void)
{
	struct vw *w = settled();
	struct qd_cluster *c = &w->node[2].core.cluster;
	c->want.header.votes.model = QD_MODEL_NODE_AND_DISK;
	tick(w, 2);
	tick(w, 2);
	c->disk = (struct qd_disk_voter){.held = true, .slots_known = true, .header = c->stored.header};
	UNIT_EQUAL(qd_voter_unadopted(c), 0);
	c->disk.header.tag.epoch--;
	UNIT_EQUAL(qd_voter_unadopted(c), QD_TIEBREAKER_DISK);
	unit_case("what the witness said last is nothing to the disk");
	c->witness.verdict = QD_WITNESS_UNCONFIRMED;
	UNIT_OK(!qd_voter_is_unsure(c));
	vw_free(w);
}

/* Node 1 has gone on alone, perhaps at another witness. Node 2 gets its vote back, and is cut off before it has polled. */
static void a_returning_node_asks_for_this_view(void)
{
	for (int witness_was_out = 0; witness_was_out <= 1; witness_was_out++) {
		struct vw *w = settled();
		struct qd_cluster *c = &w->node[2].core.cluster;
		const uint64_t epoch = c->stored.installed.epoch;
		unit_case("%s had no vote", witness_was_out ? "the witness" : "the node");
		c->stored.voter_epoch = c->want.voter_epoch = QD_VOTER_SOME;
		c->voter.leader_holds = QD_NEVER;
		c->stored.header.votes.tiebreaker_out = witness_was_out;
		c->stored.header.votes.out = witness_was_out ? 0 : qd_set_of(2);
		tick(w, 2);
		c->witness.epoch = epoch;
		c->witness.tag.epoch = epoch - 1;
		UNIT_EQUAL(qd_voter_unadopted(c), QD_TIEBREAKER_WITNESS);
		c->witness.tag.epoch = epoch;
		UNIT_EQUAL(qd_voter_unadopted(c), 0);
		vw_free(w);
	}
}

/* Node 1, alone, has the only vote and a right by it, and gives votes to the disk and to node 2. */
static void votes_go_after_a_renewal(void)
{
	struct vw *w = settled();
	struct qd_cluster *c = &w->node[1].core.cluster;
	struct qd_cluster_context t = {.c = c, .times = &w->times, .now = w->now, .out = &w->out};
	struct qd_conf_header *h = &c->stored.header;
	h->votes.model = QD_MODEL_NODE_AND_DISK;
	h->old = h->votes;
	h->old.out = qd_set_of(2);
	h->old.tiebreaker_out = h->has_old = c->leader.change_open = true;
	c->want.header = *h;
	c->leader.view.members = qd_set_of(1);
	c->disk = (struct qd_disk_voter){
		.held = true, .slots_known = true, .header = *h, .start = {c->lease.start.ns - 1}};
	qd_change_tick(&t);
	UNIT_OK(c->want.header.has_old);
	c->disk.start = c->lease.start;
	qd_change_tick(&t);
	UNIT_OK(!c->want.header.has_old);
	vw_free(w);
}

static bool is_refused(struct vw *w, const struct qd_votes *votes)
{
	const struct qd_tag from = w->node[1].core.cluster.stored.header.tag;
	w->node[1].replied = false;
	vw_event(w, 1,
		 &(struct qd_event){.kind = QD_EVENT_CHANGE, .u.change = {.from = from, .votes = votes}});
	return w->node[1].replied && w->node[1].reply == QD_REPLY_WOULD_LOSE;
}

/* Without a quorum nobody could give them that vote any more. */
static void no_change_counts_on_a_coming_vote(void)
{
	struct vw *w = settled();
	struct qd_cluster *c = &w->node[1].core.cluster;
	struct qd_votes votes = c->stored.header.votes;
	votes.dynamic = false;
	votes.weight[1] = 3;
	unit_case("of a member whose store is new");
	c->members[1].has_vote = false;
	UNIT_OK(is_refused(w, &votes));
	c->members[1].has_vote = true;
	unit_case("of a witness that has not granted its lock");
	votes.nodes = 7;
	votes.weight[1] = votes.weight[2] = 1;
	c->witness.released = true;
	UNIT_OK(is_refused(w, &votes));
	c->witness.released = false;
	unit_case("of a witness that is not adopted yet");
	qd_tenant_init(&w->tenant, &(struct qd_witness_record){.confirmed = false}, w->now);
	UNIT_OK(vw_until(w, is_confirmed, 20000));
	vw_run(w, 1000);
	UNIT_OK(is_refused(w, &votes));
	UNIT_OK(vw_until(w, is_counted, 60000));
	UNIT_OK(!is_refused(w, &votes));
	vw_free(w);
}

static bool counts_no_tiebreaker(const struct vw *w)
{
	return qd_tiebreaker_counted(&w->node[1].core.cluster) == 0;
}

static void an_older_copy_with_the_lock(void)
{
	struct vw *w = settled();
	UNIT_OK(!counts_no_tiebreaker(w));
	w->tenant.record.tag = (struct qd_tag){.epoch = 1, .version = 1};
	UNIT_OK(vw_until(w, counts_no_tiebreaker, qd_span_to_ms(w->times.renew) + 100));
	vw_free(w);
}

static void an_earlier_lock_refuses_nothing(void)
{
	struct vw *w = settled();
	struct qd_node *n = &w->node[1].core;
	struct qd_cluster *c = &n->cluster;
	struct qd_cluster_context t = {.c = c, .times = &n->config.times, .now = w->now, .out = &w->out};
	c->state = QD_CLUSTER_GETTING_TIEBREAKER;
	c->leader.view.epoch = qd_epoch_make(qd_epoch_counter(c->leader.view.epoch) + 1, 1);
	c->leader.voting = qd_set_of(1);
	c->witness.tag = (struct qd_tag){.epoch = 1, .version = 1};
	UNIT_OK(!qd_voter_is_refused(&t));
	c->witness.epoch = c->leader.view.epoch;
	UNIT_OK(qd_voter_is_refused(&t));
	vw_free(w);
}

static const struct unit_test TESTS[] = {
	{"a proposer asks the witness before it refuses it for an earlier lock",
	 an_earlier_lock_refuses_nothing},
	{"a copy that has the lock and an older tag is noticed at the next renewal",
	 an_older_copy_with_the_lock},
	{"a change that needs a vote which is not given yet is refused", no_change_counts_on_a_coming_vote},
	{"before its leader can adopt another one, a member's store knows",
	 a_member_knows_before_the_adoption},
	{"votes go to the disk when its beat covers the right that runs", votes_go_after_a_renewal},
	{"only the first leader takes an unused witness at once", a_second_leader_adopts},
	{"what comes in needs the tag of the view that brought it in", an_earlier_one_has_no_vote},
	{"a node that gets its vote back needs the tag of that view", a_returning_node_asks_for_this_view},
	{"during a change of the model neither rule counts another disk or witness",
	 a_change_takes_no_other_one},
	{"what is known of the one that votes outlives a change that is dropped",
	 a_dropped_change_forgets_nothing},
	{"who cannot be quorate any more frees those who promised to it", frees_who_promised},
	{"members keep the view whose tag the one that votes has", members_learn_which_one_votes},
	{"a copy with every tag, which the leader does not hold, has no vote", a_copy_has_no_vote},
	{"another one is taken in by a leader that does not need it", another_one_is_taken_in},
	{"that the leader was seen at a witness gives it no vote", observing_gives_no_vote},
	{"a witness that was confirmed votes when all had the time to look", a_confirmed_one_waits},
	{"a view whose lock two witnesses have adopts neither", two_locks_take_two_views},
};

int main(void)
{
	return unit_run("t_cluster_voter", TESTS, UNIT_COUNT(TESTS));
}
