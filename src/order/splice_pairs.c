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
		return (struct qd_style){.json = node_at(p, m->first)->quote == '"'};
	return (struct qd_style){
		.block = !p->cautious, .indent = indent_of(p->o, map), .step = step_of(p->o)};
}

bool qd_splice_adds_first(const struct qd_outline *o, uint32_t map)
{
	const struct qd_outline_node *m = &o->nodes[map];
	return m->flow && m->first != 0 && qd_outline_begins_line(o, o->nodes[m->first].start);
}

/* ------------------------------------------------ adding */

/* The end of its last line, or of the comments below it that are indented deeper than its keys. */
static size_t end_of_lines(const struct qd_outline *o, uint32_t map)
{
	size_t end = qd_outline_line_end(o, o->nodes[map].end);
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
				      : end_of_lines(p->o, map);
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
	const bool lines = qd_splice_adds_first(p->o, map);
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

/* ------------------------------------------------ changing */

/* The entries that stay keep their lines, with the comments beside and above them. */
static void change_entries(struct qd_patch *p, uint32_t list, json_t *value, struct qd_style *style)
{
	const struct qd_outline *o = p->o;
	const struct qd_outline_node *l = node_at(p, list);
	const size_t start = qd_outline_line_start(o, node_at(p, l->first)->start);
	const size_t end = qd_outline_line_end(o, l->end);
	style->block = false;
	qd_patch_replace(p, start, start);
	for (size_t k = 0; k < json_array_size(value); k++) {
		uint32_t i = l->first;
		while (i != 0 && json_equal(node_at(p, i)->value, json_array_get(value, k)) == 0)
			i = node_at(p, i)->next;
		const struct qd_outline_node *n = node_at(p, i);
		qd_yaml_add(&p->fresh, "%s", k > 0 ? "\n" : "");
		if (i == 0) {
			qd_yaml_add(&p->fresh, "%*s- ", (int)qd_outline_indent(o, start), "");
			qd_render_value(&p->fresh, json_array_get(value, k), style);
		}
		qd_patch_replace(p, start, start);
		const size_t from =
			n->previous != 0 ? qd_outline_next_line(o, node_at(p, n->previous)->end) : start;
		if (i != 0)
			qd_yaml_add(&p->out, "%.*s", (int)(qd_outline_line_end(o, n->end) - from),
				    o->text + from);
	}
	qd_patch_replace(p, start, end);
}

void qd_patch_change(struct qd_patch *p, uint32_t node, json_t *value)
{
	const struct qd_outline_node *n = node_at(p, node);
	const struct qd_outline_node *like = n->kind == QD_OUTLINE_LIST ? node_at(p, n->first) : n;
	const bool lines = n->kind != QD_OUTLINE_SCALAR && !n->flow;
	struct qd_style style = style_in(p, n->parent);
	size_t from = n->content;
	style.block = style.block && json_is_string(value);
	if (like->quote != '|')
		style.quote = like->quote;
	if (lines && n->kind == QD_OUTLINE_LIST && json_array_size(value) > 0 && !p->cautious) {
		change_entries(p, node, value, &style);
		return;
	}
	if (lines && n->tagged > n->start)
		from = n->tagged;
	else if (lines) /* behind the colon */
		from = qd_outline_skip_comments(p->o, node_at(p, n->previous)->end) + 1;
	qd_yaml_add(&p->fresh, "%s", lines || n->content == n->end ? " " : "");
	qd_render_value(&p->fresh, value, &style);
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

static void remove_in_braces(struct qd_patch *p, const struct qd_outline_node *key,
			     const struct qd_outline_node *n)
{
	const struct qd_outline *o = p->o;
	const size_t before = node_at(p, key->previous)->end;
	const size_t comma = qd_outline_skip_comments(o, n->end);
	size_t from = key->start;
	if (n->next == 0 && key->previous != 0 && memchr(o->text + before, '#', from - before) == NULL) {
		qd_patch_replace(p, before, n->end);
		return;
	}
	if (p->cautious) /* with the ? of a key that has one */
		from = key->previous != 0
			       ? qd_outline_skip_comments(o, qd_outline_skip_comments(o, before) + 1)
			       : qd_outline_skip_comments(o, node_at(p, n->parent)->content + 1);
	const size_t end = qd_outline_skip_blanks(o, is_at(o, comma, ',') ? comma + 1 : n->end);
	if (qd_outline_begins_line(o, from) && (is_at(o, end, '#') || qd_outline_break(o, end) > 0))
		remove_lines(p, from, end);
	else
		qd_patch_replace(p, from, end);
}

void qd_patch_remove(struct qd_patch *p, uint32_t node)
{
	const struct qd_outline_node *n = node_at(p, node);
	const struct qd_outline_node *key = node_at(p, n->previous);
	if (node_at(p, n->parent)->flow)
		remove_in_braces(p, key, n);
	else
		remove_lines(p, key->start, n->end);
}
