/* SPDX-License-Identifier: Apache-2.0 */
/* The groups of one simulated machine: between its quorumd, its runners and its processes, as
 * src/daemon/shell_groups.c connects them. */
#include "sim/sim.h"

#include <inttypes.h>
#include <string.h>

enum { RUNNER_STARTS_MAX_MS = 60 };

uint32_t supervisor_group_of(const struct sim *s, uint32_t id)
{
	for (uint32_t i = 0; i < s->c.groups.count; i++)
		if (s->c.groups.ids[i] == id)
			return i;
	QD_UNREACHABLE("id of a group");
}

/* Half a minute each. */
uint32_t supervisor_hour(uint64_t t)
{
	return (uint32_t)(t / (30 * SIM_S) % 24);
}

struct qd_machine *supervisor_awake_holder(const struct sim_machine *m)
{
	struct qd_machine *holder = m->supervisor.holder;
	return holder != NULL && !holder->is_replaced && holder->supervisor.has_lock ? holder : NULL;
}

bool supervisor_is_over(const struct sim_machine *m)
{
	const struct qd_machine *runner = m->supervisor.own;
	if (runner == NULL || !runner->supervisor.has_swept || m->supervisor.report_count > 0 ||
	    runner->order_count > 0 || runner->is_replaced)
		return false;
	for (uint32_t i = 0; i < runner->supervisor.count; i++) {
		const struct qd_instance *instance = runner->supervisor.list[i];
		if (instance->report_is_due || instance->order.kind != QD_GROUP_ORDER_NONE ||
		    (!qd_instance_is_down(instance) && !qd_instance_in_maintenance(instance)))
			return false;
	}
	return true;
}

/* ------------------------------------------------ what the checks remember of a runner */

static bool is_online(const struct qd_instance *instance)
{
	const enum qd_group_is is = instance != NULL ? qd_instance_state(instance) : QD_GROUP_IS_OFFLINE;
	return (is == QD_GROUP_IS_ONLINE || is == QD_GROUP_IS_PARTIAL) && !instance->lifecycle.suspended;
}

static void note_online(struct sim *s, const struct sim_machine *m, uint32_t group, bool online)
{
	struct sim_groups *c = &s->c.groups;
	constraints_note(s, group);
	if (online && (c->machine[group] != m->index || c->online_t[group] == SIM_NEVER)) {
		c->moves += c->machine[group] != m->index ? 1 : 0;
		c->machine[group] = m->index;
		c->online_t[group] = s->t;
	} else if (!online && c->machine[group] == m->index) {
		c->online_t[group] = SIM_NEVER;
		/* Where a clock has stood it may be online on another machine, whose runner has nothing new to show. */
		for (uint32_t i = 0; i < s->o.machines && c->clock_stood; i++)
			if (i != m->index && s->machines[i].powered &&
			    is_online(supervisor_instance(s, &s->machines[i], group))) {
				c->machine[group] = i;
				c->online_t[group] = s->t;
			}
	}
}

static void observe_resource(struct sim *s, struct sim_machine *m, const struct qd_instance *instance,
			     uint32_t i)
{
	const struct qd_resource *resource = &instance->lifecycle.resources[i];
	struct sim_scope *scope = &m->supervisor.list[instance->group->line].scopes[i];
	if (scope->state == resource->state && scope->busy == resource->busy)
		return;
	if (scope->busy == QD_DO_RESUME && resource->broken && qd_instance_is_disk(instance, i) &&
	    once_is_superseded(s, m, instance->group->line, i))
		sim_fail(s, "G18: machine %u blames group %" PRIu32 " for a takeover of its disk", m->index,
			 instance->group->line);
	if (resource->state == QD_RESOURCE_ONLINE) /* also by a probe: its start waits no more */
		scope->waits_in = 0;
	scope->was_started =
		scope->was_started || resource->state == QD_RESOURCE_ONLINE ||
		(scope->state == QD_RESOURCE_STARTING && resource->state != QD_RESOURCE_STARTING);
	scope->state = resource->state;
	scope->busy = resource->busy;
	scope->was_armed = instance->armed;
	if (resource->busy == QD_DO_START && resource->state == QD_RESOURCE_STARTING)
		scope->unexecuted_in = 0;
	sim_log_add(s, SIM_LOG_RESOURCE, m->index, instance->group->line, i, resource->state, resource->busy);
}

static void observe(struct sim *s, struct sim_machine *m, const struct qd_instance *instance)
{
	const uint32_t group = instance->group->line;
	const struct qd_lifecycle *lifecycle = &instance->lifecycle;
	struct sim_copy *copy = &m->supervisor.list[group];
	const enum qd_group_is is = qd_instance_state(instance);
	const bool online = is_online(instance);
	const bool meant = lifecycle->wanted && !lifecycle->given_up && !lifecycle->suspended;
	/* A maintenance wakes nothing up. */
	copy->is_meant = meant && (copy->is_meant || !instance->is_unclaimed);
	/* An earlier runner has given up on it. */
	const bool is_leftover = copy->is_armed && !instance->armed && !instance->is_unclaimed;
	copy->is_overdue = (copy->is_overdue || is_leftover) && !instance->report.harmless;
	copy->is_challenged = copy->is_challenged && !instance->report.harmless;
	copy->is_armed = instance->armed;
	copy->is_inherited = copy->is_inherited && is != QD_GROUP_IS_STUCK; /* it has missed the old lease */
	copy->stuck_by = instance->report.harmless ? 0 : copy->stuck_by;
	for (uint32_t i = 0; i < lifecycle->count; i++)
		observe_resource(s, m, instance, i);
	note_online(s, m, group, online);
	if (is == QD_GROUP_IS_FAILED)
		s->c.groups.failed_t[group] = s->t;
	if (online)
		spared_note_online(s, m, instance);
	suspension_check_hurry(s, instance);
	definitions_observe(m, instance);
}

void supervisor_observe(const struct qd_machine *runner)
{
	const struct qd_supervisor *supervisor = &runner->supervisor;
	struct sim_machine *m = runner->host;
	bool armed = false;
	for (uint32_t i = 0; i < supervisor->count; i++) {
		const struct qd_instance *instance = supervisor->list[i];
		armed = armed || instance->armed;
		if (!instance->is_saved && qd_instance_has_begun(instance))
			observe(runner->sim, m, instance);
	}
	if (supervisor->lease_phase != QD_LEASE_RUNS) /* no other check begins then */
		m->supervisor.blame.changes++;
	m->supervisor.epoch = supervisor->epoch;
	m->supervisor.begin_stop = supervisor->lease.begin_stop.ns;
	m->supervisor.overdue_at = armed ? supervisor->lease.stopped_by.ns : SIM_NEVER;
}

/* ------------------------------------------------ time */

static struct qd_machine *runner_at(struct sim *s, const struct sim_machine *m, uint32_t i)
{
	return &s->room.runners[m->index][i];
}

static uint64_t earlier(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

static uint64_t reset_t(const struct sim *s, const struct sim_machine *m)
{
	const uint64_t watchdog_t =
		suspension_has_watchdog(s, m) ? host_global(s, m, m->supervisor.overdue_at) : SIM_NEVER;
	return m->supervisor.reset_t != 0 ? earlier(watchdog_t, m->supervisor.reset_t) : watchdog_t;
}

void supervisor_replan(struct sim *s, struct sim_machine *m)
{
	m->supervisor.next_t = SIM_NEVER;
	s->c.groups.clock_stood = s->c.groups.clock_stood || m->frozen;
	if (s->c.groups.count == 0 || !m->powered || m->frozen)
		return;
	const uint64_t at = earlier(earlier(processes_deadline(m), suspension_deadline(s, m)),
				    earlier(blame_deadline(s, m), data_paths_deadline(s, m)));
	uint64_t t = host_global(s, m, at);
	for (uint32_t i = 0; i < SIM_RUNNERS_MAX; i++)
		if (runner_at(s, m, i)->number != 0)
			t = earlier(t, runners_due_t(runner_at(s, m, i)));
	t = earlier(t > m->halted_until ? t : m->halted_until, reset_t(s, m));
	m->supervisor.next_t = t > s->t ? t : s->t;
}

void supervisor_tick(struct sim *s, struct sim_machine *m)
{
	bool resets = reset_t(s, m) <= s->t;
	if (!resets) {
		suspension_tick(s, m);
		processes_advance(s, m);
		blame_tick(s, m);
		data_paths_tick(s, m);
	}
	for (uint32_t i = 0; i < SIM_RUNNERS_MAX && !resets; i++) {
		struct qd_machine *runner = runner_at(s, m, i);
		if (runner->number == 0 || runners_due_t(runner) > s->t)
			continue;
		runners_turn(runner);
		resets = runner->reset_is_due;
	}
	if (resets)
		host_crash(s, m, sim_between(s, 3, 15) * SIM_S);
	else
		supervisor_replan(s, m);
}

/* ------------------------------------------------ the lives of quorumd and of the machine */

static void send(struct sim *s, struct sim_machine *m, const struct sim_order *order)
{
	struct qd_machine *runner = m->supervisor.own;
	if (runner == NULL)
		return;
	runners_send(runner, order);
	const uint64_t t = runner->turn_t > runner->wakes_t ? runner->turn_t : runner->wakes_t;
	m->supervisor.next_t = earlier(m->supervisor.next_t, t > s->t ? t : s->t);
}

void supervisor_send_table(struct sim *s, struct sim_machine *m, const struct qd_table *table)
{
	if (m->supervisor.own != NULL)
		send(s, m,
		     &(struct sim_order){.kind = SIM_ORDER_TABLE, .table = notes_new_definition(m, table)});
}

void supervisor_process_starts(struct sim *s, struct sim_machine *m)
{
	struct qd_machine *runner = runner_at(s, m, m->supervisor.holder == runner_at(s, m, 0) ? 1 : 0);
	if (m->supervisor.reset_t != 0)
		return;
	if (runner->number != 0) /* its quorumd has ended before it had the lock */
		runners_end(runner);
	runners_init(runner, s, m);
	runner->wakes_t = s->t + sim_between(s, 2, RUNNER_STARTS_MAX_MS) * SIM_MS;
	m->supervisor.own = runner;
	supervisor_replan(s, m);
}

void supervisor_process_ended(struct sim *s, struct sim_machine *m)
{
	if (s->c.groups.count == 0)
		return;
	if (m->node.cluster.lease.held)
		m->supervisor.right = m->node.cluster.lease;
	send(s, m, &(struct sim_order){.kind = SIM_ORDER_END});
	m->supervisor.own = NULL;
	m->supervisor.report_count = 0;
	m->supervisor.restarted_t = s->t;
}

void supervisor_power_off(struct sim *s, struct sim_machine *m)
{
	if (s->c.groups.count == 0)
		return;
	moves_note_death(s, m);
	for (uint32_t i = 0; i < SIM_RUNNERS_MAX; i++)
		if (runner_at(s, m, i)->number != 0)
			runners_end(runner_at(s, m, i));
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		qd_definition_drop(m->supervisor.list[i].noted);
		if (m->supervisor.list[i].is_whole)
			spared_note_loss(s, m, i);
		note_online(s, m, i, false);
	}
	supervisor_clear(s, m);
}

void supervisor_clear(struct sim *s, struct sim_machine *m)
{
	memset(&m->supervisor, 0, offsetof(struct sim_supervisor, was_started));
	m->supervisor.next_t = m->supervisor.overdue_at = SIM_NEVER;
	m->supervisor.list = s->room.copies[m->index];
	m->supervisor.tasks = s->room.tasks[m->index];
	memset(m->supervisor.list, 0, s->c.groups.count * sizeof m->supervisor.list[0]);
	for (uint32_t i = 0; i < SIM_RUNNERS_MAX; i++)
		runner_at(s, m, i)->number = 0;
}

/* ------------------------------------------------ orders and reports */

void supervisor_order(struct sim *s, struct sim_machine *m, const struct qd_action *a)
{
	if (a->kind == QD_ACTION_LEASE) {
		adoption_check_lease(s, m);
		send(s, m,
		     &(struct sim_order){.kind = SIM_ORDER_LEASE,
					 .lease = {a->u.group.begin_stop, a->u.group.stopped_by},
					 .relief = a->u.group.relief,
					 .epoch = a->u.group.epoch});
		return;
	}
	const uint32_t group = supervisor_group_of(s, a->u.run.group);
	const struct qd_group_order order = qd_group_order_of(a);
	sim_log_add(s, SIM_LOG_ORDER, m->index, group, order.kind, order.token, order.turn);
	if (a->kind == QD_ACTION_RUN && !a->u.run.pause) {
		once_check_order(s, m, group, &order);
		strays_draw(s, group);
	} else if (a->kind == QD_ACTION_RUN) {
		once_note_resumption(s, m, group, order.token);
	} else if (a->kind == QD_ACTION_HALT && !a->u.run.pause) {
		suspension_check_halt(s, m, group);
		constraints_check_halt(s, m, group);
		moves_trap(s, m, group);
	}
	if (a->kind == QD_ACTION_RUN)
		m->supervisor.list[group].breaks = m->groups.lease.breaks;
	m->supervisor.list[group].life = m->life;
	send(s, m, &(struct sim_order){.kind = SIM_ORDER_GROUP, .group = group, .to_group = order});
}

void supervisor_fail(struct sim *s, struct sim_machine *m)
{
	const uint32_t group = (uint32_t)sim_below(s, s->c.groups.count);
	const uint32_t part = (uint32_t)sim_below(s, s->c.groups.parts[group]);
	const struct qd_instance *instance = m->powered ? supervisor_instance(s, m, group) : NULL;
	uint64_t until = 0;
	if (instance != NULL && s->o.c.restart_orders && host_runs(s, m, &until) && sim_chance(s, 192)) {
		spared_note_order(s, group);
		suspension_note_crash(s, m, group);
		send(s, m,
		     &(struct sim_order){
			     .kind = SIM_ORDER_RESTART,
			     .group = group,
			     .resource_id = sim_chance(s, 64) ? 0 : qd_instance_resource_id(instance, part)});
	} else if (m->powered && processes_crash(s, m, group, part)) {
		spared_note_crash(s, m, group);
		supervisor_replan(s, m);
	}
}

void supervisor_step(struct sim *s, struct sim_machine *m, const struct qd_event *ev)
{
	const bool retired = m->node.retires;
	m->groups.stale = texts_are_stale(m);
	m->groups.drained = s->c.groups.drains ? qd_set_all() : 0;
	m->groups.hour = supervisor_hour(s->t);
	qd_groups_step(&m->groups, &m->node, ev, &s->out);
	if (retired && !m->node.retires)
		texts_send_table(s, m);
	spared_note_step(s, m);
	suspension_note_step(s, m);
	blame_note_step(s, m);
	strays_note_step(s, m);
	constraints_note_step(s, m);
}

bool supervisor_report(struct qd_machine *runner, const struct qd_instance *instance)
{
	struct sim *s = runner->sim;
	struct sim_machine *m = runner->host;
	struct sim_supervisor *supervisor = &m->supervisor;
	const bool is_heard = runner == supervisor->own;
	if (is_heard && supervisor->report_count == SIM_REPORTS_MAX)
		return false;
	sim_log_add(s, SIM_LOG_WORK, m->index, supervisor_group_of(s, instance->report.id),
		    instance->report.is, instance->token, instance->turn);
	once_check_report(s, m, instance);
	links_check_report(s, m, instance);
	for (uint32_t i = 0; instance->age == QD_INSTANCE_REMOVED && i < instance->lifecycle.count; i++)
		supervisor->list[instance->group->line].scopes[i].waits_in =
			0; /* it may be added again, as a new one */
	if (instance->report.is == QD_GROUP_IS_OFFLINE)
		edits_nudge(s);
	if (!is_heard)
		return true;
	s->room.reports[m->index][(supervisor->first_report + supervisor->report_count++) % SIM_REPORTS_MAX] =
		(struct sim_report){instance->report, instance->turn};
	sim_push(s, s->t + sim_between(s, 50, 1500) * 1000, SIM_EV_GROUP_IS, m->index, 0, m->life);
	return true;
}

void supervisor_reported(struct sim *s, struct sim_machine *m)
{
	struct sim_supervisor *supervisor = &m->supervisor;
	const struct sim_report *report = &s->room.reports[m->index][supervisor->first_report];
	const struct qd_group_slot *slot = qd_groups_find(&m->groups, report->group.id);
	struct qd_event ev = {0};
	supervisor->first_report = (supervisor->first_report + 1) % SIM_REPORTS_MAX;
	supervisor->report_count--;
	qd_runner_group_event(&report->group, report->turn, &ev);
	if (report->group.is == QD_GROUP_IS_FAILED && !report->group.yields && slot != NULL &&
	    slot->ordered && slot->turn == report->turn)
		moves_note_failed(s, m, supervisor_group_of(s, report->group.id));
	qd_change_note_leftover(&m->groups, &ev);
	if (slot == NULL)
		return;
	const uint32_t group = supervisor_group_of(s, slot->id);
	host_step(s, m, &ev);
	if (m->powered)
		maintain_trap(s, m, group);
}
