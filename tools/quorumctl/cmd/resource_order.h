/* SPDX-License-Identifier: Apache-2.0 */
/* The subcommands of `quorumctl resource` that give orders for a single resource. */
#ifndef QD_QUORUMCTL_CMD_RESOURCE_ORDER_H
#define QD_QUORUMCTL_CMD_RESOURCE_ORDER_H

#include "tools/quorumctl/ctl.h"

qd_ctl_run qd_ctl_resource_start;
qd_ctl_run qd_ctl_resource_stop;
qd_ctl_run qd_ctl_resource_fail;
qd_ctl_run qd_ctl_resource_reset;

#endif
