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
	uint64_t silent;     /* nodes whose last report may be outdated */
	uint64_t running;    /* other nodes that are heard, and say that something may run there */
	uint64_t nodes;	     /* that are configured */
	uint64_t paused;     /* nodes that start nothing */
	uint64_t unfit;	     /* members that are chosen last */
	uint64_t disabled;   /* those of them whose store fails, or that cannot execute programs */
	uint64_t stuck;	     /* those of them that cannot stop something */
	uint64_t doomed;     /* those of these that are reset once their other groups have left */
	uint64_t unwritable; /* members whose store fails: no next view has them */
	uint32_t leader;
	uint64_t breaks;    /* counts views that may have reassigned this node's work */
	uint64_t last_edit; /* `breaks` after the last one that may also have changed the text */
	bool leased;	    /* no other node assumes that the work here has stopped */
	bool ends;	    /* the lease is about to end: nothing is started under it */
	bool held;	    /* work may run here */
	bool leads;	    /* this node runs the scheduler */
	bool agreed;	    /* leads, and no change is open: no later view has an older configuration */
	bool awaits;	    /* leads, and a node outside that may still run work is coming back */
	bool leaves;
	bool may_reset;	     /* it has a watchdog, and its settings allow that for a stuck stop */
	bool is_dispensable; /* qd_unfit_is_dispensable() */
	bool adopting;	     /* what an earlier quorumd has left is neither stopped nor adopted yet */
	bool out;	     /* what runs here is unknown: nothing starts */
	struct qd_mono superseded_at; /* no lease, and from then on others have its work; 0: not known */
	struct qd_mono free_at;	      /* leads: all nodes outside have stopped; QD_NEVER: not known yet */
	struct qd_span stop_time;     /* so long before that, all their leases have ended a slack ago */
	struct qd_mono expires_at; /* leads: until then a node outside may come back with its work unharmed */
};

/* Leads: what nodes outside could suspend is suspended. */
static inline struct qd_mono qd_node_lease_challenged_at(const struct qd_node_lease *lease)
{
	if (qd_mono_is_never(lease->free_at) || lease->awaits)
		return lease->free_at;
	const uint64_t stop_ns = (uint64_t)lease->stop_time.ns;
	return (struct qd_mono){lease->free_at.ns > stop_ns ? lease->free_at.ns - stop_ns : 0};
}

struct qd_node;
struct qd_cluster;
void qd_node_lease_get(const struct qd_node *n, struct qd_node_lease *out);
/* From membership alone. `stops`: work under an earlier lease has not stopped yet. */
void qd_node_lease_of_views(const struct qd_cluster *c, struct qd_mono now, bool stops,
			    struct qd_node_lease *out);

#endif
