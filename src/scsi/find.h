/* SPDX-License-Identifier: Apache-2.0 */
/* A data disk as this machine's kernel sees it: which block devices are paths to it, what uses it, and how to make the
 * kernel discard everything that it still caches of the disk. */
#ifndef QD_SCSI_FIND_H
#define QD_SCSI_FIND_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	QD_DISK_NAME_MAX = 32,	/* sdb, sdaaa */
	QD_DISK_WWID_MAX = 256, /* naa.6001405..., t10.LIO-ORG... */
	QD_DISK_WHY_MAX = 768,
	QD_DISK_FOUND_MAX = 64,
};

struct qd_disk_found {
	char wwid[QD_DISK_WWID_MAX];
	char given[QD_DISK_WWID_MAX]; /* how the configuration names it */
	uint32_t path_count;
	char paths[QD_DISK_FOUND_MAX][QD_DISK_NAME_MAX];
	char map[QD_DISK_NAME_MAX]; /* of dm-multipath over them, dm-3; "": none */
};

/* "/dev/" and the name. */
void qd_disk_file(const char *name, char file[QD_DISK_NAME_MAX + 8]);

/* By a file below /dev, or by its wwid as the kernel, udev or multipath write it. False: why. */
bool qd_disk_find(const char *given, struct qd_disk_found *found, char why[QD_DISK_WHY_MAX]);

/* That block device is a path to the disk with this wwid. */
bool qd_disk_is_path(const char *name, const char *wwid);
/* Reads and writes that it has completed, good or not; 0: that is not known. */
uint64_t qd_disk_completions(const char *name);

/* The kernel does not know that this path is lost. */
bool qd_disk_path_runs(const char *name);

/* Nobody has it mounted, swaps to it, or has built another device on it or on a part of it. False: who. */
bool qd_disk_is_free(const struct qd_disk_found *found, char why[QD_DISK_WHY_MAX]);

/* The same by the kernel's tables alone, which know mounts and swap: whoever opens it at that moment is not kept out. */
bool qd_disk_seems_free(const struct qd_disk_found *found, char why[QD_DISK_WHY_MAX]);

/* Write what is not written yet, and forget the rest. False: not all could be written. */
bool qd_disk_flush(const struct qd_disk_found *found, char why[QD_DISK_WHY_MAX]);

/* Remove its devices from the kernel and find them again: old pages die with the old device. `found` is as it is then. False:
 * why; then this machine has to be started again. */
bool qd_disk_renew(struct qd_disk_found *found, char why[QD_DISK_WHY_MAX]);

#endif
