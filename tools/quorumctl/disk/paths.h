/* SPDX-License-Identifier: Apache-2.0 */
/* Checks that all paths to a quorum disk show the same reservation: the configured paths, or the kernel's paths to a
 * device. Read-only. */
#ifndef QD_QUORUMCTL_DISK_PATHS_H
#define QD_QUORUMCTL_DISK_PATHS_H

#include "core/path_pair.h"
#include "tools/quorumctl/disk/disk.h"

#define QD_DISK_SPLIT_FIX                                                                                    \
	"let the gateways share their reservations, or give every node only paths to the same one"

struct qd_disk_paths {
	uint32_t count; /* with those that do not answer */
	enum qd_pair_verdict
		verdict; /* QD_PAIR_SHARED: of all of them; QD_PAIR_OPEN: one could not be compared */
	char text[2 * sizeof(((struct qd_conf_path *)NULL)->url) + 80];
};

void qd_disk_paths_compare(const struct qd_disk *d, struct qd_disk_paths *out);

#endif
