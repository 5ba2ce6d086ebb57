/* SPDX-License-Identifier: Apache-2.0 */
#include "control/standbys.h"

#include "base/nodeset.h"

#include <stdlib.h>

enum { MARK = 0x5301 }; /* 'S' and the version; a report begins with its own, which is a small number */

/* ------------------------------------------------ this node's */

static void forget_removed(struct qd_standbys_own *own, const struct qd_table *table)
{
	uint32_t kept = 0;
	for (uint32_t i = 0; i < own->count; i++)
		if (qd_table_find(table, own->list[i].is.group) != NULL)
			own->list[kept++] = own->list[i];
	own->count = kept;
}

void qd_standbys_note(struct qd_standbys_own *own, const struct qd_table *table,
		      const struct qd_standby_report *told, struct qd_standby_report *before)
{
	uint32_t at = 0;
	*before = (struct qd_standby_report){0};
	if (own->count >= table->group_count)
		forget_removed(own, table);
	if (qd_table_find(table, told->is.group) == NULL)
		return;
	while (at < own->count && own->list[at].is.group < told->is.group)
		at++;
	if (at < own->count && own->list[at].is.group == told->is.group) {
		*before = own->list[at];
	} else {
		qd_assert(own->count < QD_GROUPS_MAX);
		memmove(&own->list[at + 1], &own->list[at], (own->count++ - at) * sizeof(*told));
	}
	own->list[at] = *told;
}

/* Many groups lack the same thing. */
static uint32_t keep_text(struct qd_standbys *s, const char *text)
{
	uint32_t i = 0;
	while (i < s->text_count && strcmp(s->texts[i], text) != 0)
		i++;
	if (i == QD_STANDBY_TEXTS_MAX)
		return 0;
	if (i == s->text_count)
		memcpy(s->texts[s->text_count++], text, strlen(text));
	return i + 1;
}

void qd_standbys_gather(const struct qd_standbys_own *own, struct qd_standbys *to)
{
	memset(to, 0, sizeof(*to));
	to->count = own->count;
	for (uint32_t i = 0; i < own->count; i++)
		to->list[i].is = own->list[i].is;
	for (enum qd_readiness could = QD_READINESS_NO; could >= QD_READINESS_PERHAPS; could--)
		for (uint32_t i = 0; i < own->count; i++)
			if (own->list[i].is.could == could)
				to->list[i].text = keep_text(to, own->list[i].text);
}

void qd_standbys_ban(struct qd_standbys *s, uint32_t index)
{
	qd_assert(index < s->count);
	struct qd_standby_entry *e = &s->list[index];
	if (e->is.could == QD_READINESS_NO)
		return;
	e->is.could = QD_READINESS_PERHAPS;
	e->is.resource = 0;
	e->text = keep_text(s, QD_STANDBY_BANNED);
}

/* ------------------------------------------------ between nodes */

static void walk(struct qd_fields *f, struct qd_standbys *s)
{
	f->invalid = qd_field_number(f, MARK, 2) != MARK;
	if (f->invalid)
		return;
	qd_field_u64(f, &s->config);
	s->text_count = qd_field_below(f, s->text_count, QD_STANDBY_TEXTS_MAX + 1);
	for (uint32_t i = 0; i < s->text_count; i++)
		qd_field_text(f, s->texts[i], sizeof(s->texts[i]));
	s->count = qd_field_below(f, s->count, QD_GROUPS_MAX + 1);
	for (uint32_t i = 0; i < s->count; i++) {
		qd_field_standby(f, &s->list[i].is);
		qd_field_u32(f, &s->list[i].text);
	}
}

size_t qd_standbys_write(const struct qd_standbys *s, uint8_t to[QD_STANDBYS_BYTES_MAX])
{
	struct qd_standbys copy = *s;
	struct qd_fields f = qd_fields_writing(to, QD_STANDBYS_BYTES_MAX);
	walk(&f, &copy);
	qd_assert(qd_fields_written(&f) > 0);
	return qd_fields_written(&f);
}

size_t qd_standbys_read(struct qd_standbys *to, uint32_t node, const uint8_t *data, size_t len_bytes)
{
	struct qd_fields f = qd_fields_reading(data, len_bytes);
	memset(to, 0, sizeof(*to));
	to->node = node;
	walk(&f, to);
	if (!f.invalid && !f.r.failed && qd_standbys_check(to))
		return f.r.at;
	memset(to, 0, sizeof(*to));
	return 0;
}

/* ------------------------------------------------ for who reads it */

bool qd_standbys_check(const struct qd_standbys *s)
{
	if (s->node == 0 || s->node > QD_NODES_MAX || s->count > QD_GROUPS_MAX ||
	    s->text_count > QD_STANDBY_TEXTS_MAX)
		return false;
	for (uint32_t i = 0; i < s->text_count; i++)
		if (memchr(s->texts[i], 0, sizeof(s->texts[i])) == NULL)
			return false;
	for (uint32_t i = 0; i < s->count; i++)
		if ((uint32_t)s->list[i].is.could >= QD_READINESS_COUNT || s->list[i].text > s->text_count ||
		    (i > 0 && s->list[i].is.group <= s->list[i - 1].is.group))
			return false;
	return true;
}

static int by_group(const void *group, const void *entry)
{
	const uint32_t a = *(const uint32_t *)group;
	const uint32_t b = ((const struct qd_standby_entry *)entry)->is.group;
	return (a > b) - (a < b);
}

const struct qd_standby_entry *qd_standbys_find(const struct qd_standbys *s, uint32_t group)
{
	return bsearch(&group, s->list, s->count, sizeof(s->list[0]), by_group);
}

const struct qd_table_resource *qd_standbys_resource(const struct qd_table *t, const struct qd_table_group *g,
						     uint32_t id)
{
	const struct qd_table_resource *all = &qd_table_resources(t)[g->first];
	for (uint32_t i = 0; id != 0 && i < g->count; i++)
		if (qd_group_id(qd_table_text(t, all[i].name)) == id)
			return &all[i];
	return NULL;
}
