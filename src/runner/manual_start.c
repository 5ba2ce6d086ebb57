/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/manual_start.h"

#include <dirent.h>
#include <fcntl.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { TEXT_BYTES = 4096 }; /* a longer command line is not recognised */

/* With two NULs behind it. */
static bool read_of(int process, const char *name, char text[TEXT_BYTES])
{
	const int fd = openat(process, name, O_RDONLY | O_CLOEXEC);
	const ssize_t n = fd >= 0 ? read(fd, text, TEXT_BYTES - 2) : -1;
	if (fd >= 0)
		(void)close(fd); /* read-only: nothing can be lost */
	memset(text + (n > 0 ? n : 0), 0, 2);
	return n > 0;
}

static const char *last_part(const char *path)
{
	const char *slash = strrchr(path, '/');
	return slash != NULL ? slash + 1 : path;
}

static const char *next_word(const char *word)
{
	return word + strlen(word) + 1;
}

static bool is_call(const char *line, const struct qd_table *table, const struct qd_table_resource *r)
{
	const char *word = qd_table_text(table, r->words);
	if (strcmp(last_part(line), last_part(qd_table_text(table, r->agent))) != 0)
		return false;
	for (line = next_word(line); *word != '\0' && *line != '\0' && strcmp(line, word + 1) == 0;
	     line = next_word(line))
		word = next_word(word);
	return *word == '\0' && *line == '\0';
}

/* By /etc/passwd alone: a directory service could keep the runner waiting. */
static uid_t user_of(const struct qd_table *table, const struct qd_table_resource *r)
{
	const char *setting = qd_table_text(table, r->launch);
	while (*setting != '\0' && strncmp(setting, "user=", strlen("user=")) != 0)
		setting = next_word(setting);
	const char *name = *setting != '\0' ? setting + strlen("user=") : "0";
	if (name[strspn(name, "0123456789")] == '\0')
		return (uid_t)strtoul(name, NULL, 10);
	char room[TEXT_BYTES];
	struct passwd entry, *found = NULL;
	FILE *users = fopen("/etc/passwd", "re");
	while (users != NULL && fgetpwent_r(users, &entry, room, sizeof room, &found) == 0 &&
	       strcmp(entry.pw_name, name) != 0)
		;
	if (users != NULL)
		(void)fclose(users); /* read-only: nothing can be lost */
	return found != NULL ? found->pw_uid : 0;
}

/* A script's command line begins with its interpreter. The line is read last, for that waits for the process's memory. */
static bool is_copy(int process, uid_t user, const struct qd_table *table, const struct qd_table_resource *r)
{
	char text[TEXT_BYTES];
	struct stat owner, net, own_net;
	if (fstat(process, &owner) != 0 || (owner.st_uid != user && owner.st_uid != geteuid()) ||
	    !read_of(process, "comm", text) ||
	    strncmp(text, last_part(qd_table_text(table, r->agent)), strcspn(text, "\n")) != 0)
		return false;
	if (fstatat(process, "ns/net", &net, 0) != 0 || stat("/proc/self/ns/net", &own_net) != 0 ||
	    net.st_ino != own_net.st_ino || !read_of(process, "cgroup", text) ||
	    strstr(text, "/" QD_ROOMS_PREFIX) != NULL)
		return false;
	return read_of(process, "cmdline", text) &&
	       (is_call(text, table, r) || is_call(next_word(text), table, r));
}

pid_t qd_manual_start_adopt(const struct qd_rooms *rooms, const char *room, const struct qd_table *table,
			    const struct qd_table_resource *r)
{
	const uid_t user = user_of(table, r);
	pid_t adopted = 0;
	DIR *all = opendir("/proc");
	if (all == NULL)
		return 0;
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread, and this stream is nobody else's */
	for (const struct dirent *d = readdir(all); d != NULL; d = readdir(all)) {
		const pid_t pid = (pid_t)strtol(d->d_name, NULL, 10);
		const int process =
			pid > 0 ? openat(dirfd(all), d->d_name, O_RDONLY | O_DIRECTORY | O_CLOEXEC) : -1;
		if (process < 0)
			continue;
		if (is_copy(process, user, table, r) && qd_room_take(rooms, room, pid) && adopted == 0)
			adopted = pid;
		(void)close(process); /* read-only: nothing can be lost */
	}
	(void)closedir(all); /* the same */
	return adopted;
}
