/* SPDX-License-Identifier: Apache-2.0 */
#include "os/script_copy.h"

#include "os/posix/atomic_file.h"
#include "os/owned_file.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define FRESH "new~" /* no name of a script has a '~' */

enum {
	MODE_FOLDER = 0700,
	MODE_COPY = 0500, /* an editor says that it is read-only */
	READ_BYTES = 4096,
	SUM_DIGITS = 64,
	MARK_AFTER_S = 24 * 3600, /* the time of a copy says when it was used last, to the day */
	UNUSED_AFTER_S =
		30 * 24 * 3600, /* an earlier version goes then; if it is needed again, it is made again */
};

void qd_script_copy_path(const struct qd_script_copy *c, char to[QD_SCRIPT_COPY_PATH_MAX])
{
	(void)snprintf(to, QD_SCRIPT_COPY_PATH_MAX, "%.255s/scripts/%.128s", c->state_dir, c->id);
}

/* Wall clock: that of the files. */
static bool is_older(const struct stat *st, time_t seconds)
{
	struct timespec now = {0};
	(void)clock_gettime(CLOCK_REALTIME, &now); /* cannot fail for this clock */
	return now.tv_sec - st->st_mtim.tv_sec > seconds;
}

/* ------------------------------------------------ comparing */

static enum qd_script_copy_is compare(int fd, const char *text)
{
	char piece[READ_BYTES];
	for (size_t left = strlen(text);;) {
		const ssize_t n = read(fd, piece, sizeof(piece));
		if (n < 0)
			return QD_SCRIPT_COPY_UNREAD;
		if (n == 0)
			return left == 0 ? QD_SCRIPT_COPY_OK : QD_SCRIPT_COPY_CHANGED;
		if ((size_t)n > left || memcmp(piece, text, (size_t)n) != 0)
			return QD_SCRIPT_COPY_CHANGED;
		text += n;
		left -= (size_t)n;
	}
}

static enum qd_script_copy_is check_copy(const char *path, const char *text, struct stat *st)
{
	if (lstat(path, st) != 0)
		return errno == ENOENT ? QD_SCRIPT_COPY_MISSING : QD_SCRIPT_COPY_UNREAD;
	if (st->st_mode != (S_IFREG | MODE_COPY) || st->st_uid != geteuid())
		return QD_SCRIPT_COPY_CHANGED;
	const int fd = open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	if (fd < 0)
		return QD_SCRIPT_COPY_UNREAD;
	const enum qd_script_copy_is is = compare(fd, text);
	const int problem = errno;
	(void)close(fd); /* only read */
	errno = problem;
	return is;
}

enum qd_script_copy_is qd_script_copy_check(const struct qd_script_copy *c)
{
	char path[QD_SCRIPT_COPY_PATH_MAX];
	struct stat st;
	qd_script_copy_path(c, path);
	return check_copy(path, c->text, &st);
}

/* ------------------------------------------------ earlier versions */

/* NOLINTBEGIN(concurrency-mt-unsafe): these streams are nobody else's */
static DIR *list(int in, const char *name)
{
	const int fd = openat(in, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	DIR *dir = fd >= 0 ? fdopendir(fd) : NULL;
	if (dir == NULL && fd >= 0)
		(void)close(fd); /* only read */
	return dir;
}

/* What cannot be removed is tried again the next time. */
static void tidy_one(int all, const char *sum)
{
	DIR *dir = list(all, sum);
	if (dir == NULL)
		return;
	for (const struct dirent *d = readdir(dir); d != NULL; d = readdir(dir)) {
		struct stat st;
		if (strchr(d->d_name, '~') == NULL &&
		    fstatat(dirfd(dir), d->d_name, &st, AT_SYMLINK_NOFOLLOW) == 0 &&
		    st.st_mode == (S_IFREG | MODE_COPY) && is_older(&st, UNUSED_AFTER_S))
			(void)unlinkat(dirfd(dir), d->d_name, 0);
	}
	(void)closedir(dir);
	(void)unlinkat(all, sum, AT_REMOVEDIR); /* only if it is empty */
}

static void tidy(int all)
{
	DIR *dir = list(all, ".");
	if (dir == NULL)
		return;
	for (const struct dirent *d = readdir(dir); d != NULL; d = readdir(dir))
		if (strlen(d->d_name) == SUM_DIGITS)
			tidy_one(all, d->d_name);
	(void)closedir(dir);
}
/* NOLINTEND(concurrency-mt-unsafe) */

/* ------------------------------------------------ making */

/* Durable before it has its name: after a power cut an empty one would be taken for changed. False: errno. */
static bool write_fresh(int all, const char *text)
{
	(void)unlinkat(all, FRESH, 0); /* of one that was killed; mostly there is none */
	const struct qd_atomic_file f = {
		.data = text, .len_bytes = strlen(text), .mode = MODE_COPY, .exclusive = true};
	return qd_atomic_write(all, FRESH, &f) == QD_ATOMIC_DONE;
}

/* With the lock. False: errno. */
static bool replace(int all, const struct qd_script_copy *c, const char *path,
		    char why[QD_SCRIPT_COPY_WHY_MAX])
{
	char sum[SUM_DIGITS + 1];
	char aside[QD_SCRIPT_COPY_PATH_MAX + sizeof(QD_SCRIPT_COPY_ASIDE)];
	struct stat st;
	const enum qd_script_copy_is is = check_copy(path, c->text, &st);
	if (is == QD_SCRIPT_COPY_OK)
		return true; /* another process was faster */
	(void)snprintf(sum, sizeof(sum), "%.64s", c->id);
	(void)snprintf(aside, sizeof(aside), "%s" QD_SCRIPT_COPY_ASIDE, path);
	if (!write_fresh(all, c->text) || (mkdirat(all, sum, MODE_FOLDER) != 0 && errno != EEXIST) ||
	    (is == QD_SCRIPT_COPY_CHANGED && rename(path, aside) != 0) ||
	    renameat(all, FRESH, all, c->id) != 0)
		return false;
	if (is == QD_SCRIPT_COPY_CHANGED)
		(void)snprintf(
			why, QD_SCRIPT_COPY_WHY_MAX,
			"script %.63s was changed on this node: the cluster's is run, and the changed one "
			"is now %s",
			c->id + SUM_DIGITS + 1, aside);
	tidy(all);
	return true;
}

bool qd_script_copy_make(const struct qd_script_copy *c, char why[QD_SCRIPT_COPY_WHY_MAX])
{
	char path[QD_SCRIPT_COPY_PATH_MAX];
	char folder[QD_SCRIPT_COPY_PATH_MAX];
	struct stat st;
	why[0] = '\0';
	qd_script_copy_path(c, path);
	const enum qd_script_copy_is is = check_copy(path, c->text, &st);
	const bool is_unreadable = is == QD_SCRIPT_COPY_UNREAD && errno == EIO;
	if (is == QD_SCRIPT_COPY_OK) {
		if (is_older(&st, MARK_AFTER_S))
			(void)utimensat(AT_FDCWD, path, NULL,
					AT_SYMLINK_NOFOLLOW); /* else it is made again */
		return true;
	}
	/* Root writes nowhere that somebody else could lead it to. */
	(void)snprintf(folder, sizeof(folder), "%.*s", (int)(strrchr(path, '/') - path), path);
	if (!qd_owned_file_check(folder, why, QD_SCRIPT_COPY_WHY_MAX))
		return false;
	*strrchr(folder, '/') = '\0';
	const int all = mkdir(folder, MODE_FOLDER) == 0 || errno == EEXIST
				? open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
				: -1;
	const bool good = all >= 0 && flock(all, LOCK_EX) == 0 && replace(all, c, path, why);
	if (!good)
		(void)snprintf(why, QD_SCRIPT_COPY_WHY_MAX, "script %.63s cannot be written to %s: %s",
			       c->id + SUM_DIGITS + 1, folder, strerrordesc_np(errno));
	if (all >= 0)
		(void)close(all);	     /* and the lock ends */
	errno = is_unreadable ? EIO : errno; /* such a file system has become read-only */
	return good;
}
