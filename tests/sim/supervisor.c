/* SPDX-License-Identifier: Apache-2.0 */
/* The supervisor of a machine's groups, as in quorum-runner; and what must hold of the groups of all machines
 * (docs/internals/scheduler.md). */
#include "sim/sim.h"

#include <inttypes.h>
#include <string.h>

enum {
	KILLING_PART = 3, /* of the time to stop is left when everything is killed */
	IS_BITS = 4,	  /* of an event's `index`: the state; then these flags; the group above them */
	FLAG_BITS = 7,
	PAUSE_MASK = 3,
	HARMLESS = 4,
	ABANDONED = 8,
	EVICTED = 16,
	ACCESS_SHIFT = 5,
	ACCESS_MASK = 3,
	TURN_BITS = 20, /* of an event's `gen`: the turn; the life of the process above it */
};

/* ------------------------------------------------ invariants */

bool supervisor_run(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	for (uint32_t i = 0; i < s->c.groups.parts[group]; i++)
		if (suspension_acts(s, m, group, i))
			return m->powered && !suspension_excuses(s, m, group);
	return false;
}

/* Its runner has more to do than what is in maintenance, or stuck; or it waits for the reset. */
static bool supervisor_active(const struct sim *s, const struct sim_machine *m)
{
	for (uint32_t i = 0; i < s->c.groups.count; i++)
		if (m->supervisor.list[i].armed && suspension_has_watchdog(s, m))
			return true;
	for (uint32_t i = 0; i < s->c.groups.count; i++)
		for (uint32_t k = 0; k < s->c.groups.parts[i]; k++)
			if (m->supervisor.list[i].parts[k].runs &&
			    m->supervisor.list[i].lifecycle.resources[k].state != QD_RESOURCE_STUCK &&
			    !qd_lifecycle_in_maintenance(&m->supervisor.list[i].lifecycle))
				return true;
	return false;
}

bool supervisor_is_over(const struct sim *s, const struct sim_machine *m)
{
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		const enum qd_group_is is = qd_lifecycle_group_state(&m->supervisor.list[i].lifecycle);
		if (is != QD_GROUP_IS_OFFLINE && is != QD_GROUP_IS_FAILED &&
		    !qd_lifecycle_in_maintenance(&m->supervisor.list[i].lifecycle))
			return false;
	}
	return m->supervisor.on && m->supervisor.said_t < s->t;
}

/* G2: beside an earlier start runs only what is behind the disk that has fenced that one. */
static bool has_fenced(const struct sim *s, const struct sim_machine *m, const struct sim_machine *old,
		       uint32_t group)
{
	const struct sim_instance *w = &m->supervisor.list[group];
	for (uint32_t i = 0; i < s->c.groups.parts[group]; i++)
		if (w->parts[i].runs && s->room.rules[group][i].behind == 0)
			return false;
	return w->fence > old->supervisor.list[group].fence;
}

/* Its own clock has stood, or that of the leader that gave it. */
static bool lease_may_be_wrong(const struct sim *s, const struct sim_machine *m)
{
	const uint64_t epoch = m->supervisor.epoch;
	return check_clock_lied(s, m) ||
	       (epoch != 0 && s->machines[qd_epoch_node(epoch) - 1].lied_until > s->t);
}

/* G1: never on two machines. */
void supervisor_check_one(struct sim *s, const struct sim_machine *m, uint32_t group)
{
	definitions_check(s, m, group);
	for (uint32_t i = 0; i < s->o.machines && !s->failed && !suspension_excuses(s, m, group); i++) {
		const struct sim_machine *other = &s->machines[i];
		if (other == m || !supervisor_run(s, other, group) || has_fenced(s, m, other, group) ||
		    has_fenced(s, other, m, group))
			continue;
		if (lease_may_be_wrong(s, other) || lease_may_be_wrong(s, m))
			s->cover->overlaps_excluded++;
		else
			sim_fail(s,
				 "G1: group %" PRIu32 " runs on machines %u (token %" PRIu64
				 ") and %u (token %" PRIu64 ")",
				 group, other->index, other->supervisor.list[group].token, m->index,
				 m->supervisor.list[group].token);
	}
}

static void note_online(struct sim *s, const struct sim_machine *m, uint32_t group)
{
	struct sim_groups *c = &s->c.groups;
	constraints_note(s, group);
	const enum qd_group_is is = qd_lifecycle_group_state(&m->supervisor.list[group].lifecycle);
	const bool online = m->powered && m->supervisor.on &&
			    !m->supervisor.list[group].lifecycle.suspended &&
			    (is == QD_GROUP_IS_ONLINE || is == QD_GROUP_IS_PARTIAL);
	if (online && (c->machine[group] != m->index || c->online_t[group] == SIM_NEVER)) {
		c->moves += c->machine[group] != m->index ? 1 : 0;
		c->machine[group] = m->index;
		c->online_t[group] = s->t;
	} else if (!online && c->machine[group] == m->index) {
		c->online_t[group] = SIM_NEVER;
	}
	if (is == QD_GROUP_IS_FAILED)
		c->failed_t[group] = s->t;
}

/* G3 and G4. */
static void check_start(struct sim *s, const struct sim_machine *m, uint32_t group, uint64_t token)
{
	struct sim_groups *c = &s->c.groups;
	const struct sim_start *last = &c->start[group];
	const struct sim_start start = {s->t, m->node.cluster.config.incarnation, m->groups.lease.epoch,
					m->index, m->life};
	/* To the others a restart in place: the node is back with an old store under the very incarnation that it had; or the
	 * group came out of maintenance between two leases. */
	const bool in_place = token == c->token[group] && start.machine == last->machine &&
			      start.incarnation == last->incarnation &&
			      (start.life != last->life || c->reasons[group].maintained);
	if (!in_place)
		moves_check_start(s, m, group);
	c->start[group] = start;
	if (token <= c->token[group] && !in_place && !check_clock_lied(s, m))
		sim_fail(s, "G3: node %u starts group %" PRIu32 " with token %" PRIu64 " after %" PRIu64,
			 m->node_id, group, token, c->token[group]);
	if (!qd_set_has(c->owners[group], m->node_id))
		sim_fail(s, "G4: node %u starts group %" PRIu32 ", which it does not own", m->node_id, group);
	wanted_check_start(s, m, group);
	c->token[group] = token > c->token[group] ? token : c->token[group];
	c->starts++;
	s->cover->groups_started++;
}

/* ------------------------------------------------ reports */

static void report(struct sim *s, struct sim_machine *m, uint32_t group)
{
	struct sim_instance *w = &m->supervisor.list[group];
	const enum qd_group_is is = qd_lifecycle_group_state(&w->lifecycle);
	const bool harmless = qd_lifecycle_is_harmless(&w->lifecycle);
	const uint32_t flags = (uint32_t)qd_lifecycle_pause(&w->lifecycle) | (harmless ? HARMLESS : 0u) |
			       (qd_lifecycle_is_abandoned(&w->lifecycle) ? ABANDONED : 0u) |
			       (w->lifecycle.evicted ? EVICTED : 0u) |
			       (uint32_t)data_paths_access(s, m, group) << ACCESS_SHIFT;
	w->armed = w->armed && !harmless && !qd_lifecycle_in_maintenance(&w->lifecycle);
	w->overdue = w->overdue && !harmless;
	adoption_note_epoch(&m->supervisor, w);
	note_online(s, m, group);
	if (is == w->told && w->turn == w->told_turn && flags == w->told_flags &&
	    w->definition == w->told_definition)
		return;
	w->told_definition = w->definition;
	w->told_flags = flags;
	if (is == QD_GROUP_IS_OFFLINE && w->told != is)
		edits_nudge(s);
	w->told = is;
	w->told_turn = w->turn;
	sim_log_add(s, SIM_LOG_WORK, m->index, group, (uint64_t)is, w->token, w->turn);
	if (!m->process || m->supervisor.alone)
		return;
	const uint64_t at = s->t + sim_between(s, 50, 1500) * 1000;
	m->supervisor.said_t = at > m->supervisor.said_t ? at : m->supervisor.said_t + 1;
	sim_push(s, m->supervisor.said_t, SIM_EV_GROUP_IS, m->index,
		 (group << FLAG_BITS | flags) << IS_BITS | (uint32_t)is,
		 m->life << TURN_BITS | (uint32_t)w->turn);
}

/* What the lifecycle asks is begun; some answers come at once. */
void supervisor_take_asks(struct sim *s, struct sim_machine *m, uint32_t group)
{
	struct sim_instance *w = &m->supervisor.list[group];
	for (uint32_t i = 0; i < w->lifecycle.ask_count; i++) {
		agents_ask(s, m, group, &w->lifecycle.asks[i]);
		data_paths_delay(s, m, group, w->lifecycle.asks[i].resource);
	}
	w->lifecycle.ask_count = 0;
}

static void settle(struct sim *s, struct sim_machine *m, uint32_t group)
{
	supervisor_take_asks(s, m, group);
	definitions_follow(s, m, group);
	report(s, m, group);
}

void supervisor_settle(struct sim *s, struct sim_machine *m, uint32_t group)
{
	settle(s, m, group);
}

/* ------------------------------------------------ the runner */

/* The lease counts for something. */
static bool is_armed(const struct sim *s, const struct sim_machine *m)
{
	for (uint32_t i = 0; i < s->c.groups.count; i++)
		if (m->supervisor.list[i].armed)
			return m->supervisor.leased;
	return false;
}

static uint64_t kill_at(const struct sim_supervisor *w)
{
	return w->stopped_by - (w->stopped_by - w->begin_stop) / KILLING_PART;
}

static void plan(struct sim *s, struct sim_machine *m)
{
	struct sim_supervisor *w = &m->supervisor;
	uint64_t at = SIM_NEVER; /* local */
	w->next_t = w->dog_t = SIM_NEVER;
	s->c.groups.clock_stood = s->c.groups.clock_stood || m->frozen;
	if (!w->on || !m->powered || m->frozen)
		return;
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		const uint64_t due = qd_lifecycle_deadline(&w->list[i].lifecycle).ns;
		at = due < at ? due : at;
		at = w->list[i].harmless_by != 0 && w->list[i].harmless_by < at ? w->list[i].harmless_by : at;
		for (uint32_t k = 0; k < s->c.groups.parts[i]; k++)
			if (w->list[i].parts[k].busy != QD_DO_NONE && w->list[i].parts[k].done_at < at)
				at = w->list[i].parts[k].done_at;
	}
	const uint64_t blame_at = blame_deadline(s, m);
	const uint64_t probe_at = data_paths_deadline(s, m);
	at = blame_at < at ? blame_at : at;
	at = probe_at < at ? probe_at : at;
	if (is_armed(s, m)) {
		const uint64_t next = !w->over ? w->begin_stop : !w->hurried ? kill_at(w) : SIM_NEVER;
		at = next < at ? next : at;
		w->dog_t = suspension_has_watchdog(s, m) ? host_global(s, m, w->stopped_by) : SIM_NEVER;
	}
	w->next_t = w->replaced_t != 0 ? w->replaced_t : host_global(s, m, at);
	if (w->next_t < m->halted_until)
		w->next_t = m->halted_until;
	if (w->next_t < s->t)
		w->next_t = s->t;
	if (w->dog_t < w->next_t)
		w->next_t = w->dog_t;
}

/* G14: no forced stop keeps its own time beyond the lease's. */
static void check_hurry(struct sim *s, const struct qd_lifecycle *l, struct qd_mono now)
{
	const struct qd_mono latest = qd_mono_add(now, qd_span_ms(QD_KILLING_MS));
	for (uint32_t i = 0; l->hurried && !qd_lifecycle_in_maintenance(l) && i < l->count; i++)
		if (l->resources[i].state == QD_RESOURCE_STOPPING &&
		    l->rules[i].suspend_by != QD_SUSPEND_FENCE &&
		    qd_mono_before(latest, l->resources[i].stop_by))
			sim_fail(s, "G14: resource %" PRIu32 " takes its time to stop when there is none", i);
}

static void stop_all(struct sim *s, struct sim_machine *m)
{
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		m->supervisor.list[i].harmless_by = 0;
		qd_lifecycle_stop(&m->supervisor.list[i].lifecycle, (struct qd_mono){host_local(s, m)});
		settle(s, m, i);
	}
}

/* The lease comes first of all. A machine that has slept through its time to stop has it again, as window.h says. */
static void mind_lease(struct sim *s, struct sim_machine *m)
{
	struct sim_supervisor *w = &m->supervisor;
	const struct qd_mono now = {host_local(s, m)};
	if (!w->leased || now.ns < w->begin_stop)
		return;
	const bool ends = !w->over;
	const bool hurries = !ends && !w->hurried && now.ns >= kill_at(w);
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		struct sim_instance *work = &w->list[i];
		work->overdue = work->overdue || (work->armed && now.ns >= w->stopped_by);
		if (ends) {
			suspension_check_lapse(s, m, i);
			qd_lifecycle_suspend(&work->lifecycle, now);
		} else if (hurries && work->armed) {
			qd_lifecycle_hurry(&work->lifecycle, now);
			check_hurry(s, &work->lifecycle, now);
		}
		settle(s, m, i);
	}
	if (ends && now.ns >= w->stopped_by) {
		w->stopped_by += now.ns - w->begin_stop;
		w->begin_stop = now.ns;
	}
	w->over = true;
	w->hurried = w->hurried || hurries;
}

static void take_lease(struct sim_supervisor *w, struct qd_mono begin_stop, struct qd_mono stopped_by)
{
	if (w->leased && begin_stop.ns <= w->begin_stop)
		return;
	w->begin_stop = begin_stop.ns;
	w->stopped_by = stopped_by.ns;
	w->leased = true;
	w->over = w->hurried = false;
}

bool supervisor_in_maintenance(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct sim_text *text = texts_applied(s, m);
	return text->kept[group] == m->node_id && text->maintenance_ends[group] == 0;
}

void supervisor_begin_group(struct sim *s, struct sim_machine *m, uint32_t group)
{
	const struct sim_groups *c = &s->c.groups;
	struct sim_instance *work = &m->supervisor.list[group];
	work->turn = work->forced_turn = work->token = work->harmless_by = work->offered = 0;
	work->overdue = work->overdue || work->armed; /* it was stuck, and is a leftover now */
	work->armed = false;
	definitions_begin(s, m, group);
	work->told = QD_GROUP_IS_COUNT;
	for (uint32_t k = 0; k < c->parts[group]; k++)
		work->parts[k] =
			(struct sim_part){.runs = work->parts[k].runs,
					  .remnant = work->parts[k].remnant || !work->lifecycle.wanted,
					  .suspended = work->parts[k].suspended,
					  .stuck = work->parts[k].stuck};
	const struct qd_mono now = {host_local(s, m)};
	if (supervisor_in_maintenance(s, m, group))
		qd_lifecycle_adopt(&work->lifecycle, s->room.rules[group], c->parts[group],
				   qd_rand_u64(&s->rand), now);
	else if (!blame_asks(s, m, group))
		qd_lifecycle_rest(&work->lifecycle, s->room.rules[group], c->parts[group]);
	else
		qd_lifecycle_init(&work->lifecycle, s->room.rules[group], c->parts[group],
				  qd_rand_u64(&s->rand), now);
	qd_lifecycle_tie(&work->lifecycle, constraints_ties(s, group));
	settle(s, m, group);
}

/* A new process of quorum-runner looks at everything first. */
static void begin(struct sim *s, struct sim_machine *m)
{
	struct sim_supervisor *w = &m->supervisor;
	w->on = true;
	w->alone = false;
	w->leased = false;
	for (uint32_t i = 0; i < s->c.groups.count; i++)
		supervisor_begin_group(s, m, i);
}

/* The runner of the next process gets the groups, or waits until they are stopped. */
static void relieve(struct sim *s, struct sim_machine *m)
{
	struct sim_supervisor *w = &m->supervisor;
	if (w->replaced_t != 0)
		return;
	if (w->awaits && (!adoption_is_awaited(s, m) || adoption_is_blocked(s, m))) {
		w->awaits = false;
		stop_all(s, m);
	}
	if (m->process && w->awaits)
		adoption_hand_over(s, m);
	else if (m->process && !supervisor_active(s, m))
		begin(s, m);
	for (uint32_t i = 0; i < s->c.groups.count && !w->alone; i++)
		adoption_deliver(s, m, &w->list[i].held);
}

void supervisor_process_starts(struct sim *s, struct sim_machine *m)
{
	if (s->c.groups.count == 0)
		return;
	if (m->supervisor.alone)
		relieve(s, m);
	else
		begin(s, m);
	plan(s, m);
}

void supervisor_process_ended(struct sim *s, struct sim_machine *m)
{
	if (s->c.groups.count == 0 || !m->supervisor.on)
		return;
	m->supervisor.awaits = m->supervisor.awaits || !m->supervisor.alone;
	m->supervisor.alone = true;
	if (m->node.cluster.lease.held)
		m->supervisor.right = m->node.cluster.lease;
	for (uint32_t i = 0; i < s->c.groups.count; i++)
		m->supervisor.list[i].held.kind = m->supervisor.list[i].queued.kind =
			m->supervisor.list[i].waiting.kind = QD_ACTION_NONE;
	relieve(s, m);
	plan(s, m);
}

void supervisor_power_off(struct sim *s, struct sim_machine *m)
{
	if (s->c.groups.count == 0)
		return;
	moves_note_death(s, m);
	m->supervisor = (struct sim_supervisor){.next_t = SIM_NEVER, .list = m->supervisor.list};
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		m->supervisor.list[i] = (struct sim_instance){0};
		note_online(s, m, i);
	}
}

void supervisor_replan(struct sim *s, struct sim_machine *m)
{
	if (s->c.groups.count > 0)
		plan(s, m);
}

uint32_t supervisor_group_of(const struct sim *s, uint32_t id)
{
	for (uint32_t i = 0; i < s->c.groups.count; i++)
		if (s->c.groups.ids[i] == id)
			return i;
	QD_UNREACHABLE("id of a group");
}

void supervisor_order(struct sim *s, struct sim_machine *m, const struct qd_action *a)
{
	struct sim_supervisor *w = &m->supervisor;
	if (w->alone && a->kind != QD_ACTION_LEASE)
		w->list[supervisor_group_of(s, a->u.run.group)].held = *a;
	if (w->alone || !w->on)
		return; /* the one before is still stopping */
	if (w->replaced_t != 0) {
		adoption_queue(s, m, a);
		return;
	}
	mind_lease(s, m);
	if (a->kind == QD_ACTION_LEASE) {
		w->epoch = a->u.group.epoch;
		adoption_check_lease(s, m);
		for (uint32_t i = 0; i < s->c.groups.count; i++)
			adoption_note_epoch(w, &w->list[i]);
		take_lease(w, a->u.group.begin_stop, a->u.group.stopped_by);
		plan(s, m);
		return;
	}
	const uint32_t group = supervisor_group_of(s, a->u.run.group);
	struct sim_instance *work = &w->list[group];
	const struct qd_mono now = {host_local(s, m)};
	work->waiting.kind = QD_ACTION_NONE;
	if (a->kind == QD_ACTION_RUN && !a->u.run.pause && definitions_differ(s, m, group)) {
		work->waiting = *a;
		plan(s, m);
		return;
	}
	work->turn = a->u.run.turn;
	if (a->kind == QD_ACTION_RUN) { /* quorum-runner would wait for a lease: nothing runs without one */
		take_lease(w, m->node.cluster.lease.begin_stop, m->node.cluster.lease.stopped_by);
		work->armed = work->armed || !a->u.run.pause || work->lifecycle.suspended;
		work->harmless_by = 0;
	}
	if (a->u.run.pause && a->kind == QD_ACTION_RUN) {
		qd_lifecycle_resume(&work->lifecycle, now);
	} else if (a->u.run.pause) {
		qd_lifecycle_suspend(&work->lifecycle, now);
	} else if (a->kind == QD_ACTION_RUN) {
		work->breaks = m->groups.lease.breaks;
		/* Else it runs on; where a clock stood, perhaps beside a later start. */
		const uint64_t token = s->c.groups.clock_stood ? work->token : s->c.groups.token[group];
		const uint64_t highest = s->c.groups.token[group];
		if (!work->lifecycle.wanted ||
		    (a->u.run.token != token && a->u.run.token != s->c.groups.token[group]))
			check_start(s, m, group, a->u.run.token);
		if (a->u.run.early) /* who is outside may still start it, all but its disk */
			s->c.groups.token[group] = highest;
		work->token_is_old = work->token_is_old && work->token == a->u.run.token;
		work->token = a->u.run.token;
		if (a->u.run.early)
			qd_lifecycle_recover(&work->lifecycle, now);
		else if (qd_lifecycle_is_unconfirmed(&work->lifecycle) && work->lifecycle.wanted &&
			 !work->lifecycle.given_up && !work->lifecycle.early)
			qd_lifecycle_confirm(&work->lifecycle, now);
		else
			qd_lifecycle_start(&work->lifecycle, now);
	} else {
		moves_check_stop(s, m, group);
		work->harmless_by = 0;
		(a->u.run.evict ? qd_lifecycle_evict : qd_lifecycle_stop)(&work->lifecycle, now);
	}
	settle(s, m, group);
	plan(s, m);
}

void supervisor_fail(struct sim *s, struct sim_machine *m)
{
	const uint32_t group = (uint32_t)sim_below(s, s->c.groups.count);
	struct sim_instance *w = &m->supervisor.list[group];
	const uint32_t part = (uint32_t)sim_below(s, s->c.groups.parts[group]);
	if (!m->supervisor.on || !w->parts[part].runs || w->parts[part].stuck ||
	    w->parts[part].busy != QD_DO_NONE)
		return;
	if (s->o.c.restart_orders && sim_chance(s, 192)) {
		qd_lifecycle_restart(&w->lifecycle, sim_below(s, UINT32_MAX),
				     (struct qd_mono){host_local(s, m)});
		settle(s, m, group);
	} else if (agents_crash(s, m, group, part)) {
		settle(s, m, group);
	}
	plan(s, m);
}

void supervisor_tick(struct sim *s, struct sim_machine *m)
{
	struct sim_supervisor *w = &m->supervisor;
	const uint64_t now = host_local(s, m);
	if (w->dog_t <= s->t || (w->gone && w->replaced_t <= s->t)) {
		host_crash(s, m, sim_between(s, 3, 15) * SIM_S);
		return;
	}
	if (w->replaced_t != 0)
		adoption_replace(s, m);
	mind_lease(s, m);
	blame_tick(s, m);
	data_paths_tick(s, m);
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		for (uint32_t k = 0; k < s->c.groups.parts[i]; k++) {
			if (w->list[i].parts[k].busy == QD_DO_NONE || w->list[i].parts[k].done_at > now)
				continue;
			agents_finish(s, m, i, k);
			settle(s, m, i);
		}
		suspension_check_harmless(s, m, i);
		qd_lifecycle_poll(&w->list[i].lifecycle, (struct qd_mono){now});
		settle(s, m, i);
		if (w->alone && !w->awaits &&
		    qd_lifecycle_group_state(&w->list[i].lifecycle) == QD_GROUP_IS_STUCK &&
		    !w->list[i].lifecycle.hurried) {
			qd_lifecycle_hurry(&w->list[i].lifecycle, (struct qd_mono){now});
			settle(s, m, i);
		}
	}
	if (w->alone)
		relieve(s, m);
	definitions_resume_starts(s, m);
	plan(s, m);
}

void supervisor_step(struct sim *s, struct sim_machine *m, const struct qd_event *ev)
{
	m->groups.stale = texts_are_stale(m);
	m->groups.drained = s->c.groups.drains ? qd_set_all() : 0;
	m->groups.hour = (uint32_t)(s->t / (30 * SIM_S) % 24);
	qd_groups_step(&m->groups, &m->node, ev, &s->out);
	s->c.groups.drained |= m->groups.drained & m->groups.lease.paused;
}

void supervisor_reported(struct sim *s, struct sim_machine *m, const struct sim_event *e)
{
	struct qd_event ev = {.kind = QD_EVENT_GROUP_IS};
	const uint32_t flags = e->index >> IS_BITS;
	const uint32_t group = flags >> FLAG_BITS;
	ev.u.group_is.group = s->c.groups.ids[group];
	ev.u.group_is.token = m->supervisor.list[group].token;
	ev.u.group_is.epoch = m->supervisor.list[group].offered;
	ev.u.group_is.definition = m->supervisor.list[group].told_definition;
	ev.u.group_is.pause = flags & PAUSE_MASK;
	ev.u.group_is.harmless = (flags & HARMLESS) != 0;
	ev.u.group_is.abandoned = (flags & ABANDONED) != 0;
	ev.u.group_is.evicted = (flags & EVICTED) != 0;
	ev.u.group_is.access = flags >> ACCESS_SHIFT & ACCESS_MASK;
	ev.u.group_is.is = e->index & ((1u << IS_BITS) - 1);
	ev.u.group_is.turn = e->gen & ((1u << TURN_BITS) - 1);
	const struct qd_group_slot *slot = qd_groups_find(&m->groups, ev.u.group_is.group);
	if (ev.u.group_is.is == QD_GROUP_IS_FAILED && slot != NULL && slot->ordered &&
	    slot->turn == ev.u.group_is.turn)
		moves_note_failed(s, m, group);
	host_step(s, m, &ev);
}

/* Its runner gets another table. */
void supervisor_configure(struct sim *s, struct sim_machine *m, const struct sim_text *old)
{
	struct sim_supervisor *w = &m->supervisor;
	const struct qd_mono now = {host_local(s, m)};
	if (!w->on || w->alone)
		return;
	if (w->replaced_t == 0)
		mind_lease(s, m);
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		qd_lifecycle_set_maintenance(&w->list[i].lifecycle, supervisor_in_maintenance(s, m, i), now);
		settle(s, m, i);
		if (!texts_has_group(s, texts_applied(s, m), i) || definitions_differ(s, m, i))
			qd_lifecycle_stop(&w->list[i].lifecycle, now);
		else if (!texts_has_group(s, old, i))
			w->list[i].told = QD_GROUP_IS_COUNT; /* said anew */
		settle(s, m, i);
	}
	definitions_resume_starts(s, m);
	plan(s, m);
}
