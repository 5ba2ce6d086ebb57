/* SPDX-License-Identifier: Apache-2.0 */
/* Builds a node's first persistent state from its identity and the cluster configuration in its own file. */
#ifndef QD_STORE_BOOTSTRAP_H
#define QD_STORE_BOOTSTRAP_H

#include "conf/cluster_conf.h"
#include "store/state_store.h"

/* Fills *o, which points into *head and *body. The caller frees body->text. 0, or an error and why[QD_STATE_WHY_MAX]. */
int qd_bootstrap_options(const char *file, const struct qd_conf *conf, struct qd_state_options *o,
			 struct qd_conf_header *head, struct qd_cluster_conf *body, char *why);

/* `cluster create`: the first store of this node, with a vote. Its views have counters above `views`. 0, or an error and
 * why[QD_STATE_WHY_MAX]. */
int qd_bootstrap_create(const char *file, const struct qd_conf *conf, uint64_t views, char *why);

#endif
