/* SPDX-License-Identifier: Apache-2.0 */
/* Which changes of the configuration the leader and its members refuse, by what runs. */
#include "views.h"

#include "group/change.h"
#include "group/groups_internal.h"
#include "group_table.h"

enum { ADDRESS = 4 | QD_CLAIM_NETWORK, UNIT = 8, NOW = 1000 };

/* A group of one script. */
struct wish {
	const char *name; /* NULL: there is none */
	const char *script;
	uint64_t claim, owners;
	uint8_t kept, ends;
	bool stopped, off, farm;
};

static struct qd_groups groups;
static struct qd_proposal proposal;
static struct qd_table *made[64];
static uint32_t made_count;

static void add(struct group_table *t, struct wish w)
{
	if (w.name == NULL)
		return;
	struct qd_table_group *g = group_table_group(t, w.farm ? "web@alpha" : w.name);
	g->farm = w.farm ? group_table_text(t, w.name) : 0;
	g->instance = w.farm ? 1 : 0;
	g->owners = w.owners != 0 ? w.owners : g->owners;
	g->wanted = !w.stopped;
	g->maintenance = w.kept;
	g->maintenance_ends = w.ends;
	struct qd_table_resource *r =
		group_table_script(t, "server", w.script != NULL ? w.script : w.name, "");
	r->claims[0] = w.claim;
	r->rule.off = w.off;
}

static const struct qd_table *two(struct wish a, struct wish b)
{
	static struct group_table t;
	group_table_begin(&t);
	add(&t, a);
	add(&t, b);
	struct qd_table **place = &made[made_count++ % UNIT_COUNT(made)];
	free(*place);
	*place = group_table_make(&t);
	(*place)->config = made_count;
	return *place;
}

#define WISH(...) ((struct wish){__VA_ARGS__})
#define ONE(...) two(WISH(__VA_ARGS__), WISH(0))
#define WEB(...) ONE(.name = "web", __VA_ARGS__)

/* Node 1 leads 1 and 2, and both have said that nothing runs. The slot of the first group. */
static struct qd_group_slot *lead(const struct qd_table *t)
{
	qd_groups_init(&groups, 1);
	UNIT_OK(qd_groups_configure(&groups, t));
	groups.lease = (struct qd_node_lease){.leads = true, .epoch = 7, .members = 3, .nodes = 7};
	groups.led = 7;
	groups.probed = true;
	for (struct qd_group_slot *s = groups.slots; s < groups.slots + groups.count; s++) {
		s->plan = (struct qd_group_plan){.reported = 3};
		s->shown.group = s->id;
		s->current = true;
		s->adoption = QD_ADOPTION_NONE;
		s->is = QD_GROUP_IS_OFFLINE;
		s->definition = t->config;
	}
	proposal = (struct qd_proposal){.old = t, .nodes = 7};
	return qd_groups_find(&groups, qd_table_groups(t)->id);
}

static enum qd_objection_kind leader(const struct qd_table *fresh)
{
	proposal.fresh = fresh;
	return qd_change_validate(&groups, &proposal, (struct qd_mono){NOW}).kind;
}

static enum qd_objection_kind member(const struct qd_table *by, const struct qd_table *fresh)
{
	proposal.fresh = fresh;
	return qd_change_validate_local(&groups, &proposal, by).kind;
}

static void a_maintenance_ends_when_it_is_taken_back(void)
{
	const struct qd_table *plain = WEB();
	(void)lead(WEB(.kept = 2));
	UNIT_EQUAL(leader(plain), QD_OBJECTION_MAINTENANCE);
	UNIT_EQUAL(leader(WEB(.kept = 1)), QD_OBJECTION_MAINTENANCE);
	UNIT_EQUAL(leader(WEB(.kept = 2, .ends = 1)), QD_OBJECTION_NONE);
	for (uint32_t doubt = 0; doubt <= 4; doubt++) {
		struct qd_group_slot *s = lead(WEB(.kept = 2, .ends = 1));
		s->shown.why = doubt == 1 ? QD_WHY_MAINTENANCE : doubt == 2 ? QD_WHY_UNREPORTED : QD_WHY_NONE;
		s->current = doubt != 3;
		groups.stale = doubt == 4;
		unit_case("doubt %u", doubt);
		UNIT_EQUAL(leader(plain), doubt == 0 ? QD_OBJECTION_NONE : QD_OBJECTION_MAINTENANCE);
	}
}

static void or_when_its_machine_is_off(void)
{
	const struct qd_table *plain = WEB();
	(void)lead(WEB(.kept = 3));
	proposal.off = 2;
	UNIT_EQUAL(leader(plain), QD_OBJECTION_MAINTENANCE);
	proposal.off = 3;
	UNIT_EQUAL(leader(plain), QD_OBJECTION_NONE);
	groups.lease.members = 7;
	UNIT_EQUAL(leader(plain), QD_OBJECTION_NOT_OFF);
}

static void nothing_changes_in_maintenance(void)
{
	for (uint8_t kept = 0; kept < 4; kept++) { /* before, after, both */
		const uint8_t after = kept >> 1;
		lead(WEB(.kept = kept & 1, .ends = kept == 1))->plan.node = 1;
		const enum qd_objection_kind refusal =
			kept == 0 ? QD_OBJECTION_NONE : QD_OBJECTION_MAINTENANCE;
		unit_case("kept %u", kept);
		UNIT_EQUAL(leader(WEB(.kept = after)), QD_OBJECTION_NONE);
		UNIT_EQUAL(leader(WEB(.kept = after, .script = "/other")), refusal);
		UNIT_EQUAL(leader(WEB(.kept = after, .stopped = true)), refusal);
	}
	UNIT_EQUAL(leader(ONE(.name = "db")), QD_OBJECTION_MAINTENANCE);
}

static void it_begins_where_the_newest_definition_runs(void)
{
	const struct qd_table *first = WEB(.script = "/first");
	struct qd_group_slot *s = lead(WEB());
	s->plan.node = 1;
	s->is = QD_GROUP_IS_ONLINE;
	UNIT_EQUAL(leader(WEB(.kept = 2)), QD_OBJECTION_ELSEWHERE);
	UNIT_EQUAL(member(proposal.old, WEB(.kept = 1)), QD_OBJECTION_NONE);
	s->definition = first->config;
	UNIT_EQUAL(member(first, WEB(.kept = 1)), QD_OBJECTION_OUTDATED);
	unit_case("which only that node can tell");
	s->plan.node = 2;
	UNIT_EQUAL(leader(WEB(.kept = 2)), QD_OBJECTION_NONE);
	proposal.unasked = 2;
	UNIT_EQUAL(leader(WEB(.kept = 2)), QD_OBJECTION_UNHEARD);
}

static void only_the_runner_takes_it_back(void)
{
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &groups, .now = {NOW}, .out = &out};
	struct qd_group_slot *s = lead(WEB(.kept = 1));
	groups.lease.held = s->mine = true;
	s->is = QD_GROUP_IS_ONLINE;
	s->owner_known_epoch = groups.lease.epoch;
	UNIT_OK(qd_groups_configure(&groups, WEB(.kept = 1, .ends = 1)));
	qd_group_member_obey(&t);
	UNIT_EQUAL(out.list[0].kind, QD_ACTION_RUN);
	UNIT_EQUAL(qd_group_member_status(&t, s).why, QD_WHY_MAINTENANCE);
	qd_group_member_state(&t, s, QD_GROUP_IS_ONLINE, s->turn - 1);
	UNIT_EQUAL(qd_group_member_status(&t, s).why, QD_WHY_MAINTENANCE);
	qd_group_member_state(&t, s, QD_GROUP_IS_ONLINE, s->turn);
	UNIT_EQUAL(qd_group_member_status(&t, s).why, QD_WHY_NONE);
}

/* The runner has no deadline for it, and feeds the watchdog whatever becomes of the lease. */
static void a_stop_takes_nothing_back(void)
{
	static const enum qd_group_is states[] = {QD_GROUP_IS_ONLINE, QD_GROUP_IS_STOPPING,
						  QD_GROUP_IS_STUCK};
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &groups, .now = {NOW}, .out = &out};
	for (uint32_t i = 0; i < UNIT_COUNT(states); i++) {
		unit_case("it is %s when the maintenance ends", qd_group_is_name(states[i]));
		struct qd_group_slot *s = lead(WEB(.kept = 1));
		groups.lease.held = true;
		s->is = states[i];
		s->owner_known_epoch = groups.lease.epoch;
		UNIT_OK(qd_groups_configure(&groups, WEB(.kept = 1, .ends = 1)));
		qd_group_member_obey(&t);
		qd_group_member_state(&t, s, QD_GROUP_IS_STUCK, s->turn);
		qd_group_member_obey(&t);
		UNIT_EQUAL(out.list[out.count - 1].kind, QD_ACTION_HALT);
		qd_group_member_state(&t, s, QD_GROUP_IS_STUCK, s->turn);
		UNIT_EQUAL(qd_group_member_status(&t, s).why, QD_WHY_MAINTENANCE);
		qd_group_member_state(&t, s, QD_GROUP_IS_OFFLINE, s->turn);
		UNIT_EQUAL(qd_group_member_status(&t, s).why, QD_WHY_NONE);
	}
}

/* One of two that are together waits for an order on node 1. A maintenance has left the other on node 2, where it stops. */
static void what_is_divided_starts_nothing(void)
{
	static struct qd_actions out;
	struct qd_groups_context t = {.g = &groups, .now = {NOW}, .out = &out};
	(void)lead(two(WISH(.name = "web"), WISH(.name = "db", .stopped = true)));
	struct qd_group_slot *web = qd_groups_find(&groups, qd_group_id("web"));
	struct qd_group_slot *db = qd_groups_find(&groups, qd_group_id("db"));
	groups.led = groups.lease.epoch = qd_epoch_make(QD_VIEW_COUNTERS, 1);
	qd_groups_set_add(&web->together, db->number);
	qd_constraint_configure(&groups);
	web->is = QD_GROUP_IS_WAITING;
	web->mine = web->ordered = true;
	web->token = 1;
	db->plan.may_run = qd_set_of(2);
	qd_scheduler_tick(&t);
	UNIT_EQUAL(web->plan.decided, 1);
	UNIT_EQUAL(web->shown.why, QD_WHY_TOGETHER);
	db->plan.may_run = 0;
	qd_scheduler_tick(&t);
	UNIT_OK(web->plan.decided > 1 && web->plan.node == 1);
}

/* Only without any doubt is it proved to be stopped. */
static void waits_for_a_stop(const struct qd_table *old, const struct qd_table *fresh,
			     enum qd_objection_kind refusal)
{
	for (uint32_t doubt = 0; doubt <= 7; doubt++) {
		struct qd_group_slot *s = lead(old);
		s->wanted = doubt == 1;
		s->plan.may_run = doubt == 2 ? qd_set_of(2) : 0;
		s->plan.reported &= doubt == 3 ? qd_set_of(1) : qd_set_all();
		s->maintenance = doubt == 4 ? 3 : 0;
		groups.lease.free_at.ns = doubt == 5 ? 2 * NOW : 0;
		groups.stale = doubt == 6;
		groups.led -= doubt == 7 ? 1 : 0;
		unit_case("refusal %d, doubt %u", (int)refusal, doubt);
		UNIT_EQUAL(leader(fresh), doubt == 0 ? QD_OBJECTION_NONE : refusal);
		UNIT_EQUAL(leader(old), QD_OBJECTION_NONE);
	}
}

static void a_group_becomes_another_one_when_stopped(void)
{
	waits_for_a_stop(WEB(), WEB(.farm = true), QD_OBJECTION_MODE);
	waits_for_a_stop(WEB(.farm = true), WEB(), QD_OBJECTION_MODE);
	waits_for_a_stop(WEB(), ONE(.name = "shop", .script = "web"), QD_OBJECTION_SUCCESSOR);
	waits_for_a_stop(WEB(.claim = ADDRESS), ONE(.name = "shop", .claim = ADDRESS),
			 QD_OBJECTION_SUCCESSOR);
	(void)lead(WEB());
	UNIT_EQUAL(leader(ONE(.name = "shop")), QD_OBJECTION_NONE);
}

static void a_member_knows_what_it_still_stops(void)
{
	const struct qd_table *first = WEB(), *renamed = ONE(.name = "shop", .script = "web");
	struct qd_group_slot *s = lead(first);
	s->is = QD_GROUP_IS_STOPPING;
	proposal.old = ONE(.name = "db");
	UNIT_OK(qd_groups_configure(&groups, proposal.old));
	s = qd_groups_find(&groups, qd_group_id("web"));
	UNIT_OK(qd_change_needs(&groups, first));
	UNIT_EQUAL(member(first, renamed), QD_OBJECTION_SUCCESSOR);
	UNIT_EQUAL(member(first, ONE(.name = "shop")), QD_OBJECTION_NONE);
	s->is = QD_GROUP_IS_OFFLINE;
	UNIT_OK(!qd_change_needs(&groups, first));
	UNIT_EQUAL(member(first, renamed), QD_OBJECTION_NONE);

	s = lead(WEB(.off = true)); /* the group runs on */
	s->plan.may_run = 1;
	s->is = QD_GROUP_IS_ONLINE;
	UNIT_EQUAL(leader(renamed), QD_OBJECTION_NONE);
	UNIT_EQUAL(member(proposal.old, renamed), QD_OBJECTION_SUCCESSOR);
	s->down = 1;
	UNIT_EQUAL(member(proposal.old, renamed), QD_OBJECTION_NONE);
}

static void nothing_is_gained_while_a_node_cannot_tell(void)
{
	const struct qd_table *gains = WEB(.script = "/other"),
			      *more = two(WISH(.name = "web"), WISH(.name = "db"));
	for (uint32_t doubt = 0; doubt <= 3; doubt++) {
		lead(WEB())->adoption = doubt != 3 ? QD_ADOPTION_NONE : QD_ADOPTION_UNREPORTED;
		groups.probed = doubt != 3;
		groups.lease.free_at.ns = doubt == 1 ? 2 * NOW : 0;
		proposal.unasked = doubt == 2 ? 2 : 0;
		unit_case("doubt %u", doubt);
		UNIT_EQUAL(leader(gains),
			   doubt == 1 || doubt == 2 ? QD_OBJECTION_UNKNOWN : QD_OBJECTION_NONE);
		UNIT_EQUAL(member(proposal.old, gains),
			   doubt == 3 ? QD_OBJECTION_UNKNOWN : QD_OBJECTION_NONE);
		UNIT_EQUAL(leader(more), leader(gains));
		UNIT_EQUAL(member(proposal.old, more), member(proposal.old, gains));
		UNIT_EQUAL(leader(WEB(.stopped = true)), QD_OBJECTION_NONE);
	}
	(void)lead(WEB());
	proposal.behind = true;
	UNIT_EQUAL(leader(proposal.old), QD_OBJECTION_BEHIND);
	UNIT_EQUAL(member(proposal.old, proposal.old), QD_OBJECTION_BEHIND);
}

static const struct qd_table *both(uint64_t claim, uint64_t owners)
{
	return two(WISH(.name = "web", .claim = claim, .owners = 1),
		   WISH(.name = "shop", .claim = claim, .owners = owners));
}

static void one_thing_is_in_one_group(void)
{
	(void)lead(WEB());
	UNIT_EQUAL(leader(both(ADDRESS, 2)), QD_OBJECTION_SHARED);
	UNIT_EQUAL(leader(both(UNIT, 3)), QD_OBJECTION_SHARED);
	UNIT_EQUAL(leader(both(UNIT, 2)), QD_OBJECTION_NONE);
	(void)lead(both(UNIT, 2));
	UNIT_EQUAL(leader(both(UNIT, 3)), QD_OBJECTION_SHARED);
	(void)lead(both(ADDRESS, 2)); /* an earlier release has let it pass */
	UNIT_EQUAL(leader(both(ADDRESS, 3)), QD_OBJECTION_NONE);
}

static void a_member_goes_when_nothing_runs_there(void)
{
	struct qd_group_slot *s = lead(WEB());
	proposal.nodes = 1;
	UNIT_EQUAL(leader(proposal.old), QD_OBJECTION_NONE);
	proposal.unasked = 2;
	UNIT_EQUAL(leader(proposal.old), QD_OBJECTION_UNHEARD);
	s->plan.may_run = s->plan.stuck = 2;
	UNIT_EQUAL(leader(proposal.old), QD_OBJECTION_NODE);
	s->plan = (struct qd_group_plan){.reported = 1};
	UNIT_EQUAL(leader(proposal.old), QD_OBJECTION_NODE);
	proposal.nodes = 2; /* and by its own word, which also counts for groups that were removed */
	UNIT_EQUAL(member(proposal.old, ONE(0)), QD_OBJECTION_NONE);
	s->is = QD_GROUP_IS_STUCK;
	UNIT_EQUAL(member(proposal.old, ONE(0)), QD_OBJECTION_NODE);
}

static void a_member_judges_for_an_older_leader(void)
{
	const struct qd_table *renamed = ONE(.name = "shop", .script = "web");
	struct qd_group_slot *s = lead(WEB(.kept = 2));
	groups.lease.leads = false;
	s->shown.why = QD_WHY_MAINTENANCE;
	UNIT_EQUAL(leader(WEB()), QD_OBJECTION_MAINTENANCE);
	s = lead(WEB(.kept = 2, .ends = 1));
	groups.lease.leads = false;
	s->shown.node = 2;
	UNIT_EQUAL(leader(WEB()), QD_OBJECTION_NONE);
	s = lead(WEB(.stopped = true));
	groups.lease = (struct qd_node_lease){.members = 3, .nodes = 7, .free_at = QD_NEVER};
	s->shown.why = QD_WHY_MOVES;
	UNIT_EQUAL(leader(renamed), QD_OBJECTION_SUCCESSOR);
	s->shown.why = QD_WHY_NOT_WANTED;
	UNIT_EQUAL(leader(renamed), QD_OBJECTION_NONE);
	UNIT_EQUAL(leader(WEB(.stopped = true, .script = "/other")), QD_OBJECTION_NONE);
	s->shown = (struct qd_group_msg){.group = s->id, .node = 2};
	proposal.nodes = 5;
	UNIT_EQUAL(leader(proposal.old), QD_OBJECTION_NODE);
}

static void who_judges(void)
{
	static struct qd_node n = {.links = {.config.peers = 6, .peers = {[1].session = 1, [2].session = 1}}};
	n.cluster.stored.installed.epoch = qd_epoch_make(64, 2);
	for (uint32_t state = 0; state < QD_CLUSTER_STATE_COUNT; state++) {
		unit_case("state %u", state);
		n.cluster.state = (enum qd_cluster_state)state;
		n.links.peers[1].features = QD_FEATURE_VALIDATES;
		UNIT_EQUAL(qd_change_is_validated_by(&n), state == QD_CLUSTER_LEADING);
		n.links.peers[1].features = 0;
		UNIT_EQUAL(qd_change_is_validated_by(&n),
			   state == QD_CLUSTER_LEADING || state == QD_CLUSTER_MEMBER);
	}
}

/* The last group was removed, and may come back under another name. */
static void a_start_without_groups_knows_nothing(void)
{
	static struct qd_groups g;
	static struct qd_actions out;
	static const struct qd_msg plan = {.from = 1, .u.groups = {.count = 1, .list = {{.group = 5}}}};
	struct qd_groups_context t = {.g = &g, .now = {1000}, .out = &out};
	qd_groups_init(&g, 2);
	g.lease = (struct qd_node_lease){.members = 3, .leader = 1, .held = true};
	g.old_lease_end.ns = 2000;
	qd_group_member_plan(&t, &plan);
	UNIT_EQUAL(out.sends[0].u.groups.list[0].is, QD_GROUP_IS_STOPPING);
	t.now = g.old_lease_end;
	qd_group_member_plan(&t, &plan);
	UNIT_EQUAL(out.sends[1].u.groups.list[0].is, QD_GROUP_IS_OFFLINE);
	UNIT_OK(qd_groups_configure(&g, WEB())); /* with another group: until the runner has told of that */
	qd_group_member_plan(&t, &plan);
	UNIT_EQUAL(out.sends[2].u.groups.list[0].is, QD_GROUP_IS_STOPPING);
	g.slots[0].adoption = QD_ADOPTION_NONE;
	qd_group_member_plan(&t, &plan);
	UNIT_EQUAL(out.sends[3].u.groups.list[0].is, QD_GROUP_IS_OFFLINE);
}

/* How often node 2 says LEASE_ENDED as it shuts down. `slot`: its only group; NULL: it has none. */
static uint32_t right_ended_by(struct qd_mono old_lease_end, const struct qd_group_slot *slot)
{
	static struct qd_actions out;
	struct vw *w = vw_settled(3, QD_MODEL_NODE_MAJORITY, false);
	struct qd_node *n = &w->node[2].core;
	struct qd_event ev = {.kind = QD_EVENT_SHUTDOWN, .now = w->now};
	uint32_t said = 0;
	qd_groups_init(&groups, 2);
	groups.stepped = true;
	groups.old_lease_end = old_lease_end;
	if (slot != NULL) {
		groups.slots[groups.count++] = *slot;
		ev.now = n->cluster.lease.begin_stop; /* it would wait for the group while it has a lease */
	}
	for (int steps = 0; n->cluster.state != QD_CLUSTER_LEFT && steps < 1000; steps++) {
		qd_groups_step(&groups, n, &ev, &out);
		for (uint32_t i = 0; i < out.count; i++)
			said += out.list[i].kind == QD_ACTION_SEND &&
				out.sends[out.list[i].u.send.index].kind == QD_MSG_LEASE_ENDED;
		ev = (struct qd_event){.kind = QD_EVENT_TIMEOUT, .now = qd_mono_add(ev.now, qd_span_ms(100))};
	}
	UNIT_EQUAL(n->cluster.state, QD_CLUSTER_LEFT);
	vw_free(w);
	return said;
}

static void nor_does_it_leave_as_stopped(void)
{
	UNIT_EQUAL(right_ended_by(QD_NEVER, NULL), 0);
	UNIT_EQUAL(right_ended_by(QD_MONO_ZERO, NULL), 2);
}

static void an_overtaken_word_ends_no_move(void)
{
	struct qd_group_slot *s = lead(WEB());
	struct qd_group_msg stop = {.token = 4098};
	struct qd_group_msg before = {.token = 4097, .node = 1, .is = QD_GROUP_IS_ONLINE};
	groups.lease.epoch = qd_epoch_make(QD_VIEW_COUNTERS, 1);
	s->move_to = 2;
	qd_move_announce(&groups, s, &stop);
	s->move_to = 0;
	s->token = 4099; /* a group that was added begins with the newest of any */
	qd_move_remember(&groups, s, &stop);
	qd_move_remember(&groups, s, &before);
	UNIT_EQUAL(s->move_to, 2);
	groups.lease.epoch = qd_epoch_make(2 * QD_VIEW_COUNTERS, 1); /* its leader has found it running */
	qd_move_remember(&groups, s, &before);
	UNIT_EQUAL(s->move_to, 0);
}

/* Changed or removed, and stuck; then quorumd has restarted. */
static void what_an_earlier_start_left_holds_changes_up(void)
{
	for (int removed = 0; removed <= 1; removed++) {
		const struct qd_table *now = removed ? ONE(.name = "mail") : WEB(.script = "new");
		const struct wish stays =
			removed ? WISH(.name = "mail") : WISH(.name = "web", .script = "new");
		struct qd_event ev = {.u.group_is = {.group = qd_group_id("web"),
						     .is = QD_GROUP_IS_STUCK,
						     .definition = 999}};
		lead(now)->adoption = QD_ADOPTION_UNREPORTED;
		qd_change_note_leftover(&groups, &ev);
		groups.slots[0].adoption = QD_ADOPTION_NONE;
		qd_change_note_leftover(&groups, &ev);
		UNIT_EQUAL(member(now, two(stays, WISH(.name = "shop"))), QD_OBJECTION_UNKNOWN);
		UNIT_EQUAL(member(now, removed ? two(stays, WISH(.name = "web")) : WEB()), QD_OBJECTION_NONE);
		proposal.nodes = 6;
		UNIT_EQUAL(member(now, now), QD_OBJECTION_UNKNOWN);
		groups.lease.nodes = 6; /* it was removed before */
		UNIT_EQUAL(member(now, now), QD_OBJECTION_NONE);
		ev.u.group_is.is = QD_GROUP_IS_OFFLINE;
		qd_change_note_leftover(&groups, &ev);
		UNIT_EQUAL(member(now, two(stays, WISH(.name = "shop"))), QD_OBJECTION_NONE);
	}
}

static void a_stuck_group_has_not_stopped(void)
{
	struct qd_group_slot slot = {
		.id = 5, .known = true, .is = QD_GROUP_IS_STUCK, .adoption = QD_ADOPTION_NONE};
	UNIT_EQUAL(right_ended_by(QD_MONO_ZERO, &slot), 0);
	slot.harmless = true;
	UNIT_EQUAL(right_ended_by(QD_MONO_ZERO, &slot), 2);
}

static void an_abandoned_copy_is_not_forgotten(void)
{
	const struct qd_table *now = WEB(.script = "new");
	struct qd_group_slot *s = lead(now);
	s->is = QD_GROUP_IS_STUCK;
	s->abandoned = s->harmless = true;
	UNIT_EQUAL(member(now, WEB(.script = "new", .kept = 1)), QD_OBJECTION_NONE);
	s->definition = 999;
	UNIT_EQUAL(member(now, WEB(.script = "new", .kept = 1)), QD_OBJECTION_OUTDATED);
	UNIT_EQUAL(member(now, now), QD_OBJECTION_NONE);
}

/* The runner still has an earlier definition, and the table here is not that of the configuration in force either. */
static void an_outdated_table_counts(void)
{
	const struct qd_table *earlier = WEB(.script = "a"), *own = WEB(.script = "b");
	struct qd_group_slot *s = lead(own);
	s->is = QD_GROUP_IS_ONLINE;
	s->definition = earlier->config;
	UNIT_OK(qd_change_needs(&groups, earlier) && !qd_change_needs(&groups, own));
	groups.stale = true;
	UNIT_OK(qd_change_needs(&groups, own));
}

/* The leader has taken the group for running in maintenance here, but it is down. */
static void a_token_for_maintenance_starts_nothing(void)
{
	static struct qd_actions actions;
	struct qd_groups_context context = {.g = &groups, .now = {NOW}, .out = &actions};
	struct qd_group_slot *s = lead(ONE(.name = "web"));
	const struct qd_group_msg entry = {
		.group = s->id, .node = 1, .why = QD_WHY_MAINTENANCE, .token = 4097};
	groups.lease.held = s->constrained = true;
	qd_group_member_take(&context, s, &entry, groups.config);
	UNIT_OK(s->token == entry.token && !s->mine);
	UNIT_EQUAL(actions.count, 0);
}

static const struct unit_test TESTS[] = {
	{"a node that is behind also validates by its own table", an_outdated_table_counts},
	{"a token for a maintenance starts no group with constraints",
	 a_token_for_maintenance_starts_nothing},
	{"a node that leaves with a stuck group does not say that all has stopped",
	 a_stuck_group_has_not_stopped},
	{"no maintenance begins while a harmless copy is stuck with an earlier definition",
	 an_abandoned_copy_is_not_forgotten},
	{"what an earlier start has left stuck holds changes up",
	 what_an_earlier_start_left_holds_changes_up},
	{"a word that was overtaken does not take the target from a move", an_overtaken_word_ends_no_move},
	{"a node that starts without groups calls a new one offline only when the old lease is over",
	 a_start_without_groups_knows_nothing},
	{"nor does it say before that everything has stopped, as it leaves", nor_does_it_leave_as_stopped},
	{"the leader judges, and a member only where the leader is of an earlier release", who_judges},
	{"a member judges by the last words of a leader that does not", a_member_judges_for_an_older_leader},
	{"a maintenance ends when its node has taken the group back",
	 a_maintenance_ends_when_it_is_taken_back},
	{"a maintenance does not end while its group is stopping or stuck", a_stop_takes_nothing_back},
	{"which it has only when its runner has answered", only_the_runner_takes_it_back},
	{"groups that it has left on two nodes start nothing more until they are together",
	 what_is_divided_starts_nothing},
	{"a maintenance also ends when its node is no member, and said to be off",
	 or_when_its_machine_is_off},
	{"no group changes as maintenance begins, lasts or ends", nothing_changes_in_maintenance},
	{"it begins where the group runs by its newest definition",
	 it_begins_where_the_newest_definition_runs},
	{"a group gets another mode or name only when it has stopped",
	 a_group_becomes_another_one_when_stopped},
	{"a member refuses to give away what it still stops", a_member_knows_what_it_still_stops},
	{"no group gains a resource while a node cannot tell what it stops",
	 nothing_is_gained_while_a_node_cannot_tell},
	{"an address, unit or mount point is in one group", one_thing_is_in_one_group},
	{"a member is removed only when nothing may run there", a_member_goes_when_nothing_runs_there},
};

int main(void)
{
	const int status = unit_run("t_groups_change", TESTS, UNIT_COUNT(TESTS));
	for (uint32_t i = 0; i < UNIT_COUNT(made); i++)
		free(made[i]);
	return status;
}
