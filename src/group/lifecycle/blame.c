/* SPDX-License-Identifier: Apache-2.0 */
/* Failures that are not the service's own: their consequences, and when the resulting ban is lifted. */
#include "group/lifecycle/internal.h"

enum {
	REPEAT_MS = 1000,   /* from a check that the node failed to complete to the next one */
	REPEATS_MAX = 300,  /* in a row, fewer for a stall: the service itself may be the cause */
	LIFTS_MAX = 10,	    /* doublings of the pause between two: more than an hour */
	FORGET_MS = 900000, /* after such a pause: the next cause is a new one */
};

enum qd_reaction qd_lifecycle_reaction(const struct qd_resource_rule *rule, struct qd_fault fault)
{
	const enum qd_reaction ruled = qd_reaction_to(&rule->on_failure, fault);
	/* Its disks, or the names and volumes on them, may not be there yet. If another owner reads them, it is evicted. */
	if (((fault.cause == QD_CAUSE_START && fault.starved) || (fault.lacking && QD_RULE(LACK_EXCUSES))) &&
	    (ruled == QD_REACT_UNSET || ruled == QD_REACT_RESTART))
		return QD_REACT_WAIT;
	const bool moves = ruled == QD_REACT_UNSET && rule->restart_action == QD_RESTART_AND_MOVE;
	return moves && fault.lasting && QD_RULE(GROUP_ONE_ATTEMPT) ? QD_REACT_MOVE : ruled;
}

/* What has never worked here is likely to time out again, and each attempt keeps the service down for minutes. */
void qd_lifecycle_timed_out(struct qd_lifecycle *l, uint32_t i, enum qd_reaction reaction)
{
	struct qd_resource *r = &l->resources[i];
	if (reaction != QD_REACT_UNSET)
		return;
	if (!r->is_tried && !l->given_up && l->ties.moves &&
	    l->rules[i].restart_action == QD_RESTART_AND_MOVE && QD_RULE(FIRST_TIMEOUT_MOVES)) {
		l->given_up = l->yields = true;
		l->culprit = i;
	}
	r->is_tried = true;
}

bool qd_lifecycle_repeats(struct qd_resource *r, enum qd_resource_did did, struct qd_fault fault,
			  struct qd_mono now)
{
	const bool unanswered = did == QD_DID_BAD && fault.starved && QD_RULE(DISKS_EXCUSE);
	const bool is_limited = r->repeats == REPEATS_MAX;
	const bool repeats = ((fault.blameless || unanswered) && !is_limited) ||
			     (fault.lacking && QD_RULE(LACK_EXCUSES)) || fault.unreadable;
	r->repeats = !repeats ? 0 : is_limited ? REPEATS_MAX : r->repeats + 1;
	if (repeats)
		r->check_at = r->looks_alive_at = qd_mono_add(now, qd_span_ms(REPEAT_MS));
	return repeats;
}

uint32_t qd_lifecycle_check_now(struct qd_lifecycle *l, uint64_t resources, uint32_t most, struct qd_mono now)
{
	uint32_t count = 0;
	for (uint32_t i = 0; i < l->count && count < most && !qd_lifecycle_in_maintenance(l); i++) {
		struct qd_resource *r = &l->resources[i];
		if ((resources & bit(i)) == 0 || r->state != QD_RESOURCE_ONLINE || r->busy != QD_DO_NONE ||
		    qd_mono_is_never(r->check_at))
			continue;
		r->check_at = now;
		count++;
	}
	return count;
}

void qd_lifecycle_blame(struct qd_lifecycle *l, enum qd_cause cause)
{
	l->blame.cause = cause;
	l->blame.objections = qd_cause_is_check(cause) ? QD_PROBE_REFUSES : 0;
}

/* A probe that has always passed says nothing about the failure, and so only one that gets better counts. */
void qd_lifecycle_probed(struct qd_lifecycle *l, uint32_t objections, struct qd_mono now)
{
	struct qd_blame *b = &l->blame;
	if (qd_lifecycle_group_state(l) != QD_GROUP_IS_FAILED)
		return;
	if (objections >= b->objections) {
		b->objections = objections;
		return;
	}
	if (l->wanted || !qd_mono_reached(now, b->lift_at))
		return;
	if (qd_mono_reached(now, qd_mono_add(b->lift_at, qd_span_ms(FORGET_MS))))
		b->lifts = 0;
	b->lift_at = qd_mono_add(now, qd_span_ms((int64_t)QD_WAIT_MS << b->lifts));
	b->lifts += b->lifts < LIFTS_MAX ? 1 : 0;
	qd_lifecycle_blame(l, QD_CAUSE_MONITOR);
	l->given_up = l->yields = false;
	for (uint32_t i = 0; i < l->count; i++) {
		struct qd_resource *r = &l->resources[i];
		const struct qd_mono next =
			r->waits ? r->next : QD_MONO_ZERO; /* no probe sees what it waits for */
		*r = (struct qd_resource){.state = QD_RESOURCE_OFFLINE, .waits = r->waits, .next = next};
	}
}
