/* SPDX-License-Identifier: Apache-2.0 */
#include "witness/log.h"

#include "os/logger.h"

static struct qd_logger logger = {
	.program = "quorum-witnessd", .style = QD_LOGGER_PLAIN, .line_bytes = 1024 + 32, .text_bytes = 1024};

void qd_log(enum qd_log_level level, const char *format, ...)
{
	va_list args;
	va_start(args, format);
	qd_logger_format(&logger, (int)level, format, args);
	va_end(args);
}
