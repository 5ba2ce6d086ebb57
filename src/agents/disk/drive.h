/* SPDX-License-Identifier: Apache-2.0 */
/* What the agents do to one of their disks: check it, take it, verify it and leave it, together with this machine's
 * cache, its record and dm-multipath. `disk` is an index into the call's list. Errors are reported on stderr. */
#ifndef QD_AGENTS_DISK_DRIVE_H
#define QD_AGENTS_DISK_DRIVE_H

#include "agents/disk/local_disk.h"

enum qd_drive_check {
	QD_DRIVE_FOR_START = 0,
	QD_DRIVE_FOR_STANDBY, /* a start may come at any moment, so the device is never opened exclusively */
	QD_DRIVE_FOR_SET,     /* of a resource that runs, whose pool may have the device already */
	QD_DRIVE_FOR_FENCING, /* it may hold what several machines use at once */
};

struct qd_drive_seen {
	char wwid[QD_DISK_WWID_MAX];
	struct qd_key highest; /* of its keys; only a check tells it */
};

/* QD_DRIVE_READY: nothing forbids to take it under that key. Changes nothing on the disk. `told` may be NULL. */
enum qd_drive_state qd_drive_check(const struct qd_disks *call, uint32_t disk, enum qd_drive_check check,
				   struct qd_key own, struct qd_drive_seen *told);

enum qd_drive_take {
	QD_DRIVE_AT_START = 0,
	QD_DRIVE_INTO_SET, /* of a resource that runs */
	QD_DRIVE_BESIDE,   /* the other nodes, for the fence agent */
};

/* After the check: get rid of old data, register the key, and remember it. */
enum qd_drive_state qd_drive_take(const struct qd_disks *call, uint32_t disk, enum qd_drive_take how,
				  struct qd_key own);
/* Under the key of its record. Paths that have no key get it. */
enum qd_drive_state qd_drive_verify(const struct qd_disks *call, uint32_t disk, struct qd_drive_seen *told);
/* Only reads. QD_DRIVE_SUPERSEDED: it has a later key than `own`. QD_DRIVE_HELD: it has none. */
enum qd_drive_state qd_drive_look(const struct qd_disks *call, uint32_t disk, struct qd_key own);
/* QD_DRIVE_READY: it is flushed, and recorded as clean. QD_DRIVE_REFUSED: it is in use. */
enum qd_drive_state qd_drive_leave(const struct qd_disks *call, uint32_t disk);
/* One that was taken under `own` is no longer listed. Sends no command. False: it is in use. */
bool qd_drive_forget(const struct qd_disks *call, const char *given, struct qd_key own);

/* Waits until the writes that a target without abort had accepted have ended. */
void qd_drive_outwait(const struct qd_disks *call, const char *given);
/* Returns the result of a function of record.h that writes, after a message if it has failed. */
bool qd_drive_is_noted(bool written);

#endif
