/* SPDX-License-Identifier: Apache-2.0 */
/* The history of groups across all nodes, for diagnosis after an incident: since when a group has been in its state,
 * how it reached its node, and which resource failed where, how often and when last. Each node holds its own data, and
 * what other nodes sent in their reports when a client last asked. No decision depends on it. */
#ifndef QD_CONTROL_HISTORY_H
#define QD_CONTROL_HISTORY_H

#include "control/start_record.h"
#include "control/checks.h"
#include "control/codes.h"
#include "control/failure.h"
#include "group/forecast.h"

enum {
	QD_FAILURES_MAX = 512,	    /* of all nodes together: the oldest one makes room */
	QD_START_RECORDS_MAX = 256, /* likewise, of the group that has the most; removed groups first */
	QD_HISTORY_REASON_MAX = 256,
	QD_REPORT_BYTES_MAX = 1 << 19,
	QD_STARTS_BYTES_MAX = 22 + QD_START_RECORDS_MAX * QD_START_RECORD_BYTES_MAX,
};

/* A group on the node where it is not down, as that node said it. */
struct qd_group_remote {
	uint32_t id;   /* 0: free */
	uint32_t node; /* of who said it */
	enum qd_group_is is;
	int64_t since_unix_ms;
	uint32_t culprit; /* resource that `reason` is about, by its index; UINT32_MAX: none in particular */
	uint32_t
		count; /* of resources; as many as the configuration has, or the two nodes have different ones */
	uint8_t resources[QD_RESOURCES_MAX]; /* enum qd_resource_state */
	enum qd_reason_code reason_code;
	uint32_t exposed; /* as in struct qd_runner_group */
	char reason[QD_HISTORY_REASON_MAX];
};

struct qd_trouble {
	enum qd_trouble_code code;
	char text[QD_HISTORY_REASON_MAX];
};

/* The groups that are not down on a node, for its report. */
struct qd_report_groups {
	const struct qd_group_remote *list;
	uint32_t count;
	bool with_tail; /* the client has asked for it; one of an earlier release would drop the report */
};

/* What keeps a node that hangs from going on with its groups. */
enum qd_hang_guard {
	QD_HANG_GUARD_UNKNOWN = 0,
	QD_HANG_GUARD_NOTHING,
	QD_HANG_GUARD_WATCHDOG,
	QD_HANG_GUARD_COUNT,
};

struct qd_forecasts {
	uint32_t leader; /* that has made them */
	uint32_t count;
	struct qd_forecast list[QD_GROUPS_MAX];
};

struct qd_history {
	uint32_t failure_count;
	struct qd_failure failures[QD_FAILURES_MAX];
	struct qd_group_remote groups[QD_GROUPS_MAX];
	uint32_t start_record_count;
	struct qd_start_record start_records[QD_START_RECORDS_MAX]; /* oldest first */
	uint64_t start_record_changes;				    /* of those that this quorumd measures */
	/* The last one of each group that this node has heard of. */
	struct qd_departure departures[QD_GROUPS_MAX];
	uint64_t to_ask; /* nodes that may know the reason of a start record here, and were not asked yet */
	uint64_t displaced; /* nodes whose word on a group was replaced by that of another node */
	struct qd_trouble trouble[QD_NODES_MAX + 1]; /* by node */
	uint8_t hang_guards[QD_NODES_MAX + 1];	     /* enum qd_hang_guard, by node */
	bool lacks_tiebreaker[QD_NODES_MAX + 1];     /* the disk or witness does not answer that node */
	struct qd_forecasts forecasts;
	const struct qd_table *table;			      /* borrowed; NULL: none yet */
	uint64_t config;				      /* of the table */
	struct qd_check_times checks[QD_TABLE_RESOURCES_MAX]; /* by qd_checks_first() of that */
};

/* The table is another one now: the times of checks are told anew. */
void qd_history_configure(struct qd_history *h, uint64_t config);

/* In place of what was known of that resource on that node. An empty one is forgotten. */
void qd_history_note(struct qd_history *h, const struct qd_failure *f);
/* Of one resource on every node; 0: of the whole group. */
void qd_history_forget(struct qd_history *h, uint32_t group, uint32_t resource);
/* A new one, or more of one that is known. They outlive the quorumd that has told them. */
void qd_history_arrived(struct qd_history *h, const struct qd_start_record *a);
/* It is passed on in reports, and is the reason of the start record here that follows it, now or later. */
void qd_history_departed(struct qd_history *h, const struct qd_departure *d);
/* A round of questions has ended. */
void qd_history_asked(struct qd_history *h);
/* The same of a group on another node. */
void qd_history_remote(struct qd_history *h, const struct qd_group_remote *g);
/* NULL: that node has said nothing of it. */
const struct qd_group_remote *qd_history_find(const struct qd_history *h, uint32_t group, uint32_t node);

/* A report of `node`: its failures, start records, times of checks and trouble out of `h`, all departures, and `groups`. The length; 0: cap_bytes is too
 * small, QD_REPORT_BYTES_MAX never is. */
size_t qd_report_write(const struct qd_history *h, uint32_t node, struct qd_report_groups groups, uint8_t *to,
		       size_t cap_bytes);
/* What another node reports, in place of all that it said before. False: it is none, and nothing changes. */
bool qd_report_read(struct qd_history *h, uint32_t node, const uint8_t *data, size_t len_bytes);

/* The start records of `node` as state_dir/starts has them (docs/internals/formats/state-store.md), in the form of a
 * report's. The length. */
size_t qd_starts_write(const struct qd_history *h, uint32_t node, uint8_t to[QD_STARTS_BYTES_MAX]);
/* In place of all start records. False: damaged, or of another format or node, and nothing changes. */
bool qd_starts_read(struct qd_history *h, uint32_t node, const uint8_t *data, size_t len_bytes);

#endif
