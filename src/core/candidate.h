/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the candidate membership: the best set of nodes that all hear one another. The same bitmaps give the same
 * result on every node (docs/internals/membership.md section 3). Pure. */
#ifndef QD_CORE_CANDIDATE_H
#define QD_CORE_CANDIDATE_H

#include "codec/votes.h"

/* Which nodes each node reports hearing. A link counts only if both ends report it. */
struct qd_hearing {
	uint64_t usable;	      /* nodes that may be in a set at all; others count as absent */
	uint64_t hears[QD_NODES_MAX]; /* [id - 1], itself included or not */
};

enum {
	/* The limit of the whole search, in steps, so that it is the same on every machine. Deliberately hard graphs
	 * (t_candidate) take 107 steps with 16 nodes, 509 with 24, and 2809 with 32. The limit takes about 2 ms. */
	QD_CANDIDATE_STEPS = 20000,
};

struct qd_candidate_order {
	const struct qd_votes *votes; /* of nodes: the disk or witness is not counted */
	uint32_t leader;	      /* 0: none */
	uint32_t holder;	      /* of the tiebreaker; 0: none */
	uint64_t together;	      /* the members of the leader's view */
	uint64_t lossy;		      /* nodes whose own links lose packets */
};

/* The best set of usable nodes that contains `self`. The criteria, in order: most votes; contains the leader; contains
 * the holder; most members that are not lossy; most members; most of `together`, so that no member is dropped for a newcomer; the lowest id in which two
 * sets differ. {self} if no other node fits; 0 if self is not usable. The order is total, so all members of the best
 * set agree on it. The result is exact within QD_CANDIDATE_STEPS: for up to 26 nodes, or for 64 if at most 25 are
 * connected by missing links. Beyond that it is the best maximal set found, in an order that depends only on the
 * bitmaps. Nodes that all hear one another take no step. */
uint64_t qd_candidate(const struct qd_hearing *h, uint32_t self, const struct qd_candidate_order *order);

/* The same with the steps it took; for measuring. */
uint64_t qd_candidate_counted(const struct qd_hearing *h, uint32_t self,
			      const struct qd_candidate_order *order, uint32_t *steps_count);

#endif
