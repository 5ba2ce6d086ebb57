/* SPDX-License-Identifier: Apache-2.0 */
#include "views.h"

static bool somebody_owns(const struct vw *w)
{
	return vw_owner(w) != 0;
}

static bool nobody_runs(const struct vw *w)
{
	for (uint32_t id = 1; id <= w->nodes; id++)
		if (w->node[id].runs)
			return false;
	return true;
}

static void three_form(void)
{
	struct vw *w = vw_new(3, QD_MODEL_NODE_MAJORITY);
	vw_start_all(w);
	UNIT_OK(vw_until(w, somebody_owns, 5000));
	UNIT_EQUAL(vw_owner(w), 1);
	vw_free(w);
}

static void owner_dies(void)
{
	struct vw *w = vw_new(3, QD_MODEL_NODE_MAJORITY);
	vw_start_all(w);
	UNIT_OK(vw_until(w, somebody_owns, 5000));
	vw_run(w, 20000);
	const uint32_t first = vw_owner(w);
	vw_kill(w, first);
	const int64_t died = vw_ms(w);
	UNIT_OK(vw_until(w, somebody_owns, 30000));
	UNIT_OK(vw_ms(w) - died <= 10100);
	vw_free(w);
}

static bool third_rests(const struct vw *w)
{
	return qd_mono_before(w->now, w->node[3].core.rests_until);
}

/* News of node 2 to node 3, in a packet that is new. */
static void third_is_told(struct vw *w, uint64_t hears)
{
	const struct qd_node *two = &w->node[2].core;
	const struct qd_node *three = &w->node[3].core;
	struct qd_msg m = {.kind = QD_MSG_NEWS,
			   .from = 2,
			   .to = 3,
			   .from_session = two->links.config.session,
			   .to_session = three->links.config.session,
			   .from_incarnation = two->links.config.incarnation,
			   .sequence = three->links.peers[1].top + 1,
			   .news = two->cluster.news};
	m.news.hears = hears;
	struct qd_event ev = {.kind = QD_EVENT_MESSAGE, .u.message = {.message = &m, .link = 0}};
	vw_event(w, 3, &ev);
}

/* Heartbeats are answered without thinking, and whatever tells something is thought about at once. */
static void who_is_told_nothing_rests(void)
{
	struct vw *w = vw_new(3, QD_MODEL_NODE_MAJORITY);
	vw_start_all(w);
	UNIT_OK(vw_until(w, somebody_owns, 5000));
	UNIT_OK(!third_rests(w));
	vw_run(w, 20000);
	UNIT_OK(vw_until(w, third_rests, 2000));
	third_is_told(w, 7);
	UNIT_OK(third_rests(w));
	UNIT_EQUAL(w->node[3].core.cluster.set, 7);
	third_is_told(w, 6);
	UNIT_OK(!third_rests(w));
	UNIT_OK(w->node[3].core.cluster.set != 7);
	vw_free(w);
}

static void owner_is_cut_off(void)
{
	struct vw *w = vw_new(3, QD_MODEL_NODE_MAJORITY);
	vw_start_all(w);
	UNIT_OK(vw_until(w, somebody_owns, 5000));
	vw_run(w, 20000);
	const uint32_t first = vw_owner(w);
	vw_isolate(w, first, true);
	UNIT_OK(vw_until(w, nobody_runs, 9000));
	UNIT_OK(vw_until(w, somebody_owns, 30000));
	UNIT_OK(vw_owner(w) != first);
	vw_isolate(w, first, false);
	vw_run(w, 60000);
	for (uint32_t id = 1; id <= 3; id++)
		UNIT_EQUAL(w->node[id].core.cluster.stored.installed.members, 7);
	vw_free(w);
}

static void two_and_a_witness(void)
{
	struct vw *w = vw_new(2, QD_MODEL_NODE_AND_WITNESS);
	vw_start_all(w);
	UNIT_OK(vw_until(w, somebody_owns, 10000));
	vw_run(w, 20000);
	const uint32_t first = vw_owner(w);
	vw_kill(w, first);
	const int64_t died = vw_ms(w);
	UNIT_OK(vw_until(w, somebody_owns, 30000));
	UNIT_OK(vw_ms(w) - died <= 10200);
	UNIT_OK(vw_owner(w) != first);
	vw_free(w);
}

static void a_split_of_two(void)
{
	struct vw *w = vw_new(2, QD_MODEL_NODE_AND_WITNESS);
	vw_start_all(w);
	UNIT_OK(vw_until(w, somebody_owns, 10000));
	vw_run(w, 20000);
	const uint32_t first = vw_owner(w);
	vw_cut(w, 1, 2, true);
	vw_run(w, 60000);
	UNIT_EQUAL(vw_owner(w), first);
	vw_cut(w, 1, 2, false);
	vw_run(w, 60000);
	UNIT_EQUAL(vw_owner(w), first);
	UNIT_EQUAL(w->node[1].core.cluster.stored.installed.members, 3);
	vw_free(w);
}

static void one_alone_waits(void)
{
	struct vw *w = vw_new(3, QD_MODEL_NODE_MAJORITY);
	vw_start(w, 2);
	vw_run(w, 60000);
	UNIT_OK(nobody_runs(w));
	vw_start(w, 3);
	UNIT_OK(vw_until(w, somebody_owns, 40000));
	vw_free(w);
}

static void leaves_in_order(void)
{
	struct vw *w = vw_new(3, QD_MODEL_NODE_MAJORITY);
	for (uint32_t id = 1; id <= 3; id++)
		w->node[id].disk.header.votes.dynamic = true;
	vw_start_all(w);
	UNIT_OK(vw_until(w, somebody_owns, 5000));
	vw_run(w, 20000);
	const uint32_t first = vw_owner(w);
	const int64_t asked = vw_ms(w);
	vw_event(w, first, &(struct qd_event){.kind = QD_EVENT_SHUTDOWN});
	UNIT_OK(vw_until(w, nobody_runs, 1000));
	UNIT_OK(vw_until(w, somebody_owns, 5000));
	UNIT_OK(vw_ms(w) - asked < 3000);
	vw_run(w, 3000);
	UNIT_OK(w->node[first].off);
	vw_free(w);
}

static void last_man(void)
{
	struct vw *w = vw_new(3, QD_MODEL_NODE_MAJORITY);
	for (uint32_t id = 1; id <= 3; id++)
		w->node[id].disk.header.votes.dynamic = true;
	vw_start_all(w);
	UNIT_OK(vw_until(w, somebody_owns, 5000));
	vw_run(w, 30000);
	vw_kill(w, 1);
	vw_run(w, 40000);
	UNIT_OK(somebody_owns(w));
	/* two are left, and the higher id has lost its vote: 2 alone is quorate */
	vw_kill(w, 3);
	vw_run(w, 40000);
	UNIT_EQUAL(vw_owner(w), 2);
	vw_free(w);
}

/* A leader counts its rounds for itself: node 3 has answered rounds of the same numbers to the leader before. Its right
 * follows the rounds of the view that it is in (in namespaces a member took no PROVED for the time of a lease). */
static void a_member_follows_the_next_leader(void)
{
	for (int64_t led_ms = 4000; led_ms <= 12000; led_ms += 1000) {
		struct vw *w = vw_new(3, QD_MODEL_NODE_MAJORITY);
		unit_case("after %d ms", (int)led_ms);
		vw_start_all(w);
		UNIT_OK(vw_until(w, somebody_owns, 5000));
		UNIT_EQUAL(vw_owner(w), 1);
		vw_run(w, led_ms);
		vw_kill(w, 1);
		UNIT_OK(vw_until(w, somebody_owns, 30000));
		const struct qd_cluster *c = &w->node[3].core.cluster;
		const uint64_t epoch = w->node[2].core.cluster.leader.view.epoch;
		for (int second = 0; second < 12; second++) {
			UNIT_EQUAL(vw_owner(w), 2);
			UNIT_EQUAL(c->stored.installed.epoch, epoch);
			UNIT_OK(c->lease.held && c->lease_epoch == epoch);
			UNIT_OK(qd_mono_sub(w->now, c->lease.start).ns <= w->times.renew.ns);
			vw_run(w, 1000);
		}
		vw_free(w);
	}
}

static bool three_is_in(const struct vw *w)
{
	const struct qd_cluster *c = &w->node[3].core.cluster;
	return c->state == QD_CLUSTER_MEMBER && c->lease.held && c->lease_epoch == c->stored.installed.epoch;
}

static bool three_is_out(const struct vw *w)
{
	return w->node[3].core.cluster.state == QD_CLUSTER_JOINING;
}

/* A member that has lost its view, while its leader goes on, is taken into the next one by that leader, which goes on
 * leading; also a member that may not propose, because the configuration does not name it (simulator: seed 93 of the
 * clusters; nobody ran anything then, because the leader waits until every member has said that it runs nothing). */
static void a_fallen_member_is_taken_in(void)
{
	for (int removed = 0; removed <= 1; removed++) {
		struct vw *w = vw_new(3, QD_MODEL_NODE_MAJORITY);
		unit_case("%s", removed ? "not named by the configuration" : "with a vote");
		for (uint32_t id = 1; id <= 3 && removed; id++) {
			w->node[id].disk.header.votes.nodes = 3;
			w->node[id].disk.header.votes.weight[2] = 0;
		}
		vw_start_all(w);
		UNIT_OK(vw_until(w, somebody_owns, 10000));
		vw_run(w, 20000);
		UNIT_EQUAL(vw_owner(w), 1);
		UNIT_OK(three_is_in(w));
		const uint64_t epoch = w->node[3].core.cluster.stored.installed.epoch;
		w->node[3].core.cluster.lease.begin_stop = w->now; /* as if no PROVED had come for a lease */
		UNIT_OK(vw_until(w, three_is_out, 100));
		UNIT_OK(vw_until(w, three_is_in, 5000));
		const struct qd_cluster *c = &w->node[1].core.cluster;
		UNIT_OK(c->stored.installed.epoch > epoch);
		UNIT_EQUAL(c->stored.installed.epoch, w->node[3].core.cluster.stored.installed.epoch);
		UNIT_EQUAL(c->stored.installed.members, 7);
		for (int i = 0; i < 100; i++) {
			vw_run(w, 100);
			UNIT_EQUAL(vw_owner(w), 1);
		}
		vw_free(w);
	}
}

static bool change_is_done(const struct vw *w)
{
	const struct qd_cluster *c = &w->node[1].core.cluster;
	return w->node[1].replied && !c->stored.header.has_old && !c->leader.change_open;
}

static bool one_has_the_witness(const struct vw *w)
{
	const struct qd_cluster *c = &w->node[1].core.cluster;
	return qd_tiebreaker_counted(c) == QD_TIEBREAKER_WITNESS && w->tenant.record.holder == 1;
}

static void change_model(struct vw *w, enum qd_model model)
{
	const struct qd_conf_header *h = &w->node[1].core.cluster.stored.header;
	struct qd_votes votes = h->votes;
	votes.model = model;
	w->node[1].replied = false;
	struct qd_event ev = {.kind = QD_EVENT_CHANGE};
	ev.u.change.from = h->tag;
	ev.u.change.votes = &votes;
	memcpy(ev.u.change.digest, h->digest, sizeof(ev.u.change.digest));
	vw_event(w, 1, &ev);
	UNIT_OK(vw_until(w, change_is_done, 10000));
	UNIT_EQUAL(w->node[1].reply, QD_REPLY_DONE);
}

/* The witness is released when the model no longer counts it, and had again when it does, in one and the same view; the
 * group runs all the time. */
static void to_the_witness_and_back(void)
{
	struct vw *w = vw_new(2, QD_MODEL_NODE_AND_WITNESS);
	vw_start_all(w);
	UNIT_OK(vw_until(w, one_has_the_witness, 20000));
	UNIT_OK(vw_until(w, somebody_owns, 20000));
	for (int turn = 0; turn < 3; turn++) {
		change_model(w, QD_MODEL_NODE_MAJORITY);
		for (int i = 0; i < 30; i++, vw_run(w, 100))
			UNIT_EQUAL(vw_owner(w), 1);
		UNIT_EQUAL(w->tenant.record.holder, 0);
		change_model(w, QD_MODEL_NODE_AND_WITNESS);
		for (int i = 0; i < 30; i++, vw_run(w, 100))
			UNIT_EQUAL(vw_owner(w), 1);
		UNIT_OK(one_has_the_witness(w));
	}
	vw_free(w);
}

static bool first_leads_nothing(const struct vw *w)
{
	return w->node[1].core.cluster.state == QD_CLUSTER_JOINING;
}

static bool first_is_answered(const struct vw *w)
{
	return w->node[1].replied;
}

/* The operator starts the others to decide for themselves when the force has failed: so that is not said while the write
 * may still come through (simulator: seed 17573 of five nodes, where a promise to another node came in between). */
static void a_force_is_not_called_failed_too_early(void)
{
	struct vw *w = vw_new(3, QD_MODEL_NODE_MAJORITY);
	vw_start(w, 1);
	vw_run(w, 20000);
	UNIT_OK(first_leads_nothing(w));
	struct qd_cluster *c = &w->node[1].core.cluster;
	struct qd_event ev = {.kind = QD_EVENT_FORCE, .u.force = {.unix_s = 1234567}};
	w->node[1].replied = false;
	vw_event(w, 1, &ev);
	UNIT_OK(c->forcing && c->persist_open && !w->node[1].replied);
	c->state = QD_CLUSTER_JOINING; /* the proposal is given up, the write is on its way */
	c->leader.forced = false;
	ev = (struct qd_event){.kind = QD_EVENT_TIMEOUT};
	vw_event(w, 1, &ev);
	UNIT_OK(c->persist_open && !w->node[1].replied);
	UNIT_OK(vw_until(w, first_is_answered, 1000));
	UNIT_EQUAL(w->node[1].reply, QD_REPLY_DONE);
	UNIT_EQUAL(c->stored.header.forced_by, 1);
	vw_free(w);
}

/* The machine that has replaced this one is among those that the operator has turned off. */
static void a_force_gives_a_replaced_node_its_vote(void)
{
	struct vw *w = vw_new(3, QD_MODEL_NODE_MAJORITY);
	vw_start(w, 1);
	vw_run(w, 20000);
	struct qd_node *n = &w->node[1].core;
	struct qd_cluster *c = &n->cluster;
	struct qd_cluster_context t = {
		.c = c, .times = &w->times, .now = w->now, .out = &w->out, .gate = &n->gate};
	const struct qd_event ev = {.kind = QD_EVENT_FORCE, .u.force = {.unix_s = 1234567}};
	w->out.count = w->out.trace_count = w->out.send_count = 0;
	c->vote_is_new = false;
	c->disk.replaced = true;
	qd_replacement_note(&t);
	UNIT_OK(!c->want.has_vote);
	UNIT_EQUAL(qd_force_request(&t, &ev), QD_REPLY_DONE);
	qd_replacement_note(&t);
	UNIT_OK(c->want.has_vote);
	vw_free(w);
}

/* What a node that is not quorate says to a force, if what it knows of others is `seen` and `ev`. */
static enum qd_reply force_of_first(const struct vw *w, const struct qd_disk_voter *seen,
				    const struct qd_event *ev)
{
	static struct qd_cluster c;
	static struct qd_actions out;
	static struct qd_gate gate;
	c = w->node[1].core.cluster;
	c.disk = *seen;
	out.count = out.trace_count = out.send_count = 0;
	struct qd_cluster_context t = {
		.c = &c, .times = &w->times, .now = w->now, .out = &out, .gate = &gate};
	const enum qd_reply reply = qd_force_request(&t, ev);
	UNIT_EQUAL(c.force_alive, reply == QD_REPLY_ALIVE ? 2 : 0);
	return reply;
}

/* Two nodes cannot hear each other, and both would run: the disk or the witness shows to the one that the other lives. */
static void no_force_beside_a_live_holder(void)
{
	const struct qd_disk_voter nobody = {0};
	struct vw *w = vw_new(3, QD_MODEL_NODE_MAJORITY);
	vw_start(w, 1);
	vw_run(w, 20000);
	UNIT_OK(first_leads_nothing(w));
	struct qd_event ev = {.kind = QD_EVENT_FORCE, .u.force = {.holder = 2, .renewed = w->now}};
	UNIT_EQUAL(force_of_first(w, &nobody, &ev), QD_REPLY_ALIVE);
	ev.u.force.renewed.ns -= (uint64_t)w->times.takeover.ns;
	UNIT_EQUAL(force_of_first(w, &nobody, &ev), QD_REPLY_DONE);
	ev.u.force.renewed = w->now;
	ev.u.force.holder = 1; /* its own, of before */
	UNIT_EQUAL(force_of_first(w, &nobody, &ev), QD_REPLY_DONE);
	ev.u.force.holder = 0;
	struct qd_disk_voter disk = {.holder = 2, .renewals_until = {w->now.ns + 1}};
	UNIT_EQUAL(force_of_first(w, &disk, &ev), QD_REPLY_ALIVE);
	disk.renewals_until = w->now;
	UNIT_EQUAL(force_of_first(w, &disk, &ev), QD_REPLY_DONE);
	/* It is heard, and leads. */
	struct qd_cluster *c = &w->node[1].core.cluster;
	c->hears |= qd_set_of(2);
	c->members[1].news_known = true;
	c->members[1].news.leading = 65;
	UNIT_EQUAL(force_of_first(w, &nobody, &ev), QD_REPLY_ALIVE);
	vw_free(w);
}

static bool is_prevented(const struct vw *w, uint32_t id)
{
	const struct qd_cluster *c = &w->node[id].core.cluster;
	/* What it tells the others is what it goes by. */
	UNIT_EQUAL((c->news.flags & QD_NEWS_JOIN_ONLY) != 0, c->prevented);
	return c->prevented;
}

static bool first_is_prevented_no_more(const struct vw *w)
{
	return !is_prevented(w, 1);
}

/* Two nodes that may only join form nothing, whatever votes they have. */
static void prevented_ones_wait(void)
{
	struct vw *w = vw_new(3, QD_MODEL_NODE_MAJORITY);
	w->node[1].prevent = w->node[2].prevent = true;
	vw_start(w, 1);
	vw_start(w, 2);
	UNIT_OK(!vw_until(w, somebody_owns, 60000));
	for (uint32_t id = 1; id <= 2; id++) {
		UNIT_OK(is_prevented(w, id));
		UNIT_EQUAL(w->node[id].core.cluster.proposals, 0);
		UNIT_EQUAL(w->node[id].core.cluster.wait, QD_WAIT_JOIN_ONLY);
	}
	/* Who may takes them in. */
	vw_start(w, 3);
	UNIT_OK(vw_until(w, somebody_owns, 30000));
	UNIT_EQUAL(vw_owner(w), 3);
	vw_free(w);
}

/* A view that is quorate has taken it in: it knows what the others know, and may lead when they are gone. */
static void prevented_until_taken_in(void)
{
	struct vw *w = vw_new(3, QD_MODEL_NODE_MAJORITY);
	w->node[1].prevent = true;
	vw_start_all(w);
	const struct qd_cluster *c = &w->node[1].core.cluster;
	UNIT_OK(vw_until(w, first_is_prevented_no_more, 10000));
	UNIT_EQUAL(c->state, QD_CLUSTER_MEMBER);
	UNIT_EQUAL(c->lease_epoch, c->stored.installed.epoch);
	UNIT_EQUAL(c->stored.header.tag.epoch, c->stored.installed.epoch);
	vw_run(w, 20000);
	UNIT_EQUAL(vw_owner(w), 2);
	vw_kill(w, 2);
	UNIT_OK(vw_until(w, somebody_owns, 30000));
	UNIT_EQUAL(vw_owner(w), 1);
	vw_free(w);
}

/* Installed is not proved, and who has no vote knows too little. */
static void prevented_without_proof(void)
{
	struct vw *w = vw_new(3, QD_MODEL_NODE_MAJORITY);
	struct qd_cluster *c = &w->node[1].core.cluster;
	vw_start_all(w);
	UNIT_OK(vw_until(w, somebody_owns, 5000));
	vw_run(w, 20000);
	vw_kill(w, 1);
	w->node[1].prevent = true;
	vw_start(w, 1);
	UNIT_OK(vw_until(w, first_is_prevented_no_more, 30000));
	struct qd_event ev = {.kind = QD_EVENT_TIMEOUT};
	/* The same again, without one of the three. */
	const struct qd_cluster good = *c;
	c->prevented = true;
	c->stored.has_vote = c->want.has_vote = false;
	w->node[1].core.rests_until = QD_MONO_ZERO;
	vw_event(w, 1, &ev);
	UNIT_OK(c->prevented);
	*c = good;
	c->prevented = true;
	c->lease_epoch -= 64;
	w->node[1].core.rests_until = QD_MONO_ZERO;
	vw_event(w, 1, &ev);
	UNIT_OK(c->prevented);
	*c = good;
	c->prevented = true;
	c->state = QD_CLUSTER_JOINING;
	w->node[1].core.rests_until = QD_MONO_ZERO;
	vw_event(w, 1, &ev);
	UNIT_OK(c->prevented);
	*c = good;
	c->prevented = true;
	w->node[1].core.rests_until = QD_MONO_ZERO;
	vw_event(w, 1, &ev);
	UNIT_OK(!c->prevented);
	vw_free(w);
}

/* Node `id` alone knows of a configuration, and has its text. */
static struct vw *only_one_knows(uint32_t id)
{
	struct vw *w = vw_new(3, QD_MODEL_NODE_MAJORITY);
	struct qd_conf_header *h = &w->node[id].disk.header;
	h->tag.version++;
	h->digest[0] = 0xaa;
	vw_start_all(w);
	return w;
}

static bool first_installs(const struct vw *w)
{
	return w->node[1].core.cluster.state == QD_CLUSTER_INSTALLING;
}

static bool second_installs(const struct vw *w)
{
	return w->node[2].core.cluster.install.open;
}

static bool first_is_stuck(const struct vw *w)
{
	return (w->node[1].core.cluster.flags & QD_NEWS_STUCK) != 0;
}

static bool second_is_stuck(const struct vw *w)
{
	return (w->node[2].core.cluster.flags & QD_NEWS_STUCK) != 0;
}

/* Node 1 proposes what node 3 knows, and node 3 is gone with the text: node 1 proposes again, without it. */
static void text_is_gone_with_promiser(void)
{
	struct vw *w = only_one_knows(3);
	UNIT_OK(vw_until(w, first_installs, 30000));
	UNIT_EQUAL(w->node[1].core.cluster.leader.header_from, 3);
	vw_kill(w, 3);
	UNIT_OK(vw_until(w, first_is_stuck, 1000));
	UNIT_OK(vw_until(w, somebody_owns, 40000));
	UNIT_OK(!first_is_stuck(w));
	UNIT_EQUAL(w->node[1].core.cluster.stored.installed.members, 3);
	UNIT_EQUAL(w->node[1].core.cluster.stored.header.digest[0], 0);
	vw_free(w);
}

/* Node 1 has nodes 2 and 3 install what it alone knows, and is gone. */
static void text_is_gone_with_leader(void)
{
	struct vw *w = only_one_knows(1);
	UNIT_OK(vw_until(w, second_installs, 30000));
	vw_kill(w, 1);
	UNIT_OK(vw_until(w, second_is_stuck, 1000));
	UNIT_OK(vw_until(w, somebody_owns, 40000));
	UNIT_OK(!second_is_stuck(w));
	UNIT_EQUAL(w->node[2].core.cluster.stored.installed.members, 6);
	/* And when it comes back, all have the same. */
	vw_start(w, 1);
	vw_run(w, 30000);
	for (uint32_t id = 1; id <= 3; id++) {
		UNIT_EQUAL(w->node[id].core.cluster.stored.installed.members, 7);
		UNIT_EQUAL(w->node[id].core.cluster.stored.header.digest[0],
			   w->node[vw_owner(w)].core.cluster.stored.header.digest[0]);
	}
	vw_free(w);
}

static bool first_leads(const struct vw *w)
{
	return vw_owner(w) == 1 && w->node[1].core.cluster.stored.installed.members == 7;
}

static bool others_go_on(const struct vw *w)
{
	return vw_owner(w) > 1;
}

/* Heartbeats pass, and texts do not: a change waits for ever. The leader dies while the others rest for a minute before
 * they ask for the text again. */
static void texts_do_not_pass(void)
{
	struct vw *w = vw_new(3, QD_MODEL_NODE_MAJORITY);
	vw_start_all(w);
	UNIT_OK(vw_until(w, first_leads, 20000));
	w->no_texts = true;
	const struct qd_conf_header *h = &w->node[1].core.cluster.stored.header;
	const uint8_t body[QD_DIGEST_BYTES] = {0xaa};
	const struct qd_votes votes = h->votes;
	struct qd_event ev = {.kind = QD_EVENT_CHANGE};
	ev.u.change.from = h->tag;
	ev.u.change.votes = &votes;
	memcpy(ev.u.change.digest, body, sizeof(body));
	vw_event(w, 1, &ev);
	vw_run(w, 60000);
	UNIT_OK(second_is_stuck(w));
	UNIT_OK(first_leads(w));
	vw_kill(w, 1);
	UNIT_OK(vw_until(w, others_go_on, 15000));
	vw_free(w);
}

static const struct unit_test TESTS[] = {
	{"three nodes form a view and the first of them runs the group", three_form},
	{"when the owner dies another one takes over within T", owner_dies},
	{"who is told nothing new rests, and thinks at once when it is", who_is_told_nothing_rests},
	{"an owner that is cut off has stopped before another starts, and comes back as a member",
	 owner_is_cut_off},
	{"of two nodes with a witness the other takes over within T", two_and_a_witness},
	{"a cut between two nodes leaves the owner with the witness in charge", a_split_of_two},
	{"one node of three waits for a second", one_alone_waits},
	{"an owner that leaves in order is replaced at once", leaves_in_order},
	{"with dynamic votes the last of three goes on", last_man},
	{"a member that lost its view is taken in again by its leader", a_fallen_member_is_taken_in},
	{"the witness is had again in the view that released it", to_the_witness_and_back},
	{"a proposal whose configuration is gone with its text is given up", text_is_gone_with_promiser},
	{"and so is a view whose leader is gone with the text", text_is_gone_with_leader},
	{"a leader dies while texts do not pass, and the others go on", texts_do_not_pass},
	{"a forced quorum is not called failed while it may come through",
	 a_force_is_not_called_failed_too_early},
	{"no quorum is forced while the disk, the witness or its own news show that another node lives",
	 no_force_beside_a_live_holder},
	{"a force gives a replaced node its vote", a_force_gives_a_replaced_node_its_vote},
	{"nodes that may only join form nothing", prevented_ones_wait},
	{"who may only join may lead once a quorate view has taken it in", prevented_until_taken_in},
	{"and not before that is proved", prevented_without_proof},
	{"a member's right follows the rounds of a new leader", a_member_follows_the_next_leader},
};

int main(void)
{
	return unit_run("t_cluster", TESTS, UNIT_COUNT(TESTS));
}
