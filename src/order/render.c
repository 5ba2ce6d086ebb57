/* SPDX-License-Identifier: Apache-2.0 */
#include "order/render.h"

#include "conf/yaml_load.h"

#include <string.h>

#define WORD "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_/"

/* A list or map that is being written. */
struct level {
	json_t *value;
	void *pair; /* the next one of a map */
	size_t done;
	bool block;
};

static bool is_plain(const char *text)
{
	const size_t len = strlen(text);
	return !qd_yaml_is_null(text) && strspn(text, WORD) > 0 && strspn(text, WORD " .-@") == len &&
	       text[len - 1] != ' ';
}

static bool is_number(const char *text)
{
	return text[0] != '\0' && text[strspn(text, "0123456789")] == '\0' &&
	       (text[0] != '0' || text[1] == '\0');
}

static void add_text(struct qd_yaml *y, const char *text, char quote)
{
	if (quote == '"' || !is_plain(text))
		qd_yaml_quoted(y, text);
	else
		qd_yaml_add(y, quote == '\'' ? "'%s'" : "%s", text);
}

/* Without its quotes, other readers take "007" for a number. A copy holds the very strings of the source's nodes. */
static char quote_in_source(const json_t *v, const struct qd_style *s)
{
	for (uint32_t i = s->source_from; s->source != NULL && i < s->source->count; i++)
		if (s->source->nodes[i].value == v)
			return s->source->nodes[i].quote;
	return '\0';
}

static void add_string(struct qd_yaml *y, const json_t *v, const struct qd_style *s, size_t block_indent)
{
	const char *text = json_string_value(v);
	const char quote = quote_in_source(v, s);
	if (block_indent > 0 && strchr(text, '\n') != NULL && strchr(" \t\n", text[0]) == NULL) {
		qd_yaml_block(y, text, (int)block_indent);
		y->at -= y->full ? 0 : 1;
	} else if (quote != '\0') {
		add_text(y, text, quote == '\'' ? '\'' : '"');
	} else if (s->json) {
		add_text(y, text, is_number(text) ? '\0' : '"');
	} else {
		add_text(y, text, s->quote);
	}
}

/* `block_indent` 0: it stays on its line. */
static void add_scalar(struct qd_yaml *y, const json_t *v, const struct qd_style *s, size_t block_indent)
{
	if (json_is_integer(v) && s->aliases != NULL) {
		const struct qd_outline_node *n = &s->aliases->nodes[json_integer_value(v)];
		qd_yaml_add(y, "*%.*s", (int)n->anchor_len, s->aliases->text + n->anchor);
	} else if (json_is_integer(v)) {
		qd_yaml_add(y, "%" JSON_INTEGER_FORMAT, json_integer_value(v));
	} else if (json_is_real(v)) {
		qd_yaml_add(y, "%.15g", json_real_value(v));
	} else if (json_is_boolean(v)) {
		qd_yaml_add(y, json_is_true(v) ? "true" : "false");
	} else if (json_is_string(v)) {
		add_string(y, v, s, block_indent);
	} else {
		qd_yaml_add(y, "{}");
	}
}

static bool is_block_map(const json_t *v, bool in_block)
{
	return in_block && json_object_size(v) > 0;
}

static void add_key(struct qd_yaml *y, const char *key, const json_t *v, const struct qd_style *s,
		    bool in_block)
{
	if (strcmp(key, "<<") == 0)
		qd_yaml_add(y, "<<");
	else
		add_text(y, key, s->json ? '"' : '\0');
	qd_yaml_add(y, is_block_map(v, in_block) ? ":" : ": ");
}

/* Write what stands before its next child, which is returned; or its end. */
static json_t *advance(struct qd_yaml *y, struct level *l, const struct qd_style *s, size_t indent)
{
	const bool map = json_is_object(l->value);
	json_t *child = map ? json_object_iter_value(l->pair) : json_array_get(l->value, l->done);
	if (child == NULL) {
		qd_yaml_add(y, "%s", l->block ? "" : map ? "}" : "]");
		return NULL;
	}
	if (l->block)
		qd_yaml_add(y, "\n%*s", (int)indent, "");
	else if (l->done > 0)
		qd_yaml_add(y, ", ");
	l->done++;
	if (map) {
		add_key(y, json_object_iter_key(l->pair), child, s, l->block);
		l->pair = json_object_iter_next(l->value, l->pair);
	}
	return child;
}

void qd_render_value(struct qd_yaml *y, json_t *value, const struct qd_style *s)
{
	struct level levels[QD_YAML_DEPTH_MAX];
	size_t depth = 0;
	do {
		const bool in_block = depth > 0 ? levels[depth - 1].block : s->block;
		if (!json_is_object(value) && !json_is_array(value)) {
			add_scalar(y, value, s, in_block ? s->indent + (depth + 1) * s->step : 0);
		} else if (depth == QD_YAML_DEPTH_MAX) {
			y->full = true;
		} else {
			const bool block = is_block_map(value, in_block);
			levels[depth++] = (struct level){value, json_object_iter(value), 0, block};
			qd_yaml_add(y, "%s", block ? "" : json_is_object(value) ? "{" : "[");
		}
		for (value = NULL; value == NULL && depth > 0; depth -= value == NULL ? 1 : 0)
			value = advance(y, &levels[depth - 1], s, s->indent + depth * s->step);
	} while (value != NULL && !y->full);
}

void qd_render_pair(struct qd_yaml *y, const char *key, json_t *value, const struct qd_style *s)
{
	add_key(y, key, value, s, s->block);
	qd_render_value(y, value, s);
}
