/* SPDX-License-Identifier: Apache-2.0 */
/* All standby probe results of one node, in the form in which quorumd stores them, sends them ahead of a report, and
 * gives them to clients. Pure. */
#ifndef QD_CONTROL_STANDBYS_H
#define QD_CONTROL_STANDBYS_H

#include "control/standby.h"
#include "group/table.h"

enum {
	QD_STANDBY_TEXTS_MAX = 16, /* different reasons of one node; its log has all */
	QD_STANDBYS_BYTES_MAX = 18 + QD_GROUPS_MAX * 20 + QD_STANDBY_TEXTS_MAX * (2 + QD_STANDBY_TEXT_MAX),
};

struct qd_standby_entry {
	struct qd_standby is;
	uint32_t text; /* 1 and its index in `texts`; 0: none */
};

struct qd_standbys {
	uint64_t config; /* of the table that the node works with */
	uint32_t node;	 /* 0: it has said nothing */
	uint32_t count;
	uint32_t text_count;
	uint32_t unused; /* no byte between the members: they are compared as one */
	struct qd_standby_entry list[QD_GROUPS_MAX]; /* by the id of the group */
	char texts[QD_STANDBY_TEXTS_MAX][QD_STANDBY_TEXT_MAX];
};

/* What this node's runner has said. */
struct qd_standbys_own {
	uint32_t count;
	struct qd_standby_report list[QD_GROUPS_MAX]; /* by the id of the group */
};

/* In place of what was known of that group, which goes to *before. Groups that `table` has not are forgotten. */
void qd_standbys_note(struct qd_standbys_own *own, const struct qd_table *table,
		      const struct qd_standby_report *told, struct qd_standby_report *before);
/* Where there is no room for all reasons, those of QD_READINESS_NO go first. `config` and `node` are the caller's to set. */
void qd_standbys_gather(const struct qd_standbys_own *own, struct qd_standbys *to);

/* The node is banned for that group: whatever its probe has found, it promises no start. */
void qd_standbys_ban(struct qd_standbys *s, uint32_t index);

/* The length, never above QD_STANDBYS_BYTES_MAX. */
size_t qd_standbys_write(const struct qd_standbys *s, uint8_t to[QD_STANDBYS_BYTES_MAX]);
/* From the beginning of what `node` sent: the bytes that it took. 0: they begin with something else, and *to is empty. */
size_t qd_standbys_read(struct qd_standbys *to, uint32_t node, const uint8_t *data, size_t len_bytes);

/* Every number in it may be used, and every text ends. */
bool qd_standbys_check(const struct qd_standbys *s);

/* NULL: it says nothing of that group. */
const struct qd_standby_entry *qd_standbys_find(const struct qd_standbys *s, uint32_t group);

/* The one of that id in the group; NULL: it has none. */
const struct qd_table_resource *qd_standbys_resource(const struct qd_table *t, const struct qd_table_group *g,
						     uint32_t id);

#endif
