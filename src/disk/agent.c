/* SPDX-License-Identifier: Apache-2.0 */
#include "disk/agent.h"

#include "base/assert.h"
#include "disk/multipath.h"
#include "disk/record.h"
#include "disk/scsi.h"

#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

/* One disk, while it is looked at. */
struct disk {
	struct qd_disk_found found;
	struct qd_disk_record record;
	struct qd_disk_scsi scsi;
};

__attribute__((format(printf, 1, 2))) static void say(const char *format, ...)
{
	va_list args;
	va_start(args, format);
	(void)vfprintf(stderr, format, args);
	va_end(args);
	(void)fputc('\n', stderr);
}

/* dm-multipath goes on without a path, and multipathd registers it when it is back. False: this one cannot be missed. */
static bool leave_out(struct qd_disk_found *found, uint32_t path)
{
	if (found->map[0] == '\0' || found->path_count == 1)
		return false;
	memmove(found->paths[path], found->paths[--found->path_count], QD_DISK_NAME_MAX);
	return true;
}

/* -1, or the path that cannot be opened, with errno. */
static int open_paths(struct disk *d)
{
	for (uint32_t i = d->found.path_count; i > 0; i--)
		if (!qd_disk_path_runs(d->found.paths[i - 1]))
			(void)leave_out(&d->found, i - 1); /* else a command says it */
	return qd_disk_scsi_open(&d->scsi, &d->found);
}

/* On the paths that answer, and that have the key where it is looked for: a fencing takes it from all. */
static struct qd_disk_taken on_paths(struct disk *d, qd_disk_step *step, struct qd_key key)
{
	for (;;) {
		const struct qd_disk_taken t = step(&d->scsi.lun, key);
		const bool silent = t.end == QD_DISK_END_FAILED && t.outcome == QD_OUTCOME_UNKNOWN;
		const bool bare = step == qd_disk_keep && t.end == QD_DISK_END_JUDGED &&
				  t.judged.what == QD_DISK_ABSENT;
		if ((!silent && !bare) || !leave_out(&d->found, t.path))
			return t;
		qd_disk_scsi_drop(&d->scsi, t.path);
	}
}

/* The disk with its record and open paths; close it with qd_disk_scsi_close(). */
static bool open_disk(const char *given, struct disk *d)
{
	char why[QD_DISK_WHY_MAX];
	if (!qd_disk_find(given, &d->found, why)) {
		say("%s", why);
		return false;
	}
	if (!qd_disk_record_read(d->found.wwid, &d->record)) {
		say("%s: what /run/quorum-disk says of it cannot be read: nobody knows whether old data of "
		    "it is in this machine's "
		    "memory. Start the machine again",
		    given);
		return false;
	}
	const int path = open_paths(d);
	if (path >= 0)
		say("%s: /dev/%s: %s", given, d->found.paths[path], strerrordesc_np(errno));
	return path < 0;
}

static bool say_taken(const struct disk *d, const struct qd_disk_taken *taken)
{
	char why[QD_DISK_WHY_MAX];
	if (taken->end == QD_DISK_END_OURS)
		return true;
	qd_disk_explain(&d->found, taken, why);
	say("%s", why);
	return false;
}

/* ------------------------------------------------ monitor */

/* `own`: only under this key; none: under whatever key it was taken. */
static enum qd_ocf_status look_after(const char *given, struct qd_key own)
{
	struct disk d;
	if (!qd_disk_record_find(given))
		return QD_OCF_NOT_RUNNING;
	if (!open_disk(given, &d))
		return QD_OCF_GENERIC;
	const struct qd_disk_taken kept = on_paths(&d, qd_disk_keep, d.record.key);
	const bool good = (qd_key_is_none(own) || qd_key_equal(own, d.record.key)) && say_taken(&d, &kept);
	if (good && kept.preempted_count > 0)
		say("%s: %" PRIu32 " keys of earlier starts have come back, and were removed", given,
		    kept.preempted_count);
	qd_disk_scsi_close(&d.scsi);
	return good ? QD_OCF_SUCCESS : QD_OCF_GENERIC;
}

static enum qd_ocf_status look_after_all(const struct qd_disks *d, struct qd_key own)
{
	uint32_t stopped = 0;
	for (uint32_t i = 0; i < d->count; i++) {
		const enum qd_ocf_status status = look_after(d->given[i], own);
		if (status == QD_OCF_GENERIC)
			return status;
		stopped += status == QD_OCF_NOT_RUNNING ? 1 : 0;
	}
	/* Some of several: a start that failed on its way. */
	return stopped == 0 ? QD_OCF_SUCCESS : stopped == d->count ? QD_OCF_NOT_RUNNING : QD_OCF_GENERIC;
}

enum qd_ocf_status qd_disks_monitor(const struct qd_disks *d)
{
	return look_after_all(d, (struct qd_key){0});
}

/* ------------------------------------------------ start */

/* Nothing forbids to take it, and nobody here uses it. Touches nothing. */
static bool may_take(const char *given, struct qd_key own)
{
	struct disk d;
	char why[QD_DISK_WHY_MAX];
	if (!open_disk(given, &d))
		return false;
	bool good = qd_disk_is_free(&d.found, why) &&
		    (d.found.map[0] == '\0' || qd_multipath_fits(&d.found, why));
	if (!good)
		say("%s", why);
	if (good) {
		const struct qd_disk_taken seen = on_paths(&d, qd_disk_look, own);
		good = say_taken(&d, &seen);
	}
	qd_disk_scsi_close(&d.scsi);
	return good;
}

/* Whatever this machine's memory still holds of the disk gets to it under the key that it was written under, or never. */
static bool clean(struct disk *d)
{
	char why[QD_DISK_WHY_MAX];
	/* A failure is no surprise here: a fenced node's pages are refused, and forgotten. */
	const bool flushed = qd_disk_flush(&d->found, why);
	if (d->record.kept == QD_DISK_KEPT_NONE || (flushed && qd_disk_has(&d->scsi.lun, d->record.key)))
		return true;
	say("%s: this node was fenced while it had the disk: its device is removed and found again, so that "
	    "no old data is written",
	    d->found.given);
	qd_disk_scsi_close(&d->scsi);
	if (!qd_disk_renew(&d->found, why)) {
		say("%s. Until this machine is started again, it cannot have the disk", why);
		return false;
	}
	if (open_paths(d) < 0)
		return true;
	say("%s was found again, and cannot be opened", d->found.given);
	return false;
}

static bool tell_multipath(const struct disk *d)
{
	char why[QD_DISK_WHY_MAX];
	if (d->found.map[0] == '\0' || qd_multipath_tell(&d->found, d->record.key, why))
		return true;
	say("%s", why);
	return false;
}

static bool take(const char *given, struct qd_key own)
{
	struct disk d;
	if (!open_disk(given, &d))
		return false;
	bool good = clean(&d);
	if (good) {
		d.record = (struct qd_disk_record){.kept = QD_DISK_KEPT_TAKEN, .key = own};
		(void)snprintf(d.record.given, sizeof(d.record.given), "%s", given);
		good = qd_disk_record_write(d.found.wwid, &d.record);
		if (!good)
			say("/run/quorum-disk cannot be written: %s", strerrordesc_np(errno));
	}
	if (good) {
		const struct qd_disk_taken taken = on_paths(&d, qd_disk_take, own);
		good = say_taken(&d, &taken) && tell_multipath(&d);
		if (good)
			say("%s is ours (key 0x%" PRIx64 ", earlier keys removed: %" PRIu32 ")", given,
			    own.value, taken.preempted_count);
	}
	qd_disk_scsi_close(&d.scsi);
	return good;
}

enum qd_ocf_status qd_disks_start(const struct qd_disks *d)
{
	struct qd_key own;
	if (!qd_disk_key(d->cluster, d->token, &own)) {
		say("QUORUMD_EPOCH is %" PRIu64 ": a key has room for a token from 1 to 2^%d - 1", d->token,
		    QD_DISK_TOKEN_BITS);
		return QD_OCF_ARGS;
	}
	if (look_after_all(d, own) == QD_OCF_SUCCESS)
		return QD_OCF_SUCCESS;
	/* All of them are looked at before the first is touched. */
	for (uint32_t i = 0; i < d->count; i++)
		if (!may_take(d->given[i], own))
			return QD_OCF_GENERIC;
	for (uint32_t i = 0; i < d->count; i++)
		if (!take(d->given[i], own))
			return QD_OCF_GENERIC;
	return QD_OCF_SUCCESS;
}

/* ------------------------------------------------ stop */

/* All has reached the disk, which is still ours. */
static bool is_clean(const char *given)
{
	struct disk d;
	char why[QD_DISK_WHY_MAX];
	if (!open_disk(given, &d))
		return false;
	const bool flushed = qd_disk_flush(&d.found, why);
	if (!flushed)
		say("%s", why);
	const bool has = qd_disk_has(&d.scsi.lun, d.record.key);
	qd_disk_scsi_close(&d.scsi);
	return flushed && has;
}

/* Key and reservation stay: a release would let in what a fenced node still has under way. A disk that cannot be reached is
 * stopped, too, or a node that has lost its storage would keep the group for ever: the next owner fences it. */
static bool leave(const char *given)
{
	const struct qd_disk_record none = {.kept = QD_DISK_KEPT_NONE};
	struct qd_disk_found found;
	char why[QD_DISK_WHY_MAX];
	if (!qd_disk_record_find(given))
		return true;
	const bool here = qd_disk_find(given, &found, why);
	if (here && !qd_disk_is_free(&found, why)) {
		say("%s", why);
		return false;
	}
	const bool good = here && is_clean(given) ? qd_disk_record_write(found.wwid, &none)
						  : qd_disk_record_leave(given);
	if (!good)
		say("/run/quorum-disk cannot be written: %s", strerrordesc_np(errno));
	return good;
}

enum qd_ocf_status qd_disks_stop(const struct qd_disks *d)
{
	bool good = true;
	for (uint32_t i = 0; i < d->count; i++)
		good = leave(d->given[i]) && good;
	return good ? QD_OCF_SUCCESS : QD_OCF_GENERIC;
}

/* ------------------------------------------------ validate-all */

enum qd_ocf_status qd_disks_validate(const struct qd_disks *d)
{
	struct qd_key last;
	const bool good = qd_disk_key(d->cluster, (UINT64_C(1) << QD_DISK_TOKEN_BITS) - 1, &last);
	qd_assert(good);
	for (uint32_t i = 0; i < d->count; i++)
		if (!qd_disk_record_find(d->given[i]) && !may_take(d->given[i], last))
			return QD_OCF_INSTALLED;
	return QD_OCF_SUCCESS;
}
