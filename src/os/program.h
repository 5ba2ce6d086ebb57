/* SPDX-License-Identifier: Apache-2.0 */
/* Finds and starts the helper programs of quorumd, and drops the capabilities of a thread. */
#ifndef QD_OS_PROGRAM_H
#define QD_OS_PROGRAM_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

enum { QD_PROGRAM_BYTES = 512, QD_PROGRAM_WORDS_MAX = 2 };

/* A program beside our own binary (a build tree), else the installed one. */
void qd_program_find(const char *name, char to[QD_PROGRAM_BYTES]);

/* Start such a one, in a session of its own, with `fds` as its descriptors 0 and 1, our standard error, and no others. `words`
 * end with NULL. 0 and *pid, or errno. */
int qd_program_start(const char *name, char *const *words, const int fds[2], pid_t *pid);

/* This thread gives up all capabilities but these, a bit each. False: errno. */
bool qd_program_keep_capabilities(uint32_t keep);

/* For a thread that may begin before quorumd's main one has given up its rights: it keeps no more than that one, which
 * also says it where this is forbidden. */
void qd_program_lower_thread(void);

#endif
