/* SPDX-License-Identifier: Apache-2.0 */
#include "agents/filesystem/health.h"

#include "agents/filesystem/sysfs.h"
#include "os/posix/read_file.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

enum { WRITE_MS = 2000 }; /* a refusal comes at once */

int qd_health_read(const char *directory)
{
	DIR *folder = opendir(directory);
	if (folder == NULL)
		return errno;
	errno = 0;
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread */
	const int problem = readdir(folder) == NULL ? errno : 0;
	(void)closedir(folder); /* it was only read */
	return problem;
}

/* As fork(), for what may sleep on the disk. Whoever reads the agent's output does not wait for the child. */
static pid_t fork_aside(void)
{
	const pid_t child = fork();
	if (child == 0)
		(void)syscall(SYS_close_range, 0u, ~0u, 0u); /* else it is waited for */
	return child;
}

static int write_unnamed(const char *directory)
{
	const int fd = open(directory, O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600);
	if (fd >= 0 && write(fd, "", 1) == 1)
		return 0;
	return errno == EROFS || errno == EIO || errno == EUCLEAN || errno == EBADMSG ? errno : 0;
}

int qd_health_write(const char *directory)
{
	int status = 0;
	const pid_t child = fork_aside();
	if (child == 0)
		_exit(write_unnamed(directory));
	struct pollfd end = {.fd = child < 0 ? -1 : (int)syscall(SYS_pidfd_open, child, 0u),
			     .events = POLLIN};
	if (end.fd < 0) {
		(void)printf("<4>no write can be tried: %s\n", strerrordesc_np(errno));
		return 0;
	}
	const bool ended = poll(&end, 1, WRITE_MS) == 1 && waitpid(child, &status, 0) == child;
	(void)close(end.fd); /* nothing was written */
	return ended && WIFEXITED(status) ? WEXITSTATUS(status) : 0;
}

bool qd_health_has_errors(dev_t device)
{
	char name[NAME_MAX + 1], path[PATH_MAX], count[16];
	if (!qd_sysfs_name(device, name))
		return false;
	(void)snprintf(path, sizeof path, "/sys/fs/ext4/%s/errors_count", name);
	return qd_file_read_line(path, count, sizeof count) && strcmp(count, "0") != 0;
}

bool qd_health_thaw(const char *directory)
{
	const int fd = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	bool thawed = false;
	while (fd >= 0 && ioctl(fd, FITHAW, 0) == 0) /* freezes can be nested */
		thawed = true;
	if (fd >= 0)
		(void)close(fd); /* read-only: nothing can be lost */
	return thawed;
}

void qd_health_flush(const char *directory)
{
	if (fork_aside() != 0)
		return;
	const int fd = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	_exit(fd >= 0 && syncfs(fd) == 0 ? 0 : 1);
}
