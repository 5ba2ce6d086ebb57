/* SPDX-License-Identifier: Apache-2.0 */
/* Records which device a resource has mounted, whatever happens to the device's name. The record is a link in
 * /run/quorum-filesystem named MAJOR:MINOR, with the text "DISKSEQ DEVICE DIRECTORY". The kernel's sequence number
 * distinguishes the disk from a later one with the same device number. */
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
