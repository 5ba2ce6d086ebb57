/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/groups/work.h"

#include "base/assert.h"
#include "runner/process/log.h"
#include "runner/groups/work_blame.h"
#include "runner/groups/work_disks.h"
#include "runner/groups/work_report.h"
#include "runner/groups/work_running.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct qd_work *qd_work_new(struct qd_work_place *place, uint32_t id)
{
	struct qd_work *k = calloc(1, sizeof *k);
	if (k == NULL)
		return NULL;
	k->place = place;
	k->next = QD_NEVER;
	k->message.kind = QD_RUNNER_GROUP;
	k->message.level = QD_LEVEL_NOTICE;
	k->message.group.id = id;
	k->message.group.culprit = QD_RESOURCE_ANY;
	k->failures.group = id;
	return k;
}

void qd_work_free(struct qd_work *k)
{
	if (k == NULL)
		return;
	qd_definition_drop(k->definition);
	qd_failures_free(&k->failures);
	free(k);
}

/* ------------------------------------------------ its resources */

const char *qd_work_name(const struct qd_work *k)
{
	return k->group == NULL ? "an unknown group" : qd_table_text(k->definition->table, k->group->name);
}

void qd_work_room(const struct qd_work *k, uint32_t resource, char name[QD_ROOM_NAME_MAX])
{
	(void)snprintf(name, QD_ROOM_NAME_MAX, "%.70s:%.70s", qd_work_name(k), resource_name(k, resource));
}

static struct qd_task_place place_of(const struct qd_work *k, uint32_t i)
{
	struct qd_task_place p = {
		.rooms = &k->place->rooms,
		.outputs = &k->place->outputs,
		.call = {.what = k->tasks[i].what,
			 .token = k->tasks[i].token,
			 .forced = k->tasks[i].forced,
			 .online = k->begun && k->ladder.resources[i].state == QD_RESOURCE_ONLINE,
			 .helper = k->place->helper,
			 .cluster = k->place->cluster,
			 .node = k->place->node,
			 .peers = k->place->peers,
			 .group = qd_work_name(k),
			 .table = k->definition->table,
			 .resource = resource(k, i)},
	};
	qd_work_room(k, i, p.room);
	return p;
}

/* ------------------------------------------------ between the lifecycle and the tasks */

static void note_forced_stop(const struct qd_work *k, uint32_t i)
{
	const struct qd_resource *r = &k->ladder.resources[i];
	if (r->state == QD_RESOURCE_STOPPING && r->killed && !k->ladder.hurried)
		qd_log_line(QD_LEVEL_WARNING, "%s: %s: stop took longer than %g s: SIGKILL", qd_work_name(k),
			    resource_name(k, i),
			    (double)qd_span_to_ms(k->ladder.rules[i].stop_timeout) / 1000);
}

static void take_asks(struct qd_work *k)
{
	for (uint32_t a = 0; a < k->ladder.ask_count; a++) {
		const struct qd_resource_ask *ask = &k->ladder.asks[a];
		struct qd_task *t = &k->tasks[ask->resource];
		if (ask->what == QD_DO_END)
			note_forced_stop(k, ask->resource);
		if (ask->what == QD_DO_CANCEL)
			t->unawaited = k->ladder.resources[ask->resource].recalled;
		if (ask->what == QD_DO_START)
			t->token = k->token;
		if (ask->what == QD_DO_END || ask->what == QD_DO_CANCEL)
			qd_task_end(t, ask->what == QD_DO_END);
		else
			qd_task_ask(t, ask->what);
		k->due_tasks |= bit(ask->resource);
	}
	k->ladder.ask_count = 0;
}

static void answer(struct qd_work *k, uint32_t i, struct qd_mono now)
{
	const struct qd_resource *r = &k->ladder.resources[i];
	const bool was_broken = r->broken;
	const bool waited = r->waits;
	const bool was_up = r->state == QD_RESOURCE_STARTING || r->state == QD_RESOURCE_ONLINE;
	const uint32_t was_slow = r->slow;
	const uint32_t repeats = r->repeats;
	const bool suspends = r->busy == QD_DO_SUSPEND && !r->ended;
	const bool proof = r->busy == QD_DO_CHECK && !r->ended;
	/* Nobody has asked for a stop yet: this is the first look at it. */
	const bool first = r->state == QD_RESOURCE_STOPPING && r->busy == QD_DO_CHECK && r->verify &&
			   qd_mono_is_never(r->stop_by);
	if (r->state == QD_RESOURCE_ONLINE && qd_task_time(&k->tasks[i], now))
		k->timed |= bit(i);
	const enum qd_resource_did did = qd_task_take(&k->tasks[i]);
	if (first && did == QD_DID_GOOD && !k->ladder.maintenance)
		qd_log_line(QD_LEVEL_WARNING, "%s: %s: found running: it is stopped first", qd_work_name(k),
			    resource_name(k, i));
	qd_lifecycle_done(&k->ladder, i, did, qd_work_mishap(k, i, now), now);
	if (suspends && did != QD_DID_GOOD && r->suspension == QD_SUSPENSION_NONE)
		qd_work_explain_suspension(k, i);
	else if (r->broken && !was_broken)
		qd_work_explain_failure(k, i);
	else if (r->state == QD_RESOURCE_ONLINE && r->slow != was_slow)
		qd_work_explain_slowness(k, i);
	else if (r->state == QD_RESOURCE_ONLINE && r->repeats != repeats)
		qd_work_explain_repeat(k, i);
	else if (proof && r->state == QD_RESOURCE_STUCK && k->message.group.culprit == i &&
		 strstr(k->message.text, UNENDED) != NULL)
		qd_work_explain_stuck(k, i); /* they could: a call was under way as its time ran out */
	else if (was_up && r->waits)
		qd_work_explain_wait(k, i);
	else if (waited && !r->waits && k->message.group.culprit == i)
		qd_work_explain(k, QD_RESOURCE_ANY, "%s", "");
	take_asks(k);
}

/* A fork takes its time. So what is frozen comes first, and what is behind a fenced disk last: the group is harmless without that,
 * and a file system has all that there is to write by then. */
static void order_suspension(struct qd_work *k)
{
	uint64_t agents = 0, fenced = 0;
	bool freezes = false, unproved = false;
	for (uint32_t i = 0; i < k->ladder.count; i++) {
		const struct qd_task *t = &k->tasks[i];
		const enum qd_suspend_by by = (enum qd_suspend_by)k->ladder.rules[i].suspend_by;
		if (t->what != QD_DO_SUSPEND || t->phase == QD_TASK_IDLE)
			continue;
		const uint64_t asked = t->phase == QD_TASK_ASKED && !t->kill ? bit(i) : 0;
		agents |= by == QD_SUSPEND_AGENT ? asked : 0;
		fenced |= by == QD_SUSPEND_FENCE ? asked : 0;
		freezes = freezes || (by == QD_SUSPEND_FREEZE && asked != 0);
		unproved = unproved || by != QD_SUSPEND_FENCE;
	}
	k->due_tasks |= agents | fenced;
	k->due_tasks &= ~((freezes ? agents : 0) | (unproved ? fenced : 0));
}

/* After everything that happens: hand on asks and answers until there are none. */
static void settle(struct qd_work *k, struct qd_mono now)
{
	bool answered = true;
	k->saved = false;
	take_asks(k);
	while (answered) {
		answered = false;
		for (uint32_t i = 0; i < k->ladder.count; i++) {
			if (k->tasks[i].phase != QD_TASK_DONE)
				continue;
			answer(k, i, now);
			answered = true;
		}
	}
	qd_work_note_running(k);
	order_suspension(k);
	k->next = qd_mono_min(qd_lifecycle_deadline(&k->ladder), qd_stall_deadline(&k->ladder));
	k->next = qd_mono_min(k->next, qd_disk_watch_deadline(&k->disks));
	for (uint32_t i = 0; i < k->ladder.count; i++) {
		k->next = qd_mono_min(k->next, k->tasks[i].look_at);
		if ((k->suspects & bit(i)) != 0 && k->tasks[i].phase == QD_TASK_IDLE)
			k->next = now;
	}
	qd_work_compare(k);
}

bool qd_work_turn(struct qd_work *k, struct qd_mono now)
{
	if (k->due_tasks == 0)
		return false;
	const uint32_t i = (uint32_t)__builtin_ctzll(k->due_tasks);
	const struct qd_task_place place = place_of(k, i);
	k->due_tasks &= ~bit(i);
	const bool started = qd_task_turn(&k->tasks[i], &place, now);
	qd_work_note_check(k, i, now);
	settle(k, now);
	return started;
}

bool qd_work_exited(struct qd_work *k, pid_t pid, int status, struct qd_mono now)
{
	for (uint32_t i = 0; i < k->ladder.count; i++) {
		if (k->tasks[i].pid != pid) {
			if (k->tasks[i].starter == pid) {
				qd_task_lost(&k->tasks[i], status);
				qd_work_changed(k, -1, pid, now);
			}
			if (qd_task_is_due(&k->tasks[i]))
				k->due_tasks |= bit(i);
			continue;
		}
		const struct qd_task_place place = place_of(k, i);
		const bool is_agent = k->tasks[i].step == QD_CALL_MAIN;
		qd_task_exited(&k->tasks[i], &place, status, now);
		if (is_agent)
			qd_work_hear_agent(k, i, status);
		settle(k, now);
		return true;
	}
	return false;
}

/* ------------------------------------------------ its definition */

static void forget(struct qd_work *k)
{
	for (uint32_t i = 0; i < k->ladder.count; i++) {
		const struct qd_task_place place = place_of(k, i);
		qd_room_remove(place.rooms, place.room);
	}
	k->ladder.count = 0;
	k->due_tasks = 0;
	k->suspects = 0;
	k->begun = false;
}

static struct qd_started note_of(const struct qd_work *k)
{
	return (struct qd_started){k->definition->table->state_dir, qd_work_name(k)};
}

static bool asks(const struct qd_work *k, bool has_started)
{
	const struct qd_table *t = k->definition->table;
	return qd_table_asks(k->group, t->node, has_started) || qd_table_in_maintenance(t, k->group);
}

/* An earlier release has left no note, but perhaps processes. */
static bool has_started(const struct qd_work *k)
{
	bool found = k->was_started;
	for (uint32_t i = 0; i < k->group->count && !found; i++) {
		const struct qd_task_place place = place_of(k, i);
		found = qd_task_may_run(&k->tasks[i]) || !qd_room_is_empty(place.rooms, place.room);
	}
	return found;
}

void qd_work_define(struct qd_work *k, struct qd_definition *d, const struct qd_table_group *group)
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
	for (uint32_t i = 0; i < k->ladder.count; i++)
		k->ladder.rules[i] = resource(k, i)->rule;
	qd_lifecycle_tie(&k->ladder, qd_table_ties(d->table, group));
}

void qd_work_begin(struct qd_work *k, struct qd_mono now)
{
	struct qd_resource_rule rules[QD_RESOURCES_MAX];
	const uint64_t seed = now.ns ^ (uint64_t)k->message.group.id << 32;
	const bool kept = qd_table_in_maintenance(k->definition->table, k->group);
	k->adopted = kept || k->was_kept;
	for (uint32_t i = 0; i < k->group->count; i++) {
		rules[i] = resource(k, i)->rule;
		qd_work_init_task(k, i);
		k->tasks[i].unwatched = k->tasks[i].ran =
			k->adopted; /* an agent that cannot be called proves no stop */
	}
	k->was_kept = false;
	k->unasked = !asks(k, false) && !asks(k, has_started(k));
	if (k->adopted)
		qd_lifecycle_adopt(&k->ladder, rules, k->group->count, seed, now);
	else if (k->unasked)
		qd_lifecycle_rest(&k->ladder, rules, k->group->count);
	else
		qd_lifecycle_init(&k->ladder, rules, k->group->count, seed, now);
	qd_lifecycle_tie(&k->ladder, qd_table_ties(k->definition->table, k->group));
	k->begun = true;
	settle(k, now);
	qd_work_keep(k, kept, now);
}

/* Between two attempts to stop it: its agents have been asked, and none is under way. */
static bool is_idle(const struct qd_work *k)
{
	for (uint32_t i = 0; i < k->ladder.count; i++)
		if (k->tasks[i].phase != QD_TASK_IDLE || k->tasks[i].kill)
			return false;
	return !k->ladder.wanted;
}

void qd_work_follow_owners(struct qd_work *k, struct qd_mono now)
{
	if (!k->begun || k->gone || k->order.due || k->unasked != asks(k, false))
		return;
	const bool down = qd_work_is_down(k);
	if (k->unasked || (!down && is_idle(k) && !has_started(k))) {
		qd_work_explain(k, QD_RESOURCE_ANY, "%s", "");
		qd_work_begin(k, now);
	} else if (down) {
		const struct qd_started note = note_of(k);
		qd_started_forget(&note);
		k->was_started = false;
		k->unasked = true;
	}
}

void qd_work_settle(struct qd_work *k, struct qd_mono now)
{
	settle(k, now);
}

void qd_work_keep(struct qd_work *k, bool kept, struct qd_mono now)
{
	if (!k->begun || k->ladder.maintenance == kept)
		return;
	qd_log_line(QD_LEVEL_NOTICE, "%s is %s", qd_work_name(k),
		    kept ? "in maintenance: it is left alone" : "cared for again");
	k->armed = false; /* the next start is */
	k->adopted = true;
	for (uint32_t i = 0; i < k->ladder.count; i++)
		k->tasks[i].unwatched = true;
	qd_lifecycle_set_maintenance(&k->ladder, kept, now);
	settle(k, now);
}

bool qd_work_make_room(struct qd_work *k, const struct qd_table *t, const struct qd_table_group *group,
		       struct qd_mono now)
{
	uint64_t changed = 0;
	if (!k->begun || !k->ladder.wanted || k->ladder.given_up) {
		k->ladder.held =
			0; /* all of it stops; this table may take back what an earlier one has changed */
		return false;
	}
	for (uint32_t i = 0; i < k->ladder.count; i++)
		if (qd_table_find_same(t, group, k->definition->table, resource(k, i)) == QD_RESOURCES_MAX)
			changed |= bit(i);
	qd_lifecycle_hold(&k->ladder, changed, now);
	settle(k, now);
	return true;
}

/* Each resource goes on as what it was; a new one begins. */
static void take_over(struct qd_work *k, const struct qd_work *old, struct qd_mono now)
{
	struct qd_resource_rule rules[QD_RESOURCES_MAX];
	uint32_t from[QD_RESOURCES_MAX];
	k->due_tasks = 0;
	k->suspects = 0;
	for (uint32_t i = 0; i < k->group->count; i++) {
		rules[i] = resource(k, i)->rule;
		from[i] = qd_table_find_same(old->definition->table, old->group, k->definition->table,
					     resource(k, i));
		if (from[i] == QD_RESOURCES_MAX) {
			qd_work_init_task(k, i);
			continue;
		}
		k->tasks[i] = old->tasks[from[i]];
		k->due_tasks |= (old->due_tasks >> from[i] & 1) << i;
		k->suspects |= (old->suspects >> from[i] & 1) << i;
	}
	qd_lifecycle_renew(&k->ladder, &old->ladder, rules, from, k->group->count, now);
	if (qd_table_gains_disk(old->definition->table, old->group, k->definition->table, k->group))
		qd_lifecycle_gain_disk(&k->ladder);
}

bool qd_work_renew(struct qd_work *k, struct qd_definition *d, const struct qd_table_group *group,
		   struct qd_mono now)
{
	const struct qd_lifecycle *l = &k->ladder;
	const bool can = k->begun && l->wanted && !l->given_up && !l->maintenance && !l->adopts &&
			 !l->suspended && qd_lifecycle_has_room(l);
	struct qd_work *old = can ? malloc(sizeof *old) : NULL;
	if (old == NULL)
		return false;
	*old = *k;
	qd_definition_hold(d);
	k->definition = d;
	k->group = group;
	k->changes = false;
	take_over(k, old, now);
	qd_lifecycle_tie(&k->ladder, qd_table_ties(d->table, group));
	for (uint32_t i = 0; i < old->ladder.count; i++) {
		const struct qd_task_place place = place_of(old, i);
		if (!qd_work_has_room(k, place.room))
			qd_room_remove(place.rooms, place.room);
	}
	qd_definition_drop(old->definition);
	free(old);
	qd_work_explain(k, QD_RESOURCE_ANY, "%s", "");
	settle(k, now);
	return true;
}

/* ------------------------------------------------ orders */

void qd_work_order(struct qd_work *k, const struct qd_work_order *order)
{
	k->order = *order;
	k->order.due = true;
}

static void start(struct qd_work *k, struct qd_mono now)
{
	if (k->adopted && k->ladder.wanted)
		k->token = k->order.token;
	for (uint32_t i = 0; k->adopted && i < k->ladder.count; i++)
		k->tasks[i].token = k->tasks[i].token != 0 ? k->tasks[i].token : k->token;
	k->adopted = k->unasked = false;
	k->armed = true;
	if (k->ladder.wanted && !k->ladder.given_up && !k->ladder.early && k->order.token == k->token) {
		qd_lifecycle_confirm(&k->ladder, now);
		return;
	}
	const bool goes_on = qd_group_awaits_order(qd_lifecycle_group_state(&k->ladder));
	if (k->order.token != k->token &&
	    !goes_on) { /* what was started with another one is not this start's */
		qd_lifecycle_stop(&k->ladder, now);
		take_asks(k);
	}
	k->token = k->order.token;
	if (!goes_on)
		qd_work_explain(k, QD_RESOURCE_ANY, "%s", "");
	if (k->order.early)
		qd_lifecycle_recover(&k->ladder, now);
	else
		qd_lifecycle_start(&k->ladder, now);
}

static void suspend_or_resume(struct qd_work *k, struct qd_mono now)
{
	if (k->begun && !k->order.start)
		qd_lifecycle_suspend(&k->ladder, now);
	if (k->begun && k->order.start && k->ladder.suspended) {
		k->armed = true;
		qd_lifecycle_resume(&k->ladder, now);
	}
}

static void obey(struct qd_work *k, bool may_start, struct qd_mono now)
{
	const bool is_there = k->group != NULL && !k->gone;
	if (is_there && (!k->begun || (k->order.start && ((k->changes && !k->order.pause) || !may_start))))
		return; /* a start waits for the newest definition */
	if (k->order.pause)
		suspend_or_resume(k, now);
	else if (k->order.start && !is_there)
		qd_work_explain(k, QD_RESOURCE_ANY, "not started: it is not in the configuration");
	else if (k->order.start)
		start(k, now);
	else if (k->begun && k->order.evict)
		qd_work_evict(k, now);
	else if (k->begun)
		qd_lifecycle_stop(&k->ladder, now);
	k->order.due = false;
	k->message.turn = k->order.turn;
	k->due = true;
}

void qd_work_changed(struct qd_work *k, int watch, pid_t guard, struct qd_mono now)
{
	for (uint32_t i = 0; i < k->ladder.count; i++) {
		const struct qd_task *t = &k->tasks[i];
		if (t->lives && ((watch >= 0 && t->watch == watch) || (guard > 0 && t->starter == guard))) {
			k->suspects |= bit(i);
			k->next = now;
		}
	}
}

/* Who lost all its processes is checked at once, and not when its next check is due. */
static void look_at_suspects(struct qd_work *k, struct qd_mono now)
{
	for (uint32_t i = 0; i < k->ladder.count && k->suspects != 0; i++) {
		struct qd_resource *r = &k->ladder.resources[i];
		if ((k->suspects & bit(i)) == 0 || k->tasks[i].phase != QD_TASK_IDLE)
			continue;
		k->suspects &= ~bit(i);
		const struct qd_task_place place = place_of(k, i);
		if (r->state == QD_RESOURCE_ONLINE && qd_task_has_died(&k->tasks[i], &place))
			r->check_at = now;
	}
}

void qd_work_look(struct qd_work *k, bool may_start, struct qd_mono now)
{
	for (uint32_t i = 0; i < k->ladder.count; i++) {
		if (!qd_mono_reached(now, k->tasks[i].look_at))
			continue;
		const struct qd_task_place place = place_of(k, i);
		qd_task_look(&k->tasks[i], &place, now);
	}
	look_at_suspects(k, now);
	qd_work_disks_expire(k, now);
	if (qd_stall_calls_others(&k->place->stall, k->message.group.id, &k->ladder, now))
		k->place->calls_others = true;
	if (k->begun)
		qd_lifecycle_poll(&k->ladder, now);
	take_asks(k);
	if (k->order.due)
		obey(k, may_start, now);
	settle(k, now);
}

void qd_work_probed(struct qd_work *k, uint32_t objections, struct qd_mono now)
{
	if (k->message.group.is != QD_GROUP_IS_FAILED)
		return;
	qd_lifecycle_probed(&k->ladder, objections, now);
	if (!k->ladder.given_up)
		qd_log_line(QD_LEVEL_NOTICE, "%s: what it failed for is gone: it may start here again",
			    qd_work_name(k));
	settle(k, now);
}

void qd_work_stop(struct qd_work *k, struct qd_mono now)
{
	if (k->begun)
		qd_lifecycle_stop(&k->ladder, now);
	settle(k, now);
}

void qd_work_suspend(struct qd_work *k, struct qd_mono now)
{
	if (k->begun)
		qd_lifecycle_suspend(&k->ladder, now);
	settle(k, now);
}

void qd_work_hurry(struct qd_work *k, struct qd_mono now)
{
	if (k->begun)
		qd_lifecycle_hurry(&k->ladder, now);
	settle(k, now);
}

/* ------------------------------------------------ what can be asked */

bool qd_work_is_down(const struct qd_work *k)
{
	const enum qd_group_is is = k->begun ? qd_lifecycle_group_state(&k->ladder) : QD_GROUP_IS_OFFLINE;
	return is == QD_GROUP_IS_OFFLINE || is == QD_GROUP_IS_FAILED;
}

bool qd_work_has_room(const struct qd_work *k, const char *room)
{
	for (uint32_t i = 0; k->group != NULL && i < k->group->count; i++) {
		const struct qd_task_place place = place_of(k, i);
		if (strcmp(place.room, room) == 0)
			return true;
	}
	return false;
}
