/* SPDX-License-Identifier: Apache-2.0 */
#include "helpers/agent/freezer.h"

#include "os/posix/read_file.h"
#include "os/process.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fts.h>
#include <limits.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define FROZEN "quorumd-frozen"

enum {
	FREEZING_MS = 30,
	PASSES_MAX = 100,   /* each catches what was forked during the one before */
	EVENTS_BYTES = 256, /* of cgroup.events: two short lines */
	ID_BYTES = 32,
	THREADS_BYTES = 1 << 16, /* of cgroup.threads: 8000 of them */
};

/* Gets a cgroup of the service, and the frozen one below it. Returns a count, or a negative errno. */
typedef int visit_fn(const char *own, const char *frozen);

static const char *path_to(const char *folder, const char *name, char path[PATH_MAX])
{
	return snprintf(path, PATH_MAX, "%s/%s", folder, name) < PATH_MAX ? path : "";
}

static int write_to(const char *folder, const char *name, const char *text)
{
	char path[PATH_MAX];
	const int fd = open(path_to(folder, name, path), O_WRONLY | O_CLOEXEC);
	if (fd < 0)
		return -errno;
	const int status = write(fd, text, strlen(text)) < 0 ? -errno : 0;
	(void)close(fd); /* the kernel has acted on the write */
	return status;
}

/* Moves the process of each id in the file `list` of `from`, and counts them. A cgroup that is gone has none. */
static int move(const char *from, const char *list, const char *to)
{
	char path[PATH_MAX], id[ID_BYTES];
	FILE *ids = fopen(path_to(from, list, path), "re");
	if (ids == NULL)
		return errno == ENOENT ? 0 : -errno;
	int count = 0;
	while (count >= 0 && fgets(id, sizeof id, ids) != NULL) {
		const int status = write_to(to, "cgroup.procs", id);
		count = status == 0 || status == -ESRCH ? count + 1 : status;
	}
	(void)fclose(ids); /* read-only: nothing can be lost */
	return count;
}

/* The length, or -1. A cgroup that is gone has none. */
static ssize_t read_threads(const char *folder, char ids[THREADS_BYTES])
{
	char path[PATH_MAX];
	const int fd = open(path_to(folder, "cgroup.threads", path), O_RDONLY | O_CLOEXEC);
	const ssize_t len = fd < 0 ? -1 : qd_file_read_all(fd, ids, THREADS_BYTES - 1);
	const bool gone = len < 0 && (errno == ENOENT || errno == ENODEV);
	if (fd >= 0)
		(void)close(fd); /* read-only: nothing can be lost */
	ids[len > 0 ? len : 0] = '\0';
	return gone ? 0 : len == THREADS_BYTES - 1 ? -1 : len;
}

/* One that is exiting does not count: it cannot be moved, and may wait for a disk. True if that cannot be told. */
static bool has_threads(const char *folder)
{
	static char ids[THREADS_BYTES], again[THREADS_BYTES]; /* too large for the stack */
	const ssize_t len = read_threads(folder, ids);
	if (len <= 0)
		return len < 0;
	for (char *id = ids; *id != '\0'; id += *id == '\n')
		if (!qd_process_is_exiting((pid_t)strtol(id, &id, 10)))
			return true;
	/* One of them may have forked between the first reading and its exit. */
	return read_threads(folder, again) < 0 || strcmp(ids, again) != 0;
}

/* 1: there was something to move; 0: there was not. */
static int move_all(const char *from, const char *to)
{
	int count = move(from, "cgroup.procs", to);
	if (count >= 0 && has_threads(from)) /* of a process whose first thread has ended */
		count = move(from, "cgroup.threads", to);
	return count < 0 ? count : 1;
}

static bool has_cgroup_open(pid_t thread)
{
	char path[PATH_MAX];
	(void)snprintf(path, sizeof path, "/proc/%d/fd", (int)thread);
	DIR *fds = opendir(path);
	bool has = false;
	if (fds == NULL)
		return false;
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread, and this stream is nobody else's */
	for (const struct dirent *d = readdir(fds); d != NULL && !has; d = readdir(fds)) {
		const ssize_t len = readlinkat(dirfd(fds), d->d_name, path, sizeof path - 1);
		path[len > 0 ? len : 0] = '\0';
		const char *name = strrchr(path, '/');
		has = name != NULL && strcmp(name, "/cgroup.procs") == 0;
	}
	(void)closedir(fds); /* read-only: nothing can be lost */
	return has;
}

/* A thread that is in a write to cgroup.procs when it is moved goes back by that write, as systemd's executor does just after
 * a start. It may wait for a processor or a lock before that, for any time. */
static bool may_escape(const char *frozen)
{
	static char ids[THREADS_BYTES]; /* too large for the stack */
	(void)read_threads(frozen, ids);
	for (char *id = ids; *id != '\0'; id += *id == '\n') {
		const pid_t thread = (pid_t)strtol(id, &id, 10);
		if (!qd_process_sleeps(thread) && has_cgroup_open(thread))
			return true;
	}
	return false;
}

/* 1: another pass is needed. */
static int freeze_one(const char *own, const char *frozen)
{
	const bool unsettled = may_escape(frozen); /* first: what escapes meanwhile is in `own` then */
	if (!has_threads(own))
		return unsettled ? 1 : 0;
	if (mkdir(frozen, 0755) != 0 && errno != EEXIST)
		return -errno;
	const int status = write_to(frozen, "cgroup.freeze", "1");
	return status < 0 ? status : move_all(own, frozen);
}

/* A process that sleeps in the kernel does not come to rest, and freezes before it runs code of its own: it is enough that
 * the kernel was told. */
static int await_one(const char *own, const char *frozen)
{
	char path[PATH_MAX], text[EVENTS_BYTES] = "";
	(void)own;
	struct pollfd events = {.fd = open(path_to(frozen, "cgroup.events", path), O_RDONLY | O_CLOEXEC),
				.events = POLLPRI};
	if (events.fd < 0)
		return errno == ENOENT ? 0 : -errno;
	if (read(events.fd, text, sizeof text - 1) > 0 && strstr(text, "frozen 1\n") == NULL)
		(void)poll(&events, 1, FREEZING_MS); /* at rest or not */
	(void)close(events.fd);			     /* read-only: nothing can be lost */
	return has_threads(frozen) ? 1 : 0;
}

static int thaw_one(const char *own, const char *frozen)
{
	const int status = has_threads(frozen) ? move_all(frozen, own) : 0;
	(void)rmdir(frozen); /* else systemd removes it with the service's */
	return status;
}

static int count_one(const char *own, const char *frozen)
{
	(void)own;
	return has_threads(frozen) ? 1 : 0;
}

/* The sum over the service's cgroup and those that it has made below it. systemd mounts version 2 in one of two places. */
static int visit(const char *cgroup, visit_fn *fn)
{
	char top[PATH_MAX], frozen[PATH_MAX];
	if (cgroup[0] != '/' || cgroup[1] == '\0')
		return 0;
	const bool hybrid = access("/sys/fs/cgroup/cgroup.controllers", F_OK) != 0;
	if (snprintf(top, sizeof top, "/sys/fs/cgroup%s%s", hybrid ? "/unified" : "", cgroup) >= PATH_MAX)
		return -ENAMETOOLONG;
	FTS *tree = fts_open((char *[]){top, NULL}, FTS_PHYSICAL | FTS_NOCHDIR, NULL);
	if (tree == NULL)
		return -errno;
	int sum = 0;
	for (const FTSENT *e = fts_read(tree); e != NULL && sum >= 0; e = fts_read(tree)) {
		if (e->fts_info != FTS_DP || strcmp(e->fts_name, FROZEN) == 0)
			continue;
		const int count = fn(e->fts_path, path_to(e->fts_path, FROZEN, frozen));
		sum = count < 0 ? count : sum + count;
	}
	(void)fts_close(tree); /* read-only: nothing can be lost */
	return sum;
}

int qd_freezer_freeze(const char *cgroup)
{
	int frozen = 0;
	for (int pass = 0; pass < PASSES_MAX; pass++) {
		const int moved = visit(cgroup, freeze_one);
		if (moved < 0)
			return moved;
		if (moved == 0 && pass > 0)
			return frozen > 0 ? 0 : -ESRCH;
		frozen = visit(cgroup, await_one);
		if (frozen < 0)
			return frozen;
	}
	return -EBUSY;
}

int qd_freezer_thaw(const char *cgroup)
{
	int moved = 1;
	for (int pass = 0; pass < PASSES_MAX && moved > 0; pass++)
		moved = visit(cgroup, thaw_one);
	return moved > 0 ? -EBUSY : moved;
}

int qd_freezer_holds(const char *cgroup)
{
	const int count = visit(cgroup, count_one);
	return count > 0 ? 1 : count;
}
