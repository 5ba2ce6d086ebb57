/* SPDX-License-Identifier: Apache-2.0 */
/* Explains in words why the leader refused an order about a group. Makes no decisions: it reads the same state as the
 * scheduler's rules. */
#ifndef QD_DAEMON_ORDERS_MOVE_REFUSAL_H
#define QD_DAEMON_ORDERS_MOVE_REFUSAL_H

#include "conf/conf.h"
#include "group/groups.h"

struct qd_move_refusal {
	const struct qd_groups *groups; /* of the leader */
	const struct qd_table *table;	/* may be NULL */
	const struct qd_conf *conf;
	uint32_t group; /* its id */
	uint32_t to;	/* 0: any other node */
};

void qd_move_refusal_text(const struct qd_move_refusal *r, char *to, size_t cap_bytes);

#endif
