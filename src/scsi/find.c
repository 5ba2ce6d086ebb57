/* SPDX-License-Identifier: Apache-2.0 */
#include "scsi/find.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

void qd_disk_file(const char *name, char file[QD_DISK_NAME_MAX + 8])
{
	(void)snprintf(file, QD_DISK_NAME_MAX + 8, "/dev/%s", name);
}

/* The text of a file of the kernel's, without what ends its line. */
static bool read_line(const char *file, char *to, size_t cap_bytes)
{
	const int fd = open(file, O_RDONLY | O_CLOEXEC);
	const ssize_t len = fd >= 0 ? read(fd, to, cap_bytes - 1) : -1;
	if (fd >= 0)
		(void)close(fd); /* nothing was written */
	to[len > 0 ? len : 0] = '\0';
	char *end = to + strlen(to);
	while (end > to && (end[-1] == '\n' || end[-1] == ' '))
		*--end = '\0';
	return len > 0;
}

static bool wwid_of(const char *name, char wwid[QD_DISK_WWID_MAX])
{
	char file[QD_DISK_NAME_MAX + 32];
	(void)snprintf(file, sizeof(file), "/sys/block/%.*s/device/wwid", QD_DISK_NAME_MAX, name);
	return read_line(file, wwid, QD_DISK_WWID_MAX);
}

bool qd_disk_is_path(const char *name, const char *wwid)
{
	char found[QD_DISK_WWID_MAX];
	return wwid_of(name, found) && strcmp(found, wwid) == 0;
}

uint64_t qd_disk_completions(const char *name)
{
	enum { READS = 0, WRITES = 4 }; /* fields, by the kernel's Documentation/block/stat.rst */
	char file[QD_DISK_NAME_MAX + 32], text[256];
	char *at = text;
	uint64_t sum = 0;
	(void)snprintf(file, sizeof(file), "/sys/block/%.*s/stat", QD_DISK_NAME_MAX, name);
	if (!read_line(file, text, sizeof(text)))
		return 0;
	for (uint32_t field = 0; field <= WRITES; field++) {
		const uint64_t value = strtoull(at, &at, 10);
		sum += field == READS || field == WRITES ? value : 0;
	}
	return sum;
}

bool qd_disk_path_runs(const char *name)
{
	char file[QD_DISK_NAME_MAX + 32], state[32];
	(void)snprintf(file, sizeof(file), "/sys/block/%.*s/device/state", QD_DISK_NAME_MAX, name);
	return read_line(file, state, sizeof(state)) && strcmp(state, "running") == 0;
}

static bool is_map(const char *name)
{
	char file[QD_DISK_NAME_MAX + 32], uuid[sizeof("mpath-")];
	(void)snprintf(file, sizeof(file), "/sys/block/%.*s/dm/uuid", QD_DISK_NAME_MAX, name);
	return read_line(file, uuid, sizeof(uuid)) && strcmp(uuid, "mpath-") == 0;
}

/* The first of its "holders", or of its "slaves". */
static bool neighbour(const char *name, const char *side, char to[QD_DISK_NAME_MAX])
{
	char pattern[QD_DISK_NAME_MAX + 32];
	glob_t list = {0};
	(void)snprintf(pattern, sizeof(pattern), "/sys/block/%.*s/%s/?*", QD_DISK_NAME_MAX, name, side);
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): it is safe without GLOB_TILDE */
	const bool found = glob(pattern, 0, NULL, &list) == 0;
	if (found)
		(void)snprintf(to, QD_DISK_NAME_MAX, "%s", strrchr(list.gl_pathv[0], '/') + 1);
	globfree(&list);
	return found;
}

/* naa.600..., wwn-0x600... and 3600... are one name. */
static const char *plain(const char *wwid)
{
	if (strncmp(wwid, "naa.", 4) == 0)
		return wwid + 4;
	if (strncmp(wwid, "wwn-0x", 6) == 0)
		return wwid + 6;
	return wwid[0] == '3' && (strlen(wwid) == 17 || strlen(wwid) == 33) ? wwid + 1 : wwid;
}

static bool add_path(struct qd_disk_found *found, const char *name)
{
	const size_t size = strlen(name) + 1;
	if (found->path_count == QD_DISK_FOUND_MAX || size > QD_DISK_NAME_MAX)
		return false;
	memcpy(found->paths[found->path_count++], name, size);
	char above[QD_DISK_NAME_MAX];
	if (neighbour(name, "holders", above) && is_map(above))
		memcpy(found->map, above, sizeof(above));
	return true;
}

/* All block devices of that wwid. */
static bool find_paths(struct qd_disk_found *found, char why[QD_DISK_WHY_MAX])
{
	char wwid[QD_DISK_WWID_MAX];
	bool all = true;
	found->path_count = 0;
	DIR *folder = opendir("/sys/block");
	if (folder == NULL) {
		(void)snprintf(why, QD_DISK_WHY_MAX, "/sys/block: %s", strerrordesc_np(errno));
		return false;
	}
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread, and this stream is nobody else's */
	for (const struct dirent *e = readdir(folder); e != NULL; e = readdir(folder))
		if (strncmp(e->d_name, "sd", 2) == 0 && wwid_of(e->d_name, wwid) &&
		    strcasecmp(plain(wwid), plain(found->wwid)) == 0) {
			(void)snprintf(found->wwid, sizeof(found->wwid), "%s", wwid);
			all = add_path(found, e->d_name) && all;
		}
	(void)closedir(folder);
	if (found->path_count == 0)
		(void)snprintf(why, QD_DISK_WHY_MAX,
			       "%s is not here: no disk of this machine has that name. Is it logged in to "
			       "the target "
			       "(\"iscsiadm -m session\")?",
			       found->given);
	else if (!all)
		(void)snprintf(why, QD_DISK_WHY_MAX, "%s has more than %d paths", found->given,
			       QD_DISK_FOUND_MAX);
	return found->path_count > 0 && all;
}

bool qd_disk_find(const char *given, struct qd_disk_found *found, char why[QD_DISK_WHY_MAX])
{
	char real[PATH_MAX];
	*found = (struct qd_disk_found){0};
	if (strlen(given) >= sizeof(found->given)) {
		(void)snprintf(why, QD_DISK_WHY_MAX, "the name of the disk is too long");
		return false;
	}
	(void)snprintf(found->given, sizeof(found->given), "%s", given);
	if (given[0] != '/') {
		(void)snprintf(found->wwid, sizeof(found->wwid), "%s", given);
		return find_paths(found, why);
	}
	if (realpath(given, real) == NULL) {
		(void)snprintf(why, QD_DISK_WHY_MAX,
			       "%s: %s. Is this machine logged in to the target (\"iscsiadm -m session\")?",
			       given, strerrordesc_np(errno));
		return false;
	}
	const char *name = strrchr(real, '/') + 1;
	char below[QD_DISK_NAME_MAX];
	if (is_map(name) && neighbour(name, "slaves", below))
		name = below;
	if (strlen(name) >= QD_DISK_NAME_MAX || !wwid_of(name, found->wwid)) {
		(void)snprintf(why, QD_DISK_WHY_MAX,
			       "%s is %.200s, and that is no whole SCSI disk: name the disk itself, not a "
			       "part of it and nothing "
			       "that is built on it",
			       given, real);
		return false;
	}
	return find_paths(found, why);
}
