/* SPDX-License-Identifier: Apache-2.0 */
/* Enforces the end of the lease: the groups are suspended or stopped, then killed, and then the machine is reset. */
#include "core/lease.h"
#include "supervisor/supervisor_internal.h"
#include "supervisor/unreadable.h"

void qd_supervisor_lease(struct qd_supervisor *supervisor, struct qd_mono begin_stop,
			 struct qd_mono stopped_by)
{
	if (qd_window_renew(&supervisor->lease, begin_stop, stopped_by))
		supervisor->lease_phase = QD_LEASE_RUNS;
}

void qd_supervisor_relief(struct qd_supervisor *supervisor, struct qd_relief relief, struct qd_mono now)
{
	supervisor->env.relief = relief;
	for (uint32_t i = 0; i < supervisor->count; i++)
		if (qd_unreadable_resource(supervisor->list[i]) != QD_RESOURCE_ANY)
			supervisor->list[i]->next = now;
}

uint32_t qd_supervisor_armed_count(const struct qd_supervisor *supervisor)
{
	uint32_t count = 0;
	for (uint32_t i = 0; i < supervisor->count; i++)
		count += supervisor->list[i]->armed ? 1 : 0;
	return count;
}

bool qd_supervisor_is_urgent(const struct qd_supervisor *supervisor)
{
	return supervisor->lease_phase != QD_LEASE_RUNS && qd_supervisor_armed_count(supervisor) > 0;
}

/* ------------------------------------------------ the order of `after` */

/* Neither its suspension nor its stop has begun. */
static bool is_untouched(const struct qd_instance *instance)
{
	return instance->armed && instance->lifecycle.wanted && !instance->lifecycle.suspended;
}

/* Also while it is being suspended: that may fail, and a stop follows. */
static bool is_needed_by(const struct qd_instance *base, const struct qd_instance *user)
{
	return user->armed && user->definition == base->definition &&
	       qd_groups_set_has(&user->group->after,
				 (uint32_t)(base->group - qd_table_groups(base->definition->table)));
}

static bool has_users(const struct qd_supervisor *supervisor, const struct qd_instance *instance)
{
	const enum qd_group_is is = instance->report.is;
	if (!instance->lifecycle.ties.used || !is_untouched(instance) ||
	    (is != QD_GROUP_IS_ONLINE && is != QD_GROUP_IS_PARTIAL) || !QD_RULE(SUSPEND_USERS_FIRST))
		return false;
	for (uint32_t i = 0; i < supervisor->count; i++)
		if (is_needed_by(instance, supervisor->list[i]))
			return true;
	return false;
}

static bool awaits_users(const struct qd_supervisor *supervisor, const struct qd_instance *instance,
			 struct qd_mono now)
{
	return qd_mono_before(now, supervisor->users_until) && has_users(supervisor, instance);
}

bool qd_supervisor_holds_back(const struct qd_supervisor *supervisor, const struct qd_instance *instance)
{
	return supervisor->lease_phase == QD_LEASE_OVER && is_untouched(instance);
}

static void suspend_unused(struct qd_supervisor *supervisor, struct qd_mono now)
{
	for (uint32_t i = 0; i < supervisor->count; i++)
		if (is_untouched(supervisor->list[i]) && !awaits_users(supervisor, supervisor->list[i], now))
			qd_instance_suspend(supervisor->list[i], now);
}

static struct qd_mono suspend_unused_at(const struct qd_supervisor *supervisor)
{
	struct qd_mono at = QD_NEVER;
	for (uint32_t i = 0; i < supervisor->count && supervisor->lease_phase == QD_LEASE_OVER; i++)
		if (is_untouched(supervisor->list[i]))
			at = qd_mono_min(at, has_users(supervisor, supervisor->list[i])
						     ? supervisor->users_until
						     : supervisor->lease.begin_stop);
	return at;
}

/* ------------------------------------------------ groups that start at the challenge */

/* That makes it harmless sooner than a forced stop. What is behind a disk is asked last, and does not count. */
static bool is_being_suspended(const struct qd_lifecycle *lifecycle)
{
	for (uint32_t i = 0; i < lifecycle->count; i++)
		if (lifecycle->resources[i].busy == QD_DO_SUSPEND &&
		    lifecycle->rules[i].suspend_by != QD_SUSPEND_FENCE)
			return true;
	return lifecycle->suspended;
}

/* It could not be suspended, and its next owner does not wait for a stop. */
static bool is_pressed(const struct qd_supervisor *supervisor, const struct qd_instance *instance)
{
	const struct qd_lifecycle *lifecycle = &instance->lifecycle;
	return supervisor->lease_phase == QD_LEASE_OVER && instance->armed &&
	       qd_instance_has_begun(instance) && !is_being_suspended(lifecycle) && !lifecycle->hurried &&
	       !qd_instance_in_maintenance(instance) &&
	       qd_table_starts_at_challenge(instance->definition->table, instance->group) &&
	       QD_RULE(CHALLENGE_HURRIES);
}

static void hurry_pressed(struct qd_supervisor *supervisor, struct qd_mono now)
{
	for (uint32_t i = 0; i < supervisor->count; i++)
		if (is_pressed(supervisor, supervisor->list[i]))
			qd_instance_hurry(supervisor->list[i], now);
}

static struct qd_mono hurry_pressed_at(const struct qd_supervisor *supervisor)
{
	for (uint32_t i = 0; i < supervisor->count && supervisor->lease_phase == QD_LEASE_OVER; i++)
		if (is_pressed(supervisor, supervisor->list[i]))
			return supervisor->lease.begin_stop;
	return QD_NEVER;
}

/* ------------------------------------------------ phases */

static struct qd_mono reset_at(const struct qd_window *lease)
{
	return qd_lease_reset_at(lease->begin_stop, lease->stopped_by);
}

static struct qd_mono phase_ends_at(const struct qd_supervisor *supervisor)
{
	const struct qd_window *lease = &supervisor->lease;
	switch (supervisor->lease_phase) {
	case QD_LEASE_RUNS:
		return qd_mono_min(qd_lifecycle_quiet_at(lease->begin_stop, lease->stopped_by),
				   lease->begin_stop);
	case QD_LEASE_CLOSES:
		return lease->begin_stop;
	case QD_LEASE_OVER:
		return supervisor->kill_at;
	case QD_LEASE_HURRIED:
		return reset_at(lease);
	case QD_LEASE_OVERDUE:
		return QD_NEVER;
	}
	QD_UNREACHABLE("phase of a lease");
}

/* Moving a process takes the kernel tens of milliseconds, which are better spent before the lease ends. */
static void gather(const struct qd_supervisor *supervisor)
{
	for (uint32_t i = 0; i < supervisor->count; i++) {
		const struct qd_instance *instance = supervisor->list[i];
		for (uint32_t r = 0; instance->armed && r < instance->lifecycle.count; r++) {
			const struct qd_scope scope = qd_instance_scope(instance, r);
			if (instance->lifecycle.rules[r].suspend_by == QD_SUSPEND_FREEZE)
				qd_machine_gather(&scope);
		}
	}
}

static void suspend_all(struct qd_supervisor *supervisor, struct qd_mono now)
{
	supervisor->users_until =
		qd_window_users_until(&supervisor->lease); /* a machine that has slept waits for none */
	if (qd_supervisor_armed_count(supervisor) > 0) {
		qd_window_after_sleep(&supervisor->lease, now);
		qd_machine_lease_ended(supervisor->env.machine, now);
	}
	supervisor->kill_at = qd_window_kill_at(&supervisor->lease, reset_at(&supervisor->lease), now);
	for (uint32_t i = 0; i < supervisor->count; i++)
		if (!awaits_users(supervisor, supervisor->list[i], now))
			qd_instance_suspend(supervisor->list[i], now);
	hurry_pressed(supervisor, now);
}

void qd_supervisor_poll_lease(struct qd_supervisor *supervisor, struct qd_mono now)
{
	if (supervisor->lease_phase == QD_LEASE_OVER) {
		suspend_unused(supervisor, now);
		hurry_pressed(supervisor, now);
	}
	if (!qd_mono_reached(now, phase_ends_at(supervisor)))
		return;
	if (!qd_mono_reached(now, supervisor->lease.begin_stop) && supervisor->lease_phase == QD_LEASE_RUNS) {
		supervisor->lease_phase = QD_LEASE_CLOSES;
		gather(supervisor);
		return;
	}
	if (supervisor->lease_phase < QD_LEASE_OVER) {
		supervisor->lease_phase = QD_LEASE_OVER;
		suspend_all(supervisor, now);
	}
	if (qd_supervisor_armed_count(supervisor) == 0)
		return;
	if (supervisor->lease_phase == QD_LEASE_OVER && qd_mono_reached(now, supervisor->kill_at)) {
		supervisor->lease_phase = QD_LEASE_HURRIED;
		for (uint32_t i = 0; i < supervisor->count; i++)
			if (supervisor->list[i]->armed)
				qd_instance_hurry(supervisor->list[i], now);
	}
	if (supervisor->lease_phase == QD_LEASE_HURRIED &&
	    qd_mono_reached(now, reset_at(&supervisor->lease))) {
		supervisor->lease_phase = QD_LEASE_OVERDUE;
		qd_machine_lease_overdue(supervisor->env.machine);
	}
}

struct qd_mono qd_supervisor_lease_deadline(const struct qd_supervisor *supervisor)
{
	return qd_supervisor_armed_count(supervisor) > 0
		       ? qd_mono_min(phase_ends_at(supervisor),
				     qd_mono_min(suspend_unused_at(supervisor), hurry_pressed_at(supervisor)))
		       : QD_NEVER;
}
