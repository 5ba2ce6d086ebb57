/* SPDX-License-Identifier: Apache-2.0 */
/* Writes finished lines to standard error without blocking. The daemons share that descriptor and must not
 * wait for its reader. Formatting is the job of os/logger.h. */
#ifndef QD_OS_LOG_SINK_H
#define QD_OS_LOG_SINK_H

#include <stdbool.h>
#include <stddef.h>

/* One line of at most PIPE_BUF bytes. False: the socket, pipe or terminal has no room now, and the line is lost. */
bool qd_log_sink_write(const char *line, size_t len_bytes);

/* For a process that is about to become another user, and so can no longer open its pipe or terminal anew. Its children
 * inherit a standard error that does not block. */
void qd_log_sink_detach(void);

#endif
