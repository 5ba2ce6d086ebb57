/* SPDX-License-Identifier: Apache-2.0 */
#include "os/program.h"

#include "base/assert.h"
#include "os/aside.h"
#include "os/datagram.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

void qd_program_find(const char *name, char to[QD_PROGRAM_BYTES])
{
	char self[QD_PROGRAM_BYTES - 32];
	ssize_t n = readlink("/proc/self/exe", self, sizeof self - 1);
	if (n > 0) {
		self[n] = '\0';
		char *slash = strrchr(self, '/');
		if (slash != NULL)
			*slash = '\0';
		(void)snprintf(to, QD_PROGRAM_BYTES, "%s/%s", self, name);
		if (access(to, X_OK) == 0)
			return;
	}
	(void)snprintf(to, QD_PROGRAM_BYTES, "%s/%s", QD_LIBEXECDIR, name);
}

/* `report` gets the errno if the program is not executed. It stays open above the program's descriptors until then. */
static _Noreturn void become(const struct qd_program *p, int report)
{
	int fds[QD_PROGRAM_FDS_MAX];
	const int end = p->fds_count > STDERR_FILENO ? p->fds_count : STDERR_FILENO + 1;
	bool good = !p->has_own_session || setsid() >= 0;
	report = fcntl(report, F_DUPFD_CLOEXEC, end);
	for (int i = 0; i < p->fds_count; i++)
		fds[i] = p->fds[i] == i ? i : fcntl(p->fds[i], F_DUPFD_CLOEXEC, end);
	for (int i = 0; i < p->fds_count; i++)
		good = good && (fds[i] == i ? fcntl(i, F_SETFD, 0) : dup2(fds[i], i)) >= 0;
	if (good && (report == end || dup3(report, end, O_CLOEXEC) >= 0)) {
		char file[QD_PROGRAM_BYTES];
		char *argv[] = {file, p->word, NULL};
		report = end;
		(void)syscall(SYS_close_range, (unsigned)end + 1u, ~0u, 0u); /* cannot fail with these */
		qd_program_find(p->name, file);
		(void)execv(file, argv);
	}
	const int problem = errno;
	(void)!write(report, &problem, sizeof problem); /* nobody may wait for it any more */
	_exit(127);
}

int qd_program_start(const struct qd_program *p, pid_t *pid)
{
	int report[2];
	qd_assert(p->fds_count <= QD_PROGRAM_FDS_MAX);
	if (pipe2(report, O_CLOEXEC) != 0)
		return errno;
	const pid_t child = fork();
	if (child == 0)
		become(p, report[1]);
	int problem = child < 0 ? errno : 0;
	qd_close(&report[1]);
	if (child > 0 && poll(&(struct pollfd){.fd = report[0], .events = POLLIN}, 1, QD_ASIDE_MS) > 0 &&
	    read(report[0], &problem, sizeof problem) > 0)
		(void)waitpid(child, NULL, 0); /* it is exiting */
	qd_close(&report[0]);
	if (problem == 0)
		*pid = child;
	return problem;
}

bool qd_program_keep_capabilities(uint32_t keep)
{
	struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
	struct __user_cap_data_struct have[2] = {{0}};
	if (syscall(SYS_capget, &header, have) != 0)
		return false;
	have[0].permitted &= keep;
	have[0].effective &= keep;
	have[0].inheritable = 0;
	have[1] = (struct __user_cap_data_struct){0};
	return syscall(SYS_capset, &header, have) == 0;
}

void qd_program_lower_thread(void)
{
	(void)qd_program_keep_capabilities(1u << CAP_IPC_LOCK | 1u << CAP_DAC_OVERRIDE);
	(void)prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
}
