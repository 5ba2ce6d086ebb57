/* SPDX-License-Identifier: Apache-2.0 */
/* An IPv4 or IPv6 address with its prefix length, as the parameter `ip` and the kernel have it. */
#ifndef QD_OCF_IP_H
#define QD_OCF_IP_H

#include <netinet/in.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct qd_ip {
	uint8_t family; /* AF_INET or AF_INET6 */
	uint8_t prefix_bits;
	uint32_t link; /* the index of the one interface on which a link-local address is meant; 0: any */
	uint8_t bytes[sizeof(struct in6_addr)];
	char text[INET6_ADDRSTRLEN]; /* as it was written, without the prefix length */
};

/* ADDRESS, ADDRESS/LENGTH or ADDRESS/NETMASK, in the forms that ip(8) takes. Without a length, all its bits. */
bool qd_ip_parse(const char *text, struct qd_ip *ip);

static inline size_t qd_ip_size(const struct qd_ip *ip)
{
	return ip->family == AF_INET ? sizeof(struct in_addr) : sizeof(struct in6_addr);
}

/* fe80::/10 or 169.254/16: the same address on another link is another one. */
bool qd_ip_is_link_local(const struct qd_ip *ip);

/* Whether it is in the subnet whose address, of the same family, begins with these bits. */
bool qd_ip_is_within(const struct qd_ip *ip, const uint8_t *subnet, uint32_t prefix_bits);

#endif
