/* SPDX-License-Identifier: Apache-2.0 */
/* The quorum disk and the witness as voters (docs/internals/membership.md section 6). Only a node that leads, or is
 * about to, holds the tiebreaker. In a split, the holder wins the tie while it renews (core/arbiter/watch.c), unless it
 * has no carrier (carrier.c). Without a tiebreaker, dynamic votes break ties (codec/votes.c). */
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

/* Each owner's epoch covers a range of view counters, and the next owner's range follows it. A forced quorum, or a node
 * that heard of one, is far beyond that range. Such a view needs a new owner's epoch, or it could be above the next
 * owner's views. */
static bool disk_is_outgrown(const struct qd_cluster *c)
{
	const uint64_t needed = qd_epoch_counter(c->leader.view.epoch) / QD_OWNER_COUNTERS;
	return c->disk.held && needed > qd_epoch_counter(c->disk.epoch) && QD_RULE(DISK_OUTGROWN);
}

uint32_t qd_tiebreaker_held(const struct qd_cluster *c)
{
	const bool of_view = c->witness.epoch == c->leader.view.epoch;
	return (c->disk.held && !disk_is_outgrown(c) ? QD_TIEBREAKER_DISK : 0u) |
	       (qd_tiebreaker_has_witness(c) && of_view && !c->witness.released ? QD_TIEBREAKER_WITNESS : 0u);
}

uint32_t qd_tiebreaker_tagged(const struct qd_cluster *c, const struct qd_conf_header *header)
{
	uint32_t mask = qd_tiebreaker_held(c) & ~qd_voter_unadopted(c);
	if (!QD_RULE(TIEBREAKER_TAG))
		return mask;
	if (!c->disk.slots_known || qd_tag_compare(c->disk.header.tag, header->tag) != 0)
		mask &= ~(uint32_t)QD_TIEBREAKER_DISK;
	if (qd_tag_compare(c->witness.tag, header->tag) != 0)
		mask &= ~(uint32_t)QD_TIEBREAKER_WITNESS;
	return mask;
}

uint32_t qd_tiebreaker_counted(const struct qd_cluster *c)
{
	uint32_t mask = qd_tiebreaker_held(c) & ~qd_voter_unadopted(c);
	if (!QD_RULE(TIEBREAKER_TAG))
		return mask;
	if (!c->disk.slots_known || c->disk.header.tag.epoch != c->leader.view.epoch)
		mask &= ~(uint32_t)QD_TIEBREAKER_DISK;
	if (c->witness.tag.epoch != c->leader.view.epoch)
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
		tag = c->disk.header.tag;
	if ((read & QD_TIEBREAKER_WITNESS) != 0 && qd_tag_compare(c->witness.tag, tag) > 0)
		tag = c->witness.tag;
	return tag;
}

uint32_t qd_tiebreaker_doubted(const struct qd_cluster *c)
{
	return qd_conf_header_tiebreakers(&c->stored.header) & ~qd_tiebreaker_held(c) & QD_TIEBREAKER_WITNESS;
}

uint32_t qd_tiebreaker_gettable(const struct qd_cluster *c)
{
	uint32_t mask = 0;
	/* A leader that asks its successor to propose gives the disk up when it has promised. */
	const bool given = c->successor == c->config.node_id && c->disk.reachable;
	if (c->config.has_disk && (c->disk.held || c->disk.takeable || given))
		mask |= QD_TIEBREAKER_DISK;
	/* The witness's state is learnt only by asking it under a new epoch. */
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

/* This node's knowledge of leases went to the next leader with its promise, and the view or the proposer's news confirm
 * its arrival. Sending the promise proves nothing, because the proposer may have dropped the proposal by then. */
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
	return c->promise_sent == c->promise.view.epoch && (gathered || !QD_RULE(SUCCESSOR_KNOWS));
}

/* Until when something may run elsewhere, as far as this node knows: by leases that it gave, or learnt of. */
static struct qd_mono others_end(const struct qd_cluster *c)
{
	struct qd_mono end = QD_MONO_ZERO;
	for (uint32_t id = 1; id <= QD_NODES_MAX; id++)
		if (id != c->config.node_id)
			end = qd_mono_max(end, c->until[id - 1]);
	return end;
}

/* No running lease that this node knows of needs this tiebreaker, or the successor knows of those leases. A node that
 * takes it after a release waits only for leases that it knows of. A successor that took the disk and gives it up again
 * knows of leases that it never gave. */
bool qd_tiebreaker_is_uncounted(const struct qd_cluster *c, uint32_t tiebreaker, struct qd_mono now,
				const struct qd_times *times, bool runs)
{
	if (!QD_RULE(RELEASE_UNCOUNTED))
		return true;
	if (qd_cluster_leads(c)) {
		/* The lease is proved without it, and no member has a later one. The lease keeps its original end,
		 * because the times may have become shorter since. */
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

/* Does the disk count, and could this node's set be quorate with it? If not, another node must be able to take it. */
static bool disk_is_of_use_by(const struct qd_cluster *c, const struct qd_conf_header *h)
{
	return (qd_conf_header_tiebreakers(h) & QD_TIEBREAKER_DISK) != 0 &&
	       qd_conf_header_quorate(h, c->set, qd_tiebreaker_held(c) | QD_TIEBREAKER_DISK);
}

/* Between two proposals the configuration that the promises have delivered counts, too. Otherwise each take would need a
 * higher epoch, and each wait for the next proposal would release the disk. */
static bool disk_is_of_use(const struct qd_cluster *c)
{
	if (qd_tiebreaker_proposes(c))
		return disk_is_of_use_by(c, &c->leader.header);
	const bool knows_newer = c->state == QD_CLUSTER_JOINING && QD_RULE(DISK_KEPT) &&
				 qd_tag_compare(c->leader.header.tag, c->stored.header.tag) > 0;
	return disk_is_of_use_by(c, &c->stored.header) ||
	       (knows_newer && disk_is_of_use_by(c, &c->leader.header));
}

/* When a node in no view has kept the disk for long enough without proposing one, although it was its turn: the others
 * may see another set than it does, for ever. */
static struct qd_mono idle_at(const struct qd_cluster *c, const struct qd_times *times)
{
	const struct qd_mono turn = qd_proposer_at(c);
	const struct qd_mono since =
		qd_mono_is_never(turn) ? c->leader.since : qd_mono_max(c->leader.since, turn);
	return c->disk.held && c->state == QD_CLUSTER_JOINING ? qd_mono_add(since, times->takeover)
							      : QD_NEVER;
}

/* A holder that does not propose, for example because its store fails or was wiped, would keep the disk from the
 * others. */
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
	/* A leader that leaves keeps it until the next one leads, or it has left: it hands over first. */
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
	t->gate->round_from = qd_tiebreaker_is_stale(c) ? c->leader.since : QD_MONO_ZERO;
	t->gate->replacement = qd_replacement_next(c);
	/* The slots get the configuration as soon as this node has stored it, without waiting for the members. */
	t->gate->slots = (struct qd_tag){0};
	if (!c->disk.held || !c->disk.slots_known || (qd_voter_unadopted(c) & QD_TIEBREAKER_DISK) != 0)
		return;
	qd_cluster_saw_epoch(c, c->disk.header.tag.epoch);
	if (qd_tag_compare(c->disk.header.tag, c->stored.header.tag) < 0 &&
	    (qd_cluster_leads(c) ||
	     (c->state == QD_CLUSTER_INSTALLING && c->stored.installed.epoch == c->leader.view.epoch)))
		t->gate->slots = c->stored.header.tag;
}

/* The disk stores no promise. But its owners' epochs grow, and every view that an owner proposes with the disk's vote
 * is below those of the next owner. Otherwise a view could become active that is older than one which only its proposer
 * has installed, and that one's configuration would later count as newer. */
uint64_t qd_tiebreaker_least_counter(const struct qd_cluster *c)
{
	if (!c->disk.held || !QD_RULE(DISK_EPOCH))
		return 0;
	return qd_epoch_counter(c->disk.epoch) * QD_OWNER_COUNTERS;
}

bool qd_tiebreaker_is_below(const struct qd_cluster *c)
{
	return c->state == QD_CLUSTER_GETTING_TIEBREAKER &&
	       qd_epoch_counter(c->leader.view.epoch) < qd_tiebreaker_least_counter(c);
}

/* A node that was paused may still believe that it owns the disk, and may have heard of the next owner's views. It must
 * not use an epoch above those. A round that begins after the epoch was chosen shows that no other node owned the disk
 * by then. */
bool qd_tiebreaker_is_stale(const struct qd_cluster *c)
{
	return c->state == QD_CLUSTER_GETTING_TIEBREAKER && c->disk.held && QD_RULE(DISK_ROUND) &&
	       qd_mono_before(c->disk.start, c->leader.since);
}

/* The disk has a newer configuration than all promises: it is the newest, and the votes are counted by it. */
void qd_tiebreaker_adopt(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	struct qd_leader *l = &c->leader;
	if ((qd_tiebreaker_read(c) & QD_TIEBREAKER_DISK) == 0)
		return;
	if (qd_tag_compare(c->disk.header.tag, l->header.tag) <= 0 || !QD_RULE(NEWEST_TAG))
		return;
	if (qd_conf_header_quorate(&l->header, l->voting, 0) && c->disk.header.forced_by == 0)
		return; /* see is_left_over() */
	qd_cluster_trace(t, QD_TRACE_ADOPT_DISK, c->disk.header.tag.epoch, c->disk.header.tag.version, 0);
	l->header = c->disk.header;
	l->header_from = 0; /* the driver has handed over its text */
}

/* Its epoch is not above the witness's, or too low for the disk that was just taken: the proposer goes above it. */
static bool outbid(const struct qd_cluster *c)
{
	if (qd_tiebreaker_is_below(c))
		return true;
	return c->state == QD_CLUSTER_GETTING_TIEBREAKER && c->witness.verdict == QD_WITNESS_OLD_EPOCH &&
	       c->witness.granted >= c->leader.view.epoch;
}

/* Nodes that are quorate without the disk know every configuration that was ever in force. What it has beyond that is of a
 * cluster that was started over, or of a view that never was: left there, it would count as the newest one day. The next
 * view is above it, and replaces it. */
static bool is_left_over(const struct qd_cluster *c)
{
	const struct qd_disk_voter *d = &c->disk;
	return qd_cluster_leads(c) && d->held && d->slots_known && d->header.forced_by == 0 &&
	       (qd_conf_header_tiebreakers(&c->stored.header) & QD_TIEBREAKER_DISK) != 0 &&
	       qd_tag_compare(d->header.tag, c->stored.header.tag) > 0 && QD_RULE(LEFT_OVER);
}

/* The witness is wanted again in a view under which it was released before: it grants an epoch once. */
bool qd_tiebreaker_needs_epoch(const struct qd_cluster *c)
{
	if (is_left_over(c))
		return !c->leaving && !c->handing && !c->leader.change_open;
	if (qd_voter_needs_epoch(c))
		return true;
	const bool counts = (qd_conf_header_tiebreakers(&c->stored.header) & QD_TIEBREAKER_WITNESS) != 0;
	return qd_cluster_leads(c) && counts && !qd_tiebreaker_has_witness(c) && !c->leaving && !c->handing &&
	       !c->leader.change_open && c->witness.verdict == QD_WITNESS_OLD_EPOCH;
}

void qd_tiebreaker_tick(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	qd_replacement_note(t);
	if (c->state == QD_CLUSTER_GETTING_TIEBREAKER &&
	    (qd_voter_unadopted(c) & qd_conf_header_tiebreakers(&c->leader.header)) != 0)
		c->wait = QD_WAIT_OTHER_VOTER;
	else if (c->state == QD_CLUSTER_GETTING_TIEBREAKER && c->wait != QD_WAIT_NEWER)
		c->wait = (qd_conf_header_tiebreakers(&c->leader.header) & QD_TIEBREAKER_WITNESS) != 0
				  ? QD_WAIT_WITNESS
				  : QD_WAIT_DISK;
	disk_tick(t);
	if (is_left_over(c))
		qd_cluster_saw_epoch(c, c->disk.header.tag.epoch);
	if (outbid(c)) {
		c->witness.verdict = QD_WITNESS_OK;
		qd_cluster_move(t, QD_CLUSTER_JOINING); /* and proposes again at once */
		c->leader.resend_at = t->now;
		c->successor = c->leader.invited ? c->config.node_id : c->successor;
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
	/* Given up without a deadline: when a lease that counts on it is over, or the pace allows the next request. */
	struct qd_mono d = qd_ask_at(c, times, now);
	const struct qd_mono idle = idle_at(c, times);
	for (uint32_t id = 1; id <= QD_NODES_MAX; id++)
		if (id != c->config.node_id && qd_mono_before(now, c->until[id - 1]))
			d = qd_mono_min(d, c->until[id - 1]);
	return qd_mono_before(now, idle) ? qd_mono_min(d, idle) : d;
}
