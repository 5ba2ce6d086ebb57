/* SPDX-License-Identifier: Apache-2.0 */
/* The input of a step of the core: every event that can happen to a node. Pure. */
#ifndef QD_CORE_EVENT_H
#define QD_CORE_EVENT_H

#include "base/time.h"
#include "codec/conf_header.h"
#include "core/link.h"
#include "core/op.h"
#include "core/store_health.h"
#include "core/times.h"
#include "codec/witness_msg.h"

enum qd_event_kind {
	QD_EVENT_TIMEOUT = 0, /* qd_node_deadline() has come (late is legal) */
	QD_EVENT_DONE,	      /* `answer` to an operation */
	QD_EVENT_SESSION_LOST, /* the session of `path` is gone: by itself, or because QD_ACTION_TEARDOWN asked for it.
				 * Its commands may still execute until the next LOGIN of this path is GOOD. */
	QD_EVENT_GROUP,	     /* the runner's report on the group: `group` */
	QD_EVENT_STORED,     /* QD_ACTION_STORE is durable (`stored.ok`), or failed */
	QD_EVENT_DISK_KNOWN, /* QD_ACTION_KNOW_DISK is durable (`disk_known.ok`), or failed */
	QD_EVENT_HANDOVER,   /* an operator asks: hand over to node `handover.to`, 0: to any */
	QD_EVENT_SHUTDOWN,   /* end this service: stop, release, off */
	QD_EVENT_TIMES,	     /* reload: new `times`, checked by the sender */
	QD_EVENT_LIMITS,     /* reload: new `limits` of the start of the group and of a planned stop */
	QD_EVENT_MESSAGE,    /* `message` from another node, decrypted, authenticated and decoded */
	QD_EVENT_PERSISTED,  /* QD_ACTION_PERSIST is over: `persisted.result` */
	QD_EVENT_WITNESS,    /* `witness` answered */
	QD_EVENT_LINKS,	     /* links or their times changed: `links` */
	QD_EVENT_CHANGE,   /* an operator wants `change` as the configuration; answered by QD_ACTION_REPLY */
	QD_EVENT_FORCE,	   /* an operator forces the quorum of this node alone: `force` */
	QD_EVENT_GROUP_IS, /* the runner reports a group's state: `group_is` */
	QD_EVENT_GROUP_ORDER, /* an operator's `group_order` to the leader; answered by QD_ACTION_REPLY */
	QD_EVENT_CONDITION,   /* this machine's `condition` has changed */
	QD_EVENT_PATH_ADDED,  /* the driver has one more path to the quorum disk, with the next number */
	QD_EVENT_KIND_COUNT,
};

/* Problems that the driver has found on this machine. Initially all zeros. */
struct qd_condition {
	bool no_carrier; /* on every network of the cluster */
	bool bad_config; /* the configuration in force cannot be used here */
	enum qd_store_health store;
	bool resets_when_stuck; /* it has a watchdog, and its settings allow that */
};

enum qd_group_report {
	QD_REPORT_STARTED = 0, /* start succeeded */
	QD_REPORT_START_FAILED,
	QD_REPORT_STOPPED,     /* stop is verified: nothing of the group runs */
	QD_REPORT_STOP_FAILED, /* something of it may still run */
	QD_REPORT_MONITOR_FAILED,
	QD_REPORT_RUNNER_LOST, /* the runner is gone: nothing is known */
	QD_REPORT_COUNT,
};

struct qd_event {
	enum qd_event_kind kind;
	struct qd_mono now; /* never runs backwards */
	union {
		struct qd_answer answer;
		uint32_t path;
		struct {
			enum qd_group_report report;
			uint64_t turn; /* of the order that it answers; 0: none */
		} group;
		struct {
			uint32_t group;	     /* id */
			uint32_t is;	     /* enum qd_group_is */
			uint32_t pause;	     /* enum qd_group_pause */
			bool harmless;	     /* another node may start it */
			bool abandoned;	     /* and need not wait for its stop */
			bool yields;	     /* it has failed, and has attempts left */
			bool evicted;	     /* it is stopping because of an eviction */
			bool cannot_execute; /* a program that it needs */
			uint32_t access;     /* enum qd_disk_access */
			uint64_t turn;	     /* the newest order that the runner has obeyed; 0: none */
			uint64_t token;	     /* of its start by an earlier quorumd */
			uint64_t epoch;	     /* of its last lease then; 0: it was not adopted */
			uint64_t definition; /* `config` of the table by which the runner handles it */
			uint64_t down;	     /* resources of which nothing runs, a bit each */
		} group_is;
		struct {
			uint32_t group; /* id */
			bool reset;	/* clear its failures; else move it */
			uint32_t to;	/* to that node; 0: anywhere else */
		} group_order;
		struct {
			uint64_t incarnation;
			bool ok;
		} stored;
		struct {
			bool ok;
		} disk_known;
		struct {
			uint32_t to;
		} handover;
		struct qd_times times;
		struct {
			struct qd_span start;
			struct qd_span stop;
		} limits;
		struct {
			const struct qd_msg *message; /* borrowed for the step */
			uint32_t link;
		} message;
		struct {
			uint64_t turn;
			enum qd_persist_result result;
		} persisted;
		struct qd_witness_answer witness;
		struct qd_condition condition;
		const struct qd_links_config *links; /* borrowed for the step */
		struct {
			struct qd_tag from; /* the configuration that it was made from */
			/* Borrowed for the step. `out` and `tiebreaker_out` are ignored. */
			const struct qd_votes *votes;
			uint8_t digest[QD_DIGEST_BYTES]; /* the text is already in this node's store */
		} change;
		struct {
			uint64_t unix_s;	/* for people */
			uint32_t holder;	/* of the witness; 0: none, or no answer */
			struct qd_mono renewed; /* the latest possible time of its last renewal */
		} force;
	} u;
};

const char *qd_group_report_name(enum qd_group_report report);

#endif
