/* SPDX-License-Identifier: Apache-2.0 */
/* The control protocol between quorumd and quorum-api, over a unix socket of type SOCK_SEQPACKET with one message per
 * packet, and quorumd's server for it: clients, the ring buffer of log lines, and the status snapshot. Makes no
 * decisions. The encoding is in control/wire.h. */
#ifndef QD_CONTROL_CONTROL_H
#define QD_CONTROL_CONTROL_H

#include "core/action.h"
#include "core/node.h"
#include "core/store_health.h"
#include "net/udp.h"
#include "net/networks.h"
#include "net/packet.h"
#include "store/configs.h"
#include "conf/conf.h"
#include "control/audit.h"
#include "control/groups.h"
#include "control/spread.h"
#include "control/witness.h"

#include <stdbool.h>
#include <stdint.h>

enum {
	QD_CONTROL_VERSION = 16, /* of the messages; another one is refused */
	QD_CONTROL_PACKET_MAX =
		65536, /* a snapshot of 16 nodes on 2 links is about 6 KiB, of 64 on 8 links 46 KiB, 64
					* log lines 18 KiB */
	QD_CONTROL_LOG_BATCH = 64,  /* lines in one packet */
	QD_CONTROL_LOG_RING = 4096, /* lines kept: 1.1 MiB, allocated at start */
	QD_CONTROL_GROUP_RING =
		1024, /* and the runner's lines about groups, which push out only each other */
	QD_CONTROL_CLIENTS_MAX =
		8, /* quorum-api has up to four connections; twice as many during its restart */
	QD_CONTROL_OTHERS_MAX = 4, /* of these, that are not root's */
	QD_CONTROL_VERSION_TEXT = 32,
	QD_CONTROL_WHY_MAX =
		QD_CONF_MESSAGE_BYTES, /* of a refusal: the configuration's first mistake, or a reason */
	QD_CONTROL_LINKS_MAX = QD_NODES_MAX * QD_LINKS_MAX,
	QD_CONTROL_PROOF_BUCKETS = QD_ROUND_BUCKETS,
};

/* From the client. */
enum qd_control_ask {
	QD_ASK_NONE = 0,
	QD_ASK_STATUS,	  /* one snapshot */
	QD_ASK_SUBSCRIBE, /* a snapshot now and at every change */
	QD_ASK_LOG,	  /* the lines from `since` on, at most QD_CONTROL_LOG_BATCH */
	QD_ASK_HANDOVER,  /* to node `to`, 0: any; answered when it is decided */
	QD_ASK_CHANGE, /* a new configuration made from the one with tag `from`; its text comes as a sealed memfd. `to`: a node whose machine is switched off, or 0 */
	QD_ASK_FORCE,  /* the quorum of this node alone */
	QD_ASK_CONFIG, /* the text of configuration `digest`, zeros: the one in force; it comes as a sealed memfd */
	QD_ASK_HISTORY,	    /* which configurations were in force */
	QD_ASK_GROUP,	    /* does the group run, where it should? */
	QD_ASK_GROUPS,	    /* all groups of the key `groups` */
	QD_ASK_GROUP_ORDER, /* `group` is to move to node `to`, 0: any other; or its failures are forgotten */
	QD_ASK_RESOURCE_ORDER, /* `resource` of `group` is to fail now, or its failures are forgotten */
	QD_ASK_OUTPUT,	       /* what `resource` of `group` printed on any node; "": all of the group */
	QD_ASK_GROUPS_HERE,    /* as QD_ASK_GROUPS, and no other node is asked for what failed there */
	QD_ASK_RECORD, /* `order` has ended in quorum-api with `outcome`: for the audit log; not answered */
	QD_ASK_DISKS, /* answered by QD_ANSWER_OUTPUT: of each node a line "NODE-ID -", then lines "NODE-ID WWID" */
	QD_ASK_RESTART,	  /* `resource` of `group` where it runs; "": all of the group */
	QD_ASK_NODE_STOP, /* quorumd of node `to` shuts down */
	QD_ASK_COUNT,
};

struct qd_control_reply {
	enum qd_reply reply;
	char why[QD_CONTROL_WHY_MAX]; /* "": the reply says it all */
};

struct qd_control_request {
	enum qd_control_ask ask;
	uint64_t id; /* the answer carries it; 0 in answers that nobody asked for */
	uint64_t since;
	enum qd_trace_level least; /* QD_ASK_LOG: of the lines */
	uint32_t to;
	struct qd_tag from;
	uint8_t digest[QD_DIGEST_BYTES];
	char group[QD_CONF_NAME_MAX];
	char resource[QD_CONF_NAME_MAX];
	bool reset;
	/* Of orders, for the audit log. */
	struct qd_author author;	/* unknown: the client itself */
	char order[QD_AUDIT_ORDER_MAX]; /* "group stop web"; "": the rest of the request says it */
	struct qd_control_reply outcome;
};

struct qd_control_line {
	uint64_t number; /* grows by one a line, from 1 */
	struct qd_mono at;
	int64_t unix_ms; /* wall clock, for people only */
	enum qd_trace_level level;
	enum qd_trace_code code; /* of the core's decision; QD_TRACE_NONE: a line of the daemon's own */
	char text[QD_TRACE_TEXT_MAX];
};

struct qd_control_lines {
	uint64_t next;	/* ask since this one for what follows */
	uint64_t first; /* every line from this one on is kept */
	uint32_t count;
	struct qd_control_line list[QD_CONTROL_LOG_BATCH];
};

/* One link to one node (core/link.h says what is counted). */
struct qd_control_link {
	uint32_t node;
	uint32_t network;
	bool up;
	uint32_t missed; /* in a row */
	uint32_t threshold;
	struct qd_span delay;
	bool same_subnet;   /* else the times of cross_subnet_* count */
	uint64_t exchanges; /* complete */
	uint64_t lost;
	uint64_t rtt_ns;
	uint64_t rtt_smooth_ns;
	uint64_t rtt_worst_ns;
};

/* In `views.news_flags` of a snapshot, beside the node's news. */
enum qd_control_node_flag {
	QD_CONTROL_BEFORE_0_4 = 1 << 27,    /* by the features that its heartbeats name */
	QD_CONTROL_REJOINING = 1 << 28,	    /* the view has an earlier incarnation of it */
	QD_CONTROL_NO_TIEBREAKER = 1 << 29, /* by its report, the disk or witness does not answer it */
	QD_CONTROL_LOSSY_LINKS = 1 << 30,   /* between it and this node */
};

/* One network of this machine, by its number in the configuration. */
struct qd_control_network {
	bool used;
	bool open;
	int64_t open_error; /* a negative errno */
	int64_t last_error;
	char address[QD_ADDRESS_TEXT_MAX];
	char name[QD_NETWORK_NAME_MAX]; /* "": no interface has the address now */
	enum qd_network_role role;
	uint32_t metric; /* 0: not known */
	uint64_t sent;
	uint64_t received;
	uint64_t dropped;
	uint64_t not_sent; /* whatever kept them from leaving */
	uint64_t receive_errors;
};

/* The last time that it was decided who acts, here: what came of it, and what it was begun for. */
struct qd_control_arbitration {
	int64_t unix_ms; /* wall clock, for people only; 0: none yet */
	char text[QD_TRACE_TEXT_MAX];
	char reason[QD_TRACE_TEXT_MAX]; /* "": the text says it all */
};

/* How old a proof of quorum was when it came: what is left of the margin is the rest. Bucket n counts below 2^n * 100 us,
 * the last one everything else. */
struct qd_control_proofs {
	struct qd_mono start; /* of the newest one */
	uint64_t count;
	uint64_t last_ns;
	uint64_t worst_ns;
	uint64_t histogram[QD_CONTROL_PROOF_BUCKETS];
};

/* What resets this machine when it cannot stop in time. */
enum qd_control_reset_by {
	QD_RESET_BY_NOTHING = 0, /* watchdog: none; or nothing can do it: `why` */
	QD_RESET_BY_KERNEL,	 /* there is no watchdog: `why` */
	QD_RESET_BY_WATCHDOG,
	QD_RESET_BY_TEST, /* a file stands for the watchdog, and nothing is reset */
	QD_RESET_BY_COUNT,
};

struct qd_control_reset {
	enum qd_control_reset_by by;
	char device[QD_CONF_FILE_MAX];
	struct qd_span timeout;
	char why[QD_CONTROL_WHY_MAX];
};

/* Everything that people and clients may see. */
struct qd_control_snapshot {
	uint64_t sequence; /* grows with every change that qd_control_snapshot_differs() sees */
	char version[QD_CONTROL_VERSION_TEXT];
	char cluster[QD_CONF_NAME_MAX];
	uint32_t node_id;
	uint64_t members;
	char node_names[QD_NODE_ID_MAX + 1][QD_CONF_NAME_MAX]; /* by id */
	struct qd_mono now; /* when it was taken: what the instants below are measured against */
	struct qd_times times;
	struct qd_lease lease;
	bool has_group;
	bool has_groups; /* each has its own node, which need not be the one that owns */
	char group_name[QD_CONF_NAME_MAX];
	struct qd_group group;
	bool mine; /* QD_ACTION_OWNER: ownership as announced to clients */
	uint64_t epoch;
	struct qd_arbiter_status arbiter;
	uint64_t log_next; /* number of the next log line */
	struct qd_control_arbitration arbitration;
	struct qd_control_reset reset;
	char edited[QD_CONTROL_WHY_MAX];  /* the node's file has a change that is not in force; "": none */
	char exposed[QD_CONTROL_WHY_MAX]; /* what others may write of state_dir; "": nothing */

	/* With networks between the nodes. The rest is zeros without. */
	bool has_cluster;
	bool has_witness; /* one is configured, whether its vote counts or not */
	struct qd_control_witness witness;
	bool join_only;
	struct qd_cluster_status views;
	char awaits[QD_CONTROL_WHY_MAX];    /* the start waits for this; "": it is over */
	char store_why[QD_CONTROL_WHY_MAX]; /* the node's own store cannot be written: why; "": it can */
	enum qd_store_health probe_health;  /* what its last probe found */
	char probe_why[QD_CONTROL_WHY_MAX];
	struct qd_control_spread spread;
	char unapplied
		[QD_CONTROL_WHY_MAX]; /* the cluster's newest configuration is not used here: why; "": it is */
	struct qd_span detection;
	struct qd_control_proofs proofs;
	uint32_t network_count;
	struct qd_control_network networks[QD_LINKS_MAX];
	uint64_t packets[QD_PACKET_VERDICT_COUNT]; /* that came in, by what became of them */
	uint64_t replayed[QD_NODES_MAX];	   /* [id - 1]; daemon/peers/replay_stats.h */
	uint32_t link_count;
	struct qd_control_link links[QD_CONTROL_LINKS_MAX]; /* that are used, by node and network */
	char versions[QD_NODES_MAX]
		     [QD_CONTROL_VERSION_TEXT]; /* [id - 1], of the other nodes; "": not known */
};

/* From quorumd. */
enum qd_control_answer_kind {
	QD_ANSWER_NONE = 0,
	QD_ANSWER_SNAPSHOT,
	QD_ANSWER_LINES,
	QD_ANSWER_REPLY,   /* to what an operator asked for; DONE, or not and why */
	QD_ANSWER_REFUSED, /* the request was not understood */
	QD_ANSWER_CONFIG,  /* with the text as a sealed memfd */
	QD_ANSWER_HISTORY, /* with the audit log as a sealed memfd */
	QD_ANSWER_GROUPS,  /* with a struct qd_control_groups as a sealed memfd, where there are any */
	QD_ANSWER_OUTPUT, /* with lines "NODE-ID UNIX-MS RESOURCE TEXT" as a sealed memfd, where there are any */
	QD_ANSWER_COUNT,
};

/* A configuration: the text is beside it. */
struct qd_control_config {
	struct qd_tag
		tag; /* of the configuration in force, whichever was asked for: what a change is made from */
	bool in_force;
	uint8_t digest[QD_DIGEST_BYTES];
};

struct qd_control_history {
	uint32_t count;
	struct qd_config_entry list[QD_CONFIGS_HISTORY]; /* oldest first */
};

struct qd_control_answer {
	enum qd_control_answer_kind kind;
	uint64_t id;
	union {
		struct qd_control_snapshot snapshot;
		struct qd_control_lines lines;
		struct qd_control_reply reply;
		struct qd_control_config config;
		struct qd_control_history history;
		uint64_t groups_bytes; /* of what is beside; 0: there are no groups */
	} u;
};

/* Fill everything but sequence, mine, epoch, log_next, arbitration, reset, edited, exposed, networks, packets, replayed, witness, awaits, store_why, probe_*, spread and unapplied from the
 * configuration and the node's state. Keeps `proofs`. */
void qd_control_snapshot_fill(const struct qd_conf *conf, const struct qd_node *node, struct qd_mono now,
			      struct qd_control_snapshot *out);

/* Only what steps change, of a snapshot that was filled before: cheap enough for every step. Also notes a new proof of
 * quorum. qd_control_snapshot_differs() then says whether to fill and push. */
void qd_control_snapshot_update(const struct qd_node *node, struct qd_mono now,
				struct qd_control_snapshot *s);

/* After _fill(): network `number` of the configuration. `found`: the interface's, NULL: no interface has the address. */
void qd_control_snapshot_network(struct qd_control_snapshot *s, uint32_t number,
				 const struct qd_address *local, const struct qd_net_link *link,
				 const struct qd_network *found);

/* After _fill(): what became of packets. */
void qd_control_snapshot_packets(struct qd_control_snapshot *s, const struct qd_packet *packet);

/* The two differ in what people and clients wait for (states, owner, epoch, group, paths, hold reason, successor, view, votes,
 * configuration, links up, witness), not only in instants and counters. */
bool qd_control_snapshot_differs(const struct qd_control_snapshot *a, const struct qd_control_snapshot *b);

/* quorumd's end. All calls from one thread; none blocks; nothing is allocated after _open(). */
struct qd_control_server;

/* What operators ask for, called from qd_control_server_service(); one at a time, others are told "busy". Each is
 * answered exactly once, from within the call or later, by one of the replies below, even when who asked is gone. NULL:
 * the server refuses it, for this node has no networks. */
struct qd_control_calls {
	void (*handover)(void *context, uint32_t to);
	/* `text` is borrowed until the answer; at most QD_CLUSTER_CONF_BYTES_MAX, not parsed here. `off`: the `to` of the request. */
	void (*change)(void *context, struct qd_tag from, uint32_t off, const char *text, size_t len_bytes);
	void (*force)(void *context, uint64_t unix_s);
	/* `digest` is borrowed during the call; zeros: the configuration in force. */
	void (*get_config)(void *context, const uint8_t digest[QD_DIGEST_BYTES]);
	void (*history)(void *context);
	void (*group)(void *context);
	void (*group_order)(void *context, const char *group, bool reset, uint32_t to);
	void (*resource_order)(void *context, const char *group, const char *resource, bool reset);
	void (*restart)(void *context, const char *group, const char *resource);
	void (*restart_node)(void *context, uint32_t node); /* QD_ASK_RESTART without a group */
	void (*stop_node)(void *context, uint32_t node);
	void (*output)(void *context, const char *group, const char *resource);
	void (*disks)(void *context);
	/* No order, and answered at once: what qd_shell_groups_show() writes. A qd_control_write_fn. */
	size_t (*groups)(void *context, void *to, size_t cap_bytes);
	/* Somebody asks for them. True: the answer waits for qd_control_server_groups(). NULL: it never does. */
	bool (*refresh)(void *context);
	/* An order of a client has begun, or has its outcome; one that is refused at once is told once. *e is borrowed during
	 * the call, which gives it its serial and its node the first time. NULL: nobody is told. */
	void (*record)(void *context, struct qd_audit_entry *e);
	/* The audit log as qd_audit_encode() has it. A qd_control_write_fn, or NULL. */
	size_t (*audit)(void *context, void *to, size_t cap_bytes);
	void *context;
};

/* Listen on `path` (an old socket there is replaced), mode 0600, owned by `user` unless empty or not root. CHANGE, FORCE,
 * GROUP_ORDER, RESOURCE_ORDER and OUTPUT are root's, as the kernel says of who connects: quorum-api's process without rights cannot ask for them. `calls` is
 * copied. 0 or -QD_ERR_IO (errno says why), -QD_ERR_NOMEM. The caller frees with _close(). */
int qd_control_server_open(const char *path, const char *user, const struct qd_control_calls *calls,
			   struct qd_control_server **out);
/* Listens again if its path is gone; the new socket belongs to this user. True: it was gone, and is back. */
bool qd_control_server_repair(struct qd_control_server *s);
void qd_control_server_close(struct qd_control_server *s);

/* One descriptor to poll for reading; it is readable whenever _service() has something to do. */
int qd_control_server_fd(const struct qd_control_server *s);
void qd_control_server_service(struct qd_control_server *s);

/* The present state. Kept (copied); sent to the subscribers when it differs from the one before, with a new
 * sequence. Call it after every step. sequence, log_next and arbitration are the server's to set. */
void qd_control_server_push(struct qd_control_server *s, const struct qd_control_snapshot *snapshot);
bool qd_control_server_has_subscriber(const struct qd_control_server *s);

/* Append one of the runner's lines about groups. */
void qd_control_server_log_group(struct qd_control_server *s, struct qd_mono at, enum qd_trace_level level,
				 const char *text);
/* Append any other line. */
void qd_control_server_log(struct qd_control_server *s, struct qd_mono at, enum qd_trace_level level,
			   const char *text);

/* The same for a decision of the core: the line carries its code. `text` is the formatted trace. */
void qd_control_server_trace(struct qd_control_server *s, struct qd_mono at, const struct qd_trace *trace,
			     const char *text);

/* Other nodes have said what they know: whoever asked for the groups is answered. */
void qd_control_server_groups(struct qd_control_server *s);

/* Orders wait for their turn, for at most so long. Then the reply is "busy", and names what is under way. */
enum { QD_CONTROL_WAIT_MS = 15000 };
/* Begins the requests whose turn has come. Call it after every step, and at _deadline() at the latest. */
void qd_control_server_tick(struct qd_control_server *s, struct qd_mono now);
struct qd_mono qd_control_server_deadline(const struct qd_control_server *s);

/* An order that was given on another node. `reply` is called once, also without `begin`; `r` is borrowed. */
struct qd_control_remote {
	void (*begin)(void *context);
	void (*reply)(void *context, const struct qd_control_reply *r);
	void *context;
};
void qd_control_server_enqueue(struct qd_control_server *s, enum qd_control_ask ask,
			       const struct qd_control_remote *remote);
/* Refuses those that have not begun. */
void qd_control_server_return(struct qd_control_server *s, enum qd_reply reply);

/* Answers to what an operator has asked for. Nothing is under way: ignored.
 *
 * _reply() is the core's QD_ACTION_REPLY, to handover, change, force and orders about groups. _refuse() says why in words,
 * cut at QD_CONTROL_WHY_MAX. _answer() does that for the request of any kind, a read too. _config() and _history() are the good answers to those calls; `text` is copied. */
void qd_control_server_reply(struct qd_control_server *s, enum qd_reply reply);
__attribute__((format(printf, 3, 4))) void
qd_control_server_refuse(struct qd_control_server *s, enum qd_reply reply, const char *format, ...);
/* It fails for the client, but may have been executed: the audit log keeps it as unanswered. */
__attribute__((format(printf, 2, 3))) void qd_control_server_leave_open(struct qd_control_server *s,
									const char *format, ...);
void qd_control_server_answer(struct qd_control_server *s, enum qd_control_ask ask,
			      const struct qd_control_reply *r);
void qd_control_server_config(struct qd_control_server *s, const struct qd_control_config *config,
			      const char *text, size_t len_bytes);
/* The same to output: `text` as QD_ANSWER_OUTPUT has it. */
void qd_control_server_output(struct qd_control_server *s, const char *text, size_t len_bytes);
void qd_control_server_history(struct qd_control_server *s, const struct qd_config_entry *list,
			       uint32_t count);

#endif
