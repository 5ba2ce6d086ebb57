/* SPDX-License-Identifier: Apache-2.0 */
#include "agents/address/remove.h"

#include <errno.h>
#include <libmnl/libmnl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
	PLACES_MAX =
		64, /* so many removals: one address can be on several interfaces, and with several lengths */
};

/* Nothing here uses a stream: the child of a fork has its parent's. If a line is lost, the status still tells. */
static bool unreadable(int error)
{
	(void)dprintf(STDERR_FILENO, "ocf-exit-reason:the addresses of this machine cannot be read: %s\n",
		      strerrordesc_np(-error));
	return false;
}

bool qd_ip_remove(struct mnl_socket *nl, const struct qd_ip *ip)
{
	struct qd_ip_place place = {0};
	char name[IF_NAMESIZE];
	int error = 0;
	for (int i = 0; i < PLACES_MAX; i++) {
		const int unread = qd_netlink_find(nl, ip, &place);
		if (unread != 0)
			return unreadable(unread);
		if (place.index == 0)
			return true;
		/* Else the kernel takes the others of its subnet with it. It stays set: other agents may be removing theirs. */
		error = place.primary && place.prefix_bits < 32
				? qd_netlink_promote_secondaries(nl, place.index)
				: 0;
		if (error != 0)
			(void)dprintf(STDOUT_FILENO, "promote_secondaries cannot be set: %s\n",
				      strerrordesc_np(-error));
		error = qd_netlink_remove(nl, ip, &place);
		if (error != 0 && error != -EADDRNOTAVAIL &&
		    error != -ENODEV) /* those: somebody was quicker */
			break;
	}
	(void)dprintf(STDERR_FILENO, "ocf-exit-reason:%s cannot be removed from %s: %s\n", ip->text,
		      if_indextoname(place.index, name) != NULL ? name : "its interface",
		      error != 0 ? strerrordesc_np(-error) : "it comes back");
	return false;
}

/* `name` ends with '='. "": it is not set. */
static const char *value_of(const char *const *variables, const char *name)
{
	while (*variables != NULL && strncmp(*variables, name, strlen(name)) != 0)
		variables++;
	return *variables != NULL ? *variables + strlen(name) : "";
}

int qd_ip_suspend(const char *const *variables)
{
	struct qd_ip ip;
	if (!qd_ip_parse(value_of(variables, "OCF_RESKEY_ip="), &ip)) {
		(void)dprintf(STDERR_FILENO, "ocf-exit-reason:parameter \"ip\" is no IP address\n");
		return EXIT_FAILURE;
	}
	const char *interface = value_of(variables, "OCF_RESKEY_interface=");
	struct mnl_socket *nl = qd_netlink_open(0);
	if (nl != NULL)
		qd_netlink_confine(nl, &ip,
				   interface[0] != '\0' ? interface : value_of(variables, "OCF_RESKEY_nic="));
	const bool removed = nl != NULL ? qd_ip_remove(nl, &ip) : unreadable(-errno);
	if (nl != NULL)
		(void)mnl_socket_close(nl); /* every request has its answer */
	return removed ? EXIT_SUCCESS : EXIT_FAILURE;
}
