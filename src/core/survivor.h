/* SPDX-License-Identifier: Apache-2.0 */
/* Lets the survivor of two nodes keep its lease (docs/internals/membership.md section 9). A leader that needs the
 * tiebreaker to continue without a member gives that member a permit: while the tiebreaker shows that the leader makes
 * no progress, the member may extend its own lease. Before the leader continues without the member, it revokes the
 * permit at the tiebreaker, and learns there whether the permit may have been used. Part of core/cluster.h. Pure. */
#ifndef QD_CORE_SURVIVOR_H
#define QD_CORE_SURVIVOR_H

#include "base/time.h"
#include "codec/key.h"
#include "codec/msg.h"

enum {
	QD_PERMIT_RENEWALS = 8, /* keys ahead that a permit covers, so that renewals do not void it */
	QD_PERMIT_WAITS = 2,	/* it extends no lease later than so many W after it was given */
};

/* Sets its times, rounded against the member. */
void qd_permit_set_times(struct qd_permit *permit, struct qd_span overdue, struct qd_span stopped);

/* `key` is of the same start of the same node as `last`, and not after it. */
static inline bool qd_permit_covers(struct qd_key last, struct qd_key key)
{
	return !qd_key_is_none(last) && (last.value | QD_RENEWAL_MAX) == (key.value | QD_RENEWAL_MAX) &&
	       qd_key_renewal(key) <= qd_key_renewal(last);
}

/* The leader's side: all permits of one view that are not revoked. */
struct qd_permits_given {
	uint32_t to; /* 0: none */
	uint32_t tiebreaker;
	uint64_t epoch;
	struct qd_key last_key; /* disk: the highest that one covers; none: they are of an earlier start */
	struct qd_span overdue; /* witness: the shortest that one names */
	struct qd_span wait;	/* the longest W of that time */
	struct qd_mono expires; /* none extends a lease from here on */
	struct qd_mono heard;	/* the member's last answer; any earlier use is known */
};

/* The member's side: the newest one. */
struct qd_permit_held {
	struct qd_permit permit;
	uint32_t tiebreaker;
	struct qd_mono since;	 /* it was given later than this */
	struct qd_mono answered; /* this node's last answer to the leader */
	bool wants_note;
};

struct qd_survivor {
	struct qd_permits_given given;
	struct qd_permit_held held;
	struct qd_mono extended;   /* the newest start of a lease that this node has given itself */
	uint64_t renewal_session;  /* of the witness, when it last answered a renewal; 0: it never has */
	uint64_t renewal_clock_ns; /* the witness's clock at that renewal */
	uint64_t renewal_epoch;
	struct qd_mono witness_overdue; /* when this node learnt last that a renewal may have been overdue */
};

/* The tiebreaker by which `leader` may give `member` a permit; 0: none. Every quorum without the member must need it, and
 * the leader. */
uint32_t qd_survivor_tiebreaker(const struct qd_votes *v, uint32_t leader, uint32_t member);

/* The arbiter's observations that permits depend on. */
struct qd_disk_evidence {
	struct qd_key
		key; /* that holds, by the last poll; or by the last good round that READ KEYS has followed */
	/* as its owner */
	struct qd_key newest_key; /* that this node has used; none: it can give no permit */
	struct qd_mono disturbed; /* when it last learnt that another node may have registered */
	/* as a standby */
	struct qd_mono polled;	 /* when the last poll was sent */
	struct qd_mono key_seen; /* first */
	/* Observed without a break since then, and the key has changed meanwhile; else QD_NEVER. */
	struct qd_mono watched;
	struct qd_mono note_sent; /* of the last note that was answered before that poll; ZERO: none */
};

#endif
