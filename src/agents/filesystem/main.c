/* SPDX-License-Identifier: Apache-2.0 */
/* quorum-filesystem, the OCF agent ocf:quorumd:filesystem (API 1.1), for quorumd and for Pacemaker: a file system on a disk that
 * one node uses at a time. Its parameters come as OCF gives them, in the environment. */
#include "agents/filesystem/agent.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
	THOROUGH_LEVEL = 10, /* of OCF_CHECK_LEVEL */
	LINKS_MAX = 40,	     /* in one path, as the kernel has it */
};

/* clang-format off */
static const char META_DATA[] =
	QD_OCF_AGENT("filesystem", "1.0", "A file system that is mounted on one node at a time",
		"Mounts a file system, which replays its journal after a crash. The agent never repairs a "
		"file system: when a mount fails, the reason names the command. A stop ends the processes "
		"that use it, first with SIGTERM, detaches what is mounted on it and its copies in other "
		"mount namespaces, and proves that nothing on this machine has the disk open. For ext4, XFS "
		"and others that one machine uses at a time; not for NFS and other network file systems, "
		"nor for Btrfs.")
	QD_OCF_PARAMETER("device", 1, 1, QD_OCF_STRING, "Disk",
		"The disk, by its path, as UUID=... or as LABEL=...")
	QD_OCF_PARAMETER("directory", 1, 1, QD_OCF_STRING, "Directory",
		"The mount point.")
	QD_OCF_PARAMETER("type", 0, 0, QD_OCF_STRING, "Type of the file system",
		"Such as ext4 or xfs. The default is the type that is on the disk.")
	QD_OCF_PARAMETER("options", 0, 0, QD_OCF_STRING, "Mount options",
		"Options for mount(8), separated by commas.")
	QD_OCF_PARAMETER("make_directory", 0, 0, QD_OCF_BOOLEAN("false"), "Make the directory",
		"Make the directory if it is missing.")
	QD_OCF_ACTIONS("60s", QD_OCF_MONITOR("30s", "5s", 0) QD_OCF_MONITOR("30s", "60s", 10));
/* clang-format on */

static enum qd_ocf_status resume(const struct qd_filesystem *f)
{
	(void)f;
	return QD_OCF_SUCCESS;
}

static const struct {
	const char *name;
	enum qd_ocf_status (*run)(const struct qd_filesystem *f);
} ACTIONS[] = {
	{"start", qd_filesystem_start},
	{"stop", qd_filesystem_stop},
	{"monitor", qd_filesystem_monitor},
	{"suspend", qd_filesystem_suspend},
	{"resume", resume},
	{"validate-all", qd_filesystem_validate},
};

/* Follows one name from the folder `path`. True: it is a link, whose text is in `target`. */
static bool step(char path[PATH_MAX], const char *name, size_t len, char target[PATH_MAX])
{
	const size_t end = strlen(path);
	if (len == 2 && strncmp(name, "..", len) == 0 && end > 0)
		*strrchr(path, '/') = '\0';
	if (len <= 2 && strncmp(name, "..", len) == 0)
		return false;
	(void)snprintf(path + end, PATH_MAX - end, "/%.*s", (int)len, name);
	const ssize_t target_len = readlink(path, target, PATH_MAX - 1);
	if (target_len <= 0)
		return false;
	target[target_len] = '\0';
	path[target[0] == '/' ? 0 : end] = '\0';
	return true;
}

/* As realpath(), which fails where the directory is still to be made, or its file system has been shut down. "" is the root. */
static bool resolve(const char *given, char path[PATH_MAX])
{
	char rest[PATH_MAX], target[PATH_MAX], joined[2 * PATH_MAX];
	int links = 0;
	bool fits = snprintf(rest, sizeof rest, "%s", given) < PATH_MAX;
	path[0] = '\0';
	for (const char *name = rest; fits && *name != '\0';) {
		const size_t len = strcspn(name, "/");
		const bool is_link = step(path, name, len, target);
		name += len + strspn(name + len, "/");
		if (!is_link)
			continue;
		const int joined_len = snprintf(joined, sizeof joined, "%s/%s", target, name);
		fits = ++links <= LINKS_MAX && joined_len < PATH_MAX;
		name = fits ? memcpy(rest, joined, (size_t)joined_len + 1) : "";
	}
	return fits && strlen(path) < PATH_MAX - 1;
}

static bool has_value(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) == 0 && text[strlen(prefix)] != '\0';
}

static enum qd_ocf_status run(enum qd_ocf_status (*action)(const struct qd_filesystem *f))
{
	char directory[PATH_MAX];
	const char *given = qd_ocf_variable("OCF_RESKEY_directory");
	struct qd_filesystem f = {
		.device = qd_ocf_variable("OCF_RESKEY_device"),
		.directory = directory,
		.type = qd_ocf_variable("OCF_RESKEY_type"),
		.options = qd_ocf_variable("OCF_RESKEY_options"),
		.group = qd_ocf_variable("QUORUMD_GROUP"),
		.resource = qd_ocf_variable("QUORUMD_RESOURCE"),
		.limit_ms = strtol(qd_ocf_variable("OCF_RESKEY_CRM_meta_timeout"), NULL, 10),
		.thorough = qd_ocf_variable("QUORUMD_THOROUGH")[0] != '\0' ||
			    strtol(qd_ocf_variable("OCF_CHECK_LEVEL"), NULL, 10) >= THOROUGH_LEVEL,
		.standby = qd_ocf_variable("QUORUMD_STANDBY")[0] != '\0',
	};
	if (!qd_ocf_switch("make_directory", &f.make_directory) && action == qd_filesystem_validate)
		return QD_OCF_CONFIGURED;
	if (!has_value(f.device, "/") && !has_value(f.device, "UUID=") && !has_value(f.device, "LABEL="))
		return qd_ocf_fail(QD_OCF_CONFIGURED,
				   "device: expected /dev/..., UUID=... or LABEL=..., found \"%s\"",
				   f.device);
	if (given[0] != '/' || !resolve(given, directory))
		return qd_ocf_fail(QD_OCF_CONFIGURED, "directory: expected the path of one, found \"%s\"",
				   given);
	if (directory[0] == '\0')
		return qd_ocf_fail(QD_OCF_CONFIGURED, "directory: / is in use");
	if (chdir("/") != 0) /* the caller may stand in the file system */
		return qd_ocf_fail(QD_OCF_GENERIC, "/: %s", strerrordesc_np(errno));
	return action(&f);
}

int main(int argc, char **argv)
{
	const char *action = argc >= 2 ? argv[1] : "";
	(void)setvbuf(stdout, NULL, _IOLBF, 0); /* a stop may be killed */
	if (strcmp(action, "meta-data") == 0)
		return fputs(META_DATA, stdout) >= 0 && fflush(stdout) == 0 ? QD_OCF_SUCCESS : QD_OCF_GENERIC;
	for (size_t i = 0; i < sizeof ACTIONS / sizeof *ACTIONS; i++)
		if (strcmp(action, ACTIONS[i].name) == 0)
			return (int)run(ACTIONS[i].run);
	(void)fprintf(stderr, "usage: %s start|stop|monitor|suspend|resume|validate-all|meta-data\n",
		      program_invocation_name);
	return QD_OCF_UNIMPLEMENTED;
}
