/* SPDX-License-Identifier: Apache-2.0 */
#include "os/posix/atomic_file.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static bool fill(int fd, const struct qd_atomic_file *f)
{
	if ((f->mode != 0 && fchmod(fd, f->mode) != 0) ||
	    (f->owner != NULL && fchown(fd, f->owner->st_uid, f->owner->st_gid) != 0))
		return false;
	for (size_t at = 0; at < f->len_bytes;) {
		errno = EIO; /* of a write that takes nothing */
		const ssize_t n = write(fd, (const char *)f->data + at, f->len_bytes - at);
		if (n <= 0 && errno != EINTR)
			return false;
		at += n > 0 ? (size_t)n : 0;
	}
	return ftruncate(fd, (off_t)f->len_bytes) == 0 && (f->transient || fsync(fd) == 0);
}

static enum qd_atomic_step discard(int dir_fd, const char *name, const struct qd_atomic_file *f,
				   enum qd_atomic_step step)
{
	const int problem = errno;
	if (!f->keeps_failed)
		(void)unlinkat(dir_fd, name, 0); /* one that stays only takes space */
	errno = problem;
	return step;
}

/* False: errno is that of the work if that was not `good`, otherwise that of close(2). */
static bool close_after(int fd, bool good)
{
	const int problem = errno;
	const bool closed = close(fd) == 0;
	errno = good ? errno : problem;
	return good && closed;
}

enum qd_atomic_step qd_atomic_write(int dir_fd, const char *name, const struct qd_atomic_file *f)
{
	const int fd =
		openat(dir_fd, name,
		       O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW | (f->exclusive ? O_EXCL : 0), 0600);
	if (fd < 0)
		return QD_ATOMIC_OPEN;
	return close_after(fd, fill(fd, f)) ? QD_ATOMIC_DONE : discard(dir_fd, name, f, QD_ATOMIC_WRITE);
}

static const char *parent_of(const char *path, char copy[PATH_MAX])
{
	(void)snprintf(copy, PATH_MAX, "%s", path); /* no longer one names a file */
	return dirname(copy); /* NOLINT(concurrency-mt-unsafe): glibc's keeps no state */
}

enum qd_atomic_step qd_atomic_sync_parent(const char *path)
{
	char copy[PATH_MAX];
	const int fd = open(parent_of(path, copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (fd < 0)
		return QD_ATOMIC_OPEN_DIRECTORY;
	return close_after(fd, fsync(fd) == 0) ? QD_ATOMIC_DONE : QD_ATOMIC_SYNC_DIRECTORY;
}

enum qd_atomic_step qd_atomic_replace(const char *path, const struct qd_atomic_file *f)
{
	char temporary[PATH_MAX];
	errno = ENAMETOOLONG;
	if (snprintf(temporary, sizeof temporary, "%s.new", path) >= (int)sizeof temporary)
		return QD_ATOMIC_OPEN;
	const enum qd_atomic_step step = qd_atomic_write(AT_FDCWD, temporary, f);
	if (step != QD_ATOMIC_DONE)
		return step;
	const bool exchanged =
		f->keeps_spare && renameat2(AT_FDCWD, temporary, AT_FDCWD, path, RENAME_EXCHANGE) == 0;
	if (!exchanged && rename(temporary, path) != 0)
		return discard(AT_FDCWD, temporary, f, QD_ATOMIC_RENAME);
	if (f->keeps_spare && !exchanged)
		(void)qd_reserve_file(temporary, f->len_bytes); /* else the next write needs space */
	return f->transient ? QD_ATOMIC_DONE : qd_atomic_sync_parent(path);
}

void qd_atomic_explain(enum qd_atomic_step step, const char *path, char *why, size_t why_bytes)
{
	static const char *const texts[] = {
		[QD_ATOMIC_OPEN] = ".new: cannot be written",
		[QD_ATOMIC_WRITE] = ".new: cannot be written",
		[QD_ATOMIC_RENAME] = ".new: cannot be renamed",
		[QD_ATOMIC_OPEN_DIRECTORY] = ": cannot be opened",
		[QD_ATOMIC_SYNC_DIRECTORY] = ": fsync",
	};
	char copy[PATH_MAX];
	const int problem = errno;
	(void)snprintf(why, why_bytes, "%s%s: %s", step > QD_ATOMIC_RENAME ? parent_of(path, copy) : path,
		       texts[step], strerrordesc_np(problem));
	errno = problem;
}

int qd_reserve_file(const char *path, size_t len_bytes)
{
	struct stat st;
	const int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, 0600);
	if (fd < 0)
		return errno;
	const bool enough = fstat(fd, &st) == 0 && (size_t)st.st_size >= len_bytes;
	const int problem = enough ? 0 : posix_fallocate(fd, 0, (off_t)len_bytes);
	(void)close(fd); /* it holds nothing that could be lost */
	return problem;
}
