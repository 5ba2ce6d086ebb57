/* SPDX-License-Identifier: Apache-2.0 */
#include "agents/disk/local_disk.h"

#include "base/text.h"
#include "agents/disk/multipath.h"

#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

void qd_local_disk_log(const char *format, ...)
{
	char text[2 * QD_DISK_WHY_MAX];
	char plain[sizeof(text)];
	va_list args;
	va_start(args, format);
	(void)vsnprintf(text, sizeof(text), format, args); /* cut off is better than none */
	va_end(args);
	(void)qd_text_copy(text, strlen(text), plain, sizeof(plain));
	(void)fprintf(stderr, "%s\n", plain);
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
static int open_paths(struct qd_local_disk *d)
{
	for (uint32_t i = d->found.path_count; i > 0; i--)
		if (!qd_disk_path_runs(d->found.paths[i - 1]))
			(void)leave_out(&d->found, i - 1); /* else a command says it */
	return qd_disk_scsi_open(&d->scsi, &d->found);
}

static bool drop(struct qd_local_disk *d, uint32_t path)
{
	const bool can = leave_out(&d->found, path);
	if (can)
		qd_disk_scsi_drop(&d->scsi, path);
	return can;
}

bool qd_local_disk_continues(struct qd_local_disk *d, const struct qd_disk_taken *t)
{
	return t->end == QD_DISK_END_FAILED && t->outcome == QD_OUTCOME_UNKNOWN && drop(d, t->path);
}

struct qd_disk_taken qd_local_disk_step(struct qd_local_disk *d, qd_disk_step *step, struct qd_key key)
{
	for (;;) {
		const struct qd_disk_taken t = step(&d->scsi.lun, key);
		const bool bare = (step == qd_disk_verify || step == qd_disk_shares) &&
				  t.end == QD_DISK_END_CLASSIFIED && t.judged.what == QD_DISK_ABSENT;
		if (bare ? !drop(d, t.path) : !qd_local_disk_continues(d, &t))
			return t;
	}
}

bool qd_local_disk_open(const char *given, struct qd_local_disk *d)
{
	char why[QD_DISK_WHY_MAX];
	if (!qd_disk_find(given, &d->found, why)) {
		qd_local_disk_log("%s", why);
		return false;
	}
	if (!qd_disk_record_read(d->found.wwid, &d->record)) {
		qd_local_disk_log(
			"%s: what /run/quorum-disk says of it cannot be read: nobody knows whether old "
			"data of "
			"it is in this machine's "
			"memory. Start the machine again",
			given);
		return false;
	}
	const int path = open_paths(d);
	if (path >= 0)
		qd_local_disk_log("%s: /dev/%s: %s", given, d->found.paths[path], strerrordesc_np(errno));
	return path < 0;
}

bool qd_local_disk_is_ours(const struct qd_local_disk *d, const struct qd_disk_taken *taken)
{
	char why[QD_DISK_WHY_MAX];
	if (taken->end == QD_DISK_END_OURS)
		return true;
	qd_disk_explain(&d->found, taken, why);
	qd_local_disk_log("%s", why);
	return false;
}

static bool probe_disk(const char *given, bool aside, struct qd_key own, struct qd_key *highest)
{
	struct qd_local_disk d;
	char why[QD_DISK_WHY_MAX];
	if (!qd_local_disk_open(given, &d))
		return false;
	bool good = (aside ? qd_disk_seems_free : qd_disk_is_free)(&d.found, why) &&
		    (d.found.map[0] == '\0' || qd_multipath_fits(&d.found, why));
	if (!good)
		qd_local_disk_log("%s", why);
	if (good) {
		const struct qd_disk_taken seen = qd_local_disk_step(&d, qd_disk_probe, own);
		good = qd_local_disk_is_ours(&d, &seen);
		*highest = seen.highest.value > highest->value ? seen.highest : *highest;
	}
	qd_disk_scsi_close(&d.scsi);
	return good;
}

bool qd_local_disk_may_take(const char *given, struct qd_key own, struct qd_key *highest)
{
	return probe_disk(given, false, own, highest);
}

bool qd_local_disk_could_take(const char *given, struct qd_key own)
{
	struct qd_key highest = {0};
	return probe_disk(given, true, own, &highest);
}

/* Whatever this machine's memory still holds of the disk gets to it under the key that it was written under, or never. */
static bool clean(struct qd_local_disk *d)
{
	char why[QD_DISK_WHY_MAX];
	/* A failure is no surprise here: a fenced node's pages are refused, and forgotten. */
	const bool flushed = qd_disk_flush(&d->found, why);
	if (d->record.recorded == QD_DISK_RECORDED_NONE || d->record.recorded == QD_DISK_RECORDED_CLEAN ||
	    (flushed && qd_disk_has(&d->scsi.lun, d->record.key)))
		return true;
	qd_local_disk_log(
		"%s: this node was fenced while it had the disk: its device is removed and found again, "
		"so that "
		"no old data is written",
		d->found.given);
	qd_disk_scsi_close(&d->scsi);
	if (!qd_disk_renew(&d->found, why)) {
		qd_local_disk_log("%s. Until this machine is started again, it cannot have the disk", why);
		return false;
	}
	if (open_paths(d) < 0)
		return true;
	qd_local_disk_log("%s was found again, and cannot be opened", d->found.given);
	return false;
}

static bool update_multipath(const struct qd_local_disk *d)
{
	char why[QD_DISK_WHY_MAX];
	if (d->found.map[0] == '\0' || qd_multipath_set_key(&d->found, d->record.key, why))
		return true;
	qd_local_disk_log("%s", why);
	return false;
}

static bool remember(struct qd_local_disk *d, const char *given, struct qd_key own)
{
	d->record = (struct qd_disk_record){.recorded = QD_DISK_RECORDED_TAKEN, .key = own};
	(void)snprintf(d->record.given, sizeof(d->record.given), "%s", given);
	if (qd_disk_record_write(d->found.wwid, &d->record))
		return true;
	qd_local_disk_log("/run/quorum-disk cannot be written: %s", strerrordesc_np(errno));
	return false;
}

bool qd_local_disk_take(const char *given, qd_disk_step *step, struct qd_key own)
{
	struct qd_local_disk d;
	if (!qd_local_disk_open(given, &d))
		return false;
	if (step == qd_disk_take && qd_key_equal(d.record.key, own))
		step = qd_disk_take_again;
	bool good = clean(&d);
	if (good) {
		const struct qd_disk_taken taken = qd_local_disk_step(&d, step, own);
		good = qd_local_disk_is_ours(&d, &taken) && remember(&d, given, own) && update_multipath(&d);
		if (good && step == qd_disk_join)
			qd_local_disk_log("%s: this machine may write to it (key 0x%" PRIx64 ")", given,
					  own.value);
		else if (good)
			qd_local_disk_log("%s is ours (key 0x%" PRIx64 ", earlier keys removed: %" PRIu32 ")",
					  given, own.value, taken.preempted_count);
	}
	qd_disk_scsi_close(&d.scsi);
	return good;
}
