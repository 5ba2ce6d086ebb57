/* SPDX-License-Identifier: Apache-2.0 */
/* The part of a group's lifecycle state that another process needs to adopt the group. Failure counts restart at zero.
 * Pure. */
#ifndef QD_GROUP_LIFECYCLE_STATE_H
#define QD_GROUP_LIFECYCLE_STATE_H

#include "group/lifecycle.h"

struct qd_lifecycle_state {
	/* resources, a bit each; one that is neither online nor down was on its way */
	uint64_t online;
	uint64_t down;
	uint64_t stuck;
	uint64_t given_up;
	uint64_t held;	 /* suspended, or on its way there or back */
	uint64_t proved; /* those of them that are harmless */
	bool wanted;
	bool open;
	bool early;
	bool failed; /* the group is given up here */
	bool suspended;
	struct qd_mono suspended_until;
};

void qd_lifecycle_save(const struct qd_lifecycle *l, struct qd_lifecycle_state *out);
/* False: it is half suspended, so the next runner would kill it, and that ends by itself. */
bool qd_lifecycle_is_settled(const struct qd_lifecycle *l);
/* Instead of qd_lifecycle_init(). What is online stays so, and is checked at once. What was on its way is stopped, for nobody
 * learns how its agent ended, and started again if the group is wanted. */
void qd_lifecycle_restore(struct qd_lifecycle *l, const struct qd_resource_rule *rules, uint32_t count,
			  const struct qd_lifecycle_state *state, struct qd_ties ties, struct qd_mono now);

#endif
