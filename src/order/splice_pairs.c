/* SPDX-License-Identifier: Apache-2.0 */
/* Which bytes go, and which come, for one key: in a map of lines, and in one in braces. */
#include "order/splice_parts.h"

#include <string.h>

enum { USUAL_STEP = 2 };

static const struct qd_outline_node *node_at(const struct qd_patch *p, uint32_t i)
{
	return &p->o->nodes[i];
}

static bool is_at(const struct qd_outline *o, size_t at, char c)
{
	return at < o->len_bytes && o->text[at] == c;
}

/* As JSON has it. */
static bool is_number(const struct qd_outline_node *n)
{
	const char *text = json_string_value(n->value);
	return n->quote == '\0' && text != NULL && text[strspn(text, "0123456789")] == '\0';
}

static size_t indent_of(const struct qd_outline *o, uint32_t map)
{
	return qd_outline_indent(o, o->nodes[o->nodes[map].first].start);
}

/* As the first map of lines within another one has it. */
static size_t step_of(const struct qd_outline *o)
{
	for (uint32_t i = QD_OUTLINE_ROOT + 1; i < o->count; i++) {
		const struct qd_outline_node *n = &o->nodes[i];
		if (n->kind == QD_OUTLINE_MAP && !n->flow && indent_of(o, i) > indent_of(o, n->parent))
			return indent_of(o, i) - indent_of(o, n->parent);
	}
	return USUAL_STEP;
}

static struct qd_style style_in(const struct qd_patch *p, uint32_t map)
{
	const struct qd_outline_node *m = node_at(p, map);
	if (m->flow)
		return (struct qd_style){.json = node_at(p, m->first)->quote == '"', .source = p->source};
	return (struct qd_style){.block = !p->cautious,
				 .indent = indent_of(p->o, map),
				 .step = step_of(p->o),
				 .source = p->source};
}

/* A map in braces whose keys begin lines: there a scalar is added first, so that no other line gets a comma. */
static bool adds_first(const struct qd_outline *o, uint32_t map)
{
	const struct qd_outline_node *m = &o->nodes[map];
	return m->flow && m->first != 0 && qd_outline_begins_line(o, o->nodes[m->first].start);
}

/* ------------------------------------------------ adding */

/* The end of the last line of a value, or of the comments below it that are indented deeper than its key. */
static size_t end_of_lines(const struct qd_outline *o, uint32_t node)
{
	const uint32_t map = o->nodes[node].parent;
	size_t end = qd_outline_line_end(o, o->nodes[node].end);
	for (;;) {
		const size_t line = qd_outline_next_line(o, end);
		const size_t first = qd_outline_skip_blanks(o, line);
		if (!is_at(o, first, '#') || first - line <= indent_of(o, map))
			return end;
		end = qd_outline_line_end(o, first);
	}
}

static void add_line(struct qd_patch *p, uint32_t map, const char *key, json_t *value)
{
	const struct qd_outline_node *m = node_at(p, map);
	struct qd_style style = style_in(p, map);
	const size_t at = p->cautious ? qd_outline_line_start(p->o, node_at(p, m->first)->start)
				      : end_of_lines(p->o, m->last);
	/* One more node or group is written as the one before it. */
	if (json_is_object(value) && map != QD_OUTLINE_ROOT && node_at(p, m->last)->flow)
		style.block = false;
	qd_yaml_add(&p->fresh, "%s%*s", p->cautious ? "" : "\n", (int)style.indent, "");
	qd_render_pair(&p->fresh, key, value, &style);
	qd_yaml_add(&p->fresh, "%s", p->cautious ? "\n" : "");
	qd_patch_replace(p, at, at);
}

static void add_in_braces(struct qd_patch *p, uint32_t map, const char *key, json_t *value)
{
	const struct qd_outline_node *m = node_at(p, map);
	const struct qd_style style = style_in(p, map);
	const bool lines = adds_first(p->o, map);
	const int indent = lines ? (int)indent_of(p->o, map) : 0;
	size_t at = node_at(p, m->last)->end;
	if (m->first == 0) {
		at = m->content + 1;
		qd_render_pair(&p->fresh, key, value, &style);
	} else if (lines && (p->cautious || !json_is_object(value))) {
		at = qd_outline_next_line(p->o, m->content);
		qd_yaml_add(&p->fresh, "%*s", indent, "");
		qd_render_pair(&p->fresh, key, value, &style);
		qd_yaml_add(&p->fresh, ",\n");
	} else if (p->cautious) {
		at = m->content + 1;
		qd_render_pair(&p->fresh, key, value, &style);
		qd_yaml_add(&p->fresh, ", ");
	} else {
		qd_yaml_add(&p->fresh, ",%s%*s", lines ? "\n" : " ", indent, "");
		qd_render_pair(&p->fresh, key, value, &style);
	}
	qd_patch_replace(p, at, at);
}

void qd_patch_add(struct qd_patch *p, uint32_t map, const char *key, json_t *value)
{
	if (node_at(p, map)->flow)
		add_in_braces(p, map, key, value);
	else
		add_line(p, map, key, value);
}

/* Nothing but what an addition brings is around it. */
static bool stands_as_added(const struct qd_outline *o, uint32_t node, uint32_t other)
{
	const struct qd_outline_node *n = &o->nodes[node], *key = &o->nodes[n->previous];
	const struct qd_outline_node *map = &o->nodes[n->parent];
	const size_t line = qd_outline_line_start(o, key->start);
	if (adds_first(o, n->parent)) {
		const bool second =
			other != 0 && key->previous == other && o->nodes[other].previous == map->first;
		return (key->previous == 0 || second) && is_at(o, n->end, ',') &&
		       qd_outline_break(o, n->end + 1) > 0 &&
		       line == qd_outline_next_line(o, second ? o->nodes[other].end : map->content);
	}
	if (key->previous == 0 || (n->next != 0 && (o->nodes[n->next].next != other || map->last != other)))
		return false;
	const size_t before = o->nodes[key->previous].end;
	if (map->flow)
		return key->start == before + 2 && memcmp(o->text + before, ", ", 2) == 0;
	return line == qd_outline_next_line(o, end_of_lines(o, key->previous)) &&
	       end_of_lines(o, node) == n->end;
}

size_t qd_splice_gap_if_added(const struct qd_outline *o, uint32_t node, const char *ignored)
{
	const struct qd_outline_node *n = &o->nodes[node], *key = &o->nodes[n->previous];
	const struct qd_outline_node *map = &o->nodes[n->parent];
	const char quote = map->flow && o->nodes[map->first].quote == '"' ? '"' : '\0';
	if (node == 0 || n->kind != QD_OUTLINE_SCALAR || n->start != n->content ||
	    key->start != key->content || key->quote != quote || !is_at(o, key->end, ':') ||
	    qd_outline_skip_blanks(o, key->end + 1) != n->start)
		return 0;
	const char *text = json_string_value(n->value);
	if (n->quote != (text[strspn(text, "0123456789")] == '\0' ? '\0' : quote))
		return 0;
	return stands_as_added(o, node, qd_outline_find(o, n->parent, ignored)) ? n->start - key->end - 1 : 0;
}

/* ------------------------------------------------ changing */

/* What stands beside the | of a block stays on the first line of the new value. */
static void keep_comment(struct qd_patch *p, const struct qd_outline_node *block)
{
	const struct qd_outline *o = p->o;
	const size_t from = block->content + 1 + strspn(o->text + block->content + 1, "+-0123456789");
	const size_t len = qd_outline_line_end(o, from) - from;
	const char *second = memchr(p->fresh.to, '\n', p->fresh.at);
	const size_t at = second != NULL ? (size_t)(second - p->fresh.to) : p->fresh.at;
	const size_t rest = p->fresh.at - at;
	qd_yaml_add(&p->fresh, "%*s", (int)len, "");
	if (p->fresh.full)
		return;
	memmove(p->fresh.to + at + len, p->fresh.to + at, rest);
	memcpy(p->fresh.to + at, o->text + from, len);
}

void qd_patch_change(struct qd_patch *p, uint32_t node, json_t *value)
{
	const struct qd_outline_node *n = node_at(p, node);
	const struct qd_outline_node *like = n->kind == QD_OUTLINE_LIST ? node_at(p, n->first) : n;
	const bool lines = n->kind != QD_OUTLINE_SCALAR && !n->flow;
	struct qd_style style = style_in(p, n->parent);
	size_t from = n->content;
	style.block = style.block && json_is_string(value);
	style.json = style.json && (like->kind != QD_OUTLINE_SCALAR || is_number(like));
	if (like->quote != '|')
		style.quote = like->quote;
	if (n->kind == QD_OUTLINE_LIST && n->first != 0 && json_array_size(value) > 0 && !p->cautious) {
		qd_patch_entries(p, node, value, &style);
		return;
	}
	if (lines && n->tagged > n->start)
		from = n->tagged;
	else if (lines) /* behind the colon */
		from = qd_outline_skip_comments(p->o, node_at(p, n->previous)->end) + 1;
	qd_yaml_add(&p->fresh, "%s", lines || n->content == n->end ? " " : "");
	qd_render_value(&p->fresh, value, &style);
	if (n->quote == '|')
		keep_comment(p, n);
	qd_patch_replace(p, from, n->end);
}

/* ------------------------------------------------ removing */

/* At the end of a text without a last line break, the one before them goes. */
static void remove_lines(struct qd_patch *p, size_t first, size_t last)
{
	const struct qd_outline *o = p->o;
	const size_t from = qd_outline_line_start(o, first);
	const size_t end = qd_outline_line_end(o, last);
	if (end == o->len_bytes && from > 0 && !p->cautious)
		qd_patch_replace(p, qd_outline_line_end(o, qd_outline_line_start(o, from - 1)), end);
	else
		qd_patch_replace(p, from, qd_outline_next_line(o, end));
}

void qd_patch_remove_entry(struct qd_patch *p, size_t from, size_t to)
{
	const struct qd_outline *o = p->o;
	const size_t comma = qd_outline_skip_comments(o, to);
	const bool has_comma = o->text[comma] == ',';
	const bool near = comma == qd_outline_skip_blanks(o, to);
	const size_t end = has_comma && near ? comma + 1 : to;
	const size_t next = qd_outline_skip_blanks(o, end);
	const size_t line = qd_outline_line_start(o, from);
	const bool ends_line = o->text[next] == '#' || qd_outline_break(o, next) > 0;
	if (ends_line && qd_outline_begins_line(o, from) && line >= p->at)
		qd_patch_replace(p, line, qd_outline_next_line(o, end));
	else
		qd_patch_replace(p, from, ends_line ? end : next);
	if (has_comma && !near)
		qd_patch_replace(p, comma, comma + 1);
}

static void remove_in_braces(struct qd_patch *p, const struct qd_outline_node *key,
			     const struct qd_outline_node *n)
{
	const struct qd_outline *o = p->o;
	const size_t before = node_at(p, key->previous)->end;
	size_t from = key->start;
	if (n->next == 0 && key->previous != 0 && memchr(o->text + before, '#', from - before) == NULL) {
		qd_patch_replace(p, before, n->end);
		return;
	}
	if (p->cautious) /* with the ? of a key that has one */
		from = key->previous != 0
			       ? qd_outline_skip_comments(o, qd_outline_skip_comments(o, before) + 1)
			       : qd_outline_skip_comments(o, node_at(p, n->parent)->content + 1);
	qd_patch_remove_entry(p, from, n->end);
}

/* A map of lines goes with its last key, and the comments above that key stay. Where the rest of it begins. */
static size_t remove_heading(struct qd_patch *p, const struct qd_outline_node *key,
			     const struct qd_outline_node *n)
{
	const struct qd_outline *o = p->o;
	const struct qd_outline_node *only = node_at(p, n->first);
	const size_t below = qd_outline_next_line(o, key->end);
	if (p->cautious || n->kind != QD_OUTLINE_MAP || n->flow || only->next != n->last ||
	    qd_outline_skip_comments(o, below) != only->start ||
	    memchr(o->text + below, '#', only->start - below) == NULL)
		return key->start;
	qd_patch_replace(p, qd_outline_line_start(o, key->start), below);
	return only->start;
}

void qd_patch_remove(struct qd_patch *p, uint32_t node)
{
	const struct qd_outline_node *n = node_at(p, node);
	const struct qd_outline_node *key = node_at(p, n->previous);
	if (node_at(p, n->parent)->flow)
		remove_in_braces(p, key, n);
	else
		remove_lines(p, remove_heading(p, key, n), n->end);
}
