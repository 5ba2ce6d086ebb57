/* SPDX-License-Identifier: Apache-2.0 */
/* The failover log: stores this node's records of group starts in state_dir/starts
 * (docs/internals/formats/state-store.md), so that `quorumctl history` survives a restart of quorumd.
 * store/file_writer.h writes the file. */
#ifndef QD_DAEMON_FAILOVER_LOG_H
#define QD_DAEMON_FAILOVER_LOG_H

#include "control/history.h"

#define QD_FAILOVER_LOG_FILE "starts"

struct qd_failover_log;

struct qd_failover_log_config {
	const char *state_dir; /* copied */
	uint32_t node_id;
	struct qd_history *history; /* borrowed until qd_failover_log_close() */
	void (*log_fn)(void *context, enum qd_trace_level level, const char *text);
	void *context;
};

/* Reads the file into the history, and blocks for that as files do: for the start. One that cannot be used is said, and replaced
 * at the next start record. 0 or -QD_ERR_NOMEM. */
int qd_failover_log_open(const struct qd_failover_log_config *config, struct qd_failover_log **out);

/* As often as one likes; never blocks. What has changed is written at the first call that is a second later. */
void qd_failover_log_tick(struct qd_failover_log *d, struct qd_mono now);

/* Writes what is left. A thread that hangs in the disk is left behind after a second, with its memory. Takes NULL. */
void qd_failover_log_close(struct qd_failover_log *d);

#endif
