/* SPDX-License-Identifier: Apache-2.0 */
#include "agents/filesystem/record.h"

#include "agents/filesystem/sysfs.h"

#include <errno.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

enum {
	PATH_BYTES = 64,
	SEQUENCE_BYTES = 24,
};

static const char *path_of(dev_t device, char path[PATH_BYTES])
{
	(void)snprintf(path, PATH_BYTES, QD_RECORD_FOLDER "/%u:%u", major(device), minor(device));
	return path;
}

/* False: the device has no sequence number. */
static bool text_of(dev_t device, const char *name, const char *directory, char text[PATH_MAX])
{
	char sequence[SEQUENCE_BYTES];
	const bool numbered = qd_sysfs_attribute(device, true, "diskseq", sequence, sizeof sequence);
	(void)snprintf(text, PATH_MAX, "%s %.1024s %.3000s", sequence, name, directory);
	return numbered;
}

static bool read_text(dev_t device, char text[PATH_MAX])
{
	char path[PATH_BYTES];
	const ssize_t len = readlink(path_of(device, path), text, PATH_MAX - 1);
	text[len > 0 ? len : 0] = '\0';
	return len > 0;
}

bool qd_record_write(dev_t device, const char *name, const char *directory)
{
	char path[PATH_BYTES], text[PATH_MAX], stored[PATH_MAX];
	(void)text_of(device, name, directory, text); /* the reader asks for that */
	if (read_text(device, stored) && strcmp(stored, text) == 0)
		return true;
	qd_record_remove(device);
	return (mkdir(QD_RECORD_FOLDER, 0755) == 0 || errno == EEXIST) &&
	       symlink(text, path_of(device, path)) == 0;
}

static dev_t number_of(const char *path)
{
	char *rest = NULL;
	const unsigned long high = strtoul(qd_sysfs_last_name(path), &rest, 10);
	return *rest == ':' ? makedev((unsigned)high, (unsigned)strtoul(rest + 1, NULL, 10)) : 0;
}

dev_t qd_record_find(const char *name, const char *directory, dev_t mounted)
{
	char text[PATH_MAX], stored[PATH_MAX];
	glob_t all = {0};
	dev_t found = 0;
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread */
	const bool any = glob(QD_RECORD_FOLDER "/*", 0, NULL, &all) == 0;
	for (size_t i = 0; any && i < all.gl_pathc; i++) {
		const dev_t device = number_of(all.gl_pathv[i]);
		const bool believed = text_of(device, name, directory, text) || device == mounted;
		if (believed && read_text(device, stored) && strcmp(stored, text) == 0 &&
		    (found == 0 || device == mounted))
			found = device;
	}
	globfree(&all);
	return found;
}

bool qd_record_exists(dev_t device)
{
	char text[PATH_MAX], stored[PATH_MAX];
	(void)text_of(device, "", "", text); /* without a sequence number, both begin with a blank */
	return read_text(device, stored) && strncmp(stored, text, strcspn(text, " ") + 1) == 0;
}

void qd_record_remove(dev_t device)
{
	char path[PATH_BYTES];
	(void)unlink(path_of(device, path)); /* one that stays names a device that is found to be free */
}
