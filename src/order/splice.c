/* SPDX-License-Identifier: Apache-2.0 */
#include "base/assert.h"
#include "conf/cluster_conf.h"
#include "order/splice_parts.h"

#include <stdlib.h>
#include <string.h>

/* ------------------------------------------------ patches */

bool qd_patch_begin(struct qd_patch *p, const struct qd_splice *s)
{
	const size_t cap = QD_CLUSTER_CONF_BYTES_MAX + 1;
	char *room = malloc(2 * cap);
	*p = (struct qd_patch){.o = &s->outline};
	if (room == NULL)
		return false;
	p->out = (struct qd_yaml){.to = room, .cap_bytes = cap};
	p->fresh = (struct qd_yaml){.to = room + cap, .cap_bytes = cap};
	return true;
}

/* As the line of `at` ends, or the one above where that is the last. */
static const char *line_break_at(const struct qd_outline *o, size_t at)
{
	size_t end = qd_outline_line_end(o, at);
	if (end == o->len_bytes && qd_outline_line_start(o, end) > 0)
		end = qd_outline_line_end(o, qd_outline_line_start(o, end) - 1);
	if (end == o->len_bytes)
		return "\n";
	if (o->text[end] == '\r')
		return qd_outline_break(o, end) == 2 ? "\r\n" : "\r";
	return end > 0 && o->text[end - 1] == '\r' ? "\r\n" : "\n";
}

void qd_patch_replace(struct qd_patch *p, size_t from, size_t to)
{
	const struct qd_outline *o = p->o;
	const char *line_break = memchr(p->fresh.to, '\n', p->fresh.at) != NULL ? line_break_at(o, from) : "";
	qd_assert(p->at <= from && from <= to && to <= o->len_bytes);
	qd_yaml_add(&p->out, "%.*s", (int)(from - p->at), o->text + p->at);
	for (size_t at = 0; at < p->fresh.at;) {
		const char *end = memchr(p->fresh.to + at, '\n', p->fresh.at - at);
		const size_t len = end != NULL ? (size_t)(end - p->fresh.to) - at : p->fresh.at - at;
		qd_yaml_add(&p->out, "%.*s%s", (int)len, p->fresh.to + at, end != NULL ? line_break : "");
		at += len + 1;
	}
	p->fresh.at = 0;
	p->at = to;
}

bool qd_patch_end(struct qd_patch *p, struct qd_splice *s, const json_t *expected)
{
	struct qd_splice next = {0};
	qd_patch_replace(p, p->o->len_bytes, p->o->len_bytes);
	s->too_long = p->out.full || p->fresh.full;
	const bool good = !s->too_long && qd_splice_open(&next, p->out.to, p->out.at) &&
			  json_equal(next.outline.nodes[QD_OUTLINE_ROOT].value, expected) != 0;
	free(p->out.to);
	if (!good) {
		qd_splice_close(&next);
		return false;
	}
	qd_splice_close(s);
	*s = next;
	return true;
}

/* ------------------------------------------------ reading */

bool qd_splice_open(struct qd_splice *s, const char *text, size_t len_bytes)
{
	struct qd_outline outline = {0};
	char *copy = calloc(1, len_bytes + 1);
	const bool good = copy != NULL && qd_outline_read(&outline, memcpy(copy, text, len_bytes), len_bytes);
	*s = (struct qd_splice){.text = copy, .outline = outline};
	return good;
}

void qd_splice_close(struct qd_splice *s)
{
	qd_outline_free(&s->outline);
	free(s->text);
	s->text = NULL;
}

static size_t length_of(const char *const *path)
{
	size_t len = 0;
	while (path[len] != NULL)
		len++;
	qd_assert(len > 0 && len <= QD_SPLICE_PATH_MAX);
	return len;
}

static json_t *value_at(const struct qd_splice *s, const char *const *path, size_t len)
{
	json_t *value = s->outline.nodes[QD_OUTLINE_ROOT].value;
	for (size_t i = 0; i < len; i++)
		value = json_object_get(value, path[i]);
	return value;
}

json_t *qd_splice_get(const struct qd_splice *s, const char *const *path)
{
	json_t *value = value_at(s, path, length_of(path));
	return json_is_object(value) && json_object_size(value) == 0 ? NULL : value;
}

/* ------------------------------------------------ changing */

/* As it is read back: numbers and switches are strings. NULL: it cannot be written. */
static json_t *as_read(struct qd_splice *s, json_t *value)
{
	struct qd_patch p;
	struct qd_outline o = {0};
	json_t *read = NULL;
	if (!qd_patch_begin(&p, s))
		return NULL;
	qd_render_value(&p.fresh, value, &(struct qd_style){.json = true});
	s->too_long = p.fresh.full;
	if (!p.fresh.full && qd_outline_read(&o, p.fresh.to, p.fresh.at))
		read = json_incref(o.nodes[QD_OUTLINE_ROOT].value);
	qd_outline_free(&o);
	free(p.out.to);
	return read;
}

/* What would stand at the first `from` keys of the path afterwards. NULL: out of memory, or something on the way is no map. */
static json_t *changed(const struct qd_splice *s, const char *const *path, size_t from, size_t len,
		       json_t *value)
{
	json_t *child = json_incref(value);
	for (size_t i = len; i-- > from;) {
		json_t *old = value_at(s, path, i);
		json_t *map = old != NULL ? json_copy(old) : json_object();
		if ((child != NULL ? json_object_set_new(map, path[i], child)
				   : json_object_del(map, path[i])) != 0) {
			json_decref(map);
			return NULL;
		}
		child = map;
	}
	return child;
}

/* The node of the longest part of the path that there is; *found: how many keys that has. It ends early at what is shared. */
static uint32_t follow(const struct qd_outline *o, const char *const *path, size_t len, size_t *found)
{
	uint32_t node = QD_OUTLINE_ROOT;
	for (*found = 0; *found < len && o->nodes[node].user == 0; ++*found) {
		const uint32_t child = qd_outline_find(o, node, path[*found]);
		if (child == 0)
			break;
		node = child;
	}
	return node;
}

/* The first node through which the change would reach others; 0: there is none. */
static uint32_t find_shared(const struct qd_outline *o, const char *const *path, size_t len, bool removes)
{
	size_t found = 0;
	const uint32_t node = follow(o, path, len, &found);
	const struct qd_outline_node *n = &o->nodes[node];
	if (n->user != 0 || (n->kind == QD_OUTLINE_ALIAS && !(removes && found == len)))
		return node;
	for (uint32_t i = removes ? n->previous : node; found == len && i < n->behind; i++)
		if (o->nodes[i].user != 0)
			return i;
	return 0;
}

static bool patch(struct qd_splice *s, const char *const *path, size_t len, json_t *value,
		  const json_t *expected)
{
	size_t found = 0;
	const uint32_t node = follow(&s->outline, path, len, &found);
	json_t *added = found < len ? changed(s, path, found + 1, len, value) : NULL;
	bool good = false;
	/* A block of lines would take in the comments or empty lines behind it, or lacks the text's last line break. */
	for (int cautious = 0; cautious < 2 && !good && (found == len || added != NULL); cautious++) {
		struct qd_patch p;
		if (!qd_patch_begin(&p, s))
			break;
		p.cautious = cautious != 0;
		if (found < len && qd_outline_inherits(&s->outline, node, path[found]))
			p.source = &s->outline;
		if (found < len)
			qd_patch_add(&p, node, path[found], added);
		else if (value != NULL)
			qd_patch_change(&p, node, value);
		else
			qd_patch_remove(&p, node);
		good = qd_patch_end(&p, s, expected);
	}
	json_decref(added);
	return good;
}

/* A key that a merge key brings has no line to remove, so {} overrides it. */
static bool patch_removal(struct qd_splice *s, const char *const *path, size_t len, const json_t *expected)
{
	size_t found = 0;
	const uint32_t map = follow(&s->outline, path, len - 1, &found);
	if (found < len - 1 || !qd_outline_inherits(&s->outline, map, path[len - 1]))
		return patch(s, path, len, NULL, expected);
	json_t *unset = json_object();
	const bool good = unset != NULL && patch(s, path, len, unset, expected);
	json_decref(unset);
	return good;
}

static bool set(struct qd_splice *s, const char *const *path, size_t len, json_t *value)
{
	json_t *expected = changed(s, path, 0, len, value);
	bool good = expected != NULL;
	for (int i = 0; good; i++) {
		const uint32_t shared = find_shared(&s->outline, path, len, value == NULL);
		if (shared == 0)
			break;
		bool *apart = calloc(s->outline.count, sizeof(*apart));
		if (apart != NULL)
			apart[shared] = true;
		good = apart != NULL && i < QD_UNSHARES_MAX && qd_splice_unshare(s, apart);
		free(apart);
	}
	good = good &&
	       (value != NULL ? patch(s, path, len, value, expected)
			      : patch_removal(s, path, len, expected)) &&
	       qd_splice_reshare(s);
	json_decref(expected);
	return good;
}

bool qd_splice_set(struct qd_splice *s, const char *const *path, json_t *value)
{
	size_t len = length_of(path);
	const json_t *old = value_at(s, path, len);
	if (value == NULL) {
		while (old != NULL && len > 1 && json_object_size(value_at(s, path, len - 1)) == 1)
			len--;
		return old == NULL || set(s, path, len, NULL);
	}
	json_t *read = as_read(s, value);
	const bool good = read != NULL && (json_equal(old, read) != 0 || set(s, path, len, read));
	json_decref(read);
	return good;
}
