/* SPDX-License-Identifier: Apache-2.0 */
/* Which bytes go, and which come, for another list. The entries that stay keep their places and their comments. */
#include "order/splice_parts.h"

#include <string.h>

/* ------------------------------------------------ a list of lines */

static void change_lines(struct qd_patch *p, const struct qd_outline_node *l, json_t *value,
			 const struct qd_style *style)
{
	const struct qd_outline *o = p->o;
	const size_t start = qd_outline_line_start(o, o->nodes[l->first].start);
	const size_t end = qd_outline_line_end(o, l->end);
	qd_patch_replace(p, start, start);
	for (size_t k = 0; k < json_array_size(value); k++) {
		uint32_t i = l->first;
		while (i != 0 && json_equal(o->nodes[i].value, json_array_get(value, k)) == 0)
			i = o->nodes[i].next;
		const struct qd_outline_node *n = &o->nodes[i];
		qd_yaml_add(&p->fresh, "%s", k > 0 ? "\n" : "");
		if (i == 0) {
			qd_yaml_add(&p->fresh, "%*s- ", (int)qd_outline_indent(o, start), "");
			qd_render_value(&p->fresh, json_array_get(value, k), style);
		}
		qd_patch_replace(p, start, start);
		const size_t from =
			n->previous != 0 ? qd_outline_next_line(o, o->nodes[n->previous].end) : start;
		if (i != 0)
			qd_yaml_add(&p->out, "%.*s", (int)(qd_outline_line_end(o, n->end) - from),
				    o->text + from);
	}
	qd_patch_replace(p, start, end);
}

/* ------------------------------------------------ a list in brackets */

/* Between a new entry and `beside`, which is there. */
static void add_comma(struct qd_patch *p, const struct qd_outline_node *beside, bool same_line)
{
	if (!same_line && qd_outline_begins_line(p->o, beside->start))
		qd_yaml_add(&p->fresh, ",\n%*s", (int)qd_outline_indent(p->o, beside->start), "");
	else
		qd_yaml_add(&p->fresh, ", ");
}

/* All that are behind `kept`. */
static void remove_tail(struct qd_patch *p, const struct qd_outline_node *l,
			const struct qd_outline_node *kept)
{
	const struct qd_outline *o = p->o;
	const size_t end = o->nodes[l->last].end;
	const size_t comma = qd_outline_skip_comments(o, kept->end);
	if (memchr(o->text + kept->end, '#', qd_outline_skip_comments(o, end) - kept->end) == NULL) {
		qd_patch_replace(p, kept->end, end);
		return;
	}
	if (o->text[qd_outline_skip_comments(o, end)] != ',')
		qd_patch_replace(p, comma, comma + 1);
	for (uint32_t i = kept->next; i != 0; i = o->nodes[i].next)
		qd_patch_remove_entry(p, o->nodes[i].start, o->nodes[i].end);
}

static void change_in_brackets(struct qd_patch *p, const struct qd_outline_node *l, json_t *value,
			       const struct qd_style *style)
{
	const struct qd_outline *o = p->o;
	const struct qd_outline_node *kept = &o->nodes[l->first];
	size_t left = json_array_size(l->value), k = 0;
	for (uint32_t i = l->first; i != 0 && k < json_array_size(value); i = o->nodes[i].next, left--) {
		const struct qd_outline_node *n = &o->nodes[i];
		while (left < json_array_size(value) - k &&
		       json_equal(n->value, json_array_get(value, k)) == 0) {
			qd_render_value(&p->fresh, json_array_get(value, k++), style);
			add_comma(p, n, false);
		}
		const bool stays = json_equal(n->value, json_array_get(value, k)) != 0;
		if (!stays && left > json_array_size(value) - k) {
			qd_patch_remove_entry(p, n->start, n->end);
			continue;
		}
		if (!stays)
			qd_render_value(&p->fresh, json_array_get(value, k), style);
		qd_patch_replace(p, n->start, stays ? n->start : n->end);
		kept = n;
		k++;
	}
	if (kept->next != 0) {
		remove_tail(p, l, kept);
		return;
	}
	for (; k < json_array_size(value); k++) {
		add_comma(p, kept, memchr(o->text + kept->end, '#', l->end - kept->end) != NULL);
		qd_render_value(&p->fresh, json_array_get(value, k), style);
	}
	qd_patch_replace(p, kept->end, kept->end);
}

void qd_patch_entries(struct qd_patch *p, uint32_t list, json_t *value, const struct qd_style *style)
{
	const struct qd_outline_node *l = &p->o->nodes[list];
	if (l->flow)
		change_in_brackets(p, l, value, style);
	else
		change_lines(p, l, value, style);
}
