/* SPDX-License-Identifier: Apache-2.0 */
/* Runs an agent for its metadata. */
#include "os/loop.h"
#include "os/owned_file.h"
#include "os/posix/spawn.h"
#include "ocf/meta.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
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
	(void)snprintf(root, sizeof(root), "OCF_ROOT=%.*s", (int)(strstr(file, "/resource.d/") - file), file);
	(void)snprintf(type, sizeof(type), "OCF_RESOURCE_TYPE=%s", strchr(agent, ':') + 1);
	const char *const argv[] = {file, "meta-data", NULL};
	const char *const variables[] = {"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
					 "LANG=C",
					 root,
					 "OCF_RA_VERSION_MAJOR=1",
					 "OCF_RESOURCE_INSTANCE=metadata",
					 type,
					 NULL};
	const struct qd_spawn how = {.argv = argv,
				     .variables = variables,
				     .fds = {QD_SPAWN_NULL, out, QD_SPAWN_NULL},
				     .fds_count = 3,
				     .group = QD_SPAWN_OWN_GROUP};
	return qd_spawn(&how, pid);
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
