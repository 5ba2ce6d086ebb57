/* SPDX-License-Identifier: Apache-2.0 */
#include "os/exposure/exposure.h"

#include "os/exposure/client_program.h"

#include <dirent.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
	PATH_BYTES = 64,
	FDINFO_BYTES = 512,
	FILE_STEPS = 8, /* it takes as long as so many mappings */
	STEPS_MAX = QD_EXPOSURE_FILES_MAX * FILE_STEPS,
};

/* A mount of storage that other machines reach, in the words of /proc. */
struct qd_exposure_share {
	long id;
	unsigned long major, minor;
	char folder[80];
	char type[32];
};

/* ------------------------------------------------ mounts */

static bool is_shared(const char *type)
{
	static const char *const TYPES[] = {"9p",   "afs",   "beegfs", "ceph",	   "cifs",
					    "fuse", "gfs2",  "gpfs",   "nfs",	   "lustre",
					    "nfs4", "ocfs2", "smb3",   "virtiofs", NULL};
	return qd_program_is_one_of(type, TYPES) || strncmp(type, "fuse.", strlen("fuse.")) == 0;
}

/* "36 35 0:52 / /mnt rw shared:1 - nfs4 server:/export rw" */
static void add_mount(struct qd_exposure *e, char *line)
{
	struct qd_exposure_share share = {0};
	const char *type = strstr(line, " - ");
	if (type == NULL || sscanf(type, " - %31s", share.type) != 1 || !is_shared(share.type))
		return;
	share.id = strtol(line, &line, 10);
	(void)strtol(line, &line, 10); /* its parent */
	share.major = strtoul(line, &line, 10);
	share.minor = strtoul(line + 1, &line, 10);
	(void)sscanf(line, "%*s %79s", share.folder); /* it is for people */
	struct qd_exposure_share *more = reallocarray(e->shares, e->share_count + 1, sizeof *more);
	if (more == NULL) {
		(void)snprintf(e->why, sizeof e->why, "there is no memory to list the mounts");
		return;
	}
	e->shares = more;
	e->shares[e->share_count++] = share;
}

/* 0: the process has ended. */
static ino_t mount_namespace(pid_t pid)
{
	char path[PATH_BYTES];
	struct stat space;
	(void)snprintf(path, sizeof path, "/proc/%d/ns/mnt", (int)pid);
	return stat(path, &space) == 0 ? space.st_ino : 0;
}

/* Returns the process's mount table, still open, or NULL. */
static FILE *add_mounts(struct qd_exposure *e, pid_t pid)
{
	char path[PATH_BYTES], *line = NULL;
	size_t cap = 0;
	(void)snprintf(path, sizeof path, "/proc/%d/mountinfo", (int)pid);
	FILE *table = fopen(path, "re");
	while (table != NULL && getline(&line, &cap, table) > 0)
		add_mount(e, line);
	free(line);
	return table;
}

static void close_table(FILE *table)
{
	if (table != NULL)
		(void)fclose(table); /* read-only: nothing can be lost */
}

/* A process's files may be from before a chroot or a namespace of its own, so the caller's mounts always count. */
static void add_mounts_of(struct qd_exposure *e, pid_t pid)
{
	if (e->own_table == NULL) {
		e->own_mounts = mount_namespace(getpid());
		e->own_table = add_mounts(e, getpid());
		e->own_count = e->share_count;
	}
	const ino_t space = mount_namespace(pid);
	if (space == 0 || space == e->own_mounts || space == e->last_mounts)
		return;
	FILE *table = add_mounts(e, pid);
	e->last_mounts = table != NULL ? space : 0;
	close_table(table);
}

/* ------------------------------------------------ one process */

static void found(struct qd_exposure *e, pid_t pid, const char *has, const struct qd_exposure_share *share)
{
	(void)snprintf(e->why, sizeof e->why, "process %d has %s on %s, which is %s", (int)pid, has,
		       share->folder, share->type);
}

/* False: the look is over. The end of a lease cannot wait for a long one, and what was not seen is not harmless. */
static bool goes_on(struct qd_exposure *e, size_t steps)
{
	e->steps += steps;
	if (e->steps > STEPS_MAX && e->why[0] == '\0')
		(void)snprintf(e->why, sizeof e->why,
			       "it has too many files to see whether one is on %s, which is %s",
			       e->shares[0].folder, e->shares[0].type);
	return e->why[0] == '\0';
}

static long number_after(const char *text, const char *key, int base)
{
	const char *at = strstr(text, key);
	return at != NULL ? strtol(at + strlen(key), NULL, base) : 0;
}

static void look_at_file(struct qd_exposure *e, pid_t pid, const char *fd)
{
	char path[PATH_BYTES], info[FDINFO_BYTES] = "";
	(void)snprintf(path, sizeof path, "/proc/%d/fdinfo/%.16s", (int)pid, fd);
	const int file = open(path, O_RDONLY | O_CLOEXEC);
	if (file < 0)
		return;				  /* it was closed meanwhile */
	(void)!read(file, info, sizeof info - 1); /* what did not come stays zeros */
	(void)close(file);			  /* read-only: nothing can be lost */
	const bool locks = strstr(info, "\nlock:") != NULL;
	if (!locks && (number_after(info, "\nflags:", 8) & O_ACCMODE) == O_RDONLY)
		return;
	const long mount = number_after(info, "\nmnt_id:", 10);
	for (size_t i = 0; i < e->share_count; i++)
		if (e->shares[i].id == mount)
			found(e, pid, locks ? "a lock" : "a file open for writing", &e->shares[i]);
}

static void look_at_files(struct qd_exposure *e, pid_t pid)
{
	char path[PATH_BYTES], first = 0;
	(void)snprintf(path, sizeof path, "/proc/%d/fd", (int)pid);
	DIR *fds = opendir(path);
	if (fds == NULL)
		return;
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread, and this stream is nobody else's */
	for (const struct dirent *d = readdir(fds); d != NULL && goes_on(e, FILE_STEPS); d = readdir(fds))
		if (readlinkat(dirfd(fds), d->d_name, &first, 1) == 1 && first == '/') /* no socket or pipe */
			look_at_file(e, pid, d->d_name);
	(void)closedir(fds); /* read-only: nothing can be lost */
}

/* "7f00-7f10 rw-s 00000000 00:34 1234 /mnt/data" */
static void look_at_mappings(struct qd_exposure *e, pid_t pid)
{
	char path[PATH_BYTES], *line = NULL;
	size_t cap = 0;
	(void)snprintf(path, sizeof path, "/proc/%d/maps", (int)pid);
	FILE *maps = fopen(path, "re");
	if (maps == NULL)
		return;
	while (goes_on(e, 1) && getline(&line, &cap, maps) > 0) {
		char *at = strchr(line, ' ');
		if (at == NULL || strnlen(at, 6) < 6 || at[2] != 'w' || at[4] != 's')
			continue;
		(void)strtoull(at + 5, &at, 16); /* its offset */
		const unsigned long major = strtoul(at, &at, 16), minor = strtoul(at + 1, NULL, 16);
		for (size_t i = 0; i < e->share_count; i++)
			if (e->shares[i].major == major && e->shares[i].minor == minor)
				found(e, pid, "a file mapped for writing", &e->shares[i]);
	}
	free(line);
	(void)fclose(maps); /* read-only: nothing can be lost */
}

void qd_exposure_look(struct qd_exposure *e, pid_t pid, const char *command)
{
	if (e->why[0] != '\0')
		return;
	if (qd_program_is_client(command)) {
		(void)snprintf(e->why, sizeof e->why, "process %d, %.*s, has its work done by others",
			       (int)pid, (int)strcspn(command, " "), command);
		return;
	}
	add_mounts_of(e, pid);
	if (e->share_count > 0)
		look_at_files(e, pid);
	if (e->share_count > 0)
		look_at_mappings(e, pid);
}

void qd_exposure_reset(struct qd_exposure *e)
{
	/* The kernel reports a change of an open mount table as POLLPRI (proc(5)). */
	struct pollfd table = {.fd = e->own_table != NULL ? fileno(e->own_table) : -1, .events = POLLPRI};
	const bool may_be_partial = e->why[0] != '\0';
	if (table.fd < 0 || may_be_partial || poll(&table, 1, 0) != 0) {
		(void)qd_exposure_end(e); /* that has been answered */
		*e = (struct qd_exposure){0};
	}
	e->share_count = e->own_count;
	e->last_mounts = 0;
	e->steps = 0;
}

bool qd_exposure_end(struct qd_exposure *e)
{
	close_table(e->own_table);
	free(e->shares);
	e->own_table = NULL;
	e->shares = NULL;
	e->share_count = e->own_count = 0;
	return e->why[0] != '\0';
}
