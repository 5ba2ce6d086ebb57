/* SPDX-License-Identifier: Apache-2.0 */
/* Removes an address from this machine, for the agent's stop action and for suspension by quorum-runner. */
#ifndef QD_AGENTS_ADDRESS_REMOVE_H
#define QD_AGENTS_ADDRESS_REMOVE_H

#include "agents/address/netlink.h"

/* True only by a list of the kernel that lacks it; else the reason is on standard error, as OCF agents give it. Sockets are left
 * alone: their connections go on when it is back. */
bool qd_ip_remove(struct mnl_socket *nl, const struct qd_ip *ip);

/* The action `suspend` of this agent or of IPaddr2, without executing it. `variables`: its environment. Its exit status. */
int qd_ip_suspend(const char *const *variables);

#endif
