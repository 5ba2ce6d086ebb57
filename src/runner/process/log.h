/* SPDX-License-Identifier: Apache-2.0 */
/* The runner's log: writes lines to standard error, with the level in journald's format. It never blocks, because the
 * lease's deadline cannot wait for a log: a line that cannot be written at once is dropped and counted. */
#ifndef QD_RUNNER_PROCESS_LOG_H
#define QD_RUNNER_PROCESS_LOG_H

#include "core/trace.h"

#include <stddef.h>

/* Lines below `level` are not written. Default: QD_LEVEL_NOTICE. */
void qd_log_set_level(enum qd_trace_level level);

void qd_log_line(enum qd_trace_level level, const char *format, ...) __attribute__((format(printf, 2, 3)));

#endif
