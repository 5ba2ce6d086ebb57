/* SPDX-License-Identifier: Apache-2.0 */
#include "os/logger.h"

#include "base/assert.h"
#include "base/text.h"
#include "os/log_sink.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <time.h>

int qd_logger_priority(enum qd_trace_level level)
{
	static const int priorities[QD_LEVEL_COUNT] = {LOG_DEBUG, LOG_NOTICE, LOG_WARNING, LOG_ERR};
	return level < QD_LEVEL_COUNT ? priorities[level] : LOG_ERR;
}

static int compose(const struct qd_logger *l, int priority, const char *text, char *line)
{
	static const char *const words[] = {[LOG_ERR] = "error",
					    [LOG_WARNING] = "warning",
					    [LOG_NOTICE] = "notice",
					    [LOG_INFO] = "info",
					    [LOG_DEBUG] = "debug"};
	struct timespec t = {0};
	struct tm tm = {0};
	if (l->style == QD_LOGGER_TAGGED)
		return snprintf(line, l->line_bytes, "<%d>%s: %s\n", priority, l->program, text);
	if (getenv("JOURNAL_STREAM") != NULL) /* NOLINT(concurrency-mt-unsafe): nobody sets variables */
		return snprintf(line, l->line_bytes, "<%d>%s\n", priority, text);
	if (l->style == QD_LOGGER_PLAIN)
		return snprintf(line, l->line_bytes, "%s: %s\n", l->program, text);
	(void)clock_gettime(CLOCK_REALTIME, &t); /* for people: nothing is decided by it */
	(void)gmtime_r(&t.tv_sec, &tm);
	return snprintf(line, l->line_bytes, "%04d-%02d-%02dT%02d:%02d:%02d.%03ldZ %s %s: %s\n",
			tm.tm_year + 1900, tm.tm_mon + 1, tm.tm_mday, tm.tm_hour, tm.tm_min, tm.tm_sec,
			t.tv_nsec / 1000000, l->program, words[priority], text);
}

/* False: the line is dropped. */
static bool put(const struct qd_logger *l, int priority, const char *text)
{
	char line[PIPE_BUF];
	const int n = compose(l, priority, text, line);
	if (n <= 0)
		return false;
	const size_t len = (size_t)n < l->line_bytes ? (size_t)n : l->line_bytes - 1;
	line[len - 1] = '\n';
	if (l->style != QD_LOGGER_PLAIN)
		return qd_log_sink_write(line, len);
	(void)fwrite(line, 1, len, stderr); /* there is nobody else to tell */
	return true;
}

void qd_logger_write(struct qd_logger *l, int priority, const char *text)
{
	char clean[PIPE_BUF];
	qd_assert(l->text_bytes <= l->line_bytes && l->line_bytes <= PIPE_BUF);
	if (l->style == QD_LOGGER_TAGGED && l->dropped_count > 0) {
		(void)snprintf(clean, sizeof clean, "%ju lines were dropped", (uintmax_t)l->dropped_count);
		if (put(l, LOG_WARNING, clean))
			l->dropped_count = 0;
	}
	(void)qd_text_copy(text, strlen(text), clean, l->text_bytes); /* cut off is better than none */
	if (!put(l, priority, clean))
		l->dropped_count++;
}

void qd_logger_format(struct qd_logger *l, int priority, const char *format, va_list args)
{
	char text[PIPE_BUF];
	qd_assert(l->text_bytes <= sizeof text);
	(void)vsnprintf(text, l->text_bytes, format, args); /* cut off is better than none */
	qd_logger_write(l, priority, text);
}
