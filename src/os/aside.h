/* SPDX-License-Identifier: Apache-2.0 */
/* Lets a child process read a file for a loop that must not wait for a disk. For processes with one thread. */
#ifndef QD_OS_ASIDE_H
#define QD_OS_ASIDE_H

#include <stdbool.h>
#include <stddef.h>

enum { QD_ASIDE_MS = 200 }; /* well below the shortest silence for which quorum-spare replaces a runner */

/* Runs in the child, which has only the descriptors 0, 1 and 2. */
typedef void qd_aside_fn(const void *question, void *answer);

/* Waits at most QD_ASIDE_MS. A child that takes longer is killed, and the caller collects it like any other. Nothing is
 * asked for 2 s after that, nor before it has ended. False: `answer`, at most 512 bytes, is unchanged. */
bool qd_aside_ask(qd_aside_fn *fn, const void *question, void *answer, size_t answer_bytes);

#endif
