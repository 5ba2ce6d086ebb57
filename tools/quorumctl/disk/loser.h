/* SPDX-License-Identifier: Apache-2.0 */
/* The initiator that loses the reservation in the tests of `disk check --scratch`. It is either a second iSCSI session
 * of this process, or `quorumctl disk second` on another machine, controlled through a command's standard input and
 * output. */
#ifndef QD_QUORUMCTL_DISK_LOSER_H
#define QD_QUORUMCTL_DISK_LOSER_H

#include "tools/quorumctl/disk/disk.h"

#include <stdio.h>

enum { QD_TRIAL_LBA = 8 }; /* in the part that was seen to be empty; nothing else is written */

struct qd_loser {
	struct qd_disk_tool *tool; /* NULL: it is on another machine */
	uint32_t sector_bytes;
	pid_t pid;
	FILE *link;
	bool broken;			/* an answer has not come, and a later one could be taken for it */
	char why[QD_DISK_TOOL_WHY_MAX]; /* of the last outcome */
};

/* `command`: for the shell, NULL: the second session. 0, or the exit status after a message. */
int qd_loser_open(const struct qd_disk *d, const char *command, struct qd_loser *l);
void qd_loser_close(struct qd_loser *l);

enum qd_outcome qd_loser_pr(struct qd_loser *l, const struct qd_pr_out_args *args);
/* The sector QD_TRIAL_LBA, full of that byte; `same`: by WRITE SAME. */
enum qd_outcome qd_loser_write(struct qd_loser *l, uint8_t byte, bool same);
/* As qd_disk_tool_unit_attention(). */
enum qd_outcome qd_loser_unit_attention(struct qd_loser *l);

#endif
