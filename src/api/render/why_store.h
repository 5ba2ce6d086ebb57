/* SPDX-License-Identifier: Apache-2.0 */
/* Explains the health of the nodes' state stores, as reported to this node, and its consequences. Part of
 * api/render/why.h. */
#ifndef QD_API_RENDER_WHY_STORE_H
#define QD_API_RENDER_WHY_STORE_H

#include "control/control.h"
#include "core/store_health.h"

/* QD_STORE_OK also where nothing is known: of a node that is not heard, or has an older program. */
enum qd_store_health qd_why_store_health(const struct qd_control_snapshot *s, uint32_t id);
const char *qd_why_store_name(enum qd_store_health health);

/* The nodes with that health. */
uint64_t qd_why_stores(const struct qd_control_snapshot *s, enum qd_store_health health);

/* What it means that `nodes` have that health, which is not QD_STORE_OK. Of this node alone with the reason. */
void qd_why_store_text(const struct qd_control_snapshot *s, uint64_t nodes, enum qd_store_health health,
		       char *to, size_t cap_bytes);

/* The witness has a vote, and could not give it to a new view: the sentence. NULL: nothing like that is known. */
const char *qd_why_witness_store(const struct qd_control_snapshot *s);

#endif
