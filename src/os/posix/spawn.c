/* SPDX-License-Identifier: Apache-2.0 */
#include "os/posix/spawn.h"

#include "base/assert.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

/* *copy: a descriptor for the caller to close afterwards, if one is made. */
static int hand_over(posix_spawn_file_actions_t *files, const struct qd_spawn *s, int number, int *copy)
{
	const int fd = s->fds[number];
	if (fd == QD_SPAWN_KEEP)
		return 0;
	if (fd == QD_SPAWN_NULL)
		return posix_spawn_file_actions_addopen(files, number, "/dev/null", O_RDWR, 0);
	if (fd >= number)
		return posix_spawn_file_actions_adddup2(files, fd, number);
	*copy = fcntl(fd, F_DUPFD_CLOEXEC, s->fds_count); /* by its turn the child has replaced `fd` */
	return *copy < 0 ? errno : posix_spawn_file_actions_adddup2(files, *copy, number);
}

static int execute(const struct qd_spawn *s, const posix_spawn_file_actions_t *files, pid_t *pid)
{
	/* posix_spawnp() changes nothing behind these pointers (POSIX, rationale of exec). */
	union {
		/* cppcheck-suppress unusedStructMember */
		const char *const *given;
		char *const *wanted;
	} argv = {.given = s->argv}, variables = {.given = s->variables};
	const int flags = (s->group == QD_SPAWN_OWN_GROUP ? POSIX_SPAWN_SETPGROUP : 0) |
			  (s->unblocks_signals ? POSIX_SPAWN_SETSIGMASK : 0);
	posix_spawnattr_t how;
	sigset_t none;
	(void)sigemptyset(&none);
	if (posix_spawnattr_init(&how) != 0)
		return ENOMEM;
	int problem = EINVAL;
	if (posix_spawnattr_setflags(&how, (short)flags) == 0 && posix_spawnattr_setsigmask(&how, &none) == 0)
		problem = posix_spawnp(pid, s->file != NULL ? s->file : s->argv[0], files, &how, argv.wanted,
				       s->variables != NULL ? variables.wanted : environ);
	(void)posix_spawnattr_destroy(&how); /* it only frees */
	return problem;
}

int qd_spawn(const struct qd_spawn *s, pid_t *pid)
{
	int copies[QD_SPAWN_FDS_MAX] = {0};
	posix_spawn_file_actions_t files;
	qd_assert(s->fds_count <= QD_SPAWN_FDS_MAX);
	int problem = posix_spawn_file_actions_init(&files);
	if (problem != 0)
		return problem;
	for (int i = 0; i < s->fds_count && problem == 0; i++)
		problem = hand_over(&files, s, i, &copies[i]);
	if (problem == 0 && s->closes_others)
		problem = posix_spawn_file_actions_addclosefrom_np(
			&files, s->fds_count > STDERR_FILENO ? s->fds_count : STDERR_FILENO + 1);
	if (problem == 0)
		problem = execute(s, &files, pid);
	(void)posix_spawn_file_actions_destroy(&files); /* it only frees */
	for (int i = 0; i < s->fds_count; i++)
		if (copies[i] > 0)
			(void)close(copies[i]); /* nothing was written to it */
	return problem;
}

int qd_spawn_output(const char *const *argv, char *to, size_t cap_bytes)
{
	const int fd = memfd_create(argv[0], MFD_CLOEXEC);
	const struct qd_spawn how = {.argv = argv, .fds = {QD_SPAWN_NULL, fd, QD_SPAWN_NULL}, .fds_count = 3};
	pid_t pid = 0;
	int status = 0;
	const bool ended = fd >= 0 && qd_spawn(&how, &pid) == 0 && waitpid(pid, &status, 0) == pid;
	ssize_t len = ended ? pread(fd, to, cap_bytes - 1, 0) : 0;
	while (len > 0 && (to[len - 1] == '\n' || to[len - 1] == ' '))
		len--;
	to[len > 0 ? len : 0] = '\0';
	if (fd >= 0)
		(void)close(fd); /* it was read */
	return ended && WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}
