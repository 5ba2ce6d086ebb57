/* SPDX-License-Identifier: Apache-2.0 */
#include "store/state_slots.h"

#include "base/assert.h"
#include "os/file_origin.h"
#include "quorumd/errors.h"
#include "store/reserve.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
	NAME_MAX_BYTES = QD_STATE_SLOTS_DIR_MAX + 16,
};

static void name_of(const struct qd_state_slots *s, uint32_t i, char to[NAME_MAX_BYTES])
{
	(void)snprintf(to, NAME_MAX_BYTES, "%s/kept.%u", s->dir, i);
}

static int complain(char *why, const char *what, const char *file)
{
	const char *fix =
		errno == ENOSPC || errno == EDQUOT || errno == EFBIG ? "; make room on that file system" : "";
	(void)snprintf(why, QD_STATE_SLOTS_WHY_MAX, "%s: %s: %s%s", file, what, strerrordesc_np(errno), fix);
	return -QD_ERR_IO;
}

/* ------------------------------------------------ where a file lies */

static int find_place(struct qd_state_slots *s, int dir_fd, uint32_t i, char *why)
{
	struct qd_state_origin *o = &s->file[i].origin;
	char name[NAME_MAX_BYTES];
	name_of(s, i, name);
	o->file_system = qd_file_system_number(dir_fd);
	if (qd_file_born(dir_fd, &o->directory_inode, &o->directory_birth_ns) != 0 ||
	    qd_file_born(s->file[i].fd, &o->file_inode, &o->file_birth_ns) != 0)
		return complain(why, "cannot be looked at", name);
	if (o->file_birth_ns != 0) /* the directory may have come with an image of a disk, without one */
		return 0;
	(void)snprintf(why, QD_STATE_SLOTS_WHY_MAX,
		       "%s: its file system keeps no birth times, so that a store that was restored from a "
		       "copy could not be told from the node's own; put state_dir on ext4, XFS or btrfs",
		       name);
	return -QD_ERR_REFUSED;
}

int qd_state_slots_locate(struct qd_state_slots *s, char *why)
{
	const int dir_fd = open(s->dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (dir_fd < 0)
		return complain(why, "cannot be opened", s->dir);
	int rc = 0;
	for (uint32_t i = 0; i < QD_STATE_SLOTS && rc == 0; i++)
		rc = s->file[i].fd >= 0 ? find_place(s, dir_fd, i, why) : 0;
	(void)close(dir_fd); /* read-only: nothing can be lost */
	return rc;
}

/* ------------------------------------------------ reading */

static int read_slot(struct qd_state_slots *s, uint32_t i, char *why)
{
	uint8_t bytes[QD_STATE_SLOT_BYTES + 1];
	char name[NAME_MAX_BYTES];
	size_t at = 0;
	name_of(s, i, name);
	while (at < sizeof bytes) {
		ssize_t n = pread(s->file[i].fd, bytes + at, sizeof bytes - at, (off_t)at);
		if (n == 0)
			break;
		if (n < 0 && errno != EINTR)
			return complain(why, "cannot be read", name);
		at += n > 0 ? (size_t)n : 0;
	}
	s->file[i].verdict = qd_state_decode(bytes, at, &s->file[i].slot);
	if (s->file[i].verdict != QD_STATE_NEWER)
		return 0;
	(void)snprintf(why, QD_STATE_SLOTS_WHY_MAX,
		       "%s: was written by a newer quorumd; install that one, or remove kept.0 and kept.1: "
		       "this node then has no vote until the others have admitted it",
		       name);
	return -QD_ERR_REFUSED;
}

/* A file that is made is found after a power cut: the directory is made durable, too. */
static int open_file(struct qd_state_slots *s, uint32_t i, bool create, char *why)
{
	char name[NAME_MAX_BYTES];
	name_of(s, i, name);
	int flags = O_CLOEXEC | O_NOFOLLOW | (create ? O_RDWR | O_CREAT : O_RDONLY);
	s->file[i].fd = open(name, flags, 0600);
	if (s->file[i].fd >= 0)
		return 0;
	return errno == ENOENT ? -QD_ERR_NOT_FOUND : complain(why, "cannot be opened", name);
}

static void choose(struct qd_state_slots *s)
{
	for (uint32_t i = 0; i < QD_STATE_SLOTS; i++) {
		if (s->file[i].verdict != QD_STATE_OK)
			continue;
		if (s->newest == QD_STATE_SLOTS ||
		    s->file[i].slot.sequence > s->file[s->newest].slot.sequence)
			s->newest = i;
	}
	if (s->newest == QD_STATE_SLOTS)
		return;
	s->sequence = s->file[s->newest].slot.sequence;
	s->last = s->file[s->newest].slot.stored;
}

int qd_state_slots_open(struct qd_state_slots *s, const char *dir, const struct qd_state_origin *self,
			bool create, char *why)
{
	*s = (struct qd_state_slots){.newest = QD_STATE_SLOTS, .behind = true};
	int n = snprintf(s->dir, sizeof s->dir, "%s", dir);
	qd_assert(n > 0 && (size_t)n < sizeof s->dir);
	for (uint32_t i = 0; i < QD_STATE_SLOTS; i++) {
		s->file[i].fd = -1;
		s->file[i].origin = *self;
	}
	int dir_fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (dir_fd < 0)
		return errno == ENOENT && !create ? -QD_ERR_NOT_FOUND
						  : complain(why, "cannot be opened", dir);
	int rc = 0;
	bool found = false;
	for (uint32_t i = 0; i < QD_STATE_SLOTS && rc == 0; i++) {
		rc = open_file(s, i, create, why);
		if (rc == -QD_ERR_NOT_FOUND && !create) {
			rc = 0;
			continue;
		}
		found = found || rc == 0;
		if (rc == 0 && create)
			rc = find_place(s, dir_fd, i, why);
		if (rc == 0)
			rc = read_slot(s, i, why);
	}
	if (rc == 0 && create && fsync(dir_fd) != 0)
		rc = complain(why, "fsync", dir);
	(void)close(dir_fd); /* read-only: nothing can be lost */
	if (rc == 0 && !found)
		return -QD_ERR_NOT_FOUND;
	if (rc == 0)
		choose(s);
	return rc;
}

/* ------------------------------------------------ writing */

static int refuse_put(struct qd_state_slots *s, char *why, const char *what, const char *file)
{
	s->no_room = errno == ENOSPC || errno == EDQUOT;
	return complain(why, what, file);
}

static int put(struct qd_state_slots *s, uint32_t i, const struct qd_state *stored, char *why)
{
	const struct qd_state_slot slot = {
		.sequence = s->sequence,
		.origin = s->file[i].origin,
		.stored = *stored,
	};
	uint8_t bytes[QD_STATE_SLOT_BYTES];
	char name[NAME_MAX_BYTES];
	name_of(s, i, name);
	qd_state_encode(&slot, bytes);
	for (size_t at = 0; at < sizeof bytes;) {
		ssize_t n = pwrite(s->file[i].fd, bytes + at, sizeof bytes - at, (off_t)at);
		if (n < 0 && errno != EINTR)
			return refuse_put(s, why, "cannot be written", name);
		at += n > 0 ? (size_t)n : 0;
	}
	/* What was behind a damaged one's end would spoil this one. */
	if (ftruncate(s->file[i].fd, sizeof bytes) != 0)
		return refuse_put(s, why, "cannot be written", name);
	if (fdatasync(s->file[i].fd) != 0)
		return refuse_put(s, why, "cannot be made durable", name);
	return 0;
}

int qd_state_slots_write(struct qd_state_slots *s, const struct qd_state *stored, char *why)
{
	/* The newest stays as it is until the other one is durable. After a failure the same one is tried again, under a
	 * higher number: nobody knows what is in it. */
	const uint32_t i = s->newest == 0 ? 1 : 0;
	s->sequence++;
	int rc = put(s, i, stored, why);
	if (rc != 0 && s->no_room && qd_reserve_release(s->dir))
		rc = put(s, i, stored, why);
	if (rc != 0)
		return rc;
	s->newest = i;
	s->last = *stored;
	s->behind = true;
	return 0;
}

int qd_state_slots_mirror(struct qd_state_slots *s, char *why)
{
	qd_assert(s->newest < QD_STATE_SLOTS);
	int rc = s->behind ? put(s, 1 - s->newest, &s->last, why) : 0;
	s->behind = rc != 0;
	return rc;
}

int qd_state_slots_try(struct qd_state_slots *s, char *why)
{
	s->behind = true;
	return qd_state_slots_mirror(s, why);
}

void qd_state_slots_close(struct qd_state_slots *s)
{
	for (uint32_t i = 0; i < QD_STATE_SLOTS; i++) {
		if (s->file[i].fd >= 0)
			(void)close(s->file[i].fd); /* what had to be durable was synchronized */
		s->file[i].fd = -1;
	}
}
