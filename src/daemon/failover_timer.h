/* SPDX-License-Identifier: Apache-2.0 */
/* The failover timer: measures each phase of a group's move to this node, and records why a group leaves a node
 * (control/start_record.h). It inspects the core after each step. Pure. */
#ifndef QD_DAEMON_FAILOVER_TIMER_H
#define QD_DAEMON_FAILOVER_TIMER_H

#include "control/history.h"

/* How this node has lost another one. Zeros: that has not happened. */
struct qd_absence {
	struct qd_mono heard_at;
	struct qd_mono missed_at;
	struct qd_mono quorum_at;
};

struct qd_failover_timer {
	struct qd_history *history;		      /* borrowed */
	uint64_t epoch;				      /* of the last view */
	struct qd_mono entered_at;		      /* that view */
	uint64_t members;			      /* of the last view */
	uint64_t present;			      /* those of them that are heard */
	uint64_t leaving;			      /* nodes that announce their shutdown */
	struct qd_absence absences[QD_NODES_MAX + 1]; /* by id */
};

/* Of one group; zeros at first. */
struct qd_timed_start {
	uint32_t node;	/* it belongs there */
	uint32_t from;	/* and belonged there before; 0: that says nothing of its next start */
	uint64_t token; /* the last one that named `node` */
	uint64_t from_token;
	bool lost;
	bool shut_down; /* `from` was about to when the group left it */
	struct qd_mono left_at;
	bool ordered;
	uint64_t run_token;   /* the last one that named this node */
	bool open;	      /* `start_record` is not complete */
	struct qd_mono begin; /* of it */
	struct qd_start_record start_record;
};

/* An instant by both clocks. */
struct qd_failover_timer_now {
	struct qd_mono mono;
	int64_t unix_ms;
};

/* After a step: first these two, then the next for each group. */
void qd_failover_timer_leaving(struct qd_failover_timer *timer, const struct qd_cluster *c);
void qd_failover_timer_nodes(struct qd_failover_timer *timer, const struct qd_links *links,
			     const struct qd_node_lease *lease, struct qd_mono now);
void qd_failover_timer_group(struct qd_failover_timer *timer, struct qd_timed_start *start,
			     const struct qd_groups *groups, const struct qd_group_slot *slot,
			     struct qd_failover_timer_now now);

/* What the runner says of one of its resources. */
void qd_failover_timer_resource(struct qd_failover_timer *timer, struct qd_timed_start *start,
				uint32_t resource, enum qd_resource_state state, struct qd_mono now);

/* Before the core's step: the runner has given the group up or evicts it, because that resource failed with this message. 0 and
 * "": unknown. */
void qd_failover_timer_failed(struct qd_failover_timer *timer, const struct qd_timed_start *start,
			      uint32_t resource, const char *message);

#endif
