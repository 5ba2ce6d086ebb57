/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/process/started.h"

#include "os/aside.h"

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

static void look(const void *question, void *is_noted)
{
	const struct qd_started *s = question;
	char path[PATH_MAX];
	*(bool *)is_noted = access(path_of(s, s->group, path), F_OK) == 0 || errno != ENOENT;
}

bool qd_started_is_noted(const struct qd_started *s)
{
	bool is_noted = s->state_dir[0] != '\0';
	if (is_noted)
		(void)qd_aside_ask(look, s, &is_noted, sizeof is_noted);
	return is_noted;
}

static void forget(const void *question, void *is_gone)
{
	const struct qd_started *s = question;
	char path[PATH_MAX];
	*(bool *)is_gone = unlink(path_of(s, s->group, path)) == 0;
}

void qd_started_forget(const struct qd_started *s)
{
	bool is_gone = false; /* one that stays costs a check at the next start */
	if (s->state_dir[0] != '\0')
		(void)qd_aside_ask(forget, s, &is_gone, sizeof is_gone);
}
