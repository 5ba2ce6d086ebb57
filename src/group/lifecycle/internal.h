/* SPDX-License-Identifier: Apache-2.0 */
/* Declarations private to the files of the lifecycle: what the states of all resources imply for one of them. */
#ifndef QD_GROUP_LIFECYCLE_INTERNAL_H
#define QD_GROUP_LIFECYCLE_INTERNAL_H

#include "core/rules.h"
#include "group/lifecycle.h"

static inline uint64_t bit(uint32_t i)
{
	return UINT64_C(1) << i;
}

static inline bool may_run(const struct qd_lifecycle *l, uint32_t i)
{
	const enum qd_resource_state s = l->resources[i].state;
	return s != QD_RESOURCE_OFFLINE && s != QD_RESOURCE_FAILED;
}

static inline enum qd_suspend_by suspend_by(const struct qd_lifecycle *l, uint32_t i)
{
	return l->resources[i].exposed && QD_RULE(SUSPEND_FORESEEN) ? QD_SUSPEND_NEVER
								    : l->rules[i].suspend_by;
}

static inline bool is_fenced(const struct qd_lifecycle *l, uint32_t i)
{
	return l->rules[i].suspend_by == QD_SUSPEND_FENCE;
}

static inline bool is_disk(const struct qd_lifecycle *l, uint32_t i)
{
	return (l->ties.disks & bit(i)) != 0;
}

static inline bool is_wanted(const struct qd_lifecycle *l, uint32_t i)
{
	const struct qd_resource *r = &l->resources[i];
	if (!l->wanted || l->hurried || l->evicted || l->given_up || r->given_up || r->broken ||
	    l->rules[i].off != 0 || (l->held & bit(i)) != 0)
		return false;
	for (uint32_t k = 0; k < l->count; k++)
		if ((l->rules[i].needs & bit(k)) != 0 && l->resources[k].state != QD_RESOURCE_ONLINE)
			return false;
	return true;
}

static inline bool is_observed(const struct qd_lifecycle *l, uint32_t i)
{
	return l->maintenance == QD_MAINTENANCE_ON && l->resources[i].state == QD_RESOURCE_ONLINE &&
	       (l->resources[i].busy == QD_DO_NONE || qd_resource_do_is_check(l->resources[i].busy)) &&
	       l->resources[i].suspension == QD_SUSPENSION_NONE && QD_RULE(MAINTENANCE_OBSERVES);
}

/* Neither the group nor a resource that this one needs is suspended. */
static inline bool needs_serve(const struct qd_lifecycle *l, uint32_t i)
{
	for (uint32_t k = 0; k < l->count; k++)
		if ((l->rules[i].needs & bit(k)) != 0 && l->resources[k].suspension != QD_SUSPENSION_NONE)
			return false;
	return !l->suspended;
}

/* A start needs the leader's order: dependent groups must stop first, and the groups that this one runs after must be
 * online. */
static inline bool needs_order(const struct qd_lifecycle *l)
{
	return l->needs_token || (!l->open && (l->ties.used || (l->ties.after && l->resumed)));
}

/* Taking a disk mounts nothing, so it waits only for a copy that was found. */
static inline bool awaits_strays(const struct qd_lifecycle *l, uint32_t i)
{
	for (uint32_t k = 0; k < l->count; k++)
		if (l->resources[k].may_be_stray &&
		    (!is_disk(l, i) || l->resources[k].stop_step != QD_STEP_RECHECK))
			return QD_RULE(STRAY_FIRST);
	return false;
}

static inline bool may_start(const struct qd_lifecycle *l, uint32_t i)
{
	const bool too_early = l->early && l->rules[i].behind == 0 && QD_RULE(GROUP_EARLY);
	return !too_early && !qd_lifecycle_is_unconfirmed(l) && !needs_order(l) && is_wanted(l, i) &&
	       needs_serve(l, i) && !awaits_strays(l, i);
}

/* The resource consists only of processes that have had SIGKILL. They sleep in the kernel, and never run their own code
 * again. */
static inline bool is_dying(const struct qd_lifecycle *l, uint32_t i)
{
	const bool processes =
		(suspend_by(l, i) == QD_SUSPEND_FREEZE && l->resources[i].stop_phase == QD_STOP_UNKILLABLE) ||
		!QD_RULE(STUCK_HARMLESS);
	return l->resources[i].state == QD_RESOURCE_STUCK && processes;
}

/* It is stuck, and its stop has had SIGKILL once more: `busy_by` shows whether that ends anything. */
static inline bool awaits_kill(const struct qd_resource *r)
{
	return r->state == QD_RESOURCE_STUCK && r->busy == QD_DO_STOP && r->ended &&
	       r->stop_phase != QD_STOP_UNKILLABLE;
}

/* `k` may still talk to its clients through the address `i`. That is ignored when time is short. */
static inline bool talks_through(const struct qd_lifecycle *l, uint32_t k, uint32_t i)
{
	const bool in_order = !l->hurried && !l->evicted && l->resources[i].suspension == QD_SUSPENSION_NONE;
	return in_order && l->rules[i].stops_last != 0 && l->rules[k].stops_last == 0 && !is_fenced(l, k) &&
	       l->resources[k].state == QD_RESOURCE_STOPPING;
}

/* A resource still uses this one. A dying resource does not count, nor does a stuck one in a hurry. */
static inline bool is_needed(const struct qd_lifecycle *l, uint32_t i)
{
	for (uint32_t k = 0; k < l->count; k++) {
		const bool stuck =
			is_dying(l, k) || (l->resources[k].state == QD_RESOURCE_STUCK && l->hurried);
		if (((l->rules[k].needs & bit(i)) != 0 && may_run(l, k) && !stuck) || talks_through(l, k, i))
			return true;
	}
	return false;
}

/* --- lifecycle.c */
void qd_lifecycle_ask(struct qd_lifecycle *l, uint32_t i, enum qd_resource_do what, struct qd_mono now);
/* Cancels the check of an online resource, and ignores its answer. True: a check is under way. */
bool qd_lifecycle_recall_check(struct qd_lifecycle *l, uint32_t i, struct qd_mono now);
void qd_lifecycle_tick(struct qd_lifecycle *l, struct qd_mono now);

/* --- blame.c */
enum qd_reaction qd_lifecycle_reaction(const struct qd_resource_rule *rule, struct qd_fault fault);
/* The answer to a thorough check. True: it is inconclusive, and another one follows. */
bool qd_lifecycle_repeats(struct qd_resource *r, enum qd_resource_did did, struct qd_fault fault,
			  struct qd_mono now);
/* Its start has failed at start_timeout, with that reaction. */
void qd_lifecycle_timed_out(struct qd_lifecycle *l, uint32_t i, enum qd_reaction reaction);
/* Records why the group was given up. The cause is QD_CAUSE_MONITOR while it is not given up. */
void qd_lifecycle_blame(struct qd_lifecycle *l, enum qd_cause cause);

/* --- suspend.c */
/* Of a resource that is online. True: nothing else is to be done for it now. */
bool qd_suspension_tick(struct qd_lifecycle *l, uint32_t i, struct qd_mono now);
/* For an online resource that is not wanted: an eviction suspends it first. True: its check must be cancelled before
 * that. */
bool qd_suspension_evict(struct qd_lifecycle *l, uint32_t i, struct qd_mono now);
/* When it is asked again whether it is suspended; QD_NEVER: it is not. */
struct qd_mono qd_suspension_watch_at(const struct qd_lifecycle *l, uint32_t i);
/* The answer to QD_DO_SUSPEND. `blameless`: there is none. */
void qd_suspension_done(struct qd_lifecycle *l, uint32_t i, bool good, bool blameless);

#endif
