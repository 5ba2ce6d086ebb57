/* SPDX-License-Identifier: Apache-2.0 */
/* Declarations private to the files of an instance, and to its adoption. Pure. */
#ifndef QD_SUPERVISOR_INSTANCE_INTERNAL_H
#define QD_SUPERVISOR_INSTANCE_INTERNAL_H

#include "core/rules.h"
#include "supervisor/instance.h"

static inline uint64_t bit(uint32_t i)
{
	return UINT64_C(1) << i;
}

/* --- instance_definition.c */
/* The operation of a resource that this runner has done nothing for yet. */
void qd_instance_init_operation(struct qd_instance *instance, uint32_t i);
/* It may have ended with the last runner: what an operator has started is looked for all the same. */
bool qd_instance_has_left_maintenance(const struct qd_instance *instance);
/* After anything that its operations were asked or have answered, and so before a start is executed. */
void qd_instance_note_running(struct qd_instance *instance);

/* --- instance_report.c */
/* The newest reason stays until the next start. */
void qd_instance_explain(struct qd_instance *instance, enum qd_reason_code code, uint32_t culprit,
			 struct qd_mono now);
void qd_instance_clear_reason(struct qd_instance *instance, struct qd_mono now);
/* The lifecycle has taken an answer about resource `i`, which was `before` until then. */
void qd_instance_explain_answer(struct qd_instance *instance, uint32_t i, const struct qd_resource *before,
				struct qd_mono now);
/* The agent of resource `i` has exited. */
void qd_instance_explain_exit(struct qd_instance *instance, uint32_t i, struct qd_mono now);
/* Says what a start or stop waits for once it has taken a while, and again with its newest line. */
void qd_instance_explain_pending(struct qd_instance *instance, struct qd_mono now);
void qd_instance_explain_eviction(struct qd_instance *instance, struct qd_mono now);
/* Brings the report up to date. */
void qd_instance_update_report(struct qd_instance *instance, struct qd_mono now);
void qd_instance_update_access(struct qd_instance *instance, struct qd_mono now);

#endif
