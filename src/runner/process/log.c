/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/process/log.h"

#include "os/logger.h"

static struct qd_logger logger = {.program = "quorum-runner", .line_bytes = 1024, .text_bytes = 960};
static enum qd_trace_level least = QD_LEVEL_NOTICE;

void qd_log_set_level(enum qd_trace_level level)
{
	least = level;
}

void qd_log_line(enum qd_trace_level level, const char *format, ...)
{
	if (level < least)
		return;
	va_list args;
	va_start(args, format);
	qd_logger_format(&logger, qd_logger_priority(level), format, args);
	va_end(args);
}
