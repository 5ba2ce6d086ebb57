/* SPDX-License-Identifier: Apache-2.0 */
#include "supervisor/stall.h"

#include "core/rules.h"

enum {
	PART_OF_LIMIT = 4, /* a stall that has cost a check so much of its time excuses it */
	LEAST_MS = 100,	   /* any two checks overlap for less */
};

/* A limit may have become longer since its check began. */
static struct qd_mono earlier(struct qd_mono at, uint64_t by_ns)
{
	return (struct qd_mono){at.ns > by_ns ? at.ns - by_ns : 0};
}

/* Where it stands, or the first free place; QD_STALL_WATCHED: neither. */
static uint32_t index_of(const struct qd_stall *s, uint64_t who)
{
	uint32_t i = 0;
	while (i < QD_STALL_WATCHED && s->unanswered[i].who != 0 && s->unanswered[i].who != who)
		i++;
	return i;
}

void qd_stall_begun(struct qd_stall *s, uint64_t who, struct qd_mono now)
{
	const uint32_t i = index_of(s, who);
	if (i < QD_STALL_WATCHED && s->unanswered[i].who == 0)
		s->unanswered[i] = (struct qd_stall_check){.who = who, .since = now};
}

void qd_stall_drop(struct qd_stall *s, uint64_t who)
{
	for (uint32_t i = index_of(s, who); i < QD_STALL_WATCHED && s->unanswered[i].who != 0; i++)
		s->unanswered[i] =
			i + 1 < QD_STALL_WATCHED ? s->unanswered[i + 1] : (struct qd_stall_check){0};
}

static void answered(struct qd_stall *s, uint64_t who, struct qd_mono begun, struct qd_mono now)
{
	/* One that was killed may be reaped only after those that have outlasted the stall. */
	const struct qd_mono from = s->unanswered[1].since;
	if (s->unanswered[1].who != 0 && qd_mono_reached(now, qd_mono_add(from, qd_span_ms(LEAST_MS)))) {
		/* The answers to one stall come one after the other; the first has seen most of it. */
		const bool same = qd_mono_before(now, qd_mono_add(s->until, qd_span_ms(LEAST_MS)));
		s->from = same ? qd_mono_min(s->from, from) : from;
		s->until = now;
	}
	qd_stall_drop(s, who);
	while (s->unanswered[0].who != 0 && qd_mono_reached(begun, s->unanswered[0].since))
		qd_stall_drop(s, s->unanswered[0].who);
}

static bool has_cost(struct qd_mono from, struct qd_mono until, struct qd_mono begun, struct qd_span limit)
{
	const struct qd_span part = {limit.ns / PART_OF_LIMIT};
	return qd_mono_reached(until, qd_mono_add(qd_mono_max(from, begun), part));
}

static bool excuses(const struct qd_stall *s, struct qd_mono begun, struct qd_span limit, uint32_t repeats,
		    struct qd_mono now)
{
	if (!QD_RULE(GROUP_STALL) || (repeats >= QD_STALL_REPEATS && QD_RULE(GROUP_STALL_ENDS)))
		return false;
	/* One that went on hanging long after others had their answers was not held by the node. */
	const struct qd_mono last_part =
		qd_mono_add(begun, (struct qd_span){limit.ns - limit.ns / PART_OF_LIMIT});
	return (s->unanswered[1].who != 0 && has_cost(s->unanswered[1].since, now, begun, limit)) ||
	       (qd_mono_reached(s->until, last_part) && has_cost(s->from, s->until, begun, limit));
}

bool qd_stall_ended(struct qd_stall *s, uint64_t who, const struct qd_resource *r, struct qd_span limit,
		    struct qd_mono now)
{
	const struct qd_mono begun = earlier(r->busy_by, (uint64_t)limit.ns);
	const bool online = r->state == QD_RESOURCE_ONLINE;
	const bool late = online && r->ended && qd_mono_reached(now, r->busy_by);
	const bool excused = late && excuses(s, begun, limit, r->repeats, now);
	if (online && !r->ended)
		answered(s, who, begun, now);
	else if (!excused && !(late && r->busy == QD_DO_LOOKS_ALIVE)) /* else another one follows */
		qd_stall_drop(s, who);
	return excused;
}

static struct qd_mono half_time(const struct qd_lifecycle *l, uint32_t i)
{
	const struct qd_resource *r = &l->resources[i];
	const bool checks = r->busy == QD_DO_LOOKS_ALIVE || r->busy == QD_DO_CHECK;
	if (!checks || r->state != QD_RESOURCE_ONLINE || r->compared.ns == r->busy_by.ns)
		return QD_NEVER;
	return earlier(r->busy_by, (uint64_t)l->rules[i].check_timeout.ns / 2);
}

bool qd_stall_calls_others(struct qd_stall *s, uint32_t group, struct qd_lifecycle *l, struct qd_mono now)
{
	bool calls = false;
	for (uint32_t i = 0; i < l->count; i++) {
		if (!qd_mono_reached(now, half_time(l, i)))
			continue;
		l->resources[i].compared = l->resources[i].busy_by;
		qd_stall_begun(s, qd_stall_who(group, i),
			       now); /* others may have answered before the stall */
		calls = true;
	}
	return calls;
}

struct qd_mono qd_stall_deadline(const struct qd_lifecycle *l)
{
	struct qd_mono at = QD_NEVER;
	for (uint32_t i = 0; i < l->count; i++)
		at = qd_mono_min(at, half_time(l, i));
	return at;
}
