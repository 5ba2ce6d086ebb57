/* SPDX-License-Identifier: Apache-2.0 */
/* The runner's log: writes lines to standard error, with the level in journald's format. It never blocks, because the
 * lease's deadline cannot wait for a log: a line that cannot be written at once is dropped and counted. */
#ifndef QD_RUNNER_PROCESS_LOG_H
#define QD_RUNNER_PROCESS_LOG_H

#include "core/trace.h"

#include <stddef.h>
#include <stdint.h>

enum { QD_LOG_QUEUE_BYTES = 32 * 1024 }; /* a failure and a change of state of each of 256 groups */

/* Lines about groups that quorumd has not been sent yet. Each is its level in one byte, its text and a NUL. */
struct qd_log_queue {
	size_t first; /* offsets in `bytes` */
	size_t end;
	uint64_t dropped_count; /* since the queue was full; it takes no line until it is empty */
	char bytes[QD_LOG_QUEUE_BYTES];
};

/* Lines below `level` are not written. Default: QD_LEVEL_NOTICE. */
void qd_log_set_level(enum qd_trace_level level);

void qd_log_line(enum qd_trace_level level, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* As qd_log_line(), and the line is queued for quorumd's log, where it begins with "group" and the name. The format is
 * the whole line, such as "web is online" or "web: nginx: monitor: ...". */
void qd_log_group(enum qd_trace_level level, const char *group, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* The queue of qd_log_group() from now on, borrowed. Default: NULL, none. */
void qd_log_set_queue(struct qd_log_queue *queue);

/* The oldest line, or NULL; it is valid until the next call of this module. The last line before a gap is followed by
 * one that counts the dropped lines. */
const char *qd_log_queue_next(struct qd_log_queue *queue, enum qd_trace_level *level);
void qd_log_queue_remove(struct qd_log_queue *queue);

#endif
