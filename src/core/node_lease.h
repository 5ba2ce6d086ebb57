/* SPDX-License-Identifier: Apache-2.0 */
/* A snapshot of this node's lease: whether it may act, until when, and which nodes it may have to wait for. The group
 * code reads only this, never the views, votes or disks behind it. Pure. */
#ifndef QD_CORE_NODE_LEASE_H
#define QD_CORE_NODE_LEASE_H

#include "base/nodeset.h"
#include "base/time.h"

struct qd_node_lease {
	uint64_t epoch; /* of the view that this node is in; 0: none */
	uint64_t members;
	uint64_t nodes;	 /* that are configured */
	uint64_t paused; /* those that begin nothing */
	uint32_t leader;
	uint64_t breaks; /* so often another view may have given away what ran here */
	bool leased;	 /* nobody outside takes for free what runs here */
	bool ends;	 /* that lease is about to: nothing is started on it */
	bool held;	 /* something may run here */
	bool leads;	 /* and this node says what runs where */
	bool agreed; /* leads, and no change of the configuration is under way: no later view has an older one */
	bool awaits; /* leads, and a node outside that may still run something is about to come back */
	bool leaves;
	bool adopting;		/* what an earlier quorumd has left is neither stopped nor adopted yet */
	bool out;		/* nobody knows what runs here: nothing starts */
	struct qd_mono free_at; /* leads: nobody outside runs anything any more; QD_NEVER: not known yet */
};

struct qd_node;
struct qd_cluster;
void qd_node_lease_get(const struct qd_node *n, struct qd_node_lease *out);
/* Of the views alone. `stops`: what ran here by an earlier right is not down yet. */
void qd_node_lease_of_views(const struct qd_cluster *c, struct qd_mono now, bool stops,
			    struct qd_node_lease *out);

#endif
