/* SPDX-License-Identifier: Apache-2.0 */
/* The log of each daemon: one line on standard error, with control characters escaped (base/text.h) and a priority of
 * syslog(3). LOG_ERR: somebody must act; LOG_WARNING: somebody should know; LOG_NOTICE: a state changed. */
#ifndef QD_OS_LOGGER_H
#define QD_OS_LOGGER_H

#include "core/trace.h"

#include <stdarg.h>

/* The last two write "<5>text" when standard error is the journal. */
enum qd_logger_style {
	QD_LOGGER_TAGGED = 0, /* "<5>program: text"; a line of its own reports dropped lines */
	QD_LOGGER_DATED,      /* "2025-01-31T12:00:00.000Z program notice: text" */
	QD_LOGGER_PLAIN, /* "program: text"; the only one that waits for the reader, and that threads may share */
};

struct qd_logger {
	const char *program;
	enum qd_logger_style style;
	size_t line_bytes; /* a longer line is cut; at most PIPE_BUF, which a pipe takes whole or not at all */
	size_t text_bytes;	/* the same of its text; at most line_bytes */
	uint64_t dropped_count; /* lines that found no room and are not yet reported */
};

int qd_logger_priority(enum qd_trace_level level);

__attribute__((format(printf, 3, 0))) void qd_logger_format(struct qd_logger *l, int priority,
							    const char *format, va_list args);
void qd_logger_write(struct qd_logger *l, int priority, const char *text);

#endif
