/* SPDX-License-Identifier: Apache-2.0 */
/* This machine's record of each data disk that it has held, valid until a reboot: the reservation key, and whether
 * stale pages of the disk may still be cached. It is written after the disk is taken, before anything may use it. */
#ifndef QD_AGENTS_DISK_RECORD_H
#define QD_AGENTS_DISK_RECORD_H

#include "codec/key.h"
#include "scsi/find.h"

enum qd_disk_recorded {
	QD_DISK_RECORDED_NONE = 0,
	QD_DISK_RECORDED_TAKEN, /* a start has it */
	QD_DISK_RECORDED_LEFT,	/* stopped, but the disk had been lost: nobody knows what the kernel holds */
	QD_DISK_RECORDED_CLEAN, /* stopped, and nothing of it is left */
};

struct qd_disk_record {
	enum qd_disk_recorded recorded;
	struct qd_key key;
	char given[QD_DISK_WWID_MAX]; /* how the configuration named it */
};

/* Pure. False: it is no record. */
bool qd_disk_record_decode(const char *text, struct qd_disk_record *record);

/* By its wwid. False: there is one that cannot be read. */
bool qd_disk_record_read(const char *wwid, struct qd_disk_record *record);
/* Is a disk that is not here any more, by the name that the configuration has for it, still taken? Under *key. */
bool qd_disk_record_find(const char *given, struct qd_key *key);
/* Such a one is `kept` from now on. False: errno. */
bool qd_disk_record_leave(const char *given, enum qd_disk_recorded kept);
/* False: errno. */
bool qd_disk_record_write(const char *wwid, const struct qd_disk_record *record);

#endif
