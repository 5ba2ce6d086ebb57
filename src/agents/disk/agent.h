/* SPDX-License-Identifier: Apache-2.0 */
/* The actions of the OCF agent ocf:quorumd:disk, for all disks of one resource. Errors are reported on stderr. */
#ifndef QD_AGENTS_DISK_AGENT_H
#define QD_AGENTS_DISK_AGENT_H

#include "agents/disk/disks.h"
#include "ocf/action.h"

enum qd_ocf_status qd_disks_start(struct qd_disks *d);
enum qd_ocf_status qd_disks_stop(struct qd_disks *d);
enum qd_ocf_status qd_disks_monitor(struct qd_disks *d);
/* Changes nothing: the next owner fences them. QD_OCF_NOT_RUNNING: a later start has one of them. */
enum qd_ocf_status qd_disks_suspend(struct qd_disks *d);
enum qd_ocf_status qd_disks_validate(struct qd_disks *d);

#endif
