/* SPDX-License-Identifier: Apache-2.0 */
#include "os/program.h"

#include "os/posix/spawn.h"

#include <linux/capability.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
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

int qd_program_start(const char *name, char *const *words, const int fds[2], pid_t *pid)
{
	char program[QD_PROGRAM_BYTES];
	const char *argv[QD_PROGRAM_WORDS_MAX + 2] = {program};
	qd_program_find(name, program);
	for (size_t i = 0; i < QD_PROGRAM_WORDS_MAX && words[i] != NULL; i++)
		argv[i + 1] = words[i];
	const struct qd_spawn how = {.argv = argv,
				     .fds = {fds[0], fds[1]},
				     .fds_count = 2,
				     .closes_others = true,
				     .group = QD_SPAWN_OWN_SESSION};
	return qd_spawn(&how, pid);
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
