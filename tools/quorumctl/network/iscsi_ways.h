/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the interfaces that carry this machine's iSCSI traffic, from the routes to the portals of the quorum disk and
 * of the kernel's sessions. It sends nothing to a target, but may resolve names. Blocks. */
#ifndef QD_QUORUMCTL_NETWORK_ISCSI_WAYS_H
#define QD_QUORUMCTL_NETWORK_ISCSI_WAYS_H

#include "conf/conf.h"

enum { QD_ISCSI_WAYS_MAX = QD_PATHS_MAX + 64 }; /* the quorum disk's, and one for each interface */

struct qd_iscsi_way {
	char host[QD_CONF_HOST_MAX];
	char interface[IF_NAMESIZE]; /* "": it has no address or no route, or is on this machine */
};

struct qd_iscsi_ways {
	uint32_t count;
	struct qd_iscsi_way list[QD_ISCSI_WAYS_MAX]; /* first those of quorum_disk.paths, in their order */
};

void qd_iscsi_ways_find(const struct qd_conf *conf, struct qd_iscsi_ways *out);

/* The first one over that interface; NULL: none. Borrowed. */
const struct qd_iscsi_way *qd_iscsi_way_over(const struct qd_iscsi_ways *ways, const char *interface);

#endif
