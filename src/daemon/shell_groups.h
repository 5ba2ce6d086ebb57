/* SPDX-License-Identifier: Apache-2.0 */
/* Connects the scheduler to the daemon: holds the scheduler and the configuration's group table, sends orders to the
 * runner and receives its reports. It exists whenever networks are configured; if no groups are configured, it only
 * tells other nodes that it knows none. */
#ifndef QD_DAEMON_SHELL_GROUPS_H
#define QD_DAEMON_SHELL_GROUPS_H

#include "control/groups.h"
#include "daemon/shell_runner.h"
#include "group/change.h"

struct qd_shell_groups;

struct qd_shell_groups_config {
	struct qd_node *node; /* after qd_node_init() */
	const struct qd_conf *conf;
	struct qd_runner_link *runner;
};

/* 0 or -QD_ERR_NOMEM. */
int qd_shell_groups_open(const struct qd_shell_groups_config *config, struct qd_shell_groups **out);
void qd_shell_groups_close(struct qd_shell_groups *g); /* takes NULL */

/* A group is in maintenance on this node. */
bool qd_shell_groups_in_maintenance(const struct qd_shell_groups *g);

/* During a shutdown that began at `since`: logs once which group delays it too long. Returns when to call it again.
 * The daemon stays, because its exit would let other nodes start what still runs here. */
struct qd_mono qd_shell_groups_holdup(struct qd_shell_groups *g, struct qd_mono since, struct qd_mono now);
/* qd_groups_restart_at(), which logs what it waits for. */
struct qd_mono qd_shell_groups_restart_at(const struct qd_shell_groups *g, struct qd_restart *restart);

/* The groups that quorumd starts with; the table is taken over (malloc'ed). */
void qd_shell_groups_apply(struct qd_shell_groups *g, struct qd_table *table);
/* The same for a later configuration. A table that begins a maintenance waits until it is agreed. */
void qd_shell_groups_offer(struct qd_shell_groups *g, struct qd_table *table);

/* The same for a configuration that this node cannot use: changes are validated against it. NULL: the one in force
 * is usable, or unreadable. */
void qd_shell_groups_unusable(struct qd_shell_groups *g, struct qd_table *table);

/* This node's objection to a change, and with `leads` the leader's. Fills in `old`. The texts are valid until the
 * next table. */
struct qd_objection qd_shell_groups_validate(const struct qd_shell_groups *g, struct qd_proposal p,
					     bool leads, struct qd_mono now);

/* A step of the core and the scheduler; sends the resulting orders to the runner. `stale`: a newer configuration is
 * in force. */
void qd_shell_groups_step(struct qd_shell_groups *g, bool stale, const struct qd_event *ev,
			  struct qd_actions *out);
struct qd_mono qd_shell_groups_deadline(const struct qd_shell_groups *g);

/* QD_RUNNER_GROUP. False: there is no event for the core. */
bool qd_shell_groups_reported(struct qd_shell_groups *g, const struct qd_runner_message *m,
			      struct qd_event *ev);

/* QD_RUNNER_FAILURE */
void qd_shell_groups_failed(struct qd_shell_groups *g, const struct qd_failure *failure);
void qd_shell_groups_checked(struct qd_shell_groups *g, const struct qd_runner_checks *checks);

/* This node's report for other nodes, as qd_report_write(). */
size_t qd_shell_groups_report(const struct qd_shell_groups *g, bool with_tail, uint8_t *to, size_t cap_bytes);
const struct qd_table *
qd_shell_groups_table(const struct qd_shell_groups *g); /* takes NULL; NULL: no groups */
struct qd_history *qd_shell_groups_history(struct qd_shell_groups *g);

/* What clients may see: the bytes that are needed; with room for them, they are written. */
size_t qd_shell_groups_show(const struct qd_shell_groups *g, struct qd_mono now, void *to, size_t cap_bytes);
/* Renews what both say of a node's death. It runs the scheduler once for each node, so it is not for every step. */
void qd_shell_groups_forecast(struct qd_shell_groups *g, struct qd_mono now, enum qd_hang_guard guard);

/* The scheduler's state; borrowed. */
const struct qd_groups *qd_shell_groups_core(const struct qd_shell_groups *g);
/* The node that the group belongs to, or runs on; 0: none. */
uint32_t qd_shell_groups_node(const struct qd_shell_groups *g, uint32_t id);

/* Passes an order about a resource to this node's runner: fail it, restart it, or clear its failures. False: why[why_cap]. */
bool qd_shell_groups_resource(struct qd_shell_groups *g, const struct qd_order *o, char *why, size_t why_cap);

/* The group has that resource: its index. */
bool qd_shell_groups_has(const struct qd_shell_groups *g, uint32_t group, uint32_t resource, uint32_t *at);

#endif
