/* SPDX-License-Identifier: Apache-2.0 */
/* What nodes agree on: the tag and the header of the cluster configuration, views, and a node's persistent state. The
 * core interprets only the header; the configuration itself (names, addresses, groups) is text that the daemon carries.
 * Pure. */
#ifndef QD_CODEC_CONF_HEADER_H
#define QD_CODEC_CONF_HEADER_H

#include "codec/votes.h"

enum {
	QD_VOTER_SOME = 1,    /* below every view's epoch */
	QD_DIGEST_BYTES = 32, /* of a configuration's body: BLAKE2b-256 */
};

/* Whose configuration is newest. */
struct qd_tag {
	uint64_t epoch;	  /* of the view that wrote or took it over */
	uint64_t version; /* grows with every change; 0: no configuration */
};

static inline int qd_tag_compare(struct qd_tag a, struct qd_tag b)
{
	if (a.epoch != b.epoch)
		return a.epoch < b.epoch ? -1 : 1;
	return a.version < b.version ? -1 : a.version > b.version;
}

struct qd_conf_header {
	struct qd_tag tag;
	struct qd_votes votes;
	bool has_old; /* a change of votes that is not final: `old` needs its majority, too */
	struct qd_votes old;
	uint32_t forced_by; /* node that forced the quorum; 0: nobody */
	uint64_t forced_unix_s;
	uint8_t body[QD_DIGEST_BYTES]; /* digest of the body */
};

/* Quorate under the votes, and under the old ones while they count. */
static inline bool qd_conf_header_quorate(const struct qd_conf_header *h, uint64_t set, uint32_t tiebreakers)
{
	return qd_votes_quorate(&h->votes, set, tiebreakers) &&
	       (!h->has_old || qd_votes_quorate(&h->old, set, tiebreakers));
}

/* What people are told: the votes, or the old ones where those alone are short. */
static inline const struct qd_votes *qd_conf_header_short(const struct qd_conf_header *h, uint64_t set,
							  uint32_t tiebreakers)
{
	return qd_votes_quorate(&h->votes, set, tiebreakers) && !qd_conf_header_quorate(h, set, tiebreakers)
		       ? &h->old
		       : &h->votes;
}

/* Everything beside the nodes that one of the rules counts. */
static inline uint32_t qd_conf_header_tiebreakers(const struct qd_conf_header *h)
{
	return qd_votes_tiebreaker(&h->votes) | (h->has_old ? qd_votes_tiebreaker(&h->old) : 0);
}

/* Starts of a node up to this incarnation are over: a later one, perhaps of another machine, has its place. */
struct qd_replacement {
	uint32_t node; /* 0: none */
	uint64_t over;
};

struct qd_view {
	uint64_t epoch; /* counter * 64 + (leader's id - 1); 0: none */
	uint64_t members;
	uint64_t incarnation[QD_NODES_MAX]; /* [id - 1] of the members; else 0 */
};

/* On the node's own disk, replaced as a whole. */
struct qd_state {
	uint64_t promised; /* the highest epoch promised */
	struct qd_view installed;
	struct qd_conf_header head;
	bool has_vote; /* the store is provably this node's own, or a view that was quorate without it has taken it in */
	/* The disk or witness that votes has the tag of this view, as far as this node knows; QD_VOTER_SOME: of any; 0: it
	 * was in no view since that votes. */
	uint64_t voter_epoch;
	bool other_voter; /* the disk or witness that it sees was seen not to be the one that its leader holds */
};

/* What came of QD_ACTION_PERSIST. */
enum qd_persist_result {
	QD_PERSIST_DURABLE = 0,
	QD_PERSIST_FAILED, /* it may be durable all the same */
	QD_PERSIST_NO_TEXT, /* nothing was written: whoever has the text of the configuration cannot be reached */
};

#endif
