/* SPDX-License-Identifier: Apache-2.0 */
/* The actions of the OCF agent ocf:quorumd:disk, for all disks of one resource. Errors are reported on stderr. */
#ifndef QD_AGENTS_DISK_AGENT_H
#define QD_AGENTS_DISK_AGENT_H

#include "scsi/find.h"
#include "agents/disk/take.h"
#include "ocf/action.h"

enum { QD_DISKS_MAX = 16 }; /* of one resource */

struct qd_disks {
	uint32_t count;
	char given[QD_DISKS_MAX][QD_DISK_WWID_MAX];
	const char *cluster; /* may be NULL for a stop and a monitor */
	uint64_t token;	     /* 0: of no start */
	bool foreign;	     /* the cluster is another manager's, and has no tokens */
	bool standby;	     /* quorumd asks whether this node could take over */
};

/* Names between commas, without the blanks around them. False: none, too many, or one too long. */
bool qd_disks_split(const char *text, struct qd_disks *d);

enum qd_ocf_status qd_disks_start(const struct qd_disks *d);
enum qd_ocf_status qd_disks_stop(const struct qd_disks *d);
enum qd_ocf_status qd_disks_monitor(const struct qd_disks *d);
enum qd_ocf_status qd_disks_validate(const struct qd_disks *d);

#endif
