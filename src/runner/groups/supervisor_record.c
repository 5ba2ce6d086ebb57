/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/groups/supervisor_record.h"

#include "runner/process/log.h"
#include "runner/process/orphan_output.h"
#include "runner/process/secrets.h"
#include "runner/groups/instance_report.h"
#include "runner/groups/instance_running.h"

#include <inttypes.h>
#include <string.h>

/* ------------------------------------------------ saving */

static enum qd_record_order order_of(const struct qd_instance_order *o)
{
	if (!o->due)
		return QD_RECORD_NO_ORDER;
	if (o->pause)
		return o->start ? QD_RECORD_RESUME : QD_RECORD_SUSPEND;
	return !o->start ? QD_RECORD_STOP : o->early ? QD_RECORD_RECOVER : QD_RECORD_START;
}

/* True: `to` has changed. */
static bool save_one(struct qd_instance *k, uint64_t epoch, struct qd_record_group *to)
{
	struct qd_record_group g;
	memset(&g, 0, sizeof g);
	if (!k->lifecycle.suspended)
		k->epoch = epoch;
	g.id = k->message.group.id;
	g.token = k->token;
	g.epoch = k->epoch;
	g.turn = k->message.turn;
	g.armed = k->armed;
	g.adopted = k->adopted;
	qd_lifecycle_save(&k->lifecycle, &g.lifecycle);
	g.order = order_of(&k->order);
	g.order_turn = k->order.turn;
	g.order_token = k->order.token;
	/* NOLINTNEXTLINE(bugprone-suspicious-memory-comparison): other padding costs one saving too many */
	const bool changed = memcmp(&g, to, sizeof g) != 0;
	memcpy(to, &g, sizeof g);
	k->saved = true;
	return changed;
}

/* A record has no room for the definition that a group is stopped with, nor for the checks that follow a maintenance. */
static bool can_tell(const struct qd_instance *k)
{
	return k->group != NULL && k->begun && !k->changes &&
	       (qd_lifecycle_in_maintenance(&k->lifecycle) || !qd_lifecycle_is_probing(&k->lifecycle));
}

bool qd_supervisor_save(struct qd_supervisor *w, uint64_t epoch, struct qd_record *record)
{
	bool complete = w->count <= QD_GROUPS_MAX;
	const uint32_t count = complete ? w->count : QD_GROUPS_MAX;
	const bool all = epoch != record->epoch || count != record->count;
	bool changed = all || record->lease.begin_stop.ns != w->lease.begin_stop.ns;
	for (uint32_t i = 0; i < count; i++) {
		struct qd_instance *k = w->list[i];
		complete = complete && can_tell(k);
		if (all || !k->saved || record->groups[i].id != k->message.group.id)
			changed = save_one(k, epoch, &record->groups[i]) || changed;
	}
	changed = changed || complete != record->complete;
	record->complete = complete;
	record->count = count;
	record->lease = w->lease;
	record->epoch = epoch;
	return changed;
}

/* ------------------------------------------------ restoring */

static void find_output(struct qd_instance *k, uint32_t i)
{
	char scope[QD_SCOPE_NAME_MAX];
	const struct qd_output_source source = {
		.group = qd_instance_name(k),
		.resource = resource_name(k, i),
		.is_command = resource(k, i)->kind == QD_AGENT_PROCESS,
		.filter = resource(k, i)->rule.output,
	};
	qd_secrets_recall(qd_table_text(k->definition->table, resource(k, i)->parameters));
	qd_secrets_recall(qd_table_text(k->definition->table, resource(k, i)->launch));
	qd_instance_scope(k, i, scope);
	qd_orphan_output_find(&k->env->outputs, &k->env->scopes.cgroups, scope, &source);
}

static void restore_operation(struct qd_instance *k, uint32_t i, const struct qd_record_group *g)
{
	char scope[QD_SCOPE_NAME_MAX];
	struct qd_operation *t = &k->operations[i];
	qd_instance_init_operation(k, i);
	t->token = g->token;
	t->ran = g->token != 0 && (g->lifecycle.down >> i & 1) == 0;
	qd_instance_scope(k, i, scope);
	/* A start of a disk that is still under way would take it from the next owner, while it counts as harmless. */
	if (((g->lifecycle.online | g->lifecycle.down) >> i & 1) == 0 &&
	    qd_table_resources(k->definition->table)[k->group->first + i].rule.suspend_by == QD_SUSPEND_FENCE)
		qd_scope_kill(&k->env->scopes, scope, 0);
	if ((g->lifecycle.online >> i & 1) == 0)
		return;
	t->watch = qd_scope_watch(&k->env->scopes, scope);
	t->lives = !qd_scope_is_empty(&k->env->scopes, scope);
}

static void restore_lifecycle(struct qd_instance *k, const struct qd_record_group *g, struct qd_mono now)
{
	struct qd_resource_rule rules[QD_RESOURCES_MAX];
	struct qd_runner_group *told = &k->message.group;
	for (uint32_t i = 0; i < k->group->count; i++) {
		rules[i] = resource(k, i)->rule;
		restore_operation(k, i, g);
	}
	qd_lifecycle_restore(&k->lifecycle, rules, k->group->count, &g->lifecycle,
			     qd_table_ties(k->definition->table, k->group), now);
	k->begun = true;
	k->adopted = g->adopted;
	k->epoch = g->epoch;
	told->is = qd_lifecycle_group_state(&k->lifecycle);
	const bool stops =
		told->is == QD_GROUP_IS_STOPPING && (g->armed || qd_lifecycle_is_harmless(&k->lifecycle));
	const bool goes_on = k->lifecycle.wanted || stops;
	if (goes_on && g->turn == 0 && !g->adopted) { /* an earlier quorumd has started it */
		told->token = g->token;
		told->epoch = g->epoch;
	}
	if (k->lifecycle.wanted)
		qd_log_line(QD_LEVEL_NOTICE, "%s is adopted, token %" PRIu64, qd_instance_name(k), g->token);
	qd_instance_settle(k, now);
}

static void restore_one(struct qd_instance *k, const struct qd_record_group *g, struct qd_mono now)
{
	const struct qd_table *t = k->definition->table;
	const struct qd_instance_order order = {
		.due = true,
		.start = g->order != QD_RECORD_STOP && g->order != QD_RECORD_SUSPEND,
		.pause = g->order == QD_RECORD_SUSPEND || g->order == QD_RECORD_RESUME,
		.early = g->order == QD_RECORD_RECOVER,
		.turn = g->order_turn,
		.token = g->order_token,
	};
	if (g->order != QD_RECORD_NO_ORDER)
		k->order = order;
	k->message.turn = g->turn;
	k->token = g->token;
	k->due = true;
	if (qd_table_in_maintenance(t, k->group))
		return;
	k->armed = g->armed;
	if (g->digest == 0 || g->digest == qd_table_digest(t, k->group))
		restore_lifecycle(k, g, now);
}

void qd_supervisor_restore(struct qd_supervisor *w, const struct qd_record *record, struct qd_mono now)
{
	w->lease = record->lease;
	w->over = false;
	for (uint32_t i = 0; i < w->count; i++) {
		struct qd_instance *k = w->list[i];
		const struct qd_record_group *g = qd_record_find(record, k->message.group.id);
		for (uint32_t at = 0; k->group != NULL && at < k->group->count; at++)
			if (g == NULL || (g->lifecycle.down >> at & 1) == 0)
				find_output(k, at);
		if (k->group != NULL && g != NULL)
			restore_one(k, g, now);
	}
}

/* ------------------------------------------------ for the runner of the next quorumd */

void qd_supervisor_request(const struct qd_supervisor *w, struct qd_record *request)
{
	const struct qd_table *t = w->newest != NULL ? w->newest->table : NULL;
	memset(request, 0, sizeof *request);
	for (uint32_t i = 0; t != NULL && i < t->group_count; i++) {
		const struct qd_table_group *g = &qd_table_groups(t)[i];
		if (!qd_table_in_maintenance(t, g))
			request->groups[request->count++] =
				(struct qd_record_group){.id = g->id, .digest = qd_table_digest(t, g)};
	}
}

/* Its digest; 0: the next runner does not take it as it is. */
static uint64_t requested(const struct qd_instance *k, const struct qd_record *request)
{
	const struct qd_record_group *g = qd_record_find(request, k->message.group.id);
	const bool same = g != NULL && k->group != NULL && !k->adopted &&
			  g->digest == qd_table_digest(k->definition->table, k->group);
	return same ? g->digest : 0;
}

bool qd_supervisor_is_blocked(const struct qd_supervisor *w, const struct qd_record *request)
{
	for (uint32_t i = 0; i < w->count; i++) {
		const struct qd_instance *k = w->list[i];
		const bool stuck = k->begun && !qd_lifecycle_in_maintenance(&k->lifecycle) &&
				   qd_lifecycle_group_state(&k->lifecycle) == QD_GROUP_IS_STUCK;
		if (stuck && (k->changes || requested(k, request) == 0))
			return true;
	}
	return false;
}

bool qd_supervisor_answer(struct qd_supervisor *w, const struct qd_record *request, struct qd_record *record,
			  struct qd_mono now)
{
	bool ready = record->complete;
	for (uint32_t i = 0; i < w->count; i++) {
		struct qd_instance *k = w->list[i];
		const bool stays = qd_lifecycle_in_maintenance(&k->lifecycle) || qd_instance_is_down(k) ||
				   requested(k, request) != 0;
		if (!stays && k->lifecycle.wanted) {
			qd_log_line(QD_LEVEL_WARNING,
				    "%s: the next quorumd has another definition of it: it is stopped",
				    qd_instance_name(k));
			qd_instance_stop(k, now);
		}
		ready = ready && stays && qd_lifecycle_is_settled(&k->lifecycle);
	}
	if (!ready)
		return false;
	record->count = 0;
	for (uint32_t i = 0; i < w->count; i++) {
		struct qd_record_group g = record->groups[i];
		g.digest = requested(w->list[i], request);
		g.turn = 0;
		g.order = QD_RECORD_NO_ORDER; /* a stop never waits */
		if (g.digest != 0)
			record->groups[record->count++] = g;
	}
	return true;
}
