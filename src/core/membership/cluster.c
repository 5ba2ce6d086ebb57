/* SPDX-License-Identifier: Apache-2.0 */
#include "core/membership/internal.h"

enum {
	QD_NEWS_PACE_MS = 5, /* between two NEWS; the first is sent at once */
};

void qd_cluster_trace(struct qd_cluster_context *t, enum qd_trace_code code, uint64_t a, uint64_t b,
		      uint64_t c)
{
	if (t->out->trace_count < QD_TRACES_MAX)
		t->out->traces[t->out->trace_count++] =
			(struct qd_trace){.code = code, .a = a, .b = b, .c = c};
}

void qd_cluster_move(struct qd_cluster_context *t, enum qd_cluster_state to)
{
	static const uint32_t allowed[QD_CLUSTER_STATE_COUNT] = {
		[QD_CLUSTER_JOINING] = 1u << QD_CLUSTER_PROMISED | 1u << QD_CLUSTER_MEMBER |
				       1u << QD_CLUSTER_PREPARING | 1u << QD_CLUSTER_INSTALLING |
				       1u << QD_CLUSTER_LEFT,
		[QD_CLUSTER_PROMISED] = 1u << QD_CLUSTER_JOINING | 1u << QD_CLUSTER_MEMBER |
					1u << QD_CLUSTER_PREPARING | 1u << QD_CLUSTER_INSTALLING |
					1u << QD_CLUSTER_LEFT,
		[QD_CLUSTER_MEMBER] = 1u << QD_CLUSTER_JOINING | 1u << QD_CLUSTER_PROMISED |
				      1u << QD_CLUSTER_PREPARING | 1u << QD_CLUSTER_INSTALLING |
				      1u << QD_CLUSTER_LEFT,
		[QD_CLUSTER_PREPARING] = 1u << QD_CLUSTER_JOINING | 1u << QD_CLUSTER_PROMISED |
					 1u << QD_CLUSTER_MEMBER | 1u << QD_CLUSTER_GETTING_TIEBREAKER |
					 1u << QD_CLUSTER_INSTALLING | 1u << QD_CLUSTER_LEFT,
		[QD_CLUSTER_GETTING_TIEBREAKER] = 1u << QD_CLUSTER_JOINING | 1u << QD_CLUSTER_PROMISED |
						  1u << QD_CLUSTER_MEMBER | 1u << QD_CLUSTER_INSTALLING |
						  1u << QD_CLUSTER_LEFT,
		[QD_CLUSTER_INSTALLING] = 1u << QD_CLUSTER_JOINING | 1u << QD_CLUSTER_PROMISED |
					  1u << QD_CLUSTER_MEMBER | 1u << QD_CLUSTER_LEADING |
					  1u << QD_CLUSTER_PREPARING | 1u << QD_CLUSTER_LEFT,
		[QD_CLUSTER_LEADING] = 1u << QD_CLUSTER_JOINING | 1u << QD_CLUSTER_PROMISED |
				       1u << QD_CLUSTER_MEMBER | 1u << QD_CLUSTER_PREPARING |
				       1u << QD_CLUSTER_LEFT,
		[QD_CLUSTER_LEFT] = 0,
	};
	struct qd_cluster *c = t->c;
	qd_assert((allowed[c->state] >> to & 1u) != 0);
	qd_cluster_trace(t, QD_TRACE_CLUSTER, c->state, to, c->want.promised);
	c->state = to;
	c->due_since = QD_NEVER;
	if (to == QD_CLUSTER_MEMBER || to == QD_CLUSTER_LEADING)
		c->joining_since = t->now; /* the members are known from now on: the join wait is over */
}

struct qd_msg *qd_cluster_send(struct qd_cluster_context *t, enum qd_msg_kind kind, uint32_t to)
{
	struct qd_actions *out = t->out;
	qd_assert(to != t->c->config.node_id);
	if (out->send_count >= QD_SENDS_MAX || out->count >= QD_ACTIONS_MAX)
		return NULL;
	struct qd_msg *m = &out->sends[out->send_count];
	m->kind = kind;
	m->to = to;
	struct qd_action *action = &out->list[out->count++];
	action->kind = QD_ACTION_SEND;
	action->u.send.index = out->send_count++;
	action->u.send.to = to;
	action->u.send.links = 0; /* the links fill it in */
	return m;
}

void qd_cluster_saw_epoch(struct qd_cluster *c, uint64_t epoch)
{
	if (qd_epoch_counter(epoch) > c->max_counter)
		c->max_counter = qd_epoch_counter(epoch);
}

uint64_t qd_cluster_incarnation(const struct qd_cluster *c, uint32_t id)
{
	return id == c->config.node_id ? c->config.incarnation : c->members[id - 1].incarnation;
}

bool qd_cluster_leads(const struct qd_cluster *c)
{
	return c->state == QD_CLUSTER_LEADING;
}

bool qd_cluster_makes(const struct qd_cluster *c)
{
	return c->state == QD_CLUSTER_PREPARING || c->state == QD_CLUSTER_GETTING_TIEBREAKER ||
	       c->state == QD_CLUSTER_INSTALLING || c->state == QD_CLUSTER_LEADING;
}

bool qd_cluster_view_works(const struct qd_cluster *c)
{
	return (c->state == QD_CLUSTER_MEMBER || c->state == QD_CLUSTER_LEADING) && c->lease.held &&
	       qd_set_contains(c->hears, c->stored.installed.members);
}

bool qd_cluster_lease_runs(const struct qd_cluster *c, struct qd_mono now)
{
	return qd_lease_runs(&c->lease, now);
}

/* ------------------------------------------------ ages (section 5) */

void qd_cluster_granted(struct qd_cluster *c, uint32_t id, struct qd_mono until)
{
	if (qd_mono_before(c->until[id - 1], until))
		c->until[id - 1] = until;
}

void qd_cluster_ages_out(const struct qd_cluster *c, struct qd_mono now, struct qd_ages *ages)
{
	memset(ages, 0, sizeof(*ages));
	if (!QD_RULE(AGES_TRAVEL))
		return;
	for (uint32_t id = 1; id <= QD_NODES_MAX; id++) {
		if (!qd_mono_before(now, c->until[id - 1]))
			continue; /* over */
		ages->known |= qd_set_of(id);
		ages->left_ns[id - 1] = (uint64_t)qd_mono_sub(c->until[id - 1], now).ns;
	}
}

void qd_cluster_ages_in(struct qd_cluster_context *t, const struct qd_ages *ages)
{
	for (uint32_t id = qd_set_next(ages->known, 0); id != 0 && id <= QD_NODES_MAX;
	     id = qd_set_next(ages->known, id)) {
		const uint64_t left = ages->left_ns[id - 1];
		if (left <= (uint64_t)QD_TAKEOVER_MAX_MS * 1000000u)
			qd_cluster_granted(t->c, id, (struct qd_mono){t->now.ns + left});
	}
}

void qd_cluster_renew(struct qd_cluster_context *t, uint64_t epoch, struct qd_mono start)
{
	struct qd_cluster *c = t->c;
	qd_lease_renew(&c->lease, t->times, start);
	c->lease_epoch = epoch;
	qd_cluster_granted(c, c->config.node_id, qd_mono_add(c->lease.start, t->times->wait));
}

void qd_cluster_saw_proof(struct qd_cluster_context *t, uint64_t stop_ns)
{
	const bool is_shorter = stop_ns < (uint64_t)(t->times->stopped.ns - t->times->begin_stop.ns);
	t->c->steady_at =
		is_shorter ? QD_NEVER : qd_mono_min(t->c->steady_at, qd_mono_add(t->now, t->times->wait));
}

/* ------------------------------------------------ hearing (section 2) */

void qd_cluster_restarted(struct qd_cluster_context *t, uint32_t id, uint64_t incarnation)
{
	struct qd_cluster *c = t->c;
	/* What an earlier process started may still run until this one says otherwise, under a view. */
	c->members[id - 1] = (struct qd_member){.incarnation = incarnation, .restarts = true, .runs = true};
	c->leader.promised_by &= ~qd_set_of(id);
	c->leader.installed_by &= ~qd_set_of(id);
	c->hears &= ~qd_set_of(id);
	c->news_due &= ~qd_set_of(id);
}

bool qd_cluster_heard(struct qd_cluster_context *t, uint32_t id, bool heard, uint64_t incarnation)
{
	struct qd_cluster *c = t->c;
	struct qd_member *m = &c->members[id - 1];
	if (m->heard == heard && m->incarnation == incarnation)
		return false;
	if (m->incarnation != incarnation)
		qd_cluster_restarted(t, id, incarnation);
	if (m->heard != heard)
		qd_cluster_trace(t, heard ? QD_TRACE_HEARD : QD_TRACE_NOT_HEARD, id, incarnation, 0);
	m->heard = heard;
	if (heard) {
		m->restarts = false;
		qd_continuity_heard(t);
		c->hears |= qd_set_of(id);
		c->news_due |= qd_set_of(id);
	} else {
		c->hears &= ~qd_set_of(id);
		c->news_due &= ~qd_set_of(id);
		m->news_known = false;
	}
	return true;
}

static bool news_equal(const struct qd_news *a, const struct qd_news *b)
{
	if (a->installed != b->installed || a->leading != b->leading || a->promised != b->promised ||
	    qd_tag_compare(a->tag, b->tag) != 0 || a->flags != b->flags || a->voters != b->voters ||
	    a->set != b->set || a->hears != b->hears)
		return false;
	for (uint32_t id = qd_set_next(a->hears, 0); id != 0; id = qd_set_next(a->hears, id))
		if (a->incarnation[id - 1] != b->incarnation[id - 1])
			return false;
	return true;
}

bool qd_cluster_news(struct qd_cluster_context *t, uint32_t id, const struct qd_news *news)
{
	struct qd_member *m = &t->c->members[id - 1];
	if (m->news_known && news_equal(&m->news, news))
		return false;
	qd_cluster_saw_epoch(t->c, news->promised);
	qd_cluster_saw_epoch(t->c, news->installed);
	m->news = *news;
	m->news_known = true;
	return true;
}

/* The epoch that this node leads with a lease, also while it proposes its next view, so that no other node proposes
 * first. */
static uint64_t led_epoch(const struct qd_cluster *c, struct qd_mono now)
{
	const bool follows = c->state == QD_CLUSTER_PROMISED || c->state == QD_CLUSTER_MEMBER ||
			     c->state == QD_CLUSTER_LEFT;
	const bool leads = c->lease_epoch != 0 && qd_epoch_node(c->lease_epoch) == c->config.node_id;
	return leads && !follows && qd_cluster_lease_runs(c, now) ? c->lease_epoch : 0;
}

/* Where only the disk votes, configured nodes rank above the others, because they can lead. */
static uint64_t voters(const struct qd_votes *v)
{
	uint64_t set = 0;
	if (v->model == QD_MODEL_DISK_ONLY)
		return v->nodes;
	for (uint32_t id = qd_set_next(v->nodes, 0); id != 0; id = qd_set_next(v->nodes, id))
		if (qd_votes_of(v, id) != 0)
			set |= qd_set_of(id);
	return set;
}

static uint32_t own_flags(const struct qd_cluster_context *t)
{
	const struct qd_cluster *c = t->c;
	uint32_t flags = 0;
	if (!c->stored.has_vote)
		flags |= QD_NEWS_NO_VOTE;
	if (qd_cluster_is_stuck(c, t->now))
		flags |= QD_NEWS_STUCK;
	if (c->state == QD_CLUSTER_JOINING && qd_mono_before(t->now, c->joining_since))
		flags |= QD_NEWS_JOINING;
	/* A node that its own configuration has removed may be a member, but does not propose. */
	if (c->prevented || !qd_change_has_node(&c->stored.header, c->config.node_id))
		flags |= QD_NEWS_JOIN_ONLY;
	/* Where no reset comes, it could neither take the disk nor, once interrupted, prove quorum for the others. */
	if (t->must_reset && QD_RULE(RESET_JOINS))
		flags |= QD_NEWS_JOIN_ONLY;
	/* The two together ask for a drain, which only group/unfit.c may do. */
	const bool hides_stop = (flags & ~c->unfit.causes & QD_NEWS_JOIN_ONLY) != 0;
	flags |= qd_unfit_flags(c) & ~(hides_stop ? (uint32_t)QD_NEWS_STOP_STUCK : 0u);
	if (c->leaving && !qd_leave_is_silent(t))
		flags |= QD_NEWS_LEAVING;
	if (c->condition.bad_config)
		flags |= QD_NEWS_BAD_CONFIG;
	if (c->condition.store != QD_STORE_OK)
		flags |= c->condition.store == QD_STORE_FULL ? QD_NEWS_FULL : QD_NEWS_UNWRITABLE;
	if (qd_tiebreaker_held(c) != 0)
		flags |= QD_NEWS_HOLDS;
	if (t->runs)
		flags |= QD_NEWS_RUNS;
	if (c->state == QD_CLUSTER_GETTING_TIEBREAKER && c->leader.view.epoch == c->stored.promised)
		flags |= QD_NEWS_GATHERED;
	return flags;
}

static void news_tick(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	const bool active = c->state == QD_CLUSTER_MEMBER || c->state == QD_CLUSTER_LEADING;
	struct qd_news news = {
		.installed = active ? c->stored.installed.epoch : 0,
		.leading = led_epoch(c, t->now),
		.promised = c->stored.promised,
		.tag = c->stored.header.tag,
		.flags = c->flags,
		.voters = c->own_voters,
		.set = c->set,
		.hears = c->hears,
	};
	for (uint32_t id = qd_set_next(c->hears, 0); id != 0; id = qd_set_next(c->hears, id))
		news.incarnation[id - 1] = qd_cluster_incarnation(c, id);
	const struct qd_span pace = qd_span_ms(QD_NEWS_PACE_MS);
	if (!news_equal(&news, &c->news)) {
		c->news = news;
		c->news_due = c->hears & ~qd_set_of(c->config.node_id);
		/* Repeated changes are paced. */
		c->news_at = qd_mono_max(t->now, qd_mono_add(c->news_sent, pace));
	}
	if (c->news_due == 0 || !qd_mono_reached(t->now, c->news_at))
		return;
	c->news_sent = t->now;
	for (uint32_t id = qd_set_next(c->news_due, 0); id != 0; id = qd_set_next(c->news_due, id)) {
		struct qd_msg *m = qd_cluster_send(t, QD_MSG_NEWS, id);
		if (m == NULL)
			return;
		m->news = c->news;
		c->news_due &= ~qd_set_of(id);
	}
}

/* ------------------------------------------------ losing and joining */

/* Until then this node waits to be admitted, before it takes part in forming a view. */
static struct qd_mono join_wait_end(const struct qd_cluster *c, const struct qd_times *times,
				    struct qd_mono now)
{
	return qd_mono_add(qd_mono_add(now, c->config.detection), times->challenge);
}

void qd_cluster_lose(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	qd_cluster_trace(t, QD_TRACE_VIEW_LOST, c->stored.installed.epoch, 0, 0);
	/* The leader may be gone, and with it the text of a change. A node that waited for that text would never
	 * rejoin. */
	qd_persist_drop_pending(c);
	qd_cluster_move(t, QD_CLUSTER_JOINING);
	qd_unfit_fell(t);
}

void qd_cluster_init(struct qd_cluster *c, const struct qd_cluster_config *config, struct qd_mono now)
{
	memset(c, 0, sizeof(*c));
	c->config = *config;
	c->started = now;
	c->stored = config->stored;
	c->want = config->stored;
	c->prevented = config->join_only;
	c->rand.state = config->seed;
	c->hears = qd_set_of(config->node_id);
	c->set = c->hears;
	c->due_since = QD_NEVER;
	c->persist_after = QD_NEVER;
	c->removed_since = QD_NEVER;
	c->voter = (struct qd_voter_watch){.missed = QD_NEVER,
					   .leader_holds = QD_NEVER,
					   .unadopted = QD_NEVER,
					   .tiebreaker = qd_voter_watched(&config->stored.header)};
	c->leader.free_at = QD_NEVER;
	c->steady_at = QD_NEVER;
	c->joining_since = QD_NEVER; /* set by the first tick, which knows the times */
	qd_cluster_saw_epoch(c, config->stored.promised);
	qd_cluster_saw_epoch(c, config->stored.installed.epoch);
	qd_cluster_saw_epoch(c, config->stored.header.tag.epoch);
}

/* ------------------------------------------------ ticks */

/* The first tick knows the times. A restarted node knows nothing of the leases that it may have renewed before. */
static void begin(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	const struct qd_conf_header *h = &c->stored.header;
	const uint64_t known = h->votes.nodes | c->stored.installed.members | c->config.peers |
			       (h->has_old ? h->old.nodes : 0);
	c->joining_since = join_wait_end(c, t->times, t->now);
	qd_replacement_begin(t);
	qd_survivor_begin(t);
	for (uint32_t id = qd_set_next(known, 0); id != 0 && QD_RULE(GRANTED_START);
	     id = qd_set_next(known, id))
		if (id != c->config.node_id)
			qd_cluster_granted(c, id, qd_mono_add(c->started, t->times->wait));
}

void qd_cluster_before(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	if (qd_mono_is_never(c->joining_since))
		begin(t);
	qd_continuity_before(t);
	if (!c->lease.held || qd_lease_runs(&c->lease, t->now) || !QD_RULE(LEASE_ENDS))
		return;
	qd_cluster_trace(t, QD_TRACE_RIGHT_OVER, c->lease_epoch,
			 (uint64_t)qd_mono_sub(t->now, c->lease.start).ns, 0);
	qd_lease_end(&c->lease);
	if (c->state == QD_CLUSTER_MEMBER || c->state == QD_CLUSTER_LEADING)
		qd_cluster_lose(t);
}

void qd_cluster_message(struct qd_cluster_context *t, const struct qd_msg *m)
{
	struct qd_cluster *c = t->c;
	/* A node that has left may still hold the disk, for the leases of nodes that leave after it. */
	if (c->state == QD_CLUSTER_LEFT && m->kind != QD_MSG_LEASE_ENDED)
		return;
	switch (m->kind) {
	case QD_MSG_PREPARE:
	case QD_MSG_PROMISE:
	case QD_MSG_INSTALL:
	case QD_MSG_INSTALLED:
	case QD_MSG_LEAD:
		qd_regroup_message(t, m);
		break;
	case QD_MSG_PROOF:
	case QD_MSG_PROVED:
	case QD_MSG_PERMIT:
	case QD_MSG_CHANGE:
		qd_member_message(t, m);
		break;
	case QD_MSG_ANSWER:
		qd_leader_message(t, m);
		break;
	case QD_MSG_LEASE_ENDED:
		/* All its work has stopped and its leases are over, so no node waits for it. A later lease of it is
		 * counted anew. */
		qd_cluster_trace(t, QD_TRACE_RIGHT_ENDED, m->from, m->u.ended.epoch, 0);
		qd_cluster_ages_in(t, &m->u.ended.ages);
		c->members[m->from - 1].left = true; /* this start of it */
		/* A late one: what is known of a later start of that node came with promises of later epochs. */
		if (c->stored.promised > m->u.ended.epoch && QD_RULE(LEFT_EPOCH))
			break;
		c->until[m->from - 1] = QD_MONO_ZERO;
		break;
	case QD_MSG_NONE:
	case QD_MSG_HELLO:
	case QD_MSG_HELLO_OK:
	case QD_MSG_BACK:
	case QD_MSG_BACK_OK:
	case QD_MSG_NEWS:
	case QD_MSG_PLAN:
	case QD_MSG_REPORT:
	case QD_MSG_KIND_COUNT:
		break;
	}
}

/* Prevented quorum keeps a start from deciding by a stored configuration that may have been overruled, above all by a
 * force. It ends when a view has admitted this node and was proved quorate in this start: the stored configuration is
 * then that view's, or a later one. From then on the node is an ordinary member: restarted without the option, it could
 * do the same with the same store. Before the proof a view shows nothing, because its leader may have had no quorum. A
 * store whose vote does not count yet does not know enough. */
static void prevention_tick(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	const bool proved = qd_cluster_lease_runs(c, t->now) && c->lease_epoch == c->stored.installed.epoch;
	if (!c->prevented || c->state != QD_CLUSTER_MEMBER || !proved || !c->stored.has_vote)
		return;
	c->prevented = false;
	qd_cluster_trace(t, QD_TRACE_PREVENTED, c->stored.installed.epoch, 0, 0);
}

/* A proposer that comes to need the tiebreaker asks in this very step: with its peer dead, the next one may be R away. */
static void regroup(struct qd_cluster_context *t)
{
	const bool waited = t->c->state == QD_CLUSTER_GETTING_TIEBREAKER;
	qd_regroup_tick(t);
	if (waited || t->c->state != QD_CLUSTER_GETTING_TIEBREAKER || !QD_RULE(TIEBREAKER_AT_ONCE))
		return;
	qd_survivor_tick(t);
	qd_tiebreaker_tick(t);
}

void qd_cluster_tick(struct qd_cluster_context *t)
{
	struct qd_cluster *c = t->c;
	prevention_tick(t);
	qd_unfit_tick(t);
	c->flags = own_flags(t);
	/* A change needs the old voters until it is done. */
	c->own_voters = voters(&c->stored.header.votes) |
			(c->stored.header.has_old ? voters(&c->stored.header.old) : 0);
	c->interrupted = c->interrupted && t->runs;
	if (c->state != QD_CLUSTER_LEFT) {
		qd_survivor_tick(t);
		qd_regroup_candidate(t);
		qd_continuity_tick(t);
		qd_carrier_tick(t);
		qd_resign_tick(t);
		qd_tiebreaker_tick(t);
		regroup(t);
		if (qd_cluster_leads(c))
			qd_leader_tick(t);
		qd_member_tick(t);
		qd_change_tick(t);
		qd_leaving_tick(t);
		qd_voter_tick(t);
	}
	qd_persist_tick(t);
	c->flags = own_flags(t);
	news_tick(t);
}

struct qd_mono qd_cluster_deadline(const struct qd_cluster *c, const struct qd_times *times)
{
	struct qd_mono d = qd_mono_min(c->news_due != 0 ? c->news_at : QD_NEVER, qd_persist_deadline(c));
	if (c->state == QD_CLUSTER_LEFT)
		return d;
	if (qd_mono_is_never(c->joining_since))
		return QD_MONO_ZERO; /* never stepped */
	if (c->lease.held)
		d = qd_mono_min(d, c->lease.begin_stop);
	d = qd_mono_min(d, qd_unfit_deadline(c));
	if ((c->flags & QD_NEWS_JOINING) != 0)
		d = qd_mono_min(d, c->joining_since);
	if (c->leaving && !c->awaits_stop && (c->flags & QD_NEWS_RUNS) == 0)
		d = qd_mono_min(d, qd_mono_add(c->leaving_since, times->takeover));
	if (c->handing && ((c->flags & QD_NEWS_RUNS) == 0 || c->config.has_groups)) {
		d = qd_mono_min(d, qd_mono_add(c->handing_since, times->takeover));
		if (qd_cluster_leads(c))
			d = qd_mono_min(d, c->lead_resend_at);
	}
	if (c->hand_after.ns != 0)
		d = qd_mono_min(d, c->hand_after);
	if (c->continuity.gathers_until.ns != 0)
		d = qd_mono_min(d, c->continuity.gathers_until);
	d = qd_mono_min(d, qd_regroup_deadline(c, times));
	d = qd_mono_min(d, qd_tiebreaker_deadline(c, times));
	d = qd_mono_min(d, qd_member_deadline(c, times));
	d = qd_mono_min(d, qd_change_deadline(c, times));
	d = qd_mono_min(d, qd_voter_deadline(c, times));
	d = qd_mono_min(d, qd_survivor_deadline(c, times));
	d = qd_mono_min(d, qd_mono_min(qd_resign_at(c, times), qd_carrier_deadline(c, times)));
	if (qd_cluster_leads(c))
		d = qd_mono_min(d, qd_leader_deadline(c, times));
	return d;
}

struct qd_mono qd_cluster_rests_until(const struct qd_cluster *c, const struct qd_times *times,
				      struct qd_mono now)
{
	struct qd_mono d = qd_tiebreaker_rests_until(c, times, now);
	if (qd_mono_before(now, c->disk.renewals_until))
		d = qd_mono_min(d, c->disk.renewals_until);
	if (qd_mono_before(now, c->back_until))
		d = qd_mono_min(d, c->back_until);
	if (qd_mono_before(now, c->short_until))
		d = qd_mono_min(d, c->short_until);
	if (qd_mono_before(now, qd_leave_listens_until(c, times)))
		d = qd_mono_min(d, qd_leave_listens_until(c, times));
	const struct qd_mono fallen_at = qd_proposer_fallen_at(c, times);
	return qd_mono_before(now, fallen_at) ? qd_mono_min(d, fallen_at) : d;
}

void qd_cluster_check(const struct qd_cluster *c, struct qd_mono now)
{
	qd_assert(c->state < QD_CLUSTER_STATE_COUNT);
	qd_assert(c->want.promised >= c->stored.promised);
	qd_assert(c->stored.promised >= c->stored.installed.epoch || !QD_RULE(PROMISE_BINDS));
	const bool mine = qd_cluster_makes(c);
	QD_ERGO(mine, qd_view_leader(&c->leader.view) == c->config.node_id);
	QD_ERGO(mine, qd_set_has(c->leader.view.members, c->config.node_id));
	QD_ERGO(c->state == QD_CLUSTER_LEADING, c->stored.installed.epoch == c->leader.view.epoch);
	QD_ERGO(c->lease.held && QD_RULE(LEASE_ENDS),
		qd_mono_before(now, c->lease.begin_stop) || qd_mono_reached(c->lease.start, now));
}
