/* SPDX-License-Identifier: Apache-2.0 */
/* A group whose lease is over: its resources are made harmless side by side, and resumed in the order in which they start
 * (docs/internals/scheduler.md, "When the lease ends"). */
#include "group/lifecycle/internal.h"

/* A start or a stop that is under way has effects which nobody can hold back. */
static bool can_suspend(const struct qd_lifecycle *l)
{
	for (uint32_t i = 0; i < l->count; i++) {
		const bool online = l->resources[i].state == QD_RESOURCE_ONLINE;
		const bool able = suspend_by(l, i) != QD_SUSPEND_NEVER || !QD_RULE(SUSPEND_ALL);
		if (may_run(l, i) && !(online && able))
			return false;
	}
	return l->wanted && !l->given_up && !qd_lifecycle_is_probing(l) && !l->early;
}

void qd_lifecycle_suspend(struct qd_lifecycle *l, struct qd_mono now)
{
	l->ask_count = 0;
	if (qd_lifecycle_in_maintenance(l) || l->suspended)
		return;
	l->wanted = l->suspended = can_suspend(l);
	l->suspended_until = qd_mono_add(now, qd_span_ms(QD_SUSPENDED_MAX_MS));
	qd_lifecycle_tick(l, now);
}

bool qd_lifecycle_awaits_recall(const struct qd_lifecycle *l)
{
	for (uint32_t i = 0; i < l->count && l->suspended; i++)
		if (l->resources[i].recalled && qd_resource_do_is_check(l->resources[i].busy))
			return QD_RULE(SUSPEND_BEFORE_STOP);
	return false;
}

void qd_lifecycle_resume(struct qd_lifecycle *l, struct qd_mono now)
{
	l->ask_count = 0;
	if (l->suspended && l->ties.after && QD_RULE(RESUME_WAITS)) {
		l->resumed = true;
		l->open = false;
	}
	l->suspended = false;
	qd_lifecycle_tick(l, now);
}

void qd_lifecycle_evict(struct qd_lifecycle *l, struct qd_mono now)
{
	l->evicted = !qd_lifecycle_in_maintenance(l);
	qd_lifecycle_stop(l, now);
}

struct qd_mono qd_lifecycle_quiet_at(struct qd_mono begin_stop, struct qd_mono stopped_by)
{
	enum { LAST_PART = 6 }; /* of the time to stop, which is about R */
	if (qd_mono_is_never(stopped_by) || !qd_mono_before(begin_stop, stopped_by))
		return QD_NEVER;
	const uint64_t quiet_ns = (uint64_t)qd_mono_sub(stopped_by, begin_stop).ns / LAST_PART;
	return (struct qd_mono){begin_stop.ns > quiet_ns ? begin_stop.ns - quiet_ns : 0};
}

void qd_lifecycle_defer_checks_until(struct qd_lifecycle *l, struct qd_mono at)
{
	for (uint32_t i = 0; i < l->count; i++) {
		struct qd_resource *r = &l->resources[i];
		if (r->state != QD_RESOURCE_ONLINE)
			continue;
		r->looks_alive_at = qd_mono_max(r->looks_alive_at, at);
		r->check_at = qd_mono_max(r->check_at, at);
	}
}

void qd_lifecycle_defer_checks(struct qd_lifecycle *l, struct qd_mono begin_stop, struct qd_mono stopped_by,
			       struct qd_mono now)
{
	if (qd_mono_before(now, begin_stop) &&
	    qd_mono_reached(now, qd_lifecycle_quiet_at(begin_stop, stopped_by)))
		qd_lifecycle_defer_checks_until(l, begin_stop);
}

bool qd_suspension_evict(struct qd_lifecycle *l, uint32_t i, struct qd_mono now)
{
	struct qd_resource *r = &l->resources[i];
	const bool able = suspend_by(l, i) != QD_SUSPEND_NEVER && !is_fenced(l, i);
	if (!l->evicted || l->hurried || !able || r->state != QD_RESOURCE_ONLINE ||
	    r->suspension != QD_SUSPENSION_NONE)
		return false;
	if (qd_lifecycle_recall_check(l, i, now))
		return true;
	r->suspension = QD_SUSPENSION_PARTIAL;
	qd_lifecycle_ask(l, i, QD_DO_SUSPEND, now);
	return false;
}

struct qd_mono qd_suspension_watch_at(const struct qd_lifecycle *l, uint32_t i)
{
	const bool is_held = l->suspended && l->resources[i].suspension == QD_SUSPENSION_PROVED;
	const bool is_watched =
		is_fenced(l, i) ? is_disk(l, i) && QD_RULE(SUPERSEDED_BY_DISK) : QD_RULE(SUSPEND_WATCHED);
	return is_held && is_watched ? l->resources[i].looks_alive_at : QD_NEVER;
}

bool qd_suspension_tick(struct qd_lifecycle *l, uint32_t i, struct qd_mono now)
{
	struct qd_resource *r = &l->resources[i];
	const bool held = r->suspension != QD_SUSPENSION_NONE;
	if (l->suspended && qd_lifecycle_recall_check(l, i, now))
		return true;
	if (r->busy == QD_DO_NONE && (l->suspended ? !held : held && needs_serve(l, i))) {
		r->suspension = QD_SUSPENSION_PARTIAL;
		qd_lifecycle_ask(l, i, l->suspended ? QD_DO_SUSPEND : QD_DO_RESUME, now);
	} else if (r->busy == QD_DO_NONE && qd_mono_reached(now, qd_suspension_watch_at(l, i))) {
		qd_lifecycle_ask(l, i, QD_DO_SUSPEND, now);
	}
	return l->suspended || held;
}

void qd_suspension_done(struct qd_lifecycle *l, uint32_t i, bool good, bool blameless)
{
	struct qd_resource *r = &l->resources[i];
	if (r->suspension == QD_SUSPENSION_PROVED) {
		/* It was thawed, or its disk was taken. Others may have the group, so it gets no time: it is killed. */
		l->wanted = l->wanted && (good || blameless);
	} else if (good || is_fenced(l, i) || !QD_RULE(SUSPEND_PROVED)) {
		r->suspension = QD_SUSPENSION_PROVED;
	} else {
		r->suspension = QD_SUSPENSION_NONE;
		l->wanted = false;
	}
}

/* The start of a disk takes it from its owner. */
static bool is_harmless(const struct qd_lifecycle *l, uint32_t i)
{
	const struct qd_resource *r = &l->resources[i];
	if (!may_run(l, i) || r->suspension == QD_SUSPENSION_PROVED || is_dying(l, i))
		return true;
	return is_fenced(l, i) && r->busy != QD_DO_START;
}

bool qd_lifecycle_is_harmless(const struct qd_lifecycle *l)
{
	for (uint32_t i = 0; i < l->count; i++)
		if (!is_harmless(l, i))
			return false;
	return l->suspended || !l->wanted || l->given_up;
}

bool qd_lifecycle_is_abandoned(const struct qd_lifecycle *l)
{
	bool stuck = false;
	if (l->evicted) /* its file systems can write nothing */
		return qd_lifecycle_is_harmless(l) || !QD_RULE(EVICT_HARMLESS);
	for (uint32_t i = 0; i < l->count; i++) {
		stuck = stuck || l->resources[i].state == QD_RESOURCE_STUCK;
		if (may_run(l, i) && l->resources[i].state != QD_RESOURCE_STUCK && !is_needed(l, i))
			return false; /* a file system gets its time to write what it has */
	}
	return stuck && qd_lifecycle_is_harmless(l);
}

enum qd_group_pause qd_lifecycle_pause(const struct qd_lifecycle *l)
{
	if (l->suspended)
		return QD_PAUSE_SUSPENDED;
	for (uint32_t i = 0; i < l->count; i++)
		if (l->resources[i].state == QD_RESOURCE_ONLINE &&
		    l->resources[i].suspension != QD_SUSPENSION_NONE)
			return QD_PAUSE_RESUMES;
	return QD_PAUSE_NONE;
}
