/* SPDX-License-Identifier: Apache-2.0 */
/* The addresses of the nodes before a change. A node that the change has cut off tries them in turn with the new ones, so
 * that it hears of the rollback. Membership does not depend on which addresses carry its packets. No I/O. */
#ifndef QD_DAEMON_PEERS_FORMER_ADDRESSES_H
#define QD_DAEMON_PEERS_FORMER_ADDRESSES_H

#include "conf/conf.h"

struct qd_addresses {
	uint64_t nodes;		      /* 0: there are none */
	uint32_t count[QD_NODES_MAX]; /* [id - 1] */
	struct qd_address of[QD_NODES_MAX][QD_LINKS_MAX];
};

/* All zeros at the start. */
struct qd_former_addresses {
	struct qd_addresses unused; /* the former ones, or with `in_use` those of the configuration */
	bool in_use;
	bool was_connected;	  /* at the last tick */
	struct qd_span detection; /* the longer of both sets of addresses, as far as they were tried */
	struct qd_mono since;	  /* `was_connected` or the addresses have changed */
};

/* Applies `fresh` to `running`, as qd_conf_apply_live(). Former addresses stay in use if it has the same new ones. */
void qd_former_addresses_apply(struct qd_former_addresses *f, struct qd_conf *running,
			       const struct qd_conf *fresh, struct qd_mono now);

/* What a node sees of the others. */
struct qd_reach {
	uint64_t heard;
	bool is_in_view;
	struct qd_span detection; /* how long a link takes to go down */
};

/* True: the addresses in `running` have changed. */
bool qd_former_addresses_tick(struct qd_former_addresses *f, struct qd_conf *running, struct qd_reach reach,
			      struct qd_mono now);

#endif
