/* SPDX-License-Identifier: Apache-2.0 */
#include "control/audit.h"

#include "base/assert.h"
#include "base/crc32c.h"

#include <inttypes.h>
#include <stdio.h>

enum {
	FORMAT = 1,
	CRC_BYTES = 4,
};

enum quota { QUOTA_OTHERS = 0, QUOTA_ORDERS, QUOTA_CHANGES, QUOTA_COUNT };

static const uint8_t MAGIC[8] = {'q', 'd', 'o', 'r', 'd', 'e', 'r', 's'};

/* ------------------------------------------------ words */

void qd_author_text(const struct qd_author *a, char to[QD_AUTHOR_TEXT_MAX])
{
	char login[QD_AUTHOR_NAME_MAX + 32] = "";
	if (a->has_login)
		(void)snprintf(login, sizeof login, ", logged in as %s%suid %" PRIu32, a->login.name,
			       a->login.name[0] != '\0' ? ", " : "", a->login.uid);
	if (a->via == QD_AUTHOR_UNKNOWN)
		(void)snprintf(to, QD_AUTHOR_TEXT_MAX, "an unknown user");
	else if (a->via == QD_AUTHOR_CONSOLE)
		(void)snprintf(to, QD_AUTHOR_TEXT_MAX, "the console at %s", a->address);
	else if (a->user.name[0] == '\0')
		(void)snprintf(to, QD_AUTHOR_TEXT_MAX, "uid %" PRIu32 "%s", a->user.uid, login);
	else
		(void)snprintf(to, QD_AUTHOR_TEXT_MAX, "%.32s (uid %" PRIu32 "%s)", a->user.name, a->user.uid,
			       login);
}

const char *qd_audit_outcome_name(enum qd_audit_outcome outcome)
{
	static const char *const names[QD_AUDIT_OUTCOME_COUNT] = {"unanswered", "refused", "done"};
	qd_assert((unsigned int)outcome < QD_AUDIT_OUTCOME_COUNT);
	return names[outcome];
}

/* Of "... configuration:LINE: KEY: what is wrong", up to the end of LINE; else all. */
static size_t without_quotation(const char *why)
{
	static const char name[] = "configuration:";
	for (const char *at = strstr(why, name); at != NULL; at = strstr(at + 1, name)) {
		const size_t digits = strspn(at + sizeof name - 1, "0123456789");
		if (digits > 0)
			return (size_t)(at - why) + sizeof name - 1 + digits;
	}
	return strlen(why);
}

void qd_audit_end(struct qd_audit_entry *e, bool done, const char *why)
{
	const size_t len = without_quotation(why);
	e->outcome = done ? QD_AUDIT_DONE : QD_AUDIT_REFUSED;
	(void)snprintf(e->why, sizeof e->why, "%.*s%s", (int)len, why,
		       why[len] != '\0' ? ": this line is not accepted" : "");
}

/* ------------------------------------------------ the log */

uint64_t qd_audit_serial(const struct qd_audit *log, uint64_t unix_ms)
{
	const uint64_t last = log->count > 0 ? log->list[log->count - 1].serial : 0;
	return unix_ms > last ? unix_ms : last + 1;
}

static bool is_before(const struct qd_audit_entry *a, const struct qd_audit_entry *b)
{
	return a->serial != b->serial ? a->serial < b->serial : a->node_id < b->node_id;
}

static enum quota quota_of(const struct qd_audit_entry *e)
{
	if (e->outcome == QD_AUDIT_DONE)
		return e->is_change ? QUOTA_CHANGES : QUOTA_ORDERS;
	return e->author.via == QD_AUTHOR_SOCKET && e->author.user.uid == 0 ? QUOTA_ORDERS : QUOTA_OTHERS;
}

/* The oldest of a class that has one too many goes. Where that was; else the count. */
static uint32_t trim(struct qd_audit *log, enum quota quota)
{
	static const uint32_t most[QUOTA_COUNT] = {QD_AUDIT_OTHERS_MAX, QD_AUDIT_ORDERS_MAX,
						   QD_AUDIT_CHANGES_MAX};
	uint32_t count = 0;
	uint32_t oldest = 0;
	for (uint32_t i = log->count; i > 0; i--) {
		if (quota_of(&log->list[i - 1]) != quota)
			continue;
		count++;
		oldest = i - 1;
	}
	if (count <= most[quota])
		return log->count;
	log->count--;
	memmove(&log->list[oldest], &log->list[oldest + 1], (log->count - oldest) * sizeof log->list[0]);
	return oldest;
}

bool qd_audit_put(struct qd_audit *log, const struct qd_audit_entry *e)
{
	uint32_t at = log->count;
	qd_assert(log->count <= QD_AUDIT_MAX);
	while (at > 0 && !is_before(&log->list[at - 1], e))
		at--;
	const bool known = at < log->count && !is_before(e, &log->list[at]);
	if (known && log->list[at].outcome >= e->outcome)
		return false;
	if (!known) {
		memmove(&log->list[at + 1], &log->list[at], (log->count - at) * sizeof log->list[0]);
		log->count++;
	}
	log->list[at] = *e;
	return trim(log, quota_of(e)) != at || known;
}

/* It was made from a configuration between the entry before and this one. A text may have been in force several times. */
const struct qd_audit_entry *qd_audit_find_change(const struct qd_audit *log,
						  const struct qd_config_entry *list, uint32_t i)
{
	const struct qd_audit_entry *found = NULL;
	for (uint32_t k = 0; k < log->count; k++) {
		const struct qd_audit_entry *e = &log->list[k];
		if (!e->is_change || e->outcome == QD_AUDIT_REFUSED ||
		    memcmp(e->digest, list[i].digest, sizeof e->digest) != 0 ||
		    qd_tag_compare(e->from, list[i].tag) >= 0 ||
		    (i > 0 && qd_tag_compare(e->from, list[i - 1].tag) < 0))
			continue;
		if (found == NULL || e->outcome >= found->outcome)
			found = e;
	}
	return found;
}

/* ------------------------------------------------ bytes */

static void walk_user(struct qd_fields *f, struct qd_user *u)
{
	qd_field_u32(f, &u->uid);
	qd_field_text(f, u->name, sizeof u->name);
}

void qd_field_author(struct qd_fields *f, struct qd_author *a)
{
	a->via = (enum qd_author_via)qd_field_below(f, (uint32_t)a->via, QD_AUTHOR_VIA_COUNT);
	walk_user(f, &a->user);
	qd_field_bool(f, &a->has_login);
	walk_user(f, &a->login);
	qd_field_text(f, a->address, sizeof a->address);
}

static void walk_entry(struct qd_fields *f, struct qd_audit_entry *e)
{
	qd_field_u64(f, &e->serial);
	qd_field_u32(f, &e->node_id);
	qd_field_text(f, e->node, sizeof e->node);
	qd_field_u64(f, &e->unix_ms);
	qd_field_author(f, &e->author);
	qd_field_text(f, e->order, sizeof e->order);
	qd_field_bool(f, &e->is_change);
	qd_field_u64(f, &e->from.epoch);
	qd_field_u64(f, &e->from.version);
	qd_field_bytes(f, e->digest, sizeof e->digest);
	e->outcome = (enum qd_audit_outcome)qd_field_below(f, (uint32_t)e->outcome, QD_AUDIT_OUTCOME_COUNT);
	qd_field_text(f, e->why, sizeof e->why);
}

/* How many entries follow. */
static uint32_t walk_header(struct qd_fields *f, uint32_t count)
{
	uint8_t magic[sizeof MAGIC];
	memcpy(magic, MAGIC, sizeof magic);
	qd_field_bytes(f, magic, sizeof magic);
	if (qd_field_number(f, FORMAT, 2) != FORMAT || memcmp(magic, MAGIC, sizeof magic) != 0)
		f->invalid = true;
	return qd_field_below(f, count, QD_AUDIT_MAX + 1);
}

size_t qd_audit_encode(const struct qd_audit *log, uint8_t to[QD_AUDIT_BYTES_MAX])
{
	struct qd_fields f = qd_fields_writing(to, QD_AUDIT_BYTES_MAX);
	(void)walk_header(&f, log->count); /* that count */
	for (uint32_t i = 0; i < log->count; i++) {
		struct qd_audit_entry e = log->list[i];
		walk_entry(&f, &e);
	}
	uint32_t crc = qd_crc32c(0, to, qd_fields_written(&f));
	qd_field_u32(&f, &crc);
	qd_assert(qd_fields_written(&f) > 0);
	return qd_fields_written(&f);
}

static bool is_whole(const uint8_t *data, size_t len_bytes)
{
	struct qd_fields f = qd_fields_reading(data, len_bytes);
	struct qd_audit_entry e = {0};
	uint32_t crc = 0;
	for (uint32_t left = walk_header(&f, 0); left > 0; left--)
		walk_entry(&f, &e);
	qd_field_u32(&f, &crc);
	return qd_fields_read_all(&f) && crc == qd_crc32c(0, data, len_bytes - CRC_BYTES);
}

bool qd_audit_merge(struct qd_audit *log, const uint8_t *data, size_t len_bytes, qd_audit_news_fn *news,
		    void *context)
{
	struct qd_fields f = qd_fields_reading(data, len_bytes);
	if (!is_whole(data, len_bytes))
		return false;
	for (uint32_t left = walk_header(&f, 0); left > 0; left--) {
		struct qd_audit_entry e = {0};
		walk_entry(&f, &e);
		if (qd_audit_put(log, &e) && news != NULL)
			news(context, &e);
	}
	return true;
}
