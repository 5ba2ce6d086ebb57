/* SPDX-License-Identifier: Apache-2.0 */
/* The core of one node: arbiter, lease and group, combined behind two calls. The same object code runs in the daemon,
 * the simulator and the replayer. It has no clock, descriptor or allocation, and its state holds no pointer. Pure. */
#ifndef QD_CORE_NODE_H
#define QD_CORE_NODE_H

#include "core/action.h"
#include "core/arbiter.h"
#include "core/cluster.h"
#include "core/event.h"
#include "core/group.h"
#include "core/lease.h"
#include "core/link.h"

struct qd_node_config {
	uint32_t node_id;     /* 1..64 */
	uint64_t members;     /* bit id-1 for every configured node, this one included */
	uint16_t cluster_tag; /* as in the superblock */
	uint32_t path_count;  /* 1..QD_PATHS_MAX; with views also 0: no quorum disk */
	uint64_t incarnation; /* durable on this node's own disk before the first step, never used before */
	uint8_t machine_id[QD_QDISK_ID_BYTES];
	uint8_t boot_id[QD_QDISK_ID_BYTES];
	uint8_t named_disk[QD_QDISK_UUID_BYTES]; /* the only disk that it may use; zeros: any */
	struct qd_known_disk known_disk; /* as stored by the last QD_ACTION_KNOW_DISK; used without views */
	struct qd_times times;		 /* qd_times_check() says OK */
	struct qd_span start_limit;	 /* of the group's start, 0: none */
	struct qd_span stop_limit;	 /* of a planned stop; after it the machine is reset */
	uint64_t seed;			 /* for jitter only */
	bool has_group;			 /* false: arbitrate only */
	/* With networks between the nodes: views decide (docs/internals/membership.md). Without: the quorum disk alone
	 * does. */
	bool has_cluster;
	struct qd_links_config links;
	struct qd_cluster_config cluster;
};

/* What membership asks of the arbiter. Without views the gate is open and asks nothing. */
struct qd_gate {
	bool take;		   /* the quorum disk is wanted here */
	bool give_up;		   /* release the disk as soon as no lease depends on it */
	uint64_t least;		   /* counter of a new owner's epoch, at least; 0: whatever the disk says */
	uint32_t successor;	   /* 0: none */
	struct qd_tag slots;	   /* what both configuration slots should hold; (0, 0): whatever they do */
	struct qd_mono round_from; /* a round is due at once that began then or later; 0: none */
	struct qd_replacement replacement; /* to be recorded on the disk */
	struct qd_key revoke;	   /* no key that this one covers shall hold any more (core/survivor.h) */
	struct qd_mono note_after; /* a note is due that is sent later than this; 0: none */
	struct qd_probe probe;	   /* to be written into the disk's record, once */
	bool bids;		   /* this node answers probes */
};

struct qd_node {
	struct qd_node_config config;
	struct qd_mono now;
	struct qd_lease lease; /* of the quorum disk, by the last good round; without views the lease */
	struct qd_group group;
	struct qd_gate gate;
	struct qd_arbiter arbiter;
	struct qd_links links;
	struct qd_cluster cluster;
	bool for_groups; /* the last step's message is a valid PLAN or REPORT */
	bool adopting;	 /* with groups: what an earlier start has left is neither stopped nor adopted yet */
	bool leftovers;	 /* an earlier start's work may run, under no lease of this one */
	bool retires;	 /* the single group is stopping, to be replaced by `groups` */
	uint64_t announced;	       /* with views: the epoch announced to clients; 0: none */
	struct qd_mono notified_start; /* of the last lease sent to the runner */
	uint64_t notified_epoch;       /* that was sent with it */
	struct qd_mono due;	       /* the next deadline, except those of the links */
	/* With views: until then a step without new input skips the tick, which would find nothing to do. ZERO: no step
	 * skips it. The behaviour is the same without this (sim --every-step). */
	struct qd_mono rests_until;
};

/* The lease: of the last good round on the disk, or of the last proof of quorum. */
static inline const struct qd_lease *qd_node_current_lease(const struct qd_node *n)
{
	return n->config.has_cluster ? &n->cluster.lease : &n->lease;
}

/* Prepare *n; nothing is asked for before the first step. */
void qd_node_init(struct qd_node *n, const struct qd_node_config *config, struct qd_mono now);

/* Consume one event at ev->now and set *out to what must be done, in order. now never runs backwards. Never blocks,
 * never fails, allocates nothing; at most QD_ACTIONS_MAX actions. The first event after qd_node_init() is a
 * QD_EVENT_TIMEOUT. */
void qd_node_step(struct qd_node *n, const struct qd_event *ev, struct qd_actions *out);

/* Switches this node to scheduled groups. Only a restart switches back. */
void qd_node_has_groups(struct qd_node *n);

/* With `has_groups` the node's single group stands for all groups. Call before a step, with whether any of them may run
 * here. */
void qd_node_runs(struct qd_node *n, bool runs);
/* What its groups show of its fitness: see struct qd_unfit. */
void qd_node_has_symptoms(struct qd_node *n, uint32_t flags, bool is_stranded);
/* As leader, this node starts something before `free_at` that a node outside the view may have run. */
void qd_node_takes_over(struct qd_node *n);
/* A node that began without groups has some now. As after a start, it gives no lease and starts nothing until the work
 * of an earlier start is stopped or adopted. No effect once something runs here. */
void qd_node_may_inherit(struct qd_node *n);
/* All work of an earlier start continues under the lease of this one. The next step sends that lease to the runner. */
void qd_node_adopt(struct qd_node *n);
/* Work of an earlier start still has a lease, so the join wait ends as soon as the members of the last view are
 * heard. */
void qd_node_hurries(struct qd_node *n);

/* When quorumd ends for a restart in place that was asked for at `asked`. It first completes a view change, for at most
 * R/3: a node that misses a view has a break, if the leader of that view restarts, too. So it does with one that is due for
 * a restarted member, whose old lease would run out in an unbroken series of restarts. And it first adopts the groups of its
 * own last restart: a runner that loses its quorumd during that stops them. */
struct qd_mono qd_node_restart_at(const struct qd_node *n, struct qd_mono asked);

/* Makes a new view due, so that this leader gets a new epoch. */
void qd_node_next_view(struct qd_node *n);

/* After a step: addresses the messages that were appended to its actions (links 0). Those to a node without a session
 * are dropped. */
void qd_node_address(struct qd_node *n, struct qd_actions *out);

/* Instant by which a QD_EVENT_TIMEOUT must be delivered, QD_NEVER if none. Late delivery is legal and tested. */
struct qd_mono qd_node_deadline(const struct qd_node *n);

/* The invariants of one node, asserted after every step (src/core/node/invariant.c). */
void qd_node_check(const struct qd_node *n);

#endif
