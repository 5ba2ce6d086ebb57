/* SPDX-License-Identifier: Apache-2.0 */
/* Runs an agent for its metadata. */
#include "os/loop.h"
#include "os/owned_file.h"
#include "ocf/meta.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
	LIMIT_MS = 10000,
	XML_MAX = 1 << 20,
};

/* In a process group of its own. The errno of a failure. */
static int spawn(const char *file, const char *agent, int out, pid_t *pid)
{
	char root[QD_OCF_FILE_MAX + 16];
	char type[QD_OCF_FILE_MAX + 32];
	char program[QD_OCF_FILE_MAX];
	char action[] = "meta-data";
	char path[] = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
	char lang[] = "LANG=C";
	char major[] = "OCF_RA_VERSION_MAJOR=1";
	char instance[] = "OCF_RESOURCE_INSTANCE=metadata";
	(void)snprintf(program, sizeof(program), "%s", file);
	(void)snprintf(root, sizeof(root), "OCF_ROOT=%.*s", (int)(strstr(file, "/resource.d/") - file), file);
	(void)snprintf(type, sizeof(type), "OCF_RESOURCE_TYPE=%s", strchr(agent, ':') + 1);
	char *const argv[] = {program, action, NULL};
	char *const variables[] = {path, lang, root, major, instance, type, NULL};
	posix_spawn_file_actions_t files;
	posix_spawnattr_t how;
	int problem = posix_spawn_file_actions_init(&files);
	if (problem != 0)
		return problem;
	problem = posix_spawnattr_init(&how);
	if (problem == 0)
		problem = posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDWR, 0);
	if (problem == 0)
		problem = posix_spawn_file_actions_adddup2(&files, out, STDOUT_FILENO);
	if (problem == 0)
		problem = posix_spawn_file_actions_adddup2(&files, STDIN_FILENO, STDERR_FILENO);
	if (problem == 0)
		problem = posix_spawnattr_setflags(&how, POSIX_SPAWN_SETPGROUP);
	if (problem == 0)
		problem = posix_spawn(pid, program, &files, &how, argv, variables);
	(void)posix_spawnattr_destroy(&how); /* never fails here */
	(void)posix_spawn_file_actions_destroy(&files);
	return problem;
}

/* Until its end, or the time is over. The number of bytes. */
static size_t read_all(int fd, char *to)
{
	const struct qd_mono end = qd_mono_add(qd_clock_now(), qd_span_ms(LIMIT_MS));
	size_t len = 0;
	struct pollfd wait = {.fd = fd, .events = POLLIN};
	while (len < XML_MAX && !qd_mono_reached(qd_clock_now(), end)) {
		if (poll(&wait, 1, LIMIT_MS / 10) <= 0)
			continue;
		const ssize_t n = read(fd, to + len, XML_MAX - len);
		if (n == 0 || (n < 0 && errno != EINTR))
			break;
		len += n > 0 ? (size_t)n : 0;
	}
	return len;
}

struct qd_ocf *qd_ocf_ask(const char *agent, char why[QD_OCF_WHY_MAX])
{
	char file[QD_OCF_FILE_MAX];
	int fds[2] = {-1, -1};
	pid_t pid = 0;
	struct qd_ocf *found = NULL;
	qd_ocf_file(agent, file);
	if (access(file, X_OK) != 0) {
		(void)snprintf(why, QD_OCF_WHY_MAX, "%s cannot be run here: %s", file,
			       strerrordesc_np(errno));
		return NULL;
	}
	if (!qd_owned_file_check(file, why, QD_OCF_WHY_MAX))
		return NULL;
	char *xml = malloc(XML_MAX);
	int problem = xml == NULL ? ENOMEM : pipe2(fds, O_CLOEXEC) != 0 ? errno : 0;
	if (problem == 0)
		problem = spawn(file, agent, fds[1], &pid);
	if (fds[1] >= 0)
		(void)close(fds[1]); /* nothing was written to it */
	if (problem == 0) {
		const size_t len = read_all(fds[0], xml);
		(void)kill(-pid, SIGKILL); /* fails when it has ended, which is usual */
		(void)waitpid(pid, NULL, 0);
		found = qd_ocf_read(xml, len, why);
	} else {
		(void)snprintf(why, QD_OCF_WHY_MAX, "%s: %s", file, strerrordesc_np(problem));
	}
	if (fds[0] >= 0)
		(void)close(fds[0]); /* read-only */
	free(xml);
	return found;
}
