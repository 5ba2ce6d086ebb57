/* SPDX-License-Identifier: Apache-2.0 */
/* Programs whose work is done by processes of another cgroup: freezing them suspends nothing. */
#ifndef QD_DRV_CLIENT_PROGRAM_H
#define QD_DRV_CLIENT_PROGRAM_H

#include <stdbool.h>
#include <string.h>

/* `command` is a path or a name, perhaps with arguments behind it. */
static inline bool qd_program_is_client(const char *command)
{
	static const char *const CLIENTS[] = {
		"conmon", "crun", "ctr", "docker", "docker-compose", "lxc-start",  "machinectl", "nerdctl",
		"podman", "runc", "ssh", "su",	   "sudo",	     "systemd-run"};
	const size_t end = strcspn(command, " ");
	size_t from = end;
	while (from > 0 && command[from - 1] != '/')
		from--;
	for (size_t i = 0; i < sizeof CLIENTS / sizeof *CLIENTS; i++)
		if (strlen(CLIENTS[i]) == end - from && strncmp(command + from, CLIENTS[i], end - from) == 0)
			return true;
	return false;
}

#endif
