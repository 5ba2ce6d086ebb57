/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/groups/instance.h"

#include "base/assert.h"
#include "runner/process/log.h"
#include "runner/groups/instance_blame.h"
#include "runner/groups/instance_disks.h"
#include "runner/groups/instance_report.h"
#include "runner/groups/instance_running.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct qd_instance *qd_instance_new(struct qd_instance_env *env, uint32_t id)
{
	struct qd_instance *k = calloc(1, sizeof *k);
	if (k == NULL)
		return NULL;
	k->env = env;
	k->next = QD_NEVER;
	k->message.kind = QD_RUNNER_GROUP;
	k->message.level = QD_LEVEL_NOTICE;
	k->message.group.id = id;
	k->message.group.culprit = QD_RESOURCE_ANY;
	k->failures.group = id;
	return k;
}

void qd_instance_free(struct qd_instance *k)
{
	if (k == NULL)
		return;
	qd_definition_drop(k->definition);
	qd_failures_free(&k->failures);
	free(k);
}

/* ------------------------------------------------ its resources */

static struct qd_operation_env env_of(const struct qd_instance *k, uint32_t i)
{
	struct qd_operation_env p = {
		.scopes = &k->env->scopes,
		.outputs = &k->env->outputs,
		.call = {.what = k->operations[i].what,
			 .token = k->operations[i].token,
			 .forced = k->operations[i].forced,
			 .online = k->begun && k->lifecycle.resources[i].state == QD_RESOURCE_ONLINE,
			 .helper = k->env->helper,
			 .cluster = k->env->cluster,
			 .node = k->env->node,
			 .peers = k->env->peers,
			 .group = qd_instance_name(k),
			 .table = k->definition->table,
			 .resource = resource(k, i)},
	};
	qd_instance_scope(k, i, p.scope);
	return p;
}

/* ------------------------------------------------ between the lifecycle and the operations */

static void note_forced_stop(const struct qd_instance *k, uint32_t i)
{
	const struct qd_resource *r = &k->lifecycle.resources[i];
	if (r->state == QD_RESOURCE_STOPPING && r->stop_phase > QD_STOP_POLITE && !k->lifecycle.hurried)
		qd_log_line(QD_LEVEL_WARNING, "%s: %s: stop took longer than %g s: SIGKILL",
			    qd_instance_name(k), resource_name(k, i),
			    (double)qd_span_to_ms(k->lifecycle.rules[i].stop_timeout) / 1000);
}

static void take_asks(struct qd_instance *k)
{
	for (uint32_t a = 0; a < k->lifecycle.ask_count; a++) {
		const struct qd_resource_ask *ask = &k->lifecycle.asks[a];
		struct qd_operation *t = &k->operations[ask->resource];
		if (ask->what == QD_DO_END)
			note_forced_stop(k, ask->resource);
		if (ask->what == QD_DO_CANCEL)
			t->unawaited = k->lifecycle.resources[ask->resource].recalled;
		if (ask->what == QD_DO_START)
			t->token = k->token;
		if (ask->what == QD_DO_END || ask->what == QD_DO_CANCEL)
			qd_operation_end(t, ask->what == QD_DO_END);
		else
			qd_operation_ask(t, ask->what);
		k->due_operations |= bit(ask->resource);
	}
	k->lifecycle.ask_count = 0;
}

static void answer(struct qd_instance *k, uint32_t i, struct qd_mono now)
{
	const struct qd_resource *r = &k->lifecycle.resources[i];
	const bool was_broken = r->broken;
	const bool waited = r->waits;
	const bool was_up = r->state == QD_RESOURCE_STARTING || r->state == QD_RESOURCE_ONLINE;
	const uint32_t was_slow = r->slow;
	const uint32_t repeats = r->repeats;
	const bool suspends = r->busy == QD_DO_SUSPEND && !r->ended;
	const bool proof = r->busy == QD_DO_CHECK && !r->ended;
	/* Nobody has asked for a stop yet: this is its first check. */
	const bool first = r->state == QD_RESOURCE_STOPPING && r->busy == QD_DO_CHECK &&
			   r->stop_step != QD_STEP_STOP && qd_mono_is_never(r->stop_by);
	if (r->state == QD_RESOURCE_ONLINE && qd_operation_time(&k->operations[i], now))
		k->timed |= bit(i);
	const enum qd_resource_did did = qd_operation_take(&k->operations[i]);
	if (first && did == QD_DID_GOOD && !qd_lifecycle_in_maintenance(&k->lifecycle) &&
	    r->stop_step != QD_STEP_ADOPT)
		qd_instance_explain_found(k, i);
	if (!was_up && did == QD_DID_STOPPED && resource(k, i)->kind == QD_AGENT_PROCESS)
		qd_outputs_release(&k->env->outputs, qd_instance_name(k), resource_name(k, i));
	qd_lifecycle_done(&k->lifecycle, i, did, qd_instance_fault(k, i, now), now);
	if (suspends && did != QD_DID_GOOD && r->suspension == QD_SUSPENSION_NONE)
		qd_instance_explain_suspension(k, i);
	else if (r->broken && !was_broken)
		qd_instance_explain_failure(k, i);
	else if (r->state == QD_RESOURCE_ONLINE && r->slow != was_slow)
		qd_instance_explain_slowness(k, i);
	else if (r->state == QD_RESOURCE_ONLINE && r->repeats != repeats)
		qd_instance_explain_repeat(k, i);
	else if (proof && r->state == QD_RESOURCE_STUCK && k->message.group.culprit == i &&
		 strstr(k->message.text, UNENDED) != NULL)
		qd_instance_explain_stuck(k, i); /* they could: a call was under way as its time ran out */
	else if (was_up && r->waits)
		qd_instance_explain_wait(k, i);
	else if (waited && !r->waits && k->message.group.culprit == i)
		qd_instance_explain(k, QD_RESOURCE_ANY, "%s", "");
	take_asks(k);
}

/* A fork takes its time. So what is frozen comes first, and what is behind a fenced disk last: the group is harmless without that,
 * and a file system has all that there is to write by then. */
static void order_suspension(struct qd_instance *k)
{
	uint64_t agents = 0, fenced = 0;
	bool freezes = false, unproved = false;
	for (uint32_t i = 0; i < k->lifecycle.count; i++) {
		const struct qd_operation *t = &k->operations[i];
		const enum qd_suspend_by by = (enum qd_suspend_by)k->lifecycle.rules[i].suspend_by;
		if (t->what != QD_DO_SUSPEND || t->phase == QD_OPERATION_IDLE)
			continue;
		const uint64_t asked = t->phase == QD_OPERATION_ASKED && !t->kill ? bit(i) : 0;
		agents |= by == QD_SUSPEND_AGENT ? asked : 0;
		fenced |= by == QD_SUSPEND_FENCE ? asked : 0;
		freezes = freezes || (by == QD_SUSPEND_FREEZE && asked != 0);
		unproved = unproved || by != QD_SUSPEND_FENCE;
	}
	k->due_operations |= agents | fenced;
	k->due_operations &= ~((freezes ? agents : 0) | (unproved ? fenced : 0));
}

void qd_instance_settle(struct qd_instance *k, struct qd_mono now)
{
	bool answered = true;
	k->saved = false;
	take_asks(k);
	while (answered) {
		answered = false;
		for (uint32_t i = 0; i < k->lifecycle.count; i++) {
			if (k->operations[i].phase != QD_OPERATION_DONE)
				continue;
			answer(k, i, now);
			answered = true;
		}
	}
	qd_instance_note_running(k);
	order_suspension(k);
	k->next = qd_mono_min(qd_lifecycle_deadline(&k->lifecycle), qd_stall_deadline(&k->lifecycle));
	k->next = qd_mono_min(k->next, qd_disk_watch_deadline(&k->disks));
	for (uint32_t i = 0; i < k->lifecycle.count; i++) {
		k->next = qd_mono_min(k->next, k->operations[i].poll_at);
		if ((k->suspects & bit(i)) != 0 && k->operations[i].phase == QD_OPERATION_IDLE)
			k->next = now;
	}
	qd_instance_compare(k);
}

bool qd_instance_step(struct qd_instance *k, struct qd_mono now)
{
	if (k->due_operations == 0)
		return false;
	const uint32_t i = (uint32_t)__builtin_ctzll(k->due_operations);
	const struct qd_operation_env env = env_of(k, i);
	k->due_operations &= ~bit(i);
	const bool started = qd_operation_step(&k->operations[i], &env, now);
	qd_instance_note_check(k, i, now);
	qd_instance_settle(k, now);
	return started;
}

bool qd_instance_exited(struct qd_instance *k, pid_t pid, int status, struct qd_mono now)
{
	for (uint32_t i = 0; i < k->lifecycle.count; i++) {
		if (k->operations[i].pid != pid) {
			if (k->operations[i].starter == pid) {
				qd_operation_lost(&k->operations[i], status);
				qd_instance_changed(k, -1, pid, now);
			}
			if (qd_operation_is_due(&k->operations[i]))
				k->due_operations |= bit(i);
			continue;
		}
		const struct qd_operation_env env = env_of(k, i);
		const bool is_agent = k->operations[i].step == QD_CALL_MAIN;
		qd_operation_exited(&k->operations[i], &env, status, now);
		if (is_agent)
			qd_instance_read_agent(k, i, status);
		qd_instance_settle(k, now);
		return true;
	}
	return false;
}

/* ------------------------------------------------ its definition */

static void forget(struct qd_instance *k)
{
	for (uint32_t i = 0; i < k->lifecycle.count; i++) {
		const struct qd_operation_env env = env_of(k, i);
		qd_scope_remove(env.scopes, env.scope);
	}
	k->lifecycle.count = 0;
	k->due_operations = 0;
	k->suspects = 0;
	k->begun = false;
}

static struct qd_started note_of(const struct qd_instance *k)
{
	return (struct qd_started){k->definition->table->state_dir, qd_instance_name(k)};
}

static bool asks(const struct qd_instance *k, bool has_started)
{
	const struct qd_table *t = k->definition->table;
	return qd_table_asks(k->group, t->node, has_started) || qd_table_in_maintenance(t, k->group);
}

/* An earlier release has left no note, but perhaps processes. */
static bool has_started(const struct qd_instance *k)
{
	bool found = k->was_started;
	for (uint32_t i = 0; i < k->group->count && !found; i++) {
		const struct qd_operation_env env = env_of(k, i);
		found = qd_operation_may_run(&k->operations[i]) || !qd_scope_is_empty(env.scopes, env.scope);
	}
	return found;
}

void qd_instance_define(struct qd_instance *k, struct qd_definition *d, const struct qd_table_group *group)
{
	if (k->changes)
		forget(k);
	qd_definition_hold(d);
	qd_definition_drop(k->definition);
	k->definition = d;
	k->group = group;
	k->changes = false;
	const struct qd_started note = note_of(k);
	k->was_started = !k->unasked && !asks(k, false) && qd_started_is_noted(&note);
	for (uint32_t i = 0; i < k->lifecycle.count; i++)
		k->lifecycle.rules[i] = resource(k, i)->rule;
	qd_lifecycle_tie(&k->lifecycle, qd_table_ties(d->table, group));
}

void qd_instance_begin(struct qd_instance *k, struct qd_mono now)
{
	struct qd_resource_rule rules[QD_RESOURCES_MAX];
	const uint64_t seed = now.ns ^ (uint64_t)k->message.group.id << 32;
	const bool maintenance = qd_table_in_maintenance(k->definition->table, k->group);
	k->adopted = maintenance || k->was_in_maintenance;
	for (uint32_t i = 0; i < k->group->count; i++) {
		rules[i] = resource(k, i)->rule;
		qd_instance_init_operation(k, i);
		k->operations[i].unwatched = k->operations[i].ran =
			k->adopted; /* an agent that cannot be called proves no stop */
	}
	k->was_in_maintenance = false;
	k->unasked = !asks(k, false) && !asks(k, has_started(k));
	if (k->adopted)
		qd_lifecycle_adopt(&k->lifecycle, rules, k->group->count, seed, now);
	else if (k->unasked)
		qd_lifecycle_rest(&k->lifecycle, rules, k->group->count);
	else
		qd_lifecycle_init(&k->lifecycle, rules, k->group->count, seed, now);
	qd_lifecycle_tie(&k->lifecycle, qd_table_ties(k->definition->table, k->group));
	k->begun = true;
	qd_instance_settle(k, now);
	qd_instance_set_maintenance(k, maintenance, now);
}

/* Between two attempts to stop it: its agents have been asked, and none is under way. */
static bool is_idle(const struct qd_instance *k)
{
	for (uint32_t i = 0; i < k->lifecycle.count; i++)
		if (k->operations[i].phase != QD_OPERATION_IDLE || k->operations[i].kill)
			return false;
	return !k->lifecycle.wanted;
}

void qd_instance_follow_owners(struct qd_instance *k, struct qd_mono now)
{
	if (!k->begun || k->gone || k->order.due || k->unasked != asks(k, false))
		return;
	const bool down = qd_instance_is_down(k);
	if (k->unasked || (!down && is_idle(k) && !has_started(k))) {
		qd_instance_explain(k, QD_RESOURCE_ANY, "%s", "");
		qd_instance_begin(k, now);
	} else if (down) {
		const struct qd_started note = note_of(k);
		qd_started_forget(&note);
		k->was_started = false;
		k->unasked = true;
	}
}

void qd_instance_set_maintenance(struct qd_instance *k, bool maintenance, struct qd_mono now)
{
	if (!k->begun || qd_lifecycle_in_maintenance(&k->lifecycle) == maintenance)
		return;
	qd_log_line(QD_LEVEL_NOTICE, "%s is %s", qd_instance_name(k),
		    maintenance ? "in maintenance: it is left alone" : "supervised again");
	k->armed = false; /* the next start is */
	k->adopted = true;
	for (uint32_t i = 0; i < k->lifecycle.count; i++)
		k->operations[i].unwatched = true;
	qd_lifecycle_set_maintenance(&k->lifecycle, maintenance, now);
	qd_instance_settle(k, now);
}

bool qd_instance_stop_changed(struct qd_instance *k, const struct qd_table *t,
			      const struct qd_table_group *group, struct qd_mono now)
{
	uint64_t changed = 0;
	if (!k->begun || !k->lifecycle.wanted || k->lifecycle.given_up) {
		k->lifecycle.held =
			0; /* all of it stops; this table may take back what an earlier one has changed */
		return false;
	}
	for (uint32_t i = 0; i < k->lifecycle.count; i++)
		if (qd_table_find_same(t, group, k->definition->table, resource(k, i)) == QD_RESOURCES_MAX)
			changed |= bit(i);
	qd_lifecycle_hold(&k->lifecycle, changed, now);
	qd_instance_settle(k, now);
	return true;
}

/* Each resource goes on as what it was; a new one begins. */
static void take_over(struct qd_instance *k, const struct qd_instance *old, struct qd_mono now)
{
	struct qd_resource_rule rules[QD_RESOURCES_MAX];
	uint32_t from[QD_RESOURCES_MAX];
	k->due_operations = 0;
	k->suspects = 0;
	for (uint32_t i = 0; i < k->group->count; i++) {
		rules[i] = resource(k, i)->rule;
		from[i] = qd_table_find_same(old->definition->table, old->group, k->definition->table,
					     resource(k, i));
		if (from[i] == QD_RESOURCES_MAX) {
			qd_instance_init_operation(k, i);
			continue;
		}
		k->operations[i] = old->operations[from[i]];
		k->due_operations |= (old->due_operations >> from[i] & 1) << i;
		k->suspects |= (old->suspects >> from[i] & 1) << i;
	}
	qd_lifecycle_renew(&k->lifecycle, &old->lifecycle, rules, from, k->group->count, now);
	if (!qd_table_gains_disk(old->definition->table, old->group, k->definition->table, k->group))
		return;
	qd_lifecycle_gain_disk(&k->lifecycle);
	for (uint32_t i = 0; i < k->group->count;
	     i++) /* the check of a set takes the disks that were added */
		if (qd_table_disks(k->definition->table, resource(k, i)) != NULL &&
		    k->lifecycle.resources[i].state == QD_RESOURCE_ONLINE)
			k->lifecycle.resources[i].check_at = now;
}

bool qd_instance_renew(struct qd_instance *k, struct qd_definition *d, const struct qd_table_group *group,
		       struct qd_mono now)
{
	const struct qd_lifecycle *l = &k->lifecycle;
	const bool can = k->begun && l->wanted && !l->given_up && !qd_lifecycle_in_maintenance(l) &&
			 !qd_lifecycle_is_probing(l) && !l->suspended && qd_lifecycle_has_room(l);
	struct qd_instance *old = can ? malloc(sizeof *old) : NULL;
	if (old == NULL)
		return false;
	*old = *k;
	qd_definition_hold(d);
	k->definition = d;
	k->group = group;
	k->changes = false;
	take_over(k, old, now);
	qd_lifecycle_tie(&k->lifecycle, qd_table_ties(d->table, group));
	for (uint32_t i = 0; i < old->lifecycle.count; i++) {
		const struct qd_operation_env env = env_of(old, i);
		if (!qd_instance_has_scope(k, env.scope))
			qd_scope_remove(env.scopes, env.scope);
	}
	qd_definition_drop(old->definition);
	free(old);
	qd_instance_explain(k, QD_RESOURCE_ANY, "%s", "");
	qd_instance_settle(k, now);
	return true;
}

/* ------------------------------------------------ orders */

void qd_instance_order(struct qd_instance *k, const struct qd_instance_order *order)
{
	k->order = *order;
	k->order.due = true;
}

static void start(struct qd_instance *k, struct qd_mono now)
{
	if (k->adopted && k->lifecycle.wanted)
		k->token = k->order.token;
	for (uint32_t i = 0; k->adopted && i < k->lifecycle.count; i++)
		k->operations[i].token = k->operations[i].token != 0 ? k->operations[i].token : k->token;
	k->adopted = k->unasked = false;
	k->armed = true;
	if (k->lifecycle.wanted && !k->lifecycle.given_up && !k->lifecycle.early &&
	    k->order.token == k->token) {
		qd_lifecycle_confirm(&k->lifecycle, now);
		return;
	}
	const bool goes_on = qd_group_awaits_order(qd_lifecycle_group_state(&k->lifecycle));
	if (k->order.token != k->token &&
	    !goes_on) { /* what was started with another one is not this start's */
		qd_lifecycle_stop(&k->lifecycle, now);
		take_asks(k);
	}
	k->token = k->order.token;
	if (!goes_on)
		qd_instance_explain(k, QD_RESOURCE_ANY, "%s", "");
	if (k->order.early)
		qd_lifecycle_recover(&k->lifecycle, now);
	else
		qd_lifecycle_start(&k->lifecycle, now);
}

static void suspend_or_resume(struct qd_instance *k, struct qd_mono now)
{
	if (k->begun && !k->order.start)
		qd_lifecycle_suspend(&k->lifecycle, now);
	if (k->begun && k->order.start && k->lifecycle.suspended) {
		k->armed = true;
		qd_lifecycle_resume(&k->lifecycle, now);
	}
}

static void obey(struct qd_instance *k, bool may_start, struct qd_mono now)
{
	const bool is_there = k->group != NULL && !k->gone;
	if (is_there && (!k->begun || (k->order.start && ((k->changes && !k->order.pause) || !may_start))))
		return; /* a start waits for the newest definition */
	if (k->order.pause)
		suspend_or_resume(k, now);
	else if (k->order.start && !is_there)
		qd_instance_explain(k, QD_RESOURCE_ANY, "not started: it is not in the configuration");
	else if (k->order.start)
		start(k, now);
	else if (k->begun && k->order.evict)
		qd_instance_evict(k, now);
	else if (k->begun)
		qd_lifecycle_stop(&k->lifecycle, now);
	k->order.due = false;
	k->message.turn = k->order.turn;
	k->due = true;
}

void qd_instance_changed(struct qd_instance *k, int watch, pid_t guard, struct qd_mono now)
{
	for (uint32_t i = 0; i < k->lifecycle.count; i++) {
		const struct qd_operation *t = &k->operations[i];
		if (t->lives && ((watch >= 0 && t->watch == watch) || (guard > 0 && t->starter == guard))) {
			k->suspects |= bit(i);
			k->next = now;
		}
	}
}

/* Who lost all its processes is checked at once, and not when its next check is due. */
static void check_suspects(struct qd_instance *k, struct qd_mono now)
{
	for (uint32_t i = 0; i < k->lifecycle.count && k->suspects != 0; i++) {
		struct qd_resource *r = &k->lifecycle.resources[i];
		if ((k->suspects & bit(i)) == 0 || k->operations[i].phase != QD_OPERATION_IDLE)
			continue;
		k->suspects &= ~bit(i);
		const struct qd_operation_env env = env_of(k, i);
		if (r->state == QD_RESOURCE_ONLINE && qd_operation_has_died(&k->operations[i], &env))
			r->check_at = now;
	}
}

void qd_instance_poll(struct qd_instance *k, bool may_start, struct qd_mono now)
{
	for (uint32_t i = 0; i < k->lifecycle.count; i++) {
		if (!qd_mono_reached(now, k->operations[i].poll_at))
			continue;
		const struct qd_operation_env env = env_of(k, i);
		qd_operation_poll(&k->operations[i], &env, now);
	}
	check_suspects(k, now);
	qd_instance_disks_expire(k, now);
	if (qd_stall_calls_others(&k->env->stall, k->message.group.id, &k->lifecycle, now))
		k->env->calls_others = true;
	if (k->begun)
		qd_lifecycle_poll(&k->lifecycle, now);
	take_asks(k);
	if (k->order.due)
		obey(k, may_start, now);
	qd_instance_settle(k, now);
}

void qd_instance_probed(struct qd_instance *k, uint32_t objections, struct qd_mono now)
{
	if (k->message.group.is != QD_GROUP_IS_FAILED)
		return;
	qd_lifecycle_probed(&k->lifecycle, objections, now);
	if (!k->lifecycle.given_up)
		qd_log_line(QD_LEVEL_NOTICE, "%s: the cause of its failure is gone: it may start here again",
			    qd_instance_name(k));
	qd_instance_settle(k, now);
}

void qd_instance_stop(struct qd_instance *k, struct qd_mono now)
{
	if (k->begun)
		qd_lifecycle_stop(&k->lifecycle, now);
	qd_instance_settle(k, now);
}

void qd_instance_suspend(struct qd_instance *k, struct qd_mono now)
{
	if (k->begun)
		qd_lifecycle_suspend(&k->lifecycle, now);
	qd_instance_settle(k, now);
}

void qd_instance_hurry(struct qd_instance *k, struct qd_mono now)
{
	if (k->begun)
		qd_lifecycle_hurry(&k->lifecycle, now);
	qd_instance_settle(k, now);
}

/* ------------------------------------------------ what can be asked */

bool qd_instance_is_down(const struct qd_instance *k)
{
	const enum qd_group_is is = k->begun ? qd_lifecycle_group_state(&k->lifecycle) : QD_GROUP_IS_OFFLINE;
	return is == QD_GROUP_IS_OFFLINE || is == QD_GROUP_IS_FAILED;
}

bool qd_instance_has_scope(const struct qd_instance *k, const char *scope)
{
	for (uint32_t i = 0; k->group != NULL && i < k->group->count; i++) {
		const struct qd_operation_env env = env_of(k, i);
		if (strcmp(env.scope, scope) == 0)
			return true;
	}
	return false;
}
