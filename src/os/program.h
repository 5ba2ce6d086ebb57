/* SPDX-License-Identifier: Apache-2.0 */
/* Finds and starts the helper programs of quorumd, and drops the capabilities of a thread. */
#ifndef QD_OS_PROGRAM_H
#define QD_OS_PROGRAM_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

enum { QD_PROGRAM_BYTES = 512, QD_PROGRAM_FDS_MAX = 8 };

/* A program beside our own binary (a build tree), else the installed one. */
void qd_program_find(const char *name, char to[QD_PROGRAM_BYTES]);

struct qd_program {
	const char *name;
	char *word;		     /* its one argument; NULL: none */
	int fds[QD_PROGRAM_FDS_MAX]; /* fds[i] becomes its descriptor i; beyond those it has only our 0, 1 and 2 */
	int fds_count;
	bool has_own_session;
};

/* Starts such a one. 0 and *pid, or an errno. A program that is not loaded within QD_ASIDE_MS counts as started, and
 * exits with 127 if that fails later. */
int qd_program_start(const struct qd_program *p, pid_t *pid);

/* This thread gives up all capabilities but these, a bit each. False: errno. */
bool qd_program_keep_capabilities(uint32_t keep);

/* For a thread that may begin before quorumd's main one has given up its rights: it keeps no more than that one, which
 * also says it where this is forbidden. */
void qd_program_lower_thread(void);

#endif
