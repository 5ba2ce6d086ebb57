/* SPDX-License-Identifier: Apache-2.0 */
/* The loop of one quorum-runner, as in src/runner/main.c: it passes orders and the ends of processes to the supervisor,
 * lets that work, and sends its reports. It decides nothing. */
#include "sim/sim.h"

#include <inttypes.h>
#include <string.h>

enum { STARTS_PER_TURN = 4, TURN_US = 300, SEND_AGAIN_MS = 10 };

void runners_init(struct qd_machine *runner, struct sim *s, struct sim_machine *m)
{
	memset(runner, 0, offsetof(struct qd_machine, other));
	runner->sim = s;
	runner->host = runner->link.host = m;
	runner->number = (uint32_t)++m->supervisor.last_pid;
	runner->turn_t = SIM_NEVER;
	qd_supervisor_init(&runner->supervisor, runner);
}

/* It gives up on them. The next runner does not know their lease. */
static void note_deadlines(const struct qd_machine *runner)
{
	for (uint32_t i = 0; i < runner->supervisor.count; i++) {
		const struct qd_instance *instance = runner->supervisor.list[i];
		if (instance->armed && qd_instance_state(instance) == QD_GROUP_IS_STUCK &&
		    (runner->supervisor.phase == QD_SUPERVISOR_ENDING ||
		     runner->supervisor.lease_phase == QD_LEASE_OVERDUE))
			runner->host->supervisor.list[instance->group->line].stuck_by =
				runner->supervisor.lease.stopped_by.ns;
	}
}

void runners_end(struct qd_machine *runner)
{
	struct sim_supervisor *supervisor = &runner->host->supervisor;
	note_deadlines(runner);
	qd_supervisor_close(&runner->supervisor);
	supervisor->holder = supervisor->holder != runner ? supervisor->holder : NULL;
	supervisor->own = supervisor->own != runner ? supervisor->own : NULL;
	runner->number = 0;
}

struct qd_instance *supervisor_instance(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct qd_machine *holder = m->supervisor.holder;
	struct qd_instance *instance =
		holder != NULL ? qd_supervisor_find(&holder->supervisor, s->c.groups.ids[group]) : NULL;
	return instance != NULL && qd_instance_has_begun(instance) ? instance : NULL;
}

static void turn_by(struct qd_machine *runner, uint64_t in_ns)
{
	const uint64_t t = runner->sim->t + in_ns;
	runner->turn_t = t < runner->turn_t ? t : runner->turn_t;
}

/* ------------------------------------------------ orders */

void runners_send(struct qd_machine *runner, const struct sim_order *order)
{
	qd_assert(runner->order_count < SIM_ORDERS_MAX);
	runner->orders[(runner->first_order + runner->order_count++) % SIM_ORDERS_MAX] = *order;
	turn_by(runner, sim_between(runner->sim, 20, 500) * 1000);
}

static void obey(struct qd_machine *runner, const struct sim_order *order, struct qd_mono now)
{
	struct qd_supervisor *supervisor = &runner->supervisor;
	const uint32_t id = runner->sim->c.groups.ids[order->group];
	struct qd_instance *instance = NULL;
	switch (order->kind) {
	case SIM_ORDER_TABLE:
		qd_supervisor_table(supervisor, order->table, now);
		return;
	case SIM_ORDER_LEASE:
		qd_supervisor_lease(supervisor, order->lease.begin_stop, order->lease.stopped_by);
		qd_supervisor_relief(supervisor, order->relief, now);
		supervisor->epoch = order->epoch;
		return;
	case SIM_ORDER_GROUP:
		suspension_note_order(runner->sim, runner->host, order->group, order->to_group.kind);
		if (order->to_group.kind == QD_GROUP_ORDER_START)
			strays_note_order(runner, order->group);
		qd_assert(qd_supervisor_order(supervisor, id, &order->to_group, now));
		return;
	case SIM_ORDER_RESTART:
		instance = qd_supervisor_find(supervisor, id);
		if (instance != NULL && qd_instance_has_begun(instance))
			qd_instance_restart(instance, order->resource_id, now);
		return;
	case SIM_ORDER_END:
		runner->is_lost = true;
		qd_supervisor_orphan(supervisor, now);
		return;
	}
	QD_UNREACHABLE("kind of order");
}

/* ------------------------------------------------ a turn */

static void save(struct qd_machine *runner)
{
	if (!runner->supervisor.has_lock)
		return;
	supervisor_observe(runner);
	(void)qd_supervisor_save(&runner->supervisor, &runner->record);
}

static void poll(struct qd_machine *runner, struct qd_mono now)
{
	adoption_poll(runner, now);
	qd_supervisor_poll(&runner->supervisor, now);
}

static void take_orders(struct qd_machine *runner, struct qd_mono now)
{
	while (runner->order_count > 0 && !runner->reset_is_due) {
		if (runner->supervisor.has_lock)
			supervisor_observe(runner);
		const struct sim_order order = runner->orders[runner->first_order];
		runner->first_order = (runner->first_order + 1) % SIM_ORDERS_MAX;
		runner->order_count--;
		obey(runner, &order, now);
		poll(runner, now);
		save(runner);
	}
}

/* A fork takes its time, in which the runner may die. */
static void work(struct qd_machine *runner, struct qd_mono now)
{
	for (uint32_t starts = 0; starts < STARTS_PER_TURN && qd_supervisor_is_due(&runner->supervisor);) {
		save(runner);
		starts += qd_supervisor_step(&runner->supervisor, now) ? 1 : 0;
	}
}

/* False: there are more. */
static bool send_reports(struct qd_machine *runner, struct qd_mono now)
{
	const struct qd_instance *instance = NULL;
	while ((instance = qd_supervisor_next_report(&runner->supervisor)) != NULL) {
		if (!supervisor_report(runner, instance))
			return false;
		qd_supervisor_reported(&runner->supervisor, now);
	}
	return true;
}

/* What it cannot stop ends with its machine, and an answer that it has is its own to carry out. */
static bool is_over(const struct qd_machine *runner)
{
	bool good = false;
	const bool awaits_reset = suspension_has_watchdog(runner->sim, runner->host) &&
				  qd_supervisor_armed_count(&runner->supervisor) > 0;
	return runner->is_lost && qd_supervisor_is_over(&runner->supervisor, &good) && !awaits_reset &&
	       !runner->has_answer;
}

/* G5: it does not go to sleep over an order that it could obey. */
static void check_orders(struct qd_machine *runner, struct qd_mono now)
{
	const struct qd_supervisor *supervisor = &runner->supervisor;
	if (runner->is_lost || !qd_mono_before(now, supervisor->lease.begin_stop) ||
	    qd_mono_is_never(supervisor->lease.begin_stop))
		return;
	for (uint32_t i = 0; i < supervisor->count; i++) {
		const struct qd_instance *instance = supervisor->list[i];
		if (instance->order.kind != QD_GROUP_ORDER_NONE && instance->age == QD_INSTANCE_CURRENT &&
		    qd_instance_has_begun(instance) && qd_mono_before(now, instance->next))
			sim_fail(runner->sim, "G5: machine %u lets an order to group %" PRIu32 " wait",
				 runner->host->index, instance->group->line);
	}
}

static void check_rest(struct qd_machine *runner, struct qd_mono now)
{
	check_orders(runner, now);
	if (qd_mono_before(now, qd_supervisor_deadline(&runner->supervisor)))
		challenge_check_turn(runner->sim, runner);
}

void runners_turn(struct qd_machine *runner)
{
	struct sim *s = runner->sim;
	const struct qd_mono now = {host_local(s, runner->host)};
	runner->turn_t = SIM_NEVER;
	runner->supervisor.env.probe = (struct qd_probe_times){s->o.times.poll, s->o.times.begin_stop};
	if (runner->is_replaced)
		adoption_replace(runner, now);
	poll(runner, now);
	take_orders(runner, now);
	if (processes_reap(runner, now))
		poll(runner, now);
	work(runner, now);
	save(runner);
	if (runner->reset_is_due || adoption_hands_over(runner, now))
		return;
	memory_check_turn(s, runner);
	save(runner); /* an answer may have stopped groups */
	if (!send_reports(runner, now))
		turn_by(runner, SEND_AGAIN_MS * SIM_MS);
	if (is_over(runner))
		runners_end(runner);
	else if (qd_supervisor_is_due(&runner->supervisor) || processes_have_ended(runner))
		turn_by(runner, TURN_US * 1000);
	else
		check_rest(runner, now);
}

uint64_t runners_due_t(const struct qd_machine *runner)
{
	if (runner->is_replaced)
		return runner->wakes_t;
	const uint64_t own_at = qd_supervisor_deadline(&runner->supervisor).ns;
	const uint64_t other_at = adoption_deadline(runner);
	uint64_t t = host_global(runner->sim, runner->host, own_at < other_at ? own_at : other_at);
	t = runner->turn_t < t ? runner->turn_t : t;
	if (processes_have_ended(runner) || qd_supervisor_is_due(&runner->supervisor))
		t = runner->turn_t != SIM_NEVER ? t : runner->sim->t;
	return t > runner->wakes_t ? t : runner->wakes_t;
}

/* ------------------------------------------------ what the supervisor tells its machine */

void qd_machine_tell(struct qd_instance *instance, enum qd_tell notice, uint32_t resource, struct qd_mono now)
{
	struct qd_machine *runner = instance->env->machine;
	if (instance->group == NULL)
		return;
	if (notice == QD_TELL_REASON && resource != QD_RESOURCE_ANY)
		blame_check_reason(runner, instance, resource, now);
	else if (notice == QD_TELL_ADOPTED)
		adoption_note_adopted(instance);
	else if (notice == QD_TELL_BAN_LIFTED)
		runner->sim->c.groups.reasons[instance->group->line].reset = true;
	else if (notice == QD_TELL_DISKS_LOST || notice == QD_TELL_DISKS_BACK)
		runner->host->supervisor.list[instance->group->line].disks_lost_t = runner->sim->t;
}

void qd_machine_lease_ended(struct qd_machine *machine, struct qd_mono now)
{
	adoption_check_lapse(machine);
	for (uint32_t i = 0; i < machine->supervisor.count; i++)
		if (machine->supervisor.list[i]->armed)
			suspension_note_lapse(machine->supervisor.list[i], now);
}

void qd_machine_lease_overdue(struct qd_machine *machine)
{
	machine->reset_is_due = suspension_has_watchdog(machine->sim, machine->host);
}
