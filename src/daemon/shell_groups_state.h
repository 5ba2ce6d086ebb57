/* SPDX-License-Identifier: Apache-2.0 */
/* State private to the files that implement shell_groups.h. */
#ifndef QD_DAEMON_SHELL_GROUPS_STATE_H
#define QD_DAEMON_SHELL_GROUPS_STATE_H

#include "daemon/definitions.h"
#include "daemon/failover_log.h"
#include "daemon/shell_groups.h"
#include "daemon/failover_timer.h"

/* What the runner last reported of a group, and what was last logged of it. */
struct qd_group_reported_state {
	uint32_t id;
	char name[QD_CONF_NAME_MAX]; /* also when the configuration has it no more */
	uint32_t culprit;
	uint8_t resources[QD_RESOURCES_MAX];
	enum qd_reason_code reason_code;
	uint32_t exposed;
	char reason[QD_GROUP_REASON_MAX];
	uint8_t node;
	uint8_t why;
	uint8_t is; /* on that node, according to the leader */
	bool seen;
	bool awaits_takeover; /* its standby probe was ordered for that */
	int64_t seen_ms;      /* since when; 0: since before this process began */
	uint8_t here;	      /* enum qd_group_is */
	int64_t here_ms;
	struct qd_timed_start start;
};

struct qd_shell_groups {
	struct qd_shell_groups_config config;
	struct qd_groups groups;
	struct qd_table *table;	   /* NULL: there are none */
	struct qd_table *pending;  /* a newer one that begins a maintenance, until it is agreed; or NULL */
	struct qd_table *unusable; /* of the configuration in force, which this node cannot apply; or NULL */
	struct qd_definitions earlier;
	struct qd_group_reported_state reported[QD_GROUPS_MAX]; /* of the slot with the same index */
	struct qd_history history;
	struct qd_failover_timer failover_timer;
	bool holdup_logged;
	struct qd_failover_log failover_log;
};

static inline bool qd_shell_groups_is_down(enum qd_group_is is)
{
	return is == QD_GROUP_IS_OFFLINE || is == QD_GROUP_IS_FAILED;
}

/* What this node itself knows of a group, without the reports of others. Returns the code of to->reason. */
enum qd_reason_code qd_shell_groups_show_one(const struct qd_shell_groups *g, struct qd_mono now, uint32_t id,
					     struct qd_control_group *to);

#endif
