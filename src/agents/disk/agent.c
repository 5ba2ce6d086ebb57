/* SPDX-License-Identifier: Apache-2.0 */
#include "agents/disk/agent.h"

#include "base/assert.h"
#include "agents/disk/foreign.h"
#include "agents/disk/local_disk.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

bool qd_disks_split(const char *text, struct qd_disks *d)
{
	while (*text != '\0') {
		text += strspn(text, ", ");
		size_t len = strcspn(text, ",");
		const char *next = text + len;
		while (len > 0 && text[len - 1] == ' ')
			len--;
		if (len > 0) {
			if (d->count == QD_DISKS_MAX || len >= QD_DISK_WWID_MAX)
				return false;
			memcpy(d->given[d->count++], text, len);
		}
		text = next;
	}
	return d->count > 0;
}

/* The key of the cluster's lowest token. */
static struct qd_key first_key(const struct qd_disks *d)
{
	struct qd_key first = qd_disk_foreign_key(d->cluster);
	const bool good = d->foreign || qd_disk_key(d->cluster, 1, &first);
	qd_assert(good);
	return first;
}

/* By this cluster: the fence agent remembers its keys in the same place. Without a cluster nothing was started. */
static bool is_taken(const struct qd_disks *d, uint32_t i)
{
	struct qd_key key;
	return d->cluster != NULL && qd_disk_record_find(d->given[i], &key) &&
	       qd_disk_key_tag(key) == qd_disk_key_tag(first_key(d));
}

/* ------------------------------------------------ monitor */

/* `own`: only under this key; none: under whatever key it was taken. */
static enum qd_ocf_status monitor_disk(const char *given, struct qd_key own)
{
	struct qd_local_disk d;
	if (!qd_local_disk_open(given, &d))
		return QD_OCF_GENERIC;
	const struct qd_disk_taken kept = qd_local_disk_step(&d, qd_disk_verify, d.record.key);
	const bool good =
		(qd_key_is_none(own) || qd_key_equal(own, d.record.key)) && qd_local_disk_is_ours(&d, &kept);
	if (good && kept.preempted_count > 0)
		qd_local_disk_log("%s: %" PRIu32 " keys of earlier starts have come back, and were removed",
				  given, kept.preempted_count);
	qd_disk_scsi_close(&d.scsi);
	return good ? QD_OCF_SUCCESS : QD_OCF_GENERIC;
}

static enum qd_ocf_status monitor_all(const struct qd_disks *d, struct qd_key own)
{
	uint32_t stopped = 0;
	for (uint32_t i = 0; i < d->count; i++) {
		const enum qd_ocf_status status =
			is_taken(d, i) ? monitor_disk(d->given[i], own) : QD_OCF_NOT_RUNNING;
		if (status == QD_OCF_GENERIC)
			return status;
		stopped += status == QD_OCF_NOT_RUNNING ? 1 : 0;
	}
	/* Some of several: a start that failed on its way. */
	return stopped == 0 ? QD_OCF_SUCCESS : stopped == d->count ? QD_OCF_NOT_RUNNING : QD_OCF_GENERIC;
}

enum qd_ocf_status qd_disks_monitor(const struct qd_disks *d)
{
	return monitor_all(d, (struct qd_key){0});
}

/* ------------------------------------------------ start */

static bool may_take(const char *given, bool standby, struct qd_key own, struct qd_key *highest)
{
	struct qd_disk_found found;
	char why[QD_DISK_WHY_MAX];
	if (qd_disk_find(given, &found, why) && !qd_disk_is_foreign(&found, why))
		return standby ? qd_local_disk_could_take(given, own)
			       : qd_local_disk_may_take(given, own, highest);
	qd_local_disk_log("%s", why);
	return false;
}

/* All of them are looked at before the first is touched. */
static bool may_take_all(const struct qd_disks *d, struct qd_key own, struct qd_key *highest)
{
	for (uint32_t i = 0; i < d->count; i++)
		if (!may_take(d->given[i], false, own, highest))
			return false;
	return true;
}

static enum qd_ocf_status take_all(const struct qd_disks *d, struct qd_key own)
{
	for (uint32_t i = 0; i < d->count; i++)
		if (!qd_local_disk_take(d->given[i], qd_disk_take, own))
			return QD_OCF_GENERIC;
	return QD_OCF_SUCCESS;
}

/* A manager without tokens says only that this start is the latest: its token is one after those on the disks. */
static enum qd_ocf_status start_next(const struct qd_disks *d)
{
	const struct qd_key last = qd_disk_key_last(first_key(d));
	struct qd_key highest = first_key(d);
	struct qd_key own;
	if (qd_disks_monitor(d) == QD_OCF_SUCCESS)
		return QD_OCF_SUCCESS;
	if (!may_take_all(d, last, &highest))
		return QD_OCF_GENERIC;
	if (qd_disk_key_after(highest, arc4random(), &own))
		return take_all(d, own);
	qd_local_disk_log("a disk has the key 0x%" PRIx64
			  ", and there is none after it: clear it as quorum-disk(8) says",
			  highest.value);
	return QD_OCF_GENERIC;
}

enum qd_ocf_status qd_disks_start(const struct qd_disks *d)
{
	struct qd_key own;
	struct qd_key highest = {0};
	if (d->foreign)
		return start_next(d);
	if (!qd_disk_key(d->cluster, d->token, &own)) {
		qd_local_disk_log("QUORUMD_EPOCH is %" PRIu64
				  ": a key has room for a token from 1 to 2^%d - 1",
				  d->token, QD_DISK_TOKEN_BITS);
		return QD_OCF_ARGS;
	}
	if (monitor_all(d, own) == QD_OCF_SUCCESS)
		return QD_OCF_SUCCESS;
	return may_take_all(d, own, &highest) ? take_all(d, own) : QD_OCF_GENERIC;
}

/* ------------------------------------------------ stop */

/* All has reached the disk, which is still ours. */
static bool is_clean(const char *given)
{
	struct qd_local_disk d;
	char why[QD_DISK_WHY_MAX];
	if (!qd_local_disk_open(given, &d))
		return false;
	const bool flushed = qd_disk_flush(&d.found, why);
	if (!flushed)
		qd_local_disk_log("%s", why);
	const bool has = qd_disk_has(&d.scsi.lun, d.record.key);
	qd_disk_scsi_close(&d.scsi);
	return flushed && has;
}

/* Key and reservation stay: a release would let in what a fenced node still has under way. A disk that cannot be reached is
 * stopped, too, or a node that has lost its storage would keep the group for ever: the next owner fences it. */
static bool leave(const char *given)
{
	struct qd_disk_found found;
	char why[QD_DISK_WHY_MAX];
	const bool here = qd_disk_find(given, &found, why);
	if (here && !qd_disk_is_free(&found, why)) {
		qd_local_disk_log("%s", why);
		return false;
	}
	const bool good = qd_disk_record_leave(given, here && is_clean(given) ? QD_DISK_RECORDED_CLEAN
									      : QD_DISK_RECORDED_LEFT);
	if (!good)
		qd_local_disk_log("/run/quorum-disk cannot be written: %s", strerrordesc_np(errno));
	return good;
}

enum qd_ocf_status qd_disks_stop(const struct qd_disks *d)
{
	bool good = true;
	for (uint32_t i = 0; i < d->count; i++)
		good = (!is_taken(d, i) || leave(d->given[i])) && good;
	return good ? QD_OCF_SUCCESS : QD_OCF_GENERIC;
}

/* ------------------------------------------------ validate-all */

enum qd_ocf_status qd_disks_validate(const struct qd_disks *d)
{
	const struct qd_key last = qd_disk_key_last(first_key(d));
	struct qd_key highest = {0};
	for (uint32_t i = 0; i < d->count; i++)
		if (!is_taken(d, i) && !may_take(d->given[i], d->standby, last, &highest))
			return QD_OCF_INSTALLED;
	return QD_OCF_SUCCESS;
}
