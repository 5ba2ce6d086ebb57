/* SPDX-License-Identifier: Apache-2.0 */
/* The queue of messages that quorumd has not read yet. The state of groups is not queued here: see supervisor.h. */
#ifndef QD_RUNNER_OUTBOX_H
#define QD_RUNNER_OUTBOX_H

#include "control/runner_proto.h"
#include "runner/process/log.h"

enum { QD_OUTBOX_MAX = 32 }; /* notes may fill half of it, so that reports always find room */

struct qd_outbox {
	uint32_t count;
	struct qd_runner_message list[QD_OUTBOX_MAX];
};

/* A full queue drops its oldest note, or else this message. */
void qd_outbox_put(struct qd_outbox *o, const struct qd_runner_message *m);

/* Both also write the text to the runner's log. */
void qd_outbox_report(struct qd_outbox *o, enum qd_group_report report, uint64_t turn, const char *format,
		      ...) __attribute__((format(printf, 4, 5)));
void qd_outbox_note(struct qd_outbox *o, enum qd_trace_level level, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

void qd_outbox_remove(struct qd_outbox *o, uint32_t at);

/* Sends lines about groups to quorumd on `fd`, but only while few packets are unread there: so a report that follows
 * finds room, and does not wait behind a flood. Never blocks. False: some are left. */
bool qd_outbox_send_lines(struct qd_log_queue *lines, int fd);

#endif
