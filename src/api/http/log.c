/* SPDX-License-Identifier: Apache-2.0 */
#include "api/http/log.h"

#include "os/logger.h"

#include <limits.h>

static struct qd_logger logger = {
	.program = "quorum-api", .line_bytes = PIPE_BUF, .text_bytes = PIPE_BUF - 32};

void qd_api_log(int priority, const char *format, ...)
{
	va_list args;
	va_start(args, format);
	qd_logger_format(&logger, priority, format, args);
	va_end(args);
}
