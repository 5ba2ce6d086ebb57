/* SPDX-License-Identifier: Apache-2.0 */
/* What an anchor shares is taken apart for a change, and put together when it is the same again. */
#include "conf/yaml_load.h"
#include "order/splice_parts.h"

#include <stdlib.h>
#include <string.h>

#define COPY "copy-of-"

enum { MARK_BYTES = 128 };

/* An anchor that is free, for a copy of `origin`. False: there are as many as a configuration may have, or the name is too long;
 * that copy stays one. */
static bool make_mark(const struct qd_outline *o, const struct qd_outline_node *origin, char to[MARK_BYTES])
{
	for (int n = 1; json_object_size(o->anchors) < QD_YAML_ANCHORS_MAX; n++) {
		if (snprintf(to, MARK_BYTES, COPY "%.*s-%d", (int)origin->anchor_len,
			     o->text + origin->anchor, n) >= MARK_BYTES)
			return false;
		if (json_object_get(o->anchors, to) == NULL)
			return true;
	}
	return false;
}

/* The node that it is marked as a copy of; NULL: of none. */
static const struct qd_outline_node *origin_of(const struct qd_outline *o, const struct qd_outline_node *n)
{
	const size_t skip = strlen(COPY);
	if (n->anchor_len <= skip || memcmp(o->text + n->anchor, COPY, skip) != 0)
		return NULL;
	const char *name = o->text + n->anchor + skip;
	const char *dash = memrchr(name, '-', n->anchor_len - skip);
	const json_t *number =
		dash != NULL ? json_object_getn(o->anchors, name, (size_t)(dash - name)) : NULL;
	return number != NULL ? &o->nodes[json_integer_value(number)] : NULL;
}

bool qd_splice_unshare(struct qd_splice *s, uint32_t node)
{
	const struct qd_outline *o = &s->outline;
	const bool is_alias = o->nodes[node].kind == QD_OUTLINE_ALIAS;
	const struct qd_outline_node *origin = &o->nodes[is_alias ? o->nodes[node].target : node];
	const struct qd_outline_node *alias = &o->nodes[is_alias ? node : origin->user];
	char mark[MARK_BYTES];
	const bool marked = make_mark(o, origin, mark);
	struct qd_patch p;
	if (!qd_patch_begin(&p, s))
		return false;
	if (marked)
		qd_yaml_add(&p.fresh, is_alias ? "&%s " : "&%s", mark);
	if (!is_alias) {
		qd_patch_replace(&p, origin->anchor - 1, origin->anchor + origin->anchor_len);
		qd_yaml_add(&p.fresh, "&%.*s ", (int)origin->anchor_len, o->text + origin->anchor);
	}
	qd_render_value(&p.fresh, origin->shape, &(struct qd_style){.aliases = o});
	qd_patch_replace(&p, alias->start, alias->end);
	return qd_patch_end(&p, s, o->nodes[QD_OUTLINE_ROOT].value);
}

/* An alias in its place loses no comment and no anchor. */
static bool is_bare(const struct qd_outline *o, const struct qd_outline_node *n)
{
	for (const struct qd_outline_node *inner = n + 1; inner < o->nodes + n->behind; inner++)
		if (inner->anchor_len > 0)
			return false;
	return !n->is_key && qd_outline_line_end(o, n->start) >= n->end;
}

/* Also in the order of their keys, which is that of groups and resources. */
static bool is_same(const json_t *a, const json_t *b)
{
	if (json_equal(a, b) == 0)
		return false;
	char *x = json_dumps(a, JSON_ENCODE_ANY), *y = json_dumps(b, JSON_ENCODE_ANY);
	const bool same = x != NULL && y != NULL && strcmp(x, y) == 0;
	free(x);
	free(y);
	return same;
}

/* The first of both gets the anchor, and the other one becomes its alias. */
static bool join(struct qd_splice *s, const struct qd_outline_node *copy,
		 const struct qd_outline_node *origin)
{
	const struct qd_outline *o = &s->outline;
	const struct qd_outline_node *second = copy < origin ? origin : copy;
	struct qd_patch p;
	if (!qd_patch_begin(&p, s))
		return false;
	if (copy < origin) {
		qd_yaml_add(&p.fresh, "%.*s", (int)origin->anchor_len, o->text + origin->anchor);
		qd_patch_replace(&p, copy->anchor, copy->anchor + copy->anchor_len);
	}
	qd_yaml_add(&p.fresh, "*%.*s", (int)origin->anchor_len, o->text + origin->anchor);
	qd_patch_replace(&p, second->start, second->end);
	return qd_patch_end(&p, s, o->nodes[QD_OUTLINE_ROOT].value);
}

bool qd_splice_reshare(struct qd_splice *s)
{
	const struct qd_outline *o = &s->outline;
	for (uint32_t i = QD_OUTLINE_ROOT; i < o->count; i++) {
		const struct qd_outline_node *copy = &o->nodes[i];
		const struct qd_outline_node *origin = copy->user == 0 ? origin_of(o, copy) : NULL;
		if (origin == NULL || !is_same(copy->value, origin->value) ||
		    !is_bare(o, copy < origin ? origin : copy))
			continue;
		if (!join(s, copy, origin))
			return false;
		i = QD_OUTLINE_ROOT; /* with one anchor less; what it is in may be bare now */
	}
	return true;
}
