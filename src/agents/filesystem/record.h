/* SPDX-License-Identifier: Apache-2.0 */
/* Which device a resource has mounted, whatever becomes of its name: a link in /run/quorum-filesystem that is called MAJOR:MINOR,
 * and whose text is "DISKSEQ DEVICE DIRECTORY". The kernel's sequence number tells it from a later disk with the same number. */
#ifndef QD_AGENTS_FILESYSTEM_RECORD_H
#define QD_AGENTS_FILESYSTEM_RECORD_H

#include <stdbool.h>
#include <sys/types.h>

#define QD_RECORD_FOLDER "/run/quorum-filesystem"

/* `name` and `directory` are the resource's parameters. False: errno. */
bool qd_record_write(dev_t device, const char *name, const char *directory);
/* 0: none. `mounted` is on that directory now: before Linux 5.15, which has no sequence numbers, no other one is believed. */
dev_t qd_record_find(const char *name, const char *directory, dev_t mounted);
/* Of whatever resource. */
bool qd_record_exists(dev_t device);
void qd_record_remove(dev_t device);

#endif
