/* SPDX-License-Identifier: Apache-2.0 */
/* The status of every group as this node knows it, for clients: one block of memory, passed whole in a sealed memfd. */
#ifndef QD_CONTROL_GROUPS_H
#define QD_CONTROL_GROUPS_H

#include "control/history.h"
#include "control/standbys.h"

enum {
	QD_GROUP_REASON_MAX = QD_HISTORY_REASON_MAX,
	QD_CONTROL_GROUPS_BYTES = 4 << 20, /* of the longest block */
};

/* One group, in the order of the table. */
struct qd_control_group {
	uint32_t id;
	uint32_t node;	       /* it belongs there; 0: nowhere */
	enum qd_group_is is;   /* there */
	enum qd_group_why why; /* nowhere, or why it goes */
	uint64_t token;	       /* of the decision */
	int64_t since_unix_ms; /* that it is so, for people only; 0: nobody here knows */
	enum qd_group_is here; /* on this node */
	uint32_t
		told_by; /* node that the resources, `culprit` and `reason` are about: where the group is or still stops, or this one */
	struct qd_span stop_took; /* the last time on this node, until it was harmless */
	struct qd_span held_for;  /* this node gave it up, and is not chosen for so long */
	uint32_t culprit;	  /* resource that `reason` is about; UINT32_MAX: none in particular */
	char reason[QD_GROUP_REASON_MAX];    /* what that node's runner said last of it; "": nothing */
	uint8_t resources[QD_RESOURCES_MAX]; /* enum qd_resource_state */
	uint32_t suspended;		     /* 1: on this node, until it has quorum again */
};

/* Then `table` and `failures`, each at the next multiple of 8, and right behind them the start records and the times of checks. The
 * standbys are the end, at a multiple of 8. */
struct qd_control_groups {
	uint32_t node_id;
	uint32_t leader; /* who decides; 0: nobody now */
	uint32_t count;
	uint32_t table_at;    /* offset of the struct qd_table */
	uint32_t failures_at; /* of the struct qd_failure of all nodes */
	uint32_t failure_count;
	uint32_t start_record_count;
	uint32_t check_count; /* by qd_checks_first() of the table */
	uint32_t standbys_at;
	uint32_t standby_count;		       /* nodes that have said which groups they could start */
	char trouble[2 * QD_GROUP_REASON_MAX]; /* a sentence, with the node; "": nothing */
	struct qd_control_group list[];
};

struct qd_control_group_codes {
	uint8_t reason;	    /* enum qd_reason_code */
	uint8_t next;	    /* as `to` and ... */
	uint8_t why_none;   /* ... `why` of struct qd_forecast */
	uint8_t hang_guard; /* enum qd_hang_guard, of its node */
	uint8_t is_unheard;
};

/* Right behind `list`, and as long as `table_at` leaves room. A quorumd of 0.3.0 has none, and its quorum-api skips it. */
struct qd_control_codes {
	uint8_t trouble; /* enum qd_trouble_code */
	struct qd_control_group_codes list[];
};

/* Where the codes begin in a block of so many groups, and the least `table_at` that leaves room for them. */
static inline size_t qd_control_codes_at(uint32_t count)
{
	return sizeof(struct qd_control_groups) + count * sizeof(struct qd_control_group);
}

static inline size_t qd_control_codes_end(uint32_t count)
{
	return (qd_control_codes_at(count) + sizeof(struct qd_control_codes) +
		count * sizeof(struct qd_control_group_codes) + 7) /
	       8 * 8;
}

/* The block that these bytes are, aligned to 8; NULL: not every offset, index and number in it may be used. */
const struct qd_control_groups *qd_control_groups_check(const void *bytes, size_t len_bytes);

static inline const struct qd_table *qd_control_groups_table(const struct qd_control_groups *g)
{
	return (const struct qd_table *)(const void *)((const char *)g + g->table_at);
}

static inline const struct qd_failure *qd_control_groups_failures(const struct qd_control_groups *g)
{
	return (const struct qd_failure *)(const void *)((const char *)g + g->failures_at);
}

static inline const struct qd_start_record *qd_control_groups_start_records(const struct qd_control_groups *g)
{
	return (const struct qd_start_record *)(const void *)(qd_control_groups_failures(g) +
							      g->failure_count);
}

static inline const struct qd_check_times *qd_control_groups_checks(const struct qd_control_groups *g)
{
	return (const struct qd_check_times *)(const void *)(qd_control_groups_start_records(g) +
							     g->start_record_count);
}

static inline const struct qd_standbys *qd_control_groups_standbys(const struct qd_control_groups *g)
{
	return (const struct qd_standbys *)(const void *)((const char *)g + g->standbys_at);
}

/* What `trouble` and the `reason` of a group say. */
enum qd_trouble_code qd_control_groups_trouble(const struct qd_control_groups *g);
enum qd_reason_code qd_control_group_reason(const struct qd_control_groups *g, uint32_t i);
/* Each one within its range. */
struct qd_control_group_codes qd_control_group_codes(const struct qd_control_groups *g, uint32_t i);

/* They say different things, not only how much time is left or checks took. Both may be NULL: there are no groups. */
bool qd_control_groups_differ(const struct qd_control_groups *a, const struct qd_control_groups *b);

/* Where a group is, as far as this node knows, and what it is there; 0: nowhere. */
uint32_t qd_control_group_node(const struct qd_control_groups *g, uint32_t i);
enum qd_group_is qd_control_group_state(const struct qd_control_groups *g, uint32_t i);

/* Its node is not heard, and no view has formed without it: its state is the last one known. */
static inline bool qd_control_group_is_unheard(const struct qd_control_groups *g, uint32_t i)
{
	return qd_control_group_codes(g, i).is_unheard != 0;
}

/* The same for people: one that runs without what a person has stopped of it is "partial online". */
enum qd_group_is qd_control_group_shown(const struct qd_control_groups *g, uint32_t i);

static inline const struct qd_table_group *qd_control_group_definition(const struct qd_control_groups *g,
								       uint32_t i)
{
	return &qd_table_groups(qd_control_groups_table(g))[i];
}

static inline const char *qd_control_group_name(const struct qd_control_groups *g, uint32_t i)
{
	return qd_table_text(qd_control_groups_table(g), qd_control_group_definition(g, i)->name);
}

#endif
