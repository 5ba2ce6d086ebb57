/* SPDX-License-Identifier: Apache-2.0 */
#include "group/lifecycle_state.h"

#include "group/lifecycle/internal.h"

void qd_lifecycle_save(const struct qd_lifecycle *l, struct qd_lifecycle_state *out)
{
	*out = (struct qd_lifecycle_state){
		.wanted = l->wanted,
		.open = l->open && !l->needs_token,
		.early = l->early,
		.failed = l->given_up,
		.suspended = l->suspended,
		.suspended_until = l->suspended_until,
	};
	for (uint32_t i = 0; i < l->count; i++) {
		const struct qd_resource *r = &l->resources[i];
		const bool rests = r->suspension != QD_SUSPENSION_PARTIAL;
		out->online |= r->state == QD_RESOURCE_ONLINE && rests ? bit(i) : 0;
		out->down |= may_run(l, i) ? 0 : bit(i);
		out->stuck |= r->state == QD_RESOURCE_STUCK ? bit(i) : 0;
		out->given_up |= r->given_up || (l->given_up && l->culprit == i) ? bit(i) : 0;
		out->held |= r->suspension != QD_SUSPENSION_NONE ? bit(i) : 0;
		out->proved |= r->suspension == QD_SUSPENSION_PROVED ? bit(i) : 0;
	}
}

/* An eviction does not count: its freeze may hang on a lost disk, while the other groups still have a lease to lose. */
static bool finishes_suspension(const struct qd_lifecycle *l)
{
	for (uint32_t i = 0; i < l->count && !l->evicted && !l->hurried; i++)
		if (l->resources[i].busy == QD_DO_SUSPEND &&
		    l->resources[i].suspension == QD_SUSPENSION_PARTIAL && !is_fenced(l, i))
			return QD_RULE(ADOPT_SUSPENDED);
	return false;
}

bool qd_lifecycle_is_settled(const struct qd_lifecycle *l)
{
	struct qd_lifecycle_state state;
	qd_lifecycle_save(l, &state);
	if (qd_lifecycle_in_maintenance(l))
		return true; /* nothing changes there */
	return state.wanted ? state.held == state.proved : !finishes_suspension(l);
}

static struct qd_resource resource_of(const struct qd_lifecycle_state *state, uint32_t i, struct qd_mono now)
{
	struct qd_resource r = {.given_up = (state->given_up & bit(i)) != 0, .stop_by = QD_NEVER};
	if ((state->down & bit(i)) != 0 || ((state->online & bit(i)) == 0 && !QD_RULE(ADOPT_UNSETTLED))) {
		r.state = r.given_up ? QD_RESOURCE_FAILED : QD_RESOURCE_OFFLINE;
		r.next = qd_mono_add(now, qd_span_ms(1)); /* not before the lease has been checked */
		return r;
	}
	r.state = (state->online & bit(i)) != 0 ? QD_RESOURCE_ONLINE : QD_RESOURCE_STOPPING;
	r.looks_alive_at = r.check_at = now;
	if ((state->stuck & bit(i)) != 0) { /* it is killed again at once */
		r.state = QD_RESOURCE_STUCK;
		r.stop_phase = QD_STOP_FORCED;
		r.stop_by = now;
	}
	if ((state->held & bit(i)) != 0)
		r.suspension = (state->proved & bit(i)) != 0 ? QD_SUSPENSION_PROVED : QD_SUSPENSION_PARTIAL;
	return r;
}

void qd_lifecycle_restore(struct qd_lifecycle *l, const struct qd_resource_rule *rules, uint32_t count,
			  const struct qd_lifecycle_state *state, struct qd_ties ties, struct qd_mono now)
{
	bool rests = true;
	qd_lifecycle_rest(l, rules, count);
	for (uint32_t i = 0; i < count; i++) {
		l->resources[i] = resource_of(state, i, now);
		l->culprit = l->resources[i].given_up ? i : l->culprit;
		rests = rests && (!may_run(l, i) || l->resources[i].state == QD_RESOURCE_ONLINE);
	}
	l->rand.state = now.ns ^ state->online;
	l->wanted = l->ordered = state->wanted && (rests || !state->suspended);
	l->ties = ties;
	l->resumed = true; /* it may have been */
	l->open = state->open;
	l->early = state->early;
	l->given_up = state->failed;
	l->suspended = state->suspended;
	l->suspended_until = state->suspended_until;
	qd_lifecycle_tick(l, now);
}
