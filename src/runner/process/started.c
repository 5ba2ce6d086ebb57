/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/process/started.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

/* "": their folder. */
static const char *path_of(const struct qd_started *s, const char *group, char path[PATH_MAX])
{
	(void)snprintf(path, PATH_MAX, "%s/started/%s", s->state_dir, group); /* both are short */
	return path;
}

bool qd_started_note(const struct qd_started *s)
{
	char path[PATH_MAX];
	if (s->state_dir[0] == '\0' || access(path_of(s, s->group, path), F_OK) == 0)
		return true;
	if (mkdir(path_of(s, "", path), 0700) != 0 && errno != EEXIST)
		return false;
	const int fd = open(path_of(s, s->group, path), O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
	return fd >= 0 && close(fd) == 0;
}

bool qd_started_is_noted(const struct qd_started *s)
{
	char path[PATH_MAX];
	return s->state_dir[0] != '\0' && (access(path_of(s, s->group, path), F_OK) == 0 || errno != ENOENT);
}

void qd_started_forget(const struct qd_started *s)
{
	if (s->state_dir[0] == '\0')
		return;
	char path[PATH_MAX];
	(void)unlink(path_of(s, s->group, path)); /* one that stays costs a check at the next start */
}
