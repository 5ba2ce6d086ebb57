/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/process/manual_start.h"

#include "os/aside.h"
#include "runner/process/log.h"

#include <dirent.h>
#include <fcntl.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
	TEXT_BYTES = 4096, /* a longer command line is not recognised */
	NAME_BYTES = 16,   /* of a process */
};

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
	if (*line == '\0' || strcmp(last_part(line), last_part(qd_table_text(table, r->agent))) != 0)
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
	char scope[TEXT_BYTES];
	struct passwd entry, *found = NULL;
	FILE *users = fopen("/etc/passwd", "re");
	while (users != NULL && fgetpwent_r(users, &entry, scope, sizeof scope, &found) == 0 &&
	       strcmp(entry.pw_name, name) != 0)
		;
	if (users != NULL)
		(void)fclose(users); /* read-only: nothing can be lost */
	return found != NULL ? found->pw_uid : 0;
}

/* What a command looks like from outside. */
struct likeness {
	const struct qd_table *table;
	const struct qd_table_resource *resource;
	uid_t user;
	char interpreter[NAME_BYTES]; /* of a script, as the kernel cuts it; "": it is none */
};

/* By "#!/bin/sh -e" or "#!/usr/bin/env -S python3 -u". */
static void find_interpreter(const char *file, char name[NAME_BYTES])
{
	char line[TEXT_BYTES], *rest = NULL;
	name[0] = '\0';
	if (!read_of(AT_FDCWD, file, line) || strncmp(line, "#!", 2) != 0)
		return;
	line[strcspn(line, "\n")] = '\0';
	const char *word = strtok_r(line + 2, " \t", &rest);
	while (word != NULL && (strcmp(last_part(word), "env") == 0 || word[0] == '-'))
		word = strtok_r(NULL, " \t", &rest);
	(void)snprintf(name, NAME_BYTES, "%.15s", word != NULL ? last_part(word) : "");
}

static bool has_name(const char *comm, const char *name)
{
	const size_t len = strcspn(comm, "\n");
	return len > 0 && len == strnlen(name, NAME_BYTES - 1) && strncmp(comm, name, len) == 0;
}

/* The command line is read last, for that waits for the process's memory. */
static bool is_copy(int process, const struct likeness *l)
{
	char text[TEXT_BYTES];
	struct stat owner, net, own_net;
	if (fstat(process, &owner) != 0 || (owner.st_uid != l->user && owner.st_uid != geteuid()) ||
	    !read_of(process, "comm", text) ||
	    !(has_name(text, last_part(qd_table_text(l->table, l->resource->agent))) ||
	      has_name(text, l->interpreter)))
		return false;
	if (fstatat(process, "ns/net", &net, 0) != 0 || stat("/proc/self/ns/net", &own_net) != 0 ||
	    net.st_ino != own_net.st_ino || !read_of(process, "cgroup", text) ||
	    strstr(text, "/" QD_SCOPES_PREFIX) != NULL || !read_of(process, "cmdline", text))
		return false;
	const char *line = text;
	if (l->interpreter[0] != '\0') /* it comes first, with its options */
		for (line = next_word(line); line[0] == '-'; line = next_word(line))
			;
	return is_call(line, l->table, l->resource);
}

static void complete_likeness(const void *unused, void *likeness)
{
	struct likeness *l = likeness;
	(void)unused;
	l->user = user_of(l->table, l->resource);
	find_interpreter(qd_table_text(l->table, l->resource->agent), l->interpreter);
}

/* `scopes` NULL: nothing is moved. */
static pid_t find_copies(const struct qd_scopes *scopes, const char *scope, const struct qd_table *table,
			 const struct qd_table_resource *r)
{
	struct likeness l = {.table = table, .resource = r};
	if (!qd_aside_ask(complete_likeness, NULL, &l, sizeof l))
		qd_log_line(QD_LEVEL_WARNING,
			    "%s cannot be read: a copy that was started by hand may be missed",
			    qd_table_text(table, r->agent));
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
		if (is_copy(process, &l) && (scopes == NULL || qd_scope_take(scopes, scope, pid)) &&
		    adopted == 0)
			adopted = pid;
		(void)close(process); /* read-only: nothing can be lost */
	}
	(void)closedir(all); /* the same */
	return adopted;
}

pid_t qd_manual_start_adopt(const struct qd_scopes *scopes, const char *scope, const struct qd_table *table,
			    const struct qd_table_resource *r)
{
	return find_copies(scopes, scope, table, r);
}

bool qd_manual_start_exists(const struct qd_table *table, const struct qd_table_resource *r)
{
	return find_copies(NULL, NULL, table, r) != 0;
}
