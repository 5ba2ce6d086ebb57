/* SPDX-License-Identifier: Apache-2.0 */
#include "group/lifecycle.h"

#include "base/assert.h"
#include "group/lifecycle/internal.h"

#include <string.h>

enum {
	STOP_AGAIN_MS = 100,   /* between two stops of what is not proved to be stopped */
	STUCK_AGAIN_MS = 1000, /* the same of what is stuck */
};

/* ------------------------------------------------ transitions */

enum maintenance_event { BEGINS, ENDS, REPROBES, IS_PROBED, IS_CONFIRMED, MAINTENANCE_EVENT_COUNT };

static void move_maintenance(struct qd_lifecycle *l, enum maintenance_event event)
{
	enum {
		NONE = QD_MAINTENANCE_NONE,
		ON = QD_MAINTENANCE_ON,
		PROBING = QD_MAINTENANCE_PROBING,
		REPROBING = QD_MAINTENANCE_REPROBING,
		CONFIRMED = QD_MAINTENANCE_CONFIRMED,
		UNCONFIRMED = QD_MAINTENANCE_UNCONFIRMED,
	};
	/* clang-format off */
	static const uint8_t next[QD_MAINTENANCE_COUNT][MAINTENANCE_EVENT_COUNT] = {
		/*               BEGINS   ENDS         REPROBES   IS_PROBED    IS_CONFIRMED */
		[NONE] =        {ON,      NONE,        CONFIRMED, NONE,        NONE},
		[ON] =          {ON,      UNCONFIRMED, PROBING,   ON,          ON},
		[PROBING] =     {PROBING, REPROBING,   PROBING,   ON,          PROBING},
		[REPROBING] =   {PROBING, REPROBING,   REPROBING, UNCONFIRMED, CONFIRMED},
		[CONFIRMED] =   {PROBING, CONFIRMED,   CONFIRMED, NONE,        CONFIRMED},
		[UNCONFIRMED] = {ON,      UNCONFIRMED, REPROBING, UNCONFIRMED, NONE},
	};
	/* clang-format on */
	l->maintenance = (enum qd_maintenance)next[l->maintenance][event];
}

static void move_stop(struct qd_resource *r, enum qd_stop_phase to)
{
	enum {
		KILLED = 1 << QD_STOP_PATIENT | 1 << QD_STOP_FORCED,
		STUCK = KILLED | 1 << QD_STOP_UNKILLABLE,
	};
	static const uint8_t allowed[QD_STOP_PHASE_COUNT] = {
		[QD_STOP_PENDING] = 1 << QD_STOP_POLITE,
		[QD_STOP_POLITE] = KILLED,
		[QD_STOP_PATIENT] = STUCK,
		[QD_STOP_FORCED] = STUCK,
		[QD_STOP_UNKILLABLE] = STUCK,
	};
	qd_assert((allowed[r->stop_phase] >> to & 1) != 0);
	r->stop_phase = to;
}

/* ------------------------------------------------ one resource */

void qd_lifecycle_ask(struct qd_lifecycle *l, uint32_t i, enum qd_resource_do what, struct qd_mono now)
{
	struct qd_resource *r = &l->resources[i];
	const struct qd_resource_rule *rule = &l->rules[i];
	qd_assert(l->ask_count < QD_LIFECYCLE_ASKS_MAX);
	l->asks[l->ask_count++] = (struct qd_resource_ask){.resource = i, .what = what};
	if (what == QD_DO_END || what == QD_DO_CANCEL) {
		if (r->busy == QD_DO_STOP && !r->ended)
			r->busy_by = qd_mono_add(now, qd_span_ms(QD_KILLING_MS));
		r->ended = r->busy != QD_DO_NONE;
		return;
	}
	qd_assert(r->busy == QD_DO_NONE);
	r->busy = what;
	r->ended = false;
	r->recalled = false;
	r->busy_by = what == QD_DO_STOP ? QD_NEVER
					: qd_mono_add(now, what == QD_DO_START ? rule->start_timeout
									       : rule->check_timeout);
}

bool qd_lifecycle_recall_check(struct qd_lifecycle *l, uint32_t i, struct qd_mono now)
{
	struct qd_resource *r = &l->resources[i];
	if (!qd_resource_do_is_check(r->busy))
		return false;
	if (!r->recalled || !r->ended)
		qd_lifecycle_ask(l, i, QD_DO_CANCEL, now);
	r->recalled = true;
	return true;
}

/* What is under way is not wanted any more. A service whose check hangs is stopped politely, if at all. */
static void call_off(struct qd_lifecycle *l, uint32_t i, struct qd_mono now)
{
	const enum qd_resource_do busy = l->resources[i].busy;
	qd_lifecycle_ask(l, i, busy == QD_DO_START || busy == QD_DO_STOP ? QD_DO_END : QD_DO_CANCEL, now);
}

/* The interval from now, give or take a tenth, so that checks that began together drift apart. */
static struct qd_mono later(struct qd_lifecycle *l, struct qd_span interval, struct qd_mono now)
{
	const uint64_t fifth = (uint64_t)interval.ns / 5;
	if (interval.ns == 0)
		return QD_NEVER;
	const int64_t shift = (int64_t)qd_rand_below(&l->rand, fifth + 1) - (int64_t)(fifth / 2);
	return qd_mono_add(now, (struct qd_span){interval.ns + shift});
}

static void checks_again(struct qd_lifecycle *l, uint32_t i, struct qd_mono now)
{
	struct qd_resource *r = &l->resources[i];
	r->is_tried = true;
	r->looks_alive_at = later(l, l->rules[i].looks_alive_interval, now);
	r->check_at = later(l, l->rules[i].is_alive_interval, now);
}

static void begin_stopping(struct qd_lifecycle *l, uint32_t i)
{
	struct qd_resource *r = &l->resources[i];
	r->state = QD_RESOURCE_STOPPING;
	r->stop_phase = QD_STOP_PENDING;
	r->stop_step = QD_STEP_STOP;
	r->stop_by = QD_NEVER; /* its time begins with the stop, not while others need it */
	r->next = QD_MONO_ZERO;
}

static void count_failure(struct qd_resource *r, const struct qd_resource_rule *rule, struct qd_mono now)
{
	uint32_t kept = 0;
	for (uint32_t k = 0; k < r->failure_count; k++)
		if (qd_mono_before(now, qd_mono_add(r->failures[k], rule->restart_period)))
			r->failures[kept++] = r->failures[k];
	if (kept == QD_RESTARTS_MAX + 1)
		memmove(&r->failures[0], &r->failures[1], --kept * sizeof(r->failures[0]));
	r->failures[kept++] = now;
	r->failure_count = kept;
}

/* What follows a failure that no rule names, or whose rule is `restart`. */
static enum qd_reaction by_threshold(const struct qd_resource *r, const struct qd_resource_rule *rule)
{
	if (r->failure_count <= rule->restart_threshold && rule->restart_action != QD_RESTART_NONE)
		return QD_REACT_RESTART;
	return rule->restart_action == QD_RESTART_AND_MOVE ? QD_REACT_MOVE : QD_REACT_STOP;
}

static void fail(struct qd_lifecycle *l, uint32_t i, enum qd_reaction reaction, struct qd_mono now)
{
	struct qd_resource *r = &l->resources[i];
	begin_stopping(l, i);
	r->waits = reaction == QD_REACT_WAIT;
	if (r->waits)
		return;
	count_failure(r, &l->rules[i], now);
	r->broken = true;
	if (l->given_up)
		return;
	if (reaction == QD_REACT_UNSET || reaction == QD_REACT_RESTART)
		reaction = by_threshold(r, &l->rules[i]);
	if (reaction == QD_REACT_MOVE) {
		l->given_up = true;
		l->culprit = i;
	} else if (reaction == QD_REACT_STOP) {
		r->given_up = true;
	}
}

static void set_down(struct qd_lifecycle *l, uint32_t i)
{
	struct qd_resource *r = &l->resources[i];
	const bool failed = r->given_up || (l->given_up && l->culprit == i);
	r->state = failed ? QD_RESOURCE_FAILED : QD_RESOURCE_OFFLINE;
	r->may_be_stray = false;
}

static void stopped(struct qd_lifecycle *l, uint32_t i, struct qd_mono now)
{
	struct qd_resource *r = &l->resources[i];
	set_down(l, i);
	r->next = r->broken || r->waits ? qd_mono_add(now, l->rules[i].restart_delay) : QD_MONO_ZERO;
	if (r->waits)
		r->next = qd_mono_max(r->next, qd_mono_add(now, qd_span_ms(QD_WAIT_MS)));
	r->broken = false;
	r->slow = r->repeats = 0;
	r->suspension = QD_SUSPENSION_NONE;
}

static void tick_online(struct qd_lifecycle *l, uint32_t i, struct qd_mono now)
{
	struct qd_resource *r = &l->resources[i];
	if (qd_suspension_tick(l, i, now) || r->busy != QD_DO_NONE)
		return;
	if (qd_mono_reached(now, r->check_at))
		qd_lifecycle_ask(l, i, QD_DO_CHECK, now);
	else if (qd_mono_reached(now, r->looks_alive_at))
		qd_lifecycle_ask(l, i, QD_DO_LOOKS_ALIVE, now);
}

/* Kills it. `again`: it has had its time after SIGKILL, too. */
static void force(struct qd_lifecycle *l, uint32_t i, bool again, struct qd_mono now)
{
	struct qd_resource *r = &l->resources[i];
	const struct qd_resource_rule *rule = &l->rules[i];
	if (again)
		r->state = QD_RESOURCE_STUCK; /* tried again and again, with its whole time */
	const struct qd_span least = again ? rule->stop_timeout : qd_span_ms(QD_KILLING_MS);
	const bool patient = !l->hurried && !l->evicted &&
			     rule->terminate_timeout.ns > qd_span_ms(QD_KILLING_MS).ns &&
			     rule->terminate_timeout.ns > least.ns;
	r->stop_by = qd_mono_add(now, patient ? rule->terminate_timeout : least);
	if (again && r->ended && r->busy == QD_DO_STOP)
		move_stop(r, QD_STOP_UNKILLABLE);
	else
		move_stop(r, patient ? QD_STOP_PATIENT : QD_STOP_FORCED);
	qd_lifecycle_ask(l, i, QD_DO_END, now);
}

static void tick_stopping(struct qd_lifecycle *l, uint32_t i, struct qd_mono now)
{
	struct qd_resource *r = &l->resources[i];
	/* It is harmless sooner by that than by a stop, which has to wait for what needs it. */
	if (r->busy == QD_DO_SUSPEND && !l->hurried && !is_disk(l, i) && QD_RULE(SUSPEND_FINISHES))
		return;
	if (r->stop_phase == QD_STOP_PENDING) {
		move_stop(r, QD_STOP_POLITE);
		/* A thaw would let it act beside the next owner. */
		if (r->suspension != QD_SUSPENSION_NONE && QD_RULE(SUSPENDED_KILLED))
			qd_lifecycle_ask(l, i, QD_DO_END, now);
	}
	/* The lease does not wait for a forced stop: that is killed like any other, and has a second again. */
	const bool hurried =
		l->hurried ? !is_fenced(l, i) : l->evicted && suspend_by(l, i) == QD_SUSPEND_FREEZE;
	if (hurried && r->stop_phase < QD_STOP_FORCED)
		force(l, i, false, now);
	else if (qd_mono_reached(now, r->stop_by))
		force(l, i, r->stop_phase != QD_STOP_POLITE, now);
	if (awaits_kill(r) && qd_mono_reached(now, r->busy_by))
		move_stop(r, QD_STOP_UNKILLABLE);
	if (r->busy != QD_DO_NONE) {
		const bool of_stopping =
			r->busy == QD_DO_STOP || (r->busy == QD_DO_CHECK && r->stop_step != QD_STEP_STOP);
		if (!of_stopping && !r->ended)
			call_off(l, i, now);
		return;
	}
	if (!qd_mono_reached(now, r->next))
		return;
	if (r->stop_step != QD_STEP_STOP) {
		qd_lifecycle_ask(l, i, QD_DO_CHECK, now);
	} else if (!is_needed(l, i)) {
		if (qd_mono_is_never(r->stop_by))
			r->stop_by = qd_mono_add(now, l->rules[i].stop_timeout);
		qd_lifecycle_ask(l, i, QD_DO_STOP, now);
	}
}

/* True: its state has changed, which others may have waited for. */
static bool tick(struct qd_lifecycle *l, uint32_t i, struct qd_mono now)
{
	struct qd_resource *r = &l->resources[i];
	const enum qd_resource_state before = r->state;
	if (r->busy != QD_DO_NONE && !r->ended && qd_mono_reached(now, r->busy_by))
		call_off(l, i, now);
	switch (r->state) {
	case QD_RESOURCE_OFFLINE:
		if (may_start(l, i) && qd_mono_reached(now, r->next)) {
			qd_lifecycle_ask(l, i, QD_DO_START, now);
			r->state = QD_RESOURCE_STARTING;
		}
		break;
	case QD_RESOURCE_STARTING:
	case QD_RESOURCE_ONLINE:
		if (is_wanted(l, i) || l->suspended) {
			if (r->state == QD_RESOURCE_ONLINE)
				tick_online(l, i, now);
		} else if (!qd_suspension_evict(l, i, now)) {
			begin_stopping(l, i);
		}
		break;
	case QD_RESOURCE_STOPPING:
	case QD_RESOURCE_STUCK:
		tick_stopping(l, i, now);
		break;
	case QD_RESOURCE_FAILED:
		break;
	case QD_RESOURCE_STATE_COUNT:
		QD_UNREACHABLE("state of a resource");
	}
	return r->state != before;
}

static bool all_are_down(const struct qd_lifecycle *l)
{
	for (uint32_t i = 0; i < l->count; i++)
		if (may_run(l, i))
			return false;
	return true;
}

/* Nothing is started or stopped until all resources are probed. */
static void wait_for_checks(struct qd_lifecycle *l, struct qd_mono now)
{
	for (uint32_t i = 0; i < l->count; i++) {
		const struct qd_resource *r = &l->resources[i];
		if (r->busy != QD_DO_NONE && !r->ended && qd_mono_reached(now, r->busy_by))
			call_off(l, i, now);
	}
}

static void observe(struct qd_lifecycle *l, struct qd_mono now)
{
	for (uint32_t i = 0; i < l->count; i++) {
		const struct qd_resource *r = &l->resources[i];
		if (!is_observed(l, i))
			continue;
		if (r->busy != QD_DO_NONE && !r->ended && qd_mono_reached(now, r->busy_by))
			call_off(l, i, now);
		tick_online(l, i, now);
	}
}

void qd_lifecycle_tick(struct qd_lifecycle *l, struct qd_mono now)
{
	bool changed = !qd_lifecycle_in_maintenance(l) && !qd_lifecycle_is_probing(l);
	if (l->suspended && qd_mono_reached(now, l->suspended_until))
		l->wanted = false;
	l->suspended = l->suspended && l->wanted;
	if (!qd_lifecycle_in_maintenance(l) && qd_lifecycle_is_probing(l))
		wait_for_checks(l, now);
	if (qd_lifecycle_in_maintenance(l))
		observe(l, now);
	while (changed) {
		changed = false;
		if ((l->hurried || l->evicted) && all_are_down(l))
			l->hurried = l->evicted = false;
		for (uint32_t i = 0; i < l->count; i++)
			changed = tick(l, i, now) || changed;
	}
	const enum qd_group_is is = l->open ? qd_lifecycle_group_state(l) : QD_GROUP_IS_OFFLINE;
	l->open = l->open && is != QD_GROUP_IS_ONLINE && is != QD_GROUP_IS_PARTIAL;
}

/* ------------------------------------------------ inputs */

static void fill(struct qd_lifecycle *l, const struct qd_resource_rule *rules, uint32_t count)
{
	qd_assert(count > 0 && count <= QD_RESOURCES_MAX);
	memset(l, 0, sizeof(*l));
	l->count = count;
	for (uint32_t i = 0; i < count; i++) {
		qd_assert(rules[i].restart_threshold <= QD_RESTARTS_MAX);
		l->rules[i] = rules[i];
		begin_stopping(l, i);
		l->resources[i].stop_step =
			QD_STEP_PROVE; /* mostly it does not run: then no stop is needed */
	}
}

void qd_lifecycle_init(struct qd_lifecycle *l, const struct qd_resource_rule *rules, uint32_t count,
		       uint64_t seed, struct qd_mono now)
{
	fill(l, rules, count);
	l->rand.state = seed;
	qd_lifecycle_tick(l, now);
}

void qd_lifecycle_hold(struct qd_lifecycle *l, uint64_t resources, struct qd_mono now)
{
	l->ask_count = 0;
	l->held = resources;
	qd_lifecycle_tick(l, now);
}

bool qd_lifecycle_has_room(const struct qd_lifecycle *l)
{
	for (uint32_t i = 0; i < l->count; i++)
		if ((l->held & bit(i)) != 0 && may_run(l, i))
			return false;
	return true;
}

void qd_lifecycle_renew(struct qd_lifecycle *l, const struct qd_lifecycle *old,
			const struct qd_resource_rule *rules, const uint32_t *from, uint32_t count,
			struct qd_mono now)
{
	qd_assert(qd_lifecycle_has_room(old) && !old->given_up && !qd_lifecycle_in_maintenance(old) &&
		  !qd_lifecycle_is_probing(old) && !old->suspended);
	fill(l, rules, count);
	l->rand = old->rand;
	l->wanted = old->wanted;
	l->ties = old->ties;
	l->resumed = old->resumed;
	l->open = old->open;
	l->early = old->early;
	l->needs_token = old->needs_token;
	l->maintenance = old->maintenance;
	for (uint32_t i = 0; i < count; i++)
		if (from[i] < old->count)
			l->resources[i] = old->resources[from[i]];
	qd_lifecycle_tick(l, now);
}

void qd_lifecycle_gain_disk(struct qd_lifecycle *l)
{
	l->needs_token = QD_RULE(GROUP_NEW_DISK);
}

void qd_lifecycle_adopt(struct qd_lifecycle *l, const struct qd_resource_rule *rules, uint32_t count,
			uint64_t seed, struct qd_mono now)
{
	qd_lifecycle_init(l, rules, count, seed, now);
	l->maintenance = QD_MAINTENANCE_PROBING;
	l->wanted = true;
	for (uint32_t i = 0; i < count; i++)
		l->resources[i].stop_step = QD_STEP_ADOPT;
}

/* An operator may have started what was down, also beside a resource that has failed. */
static void adopt_again(struct qd_lifecycle *l, struct qd_mono now)
{
	const bool is_here =
		(l->wanted && !l->given_up) || (!all_are_down(l) && QD_RULE(MAINTENANCE_GIVEN_UP));
	for (uint32_t i = 0; i < l->count && is_here; i++) {
		if (may_run(l, i))
			continue;
		begin_stopping(l, i);
		if (!l->hurried) /* else nothing waits for the probes */
			move_maintenance(l, REPROBES);
		l->resources[i].stop_step = l->hurried ? QD_STEP_PROVE : QD_STEP_ADOPT;
		qd_lifecycle_ask(l, i, QD_DO_CHECK, now);
	}
}

void qd_lifecycle_check_anew(struct qd_lifecycle *l, uint64_t resources, struct qd_mono now)
{
	l->ask_count = 0;
	for (uint32_t i = 0; i < l->count; i++) {
		if ((resources & bit(i)) == 0 || l->resources[i].state != QD_RESOURCE_ONLINE ||
		    l->rules[i].is_alive_interval.ns == 0 || !QD_RULE(FARM_CHECKS_AT_ONCE))
			continue;
		(void)qd_lifecycle_recall_check(l, i, now); /* the new one follows in any case */
		l->resources[i].check_at = now;
	}
}

void qd_lifecycle_set_maintenance(struct qd_lifecycle *l, bool on, struct qd_mono now)
{
	l->ask_count = 0;
	if (qd_lifecycle_in_maintenance(l) == on)
		return;
	if (on && qd_lifecycle_pause(l) != QD_PAUSE_NONE) /* nobody would resume it */
		qd_lifecycle_stop(l, now);
	move_maintenance(l, on ? BEGINS : ENDS);
	if (!QD_RULE(MAINTENANCE_CONFIRMED))
		move_maintenance(l, IS_CONFIRMED);
	l->open = l->open && on; /* others have taken it for online */
	for (uint32_t i = 0; i < l->count; i++) {
		struct qd_resource *r = &l->resources[i];
		r->check_at = now;
		r->is_ailing = false;
		/* It may have looked while the operator was at work. */
		if (!on && r->state == QD_RESOURCE_ONLINE && qd_resource_do_is_check(r->busy))
			r->recalled = true;
	}
	if (!on && QD_RULE(MAINTENANCE_REPROBES))
		adopt_again(l, now);
	qd_lifecycle_tick(l, now);
}

void qd_lifecycle_confirm(struct qd_lifecycle *l, struct qd_mono now)
{
	l->ask_count = 0;
	move_maintenance(l, IS_CONFIRMED);
	qd_lifecycle_tick(l, now);
}

void qd_lifecycle_tie(struct qd_lifecycle *l, struct qd_ties ties)
{
	l->ties = ties;
}

void qd_lifecycle_recheck(struct qd_lifecycle *l, uint64_t resources, struct qd_mono now)
{
	l->ask_count = 0;
	for (uint32_t i = 0; i < l->count; i++) {
		struct qd_resource *r = &l->resources[i];
		const struct qd_mono next_start = r->next;
		if ((resources & bit(i)) == 0 || may_run(l, i))
			continue;
		begin_stopping(l, i);
		r->next = next_start;
		r->stop_step = QD_STEP_RECHECK;
		r->may_be_stray = true;
		qd_lifecycle_ask(l, i, QD_DO_CHECK, now);
	}
}

static void start(struct qd_lifecycle *l, bool early, struct qd_mono now)
{
	const bool goes_on = qd_group_awaits_order(qd_lifecycle_group_state(l));
	l->early = early;
	l->ask_count = 0;
	l->open = true;
	l->needs_token = false;
	l->resumed = false;
	for (uint32_t i = 0; i < l->count && !goes_on; i++) {
		struct qd_resource *r = &l->resources[i];
		if (r->given_up || (l->given_up && l->culprit == i && !l->yields))
			r->failure_count = 0;
		r->given_up = false;
		if (r->state == QD_RESOURCE_FAILED)
			r->state = QD_RESOURCE_OFFLINE;
	}
	l->wanted = true;
	l->suspended = false;
	l->ordered = true;
	move_maintenance(l, IS_CONFIRMED);
	l->given_up = l->yields = false;
	qd_lifecycle_blame(l, QD_CAUSE_MONITOR);
	qd_lifecycle_tick(l, now);
}

void qd_lifecycle_start(struct qd_lifecycle *l, struct qd_mono now)
{
	start(l, false, now);
}

void qd_lifecycle_recover(struct qd_lifecycle *l, struct qd_mono now)
{
	start(l, true, now);
}

void qd_lifecycle_stop(struct qd_lifecycle *l, struct qd_mono now)
{
	l->ask_count = 0;
	if (qd_lifecycle_in_maintenance(l))
		return;
	l->wanted = false;
	/* What still waits for its freeze is killed like the rest. */
	for (uint32_t i = 0; i < l->count && l->suspended; i++) {
		struct qd_resource *r = &l->resources[i];
		if (r->state == QD_RESOURCE_ONLINE && r->suspension == QD_SUSPENSION_NONE &&
		    suspend_by(l, i) == QD_SUSPEND_FREEZE)
			r->suspension = QD_SUSPENSION_PARTIAL;
	}
	qd_lifecycle_tick(l, now);
}

void qd_lifecycle_hurry(struct qd_lifecycle *l, struct qd_mono now)
{
	l->ask_count = 0;
	if (qd_lifecycle_in_maintenance(l))
		return;
	l->wanted = false;
	move_maintenance(l, IS_PROBED);
	l->hurried = true;
	for (uint32_t i = 0; i < l->count; i++)
		if (l->resources[i].stop_step == QD_STEP_ADOPT)
			l->resources[i].stop_step = QD_STEP_PROVE;
	qd_lifecycle_tick(l, now);
}

/* False: it has failed. */
static bool checked(struct qd_lifecycle *l, uint32_t i, enum qd_resource_did did, bool ended,
		    struct qd_mono now)
{
	struct qd_resource *r = &l->resources[i];
	const bool slow = ended && did != QD_DID_STOPPED;
	if (did == QD_DID_GOOD && !ended) {
		r->slow = 0;
	} else if (slow && r->slow < l->rules[i].slow_checks) {
		r->slow++;
	} else {
		return false;
	}
	checks_again(l, i, now);
	return true;
}

static void resumed(struct qd_lifecycle *l, uint32_t i, bool good, enum qd_reaction reaction,
		    struct qd_mono now)
{
	struct qd_resource *r = &l->resources[i];
	if (!good && !l->suspended) {
		/* Another node may have had a disk. If that has a fault, its start will tell. */
		if (is_disk(l, i) && QD_RULE(RESUME_BLAMELESS))
			begin_stopping(l, i);
		else
			fail(l, i, reaction, now);
		return;
	}
	r->suspension = QD_SUSPENSION_NONE;
	checks_again(l, i, now); /* a thorough one would find its signs of life too old */
	r->looks_alive_at = now;
}

static void proved(struct qd_lifecycle *l, uint32_t i, enum qd_resource_did did, struct qd_mono now)
{
	struct qd_resource *r = &l->resources[i];
	const bool adopts = r->stop_step == QD_STEP_ADOPT;
	const bool is_unchanged = r->stop_step == QD_STEP_RECHECK && did != QD_DID_GOOD;
	r->stop_step = QD_STEP_STOP;
	if (is_unchanged) {
		set_down(l, i);
		return;
	}
	if (did == QD_DID_STOPPED) {
		stopped(l, i, now);
		return;
	}
	if (adopts) {
		r->state = QD_RESOURCE_ONLINE;
		r->waits = r->given_up = false;
		r->check_at = r->looks_alive_at = now;
		return;
	}
	const int64_t pause_ms = r->state == QD_RESOURCE_STUCK ? STUCK_AGAIN_MS : STOP_AGAIN_MS;
	/* The first probe after the start of this process has found it running: nothing to wait for. */
	r->next = qd_mono_is_never(r->stop_by) ? now : qd_mono_add(now, qd_span_ms(pause_ms));
}

/* Once all resources are probed, a group that was down stays down until a start is ordered. In maintenance that cannot
 * be relied on. */
static void settle_adoption(struct qd_lifecycle *l)
{
	bool runs = false;
	for (uint32_t i = 0; i < l->count; i++) {
		if (l->resources[i].stop_step == QD_STEP_ADOPT)
			return;
		runs = runs || may_run(l, i);
	}
	if (qd_lifecycle_in_maintenance(l) && !runs && QD_RULE(MAINTENANCE_STOPPED))
		return;
	l->wanted = l->wanted && (runs || !qd_lifecycle_is_probing(l) || l->ordered);
	move_maintenance(l, IS_PROBED);
}

void qd_lifecycle_done(struct qd_lifecycle *l, uint32_t resource, enum qd_resource_did did,
		       struct qd_fault fault, struct qd_mono now)
{
	qd_assert(resource < l->count);
	struct qd_resource *r = &l->resources[resource];
	const enum qd_reaction reaction = qd_lifecycle_reaction(&l->rules[resource], fault);
	const bool was_given_up = l->given_up;
	const enum qd_resource_do what = r->busy;
	const bool ended = r->ended;
	qd_assert(what != QD_DO_NONE);
	l->ask_count = 0;
	r->busy = QD_DO_NONE;
	r->ended = false;
	if (r->stop_phase == QD_STOP_UNKILLABLE)
		move_stop(r, QD_STOP_FORCED);
	if (what == QD_DO_SUSPEND) {
		qd_suspension_done(l, resource, did == QD_DID_GOOD && !ended, fault.blameless);
		r->looks_alive_at = later(l, l->rules[resource].looks_alive_interval, now);
	} else if (r->state == QD_RESOURCE_ONLINE && what == QD_DO_RESUME) {
		resumed(l, resource, did == QD_DID_GOOD && !ended, reaction, now);
	} else if (r->state == QD_RESOURCE_ONLINE && r->recalled) {
		r->recalled = false;
	} else if (r->state == QD_RESOURCE_STARTING) {
		if (did == QD_DID_GOOD && !ended) {
			r->state = QD_RESOURCE_ONLINE;
			r->waits = false;
			checks_again(l, resource, now);
		} else {
			fail(l, resource, did == QD_DID_WAITS && !ended ? QD_REACT_WAIT : reaction, now);
			if (ended && qd_mono_reached(now, r->busy_by))
				qd_lifecycle_timed_out(l, resource, reaction);
		}
	} else if (r->state == QD_RESOURCE_ONLINE && what == QD_DO_LOOKS_ALIVE) {
		r->looks_alive_at = later(l, l->rules[resource].looks_alive_interval, now);
		if (did != QD_DID_GOOD || ended || r->is_ailing)
			r->check_at = now;
	} else if (is_observed(l, resource)) {
		r->is_ailing = fault.blameless ? r->is_ailing : did != QD_DID_GOOD || ended;
		checks_again(l, resource, now);
	} else if (r->state == QD_RESOURCE_ONLINE) {
		if (!qd_lifecycle_repeats(r, ended && did == QD_DID_GOOD ? QD_DID_BAD : did, fault, now) &&
		    !checked(l, resource, did, ended, now))
			fail(l, resource, reaction, now);
	} else if (what == QD_DO_CHECK && r->stop_step != QD_STEP_STOP) {
		proved(l, resource, ended && r->stop_step != QD_STEP_RECHECK ? QD_DID_BAD : did, now);
	} else if (what == QD_DO_STOP && did == QD_DID_GOOD && !QD_RULE(GROUP_PROVED)) {
		stopped(l, resource, now);
	} else if (what == QD_DO_STOP) {
		r->stop_step = QD_STEP_PROVE;
	}
	if (l->given_up && !was_given_up)
		qd_lifecycle_blame(l, fault.cause);
	settle_adoption(l);
	qd_lifecycle_tick(l, now);
}

void qd_lifecycle_ended(struct qd_lifecycle *l, uint32_t resource, struct qd_mono now)
{
	const struct qd_fault fault = {.cause = QD_CAUSE_MONITOR};
	l->ask_count = 0;
	if (l->resources[resource].state == QD_RESOURCE_ONLINE && !l->suspended)
		fail(l, resource, qd_reaction_to(&l->rules[resource].on_failure, fault), now);
	qd_lifecycle_tick(l, now);
}

void qd_lifecycle_restart(struct qd_lifecycle *l, uint64_t resources, struct qd_mono now)
{
	const bool supervised = !qd_lifecycle_in_maintenance(l) && !qd_lifecycle_is_probing(l) &&
				qd_lifecycle_pause(l) == QD_PAUSE_NONE;
	l->ask_count = 0;
	for (uint32_t i = 0; supervised && l->wanted && i < l->count; i++)
		if ((resources & bit(i)) != 0 && l->resources[i].state == QD_RESOURCE_ONLINE)
			begin_stopping(l, i);
	qd_lifecycle_tick(l, now);
}

void qd_lifecycle_reset(struct qd_lifecycle *l, uint32_t resource, struct qd_mono now)
{
	struct qd_resource *r = &l->resources[resource];
	l->ask_count = 0;
	r->failure_count = 0;
	r->given_up = false;
	r->next = QD_MONO_ZERO;
	if (r->state == QD_RESOURCE_FAILED && !l->given_up)
		r->state = QD_RESOURCE_OFFLINE;
	qd_lifecycle_tick(l, now);
}

void qd_lifecycle_poll(struct qd_lifecycle *l, struct qd_mono now)
{
	l->ask_count = 0;
	qd_lifecycle_tick(l, now);
}
