/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/process/log.h"

#include "base/assert.h"
#include "os/logger.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { TEXT_BYTES = 960 };

static struct qd_logger logger = {.program = "quorum-runner", .line_bytes = 1024, .text_bytes = TEXT_BYTES};
static enum qd_trace_level least = QD_LEVEL_NOTICE;
static struct qd_log_queue *group_lines;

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

static void append(struct qd_log_queue *queue, enum qd_trace_level level, const char *text)
{
	const size_t text_bytes = strlen(text) + 1;
	if (queue->dropped_count > 0 || queue->end - queue->first + 1 + text_bytes > sizeof queue->bytes) {
		queue->dropped_count++;
		return;
	}
	if (queue->end + 1 + text_bytes > sizeof queue->bytes) {
		memmove(queue->bytes, queue->bytes + queue->first, queue->end - queue->first);
		queue->end -= queue->first;
		queue->first = 0;
	}
	queue->bytes[queue->end] = (char)level;
	memcpy(queue->bytes + queue->end + 1, text, text_bytes);
	queue->end += 1 + text_bytes;
}

void qd_log_group(enum qd_trace_level level, const char *group, const char *format, ...)
{
	char text[TEXT_BYTES];
	char line[QD_TRACE_TEXT_MAX];
	va_list args;
	va_start(args, format);
	(void)vsnprintf(text, sizeof text, format, args); /* cut off is better than none */
	va_end(args);
	qd_log_line(level, "%s", text);
	if (group_lines == NULL || (level == QD_LEVEL_DEBUG && level < least))
		return;
	const size_t len = strlen(group);
	const bool named = strncmp(text, group, len) == 0 && (text[len] == ':' || text[len] == ' ');
	if (snprintf(line, sizeof line, "group %s%s%s", named ? "" : group, named ? "" : ": ", text) > 0)
		append(group_lines, level, line);
}

void qd_log_set_queue(struct qd_log_queue *queue)
{
	group_lines = queue;
}

const char *qd_log_queue_next(struct qd_log_queue *queue, enum qd_trace_level *level)
{
	if (queue->first == queue->end && queue->dropped_count > 0) {
		char line[QD_TRACE_TEXT_MAX];
		(void)snprintf(line, sizeof line,
			       "%" PRIu64 " lines about groups came too fast for this log: see the journal",
			       queue->dropped_count);
		queue->dropped_count = 0;
		append(queue, QD_LEVEL_WARNING, line);
	}
	if (queue->first == queue->end)
		return NULL;
	*level = (enum qd_trace_level)queue->bytes[queue->first];
	return queue->bytes + queue->first + 1;
}

void qd_log_queue_remove(struct qd_log_queue *queue)
{
	qd_assert(queue->first < queue->end);
	queue->first += 1 + strlen(queue->bytes + queue->first + 1) + 1;
}
