/* SPDX-License-Identifier: Apache-2.0 */
#include "control/history.h"

#include "base/crc32c.h"

#include <string.h>

enum { REPORT_VERSION = 3, CHECKS_HEAD_BYTES = 14, CHECK_BYTES = 20 };
/* The tail begins with a mark that is no version, and its length. */
enum {
	TAIL_MARK = 0x5401,
	OUTLOOK_BYTES = 4, /* without its forecasts */
	FORECAST_BYTES = 7,
	TAIL_BYTES_MAX = 2 + 4 + 1 + OUTLOOK_BYTES + (2 + FORECAST_BYTES) * QD_GROUPS_MAX,
};
/* Another form of a start record is another format of the file, too. */
enum { STARTS_FORMAT = 1, CRC_BYTES = 4 };

enum {
	TOKEN_DECISION_BITS = 6, /* the rest of a token names its view */
	SEQUENCE_ENTRIES = 2,
	TALLY_SLOTS = 2 * (QD_GROUPS_MAX + QD_START_RECORDS_MAX), /* never full */
};

static const uint64_t STARTS_MAGIC = UINT64_C(0x7374726174736471); /* "qdstarts" */

_Static_assert(26 + QD_START_RECORDS_MAX * QD_START_RECORD_BYTES_MAX +
			       QD_GROUPS_MAX * QD_DEPARTURE_BYTES_MAX + QD_HISTORY_REASON_MAX +
			       QD_FAILURES_MAX * (26 + QD_FAILURE_TEXT_MAX) +
			       QD_GROUPS_MAX * (26 + QD_RESOURCES_MAX + QD_HISTORY_REASON_MAX) +
			       TAIL_BYTES_MAX <=
		       QD_REPORT_BYTES_MAX,
	       "a report has room for all that is kept");

/* ------------------------------------------------ what is kept */

void qd_history_configure(struct qd_history *h, uint64_t config)
{
	if (h->config != config)
		memset(h->checks, 0, sizeof(h->checks));
	h->config = config;
}

static void remove_failure(struct qd_history *h, uint32_t i)
{
	h->failures[i] = h->failures[--h->failure_count];
}

static uint32_t oldest(const struct qd_history *h)
{
	uint32_t found = 0;
	for (uint32_t i = 1; i < h->failure_count; i++)
		if (h->failures[i].unix_ms < h->failures[found].unix_ms)
			found = i;
	return found;
}

void qd_history_note(struct qd_history *h, const struct qd_failure *f)
{
	uint32_t i = 0;
	while (i < h->failure_count && (h->failures[i].group != f->group || h->failures[i].node != f->node ||
					h->failures[i].resource != f->resource))
		i++;
	if (i < h->failure_count)
		remove_failure(h, i);
	if (qd_failure_is_empty(f))
		return;
	if (h->failure_count == QD_FAILURES_MAX)
		remove_failure(h, oldest(h));
	h->failures[h->failure_count++] = *f;
}

void qd_history_forget(struct qd_history *h, uint32_t group, uint32_t resource)
{
	for (uint32_t i = h->failure_count; i-- > 0;)
		if (h->failures[i].group == group && (resource == 0 || h->failures[i].resource == resource))
			remove_failure(h, i);
}

/* Of two reasons for one stop. Only the node itself knows the words of a failure. */
static bool says_more(const struct qd_reason *fresh, const struct qd_reason *known)
{
	if (known->move_reason.kind == QD_MOVE_REASON_FAILED)
		return fresh->move_reason.kind == QD_MOVE_REASON_FAILED && fresh->move_reason.other != 0 &&
		       known->move_reason.other == 0;
	return fresh->move_reason.kind != QD_MOVE_REASON_UNKNOWN &&
	       fresh->move_reason.kind != known->move_reason.kind;
}

/* True: its reason is that one now. */
static bool explain(struct qd_start_record *a, const struct qd_departure *d)
{
	const bool follows = a->cause == QD_START_STOPPED && a->group == d->group && a->from == d->node &&
			     a->from_token <= d->token && d->token < a->token;
	const bool astray = d->reason.move_reason.kind == QD_MOVE_REASON_FAILBACK &&
			    d->reason.move_reason.other != a->node;
	if (!follows || astray || !says_more(&d->reason, &a->reason))
		return false;
	a->reason = d->reason;
	return true;
}

/* Its place; for another group that of the oldest, which is a free one where there is any. */
static struct qd_departure *departure_of(struct qd_history *h, uint32_t group)
{
	struct qd_departure *oldest_one = &h->departures[0];
	for (uint32_t i = 0; i < QD_GROUPS_MAX; i++) {
		if (h->departures[i].group == group)
			return &h->departures[i];
		if (h->departures[i].token < oldest_one->token)
			oldest_one = &h->departures[i];
	}
	return oldest_one;
}

void qd_history_departed(struct qd_history *h, const struct qd_departure *d)
{
	struct qd_departure *known = departure_of(h, d->group);
	if (known->group != d->group || known->token < d->token ||
	    (known->token == d->token && says_more(&d->reason, &known->reason)))
		*known = *d;
	for (uint32_t i = 0; i < h->start_record_count; i++)
		h->start_record_changes += explain(&h->start_records[i], d);
}

void qd_history_asked(struct qd_history *h)
{
	for (uint32_t i = 0; h->to_ask == 0 && i < h->start_record_count; i++)
		h->start_records[i].asks = 0;
}

/* These three: negative if `a` came first, positive if `b` did, 0 if this criterion cannot tell. */
static int by_token(const struct qd_start_record *a, const struct qd_start_record *b)
{
	const uint64_t x = a->sequence.token, y = b->sequence.token;
	return a->group == b->group && x != 0 && y != 0 ? (x > y) - (x < y) : 0;
}

static int by_view(const struct qd_start_record *a, const struct qd_start_record *b)
{
	const struct qd_start_sequence x = a->sequence, y = b->sequence;
	if (x.token == 0 || y.token == 0)
		return 0;
	if (x.token >> TOKEN_DECISION_BITS != y.token >> TOKEN_DECISION_BITS)
		return x.token < y.token ? -1 : 1;
	if (x.view_ms != y.view_ms)
		return x.view_ms < y.view_ms ? -1 : 1;
	return (a->group > b->group) - (a->group < b->group);
}

static int by_wall_clock(const struct qd_start_record *a, const struct qd_start_record *b)
{
	return (a->unix_ms > b->unix_ms) - (a->unix_ms < b->unix_ms);
}

/* Each criterion only chooses among the places that the more reliable ones have left. */
static uint32_t place_of(const struct qd_history *h, const struct qd_start_record *a)
{
	static int (*const criteria[])(const struct qd_start_record *,
				       const struct qd_start_record *) = {by_token, by_view, by_wall_clock};
	uint32_t first = 0, last = h->start_record_count;
	for (size_t k = 0; k < sizeof(criteria) / sizeof(criteria[0]); k++) {
		for (uint32_t i = last; i > first; i--) {
			const int order = criteria[k](a, &h->start_records[i - 1]);
			if (order < 0)
				last = i - 1;
			else if (order > 0)
				first = i;
		}
	}
	return last;
}

/* A slot of a hash table: a report brings hundreds of records at once, and no renewal may wait for them. */
struct tally {
	uint32_t group;
	uint16_t starts;
	bool configured;
};

static struct tally *tally_of(struct tally all[TALLY_SLOTS], uint32_t group)
{
	uint32_t i = group % TALLY_SLOTS;
	while (all[i].group != group && (all[i].starts > 0 || all[i].configured))
		i = (i + 1) % TALLY_SLOTS;
	all[i].group = group;
	return &all[i];
}

/* The higher, the sooner the group loses a start. In a tie the one that wants more room pays, but not with its only one. */
static uint32_t surplus(const struct tally *t, uint32_t adding)
{
	return (t->configured ? 0U : 4U * QD_START_RECORDS_MAX) + 2U * t->starts +
	       (t->group == adding && t->starts > 1 ? 1U : 0U);
}

/* Which record makes room for one of `group` at that place. QD_START_RECORDS_MAX: none, the new one is dropped. */
static uint32_t choose_evicted(const struct qd_history *h, uint32_t group, uint32_t at)
{
	struct tally all[TALLY_SLOTS] = {0};
	uint32_t found = 0, most = 0;
	for (uint32_t i = 0; h->table != NULL && i < h->table->group_count; i++)
		tally_of(all, qd_table_groups(h->table)[i].id)->configured = true;
	tally_of(all, group)->starts++;
	for (uint32_t i = 0; i < h->start_record_count; i++)
		tally_of(all, h->start_records[i].group)->starts++;
	for (uint32_t i = 0; i < h->start_record_count; i++) {
		const uint32_t one = surplus(tally_of(all, h->start_records[i].group), group);
		if (one > most) {
			most = one;
			found = i;
		}
	}
	const uint32_t own = surplus(tally_of(all, group), group);
	return own > most || (own == most && at <= found) ? QD_START_RECORDS_MAX : found;
}

static void insert_start(struct qd_history *h, const struct qd_start_record *a)
{
	struct qd_start_record *all = h->start_records;
	uint32_t at = place_of(h, a);
	const uint32_t gap = h->start_record_count < QD_START_RECORDS_MAX ? h->start_record_count++
									  : choose_evicted(h, a->group, at);
	if (gap == QD_START_RECORDS_MAX)
		return;
	if (gap < at)
		memmove(&all[gap], &all[gap + 1], (--at - gap) * sizeof(*a));
	else
		memmove(&all[at + 1], &all[at], (gap - at) * sizeof(*a));
	all[at] = *a;
}

void qd_history_arrived(struct qd_history *h, const struct qd_start_record *a)
{
	struct qd_start_record fresh = *a;
	h->start_record_changes += a->token != 0;
	for (uint32_t i = h->start_record_count; i-- > 0;) {
		struct qd_start_record *known = &h->start_records[i];
		if (known->unix_ms == a->unix_ms && known->group == a->group && known->node == a->node &&
		    known->sequence.token == a->sequence.token) {
			/* Who measures it has not heard what was learnt since. */
			fresh.reason = a->token != 0 ? known->reason : a->reason;
			fresh.asks = known->asks;
			*known = fresh;
			return;
		}
	}
	(void)explain(&fresh, departure_of(h, a->group)); /* it is counted as a change */
	insert_start(h, &fresh);
}

/* Several nodes may have said something of a group while it moved. */
void qd_history_remote(struct qd_history *h, const struct qd_group_remote *g)
{
	struct qd_group_remote *to = NULL;
	for (uint32_t i = 0; i < QD_GROUPS_MAX; i++) {
		struct qd_group_remote *at = &h->groups[i];
		if (at->id == g->id || (to == NULL && at->id == 0))
			to = at;
		if (at->id == g->id)
			break;
	}
	if (to == NULL)
		return;
	if (to->id != 0 && to->node != g->node)
		h->displaced |= qd_set_of(to->node);
	*to = *g;
}

const struct qd_group_remote *qd_history_find(const struct qd_history *h, uint32_t group, uint32_t node)
{
	for (uint32_t i = 0; i < QD_GROUPS_MAX; i++)
		if (h->groups[i].id == group && h->groups[i].node == node)
			return &h->groups[i];
	return NULL;
}

/* ------------------------------------------------ reports */

static void walk_group(struct qd_fields *f, struct qd_group_remote *g)
{
	qd_field_u32(f, &g->id);
	g->is = (enum qd_group_is)qd_field_below(f, (uint32_t)g->is, QD_GROUP_IS_COUNT);
	qd_field_i64(f, &g->since_unix_ms);
	qd_field_u32(f, &g->culprit);
	g->count = qd_field_below(f, g->count, QD_RESOURCES_MAX + 1);
	qd_field_bytes(f, g->resources, g->count);
	for (uint32_t i = 0; i < g->count; i++)
		f->invalid = f->invalid || g->resources[i] >= QD_RESOURCE_STATE_COUNT;
	f->invalid = f->invalid || g->id == 0 || (g->culprit >= g->count && g->culprit != UINT32_MAX);
	qd_field_text(f, g->reason, sizeof(g->reason));
}

static uint32_t walk_header(struct qd_fields *f, uint32_t count, uint32_t most)
{
	f->invalid = f->invalid || qd_field_number(f, REPORT_VERSION, 2) != REPORT_VERSION;
	return qd_field_below(f, count, most + 1);
}

/* The last part before the tail, where there are any: as many as have room beside the rest, which is all but in the longest one. */
static void write_checks(struct qd_fields *f, const struct qd_history *h, uint32_t node)
{
	uint64_t config = h->config;
	const size_t used = f->w.at + CHECKS_HEAD_BYTES + TAIL_BYTES_MAX;
	const size_t room = used < QD_REPORT_BYTES_MAX ? (QD_REPORT_BYTES_MAX - used) / CHECK_BYTES : 0;
	uint32_t own = 0;
	for (uint32_t i = 0; i < QD_TABLE_RESOURCES_MAX && own < room; i++)
		own += h->checks[i].node == node;
	if (own == 0)
		return;
	(void)walk_header(f, own, QD_TABLE_RESOURCES_MAX); /* as it was given */
	qd_field_u64(f, &config);
	for (uint32_t i = 0; own > 0; i++) {
		struct qd_check_times one = h->checks[i];
		if (one.node != node)
			continue;
		own--;
		qd_field_u32(f, &i);
		qd_field_check_times(f, &one);
	}
}

/* With another table they are of other resources. */
static void read_checks(struct qd_fields *f, struct qd_history *to, uint32_t node)
{
	uint64_t config = 0;
	const uint32_t count = walk_header(f, 0, QD_TABLE_RESOURCES_MAX);
	qd_field_u64(f, &config);
	for (uint32_t i = 0; i < count && !f->invalid && !f->r.failed; i++) {
		struct qd_check_times one = {.node = node};
		const uint32_t at = qd_field_below(f, 0, QD_TABLE_RESOURCES_MAX);
		qd_field_check_times(f, &one);
		if (to != NULL && config == to->config)
			to->checks[at] = one;
	}
}

/* The sequence travels as two last resources with the id 0, which no name has. Earlier releases keep such entries, and
 * do not show them. */
static void pack_sequence(struct qd_start_record *a)
{
	const uint64_t numbers[SEQUENCE_ENTRIES] = {a->sequence.token, a->sequence.view_ms};
	if (a->sequence.token == 0)
		return;
	if (a->count > QD_RESOURCES_MAX - SEQUENCE_ENTRIES)
		a->count = QD_RESOURCES_MAX - SEQUENCE_ENTRIES;
	for (uint32_t i = 0; i < SEQUENCE_ENTRIES; i++)
		a->resources[a->count++] =
			(struct qd_start_resource){0, (uint32_t)numbers[i], (uint32_t)(numbers[i] >> 32)};
}

static void unpack_sequence(struct qd_start_record *a)
{
	if (a->count < SEQUENCE_ENTRIES)
		return;
	struct qd_start_resource *last = &a->resources[a->count - SEQUENCE_ENTRIES];
	const struct qd_start_sequence found = {(uint64_t)last[0].online_ms << 32 | last[0].begun_ms,
						(uint64_t)last[1].online_ms << 32 | last[1].begun_ms};
	if (last[0].id != 0 || last[1].id != 0 || found.token == 0)
		return;
	a->sequence = found;
	a->count -= SEQUENCE_ENTRIES;
	memset(last, 0, SEQUENCE_ENTRIES * sizeof(*last));
}

static void walk_start_record(struct qd_fields *f, struct qd_start_record *v)
{
	if (!f->reading)
		pack_sequence(v);
	qd_field_u32(f, &v->group);
	v->from = qd_field_below(f, v->from, QD_NODES_MAX + 1);
	v->cause = (enum qd_start_cause)qd_field_below(f, (uint32_t)v->cause, QD_START_CAUSE_COUNT);
	qd_field_i64(f, &v->unix_ms);
	for (uint32_t i = 0; i < QD_START_PHASE_COUNT; i++)
		qd_field_u32(f, &v->phases_ms[i]);
	v->count = qd_field_below(f, v->count, QD_RESOURCES_MAX + 1);
	for (uint32_t i = 0; i < v->count; i++) {
		qd_field_u32(f, &v->resources[i].id);
		qd_field_u32(f, &v->resources[i].begun_ms);
		qd_field_u32(f, &v->resources[i].online_ms);
	}
	qd_field_reason(f, &v->reason);
	if (f->reading)
		unpack_sequence(v);
}

static void write_start_records(struct qd_fields *f, const struct qd_history *h, uint32_t node)
{
	uint32_t own = 0;
	for (uint32_t i = 0; i < h->start_record_count; i++)
		own += h->start_records[i].node == node;
	(void)qd_field_below(f, own, QD_START_RECORDS_MAX + 1); /* as it was given */
	for (uint32_t i = 0; i < h->start_record_count; i++) {
		struct qd_start_record one = h->start_records[i];
		if (one.node == node)
			walk_start_record(f, &one);
	}
}

typedef void add_start_fn(struct qd_history *h, const struct qd_start_record *a);

static void read_start_records(struct qd_fields *f, struct qd_history *to, uint32_t node, add_start_fn *add)
{
	const uint32_t count = qd_field_below(f, 0, QD_START_RECORDS_MAX + 1);
	for (uint32_t i = 0; i < count && !f->invalid && !f->r.failed; i++) {
		struct qd_start_record one = {.node = node};
		walk_start_record(f, &one);
		if (to != NULL)
			add(to, &one);
	}
}

static void write_departures(struct qd_fields *f, const struct qd_history *h)
{
	uint32_t count = 0;
	for (uint32_t i = 0; i < QD_GROUPS_MAX; i++)
		count += h->departures[i].group != 0;
	(void)walk_header(f, count, QD_GROUPS_MAX); /* as it was given */
	for (uint32_t i = 0; i < QD_GROUPS_MAX; i++) {
		struct qd_departure one = h->departures[i];
		if (one.group != 0)
			qd_field_departure(f, &one);
	}
}

static void read_departures(struct qd_fields *f, struct qd_history *to)
{
	const uint32_t count = walk_header(f, 0, QD_GROUPS_MAX);
	for (uint32_t i = 0; i < count && !f->invalid && !f->r.failed; i++) {
		struct qd_departure one = {0};
		qd_field_departure(f, &one);
		if (to != NULL)
			qd_history_departed(to, &one);
	}
}

static void write_tail(struct qd_fields *f, const struct qd_history *h, uint32_t node,
		       struct qd_report_groups groups)
{
	const uint32_t forecasts = h->forecasts.leader == node ? h->forecasts.count : 0;
	qd_write_le(&f->w, 2, TAIL_MARK);
	qd_write_le(&f->w, 4, 1 + 2 * groups.count + OUTLOOK_BYTES + FORECAST_BYTES * forecasts);
	qd_write_le(&f->w, 1, h->trouble[node].code);
	for (uint32_t i = 0; i < groups.count; i++)
		qd_write_le(&f->w, 1, groups.list[i].reason_code);
	for (uint32_t i = 0; i < groups.count; i++)
		qd_write_le(&f->w, 1, groups.list[i].exposed);
	qd_write_le(&f->w, 1, h->hang_guards[node]);
	qd_write_le(&f->w, 2, forecasts);
	for (const struct qd_forecast *one = h->forecasts.list; one < h->forecasts.list + forecasts; one++) {
		qd_write_le(&f->w, 4, one->group);
		qd_write_le(&f->w, 1, one->from);
		qd_write_le(&f->w, 1, one->to);
		qd_write_le(&f->w, 1, one->why);
	}
	qd_write_le(&f->w, 1, h->lacks_tiebreaker[node]);
}

/* The end of the tail. What is cut short, or has a value of a later release, counts as not known. */
static void read_outlook(struct qd_history *to, uint32_t node, const uint8_t *data, size_t len_bytes)
{
	struct qd_fields f = qd_fields_reading(data, len_bytes);
	const uint64_t guard = qd_read_le(&f.r, 1), count = qd_read_le(&f.r, 2);
	to->hang_guards[node] = guard < QD_HANG_GUARD_COUNT ? (uint8_t)guard : QD_HANG_GUARD_UNKNOWN;
	if (count != 0 || to->forecasts.leader == node) {
		to->forecasts.leader = node;
		to->forecasts.count = 0;
	}
	for (uint32_t i = 0; i < count && i < QD_GROUPS_MAX; i++) {
		struct qd_forecast one = {.group = (uint32_t)qd_read_le(&f.r, 4)};
		one.from = (uint8_t)qd_read_le(&f.r, 1);
		one.to = (uint8_t)qd_read_le(&f.r, 1);
		one.why = (uint8_t)qd_read_le(&f.r, 1);
		if (!f.r.failed && one.to <= QD_NODE_ID_MAX && one.why < QD_WHY_COUNT)
			to->forecasts.list[to->forecasts.count++] = one;
	}
	to->lacks_tiebreaker[node] = qd_read_le(&f.r, 1) == 1;
}

static bool is_at_tail(const struct qd_fields *f)
{
	struct qd_reader ahead = f->r;
	return qd_read_le(&ahead, 2) == TAIL_MARK;
}

/* The code of the trouble, the reason of each group, and its exposed resource; NULL: there is no tail. What a later release
 * adds is skipped. */
static const uint8_t *read_tail(struct qd_fields *f, uint32_t group_count)
{
	if (!is_at_tail(f))
		return NULL;
	(void)qd_read_le(&f->r, 2); /* the mark */
	const size_t len_bytes = (size_t)qd_read_le(&f->r, 4);
	f->invalid = f->invalid || len_bytes < 1 + 2 * (size_t)group_count;
	return qd_read_span(&f->r, len_bytes);
}

/* Here and below: `codes` is what read_tail() has found. The code may be one of a later release. */
static enum qd_reason_code reason_code_of(const uint8_t *codes, uint32_t i, const char *sentence)
{
	if (codes == NULL)
		return qd_codes_older_reason(sentence);
	return codes[1 + i] < QD_REASON_COUNT ? (enum qd_reason_code)codes[1 + i] : QD_REASON_NONE;
}

static enum qd_trouble_code trouble_code_of(const uint8_t *codes, const char *sentence)
{
	if (codes == NULL)
		return qd_codes_older_trouble(sentence);
	return codes[0] < QD_TROUBLE_COUNT ? (enum qd_trouble_code)codes[0] : QD_TROUBLE_NEEDS_PERSON;
}

size_t qd_report_write(const struct qd_history *h, uint32_t node, struct qd_report_groups groups, uint8_t *to,
		       size_t cap_bytes)
{
	struct qd_fields f = qd_fields_writing(to, cap_bytes);
	uint32_t own = 0;
	for (uint32_t i = 0; i < h->failure_count; i++)
		own += h->failures[i].node == node;
	(void)walk_header(&f, own, QD_FAILURES_MAX); /* as it was given */
	for (uint32_t i = 0; i < h->failure_count; i++) {
		struct qd_failure one = h->failures[i];
		if (one.node == node)
			qd_field_failure(&f, &one);
	}
	(void)walk_header(&f, groups.count, QD_GROUPS_MAX); /* as above */
	for (uint32_t i = 0; i < groups.count; i++) {
		struct qd_group_remote one = groups.list[i];
		walk_group(&f, &one);
	}
	struct qd_trouble trouble = h->trouble[node];
	qd_field_text(&f, trouble.text, sizeof trouble.text);
	write_start_records(&f, h, node);
	write_departures(&f, h);
	write_checks(&f, h, node);
	if (groups.with_tail)
		write_tail(&f, h, node, groups);
	return qd_fields_written(&f);
}

/* Into nothing first: the whole has to be one. That pass finds *codes for the second. */
static bool read_all(struct qd_history *to, uint32_t node, const uint8_t *data, size_t len_bytes,
		     const uint8_t **codes)
{
	struct qd_fields f = qd_fields_reading(data, len_bytes);
	const uint32_t failures = walk_header(&f, 0, QD_FAILURES_MAX);
	for (uint32_t i = 0; i < failures && !f.invalid && !f.r.failed; i++) {
		struct qd_failure one = {0};
		qd_field_failure(&f, &one);
		one.node = node;
		if (to != NULL)
			qd_history_note(to, &one);
	}
	const uint32_t groups = walk_header(&f, 0, QD_GROUPS_MAX);
	for (uint32_t i = 0; i < groups && !f.invalid && !f.r.failed; i++) {
		struct qd_group_remote one = {0};
		walk_group(&f, &one);
		one.node = node;
		one.reason_code = reason_code_of(*codes, i, one.reason);
		one.exposed = *codes != NULL && (*codes)[1 + groups + i] <= one.count
				      ? (*codes)[1 + groups + i]
				      : 0;
		if (to != NULL)
			qd_history_remote(to, &one);
	}
	struct qd_trouble trouble = {0};
	qd_field_text(&f, trouble.text, sizeof trouble.text);
	trouble.code = trouble_code_of(*codes, trouble.text);
	if (to != NULL)
		to->trouble[node] = trouble;
	read_start_records(&f, to, node, qd_history_arrived);
	read_departures(&f, to);
	if (f.r.at < len_bytes && !is_at_tail(&f))
		read_checks(&f, to, node);
	*codes = read_tail(&f, groups);
	const uint8_t *outlook =
		to != NULL && *codes != NULL ? *codes + 1 + 2 * (size_t)groups : data + len_bytes;
	if (to != NULL)
		read_outlook(to, node, outlook, (size_t)(data + len_bytes - outlook));
	return qd_fields_read_all(&f);
}

bool qd_report_read(struct qd_history *h, uint32_t node, const uint8_t *data, size_t len_bytes)
{
	const uint8_t *codes = NULL;
	if (!read_all(NULL, node, data, len_bytes, &codes))
		return false;
	for (uint32_t i = h->failure_count; i-- > 0;)
		if (h->failures[i].node == node)
			remove_failure(h, i);
	for (uint32_t i = 0; i < QD_GROUPS_MAX; i++)
		if (h->groups[i].node == node)
			h->groups[i] = (struct qd_group_remote){0};
	for (uint32_t i = 0; i < QD_TABLE_RESOURCES_MAX; i++)
		if (h->checks[i].node == node)
			h->checks[i] = (struct qd_check_times){0};
	return read_all(h, node, data, len_bytes, &codes);
}

/* ------------------------------------------------ the file */

static void walk_starts_header(struct qd_fields *f, uint32_t node)
{
	f->invalid = qd_field_number(f, STARTS_MAGIC, 8) != STARTS_MAGIC ||
		     qd_field_number(f, STARTS_FORMAT, 2) != STARTS_FORMAT ||
		     qd_field_number(f, node, 4) != node;
}

size_t qd_starts_write(const struct qd_history *h, uint32_t node, uint8_t to[QD_STARTS_BYTES_MAX])
{
	struct qd_fields f = qd_fields_writing(to, QD_STARTS_BYTES_MAX);
	walk_starts_header(&f, node);
	write_start_records(&f, h, node);
	qd_write_le(&f.w, CRC_BYTES, qd_crc32c(0, to, f.w.at));
	return qd_fields_written(&f);
}

/* The file has them in their order. */
static void restore_start(struct qd_history *h, const struct qd_start_record *a)
{
	h->start_records[h->start_record_count++] = *a;
}

static bool read_starts(struct qd_history *to, uint32_t node, const uint8_t *data, size_t len_bytes)
{
	struct qd_fields f = qd_fields_reading(data, len_bytes);
	walk_starts_header(&f, node);
	read_start_records(&f, to, node, restore_start);
	const uint32_t crc = qd_crc32c(0, data, f.r.at);
	return qd_read_le(&f.r, CRC_BYTES) == crc && qd_fields_read_all(&f);
}

bool qd_starts_read(struct qd_history *h, uint32_t node, const uint8_t *data, size_t len_bytes)
{
	if (!read_starts(NULL, node, data, len_bytes))
		return false;
	h->start_record_count = 0;
	return read_starts(h, node, data, len_bytes);
}
