/* SPDX-License-Identifier: Apache-2.0 */
/* Whether freezing processes makes them harmless. It does not if one is the client of a container engine or a hypervisor,
 * or can change shared storage that no disk fences: the kernel keeps a frozen process's locks, and writes its cache back.
 * Only /proc is read, never that storage. */
#ifndef QD_OS_EXPOSURE_EXPOSURE_H
#define QD_OS_EXPOSURE_EXPOSURE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <sys/types.h>

enum {
	QD_EXPOSURE_WHY_MAX = 200,
	QD_EXPOSURE_FILES_MAX = 20000, /* of all processes, where such storage is mounted */
};

/* Zeros at first. */
struct qd_exposure {
	char why[QD_EXPOSURE_WHY_MAX]; /* "": nothing was found */
	struct qd_exposure_share *shares;
	size_t share_count;
	size_t steps;		       /* so far */
	size_t own_count;	       /* the first of them are in `own_table` */
	FILE *own_table;	       /* the caller's mountinfo; NULL: it is not read yet */
	ino_t own_mounts, last_mounts; /* namespaces whose tables were read; 0: none */
};

/* Looks at one more process. `command`: its name or command line. */
void qd_exposure_look(struct qd_exposure *e, pid_t pid, const char *command);
/* Forgets the processes so far. The caller's own mount table is read again only if it has changed. */
void qd_exposure_reset(struct qd_exposure *e);
/* True: something was found, and `why` stays. */
bool qd_exposure_end(struct qd_exposure *e);

#endif
