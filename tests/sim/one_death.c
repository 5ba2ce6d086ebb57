/* SPDX-License-Identifier: Apache-2.0 */
/* --one-death: a calm cluster with groups, at the default times, in which one node loses power
 * (docs/internals/testing.md). D1: the lease of no other node lapses, and none of their groups is touched. D2: the dead
 * node's groups begin elsewhere within T. D4: they end up on a node if, and only if, the leader has said that they
 * have one. --one-shutdown: the same where it is shut down in order, in every model.
 * --one-restart: where the quorumd of every node is restarted, one after the other, and no group may be touched.
 * D3: nor does any node lose its vote.
 * --bad-cable: where it loses a tenth to a half of its packets for five minutes. Only D1 applies, and until its lease
 * lapses also to its own groups and those that yield to them.
 * --sick-disk: where its system disk fails or hangs, or that of all (system_disk.c).
 * --lost-disks: where it loses its paths to the data disks instead, or the array pauses for all and no group may be
 * touched. A group that has to yield to a lost one is exempt from D1, and one that has to wait for another from D2.
 * Some seeds have `disk_only`, and it loses the quorum disk, too. Then all leases may lapse, and D2 allows 2 T. */
#include "group/forecast.h"
#include "sim/sim.h"

#include <inttypes.h>

enum {
	RENEW_MS = 3000,
	HEARTBEAT_MS = 650, /* what a configuration without `heartbeat` gets at these times */
	HEARTBEAT_THRESHOLD = 5,
	LATENCY_MAX_US = 2000, /* one way: one site */
	AWAY_MAX_S = 15,
	RESTART_MS = 100,
	HASTE_MAX_MS = 1000, /* between two restarts by a script that waits for nothing */
	HISTORY_S = 28,	     /* a disk or witness has been adopted */
	SETTLED_S = 75,	     /* all have joined, and dynamic votes have followed */
	DEATH_WINDOW_S = 12,
	AFTERMATH_S = 40,
	SETTLES_S = 30, /* after the death */
	BAD_CABLE_S = 300,
	SICK_DISK_S = 100,
	PAUSE_MIN_S = 5,
	PAUSE_MAX_S = 25,
	EVENTS_LATER_MAX = 64,
};

static uint64_t at_most(uint64_t value, uint64_t limit)
{
	return value < limit ? value : limit;
}

static enum qd_model draw_model(struct qd_rand *r, uint32_t nodes, bool in_order)
{
	if (in_order)
		return (enum qd_model)qd_rand_below(r, QD_MODEL_COUNT);
	const bool disk = qd_rand_below(r, 2) == 0;
	return nodes != 2 ? QD_MODEL_NODE_MAJORITY
	       : disk	  ? QD_MODEL_NODE_AND_DISK
			  : QD_MODEL_NODE_AND_WITNESS;
}

void one_death_options(struct sim_options *o, struct qd_rand *r, const struct sim_request *request)
{
	static const uint8_t sizes[8] = {2, 2, 2, 2, 2, 3, 4, 5};
	const uint32_t size =
		request->bad_cable ? 3 + 2 * (uint32_t)qd_rand_below(r, 2) : sizes[qd_rand_below(r, 8)];
	o->machines = o->nodes = request->nodes != 0 ? request->nodes : size;
	o->c.lost_array = request->lost_disks && o->seed % 16 == 14;
	const enum qd_model model =
		o->c.lost_array ? QD_MODEL_DISK_ONLY : draw_model(r, o->nodes, request->one_shutdown);
	const bool needs_both = o->nodes == 2 && model == QD_MODEL_NODE_MAJORITY;
	o->c.votes = (struct qd_votes){
		.model = model, .nodes = (1ull << o->nodes) - 1, .dynamic = o->c.votes.dynamic || needs_both};
	o->c.has_disk = qd_votes_tiebreaker(&o->c.votes) == QD_TIEBREAKER_DISK;
	o->c.has_witness = qd_votes_tiebreaker(&o->c.votes) == QD_TIEBREAKER_WITNESS;
	o->c.one_shutdown = request->one_shutdown;
	o->c.lost_disks = request->lost_disks;
	o->c.sick_disk = request->sick_disk;
	o->c.bad_cable = request->bad_cable;
	o->c.one_restart = request->one_restart;
	/* Else the last node needs the disk, which its next start has only after C. */
	o->c.votes.dynamic = o->c.votes.dynamic || (o->c.one_restart && o->c.has_disk);
	/* With `disk_only` the absence of a leader ends all leases, and the cluster may not be calm in time. */
	o->c.returns = qd_rand_below(r, 2) == 0 && !o->c.lost_array;
	for (uint32_t i = 0; i < o->nodes; i++) {
		o->c.votes.weight[i] = 1;
		o->ppm[i] = (int32_t)qd_rand_below(r, 1999) - 999;
	}
	o->paths = o->c.has_disk ? 1 + (uint32_t)qd_rand_below(r, 2) : 0;
	o->latency_ns = at_most(o->latency_ns, LATENCY_MAX_US * UINT64_C(1000));
	for (uint32_t i = 0; i < o->c.nets; i++) {
		o->c.delay_ms[i] = HEARTBEAT_MS;
		o->c.threshold[i] = HEARTBEAT_THRESHOLD;
		o->c.latency_ns[i] = at_most(o->c.latency_ns[i], LATENCY_MAX_US * UINT64_C(1000));
	}
	o->times = o->times_later = qd_times_from_renew(qd_span_ms(RENEW_MS), QD_SPAN_ZERO);
	o->faults = (struct sim_faults){.bits = {0}};
	o->c.groups = o->c.one_death = true;
	/* With a share, the survivor of a death may have to suspend its groups (docs/how-to/witness.md). */
	o->c.share = request->share && o->c.has_witness &&
		     (o->c.one_restart || o->c.one_shutdown || o->c.lost_disks);
	o->heal_ns = SETTLED_S * SIM_S + qd_rand_below(r, DEATH_WINDOW_S * SIM_S);
	o->end_ns = o->heal_ns + (o->c.bad_cable   ? BAD_CABLE_S
				  : o->c.sick_disk ? SICK_DISK_S
						   : AFTERMATH_S) *
					 SIM_S;
}

static void restart(struct sim *s, struct sim_machine *m)
{
	host_end_process(s, m);
	sim_push(s, s->t + RESTART_MS * SIM_MS, SIM_EV_PROCESS, m->index, 0, m->life);
}

static bool is_sickness(const struct sim *s)
{
	return s->o.c.lost_disks || s->o.c.sick_disk || s->o.c.bad_cable;
}

static bool is_plain_death(const struct sim *s)
{
	return !s->o.c.one_restart && !s->o.c.one_shutdown && !is_sickness(s);
}

/* Else the lowest id would always lead, which also begins every exchange of heartbeats, and no disk would have old keys. */
static void make_history(struct sim *s)
{
	struct sim_machine *any = &s->machines[sim_below(s, s->o.machines)];
	const uint32_t leader = s->machines[0].groups.lease.leader;
	s->c.facts.death.has_history = true;
	if (s->o.c.one_restart && leader != 0 && sim_chance(s, 96)) {
		moves_by_hand(s, &s->machines[leader - 1]); /* no failback may undo that */
	} else if (s->o.c.one_restart && sim_chance(s, 96)) {
		any->dead = true;
		host_crash(s, any, SIM_S);
	} else if (is_plain_death(s) && s->o.seed % 4 == 0 && leader != 0 &&
		   operator_may_ask(s, &s->machines[leader - 1], false)) {
		operator_change_at(s, &s->machines[leader - 1], SIM_FAULT_CHANGE_PAUSE);
	} else if (s->o.c.returns && sim_chance(s, 128)) {
		host_crash(s, any, sim_between(s, 1, AWAY_MAX_S) * SIM_S);
	} else if (s->o.c.returns) {
		restart(s, any);
	} else if (leader != 0 && leader != any->node_id &&
		   operator_may_ask(s, &s->machines[leader - 1], false)) {
		host_step(s, &s->machines[leader - 1],
			  &(struct qd_event){.kind = QD_EVENT_HANDOVER, .u.handover.to = any->node_id});
	}
}

/* Mostly the leader: the others' leases come from it. */
static struct sim_machine *choose_victim(struct sim *s)
{
	const uint32_t leader = s->machines[0].groups.lease.leader;
	const uint32_t any = (uint32_t)sim_below(s, s->o.machines);
	return &s->machines[leader != 0 && sim_chance(s, 160) ? leader - 1 : any];
}

/* `disturbed`: by group, those that may stop or start. */
static void expect(struct sim *s, bool *disturbed)
{
	struct sim_death *d = &s->c.facts.death;
	constraints_spread(s, disturbed);
	d->t = s->t;
	for (uint32_t g = 0; g < s->c.groups.count; g++) {
		d->untouched[g] = !disturbed[g] && s->c.groups.online_t[g] != SIM_NEVER;
		d->orphaned[g] = d->orphaned[g] && !constraints_may_delay(s, g, disturbed);
	}
}

static bool uses_disks(const struct sim *s, const struct sim_machine *m)
{
	for (uint32_t g = 0; g < s->c.groups.count; g++)
		if (data_paths_has_disk(s, g) && s->c.groups.machine[g] == m->index)
			return true;
	return false;
}

/* It pauses once, or again and again. The prober of a node that stands by may hang with it. */
static void pause_array(struct sim *s)
{
	const uint64_t span_ns = sim_between(s, PAUSE_MIN_S, PAUSE_MAX_S) * SIM_S;
	if (s->o.seed % 4 == 3) {
		for (uint32_t i = 0; i < s->o.machines; i++)
			s->machines[i].supervisor.paths.stutters_until_t = s->t + span_ns;
		return;
	}
	data_paths_pause(s, span_ns);
	for (uint32_t i = 0; i < s->o.machines; i++)
		if (!uses_disks(s, &s->machines[i]) && sim_chance(s, 128))
			data_paths_stall_prober(s, &s->machines[i], span_ns);
}

static void lose_disks(struct sim *s, struct sim_machine *victim, bool *disturbed)
{
	struct sim_death *d = &s->c.facts.death;
	const bool pause = s->o.seed % 2 == 1;
	for (uint32_t g = 0; g < s->c.groups.count; g++) {
		const bool stays = pause || !data_paths_has_disk(s, g) || !d->orphaned[g];
		disturbed[g] = !stays || s->c.groups.online_t[g] == SIM_NEVER || s->o.c.lost_array;
		d->orphaned[g] = !stays && s->c.groups.suspends[g];
	}
	if (pause)
		pause_array(s);
	else
		data_paths_cut(s, victim, AFTERMATH_S * SIM_S);
	for (uint32_t p = 0; p < s->o.paths && s->o.c.lost_array; p++)
		victim->paths[p].out_down_until = victim->paths[p].in_down_until = s->t + AFTERMATH_S * SIM_S;
}

/* An operator has moved it, and it is not online at its target yet; or its stop only waits for another one. */
static bool is_moving(struct sim *s, struct sim_machine *leader, uint32_t group)
{
	const struct qd_group_plan *plan = &qd_groups_find(&leader->groups, s->c.groups.ids[group])->plan;
	return plan->moving != 0 || plan->leaves || plan->may_run != plan->online ||
	       (plan->node == 0 && plan->target != 0);
}

/* A script waits until the node before is back, and then kills; or it waits for nothing, and sends SIGUSR2. */
static bool is_hasty(const struct sim *s)
{
	return s->o.seed % 4 >= 2;
}

static struct sim_machine *next_alive(struct sim *s, uint32_t machine)
{
	qd_assert(s->o.machines != 0);
	const uint32_t step = s->o.seed % 2 == 0 ? 1 : s->o.machines - 1;
	do
		machine = (machine + step) % s->o.machines;
	while (s->machines[machine].dead);
	return &s->machines[machine];
}

static void restart_next(struct sim *s)
{
	struct sim_death *d = &s->c.facts.death;
	for (uint32_t i = 0; i < s->o.machines; i++)
		if (s->machines[i].process && s->machines[i].groups.lease.held)
			d->restarting &= ~qd_set_of(s->machines[i].node_id);
	if (d->restarts_left == 0 || (is_hasty(s) ? s->t < d->next_restart_t : d->restarting != 0))
		return;
	struct sim_machine *m = d->repeats ? &s->machines[d->machine] : next_alive(s, d->machine);
	if (d->repeats && (!m->process || !m->groups.stepped)) { /* the signal waits for it */
		d->next_restart_t = s->t;
		return;
	}
	struct qd_restart asked = {.asked = {d->next_restart_t}};
	if (is_hasty(s) && qd_groups_restart_at(&m->groups, &m->node, &asked).ns > s->t)
		return;
	d->machine = m->index;
	d->restarts_left--;
	d->restarting |= qd_set_of(m->node_id);
	d->next_restart_t = s->t + sim_below(s, HASTE_MAX_MS * SIM_MS);
	d->repeats = s->o.seed % 8 >= 6 && !d->repeats && sim_chance(s, 64);
	restart(s, m);
}

/* It begins at any node that lives, perhaps while a group stops that an operator has moved. */
static void begin_restarts(struct sim *s)
{
	struct sim_death *d = &s->c.facts.death;
	struct sim_machine *leader = NULL;
	bool disturbed[SIM_GROUPS_MAX] = {false};
	for (uint32_t i = 0; i < s->o.machines; i++)
		leader = s->machines[i].process && s->machines[i].groups.lease.leads ? &s->machines[i]
										     : leader;
	if (leader == NULL) {
		sim_fail(s, "I6: nobody leads a calm cluster");
		return;
	}
	if (!d->has_moved) {
		struct qd_event ev = {0};
		d->has_moved = true;
		if (sim_chance(s, 128) || !operator_may_ask(s, leader, false))
			return;
		moves_order(s, &ev);
		host_step(s, leader, &ev);
		return;
	}
	for (uint32_t g = 0; g < s->c.groups.count; g++)
		disturbed[g] = is_moving(s, leader, g);
	expect(s, disturbed);
	for (uint32_t i = 0; i < s->o.machines; i++)
		d->restarts_left += s->machines[i].dead ? 0 : 1;
	d->machine = (uint32_t)sim_below(s, s->o.machines);
	d->next_restart_t = s->t;
	d->voteless = leader->node.cluster.stored.header.votes.out;
	restart_next(s);
}

static void note_forecast(struct sim *s, const struct sim_machine *victim)
{
	static struct qd_groups scratch; /* too large for the stack */
	struct qd_forecast all[QD_GROUPS_MAX];
	const struct sim_machine *leader = &s->machines[victim->groups.lease.leader - 1];
	const uint32_t count = qd_forecast_all(&leader->groups, leader->node.now, &scratch, all);
	for (uint32_t i = 0; i < count; i++)
		for (uint32_t g = 0; g < s->c.groups.count; g++)
			if (all[i].group == s->c.groups.ids[g] && all[i].from == victim->node_id)
				s->c.facts.death.forecast[g] = all[i].to != 0 ? SIM_FORECAST_NODE
							       : all[i].why != QD_WHY_NONE
								       ? SIM_FORECAST_NONE
								       : SIM_FORECAST_UNKNOWN;
}

static void check_forecast(struct sim *s, uint32_t group)
{
	const enum sim_forecast said = (enum sim_forecast)s->c.facts.death.forecast[group];
	const bool runs = s->c.groups.online_t[group] != SIM_NEVER;
	if (said == (runs ? SIM_FORECAST_NONE : SIM_FORECAST_NODE))
		sim_fail(s, "D4: group %" PRIu32 " runs %s, against the leader's forecast", group,
			 runs ? "elsewhere" : "nowhere");
}

/* Its disks are taken as soon as its node is missed. */
static bool recovers_early(const struct sim *s, struct sim_machine *m, uint32_t group)
{
	return qd_groups_find(&m->groups, s->c.groups.ids[group])->recovers;
}

static void cut_power(struct sim *s)
{
	struct sim_death *d = &s->c.facts.death;
	const struct sim_groups *c = &s->c.groups;
	struct sim_machine *victim = choose_victim(s);
	bool disturbed[SIM_GROUPS_MAX] = {false};
	d->machine = victim->index;
	const uint64_t others =
		victim->groups.lease.members & ~victim->groups.lease.paused & ~qd_set_of(victim->node_id);
	d->of_leader = victim->groups.lease.leads;
	if (is_plain_death(s) && victim->groups.lease.leader != 0)
		note_forecast(s, victim);
	for (uint32_t g = 0; g < c->count; g++)
		disturbed[g] = c->online_t[g] == SIM_NEVER;
	for (uint32_t g = 0; g < c->count; g++)
		if (disturbed[g] && !constraints_may_delay(s, g, disturbed))
			sim_fail(s, "I6: group %" PRIu32 " is not online in a calm cluster", g);
	for (uint32_t g = 0; g < c->count; g++) {
		const bool is_lost = !disturbed[g] && c->machine[g] == victim->index;
		d->orphaned[g] = is_lost && !s->o.c.bad_cable && (c->owners[g] & others) != 0;
		const bool goes_on = is_lost && s->o.c.bad_cable && !recovers_early(s, victim, g);
		disturbed[g] = disturbed[g] || (is_lost && !goes_on);
		if (is_lost && is_plain_death(s) && g >= c->instances &&
		    d->forecast[g] == SIM_FORECAST_UNKNOWN)
			sim_fail(s, "D4: the leader of a calm cluster has no forecast for group %" PRIu32, g);
	}
	victim->dead = !is_sickness(s);
	if (s->o.c.sick_disk)
		system_disk_strike(s, victim, disturbed);
	if (s->o.c.lost_disks)
		lose_disks(s, victim, disturbed);
	expect(s, disturbed);
	if (s->o.c.one_shutdown)
		fault_machine(s, victim, SIM_FAULT_SHUTDOWN);
	else if (s->o.c.bad_cable)
		net_spoil_cable(s, victim->index, SIM_NEVER);
	else if (victim->dead)
		host_crash(s, victim, SIM_S);
}

static void check_leases(struct sim *s)
{
	for (uint32_t i = 0; i < s->o.machines; i++) {
		const struct sim_machine *m = &s->machines[i];
		const bool is_unfit =
			(s->o.c.bad_cable || s->c.facts.death.is_doomed) && i == s->c.facts.death.machine;
		/* It hands the disk over, and needs no lease meanwhile. */
		const bool is_idle = s->o.c.lost_disks && i == s->c.facts.death.machine &&
				     qd_group_is_stopped(&m->node.group);
		if (m->dead || is_unfit || is_idle || qd_set_has(s->c.facts.death.restarting, m->node_id))
			continue;
		if (!m->process || !m->groups.lease.held || host_local(s, m) >= m->supervisor.begin_stop)
			sim_fail(s,
				 "D1: the lease of node %u lapses %" PRIu64 " ms after the death of node %u",
				 m->node_id, (s->t - s->c.facts.death.t) / SIM_MS,
				 s->c.facts.death.machine + 1);
	}
}

static void check_votes(struct sim *s)
{
	for (uint32_t i = 0; i < s->o.machines; i++) {
		const struct sim_machine *m = &s->machines[i];
		const uint64_t lost = m->node.cluster.stored.header.votes.out & ~s->c.facts.death.voteless;
		if (m->process && lost != 0)
			sim_fail(s, "D3: node %" PRIu32 " loses its vote by a restart", qd_set_first(lost));
	}
}

/* All of it, not only what is behind its disks. */
static bool has_begun(struct sim *s, uint32_t group)
{
	for (uint32_t i = 0; i < s->o.machines; i++) {
		struct sim_machine *m = &s->machines[i];
		const struct qd_group_slot *slot = qd_groups_find(&m->groups, s->c.groups.ids[group]);
		if (i != s->c.facts.death.machine && m->process && slot != NULL && slot->ordered &&
		    !slot->early && supervisor_run(s, m, group))
			return true;
	}
	return false;
}

static void check_takeover(struct sim *s, uint32_t group)
{
	struct sim_death *d = &s->c.facts.death;
	const uint64_t took = s->t - d->t;
	if (took > (uint64_t)s->o.times.takeover.ns * (s->o.c.lost_array ? 2 : 1)) {
		sim_fail(s, "D2: group %" PRIu32 " has not begun %" PRIu64 " ms after the death of node %u",
			 group, took / SIM_MS, d->machine + 1);
	} else if (has_begun(s, group)) {
		struct sim_takeovers *t = &s->cover->takeovers[s->o.c.votes.model][d->of_leader];
		d->orphaned[group] = false;
		t->count++;
		t->sum_ns += took;
		t->max_ns = took > t->max_ns ? took : t->max_ns;
	}
}

static void give_victim_up(struct sim *s)
{
	struct sim_death *d = &s->c.facts.death;
	bool disturbed[SIM_GROUPS_MAX] = {false};
	for (uint32_t g = 0; g < s->c.groups.count; g++)
		disturbed[g] = !d->untouched[g] || s->c.groups.machine[g] == d->machine;
	constraints_spread(s, disturbed);
	for (uint32_t g = 0; g < s->c.groups.count; g++)
		d->untouched[g] = !disturbed[g];
}

static void note_lapse(struct sim *s)
{
	struct sim_death *d = &s->c.facts.death;
	const struct sim_machine *victim = &s->machines[d->machine];
	if (d->has_lapsed ||
	    (victim->groups.lease.held && host_local(s, victim) < victim->supervisor.begin_stop))
		return;
	d->has_lapsed = true;
	give_victim_up(s);
}

/* A stop is stuck where the disks are lost: that node is drained and reset, and G31 judges it. */
static void note_doom(struct sim *s)
{
	struct sim_death *d = &s->c.facts.death;
	struct sim_machine *victim = &s->machines[d->machine];
	if (d->is_doomed || !qd_set_has(victim->groups.lease.doomed, victim->node_id))
		return;
	d->is_doomed = true;
	victim->dead = s->o.c.sick_disk; /* it will not boot */
	give_victim_up(s);
}

void one_death_step(struct sim *s)
{
	struct sim_death *d = &s->c.facts.death;
	const struct sim_groups *c = &s->c.groups;
	if (!s->healed) {
		if (!d->has_history && s->t >= HISTORY_S * SIM_S)
			make_history(s);
		return;
	}
	if (d->t == 0) {
		/* Counted in events, a death falls between two messages as often as between two rounds. */
		if (d->events_left == 0)
			d->events_left =
				sim_chance(s, 128) ? 1 : 1 + (uint32_t)sim_below(s, EVENTS_LATER_MAX);
		if (--d->events_left == 0)
			(s->o.c.one_restart ? begin_restarts : cut_power)(s);
		return;
	}
	if (s->o.c.lost_disks || s->o.c.sick_disk)
		note_doom(s);
	if (s->o.c.bad_cable)
		note_lapse(s);
	if (!s->o.c.lost_array)
		check_leases(s);
	if (s->o.c.one_restart)
		check_votes(s);
	for (uint32_t g = 0; g < c->count; g++) {
		if (d->untouched[g] && c->online_t[g] > d->t)
			sim_fail(s, "D1: group %" PRIu32 " is stopped on node %u, which lives", g,
				 c->machine[g] + 1);
		if (s->o.c.sick_disk)
			system_disk_check(s, g);
		else if (d->orphaned[g])
			check_takeover(s, g);
		if (s->t >= d->t + SETTLES_S * SIM_S)
			check_forecast(s, g);
	}
	restart_next(s);
}
