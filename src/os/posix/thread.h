/* SPDX-License-Identifier: Apache-2.0 */
/* Starts a worker thread. All signals are blocked in it from its first instruction: they belong to the event loop. */
#ifndef QD_OS_POSIX_THREAD_H
#define QD_OS_POSIX_THREAD_H

#include <pthread.h>
#include <stddef.h>

typedef void *qd_thread_fn(void *context);

/* `thread` NULL: it is detached. `name` is what ps -T shows, at most 15 characters. `stack_bytes` 0: the C library's
 * default. 0 or an errno. */
int qd_thread_start(pthread_t *thread, const char *name, size_t stack_bytes, qd_thread_fn *run,
		    void *context);

#endif
