/* SPDX-License-Identifier: Apache-2.0 */
/* Parses the addresses in the texts of IPVS and keepalived, and reports them through callbacks. Opens no file. */
#ifndef QD_QUORUMCTL_VALIDATE_BALANCERS_H
#define QD_QUORUMCTL_VALIDATE_BALANCERS_H

#include "net/address.h"

/* What is given is borrowed until return. */
struct qd_balancer_calls {
	/* `moves`: it is set and taken away (VRRP); else connections to it are passed on. */
	void (*address)(void *context, const struct qd_address *a, bool moves, size_t line);
	void (*include)(void *context, const char *pattern); /* of keepalived only */
	void *context;
};

typedef void qd_balancer_read_fn(const char *text, size_t len_bytes, const struct qd_balancer_calls *calls);

/* The virtual services of /proc/net/ip_vs. */
qd_balancer_read_fn qd_balancer_read_ipvs;

/* virtual_ipaddress, virtual_ipaddress_excluded and virtual_server of keepalived.conf(5). Its variables are not put in. */
qd_balancer_read_fn qd_balancer_read_keepalived;

#endif
