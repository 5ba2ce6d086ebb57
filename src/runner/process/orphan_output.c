/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/process/orphan_output.h"

#include "runner/process/descendants.h"
#include "runner/process/log.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
	PIPES_MAX =
		16, /* of one resource: its start's, and those of a few calls that left something behind */
	FDS_A_PROCESS = 32, /* the first ones; a server has thousands, and the lease does not wait */
};

struct search {
	struct qd_outputs *outputs;
	const struct qd_output_source *source;
	uint32_t count;
	ino_t found[PIPES_MAX];
	bool refused;
};

/* The mode of the link is that of the descriptor (proc(5)). Nothing else is followed: its file system may hang. */
static bool is_output(int folder, const char *fd, ino_t *pipe)
{
	char target[32] = "";
	struct stat link;
	if (readlinkat(folder, fd, target, sizeof target - 1) <= 0 || strncmp(target, "pipe:[", 6) != 0 ||
	    fstatat(folder, fd, &link, AT_SYMLINK_NOFOLLOW) != 0)
		return false;
	*pipe = (ino_t)strtoull(target + 6, NULL, 10);
	return (link.st_mode & S_IRUSR) != 0 && (link.st_mode & S_IWUSR) != 0;
}

static void take(struct search *s, int folder, const char *fd)
{
	ino_t pipe = 0;
	if (s->count == PIPES_MAX || !is_output(folder, fd, &pipe))
		return;
	for (uint32_t i = 0; i < s->count; i++)
		if (s->found[i] == pipe)
			return;
	const int reader = openat(folder, fd, O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
	if (reader >= 0 && qd_output_adopt(s->outputs, s->source, reader))
		s->found[s->count++] = pipe;
}

static void search_process(void *context, pid_t pid)
{
	struct search *s = context;
	char path[32];
	(void)snprintf(path, sizeof path, "/proc/%d/fd", (int)pid);
	DIR *fds = opendir(path);
	if (fds == NULL) {
		s->refused = s->refused || errno != ENOENT;
		return;
	}
	for (int i = 0; i < FDS_A_PROCESS; i++) {
		/* NOLINTNEXTLINE(concurrency-mt-unsafe): this stream is nobody else's */
		const struct dirent *d = readdir(fds);
		if (d == NULL)
			break;
		errno = 0;
		take(s, dirfd(fds), d->d_name);
		s->refused = s->refused || errno == EACCES;
	}
	(void)closedir(fds); /* read-only: nothing can be lost */
}

void qd_orphan_output_find(struct qd_outputs *o, const struct qd_cgroups *cgroups, const char *cgroup,
			   const struct qd_output_source *source)
{
	struct search s = {.outputs = o, .source = source};
	if (cgroups->folder[0] != '\0')
		qd_descendants_each(cgroups, cgroup, search_process, &s);
	if (s.refused && s.count == 0)
		qd_log_line(QD_LEVEL_ERROR,
			    "%s/%s: what it prints cannot be read without CAP_SYS_PTRACE, and it waits when "
			    "the pipe is full: move or restart the group",
			    source->group, source->resource);
}
