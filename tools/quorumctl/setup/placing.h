/* SPDX-License-Identifier: Apache-2.0 */
/* Installs the files of a join bundle on this machine, all or none. An existing file is never replaced. Each file
 * appears atomically and durably, the configuration last, so the same bundle can be installed again after a crash. */
#ifndef QD_QUORUMCTL_SETUP_PLACING_H
#define QD_QUORUMCTL_SETUP_PLACING_H

#include "tools/quorumctl/setup/parcel.h"

struct qd_placing {
	const char *command;		   /* for messages */
	bool written[QD_PARCEL_FILES_MAX]; /* false: it was there, and the same */
	json_t *made;			   /* paths of files and folders, oldest first */
};

/* `p` begins as zeros but for `command`; the parcel's first file has its path. 0; or the exit status after messages, which name every file that
 * differs. Ended by qd_placing_end() in any case. `state_dir` is made, too. */
int qd_placing_begin(struct qd_placing *p, const struct qd_parcel *parcel, const char *state_dir);

/* Without `keep`, what was made is removed. */
void qd_placing_end(struct qd_placing *p, bool keep);

#endif
