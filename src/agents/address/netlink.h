/* SPDX-License-Identifier: Apache-2.0 */
/* Access to the kernel's addresses, links, routes and neighbours over rtnetlink. Makes no decisions. Functions that
 * return an int return 0 or a negative errno. */
#ifndef QD_AGENTS_ADDRESS_NETLINK_H
#define QD_AGENTS_ADDRESS_NETLINK_H

#include "ocf/ip.h"

#include <net/if.h>

enum {
	QD_HARDWARE_MAX = 32, /* the kernel's MAX_ADDR_LEN */
};

struct mnl_socket;

struct qd_hardware {
	size_t len_bytes; /* 0: none */
	uint8_t bytes[QD_HARDWARE_MAX];
};

struct qd_interface {
	uint32_t index;
	uint32_t flags; /* IFF_... */
	bool has_link;
	char name[IF_NAMESIZE];
	struct qd_hardware hardware;
};

/* Where an address is set. */
struct qd_ip_place {
	uint32_t index; /* of the interface; 0: nowhere */
	uint8_t prefix_bits;
	bool primary; /* IPv4: the first of its subnet there, on which the others depend */
};

/* `groups`: the RTMGRP_... to hear of; 0 for a socket that asks. NULL: errno. mnl_socket_close() ends it. */
struct mnl_socket *qd_netlink_open(unsigned int groups);

/* The first place that has it, by a list that did not change while it was read. */
int qd_netlink_find(struct mnl_socket *nl, const struct qd_ip *ip, struct qd_ip_place *place);
/* IPv6: without the kernel's duplicate detection, and deprecated, so that it is the source of no new connection. */
int qd_netlink_add(struct mnl_socket *nl, const struct qd_ip *ip, uint32_t index);
int qd_netlink_remove(struct mnl_socket *nl, const struct qd_ip *ip, const struct qd_ip_place *place);
/* Reads what waits on a socket of the address groups: whether it says that this address was removed. */
bool qd_netlink_heard_removal(struct mnl_socket *events, const struct qd_ip *ip);
/* Whether the interface has an IPv6 link-local address that may be used. */
int qd_netlink_has_link_local(struct mnl_socket *nl, uint32_t index, bool *has);

/* Of the interface that has this name, or has it as an alternative one; 0: none. */
uint32_t qd_netlink_index(struct mnl_socket *nl, const char *name);
/* A link-local address is on that interface or nowhere; "": on any. */
void qd_netlink_confine(struct mnl_socket *nl, struct qd_ip *ip, const char *interface);
int qd_netlink_interface(struct mnl_socket *nl, uint32_t index, struct qd_interface *interface);
/* Sets net.ipv4.conf.INTERFACE.promote_secondaries. */
int qd_netlink_promote_secondaries(struct mnl_socket *nl, uint32_t index);
/* The interface by which the kernel reaches the smallest subnet that it is in, of those that need no router; 0: none. *several:
 * another interface is in that subnet, too. */
int qd_netlink_subnet(struct mnl_socket *nl, const struct qd_ip *ip, uint32_t *index, bool *several);

/* Has the kernel ask the network for its hardware address (ARP or NDP), unless it knows it or is asking already. */
int qd_netlink_neighbour_ask(struct mnl_socket *nl, const struct qd_ip *ip, uint32_t index);
/* What the kernel knows; none is no failure. */
int qd_netlink_neighbour_get(struct mnl_socket *nl, const struct qd_ip *ip, uint32_t index,
			     struct qd_hardware *hardware);
int qd_netlink_neighbour_forget(struct mnl_socket *nl, const struct qd_ip *ip, uint32_t index);

#endif
