/* SPDX-License-Identifier: Apache-2.0 */
/* Groups at work on a machine: agents that take their time, fail, hang, and leave things running; and what must hold of
 * the groups of all machines (docs/GROUPS.md). */
#include "sim/sim.h"

#include <inttypes.h>
#include <string.h>

enum {
	KILLING_PART = 3, /* of the time to stop is left when everything is killed */
	IS_BITS = 4,
	TURN_BITS = 20, /* of an event's `gen`: the turn; the life of the process above it */
};

/* ------------------------------------------------ invariants */

bool works_run(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	for (uint32_t i = 0; i < s->c.groups.parts[group]; i++)
		if (m->works.list[group].parts[i].runs)
			return m->powered;
	return false;
}

/* But for what is in maintenance. */
static bool works_active(const struct sim *s, const struct sim_machine *m)
{
	for (uint32_t i = 0; i < s->c.groups.count; i++)
		if (works_run(s, m, i) && !m->works.list[i].ladder.kept)
			return true;
	return false;
}

bool works_are_over(const struct sim *s, const struct sim_machine *m)
{
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		const enum qd_group_is is = qd_ladder_is(&m->works.list[i].ladder);
		if (is != QD_GROUP_IS_OFFLINE && is != QD_GROUP_IS_FAILED && !m->works.list[i].ladder.kept)
			return false;
	}
	return m->works.on && m->works.said_t < s->t;
}

/* G2: beside an earlier start runs only what is behind the disk that has fenced that one. */
static bool has_fenced(const struct sim *s, const struct sim_machine *m, const struct sim_machine *old,
		       uint32_t group)
{
	const struct sim_work *w = &m->works.list[group];
	for (uint32_t i = 0; i < s->c.groups.parts[group]; i++)
		if (w->parts[i].runs && s->room.rules[group][i].behind == 0)
			return false;
	return w->fence > old->works.list[group].fence;
}

/* G1: never on two machines. */
static void check_one(struct sim *s, const struct sim_machine *m, uint32_t group)
{
	for (uint32_t i = 0; i < s->o.machines && !s->failed; i++) {
		const struct sim_machine *other = &s->machines[i];
		if (other == m || !works_run(s, other, group) || has_fenced(s, m, other, group) ||
		    has_fenced(s, other, m, group))
			continue;
		if (check_clock_lied(s, other) || check_clock_lied(s, m))
			s->cover->overlaps_excluded++;
		else
			sim_fail(s,
				 "G1: group %" PRIu32 " runs on machines %u (token %" PRIu64
				 ") and %u (token %" PRIu64 ")",
				 group, other->index, other->works.list[group].token, m->index,
				 m->works.list[group].token);
	}
}

static void note_online(struct sim *s, const struct sim_machine *m, uint32_t group)
{
	struct sim_groups *c = &s->c.groups;
	relations_note(s, group);
	const enum qd_group_is is = qd_ladder_is(&m->works.list[group].ladder);
	const bool online =
		m->powered && m->works.on && (is == QD_GROUP_IS_ONLINE || is == QD_GROUP_IS_PARTIAL);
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
	const struct sim_start start = {s->t, m->node.cluster.config.incarnation, m->groups.right.epoch,
					m->index, m->life};
	/* To the others a restart in place: the node is back with an old store under the very incarnation that it had; or the
	 * group came out of maintenance between two leases. */
	const bool in_place = token == c->token[group] && start.machine == last->machine &&
			      start.incarnation == last->incarnation &&
			      (start.life != last->life || c->reasons[group].changed);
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

/* ------------------------------------------------ agents */

static void set_runs(struct sim *s, struct sim_machine *m, uint32_t group, uint32_t part, bool now_runs)
{
	struct sim_part *p = &m->works.list[group].parts[part];
	if (p->runs == now_runs)
		return;
	p->runs = now_runs;
	if (now_runs) {
		if (part == 0)
			m->works.list[group].fence = m->works.list[group].token;
		check_one(s, m, group);
		relations_check(s, m, group);
	}
}

static uint64_t time_of(struct sim *s, enum qd_resource_do what)
{
	if (what == QD_DO_START)
		return sim_between(s, 20, 600) * SIM_MS;
	return what == QD_DO_STOP ? sim_between(s, 10, 300) * SIM_MS : sim_between(s, 1, 30) * SIM_MS;
}

static void ask_agent(struct sim *s, struct sim_machine *m, uint32_t group, const struct qd_resource_ask *ask)
{
	struct sim_part *p = &m->works.list[group].parts[ask->resource];
	const uint64_t now = host_local(s, m);
	if (ask->what == QD_DO_CANCEL) {
		p->done_at = now + sim_between(s, 1, 20) * SIM_MS;
		return;
	}
	if (ask->what == QD_DO_END) {
		if (!p->stuck && p->runs && fault_on(s, SIM_FAULT_STOP_HANGS) && sim_chance(s, 16)) {
			fault_count(s, SIM_FAULT_STOP_HANGS, m->index, group);
			p->stuck = true;
		}
		if (!p->stuck)
			set_runs(s, m, group, ask->resource, false);
		if (p->busy != QD_DO_NONE)
			p->done_at = now + sim_between(s, 1, 20) * SIM_MS;
		p->fails = true;
		return;
	}
	p->busy = ask->what;
	p->fails = p->waits = p->lies = false;
	p->done_at = now + time_of(s, ask->what);
	if (ask->what == QD_DO_START) {
		if (now < p->again_at)
			sim_fail(s, "G11: machine %u starts group %" PRIu32 " again too soon", m->index,
				 group);
		set_runs(s, m, group, ask->resource, true); /* some of it, from its first moment on */
		if (fault_on(s, SIM_FAULT_START_WAITS) && sim_chance(s, 64)) {
			fault_count(s, SIM_FAULT_START_WAITS, m->index, group);
			p->waits = true;
		} else if (fault_on(s, SIM_FAULT_START_FAILS) && sim_chance(s, 24)) {
			fault_count(s, SIM_FAULT_START_FAILS, m->index, group);
			p->fails = true;
			p->done_at = sim_chance(s, 64) ? SIM_NEVER : p->done_at;
		}
	} else if (ask->what == QD_DO_STOP && fault_on(s, SIM_FAULT_STOP_FAILS) && sim_chance(s, 24)) {
		fault_count(s, SIM_FAULT_STOP_FAILS, m->index, group);
		p->lies = sim_chance(s, 128);
		p->fails = true;
		p->done_at = sim_chance(s, 64) ? SIM_NEVER : p->done_at;
	}
}

static void report(struct sim *s, struct sim_machine *m, uint32_t group)
{
	struct sim_work *w = &m->works.list[group];
	const enum qd_group_is is = qd_ladder_is(&w->ladder);
	note_online(s, m, group);
	if (is == w->told && w->turn == w->told_turn)
		return;
	w->told = is;
	w->told_turn = w->turn;
	sim_log_add(s, SIM_LOG_WORK, m->index, group, (uint64_t)is, w->token, w->turn);
	if (!m->process || m->works.alone)
		return;
	const uint64_t at = s->t + sim_between(s, 50, 1500) * 1000;
	m->works.said_t = at > m->works.said_t ? at : m->works.said_t + 1;
	sim_push(s, m->works.said_t, SIM_EV_GROUP_IS, m->index, group << IS_BITS | (uint32_t)is,
		 m->life << TURN_BITS | (uint32_t)w->turn);
}

/* What the ladder asks is begun; some answers come at once. */
static void settle(struct sim *s, struct sim_machine *m, uint32_t group)
{
	struct sim_work *w = &m->works.list[group];
	for (uint32_t i = 0; i < w->ladder.ask_count; i++)
		ask_agent(s, m, group, &w->ladder.asks[i]);
	w->ladder.ask_count = 0;
	report(s, m, group);
}

static enum qd_resource_did answer_of(struct sim_part *p)
{
	if (p->busy == QD_DO_CHECK)
		return p->runs ? QD_DID_GOOD : QD_DID_STOPPED;
	if (p->busy == QD_DO_LOOK)
		return p->runs ? QD_DID_GOOD : QD_DID_BAD;
	return p->fails && !p->lies ? QD_DID_BAD : p->waits ? QD_DID_WAITS : QD_DID_GOOD;
}

static void finish(struct sim *s, struct sim_machine *m, uint32_t group, uint32_t part)
{
	struct sim_work *w = &m->works.list[group];
	struct sim_part *p = &w->parts[part];
	if (p->busy == QD_DO_STOP && !p->fails && !p->stuck)
		set_runs(s, m, group, part, false);
	const enum qd_resource_did did = answer_of(p);
	const struct qd_resource *r = &w->ladder.resources[part];
	const bool starts = r->state == QD_RESOURCE_STARTING;
	const bool up = starts || r->state == QD_RESOURCE_ONLINE;
	const bool fatal = starts && did == QD_DID_BAD && s->t / SIM_MS % 2 == 0;
	const struct qd_mishap mishap = {starts ? QD_CAUSE_START : QD_CAUSE_MONITOR,
					 fatal ? SIM_FATAL_STATUS : 0};
	p->busy = QD_DO_NONE;
	p->done_at = SIM_NEVER;
	qd_ladder_done(&w->ladder, part, did, mishap, (struct qd_mono){host_local(s, m)});
	if (up && r->waits)
		p->again_at = host_local(s, m) + QD_WAIT_MS * SIM_MS;
	if (fatal && s->room.rules[group][part].on_failure.statuses[0] != 0 && !w->ladder.given_up)
		sim_fail(s, "G7: machine %u keeps group %" PRIu32 " after a status whose rule is move",
			 m->index, group);
	settle(s, m, group);
}

/* ------------------------------------------------ the runner */

/* Something runs, or a start waits and is tried again: the lease counts for both. */
static bool is_armed(const struct sim *s, const struct sim_machine *m)
{
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		const struct qd_ladder *l = &m->works.list[i].ladder;
		if (l->wanted && !l->given_up && !l->kept)
			return m->works.leased;
	}
	return m->works.leased && works_active(s, m);
}

static void plan(struct sim *s, struct sim_machine *m)
{
	struct sim_works *w = &m->works;
	uint64_t at = SIM_NEVER; /* local */
	w->next_t = w->dog_t = SIM_NEVER;
	s->c.groups.clock_stood = s->c.groups.clock_stood || m->frozen;
	if (!w->on || !m->powered || m->frozen)
		return;
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		const uint64_t due = qd_ladder_deadline(&w->list[i].ladder).ns;
		at = due < at ? due : at;
		for (uint32_t k = 0; k < s->c.groups.parts[i]; k++)
			if (w->list[i].parts[k].busy != QD_DO_NONE && w->list[i].parts[k].done_at < at)
				at = w->list[i].parts[k].done_at;
	}
	if (is_armed(s, m)) {
		const uint64_t now = host_local(s, m);
		const uint64_t kill = w->stopped_by - (w->stopped_by - w->begin_stop) / KILLING_PART;
		const uint64_t next = now < w->begin_stop ? w->begin_stop : now < kill ? kill : w->stopped_by;
		at = next < at ? next : at;
		w->dog_t = host_global(s, m, w->stopped_by);
	}
	w->next_t = host_global(s, m, at);
	if (w->next_t < m->halted_until)
		w->next_t = m->halted_until;
	if (w->next_t < s->t)
		w->next_t = s->t;
	if (w->dog_t < w->next_t)
		w->next_t = w->dog_t;
}

/* G14: no forced stop keeps its own time beyond the lease's. */
static void check_hurry(struct sim *s, const struct qd_ladder *l, struct qd_mono now)
{
	const struct qd_mono latest = qd_mono_add(now, qd_span_ms(QD_KILLING_MS));
	for (uint32_t i = 0; l->hurried && !l->kept && i < l->count; i++)
		if (l->resources[i].state == QD_RESOURCE_STOPPING &&
		    qd_mono_before(latest, l->resources[i].stop_by))
			sim_fail(s, "G14: resource %" PRIu32 " takes its time to stop when there is none", i);
}

static void stop_all(struct sim *s, struct sim_machine *m, bool hurry)
{
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		struct qd_ladder *l = &m->works.list[i].ladder;
		const struct qd_mono now = {host_local(s, m)};
		if (hurry)
			qd_ladder_hurry(l, now);
		else
			qd_ladder_stop(l, now);
		check_hurry(s, l, now);
		settle(s, m, i);
	}
}

static bool is_kept(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct qd_table *t = (const struct qd_table *)(const void *)s->room.table[m->works.variant];
	const struct qd_table_group *g = &qd_table_groups(t)[group];
	return group < t->group_count && g->kept == m->node_id && g->kept_ends == 0;
}

/* A new process of quorum-runner looks at everything first. */
static void begin(struct sim *s, struct sim_machine *m)
{
	struct sim_works *w = &m->works;
	const struct sim_groups *c = &s->c.groups;
	w->on = true;
	w->alone = false;
	w->leased = false;
	for (uint32_t i = 0; i < c->count; i++) {
		struct sim_work *work = &w->list[i];
		work->turn = work->token = 0;
		work->told = QD_GROUP_IS_COUNT;
		for (uint32_t k = 0; k < c->parts[i]; k++)
			work->parts[k] =
				(struct sim_part){.runs = work->parts[k].runs, .stuck = work->parts[k].stuck};
		const struct qd_mono now = {host_local(s, m)};
		if (is_kept(s, m, i))
			qd_ladder_adopt(&work->ladder, s->room.rules[i], c->parts[i], qd_rand_u64(&s->rand),
					now);
		else if (i < c->instances && i + 1 != m->node_id)
			qd_ladder_rest(&work->ladder, s->room.rules[i], c->parts[i]);
		else
			qd_ladder_init(&work->ladder, s->room.rules[i], c->parts[i], qd_rand_u64(&s->rand),
				       now);
		qd_ladder_use(&work->ladder, relations_is_used(s, i));
		settle(s, m, i);
	}
}

void works_process_starts(struct sim *s, struct sim_machine *m)
{
	if (s->c.groups.count == 0)
		return;
	if (!m->works.alone || !works_active(s, m))
		begin(s, m);
	plan(s, m);
}

void works_process_ended(struct sim *s, struct sim_machine *m)
{
	if (s->c.groups.count == 0 || !m->works.on)
		return;
	m->works.alone = true;
	stop_all(s, m, false);
	plan(s, m);
}

void works_power_off(struct sim *s, struct sim_machine *m)
{
	if (s->c.groups.count == 0)
		return;
	m->works = (struct sim_works){.next_t = SIM_NEVER, .list = m->works.list};
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		m->works.list[i] = (struct sim_work){0};
		note_online(s, m, i);
	}
}

void works_replan(struct sim *s, struct sim_machine *m)
{
	if (s->c.groups.count > 0)
		plan(s, m);
}

static uint32_t group_of(const struct sim *s, uint32_t id)
{
	for (uint32_t i = 0; i < s->c.groups.count; i++)
		if (s->c.groups.ids[i] == id)
			return i;
	QD_UNREACHABLE("id of a group");
}

void works_order(struct sim *s, struct sim_machine *m, const struct qd_action *a)
{
	struct sim_works *w = &m->works;
	if (w->alone || !w->on)
		return; /* the one before is still stopping: the core sees that nothing begins */
	if (a->kind == QD_ACTION_LEASE) {
		if (!w->leased || a->u.group.begin_stop.ns > w->begin_stop) {
			w->begin_stop = a->u.group.begin_stop.ns;
			w->stopped_by = a->u.group.stopped_by.ns;
			w->leased = true;
		}
		plan(s, m);
		return;
	}
	const uint32_t group = group_of(s, a->u.run.group);
	struct sim_work *work = &w->list[group];
	const struct qd_mono now = {host_local(s, m)};
	work->turn = a->u.run.turn;
	if (a->kind == QD_ACTION_RUN) {
		/* Else it runs on; where a clock stood, perhaps beside a later start. */
		const uint64_t token = s->c.groups.clock_stood ? work->token : s->c.groups.token[group];
		const uint64_t highest = s->c.groups.token[group];
		if (!work->ladder.wanted ||
		    (a->u.run.token != token && a->u.run.token != s->c.groups.token[group]))
			check_start(s, m, group, a->u.run.token);
		if (a->u.run.early) /* who is outside may still start it, all but its disk */
			s->c.groups.token[group] = highest;
		if (!w->leased) { /* quorum-runner would wait for it: nothing runs without one */
			w->begin_stop = m->node.cluster.right.begin_stop.ns;
			w->stopped_by = m->node.cluster.right.stopped_by.ns;
			w->leased = true;
		}
		work->token = a->u.run.token;
		if (a->u.run.early)
			qd_ladder_recover(&work->ladder, now);
		else
			qd_ladder_start(&work->ladder, now);
	} else {
		moves_check_stop(s, m, group);
		qd_ladder_stop(&work->ladder, now);
	}
	settle(s, m, group);
	plan(s, m);
}

void works_fail(struct sim *s, struct sim_machine *m)
{
	const uint32_t group = (uint32_t)sim_below(s, s->c.groups.count);
	struct sim_work *w = &m->works.list[group];
	const uint32_t part = (uint32_t)sim_below(s, s->c.groups.parts[group]);
	if (!m->works.on || !w->parts[part].runs || w->parts[part].stuck || w->parts[part].busy != QD_DO_NONE)
		return;
	set_runs(s, m, group, part, false);
	if (sim_chance(s, 128)) { /* else a check finds it */
		qd_ladder_ended(&w->ladder, part, (struct qd_mono){host_local(s, m)});
		settle(s, m, group);
	}
	plan(s, m);
}

void works_tick(struct sim *s, struct sim_machine *m)
{
	struct sim_works *w = &m->works;
	const uint64_t now = host_local(s, m);
	const bool armed = is_armed(s, m);
	if (w->dog_t <= s->t) {
		host_crash(s, m, sim_between(s, 3, 15) * SIM_S);
		return;
	}
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		for (uint32_t k = 0; k < s->c.groups.parts[i]; k++)
			if (w->list[i].parts[k].busy != QD_DO_NONE && w->list[i].parts[k].done_at <= now)
				finish(s, m, i, k);
		qd_ladder_look(&w->list[i].ladder, (struct qd_mono){now});
		settle(s, m, i);
	}
	if (armed && now >= w->begin_stop)
		stop_all(s, m, now >= w->stopped_by - (w->stopped_by - w->begin_stop) / KILLING_PART);
	if (w->alone && m->process && !works_active(s, m))
		begin(s, m); /* the next process' runner has waited for this one */
	plan(s, m);
}

void works_step(struct sim *s, struct sim_machine *m, const struct qd_event *ev)
{
	if (s->healed && s->t >= s->c.groups.maintain_t) {
		s->c.groups.maintain_t = s->t + 300 * SIM_MS;
		maintain_end(s);
	}
	m->groups.stale = m->works.version != s->c.groups.version || wanted_behind(s, m);
	m->groups.drained = s->c.groups.drains ? qd_set_all() : 0;
	m->groups.hour = (uint32_t)(s->t / (30 * SIM_S) % 24);
	qd_groups_step(&m->groups, &m->node, ev, &s->out);
	s->c.groups.drained |= m->groups.drained & m->groups.right.paused;
	wanted_check_said(s, m);
}

void works_said(struct sim *s, struct sim_machine *m, const struct sim_event *e)
{
	struct qd_event ev = {.kind = QD_EVENT_GROUP_IS};
	ev.u.group_is.group = s->c.groups.ids[e->index >> IS_BITS];
	ev.u.group_is.is = e->index & ((1u << IS_BITS) - 1);
	ev.u.group_is.turn = e->gen & ((1u << TURN_BITS) - 1);
	const struct qd_group_slot *slot = qd_groups_find(&m->groups, ev.u.group_is.group);
	if (ev.u.group_is.is == QD_GROUP_IS_FAILED && slot != NULL && slot->ordered &&
	    slot->turn == ev.u.group_is.turn)
		moves_note_failed(s, m, e->index >> IS_BITS);
	host_step(s, m, &ev);
}

/* It has another configuration. */
void works_configure(struct sim *s, struct sim_machine *m)
{
	struct sim_works *w = &m->works;
	const struct sim_groups *c = &s->c.groups;
	const uint32_t last = c->count - 1;
	const bool changes = w->variant != c->variant;
	if (!m->process || (w->version == c->version && !wanted_behind(s, m)))
		return;
	wanted_configure(s, m);
	for (uint32_t i = 0; i < c->count && w->on && !w->alone; i++) {
		qd_ladder_keep(&w->list[i].ladder, is_kept(s, m, i), (struct qd_mono){host_local(s, m)});
		settle(s, m, i);
	}
	if (changes && w->on && !w->alone && c->variant == 1)
		qd_ladder_stop(&w->list[last].ladder, (struct qd_mono){host_local(s, m)});
	else if (changes && w->on && !w->alone)
		w->list[last].told = QD_GROUP_IS_COUNT; /* said anew */
	settle(s, m, last);
	plan(s, m);
	struct qd_event ev = {.kind = QD_EVENT_TIMEOUT};
	host_step(s, m, &ev);
}
