/* SPDX-License-Identifier: Apache-2.0 */
#include "os/process_lock.h"

#include "base/assert.h"

#include <errno.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

void qd_process_lock_name(const char *role, const uint8_t machine_id[16], uint32_t node_id,
			  const char *cluster, char to[QD_PROCESS_LOCK_NAME_MAX])
{
	char machine[17];
	uint64_t short_id = 0;
	for (int i = 0; i < 16; i++) /* both halves count: test machines differ in the last digit */
		short_id = (short_id << 8 | short_id >> 56) ^ machine_id[i];
	(void)snprintf(machine, sizeof machine, "%016llx", (unsigned long long)short_id);
	(void)snprintf(to, QD_PROCESS_LOCK_NAME_MAX, "%s of node %u, machine %s, cluster %s", role, node_id,
		       machine, cluster);
}

/* An abstract name: there is no file that anybody could remove. */
static socklen_t address_of(const char *name, struct sockaddr_un *address)
{
	const size_t len = strnlen(name, QD_PROCESS_LOCK_NAME_MAX);
	qd_assert(len < QD_PROCESS_LOCK_NAME_MAX && QD_PROCESS_LOCK_NAME_MAX < sizeof address->sun_path);
	*address = (struct sockaddr_un){.sun_family = AF_UNIX};
	memcpy(address->sun_path + 1, name, len);
	return (socklen_t)(offsetof(struct sockaddr_un, sun_path) + 1 + len);
}

/* Who listens there; it never accepts, the kernel says it all the same. */
static struct ucred ask(const struct sockaddr_un *address, socklen_t address_bytes)
{
	struct ucred who = {0};
	socklen_t len = sizeof who;
	const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd < 0)
		return who;
	if (connect(fd, (const struct sockaddr *)address, address_bytes) != 0 ||
	    getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &who, &len) != 0)
		who = (struct ucred){0};
	(void)close(fd); /* nothing was sent */
	return who;
}

int qd_process_lock_take(const char *name, pid_t *holder)
{
	struct sockaddr_un address;
	const socklen_t address_bytes = address_of(name, &address);
	*holder = 0;
	const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd < 0)
		return -errno;
	if (bind(fd, (const struct sockaddr *)&address, address_bytes) == 0 && listen(fd, SOMAXCONN) == 0)
		return fd;
	const int problem = errno;
	(void)close(fd); /* nobody has it through us */
	if (problem != EADDRINUSE)
		return -problem;
	const struct ucred who = ask(&address, address_bytes);
	*holder = who.pid;
	return who.pid != 0 && who.uid != 0 && who.uid != geteuid() ? -EPERM : -EADDRINUSE;
}

bool qd_process_lock_is_wanted(int fd)
{
	const int asks = accept(fd, NULL, NULL);
	if (asks < 0)
		return false;
	(void)close(asks); /* nothing is said */
	return true;
}
