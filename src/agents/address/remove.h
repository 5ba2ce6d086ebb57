/* SPDX-License-Identifier: Apache-2.0 */
/* Taking an address off this machine: the agent's stop, and quorum-runner's suspension. */
#ifndef QD_AGENTS_ADDRESS_REMOVE_H
#define QD_AGENTS_ADDRESS_REMOVE_H

#include "agents/address/netlink.h"

/* True only by a list of the kernel that lacks it; else the reason is on standard error, as OCF agents give it. Sockets are left
 * alone: their connections go on when it is back. */
bool qd_ip_remove(struct mnl_socket *nl, const struct qd_ip *ip);

/* The action `suspend` of the agent, without executing it. `variables`: its environment. Its exit status. */
int qd_ip_suspend(const char *const *variables);

#endif
