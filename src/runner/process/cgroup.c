/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/process/cgroup.h"

#include "base/assert.h"
#include "core/rules.h"
#include "runner/process/process.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fts.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
	FILE_BYTES = 4096,  /* of a line of mountinfo, and of /proc/N/cgroup */
	EVENTS_BYTES = 256, /* of cgroup.events: two short lines */
	LEAF_LINKS = 2,	    /* of a folder without folders */
};

/* The beginning of a small file, with a NUL. */
static bool read_file(const char *path, char *text, size_t cap_bytes)
{
	const int fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return false;
	const ssize_t n = read(fd, text, cap_bytes - 1);
	(void)close(fd); /* read-only: nothing can be lost */
	text[n > 0 ? n : 0] = '\0';
	return n >= 0;
}

/* The path of a process in the one hierarchy of version 2: the line "0::/path". */
static const char *path_of(char *text)
{
	char *line = strncmp(text, "0::/", 4) == 0 ? text : strstr(text, "\n0::/");
	if (line == NULL)
		return NULL;
	line = strchr(line, '/');
	line[strcspn(line, "\n")] = '\0';
	return line;
}

/* "36 35 0:31 ROOT MOUNT_POINT options [optional fields] - cgroup2 source options" (proc(5)). */
static bool find_mount(char *line, const char **root, const char **point)
{
	char *rest = NULL;
	const char *field = strtok_r(line, " ", &rest);
	for (int i = 0; i < 3 && field != NULL; i++)
		field = strtok_r(NULL, " ", &rest);
	*root = field;
	*point = field == NULL ? NULL : strtok_r(NULL, " ", &rest);
	while (field != NULL && strcmp(field, "-") != 0)
		field = strtok_r(NULL, " ", &rest);
	const char *type = field == NULL ? NULL : strtok_r(NULL, " ", &rest);
	return type != NULL && strcmp(type, "cgroup2") == 0 && strchr(*point, '\\') == NULL;
}

/* Where this process's own cgroup is in the file system. */
static bool find_own(struct qd_cgroups *c)
{
	char text[FILE_BYTES];
	char line[FILE_BYTES];
	const char *own = read_file("/proc/self/cgroup", text, sizeof text) ? path_of(text) : NULL;
	FILE *mounts = own == NULL ? NULL : fopen("/proc/self/mountinfo", "re");
	bool found = false;
	while (mounts != NULL && !found && fgets(line, sizeof line, mounts) != NULL) {
		const char *root = NULL;
		const char *point = NULL;
		if (!find_mount(line, &root, &point))
			continue;
		const size_t shared = strcmp(root, "/") == 0 ? 0 : strlen(root);
		if (strncmp(own, root, shared) != 0)
			continue; /* another part of the tree */
		const char *below = strcmp(own + shared, "/") == 0 ? "" : own + shared;
		const int len = snprintf(c->folder, sizeof c->folder, "%s%s", point, below);
		c->mount_bytes = strlen(point);
		found = len > 0 && (size_t)len < sizeof c->folder;
	}
	if (mounts != NULL)
		(void)fclose(mounts); /* read-only: nothing can be lost */
	return found;
}

static bool is_populated(const char *folder)
{
	char path[QD_CGROUP_PATH_MAX];
	char text[EVENTS_BYTES];
	(void)snprintf(path, sizeof path, "%s/cgroup.events", folder);
	return read_file(path, text, sizeof text) && strstr(text, "populated 1\n") != NULL;
}

/* An earlier quorumd may have been started from another cgroup, as by hand in a shell, and have left processes below that. A
 * folder of another user does not count: users make cgroups of any name in their sessions. */
static void find_earlier(struct qd_cgroups *c, const char *name)
{
	char mount[QD_CGROUP_FOLDER_MAX];
	(void)snprintf(mount, sizeof mount, "%.*s", (int)c->mount_bytes, c->folder);
	/* FTS_NOSTAT trusts the link count, and misses a folder when another is made meanwhile. */
	FTS *tree = fts_open((char *[]){mount, NULL}, FTS_PHYSICAL | FTS_NOCHDIR | FTS_XDEV, NULL);
	for (FTSENT *e = tree != NULL ? fts_read(tree) : NULL; e != NULL; e = fts_read(tree)) {
		if (e->fts_info != FTS_D || e->fts_level == FTS_ROOTLEVEL)
			continue;
		if (strcmp(e->fts_name, name) == 0 && e->fts_pathlen < sizeof c->folder &&
		    e->fts_statp->st_uid == geteuid() && is_populated(e->fts_path)) {
			memcpy(c->folder, e->fts_path, e->fts_pathlen + 1u);
			break;
		}
		/* This runs at real-time priority, and each cgroup has dozens of files. */
		if (e->fts_statp->st_nlink == LEAF_LINKS || !is_populated(e->fts_path))
			(void)fts_set(tree, e, FTS_SKIP); /* fails only for an unknown instruction */
	}
	if (tree != NULL)
		(void)fts_close(tree); /* read-only: nothing can be lost */
}

bool qd_cgroups_open(struct qd_cgroups *c, const char *name, char *why, size_t why_cap)
{
	char path[QD_CGROUP_PATH_MAX];
	char type[32] = "";
	*c = (struct qd_cgroups){0};
	const size_t own_len = find_own(c) ? strlen(c->folder) : 0;
	const int len = snprintf(c->folder + own_len, sizeof c->folder - own_len, "/%s", name);
	if (own_len == 0 || (size_t)len >= sizeof c->folder - own_len) {
		(void)snprintf(why, why_cap, "no cgroup v2 is mounted");
		c->folder[0] = '\0';
		return false;
	}
	if (!is_populated(c->folder) && QD_RULE(MAINTENANCE_CGROUP))
		find_earlier(c, name);
	const bool made = mkdir(c->folder, 0755) == 0 || errno == EEXIST;
	const int problem = errno;
	(void)snprintf(path, sizeof path, "%s/cgroup.type", c->folder);
	if (made && read_file(path, type, sizeof type) && strcmp(type, "domain\n") == 0) {
		(void)snprintf(path, sizeof path, "%s/cgroup.kill", c->folder);
		c->has_kill = access(path, W_OK) == 0;
		return true;
	}
	(void)snprintf(why, why_cap, "%s: %s", c->folder,
		       made ? "processes cannot be moved there" : strerrordesc_np(problem));
	if (made)
		(void)rmdir(c->folder); /* an empty folder harms nobody */
	c->folder[0] = '\0';
	return false;
}

void qd_cgroups_list(const struct qd_cgroups *c, qd_cgroup_fn *fn, void *context)
{
	DIR *dir = c->folder[0] == '\0' ? NULL : opendir(c->folder);
	if (dir == NULL)
		return;
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread, and this stream is nobody else's */
	for (const struct dirent *d = readdir(dir); d != NULL; d = readdir(dir))
		if (d->d_type == DT_DIR && d->d_name[0] != '.')
			fn(context, d->d_name);
	(void)closedir(dir); /* read-only: nothing can be lost */
}

static void remove_one(void *context, const char *name)
{
	qd_cgroup_remove(context, name);
}

void qd_cgroups_close(struct qd_cgroups *c)
{
	qd_cgroups_list(c, remove_one, c);
	(void)rmdir(c->folder); /* not while it is in use; and "" is no folder */
	c->folder[0] = '\0';
}

bool qd_cgroup_has(const struct qd_cgroups *c, const char *cgroup, pid_t pid)
{
	char name[32];
	char text[FILE_BYTES];
	if (c->folder[0] == '\0')
		return false;
	(void)snprintf(name, sizeof name, "/proc/%d/cgroup", (int)pid);
	const char *path = read_file(name, text, sizeof text) ? path_of(text) : NULL;
	const char *folder = c->folder + c->mount_bytes;
	/* Where the mount shows a part of the tree only, the path has more before it. */
	const char *at = path == NULL ? NULL : strstr(path, folder);
	const size_t len = strlen(cgroup);
	at = at == NULL ? NULL : at + strlen(folder);
	return at != NULL && at[0] == '/' &&
	       (len == 0 ||
		(strncmp(at + 1, cgroup, len) == 0 && (at[len + 1] == '\0' || at[len + 1] == '/')));
}

bool qd_cgroups_have(const struct qd_cgroups *c, pid_t pid)
{
	return qd_cgroup_has(c, "", pid);
}

static void path_to(const struct qd_cgroups *c, const char *name, const char *file,
		    char path[QD_CGROUP_PATH_MAX])
{
	qd_assert(c->folder[0] != '\0' && name[0] != '\0' && strchr(name, '/') == NULL);
	const int len = snprintf(path, QD_CGROUP_PATH_MAX, "%s/%s%s", c->folder, name, file);
	qd_assert(len > 0 && len < QD_CGROUP_PATH_MAX);
}

int qd_cgroup_make(const struct qd_cgroups *c, const char *name)
{
	char path[QD_CGROUP_PATH_MAX];
	path_to(c, name, "", path);
	(void)mkdir(c->folder, 0755); /* somebody may have tidied up */
	if (mkdir(path, 0755) != 0 && errno != EEXIST)
		return -1;
	return open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

void qd_cgroup_events(const struct qd_cgroups *c, const char *name, char path[QD_CGROUP_PATH_MAX])
{
	path_to(c, name, "/cgroup.events", path);
}

bool qd_cgroup_is_empty(const struct qd_cgroups *c, const char *name)
{
	char path[QD_CGROUP_PATH_MAX];
	char text[EVENTS_BYTES];
	qd_cgroup_events(c, name, path);
	if (read_file(path, text, sizeof text))
		return strstr(text, "populated 0\n") != NULL;
	return errno == ENOENT;
}

void qd_cgroup_each(const struct qd_cgroups *c, const char *name, qd_process_fn *fn, void *context)
{
	char path[QD_CGROUP_PATH_MAX];
	char line[32];
	path_to(c, name, "/cgroup.procs", path);
	FILE *procs = fopen(path, "re");
	while (procs != NULL && fgets(line, sizeof line, procs) != NULL)
		fn(context, (pid_t)strtol(line, NULL, 10));
	if (procs != NULL)
		(void)fclose(procs); /* read-only: nothing can be lost */
}

static bool write_text(const struct qd_cgroups *c, const char *name, const char *file, const char *text)
{
	char path[QD_CGROUP_PATH_MAX];
	path_to(c, name, file, path);
	const int fd = open(path, O_WRONLY | O_CLOEXEC);
	if (fd < 0)
		return false;
	const bool written = write(fd, text, strlen(text)) > 0;
	(void)close(fd); /* the kernel has acted on the write */
	return written;
}

static bool has_line(const struct qd_cgroups *c, const char *name, const char *file, const char *line)
{
	char path[QD_CGROUP_PATH_MAX];
	char text[EVENTS_BYTES];
	path_to(c, name, file, path);
	return read_file(path, text, sizeof text) && strstr(text, line) != NULL;
}

void qd_cgroup_take(const struct qd_cgroups *c, const char *name, pid_t pid)
{
	char text[16];
	(void)snprintf(text, sizeof text, "%d", (int)pid);
	(void)write_text(c, name, "/cgroup.procs", text); /* qd_cgroup_has() tells */
}

bool qd_cgroup_freeze(const struct qd_cgroups *c, const char *name, bool frozen)
{
	return write_text(c, name, "/cgroup.freeze", frozen ? "1" : "0");
}

bool qd_cgroup_is_freezing(const struct qd_cgroups *c, const char *name)
{
	return has_line(c, name, "/cgroup.freeze", "1\n");
}

bool qd_cgroup_is_frozen(const struct qd_cgroups *c, const char *name)
{
	return has_line(c, name, "/cgroup.events", "frozen 1\n");
}

void qd_cgroup_kill(const struct qd_cgroups *c, const char *name)
{
	if (c->has_kill)
		(void)write_text(c, name, "/cgroup.kill", "1"); /* qd_cgroup_is_empty() tells */
}

void qd_cgroup_remove(const struct qd_cgroups *c, const char *name)
{
	char path[QD_CGROUP_PATH_MAX];
	path_to(c, name, "", path);
	(void)rmdir(path); /* not there, or in use: as the header says */
}
