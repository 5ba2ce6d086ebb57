/* SPDX-License-Identifier: Apache-2.0 */
#include "api/http/log.h"

#include "base/text.h"
#include "os/log_sink.h"

#include <limits.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

enum { TEXT_BYTES = PIPE_BUF - 32 }; /* the rest is for the line's beginning and end */

static uint64_t dropped_count;

static bool put(int priority, const char *text)
{
	char line[PIPE_BUF];
	const int len = snprintf(line, sizeof(line), "<%d>quorum-api: %s\n", priority, text);
	return len > 0 && (size_t)len < sizeof(line) && qd_log_sink_write(line, (size_t)len);
}

void qd_api_log(int priority, const char *format, ...)
{
	char text[TEXT_BYTES];
	char clean[TEXT_BYTES];
	va_list args;
	va_start(args, format);
	(void)vsnprintf(text, sizeof(text), format, args); /* cut off is better than none */
	va_end(args);
	(void)qd_text_copy(text, strlen(text), clean, sizeof(clean));
	(void)snprintf(text, sizeof(text), "%ju lines were dropped", (uintmax_t)dropped_count);
	if (dropped_count > 0 && put(LOG_WARNING, text))
		dropped_count = 0;
	dropped_count += !put(priority, clean);
}
