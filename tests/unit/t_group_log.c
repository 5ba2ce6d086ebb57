/* SPDX-License-Identifier: Apache-2.0 */
/* The runner's lines about groups on their way to quorumd. */
#include "unit.h"

#include "runner/outbox.h"

#include <sys/socket.h>
#include <unistd.h>

static struct qd_log_queue queue;
static int fds[2]; /* the runner's end, quorumd's */
static struct qd_runner_message got;

static void begin(void)
{
	queue = (struct qd_log_queue){0};
	qd_log_set_queue(&queue);
	qd_log_set_level(QD_LEVEL_ERROR);
	UNIT_OK(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, fds) == 0);
}

static void end(void)
{
	(void)close(fds[0]);
	(void)close(fds[1]);
}

static bool receive(void)
{
	uint8_t bytes[QD_RUNNER_PACKET_MAX];
	const ssize_t n = recv(fds[1], bytes, sizeof bytes, MSG_DONTWAIT);
	return n > 0 && qd_runner_message_decode(bytes, (size_t)n, &got) && got.kind == QD_RUNNER_GROUP_LINE;
}

static void lines_name_their_group(void)
{
	begin();
	qd_log_group(QD_LEVEL_WARNING, "web", "web: %s: monitor: exit 7", "nginx");
	qd_log_group(QD_LEVEL_DEBUG, "web", "web is checked");
	qd_log_group(QD_LEVEL_NOTICE, "web", "web is online");
	qd_log_group(QD_LEVEL_NOTICE, "web", "webs are spun");
	UNIT_OK(qd_outbox_send_lines(&queue, fds[0]));
	UNIT_OK(receive() && got.level == QD_LEVEL_WARNING);
	UNIT_TEXT(got.text, "group web: nginx: monitor: exit 7");
	UNIT_OK(receive() && got.level == QD_LEVEL_NOTICE);
	UNIT_TEXT(got.text, "group web is online");
	UNIT_OK(receive());
	UNIT_TEXT(got.text, "group web: webs are spun");
	UNIT_OK(!receive());
	end();
}

static void flood_is_counted(void)
{
	enum { LINES = 5000, AHEAD_OF_A_REPORT_MAX = 32 };
	char expected[QD_TRACE_TEXT_MAX];
	int count = 0;
	begin();
	for (int i = 0; i < LINES; i++) {
		qd_log_group(QD_LEVEL_NOTICE, "web", "web: line %d", i);
		(void)qd_outbox_send_lines(&queue, fds[0]);
	}
	for (; receive(); count++) {
		(void)snprintf(expected, sizeof expected, "group web: line %d", count);
		UNIT_TEXT(got.text, expected);
	}
	UNIT_OK(count > 0 && count <= AHEAD_OF_A_REPORT_MAX);
	for (bool all = false; !all;) {
		all = qd_outbox_send_lines(&queue, fds[0]);
		while (receive())
			count += got.level == QD_LEVEL_NOTICE;
	}
	(void)snprintf(expected, sizeof expected,
		       "%d lines about groups came too fast for this log: see the journal", LINES - count);
	UNIT_TEXT(got.text, expected);
	qd_log_group(QD_LEVEL_NOTICE, "web", "web is online");
	UNIT_OK(qd_outbox_send_lines(&queue, fds[0]) && receive());
	UNIT_TEXT(got.text, "group web is online");
	end();
}

static const struct unit_test TESTS[] = {
	{"a line begins with its group, whatever the level of the journal", lines_name_their_group},
	{"a flood leaves the socket to the reports, and what it loses is counted", flood_is_counted},
};

int main(void)
{
	return unit_run("t_group_log", TESTS, UNIT_COUNT(TESTS));
}
