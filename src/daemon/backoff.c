/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/backoff.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

/* Whatever fails here costs no more than the pause. */
void qd_backoff_start(const char *folder)
{
	char path[PATH_MAX];
	struct timespec last = {0}, now = {0};
	if (folder == NULL || snprintf(path, sizeof path, "%s/last-start", folder) >= (int)sizeof path)
		return;
	const int fd = open(path, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
	if (fd < 0)
		return;
	(void)clock_gettime(CLOCK_BOOTTIME, &now);
	if (read(fd, &last, sizeof last) == (ssize_t)sizeof last && last.tv_sec <= now.tv_sec) {
		last.tv_sec++;
		(void)clock_nanosleep(CLOCK_BOOTTIME, TIMER_ABSTIME, &last, NULL);
		(void)clock_gettime(CLOCK_BOOTTIME, &now);
	}
	(void)!pwrite(fd, &now, sizeof now, 0);
	(void)close(fd);
}
