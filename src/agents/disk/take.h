/* SPDX-License-Identifier: Apache-2.0 */
/* Takes a data disk for a start, and later verifies that the start still holds it. It sends commands on all paths until
 * the disk shows the wanted state, or a state that forbids it. Whatever happens in between (a unit attention, a
 * competing start), the next read of the disk's state decides. */
#ifndef QD_AGENTS_DISK_TAKE_H
#define QD_AGENTS_DISK_TAKE_H

#include "codec/sense.h"
#include "agents/disk/classify.h"

enum { QD_DISK_PATHS_MAX = 64 };

/* One disk and the way to it. */
struct qd_disk_lun {
	uint32_t path_count;
	bool per_host;	    /* NVMe: a registration counts for all paths of its machine */
	bool without_abort; /* PREEMPT is used, and the caller waits for the writes that are under way */
	bool may_forget;    /* a target without APTPL is accepted */
	uint64_t chance;    /* random */
	/* By path: the key that it is known to have, or none. Those behind `path_count` have gone down since. */
	struct qd_key registered[QD_DISK_PATHS_MAX];
	void *context;
	/* One command on one path. `in` sets *len_bytes to what came. */
	enum qd_outcome (*in)(void *context, uint32_t path, enum qd_pr_in action, uint8_t *data,
			      uint16_t cap_bytes, size_t *len_bytes);
	enum qd_outcome (*out)(void *context, uint32_t path, const struct qd_pr_out_args *args);
};

enum qd_disk_end {
	QD_DISK_END_FAILED = 0, /* `doing` ended with `outcome` on `path` */
	QD_DISK_END_OURS,
	QD_DISK_END_CLASSIFIED, /* `classified` forbids it */
	QD_DISK_END_LACKS,	/* it does not know `doing` */
	QD_DISK_END_RESTLESS,	/* it was never twice the same */
	QD_DISK_END_TWIN, /* another machine has our very key, `classified.key`: neither could fence the other */
	QD_DISK_END_SPLIT, /* `path` has reservations of its own: nobody would be fenced on it */
};

struct qd_disk_taken {
	enum qd_disk_end end;
	struct qd_disk_classified classified;
	const char *doing;  /* a constant text */
	const char *waiver; /* of QD_DISK_END_LACKS: the parameter that accepts it; or NULL */
	enum qd_outcome outcome;
	uint32_t path;
	bool may_admit;		  /* `path` has no key, but shows that ours holds the disk */
	uint32_t preempted_count; /* keys of earlier starts that were removed */
	struct qd_key highest;	  /* that qd_disk_probe() has seen */
};

/* The step has learnt nothing about the disk: its controller is away, or the drive is dead. */
static inline bool qd_disk_path_is_down(const struct qd_disk_taken *t)
{
	return t->end == QD_DISK_END_FAILED && t->outcome != QD_OUTCOME_CONFLICT &&
	       t->outcome != QD_OUTCOME_NO_RESOURCES;
}

/* `path` answers, and does not have our key. */
static inline bool qd_disk_path_is_bare(const struct qd_disk_taken *t)
{
	return t->end == QD_DISK_END_CLASSIFIED && t->classified.what == QD_DISK_ABSENT;
}

typedef struct qd_disk_taken qd_disk_step(const struct qd_disk_lun *lun, struct qd_key own);

/* Ask every path; touch nothing. QD_DISK_END_OURS: nothing forbids to take it. */
struct qd_disk_taken qd_disk_probe(const struct qd_disk_lun *lun, struct qd_key own);
/* Is this key registered on every path? */
struct qd_disk_taken qd_disk_has(const struct qd_disk_lun *lun, struct qd_key key);
/* Take it from whoever had it before. Of two machines with the same key at most one succeeds; the other one's key may stay. */
struct qd_disk_taken qd_disk_take(const struct qd_disk_lun *lun, struct qd_key own);
/* The same where that has succeeded with this key before: sessions that have ended since have left it on the disk, too. */
struct qd_disk_taken qd_disk_take_again(const struct qd_disk_lun *lun, struct qd_key own);
/* Is it still ours, on every path? Keys of earlier starts are removed; our own is never registered anew. */
struct qd_disk_taken qd_disk_verify(const struct qd_disk_lun *lun, struct qd_key own);
/* After `may_admit`: register on that path, unless the disk is lost meanwhile. Nothing may write on the path until this has
 * succeeded. */
struct qd_disk_taken qd_disk_admit(const struct qd_disk_lun *lun, struct qd_key own, uint32_t path);
/* Remove the reservation and all keys, unless one is of another cluster than `cluster_key`. */
struct qd_disk_taken qd_disk_release(const struct qd_disk_lun *lun, struct qd_key cluster_key);

struct qd_disk_facts {
	bool persists;
	struct qd_pr_reservation reservation;
};

/* Through the first path that answers; touches nothing. QD_DISK_END_OURS: *facts is filled. */
struct qd_disk_taken qd_disk_describe(const struct qd_disk_lun *lun, struct qd_disk_facts *facts);

/* A disk that the nodes of a cluster share, each with its own key (agents/disk/fence.h). */

/* Register beside the others, and reserve it if nobody has. */
struct qd_disk_taken qd_disk_join(const struct qd_disk_lun *lun, struct qd_key own);
/* Is it still as that has left it, on every path? */
struct qd_disk_taken qd_disk_shares(const struct qd_disk_lun *lun, struct qd_key own);
/* Until the disk is reserved and `victim` is not on it. Who has lost its own key removes none. This and the next
 * end with QD_DISK_STRANGE where there is a key that any node may have. */
struct qd_disk_taken qd_disk_expel(const struct qd_disk_lun *lun, struct qd_key own, struct qd_key victim);
/* QD_DISK_END_OURS: who has that key may write; QD_DISK_ABSENT: the disk keeps it out. Touches nothing. */
struct qd_disk_taken qd_disk_lets_in(const struct qd_disk_lun *lun, struct qd_key key);

#endif
