/* SPDX-License-Identifier: Apache-2.0 */
/* Which definition an instance works with, how it gets a newer one, and what a later runner is left of that. */
#include "supervisor/instance_internal.h"

#include <string.h>

struct qd_instance *qd_instance_new(struct qd_instance_env *env, uint32_t id)
{
	struct qd_instance *instance = qd_machine_new_instance(env->machine);
	if (instance == NULL)
		return NULL;
	memset(instance, 0, offsetof(struct qd_instance, operations));
	instance->env = env;
	instance->next = instance->pending_at = QD_NEVER;
	instance->noted_serial = QD_SERIAL_UNKNOWN;
	instance->report.id = id;
	instance->report.culprit = QD_RESOURCE_ANY;
	return instance;
}

void qd_instance_free(struct qd_instance *instance)
{
	for (uint32_t i = 0; i < instance->lifecycle.count; i++) {
		struct qd_operation *op = &instance->operations[i];
		if (op->child.pid != 0)
			qd_machine_release(instance->env->machine, &op->child, &op->line);
	}
	qd_definition_drop(instance->definition);
	qd_machine_free_instance(instance->env->machine, instance);
}

/* ------------------------------------------------ notes of what may run */

void qd_instance_init_operation(struct qd_instance *instance, uint32_t i)
{
	const struct qd_scope scope = qd_instance_scope(instance, i);
	qd_operation_init(&instance->operations[i], qd_machine_is_noted(&scope));
}

void qd_instance_note_running(struct qd_instance *instance)
{
	bool may_run = false;
	if (!qd_instance_has_begun(instance))
		return;
	for (uint32_t i = 0; i < instance->lifecycle.count; i++)
		may_run = may_run || qd_operation_may_run(&instance->operations[i]);
	const uint64_t serial = may_run ? instance->definition->serial : 0;
	if (serial != instance->noted_serial)
		qd_machine_note_definition(instance, may_run ? instance->definition : NULL);
	instance->noted_serial = serial;
	for (uint32_t i = 0; i < instance->lifecycle.count; i++) {
		struct qd_operation *op = &instance->operations[i];
		if (op->is_noted == qd_operation_may_run(op))
			continue;
		const struct qd_scope scope = qd_instance_scope(instance, i);
		op->is_noted = !op->is_noted;
		qd_machine_note(&scope, op->is_noted);
	}
}

/* ------------------------------------------------ whether its agents are asked */

static bool is_asked(const struct qd_instance *instance, bool has_started)
{
	const struct qd_table *table = instance->definition->table;
	return qd_table_asks(instance->group, table->node, has_started) ||
	       qd_table_in_maintenance(table, instance->group);
}

/* An earlier release has left no note, but perhaps processes. */
static bool has_started(const struct qd_instance *instance)
{
	bool found = instance->was_started;
	for (uint32_t i = 0; i < instance->group->count && !found; i++) {
		const struct qd_scope scope = qd_instance_scope(instance, i);
		found = qd_operation_may_run(&instance->operations[i]) || !qd_machine_is_empty(&scope);
	}
	return found;
}

/* Between two attempts to stop it: its agents have been asked, and none is in progress. */
static bool is_idle(const struct qd_instance *instance)
{
	for (uint32_t i = 0; i < instance->lifecycle.count; i++)
		if (instance->operations[i].phase != QD_OPERATION_IDLE ||
		    instance->operations[i].kill != QD_KILL_NOTHING)
			return false;
	return !instance->lifecycle.wanted;
}

void qd_instance_follow_owners(struct qd_instance *instance, struct qd_mono now)
{
	if (!qd_instance_has_begun(instance) || instance->age == QD_INSTANCE_REMOVED ||
	    instance->order.kind != QD_GROUP_ORDER_NONE || instance->is_unasked != is_asked(instance, false))
		return;
	const bool down = qd_instance_is_down(instance);
	if (instance->is_unasked || (!down && is_idle(instance) && !has_started(instance))) {
		qd_instance_clear_reason(instance, now);
		instance->is_unclaimed = false;
		qd_instance_begin(instance, now);
	} else if (down) {
		qd_machine_forget_started(instance->env->machine, instance->definition->table,
					  instance->group);
		instance->was_started = false;
		instance->is_unasked = true;
	}
}

/* ------------------------------------------------ its first definition */

static void forget_resources(struct qd_instance *instance)
{
	for (uint32_t i = 0; i < instance->lifecycle.count; i++) {
		const struct qd_scope scope = qd_instance_scope(instance, i);
		qd_machine_remove(&scope);
	}
	instance->lifecycle.count = 0;
	instance->due_operations = 0;
	instance->suspects = 0;
	instance->is_unclaimed = false;
	instance->cleared_until = QD_MONO_ZERO;
	instance->surroundings = (struct qd_surroundings){0};
}

static void set_definition(struct qd_instance *instance, struct qd_definition *definition,
			   const struct qd_table_group *group)
{
	qd_definition_hold(definition);
	qd_definition_drop(instance->definition);
	instance->definition = definition;
	instance->group = group;
	instance->age = QD_INSTANCE_CURRENT;
}

void qd_instance_define(struct qd_instance *instance, struct qd_definition *definition,
			const struct qd_table_group *group)
{
	if (instance->age != QD_INSTANCE_CURRENT)
		forget_resources(instance);
	set_definition(instance, definition, group);
	instance->was_started = !instance->is_unasked && !is_asked(instance, false) &&
				qd_machine_was_started(instance->env->machine, definition->table, group);
	for (uint32_t i = 0; i < instance->lifecycle.count; i++)
		instance->lifecycle.rules[i] = qd_instance_resource(instance, i)->rule;
	qd_lifecycle_tie(&instance->lifecycle, qd_table_ties(definition->table, group));
}

/* An earlier runner's start of a disk would take that from the next owner, while it counts as harmless. */
static void end_earlier_take(const struct qd_instance *instance, uint32_t i)
{
	const struct qd_scope scope = qd_instance_scope(instance, i);
	if (qd_table_disks(scope.table, scope.resource) != NULL && !qd_machine_is_empty(&scope))
		qd_machine_kill(&scope, 0);
}

bool qd_instance_has_left_maintenance(const struct qd_instance *instance)
{
	return instance->group->maintenance_ends != 0 &&
	       instance->group->maintenance == instance->definition->table->node;
}

void qd_instance_begin(struct qd_instance *instance, struct qd_mono now)
{
	struct qd_resource_rule rules[QD_RESOURCES_MAX];
	const uint32_t count = instance->group->count;
	const uint64_t seed = now.ns ^ (uint64_t)instance->report.id << 32;
	const bool maintenance = qd_table_in_maintenance(instance->definition->table, instance->group);
	instance->is_unclaimed = instance->is_unclaimed || maintenance;
	for (uint32_t i = 0; i < count; i++) {
		rules[i] = qd_instance_resource(instance, i)->rule;
		qd_instance_init_operation(instance, i);
		end_earlier_take(instance, i);
		if (instance->armed) /* what its probe finds was started by the runner before */
			instance->operations[i].token = instance->token;
		instance->operations[i].was_left_alone =
			instance->is_unclaimed || qd_instance_has_left_maintenance(instance);
		if (instance->is_unclaimed) /* an agent that cannot be called proves no stop */
			instance->operations[i].presence = QD_PRESENCE_SEEN;
	}
	instance->is_unasked = !is_asked(instance, false) && !is_asked(instance, has_started(instance));
	if (instance->is_unclaimed)
		qd_lifecycle_adopt(&instance->lifecycle, rules, count, seed, now);
	else if (instance->is_unasked)
		qd_lifecycle_rest(&instance->lifecycle, rules, count);
	else
		qd_lifecycle_init(&instance->lifecycle, rules, count, seed, now);
	qd_lifecycle_tie(&instance->lifecycle, qd_table_ties(instance->definition->table, instance->group));
	qd_instance_settle(instance, now);
	qd_instance_set_maintenance(instance, maintenance, now);
}

/* ------------------------------------------------ a newer table */

static void change_tests(struct qd_instance *instance, uint32_t i)
{
	qd_operation_change_tests(&instance->operations[i]);
	instance->due_operations |= instance->operations[i].kill != QD_KILL_NOTHING ? bit(i) : 0;
}

/* A farm's instance runs other checks at once: the next instance gets them only if they pass. */
static void try_checks(struct qd_instance *instance, uint64_t resources, struct qd_mono now)
{
	if (resources == 0 || instance->group->farm == 0 || !qd_instance_has_begun(instance))
		return;
	qd_lifecycle_check_anew(&instance->lifecycle, resources, now);
	qd_instance_settle(instance, now);
}

/* `group` is the same, but for its checks perhaps. A resource that has failed is tried again if it gets other ones.
 * Returns those that do. */
static uint64_t take_new_checks(struct qd_instance *instance, const struct qd_table *table,
				const struct qd_table_group *group, struct qd_mono now)
{
	const struct qd_table_resource *fresh = &qd_table_resources(table)[group->first];
	uint64_t changed = 0;
	for (uint32_t i = 0; i < instance->lifecycle.count && !instance->lifecycle.given_up; i++) {
		if (qd_table_same_checks(instance->definition->table, qd_instance_resource(instance, i),
					 table, &fresh[i]))
			continue;
		change_tests(instance, i);
		changed |= bit(i);
		if (instance->lifecycle.resources[i].state == QD_RESOURCE_FAILED)
			qd_instance_reset(instance, qd_instance_resource_id(instance, i), now);
	}
	return changed;
}

/* While it runs, only what the table changes stops; that may take back what an earlier table has begun. False: it does
 * not run. */
static bool hold_changed(struct qd_instance *instance, const struct qd_table *table,
			 const struct qd_table_group *group, struct qd_mono now)
{
	uint64_t changed = 0;
	if (!qd_instance_has_begun(instance) || !instance->lifecycle.wanted || instance->lifecycle.given_up) {
		instance->lifecycle.held = 0;
		return false;
	}
	for (uint32_t i = 0; i < instance->lifecycle.count; i++)
		if (qd_table_find_same(table, group, instance->definition->table,
				       qd_instance_resource(instance, i)) == QD_RESOURCES_MAX)
			changed |= bit(i);
	qd_lifecycle_hold(&instance->lifecycle, changed, now);
	qd_instance_settle(instance, now);
	return true;
}

void qd_instance_take_table(struct qd_instance *instance, struct qd_definition *newest, struct qd_mono now)
{
	const struct qd_table *table = newest->table;
	const struct qd_table_group *group = qd_table_find(table, instance->report.id);
	const bool known = group != NULL && instance->group != NULL;
	const bool same = known && qd_table_same_group(instance->definition->table, instance->group, table,
						       group, false);
	if (qd_instance_has_begun(instance))
		instance->report_is_due = true;
	else /* it is not reported: an earlier runner may have it */
		instance->is_unclaimed =
			same && (instance->is_unclaimed ||
				 qd_table_in_maintenance(instance->definition->table, instance->group));
	instance->age = same ? QD_INSTANCE_CURRENT : QD_INSTANCE_OUTDATED;
	qd_machine_tell(instance, QD_TELL_TABLE, QD_RESOURCE_ANY, now);
	qd_instance_set_maintenance(instance, group != NULL && qd_table_in_maintenance(table, group), now);
	if (same) {
		const uint64_t checked = take_new_checks(instance, table, group, now);
		qd_instance_define(instance, newest, group);
		try_checks(instance, checked, now);
	}
	const bool goes_on = known && hold_changed(instance, table, group, now);
	if (!same && !goes_on)
		qd_instance_stop(instance, now);
	for (uint32_t i = 0; i < instance->lifecycle.count;
	     i++) /* quorumd keeps them by their place in the table */
		instance->timed |= instance->operations[i].checks.count > 0 ? bit(i) : 0;
}

static bool is_missing(const struct qd_instance *instance, uint32_t agent)
{
	const struct qd_table *table = instance->definition->table;
	for (uint32_t i = 0; i < instance->lifecycle.count; i++)
		if (instance->operations[i].agent_is_missing &&
		    qd_table_same_text(table, agent, table, qd_instance_resource(instance, i)->agent))
			return true;
	return false;
}

/* No script that has another path now can be executed by its old one: waiting for that stop leads nowhere. */
static bool scripts_were_moved(const struct qd_instance *instance, const struct qd_table *fresh,
			       const struct qd_table_group *group)
{
	bool any = false;
	for (uint32_t i = 0; i < group->count; i++) {
		const uint32_t agent = qd_instance_resource(instance, i)->agent;
		if (qd_table_same_text(instance->definition->table, agent, fresh,
				       qd_table_resources(fresh)[group->first + i].agent))
			continue;
		if (!is_missing(instance, agent))
			return false;
		any = true;
	}
	return any;
}

/* A script that was corrected stops what the old one cannot. Another text of a script may be about another thing, and
 * would call it stopped: an operator has to say so. */
static bool is_corrected(const struct qd_instance *instance, const struct qd_table *fresh,
			 const struct qd_table_group *group)
{
	if (!qd_instance_has_begun(instance))
		return false;
	const struct qd_table *old = instance->definition->table;
	bool good = qd_table_same_group(old, instance->group, fresh, group, true) &&
		    (qd_instance_state(instance) == QD_GROUP_IS_STUCK ||
		     scripts_were_moved(instance, fresh, group));
	for (uint32_t i = 0; good && instance->age != QD_INSTANCE_TRUSTING && i < group->count; i++)
		good = qd_table_same_text(old, qd_instance_resource(instance, i)->script, fresh,
					  qd_table_resources(fresh)[group->first + i].script);
	return good;
}

/* The failures of the old script do not count against the corrected one. */
static void take_correction(struct qd_instance *instance, struct qd_definition *newest,
			    const struct qd_table_group *group, struct qd_mono now)
{
	const uint64_t corrected = instance->lifecycle.held;
	instance->age = QD_INSTANCE_CURRENT;
	qd_instance_define(instance, newest, group);
	instance->lifecycle.held = 0;
	for (uint32_t i = 0; i < instance->lifecycle.count && !instance->lifecycle.given_up; i++)
		if ((corrected & bit(i)) != 0)
			qd_instance_reset(instance, qd_instance_resource_id(instance, i), now);
}

/* Each resource goes on as what it was in `old`; a new one is probed. Returns those with other checks. */
static uint64_t carry_resources(struct qd_instance *instance, const struct qd_instance *old,
				struct qd_mono now)
{
	struct qd_resource_rule rules[QD_RESOURCES_MAX];
	uint32_t from[QD_RESOURCES_MAX];
	uint64_t checked = 0;
	const struct qd_table *table = instance->definition->table;
	instance->due_operations = instance->suspects = instance->timed = instance->surroundings.lacking = 0;
	for (uint32_t i = 0; i < instance->group->count; i++) {
		rules[i] = qd_instance_resource(instance, i)->rule;
		from[i] = qd_table_find_same(old->definition->table, old->group, table,
					     qd_instance_resource(instance, i));
		if (from[i] == QD_RESOURCES_MAX) {
			qd_instance_init_operation(instance, i);
			continue;
		}
		instance->operations[i] = old->operations[from[i]];
		instance->due_operations |= (old->due_operations >> from[i] & 1) << i;
		instance->suspects |= (old->suspects >> from[i] & 1) << i;
		instance->timed |= instance->operations[i].checks.count > 0 ? bit(i) : 0;
		if (!qd_table_same_checks(old->definition->table, qd_instance_resource(old, from[i]), table,
					  qd_instance_resource(instance, i))) {
			change_tests(instance, i);
			checked |= bit(i);
		}
	}
	qd_lifecycle_renew(&instance->lifecycle, &old->lifecycle, rules, from, instance->group->count, now);
	qd_lifecycle_tie(&instance->lifecycle, qd_table_ties(table, instance->group));
	if (!qd_table_gains_disk(old->definition->table, old->group, table, instance->group))
		return checked;
	qd_lifecycle_gain_disk(&instance->lifecycle);
	for (uint32_t i = 0; i < instance->group->count;
	     i++) /* the check of a set takes the disks that were added */
		if (qd_table_disks(table, qd_instance_resource(instance, i)) != NULL &&
		    instance->lifecycle.resources[i].state == QD_RESOURCE_ONLINE)
			instance->lifecycle.resources[i].check_at = now;
	return checked;
}

static bool has_name(const struct qd_instance *instance, const struct qd_scope *scope)
{
	for (uint32_t i = 0; i < instance->group->count; i++)
		if (qd_table_same_text(instance->definition->table, qd_instance_resource(instance, i)->name,
				       scope->table, scope->resource->name))
			return true;
	return false;
}

/* A group that runs goes on by the newest definition, once what that changes is down. */
static void renew(struct qd_instance *instance, struct qd_definition *newest,
		  const struct qd_table_group *group, struct qd_mono now)
{
	const struct qd_lifecycle *lifecycle = &instance->lifecycle;
	if (!lifecycle->wanted || lifecycle->given_up || lifecycle->suspended ||
	    qd_lifecycle_in_maintenance(lifecycle) || qd_lifecycle_is_probing(lifecycle) ||
	    !qd_lifecycle_has_room(lifecycle))
		return;
	struct qd_instance *old = qd_machine_new_instance(instance->env->machine);
	if (old == NULL)
		return; /* again at the next poll */
	*old = *instance;
	qd_definition_hold(old->definition);
	set_definition(instance, newest, group);
	const uint64_t checked = carry_resources(instance, old, now);
	for (uint32_t i = 0; i < old->lifecycle.count; i++) {
		const struct qd_scope scope = qd_instance_scope(old, i);
		if (!has_name(instance, &scope))
			qd_machine_remove(&scope);
	}
	qd_definition_drop(old->definition);
	qd_machine_free_instance(instance->env->machine, old);
	qd_instance_clear_reason(instance, now);
	qd_instance_settle(instance, now);
	try_checks(instance, checked, now);
}

bool qd_instance_catch_up(struct qd_instance *instance, struct qd_definition *newest, struct qd_mono now)
{
	const struct qd_table_group *group = qd_table_find(newest->table, instance->report.id);
	const bool down = qd_instance_is_down(instance);
	if (group == NULL && instance->group != NULL && !qd_instance_has_begun(instance))
		return false; /* an earlier runner may have it: it is probed like any other */
	if (group == NULL) {
		instance->age = down ? QD_INSTANCE_REMOVED : instance->age;
		instance->report_is_due = instance->report_is_due || down;
	} else if (is_corrected(instance, newest->table, group)) {
		take_correction(instance, newest, group, now);
	} else if (!down) {
		renew(instance, newest, group, now);
	} else {
		qd_instance_define(instance, newest, group);
		return true;
	}
	return false;
}
