/* SPDX-License-Identifier: Apache-2.0 */
#include "group/ladder.h"

#include "base/assert.h"
#include "core/rules.h"

#include <string.h>

enum {
	STOP_AGAIN_MS = 100, /* between two stops of what is not proved to be stopped */
	KILLING_MS =
		1000, /* from the first SIGKILL until it counts as stuck; and between two attempts then */
};

const char *qd_resource_state_name(enum qd_resource_state state)
{
	static const char *const names[QD_RESOURCE_STATE_COUNT] = {
		"offline", "online pending", "online", "offline pending", "failed", "stuck"};
	qd_assert((unsigned)state < QD_RESOURCE_STATE_COUNT);
	return names[state];
}

const char *qd_group_is_name(enum qd_group_is is)
{
	static const char *const names[QD_GROUP_IS_COUNT] = {
		"offline", "online pending", "online",	       "partial online", "offline pending",
		"failed",  "stuck",	     "online pending", "online pending"};
	qd_assert((unsigned)is < QD_GROUP_IS_COUNT);
	return names[is];
}

/* ------------------------------------------------ what follows from the states of all */

static uint64_t bit(uint32_t i)
{
	return UINT64_C(1) << i;
}

static bool may_run(const struct qd_ladder *l, uint32_t i)
{
	const enum qd_resource_state s = l->resources[i].state;
	return s != QD_RESOURCE_OFFLINE && s != QD_RESOURCE_FAILED;
}

static bool is_wanted(const struct qd_ladder *l, uint32_t i)
{
	const struct qd_resource *r = &l->resources[i];
	if (!l->wanted || l->hurried || l->given_up || r->given_up || r->broken || l->rules[i].off != 0 ||
	    (l->held & bit(i)) != 0)
		return false;
	for (uint32_t k = 0; k < l->count; k++)
		if ((l->rules[i].needs & bit(k)) != 0 && l->resources[k].state != QD_RESOURCE_ONLINE)
			return false;
	return true;
}

/* Those that use the group have to stop first. */
static bool may_start(const struct qd_ladder *l, uint32_t i)
{
	const bool too_early = l->early && l->rules[i].behind == 0 && QD_RULE(GROUP_EARLY);
	return !too_early && (l->open || !l->used) && is_wanted(l, i);
}

/* Those that a person has stopped, and those that cannot run without them. */
static uint64_t switched_off(const struct qd_ladder *l)
{
	uint64_t off = 0;
	uint64_t before = 1;
	while (off != before) {
		before = off;
		for (uint32_t i = 0; i < l->count; i++)
			if (l->rules[i].off != 0 || (l->rules[i].needs & off) != 0)
				off |= bit(i);
	}
	return off;
}

/* Somebody still uses it. When time runs out, a stuck one does not keep the others from being stopped. */
static bool is_needed(const struct qd_ladder *l, uint32_t i)
{
	for (uint32_t k = 0; k < l->count; k++) {
		const bool stuck = l->resources[k].state == QD_RESOURCE_STUCK && l->hurried;
		if ((l->rules[k].needs & bit(i)) != 0 && may_run(l, k) && !stuck)
			return true;
	}
	return false;
}

/* ------------------------------------------------ one resource */

static void ask(struct qd_ladder *l, uint32_t i, enum qd_resource_do what, struct qd_mono now)
{
	struct qd_resource *r = &l->resources[i];
	const struct qd_resource_rule *rule = &l->rules[i];
	qd_assert(l->ask_count < 2 * QD_RESOURCES_MAX);
	l->asks[l->ask_count++] = (struct qd_resource_ask){.resource = i, .what = what};
	if (what == QD_DO_END || what == QD_DO_CANCEL) {
		r->ended = r->busy != QD_DO_NONE;
		return;
	}
	qd_assert(r->busy == QD_DO_NONE);
	const bool checks = what == QD_DO_LOOK || what == QD_DO_CHECK;
	r->busy = what;
	r->ended = false;
	r->busy_by = what == QD_DO_STOP
			     ? QD_NEVER
			     : qd_mono_add(now, checks ? rule->check_timeout : rule->start_timeout);
}

/* What is under way is not wanted any more. A service whose check hangs is stopped politely, if at all. */
static void call_off(struct qd_ladder *l, uint32_t i, struct qd_mono now)
{
	const enum qd_resource_do busy = l->resources[i].busy;
	ask(l, i, busy == QD_DO_LOOK || busy == QD_DO_CHECK ? QD_DO_CANCEL : QD_DO_END, now);
}

/* So far from now, give or take a tenth: a thousand checks that began together do not stay together. */
static struct qd_mono later(struct qd_ladder *l, struct qd_span interval, struct qd_mono now)
{
	const uint64_t fifth = (uint64_t)interval.ns / 5;
	if (interval.ns == 0)
		return QD_NEVER;
	const int64_t shift = (int64_t)qd_rand_below(&l->rand, fifth + 1) - (int64_t)(fifth / 2);
	return qd_mono_add(now, (struct qd_span){interval.ns + shift});
}

static void checks_again(struct qd_ladder *l, uint32_t i, struct qd_mono now)
{
	struct qd_resource *r = &l->resources[i];
	r->look_at = later(l, l->rules[i].looks_alive_interval, now);
	r->check_at = later(l, l->rules[i].is_alive_interval, now);
}

static void begin_stopping(struct qd_ladder *l, uint32_t i)
{
	struct qd_resource *r = &l->resources[i];
	(void)l;
	r->state = QD_RESOURCE_STOPPING;
	r->verify = false;
	r->killed = false;
	r->stop_by = QD_NEVER; /* its time begins with the stop, not while others need it */
	r->next = QD_MONO_ZERO;
}

static void fail(struct qd_ladder *l, uint32_t i, struct qd_mono now)
{
	struct qd_resource *r = &l->resources[i];
	const struct qd_resource_rule *rule = &l->rules[i];
	uint32_t kept = 0;
	for (uint32_t k = 0; k < r->failure_count; k++)
		if (qd_mono_before(now, qd_mono_add(r->failures[k], rule->restart_period)))
			r->failures[kept++] = r->failures[k];
	if (kept == QD_RESTARTS_MAX + 1)
		memmove(&r->failures[0], &r->failures[1], --kept * sizeof(r->failures[0]));
	r->failures[kept++] = now;
	r->failure_count = kept;
	r->broken = true;
	begin_stopping(l, i);
	const bool over = kept > rule->restart_threshold || rule->restart_action == QD_RESTART_NONE;
	if (!over || l->given_up)
		return;
	if (rule->restart_action == QD_RESTART_AND_MOVE) {
		l->given_up = true;
		l->culprit = i;
	} else {
		r->given_up = true;
	}
}

static void stopped(struct qd_ladder *l, uint32_t i, struct qd_mono now)
{
	struct qd_resource *r = &l->resources[i];
	const bool failed = r->given_up || (l->given_up && l->culprit == i);
	r->state = failed ? QD_RESOURCE_FAILED : QD_RESOURCE_OFFLINE;
	r->next = r->broken || r->waits ? qd_mono_add(now, l->rules[i].restart_delay) : QD_MONO_ZERO;
	if (r->waits)
		r->next = qd_mono_max(r->next, qd_mono_add(now, qd_span_ms(QD_WAIT_MS)));
	r->broken = false;
	r->slow = 0;
}

static void think_online(struct qd_ladder *l, uint32_t i, struct qd_mono now)
{
	struct qd_resource *r = &l->resources[i];
	if (r->busy != QD_DO_NONE)
		return;
	if (qd_mono_reached(now, r->check_at))
		ask(l, i, QD_DO_CHECK, now);
	else if (qd_mono_reached(now, r->look_at))
		ask(l, i, QD_DO_LOOK, now);
}

static void out_of_time(struct qd_ladder *l, uint32_t i, struct qd_mono now)
{
	struct qd_resource *r = &l->resources[i];
	if (r->killed)
		r->state = QD_RESOURCE_STUCK; /* tried again and again, with its whole time */
	r->stop_by = qd_mono_add(now, r->killed ? l->rules[i].stop_timeout : qd_span_ms(KILLING_MS));
	r->killed = true;
	ask(l, i, QD_DO_END, now);
}

static void think_stopping(struct qd_ladder *l, uint32_t i, struct qd_mono now)
{
	struct qd_resource *r = &l->resources[i];
	if (l->hurried && !r->killed)
		r->stop_by = now;
	if (qd_mono_reached(now, r->stop_by))
		out_of_time(l, i, now);
	if (r->busy != QD_DO_NONE) {
		const bool of_stopping = r->busy == QD_DO_STOP || (r->busy == QD_DO_CHECK && r->verify);
		if (!of_stopping && !r->ended)
			call_off(l, i, now);
		return;
	}
	if (!qd_mono_reached(now, r->next))
		return;
	if (r->verify) {
		ask(l, i, QD_DO_CHECK, now);
	} else if (!is_needed(l, i)) {
		if (qd_mono_is_never(r->stop_by))
			r->stop_by = qd_mono_add(now, l->rules[i].stop_timeout);
		ask(l, i, QD_DO_STOP, now);
	}
}

/* True: its state has changed, which others may have waited for. */
static bool think(struct qd_ladder *l, uint32_t i, struct qd_mono now)
{
	struct qd_resource *r = &l->resources[i];
	const enum qd_resource_state before = r->state;
	if (r->busy != QD_DO_NONE && !r->ended && qd_mono_reached(now, r->busy_by))
		call_off(l, i, now);
	switch (r->state) {
	case QD_RESOURCE_OFFLINE:
		if (may_start(l, i) && qd_mono_reached(now, r->next)) {
			ask(l, i, QD_DO_START, now);
			r->state = QD_RESOURCE_STARTING;
		}
		break;
	case QD_RESOURCE_STARTING:
	case QD_RESOURCE_ONLINE:
		if (!is_wanted(l, i))
			begin_stopping(l, i);
		else if (r->state == QD_RESOURCE_ONLINE)
			think_online(l, i, now);
		break;
	case QD_RESOURCE_STOPPING:
	case QD_RESOURCE_STUCK:
		think_stopping(l, i, now);
		break;
	case QD_RESOURCE_FAILED:
		break;
	case QD_RESOURCE_STATE_COUNT:
		QD_UNREACHABLE("state of a resource");
	}
	return r->state != before;
}

static bool all_are_down(const struct qd_ladder *l)
{
	for (uint32_t i = 0; i < l->count; i++)
		if (may_run(l, i))
			return false;
	return true;
}

/* Until all of it was looked at, nothing is started or stopped. */
static void wait_for_looks(struct qd_ladder *l, struct qd_mono now)
{
	for (uint32_t i = 0; i < l->count; i++) {
		const struct qd_resource *r = &l->resources[i];
		if (r->busy != QD_DO_NONE && !r->ended && qd_mono_reached(now, r->busy_by))
			call_off(l, i, now);
	}
}

static void think_all(struct qd_ladder *l, struct qd_mono now)
{
	bool changed = !l->kept && !l->adopts;
	if (!l->kept && l->adopts)
		wait_for_looks(l, now);
	while (changed) {
		changed = false;
		if (l->hurried && all_are_down(l))
			l->hurried = false;
		for (uint32_t i = 0; i < l->count; i++)
			changed = think(l, i, now) || changed;
	}
	const enum qd_group_is is = l->open ? qd_ladder_is(l) : QD_GROUP_IS_OFFLINE;
	l->open = l->open && is != QD_GROUP_IS_ONLINE && is != QD_GROUP_IS_PARTIAL;
}

/* ------------------------------------------------ what is told */

static void fill(struct qd_ladder *l, const struct qd_resource_rule *rules, uint32_t count)
{
	qd_assert(count > 0 && count <= QD_RESOURCES_MAX);
	memset(l, 0, sizeof(*l));
	l->count = count;
	for (uint32_t i = 0; i < count; i++) {
		qd_assert(rules[i].restart_threshold <= QD_RESTARTS_MAX);
		l->rules[i] = rules[i];
		begin_stopping(l, i);
		l->resources[i].verify = true; /* mostly it does not run: then no stop is needed */
	}
}

void qd_ladder_init(struct qd_ladder *l, const struct qd_resource_rule *rules, uint32_t count, uint64_t seed,
		    struct qd_mono now)
{
	fill(l, rules, count);
	l->rand.state = seed;
	think_all(l, now);
}

void qd_ladder_hold(struct qd_ladder *l, uint64_t resources, struct qd_mono now)
{
	l->ask_count = 0;
	l->held = resources;
	think_all(l, now);
}

bool qd_ladder_has_room(const struct qd_ladder *l)
{
	for (uint32_t i = 0; i < l->count; i++)
		if ((l->held & bit(i)) != 0 && may_run(l, i))
			return false;
	return true;
}

void qd_ladder_renew(struct qd_ladder *l, const struct qd_ladder *old, const struct qd_resource_rule *rules,
		     const uint32_t *from, uint32_t count, struct qd_mono now)
{
	qd_assert(qd_ladder_has_room(old) && !old->given_up && !old->kept);
	fill(l, rules, count);
	l->rand = old->rand;
	l->wanted = old->wanted;
	l->used = old->used;
	l->open = old->open;
	l->early = old->early;
	for (uint32_t i = 0; i < count; i++)
		if (from[i] < old->count)
			l->resources[i] = old->resources[from[i]];
	think_all(l, now);
}

void qd_ladder_adopt(struct qd_ladder *l, const struct qd_resource_rule *rules, uint32_t count, uint64_t seed,
		     struct qd_mono now)
{
	qd_ladder_init(l, rules, count, seed, now);
	l->kept = l->adopts = l->wanted = true;
	for (uint32_t i = 0; i < count; i++)
		l->resources[i].adopts = true;
}

void qd_ladder_keep(struct qd_ladder *l, bool kept, struct qd_mono now)
{
	l->ask_count = 0;
	if (l->kept == kept)
		return;
	l->kept = kept;
	for (uint32_t i = 0; i < l->count; i++)
		l->resources[i].check_at = now;
	think_all(l, now);
}

void qd_ladder_use(struct qd_ladder *l, bool used)
{
	l->used = used;
}

static void start(struct qd_ladder *l, bool early, struct qd_mono now)
{
	const bool goes_on = qd_group_awaits_order(qd_ladder_is(l));
	l->early = early;
	l->ask_count = 0;
	l->open = true;
	for (uint32_t i = 0; i < l->count && !goes_on; i++) {
		struct qd_resource *r = &l->resources[i];
		if (r->given_up || (l->given_up && l->culprit == i))
			r->failure_count = 0;
		r->given_up = false;
		if (r->state == QD_RESOURCE_FAILED)
			r->state = QD_RESOURCE_OFFLINE;
	}
	l->wanted = true;
	l->ordered = true;
	l->given_up = false;
	think_all(l, now);
}

void qd_ladder_start(struct qd_ladder *l, struct qd_mono now)
{
	start(l, false, now);
}

void qd_ladder_recover(struct qd_ladder *l, struct qd_mono now)
{
	start(l, true, now);
}

void qd_ladder_stop(struct qd_ladder *l, struct qd_mono now)
{
	l->ask_count = 0;
	if (l->kept)
		return;
	l->wanted = false;
	think_all(l, now);
}

void qd_ladder_hurry(struct qd_ladder *l, struct qd_mono now)
{
	l->ask_count = 0;
	if (l->kept)
		return;
	l->wanted = l->adopts = false;
	l->hurried = true;
	for (uint32_t i = 0; i < l->count; i++)
		l->resources[i].adopts = false;
	think_all(l, now);
}

static void checked(struct qd_ladder *l, uint32_t i, enum qd_resource_did did, bool ended, struct qd_mono now)
{
	struct qd_resource *r = &l->resources[i];
	const bool slow = ended && did != QD_DID_STOPPED;
	if (did == QD_DID_GOOD && !ended) {
		r->slow = 0;
		checks_again(l, i, now);
	} else if (slow && r->slow < l->rules[i].slow_checks) {
		r->slow++;
		checks_again(l, i, now);
	} else {
		fail(l, i, now);
	}
}

static void proved(struct qd_ladder *l, uint32_t i, enum qd_resource_did did, struct qd_mono now)
{
	struct qd_resource *r = &l->resources[i];
	const bool adopts = r->adopts;
	r->adopts = false;
	if (did == QD_DID_STOPPED) {
		stopped(l, i, now);
		return;
	}
	if (adopts) {
		r->state = QD_RESOURCE_ONLINE;
		r->check_at = r->look_at = now;
		return;
	}
	r->verify = false;
	const int64_t pause_ms = r->state == QD_RESOURCE_STUCK ? KILLING_MS : STOP_AGAIN_MS;
	/* The first look after the start of this process has found it running: nothing to wait for. */
	r->next = qd_mono_is_never(r->stop_by) ? now : qd_mono_add(now, qd_span_ms(pause_ms));
}

/* Once everything was looked at: what was off, and not in maintenance, stays off until a start is ordered. */
static void settle_adoption(struct qd_ladder *l)
{
	bool runs = false;
	for (uint32_t i = 0; i < l->count; i++) {
		if (l->resources[i].adopts)
			return;
		runs = runs || may_run(l, i);
	}
	l->wanted = l->wanted && (runs || !l->adopts || l->ordered);
	l->adopts = false;
}

void qd_ladder_done(struct qd_ladder *l, uint32_t resource, enum qd_resource_did did, struct qd_mono now)
{
	qd_assert(resource < l->count);
	struct qd_resource *r = &l->resources[resource];
	const enum qd_resource_do what = r->busy;
	const bool ended = r->ended;
	qd_assert(what != QD_DO_NONE);
	l->ask_count = 0;
	r->busy = QD_DO_NONE;
	r->ended = false;
	if (r->state == QD_RESOURCE_STARTING) {
		r->waits = did == QD_DID_WAITS && !ended;
		if (did == QD_DID_GOOD && !ended) {
			r->state = QD_RESOURCE_ONLINE;
			checks_again(l, resource, now);
		} else if (r->waits) {
			begin_stopping(l, resource);
		} else {
			fail(l, resource, now);
		}
	} else if (r->state == QD_RESOURCE_ONLINE && what == QD_DO_LOOK) {
		r->look_at = later(l, l->rules[resource].looks_alive_interval, now);
		if (did != QD_DID_GOOD || ended)
			r->check_at = now;
	} else if (r->state == QD_RESOURCE_ONLINE) {
		checked(l, resource, did, ended, now);
	} else if (what == QD_DO_CHECK && r->verify) {
		proved(l, resource, ended ? QD_DID_BAD : did, now);
	} else if (what == QD_DO_STOP && did == QD_DID_GOOD && !QD_RULE(GROUP_PROVED)) {
		stopped(l, resource, now);
	} else if (what == QD_DO_STOP) {
		r->verify = true;
	}
	settle_adoption(l);
	think_all(l, now);
}

void qd_ladder_ended(struct qd_ladder *l, uint32_t resource, struct qd_mono now)
{
	l->ask_count = 0;
	if (l->resources[resource].state == QD_RESOURCE_ONLINE)
		fail(l, resource, now);
	think_all(l, now);
}

void qd_ladder_fail(struct qd_ladder *l, uint32_t resource, struct qd_mono now)
{
	qd_ladder_ended(l, resource, now);
}

void qd_ladder_reset(struct qd_ladder *l, uint32_t resource, struct qd_mono now)
{
	struct qd_resource *r = &l->resources[resource];
	l->ask_count = 0;
	r->failure_count = 0;
	r->given_up = false;
	r->next = QD_MONO_ZERO;
	if (r->state == QD_RESOURCE_FAILED && !l->given_up)
		r->state = QD_RESOURCE_OFFLINE;
	think_all(l, now);
}

void qd_ladder_look(struct qd_ladder *l, struct qd_mono now)
{
	l->ask_count = 0;
	think_all(l, now);
}

/* ------------------------------------------------ what can be asked */

static struct qd_mono due(const struct qd_ladder *l, uint32_t i)
{
	const struct qd_resource *r = &l->resources[i];
	const bool stopping = r->state == QD_RESOURCE_STOPPING || r->state == QD_RESOURCE_STUCK;
	struct qd_mono at = stopping ? r->stop_by : QD_NEVER;
	if (r->busy != QD_DO_NONE)
		return r->ended ? at : qd_mono_min(at, r->busy_by);
	if (l->adopts)
		return QD_NEVER; /* it waits for the looks at the others */
	if (r->state == QD_RESOURCE_ONLINE)
		return qd_mono_min(r->look_at, r->check_at);
	const bool waits =
		stopping ? r->verify || !is_needed(l, i) : r->state == QD_RESOURCE_OFFLINE && may_start(l, i);
	return waits ? qd_mono_min(at, r->next) : at;
}

struct qd_mono qd_ladder_deadline(const struct qd_ladder *l)
{
	struct qd_mono at = QD_NEVER;
	for (uint32_t i = 0; i < l->count && !l->kept; i++)
		at = qd_mono_min(at, due(l, i));
	return at;
}

enum qd_group_is qd_ladder_is(const struct qd_ladder *l)
{
	uint32_t in[QD_RESOURCE_STATE_COUNT] = {0};
	for (uint32_t i = 0; i < l->count; i++)
		in[l->resources[i].state]++;
	if (in[QD_RESOURCE_STUCK] > 0)
		return QD_GROUP_IS_STUCK;
	const uint32_t down = in[QD_RESOURCE_OFFLINE] + in[QD_RESOURCE_FAILED];
	if (!l->wanted || l->given_up) {
		if (down < l->count)
			return QD_GROUP_IS_STOPPING;
		return l->given_up ? QD_GROUP_IS_FAILED : QD_GROUP_IS_OFFLINE;
	}
	if (l->early)
		return QD_GROUP_IS_RECOVERING;
	if (in[QD_RESOURCE_ONLINE] == l->count)
		return QD_GROUP_IS_ONLINE;
	const enum qd_group_is starts = l->used && !l->open ? QD_GROUP_IS_WAITING : QD_GROUP_IS_STARTING;
	if (l->held != 0)
		return starts;
	const uint64_t off = switched_off(l);
	bool whole = true;
	for (uint32_t i = 0; i < l->count; i++) {
		const enum qd_resource_state state = l->resources[i].state;
		if (state != QD_RESOURCE_ONLINE && state != QD_RESOURCE_FAILED &&
		    (state != QD_RESOURCE_OFFLINE || is_wanted(l, i)))
			return starts;
		whole = whole && (state == QD_RESOURCE_ONLINE || (off & bit(i)) != 0);
	}
	return whole ? QD_GROUP_IS_ONLINE : QD_GROUP_IS_PARTIAL;
}
