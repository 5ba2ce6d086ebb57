/* SPDX-License-Identifier: Apache-2.0 */
#include "order/outline.h"

#include "conf/yaml_load.h"

#include <stdlib.h>
#include <string.h>

struct reader {
	struct qd_outline *o;
	uint32_t room; /* for nodes */
	uint32_t open; /* the list or map that is being read */
	uint32_t depth;
	yaml_mark_t mark; /* the last one that was looked up, */
	size_t at;	  /* and its byte */
};

/* ------------------------------------------------ lines */

size_t qd_outline_break(const struct qd_outline *o, size_t at)
{
	return qd_conf_yaml_break(o->text, o->len_bytes, at);
}

static bool follows_break(const struct qd_outline *o, size_t at)
{
	for (size_t len = 1; len <= 3 && len <= at; len++)
		if (qd_outline_break(o, at - len) == len)
			return true;
	return false;
}

size_t qd_outline_line_start(const struct qd_outline *o, size_t at)
{
	while (at > 0 && !follows_break(o, at))
		at--;
	return at;
}

size_t qd_outline_line_end(const struct qd_outline *o, size_t at)
{
	while (at < o->len_bytes && qd_outline_break(o, at) == 0)
		at++;
	return at;
}

size_t qd_outline_next_line(const struct qd_outline *o, size_t at)
{
	const size_t end = qd_outline_line_end(o, at);
	return end + qd_outline_break(o, end);
}

size_t qd_outline_skip_blanks(const struct qd_outline *o, size_t at)
{
	while (at < o->len_bytes && (o->text[at] == ' ' || o->text[at] == '\t'))
		at++;
	return at;
}

size_t qd_outline_skip_comments(const struct qd_outline *o, size_t at)
{
	at = qd_outline_skip_blanks(o, at);
	while (at < o->len_bytes && (o->text[at] == '#' || qd_outline_break(o, at) > 0))
		at = qd_outline_skip_blanks(o, qd_outline_next_line(o, at));
	return at;
}

size_t qd_outline_indent(const struct qd_outline *o, size_t at)
{
	const size_t start = qd_outline_line_start(o, at);
	return qd_outline_skip_blanks(o, start) - start;
}

bool qd_outline_begins_line(const struct qd_outline *o, size_t at)
{
	while (at > 0 && (o->text[at - 1] == ' ' || o->text[at - 1] == '\t'))
		at--;
	return at == 0 || follows_break(o, at);
}

/* By line and column: whether a mark's index counts bytes or characters depends on the version of libyaml. */
static size_t byte_of(struct reader *r, yaml_mark_t mark)
{
	const struct qd_outline *o = r->o;
	if (mark.line < r->mark.line || (mark.line == r->mark.line && mark.column < r->mark.column)) {
		r->mark = (yaml_mark_t){0};
		r->at = 0;
	}
	for (; r->mark.line < mark.line; r->mark.line++) {
		r->at = qd_outline_next_line(o, r->at);
		r->mark.column = 0;
	}
	for (; r->mark.column < mark.column && r->at < o->len_bytes; r->mark.column++) {
		r->at++;
		while (r->at < o->len_bytes && ((unsigned char)o->text[r->at] & 0xc0) == 0x80)
			r->at++;
	}
	return r->at;
}

/* ------------------------------------------------ nodes */

/* Anchor and tag stand in any order before the value. */
static void find_content(const struct qd_outline *o, struct qd_outline_node *n, const yaml_char_t *anchor,
			 const yaml_char_t *tag)
{
	size_t at = n->tagged = n->start;
	for (int left = (anchor != NULL) + (tag != NULL); left > 0 && at < n->end; left--) {
		if (o->text[at] == '&' && anchor != NULL) {
			n->anchor = at + 1;
			n->anchor_len = strlen((const char *)anchor);
			at = n->anchor + n->anchor_len;
		} else {
			while (at < n->end && o->text[at] != ' ' && o->text[at] != '\t' &&
			       qd_outline_break(o, at) == 0)
				at++;
		}
		n->tagged = at;
		at = qd_outline_skip_comments(o, at);
	}
	n->content = at < n->end ? at : n->end;
}

/* NULL: out of memory, or it would be a second document. */
static struct qd_outline_node *add(struct reader *r, const yaml_event_t *e, enum qd_outline_kind kind,
				   const yaml_char_t *anchor, const yaml_char_t *tag)
{
	struct qd_outline *o = r->o;
	if (r->open == 0 && o->count > QD_OUTLINE_ROOT)
		return NULL;
	if (o->count == r->room) {
		struct qd_outline_node *more = reallocarray(o->nodes, 2 * (size_t)r->room, sizeof(*more));
		if (more == NULL)
			return NULL;
		o->nodes = more;
		r->room *= 2;
	}
	const uint32_t i = o->count++;
	struct qd_outline_node *n = &o->nodes[i];
	*n = (struct qd_outline_node){.kind = kind, .parent = r->open, .start = byte_of(r, e->start_mark)};
	n->end = byte_of(r, e->end_mark);
	find_content(o, n, anchor, tag);
	if (r->open != 0) {
		struct qd_outline_node *parent = &o->nodes[r->open];
		n->previous = parent->last;
		*(parent->last != 0 ? &o->nodes[parent->last].next : &parent->first) = i;
		parent->last = i;
	}
	return n;
}

/* It is whole: its anchor may be used, and its parent gets it. */
static bool complete(struct reader *r, struct qd_outline_node *n)
{
	struct qd_outline *o = r->o;
	const uint32_t i = (uint32_t)(n - o->nodes);
	const struct qd_outline_node *parent = &o->nodes[n->parent];
	n->behind = o->count;
	if (n->value == NULL || n->shape == NULL)
		return false;
	if (n->anchor_len > 0 &&
	    json_object_setn_new(o->anchors, o->text + n->anchor, n->anchor_len, json_integer(i)) != 0)
		return false;
	if (n->parent == 0)
		return true;
	n->is_key = parent->kind == QD_OUTLINE_MAP && !o->nodes[n->previous].is_key;
	if (n->is_key)
		return json_is_string(n->value);
	json_t *shape = n->anchor_len > 0 ? json_integer(i) : json_incref(n->shape);
	if (parent->kind == QD_OUTLINE_LIST)
		return json_array_append_new(parent->shape, shape) == 0 &&
		       json_array_append(parent->value, n->value) == 0;
	const char *key = json_string_value(o->nodes[n->previous].value);
	return json_object_set_new(parent->shape, key, shape) == 0 &&
	       json_object_set(parent->value, key, n->value) == 0;
}

/* libyaml counts the empty lines behind a block as a part of it. */
static size_t end_of_block(const struct qd_outline *o, const struct qd_outline_node *n)
{
	size_t end = qd_outline_line_end(o, n->content);
	for (size_t at = qd_outline_next_line(o, end); at < n->end; at = qd_outline_next_line(o, at)) {
		const size_t first = qd_outline_skip_blanks(o, at);
		if (first < n->end && qd_outline_break(o, first) == 0)
			end = qd_outline_line_end(o, first);
	}
	return end;
}

static bool take_scalar(struct reader *r, const yaml_event_t *e)
{
	struct qd_outline_node *n = add(r, e, QD_OUTLINE_SCALAR, e->data.scalar.anchor, e->data.scalar.tag);
	const yaml_scalar_style_t style = e->data.scalar.style;
	if (n == NULL)
		return false;
	if (style == YAML_LITERAL_SCALAR_STYLE || style == YAML_FOLDED_SCALAR_STYLE) {
		n->quote = '|';
		n->end = end_of_block(r->o, n);
	} else if (style != YAML_PLAIN_SCALAR_STYLE) {
		n->quote = r->o->text[n->content];
	}
	n->value = json_stringn((const char *)e->data.scalar.value, e->data.scalar.length);
	n->shape = json_incref(n->value);
	return complete(r, n);
}

static bool take_alias(struct reader *r, const yaml_event_t *e)
{
	struct qd_outline *o = r->o;
	const json_t *target = json_object_get(o->anchors, (const char *)e->data.alias.anchor);
	struct qd_outline_node *n = target != NULL ? add(r, e, QD_OUTLINE_ALIAS, NULL, NULL) : NULL;
	if (n == NULL)
		return false;
	n->target = (uint32_t)json_integer_value(target);
	n->value = json_incref(o->nodes[n->target].value);
	n->shape = json_integer(n->target);
	if (o->nodes[n->target].user == 0)
		o->nodes[n->target].user = o->count - 1;
	return complete(r, n);
}

static bool begin(struct reader *r, const yaml_event_t *e)
{
	const bool map = e->type == YAML_MAPPING_START_EVENT;
	struct qd_outline_node *n =
		map ? add(r, e, QD_OUTLINE_MAP, e->data.mapping_start.anchor, e->data.mapping_start.tag)
		    : add(r, e, QD_OUTLINE_LIST, e->data.sequence_start.anchor, e->data.sequence_start.tag);
	if (n == NULL)
		return false;
	n->flow = map ? e->data.mapping_start.style == YAML_FLOW_MAPPING_STYLE
		      : e->data.sequence_start.style == YAML_FLOW_SEQUENCE_STYLE;
	n->value = map ? json_object() : json_array();
	n->shape = map ? json_object() : json_array();
	r->open = r->o->count - 1;
	return ++r->depth <= 2 * QD_YAML_DEPTH_MAX; /* which does not count lists that are not indented */
}

/* Of the value of a merge key, which is a map or a list of maps. NULL: there are no more. */
static json_t *source_at(json_t *sources, size_t i)
{
	return json_is_array(sources) ? json_array_get(sources, i) : i == 0 ? sources : NULL;
}

/* By the rules of qd_conf_yaml_merge(). */
static bool merge(struct qd_outline_node *n)
{
	json_t *own = n->value, *sources = json_object_get(own, "<<");
	bool good = true;
	if (sources == NULL)
		return true;
	n->value = json_object();
	for (size_t i = 0; good && source_at(sources, i) != NULL; i++)
		good = json_object_update_missing(n->value, source_at(sources, i)) == 0;
	for (void *i = json_object_iter(own); good && i != NULL; i = json_object_iter_next(own, i)) {
		const char *key = json_object_iter_key(i);
		json_t *value = json_object_iter_value(i);
		const bool unset = json_is_object(value) && json_object_size(value) == 0;
		good = strcmp(key, "<<") == 0 || (unset && json_object_del(n->value, key) == 0) ||
		       json_object_set(n->value, key, value) == 0;
	}
	json_decref(own);
	return good;
}

static bool finish(struct reader *r, const yaml_event_t *e)
{
	struct qd_outline_node *n = &r->o->nodes[r->open];
	n->end = n->flow ? byte_of(r, e->end_mark) : r->o->nodes[n->last].end;
	r->open = n->parent;
	r->depth--;
	return merge(n) && complete(r, n);
}

static bool take(struct reader *r, const yaml_event_t *e)
{
	switch (e->type) {
	case YAML_SCALAR_EVENT:
		return take_scalar(r, e);
	case YAML_ALIAS_EVENT:
		return take_alias(r, e);
	case YAML_SEQUENCE_START_EVENT:
	case YAML_MAPPING_START_EVENT:
		return begin(r, e);
	case YAML_SEQUENCE_END_EVENT:
	case YAML_MAPPING_END_EVENT:
		return finish(r, e);
	case YAML_NO_EVENT:
	case YAML_STREAM_START_EVENT:
	case YAML_STREAM_END_EVENT:
	case YAML_DOCUMENT_START_EVENT:
	case YAML_DOCUMENT_END_EVENT:
		break;
	}
	return true;
}

bool qd_outline_read(struct qd_outline *o, const char *text, size_t len_bytes)
{
	enum { FIRST_ROOM = 256 };
	struct reader r = {.o = o, .room = FIRST_ROOM};
	yaml_parser_t parser;
	*o = (struct qd_outline){.text = text,
				 .len_bytes = len_bytes,
				 .nodes = calloc(FIRST_ROOM, sizeof(*o->nodes)),
				 .anchors = json_object()};
	if (o->nodes == NULL || o->anchors == NULL || yaml_parser_initialize(&parser) == 0)
		return false;
	o->count = 1;
	yaml_parser_set_input_string(&parser, (const unsigned char *)text, len_bytes);
	yaml_parser_set_encoding(&parser, YAML_UTF8_ENCODING);
	bool good = true;
	for (bool more = true; good && more;) {
		yaml_event_t event;
		good = yaml_parser_parse(&parser, &event) != 0 && take(&r, &event);
		more = event.type != YAML_STREAM_END_EVENT;
		yaml_event_delete(&event);
	}
	yaml_parser_delete(&parser);
	return good && o->count > QD_OUTLINE_ROOT;
}

void qd_outline_free(struct qd_outline *o)
{
	for (uint32_t i = 0; i < o->count; i++) {
		json_decref(o->nodes[i].value);
		json_decref(o->nodes[i].shape);
	}
	json_decref(o->anchors);
	free(o->nodes);
	*o = (struct qd_outline){0};
}

uint32_t qd_outline_find(const struct qd_outline *o, uint32_t map, const char *key)
{
	for (uint32_t i = o->nodes[map].first; i != 0; i = o->nodes[i].next)
		if (o->nodes[i].is_key && strcmp(json_string_value(o->nodes[i].value), key) == 0)
			return o->nodes[i].next;
	return 0;
}

bool qd_outline_inherits(const struct qd_outline *o, uint32_t map, const char *key)
{
	json_t *sources = o->nodes[qd_outline_find(o, map, "<<")].value;
	for (size_t i = 0; source_at(sources, i) != NULL; i++)
		if (json_object_get(source_at(sources, i), key) != NULL)
			return true;
	return false;
}
