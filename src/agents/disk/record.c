/* SPDX-License-Identifier: Apache-2.0 */
#include "agents/disk/record.h"

#include "base/assert.h"
#include "os/posix/atomic_file.h"

#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* Not the daemon's folder: systemd removes that one when quorumd stops. */
static const char FOLDER[] = "/run/quorum-disk";

enum { RECORD_BYTES = QD_DISK_WWID_MAX + 64 };

static const char *const WORDS[] = {[QD_DISK_RECORDED_TAKEN] = "taken",
				    [QD_DISK_RECORDED_LEFT] = "left",
				    [QD_DISK_RECORDED_CLEAN] = "clean"};

bool qd_disk_record_decode(const char *text, struct qd_disk_record *r)
{
	char *word = NULL;
	*r = (struct qd_disk_record){0};
	r->key.value = strtoull(text, &word, 16);
	if (qd_key_is_none(r->key) || *word++ != ' ')
		return false;
	for (enum qd_disk_recorded kept = QD_DISK_RECORDED_TAKEN; kept <= QD_DISK_RECORDED_CLEAN; kept++) {
		const size_t skip = strlen(WORDS[kept]);
		const size_t len = strncmp(word, WORDS[kept], skip) == 0 ? strcspn(word + skip, "\n") : 0;
		if (len < 2 || word[skip] != ' ' || len > sizeof(r->given))
			continue;
		memcpy(r->given, word + skip + 1, len - 1);
		r->recorded = kept;
	}
	return r->recorded != QD_DISK_RECORDED_NONE;
}

static void file_of(const char *wwid, char file[PATH_MAX])
{
	int at = snprintf(file, PATH_MAX, "%s/", FOLDER);
	for (const char *p = wwid; *p != '\0' && at < PATH_MAX - 1; p++)
		file[at++] = (char)(isalnum((unsigned char)*p) || *p == '.' ? *p : '_');
	file[at] = '\0';
}

/* 0, or errno. */
static int read_file(const char *file, struct qd_disk_record *r)
{
	char text[RECORD_BYTES];
	const int fd = open(file, O_RDONLY | O_CLOEXEC);
	*r = (struct qd_disk_record){0};
	if (fd < 0)
		return errno;
	const ssize_t len = read(fd, text, sizeof(text) - 1);
	(void)close(fd); /* nothing was written */
	text[len > 0 ? len : 0] = '\0';
	return qd_disk_record_decode(text, r) ? 0 : EILSEQ;
}

bool qd_disk_record_read(const char *wwid, struct qd_disk_record *r)
{
	char file[PATH_MAX];
	file_of(wwid, file);
	const int problem = read_file(file, r);
	return problem == 0 || problem == ENOENT;
}

static bool find(const char *given, char file[PATH_MAX], struct qd_disk_record *r)
{
	bool found = false;
	DIR *folder = opendir(FOLDER);
	if (folder == NULL)
		return false;
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread, and this stream is nobody else's */
	for (const struct dirent *e = readdir(folder); e != NULL && !found; e = readdir(folder)) {
		(void)snprintf(file, PATH_MAX, "%s/%s", FOLDER, e->d_name);
		found = read_file(file, r) == 0 && r->recorded == QD_DISK_RECORDED_TAKEN &&
			strcmp(r->given, given) == 0;
	}
	(void)closedir(folder);
	return found;
}

bool qd_disk_record_find(const char *given, struct qd_key *key)
{
	char file[PATH_MAX];
	struct qd_disk_record r = {0};
	const bool found = find(given, file, &r);
	*key = r.key;
	return found;
}

bool qd_disk_record_leave(const char *given, enum qd_disk_recorded kept)
{
	char file[PATH_MAX];
	struct qd_disk_record r;
	if (!find(given, file, &r))
		return true;
	r.recorded = kept;
	return qd_disk_record_write(file + sizeof(FOLDER), &r);
}

bool qd_disk_record_write(const char *wwid, const struct qd_disk_record *r)
{
	char file[PATH_MAX];
	char text[RECORD_BYTES];
	file_of(wwid, file);
	qd_assert(r->recorded != QD_DISK_RECORDED_NONE);
	if (mkdir(FOLDER, 0700) != 0 && errno != EEXIST)
		return false;
	const int len = snprintf(text, sizeof(text), "%016" PRIx64 " %s %s\n", r->key.value,
				 WORDS[r->recorded], r->given);
	const struct qd_atomic_file f = {.data = text, .len_bytes = (size_t)len, .transient = true};
	return qd_atomic_replace(file, &f) == QD_ATOMIC_DONE;
}
