/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes, by name, client programs that hand their work to another process. A `command` is a path or a
 * name, optionally followed by arguments. */
#ifndef QD_OS_EXPOSURE_CLIENT_PROGRAM_H
#define QD_OS_EXPOSURE_CLIENT_PROGRAM_H

#include <stdbool.h>
#include <string.h>

/* NULL ends `names`. */
static inline bool qd_program_is_one_of(const char *command, const char *const *names)
{
	const size_t end = strcspn(command, " ");
	size_t from = end;
	while (from > 0 && command[from - 1] != '/')
		from--;
	while (*names != NULL &&
	       (strlen(*names) != end - from || strncmp(command + from, *names, end - from) != 0))
		names++;
	return *names != NULL;
}

/* It asks a daemon, or another machine: those processes are no descendants of it. */
static inline bool qd_program_is_remote(const char *command)
{
	static const char *const NAMES[] = {"ctr",     "docker", "docker-compose", "machinectl",
					    "nerdctl", "ssh",	 "systemd-run",	   NULL};
	return qd_program_is_one_of(command, NAMES);
}

static inline bool qd_program_changes_user(const char *command)
{
	static const char *const NAMES[] = {"runuser", "su", NULL};
	return qd_program_is_one_of(command, NAMES);
}

static inline bool qd_program_is_shell(const char *command)
{
	static const char *const NAMES[] = {"bash", "dash", "sh", NULL};
	return qd_program_is_one_of(command, NAMES);
}

/* With pam_systemd, what it starts is in the cgroup of a session. */
static inline bool qd_program_opens_session(const char *command)
{
	static const char *const NAMES[] = {"su", "sudo", NULL};
	return qd_program_is_one_of(command, NAMES);
}

/* Those processes are in another cgroup: freezing its own suspends nothing. */
static inline bool qd_program_is_client(const char *command)
{
	static const char *const NAMES[] = {"conmon", "crun", "lxc-start", "podman", "runc", NULL};
	return qd_program_is_remote(command) || qd_program_opens_session(command) ||
	       qd_program_is_one_of(command, NAMES);
}

#endif
