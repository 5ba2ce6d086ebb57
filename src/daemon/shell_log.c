/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/shell_log.h"

#include "os/logger.h"

static struct qd_logger logger = {
	.program = "quorumd", .style = QD_LOGGER_DATED, .line_bytes = 640, .text_bytes = 640};
static enum qd_trace_level least = QD_LEVEL_NOTICE;

void qd_shell_log_level(enum qd_trace_level level)
{
	least = level;
}

uint64_t qd_shell_log_dropped(void)
{
	return logger.dropped_count;
}

void qd_shell_log(enum qd_trace_level level, const char *text)
{
	if (level >= least)
		qd_logger_write(&logger, qd_logger_priority(level), text);
}
