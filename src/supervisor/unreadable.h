/* SPDX-License-Identifier: Apache-2.0 */
/* Groups whose agents cannot be read, because the system disk fails or hangs. Such a check says nothing about the service,
 * and a stop would only kill it. So the group is evicted if it can start elsewhere, and is otherwise left alone
 * (docs/internals/scheduler.md, rule 19). Pure. */
#ifndef QD_SUPERVISOR_UNREADABLE_H
#define QD_SUPERVISOR_UNREADABLE_H

#include "supervisor/instance.h"

/* Takes the result of the last call for resource `i`, before the lifecycle has it. `fault`: what else is known of its
 * cause. True: it was a check that is to be repeated. */
bool qd_unreadable_answer(struct qd_instance *instance, uint32_t i, struct qd_fault fault,
			  struct qd_mono now);

/* A resource that may run, and whose agent cannot be read; QD_RESOURCE_ANY: none. */
uint32_t qd_unreadable_resource(const struct qd_instance *instance);
/* Without its agents, only a reset makes the group harmless. */
bool qd_unreadable_needs_reset(const struct qd_instance *instance);
/* Another node would start it after an eviction. */
bool qd_unreadable_can_leave(const struct qd_instance *instance);
/* It has such a resource, and asks for that eviction. */
bool qd_unreadable_leaves(const struct qd_instance *instance, struct qd_mono now);

#endif
