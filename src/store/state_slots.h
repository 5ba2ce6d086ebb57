/* SPDX-License-Identifier: Apache-2.0 */
/* The two files of persistent state, kept.0 and kept.1 in state_dir. They are opened once, read, and then overwritten
 * in place alternately. Blocks on file I/O. */
#ifndef QD_STORE_STATE_SLOTS_H
#define QD_STORE_STATE_SLOTS_H

#include "codec/state.h"

enum {
	QD_STATE_SLOTS = 2,
	QD_STATE_SLOTS_DIR_MAX = 256,
	QD_STATE_SLOTS_WHY_MAX = 1024,
};

struct qd_state_slots {
	char dir[QD_STATE_SLOTS_DIR_MAX];
	struct {
		int fd;			       /* -1: not open */
		struct qd_state_origin origin; /* of the file as it is: place; and the node that it is now */
		enum qd_state_verdict verdict; /* of what was read */
		struct qd_state_slot slot;     /* with QD_STATE_OK */
	} file[QD_STATE_SLOTS];
	uint32_t newest;      /* what was written last, or counts of what was read; QD_STATE_SLOTS: neither */
	uint64_t sequence;    /* the highest ever tried */
	bool behind;	      /* the other file does not hold what the newest does */
	bool no_room;	      /* the last write failed for that */
	struct qd_state last; /* what the newest holds */
};

/* Open both files, make them where they are missing (create) and read what is in them. `self` is the node, machine and
 * cluster that writes. 0, -QD_ERR_NOT_FOUND (without create: there is none), -QD_ERR_REFUSED (newer format, or a file
 * system that keeps no birth times) or -QD_ERR_IO and why. Closed by qd_state_slots_close() in any case. */
int qd_state_slots_open(struct qd_state_slots *s, const char *dir, const struct qd_state_origin *self,
			bool create, char *why);

/* After an opening without create: notes where the files lie. 0, or an error and why as there. */
int qd_state_slots_locate(struct qd_state_slots *s, char *why);

/* Make *kept durable in the file that is not the newest, with the reserve if need be. 0, or -QD_ERR_IO and why; then the newest is what it was. */
int qd_state_slots_write(struct qd_state_slots *s, const struct qd_state *stored, char *why);

/* Give the other file the same contents. 0, or -QD_ERR_IO and why. */
int qd_state_slots_mirror(struct qd_state_slots *s, char *why);

/* The same, even if it has them: it is the one that the next write goes to. */
int qd_state_slots_try(struct qd_state_slots *s, char *why);

void qd_state_slots_close(struct qd_state_slots *s);

#endif
