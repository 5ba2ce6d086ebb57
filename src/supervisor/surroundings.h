/* SPDX-License-Identifier: Apache-2.0 */
/* Whether this node has what a group needs around it, such as a carrier or systemd's bus: by the agents' answers where the
 * group runs, and by the standby probe where it does not (docs/internals/scheduler.md, rule 19). Pure. */
#ifndef QD_SUPERVISOR_SURROUNDINGS_H
#define QD_SUPERVISOR_SURROUNDINGS_H

#include "group/disk_access.h"

enum qd_standby_answer {
	QD_STANDBY_UNKNOWN = 0,
	QD_STANDBY_ABLE,     /* yes or perhaps */
	QD_STANDBY_OUTDATED, /* it was able, and a link has changed since */
	QD_STANDBY_UNABLE,
};

/* Zeros at first. */
struct qd_surroundings {
	uint64_t lacking;	/* resources whose agents have said last that they lack something */
	struct qd_mono lost_at; /* then that has lasted a lease */
	enum qd_standby_answer standby;
	struct qd_mono changed_at; /* it is outdated since then */
	struct qd_mono steady_at;  /* it was unable, or may have been, and counts as able from then on */
};

/* A start or check of the group has ended. `limit`: as of struct qd_probe_times. */
void qd_surroundings_answer(struct qd_surroundings *s, uint32_t resource, bool lacks, struct qd_span limit,
			    struct qd_mono now);
void qd_surroundings_probed(struct qd_surroundings *s, bool able, struct qd_span limit, struct qd_mono now);
void qd_surroundings_changed(struct qd_surroundings *s, struct qd_mono now);

/* What the leader goes by: the worse of this and the access to the disks, if those are probed. */
enum qd_disk_access qd_surroundings_access(const struct qd_surroundings *s, enum qd_disk_access disks,
					   bool has_disks, struct qd_mono now);
/* When that changes by itself. */
struct qd_mono qd_surroundings_deadline(const struct qd_surroundings *s, struct qd_mono now);

#endif
