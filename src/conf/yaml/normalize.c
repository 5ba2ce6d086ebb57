/* SPDX-License-Identifier: Apache-2.0 */
/* Rewrites nulls and folded scalars, and preserves every other byte. */
#include "conf/yaml_load.h"
#include "conf/yaml_write.h"
#include "quorumd/errors.h"

#include <stdlib.h>
#include <string.h>

enum {
	/* The limit counts neither lists that are not indented, nor a single pair in a list. */
	LEVELS_MAX = 2 * QD_YAML_DEPTH_MAX + 2,
	GROWTH_MAX = 6, /* in quotes a tab takes six bytes */
};

enum position { IN_LIST = 0, AT_KEY, AT_VALUE };

struct rewrite {
	const struct qd_conf_text *in;
	enum qd_conf_source source;
	struct qd_yaml out;
	size_t copied;		/* bytes of the input that are done with */
	size_t character, byte; /* the last place that was looked up */
	size_t key_end;
	size_t depth;
	enum position next[LEVELS_MAX];
};

/* libyaml counts characters. */
static size_t byte_of(struct rewrite *r, yaml_mark_t mark)
{
	for (; r->character < mark.index && r->byte < r->in->len_bytes; r->character++)
		do
			r->byte++;
		while (r->byte < r->in->len_bytes && (r->in->text[r->byte] & 0xc0) == 0x80);
	return r->byte;
}

/* What is written next takes the place of these bytes. */
static void cut(struct rewrite *r, size_t from, size_t to)
{
	qd_yaml_add(&r->out, "%.*s", (int)(from - r->copied), r->in->text + r->copied);
	r->copied = to;
}

static bool is_one_of(const struct rewrite *r, size_t at, const char *set)
{
	return at < r->in->len_bytes && strchr(set, r->in->text[at]) != NULL;
}

static bool is_null(const yaml_event_t *e)
{
	if (e->data.scalar.tag != NULL)
		return strcmp((const char *)e->data.scalar.tag, YAML_NULL_TAG) == 0 &&
		       e->start_mark.line == e->end_mark.line;
	return e->data.scalar.style == YAML_PLAIN_SCALAR_STYLE &&
	       qd_yaml_is_null((const char *)e->data.scalar.value);
}

static void rewrite_null(struct rewrite *r, const yaml_event_t *e, size_t start, size_t end)
{
	if (start == end) { /* nothing is written, so it goes behind the colon */
		size_t colon = r->key_end;
		while (is_one_of(r, colon, " \t"))
			colon++;
		if (colon < r->copied || colon >= end || !is_one_of(r, colon, ":"))
			return;
		cut(r, colon + 1, colon + 1);
		qd_yaml_add(&r->out, " ");
	} else if (e->data.scalar.tag == NULL) {
		cut(r, end - e->data.scalar.length, end);
		qd_yaml_add(&r->out, "%s", e->data.scalar.length == 0 ? " " : "");
	} else {
		cut(r, start, end);
		if (e->data.scalar.anchor != NULL)
			qd_yaml_add(&r->out, "&%s ", (const char *)e->data.scalar.anchor);
	}
	if (r->source == QD_CONF_STORED)
		qd_yaml_quoted(&r->out, (const char *)e->data.scalar.value);
	else
		qd_yaml_add(&r->out, "{}");
}

static void rewrite_folded(struct rewrite *r, const yaml_event_t *e, size_t at, size_t end)
{
	for (bool comment = false; at < end && (comment || !is_one_of(r, at, ">")); at++)
		comment = comment ? qd_conf_yaml_break(r->in->text, end, at) == 0 : is_one_of(r, at, "#");
	if (at == end || is_one_of(r, at + (is_one_of(r, at + 1, "123456789") ? 2 : 1), "+-"))
		return;
	if (r->source == QD_CONF_STORED) {
		cut(r, at, end);
		qd_yaml_quoted(&r->out, (const char *)e->data.scalar.value);
		qd_yaml_add(&r->out, "\n");
	} else {
		cut(r, at, at + 1);
		qd_yaml_add(&r->out, ">-");
	}
}

/* False: there is no more to do. */
static bool take(struct rewrite *r, const yaml_event_t *e)
{
	const bool opens = e->type == YAML_MAPPING_START_EVENT || e->type == YAML_SEQUENCE_START_EVENT;
	const enum position is = r->next[r->depth];
	if (e->type == YAML_MAPPING_END_EVENT || e->type == YAML_SEQUENCE_END_EVENT) {
		r->depth--;
		if (r->next[r->depth] == AT_VALUE) /* that was a key */
			r->key_end = byte_of(r, e->end_mark);
	}
	if (!opens && e->type != YAML_SCALAR_EVENT && e->type != YAML_ALIAS_EVENT)
		return e->type != YAML_STREAM_END_EVENT;
	if (is != IN_LIST)
		r->next[r->depth] = is == AT_KEY ? AT_VALUE : AT_KEY;
	if (opens) {
		r->next[++r->depth] = e->type == YAML_MAPPING_START_EVENT ? AT_KEY : IN_LIST;
		return r->depth + 1 < LEVELS_MAX;
	}
	const size_t start = byte_of(r, e->start_mark);
	const size_t end = byte_of(r, e->end_mark);
	if (is == AT_KEY)
		r->key_end = end;
	else if (e->type == YAML_SCALAR_EVENT && is == AT_VALUE && is_null(e))
		rewrite_null(r, e, start, end);
	else if (e->type == YAML_SCALAR_EVENT && e->data.scalar.style == YAML_FOLDED_SCALAR_STYLE &&
		 e->data.scalar.tag == NULL)
		rewrite_folded(r, e, start, end);
	return true;
}

/* 0, -QD_ERR_CONFIG or -QD_ERR_NOMEM. */
static int rewrite_all(struct rewrite *r)
{
	struct qd_conf_messages ignored = {0};
	yaml_parser_t parser;
	int status = qd_conf_yaml_check(&(struct qd_conf_tree){.file = "", .messages = &ignored}, r->in);
	if (status != 0)
		return status;
	if (yaml_parser_initialize(&parser) == 0)
		return -QD_ERR_NOMEM;
	yaml_parser_set_input_string(&parser, (const unsigned char *)r->in->text, r->in->len_bytes);
	yaml_parser_set_encoding(&parser, YAML_UTF8_ENCODING);
	for (bool more = true; more;) {
		yaml_event_t event;
		more = yaml_parser_parse(&parser, &event) != 0 && take(r, &event);
		yaml_event_delete(&event);
	}
	if (parser.error != YAML_NO_ERROR)
		status = parser.error == YAML_MEMORY_ERROR ? -QD_ERR_NOMEM : -QD_ERR_CONFIG;
	yaml_parser_delete(&parser);
	cut(r, r->in->len_bytes, r->in->len_bytes);
	return r->out.full ? -QD_ERR_NOMEM : status;
}

char *qd_conf_normalize(const struct qd_conf_text *text, enum qd_conf_source source, size_t *len_bytes)
{
	const size_t cap = QD_CONF_TEXT_BYTES + GROWTH_MAX * text->len_bytes;
	char *to = malloc(cap);
	if (to == NULL)
		return NULL;
	struct rewrite r = {.in = text, .source = source, .out = {.to = to, .cap_bytes = cap}};
	const int status = rewrite_all(&r);
	if (status == -QD_ERR_NOMEM) {
		free(to);
		return NULL;
	}
	if (status != 0)
		memcpy(to, text->text, text->len_bytes);
	*len_bytes = status == 0 ? r.out.at : text->len_bytes;
	to[*len_bytes] = '\0';
	return to;
}
