/* SPDX-License-Identifier: Apache-2.0 */
/* The watchdog's driver, on devices that are made up and on plain files. No device of this machine is touched. */
#include "unit.h"

#include "os/watchdog/watchdog.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

static struct made_up {
	int problem;  /* of opening, or 0 */
	int least_s;  /* shorter ones become this */
	int most_s;   /* longer ones are refused */
	int asked[8]; /* what was asked for */
	int asked_count;
	char file[64]; /* what was written to it stands here */
	char text[64];
} dev;

static int open_made_up(const char *file)
{
	UNIT_TEXT(file, "/dev/made-up");
	return dev.problem != 0 ? -dev.problem : open(dev.file, O_WRONLY | O_APPEND | O_CLOEXEC);
}

static int set_made_up(int fd, int *seconds)
{
	(void)fd;
	dev.asked[dev.asked_count++ % 8] = *seconds;
	if (*seconds > dev.most_s)
		return -EINVAL;
	*seconds = *seconds < dev.least_s ? dev.least_s : *seconds;
	return 0;
}

static const struct qd_watchdog_device MADE_UP = {.open = open_made_up, .set = set_made_up};

static void make(int least_s, int most_s)
{
	dev = (struct made_up){.least_s = least_s, .most_s = most_s, .file = "/tmp/t_watchdog.XXXXXX"};
	const int fd = mkstemp(dev.file);
	UNIT_OK(fd >= 0 && close(fd) == 0);
}

static const char *written(void)
{
	const int fd = open(dev.file, O_RDONLY | O_CLOEXEC);
	const ssize_t n = read(fd, dev.text, sizeof(dev.text) - 1);
	(void)close(fd);
	for (ssize_t i = 0; i < n; i++)
		dev.text[i] = dev.text[i] == '\0' ? '.' : dev.text[i];
	dev.text[n > 0 ? n : 0] = '\0';
	return dev.text;
}

static void end(void)
{
	UNIT_EQUAL(unlink(dev.file), 0);
}

static struct qd_times times_of(int64_t renew_ms)
{
	return qd_times_from_renew(qd_span_ms(renew_ms), QD_SPAN_ZERO);
}

static void says_why_not(void)
{
	static const struct {
		int problem;
		const char *says;
	} cases[] = {
		{ENOENT, "there is no /dev/made-up: load the driver"},
		{EBUSY, "RuntimeWatchdogSec="},
		{ENOTTY, "/dev/made-up is no watchdog"},
		{EACCES, "/dev/made-up: Permission denied"},
	};
	const struct qd_times t = times_of(3000);
	for (size_t i = 0; i < UNIT_COUNT(cases); i++) {
		struct qd_span timeout;
		char why[QD_WATCHDOG_WHY_MAX] = "";
		dev = (struct made_up){.problem = cases[i].problem};
		UNIT_EQUAL(qd_watchdog_open(&MADE_UP, "/dev/made-up", &t, &timeout, why), -cases[i].problem);
		unit_case("%s", why);
		UNIT_OK(strstr(why, cases[i].says) != NULL);
	}
}

/* Nothing but this test has the file open. */
static void names_its_holder(void)
{
	char name[QD_WATCHDOG_NAME_MAX] = "";
	char why[QD_WATCHDOG_WHY_MAX] = "busy";
	char says[QD_WATCHDOG_WHY_MAX];
	make(1, 60);
	UNIT_EQUAL(qd_watchdog_holder(dev.file, name), 0);
	qd_watchdog_name_holder(dev.file, why);
	UNIT_TEXT(why, "busy");
	const int fd = open(dev.file, O_WRONLY | O_CLOEXEC);
	UNIT_EQUAL(qd_watchdog_holder(dev.file, name), getpid());
	char own[QD_WATCHDOG_NAME_MAX] = "";
	UNIT_EQUAL(prctl(PR_GET_NAME, own), 0); /* under valgrind it is not this program's */
	UNIT_TEXT(name, own);
	qd_watchdog_name_holder(dev.file, why);
	(void)snprintf(says, sizeof(says),
		       "watchdog: %s is held by %s (process %d): end that, or name another one in "
		       "watchdog_device",
		       dev.file, own, (int)getpid());
	UNIT_TEXT(why, says);
	UNIT_EQUAL(close(fd), 0);
	end();
}

static void looks_without_opening(void)
{
	char why[QD_WATCHDOG_WHY_MAX] = "";
	const struct qd_times t = times_of(3000);
	const struct qd_times brief = times_of(300);
	UNIT_EQUAL(qd_watchdog_probe("/nowhere/watchdog", &t, why), -ENOENT);
	UNIT_OK(strstr(why, "there is no /nowhere/watchdog") != NULL);
	UNIT_EQUAL(qd_watchdog_probe("/nowhere/watchdog", &brief, why), -ERANGE);
	UNIT_OK(strstr(why, "times.renew of 300 ms is too short") != NULL);
	make(1, 60);
	UNIT_EQUAL(qd_watchdog_probe(dev.file, &t, why), -ENOTTY);
	end();
}

static void short_times(void)
{
	struct qd_span timeout;
	char why[QD_WATCHDOG_WHY_MAX] = "";
	const struct qd_times t = times_of(300);
	dev = (struct made_up){.problem = EIO}; /* it is not opened */
	UNIT_EQUAL(qd_watchdog_open(&MADE_UP, "/dev/made-up", &t, &timeout, why), -ERANGE);
	UNIT_OK(strstr(why, "times.renew of 300 ms is too short") != NULL);
}

static void longest_that_fits(void)
{
	static const struct {
		int64_t renew_ms;
		int least_s, most_s, gets_s;
	} cases[] = {
		{3000, 1, 60, 5}, {3000, 1, 4, 3}, {3000, 5, 60, 5},	{3000, 6, 60, 0},   {1000, 1, 60, 1},
		{1000, 2, 60, 0}, {510, 1, 60, 1}, {60000, 1, 600, 60}, {60000, 1, 40, 30},
	};
	for (size_t i = 0; i < UNIT_COUNT(cases); i++) {
		struct qd_span timeout = QD_SPAN_ZERO;
		char why[QD_WATCHDOG_WHY_MAX] = "";
		const struct qd_times t = times_of(cases[i].renew_ms);
		make(cases[i].least_s, cases[i].most_s);
		unit_case("renew %d ms, a device of %d to %d s", (int)t.renew.ns / 1000000, dev.least_s,
			  dev.most_s);
		const int fd = qd_watchdog_open(&MADE_UP, "/dev/made-up", &t, &timeout, why);
		if (cases[i].gets_s > 0) {
			UNIT_OK(fd >= 0);
			UNIT_EQUAL(qd_span_to_ms(timeout), cases[i].gets_s * 1000);
			UNIT_OK(timeout.ns + t.renew.ns <= t.stopped.ns);
			(void)close(fd);
		} else {
			UNIT_EQUAL(fd, -ERANGE);
			UNIT_OK(strstr(why, "has no timeout of at most") != NULL);
			UNIT_TEXT(written(), "V"); /* and does not run any more */
		}
		end();
	}
}

static void new_timeout(void)
{
	struct qd_span timeout = QD_SPAN_ZERO;
	make(2, 60);
	UNIT_EQUAL(qd_watchdog_set(&MADE_UP, -1, qd_span_ms(4000), &timeout), 0);
	UNIT_EQUAL(qd_span_to_ms(timeout), 4000);
	UNIT_EQUAL(qd_watchdog_set(&MADE_UP, -1, qd_span_ms(1000), &timeout), -ERANGE);
	UNIT_EQUAL(qd_span_to_ms(timeout), 2000); /* what it counts with now */
	end();
}

static void fed_and_let_go(void)
{
	make(1, 60);
	const int fd = open_made_up("/dev/made-up");
	qd_watchdog_feed(fd);
	qd_watchdog_feed(fd);
	UNIT_TEXT(written(), "..");
	qd_watchdog_release(&MADE_UP, fd);
	UNIT_TEXT(written(), "..V");
	UNIT_EQUAL(dev.asked[dev.asked_count - 1], 60); /* where it goes on all the same */
	UNIT_EQUAL(fcntl(fd, F_GETFD), -1);
	end();
}

/* What tests of several nodes on one machine have. */
static void a_file(void)
{
	struct qd_span timeout;
	char why[QD_WATCHDOG_WHY_MAX] = "";
	const struct qd_times t = times_of(3000);
	UNIT_EQUAL(qd_watchdog_open(&qd_watchdog_file, "/dev/null", &t, &timeout, why), -ENOTTY);
	UNIT_EQUAL(qd_watchdog_open(&qd_watchdog_file, "/tmp/t_watchdog.none", &t, &timeout, why), -ENOENT);
	make(1, 60);
	UNIT_EQUAL(qd_watchdog_open(&qd_watchdog_kernel, dev.file, &t, &timeout, why), -ENOTTY);
	const int fd = qd_watchdog_open(&qd_watchdog_file, dev.file, &t, &timeout, why);
	UNIT_OK(fd >= 0);
	UNIT_EQUAL(qd_span_to_ms(timeout), 5000);
	UNIT_OK(qd_watchdog_of(fd) == &qd_watchdog_file);
	qd_watchdog_release(&qd_watchdog_file, fd);
	UNIT_TEXT(written(), "..V");
	UNIT_EQUAL(qd_watchdog_reset(dev.file), 0);
	UNIT_TEXT(written(), "..Vb");
	end();
	UNIT_EQUAL(qd_watchdog_reset(dev.file), -ENOENT);
}

static const struct unit_test TESTS[] = {
	{"who holds a device is named", names_its_holder},
	{"it is looked at without being opened", looks_without_opening},
	{"a device that cannot be opened is named with the mend", says_why_not},
	{"times that leave no whole second are refused before it is opened", short_times},
	{"it gets the longest timeout that it has and that fits the times, or is let go", longest_that_fits},
	{"a new timeout is never longer than was asked for, or that is said", new_timeout},
	{"it is fed by a byte, and let go by a V and the end of the file", fed_and_let_go},
	{"a file may stand for a device, a device never for a file", a_file},
};

int main(void)
{
	return unit_run("t_watchdog", TESTS, UNIT_COUNT(TESTS));
}
