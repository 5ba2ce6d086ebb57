/* SPDX-License-Identifier: Apache-2.0 */
/* The tiebreaker: what the quorum disk, as the arbiter shows it, and the witness are good for
 * (docs/internals/membership.md section 6). Only who leads, or is about to, holds it.
 * Ties without one are decided by dynamic votes, in codec/votes.c. */
#include "core/membership/internal.h"
#include "core/node.h"

bool qd_tiebreaker_proposes(const struct qd_cluster *c)
{
	return c->state == QD_CLUSTER_GETTING_TIEBREAKER || c->state == QD_CLUSTER_INSTALLING;
}

bool qd_tiebreaker_has_witness(const struct qd_cluster *c)
{
	return c->witness.epoch != 0;
}

/* Each owner's epoch stands for so many counters of views, those of the next one come after them. A forced quorum, or
 * whoever heard of it, is far beyond: such a view needs an owner with an epoch of its own, else it could be above those
 * that the next owner makes (five nodes, seed 73426). */
static bool disk_is_outgrown(const struct qd_cluster *c)
{
	const uint64_t needed = qd_epoch_counter(c->lead.view.epoch) / QD_OWNER_COUNTERS;
	return c->disk.held && needed > qd_epoch_counter(c->disk.epoch) && QD_RULE(DISK_OUTGROWN);
}

uint32_t qd_tiebreaker_held(const struct qd_cluster *c)
{
	const bool of_view = c->witness.epoch == c->lead.view.epoch;
	return (c->disk.held && !disk_is_outgrown(c) ? QD_TIEBREAKER_DISK : 0u) |
	       (qd_tiebreaker_has_witness(c) && of_view && !c->witness.released ? QD_TIEBREAKER_WITNESS : 0u);
}

uint32_t qd_tiebreaker_tagged(const struct qd_cluster *c, const struct qd_conf_header *head)
{
	uint32_t mask = qd_tiebreaker_held(c) & ~qd_voter_strange(c);
	if (!QD_RULE(EXTRA_TAG))
		return mask;
	if (!c->disk.slots_known || qd_tag_compare(c->disk.head.tag, head->tag) != 0)
		mask &= ~(uint32_t)QD_TIEBREAKER_DISK;
	if (qd_tag_compare(c->witness.tag, head->tag) != 0)
		mask &= ~(uint32_t)QD_TIEBREAKER_WITNESS;
	return mask;
}

uint32_t qd_tiebreaker_counted(const struct qd_cluster *c)
{
	uint32_t mask = qd_tiebreaker_held(c) & ~qd_voter_strange(c);
	if (!QD_RULE(EXTRA_TAG))
		return mask;
	if (!c->disk.slots_known || c->disk.head.tag.epoch != c->lead.view.epoch)
		mask &= ~(uint32_t)QD_TIEBREAKER_DISK;
	if (c->witness.tag.epoch != c->lead.view.epoch)
		mask &= ~(uint32_t)QD_TIEBREAKER_WITNESS;
	return mask;
}

uint32_t qd_tiebreaker_read(const struct qd_cluster *c)
{
	const bool unread = c->disk.held && !c->disk.slots_known;
	return qd_tiebreaker_held(c) & ~(unread ? (uint32_t)QD_TIEBREAKER_DISK : 0u);
}

struct qd_tag qd_tiebreaker_tag(const struct qd_cluster *c)
{
	struct qd_tag tag = {0};
	const uint32_t read = qd_tiebreaker_read(c);
	if ((read & QD_TIEBREAKER_DISK) != 0)
		tag = c->disk.head.tag;
	if ((read & QD_TIEBREAKER_WITNESS) != 0 && qd_tag_compare(c->witness.tag, tag) > 0)
		tag = c->witness.tag;
	return tag;
}

uint32_t qd_tiebreaker_doubted(const struct qd_cluster *c)
{
	return qd_conf_header_tiebreakers(&c->stored.head) & ~qd_tiebreaker_held(c) & QD_TIEBREAKER_WITNESS;
}

uint32_t qd_tiebreaker_gettable(const struct qd_cluster *c)
{
	uint32_t mask = 0;
	/* A leader that asks its successor to propose gives the disk up when it has promised. */
	const bool given = c->successor == c->config.node_id && c->disk.reachable;
	if (c->config.has_disk && (c->disk.held || c->disk.takeable || given))
		mask |= QD_TIEBREAKER_DISK;
	/* The witness tells only who asks under a new epoch. */
	if (c->config.has_witness)
		mask |= QD_TIEBREAKER_WITNESS;
	return mask & ~qd_voter_other(c);
}

uint32_t qd_tiebreaker_successor(const struct qd_cluster *c)
{
	if (c->state == QD_CLUSTER_MEMBER)
		return qd_view_leader(&c->stored.installed);
	return c->state == QD_CLUSTER_PROMISED ? c->promise.to : 0;
}

/* Everything that this node knows of leases went to the next leader, with its promise of that leader's view, and has come
 * there: the view says so, or the proposer's news. A promise that was sent proves nothing: its proposer may have dropped
 * the proposal by then (cluster seed 589 of the version before). */
bool qd_tiebreaker_successor_knows(const struct qd_cluster *c)
{
	const uint32_t successor = qd_tiebreaker_successor(c);
	if (successor == 0)
		return false;
	if (c->state == QD_CLUSTER_MEMBER)
		return c->promise_sent == c->stored.installed.epoch;
	const struct qd_member *m = &c->members[successor - 1];
	const bool gathered = m->news_known && m->news.promised == c->promise_sent &&
			      (m->news.flags & QD_NEWS_GATHERED) != 0;
	return c->promise_sent == c->promise.view.epoch && (gathered || !QD_RULE(HEIR_KNOWS));
}

/* Until when something may run elsewhere, as far as this node knows: by leases that it gave, or was told of. */
static struct qd_mono others_end(const struct qd_cluster *c)
{
	struct qd_mono end = QD_MONO_ZERO;
	for (uint32_t id = 1; id <= QD_NODES_MAX; id++)
		if (id != c->config.node_id)
			end = qd_mono_max(end, c->until[id - 1]);
	return end;
}

/* No lease that runs, here or at a node that this one knows of, needs this voter; or the successor knows of them. Who takes it
 * after a release for itself, or for anybody, waits for nobody that it does not know of. A successor that took the disk and gives it up again knows of
 * leases that it never gave (five nodes of the version before, seed 14640). */
bool qd_tiebreaker_is_uncounted(const struct qd_cluster *c, uint32_t tiebreaker, struct qd_mono now,
				const struct qd_times *times, bool runs)
{
	if (!QD_RULE(RELEASE_UNCOUNTED))
		return true;
	if (qd_cluster_leads(c)) {
		/* The right goes on without it, and nobody was told of a later one. It ends as it was given: the times may
		 * have become shorter since (five nodes of the version before, seed 8516). */
		const struct qd_mono start = qd_leader_proof(c, tiebreaker);
		const struct qd_mono end =
			c->lease.held ? c->lease.begin_stop : qd_mono_add(start, times->begin_stop);
		return start.ns != 0 && qd_mono_before(now, end) && qd_mono_reached(start, c->lease.start) &&
		       qd_mono_reached(start, c->given);
	}
	/* Groups run on, here too, while the disk changes hands; the one group of a leader stops first. */
	if (qd_tiebreaker_successor_knows(c) && (!runs || c->config.has_groups))
		return true;
	return !runs && qd_mono_reached(now, others_end(c));
}

/* ------------------------------------------------ disk */

bool qd_tiebreaker_disk_is_free(const struct qd_cluster *c, struct qd_mono now, const struct qd_times *times,
				bool runs)
{
	/* Without any lease since this start, what runs is an earlier one's, whose lease is over. It may be stuck for good. */
	const bool left_over = c->config.has_groups && c->lease.start.ns == 0 &&
			       qd_mono_reached(now, qd_mono_add(c->started, times->wait)) &&
			       QD_RULE(LEFTOVER_YIELDS);
	return qd_tiebreaker_is_uncounted(c, QD_TIEBREAKER_DISK, now, times, runs && !left_over);
}

/* Does the disk count, and could this node's set be quorate with it? If not, somebody else must be able to have it. */
static bool disk_is_of_use(const struct qd_cluster *c)
{
	const struct qd_conf_header *h = qd_tiebreaker_proposes(c) ? &c->lead.head : &c->stored.head;
	return (qd_conf_header_tiebreakers(h) & QD_TIEBREAKER_DISK) != 0 &&
	       qd_conf_header_quorate(h, c->set, qd_tiebreaker_held(c) | QD_TIEBREAKER_DISK);
}

/* When a node in no view has kept the disk for long enough without proposing one, although it was its turn: the others may
 * see another set than it does, for ever (five nodes of the version before, seed 16807). */
static struct qd_mono idle_at(const struct qd_cluster *c, const struct qd_times *times)
{
	const struct qd_mono turn = qd_proposer_at(c);
	const struct qd_mono since =
		qd_mono_is_never(turn) ? c->lead.since : qd_mono_max(c->lead.since, turn);
	return c->disk.held && c->state == QD_CLUSTER_JOINING ? qd_mono_add(since, times->takeover)
							      : QD_NEVER;
}

/* Who cannot propose, because its store fails or was wiped, or does not, keeps the others from it (seeds 186 and 2004 of
 * the version before). */
static bool disk_is_idle(const struct qd_cluster *c, const struct qd_times *times, struct qd_mono now)
{
	const bool is_short =
		c->set == c->short_set && qd_mono_before(now, c->short_until) && QD_RULE(SHORT_HOLDER);
	const bool stands_back = qd_mono_before(now, c->back_until) || is_short;
	return !qd_proposer_may_propose(c) || stands_back || qd_mono_reached(now, idle_at(c, times));
}

static void disk_tick(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	/* A leader that leaves keeps it until the next one leads, or it has ended its part: it hands over first. */
	const bool leads = qd_cluster_leads(c);
	const bool of_use = disk_is_of_use(c);
	t->gate->take =
		!c->disk.held && of_use && ((leads && qd_leave_serves(c)) || qd_tiebreaker_proposes(c));
	const uint32_t successor = qd_tiebreaker_successor(c);
	t->gate->successor = successor != 0 ? successor : c->carrier.successor;
	/* While a view is being made, the promises say what the disk is good for. */
	const bool makes = qd_cluster_makes(c) && !leads;
	const bool idle = !leads && !makes && disk_is_idle(c, t->times, t->now);
	t->gate->least = QD_RULE(DISK_OUTGROWN) ? c->max_counter / QD_OWNER_COUNTERS : 0;
	t->gate->give_up = c->disk.held &&
			   (successor != 0 || disk_is_outgrown(c) || (!of_use && !makes) ||
			    (idle && QD_RULE(IDLE_HOLDER)) || (c->leaving && !t->runs && !leads && !makes));
	/* Given up with nothing running: then this node's own lease is over, too. */
	if (t->gate->give_up && !t->runs && !leads && c->lease.held)
		qd_lease_end(&c->lease);
	t->gate->round_from = qd_tiebreaker_is_stale(c) ? c->lead.since : QD_MONO_ZERO;
	t->gate->place = qd_replacement_next(c);
	/* Slots: what this node has kept, once all members have it too. */
	t->gate->slots = (struct qd_tag){0};
	if (!c->disk.held || !c->disk.slots_known || (qd_voter_strange(c) & QD_TIEBREAKER_DISK) != 0)
		return;
	qd_cluster_saw_epoch(c, c->disk.head.tag.epoch);
	if (qd_tag_compare(c->disk.head.tag, c->stored.head.tag) < 0 &&
	    (qd_cluster_leads(c) ||
	     (c->state == QD_CLUSTER_INSTALLING && c->stored.installed.epoch == c->lead.view.epoch)))
		t->gate->slots = c->stored.head.tag;
}

/* The disk keeps no promise. But its owners have epochs, each above the one before: every view that one of them proposed
 * with the disk's vote is below those of the next one. Else a view could become active that is older than one which its
 * proposer alone has installed, and that one's configuration would count as the newer one later (cluster seed 961 of the
 * version before). */
uint64_t qd_tiebreaker_least_counter(const struct qd_cluster *c)
{
	if (!c->disk.held || !QD_RULE(DISK_EPOCH))
		return 0;
	return qd_epoch_counter(c->disk.epoch) * QD_OWNER_COUNTERS;
}

bool qd_tiebreaker_is_below(const struct qd_cluster *c)
{
	return c->state == QD_CLUSTER_GETTING_TIEBREAKER &&
	       qd_epoch_counter(c->lead.view.epoch) < qd_tiebreaker_least_counter(c);
}

/* Who slept may still think that it owns the disk, and has heard of the next owner's views: an epoch above those would not
 * be its to use. A round that begins after the epoch was chosen shows that nobody else owned by then (five nodes of the
 * version before, seed 3699). */
bool qd_tiebreaker_is_stale(const struct qd_cluster *c)
{
	return c->state == QD_CLUSTER_GETTING_TIEBREAKER && c->disk.held && QD_RULE(DISK_ROUND) &&
	       qd_mono_before(c->disk.start, c->lead.since);
}

/* The disk has a newer configuration than all who promised: it is the newest, and the votes are counted by it. */
void qd_tiebreaker_adopt(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	struct qd_leader *l = &c->lead;
	if ((qd_tiebreaker_read(c) & QD_TIEBREAKER_DISK) == 0)
		return;
	if (qd_tag_compare(c->disk.head.tag, l->head.tag) <= 0 || !QD_RULE(NEWEST_TAG))
		return;
	if (qd_conf_header_quorate(&l->head, l->voting, 0) && c->disk.head.forced_by == 0)
		return; /* see is_left_over() */
	qd_cluster_trace(t, QD_TRACE_ADOPT_DISK, c->disk.head.tag.epoch, c->disk.head.tag.version, 0);
	l->head = c->disk.head;
	l->head_from = 0; /* the driver has handed over its text */
}

/* Its epoch is not above the witness's, or too low for the disk that was just taken: the proposer goes above it. */
static bool outbid(const struct qd_cluster *c)
{
	if (qd_tiebreaker_is_below(c))
		return true;
	return c->state == QD_CLUSTER_GETTING_TIEBREAKER && c->witness.verdict == QD_WITNESS_OLD_EPOCH &&
	       c->witness.granted >= c->lead.view.epoch;
}

/* Nodes that are quorate without the disk know every configuration that was ever in force. What it has beyond that is of a
 * cluster that was started over, or of a view that never was: left there, it would count as the newest one day. The next
 * view is above it, and replaces it. */
static bool is_left_over(const struct qd_cluster *c)
{
	const struct qd_disk_voter *d = &c->disk;
	return qd_cluster_leads(c) && d->held && d->slots_known && d->head.forced_by == 0 &&
	       (qd_conf_header_tiebreakers(&c->stored.head) & QD_TIEBREAKER_DISK) != 0 &&
	       qd_tag_compare(d->head.tag, c->stored.head.tag) > 0 && QD_RULE(LEFT_OVER);
}

/* The witness is wanted again in a view under which it was released before: it grants an epoch once. */
bool qd_tiebreaker_needs_epoch(const struct qd_cluster *c)
{
	if (is_left_over(c))
		return !c->leaving && !c->handing && !c->lead.change_open;
	if (qd_voter_needs_epoch(c))
		return true;
	const bool counts = (qd_conf_header_tiebreakers(&c->stored.head) & QD_TIEBREAKER_WITNESS) != 0;
	return qd_cluster_leads(c) && counts && !qd_tiebreaker_has_witness(c) && !c->leaving && !c->handing &&
	       !c->lead.change_open && c->witness.verdict == QD_WITNESS_OLD_EPOCH;
}

void qd_tiebreaker_tick(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	qd_replacement_note(t);
	if (c->state == QD_CLUSTER_GETTING_TIEBREAKER &&
	    (qd_voter_strange(c) & qd_conf_header_tiebreakers(&c->lead.head)) != 0)
		c->wait = QD_WAIT_OTHER_VOTER;
	else if (c->state == QD_CLUSTER_GETTING_TIEBREAKER && c->wait != QD_WAIT_NEWER)
		c->wait = (qd_conf_header_tiebreakers(&c->lead.head) & QD_TIEBREAKER_WITNESS) != 0
				  ? QD_WAIT_WITNESS
				  : QD_WAIT_DISK;
	disk_tick(t);
	if (is_left_over(c))
		qd_cluster_saw_epoch(c, c->disk.head.tag.epoch);
	if (outbid(c)) {
		c->witness.verdict = QD_WITNESS_OK;
		qd_cluster_move(t, QD_CLUSTER_JOINING); /* and proposes again at once */
		c->lead.resend_at = t->now;
		c->successor = c->lead.invited ? c->config.node_id : c->successor;
		return;
	}
	qd_ask_tick(t);
}

struct qd_mono qd_tiebreaker_deadline(const struct qd_cluster *c, const struct qd_times *times)
{
	return qd_ask_at(c, times, c->lease.held ? c->lease.start : QD_MONO_ZERO);
}

struct qd_mono qd_tiebreaker_rests_until(const struct qd_cluster *c, const struct qd_times *times,
					 struct qd_mono now)
{
	/* Given up without a deadline: when a lease that counts on it is over, or the pace allows the question. */
	struct qd_mono d = qd_ask_at(c, times, now);
	const struct qd_mono idle = idle_at(c, times);
	for (uint32_t id = 1; id <= QD_NODES_MAX; id++)
		if (id != c->config.node_id && qd_mono_before(now, c->until[id - 1]))
			d = qd_mono_min(d, c->until[id - 1]);
	return qd_mono_before(now, idle) ? qd_mono_min(d, idle) : d;
}
