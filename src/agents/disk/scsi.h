/* SPDX-License-Identifier: Apache-2.0 */
/* Sends SCSI commands through the kernel's own sessions, using libsgutils2. A reservation applies to the session that
 * it was made on, so only these commands can fence the kernel's writes. */
#ifndef QD_AGENTS_DISK_SCSI_H
#define QD_AGENTS_DISK_SCSI_H

#include "scsi/find.h"
#include "agents/disk/take.h"
#include "scsi/kernel_proto.h"

struct qd_disk_scsi {
	int fds[QD_DISK_PATHS_MAX];
	struct qd_disk_lun lun; /* for qd_disk_take() and its sisters */
};

/* Open all its paths. -1, or the path that cannot be opened, with errno. */
int qd_disk_scsi_open(struct qd_disk_scsi *s, const struct qd_disk_found *found);
void qd_disk_scsi_close(struct qd_disk_scsi *s);
/* Close one; the last takes its place. */
void qd_disk_scsi_drop(struct qd_disk_scsi *s, uint32_t path);

/* Any one command; it waits for the kernel. */
void qd_disk_scsi_ask(int fd, const struct qd_kernel_ask *ask, uint8_t *data, int limit_s,
		      struct qd_kernel_answer *a);

#endif
