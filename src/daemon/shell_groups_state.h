/* SPDX-License-Identifier: Apache-2.0 */
/* State private to the files that implement shell_groups.h. */
#ifndef QD_DAEMON_SHELL_GROUPS_STATE_H
#define QD_DAEMON_SHELL_GROUPS_STATE_H

#include "daemon/definitions.h"
#include "daemon/failover_log.h"
#include "daemon/shell_groups.h"
#include "daemon/failover_timer.h"

/* What the runner said of a group last, and what was said of it to people. */
struct qd_group_reported_state {
	uint32_t id;
	char name[QD_CONF_NAME_MAX]; /* also when the configuration has it no more */
	uint32_t culprit;
	uint8_t resources[QD_RESOURCES_MAX];
	char reason[QD_GROUP_REASON_MAX];
	uint8_t node;
	uint8_t why;
	uint8_t is; /* there, as the leader said it */
	bool seen;
	int64_t seen_ms; /* that it is so; 0: it was when this process began */
	uint8_t here;	 /* enum qd_group_is */
	int64_t here_ms;
	struct qd_timed_start lap;
};

struct qd_shell_groups {
	struct qd_shell_groups_config config;
	struct qd_groups groups;
	struct qd_table *table;	   /* NULL: there are none */
	struct qd_table *held;	   /* a newer one that begins a maintenance, until it is agreed; or NULL */
	struct qd_table *unusable; /* of the configuration in force, which this node cannot apply; or NULL */
	struct qd_definitions earlier;
	struct qd_group_reported_state reported[QD_GROUPS_MAX]; /* of the slot with the same index */
	struct qd_history history;
	struct qd_failover_timer failover_timer;
	bool said_holdup;
	struct qd_failover_log *failover_log;
};

#endif
