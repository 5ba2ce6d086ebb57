/* SPDX-License-Identifier: Apache-2.0 */
/* What an anchor shares is taken apart for a change, and put together when it is the same again. */
#include "order/splice_parts.h"

#include <stdlib.h>
#include <string.h>

#define COPY "copy-of-"

enum { MARK_BYTES = 128 };

/* "&" and an anchor that is free, for a copy of `origin`; it is `taken` then. False: there are as many as a configuration may
 * have, or the name is too long; that copy stays one. */
static bool add_mark(struct qd_patch *p, const struct qd_outline_node *origin, json_t *taken)
{
	char mark[MARK_BYTES];
	for (int n = 1; json_object_size(taken) < QD_YAML_ANCHORS_MAX; n++) {
		if (snprintf(mark, sizeof(mark), COPY "%.*s-%d", (int)origin->anchor_len,
			     p->o->text + origin->anchor, n) >= MARK_BYTES)
			return false;
		if (json_object_get(taken, mark) != NULL)
			continue;
		if (json_object_set(taken, mark, json_null()) != 0)
			return false;
		qd_yaml_add(&p->fresh, "&%s", mark);
		return true;
	}
	return false;
}

uint32_t qd_splice_origin(const struct qd_outline *o, uint32_t node)
{
	const struct qd_outline_node *n = &o->nodes[node];
	const size_t skip = strlen(COPY);
	if (n->anchor_len <= skip || memcmp(o->text + n->anchor, COPY, skip) != 0)
		return 0;
	const char *name = o->text + n->anchor + skip;
	const char *dash = memrchr(name, '-', n->anchor_len - skip);
	return dash != NULL ? (uint32_t)json_integer_value(
				      json_object_getn(o->anchors, name, (size_t)(dash - name)))
			    : 0;
}

/* `homeless`: the anchors that have left their nodes, and go to the next alias that is not taken apart. */
static void take_apart(struct qd_patch *p, const bool *apart, bool *homeless, json_t *taken)
{
	const struct qd_outline *o = p->o;
	for (uint32_t i = QD_OUTLINE_ROOT; i < o->count; i++) {
		const struct qd_outline_node *n = &o->nodes[i], *origin = &o->nodes[n->target];
		if (n->kind != QD_OUTLINE_ALIAS && apart[i]) {
			homeless[i] = true;
			(void)add_mark(p, n, taken); /* else it has no anchor */
			qd_patch_replace(p, n->anchor - 1, n->anchor + n->anchor_len);
		}
		if (n->kind != QD_OUTLINE_ALIAS || !(apart[i] || homeless[n->target]))
			continue;
		if (!apart[i]) {
			homeless[n->target] = false;
			qd_yaml_add(&p->fresh, "&%.*s ", (int)origin->anchor_len, o->text + origin->anchor);
		} else if (add_mark(p, origin, taken)) {
			qd_yaml_add(&p->fresh, " ");
		}
		qd_render_value(&p->fresh, origin->shape,
				&(struct qd_style){.aliases = o, .source = o, .source_from = n->target});
		qd_patch_replace(p, n->start, n->end);
	}
}

bool qd_splice_unshare(struct qd_splice *s, const bool *apart)
{
	const struct qd_outline *o = &s->outline;
	bool *homeless = calloc(o->count, sizeof(*homeless));
	json_t *taken = json_copy(o->anchors);
	struct qd_patch p;
	const bool begun = homeless != NULL && taken != NULL && qd_patch_begin(&p, s);
	if (begun)
		take_apart(&p, apart, homeless, taken);
	free(homeless);
	json_decref(taken);
	return begun && qd_patch_end(&p, s, o->nodes[QD_OUTLINE_ROOT].value);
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

/* Of a node that is put together with others. */
struct join {
	uint32_t origin; /* whose anchor they all get */
	uint32_t first;	 /* of an origin: the one of them that is written out */
};

/* False: there are none. A copy of a copy waits for the next time. */
static bool find_joins(const struct qd_outline *o, struct join *joins)
{
	bool any = false;
	for (uint32_t i = QD_OUTLINE_ROOT; i < o->count; i++) {
		const uint32_t origin = o->nodes[i].user == 0 ? qd_splice_origin(o, i) : 0;
		struct join *all = &joins[origin];
		const bool leads = i < origin && all->first == 0;
		if (origin == 0 || joins[i].origin != 0 || (all->origin != 0 && all->origin != origin) ||
		    !is_same(o->nodes[i].value, o->nodes[origin].value) ||
		    !is_bare(o, &o->nodes[leads ? origin : i]))
			continue;
		if (all->first == 0)
			*all = (struct join){.origin = origin, .first = leads ? i : origin};
		joins[i].origin = origin;
		any = true;
	}
	return any;
}

/* The first of those that are the same gets the anchor, and the others become its aliases. */
static bool join(struct qd_splice *s, const struct join *joins)
{
	const struct qd_outline *o = &s->outline;
	struct qd_patch p;
	if (!qd_patch_begin(&p, s))
		return false;
	for (uint32_t i = QD_OUTLINE_ROOT; i < o->count; i++) {
		const struct qd_outline_node *n = &o->nodes[i], *origin = &o->nodes[joins[i].origin];
		const bool first = joins[joins[i].origin].first == i;
		if (joins[i].origin == 0)
			continue;
		qd_yaml_add(&p.fresh, "%s%.*s", first ? "" : "*", (int)origin->anchor_len,
			    o->text + origin->anchor);
		qd_patch_replace(&p, first ? n->anchor : n->start,
				 first ? n->anchor + n->anchor_len : n->end);
	}
	return qd_patch_end(&p, s, o->nodes[QD_OUTLINE_ROOT].value);
}

bool qd_splice_reshare(struct qd_splice *s)
{
	bool good = true;
	/* Each time with fewer anchors; what they were in may be bare then. */
	for (bool more = true; good && more;) {
		struct join *joins = calloc(s->outline.count, sizeof(*joins));
		more = joins != NULL && find_joins(&s->outline, joins);
		good = joins != NULL && (!more || join(s, joins));
		free(joins);
	}
	return good;
}
