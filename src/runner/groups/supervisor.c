/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/groups/supervisor.h"

#include "base/assert.h"
#include "core/rules.h"
#include "os/loop.h"
#include "runner/process/log.h"
#include "runner/groups/instance_running.h"
#include "runner/groups/supervisor_lease.h"

#include <stdio.h>
#include <string.h>

enum {
	ALONE_AGAIN_MS = 100,	  /* between two attempts to take the instance lock */
	STARTS_PER_STEP = 4,	  /* a fork takes up to a millisecond, and orders and deadlines wait */
	OPERATIONS_PER_STEP = 64, /* killing is faster */
};

void qd_supervisor_init(struct qd_supervisor *w)
{
	*w = (struct qd_supervisor){
		.ask_at = QD_MONO_ZERO,
		.kill_at = QD_NEVER,
		.lease = {.begin_stop = QD_NEVER, .stopped_by = QD_NEVER},
		.failure = {.kind = QD_RUNNER_REPORT,
			    .report = QD_REPORT_STOP_FAILED,
			    .level = QD_LEVEL_ERROR},
	};
	qd_scopes_init(&w->env.scopes);
	w->env.outputs.epoll_fd = -1;
}

void qd_supervisor_close(struct qd_supervisor *w)
{
	for (uint32_t i = 0; i < w->count; i++)
		qd_instance_free(w->list[i]);
	qd_definition_drop(w->newest);
	qd_outputs_close(&w->env.outputs);
	qd_scopes_close(&w->env.scopes);
	qd_supervisor_init(w);
}

struct qd_instance *qd_supervisor_find(const struct qd_supervisor *w, uint32_t id)
{
	for (uint32_t i = 0; i < w->count; i++)
		if (w->list[i]->message.group.id == id)
			return w->list[i];
	return NULL;
}

static struct qd_instance *add(struct qd_supervisor *w, uint32_t id)
{
	struct qd_instance *k = w->count < QD_INSTANCES_MAX ? qd_instance_new(&w->env, id) : NULL;
	if (k != NULL)
		w->list[w->count++] = k;
	return k;
}

/* A start waits for a lease that lasts: quorumd, which sends both, sends a stop when it has lost the lease. */
static bool may_start(const struct qd_supervisor *w, struct qd_mono now)
{
	return !w->ending && !qd_mono_is_never(w->lease.begin_stop) &&
	       !qd_mono_reached(now, w->lease.begin_stop);
}

/* ------------------------------------------------ the table */

/* Those of the newest table that are not there yet. */
static void adopt(struct qd_supervisor *w, struct qd_mono now)
{
	const struct qd_table *t = w->newest->table;
	w->incomplete = false;
	for (uint32_t i = 0; i < t->group_count; i++) {
		const struct qd_table_group *g = &qd_table_groups(t)[i];
		if (qd_supervisor_find(w, g->id) != NULL)
			continue;
		struct qd_instance *k = add(w, g->id);
		if (k == NULL) {
			w->incomplete = true; /* again when another one has gone */
			return;
		}
		qd_instance_define(k, w->newest, g);
		if (w->alone)
			qd_instance_begin(k, now);
	}
}

static bool is_unexecuted(const struct qd_instance *k, uint32_t agent)
{
	const struct qd_table *t = k->definition->table;
	bool found = false;
	for (uint32_t i = 0; i < k->lifecycle.count && !found; i++)
		found = k->operations[i].unexecuted &&
			qd_table_same_text(t, agent, t, qd_table_resources(t)[k->group->first + i].agent);
	return found;
}

/* Every script that has another path now cannot be executed by its old one: waiting for that stop leads nowhere. */
static bool was_moved(const struct qd_instance *k, const struct qd_table *fresh,
		      const struct qd_table_group *g)
{
	const struct qd_table *old = k->definition->table;
	bool any = false;
	for (uint32_t i = 0; i < g->count; i++) {
		const uint32_t agent = qd_table_resources(old)[k->group->first + i].agent;
		if (qd_table_same_text(old, agent, fresh, qd_table_resources(fresh)[g->first + i].agent))
			continue;
		if (!is_unexecuted(k, agent))
			return false;
		any = true;
	}
	return any;
}

/* A script that was corrected stops what the old one cannot. Another text of a script may be about another thing, and would call
 * it stopped: a person has to say so. */
static bool is_corrected(const struct qd_supervisor *w, const struct qd_instance *k,
			 const struct qd_table_group *g)
{
	if (g == NULL || !k->begun)
		return false;
	const struct qd_table *old = k->definition->table, *fresh = w->newest->table;
	bool good = qd_table_same_group(old, k->group, fresh, g, true) &&
		    (qd_lifecycle_group_state(&k->lifecycle) == QD_GROUP_IS_STUCK || was_moved(k, fresh, g));
	for (uint32_t i = 0; good && !k->trusts && i < g->count; i++)
		good = qd_table_same_text(old, qd_table_resources(old)[k->group->first + i].script, fresh,
					  qd_table_resources(fresh)[g->first + i].script);
	return good;
}

/* What it works with is not the newest definition, which it gets as soon as nothing runs that this one changes. */
static void exchange(struct qd_supervisor *w, struct qd_instance *k, struct qd_mono now)
{
	const struct qd_table_group *g = qd_table_find(w->newest->table, k->message.group.id);
	if (is_corrected(w, k, g)) {
		k->changes = false;
		qd_instance_define(k, w->newest, g);
		k->lifecycle.held = 0;
		return;
	}
	if (!qd_instance_is_down(k)) {
		(void)(g != NULL && qd_instance_renew(k, w->newest, g, now)); /* else it is asked again */
		return;
	}
	if (g == NULL) {
		k->gone = true;
		k->due = true;
		return;
	}
	qd_instance_define(k, w->newest, g);
	if (w->alone)
		qd_instance_begin(k, now);
}

static void renew(struct qd_supervisor *w, struct qd_instance *k, struct qd_mono now)
{
	const struct qd_table *t = w->newest->table;
	const struct qd_table_group *g = qd_table_find(t, k->message.group.id);
	const bool same = g != NULL && k->group != NULL &&
			  qd_table_same_group(k->definition->table, k->group, t, g, false);
	k->due = k->due ||
		 k->begun; /* else it would be told as offline, while an earlier runner may have it */
	k->was_in_maintenance =
		same && !k->begun &&
		(k->was_in_maintenance || qd_table_in_maintenance(k->definition->table, k->group));
	k->gone = false;
	k->changes = !same;
	k->trusts = false;
	k->standby.current = false;
	k->standby.same = k->standby.same && same;
	qd_instance_set_maintenance(k, g != NULL && qd_table_in_maintenance(t, g), now);
	if (same) {
		qd_instance_recheck(k, t, g, now);
		qd_instance_define(k, w->newest, g);
	}
	/* Of what is the same nothing has to make room: that ends what an earlier table has begun. */
	const bool goes_on = g != NULL && k->group != NULL && qd_instance_stop_changed(k, t, g, now);
	if (!same && !goes_on)
		qd_instance_stop(k, now);
	if (k->changes)
		exchange(w, k, now);
	for (uint32_t i = 0; i < k->lifecycle.count; i++) /* quorumd keeps them by their place in the table */
		k->timed |= k->operations[i].checks.count > 0 ? UINT64_C(1) << i : 0;
}

struct inheritance {
	struct qd_supervisor *supervisor;
	struct qd_mono now;
};

static void inherit_one(void *context, const char *group, const char *file)
{
	char why[QD_RUNNER_TEXT_MAX];
	const struct inheritance *h = context;
	struct qd_supervisor *w = h->supervisor;
	const struct qd_table *t = w->newest->table;
	const uint32_t id = qd_group_id(group);
	const struct qd_table_group *g = qd_table_find(t, id);
	struct qd_instance *k = qd_supervisor_find(w, id);
	if ((k != NULL && k->begun) || (g != NULL && qd_table_in_maintenance(t, g)))
		return;
	struct qd_definition *d = qd_definition_read(file, why, sizeof why);
	const struct qd_table_group *old = d != NULL ? qd_table_find(d->table, id) : NULL;
	if (d == NULL)
		qd_log_line(QD_LEVEL_ERROR, "%s may still run here by another definition: %s: %s", group,
			    file, why);
	const bool differs = old != NULL && (g == NULL || !qd_table_same_group(d->table, old, t, g, false));
	k = differs && k == NULL ? add(w, id) : k;
	if (differs && k != NULL) {
		qd_log_line(QD_LEVEL_WARNING,
			    "%s was started by an earlier definition, and is stopped by that", group);
		qd_instance_define(k, d, old);
		qd_instance_begin(k, h->now);
		renew(w, k, h->now);
		qd_instance_stop(k, h->now);
	}
	qd_definition_drop(d);
}

/* Before any group begins that no record has restored: the newest definition would not find what another one has started. */
static void inherit(struct qd_supervisor *w, struct qd_mono now)
{
	if (w->has_inherited || !w->alone || w->newest == NULL || !QD_RULE(GROUP_AS_STARTED))
		return;
	w->has_inherited = true;
	qd_instance_each_noted(&w->env, inherit_one, &(struct inheritance){w, now});
}

static void tidy_one(void *context, const char *scope)
{
	const struct qd_supervisor *w = context;
	for (uint32_t i = 0; i < w->count; i++)
		if (qd_instance_has_scope(w->list[i], scope))
			return;
	if (!qd_scope_is_empty(&w->env.scopes, scope))
		qd_log_line(
			QD_LEVEL_WARNING,
			"%s was started by an earlier quorum-runner and is not in the configuration: SIGKILL",
			scope);
	qd_scope_kill(&w->env.scopes, scope, 0);
	qd_scope_remove(&w->env.scopes, scope);
}

/* What an earlier runner has left without a definition cannot be stopped in order. */
static void tidy(struct qd_supervisor *w)
{
	if (w->tidy || !w->alone || w->newest == NULL)
		return;
	w->tidy = true;
	qd_cgroups_list(&w->env.scopes.cgroups, tidy_one, w);
}

bool qd_supervisor_table(struct qd_supervisor *w, int fd, struct qd_mono now, char *why, size_t why_cap)
{
	struct qd_definition *d = qd_definition_take(fd, why, why_cap);
	if (d == NULL)
		return false;
	qd_definition_drop(w->newest);
	w->newest = d;
	for (uint32_t i = 0; i < w->count; i++)
		renew(w, w->list[i], now);
	inherit(w, now);
	adopt(w, now);
	tidy(w);
	return true;
}

/* ------------------------------------------------ orders */

void qd_supervisor_order(struct qd_supervisor *w, const struct qd_order *o, struct qd_mono now)
{
	const struct qd_instance_order order = {
		.start = o->kind != QD_ORDER_GROUP_STOP && o->kind != QD_ORDER_GROUP_SUSPEND &&
			 o->kind != QD_ORDER_GROUP_EVICT,
		.evict = o->kind == QD_ORDER_GROUP_EVICT,
		.pause = o->kind == QD_ORDER_GROUP_SUSPEND || o->kind == QD_ORDER_GROUP_RESUME,
		.early = o->kind == QD_ORDER_GROUP_RECOVER,
		.turn = o->turn,
		.token = o->epoch};
	if (order.start && o->begin_stop.ns != 0)
		qd_supervisor_lease(w, o->begin_stop, o->stopped_by);
	struct qd_instance *k = qd_supervisor_find(w, o->group);
	if (k == NULL)
		k = add(w, o->group); /* it is in no table: it says so, and goes */
	if (k == NULL) {
		qd_log_line(QD_LEVEL_ERROR,
			    "an order to group %08x is lost: too many groups, or out of memory", o->group);
		return;
	}
	k->gone = k->gone || k->group == NULL;
	qd_instance_order(k, &order);
	qd_instance_poll(k, may_start(w, now), now);
}

void qd_supervisor_order_resource(struct qd_supervisor *w, const struct qd_order *o, struct qd_mono now)
{
	struct qd_instance *k = qd_supervisor_find(w, o->group);
	if (k == NULL || !k->begun) /* there is nothing to fail or to forget */
		return;
	if (o->kind == QD_ORDER_RESOURCE_FAIL) {
		qd_instance_fail(k, o->resource, now);
	} else if (o->kind == QD_ORDER_RESOURCE_RESTART) {
		qd_instance_restart(k, o->resource, now);
	} else {
		k->trusts = k->changes && qd_lifecycle_group_state(&k->lifecycle) == QD_GROUP_IS_STUCK;
		qd_instance_reset(k, o->resource, now);
	}
}

static void end_maintenance(struct qd_supervisor *w, const char *why, struct qd_mono now)
{
	for (uint32_t i = 0; i < w->count; i++) {
		if (!qd_lifecycle_in_maintenance(&w->list[i]->lifecycle))
			continue;
		qd_log_line(QD_LEVEL_WARNING, "%s: %s: it is stopped", qd_instance_name(w->list[i]), why);
		qd_instance_set_maintenance(w->list[i], false, now);
		qd_instance_stop(w->list[i], now);
	}
}

bool qd_supervisor_in_maintenance(const struct qd_supervisor *w)
{
	bool any = false;
	for (uint32_t i = 0; i < w->count; i++)
		any = any || (qd_lifecycle_in_maintenance(&w->list[i]->lifecycle) &&
			      !qd_instance_is_down(w->list[i]));
	return any && w->ending && !w->relieved;
}

bool qd_supervisor_may_pass_lock(struct qd_supervisor *w, struct qd_mono now)
{
	if (!qd_mono_reached(now, w->ask_at))
		return false;
	w->ask_at = qd_mono_add(now, qd_span_ms(ALONE_AGAIN_MS));
	for (uint32_t i = 0; i < w->count; i++)
		if (!qd_lifecycle_in_maintenance(&w->list[i]->lifecycle) && !qd_instance_is_down(w->list[i]))
			return false;
	return true;
}

void qd_supervisor_end(struct qd_supervisor *w, struct qd_mono now)
{
	if (w->ending)
		return;
	w->ending = true;
	w->maintenance_until =
		qd_mono_add(now, qd_span_ms((w->newest != NULL ? w->newest->table->maintenance_min : 0) *
					    INT64_C(60000)));
	if (w->env.scopes.cgroups.folder[0] == '\0')
		end_maintenance(w, "without cgroups the next runner cannot find it", now);
	for (uint32_t i = 0; i < w->count; i++) {
		if (qd_lifecycle_in_maintenance(&w->list[i]->lifecycle))
			qd_log_line(QD_LEVEL_NOTICE, "%s is in maintenance: it runs on without quorumd",
				    qd_instance_name(w->list[i]));
		qd_instance_stop(w->list[i], now);
	}
}

/* ------------------------------------------------ time */

bool qd_supervisor_retry_lock(struct qd_supervisor *w, struct qd_mono now)
{
	if (w->alone || w->count == 0 || !qd_mono_reached(now, w->ask_at))
		return false;
	w->ask_at = qd_mono_add(now, qd_span_ms(ALONE_AGAIN_MS));
	return true;
}

void qd_supervisor_begin(struct qd_supervisor *w, const char *name, struct qd_mono now)
{
	char why[QD_RUNNER_TEXT_MAX] = "";
	w->alone = true;
	if (!qd_scopes_open(&w->env.scopes, name, why, sizeof why))
		qd_log_line(QD_LEVEL_ERROR, "no group can run here: %s", why);
	else if (why[0] != '\0')
		qd_log_line(QD_LEVEL_NOTICE, "%s: processes are watched one by one", why);
	(void)qd_outputs_open(&w->env.outputs); /* without it they print to where this process does */
	if (w->hooks.begin != NULL)
		w->hooks.begin(w->hooks.context, now);
	inherit(w, now);
	for (uint32_t i = 0; i < w->count; i++)
		if (w->list[i]->group != NULL && !w->list[i]->begun)
			qd_instance_begin(w->list[i], now);
	tidy(w);
}

void qd_supervisor_poll(struct qd_supervisor *w, struct qd_mono now)
{
	qd_supervisor_lease_poll(w, now);
	if (qd_supervisor_in_maintenance(w) && qd_mono_reached(now, w->maintenance_until))
		end_maintenance(w, "maintenance_limit is over, and quorumd has not come back", now);
	const bool may = may_start(w, now);
	for (uint32_t i = 0; i < w->count; i++) {
		struct qd_instance *k = w->list[i];
		qd_instance_follow_owners(k, now);
		qd_lifecycle_defer_checks(&k->lifecycle, w->lease.begin_stop, w->lease.stopped_by, now);
		if (k->order.due || qd_mono_reached(now, k->next))
			qd_instance_poll(k, may, now);
		if (k->changes && !k->gone)
			exchange(w, k, now);
		/* What cannot be stopped does not keep the others of its group from being stopped. */
		if (w->ending && k->message.group.is == QD_GROUP_IS_STUCK && !k->lifecycle.hurried)
			qd_instance_hurry(k, now);
	}
	uint32_t others = w->env.calls_others ? QD_STALL_OTHERS : 0;
	for (uint32_t i = 0; i < w->count && others > 0; i++)
		others -= qd_instance_check_now(w->list[i], others, now);
	w->env.calls_others = false;
}

struct qd_mono qd_supervisor_deadline(const struct qd_supervisor *w)
{
	struct qd_mono at = qd_supervisor_lease_deadline(w);
	if ((!w->alone && w->count > 0 && !w->ending) || qd_supervisor_in_maintenance(w))
		at = qd_mono_min(at, w->ask_at);
	for (uint32_t i = 0; i < w->count; i++)
		at = qd_mono_min(at, w->list[i]->next);
	return at;
}

bool qd_supervisor_is_due(const struct qd_supervisor *w)
{
	for (uint32_t i = 0; i < w->count; i++)
		if (w->list[i]->due_operations != 0)
			return true;
	return false;
}

void qd_supervisor_step(struct qd_supervisor *w, struct qd_mono now)
{
	/* Forks and cgroups wait for locks that any starved process may hold: several such waits in a row look like a hang. */
	const struct qd_mono end = qd_mono_add(qd_clock_now(), qd_span_ms(QD_SUPERVISOR_TURN_MS));
	uint32_t starts = 0;
	uint32_t idle = 0;
	for (uint32_t operations = 0;
	     operations < OPERATIONS_PER_STEP && starts < STARTS_PER_STEP && idle < w->count; operations++) {
		w->turn_at = (w->turn_at + 1) % w->count;
		while (idle < w->count && w->list[w->turn_at]->due_operations == 0) {
			w->turn_at = (w->turn_at + 1) % w->count;
			idle++;
		}
		if (idle == w->count)
			return;
		idle = 0;
		if (w->hooks.turn != NULL)
			w->hooks.turn(w->hooks.context, now);
		starts += qd_instance_step(w->list[w->turn_at], now) ? 1 : 0;
		if (qd_mono_reached(qd_clock_now(), end))
			return;
	}
}

bool qd_supervisor_has(const struct qd_supervisor *w, pid_t child, const char *process_name)
{
	if (qd_scopes_have(&w->env.scopes, child, process_name))
		return true;
	/* It may not have entered its scope yet. */
	for (uint32_t i = 0; i < w->count; i++)
		for (uint32_t k = 0; k < w->list[i]->lifecycle.count; k++)
			if (w->list[i]->operations[k].pid == child)
				return true;
	return false;
}

bool qd_supervisor_exited(struct qd_supervisor *w, pid_t pid, int status, struct qd_mono now)
{
	if (qd_scopes_overrule(&w->env.scopes, status)) {
		for (uint32_t i = 0; i < w->count; i++)
			qd_instance_changed(w->list[i], -1, pid, now);
		return true;
	}
	for (uint32_t i = 0; i < w->count; i++)
		if (qd_instance_exited(w->list[i], pid, status, now))
			return true;
	return false;
}

void qd_supervisor_collect(struct qd_supervisor *w, struct qd_mono now)
{
	int status = 0;
	for (pid_t pid = qd_scopes_collect(&w->env.scopes, &status); pid > 0;
	     pid = qd_scopes_collect(&w->env.scopes, &status))
		for (uint32_t i = 0; i < w->count && !qd_instance_exited(w->list[i], pid, status, now); i++)
			;
	for (int scope = qd_scopes_changed(&w->env.scopes); scope >= 0;
	     scope = qd_scopes_changed(&w->env.scopes))
		for (uint32_t i = 0; i < w->count; i++)
			qd_instance_changed(w->list[i], scope, 0, now);
}

/* ------------------------------------------------ what quorumd is told */

static const struct qd_runner_message *next_checks(struct qd_supervisor *w)
{
	for (uint32_t i = 0; i < w->count; i++) {
		struct qd_instance *k = w->list[i];
		const uint32_t at = k->timed != 0 ? (uint32_t)__builtin_ctzll(k->timed) : QD_RESOURCES_MAX;
		if (at >= k->lifecycle.count) {
			k->timed = 0; /* of another definition */
			continue;
		}
		const struct qd_table *t = k->definition->table;
		const uint32_t name = qd_table_resources(t)[k->group->first + at].name;
		w->told_at = i;
		w->detail = (struct qd_runner_message){.kind = QD_RUNNER_CHECKS,
						       .checks = {k->group->id,
								  qd_group_id(qd_table_text(t, name)),
								  k->operations[at].checks}};
		w->detail_next = true;
		return &w->detail;
	}
	return NULL;
}

/* After all that the core waits for. */
static const struct qd_runner_message *next_detail(struct qd_supervisor *w)
{
	for (uint32_t i = 0; i < w->count; i++) {
		const struct qd_failure *f = qd_failures_next(&w->list[i]->failures);
		if (f == NULL)
			continue;
		w->told_at = i;
		w->detail = (struct qd_runner_message){.kind = QD_RUNNER_FAILURE, .failure = *f};
		w->detail_next = true;
		return &w->detail;
	}
	return next_checks(w);
}

const struct qd_runner_message *qd_supervisor_next(struct qd_supervisor *w)
{
	w->detail_next = false;
	if (w->failed_due)
		return &w->failure;
	for (uint32_t i = 0; i < w->count; i++) {
		w->told_at = (w->told_at + 1) % w->count;
		if (w->list[w->told_at]->due)
			return &w->list[w->told_at]->message;
	}
	return next_detail(w);
}

void qd_supervisor_reported(struct qd_supervisor *w, struct qd_mono now)
{
	if (w->failed_due) {
		w->failed_due = false;
		return;
	}
	struct qd_instance *k = w->list[w->told_at];
	if (w->detail_next && w->detail.kind == QD_RUNNER_CHECKS) {
		k->timed &= k->timed - 1;
		return;
	}
	if (w->detail_next) {
		qd_failures_reported(&k->failures);
		return;
	}
	k->due = false;
	if (!k->gone || k->order.due)
		return;
	w->list[w->told_at] = w->list[--w->count];
	qd_instance_free(k);
	if (w->incomplete)
		adopt(w, now);
}

bool qd_supervisor_awaits_adoption(const struct qd_supervisor *w)
{
	for (uint32_t i = 0; i < w->count; i++) {
		const struct qd_instance *k = w->list[i];
		const bool stops =
			k->begun && qd_lifecycle_group_state(&k->lifecycle) == QD_GROUP_IS_STOPPING;
		if ((stops || (k->lifecycle.wanted && !k->lifecycle.given_up)) && !k->adopted)
			return true;
	}
	return false;
}

bool qd_supervisor_is_over(const struct qd_supervisor *w, bool *good)
{
	*good = true;
	for (uint32_t i = 0; i < w->count; i++) {
		const struct qd_instance *k = w->list[i];
		if (qd_lifecycle_in_maintenance(&k->lifecycle) && w->relieved)
			continue;
		*good = *good && qd_instance_is_down(k);
		if (!qd_instance_is_down(k) &&
		    (qd_lifecycle_in_maintenance(&k->lifecycle) || !qd_instance_has_tried(k)))
			return false;
	}
	return !w->relieved || w->env.outputs.first == NULL;
}
