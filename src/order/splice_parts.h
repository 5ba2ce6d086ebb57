/* SPDX-License-Identifier: Apache-2.0 */
/* Declarations private to src/order/splice*.c. */
#ifndef QD_ORDER_SPLICE_PARTS_H
#define QD_ORDER_SPLICE_PARTS_H

#include "conf/yaml_load.h"
#include "order/render.h"
#include "order/splice.h"

/* Each takes an alias off the path, or an anchor out of what is replaced; a copy can bring the anchors within it back once. */
enum { QD_UNSHARES_MAX = QD_SPLICE_PATH_MAX + 4 * QD_YAML_ANCHORS_MAX };

/* The next text, made of the present one from front to back. */
struct qd_patch {
	const struct qd_outline *o;
	const struct qd_outline *source; /* `o`, if what is new may copy values of it; else NULL */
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
/* Between brackets or braces: with the comma behind it, and with its line where it is alone there. */
void qd_patch_remove_entry(struct qd_patch *p, size_t from, size_t to);
/* The blanks behind its colon, where the pair of this scalar stands and is quoted as qd_patch_add() would have it, but for key
 * `ignored`; else 0. */
size_t qd_splice_gap_if_added(const struct qd_outline *o, uint32_t node, const char *ignored);

/* splice_list.c; `value` is a list that is not empty, and so is `list` */
void qd_patch_entries(struct qd_patch *p, uint32_t list, json_t *value, const struct qd_style *style);

/* splice_alias.c; the meaning stays */
/* `apart` has a place for each node: true for aliases, and nodes that have one, that are to be on their own. */
bool qd_splice_unshare(struct qd_splice *s, const bool *apart);
bool qd_splice_reshare(struct qd_splice *s);
/* The node that it is marked as a copy of; 0: of none. */
uint32_t qd_splice_origin(const struct qd_outline *o, uint32_t node);

#endif
