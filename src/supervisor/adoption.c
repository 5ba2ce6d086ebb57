/* SPDX-License-Identifier: Apache-2.0 */
/* Groups outlive their runner (docs/internals/scheduler.md, "Adoption"): what is saved of them, how the next runner
 * goes on from that, and when they are handed to the runner of the next quorumd. */
#include "supervisor/supervisor_internal.h"

#include <string.h>

/* ------------------------------------------------ saving */

/* No table has it, so the next runner does not go on from the lifecycle that it comes with. */
#define NO_DIGEST UINT64_MAX

/* A record has no room for the definition that a group is stopped with, nor for what follows a maintenance: the probes,
 * and the wait for an order. */
static bool can_be_saved(const struct qd_instance *instance)
{
	return qd_instance_has_begun(instance) && instance->age == QD_INSTANCE_CURRENT &&
	       !(instance->is_unclaimed && QD_RULE(MAINTENANCE_UNSAVED)) &&
	       (qd_instance_in_maintenance(instance) || !qd_lifecycle_is_probing(&instance->lifecycle));
}

/* The next runner probes it again, and obeys once more the start that has claimed it. */
static void save_as_unclaimed(const struct qd_instance *instance, struct qd_record_group *saved)
{
	if (!instance->is_unclaimed && instance->lifecycle.wanted &&
	    saved->order.kind == QD_GROUP_ORDER_NONE) {
		saved->order.kind = QD_GROUP_ORDER_START;
		saved->order.turn = instance->turn;
		saved->order.token = instance->token;
	}
	saved->is_unclaimed = instance->lifecycle.wanted;
}

/* True: `to` has changed. */
static bool save_group(struct qd_instance *instance, uint64_t epoch, struct qd_record_group *to)
{
	struct qd_record_group saved;
	memset(&saved, 0, sizeof saved);
	if (!instance->lifecycle.suspended)
		instance->epoch = epoch;
	saved.id = instance->report.id;
	saved.digest = can_be_saved(instance) || !QD_RULE(ADOPT_AS_STARTED) ? 0 : NO_DIGEST;
	saved.token = instance->token;
	saved.epoch = instance->epoch;
	saved.turn = instance->turn;
	saved.since_unix_ms = instance->report.since_unix_ms;
	saved.armed = instance->armed;
	saved.is_unclaimed = instance->is_unclaimed;
	qd_lifecycle_save(&instance->lifecycle, &saved.lifecycle);
	saved.order.kind =
		instance->order.kind == QD_GROUP_ORDER_EVICT ? QD_GROUP_ORDER_STOP : instance->order.kind;
	saved.order.turn = instance->order.turn;
	saved.order.token = instance->order.token;
	if (saved.digest != 0 && instance->age == QD_INSTANCE_CURRENT && qd_instance_has_begun(instance))
		save_as_unclaimed(instance, &saved);
	/* NOLINTNEXTLINE(bugprone-suspicious-memory-comparison): other padding costs one saving too many */
	const bool changed = memcmp(&saved, to, sizeof saved) != 0;
	memcpy(to, &saved, sizeof saved);
	instance->is_saved = true;
	return changed;
}

bool qd_supervisor_save(struct qd_supervisor *supervisor, struct qd_record *record)
{
	const bool is_crowded = supervisor->count > QD_GROUPS_MAX;
	const bool all = supervisor->epoch != record->epoch || is_crowded;
	bool changed = all || record->lease.begin_stop.ns != supervisor->lease.begin_stop.ns;
	uint32_t count = 0;
	for (uint32_t i = 0; i < supervisor->count && count < QD_GROUPS_MAX; i++) {
		struct qd_instance *instance = supervisor->list[i];
		struct qd_record_group *saved = &record->groups[count];
		if (is_crowded && !instance->armed && instance->age != QD_INSTANCE_CURRENT)
			continue; /* its notes are enough */
		if (all || !instance->is_saved || count >= record->count || saved->id != instance->report.id)
			changed = save_group(instance, supervisor->epoch, saved) || changed;
		count++;
	}
	changed = changed || count != record->count;
	record->complete = true;
	record->has_tail = false;
	record->count = count;
	record->lease = supervisor->lease;
	record->epoch = supervisor->epoch;
	return changed;
}

/* ------------------------------------------------ restoring */

static void restore_operation(struct qd_instance *instance, uint32_t i, const struct qd_record_group *saved)
{
	const struct qd_scope scope = qd_instance_scope(instance, i);
	struct qd_operation *op = &instance->operations[i];
	const bool online = (saved->lifecycle.online & bit(i)) != 0;
	const bool down = (saved->lifecycle.down & bit(i)) != 0;
	qd_instance_init_operation(instance, i);
	op->token = saved->token;
	op->was_left_alone = qd_instance_has_left_maintenance(instance) && QD_RULE(MAINTENANCE_RESTORED);
	if (saved->token != 0 && !down)
		op->presence = QD_PRESENCE_SEEN;
	/* A start of a disk that is still in progress would take it from the next owner, while it counts as harmless. */
	if (!online && !down && scope.resource->rule.suspend_by == QD_SUSPEND_FENCE)
		qd_machine_kill(&scope, 0);
	if (!online)
		return;
	op->watch = qd_machine_watch(&scope);
	op->has_processes = !qd_machine_is_empty(&scope);
}

static void restore_lifecycle(struct qd_instance *instance, const struct qd_record_group *saved,
			      struct qd_mono now)
{
	struct qd_resource_rule rules[QD_RESOURCES_MAX];
	struct qd_lifecycle *lifecycle = &instance->lifecycle;
	struct qd_runner_group *report = &instance->report;
	for (uint32_t i = 0; i < instance->group->count; i++) {
		rules[i] = qd_instance_resource(instance, i)->rule;
		restore_operation(instance, i, saved);
	}
	qd_lifecycle_restore(lifecycle, rules, instance->group->count, &saved->lifecycle,
			     qd_table_ties(instance->definition->table, instance->group), now);
	instance->is_unclaimed = saved->is_unclaimed;
	instance->epoch = saved->epoch;
	report->since_unix_ms = saved->since_unix_ms;
	report->is = qd_lifecycle_group_state(lifecycle);
	const bool stops =
		report->is == QD_GROUP_IS_STOPPING && (saved->armed || qd_lifecycle_is_harmless(lifecycle));
	if ((lifecycle->wanted || stops) && saved->turn == 0 && !saved->is_unclaimed) {
		report->token = saved->token; /* an earlier quorumd has started it */
		report->epoch = saved->epoch;
	}
	qd_machine_tell(instance, QD_TELL_ADOPTED, QD_RESOURCE_ANY, now);
	qd_instance_settle(instance, now);
	/* quorumd adopts no stuck group, and so would never stop the rest of it. */
	if (saved->turn == 0 && report->is == QD_GROUP_IS_STUCK)
		qd_instance_stop(instance, now);
}

/* What is not restored is probed and stopped, within the lease if that applies to it. */
static void restore_group(struct qd_instance *instance, const struct qd_record *record,
			  const struct qd_record_group *saved, struct qd_mono now)
{
	if (saved->order.kind != QD_GROUP_ORDER_NONE)
		instance->order = saved->order;
	instance->turn = saved->turn;
	instance->token = saved->token;
	instance->report_is_due = true;
	const struct qd_table *table = instance->age == QD_INSTANCE_CURRENT && instance->group != NULL
					       ? instance->definition->table
					       : NULL;
	if (table != NULL && qd_table_in_maintenance(table, instance->group))
		return;
	instance->armed = saved->armed;
	if (table != NULL && record->complete &&
	    (saved->digest == 0 || saved->digest == qd_table_digest(table, instance->group)))
		restore_lifecycle(instance, saved, now);
	else if (saved->digest == NO_DIGEST)
		instance->is_unclaimed = saved->is_unclaimed;
}

static void tell_inherited(struct qd_instance *instance, const struct qd_record_group *saved,
			   struct qd_mono now)
{
	for (uint32_t i = 0; instance->group != NULL && i < instance->group->count; i++)
		if (saved == NULL || saved->digest == NO_DIGEST || (saved->lifecycle.down & bit(i)) == 0)
			qd_machine_tell(instance, QD_TELL_INHERITED, i, now);
}

void qd_supervisor_restore(struct qd_supervisor *supervisor, const struct qd_record *record,
			   struct qd_mono now)
{
	supervisor->lease = record->lease;
	supervisor->lease_phase = QD_LEASE_RUNS;
	supervisor->epoch = record->epoch;
	for (uint32_t i = 0; i < record->count; i++) { /* a group that was removed may still stop */
		const struct qd_record_group *saved = &record->groups[i];
		const bool is_missing =
			saved->digest == NO_DIGEST && qd_supervisor_find(supervisor, saved->id) == NULL;
		struct qd_instance *removed = is_missing ? qd_supervisor_add(supervisor, saved->id) : NULL;
		if (removed != NULL)
			removed->age = QD_INSTANCE_REMOVED;
	}
	for (uint32_t i = 0; i < supervisor->count; i++) {
		const struct qd_record_group *saved = qd_record_find(record, supervisor->list[i]->report.id);
		tell_inherited(supervisor->list[i], saved, now);
		if (saved != NULL)
			restore_group(supervisor->list[i], record, saved, now);
	}
}

/* ------------------------------------------------ what no record has restored */

static void inherit_group(struct qd_supervisor *supervisor, uint32_t id, struct qd_mono now)
{
	const struct qd_table *table = supervisor->newest->table;
	const struct qd_table_group *group = qd_table_find(table, id);
	struct qd_instance *instance = qd_supervisor_find(supervisor, id);
	if ((instance != NULL && qd_instance_has_begun(instance)) ||
	    (group != NULL && qd_table_in_maintenance(table, group)))
		return;
	struct qd_definition *noted = qd_machine_noted_definition(supervisor->env.machine, id);
	const struct qd_table_group *old = noted != NULL ? qd_table_find(noted->table, id) : NULL;
	const bool differs = old != NULL &&
			     (group == NULL || !qd_table_same_group(noted->table, old, table, group, false));
	if (differs && instance == NULL)
		instance = qd_supervisor_add(supervisor, id);
	if (differs && instance != NULL) {
		qd_instance_define(instance, noted, old);
		qd_machine_tell(instance, QD_TELL_EARLIER_DEFINITION, QD_RESOURCE_ANY, now);
		qd_instance_begin(instance, now);
		qd_instance_take_table(instance, supervisor->newest, now);
		qd_instance_stop(instance, now);
	}
	qd_definition_drop(noted);
}

void qd_supervisor_inherit(struct qd_supervisor *supervisor, struct qd_mono now)
{
	uint32_t ids[QD_INSTANCES_MAX];
	const uint32_t count = qd_machine_noted_groups(supervisor->env.machine, ids, QD_INSTANCES_MAX);
	for (uint32_t i = 0; i < count && QD_RULE(GROUP_AS_STARTED); i++)
		inherit_group(supervisor, ids[i], now);
}

/* ------------------------------------------------ for the runner of the next quorumd */

bool qd_supervisor_awaits_adoption(const struct qd_supervisor *supervisor)
{
	for (uint32_t i = 0; i < supervisor->count && supervisor->succession == QD_SUCCESSION_BY_RECORD;
	     i++) {
		const struct qd_instance *instance = supervisor->list[i];
		const bool runs = instance->lifecycle.wanted && !instance->lifecycle.given_up;
		if ((runs || qd_instance_state(instance) == QD_GROUP_IS_STOPPING) && !instance->is_unclaimed)
			return true;
	}
	return false;
}

void qd_supervisor_request(const struct qd_supervisor *supervisor, struct qd_record *request)
{
	const struct qd_table *table = supervisor->newest != NULL ? supervisor->newest->table : NULL;
	memset(request, 0, offsetof(struct qd_record, groups));
	request->complete = true;
	for (uint32_t i = 0; table != NULL && i < table->group_count; i++) {
		const struct qd_table_group *group = &qd_table_groups(table)[i];
		if (!qd_table_in_maintenance(table, group))
			request->groups[request->count++] = (struct qd_record_group){
				.id = group->id, .digest = qd_table_digest(table, group)};
	}
}

/* Its digest; 0: the next runner does not take it as it is. */
static uint64_t requested_digest(const struct qd_instance *instance, const struct qd_record *request)
{
	const struct qd_record_group *asked = qd_record_find(request, instance->report.id);
	const bool same = asked != NULL && instance->age == QD_INSTANCE_CURRENT && instance->group != NULL &&
			  !instance->is_unclaimed &&
			  asked->digest == qd_table_digest(instance->definition->table, instance->group);
	return same ? asked->digest : 0;
}

/* Stops a group that the next runner does not take, in time for the others to be handed over within their lease. True:
 * they need not wait for it any longer, and the next runner finishes the stop. */
static bool let_go(struct qd_supervisor *supervisor, struct qd_instance *instance, struct qd_mono now)
{
	const bool is_late =
		qd_mono_reached(qd_mono_add(now, qd_span_ms(QD_KILLING_MS)), supervisor->lease.begin_stop) &&
		QD_RULE(ADOPT_EACH);
	if ((instance->lifecycle.suspended && instance->armed) ||
	    qd_supervisor_holds_back(supervisor, instance))
		return false; /* its suspension ends sooner than a stop, and a kill would end that */
	if (instance->lifecycle.wanted) {
		qd_machine_tell(instance, QD_TELL_NOT_TAKEN, QD_RESOURCE_ANY, now);
		qd_instance_stop(instance, now);
	}
	if (is_late && !instance->lifecycle.hurried && !instance->report.harmless)
		qd_instance_hurry(instance, now);
	if (instance->armed) /* the next one would not know its lease */
		return supervisor->lease_phase == QD_LEASE_OVERDUE;
	return qd_instance_state(instance) == QD_GROUP_IS_STUCK || (is_late && instance->report.harmless);
}

static bool is_ready(struct qd_supervisor *supervisor, struct qd_instance *instance,
		     const struct qd_record *request, struct qd_mono now)
{
	if (qd_instance_in_maintenance(instance) || qd_instance_is_down(instance))
		return true;
	if (requested_digest(instance, request) == 0)
		return let_go(supervisor, instance, now);
	return can_be_saved(instance) && qd_lifecycle_is_settled(&instance->lifecycle);
}

bool qd_supervisor_answer(struct qd_supervisor *supervisor, const struct qd_record *request,
			  struct qd_record *record, struct qd_mono now)
{
	bool ready = true;
	for (uint32_t i = 0; i < supervisor->count; i++)
		ready = is_ready(supervisor, supervisor->list[i], request, now) && ready;
	if (!ready)
		return false;
	for (uint32_t i = 0; i < supervisor->count; i++)
		qd_instance_leave(supervisor->list[i]);
	const uint32_t count = record->count;
	record->count = 0;
	record->has_tail = request->complete;
	for (uint32_t i = 0; i < count; i++) {
		struct qd_record_group saved = record->groups[i];
		saved.digest = requested_digest(qd_supervisor_find(supervisor, saved.id), request);
		saved.turn = 0;
		saved.order.kind = QD_GROUP_ORDER_NONE; /* a stop never waits */
		if (saved.digest != 0)
			record->groups[record->count++] = saved;
	}
	return true;
}
