/* SPDX-License-Identifier: Apache-2.0 */
/* The check before a configuration change. Each member tests whether it could use the new configuration with its own
 * file, program and script, and stores the text. Without this, a member could store a configuration that it cannot
 * start with, or fail to store it. The leader asks the members in turn; this module implements both ends. Makes no
 * decisions about the cluster. Allocates when it is opened. */
#ifndef QD_DAEMON_ORDERS_PRECHECK_H
#define QD_DAEMON_ORDERS_PRECHECK_H

#include "core/node.h"
#include "net/transfer.h"
#include "control/control.h"
#include "daemon/orders/validator.h"
#include "group/change.h"
#include "store/monitor.h"

/* Whether the change may follow what runs: by this node's word, and with `leads` by the leader's. `old` is not set. */
typedef void qd_validate_change_fn(void *context, const struct qd_proposal *p, bool leads,
				   struct qd_control_reply *reply);

/* All borrowed for as long as it is open. */
struct qd_precheck_config {
	const struct qd_conf *conf; /* names and addresses; may change between calls */
	const struct qd_node *node;
	struct qd_transfer *transfer;
	struct qd_validator *validator;
	struct qd_store_monitor *store;
	qd_validate_change_fn *validate_change;
	void *context;
};

struct qd_precheck;

int qd_precheck_open(const struct qd_precheck_config *config,
		     struct qd_precheck **out); /* 0 or -QD_ERR_NOMEM */
void qd_precheck_close(struct qd_precheck *l);	/* takes NULL */

/* The leader's end. `newer`: a key of the new text that released programs do not know; "": none. The transfer serves the text.
 * _done(): false: not yet; else *reply says whether all can use it, or which cannot and why. */
void qd_precheck_begin(struct qd_precheck *l, const uint8_t digest[QD_DIGEST_BYTES], const char *newer);
/* Which member could not be asked about the last change, and why; "": all could, or that was long ago. */
const char *qd_precheck_unasked(const struct qd_precheck *l, struct qd_mono now);
bool qd_precheck_done(struct qd_precheck *l, struct qd_control_reply *reply);

/* The member's end: a question came. */
void qd_precheck_asked(struct qd_precheck *l, const struct qd_transfer_asked *asked);

/* Every turn. */
void qd_precheck_tick(struct qd_precheck *l, struct qd_mono now);

/* Members that the last qd_precheck_begin() has left out, because they were not heard. */
uint64_t qd_precheck_unheard(const struct qd_precheck *l);

#endif
