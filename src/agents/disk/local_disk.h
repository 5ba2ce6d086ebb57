/* SPDX-License-Identifier: Apache-2.0 */
/* One data disk on this machine: its paths, its record, and the execution of the steps of take.h on those paths. Used
 * by the resource agent and the fence agent. Errors are reported on stderr. */
#ifndef QD_AGENTS_DISK_LOCAL_DISK_H
#define QD_AGENTS_DISK_LOCAL_DISK_H

#include "agents/disk/record.h"
#include "agents/disk/scsi.h"

struct qd_local_disk {
	struct qd_disk_found found;
	struct qd_disk_record record;
	struct qd_disk_scsi scsi;
};

__attribute__((format(printf, 1, 2))) void qd_local_disk_log(const char *format, ...);

/* The disk with its record and open paths; close it with qd_disk_scsi_close(). */
bool qd_local_disk_open(const char *given, struct qd_local_disk *d);

/* A step on the paths that answer, and that have the key where it is looked for: a fencing takes it from all. */
struct qd_disk_taken qd_local_disk_step(struct qd_local_disk *d, qd_disk_step *step, struct qd_key key);
/* True: the step has ended on a silent path that can be missed, and is to be made again without it. */
bool qd_local_disk_continues(struct qd_local_disk *d, const struct qd_disk_taken *taken);
/* False: it is not ours, and why was said. */
bool qd_local_disk_is_ours(const struct qd_local_disk *d, const struct qd_disk_taken *taken);

/* Nothing forbids to take it under that key, and nobody here uses it. Touches nothing. *highest is raised to its highest key. */
bool qd_local_disk_may_take(const char *given, struct qd_key own, struct qd_key *highest);
/* The same where a start may come at any moment: it never holds the device. */
bool qd_local_disk_could_take(const char *given, struct qd_key own);
/* After that: get rid of old data, remember the key, and register it by `step`. */
bool qd_local_disk_take(const char *given, qd_disk_step *step, struct qd_key own);

/* explain.c: why it was not taken, or is not ours any more, and the mend. */
void qd_disk_explain(const struct qd_disk_found *found, const struct qd_disk_taken *taken,
		     char why[QD_DISK_WHY_MAX]);

#endif
