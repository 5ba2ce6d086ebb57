/* SPDX-License-Identifier: Apache-2.0 */
/* The formats of the daemons' log lines, and what happens when their reader stalls. */
#include "unit/unit.h"

#include "os/logger.h"

#include <fcntl.h>
#include <fnmatch.h>
#include <syslog.h>

static int ends[2];
static char piped[1 << 17]; /* more than a pipe holds */

static const char *heard(void)
{
	const ssize_t n = read(ends[0], piped, sizeof piped - 1);
	piped[n > 0 ? n : 0] = '\0';
	return piped;
}

static struct qd_logger logger_of(enum qd_logger_style style)
{
	return (struct qd_logger){.program = "p", .style = style, .line_bytes = 64, .text_bytes = 48};
}

static const char *line_of(enum qd_logger_style style, enum qd_trace_level level, const char *text)
{
	struct qd_logger l = logger_of(style);
	qd_logger_write(&l, qd_logger_priority(level), text);
	return heard();
}

static void bad_text(void)
{
	char text[200] = "";
	const char *line = line_of(QD_LOGGER_TAGGED, QD_LEVEL_NOTICE, "a\n<3>b\033");
	UNIT_OK(strchr(line, '\n') == line + strlen(line) - 1 && strchr(line, '\033') == NULL);
	memset(text, 'x', sizeof text - 1);
	line = line_of(QD_LOGGER_DATED, QD_LEVEL_NOTICE, text);
	UNIT_OK(strlen(line) == 63 && line[62] == '\n');
	UNIT_OK(strlen(line_of(QD_LOGGER_PLAIN, QD_LEVEL_NOTICE, text)) <= strlen("p: \n") + 47);
}

static void stalled_reader(void)
{
	struct qd_logger l = logger_of(QD_LOGGER_TAGGED);
	for (int i = 0; i < 100000 && l.dropped_count < 3; i++)
		qd_logger_write(&l, LOG_NOTICE, "filler");
	(void)heard();
	qd_logger_write(&l, LOG_NOTICE, "next");
	UNIT_TEXT(heard(), "<4>p: 3 lines were dropped\n<5>p: next\n");
	UNIT_EQUAL(l.dropped_count, 0);
}

static void formats(void)
{
	UNIT_TEXT(line_of(QD_LOGGER_TAGGED, QD_LEVEL_DEBUG, "a"), "<7>p: a\n");
	UNIT_TEXT(line_of(QD_LOGGER_PLAIN, QD_LEVEL_ERROR, "a"), "p: a\n");
	UNIT_EQUAL(fnmatch("2*-[01]?-[0-3]?T??:??:??.???Z p warning: a\n",
			   line_of(QD_LOGGER_DATED, QD_LEVEL_WARNING, "a"), 0),
		   0);
	UNIT_EQUAL(setenv("JOURNAL_STREAM", "1:1", 1), 0);
	UNIT_TEXT(line_of(QD_LOGGER_TAGGED, QD_LEVEL_NOTICE, "a"), "<5>p: a\n");
	UNIT_TEXT(line_of(QD_LOGGER_PLAIN, QD_LEVEL_ERROR, "a"), "<3>a\n");
	UNIT_TEXT(line_of(QD_LOGGER_DATED, QD_LEVEL_WARNING, "a"), "<4>a\n");
	UNIT_EQUAL(unsetenv("JOURNAL_STREAM"), 0);
}

static const struct unit_test TESTS[] = {
	{"control characters and long texts stay within one line", bad_text},
	{"a full pipe blocks nobody, and the dropped lines are reported", stalled_reader},
	{"each style has its format, for a terminal and for the journal", formats},
};

int main(void)
{
	if (unsetenv("JOURNAL_STREAM") != 0 || pipe(ends) != 0 || fcntl(ends[0], F_SETFL, O_NONBLOCK) != 0 ||
	    dup2(ends[1], STDERR_FILENO) < 0)
		return EXIT_FAILURE;
	return unit_run("t_logger", TESTS, UNIT_COUNT(TESTS));
}
