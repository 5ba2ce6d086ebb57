/* SPDX-License-Identifier: Apache-2.0 */
/* The output of a step of the core: an ordered list of actions. Drivers execute them and make no decisions. Pure. */
#ifndef QD_CORE_ACTION_H
#define QD_CORE_ACTION_H

#include "base/time.h"
#include "codec/msg.h"
#include "core/op.h"
#include "core/relief.h"
#include "core/trace.h"
#include "codec/witness_msg.h"

enum qd_action_kind {
	QD_ACTION_NONE = 0,
	QD_ACTION_OP, /* start operation `op` on its path */
	/* End the session of `path` at once, even during its login. Answer with QD_EVENT_SESSION_LOST only, also for
	 * the operations in flight. */
	QD_ACTION_TEARDOWN,
	QD_ACTION_STORE, /* make `incarnation` durable on the node's own disk, answer with QD_EVENT_STORED */
	QD_ACTION_KNOW_DISK, /* make `disk` durable on the node's own disk, before any later action is begun; answer with
				* QD_EVENT_DISK_KNOWN */
	QD_ACTION_GROUP_START, /* start the group under the epoch and lease in `group` */
	QD_ACTION_GROUP_STOP,  /* stop the group by `group.stopped_by`, answer with a report */
	QD_ACTION_LEASE, /* the lease was renewed: new deadlines for the runner and the watchdog in `group` */
	QD_ACTION_OWNER, /* ownership as seen by clients changed: `owner` */
	QD_ACTION_SELF_RESET, /* a stop is overdue: reset this machine */
	QD_ACTION_REPLY,      /* to the operator's QD_EVENT_HANDOVER: `reply` */
	QD_ACTION_OFF,	      /* QD_EVENT_SHUTDOWN is complete: the process may exit */
	QD_ACTION_SEND, /* send `sends[send.index]` to node send.to over every link of the mask send.links */
	/* Make `persist` durable, with the configuration text that its header names; fetch a missing text from node
	 * persist.from. Answer with QD_EVENT_PERSISTED. One at a time. */
	QD_ACTION_PERSIST,
	QD_ACTION_WITNESS,   /* send `witness` to the witness, answer with QD_EVENT_WITNESS, or never */
	QD_ACTION_RUN,	     /* start a group and keep it online: `run`; answered by QD_EVENT_GROUP_IS */
	QD_ACTION_HALT,	     /* take it offline: `run` */
	QD_ACTION_RESET_NOW, /* a stop is stuck, and nothing else runs here: reset this machine at once */
	QD_ACTION_KIND_COUNT,
};

enum qd_reply {
	QD_REPLY_DONE = 0,	   /* the successor is notified, all has stopped, the disk is released */
	QD_REPLY_NOT_OWNER,	   /* this node is not the leader or disk holder */
	QD_REPLY_NO_SUCH_NODE,	   /* the node is not in the configuration, or is this one */
	QD_REPLY_SUCCESSOR_SILENT, /* no successor registered in time: ownership kept */
	QD_REPLY_BUSY,		   /* a hand-over or a stop is under way */
	QD_REPLY_FAILED,	   /* ownership was lost, or a command failed, on the way */
	QD_REPLY_NO_VIEW,	   /* no active view here, or another node leads: ask that one */
	QD_REPLY_WOULD_LOSE,	   /* the members would lose quorum by the change */
	QD_REPLY_STALE,		   /* the change was made from an older configuration than the present one */
	QD_REPLY_INVALID,	   /* the change is no valid rule of votes */
	QD_REPLY_ALIVE,		   /* force refused: another node is alive */
	QD_REPLY_NOWHERE,	   /* the group runs nowhere, or no other node may run it */
	QD_REPLY_COUNT,
};

struct qd_action {
	enum qd_action_kind kind;
	union {
		struct qd_op op;
		uint32_t path;
		uint64_t incarnation;
		struct qd_known_disk disk;
		struct {
			uint64_t epoch;
			uint64_t turn;		   /* the report to this order carries it */
			struct qd_mono begin_stop; /* without a renewal, the runner then stops */
			struct qd_mono stopped_by; /* everything has stopped, or the machine is reset */
			struct qd_relief relief;   /* QD_ACTION_LEASE, with groups */
		} group;
		struct {
			bool mine;
			uint64_t epoch;
		} owner;
		enum qd_reply reply;
		struct {
			uint32_t index;
			uint32_t to;
			uint32_t links;
			uint32_t copies; /* on each */
		} send;
		struct {
			uint64_t turn; /* QD_EVENT_PERSISTED carries it */
			uint32_t from; /* the node that has the text; 0: this one */
		} persist;
		struct qd_witness_request witness;
		struct {
			uint32_t group; /* id */
			uint64_t turn;	/* of this order */
			uint64_t token; /* the fencing token */
			bool early;	/* start only what is behind its disks */
			bool pause;	/* resume or suspend, instead of start or stop */
			bool evict;	/* HALT: it has lost its disks */
		} run;
	} u;
};

enum {
	/* A step tears down and re-establishes 8 paths (16), starts at most 4 pipelined commands and orders the group:
	 * 40 suffice. The other 40 are for packets. Asserted. */
	QD_ACTIONS_MAX = 80,
	QD_TRACES_MAX = 32,
	QD_SENDS_MAX = 40, /* a packet that does not fit stays due */
};

struct qd_actions {
	uint32_t count;
	uint32_t trace_count;
	struct qd_action list[QD_ACTIONS_MAX];
	struct qd_trace traces[QD_TRACES_MAX];
	uint32_t send_count;
	struct qd_msg sends[QD_SENDS_MAX];
	struct qd_state persist; /* of QD_ACTION_PERSIST */
};

const char *qd_reply_name(enum qd_reply reply);

#endif
