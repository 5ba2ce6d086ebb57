/* SPDX-License-Identifier: Apache-2.0 */
#include "supervisor/record.h"

#include "base/fields.h"

static void lifecycle_fields(struct qd_fields *f, struct qd_lifecycle_state *s)
{
	qd_field_u64(f, &s->online);
	qd_field_u64(f, &s->down);
	qd_field_u64(f, &s->stuck);
	qd_field_u64(f, &s->given_up);
	qd_field_u64(f, &s->held);
	qd_field_u64(f, &s->proved);
	qd_field_bool(f, &s->wanted);
	qd_field_bool(f, &s->open);
	qd_field_bool(f, &s->early);
	qd_field_bool(f, &s->failed);
	qd_field_bool(f, &s->suspended);
	qd_field_mono(f, &s->suspended_until);
	f->invalid = f->invalid || (s->online & s->down) != 0 || (s->proved & ~s->held) != 0;
}

static void group_fields(struct qd_fields *f, struct qd_record_group *g)
{
	qd_field_u32(f, &g->id);
	qd_field_u64(f, &g->digest);
	qd_field_u64(f, &g->token);
	qd_field_u64(f, &g->epoch);
	qd_field_u64(f, &g->turn);
	qd_field_bool(f, &g->armed);
	qd_field_bool(f, &g->is_unclaimed);
	lifecycle_fields(f, &g->lifecycle);
	g->order.kind =
		(enum qd_group_order_kind)qd_field_below(f, (uint32_t)g->order.kind, QD_GROUP_ORDER_EVICT);
	qd_field_u64(f, &g->order.turn);
	qd_field_u64(f, &g->order.token);
}

static void record_fields(struct qd_fields *f, struct qd_record *r)
{
	f->invalid = qd_field_number(f, QD_RECORD_VERSION, 2) != QD_RECORD_VERSION;
	qd_field_mono(f, &r->lease.begin_stop);
	qd_field_mono(f, &r->lease.stopped_by);
	qd_field_u64(f, &r->epoch);
	qd_field_span(f, &r->watchdog);
	qd_field_bool(f, &r->has_holder);
	qd_field_bool(f, &r->complete);
	qd_field_u32(f, &r->api_pid);
	qd_field_u32(f, &r->deaths);
	r->count = qd_field_below(f, r->count, QD_GROUPS_MAX + 1);
	f->invalid = f->invalid || r->watchdog.ns < 0 || (r->has_holder && r->watchdog.ns == 0) ||
		     qd_mono_before(r->lease.stopped_by, r->lease.begin_stop);
	for (uint32_t i = 0; i < r->count; i++)
		group_fields(f, &r->groups[i]);
}

/* Its length comes first, so that a later release can add to it. Returns that. */
static uint32_t tail_fields(struct qd_fields *f, struct qd_record *r)
{
	uint32_t len_bytes = r->count * (uint32_t)sizeof(int64_t);
	qd_field_u32(f, &len_bytes);
	for (uint32_t i = 0; i < r->count; i++)
		qd_field_i64(f, &r->groups[i].since_unix_ms);
	return len_bytes;
}

size_t qd_record_encode(struct qd_record *record, uint8_t *to, size_t cap_bytes)
{
	struct qd_fields f = qd_fields_writing(to, cap_bytes);
	record_fields(&f, record);
	if (record->has_tail)
		(void)tail_fields(&f, record);
	return qd_fields_written(&f);
}

size_t qd_record_decode(const uint8_t *data, size_t len_bytes, struct qd_record *out)
{
	struct qd_fields f = qd_fields_reading(data, len_bytes);
	memset(out, 0, sizeof *out);
	record_fields(&f, out);
	return f.invalid || f.r.failed ? 0 : f.r.at;
}

bool qd_record_decode_packet(const uint8_t *data, size_t len_bytes, struct qd_record *out)
{
	const size_t taken = qd_record_decode(data, len_bytes, out);
	if (taken == 0 || taken == len_bytes)
		return taken != 0;
	struct qd_fields f = qd_fields_reading(data + taken, len_bytes - taken);
	const uint32_t tail_bytes = tail_fields(&f, out);
	out->has_tail = true;
	return !f.r.failed && tail_bytes == len_bytes - taken - sizeof tail_bytes;
}

const struct qd_record_group *qd_record_find(const struct qd_record *record, uint32_t id)
{
	for (uint32_t i = 0; i < record->count; i++)
		if (record->groups[i].id == id)
			return &record->groups[i];
	return NULL;
}
