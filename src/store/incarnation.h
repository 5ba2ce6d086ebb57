/* SPDX-License-Identifier: Apache-2.0 */
/* Stores the node's incarnation in state_dir: two copies with a checksum, bound to the machine and the node id. An
 * incarnation that was returned or written is never issued again. Blocks on file I/O. */
#ifndef QD_STORE_INCARNATION_H
#define QD_STORE_INCARNATION_H

#include "codec/qdisk.h"

#include <stddef.h>
#include <stdint.h>

enum {
	QD_STORE_DIR_MAX = 256,
	QD_STORE_WHY_MAX = 1024,
};

struct qd_store {
	char dir[QD_STORE_DIR_MAX];
	uint32_t node_id;
	uint8_t machine_id[QD_QDISK_ID_BYTES];
	uint64_t least; /* nothing below it is written: the witness knows this node by it */
};

/* Take the next incarnation: larger than any in the store, durable before it is returned. A store without copies, and one
 * that may be an old copy (`doubtful`), begins with the present microsecond, so that a node whose disk was replaced or
 * restored is not below what it was; disk and witness tell when that is not enough.
 * 0; -QD_ERR_REFUSED: the store belongs to another machine or node, or both copies are damaged; -QD_ERR_IO. Then
 * why[QD_STORE_WHY_MAX] says what to do. */
int qd_store_open(struct qd_store *s, bool doubtful, uint64_t *incarnation, char *why);

/* Put `text` into the file `name` of `dir`, whole or not at all, durably. 0 or -QD_ERR_IO and why[QD_STORE_WHY_MAX]. */
int qd_store_put(const char *dir, const char *name, const char *text, size_t len_bytes, char *why);

/* Make `incarnation`, or s->least if that is higher, durable in both copies (QD_ACTION_STORE). 0 or -QD_ERR_IO and why. */
int qd_store_write(const struct qd_store *s, uint64_t incarnation, char *why);

#endif
