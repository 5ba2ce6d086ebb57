/* SPDX-License-Identifier: Apache-2.0 */
#include "os/spool.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <linux/magic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <sys/vfs.h>
#include <unistd.h>

/* Before what was written at once stands a line with the instant; it begins with a byte that no other line begins with. */
enum { MARK = '\x01', PATH_BYTES = 512 };

bool qd_spool_make(const char *folder)
{
	return (mkdir(folder, 0700) == 0 || errno == EEXIST) && qd_spool_is_there(folder);
}

bool qd_spool_is_there(const char *folder)
{
	struct statfs fs;
	if (statfs(folder, &fs) != 0)
		return false;
	if (fs.f_type == TMPFS_MAGIC || fs.f_type == RAMFS_MAGIC)
		return true;
	errno = ENOTSUP;
	return false;
}

static bool path_of(const char *folder, const char *name, const char *end, char to[PATH_BYTES])
{
	const int len = snprintf(to, PATH_BYTES, "%s/%s%s", folder, name, end);
	return len > 0 && len < PATH_BYTES;
}

void qd_spool_put(const char *folder, const char *name, int64_t unix_ms, const char *lines, size_t len_bytes)
{
	char path[PATH_BYTES];
	char old[PATH_BYTES];
	char head[32];
	struct stat st;
	if (len_bytes == 0 || !path_of(folder, name, "", path) || !path_of(folder, name, "~", old))
		return;
	const int fd = open(path, O_WRONLY | O_APPEND | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
	if (fd < 0)
		return;
	const int head_len = snprintf(head, sizeof head, "%c%" PRId64 "\n", MARK, unix_ms);
	union { /* writev() takes the text without const; it does not change it */
		/* cppcheck-suppress unusedStructMember */
		const char *given;
		void *wanted;
	} text = {.given = lines};
	const struct iovec parts[] = {{head, (size_t)head_len}, {text.wanted, len_bytes}};
	const ssize_t written = writev(fd, parts, 2);
	const bool full = written < 0 || fstat(fd, &st) != 0 || st.st_size >= QD_SPOOL_BYTES / 2;
	(void)close(fd); /* it is memory: there is nothing to wait for */
	if (full)
		(void)rename(path, old); /* else it grows by one more */
}

/* Texts of one file. */
static void read_lines(char *text, size_t len_bytes, qd_spool_line_fn *fn, void *context)
{
	int64_t unix_ms = 0;
	size_t at = 0;
	while (at < len_bytes) {
		char *line = text + at;
		const char *end = memchr(line, '\n', len_bytes - at);
		const size_t len = end != NULL ? (size_t)(end - line) : len_bytes - at;
		line[len] = '\0'; /* the newline, or the byte behind the text */
		if (line[0] == MARK)
			unix_ms = strtoll(line + 1, NULL, 10);
		else
			fn(context, unix_ms, line, len);
		at += len + 1;
	}
}

void qd_spool_read(const char *folder, const char *name, qd_spool_line_fn *fn, void *context)
{
	static const char *const ends[] = {"~", ""};
	char path[PATH_BYTES];
	for (size_t i = 0; i < 2; i++) {
		char *text = malloc(QD_SPOOL_BYTES + 1);
		const int fd = text != NULL && path_of(folder, name, ends[i], path)
				       ? open(path, O_RDONLY | O_NOFOLLOW | O_CLOEXEC)
				       : -1;
		const ssize_t n = fd >= 0 ? read(fd, text, QD_SPOOL_BYTES) : 0;
		if (n > 0)
			read_lines(text, (size_t)n, fn, context);
		if (fd >= 0)
			(void)close(fd); /* nothing was written */
		free(text);
	}
}
