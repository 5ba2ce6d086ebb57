/* SPDX-License-Identifier: Apache-2.0 */
/* Private to src/order/splice*.c. */
#ifndef QD_ORDER_SPLICE_PARTS_H
#define QD_ORDER_SPLICE_PARTS_H

#include "order/render.h"
#include "order/splice.h"

/* The next text, made of the present one from front to back. */
struct qd_patch {
	const struct qd_outline *o;
	struct qd_yaml out;
	struct qd_yaml fresh; /* what is new, with line feeds: it goes out with the line breaks of the text */
	size_t at;	      /* the present text is done with up to here */
	bool cautious;	      /* what is new has one line, and comes first in its map */
};

/* splice.c */
bool qd_patch_begin(struct qd_patch *p, const struct qd_splice *s);
/* The bytes from `from` to `to` become p->fresh, which is empty afterwards. */
void qd_patch_replace(struct qd_patch *p, size_t from, size_t to);
/* Ends the patch. It becomes the text if it means `expected`. */
bool qd_patch_end(struct qd_patch *p, struct qd_splice *s, const json_t *expected);

/* splice_pairs.c; no anchor that is used is lost by them */
void qd_patch_add(struct qd_patch *p, uint32_t map, const char *key, json_t *value);
void qd_patch_change(struct qd_patch *p, uint32_t node, json_t *value);
void qd_patch_remove(struct qd_patch *p, uint32_t node);
/* A map in braces whose keys begin lines: there a scalar is added first, so that no other line gets a comma. */
bool qd_splice_adds_first(const struct qd_outline *o, uint32_t map);

/* splice_alias.c; the meaning stays */
/* Of an alias, or a node that has one. */
bool qd_splice_unshare(struct qd_splice *s, uint32_t node);
bool qd_splice_reshare(struct qd_splice *s);

#endif
