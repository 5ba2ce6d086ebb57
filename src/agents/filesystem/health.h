/* SPDX-License-Identifier: Apache-2.0 */
/* Health checks of a mounted file system. */
#ifndef QD_AGENTS_FILESYSTEM_HEALTH_H
#define QD_AGENTS_FILESYSTEM_HEALTH_H

#include <stdbool.h>
#include <sys/types.h>

/* 0, or the errno with which the directory cannot be listed. */
int qd_health_read(const char *directory);
/* 0, or the errno with which it refuses every write. It leaves no name behind. One that is full, frozen for a snapshot, or waits
 * for its disk has not failed. */
int qd_health_write(const char *directory);
/* The kernel has met errors in it since it was last repaired. Only ext2, ext3 and ext4 keep such a mark. */
bool qd_health_has_errors(dev_t device);

/* Undoes fsfreeze(8). False: it was not frozen. */
bool qd_health_thaw(const char *directory);

/* Begins to write what is only in memory, which is lost when another node takes the disk. Nobody waits: the disk may not answer. */
void qd_health_flush(const char *directory);

#endif
