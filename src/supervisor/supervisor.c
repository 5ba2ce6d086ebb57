/* SPDX-License-Identifier: Apache-2.0 */
#include "supervisor/supervisor_internal.h"

void qd_supervisor_init(struct qd_supervisor *supervisor, struct qd_machine *machine)
{
	*supervisor = (struct qd_supervisor){
		.env = {.machine = machine},
		.kill_at = QD_NEVER,
		.lease = {.begin_stop = QD_NEVER, .stopped_by = QD_NEVER},
	};
}

void qd_supervisor_close(struct qd_supervisor *supervisor)
{
	for (uint32_t i = 0; i < supervisor->count; i++)
		qd_instance_free(supervisor->list[i]);
	qd_definition_drop(supervisor->newest);
	qd_supervisor_init(supervisor, supervisor->env.machine);
}

struct qd_instance *qd_supervisor_find(const struct qd_supervisor *supervisor, uint32_t id)
{
	for (uint32_t i = 0; i < supervisor->count; i++)
		if (supervisor->list[i]->report.id == id)
			return supervisor->list[i];
	return NULL;
}

struct qd_instance *qd_supervisor_add(struct qd_supervisor *supervisor, uint32_t id)
{
	struct qd_instance *instance =
		supervisor->count < QD_INSTANCES_MAX ? qd_instance_new(&supervisor->env, id) : NULL;
	if (instance != NULL)
		supervisor->list[supervisor->count++] = instance;
	return instance;
}

static bool is_ending(const struct qd_supervisor *supervisor)
{
	return supervisor->phase >= QD_SUPERVISOR_ENDING;
}

/* A start waits for a lease that lasts: quorumd, which sends both, sends a stop when it has lost the lease. */
static enum qd_obeys obeys(const struct qd_supervisor *supervisor, const struct qd_instance *instance,
			   struct qd_mono now)
{
	if (qd_supervisor_holds_back(supervisor, instance))
		return QD_OBEYS_NOTHING;
	const bool has_lease = !qd_mono_is_never(supervisor->lease.begin_stop) &&
			       !qd_mono_reached(now, supervisor->lease.begin_stop);
	return has_lease && !is_ending(supervisor) ? QD_OBEYS_ALL : QD_OBEYS_STOPS;
}

/* ------------------------------------------------ the table */

static void add_new_groups(struct qd_supervisor *supervisor, struct qd_mono now)
{
	const struct qd_table *table = supervisor->newest->table;
	supervisor->lacks_room = false;
	for (uint32_t i = 0; i < table->group_count; i++) {
		const struct qd_table_group *group = &qd_table_groups(table)[i];
		if (qd_supervisor_find(supervisor, group->id) != NULL)
			continue;
		struct qd_instance *instance = qd_supervisor_add(supervisor, group->id);
		if (instance == NULL) {
			supervisor->lacks_room = true; /* again when another one has gone */
			return;
		}
		qd_instance_define(instance, supervisor->newest, group);
		if (supervisor->has_swept)
			qd_instance_begin(instance, now);
	}
}

static void catch_up(struct qd_supervisor *supervisor, struct qd_instance *instance, struct qd_mono now)
{
	if (!qd_instance_is_outdated(instance))
		return;
	if (qd_instance_catch_up(instance, supervisor->newest, now) && supervisor->has_swept)
		qd_instance_begin(instance, now);
	/* A start has waited for the newest definition. */
	if (!qd_instance_is_outdated(instance) && instance->order.kind != QD_GROUP_ORDER_NONE)
		qd_instance_poll(instance, obeys(supervisor, instance, now), now);
}

/* Once, with the lock and a table. What an earlier runner has left without a definition cannot be stopped in order. */
static void sweep(struct qd_supervisor *supervisor, struct qd_mono now)
{
	if (supervisor->has_swept || !supervisor->has_lock || supervisor->newest == NULL)
		return;
	supervisor->has_swept = true;
	qd_supervisor_inherit(supervisor, now);
	for (uint32_t i = 0; i < supervisor->count; i++) {
		struct qd_instance *instance = supervisor->list[i];
		if (instance->group == NULL || qd_instance_has_begun(instance))
			continue;
		qd_instance_begin(instance, now);
		if (qd_instance_is_outdated(instance)) /* it was removed meanwhile */
			qd_instance_take_table(instance, supervisor->newest, now);
	}
	qd_machine_kill_strays(supervisor->env.machine);
}

void qd_supervisor_table(struct qd_supervisor *supervisor, struct qd_definition *definition,
			 struct qd_mono now)
{
	qd_definition_drop(supervisor->newest);
	supervisor->newest = definition;
	for (uint32_t i = 0; i < supervisor->count; i++) {
		qd_instance_take_table(supervisor->list[i], definition, now);
		catch_up(supervisor, supervisor->list[i], now);
	}
	add_new_groups(supervisor, now);
	sweep(supervisor, now);
}

bool qd_supervisor_order(struct qd_supervisor *supervisor, uint32_t group, const struct qd_group_order *order,
			 struct qd_mono now)
{
	struct qd_instance *instance = qd_supervisor_find(supervisor, group);
	if (instance == NULL)
		instance = qd_supervisor_add(supervisor, group);
	if (instance == NULL)
		return false;
	if (instance->group == NULL) /* it says so, and goes */
		instance->age = QD_INSTANCE_REMOVED;
	qd_supervisor_poll_lease(supervisor, now); /* quorumd may have seen its end first */
	instance->order = *order;
	qd_instance_poll(instance, obeys(supervisor, instance, now), now);
	return true;
}

/* ------------------------------------------------ its end */

static void end_maintenance(struct qd_supervisor *supervisor, enum qd_tell why, struct qd_mono now)
{
	for (uint32_t i = 0; i < supervisor->count; i++) {
		struct qd_instance *instance = supervisor->list[i];
		if (!qd_instance_in_maintenance(instance))
			continue;
		qd_machine_tell(instance, why, QD_RESOURCE_ANY, now);
		qd_instance_set_maintenance(instance, false, now);
		qd_instance_stop(instance, now);
	}
}

static void stop_all(struct qd_supervisor *supervisor, struct qd_mono now)
{
	const int64_t limit_min = supervisor->newest != NULL ? supervisor->newest->table->maintenance_min : 0;
	supervisor->maintenance_until = qd_mono_add(now, qd_span_ms(limit_min * 60000));
	if (supervisor->succession == QD_SUCCESSION_NONE)
		end_maintenance(supervisor, QD_TELL_MAINTENANCE_UNTRACEABLE, now);
	for (uint32_t i = 0; i < supervisor->count; i++) {
		if (qd_instance_in_maintenance(supervisor->list[i]))
			qd_machine_tell(supervisor->list[i], QD_TELL_MAINTENANCE_UNATTENDED, QD_RESOURCE_ANY,
					now);
		qd_instance_stop(supervisor->list[i], now);
	}
}

void qd_supervisor_end(struct qd_supervisor *supervisor, struct qd_mono now)
{
	if (is_ending(supervisor))
		return;
	supervisor->phase = QD_SUPERVISOR_ENDING;
	stop_all(supervisor, now);
}

void qd_supervisor_orphan(struct qd_supervisor *supervisor, struct qd_mono now)
{
	if (!qd_supervisor_awaits_adoption(supervisor))
		qd_supervisor_end(supervisor, now);
	else if (supervisor->phase == QD_SUPERVISOR_SERVING)
		supervisor->phase = QD_SUPERVISOR_ORPHANED;
}

bool qd_supervisor_keeps_maintenance(const struct qd_supervisor *supervisor)
{
	for (uint32_t i = 0; i < supervisor->count && supervisor->phase == QD_SUPERVISOR_ENDING; i++)
		if (qd_instance_in_maintenance(supervisor->list[i]) &&
		    !qd_instance_is_down(supervisor->list[i]))
			return true;
	return false;
}

/* Nothing more can be done to stop it: all of it is down or stuck. */
static bool has_tried(const struct qd_instance *instance)
{
	for (uint32_t i = 0; i < instance->lifecycle.count; i++) {
		const enum qd_resource_state state = instance->lifecycle.resources[i].state;
		if (state != QD_RESOURCE_OFFLINE && state != QD_RESOURCE_FAILED && state != QD_RESOURCE_STUCK)
			return false;
	}
	return true;
}

bool qd_supervisor_may_pass_lock(struct qd_supervisor *supervisor, struct qd_mono now)
{
	if (!qd_supervisor_keeps_maintenance(supervisor) || !qd_mono_reached(now, supervisor->lock_at))
		return false;
	supervisor->lock_at = qd_mono_add(now, qd_span_ms(QD_LOCK_AGAIN_MS));
	for (uint32_t i = 0; i < supervisor->count; i++) {
		const struct qd_instance *instance = supervisor->list[i];
		const bool awaits_lease = instance->armed && supervisor->lease_phase != QD_LEASE_OVERDUE;
		if (!qd_instance_in_maintenance(instance) && (!has_tried(instance) || awaits_lease))
			return false;
	}
	return true;
}

void qd_supervisor_relieve(struct qd_supervisor *supervisor)
{
	uint32_t kept = 0;
	supervisor->phase = QD_SUPERVISOR_RELIEVED;
	for (uint32_t i = 0; i < supervisor->count; i++) {
		qd_instance_leave(supervisor->list[i]);
		if (qd_instance_in_maintenance(supervisor->list[i]))
			supervisor->list[kept++] = supervisor->list[i];
		else
			qd_instance_free(supervisor->list[i]);
	}
	supervisor->count = kept;
}

bool qd_supervisor_is_over(const struct qd_supervisor *supervisor, bool *good)
{
	*good = true;
	for (uint32_t i = 0; i < supervisor->count && is_ending(supervisor); i++) {
		const struct qd_instance *instance = supervisor->list[i];
		const bool maintenance = qd_instance_in_maintenance(instance);
		if (qd_instance_is_down(instance) ||
		    (maintenance && supervisor->phase == QD_SUPERVISOR_RELIEVED))
			continue;
		*good = false;
		if (maintenance || !has_tried(instance))
			return false;
	}
	return is_ending(supervisor);
}

/* ------------------------------------------------ its beginning */

bool qd_supervisor_wants_lock(struct qd_supervisor *supervisor, struct qd_mono now)
{
	if (supervisor->has_lock || supervisor->count == 0 || !qd_mono_reached(now, supervisor->lock_at))
		return false;
	supervisor->lock_at = qd_mono_add(now, qd_span_ms(QD_LOCK_AGAIN_MS));
	return true;
}

void qd_supervisor_begin(struct qd_supervisor *supervisor, const struct qd_record *record, struct qd_mono now)
{
	supervisor->has_lock = true;
	if (record != NULL)
		qd_supervisor_restore(supervisor, record, now);
	if (record != NULL && is_ending(supervisor)) /* its quorumd has ended meanwhile */
		stop_all(supervisor, now);
	sweep(supervisor, now);
}

/* ------------------------------------------------ time and processes */

static void poll_instance(struct qd_supervisor *supervisor, struct qd_instance *instance, struct qd_mono now)
{
	qd_instance_follow_owners(instance, now);
	qd_lifecycle_defer_checks(&instance->lifecycle, supervisor->lease.begin_stop,
				  supervisor->lease.stopped_by, now);
	if (qd_supervisor_holds_back(supervisor, instance))
		qd_lifecycle_defer_checks_until(&instance->lifecycle, supervisor->users_until);
	if (supervisor->phase != QD_SUPERVISOR_SERVING && qd_instance_in_maintenance(instance))
		qd_lifecycle_defer_checks_until(&instance->lifecycle, QD_NEVER); /* nobody would be told */
	if (instance->order.kind != QD_GROUP_ORDER_NONE || qd_mono_reached(now, instance->next))
		qd_instance_poll(instance, obeys(supervisor, instance, now), now);
	catch_up(supervisor, instance, now);
	/* What cannot be stopped does not keep the others of its group from being stopped. */
	if (is_ending(supervisor) && instance->report.is == QD_GROUP_IS_STUCK && !instance->lifecycle.hurried)
		qd_instance_hurry(instance, now);
}

static void poll_memory(struct qd_supervisor *supervisor, struct qd_mono now)
{
	struct qd_instance_env *env = &supervisor->env;
	if (supervisor->count == 0 || !qd_memory_watch_poll(&env->memory, env->machine, &env->probe, now))
		return;
	for (uint32_t i = 0; i < supervisor->count; i++)
		qd_instance_memory_changed(supervisor->list[i], now);
}

void qd_supervisor_poll(struct qd_supervisor *supervisor, struct qd_mono now)
{
	qd_supervisor_poll_lease(supervisor, now);
	if (qd_supervisor_keeps_maintenance(supervisor) &&
	    qd_mono_reached(now, supervisor->maintenance_until))
		end_maintenance(supervisor, QD_TELL_MAINTENANCE_EXPIRED, now);
	poll_memory(supervisor, now);
	for (uint32_t i = 0; i < supervisor->count; i++)
		poll_instance(supervisor, supervisor->list[i], now);
	uint32_t early_checks = supervisor->env.check_is_half_over ? QD_STALL_OTHERS : 0;
	for (uint32_t i = 0; i < supervisor->count && early_checks > 0; i++)
		early_checks -= qd_instance_check_now(supervisor->list[i], early_checks, now);
	supervisor->env.check_is_half_over = false;
	if (supervisor->phase == QD_SUPERVISOR_ORPHANED)
		qd_supervisor_orphan(supervisor, now);
}

struct qd_mono qd_supervisor_deadline(const struct qd_supervisor *supervisor)
{
	struct qd_mono at = qd_supervisor_lease_deadline(supervisor);
	if ((!supervisor->has_lock && supervisor->count > 0 && !is_ending(supervisor)) ||
	    qd_supervisor_keeps_maintenance(supervisor))
		at = qd_mono_min(at, supervisor->lock_at);
	if (supervisor->count > 0)
		at = qd_mono_min(at,
				 qd_memory_watch_deadline(&supervisor->env.memory, &supervisor->env.probe));
	for (uint32_t i = 0; i < supervisor->count; i++)
		at = qd_mono_min(at, supervisor->list[i]->next);
	return at;
}

bool qd_supervisor_is_due(const struct qd_supervisor *supervisor)
{
	for (uint32_t i = 0; i < supervisor->count; i++)
		if (supervisor->list[i]->due_operations != 0)
			return true;
	return false;
}

bool qd_supervisor_step(struct qd_supervisor *supervisor, struct qd_mono now)
{
	for (uint32_t i = 0; i < supervisor->count; i++) {
		supervisor->step_cursor = (supervisor->step_cursor + 1) % supervisor->count;
		if (supervisor->list[supervisor->step_cursor]->due_operations != 0)
			return qd_instance_step(supervisor->list[supervisor->step_cursor], now);
	}
	return false;
}

bool qd_supervisor_exited(struct qd_supervisor *supervisor, int32_t pid, struct qd_exit exit,
			  struct qd_mono now)
{
	for (uint32_t i = 0; i < supervisor->count; i++)
		if (qd_instance_exited(supervisor->list[i], pid, exit, now))
			return true;
	return false;
}

void qd_supervisor_changed(struct qd_supervisor *supervisor, int32_t watch, int32_t guard_pid,
			   struct qd_mono now)
{
	for (uint32_t i = 0; i < supervisor->count; i++)
		qd_instance_changed(supervisor->list[i], watch, guard_pid, now);
}

/* ------------------------------------------------ reports */

struct qd_instance *qd_supervisor_next_report(struct qd_supervisor *supervisor)
{
	for (uint32_t i = 0; i < supervisor->count; i++) {
		supervisor->report_cursor = (supervisor->report_cursor + 1) % supervisor->count;
		if (supervisor->list[supervisor->report_cursor]->report_is_due)
			return supervisor->list[supervisor->report_cursor];
	}
	return NULL;
}

void qd_supervisor_reported(struct qd_supervisor *supervisor, struct qd_mono now)
{
	struct qd_instance *instance = supervisor->list[supervisor->report_cursor];
	instance->report_is_due = false;
	if (instance->age != QD_INSTANCE_REMOVED || instance->order.kind != QD_GROUP_ORDER_NONE)
		return;
	supervisor->list[supervisor->report_cursor] = supervisor->list[--supervisor->count];
	qd_instance_free(instance);
	if (supervisor->lacks_room)
		add_new_groups(supervisor, now);
}
