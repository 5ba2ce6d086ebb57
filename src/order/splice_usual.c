/* SPDX-License-Identifier: Apache-2.0 */
/* A key that need not be written: whether it was added or typed has to be read from the text alone. */
#include "order/splice_parts.h"

#include <string.h>

#define WAS "  # was "

/* From `node` on, through aliases; 0: there is none. *shared: there was one. */
static uint32_t look_up(const struct qd_outline *o, uint32_t node, const char *const *path, bool *shared)
{
	for (; *path != NULL && node != 0; path++) {
		const bool is_alias = o->nodes[node].kind == QD_OUTLINE_ALIAS;
		*shared = *shared || is_alias;
		node = qd_outline_find(o, is_alias ? o->nodes[node].target : node, *path);
	}
	return node;
}

/* 0: it is another's text. */
static uint32_t find_own(const struct qd_outline *o, const char *const *path)
{
	bool shared = false;
	const uint32_t node = look_up(o, QD_OUTLINE_ROOT, path, &shared);
	return shared ? 0 : node;
}

/* The bytes from `from` to `to` become both texts; the meaning stays. */
static bool rewrite(struct qd_splice *s, size_t from, size_t to, const char *first, const char *second)
{
	struct qd_patch p;
	if (!qd_patch_begin(&p, s))
		return false;
	qd_yaml_add(&p.fresh, "%s%s", first, second);
	qd_patch_replace(&p, from, to);
	return qd_patch_end(&p, s, s->outline.nodes[QD_OUTLINE_ROOT].value);
}

static bool set_text(struct qd_splice *s, const char *const *path, const char *text)
{
	json_t *value = json_string(text);
	const bool good = value != NULL && qd_splice_set(s, path, value);
	json_decref(value);
	return good;
}

static bool mark(struct qd_splice *s, const char *const *path, const char *usual, const char *ignored)
{
	const struct qd_outline *o = &s->outline;
	const uint32_t node = find_own(o, path);
	const struct qd_outline_node *n = &o->nodes[node];
	const size_t gap = qd_splice_gap_if_added(o, node, ignored);
	if (o->nodes[n->parent].flow)
		return gap == 0 || rewrite(s, n->start, n->start, " ", "");
	return gap != 1 || rewrite(s, n->end, n->end, WAS, usual);
}

static bool unmark(struct qd_splice *s, const char *const *path, const char *usual, const char *ignored)
{
	const struct qd_outline *o = &s->outline;
	const uint32_t node = find_own(o, path);
	const struct qd_outline_node *n = &o->nodes[node];
	const size_t end = qd_outline_line_end(o, n->end);
	if (o->nodes[n->parent].flow)
		return qd_splice_gap_if_added(o, node, ignored) < 2 ||
		       rewrite(s, n->start - 1, n->start, "", "");
	if (node == 0 || end - n->end != strlen(WAS) + strlen(usual) ||
	    memcmp(o->text + n->end, WAS, strlen(WAS)) != 0 ||
	    memcmp(o->text + n->end + strlen(WAS), usual, strlen(usual)) != 0)
		return true;
	return rewrite(s, n->end, end, "", "");
}

bool qd_splice_leave_usual(struct qd_splice *s, const char *const *path, const char *text, const char *usual,
			   const char *ignored)
{
	const bool typed = qd_splice_get(s, path) != NULL;
	return set_text(s, path, text) && (!typed || mark(s, path, usual, ignored));
}

static bool says(const struct qd_outline_node *n, const char *text)
{
	return json_is_string(n->value) && strcmp(json_string_value(n->value), text) == 0;
}

/* A copy has no marks. So a key counts as typed where the original, or another copy, of a map on its path has `usual` there. */
static bool is_typed_elsewhere(const struct qd_outline *o, const char *const *path, const char *usual)
{
	bool shared = false;
	for (uint32_t node = QD_OUTLINE_ROOT; *path != NULL && node != 0;
	     node = qd_outline_find(o, node, *path++)) {
		node = o->nodes[node].kind == QD_OUTLINE_ALIAS ? o->nodes[node].target : node;
		const uint32_t origin = qd_splice_origin(o, node) != 0 ? qd_splice_origin(o, node) : node;
		for (uint32_t i = QD_OUTLINE_ROOT; o->nodes[node].anchor_len > 0 && i < o->count; i++)
			if ((i == origin || qd_splice_origin(o, i) == origin) &&
			    says(&o->nodes[look_up(o, i, path, &shared)], usual))
				return true;
	}
	return false;
}

bool qd_splice_restore_usual(struct qd_splice *s, const char *const *path, const char *usual,
			     const char *ignored)
{
	const struct qd_outline *o = &s->outline;
	bool shared = false;
	if (qd_splice_gap_if_added(o, look_up(o, QD_OUTLINE_ROOT, path, &shared), ignored) == 1 &&
	    !is_typed_elsewhere(o, path, usual))
		return qd_splice_set(s, path, NULL);
	return set_text(s, path, usual) && unmark(s, path, usual, ignored);
}
