/* SPDX-License-Identifier: Apache-2.0 */
/* Connects the scheduler to the daemon: holds the scheduler and the configuration's group table, sends orders to the
 * runner and receives its reports. It exists whenever networks are configured; if no groups are configured, it only
 * tells other nodes that it knows none. */
#ifndef QD_DAEMON_SHELL_GROUPS_H
#define QD_DAEMON_SHELL_GROUPS_H

#include "control/groups.h"
#include "daemon/shell_runner.h"
#include "group/change.h"

typedef void qd_groups_log_fn(void *context, enum qd_trace_level level, const char *text);

struct qd_shell_groups;

struct qd_shell_groups_config {
	struct qd_node *node; /* after qd_node_init() */
	const struct qd_conf *conf;
	struct qd_runner_link *runner;
	qd_groups_log_fn *log_fn;
	void *context;
};

/* 0 or -QD_ERR_NOMEM. */
int qd_shell_groups_open(const struct qd_shell_groups_config *config, struct qd_shell_groups **out);
void qd_shell_groups_close(struct qd_shell_groups *g); /* takes NULL */

/* One of them is in maintenance on this node. */
bool qd_shell_groups_in_maintenance(const struct qd_shell_groups *g);

/* Of a node that leaves since then: says once which group holds it up, when its time is over. When to ask again. The node
 * stays, for its end would let the others start what still runs here. */
struct qd_mono qd_shell_groups_holdup(struct qd_shell_groups *g, struct qd_mono since, struct qd_mono now);

/* The groups that quorumd starts with; the table is taken over (malloc'ed). */
void qd_shell_groups_apply(struct qd_shell_groups *g, struct qd_table *table);
/* The same of a configuration that came into force since. One that begins a maintenance waits until it is agreed. */
void qd_shell_groups_offer(struct qd_shell_groups *g, struct qd_table *table);

/* The same of one that this node cannot use: changes are judged by it. NULL: it can use the one in force, or read none of it. */
void qd_shell_groups_unusable(struct qd_shell_groups *g, struct qd_table *table);

/* This node's word on a change, and with `leads` the leader's; `old` is filled in here. Its texts last until the next table. */
struct qd_objection qd_shell_groups_validate(const struct qd_shell_groups *g, struct qd_proposal p,
					     bool leads, struct qd_mono now);

/* A step of the node with its groups; what the runner is to do is done. `stale`: a newer configuration is in force. */
void qd_shell_groups_step(struct qd_shell_groups *g, bool stale, const struct qd_event *ev,
			  struct qd_actions *out);
struct qd_mono qd_shell_groups_deadline(const struct qd_shell_groups *g);

/* QD_RUNNER_GROUP. False: the core has nothing to hear of it. */
bool qd_shell_groups_reported(struct qd_shell_groups *g, const struct qd_runner_message *m,
			      struct qd_event *ev);

/* QD_RUNNER_FAILURE */
void qd_shell_groups_failed(struct qd_shell_groups *g, const struct qd_failure *failure);
void qd_shell_groups_checked(struct qd_shell_groups *g, const struct qd_runner_checks *checks);

/* What this node tells others when somebody looks there, as qd_report_write(), and what they told. */
size_t qd_shell_groups_report(const struct qd_shell_groups *g, uint8_t *to, size_t cap_bytes);
const struct qd_table *qd_shell_groups_table(const struct qd_shell_groups *g); /* NULL: there are none */
struct qd_history *qd_shell_groups_history(struct qd_shell_groups *g);

/* What clients may see: the bytes that are needed; with room for them, they are written. */
size_t qd_shell_groups_show(const struct qd_shell_groups *g, struct qd_mono now, void *to, size_t cap_bytes);

/* What the rules know; borrowed. */
const struct qd_groups *qd_shell_groups_core(const struct qd_shell_groups *g);
/* The node that the group belongs to, or runs on; 0: none. */
uint32_t qd_shell_groups_node(const struct qd_shell_groups *g, uint32_t id);

/* A person's order about a resource, for this node's runner: it fails, or its failures are forgotten. `resource` is
 * qd_group_id() of its name; 0 with a reset: all of the group. False: why[why_cap]. */
bool qd_shell_groups_resource(struct qd_shell_groups *g, uint32_t group, uint32_t resource, bool reset,
			      char *why, size_t why_cap);

/* The group has that resource: its index. */
bool qd_shell_groups_has(const struct qd_shell_groups *g, uint32_t group, uint32_t resource, uint32_t *at);

/* Id of the group of that name; 0: there is none. */
uint32_t qd_shell_groups_id(const struct qd_shell_groups *g, const char *name);

#endif
