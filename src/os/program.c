/* SPDX-License-Identifier: Apache-2.0 */
#include "os/program.h"

#include <errno.h>
#include <linux/capability.h>
#include <spawn.h>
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
	char *argv[QD_PROGRAM_WORDS_MAX + 2] = {program};
	posix_spawn_file_actions_t files;
	posix_spawnattr_t how;
	qd_program_find(name, program);
	for (size_t i = 0; i < QD_PROGRAM_WORDS_MAX && words[i] != NULL; i++)
		argv[i + 1] = words[i];
	if (posix_spawnattr_init(&how) != 0 || posix_spawn_file_actions_init(&files) != 0)
		return ENOMEM;
	const bool ready = posix_spawnattr_setflags(&how, POSIX_SPAWN_SETSID) == 0 &&
			   posix_spawn_file_actions_adddup2(&files, fds[0], 0) == 0 &&
			   posix_spawn_file_actions_adddup2(&files, fds[1], 1) == 0 &&
			   posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1) == 0;
	const int problem = ready ? posix_spawn(pid, program, &files, &how, argv, environ) : ENOMEM;
	(void)posix_spawn_file_actions_destroy(&files); /* these free, and no more */
	(void)posix_spawnattr_destroy(&how);
	return problem;
}

bool qd_program_keep_rights(uint32_t keep)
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

void qd_program_humble_thread(void)
{
	(void)qd_program_keep_rights(1u << CAP_IPC_LOCK | 1u << CAP_DAC_OVERRIDE);
	(void)prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
}
