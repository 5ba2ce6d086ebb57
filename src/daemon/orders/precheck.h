/* SPDX-License-Identifier: Apache-2.0 */
/* The check before a configuration change. Each member tests whether it could use the new configuration with its own
 * file, program and script, and stores the text. Without this, a member could store a configuration that it cannot
 * start with, or fail to store it. The leader asks the members in turn; this module implements both ends. Makes no
 * decisions about the cluster. Allocates when it is opened. */
#ifndef QD_DAEMON_ORDERS_PRECHECK_H
#define QD_DAEMON_ORDERS_PRECHECK_H

#include "daemon/orders/validator.h"
#include "daemon/peers/rpc.h"
#include "daemon/peers/shell_config.h"
#include "group/change.h"
#include "store/monitor.h"

/* Whether the change is compatible with what runs on this node, and with `leads` in the whole cluster. `old` is not set. */
typedef void qd_validate_change_fn(void *context, const struct qd_proposal *p, bool leads,
				   struct qd_control_reply *reply);

/* All borrowed for as long as it is open. */
struct qd_precheck_config {
	const struct qd_conf *conf; /* may change between calls */
	const struct qd_node *node;
	struct qd_rpc *rpc;
	struct qd_validator *validator;
	struct qd_store_monitor *store;
	struct qd_shell_config *texts;
	qd_validate_change_fn *validate_change;
	void *context;
};

struct qd_precheck;

/* NULL: no memory. The caller frees it. */
struct qd_precheck *qd_precheck_open(const struct qd_precheck_config *config);

/* The leader's end. The transfer serves the text. `newer`: a setting in it that released programs do not know; "": none.
 * `paused`: the nodes that are paused in it. */
void qd_precheck_begin(struct qd_precheck *p, const uint8_t digest[QD_DIGEST_BYTES], const char *newer,
		       uint64_t paused);
/* NULL: members are still being asked. Else whether all can use it, or which cannot and why. */
const struct qd_control_reply *qd_precheck_result(const struct qd_precheck *p);
/* Members that the last precheck left out, because they were not heard. */
uint64_t qd_precheck_unheard(const struct qd_precheck *p);
/* Which member could not be asked about the last change, and why; "": all could, or that was long ago. */
const char *qd_precheck_unasked(const struct qd_precheck *p, struct qd_mono now);

/* The member's end: every step of the loop. */
void qd_precheck_tick(struct qd_precheck *p, struct qd_mono now);

#endif
