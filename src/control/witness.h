/* SPDX-License-Identifier: Apache-2.0 */
/* The status of the witness, for clients: which witness is used, whether it answers this node, and its last answer.
 * Part of control/control.h. */
#ifndef QD_CONTROL_WITNESS_H
#define QD_CONTROL_WITNESS_H

#include "codec/witness_msg.h"
#include "share/lock.h"
#include "conf/conf.h"

enum qd_control_witness_kind {
	QD_CONTROL_WITNESS_NONE = 0,
	QD_CONTROL_WITNESS_DAEMON,
	QD_CONTROL_WITNESS_SHARE,
	QD_CONTROL_WITNESS_KIND_COUNT,
};

/* One address, or the share. */
struct qd_control_witness_route {
	char text[QD_CONF_HOST_MAX + 8];
	uint64_t asked;
	uint64_t answered;
	uint64_t rtt_ns; /* of the last answer */
	uint64_t rtt_worst_ns;
	struct qd_mono answered_at; /* 0: never */
};

struct qd_control_witness {
	enum qd_control_witness_kind kind;
	uint8_t cluster[QD_WITNESS_CLUSTER_BYTES]; /* as it is called there */
	uint32_t way_count;
	uint32_t way_at; /* that is asked */
	struct qd_control_witness_route way[QD_CONF_WITNESS_MAX];
	bool reachable;	  /* the last question was answered, or may still be */
	bool store_fails; /* it could not grant anything: its store cannot be written */
	bool known;	  /* there was an answer; the rest is its */
	struct qd_mono answered_at;
	enum qd_witness_verdict verdict;
	uint64_t epoch;
	uint32_t holder;
	uint32_t rival; /* asks for the lock that this node holds; 0: nobody */
	struct qd_tag tag;
	struct qd_mono renewed; /* by the holder, as far as it was said; 0: not known */
	/* of a share */
	uint64_t refused;
	uint64_t dropped;
	uint64_t hangs_ns;
	char why[QD_SHARE_WHY_MAX]; /* what fails or is doubtful; "": nothing */
};

#endif
