/* SPDX-License-Identifier: Apache-2.0 */
/* What the simulated world has besides machines and a disk when views decide: networks between the machines, a store of
 * their own on each, a witness, operators who change the configuration, and what the invariants remember of all that.
 * Part of sim/sim.h. */
#ifndef QD_SIM_CLUSTER_H
#define QD_SIM_CLUSTER_H

#include "core/node.h"
#include "core/witness_caller.h"
#include "sim/share.h"
#include "sim/supervisor.h"
#include "witness/core.h"
#include "witness/peer.h"

enum {
	SIM_NODES_MAX = 16,
	SIM_NETS_MAX = 3,
	SIM_PACKETS_MAX = 4096, /* under way; more are lost */
	SIM_QUEUE_MAX = 48,	/* packets that wait for a process that stands still; more are lost */
	SIM_PAST_PACKETS = 64,	/* that a replay can draw from */
	SIM_ASKS_MAX = 128,	/* requests to the witness and answers under way */
	SIM_HEADERS_MAX = 2048, /* different configurations in one run */
	SIM_VIEWS_MAX = 4096,	/* different epochs in one run */
	SIM_WIRE_EVERY = 16,	/* of so many packets one is made bytes and a struct again */
};

struct sim_cluster_options {
	bool on;
	bool has_disk;
	bool has_witness;
	bool share;	      /* it is a directory on one */
	bool groups;	      /* of all nodes, in place of the one */
	uint32_t group_count; /* 0: by seed */
	bool restart_orders;  /* an operator's, in place of most crashes of resources */
	bool maintenance;     /* it is frequent, and so is what goes wrong around it */
	bool after_farm;      /* all other groups run after the farm */
	bool farm;	      /* the first ones are its instances, one for each node */
	bool relations;	      /* and they depend on each other */
	bool one_shutdown;    /* with one_death: in order */
	bool one_restart;     /* with one_death: of quorumd alone */
	bool returns;	      /* before that death a node is away and comes back */
	bool bad_cable;	      /* with one_death: it only loses a part of its packets */
	bool lost_disks; /* with one_death: of its paths to the data disks instead, or the array pauses */
	bool lost_array; /* with lost_disks: also of those to the quorum disk, which has the only vote */
	bool sick_disk;	 /* with one_death: its system disk fails instead, or that of all */
	bool one_death;	 /* nothing goes wrong but that, at healing */
	bool permits;	 /* faults come in bursts, too */
	struct qd_votes votes; /* of the first configuration */
	uint32_t nets;
	uint32_t delay_ms[SIM_NETS_MAX];
	uint32_t threshold[SIM_NETS_MAX];
	uint64_t latency_ns[SIM_NETS_MAX]; /* mean, one way */
	uint32_t packet_rate;		   /* of 65536 packets so many have a fault of their own */
	uint32_t trap_rate;  /* of 256 steps of a view or a change so many are followed by a fault */
	uint32_t dead_count; /* machines that stay dead after healing, where the others can be quorate */
};

/* ---- networks ---- */

struct sim_packet {
	uint32_t refs; /* deliveries under way; 0: free */
	uint32_t next_free;
	uint64_t sent_t;
	struct qd_msg msg; /* only what its kind carries */
};

struct sim_net {
	uint64_t cut_until[SIM_NODES_MAX][SIM_NODES_MAX][SIM_NETS_MAX]; /* [from][to][net], true time */
	uint64_t storm_until;
	uint64_t lossy_until[SIM_NODES_MAX];
	uint32_t loss_percent[SIM_NODES_MAX]; /* of what it sends, and of what it is sent */
	uint32_t packet_free;
	uint32_t packet_high;
	uint32_t past_count; /* packets ever put into `past` */
	uint64_t sent;
	uint64_t delivered;
};

/* ---- a node's own disk ---- */

struct sim_store {
	struct qd_state durable;
	uint32_t generation; /* grows whenever its contents are lost */
	bool own;	     /* provably this node's: written by `cluster create`, or taken in since */
	uint64_t bodies[(SIM_BODIES_MAX + 63) / 64]; /* configurations whose text is here */
	bool writing;
	uint64_t turn;
	uint32_t life; /* of the process that asked */
	struct qd_state next;
	uint32_t text_from;
	uint64_t slow_until;
	uint64_t stuck_until;
	bool has_old;
	struct qd_state old; /* a copy from some time ago, as of a backup */
};

/* ---- the witness ---- */

struct sim_ask {
	bool used;
	bool elsewhere; /* to, or from, `other_witness` */
	uint32_t life;	/* of the asker's process */
	struct qd_witness_request request;
	struct qd_witness_answer answer;
};

struct sim_witness {
	bool up;
	uint32_t life;
	uint64_t session;
	uint64_t clock_base; /* its local time at true time clock_t */
	uint64_t clock_t;
	int32_t ppm;
	uint64_t halted_until;
	struct qd_tenant tenant;
	struct qd_witness_record durable;
	struct qd_witness_record old; /* a copy from some time ago */
	bool write_open;	      /* `writing` is on its way to the disk, for `asked` */
	struct qd_witness_record writing;
	struct qd_witness_request asked;
	struct qd_witness_peer peers[SIM_NODES_MAX]; /* what it has taken of each node: nothing twice */
	/* What the invariants remember of it. */
	uint64_t granted_epoch; /* the highest that it granted since it lost its store */
	uint32_t granted_node;	/* that holds its lock; 0: nobody */
	uint64_t granted_t;	/* since then */
	/* when it last answered a node's LOCK, RENEW or PUT with OK; 0: never, or that node released */
	uint64_t ok_t[SIM_NODES_MAX];
};

/* The nodes' side: their ways to it, and which one each of them asks. */
struct sim_witness_ways {
	uint64_t request_cut_until[SIM_NODES_MAX];
	uint64_t answer_cut_until[SIM_NODES_MAX];
	uint32_t astray; /* this machine reaches `other_witness` in its place ... */
	uint64_t astray_until;
	struct qd_witness_caller callers[SIM_NODES_MAX]; /* on the nodes: as which start each of them asks */
	uint32_t caller_life[SIM_NODES_MAX];
	struct sim_ask asks[SIM_ASKS_MAX];
};

/* ---- what the invariants remember ---- */

/* A configuration without its tag's epoch, and what it was made from. */
struct sim_header {
	uint64_t id; /* 0: unused entry */
	uint64_t parent[2];
	struct qd_tag tag; /* as it was made */
	uint64_t made_t;
	bool forced;
	uint32_t search; /* headers_descends() has been here */
};

struct sim_view {
	uint64_t epoch;	     /* 0: unused entry */
	uint64_t hash;	     /* of its members; 0: not known yet */
	bool taken;	     /* not only proposed */
	uint32_t generation; /* of its leader\'s store */
	uint64_t installed;  /* nodes with a vote on whose disk it was at some time */
	uint64_t lease_t;    /* newest start of its leader's right, true time */
};

/* A machine as the invariants see it after its last step. */
struct sim_seen {
	struct qd_tag want; /* tag of cluster.want.header, and what it is */
	uint64_t header_id;
	enum qd_cluster_state state;
	uint64_t lease_start; /* local */
	uint64_t free_epoch;  /* leads it with a lease, and takes what no disk fences for free; 0: none */
	uint32_t steps;
	uint64_t lease_epoch;
	bool lease_held;
	bool change_open;
	bool prevented;
	uint32_t asked; /* replies that operators wait for */
	bool asked_change;
	uint64_t lead_epoch;
	uint64_t held_t; /* until then it kept itself out of the views */
	uint64_t no_carrier_until;
	uint64_t bad_config_until;
	/* of its store, over restarts, until it is lost */
	uint64_t told_promise; /* the highest that it told anybody */
	struct qd_tag told_tag;
};

enum sim_forecast { SIM_FORECAST_UNKNOWN = 0, SIM_FORECAST_NODE, SIM_FORECAST_NONE };

/* With --one-death. */
struct sim_death {
	uint64_t t; /* 0: it has not come yet */
	uint32_t events_left;
	uint32_t restarts_left;
	bool repeats;		 /* the next restart is of the same machine */
	uint64_t restarting;	 /* nodes that have no lease yet after theirs */
	uint64_t next_restart_t; /* by a script that waits for nothing */
	uint64_t voteless;	 /* nodes that dynamic votes had left out before the first restart */
	uint32_t machine;
	bool of_leader;
	bool is_doomed;	 /* it has lost its disks, and is drained for its reset */
	bool has_lapsed; /* its cable is bad, and has cost it a lease */
	bool has_history, has_moved;
	bool untouched[SIM_GROUPS_MAX];	   /* it ran elsewhere */
	bool orphaned[SIM_GROUPS_MAX];	   /* it ran there, has other owners, and has not begun on one yet */
	uint8_t forecast[SIM_GROUPS_MAX];  /* enum sim_forecast, of those that ran there */
	uint64_t served_t[SIM_GROUPS_MAX]; /* it has worked last */
};

/* With --permits. */
struct sim_burst {
	uint64_t next_t;
	uint32_t faults_left;
	uint32_t parts_at;	 /* with so many left the member is cut off */
	uint32_t leader, member; /* machines */
};

struct sim_cluster_facts {
	struct sim_burst burst;
	struct sim_death death;
	uint64_t group_epoch; /* of the newest start of the group */
	uint32_t group_machine;
	uint64_t done_id; /* newest change that was told to be done */
	uint64_t done_epoch;
	uint64_t done_t;
	bool force_asked;			  /* an operator waits for it */
	bool force_told;			  /* its event was delivered */
	bool forced;				  /* somewhere a forced configuration is durable */
	bool restored;				  /* all stores were: their backups stay as they are */
	uint32_t force_machine, force_generation; /* and that of its store */
	uint64_t forced_epoch;
	uint64_t forced_id;    /* its header */
	uint64_t force_unix_s; /* when it was told last: which of a node's it is */
	uint64_t scar;	       /* two machines that never hear each other again, bits by index */
	bool required;	       /* I6 is asked for: who is healed can be quorate */
	uint64_t views_healed; /* views that became active after healing */
	uint64_t views_late;   /* of those: after the bound of I6 */
	uint32_t bodies;       /* texts of configurations so far */
	uint32_t search;
	struct sim_header headers[SIM_HEADERS_MAX];
	uint32_t header_count;
	struct sim_view views[SIM_VIEWS_MAX];
	uint32_t view_count;
};

struct sim_cluster {
	struct sim_net net;
	struct sim_witness witness;
	struct sim_witness other_witness;
	struct sim_witness_ways ways;
	struct sim_share share;
	struct sim_groups groups;
	struct sim_cluster_facts facts;
	struct sim_seen seen[SIM_NODES_MAX];
	struct sim_store stores[SIM_NODES_MAX];
	struct qd_links_config links[SIM_NODES_MAX]; /* as loaded last */
	struct qd_conf_header first;		     /* as `cluster create` made it */
	struct sim_packet past[SIM_PAST_PACKETS];
	struct sim_packet packets[SIM_PACKETS_MAX];
};

#endif
