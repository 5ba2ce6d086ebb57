/* SPDX-License-Identifier: Apache-2.0 */
/* Maintains this node's audit log (control/audit.h): logs its entries, stores it in state_dir/orders, and synchronizes
 * it with other nodes. After a local order, and when a node is heard again, two nodes exchange the digests of their
 * logs, and each fetches a log that it does not have. Makes no decisions, and nothing waits for it. Allocates when it
 * is opened. */
#ifndef QD_DAEMON_ORDERS_AUDIT_SYNC_H
#define QD_DAEMON_ORDERS_AUDIT_SYNC_H

#include "control/audit.h"
#include "core/node.h"
#include "net/transfer.h"

#define QD_AUDIT_FILE "orders"

/* All borrowed for as long as it is open. */
struct qd_audit_sync_config {
	const struct qd_conf *conf; /* may change between calls */
	const struct qd_node *node;
	void (*log_fn)(void *context, enum qd_trace_level level, const char *text);
	void (*change_refused)(void *context); /* here, or on another node */
	void *context;
};

struct qd_audit_sync;

/* 0 or -QD_ERR_NOMEM. Without _attach() it only logs, and remembers. */
int qd_audit_sync_open(const struct qd_audit_sync_config *config, struct qd_audit_sync **out);
void qd_audit_sync_close(struct qd_audit_sync *a); /* after _detach(); takes NULL */

/* The node has its store and its networks: the file is read. 0 or -QD_ERR_NOMEM. */
int qd_audit_sync_attach(struct qd_audit_sync *a, struct qd_transfer *transfer);
void qd_audit_sync_detach(struct qd_audit_sync *a); /* takes NULL */

/* `record` and `audit` of struct qd_control_calls. */
void qd_audit_sync_record(struct qd_audit_sync *a, struct qd_audit_entry *e);
size_t qd_audit_sync_write(struct qd_audit_sync *a, void *to, size_t cap_bytes);

/* Node `from` has a log with the digest `theirs`. `own` becomes that of this node's. */
void qd_audit_sync_asked(struct qd_audit_sync *a, uint32_t from, const uint8_t theirs[QD_DIGEST_BYTES],
			 uint8_t own[QD_DIGEST_BYTES]);

/* Every turn while it is attached. */
void qd_audit_sync_tick(struct qd_audit_sync *a, struct qd_mono now);
struct qd_mono qd_audit_sync_deadline(const struct qd_audit_sync *a);

#endif
