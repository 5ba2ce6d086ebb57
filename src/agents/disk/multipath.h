/* SPDX-License-Identifier: Apache-2.0 */
/* Requests to multipathd about a disk that has a `map`. On failure, the functions return false and set `why`. */
#ifndef QD_AGENTS_DISK_MULTIPATH_H
#define QD_AGENTS_DISK_MULTIPATH_H

#include "codec/key.h"
#include "scsi/find.h"

/* It takes a key from us, and lets writes fail when no path is left: else a stop hangs for ever. */
bool qd_multipath_fits(const struct qd_disk_found *found, char why[QD_DISK_WHY_MAX]);

/* It registers this key on a path that comes back before it uses that, unless the key was preempted. */
bool qd_multipath_set_key(const struct qd_disk_found *found, struct qd_key key, char why[QD_DISK_WHY_MAX]);

/* Remove the map, with its pages, and make it again. */
bool qd_multipath_renew(const struct qd_disk_found *found, char why[QD_DISK_WHY_MAX]);

#endif
