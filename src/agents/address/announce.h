/* SPDX-License-Identifier: Apache-2.0 */
/* Announces that an address has moved to this machine, so that neighbours update their caches: gratuitous ARP (RFC
 * 5227, 3) and unsolicited neighbour advertisements (RFC 4861, 7.2.6). */
#ifndef QD_AGENTS_ADDRESS_ANNOUNCE_H
#define QD_AGENTS_ADDRESS_ANNOUNCE_H

#include "agents/address/netlink.h"

/* Once before it returns. A child process does it four more times in four seconds, and ends as soon as the address is
 * removed. 0, or a negative errno. */
int qd_announce(const struct qd_ip *ip, const struct qd_interface *on);

/* Once, and no more. */
int qd_announce_once(const struct qd_ip *ip, const struct qd_interface *on);

#endif
