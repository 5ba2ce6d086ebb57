/* SPDX-License-Identifier: Apache-2.0 */
/* What can be learnt of a watchdog without opening it, which would start it. */
#include "os/posix/read_file.h"
#include "os/watchdog/watchdog.h"

#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { PATH_BYTES = 512, LINE_BYTES = 64 };

/* ------------------------------------------------ who has it */

/* /dev/watchdog is the older name of /dev/watchdog0. */
static bool is_same(const char *a, const char *b)
{
	static const char old[] = "/dev/watchdog";
	a = strcmp(a, old) == 0 ? "/dev/watchdog0" : a;
	b = strcmp(b, old) == 0 ? "/dev/watchdog0" : b;
	return strcmp(a, b) == 0;
}

/* NULL: no more, or no such folder. */
static const struct dirent *next_in(DIR *folder)
{
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): a stream of its own */
	return folder != NULL ? readdir(folder) : NULL;
}

static bool process_has(const char *pid, const char *file)
{
	char path[PATH_BYTES];
	char target[PATH_BYTES];
	bool has = false;
	(void)snprintf(path, sizeof(path), "/proc/%s/fd", pid);
	DIR *fds = opendir(path);
	for (const struct dirent *e = next_in(fds); e != NULL && !has; e = next_in(fds)) {
		(void)snprintf(path, sizeof(path), "/proc/%s/fd/%.20s", pid, e->d_name);
		const ssize_t len = readlink(path, target, sizeof(target) - 1);
		target[len > 0 ? len : 0] = '\0';
		has = is_same(target, file);
	}
	if (fds != NULL)
		(void)closedir(fds); /* it was only read */
	return has;
}

pid_t qd_watchdog_holder(const char *file, char name[QD_WATCHDOG_NAME_MAX])
{
	char path[PATH_BYTES];
	char line[LINE_BYTES];
	long pid = 0;
	DIR *processes = opendir("/proc");
	for (const struct dirent *e = next_in(processes); e != NULL && pid == 0; e = next_in(processes)) {
		if (isdigit((unsigned char)e->d_name[0]) == 0 || !process_has(e->d_name, file))
			continue;
		pid = strtol(e->d_name, NULL, 10);
		(void)snprintf(path, sizeof(path), "/proc/%ld/comm", pid);
		(void)qd_file_read_line(path, line, LINE_BYTES); /* "" says it */
		(void)snprintf(name, QD_WATCHDOG_NAME_MAX, "%.30s", line);
	}
	if (processes != NULL)
		(void)closedir(processes); /* likewise */
	return (pid_t)pid;
}

static bool is_ours(const char *program)
{
	return strcmp(program, "quorumd") == 0 || strcmp(program, "quorum-runner") == 0 ||
	       strcmp(program, "quorum-hold") == 0;
}

bool qd_watchdog_name_holder(const char *file, char why[QD_WATCHDOG_WHY_MAX])
{
	char name[QD_WATCHDOG_NAME_MAX];
	const pid_t pid = qd_watchdog_holder(file, name);
	if (pid == 0)
		return false;
	const char *fix = is_ours(name) ? "it releases the watchdog when its resources have stopped"
			  : strcmp(name, "systemd") == 0
				  ? "turn RuntimeWatchdogSec= off in its system.conf, or "
				    "name another one in watchdog_device"
				  : "end that, or name another one in watchdog_device";
	(void)snprintf(why, QD_WATCHDOG_WHY_MAX, "watchdog: %s is held by %s (process %ld): %s", file, name,
		       (long)pid, fix);
	return is_ours(name);
}

/* ------------------------------------------------ what its driver says */

/* An attribute of the device; "": the kernel shows none. */
static void read_attribute(const char *file, const char *attribute, char line[LINE_BYTES])
{
	char path[PATH_BYTES];
	char *real = realpath(file, NULL);
	const char *slash = real != NULL ? strrchr(real, '/') : NULL;
	const char *name = slash != NULL ? slash + 1 : "";
	name = strcmp(name, "watchdog") == 0 ? "watchdog0" : name;
	(void)snprintf(path, sizeof(path), "/sys/class/watchdog/%.64s/%s", name, attribute);
	(void)qd_file_read_line(path, line, LINE_BYTES); /* "" says it */
	free(real);
}

bool qd_watchdog_fits(const char *file, const struct qd_times *times)
{
	char least_s[LINE_BYTES];
	read_attribute(file, "min_timeout", least_s);
	return strtoll(least_s, NULL, 10) * 1000 <= qd_span_to_ms(qd_times_watchdog(times));
}

bool qd_watchdog_never_stops(const char *file)
{
	char line[LINE_BYTES];
	read_attribute(file, "nowayout", line);
	return strcmp(line, "1") == 0;
}

void qd_watchdog_explain(int problem, const char *file, const struct qd_times *times,
			 char why[QD_WATCHDOG_WHY_MAX])
{
	const int64_t most_ms = qd_span_to_ms(qd_times_watchdog(times));
	if (problem == ERANGE && most_ms == 0)
		(void)snprintf(why, QD_WATCHDOG_WHY_MAX,
			       "watchdog: times.renew of %" PRId64
			       " ms is too short for one, which counts whole seconds: at least 510ms",
			       qd_span_to_ms(times->renew));
	else if (problem == ERANGE)
		(void)snprintf(why, QD_WATCHDOG_WHY_MAX,
			       "watchdog: %s has no timeout of at most %" PRId64
			       " s, which these times need: make times.renew longer, or name another one in "
			       "watchdog_device",
			       file, most_ms / 1000);
	else if (problem == EBUSY)
		(void)snprintf(
			why, QD_WATCHDOG_WHY_MAX,
			"watchdog: %s is held by another program; systemd holds it where "
			"RuntimeWatchdogSec= is set in system.conf: turn that off, or name another one "
			"in watchdog_device",
			file);
	else if (problem == ENOENT || problem == ENXIO || problem == ENODEV)
		(void)snprintf(
			why, QD_WATCHDOG_WHY_MAX,
			"watchdog: there is no %s: load the driver of this machine's watchdog, or softdog",
			file);
	else if (problem == ENOTTY)
		(void)snprintf(why, QD_WATCHDOG_WHY_MAX,
			       "watchdog: %s is no watchdog: name one in watchdog_device", file);
	else
		(void)snprintf(why, QD_WATCHDOG_WHY_MAX, "watchdog: %s: %s", file, strerrordesc_np(problem));
}

/* A positive errno, or 0. */
static int find_problem(const char *file, const struct qd_times *times)
{
	char holder[QD_WATCHDOG_NAME_MAX];
	struct stat s;
	if (qd_times_watchdog(times).ns == 0)
		return ERANGE;
	if (stat(file, &s) != 0)
		return errno;
	if (!S_ISCHR(s.st_mode))
		return ENOTTY;
	if (qd_watchdog_holder(file, holder) != 0 && !is_ours(holder))
		return EBUSY;
	return qd_watchdog_fits(file, times) ? 0 : ERANGE;
}

int qd_watchdog_probe(const char *file, const struct qd_times *times, char why[QD_WATCHDOG_WHY_MAX])
{
	char model[LINE_BYTES];
	const int problem = find_problem(file, times);
	if (problem != 0) {
		qd_watchdog_explain(problem, file, times, why);
		if (problem == EBUSY)
			qd_watchdog_name_holder(file, why);
		return -problem;
	}
	read_attribute(file, "identity", model);
	(void)snprintf(why, QD_WATCHDOG_WHY_MAX,
		       "watchdog: %s%s%s%s resets this machine when it was not fed for %" PRId64 " s%s", file,
		       model[0] != '\0' ? " (" : "", model, model[0] != '\0' ? ")" : "",
		       qd_span_to_ms(qd_times_watchdog(times)) / 1000,
		       qd_watchdog_never_stops(file) ? QD_WATCHDOG_NEVER_STOPS : "");
	return 0;
}
