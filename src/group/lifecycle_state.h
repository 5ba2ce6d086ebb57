/* SPDX-License-Identifier: Apache-2.0 */
/* The part of a group's lifecycle state that another process needs to adopt the group. Failure counts restart at zero.
 * Pure. */
#ifndef QD_GROUP_LIFECYCLE_STATE_H
#define QD_GROUP_LIFECYCLE_STATE_H

#include "group/lifecycle.h"

struct qd_lifecycle_state {
	/* resources, a bit each; one that is neither online nor down was starting or stopping */
	uint64_t online;
	uint64_t down;
	uint64_t stuck;
	uint64_t given_up;
	uint64_t held;	 /* suspended, or being suspended or resumed */
	uint64_t proved; /* those of them that are harmless */
	bool wanted;
	bool open;
	bool early;
	bool failed; /* the group is given up here */
	bool suspended;
	struct qd_mono suspended_until;
};

void qd_lifecycle_save(const struct qd_lifecycle *l, struct qd_lifecycle_state *out);
/* False: the group is half suspended, so the next runner would kill it, and leave its addresses up until the end of its
 * stop. That state ends by itself. */
bool qd_lifecycle_is_settled(const struct qd_lifecycle *l);
/* Used instead of qd_lifecycle_init(). Online resources stay online, and are checked at once. Those that were starting
 * or stopping are stopped, because their agents' results are lost, and are restarted if the group is wanted. */
void qd_lifecycle_restore(struct qd_lifecycle *l, const struct qd_resource_rule *rules, uint32_t count,
			  const struct qd_lifecycle_state *state, struct qd_ties ties, struct qd_mono now);

#endif
