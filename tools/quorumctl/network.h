/* SPDX-License-Identifier: Apache-2.0 */
/* This machine's interfaces, for the subcommands that show or judge them. */
#ifndef QD_QUORUMCTL_NETWORK_H
#define QD_QUORUMCTL_NETWORK_H

#include "conf/conf.h"
#include "drv/interfaces.h"

/* What the kernel has, once. 0 or a negative errno. */
int qd_ctl_interfaces_read(struct qd_interfaces *out);

/* Its context is a struct qd_networks. */
qd_conf_same_subnet_fn qd_ctl_same_subnet;

#endif
