/* SPDX-License-Identifier: Apache-2.0 */
/* Whether what a node ran under its last view may go on, or resume, under the next one: only if no view in between can have given
 * it to another node (docs/internals/membership.md section 4). */
#include "core/membership/internal.h"

#include <string.h>

enum { GRACE_PART = 4 }; /* of R/3: a node that has stopped hearing a restarted member hears it again */

/* An equal digest is not enough: the text may have been changed and changed back. Each change raises the version, one of
 * the votes by two. */
static bool has_same_text(const struct qd_conf_header *before, const struct qd_conf_header *after)
{
	const bool counted =
		!before->has_old && !after->has_old && !qd_votes_equal(&before->votes, &after->votes);
	return memcmp(before->digest, after->digest, QD_DIGEST_BYTES) == 0 &&
	       before->forced_unix_s == after->forced_unix_s &&
	       after->tag.version - before->tag.version <= (counted ? 2u : 1u);
}

/* If another view was led since this node's last one, its leader may have waited for this node and start its work at
 * any moment. So the new lease does not continue that work. */
void qd_continuity_install(struct qd_cluster_context *t, uint64_t epoch, uint64_t before,
			   const struct qd_conf_header *header)
{
	struct qd_cluster *c = t->c;
	if (before <= c->stored.installed.epoch || !QD_RULE(WORK_INTERRUPTED))
		return;
	c->continuity.breaks++;
	c->steady_at = QD_NEVER;
	c->continuity.last_break = epoch;
	if (!has_same_text(&c->stored.header, header) && QD_RULE(RESUME_SAME_TEXT))
		c->continuity.last_edit = c->continuity.breaks;
	/* What an earlier start has left is stopped with or without a lease. If it is stuck, this node must still prove quorum
	 * for the others when it leads. */
	if (!t->runs || (c->lease.start.ns == 0 && QD_RULE(LEFTOVER_PROVES)) || c->interrupted)
		return;
	c->interrupted = true;
	qd_cluster_trace(t, QD_TRACE_INTERRUPTED, c->stored.installed.epoch, before, 0);
}

void qd_continuity_lead(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	struct qd_continuity *k = &c->continuity;
	struct qd_leader *l = &c->leader;
	if (k->own_view == l->view.epoch)
		return; /* on its way to the store */
	qd_continuity_install(t, l->view.epoch, l->before, &l->header);
	/* If this node has led the previous view, it knows whose work that one cannot have reassigned: nobody's before it
	 * took over, and never that of a member which did not install it, because it waited for that member's report. */
	const bool follows_own = c->config.has_groups && k->own_view == l->before;
	const bool quiet = !k->took_over || !QD_RULE(QUIET_VIEWS);
	for (uint32_t id = 1; id <= QD_NODES_MAX; id++)
		if (!follows_own || !(quiet || qd_set_has(c->stored.installed.members, id)))
			k->before[id - 1] = l->before;
	k->own_view = l->view.epoch;
	k->took_over = false;
}

uint64_t qd_continuity_reach(const struct qd_cluster *c)
{
	const bool unbroken = c->continuity.last_break <= c->lease_epoch || !QD_RULE(ADOPT_EPOCH);
	return c->config.has_groups && unbroken ? c->want.installed.epoch : c->lease_epoch;
}

void qd_continuity_before(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	if (qd_cluster_leads(c) && qd_mono_reached(t->now, c->leader.free_at))
		c->continuity.took_over = true;
}

static bool has_lapsed(const struct qd_cluster *c)
{
	return c->config.has_groups && c->lease.start.ns != 0 && !c->lease.held;
}

/* Links come back one by one. A view of the first ones would take over what the others have suspended. */
void qd_continuity_heard(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	if (c->state != QD_CLUSTER_JOINING || !has_lapsed(c) || c->continuity.gathers ||
	    !QD_RULE(RETURN_TOGETHER))
		return;
	c->continuity.gathers = true;
	c->joining_since = qd_mono_add(t->now, qd_span_div(c->config.detection, 2));
}

/* The way to the tiebreaker is one of them. And a member's store may be on the storage that returns. */
static void watch_tiebreaker(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	struct qd_continuity *k = &c->continuity;
	const uint32_t voters = qd_conf_header_tiebreakers(&c->stored.header);
	const bool misses = ((voters & QD_TIEBREAKER_DISK) != 0 && !c->disk.reachable) ||
			    ((voters & QD_TIEBREAKER_WITNESS) != 0 && !c->witness.answered);
	if (k->misses_tiebreaker && !misses && QD_RULE(RETURN_TIEBREAKER))
		k->gathers_until = qd_mono_add(t->now, qd_span_div(c->config.detection, 2));
	const bool waits = has_lapsed(c) || (qd_cluster_view_works(c) && QD_RULE(WORKING_VIEW_WAITS));
	k->misses_tiebreaker = misses && waits;
	if (!waits || qd_mono_reached(t->now, k->gathers_until))
		k->gathers_until = QD_MONO_ZERO;
}

struct qd_mono qd_continuity_gathers_until(const struct qd_cluster *c)
{
	return qd_set_contains(c->set, c->stored.installed.members) ? QD_MONO_ZERO
								    : c->continuity.gathers_until;
}

static bool is_later_view(const struct qd_cluster *c, uint64_t epoch)
{
	return epoch > c->want.installed.epoch && qd_epoch_node(epoch) != c->config.node_id;
}

/* The disk shows no views. But a node that has a quorum with the disk alone, and goes on renewing it, leads one. */
static bool disk_shows_later_view(const struct qd_cluster *c)
{
	const struct qd_disk_voter *disk = &c->disk;
	return disk->holder != 0 && !qd_set_has(c->hears, disk->holder) &&
	       qd_conf_header_quorate(&c->stored.header, qd_set_of(disk->holder), QD_TIEBREAKER_DISK) &&
	       !qd_mono_is_never(disk->evidence.watched) &&
	       qd_mono_reached(disk->evidence.key_seen, c->lease.begin_stop);
}

/* Until its time to stop is over, a later view reassigns nothing (QUIET_VIEWS). */
struct qd_mono qd_continuity_superseded_at(const struct qd_cluster *c)
{
	if (!has_lapsed(c) || c->state == QD_CLUSTER_MEMBER || c->state == QD_CLUSTER_PROMISED ||
	    c->state == QD_CLUSTER_INSTALLING || c->state == QD_CLUSTER_LEADING || !QD_RULE(SUPERSEDED_ENDS))
		return QD_MONO_ZERO;
	const struct qd_witness_voter *witness = &c->witness;
	bool shown = disk_shows_later_view(c) ||
		     (!qd_set_has(c->hears, witness->holder) && is_later_view(c, witness->installed));
	for (uint32_t id = qd_set_next(c->hears, 0); id != 0 && !shown; id = qd_set_next(c->hears, id))
		shown = c->members[id - 1].news_known && is_later_view(c, c->members[id - 1].news.installed);
	return shown ? qd_lease_reset_at(c->lease.begin_stop, c->lease.stopped_by) : QD_MONO_ZERO;
}

/* It is heard and wants to be a member, or its next process has begun an exchange. */
static bool is_alive(const struct qd_cluster *c, uint32_t id)
{
	const struct qd_member *m = &c->members[id - 1];
	return m->restarts || (m->heard && (!m->news_known || qd_regroup_usable(c, id)));
}

/* By this node's own exchanges, or by the news of another. */
static bool has_restarted(const struct qd_cluster *c, uint32_t id)
{
	const uint64_t installed = c->stored.installed.incarnation[id - 1];
	for (uint32_t by = qd_set_next(c->hears, 0); by != 0; by = qd_set_next(c->hears, by)) {
		const struct qd_member *m = &c->members[by - 1];
		if (m->news_known && qd_set_has(m->news.hears, id) && m->news.incarnation[id - 1] > installed)
			return true;
	}
	return qd_cluster_incarnation(c, id) > installed;
}

uint64_t qd_continuity_restarted(const struct qd_cluster *c)
{
	const uint64_t members = c->stored.installed.members;
	uint64_t restarted = 0;
	for (uint32_t id = qd_set_next(members, 0); id != 0; id = qd_set_next(members, id))
		restarted |= has_restarted(c, id) ? qd_set_of(id) : 0;
	return restarted;
}

/* Until all nodes hear a restarted one, the best set may lack it, or a member that has not heard it yet. Once any node
 * installs a view of that set, the node left out has a break. The first sign is that another node stops hearing it, and
 * the last node hears it by its next heartbeat. No grace applies once a member is missed, because the others' leases
 * may be running out. */
static void time_grace(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	struct qd_continuity *k = &c->continuity;
	const uint64_t members = c->stored.installed.members;
	const uint64_t lacking = members & ~c->set;
	k->grace_end = QD_MONO_ZERO;
	if (lacking == 0 || !c->config.has_groups || !QD_RULE(RESTART_GRACE)) {
		k->grace_start = QD_MONO_ZERO;
		k->graced = 0;
		return;
	}
	const uint64_t restarted = qd_continuity_restarted(c);
	if (k->grace_start.ns == 0 || ((restarted & ~k->graced) != 0 && QD_RULE(RESTART_GRACE_EACH)))
		k->grace_start = t->now;
	k->graced |= restarted;
	for (uint32_t id = qd_set_next(lacking, 0); id != 0; id = qd_set_next(lacking, id))
		if (!is_alive(c, id))
			return;
	k->grace_end =
		qd_mono_add(k->grace_start, qd_span_div(t->times->poll, restarted != 0 ? 1 : GRACE_PART));
}

void qd_continuity_tick(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	const uint64_t members = c->stored.installed.members;
	if (c->continuity.gathers && qd_set_contains(c->set, members))
		c->joining_since = qd_mono_min(c->joining_since, t->now);
	c->continuity.gathers = c->continuity.gathers && !c->lease.held;
	watch_tiebreaker(t);
	time_grace(t);
}

/* The members hear a restarted node one after the other, and may make a view without it meanwhile. */
bool qd_continuity_awaits(const struct qd_cluster *c, struct qd_mono now)
{
	const uint64_t outside = c->stored.header.votes.nodes & ~c->leader.view.members;
	for (uint32_t id = qd_set_next(outside, 0); id != 0; id = qd_set_next(outside, id)) {
		const struct qd_member *m = &c->members[id - 1];
		if ((m->heard || m->restarts) && qd_mono_before(now, c->until[id - 1]))
			return true;
	}
	return false;
}
