/* SPDX-License-Identifier: Apache-2.0 */
/* Queries the kernel (rtnetlink) for the route that a packet would take, and for the default routes. Sends nothing to a
 * network. Blocks. */
#ifndef QD_QUORUMCTL_NETWORK_ROUTES_H
#define QD_QUORUMCTL_NETWORK_ROUTES_H

#include "net/address.h"

enum { QD_ROUTES_MAX = 32 }; /* default routes of a family; more are not listed */

struct qd_route {
	uint32_t interface; /* index; 0: several, or a next-hop object */
	uint32_t metric;
	struct qd_address gateway; /* AF_UNSPEC: none */
	bool local;		   /* it ends on this machine */
};

struct qd_routes {
	uint32_t count;
	struct qd_route list[QD_ROUTES_MAX];
};

/* With the rules that go by the source; zeros there: any. 0 or a negative errno, which is also how the kernel says that there is none. */
int qd_routes_find(const struct qd_address *from, const struct qd_address *to, struct qd_route *out);

/* Those of the main table, the one that is used first. 0 or a negative errno. */
int qd_routes_defaults(int family, struct qd_routes *out);

#endif
