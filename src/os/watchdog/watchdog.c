/* SPDX-License-Identifier: Apache-2.0 */
#include "os/watchdog/watchdog.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/watchdog.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

/* ------------------------------------------------ devices */

static int open_device(const char *file)
{
	struct watchdog_info info;
	struct stat s;
	/* Checked first: to open another device may do whatever that does. */
	if (stat(file, &s) != 0)
		return -errno;
	if (!S_ISCHR(s.st_mode))
		return -ENOTTY;
	const int fd = open(file, O_WRONLY | O_CLOEXEC);
	if (fd < 0)
		return -errno;
	if (ioctl(fd, WDIOC_GETSUPPORT, &info) == 0)
		return fd;
	const int problem = errno;
	(void)close(fd); /* nothing was written */
	return -problem;
}

static int set_device(int fd, int *seconds)
{
	return ioctl(fd, WDIOC_SETTIMEOUT, seconds) == 0 ? 0 : -errno;
}

static int open_file(const char *file)
{
	struct stat s;
	if (stat(file, &s) != 0)
		return -errno;
	if (!S_ISREG(s.st_mode) && !S_ISFIFO(s.st_mode))
		return -ENOTTY;
	const int fd = open(file, O_WRONLY | O_APPEND | O_NONBLOCK | O_CLOEXEC);
	return fd >= 0 ? fd : -errno;
}

/* NOLINTNEXTLINE(readability-non-const-parameter): the table has it so */
static int set_file(int fd, int *seconds)
{
	(void)seconds; /* as was asked */
	qd_watchdog_feed(fd);
	return 0;
}

const struct qd_watchdog_device qd_watchdog_kernel = {.open = open_device, .set = set_device};
const struct qd_watchdog_device qd_watchdog_file = {.open = open_file, .set = set_file};

const struct qd_watchdog_device *qd_watchdog_of(int fd)
{
	struct stat s;
	return fstat(fd, &s) == 0 && S_ISCHR(s.st_mode) ? &qd_watchdog_kernel : &qd_watchdog_file;
}

/* ------------------------------------------------ one of them */

int qd_watchdog_set(const struct qd_watchdog_device *device, int fd, struct qd_span most,
		    struct qd_span *timeout)
{
	/* Devices have a range, count in steps of their own, and round. */
	int rc = -ERANGE;
	for (int ask = (int)(qd_span_to_ms(most) / 1000); ask > 0; ask = ask > 1 ? (ask + 1) / 2 : 0) {
		int seconds = ask;
		rc = device->set(fd, &seconds);
		*timeout = qd_span_ms((int64_t)seconds * 1000);
		if (rc == 0 && seconds > 0 && timeout->ns <= most.ns)
			return 0;
	}
	return rc != 0 ? rc : -ERANGE;
}

int qd_watchdog_open(const struct qd_watchdog_device *device, const char *file, const struct qd_times *times,
		     struct qd_span *timeout, char why[QD_WATCHDOG_WHY_MAX])
{
	const struct qd_span most = qd_times_watchdog(times);
	/* Some cannot be stopped again. */
	const int fd = most.ns > 0 && qd_watchdog_fits(file, times) ? device->open(file) : -ERANGE;
	const int rc = fd >= 0 ? qd_watchdog_set(device, fd, most, timeout) : fd;
	if (rc == 0)
		return fd;
	/* A device that refuses a timeout says so in several ways. */
	qd_watchdog_explain(fd >= 0 ? ERANGE : -rc, file, times, why);
	if (fd >= 0)
		qd_watchdog_release(device, fd);
	return rc;
}

void qd_watchdog_feed(int fd)
{
	(void)!write(fd, "", 1); /* if it fails the machine is reset, as is right */
}

void qd_watchdog_release(const struct qd_watchdog_device *device, int fd)
{
	int minute = QD_WATCHDOG_MAX_S;
	(void)device->set(fd, &minute);
	(void)!write(fd, "V", 1); /* as above */
	(void)close(fd);	  /* others may have it */
}

bool qd_watchdog_can_reset(const char *trigger)
{
	return access(trigger, W_OK) == 0;
}

int qd_watchdog_reset(const char *trigger)
{
	const int fd = open(trigger, O_WRONLY | O_APPEND | O_NONBLOCK | O_CLOEXEC);
	if (fd < 0)
		return -errno;
	const int rc = write(fd, "b", 1) == 1 ? 0 : -errno;
	(void)close(fd); /* it is too late for anything else */
	return rc;
}
