/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/outbox.h"

#include <linux/sockios.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

/* As the kernel counts them, with its overhead: about the 16 packets that quorumd reads in one step. */
enum { UNREAD_BYTES_MAX = 12 * 1024 };

void qd_outbox_remove(struct qd_outbox *o, uint32_t at)
{
	o->count--;
	memmove(&o->list[at], &o->list[at + 1], (o->count - at) * sizeof(o->list[0]));
}

void qd_outbox_put(struct qd_outbox *o, const struct qd_runner_message *m)
{
	for (uint32_t i = 0; o->count == QD_OUTBOX_MAX && i < o->count; i++)
		if (o->list[i].kind == QD_RUNNER_NOTE)
			qd_outbox_remove(o, i);
	if (o->count < QD_OUTBOX_MAX)
		o->list[o->count++] = *m;
	else
		qd_log_line(QD_LEVEL_ERROR, "quorumd does not read: a report was dropped");
}

void qd_outbox_report(struct qd_outbox *o, enum qd_group_report report, uint64_t turn, const char *format,
		      ...)
{
	struct qd_runner_message m = {
		.kind = QD_RUNNER_REPORT, .report = report, .turn = turn, .level = QD_LEVEL_NOTICE};
	va_list args;
	va_start(args, format);
	(void)vsnprintf(m.text, sizeof(m.text), format, args); /* cut off is better than none */
	va_end(args);
	qd_log_line(m.level, "%s", m.text);
	qd_outbox_put(o, &m);
}

void qd_outbox_note(struct qd_outbox *o, enum qd_trace_level level, const char *format, ...)
{
	struct qd_runner_message m = {.kind = QD_RUNNER_NOTE, .level = level};
	va_list args;
	va_start(args, format);
	(void)vsnprintf(m.text, sizeof(m.text), format, args); /* cut off is better than none */
	va_end(args);
	qd_log_line(level, "%s", m.text);
	if (o->count < QD_OUTBOX_MAX / 2)
		qd_outbox_put(o, &m);
}

bool qd_outbox_send_lines(struct qd_log_queue *lines, int fd)
{
	enum qd_trace_level level = QD_LEVEL_NOTICE;
	for (const char *text; (text = qd_log_queue_next(lines, &level)) != NULL;
	     qd_log_queue_remove(lines)) {
		struct qd_runner_message m = {.kind = QD_RUNNER_GROUP_LINE, .level = level};
		uint8_t bytes[QD_RUNNER_PACKET_MAX];
		int unread_bytes = 0;
		if (ioctl(fd, SIOCOUTQ, &unread_bytes) == 0 && unread_bytes >= UNREAD_BYTES_MAX)
			return false;
		(void)snprintf(m.text, sizeof m.text, "%s", text);
		const size_t len = qd_runner_message_encode(&m, bytes, sizeof bytes);
		if (send(fd, bytes, len, MSG_DONTWAIT | MSG_NOSIGNAL) != (ssize_t)len)
			return false;
	}
	return true;
}
