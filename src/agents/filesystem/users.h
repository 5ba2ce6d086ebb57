/* SPDX-License-Identifier: Apache-2.0 */
/* Finds what keeps a file system busy: processes, which can be killed, and users in the kernel, which can only be
 * reported. */
#ifndef QD_AGENTS_FILESYSTEM_USERS_H
#define QD_AGENTS_FILESYSTEM_USERS_H

#include "agents/filesystem/mounts.h"

/* A signal to each process that has a file, its folder, its program or a bound socket on the device; 0 is none, and process 1 never
 * gets one. True, and one of them in `who`: there are some. */
bool qd_users_signal(dev_t device, int signal, char who[QD_MOUNTS_WHY_MAX]);

/* A device that is built on it; a loop device, swap or an NFS export below `directory`. False: none, and `who` is as it was. */
bool qd_users_in_kernel(dev_t device, const char *directory, char who[QD_MOUNTS_WHY_MAX]);

#endif
