/* SPDX-License-Identifier: Apache-2.0 */
/* When disk and witness are given to who leads next, and when the disk's vote counts for a proposal
 * (docs/internals/membership.md sections 6 and 8): what whole clusters show once in hundreds of schedules. */
#include "views.h"

static bool somebody_owns(const struct vw *w)
{
	return vw_owner(w) != 0;
}

static struct qd_cluster_context turn_of(struct vw *w, uint32_t id)
{
	struct qd_node *n = &w->node[id].core;
	w->out.count = 0;
	w->out.send_count = 0;
	w->out.trace_count = 0;
	return (struct qd_cluster_context){
		.c = &n->cluster,
		.times = &n->config.times,
		.now = w->now,
		.out = &w->out,
		.gate = &n->gate,
	};
}

/* ------------------------------------------------ given to the successor */

/* Node 1 led until now, with a right that it told others of; it has promised the next view to node 2, and said so. */
static struct vw *promised(enum qd_model model)
{
	struct vw *w = vw_new(2, model);
	vw_start_all(w);
	UNIT_OK(vw_until(w, somebody_owns, 10000));
	vw_run(w, 20000);
	UNIT_EQUAL(vw_owner(w), 1);
	struct qd_cluster *c = &w->node[1].core.cluster;
	UNIT_OK(qd_mono_before(w->now, qd_mono_add(c->given, w->times.wait)));
	const uint64_t epoch = qd_epoch_make(qd_epoch_counter(c->stored.promised) + 1, 2);
	c->promise.to = 2;
	c->promise.view = c->stored.installed;
	c->promise.view.epoch = epoch;
	c->want.promised = c->stored.promised = epoch;
	c->promise_sent = epoch;
	c->state = QD_CLUSTER_PROMISED;
	return w;
}

/* What node 1 has heard of node 2 last. */
static void successor_says(struct vw *w, uint64_t promised_epoch, uint32_t flags)
{
	struct qd_member *m = &w->node[1].core.cluster.members[1];
	m->news_known = true;
	m->news.promised = promised_epoch;
	m->news.flags = flags;
}

static bool disk_is_free(const struct vw *w, bool runs)
{
	const struct qd_node *n = &w->node[1].core;
	return qd_tiebreaker_disk_is_free(&n->cluster, w->now, &n->config.times, runs);
}

/* A promise that was sent may have been lost, or its proposer has proposed something else since: only its own word that
 * it has all promises gives it what this node's right may still count on. */
static void given_when_it_knows(void)
{
	struct vw *w = promised(QD_MODEL_NODE_MAJORITY);
	struct qd_cluster *c = &w->node[1].core.cluster;
	const uint64_t epoch = c->promise_sent;
	UNIT_EQUAL(qd_tiebreaker_successor(c), 2);
	successor_says(w, epoch, 0);
	UNIT_OK(!disk_is_free(w, false));
	successor_says(w, epoch + 64, QD_NEWS_GATHERED); /* of another proposal, which this node is not in */
	UNIT_OK(!disk_is_free(w, false));
	successor_says(w, epoch, QD_NEWS_GATHERED);
	UNIT_OK(disk_is_free(w, false));
	UNIT_OK(!disk_is_free(w, true)); /* and never while something runs */
	c->members[1].news_known = false;
	UNIT_OK(!disk_is_free(w, false));
	/* The promise is on its way only when it is durable. */
	successor_says(w, epoch, QD_NEWS_GATHERED);
	c->promise_sent = epoch - 64;
	UNIT_OK(!disk_is_free(w, false));
	/* Nobody told it, but no right that it gave, or knows of, can run any more. */
	w->now = qd_mono_max(c->until[1], qd_mono_add(c->given, w->times.wait));
	UNIT_OK(disk_is_free(w, false));
	c->until[2] = qd_mono_add(w->now, qd_span_ms(1)); /* of a node that it heard of from who led before */
	UNIT_OK(!disk_is_free(w, false));
	/* Nor does a stuck group of an earlier start keep it. */
	c->config.has_groups = true;
	w->now = c->until[2];
	UNIT_OK(!disk_is_free(w, true)); /* it may run by a lease of this start */
	c->lease = (struct qd_lease){0};
	c->started = w->now;
	UNIT_OK(!disk_is_free(w, true)); /* or by the last one of the start before */
	w->now = qd_mono_add(w->now, w->times.wait);
	UNIT_OK(disk_is_free(w, true));
	vw_free(w);
}

/* The release names the successor, which knows of it; t_cluster_leave has what the others do when that one dies. */
static void given_while_groups_run(void)
{
	struct vw *w = promised(QD_MODEL_NODE_MAJORITY);
	struct qd_cluster *c = &w->node[1].core.cluster;
	successor_says(w, c->promise_sent, QD_NEWS_GATHERED);
	c->members[1].runs = true; /* by a right of an earlier view, which goes on */
	UNIT_OK(disk_is_free(w, false));
	UNIT_OK(!disk_is_free(w, true)); /* the one group stops first */
	c->config.has_groups = true;
	UNIT_OK(disk_is_free(w, true));
	successor_says(w, c->promise_sent, 0);
	UNIT_OK(!disk_is_free(w, false));
	const struct qd_mono wakes = qd_tiebreaker_rests_until(c, &w->times, w->now);
	UNIT_OK(!qd_mono_before(c->until[1], wakes));
	w->now = c->until[1];
	UNIT_OK(disk_is_free(w, false));
	UNIT_OK(!disk_is_free(w, true));
	vw_free(w);
}

/* In the view that it promised: that one was made of all promises. */
static void given_in_its_view(void)
{
	struct vw *w = promised(QD_MODEL_NODE_MAJORITY);
	struct qd_cluster *c = &w->node[1].core.cluster;
	successor_says(w, c->promise_sent, 0);
	c->stored.installed = c->promise.view;
	c->state = QD_CLUSTER_MEMBER;
	UNIT_OK(disk_is_free(w, false));
	c->promise_sent -= 64;
	UNIT_OK(!disk_is_free(w, false));
	vw_free(w);
}

static bool asks(const struct vw *w, enum qd_witness_ask what)
{
	for (uint32_t i = 0; i < w->out.count; i++)
		if (w->out.list[i].kind == QD_ACTION_WITNESS && w->out.list[i].u.witness.ask == what)
			return true;
	return false;
}

static bool yields(struct vw *w)
{
	struct qd_cluster *c = &w->node[1].core.cluster;
	c->witness.asked_id = 0;
	c->witness.ask_after = w->now;
	struct qd_cluster_context t = turn_of(w, 1);
	qd_tiebreaker_tick(&t);
	UNIT_OK(!asks(w, QD_WITNESS_RELEASE));
	return asks(w, QD_WITNESS_YIELD);
}

/* The same with the witness: the lock goes to the successor, the ages that it has stay. */
static void yielded_when_it_knows(void)
{
	struct vw *w = promised(QD_MODEL_NODE_AND_WITNESS);
	struct qd_cluster *c = &w->node[1].core.cluster;
	c->flags &= ~(uint32_t)QD_NEWS_RUNS;
	UNIT_OK(c->witness.epoch != 0);
	successor_says(w, c->promise_sent, 0);
	UNIT_OK(!yields(w));
	successor_says(w, c->promise_sent, QD_NEWS_GATHERED);
	UNIT_OK(yields(w));
	vw_free(w);
}

/* Alone it could go on with the witness, which knows a configuration that this node missed. */
static void names_its_configuration(void)
{
	struct vw *w = promised(QD_MODEL_NODE_AND_WITNESS);
	struct qd_cluster *c = &w->node[1].core.cluster;
	c->state = QD_CLUSTER_GETTING_TIEBREAKER;
	c->leader.view.epoch = qd_epoch_make(qd_epoch_counter(c->stored.promised) + 1, 1);
	c->leader.header = c->stored.header;
	c->witness.asked_id = 0;
	c->witness.ask_after = w->now;
	struct qd_cluster_context t = turn_of(w, 1);
	qd_tiebreaker_tick(&t);
	UNIT_OK(asks(w, QD_WITNESS_LOCK));
	const struct qd_witness_request q = w->out.list[0].u.witness;
	UNIT_EQUAL(qd_tag_compare(q.tag, c->stored.header.tag), 0);
	const struct qd_witness_answer a = {
		.id = q.id,
		.incarnation = q.incarnation,
		.verdict = QD_WITNESS_OLD_TAG,
		.tag = {.epoch = q.tag.epoch, .version = q.tag.version + 1},
	};
	qd_tiebreaker_witness(&t, &a);
	UNIT_EQUAL(c->wait, QD_WAIT_NEWER);
	UNIT_EQUAL(c->witness.epoch, 0);
	vw_free(w);
}

static uint64_t lasts_ns(const struct vw *w)
{
	for (uint32_t i = 0; i < w->out.count; i++)
		if (w->out.list[i].kind == QD_ACTION_WITNESS)
			return w->out.list[i].u.witness.challenge_ns;
	return 0;
}

/* Whoever has the lock next may have shorter times, and waits by those: so the lock itself lasts as long as a right. Longer
 * times of this node count when the witness knows of them. */
static void lasts_as_long_as_a_right(void)
{
	struct vw *w = vw_new(2, QD_MODEL_NODE_AND_WITNESS);
	struct qd_node *n = &w->node[1].core;
	struct qd_cluster *c = &n->cluster;
	vw_start_all(w);
	UNIT_OK(vw_until(w, somebody_owns, 10000));
	vw_run(w, 20000);
	UNIT_EQUAL(vw_owner(w), 1);
	UNIT_OK(c->witness.epoch != 0 && c->witness.start.ns != 0);
	w->now = qd_mono_add(c->witness.start, w->times.renew);
	c->witness.asked_id = 0;
	struct qd_cluster_context t = turn_of(w, 1);
	qd_tiebreaker_tick(&t);
	UNIT_OK(asks(w, QD_WITNESS_RENEW));
	UNIT_EQUAL(lasts_ns(w), (uint64_t)w->times.wait.ns);
	UNIT_OK(w->times.wait.ns > w->times.challenge.ns);
	qd_tiebreaker_times_grew(c);
	t = turn_of(w, 1);
	qd_tiebreaker_tick(&t);
	UNIT_OK(asks(w, QD_WITNESS_RENEW));
	UNIT_EQUAL(c->witness.start.ns, 0);
	vw_free(w);
}

static bool second_is(const struct vw *w, enum qd_cluster_state state)
{
	return w->node[2].core.cluster.state == state;
}

static bool second_prepares(const struct vw *w)
{
	return second_is(w, QD_CLUSTER_PREPARING);
}

static bool second_has_gathered(const struct vw *w)
{
	return second_is(w, QD_CLUSTER_GETTING_TIEBREAKER);
}

static bool second_leads(const struct vw *w)
{
	return second_is(w, QD_CLUSTER_LEADING);
}

/* And the successor says it when it has them, not before and not after. */
static void says_that_it_knows(void)
{
	struct vw *w = vw_new(2, QD_MODEL_NODE_AND_WITNESS);
	const struct qd_cluster *c = &w->node[2].core.cluster;
	vw_start_all(w);
	UNIT_OK(vw_until(w, somebody_owns, 10000));
	vw_run(w, 20000);
	UNIT_EQUAL(vw_owner(w), 1);
	vw_kill(w, 1);
	UNIT_OK(vw_until(w, second_prepares, 30000));
	UNIT_EQUAL(c->flags & QD_NEWS_GATHERED, 0);
	UNIT_OK(vw_until(w, second_has_gathered, 1000));
	UNIT_OK((c->flags & QD_NEWS_GATHERED) != 0);
	UNIT_EQUAL(c->leader.promised_by, c->leader.view.members);
	UNIT_EQUAL(c->news.promised, c->leader.view.epoch);
	UNIT_OK(vw_until(w, second_leads, 30000));
	UNIT_EQUAL(c->flags & QD_NEWS_GATHERED, 0);
	vw_free(w);
}

/* ------------------------------------------------ the disk's vote */

/* Node 2 proposes to be alone with the disk, whose slots it has read; all have promised. */
static struct vw *gathered(void)
{
	struct vw *w = vw_new(2, QD_MODEL_NODE_AND_DISK);
	w->has_witness = false;
	vw_start(w, 2);
	vw_run(w, 20000);
	struct qd_cluster *c = &w->node[2].core.cluster;
	struct qd_cluster_context t = turn_of(w, 2);
	UNIT_EQUAL(c->set, qd_set_of(2));
	c->disk = (struct qd_disk_voter){.held = true,
					 .epoch = qd_epoch_make(5, 2),
					 .start = w->now,
					 .slots_known = true,
					 .header = c->stored.header};
	qd_regroup_tick(&t);
	UNIT_EQUAL(c->state, QD_CLUSTER_PREPARING);
	c->stored.promised = c->want.promised;
	w->now = qd_mono_add(w->now, qd_span_ms(50));
	return w;
}

static void tick(struct vw *w, bool tiebreaker)
{
	struct qd_cluster_context t = turn_of(w, 2);
	if (tiebreaker)
		qd_tiebreaker_tick(&t);
	else
		qd_regroup_tick(&t);
}

/* Who slept through the loss of the disk, and has heard of the next owner's epochs, proposes above them: a round from
 * before says nothing about who owned the disk when that epoch was chosen. */
static void counts_by_a_later_round(void)
{
	struct vw *w = gathered();
	struct qd_node *n = &w->node[2].core;
	struct qd_cluster *c = &n->cluster;
	c->disk.start = (struct qd_mono){c->leader.since.ns - 1};
	tick(w, false);
	UNIT_EQUAL(c->state, QD_CLUSTER_GETTING_TIEBREAKER);
	UNIT_OK(qd_tiebreaker_is_stale(c));
	tick(w, true);
	UNIT_EQUAL(n->gate.round_from.ns, c->leader.since.ns);
	tick(w, false);
	UNIT_EQUAL(c->state, QD_CLUSTER_GETTING_TIEBREAKER);
	c->disk.start = c->leader.since;
	UNIT_OK(!qd_tiebreaker_is_stale(c));
	tick(w, true);
	UNIT_EQUAL(n->gate.round_from.ns, 0);
	tick(w, false);
	UNIT_EQUAL(c->state, QD_CLUSTER_INSTALLING);
	vw_free(w);
}

/* A new store on a disk that others have owned: what they led by is over, and their tokens are not used again. */
static void goes_on_above_owners(void)
{
	struct vw *w = vw_new(2, QD_MODEL_NODE_AND_DISK);
	vw_start(w, 1);
	struct qd_cluster *c = &w->node[1].core.cluster;
	struct qd_cluster_context t = turn_of(w, 1);
	c->config.has_disk = true;
	qd_replacement_begin(&t);
	UNIT_EQUAL(c->first_poll.ns, qd_mono_add(c->started, w->times.wait).ns);
	qd_tiebreaker_tick(&t);
	UNIT_OK(c->first_poll.ns != 0);
	c->due_since = w->now;
	UNIT_OK(!qd_mono_reached(w->now, qd_proposer_at(c)));
	c->disk.records_known = true;
	c->disk.owners = 5;
	qd_tiebreaker_tick(&t);
	UNIT_EQUAL(c->first_poll.ns, 0);
	UNIT_EQUAL(c->max_counter, UINT64_C(6) << 24);
	c->disk.owners = 6; /* its own, later */
	qd_tiebreaker_tick(&t);
	UNIT_EQUAL(c->max_counter, UINT64_C(6) << 24);
	c->stored.promised = 64; /* a cluster that is not new */
	qd_replacement_begin(&t);
	UNIT_EQUAL(c->first_poll.ns, 0);
	vw_free(w);
}

/* Node 2 was taken in without a vote. Until the disk has told that its earlier starts are over, it gets none. */
static void gives_a_vote_after_the_disk_knows(void)
{
	struct vw *w = vw_new(3, QD_MODEL_NODE_AND_DISK);
	w->has_witness = false;
	for (uint32_t id = 1; id <= 3; id++)
		vw_start(w, id);
	vw_run(w, 20000);
	struct qd_cluster *c = &w->node[1].core.cluster;
	struct qd_cluster_context t = turn_of(w, 1);
	UNIT_EQUAL(c->state, QD_CLUSTER_LEADING);
	c->disk = (struct qd_disk_voter){.held = true,
					 .epoch = qd_epoch_make(9, 1),
					 .start = c->lease.start,
					 .slots_known = true,
					 .header = c->stored.header};
	qd_tiebreaker_tick(&t);
	UNIT_EQUAL(t.gate->replacement.node, 0);
	c->members[1].has_vote = false;
	qd_tiebreaker_tick(&t);
	UNIT_EQUAL(t.gate->replacement.node, 2);
	UNIT_EQUAL(t.gate->replacement.over, w->node[2].incarnation - 1);
	UNIT_OK(!qd_replacement_is_announced(c, 2));
	c->disk.replacement = t.gate->replacement;
	UNIT_OK(qd_replacement_is_announced(c, 2));
	/* It was removed from the configuration, and is in the view still: nothing is known of it any more. */
	(void)qd_cluster_heard(&t, 2, false, 0);
	qd_tiebreaker_tick(&t);
	UNIT_EQUAL(t.gate->replacement.node, 0);
	vw_free(w);
}

/* All state folders were removed, and the cluster was made anew on the disk that it used before. */
static void replaces_what_was_left(void)
{
	struct vw *w = vw_new(2, QD_MODEL_NODE_AND_DISK);
	w->has_witness = false;
	vw_start(w, 1);
	vw_start(w, 2);
	vw_run(w, 20000);
	struct qd_cluster *c = &w->node[1].core.cluster;
	struct qd_cluster_context t = turn_of(w, 1);
	UNIT_EQUAL(c->state, QD_CLUSTER_LEADING);
	const struct qd_conf_header own = c->stored.header;
	c->disk = (struct qd_disk_voter){.held = true,
					 .epoch = qd_epoch_make(9, 1),
					 .start = w->now,
					 .slots_known = true,
					 .header = own};
	UNIT_OK(!qd_tiebreaker_needs_epoch(c));
	c->disk.header.tag = (struct qd_tag){qd_epoch_make(UINT64_C(8) << 24, 2), 30};
	UNIT_OK(qd_tiebreaker_needs_epoch(c));
	qd_tiebreaker_tick(&t);
	qd_regroup_tick(&t);
	UNIT_EQUAL(c->state, QD_CLUSTER_PREPARING);
	UNIT_OK(c->leader.view.epoch > c->disk.header.tag.epoch);
	c->stored.promised = c->want.promised;
	c->leader.promised_by = c->leader.voting = c->leader.view.members;
	qd_regroup_tick(&t);
	UNIT_EQUAL(c->state, QD_CLUSTER_INSTALLING); /* with its own configuration */
	UNIT_EQUAL(c->want.header.tag.version, own.tag.version);
	UNIT_OK(qd_tag_compare(c->want.header.tag, c->disk.header.tag) > 0);
	c->disk.header.forced_by = 2; /* somebody decided it */
	w->node[1].core.cluster.state = QD_CLUSTER_LEADING;
	UNIT_OK(!qd_tiebreaker_needs_epoch(c));
	vw_free(w);
}

/* An owner's epoch stands for 2^24 counters of views. A forced quorum's are 2^40 further: the disk counts for those when
 * it was taken anew, with an epoch for them (five nodes, seed 73426). */
static void outgrown_by_a_force(void)
{
	const uint64_t per_owner = UINT64_C(1) << 24;
	struct vw *w = gathered();
	struct qd_node *n = &w->node[2].core;
	struct qd_cluster *c = &n->cluster;
	const struct qd_votes *v = &c->leader.header.votes;
	UNIT_EQUAL(v->model, QD_MODEL_NODE_AND_DISK);
	c->disk.start = (struct qd_mono){c->leader.since.ns - 1}; /* so that it does not go on at once */
	tick(w, false);
	UNIT_EQUAL(c->state, QD_CLUSTER_GETTING_TIEBREAKER);
	UNIT_EQUAL(qd_epoch_counter(c->leader.view.epoch), 5 * per_owner);
	c->disk.start = w->now;
	UNIT_EQUAL(qd_tiebreaker_held(c), QD_TIEBREAKER_DISK);
	c->leader.view.epoch = qd_epoch_make(6 * per_owner - 1, 2); /* the last one */
	UNIT_EQUAL(qd_tiebreaker_held(c), QD_TIEBREAKER_DISK);
	tick(w, true);
	UNIT_OK(!n->gate.give_up);
	c->max_counter = (UINT64_C(1) << 40) + 6 * per_owner;
	c->leader.view.epoch = c->stored.promised = c->want.promised = qd_epoch_make(c->max_counter, 2);
	UNIT_EQUAL(qd_tiebreaker_held(c), 0);
	tick(w, true);
	UNIT_OK(n->gate.give_up && !n->gate.take);
	tick(w, false);
	UNIT_EQUAL(c->state, QD_CLUSTER_GETTING_TIEBREAKER);
	c->disk.held = false;
	c->disk.epoch = 0;
	tick(w, true);
	UNIT_OK(n->gate.take);
	UNIT_EQUAL(n->gate.least, (1 << 16) + 6);
	c->disk.held = true;
	c->disk.epoch = qd_epoch_make(n->gate.least, 2);
	UNIT_EQUAL(qd_tiebreaker_held(c), QD_TIEBREAKER_DISK);
	UNIT_OK(qd_tiebreaker_least_counter(c) <= c->max_counter);
	tick(w, true);
	UNIT_OK(!n->gate.give_up);
	vw_free(w);
}

/* Unfenced work waits for what the owner before renewed: until the instant that the arbiter named when it took the disk. */
static void waits_for_the_owner_before(void)
{
	struct vw *w = gathered();
	struct qd_cluster *c = &w->node[2].core.cluster;
	tick(w, false);
	c->disk.header.tag.epoch = c->leader.view.epoch; /* its slots have this view's configuration */
	c->disk.before = 1;
	c->until[0] = QD_MONO_ZERO;
	c->disk.earlier_end = QD_MONO_ZERO; /* released */
	UNIT_OK(qd_mono_before(qd_leader_free_at(c, &w->times), w->now));
	c->disk.earlier_end = qd_mono_add(w->now, qd_span_ms(12345));
	UNIT_EQUAL(qd_leader_free_at(c, &w->times).ns, c->disk.earlier_end.ns);
	c->disk.before = 2; /* a member has told what it knows */
	UNIT_OK(qd_mono_before(qd_leader_free_at(c, &w->times), w->now));
	vw_free(w);
}

/* ------------------------------------------------ who may not propose */

/* Node 1 of two where the disk alone votes: in no view, but it has the disk. */
static struct vw *has_the_disk(void)
{
	struct vw *w = vw_new(2, QD_MODEL_DISK_ONLY);
	w->has_witness = false;
	vw_start_all(w);
	vw_run(w, 20000);
	struct qd_cluster *c = &w->node[1].core.cluster;
	c->disk = (struct qd_disk_voter){
		.held = true, .reachable = true, .epoch = qd_epoch_make(5, 1), .start = w->now};
	c->state = QD_CLUSTER_JOINING;
	c->leader.since = w->now; /* it has just proposed */
	c->flags = 0;
	UNIT_EQUAL(c->set, qd_set_of(1) | qd_set_of(2));
	return w;
}

static bool gives_up(struct vw *w)
{
	struct qd_cluster_context t = turn_of(w, 1);
	qd_tiebreaker_tick(&t);
	return w->node[1].core.gate.give_up;
}

/* It waits for the others to propose, and they for the disk. */
static void gives_up_what_it_cannot_use(void)
{
	struct vw *w = has_the_disk();
	struct qd_cluster *c = &w->node[1].core.cluster;
	UNIT_OK(!gives_up(w));
	c->flags = QD_NEWS_NO_VOTE; /* its store was wiped, node 2's was not */
	UNIT_OK(gives_up(w));
	c->flags = QD_NEWS_JOIN_ONLY;
	UNIT_OK(gives_up(w));
	c->flags = QD_NEWS_STUCK;
	c->set = 0;
	UNIT_OK(gives_up(w));
	c->state = QD_CLUSTER_GETTING_TIEBREAKER; /* what is being made is decided by its promises */
	UNIT_OK(!gives_up(w));
	c->state = QD_CLUSTER_JOINING; /* it could propose, but the others see another set than it does */
	c->flags = 0;
	c->set = qd_set_of(1) | qd_set_of(2);
	w->now = (struct qd_mono){c->leader.since.ns + (uint64_t)w->times.takeover.ns - 1};
	UNIT_OK(!gives_up(w));
	w->now = qd_mono_add(c->leader.since, w->times.takeover);
	UNIT_OK(gives_up(w));
	vw_free(w);
}

/* Node 1 has promised node 2 the next view. */
static void waits_for_who_may_propose(void)
{
	struct vw *w = promised(QD_MODEL_NODE_MAJORITY);
	const struct qd_cluster *c = &w->node[1].core.cluster;
	successor_says(w, c->promise_sent, 0);
	UNIT_OK(!qd_proposer_is_due(c, &w->times, w->now));
	successor_says(w, c->promise_sent, QD_NEWS_JOIN_ONLY); /* it has learnt that it was removed */
	UNIT_OK(qd_proposer_is_due(c, &w->times, w->now));
	successor_says(w, c->promise_sent + 64, 0);
	UNIT_OK(qd_proposer_is_due(c, &w->times, w->now));
	successor_says(w, c->promise_sent - 64, 0); /* news that its proposal has overtaken */
	UNIT_OK(!qd_proposer_is_due(c, &w->times, w->now));
	successor_says(w, c->promise_sent, QD_NEWS_LEAVING);
	UNIT_OK(!qd_proposer_is_due(c, &w->times, w->now));
	w->node[1].core.cluster.promise.view.incarnation[1]--; /* the proposal was of its last start */
	UNIT_OK(qd_proposer_is_due(c, &w->times, w->now));
	vw_free(w);
}

/* Each one's configuration has removed the other. They would outbid each other without end. */
static void waits_for_who_was_added_again(void)
{
	struct vw *w = promised(QD_MODEL_NODE_MAJORITY);
	struct qd_cluster *c = &w->node[1].core.cluster;
	successor_says(w, c->promise_sent, 0);
	c->stored.header.votes.nodes &= ~qd_set_of(2);
	c->members[1].news.tag = c->stored.header.tag;
	UNIT_OK(qd_proposer_is_due(c, &w->times, w->now));
	c->members[1].news.tag.version++;
	UNIT_OK(!qd_proposer_is_due(c, &w->times, w->now));
	vw_free(w);
}

/* Node 3 may have a right by the disk that the leader has never heard of. It does not end when the disk is lost again. */
static void remembers_what_the_disk_knew(void)
{
	struct vw *w = vw_new(3, QD_MODEL_NODE_MAJORITY);
	vw_start(w, 1);
	vw_start(w, 2);
	vw_run(w, 40000);
	struct qd_cluster *c = &w->node[vw_owner(w)].core.cluster;
	struct qd_cluster_context t = turn_of(w, vw_owner(w));
	const struct qd_mono end = qd_mono_add(w->now, qd_span_ms(2000));
	UNIT_EQUAL(c->state, QD_CLUSTER_LEADING);
	UNIT_OK(qd_mono_reached(w->now, qd_leader_free_at(c, &w->times)));
	c->disk = (struct qd_disk_voter){.held = true,
					 .epoch = qd_epoch_make(9, 1),
					 .start = c->lease.start,
					 .earlier_end = end,
					 .slots_known = true,
					 .header = c->stored.header};
	qd_leader_tick(&t);
	c->disk = (struct qd_disk_voter){0};
	UNIT_EQUAL(qd_leader_free_at(c, &w->times).ns, end.ns);
	vw_free(w);
}

/* Node 2 leads node 1, and gets a lock that was renewed a second ago. How long it then waits for nodes outside. */
static int64_t wait_after_lock_ms(uint32_t last, uint64_t tag_epoch)
{
	struct vw *w = vw_new(3, QD_MODEL_NODE_AND_WITNESS);
	vw_start(w, 1);
	vw_start(w, 2);
	vw_run(w, 60000);
	UNIT_EQUAL(vw_owner(w), 2);
	struct qd_cluster_context t = turn_of(w, 2);
	t.c->witness.epoch = 0;
	t.c->witness.asked_id = 0;
	qd_tiebreaker_tick(&t);
	UNIT_OK(asks(w, QD_WITNESS_LOCK));
	const struct qd_witness_request q = w->out.list[0].u.witness;
	const struct qd_witness_answer a = {
		.id = q.id,
		.incarnation = q.incarnation,
		.verdict = QD_WITNESS_OK,
		.tag = {.epoch = tag_epoch},
		.last = last,
		.age_ns = (uint64_t)qd_span_ms(1000).ns,
	};
	qd_tiebreaker_witness(&t, &a);
	const struct qd_span wait = qd_mono_sub(qd_mono_max(qd_leader_free_at(t.c, t.times), t.now), t.now);
	vw_free(w);
	return wait.ns / qd_span_ms(1).ns;
}

/* Node 3 has yielded the lock under a running lease. Node 1 may have had it since, for a proposal that it gave up. */
static void waits_for_the_leader_in_the_tag(void)
{
	UNIT_EQUAL(wait_after_lock_ms(3, qd_epoch_make(1, 3)), 8000);
	UNIT_EQUAL(wait_after_lock_ms(1, qd_epoch_make(1, 3)), 8000);
	UNIT_EQUAL(wait_after_lock_ms(0, qd_epoch_make(1, 3)), 8000); /* the witness has restarted */
	UNIT_EQUAL(wait_after_lock_ms(1, qd_epoch_make(1, 1)), 0);    /* a hand-over */
	UNIT_EQUAL(wait_after_lock_ms(3, qd_epoch_make(1, 1)), 8000);
}

static bool third_leads(const struct vw *w)
{
	return vw_leader(w) == 3;
}

/* Its first epoch is too low for the disk that it takes, and it waits for its turn to propose the next. */
static void a_proposer_that_missed_the_disks_vote(void)
{
	struct vw *w = vw_settled(3, QD_MODEL_DISK_ONLY, false);
	for (uint32_t id = 1; id <= 3; id++)
		vw_kill(w, id);
	w->node[1].disk.header.tag.version++;
	w->node[2].disk.header.tag.version++;
	w->node[3].disk.header.votes.model = QD_MODEL_NODE_MAJORITY;
	w->node[3].disk.header.votes.paused = qd_set_of(3); /* so it comes last, even with the disk */
	vw_start_all(w);
	for (uint32_t id = 1; id <= 2; id++)
		w->node[id].core.cluster.leader.resend_at = qd_mono_add(w->now, qd_span_ms(600000));
	UNIT_OK(vw_until(w, third_leads, 60000));
	vw_free(w);
}

static const struct unit_test TESTS[] = {
	{"a proposer keeps the disk whose vote only the others have stored",
	 a_proposer_that_missed_the_disks_vote},
	{"a proposer with a newer configuration is waited for", waits_for_who_was_added_again},
	{"what the disk knew of others outlasts its vote", remembers_what_the_disk_knew},
	{"the disk is given to the heir when that has all promises", given_when_it_knows},
	{"also while groups run that the heir was told of", given_while_groups_run},
	{"and in the view that was promised, when that is proved", given_in_its_view},
	{"the witness is given to the heir when that has all promises", yielded_when_it_knows},
	{"who asks for the lock names its configuration, and heeds a newer one", names_its_configuration},
	{"a brief holder of the lock does not hide the leader before it", waits_for_the_leader_in_the_tag},
	{"the lock lasts as long as a right", lasts_as_long_as_a_right},
	{"the heir says that it has all promises", says_that_it_knows},
	{"the disk counts for a proposal by a round from after its epoch was chosen",
	 counts_by_a_later_round},
	{"a view beyond those of its owner's epoch needs the disk anew", outgrown_by_a_force},
	{"what an earlier cluster left on the disk is replaced", replaces_what_was_left},
	{"a vote is given after the disk knows whose place it is", gives_a_vote_after_the_disk_knows},
	{"a new cluster on a used disk goes on above its epochs", goes_on_above_owners},
	{"unfenced work waits for the owner before", waits_for_the_owner_before},
	{"who may not propose gives the disk up", gives_up_what_it_cannot_use},
	{"a promise waits for nobody who may not propose", waits_for_who_may_propose},
};

int main(void)
{
	return unit_run("t_cluster_extra", TESTS, UNIT_COUNT(TESTS));
}
